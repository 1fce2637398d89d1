//! Sentences about faults that depend on the faults before them: they tell what has changed, or that nothing has.

use super::faults::way;
use crate::record::{EventKind, FaultRecord, Trace};
use crate::words::{share_words, spaced_units};
use pessimist_node::Sentence::{self, Does, Owns, Whole};
use pessimist_node::{ClockChange, DiskMode, EventId, Fault, Links, NodeId, SimSpan, SortedSet, starts_late};

/// Describes the fault of an event if it changes nothing at that moment, such as the end of a pause during another pause.
pub fn idle_fault(trace: &Trace, event: EventId) -> Option<Sentence> {
    let record = trace.fault(event)?;
    match record.fault.node() {
        Some(node) => idle_at_node(trace, record, node),
        None => idle_on_links(trace, record).map(Whole),
    }
}

fn idle_at_node(trace: &Trace, record: &FaultRecord, node: NodeId) -> Option<Sentence> {
    let FaultRecord { ref fault, ends, event, .. } = *record;
    let does = |words: &str| Some(Does(words.to_owned()));
    let owns = |words: &str| Some(Owns(words.to_owned()));
    let is_down = || is_down(trace, node, event);
    let is_paused = || is_paused(trace, node, event);

    match fault {
        Fault::Crash(_) if ends => does("would restart now, but another crash keeps it down"),
        Fault::Crash(_) if is_down() => does("is down already, and a second crash keeps it down for longer"),
        // The log of a service can report a restart without the crash before it.
        Fault::Restart(_) if ends && !is_down() => does("is already up at the time of its restart"),

        Fault::Pause(_) if ends => does("would go on now, but another pause still lasts"),
        Fault::Pause(_) if is_down() => does("is down, so it cannot pause, and will not be paused after a restart"),
        Fault::Pause(_) if is_paused() => does("is paused already when a second pause begins"),
        Fault::Resume(_) if is_down() => does("is down, so there is no pause to end, and it stays down"),
        Fault::Resume(_) if !is_paused() => does("is not paused, so there is no pause to end"),

        Fault::Expire(..) if is_down() => does("is down, so it has no timer that could be forced to fire"),
        Fault::Expire(_, timer) if !is_paused() && !fires_timer(trace, event) => {
            does(&format!("has no timer {timer} that could be forced to fire"))
        }

        Fault::Clock(_, ClockChange::Freeze) if ends => {
            owns("clock would go on now, but another fault still stops it")
        }
        Fault::Clock(_, ClockChange::Freeze) if is_frozen(trace, node, event) => owns("clock is stopped already"),
        Fault::Clock(_, ClockChange::Thaw) if !is_frozen(trace, node, event) => owns("clock is running already"),

        Fault::Slow(..) | Fault::Disk(..) | Fault::Clock(_, ClockChange::Rate(_))
            if ends && previous_value(trace, record) == Some(fault) =>
        {
            does("stays as it is when one of its faults ends")
        }
        _ => None,
    }
}

fn idle_on_links(trace: &Trace, record: &FaultRecord) -> Option<String> {
    let (barrier, links) = match &record.fault {
        Fault::Heal(links) => (Barrier::Cut, links),
        Fault::Release(links) => (Barrier::Hold, links),
        _ => return None,
    };

    let noun = barrier.noun();
    if links.is_empty() {
        return Some(match record.ends {
            true => format!("the time of a {noun} is over, but other {noun}s cover all its links"),
            false => format!("a repair changes nothing, because other {noun}s cover all its links"),
        });
    }
    if barrier.is_on_any(trace, links, record.event) {
        return None;
    }

    let words = match record.ends {
        true => format!("a {noun} that was repaired before would end now"),
        false => format!("a repair finds no {noun} to end"),
    };
    Some(words + &remaining_barrier(trace, links, record.event, barrier).unwrap_or_default())
}

