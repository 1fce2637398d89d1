//! The explanation page for calls that no order explains: a time diagram, the proof below it, and the positions of the calls.
//!
//! Some conflicts need one sentence and no proof: a call that no other call could have helped, and the usual mistakes of
//! queues and locks.

mod bars;
mod reasons;

pub use bars::Places;
pub(crate) use bars::{Bar, bars, positions};
pub use reasons::spoken;

use super::Call;
use super::order::entries::{Entry, Meaning, by_key};
use super::order::minimize::{Conflict, found, stored};
use super::order::models::{KnownResult, Model};
use super::order::sequential::{Disorder, keys_of};
use crate::history::Ending;
use bars::{COLUMNS, MOST_BARS};
use pessimist_node::{Datum, Op};
use reasons::{Order, Reasons, reasons};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explanation {
    /// The key of the calls, if all have the same.
    pub about: Option<String>,
    /// `no order explains these three`
    pub headline: String,
    /// The contradiction, in one or two sentences.
    pub hence: String,
    /// The time diagram, the proof and the positions of the calls.
    pub lines: Vec<String>,
}

/// The former name of [`Explanation`].
#[deprecated(note = "renamed to `Explanation`")]
pub type Told = Explanation;

pub fn of_conflict(calls: &[Call], conflict: &Conflict, meaning: Meaning, places: Places) -> Explanation {
    let page = Page::new(calls, &conflict.shown, places);
    let Page { shown, names, .. } = &page;
    let entries: Vec<Entry> = Entry::from_calls(calls, &conflict.shown, meaning).collect();
    let reasons = match direct(calls, conflict.model, &entries, names) {
        Some(hence) => Reasons { steps: Vec::new(), hence },
        None => reasons(&vec![conflict.model; entries.len()], &entries, names, Order::Time),
    };
    let past = tell_past(calls, conflict, &entries, names);
    let lines = page.lines(&past, &reasons, &tell_droppable(conflict, shown, names), conflict.is_smallest);
    Explanation {
        about: Some(conflict.key.to_string()),
        headline: page.headline("no order"),
        hence: reasons.hence,
        lines,
    }
}

/// Explains a conflict by a text. `hence` gets a function that returns the name of a shown call.
pub(super) fn of_calls(
    calls: &[Call],
    conflict: &Conflict,
    places: Places,
    hence: impl FnOnce(&dyn Fn(usize) -> String) -> String,
) -> Explanation {
    let mut order = conflict.shown.clone();
    if order.len() > MOST_BARS {
        // The calls that the text names must be among those that are drawn.
        order.sort_by_cached_key(|index| !conflict.needed.contains(index));
    }
    let page = Page::new(calls, &order, places);
    let name = |call| page.names[order.iter().position(|other| *other == call).expect("the call is shown")].clone();
    let reasons = Reasons { steps: Vec::new(), hence: hence(&name) };
    let lines = page.lines(&[], &reasons, "", conflict.is_smallest);
    Explanation {
        about: Some(conflict.key.to_string()),
        headline: page.headline("no order"),
        hence: reasons.hence,
        lines,
    }
}

/// Explains calls of any keys that have no sequentially consistent order.
pub fn of_disorder(calls: &[Call], disorder: &Disorder, meaning: Meaning, places: Places) -> Explanation {
    let page = Page::new(calls, &disorder.shown, places);
    let entries: Vec<Entry> = Entry::from_calls(calls, &disorder.shown, meaning).collect();
    let keyed = by_key(calls, meaning);
    let model = |entry: &Entry| {
        keyed.iter().find(|keyed| Some(&keyed.key) == entry.op.key()).map_or(Model::Store, |keyed| keyed.model)
    };
    let models: Vec<Model> = entries.iter().map(model).collect();
    let reasons = reasons(&models, &entries, &page.names, Order::Client);
    let lines = page.lines(&[], &reasons, "", disorder.is_smallest);
    let keys = keys_of(calls, &disorder.shown);
    let about = (keys.len() == 1).then(|| keys[0].to_string());
    Explanation { about, headline: page.headline("no one order"), hence: reasons.hence, lines }
}

/// The calls that an explanation shows, each with its name.
struct Page<'a> {
    shown: Vec<&'a Call>,
    names: Vec<String>,
    places: Places,
}

