//! Ranks the events of a reason, so that a chart is cut by relevance and never by position. All numbers are our choice.
//!
//! The chosen events come first. The steps that the replay needs follow, the nearest first, each with the losses and restarts that explain
//! it. Distant steps are *background*: they get no row even if there is room, because they would take the lines of other rows' details.

use super::Reason;
use super::fields::takes_back;
use crate::replay::{CLIENTS, Needs};
use pessimist_node::{EventId, Fact, LossReason, NodeId, SharedSort, SortedMap, SortedSet};
use pessimist_trace::EventKind;
use std::cmp::Reverse;

/// The place of an event in the order in which events get rows: the lowest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// The event that is explained.
    Event,
    /// A fault that the event needs.
    Fault,
    /// Another event that a rule has chosen. Those with a note come first.
    Chosen { lacks_note: bool },
    /// Any other event, with its remoteness: the number of links to a chosen event, plus the costs below.
    Near(u32),
}

/// The cost of each unit of distance.
const DISTANCE_COST: u32 = 12;

/// The cost of a step that only passes a message on. It comes after the steps of the next distance that do more.
const RELAY_COST: u32 = DISTANCE_COST + 2;

/// The cost of an event that accompanies another one, such as a loss before a step, or the call behind an answer.
const CONTEXT_COST: u32 = 2;

/// The number of the last steps in the event's thread that always count.
const LAST_MESSAGES: usize = 3;

/// The longest distance that gets a row. A failure, and a reason with few steps, reach one further.
const NEAR: u32 = 1;
const FEW_STEPS: usize = 12;

/// Maximum number of events of a failing run, such as a shrunk one, in which no step is background.
const SHORT_RUN: usize = 150;

/// Maximum number of steps that are ranked. No screen has room for more.
const MOST_STEPS: usize = 120;

