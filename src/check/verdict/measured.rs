//! The measures of a run, for claims about them. [`measures`](crate::measures) defines them.

use super::evidence::undeclared;
use crate::claim::{Measure, Property};
use crate::client_history::staleness;
use crate::judge::Judge;
use crate::measures::{Figure, Measures, Meter};
use pessimist_node::{FactKind, SimTime};

/// Why a measure has no value.
pub enum Unmeasured {
    /// There was nothing to measure.
    Nothing(String),
    /// There was something to measure, but it cannot be judged.
    Undecided(String),
}

impl Unmeasured {
    fn nothing(what: &str) -> Self {
        Unmeasured::Nothing(format!("nothing to judge: {what}"))
    }
}

impl Judge {
    /// Returns a measure as if the run ended now, rounded to a whole number; 0 if it cannot be judged.
    pub fn count(&self, measure: Measure) -> u64 {
        self.number(measure).round() as u64
    }

    /// Returns a measure as if the run ended now; 0 if it cannot be judged.
    pub(super) fn number(&self, measure: Measure) -> f64 {
        let number = self.measured(measure, self.history.now().time);
        number.unwrap_or_else(|_| self.history.count(measure) as f64)
    }

    /// Returns a measure of a run that ended at `end`, or the reason why it has no value.
    pub(super) fn measured(&self, measure: Measure, end: SimTime) -> Result<f64, Unmeasured> {
        if let Some(why) = self.uncounted(measure) {
            return Err(Unmeasured::Nothing(why));
        }
        let reads = || match staleness::staleness(&self.calls()).map_err(Unmeasured::Undecided)? {
            reads if reads.is_empty() => Err(Unmeasured::nothing("no read of a written key was answered")),
            reads => Ok(reads),
        };
        let stale = |is_stale: bool| {
            reads().map(|reads| reads.iter().filter(|read| (read.versions_behind > 0) == is_stale).count() as f64)
        };
        let of_client = |nothing: &str| {
            let figure = Figure::claimed(measure).expect("compare shows all measures of clients");
            let measures = Measures::of_run(self, &Meter::default(), end);
            let measures = Measures { bytes: self.message_bytes, ..measures };
            self.figure(figure, &measures).ok_or_else(|| Unmeasured::nothing(nothing))
        };
        match measure {
            Measure::StaleReads => stale(true),
            Measure::FreshReads => stale(false),
            Measure::StaleReadsPercent => reads().and_then(|_| of_client("no answered read")),
            Measure::LostWrites => {
                Ok(self.lost_operations().map_or_else(|| self.lost_writes().len(), |lost| lost.len()) as f64)
            }
            Measure::ResurrectedWrites => {
                self.resurrected(&self.calls()).map(|(_, count)| count as f64).map_err(Unmeasured::Undecided)
            }
            Measure::AvailablePercent => {
                let Measures { answered, due, .. } = self.measure_calls(&self.calls(), end);
                let percent = (answered * 100).checked_div(due).map(|percent| percent as f64);
                percent.ok_or_else(|| Unmeasured::nothing("no operation to measure"))
            }
            Measure::WriteP50Ms
            | Measure::WriteP99Ms
            | Measure::WriteMaxMs
            | Measure::ReadP50Ms
            | Measure::ReadP99Ms
            | Measure::ReadMaxMs => of_client("no answer to measure").map(f64::ceil),
            Measure::LongestSilenceMs => of_client("no operation to measure").map(f64::ceil),
            Measure::UnknownPercent
            | Measure::RequestsPerOperation
            | Measure::MessagesPerOperation
            | Measure::WritesAcknowledged => of_client("no operation to measure"),
            Measure::BytesPerOperation => of_client("the sizes of messages are unknown, or there was no operation"),
            Measure::InDoubtMs => Ok(self.doubts.longest(self.history.now()).0.div_ceil(1_000_000) as f64),
            Measure::HonestEditsLost => Ok(self.authority.honest_edits_lost(&self.history) as f64),
            Measure::LongestLeaderlessMs => Ok((self.history.longest_leaderless(end).0 / 1_000_000) as f64),
            _ => Ok(self.history.count(measure) as f64),
        }
    }

    /// Explains why a count of zero means nothing: no node declares the facts to count, or nothing happened that could have
    /// been counted.
    fn uncounted(&self, measure: Measure) -> Option<String> {
        let undeclared_unless = |kinds: &[FactKind]| {
            let is_declared = kinds.iter().any(|kind| self.evidence.has(*kind));
            (!is_declared).then(|| format!("nothing to judge: {}", undeclared(&kinds[..1])))
        };
        let unless = |happened: bool, what: &str| (!happened).then(|| format!("nothing to judge: {what}"));
        match measure {
            Measure::Elections
            | Measure::Leaders
            | Measure::Terms
            | Measure::Primaries
            | Measure::LeaderlessMs
            | Measure::LongestLeaderlessMs
                if self.history.terms.is_empty() =>
            {
                undeclared_unless(&[FactKind::BecameLeader])
            }
            Measure::Delivered | Measure::Lost | Measure::Duplicated => {
                unless(self.history.count(Measure::Sent) > 0, "no message was sent")
            }
            Measure::Returned | Measure::TimedOut => {
                unless(self.history.operations().next().is_some(), "no client started an operation")
            }
            Measure::Committed => undeclared_unless(&[
                FactKind::Committed,
                FactKind::Appended,
                FactKind::Restored,
                FactKind::BecameLeader,
            ]),
            Measure::Siblings => undeclared_unless(&[FactKind::Stored]),
            Measure::InDoubtMs => undeclared_unless(&[FactKind::Prepared]),
            Measure::HonestEditsLost => undeclared_unless(&[FactKind::Changed]),
            Measure::RequestsPerOperation => undeclared_unless(&[FactKind::Asked]),
            Measure::LostWrites
                if [Property::WritesKept, Property::AcksDurable].map(|it| self.judged(it)) == [0, 0] =>
            {
                Some(self.lacking(Property::WritesKept))
            }
            Measure::ResurrectedWrites if self.judged(Property::NoResurrection) == 0 => {
                Some(self.lacking(Property::NoResurrection))
            }
            _ => None,
        }
    }
}
