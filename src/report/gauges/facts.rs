//! The gauges that follow from the trace alone: decisions, locks, effects, snapshots, estimates of the time, and the operations of clients.

use super::{Gauge, Kind, is_client, last_boot};
use pessimist_explain::History;
use pessimist_node::{Datum, EventId, Fact, LossReason, NodeId, OperationId, Outcome};
use pessimist_scenario::Shown;
use pessimist_trace::{
    EventKind, Trace, bare, operation_words, outcome_words, own_operation_name, result_words, without_article,
};

/// The events at which the gauges of each node change. Texts are made only when a gauge is read.
pub struct FactIndex {
    by_node: Vec<Vec<Series>>,
    has_logs: bool,
    has_commits: bool,
    has_stamps: bool,
}

struct Series {
    kind: Kind,
    name: String,
    changes: Vec<Change>,
}

#[derive(Clone, Copy)]
struct Change {
    event: EventId,
    /// The event that the gauge describes from here on; `None` hides the gauge.
    source: Option<EventId>,
    amount: u64,
}

/// The name of the gauge for messages that an inbox has refused.
const INBOX: &str = "inbox";
/// The name of the gauge for the channels in a snapshot.
const CHANNELS: &str = "recorded channels";

impl FactIndex {
    pub fn from_trace(trace: &Trace) -> Self {
        let operations = trace.operations().iter().map(|record| record.operation.id.0 as usize + 1).max();
        let by_node = trace.cluster().ids().map(|_| Vec::new()).collect();
        let mut indexer = Indexer {
            trace,
            index: FactIndex { by_node, has_logs: false, has_commits: false, has_stamps: false },
            tallies: trace.cluster().ids().map(|node| Tally::new(is_client(trace, node))).collect(),
            effects: vec![0; operations.unwrap_or(0)],
        };
        trace.ids().for_each(|id| indexer.event(id));
        indexer.index
    }

    pub fn has_logs(&self) -> bool {
        self.has_logs
    }

    pub fn has_commits(&self) -> bool {
        self.has_commits
    }

    pub fn has_stamps(&self) -> bool {
        self.has_stamps
    }

    pub fn read(&self, trace: &Trace, history: &History, shown: &[Shown], at: EventId, node: NodeId) -> Vec<Gauge> {
        let is_up = history.status(node, at).is_up;
        let boot = last_boot(history, node, at);
        let gauge = |series: &Series| {
            let change = series.changes[..series.changes.partition_point(|change| change.event <= at)].last()?;
            let is_shown = match series.kind {
                // Effects have happened outside of the node, so a crash does not undo them.
                Kind::Effect | Kind::Total => true,
                Kind::Decision | Kind::Losses => is_up,
                _ => is_up && change.event >= boot,
            };
            let text = describe(trace, shown, series, change.source.filter(|_| is_shown)?, change.amount)?;
            Some(Gauge { amount: change.amount, ..Gauge::new(series.kind, &series.name, text) })
        };
        self.by_node[node.index()].iter().filter_map(gauge).collect()
    }
}

/// Returns the text of a gauge that describes an event.
fn describe(trace: &Trace, shown: &[Shown], series: &Series, source: EventId, amount: u64) -> Option<String> {
    if series.name == INBOX && series.kind == Kind::Losses {
        return Some(format!("{amount} dropped"));
    }
    if let Some(asked) = trace.operation(source) {
        return Some(format!("asks: {}", brief_name(trace, asked.operation.id)));
    }
    let verb = shown.iter().find_map(|it| if let Shown::Effects(verb) = it { Some(verb.value.trim()) } else { None });
    let verb = verb.unwrap_or("done");
    Some(match (series.kind, trace.fact(source)?) {
        (_, Fact::Decided { value }) => format!("decides {}", bare(value)),
        (_, Fact::Prepared { about }) => format!("{}: in doubt", bare(about)),
        (_, Fact::Settled { about, value }) => format!("{}: {}", bare(about), bare(value)),
        (_, Fact::Acquired { token }) => format!("has lock, token {token}"),
        (_, Fact::Locked { key, token }) => format!("has lock {key}, token {token}"),
        (_, Fact::Recorded { amount }) => format!("recorded {amount}"),
        (_, Fact::ChannelRecorded { .. }) => format!("and {} in flight", amount.cast_signed()),
        (Kind::Total, _) => format!("{amount} {verb} in all"),
        (_, Fact::Effect { operation }) => {
            let times = if amount == 1 { "once".to_owned() } else { format!("{amount} times") };
            format!("{verb} {times}: {}", brief_name(trace, *operation))
        }
        // The clock has drifted since the statement, so it needs its time.
        (Kind::Bound, _) => format!("at {} stated", trace.instant(source)),
        (Kind::Estimate, _) => "was then off by".to_owned(),
        (Kind::Losses, _) => format!("{amount} timeouts"),
        (_, Fact::Returned { operation, outcome: Outcome::Failed }) => {
            format!("{} failed", brief_name(trace, *operation))
        }
        (_, Fact::Returned { operation, outcome }) => match own_operation_name(trace, *operation) {
            Some(name) => format!("{}: {}", without_article(&name), result_words(trace, *operation, outcome).0),
            None => outcome_words(trace, *operation, outcome),
        },
        (_, Fact::TimedOut { operation }) => format!("{}: unknown", brief_name(trace, *operation)),
        _ => return None,
    })
}

/// Names an operation in few letters: by the scenario's own noun, or else in its short form.
fn brief_name(trace: &Trace, id: OperationId) -> String {
    own_operation_name(trace, id).map_or_else(|| operation_words(trace, id), |name| without_article(&name).to_owned())
}

