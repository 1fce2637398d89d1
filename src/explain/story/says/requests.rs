//! Statements about clients' operations: who asks for them, which logs store them and whether they take effect.

use super::roster;
use crate::lists::occurrences;
use crate::words::{listed, name_or_unknown, op_kind, shortened};
use pessimist_node::{Datum, EventId, Fact, LossReason, NodeId, OperationId, Outcome};
use pessimist_trace::internal::{count_of, wish_words};
use pessimist_trace::{Trace, grouped, operation_words, outcome_words};

/// Maximum number of operations whose fates are listed, and not only counted.
pub(in crate::story) const NAMED_FATES: usize = 8;

#[derive(Clone, Debug, PartialEq)]
pub(in crate::story) enum Requests {
    /// A client receives an operation to perform.
    Asks { operation: OperationId },
    /// There is no leader. `ever`: there has been one before.
    NobodyLeads { ever: bool },
    /// The client has sent the operation again `times` times, from the event `first` to this one.
    AsksAgain { operation: OperationId, times: usize, first: EventId },
    /// A node adds the operation to its log and sends messages to the nodes `to` in the same step. `all`: these are all other
    /// members of its group.
    Logs { node: NodeId, operation: OperationId, index: u64, to: Vec<NodeId>, all: bool },
    /// Another node adds the operation to its log.
    LogsToo { node: NodeId, operation: OperationId, index: u64 },
    /// These nodes added the operation to their logs because of a message from a node that is now down. `unheard`: their replies
    /// were lost because that node was down.
    Reached { operation: OperationId, nodes: Vec<NodeId>, unheard: bool },
    /// The client is still waiting when the run ends.
    StillWaits { operation: OperationId },
    /// The client learns how the operation ended.
    Told { operation: OperationId },
    /// The client learns that the operation is done, and the operation is committed. `holders` had logged it before any node knew
    /// that it is committed.
    ToldCommitted { operation: OperationId, holders: Vec<NodeId> },
    /// Clients give up on these operations: on the first at the event `since`, on the last at the moment's event.
    GiveUp { operations: Vec<OperationId>, since: EventId },
    /// The stages that operations had reached when their clients gave up on them, with the number of operations at each.
    CameTo { stages: Vec<(RequestStage, usize)> },
    /// A leader learns that an entry of its own term is committed, and with it the operations `beneath`, which an earlier leader
    /// had logged.
    Commits { node: NodeId, index: u64, operation: Option<OperationId>, beneath: Vec<OperationId> },
    /// The fate of the `of` writes that clients gave up on: `kept` took effect for good, `never` will never take effect.
    Fates { kept: Vec<OperationId>, never: Vec<OperationId>, of: usize },
    /// An operation never takes effect.
    NeverHappened { operation: OperationId, loss: Loss },
}

/// The stage that an operation had reached when its client gave up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::story) enum RequestStage {
    /// Every request was sent to this node and was lost because the node was down.
    Down(NodeId),
    /// Every request was lost, the last one for this reason.
    Lost(LossReason),
    /// No request had arrived yet, but some were still in transit.
    UnderWay,
    /// Requests arrived, but no log held the operation, and there was no leader from the first request on.
    NobodyLed,
    /// Requests arrived, but no log held the operation.
    Arrived,
    /// Requests arrived, but the operation was not done. Only for protocols without logs.
    NotDone,
    /// Some logs held it, but fewer than the majority that this group needs.
    Minority { holders: usize, of: usize },
    /// Logs held it, but it was not known to be committed.
    Logged,
    /// It was committed or applied.
    Done,
}

/// The way in which an operation was lost for good.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::story) enum Loss {
    /// It was never in any log.
    NeverStored,
    /// Other entries were committed at its log indexes.
    Overwritten,
    /// Every log that held it dropped it.
    Dropped,
}

