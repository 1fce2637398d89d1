//! The points as a table that Canvas's gradebook imports.
//!
//! Source: `lib/gradebook_importer.rb` in <https://github.com/instructure/canvas-lms>. It wants these headings in English and in this
//! order, finds a student by the ID, and takes any other column for an assignment. An empty cell replaces an earlier grade, so a student
//! without points has no row.

use super::scale::Scale;
use crate::adjustments::ADJUSTMENTS;
use crate::gradebook::{Entry, Gradebook};
use crate::roster::CanvasColumn;
use pessimist_report::csv::{Cell, is_formula, table};

const HEADINGS: [&str; 5] = ["Student", "ID", "SIS User ID", "SIS Login ID", "Section"];
const MAXIMUM: [&str; 5] = ["Points Possible", "", "", "", ""];

pub struct CanvasImport {
    pub text: String,
    /// The heading of the points.
    pub column: String,
    /// A note about something to do in Canvas.
    pub note: Option<String>,
    /// A warning that names the students whose marks are left out, because they would replace a grade.
    pub warning: Option<String>,
}

impl CanvasImport {
    /// Returns `None` if the roster is not from Canvas.
    pub fn from_gradebook(book: &Gradebook<'_>) -> Option<CanvasImport> {
        let mut students = book.entries.iter().filter_map(|entry| entry.student.as_ref());
        students.find(|student| student.canvas.is_some())?;

        let (index, known) = book.canvas_column().unzip();
        let graded = || book.entries.iter().filter(|entry| entry.marked.withheld.is_none());
        let scale = Scale::new(book, known.and_then(CanvasColumn::max_points));
        let (name, title) = (book.assignment.name, book.assignment.title);
        let (column, maximum, note) = match known {
            // Another number in this row would change the assignment.
            Some(CanvasColumn { heading, maximum }) => {
                (heading.clone(), maximum.clone(), scale.describe(heading, "Canvas"))
            }
            None => {
                let note = format!(
                    "the roster does not have exactly one assignment with {name:?} in its title, so Canvas will ask for the assignment"
                );
                (title.to_owned(), scale.ours.to_string(), Some(note))
            }
        };
        let head = [(HEADINGS, &column), (MAXIMUM, &maximum)];
        let head = head.map(|(cells, last)| cells.into_iter().chain([last.as_str()]).map(Cell::from).collect());

        let rows = graded()
            .filter(|entry| book.protected_grade(entry, index).is_none())
            .filter_map(|entry| row(entry, scale.grade(book.points(entry))));
        let text = table(head.into_iter().chain(rows), ',', is_formula);
        Some(CanvasImport { text, column, note, warning: describe_left_out(book, scale, index) })
    }
}

fn describe_left_out(book: &Gradebook<'_>, scale: Scale, column: Option<usize>) -> Option<String> {
    let describe = |entry: &Entry| {
        let grade = book.protected_grade(entry, column)?;
        Some(format!("{} ({grade} there, {} here)", entry.student.as_ref()?.label(), scale.grade(book.points(entry))))
    };
    let graded = book.entries.iter().filter(|entry| entry.marked.withheld.is_none());
    let students: Vec<String> = graded.filter_map(describe).collect();

    let help = match column {
        Some(_) => format!("To replace one, set the points in {ADJUSTMENTS}."),
        None => format!(
            "These may be for other assignments: put {:?} into the title of only this one, and export again.",
            book.assignment.name
        ),
    };
    (!students.is_empty()).then(|| format!("no row replaces the grades in Canvas of {}. {help}", students.join("; ")))
}

fn row(entry: &Entry, grade: f64) -> Option<Vec<Cell>> {
    let student = entry.student.as_ref()?;
    let canvas = student.canvas.as_ref()?;
    let texts = [&student.name, &canvas.id, &canvas.number, &student.login, &canvas.section];
    Some(texts.into_iter().map(|text| Cell::from(&text[..])).chain([Cell::Text(grade.to_string())]).collect())
}
