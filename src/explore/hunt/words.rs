//! A fault model in words.

use super::model::{ANY, MessageFault, Model, has_no_model, is_fault, is_taken_over};
use super::workload::allows_early_end;
use pessimist_kernel::search::Network;
use pessimist_kernel::{Action, Order};
use pessimist_node::DiskMode;
use pessimist_scenario::Scenario;
use pessimist_scenario::tree::value;
use pessimist_trace::{count_of, listed};

/// Describes what a hunt lets happen in a scenario, in a few sentences.
pub fn describe_model(scenario: &Scenario) -> Vec<String> {
    let model = Model::from_scenario(scenario);
    let mut sentences = vec![faults(&model), messages(&model, scenario)];
    sentences.extend(
        model.down.map(|most| format!("at most {} of a group down at a time", count_of(most as usize, "node"))),
    );
    let disk = scenario.plan.disk.mode;
    sentences.extend((disk != DiskMode::Loses).then(|| format!("disks have the mode {disk:?}")));

    let entries = scenario.fault_entries().iter().zip(&scenario.plan.rules);
    let kept =
        entries.filter(|(entry, rule)| is_fault(scenario, &rule.action) && !is_taken_over(scenario, entry, rule));
    let kept: Vec<String> = kept.filter_map(|(entry, _)| Some(value(entry, "do")?.canonical())).collect();
    sentences.extend((!kept.is_empty()).then(|| format!("only when the scenario says: {}", kept.join(", "))));
    sentences
        .extend(has_no_model(scenario).then(|| "these are the defaults; the field faults replaces them".to_owned()));
    sentences.extend(
        allows_early_end(scenario).then(|| "the workload can stop early, unless an expectation needs it".to_owned()),
    );
    sentences
}

fn faults(model: &Model) -> String {
    let mut kinds: Vec<(&str, bool, u32)> = Vec::new();
    for fault in model.faults.iter().filter(|fault| model.allows(fault)) {
        let (is_endless, times) = (fault.lasting.is_none(), model.budgets[fault.budget]);
        match kinds.iter_mut().find(|kind| (kind.0, kind.1) == (&fault.text, is_endless)) {
            Some((.., sum)) => *sum = sum.saturating_add(times),
            None => kinds.push((&fault.text, is_endless, times)),
        }
    }
    let words = |(text, is_endless, times)| {
        format!("{text}{}{}", if is_endless { " for good" } else { "" }, how_often(times))
    };
    match kinds.into_iter().map(words).collect::<Vec<_>>().join(", ") {
        none if none.is_empty() => "the hunt adds no crash and no partition".to_owned(),
        some => format!("at any time: {some}"),
    }
}

fn messages(model: &Model, scenario: &Scenario) -> String {
    let (mut possible, mut excluded) = (Vec::new(), Vec::new());
    let is_ordered =
        scenario.plan.link.order == Order::Fifo || scenario.exploration.bounds.network == Network::Ordered;
    for (word, limit) in [
        ("late", model.has_late_messages.then(String::new)),
        ("reordered", (!is_ordered).then(String::new)),
        ("dropped", limit(model, &model.losses)),
        ("duplicated", limit(model, &model.duplicates)),
    ] {
        match limit {
            Some(limit) => possible.push(format!("{word}{limit}")),
            // A cut loses messages too.
            None if word == "dropped" && model.faults.iter().any(|it| matches!(it.action(), Action::Link(..))) => {}
            None => excluded.push(word),
        }
    }
    match (possible.is_empty(), excluded.is_empty()) {
        (true, _) => format!("messages are not {}", excluded.join(" or ")),
        (_, true) => format!("messages can be {}", listed(&possible)),
        _ => format!("messages can be {}, but not {}", listed(&possible), excluded.join(" or ")),
    }
}

/// Describes the limits of a fault of messages. `None` if it cannot happen.
fn limit(model: &Model, faults: &[MessageFault]) -> Option<String> {
    let times = faults.iter().map(|fault| model.budgets[fault.budget]).reduce(u32::saturating_add)?;
    let is_general =
        |MessageFault { pattern, .. }: &MessageFault| pattern.kind.is_none() && pattern.from.or(pattern.to).is_none();
    Some(how_often(times) + if faults.iter().any(is_general) { "" } else { " where the scenario says" })
}

fn how_often(times: u32) -> String {
    match times {
        ANY => String::new(),
        1 => " (once)".to_owned(),
        _ => format!(" ({times} times)"),
    }
}
