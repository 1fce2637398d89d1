//! The fault model of a scenario: which faults a hunt may cause, and how often. The hunt chooses when.

use super::plan::read;
use pessimist_kernel::search::{Budget, Network};
use pessimist_kernel::{
    Action, CLIENTS, Law, Link, LinkAction, LinkSelector, MessageAction, MessagePattern, NodeAction, NodeSelector,
    Order, Pattern, Plan, Rule, Trigger, breaks,
};
use pessimist_node::{ClockChange, NodeId, SimSpan, SortedMap};
use pessimist_scenario::syntax::{Body, Kind, Node};
use pessimist_scenario::tree::{label, set, value};
use pessimist_scenario::{Arrival, Delays, Scenario};

/// The faults for a scenario that has neither `faults` nor `explore`. Messages can be lost too.
const ALL_KINDS: [&str; 5] = [
    "Crash(Random)",
    "Pause(Random)",
    "Partition(RandomSides)",
    r#"Clock(Random, Step("1s"))"#,
    r#"Clock(Random, Step("-1s"))"#,
];

/// The number of times that stands for no limit.
pub const ANY: u32 = u32::MAX;

/// The label of a mark with which the model of a regression test keeps all its entries as they are written.
pub const AS_WRITTEN: &str = "as-written";

pub struct Model {
    pub faults: Vec<FaultKind>,
    pub losses: Vec<MessageFault>,
    pub duplicates: Vec<MessageFault>,
    /// Whether a message can take any time.
    pub has_late_messages: bool,
    pub has_ordered_links: bool,
    /// Maximum number of nodes of one group that are down at a time.
    pub down: Option<u32>,
    /// The entries of `faults` that happen as they are written: marks, repairs, and faults that depend on each other.
    pub kept: Vec<Node>,
    /// For each of them, its index in `faults`.
    pub kept_entries: Vec<usize>,
    /// For each budget, the number of its faults that a run can have. The faults of one `OneOf` share a budget.
    pub budgets: Vec<u32>,
    /// For each budget that stems from an entry of `faults`, the index of that entry.
    pub entry_of_budget: SortedMap<usize, usize>,
}

/// A fault of nodes or links.
pub struct FaultKind {
    /// Its text in the scenario.
    pub text: String,
    /// Its forms, each as a text and as an action: one for each node that the hunt can choose, or else the fault as it is written.
    pub forms: Vec<(String, Action)>,
    /// `None` if it never ends.
    pub lasting: Option<Law>,
    pub budget: usize,
}

/// The loss or duplication of certain messages.
pub struct MessageFault {
    pub pattern: MessagePattern,
    pub budget: usize,
}

const ANY_MESSAGE: MessagePattern = MessagePattern { kind: None, from: None, to: None };

impl Model {
    pub fn from_scenario(scenario: &Scenario) -> Model {
        let limits = scenario.hunt_limits().unwrap_or_default();
        let mut model = Model {
            faults: Vec::new(),
            losses: Vec::new(),
            duplicates: Vec::new(),
            has_late_messages: limits.delays == Delays::Any,
            has_ordered_links: scenario.exploration.bounds.network == Network::Ordered
                || all_links(&scenario.plan).any(|link| link.order == Order::Fifo),
            down: limits.down,
            kept: Vec::new(),
            kept_entries: Vec::new(),
            budgets: vec![ANY],
            entry_of_budget: SortedMap::new(),
        };
        model.losses = on_links(&scenario.plan, |link| link.loss_ppm > 0);
        model.duplicates = on_links(&scenario.plan, |link| link.duplicate_ppm > 0);
        for (index, entry) in scenario.fault_entries().iter().enumerate() {
            model.add_entry(scenario, index, entry);
        }
        model.add_bounds(scenario);
        if has_no_model(scenario) {
            ALL_KINDS.iter().for_each(|text| model.add(scenario, &read(text), Some(usual_duration(scenario)), 0));
            model.losses.push(MessageFault { pattern: ANY_MESSAGE, budget: 0 });
        }
        model
    }

