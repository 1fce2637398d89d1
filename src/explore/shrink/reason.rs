//! The rules that keep the reason of a failure, so that a smaller run shows the same mistake as the original run.
//!
//! The smaller run fails [in the same way](super::failure). If a [correct protocol](Control::Corrected) is known, it must pass the smaller run.
//! And the smaller run has no difficulties that the scenario does not have:
//!
//! - The protocol keeps its settings, unless the run stays too long for a screen and the correct protocol passes with the new ones. An operation keeps its kind, unless the scenario also uses the simpler kind.
//! - Each fault is one that an entry of the scenario [could cause](super::model) in the smaller run.
//! - Each group except clients keeps a member. If the failure is that of a function, all nodes stay, because it may count on them.
//! - Links that keep the order of messages still do, and lose a message only if they can in the scenario.
//! - The field `hunt` still applies: no more nodes are down, and with bounded delays the run gets no schedule.
//! - No process restarts, unless one does in the scenario, because a protocol that stores nothing on disk may rely on
//!   that.
//! - Fields that limit an entry stay: without `lasting` a crash would last forever, without `times` a client would never stop,
//!   and without `delay` a calm network would become a lively one.
//!
//! If no correct protocol is known, further rules stand in for it:
//!
//! - If something did not happen, everything stays that a correct protocol may need for it: time, nodes, and faults that repair
//!   something. For example, fewer answers to fewer requests are not a mistake of the protocol. Operations can go if the scenario passes
//!   [without faults](Control::WithoutFaults) before and after, or if they cannot influence the operation of a claim.
//! - A claim can be true only of the situation that its scenario sets up. Then the faults and nodes stay, and the operations that can
//!   influence it. That is assumed if the scenario makes a timer expire, if the claim reads the time, or if its operation never began.
//! - If a property also demands progress, a schedule leaves no work unfinished.
//! - An operation that is sent only once does not get retries: a correct protocol may apply a repeated write twice.
//! - If a write is lost and crashed processes stay down, all servers stay: with fewer of them, a crash could take every copy.
//! - The protocol may rely on time, unless the property forbids that or the scenario has a schedule already. So the run keeps its times,
//!   unless it has a schedule in which no timer and no clock influences a node: see `script/durations.rs`.
//! - A schedule cannot show a pause, a wrong clock or a slow disk, because nothing has a duration in it. If one of these is a cause,
//!   the run does not get a fixed order of events. An entry of `faults` is a cause if the scenario without
//!   it does not fail in this way, neither with its own seed nor with the next [`SEEDS`] seeds. An entry that chooses among several kinds of
//!   faults does not count as a cause.
//!
//! A crash that is a cause need not stay in a schedule. It may only have kept a message from arriving, and a schedule does that without it.

use super::control::Control;
use super::failure::Sought;
use super::keep::Keep;
use super::model::FaultModel;
use super::tree::{self, Path};
use pessimist_check::{Claim, Measure, Property, Timing, condition, condition_of, definition_of};
use pessimist_condition::Condition;
use pessimist_kernel::{Action, CLIENTS, LinkAction, NodeAction, Plan, Rule, Trigger, has_drawn_key};
use pessimist_node::{DiskMode, Op, SimTime};
use pessimist_scenario::syntax::{Body, Kind, Node};
use pessimist_scenario::{Delays, Failure, FieldKind, Registry, Runner, Scenario};

/// Number of additional seeds with which a scenario is tried without a fault. Our choice: a fault that is rarely
/// needed is not a cause.
const SEEDS: u64 = 3;

/// A scenario that is ready to run.
pub struct PreparedScenario {
    pub scenario: Scenario,
    pub runner: Box<dyn Runner>,
}

