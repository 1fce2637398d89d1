//! Reads everything that a grading needs before it starts: the submissions, the assignment, the roster and the points for memos.

use super::reports::earlier_submissions;
use super::{Grade, GradeFormat};
use crate::assignment_choice::{Chosen, accepted, by_name, choose};
use crate::error::CliError;
use crate::files::source::{self, InputFiles};
use crate::invocation::Invocation;
use crate::output::message;
use pessimist_course::assignments::Assignment;
use pessimist_course::exam::memo;
use pessimist_course::{AssignmentFolder, OWN_PREFIX, Sources};
use pessimist_grading::{
    Class, HandedIn, LateRule, Roster, Submission, Unmarked, add_doubts, add_gradescope, add_unmarked,
    describe_deadline, gradescope_metadata, name_of, renamed, withhold_others,
};
use pessimist_scenario::nearest;
use pessimist_trace::shown;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// Maximum size of a list in MiB: our choice. Gradescope's has the results of all attempts.
const LARGEST_LIST: u64 = 256;

pub(super) struct Inputs {
    /// The folder of the class.
    pub folder: PathBuf,
    pub assignment: &'static Assignment,
    /// The files of the assignment; `None` in the program of a student's crate.
    pub definition: Option<AssignmentFolder>,
    pub submissions: Vec<Submission>,
    pub unmarked: Vec<Unmarked>,
    /// The students; `None` without a roster.
    pub class: Option<Class>,
    /// The submissions that the folder of `--reports` has marks for, with the points for their memos.
    earlier: BTreeMap<String, u32>,
}

impl Inputs {
    pub fn read(invocation: &Invocation, grade: &Grade) -> Result<Inputs, CliError> {
        let found = find(grade)?;
        let earlier = grade.reports.as_deref().map(earlier_submissions).transpose()?.unwrap_or_default();
        let roster = grade.roster.as_ref().map(|path| read_roster(&invocation.inputs, path)).transpose()?;
        let found = found.or_one_student(&|name| {
            let folders = roster.as_ref().and_then(|roster| roster.folders(&[name.to_owned()]).ok());
            earlier.contains_key(name) || folders.is_some_and(|folders| folders.contains(&Some(0)))
        });
        if found.is_empty() {
            return Err(nothing_to_grade(&found.folder, &found.unmarked));
        }
        let folder = found.folder.clone();
        let Chosen { assignment, folder: definition } = assignment(grade, &found, invocation.sources)?;
        let (submissions, unmarked) = found.read(assignment, definition.as_ref());
        if submissions.is_empty() {
            return Err(nothing_to_grade(&folder, &unmarked));
        }
        for unmarked in &unmarked {
            message!("warning: {}", describe(unmarked));
        }
        for submission in &submissions {
            submission
                .ungraded
                .iter()
                .for_each(|note| message!("note: {}: {}", shown(&submission.name), shown(note)));
        }
        let mut inputs = Inputs { folder, assignment, definition, submissions, unmarked, class: None, earlier };
        inputs.class = inputs.read_class(&invocation.inputs, grade, roster)?;
        Ok(inputs)
    }

    /// Returns the names of the submissions, and then those that are not marked.
    pub fn names(&self) -> Vec<String> {
        self.submissions.iter().map(|it| &it.name).chain(self.unmarked.iter().map(|it| &it.name)).cloned().collect()
    }

    /// Returns whether the folder is that of one submission, and not of a class.
    fn is_one_student(&self) -> bool {
        self.names() == [name_of(&self.folder)]
    }

    /// Moves the points for a memo to the new name of a submission that was uploaded again.
    pub fn with_present_names(&self, memos: BTreeMap<String, u32>) -> BTreeMap<String, u32> {
        let names = self.names();
        let rename = |(former, points): (&String, &u32)| {
            let name = renamed(former, names.iter().map(String::as_str)).filter(|name| !memos.contains_key(*name));
            (name.unwrap_or(former).to_owned(), *points)
        };
        memos.iter().map(rename).collect()
    }

    /// Warns about points for memos that no submission gets.
    pub fn check_memo_names(&self, memos: &BTreeMap<String, u32>) {
        let names = self.names();
        let without_points = names.iter().filter(|name| !memos.contains_key(*name)).map(String::as_str);
        for name in memos.keys().filter(|name| !names.contains(name)) {
            if let Some(kept) = self.earlier.get(name) {
                if *kept != memos[name] {
                    message!(
                        "warning: {name:?} keeps {kept} for the memo; for the points of --memos, grade that folder too"
                    );
                }
                continue;
            }
            let near = nearest(name, without_points.clone()).map(|near| format!("; nearest: {}", shown(near)));
            if near.is_some() || !self.is_one_student() {
                message!(
                    "warning: --memos has points for {name:?}, but no submission has this name{}",
                    near.unwrap_or_default()
                );
            }
        }
    }

