//! Chooses each student's case, and marks the answer.
//!
//! A case is drawn from the platform's ID of the student, so that it survives a new upload. Without an ID, and up to version 0.4.0, it is
//! drawn from the submission's name.

use super::grader::{Grader, Reference, read_answer};
use super::roster::{gradescope_ids, platform_id};
use super::submissions::Submission;
use pessimist_course::exam::Part;
use pessimist_course::exam::examiner::Case;
use pessimist_program::locked;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Mutex;

/// The language of the submission, the number of mistakes on its page, and the index of one of them.
type CaseKey = (&'static str, usize, usize);

/// The cases of a class.
#[derive(Default)]
pub struct Cases {
    /// The platform's ID for each submission that has one, by its name.
    ids: BTreeMap<String, String>,
    /// The cases that pages have been compared with. Each takes seconds.
    known: Mutex<BTreeMap<CaseKey, Option<Case>>>,
}

impl Cases {
    /// `folder` is that of the class.
    pub fn new(folder: &Path, submissions: &[Submission]) -> Cases {
        let mut ids = gradescope_ids(folder);
        for Submission { name, .. } in submissions {
            ids.extend(platform_id(name).map(|id| (name.clone(), id)));
        }
        Cases { ids, ..Cases::default() }
    }

    /// Returns the text from which a new case for this submission is drawn.
    pub(crate) fn owner<'a>(&'a self, name: &'a str) -> &'a str {
        // If several folders have one ID, their names only look like a platform's.
        let is_unique = |id: &&String| self.ids.values().filter(|other| other == id).count() == 1;
        self.ids.get(name).filter(is_unique).map_or(name, String::as_str)
    }
}

/// Marks the diagnoses of the submissions in one language.
pub(crate) struct CaseMarker<'a> {
    pub grader: &'a Grader<'a>,
    pub reference: &'a dyn Reference,
    pub cases: &'a Cases,
    pub language: &'static str,
}

impl CaseMarker<'_> {
    pub fn mark(&self, name: &str, page: &str) -> Result<Part, String> {
        let case = self.own_case(name, page)?;
        let part = case.marked(page);
        if part.points == part.of || !case.is_on(page) {
            return Ok(part);
        }

        // Two mistakes can give the same page, for example a missing write and a missing read of the disk.
        let count = case.choices.len();
        let others = (0..count).filter_map(|index| self.case_of_mistake(index, count));
        let alike: Vec<Case> = others.filter(|other| other.page() == case.page()).collect();
        Ok(case.marked_among(&alike, page))
    }

    fn own_case(&self, name: &str, page: &str) -> Result<Case, String> {
        let by_id = self.cases.ids.get(name).map(|id| self.case_of(id, page)).transpose()?;
        by_id.filter(|case| case.is_on(page)).map_or_else(|| self.case_of(name, page), Ok)
    }

    /// Returns the case of an ID or a name, also if the assignment has got more mistakes since the page was handed out.
    fn case_of(&self, owner: &str, page: &str) -> Result<Case, String> {
        let index = self.grader.case_index(owner);
        let ask = |count| self.reference.ask_for_earlier_case(self.grader.assignment, index, count);
        let earlier = Case::choices_in(page).and_then(ask).and_then(|answer| read_answer::<Case>(Ok(answer)).ok());
        earlier.filter(|case| case.is_on(page)).map_or_else(|| self.grader.case_from(self.reference, owner), Ok)
    }

    /// Returns the case of one of the first `count` mistakes; `None` if it has none, so that no student has its page.
    fn case_of_mistake(&self, index: usize, count: usize) -> Option<Case> {
        let key = (self.language, count, index);
        if let Some(known) = locked(&self.cases.known).get(&key) {
            return known.clone();
        }

        let assignment = self.grader.assignment;
        let earlier = self.reference.ask_for_earlier_case(assignment, index, count);
        let answer = earlier.map_or_else(|| self.reference.ask_for_case(assignment, index), Ok);
        let case: Option<Case> = read_answer(answer).ok();
        locked(&self.cases.known).insert(key, case.clone());
        case
    }
}
