//! Measures of a run from the clients' point of view: availability, latency, cost, lost writes and stale reads.
//!
//! - *Answered*: operations that returned ok, of whatever kind. A refusal is no answer, even for a compare-and-set, a lock or a
//!   transaction: the outcome does not show whether the request was wrong or the service could not work.
//! - *Due*: operations that had time to be answered: they ended, or they waited until the run's end for at least as long as
//!   the slowest answer took. So an operation from the last moment of the run does not reduce availability. If the run ended because
//!   nothing more could happen, all operations are due.
//! - *Available*: the share of due operations that were answered.
//! - *Longest silence*: the longest time from a request by any client until any client got an answer, or until the last
//!   waiting client gave up. If there are few requests, it is at least as long as the clients' timeouts, because an outage is
//!   visible only while clients call.
//! - *Latency*: the true time from a request until its answer "ok". Operations that were given up have none, so that a service
//!   which answers only easy requests looks fast: compare it with the availability. If clients also write, commands such as "move this
//!   shard" have no latency either.
//! - *Percentile*: by nearest rank. The p-th percentile of n sorted values is the one at position p/100 n, rounded up, and so
//!   always one of the values. For several runs, these are the values of all their operations.
//! - *Messages* and *bytes*: all messages between nodes, including heartbeats, per requested operation. The size of a message
//!   is that of [`wire_size`].
//! - *Requests*: messages with which a client asked a server for an operation, and which arrived, per requested operation. This is the
//!   *retry amplification*, the factor by which retries increase the load of the servers: 1 if no client asks twice.
//! - *Lost*: acknowledged writes that are gone at the end, as judged by
//!   [`Property::AcksDurable`] or [`Property::WritesKept`].
//! - *Stale*: reads that missed a newer write which was acknowledged before they began: see [`staleness`].

mod distribution;
mod figures;
mod interval;
mod of_cluster;
mod own;
mod summary;
pub(crate) mod table;

#[cfg(test)]
mod tests;

pub use distribution::{Distribution, Reading};
pub use figures::{FIGURES, Figure, short};
pub use interval::{Bounds, Interval, mean, share};
pub use of_cluster::{ClusterFigure, OF_CLUSTER};
pub use own::{OwnKind, OwnMeasure};
pub use summary::{Summary, summaries};

use crate::claim::Measure;
use crate::client_history::{Call, of_run, staleness};
use crate::history::Ending;
use crate::judge::Judge;
use crate::property::Property;
use pessimist_node::{Event, Node, NodeId, Op, OperationId, SimSpan, SimTime, Sink, SortedMap, What, wire_size};
use std::collections::BTreeSet;

/// The outcomes and latencies of one kind of operation: reads or writes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    pub ok: u64,
    pub failed: u64,
    pub unknown: u64,
    /// The number of operations that had not ended at the end of the run, because the client still waited or had crashed.
    pub open: u64,
    pub latencies: Latencies,
}

impl Tally {
    pub fn asked(&self) -> u64 {
        self.ok + self.failed + self.unknown + self.open
    }