struct Indexer<'a> {
    trace: &'a Trace,
    index: FactIndex,
    tallies: Vec<Tally<'a>>,
    /// The number of effects of each operation.
    effects: Vec<u64>,
}

/// The counts of one node so far.
#[derive(Default)]
struct Tally<'a> {
    /// Only clients show their operations. Other nodes that receive operations have more important things to show.
    is_client: bool,
    in_doubt: Vec<(&'a Datum, EventId)>,
    effects: u64,
    /// The largest number of effects that an operation had reached with an effect at this node.
    most_effects: u64,
    timeouts: u64,
    refused: u64,
    /// The sum that the node has recorded for its channels in its latest snapshot.
    in_channels: i64,
}

impl Tally<'_> {
    fn new(is_client: bool) -> Self {
        Tally { is_client, ..Tally::default() }
    }
}

impl<'a> Indexer<'a> {
    fn event(&mut self, id: EventId) {
        let trace = self.trace;
        match trace.record(id).kind() {
            EventKind::Fact => {
                let (Some(node), Some(fact)) = (trace.node(id), trace.fact(id)) else { return };
                self.fact(id, node, fact);
            }
            EventKind::Operation => trace.node(id).into_iter().for_each(|node| self.request(id, node, false)),
            EventKind::Lost if trace.loss(id) == Some(LossReason::Full) => {
                let Some(receiver) = trace.record(id).cause().and_then(|send| trace.peer(send)) else { return };
                self.tallies[receiver.index()].refused += 1;
                let amount = self.tallies[receiver.index()].refused;
                self.set(receiver, Kind::Losses, INBOX, Change { event: id, source: Some(id), amount });
            }
            _ => {}
        }
    }

    fn fact(&mut self, id: EventId, node: NodeId, fact: &'a Fact) {
        let showing = |amount: u64| Change { event: id, source: Some(id), amount };
        let hiding = Change { event: id, source: None, amount: 0 };
        let tally = &mut self.tallies[node.index()];
        match fact {
            Fact::Decided { .. } => self.set(node, Kind::Decision, "", showing(0)),
            Fact::Prepared { about } | Fact::Settled { about, .. } => {
                tally.in_doubt.retain(|(open, _)| *open != about);
                if matches!(fact, Fact::Prepared { .. }) {
                    tally.in_doubt.push((about, id));
                }
                let oldest = tally.in_doubt.first().map(|(_, since)| Change { source: Some(*since), ..showing(1) });
                self.set(node, Kind::Decision, "", oldest.unwrap_or(showing(0)));
            }
            Fact::Acquired { .. } => self.set(node, Kind::Lock, "", showing(0)),
            Fact::Locked { key, .. } => self.set(node, Kind::Lock, key, showing(0)),
            Fact::Released { .. } => self.set(node, Kind::Lock, "", hiding),
            Fact::Unlocked { key, .. } => self.set(node, Kind::Lock, key, hiding),
            Fact::Effect { operation } => {
                let Some(count) = self.effects.get_mut(operation.0 as usize) else { return };
                *count += 1;
                tally.effects += 1;
                tally.most_effects = tally.most_effects.max(*count);
                let Tally { effects, most_effects, .. } = *tally;
                if *count == most_effects {
                    self.set(node, Kind::Effect, "", showing(most_effects));
                }
                if effects > most_effects {
                    self.set(node, Kind::Total, "", showing(effects));
                }
            }
            Fact::ClockEstimated { time, error } => {
                self.set(node, Kind::Bound, "", showing(error.0 / 1000));
                let record = self.trace.record(id);
                let off = time.saturating_sub_unsigned(record.time().0).unsigned_abs() / 1000;
                // An estimate that is the wall clock's reading is on the dial already.
                self.set(node, Kind::Estimate, "", if *time == record.local().0 { hiding } else { showing(off) });
            }
            Fact::Returned { outcome, .. } => self.request(id, node, *outcome == Outcome::Failed),
            Fact::TimedOut { .. } => {
                tally.timeouts += 1;
                if let timeouts @ 2.. = tally.timeouts {
                    self.set(node, Kind::Losses, "", showing(timeouts));
                }
                self.request(id, node, true);
            }
            Fact::Appended { .. } | Fact::Restored { .. } => self.index.has_logs = true,
            Fact::Committed { .. } => self.index.has_commits = true,
            Fact::Recorded { .. } => {
                tally.in_channels = 0;
                self.set(node, Kind::Field, "recorded state", showing(0));
                self.set(node, Kind::Field, CHANNELS, hiding);
            }
            Fact::ChannelRecorded { amount, .. } => {
                tally.in_channels = tally.in_channels.saturating_add(*amount);
                let sum = tally.in_channels.cast_unsigned();
                self.set(node, Kind::Field, CHANNELS, showing(sum));
            }
            Fact::Stamped { .. } => self.index.has_stamps = true,
            _ => {}
        }
    }

    fn request(&mut self, id: EventId, node: NodeId, has_failed: bool) {
        if self.tallies[node.index()].is_client {
            self.set(node, Kind::Request, "", Change { event: id, source: Some(id), amount: has_failed.into() });
        }
    }

    fn set(&mut self, node: NodeId, kind: Kind, name: &str, change: Change) {
        let all = &mut self.index.by_node[node.index()];
        match all.iter_mut().find(|series| series.kind == kind && series.name == name) {
            Some(series) => series.changes.push(change),
            None => all.push(Series { kind, name: name.to_owned(), changes: vec![change] }),
        }
    }
}
