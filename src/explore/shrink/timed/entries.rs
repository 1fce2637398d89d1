//! Writes what happened in a run as entries of a scenario, so that each operation and each fault can be left out on its own.

use super::super::control::NOISE;
use super::super::failure::deciding_operation;
use super::super::reason::{Reason, is_once};
use super::super::tree;
use super::times;
use crate::counterfactual::{Counterfactual, MessageWord};
use pessimist_check::{Claim, FaultOrigin};
use pessimist_kernel::{Action, Question, Rule};
use pessimist_node::{
    ClockChange, Cluster, DiskMode, EventId, Fault, LossReason, NodeId, SimSpan, SortedSet, fault_links, quoted,
};
use pessimist_scenario::syntax::Node;
use pessimist_scenario::{RecordedRun, Scenario};
use pessimist_trace::{EventKind, Trace};

/// Maximum number of messages for which the delays are written down. Our choice: each is an entry that every message is compared with.
const MAX_MESSAGES: usize = 200;

/// Returns the scenario with the operations or faults of a run in place of its list `workload` or `faults`. Returns `None` if the list
/// has no stream, or must stay as it is. The run must go on until its faults have ended.
pub fn unrolled(reason: &Reason<'_>, scenario: &Scenario, list: &str, run: &RecordedRun) -> Option<Node> {
    let (trace, is_workload) = (run.session.trace(), list == "workload");
    let is_stream = |rule: &Rule| {
        !is_once(rule) && rule.action.asker().is_some() == is_workload && !matches!(rule.action, Action::Ask(_))
    };
    if !scenario.plan.rules.iter().any(is_stream) || reason.keep.covers(&scenario.tree, &[list.to_owned()]) {
        return None;
    }
    // A correct protocol may get more operations from a closed loop, and need them for a count.
    if is_workload && !reason.frees_operations() && reason.sought.claim().and_then(Claim::label).is_none() {
        return None;
    }
    let mut entries =
        if is_workload { operations(trace) } else { faults(trace, &run.judge.details().fault_origins)? };
    entries.retain(|entry| trace.record(entry.event).time() <= scenario.plan.until);
    // A label names one entry. If a claim is about a stream of operations, the operation that misses it gets the label.
    let deciding = reason.sought.claim().and_then(|claim| deciding_operation(claim, &run.judge, run.session.end()));
    let written = entries.iter().map(|entry| {
        let is_alone = entries.iter().filter(|other| other.label == entry.label).count() == 1;
        match entry.label.filter(|_| is_alone || deciding.is_some_and(|it| it.invoked.event == entry.event)) {
            Some(label) => format!("({}, label: {})", entry.fields, quoted(label)),
            None => format!("({})", entry.fields),
        }
    });
    let mut tree = scenario.tree.clone();
    tree::set(&mut tree, list, &format!("[{}]", written.collect::<Vec<_>>().join(", ")));
    Some(tree)
}

/// Returns the scenario with a network without chance, and with a fault for each message that gives it its fate in this run. Returns `None`
/// if the network has no chance, or must stay as it is.
pub fn without_chance(reason: &Reason<'_>, scenario: &Scenario, trace: &Trace) -> Option<Node> {
    let (link, path) = (&scenario.plan.link, ["network".to_owned()]);
    let is_certain = link.delay.is_constant() && link.loss_ppm + link.duplicate_ppm + link.reorder_ppm == 0;
    let sends: Vec<EventId> = trace.ids().filter(|id| trace.record(*id).kind() == EventKind::Send).collect();
    if is_certain || sends.len() > MAX_MESSAGES || !reason.is_free() || reason.keep.covers(&scenario.tree, &path) {
        return None;
    }
    let mut tree = scenario.tree.clone();
    tree::set_within(&mut tree, "network", "delay", &format!("\"{}\"", times::rounded(link.delay.mean())));
    NOISE
        .iter()
        .for_each(|name| tree::value_mut(&mut tree, "network").into_iter().for_each(|it| tree::remove(it, name)));
    let mut entries: Vec<String> = tree::entries(&tree, "faults").iter().map(|entry| entry.pretty()).collect();
    for send in sends {
        for word in fate(trace, send, scenario.plan.until.0) {
            entries.push(Counterfactual::Message(word, send).entry(trace).ok()?);
        }
    }
    tree::set(&mut tree, "faults", &format!("[{}]", entries.join(", ")));
    Some(tree)
}

/// Returns the faults that give a message its fate in a run that ends at `until`.
fn fate(trace: &Trace, send: EventId, until: u64) -> Vec<MessageWord> {
    let is_end = |id: &EventId| {
        matches!(trace.record(*id).kind(), EventKind::Deliver | EventKind::Lost)
            && trace.record(*id).cause() == Some(send)
    };
    let (ends, sent): (Vec<EventId>, _) =
        (trace.ids().skip(send.0 as usize).filter(is_end).collect(), trace.record(send).time());
    let Some(&first) = ends.first() else {
        return vec![MessageWord::Arrive(SimSpan(until - sent.0) + SimSpan::millis(1))];
    };
    let mut words = match (trace.loss(first), trace.record(first).time().since(sent)) {
        (Some(LossReason::Chance), _) => vec![MessageWord::Drop],
        (_, SimSpan::ZERO) => Vec::new(),
        (_, delay) => vec![MessageWord::Arrive(delay)],
    };
    words.extend((ends.len() > 1).then_some(MessageWord::Duplicate));
    words
}

/// An entry of a scenario, without its parentheses and its label.
struct Entry<'a> {
    event: EventId,
    label: Option<&'a str>,
    fields: String,
}

fn at(trace: &Trace, event: EventId) -> String {
    format!("at: \"{}\"", SimSpan(trace.record(event).time().0))
}

