//! The events of transactions, and which of them must come before which.
//!
//! For snapshot isolation, a transaction consists of two events: it reads when it begins, and writes when it commits. Then a path of events
//! never has two `rw` in a row, which is the rule for the cycles that this level forbids. For other levels, it is one event.

use super::Transaction;
use super::graph::Graph;
use super::levels::CycleKind;
use super::relation::Relation;
use std::collections::BinaryHeap;

/// Events and their relations. The events of transactions have the lowest numbers; the others are moments in time.
pub struct Events {
    /// Whether a transaction has two events.
    pub are_split: bool,
    /// The number of transactions.
    transactions: usize,
    /// For each event, the events that must come before it.
    pub before: Vec<Vec<u32>>,
}

impl Events {
    /// Creates events that have an order if and only if the graph has no cycle of this kind.
    pub fn new(graph: &Graph, kind: CycleKind) -> Self {
        let (are_split, transactions) = (kind.are_rw_apart, graph.transactions);
        let count = if are_split { graph.nodes + transactions } else { graph.nodes };
        let mut events = Events { are_split, transactions, before: vec![Vec::new(); count] };
        for step in graph.steps.iter().filter(|step| step.relation.bit() & kind.relations != 0) {
            match step.relation {
                Relation::ReadWrite => events.relate(events.begin(step.from), events.commit(step.to)),
                _ => events.relate(events.commit(step.from), events.begin(step.to)),
            }
        }
        if are_split {
            (0..transactions).for_each(|node| events.relate(events.begin(node), events.commit(node)));
        }
        events
    }

    /// Requires one event to come before another.
    pub fn relate(&mut self, from: u32, to: u32) {
        self.before[to as usize].push(from);
    }

    /// Adds a moment that comes after some events.
    pub fn add_moment(&mut self, after: Vec<u32>) -> u32 {
        self.before.push(after);
        self.before.len() as u32 - 1
    }

    /// Returns the event at which a transaction reads.
    pub fn begin(&self, node: usize) -> u32 {
        // A moment in time has one event.
        if node >= self.transactions { self.commit(node) } else { node as u32 }
    }

    /// Returns the event at which a transaction writes.
    pub fn commit(&self, node: usize) -> u32 {
        (if self.are_split { node + self.transactions } else { node }) as u32
    }

    /// Returns the transaction of an event; `None` for a moment in time.
    pub fn transaction(&self, event: u32) -> Option<usize> {
        (event < self.commit(self.transactions)).then(|| event as usize % self.transactions)
    }

    /// Returns the events in an order that agrees with all relations, and otherwise with the ends of the transactions. If there is none,
    /// returns the events of a cycle.
    pub fn order(&self, transactions: &[&Transaction]) -> Result<Vec<u32>, Vec<u32>> {
        let with_time = |event: u32| {
            let end = self.transaction(event).and_then(|index| transactions[index].certain_end());
            (end.map_or(u32::MAX, |end| end.place), event)
        };
        let mut successors = vec![0_u32; self.before.len()];
        self.before.iter().flatten().for_each(|event| successors[*event as usize] += 1);
        // The order grows from its end. So a stale read moves to the past alone, and does not delay all later writes.
        let last = (0..self.before.len() as u32).filter(|event| successors[*event as usize] == 0);
        let mut ready: BinaryHeap<(u32, u32)> = last.map(with_time).collect();
        let mut order = Vec::with_capacity(self.before.len());
        while let Some((_, event)) = ready.pop() {
            order.push(event);
            for earlier in &self.before[event as usize] {
                successors[*earlier as usize] -= 1;
                ready.extend((successors[*earlier as usize] == 0).then(|| with_time(*earlier)));
            }
        }
        if order.len() < self.before.len() {
            return Err(self.cycle(&successors));
        }
        order.reverse();
        // Each moment follows its last predecessor directly.
        let mut rank = vec![0; order.len()];
        for (place, event) in order.iter().enumerate() {
            let earliest = || self.before[*event as usize].iter().map(|it| rank[*it as usize]).max().unwrap_or(0);
            rank[*event as usize] = if self.transaction(*event).is_some() { place } else { earliest() };
        }
        order.sort_by_key(|event| rank[*event as usize]);
        Ok(order)
    }

    /// Returns a cycle among the events that have successors left.
    fn cycle(&self, successors: &[u32]) -> Vec<u32> {
        let mut next = vec![0; successors.len()];
        let mut start = 0;
        for event in (0..successors.len() as u32).filter(|event| successors[*event as usize] > 0) {
            self.before[event as usize].iter().for_each(|earlier| next[*earlier as usize] = event);
            start = event;
        }
        // A walk with as many steps as there are events ends on a cycle.
        let start = (0..next.len()).fold(start, |event, _| next[event as usize]);
        std::iter::successors(Some(start), |event| Some(next[*event as usize]).filter(|next| *next != start))
            .collect()
    }
}

/// Returns the position of each event in an order.
pub fn positions(order: &[u32]) -> Vec<u32> {
    let mut positions = vec![0; order.len()];
    order.iter().enumerate().for_each(|(position, event)| positions[*event as usize] = position as u32);
    positions
}
