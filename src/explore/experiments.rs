//! The parts of a change by hand that `--but`, the debugger and the page share. Changes are texts for `Scenario::with_faults`.

use crate::counterfactual::{Counterfactual, MessageWord};
use pessimist_kernel::{Action, NodeSelector, Pattern, Rule, StopReason, Trigger, causes, has_drawn_key};
use pessimist_node::{EventId, Fact, FactKind, SimSpan, SortedSet, fault_message};
use pessimist_scenario::syntax::Node;
use pessimist_scenario::{Change, Scenario, Session, has_later_requests};
use pessimist_trace::{EventKind, FaultRecord, OperationRecord, Trace};

/// Maximum time that waiting for timers adds to a run, as a multiple of the usual step. Our choice.
const MOST_STEPS: u64 = 10;

/// Returns a later end for a run; `None` if more time would add nothing. It adds `step`, or more if the nodes wait for later timers.
pub fn later_end(session: &mut dyn Session, step: SimSpan) -> Option<SimSpan> {
    let last = session.trace().ids().next_back()?;
    if session.over() != StopReason::Until || session.panic().is_some() {
        return None;
    }
    let end = session.end().0;
    let nodes = session.picture(last).nodes;
    let next_timers = nodes.iter().filter_map(|node| node.timers.iter().filter_map(|(_, due)| *due).min());
    let wait = next_timers.max().map_or(0, |due| due.0.saturating_sub(end));
    let steps = wait.saturating_mul(2).div_ceil(step.0.max(1)).clamp(1, MOST_STEPS);
    Some(SimSpan(end.saturating_add(steps.saturating_mul(step.0))))
}

/// Returns the first reaction to a change that comes after the end of the `changed` run: an event of a kind that has not occurred since the
/// change. `longer` is that run with a later end.
pub fn late_reaction(unchanged: &Trace, changed: &Trace, longer: &Trace) -> Option<EventId> {
    let scripted: SortedSet<_> = unchanged.faults().iter().map(|it| fault_key(unchanged, it)).collect();
    let mut unnamed = changed.faults().iter().filter(|it| it.label.is_none());
    let change = unnamed.rfind(|it| !scripted.contains(&fault_key(changed, it))).map_or(0, |it| it.event.0);
    let seen: SortedSet<_> = changed.ids().skip(change as usize).map(|id| kind_of(changed, id)).collect();
    // Whatever follows a new fault may be a reaction to that one.
    let later = longer.ids().skip(changed.len()).take_while(|id| longer.fault(*id).is_none_or(|it| it.ends));
    let new: Vec<EventId> = later.filter(|id| !seen.contains(&kind_of(longer, *id))).collect();

    // A timer that causes nothing, such as the expiry of a cache, is no reaction. Nor is a lost message.
    let causes: SortedSet<EventId> =
        longer.ids().skip(changed.len()).filter_map(|id| longer.record(id).cause()).collect();
    let is_reaction = |id: &&EventId| match longer.record(**id).kind() {
        EventKind::TimerFired => causes.contains(*id),
        kind => kind != EventKind::Lost,
    };
    new.iter().find(|id| longer.fact(**id).is_some()).or(new.iter().find(is_reaction)).copied()
}

fn fault_key(trace: &Trace, record: &FaultRecord) -> (u64, Option<usize>) {
    (trace.record(record.event).time().0, record.fault.node().map(|node| node.index()))
}

fn kind_of(trace: &Trace, id: EventId) -> (EventKind, &str, Option<FactKind>) {
    (trace.record(id).kind(), trace.name(id), trace.fact(id).map(Fact::kind))
}

/// Returns the number of events that a fault of a message adds right after the sending: the fault, and perhaps the loss.
pub fn added_events(word: &MessageWord) -> u32 {
    1 + u32::from(*word == MessageWord::Drop)
}

/// Returns the changes for a fault of a message in flight. Changes that were made during its flight stay at their events.
pub fn message_changes(trace: &Trace, word: MessageWord, send: EventId) -> Result<[String; 2], String> {
    let renumbering = Change::Insert { count: added_events(&word), after: send }.to_string();
    Ok([renumbering, Counterfactual::Message(word, send).entry(trace)?])
}

