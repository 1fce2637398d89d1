//! A submission's grade and its parts.

use super::oral_exam::Question;
use crate::assignments::{Assignment, Test};

/// The outcome of one test.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The test passed.
    Passed,
    /// The test failed, with this finding.
    Failed(String),
    /// The test exceeded this number of CPU seconds.
    Endless(u64),
    /// The test gave no result, for this reason.
    Void(String),
}

impl Outcome {
    /// Returns a short status and an explanation.
    pub fn told(&self) -> (&'static str, String) {
        match self {
            Outcome::Passed => ("passed", String::new()),
            Outcome::Failed(found) => ("failed", found.clone()),
            Outcome::Endless(seconds) => {
                ("no end", format!("no end after {seconds} CPU seconds: a handler loops or does far too much"))
            }
            Outcome::Void(why) => ("no result", why.clone()),
        }
    }

    /// Returns whether the test did not end.
    pub fn is_endless(&self) -> bool {
        matches!(self, Outcome::Endless(_))
    }
}

/// A graded part other than the tests, which shows understanding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// Its name.
    pub name: &'static str,
    /// The points it got.
    pub points: u32,
    /// Maximum number of points.
    pub of: u32,
    /// The reason.
    pub said: String,
}

/// A submission and its grade.
#[derive(Clone, Debug, Default)]
pub struct Marked {
    /// The name of its folder.
    pub name: String,
    /// The outcome of each test of the exam; empty if the tests were not run.
    pub outcomes: Vec<Outcome>,
    /// The other graded parts.
    pub parts: Vec<Part>,
    /// Notes for the teacher.
    pub notes: Vec<String>,
    /// Oral exam questions, if requested.
    pub questions: Vec<Question>,
}

impl Marked {
    /// Returns the points it got.
    pub fn points(&self, assignment: &Assignment) -> u32 {
        let passed = assignment.exam.iter().zip(&self.outcomes).filter(|(_, outcome)| **outcome == Outcome::Passed);
        passed.map(|(test, _)| test.points).sum::<u32>() + self.parts.iter().map(|part| part.points).sum::<u32>()
    }

    /// Returns the maximum number of points.
    pub fn of(&self, assignment: &Assignment) -> u32 {
        assignment.points() + self.parts.iter().map(|part| part.of).sum::<u32>()
    }

    pub(super) fn each<'a>(
        &'a self,
        assignment: &'a Assignment,
    ) -> impl Iterator<Item = (&'a Test, &'static str, String)> {
        assignment.exam.iter().enumerate().map(|(place, test)| {
            let (state, found) = self.outcomes.get(place).map_or(("not run", String::new()), Outcome::told);
            (test, state, found)
        })
    }
}
