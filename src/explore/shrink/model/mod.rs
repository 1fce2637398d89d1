//! Keeps the faults of a smaller run within those that the original scenario could cause.
//!
//! Shrinking writes `Crash(AFollower)` as the crash of a named node at a fixed time, and then moves it. Without a check, it may end up
//! as a crash of the leader, which a correct protocol need not survive. So each fault needs an entry that could cause it in the smaller run:
//!
//! - Its [target](targets) has the role or the group that the entry names, at that moment.
//! - It follows the fact, message or operation that is the entry's [trigger](triggers).
//!
//! If the protocol may rely on time, the model is *exact*. Then the fault also keeps the entry's window of time, its delay after the
//! trigger, its `nth`, its duration and its named nodes, and a partition keeps all its links.

mod entries;
mod targets;
mod triggers;

use super::failure::recorded;
use super::keep::Keep;
use pessimist_kernel::{
    Action, Link, LinkAction, MessageAction, NodeAction, NodeSelector, Pattern, Plan, Rule, RuleId, Trigger, can_end,
    causes,
};
use pessimist_node::{EventId, Fault, NodeId, SimSpan, SimTime, fault_links};
use pessimist_scenario::{RecordedRun, Runner, Scenario};
use pessimist_trace::{FaultRecord, Trace};
use targets::Targets;
use triggers::{Occasion, spans_of};

pub use entries::has_timed_faults;

pub struct FaultModel {
    /// The original plan. Its rules are all entries that can cause a fault, and its nodes are those that the rules name.
    plan: Plan,
    is_exact: bool,
}

/// A smaller run whose faults are checked one by one.
struct Check<'a> {
    model: &'a FaultModel,
    trace: &'a Trace,
    has_schedule: bool,
    /// For each rule, the faults so far that it could have caused.
    caused: Vec<Vec<Caused>>,
}

#[derive(Clone, Copy)]
struct Caused {
    event: EventId,
    lasting: Option<SimSpan>,
}

impl FaultModel {
    /// Returns the strictest model that allows the original run. Returns `None` if none does, as for the schedule of a search.
    pub fn from_run(scenario: &Scenario, runner: &dyn Runner, keep: &Keep, may_rely_on_time: bool) -> Option<Self> {
        let run = recorded(runner, scenario.plan.seed)?;
        let plan = entries::plan_of_model(scenario, run.session.trace(), keep)?;

        let models = [may_rely_on_time, false].map(|is_exact| FaultModel { plan: plan.clone(), is_exact });
        models.into_iter().find(|model| model.allows(&run, scenario.plan.schedule.is_some()))
    }

    /// Returns whether some entry could cause each fault of a run.
    pub fn allows(&self, run: &RecordedRun, has_schedule: bool) -> bool {
        let trace = run.session.trace();
        let origins = &run.judge.details().fault_origins;
        let mut check = Check { model: self, trace, has_schedule, caused: vec![Vec::new(); self.plan.rules.len()] };

        for record in trace.faults().iter().filter(|record| !record.ends) {
            let origin = origins.iter().find(|origin| origin.event == record.event);
            let fault = Caused { event: record.event, lasting: origin.and_then(|origin| origin.lasting) };
            let rules: Vec<RuleId> =
                (0..self.plan.rules.len()).filter(|rule| check.could_cause(*rule, record, fault.lasting)).collect();
            if rules.is_empty() && !check.needs_no_entry(&record.fault) {
                return false;
            }
            rules.into_iter().for_each(|rule| check.caused[rule].push(fault));
        }

        // Only a search for another schedule can add a crash.
        let crashes = trace.faults().iter().filter(|record| matches!(record.fault, Fault::Crash(_)));
        !(has_schedule && self.is_exact) || crashes.count() as u64 <= self.most_crashes()
    }

    /// Returns whether the message of this event can be lost. A schedule needs no cut for that, so one that is possible is enough.
    pub fn can_lose(&self, trace: &Trace, send: EventId) -> bool {
        let Some((from, to)) = trace.node(send).zip(trace.peer(send)) else { return false };
        let targets = Targets { plan: &self.plan, trace, event: send, is_exact: false, itself: None, caused: &[] };
        let loses = |action: &Action| match action {
            Action::Link(LinkAction::Cut | LinkAction::Loss(_), links) => targets.has_links(links, &[(from, to)]),
            _ => false,
        };

        self.link(trace, from, to).loss_ppm > 0
            || self.can_hit(&MessageAction::Drop, trace, (from, to), trace.name(send))
            || self.actions().any(loses)
    }

    /// Returns whether a message of this kind can arrive twice on a link.
    pub fn can_duplicate(&self, trace: &Trace, (from, to): (NodeId, NodeId), kind: &str) -> bool {
        self.link(trace, from, to).duplicate_ppm > 0
            || self.can_hit(&MessageAction::Duplicate, trace, (from, to), kind)
    }

