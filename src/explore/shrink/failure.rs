//! The failure that a smaller run must show, and how to recognise it in a run.

use super::Goal;
use pessimist_check::{Claim, Judge, Miss, OperationHistory, Property, Ruling, definition_of};
use pessimist_node::{EventId, SimTime};
use pessimist_scenario::{CheckedRun, Failure, RecordedRun, Runner, Scenario};
use pessimist_trace::Lines;
use std::mem::{Discriminant, discriminant};

/// Maximum number of states in the search for an order of the calls of one smaller run. Our choice: milliseconds.
pub const STATES: u64 = 2_000;

/// Runs a scenario and keeps the run, also if the protocol's code panics.
pub fn recorded(runner: &dyn Runner, seed: u64) -> Option<RecordedRun> {
    let mut run = runner.open_to_panic(seed, Lines::None, &mut |_, _| true).ok()?;
    run.judge.limit_search(STATES);
    Some(run)
}

/// The failure of the original run, which each smaller run must show too.
pub struct Sought {
    pub subject: Subject,
    shape: Shape,
    /// Whether only the end of a run shows the failure, so that the protocol might still repair it if the run went on.
    pub is_about_the_end: bool,
    /// The anomaly that must break an isolation level; `None` if any may.
    pub anomaly: Option<String>,
}

pub enum Subject {
    Broken(Property),
    Missed(Claim),
    /// The protocol's code panics at this position in its source.
    Panic(Option<String>),
}

/// The details in which two runs must agree to fail in the same way.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Shape {
    /// Whether the failure is certain when it happens, whatever the rest of the run is.
    is_final: bool,
    /// The way in which a claim is missed.
    miss: Option<Discriminant<Miss>>,
}

/// The failure in one run.
#[derive(Clone, Copy, Debug)]
pub struct Sighting {
    /// The event that shows it, if there is one.
    pub event: Option<EventId>,
}

/// A failing run, with its numbers of events as [`counted_events`] gives them.
pub struct CountedRun {
    sighting: Sighting,
    pub events: usize,
    /// The number of events before the one that shows the failure, if there is one.
    pub events_before: Option<usize>,
}

impl CountedRun {
    fn new(sighting: Sighting, runner: &dyn Runner, judge: &Judge, events: u32) -> Self {
        let counted = |events| counted_events(runner, judge, events) as usize;
        CountedRun { sighting, events: counted(events), events_before: sighting.event.map(|event| counted(event.0)) }
    }
}

/// Returns how many of a run's first events count for its size. Printed notes do not, so a student who adds a print gets the same story.
pub fn counted_events(runner: &dyn Runner, judge: &Judge, events: u32) -> u32 {
    if runner.protocol().prints_notes { events - judge.notes_among(events) } else { events }
}

impl Sought {
    pub fn from_goal(goal: Goal, scenario: &Scenario, judge: &Judge, end: SimTime) -> Self {
        let subject = match goal {
            Goal::Broken(property) => Subject::Broken(property),
            Goal::Missed(index) => Subject::Missed(scenario.expect[index].claim.clone()),
        };
        let is_about_the_end = match &subject {
            Subject::Broken(property) if definition_of(*property).is_broken_while_unfinished => true,
            Subject::Broken(property) => judge.violation(*property).is_some_and(|it| !judge.is_momentary(&it)),
            Subject::Missed(claim) => !matches!(judge.miss(claim, end), Some(Miss::False(Some(_)))),
            Subject::Panic(_) => false,
        };
        let anomaly =
            if let Goal::Broken(property) = goal { judge.anomaly(property).map(str::to_owned) } else { None };
        Sought {
            is_about_the_end,
            anomaly,
            shape: subject.shape(judge, end).map(|(shape, _)| shape).unwrap_or_default(),
            subject,
        }
    }

    /// Returns `None` if the protocol does not panic in the run.
    pub fn from_panic(run: &RecordedRun) -> Option<Self> {
        let subject = Subject::Panic(run.session.panic()?.place.clone());
        Some(Sought { subject, is_about_the_end: false, anomaly: None, shape: Shape { is_final: true, miss: None } })
    }

    /// Returns whether the failure is certain when it happens. Otherwise it is judged at the end of a run.
    pub fn is_final(&self) -> bool {
        self.shape.is_final
    }

    /// Returns whether something bad happens. Otherwise something good does not happen, and any protocol fails if it gets too little time.
    pub fn is_safety(&self) -> bool {
        self.is_final() || matches!(self.subject, Subject::Broken(property) if !property.is_liveness())
    }