    fn read_class(
        &self,
        files: &InputFiles,
        grade: &Grade,
        roster: Option<Roster>,
    ) -> Result<Option<Class>, CliError> {
        let metadata = gradescope_metadata(&self.folder);
        let Some(path) = grade.roster.as_ref().or(metadata.as_ref()) else { return Ok(None) };
        let name = source::called(path);
        let wrong = |why: String| CliError::wrong(format!("{name}, {why}"));
        let mut roster = roster.map_or_else(|| read_roster(files, path), Ok)?;
        if let Some(metadata) = metadata.as_ref().filter(|_| grade.roster.is_some()) {
            add_gradescope(&mut roster, &read_roster(files, metadata)?).map_err(wrong)?;
        }
        if let Some(deadline) = &grade.deadline {
            roster.forget_common_due_date(deadline);
        }
        for note in &roster.notes {
            message!("note: {name}, {note}");
        }
        let names = self.names();
        let folders = &names[..self.submissions.len()];
        if roster.folders(folders).map_err(wrong)?.iter().all(Option::is_none) {
            return Err(CliError::wrong(format!(
                "no student of {name} has a submission, so no marks were written\n\
                 The first student is {:?}, and the first folder is {:?}.\n\
                 Check that this is the roster of this class, or add a column \"folder\" that has the folder of each student.\n\
                 For the teams of Moodle, it needs a column \"group\".",
                roster.students[0].label(),
                folders[0]
            )));
        }
        let rule = grade.deadline.clone().map(|deadline| LateRule {
            deadline,
            points_a_day: grade.late_points,
            free_days: grade.free_days,
            last_day: grade.last_day,
        });
        let mut class = Class::new(roster, folders, rule).map_err(wrong)?;
        grade.deadline.iter().for_each(|deadline| message!("{}", describe_deadline(deadline)));

        let unlisted: Vec<&str> =
            class.unlisted(folders.len()).into_iter().map(|index| &folders[index][..]).collect();
        if !unlisted.is_empty() {
            message!("note: {name} has no row for these folders: {}", shown(&unlisted.join(", ")));
        }
        add_unmarked(&mut class, &names, folders.len());
        if self.is_one_student() {
            withhold_others(&mut class, &names[0]);
            return Ok(Some(class));
        }
        for why in add_doubts(&mut class, &names) {
            message!("warning: not every student without a folder gets 0 points: {}", shown(&why));
        }
        Ok(Some(class))
    }
}

fn find(grade: &Grade) -> Result<HandedIn, CliError> {
    if let Some(found) = HandedIn::find_in_class(&grade.folder) {
        return Ok(found);
    }

    let name = grade.folder.display();
    if !grade.folder.is_dir() {
        return Err(CliError::wrong(match grade.folder.exists() {
            true => {
                format!(
                    "{name} is a file; expected a folder, or one student's zip or file from a platform\nIf it is another archive, unpack it and name its folder."
                )
            }
            false => format!("there is no folder {name}"),
        }));
    }
    let outputs = grade.reports.iter().chain(&grade.work).filter_map(|folder| folder.canonicalize().ok());
    let find = if grade.format == GradeFormat::Gradescope { HandedIn::find_one } else { HandedIn::find };
    find(&grade.folder, &outputs.collect::<Vec<_>>()).map_err(|error| CliError::unreadable(name, error))
}

fn describe(unmarked: &Unmarked) -> String {
    shown(&format!("{} is not marked: {}", unmarked.name, unmarked.why)).to_string()
}

fn nothing_to_grade(folder: &Path, unmarked: &[Unmarked]) -> CliError {
    let reasons: String = unmarked.iter().map(|unmarked| format!("\n  {}", describe(unmarked))).collect();
    CliError::wrong(format!(
        "{} contains no submission that can be graded{reasons}\n\
         expected a folder made by pessimist new (with src/lib.rs, main.py, main.mjs, main.go or Main.java), or a folder of such folders",
        folder.display()
    ))
}

/// Returns the assignment: from the option, or the one that most submissions name in their Cargo.toml or pessimist.toml.
fn assignment(grade: &Grade, found: &HandedIn, sources: Option<&Sources>) -> Result<Chosen, CliError> {
    if let Some(word) = &grade.assignment {
        return choose(sources, word);
    }
    let named = found.named_assignments();
    match named.iter().find(|(_, count)| **count * 2 > named.values().sum()) {
        // Students write that file, so it must not choose a folder with tests.
        Some((name, _)) if name.starts_with(OWN_PREFIX) => Err(CliError::usage(format!(
            "the submissions are for your own assignment {}; name its folder with --assignment DIR",
            &name[OWN_PREFIX.len()..]
        ))),
        Some((name, _)) => by_name(sources, name),
        None => {
            let names: Vec<&str> = named.keys().copied().collect();
            let why = if names.is_empty() {
                String::new()
            } else {
                format!("the submissions name {}; ", names.join(" and "))
            };
            Err(CliError::usage(format!(
                "{why}choose an assignment with --assignment NAME\n{}",
                accepted(sources, None)
            )))
        }
    }
}

fn read_roster(files: &InputFiles, path: &Path) -> Result<Roster, CliError> {
    let bytes = files.read(path, "a roster", LARGEST_LIST)?;
    Roster::read(&bytes).map_err(|why| CliError::wrong(format!("{}, {why}", source::called(path))))
}

pub(super) fn read_memos(files: &InputFiles, path: &Path) -> Result<BTreeMap<String, u32>, CliError> {
    let text = files.read_text(path, "a list of points", LARGEST_LIST)?;
    memo::read_points(&text).map_err(|why| CliError::wrong(format!("{}, {why}", source::called(path))))
}
