//! Short phrases that describe a message in a diagram.

use super::messages::{Action, AppendEntries, AppendResult, Command, Index, Msg, Term};
use crate::words;
use pessimist_node::{Cluster, InWords};

/// Describes the point of a message, and its term.
pub(super) fn phrases(msg: &Msg, cluster: &Cluster) -> Vec<String> {
    match msg {
        Msg::RequestVote(request) => candidacy(term(request.term), request.last_log_index, request.last_log_term),
        Msg::Vote(vote) => vec![words::vote(vote.granted), term(vote.term)],
        Msg::PreVote(request) => {
            candidacy(format!("for {}", term(request.next_term)), request.last_log_index, request.last_log_term)
        }
        Msg::PreVoteReply(reply) => vec![words::vote(reply.granted), format!("for {}", term(reply.next_term))],

        Msg::AppendEntries(request) => vec![entries(request, cluster), term(request.term)],
        Msg::AppendReply(reply) => vec![result(&reply.result), term(reply.term)],
        Msg::InstallSnapshot(request) => {
            vec![format!("up to entry {}", request.snapshot.last_index), term(request.term)]
        }
        Msg::InstallReply(reply) => {
            vec![result(&reply.last_index.map_or(AppendResult::StaleTerm, AppendResult::Match)), term(reply.term)]
        }

        Msg::TimeoutNow(request) => vec![format!("let {} lead", cluster.name(request.heir)), term(request.term)],

        Msg::Request(request) => vec![command(&request.command, cluster)],
        Msg::Response(response) => vec![words::outcome(&response.outcome)],
        Msg::NotLeader(refusal) => match refusal.leader {
            Some(leader) => vec![format!("try {}", cluster.name(leader))],
            None => vec!["knows no leader".to_owned()],
        },
    }
}

fn term(term: Term) -> String {
    format!("term {term}")
}

/// Describes the term that a candidate wants to lead, and the end of its log, by which a voter judges it (§5.4.1).
fn candidacy(wanted: String, last_index: Index, last_term: Term) -> Vec<String> {
    match last_index {
        0 => vec![wanted, "empty log".to_owned()],
        _ => vec![wanted, format!("last entry {last_index}"), format!("of {}", term(last_term))],
    }
}

fn entries(request: &AppendEntries, cluster: &Cluster) -> String {
    match request.entries.last() {
        Some(last) => words::entries(request.prev_log_index, request.entries.len(), command(&last.command, cluster)),
        None => "heartbeat".to_owned(),
    }
}

fn command(command: &Command, cluster: &Cluster) -> String {
    match command.action() {
        Action::NoOp(_) => "no-op".to_owned(),
        Action::Call(call) | Action::Transfer(call) => call.op.to_string(),
        Action::Configuration(configuration, _) => format!("members {}", configuration.in_words(cluster)),
    }
}

fn result(result: &AppendResult) -> String {
    match result {
        AppendResult::Match(index) => format!("ok up to {index}"),
        AppendResult::Conflict(conflict) if conflict.term.is_none() => {
            format!("lacks entry {}", conflict.prev_log_index)
        }
        AppendResult::Conflict(conflict) => format!("entry {} differs", conflict.prev_log_index),
        AppendResult::StaleTerm => "your term is over".to_owned(),
    }
}
