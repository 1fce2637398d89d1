//! The interface of a search space: it is the same for all protocols, so searches are compiled only once.

use super::flaw::Flaw;
use super::tables::{Code, Kind};
use crate::schedule::steps::Schedule;
use std::any::Any;
use std::fmt::{self, Debug};

/// The fingerprint of a state: the sum of the fingerprints of its parts.
pub type Print = u128;

/// The successors of a state. Each successor has the same position in all lists.
#[derive(Clone, Debug, Default)]
pub struct Successors {
    /// The states, one after the other.
    pub words: Vec<u32>,
    /// The end of each state in `words`.
    pub ends: Vec<usize>,
    pub prints: Vec<Print>,
    /// The marks that the watchers set on the way to each state.
    pub marks: Vec<u64>,
    /// The event that led to each state.
    pub actions: Vec<Action>,
    /// Whether watchers could observe the event.
    pub seen: Vec<bool>,
    /// Whether an event other than a fault was omitted because another order of events leads to the same state.
    pub is_reduced: bool,
    /// Whether another timer could fire if its budget were larger. A state without successors is then not an end of the run.
    pub is_held_back: bool,
}

impl Successors {
    /// Removes all successors, but keeps the allocated memory.
    pub fn clear(&mut self) {
        self.words.clear();
        self.ends.clear();
        self.prints.clear();
        self.marks.clear();
        self.actions.clear();
        self.seen.clear();
        (self.is_held_back, self.is_reduced) = (false, false);
    }

    pub fn len(&self) -> usize {
        self.ends.len()
    }

    pub fn is_empty(&self) -> bool {
        self.ends.is_empty()
    }

    #[inline]
    pub fn state(&self, index: usize) -> &[u32] {
        let start = if index == 0 { 0 } else { self.ends[index - 1] };
        &self.words[start..self.ends[index]]
    }
}

/// Returns whether nothing more happens after a state, unless a fault does. Faults may never come, so a run cannot count on them.
pub fn is_at_rest(next: &Successors) -> bool {
    !next.is_reduced && next.actions.iter().all(|action| is_fault(action.code, action.how))
}

/// Returns whether a run can end in the state that has these successors: it is at rest, and not only for lack of a budget.
pub fn is_end(next: &Successors) -> bool {
    !next.is_held_back && is_at_rest(next)
}

pub(super) fn is_fault(code: Code, how: How) -> bool {
    how != How::Plain || code.kind() == Kind::Crash
}

/// The event between two states, written with the numbers of the search space.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Action {
    pub(super) code: Code,
    pub(super) how: How,
    pub(super) node: u16,
    /// The number of the outcome, if the handler can choose between several.
    pub(super) branch: u16,
}

/// The additional effect of an action on its message: none, a copy stays on its way, or the message is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum How {
    Plain,
    Copied,
    Lost,
}

impl Action {
    /// Returns this action as the last one on a path to a state. `is_seen` says whether watchers could observe it.
    pub fn arrival(self, is_seen: bool) -> Arrivals {
        Arrivals(1 << (2 * self.node + u16::from(is_seen)))
    }
}

/// The last actions on all shortest paths to a state. A search uses them to omit successors that another order of events reaches too.
///
/// Let `a` be the last action, at node *i*, and let `b` be a possible next action at node *j*, with *j* < *i*. Assume that `b` was also
/// possible before `a`, and that the two are independent. Then the order `b`, `a` leads to the same state as `a`, `b`. That path has the
/// same length, and comes first in lexicographic order. The first of the shortest paths to any state therefore has no such pair. So the
/// search can omit `b` if it forms such a pair with the last action of every shortest path to this state: it still reaches each state,
/// and with the same number of steps. (This is a case of Godefroid's sleep sets, 1996.)
///
/// `b` was possible before `a` unless it is the arrival of a message that `a` may have sent. The two are independent if they are at
/// different nodes and if watchers can observe at most one of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Arrivals(u64);

impl Arrivals {
    /// Unknown last actions, with which no successor is omitted.
    pub const UNKNOWN: Arrivals = Arrivals(0);

    /// Maximum number of nodes for which last actions can be stored.
    pub const NODES: usize = 32;

    /// Returns the union of two sets of last actions.
    pub fn and(self, others: Arrivals) -> Arrivals {
        Arrivals(self.0 | others.0)
    }

