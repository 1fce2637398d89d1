//! The parts of a scenario that its search or its proof does not use, each with the line that would add it.
//!
//! Both take their faults from the field `explore`. [`FaultKind`] is the one list of the scenario's own faults that they can miss.

use crate::proof::proof_bounds;
use pessimist_check::watch::{Goal, JUDGED};
use pessimist_check::{Claim, Invariant, Property, State, condition};
use pessimist_kernel::search::{Bounds, Network, Space};
use pessimist_kernel::{
    Action, CLIENTS, Choice, Law, Link, LinkAction, MessageAction, NodeAction, NodeSelector, OnCut, Order, Pattern,
    Plan, Rule, Trigger,
};
use pessimist_node::{DiskMode, NodeId, OperationId, Retry, SimSpan, SortedMap, SortedSet, first_contact, quoted};
use pessimist_scenario::{Expectation, Exploration, Registry, Scenario};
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

/// The faults that are more than another order of events. Every search and every proof covers the others, such as a pause.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum FaultKind {
    Crash,
    /// A crash that finds writes which are not durable yet.
    CrashDuringSync,
    Loss,
    /// A slow node loses a message, because too many wait.
    FullInbox,
    Duplicate,
    /// A message overtakes another on its link.
    Reordering,
    Timeout,
    ClientCrash,
    Clock,
    Disk,
}

/// Returns a sentence for each part of a scenario that its search leaves out.
pub fn search_omissions(registry: &Registry, scenario: &Scenario) -> Vec<String> {
    let mut kinds = fault_kinds(&scenario.plan);
    // The default inbox holds far more messages than a state of a search has.
    if scenario.tree.field("inbox").is_none() {
        kinds.remove(&FaultKind::FullInbox);
    }

    let faults = kinds.into_iter().map(|kind| use_of_fault(&scenario.exploration.bounds, kind));
    let expectations = scenario.expect.iter().map(|it| (it.text.as_str(), use_of_expectation(scenario, it)));

    let mut sentences = describe_unused(faults.chain(expectations), "a search");
    sentences.extend(further_crashes(scenario));
    sentences.extend(hopes_of_goals(scenario));
    sentences.extend(overlapping_calls(&scenario.plan));
    sentences.extend(mixed_order(scenario));
    sentences.extend(unasked_server(registry, scenario));
    sentences
}

/// Returns a sentence for each kind of the scenario's faults that its proof leaves out.
pub fn proof_omissions(scenario: &Scenario) -> Vec<String> {
    // In a proof, timers fire at any time.
    let mut bounds = Bounds { timeouts: None, ..proof_bounds(scenario) };

    // If messages stay, one that never arrives stands for a lost one.
    if bounds.network == Network::Duplicating {
        bounds.drops = None;
    }

    let faults = fault_kinds(&scenario.plan).into_iter().map(|kind| use_of_fault(&bounds, kind));
    describe_unused(faults, "a proof")
}

/// Returns whether searches and proofs ignore the setting with this path, such as `network.loss`. They draw no times and no faults.
pub fn is_ignored_by_search(path: &str) -> bool {
    let steps: Vec<&str> = path.split('.').collect();
    matches!(
        steps[..],
        ["network", .., "delay" | "loss" | "duplicate" | "reorder" | "on_cut"]
            | ["clocks", .., "drift" | "rate" | "wander" | "sync" | "leap"]
            | ["disk" | "disks", .., "sync"]
            | ["service" | "inbox" | "faults", ..]
    )
}

/// Writes a sentence for each part that needs another setting, and one for all parts that `tool` can never use.
fn describe_unused<'a>(parts: impl Iterator<Item = (&'a str, Use)>, tool: &str) -> Vec<String> {
    let mut sentences = Vec::new();
    let mut impossible = Vec::new();
    for (part, usage) in parts {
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
        sentences.push(format!("{}; {tool} cannot check this, but `sweep` can", impossible.join(", ")));
    }
    sentences
}

/// Returns the kinds of faults that the runs of a plan can have: by its entries, its steps and its settings.
fn fault_kinds(plan: &Plan) -> SortedSet<FaultKind> {
    let mut kinds = SortedSet::new();
    for rule in &plan.rules {
        add_kinds(plan, rule, &rule.action, &mut kinds);
    }

    let steps = plan.schedule.iter().flat_map(|schedule| &schedule.steps);
    kinds.extend(steps.filter_map(|step| kind_of_step(plan, &step.choice)));

    for link in all_links(plan) {
        let has_varying_delays = link.reorder_ppm > 0 || !matches!(link.delay, Law::Constant(_));
        kinds.extend((link.loss_ppm > 0).then_some(FaultKind::Loss));
        kinds.extend((link.duplicate_ppm > 0).then_some(FaultKind::Duplicate));
        kinds.extend((link.order == Order::Any && has_varying_delays).then_some(FaultKind::Reordering));
    }

    let has_slow_node = plan.service.values().any(|time| *time > SimSpan::ZERO);
    kinds.extend(has_slow_node.then_some(FaultKind::FullInbox));
    kinds.extend((!plan.clocks.is_empty()).then_some(FaultKind::Clock));

    // A search gives each disk its mode. These two modes show only in a crash between a write and the end of its sync.
    let mut disks = plan.disks.values().chain([&plan.disk]);
    let keeps_unsynced = disks.any(|disk| matches!(disk.mode, DiskMode::Keeps | DiskMode::Tears));
    let crashes_in_time = kinds.contains(&FaultKind::Crash) && plan.schedule.is_none();
    kinds.extend((keeps_unsynced || crashes_in_time).then_some(FaultKind::CrashDuringSync));
    kinds
}

