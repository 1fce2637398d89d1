//! Prints a scenario again: with another claim, with a fixed order of events, or after its variant was applied.

use crate::resolve::boot_choices::set_boot_choices;
use crate::resolve::explore::keeps_messages;
use crate::resolve::schedule;
use crate::syntax::{Kind, Node, parse};
use crate::tree::{remove, retain, set_kind};
use crate::{Diagnostic, FieldKind, Scenario};
use pessimist_kernel::{Order, Schedule};
use pessimist_node::Cluster;

/// Fields of a scenario that have no effect if the order of events is fixed. The seed remains, because it draws the
/// durations of timers, and the choices in a calm end. Clocks remain too, because they keep their settings.
const WITHOUT: &[&str] = &["faults", "network", "explore", "schedule", "expect", "ask", "until", "prices"];

impl Scenario {
    /// Prints the scenario after its variant was applied, with its current seed.
    pub fn written(&self) -> String {
        let mut tree = self.tree.clone();
        set_kind(&mut tree, "seed", Kind::Number(self.plan.seed.to_string()));
        tree.pretty()
    }

    /// Returns the scenario with this single claim in place of its expectations, and with the same seed.
    pub fn expecting(&self, claim: &str) -> Result<Scenario, Diagnostic> {
        let claim = parse_input(claim)?;
        let mut tree = self.tree.clone();
        set_kind(&mut tree, "expect", Kind::List(vec![claim]));
        // The author has written the lesson for other claims.
        remove(&mut tree, "lesson");
        let mut changed = Scenario::parse(&self.name, &tree.pretty(), None)?;
        changed.set_seed(self.plan.seed);
        Ok(changed)
    }

    /// Returns the scenario's text with a fixed order of events and without fields that then have no effect. `expect`
    /// contains the claims that must be true.
    pub fn scheduled(&self, schedule: &Schedule, expect: &[String]) -> String {
        let mut tree = self.tree.clone();
        // The network decides which server is the nearest, and whether shrinking may reorder messages.
        let needs_network = tree.field("contacts").is_some() || self.plan.link.order == Order::Fifo;
        // The field `explore` decides whether conditions see a message that has arrived.
        let reads_states = self.exploration.invariants.iter().any(|condition| condition.reads_states());
        let needs_explore = reads_states && keeps_messages(&self.exploration.bounds);
        let is_needed = |name: &str| {
            !WITHOUT.contains(&name) || (needs_network && name == "network") || (needs_explore && name == "explore")
        };
        retain(&mut tree, is_needed);
        retain(&mut tree, |name| name == "title" || FieldKind::from_name(name) != FieldKind::Narrative);
        laid_down(&tree, &self.plan.cluster, schedule, expect, &[])
    }

    /// Returns the scenario's text with a fixed order of events and all other fields unchanged. `notes` are comments
    /// on the steps.
    pub fn laid_down(&self, schedule: &Schedule, expect: &[String], notes: &[String]) -> String {
        laid_down(&self.tree, &self.plan.cluster, schedule, expect, notes)
    }
}

pub(crate) fn parse_input(text: &str) -> Result<Node, Diagnostic> {
    parse(text).map_err(|mistake| Diagnostic { file: "your input".to_owned(), source: text.into(), mistake })
}

fn laid_down(tree: &Node, cluster: &Cluster, schedule: &Schedule, expect: &[String], notes: &[String]) -> String {
    let mut tree = tree.clone();
    set_boot_choices(&mut tree, &schedule.boots, cluster);

    let head = tree.pretty();
    let head = head.trim_end().strip_suffix(')').unwrap_or(&head).trim_end().trim_end_matches(',').to_owned();
    let schedule = schedule::written(schedule, cluster, notes);
    let text = format!("{head},\n  schedule: {schedule},\n  expect: [{}],\n)\n", expect.join(", "));
    debug_assert!(parse(&text).is_ok(), "{text}");
    text
}
