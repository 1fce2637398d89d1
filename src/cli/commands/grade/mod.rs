//! `grade`: grades submissions. Each is built from a clean skeleton and tested in a separate process.

mod class;
mod reports;

use crate::arguments::{Grade, GradeFormat};
use crate::error::{CliError, Exit};
use crate::files::source_folder::source_folder;
use crate::output::{counted, print};
use crate::progress::Progress;
use pessimist_course::Sources;
use pessimist_course::assignments::Assignment;
use pessimist_course::grading::{CASE, Gradebook, Grader, Marked, name_of, write};
use pessimist_course::{assignments, memo};
use rayon::prelude::*;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock};

pub fn grade(grade: &Grade, sources: Option<&Sources>) -> Result<Exit, CliError> {
    let submissions = submissions(&grade.folder)?;
    let assignment = assignment(grade, &submissions)?;
    if grade.format == GradeFormat::Gradescope && submissions.len() > 1 {
        let help = "grade one submission, or use --reports DIR";
        return Err(CliError::usage(format!("Gradescope's results.json is for one submission: {help}")));
    }
    let names: Vec<String> = submissions.iter().map(|submission| name_of(submission)).collect();
    let class = class::class(grade, &names)?;
    grade.reports.as_deref().map_or(Ok(()), reports::create)?;
    let secret = grade.secret.clone().or_else(|| std::env::var("PESSIMIST_SECRET").ok()).unwrap_or_default();
    if secret.is_empty() {
        eprintln!("note: without --secret, students can find out the hidden seeds");
    }
    if cfg!(not(unix)) {
        eprintln!("note: this system cannot limit the memory of a test, and a busy machine can influence grades");
    }
    let work = grade.work.clone().unwrap_or_else(|| std::env::temp_dir().join("pessimist-grade"));
    let work = std::path::absolute(work)?;
    let checkout = source_folder(sources, |carried| carried.unpack_with_solutions(&work.join("sources")))?;
    let bar = Progress::counting(submissions.len() as u64, "submissions");
    let grader = Grader {
        assignment,
        secret,
        checkout,
        work,
        patience: grade.patience,
        memos: grade.memos.as_deref().map(memos).transpose()?,
        has_cases: submissions.iter().any(|submission| submission.join(CASE).is_file()),
        is_viva: grade.viva,
        say: &|what| bar.set_message(what),
        examiner: OnceLock::new(),
        building: Mutex::new(()),
    };
    let pool = rayon::ThreadPoolBuilder::new().num_threads(grade.jobs.unwrap_or(0)).build();
    let pool = pool.map_err(|error| CliError::wrong(error.to_string()))?;
    let prepared = pool.install(|| grader.prepare(&submissions));
    prepared.inspect_err(|_| bar.clear()).map_err(CliError::wrong)?;
    if grade.cases {
        let written = pool.install(|| submissions.par_iter().map(|one| hand_out(&grader, one)).collect());
        bar.clear();
        return told_cases(written);
    }
    let mark = |submission: &PathBuf| {
        let marked = grader.mark(submission);
        bar.advance(1);
        marked
    };
    let marked: Vec<Marked> = pool.install(|| submissions.par_iter().map(mark).collect());
    bar.clear();
    let book = match &class {
        Some(class) => Gradebook::of_class(assignment, marked, class),
        None => Gradebook::new(assignment, marked),
    };
    let separator = if class.is_some_and(|class| class.roster.has_semicolons) { ';' } else { ',' };
    if let Some(folder) = &grade.reports {
        reports::write_all(folder, &book, separator, &submissions)?;
        return Ok(Exit::Met);
    }
    let text = match grade.format {
        GradeFormat::Text => book.as_text(),
        GradeFormat::Json => format!("{}\n", book.as_json()),
        GradeFormat::Junit => book.as_junit(),
        GradeFormat::Markdown => book.as_markdown(),
        GradeFormat::Csv => book.as_csv(separator),
        GradeFormat::Gradescope => {
            let submitted = book.entries.iter().filter(|entry| entry.is_submitted);
            submitted.map(|entry| format!("{}\n", book.as_gradescope(entry))).take(1).collect()
        }
    };
    match &grade.out {
        Some(path) => fs::write(path, text)
            .map_err(|error| CliError::wrong(format!("{} cannot be written: {error}", path.display())))?,
        None => print(text.trim_end())?,
    }
    Ok(Exit::Met)
}

