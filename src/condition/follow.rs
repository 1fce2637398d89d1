//! Evaluates conditions at one moment, and follows them through a run.

use crate::known::Known;
use crate::logic::decided;
use crate::types::word_for_field;
use crate::{Attribute, Comparison, Condition, Over, Subject, Term, Value};
use pessimist_node::{Cluster, EventId, Log, NodeId, SimTime};
use serde::Serialize;
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

pub trait Source {
    fn time(&self) -> Option<SimTime> {
        None
    }

    fn measure(&self, _name: &str) -> Option<u64> {
        None
    }

    /// Returns a field of a node's state. If it is unknown, facts can still show the node's role and term.
    fn field(&mut self, _node: NodeId, _name: &str) -> Option<Value> {
        None
    }
}

impl Source for () {}

/// A moment from which on a condition is true, false or unknown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The last event of this moment.
    pub event: EventId,
    pub time: SimTime,
    /// Whether the condition is true; `None` if it is unknown.
    pub holds: Option<bool>,
    /// The values of everything in the condition: `anna 30, ben 70`.
    pub values: Arc<str>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Followed {
    #[serde(skip)]
    conditions: Apart<Arc<[Arc<Condition>]>>,
    #[serde(skip)]
    cluster: Apart<Cluster>,
    /// The state of the run, as far as it matters to the conditions.
    pub known: Known,
    /// For each condition, the values from which changes count. Searches do not judge changes.
    #[serde(skip)]
    starts: Apart<Vec<Vec<Option<i128>>>>,
}

impl Followed {
    pub fn new(cluster: &Cluster, conditions: &[Arc<Condition>]) -> Self {
        Followed {
            known: Known::new(cluster, conditions),
            starts: Apart(conditions.iter().map(|condition| vec![None; condition.changes.len()]).collect()),
            conditions: Apart(conditions.into()),
            cluster: Apart(cluster.clone()),
        }
    }

    pub fn conditions(&self) -> &[Arc<Condition>] {
        &self.conditions
    }

    /// Records the values at a moment with a label, from which changes count.
    pub fn begin(&mut self, label: &str, source: &mut dyn Source) {
        for (index, condition) in Arc::clone(&self.conditions).iter().enumerate() {
            for (number, (_, subject)) in condition.changes.iter().enumerate().filter(|(_, it)| *it.0 == *label) {
                let value = self.value(subject, None, source).and_then(|value| value.number());
                // A value that does not exist yet counts as 0.
                self.starts[index][number] = Some(value.unwrap_or(0));
            }
        }
    }

    /// Returns whether a condition, given by its index, is true now; `None` if it is unknown.
    pub fn holds(&self, index: usize, source: &mut dyn Source) -> Option<bool> {
        let condition = Some(&self.conditions[index]).filter(|condition| !condition.needs_states())?;
        condition.logic.holds(&mut |comparison| self.compares(index, comparison, source))
    }

    /// Returns the values of everything in a condition, each as it is written with its value.
    pub fn values(&self, index: usize, source: &mut dyn Source) -> Vec<(String, Option<Value>)> {
        let cluster = &self.cluster;
        let name = |node: NodeId| cluster.name(node).to_owned();
        let mut all: Vec<(String, Option<Value>)> = Vec::new();
        for subject in self.conditions[index].subjects() {
            let is_quantified = subject.is_of_each_node();
            let nodes = if is_quantified { cluster.ids().map(Some).collect() } else { vec![None] };
            for node in nodes {
                let named = node.map_or_else(|| subject.clone(), |node| subject.at(node));
                let value = self.value(&named, None, source);
                let words = named.words(&name);
                if all.iter().all(|known| known.0 != words) && (value.is_some() || !is_quantified) {
                    all.push((words, value));
                }
            }
        }
        all
    }

    /// Returns the values in one line: `anna 30; no value: ben`.
    pub fn values_in_words(&self, index: usize, source: &mut dyn Source) -> String {
        let (known, lacking): (Vec<_>, Vec<_>) =
            self.values(index, source).into_iter().partition(|it| !matches!(it.1, None | Some(Value::Absent)));
        let known = known.into_iter().filter_map(|(subject, value)| Some(format!("{subject} {}", value?)));
        let lacking: Vec<String> = lacking.into_iter().map(|it| it.0).collect();
        let known = known.chain(self.changes_in_words(index, source)).collect::<Vec<_>>().join(", ");
        match (known.as_str(), lacking.as_slice()) {
            (_, []) => known,
            ("", _) => format!("no value: {}", lacking.join(" ")),
            _ => format!("{known}; no value: {}", lacking.join(" ")),
        }
    }

    /// Describes each change whose moment has come: `Elections since cut 2`.
    fn changes_in_words(&self, index: usize, source: &mut dyn Source) -> Vec<String> {
        let name = |node: NodeId| self.cluster.name(node).to_owned();
        let changes = self.conditions[index].changes.iter().zip(&self.starts[index]);
        let words = changes.filter_map(|((label, subject), start)| {
            let change = self.value(subject, None, source)?.number()?.saturating_sub((*start)?);
            Some(format!("{} since {label} {}", subject.words(&name), Value::Number(change)))
        });
        words.collect()
    }

