//! Sequential consistency: one order explains all results and keeps the order of each client's calls; real time does not
//! matter (Lamport, "How to make a multiprocessor computer that correctly executes multiprocess programs", 1979).
//!
//! Unlike linearizability, it cannot be judged key by key: one order must explain the calls of all keys. Finding it is
//! NP-complete even for registers (Gibbons and Korach, "Testing shared memories", 1997), so the search needs a limit.

use super::entries::{Entry, Keyed, Meaning, by_key};
use super::excerpt::contributes;
use super::minimize::{found, stored};
use super::models::{KnownResult, Model};
use super::search::{Budget, Found, overwrites, print};
use crate::client_history::Call;
use pessimist_node::{Datum, Key, Op, SharedSort};
use std::collections::BTreeMap;

/// The input of the search: the calls to order.
struct Problem {
    models: Vec<Model>,
    /// For each client, its calls in order, each with the number of its key.
    clients: Vec<Vec<(usize, Entry)>>,
    /// Changes that may happen at any time, any number of times.
    free: Vec<(usize, Op)>,
}

/// Calls that no single order explains.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Disorder {
    /// The indexes of the calls, including the writes whose values they read.
    pub shown: Vec<usize>,
    /// Whether the set is known to be minimal: without any one of the reads, the rest has an order.
    pub is_smallest: bool,
}

/// The search reached its limit before there was a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the search reached its limit before there was a verdict")]
pub struct Undecided;

/// Judges a history. Returns `None` if there is an order, and otherwise a small set of calls that has none.
pub fn sequential(calls: &[Call], meaning: Meaning, budget: &mut Budget<'_>) -> Result<Option<Disorder>, Undecided> {
    match search(&problem(calls, meaning, &|_| true), budget) {
        Found::Order => Ok(None),
        Found::Undecided => Err(Undecided),
        Found::None(_) => Ok(Some(smallest(calls, meaning))),
    }
}

/// Returns the indexes of the calls that take effect, in an order that shows sequential consistency; `None` if none is found.
pub fn sequential_order(calls: &[Call], meaning: Meaning, budget: &mut Budget<'_>) -> Option<Vec<usize>> {
    find_order(&problem(calls, meaning, &|_| true), budget).ok()
}

/// Creates the search input from the calls for which `is_kept` is true; the other writes may have happened at any time. The other
/// appends are left out, so they must be [of no use](is_unseen).
fn problem(calls: &[Call], meaning: Meaning, is_kept: &dyn Fn(usize) -> bool) -> Problem {
    let keyed = by_key(calls, meaning);
    let models = keyed.iter().map(|keyed| keyed.model).collect();
    let mut clients: BTreeMap<&str, Vec<(usize, Entry)>> = BTreeMap::new();
    let mut free = Vec::new();
    for (key, keyed) in keyed.iter().enumerate() {
        for entry in &keyed.entries {
            if is_kept(entry.call) {
                clients.entry(&calls[entry.call].client).or_default().push((key, entry.clone()));
            } else if !entry.is_reading() && overwrites(&entry.op) {
                free.push((key, entry.op.clone()));
            }
        }
    }
    free.sort();
    free.dedup();
    let clients = clients.into_values().flat_map(in_turn).collect();
    Problem { models, clients, free }
}

/// Splits a client's calls into processes that each make one call at a time, because two overlapping calls of one client have
/// no order. A client does not wait for a call that it gave up. Such a call may take effect later; the search handles that.
/// The search also keeps the order between calls of different processes: see [`must_wait`].
fn in_turn(mut calls: Vec<(usize, Entry)>) -> Vec<Vec<(usize, Entry)>> {
    calls.shared_sort_by_key(|(_, entry)| entry.invoked);
    let mut processes: Vec<Vec<(usize, Entry)>> = Vec::new();
    for call in calls {
        let is_free = |process: &&mut Vec<(usize, Entry)>| {
            process.last().is_some_and(|(_, last)| last.ended.is_none_or(|ended| ended < call.1.invoked))
        };
        match processes.iter_mut().find(is_free) {
            Some(process) => process.push(call),
            None => processes.push(vec![call]),
        }
    }
    processes
}

/// Removes calls as long as the rest has no order.
fn smallest(calls: &[Call], meaning: Meaning) -> Disorder {
    let mut shrinking = Shrinking {
        calls,
        meaning,
        keyed: by_key(calls, meaning),
        kept: vec![true; calls.len()],
        has_given_up: false,
        budget: Budget { states: 2_000_000, go_on: &mut || true },
    };
    let mut size = calls.len().div_ceil(2).max(1);
    loop {
        let indexes = shrinking.removable();
        let removed = indexes.chunks(size).filter(|chunk| shrinking.remove(chunk)).count();
        if size == 1 && removed == 0 {
            break;
        }
        size = size.div_ceil(2).min(shrinking.removable().len().max(1));
    }
    // A write that is shown because of its value also has a place in its client's order. That can make other calls needless.
    for index in with_sources(calls, meaning, &shrinking.kept) {
        shrinking.kept[index] = true;
    }
    while shrinking
        .removable()
        .into_iter()
        .any(|index| !shrinking.is_only_source(index) && shrinking.remove(&[index]))
    {}
    let shown = with_sources(calls, meaning, &shrinking.kept);
    Disorder { shown, is_smallest: !shrinking.has_given_up }
}

