//! Orders events so that no two chains of versions of a key overlap.
//!
//! The solver always has an order of all events that agrees with the known relations (`schedule`). It walks along that order until two chains
//! overlap, assumes that one of them is the earlier one, and moves events accordingly. If assumptions close a cycle, it learns a clause that
//! excludes them, and takes some back, as a SAT solver does (`clauses`). Only chains that have overlapped get a variable, so the work for a
//! transaction depends on how many run at the same time, and hardly on the length of the history.

mod clauses;
mod schedule;

use clauses::{Clauses, Literal};
use schedule::Schedule;
use std::collections::BTreeMap;

/// Maximum number of steps in which the solver gets no further in the history. Our choice: a few seconds. The problem is NP-complete, so more
/// time seldom helps.
const MAX_STALL: u64 = 200_000_000;

/// Maximum number of variables and of literals in clauses; beyond it, the solver forgets them. Our choice: less than 200 MB.
const MAX_LEARNED: usize = 1_000_000;

/// Number of steps after which the solver asks whether to go on.
const STEPS_PER_QUESTION: u64 = 100_000;

/// Versions of a key that follow one another directly, described by their events.
pub struct Chain {
    /// The index of the key.
    pub key: usize,
    /// The beginning and the commit of its first writer, which may be one event.
    pub first_begin: u32,
    pub first_commit: u32,
    /// The commit of its last writer.
    pub last_commit: u32,
    /// The event after which no transaction writes or reads its versions.
    pub end: u32,
}

impl Chain {
    /// Returns the relations between events that make this chain earlier than another.
    fn before(&self, later: &Chain) -> impl Iterator<Item = (u32, u32)> + use<> {
        let writers = (later.first_begin != later.first_commit).then_some((self.last_commit, later.first_begin));
        [(self.end, later.first_commit)].into_iter().chain(writers)
    }
}

/// The reason why the solver has no order.
pub enum Failure {
    /// There is none. These events take part in the contradiction.
    Refuted(Vec<u32>),
    /// The solver reached its limit.
    Stopped,
}

struct Solver<'a> {
    chains: &'a [Chain],
    schedule: Schedule<'a>,
    clauses: Clauses,
    /// For two chains, the lower index first: the literal that says that the first one is earlier.
    literals: BTreeMap<[u32; 2], Literal>,
    /// The two chains of each variable.
    pairs: Vec<[u32; 2]>,
    /// The number of true literals whose consequences were drawn.
    applied: usize,
}

/// Changes an order of events until no chains overlap. `before` has the predecessors of each event, and gets those that the solver proves.
pub fn solve(
    before: &mut [Vec<u32>],
    chains: &[Chain],
    order: Vec<u32>,
    go_on: &mut dyn FnMut() -> bool,
) -> Result<Vec<u32>, Failure> {
    let schedule = Schedule::new(before, chains, order);
    let mut solver = Solver {
        chains,
        schedule,
        clauses: Clauses::default(),
        literals: BTreeMap::new(),
        pairs: vec![],
        applied: 0,
    };
    let (mut furthest, mut progressed, mut question) = (0, 0, 0);
    while let Some(pair) = solver.schedule.next_overlap() {
        let steps = solver.schedule.steps + solver.clauses.steps;
        if solver.schedule.checked > furthest {
            (furthest, progressed) = (solver.schedule.checked, steps);
        }
        if steps >= question {
            if steps - progressed > MAX_STALL || !go_on() {
                return Err(Failure::Stopped);
            }
            question = steps + STEPS_PER_QUESTION;
        }
        if solver.clauses.size() > MAX_LEARNED {
            solver.forget();
        }
        solver.separate(pair)?;
    }
    Ok(solver.schedule.order)
}

impl Solver<'_> {
    /// Assumes an order of two chains, and resolves the conflicts that follow.
    fn separate(&mut self, [one, other]: [u32; 2]) -> Result<(), Failure> {
        let pair = [one.min(other), one.max(other)];
        let literal = *self.literals.entry(pair).or_insert_with(|| {
            self.pairs.push(pair);
            self.clauses.add_variable()
        });
        let [one, other] = pair.map(|chain| &self.chains[chain as usize]);
        let is_nearer = self.schedule.distance(one, other) <= self.schedule.distance(other, one);
        self.clauses.assume(if is_nearer { literal } else { !literal });
        while let Err(conflict) = self.propagate() {
            if !self.clauses.has_assumptions() {
                let chains = conflict.iter().flat_map(|literal| self.pairs[literal.variable()]);
                let chains = chains.map(|chain| &self.chains[chain as usize]);
                return Err(Failure::Refuted(
                    chains.flat_map(|it| [it.first_commit, it.last_commit, it.end]).collect(),
                ));
            }
            self.clauses.learn(conflict);
            self.applied = self.clauses.trail.len() - 1;
            self.schedule.take_back(|literal| !self.clauses.is_true(literal));
        }
        Ok(())
    }

    /// Draws the consequences of all true literals. Fails with a clause whose literals are all false.
    fn propagate(&mut self) -> Result<(), Vec<Literal>> {
        while let Some(&literal) = self.clauses.trail.get(self.applied) {
            self.applied += 1;
            self.clauses.propagate(literal)?;
            let [one, other] = self.pairs[literal.variable()].map(|chain| &self.chains[chain as usize]);
            let relations = if literal.is_negated() { other.before(one) } else { one.before(other) };
            let condition = self.clauses.has_assumptions().then_some(literal);
            for (from, to) in relations {
                if let Err(cycle) = self.schedule.relate(from, to, condition) {
                    return Err(cycle.into_iter().chain([literal]).map(|literal| !literal).collect());
                }
            }
        }
        Ok(())
    }

    /// Drops all variables and clauses. The order and the proven relations stay.
    fn forget(&mut self) {
        self.schedule.take_back(|_| true);
        self.schedule.steps += std::mem::take(&mut self.clauses).steps;
        self.literals.clear();
        self.pairs.clear();
        self.applied = 0;
    }
}