/// Describes the fault of an event if its usual sentence would mislead, because of other faults of its target.
pub(super) fn change_sentence(trace: &Trace, event: EventId) -> Option<Sentence> {
    let record = trace.fault(event)?;
    let way = |links: &Links| way(trace.cluster(), links);
    let span = |span: &SimSpan| spaced_units(&span.to_string());
    let but = |links: &Links, ended: Barrier| {
        let remaining = remaining_barrier(trace, links, event, ended)?;
        Some(Whole(format!("the {} {} ends{remaining}", ended.noun(), way(links))))
    };

    match (&record.fault, previous_value(trace, record)) {
        (Fault::Heal(links), _) if is_part_of_carrier(trace, links, event) => {
            Some(Whole(format!("the cut {} ends, but other cuts cover some of its links", way(links))))
        }
        (Fault::Heal(links), _) => but(links, Barrier::Cut),
        (Fault::Release(links), _) => but(links, Barrier::Hold),
        (Fault::Loss(links, None | Some(0)), _) => but(links, Barrier::Loss),
        (Fault::Loss(links, Some(ppm)), _) if record.ends => {
            let share = share_words(u64::from(*ppm) * 1000);
            Some(Whole(format!("a loss ends, but another one still loses {share} of the messages {}", way(links))))
        }
        (Fault::Lag(links, lag), _) if record.ends && *lag > SimSpan::ZERO => {
            Some(Whole(format!("a delay ends, but another one still adds {} to messages {}", span(lag), way(links))))
        }

        (Fault::Slow(_, each), Some(Fault::Slow(_, before))) if *each > SimSpan::ZERO && each < before => {
            Some(Does(format!("gets quicker, and now needs {} for each message", span(each))))
        }
        (Fault::Disk(_, mode), Some(Fault::Disk(_, before))) => disk_change(*before, *mode).map(Owns),
        (Fault::Expire(node, timer), _) if is_paused(trace, *node, event) => {
            Some(Does(format!("is paused, so its timer {timer}, if set, fires when the pause ends")))
        }
        _ => None,
    }
}

/// Returns whether a repair of a cable or site names fewer links than its last cut.
fn is_part_of_carrier(trace: &Trace, healed: &Links, event: EventId) -> bool {
    let mut cuts = earlier(trace, event).filter_map(|record| match &record.fault {
        Fault::Cut(links) => Some(links),
        _ => None,
    });
    healed.carrier.is_some()
        && cuts.find(|cut| cut.carrier == healed.carrier).is_some_and(|cut| healed.len() < cut.len())
}

/// Describes a disk whose fault has ended or is replaced; `None` if it had no fault.
fn disk_change(before: DiskMode, now: DiskMode) -> Option<String> {
    let is_same_kind = std::mem::discriminant(&before) == std::mem::discriminant(&now);
    let mended = match before {
        DiskMode::Loses => return None,
        _ if is_same_kind => return None,
        DiskMode::Slow(_) => "syncs as fast as before",
        DiskMode::Full => "has room again",
        DiskMode::Lies => "no longer lies about syncs",
        DiskMode::Keeps | DiskMode::Tears if now == DiskMode::Loses => "works normally again",
        DiskMode::Keeps | DiskMode::Tears => return None,
    };

    Some(match now {
        DiskMode::Loses => format!("disk {mended}"),
        DiskMode::Slow(_) | DiskMode::Full if matches!(before, DiskMode::Slow(_)) => return None,
        _ => format!("disk {mended}, but {}", disk_words(now)),
    })
}

/// Describes the behaviour of a disk, in words that follow "disk".
pub(super) fn disk_words(mode: DiskMode) -> String {
    match mode {
        DiskMode::Loses => "is honest".to_owned(),
        DiskMode::Keeps => "keeps unsynced writes at a crash".to_owned(),
        DiskMode::Tears => "TEARS: after a crash, it has only some of the latest writes".to_owned(),
        DiskMode::Lies => "LIES about what it has saved".to_owned(),
        DiskMode::Slow(each) => format!("is SLOW and needs {} for each sync", spaced_units(&each.to_string())),
        DiskMode::Full => "is FULL".to_owned(),
    }
}

/// A fault that can keep messages from passing a link.
#[derive(Clone, Copy, PartialEq)]
enum Barrier {
    Cut,
    Hold,
    Loss,
}

