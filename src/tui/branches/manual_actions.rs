//! Changes that the user makes to a run by hand, at the cursor's event: faults, and operations while acting as a node.

use super::{Edit, Entry};
use pessimist_explain::{History, name_or_unknown};
use pessimist_explore::counterfactual::MessageWord;
use pessimist_explore::experiments::message_changes;
use pessimist_kernel::CLIENTS;
use pessimist_node::{
    Datum, DiskMode, EventId, Fault, Key, Move, NodeId, Op, Retry, SharedSort, SimSpan, quoted, value_in,
};
use pessimist_scenario::{Picture, Session, operation_written};
use pessimist_trace::{EventKind, OperationRecord, Trace, describe};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ManualAction {
    Crash,
    Restart,
    Pause,
    Resume,
    /// Cuts the link between the selected node and the node at the cursor.
    Cut,
    Heal,
    Isolate,
    Drop,
    Delay,
    /// Delivers a message in flight now.
    Deliver,
    Duplicate,
    ClockBack,
    ClockForward,
    ClockFast,
    DiskFull,
    DiskSlow,
    DiskLoses,
    /// Expires the most common timer on every node that has set it. With election timers, the votes split.
    Align,
    /// Expires the selected node's timer now.
    Expire,
}

/// The event at which the user changes the run, and the nodes that a change can affect.
pub struct Target<'a> {
    pub session: &'a mut dyn Session,
    pub cursor: EventId,
    pub focus: NodeId,
    /// The node of the cursor's event.
    pub here: NodeId,
}

impl Target<'_> {
    fn trace(&self) -> &Trace {
        self.session.trace()
    }
}

/// The state of the run at the cursor, which decides the changes that are possible there.
pub struct Situation<'a> {
    pub trace: &'a Trace,
    pub history: &'a History,
    pub picture: &'a Picture,
    pub cursor: EventId,
    pub focus: NodeId,
    pub here: NodeId,
}

impl Situation<'_> {
    pub fn allows(&self, action: ManualAction) -> bool {
        use ManualAction as A;
        let Situation { trace, cursor, focus, picture, .. } = *self;
        let node = &picture.nodes[focus.index()];
        let is_up = node.badge.is_some();
        let cut = self.history.cut_at(cursor);
        let is_linked =
            |other: NodeId| other != focus && cut.is_none_or(|cut| !cut.contains(&(focus.index(), other.index())));
        let kind = trace.record(cursor).kind();
        let has_timer =
            |node: &&pessimist_scenario::NodePicture| node.timers.iter().any(|(name, _)| !name.is_empty());
        match action {
            A::Crash | A::ClockBack | A::ClockForward | A::ClockFast => is_up,
            A::Restart => !is_up,
            A::Pause => is_up && !node.paused,
            A::Resume => is_up && node.paused,
            A::Isolate => trace.cluster().ids().any(is_linked),
            A::Cut => other_end(trace, cursor, self.here, focus).is_some_and(is_linked),
            A::Heal => cut.is_some(),
            A::Drop | A::Delay | A::Duplicate => matches!(kind, EventKind::Send | EventKind::Deliver),
            A::Deliver => kind == EventKind::Send,
            A::Expire => has_timer(&node),
            A::Align => picture.nodes.iter().filter(has_timer).count() > 1,
            A::DiskFull | A::DiskSlow => is_up && self.disk() == DiskMode::Loses && self.uses_disk(),
            A::DiskLoses => self.disk() != DiskMode::Loses,
        }
    }

    /// Returns the mode that the last fault has given to the selected node's disk.
    fn disk(&self) -> DiskMode {
        let so_far = self.trace.faults().iter().rev().filter(|record| record.event <= self.cursor);
        let mut modes = so_far.filter_map(|record| match record.fault {
            Fault::Disk(node, mode) if node == self.focus => Some(mode),
            _ => None,
        });
        modes.next().unwrap_or(DiskMode::Loses)
    }

    fn uses_disk(&self) -> bool {
        let mut events = self.trace.events_of(self.focus).take(LOOKED_AT);
        events.any(|id| self.trace.record(id).kind() == EventKind::SyncDone)
    }
}