    /// Returns whether the search can omit an action of `node`. `is_seen` says whether watchers can observe it, and `sender` is the
    /// sender of the message that it delivers, if it delivers one.
    pub(super) fn leave_out(self, node: usize, is_seen: bool, sender: Option<usize>) -> bool {
        let pairs = |bit: u32| {
            let (last, last_is_seen) = (bit as usize / 2, bit % 2 == 1);
            node < last && !(is_seen && last_is_seen) && sender != Some(last)
        };
        self.0 != 0 && (0..64).filter(|bit| self.0 >> bit & 1 == 1).all(pairs)
    }
}

/// The storage of one worker thread for new parts of states: see [`Space::desk`].
pub type Desk = Box<dyn Any + Send>;

/// The search space of one scenario, for any protocol. A state is a list of numbers.
pub trait Space: Send + Sync {
    /// Returns the state in which all nodes have just booted, its fingerprint, and the marks that the watchers have set. If nodes
    /// make choices when they boot, this is only the first of several [starts](Space::starts).
    fn start(&self) -> (Vec<u32>, Print, u64);

    /// Returns the number of states in which all nodes have just booted.
    fn starts(&self) -> u64 {
        1
    }

    /// Like [`Space::start`], for the start with this number, from 0. The state has the numbers of `desk`.
    fn nth_start(&self, _desk: &mut Desk, _number: u64) -> (Vec<u32>, Print, u64) {
        self.start()
    }

    /// Leaves only one start: the one of the scenario's own run. A search then says nothing about other choices in the first boots.
    fn start_as_the_run_does(&mut self) {}

    /// Makes the arrival of a message a step even if it has no effect on its node. A search for goals that every run must reach needs this.
    fn take_every_arrival(&mut self) {}

    /// Returns whether a condition of the search looks at the messages on their way.
    fn sees_messages(&self) -> bool {
        false
    }

    /// Returns a desk for one worker thread. Only this worker can use the states that it calculates, until the desk is returned to
    /// [`Space::settle`].
    fn desk(&self) -> Desk;

    /// Adds all successors of a state to `next`, except those that `arrivals` allows to omit. Their order depends only on the state.
    fn expand(&self, desk: &mut Desk, state: &[u32], arrivals: Arrivals, next: &mut Successors);

    /// Returns the smallest fingerprint of a state under all exchanges of interchangeable nodes. It is the same for all states that
    /// differ only by such an exchange. Without symmetry, returns the state's own fingerprint.
    fn canonical(&self, desk: &mut Desk, state: &[u32]) -> Print;

    /// Returns the names of the nodes that are treated as interchangeable.
    fn alike(&self) -> Vec<String>;

    /// Merges the desks of all workers, in their order. Returns for each desk a function that converts its states, so that every worker
    /// can use them.
    fn settle(&mut self, desks: Vec<Desk>) -> Vec<Renumber>;

    /// Converts a path from the start with this number to a schedule. The path has each state, with the numbers of `desk`, and the action
    /// that happened in it. The schedule also has the choices that nodes make in their first boot.
    fn schedule(&self, start: u64, path: &[(Vec<u32>, Action)], desk: &mut Desk) -> Schedule;

    /// Returns the marks that the watchers have set permanently in this state: see [`Watcher::achieved`](pessimist_node::Watcher::achieved).
    fn achieved(&self, desk: &Desk, state: &[u32]) -> u64;

    /// Returns the first error in the protocol's code, if `desk` or an earlier merged desk has found one.
    fn flaw<'a>(&'a self, desk: &'a Desk) -> Option<&'a Flaw>;

    /// Returns how often handlers have read a clock. Clocks are stopped in a search.
    fn looked_at_clocks(&self) -> u64;

    /// Returns the numbers of different machines, messages and watchers, and the number of calculated outcomes.
    fn sizes(&self) -> [u64; 4];

    /// Describes a name in a condition that none of the states so far has, because it is probably misspelt.
    fn unknown_name(&self) -> Option<String> {
        None
    }

    /// Returns the indexes of the invariants that have had nothing to judge in the states so far, each with the reason.
    fn unjudged_invariants(&self) -> Vec<(usize, String)> {
        Vec::new()
    }
}

/// A conversion of a state from the numbers of one desk to shared numbers.
pub struct Renumber(pub(super) Box<Numbering>);

/// A function that changes the numbers of a state.
pub(super) type Numbering = dyn Fn(&mut [u32]) + Send + Sync;

impl Renumber {
    pub fn apply(&self, state: &mut [u32]) {
        (self.0)(state);
    }
}

impl Debug for Renumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Renumber")
    }
}
