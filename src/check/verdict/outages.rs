//! The periods during which faults are in effect, and the faults that never end.

use crate::history::{Ending, FaultHistory, History, Moment, undoes};
use crate::judge::Judge;
use crate::judge::details::FaultOrigin;
use pessimist_node::{ClockChange, Fault, NodeId, SimTime};

/// The share of a link's messages that a total loss takes, in parts per million.
const ALL_PPM: u32 = 1_000_000;

/// The period during which a fault was in effect, for claims about convergence.
///
/// Nodes are usually still equal when a fault begins, and a crashed node is not compared. So convergence after a fault shows something
/// only if it counts from the end of the fault.
pub(super) struct Outage {
    pub from: Moment,
    /// The moment at which it was over; `None` if it lasts until the end of the run.
    pub until: Option<Moment>,
}

impl Outage {
    pub fn covers(&self, time: SimTime) -> bool {
        self.from.time <= time && self.until.is_none_or(|until| time < until.time)
    }
}

impl History {
    /// Returns the periods of a label's faults, in order. Marks, repairs and faults of a single moment have none.
    pub(super) fn outages(&self, label: &str) -> Vec<Outage> {
        let faults = self.faults().iter().filter(|it| it.label.as_deref() == Some(label) && lasts(it));
        faults.map(|it| Outage { from: it.from, until: it.until.or_else(|| self.repair_of(it)) }).collect()
    }

    /// Returns the boot that follows if this moment is a restart, and otherwise the moment itself. A node is not compared until it boots.
    pub(super) fn after_boot(&self, moment: Moment) -> Moment {
        let restarted = self.faults().iter().find_map(|it| match it.fault {
            Fault::Crash(node) if it.until == Some(moment) => Some(node),
            Fault::Restart(node) if it.from == moment => Some(node),
            _ => None,
        });
        let next = restarted.and_then(|node| self.uptimes(node).iter().find(|(at, _)| *at > moment));
        next.filter(|(_, boots)| *boots).map_or(moment, |(at, _)| *at)
    }

    /// Returns the moment at which other entries of the scenario had undone a fault: for a fault of links, on the last of them.
    fn repair_of(&self, begun: &FaultHistory) -> Option<Moment> {
        use Fault::*;
        let mut repaired = Vec::new();
        let mut repairs = self.faults().iter().filter(|it| it.from > begun.from && it.fault.mends());
        let last = repairs.find(|repair| match (&begun.fault, &repair.fault) {
            (Cut(broken), Heal(links))
            | (Hold(broken), Release(links))
            | (Loss(broken, _), Loss(links, _))
            | (Lag(broken, _), Lag(links, _)) => {
                repaired.extend(links.iter().copied());
                broken.iter().all(|link| repaired.contains(link))
            }
            (fault, repair) => undoes(repair, fault),
        });
        last.map(|repair| repair.from)
    }
}

/// Returns whether a fault stays in effect until something undoes it.
fn lasts(begun: &FaultHistory) -> bool {
    use Fault::*;
    match begun.fault {
        Clock(_, ClockChange::Step(_)) => begun.until.is_some(),
        Crash(_) | Pause(_) | Slow(..) | Cut(_) | Loss(..) | Lag(..) | Hold(_) | Disk(..) | Clock(..) => {
            !begun.fault.mends()
        }
        _ => false,
    }
}

impl Judge {
    /// Returns whether a fault that never ends keeps the nodes from making progress, whatever their protocol does.
    pub(crate) fn is_blocked_for_ever(&self) -> bool {
        let mut crashed = Vec::new();
        for fault in self.endless_faults() {
            match fault {
                Fault::Cut(_) | Fault::Hold(_) | Fault::Pause(_) | Fault::Loss(_, Some(ALL_PPM)) => return true,
                Fault::Crash(node) => crashed.push(*node),
                _ => {}
            }
        }

        // Many protocols go on without some nodes. But none is expected to without a majority, or without a node for which each write waits.
        let has_lost_majority = |node: &NodeId| {
            let members = &self.cluster.group_of(*node).members;
            members.len() > 1 && 2 * members.iter().filter(|it| crashed.contains(it)).count() >= members.len()
        };
        !crashed.is_empty() && (crashed.iter().any(has_lost_majority) || self.has_last_write_timed_out())
    }

    fn has_last_write_timed_out(&self) -> bool {
        let last = self.history.operations().filter(|call| !call.op.is_read() && call.ended.is_some()).last();
        last.is_some_and(|call| call.ending == Ending::Unknown)
    }

    /// Returns whether a fault makes links lose messages by chance, and never ends.
    pub fn has_endless_loss(&self) -> bool {
        self.endless_faults().any(|fault| matches!(fault, Fault::Loss(_, Some(1..ALL_PPM))))
    }

    /// Iterates over the faults that are in effect at the end of the run, and that have no duration.
    fn endless_faults(&self) -> impl Iterator<Item = &Fault> {
        let has_duration = |begun: &FaultHistory| {
            let is_timed = |origin: &FaultOrigin| origin.event == begun.from.event && origin.lasting.is_some();
            self.details().fault_origins.iter().any(is_timed)
        };
        let is_over = |begun: &FaultHistory| begun.until.is_some() || self.history.repair_of(begun).is_some();

        let faults = self.history.faults().iter();
        faults.filter(move |begun| lasts(begun) && !is_over(begun) && !has_duration(begun)).map(|begun| &begun.fault)
    }
}
