//! Finds the faults that are needed to violate a property, by repeating the run without each of them.
//!
//! A fault that appears in a trace near a violation did not necessarily cause it. So the run is repeated without its
//! faults, and without unusual settings that apply from the start. Every random draw has its own key, so everything
//! else stays the same. When nothing more can be left out, the remaining faults still violate the property, and none
//! of them can be removed.

use super::runner::{RecordedRun, Runner};
use pessimist_check::Property;
use pessimist_explain::NeededFault;
use pessimist_explain::internal::{bearing_faults, missed_write};
use pessimist_kernel::internal::breaks;
use pessimist_kernel::{Action, ClockPlan, DiskPlan, Link, Plan, Rule, RuleId, Trigger};
use pessimist_node::internal::{fault_links, fault_message};
use pessimist_node::{
    ClockChange, DiskMode, EventId, Fact, FactKind, Fault, Links, NodeId, Outcome, SimSpan, SimTime,
};
use pessimist_trace::{FaultRecord, Lines, Trace, fact_words};
use std::mem::discriminant;

/// Maximum number of events in all runs of a search for the faults. Our choice: a fraction of a second.
const EVENTS: usize = 400_000;
/// Maximum length of a run without some faults, as a multiple of the original run. A longer run is given up.
const LONGER: usize = 4;
/// Maximum number of faults and unusual settings for which the run is repeated. Our choice.
const PARTS: usize = 24;

/// The outcome to explain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    Broken(Property, EventId),
    /// This client receives this answer, or gives up.
    Told(EventId),
    /// Nodes elect a leader although they have one. The event is a step of that election, or the victory.
    Elected(EventId),
}

impl Effect {
    fn event(self) -> EventId {
        match self {
            Effect::Broken(_, event) | Effect::Told(event) | Effect::Elected(event) => event,
        }
    }
}

/// Returns the faults that are needed for an outcome: together they cause it, and without any of them the outcome
/// would be different.
///
/// Returns an empty list if the outcome happens without any fault. If the run is too long to repeat, returns the
/// faults that can have influenced the outcome according to the trace. Returns `None` if nothing can be left out,
/// because the order of events is fixed.
pub fn needed_faults(runner: &dyn Runner, plan: &Plan, trace: &Trace, effect: Effect) -> Option<Vec<NeededFault>> {
    let is_free = |rule: &Rule| !matches!(rule.trigger, Trigger::Event { .. });
    if plan.schedule.is_some() || !plan.rules.iter().all(is_free) {
        return None;
    }
    let parts = parts(plan);
    // One run without all parts, one without each, and one more to find the event of each part that is needed.
    if parts.len() > PARTS || (2 * parts.len() + 1) * trace.len() > EVENTS {
        return Some(bearing_faults(trace, effect.event()));
    }
    let trials = Trials { runner, plan, trace, effect };
    let mut left_out: Vec<&Part> = parts.iter().collect();
    if parts.is_empty() || trials.comes_about(&left_out)? {
        return Some(Vec::new());
    }
    left_out.clear();
    for part in &parts {
        left_out.push(part);
        if !trials.comes_about(&left_out)? {
            left_out.pop();
        }
    }
    let needed = parts.iter().filter(|part| !left_out.contains(part));
    needed.map(|part| trials.fault_of(part)).collect()
}

/// Returns the faults behind an event at which a property was violated or a client received a wrong answer or none;
/// `None` for any other event.
pub(super) fn faults_behind(
    runner: &dyn Runner,
    plan: &Plan,
    trace: &Trace,
    event: EventId,
) -> Option<Vec<NeededFault>> {
    let judged = if trace.len() > EVENTS / 4 { None } else { runner.judge(plan.seed).ok() };
    let is_here = |property: &&Property| {
        let broken = judged.as_ref().and_then(|judged| judged.judge.violation(**property));
        broken.is_some_and(|broken| broken.event == event)
    };
    let broken = Property::ALL
        .iter()
        .filter(|property| !SEARCHED.contains(property))
        .find(is_here)
        .map(|property| Effect::Broken(*property, event));
    let answered = || is_disappointed(trace, event).then_some(Effect::Told(event));
    let elected = || former_victory(trace, event).map(|_| Effect::Elected(event));
    needed_faults(runner, plan, trace, broken.or_else(answered).or_else(elected)?)
}