impl<'a> Page<'a> {
    fn new(calls: &'a [Call], indexes: &[usize], places: Places) -> Self {
        let shown: Vec<&Call> = indexes.iter().map(|index| &calls[*index]).collect();
        Page { names: names(&shown), shown, places }
    }

    /// Returns the headline: `no order explains these three`.
    fn headline(&self, what: &str) -> String {
        match self.shown.len() {
            1 => format!("{what} explains this one"),
            count => format!("{what} explains these {}", number_word(count)),
        }
    }

    /// Returns the time diagram, the lines about `past` writes, the proof with the text `droppable` after it, and the positions.
    fn lines(&self, past: &[String], reasons: &Reasons, droppable: &str, is_smallest: bool) -> Vec<String> {
        let bar = |(call, name): (&&Call, &String)| Bar {
            name: name.clone(),
            client: call.client.clone(),
            from: call.invoked,
            to: call.certain_end(),
            asked: asked(&call.op),
            outcome: describe_outcome(call),
        };
        let all: Vec<Bar> = self.shown.iter().zip(&self.names).map(bar).collect();
        let mut lines = bars(&all, self.places);
        lines.extend_from_slice(past);
        let width = reasons.steps.iter().map(|step| step.known.len()).max().unwrap_or_default();
        lines.extend(reasons.steps.iter().map(|step| format!("  {:width$}  {}", step.known, step.follows)));
        lines.extend(wrapped("  ", &format!("{}{droppable}", reasons.hence)));
        if !is_smallest {
            lines.push("  There may be a smaller set: the search for it reached its limit.".to_owned());
        }
        lines.extend(positions(&all, self.places));
        lines
    }
}

/// Describes an operation: `put 1`; empty for a read.
fn asked(op: &Op) -> String {
    match op {
        Op::Get(_) => String::new(),
        Op::Put(_, value) => format!("put {}", spoken(value)),
        Op::Append(_, value) => format!("add {}", spoken(value)),
        Op::Cas { expected, new, .. } => format!("put {} if {}", spoken(new), spoken(expected)),
        Op::Delete(_) => "delete".to_owned(),
        Op::Take(_) => "take".to_owned(),
        Op::Acquire(_) => "acquire".to_owned(),
        Op::Release(_) => "release".to_owned(),
        other => other.to_string(),
    }
}

/// Describes the answer: `ok`, `got 1`.
fn describe_outcome(call: &Call) -> String {
    match (&call.op, &call.ending) {
        (Op::Get(_) | Op::Take(_), Ending::Ok(value)) => format!("got {}", spoken(value)),
        (Op::Cas { .. }, Ending::Failed) => "failed".to_owned(),
        (_, Ending::Pending | Ending::Unknown) => "unknown".to_owned(),
        (_, other) => other.word().to_owned(),
    }
}

/// Spells out a small number: `three`.
fn number_word(count: usize) -> String {
    let words = ["none", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];
    words.get(count).map_or_else(|| count.to_string(), |word| (*word).to_owned())
}

/// Returns short names for calls: the label if it names only one call, otherwise `w1 r1 r2`.
fn names(shown: &[&Call]) -> Vec<String> {
    let is_only = |label: &str| shown.iter().filter(|call| call.label.as_deref() == Some(label)).count() == 1;
    let letters: Vec<&str> = shown.iter().map(|call| letter(&call.op)).collect();
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    let name = |(index, call): (usize, &&Call)| {
        if let Some(label) = call.label.as_deref().filter(|label| is_only(label) && label.len() <= 10) {
            return label.to_owned();
        }
        let letter = letters[index];
        let count = counts.entry(letter).or_default();
        *count += 1;
        if letters.iter().filter(|other| **other == letter).count() == 1 {
            letter.to_owned()
        } else {
            format!("{letter}{count}")
        }
    };
    shown.iter().enumerate().map(name).collect()
}

fn letter(op: &Op) -> &'static str {
    match op {
        Op::Get(_) => "r",
        Op::Put(..) => "w",
        Op::Append(..) => "a",
        Op::Cas { .. } => "c",
        Op::Delete(_) => "d",
        Op::Take(_) => "t",
        Op::Acquire(_) => "l",
        Op::Release(_) => "u",
        Op::Broadcast(_) | Op::Do(..) => "o",
    }
}

