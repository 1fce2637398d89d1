//! Compares the excerpts of random histories, and the sentences below them, with a trial of all orders.

use super::order::entries::{Entry, Meaning, by_key};
use super::order::models::{KnownResult, Model};
use super::pages::{Places, of_conflict, of_disorder};
use super::tests::{FILE, history};
use super::{Budget, Call, Judgement, sequential};
use crate::tests::calls::{datum, judged};
use pessimist_node::{Datum, Op};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeSet;

/// The objects of the random histories, each with its operations. A word that occurs twice is chosen more often.
const OBJECTS: &[(Model, &[&str])] = &[
    (Model::Store, &["get", "put"]),
    (Model::Store, &["get", "get", "get", "put", "put", "cas", "delete"]),
    (Model::Store, &["get", "get", "add", "add", "add", "delete"]),
    (Model::Store, &["add", "take"]),
    (Model::Bag, &["add", "take"]),
    (Model::Set, &["add", "get"]),
    (Model::Mutex, &["lock", "unlock"]),
];

/// Returns the history of three clients with an object that sometimes returns to an earlier state.
fn random(seed: u64, model: Model, words: &[&str]) -> String {
    let mut chance = ChaCha8Rng::seed_from_u64(seed);
    let mut states = vec![Datum::Absent];
    let mut free_from = [0; 3];
    let mut lines = Vec::new();
    for index in 0..chance.random_range(3..9) {
        let client = chance.random_range(0..3);
        // Calls take effect 100 positions apart. Their beginnings and ends all differ in the last digits.
        let moment: u32 = 400 + 100 * index;
        let from = (moment - 100 * chance.random_range(0..3) + index).max(free_from[client]);
        let to = (moment + 100 * chance.random_range(0..3) + 50 + index).max(from + 10);
        free_from[client] = to + 10;

        let word = words[chance.random_range(0..words.len())];
        let value = if seed.is_multiple_of(2) { chance.random_range(1..4) } else { index + 1 };
        let oldest = if chance.random_ratio(1, 3) { 0 } else { states.len() - 1 };
        let state = states[chance.random_range(oldest..states.len())].clone();
        let request = match (word, &state) {
            ("get", _) => format!("get {}", word_for(&state)),
            ("take", Datum::List(items)) => format!("take {}", items[0]),
            ("cas", _) => {
                format!("cas {} {value}", if chance.random_ratio(2, 3) { word_for(&state) } else { "1".into() })
            }
            ("put" | "add", _) => format!("{word} {value}"),
            _ => word.to_owned(),
        };
        let call = &history(&format!("c 0 1 {request}"))[0];
        let entry = Entry::from_call(0, call, FILE).expect("it has an answer").plain(model);
        let after = model.step(&state, &entry.client, &entry.op, &entry.result);
        let is_refused = after.is_none() || word == "put" && chance.random_ratio(1, 12);
        let to = if chance.random_ratio(1, 10) { "-".to_owned() } else { to.to_string() };
        lines.push(format!("c{client} {from} {to} {request}{}", if is_refused { " failed" } else { "" }));
        states.push(after.unwrap_or(state));
    }
    lines.join("\n")
}

