//! Finds a setting of the whole network, or of all disks, that the more specific parts of a scenario override everywhere.

use pessimist_kernel::{Action, Link, LinkAction, LinkSelector, Order, Plan, Trigger};
use pessimist_node::SimTime;

/// Returns why a change of the usual link or disk reaches no node; `None` if it reaches one, or if neither has changed.
pub fn reason_for_none(before: &Plan, after: &Plan) -> Option<&'static str> {
    let has_same_links =
        before.link != after.link && after.cluster.len() > 1 && links_in_use(before).eq(links_in_use(after));
    let has_own_disks = before.disk != after.disk && after.cluster.ids().all(|node| after.disks.contains_key(&node));

    if before.link.loss_ppm != after.link.loss_ppm && replaces_all_loss(after) {
        Some("a fault Loss replaces the loss of all links for the whole run")
    } else if has_same_links && before.link.reorder_ppm != after.link.reorder_ppm {
        Some("no message overtakes another on a link with  order: Fifo\nAdd  --set order=Any")
    } else if has_same_links {
        Some("every message uses a cable, or a link with its own setting\nChange those in a copy of the scenario.")
    } else if has_own_disks && before.disks == after.disks {
        Some("every node has its own entry in  disks\nChange such an entry, as in  --set disks.NODE.sync=5ms")
    } else {
        None
    }
}

/// Returns whether a fault takes the place of the network's own loss, on all links and for the whole run.
pub fn replaces_all_loss(plan: &Plan) -> bool {
    let mut permanent =
        plan.rules.iter().filter(|rule| matches!(rule.trigger, Trigger::At(SimTime::ZERO)) && rule.lasting.is_none());
    permanent.any(|rule| matches!(rule.action, Action::Link(LinkAction::Loss(_), LinkSelector::All)))
}

/// Returns the settings that apply between each two nodes.
fn links_in_use(plan: &Plan) -> impl Iterator<Item = Link> {
    let pairs = plan.cluster.ids().flat_map(|from| plan.cluster.ids().map(move |to| (from, to)));
    // If all links are alike, one stands for all.
    let pairs = pairs.filter(|(from, to)| from != to).take(if plan.links.is_empty() { 1 } else { usize::MAX });
    let links = pairs.map(|pair| plan.links.get(&pair).unwrap_or(&plan.link).clone());

    links.map(|link| if link.order == Order::Fifo { Link { reorder_ppm: 0, ..link } } else { link })
}
