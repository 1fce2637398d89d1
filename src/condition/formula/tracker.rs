//! Follows formulas through the steps of a run, and judges only what a step has changed.
//!
//! A formula is split into instances that must all be true, such as one for each pair of nodes. Each field of each node knows the instances
//! that have read it.

use super::evaluation::{Bound, Cases, Evaluation, NodeField};
use super::{Data, Formula, Known, Over, Possible, Quantifier, Statement, Truth, World};
use pessimist_node::{Cluster, NodeId, SortedMap, SortedSet};
use std::mem::take;
use std::sync::Arc;

/// The current state of a run, and the truth of some formulas in it.
#[derive(Clone)]
pub struct Tracker {
    cluster: Cluster,
    /// The parts of a [`World`], which cannot own its cluster.
    nodes: Vec<Cases>,
    messages: Vec<(Possible, Data)>,
    fields: SortedMap<NodeField, Cases>,
    formulas: Vec<Tally>,
    instances: Vec<Instance>,
    /// For each node and each of its fields, the instances that have ever read it.
    readers: Vec<SortedMap<Arc<str>, SortedSet<usize>>>,
    /// The instances that must be judged again.
    stale: Vec<usize>,
}

#[derive(Clone)]
struct Tally {
    /// The formula's truth if none of its instances fails.
    usual: bool,
    failing: usize,
    has_messages: bool,
    is_dropped: bool,
}

#[derive(Clone)]
struct Instance {
    formula: usize,
    statement: Arc<Statement>,
    bound: Vec<Bound>,
    wanted: bool,
    fails: bool,
    /// The fields that it has read the last time.
    reads: Vec<NodeField>,
}

impl Tracker {
    pub fn new(cluster: &Cluster) -> Self {
        Tracker {
            cluster: cluster.clone(),
            nodes: vec![vec![(Truth::TRUE, Data::None)]; cluster.len()],
            messages: Vec::new(),
            fields: SortedMap::new(),
            formulas: Vec::new(),
            instances: Vec::new(),
            readers: vec![SortedMap::new(); cluster.len()],
            stale: Vec::new(),
        }
    }

    /// Adds a formula, and returns its number.
    pub fn add(&mut self, formula: &Formula) -> usize {
        let usual = !matches!(formula.statement, Statement::Quantified(Quantifier::Some, ..));
        self.split(&formula.statement, usual, &[Vec::new()]);
        self.formulas.push(Tally { usual, failing: 0, has_messages: !formula.kinds().is_empty(), is_dropped: false });
        self.formulas.len() - 1
    }

    /// Stops judging a formula.
    pub fn drop_formula(&mut self, number: usize) {
        self.formulas[number].is_dropped = true;
    }

    /// Adds the instances of a statement that must have the truth `wanted`, for all these values of the variables around it.
    fn split(&mut self, statement: &Statement, wanted: bool, outer: &[Vec<Bound>]) {
        match (statement, wanted) {
            (Statement::All(parts), true) | (Statement::Any(parts), false) => {
                parts.iter().for_each(|part| self.split(part, wanted, outer));
            }
            (Statement::Not(part), _) => self.split(part, !wanted, outer),
            (Statement::Quantified(quantifier @ (Quantifier::Each | Quantifier::Never), variables, body), true)
            | (Statement::Quantified(quantifier @ Quantifier::Some, variables, body), false)
                if variables.iter().all(|variable| matches!(variable.over, Over::Nodes(_))) =>
            {
                let choices = self.in_world(|world| Evaluation::new(world, &mut Known).choices(variables));
                let all = outer.iter().flat_map(|outer| choices.iter().map(|(_, own)| [&outer[..], own].concat()));
                self.split(body, *quantifier == Quantifier::Each, &all.collect::<Vec<_>>());
            }
            _ => {
                let statement = Arc::new(statement.clone());
                for bound in outer {
                    self.stale.push(self.instances.len());
                    self.instances.push(Instance {
                        formula: self.formulas.len(),
                        statement: statement.clone(),
                        bound: bound.clone(),
                        wanted,
                        fails: false,
                        reads: Vec::new(),
                    });
                }
            }
        }
    }

    pub fn node(&self, node: NodeId) -> &Data {
        &self.nodes[node.index()][0].1
    }