impl Requests {
    pub fn words(&self, trace: &Trace, at: EventId) -> String {
        let name = |node: &NodeId| trace.cluster().name(*node);
        let op = |id: &OperationId| operation_words(trace, *id);
        let wish = |id: &OperationId| wish_words(trace.operation_by_id(*id).map(|record| &record.operation));
        let finally = if at.0 as usize + 1 == trace.len() { "in the end, " } else { "" };
        let time = |event: &EventId| trace.clock(*event);
        match self {
            Requests::Asks { operation } => format!("{} asks {}", client(trace, *operation), wish(operation)),
            Requests::NobodyLeads { ever: false } => "there is no leader yet".to_owned(),
            Requests::NobodyLeads { ever: true } => "there is no leader".to_owned(),
            Requests::AsksAgain { operation, times: 1, .. } => {
                format!("{} asks again {}", client(trace, *operation), wish(operation))
            }
            Requests::AsksAgain { operation, times, first } => {
                format!(
                    "{} has asked again {}, {times} times since {}",
                    client(trace, *operation),
                    wish(operation),
                    time(first)
                )
            }
            Requests::Logs { node, operation, index, to, all } => {
                let text = format!("{} logs {} as entry {index}", name(node), op(operation));
                match to.as_slice() {
                    [] => text,
                    _ if *all => text + ", sends it to all",
                    to => format!("{text}, sends it to {}", roster(trace, to)),
                }
            }
            Requests::LogsToo { node, operation, index } => {
                format!("{} also logs {} as entry {index}", name(node), op(operation))
            }
            Requests::Reached { operation, nodes, unheard } => {
                let tail = match (unheard, nodes.len()) {
                    (false, _) => "",
                    (true, 1) => "; its reply is lost",
                    (true, _) => "; their replies are lost",
                };
                format!("{} reached {}{tail}", op(operation), roster(trace, nodes))
            }
            Requests::StillWaits { operation } => {
                format!("{} still waits for {} when the run ends: UNKNOWN", client(trace, *operation), op(operation))
            }
            Requests::Told { operation } => describe_reply(trace, *operation, at),
            Requests::ToldCommitted { operation, holders } => {
                format!(
                    "{} is on {}: committed, {}",
                    op(operation),
                    roster(trace, holders),
                    describe_reply_briefly(trace, *operation, at)
                )
            }
            Requests::GiveUp { operations, since } => give_up(trace, operations, *since, false),
            Requests::CameTo { stages } => came_to(trace, stages),
            Requests::Commits { node, index, operation, beneath } => {
                let own = match operation {
                    None => format!("{} commits entry {index} of its own term", name(node)),
                    Some(id) => format!("{} commits entry {index}, {}", name(node), op(id)),
                };
                if beneath.is_empty() { own } else { format!("{own} and with it {}", row(trace, beneath)) }
            }
            Requests::Fates { kept, never, of } => format!("{finally}{}", fates(trace, kept, never, *of)),
            Requests::NeverHappened { operation, loss } => match loss {
                Loss::NeverStored => format!("{finally}{} never happened: no server ever stored it", op(operation)),
                Loss::Overwritten => format!("{} was overwritten: it never happened", op(operation)),
                Loss::Dropped => format!("{} never happened: every log that held it dropped it", op(operation)),
            },
        }
    }

    pub fn spoken(&self, trace: &Trace) -> Option<String> {
        match self {
            Requests::GiveUp { operations, since } if operations.len() > 1 => {
                Some(give_up(trace, operations, *since, true))
            }
            _ => None,
        }
    }
}

/// Lists operations, at most four in full: `x=1, x=2, x=3 and 7 more`.
pub(in crate::story) fn row(trace: &Trace, operations: &[OperationId]) -> String {
    listed(&shortened(operations.iter().map(|id| operation_words(trace, *id)).collect()))
}

fn client(trace: &Trace, operation: OperationId) -> &str {
    name_or_unknown(trace, trace.operation_by_id(operation).and_then(|record| trace.node(record.event)))
}

/// Returns the outcome that a client learns in an event.
fn outcome(trace: &Trace, at: EventId) -> Option<&Outcome> {
    match trace.fact(at) {
        Some(Fact::Returned { outcome, .. }) => Some(outcome),
        _ => None,
    }
}

fn describe_reply(trace: &Trace, operation: OperationId, at: EventId) -> String {
    let words = outcome(trace, at).map_or_else(String::new, |outcome| outcome_words(trace, operation, outcome));
    format!("{} is told: {words}", client(trace, operation))
}

/// Describes the reply briefly: `c1 told ok`, or the value that the client was told.
fn describe_reply_briefly(trace: &Trace, operation: OperationId, at: EventId) -> String {
    let client = client(trace, operation);
    match outcome(trace, at) {
        Some(Outcome::Ok(Datum::Absent)) | None => format!("{client} told ok"),
        Some(outcome) => format!("{client} told {}", outcome_words(trace, operation, outcome)),
    }
}

/// Describes one or many timeouts: `c1 gives up on x=7: UNKNOWN`, `clients have given up on 1,770 puts since 5.000: UNKNOWN`.
fn give_up(trace: &Trace, operations: &[OperationId], since: EventId, aloud: bool) -> String {
    let first = operations.first().copied().unwrap_or(OperationId(0));
    let same = operations.iter().all(|id| client(trace, *id) == client(trace, first));
    let (who, verb) = if same { (client(trace, first), "has") } else { ("clients", "have") };
    if operations.len() == 1 {
        return format!("{who} gives up on {}: UNKNOWN", operation_words(trace, first));
    }
    // Equal operations are counted, and so are very many.
    let are_equal = operations.iter().all(|id| operation_words(trace, *id) == operation_words(trace, first));
    let are_counted = operations.len() > 30 || operations.len() > 2 && are_equal;
    let what = match operations {
        _ if are_counted => kinds(trace, operations),
        [first, .., last] if operations.len() > 2 && is_row(operations) => {
            format!("{} to {}", operation_words(trace, *first), operation_words(trace, *last))
        }
        _ => row(trace, operations),
    };
    let (spoken, since, all) = (trace.instant(since), trace.clock(since), grouped(operations.len() as u64));
    match aloud {
        true => format!("{who} {verb} given up on {what} since {spoken}, and {all} outcomes are unknown"),
        false if are_counted => format!("{who} {verb} given up on {what} since {since}: UNKNOWN"),
        false => format!("{who} {verb} given up on {what} since {since}: {all} UNKNOWN"),
    }
}

