//! Finds the lines of a program in Python that would send the message which a stuck run misses. The message is a lost one that is not
//! sent again, or else the answer to the call that waits.

use super::Lab;
use super::opening::{causal_chain, is_at_client};
use pessimist_explain::{Stall, by_frequency};
use pessimist_node::{EventId, Fact, LossReason, NodeId, SourceLine};
use pessimist_program::Language;
use pessimist_scenario::{Session, Waiting};
use pessimist_trace::{EventKind, OperationRecord, Trace};
use std::path::Path;

/// A line, and the node at which it should run, if the run shows one.
type SilentLine = (SourceLine, Option<NodeId>);

impl Lab {
    /// Returns the lines for a run that is stuck at the event `last`, the most likely one first.
    pub(super) fn silent_lines(&self, session: &mut dyn Session, waiting: Waiting, last: EventId) -> Vec<SilentLine> {
        let is_python = |file: &&str| Language::from_file(Path::new(file)) == Some(Language::Python);
        let Some(main_file) = self.program.as_deref().filter(is_python) else { return Vec::new() };

        let trace = session.trace();
        let stall = Stall::new(trace, last);
        let (call, events) = match waiting {
            Waiting::Call(id) => {
                let Some(call) = trace.operation_by_id(id) else { return Vec::new() };
                (Some(call.clone()), stall.threads(call))
            }
            Waiting::Since(first) => (None, (first.0..=last.0).map(EventId).collect()),
        };
        let unrepeated = stall.final_losses(&events).into_iter().filter(|lost| !is_for_dead_node(trace, *lost, last));
        let send = unrepeated.filter_map(|lost| trace.record(lost).cause()).next_back();

        let mut lines = Vec::new();
        if let Some(send) = send {
            lines.extend(own_line(session, send, main_file).map(|line| (line, session.trace().node(send))));
        }
        if let Some(call) = call {
            let worker = busiest_server(session, &events, last);
            let answers = match earlier_answer(session, &call, main_file) {
                Some((line, answer)) => {
                    vec![(line, worker.filter(|it| is_in_group_of(session.trace(), *it, answer)))]
                }
                None => unused_answers(session, &events, main_file).into_iter().map(|line| (line, worker)).collect(),
            };
            lines.extend(answers);
        }
        lines.dedup_by(|one, other| one.0 == other.0);
        lines
    }
}

/// Returns whether a message was lost at a node that is down, and stays down. No copy of it would arrive.
fn is_for_dead_node(trace: &Trace, lost: EventId, last: EventId) -> bool {
    let receiver = trace.record(lost).cause().and_then(|send| trace.peer(send));
    let Some(receiver) = receiver.filter(|_| trace.loss(lost) == Some(LossReason::Down)) else { return false };
    !trace.events_of(receiver).any(|event| (lost..=last).contains(&event) && trace.incarnation(event).is_some())
}

/// Returns the line that has made a message or a fact: one in the main file, or else in any other file of a server.
fn own_line(session: &mut dyn Session, event: EventId, main_file: &str) -> Option<SourceLine> {
    let located = session.simulation(event)?.locate(event)?;
    let lines = located.made_at();
    let other = lines.first().filter(|_| !is_at_client(session.trace(), event));
    lines.iter().find(|line| line.file == main_file).or(other).cloned()
}

/// Returns the running server that has sent most of the messages among these events.
fn busiest_server(session: &mut dyn Session, events: &[EventId], last: EventId) -> Option<NodeId> {
    let trace = session.trace();
    let is_send = |event: &&EventId| trace.record(**event).kind() == EventKind::Send && !is_at_client(trace, **event);
    let senders = by_frequency(events.iter().filter(is_send).filter_map(|send| trace.node(*send)));
    senders.into_iter().map(|(node, _)| node).find(|node| session.state(last, *node).is_some())
}

fn is_in_group_of(trace: &Trace, node: NodeId, event: EventId) -> bool {
    trace.node(event).is_some_and(|other| trace.cluster().group_of(other).members.contains(&node))
}

/// Returns the line that has answered another call, and the event that it has made. It prefers a read for a read, and a write for a write.
fn earlier_answer(
    session: &mut dyn Session,
    call: &OperationRecord,
    main_file: &str,
) -> Option<(SourceLine, EventId)> {
    let trace = session.trace();
    let answers = trace.facts().filter_map(|(event, _, fact)| match fact {
        Fact::Returned { operation, .. } => Some((event, trace.operation_by_id(*operation)?)),
        _ => None,
    });
    let (answer, _) = answers.min_by_key(|(_, other)| other.operation.op.is_read() != call.operation.op.is_read())?;

    // If the client is given, the student's line is the one that has sent it the answer.
    let reply = causal_chain(trace, answer).find(|cause| trace.record(*cause).kind() == EventKind::Send);
    let mut events = [Some(answer), reply].into_iter().flatten();
    events.find_map(|event| Some((own_line(session, event, main_file)?, event)))
}

/// Returns the lines of the main file that could answer a call, in a run without any answer. These send a kind of message that the run
/// never has and that the file does not handle itself, or else they end a call.
fn unused_answers(session: &mut dyn Session, events: &[EventId], main_file: &str) -> Vec<SourceLine> {
    let Some(source) = source_of(session, events, main_file) else { return Vec::new() };
    let is_unused =
        |kind: &str| !session.trace().names().contains(&kind) && !source.contains(&format!("def on_{kind}("));

    let sends = lines_where(&source, main_file, |code| sent_kind(code).is_some_and(is_unused));
    if sends.is_empty() { lines_where(&source, main_file, |code| code.contains("self.done(")) } else { sends }
}

/// Returns the text of a file. A program sends it with each step that runs it, so the boots and the first of these events are tried.
fn source_of(session: &mut dyn Session, events: &[EventId], file: &str) -> Option<String> {
    let nodes = session.trace().cluster().len();
    let boots = session.trace().ids().filter(|event| session.trace().incarnation(*event).is_some());
    let steps: Vec<EventId> = boots.take(nodes).chain(events.iter().copied().take(nodes)).collect();

    steps.into_iter().find_map(|step| {
        let (_, text) =
            session.simulation(step)?.locate(step)?.places.files.into_iter().find(|(path, _)| path == file)?;
        text.ok()
    })
}

fn lines_where(source: &str, file: &str, is_wanted: impl Fn(&str) -> bool) -> Vec<SourceLine> {
    let without_comments = source.lines().map(|line| line.split('#').next().unwrap_or(line));
    let wanted = without_comments.zip(1..).filter(|(code, _)| is_wanted(code));
    wanted.map(|(_, line)| SourceLine { file: file.to_owned(), line }).collect()
}

/// Returns `Reply` for the code `self.send(client, "Reply", result=result)`. `None` if the kind is no literal.
fn sent_kind(code: &str) -> Option<&str> {
    let (_, arguments) = code.split_once("self.send(")?;
    let (_, rest) = arguments.split_once(',')?;
    let (kind, _) = rest.trim_start().strip_prefix(['"', '\''])?.split_once(['"', '\''])?;
    Some(kind)
}
