//! The measures that a scenario defines itself, in the language of conditions.

use super::distribution::Reading;
use super::figures::millis;
use crate::claim::Since;
use crate::history::Moment;
use crate::judge::Judge;
use pessimist_condition::{Condition, Demand};
use pessimist_node::SimTime;
use std::sync::Arc;

#[derive(Clone, Debug)]
pub struct OwnMeasure {
    pub name: String,
    pub condition: Arc<Condition>,
    pub kind: OwnKind,
}

#[derive(Clone, Debug)]
pub enum OwnKind {
    /// The time from a moment, or from the start, until the condition is true.
    Time(Option<Since>),
    /// The value of a count at the end of the run.
    Final,
}

impl OwnMeasure {
    /// Returns its name with its unit, which `separator` joins: `downtime ms`.
    pub fn name_with_unit(&self, separator: char) -> String {
        match self.kind {
            OwnKind::Time(_) => format!("{}{separator}ms", self.name),
            OwnKind::Final => self.name.clone(),
        }
    }

    /// Returns the sign of a mistake in its condition, if the run has one. It matters only if all runs have it.
    pub fn doubt(&self, judge: &Judge, end: SimTime) -> Option<String> {
        if matches!(self.kind, OwnKind::Time(_)) && self.read(judge, end).ok()?.value == 0.0 {
            return Some(
                "its condition is true already when the wait begins; to count from there, write  since LABEL"
                    .to_owned(),
            );
        }
        let needs = judge.observe(self.condition.text(), end)?.needs(judge.history().now().event);
        let is_serious = |demand| matches!(demand, Demand::ForAnyPass | Demand::IfTrue);
        needs.into_iter().find(|need| !need.is_met && is_serious(need.demand)).map(|need| need.lack)
    }

    /// Returns its value in a run that ended at `end`, or the reason why the run has none.
    pub fn read(&self, judge: &Judge, end: SimTime) -> Result<Reading, String> {
        let observed = judge.observe(self.condition.text(), end).ok_or("it needs the states of nodes")?;
        let steps = observed.steps.as_ref()?;

        let from = match &self.kind {
            OwnKind::Final => {
                let value = observed.last_count.map(|count| Reading::exact(count.float()));
                return value.ok_or_else(|| format!("{} is no number at the end", self.condition));
            }
            OwnKind::Time(None) => Moment::START,
            OwnKind::Time(Some(since)) => {
                *judge.history().moments(since).first().ok_or_else(|| format!("{since} never happened"))?
            }
        };

        // The last step before the beginning still counts.
        let first = steps.iter().rposition(|step| step.event <= from.event).unwrap_or(0);
        if let Some(step) = steps[first..].iter().find(|step| step.holds == Some(true)) {
            return Ok(Reading::exact(millis(step.time.max(from.time).since(from.time))));
        }

        // A condition that compares nothing is a mistake, and no long wait.
        let mut lacks = observed.needs(from.event).into_iter().filter(|need| !need.is_met);
        match lacks.find(|need| need.demand == Demand::Always) {
            Some(need) => Err(need.lack),
            None => Ok(Reading { value: millis(end.since(from.time)), is_cut_off: true }),
        }
    }
}