fn is_row(operations: &[OperationId]) -> bool {
    operations.windows(2).all(|pair| pair[1].0 == pair[0].0 + 1)
}

/// Counts operations by kind: `1,770 puts`, `12 puts and 3 gets`.
fn kinds(trace: &Trace, operations: &[OperationId]) -> String {
    let kinds = operations.iter().filter_map(|id| trace.operation_by_id(*id)).map(|it| op_kind(&it.operation.op));
    let counts = occurrences(kinds).into_iter().map(|(kind, count)| count_of(count, kind));
    listed(&counts.collect::<Vec<_>>())
}

/// Describes the stages at which operations were stuck: a sentence if there is one stage, otherwise a count for each stage.
fn came_to(trace: &Trace, stages: &[(RequestStage, usize)]) -> String {
    if let [(stage, count)] = stages {
        return stuck(trace, *stage, *count > 1);
    }
    let brief = |stage: RequestStage| match stage {
        RequestStage::Down(node) => format!("sent to {}, which is down", trace.cluster().name(node)),
        RequestStage::Lost(_) => "lost on the way".to_owned(),
        RequestStage::UnderWay => "still on the way".to_owned(),
        RequestStage::NobodyLed => "received without a leader".to_owned(),
        RequestStage::Arrived => "received, not logged".to_owned(),
        RequestStage::NotDone => "received, not done".to_owned(),
        RequestStage::Minority { .. } => "logged by a minority".to_owned(),
        RequestStage::Logged => "logged, not committed".to_owned(),
        RequestStage::Done => "done, but no reply in time".to_owned(),
    };
    let parts = stages.iter().map(|(stage, count)| format!("{} {}", grouped(*count as u64), brief(*stage)));
    parts.collect::<Vec<_>>().join("; ")
}

fn stuck(trace: &Trace, stage: RequestStage, many: bool) -> String {
    let choose = |one: &str, several: &str| if many { several.to_owned() } else { one.to_owned() };
    match stage {
        RequestStage::Down(node) => {
            format!("{} sent only to {}, which is down", choose("it was", "each was"), trace.cluster().name(node))
        }
        RequestStage::Lost(reason) => {
            format!("{} lost: {}", choose("its request was", "their requests were"), reason.describe())
        }
        RequestStage::UnderWay => {
            choose("its request was still on its way", "their requests were still on their way")
        }
        RequestStage::NobodyLed => {
            choose("a server received it, but there was no leader", "servers received them, but there was no leader")
        }
        RequestStage::Arrived => {
            choose("a server received it, but none logged it", "servers received them, but none logged them")
        }
        RequestStage::NotDone => choose(
            "the server received it, but had not done it yet",
            "the server received them, but had not done them yet",
        ),
        RequestStage::Minority { holders, of } => {
            let most = if many { "at most " } else { "" };
            format!("logged by {most}{holders} of {of}: without a majority nothing is committed")
        }
        RequestStage::Logged => {
            choose("it was logged, but not committed in time", "they were logged, but not committed in time")
        }
        RequestStage::Done => {
            choose("it was done, but no reply came in time", "they were done, but no replies came in time")
        }
    }
}

fn fates(trace: &Trace, kept: &[OperationId], never: &[OperationId], of: usize) -> String {
    if never.is_empty() && kept.len() > NAMED_FATES {
        let (of, kept) = (count_of(of, "unknown outcome"), grouped(kept.len() as u64));
        return format!("of {of}, {kept} happened after all: silence did not mean failure");
    }
    if kept.len() + never.len() > NAMED_FATES {
        let open = match of - kept.len() - never.len() {
            0 => String::new(),
            open => format!(", {} may still happen", grouped(open as u64)),
        };
        return format!(
            "of {}, {} happened, {} never did{open}; their clients saw the same silence",
            count_of(of, "unknown outcome"),
            grouped(kept.len() as u64),
            grouped(never.len() as u64)
        );
    }
    match never {
        [] => format!("{} happened after all: silence did not mean failure", row(trace, kept)),
        _ => {
            let (kept, never) = (row(trace, kept), row(trace, never));
            format!("{kept} happened, {never} never did; their clients saw the same silence")
        }
    }
}
