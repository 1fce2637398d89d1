//! A proof that some calls have no valid order, in steps that a student can follow.
//!
//! The proof starts from certain facts: one call ended before another began, or a read found the value of a write. From
//! these it derives which call must precede which, until a call must precede itself or a read should have seen another
//! value. If these steps lead to no contradiction, the explanation is only that the search tried every order.
//!
//! The proof names only the shown calls, but it takes a step only if no hidden write can make that step false.

use super::direct::unwritten;
use crate::client_history::Call;
use crate::client_history::order::entries::{Entry, Meaning};
use crate::client_history::order::excerpt::contributes;
use crate::client_history::order::minimize::{found, stored};
use crate::client_history::order::models::{KnownResult, Model};
use crate::client_history::order::search::overwrites;
use pessimist_node::{Datum, Op};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reasons {
    /// The steps of the proof, each a known fact with its consequence: `r1 got 1, so w comes before r1.`
    pub steps: Vec<String>,
    /// The contradiction, in one or two sentences. If there are steps, it begins with the name of a call.
    pub hence: String,
}

/// The history from which the shown calls are taken.
pub struct Whole<'a> {
    calls: &'a [Call],
    /// The calls that are not shown and may have changed their key.
    hidden: Vec<Entry>,
}

impl<'a> Whole<'a> {
    pub fn new(calls: &'a [Call], shown: &[Entry], meaning: Meaning) -> Self {
        let is_hidden = |index: &usize| {
            shown.iter().all(|entry| entry.call != *index)
                && shown.iter().any(|entry| entry.op.key() == calls[*index].op.key())
        };
        let indexes: Vec<usize> = (0..calls.len()).filter(is_hidden).collect();
        let hidden = Entry::from_calls(calls, &indexes, meaning).filter(|entry| !entry.is_reading()).collect();
        Whole { calls, hidden }
    }
}

/// The rule that an order must respect, whatever the results are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    /// A call that ended before another began comes before it.
    Time,
    /// The calls of each client stay in their order.
    Client,
}

impl Order {
    /// Returns whether the rule puts one call before another. A call with an unknown outcome may take effect after any other.
    fn puts_before(self, earlier: &Entry, later: &Entry) -> bool {
        earlier.is_before(later) && (self == Order::Time || earlier.client == later.client)
    }
}

#[derive(Clone, Debug)]
enum Why {
    /// The rule of [`Order`]: it had ended when the other began, or its client made it first.
    Outside,
    /// It wrote the value that the other found.
    Found,
    /// Otherwise this read would have found the value of this write.
    Unseen { read: usize, write: usize },
    /// Otherwise this compare-and-set would have found the value that it expected.
    Missed { miss: usize },
    /// It follows from two other steps.
    Chain,
}

#[derive(Clone, Debug)]
struct Before {
    from: usize,
    to: usize,
    why: Why,
    premises: Vec<usize>,
}

struct Deduction<'a> {
    /// The sequential specification of each call's key.
    models: &'a [Model],
    order: Order,
    entries: &'a [Entry],
    whole: &'a Whole<'a>,
    names: &'a [String],
    befores: Vec<Before>,
    known: Vec<Vec<Option<usize>>>,
    /// The contradiction, and the steps that it is based on.
    end: Option<(String, Vec<usize>)>,
}

/// Maximum number of calls for which to look for a proof. Our choice: the time grows with its third power, and nobody reads so many
/// steps.
const MOST_ENTRIES: usize = 64;

/// Proves that these calls have no valid order. `names` has one name per call.
pub fn reasons(models: &[Model], entries: &[Entry], whole: &Whole<'_>, names: &[String], order: Order) -> Reasons {
    let mut deduction =
        Deduction { models, order, entries, whole, names, befores: Vec::new(), known: Vec::new(), end: None };
    if entries.len() > MOST_ENTRIES {
        return deduction.into_reasons();
    }
    deduction.known = vec![vec![None; entries.len()]; entries.len()];
    deduction.compare_times();
    // Lists probably come from appends, which are not among the calls if their order does not matter.
    let shows_list =
        |entry: &Entry| matches!((&entry.op, &entry.result), (Op::Get(_), KnownResult::Value(Datum::List(_))));
    if entries.iter().all(|entry| overwrites(&entry.op)) && !entries.iter().all(shows_list) {
        while deduction.end.is_none() && deduction.deduce() {}
    } else {
        deduction.compare_reads();
    }
    deduction.into_reasons()
}