/// The search for few calls that have no order.
struct Shrinking<'a> {
    calls: &'a [Call],
    meaning: Meaning,
    keyed: Vec<Keyed>,
    /// For each call, whether it is still in the excerpt.
    kept: Vec<bool>,
    /// Whether a search has reached its limit. Then the excerpt may still have a needless call.
    has_given_up: bool,
    budget: Budget<'a>,
}

impl Shrinking<'_> {
    /// Returns the calls that the search may try to remove. A removed write may happen any number of times, but an append that is repeated
    /// changes the value each time. So an append can go only if it explains nothing.
    fn removable(&self) -> Vec<usize> {
        let mut indexes = Vec::new();
        for keyed in &self.keyed {
            let can_go = |entry: &&Entry| overwrites(&entry.op) || is_unseen(keyed, &self.kept, entry);
            indexes
                .extend(keyed.entries.iter().filter(|entry| self.kept[entry.call]).filter(can_go).map(|it| it.call));
        }
        indexes.sort_unstable();
        indexes
    }

    /// Removes calls if the rest still has no order. Returns whether it did.
    fn remove(&mut self, indexes: &[usize]) -> bool {
        let mut fewer = self.kept.clone();
        indexes.iter().for_each(|index| fewer[*index] = false);
        let problem = problem(self.calls, self.meaning, &|index| fewer[index]);
        let found = self.budget.at_most(50_000, |budget| search(&problem, budget));
        self.has_given_up |= found == Found::Undecided;
        let has_no_order = matches!(found, Found::None(_));
        if has_no_order {
            self.kept = fewer;
        }
        has_no_order
    }

    /// Returns whether a call is the only kept write of a value that a kept call found.
    fn is_only_source(&self, index: usize) -> bool {
        let mut fewer = self.kept.clone();
        fewer[index] = false;
        with_sources(self.calls, self.meaning, &fewer).into_iter().any(|shown| !fewer[shown])
    }
}

/// Returns whether a call is an append whose value no kept call found, and no compare-and-set can depend on.
fn is_unseen(keyed: &Keyed, kept: &[bool], append: &Entry) -> bool {
    let depends = |entry: &Entry| match entry.op {
        Op::Cas { .. } => true,
        _ => {
            kept[entry.call] && found(keyed.model, entry).is_some_and(|it| contributes(keyed.model, &append.op, &it))
        }
    };
    matches!(append.op, Op::Append(..)) && !keyed.entries.iter().any(depends)
}

/// Returns the kept calls, and for each value that they found a write that stored it.
fn with_sources(calls: &[Call], meaning: Meaning, kept: &[bool]) -> Vec<usize> {
    let keyed = by_key(calls, meaning);
    let mut shown: Vec<usize> = Vec::new();
    for keyed in &keyed {
        let own: Vec<&Entry> = keyed.entries.iter().filter(|entry| kept[entry.call]).collect();
        shown.extend(own.iter().map(|entry| entry.call));
        for value in own.iter().filter_map(|entry| found(keyed.model, entry)) {
            let stores = |entry: &&Entry| stored(keyed.model, &entry.op).as_ref() == Some(&value);
            let mut sources = keyed.entries.iter().filter(stores);
            let is_shown = |entry: &Entry| shown.contains(&entry.call);
            if value != Datum::Absent && !sources.clone().any(is_shown) {
                shown.extend(sources.next().map(|entry| entry.call));
            }
        }
    }
    shown.shared_sort_by_key(|index| calls[*index].invoked);
    shown.dedup();
    shown
}

/// A point of the search: the effect of the calls that are ordered so far.
struct Progress {
    states: Vec<Datum>,
    /// The number of calls of each client that are ordered or skipped.
    passed: Vec<usize>,
    /// The skipped calls with an unknown outcome that have not taken effect yet.
    open: Vec<(usize, usize)>,
    /// The call that has led here.
    last: Option<usize>,
}

fn search(problem: &Problem, budget: &mut Budget<'_>) -> Found {
    find_order(problem, budget).err().unwrap_or(Found::Order)
}

fn find_order(problem: &Problem, budget: &mut Budget<'_>) -> Result<Vec<usize>, Found> {
    #[expect(clippy::disallowed_types, reason = "only asked whether it holds something; its order is never seen")]
    let mut tried = std::collections::HashSet::<u128>::new();
    let first = Progress {
        states: vec![Datum::Absent; problem.models.len()],
        passed: vec![0; problem.clients.len()],
        open: Vec::new(),
        last: None,
    };
    // Each point waits with the length of the order before it.
    let mut stack = vec![(0, first)];
    let mut order = Vec::new();
    while let Some((length, mut progress)) = stack.pop() {
        order.truncate(length);
        order.extend(progress.last);
        settle(problem, &mut progress, &mut order);
        if progress.passed.iter().zip(&problem.clients).all(|(passed, calls)| *passed == calls.len()) {
            return Ok(order);
        }
        if is_hopeless(problem, &progress)
            || !tried.insert(print(&(&progress.states, &progress.passed, &progress.open)))
        {
            continue;
        }
        if !budget.spend() {
            return Err(Found::Undecided);
        }
        stack.extend(next(problem, &progress).into_iter().map(|next| (order.len(), next)));
    }
    Err(Found::None(0))
}

