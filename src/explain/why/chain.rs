//! The chain from an event back to its root, and the steps chosen from it.

use super::double::DoubleVote;
use super::others::{change_note, message_note};
use super::stale::{half_seen, missed_write};
use super::{COLUMNS, CausalStep, Explainer, Extra, NOTES, Replayer, STEPS};
use pessimist_node::{EventId, Fact, SortedMap};
use pessimist_trace::internal::count_of;
use pessimist_trace::{EventKind, width};

/// The width before a step's words plus the gap before its note, for an event number of six digits.
const LEAD: usize = 13;

impl Explainer<'_> {
    /// Returns the chain back to a root and, if there is room, other events that were needed.
    pub(super) fn steps(&self, event: EventId, most: usize, replayer: &mut dyn Replayer) -> Vec<CausalStep> {
        let mut chain = self.chain(event);
        if let Some(since) = self.since {
            // A fault caused this election. Of the steps before the fault, only the last one matters: often the last message from the
            // old leader.
            let after = chain.iter().take_while(|link| **link >= since).count();
            chain.truncate(after + 1);
        }
        let skipped = chain.len().saturating_sub(most);
        if skipped > 0 {
            // The most recent events explain most, and the root shows the beginning.
            let root = chain.pop();
            chain.truncate(most - 1);
            chain.extend(root);
        }
        let mut events = chain.clone();
        let mut needed = self.earlier_changes(event, replayer);
        if chain.len() == 1 && self.trace.record(event).kind() == EventKind::Fault {
            needed.extend(self.what_it_mends(event));
        }
        needed.extend(chain.iter().flat_map(|link| self.beside(*link)));
        for beside in needed {
            if events.len() < most && !events.contains(&beside) {
                events.push(beside);
            }
        }
        let root = chain.last().copied();
        let all = !self.speaks_of_terms();
        let missed = missed_write(self.trace, event);
        let is_missed = |event: EventId| missed.as_ref().is_some_and(|missed| missed.acknowledged == event);
        // In protocols with elections, no additional event may be older than the root, because a chain begins with an event that
        // nothing caused. In others, an older change of the same field is part of the explanation.
        events.retain(|event| {
            all || is_missed(*event) || root.is_none_or(|root| *event >= root) || self.first(*event).is_none()
        });
        events.sort();
        while skipped == 0 && events.len() > 1 && self.goes_without_saying(events[0], &events) {
            events.remove(0);
        }
        let mut steps: Vec<CausalStep> = events.into_iter().map(|event| self.step(event)).collect();
        if skipped > 0
            && let Some(root) = steps.iter_mut().find(|step| Some(step.event) == root)
        {
            root.note = Some(format!("{} later:", count_of(skipped, "step")));
        }
        for step in steps.iter_mut().filter(|step| is_missed(step.event)) {
            step.note = Some("the read misses this".to_owned());
        }
        let half_seen = half_seen(self.trace, event);
        if let Some(step) = steps.iter_mut().find(|step| Some(step.event) == half_seen) {
            step.note = Some("read only in part".to_owned());
        }
        self.add_notes(&mut steps, replayer);
        steps
    }

    /// Adds notes to steps that have none: for protocols without terms a change in the node's state, otherwise, or if there is none,
    /// the content of the message.
    fn add_notes(&self, steps: &mut [CausalStep], replayer: &mut dyn Replayer) {
        for step in steps.iter_mut().filter(|step| step.note.is_none()) {
            let kind = self.trace.record(step.event).kind();
            if matches!(kind, EventKind::Deliver | EventKind::TimerFired) && !self.speaks_of_terms() {
                step.note = change_note(&replayer.changes(step.event), COLUMNS - NOTES);
            }
            if step.note.is_none() && matches!(kind, EventKind::Deliver | EventKind::Send | EventKind::Lost) {
                let room = COLUMNS.saturating_sub(width(&step.words) + LEAD);
                step.note = replayer.message(step.event).and_then(|message| message_note(&message, room));
            }
        }
    }

    /// Returns one explanation for several events, with the double votes among them.
    pub(super) fn steps_of_all(&self, culprits: &[EventId], doubles: &[DoubleVote]) -> Vec<CausalStep> {
        let mut extras: SortedMap<EventId, Extra> = SortedMap::new();
        for double in doubles {
            extras.extend(self.story_of(double));
        }
        for &culprit in culprits.iter().filter(|culprit| self.trace.get(**culprit).is_some()) {
            extras.entry(culprit).or_default();
        }
        // The more events are known to be at fault, the less room is left for the events that led to them.
        let room = (STEPS + 2).saturating_sub(extras.len()).min(STEPS);
        let mut beside: Vec<EventId> = Vec::new();
        for event in culprits.iter().flat_map(|culprit| self.near(*culprit)) {
            if self.trace.get(event).is_some() && !beside.contains(&event) && !extras.contains_key(&event) {
                beside.push(event);
            }
        }
        let all: Vec<EventId> = beside.iter().chain(extras.keys()).copied().collect();
        beside.retain(|event| !self.goes_without_saying(*event, &all));
        extras.extend(beside.into_iter().take(room).map(|event| (event, Extra::default())));
        let mut faults = 0;
        let steps = extras.into_iter().map(|(event, extra)| {
            let mut step = self.step(event);
            if extra.fault || self.trace.fault(event).is_some_and(|record| !record.fault.mends()) {
                faults += 1;
                step.note = Some(format!("fault {faults}"));
            }
            CausalStep { words: extra.words.unwrap_or(step.words), note: extra.note.or(step.note), event }
        });
        steps.collect()
    }

    /// Returns whether a step needs no mention: the first boot of a process, a restart whose boot is mentioned, or a timer whose candidacy
    /// is.
    pub(super) fn goes_without_saying(&self, event: EventId, shown: &[EventId]) -> bool {
        match self.trace.record(event).kind() {
            EventKind::Boot => self.trace.incarnation(event) == Some(0),
            EventKind::Fault if matches!(self.trace.fault(event), Some(record) if record.fault.mends()) => {
                let boots = |other: &&EventId| self.trace.record(**other).kind() == EventKind::Boot;
                shown.iter().filter(boots).any(|boot| self.trace.record(*boot).cause() == Some(event))
            }
            EventKind::TimerFired => shown.iter().any(|other| {
                let stood = matches!(self.trace.fact(*other), Some(Fact::BecameCandidate { .. }));
                stood && self.trace.handler_of(*other) == event
            }),
            _ => false,
        }
    }

    /// Returns the latest events in the chain of a culprit, and the events that dropped committed entries before it.
    fn near(&self, culprit: EventId) -> Vec<EventId> {
        let mut near: Vec<EventId> = self.chain(culprit).into_iter().take(5).collect();
        let drops = self.run.truncations.iter().filter(|cut| cut.committed && cut.event <= culprit);
        near.extend(drops.map(|cut| cut.event));
        near
    }

    /// Returns the chain from an event back to its root, following the best explanation each time.
    pub(super) fn chain(&self, event: EventId) -> Vec<EventId> {
        let mut chain = vec![event];
        let mut at = event;
        while let Some(earlier) = self.first(at) {
            debug_assert!(earlier < at, "{earlier} cannot explain {at}");
            if earlier >= at {
                break;
            }
            // Every write waits for the disk, so a completed sync explains nothing.
            if self.trace.record(earlier).kind() != EventKind::SyncDone {
                chain.push(earlier);
            }
            at = earlier;
        }
        chain
    }

    /// Returns the earlier event that explains this one best; `None` if it is a root.
    pub(super) fn first(&self, event: EventId) -> Option<EventId> {
        let trace = self.trace;
        let reason = match trace.record(event).kind() {
            EventKind::Operation | EventKind::Fault => return None,
            EventKind::Fact => self.behind_fact(event, trace.fact(event)?, trace.node(event)?),
            EventKind::TimerFired => Some(self.setting(event)),
            EventKind::Deliver | EventKind::Lost => trace.record(event).cause().map(|send| self.behind_message(send)),
            EventKind::Boot | EventKind::Send | EventKind::SyncDone => None,
        };
        reason.filter(|reason| *reason < event).or_else(|| trace.record(event).cause())
    }

    /// Returns the event that set a timer. If the timer is set again each time that it fires, returns the first setting.
    fn setting(&self, timer: EventId) -> EventId {
        let trace = self.trace;
        let mut at = timer;
        while let Some(set) = trace.record(at).cause() {
            at = set;
            if trace.record(set).kind() != EventKind::TimerFired || trace.name(set) != trace.name(timer) {
                break;
            }
        }
        at
    }
}