pub struct Reason<'a> {
    registry: &'a Registry,
    pub sought: Sought,
    pub control: Option<Control>,
    pub keep: &'a Keep,
    /// Whether the scenario contains the operation `Put`.
    pub has_put: bool,
    /// Whether processes restart in the scenario.
    pub restarts: bool,
    /// Whether the scenario's network or faults can lose messages.
    pub loses: bool,
    /// The faults that are possible; `None` if the scenario does not say.
    pub model: Option<FaultModel>,
    /// Maximum number of nodes of one group that are down at a time.
    pub down: Option<u32>,
    /// Whether a schedule can show the failure, all its causes, and all parts that the user wants to keep.
    pub fits_a_schedule: bool,
    /// Whether a correct protocol may fail in a schedule, because timers fire early and clocks stand still.
    pub may_rely_on_time: bool,
    /// The kinds of timers that the scenario itself lets expire early.
    pub early_timers: Vec<String>,
    /// Whether runs start processes. They need time to pass, so they never get a schedule.
    pub starts_processes: bool,
    /// Whether a correct protocol may miss the claim in any other situation.
    needs_its_setup: bool,
    /// Whether a correct protocol may lose data with fewer servers.
    needs_all_servers: bool,
    /// The groups of the original scenario, each with the number of its members.
    groups: Vec<(String, usize)>,
    /// The original protocol with its settings.
    protocol: String,
    /// The end of the original scenario.
    pub until: SimTime,
}

impl<'a> Reason<'a> {
    /// Collects the rules for a scenario. It takes the first of `controls` that passes.
    pub fn new(
        registry: &'a Registry,
        scenario: &Scenario,
        sought: Sought,
        controls: Vec<Control>,
        keep: &'a Keep,
    ) -> Self {
        let runner = registry.prepare(scenario).ok();
        let starts_processes = runner.as_ref().is_some_and(|runner| runner.protocol().starts_processes);
        let limits = scenario.hunt_limits().unwrap_or_default();
        let is_asynchronous = sought.property().is_some_and(|it| definition_of(it).timing == Timing::OrderOnly);
        let mut reason = Reason {
            loses: scenario.can_lose_messages(),
            model: None,
            down: limits.down,
            needs_its_setup: is_about_the_setup(&sought, scenario),
            needs_all_servers: matches!(sought.property(), Some(Property::AcksDurable | Property::WritesKept))
                && faults(scenario).any(|(_, action)| matches!(action, Action::Node(NodeAction::Crash, _))),
            registry,
            sought,
            control: None,
            keep,
            has_put: scenario.plan.rules.iter().any(|rule| puts(&rule.action)),
            restarts: scenario.plan.schedule.is_some()
                || scenario.plan.rules.iter().any(|rule| restarts(rule, &rule.action)),
            fits_a_schedule: keep.fits_a_schedule() && !starts_processes && limits.delays == Delays::Any,
            may_rely_on_time: !is_asynchronous && !keep.has_any_timing && scenario.plan.schedule.is_none(),
            early_timers: scenario.plan.rules.iter().flat_map(|rule| expired_timers(&rule.action)).collect(),
            starts_processes,
            groups: groups(&scenario.tree),
            protocol: scenario.protocol.text(),
            until: scenario.plan.until,
        };
        reason.control = controls.into_iter().find(|control| {
            let changed = reason.prepare(&control.applied_to(&scenario.tree));
            let judged = changed.map(|changed| changed.runner.judge(scenario.plan.seed));
            // A count needs all its operations, whether the run has faults or not.
            let is_count = matches!(reason.sought.claim(), Some(Claim::AtLeast(..) | Claim::Not(_)));
            let is_needed =
                control.is_protocol() || !reason.sought.is_safety() && !is_count && !reason.needs_its_setup;
            is_needed
                && judged.is_some_and(|judged| match judged {
                    Ok(judged) => reason.sought.is_absent_from(&judged),
                    Err(failure) => matches!(failure, Failure::Stuck(_)),
                })
        });
        if reason.knows_correct() {
            // Whatever anomaly the correct protocol lacks comes from the same mistake.
            reason.sought.anomaly = None;
        }
        reason.may_rely_on_time &= !reason.knows_correct();
        let runner = runner.filter(|_| !scenario.fault_entries().is_empty() || scenario.plan.schedule.is_some());
        reason.model = runner.and_then(|it| FaultModel::from_run(scenario, &*it, keep, reason.may_rely_on_time));
        reason.needs_its_setup &= !reason.knows_correct();
        reason.needs_all_servers &= !reason.knows_correct() && !reason.restarts;
        reason.needs_all_servers |= limits.down.is_some();
        reason.fits_a_schedule &= match reason.sought.property() {
            Some(property) if definition_of(property).timing == Timing::AboutClocks => false,
            Some(_) => reason.sought.is_safety() || reason.knows_correct(),
            None => reason.sought.claim().is_some() && reason.sought.is_final() && !reason.needs_its_setup,
        };
        if !reason.knows_correct() && reason.fits_a_schedule {
            reason.fits_a_schedule = reason.can_schedule_causes(scenario);
        }
        reason
    }

