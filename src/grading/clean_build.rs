//! Builds a submission from a clean skeleton, into which only its sources are copied. `cargo.rs` compiles it.

use super::confinement::{Access, Stage};
use super::grader::{Examinee, Grader, MainFile, RUST, name_of};
use super::sandbox::{Ended, run};
use pessimist_course::SourceText;
use pessimist_course::assignment_folder::solution::ANSWER;
use pessimist_course::exam::Task;
use pessimist_course::handing_in::data::{Data, files_in_copy};
use pessimist_course::handing_in::inspection::{inspect, statements};
use pessimist_course::lab::proofs::{CONDITIONS, first_conditions};
use pessimist_course::skeletons::solution;
use pessimist_course::starter_crate::{Source, exam_files};
use pessimist_node::SharedSort;
use pessimist_trace::files::{PrivateFolder, write_with_folders};
use std::fs;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

pub(crate) struct Built<'a> {
    pub(crate) grader: &'a Grader<'a>,
    pub(crate) crate_name: String,
    pub(crate) folder: PathBuf,
    pub(crate) program: PathBuf,
}

impl Examinee for Built<'_> {
    fn patience(&self) -> u64 {
        self.grader.patience
    }

    fn run(&self, task: &Task, patience: u64) -> Result<Ended, String> {
        let temporary = PrivateFolder::with_files(&[])?;
        let access = Access::new(RUST, Stage::Crate, temporary.path()).reading(&[&self.folder]);
        run(self.grader.confinement.command(access, &self.program).current_dir(&self.folder), &task.line(), patience)
    }

    fn code(&self) -> Vec<SourceText> {
        let read = |path: PathBuf| {
            let within = path.strip_prefix(&self.folder).ok()?.to_str()?.replace('\\', "/");
            Some((within, fs::read_to_string(&path).ok()?))
        };

        let mut paths = rust_files(&self.folder.join("src")).unwrap_or_default();
        paths.retain(|path| *path != self.folder.join("src/main.rs"));
        paths.push(self.folder.join(CONDITIONS));
        paths.into_iter().filter_map(read).collect()
    }

    fn data(&self) -> Data {
        data_of_crate(&self.folder).unwrap_or_default()
    }

    fn main_file(&self) -> Option<MainFile> {
        let path = "src/lib.rs";
        let text = fs::read_to_string(self.folder.join(path)).ok()?;
        Some(MainFile { path, statements: statements(&text), text })
    }

    fn without(&self, main: &MainFile, lines: &RangeInclusive<usize>) -> Option<Box<dyn Examinee + '_>> {
        write_with_folders(&self.folder.join(main.path), main.replacing(lines, "")).ok()?;
        let program = self.grader.compile(&self.folder, &self.crate_name).ok()?;
        Some(Box::new(Built { crate_name: self.crate_name.clone(), folder: self.folder.clone(), program, ..*self }))
    }
}

impl Grader<'_> {
    /// Copies the sources into a clean crate and builds it; returns `None` if the sources are rejected.
    pub(crate) fn build(&self, submission: &Path, notes: &mut Vec<String>) -> Result<Option<Built<'_>>, String> {
        let name = name_of(submission);
        let folder = self.crate_folder(&name);
        let is_refused =
            self.lay_out(submission, &folder, notes).map_err(|error| format!("it cannot be copied: {error}"))?;
        if is_refused {
            return Ok(None);
        }
        (self.say)(format!("building {name}"));
        let crate_name = self.crate_name(&name);
        let program = self.compile(&folder, &crate_name)?;
        Ok(Some(Built { grader: self, crate_name, folder, program }))
    }

    /// Builds our solution like a submission with this name. The program of a student's crate has no solutions, so it builds the skeleton.
    pub(crate) fn build_solution(&self, name: &str) -> Result<Built<'_>, String> {
        let assignment = self.assignment.name;
        let crate_name = self.crate_name(name);
        let mut files =
            exam_files(self.assignment, &crate_name, &Source::Folder(self.checkout.display().to_string()));
        files.extend(solution(&self.checkout, assignment).map(|text| ("src/lib.rs".to_owned(), text)));
        let conditions = fs::read_to_string(self.checkout.join("assignments").join(assignment).join(ANSWER));
        files.extend(conditions.map(|text| (CONDITIONS.to_owned(), text)));

        let folder = self.crate_folder(name);
        for (path, text) in files {
            write_with_folders(&folder.join(path), &text)
                .map_err(|error| format!("it cannot be written: {error}"))?;
        }
        let program = self.compile(&folder, &crate_name)?;
        Ok(Built { grader: self, crate_name, folder, program })
    }

    /// Copies the sources and returns whether they are rejected.
    fn lay_out(&self, submission: &Path, folder: &Path, notes: &mut Vec<String>) -> std::io::Result<bool> {
        let _ = fs::remove_dir_all(folder);
        let source = Source::Folder(self.checkout.display().to_string());
        for (path, text) in exam_files(self.assignment, &self.crate_name(&name_of(submission)), &source) {
            write_with_folders(&folder.join(path), &text)?;
        }
        if first_conditions(self.assignment).is_some() {
            // A proof must be about our protocol, so none of the student's code is used.
            match fs::read(submission.join(CONDITIONS)) {
                Ok(conditions) => fs::write(folder.join(CONDITIONS), conditions)?,
                Err(_) => notes.push(format!("expected the conditions in {CONDITIONS}, found no such file")),
            }
            return Ok(false);
        }
        let mut is_refused = false;
        for path in rust_files(&submission.join("src"))? {
            let within = path.strip_prefix(submission).unwrap_or(&path);
            if within == Path::new("src/main.rs") {
                continue;
            }
            let text = fs::read_to_string(&path)?;
            let found = inspect(&within.display().to_string(), &text);
            is_refused |= found.is_refused;
            notes.extend(found.notes);
            write_with_folders(&folder.join(within), &text)?;
        }
        for (path, content) in data_of_crate(submission).map_err(std::io::Error::other)? {
            write_with_folders(&folder.join(path), content)?;
        }
        for (path, text) in self.assignment.tests_of_students() {
            if fs::read_to_string(submission.join(path)).is_ok_and(|found| found != text) {
                notes.push(format!("{path} was changed; grading does not use it"));
            }
        }
        if submission.join("build.rs").exists() {
            notes.push("grading does not use build.rs".to_owned());
        }
        Ok(is_refused)
    }

    pub(crate) fn crate_name(&self, submission: &str) -> String {
        format!("{}-{}", self.assignment.name, &blake3::hash(submission.as_bytes()).to_hex()[..12])
    }

    /// Returns the folder in which a submission is built.
    pub(crate) fn crate_folder(&self, submission: &str) -> PathBuf {
        self.crates_folder().join(submission)
    }

    /// Returns the folder with the crates of all submissions, which only its owner may read.
    pub(crate) fn crates_folder(&self) -> PathBuf {
        self.work.join(self.assignment.name)
    }
}

/// Returns the files in a crate's `src` that are no Rust. `include!` can make code of any file, so those with refused code are left out.
pub(crate) fn data_of_crate(folder: &Path) -> Result<Data, String> {
    let mut files = files_in_copy(&folder.join("src"))?;
    files.retain(|path, content| {
        !path.ends_with(".rs") && !inspect(path, &String::from_utf8_lossy(content)).is_refused
    });
    Ok(files.into_iter().map(|(path, content)| (format!("src/{path}"), content)).collect())
}

/// Returns the Rust sources in a folder and its subfolders, in order.
pub fn rust_files(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            found.extend(rust_files(&path)?);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            found.push(path);
        }
    }
    found.shared_sort();
    Ok(found)
}
