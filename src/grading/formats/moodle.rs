//! The points as a grading worksheet that Moodle's assignment imports.
//!
//! Sources, in <https://github.com/moodle/moodle>: `importgradeslib.php` and `process_import_grades` in `locallib.php`, both in
//! `mod/assign/feedback/offline`, and `lib/csvlib.class.php`.
//!
//! | Moodle | so we |
//! |---|---|
//! | needs the identifier, the grade and its last change, under exactly the headings of the teacher's language | copy these headings |
//! | cuts a fixed number of bytes off the identifier, and compares the time of the last change with its own | copy these cells |
//! | replaces a comment by any other text in its column, even an empty one | leave out all further columns but the name |
//! | reads UTF-8 with commas by default, and skips a byte order mark | write that, whatever the roster has |
//! | skips a grade that is locked | name these students |
//! | skips a grade of 0, in version 5.3 (`locallib.php`, line 196) | name these students |
//! | has its own maximum, and skips a grade above it | scale the points, and write the maximum for a bonus above it |
//! | looks a grade up among the items of a scale, which can be numbers | write no file for a scale |
//! | changes only the participant of a row | write a row for each member of a team |

use super::scale::Scale;
use crate::adjustments::ADJUSTMENTS;
use crate::gradebook::{Entry, Gradebook};
use crate::roster::ImportCells;
use pessimist_report::csv::{Cell, is_formula, table};

/// The heading of the names, which are only for people.
const NAME: &str = "Full name";

/// The English heading of the last change. Moodle parses only English dates, and takes any other for a very old one.
const MODIFIED: &str = "Last modified (grade)";

/// The worksheet with the points, and the messages for the teacher about it.
#[derive(Debug, Default)]
pub struct MoodleImport {
    /// `None` if Moodle could not import the points. A warning has the reason.
    pub text: Option<String>,
    /// Notes about something to do in Moodle.
    pub notes: Vec<String>,
    /// Warnings about marks that will not arrive in Moodle.
    pub warnings: Vec<String>,
}

impl MoodleImport {
    /// Returns `None` if the roster is not Moodle's worksheet.
    pub fn from_gradebook(book: &Gradebook<'_>) -> Option<MoodleImport> {
        book.entries.iter().find_map(|entry| entry.student.as_ref()?.moodle.as_ref())?;
        let Some(first) = book.entries.iter().find_map(cells_of) else {
            let why = format!("the import needs the worksheet's columns \"Grade\" and {MODIFIED:?}");
            return Some(MoodleImport::not_written(&why));
        };
        if first.has_scale {
            return Some(MoodleImport::not_written("the assignment has a scale in Moodle, and not points"));
        }

        let scale = Scale::new(book, first.max_points());
        let mut import = MoodleImport::default();
        let mut imported = Vec::new();
        let graded = book.entries.iter().filter(|entry| entry.marked.withheld.is_none());
        for (entry, cells) in graded.filter_map(|entry| Some((entry, cells_of(entry)?))) {
            match obstacle(book, scale, entry, cells) {
                Some(why) => import.warnings.push(format!("no row for {}: {why}", label(entry))),
                None => imported.push((entry, cells)),
            }
        }

        import.notes.extend(scale.describe("the assignment", "Moodle"));
        import.notes.extend(imported.iter().filter_map(|(entry, _)| describe_limit(book, scale, entry)));
        import.notes.extend(describe_zeros(book, scale, imported.iter().map(|(entry, _)| *entry)));
        import.notes.extend(describe_dates(imported.iter().map(|(_, cells)| *cells)));

        let [identifier, grade, modified] = &first.headings;
        let headings = [identifier.as_str(), NAME, grade.as_str(), modified.as_str()].map(Cell::from).into();
        let rows = imported.iter().map(|(entry, cells)| row(entry, cells, grade_for(scale, book.points(entry))));
        import.text = Some(format!("\u{feff}{}", table(std::iter::once(headings).chain(rows), ',', is_formula)));
        Some(import)
    }

    fn not_written(why: &str) -> MoodleImport {
        MoodleImport { warnings: vec![format!("not written, because {why}")], ..MoodleImport::default() }
    }
}

fn cells_of(entry: &Entry) -> Option<&ImportCells> {
    entry.student.as_ref()?.moodle.as_ref()?.import.as_ref()
}

fn label(entry: &Entry) -> &str {
    entry.student.as_ref().map_or("", |student| student.label())
}

/// Returns the reason if Moodle would skip an entry's points, or if they must not replace its grade.
fn obstacle(book: &Gradebook<'_>, scale: Scale, entry: &Entry, cells: &ImportCells) -> Option<String> {
    if cells.is_locked {
        let points = grade_for(scale, book.points(entry));
        return Some(format!(
            "the grade cannot be changed to {points}, because it is locked or overridden in Moodle"
        ));
    }

    let grade = book.protected_moodle_grade(entry)?;
    Some(format!("0 points would replace the grade {grade}. To replace it, set the points in {ADJUSTMENTS}"))
}

/// Returns the grade for these points, up to Moodle's maximum.
fn grade_for(scale: Scale, points: u32) -> f64 {
    scale.grade(points).min(scale.theirs.unwrap_or(f64::INFINITY))
}

/// Says that a bonus does not arrive in full.
fn describe_limit(book: &Gradebook<'_>, scale: Scale, entry: &Entry) -> Option<String> {
    let (points, ours) = (book.points(entry), scale.ours);
    let maximum = scale.theirs.filter(|_| points > ours)?;
    Some(format!(
        "{} has {points} of {ours} points, but gets {maximum} in Moodle, which accepts no more",
        label(entry)
    ))
}

/// Names the students whose grade is 0.
fn describe_zeros<'a>(
    book: &Gradebook<'_>,
    scale: Scale,
    entries: impl Iterator<Item = &'a Entry>,
) -> Option<String> {
    let names: Vec<&str> = entries.filter(|entry| grade_for(scale, book.points(entry)) == 0.0).map(label).collect();
    if names.is_empty() {
        return None;
    }
    Some(format!("Moodle 5.3 does not import a grade of 0, so enter it there by hand for: {}", names.join("; ")))
}

/// Says what to do if Moodle will take rows for outdated, because it cannot read their dates.
fn describe_dates<'a>(mut rows: impl Iterator<Item = &'a ImportCells>) -> Option<String> {
    let is_unreadable = |cells: &ImportCells| {
        cells.headings[2] != MODIFIED && cells.modified.chars().any(|sign| sign.is_ascii_digit())
    };
    let note = "Moodle reads only English dates, so it may skip the students who were graded there before; \
                in the form for the upload, allow it to update records that were modified more recently";
    rows.any(is_unreadable).then(|| note.to_owned())
}

fn row(entry: &Entry, cells: &ImportCells, grade: f64) -> Vec<Cell> {
    // For Moodle, a backslash escapes the quote at the end of a cell.
    let name = entry.student.as_ref().map_or(String::new(), |student| student.name.replace('\\', "/"));
    let (identifier, modified) = (cells.identifier.clone(), cells.modified.clone());
    [identifier, name, grade.to_string(), modified].map(Cell::Text).into()
}