    /// Returns whether the cluster can work again after its faults. Otherwise any protocol can miss a liveness property.
    pub fn can_become_calm(&self) -> bool {
        self.faults.iter().filter(|fault| fault.lasting.is_none()).all(|fault| match fault.action() {
            Action::Node(NodeAction::Crash, _) => self.down.is_some() || self.budgets[fault.budget] != ANY,
            action => matches!(action, Action::Node(NodeAction::Clock(_), _)),
        })
    }

    /// Iterates over the indexes of the entries of `faults` that a hunt must cause. Late messages stand in for some others, such as a `Lag`.
    pub fn needed_entries<'a>(&'a self, scenario: &'a Scenario) -> impl Iterator<Item = usize> + 'a {
        let of_nodes = self.faults.iter().filter(|fault| self.allows(fault)).map(|fault| fault.budget);
        let of_messages = self.losses.iter().chain(&self.duplicates).map(|fault| fault.budget);
        let taken_over = of_nodes.chain(of_messages).filter_map(|budget| self.entry_of_budget.get(&budget));

        let kept = self.kept_entries.iter().filter(|entry| !self.has_taken_over(**entry));
        taken_over.chain(kept).copied().filter(|entry| is_fault(scenario, &scenario.plan.rules[*entry].action))
    }

    /// Returns whether the hunt chooses the times of the entry of `faults` with this index.
    pub fn has_taken_over(&self, entry: usize) -> bool {
        self.entry_of_budget.values().any(|taken_over| *taken_over == entry)
    }

    /// Returns false for a crash if no node may be down.
    pub fn allows(&self, fault: &FaultKind) -> bool {
        !fault.is_crash() || self.down != Some(0)
    }

    fn keep(&mut self, index: usize, entry: Node) {
        self.kept.push(entry);
        self.kept_entries.push(index);
    }

    fn new_budget(&mut self, times: u32) -> usize {
        self.budgets.push(times);
        self.budgets.len() - 1
    }

    /// Adds what the field `explore` allows.
    fn add_bounds(&mut self, scenario: &Scenario) {
        let bounds = &scenario.exploration.bounds;
        let duplicates = bounds.duplicates.filter(|_| bounds.network != Network::Duplicating);
        let [crashes, drops, duplicates] = [bounds.crashes, bounds.drops, duplicates]
            .map(|most: Budget| (most != Some(0)).then(|| self.new_budget(most.map_or(ANY, u32::from))));
        if let Some(budget) = crashes {
            self.add(scenario, &read(ALL_KINDS[0]), Some(usual_duration(scenario)), budget);
        }
        self.losses.extend(drops.map(|budget| MessageFault { pattern: ANY_MESSAGE, budget }));
        self.duplicates.extend(duplicates.map(|budget| MessageFault { pattern: ANY_MESSAGE, budget }));
    }

    /// Takes over the faults of an entry, or keeps it as it is written.
    fn add_entry(&mut self, scenario: &Scenario, index: usize, entry: &Node) {
        let rule = &scenario.plan.rules[index];
        if !is_taken_over(scenario, entry, rule) {
            return self.keep(index, entry.clone());
        }

        let budget = self.new_budget(times(rule, &scenario.plan));
        self.entry_of_budget.insert(budget, index);
        for (text, action) in choices(entry, rule).into_iter().filter(|(_, action)| is_fault(scenario, action)) {
            match (action, &rule.trigger) {
                (Action::Message(fault), Trigger::On { pattern: Pattern::Message(pattern), .. }) => {
                    let list = if *fault == MessageAction::Drop { &mut self.losses } else { &mut self.duplicates };
                    list.push(MessageFault { pattern: pattern.clone(), budget });
                }
                (Action::Link(LinkAction::Loss(_), LinkSelector::All), _) => {
                    self.losses.push(MessageFault { pattern: ANY_MESSAGE, budget: 0 });
                }
                // Late messages include these.
                (Action::Link(LinkAction::Lag(_) | LinkAction::Hold, _), _) if self.has_late_messages => {}
                _ => {
                    let repaired = is_repaired(action, &scenario.plan).then(|| usual_duration(scenario));
                    self.add(
                        scenario,
                        &without_itself(text, rule, scenario),
                        rule.lasting.clone().or(repaired),
                        budget,
                    );
                }
            }
        }

        // Operations and expectations can refer to the moment.
        if label(entry).is_some() {
            let mut mark = entry.clone();
            set(&mut mark, "do", "Mark");
            self.keep(index, mark);
        }
    }

