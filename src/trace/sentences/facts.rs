//! Facts in sentences. A fact whose short form is plain English already keeps that form.

use super::nodes::{called, nodes_text};
use super::operations::{answer_clause, operation_name, own_words};
use super::restarts;
use super::templates::{Blanks, reworded_note};
use super::values::{items_text, value_text};
use crate::record::{EventKind, Trace};
use crate::words::false_date;
use pessimist_node::Sentence::{self, Does, Notes, Whole};
use pessimist_node::{
    Cluster, Datum, EventId, Fact, FactKind, NodeId, OperationId, Wording, bare, clock_words, describe_fact,
    fine_millis, leader_words, with_ballot_rank, words_of,
};

/// Describes the fact of an event as a sentence about its node.
pub(super) fn sentence(trace: &Trace, id: EventId) -> Sentence {
    let (Some(fact), Some(node)) = (trace.fact(id), trace.node(id)) else { return Whole(String::new()) };
    if let Some(clause) = restarts::restated(trace, id, node, fact) {
        return Does(clause);
    }

    let cluster = trace.cluster();
    let name = |id: &OperationId| operation_name(trace, *id);
    let leaders = leader_words(cluster);
    Does(match fact {
        Fact::BecameLeader { term } => leaders.takeover(*term),
        Fact::BecameFollower { term } => format!("is a follower in {}", leaders.numbered(*term)),
        Fact::Compacted { index, .. } => format!("replaces its log up to entry {index} by a snapshot"),
        Fact::Installed { index, .. } => format!("takes over a snapshot up to entry {index}"),
        Fact::Recovered { index, term } => {
            let log = || format!("finds {} and a log up to entry {index} on its disk", leaders.numbered(*term));
            remembered_deliveries(trace, *index).unwrap_or_else(log)
        }
        Fact::Committed { index, .. } => format!("knows that the log is committed up to entry {index}"),
        Fact::Applied { index, operation: Some(id), .. } => own_words(trace, *id, |words| &words.applies, None)
            .unwrap_or_else(|| format!("applies entry {index} ({})", name(id))),
        Fact::Returned { operation, outcome } => answer_clause(trace, *operation, outcome),
        Fact::TimedOut { operation } => format!("gives up on {}: the outcome is UNKNOWN", name(operation)),
        Fact::Broadcast { value } => format!("broadcasts {}", value_text(cluster, value)),
        Fact::Delivered { from, value } if *from == node => {
            format!("delivers {} to itself", value_text(cluster, value))
        }
        Fact::Delivered { from, value } => {
            format!("delivers {} from {}", value_text(cluster, value), called(cluster, *from))
        }
        // Fencing tokens begin at 1.
        Fact::Acquired { token: 0 } => "holds the lock".to_owned(),
        Fact::Released { token: 0 } => "gives back the lock".to_owned(),
        Fact::Acquired { token } => format!("holds the lock, with token {token}"),
        Fact::Released { token } => format!("gives back the lock with token {token}"),
        Fact::Locked { key, token } => format!("holds the lock {key}, with token {token}"),
        Fact::Unlocked { key, token } => format!("gives back the lock {key} with token {token}"),
        Fact::Decided { value } => format!("DECIDES {}", value_text(cluster, value)),
        Fact::Note(note) => {
            let ranked = trace.node(id).and_then(|node| with_ballot_rank(cluster, node, note));
            let note = ranked.as_deref().unwrap_or(note);
            return reworded_note(cluster, note).map_or_else(|| Notes(note.to_owned()), Does);
        }
        Fact::ClockEstimated { time, error } => {
            format!(
                "estimates that the time is {}, with an error of at most {} ms",
                clock_words(*time),
                fine_millis(error.0)
            )
        }
        Fact::Stamped { stamp, operation: Some(id), .. } => format!("gives {} the timestamp {stamp}", name(id)),
        Fact::ChannelRecorded { from, amount } => {
            format!("records that {amount} was in flight from {}", called(cluster, *from))
        }
        Fact::Replaces { operation, values, .. } if !values.is_empty() => {
            format!("replaces {} by {}", items_text(cluster, values), name(operation))
        }
        Fact::Stored { key, values } => stored(cluster, key, values),
        Fact::Owners { key, nodes } => return Whole(format!("{key} belongs to {}", nodes_text(cluster, nodes))),
        Fact::VoteRefused { candidate, reason, .. } if answers_pre_vote(trace, id) => {
            format!("refuses {} a pre-vote: {}", called(cluster, *candidate), reason.describe())
        }
        Fact::Prepared { about } => format!("votes yes, and is prepared to commit {}", subject_text(trace, about)),
        Fact::Settled { about, value } => match &*bare(value) {
            "commit" => format!("commits {}", subject_text(trace, about)),
            "abort" => format!("aborts {}", subject_text(trace, about)),
            _ => format!("settles {} as {}", subject_text(trace, about), value_text(cluster, value)),
        },
        Fact::Consumed { offset, operation: Some(id), .. } => {
            format!("takes record {offset} from the log: {}", name(id))
        }
        Fact::Effect { operation } => own_words(trace, *operation, |words| &words.effect, None)
            .unwrap_or_else(|| format!("carries out {}", name(operation))),
        Fact::Changed { .. } => return change(trace, id, node, fact),
        Fact::Shown { operation: Some(id), .. } => format!("takes in {}", name(id)),
        Fact::Shown { .. } => "takes in a change".to_owned(),
        Fact::Hidden { operation: Some(id), .. } => format!("has {}, but HIDES its effect", name(id)),
        _ => return describe(trace, node, fact, &|node| called(cluster, node)),
    })
}

