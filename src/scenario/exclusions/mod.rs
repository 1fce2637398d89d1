//! Finds the faults of a scenario that the essay of its protocol excludes, so that a verdict can say which guarantee they limit.
//!
//! The answer comes from the plan, so it is the same for every seed: a fault counts if some run can have it.
//!
//! Such a fault changes no exit status, because many lessons are about an excluded fault.

mod clocks;

use crate::{Runner, Scenario};
use clocks::Clocks;
use pessimist_check::{Claim, Property};
use pessimist_kernel::search::{Bounds, Network};
use pessimist_kernel::{
    Action, CLIENTS, Choice, Law, Link, LinkAction, LinkSelector, MessageAction, NodeAction, NodeSelector, OnCut,
    Order, Pattern, Plan, Rule, Trigger,
};
use pessimist_node::{DiskMode, ExcludedFault, Exclusion, NodeId, Nodes};
use pessimist_trace::listed;

impl Scenario {
    /// Returns the exclusions on which the expectations of a scenario depend.
    pub fn exclusions_for(&self, runner: &dyn Runner) -> Vec<Exclusion> {
        let is_expected = |name| self.expect.is_empty() || self.expect.iter().any(|it| mentions(&it.claim, name));
        runner
            .protocol()
            .exclusions
            .iter()
            .filter(|exclusion| exclusion.only_for.is_none_or(is_expected))
            .copied()
            .collect()
    }
}

/// Returns the exclusions whose fault some run of a scenario can have.
pub(crate) fn broken_assumptions(scenario: &Scenario, exclusions: &[Exclusion]) -> Vec<Exclusion> {
    let faults = Faults::from_scenario(scenario);
    exclusions.iter().filter(|exclusion| faults.include(exclusion.fault)).copied().collect()
}

impl Scenario {
    /// Returns the note for the verdicts on a scenario's runs; `None` if they can have no excluded fault.
    pub fn exclusion_note(&self, runner: &dyn Runner) -> Option<String> {
        note(self, "scenario", broken_assumptions(self, &self.exclusions_for(runner)))
    }

    /// Returns the note for a failing run that was shrunk. A fault that shrinking has removed is not its cause.
    pub fn shrunk_exclusion_note(&self, shrunk: &Scenario, runner: &dyn Runner) -> Option<String> {
        use ExcludedFault::{Crash, Duplicate, Loss, LossBetweenCorrect, Restart};
        let (before, after) = (Faults::from_scenario(self), Faults::from_scenario(shrunk));

        // A schedule has steps for these faults. It can imitate the others, such as a pause, by the order of its steps.
        let has_step = |fault| matches!(fault, Crash(_) | Restart(_) | Loss | LossBetweenCorrect | Duplicate);
        let can_imitate = |fault| shrunk.plan.schedule.is_some() && !has_step(fault);
        let remains = |fault| before.include(fault) && (can_imitate(fault) || after.include(fault));

        let exclusions = self.exclusions_for(runner).into_iter();
        note(self, "scenario", exclusions.filter(|exclusion| remains(exclusion.fault)).collect())
    }

    /// Returns the note for the verdicts of a search; `None` if its bounds allow no excluded fault.
    pub fn search_exclusion_note(&self, runner: &dyn Runner) -> Option<String> {
        let promises = &self.exploration.wanted.always;
        let is_watched = |name| promises.iter().any(|promise| promise.name() == name);
        let exclusions =
            runner.protocol().exclusions.iter().filter(|exclusion| exclusion.only_for.is_none_or(is_watched));
        let bounds = &self.exploration.bounds;
        let searched = exclusions.filter(|exclusion| is_searched(&self.plan, bounds, exclusion.fault));
        note(self, "search", searched.copied().collect())
    }

    /// Returns whether the network or a fault can lose a message in some run of a scenario.
    pub fn can_lose_messages(&self) -> bool {
        Faults::from_scenario(self).loses(&[])
    }
}

/// Writes one sentence for each guarantee that these exclusions limit.
fn note(scenario: &Scenario, subject: &str, mut exclusions: Vec<Exclusion>) -> Option<String> {
    if exclusions.is_empty() {
        return None;
    }

    exclusions.sort_by_key(|exclusion| exclusion.guarantee);
    let groups = exclusions.chunk_by(|one, other| one.guarantee == other.guarantee);
    let sentences: Vec<String> = groups.map(|group| sentence(&scenario.protocol.name, group)).collect();

    Some(format!("{} This {subject} is outside that model.", sentences.join(" ")))
}

/// Describes exclusions that limit the same guarantee.
fn sentence(protocol: &str, exclusions: &[Exclusion]) -> String {
    let guarantee = exclusions[0].guarantee.unwrap_or("its properties");
    let assumptions: Vec<String> =
        exclusions.iter().map(|exclusion| format!("that {}", assumption(exclusion.fault))).collect();

    format!("To guarantee {guarantee}, {protocol} assumes {}.", listed(&assumptions))
}

