//! Shortens a long script by leaving out many steps at a time, each with all arrivals that follow from it.
//!
//! Without an early write, all later messages have other indexes. So here a cue finds its message by its position, and not by its content.

use super::super::reduce::Tries;
use super::Case;
use pessimist_kernel::{Act, Cue};
use pessimist_node::{EventId, SortedMap};
use pessimist_trace::{EventKind, Lines, Trace};

/// Number of cues from which a script is long. Our choice: in a shorter one, single steps can be tried.
const LONG: usize = 60;

/// The cues of a run, and how they depend on each other.
struct Forest {
    cues: Vec<Cue>,
    causes: Vec<Option<usize>>,
    /// For each arrival, the later messages of its kind and link that were sent before it.
    rivals: Vec<Vec<Rival>>,
}

/// The cues that send and deliver a message.
struct Rival {
    sender: Option<usize>,
    arrival: Option<usize>,
}

impl Case<'_> {
    /// Leaves out timeouts, requests and crashes, and then any steps.
    pub(super) fn leave_out_trees(&mut self, tries: &mut Tries<'_>) {
        while self.script.cues.len() > LONG && self.reason.begins_with_script() && !tries.is_spent() {
            let before = self.script.cues.len();
            self.prune(true, tries);
            self.prune(false, tries);
            if self.script.cues.len() * 10 > before * 9 {
                return;
            }
        }
    }

    fn prune(&mut self, only_roots: bool, tries: &mut Tries<'_>) -> Option<()> {
        let plan = &self.scenario().plan;
        let runner = self.runner().replanned(self.scheduled(plan));
        let run = runner.open(plan.seed, Lines::None, &mut |_, _| true).ok()?;
        let forest = Forest::new(runner.scripts().script(plan.seed).ok()?.cues, run.session.trace());
        let optional: Vec<usize> = (0..forest.cues.len()).filter(|index| forest.can_go(*index, only_roots)).collect();
        let kept = tries.reduce(optional.clone(), |kept| {
            let stays = forest.staying(&optional, kept);
            self.with_cues(forest.cues_of(&stays))?;
            Some(kept.iter().copied().filter(|index| stays[*index]).collect())
        });
        let pruned = self.with_cues(forest.cues_of(&forest.staying(&optional, &kept)))?;
        *self = pruned.recorded_again().unwrap_or(pruned);
        Some(())
    }
}

impl Forest {
    fn new(cues: Vec<Cue>, trace: &Trace) -> Forest {
        let mut causes = causes(&cues, trace);
        let mut arrivals = SortedMap::new();
        for (index, cue) in cues.iter().enumerate() {
            match cue.act {
                Act::Restart(node) => {
                    causes[index] =
                        cues[..index].iter().rposition(|it| matches!(it.act, Act::Crash(same, _) if same == node))
                }
                Act::Deliver(_, false) => _ = arrivals.insert(trace.record(cue.event).cause(), index),
                _ => {}
            }
        }

        let way = |id: EventId| {
            (trace.record(id).kind() == EventKind::Send).then(|| (trace.node(id), trace.peer(id), trace.name(id)))
        };
        let rivals = |cue: &Cue| {
            let Some(send) = trace.record(cue.event).cause().filter(|_| matches!(cue.act, Act::Deliver(..))) else {
                return Vec::new();
            };
            let later = (send.0 + 1..cue.event.0).map(EventId).filter(|id| way(*id) == way(send));
            later.map(|id| Rival { sender: cue_at(&cues, id), arrival: arrivals.get(&Some(id)).copied() }).collect()
        };
        Forest { rivals: cues.iter().map(rivals).collect(), causes, cues }
    }

    /// Returns whether a cue is tried to be left out. Operations stay, so that the others keep their numbers, but their requests can go.
    fn can_go(&self, index: usize, only_roots: bool) -> bool {
        let is_operation = |index: usize| matches!(self.cues[index].act, Act::Ask(_));
        let is_sync = matches!(self.cues[index].act, Act::Synced(..));
        !is_operation(index) && !is_sync && (!only_roots || self.causes[index].is_none_or(is_operation))
    }

    /// Returns which cues stay if only some of the optional ones are kept.
    fn staying(&self, optional: &[usize], kept: &[usize]) -> Vec<bool> {
        let mut stays = vec![true; self.cues.len()];
        optional.iter().for_each(|index| stays[*index] = false);
        kept.iter().for_each(|index| stays[*index] = true);
        for (index, cause) in self.causes.iter().enumerate() {
            stays[index] &= cause.is_none_or(|cause| stays[cause]);
        }
        stays
    }

    fn cues_of(&self, stays: &[bool]) -> Vec<Cue> {
        let cue = |index: usize| {
            let mut cue = self.cues[index].clone();
            if let Act::Deliver(message, _) = &mut cue.act {
                let is_in_flight = |rival: &&Rival| {
                    rival.sender.is_none_or(|at| stays[at]) && rival.arrival.is_none_or(|at| at > index || !stays[at])
                };
                message.from_last = self.rivals[index].iter().filter(is_in_flight).count() as u32;
                message.print = 0;
            }
            cue
        };
        (0..stays.len()).filter(|index| stays[*index]).map(cue).collect()
    }
}

/// Returns for each cue the index of the cue that sent its message or started its sync.
pub fn causes(cues: &[Cue], trace: &Trace) -> Vec<Option<usize>> {
    let cause =
        |cue: &Cue| trace.record(cue.event).cause().filter(|_| matches!(cue.act, Act::Deliver(..) | Act::Synced(..)));
    cues.iter().map(|cue| cue_at(cues, cause(cue)?)).collect()
}

/// Returns the index of the cue whose step has this event.
fn cue_at(cues: &[Cue], event: EventId) -> Option<usize> {
    cues.partition_point(|cue| cue.event <= event).checked_sub(1)
}
