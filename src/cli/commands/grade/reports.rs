//! The folder that `--reports` names.

use super::inputs::Inputs;
use super::marks_folder::{CANVAS, MOODLE, MarksFolder, SIMILAR, read, read_record, wrong_adjustment};
use crate::assignment_choice::template;
use crate::error::CliError;
use crate::files::sink::try_writing;
use crate::files::source::InputFiles;
use crate::invocation::Invocation;
use crate::output::{message, print};
use pessimist_course::assignments::Assignment;
use pessimist_course::handing_in::replays::REPLAYS;
use pessimist_course::starter_crate::{self, Source};
use pessimist_course::{AssignmentFolder, Reference, SourceText, is_program, program_sources};
use pessimist_grading::similarity::{References, Similarity, compare};
use pessimist_grading::{
    CanvasImport, Gradebook, Graded, Grader, Marked, MoodleImport, Record, Report, changed_points, earlier_memos,
    keep_earlier_marks, replay_files, rust_files,
};
use pessimist_trace::{count_of, shown};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// Maximum number of kept submissions that the summary names. Our choice: about a line.
const NAMED: usize = 3;

/// Tries the place of each file before grading, so that a mistake in a path does not cost the time of a grading.
pub(super) fn try_reports(
    inputs: &InputFiles,
    folder: &Path,
    assignment: &Assignment,
    names: &[String],
) -> Result<(), CliError> {
    let _lock = MarksFolder::open(folder, assignment)?;
    let blank = names.iter().map(|name| Marked { name: name.clone(), ..Marked::default() }).collect();
    let paths = Gradebook::new(assignment, blank).reports(',').into_iter().map(|report| report.path);
    paths
        .chain([SIMILAR, CANVAS, MOODLE, REPLAYS].map(str::to_owned))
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
    let marks = MarksFolder::open(folder, graded.assignment)?;
    let mut book = graded.gradebook();
    let kept = keep_others(&mut book, folder, &marks.earlier)?;
    refuse_other_secret(folder, &marks.earlier.with_other_secret(&kept, &graded.bases))?;
    let adjusted = marks.adjustments.apply(&book).map_err(|why| wrong_adjustment(folder, &why))?;
    let changes = read(folder, "marks.csv")?.map_or(Vec::new(), |csv| changed_points(&adjusted, &csv));

    let mut reports = adjusted.reports(graded.separator());
    let mut add = |path: &str, text| reports.push(Report { path: path.to_owned(), text });
    let mut imports = String::new();
    if let Some(CanvasImport { text, column, note, warning }) = CanvasImport::from_gradebook(&adjusted) {
        add(CANVAS, text);
        note.iter().for_each(|note| message!("note: {CANVAS}: {}", shown(note)));
        warning.iter().for_each(|warning| message!("warning: {CANVAS}: {}", shown(warning)));
        imports = format!("canvas.csv         for the import into Canvas's gradebook, as {}\n", shown(&column));
    }
    if let Some(MoodleImport { text, notes, warnings, .. }) = MoodleImport::from_gradebook(&adjusted) {
        notes.iter().for_each(|note| message!("note: {MOODLE}: {}", shown(note)));
        warnings.iter().for_each(|warning| message!("warning: {MOODLE}: {}", shown(warning)));
        if let Some(text) = text {
            add(MOODLE, text);
            imports += "moodle.csv         for \"Upload grading worksheet\" in Moodle\n";
        }
    }
    let names: Vec<String> = graded.marked.iter().map(|marked| marked.name.clone()).collect();
    let similarity = compare(&graded.given, &graded.references, &graded.code);
    if kept.is_empty() {
        add(SIMILAR, similarity.as_text(&names, &graded.references, &graded.code));
    }
    let similar = describe_similarity(&similarity, &names, kept.is_empty());

    let bases = with_kept(&graded.bases, &marks.earlier.bases, &kept);
    let evidence = with_kept(&graded.evidence, &marks.earlier.evidence, &kept);
    let mut files = replay_files(&book, &evidence);
    files.extend(reports.into_iter().map(|report| (report.path, report.text.into_bytes())));
    marks.replace(inputs, files, Record::new(book.as_json(), bases, evidence), graded.separator())?;

    adjusted.warnings.iter().for_each(|line| message!("warning: {}", shown(line)));
    note_differences(&marks.earlier, graded, &kept);
    if !changes.is_empty() {
        let lines: String = changes.iter().map(|line| format!("\n  {}", shown(line))).collect();
        message!("note: this grading changes points in marks.csv:{lines}");
    }
    print_summary(folder, graded, &kept, &imports, &similar)
}

/// Fails if there are `kept` marks of another secret, because their students had other seeds.
fn refuse_other_secret(folder: &Path, kept: &[String]) -> Result<(), CliError> {
    if kept.is_empty() {
        return Ok(());
    }
    Err(CliError::wrong(format!(
        "the marks of {} in {} were made with another secret\n\
         Nothing was written. Use the secret of that grading, or grade the whole class. Without --secret, grade uses the one that it has kept.",
        some_names(kept),
        folder.display()
    )))
}

