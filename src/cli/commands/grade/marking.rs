//! Marks the submissions one by one, so that an interruption loses only those that are being tested.

use super::Grade;
use super::inputs::Inputs;
use crate::error::{CliError, Exit};
use crate::output::message;
use crate::progress::{Progress, interrupted, interruptible};
use pessimist_course::AssignmentFolder;
use pessimist_explore::in_parallel;
use pessimist_grading::{ClassGrader, Evidence, Grader, Marked, PartialMarks, Submission};
use pessimist_trace::count_of;
use pessimist_trace::files::{remove_temporaries, user_folder};
use std::path::PathBuf;
use std::sync::{Once, mpsc};
use std::time::Duration;

/// Time between two checks for Ctrl-C.
const POLL: Duration = Duration::from_millis(20);

/// Runs work with temporary folders. Ctrl-C deletes them and ends the process, without waiting for a build or a test.
pub(super) fn cleaning_up<T>(work: impl FnOnce() -> T) -> T {
    let (running, ended) = mpsc::channel::<()>();
    let watch = move || {
        while ended.recv_timeout(POLL) == Err(mpsc::RecvTimeoutError::Timeout) {
            exit_if_interrupted();
        }
    };
    interruptible(|| {
        std::thread::scope(|scope| {
            scope.spawn(watch);
            let result = work();
            drop(running);
            exit_if_interrupted();
            result
        })
    })
}

/// Ctrl-C also ends builds and tests, so results after it must not be used.
fn exit_if_interrupted() {
    static EXIT: Once = Once::new();
    if interrupted() {
        EXIT.call_once(|| {
            remove_temporaries();
            message!("\ninterrupted: the same command continues with the submissions that have no marks yet");
            std::process::exit(Exit::Interrupted as i32);
        });
    }
}

/// The marks of a class so far.
pub(super) struct Marking<'a> {
    submissions: &'a [Submission],
    partial: PartialMarks<'a>,
    /// The marks of each submission from an earlier grading.
    resumed: Vec<Option<(Marked, Evidence)>>,
}

impl<'a> Marking<'a> {
    /// Takes up the saved marks of some of the submissions.
    pub fn resume(
        grade: &Grade,
        grader: &'a Grader<'a>,
        inputs: &Inputs,
        submissions: &'a [Submission],
    ) -> Result<Self, CliError> {
        // The default folder for builds is temporary, so it may not survive a restart of the machine.
        let lasting = user_folder("XDG_STATE_HOME", ".local/state");
        let folder = grade.work.clone().or(lasting).unwrap_or_else(|| grader.work.clone()).join("partial-marks");
        let digest = inputs.definition.as_ref().map(AssignmentFolder::digest).unwrap_or_default();
        let partial = PartialMarks::open(grader, &digest, folder, &inputs.folder)
            .map_err(|error| CliError::unreadable("the executable of Pessimist", error))?;
        let resumed: Vec<_> = submissions.iter().map(|submission| partial.load(submission)).collect();
        match resumed.iter().flatten().count() {
            0 => {}
            count => message!(
                "note: taking up the marks of {} from an earlier grading",
                count_of(count, "unchanged submission")
            ),
        }
        Ok(Marking { submissions, partial, resumed })
    }

    /// Returns the marks and the evidence of all submissions, whose copies are in `folders`.
    pub fn finish(
        &self,
        grader: &ClassGrader<'_>,
        folders: &[PathBuf],
        pool: &rayon::ThreadPool,
        bar: &Progress,
    ) -> Vec<(Marked, Evidence)> {
        let warning = Once::new();
        in_parallel(Some(pool), folders.len(), &|index| {
            let submission = &self.submissions[index];
            let (mut marked, evidence) = self.resumed[index].clone().unwrap_or_else(|| {
                let (marked, evidence) = grader.mark(&folders[index]);
                // Another thread receives Ctrl-C, perhaps after this one has seen a build or a test die of it.
                std::thread::park_timeout(POLL);
                exit_if_interrupted();
                if let Err(error) = self.partial.save(submission, &marked, &evidence) {
                    let help = "choose another folder with --work DIR";
                    warning.call_once(|| message!("warning: partial marks cannot be saved: {error}; {help}"));
                }
                (marked, evidence)
            });
            marked.notes.extend(submission.notes.iter().cloned());
            bar.advance(1);
            (marked, evidence)
        })
    }

    pub fn remove_partial_marks(&self) {
        self.partial.remove(self.submissions);
    }
}
