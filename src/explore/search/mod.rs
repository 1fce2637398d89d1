//! Searches a space of states: breadth first, depth first, or in random walks.

mod breadth;
mod depth;
mod visited;
mod walk;

use pessimist_kernel::Schedule;
use pessimist_kernel::search::{Action, Desk, Flaw, Space};

/// Searches a space.
///
/// A flaw in the protocol's own code ends the search with an error, because its result would be meaningless.
pub fn search(
    space: &mut dyn Space,
    strategy: SearchStrategy,
    marks: Marks,
    options: &Options,
    ask: &mut Ask<'_>,
) -> Result<Report, Flaw> {
    refuse_flaw(space, &space.desk())?;
    if marks.eventually != 0 {
        space.take_every_arrival();
    }

    let report = match strategy {
        SearchStrategy::Breadth => breadth::search(space, marks, options, ask)?,
        SearchStrategy::Depth => return depth::search(space, marks, options, ask),
        SearchStrategy::Walk { walks, seed } => walk::search(space, marks, options, (walks, seed), ask)?,
    };
    let is_breadth = matches!(report.ended, Ended::Complete | Ended::Depth(_)) && strategy == SearchStrategy::Breadth;
    if report.found.is_some() || marks.eventually == 0 || !is_breadth {
        return Ok(report);
    }

    // Liveness properties concern whole runs and cycles, which only a depth-first search finds.
    let runs = depth::search(space, marks, options, ask)?;
    let met = report.met & !marks.eventually | runs.met & marks.eventually;
    Ok(Report { found: runs.found, ended: runs.ended, met, cut_short: runs.cut_short, ..report })
}

/// Returns the first goal of every run that a state has not reached.
fn missing_goal(space: &dyn Space, desk: &Desk, state: &[u32], marks: Marks) -> Option<u32> {
    lowest(marks.eventually & !space.achieved(desk, state))
}

fn refuse_flaw(space: &dyn Space, desk: &Desk) -> Result<(), Flaw> {
    space.flaw(desk).cloned().map_or(Ok(()), Err)
}

fn lowest(marks: u64) -> Option<u32> {
    (marks != 0).then(|| marks.trailing_zeros())
}

/// A path through a space: each state, and the action that was taken in it.
type Path = Vec<(Vec<u32>, Action)>;

/// The order in which states are visited.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchStrategy {
    /// Breadth first: visits all states at one distance from the start before any that is farther away. So the run
    /// that it finds is as short as possible.
    Breadth,
    /// Depth first: needs the least memory for waiting states, and finds cycles.
    Depth,
    /// Random walks: find failures far from the start, but prove nothing.
    Walk {
        walks: u64,
        /// The seed of the first walk.
        seed: u64,
    },
}

/// The meaning of the watchers' marks, one bit each.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Marks {
    /// The forbidden marks. A search ends when it finds one.
    pub never: u64,
    /// The marks that every run must set before it ends.
    pub eventually: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Maximum number of events after the start.
    pub depth: Option<u32>,
    /// Maximum number of visited states. The search ends soon after reaching it.
    pub states: u64,
    /// Maximum memory of visited and waiting states in bytes. The search ends soon after reaching it.
    pub bytes: u64,
}

impl Limits {
    pub const NONE: Limits = Limits { depth: None, states: u64::MAX, bytes: u64::MAX };

