//! Tables for a story whose point is a state or a quantity: the nodes at a moment, the sum of a snapshot, the estimates of the
//! time, and the periods of a run with many faults.

use super::selection::end_of_step;
use crate::diagram::figure::moments::{Cell, Panel, rows_of_table};
use crate::gauges::Estimate;
use pessimist_explain::{Beat, Caption, CaptionKind, Importance, is_repair, sorted_distinct};
use pessimist_node::{EventId, Fact, NodeId, Outcome, SimSpan, SimTime, leader_words};
use pessimist_trace::{COLUMNS, Cells, Trace, cut, lane_name, nodes_text, plain, width};

/// Maximum number of values of a node, and of entries of a log. Our choice.
const MOST_VALUES: usize = 2;
const MOST_ENTRIES: u64 = 14;

/// Maximum number of recorded states whose sum is written out. Our choice.
const MOST_TERMS: usize = 12;

/// The number of faults beyond which a table counts them, and its number of rows. Our choice.
const MANY_FAULTS: usize = 24;
const PERIODS: usize = 4;

/// Maximum number of rows in a table of estimates. Our choice.
const ESTIMATE_ROWS: usize = 6;

/// Returns the tables of the nodes at some moments, each after its last event. They belong together, because they show a change.
pub(in crate::diagram) fn of_states(trace: &Trace, panels: &[Panel], events: &[EventId]) -> Beat {
    let nodes = rows_of_table(trace, panels);
    let caption = |(panel, event): (&Panel, &EventId)| {
        let log = |node: &NodeId| panel.cells[node.index()].log.as_ref().filter(|log| !log.is_chain);
        let with_logs: Vec<NodeId> =
            nodes.iter().copied().filter(|node| log(node).is_some_and(|log| log.last > 0)).collect();
        let text = match with_logs.iter().filter_map(log).map(|log| log.last).max() {
            Some(last) => log_table(trace, panel, &with_logs, last),
            None => {
                let texts: Vec<String> = nodes.iter().map(|node| value_text(&panel.cells[node.index()])).collect();
                state_table(trace, &panel.heading, "", &nodes, &texts)
            }
        };
        Caption::new(*event, CaptionKind::Table, text)
    };
    Beat {
        captions: panels.iter().zip(events).map(caption).collect(),
        importance: Importance::Hinge,
        ..Beat::default()
    }
}

/// Writes the terms that each node has in its last entries, up to the index `last`.
fn log_table(trace: &Trace, panel: &Panel, nodes: &[NodeId], last: u64) -> String {
    let indexes = last.saturating_sub(MOST_ENTRIES) + 1..=last;
    let columns = last.to_string().len().max(2);
    let heading = indexes.clone().map(|index| format!("{index:>columns$} ")).collect::<String>();

    let text = |node: &NodeId| {
        let cell = &panel.cells[node.index()];
        let term = |index: u64| cell.log.as_ref()?.get(index).map(|entry| entry.term.to_string());
        let terms: String =
            indexes.clone().map(|index| format!("{:>columns$} ", term(index).unwrap_or_default())).collect();
        if cell.is_down { terms + " down" } else { terms }
    };
    let heading = format!("{heading} the {} of each entry", leader_words(trace.cluster()).term);
    state_table(trace, &panel.heading, &heading, nodes, &nodes.iter().map(text).collect::<Vec<_>>())
}

fn value_text(cell: &Cell) -> String {
    let values = cell.values.iter().take(MOST_VALUES).map(|value| value.text());
    let texts = std::iter::once(cell.status.text()).chain(values).filter(|text| !text.is_empty());
    texts.collect::<Vec<_>>().join("; ")
}

/// Writes a row for each text, with all nodes that have it.
fn state_table(trace: &Trace, moment: &str, heading: &str, nodes: &[NodeId], texts: &[String]) -> String {
    let mut rows: Vec<(Vec<NodeId>, &str)> = Vec::new();
    for (node, text) in nodes.iter().zip(texts) {
        match rows.iter_mut().find(|(_, known)| known == text) {
            Some((alike, _)) => alike.push(*node),
            None => rows.push((vec![*node], text)),
        }
    }

    let name = |alike: &[NodeId]| match alike {
        [node] => plain(lane_name(trace.cluster(), *node)),
        _ if alike.len() == nodes.len() && alike.len() > 2 => "all".to_owned(),
        _ => plain(&nodes_text(trace.cluster(), alike)),
    };
    let title = format!("AT {}", moment.split(", ").next().unwrap_or_default());
    let widest = rows.iter().map(|(alike, _)| width(&name(alike)) + 2).fold(0, usize::max).min(COLUMNS / 3);
    let widest = if heading.is_empty() { widest } else { widest.max(width(&title)) };

    let mut lines = vec![format!("{:<widest$}  {heading}", Cells(&title))];
    for (alike, text) in rows {
        let head = format!("{:<widest$}  ", Cells(&cut(&format!("  {}", name(&alike)), widest, "..")));
        lines.push(head + text);
    }
    lines.iter().map(|line| shortened(line.trim_end())).collect::<Vec<_>>().join("\n")
}

/// Cuts a line after its last word that fits.
fn shortened(line: &str) -> String {
    match cut(line, COLUMNS - " ..".len(), "").rsplit_once(' ') {
        Some((start, _)) if width(line) > COLUMNS => format!("{start} .."),
        _ => cut(line, COLUMNS, ".."),
    }
}

