//! The verdicts on a run that an error in the protocol's code has ended.
//!
//! The nodes had no time to finish their work, so the end of such a run shows nothing. Only claims about each moment are judged, and
//! failures that no later event could undo.

use super::miss::is_about_last_state;
use super::states::tell_state;
use super::{Finding, Miss};
use crate::claim::Claim;
use crate::judge::Judge;
use crate::property::{Property, definition_of};
use crate::violation::Violation;

const REASON: &str = "the run ends early, with an error in the protocol's code";
const SO_FAR: &str = "until the error: ";

/// Returns whether the text of a verdict says that an error has ended the run. In the traces of versions before 0.9.0, nothing else does.
pub fn tells_of_code_failure(verdict: &str) -> bool {
    verdict.starts_with(SO_FAR) || verdict.contains(REASON)
}

impl Judge {
    /// Returns the reason not to judge a property, if an error has ended the run and the result depends on that end.
    pub(crate) fn excuse_after_code_failure(&self, property: Property, found: Option<&Violation>) -> Option<String> {
        if !self.details().code_has_failed {
            return None;
        }

        let depends_on_the_end = match found {
            Some(violation) => definition_of(property).is_broken_while_unfinished || !self.is_momentary(violation),
            None => definition_of(property).needs_the_end || is_about_last_state(property),
        };
        depends_on_the_end.then(|| REASON.to_owned())
    }

    /// Replaces the finding on a claim, if an error has ended the run and later events could have changed the finding.
    /// If `Holds` or `Always` was true in every step so far, it stays held, and its text begins with "until the error".
    pub(super) fn unless_code_failed(&self, claim: &Claim, finding: Finding) -> Finding {
        let is_final =
            matches!(finding.miss, Some(Miss::Late(_) | Miss::OtherValue | Miss::Failed | Miss::Succeeded));
        if !self.details().code_has_failed || is_final {
            return finding;
        }

        let is_opposite = finding.miss == Some(Miss::Opposite);
        let subject = match claim {
            // The moment from which the condition counts could still have come.
            Claim::Always(invariant) if finding.miss == Some(Miss::NeverHappened) => invariant.that.to_string(),
            Claim::Holds(_) | Claim::Always(_) if finding.miss.is_none() => {
                return Finding { text: format!("{SO_FAR}{}", finding.text), ..finding };
            }
            // The expected violation could still have come. A story puts the name of the property before this reason.
            Claim::Violated(_) if is_opposite => return Finding::undecided(REASON.to_owned()),
            Claim::Not(inner) if is_opposite => match &**inner {
                Claim::Holds(_) => return Finding::undecided(REASON.to_owned()),
                Claim::Always(invariant) => invariant.that.to_string(),
                _ => return finding,
            },
            // `excuse_after_code_failure` has dealt with properties, and `Not` takes the finding of the claim inside it.
            Claim::Holds(_) | Claim::Violated(_) | Claim::Not(_) | Claim::Always(_) => return finding,
            Claim::Eventually { that, .. } => tell_state(self, that),
            Claim::AtLeast(measure, _) | Claim::AtMost(measure, _) => measure.words().to_owned(),
            Claim::Noted(words) => format!("the note {words:?}"),
            Claim::Durable(label)
            | Claim::Got(label, _)
            | Claim::Ok(label)
            | Claim::Failed(label)
            | Claim::Unknown(label) => label.to_string(),
        };
        Finding::undecided(format!("{subject}: {REASON}"))
    }
}
