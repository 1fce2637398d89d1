//! A regression test whose stored run no longer fails.

use super::{FailureKind, Finding, Lab, cannot_be_run};
use pessimist_explore::sweep::Trouble;
use pessimist_explore::{Purpose, Retest, RetestError, needs_retest, retest};
use pessimist_scenario::{CheckedRun, Scenario};

/// The result of a test that has found no mistake in the protocol.
pub(crate) enum Passed {
    /// The test passes, perhaps with a remark.
    Held(Option<String>),
    /// The scenario checks nothing, or a regression test says nothing about its bug.
    NotJudged(Box<Finding>),
}

impl Passed {
    pub(crate) fn with_remarks(remarks: Vec<String>) -> Self {
        Passed::Held((!remarks.is_empty()).then(|| remarks.join("; ")))
    }

    /// Turns a test that is not judged into a failure, for callers that know only two results.
    pub(super) fn into_result(self) -> Result<(), Box<Finding>> {
        match self {
            Passed::Held(_) => Ok(()),
            Passed::NotJudged(finding) => Err(finding.with_kind(FailureKind::NoVerdict)),
        }
    }
}

impl Lab {
    /// Returns whether this lab gives marks: to a protocol in an exam, or to a student's scenarios with our protocols.
    pub(super) fn is_grading(&self) -> bool {
        self.is_exam || self.carried.is_some()
    }

    /// Decides a regression test whose stored `run` does not fail. Returns `None` for any other run.
    pub(super) fn retest(&self, test: &Scenario, run: &CheckedRun) -> Result<Option<Passed>, Box<Finding>> {
        // A submission may send other messages than the teacher's solution. Its mark must not depend on the steps that are skipped.
        let keeps_its_mark = self.is_grading() && !test.has_stored_model();
        if keeps_its_mark || !needs_retest(Purpose::Test, test, run) {
            return Ok(None);
        }

        let file = &test.name;
        let in_hunt = format!("{file}, in a new hunt");
        let finding = |headline: String| Finding { run: in_hunt.clone(), headline, ..Finding::default() };
        let result = self.within(&in_hunt, || retest(&self.registry, test, run.into(), &|| true))?;

        match result {
            Ok(Retest::Held { remark, idle }) => {
                Ok(Some(Passed::with_remarks(remark.into_iter().chain(idle).collect())))
            }
            Ok(Retest::NotJudged { .. }) if self.is_grading() => Ok(None),
            Ok(Retest::NotJudged { why }) => {
                let finding =
                    Finding { run: file.clone(), headline: format!("not judged: {why}"), ..Finding::default() };
                Ok(Some(Passed::NotJudged(Box::new(finding))))
            }
            Ok(Retest::Broken { find, .. }) => {
                let explained = self.explain_find(file, &find).err();
                let mut failure = explained.unwrap_or_else(|| finding(find.counterexample.what).into());
                failure.details.insert(0, "the stored run passes, but a new hunt has found this one".to_owned());
                Err(failure)
            }
            Err(RetestError::Model(mistake)) => Err(cannot_be_run(file, &mistake.to_string())),
            Err(RetestError::Hunt(Trouble::Failed(why))) => Err(cannot_be_run(file, &why.to_string())),
            Err(RetestError::Hunt(_)) => Err(finding("a run does not end".to_owned()).into()),
        }
    }
}