    fn can_hit(&self, fault: &MessageAction, trace: &Trace, link: (NodeId, NodeId), kind: &str) -> bool {
        self.plan.rules.iter().any(|rule| match (&rule.action, &rule.trigger) {
            (Action::Message(action), Trigger::On { pattern: Pattern::Message(pattern), .. }) => {
                action == fault && self.is_message(pattern, trace, link, kind)
            }
            _ => false,
        })
    }

    fn link(&self, trace: &Trace, from: NodeId, to: NodeId) -> &Link {
        let [from, to] = [from, to].map(|node| self.plan.cluster.find(trace.cluster().name(node)));
        from.zip(to).and_then(|pair| self.plan.links.get(&pair)).unwrap_or(&self.plan.link)
    }

    fn actions(&self) -> impl Iterator<Item = &Action> {
        self.plan.rules.iter().flat_map(|rule| choices(&rule.action))
    }

    fn most_crashes(&self) -> u64 {
        let is_crash = |action: &&Action| matches!(action, Action::Node(NodeAction::Crash, _));
        let times = |rule: &Rule| match rule.trigger {
            Trigger::Every { times, .. } | Trigger::On { times, .. } => u64::from(times),
            _ => 1,
        };
        self.plan.rules.iter().filter(|rule| choices(&rule.action).iter().any(is_crash)).map(times).sum()
    }
}

impl Check<'_> {
    /// Returns whether a fault is harmless, or does what the network can do by chance.
    fn needs_no_entry(&self, fault: &Fault) -> bool {
        let has_loss = |action: &Action| matches!(action, Action::Link(LinkAction::Loss(1..), _));
        match *fault {
            Fault::Mark | Fault::Arrive(..) => true,
            Fault::Drop(from, to) => {
                self.model.link(self.trace, from, to).loss_ppm > 0 || self.model.actions().any(has_loss)
            }
            Fault::Duplicate(from, to) => self.model.link(self.trace, from, to).duplicate_ppm > 0,
            // In a schedule, the end of a crash is a step of its own.
            Fault::Restart(_) => self.has_schedule,
            _ => false,
        }
    }

    fn could_cause(&self, id: RuleId, record: &FaultRecord, lasting: Option<SimSpan>) -> bool {
        let rule = &self.model.plan.rules[id];
        // A fault that is left out can stay as a named moment, for the entries that follow it.
        if record.fault == Fault::Mark && record.label.is_some() {
            return record.label.as_deref() == rule.name() && !self.occasions_of(rule, record).is_empty();
        }

        let mut actions = choices(&rule.action);
        actions.retain(|action| is_same_kind(action, &record.fault) && self.fits_duration(rule, action, lasting));
        if actions.is_empty() {
            return false;
        }

        let hits = |occasion: &Occasion| actions.iter().any(|action| self.hits(action, record, occasion));
        self.occasions_of(rule, record).iter().any(hits)
    }

    fn fits_duration(&self, rule: &Rule, action: &Action, lasting: Option<SimSpan>) -> bool {
        if !self.model.is_exact || self.has_schedule || !can_end(action) {
            return true;
        }
        match (&rule.lasting, lasting) {
            (Some(law), Some(lasting)) => spans_of(law).contains(&lasting),
            (law, lasting) => law.is_none() && lasting.is_none(),
        }
    }

    /// Returns whether an action could choose the target of a fault on this occasion.
    fn hits(&self, action: &Action, record: &FaultRecord, occasion: &Occasion) -> bool {
        let FaultModel { plan, is_exact } = self.model;
        let (trace, event) = (self.trace, record.event);
        let targets =
            Targets { plan, trace, event, is_exact: *is_exact, itself: occasion.node, caused: &self.caused };
        match action {
            Action::Node(_, selector) => record.fault.node().is_some_and(|node| targets.has_node(selector, node)),
            Action::Link(_, selector) => fault_links(&record.fault).is_some_and(|it| targets.has_links(selector, it)),
            _ => true,
        }
    }

    fn time(&self, event: EventId) -> SimTime {
        self.trace.record(event).time()
    }
}

/// Returns an action, or each action of its `OneOf`.
fn choices(action: &Action) -> Vec<&Action> {
    match action {
        Action::OneOf(menu) => menu.iter().map(|(_, action)| action).collect(),
        _ => vec![action],
    }
}

/// Returns whether an action causes a fault of this kind and strength, whatever its target is.
fn is_same_kind(action: &Action, fault: &Fault) -> bool {
    match action {
        Action::Node(action, _) => causes(&Action::Node(action.clone(), NodeSelector::Random), fault),
        _ => causes(action, fault),
    }
}
