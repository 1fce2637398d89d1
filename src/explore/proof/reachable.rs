//! The states that can happen, in the order of their distance from the start.
#![expect(clippy::disallowed_types, reason = "the set is never iterated")]

use super::parts::{Parts, Pools, State};
use super::{Progress, Work};
use pessimist_kernel::search::Flaw;
use std::collections::HashSet;

pub struct Reachable {
    pub states: Vec<State>,
    origins: Vec<Origin>,
    known: HashSet<State>,
    /// The number of states whose steps were tried.
    expanded: usize,
    pub pools: Pools,
    /// The first state in which a handler panics, and that step.
    pub panic: Option<(usize, usize)>,
}

/// The way in which a state was first reached.
#[derive(Clone, Copy)]
enum Origin {
    /// It is the start with this number.
    Start(u64),
    Step {
        from: usize,
        step: usize,
    },
}

impl Reachable {
    pub fn new(starts: impl Iterator<Item = State>) -> Self {
        let (states, origins, known, pools) = Default::default();
        let mut reachable = Reachable { states, origins, known, expanded: 0, pools, panic: None };
        for (start, number) in starts.zip(0..) {
            reachable.add(start, Origin::Start(number));
        }
        reachable
    }

    pub fn is_complete(&self) -> bool {
        self.expanded == self.states.len()
    }

    /// Continues the search until it is complete or has met this many states.
    pub fn search(&mut self, parts: &mut Parts, most: usize, tell: &mut Progress<'_>) -> Result<(), Flaw> {
        while !self.is_complete() && self.states.len() < most {
            tell(Work::Searching { states: self.states.len() });
            let (index, state) = (self.expanded, self.states[self.expanded].clone());
            let mut steps = Vec::new();
            for node in &state.nodes {
                steps.extend(parts.steps_at(*node, None)?);
            }
            for copies in state.messages.chunk_by(u32::eq) {
                let receiver = state.nodes[parts.message(copies[0]).to.index()];
                steps.extend(parts.steps_at(receiver, Some(copies[0]))?);
            }
            for number in steps {
                match &parts.steps[number] {
                    step if step.panic().is_some() => drop(self.panic.get_or_insert((index, number))),
                    step => self.add(parts.after(&state, step), Origin::Step { from: index, step: number }),
                }
            }
            self.expanded += 1;
        }
        Ok(())
    }

    /// Returns the start and the steps of a shortest run to a state.
    pub fn run_to(&self, mut state: usize) -> (u64, Vec<usize>) {
        let mut steps = Vec::new();
        loop {
            match self.origins[state] {
                Origin::Start(start) => return (start, steps),
                Origin::Step { from, step } => {
                    steps.insert(0, step);
                    state = from;
                }
            }
        }
    }

    fn add(&mut self, state: State, origin: Origin) {
        if !self.known.contains(&state) {
            self.pools.states.extend(state.nodes.iter().copied());
            self.pools.messages.extend(state.messages.iter().copied());
            self.known.insert(state.clone());
            self.states.push(state);
            self.origins.push(origin);
        }
    }
}