/// Makes the moves that need no choice: skips calls with an unknown outcome, which may take effect later or never, and orders
/// reads that fit the state.
fn settle(problem: &Problem, progress: &mut Progress, order: &mut Vec<usize>) {
    let mut goes_on = true;
    while goes_on {
        goes_on = false;
        for (client, calls) in problem.clients.iter().enumerate() {
            while let Some((key, entry)) = calls.get(progress.passed[client]) {
                let fits = || step(problem, progress, *key, entry).is_some();
                let needs_no_choice = !entry.is_certain() || entry.is_reading() && fits();
                if !needs_no_choice || must_wait(problem, progress, entry) {
                    break;
                }

                if entry.is_certain() {
                    order.push(entry.call);
                } else {
                    progress.open.push((client, progress.passed[client]));
                }
                progress.passed[client] += 1;
                goes_on = true;
            }
        }
    }
    progress.open.sort_unstable();
}

/// Returns whether a call must follow one that is not ordered yet: its client had the answer to that one before it began this one.
fn must_wait(problem: &Problem, progress: &Progress, entry: &Entry) -> bool {
    problem.clients.iter().zip(&progress.passed).any(|(calls, passed)| {
        // The answered calls of a process end in their order, so only the first can matter.
        let answered = calls[*passed..].iter().find(|(_, other)| other.is_certain());
        answered.is_some_and(|(_, other)| other.is_before(entry) && other.client == entry.client)
    })
}

fn step(problem: &Problem, progress: &Progress, key: usize, entry: &Entry) -> Option<Datum> {
    problem.models[key].step(&progress.states[key], &entry.client, &entry.op, &entry.result)
}

/// Returns the states after each possible next move that changes something.
fn next(problem: &Problem, progress: &Progress) -> Vec<Progress> {
    let after = |key: usize, state: Datum| {
        let mut states = progress.states.clone();
        states[key] = state;
        Progress { states, passed: progress.passed.clone(), open: progress.open.clone(), last: None }
    };
    let mut successors = Vec::new();
    for (key, op) in &problem.free {
        let state = problem.models[*key].step(&progress.states[*key], &"".into(), op, &KnownResult::Nothing);
        successors.extend(state.filter(|state| *state != progress.states[*key]).map(|state| after(*key, state)));
    }
    for (rank, (client, number)) in progress.open.iter().enumerate() {
        let (key, entry) = &problem.clients[*client][*number];
        if let Some(state) = step(problem, progress, *key, entry).filter(|state| *state != progress.states[*key]) {
            let mut then = Progress { last: Some(entry.call), ..after(*key, state) };
            then.open.remove(rank);
            successors.push(then);
        }
    }
    for (client, calls) in problem.clients.iter().enumerate() {
        if let Some((key, entry)) = calls.get(progress.passed[client])
            && !must_wait(problem, progress, entry)
            && let Some(state) = step(problem, progress, *key, entry)
        {
            let mut then = Progress { last: Some(entry.call), ..after(*key, state) };
            then.passed[client] += 1;
            successors.push(then);
        }
    }
    successors
}

/// Returns whether some client's next call must find a value that no remaining call can store.
fn is_hopeless(problem: &Problem, progress: &Progress) -> bool {
    let wants = |(client, calls): (usize, &Vec<(usize, Entry)>)| {
        let (key, entry) = calls.get(progress.passed[client])?;
        found(problem.models[*key], entry).map(|value| (*key, value))
    };
    problem.clients.iter().enumerate().filter_map(wants).any(|(key, value)| {
        let model = problem.models[key];
        let keyed_ops = || {
            let coming = problem.clients.iter().zip(&progress.passed).flat_map(|(calls, passed)| &calls[*passed..]);
            let open = progress.open.iter().map(|(client, number)| &problem.clients[*client][*number]);
            let known = coming.chain(open).map(|(of, entry)| (*of, &entry.op));
            known.chain(problem.free.iter().map(|(of, op)| (*of, op))).filter(|(of, _)| *of == key)
        };
        progress.states[key] != value
            && keyed_ops().all(|(_, op)| overwrites(op))
            && !keyed_ops().any(|(_, op)| stored(model, op).as_ref() == Some(&value))
    })
}

pub fn keys_of(calls: &[Call], indexes: &[usize]) -> Vec<Key> {
    let mut keys: Vec<Key> = indexes.iter().filter_map(|index| calls[*index].op.key().cloned()).collect();
    keys.sort();
    keys.dedup();
    keys
}
