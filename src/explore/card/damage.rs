//! The effects of a loss on users, in one run and in several.

use super::costs::Costs;
use pessimist_check::client_history::{Call, of_run as calls_of};
use pessimist_check::measures::Latencies;
use pessimist_check::{Ending, Measures};
use pessimist_node::{SimSpan, SimTime};
use pessimist_scenario::{CheckedRun, Place};

/// The evaluation of one run.
#[derive(Clone, Debug, PartialEq)]
pub struct Outcome {
    /// The times that users waited for an answer, in no order, for each place.
    waits: Vec<[Vec<SimSpan>; 2]>,
    pub(super) costs: Option<Costs>,
    /// The number of acknowledged writes.
    acknowledged: u64,
    /// The number of these that are gone at the end; `None` if the protocol does not show it.
    lost: Option<u64>,
    /// The longest silence, and whether a request after the loss was answered (`None` if there was no such request): for writes, and for
    /// reads.
    silence: [Option<SimSpan>; 2],
    answers: [Option<bool>; 2],
    /// The number of reads that showed old data, and of all judged reads.
    stale: (u64, u64),
}

/// The index of writes and that of reads in pairs of values.
const KINDS: [bool; 2] = [false, true];

/// Evaluates a run in which servers are lost at `moment`, or would have been.
pub(super) fn of_run(run: &CheckedRun, places: &[Place], moment: SimTime, costs: Option<Costs>) -> Outcome {
    let calls = calls_of(run.judge.history(), run.judge.cluster());
    let cluster = run.judge.cluster();
    let at = |place: &Place, call: &Call| place.users.iter().any(|user| cluster.name(*user) == &*call.client);
    let wait = |call: &Call| match call.ending {
        Ending::Ok(_) => Some(call.ended?.time?.since(call.invoked.time?)),
        _ => None,
    };
    let waits = |place: &Place| {
        KINDS.map(|is_read| {
            calls.iter().filter(|call| call.op.is_read() == is_read && at(place, call)).filter_map(wait).collect()
        })
    };
    let of = |is_read: bool, from: SimTime| {
        let is_meant = |call: &&Call| call.op.is_read() == is_read && call.invoked.time >= Some(from);
        Measures::of_calls(&calls.iter().filter(is_meant).cloned().collect::<Vec<_>>(), run.end)
    };
    let whole = Measures::of_parts(&run.judge, run.end, 1, &|_| Some(0)).remove(0);
    Outcome {
        waits: places.iter().map(waits).collect(),
        costs,
        acknowledged: whole.writes.ok,
        lost: whole.lost,
        silence: KINDS.map(|is_read| of(is_read, SimTime::ZERO).silence),
        answers: KINDS.map(|is_read| {
            let after = of(is_read, moment);
            (after.due > 0).then_some(after.answered > 0)
        }),
        stale: whole.stale.unwrap_or_default(),
    }
}

/// The effects on users in several runs.
#[derive(Clone, Debug, PartialEq)]
pub struct Damage {
    /// The number of runs.
    pub runs: u64,
    /// The largest number of acknowledged writes that a run lost; `None` if the protocol does not show it.
    pub lost: Option<u64>,
    /// Whether every run lost all its acknowledged writes.
    pub loses_all: bool,
    /// The answers to writes.
    pub writes: Service,
    /// The answers to reads.
    pub reads: Service,
    /// The percentage of reads that showed old data; `None` if no read was judged.
    pub stale_percent: Option<f64>,
}

/// How writes, or reads, are answered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Service {
    /// The longest time without any answer.
    pub silence: Option<SimSpan>,
    /// The number of runs with a request after the loss.
    pub asked: u64,
    /// The number of these runs in which none of these requests was answered before the end.
    pub stopped: u64,
}

impl Service {
    fn of(kind: usize, runs: &[Outcome]) -> Self {
        let count =
            |answers: &[Option<bool>]| runs.iter().filter(|run| answers.contains(&run.answers[kind])).count() as u64;
        Service {
            silence: runs.iter().filter_map(|run| run.silence[kind]).max(),
            asked: count(&[Some(true), Some(false)]),
            stopped: count(&[Some(false)]),
        }
    }

    fn worst(&self, other: &Service) -> Service {
        Service {
            silence: self.silence.max(other.silence),
            asked: self.asked.max(other.asked),
            stopped: self.stopped.max(other.stopped),
        }
    }

    /// Returns whether no run answered a request after the loss.
    pub fn is_gone(&self) -> bool {
        self.stopped == self.asked
    }
}

impl Damage {
    /// Summarizes runs.
    pub(super) fn of(runs: &[Outcome]) -> Self {
        let (stale, judged) = runs.iter().fold((0, 0), |sum, run| (sum.0 + run.stale.0, sum.1 + run.stale.1));
        let loses_all = |run: &Outcome| run.acknowledged > 0 && run.lost == Some(run.acknowledged);
        Damage {
            runs: runs.len() as u64,
            lost: runs.iter().map(|run| run.lost).collect::<Option<Vec<_>>>().and_then(|lost| lost.into_iter().max()),
            loses_all: !runs.is_empty() && runs.iter().all(loses_all),
            writes: Service::of(0, runs),
            reads: Service::of(1, runs),
            stale_percent: (judged > 0).then(|| 100.0 * stale as f64 / judged as f64),
        }
    }

    /// Combines two losses: each figure is that of the worse one.
    pub fn worst(&self, other: &Damage) -> Damage {
        Damage {
            runs: self.runs.max(other.runs),
            lost: self.lost.zip(other.lost).map(|(one, other)| one.max(other)),
            loses_all: self.loses_all || other.loses_all,
            writes: self.writes.worst(&other.writes),
            reads: self.reads.worst(&other.reads),
            stale_percent: match (self.stale_percent, other.stale_percent) {
                (Some(one), Some(other)) => Some(one.max(other)),
                (one, other) => one.or(other),
            },
        }
    }

    /// Returns whether every run kept all acknowledged writes, and answered users after the loss.
    pub fn is_survived(&self) -> bool {
        let is_used = self.writes.asked + self.reads.asked > 0;
        self.lost == Some(0) && is_used && self.writes.stopped + self.reads.stopped == 0
    }
}

/// The usual waits at a place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Waits {
    /// The name of the place.
    pub place: String,
    /// The times until writes were acknowledged.
    pub writes: Latencies,
    /// The times until reads were answered.
    pub reads: Latencies,
}

impl Waits {
    /// Collects the waits of several runs at each place with users.
    pub(super) fn of(places: &[Place], runs: &[Outcome]) -> Vec<Waits> {
        let collect = |place: usize, kind: usize| {
            Latencies::new(runs.iter().flat_map(|run| run.waits[place][kind].iter().copied()))
        };
        let waits = |(index, place): (usize, &Place)| Waits {
            place: place.name.clone(),
            writes: collect(index, 0),
            reads: collect(index, 1),
        };
        places.iter().enumerate().filter(|(_, place)| !place.users.is_empty()).map(waits).collect()
    }
}
