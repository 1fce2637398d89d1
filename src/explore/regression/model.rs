//! Chooses the fault model that a new regression test stores.
//!
//! After a hunt, the model is the scenario of that hunt. A search and a single run have no model for a hunt, so theirs is derived. It
//! allows no kind of fault that they did not have, because a corrected protocol need not survive that.

use super::retest::hunt_in;
use crate::hunt::AS_WRITTEN;
use crate::shrink::has_timed_faults;
use pessimist_check::{Claim, State};
use pessimist_kernel::{Choice, Schedule};
use pessimist_node::SimSpan;
use pessimist_scenario::syntax::{Body, Kind, Node, parse};
use pessimist_scenario::tree::{
    append, entries, entries_mut, label, remove, remove_all, retain, set, set_kind, set_node, set_within, text,
    value, value_mut,
};
use pessimist_scenario::{FieldKind, Registry, Scenario};

/// Minimum and maximum number of events of a test's hunt. Our choice: some seconds and some minutes in Python.
const FEWEST_EVENTS: u64 = 100_000;
const MOST_EVENTS: u64 = 1_000_000;

/// The events of a test's hunt, as a multiple of those after which the bug was found. Our choice: after an edit, a hunt has other luck.
const MARGIN: u64 = 10;

/// Number of events within which a hunt must find the bug in a derived model: our choice.
const TRIAL_EVENTS: u64 = 200_000;

/// The time between two operations of a schedule in its model. Our choice: longer than most timeouts.
const OPERATION_GAP_MILLIS: usize = 300;

/// The label of the mark at which the calm end of a find begins.
const CALM_END: &str = "calm-end";

/// The way in which a bug was found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FoundBy {
    /// A hunt has found it after this number of events.
    Hunt { events: u64 },
    /// A search of all orders of events has found it.
    Search,
    /// It shows in a single run, such as that of a saved find.
    Run,
    /// It shows with one seed of a scenario, whose author has chosen the times of its faults.
    Seed,
}

/// The value of a test's field `hunt`.
pub(super) struct Stored {
    pub field: Node,
    /// Whether the hunt has fewer events than it probably needs.
    pub is_short: bool,
}

/// Returns the model for the test with the syntax tree `test`. Returns `None` if a hunt does not find the bug in it, because such a
/// model would pass with the bug.
pub(super) fn model_to_store(
    registry: &Registry,
    original: &Scenario,
    test: &Node,
    wish: Option<&str>,
    found_by: FoundBy,
) -> Option<Stored> {
    // A test that is shrunk further keeps its model.
    if original.has_stored_model() {
        return Some(Stored { field: value(&original.tree, "hunt")?.clone(), is_short: false });
    }

    // In a test without a model, the field `hunt` has only the handlers of its run.
    let mut tree = original.tree.clone();
    if value(&tree, "hunt").is_some_and(|hunt| hunt.fields().len() == 1 && hunt.field("handlers").is_some()) {
        remove(&mut tree, "hunt");
    }
    set(
        &mut tree,
        "expect",
        &format!("[{}]", wish.and_then(|wish| hunted_claim(original, wish)).unwrap_or_default()),
    );
    if let Some(explore) = value_mut(&mut tree, "explore") {
        remove_all(explore, &["always", "sometimes", "eventually", "depth", "states"]);
    }
    if !matches!(found_by, FoundBy::Hunt { .. }) {
        derive_faults(&mut tree, original, found_by);
    }
    retain(&mut tree, matters_to_hunt);

    let (mut tree, needed) = match found_by {
        FoundBy::Hunt { events } => (tree, events),
        FoundBy::Search | FoundBy::Run | FoundBy::Seed => {
            let spaced = with_spaced_operations(&tree).filter(|_| original.plan.schedule.is_some());
            let longer = with_more_time(&tree).filter(|_| original.plan.schedule.is_none());
            let mut candidates = spaced.into_iter().chain([tree]).chain(longer);
            candidates.find_map(|tree| events_to_find(registry, &tree).map(|events| (tree, events)))?
        }
    };

    // If the settings of the protocol stand only once, an edit of them applies to the hunt too.
    if value(&tree, "protocol").map(Node::canonical) == value(test, "protocol").map(Node::canonical) {
        remove(&mut tree, "protocol");
    }

    let events = needed.saturating_mul(MARGIN).clamp(FEWEST_EVENTS, MOST_EVENTS).next_multiple_of(FEWEST_EVENTS);
    let mut field = parse(&format!("(events: {events})")).ok()?;
    set_kind(&mut field, "model", Kind::Record(Body::Fields(tree.fields().to_vec())));
    Some(Stored { field, is_short: events / 2 < needed })
}

fn matters_to_hunt(field: &str) -> bool {
    match field {
        "explore" => true,
        "inherits" | "schedule" | "regression" => false,
        _ => !FieldKind::from_name(field).is_optional(),
    }
}