impl Deduction<'_> {
    fn compare_times(&mut self) {
        for (from, earlier) in self.entries.iter().enumerate() {
            for (to, later) in self.entries.iter().enumerate() {
                if self.order.puts_before(earlier, later) {
                    self.add(from, to, Why::Outside, vec![]);
                }
            }
        }
    }

    /// Records that one call must precede another; returns whether that was new.
    fn add(&mut self, from: usize, to: usize, why: Why, premises: Vec<usize>) -> bool {
        if self.known[from][to].is_some() || self.end.is_some() {
            return false;
        }
        let index = self.befores.len();
        self.befores.push(Before { from, to, why, premises });
        self.known[from][to] = Some(index);
        if let Some(back) = self.known[to][from] {
            let (one, other) = (&self.names[from], &self.names[to]);
            let text = format!("{one} would have to come both before and after {other}.");
            self.end = Some((text, vec![back, index]));
        }
        true
    }

    /// Makes one round of deductions; returns whether any was new.
    fn deduce(&mut self) -> bool {
        let mut is_new = false;
        for read in 0..self.entries.len() {
            while self.chain() {
                is_new = true;
            }
            let happened = self.entries[read].is_certain() || self.is_found(read);
            if let Some(value) = found(self.models[read], &self.entries[read]).filter(|_| happened) {
                is_new |= self.look_for_source(read, &value);
            }
        }
        is_new
    }

    fn chain(&mut self) -> bool {
        let count = self.entries.len();
        let mut is_new = false;
        for middle in 0..count {
            for from in 0..count {
                for to in 0..count {
                    if let (Some(one), Some(two)) = (self.known[from][middle], self.known[middle][to]) {
                        is_new |= from != to && self.add(from, to, Why::Chain, vec![one, two]);
                    }
                }
            }
        }
        is_new
    }

    /// Looks for the write whose value a call found. If only one is possible, draws the consequences; returns whether any was
    /// new.
    fn look_for_source(&mut self, read: usize, value: &Datum) -> bool {
        let stores = |write: &usize| {
            *write != read && self.is_one_key(*write, read) && self.stored(*write).as_ref() == Some(value)
        };
        let (after, sources): (Vec<usize>, Vec<usize>) =
            (0..self.entries.len()).filter(stores).partition(|write| self.known[read][*write].is_some());
        let from_start = *value == Datum::Absent;
        match sources.as_slice() {
            [] if !from_start => {
                let is_unwritten = after.is_empty() && self.rivals(read, value).next().is_none();
                if is_unwritten && self.entries[read].op.is_read() {
                    let (model, name) = (self.models[read], &self.names[read]);
                    let text = unwritten(self.whole.calls, model, &self.entries[read], value, name);
                    self.end.get_or_insert((text, vec![]));
                }
                false
            }
            [] if !self.has_hidden_source(read, value) => self.look_between(None, read, value),
            [source] if !from_start && !self.has_hidden_source(read, value) => {
                let too_late = after.iter().filter_map(|write| self.known[read][*write]).collect();
                let is_new = self.add(*source, read, Why::Found, too_late);
                self.look_between(Some(*source), read, value) || is_new
            }
            _ => false,
        }
    }

    /// Iterates over the hidden changes of a call's key that may come before the call.
    fn hidden_before(&self, index: usize) -> impl Iterator<Item = &Entry> {
        let entry = &self.entries[index];
        self.whole.hidden.iter().filter(move |it| it.op.key() == entry.op.key() && !self.order.puts_before(entry, it))
    }

    /// Iterates over the hidden changes that may come before a read, and can leave the value that it found.
    fn rivals(&self, read: usize, value: &Datum) -> impl Iterator<Item = &Entry> {
        let model = self.models[read];
        self.hidden_before(read).filter(move |it| matches!(it.op, Op::Take(_)) || contributes(model, &it.op, value))
    }

    /// Returns whether a read may have got its value from a hidden change. That is impossible if a shown call lies between the two, and
    /// has overwritten the key or has found another value in it.
    fn has_hidden_source(&self, read: usize, value: &Datum) -> bool {
        let is_barrier = |index: &usize| {
            let entry = &self.entries[*index];
            let differs = found(self.models[*index], entry).is_some_and(|other| other != *value);
            self.is_one_key(*index, read)
                && self.order.puts_before(entry, &self.entries[read])
                && (differs || self.stored(*index).is_some())
        };
        let barriers: Vec<&Entry> = (0..self.entries.len()).filter(is_barrier).map(|it| &self.entries[it]).collect();
        self.rivals(read, value).any(|rival| !barriers.iter().any(|barrier| self.order.puts_before(rival, barrier)))
    }

    /// Returns whether a hidden call may have removed something from a growing value, after the call `from` and before the call `to`.
    fn may_shrink(&self, from: usize, to: usize) -> bool {
        let is_between = |entry: &Entry| !self.order.puts_before(entry, &self.entries[from]);
        self.hidden_before(to).any(|entry| !matches!(entry.op, Op::Append(..)) && is_between(entry))
    }

    /// Draws the consequences of a read that found the value of `source`, or the initial value: no other write comes between.
    fn look_between(&mut self, source: Option<usize>, read: usize, value: &Datum) -> bool {
        let mut is_new = self.look_at_misses(source, read, value);
        for write in (0..self.entries.len()).filter(|write| *write != read && Some(*write) != source) {
            if !self.is_one_key(write, read) {
                continue;
            }
            let happened = self.entries[write].is_certain() || self.is_found(write);
            if !happened || self.stored(write).is_none_or(|stored| stored == *value) {
                continue;
            }
            let found = source.and_then(|source| self.known[source][read]);
            let after_source = source.map_or(Some(None), |source| self.known[source][write].map(Some));
            let before_read = self.known[write][read];
            match (after_source, before_read, source) {
                (Some(after), Some(before), _) => {
                    let premises = after.into_iter().chain([before]).collect();
                    let text = self.tell_hidden(write, read, value);
                    self.end.get_or_insert((text, premises));
                    return false;
                }
                (Some(after), None, _) => {
                    let premises = found.into_iter().chain(after).collect();
                    is_new |= self.add(read, write, Why::Unseen { read, write }, premises);
                }
                (None, Some(before), Some(source)) => {
                    let premises = found.into_iter().chain([before]).collect();
                    is_new |= self.add(write, source, Why::Unseen { read, write }, premises);
                }
                _ => {}
            }
        }
        is_new
    }

    /// Draws the consequences for a compare-and-set that expected this value and failed: it did not run between the write and
    /// the read.
    fn look_at_misses(&mut self, source: Option<usize>, read: usize, value: &Datum) -> bool {
        let Some(source) = source else { return false };
        let mut is_new = false;
        for miss in (0..self.entries.len()).filter(|miss| self.entries[*miss].result == KnownResult::Mismatch) {
            let Op::Cas { expected, .. } = &self.entries[miss].op else { continue };
            if !self.is_one_key(miss, read) || self.models[miss].plain(expected) != *value {
                continue;
            }
            let found = self.known[source][read];
            match (self.known[source][miss], self.known[miss][read]) {
                (Some(after), Some(before)) => {
                    let premises = found.into_iter().chain([after, before]).collect();
                    let text = format!("{} must find {}. It found another value.", self.names[miss], spoken(value));
                    self.end.get_or_insert((text, premises));
                    return false;
                }
                (Some(after), None) => {
                    let premises = found.into_iter().chain([after]).collect();
                    is_new |= self.add(read, miss, Why::Missed { miss }, premises);
                }
                (None, Some(before)) => {
                    let premises = found.into_iter().chain([before]).collect();
                    is_new |= self.add(miss, source, Why::Missed { miss }, premises);
                }
                (None, None) => {}
            }
        }
        is_new
    }

    fn is_one_key(&self, one: usize, other: usize) -> bool {
        self.entries[one].op.key() == self.entries[other].op.key()
    }

    /// Returns whether a read found a value that only this call wrote.
    fn is_found(&self, write: usize) -> bool {
        (0..self.entries.len())
            .any(|read| matches!(self.known[write][read].map(|index| &self.befores[index].why), Some(Why::Found)))
    }

    fn tell_hidden(&self, write: usize, read: usize, value: &Datum) -> String {
        let name = &self.names[read];
        let seen = self.stored(write).unwrap_or_default();
        let shown = (0..self.entries.len()).filter(|other| *other != read && self.is_one_key(*other, read));
        let shown = shown.map(|other| &self.entries[other]).filter(|other| !other.is_reading());
        let is_newer = |other: &Entry| {
            let stored = stored(self.models[read], &other.op).filter(|_| overwrites(&other.op));
            stored.is_none_or(|stored| stored != seen && stored != *value)
                && !self.order.puts_before(other, &self.entries[write])
                && !self.order.puts_before(&self.entries[read], other)
        };
        let newer = if shown.chain(self.hidden_before(read)).any(is_newer) { " or a newer value" } else { "" };
        let (verb, past) = if self.entries[read].op.is_read() { ("see", "saw") } else { ("find", "found") };
        format!("{name} must {verb} {}{newer}. It {past} {}.", spoken(&seen), spoken(value))
    }

    fn stored(&self, index: usize) -> Option<Datum> {
        let entry = &self.entries[index];
        if entry.result == KnownResult::Mismatch { None } else { stored(self.models[index], &entry.op) }
    }

    /// Looks for contradictions if the values only grow: a read that lacks an earlier append, or two reads of which neither
    /// extends the other.
    fn compare_reads(&mut self) {
        let shows = |index: usize| match (&self.entries[index].op, &self.entries[index].result) {
            (Op::Get(_), KnownResult::Value(value)) => Some(self.models[index].plain(value)),
            _ => None,
        };
        let only_grows = self.entries.iter().all(|entry| matches!(entry.op, Op::Get(_) | Op::Append(..)));
        if !only_grows {
            return;
        }
        for one in 0..self.entries.len() {
            let Some(first) = shows(one) else { continue };
            for other in (0..self.entries.len()).filter(|other| self.is_one_key(one, *other)) {
                if self.may_shrink(other, one) {
                    continue;
                }
                let model = self.models[one];
                let before = self.known[other][one];
                if let (Op::Append(_, value), Some(before)) = (&self.entries[other].op, before)
                    && !holds(&first, value)
                {
                    let text = format!("{} must show {}. It does not.", self.names[one], spoken(value));
                    self.end = Some((text, vec![before]));
                    return;
                }
                let Some(second) = shows(other) else { continue };
                let (name, earlier) = (&self.names[one], &self.names[other]);
                if let Some(before) = before
                    && !model.leads_to(&second, &first)
                {
                    let text = format!("{name} must show all that {earlier} showed. It does not.");
                    self.end = Some((text, vec![before]));
                    return;
                }
                let differ = !model.leads_to(&first, &second) && !model.leads_to(&second, &first);
                if other > one && differ && !self.may_shrink(one, other) {
                    let text = format!("Appends only add, but neither {name} nor {earlier} extends the other.");
                    self.end = Some((text, vec![]));
                    return;
                }
            }
        }
    }

    fn into_reasons(self) -> Reasons {
        let Some((hence, premises)) = &self.end else {
            let hence = "All orders of the calls were tried: none explains every answer.".to_owned();
            return Reasons { steps: Vec::new(), hence };
        };
        let mut used = vec![false; self.befores.len()];
        let mut open = premises.clone();
        while let Some(index) = open.pop() {
            if !std::mem::replace(&mut used[index], true) {
                open.extend(&self.befores[index].premises);
            }
        }
        let steps = self.befores.iter().zip(used).filter(|(_, used)| *used);
        let steps = steps.filter_map(|(before, _)| self.step(before)).collect();
        Reasons { steps, hence: hence.clone() }
    }

    fn step(&self, before: &Before) -> Option<String> {
        let (from, to) = (&self.names[before.from], &self.names[before.to]);
        let value = |index: usize| found(self.models[index], &self.entries[index]).unwrap_or_default();
        let known = match before.why {
            Why::Outside if self.order == Order::Time => format!("{from} ended before {to} began"),
            Why::Outside => format!("{} called {from} before {to}", self.entries[before.from].client),
            Why::Found => format!("{to} {} {}", self.verb(before.to), spoken(&value(before.to))),
            Why::Unseen { read, write } => {
                let unseen = self.stored(write).unwrap_or_default();
                let (name, verb) = (&self.names[read], self.verb(read));
                format!("{name} {verb} {}, not {}", spoken(&value(read)), spoken(&unseen))
            }
            Why::Missed { miss } => format!("{} found another value", self.names[miss]),
            Why::Chain => return None,
        };
        Some(format!("{known}, so {from} comes before {to}."))
    }

    fn verb(&self, index: usize) -> &'static str {
        if self.entries[index].op.is_read() { "got" } else { "found" }
    }
}

