//! One step from any state that the conditions allow, as a circuit.

use super::circuit::{Circuit, GaveUp};
use super::combinations::Wires;
use super::parts::{Parts, Pools, State};
use super::{Progress, Work};
use pessimist_condition::{Condition, Gates, Truth};
use pessimist_kernel::search::Flaw;
use pessimist_node::{SharedSort, SortedMap, SortedSet};

/// The numbers of states that can happen among which a neighbour of a counterexample is sought, one after the other. Our choice.
const NEIGHBOURS: [usize; 4] = [8, 64, 512, 2048];

pub struct Induction {
    circuit: Circuit,
    before: Wires,
    /// The steps, each with whether it is the one that happens.
    steps: Vec<(usize, Truth)>,
    after: Wires,
    /// For each condition, whether it is false after the step. The last wire says that the step panics.
    failures: Vec<Truth>,
}

/// Returns the steps of all states in the pools, with all messages in them.
pub fn steps_in(parts: &mut Parts, pools: &Pools, tell: &mut Progress<'_>) -> Result<Vec<usize>, Flaw> {
    let mut steps = Vec::new();
    for (done, state) in pools.states.iter().enumerate() {
        tell(Work::Stepping { done, states: pools.states.len() });
        steps.extend(parts.steps_at(*state, None)?);
        for message in &pools.messages {
            if parts.message(*message).to.index() == parts.node_of(*state) {
                steps.extend(parts.steps_at(*state, Some(*message))?);
            }
        }
    }
    Ok(steps)
}

/// Returns the parts whose wires can be true. Most cannot, so one question to the solver is about all that are left.
fn possible(circuit: &mut Circuit, mut candidates: Vec<(u32, Truth)>) -> Result<SortedSet<u32>, GaveUp> {
    let mut found = SortedSet::new();
    loop {
        let any = circuit.any(candidates.iter().map(|(_, has)| *has));
        if !circuit.solve(&[any])? {
            return Ok(found);
        }
        found.extend(candidates.extract_if(.., |(_, has)| circuit.value(*has)).map(|(part, _)| part));
    }
}

impl Induction {
    /// Creates the circuit. `copies` copies of a message stand for that many or more.
    pub fn new(parts: &Parts, pools: &Pools, steps: &[usize], conditions: &[Condition], copies: usize) -> Self {
        let mut circuit = Circuit::new();
        let before = Wires::inputs(&mut circuit, parts, pools, copies);
        before.truths(&mut circuit, parts, conditions).into_iter().for_each(|holds| circuit.require(holds));
        let steps: Vec<(usize, Truth)> = steps.iter().map(|step| (*step, circuit.input())).collect();
        circuit.require_one(&steps.iter().map(|(_, happens)| *happens).collect::<Vec<_>>());
        for (number, happens) in &steps {
            let step = &parts.steps[*number];
            circuit.require_any(&[!*happens, before.states[&step.before]]);
            step.message.iter().for_each(|message| circuit.require_any(&[!*happens, before.copies[message][0]]));
        }
        let mut induction = Induction { circuit, before, steps, after: Wires::default(), failures: Vec::new() };
        induction.after =
            Wires { states: induction.states_after(parts), copies: induction.copies_after(parts, copies) };
        let holds = induction.after.truths(&mut induction.circuit, parts, conditions);
        let panics = induction.happens(&|step| parts.steps[step].panic().is_some());
        induction.failures = holds.into_iter().map(|holds| !holds).chain([panics]).collect();
        induction
    }

    fn happens(&mut self, is_meant: &dyn Fn(usize) -> bool) -> Truth {
        self.circuit.any(self.steps.iter().filter(|(step, _)| is_meant(*step)).map(|(_, happens)| *happens))
    }

