//! Vector stamps, stored as steps.

/// For each pair of nodes (j, i), the events of j at which j learned of a newer event of i.
///
/// Full vector stamps (Mattern 1988, Fidge 1988) would take one number for each node and event. Between two steps no number changes,
/// so only the steps are stored. One search among them finds the newest event of i that event 7 of j knows.
///
/// The memory is bounded for every pattern of communication. Steps happen only at deliveries, so there are at most n - 1 of them for
/// two events, the send and the delivery. A step takes 74/32 bytes; a gap above 255 takes 12, but needs as many events. With twelve
/// nodes this is at most 13.8 bytes per event.
#[derive(Clone, Debug)]
pub struct Stamps {
    nodes: usize,
    /// The steps of the pair (j, i) at index `j * nodes + i`; empty if j is i.
    steps: Vec<Steps>,
    /// The newest event of i that j knows, at the same index. Each delivery compares two rows, so they are kept apart from the steps.
    newest: Vec<u32>,
    /// The number of events of each node so far.
    own: Vec<u32>,
}

impl Stamps {
    pub(super) fn new(nodes: usize) -> Self {
        Stamps {
            nodes,
            steps: vec![Steps::default(); nodes * nodes],
            newest: vec![0; nodes * nodes],
            own: vec![0; nodes],
        }
    }

    /// Counts the next event of a node. Returns the event's number, from 1.
    #[inline]
    pub(super) fn count(&mut self, node: usize) -> u32 {
        self.own[node] += 1;
        self.own[node]
    }

    /// Records that event `own` of a node learns everything that event `sent` of `from` knew.
    #[inline]
    pub(super) fn learn(&mut self, node: usize, own: u32, from: usize, sent: u32) {
        // A node that knows of an event already knows everything that the event knew.
        if node == from || sent <= self.newest(node, from) {
            return;
        }
        self.step(node, from, StampStep { at: own, known: sent });
        for other in (0..self.nodes).filter(|other| *other != node && *other != from) {
            // The sender's current knowledge needs no search and is an upper bound for its knowledge at the send.
            let has = self.newest(node, other);
            if self.newest(from, other) > has {
                let known = self.known(from, sent, other);
                if known > has {
                    self.step(node, other, StampStep { at: own, known });
                }
            }
        }
    }

    /// Records that event `own` of a node knows everything in a vector stamp.
    pub(super) fn learn_all(&mut self, node: usize, own: u32, vector: &[u32]) {
        for (other, known) in vector.iter().enumerate().filter(|(other, _)| *other != node) {
            if *known > self.newest(node, other) {
                self.step(node, other, StampStep { at: own, known: *known });
            }
        }
    }

    /// Returns the newest event of another node that a node knows.
    #[inline]
    fn newest(&self, node: usize, other: usize) -> u32 {
        self.newest[node * self.nodes + other]
    }

    #[inline]
    fn step(&mut self, node: usize, other: usize, step: StampStep) {
        self.newest[node * self.nodes + other] = step.known;
        self.steps[node * self.nodes + other].push(step);
    }

    /// Returns the newest event of `other` that event `own` of `node` knows; 0 if it knows none.
    #[inline]
    pub fn known(&self, node: usize, own: u32, other: usize) -> u32 {
        if node == other {
            return own;
        }
        self.steps[node * self.nodes + other].last_until(own).map_or(0, |step| step.known)
    }

    /// Returns the first event of `node` that knows event `own` of `other`, if there is one.
    pub fn first_to_know(&self, node: usize, other: usize, own: u32) -> Option<u32> {
        if node == other {
            return Some(own);
        }
        self.steps[node * self.nodes + other].first_with(own).map(|step| step.at)
    }

    /// Returns the vector stamp of event `own` of `node`.
    pub fn vector(&self, node: usize, own: u32) -> Vec<u32> {
        (0..self.nodes).map(|other| self.known(node, own, other)).collect()
    }

    pub fn bytes(&self) -> usize {
        let numbers = self.newest.capacity() + self.own.capacity();
        self.steps.iter().map(Steps::bytes).sum::<usize>() + numbers * size_of::<u32>()
    }

    pub(super) fn shrink(&mut self) {
        self.steps.iter_mut().for_each(Steps::shrink);
    }
}

/// From its event `at` on, a node knows event `known` of another node.
#[derive(Clone, Copy, Debug, Default)]
struct StampStep {
    at: u32,
    known: u32,
}

/// The steps of one pair of nodes. Both numbers grow with each step, usually by little. So the steps are stored in blocks: the first
/// step in full, each further one as its differences from the step before.
#[derive(Clone, Debug, Default)]
struct Steps {
    blocks: Vec<Block>,
    /// For each step except the first of a block, the differences of both numbers from the step before.
    gaps: Vec<[u8; 2]>,
    /// The newest step; all zeros if there is none, because event numbers begin at 1.
    last: StampStep,
}

#[derive(Clone, Copy, Debug)]
struct Block {
    first: StampStep,
    /// The index of its first gap.
    gaps: u32,
}

/// Number of steps in a block: few enough to scan in some tens of nanoseconds, and enough that the full first steps take little
/// memory. Our choice.
const BLOCK: usize = 32;

impl Steps {
    #[inline]
    fn push(&mut self, step: StampStep) {
        let gap = [step.at - self.last.at, step.known - self.last.known].map(u8::try_from);
        match (gap, self.blocks.last()) {
            ([Ok(at), Ok(known)], Some(block)) if self.gaps.len() - (block.gaps as usize) < BLOCK - 1 => {
                self.gaps.push([at, known]);
            }
            _ => self.blocks.push(Block { first: step, gaps: self.gaps.len() as u32 }),
        }
        self.last = step;
    }

    /// Returns the last step at or before event `at` of the node that learns.
    #[inline]
    fn last_until(&self, at: u32) -> Option<StampStep> {
        // The usual case while a run is recorded: the query is about the newest event.
        if self.last.at <= at {
            return Some(self.last);
        }

        // Otherwise it is mostly about a recent one, which needs no search.
        let after = match self.blocks.last() {
            Some(last) if last.first.at <= at => self.blocks.len(),
            _ => self.blocks.partition_point(|block| block.first.at <= at),
        };
        self.block(after.checked_sub(1)?).take_while(|step| step.at <= at).last()
    }

    /// Returns the first step at which event `known` of the other node is known.
    fn first_with(&self, known: u32) -> Option<StampStep> {
        let after = self.blocks.partition_point(|block| block.first.known < known);
        let before = after.checked_sub(1).and_then(|index| self.block(index).find(|step| step.known >= known));
        before.or_else(|| self.blocks.get(after).map(|block| block.first))
    }

    #[inline]
    fn block(&self, index: usize) -> impl Iterator<Item = StampStep> + '_ {
        let first = self.blocks[index].first;
        let end = self.blocks.get(index + 1).map_or(self.gaps.len(), |next| next.gaps as usize);
        let rest = self.gaps[self.blocks[index].gaps as usize..end].iter().scan(first, |step, [at, known]| {
            (step.at, step.known) = (step.at + u32::from(*at), step.known + u32::from(*known));
            Some(*step)
        });
        std::iter::once(first).chain(rest)
    }

    fn bytes(&self) -> usize {
        size_of::<Self>() + self.blocks.capacity() * size_of::<Block>() + self.gaps.capacity() * size_of::<[u8; 2]>()
    }

    fn shrink(&mut self) {
        self.blocks.shrink_to_fit();
        self.gaps.shrink_to_fit();
    }
}

#[cfg(test)]
mod tests;