/// Returns the number of events after which a hunt finds the bug; `None` if it does not find it soon.
fn events_to_find(registry: &Registry, tree: &Node) -> Option<u64> {
    let mut tree = tree.clone();
    set(&mut tree, "title", r#""a trial""#);

    let model = Scenario::parse("the model", &tree.pretty(), None).ok()?;
    let runner = registry.prepare(&model).ok()?;
    let hunted = hunt_in(registry, &model, &*runner, TRIAL_EVENTS, &|| true).ok()?;
    hunted.find.map(|_| hunted.events)
}

/// Returns the expectation of a test in the form in which a hunt checks it.
fn hunted_claim(original: &Scenario, wish: &str) -> Option<String> {
    let mut claim = parse(wish).ok()?;

    // A hunt adds its own calm end, and checks calls only after it.
    let follows_calm_end = value(&claim, "after").and_then(text) == Some(CALM_END);
    let awaits_calls = matches!(original.claim(wish), Ok(Claim::Eventually { that: State::Ok(_), .. }));
    if follows_calm_end || awaits_calls {
        set(&mut claim, "after", "End");
        remove(&mut claim, "within");
    }

    Some(claim.canonical())
}

/// Allows the faults that a search or a run has had, and no others.
fn derive_faults(tree: &mut Node, original: &Scenario, found_by: FoundBy) {
    let has_late_messages = entries(tree, "faults").iter().any(is_late_arrival);
    match &original.plan.schedule {
        Some(schedule) => allow_faults_of(schedule, tree),
        // In this run, no message is later than its network allows. The protocol may rely on that.
        None if found_by != FoundBy::Search && !has_late_messages && tree.field("hunt").is_none() => {
            set(tree, "hunt", "(delays: Bounded)");
        }
        None => {}
    }

    // A corrected protocol need not survive these faults at other times.
    if found_by == FoundBy::Seed && original.plan.schedule.is_none() && has_timed_faults(original) {
        return append(
            tree,
            "faults",
            Vec::from_iter(parse(&format!("(label: {AS_WRITTEN:?}, at: \"0s\", do: Mark)"))),
        );
    }

    let calm_end = entries(tree, "faults").iter().find(|entry| label(entry) == Some(CALM_END));
    if let Some(time) = calm_end.and_then(|mark| value(mark, "at")).cloned() {
        set_node(tree, "until", time);
    }

    // A find names each message that it loses or duplicates. The model must still work if that message gets another name.
    for entry in entries_mut(tree, "faults").iter_mut().filter(|entry| names_one_message(entry)) {
        value_mut(entry, "on").into_iter().for_each(|message| remove(message, "kind"));
    }

    // The hunt chooses late messages and the calm end itself. Even an empty list must stay, or the hunt would cause all kinds of faults.
    let mut faults = entries(tree, "faults").to_vec();
    faults.retain(|entry| label(entry) != Some(CALM_END) && (label(entry).is_some() || !is_late_arrival(entry)));
    set_kind(tree, "faults", Kind::List(faults));
}

/// Allows as many losses, duplicates and crashes as a schedule has.
fn allow_faults_of(schedule: &Schedule, tree: &mut Node) {
    let count = |is_fault: fn(&Choice) -> bool| schedule.steps.iter().filter(|step| is_fault(&step.choice)).count();
    let bounds = [
        ("drops", count(|choice| matches!(choice, Choice::Drop(_)))),
        ("duplicates", count(|choice| matches!(choice, Choice::Duplicate(_)))),
        ("crashes", count(|choice| matches!(choice, Choice::Crash(..)))),
    ];

    for (name, count) in bounds {
        let is_set = value(tree, "explore").is_some_and(|explore| explore.field(name).is_some());
        if count > 0 && !is_set {
            set_within(tree, "explore", name, &count.to_string());
        }
    }
}

/// Gives the operations of a shrunk schedule their own times. They all stand at 0 s, because only its steps say when they begin.
fn with_spaced_operations(tree: &Node) -> Option<Node> {
    let mut tree = tree.clone();
    let operations = entries_mut(&mut tree, "workload");
    let is_at_start = |entry: &Node| value(entry, "at").and_then(text) == Some("0s");
    if operations.len() < 2 || !operations.iter().all(is_at_start) {
        return None;
    }

    for (index, entry) in operations.iter_mut().enumerate() {
        set(entry, "at", &format!("\"{}ms\"", index * OPERATION_GAP_MILLIS));
    }
    Some(tree)
}

/// Doubles the time of a model. A shrunk run ends with its failure, which comes later if other messages are late.
fn with_more_time(tree: &Node) -> Option<Node> {
    let until: SimSpan = value(tree, "until").and_then(text)?.parse().ok()?;
    let mut tree = tree.clone();
    set(&mut tree, "until", &format!("\"{}\"", SimSpan(until.0.saturating_mul(2))));
    Some(tree)
}

fn is_late_arrival(entry: &Node) -> bool {
    value(entry, "do").is_some_and(|action| matches!(&action.kind, Kind::Word(word, _) if word == "Arrive"))
}

/// Returns whether a fault hits the nth message of one kind on one link, as the faults of a find do.
fn names_one_message(entry: &Node) -> bool {
    let is_exact = |message: &Node| ["kind", "from", "to"].iter().all(|name| message.field(name).is_some());
    entry.field("nth").is_some() && value(entry, "on").is_some_and(is_exact)
}
