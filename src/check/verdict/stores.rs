//! Properties of stores, judged at the end of a run: by the calls of clients alone, or also by the values that replicas
//! declare to store.

use crate::claim::Property;
use crate::client_history::{Breach, Call, Point, causal, sessions};
use crate::history::Moment;
use crate::judge::Judge;
use crate::violation::Violation;
use pessimist_node::{EventId, SimTime};

impl Judge {
    /// Checks a property of a store as if the run ended now. Returns an error with the reason if it cannot be judged, and no
    /// violation for properties of another kind.
    pub(crate) fn broken_to_clients(&self, promise: Property) -> Result<Option<Violation>, String> {
        let by_calls = match promise {
            Property::ReadYourWrites => sessions::read_your_writes,
            Property::MonotonicReads => sessions::monotonic_reads,
            Property::MonotonicWrites => sessions::monotonic_writes,
            Property::WritesFollowReads => sessions::writes_follow_reads,
            Property::CausallyConsistent => causal::causally_consistent,
            Property::Convergence => return Ok(self.unequal_replicas()),
            Property::NoResurrection => return Ok(self.resurrected(&self.calls())?.0),
            Property::WritesKept => {
                return Ok(self.writes.lost_write(&self.history, &self.cluster, &self.lost_writes()));
            }
            _ => return Ok(None),
        };
        let calls = self.calls();
        let breach = by_calls(&calls)?;
        if let Some(breach) = breach {
            return Ok(Some(self.violation_of(promise, &calls, breach)));
        }
        if !matches!(promise, Property::MonotonicWrites | Property::WritesFollowReads) {
            return Ok(None);
        }
        self.early_write(promise, &calls)
    }

    /// Turns a breach that calls prove into a violation, at the event that reveals it.
    fn violation_of(&self, promise: Property, calls: &[Call], breach: Breach) -> Violation {
        let shows = &calls[breach.shows];
        let node = self.cluster.find(&shows.client).expect("a client is a node of the run");
        let mut violation =
            Violation::new(promise, moment(shows.ended.unwrap_or(shows.invoked)), node, breach.headline);
        for (line, at) in breach.seen {
            let event = at.map(|at| format!(" ({})", moment(at).event)).unwrap_or_default();
            violation = violation.saw(format!("{line}{event}")).blame(at.map(|at| moment(at).event));
        }
        let others = breach.others.iter().map(|call| calls[*call].ended.unwrap_or(calls[*call].invoked));
        violation.blame(others.map(|at| moment(at).event))
    }

    /// Describes in a few words why a property of a store holds.
    pub(crate) fn tell_kept_to_clients(&self, promise: Property) -> String {
        let reads = || self.history.operations().filter(|operation| operation.op.is_read()).count();
        match promise {
            Property::ReadYourWrites => format!("none of {} reads missed its client's own write", reads()),
            Property::MonotonicReads => format!("none of {} reads went back in time", reads()),
            Property::MonotonicWrites => "each client's writes arrived in their order".to_owned(),
            Property::WritesFollowReads => "no write arrived before one that its writer had read".to_owned(),
            Property::CausallyConsistent => format!("none of {} reads missed a write that it may depend on", reads()),
            Property::Authorised => "each change shown was its author's right".to_owned(),
            Property::SameVerdict => "devices with the same changes show the same".to_owned(),
            Property::NoBackdating => "nothing shown was made after its author's removal".to_owned(),
            Property::Convergence => "all running replicas hold the same values".to_owned(),
            Property::NoResurrection => "no replaced or deleted value came back".to_owned(),
            Property::FencingOrder => "no accepted write had an older token than the one before".to_owned(),
            Property::WritesKept => match self.history.acknowledged_writes().count() {
                1 => "1 acknowledged write, not gone".to_owned(),
                count => format!("{count} acknowledged writes, none gone"),
            },
            _ => "kept".to_owned(),
        }
    }
}

fn moment(point: Point) -> Moment {
    Moment { event: EventId(point.place), time: point.time.unwrap_or(SimTime::ZERO) }
}