/// Returns the kind of fact that shows whether the same step of an election happens in another run; `None` if the event is no such step. A
/// leader that steps down counts as a candidacy, because another node's candidacy causes it.
fn step_of_election(trace: &Trace, event: EventId) -> Option<FactKind> {
    match trace.fact(event)? {
        Fact::BecameLeader { .. } => Some(FactKind::BecameLeader),
        Fact::BecameCandidate { .. } => Some(FactKind::BecameCandidate),
        Fact::BecameFollower { .. } => {
            let own = trace.events_of(trace.node(event)?).take_while(|id| *id < event);
            let is_role = |fact: &&Fact| {
                matches!(fact, Fact::BecameLeader { .. } | Fact::BecameCandidate { .. } | Fact::BecameFollower { .. })
            };
            let last = own.filter_map(|id| trace.fact(id)).filter(is_role).last()?;
            matches!(last, Fact::BecameLeader { .. }).then_some(FactKind::BecameCandidate)
        }
        _ => None,
    }
}

/// Returns the time of the last victory before this step of an election; `None` if this is no step of an election, or the first election.
fn former_victory(trace: &Trace, event: EventId) -> Option<SimTime> {
    step_of_election(trace, event)?;
    let leads = |id: &EventId| matches!(trace.fact(*id), Some(Fact::BecameLeader { .. }));
    let group = |id: EventId| trace.node(id).map(|node| trace.cluster().group_of(node).name.clone());
    let last = (0..event.0).rev().map(EventId).find(|id| leads(id) && group(*id) == group(event))?;
    Some(trace.record(last).time())
}

/// Returns whether a client gives up, is refused, or reads a value that an acknowledged write had already replaced
/// when the read began.
fn is_disappointed(trace: &Trace, event: EventId) -> bool {
    match trace.fact(event) {
        Some(Fact::TimedOut { .. } | Fact::Returned { outcome: Outcome::Failed, .. }) => true,
        Some(Fact::Returned { .. }) => missed_write(trace, event).is_some(),
        _ => false,
    }
}

/// Properties that need a search to check, or that consist of several properties.
const SEARCHED: &[Property] =
    &[Property::Linearizable, Property::SequentiallyConsistent, Property::CausallyConsistent, Property::RaftSafety];

/// A part of a plan that can be left out.
#[derive(Clone, Debug, PartialEq)]
enum Part {
    Rule(RuleId),
    /// The errors of a node's clock from the start.
    Clock(NodeId),
    /// The behaviour of disks from the start: of all disks, or of one node's disk.
    Disk(Option<NodeId>),
    /// The slowness of a node from the start, together with its small inbox.
    Service(NodeId),
    /// Links that differ from the others from the start, all in the same way.
    Links(Vec<(NodeId, NodeId)>),
    /// The loss, duplication and reordering on all links.
    Noise,
}

