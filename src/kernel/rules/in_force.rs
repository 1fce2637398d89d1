//! The faults that are in force. The state of each link, node, disk and clock is computed from them and from the scenario's settings.
//!
//! The end of a fault removes that one fault. A repair, such as `Heal`, removes all faults of its kind from its target. If faults give
//! different values to one setting, the latest that is in force applies.

use pessimist_node::{ClockChange, CopyOnWrite, EventId, Fault, Links, NodeId, SimTime, SortedSet, fault_links};

/// The end of a fault that has no duration.
pub const NEVER: SimTime = SimTime(u64::MAX);

/// A part of the state of a node or a link that faults can change for some time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Setting {
    Down,
    Paused,
    Service,
    Disk,
    Rate,
    Frozen,
    Cut,
    Held,
    Loss,
    Lag,
}

impl Setting {
    /// Returns the setting that a fault or a repair changes; `None` if it only acts at one moment.
    pub fn from_fault(fault: &Fault) -> Option<Setting> {
        Some(match fault {
            Fault::Crash(_) | Fault::Restart(_) => Setting::Down,
            Fault::Pause(_) | Fault::Resume(_) => Setting::Paused,
            Fault::Slow(..) => Setting::Service,
            Fault::Disk(..) => Setting::Disk,
            Fault::Clock(_, ClockChange::Rate(_)) => Setting::Rate,
            Fault::Clock(_, ClockChange::Freeze | ClockChange::Thaw) => Setting::Frozen,
            Fault::Cut(_) | Fault::Heal(_) => Setting::Cut,
            Fault::Hold(_) | Fault::Release(_) => Setting::Held,
            Fault::Loss(..) => Setting::Loss,
            Fault::Lag(..) => Setting::Lag,
            _ => return None,
        })
    }
}

/// Returns whether this removes faults. Others that [mend](Fault::mends) something, such as a lag of zero, only set a harmless value.
pub fn is_repair(fault: &Fault) -> bool {
    matches!(
        fault,
        Fault::Restart(_)
            | Fault::Resume(_)
            | Fault::Clock(_, ClockChange::Thaw)
            | Fault::Heal(_)
            | Fault::Release(_)
            | Fault::Loss(_, None)
    )
}

#[derive(Clone, Debug)]
pub struct Entry {
    /// The event in which the fault began. It is the fault's identity.
    begun: EventId,
    setting: Setting,
    /// The fault, without the links that a repair has freed from it.
    pub fault: Fault,
    pub until: SimTime,
}

/// The faults that are in force, the oldest first.
#[derive(Clone, Debug, Default)]
pub struct InForce(CopyOnWrite<Vec<Entry>>);

impl InForce {
    /// Puts a fault in force, or removes the faults that a repair ends.
    pub fn apply(&mut self, fault: &Fault, begun: EventId, until: SimTime) {
        let Some(setting) = Setting::from_fault(fault) else { return };
        if is_repair(fault) {
            return self.repair(setting, fault);
        }

        // Earlier faults of this target can never apply again. Without them, a fault that repeats for ever does not fill the list.
        if until == NEVER {
            let has_same_target =
                |other: &Fault| other.node() == fault.node() && fault_links(other) == fault_links(fault);
            self.0.retain(|entry| entry.setting != setting || !has_same_target(&entry.fault));
        }
        self.0.push(Entry { begun, setting, fault: fault.clone(), until });
    }

    /// Removes the fault that began in this event, if it is still in force.
    pub fn end(&mut self, begun: EventId) {
        self.0.retain(|entry| entry.begun != begun);
    }

    /// Removes all faults that change this setting of a node.
    pub fn clear(&mut self, setting: Setting, node: NodeId) {
        self.0.retain(|entry| entry.setting != setting || entry.fault.node() != Some(node));
    }

    /// Returns the faults that change a setting, the oldest first.
    pub fn of(&self, setting: Setting) -> impl DoubleEndedIterator<Item = &Entry> {
        self.0.iter().filter(move |entry| entry.setting == setting)
    }

    /// Returns the faults that change a setting of one node, the oldest first.
    pub fn at(&self, setting: Setting, node: NodeId) -> impl DoubleEndedIterator<Item = &Entry> {
        self.of(setting).filter(move |entry| entry.fault.node() == Some(node))
    }

    /// Returns whether a repair would remove anything.
    pub fn needs(&self, repair: &Fault) -> bool {
        let Some(setting) = Setting::from_fault(repair) else { return false };
        let Some(repaired) = fault_links(repair) else {
            return repair.node().is_some_and(|node| self.at(setting, node).next().is_some());
        };

        let pairs: SortedSet<(NodeId, NodeId)> = repaired.iter().copied().collect();
        let mut broken = self.of(setting).filter_map(|entry| fault_links(&entry.fault));
        broken.any(|links| has_same_carrier(links, repaired) || links.iter().any(|pair| pairs.contains(pair)))
    }

    fn repair(&mut self, setting: Setting, repair: &Fault) {
        if let Some(node) = repair.node() {
            return self.clear(setting, node);
        }
        let Some(repaired) = fault_links(repair) else { return };

        let pairs: SortedSet<(NodeId, NodeId)> = repaired.iter().copied().collect();
        self.0.retain_mut(|entry| match links_mut(&mut entry.fault) {
            Some(links) if entry.setting == setting => {
                links.pairs.retain(|pair| !pairs.contains(pair));
                !links.is_empty() && !has_same_carrier(links, repaired)
            }
            _ => true,
        });
    }
}

/// Returns whether both are the links of the same cable or site.
pub fn has_same_carrier(one: &Links, other: &Links) -> bool {
    one.carrier.is_some() && one.carrier == other.carrier
}

fn links_mut(fault: &mut Fault) -> Option<&mut Links> {
    match fault {
        Fault::Cut(links) | Fault::Hold(links) | Fault::Loss(links, _) | Fault::Lag(links, _) => Some(links),
        _ => None,
    }
}
