//! Changes a run by hand, and switches between branches.

use crate::branches::comparison::Comparison;
use crate::branches::effects::{self, Effect};
use crate::branches::futures::Edit;
use crate::branches::manual_actions::{self, ManualAction, Target};
use crate::branches::tree::Branches;
use crate::model::Model;
use crate::pane::Pane;

/// The error for a run that cannot be changed.
pub const FIXED: &str = "this run cannot be changed: it is a log, or its schedule is fixed";

/// Applies a change at the cursor's event, which creates a branch.
pub fn act(model: &mut Model, action: ManualAction) -> Result<String, String> {
    if model.show.futures.is_none() {
        return Err(FIXED.to_owned());
    }
    let (cursor, node) = (model.cursor, model.focus());
    let name = model.trace().cluster().name(node).to_owned();
    if action == ManualAction::Crash && model.show.session.picture(cursor).nodes[node.index()].badge.is_none() {
        return Err(effects::refusal(action, &name));
    }
    let here = model.node_here();
    let mut target = Target { session: model.show.session.as_mut(), cursor, focus: node, here };
    let edit = manual_actions::edit(&mut target, action)?;
    let text = format!("{} after {}", edit.words, edit.after);
    let Branched { name: branch, alone, failed } = branch(model, edit, &effects::refusal(action, &name))?;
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
    Ok(format!("{name} is deleted; now showing {}", model.branches.get(parent).name))
}

pub fn rename(model: &mut Model, name: &str) -> Result<String, String> {
    if name.is_empty() {
        return Ok(String::new());
    }
    model.branches.rename(model.branches.here(), name.to_owned());
    Ok(format!("this branch is now called {name}"))
}

/// Writes the branch to a file.
pub fn save(model: &mut Model, path: &str) -> Result<String, String> {
    if path.is_empty() {
        return Ok("nothing was saved: expected a file name".to_owned());
    }
    let path = if path.contains('.') { path.to_owned() } else { format!("{path}.ron") };
    let edits = &model.branches.get(model.branches.here()).edits;
    model.show.futures.as_ref().ok_or(FIXED)?.save(edits, &path)
}

/// Runs the branch's parent again, to compare both.
pub fn compare(model: &mut Model) -> Result<String, String> {
    let here = model.branches.get(model.branches.here());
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
