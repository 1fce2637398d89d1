//! Gauges: everything that a picture shows at a node, such as its decision, its log or the time left of its lease.
//!
//! This is the only place that decides what a node shows. The debugger reads the gauges at its cursor, and a film records them for the
//! page. Both only draw them.
//!
//! | source | gauges |
//! |---|---|
//! | [`facts`] | decisions, locks, effects, estimates of the time, the operations of clients |
//! | [`values`] | the values of keys, shared texts, and which replicas differ |
//! | [`logs`] | the end of a log, with terms and commit marks |
//! | [`states`] | the node's own phrases or its fields, queues, relations, chains, timers and leases |
//! | [`inboxes`] | the messages that wait at a slow node |
//!
//! The time for one reading does not grow with the run, because [`Gauges::new`] makes an index of the facts.

mod estimates;
mod facts;
mod inboxes;
mod logs;
mod samples;
mod states;
#[cfg(test)]
mod tests;
mod values;
pub mod words;

pub use estimates::Estimate;
pub use logs::{LogEnd, LogEntry, log_of};
pub use samples::{Relation, Samples};

use facts::FactIndex;
use inboxes::Inboxes;
use pessimist_explain::{History, Transition};
use pessimist_kernel::{CLIENTS, StopReason};
use pessimist_node::{EventId, Fault, NodeId, SimSpan, SimTime};
use pessimist_scenario::{Scenario, Session, Shown};
use pessimist_trace::Trace;
use serde::Serialize;
use states::StateReader;
use values::ValueIndex;

/// The kind of a gauge. If not all gauges fit, a picture shows those whose kinds are listed first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    /// The last decision. The amount is 1 while the node is in doubt.
    Decision,
    Lock,
    /// The operation that has had the most effects. The amount is their number, at all nodes together.
    Effect,
    /// The end of the node's log, as [`Detail::Log`].
    Log,
    /// The length of a queue. The text is its name.
    Queue,
    /// A text that several nodes edit, without quotes.
    Text,
    /// The value of a key that the scenario asks for.
    Value,
    /// A field of the state that the scenario asks for, or a value that the node has recorded for a snapshot.
    Field,
    /// The time left of a lease, as [`Detail::Countdown`]. It has no detail if the lease is over.
    Lease,
    /// The node's wall clock. Its reading changes all the time, so it is not part of the gauge.
    Clock,
    /// The error that a node states for its estimate of the time. The amount is in microseconds.
    Bound,
    /// The true error of that estimate.
    Estimate,
    /// The time left until a timer fires, as [`Detail::Countdown`].
    Timer,
    /// A client's latest operation, or its outcome. The amount is 1 if it failed or timed out.
    Request,
    /// The most important thing that the node knows, in its protocol's words. Without such words, a field that changes.
    Phrase,
    /// The keys for which this replica has other values than most of the others.
    Differs,
    /// The number of operations that a client has given up, or of messages that a full inbox has refused.
    Losses,
    /// The number of all effects at a node.
    Total,
    /// A further thing that the node knows.
    Remark,
    /// The nodes that a field names, as [`Detail::Arrows`]. The text is the name of the field.
    Arrows,
}

/// One value that a node shows at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gauge {
    pub kind: Kind,
    /// Distinguishes the gauges of one kind at one node.
    pub name: String,
    pub text: String,
    pub amount: u64,
    /// The largest possible amount, or 0 if there is none.
    pub limit: u64,
    pub detail: Option<Detail>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Detail {
    /// A period of true time that runs out. `own` is its length by the node's clock.
    Countdown {
        from: SimTime,
        until: SimTime,
        own: SimSpan,
    },
    Log(LogEnd),
    /// The indexes of nodes.
    Arrows(Vec<usize>),
}

impl Gauge {
    fn new(kind: Kind, name: &str, text: String) -> Self {
        Gauge { kind, name: name.to_owned(), text, amount: 0, limit: 0, detail: None }
    }

    /// Returns whether the gauge shows something that has gone wrong.
    pub fn is_alarming(&self) -> bool {
        match self.kind {
            Kind::Effect => self.amount > 1,
            Kind::Queue => self.limit > 0 && self.amount >= self.limit,
            Kind::Request => self.amount > 0,
            Kind::Losses => true,
            _ => false,
        }
    }
}

/// Maximum number of nodes of which all clocks are shown if one of them is wrong. A larger cluster shows only the wrong ones,
/// and so does a cluster with logs.
const MOST_WITH_CLOCKS: usize = 4;

/// Minimum error of a clock that counts as wrong, in nanoseconds.
pub const WRONG_CLOCK: u64 = 1_000_000;

/// Reads the gauges of one run at any event. Every method expects the session and the history of that run.
pub struct Gauges {
    shown: Vec<Shown>,
    facts: FactIndex,
    values: ValueIndex,
    states: StateReader,
    inboxes: Inboxes,
    /// For each node, the first event from which on it shows its clock.
    clocks: Vec<Option<EventId>>,
}

impl Gauges {
    /// Makes the index of a run. Without a scenario, nothing is asked for, and no inbox is known.
    pub fn new(session: &mut dyn Session, scenario: Option<&Scenario>) -> Self {
        let shown = scenario.map_or(&[][..], Scenario::shown).to_vec();
        let states = StateReader::new(session, &shown);
        let trace = session.trace();
        let facts = FactIndex::from_trace(trace);
        Gauges {
            values: ValueIndex::from_trace(trace, &shown),
            inboxes: Inboxes::new(trace, scenario.map(|scenario| &scenario.plan)),
            clocks: shown_clocks(session, &shown, facts.has_logs()),
            facts,
            states,
            shown,
        }
    }

