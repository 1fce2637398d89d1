//! `grade`: grades submissions. Each is built from a clean skeleton and tested in a separate process.

mod confinement;
mod destination;
mod inputs;
mod marking;
mod marks_folder;
mod reports;
mod secret;

pub use destination::Destination;

use super::sweep::part;
use super::test::FOR_GRADE;
use crate::assignment_choice::template;
use crate::error::{CliError, Exit};
use crate::files::folders::source_folder;
use crate::files::sink::{try_writing, write_file};
use crate::invocation::Invocation;
use crate::output::{message, print};
use crate::progress::{Progress, pool};
use clap::{Args, ValueEnum};
use confinement::{check_languages, confinement};
use inputs::{Inputs, read_memos};
use marking::{Marking, cleaning_up};
use pessimist_course::handing_in::CASE;
use pessimist_explore::in_parallel;
use pessimist_explore::sweep::Part;
use pessimist_grading::{
    Bases, BuiltOnce, Cases, ClassEvidence, ClassGrader, Copies, Evidence, Graded, Grader, Marked, Moment,
    Submission, Unmarked, WholeGrading, create_private_files, deadline, default_work_folder, is_in_part,
    keep_private, own_program,
};
use pessimist_trace::files::add_file;
use pessimist_trace::{count_of, shown};
use reports::{code_of, given_code, references, try_reports};
use secret::choose_secret;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

#[derive(Args, Debug)]
pub struct Grade {
    /// A submission, a folder with a subfolder or a zip for each student, or the unpacked download of a learning platform
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// The folder of your own assignment; or one of ours, if no Cargo.toml or pessimist.toml names it
    #[arg(long, value_name = "NAME")]
    pub assignment: Option<String>,
    /// The secret from which hidden seeds are derived [default: PESSIMIST_SECRET, or else a random one, which is kept]
    #[arg(long, value_name = "TEXT")]
    pub secret: Option<String>,
    /// Output format of the grades
    #[arg(long, default_value = "text")]
    pub format: GradeFormat,
    /// Write the grades to this file
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Write the grades in all formats into this folder, with feedback for each student, commands that replay the failed tests, and a list of submissions that resemble each other or the solution
    #[arg(long, value_name = "DIR", conflicts_with_all = ["format", "out", "cases"])]
    pub reports: Option<PathBuf>,
    /// The course's students, as a table (CSV): name, number, login or folder. Students who handed in nothing get 0 points
    #[arg(long, value_name = "FILE")]
    pub roster: Option<PathBuf>,
    /// The deadline, such as 2026-11-02 or '2026-11-02 12:00 Europe/Berlin'. A date or a minute means its end. The roster has the time of each submission, in a column "submitted"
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
    /// Go on if the system cannot confine the submissions, with as much confinement as works. They may then read and change all that you can, so use it only in a container
    #[arg(long)]
    pub allow_unconfined: bool,
    /// Grade only part i of n into the file of --out, to share a class among n machines; see merge
    #[arg(long, value_name = "i/n", value_parser = part, requires = "out", conflicts_with_all = ["format", "reports", "cases"])]
    pub partition: Option<Part>,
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

impl Grade {
    fn destination(&self) -> Destination<'_> {
        Destination { format: self.format, out: self.out.as_deref(), reports: self.reports.as_deref() }
    }
}

pub fn grade(invocation: &Invocation, grade: &Grade) -> Result<Exit, CliError> {
    // An error can come before these are read, and its results must not replace them.
    grade.roster.iter().chain(&grade.memos).for_each(|path| invocation.inputs.protect(path));
    // Cases are for the students.
    if !grade.cases {
        create_private_files();
    }
    grade_class(invocation, grade).inspect_err(|error| {
        if grade.format == GradeFormat::Gradescope {
            grade.destination().write_refusal(&invocation.inputs, error);
        }
    })
}

