//! Changes a run by hand, with a fault or with an operation of a node, and switches between the branches that this creates.

use super::movement::go;
use super::prompt::TYPED_AT_MOST;
use super::{show, with_notice};
use crate::branches::manual_actions::{ManualAction, Target};
use crate::branches::{Branches, Comparison, Edit, Effect, manual_actions};
use crate::input::Action;
use crate::model::Model;
use crate::model::mode::{Acting, Mode};
use crate::pane::Pane;
use pessimist_node::EventId;
use pessimist_trace::EventKind;

/// The error for a run that cannot be changed.
const FIXED: &str = "this run cannot be changed: it is a log, or its schedule is fixed";

/// Applies a change at the cursor's event, which creates a branch.
pub fn act(model: &mut Model, action: ManualAction) -> Result<String, String> {
    if model.show.futures.is_none() {
        return Err(FIXED.to_owned());
    }
    let (cursor, node) = (model.cursor, model.focus());
    let name = model.trace().cluster().name(node).to_owned();
    if action == ManualAction::Crash && model.show.session.picture(cursor).nodes[node.index()].badge.is_none() {
        return Err(manual_actions::refusal(action, &name));
    }
    let here = model.node_here();
    let mut target = Target { session: model.show.session.as_mut(), cursor, focus: node, here };
    let edit = manual_actions::edit(&mut target, action)?;
    let text = format!("{} after {}", edit.words, edit.after);
    let Branched { name: branch, alone, failed } = branch(model, edit, &manual_actions::refusal(action, &name))?;
    Ok(format!("{branch}: {text}{alone}; u undoes, b s saves{failed}"))
}

/// A new branch, in words for the user.
pub struct Branched {
    pub name: String,
    /// A remark if the edit has no effect on later events.
    pub alone: &'static str,
    /// A remark if no copy of the branch could be stored.
    pub failed: String,
}

/// Runs the scenario with one more edit, and shows this branch. `refusal` is the error if the edit has no effect.
pub fn branch(model: &mut Model, edit: Edit, refusal: &str) -> Result<Branched, String> {
    let parent = model.branches.parent_of(edit.after);
    let done = &model.branches.get(parent).edits;
    let edits = [&done[..], std::slice::from_ref(&edit)].concat();
    let futures = model.show.futures.as_ref().ok_or(FIXED)?;
    let future = futures.future(&edits)?;
    let effect = match parent == model.branches.here() {
        true => Effect::from_runs(&edit, model.trace(), future.session.trace()),
        false => Effect::from_runs(&edit, futures.future(done)?.session.trace(), future.session.trace()),
    };
    let alone = match effect {
        Effect::None => return Err(refusal.to_owned()),
        Effect::Alone => "; nothing else changes in this run",
        Effect::Run => "",
    };
    let number = model.branches.add(parent, edit);
    let name = model.branches.get(number).name.clone();
    let kept = futures.keep(&edits, &name);
    let failed = kept.as_ref().err().map_or(String::new(), |why| format!("; no copy was saved: {why}"));
    model.branches.keep(number, kept.ok());
    model.show_run(future);
    Ok(Branched { name, alone, failed })
}

/// Undoes the last change of branch, or redoes it if `forwards`.
pub fn step(model: &mut Model, forwards: bool) -> Result<String, String> {
    let target = model.branches.beside(forwards);
    let target = target.ok_or(if forwards { "there is nothing to redo" } else { "there is nothing to undo" })?;
    run_again(model, target)?;
    model.branches.step(forwards);
    Ok(format!("now showing {}", model.branches.get(target).name))
}

pub fn visit(model: &mut Model, number: usize) -> Result<String, String> {
    let known: Vec<usize> = model.branches.tree().into_iter().map(|(number, _)| number).collect();
    if !known.contains(&number) {
        let known: Vec<String> = known.iter().map(usize::to_string).collect();
        return Err(format!("there is no branch {number}; branches: {}", known.join(" ")));
    }
    run_again(model, number)?;
    model.branches.visit(number);
    Ok(format!("now showing {}", model.branches.get(number).name))
}

/// Deletes the current branch and returns to its parent.
pub fn delete(model: &mut Model) -> Result<String, String> {
    let here = model.branches.here();
    let parent = model.branches.get(here).parent.ok_or("the original run cannot be deleted")?;
    run_again(model, parent)?;
    let name = model.branches.get(here).name.clone();
    model.branches.delete();
    let futures = model.show.futures.as_ref().ok_or(FIXED)?;
    model.branches.take_deleted_files().iter().for_each(|file| futures.discard(file));
    Ok(format!("{name} is deleted; now showing {}", model.branches.get(parent).name))
}

pub fn rename(model: &mut Model, name: &str) -> Result<String, String> {
    if name.is_empty() {
        return Ok(String::new());
    }
    model.branches.rename(model.branches.here(), name.to_owned());
    Ok(format!("this branch is now called {name}"))
}

pub fn save(model: &mut Model, path: &str) -> Result<String, String> {
    if path.is_empty() {
        return Ok("nothing was saved: expected a file name".to_owned());
    }
    let path = if path.contains('.') { path.to_owned() } else { format!("{path}.ron") };
    let edits = &model.branches.current().edits;
    model.show.futures.as_ref().ok_or(FIXED)?.save(edits, &path)
}

/// Runs the branch's parent again, to compare both.
pub fn compare(model: &mut Model) -> Result<String, String> {
    let here = model.branches.current();
    let (Some(parent), Some(departs)) = (here.parent, here.departs()) else {
        return Err("this run has no parent to compare: press b to change it in a branch".to_owned());
    };
    if model.comparison.is_none() {
        let futures = model.show.futures.as_ref().ok_or(FIXED)?;
        let future = futures.future(&model.branches.get(parent).edits)?;
        model.comparison = Some(Comparison::new(parent, departs, future.session.trace(), model.trace()));
    }
    Ok(String::new())
}

/// If the watched scenario file has changed, shows the new run, or the error in the file over the old run.
pub fn reload(model: &mut Model) {
    let Some(reloaded) = model.show.futures.as_mut().and_then(|futures| futures.reloaded()) else { return };
    match reloaded {
        Ok(future) => {
            model.branches = Branches::default();
            model.mistake = None;
            model.show_run(future);
            model.notice = Some("the file has changed: this is the new run".to_owned());
        }
        Err(mistake) => model.mistake = Some(mistake),
    }
}

fn run_again(model: &mut Model, number: usize) -> Result<(), String> {
    let futures = model.show.futures.as_ref().ok_or(FIXED)?;
    let future = futures.future(&model.branches.get(number).edits)?;
    if model.pane == Pane::Compare {
        model.pane = Pane::Branches;
    }
    model.show_run(future);
    Ok(())
}

/// Opens the list of operations of the selected node, or of the next node that takes any.
pub fn open_moves(model: &mut Model) -> Result<String, String> {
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
        let moves = manual_actions::offered(model.show.session.as_mut(), model.cursor, node);
        (!moves.is_empty()).then_some(Acting { node, moves, chosen: 0, typed: None })
    })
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
        let edit =
            manual_actions::move_edit(model.trace(), model.cursor, acting.node, &acting.moves[acting.chosen], typed);
        let (after, words) = (edit.after, edit.words.clone());
        let name = model.trace().cluster().name(acting.node).to_owned();
        let branch = branch(model, edit, &format!("{name} is down; br restarts it"))?;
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