    fn add(&mut self, scenario: &Scenario, fault: &Node, lasting: Option<Law>, budget: usize) {
        let cluster = &scenario.plan.cluster;
        let form = |fault: &Node| Some((fault.canonical(), scenario.fault(&fault.canonical()).ok()?));
        let at_node = |node: NodeId| {
            let mut fault = fault.clone();
            if let Kind::Word(_, Some(Body::Values(arguments))) = &mut fault.kind {
                arguments[0].kind = Kind::Text(cluster.name(node).to_owned());
            }
            form(&fault)
        };
        let forms: Vec<_> = match form(fault) {
            Some((_, Action::Node(_, NodeSelector::Random))) => servers(&scenario.plan).filter_map(at_node).collect(),
            Some((_, Action::Node(_, NodeSelector::AnyOf(group)))) => {
                cluster.group(&group).iter().copied().filter_map(at_node).collect()
            }
            written => written.into_iter().collect(),
        };
        if !forms.is_empty() {
            self.faults.push(FaultKind { text: fault.canonical(), forms, lasting, budget });
        }
    }
}

impl FaultKind {
    pub fn action(&self) -> &Action {
        &self.forms[0].1
    }

    /// Returns the index of the form that hits a node.
    pub fn form_at(&self, node: NodeId) -> Option<usize> {
        let hits = |action: &Action| matches!(action, Action::Node(_, NodeSelector::Node(it)) if *it == node);
        self.forms.iter().position(|(_, action)| hits(action))
    }

    pub fn is_crash(&self) -> bool {
        matches!(self.action(), Action::Node(NodeAction::Crash, _))
    }

    /// Returns whether it is a crash or a cut. These can overlap, and can end sooner than the scenario says.
    pub fn is_outage(&self) -> bool {
        self.is_crash() || matches!(self.action(), Action::Link(LinkAction::Cut, _))
    }

    /// Returns whether it mostly matters to protocols that read a clock. For others, a held message does the same.
    pub fn is_about_time(&self) -> bool {
        use NodeAction::{Clock, Pause, Slow};
        matches!(self.action(), Action::Node(Pause | Slow(_) | Clock(ClockChange::Step(_) | ClockChange::Freeze), _))
    }
}

impl MessageFault {
    pub fn covers(&self, message: &Arrival) -> bool {
        let MessagePattern { kind, from, to } = &self.pattern;
        from.is_none_or(|it| it == message.from)
            && to.is_none_or(|it| it == message.to)
            && kind.as_ref().is_none_or(|it| it == message.kind)
    }
}

pub fn has_no_model(scenario: &Scenario) -> bool {
    ["faults", "explore"].iter().all(|field| scenario.tree.field(field).is_none())
}

pub fn link(plan: &Plan, from: NodeId, to: NodeId) -> &Link {
    plan.links.get(&(from, to)).unwrap_or(&plan.link)
}

fn all_links(plan: &Plan) -> impl Iterator<Item = &Link> {
    plan.links.values().chain([&plan.link])
}

pub fn is_ordered(plan: &Plan, message: &Arrival) -> bool {
    link(plan, message.from, message.to).order == Order::Fifo
}