/// Describes the absence of a fault.
fn assumption(fault: ExcludedFault) -> String {
    let node = |nodes| match nodes {
        Nodes::All => "node".to_owned(),
        Nodes::Group(group) => format!("{group} node"),
    };
    match fault {
        ExcludedFault::Crash(nodes) => format!("no {} crashes", node(nodes)),
        ExcludedFault::Restart(nodes) => format!("no {} restarts", node(nodes)),
        ExcludedFault::Pause => "no process pauses".to_owned(),
        ExcludedFault::Loss => "no message is lost".to_owned(),
        ExcludedFault::LossBetweenCorrect => "no message is lost between nodes that keep running".to_owned(),
        ExcludedFault::Duplicate => "no message arrives twice".to_owned(),
        ExcludedFault::Reordering => "links keep messages in order".to_owned(),
        ExcludedFault::DishonestDisk => "disks keep what they have synced".to_owned(),
        ExcludedFault::DishonestDiskUnlessCopy(_) => {
            "disks keep what they have synced, unless a copy loses all of it".to_owned()
        }
        ExcludedFault::TornWrite(nodes) => format!("no {} keeps an unsynced write in a crash", node(nodes)),
        ExcludedFault::ClockRate(0) => "no clock drifts".to_owned(),
        ExcludedFault::ClockRate(ppm) => format!("no clock drifts by more than {ppm} ppm"),
        ExcludedFault::ClockRateGap(ppm) => format!("the rates of clocks differ by less than {ppm} ppm"),
        ExcludedFault::ClockError(nodes) => format!("no {} has a clock that is worse than it admits", node(nodes)),
        ExcludedFault::ClockSkew(span) => format!("clocks differ by at most {span}"),
        ExcludedFault::ClockGoesBack => "no wall clock goes back".to_owned(),
    }
}

fn mentions(claim: &Claim, name: &str) -> bool {
    match claim {
        Claim::Holds(property) | Claim::Violated(property) => {
            property.parts().iter().any(|part: &Property| part.name() == name)
        }
        Claim::Not(claim) => mentions(claim, name),
        _ => false,
    }
}

fn members(plan: &Plan, nodes: Nodes) -> impl Iterator<Item = NodeId> + '_ {
    plan.cluster.ids().filter(move |node| nodes.include(&plan.cluster.group_of(*node).name))
}

fn is_client(plan: &Plan, node: NodeId) -> bool {
    plan.cluster.group_of(node).name == CLIENTS
}

fn disk_mode(plan: &Plan, node: NodeId) -> DiskMode {
    plan.disks.get(&node).unwrap_or(&plan.disk).mode
}

fn keeps_unsynced(mode: DiskMode) -> bool {
    matches!(mode, DiskMode::Keeps | DiskMode::Tears)
}

/// Returns the nodes that are an end of all links or messages that a fault hits.
fn named_ends(rule: &Rule, action: &Action) -> Vec<NodeId> {
    use LinkSelector::{Around, Between, Into, OneWay, OutOf};
    let selectors = match (action, &rule.trigger) {
        (Action::Link(_, OneWay(one, other) | Between(one, other)), _) => vec![one, other],
        (Action::Link(_, Around(one) | Into(one) | OutOf(one)), _) => vec![one],
        (Action::Message(_), Trigger::On { pattern: Pattern::Message(message), .. }) => {
            return message.from.into_iter().chain(message.to).collect();
        }
        _ => Vec::new(),
    };
    let named = selectors.into_iter().filter_map(|selector| match selector {
        NodeSelector::Node(node) => Some(*node),
        _ => None,
    });
    named.collect()
}

/// Returns whether a search tries a fault. It takes the disks from the plan, and all other faults from its bounds.
fn is_searched(plan: &Plan, bounds: &Bounds, fault: ExcludedFault) -> bool {
    let crashing = |nodes| members(plan, nodes).filter(|node| bounds.crashes != Some(0) && !is_client(plan, *node));
    match fault {
        ExcludedFault::Crash(nodes) | ExcludedFault::Restart(nodes) => crashing(nodes).next().is_some(),
        ExcludedFault::Loss | ExcludedFault::LossBetweenCorrect => bounds.drops != Some(0),
        ExcludedFault::Duplicate => bounds.duplicates != Some(0) || bounds.network == Network::Duplicating,
        ExcludedFault::Reordering => bounds.network != Network::Ordered,
        ExcludedFault::DishonestDisk | ExcludedFault::DishonestDiskUnlessCopy(_) => {
            crashing(Nodes::All).any(|node| disk_mode(plan, node) == DiskMode::Lies)
        }
        ExcludedFault::TornWrite(nodes) => {
            !bounds.syncs_at_once && crashing(nodes).any(|node| keeps_unsynced(disk_mode(plan, node)))
        }
        ExcludedFault::Pause | ExcludedFault::ClockGoesBack => false,
        // A tick advances one clock while the others stand.
        ExcludedFault::ClockRate(_)
        | ExcludedFault::ClockRateGap(_)
        | ExcludedFault::ClockError(_)
        | ExcludedFault::ClockSkew(_) => bounds.ticks != Some(0),
    }
}

