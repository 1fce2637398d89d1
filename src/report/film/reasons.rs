//! The message chart of a reason, in the form that the page draws, and the choice of the scenes that get one.

use super::micros;
use crate::diagram::{Drawing, Fate, Medium, REASON_LINES, ToldRow};
use pessimist_explain::{Chart, ChartRequest, Scene, Sign, sorted_distinct};
use pessimist_node::{EventId, NodeId, SharedSort};
use pessimist_scenario::{Session, Work};
use pessimist_trace::{Trace, lane_name};
use serde::Serialize;
use std::sync::Arc;

/// Maximum work for all charts of a page, in simulated events. The chart that exceeds it is the last one. Our choice: about a second.
pub(super) const BUDGET: usize = 600_000;

/// The number of runs that it costs to record a run for replays.
const RECORDING_RUNS: usize = 2;

/// The work to replay a step of a reason, in simulated events. Measured with nodes that have large states.
const STEP_COST: usize = 150;

#[derive(Clone, Debug, Serialize)]
pub struct PageChart {
    lanes: Vec<String>,
    rows: Vec<Row>,
    remark: Option<String>,
}

/// The time, the caption, the sentence for a screen reader, the arrows, the lane of a row without arrows, and whether it is a fault.
type Row = (u64, String, String, Vec<(usize, usize, &'static str)>, Option<usize>, bool);

/// Returns the chart of each scene, or `None` for those that the budget does not reach. `violations` are the events that break a property.
pub(super) fn charts(
    session: &dyn Session,
    scenes: &[Scene],
    violations: &[EventId],
    mut budget: usize,
) -> Vec<Option<PageChart>> {
    let mut charts = vec![None; scenes.len()];
    let (trace, work) = (session.trace(), Arc::new(Work::default()));
    let Some(mut session) = session.fork(&work) else { return charts };

    let mut drawing = Drawing::from_session(session.as_mut(), "");

    let mut order: Vec<usize> = (0..scenes.len()).collect();
    order.shared_sort_by_key(|index| (priority(trace, &scenes[*index], violations), *index));

    for index in order {
        // A chart can take several passes over the run, so a very long run gets none.
        if budget < (1 + RECORDING_RUNS) * trace.len() {
            break;
        }

        let runs_before = work.done();
        let chart = drawing.chart(ChartRequest::new(scenes[index].event).without_steps());
        let runs = (work.done() - runs_before) as usize;

        budget = budget.saturating_sub(cost(trace, &chart, runs));
        charts[index] = Some(PageChart::from_chart(&chart, &mut drawing));
    }
    charts
}

/// Returns how early a scene gets its chart: the lowest first.
fn priority(trace: &Trace, scene: &Scene, violations: &[EventId]) -> u8 {
    match scene.mark {
        _ if violations.contains(&scene.event) => 0,
        // Mostly the scenario has planned a fault, and its chart has nothing to add.
        _ if trace.fault(scene.event).is_some() => 4,
        Sign::Trouble => 1,
        Sign::Progress => 2,
        Sign::None | Sign::Question => 3,
    }
}

/// Estimates the work for a chart that has needed this many further runs. A clock would make pages differ between machines.
fn cost(trace: &Trace, chart: &Chart, runs: usize) -> usize {
    let repeated_events = (RECORDING_RUNS + runs) * chart.request.event.0 as usize;
    trace.len() + repeated_events + STEP_COST * chart.needed.len()
}

impl PageChart {
    pub fn new(session: &mut dyn Session, event: EventId) -> Self {
        let chart = session.chart(ChartRequest::new(event).without_steps());
        PageChart::from_chart(&chart, &mut Drawing::from_session(session, ""))
    }

    fn from_chart(chart: &Chart, drawing: &mut Drawing) -> Self {
        let told = drawing.tell_reason(chart, REASON_LINES, Medium::default());
        let trace = drawing.trace();

        let ends = told.rows.iter().flat_map(|row| &row.arrows).flat_map(|(from, to, _)| [*from, *to]);
        let nodes = sorted_distinct(ends.chain(told.rows.iter().flat_map(|row| row.nodes.clone())));
        let lane = |node: &NodeId| nodes.binary_search(node).unwrap_or_default();
        let arrow = |(from, to, fate): &(NodeId, NodeId, Fate)| {
            let end = match fate {
                Fate::Lost(_) => "lost",
                Fate::InFlight => "sent",
                Fate::Arrived(_) => "",
            };
            (lane(from), lane(to), end)
        };

        let row = |row: &ToldRow| {
            let own = if let ([node], []) = (&row.nodes[..], &row.arrows[..]) { Some(lane(node)) } else { None };
            let (time, words) = (micros(trace.record(row.event).time()), row.words.replace(" -> ", " → "));
            (time, words, row.spoken.clone(), row.arrows.iter().map(arrow).collect(), own, row.is_fault)
        };
        PageChart {
            lanes: nodes.iter().map(|node| lane_name(trace.cluster(), *node).to_owned()).collect(),
            rows: told.rows.iter().map(row).collect(),
            remark: told.remark.clone(),
        }
    }
}
