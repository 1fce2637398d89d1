//! Writes the storm of a model: a scenario with random requests, and random faults that the model allows.
//!
//! Requests and faults begin within the first second. A fault lasts for at most 200 ms, and the run ends after 4 s.

use super::model::Model;
use pessimist::scenario::{Others, Vocabulary};
use pessimist_node::ExcludedFault::*;

/// Returns the groups with their numbers of nodes. Nodes are called `replica1`, `replica2` and so on.
fn groups(model: &Model, vocabulary: &Vocabulary) -> Vec<(String, usize)> {
    let mut groups = model.groups.clone();
    for role in vocabulary.groups {
        groups.entry(role.group.to_owned()).or_insert(role.most.min(3));
    }
    if !groups.contains_key("client") {
        groups.entry(if vocabulary.others == Others::Peers { "peer" } else { "client" }.to_owned()).or_insert(3);
    }
    groups.into_iter().filter(|(_, count)| *count > 0).collect()
}

/// Returns the group whose nodes get the requests.
pub fn askers(model: &Model, vocabulary: &Vocabulary) -> &'static str {
    if groups(model, vocabulary).iter().any(|(group, _)| group == "client") { "client" } else { "peer" }
}

/// Returns the operations that clients choose from.
pub fn operations(model: &Model, vocabulary: &Vocabulary) -> Vec<String> {
    let knows = |operation| vocabulary.operations.contains(&operation);
    let usual: &[&str] = match () {
        () if knows("Txn") => &[
            "Txn([Get(Key), Get(OtherKey), Append(Key, Fresh)])",
            "Txn([Append(Key, Fresh), Append(OtherKey, Fresh)])",
            "Txn([Require(sum: [\"k1\", \"k2\"], at_least: 0), Append(Key, Fresh)])",
            "Txn([Get(Key), Get(OtherKey)])",
        ],
        () if knows("Broadcast") => &["Broadcast(Fresh)"],
        () if knows("Put") => &["Put(Key, Fresh)", "Get(Key)"],
        () if knows("Append") => &["Append(Key, Fresh)", "Get(Key)"],
        () if knows("Do") => &["Do(\"work\", Fresh)"],
        () => &[],
    };
    model.operations.clone().unwrap_or_else(|| usual.iter().map(|it| it.to_string()).collect())
}

fn one_of(choices: &[String]) -> String {
    format!("OneOf([{}])", choices.iter().map(|choice| format!("(1, {choice})")).collect::<Vec<_>>().join(", "))
}

/// Returns the fields of a workload's entry that name the operation.
pub fn request(operation: &str) -> String {
    format!("op: {operation}{}", if operation.contains("Key") { ", keys: Uniform(3)" } else { "" })
}