/// The faults that the runs of a scenario can have.
struct Faults<'a> {
    scenario: &'a Scenario,
    plan: &'a Plan,
    /// The actions of all rules, with those of a menu one by one.
    actions: Vec<(&'a Rule, &'a Action)>,
}

impl<'a> Faults<'a> {
    fn from_scenario(scenario: &'a Scenario) -> Self {
        let plan = &scenario.plan;
        let begins = |rule: &&Rule| !matches!(rule.trigger, Trigger::At(time) if time > plan.until);
        let mut open: Vec<_> = plan.rules.iter().filter(begins).map(|rule| (rule, &rule.action)).collect();
        let mut actions = Vec::new();
        while let Some((rule, action)) = open.pop() {
            match action {
                Action::OneOf(menu) => open.extend(menu.iter().map(|(_, action)| (rule, action))),
                _ => actions.push((rule, action)),
            }
        }
        Faults { scenario, plan, actions }
    }

    fn include(&self, fault: ExcludedFault) -> bool {
        let mut all = self.plan.cluster.ids();
        match fault {
            ExcludedFault::Crash(nodes) => members(self.plan, nodes).any(|node| self.crashes(node)),
            ExcludedFault::Restart(nodes) => members(self.plan, nodes).any(|node| self.restarts(node)),
            ExcludedFault::Pause => all.any(|node| self.at(node).any(|(_, action)| *action == NodeAction::Pause)),
            ExcludedFault::Loss => self.loses(&[]),
            ExcludedFault::LossBetweenCorrect => {
                self.loses(&all.filter(|node| self.stops(*node)).collect::<Vec<_>>())
            }
            ExcludedFault::Duplicate => self.duplicates(),
            ExcludedFault::Reordering => self.reorders(),
            ExcludedFault::DishonestDisk => all.any(|node| self.disk_lies(node) || self.is_wiped(node)),
            ExcludedFault::DishonestDiskUnlessCopy(group) => {
                let copies: Vec<NodeId> = members(self.plan, Nodes::Group(group)).skip(1).collect();
                all.any(|node| self.disk_lies(node) || self.is_wiped(node) && !copies.contains(&node))
            }
            ExcludedFault::TornWrite(nodes) => members(self.plan, nodes).any(|node| {
                self.crashes(node) && self.disk_modes(node).any(keeps_unsynced)
                    || self.steps().any(|step| matches!(step, Choice::Crash(crashed, 1..) if *crashed == node))
            }),
            ExcludedFault::ClockRate(ppm) => Clocks::from_faults(self).drift_beyond(ppm),
            ExcludedFault::ClockRateGap(ppm) => Clocks::from_faults(self).rates_differ_by(ppm),
            ExcludedFault::ClockError(nodes) => {
                let clocks = Clocks::from_faults(self);
                members(self.plan, nodes).any(|node| clocks.is_worse_than_admitted(node))
            }
            ExcludedFault::ClockSkew(span) => Clocks::from_faults(self).differ_beyond(span),
            ExcludedFault::ClockGoesBack => Clocks::from_faults(self).can_go_back(),
        }
    }

