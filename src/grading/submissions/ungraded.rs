//! Finds the work in a submission that grading does not use, so that the mark can name it.
//!
//! The rule is the same for a second copy, a file with another name, another language and an archive: a file that can contain work is
//! ungraded, unless its text is graded or was handed out.

use super::packed::inside_zip;
use pessimist_course::SourceText;
use pessimist_course::assignments::Assignment;
use pessimist_course::exam::memo;
use pessimist_course::handing_in::copy::{Content, Place, is_source};
use pessimist_course::handing_in::data::is_named_in;
use pessimist_course::handing_in::listing::{Listing, archive_stem, split, without_end};
use pessimist_course::programs::misnamed::misnamed;
use pessimist_course::scripts::LIBRARY as SCRIPT_LIBRARY;
use pessimist_node::SharedSort;
use pessimist_program::Language;
use pessimist_trace::alternatives;
use std::collections::BTreeSet;

/// The extensions of sources in languages that grading cannot run.
const OTHER_SOURCES: [&str; 17] = [
    "ipynb", "pyw", "cjs", "ts", "c", "cc", "cpp", "cs", "kt", "scala", "rb", "hs", "ml", "erl", "ex", "swift", "jar",
];

/// The endings that Notepad and TextEdit add to a name.
const ADDED_ENDINGS: [&str; 2] = [".txt", ".rtf"];

/// The beginnings of the names of a memo and of the conditions of a proof, in any format.
const ANSWERS: [&str; 2] = ["memo", "invariant"];

/// Maximum number of files that a note names. Our choice: two lines.
const NAMED: usize = 8;

/// Returns the paths of the files whose work is not graded, those first that most likely have the solution. `given` is the code that
/// students were given.
pub(super) fn ungraded_files(
    listing: &Listing,
    (place, content): (&Place, &Content),
    assignment: &Assignment,
    given: &[SourceText],
) -> Vec<String> {
    let used = place.used_texts(content, given);
    let handed_out = assignment.scenarios.iter().chain(assignment.given).map(|(_, text)| *text);
    let handed_out = handed_out.chain([assignment.tests, memo::BLANK, ""]);
    let texts = used.iter().map(String::as_str).chain(given.iter().map(|(_, text)| text.as_str())).chain(handed_out);
    let known: BTreeSet<&str> = texts.map(str::trim).collect();

    let mut paths = unknown_work(listing, &known);
    let code = content.code();
    paths.retain(|path| {
        let is_passed_on = path.strip_prefix(&place.root).is_some_and(|within| content.data.contains_key(within));
        !(is_passed_on && is_named_in(&code, path))
    });
    paths.shared_sort_by_key(|path| (archive_stem(path).is_none(), !is_source(path), path.matches('/').count()));
    paths
}

/// Returns the reason to withhold the mark of an unchanged skeleton, if the student's work can be in another source.
pub(super) fn why_skeleton_is_withheld(main: &str, ungraded: &[String]) -> Option<String> {
    let sources = ungraded.iter().filter(|path| is_any_source(path));
    let names = listed(sources.cloned().collect())?;
    Some(format!(
        "{main} is the unchanged skeleton, and the work may be in {names}; put the work in its place, and grade again"
    ))
}

/// Returns the note for a mark; `None` if all work is graded.
pub(super) fn describe_ungraded(
    main: &str,
    is_skeleton: bool,
    content: &Content,
    ungraded: &[String],
) -> Option<String> {
    let has_own_note = |path: &String| content.unreadable.contains(path) || misnamed(path).is_some();
    let names = listed(ungraded.iter().filter(|path| !has_own_note(path)).cloned().collect())?;
    let remark = if is_skeleton { ", the unchanged skeleton," } else { "" };
    Some(format!("{main}{remark} is graded, and not {names}"))
}

/// Lists the first names as alternatives; `None` if there is no name.
fn listed(mut names: Vec<String>) -> Option<String> {
    if names.len() > NAMED {
        let more = names.split_off(NAMED - 1).len();
        names.push(format!("{more} more files"));
    }
    (!names.is_empty()).then(|| alternatives(&names))
}

fn unknown_work(listing: &Listing, known: &BTreeSet<&str>) -> Vec<String> {
    let is_known = |path: &str| match inside_zip(listing, path) {
        Some(inside) => unknown_work(&inside, known).is_empty(),
        None if archive_stem(path).is_some() => false,
        None => listing.text(path).is_ok_and(|text| known.contains(text.trim()) || is_crate_program(path, &text)),
    };
    listing.files.keys().filter(|path| can_have_work(split(path).1) && !is_known(path)).cloned().collect()
}

fn can_have_work(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let first_word = name.split(|letter: char| !letter.is_alphabetic()).next().unwrap_or_default();
    let is_work = is_any_source(&name)
        || archive_stem(&name).is_some()
        || name.ends_with(".ron")
        || ANSWERS.contains(&first_word);

    // Our libraries differ between releases, so their names must tell.
    let mut libraries = Language::ALL.iter().map(|language| language.library().0).chain([SCRIPT_LIBRARY.0]);
    is_work && !libraries.any(|library| library.eq_ignore_ascii_case(&name))
}

/// Returns whether a file is a source in any language, also if an editor has saved it as `main.py.txt`.
fn is_any_source(path: &str) -> bool {
    let meant = ADDED_ENDINGS.iter().find_map(|ending| without_end(path, ending)).unwrap_or(path);
    let extension = meant.rsplit_once('.').map_or("", |(_, extension)| extension);
    is_source(meant) || OTHER_SOURCES.iter().any(|other| other.eq_ignore_ascii_case(extension))
}

/// Returns whether this is the `main.rs` that `new` writes, of any release.
fn is_crate_program(path: &str, text: &str) -> bool {
    split(path).1.eq_ignore_ascii_case("main.rs") && text.contains("lab::registry")
}