/// Iterates over all nodes but the clients, unless there are no others.
pub fn servers(plan: &Plan) -> impl Iterator<Item = NodeId> + '_ {
    let groups = plan.cluster.groups();
    groups
        .iter()
        .filter(|group| groups.len() == 1 || group.name != CLIENTS)
        .flat_map(|group| group.members.iter().copied())
}

fn on_links(plan: &Plan, has_fault: fn(&Link) -> bool) -> Vec<MessageFault> {
    if all_links(plan).all(has_fault) {
        return vec![MessageFault { pattern: ANY_MESSAGE, budget: 0 }];
    }
    let pairs = plan.cluster.ids().flat_map(|from| plan.cluster.ids().map(move |to| (from, to)));
    let faulty = pairs.filter(|(from, to)| from != to && has_fault(link(plan, *from, *to)));
    faulty
        .map(|(from, to)| MessageFault {
            pattern: MessagePattern { kind: None, from: Some(from), to: Some(to) },
            budget: 0,
        })
        .collect()
}

/// Returns the duration of a fault for which the scenario has none: up to a quarter of the run, by our choice.
fn usual_duration(scenario: &Scenario) -> Law {
    Law::Uniform(SimSpan::ZERO, SimSpan(scenario.plan.until.0 / 4))
}

pub fn is_fault(scenario: &Scenario, action: &Action) -> bool {
    scenario.plan.cluster.ids().next().is_some_and(|any| breaks(action, any))
}

/// Returns whether the hunt chooses the times of an entry's faults. It does not if they are one step of several, such as a crash with the
/// loss of that node's disk.
pub fn is_taken_over(scenario: &Scenario, entry: &Node, rule: &Rule) -> bool {
    if scenario.plan.rules.iter().any(|rule| rule.name() == Some(AS_WRITTEN)) {
        return false;
    }

    let follows = |entry: &Node| value(entry, "do").and_then(followed_label).map(str::to_owned);
    let is_repair_of_node =
        |rule: &Rule| matches!(rule.action, Action::Node(NodeAction::Restart | NodeAction::Resume, _));
    let mut all = scenario.fault_entries().iter().zip(&scenario.plan.rules);
    if follows(entry).is_some() {
        return is_repair_of_node(rule)
            && all.any(|(other, rule)| {
                label(other) == follows(entry).as_deref()
                    && follows(other).is_none()
                    && is_taken_over(scenario, other, rule)
            });
    }
    let is_followed = label(entry).is_some()
        && all.any(|(other, rule)| follows(other).as_deref() == label(entry) && !is_repair_of_node(rule));
    let wipes = scenario.plan.rules.iter().any(|rule| matches!(rule.action, Action::Node(NodeAction::Wipe, _)));
    match rule.action {
        Action::Node(NodeAction::Wipe | NodeAction::Crash, _) if wipes => false,
        Action::Message(MessageAction::Delay(_) | MessageAction::Arrive(_)) => false,
        _ => !is_followed && !is_joined(scenario, rule) && is_fault(scenario, &rule.action),
    }
}

/// Returns whether a fault sets off another at once, or is set off by one. Each of them alone can be outside the protocol's model.
fn is_joined(scenario: &Scenario, rule: &Rule) -> bool {
    let rules = &scenario.plan.rules;
    rules.iter().any(|second| {
        let Trigger::On { pattern: Pattern::Fired(first), .. } = second.trigger else { return false };
        let pair = [&rules[first], second];
        second.after.is_none()
            && pair.iter().all(|it| is_fault(scenario, &it.action))
            && pair.iter().any(|it| std::ptr::eq(*it, rule))
    })
}

/// Returns the label in a fault's `Same("label")`.
fn followed_label(fault: &Node) -> Option<&str> {
    match &fault.kind {
        Kind::Word(word, Some(Body::Values(parts))) if word == "Same" => {
            pessimist_scenario::tree::text(parts.first()?)
        }
        Kind::Word(_, Some(Body::Values(parts))) | Kind::Record(Body::Values(parts)) | Kind::List(parts) => {
            parts.iter().find_map(followed_label)
        }
        _ => None,
    }
}

