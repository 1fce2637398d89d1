//! The figure *Moments*: the nodes' values or logs at two to four moments, side by side, with what has changed. It knows no protocol.
//!
//! | where | job |
//! |---|---|
//! | `panels` | finds the moments in the run, and reads a panel for each: its time, its caption and its cells |
//! | `faults` | names the faults between two moments |
//! | `values` | chooses the values of a node, and marks the words that have changed |
//! | `lines` | breaks values into lines |
//! | `logs` | draws a log as a row of entries |
//! | `sheet` | places the panels, and writes the SVG |

mod faults;
mod lines;
mod logs;
mod panels;
mod sheet;
mod values;

pub(in crate::diagram) use panels::{Panel, Reader, within_run};
pub(in crate::diagram) use values::Cell;

use super::{Figure, Frame};
use crate::gauges::is_client;
use pessimist_node::NodeId;
use pessimist_trace::Trace;
use sheet::{Detail, Sheet};

/// The factors by which the figure is enlarged, in the order in which they are tried.
const ZOOMS: [f64; 7] = [1.7, 1.5, 1.4, 1.3, 1.2, 1.1, 1.0];

/// The levels of detail, in the order in which they are tried. Our choice: the rows of clients go first.
const DETAILS: [Detail; 5] = [
    Detail { has_clients: true, values: 4, lines: 6 },
    Detail { has_clients: false, values: 4, lines: 6 },
    Detail { has_clients: false, values: 3, lines: 3 },
    Detail { has_clients: false, values: 2, lines: 2 },
    Detail { has_clients: false, values: 1, lines: 1 },
];

/// Draws the panels with as much detail as fits on a slide, and as large as possible. If the least detail does not fit, the figure is
/// taller than a slide.
pub(in crate::diagram) fn figure(trace: &Trace, panels: &[Panel], frame: &Frame) -> Figure {
    let (width, height) = frame.room();
    let draw = |detail: Detail, zoom: f64| {
        let rows = rows(trace, panels, detail);
        (Sheet { trace, panels, rows: &rows, detail, width: width / zoom }.draw(), zoom)
    };

    // A larger type is no reason to shorten a value.
    let best_of = |detail: Detail| {
        let fitting =
            ZOOMS.map(|zoom| draw(detail, zoom)).into_iter().filter(|(it, zoom)| it.height * zoom <= height);
        fitting.min_by_key(|(drawn, _)| drawn.shortened)
    };
    let [.., least] = DETAILS;
    let (drawn, zoom) = DETAILS.into_iter().find_map(best_of).unwrap_or_else(|| draw(least, 1.0));

    frame.around(&drawn.svg, (width / zoom, drawn.height.max(height / zoom)), zoom, &drawn.legend)
}

/// Returns the nodes that get a row in a table of text.
pub(in crate::diagram) fn rows_of_table(trace: &Trace, panels: &[Panel]) -> Vec<NodeId> {
    let [.., least] = DETAILS;
    rows(trace, panels, least)
}

/// Returns the nodes that get a row: all servers, and with enough room the clients whose values change.
fn rows(trace: &Trace, panels: &[Panel], detail: Detail) -> Vec<NodeId> {
    let (clients, mut rows): (Vec<NodeId>, Vec<NodeId>) =
        trace.cluster().ids().partition(|node| is_client(trace, *node));
    let has_changed = |node: &NodeId| panels.iter().any(|panel| panel.cells[node.index()].has_changed());

    if rows.is_empty() {
        return clients;
    }
    rows.extend(clients.into_iter().filter(|client| detail.has_clients && has_changed(client)));
    rows
}
