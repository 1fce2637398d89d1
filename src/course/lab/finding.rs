//! The report on a failed test, and the kind of its failure.

use serde::{Deserialize, Serialize};
use std::fmt;

/// The failure of a test.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Finding {
    /// The run: `scenarios/lossy.ron, seed 17`. Empty if the student does not have its scenario.
    pub run: String,
    /// The failure in one line.
    pub headline: String,
    /// Details, one per line: the promise, observations, or advice.
    pub details: Vec<String>,
    /// The title of the story: a minimal run, or a part of this run.
    pub told: String,
    /// The story, one line per step. The lines of a chart or a diagram begin with a blank, and have their own numbers or times.
    pub story: Vec<String>,
    /// A question that guides the student, if hints allow it.
    pub question: Option<String>,
    /// The causes, if hints allow them.
    pub why: Vec<String>,
    /// The student's next steps: commands that show the run. If the student does not have its scenario, the first step is to save it.
    pub next: Vec<String>,
    pub(crate) kind: FailureKind,
}

/// The kinds of failures that grading treats differently.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum FailureKind {
    /// The protocol is wrong.
    #[default]
    Ordinary,
    /// The scenario cannot be run, or has tested nothing. The mistake can be in the protocol or in the scenario.
    NoVerdict,
    /// No run has reached a fault or a guard that the test demands. That is a failure of the protocol, unless the solution has it too.
    MissedPlot,
    /// The student's program has ended with an error.
    ProgramError,
    /// A step has failed during a search, or has given two results.
    FailedSearch,
    /// The same seed gave two different runs.
    Unrepeatable,
    /// A teacher's script has a mistake. That says nothing about a submission.
    ScriptError,
}

impl FailureKind {
    /// Returns whether the runs have ended without showing anything about the protocol's properties.
    pub fn shows_nothing(self) -> bool {
        matches!(self, FailureKind::NoVerdict | FailureKind::MissedPlot)
    }
}

impl Finding {
    /// Returns the report without its commands, for a reader who has no terminal.
    pub fn without_next(&self) -> String {
        Finding { next: Vec::new(), ..self.clone() }.to_string()
    }

    pub(crate) fn with_kind(self, kind: FailureKind) -> Box<Finding> {
        Box::new(Finding { kind, ..self })
    }

    pub(super) fn room_for_story(&self) -> usize {
        STORY_AND_DETAILS.saturating_sub(self.details.len()).clamp(SHORTEST_STORY, STORY)
    }
}

/// Minimum and maximum room for the story in lines, and the room that it shares with the details, so that the finding fits on a screen.
const SHORTEST_STORY: usize = 4;
const STORY: usize = 20;
const STORY_AND_DETAILS: usize = 26;

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.run.as_str() {
            "" => writeln!(f, "{}", self.headline)?,
            run => writeln!(f, "{run}: {}", self.headline)?,
        }
        for detail in &self.details {
            writeln!(f, "  {detail}")?;
        }
        if !self.story.is_empty() {
            writeln!(f, "\n{}:", self.told)?;
            for (step, number) in self.story.iter().zip(1..) {
                if step.starts_with(' ') { writeln!(f, "{step}")? } else { writeln!(f, "  {number:>3}  {step}")? }
            }
        }
        if let Some(question) = &self.question {
            writeln!(f, "\n{question}")?;
        }
        if !self.why.is_empty() {
            writeln!(f)?;
            self.why.iter().try_for_each(|line| writeln!(f, "  {line}"))?;
        }
        for (index, command) in self.next.iter().enumerate() {
            write!(f, "{}{command}", if index == 0 { "\nNEXT  " } else { "\n      " })?;
        }
        Ok(())
    }
}
