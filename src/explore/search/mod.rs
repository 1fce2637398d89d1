//! Searches a space of states: breadth first, depth first, or in random walks.

mod breadth;
mod depth;
mod path;
mod report;
mod visited;
mod walk;

pub use report::{Ask, Ended, Found, Limits, Looked, Marks, Options, Report, SearchStrategy, Trouble};

use pessimist_kernel::search::{Flaw, Space};

/// Searches a space.
///
/// A flaw in the protocol's own code ends the search with an error, because its result would be meaningless.
pub fn search(
    space: &mut dyn Space,
    manner: SearchStrategy,
    marks: Marks,
    options: &Options,
    ask: &mut Ask<'_>,
) -> Result<Report, Flaw> {
    if let Some(flaw) = space.flaw(&space.desk()) {
        return Err(flaw.clone());
    }
    let report = match manner {
        SearchStrategy::Breadth => breadth::search(space, marks, options, ask)?,
        SearchStrategy::Depth => depth::search(space, marks, options, ask)?,
        SearchStrategy::Walk { walks, seed } => walk::search(space, marks, options, (walks, seed), ask)?,
    };
    let is_breadth = matches!(report.ended, Ended::Complete | Ended::Depth(_)) && manner == SearchStrategy::Breadth;
    if report.found.is_some() || marks.eventually == 0 || !is_breadth {
        return Ok(report);
    }
    // Liveness properties concern whole runs and cycles, which only a depth-first search finds.
    let runs = depth::search(space, marks, options, ask)?;
    Ok(Report { found: runs.found, ended: runs.ended, ..report })
}