/// An entry of a scenario's faults that can be switched off.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptedFault {
    pub label: Option<String>,
    /// The entry in short: `Crash("n1"), at "2s"`.
    pub words: String,
    /// The change that switches it off.
    pub change: String,
    /// The first event of the run that it may have made.
    pub first: Option<EventId>,
}

/// Returns the faults of a scenario in the order of its file, without marks.
pub fn scripted_faults(scenario: &Scenario, trace: &Trace) -> Vec<ScriptedFault> {
    let entries = scenario.fault_entries().iter().zip(&scenario.plan.rules);
    let faults =
        entries.filter(|(_, rule)| !matches!(rule.action, Action::Mark)).map(|(entry, rule)| ScriptedFault {
            label: rule.name().map(str::to_owned),
            words: entry_words(entry, rule),
            change: Change::Without(entry.canonical()).to_string(),
            first: trace.faults().iter().find(|record| may_cause(rule, trace, record)).map(|record| record.event),
        });
    faults.collect()
}

/// Returns the change that switches off the scenario's requests after an event; `None` if there are none.
pub fn stop_requests(scenario: &Scenario, trace: &Trace, after: EventId) -> Option<Change> {
    let now = trace.record(after).time();
    let so_far = trace.operations().iter().take_while(|record| record.event <= after);

    let mut made = Vec::new();
    let mut has_more = false;
    for rule in scenario.workload_rules() {
        let count = so_far.clone().filter(|record| may_request(rule, trace, record)).count() as u32;
        has_more |= has_later_requests(rule, now, count);
        made.push(count);
    }

    has_more.then_some(Change::StopRequests { at: SimSpan(now.0), made })
}

/// Returns whether a rule may have made a request. The trace names the rule only if it has a label.
fn may_request(rule: &Rule, trace: &Trace, record: &OperationRecord) -> bool {
    let is_early = matches!(rule.trigger, Trigger::At(time) if trace.record(record.event).time() < time);
    if is_early || record.label.as_deref() != rule.name() {
        return false;
    }

    match &rule.action {
        Action::Operation { by: NodeSelector::Node(client), .. } if trace.node(record.event) != Some(*client) => {
            false
        }
        Action::Operation { op, fresh: false, .. } if !has_drawn_key(op) => *op == record.operation.op,
        _ => true,
    }
}

/// Finds the fault that a user names by its label, or by its number from 1.
pub fn find_fault<'a>(faults: &'a [ScriptedFault], name: &str) -> Result<&'a ScriptedFault, String> {
    let labelled = faults.iter().find(|fault| fault.label.as_deref() == Some(name));
    labelled.or_else(|| faults.get(name.parse::<usize>().ok()?.checked_sub(1)?)).ok_or_else(|| {
        let list: String =
            (1..).zip(faults).map(|(number, fault)| format!("\n  {number}  {}", fault.words)).collect();
        let list = if faults.is_empty() { " none" } else { &list };
        format!("expected the label or the number of a fault, found {name:?}\nthe scenario has{list}")
    })
}

fn entry_words(entry: &Node, rule: &Rule) -> String {
    let mut words = rule.name().map_or(String::new(), |label| format!("{label}: "));
    words.extend(entry.field("do").map(|action| action.value.canonical()));
    for field in entry.fields().iter().filter(|field| !["do", "label"].contains(&field.name.as_str())) {
        words += &match rule.trigger {
            Trigger::Event { id, .. } if field.name == "after" => format!(", after e{id}"),
            _ => format!(", {} {}", field.name, field.value.canonical()),
        };
    }
    words.replace('"', "")
}

/// Returns whether a rule may have made a fault. The trace names the rule only if it has a label.
fn may_cause(rule: &Rule, trace: &Trace, record: &FaultRecord) -> bool {
    let is_due = match (&rule.trigger, fault_message(&record.fault)) {
        (Trigger::At(time), _) => trace.record(record.event).time() >= *time,
        (Trigger::Event { id, .. }, _) => record.event.0 > *id,
        (Trigger::On { pattern: Pattern::Message(wanted), .. }, Some((from, to))) => {
            wanted.from.is_none_or(|it| it == from) && wanted.to.is_none_or(|it| it == to)
        }
        _ => true,
    };
    is_due && record.label.as_deref() == rule.name() && causes(&rule.action, &record.fault)
}
