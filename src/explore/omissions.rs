//! The parts of a scenario that its search does not use, each with the line that would add it.

use pessimist_check::watch::{Goal, JUDGED};
use pessimist_check::{Claim, Invariant, Property, State, condition};
use pessimist_condition::{Formula, formula_of, parse_as_function};
use pessimist_kernel::search::{Network, Space};
use pessimist_kernel::{Action, CLIENTS, LinkAction, MessageAction, NodeAction, NodeSelector, Plan, Trigger};
use pessimist_node::{NodeId, OperationId, Retry, SortedMap, SortedSet, first_contact, quoted};
use pessimist_scenario::{Expectation, Exploration, Registry, Scenario, servers_of_clients};
use pessimist_trace::count_of;

/// The use that a search makes of a fault or an expectation.
enum Use {
    Used,
    /// The search would use it with this text in the field `explore`.
    Needs(String),
    /// The expectation is about all operations of a label, but one of them is enough for the goal of a search.
    NeedsLabels,
    Impossible,
}

/// The faults that are more than another order of events. Every search covers the others, such as pauses and delays.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum FaultKind {
    Crash,
    Loss,
    Duplicate,
    Timeout,
    ClientCrash,
    Clock,
    Disk,
}

/// Returns a sentence for each part of a scenario that its search leaves out.
pub fn search_omissions(registry: &Registry, scenario: &Scenario) -> Vec<String> {
    let faults = fault_kinds(&scenario.plan).into_iter().map(|kind| use_of_fault(scenario, kind));
    let expectations = scenario.expect.iter().map(|it| (it.text.as_str(), use_of_expectation(scenario, it)));

    let mut sentences = Vec::new();
    let mut impossible = Vec::new();
    for (part, usage) in faults.chain(expectations) {
        match usage {
            Use::Used => {}
            Use::Needs(line) => sentences.push(format!("{part}; add explore: ({line})")),
            Use::NeedsLabels => sentences.push(format!(
                "{part} for all its operations; give each its own label, and list them in explore: (eventually: [..])"
            )),
            Use::Impossible => impossible.push(part),
        }
    }
    if !impossible.is_empty() {
        sentences.push(format!("{}; a search cannot check this, but `sweep` can", impossible.join(", ")));
    }

    sentences.extend(further_crashes(scenario));
    sentences.extend(hopes_of_goals(scenario));
    sentences.extend(overlapping_calls(&scenario.plan));
    sentences.extend(mixed_order(scenario));
    sentences.extend(unasked_server(registry, scenario));
    sentences
}

fn fault_kinds(plan: &Plan) -> SortedSet<FaultKind> {
    let mut kinds = SortedSet::new();
    for rule in &plan.rules {
        add_kinds(plan, &rule.action, &mut kinds);
    }
    for link in plan.links.values().chain([&plan.link]) {
        kinds.extend((link.loss_ppm > 0).then_some(FaultKind::Loss));
        kinds.extend((link.duplicate_ppm > 0).then_some(FaultKind::Duplicate));
    }
    kinds.extend((!plan.clocks.is_empty()).then_some(FaultKind::Clock));
    kinds
}

fn add_kinds(plan: &Plan, action: &Action, kinds: &mut SortedSet<FaultKind>) {
    let is_client = |selector: &NodeSelector| match selector {
        NodeSelector::Node(node) => plan.cluster.group(CLIENTS).contains(node),
        NodeSelector::Each(group) | NodeSelector::AnyOf(group) => group == CLIENTS,
        _ => false,
    };
    let kind = match action {
        Action::OneOf(menu) => return menu.iter().for_each(|(_, action)| add_kinds(plan, action, kinds)),
        Action::Node(NodeAction::Crash, node) if is_client(node) => FaultKind::ClientCrash,
        Action::Node(NodeAction::Crash, _) => FaultKind::Crash,
        Action::Node(NodeAction::Expire(_), _) => FaultKind::Timeout,
        Action::Node(NodeAction::Clock(_), _) => FaultKind::Clock,
        Action::Node(NodeAction::Disk(_) | NodeAction::Wipe, _) => FaultKind::Disk,
        Action::Link(LinkAction::Cut | LinkAction::Loss(1..), _) | Action::Message(MessageAction::Drop) => {
            FaultKind::Loss
        }
        Action::Message(MessageAction::Duplicate) => FaultKind::Duplicate,
        _ => return,
    };
    kinds.insert(kind);
}

