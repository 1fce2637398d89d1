//! All combinations of the pools' parts, as the inputs of a circuit.

use super::circuit::Circuit;
use super::parts::{Parts, Pools, State};
use pessimist_condition::{Condition, Possible, Truth, World};
use pessimist_node::{SharedSort, SortedMap};

/// A state whose parts are wires.
#[derive(Default)]
pub struct Wires {
    /// For each state of a node, whether the node has it.
    pub states: SortedMap<u32, Truth>,
    /// For each message, whether at least one copy is on its way, at least two, and so on.
    pub copies: SortedMap<u32, Vec<Truth>>,
}

impl Wires {
    /// Returns new inputs for all parts, and requires that they describe one state.
    pub fn inputs(circuit: &mut Circuit, parts: &Parts, pools: &Pools, copies: usize) -> Wires {
        let mut wires = Wires::default();
        wires.states.extend(pools.states.iter().map(|state| (*state, circuit.input())));
        for node in 0..parts.cluster.len() {
            circuit.require_one(&wires.of_node(parts, node).map(|(_, has)| has).collect::<Vec<_>>());
        }
        for message in &pools.messages {
            let at_least: Vec<Truth> = (0..copies).map(|_| circuit.input()).collect();
            at_least.windows(2).for_each(|pair| circuit.require_any(&[pair[0], !pair[1]]));
            wires.copies.insert(*message, at_least);
        }
        wires
    }

    pub fn of_node<'a>(&'a self, parts: &'a Parts, node: usize) -> impl Iterator<Item = (u32, Truth)> + 'a {
        self.states.iter().map(|(state, has)| (*state, *has)).filter(move |(state, _)| parts.node_of(*state) == node)
    }

    pub fn world(&self, parts: &Parts) -> World {
        let cases =
            |node| self.of_node(parts, node).map(|(state, has)| (has, parts.state(state).record.clone())).collect();
        let mut messages = Vec::new();
        for (message, copies) in &self.copies {
            let copy = |exists: &Truth| Possible {
                message: parts.message(*message).clone(),
                is_on_its_way: *exists,
                was_sent: *exists,
            };
            messages.extend(copies.iter().map(copy));
        }
        World::new(&parts.cluster, (0..parts.cluster.len()).map(cases).collect(), messages)
    }

    /// Returns for each condition the truth that this state does not break it. As in a run, an unknown condition is not broken.
    pub fn truths(&self, circuit: &mut Circuit, parts: &Parts, conditions: &[Condition]) -> Vec<Truth> {
        let mut world = self.world(parts);
        conditions.iter().map(|condition| !condition.answer(&mut world, circuit).is_false).collect()
    }

    /// Returns the wires that are true in a state, and negated those of the copies that it lacks.
    pub fn describing(&self, state: &State) -> Vec<Truth> {
        let mut wires: Vec<Truth> = state.nodes.iter().map(|node| self.states[node]).collect();
        for (message, copies) in &self.copies {
            let count = state.messages.iter().filter(|other| *other == message).count();
            wires.extend(
                copies.iter().enumerate().map(|(index, exists)| if index < count { *exists } else { !*exists }),
            );
        }
        wires
    }

    /// Returns the state in the circuit's solution.
    pub fn solution(&self, circuit: &Circuit, parts: &Parts) -> State {
        let mut nodes: Vec<u32> =
            self.states.iter().filter(|(_, has)| circuit.value(**has)).map(|(state, _)| *state).collect();
        nodes.shared_sort_by_key(|state| parts.node_of(*state));
        let mut messages = Vec::new();
        for (message, copies) in &self.copies {
            messages.extend(copies.iter().filter(|exists| circuit.value(**exists)).map(|_| *message));
        }
        State { nodes, messages }
    }

    /// Returns for each of the `wanted` wires a bit for each state: whether it is true there. These wires must be the inputs.
    pub fn evaluate(&self, circuit: &Circuit, states: &[State], wanted: &[Truth]) -> Vec<Vec<u64>> {
        let inputs = |state: &State| {
            let copies =
                state.messages.chunk_by(u32::eq).flat_map(|same| self.copies[&same[0]].iter().take(same.len()));
            state.nodes.iter().map(|node| &self.states[node]).chain(copies).copied().collect()
        };
        let mut bits = vec![Vec::new(); wanted.len()];
        for chunk in states.chunks(64) {
            let values = circuit.evaluate(&chunk.iter().map(inputs).collect::<Vec<_>>(), wanted);
            bits.iter_mut().zip(values).for_each(|(bits, value)| bits.push(value));
        }
        bits
    }
}