impl Barrier {
    fn noun(self) -> &'static str {
        match self {
            Barrier::Cut => "cut",
            Barrier::Hold => "hold",
            Barrier::Loss => "loss",
        }
    }

    /// Returns the links of a fault that changes this barrier, and whether they have it afterwards.
    fn change(self, fault: &Fault) -> Option<(&Links, bool)> {
        match (self, fault) {
            (Barrier::Cut, Fault::Cut(links)) | (Barrier::Hold, Fault::Hold(links)) => Some((links, true)),
            (Barrier::Cut, Fault::Heal(links)) | (Barrier::Hold, Fault::Release(links)) => Some((links, false)),
            (Barrier::Loss, Fault::Loss(links, ppm)) => Some((links, *ppm > Some(0))),
            _ => None,
        }
    }

    /// Returns whether any of these links has this barrier just before an event.
    fn is_on_any(self, trace: &Trace, links: &Links, event: EventId) -> bool {
        let mut undecided: SortedSet<(NodeId, NodeId)> = links.iter().copied().collect();
        for (changed, has_it) in earlier(trace, event).filter_map(|record| self.change(&record.fault)) {
            for link in changed.iter() {
                if undecided.remove(link) && has_it {
                    return true;
                }
            }
            if undecided.is_empty() {
                break;
            }
        }
        false
    }
}

/// Returns a clause about another barrier that is still on some of these links, if there is one.
fn remaining_barrier(trace: &Trace, links: &Links, event: EventId, ended: Barrier) -> Option<String> {
    let mut others = [Barrier::Cut, Barrier::Hold, Barrier::Loss].into_iter().filter(|other| *other != ended);
    let remaining = others.find(|other| other.is_on_any(trace, links, event))?;
    Some(format!(", but a {} is still in force", remaining.noun()))
}

/// Returns the faults before an event, the latest first.
fn earlier(trace: &Trace, event: EventId) -> impl Iterator<Item = &FaultRecord> {
    trace.faults()[..trace.faults().partition_point(|record| record.event < event)].iter().rev()
}

/// Returns the last earlier fault that has set the same value of the node: its service time, its disk's mode or its clock's rate.
fn previous_value<'a>(trace: &'a Trace, record: &FaultRecord) -> Option<&'a Fault> {
    let kind = |fault: &Fault| match *fault {
        Fault::Slow(node, _) | Fault::Disk(node, _) | Fault::Clock(node, ClockChange::Rate(_)) => {
            Some((node, std::mem::discriminant(fault)))
        }
        _ => None,
    };
    let own = kind(&record.fault)?;
    earlier(trace, record.event).map(|other| &other.fault).find(|other| kind(other) == Some(own))
}

/// Returns whether a node is down just before one of its events.
fn is_down(trace: &Trace, node: NodeId, event: EventId) -> bool {
    for id in std::iter::successors(trace.previous(event), |id| trace.previous(*id)) {
        match trace.fault(id).map(|record| &record.fault) {
            Some(Fault::Crash(_)) => return true,
            Some(Fault::Restart(_)) | None => return false,
            Some(_) => {}
        }
    }
    starts_late(trace.cluster(), node)
}

fn is_paused(trace: &Trace, node: NodeId, event: EventId) -> bool {
    let mut own = earlier(trace, event).filter(|record| record.fault.node() == Some(node));
    let last = own.find(|record| matches!(record.fault, Fault::Crash(_) | Fault::Pause(_) | Fault::Resume(_)));
    last.is_some_and(|record| record.fault == Fault::Pause(node) && !is_down(trace, node, record.event))
}

fn is_frozen(trace: &Trace, node: NodeId, event: EventId) -> bool {
    let last = earlier(trace, event).find_map(|record| match record.fault {
        Fault::Clock(other, change @ (ClockChange::Freeze | ClockChange::Thaw)) if other == node => Some(change),
        _ => None,
    });
    last == Some(ClockChange::Freeze)
}

/// Returns whether a timer of its node fires directly after an event.
fn fires_timer(trace: &Trace, event: EventId) -> bool {
    let next = EventId(event.0 + 1);
    trace.get(next).is_some_and(|record| record.kind() == EventKind::TimerFired)
        && trace.node(next) == trace.node(event)
}