/// Returns the node whose link to the selected one is cut: the other end of the cursor's message, or the cursor's node.
fn other_end(trace: &Trace, cursor: EventId, here: NodeId, selected: NodeId) -> Option<NodeId> {
    [trace.peer(cursor), Some(here)].into_iter().flatten().find(|other| *other != selected)
}

/// The delay of a message, the change of a clock's time and rate, and the sync time of a slow disk: our choices.
const LATER: SimSpan = SimSpan::millis(100);
const STEP: &str = "5s";
const RATE: i64 = 300_000;
const SLOW: &str = "30ms";

/// Returns the scenario entries for a change at the cursor; the error explains why the change is not possible there.
pub fn edit(target: &mut Target<'_>, action: ManualAction) -> Result<Edit, String> {
    let (node, after) = (target.focus, target.cursor);
    let name = target.trace().cluster().name(node).to_owned();
    let of_node = |fault: &str, words: &str| Ok((format!("{fault}({name:?})"), format!("{name} {words}")));
    let clock =
        |change: String, words: String| Ok((format!("Clock({name:?}, {change})"), format!("{name}'s clock {words}")));
    let disk = |mode: String, words: &str| Ok((format!("Disk({name:?}, {mode})"), format!("{name}'s disk {words}")));
    let (does, words) = match action {
        ManualAction::Crash => of_node("Crash", "crashes"),
        ManualAction::Restart => of_node("Restart", "restarts"),
        ManualAction::Pause => of_node("Pause", "pauses"),
        ManualAction::Resume => of_node("Resume", "resumes"),
        ManualAction::Isolate => of_node("Isolate", "is isolated from all others"),
        ManualAction::Cut => cut(target, node),
        ManualAction::Heal => Ok(("Heal(All)".to_owned(), "every link is healed".to_owned())),
        ManualAction::ClockBack => clock(format!("Step(\"-{STEP}\")"), format!("is set back {STEP}")),
        ManualAction::ClockForward => clock(format!("Step({STEP:?})"), format!("is set forward {STEP}")),
        ManualAction::ClockFast => clock(format!("Rate({RATE})"), "runs 30 % faster".to_owned()),
        ManualAction::DiskFull => disk("Full".to_owned(), "is full"),
        ManualAction::DiskSlow => disk(format!("Slow({SLOW:?})"), &format!("takes {SLOW} for a sync")),
        ManualAction::DiskLoses => disk("Loses".to_owned(), "works normally"),
        ManualAction::Drop | ManualAction::Duplicate | ManualAction::Delay | ManualAction::Deliver => {
            return Err("no message is in flight here: go to an event that sends one".to_owned());
        }
        ManualAction::Align => return align(target),
        ManualAction::Expire => return expire(target, node),
    }?;
    Ok(Edit { after, words, entries: vec![fault_entry(target.trace(), after, &does)] })
}

/// Returns the entry for a fault right after an event.
pub fn fault_entry(trace: &Trace, after: EventId, does: &str) -> Entry {
    let expect = describe(trace, after);
    Entry::fault(format!("(after: (event: {}, expect: {expect:?}), do: {does})", after.0))
}

pub const NO_EFFECT: &str = "that has no effect here: the run stays the same";

/// Explains why a change had no effect on a node.
pub fn refusal(action: ManualAction, node: &str) -> String {
    match action {
        ManualAction::Crash => format!("{node} is already down; br restarts it"),
        ManualAction::Restart => format!("{node} is up: there is nothing to restart; bc crashes it"),
        _ => NO_EFFECT.to_owned(),
    }
}

/// Cuts the link between the selected node and the node of the cursor's event.
fn cut(target: &Target<'_>, node: NodeId) -> Result<(String, String), String> {
    let trace = target.trace();
    let other = other_end(trace, target.cursor, target.here, node);
    let other = other.ok_or("select another node with Tab: its link to the node of this event is cut")?;
    let [one, other] = [node, other].map(|node| trace.cluster().name(node));
    Ok((format!("Cut(Between({one:?}, {other:?}))"), format!("the link between {one} and {other} is cut")))
}

