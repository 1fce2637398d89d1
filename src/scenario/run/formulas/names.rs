//! Tells a misspelt name or a wrong type from a value that a run merely did not reach.

use crate::nearest;
use crate::run::model::Model;
use crate::run::runner::caught;
use pessimist_condition::{Condition, Vocabulary};
use pessimist_kernel::search::Bounds;
use pessimist_kernel::{Parts, Plan};
use pessimist_node::{Cluster, Node, SortedSet};
use std::sync::{Arc, OnceLock};

/// The end of the message for a key of a map that never has any.
pub const NEVER_FILLED: &str = "it is empty in all of them";

/// Maximum number of pairs of a state and an event that are tried for more names. Our choice: a fraction of a second.
const MOST_TRIALS: usize = 10_000;

/// Checks names for one protocol with one configuration. Its clones share the examples that it has found.
#[derive(Clone)]
pub struct NameCheck {
    kinds: Vec<&'static str>,
    /// Whether only the names of fields are checked. After a fix, the bad value in a regression test may not exist any more.
    pub only_fields: bool,
    examples: Arc<OnceLock<Vocabulary>>,
}

impl NameCheck {
    pub fn new(kinds: Vec<&'static str>) -> Self {
        NameCheck { kinds, only_fields: false, examples: Arc::default() }
    }

    /// Describes a part of the condition that fits neither what was `seen`, nor other states that the nodes can have.
    pub fn mistake<N: Node>(
        &self,
        condition: &Condition,
        seen: &Vocabulary,
        plan: &Plan,
        config: &N::Config,
    ) -> Option<String> {
        // Only programs print, and they mark all their sets.
        let hides_sets = !N::prints_notes(config);
        seen.check(condition, &plan.cluster, &self.kinds, hides_sets).err()?;
        let mut all = seen.clone();
        all.add_all(self.examples::<N>(plan, config));
        let problem = all.check(condition, &plan.cluster, &self.kinds, hides_sets).err()?;
        if self.only_fields && !condition.text()[..problem.span.start].ends_with('.') {
            return None;
        }
        let Some((name, known)) = &problem.unknown else {
            return Some(format!("{}; {}", problem.message, problem.label));
        };
        if known.is_empty() {
            return Some(format!("{} in the states that were seen; {NEVER_FILLED}", problem.message));
        }
        let hint = match nearest(name, known.iter().map(String::as_str)) {
            Some(near) => format!("nearest: {near}"),
            None => format!("found: {}", problem.accepted),
        };
        // Kinds of messages and words stand without a dot.
        let is_field = condition.text().contains(&format!(".{name}"));
        let cure = if is_field { ". A method or a @property is no field: store its value" } else { "" };
        Some(format!("{} in the states that were seen; {hint}{cure}", problem.message))
    }

    /// Returns a condition in the form that a search needs. Facts about single nodes become a part of each state of the search, and so
    /// multiply the states. They are left out if the nodes' own fields say everything.
    pub fn for_search<N: Node>(&self, condition: &Arc<Condition>, plan: &Plan, config: &N::Config) -> Arc<Condition> {
        if !condition.has_node_facts() {
            return condition.clone();
        }

        let by_fields = condition.without_node_facts();
        let Err(problem) = self.examples::<N>(plan, config).check(&by_fields, &plan.cluster, &self.kinds, false)
        else {
            return Arc::new(by_fields);
        };
        let lacks_field = condition.text()[..problem.span.start].ends_with('.');
        condition.with_declared_roles().filter(|_| !lacks_field).map_or_else(|| condition.clone(), Arc::new)
    }

    fn examples<N: Node>(&self, plan: &Plan, config: &N::Config) -> &Vocabulary {
        // The steps below can let other runs of this thread get here, so they must not be taken inside `get_or_init`.
        self.examples.get().unwrap_or_else(|| {
            let bounds = Bounds { crashes: None, syncs_at_once: true, ..Bounds::default() };
            let parts = caught(|| Parts::<N>::new(plan, config.clone(), bounds)).ok().and_then(Result::ok);
            let found = parts.map(|mut parts| examples(&mut parts, &plan.cluster)).unwrap_or_default();
            self.examples.get_or_init(|| found)
        })
    }
}

/// Gives each state of a node every message that was sent to it, whether or not a run could, and collects the results.
fn examples(model: &mut dyn Model, cluster: &Cluster) -> Vocabulary {
    let mut vocabulary = Vocabulary::default();
    let (mut new_states, mut new_messages) = (Vec::new(), Vec::new());
    for number in (0..model.starts().unwrap_or(0)).take(MOST_TRIALS) {
        let (nodes, messages) = model.start(number);
        new_states.extend(nodes);
        new_messages.extend(messages);
    }

    let (mut states, mut messages) = (SortedSet::new(), SortedSet::new());
    let mut trials_left = MOST_TRIALS;
    while !(new_states.is_empty() && new_messages.is_empty()) {
        let (mut fresh_states, mut fresh_messages) = (SortedSet::new(), SortedSet::new());
        for state in new_states.drain(..).filter(|state| states.insert(*state)) {
            vocabulary.add_state(state.node, &model.state(state, cluster).record);
            fresh_states.insert(state);
        }
        for number in new_messages.drain(..) {
            let message = model.message(number, cluster);
            vocabulary.add_message(&message);
            if messages.insert((message.to, number)) {
                fresh_messages.insert((message.to, number));
            }
        }

        // A counter gives one fresh state in each round, so a round must not look at the pairs that were tried before.
        let waiting = if fresh_messages.is_empty() { &fresh_states } else { &states };
        let trials = waiting.iter().flat_map(|state| {
            let is_fresh = fresh_states.contains(state);
            let untried = if is_fresh { &messages } else { &fresh_messages };
            let arrivals = untried.range((state.node, 0)..=(state.node, u32::MAX)).map(|(_, number)| Some(*number));
            is_fresh.then_some(None).into_iter().chain(arrivals).map(|message| (*state, message))
        });

        for (state, message) in trials.take(trials_left) {
            trials_left -= 1;
            for (after, sent) in model.steps(state, message).into_iter().flatten().flat_map(|step| step.outcome) {
                new_states.push(after);
                new_messages.extend(sent);
            }
        }
    }
    vocabulary
}
