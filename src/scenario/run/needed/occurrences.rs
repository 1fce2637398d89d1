//! Gives each fault of a run its own rule, so that it can be left out alone.
//!
//! A rule with `every:` or `times:` causes many faults, and each one depends on the random draws for all earlier ones. Such a rule is
//! replaced by rules with the times, targets and durations that the run had. A run of the new plan confirms that nothing has changed.

use super::parts::Part;
use super::trials::events_until;
use crate::run::runner::Runner;
use pessimist_check::FaultOrigin;
use pessimist_kernel::{
    Action, Law, LinkAction, LinkSelector, NodeAction, NodeSelector, Pattern, Plan, Rule, RuleId, Trigger, breaks,
};
use pessimist_node::{EventId, Fault, Links, NodeId, SharedSort, SimSpan, SimTime};
use pessimist_trace::{FaultRecord, Lines, Trace};

/// Maximum number of messages of one rule that count as separate faults. A rule for more messages is one fault, like a cut.
const SEPARATE_MESSAGES: usize = 4;

/// A plan without the faults that begin after some time, and its faults as parts that can be left out.
pub struct Occurrences {
    pub plan: Plan,
    /// The faults, in the order of the run.
    pub parts: Vec<Part>,
    /// The rules that still stand for several faults, of which only some may matter.
    pub vague: Vec<RuleId>,
}

/// A fault or a repair of the run, with its rule.
#[derive(Clone, Copy)]
struct Occurrence<'a> {
    rule: RuleId,
    record: &'a FaultRecord,
    time: SimTime,
    lasting: Option<SimSpan>,
}

/// Separates the faults that begin until `last`, and removes the later ones. Returns `None` if the run cannot be repeated.
pub fn separate(runner: &dyn Runner, plan: Plan, trace: &Trace, last: SimTime) -> Option<Occurrences> {
    let all = occurrences(runner, &plan, trace)?;
    let (fixed, removed) = rewrite(&plan, &all, true, last);
    let is_same = || {
        let run = runner.replanned(Plan { until: last, ..fixed.plan.clone() }).judge(plan.seed);
        run.is_ok_and(|run| run.events as usize + removed == events_until(trace, last))
    };
    if fixed.plan.rules.len() == plan.rules.len() || is_same() {
        return Some(fixed);
    }
    Some(rewrite(&plan, &all, false, last).0)
}

/// Returns the faults of a trace until the end of the plan. A trace does not name their rules, so the run is repeated.
fn occurrences<'a>(runner: &dyn Runner, plan: &Plan, trace: &'a Trace) -> Option<Vec<Occurrence<'a>>> {
    if trace.faults().is_empty() {
        return Some(Vec::new());
    }

    let run = runner.replanned(plan.clone()).open_to_panic(plan.seed, Lines::None, &mut |_, _| true).ok()?;
    let occurrence = |&FaultOrigin { event, rule, lasting }: &FaultOrigin| {
        let time = trace.get(event)?.time();
        Some(Occurrence { rule, record: trace.fault(event)?, time, lasting })
    };
    Some(run.judge.details().fault_origins.iter().map_while(occurrence).collect())
}

/// Returns a rule without label, delay and duration.
pub fn plain_rule(trigger: Trigger, action: Action) -> Rule {
    Rule { label: None, trigger, after: None, lasting: None, action }
}

/// Returns the plan with a rule for each fault until `last`, and the number of named moments that it lacks until then. Unless it `splits`,
/// rules stay whole.
fn rewrite(plan: &Plan, all: &[Occurrence], splits: bool, last: SimTime) -> (Occurrences, usize) {
    let mut new = Occurrences { plan: plan.clone(), parts: Vec::new(), vague: Vec::new() };
    let mut removed = 0;
    for (id, rule) in plan.rules.iter().enumerate().filter(|(_, rule)| breaks(&rule.action, plan.cluster.id(0))) {
        let own = || all.iter().filter(|it| it.rule == id);
        let begun: Vec<&Occurrence> = own().filter(|it| !it.record.ends && it.time <= last).collect();
        let faults: Vec<EventId> =
            begun.iter().filter(|it| it.record.fault != Fault::Mark).map(|it| it.record.event).collect();

        let is_several = own().filter(|it| !it.record.ends).count() > 1 || matches!(rule.action, Action::OneOf(_));
        let separate = match rule.action {
            _ if !splits || !is_several || is_referred_to(plan, id) => None,
            Action::Message(_) => for_each_message(rule, begun.len()),
            _ => begun.iter().map(|it| at_fixed_time(plan, it)).collect(),
        };
        let Some(separate) = separate else {
            new.vague.extend((faults.len() > 1 && !matches!(rule.action, Action::Message(_))).then_some(id));
            new.parts.extend(faults.last().map(|latest| Part::Rule(id, *latest)));
            if begun.is_empty() && own().next().is_some() {
                new.plan.rules[id].action = Action::Mark;
            }
            continue;
        };
        // The rule stays in the list, because rules refer to each other by position.
        new.plan.rules[id].trigger = Trigger::On { pattern: Pattern::Fired(id), nth: 1, times: 0 };
        removed += own().filter(|it| it.record.fault == Fault::Mark && it.time <= last).count();
        for (rule, it) in separate.into_iter().zip(&begun).filter(|(_, it)| it.record.fault != Fault::Mark) {
            if breaks(&rule.action, plan.cluster.id(0)) {
                new.parts.push(Part::Rule(new.plan.rules.len(), it.record.event));
            }
            new.plan.rules.push(rule);
        }
    }
    new.parts.shared_sort_by_key(|part| if let Part::Rule(_, event) = part { Some(*event) } else { None });
    (new, removed)
}