impl Reason<'_> {
    /// Returns the events that deserve a row, the most relevant first. Drops the spare steps from `needs`.
    pub(super) fn rank(&self, needs: &mut Needs) -> Vec<EventId> {
        let distances = self.distances(needs);
        let mut nearest: Vec<EventId> = distances.keys().copied().collect();
        nearest.shared_sort_by_key(|step| (distances[step], Reverse(*step)));
        nearest.truncate(MOST_STEPS);

        if !self.is_minimal {
            self.drop_spare(needs, &nearest, &distances);
        }

        let mut ranks = self.ranks_of_chosen();
        let hops = self.hops(needs);
        for step in nearest {
            if needs.kept.contains(&step) && self.steps.trace.incarnation(step) != Some(0) {
                ranks.extend(self.ranks_around(step, distances[&step], hops[&step], needs));
            }
        }

        ranks.shared_sort_by_key(|(rank, event)| (*rank, Reverse(*event)));
        let mut seen = SortedSet::new();
        ranks.into_iter().map(|(_, event)| event).filter(|event| seen.insert(*event)).collect()
    }

    fn drop_spare(&self, needs: &mut Needs, steps: &[EventId], distances: &SortedMap<EventId, u32>) {
        let is_read_by_event = |step: &EventId| needs.links[step].iter().any(|(later, _)| *later == self.own_step());
        let is_sure = |step: &&EventId| distances[*step] == 0 || distances[*step] == 1 && is_read_by_event(step);
        let (sure, mut doubtful): (Vec<EventId>, Vec<EventId>) = steps.iter().partition(is_sure);

        // Calls go first, because they take whole threads along.
        doubtful.shared_sort_by_key(|step| (self.steps.kind(*step) != EventKind::Operation, Reverse(*step)));
        needs.drop_spare(&doubtful, &sure.into_iter().collect());
    }

    /// Ranks the chosen events, and those that accompany them.
    fn ranks_of_chosen(&self) -> Vec<(Rank, EventId)> {
        let mut ranks = vec![(Rank::Event, self.request.event)];
        let mut context = if self.is_failure { Vec::new() } else { self.contrasts() };

        for &event in self.chosen.keys() {
            if self.minor.contains(&event) {
                context.push(event);
            } else if self.note(event).is_some() && self.is_fault(event) {
                ranks.push((Rank::Fault, event));
            } else {
                ranks.push((Rank::Chosen { lacks_note: self.note(event).is_none() }, event));
            }
            context.extend(self.interrupted_step(event));
            context.extend(self.explainer.call_of(event));
        }

        ranks.extend(context.into_iter().map(|event| (Rank::Near(CONTEXT_COST), event)));
        ranks
    }

    /// The first boot of a node stands for a fault that exists from the start.
    fn is_fault(&self, event: EventId) -> bool {
        self.steps.trace.fault(event).is_some() || self.steps.trace.incarnation(event) == Some(0)
    }

    /// Ranks a step and its context. Returns nothing for a step of the background.
    fn ranks_around(&self, step: EventId, distance: u32, hops: u32, needs: &Needs) -> Vec<(Rank, EventId)> {
        let is_central = self.is_central(step);
        let may_be_mistake = self.may_be_mistake(step, needs);
        if !is_central && !may_be_mistake && self.is_background(step, distance, needs) {
            return Vec::new();
        }

        let remoteness = DISTANCE_COST * distance + hops;
        let rank = if is_central || may_be_mistake {
            Rank::Near(distance)
        } else if self.only_relays(step, needs) {
            Rank::Near(remoteness + RELAY_COST)
        } else {
            Rank::Near(remoteness)
        };

        // One fact stands for a whole election, and the silence at its beginning explains it.
        let (shown, beginning) = match self.given_fact(step) {
            Some(fact) => (fact, self.steps.way(step).last().unwrap_or(step)),
            None => (step, step),
        };

        let mut ranks = vec![(rank, shown)];
        if may_be_mistake || step == self.own_step() {
            ranks.extend(self.undone_step(step).map(|undone| (rank, undone)));
        }
        for event in self.context(beginning, needs) {
            ranks.push((Rank::Near(remoteness + CONTEXT_COST), event));
        }
        ranks
    }

    /// Returns whether a step declares a chosen fact, or is one of the last in the event's thread.
    fn is_central(&self, step: EventId) -> bool {
        self.steps.facts(step).iter().any(|fact| self.chosen.contains_key(fact))
            || self.steps.way(self.own_step()).take(LAST_MESSAGES).any(|last| last == step)
    }

    /// Returns whether a step of a failure lowers or removes something at a server, and no fact tells that. Such a step is often the
    /// mistake, however far back it lies. A long reason has too many of them.
    fn may_be_mistake(&self, step: EventId, needs: &Needs) -> bool {
        let steps = self.steps;
        if !self.is_failure || needs.kept.len() > MOST_STEPS {
            return false;
        }

        let is_untold = steps.facts(step).is_empty() && steps.kind(step) != EventKind::Operation;
        is_untold
            && !steps.is_at_client(step)
            && needs.is_remembered(step)
            && steps.changes(step).iter().any(takes_back)
    }

    fn is_background(&self, step: EventId, distance: u32, needs: &Needs) -> bool {
        let is_short_failure = self.is_failure && self.steps.trace.len() <= SHORT_RUN;
        if self.is_minimal || is_short_failure {
            return false;
        }

        let farthest = if self.is_failure || needs.kept.len() <= FEW_STEPS { NEAR + 1 } else { NEAR };
        distance > farthest || self.is_repeated(step, needs)
    }

    /// Returns whether a step shows a reader no more than that a message is passed on.
    fn only_relays(&self, step: EventId, needs: &Needs) -> bool {
        let steps = self.steps;
        let has_sentence = !steps.facts(step).is_empty() || steps.kind(step) == EventKind::Operation;
        let changes_server = needs.is_remembered(step) && !steps.is_at_client(step);

        !(has_sentence || changes_server) || self.is_repeated(step, needs) || self.is_within_service(step)
    }

    /// Returns whether the same message arrives again later, and this copy has led to nothing notable.
    fn is_repeated(&self, step: EventId, needs: &Needs) -> bool {
        let (steps, trace) = (self.steps, self.steps.trace);
        let Some(send) = steps.send(step).filter(|_| steps.facts(step).is_empty()) else { return false };
        let is_notable = |end: EventId| {
            self.chosen.contains_key(&end)
                || trace.loss(end) == Some(LossReason::Dropped)
                || needs.kept.contains(&end) && !steps.facts(end).is_empty()
        };
        if steps.outputs(step).into_iter().filter_map(|send| trace.end_of(send)).any(is_notable) {
            return false;
        }

        let mut later = needs.kept.range(step..).skip(1).take(MOST_STEPS).filter_map(|step| steps.send(*step));
        later.any(|other| steps.is_copy(send, other))
    }

    /// Returns whether a step is traffic within one of several replicated groups, such as the Raft that a student's shard is given.
    fn is_within_service(&self, step: EventId) -> bool {
        let (trace, cluster) = (self.steps.trace, self.steps.trace.cluster());
        let group = |node: Option<NodeId>| node.map(|node| &cluster.group_of(node).name);
        let is_about_log = |event: EventId| {
            matches!(trace.fact(event), Some(Fact::Appended { .. } | Fact::Committed { .. } | Fact::Applied { .. }))
        };

        let services = cluster.groups().iter().filter(|group| group.members.len() > 1 && group.name != CLIENTS);
        services.count() > 1
            && group(trace.node(step)) == group(trace.peer(step))
            && self.steps.facts(step).into_iter().all(is_about_log)
    }
}
