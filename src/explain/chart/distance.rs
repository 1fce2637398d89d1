//! Measures how far each needed step is from the event. All numbers are our choice.
//!
//! The *distance* of a step counts how often the way from it to the event passes through a node's state into another thread. The event's own
//! thread and its quorums have 0, the write behind a read has 1, and the election before that write has more.

use super::Reason;
use crate::replay::{Link, Needs};
use pessimist_node::{EventId, Fact, SortedMap, SortedSet};
use pessimist_trace::EventKind;

/// The distance that an election, or the end of an earlier call, adds to all that it needs. A reader takes both as given.
const GIVEN: u32 = 3;

/// The number of messages after a victory that still belong to its election.
const FIRST_MESSAGES: usize = 12;

impl Reason<'_> {
    /// Returns for each step the number of links to the nearest chosen event.
    pub(super) fn hops(&self, needs: &Needs) -> SortedMap<EventId, u32> {
        let mut hops: SortedMap<EventId, u32> =
            self.goal().events.into_iter().map(|event| (self.steps.step_of(event), 0)).collect();
        for (&step, links) in needs.links.iter().rev() {
            let fewest = links.iter().map(|(later, _)| hops[later] + 1).min().unwrap_or(0);
            hops.entry(step).or_insert(fewest);
        }
        hops
    }

    /// Returns the fact with which a step ends an election, or a call that the next one has waited for, unless the reason is about it.
    pub(super) fn given_fact(&self, step: EventId) -> Option<EventId> {
        let (steps, trace) = (self.steps, self.steps.trace);
        let outputs = steps.outputs(step);
        let is_chosen = |event: &EventId| self.chosen.contains_key(event) && steps.kind(*event) != EventKind::Send;
        if self.is_minimal || outputs.iter().chain([&step]).any(is_chosen) {
            return None;
        }
        outputs.iter().copied().find(|output| match trace.fact(*output) {
            Some(Fact::BecameLeader { .. }) => {
                steps.way(step).nth(2).is_some_and(|asked| trace.node(asked) == trace.node(step))
            }
            Some(Fact::Returned { operation, .. }) => {
                let last_call = steps.earlier(step).find_map(|id| trace.operation(id));
                let sends = outputs.iter().any(|output| steps.kind(*output) == EventKind::Send);
                steps.is_at_client(step) && sends && last_call.is_some_and(|call| call.operation.id != *operation)
            }
            _ => false,
        })
    }

    pub(super) fn distances(&self, needs: &Needs) -> SortedMap<EventId, u32> {
        let threads = self.threads(needs);
        let mut distances: SortedMap<EventId, u32> = SortedMap::new();
        let own = self.own_step();
        let chosen: SortedSet<EventId> =
            self.goal().events.into_iter().map(|event| self.steps.step_of(event)).collect();
        for (&step, links) in needs.links.iter().rev() {
            let through = |&(later, link): &(EventId, Link)| {
                distances[&later] + self.cost(step, later, link, threads[&step] == threads[&later])
            };
            let is_effect_of_chosen =
                chosen.contains(&threads[&step]) && needs.is_remembered(step) && !self.steps.facts(step).is_empty();
            let is_near = chosen.contains(&step) || is_effect_of_chosen;
            let as_chosen = is_near.then_some(u32::from(step != own));
            let distance = links.iter().map(through).chain(as_chosen).min().unwrap_or(0);
            distances.insert(step, distance);
        }
        distances
    }

    /// Returns the distance between a step and a later one that needs it.
    fn cost(&self, step: EventId, later: EventId, link: Link, is_same_thread: bool) -> u32 {
        let (steps, trace) = (self.steps, self.steps.trace);
        let is_at_client = steps.is_at_client(step);
        let is_of_quorum = steps.send(step).is_some()
            && trace.name(step) == trace.name(later)
            && trace.peer(step) != trace.peer(later)
            && steps.is_silent(step);
        let is_timer = steps.kind(later) == EventKind::TimerFired;
        let is_timeout = is_timer && !steps.facts(later).is_empty();
        let is_victory = |step: EventId| self.given_fact(step).is_some() && !steps.is_at_client(step);

        match link {
            _ if self.given_fact(later).is_some() => GIVEN,
            // The trace shows only the last message that has postponed a timeout.
            Link::Timer if steps.tape.is_none() && steps.send(step).is_some() && is_timeout => GIVEN,
            Link::Message | Link::Timer => 0,
            // A redirection only says where a retry goes.
            _ if is_at_client && is_same_thread && is_timer => 1,
            _ if is_same_thread || is_of_quorum => 0,
            // A client's earlier calls mostly teach it whom to ask.
            _ if is_at_client => GIVEN,
            _ if steps.way(step).skip(1).take(FIRST_MESSAGES).any(is_victory) => 2,
            // After a timeout, a message mostly sums up old work, with a term or the end of a log.
            Link::Content if is_timeout && !self.is_failure && later != self.own_step() => GIVEN,
            _ => 1,
        }
    }

    /// Returns the first step of each step's thread. A retry belongs to the thread of its call.
    fn threads(&self, needs: &Needs) -> SortedMap<EventId, EventId> {
        let mut threads: SortedMap<EventId, EventId> = SortedMap::new();
        for (&step, links) in &needs.links {
            let first = *threads.entry(step).or_insert(step);
            for &(later, link) in links {
                if link == Link::Message || link == Link::Timer && self.steps.kind(first) == EventKind::Operation {
                    threads.insert(later, first);
                }
            }
        }
        threads
    }
}