fn word_for(value: &Datum) -> String {
    match value {
        Datum::Absent => "nil".to_owned(),
        other => other.to_string().replace(' ', ","),
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Role {
    /// It is in the order, unless its outcome is unknown.
    Shown,
    /// It is in the order, whatever its outcome.
    Happened,
    Optional,
    /// It may be in the order any number of times.
    Repeated,
    Absent,
}

/// The calls of a history, with the rules for an order of them.
#[derive(Clone)]
struct Trial {
    model: Model,
    entries: Vec<Entry>,
    roles: Vec<Role>,
    /// The second call of a pair can be in the order only after the first.
    pairs: Vec<(usize, usize)>,
}

impl Trial {
    /// Creates a trial in which the hidden changes are optional, and the hidden reads are left out.
    fn new(calls: &[Call], shown: &[usize], meaning: Meaning) -> Self {
        let keyed = by_key(calls, meaning).remove(0);
        let role = |entry: &Entry| match shown.contains(&entry.call) {
            true => Role::Shown,
            false if entry.is_reading() => Role::Absent,
            false => Role::Optional,
        };
        let roles = keyed.entries.iter().map(role).collect();
        Trial { model: keyed.model, entries: keyed.entries, roles, pairs: Vec::new() }
    }

    /// Lets the hidden writes of a register happen any number of times, and without a condition.
    fn with_repeated_writes(mut self) -> Self {
        if self.entries.iter().all(|it| matches!(it.op, Op::Get(_) | Op::Put(..) | Op::Cas { .. } | Op::Delete(_))) {
            for (entry, role) in self.entries.iter_mut().zip(&mut self.roles).filter(|it| *it.1 == Role::Optional) {
                *role = Role::Repeated;
                if let Op::Cas { key, new, .. } = entry.op.clone() {
                    entry.op = Op::Put(key, new);
                }
            }
        }
        self
    }

    fn has_order(&self) -> bool {
        self.goes_on(&vec![false; self.entries.len()], &Datum::Absent, &mut BTreeSet::new())
    }

    fn goes_on(&self, done: &[bool], value: &Datum, tried: &mut BTreeSet<(Vec<bool>, Datum)>) -> bool {
        let all = || 0..self.entries.len();
        let must = |index: usize| match self.roles[index] {
            Role::Shown => self.entries[index].ended.is_some(),
            role => role == Role::Happened,
        };
        if all().all(|index| done[index] || !must(index)) {
            return true;
        }
        let can_be_next = |next: &usize| {
            let entry = &self.entries[*next];
            self.roles[*next] != Role::Absent
                && (!done[*next] || self.roles[*next] == Role::Repeated)
                && !all().any(|other| done[other] && entry.is_before(&self.entries[other]))
                && !all().any(|other| !done[other] && must(other) && self.entries[other].is_before(entry))
                && self.pairs.iter().all(|(first, second)| second != next || done[*first])
        };
        tried.insert((done.to_vec(), value.clone()))
            && all().filter(can_be_next).any(|next| {
                let entry = &self.entries[next];
                let results = match (&entry.op, value) {
                    (Op::Take(_), Datum::List(items)) if self.model == Model::Bag && !entry.is_certain() => {
                        items.iter().cloned().map(KnownResult::Value).collect()
                    }
                    _ => vec![entry.result.clone()],
                };
                let mut done = done.to_vec();
                done[next] = true;
                let mut values = results.iter().filter_map(|it| self.model.step(value, &entry.client, &entry.op, it));
                values.any(|value| self.goes_on(&done, &value, tried))
            })
    }
}

fn written(op: &Op) -> Option<&Datum> {
    match op {
        Op::Put(_, value) | Op::Append(_, value) | Op::Cas { new: value, .. } => Some(value),
        _ => None,
    }
}

fn has_found(entry: &Entry, value: &Datum) -> bool {
    match (&entry.op, &entry.result) {
        (_, KnownResult::Mismatch) => false,
        (Op::Cas { expected, .. }, _) => expected == value,
        (_, KnownResult::Value(Datum::List(items))) => items.contains(value),
        (_, result) => *result == KnownResult::Value(value.clone()),
    }
}

/// Returns whether a call is the only shown one that can have written a value which another shown call found.
fn is_only_source(shown: &[Entry], call: usize) -> bool {
    shown.iter().any(|reader| {
        let writes = shown.iter().filter(|it| it.call != reader.call && !it.is_reading() && !reader.is_before(it));
        let Some(value) = writes.clone().find(|it| it.call == call).and_then(|it| written(&it.op)) else {
            return false;
        };
        has_found(reader, value) && writes.filter(|it| written(&it.op) == Some(value)).count() == 1
    })
}

/// Calls a check with each random history that has no order, with its text and its conflict.
fn for_each_conflict(mut check: impl FnMut(&str, &[Call], Meaning, &super::Conflict)) {
    for (model, words) in OBJECTS {
        let meaning = Meaning { model: *model, ..FILE };
        let (mut broken, tries) = (0, pessimist_testing::cases(3000));
        for seed in 0..u64::from(tries) {
            let text = random(seed, *model, words);
            let calls = history(&text);
            if let Judgement::Unexplained(conflict) = judged(&calls, meaning, 1_000_000) {
                broken += 1;
                check(&format!("{model:?}, seed {seed}:\n{text}"), &calls, meaning, &conflict);
            }
        }
        assert!(broken > tries / 20, "{words:?}: only {broken} of {tries} histories have no order");
    }
}

#[test]
fn an_excerpt_has_no_order_whatever_the_hidden_calls_did_and_has_no_needless_call() {
    for_each_conflict(|text, calls, meaning, conflict| {
        let shown = &conflict.shown;
        assert!(!Trial::new(calls, shown, meaning).has_order(), "{text}\nhidden calls explain {shown:?}");
        let entries: Vec<Entry> = Entry::from_calls(calls, shown, meaning).collect();
        for call in shown.iter().filter(|call| !is_only_source(&entries, **call)) {
            let rest: Vec<usize> = shown.iter().copied().filter(|other| other != call).collect();
            let trial = Trial::new(calls, &rest, meaning).with_repeated_writes();
            assert!(trial.has_order(), "{text}\n{call} is needless in {shown:?}");
        }
    });
}

/// The sentences of a page, and the trial in which they are checked.
struct Proof {
    trial: Trial,
    /// The name of each shown call, with its index in the trial.
    names: Vec<(String, usize)>,
}

impl Proof {
    fn call(&self, name: &str) -> usize {
        self.names.iter().find(|(known, _)| known == name).unwrap_or_else(|| panic!("{name} is not drawn")).1
    }

    /// Returns the trial without the answers that a sentence about this call cannot use: those of the reads that did not end before it.
    fn about(&self, subject: usize) -> Trial {
        let mut trial = self.trial.clone();
        for (index, entry) in self.trial.entries.iter().enumerate() {
            let is_named = trial.pairs.iter().any(|(first, second)| [*first, *second].contains(&index));
            if entry.is_reading() && index != subject && !is_named && !entry.is_before(&self.trial.entries[subject]) {
                trial.roles[index] = Role::Absent;
            }
        }
        trial
    }

    /// Returns whether a sentence follows from the whole history and the earlier steps; `None` for a kind that is not checked.
    fn follows(&mut self, calls: &[Call], sentence: &str) -> Option<bool> {
        let words: Vec<&str> = sentence.trim_start_matches("Hence ").split([' ', ',']).collect();
        let value = |word: &str| if word == "nothing" { Datum::Absent } else { datum(word) };
        match words[..] {
            [subject, .., "so", first, "comes", "before", second] => {
                let (first, second) = (self.call(first), self.call(second));
                let mut trial = self.about(self.call(subject));
                (trial.roles[first], trial.roles[second]) = (Role::Happened, Role::Happened);
                trial.pairs.push((second, first));
                self.trial.pairs.push((first, second));
                Some(!trial.has_order())
            }
            [read, "must", "see", seen] => Some(self.can_only_get(read, |other| *other == value(seen))),
            [read, "must", "show", part] => {
                Some(self.can_only_get(read, |other| matches!(other, Datum::List(all) if all.contains(&value(part)))))
            }
            ["Nobody", "had", "begun", "to", "write", found, "", "which", read, "found"] => {
                let read = &calls[self.trial.entries[self.call(read)].call];
                let mut begun = calls.iter().filter(|call| *call != read && !read.is_before(call));
                Some(!begun.any(|call| written(&call.op) == Some(&value(found))))
            }
            [one, "and", two, "both", "got", found, "", "which", .., "once"] => {
                let takes = [one, two].map(|take| &self.trial.entries[self.call(take)]);
                let begun = self.trial.entries.iter().filter(|add| takes.iter().any(|take| !take.is_before(add)));
                Some(begun.filter(|add| written(&add.op) == Some(&value(found))).count() == 1)
            }
            _ => None,
        }
    }

    /// Returns whether each answer that a read can get in some order passes a test.
    fn can_only_get(&self, read: &str, is_claimed: impl Fn(&Datum) -> bool) -> bool {
        let read = self.call(read);
        let values = self.trial.entries.iter().filter_map(|entry| written(&entry.op).cloned());
        let answers = values.flat_map(|value| [Datum::List([value.clone()].into()), value]).chain([Datum::Absent]);
        answers.filter(|answer| !is_claimed(answer)).all(|answer| {
            let mut trial = self.about(read);
            trial.entries[read].result = KnownResult::Value(answer);
            !trial.has_order()
        })
    }
}

#[test]
fn each_sentence_below_an_excerpt_is_true_for_the_whole_history() {
    let mut checked = 0;
    for_each_conflict(|text, calls, meaning, conflict| {
        let lines = of_conflict(calls, conflict, meaning, Places::Lines).lines;
        let (bars, below) = lines[1..].split_at(conflict.shown.len());
        let trial = Trial::new(calls, &conflict.shown, meaning);
        let name = |(bar, call): (&String, &usize)| {
            let index = trial.entries.iter().position(|entry| entry.call == *call)?;
            Some((bar.split_whitespace().next()?.to_owned(), index))
        };
        let names = bars.iter().zip(&conflict.shown).filter_map(name).collect();
        let mut proof = Proof { trial, names };
        for sentence in below.iter().map(|line| line.trim()).collect::<Vec<_>>().join(" ").split(". ") {
            let follows = proof.follows(calls, sentence);
            assert_ne!(follows, Some(false), "{text}\n{}\nfalse: {sentence}", lines.join("\n"));
            checked += u32::from(follows.is_some());
        }
    });
    assert!(checked > pessimist_testing::cases(3000), "only {checked} sentences were checked");
}

#[test]
fn an_excerpt_without_a_sequential_order_has_no_needless_call() {
    let disorder = |calls: &[Call]| sequential(calls, FILE, &mut Budget { states: 100_000, go_on: &mut || true });
    let mut broken = 0;
    for seed in 0..u64::from(pessimist_testing::cases(1500)) {
        // With an odd seed all values differ, so that no hidden write can explain a read.
        let text = random(2 * seed + 1, Model::Store, if seed % 2 == 0 { &["get", "put"] } else { &["get", "add"] });
        let calls = history(&text);
        let Some(found) = disorder(&calls).unwrap() else { continue };
        broken += 1;
        let page = of_disorder(&calls, &found, FILE, Places::Lines).lines.join("\n");
        let entries: Vec<Entry> = Entry::from_calls(&calls, &found.shown, FILE).collect();
        let is_source = |call: usize| {
            written(&calls[call].op).is_some_and(|value| entries.iter().any(|entry| has_found(entry, value)))
        };
        for call in found.shown.iter().filter(|call| !is_source(**call)) {
            // A write stays as a call of a client of its own, which may or may not take effect.
            let is_left = |index: &usize| index != call && found.shown.contains(index);
            let mut rest: Vec<Call> = (0..calls.len()).filter(is_left).map(|index| calls[index].clone()).collect();
            for index in (0..calls.len()).filter(|index| !is_left(index) && !calls[*index].op.is_read()) {
                if calls[index].ending != crate::Ending::Failed {
                    let client = format!("hidden{index}").into();
                    rest.push(Call { client, ended: None, ending: crate::Ending::Pending, ..calls[index].clone() });
                }
            }
            assert_eq!(disorder(&rest), Ok(None), "{text}\n{page}\n{call} is needless");
        }
    }
    assert!(broken > 10, "only {broken} histories have no order");
}