/// Returns whether an event answers a node that was asking for pre-votes. That node may be a candidate by now, so the moment of its
/// request counts.
fn answers_pre_vote(trace: &Trace, id: EventId) -> bool {
    let mut causes = std::iter::successors(Some(id), |effect| trace.record(*effect).cause());
    let Some(request) = causes.find(|cause| trace.record(*cause).kind() == EventKind::Send) else { return false };

    let latest = restarts::own_past(trace, request).find_map(|earlier| match trace.fact(earlier)? {
        Fact::AskedForPreVotes { .. } => Some(true),
        Fact::BecameCandidate { .. } => Some(false),
        _ => None,
    });
    latest == Some(true)
}

/// Returns the short form of a fact, with these nouns for other nodes.
fn describe<'a>(trace: &'a Trace, node: NodeId, fact: &Fact, noun: &dyn Fn(NodeId) -> &'a str) -> Sentence {
    let wording = Wording {
        node: &|node| noun(node),
        operation: &|id| operation_name(trace, id),
        outcome: &|id, outcome| answer_clause(trace, id, outcome),
    };
    describe_fact(fact, called(trace.cluster(), node), &wording)
}

/// Describes a change, with the time that it claims if that is not the true time.
fn change(trace: &Trace, id: EventId, node: NodeId, fact: &Fact) -> Sentence {
    let sentence = match fact {
        Fact::Changed { rights: None, operation: Some(id), .. } => {
            Does(format!("records {}", operation_name(trace, *id)))
        }
        // Rights belong to people, and a node is often somebody's device.
        _ => describe(trace, node, fact, &|member| {
            let own = words_of(trace.cluster()).values.get(trace.cluster().name(member)).filter(|_| member != node);
            own.map_or_else(|| called(trace.cluster(), member), String::as_str)
        }),
    };
    match false_date(trace, id) {
        Some(claimed) => sentence.map(&|text| format!("{text}, but dates it {}", clock_words(claimed))),
        None => sentence,
    }
}

fn stored(cluster: &Cluster, key: &str, values: &[Datum]) -> String {
    let all = match values {
        [only] => only.clone(),
        several => Datum::List(several.into()),
    };
    let blanks = Blanks { key: Some(key), value: Some(&all), result: None };
    let own = words_of(cluster).keys.get(key).and_then(|template| blanks.fill(cluster, template));
    own.unwrap_or_else(|| {
        let beside = if values.len() > 1 { " side by side" } else { "" };
        format!("now stores {}{beside} under the key {key}", value_text(cluster, &all))
    })
}

/// Names the subject of a decision. Protocols call the transaction with the number 7 `T7`.
pub(super) fn subject_text(trace: &Trace, about: &Datum) -> String {
    let text = bare(about);
    let id = text.strip_prefix('T').and_then(|number| number.parse().ok()).map(OperationId);
    match id.and_then(|id| trace.operation_by_id(id)).filter(|record| record.operation.op.transaction().is_some()) {
        Some(record) => operation_name(trace, record.operation.id),
        None => words_of(trace.cluster()).values.get(&text).cloned().unwrap_or(text),
    }
}

/// Tells what a fact `Recovered` with this index means, if the run is of a broadcast without a log.
pub fn remembered_deliveries(trace: &Trace, count: u64) -> Option<String> {
    let has = |kind: FactKind| trace.facts().any(|(.., fact)| fact.kind() == kind);
    let is_broadcast = !has(FactKind::Appended) && !has(FactKind::Applied) && has(FactKind::Delivered);

    is_broadcast.then(|| match count {
        0 => "begins anew, and remembers no delivery".to_owned(),
        _ => format!("remembers {count} of its deliveries"),
    })
}