/// Returns all parts of a plan that can be left out: settings first, then faults, in the order of the scenario.
fn parts(plan: &Plan) -> Vec<Part> {
    let mut parts = Vec::new();
    let errs = |clock: &ClockPlan| *clock != ClockPlan { error: clock.error, ..ClockPlan::default() };
    parts.extend(plan.clocks.iter().filter(|(_, clock)| errs(clock)).map(|(node, _)| Part::Clock(*node)));
    if plan.disk.mode != DiskMode::Loses {
        parts.push(Part::Disk(None));
    }
    let is_odd = |disk: &DiskPlan| disk.mode != DiskMode::Loses || disk.sync != plan.disk.sync;
    parts.extend(plan.disks.iter().filter(|(_, disk)| is_odd(disk)).map(|(node, _)| Part::Disk(Some(*node))));
    let slow = plan.service.iter().filter(|(_, span)| **span > SimSpan::ZERO);
    parts.extend(slow.map(|(node, _)| Part::Service(*node)));
    let mut odd: Vec<(&Link, Vec<(NodeId, NodeId)>)> = Vec::new();
    for (&ends, link) in plan.links.iter().filter(|(ends, link)| is_worse(link, &usual_link(plan, **ends))) {
        match odd.iter_mut().find(|(other, _)| *other == link) {
            Some((_, pairs)) => pairs.push(ends),
            None => odd.push((link, vec![ends])),
        }
    }
    parts.extend(odd.into_iter().map(|(_, pairs)| Part::Links(pairs)));
    if plan.link.loss_ppm + plan.link.duplicate_ppm + plan.link.reorder_ppm > 0 {
        parts.push(Part::Noise);
    }
    let rules = plan.rules.iter().enumerate().filter(|(_, rule)| breaks(&rule.action, plan.cluster.id(0)));
    parts.extend(rules.map(|(id, _)| Part::Rule(id)));
    parts
}

/// Returns whether a link is slower than another, or loses, duplicates or reorders more messages.
fn is_worse(link: &Link, usual: &Link) -> bool {
    link.delay.mean() > usual.delay.mean()
        || link.loss_ppm > usual.loss_ppm
        || link.duplicate_ppm > usual.duplicate_ppm
        || link.reorder_ppm > usual.reorder_ppm
}

/// Returns the default settings of a link: like all others, but with the delay of its cables.
fn usual_link(plan: &Plan, (from, to): (NodeId, NodeId)) -> Link {
    match plan.topology.delay(from, to) {
        Some(delay) => Link { delay, ..plan.link.clone() },
        None => plan.link.clone(),
    }
}

impl Part {
    /// Leaves this part out of a plan. A rule remains as a named moment, because other rules can refer to it.
    fn leave_out(&self, plan: &mut Plan) {
        match self {
            Part::Rule(rule) => plan.rules[*rule].action = Action::Mark,
            Part::Clock(node) => drop(plan.clocks.remove(node)),
            Part::Disk(None) => plan.disk.mode = DiskMode::Loses,
            Part::Disk(Some(node)) => {
                plan.disks.insert(*node, DiskPlan { mode: DiskMode::Loses, ..plan.disk.clone() });
            }
            Part::Service(node) => drop(plan.service.remove(node)),
            Part::Links(pairs) => {
                for &ends in pairs {
                    let usual = usual_link(plan, ends);
                    plan.links.insert(ends, usual);
                }
            }
            Part::Noise => {
                let all = plan.links.values_mut().chain([&mut plan.link]);
                all.for_each(|link| (link.loss_ppm, link.duplicate_ppm, link.reorder_ppm) = (0, 0, 0));
            }
        }
    }
}

/// Returns the `nth` of a rule that acts on the nth message of a kind.
fn message_count(rule: &mut Rule) -> Option<&mut u32> {
    match (&rule.action, &mut rule.trigger) {
        (Action::Message(_), Trigger::On { nth, .. }) => Some(nth),
        _ => None,
    }
}

/// Returns the error of a clock from the start, as the fault that would cause it.
fn clock_change(clock: &ClockPlan) -> ClockChange {
    match clock.offset_ns {
        0 => ClockChange::Rate(clock.rate_ppb),
        offset => ClockChange::Step(offset),
    }
}

/// Returns the error of a disk from the start.
fn disk_mode(disk: &DiskPlan) -> DiskMode {
    match disk.mode {
        DiskMode::Loses => DiskMode::Slow(disk.sync.mean()),
        mode => mode,
    }
}

