//! The folder that `--reports` names.

use super::inputs::Inputs;
use crate::assignment_choice::template;
use crate::error::CliError;
use crate::files::sink::{try_writing, write_file};
use crate::files::source::InputFiles;
use crate::invocation::Invocation;
use crate::output::{message, print};
use pessimist_course::assignments::Assignment;
use pessimist_course::grading::{Gradebook, Marked, rust_files};
use pessimist_course::similarity::{SourceText, compare};
use pessimist_course::starter_crate::{self, Source};
use pessimist_course::{
    AssignmentFolder, CanvasImport, Graded, changed_points, earlier_memos, is_program, keep_earlier_marks,
    program_sources,
};
use pessimist_trace::{count_of, decoded_leniently, shown};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

const SIMILAR: &str = "similar.txt";
const MARKS: &str = "marks.json";
const CANVAS: &str = "canvas.csv";

/// Maximum number of kept submissions that the summary names. Our choice: about a line.
const NAMED: usize = 3;

/// Tries the place of each file before grading, so that a mistake in a path does not cost the time of a grading.
pub(super) fn try_reports(
    inputs: &InputFiles,
    folder: &Path,
    assignment: &Assignment,
    names: &[String],
) -> Result<(), CliError> {
    let blank = names.iter().map(|name| Marked { name: name.clone(), ..Marked::default() }).collect();
    let paths = Gradebook::new(assignment, blank).reports(',').into_iter().map(|report| report.path);
    paths
        .chain([SIMILAR, CANVAS].map(str::to_owned))
        .try_for_each(|path| try_writing(inputs, Some(&with_folder(folder.join(path))?)))
}

/// Creates the folder of a file, and returns the file's path.
fn with_folder(path: PathBuf) -> Result<PathBuf, CliError> {
    let folder = path.parent().unwrap_or(&path);
    fs::create_dir_all(folder)
        .map_err(|error| CliError::wrong(format!("{} cannot be created: {error}", folder.display())))?;
    Ok(path)
}

/// Writes the grades in all formats and the list of similar submissions, and lists the files.
pub(super) fn write_reports(inputs: &InputFiles, folder: &Path, graded: &Graded) -> Result<(), CliError> {
    let write = |path: &str, text: &str| write_file(inputs, &with_folder(folder.join(path))?, text);
    let mut book = graded.gradebook();
    let kept = keep_others(&mut book, folder)?;
    let changes = read_report(folder, "marks.csv")?.map_or(Vec::new(), |csv| changed_points(&book, &csv));
    if !changes.is_empty() {
        let lines: String = changes.iter().map(|line| format!("\n  {}", shown(line))).collect();
        message!("note: this grading changes points in marks.csv:{lines}");
    }
    for report in book.reports(graded.separator()) {
        write(&report.path, &report.text)?;
    }
    let mut canvas = String::new();
    if let Some(CanvasImport { text, column, note }) = CanvasImport::from_gradebook(&book) {
        write(CANVAS, &text)?;
        note.iter().for_each(|note| message!("note: {CANVAS}: {}", shown(note)));
        canvas = format!("canvas.csv         for the import into Canvas's gradebook, as {}\n", shown(&column));
    }
    let names: Vec<String> = graded.marked.iter().map(|marked| marked.name.clone()).collect();
    let similarity = compare(&graded.given, &graded.code);
    let similar = if kept.is_empty() {
        write(SIMILAR, &similarity.as_text(&names, &graded.code))?;
        format!(
            "{} of similar submissions, for you to judge",
            count_of(similarity.pairs.len() + similarity.others, "pair")
        )
    } else {
        "unchanged, because it compares a whole class".to_owned()
    };
    let kept = match kept.len() {
        0 => String::new(),
        1..=NAMED => format!(", and the earlier marks of {} kept", shown(&kept.join(", "))),
        count => format!(", and the earlier marks of {count} others kept"),
    };
    let unmarked = match graded.marked.len() - graded.code.len() {
        0 => String::new(),
        count => format!("\n\n{count} not marked: marks.txt has the reasons"),
    };
    print(&format!(
        "{} graded{kept}; in {}:\n\n\
         marks.txt, .md     for people\n\
         marks.csv          for spreadsheets\n\
         marks.json, .xml   for programs and build servers\n\
         feedback/          a page for each student, without anything about others\n\
         gradescope/        results.json for each submission\n\
         {canvas}github-classroom.csv\n\
         similar.txt        {similar}{unmarked}",
        count_of(graded.code.len(), "submission"),
        folder.display()
    ))
}

/// Reads a file of an earlier grading, if the folder has it.
fn read_report(folder: &Path, name: &str) -> Result<Option<Vec<u8>>, CliError> {
    let path = folder.join(name);
    path.is_file().then(|| fs::read(&path)).transpose().map_err(|error| CliError::unreadable(path.display(), error))
}

/// Returns each submission that has marks in the folder, with the points for its memo.
pub(super) fn earlier_submissions(folder: &Path) -> Result<BTreeMap<String, u32>, CliError> {
    Ok(earlier_memos(&decoded_leniently(&read_report(folder, MARKS)?.unwrap_or_default())))
}

/// Adds the marks that the folder has for other submissions, and returns their names.
fn keep_others(book: &mut Gradebook, folder: &Path) -> Result<Vec<String>, CliError> {
    let Some(bytes) = read_report(folder, MARKS)? else { return Ok(Vec::new()) };
    keep_earlier_marks(book, &decoded_leniently(&bytes)).map_err(|why| {
        CliError::wrong(format!(
            "the other marks in {} cannot be kept: {why}\n\
             Nothing was written. Use the assignment and the options of that grading, grade the whole class, or name another folder.",
            folder.join(MARKS).display()
        ))
    })
}

/// Returns the code that all students were given.
pub(super) fn given_code(invocation: &Invocation, inputs: &Inputs) -> Result<Vec<SourceText>, CliError> {
    let starter = starter_crate::files(inputs.assignment, &Source::Version(String::new()));
    let mut starter: Vec<SourceText> = starter.into_iter().filter(|(path, _)| path.ends_with(".rs")).collect();
    starter.extend(inputs.definition.iter().flat_map(AssignmentFolder::given_code));
    starter.extend(invocation.sources.map(template).transpose()?.iter().flat_map(AssignmentFolder::protocol_code));
    Ok(starter)
}

/// Returns the sources of a submission. Files that cannot be read do not count; grading reports them.
pub(super) fn code_of(submission: &Path) -> Vec<SourceText> {
    if is_program(submission) {
        return program_sources(submission).map_or(Vec::new(), |(_, sources)| sources);
    }
    let read = |path: PathBuf| {
        let within = path.strip_prefix(submission).unwrap_or(&path).display().to_string();
        Some((within, String::from_utf8_lossy(&fs::read(&path).ok()?).into_owned()))
    };
    rust_files(&submission.join("src")).unwrap_or_default().into_iter().filter_map(read).collect()
}