/// Says what the comparison has found. It names the submissions that resemble the solution also if the list is not written.
fn describe_similarity(similarity: &Similarity, names: &[String], is_written: bool) -> String {
    let pairs = count_of(similarity.pairs.len() + similarity.others, "pair");
    let list = if is_written {
        format!("{pairs} of similar submissions, for you to judge")
    } else {
        "unchanged, because it compares a whole class".to_owned()
    };

    match &similarity.resemblances[..] {
        [] => list,
        found if is_written && found.len() > NAMED => {
            format!("{list}; similar to the solution or a sample: {} submissions", found.len())
        }
        found => {
            let found: Vec<&str> = found.iter().map(|it| names[it.submission].as_str()).collect();
            format!("{list}; similar to the solution or a sample: {}", shown(&found.join(", ")))
        }
    }
}

/// Returns a value for each submission: the earlier one if its marks are kept, and else the new one.
fn with_kept<T: Clone>(
    new: &BTreeMap<String, T>,
    earlier: &BTreeMap<String, T>,
    kept: &[String],
) -> BTreeMap<String, T> {
    let new = new.iter().filter(|(name, _)| !kept.contains(name));
    let earlier = earlier.iter().filter(|(name, _)| kept.contains(name));
    new.chain(earlier).map(|(name, value)| (name.clone(), value.clone())).collect()
}

/// Says if the earlier marks were made with other tests, another secret or other versions.
fn note_differences(earlier: &Record, graded: &Graded, kept: &[String]) {
    let advice = "To treat all students alike, grade the whole class.";
    for (difference, mut names) in earlier.differences(&graded.bases) {
        names.retain(|name| kept.contains(name));
        if names.is_empty() {
            message!("note: the replaced marks were made with {}", shown(&difference));
        } else {
            message!(
                "warning: the kept marks of {} were made with {}\n{advice}",
                some_names(&names),
                shown(&difference)
            );
        }
    }

    let unknown: Vec<String> = earlier.marks_without_basis().filter(|name| kept.contains(name)).collect();
    if !unknown.is_empty() {
        let names = some_names(&unknown);
        message!(
            "warning: the kept marks of {names} are from an earlier version, which did not record its secret and tests\n{advice}"
        );
    }
}

fn some_names(names: &[String]) -> String {
    if names.len() <= NAMED { shown(&names.join(", ")).to_string() } else { format!("{} others", names.len()) }
}

/// Lists the files. `imports` has the lines for the files of platforms, and `similar` says what the comparison has found.
fn print_summary(
    folder: &Path,
    graded: &Graded,
    kept: &[String],
    imports: &str,
    similar: &str,
) -> Result<(), CliError> {
    let (marked, mut withheld): (Vec<&Marked>, Vec<_>) = graded.marked.iter().partition(|it| it.withheld.is_none());
    withheld.retain(|it| !kept.contains(&it.name));
    let kept =
        if kept.is_empty() { String::new() } else { format!(", and the earlier marks of {} kept", some_names(kept)) };
    let unmarked = match withheld.len() {
        0 => String::new(),
        count => format!("\n\n{count} not marked: marks.txt has the reasons"),
    };
    print(&format!(
        "{} graded{kept}; in {}:\n\n\
         marks.txt, .md     for people\n\
         marks.csv          for spreadsheets\n\
         adjustments.csv    for your corrections, which each grading applies\n\
         marks.json, .xml   for programs and build servers\n\
         feedback/          a page for each student, without anything about others\n\
         gradescope/        results.json for each submission\n\
         {imports}github-classroom.csv\n\
         replays.txt        only for you: a command that replays each failed test\n\
         similar.txt        {similar}{unmarked}",
        count_of(marked.len(), "submission"),
        folder.display()
    ))
}

/// Returns each submission that has marks in the folder, with the points for its memo.
pub(super) fn earlier_submissions(folder: &Path) -> Result<BTreeMap<String, u32>, CliError> {
    Ok(earlier_memos(&read_record(folder)?.marks))
}

/// Adds the marks that the folder has for other submissions, and returns their names.
fn keep_others(book: &mut Gradebook, folder: &Path, earlier: &Record) -> Result<Vec<String>, CliError> {
    if earlier.marks.is_null() {
        return Ok(Vec::new());
    }
    keep_earlier_marks(book, &earlier.marks).map_err(|why| {
        CliError::wrong(format!(
            "the other marks in {} cannot be kept: {why}\n\
             Nothing was written. Use the assignment and the options of that grading, grade the whole class, or name another folder.",
            folder.display()
        ))
    })
}

/// Returns the code that all students were given, or can get from `new --protocol`.
pub(super) fn given_code(invocation: &Invocation, inputs: &Inputs) -> Result<Vec<SourceText>, CliError> {
    let mut given = skeletons(inputs);
    given.extend(invocation.sources.map(template).transpose()?.iter().flat_map(AssignmentFolder::protocol_code));
    Ok(given)
}

/// Returns the code that the assignment hands out, in all languages.
fn skeletons(inputs: &Inputs) -> Vec<SourceText> {
    let starter = starter_crate::files(inputs.assignment, &Source::Version(String::new()));
    let in_rust = starter.into_iter().filter(|(path, _)| path.ends_with(".rs"));
    in_rust.chain(inputs.definition.iter().flat_map(AssignmentFolder::given_code)).collect()
}

/// Returns the solutions and the samples that submissions are compared with.
pub(super) fn references(grader: &Grader<'_>, inputs: &Inputs) -> References {
    let mut all: Vec<Reference> = inputs.definition.iter().flat_map(AssignmentFolder::references).collect();
    // Only a grading of crates has a checkout.
    if !grader.checkout.as_os_str().is_empty() {
        all.extend(Reference::from_checkout(&grader.checkout, inputs.assignment.name));
    }
    References { skeletons: skeletons(inputs), all }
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
