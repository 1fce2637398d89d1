//! Runs that were stopped because they had too many events: which part of the scenario made most of them, and what to write instead.

use crate::storm::Storm;
use pessimist_check::measures::short;
use pessimist_kernel::{Action, NodeSelector, Plan, Rule, RuleId, StopReason, Trigger};
use pessimist_node::{NodeId, SimSpan, SimTime, SortedMap, SortedSet};
use pessimist_scenario::{RecordedRun, Runner, Scenario};
use pessimist_trace::{EventKind, OperationRecord, Trace, cut, grouped, long_span};
use std::mem::discriminant;

/// A program for Maelstrom that needs to wake up more often than this does not wait at all. Our choice.
const BUSY_GAP: SimSpan = SimSpan(1_000_000);

/// Returns the reason why a run was stopped before its end, and what to do about it. Returns `None` if the run reached its end.
pub fn unfinished(scenario: &Scenario, over: StopReason, end: SimTime) -> Option<String> {
    let help = "`run` shows which part of the scenario makes most events";
    Some(format!("{}\n{help}", stopped(scenario, over, end)?))
}

/// Like [`unfinished`], for a recorded run. Then the reason includes the part of the scenario that made most events.
pub fn unfinished_run(scenario: &Scenario, runner: Option<&dyn Runner>, opened: &RecordedRun) -> Option<String> {
    let (over, end) = (opened.session.over(), opened.session.end());
    let why = stopped(scenario, over, end)?;
    if let Some(storm) = Storm::find(opened.session.trace()) {
        let after = span_words(end.since(SimTime::ZERO));
        return Some(format!(
            "{}: a storm of messages; the run was stopped after {after}\n{}",
            scenario.name,
            storm.describe()
        ));
    }
    let spending = Spending::from_trace(opened.session.trace(), &scenario.plan);
    if scenario.is_maelstrom()
        && spending.most.0 == Source::Timer("Wake")
        && spending.gap.is_some_and(|gap| gap < BUSY_GAP)
    {
        return Some(format!(
            "{why}\na node is busy all the time: look for a loop that retries or polls without waiting"
        ));
    }
    let settings = runner.map_or_else(Vec::new, |runner| runner.protocol().durations.clone());
    let source = spending.describe_source(scenario, &settings);
    let advice = match over {
        StopReason::Events => spending.advice(&scenario.plan, end, &settings),
        _ => "look for a period or delay of zero, or nearly zero".to_owned(),
    };
    Some([Some(why), source, Some(advice)].into_iter().flatten().collect::<Vec<_>>().join("\n"))
}

fn stopped(scenario: &Scenario, over: StopReason, end: SimTime) -> Option<String> {
    let [after, until] = [end, scenario.plan.until].map(|time| span_words(time.since(SimTime::ZERO)));
    let why = match over {
        // If a schedule cannot happen, the user has already seen an error.
        StopReason::Until | StopReason::Quiet | StopReason::Scheduled | StopReason::Stuck => return None,
        StopReason::Events => {
            let budget = grouped(scenario.plan.max_events.into());
            format!(
                "the run was stopped after {after} of {until}, because it had used up its budget of {budget} events"
            )
        }
        StopReason::Standstill => {
            format!(
                "time stands still after {after}: a million events at one instant, or as many messages in flight; the run was stopped"
            )
        }
    };
    Some(format!("{}: {why}", scenario.name))
}

/// Something in a scenario that makes events happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Source {
    /// A timer of the servers, by its name.
    Timer(&'static str),
    Workload(RuleId),
    /// The start of the run, and faults.
    Other,
}

/// The number of events that each source made.
struct Spending {
    total: u64,
    /// The source of most events, and their number.
    most: (Source, u64),
    /// If the source is a timer: the mean time between two of its events at one node.
    gap: Option<SimSpan>,
}