/// Returns whether another rule waits for this one. A rule that only names its node is found out by the confirming run.
fn is_referred_to(plan: &Plan, id: RuleId) -> bool {
    plan.rules.iter().any(|rule| {
        matches!(rule.trigger, Trigger::On { pattern: Pattern::Fired(other) | Pattern::Ended(other), .. } if other == id)
    })
}

/// Returns a rule for each of the first `count` messages of a rule; `None` if they are too many.
fn for_each_message(rule: &Rule, count: usize) -> Option<Vec<Rule>> {
    let Trigger::On { pattern, nth, times } = &rule.trigger else { return None };
    let one =
        |later| plain_rule(Trigger::On { pattern: pattern.clone(), nth: nth + later, times: 1 }, rule.action.clone());
    (*times as usize <= SEPARATE_MESSAGES).then(|| (0..count as u32).map(one).collect())
}

/// Returns a rule that causes exactly this fault; `None` if the fault has no such rule.
fn at_fixed_time(plan: &Plan, it: &Occurrence) -> Option<Rule> {
    let of_node = |action, node: &NodeId| Action::Node(action, NodeSelector::Node(*node));
    let of_links = |action, links| Some(Action::Link(action, selector(plan, links)?));
    let action = match &it.record.fault {
        Fault::Crash(node) => of_node(NodeAction::Crash, node),
        Fault::Restart(node) => of_node(NodeAction::Restart, node),
        Fault::Pause(node) => of_node(NodeAction::Pause, node),
        Fault::Resume(node) => of_node(NodeAction::Resume, node),
        Fault::Slow(node, span) => of_node(NodeAction::Slow(*span), node),
        Fault::Expire(node, timer) => of_node(NodeAction::Expire(timer.clone()), node),
        Fault::Disk(node, mode) => of_node(NodeAction::Disk(*mode), node),
        Fault::Wipe(node) => of_node(NodeAction::Wipe, node),
        Fault::Clock(node, change) => of_node(NodeAction::Clock(*change), node),
        Fault::Cut(links) => of_links(LinkAction::Cut, links)?,
        Fault::Heal(links) => of_links(LinkAction::Heal, links)?,
        Fault::Loss(links, ppm) => of_links(LinkAction::Loss((*ppm)?), links)?,
        Fault::Lag(links, span) => of_links(LinkAction::Lag(*span), links)?,
        Fault::Hold(links) => of_links(LinkAction::Hold, links)?,
        Fault::Release(links) => of_links(LinkAction::Release, links)?,
        Fault::Mark => Action::Mark,
        Fault::Drop(..) | Fault::Delay(..) | Fault::Arrive(..) | Fault::Duplicate(..) => return None,
    };
    Some(Rule { lasting: it.lasting.map(Law::Constant), ..plain_rule(Trigger::At(it.time), action) })
}

/// Returns a selector for these links that leaves nothing to chance.
fn selector(plan: &Plan, links: &Links) -> Option<LinkSelector> {
    let topology = &plan.topology;
    if links.carrier.is_some() {
        let cable = (0..topology.cables().len()).find(|cable| topology.through_cable(*cable) == links.pairs);
        let site = || (0..topology.sites().len()).find(|site| topology.through_site(*site) == links.pairs);
        return cable.map(LinkSelector::Cable).or_else(|| site().map(LinkSelector::Site));
    }
    let (&(from, to), nodes) = (links.first()?, plan.cluster.len());
    let receivers = |from: NodeId| links.iter().filter(|link| link.0 == from).map(|link| link.1).collect();
    Some(match links.len() {
        1 => LinkSelector::OneWay(NodeSelector::Node(from), NodeSelector::Node(to)),
        count if count == nodes * (nodes - 1) => LinkSelector::All,
        _ if links.iter().all(|link| link.0 == from) => LinkSelector::OutOf(NodeSelector::Node(from)),
        _ if links.iter().all(|link| link.1 == to) => LinkSelector::Into(NodeSelector::Node(to)),
        _ => LinkSelector::Sides(vec![receivers(to), receivers(from)]),
    })
}
