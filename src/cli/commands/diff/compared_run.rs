//! One of the two runs in a comparison.

use crate::prepared_run::PreparedRun;
use crate::prepared_run::history::RunWithHistory;
use pessimist_check::{Ruling, Verdict};
use pessimist_explore::diff::History;
use pessimist_node::{EventId, SimTime};
use pessimist_scenario::RecordedRun;
use pessimist_trace::fact_words;

/// Maximum number of events to show that only one run has.
pub const SHOWN: usize = 8;

/// One of the two runs in a comparison.
pub struct ComparedRun {
    /// Its name for people.
    pub name: String,
    pub history: History,
    /// The digest that `run` shows. Older traces can show a different digest for the same run.
    pub digest: String,
    /// The digest of its event lines: equal if and only if the runs are equal.
    pub lines_digest: String,
    pub verdicts: Vec<ClaimVerdict>,
    made: PreparedRun,
    opened: RecordedRun,
}

/// A verdict, in the form that comparisons use.
pub struct ClaimVerdict {
    pub claim: String,
    pub ruling: Ruling,
    pub text: String,
}

impl ComparedRun {
    /// Prepares a finished run for a comparison.
    pub fn of_run(recorded: RunWithHistory) -> ComparedRun {
        let RunWithHistory { made, opened, history, lines_digest } = recorded;
        let said = |(ruling, verdict): (Ruling, Verdict)| ClaimVerdict {
            claim: format!("{:?}", verdict.claim),
            ruling,
            text: verdict.text,
        };
        ComparedRun {
            name: made.called(),
            digest: opened.session.digest().unwrap_or_default().to_owned(),
            verdicts: made.rulings(&opened).into_iter().map(said).collect(),
            history,
            lines_digest,
            made,
            opened,
        }
    }

    /// Describes an event in a few words.
    pub fn words(&self, event: u32) -> String {
        fact_words(self.opened.session.trace(), EventId(event))
    }

    pub fn time(&self, event: u32) -> SimTime {
        SimTime(self.history.events[event as usize].time)
    }

    pub fn command(&self, command: &str, more: &[&str]) -> String {
        self.made.command(command, more)
    }
}

/// Returns the word for a ruling that precedes its text.
pub fn ruled(ruling: Ruling) -> &'static str {
    match ruling {
        Ruling::Held => "held",
        Ruling::Broken => "BROKEN",
        _ => "not judged",
    }
}

/// Returns the verdicts that are equal in both runs, and the pairs that differ.
pub fn verdicts<'a>(
    a: &'a ComparedRun,
    b: &'a ComparedRun,
) -> (Vec<&'a ClaimVerdict>, Vec<(&'a ClaimVerdict, &'a ClaimVerdict)>) {
    let mut left: Vec<&ClaimVerdict> = b.verdicts.iter().collect();
    let mut pairs = Vec::new();
    for said in &a.verdicts {
        if let Some(place) = left.iter().position(|other| other.claim == said.claim) {
            pairs.push((said, left.remove(place)));
        }
    }
    let (same, other): (Vec<_>, Vec<_>) = pairs.into_iter().partition(|(a, b)| ruled(a.ruling) == ruled(b.ruling));
    (same.into_iter().map(|(a, _)| a).collect(), other)
}
