//! Tells grading how to repeat the failure of a test. A [`Finding`](super::Finding) cannot say that, because students read it.
//!
//! A test announces each of its parts before it begins, and a failing run as soon as it has one. So the last announcement is the most
//! exact one, also if the time limit ends the process.

use super::{Lab, PROGRAM_EVENTS};
use pessimist_explore::is_endless;
use pessimist_scenario::{CheckedRun, Scenario};
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// A scenario, and the way to run it that shows a failure. It has secret seeds and hidden scenarios, so it is only for the teacher.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Replay {
    /// The file of the test, or of an inherited one.
    pub file: String,
    /// The text of the scenario.
    pub scenario: String,
    pub method: ReplayMethod,
    /// The failure of a single run, in a line. The student's feedback is about another run.
    pub failure: Option<String>,
}

/// The command that repeats a test. It has only numbers, because it comes from a process that runs a submission.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum ReplayMethod {
    /// One run, with the scenario's own seed.
    Once,
    /// One run with this seed, and with a limit of events that the scenario does not have.
    Run {
        seed: u64,
        most_events: Option<u32>,
    },
    Sweep(Range<u64>),
    Hunt {
        seed: u64,
    },
    Search,
    Walks {
        count: u64,
        steps: u32,
    },
    Prove,
}

pub(super) type Listener = dyn Fn(&Replay) + Send + Sync;

impl Lab {
    pub(crate) fn with_replays(self, listener: impl Fn(&Replay) + Send + Sync + 'static) -> Self {
        Lab { listener: Some(Box::new(listener)), ..self }
    }

    /// Announces a part of a test that begins now.
    pub(crate) fn announce(&self, file: &str, method: ReplayMethod) {
        if let Some(listener) = &self.listener
            && let Ok(scenario) = self.load(file, None)
        {
            listener(&Replay { file: file.to_owned(), scenario: scenario.written(), method, failure: None });
        }
    }

    /// Announces the run that has failed a test. `run` is `None` if it has no verdict.
    pub(super) fn announce_failure(&self, file: &str, scenario: &Scenario, run: Option<&CheckedRun>, failure: &str) {
        let Some(listener) = &self.listener else { return };

        // A test stops the run of a program earlier than a command does.
        let has_lower_limit = self.program.is_some() && scenario.tree.field("events").is_none();
        let is_stopped = run.is_some_and(|run| is_endless(run.over));
        let most_events = (has_lower_limit && is_stopped).then_some(PROGRAM_EVENTS);

        listener(&Replay {
            file: file.to_owned(),
            scenario: scenario.written(),
            method: ReplayMethod::Run { seed: scenario.plan.seed, most_events },
            failure: failure.lines().next().map(str::to_owned),
        });
    }
}
