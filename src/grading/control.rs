//! The control experiment, which keeps the grader's trouble from costing points.
//!
//! A broken property is a fact about a submission. A failure to build, start or finish can also come from a full disk, a busy machine or a
//! mistake in the assignment. So it counts only if it repeats, and if the assignment's solution works between the two attempts.

use super::cases::Cases;
use super::gradebook::Outcome;
use super::grader::{Examinee, Grader, TestResult};
use pessimist_course::lab::FailureKind;
use pessimist_program::locked;
use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::sync::Mutex;

/// The reason why a submission gets no mark.
pub(crate) struct Withheld(pub String);

/// A program that has been built and started, or the reason why that has failed.
pub(crate) type Started<'a> = Result<Box<dyn Examinee + 'a>, String>;

/// The tests that the solution has already taken in this grading: the language, and the index in the exam.
pub(crate) type WorkingTests = Mutex<BTreeSet<(&'static str, usize)>>;

/// The control for one submission.
pub(crate) struct Control<'a, 'b> {
    pub grader: &'a Grader<'a>,
    /// Whether a teacher has written the tests. Our own tests are known to give our solution a verdict.
    pub has_own_tests: bool,
    pub language: &'static str,
    /// Builds and starts a correct program in the submission's language.
    pub start_sample: &'a dyn Fn() -> Started<'b>,
    /// Builds and starts the solution. It is in another language only if the assignment has none in this one.
    pub start_solution: &'a dyn Fn() -> Started<'b>,
    /// The solution, after a test has needed it.
    pub solution: OnceCell<Started<'b>>,
    pub working_tests: &'a WorkingTests,
    pub cases: &'a Cases,
}

impl Control<'_, '_> {
    /// Returns the result of an attempt to build or run something. An inner error is the submission's own.
    pub fn confirm<T>(&self, mut attempt: impl FnMut() -> Result<T, String>) -> Result<Result<T, String>, Withheld> {
        if let Ok(result) = attempt() {
            return Ok(Ok(result));
        }

        let control = (self.start_sample)().map(drop);
        match (attempt(), control) {
            (Err(_), Err(why)) => Err(does_not_start(&why)),
            // The solution can be smaller than the submission, or be in a compiler's cache, so its success proves nothing here.
            (Err(why), Ok(())) if is_lack_of_space(&why) => {
                Err(Withheld(format!("its files cannot be written: {MAKE_ROOM}")))
            }
            (result, _) => Ok(result),
        }
    }

    /// Returns the result that counts for a test whose first result is known.
    pub fn confirm_test(
        &self,
        submission: &dyn Examinee,
        test: usize,
        patience: u64,
        first: TestResult,
    ) -> Result<TestResult, Withheld> {
        if first.has_verdict() || first.kind.shows_nothing() && !self.has_own_tests {
            return Ok(first);
        }

        // Whether a process finishes depends on the moment. Whether a test can be run at all does not.
        let has_finished = matches!(first.outcome, Outcome::Failed(_));
        let is_known = has_finished && locked(self.working_tests).contains(&(self.language, test));
        let control = if is_known { Ok(()) } else { self.try_solution(test, patience) };

        // The submission may have had less than the full time, and too little even for the solution.
        if control.is_err() && patience < submission.patience() {
            return self.confirm_test(submission, test, submission.patience(), first);
        }

        // A run that has ended with nothing to judge would only end so again.
        let second = if first.kind.shows_nothing() { first } else { self.grader.take(submission, test, patience) };
        if second.kind == FailureKind::ScriptError {
            return Err(Withheld(second.outcome.describe().1));
        }
        if second.has_verdict() { Ok(second) } else { control.map(|()| second) }
    }

    /// Checks that the solution gets a verdict in a test.
    fn try_solution(&self, test: usize, patience: u64) -> Result<(), Withheld> {
        (self.grader.say)("checking the grader with the assignment's solution".to_owned());
        let solution = self.solution.get_or_init(self.start_solution).as_ref().map_err(|why| does_not_start(why))?;
        let result = self.grader.take(&**solution, test, patience);
        if result.has_verdict() {
            locked(self.working_tests).insert((self.language, test));
            return Ok(());
        }

        // Students read this reason. Further lines could quote the solution or a hidden scenario.
        let lines = if result.kind.shows_nothing() { 2 } else { 1 };
        let (_, found) = result.outcome.describe();
        let summary: Vec<&str> = found.lines().take(lines).map(str::trim).collect();
        let scenario = self.grader.assignment.exam[test].scenario;
        Err(Withheld(format!(
            "the assignment's solution gets no verdict in {scenario} either: {}",
            summary.join("; ")
        )))
    }
}

pub(crate) const MAKE_ROOM: &str = "make room on the disk, or name another temporary folder in TMPDIR";

/// Returns whether an error says that a file did not fit. Compilers report this only as text, in the words of the system.
pub(crate) fn is_lack_of_space(error: &str) -> bool {
    const SIGNS: [&str; 4] =
        ["no space left on device", "quota exceeded", "file too large", "not enough space on the disk"];
    let error = error.to_lowercase();
    SIGNS.iter().any(|sign| error.contains(sign))
}

fn does_not_start(why: &str) -> Withheld {
    let summary = why.lines().next().unwrap_or_default();
    Withheld(format!("the assignment's solution does not run here either: {}", summary.trim_end_matches(':')))
}
