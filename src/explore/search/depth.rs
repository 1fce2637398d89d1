//! Depth-first search. Apart from the visited states, it needs memory only for one path through the space, and it
//! finds cycles.
//!
//! With a depth limit, a state that was first reached late is expanded again if it is reached earlier, because its
//! successors may now be within the limit.
//!
//! A liveness property is violated by a run that ends without reaching its goal, and by a run that repeats a cycle
//! forever without reaching it. Only states in which the goal has not been reached count. A cycle among those shows
//! as a step back to a state on the current path. A state without successors is not an end if only an exhausted
//! budget prevents them.

use super::visited::Visited;
use super::{Ask, Ended, Found, Looked, Marks, Options, Path, Report, Trouble, lowest, refuse_flaw};
use pessimist_kernel::search::{Arrivals, Desk, Flaw, Print, Space, Successors};
use pessimist_node::SortedMap;

/// Number of expanded states between two checks whether to continue.
const ASK_EVERY: u64 = 1 << 12;

/// A state on the current path, its successors, and the number of successors that were already visited.
struct PathEntry {
    state: Vec<u32>,
    print: Print,
    next: Successors,
    at: usize,
}

struct Depth<'a> {
    space: &'a dyn Space,
    desk: Desk,
    visited: Visited,
    path: Vec<PathEntry>,
    /// Unused path entries, kept so that their memory can be reused.
    spare: Vec<PathEntry>,
    /// The states on the current path, each with its distance from the start.
    on_path: SortedMap<Print, usize>,
    marks: Marks,
    report: Report,
}

pub fn search(space: &mut dyn Space, marks: Marks, options: &Options, ask: &mut Ask<'_>) -> Result<Report, Flaw> {
    let limits = options.limits;
    let (state, print, met) = space.start();
    let report = Report::begin(met);
    let mut depth = Depth {
        space: &*space,
        desk: space.desk(),
        visited: Visited::new(),
        path: Vec::new(),
        spare: Vec::new(),
        on_path: SortedMap::new(),
        marks,
        report,
    };
    depth.visited.insert(print, 0);
    depth.enter(&state, print, true);
    if let Some(mark) = lowest(met & marks.never) {
        depth.found(mark, Trouble::Broken);
    }
    let mut looked_at = 0u64;
    while depth.report.found.is_none()
        && let Some(here) = depth.path.last_mut()
    {
        let at = here.at;
        if at == here.next.len() {
            depth.leave();
            continue;
        }
        here.at += 1;
        let (print, marks_here) = (here.next.prints[at], here.next.marks[at]);
        depth.report.met |= marks_here;
        if let Some(mark) = lowest(marks_here & marks.never) {
            depth.found(mark, Trouble::Broken);
            break;
        }
        let distance = depth.path.len() as u32;
        if marks.eventually != 0 && depth.closes_cycle(print) {
            break;
        }
        let known = depth.visited.find(print).map(|index| (index, depth.visited.note(index)));
        match known {
            None => _ = depth.visited.insert(print, distance),
            Some((index, before)) if limits.depth.is_some() && before > distance => {
                depth.visited.set_note(index, distance)
            }
            Some(_) => continue,
        }
        depth.report.depth = depth.report.depth.max(distance);
        if limits.depth.is_some_and(|most| distance >= most) {
            continue;
        }
        let state = depth.path[distance as usize - 1].next.state(at).to_vec();
        let is_first = known.is_none_or(|(_, before)| limits.depth.is_some_and(|most| before >= most));
        depth.enter(&state, print, is_first);
        looked_at += 1;
        refuse_flaw(depth.space, &depth.desk)?;
        if looked_at.is_multiple_of(ASK_EVERY) {
            let looked =
                Looked { states: depth.visited.len() as u64, depth: distance, waiting: depth.path.len() as u64 };
            if let Some(ended) = limits.reason_to_end(looked, depth.visited.bytes() as u64, ask) {
                depth.report.ended = ended;
                break;
            }
        }
    }
    refuse_flaw(depth.space, &depth.desk)?;
    let mut report = depth.report;
    if let (Ended::Complete, Some(most)) = (report.ended, limits.depth) {
        let indices = 0..depth.visited.len() as u32;
        match indices.filter(|index| depth.visited.note(*index) >= most).count() as u64 {
            0 => {}
            beyond => report.ended = Ended::Depth(beyond),
        }
    }
    report.states = depth.visited.len() as u64;
    let Depth { desk, visited, .. } = depth;
    space.settle(vec![desk]);
    Ok(report.end(space, visited.bytes()))
}

impl Depth<'_> {
    /// Adds a state to the path and computes its successors. Counts them only if the state is expanded for the first
    /// time.
    fn enter(&mut self, state: &[u32], print: Print, is_first: bool) {
        let fresh = || PathEntry { state: Vec::new(), print: 0, next: Successors::default(), at: 0 };
        let mut here = self.spare.pop().unwrap_or_else(fresh);
        here.state.clear();
        here.state.extend_from_slice(state);
        (here.print, here.at) = (print, 0);
        here.next.clear();
        self.space.expand(&mut self.desk, &here.state, Arrivals::UNKNOWN, &mut here.next);
        let is_end = here.next.is_empty() && !here.next.is_held_back;
        if is_first {
            self.report.transitions += here.next.len() as u64;
            self.report.ends += u64::from(is_end);
        }
        if self.marks.eventually != 0 {
            self.on_path.insert(print, self.path.len());
        }
        self.path.push(here);
        if is_end && let Some(mark) = lowest(self.marks.eventually & !self.space.achieved(&self.desk, state)) {
            self.found(mark, Trouble::Missed);
        }
    }

    fn leave(&mut self) {
        if let Some(here) = self.path.pop() {
            self.on_path.remove(&here.print);
            self.spare.push(here);
        }
    }

    /// Returns whether a step leads back to a state on the path while a liveness goal is missing on the whole cycle.
    fn closes_cycle(&mut self, print: Print) -> bool {
        let Some(index) = self.on_path.get(&print).copied() else { return false };
        let achieved = self.space.achieved(&self.desk, &self.path[index].state);
        let Some(mark) = lowest(self.marks.eventually & !achieved) else { return false };
        self.found(mark, Trouble::Lasso(index));
        true
    }

    /// Records the current path as the result.
    fn found(&mut self, mark: u32, trouble: Trouble) {
        let steps = self.path.iter().filter(|here| here.at > 0);
        let path: Path = steps.map(|here| (here.state.clone(), here.next.actions[here.at - 1])).collect();
        let schedule = self.space.schedule(&path, &mut self.desk);
        self.report.ended = Ended::Found;
        self.report.found = Some(Found { mark, trouble, schedule });
    }
}
