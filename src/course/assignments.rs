//! The assignments that come with Pessimist in Rust. A build script reads them from the folder `assignments`: see `skeletons`.
//!
//! The library contains the files that students get, but not the solutions and the planted mistakes. These are for `grade` and for our own
//! tests; [`Sources`](super::Sources) has them in an installed program, and also the assignments in other languages.

#![allow(unexpected_cfgs, reason = "without a build script, nothing declares `skeletons_in_out_dir`")]

/// A file of a student's crate: its path and its text.
pub type File = (&'static str, &'static str);

/// An assignment.
#[derive(Clone, Copy, Debug)]
pub struct Assignment {
    /// Its name, such as `gossip`.
    pub name: &'static str,
    /// Its number in the course; 0 if it has none.
    pub number: u32,
    /// A short title.
    pub title: &'static str,
    /// The instructions: what to build, the guarantees, and suggested steps. GUIDE.md has the part that all assignments share: see
    /// [`handout`](super::starter_crate::handout).
    pub handout: &'static str,
    /// The `src/lib.rs` that students get and complete.
    pub skeleton: &'static str,
    /// Complete files next to it in `src`, by file name. Students do not change them.
    pub given: &'static [File],
    /// `tests/public.rs`.
    pub tests: &'static str,
    /// The scenarios, by file name.
    pub scenarios: &'static [File],
    /// Snapshots with blanks for predictions, by file name.
    pub snapshots: &'static [File],
    /// Scenarios that students do not see.
    pub hidden: &'static [File],
    /// The graded tests.
    pub exam: &'static [Test],
}

/// A graded test.
#[derive(Clone, Copy, Debug)]
pub struct Test {
    /// A short description of the requirement.
    pub name: &'static str,
    /// The scenario: `scenarios/calm.ron`, or `hidden/nemesis.ron`.
    pub scenario: &'static str,
    /// The way to run the scenario.
    pub how: How,
    /// The points for passing it.
    pub points: u32,
}

/// Ways to run a test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum How {
    /// Twice with the scenario's own seed; both runs must be equal.
    Run,
    /// With this number of seeds. If the scenario has a field `prove`, the student's conditions must also be true.
    /// If it has a field `hunt`, the test is a hunt with a thousand steps for each seed.
    Sweep(u64),
    /// In every order of events, up to the scenario's limits. If it has a field `prove`, the student's conditions must prove that instead.
    Explore,
}

/// Includes a file of the folder `assignments`. The table is compiled in another folder, so the path is absolute.
#[cfg(skeletons_in_out_dir)]
macro_rules! include_file {
    ($path:literal) => {
        include_str!(concat!(env!("PESSIMIST_ASSIGNMENTS"), "/", $path))
    };
}

/// Includes a file in the sources that a program has unpacked. They have no build script, and the table is in the folder `assignments`.
#[cfg(not(skeletons_in_out_dir))]
macro_rules! include_file {
    ($path:literal) => {
        include_str!(concat!("../assignments/", $path))
    };
}

#[cfg(skeletons_in_out_dir)]
include!(concat!(env!("OUT_DIR"), "/assignments/table.rs"));
#[cfg(not(skeletons_in_out_dir))]
include!("../../assignments/table.rs");

/// All assignments that are in Rust, in the order of the course.
pub const ALL: &[Assignment] = TABLE;

/// Returns the `tests.txt` of an assignment.
pub fn test_list(name: &str) -> Option<&'static str> {
    LISTS.iter().find(|(known, _)| *known == name).map(|(_, text)| *text)
}

/// Returns the names of the assignments that have such a list.
pub(crate) fn listed_names() -> impl Iterator<Item = &'static str> + Clone {
    LISTS.iter().map(|(name, _)| *name)
}

/// Returns the assignment with this name.
pub fn find(name: &str) -> Option<&'static Assignment> {
    ALL.iter().find(|assignment| assignment.name == name)
}

/// Returns an assignment's title, with its number if it has one.
pub fn heading(assignment: &Assignment) -> String {
    match assignment.number {
        0 => assignment.title.to_owned(),
        number => format!("Assignment {number}: {}", assignment.title),
    }
}

impl Assignment {
    /// Returns the text of one of its scenarios, hidden or not.
    pub fn scenario(&self, path: &str) -> Option<&'static str> {
        let (files, name) = match path.split_once('/')? {
            ("scenarios", name) => (self.scenarios, name),
            ("hidden", name) => (self.hidden, name),
            _ => return None,
        };
        files.iter().find(|(known, _)| *known == name).map(|(_, text)| *text)
    }

    /// Returns the tests that students get, with their paths.
    pub fn tests_of_students(&self) -> [(&'static str, &'static str); 1] {
        [("tests/public.rs", self.tests)]
    }

    /// Returns the sum of its tests' points.
    pub fn points(&self) -> u32 {
        self.exam.iter().map(|test| test.points).sum()
    }
}
