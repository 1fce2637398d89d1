//! The field `boot_choices`: the results of `choose` in the first boot of nodes, as they are written, resolved and printed.

use super::names::Names;
use crate::language::schema::At;
use crate::text::diagnostic::Checked;
use crate::text::syntax::Node;
use crate::tree::set;
use pessimist_node::{BootChoices, Cluster, NodeId};
use serde::Deserialize;

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BootChoiceText {
    node: At<String>,
    /// For each call of `choose`, the position of the chosen item, from 0.
    chooses: Vec<u32>,
}

pub fn resolve(names: &Names, texts: &[BootChoiceText]) -> Checked<BootChoices> {
    let mut choices = BootChoices::new();
    for text in texts {
        let node = names.node(&text.node)?;
        if choices.iter().any(|(other, _)| *other == node) {
            return Err(text.node.mistake("expected one entry for each node, found a second one"));
        }
        choices.push((node, text.chooses.clone()));
    }
    Ok(choices)
}

/// Writes these choices into a scenario, if there are any.
pub fn set_boot_choices(tree: &mut Node, choices: &BootChoices, cluster: &Cluster) {
    let entry =
        |(node, chooses): &(NodeId, Vec<u32>)| format!("(node: {:?}, chooses: {chooses:?})", cluster.name(*node));
    let entries: Vec<String> = choices.iter().map(entry).collect();

    if !entries.is_empty() {
        set(tree, "boot_choices", &format!("[{}]", entries.join(", ")));
    }
}