/// Names the calls without which the others have an order: ` Drop either read: the rest fit.`
fn tell_droppable(conflict: &Conflict, shown: &[&Call], names: &[String]) -> String {
    let can_be = |index: &usize| conflict.droppable.contains(index);
    let dropped: Vec<usize> = (0..shown.len()).filter(|index| can_be(&conflict.shown[*index])).collect();
    let reads: Vec<usize> = (0..shown.len()).filter(|index| shown[*index].op.is_read()).collect();
    let is_all_reads = dropped == reads;
    let rest = if shown.len() == 2 { "the other fits" } else { "the rest fit" };
    match dropped.len() {
        count if count == 0 || shown.len() == 1 => String::new(),
        1 => format!(" Drop {}: {rest}.", names[dropped[0]]),
        2 if is_all_reads => format!(" Drop either read: {rest}."),
        count if is_all_reads => format!(" Drop any of the {} reads: {rest}.", number_word(count)),
        2 if shown.len() == 2 => format!(" Drop either: {rest}."),
        count if count == shown.len() => format!(" Drop any one: {rest}."),
        2 => format!(" Drop {} or {}: {rest}.", names[dropped[0]], names[dropped[1]]),
        count if count <= 4 => {
            let named: Vec<&str> = dropped.iter().map(|index| names[*index].as_str()).collect();
            format!(" Drop one of {}: {rest}.", named.join(" "))
        }
        _ => String::new(),
    }
}

/// Mentions the writes of the values that were read, if they are not drawn because they had ended earlier.
fn tell_past(calls: &[Call], conflict: &Conflict, entries: &[Entry], names: &[String]) -> Vec<String> {
    let values: Vec<Datum> = entries.iter().filter_map(|entry| found(conflict.model, entry)).collect();
    let stores = |index: &&usize| {
        let stored = stored(conflict.model, &calls[**index].op);
        !conflict.shown.contains(index) && stored.is_some_and(|stored| values.contains(&stored))
    };
    let writes = match conflict.past.iter().filter(stores).count() {
        0 => return Vec::new(),
        1 => "One more write of a value that was read".to_owned(),
        count => format!("{count} more writes of values that were read"),
    };
    // The first call that began after all of them had ended.
    let end = conflict.past.iter().filter(stores).filter_map(|index| calls[*index].certain_end()).max();
    let first = conflict.shown.iter().position(|index| end.is_some_and(|end| end < calls[*index].invoked));
    first.map_or_else(Vec::new, |first| wrapped("  ", &format!("{writes} had ended before {} began.", names[first])))
}

/// Breaks a text into lines; aligns the later ones with the beginning of the text after `head`.
pub fn wrapped(head: &str, text: &str) -> Vec<String> {
    let mut lines = vec![head.to_owned()];
    for word in text.split(' ') {
        let line = lines.last_mut().expect("there is a first line");
        if line.len() + 1 + word.len() > COLUMNS && line.len() > head.len() {
            lines.push(format!("{}{word}", " ".repeat(head.len())));
        } else if line.len() == head.len() {
            line.push_str(word);
        } else {
            *line = format!("{line} {word}");
        }
    }
    lines
}

/// Explains a minimal conflict in a sentence, if it is of a known kind. `names` has one name per call.
fn direct(calls: &[Call], model: Model, entries: &[Entry], names: &[String]) -> Option<String> {
    let is_queue =
        |entry: &Entry| matches!(entry.op, Op::Append(..) | Op::Take(_)) && entry.op.key() == entries[0].op.key();
    match entries {
        [entry] => alone(calls, model, entry, &names[0]),
        [_, _, ..] if entries.iter().all(is_queue) => queue(model, entries, names),
        [one, other] if one.op == other.op => lock(model, [one, other], names),
        _ => None,
    }
}