fn grade_class(invocation: &Invocation, grade: &Grade) -> Result<Exit, CliError> {
    let inputs = Inputs::read(invocation, grade)?;
    if let (GradeFormat::Gradescope, [one, other, ..]) = (grade.format, &inputs.submissions[..]) {
        return Err(CliError::usage(format!(
            "Gradescope's results.json is for one submission, but {:?} and {:?} are two\n\
             Keep one of them. For a whole class, use --reports DIR.",
            one.name, other.name
        )));
    }
    let memos = grade.memos.as_deref().map(|path| read_memos(&invocation.inputs, path)).transpose()?;
    let memos = memos.map(|memos| inputs.with_present_names(memos));
    memos.iter().for_each(|memos| inputs.check_memo_names(memos));
    try_writing(&invocation.inputs, grade.out.as_deref())?;
    if let Some(folder) = &grade.reports {
        try_reports(&invocation.inputs, folder, inputs.assignment, &inputs.names())?;
    }
    let is_work_new = grade.work.as_ref().is_none_or(|work| !work.exists());
    let work = grade.work.clone().unwrap_or_else(default_work_folder);
    let confinement = Arc::new(confinement(grade, &inputs, &work)?);
    let part = grade.partition;
    let secret = choose_secret(grade, inputs.assignment.name, part.is_some())?;
    if cfg!(not(unix)) {
        message!("note: this system cannot limit the memory of a test, and a busy machine can influence grades");
    }
    if cfg!(target_os = "macos") {
        message!("note: on macOS, grading does not limit the memory of a program; grade in a container");
    }
    // Two parts on one machine must not replace each other's builds.
    let own_work = part.map_or(work.clone(), |part| work.join(format!("part-{}", part.number)));
    let own = inputs.submissions.iter().enumerate().filter(|(index, _)| part.is_none_or(|it| is_in_part(it, *index)));
    let share = Share { part, submissions: own.map(|(_, submission)| submission.clone()).collect() };
    let bar = Progress::counting(share.submissions.len() as u64, "submissions");
    let grader = Grader {
        assignment: inputs.assignment,
        secret,
        checkout: PathBuf::new(),
        work: std::path::absolute(&own_work)?,
        patience: grade.patience,
        memos,
        has_cases: grade.cases || inputs.submissions.iter().any(Submission::has_case),
        is_viva: grade.viva,
        say: &|what| bar.set_message(what),
        confinement,
        built: BuiltOnce::default(),
    };
    let graded = cleaning_up(|| grade_copies(invocation, grade, &inputs, &share, grader, &bar));
    if is_work_new {
        // This succeeds only if nothing was built.
        [own_work, work].iter().for_each(|folder| _ = std::fs::remove_dir(folder));
    }
    graded
}

/// The submissions that this process marks.
struct Share {
    /// `None` for the whole class.
    part: Option<Part>,
    submissions: Vec<Submission>,
}

/// The results for the submissions of a [`Share`].
struct Results {
    marked: Vec<Marked>,
    bases: Bases,
    evidence: ClassEvidence,
}

fn grade_copies(
    invocation: &Invocation,
    grade: &Grade,
    inputs: &Inputs,
    share: &Share,
    mut grader: Grader<'_>,
    bar: &Progress,
) -> Result<Exit, CliError> {
    let sources = invocation.sources;
    let copies = Copies::write(&share.submissions).map_err(CliError::wrong)?;
    let folders = &copies.folders;
    if folders.iter().any(|folder| ClassGrader::needs_cargo(&grader, folder)) {
        grader.checkout =
            source_folder(sources, |carried| carried.unpack_with_solutions(&grader.work.join("sources")))?;
    }
    let pool = pool(grade.jobs)?;
    let template = sources.map(template).transpose()?;
    let prepare = || -> Result<ClassGrader<'_>, CliError> {
        let definitions = inputs.definition.as_ref().zip(template.as_ref());
        let cases = Cases::new(&inputs.folder, &inputs.submissions);
        let prepared = pool.install(|| ClassGrader::prepare(&grader, definitions, server(), folders, cases));
        let prepared = prepared.inspect_err(|_| bar.clear()).map_err(CliError::wrong)?;
        check_languages(grade, &grader.confinement).inspect_err(|_| bar.clear())?;
        Ok(prepared)
    };
    if grade.cases {
        let grader = prepare()?;
        let written = in_parallel(Some(&pool), folders.len(), &|index| {
            hand_out(&grader, &share.submissions[index], &folders[index])
        });
        bar.clear();
        return report_cases(written);
    }
    let marking = Marking::resume(grade, &grader, inputs, &share.submissions)?;
    let class = prepare()?;
    let mut results = marking.finish(&class, folders, &pool, bar);
    class.withhold_after_impossible_test(&mut results);
    let (marked, evidence): (Vec<Marked>, Vec<Evidence>) = results.into_iter().unzip();
    bar.clear();

    // The reasons come first, because the same trouble can prevent the writing.
    let exit = report_withheld(&marked);
    let graded = marked.iter().zip(folders).filter(|(marked, _)| marked.withheld.is_none());
    let bases = graded.map(|(marked, folder)| (marked.name.clone(), class.basis(folder))).collect();
    let evidence = marked.iter().map(|marked| marked.name.clone()).zip(evidence).collect();
    let results = Results { marked, bases, evidence };
    match (share.part, &grade.out) {
        (Some(part), Some(out)) => write_part(invocation, &grader, inputs, (part, out), folders, results)?,
        _ => write_marks(invocation, grade, &grader, inputs, folders, results)?,
    }

    // After the repair of a folder that is not marked, only that one has to be graded.
    if inputs.unmarked.is_empty() && exit == Exit::Met {
        marking.remove_partial_marks();
    }
    Ok(exit)
}