/// Returns the fault of an entry, or each fault of its `OneOf`.
fn choices<'a>(entry: &'a Node, rule: &'a Rule) -> Vec<(&'a Node, &'a Action)> {
    fn parts(node: &Node) -> &[Node] {
        match &node.kind {
            Kind::Word(_, Some(Body::Values(parts))) | Kind::Record(Body::Values(parts)) | Kind::List(parts) => parts,
            _ => &[],
        }
    }
    let Some(text) = value(entry, "do") else { return Vec::new() };
    let Action::OneOf(menu) = &rule.action else { return vec![(text, &rule.action)] };
    let texts = parts(text).iter().flat_map(parts).filter_map(|weighted| parts(weighted).last());
    texts.zip(menu.iter().map(|(_, action)| action)).collect()
}

/// Replaces `Itself` with the node that the trigger names, or else with any server.
fn without_itself(fault: &Node, rule: &Rule, scenario: &Scenario) -> Node {
    let named = match &rule.trigger {
        Trigger::On { pattern: Pattern::Fact(fact), .. } => fact.node,
        Trigger::On { pattern: Pattern::Message(message), .. } => message.from,
        _ => None,
    };
    let mut fault = fault.clone();
    match &mut fault.kind {
        Kind::Word(word, None) if word == "Itself" => {
            fault.kind =
                named.map_or(read("Random").kind, |node| Kind::Text(scenario.plan.cluster.name(node).to_owned()));
        }
        Kind::Word(_, Some(Body::Values(parts))) => {
            parts.iter_mut().for_each(|part| *part = without_itself(part, rule, scenario))
        }
        _ => {}
    }
    fault
}

/// Returns how often a rule can apply. The steps of a clock add up, so they get only as many times as the scenario has on average.
fn times(rule: &Rule, plan: &Plan) -> u32 {
    match &rule.trigger {
        Trigger::Every { gap, from, until, times }
            if rule.lasting.is_none() && matches!(rule.action, Action::Node(NodeAction::Clock(_), _)) =>
        {
            let usual = until.min(&plan.until).0.saturating_sub(from.0) / gap.mean().0.max(1);
            usual.clamp(1, u64::from(*times)) as u32
        }
        Trigger::Every { times, .. } | Trigger::On { times, .. } => *times,
        _ => 1,
    }
}

/// Returns whether another entry can end a fault.
fn is_repaired(fault: &Action, plan: &Plan) -> bool {
    fn repairs(repair: &Action, fault: &Action) -> bool {
        use NodeAction::{Clock, Crash, Disk, Pause, Restart, Resume, Slow};
        match (fault, repair) {
            (_, Action::OneOf(menu)) => menu.iter().any(|(_, repair)| repairs(repair, fault)),
            (Action::Node(_, NodeSelector::Node(one)), Action::Node(_, NodeSelector::Node(other)))
                if one != other =>
            {
                false
            }
            (Action::Node(fault, _), Action::Node(repair, _)) => match (fault, repair) {
                (Disk(one), Disk(other)) => one != other,
                pair => matches!(
                    pair,
                    (Crash, Restart)
                        | (Pause, Resume)
                        | (Slow(_), Slow(SimSpan::ZERO))
                        | (Clock(ClockChange::Freeze), Clock(ClockChange::Thaw))
                ),
            },
            (Action::Link(fault, _), Action::Link(repair, _)) => {
                use LinkAction::{Cut, Heal, Hold, Lag, Loss, Release};
                matches!(
                    (fault, repair),
                    (Cut, Heal) | (Hold, Release) | (Loss(_), Loss(0)) | (Lag(_), Lag(SimSpan::ZERO))
                )
            }
            _ => false,
        }
    }
    plan.rules.iter().any(|rule| repairs(&rule.action, fault))
}