/// Writes a case into a submission's folder; returns whether there was none before.
fn hand_out(grader: &Grader<'_>, submission: &Path) -> Result<bool, String> {
    let (path, name) = (submission.join(CASE), name_of(submission));
    if path.exists() {
        return Ok(false);
    }
    let page = grader.case(&name)?.page();
    write(&path, &page).map_err(|error| format!("{} cannot be written: {error}", path.display()))?;
    Ok(true)
}

fn told_cases(written: Vec<Result<bool, String>>) -> Result<Exit, CliError> {
    let written = written.into_iter().collect::<Result<Vec<bool>, String>>().map_err(CliError::wrong)?;
    let new = written.iter().filter(|is_new| **is_new).count();
    let others = match written.len() - new {
        0 => String::new(),
        others => format!("; {} already had one, which is unchanged", counted(others as u64, "submission")),
    };
    print(&format!(
        "{} written: {CASE} in the submission's folder{others}\n\
         Give them to your students. The next  pessimist grade  with the same secret grades the answers.",
        counted(new as u64, "case")
    ))?;
    Ok(Exit::Met)
}

fn memos(path: &Path) -> Result<BTreeMap<String, u32>, CliError> {
    let text = fs::read_to_string(path);
    let text = text.map_err(|error| CliError::wrong(format!("{} cannot be read: {error}", path.display())))?;
    memo::read_points(&text).map_err(|why| CliError::wrong(format!("{}, {why}", path.display())))
}

/// Returns the submissions' folders: this folder, or its subfolders.
fn submissions(folder: &Path) -> Result<Vec<PathBuf>, CliError> {
    let wrong = |error: std::io::Error| CliError::wrong(format!("{} cannot be read: {error}", folder.display()));
    let folder = &folder.canonicalize().map_err(wrong)?;
    let is_one = |path: &Path| path.join("src/lib.rs").is_file();
    if is_one(folder) {
        return Ok(vec![folder.to_owned()]);
    }
    let entries: Result<Vec<PathBuf>, std::io::Error> =
        fs::read_dir(folder).map_err(wrong)?.map(|entry| entry.map(|entry| entry.path())).collect();
    let mut found: Vec<PathBuf> = entries.map_err(wrong)?.into_iter().filter(|path| is_one(path)).collect();
    found.sort();
    if found.is_empty() {
        let help = "expected a crate made by pessimist new, or a folder of such crates";
        return Err(CliError::wrong(format!("{} contains no submission (no src/lib.rs)\n{help}", folder.display())));
    }
    Ok(found)
}

/// Returns the assignment: from the option, or from the submissions' Cargo.toml.
fn assignment(grade: &Grade, submissions: &[PathBuf]) -> Result<&'static Assignment, CliError> {
    let named = |path: &PathBuf| {
        let manifest = fs::read_to_string(path.join("Cargo.toml")).ok()?;
        let line = manifest.lines().find_map(|line| line.strip_prefix("assignment = "))?;
        Some(line.trim_matches('"').to_owned())
    };
    let name = grade.assignment.clone().or_else(|| submissions.iter().find_map(named));
    let known = || assignments::ALL.iter().map(|assignment| assignment.name).collect::<Vec<_>>().join(" ");
    let name = name.ok_or_else(|| {
        CliError::usage(format!("choose an assignment with --assignment NAME\naccepted: {}", known()))
    })?;
    assignments::find(&name)
        .ok_or_else(|| CliError::usage(format!("there is no assignment {name:?}\naccepted: {}", known())))
}
