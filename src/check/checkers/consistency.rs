//! Consistency models of a run, judged at its end from the calls of clients alone. `isolation` judges transactions.

use super::isolation::IsolationLevels;
use super::results::Finding;
use crate::claim::Property;
use crate::client_history::{Budget, Call, Judgement, Meaning, Places, Undecided, linearizable, of_run, pages};
use crate::empty_reads::normalize_calls;
use crate::history::{History, Moment};
use crate::violation::Violation;
use pessimist_node::{Cluster, EventId, SimTime};
use std::sync::OnceLock;

/// Maximum number of states to try before the verdict is "undecided". Our choice: some seconds, far more than a scenario
/// needs.
const STATES: u64 = 1_000_000;

/// Cached results for the run up to its last event, because verdicts and pages ask more than once.
#[derive(Clone, Debug, Default)]
pub struct Consistency {
    linearizable: OnceLock<Finding>,
    sequential: OnceLock<Finding>,
    isolation: IsolationLevels,
}

impl Consistency {
    /// Clears the cache, because the run goes on.
    #[inline]
    pub fn forget(&mut self) {
        if self.linearizable.get().is_some() || self.sequential.get().is_some() || !self.isolation.is_empty() {
            *self = Consistency::default();
        }
    }

    /// Judges one of these properties as if the run ended now; `None` for other properties.
    pub fn finding(&self, promise: Property, history: &History, cluster: &Cluster) -> Option<&Finding> {
        let linearizable = || self.linearizable.get_or_init(|| judge_linearizable(history, cluster));
        match promise {
            Property::Linearizable => Some(linearizable()),
            // If each key has an order that respects real time, these orders combine to one for all keys.
            Property::SequentiallyConsistent => Some(self.sequential.get_or_init(|| match linearizable() {
                Finding::Kept(text) => Finding::Kept(text.clone()),
                _ => judge_sequential(history, cluster),
            })),
            _ => self.isolation.finding(promise, history, cluster),
        }
    }
}

fn judge_linearizable(history: &History, cluster: &Cluster) -> Finding {
    let calls = normalize_calls(of_run(history, cluster));
    let mut budget = Budget { states: STATES, go_on: &mut || true };
    match linearizable(&calls, Meaning::RUN, &mut budget) {
        Judgement::Explained { calls: 0, .. } => Finding::Kept("no client learned anything".to_owned()),
        Judgement::Explained { calls, keys: 1 } => Finding::Kept(format!("one order explains all {calls} calls")),
        Judgement::Explained { calls, keys } => {
            Finding::Kept(format!("one order per key explains all {calls} calls ({keys} keys)"))
        }
        Judgement::Undecided { states, .. } => Finding::Unknown(format!("undecided after {states} states")),
        Judgement::Unexplained(conflict) => {
            let told = pages::of_conflict(&calls, &conflict, Meaning::RUN, Places::Events);
            broken(cluster, Property::Linearizable, &calls, &conflict.shown, told)
        }
    }
}

fn judge_sequential(history: &History, cluster: &Cluster) -> Finding {
    let calls = normalize_calls(of_run(history, cluster));
    let mut budget = Budget { states: STATES, go_on: &mut || true };
    match crate::client_history::sequential(&calls, Meaning::RUN, &mut budget) {
        Ok(None) => Finding::Kept("one order explains all calls, but not in real time".to_owned()),
        Err(Undecided) => Finding::Unknown(format!("undecided after {STATES} states")),
        Ok(Some(disorder)) => {
            let told = pages::of_disorder(&calls, &disorder, Meaning::RUN, Places::Events);
            broken(cluster, Property::SequentiallyConsistent, &calls, &disorder.shown, told)
        }
    }
}

/// Creates the violation that these calls prove.
fn broken(
    cluster: &Cluster,
    promise: Property,
    calls: &[Call],
    shown: &[usize],
    told: pages::Explanation,
) -> Finding {
    let shown: Vec<&Call> = shown.iter().map(|place| &calls[*place]).collect();
    let end = |call: &&&Call| call.certain_end().map(|end| end.place).unwrap_or(call.invoked.place);
    let last = shown.iter().max_by_key(end).expect("a conflict has calls");
    let point = last.certain_end().unwrap_or(last.invoked);
    let at = Moment { event: EventId(point.place), time: point.time.unwrap_or(SimTime::ZERO) };
    let node = cluster.ids().find(|id| cluster.name(*id) == &*last.client).or(cluster.ids().next());
    let node = node.expect("a cluster has nodes");
    let events = shown.iter().flat_map(|call| [Some(call.invoked), call.certain_end()]).flatten();
    let violation = Violation::new(promise, at, node, told.headline)
        .saw(told.hence)
        .blame(events.map(|point| EventId(point.place)).collect::<Vec<_>>())
        .draw(told.about, told.lines);
    Finding::Broken(Box::new(violation))
}