fn use_of_fault(scenario: &Scenario, kind: FaultKind) -> (&'static str, Use) {
    let bounds = &scenario.exploration.bounds;
    let with = |budget, line: &str| if budget == Some(0) { Use::Needs(line.to_owned()) } else { Use::Used };
    let duplicates = if bounds.network == Network::Duplicating { None } else { bounds.duplicates };
    match kind {
        FaultKind::Crash => ("the scenario's crashes", with(bounds.crashes, "crashes: 1")),
        FaultKind::Loss => ("the scenario's lost messages", with(bounds.drops, "drops: 1")),
        FaultKind::Duplicate => ("the scenario's duplicates", with(duplicates, "duplicates: 1")),
        FaultKind::Timeout => ("the scenario's timeouts", with(bounds.timeouts, "timeouts: 1")),
        FaultKind::ClientCrash => ("crashes of clients", Use::Impossible),
        FaultKind::Clock => ("faults of clocks", Use::Impossible),
        FaultKind::Disk => ("faults of disks", Use::Impossible),
    }
}

fn use_of_expectation(scenario: &Scenario, Expectation { claim, text, .. }: &Expectation) -> Use {
    // A search requires a violation only if its own list `expect` does.
    let as_violation = |usage| match usage {
        Use::Impossible => Use::Impossible,
        _ if scenario.exploration.expect.iter().any(|own| own.claim == *claim) => Use::Used,
        _ => Use::Needs(format!("expect: [{text}]")),
    };
    match claim {
        Claim::Holds(property) => use_of_property(scenario, *property),
        Claim::Violated(property) => as_violation(use_of_property(scenario, *property)),
        Claim::Always(invariant) => use_of_condition(scenario, invariant),
        Claim::Not(inner) => match &**inner {
            Claim::Always(invariant) => as_violation(use_of_condition(scenario, invariant)),
            _ => Use::Impossible,
        },
        Claim::Ok(label) if operations(scenario, label).len() > 1 => Use::NeedsLabels,
        Claim::Ok(label) => use_of_state(scenario, &State::Ok(label.clone())),
        Claim::Eventually { that, after: None, within: None } => use_of_state(scenario, that),
        _ => Use::Impossible,
    }
}

fn use_of_property(scenario: &Scenario, property: Property) -> Use {
    let is_among = |all: &[Property]| property.parts().iter().all(|part| all.contains(part));
    if is_among(&scenario.exploration.wanted.always) {
        Use::Used
    } else if is_among(JUDGED) {
        Use::Needs(format!("always: [{property}]"))
    } else {
        Use::Impossible
    }
}

fn use_of_condition(scenario: &Scenario, invariant: &Invariant) -> Use {
    if scenario.exploration.invariants.iter().any(|searched| searched.text() == invariant.that.trim()) {
        return Use::Used;
    }
    let parsed =
        parse_as_function(&invariant.that).or_else(|| condition(&invariant.that, &scenario.plan.cluster).ok());
    let Some(parsed) = parsed else { return Use::Impossible };
    if invariant.after.is_some() || parsed.beyond_searches().is_some() {
        return Use::Impossible;
    }

    // Only this network remembers the messages that were sent.
    let is_about_sent = formula_of(&parsed).and_then(Formula::about_sent).is_some();
    let network = if is_about_sent { "network: Duplicating, drops: 0, " } else { "" };
    Use::Needs(format!("{network}always: [{}]", quoted(&invariant.that)))
}

fn use_of_state(scenario: &Scenario, state: &State) -> Use {
    match Goal::from_state(state, |label| operations(scenario, label)) {
        Some(goal) if scenario.exploration.wanted.eventually.contains(&goal) => Use::Used,
        Some(_) => Use::Needs(format!("eventually: [{state:?}]")),
        None => Use::Impossible,
    }
}

fn operations(scenario: &Scenario, label: &str) -> Vec<OperationId> {
    let commands = scenario.plan.commands().unwrap_or_default();
    let labelled = commands.iter().filter(|command| scenario.plan.rules[command.rule].name() == Some(label));
    labelled.map(|command| command.operation.id).collect()
}

/// Says that a search allows some crashes, but fewer than the scenario lists.
fn further_crashes(scenario: &Scenario) -> Option<String> {
    let allowed = scenario.exploration.bounds.crashes.filter(|count| *count > 0)?;
    let crashes = scenario.plan.rules.iter().filter(|rule| matches!(rule.action, Action::Node(NodeAction::Crash, _)));
    let listed = crashes.count();
    (listed > usize::from(allowed))
        .then(|| format!("all {listed} crashes in one run; write explore: (crashes: {listed})"))
}