    /// Returns whether the claim refers to an operation or moment that is not in the run.
    pub fn lacks_label(&self) -> bool {
        self.shape.miss == Some(discriminant(&Miss::NeverHappened))
    }

    pub fn property(&self) -> Option<Property> {
        if let Subject::Broken(property) = self.subject { Some(property) } else { None }
    }

    pub fn claim(&self) -> Option<&Claim> {
        if let Subject::Missed(claim) = &self.subject { Some(claim) } else { None }
    }

    /// Looks for the failure in a run that has ended without a panic.
    pub fn in_judged(&self, judge: &Judge, end: SimTime) -> Option<Sighting> {
        let (shape, sighting) = self.subject.shape(judge, end)?;
        let anomaly = self.property().and_then(|property| judge.anomaly(property));
        (shape == self.shape && self.anomaly.as_deref().is_none_or(|name| anomaly == Some(name))).then_some(sighting)
    }

    pub fn in_recorded(&self, run: &RecordedRun) -> Option<Sighting> {
        match (run.session.panic(), &self.subject) {
            (Some(panic), Subject::Panic(place)) => {
                (panic.place == *place).then_some(Sighting { event: Some(panic.event) })
            }
            (Some(_), _) => None,
            (None, _) => self.in_judged(&run.judge, run.session.end()),
        }
    }

    /// Runs a scenario with one seed, and looks for the failure.
    pub fn in_run(&self, runner: &dyn Runner, seed: u64) -> Option<Sighting> {
        self.in_counted_run(runner, seed).map(|counted| counted.sighting)
    }

    /// Like [`in_run`](Self::in_run), and also counts the events of the run.
    pub fn in_counted_run(&self, runner: &dyn Runner, seed: u64) -> Option<CountedRun> {
        match runner.judge(seed) {
            Ok(mut judged) => {
                judged.judge.limit_search(STATES);
                Some(CountedRun::new(
                    self.in_judged(&judged.judge, judged.end)?,
                    runner,
                    &judged.judge,
                    judged.events,
                ))
            }
            Err(Failure::Panicked(_)) if matches!(self.subject, Subject::Panic(_)) => {
                let run = recorded(runner, seed)?;
                Some(CountedRun::new(self.in_recorded(&run)?, runner, &run.judge, run.session.trace().len() as u32))
            }
            Err(_) => None,
        }
    }

    /// Returns whether a run that has gone on for longer still fails, in whatever way.
    pub fn persists_in(&self, mut judged: CheckedRun) -> bool {
        judged.judge.limit_search(STATES);
        self.subject.shape(&judged.judge, judged.end).is_some()
    }

    /// Returns whether a run is free of the failure. If something good is missing, the run must show that it happens.
    pub fn is_absent_from(&self, judged: &CheckedRun) -> bool {
        let holds = |claim: &Claim| judged.judge.ruling(claim, judged.end).0 == Ruling::Held;
        match &self.subject {
            Subject::Broken(property) if property.is_liveness() && !self.is_final() => {
                holds(&Claim::Holds(*property))
            }
            Subject::Broken(property) => judged.judge.violation(*property).is_none(),
            Subject::Missed(claim) if self.is_final() => judged.judge.ruling(claim, judged.end).0 != Ruling::Broken,
            Subject::Missed(claim) => holds(claim),
            Subject::Panic(_) => true,
        }
    }
}

impl Subject {
    /// Returns `None` if the run does not fail.
    fn shape(&self, judge: &Judge, end: SimTime) -> Option<(Shape, Sighting)> {
        match self {
            Subject::Broken(property) => {
                let violation = judge.violation(*property)?;
                let is_final = judge.violations().any(|reported| reported.promise == violation.promise);
                Some((Shape { is_final, miss: None }, Sighting { event: Some(violation.event) }))
            }
            Subject::Missed(claim) => {
                let miss = judge.miss(claim, end)?;
                let event = if let Miss::False(event) = miss { event } else { None };
                Some((Shape { is_final: event.is_some(), miss: Some(discriminant(&miss)) }, Sighting { event }))
            }
            Subject::Panic(_) => None,
        }
    }
}

/// Returns the operation whose outcome decides a claim about operations.
pub fn deciding_operation<'a>(claim: &Claim, judge: &'a Judge, end: SimTime) -> Option<&'a OperationHistory> {
    let (label, event) = (claim.label()?, judge.verdict(claim, end).event);
    judge.history().labelled(label).find(|operation| operation.ended.map(|at| at.event) == event)
}
