//! All that callers know about the protocol of a runner, with the scenario's settings.

use super::prepared::Claims;
use pessimist_node::{Cluster, Contract, Exclusion, Node, SimSpan};
use pessimist_trace::{Tree, tree_of};

#[derive(Debug)]
pub struct ProtocolInfo {
    /// The kinds of its messages.
    pub messages: Vec<&'static str>,
    /// Its settings that are durations, each with its name.
    pub durations: Vec<(String, SimSpan)>,
    /// The boxes of rules that it follows; none if it does not declare them.
    pub contracts: Vec<Contract>,
    /// The faults that its essay excludes.
    pub exclusions: Vec<Exclusion>,
    /// The names of its condition functions that the scenario does not use.
    pub unused_conditions: Vec<&'static str>,
    /// Whether each run starts processes of the operating system, which makes it slow.
    pub starts_processes: bool,
    /// Whether its notes include what its code prints.
    pub prints_notes: bool,
}

impl ProtocolInfo {
    pub(super) fn new<N: Node>(
        config: &N::Config,
        cluster: &Cluster,
        claims: &Claims,
        messages: Vec<&'static str>,
        exclusions: Vec<Exclusion>,
    ) -> Self {
        let mut durations = Vec::new();
        add_durations("", &tree_of(config, cluster), &mut durations);

        let used = claims.conditions.iter().chain(&claims.invariants).chain(&claims.goals);
        let used: Vec<&str> = used.map(|condition| condition.text().trim()).collect();
        let functions = N::conditions(config).into_iter().map(|function| function.name);

        ProtocolInfo {
            messages,
            durations,
            contracts: claims.contracts.clone(),
            exclusions,
            unused_conditions: functions.filter(|name| !used.contains(name)).collect(),
            starts_processes: N::starts_processes(config),
            prints_notes: N::prints_notes(config),
        }
    }
}

/// Collects the fields of a configuration that are durations.
fn add_durations(name: &str, tree: &Tree, durations: &mut Vec<(String, SimSpan)>) {
    match tree {
        Tree::Text(text) => durations.extend(text.parse().map(|span| (name.to_owned(), span))),
        Tree::Struct(_, fields) => fields.iter().for_each(|(name, field)| add_durations(name, field, durations)),
        Tree::Named(_, content) => add_durations(name, content, durations),
        _ => {}
    }
}