    /// Iterates over the steps of the schedule, if there is one.
    fn steps(&self) -> impl Iterator<Item = &'a Choice> {
        self.plan.schedule.iter().flat_map(|schedule| &schedule.steps).map(|step| &step.choice)
    }

    /// Iterates over the actions that can hit a node.
    fn at(&self, node: NodeId) -> impl Iterator<Item = (&'a Rule, &'a NodeAction)> + '_ {
        self.actions.iter().filter_map(move |(rule, action)| match action {
            Action::Node(action, selector) if self.can_select(rule, selector, node) => Some((*rule, action)),
            _ => None,
        })
    }

    fn can_select(&self, rule: &Rule, selector: &NodeSelector, node: NodeId) -> bool {
        match selector {
            NodeSelector::Node(named) => *named == node,
            NodeSelector::LeaderOf(group) | NodeSelector::AnyOf(group) | NodeSelector::Each(group) => {
                self.plan.cluster.group_of(node).name == *group
            }
            NodeSelector::Leader | NodeSelector::AFollower | NodeSelector::Random => !is_client(self.plan, node),
            NodeSelector::Same(other) => match &self.plan.rules[*other].action {
                // Rules could refer to each other in a circle, so only one reference is followed.
                Action::Node(_, NodeSelector::Same(_)) => true,
                Action::Node(_, selector) => self.can_select(&self.plan.rules[*other], selector, node),
                _ => true,
            },
            NodeSelector::Itself => match &rule.trigger {
                Trigger::On { pattern: Pattern::Fact(fact), .. } => fact.node.is_none_or(|it| it == node),
                Trigger::On { pattern: Pattern::Message(message), .. } => message.from.is_none_or(|it| it == node),
                _ => true,
            },
        }
    }

    fn crashes(&self, node: NodeId) -> bool {
        self.at(node).any(|(_, action)| *action == NodeAction::Crash)
            || self.steps().any(|step| matches!(step, Choice::Crash(crashed, _) if *crashed == node))
    }

    fn restarts(&self, node: NodeId) -> bool {
        let restarts = |(rule, action): (&Rule, &NodeAction)| match action {
            NodeAction::Crash => rule.lasting.is_some(),
            NodeAction::Restart => self.crashes(node),
            _ => false,
        };
        self.at(node).any(restarts) || self.steps().any(|step| *step == Choice::Restart(node))
    }

    /// Returns whether a node crashes for good in every run.
    fn stops(&self, node: NodeId) -> bool {
        let is_certain = |rule: &Rule| matches!(rule.trigger, Trigger::At(_)) && rule.after.is_none();
        let crashes = |(rule, _): &(&Rule, &Action)| {
            matches!(rule.action, Action::Node(NodeAction::Crash, NodeSelector::Node(named)) if named == node)
                && is_certain(rule)
        };
        self.actions.iter().any(crashes) && !self.restarts(node)
    }

    fn disk_lies(&self, node: NodeId) -> bool {
        self.disk_modes(node).any(|mode| mode == DiskMode::Lies)
    }

    fn is_wiped(&self, node: NodeId) -> bool {
        self.at(node).any(|(_, action)| *action == NodeAction::Wipe)
    }

    fn disk_modes(&self, node: NodeId) -> impl Iterator<Item = DiskMode> + '_ {
        let later = self.at(node).filter_map(|(_, action)| match action {
            NodeAction::Disk(mode) => Some(*mode),
            _ => None,
        });
        later.chain([disk_mode(self.plan, node)])
    }

    /// Iterates over the kinds of links that connect two nodes. A schedule decides about each message by itself, so then there are none.
    fn links(&self) -> impl Iterator<Item = &'a Link> {
        let plan = self.plan;
        let pairs = plan.cluster.len() * plan.cluster.len().saturating_sub(1);
        let special = plan.links.iter().filter(|((from, to), _)| from != to).map(|(_, link)| link);
        let usual = (special.clone().count() < pairs).then_some(&plan.link);
        special.chain(usual).filter(move |_| plan.schedule.is_none())
    }

    /// Returns whether a message can be lost. Faults that only hit the messages from or to one of the nodes `ignored` do not count.
    fn loses(&self, ignored: &[NodeId]) -> bool {
        let loses = |(rule, action): &(&Rule, &Action)| match action {
            _ if named_ends(rule, action).iter().any(|end| ignored.contains(end)) => false,
            Action::Link(LinkAction::Cut, _) => self.links().any(|link| link.on_cut == OnCut::Drop),
            _ => matches!(action, Action::Link(LinkAction::Loss(1..), _) | Action::Message(MessageAction::Drop)),
        };
        self.links().any(|link| link.loss_ppm > 0)
            || self.actions.iter().any(loses)
            || self.steps().any(|step| matches!(step, Choice::Drop(_)))
    }

    fn duplicates(&self) -> bool {
        self.links().any(|link| link.duplicate_ppm > 0)
            || self.actions.iter().any(|(_, action)| matches!(action, Action::Message(MessageAction::Duplicate)))
            || self.steps().any(|step| matches!(step, Choice::Duplicate(_)))
    }

    fn reorders(&self) -> bool {
        if self.plan.schedule.is_some() {
            return self.plan.link.order == Order::Any
                && self.scenario.exploration.bounds.network != Network::Ordered;
        }
        let changes_delays = |link: &Link| {
            self.actions.iter().any(|(_, action)| match action {
                Action::Link(LinkAction::Cut, _) => link.on_cut == OnCut::Hold,
                Action::Link(LinkAction::Lag(_) | LinkAction::Hold, _) => true,
                _ => matches!(action, Action::Message(MessageAction::Delay(_) | MessageAction::Arrive(_))),
            })
        };
        let mut unordered = self.links().filter(|link| link.order == Order::Any);
        unordered.any(|link| !matches!(link.delay, Law::Constant(_)) || link.reorder_ppm > 0 || changes_delays(link))
    }
}
