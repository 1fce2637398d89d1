//! The states that can happen, in the order of their distance from the start.
#![expect(clippy::disallowed_types, reason = "the set is never iterated")]

use super::parts::{Parts, Pools, State};
use super::{Progress, Work};
use pessimist_kernel::search::Flaw;
use std::collections::HashSet;

pub struct Reachable {
    pub states: Vec<State>,
    /// For each state after the first, the state before it and the step from there.
    came_from: Vec<(usize, usize)>,
    known: HashSet<State>,
    /// The number of states whose steps were tried.
    expanded: usize,
    pub pools: Pools,
    /// The first state in which a handler panics, and that step.
    pub panic: Option<(usize, usize)>,
}

impl Reachable {
    pub fn new(start: State) -> Self {
        let (states, came_from, known, pools) = Default::default();
        let mut reachable = Reachable { states, came_from, known, expanded: 0, pools, panic: None };
        reachable.add(start, (0, 0));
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
                    step => self.add(parts.after(&state, step), (index, number)),
                }
            }
            self.expanded += 1;
        }
        Ok(())
    }

    /// Returns the steps of a shortest run to a state.
    pub fn steps_to(&self, mut state: usize) -> Vec<usize> {
        let mut steps = Vec::new();
        while state != 0 {
            steps.insert(0, self.came_from[state].1);
            state = self.came_from[state].0;
        }
        steps
    }

    fn add(&mut self, state: State, came_from: (usize, usize)) {
        if !self.known.contains(&state) {
            self.pools.states.extend(state.nodes.iter().copied());
            self.pools.messages.extend(state.messages.iter().copied());
            self.known.insert(state.clone());
            self.states.push(state);
            self.came_from.push(came_from);
        }
    }
}
