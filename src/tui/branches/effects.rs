//! Checks whether a change made by hand had an effect on the run.

use super::futures::Edit;
use super::manual_actions::ManualAction;
use pessimist_node::EventId;
use pessimist_trace::Trace;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// No effect: the change was not possible.
    None,
    /// The edit's own event only; all later events are the same.
    Alone,
    /// A different run after the edit.
    Run,
}

impl Effect {
    /// Compares the run without an edit and the run with it.
    pub fn from_runs(edit: &Edit, before: &Trace, now: &Trace) -> Effect {
        let is_added = now.len().checked_sub(before.len());
        let same = |added: usize| {
            let rest = (edit.after.0 + 1..before.len() as u32).map(EventId);
            rest.into_iter().all(|id| is_same(before, id, now, EventId(id.0 + added as u32)))
        };
        match is_added {
            Some(0) if same(0) => Effect::None,
            Some(added) if added > 0 && same(added) => Effect::Alone,
            _ => Effect::Run,
        }
    }
}

fn is_same(before: &Trace, id: EventId, now: &Trace, other: EventId) -> bool {
    let (one, two) = (before.record(id), now.record(other));
    (one.kind(), one.time(), before.node(id), before.name(id))
        == (two.kind(), two.time(), now.node(other), now.name(other))
}

/// Explains why a change had no effect on a node.
pub fn refusal(action: ManualAction, node: &str) -> String {
    match action {
        ManualAction::Crash => format!("{node} is already down; br restarts it"),
        ManualAction::Restart => format!("{node} is up: there is nothing to restart; bc crashes it"),
        _ => "that has no effect here: the run stays the same".to_owned(),
    }
}
