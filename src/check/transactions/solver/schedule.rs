//! An order of events that keeps agreeing with their relations while these are added and taken back.

use super::Chain;
use super::clauses::Literal;
use crate::transactions::events::positions;
use std::collections::VecDeque;

/// The way from an event to the start of a search: the next event, and the condition of the relation between the two.
type Way = (u32, Option<Literal>);

/// An order of all events.
pub struct Schedule<'a> {
    chains: &'a [Chain],
    /// For each event: its certain predecessors, and those that depend on a literal.
    certain: &'a mut [Vec<u32>],
    assumed: Vec<Vec<(u32, Literal)>>,
    /// The later event and the literal of each assumed relation, the newest last.
    assumptions: Vec<(u32, Literal)>,
    /// The events in order.
    pub order: Vec<u32>,
    positions: Vec<u32>,
    /// For each event, the chains whose first commit it is.
    starts: Vec<Vec<u32>>,
    /// The number of events at the front of the order whose chains do not overlap.
    pub checked: usize,
    /// For each key, the chains that start in these events.
    started: Vec<Vec<u32>>,
    /// For each event: the number of the last search that reached it, and how.
    reached: Vec<(u64, Way)>,
    searches: u64,
    /// The work so far.
    pub steps: u64,
}

impl<'a> Schedule<'a> {
    /// Starts with an order that agrees with the certain predecessors of each event.
    pub fn new(certain: &'a mut [Vec<u32>], chains: &'a [Chain], order: Vec<u32>) -> Self {
        let mut starts = vec![Vec::new(); order.len()];
        chains.iter().enumerate().for_each(|(index, chain)| starts[chain.first_commit as usize].push(index as u32));
        Schedule {
            chains,
            certain,
            assumed: vec![Vec::new(); order.len()],
            assumptions: Vec::new(),
            positions: positions(&order),
            starts,
            checked: 0,
            started: vec![Vec::new(); chains.iter().map(|chain| chain.key + 1).max().unwrap_or(0)],
            reached: vec![(0, (0, None)); order.len()],
            searches: 0,
            steps: 0,
            order,
        }
    }

    /// Returns the number of positions by which events must move so that one chain is earlier than another.
    pub fn distance(&self, earlier: &Chain, later: &Chain) -> u32 {
        let position = |event: u32| self.positions[event as usize];
        earlier.before(later).map(|(from, to)| (position(from) + 1).saturating_sub(position(to))).max().unwrap_or(0)
    }

    /// Returns the first two chains of a key that overlap.
    pub fn next_overlap(&mut self) -> Option<[u32; 2]> {
        loop {
            let starts = &self.starts[*self.order.get(self.checked)? as usize];
            for later in starts {
                let chain = &self.chains[*later as usize];
                if let Some(earlier) = self.started[chain.key].last()
                    && self.distance(&self.chains[*earlier as usize], chain) > 0
                {
                    return Some([*earlier, *later]);
                }
            }
            starts.iter().for_each(|chain| self.started[self.chains[*chain as usize].key].push(*chain));
            self.checked += 1;
            self.steps += 1;
        }
    }

    /// Puts one event before another, for as long as the condition holds. If that would close a cycle, fails with the conditions of the
    /// cycle's other relations.
    pub fn relate(&mut self, from: u32, to: u32, condition: Option<Literal>) -> Result<(), Vec<Literal>> {
        let (first, last) = (self.positions[to as usize] as usize, self.positions[from as usize] as usize);
        if first <= last {
            self.reach_predecessors(from, to)?;
            self.move_reached(first, last);
        }
        match condition {
            Some(literal) => {
                self.assumed[to as usize].push((from, literal));
                self.assumptions.push((to, literal));
            }
            None => self.certain[to as usize].push(from),
        }
        Ok(())
    }

    /// Removes the newest relations whose conditions no longer hold. The order stays, so that work is not repeated.
    pub fn take_back(&mut self, is_gone: impl Fn(Literal) -> bool) {
        while let Some((event, _)) = self.assumptions.pop_if(|(_, literal)| is_gone(*literal)) {
            self.assumed[event as usize].pop();
        }
    }

    /// Marks `start` and the events that must come before it, back to the position of `limit`. If `limit` is one of them, fails with the
    /// conditions of the path that has the fewest.
    fn reach_predecessors(&mut self, start: u32, limit: u32) -> Result<(), Vec<Literal>> {
        self.searches += 1;
        let is_near = |event: u32| self.positions[event as usize] >= self.positions[limit as usize];
        let mut queue = VecDeque::from([(start, (start, None))]);
        while let Some((event, way)) = queue.pop_front() {
            if self.reached[event as usize].0 == self.searches {
                continue;
            }
            self.reached[event as usize] = (self.searches, way);
            if event == limit {
                let next = |(event, _): &Way| (*event != start).then(|| self.reached[*event as usize].1);
                return Err(std::iter::successors(Some(way), next).filter_map(|(_, condition)| condition).collect());
            }
            let (certain, assumed) = (&self.certain[event as usize], &self.assumed[event as usize]);
            self.steps += (1 + certain.len() + assumed.len()) as u64;
            for earlier in certain.iter().filter(|earlier| is_near(**earlier)) {
                queue.push_front((*earlier, (event, None)));
            }
            for (earlier, literal) in assumed.iter().filter(|(earlier, _)| is_near(*earlier)) {
                queue.push_back((*earlier, (event, Some(*literal))));
            }
        }
        Ok(())
    }

    /// Moves the marked events between two positions before the others.
    fn move_reached(&mut self, first: usize, last: usize) {
        while self.checked > first {
            self.checked -= 1;
            for chain in &self.starts[self.order[self.checked] as usize] {
                self.started[self.chains[*chain as usize].key].pop();
            }
        }
        let mut moved = Vec::new();
        for position in (first..last + 1).rev() {
            let event = self.order[position];
            if self.reached[event as usize].0 == self.searches {
                moved.push(event);
            } else {
                self.put(event, position + moved.len());
            }
        }
        moved.into_iter().rev().zip(first..).for_each(|(event, position)| self.put(event, position));
        self.steps += (last - first) as u64;
    }

    fn put(&mut self, event: u32, position: usize) {
        self.order[position] = event;
        self.positions[event as usize] = position as u32;
    }
}