/// Returns the fault of a message for an action, and its outcome in words; `None` if the action is not about a message.
pub fn message_fault(action: ManualAction, under_way: SimSpan) -> Option<(MessageWord, String)> {
    Some(match action {
        ManualAction::Drop => (MessageWord::Drop, "is lost".to_owned()),
        ManualAction::Duplicate => (MessageWord::Duplicate, "arrives twice".to_owned()),
        ManualAction::Delay => (MessageWord::Delay(LATER), format!("arrives {LATER} later")),
        ManualAction::Deliver => {
            (MessageWord::Arrive(SimSpan(under_way.0 + 1)), "arrives as soon as its link allows".to_owned())
        }
        _ => return None,
    })
}

/// Changes a message. The branch starts right after the message is sent.
pub fn message_edit(trace: &Trace, send: EventId, word: MessageWord, outcome: &str) -> Result<Edit, String> {
    let [from, to] = [trace.node(send), trace.peer(send)].map(|node| name_or_unknown(trace, node));
    let words = format!("{} from {from} to {to} {outcome}", trace.name(send));
    Ok(Edit { after: send, words, entries: message_changes(trace, word, send)?.map(Entry::fault).to_vec() })
}

/// Expires a timer on all nodes that have set it: the election timer if there is one, otherwise the most common timer.
fn align(target: &mut Target<'_>) -> Result<Edit, String> {
    let timers = timers(target);
    let mut names: Vec<(usize, &String)> =
        timers.iter().map(|(_, name)| (timers.iter().filter(|(_, other)| other == name).count(), name)).collect();
    names.shared_sort_by_key(|(count, name)| (std::cmp::Reverse(*name == "Election"), std::cmp::Reverse(*count)));
    let name = match names.first() {
        Some((2.., name)) => (*name).clone(),
        _ => return Err("no two nodes have set a timer with the same name here".to_owned()),
    };
    let cluster = target.trace().cluster();
    let nodes = timers.iter().filter(|(_, other)| *other == name).map(|(node, _)| cluster.name(*node).to_owned());
    let nodes: Vec<String> = nodes.collect();
    let after = target.cursor;
    let entries =
        nodes.iter().map(|node| fault_entry(target.trace(), after, &format!("Expire({node:?}, {name:?})"))).collect();
    Ok(Edit { after, words: format!("the {name} timers of {} expire at once", nodes.join(" ")), entries })
}

fn expire(target: &mut Target<'_>, node: NodeId) -> Result<Edit, String> {
    let own = timers(target).into_iter().find(|(other, _)| *other == node);
    let name = target.trace().cluster().name(node).to_owned();
    let (_, timer) = own.ok_or_else(|| format!("{name} has not set a timer with a name"))?;
    let after = target.cursor;
    let does = format!("Expire({name:?}, {timer:?})");
    Ok(Edit {
        after,
        words: format!("{name}'s {timer} timer expires at once"),
        entries: vec![fault_entry(target.trace(), after, &does)],
    })
}

/// Returns the kinds of all timers that are set, with their nodes.
fn timers(target: &mut Target<'_>) -> Vec<(NodeId, String)> {
    let cursor = target.cursor;
    let picture = target.session.picture(cursor);
    let ids: Vec<NodeId> = target.trace().cluster().ids().collect();
    let kind = |said: &str| said.split([' ', '(', '{']).next().unwrap_or_default().to_owned();
    let of_node = |(node, state): (NodeId, &pessimist_scenario::NodePicture)| {
        state.timers.iter().map(move |(said, _)| (node, kind(said))).collect::<Vec<_>>()
    };
    let timers = ids.into_iter().zip(&picture.nodes).flat_map(of_node);
    timers.filter(|(_, name)| !name.is_empty()).collect()
}

/// Maximum number of operations to repeat from the run. Our choice: each has a digit as its key.
const REPEATED: usize = 9;

/// Maximum number of the run's operations, or of a node's events, to look at. Our choice.
const LOOKED_AT: usize = 1000;

/// The value to write if the user types none, and the run writes texts.
const BY_HAND: &str = "by hand";

/// The start of the label of an operation that the user requests.
const LABEL: &str = "by-hand-";

/// Returns the operations that a node takes after an event: those that it offers, or else those that its group's clients request.
pub fn offered(session: &mut dyn Session, at: EventId, node: NodeId) -> Vec<Move> {
    let own = session.simulation(at).map_or(Vec::new(), |it| it.moves(at, node));
    if own.is_empty() { of_run(session.trace(), node) } else { own }
}

