//! Calls: operations as their clients saw them, and the consistency properties that are judged from them alone.
//!
//! A [`Call`] has a beginning, perhaps an end, and the answer that its client got. Calls may come from a run of ours or from
//! a history that another system's test has recorded. The judge does not look at what nodes did in the meantime, so that a
//! verdict needs no knowledge of the protocol.

pub mod causal;
pub(crate) mod counter;
mod counterexample;
pub mod edn;
mod missed_cause;
mod order;
pub mod pages;
pub mod sessions;
mod shown;
pub mod staleness;

#[cfg(test)]
mod excerpt_tests;
#[cfg(test)]
mod long_tests;
#[cfg(test)]
mod tests;

pub use counterexample::{Counterexample, ShownCall};
pub(super) use missed_cause::{Causes, MissedCause};
pub(super) use order::deciding::deciding_call;
pub use order::entries::Meaning;
pub use order::minimize::Conflict;
pub(super) use order::models::KnownResult;
pub use order::models::Model;
pub use order::search::Budget;
pub use order::sequential::{Disorder, Undecided, sequential, sequential_order};
pub use order::{Judgement, linearizable, linearization};
pub use pages::Places;
pub(super) use pages::spoken;
pub use shown::Breach;
pub(super) use shown::{KnownWrites, Shown};

use super::history::{Ending, History, Moment, OperationHistory};
use pessimist_node::{Cluster, Datum, EventId, NodeId, Op, SimTime};
use pessimist_trace::called;
use std::sync::Arc;

/// One operation, as its client saw it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The caller: a client of a run, or a process of a recorded history. Its calls follow one another.
    pub client: Arc<str>,
    pub label: Option<Arc<str>>,
    pub op: Op,
    pub invoked: Point,
    /// The moment at which the client learned the outcome. A call that never ended may take effect at any later time, or
    /// never.
    pub ended: Option<Point>,
    pub ending: Ending,
}

/// A moment of a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Point {
    /// Its position in the order in which the history was recorded: the number of an event in a run, or of a line in a file.
    /// Only positions decide which of two moments is earlier.
    pub place: u32,
    pub time: Option<SimTime>,
}

impl From<Moment> for Point {
    fn from(moment: Moment) -> Self {
        Point { place: moment.event.0, time: Some(moment.time) }
    }
}

impl Point {
    /// Converts a point in the history of a run to its event.
    pub(crate) fn moment(self) -> Moment {
        Moment { event: EventId(self.place), time: self.time.unwrap_or_default() }
    }
}

impl Call {
    pub fn is_before(&self, other: &Call) -> bool {
        self.certain_end().is_some_and(|end| end < other.invoked)
    }

    /// Returns the moment at which the call had certainly ended; `None` if its client gave up, because then it may still take
    /// effect.
    pub fn certain_end(&self) -> Option<Point> {
        match self.ending {
            Ending::Ok(_) | Ending::Failed => self.ended,
            Ending::Unknown | Ending::Pending => None,
        }
    }

    fn of_run(operation: &OperationHistory, client: Arc<str>) -> Self {
        Call {
            client,
            label: operation.label.clone(),
            op: operation.op.clone(),
            invoked: operation.invoked.into(),
            ended: operation.ended.map(Point::from),
            ending: operation.ending.clone(),
        }
    }
}

/// Returns the calls of a run, in the order in which they began.
pub fn of_run(history: &History, cluster: &Cluster) -> Vec<Call> {
    with_clients(history, cluster, cluster.ids().map(|id| cluster.name(id).into()).collect())
}

/// Returns the calls of a run with the nouns that sentences have for their clients. No two nodes have the same noun.
pub(crate) fn with_nouns(history: &History, cluster: &Cluster) -> Vec<Call> {
    with_clients(history, cluster, cluster.ids().map(|id| called(cluster, id).into()).collect())
}

/// Returns the client of a call of [`with_nouns`].
pub(crate) fn client_of(call: &Call, cluster: &Cluster) -> NodeId {
    cluster.ids().find(|id| called(cluster, *id) == &*call.client).expect("a client is a node of the run")
}

fn with_clients(history: &History, cluster: &Cluster, names: Vec<Arc<str>>) -> Vec<Call> {
    let mut calls = Vec::new();
    for operation in history.operations() {
        let mut call = Call::of_run(operation, names[operation.client.index()].clone());
        // The members change by tasks, whose meaning no model of a store knows. So a read of them is a task too.
        if let Op::Get(key) = &operation.op
            && reads_members(history, cluster, operation)
        {
            call.op = Op::Do("get".into(), Datum::Text(key.to_string().into()));
        }
        calls.push(call);
    }
    calls
}

/// Returns whether a read has returned members that a node has declared, from a key that no client has written.
fn reads_members(history: &History, cluster: &Cluster, read: &OperationHistory) -> bool {
    let Ending::Ok(Datum::List(names)) = &read.ending else { return false };
    let is_declared = history.member_lists.iter().any(|members| {
        members.iter().map(|member| Datum::Text(cluster.name(*member).into())).eq(names.iter().cloned())
    });
    if !is_declared {
        return false;
    }

    let mut same_key = history.operations().filter(|other| other.op.key() == read.op.key());
    same_key.all(|other| other.op.is_read() || other.ending == Ending::Failed)
}