impl Spending {
    fn from_trace(trace: &Trace, plan: &Plan) -> Self {
        let clients: SortedSet<NodeId> = trace.operations().iter().filter_map(|it| trace.node(it.event)).collect();
        let mut sources: Vec<Source> = Vec::with_capacity(trace.len());
        let mut counts: SortedMap<Source, u64> = SortedMap::new();
        // For each timer of each node: its first event, its last one, and their number.
        let mut fired: SortedMap<(&'static str, NodeId), (SimTime, SimTime, u64)> = SortedMap::new();
        for id in trace.ids() {
            let record = trace.record(id);
            let inherited = record.cause().map_or(Source::Other, |cause| sources[cause.0 as usize]);
            let source = match (record.kind(), trace.node(id)) {
                (EventKind::Operation, _) => {
                    let rule = trace.operation(id).and_then(|operation| rule_of(trace, plan, operation));
                    rule.map_or(Source::Other, Source::Workload)
                }
                // A client's timers belong to the operation for which it waits.
                (EventKind::TimerFired, Some(node)) if !(clients.contains(&node) && inherited != Source::Other) => {
                    let (_, last, count) =
                        fired.entry((trace.name(id), node)).or_insert((record.time(), record.time(), 0));
                    (*last, *count) = (record.time(), *count + 1);
                    Source::Timer(trace.name(id))
                }
                _ => inherited,
            };
            sources.push(source);
            *counts.entry(source).or_default() += 1;
        }
        let most = counts.into_iter().max_by_key(|(_, count)| *count).unwrap_or((Source::Other, 0));
        let timer = fired.iter().filter(|((name, _), _)| most.0 == Source::Timer(name)).max_by_key(|(_, it)| it.2);
        let gap = timer.and_then(|(_, (first, last, count))| last.since(*first).0.checked_div(count - 1));
        Spending { total: trace.len() as u64, most, gap: gap.map(SimSpan) }
    }

    /// Names the source of most events, with the setting that determines how often it acts.
    fn describe_source(&self, scenario: &Scenario, settings: &[(String, SimSpan)]) -> Option<String> {
        let (source, count) = self.most;
        let share = format!("{} % of the events come from", count * 100 / self.total.max(1));
        match source {
            Source::Other => None,
            Source::Workload(rule) => {
                let entry = scenario.workload_entry(rule)?.canonical();
                Some(format!("{share} this workload entry:  {}", cut(&entry, 200, "..")))
            }
            Source::Timer(name) => {
                let name = if name.is_empty() { "one timer".to_owned() } else { format!("the timer {name}") };
                let often = self.gap.map(|gap| format!(", which fires every {}", span_words(gap)));
                let setting = self.setting(settings).map(|(field, span)| format!(":  {field}: \"{span}\""));
                Some(format!("{share} {name}{}{}", often.unwrap_or_default(), setting.unwrap_or_default()))
            }
        }
    }

    /// Returns the protocol's setting that is as long as the timer's gap, within a tenth. Of several, the one whose name resembles the
    /// timer's.
    fn setting<'s>(&self, settings: &'s [(String, SimSpan)]) -> Option<&'s (String, SimSpan)> {
        let (Source::Timer(timer), Some(gap)) = (self.most.0, self.gap) else { return None };
        let alike = |name: &str| name.replace('_', "").eq_ignore_ascii_case(timer);
        let is_near = |span: SimSpan| span.0 > 0 && span.0.abs_diff(gap.0) <= span.0 / 10;
        let near = settings.iter().filter(|(_, span)| is_near(*span));
        near.max_by_key(|(name, _)| alike(name))
    }

    /// Returns values with which the run would reach its end.
    fn advice(&self, plan: &Plan, end: SimTime, settings: &[(String, SimSpan)]) -> String {
        // How many times as many events the whole run needs, with a little more for safety.
        let factor = plan.until.0 as f64 / end.0.max(1) as f64 * 1.1;
        let longer = |span: SimSpan| rounded_up(span.0 as f64 * factor).map(SimSpan);
        let mut advice = Vec::new();
        if let Source::Workload(rule) = self.most.0 {
            let gap = match &plan.rules[rule].trigger {
                Trigger::Every { gap, .. } => longer(gap.mean()).map(|gap| format!("every: \"{gap}\"")),
                Trigger::Loop { think, .. } => longer(think.mean()).map(|gap| format!("think: \"{gap}\"")),
                _ => None,
            };
            advice.push(gap.unwrap_or_else(|| "a smaller number of  times:".to_owned()));
        }
        advice.extend(shorter(end).map(|until| format!("until: \"{until}\"")));
        let events = rounded_up(f64::from(plan.max_events) * factor).filter(|events| *events <= MOST_EVENTS);
        advice.extend(events.map(|events| format!("events: {events}")));
        if let Some((field, span)) = self.setting(settings) {
            // Other settings may have to grow with it. If so, the protocol says which.
            advice.extend(longer(*span).map(|span| format!("a longer {field}, such as \"{span}\"")));
        }
        match advice.is_empty() {
            true => "look for a period or delay that is very short".to_owned(),
            false => format!("write one of these:  {}", advice.join("   ")),
        }
    }
}

/// Maximum number of events to suggest. A recorded run of this length takes 4 GB of memory.
const MOST_EVENTS: u64 = 100_000_000;

/// Returns the workload rule of an operation: the one with its label or, for operations without a label, the first that could have started
/// it.
fn rule_of(trace: &Trace, plan: &Plan, record: &OperationRecord) -> Option<RuleId> {
    let node = trace.node(record.event)?;
    let is_kind = |action: &Action| match action {
        Action::Operation { op, .. } => discriminant(op) == discriminant(&record.operation.op),
        _ => false,
    };
    let could = |rule: &Rule| {
        let by = rule.action.asker().is_some_and(|by| match by {
            NodeSelector::Node(client) => *client == node,
            NodeSelector::Each(group) | NodeSelector::AnyOf(group) => plan.cluster.group(group).contains(&node),
            _ => true,
        });
        by && match &rule.action {
            Action::OneOf(menu) => menu.iter().any(|(_, action)| is_kind(action)),
            action => is_kind(action),
        }
    };
    plan.rules.iter().position(|rule| rule.name() == record.label.as_deref() && could(rule))
}

fn span_words(span: SimSpan) -> String {
    let short_words = || match span.0 {
        0..1_000_000_000 => format!("{} ms", short(span.0 as f64 / 1e6)),
        _ => format!("{} s", short(span.0 as f64 / 1e9)),
    };
    long_span(span, 1_000_000_000).unwrap_or_else(short_words)
}

/// Rounds up to a number with one digit and zeros. Returns `None` if it is too large.
fn rounded_up(number: f64) -> Option<u64> {
    let step = 10f64.powf(number.max(1.0).log10().floor());
    let rounded = (number / step).ceil() * step;
    (rounded < 1e18).then_some(rounded as u64)
}

/// Returns a time shortly before this one that is short to write: whole hours, minutes or seconds.
fn shorter(time: SimTime) -> Option<SimSpan> {
    const SECOND: u64 = 1_000_000_000;
    let units = [3600 * SECOND, 60 * SECOND, SECOND];
    let unit = units.into_iter().find(|unit| time.0 >= 10 * unit).unwrap_or(SECOND);
    Some(SimSpan(time.0 / unit * unit)).filter(|span| span.0 > 0)
}
