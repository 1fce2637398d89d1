//! A second, naive judge for each property: its definition, tried by brute force on the lines of a history.
//!
//! Sloppy protocols write the histories in the notation of [`dsl`](super::dsl). They slip more often after a run that keeps the property,
//! and less often after one that breaks it, so that about half of the runs do. A naive judge shares no code with the real one.

mod broadcast;
mod clocks;
mod coordination;
mod documents;
mod raft;
mod renaming;
mod stores;
mod workloads;

use super::dsl::judge;
use crate::Property;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

const NODES: [&str; 3] = ["n1", "n2", "n3"];
const CLIENTS: [&str; 2] = ["c1", "c2"];

/// The run of a sloppy protocol.
struct Run {
    property: Property,
    chance: ChaCha8Rng,
    sloppiness: f64,
    lines: Vec<String>,
}

impl Run {
    fn new(property: Property, seed: u64, sloppiness: f64) -> Self {
        Run { property, chance: ChaCha8Rng::seed_from_u64(seed), sloppiness, lines: Vec::new() }
    }

    /// Adds a line. Returns its event's number, if no `wait` precedes it.
    fn say(&mut self, line: String) -> usize {
        self.lines.push(line);
        self.lines.len() - 1 + NODES.len()
    }

    fn slips(&mut self) -> bool {
        self.chance.random_bool(self.sloppiness)
    }

    fn one_in(&mut self, count: usize) -> bool {
        self.below(count) == 0
    }

    fn below(&mut self, count: usize) -> usize {
        self.chance.random_range(0..count)
    }

    fn any<T: Clone>(&mut self, items: &[T]) -> Option<T> {
        (!items.is_empty()).then(|| items[self.below(items.len())].clone())
    }

    fn node(&mut self) -> (usize, &'static str) {
        let index = self.below(NODES.len());
        (index, NODES[index])
    }

    fn restart(&mut self, node: &str) {
        self.say(format!("{node} crashes"));
        self.say(format!("{node} boots"));
    }
}

/// A line of a history, as a naive judge reads it.
#[derive(Clone, Debug)]
struct Event {
    at: usize,
    millis: i64,
    node: String,
    verb: String,
    words: Vec<String>,
}

impl Event {
    fn is(&self, node: &str, verbs: &[&str]) -> bool {
        self.node == node && verbs.contains(&self.verb.as_str())
    }

    /// Returns a number such as `7`, `#7` or `e7`; 0 if the line has ended.
    fn number(&self, position: usize) -> i64 {
        self.words.get(position).map_or(0, |word| word.trim_start_matches(['#', 'e']).parse().unwrap())
    }

    fn numbers(&self, from: usize) -> Vec<i64> {
        (from..self.words.len()).map(|position| self.number(position)).collect()
    }
}

fn read(lines: &[String]) -> Vec<Event> {
    let mut events: Vec<Event> = Vec::new();
    let mut waited = 0;

    for line in NODES.map(|node| format!("{node} boots")).iter().chain(lines) {
        let words: Vec<String> = line.split_whitespace().map(str::to_owned).collect();
        let at = events.len();

        match &words[..] {
            [node, verb, words @ ..] => {
                let (node, verb, words) = (node.clone(), verb.clone(), words.to_vec());
                events.push(Event { at, millis: at as i64 + waited, node, verb, words });
            }
            _ => waited += 10_000,
        }
    }

    events
}

fn all<'a>(events: &'a [Event], verb: &str) -> Vec<&'a Event> {
    events.iter().filter(|event| event.verb == verb).collect()
}

/// Returns a node's last event of these kinds before a position.
fn last<'a>(events: &'a [Event], node: &str, verbs: &[&str], before: usize) -> Option<&'a Event> {
    events[..before].iter().rfind(|event| event.is(node, verbs))
}

/// Returns a node's events from its last boot or crash up to a position.
fn since_boot<'a>(events: &'a [Event], node: &str, before: usize) -> Vec<&'a Event> {
    let boot = last(events, node, &["boots", "crashes"], before).map_or(0, |event| event.at);
    events[boot..before].iter().filter(|event| event.node == node).collect()
}

fn is_running(events: &[Event], node: &str) -> bool {
    last(events, node, &["boots", "crashes"], events.len()).is_some_and(|event| event.verb == "boots")
}

/// Returns each item with each later one.
fn pairs<T>(items: &[T]) -> impl Iterator<Item = (&T, &T)> {
    items.iter().enumerate().flat_map(move |(index, one)| items[index + 1..].iter().map(move |other| (one, other)))
}

/// Returns the transitive closure of a relation.
fn closure(count: usize, is_step: impl Fn(usize, usize) -> bool) -> Vec<Vec<bool>> {
    let mut leads: Vec<Vec<bool>> = (0..count).map(|from| (0..count).map(|to| is_step(from, to)).collect()).collect();

    for via in 0..count {
        let onward = leads[via].clone();
        for row in leads.iter_mut().filter(|row| row[via]) {
            row.iter_mut().zip(&onward).for_each(|(leads, onward)| *leads |= onward);
        }
    }

    leads
}

fn spaced(numbers: impl IntoIterator<Item = impl ToString>) -> String {
    numbers.into_iter().map(|number| number.to_string()).collect::<Vec<_>>().join(" ")
}

/// Names a situation, and says whether a history has it.
type Situation = (&'static str, fn(&[Event]) -> bool);

/// Requires that each situation occurs in several of a protocol's runs. Otherwise the judges would agree without being asked.
fn assert_reaches(property: Property, protocol: fn(&mut Run), situations: &[Situation]) {
    let mut histories = Vec::new();
    for seed in pessimist_testing::seeds(300) {
        let mut run = Run::new(property, seed, 0.3);
        protocol(&mut run);
        histories.push(read(&run.lines));
    }

    for (name, occurs) in situations {
        let count = histories.iter().filter(|events| occurs(events)).count();
        assert!(count >= 5, "only {count} of {} runs have {name}", histories.len());
    }
}

/// Requires that both judges agree on every run, that neither verdict is rare, and that no verdict depends on the names of nodes.
fn compare(property: Property, protocol: fn(&mut Run), holds: impl Fn(&[Event]) -> bool) {
    let runs = pessimist_testing::cases(1500);
    let (mut sloppiness, mut broken): (f64, u32) = (0.1, 0);

    for seed in pessimist_testing::seeds(runs.into()) {
        let mut run = Run::new(property, seed, sloppiness);
        protocol(&mut run);

        let history = run.lines.join("\n");
        let violation = judge(&history).check(property).unwrap();
        assert_eq!(
            violation.is_none(),
            holds(&read(&run.lines)),
            "{property}, seed {seed}: {violation:?}\n{history}"
        );

        // To judge all properties twice costs far more than the comparison, so only some runs are renamed.
        if seed.is_multiple_of(3) {
            renaming::assert_same_verdicts(property, &run.lines, seed);
        }

        broken += u32::from(violation.is_some());
        sloppiness = (sloppiness * if violation.is_some() { 0.9 } else { 1.0 / 0.9 }).clamp(0.001, 0.8);
    }

    assert!((35..=65).contains(&(100 * broken / runs)), "{broken} of {runs} runs break {property}");
}