    /// Returns the reason to end a search whose states take this number of `bytes`: a limit, or the user's answer to `ask`.
    fn reason_to_end(&self, looked: Looked, bytes: u64, ask: &mut Ask<'_>) -> Option<Ended> {
        if looked.states > self.states {
            Some(Ended::States(looked.waiting))
        } else if bytes > self.bytes {
            Some(Ended::Memory(looked.waiting))
        } else {
            (!ask(looked)).then_some(Ended::Interrupted)
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    pub limits: Limits,
    /// The number of threads. The result does not depend on it.
    pub jobs: usize,
    /// Whether to skip steps that lead to the same result in another order; breadth first only. All states are still
    /// visited.
    pub reduction: bool,
    /// Whether to treat states as the same if they differ only by exchanging equal nodes; breadth first only. The
    /// nodes of a group are considered equal.
    pub symmetry: bool,
}

impl Options {
    /// Returns the options for a complete search with one thread and without shortcuts.
    pub fn plain() -> Options {
        Options { limits: Limits::NONE, jobs: 1, reduction: false, symmetry: false }
    }

    /// Returns the threads for a search; `None` if none can be started, as in a web page.
    fn pool(&self) -> Option<rayon::ThreadPool> {
        rayon::ThreadPoolBuilder::new().num_threads(self.jobs).build().ok()
    }
}

#[derive(Clone, Copy, Debug)]
pub struct Looked {
    /// The number of different states that were visited.
    pub states: u64,
    /// The current distance from the start.
    pub depth: u32,
    pub waiting: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The number of different states that were visited.
    pub states: u64,
    /// The number of transitions between states that were computed.
    pub transitions: u64,
    /// The distance of the farthest visited state from the start.
    pub depth: u32,
    /// The number of final states, in which only faults can happen. States in which a timer waits for its budget do not count.
    pub ends: u64,
    pub ended: Ended,
    /// The marks that were set in any state. If no run ends, a goal of every run counts only if no run was stopped before it.
    pub met: u64,
    /// The marks of the goals of every run that some run had not reached when the budget of timeouts stopped it.
    pub cut_short: u64,
    /// The failing run, if one was found.
    pub found: Option<Found>,
    /// The memory of the table of visited states in bytes.
    pub bytes: u64,
    /// The peak memory of the waiting states in bytes.
    pub waiting_bytes: u64,
    /// The number of different machines, of messages and of watchers, and the number of handler results that were
    /// computed.
    pub parts: [u64; 4],
    /// The number of times that handlers read a clock.
    pub looked_at_clocks: u64,
    /// The indexes of the invariants that had nothing to judge, each with the reason.
    pub unjudged_invariants: Vec<(usize, String)>,
}

impl Report {
    /// Returns the report before the search.
    fn begin() -> Report {
        Report {
            states: 0,
            transitions: 0,
            depth: 0,
            ends: 0,
            ended: Ended::Complete,
            met: 0,
            cut_short: 0,
            found: None,
            bytes: 0,
            waiting_bytes: 0,
            parts: [0; 4],
            looked_at_clocks: 0,
            unjudged_invariants: Vec::new(),
        }
    }

    /// Returns the report after the search. The visited states take this number of `bytes`.
    fn end(self, space: &dyn Space, bytes: usize) -> Report {
        Report {
            bytes: bytes as u64,
            parts: space.sizes(),
            looked_at_clocks: space.looked_at_clocks(),
            unjudged_invariants: space.unjudged_invariants(),
            ..self
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ended {
    /// Every state within the bounds was visited.
    Complete,
    Found,
    /// The depth limit was reached, and this number of states was not expanded.
    Depth(u64),
    /// The limit of states was reached, and this number of states was still waiting.
    States(u64),
    /// The memory limit was reached, and this number of states was still waiting.
    Memory(u64),
    Walked(u64),
    Interrupted,
}

/// A run that violates a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    pub mark: u32,
    pub trouble: Trouble,
    pub schedule: Schedule,
}

/// The kinds of violations that a run can show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trouble {
    /// A forbidden mark is set.
    Broken,
    /// The run ends, and the mark was never set.
    Missed,
    /// After its last step, the run is in the same state as after this number of steps. So it can repeat this cycle
    /// forever without setting the mark.
    Lasso(usize),
}

/// Receives the progress of a search. Returns whether it should continue.
pub type Ask<'a> = dyn FnMut(Looked) -> bool + 'a;
