//! Lets the user request an operation as a node, which creates a branch.

use super::branches::{Outcome, branch, futures, preview};
use super::movement::go;
use super::prompt::TYPED_AT_MOST;
use super::{show, with_notice};
use crate::branches::{Edit, Entry, manual_actions};
use crate::input::Action;
use crate::model::Model;
use crate::model::mode::{Acting, Mode};
use crate::pane::Pane;
use pessimist_kernel::CLIENTS;
use pessimist_node::{EventId, NodeId, Retry};
use pessimist_report::{end_of_handler, is_client};
use pessimist_scenario::Change;
use pessimist_trace::{EventKind, Trace};

/// Opens the list of operations of the selected node, or of the next node that takes any.
pub fn open_moves(model: &mut Model) -> Outcome {
    futures(model)?;
    let acting = acting(model, model.focus().index(), 1);
    model.mode = Mode::Acting(acting.ok_or("the nodes of this scenario take no operations: they act on their own")?);
    Ok(String::new())
}

/// Returns the list of the first node that takes operations, from this index on in steps of `by`.
fn acting(model: &mut Model, first: usize, by: usize) -> Option<Acting> {
    let cluster = model.trace().cluster().clone();
    (0..cluster.len()).find_map(|turn| {
        let node = cluster.id((first + turn * by) % cluster.len());
        let moves = manual_actions::offered(model.show.session.as_mut(), model.cursor, node);
        let asks_once = is_client(model.trace(), node).then(|| should_ask_once(model, node));
        (!moves.is_empty()).then_some(Acting { node, moves, chosen: 0, typed: None, asks_once, server: None })
    })
}

/// Returns whether links are cut, and the client still reaches the node that has last answered it. If it asked again, it would find another
/// server, and hide what the cut does to its request.
fn should_ask_once(model: &Model, client: NodeId) -> bool {
    let trace = model.trace();
    let heard =
        trace.events_of(client).rfind(|id| *id <= model.cursor && trace.record(*id).kind() == EventKind::Deliver);
    let server = heard.and_then(|id| trace.peer(id));
    model
        .history
        .cut_at(model.cursor)
        .zip(server)
        .is_some_and(|(cut, server)| !cut.contains(&(client.index(), server.index())))
}

pub fn in_moves(model: &mut Model, action: Action, mut acting: Acting) {
    if acting.typed.is_some() {
        return type_value(model, action, acting);
    }
    let (last, nodes) = (acting.moves.len() - 1, model.trace().cluster().len());
    match action {
        Action::Next => acting.chosen = (acting.chosen + 1).min(last),
        Action::Previous => acting.chosen = acting.chosen.saturating_sub(1),
        Action::Choose(number) if (1..=last + 1).contains(&number) => {
            acting.chosen = number - 1;
            return choose(model, acting);
        }
        Action::Retries => acting.asks_once = acting.asks_once.map(|once| !once),
        Action::NextServer => next_server(model, &mut acting),
        Action::Enter => return choose(model, acting),
        Action::NextNode | Action::PreviousNode => {
            let by = if action == Action::NextNode { 1 } else { nodes - 1 };
            if let Some(other) = self::acting(model, acting.node.index() + by, by) {
                acting = other;
            }
        }
        Action::Close => return model.mode = Mode::Run,
        _ => {}
    }
    model.mode = Mode::Acting(acting);
}

/// Chooses the next server, without retries. After the last one, the client chooses again.
fn next_server(model: &mut Model, acting: &mut Acting) {
    let trace = model.trace();
    let group = trace.cluster().groups().iter().find(|group| group.name != CLIENTS && group.members.len() > 1);
    let Some(servers) = group.filter(|_| is_client(trace, acting.node)) else {
        return model.notice = Some("only a client with several servers can choose one".to_owned());
    };

    let current = servers.members.iter().position(|server| Some(*server) == acting.server);
    acting.server = servers.members.get(current.map_or(0, |index| index + 1)).copied();
    acting.asks_once = Some(acting.server.is_some() || should_ask_once(model, acting.node));
}

