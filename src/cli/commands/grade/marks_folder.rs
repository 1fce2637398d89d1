//! Reads and replaces the files in a folder of marks, without losing anything that a teacher has typed.

use crate::error::CliError;
use crate::files::locked_folder::{Changes, LockedFolder};
use crate::files::sink::try_writing;
use crate::files::source::InputFiles;
use crate::output::message;
use pessimist_course::assignments::Assignment;
use pessimist_grading::{ADJUSTMENTS, Adjustments, RECORD, Record, keep_private};
use pessimist_trace::shown;
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

pub(super) const SIMILAR: &str = "similar.txt";
pub(super) const CANVAS: &str = "canvas.csv";
pub(super) const MOODLE: &str = "moodle.csv";

/// The subfolder for the edited files that gradings have replaced.
const KEPT: &str = "kept";

/// A folder of marks that no other process can change.
pub(super) struct MarksFolder<'a> {
    path: &'a Path,
    locked: LockedFolder,
    pub earlier: Record,
    pub adjustments: Adjustments,
}

impl<'a> MarksFolder<'a> {
    /// Fails if the folder has the marks of another assignment, or if its record or its adjustments cannot be read.
    pub fn open(path: &'a Path, assignment: &Assignment) -> Result<Self, CliError> {
        let locked = LockedFolder::open(path).map_err(|error| CliError::unwritable(path, error))?;
        let earlier = read_record(path)?;
        if let Some(other) = earlier.other_assignment(assignment) {
            return Err(CliError::wrong(format!(
                "{} has the marks for {other}\nNothing was written. Name another folder with --reports.",
                path.display()
            )));
        }

        let table = read(path, ADJUSTMENTS)?.unwrap_or_default();
        let adjustments = Adjustments::parse(&table).map_err(|why| wrong_adjustment(path, &why))?;
        Ok(MarksFolder { path, locked, earlier, adjustments })
    }

    /// Replaces the files of the earlier grading by these, all at once. `record` has no files yet.
    pub fn replace(
        &self,
        inputs: &InputFiles,
        files: BTreeMap<String, Vec<u8>>,
        mut record: Record,
        separator: char,
    ) -> Result<(), CliError> {
        // A file that this grading does not write would keep old points. Only the list of similar submissions has none.
        let earlier_paths = self.earlier.files.keys().map(String::as_str).chain([CANVAS]);
        let outdated = earlier_paths.filter(|path| *path != SIMILAR && is_within(path));
        let mut wanted: BTreeMap<String, Option<Vec<u8>>> = outdated.map(|path| (path.to_owned(), None)).collect();
        record.files.extend(self.earlier.files.get(SIMILAR).map(|hash| (SIMILAR.to_owned(), hash.clone())));
        for (path, content) in files {
            record.add_file(&path, &content);
            wanted.insert(path, Some(content));
        }

        // An old file passes its permissions on to the new one. Some file systems have none.
        let all_paths = wanted.keys().map(String::as_str).chain([RECORD, ADJUSTMENTS, SIMILAR]);
        all_paths.for_each(|path| _ = keep_private(&self.path.join(path)));

        let mut copies = Changes::new();
        let mut changes = vec![(RECORD.to_owned(), Some(record.text().into_bytes()))];
        let kept = (1..).map(|number| format!("{KEPT}/{number}")).find(|name| !self.path.join(name).exists());
        let kept = kept.expect("some number is free");
        for (path, new) in wanted {
            let old = read(self.path, &path)?;
            if old == new {
                continue;
            }
            if let Some(old) = old {
                try_writing(inputs, Some(&self.path.join(&path)))?;
                if !self.earlier.has_written(&path, &old) {
                    copies.push((format!("{kept}/{path}"), Some(old)));
                }
            }
            changes.push((path, new));
        }
        if !self.path.join(ADJUSTMENTS).exists() {
            changes.push((ADJUSTMENTS.to_owned(), Some(Adjustments::empty_table(separator).into_bytes())));
        }

        // If the files have to change one by one, the copies come first.
        self.locked
            .change(&[&copies[..], &changes].concat())
            .map_err(|error| CliError::unwritable(self.path, error))?;
        self.describe(&copies, &changes);
        Ok(())
    }

    fn describe(&self, copies: &Changes, changes: &Changes) {
        if changes.contains(&(CANVAS.to_owned(), None)) {
            message!("note: {CANVAS} is removed, because this grading has no roster from Canvas");
        }
        if changes.contains(&(MOODLE.to_owned(), None)) {
            message!("note: {MOODLE} is removed, because it has the points of an earlier grading");
        }
        if copies.is_empty() {
            return;
        }

        // Without hashes, an edited file looks like any other.
        let which = if self.earlier.files.is_empty() { "may have been edited" } else { "were edited" };
        message!("note: this grading replaces files that {which}. They are kept as:");
        for (path, _) in copies {
            message!("  {}", shown(&self.path.join(path).to_string_lossy()));
        }
        message!("To change points for good, add a row to {}", self.path.join(ADJUSTMENTS).display());
    }
}

/// Returns whether a path of a record stays in its folder.
fn is_within(path: &str) -> bool {
    Path::new(path).components().all(|part| matches!(part, std::path::Component::Normal(_)))
}

pub(super) fn wrong_adjustment(folder: &Path, why: &str) -> CliError {
    let path = folder.join(ADJUSTMENTS);
    CliError::wrong(format!(
        "{}: {}\nNothing was written. Correct the table, and repeat the command.",
        path.display(),
        shown(why)
    ))
}

/// Reads the record of a folder. It is empty if the folder has no marks.
pub(super) fn read_record(folder: &Path) -> Result<Record, CliError> {
    let (name, record) = if let Some(bytes) = read(folder, RECORD)? {
        (RECORD, Record::parse(&bytes))
    } else if let Some(bytes) = read(folder, "marks.json")? {
        ("marks.json", Record::from_marks(&bytes))
    } else {
        return Ok(Record::default());
    };
    record.map_err(|why| {
        let help = "Nothing was written. Restore this file, or grade the whole class into another folder.";
        CliError::wrong(format!("{} cannot be read: {why}\n{help}", folder.join(name).display()))
    })
}

/// Reads a file, if the folder has it.
pub(super) fn read(folder: &Path, name: &str) -> Result<Option<Vec<u8>>, CliError> {
    let path = folder.join(name);
    path.is_file().then(|| fs::read(&path)).transpose().map_err(|error| CliError::unreadable(path.display(), error))
}