/// Returns each kind of operation that nodes of the same group request in the run. For each key that they write, a read is added.
fn of_run(trace: &Trace, node: NodeId) -> Vec<Move> {
    let group = trace.cluster().group_of(node);
    let is_own = |record: &&OperationRecord| trace.node(record.event).is_some_and(|by| group.members.contains(&by));
    let mut moves: Vec<Move> = Vec::new();
    for record in trace.operations().iter().take(LOOKED_AT).filter(is_own) {
        let op = &record.operation.op;
        let read = op.key().filter(|_| matches!(op, Op::Put(..) | Op::Append(..) | Op::Delete(_))).map(read);
        for offer in [Some(repeated(trace, op)), read].into_iter().flatten() {
            if moves.len() < REPEATED && moves.iter().all(|known| known.words() != offer.words()) {
                moves.push(offer);
            }
        }
    }
    if moves.is_empty() && group.name == CLIENTS {
        moves = vec![repeated(trace, &Op::Put("x".into(), Datum::Absent)), read(&"x".into())];
    }
    moves
}

fn read(key: &Key) -> Move {
    Move::new(format!("read {key}"), Op::Get(key.clone()))
}

/// Returns an operation of the run as a move. The user chooses the value to write.
fn repeated(trace: &Trace, op: &Op) -> Move {
    match op {
        Op::Get(key) => read(key),
        Op::Put(key, value) => {
            Move::with_value(format!("write {key}"), Op::Put(key.clone(), new_value(trace, value)))
        }
        Op::Append(key, value) => {
            Move::with_value(format!("add to {key}"), Op::Append(key.clone(), new_value(trace, value)))
        }
        Op::Broadcast(value) => Move::with_value("tell everybody", Op::Broadcast(new_value(trace, value))),
        _ => Move::new(op.to_string(), op.clone()),
    }
}

/// Returns a value like this one that no operation of the run has, because checks identify a write by its value.
fn new_value(trace: &Trace, like: &Datum) -> Datum {
    let used = trace.operations().iter().filter_map(|record| value_in(&record.operation.op));
    match like {
        Datum::Int(_) => {
            let numbers = used.filter_map(|value| if let Datum::Int(number) = value { Some(*number) } else { None });
            Datum::Int(numbers.max().unwrap_or(0).saturating_add(1))
        }
        _ => {
            let by_hand = |value: &&Datum| matches!(value, Datum::Text(text) if text.starts_with(BY_HAND));
            match used.filter(by_hand).count() {
                0 => Datum::Text(BY_HAND.into()),
                earlier => Datum::Text(format!("{BY_HAND} {}", earlier + 1).into()),
            }
        }
    }
}

/// Returns the scenario's entry for an operation that a node gets right after an event. With `patience`, it gives up after a second.
pub fn move_edit(
    trace: &Trace,
    after: EventId,
    node: NodeId,
    offer: &Move,
    typed: &str,
    patience: Option<Retry>,
) -> Edit {
    let (op, name) = (offer.op(typed), trace.cluster().name(node));
    let value = offer.chosen(typed).map_or(String::new(), |value| format!(" {value}"));
    let (expect, op) = (quoted(&describe(trace, after)), operation_written(&op));
    // A story has lines for an operation with a label, and may only count the others.
    let label = next_label(trace);
    let limits = patience.map_or(String::new(), |retry| format!(", retry: {retry:?}, timeout: \"1s\""));
    let text =
        format!("(after: (event: {}, expect: {expect}), by: {name:?}, op: {op}, label: {label:?}{limits})", after.0);
    Edit {
        after,
        words: format!("{name}: {}{value}", offer.words()),
        entries: vec![Entry { list: "workload", text }],
    }
}

/// Returns the label for the next operation that the user requests.
pub fn next_label(trace: &Trace) -> String {
    let numbers =
        trace.operations().iter().filter_map(|it| it.label.as_deref()?.strip_prefix(LABEL)?.parse::<u64>().ok());
    format!("{LABEL}{}", numbers.max().unwrap_or(0).saturating_add(1))
}
