//! Turns a find into a regression test: a scenario that fails with the bug, and passes after a fix.
//!
//! A find expects its failure, and ends with it. A test expects what the user wants, and has a calm end, because a corrected protocol may
//! need more time or other messages. With `regression: true`, steps and faults that cannot happen any more are no error.
//!
//! A test also stores a fault model (`model`). If its run no longer fails, it hunts for the bug in that model (`retest`).
//! If it passes, it names the handlers of its failing run that no longer run (`handlers`).
//!
//! A skipped step is only a note, because a correct fix often removes the very message that did the harm. But a run that passes cannot tell a
//! fix from a new name or another timeout, and so the hunt follows. It has a fixed seed, and ten times the events that found the bug, between
//! 100,000 and a million. A test without a model is not judged if most of it is skipped, except in grading, where marks must not change.

mod handlers;
mod model;
mod retest;

pub use model::FoundBy;
pub use retest::{Retest, RetestError, needs_retest, regression_note, retest};

use crate::hunt::with_calm_end;
use crate::{Purpose, RunFailure};
use handlers::handlers_to_store;
use model::model_to_store;
use pessimist_check::Claim;
use pessimist_kernel::search::Network;
use pessimist_node::quoted;
use pessimist_scenario::syntax::{Kind, Node, parse};
use pessimist_scenario::tree::{entries, entries_mut, label, remove, set, set_node, set_within, text, value};
use pessimist_scenario::{Failure, Registry, Scenario};

/// A new regression test.
#[derive(Clone, Debug)]
pub struct RegressionTest {
    pub text: String,
    /// Says that the test may lose its bug after an edit, if that is so.
    pub weakness: Option<&'static str>,
}

const NO_MODEL: &str =
    "a short hunt does not find this bug, so the test stores no fault model. It repeats only this one run";
const SHORT_HUNT: &str = "this bug took long to find, so the test's own hunt may miss it after an edit. To hunt longer, raise `events` in the file";

/// Returns a test for the run in `found`, which misses the expectation `wish`. Without one, its protocol's code fails.
/// Returns `None` if the run does not fail with a calm end.
pub fn regression_test(
    registry: &Registry,
    original: &Scenario,
    found: &str,
    wish: Option<&str>,
    found_by: FoundBy,
) -> Option<RegressionTest> {
    let mut tree = parse(found).ok()?;
    set(&mut tree, "title", &quoted(&original.title));
    set(&mut tree, "expect", &format!("[{}]", wish.unwrap_or_default()));
    remove(&mut tree, "hunt");
    if original.exploration.bounds.network == Network::Ordered {
        set_within(&mut tree, "network", "order", "Fifo");
    }

    let scenario = Scenario::parse(&original.name, &tree.pretty(), None).ok()?;
    // Any other find already has all the time that its claim allows.
    let ends_at_failure = scenario.expect.iter().all(|it| matches!(it.claim, Claim::Holds(_) | Claim::Always(_)));
    if scenario.plan.schedule.is_none() && ends_at_failure {
        tree = with_calm_end(&scenario);
    }
    set(&mut tree, "regression", "true");

    // A label is the key of its entry's random draws, so it can change the run.
    let trees = [with_labels(tree.clone(), &original.tree), tree];
    let mut tree = trees.into_iter().find(|tree| fails(registry, &tree.pretty()))?;

    let handlers = handlers_to_store(registry, &tree.pretty());
    let weakness = match model_to_store(registry, original, &tree, wish, found_by) {
        Some(stored) => {
            set_node(&mut tree, "hunt", stored.field);
            stored.is_short.then_some(SHORT_HUNT)
        }
        None => Some(NO_MODEL),
    };
    if let Some(handlers) = handlers {
        let names: Vec<String> = handlers.iter().map(|name| quoted(name)).collect();
        set_within(&mut tree, "hunt", "handlers", &format!("[{}]", names.join(", ")));
    }

    Some(RegressionTest { text: tree.pretty(), weakness })
}

fn fails(registry: &Registry, text: &str) -> bool {
    let Ok(scenario) = Scenario::parse("the test", text, None) else { return false };
    match registry.prepare(&scenario).map(|runner| runner.judge(scenario.plan.seed)) {
        Ok(Ok(run)) if scenario.expect.iter().any(|it| run.judge.has_failed_function(&it.claim)) => false,
        Ok(Ok(run)) => {
            matches!(Purpose::Run.failure(&scenario, &run), Some(RunFailure::Broken(_) | RunFailure::Missed(_)))
        }
        result => matches!(result, Ok(Err(Failure::Panicked(_)))),
    }
}

/// Gives each label that hunting and shrinking have removed to the first entry that stems from its own.
fn with_labels(mut tree: Node, original: &Node) -> Node {
    for (list, action) in [("faults", "do"), ("workload", "op")] {
        for index in 0..entries(&tree, list).len() {
            let entry = &entries(&tree, list)[index];
            let name = origin_of(entry, entries(original, list), action).and_then(label);
            let is_free = label(entry).is_none()
                && entries(&tree, list).iter().all(|other| name.is_none() || label(other) != name);
            if let Some(name) = name.filter(|_| is_free) {
                set(&mut entries_mut(&mut tree, list)[index], "label", &quoted(name));
            }
        }
    }
    tree
}

/// Returns the only original entry with the same client and the same kind of action, or else with the very same action.
fn origin_of<'a>(entry: &Node, originals: &'a [Node], action: &str) -> Option<&'a Node> {
    let written = |entry: &Node| value(entry, action).map(Node::canonical);
    let kind = |entry: &Node| match &value(entry, action)?.kind {
        Kind::Word(word, _) => Some(word.clone()),
        _ => None,
    };
    let has_client = |other: &Node| {
        value(other, "by").and_then(text).is_none_or(|it| Some(it) == value(entry, "by").and_then(text))
    };

    let mut alike: Vec<&Node> =
        originals.iter().filter(|other| kind(other) == kind(entry) && has_client(other)).collect();
    if alike.len() > 1 {
        alike.retain(|other| written(other) == written(entry));
    }
    alike.pop().filter(|_| alike.is_empty())
}