/// Adds the kinds of faults of a rule's action. It lists all actions, so that a new one cannot be forgotten.
fn add_kinds(plan: &Plan, rule: &Rule, action: &Action, kinds: &mut SortedSet<FaultKind>) {
    let reordering = all_links(plan).any(|link| link.order == Order::Any).then_some(FaultKind::Reordering);
    let kind = match action {
        Action::OneOf(menu) => return menu.iter().for_each(|(_, action)| add_kinds(plan, rule, action, kinds)),
        Action::Node(action, selector) => match action {
            NodeAction::Crash if selects_client(plan, rule, selector) => Some(FaultKind::ClientCrash),
            NodeAction::Crash => Some(FaultKind::Crash),
            NodeAction::Slow(time) => (*time > SimSpan::ZERO).then_some(FaultKind::FullInbox),
            NodeAction::Expire(_) => Some(FaultKind::Timeout),
            NodeAction::Clock(_) => Some(FaultKind::Clock),
            NodeAction::Disk(_) | NodeAction::Wipe => Some(FaultKind::Disk),
            NodeAction::Restart | NodeAction::Pause | NodeAction::Resume => None,
        },
        Action::Link(action, _) => match action {
            LinkAction::Cut if all_links(plan).all(|link| link.on_cut == OnCut::Hold) => reordering,
            LinkAction::Cut | LinkAction::Loss(1..) => Some(FaultKind::Loss),
            LinkAction::Lag(_) | LinkAction::Hold => reordering,
            LinkAction::Loss(0) | LinkAction::Heal | LinkAction::Release => None,
        },
        Action::Message(action) => match action {
            MessageAction::Drop => Some(FaultKind::Loss),
            MessageAction::Duplicate => Some(FaultKind::Duplicate),
            MessageAction::Delay(_) | MessageAction::Arrive(_) => reordering,
        },
        Action::Operation { .. } | Action::Ask(_) | Action::Mark => None,
    };
    kinds.extend(kind);
}

fn kind_of_step(plan: &Plan, step: &Choice) -> Option<FaultKind> {
    match step {
        Choice::Crash(node, _) if is_client(plan, *node) => Some(FaultKind::ClientCrash),
        Choice::Crash(..) => Some(FaultKind::Crash),
        Choice::Drop(_) => Some(FaultKind::Loss),
        Choice::Duplicate(_) => Some(FaultKind::Duplicate),
        _ => None,
    }
}

/// Returns whether the selector of a rule always stands for a client.
fn selects_client(plan: &Plan, rule: &Rule, selector: &NodeSelector) -> bool {
    let node = match (selector, &rule.trigger) {
        (NodeSelector::Each(group) | NodeSelector::AnyOf(group), _) => return group == CLIENTS,
        (NodeSelector::Node(node), _) => Some(*node),
        (NodeSelector::Itself, Trigger::On { pattern: Pattern::Fact(fact), .. }) => fact.node,
        (NodeSelector::Itself, Trigger::On { pattern: Pattern::Message(message), .. }) => message.from,
        _ => None,
    };
    node.is_some_and(|node| is_client(plan, node))
}

fn is_client(plan: &Plan, node: NodeId) -> bool {
    plan.cluster.group(CLIENTS).contains(&node)
}

fn all_links(plan: &Plan) -> impl Iterator<Item = &Link> {
    plan.links.values().chain([&plan.link])
}

fn use_of_fault(bounds: &Bounds, kind: FaultKind) -> (&'static str, Use) {
    let needs_if = |is_missing, line: &str| if is_missing { Use::Needs(line.to_owned()) } else { Use::Used };
    let with = |budget, line| needs_if(budget == Some(0), line);
    let duplicates = if bounds.network == Network::Duplicating { None } else { bounds.duplicates };

    match kind {
        FaultKind::Crash => ("the scenario's crashes", with(bounds.crashes, "crashes: 1")),
        FaultKind::CrashDuringSync => {
            let has_crashes = bounds.crashes != Some(0);
            ("crashes during a sync", needs_if(has_crashes && bounds.syncs_at_once, "syncs: Later"))
        }
        FaultKind::Loss => ("the scenario's lost messages", with(bounds.drops, "drops: 1")),
        FaultKind::FullInbox if bounds.drops == Some(0) => {
            ("messages that are lost at a full inbox", Use::Needs("drops: 1".to_owned()))
        }
        // Only the network drops messages, and these do not use it.
        FaultKind::FullInbox if bounds.network != Network::Duplicating => {
            ("a node's messages to itself that are lost at its full inbox", Use::Impossible)
        }
        FaultKind::FullInbox => ("full inboxes", Use::Used),
        FaultKind::Duplicate => ("the scenario's duplicates", with(duplicates, "duplicates: 1")),
        FaultKind::Reordering => {
            ("messages that overtake each other", needs_if(bounds.network == Network::Ordered, "network: Unordered"))
        }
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
    let Ok(parsed) = condition(&invariant.that, &scenario.plan.cluster) else { return Use::Impossible };
    if invariant.after.is_some() || parsed.beyond_searches().is_some() {
        return Use::Impossible;
    }

    // Only this network remembers the messages that were sent.
    let is_about_sent = parsed.about_sent().is_some();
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
    let servers = registry.servers_of_clients(scenario)?;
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