    /// Returns the gauges of a node after an event, the most important first. States are those after the event's whole handler.
    pub fn read(&self, session: &mut dyn Session, history: &History, at: EventId, node: NodeId) -> Vec<Gauge> {
        let trace = session.trace();
        let mut gauges = self.facts.read(trace, history, &self.shown, at, node);
        // Snapshots alone do not show a log: a Raft in Go reports them, but not its entries.
        if self.has_logs() {
            gauges.extend(logs::read(trace, history, self.facts.has_commits(), at, node));
        }
        if history.status(node, at).is_up {
            gauges.extend(self.values.read(trace, history, at, node));
            let has_clock = self.clocks[node.index()].is_some_and(|from| from <= at);
            gauges.extend(has_clock.then(|| Gauge::new(Kind::Clock, "", "clock".to_owned())));
            gauges.extend(self.inboxes.read(session, history, at, node));
            self.states.read(session, at, node, &mut gauges);
        }
        gauges.sort_by_key(|gauge| gauge.kind);
        gauges
    }

    /// Returns whether the gauges of a node can change without an event of its own.
    pub fn depends_on_others(&self, node: NodeId) -> bool {
        self.inboxes.is_ever_slow(node) || self.values.compares(node)
    }

    /// Returns whether the run has logs that its nodes show.
    pub fn has_logs(&self) -> bool {
        self.facts.has_logs()
    }

    /// Returns the names of the queues whose curves the scenario asks for.
    pub fn curves(&self) -> Vec<&str> {
        self.shown
            .iter()
            .filter_map(|shown| if let Shown::Queue(name) = shown { Some(&*name.value) } else { None })
            .collect()
    }

    /// Returns whether the protocol gives timestamps to its events.
    pub fn has_stamps(&self) -> bool {
        self.facts.has_stamps()
    }

    /// Returns whether a node ever shows its clock.
    pub fn has_clock(&self, node: NodeId) -> bool {
        self.clocks[node.index()].is_some()
    }

    /// Describes each value that the scenario asks for and that no node has. `has` says whether a node ever had a gauge of a kind and name.
    pub fn missing(&self, has: &dyn Fn(Kind, &str) -> bool) -> Vec<String> {
        let describe = |shown: &Shown| {
            let (kind, name, words) = match shown {
                Shown::Value(key) => (Kind::Value, &key.value, "reports a value of"),
                Shown::Field(name) => (Kind::Field, &name.value, "has a field"),
                Shown::Queue(name) => (Kind::Queue, &name.value, "has a list or map"),
                Shown::Arrows(name) => (Kind::Arrows, &name.value, "has a field"),
                Shown::Chain(name) if !has(Kind::Log, logs::CHAIN) => (Kind::Log, &name.value, "has a list"),
                Shown::Keys(_) | Shown::Moments(_) | Shown::Timeline(_) | Shown::History(_) => return None,
                Shown::Clocks | Shown::Effects(_) | Shown::Chain(_) | Shown::Window(..) => return None,
                Shown::Rules(_) | Shown::RulesBetween(..) => return None,
            };
            (!has(kind, name)).then(|| format!("no node {words} {name}"))
        };
        self.shown.iter().filter_map(describe).collect()
    }
}

/// Returns for each node the event from which on it shows its clock. If there is room, all clocks are there before one goes wrong.
fn shown_clocks(session: &dyn Session, shown: &[Shown], has_logs: bool) -> Vec<Option<EventId>> {
    let trace = session.trace();
    let nodes = trace.cluster().len();
    if !session.knows_time() || session.has_logged_times() {
        return vec![None; nodes];
    }
    // A schedule stops all clocks at zero, and its times only count its steps.
    let is_scheduled = session.over() == StopReason::Scheduled;
    let goes_wrong = |id: &EventId| match trace.fault(*id) {
        Some(record) => matches!(record.fault, Fault::Clock(..)),
        None if is_scheduled => trace.record(*id).local().0 != 0,
        None => trace.record(*id).local().0.abs_diff(trace.record(*id).time().0 as i64) >= WRONG_CLOCK,
    };
    let wrong: Vec<Option<EventId>> =
        trace.cluster().ids().map(|node| trace.events_of(node).find(goes_wrong)).collect();
    let is_asked_for = shown.iter().any(|shown| matches!(shown, Shown::Clocks));
    let has_room = nodes <= MOST_WITH_CLOCKS && !has_logs;
    if is_asked_for || has_room && wrong.iter().any(Option::is_some) { vec![Some(EventId(0)); nodes] } else { wrong }
}

pub fn is_client(trace: &Trace, node: NodeId) -> bool {
    trace.cluster().group_of(node).name == CLIENTS
}

/// Returns the last boot of a node up to an event. Its memory has nothing from before.
fn last_boot(history: &History, node: NodeId, at: EventId) -> EventId {
    let changes = history.status_changes(node);
    let so_far = &changes[..changes.partition_point(|change| change.event <= at)];
    let boot = so_far.iter().rfind(|change| change.transition == Transition::Boot);
    boot.map_or(EventId(0), |change| change.event)
}
