//! Notices a "fix" that only keeps a part of the protocol from running.
//!
//! A test stores the handlers that its failing run has called. If the test passes, it names those that the protocol still has, and that
//! no longer run. That is no failure, because a correct fix can make a handler unnecessary too.

use crate::coverage::IdleHandlers;
use pessimist_scenario::{Registry, Scenario, called_handlers};
use pessimist_trace::Lines;

/// Returns the handlers that the run of a test calls, up to its panic if it has one.
pub(super) fn handlers_to_store(registry: &Registry, text: &str) -> Option<Vec<String>> {
    let test = Scenario::parse("the test", text, None).ok()?;
    let runner = registry.prepare(&test).ok()?;
    let run = runner.open_to_panic(test.plan.seed, Lines::None, &mut |_, _| true).ok()?;
    Some(called_handlers(run.session.trace())).filter(|handlers| !handlers.is_empty())
}

/// Names the stored handlers that no longer run. `idle_in_hunt` has those that the test's new hunt has not called, if there was one.
pub(super) fn idle_note(registry: &Registry, test: &Scenario, idle_in_hunt: Option<&[String]>) -> Option<String> {
    let mut handlers = test.stored_handlers();
    handlers.retain(|handler| idle_in_hunt.is_none_or(|idle| idle.contains(handler)));
    if handlers.is_empty() {
        return None;
    }

    let idle_in_run = idle_in_stored_run(registry, test)?;
    handlers.retain(|handler| idle_in_run.contains(handler));
    if handlers.is_empty() {
        return None;
    }

    Some(format!(
        "the handlers for {} ran in the failing run, and no longer run. Check that your protocol still does its work. \
         If it does, remove them from the list `handlers` in this file",
        handlers.join(", ")
    ))
}

fn idle_in_stored_run(registry: &Registry, test: &Scenario) -> Option<Vec<String>> {
    let runner = registry.prepare(test).ok()?.noting_handlers();
    let run = runner.judge(test.plan.seed).ok()?;

    let idle = IdleHandlers::default();
    idle.add(&run.judge);
    Some(idle.names())
}
