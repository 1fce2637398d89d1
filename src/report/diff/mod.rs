//! Two runs side by side: where they first differ, what followed from that, and what stayed the same. [`pessimist_explore::diff`] matches
//! their events.

mod json;
mod text;

pub use json::as_json;
pub use text::{comparison_lines, effect_lines};

use crate::commands::RunCommand;
use crate::story::verdicts::{as_happened, is_promise};
use pessimist_check::{Claim, Ruling, Verdict, condition_of};
use pessimist_explore::diff::History;
use pessimist_node::{EventId, SimTime};
use pessimist_scenario::{Expectation, RecordedRun, Scenario};
use pessimist_trace::{EventKind, cut, event_text};
use std::sync::Arc;

/// Maximum width of the content of an event: our choice, a few lines.
const LONGEST_CONTENT: usize = 300;

/// Maximum number of events to show that only one run has.
const MAX_OWN_EVENTS: usize = 8;

/// One of the two runs.
pub struct ComparedRun<'a> {
    name: String,
    opened: &'a RecordedRun,
    history: &'a History,
    /// The digest that `run` shows. Older traces can show a different digest for the same run.
    digest: &'a str,
    /// A digest that is equal for both runs if and only if they are equal.
    fingerprint: &'a str,
    verdicts: Vec<ClaimVerdict>,
    command: Box<RunCommand<'a>>,
}

/// A verdict, in the form that comparisons use.
struct ClaimVerdict {
    claim: String,
    /// Whether the run meets the expectation.
    ruling: Ruling,
    text: String,
    /// The subject for people: a promise by its name, whether the scenario expects it to hold or not.
    subject: String,
    /// The word for what happened to the subject, and the reason.
    happened: (&'static str, String),
}

impl ClaimVerdict {
    fn new(opened: &RecordedRun, expectation: &Expectation, result: (Ruling, Verdict)) -> Self {
        let (ruling, Verdict { claim, text, .. }) = as_happened(opened, &result);
        let word = match (ruling, is_promise(&claim)) {
            (Ruling::Held, true) => "held",
            (Ruling::Broken, true) => "BROKEN",
            (Ruling::Held, false) => "true",
            (Ruling::Broken, false) => "false",
            _ => "not judged",
        };
        let subject = match claim {
            Claim::Holds(property) => property.to_string(),
            Claim::Always(invariant) => format!("Always({:?})", invariant.that),
            _ => expectation.text.clone(),
        };
        ClaimVerdict {
            claim: expectation.text.clone(),
            ruling: result.0,
            text: result.1.text,
            subject,
            happened: (word, text),
        }
    }
}

impl<'a> ComparedRun<'a> {
    pub fn new(
        name: String,
        scenario: &Scenario,
        opened: &'a RecordedRun,
        history: &'a History,
        fingerprint: &'a str,
        rulings: Vec<(Ruling, Verdict)>,
        command: Box<RunCommand<'a>>,
    ) -> Self {
        ComparedRun {
            name,
            digest: opened.session.digest().unwrap_or_default(),
            verdicts: scenario
                .expect
                .iter()
                .zip(rulings)
                // The source of a plot's condition means nothing to a reader.
                .filter(|(expected, _)| {
                    !scenario.is_only_plot(&expected.claim) || condition_of(&expected.claim).is_none()
                })
                .map(|(it, result)| ClaimVerdict::new(opened, it, result))
                .collect(),
            history,
            fingerprint,
            command,
            opened,
        }
    }

    fn words(&self, event: u32) -> String {
        event_text(self.opened.session.trace(), EventId(event))
    }

    /// Returns what the words of an event can leave out: the disk at a boot, or the content of a message or a timer.
    fn content(&self, event: u32) -> String {
        let (trace, id) = (self.opened.session.trace(), EventId(event));
        let from_session = || {
            let mut session = self.opened.session.fork(&Arc::default())?;
            if trace.record(id).kind() != EventKind::Boot {
                return Some(session.message(id)?.to_string());
            }
            Some(match session.simulation(id)?.disk_phrases(id, trace.node(id)?)[..] {
                [] => "from its disk: nothing".to_owned(),
                ref phrases => format!("from its disk: {}", phrases.join("; ")),
            })
        };
        cut(&from_session().unwrap_or_else(|| self.words(event)), LONGEST_CONTENT, "..")
    }

    fn time(&self, event: u32) -> SimTime {
        SimTime(self.history.events[event as usize].time)
    }
}

/// Returns the verdicts that are equal in both runs, and the pairs that differ.
fn verdicts<'a>(
    a: &'a ComparedRun,
    b: &'a ComparedRun,
) -> (Vec<&'a ClaimVerdict>, Vec<(&'a ClaimVerdict, &'a ClaimVerdict)>) {
    let mut left: Vec<&ClaimVerdict> = b.verdicts.iter().collect();
    let mut pairs = Vec::new();
    for verdict in &a.verdicts {
        if let Some(index) = left.iter().position(|other| other.subject == verdict.subject) {
            pairs.push((verdict, left.remove(index)));
        }
    }
    let (same, other): (Vec<_>, Vec<_>) = pairs.into_iter().partition(|(a, b)| a.happened.0 == b.happened.0);
    (same.into_iter().map(|(a, _)| a).collect(), other)
}
