//! The entry points of the two programs that `grade` builds. They take functions that return this crate's `Registry`.

/// The exam: one test of a submission, in a process of its own.
pub mod exam {
    use crate::scenario::Registry;
    use std::process::ExitCode;

    /// Runs the exam process: reads a task from standard input, and prints its result.
    pub fn sit(registry: fn() -> Registry) -> ExitCode {
        pessimist_course::exam::sit(&|| registry().into())
    }
}

/// The marks that need our solution: for a student's own scenarios, and for a diagnosis.
pub mod examiner {
    use crate::scenario::Registry;
    use std::process::ExitCode;

    /// Our solution of an assignment, and a faulty version of it for each planted mistake.
    pub struct Examiner {
        /// The solution.
        pub solution: fn() -> Registry,
        /// The mistakes, described by words that follow "it", each with its faulty protocols.
        pub mistakes: fn() -> Vec<(&'static str, Registry)>,
    }

    /// Runs the program that is built from an assignment's folder, with the arguments `scenarios ASSIGNMENT DIR`, or `case ASSIGNMENT N`.
    pub fn serve(examiner: &Examiner) -> ExitCode {
        let mistakes = (examiner.mistakes)().into_iter().map(|(words, registry)| (words, registry.into())).collect();
        let solution = (examiner.solution)().into();
        pessimist_course::exam::examiner::serve(pessimist_course::exam::examiner::Examiner { solution, mistakes })
    }
}
