//! The table of measures: the numbers that claims, questions and conditions can name.

use super::{Figure, Measures, Meter};
use crate::client_history::staleness::{ReadStaleness, staleness};
use crate::history::History;
use crate::judge::Judge;
use crate::macros::table;
use crate::property::Property;
use crate::verdict::undeclared;
use Value::{Computed, Counted, Figured};
use pessimist_node::{FactKind, SimTime};

pub(crate) struct Definition {
    label: &'static str,
    needs: Needs,
    value: Value,
}

/// The evidence without which a measure of zero would mean nothing.
enum Needs {
    Nothing,
    /// A node has declared a term.
    Terms,
    Messages,
    /// A client has started an operation.
    Operations,
    /// A read of a written key was answered.
    JudgedReads,
    /// A node has declared one of these facts. The verdict suggests the first.
    AnyFact(&'static [FactKind]),
    /// One of these properties had something to judge. The verdict says what the first one lacks.
    AnyJudged(&'static [Property]),
}

enum Value {
    /// The history counts it during the run, so conditions can use it.
    Counted(fn(&History) -> u64),
    /// This function computes it for a run that ended at the given time.
    Computed(fn(&Judge, SimTime) -> Result<f64, Unmeasured>),
    /// Its row in [`FIGURES`](super::FIGURES) computes it. `if_none` says why that row can have no value.
    Figured { if_none: &'static str, rounds_up: bool },
}

const NO_OPERATION: &str = "no operation to measure";
const OF_OPERATIONS: Value = Figured { if_none: NO_OPERATION, rounds_up: false };
const LATENCY: Value = Figured { if_none: "no answer to measure", rounds_up: true };

table! {
    /// A number that is counted or measured over a whole run.
    enum Measure;
    /// Returns the meaning of the number.
    fn meaning;

    Elections = "terms in which some node was a candidate" => Definition {
        label: "elections",
        needs: Needs::Terms,
        value: Counted(|history| history.candidacies.len() as u64),
    },
    Leaders = "number of times that a node became leader" => Definition {
        label: "leaders",
        needs: Needs::Terms,
        value: Counted(|history| history.leaderships.len() as u64),
    },
    Terms = "number of different terms"
        => Definition { label: "terms", needs: Needs::Terms, value: Counted(|history| history.terms.len() as u64) },
    Primaries = "the largest number of nodes that led at the same time" => Definition {
        label: "leaders at once",
        needs: Needs::Terms,
        value: Counted(|history| history.counts.primaries),
    },
    LeaderlessMs = "milliseconds in which no node led" => Definition {
        label: "without a leader ms",
        needs: Needs::Terms,
        value: Counted(|history| history.leaderless(history.now.time).map(|gap| gap.0).sum::<u64>() / 1_000_000),
    },
    Sent = "messages sent" => Definition {
        label: "messages sent",
        needs: Needs::Nothing,
        value: Counted(|history| history.counts.sent),
    },
    Delivered = "messages that arrived" => Definition {
        label: "messages delivered",
        needs: Needs::Messages,
        value: Counted(|history| history.counts.delivered),
    },
    Lost = "messages that were lost" => Definition {
        label: "messages lost",
        needs: Needs::Messages,
        value: Counted(|history| history.counts.lost),
    },
    Duplicated = "messages that arrived twice" => Definition {
        label: "messages duplicated",
        needs: Needs::Messages,
        value: Counted(|history| history.counts.duplicated),
    },
    Invoked = "operations that clients started" => Definition {
        label: "operations started",
        needs: Needs::Nothing,
        value: Counted(|history| history.operations.len() as u64),
    },
    Returned = "operations that returned" => Definition {
        label: "operations answered",
        needs: Needs::Operations,
        value: Counted(|history| history.counts.returned),
    },
    TimedOut = "operations that their clients gave up" => Definition {
        label: "operations given up",
        needs: Needs::Operations,
        value: Counted(|history| history.counts.timed_out),
    },
    Committed = "log entries that were committed" => Definition {
        label: "entries committed",
        needs: Needs::AnyFact(&[FactKind::Committed, FactKind::Appended, FactKind::Restored, FactKind::BecameLeader]),
        value: Counted(History::committed),
    },
    Faults = "faults that happened"
        => Definition { label: "faults", needs: Needs::Nothing, value: Counted(|history| history.counts.faults) },
    Crashes = "number of times that a node crashed"
        => Definition { label: "crashes", needs: Needs::Nothing, value: Counted(|history| history.counts.crashes) },
    Siblings = "the largest number of values that a node held for one key" => Definition {
        label: "sibling values",
        needs: Needs::AnyFact(&[FactKind::Stored]),
        value: Counted(|history| history.counts.siblings),
    },
    Events = "events of any kind"
        => Definition { label: "events", needs: Needs::Nothing, value: Counted(|history| history.counts.events) },
    StaleReads = "answered reads that missed a newer write, which was acknowledged before they began" => Definition {
        label: "stale reads",
        needs: Needs::Nothing,
        value: Computed(|judge, _| Ok(judged_reads(judge)?.iter().filter(|read| read.is_stale).count() as f64)),
    },
    FreshReads = "answered reads that missed no such write" => Definition {
        label: "fresh reads",
        needs: Needs::Nothing,
        value: Computed(|judge, _| Ok(judged_reads(judge)?.iter().filter(|read| !read.is_stale).count() as f64)),
    },
    LostWrites = "acknowledged writes that are missing at the end" => Definition {
        label: "writes lost",
        needs: Needs::AnyJudged(&[Property::WritesKept, Property::AcksDurable]),
        value: Computed(lost_writes),
    },
    ResurrectedWrites = "writes that came back after a newer write or a deletion" => Definition {
        label: "writes that came back",
        needs: Needs::AnyJudged(&[Property::NoResurrection]),
        value: Computed(resurrected_writes),
    },
    AvailablePercent = "percentage of operations that returned ok, of those that had time to, rounded down; a refusal is not ok"
        => Definition { label: "available %", needs: Needs::Nothing, value: Computed(available_percent) },
    WriteP50Ms = "median latency of answered writes in milliseconds, rounded up"
        => Definition { label: "write p50 ms", needs: Needs::Nothing, value: LATENCY },
    WriteP99Ms = "99th percentile latency of answered writes in milliseconds, rounded up"
        => Definition { label: "write p99 ms", needs: Needs::Nothing, value: LATENCY },
    ReadP50Ms = "median latency of answered reads in milliseconds, rounded up"
        => Definition { label: "read p50 ms", needs: Needs::Nothing, value: LATENCY },
    ReadP99Ms = "99th percentile latency of answered reads in milliseconds, rounded up"
        => Definition { label: "read p99 ms", needs: Needs::Nothing, value: LATENCY },
    InDoubtMs = "the longest time in milliseconds for which a node was prepared and did not know the decision" => Definition {
        label: "milliseconds in doubt",
        needs: Needs::AnyFact(&[FactKind::Prepared]),
        value: Computed(|judge, _| Ok(judge.doubts.longest(judge.history.now).0.div_ceil(1_000_000) as f64)),
    },
    HonestEditsLost = "edits that a device hides at the end, although their authors had not heard that they were removed" => Definition {
        label: "honest edits lost",
        needs: Needs::AnyFact(&[FactKind::Changed]),
        value: Computed(|judge, _| Ok(judge.authority.honest_edits_lost(&judge.history) as f64)),
    },
    LongestLeaderlessMs = "the longest time in milliseconds in which no node led, rounded down" => Definition {
        label: "longest without a leader ms",
        needs: Needs::Terms,
        value: Computed(|judge, end| Ok((judge.history.longest_leaderless(end).0 / 1_000_000) as f64)),
    },
    UnknownPercent = "percentage of operations that their clients gave up"
        => Definition { label: "given up %", needs: Needs::Nothing, value: OF_OPERATIONS },
    LongestSilenceMs = "the longest time in milliseconds from a request until any operation returned ok, rounded up" => Definition {
        label: "longest silence ms",
        needs: Needs::Nothing,
        value: Figured { if_none: NO_OPERATION, rounds_up: true },
    },
    WriteMaxMs = "longest latency of answered writes in milliseconds, rounded up"
        => Definition { label: "write max ms", needs: Needs::Nothing, value: LATENCY },
    ReadMaxMs = "longest latency of answered reads in milliseconds, rounded up"
        => Definition { label: "read max ms", needs: Needs::Nothing, value: LATENCY },
    MessagesPerOperation = "messages between nodes, for each operation that clients started"
        => Definition { label: "messages/operation", needs: Needs::Nothing, value: OF_OPERATIONS },
    BytesPerOperation = "bytes in messages between nodes, for each operation that clients started" => Definition {
        label: "bytes/operation",
        needs: Needs::Nothing,
        value: Figured { if_none: "the sizes of messages are unknown, or there was no operation", rounds_up: false },
    },
    RequestsPerOperation = "requests that reached a server, repeated ones too, for each operation that clients started: retry amplification" => Definition {
        label: "requests/operation",
        needs: Needs::AnyFact(&[FactKind::Asked]),
        value: OF_OPERATIONS,
    },
    WritesAcknowledged = "writes that returned ok"
        => Definition { label: "writes acknowledged", needs: Needs::Nothing, value: OF_OPERATIONS },
    StaleReadsPercent = "percentage of answered reads that missed a newer write, which was acknowledged before they began" => Definition {
        label: "stale reads %",
        needs: Needs::JudgedReads,
        value: Figured { if_none: "no answered read", rounds_up: false },
    },
}

impl Measure {
    /// Returns a short label: `messages lost`.
    pub const fn words(self) -> &'static str {
        self.definition().label
    }
}

/// The measures that are counted during a run, so that a condition can use them at each moment.
pub const COUNTED: &[Measure] = {
    // A constant cannot call `filter`, so this loop copies the counted measures to the front of an array.
    const FRONT: &([Measure; Measure::ALL.len()], usize) = &{
        let (mut front, mut count, mut index) = ([Measure::Events; Measure::ALL.len()], 0, 0);
        while index < front.len() {
            if let Counted(_) = Measure::ALL[index].definition().value {
                front[count] = Measure::ALL[index];
                count += 1;
            }
            index += 1;
        }
        (front, count)
    };
    FRONT.0.split_at(FRONT.1).0
};

impl History {
    /// Returns a measure that is counted during the run, and 0 for others: [`Judge::count`] knows them all.
    pub fn count(&self, measure: Measure) -> u64 {
        match measure.definition().value {
            Counted(count) => count(self),
            _ if measure == Measure::LongestLeaderlessMs => self.longest_leaderless(self.now.time).0 / 1_000_000,
            _ => 0,
        }
    }
}

pub enum Unmeasured {
    Nothing(String),
    /// There was something to measure, but it cannot be judged.
    Undecided(String),
}

impl Unmeasured {
    fn nothing(what: &str) -> Self {
        Unmeasured::Nothing(what.to_owned())
    }
}

impl Judge {
    /// Returns a measure as if the run ended now, rounded to a whole number; 0 if it cannot be judged.
    pub fn count(&self, measure: Measure) -> u64 {
        self.number(measure).round() as u64
    }

    /// Returns a measure as if the run ended now; 0 if it cannot be judged.
    pub(crate) fn number(&self, measure: Measure) -> f64 {
        let number = self.measured(measure, self.history.now().time);
        number.unwrap_or_else(|_| self.history.count(measure) as f64)
    }

    /// Returns a measure of a run that ended at `end`, or the reason why it has no value.
    pub(crate) fn measured(&self, measure: Measure, end: SimTime) -> Result<f64, Unmeasured> {
        let Definition { needs, value, .. } = measure.definition();
        self.require(needs)?;
        match *value {
            Counted(count) => Ok(count(&self.history) as f64),
            Computed(compute) => compute(self, end),
            Figured { if_none, rounds_up } => {
                let figure = Figure::claimed(measure).expect("the measure has a row in FIGURES");
                let measures = Measures::of_run(self, &Meter::default(), end);
                let measures = Measures { bytes: self.message_bytes, ..measures };
                let value = figure.value(&measures).ok_or_else(|| Unmeasured::nothing(if_none))?;
                Ok(if rounds_up { value.ceil() } else { value })
            }
        }
    }

    /// Returns an error that names the missing evidence, if the run lacks it.
    fn require(&self, needs: &Needs) -> Result<(), Unmeasured> {
        match *needs {
            Needs::Terms if self.history.terms.is_empty() => self.require(&Needs::AnyFact(&[FactKind::BecameLeader])),
            Needs::Messages if self.history.counts.sent == 0 => Err(Unmeasured::nothing("no message was sent")),
            Needs::Operations if self.history.operations.is_empty() => {
                Err(Unmeasured::nothing("no client started an operation"))
            }
            Needs::JudgedReads => judged_reads(self).map(drop),
            Needs::AnyFact(kinds) if !kinds.iter().any(|kind| self.evidence.has(*kind)) => {
                Err(Unmeasured::nothing(&undeclared(&kinds[..1])))
            }
            Needs::AnyJudged(properties) if properties.iter().all(|property| self.judged(*property) == 0) => {
                let omission = self.omission_in_applied().filter(|_| properties.contains(&Property::AcksDurable));
                Err(Unmeasured::Nothing(omission.unwrap_or_else(|| self.lacking(properties[0]))))
            }
            _ => Ok(()),
        }
    }

    /// Returns a measure of a run that ended at `end`; `None` if the run does not show it.
    pub fn measure_of(&self, measure: Measure, end: SimTime) -> Option<f64> {
        self.measured(measure, end).ok()
    }
}

fn judged_reads(judge: &Judge) -> Result<Vec<ReadStaleness>, Unmeasured> {
    match staleness(&judge.calls()).map_err(Unmeasured::Undecided)? {
        reads if reads.is_empty() => Err(Unmeasured::nothing("no read of a written key was answered")),
        reads => Ok(reads),
    }
}

fn lost_writes(judge: &Judge, _end: SimTime) -> Result<f64, Unmeasured> {
    if let Some(omission) = judge.omission_behind_losses() {
        return Err(Unmeasured::Undecided(omission));
    }
    Ok(judge.lost_operations().map_or_else(|| judge.lost_writes().len(), |lost| lost.len()) as f64)
}

fn resurrected_writes(judge: &Judge, _end: SimTime) -> Result<f64, Unmeasured> {
    judge.resurrected(&judge.calls()).map(|(_, count)| count as f64).map_err(Unmeasured::Undecided)
}

fn available_percent(judge: &Judge, end: SimTime) -> Result<f64, Unmeasured> {
    let Measures { answered, due, .. } = judge.measure_calls(&judge.calls(), end);
    let percent = (answered * 100).checked_div(due).map(|percent| percent as f64);
    percent.ok_or_else(|| Unmeasured::nothing(NO_OPERATION))
}