    /// Returns whether a schedule can show all causes of the failure.
    fn can_schedule_causes(&self, scenario: &Scenario) -> bool {
        let mut others = faults(scenario).filter(|(_, action)| !is_schedulable(action));
        !others.any(|(path, _)| self.is_cause(scenario, &path))
    }

    /// Returns whether the scenario fails in this way only with that part.
    fn is_cause(&self, scenario: &Scenario, path: &Path) -> bool {
        // A fault to which other entries refer cannot be left out anyway.
        let Some(other) = tree::without(&scenario.tree, path).and_then(|tree| self.prepare(&tree)) else {
            return false;
        };
        let seed = scenario.plan.seed;
        (seed..=seed.saturating_add(SEEDS)).all(|seed| self.sought.in_run(other.runner.as_ref(), seed).is_none())
    }

    /// Returns `None` if the tree is not a scenario that can be run.
    pub fn prepare(&self, tree: &Node) -> Option<PreparedScenario> {
        let scenario = tree::scenario(tree)?;
        Some(PreparedScenario { runner: self.registry.prepare(&scenario).ok()?, scenario })
    }

    pub fn knows_correct(&self) -> bool {
        self.control.as_ref().is_some_and(Control::is_protocol)
    }

    /// Returns whether a long run is first shrunk as a script. Otherwise a smaller scenario with other seeds does more.
    pub fn begins_with_script(&self) -> bool {
        !self.knows_correct() || self.keep.is_find
    }

    /// Returns whether the run may get less time and fewer nodes than a correct protocol might need, because that makes no difference
    /// to the failure or because the correct protocol checks it.
    pub fn is_free(&self) -> bool {
        self.sought.is_safety() && !self.needs_its_setup || self.knows_correct()
    }

    /// Returns whether operations may go or change, whatever they are.
    pub fn frees_operations(&self) -> bool {
        let is_helped = matches!(self.sought.claim(), None | Some(Claim::AtMost(..)));
        self.is_free() || self.control.is_some() || is_helped && !self.needs_its_setup
    }

    /// Returns whether a part of a scenario may be left out.
    pub fn can_go(&self, scenario: &Scenario, path: &[String]) -> bool {
        let (tree, is_free) = (&scenario.tree, self.is_free());
        if self.keep.covers(tree, path) {
            return false;
        }
        let names: Vec<&str> = path.iter().map(String::as_str).collect();
        let faults = self.frees_faults();
        match names[..] {
            [field] if FieldKind::from_name(field).is_optional() => true,
            ["cluster", _] | ["cluster", _, _] => self.frees_operations(),
            ["workload"] => is_free,
            ["workload", _] => is_free || self.operation_can_go(scenario, path),
            ["workload", _, "op", _] | ["faults", _, "do", _] | ["until"] => is_free,
            ["workload", _, "timeout" | "retry"] => self.knows_correct(),
            ["faults"] | ["clocks" | "service"] | ["clocks" | "service", _] | ["sync_holds"] => faults,
            ["faults", _] => faults && (is_free || !tree::entry(tree, path).is_some_and(mends)),
            ["protocol", "delays", _] => self.starts_processes,
            ["disk" | "disks"] => faults && is_harsh(&scenario.plan),
            ["network", .., "loss" | "duplicate" | "reorder"] => faults,
            // Without these settings a message may arrive earlier, and others may have to wait for its effects.
            ["network", "links"] | ["network", "links", _] => is_free,
            _ => false,
        }
    }