/// Requests the chosen operation, or first asks for its value.
fn choose(model: &mut Model, mut acting: Acting) {
    if acting.moves[acting.chosen].value().is_none() {
        return request(model, &acting);
    }
    acting.typed = Some(String::new());
    model.mode = Mode::Acting(acting);
}

fn type_value(model: &mut Model, action: Action, mut acting: Acting) {
    let typed = acting.typed.get_or_insert_default();
    match action {
        Action::Type(letter) if typed.chars().count() < TYPED_AT_MOST => typed.push(letter),
        Action::Erase => {
            typed.pop();
        }
        Action::Close => acting.typed = None,
        Action::Enter => return request(model, &acting),
        _ => {}
    }
    model.mode = Mode::Acting(acting);
}

/// Runs the branch in which the node gets the operation, goes to that event, and shows what each node knows.
fn request(model: &mut Model, acting: &Acting) {
    model.mode = Mode::Run;
    with_notice(model, |model| {
        // Across a cut, a client would wait for ever.
        let patience = match acting.asks_once {
            Some(true) => Some(Retry::Never),
            Some(false) if acting.server.is_some() => Some(Retry::UntilTimeout),
            Some(false) => model.history.cut_at(model.cursor).map(|_| Retry::UntilTimeout),
            None => None,
        };
        let typed = acting.typed.as_deref().unwrap_or_default();
        let edit = manual_actions::move_edit(
            model.trace(),
            model.cursor,
            acting.node,
            &acting.moves[acting.chosen],
            typed,
            patience,
        );
        match acting.server {
            Some(server) => request_at_server(model, edit, acting.node, server),
            None => show_request(model, edit, acting.node, None),
        }
    });
}

/// Adds the choice of a server to the edit of a request. That needs the operation's number, which only a run can tell.
fn request_at_server(model: &mut Model, mut edit: Edit, client: NodeId, server: NodeId) -> Outcome {
    let label = Some(manual_actions::next_label(model.trace()));
    preview(model, edit.clone(), move |model, trace| {
        if let Some(record) = trace.operations().iter().find(|record| record.label == label) {
            let change = Change::SendTo(record.operation.id, trace.cluster().name(server).to_owned());
            edit.entries.push(Entry::workload(&change));
        }
        show_request(model, edit, client, Some(server))
    })
}

fn show_request(model: &mut Model, edit: Edit, node: NodeId, server: Option<NodeId>) -> Outcome {
    let words = edit.words.clone();
    let label = Some(manual_actions::next_label(model.trace()));
    let after = edit.after;
    let refusal = format!("{} is down; br restarts it", model.trace().cluster().name(node));

    branch(model, edit, None, refusal, move |model, branch| {
        let trace = model.trace();
        let record = trace.operations().iter().find(|record| record.event > after && record.label == label);
        let asked = record.map(|record| record.event);
        let route = asked.zip(server).map_or(String::new(), |(asked, server)| route_words(trace, asked, server));

        if model.pane == Pane::Event {
            show(model, Pane::Knowledge);
        }
        if let Some(asked) = asked {
            go(model, asked.0);
        }
        format!("{}: {words}{route}; u undoes{}", branch.name, branch.failed)
    })
}

/// Says whether a request went to the chosen server. Some clients have no choice: they ask a quorum, or the owner of a key.
fn route_words(trace: &Trace, asked: EventId, server: NodeId) -> String {
    let handler = (asked.0..=end_of_handler(trace, asked, u32::MAX).0).map(EventId);
    let receivers: Vec<NodeId> = handler.filter_map(|id| trace.peer(id)).collect();
    if receivers == [server] {
        format!(", sent to {}", trace.cluster().name(server))
    } else {
        ", but this protocol's clients choose their own servers".to_owned()
    }
}