fn faults(model: &Model, groups: &[(String, usize)]) -> Vec<String> {
    let mut entries = Vec::new();
    let mut nodes = Vec::from_iter((!model.excludes(|it| it == Pause)).then(|| "Pause(Random)".to_owned()));
    for (group, _) in
        groups.iter().filter(|(group, _)| !model.excludes(|it| matches!(it, Crash(nodes) if nodes.include(group))))
    {
        let crash = format!("Crash(AnyOf({group:?}))");
        match model.excludes(|it| matches!(it, Restart(nodes) if nodes.include(group))) {
            false => nodes.push(crash),
            // One node of the group crashes for good.
            true => entries.push(format!("(at: \"0s\", after: Uniform(\"1ms\", \"1s\"), do: {crash})")),
        }
    }
    let with = |always: &[&str], unless_excluded: &[(bool, &[&str])]| -> Vec<String> {
        let allowed = unless_excluded.iter().filter(|(is_excluded, _)| !is_excluded);
        always.iter().chain(allowed.flat_map(|(_, actions)| *actions)).map(|it| it.to_string()).collect()
    };
    let links = with(
        &["Hold(Around(Random))", "Lag(OutOf(Random), \"60ms\")"],
        &[(
            model.excludes(|it| matches!(it, Loss | LossBetweenCorrect)),
            &["Cut(RandomSides)", "Cut(OutOf(Random))", "Cut(Into(Random))", "Loss(All, 0.3)"],
        )],
    );
    let tearing = groups
        .iter()
        .filter(|(group, _)| !model.excludes(|it| matches!(it, TornWrite(nodes) if nodes.include(group))));
    let tears: Vec<String> = tearing.map(|(group, _)| format!("Disk(AnyOf({group:?}), Tears)")).collect();
    let needs_time = model.excludes(|it| matches!(it, ClockError(_) | ClockSkew(_)));
    let needs_rates = needs_time || model.excludes(|it| matches!(it, ClockRate(_) | ClockRateGap(_)));
    let mut machines = with(
        &["Disk(Random, Slow(\"15ms\"))"],
        &[
            (model.excludes(|it| matches!(it, DishonestDisk | DishonestDiskUnlessCopy(_))), &["Disk(Random, Lies)"]),
            (needs_time, &["Clock(Random, Freeze)", "Clock(Random, Step(\"1s\"))", "Clock(Random, Step(\"-1s\"))"]),
            (needs_rates, &["Clock(Random, Rate(300000))", "Clock(Random, Rate(-300000))"]),
        ],
    );
    machines.extend(tears);
    // Half of the faults are so short that messages from before them are still on their way afterwards.
    let lasting = "Mixture([(1, Uniform(\"1ms\", \"15ms\")), (1, Uniform(\"15ms\", \"200ms\"))])";
    for (label, gap, actions) in [("nodes", 70, nodes), ("links", 120, links), ("machines", 100, machines)] {
        // A protocol may exclude both pauses and restarts.
        if actions.is_empty() {
            continue;
        }

        let when = format!("every: Exponential(\"{gap}ms\"), until: \"1s\", lasting: {lasting}");
        entries.push(format!("(label: {label:?}, {when},\n      do: {})", one_of(&actions)));
    }
    entries
}

/// Returns a scenario with the model's protocol and cluster, and these further fields.
pub fn scenario(model: &Model, vocabulary: &Vocabulary, fields: &str) -> String {
    let group = |(group, count): &(String, usize)| {
        format!("{group:?}: {:?}", (1..=*count).map(|number| format!("{group}{number}")).collect::<Vec<_>>())
    };
    let cluster = groups(model, vocabulary).iter().map(group).collect::<Vec<_>>().join(", ");
    format!(
        "Scenario(\n  title: \"Storm\", until: \"4s\",\n  protocol: {},\n  cluster: {{{cluster}}},\n  {fields}\n)\n",
        model.name()
    )
}

/// Returns the storm. If the model has a premise, that is the first expectation.
pub fn storm(model: &Model, vocabulary: &Vocabulary) -> String {
    let mut workload = model.workload.clone();
    let operations = operations(model, vocabulary);
    if !operations.is_empty() {
        workload.push(format!(
            "(think: Exponential(\"40ms\"), until: \"1s\", by: Each({:?}), timeout: \"250ms\", {}, {})",
            askers(model, vocabulary),
            request(&one_of(&operations)),
            model.requests
        ));
    }
    let order = if model.excludes(|it| it == Reordering) { "order: Fifo" } else { "reorder: 0.2" };
    let duplicates = if model.excludes(|it| it == Duplicate) { 0.0 } else { 0.1 };
    let delay = "Mixture([(19, Uniform(\"1ms\", \"5ms\")), (1, Uniform(\"5ms\", \"60ms\"))])";
    let list = |entries: &[String]| entries.iter().map(|entry| format!("\n    {entry},")).collect::<String>();
    let fields = [
        format!("network: (delay: {delay}, duplicate: {duplicates:?}, {order}),"),
        "disk: (sync: Uniform(\"50us\", \"3ms\")),".to_owned(),
        format!("workload: [{}\n  ],", list(&workload)),
        format!("faults: [{}\n  ],", list(&faults(model, &groups(model, vocabulary)))),
        format!("expect: [{}],", [model.provided.as_slice(), &model.promises].concat().join(", ")),
        model.fields.clone(),
    ];
    scenario(model, vocabulary, &fields.join("\n  "))
}
