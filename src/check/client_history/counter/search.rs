//! The search for an order of the calls of a counter. Adds commute, so the set of ordered calls is the whole state, and no set is tried twice.

use crate::client_history::order::search::{Budget, Found, print};
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

/// Number of ordered calls that the search gives up before it spends an add with an unknown outcome. Our choice. If such an add is spent
/// without need, the mistake shows only much later.
const UNKNOWN_COST: i64 = 16;

/// An add or a read.
#[derive(Clone, Copy)]
pub struct Access {
    /// Its index among the calls.
    pub call: usize,
    pub is_read: bool,
    /// The number that it adds or returns.
    pub number: i128,
    /// The positions of its beginning and its end. The end is `u32::MAX` if the outcome is unknown.
    pub invoked: u32,
    pub ended: u32,
}

/// An order of some accesses. Each comes after its parent in the list of nodes; the first one is the empty order.
struct Node {
    parent: usize,
    /// The access that it adds to its parent.
    last: usize,
    /// Its progress. The search continues with the highest.
    score: i64,
}

struct State<'a> {
    accesses: &'a [Access],
    only_grows: bool,
    /// For an add with an unknown outcome: the next such add of the same number. That one waits, because the two can be exchanged.
    next: Vec<Option<usize>>,
    /// The accesses that are not ordered yet and do not wait.
    left: BTreeSet<usize>,
    /// The results of the reads that are not ordered yet, each with its index.
    wanted: BTreeSet<(i128, usize)>,
    sum: i128,
    /// A random number for each access, and the exclusive or of those that are ordered.
    prints: Vec<u128>,
    fingerprint: u128,
    /// The latest position before which all calls that had ended were ordered.
    furthest: u32,
}

/// Looks for an order in which each read returns the sum so far. The accesses are sorted by their beginnings.
pub fn search(accesses: &[Access], initial: i128, budget: &mut Budget<'_>) -> Found {
    let mut state = State::new(accesses, initial);
    let mut tried = BTreeSet::new();
    let (mut nodes, mut current) = (vec![Node { parent: 0, last: 0, score: 0 }], 0);
    // The nodes that may have untried moves, each after the best score that these can reach.
    let mut open = BinaryHeap::from([(1, 0)]);
    while !state.wanted.is_empty() {
        let Some((best, parent)) = open.pop() else { return Found::None(state.furthest) };
        state.travel(&nodes, current, parent);
        current = parent;
        let score =
            |index: usize| nodes[parent].score + if accesses[index].ended == u32::MAX { -UNKNOWN_COST } else { 1 };
        let mut moves =
            state.moves().into_iter().filter(|index| !tried.contains(&(state.fingerprint ^ state.prints[*index])));
        let Some(last) = moves.next() else { continue };
        if score(last) < best {
            open.push((score(last), parent));
            continue;
        }
        if !budget.spend() {
            return Found::Undecided;
        }
        open.extend(moves.next().map(|other| (score(other), parent)));
        state.toggle(last);
        tried.insert(state.fingerprint);
        current = nodes.len();
        nodes.push(Node { parent, last, score: best });
        open.push((best + 1, current));
    }
    Found::Order
}

impl<'a> State<'a> {
    fn new(accesses: &'a [Access], sum: i128) -> Self {
        let (mut next, mut left, mut wanted) = (vec![None; accesses.len()], BTreeSet::new(), BTreeSet::new());
        let mut last_unknown = BTreeMap::new();
        for (index, access) in accesses.iter().enumerate() {
            wanted.extend(access.is_read.then_some((access.number, index)));
            if access.ended == u32::MAX
                && let Some(earlier) = last_unknown.insert(access.number, index)
            {
                next[earlier] = Some(index);
            } else {
                left.insert(index);
            }
        }
        let only_grows = accesses.iter().all(|access| access.is_read || access.number > 0);
        let prints = (0..accesses.len()).map(|index| print(&index)).collect();
        State { accesses, only_grows, next, left, wanted, sum, prints, fingerprint: 0, furthest: 0 }
    }

    /// Returns the accesses that can come next, the most urgent first.
    fn moves(&mut self) -> Vec<usize> {
        let lowest = self.wanted.first().filter(|_| self.only_grows).map_or(i128::MAX, |(number, _)| *number);
        let (mut deadline, mut adds) = (u32::MAX, Vec::new());
        for &index in &self.left {
            let access = &self.accesses[index];
            if access.invoked > deadline {
                break;
            }
            deadline = deadline.min(access.ended);
            // A read that fits changes nothing, so it needs no alternatives.
            if access.is_read && access.number == self.sum {
                return vec![index];
            }
            adds.extend((!access.is_read && self.sum + access.number <= lowest).then_some(index));
        }
        self.furthest = self.furthest.max(deadline);
        // Of adds of the same number, the one that ends first comes first, because the two can be exchanged.
        adds.sort_by_key(|index| (self.accesses[*index].number, self.accesses[*index].ended));
        adds.dedup_by_key(|index| self.accesses[*index].number);
        adds.sort_by_key(|index| (self.accesses[*index].ended, *index));
        adds
    }

    /// Changes from the order of one node to that of another.
    fn travel(&mut self, nodes: &[Node], mut from: usize, mut to: usize) {
        let mut missing = Vec::new();
        while from != to {
            if from > to {
                self.toggle(nodes[from].last);
                from = nodes[from].parent;
            } else {
                missing.push(nodes[to].last);
                to = nodes[to].parent;
            }
        }
        missing.into_iter().rev().for_each(|index| self.toggle(index));
    }

    /// Appends an access to the order, or takes it back if it is the last one.
    fn toggle(&mut self, index: usize) {
        let access = &self.accesses[index];
        let added = if access.is_read { 0 } else { access.number };
        self.fingerprint ^= self.prints[index];
        if self.left.remove(&index) {
            self.left.extend(self.next[index]);
            self.wanted.remove(&(access.number, index));
            self.sum += added;
        } else {
            self.left.insert(index);
            self.next[index].iter().for_each(|next| _ = self.left.remove(next));
            self.wanted.extend(access.is_read.then_some((access.number, index)));
            self.sum -= added;
        }
    }
}