/// Explains a call that fits in no order, whatever the others did.
fn alone(calls: &[Call], model: Model, entry: &Entry, name: &str) -> Option<String> {
    if matches!(entry.op, Op::Release(_)) {
        let who = if model == Model::Mutex { "Nobody can" } else { &format!("{} cannot", entry.client) };
        return Some(format!("{who} have acquired it before {name}."));
    }
    let value = found(model, entry).filter(|value| *value != Datum::Absent)?;
    let shown = spoken(&value);
    Some(match &value {
        Datum::List(items) => match items.windows(2).find(|pair| model == Model::Set && pair[0] == pair[1]) {
            Some(pair) => format!("{name} shows {} twice. A set has each value once.", spoken(&pair[0])),
            None => list(calls, entry, items, &shown, name),
        },
        _ => format!("Nobody had begun to write {shown}, which {name} found."),
    })
}

/// Explains a list or a set that a call cannot have found.
fn list(calls: &[Call], entry: &Entry, items: &[Datum], shown: &str, name: &str) -> String {
    let writes = calls.iter().filter(|call| call.op.key() == entry.op.key() && call.ending != Ending::Failed);
    let (mut begun, mut later) = (BTreeSet::new(), BTreeSet::new());
    for write in writes {
        let values = if calls[entry.call].is_before(write) { &mut later } else { &mut begun };
        match &write.op {
            Op::Append(_, value) => _ = values.insert(value),
            Op::Put(_, Datum::List(all)) | Op::Cas { new: Datum::List(all), .. } => values.extend(all.iter()),
            _ => {}
        }
    }
    match items.iter().find(|item| !begun.contains(item)).filter(|_| entry.op.is_read()) {
        Some(item) => format!("{name} found {}, but nobody had begun to add it when {name} ended.", spoken(item)),
        None if items.iter().any(|item| later.contains(item)) => {
            format!("The writes that had begun when {name} ended cannot give {shown}, which it found.")
        }
        None => format!("No order of the writes gives {shown}, which {name} found."),
    }
}

/// Explains that a lock was acquired or released twice in a row.
fn lock(model: Model, [one, other]: [&Entry; 2], names: &[String]) -> Option<String> {
    let missing = match (&one.op, model) {
        (Op::Acquire(_), Model::Mutex) => "release",
        (Op::Acquire(_), _) => "release by its holder",
        (Op::Release(_), _) if model == Model::Mutex || one.client == other.client => {
            return Some(format!(
                "{} and {} both released the lock, but it cannot have been acquired for both.",
                names[0], names[1]
            ));
        }
        _ => return None,
    };
    Some(format!("{} and {} both got the lock, and no {missing} can have come between them.", names[0], names[1]))
}

/// Explains that a value was taken twice, that a take found nothing in a queue that was not empty, or that two values were taken in the
/// wrong order.
fn queue(model: Model, entries: &[Entry], names: &[String]) -> Option<String> {
    let taken = |index: &usize| match (&entries[*index].op, &entries[*index].result) {
        (Op::Take(_), KnownResult::Value(value)) => Some(value),
        _ => None,
    };
    let added = |index: &usize| if let Op::Append(_, value) = &entries[*index].op { Some(value) } else { None };
    let takes: Vec<usize> = (0..entries.len()).filter(|index| taken(index).is_some()).collect();
    let adds: Vec<usize> = (0..entries.len()).filter(|index| added(index).is_some()).collect();
    match (adds.as_slice(), takes.as_slice()) {
        ([add], [one, two]) if taken(one) == added(add) && taken(two) == added(add) => {
            let value = spoken(taken(one)?);
            Some(format!("{} and {} both got {value}, which was added once.", names[*one], names[*two]))
        }
        (_, takes) if takes.iter().filter(|take| taken(take) == Some(&Datum::Absent)).count() == 1 => {
            let take = takes.iter().find(|take| taken(take) == Some(&Datum::Absent))?;
            Some(format!("The queue cannot have been empty during {}, which found nothing.", names[*take]))
        }
        ([one, two], [_] | [_, _]) if model != Model::Bag => {
            let is_before = |one: &usize, two: &usize| entries[*one].is_before(&entries[*two]);
            let (first, second) = if is_before(one, two) { (one, two) } else { (two, one) };
            let (earlier, later) = (spoken(added(first)?), spoken(added(second)?));
            is_before(first, second)
                .then(|| format!("{earlier} was added before {later}, so it must be taken before {later}."))
        }
        _ => None,
    }
}