    fn compares(&self, index: usize, comparison: &Comparison, source: &mut dyn Source) -> Option<bool> {
        let mut of = |node: Option<NodeId>| {
            let left = self.sum(index, &comparison.left, node, source)?;
            let Some((relation, right)) = &comparison.wanted else { return Some(left == Value::flag(true)) };
            match (&left, word_for_field(&comparison.left, right)) {
                // As in formulas, `leader` matches the variant `Leader`.
                (Value::Text(text), Some((_, word))) if text.eq_ignore_ascii_case(word) => left.is(*relation, &left),
                _ => left.is(*relation, &self.sum(index, right, node, source)?),
            }
        };
        // A comparison says nothing about nodes that lack such a value, such as clients without a term.
        let values = self.cluster.ids().filter_map(|node| comparison.over.and_then(|_| of(Some(node))));
        match comparison.over {
            None => of(None),
            Some(over) => {
                let values: Vec<bool> = values.collect();
                let whole = decided(values.iter().copied().map(Some), over == Over::Any);
                whole.filter(|_| !values.is_empty())
            }
        }
    }

    /// Adds the terms. A key without a value counts as 0 if another term is known.
    fn sum(&self, index: usize, terms: &[Term], node: Option<NodeId>, source: &mut dyn Source) -> Option<Value> {
        if let [Term { is_negative: false, since: None, subject }] = terms {
            return self.value(subject, node, source);
        }
        let (mut sum, mut is_known) = (0_i128, false);
        for Term { is_negative, subject, since } in terms {
            let value = match self.value(subject, node, source) {
                Some(value) => {
                    is_known |= !matches!(subject, Subject::Fixed(_)) || terms.len() == 1;
                    value.number()?
                }
                None if matches!(subject, Subject::Key(_) | Subject::Of(_, Attribute::Key(_))) => 0,
                None => return None,
            };
            let start = match since {
                Some(number) => self.starts[index][*number]?,
                None => 0,
            };
            let change = value.saturating_sub(start);
            sum = if *is_negative { sum.saturating_sub(change) } else { sum.saturating_add(change) };
        }
        is_known.then_some(Value::Number(sum))
    }

    fn value(&self, subject: &Subject, node: Option<NodeId>, source: &mut dyn Source) -> Option<Value> {
        match subject {
            Subject::Time => source.time().map(Value::time),
            Subject::Measure(name) => source.measure(name).map(Value::whole),
            Subject::Of(of, Attribute::Field(field)) => {
                source.field(of.or(node)?, field).or_else(|| self.known.value(subject, node))
            }
            _ => self.known.value(subject, node),
        }
    }
}

/// The moments at which conditions change between true, false and unknown.
#[derive(Clone, Debug)]
pub struct Steps(Vec<Log<Step>>);

impl Steps {
    pub fn new(conditions: usize) -> Self {
        Steps(vec![Log::new(); conditions])
    }

    pub fn record(&mut self, followed: &Followed, event: EventId, time: SimTime, source: &mut dyn Source) {
        for (index, steps) in self.0.iter_mut().enumerate() {
            steps.extend(next(followed, index, steps.last(), event, time, source));
        }
    }

    /// Records the present values of conditions that are false, because claims can count from this moment on.
    pub fn refresh(&mut self, followed: &Followed, event: EventId, time: SimTime, source: &mut dyn Source) {
        for (index, steps) in self.0.iter_mut().enumerate() {
            if steps.last().is_some_and(|last| last.holds == Some(false))
                && followed.holds(index, source) == Some(false)
            {
                let values = followed.values_in_words(index, source).into();
                steps.push(Step { event, time, holds: Some(false), values });
            }
        }
    }

    /// Returns the steps of a condition up to now, in order.
    pub fn until(
        &self,
        followed: &Followed,
        index: usize,
        event: EventId,
        time: SimTime,
        source: &mut dyn Source,
    ) -> Vec<Step> {
        let steps = &self.0[index];
        steps.iter().cloned().chain(next(followed, index, steps.last(), event, time, source)).collect()
    }
}

fn next(
    followed: &Followed,
    index: usize,
    last: Option<&Step>,
    event: EventId,
    time: SimTime,
    source: &mut dyn Source,
) -> Option<Step> {
    let holds = followed.holds(index, source);
    let is_new = last.map_or(holds.is_some(), |last| last.holds != holds);
    is_new.then(|| Step { event, time, holds, values: followed.values_in_words(index, source).into() })
}

/// Part of a state that is the same in all states of a search. It makes no difference between two of them, so they are compared without it.
#[derive(Clone, Debug, Default)]
pub struct Apart<T>(pub T);

impl<T> PartialEq for Apart<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Apart<T> {}

impl<T> Hash for Apart<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl<T> Deref for Apart<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T> DerefMut for Apart<T> {
    fn deref_mut(&mut self) -> &mut T {
        &mut self.0
    }
}