/// Names the submissions that were tested and have got no mark, and returns the status for that.
pub fn report_withheld(marked: &[Marked]) -> Exit {
    let mut by_reason: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for marked in marked {
        if let Some(why) = &marked.withheld {
            by_reason.entry(why).or_default().push(&marked.name);
        }
    }
    if by_reason.is_empty() {
        return Exit::Met;
    }

    message!("error: no mark for {}", count_of(by_reason.values().flatten().count(), "submission"));
    for (why, names) in by_reason {
        message!("{}", shown(&format!("{}: {why}", names.join(", "))));
    }
    message!("Remove the cause, and grade again. For your own assignment,  pessimist assignment check  says more.");
    Exit::Wrong
}

fn write_marks(
    invocation: &Invocation,
    grade: &Grade,
    grader: &Grader<'_>,
    inputs: &Inputs,
    folders: &[PathBuf],
    Results { mut marked, bases, evidence }: Results,
) -> Result<(), CliError> {
    marked.extend(inputs.unmarked.iter().map(Unmarked::entry));
    let graded = Graded {
        assignment: inputs.assignment,
        marked,
        class: inputs.class.clone(),
        code: folders.iter().map(|folder| code_of(folder)).collect(),
        given: given_code(invocation, inputs)?,
        references: references(grader, inputs),
        bases,
        evidence,
    };
    grade.destination().write(&invocation.inputs, &graded)
}

fn write_part(
    invocation: &Invocation,
    grader: &Grader<'_>,
    inputs: &Inputs,
    (part, out): (Part, &Path),
    folders: &[PathBuf],
    Results { marked, bases, evidence }: Results,
) -> Result<(), CliError> {
    let handed_in = (&inputs.submissions[..], &inputs.unmarked[..]);
    let given = given_code(invocation, inputs)?;
    let whole = WholeGrading::new(grader, invocation.sources, handed_in, inputs.class.as_ref(), given);
    let code = folders.iter().map(|folder| code_of(folder)).collect();
    // An old file passes its permissions on to the new one.
    let _ = keep_private(out);
    let text = whole.into_part(part, &marked, code, bases, evidence, references(grader, inputs));
    write_file(&invocation.inputs, out, &text)?;
    print(&format!(
        "part {part}: {} of {} graded, in {}\nWhen all parts are done:  pessimist merge FILE... --reports DIR",
        marked.len(),
        count_of(inputs.submissions.len(), "submission"),
        out.display()
    ))
}

/// Returns the command that starts this program for one job with a submission that is not in Rust.
fn server() -> Vec<String> {
    [own_program().display().to_string()].into_iter().chain(FOR_GRADE.map(str::to_owned)).collect()
}

/// Writes a case into a submission's folder; returns whether there was none before.
fn hand_out(grader: &ClassGrader<'_>, submission: &Submission, copy: &Path) -> Result<bool, String> {
    let path = &submission.case_path;
    if submission.has_case() || path.exists() {
        return Ok(false);
    }
    let page = grader.case(copy)?.page();
    add_file(path, page).map_err(|error| format!("{} cannot be written: {error}", path.display()))?;
    Ok(true)
}

fn report_cases(written: Vec<Result<bool, String>>) -> Result<Exit, CliError> {
    let written = written.into_iter().collect::<Result<Vec<bool>, String>>().map_err(CliError::wrong)?;
    let new = written.iter().filter(|is_new| **is_new).count();
    let others = match written.len() - new {
        0 => String::new(),
        others => format!("; {} already had one, which is unchanged", count_of(others, "submission")),
    };
    print(&format!(
        "{} written: {CASE} in the submission's folder{others}\n\
         Give them to your students. The next  pessimist grade  with the same secret grades the answers.",
        count_of(new, "case")
    ))?;
    Ok(Exit::Met)
}
