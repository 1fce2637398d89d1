//! Follows one condition through the steps of a run, and judges only what a step has changed.
//!
//! A condition that begins with a quantifier is split into instances, such as one for each pair of nodes. Each field of each node knows
//! the instances that have read it.

use crate::evaluation::{Bound, Evaluation};
use crate::evidence::Note;
use crate::syntax::{Quantified, Quantifier, Statement, Variable};
use crate::world::{Constants, NodeField, with_records};
use crate::{Condition, Data, Possible, Truth, World};
use pessimist_node::{Cluster, NodeId, SortedMap, SortedSet};
use std::sync::Arc;

/// The current state of a run, and the truth of a condition in it.
#[derive(Clone, Debug)]
pub(crate) struct Tracker {
    /// Only the methods of the tracker may change it.
    pub world: World,
    /// The statement inside the outer quantifiers.
    body: Arc<Statement>,
    /// The truth of an instance that decides the condition alone, and the truth of the condition then.
    deciding: (bool, bool),
    instances: Vec<Instance>,
    /// The numbers of instances that are false, and that are true.
    counts: [usize; 2],
    /// For each requirement, the numbers of notes in which it comes up, and in which it is met.
    requirements: Vec<[usize; 2]>,
    /// For each node and each of its fields, the instances that have ever read it.
    readers: Vec<SortedMap<Arc<str>, SortedSet<usize>>>,
    /// The instances that must be judged again.
    stale: Vec<usize>,
}

#[derive(Clone, Debug, Default)]
struct Instance {
    bound: Vec<Bound>,
    holds: Option<bool>,
    /// The fields that it has read the last time, and the requirements that it has come across.
    reads: Vec<NodeField>,
    notes: Vec<Note>,
}

impl Tracker {
    pub fn new(cluster: &Cluster, condition: &Condition) -> Self {
        let mut world = World::from_state(cluster, &vec![Data::None; cluster.len()], &[]);
        world.subjects = vec![None; condition.subjects.len()];
        world.starts = vec![None; condition.starts.len()];

        let (mut body, mut deciding) = (&condition.statement, (false, false));
        let mut bounds = vec![Vec::new()];
        while let Some(Quantified { quantifier, variables, body: inner, .. }) = splittable(body, bounds[0].is_empty())
        {
            let choices = Evaluation::new(&mut world, &mut Constants).choices(variables);
            if choices.is_empty() {
                break;
            }
            bounds =
                bounds.iter().flat_map(|outer| choices.iter().map(|(_, own)| [&outer[..], own].concat())).collect();
            (body, deciding) = (inner, (*quantifier != Quantifier::Each, *quantifier == Quantifier::Some));
            if *quantifier != Quantifier::Each {
                break;
            }
        }

        Tracker {
            world,
            body: Arc::new(body.clone()),
            deciding,
            stale: (0..bounds.len()).collect(),
            instances: bounds.into_iter().map(|bound| Instance { bound, ..Instance::default() }).collect(),
            counts: [0; 2],
            requirements: vec![[0; 2]; condition.requirements.len()],
            readers: vec![SortedMap::new(); cluster.len()],
        }
    }

    pub fn node(&self, node: NodeId) -> &Data {
        &self.world.nodes[node.index()][0].1
    }

    pub fn set_node(&mut self, node: NodeId, record: Data) {
        let World { cluster, nodes, .. } = &mut self.world;
        let known = &mut nodes[node.index()][0].1;
        for (name, readers) in self.readers[node.index()].iter() {
            if known.field_of_node(name, cluster) != record.field_of_node(name, cluster) {
                self.stale.extend(readers.iter());
            }
        }
        *known = record;
    }

    pub fn set_messages(&mut self, messages: Vec<Possible>) {
        if !self.world.messages.iter().map(|(known, _)| known).eq(&messages) {
            self.world.messages = with_records(messages);
            self.forget_all();
        }
    }

    pub fn set_subject(&mut self, index: usize, value: Option<Data>) {
        if self.world.subjects[index] != value {
            self.world.subjects[index] = value;
            self.forget_all();
        }
    }

    pub fn set_start(&mut self, index: usize, value: Data) {
        self.world.starts[index] = Some(value);
        self.forget_all();
    }

    fn forget_all(&mut self) {
        self.stale.clear();
        self.stale.extend(0..self.instances.len());
    }

    /// Judges the instances whose values have changed. Returns whether there were any.
    pub fn update(&mut self) -> bool {
        if self.stale.is_empty() {
            return false;
        }
        self.stale.sort_unstable();
        self.stale.dedup();

        let mut gates = Constants;
        let mut evaluation = Evaluation::new(&mut self.world, &mut gates);
        let (mut reads, mut notes) = (Vec::new(), Vec::new());
        for index in self.stale.drain(..) {
            let instance = &mut self.instances[index];
            (evaluation.reads, evaluation.notes) = (Some(reads), Some(notes));
            let holds = evaluation.with(&instance.bound, &self.body).constant();
            (reads, notes) =
                (evaluation.reads.take().unwrap_or_default(), evaluation.notes.take().unwrap_or_default());

            count(&mut self.counts, &mut self.requirements, instance, -1);
            instance.holds = holds;
            instance.notes.clone_from(&notes);
            count(&mut self.counts, &mut self.requirements, instance, 1);

            if reads != instance.reads {
                for (node, name) in &reads {
                    self.readers[node.index()].entry(name.clone()).or_default().insert(index);
                }
                instance.reads.clone_from(&reads);
            }
            reads.clear();
            notes.clear();
        }
        true
    }

    /// Returns whether the condition was true at the last update; `None` if it was unknown.
    pub fn holds(&self) -> Option<bool> {
        let (instance, whole) = self.deciding;
        if self.counts[usize::from(instance)] > 0 {
            return Some(whole);
        }
        (self.counts[usize::from(!instance)] > 0).then_some(!whole)
    }

    /// Returns for each requirement whether it came up at the last update, and whether it was met.
    pub fn requirements(&self) -> impl Iterator<Item = [bool; 2]> {
        self.requirements.iter().map(|counts| counts.map(|count| count > 0))
    }
}

/// Returns the quantifier of a statement if its instances can be judged one by one. Inside `each`, only `each` and `never` can.
fn splittable(statement: &Statement, is_outermost: bool) -> Option<&Quantified> {
    let Statement::Quantified(quantified) = statement else { return None };
    let fits = match quantified.quantifier {
        Quantifier::Each | Quantifier::Never => true,
        Quantifier::Some => is_outermost,
        Quantifier::Most => false,
    };
    (fits && quantified.variables.iter().all(Variable::is_node)).then_some(quantified)
}

/// Adds the result of an instance to the counts, or takes it away.
fn count(counts: &mut [usize; 2], requirements: &mut [[usize; 2]], instance: &Instance, change: isize) {
    let apply = |count: &mut usize| *count = count.strict_add_signed(change);
    if let Some(holds) = instance.holds {
        apply(&mut counts[usize::from(holds)]);
    }
    for note in &instance.notes {
        let [came_up, met] = &mut requirements[note.requirement];
        apply(came_up);
        if note.is_met == Truth::TRUE {
            apply(met);
        }
    }
}