    fn states_after(&mut self, parts: &Parts) -> SortedMap<u32, Truth> {
        let mut after = SortedMap::new();
        for node in 0..parts.cluster.len() {
            let acts = self.happens(&|step| parts.steps[step].node == node);
            after.extend(self.before.of_node(parts, node).map(|(state, has)| (state, self.circuit.and(has, !acts))));
        }
        for (step, happens) in &self.steps {
            let has = after.entry(parts.steps[*step].after).or_insert(Truth::FALSE);
            *has = self.circuit.or(*has, *happens);
        }
        after
    }

    fn copies_after(&mut self, parts: &Parts, copies: usize) -> SortedMap<u32, Vec<Truth>> {
        // For each message and each change of its number of copies, whether that change happens.
        let mut changes: SortedMap<u32, SortedMap<isize, Truth>> =
            self.before.copies.keys().map(|message| (*message, SortedMap::new())).collect();
        for (step, happens) in &self.steps {
            let (step, mut by_message) = (&parts.steps[*step], SortedMap::new());
            let taken = step.message.iter().filter(|_| step.takes_message).map(|message| (message, -1));
            for (message, change) in step.sends.iter().map(|message| (message, 1)).chain(taken) {
                *by_message.entry(*message).or_insert(0) += change;
            }
            for (message, change) in by_message {
                let known = changes.entry(message).or_default().entry(change).or_insert(Truth::FALSE);
                *known = self.circuit.or(*known, *happens);
            }
        }
        let mut after = SortedMap::new();
        for (message, changes) in changes {
            let stays = !self.circuit.any(changes.values().copied());
            let had = |count: isize| match usize::try_from(count - 1) {
                Ok(index) => self
                    .before
                    .copies
                    .get(&message)
                    .and_then(|copies| copies.get(index).copied())
                    .unwrap_or(Truth::FALSE),
                Err(_) => Truth::TRUE,
            };
            let has = |count: isize| {
                let ways = changes.iter().chain([(&0, &stays)]);
                let ways: Vec<Truth> =
                    ways.map(|(change, happens)| self.circuit.and(*happens, had(count - change))).collect();
                self.circuit.any(ways)
            };
            after.insert(message, (1..=copies as isize).map(has).collect());
        }
        after
    }

    /// Returns the first condition before `end` that a step can break. The index after the last condition stands for a panic.
    pub fn first_failure(&mut self, end: usize) -> Result<Option<usize>, GaveUp> {
        for index in 0..end {
            if self.circuit.solve(&[self.failures[index]])? {
                return Ok(Some(index));
            }
        }
        Ok(None)
    }

    /// Returns the parts outside of the pools to which a step can lead.
    pub fn new_parts(&mut self) -> Result<Pools, GaveUp> {
        let states = self.after.states.iter().filter(|(state, _)| !self.before.states.contains_key(state));
        let messages = self.after.copies.iter().filter(|(message, _)| !self.before.copies.contains_key(message));
        Ok(Pools {
            states: possible(&mut self.circuit, states.map(|(state, has)| (*state, *has)).collect())?,
            messages: possible(&mut self.circuit, messages.map(|(message, copies)| (*message, copies[0])).collect())?,
        })
    }

    /// Returns a state and a step with this failure. If possible, the step is no fault, no node is down, and the state differs in one part from one that can
    /// happen early in a run.
    pub fn counterexample(
        &mut self,
        parts: &Parts,
        failure: usize,
        reachable: &[State],
    ) -> Result<(State, usize), GaveUp> {
        self.circuit.require(self.failures[failure]);
        let is_fault = self.happens(&|step| parts.steps[step].is_fault());
        self.prefer(!is_fault)?;
        let down = self.before.states.iter().filter(|(state, _)| parts.state(**state).is_down).map(|(_, has)| *has);
        let is_down = self.circuit.any(down);
        self.prefer(!is_down)?;
        if !self.require_neighbour(parts, reachable)? {
            self.approach(parts, reachable)?;
        }
        assert!(self.circuit.solve(&[])?, "only what has a solution is required");
        let step = self.steps.iter().find(|(_, happens)| self.circuit.value(*happens)).expect("one step happens");
        Ok((self.before.solution(&self.circuit, parts), step.0))
    }