/// Returns the runs that a search for goals of every run leaves out, because it assumes that things go on.
fn hopes_of_goals(scenario: &Scenario) -> Vec<String> {
    let Exploration { bounds, ends, .. } = &scenario.exploration;
    let omitted = [
        (
            bounds.crashes != Some(0),
            "runs in which a crashed node stays down, or misses an operation; in a search it restarts, and the operation waits",
        ),
        (
            bounds.network == Network::Duplicating,
            "runs in which a message arrives only once, and too early; with network: Duplicating it keeps arriving",
        ),
    ];
    let applying = omitted.into_iter().filter(|(applies, _)| *applies && !ends.is_empty());
    applying.map(|(_, sentence)| sentence.to_owned()).collect()
}

/// Says that a search starts the operations of a node one after the other, if a run may not.
fn overlapping_calls(plan: &Plan) -> Option<String> {
    let nodes = nodes_with_overlapping_calls(plan);
    let how =
        "a search starts them in the order of the file, each after the last has ended. `sweep` lets them overlap";
    (!nodes.is_empty()).then(|| format!("operations of {} that overlap; {how}", nodes.join(", ")))
}

/// Returns the nodes that can get an operation while another one is in progress. Only a loop waits for its last operation.
pub fn nodes_with_overlapping_calls(plan: &Plan) -> Vec<&str> {
    let mut last_rules = SortedMap::new();
    let mut nodes = SortedSet::new();
    for command in plan.commands().unwrap_or_default() {
        let is_loop = matches!(plan.rules[command.rule].trigger, Trigger::Loop { .. });
        if last_rules.insert(command.client, command.rule).is_some_and(|rule| rule != command.rule || !is_loop) {
            nodes.insert(command.client);
        }
    }
    nodes.into_iter().map(|node| plan.cluster.name(node)).collect()
}

/// Returns a sentence for each omission that only the search itself knows of. `cut_short` has the marks of goals that some run had not
/// reached when it had used up its timeouts.
pub fn result_omissions(exploration: &Exploration, space: &dyn Space, cut_short: u64) -> Vec<String> {
    let Exploration { bounds, wanted, ends, .. } = exploration;
    let mut sentences = Vec::new();

    for (index, goal) in ends.iter().enumerate() {
        if let Some(timeouts) = bounds.timeouts.filter(|_| cut_short >> wanted.eventually(index) & 1 == 1) {
            sentences.push(format!(
                "runs that have not reached {goal} after {}, while a timer is still set; they may never reach it. Allow more timeouts, or use `hunt`",
                count_of(timeouts.into(), "timeout")
            ));
        }
    }

    if space.sees_messages() && bounds.duplicates != Some(0) && bounds.network != Network::Duplicating {
        let how = "in a search, the copy is in flight only after the original has arrived";
        sentences.push(format!("a message and its duplicate in flight together; {how}"));
    }
    sentences
}

/// Says that a search has one kind of network, if only some links of the scenario keep their order.
fn mixed_order(scenario: &Scenario) -> Option<String> {
    let Plan { link, links, .. } = &scenario.plan;
    let is_mixed = links.values().any(|other| other.order != link.order);
    let is_unordered = scenario.exploration.bounds.network != Network::Ordered;
    (is_mixed && is_unordered)
        .then(|| "order: Fifo on single links; explore: (network: Ordered) orders all links".to_owned())
}

/// Says that a built-in client asks only some servers, if it has too few retries to reach all of them.
fn unasked_server(registry: &Registry, scenario: &Scenario) -> Option<String> {
    let servers = servers_of_clients(registry, scenario)?;
    let cluster = &scenario.plan.cluster;
    let has_retries =
        scenario.exploration.bounds.timeouts.is_none_or(|count| usize::from(count) + 1 >= servers.len());

    let mut contacts: SortedMap<NodeId, NodeId> = SortedMap::new();
    for command in scenario.plan.commands().ok()? {
        let reaches_all = has_retries && command.operation.retry == Retry::UntilTimeout;
        if !reaches_all && !servers.contains(&command.client) {
            contacts.insert(command.client, first_contact(cluster, command.client, servers)?);
        }
    }

    let (client, contact) = contacts.iter().next_back()?;
    let other = servers.iter().find(|server| *server != contact)?;
    let pairs =
        contacts.iter().map(|(client, server)| format!("{} asks {}", cluster.name(*client), cluster.name(*server)));
    Some(format!(
        "requests to other servers: {}, until a timeout or a redirect. Try contacts: {{{:?}: {:?}}}",
        pairs.collect::<Vec<_>>().join(", "),
        cluster.name(*client),
        cluster.name(*other)
    ))
}