/// Rounds a duration to its first two digits.
fn rounded(span: SimSpan) -> SimSpan {
    let unit = 10_u64.pow(span.0.max(10).ilog10() - 1);
    SimSpan((span.0 + unit / 2) / unit * unit)
}

/// Returns whether a fault affects a node, or a message or link to it.
fn concerns(fault: &Fault, node: NodeId) -> bool {
    match fault {
        Fault::Heal(_) | Fault::Release(_) => false,
        _ => {
            fault.node() == Some(node)
                || fault_message(fault).is_some_and(|(_, to)| to == node)
                || fault_links(fault).is_some_and(|links| links.iter().any(|link| link.1 == node))
        }
    }
}

/// The run to repeat, and the outcome to look for.
struct Trials<'a> {
    runner: &'a dyn Runner,
    plan: &'a Plan,
    trace: &'a Trace,
    effect: Effect,
}

impl Trials<'_> {
    /// Runs the scenario without some of its parts. Returns `None` if the run has no end that can be judged. The
    /// remaining rules for an nth message apply to the message that is `later` places after it.
    fn run(&self, left_out: &[&Part], later: u32) -> Option<RecordedRun> {
        let mut plan = self.plan.clone();
        plan.rules.iter_mut().filter_map(message_count).for_each(|nth| *nth += later);
        left_out.iter().for_each(|part| part.leave_out(&mut plan));
        let most = (self.trace.len() * LONGER).max(10_000) as u32;
        self.runner.replanned(plan).open(self.plan.seed, Lines::None, &mut |events, _| events < most).ok()
    }

    /// Returns whether the outcome still happens without some parts.
    ///
    /// If a message is not lost, other messages may follow that were not sent in the original run, and a rule for the
    /// third `Reply` then acts on another message. That does not make the first fault a cause of what the second one
    /// did. So the count may shift by one for each message fault that is left out.
    fn comes_about(&self, left_out: &[&Part]) -> Option<bool> {
        let is_of_message = |part: &&&Part| match part {
            Part::Rule(rule) => matches!(self.plan.rules[*rule].action, Action::Message(_)),
            _ => false,
        };
        let most = left_out.iter().filter(is_of_message).count() as u32;
        for later in 0..=most {
            if self.comes_about_later(left_out, later)? {
                return Some(true);
            }
        }
        Some(false)
    }

    fn comes_about_later(&self, left_out: &[&Part], later: u32) -> Option<bool> {
        let opened = self.run(left_out, later)?;
        let other = opened.session.trace();
        Some(match self.effect {
            Effect::Broken(property, event) => {
                opened.judge.violation(property).is_some() && self.is_answered_again(event, other)
            }
            Effect::Told(event) => self.is_answered_again(event, other),
            Effect::Elected(event) => self.is_elected_again(event, other),
        })
    }

    /// Returns whether a node of the same group also becomes a candidate or a leader in another run, after the last leader before this
    /// event was elected. In that run it may happen later, by at most the time between the last fault and this event.
    fn is_elected_again(&self, event: EventId, other: &Trace) -> bool {
        let trace = self.trace;
        let (Some(since), Some(kind), Some(node)) =
            (former_victory(trace, event), step_of_election(trace, event), trace.node(event))
        else {
            return true;
        };
        let time = trace.record(event).time();
        let struck =
            trace.faults().iter().rev().find(|fault| fault.event < event && !fault.ends && !fault.fault.mends());
        let late = struck.map_or(SimSpan::ZERO, |fault| time.since(trace.record(fault.event).time()));
        let group = |node: NodeId| &trace.cluster().group_of(node).name;
        other.facts().any(|(id, who, fact)| {
            let at = other.record(id).time();
            fact.kind() == kind && group(who) == group(node) && at > since && at <= time + late
        })
    }

    /// Returns whether the client receives the same answer in another run. Returns true for events that are no answer
    /// to a client, because which node leads, and when, can change with every fault.
    fn is_answered_again(&self, event: EventId, other: &Trace) -> bool {
        let Some(answer @ (Fact::Returned { .. } | Fact::TimedOut { .. })) = self.trace.fact(event) else {
            return true;
        };
        let node = self.trace.node(event);
        let words = fact_words(self.trace, event);
        other.facts().any(|(id, who, fact)| Some(who) == node && fact == answer && fact_words(other, id) == words)
    }

    /// Returns the fault that corresponds to a part. For a rule that applied several times, this is the last time
    /// before the outcome.
    fn fault_of(&self, part: &Part) -> Option<NeededFault> {
        let from_start = |node: NodeId, fault: Fault| {
            let boot = self.trace.events_of(node).next()?;
            Some(NeededFault { event: boot, from_start: Some(fault) })
        };
        let first = self.plan.cluster.ids().next()?;
        match part {
            Part::Rule(rule) => self.firing(*rule).map(|event| NeededFault { event, from_start: None }),
            Part::Clock(node) => from_start(*node, Fault::Clock(*node, clock_change(&self.plan.clocks[node]))),
            Part::Disk(None) => from_start(first, Fault::Disk(first, self.plan.disk.mode)),
            Part::Disk(Some(node)) => from_start(*node, Fault::Disk(*node, disk_mode(&self.plan.disks[node]))),
            Part::Service(node) => from_start(*node, Fault::Slow(*node, self.plan.service[node])),
            Part::Links(pairs) => {
                let (link, usual) = (&self.plan.links[&pairs[0]], usual_link(self.plan, pairs[0]));
                let links = Links::from(pairs.clone());
                let slower = SimSpan(link.delay.mean().0.saturating_sub(usual.delay.mean().0));
                let fault = match slower {
                    SimSpan::ZERO => Fault::Loss(links, Some(link.loss_ppm)),
                    span => Fault::Lag(links, rounded(span)),
                };
                from_start(pairs[0].0, fault)
            }
            Part::Noise => {
                let pairs =
                    self.plan.cluster.ids().flat_map(|from| self.plan.cluster.ids().map(move |to| (from, to)));
                let pairs: Vec<(NodeId, NodeId)> = pairs.filter(|(from, to)| from != to).collect();
                from_start(first, Fault::Loss(pairs.into(), Some(self.plan.link.loss_ppm)))
            }
        }
    }

    /// Returns the event at which a rule applied last before the outcome, or else first. Its first time is the first
    /// difference between the faults of this run and of a run without the rule.
    fn firing(&self, rule: RuleId) -> Option<EventId> {
        let without = self.run(&[&Part::Rule(rule)], 0)?;
        let (mine, theirs) = (self.trace.faults(), without.session.trace().faults());
        let is_same = |(one, other): (&FaultRecord, &FaultRecord)| {
            (one.event, &one.fault, &one.label) == (other.event, &other.fault, &other.label)
        };
        let first = mine.get(mine.iter().zip(theirs).take_while(|both| is_same(*both)).count())?;
        let at = self.effect.event();
        let repeats = match self.plan.rules[rule].trigger {
            Trigger::Every { times, .. } | Trigger::On { times, .. } => times > 1,
            Trigger::At(_) | Trigger::Loop { .. } | Trigger::Event { .. } => false,
        };
        let is_again = |fault: &Fault| first.label.is_some() || discriminant(fault) == discriminant(&first.fault);
        let again = mine.iter().filter(|it| repeats && it.event >= first.event && it.event < at && !it.ends);
        let again: Vec<&FaultRecord> = again.filter(|it| it.label == first.label && is_again(&it.fault)).collect();
        // If there are several, prefer the one that affected the node which answered.
        let answerer = self.trace.peer(self.trace.handler_of(at));
        let hit = again.iter().rfind(|it| answerer.is_some_and(|node| concerns(&it.fault, node)));
        let last = hit.or(again.last()).copied();
        Some(last.unwrap_or(first).event)
    }
}
