//! Moments of protocols without leaders: deliveries, decisions, locks, notes. Also snapshots.

use super::Moment;
use crate::run_index::RunIndex;
use crate::story::says::Says;
use pessimist_node::{Datum, EventId, Fact, FactKind, NodeId, Rights, SimSpan, SortedMap, SortedSet};

pub(super) fn tell(run: &RunIndex<'_>, moments: &mut Vec<Moment>) {
    let trace = run.trace;
    let mut seen: SortedMap<FactKind, u32> = SortedMap::new();
    let mut settled = SortedMap::new();
    let mut made = SortedSet::new();
    let doubts = longest_doubts(run);
    for (event, node, fact) in trace.facts() {
        // A story does not repeat that a device shows a change which it has just made.
        match fact {
            Fact::Changed { change, .. } => drop(made.insert((node, change))),
            Fact::Shown { change, .. } if made.contains(&(node, change)) => continue,
            _ => {}
        }
        let Some((mut weight, class)) = weight(fact) else { continue };
        // A decision that contradicts the last one is no repetition.
        if let Fact::Settled { about, value } = fact
            && settled.insert(about, value) == Some(value)
        {
            weight = SETTLED_BEFORE;
        }
        let nth = seen.entry(fact.kind()).or_default();
        *nth += 1;
        // Repetitions of the same kind weigh less each time.
        let weight = weight - (*nth / 4).min(weight / 2);
        let mut moment = Moment::new(event, weight, class, Says::Declares(event));
        if matches!(fact, Fact::Decided { .. } | Fact::Acquired { .. }) {
            moment = moment.mark('*');
        }
        if let Some(promised) = doubts.get(&event) {
            moment.weight = STUCK;
            moment.below.push(Says::InDoubt(*promised));
            moment = moment.because([*promised]);
        }
        moments.push(moment);
    }
}

/// Returns for each node the end of its longest time in doubt, with the promise at its beginning, if a fault happened in the meantime.
fn longest_doubts(run: &RunIndex<'_>) -> SortedMap<EventId, EventId> {
    let trace = run.trace;
    let mut open: SortedMap<(NodeId, &Datum), EventId> = SortedMap::new();
    let mut longest: SortedMap<NodeId, (SimSpan, EventId, EventId)> = SortedMap::new();
    for (event, node, fact) in trace.facts() {
        match fact {
            Fact::Prepared { about } => drop(open.insert((node, about), event)),
            Fact::Settled { about, .. } => {
                let Some(promised) = open.remove(&(node, about)) else { continue };
                let span = trace.record(event).time().since(trace.record(promised).time());
                if longest.get(&node).is_none_or(|longest| longest.0 < span) {
                    longest.insert(node, (span, event, promised));
                }
            }
            _ => {}
        }
    }
    let stuck = longest.into_values().filter(|(_, end, promised)| run.is_struck(*promised, *end));
    stuck.map(|(_, end, promised)| (end, promised)).collect()
}

/// The weight of the end of a long doubt.
const STUCK: u32 = 80;
/// The weight of a decision that another node has declared before.
const SETTLED_BEFORE: u32 = 50;

fn weight(fact: &Fact) -> Option<(u32, &'static str)> {
    match fact {
        Fact::Decided { .. } => Some((70, "decision")),
        Fact::Settled { .. } => Some((60, "decision")),
        Fact::Effect { .. } => Some((60, "effect")),
        Fact::Changed { rights: Some(Rights::Founder(_)), .. } => None,
        Fact::Changed { rights: Some(_), .. } => Some((62, "change of rights")),
        Fact::Hidden { .. } => Some((58, "change hidden")),
        Fact::Changed { .. } => Some((50, "change")),
        Fact::Shown { .. } => Some((42, "change shown")),
        Fact::Consumed { .. } => Some((48, "record taken")),
        Fact::Prepared { .. } => Some((60, "promise to commit")),
        Fact::Acquired { .. } | Fact::Locked { .. } => Some((56, "lock taken")),
        Fact::Released { .. } | Fact::Unlocked { .. } => Some((45, "lock given back")),
        Fact::Note(_) => Some((55, "remark")),
        Fact::Delivered { .. } => Some((43, "delivery")),
        Fact::Stamped { operation: Some(_), .. } => Some((50, "stamp")),
        Fact::Stamped { .. } => Some((44, "stamp")),
        Fact::Stored { .. } => Some((46, "change of what is held")),
        Fact::Recorded { .. } => Some((56, "state recorded")),
        Fact::ChannelRecorded { .. } => Some((50, "channel recorded")),
        Fact::Installed { .. } => Some((56, "snapshot taken over")),
        Fact::Compacted { .. } => Some((20, "snapshot made")),
        Fact::ClockEstimated { .. } => Some((42, "reading of a clock")),
        _ => None,
    }
}