/// Returns the sum of all that a snapshot has recorded, after its last part.
pub fn of_snapshot(trace: &Trace) -> Option<Beat> {
    let (mut states, mut channels, mut last) = (Vec::new(), Vec::new(), None);
    for (event, node, fact) in trace.facts() {
        match fact {
            Fact::Recorded { amount } => states.push((node, *amount)),
            Fact::ChannelRecorded { amount, .. } => channels.push(*amount),
            _ => continue,
        }
        last = Some(event);
    }

    // The parts of several snapshots have no common sum.
    let is_one = sorted_distinct(states.iter().map(|(node, _)| *node)).len() == states.len();
    let last = last.filter(|_| is_one && (2..=MOST_TERMS).contains(&states.len()))?;

    let terms: Vec<String> = states.iter().map(|(_, amount)| amount.to_string()).collect();
    let in_flight: i128 = channels.into_iter().map(i128::from).sum();
    let sum = states.iter().map(|(_, amount)| i128::from(*amount)).sum::<i128>() + in_flight;
    let text = format!("Recorded: {} + {in_flight} in flight = {sum}.", terms.join(" + "));

    let captions = vec![Caption::new(end_of_step(trace, last), CaptionKind::Summary { is_timed: false }, text)];
    Some(Beat { captions, importance: Importance::Hinge, ..Beat::default() })
}

/// Returns a table of some estimates of the time, among them the worst and the last, if a run has many.
pub fn of_estimates(trace: &Trace) -> Option<Beat> {
    let estimates = Estimate::all_if_many(trace);
    let last = estimates.len().checked_sub(1)?;

    let worst = (0..=last).max_by_key(|index| estimates[*index].lead.unsigned_abs())?;
    let spread = (0..ESTIMATE_ROWS - 1).map(|row| row * last / (ESTIMATE_ROWS - 2));
    let chosen = sorted_distinct(spread.chain([worst]));

    // A stated error is a bound, so it is rounded up.
    let span = |span: SimSpan| format!("{:.1} ms", span.0 as f64 / 1e6);
    let mut rows = vec![["true time", "node", "it states", "it really is"].map(str::to_owned).to_vec()];
    for Estimate { event, node, lead, stated } in chosen.iter().map(|index| estimates[*index]) {
        let side = if lead < 0 { "behind" } else { "ahead" };
        let name = plain(lane_name(trace.cluster(), node));
        rows.push(vec![
            trace.instant(event),
            name,
            format!("+/- {}", span(SimSpan(stated.0.next_multiple_of(100_000)))),
            format!("{} {side}", span(SimSpan(lead.unsigned_abs()))),
        ]);
    }

    let heading = format!("ESTIMATES of the time: {} of {}, with the worst", chosen.len(), estimates.len());
    table_at_end(trace, heading, &rows)
}

/// Returns whether a run has too many faults to draw them.
pub fn has_many_faults(trace: &Trace) -> bool {
    trace.faults().iter().filter(|record| !is_repair(record)).nth(MANY_FAULTS).is_some()
}

/// Returns a table of what happens in each period of a run, if it has too many faults to draw them.
pub fn of_periods(trace: &Trace) -> Option<Beat> {
    let is_harmful = |event: EventId| trace.fault(event).is_some_and(|record| !is_repair(record));
    let end = trace.record(trace.ids().next_back().filter(|_| has_many_faults(trace))?).time().0 + 1;

    let mut counts = [[0_usize; 4]; PERIODS];
    for event in trace.ids() {
        let column = match trace.fact(event) {
            Some(Fact::BecameLeader { .. }) => 1,
            Some(Fact::Returned { outcome: Outcome::Ok(_), .. }) => 2,
            Some(Fact::TimedOut { .. }) => 3,
            _ if is_harmful(event) => 0,
            _ => continue,
        };
        let period = u128::from(trace.record(event).time().0) * PERIODS as u128 / u128::from(end);
        counts[period as usize][column] += 1;
    }

    // A column of zeros says nothing.
    let columns: Vec<usize> = (0..4).filter(|column| counts.iter().any(|row| row[*column] > 0)).collect();
    let row = |first: String, cell: &dyn Fn(usize) -> String| {
        std::iter::once(first).chain(columns.iter().map(|it| cell(*it))).collect()
    };
    let headings = ["faults", "new leaders", "requests done", "without an answer"];

    let mut rows: Vec<Vec<String>> = vec![row("until".to_owned(), &|column| headings[column].to_owned())];
    for (index, own) in (1..).zip(counts) {
        let until = SimTime(end / PERIODS as u64 * index);
        rows.push(row(trace.instants().instant(until), &|column| own[column].to_string()));
    }
    table_at_end(trace, format!("THE RUN in {PERIODS} periods"), &rows)
}

/// Returns a table about the whole run, with columns that end at the right.
fn table_at_end(trace: &Trace, heading: String, rows: &[Vec<String>]) -> Option<Beat> {
    let widest = |column: usize| rows.iter().map(|row| width(&row[column])).fold(0, usize::max);
    let line = |row: &Vec<String>| {
        row.iter()
            .enumerate()
            .map(|(column, cell)| format!("  {:>1$} ", Cells(cell), widest(column)))
            .collect::<String>()
    };
    let text = std::iter::once(heading)
        .chain(rows.iter().map(|row| shortened(line(row).trim_end())))
        .collect::<Vec<_>>()
        .join("\n");

    let captions = vec![Caption::new(trace.ids().next_back()?, CaptionKind::Table, text)];
    Some(Beat { captions, importance: Importance::Hinge, ..Beat::default() })
}
