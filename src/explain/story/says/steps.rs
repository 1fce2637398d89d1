//! One sentence for an event and everything that its handler did.

use super::effects;
use crate::words::listed;
use pessimist_node::{EventId, Fact, Outcome, Sentence};
use pessimist_trace::{EventKind, Trace, as_sentence, event_sentence, event_text, message_text, node_text};

const SENDS: &str = "sends";

/// Describes an event with its effects: `b receives Ping from a, delivers "go" from a and sends Pong to a`.
pub(super) fn words(trace: &Trace, id: EventId) -> String {
    with_effects(trace, id, describe_effects(trace, id))
}

/// Describes an event with its facts, for a row whose arrows show the messages. Returns `None` if there is nothing more to say. The row
/// has other words for the facts that are `told`.
pub(in crate::story) fn words_beside_arrows(
    trace: &Trace,
    id: EventId,
    told: &dyn Fn(&Fact) -> bool,
) -> Option<String> {
    let is_new =
        |effect: &EventId| trace.fact(*effect).is_some_and(|fact| !told(fact)) && !is_implied(trace, id, *effect);
    let does: Vec<Sentence> = effects(trace, id).filter(is_new).map(|fact| event_sentence(trace, fact)).collect();

    let is_routine = match trace.record(id).kind() {
        EventKind::Deliver | EventKind::SyncDone | EventKind::Send => true,
        EventKind::Boot => trace.incarnation(id) == Some(0),
        EventKind::TimerFired => does.is_empty(),
        EventKind::Operation => {
            effects(trace, id).filter_map(|effect| trace.fact(effect)).any(told) && does.is_empty()
        }
        _ => false,
    };
    match is_routine {
        true => (!does.is_empty()).then(|| about(trace, node_text(trace, trace.node(id)), does)),
        false => Some(with_effects(trace, id, does)),
    }
}

fn with_effects(trace: &Trace, id: EventId, does: Vec<Sentence>) -> String {
    let who = node_text(trace, trace.node(id));
    let first = effects(trace, id).find_map(|effect| trace.fact(effect));
    // In these cases the node's own fact describes the event as well.
    let says_all = match trace.record(id).kind() {
        EventKind::TimerFired => matches!(first, Some(Fact::TimedOut { .. } | Fact::Note(_))),
        EventKind::Operation => matches!(first, Some(Fact::Broadcast { .. })),
        _ => false,
    };
    match event_sentence(trace, id) {
        _ if does.is_empty() => event_text(trace, id),
        _ if says_all => about(trace, who, does),
        Sentence::Does(own) => about(trace, who, std::iter::once(Sentence::Does(own)).chain(does).collect()),
        _ => format!("{}. {}", event_text(trace, id), as_sentence(trace.cluster(), &about(trace, who, does))),
    }
}

/// Joins sentences about one node into one. If one of them has parts of its own, they stay apart.
fn about(trace: &Trace, who: &str, sentences: Vec<Sentence>) -> String {
    let is_simple = |sentence: &Sentence| matches!(sentence, Sentence::Does(text) if !text.contains([':', ';']));
    if !sentences.iter().all(is_simple) {
        let texts = sentences.into_iter().map(|sentence| as_sentence(trace.cluster(), &sentence.about(who)));
        return texts.collect::<Vec<_>>().join(" ");
    }
    match sentences.into_iter().map(Sentence::without_name).collect::<Vec<_>>().as_slice() {
        [first @ .., last] if !first.is_empty() => format!("{who} {}, and {last}", first.join(", ")),
        only => format!("{who} {}", only.concat()),
    }
}

/// Describes the facts of a handler, and then its messages: `votes for n1 in term 2`, `sends Vote to n1 and n2`.
/// A message is left out if the sentence before it has all its words already.
fn describe_effects(trace: &Trace, handler: EventId) -> Vec<Sentence> {
    let mut sentences = Vec::new();
    let mut sends: Vec<(&str, Vec<&str>)> = Vec::new();
    for id in effects(trace, handler) {
        match trace.record(id).kind() {
            EventKind::Fact if !is_implied(trace, handler, id) => sentences.push(event_sentence(trace, id)),
            EventKind::Send => {
                let (message, to) = (message_text(trace, id), node_text(trace, trace.peer(id)));
                if matches!(sentences.last(), Some(Sentence::Does(told)) if has_words(told, &[SENDS, message, to])) {
                    continue;
                }
                match sends.last_mut().filter(|last| last.0 == message) {
                    Some(last) => last.1.push(to),
                    None => sends.push((message, vec![to])),
                }
            }
            _ => {}
        }
    }
    sentences.extend(
        sends.into_iter().map(|(message, to)| Sentence::Does(format!("{SENDS} {message} to {}", listed(&to)))),
    );
    sentences
}

fn has_words(text: &str, wanted: &[&str]) -> bool {
    let words = || text.split(|letter: char| !letter.is_alphanumeric());
    wanted.iter().all(|wanted| words().any(|word| word.eq_ignore_ascii_case(wanted)))
}

/// Returns whether the rest of a handler's sentence says this fact already.
fn is_implied(trace: &Trace, handler: EventId, id: EventId) -> bool {
    let has = |wanted: fn(&Fact) -> bool| effects(trace, handler).filter_map(|it| trace.fact(it)).any(wanted);
    match trace.fact(id) {
        Some(Fact::Asked { .. }) => true,
        Some(Fact::Shown { .. }) => has(|fact| matches!(fact, Fact::Changed { .. })),
        Some(Fact::Returned { outcome: Outcome::Ok(_), .. }) => has(|fact| matches!(fact, Fact::Broadcast { .. })),
        _ => false,
    }
}