    /// Requires something if a solution remains.
    fn prefer(&mut self, wish: Truth) -> Result<bool, GaveUp> {
        let is_possible = self.circuit.solve(&[wish])?;
        if is_possible {
            self.circuit.require(wish);
        }
        Ok(is_possible)
    }

    /// Requires that the state differs in one part from the earliest state for which that is possible. Returns false if there is none.
    fn require_neighbour(&mut self, parts: &Parts, reachable: &[State]) -> Result<bool, GaveUp> {
        let pools = Pools {
            states: self.before.states.keys().copied().collect(),
            messages: self.before.copies.keys().copied().collect(),
        };
        let copies = self.before.copies.values().next().map_or(1, Vec::len);
        let neighbour = Wires::inputs(&mut self.circuit, parts, &pools, copies);
        let is_near = self.differs_in_one_part(parts, &neighbour);
        // For each state, whether the neighbour is this one or an earlier one.
        let mut is_among: Vec<Truth> = Vec::new();
        for count in NEIGHBOURS {
            let mut least = is_among.len();
            for state in reachable.iter().take(count).skip(least) {
                let is_it = self.circuit.all(neighbour.describing(state));
                is_among.push(self.circuit.or(is_among.last().copied().unwrap_or(Truth::FALSE), is_it));
            }
            let mut most = is_among.len() - 1;
            if least > most || !self.circuit.solve(&[is_near, is_among[most]])? {
                continue;
            }
            while least < most {
                let middle = (least + most) / 2;
                if self.circuit.solve(&[is_near, is_among[middle]])? { most = middle } else { least = middle + 1 }
            }
            [is_near, is_among[most]].into_iter().for_each(|truth| self.circuit.require(truth));
            return Ok(true);
        }
        Ok(false)
    }

    fn differs_in_one_part(&mut self, parts: &Parts, other: &Wires) -> Truth {
        let mut differences = Vec::new();
        for node in 0..parts.cluster.len() {
            let both: Vec<Truth> = other
                .of_node(parts, node)
                .map(|(state, has)| self.circuit.and(has, self.before.states[&state]))
                .collect();
            differences.push(!self.circuit.any(both));
        }
        for (a, b) in self.before.copies.values().flatten().zip(other.copies.values().flatten()) {
            let (both, neither) = (self.circuit.and(*a, *b), self.circuit.and(!*a, !*b));
            differences.push(self.circuit.and(!both, !neither));
        }
        self.circuit.at_most_one(&differences)
    }

    /// Removes the messages that the solution does not need, and then makes it agree with the nearest state that can happen as far as possible.
    fn approach(&mut self, parts: &Parts, reachable: &[State]) -> Result<(), GaveUp> {
        let mut absent = Vec::new();
        for exists in self.before.copies.values().flatten().copied().collect::<Vec<_>>() {
            absent.push(!exists);
            if !self.circuit.solve(&absent)? {
                absent.pop();
            }
        }
        self.circuit.solve(&absent)?;
        let found = self.before.solution(&self.circuit, parts);
        let distance = |state: &&State| {
            let lacking =
                |a: &State, b: &State| a.messages.iter().filter(|message| !b.messages.contains(message)).count();
            found.nodes.iter().zip(&state.nodes).filter(|(a, b)| a != b).count()
                + lacking(&found, state)
                + lacking(state, &found)
        };
        let nearest = reachable.iter().min_by_key(distance).expect("the start can happen");
        // First keep the parts that both states share, so that the distance cannot grow.
        let (mut wishes, has) = (self.before.describing(nearest), self.before.describing(&found));
        wishes.shared_sort_by_key(|wish| !has.contains(wish));
        wishes.into_iter().try_for_each(|wish| self.prefer(wish).map(drop))
    }
}