/// Returns whether the result of a read contains an appended value.
fn holds(shown: &Datum, value: &Datum) -> bool {
    match (shown, value) {
        (Datum::List(items), value) => items.contains(value),
        (Datum::Text(text), Datum::Text(part)) => text.contains(&**part),
        _ => false,
    }
}

/// Formats a value for users; shortens a long one in the middle.
pub fn spoken(value: &Datum) -> String {
    const MOST: usize = 32;
    let text = value.to_string();
    if text.chars().count() <= MOST {
        return text;
    }
    if let Datum::List(items) = value
        && let Some(short) = without_middle(items, MOST)
    {
        return short;
    }
    let chars: Vec<char> = text.chars().collect();
    let (head, tail) = (&chars[..MOST - 13], &chars[chars.len() - 9..]);
    format!("{}....{}", head.iter().collect::<String>(), tail.iter().collect::<String>())
}

/// Formats a list without its middle: as many elements as fit, at least one at the beginning and two at the end. The end of a
/// list says more than its beginning, because new elements come last.
fn without_middle(items: &[Datum], most: usize) -> Option<String> {
    let items: Vec<String> = items.iter().map(Datum::to_string).collect();
    let shown = |count: usize| {
        let (head, tail) = (count / 2, count.div_ceil(2));
        format!("[{} .. {}]", items[..head].join(" "), items[items.len() - tail..].join(" "))
    };
    let counts = (3..=items.len()).filter(|count| *count == 3 || *count < items.len());
    counts.map(shown).take_while(|text| text.chars().count() <= most).last()
}
