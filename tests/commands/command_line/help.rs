//! The help of a protocol is about this protocol, and names what the scenario language accepts.

use super::*;
use pessimist::scenario::{Registry, Scenario, library};

/// Returns the kinds that the error for an unknown kind in this fault lists.
fn accepted(registry: &Registry, scenario: &Scenario, fault: &str) -> Vec<String> {
    let cluster = &scenario.plan.cluster;
    let group = |group: &pessimist::node::Group| {
        let names: Vec<&str> = group.members.iter().map(|node| cluster.name(*node)).collect();
        format!("{:?}: {names:?}", group.name)
    };
    let groups: Vec<String> = cluster.groups().iter().map(group).collect();
    let text = format!(
        "Scenario(title: \"t\", protocol: {}, cluster: {{{}}}, faults: [{}])",
        scenario.protocol.text(),
        groups.join(", "),
        fault.replace("NODE", &cluster.names()[0])
    );
    let Ok(scenario) = Scenario::parse("t", &text, None) else { panic!("{text}") };
    let Err(refusal) = registry.prepare(&scenario) else { panic!("{text}") };
    assert!(refusal.mistake.message.contains("Nonsense"), "{refusal}");
    sorted(refusal.mistake.accepted.split_whitespace().filter(|kind| *kind != "-"))
}

fn sorted<'a>(kinds: impl Iterator<Item = &'a str>) -> Vec<String> {
    kinds.map(str::to_owned).collect::<std::collections::BTreeSet<_>>().into_iter().collect()
}

fn messages(help: &str) -> Vec<String> {
    let section = help.lines().skip_while(|line| !line.starts_with("  MESSAGES")).skip(1);
    let heads = section.map_while(|line| line.strip_prefix("    ")).filter(|line| !line.starts_with(' '));
    sorted(heads.filter_map(|line| line.split(' ').next()))
}

fn timers(help: &str) -> Vec<String> {
    sorted(help.split_once("\n  TIMERS").map_or("", |(_, timers)| timers).split_whitespace())
}

#[test]
fn help_lists_the_messages_and_timers_that_a_scenario_can_name() {
    let registry = Registry::standard();
    let mut examples: Vec<Scenario> = Vec::new();
    for name in library::names() {
        let text = library::find(name).unwrap();
        let is_new = |protocol: &str| {
            text.contains(&format!("protocol: {protocol}")) && examples.iter().all(|it| it.protocol.name != protocol)
        };
        if !registry.names().any(is_new) {
            continue;
        }
        let scenario = Scenario::parse(name, text, None).unwrap();
        let variants: Vec<Scenario> = scenario.variants.iter().map(|it| scenario.with_variant(it).unwrap()).collect();
        for example in variants.into_iter().chain([scenario]) {
            if examples.iter().all(|known| known.protocol.name != example.protocol.name) {
                examples.push(example);
            }
        }
    }
    for name in sample(registry.names(), 6) {
        // A mutant has the messages and timers of the protocol into which it plants its bug.
        let example = |name| examples.iter().find(|example| example.protocol.name == name);
        let example = example(name).or_else(|| example(registry.correct_protocol(name)?));
        let example = example.unwrap_or_else(|| panic!("no scenario has {name}"));
        let help = stdout(&["help", name]);
        assert_eq!(
            messages(&help),
            accepted(&registry, example, r#"(on: Message(kind: "Nonsense"), do: Drop)"#),
            "{name}"
        );
        assert_eq!(
            timers(&help),
            accepted(&registry, example, r#"(at: "1ms", do: Expire("NODE", "Nonsense"))"#),
            "{name}"
        );
    }
}

#[test]
fn help_takes_its_explanations_from_the_protocol_itself() {
    for (protocol, part) in [
        ("Hybrid", "Stamped  A message that contains only its timestamp."),
        ("TransactionsOnRaft", "RequestVote  A candidate asks for a vote."),
        ("TransactionsOnRaft", "Decision  The coordinator's decision."),
        ("LeaderBroadcast", "Total order broadcast by a leader"),
        ("FifoBroadcast", "FIFO broadcast"),
        ("VectorClocks", "Vector clocks"),
        ("Merged", "Tree: Folders"),
    ] {
        let help = stdout(&["help", protocol]);
        assert!(help.contains(part), "{part}\n{help}");
    }
    assert!(!stdout(&["help", "Merged"]).contains("TreeWithCircles"), "no scenario can name this value");
}

#[test]
fn the_help_on_a_property_explains_its_facts() {
    let help = stdout(&["help", "WritesKept"]);
    assert!(help.contains("an acknowledged write") && help.contains("Stored  {key"), "{help}");
    assert!(!help.contains("BecameLeader"), "{help}");
}
