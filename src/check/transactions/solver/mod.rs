//! Orders events so that no two chains of versions of a key overlap.
//!
//! The solver always has an order of all events that agrees with the known relations ([`Schedule`]). It walks along that order until two chains
//! overlap, assumes that one of them is the earlier one, and moves events accordingly. If assumptions close a cycle, it learns a clause that
//! excludes them, and takes some back, as a SAT solver does (`clauses`). Only chains that have overlapped get a variable, so the work for a
//! transaction depends on how many run at the same time, and hardly on the length of the history.

mod clauses;

use super::orders::positions;
use clauses::{Clauses, Literal};
use std::collections::{BTreeMap, VecDeque};

/// Maximum number of steps in which the solver gets no further in the history. Our choice: a few seconds. The problem is NP-complete, so more
/// time seldom helps.
const MAX_STALL: u64 = 200_000_000;

/// Maximum number of variables and of literals in clauses; beyond it, the solver forgets them. Our choice: less than 200 MB.
const MAX_LEARNED: usize = 1_000_000;

/// Number of steps after which the solver asks whether to go on.
const STEPS_PER_QUESTION: u64 = 100_000;

/// Versions of a key that follow one another directly, described by their events.
pub struct Chain {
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

pub enum Failure {
    /// There is none. These events take part in the contradiction.
    Refuted(Vec<u32>),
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

/// The way from an event to the start of a search: the next event, and the condition of the relation between the two.
type Way = (u32, Option<Literal>);

/// An order of all events that keeps agreeing with their relations while these are added and taken back.
pub struct Schedule<'a> {
    chains: &'a [Chain],
    /// For each event: its certain predecessors, and those that depend on a literal.
    certain: &'a mut [Vec<u32>],
    assumed: Vec<Vec<(u32, Literal)>>,
    /// The later event and the literal of each assumed relation, the newest last.
    assumptions: Vec<(u32, Literal)>,
    pub order: Vec<u32>,
    positions: Vec<u32>,
    /// For each event, the chains whose first commit it is.
    starts: Vec<Vec<u32>>,
    /// The number of events at the front of the order whose chains do not overlap.
    pub checked: usize,
    /// For each key, the chains that start in these events.
    started: Vec<Vec<u32>>,
    /// For each event: the number of the last search that reached it, and how.
    reached: Vec<(u64, Way)>,
    searches: u64,
    pub steps: u64,
}

impl<'a> Schedule<'a> {
    /// Starts with an order that agrees with the certain predecessors of each event.
    pub fn new(certain: &'a mut [Vec<u32>], chains: &'a [Chain], order: Vec<u32>) -> Self {
        let mut starts = vec![Vec::new(); order.len()];
        chains.iter().enumerate().for_each(|(index, chain)| starts[chain.first_commit as usize].push(index as u32));
        Schedule {
            chains,
            certain,
            assumed: vec![Vec::new(); order.len()],
            assumptions: Vec::new(),
            positions: positions(&order),
            starts,
            checked: 0,
            started: vec![Vec::new(); chains.iter().map(|chain| chain.key + 1).max().unwrap_or(0)],
            reached: vec![(0, (0, None)); order.len()],
            searches: 0,
            steps: 0,
            order,
        }
    }

    /// Returns the number of positions by which events must move so that one chain is earlier than another.
    pub fn distance(&self, earlier: &Chain, later: &Chain) -> u32 {
        let position = |event: u32| self.positions[event as usize];
        earlier.before(later).map(|(from, to)| (position(from) + 1).saturating_sub(position(to))).max().unwrap_or(0)
    }

    /// Returns the first two chains of a key that overlap.
    pub fn next_overlap(&mut self) -> Option<[u32; 2]> {
        loop {
            let starts = &self.starts[*self.order.get(self.checked)? as usize];
            for later in starts {
                let chain = &self.chains[*later as usize];
                if let Some(earlier) = self.started[chain.key].last()
                    && self.distance(&self.chains[*earlier as usize], chain) > 0
                {
                    return Some([*earlier, *later]);
                }
            }
            starts.iter().for_each(|chain| self.started[self.chains[*chain as usize].key].push(*chain));
            self.checked += 1;
            self.steps += 1;
        }
    }

    /// Puts one event before another, for as long as the condition holds. If that would close a cycle, fails with the conditions of the
    /// cycle's other relations.
    pub fn relate(&mut self, from: u32, to: u32, condition: Option<Literal>) -> Result<(), Vec<Literal>> {
        let (first, last) = (self.positions[to as usize] as usize, self.positions[from as usize] as usize);
        if first <= last {
            self.reach_predecessors(from, to)?;
            self.move_reached(first, last);
        }
        match condition {
            Some(literal) => {
                self.assumed[to as usize].push((from, literal));
                self.assumptions.push((to, literal));
            }
            None => self.certain[to as usize].push(from),
        }
        Ok(())
    }

    /// Removes the newest relations whose conditions no longer hold. The order stays, so that work is not repeated.
    pub fn take_back(&mut self, is_gone: impl Fn(Literal) -> bool) {
        while let Some((event, _)) = self.assumptions.pop_if(|(_, literal)| is_gone(*literal)) {
            self.assumed[event as usize].pop();
        }
    }

    /// Marks `start` and the events that must come before it, back to the position of `limit`. If `limit` is one of them, fails with the
    /// conditions of the path that has the fewest.
    fn reach_predecessors(&mut self, start: u32, limit: u32) -> Result<(), Vec<Literal>> {
        self.searches += 1;
        let is_near = |event: u32| self.positions[event as usize] >= self.positions[limit as usize];
        let mut queue = VecDeque::from([(start, (start, None))]);
        while let Some((event, way)) = queue.pop_front() {
            if self.reached[event as usize].0 == self.searches {
                continue;
            }
            self.reached[event as usize] = (self.searches, way);
            if event == limit {
                let next = |(event, _): &Way| (*event != start).then(|| self.reached[*event as usize].1);
                return Err(std::iter::successors(Some(way), next).filter_map(|(_, condition)| condition).collect());
            }
            let (certain, assumed) = (&self.certain[event as usize], &self.assumed[event as usize]);
            self.steps += (1 + certain.len() + assumed.len()) as u64;
            for earlier in certain.iter().filter(|earlier| is_near(**earlier)) {
                queue.push_front((*earlier, (event, None)));
            }
            for (earlier, literal) in assumed.iter().filter(|(earlier, _)| is_near(*earlier)) {
                queue.push_back((*earlier, (event, Some(*literal))));
            }
        }
        Ok(())
    }

    /// Moves the marked events between two positions before the others.
    fn move_reached(&mut self, first: usize, last: usize) {
        while self.checked > first {
            self.checked -= 1;
            for chain in &self.starts[self.order[self.checked] as usize] {
                self.started[self.chains[*chain as usize].key].pop();
            }
        }
        let mut moved = Vec::new();
        for position in (first..last + 1).rev() {
            let event = self.order[position];
            if self.reached[event as usize].0 == self.searches {
                moved.push(event);
            } else {
                self.put(event, position + moved.len());
            }
        }
        moved.into_iter().rev().zip(first..).for_each(|(event, position)| self.put(event, position));
        self.steps += (last - first) as u64;
    }

    fn put(&mut self, event: u32, position: usize) {
        self.order[position] = event;
        self.positions[event as usize] = position as u32;
    }
}