    /// Returns whether faults may go.
    pub fn frees_faults(&self) -> bool {
        // With fewer faults these happen even earlier.
        let is_helped = match self.sought.claim() {
            None | Some(Claim::AtMost(..) | Claim::Ok(_) | Claim::Durable(_) | Claim::Eventually { .. }) => true,
            Some(Claim::AtLeast(measure, _)) => {
                matches!(measure, Measure::Returned | Measure::Delivered | Measure::Committed)
            }
            Some(_) => false,
        };
        // A missing event may need a fault: a snapshot, for example, is sent only to a server that was cut off.
        self.is_free() || (is_helped || self.control.is_some()) && !self.needs_its_setup
    }

    /// Returns whether an entry of the workload may go if no correct protocol is known and something did not happen.
    fn operation_can_go(&self, scenario: &Scenario, path: &[String]) -> bool {
        let asks = |rule: &&Rule| rule.action.asker().is_some();
        let rules: Vec<&Rule> = scenario.plan.rules.iter().filter(asks).collect();
        let Some(rule) = path[1].parse().ok().and_then(|index: usize| rules.get(index)) else { return false };
        if self.frees_operations() {
            // A task after the last fault, such as a request to sync, may be the only way to repair its damage.
            let is_late = !matches!(rule.trigger, Trigger::At(time) if time < last_disturbance(scenario));
            let is_task =
                matches!(&rule.action, Action::Operation { op: op @ Op::Do(..), .. } if op.transaction().is_none());
            return !(is_task && is_late && is_once(rule) && scenario.tree.field("faults").is_some());
        }
        let label = self.sought.claim().and_then(Claim::label);
        let claimed = rules.iter().find(|rule| label.is_some() && rule.name() == label);
        claimed.is_some_and(|claimed| is_independent(rule, claimed))
    }

    /// Returns whether a smaller tree still has a member of each group except clients, and each node that the protocol's settings or data need.
    pub fn has_all_groups(&self, tree: &Node) -> bool {
        if !self.knows_correct() && tree::value(tree, "protocol").is_none_or(|it| it.canonical() != self.protocol) {
            return false;
        }
        let left = groups(tree);
        if self.sought.claim().and_then(condition_of).and_then(Condition::function).is_some() {
            return left == self.groups;
        }
        self.groups.iter().filter(|(name, _)| !is_client(name)).all(|(name, members)| {
            left.iter().any(|(other, left)| other == name && (left == members || !self.needs_all_servers))
        })
    }

    /// Returns whether a smaller tree has enough nodes for a correct protocol to finish.
    pub fn has_enough_nodes(&self, tree: &Node) -> bool {
        let left = groups(tree);
        if !self.has_all_groups(tree) {
            return false;
        }
        if self.is_free() || left == self.groups {
            return true;
        }
        let is_calm = tree.field("faults").is_none();
        let has_settings = tree.field("protocol").is_some_and(|protocol| !protocol.value.fields().is_empty());
        let is_group = |(name, members): &(String, usize)| {
            left.iter().any(|(other, left)| other == name && *left >= 2.min(*members))
        };
        is_calm && !has_settings && self.groups.iter().all(is_group)
    }
}

/// Returns whether a missed claim seems to be about one situation, and not about all runs of the protocol.
fn is_about_the_setup(sought: &Sought, scenario: &Scenario) -> bool {
    let Some(claim) = sought.claim() else { return false };
    let has_time = |text: &str| condition(text, &scenario.plan.cluster).is_ok_and(|parsed| parsed.reads_time());
    sought.lacks_label()
        || faults(scenario).any(|(_, action)| matches!(action, Action::Node(NodeAction::Expire(_), _)))
        || matches!(claim, Claim::Always(invariant) if has_time(&invariant.that))
}

/// Returns whether a rule applies only once.
pub fn is_once(rule: &Rule) -> bool {
    !matches!(rule.trigger, Trigger::Every { .. } | Trigger::Loop { .. } | Trigger::On { times: 2.., .. })
}

/// Returns the last time at which a scenario plans to start a fault or to repeat an operation.
pub fn last_disturbance(scenario: &Scenario) -> SimTime {
    let Plan { rules, until, .. } = &scenario.plan;
    let time = |rule: &Rule| match (&rule.trigger, &rule.action) {
        (_, Action::Ask(_) | Action::Mark) => None,
        (Trigger::Every { until: last, .. } | Trigger::Loop { until: last, .. }, _) => {
            (last < until).then_some(*last)
        }
        (Trigger::At(time), action) if action.asker().is_none() => Some(*time),
        _ => None,
    };
    rules.iter().filter_map(time).max().unwrap_or(SimTime::ZERO).min(*until)
}