    fn count(&mut self, call: &Call) {
        match call.ending {
            Ending::Ok(_) => self.ok += 1,
            Ending::Failed => self.failed += 1,
            Ending::Unknown => self.unknown += 1,
            Ending::Pending => self.open += 1,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Latencies(Vec<SimSpan>);

impl Latencies {
    /// Collects latencies given in any order.
    pub fn new(spans: impl IntoIterator<Item = SimSpan>) -> Self {
        let mut spans: Vec<SimSpan> = spans.into_iter().collect();
        spans.sort();
        Latencies(spans)
    }

    /// Returns a percentile by nearest rank, given in thousandths: 500 is the median, 999 is exceeded by one of a thousand,
    /// 1000 is the maximum. `None` if there are no values.
    pub fn percentile(&self, thousandths: u64) -> Option<SimSpan> {
        let rank = (self.0.len() as u64 * thousandths.min(1000)).div_ceil(1000);
        self.0.get((rank as usize).saturating_sub(1)).copied()
    }
}

/// The measures of one run. The [module](self) defines them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Measures {
    /// Operations that change nothing.
    pub reads: Tally,
    /// All other operations.
    pub writes: Tally,
    pub due: u64,
    pub answered: u64,
    /// The longest silence; `None` if there was no request, or if times are unknown.
    pub silence: Option<SimSpan>,
    /// Whether the longest silence lasted until the end of the run, and a client still waited.
    pub is_silence_cut_off: bool,
    pub messages: u64,
    /// The number of requests that reached a server, including repeated ones; `None` if no client declares them.
    pub requests: Option<u64>,
    /// Their total size; `None` if it was not measured.
    pub bytes: Option<u64>,
    /// The number of lost writes; `None` if no node declares the facts that would show them.
    pub lost: Option<u64>,
    /// The number of stale reads and the number of judged reads; `None` if no read could be judged.
    pub stale: Option<(u64, u64)>,
}

impl Measures {
    /// Computes the measures of some calls in a run that ended at `end`.
    pub fn of_calls(calls: &[Call], end: SimTime) -> Self {
        let mut measures = Measures::default();
        let has_writes = calls.iter().any(|call| !reads(call) && !is_command(call));
        let is_timed = |call: &&Call| !(has_writes && is_command(call));
        for call in calls {
            let tally = if reads(call) { &mut measures.reads } else { &mut measures.writes };
            tally.count(call);
            tally.latencies.0.extend(Some(call).filter(is_timed).and_then(latency));
        }
        measures.reads.latencies.0.sort();
        measures.writes.latencies.0.sort();
        let slowest = calls.iter().filter(is_timed).filter(|call| is_answered(call)).filter_map(span).max();
        let had_time = |call: &&Call| {
            let waited = call.invoked.time.map(|asked| end.since(asked));
            call.ended.is_some() || slowest.is_none() || waited >= slowest
        };
        measures.due = calls.iter().filter(had_time).count() as u64;
        measures.answered = calls.iter().filter(|call| is_answered(call)).count() as u64;
        let silence = longest_silence(calls, end);
        measures.silence = silence.map(|(span, _)| span);
        measures.is_silence_cut_off = silence.is_some_and(|(_, is_cut_off)| is_cut_off);
        measures
    }

    /// Computes the measures of a run that ended at `end`, from its judge and its meter.
    pub fn of_run(judge: &Judge, meter: &Meter, end: SimTime) -> Self {
        let calls = of_run(&judge.history, &judge.cluster);
        let reads = staleness::staleness(&calls).unwrap_or_default();
        let stale = reads.iter().filter(|read| read.is_stale).count();
        Measures {
            messages: judge.history().count(Measure::Sent),
            requests: judge.requests(),
            bytes: Some(meter.bytes),
            lost: judge.lost_operations().map(|lost| lost.len() as u64),
            stale: (!reads.is_empty()).then_some((stale as u64, reads.len() as u64)),
            ..judge.measure_calls(&calls, end)
        }
    }

    pub fn asked(&self) -> u64 {
        self.reads.asked() + self.writes.asked()
    }
}

impl Judge {
    /// Computes the measures of some calls of this run, which ended at `end`.
    pub(crate) fn measure_calls(&self, calls: &[Call], end: SimTime) -> Measures {
        let measures = Measures::of_calls(calls, end);
        if self.details.is_quiet { Measures { due: measures.asked(), ..measures } } else { measures }
    }

    /// Returns the acknowledged writes that are lost, as if the run ended now: those that the survivor's log lacks, or, if there
    /// are no logs, those that replicas do not hold any more. `None` if no node declares the facts that would show them,
    /// or if a missing field or the log of a service leaves it open.
    pub fn lost_operations(&self) -> Option<BTreeSet<OperationId>> {
        let survivors = self.survivors();
        if !survivors.is_empty() {
            let lost = self.history.acknowledged_writes().filter(|write| !self.survives(&survivors, write));
            let is_known = self.knows_losses(Property::AcksDurable) && self.omission_behind_losses().is_none();
            return is_known.then(|| lost.map(|write| write.id).collect());
        }
        let is_known = self.knows_stores() && self.knows_losses(Property::WritesKept);
        is_known.then(|| self.lost_writes().iter().map(|write| write.id).collect())
    }
}

/// Measures the total size of the messages of a run. It serializes every message, so use it only if the size is needed.
#[derive(Clone, Debug, Default)]
pub struct Meter {
    bytes: u64,
}

impl Meter {
    /// Creates a meter that has already counted this many bytes.
    pub fn of_bytes(bytes: u64) -> Self {
        Meter { bytes }
    }
}

impl<N: Node> Sink<N> for Meter {
    fn event(&mut self, event: &Event<'_, N>) {
        if let What::Send { msg, .. } = &event.what {
            self.bytes += wire_size(*msg);
        }
    }
}

fn is_answered(call: &Call) -> bool {
    matches!(call.ending, Ending::Ok(_))
}

/// Returns whether a call only reads. Maelstrom's workloads do that with tasks.
fn reads(call: &Call) -> bool {
    call.op.is_read() || matches!(&call.op, Op::Do(name, _) if ["read", "poll", "poll-all"].contains(&&**name))
}

/// Returns whether only one protocol knows this operation, such as `Do("move")`. In runs with ordinary writes, these are an administrator's
/// commands.
fn is_command(call: &Call) -> bool {
    matches!(call.op, Op::Do(..)) && call.op.transaction().is_none()
}

fn span(call: &Call) -> Option<SimSpan> {
    Some(call.ended?.time?.since(call.invoked.time?))
}

fn latency(call: &Call) -> Option<SimSpan> {
    if is_answered(call) { span(call) } else { None }
}

/// Returns the longest silence, and whether the end of the run has cut it off.
fn longest_silence(calls: &[Call], end: SimTime) -> Option<(SimSpan, bool)> {
    let mut answers: Vec<SimTime> =
        calls.iter().filter(|call| is_answered(call)).filter_map(|call| call.ended?.time).collect();
    answers.sort();
    let next_answer = |asked: SimTime| answers.get(answers.partition_point(|answer| *answer < asked)).copied();
    let asked = |call: &Call| call.invoked.time;
    let in_vain = calls.iter().filter(|call| asked(call).is_some_and(|asked| next_answer(asked).is_none()));
    let patience =
        in_vain.filter_map(|call| call.ended.map_or(Some((end, true)), |it| Some((it.time?, false)))).max();
    let wait = |asked: SimTime| {
        let (until, is_cut_off) = next_answer(asked).map(|answer| (answer, false)).or(patience)?;
        Some((until.since(asked), is_cut_off))
    };
    calls.iter().filter_map(asked).filter_map(wait).max()
}

impl Measures {
    /// Divides the operations of a run that ended at `end` into parts, and computes the measures of each part from its own
    /// operations. `part_of` returns the part of an operation, a number below `count`, or `None` to leave the operation out.
    ///
    /// Messages are not counted, because heartbeats belong to no operation.
    pub fn of_parts(
        judge: &Judge,
        end: SimTime,
        count: usize,
        part_of: &dyn Fn(&Call) -> Option<usize>,
    ) -> Vec<Measures> {
        let calls = of_run(&judge.history, &judge.cluster);
        let reads = staleness::staleness(&calls).unwrap_or_default();
        let lost = judge.lost_operations();
        // In the order of the calls.
        let ids: Vec<OperationId> = judge.history().operations().map(|operation| operation.id).collect();
        let parts: Vec<Option<usize>> = calls.iter().map(part_of).collect();
        let measures = |part: usize| {
            let indexes = || (0..calls.len()).filter(|index| parts[*index] == Some(part));
            let own: Vec<Call> = indexes().map(|index| calls[index].clone()).collect();
            let judged = || reads.iter().filter(|read| parts[read.call] == Some(part));
            let stale = judged().filter(|read| read.is_stale).count() as u64;
            Measures {
                lost: lost.as_ref().map(|lost| indexes().filter(|index| lost.contains(&ids[*index])).count() as u64),
                stale: judged().next().map(|_| (stale, judged().count() as u64)),
                ..judge.measure_calls(&own, end)
            }
        };
        (0..count).map(measures).collect()
    }
}

/// Measures how many bytes each node sends to each other node. Like [`Meter`], it serializes every message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Traffic {
    links: SortedMap<(NodeId, NodeId), u64>,
}

impl Traffic {
    /// Iterates over the pairs of sender and receiver, each with the size of all messages that were sent, in bytes.
    pub fn links(&self) -> impl Iterator<Item = ((NodeId, NodeId), u64)> + '_ {
        self.links.iter().map(|(link, bytes)| (*link, *bytes))
    }
}

impl FromIterator<((NodeId, NodeId), u64)> for Traffic {
    fn from_iter<I: IntoIterator<Item = ((NodeId, NodeId), u64)>>(links: I) -> Self {
        Traffic { links: links.into_iter().collect() }
    }
}

impl<N: Node> Sink<N> for Traffic {
    fn event(&mut self, event: &Event<'_, N>) {
        if let (What::Send { to, msg, .. }, Some(from)) = (&event.what, event.node) {
            *self.links.entry((from, *to)).or_default() += wire_size(*msg);
        }
    }
}