    pub fn set_node(&mut self, node: NodeId, record: Data) {
        let known = &mut self.nodes[node.index()][0].1;
        for (name, readers) in self.readers[node.index()].iter() {
            if known.field(name, &self.cluster) != record.field(name, &self.cluster) {
                self.stale.extend(readers.iter());
            }
        }
        self.fields.retain(|(owner, _), _| *owner != node);
        *known = record;
    }

    pub fn set_messages(&mut self, messages: Vec<Possible>) {
        if !self.messages.iter().map(|(known, _)| known).eq(&messages) {
            self.messages = World::new(&self.cluster, Vec::new(), messages).messages;
            let all = self.instances.iter().enumerate();
            self.stale.extend(all.filter(|(_, it)| self.formulas[it.formula].has_messages).map(|(index, _)| index));
        }
    }

    /// Returns whether a value that the formula with this number reads has changed, since any formula was last judged.
    pub fn is_touched(&self, number: usize) -> bool {
        self.stale.iter().any(|index| self.instances[*index].formula == number)
    }

    /// Returns whether the formula with this number is true now.
    pub fn holds(&mut self, number: usize) -> bool {
        if !self.stale.is_empty() {
            self.judge_stale();
        }
        let tally = &self.formulas[number];
        (tally.failing == 0) == tally.usual
    }

    fn judge_stale(&mut self) {
        let Tracker { cluster, nodes, messages, fields, formulas, instances, readers, stale } = self;
        stale.sort_unstable();
        stale.dedup();
        let mut world = World { cluster, nodes: take(nodes), messages: take(messages), fields: take(fields) };
        let mut gates = Known;
        let mut evaluation = Evaluation { reads: Some(Vec::new()), ..Evaluation::new(&mut world, &mut gates) };
        for index in stale.drain(..) {
            let instance = &mut instances[index];
            let tally = &mut formulas[instance.formula];
            if tally.is_dropped {
                continue;
            }
            let fails = evaluation.with(&instance.bound, &instance.statement) != Truth::constant(instance.wanted);
            tally.failing = tally.failing + usize::from(fails) - usize::from(instance.fails);
            instance.fails = fails;
            let reads = evaluation.reads.get_or_insert_default();
            if *reads != instance.reads {
                for (node, name) in reads.iter() {
                    readers[node.index()].entry(name.clone()).or_default().insert(index);
                }
                instance.reads.clone_from(reads);
            }
            reads.clear();
        }
        (*nodes, *messages, *fields) = (world.nodes, world.messages, world.fields);
    }

    /// Calls a function with a copy of the current state.
    pub fn in_world<T>(&self, work: impl FnOnce(&mut World<'_>) -> T) -> T {
        let Tracker { cluster, nodes, messages, .. } = self;
        work(&mut World { cluster, nodes: nodes.clone(), messages: messages.clone(), fields: SortedMap::new() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use pessimist_node::digest;

    #[test]
    fn it_agrees_with_judging_each_state_anew() {
        let cluster = Cluster::new([("node", vec!["n1", "n2", "n3"])]).unwrap();
        let nodes: Vec<NodeId> = cluster.ids().collect();
        let formulas = [
            "never a, b: a.x = 1 and b.x = 1",
            "each a: each b: if a.next = b then a.x <= b.x",
            "each a: a.next.x > 0",
            "some a, b: a.x = 2 and b.next = a",
            "each a: some b: b.next = a",
            "most a: a.x = n1.x",
        ]
        .map(|text| Formula::parse(text, &cluster).unwrap());
        let mut tracker = Tracker::new(&cluster);
        let numbers = formulas.each_ref().map(|formula| tracker.add(formula));
        let mut seen = SortedSet::new();
        for step in 0..500 {
            let [node, x, next] = [0, 1, 2].map(|part| digest(&(step, part)) as usize % 3);
            let fields = [("x".into(), Data::Number((x as i128).into())), ("next".into(), Data::Node(nodes[next]))];
            tracker.set_node(nodes[node], Data::Record("".into(), fields.into()));
            for (formula, number) in formulas.iter().zip(numbers) {
                let expected = tracker.in_world(|world| formula.holds(world));
                assert_eq!(tracker.holds(number), expected, "{} in step {step}", formula.text());
                seen.insert((number, expected));
            }
        }
        assert_eq!(seen.len(), 2 * formulas.len());
    }
}