/// Returns whether the operations of a rule cannot change the result of those of `claimed`: they only read, or use other keys.
fn is_independent(rule: &Rule, claimed: &Rule) -> bool {
    let (Action::Operation { op, .. }, Action::Operation { op: wanted, .. }) = (&rule.action, &claimed.action) else {
        return false;
    };
    let (keys, needed) = (op.keys(), wanted.keys());
    let is_apart = !keys.is_empty() && !needed.is_empty() && keys.iter().all(|key| !needed.contains(key));
    op.is_read() || is_apart && !has_drawn_key(op)
}

/// Returns whether an action of a rule can restart a process.
fn restarts(rule: &Rule, action: &Action) -> bool {
    match action {
        Action::Node(NodeAction::Restart, _) => true,
        Action::Node(NodeAction::Crash, _) => rule.lasting.is_some(),
        Action::OneOf(menu) => menu.iter().any(|(_, action)| restarts(rule, action)),
        _ => false,
    }
}

/// Returns the kinds of timers that an action can let expire.
fn expired_timers(action: &Action) -> Vec<String> {
    match action {
        Action::Node(NodeAction::Expire(kind), _) => vec![kind.clone()],
        Action::OneOf(menu) => menu.iter().flat_map(|(_, action)| expired_timers(action)).collect(),
        _ => Vec::new(),
    }
}

fn puts(action: &Action) -> bool {
    match action {
        Action::Operation { op, .. } => matches!(op, Op::Put(..)),
        Action::OneOf(menu) => menu.iter().any(|(_, action)| puts(action)),
        _ => false,
    }
}

/// Returns the entries of `faults` that do exactly one thing, each with its action.
fn faults(scenario: &Scenario) -> impl Iterator<Item = (Path, &Action)> {
    let rules = scenario.plan.rules.iter().take(scenario.fault_entries().len());
    let all = rules.enumerate().map(|(index, rule)| (vec!["faults".to_owned(), index.to_string()], &rule.action));
    all.filter(|(_, action)| !matches!(action, Action::OneOf(_)))
}

/// Returns whether a schedule can show a fault by a step or by leaving one out. For example, a lost, held or late message does not arrive.
fn is_schedulable(action: &Action) -> bool {
    match action {
        Action::Node(action, _) => matches!(action, NodeAction::Crash | NodeAction::Restart | NodeAction::Expire(_)),
        Action::Link(action, _) => !matches!(action, LinkAction::Lag(_)),
        other => matches!(other, Action::Message(_)),
    }
}

/// Returns whether an entry undoes the effects of others, or can do so.
pub fn mends(entry: &Node) -> bool {
    let Some(Node { kind: Kind::Word(word, body), .. }) = entry.field("do").map(|field| &field.value) else {
        return false;
    };
    let is_nothing = match body {
        Some(Body::Values(values)) => {
            values.last().is_some_and(|last| ["0", "0.0", "\"0s\"", "Loses"].contains(&last.canonical().as_str()))
        }
        _ => false,
    };
    is_nothing || ["Restart", "Resume", "Heal", "Release", "Clock"].contains(&word.as_str())
}

/// Returns whether disks are not more reliable than by default.
fn is_harsh(plan: &Plan) -> bool {
    plan.disks.values().chain([&plan.disk]).all(|disk| disk.mode != DiskMode::Keeps)
}

/// Returns whether a group is that of the clients. `name` is its key in the cluster.
fn is_client(name: &str) -> bool {
    name.trim_matches('"') == CLIENTS
}

/// Returns the groups of a cluster, each with the number of its members.
fn groups(tree: &Node) -> Vec<(String, usize)> {
    let Some(Kind::Map(groups)) = tree.field("cluster").map(|cluster| &cluster.value.kind) else { return Vec::new() };
    let size = |members: &Node| if let Kind::List(members) = &members.kind { members.len() } else { 0 };
    groups.iter().map(|(name, members)| (name.canonical(), size(members))).collect()
}
