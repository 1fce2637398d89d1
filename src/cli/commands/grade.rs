//! `grade`: grades submissions. Each is built from a clean skeleton and tested in a separate process.

use super::test::FOR_GRADE;
use crate::error::{CliError, Exit};
use crate::files::folders::source_folder;
use crate::output::{counted, message, print};
use crate::progress::Progress;
use clap::{Args, ValueEnum};
use pessimist_course::assignments::Assignment;
use pessimist_course::grading::{
    CASE, Class, Gradebook, Grader, LateRule, Moment, Roster, deadline, name_of, rust_files, write,
};
use pessimist_course::internal::{ClassGrader, SETTINGS, Settings, Starters, is_program, program_sources};
use pessimist_course::similarity::{SourceText, compare};
use pessimist_course::starter_crate::{self, Source};
use pessimist_course::{Sources, assignments, memo};
use pessimist_explore::internal::in_parallel;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock};

#[derive(Args, Debug)]
pub struct Grade {
    /// A submission, or a folder with one submission in each subfolder
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// The assignment, if no Cargo.toml or pessimist.toml names it
    #[arg(long, value_name = "NAME")]
    pub assignment: Option<String>,
    /// The secret from which hidden seeds are derived [default: PESSIMIST_SECRET]
    #[arg(long, value_name = "TEXT")]
    pub secret: Option<String>,
    /// Output format of the grades
    #[arg(long, default_value = "text")]
    pub format: GradeFormat,
    /// Write the grades to this file
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Write the grades in all formats into this folder, with feedback for each student and a list of similar submissions
    #[arg(long, value_name = "DIR", conflicts_with_all = ["format", "out", "cases"])]
    pub reports: Option<PathBuf>,
    /// The course's students, as a table (CSV): name, number, login or folder. Students who handed in nothing get 0 points
    #[arg(long, value_name = "FILE")]
    pub roster: Option<PathBuf>,
    /// The deadline, such as '2026-11-02 23:59'. The roster has the time of each submission, in a column "submitted"
    #[arg(long, value_name = "TIME", requires = "roster", value_parser = deadline)]
    pub deadline: Option<Moment>,
    /// Points that a late submission loses for each day
    #[arg(long, value_name = "POINTS", requires = "deadline", default_value_t = 0)]
    pub late_points: u32,
    /// Number of late days that cost nothing
    #[arg(long, value_name = "DAYS", requires = "deadline", default_value_t = 0)]
    pub free_days: u32,
    /// The last day on which a late submission gets points, counted from the deadline
    #[arg(long, value_name = "DAYS", requires = "deadline")]
    pub last_day: Option<u32>,
    /// Number of submissions to grade in parallel; grades do not depend on it
    #[arg(long, value_name = "N")]
    pub jobs: Option<usize>,
    /// Maximum CPU seconds for one test in Rust; other languages get four times as many
    #[arg(long, value_name = "SECONDS", default_value_t = 60)]
    pub patience: u64,
    /// Add three oral exam questions for each student, about their own run and code, with the answers
    #[arg(long)]
    pub viva: bool,
    /// Instead of grading, write a debugging case into each submission: a run with somebody else's bug to find
    #[arg(long)]
    pub cases: bool,
    /// Your points for the memos: one line per submission, with its name and 0 to 10
    #[arg(long, value_name = "FILE")]
    pub memos: Option<PathBuf>,
    /// Keep build files in this folder, to make the next grading faster [default: a temporary folder]
    #[arg(long, value_name = "DIR")]
    pub work: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum GradeFormat {
    /// For people
    Text,
    /// For programs
    Json,
    /// For build servers (JUnit)
    Junit,
    /// For code hosting sites, such as GitHub
    Markdown,
    /// For spreadsheets
    Csv,
    /// For Gradescope: the file results.json of one submission
    Gradescope,
}

pub fn grade(grade: &Grade, sources: Option<&Sources>) -> Result<Exit, CliError> {
    let submissions = submissions(&grade.folder)?;
    let assignment = assignment(grade, &submissions)?;
    if grade.format == GradeFormat::Gradescope && submissions.len() > 1 {
        let help = "grade one submission, or use --reports DIR";
        return Err(CliError::usage(format!("Gradescope's results.json is for one submission: {help}")));
    }
    let names: Vec<String> = submissions.iter().map(|submission| name_of(submission)).collect();
    let class = read_class(grade, &names)?;
    grade.reports.as_deref().map_or(Ok(()), create_folder)?;
    let secret = grade.secret.clone().or_else(|| std::env::var("PESSIMIST_SECRET").ok()).unwrap_or_default();
    if secret.is_empty() {
        message!("note: without --secret, students can find out the hidden seeds");
    }
    if cfg!(not(unix)) {
        message!("note: this system cannot limit the memory of a test, and a busy machine can influence grades");
    }
    let work = grade.work.clone().unwrap_or_else(|| std::env::temp_dir().join("pessimist-grade"));
    let work = std::path::absolute(work)?;
    let bar = Progress::counting(submissions.len() as u64, "submissions");
    let mut grader = Grader {
        assignment,
        secret,
        checkout: PathBuf::new(),
        work,
        patience: grade.patience,
        memos: grade.memos.as_deref().map(memos).transpose()?,
        has_cases: grade.cases || submissions.iter().any(|submission| submission.join(CASE).is_file()),
        is_viva: grade.viva,
        say: &|what| bar.set_message(what),
        examiner: OnceLock::new(),
        building: Mutex::new(()),
    };
    if submissions.iter().any(|submission| ClassGrader::needs_cargo(&grader, sources, submission)) {
        grader.checkout =
            source_folder(sources, |carried| carried.unpack_with_solutions(&grader.work.join("sources")))?;
    }
    let pool = rayon::ThreadPoolBuilder::new().num_threads(grade.jobs.unwrap_or(0)).build();
    let pool = pool.map_err(|error| CliError::wrong(error.to_string()))?;
    let prepared = pool.install(|| ClassGrader::prepare(&grader, sources, server(), &submissions));
    let grader = prepared.inspect_err(|_| bar.clear()).map_err(CliError::wrong)?;
    if grade.cases {
        let written = in_parallel(Some(&pool), submissions.len(), &|index| hand_out(&grader, &submissions[index]));
        bar.clear();
        return report_cases(written);
    }
    let marked = in_parallel(Some(&pool), submissions.len(), &|index| {
        let marked = grader.mark(&submissions[index]);
        bar.advance(1);
        marked
    });
    bar.clear();
    let book = match &class {
        Some(class) => Gradebook::of_class(assignment, marked, class),
        None => Gradebook::new(assignment, marked),
    };
    let separator = if class.is_some_and(|class| class.roster.has_semicolons) { ';' } else { ',' };
    if let Some(folder) = &grade.reports {
        write_reports(folder, &book, separator, &submissions, sources)?;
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
        Some(path) => fs::write(path, text).map_err(|error| CliError::unwritable(path, error))?,
        None => print(text.trim_end())?,
    }
    Ok(Exit::Met)
}

/// Returns the command that starts this program for one job with a submission that is not in Rust.
fn server() -> Vec<String> {
    let program = std::env::current_exe().map_or_else(|_| "pessimist".to_owned(), |path| path.display().to_string());
    [program].into_iter().chain(FOR_GRADE.map(str::to_owned)).collect()
}

/// Writes a case into a submission's folder; returns whether there was none before.
fn hand_out(grader: &ClassGrader<'_>, submission: &Path) -> Result<bool, String> {
    let path = submission.join(CASE);
    if path.exists() {
        return Ok(false);
    }
    let page = grader.case(submission)?.page();
    write(&path, &page).map_err(|error| format!("{} cannot be written: {error}", path.display()))?;
    Ok(true)
}

fn report_cases(written: Vec<Result<bool, String>>) -> Result<Exit, CliError> {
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
    let text = fs::read_to_string(path).map_err(|error| CliError::unreadable(path.display(), error))?;
    memo::read_points(&text).map_err(|why| CliError::wrong(format!("{}, {why}", path.display())))
}

/// Returns the submissions' folders: this folder, or its subfolders.
fn submissions(folder: &Path) -> Result<Vec<PathBuf>, CliError> {
    let wrong = |error| CliError::unreadable(folder.display(), error);
    let folder = &folder.canonicalize().map_err(wrong)?;
    let is_crate = |path: &Path| path.join("src/lib.rs").is_file();
    let is_one = |path: &Path| is_crate(path) || is_program(path);
    if is_crate(folder) || folder.join(SETTINGS).is_file() {
        return Ok(vec![folder.to_owned()]);
    }
    let entries: Result<Vec<PathBuf>, std::io::Error> =
        fs::read_dir(folder).map_err(wrong)?.map(|entry| entry.map(|entry| entry.path())).collect();
    let mut found: Vec<PathBuf> = entries.map_err(wrong)?.into_iter().filter(|path| is_one(path)).collect();
    found.sort();
    // A main file next to submissions is a script of the teacher.
    found.extend((found.is_empty() && is_program(folder)).then(|| folder.to_owned()));
    if found.is_empty() {
        let help = "expected a folder made by pessimist new, or a folder of such folders";
        let files = "src/lib.rs, main.py, main.mjs, main.go or Main.java";
        return Err(CliError::wrong(format!("{} contains no submission (no {files})\n{help}", folder.display())));
    }
    Ok(found)
}

/// Returns the assignment: from the option, or from the submissions' Cargo.toml or pessimist.toml.
fn assignment(grade: &Grade, submissions: &[PathBuf]) -> Result<&'static Assignment, CliError> {
    let named = |path: &PathBuf| {
        if is_program(path) {
            return Settings::read(path).ok()?.assignment;
        }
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

/// Returns the class that the options describe; `None` without a roster. `folders` are the submissions.
fn read_class(grade: &Grade, folders: &[String]) -> Result<Option<Class>, CliError> {
    let Some(path) = &grade.roster else { return Ok(None) };
    let name = path.display();
    let wrong = |why: String| CliError::wrong(format!("{name}, {why}"));
    let bytes = fs::read(path).map_err(|error| CliError::unreadable(&name, error))?;
    let rule = grade.deadline.map(|deadline| LateRule {
        deadline,
        points_a_day: grade.late_points,
        free_days: grade.free_days,
        last_day: grade.last_day,
    });
    let class = Class::new(Roster::read(&bytes).map_err(wrong)?, folders, rule).map_err(wrong)?;
    for note in &class.roster.notes {
        message!("note: {name}, {note}");
    }
    let unlisted: Vec<&str> =
        class.unlisted(folders.len()).into_iter().map(|index| folders[index].as_str()).collect();
    if !unlisted.is_empty() {
        message!("note: {name} has no row for these folders: {}", unlisted.join(", "));
    }
    Ok(Some(class))
}

/// Creates the folder for reports before grading, so that a mistake in its path does not cost the time of a grading.
fn create_folder(folder: &Path) -> Result<(), CliError> {
    fs::create_dir_all(folder)
        .map_err(|error| CliError::wrong(format!("{} cannot be created: {error}", folder.display())))
}

/// Writes the grades in all formats and the list of similar submissions, and lists the files.
fn write_reports(
    folder: &Path,
    book: &Gradebook<'_>,
    separator: char,
    submissions: &[PathBuf],
    carried: Option<&Sources>,
) -> Result<(), CliError> {
    let write = |path: &str, text: &str| {
        let path = folder.join(path);
        write(&path, text).map_err(|error| CliError::unwritable(&path, error))
    };
    for report in book.reports(separator) {
        write(&report.path, &report.text)?;
    }
    let starter = starter_crate::files(book.assignment, &Source::Version(String::new()));
    let mut starter: Vec<SourceText> = starter.into_iter().filter(|(path, _)| path.ends_with(".rs")).collect();
    starter.extend(carried.map_or(Vec::new(), |carried| Starters(carried).given_code(book.assignment)));
    let sources: Vec<Vec<SourceText>> = submissions.iter().map(|submission| sources(submission)).collect();
    let names: Vec<String> = submissions.iter().map(|submission| name_of(submission)).collect();
    let similarity = compare(&starter, &sources);
    write("similar.txt", &similarity.as_text(&names, &sources))?;
    let similar = counted((similarity.pairs.len() + similarity.others) as u64, "pair");
    print(&format!(
        "{} graded; in {}:\n\n\
         marks.txt, .md     for people\n\
         marks.csv          for spreadsheets\n\
         marks.json, .xml   for programs and build servers\n\
         feedback/          a page for each student, without anything about others\n\
         gradescope/        results.json for each submission\n\
         github-classroom.csv\n\
         similar.txt        {similar} of similar submissions, for you to judge",
        counted(submissions.len() as u64, "submission"),
        folder.display()
    ))
}

/// Returns the sources of a submission. Files that cannot be read do not count; grading reports them.
fn sources(submission: &Path) -> Vec<SourceText> {
    if is_program(submission) {
        return program_sources(submission).map_or(Vec::new(), |(_, sources)| sources);
    }
    let read = |path: PathBuf| {
        let within = path.strip_prefix(submission).unwrap_or(&path).display().to_string();
        Some((within, String::from_utf8_lossy(&fs::read(&path).ok()?).into_owned()))
    };
    rust_files(&submission.join("src")).unwrap_or_default().into_iter().filter_map(read).collect()
}
