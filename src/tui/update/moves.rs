//! Lets the user act as a node: choose one of its operations, and type a value if the operation has one.

use super::branches::{self, FIXED};
use super::movement::go;
use super::notice::with_notice;
use super::prompt::TYPED_AT_MOST;
use super::show;
use crate::branches::moves;
use crate::input::action::Action;
use crate::model::Model;
use crate::model::mode::{Acting, Mode};
use crate::pane::Pane;
use pessimist_node::EventId;
use pessimist_trace::EventKind;

/// Opens the list of operations of the selected node, or of the next node that takes any.
pub fn open(model: &mut Model) -> Result<String, String> {
    if model.show.futures.is_none() {
        return Err(FIXED.to_owned());
    }
    let acting = acting(model, model.focus().index(), 1);
    model.mode = Mode::Acting(acting.ok_or("the nodes of this scenario take no operations: they act on their own")?);
    Ok(String::new())
}

/// Returns the list of the first node that takes operations, from this index on in steps of `by`.
fn acting(model: &mut Model, first: usize, by: usize) -> Option<Acting> {
    let cluster = model.trace().cluster().clone();
    (0..cluster.len()).find_map(|turn| {
        let node = cluster.id((first + turn * by) % cluster.len());
        let moves = moves::offered(model.show.session.as_mut(), model.cursor, node);
        (!moves.is_empty()).then_some(Acting { node, moves, chosen: 0, typed: None })
    })
}

pub fn in_list(model: &mut Model, action: Action, mut acting: Acting) {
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
        let typed = acting.typed.as_deref().unwrap_or_default();
        let edit = moves::edit(model.trace(), model.cursor, acting.node, &acting.moves[acting.chosen], typed);
        let (after, words) = (edit.after, edit.words.clone());
        let name = model.trace().cluster().name(acting.node).to_owned();
        let branch = branches::branch(model, edit, &format!("{name} is down; br restarts it"))?;
        let trace = model.trace();
        let is_it =
            |id: &EventId| trace.record(*id).kind() == EventKind::Operation && trace.node(*id) == Some(acting.node);
        let asked = (after.0 + 1..model.events()).map(EventId).find(is_it);
        if matches!(model.pane, Pane::Event | Pane::Ring) {
            show(model, Pane::Knowledge);
        }
        if let Some(asked) = asked {
            go(model, asked.0);
        }
        Ok(format!("{}: {words}; u undoes{}", branch.name, branch.failed))
    });
}