fn operations(trace: &Trace) -> Vec<Entry<'_>> {
    let entries = trace.operations().iter().filter_map(|record| {
        let (client, operation) = (trace.node(record.event)?, &record.operation);
        let question =
            Question { client, op: operation.op.clone(), timeout: operation.timeout, retry: operation.retry };
        let fields = format!("{}, {}", at(trace, record.event), tree::operation_fields(trace.cluster(), &question));
        Some(Entry { event: record.event, label: record.label.as_deref(), fields })
    });
    entries.collect()
}

/// Returns `None` if a fault cannot be written.
fn faults<'a>(trace: &'a Trace, origins: &[FaultOrigin]) -> Option<Vec<Entry<'a>>> {
    let mut entries = Vec::new();
    for origin in origins {
        let Some(start) = trace.fault(origin.event).filter(|record| !record.ends) else { continue };
        let (event, label) = (start.event, start.label.as_deref());
        if let Some(word) = message_word(&start.fault) {
            let entry = Counterfactual::Message(word, trace.record(event).cause()?).entry(trace).ok()?;
            entries.push(Entry { event, label, fields: entry[1..entry.len() - 1].to_owned() });
            continue;
        }
        let lasting = origin.lasting.filter(|span| *span > SimSpan::ZERO);
        let lasting = lasting.map_or(String::new(), |span| format!(", lasting: \"{span}\""));
        for action in actions(&start.fault, trace.cluster())? {
            entries.push(Entry { event, label, fields: format!("{}{lasting}, do: {action}", at(trace, event)) });
        }
    }
    Some(entries)
}

fn message_word(fault: &Fault) -> Option<MessageWord> {
    match fault {
        Fault::Drop(..) => Some(MessageWord::Drop),
        Fault::Delay(_, _, span) => Some(MessageWord::Delay(*span)),
        Fault::Arrive(_, _, span) => Some(MessageWord::Arrive(*span)),
        Fault::Duplicate(..) => Some(MessageWord::Duplicate),
        _ => None,
    }
}

/// Returns a fault of a node or of links as scenarios write it. Links for which there is no word take several actions.
fn actions(fault: &Fault, cluster: &Cluster) -> Option<Vec<String>> {
    let node = fault.node().map(|node| quoted(cluster.name(node))).unwrap_or_default();
    let of_node = |word: &str, more: String| Some(vec![format!("{word}({node}{more})")]);
    let of_links = |word: &str, more: String| {
        Some(
            links_written(fault_links(fault)?, cluster)
                .iter()
                .map(|links| format!("{word}({links}{more})"))
                .collect(),
        )
    };
    match fault {
        Fault::Crash(_) => of_node("Crash", String::new()),
        Fault::Restart(_) => of_node("Restart", String::new()),
        Fault::Pause(_) => of_node("Pause", String::new()),
        Fault::Resume(_) => of_node("Resume", String::new()),
        Fault::Wipe(_) => of_node("Wipe", String::new()),
        Fault::Slow(_, span) => of_node("Slow", format!(", \"{span}\"")),
        Fault::Expire(_, timer) => of_node("Expire", format!(", {}", quoted(timer))),
        Fault::Disk(_, DiskMode::Slow(span)) => of_node("Disk", format!(", Slow(\"{span}\")")),
        Fault::Disk(_, mode) => of_node("Disk", format!(", {mode:?}")),
        Fault::Clock(_, ClockChange::Step(nanos)) => of_node(
            "Clock",
            format!(", Step(\"{}{}\")", if *nanos < 0 { "-" } else { "" }, SimSpan(nanos.unsigned_abs())),
        ),
        Fault::Clock(_, ClockChange::Rate(ppb)) => of_node("Clock", format!(", Rate({})", *ppb as f64 / 1e3)),
        Fault::Clock(_, change) => of_node("Clock", format!(", {change:?}")),
        Fault::Cut(_) => of_links("Cut", String::new()),
        Fault::Heal(_) => of_links("Heal", String::new()),
        Fault::Hold(_) => of_links("Hold", String::new()),
        Fault::Release(_) => of_links("Release", String::new()),
        Fault::Loss(_, Some(ppm)) => of_links("Loss", format!(", {:?}", f64::from(*ppm) / 1e6)),
        Fault::Lag(_, span) => of_links("Lag", format!(", \"{span}\"")),
        Fault::Mark => Some(vec!["Mark".to_owned()]),
        _ => None,
    }
}

/// Returns one word for these links if there is one, and otherwise one for each link or each pair of links.
fn links_written(links: &[(NodeId, NodeId)], cluster: &Cluster) -> Vec<String> {
    let name = |node: NodeId| quoted(cluster.name(node));
    let links: SortedSet<(NodeId, NodeId)> = links.iter().copied().collect();
    let all =
        || cluster.ids().flat_map(|from| cluster.ids().map(move |to| (from, to))).filter(|(from, to)| from != to);
    let are = |is_meant: &dyn Fn(NodeId, NodeId) -> bool| {
        all().all(|(from, to)| is_meant(from, to) == links.contains(&(from, to)))
    };
    if are(&|_, _| true) {
        return vec!["All".to_owned()];
    }
    for node in cluster.ids() {
        for (word, is_out, is_in) in [("Around", true, true), ("OutOf", true, false), ("Into", false, true)] {
            if are(&|from, to| is_out && from == node || is_in && to == node) {
                return vec![format!("{word}({})", name(node))];
            }
        }
    }
    let written = |&(from, to): &(NodeId, NodeId)| match links.contains(&(to, from)) {
        true => (from < to).then(|| format!("Between({}, {})", name(from), name(to))),
        false => Some(format!("Link({}, {})", name(from), name(to))),
    };
    links.iter().filter_map(written).collect()
}
