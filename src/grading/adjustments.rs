//! The teacher's corrections of marks. They have a table of their own, which grading reads and never changes.

use super::gradebook::{Adjusted, Entry, Gradebook};
use super::lateness::{Extensions, read_extension};
use super::roster::renamed;
use super::roster::table::{Row, rows, table_text};
use pessimist_course::exam::Part;
use pessimist_course::handing_in::listing::archive_stem;
use pessimist_scenario::nearest;

/// The table's file in a folder of marks.
pub const ADJUSTMENTS: &str = "adjustments.csv";

/// Setting and adding have a column each, because a spreadsheet saves `+5` as `5`.
const HEADINGS: [&str; 4] = ["student", "set points", "add points", "reason"];

/// The heading of a further column, which tables up to version 0.4.0 lack.
const EXTENSION: &str = "extension until";

#[derive(Default)]
pub struct Adjustments(Vec<Adjustment>);

struct Adjustment {
    line: usize,
    /// A folder, or a student's name, login or number.
    student: String,
    change: Option<Change>,
    /// The end of an extension, as the teacher has written it.
    extension: Option<String>,
    reason: String,
}

enum Change {
    Set(u32),
    Add(i32),
}

impl Adjustments {
    /// Returns the text of a table without rows.
    pub fn empty_table(separator: char) -> String {
        // Excel recognizes UTF-8 only by its mark.
        format!("\u{feff}{}{separator}{EXTENSION}\r\n", HEADINGS.join(&separator.to_string()))
    }

    pub fn parse(bytes: &[u8]) -> Result<Adjustments, String> {
        let text = table_text(bytes)?;
        let mut why = format!("expected the headings {}", HEADINGS.join(", "));
        for separator in [',', ';', '\t'] {
            let Ok(rows) = rows(&text, separator).map_err(|error| why = error) else { continue };
            if rows.is_empty() {
                return Ok(Adjustments::default());
            }

            // Some spreadsheets save a title or `sep=;` above the headings.
            let found = rows.iter().take(2).enumerate().find_map(|(index, row)| Some((index, columns(row)?)));
            if let Some((index, columns)) = found {
                let read = |row| Adjustment::from_row(row, &columns, &rows[index].cells);
                return rows[index + 1..].iter().map(read).collect::<Result<_, _>>().map(Adjustments);
            }
        }
        Err(why)
    }

    /// Returns the final marks: with the extensions, the grades that a platform has, and then the points of the rows in their order.
    pub fn apply<'a>(&self, book: &Gradebook<'a>) -> Result<Gradebook<'a>, String> {
        let mut adjusted = book.clone();
        let mut extensions = Extensions::new();
        let mut changes = Vec::new();
        for adjustment in &self.0 {
            let with_line = |why| format!("line {}: {why}", adjustment.line);
            for index in adjustment.entries(book).map_err(with_line)? {
                adjustment.extend(&mut adjusted, index, &mut extensions).map_err(with_line)?;
                changes.push((adjustment, index));
            }
        }

        adjusted.extend_deadlines(extensions)?;
        let set = changes.iter().filter(|(adjustment, _)| matches!(adjustment.change, Some(Change::Set(_))));
        adjusted.keep_platform_grades(&set.map(|(_, index)| *index).collect::<Vec<_>>());
        for (adjustment, index) in changes {
            adjustment.apply(&mut adjusted, index);
        }

        // The members of a team have the same warnings.
        adjusted.warnings.extend(adjusted.above_maximum());
        adjusted.warnings.sort();
        adjusted.warnings.dedup();
        Ok(adjusted)
    }
}

impl Gradebook<'_> {
    /// Describes each adjustment that exceeds the maximum. It may be a bonus, or a typing error.
    fn above_maximum(&self) -> Vec<String> {
        let describe = |entry: &Entry| {
            let points = entry.adjusted?.points;
            let maximum = entry.marked.max_points(self.assignment);
            let student = names(entry).next()?;
            (points > maximum).then(|| format!("{ADJUSTMENTS} gives {student} {points} of {maximum} points"))
        };
        self.entries.iter().filter_map(describe).collect()
    }
}

/// Returns the column of each heading, if this row has them all.
fn columns(row: &Row) -> Option<Vec<usize>> {
    HEADINGS.iter().map(|heading| row.cells.iter().position(|cell| cell.eq_ignore_ascii_case(heading))).collect()
}

impl Adjustment {
    fn from_row(Row { line, cells, .. }: &Row, columns: &[usize], headings: &[String]) -> Result<Adjustment, String> {
        let refuse = |why: String| format!("line {line}: {why}");
        let width = headings.len();
        if cells.iter().skip(width).any(|cell| !cell.is_empty()) {
            return Err(refuse(format!(
                "expected {width} cells, found more; put a name or a reason with a comma in quotes"
            )));
        }

        let [student, set, add, reason] =
            [0, 1, 2, 3].map(|index| cells.get(columns[index]).map_or("", String::as_str));
        let change = match (set, add) {
            (points, "") => integer(points).and_then(|points| points.try_into().ok()).map(Change::Set),
            ("", points) => integer(points).map(Change::Add),
            _ => None,
        };

        let extension = headings.iter().zip(cells).find(|(heading, _)| heading.eq_ignore_ascii_case(EXTENSION));
        let extension = extension.map(|(_, cell)| cell.clone()).filter(|cell| !cell.is_empty());
        if let Some(end) = &extension {
            read_extension(end, None).map_err(|why| refuse(format!("{why}; put a reason with a comma in quotes")))?;
        }

        let is_only_extension = extension.is_some() && set.is_empty() && add.is_empty();
        if change.is_none() && !is_only_extension {
            return Err(refuse(format!(
                "expected an integer in either \"set points\" (from 0) or \"add points\", or only a time in {EXTENSION:?}, \
                 found {set:?} and {add:?}"
            )));
        }
        if student.is_empty() || reason.is_empty() {
            return Err(refuse("expected a student and a reason, found an empty cell".to_owned()));
        }
        Ok(Adjustment { line: *line, student: student.to_owned(), change, extension, reason: reason.to_owned() })
    }

    /// Returns the indexes of the entries that this row names: those of a folder, or else that of one student.
    fn entries(&self, book: &Gradebook<'_>) -> Result<Vec<usize>, String> {
        let wanted = &self.student;
        let select = |test: &dyn Fn(&Entry) -> bool| -> Vec<usize> {
            (0..book.entries.len()).filter(|index| test(&book.entries[*index])).collect()
        };
        let of_folder = |name: &str| select(&|entry| entry.is_submitted && entry.marked.name == name);
        let present = renamed(wanted, book.entries.iter().map(|entry| entry.marked.name.as_str()));
        let folders = [Some(wanted.as_str()), archive_stem(wanted), present];
        if let Some(found) = folders.into_iter().flatten().map(of_folder).find(|found| !found.is_empty()) {
            return Ok(found);
        }

        // A spreadsheet capitalises a word, and removes the zeros before a number.
        let plain = |name: &str| name.trim_start_matches('0').to_lowercase();
        let mut found = select(&|entry| names(entry).any(|name| plain(name) == plain(wanted)));
        if found.is_empty() {
            found = select(&|entry| canvas_id(entry) == Some(wanted));
        }
        match found[..] {
            [] => {
                let near = nearest(wanted, book.entries.iter().flat_map(names));
                let near = near.map_or(String::new(), |near| format!("; nearest: {near}"));
                Err(format!("expected a folder, or a name, login or number of the roster, found {wanted:?}{near}"))
            }
            [index] if of_folder(&book.entries[index].marked.name).len() > 1 => {
                let team = &book.entries[index].marked.name;
                Err(format!("{wanted} shares a mark and its feedback with a team; name its folder {team}"))
            }
            [_] => Ok(found),
            _ => Err(format!("{wanted:?} fits {} students; use the folder or the number", found.len())),
        }
    }

    /// Adds this row's extension for an entry, if it has one.
    fn extend(&self, book: &mut Gradebook<'_>, index: usize, extensions: &mut Extensions) -> Result<(), String> {
        let Some(end) = &self.extension else { return Ok(()) };
        let end = read_extension(end, book.late_rule.as_ref())?;
        if book.late_rule.is_none() {
            book.warnings.push(format!("the extensions in {ADJUSTMENTS} have no effect without --deadline"));
        }

        let marked = &mut book.entries[index].marked;
        marked.notes.push(format!("the teacher has granted an extension: {}", self.reason));
        extensions.insert(marked.name.clone(), end);
        Ok(())
    }

    /// Changes the points of an entry, and adds a note with the reason.
    fn apply(&self, book: &mut Gradebook<'_>, index: usize) {
        let Some(change) = &self.change else { return };
        let mut entry = book.entries[index].clone();
        let before = entry.marked.withheld.is_none().then(|| book.points(&entry));
        let after = match (change, before) {
            (Change::Set(points), _) => *points,
            (Change::Add(points), Some(before)) => before.saturating_add_signed(*points),
            // The points are added when there is a mark.
            (Change::Add(_), None) => return,
        };

        let is_set = matches!(change, Change::Set(_));
        if is_set {
            // Points from an appeal can be less than a later grading gives.
            let earned = book.earned(&entry);
            if earned > after {
                book.warnings.push(format!(
                    "{ADJUSTMENTS} gives {} {after} points, but grading gives {earned}; if line {} is outdated, remove it",
                    self.student, self.line
                ));
            }
        }

        if before.is_none() {
            let unknown = |part: &Part| Part { points: 0, said: "not graded".to_owned(), ..part.clone() };
            entry.marked.parts = book.parts().iter().map(unknown).collect();
            entry.marked.withheld = None;
            entry.marked.notes.clear();
        }
        let from = before.map_or(String::new(), |points| format!(" from {points}"));
        entry.marked.notes.push(format!("the teacher has adjusted the points{from} to {after}: {}", self.reason));
        entry.adjusted = Some(Adjusted { points: after, is_set: is_set || entry.is_set_by_teacher() });
        book.entries[index] = entry;
    }
}

fn names(entry: &Entry) -> impl Iterator<Item = &str> {
    let own = entry.student.iter().flat_map(|student| [&student.name, &student.login, &student.number]);
    own.chain([&entry.marked.name]).map(String::as_str).filter(|name| !name.is_empty())
}

fn canvas_id(entry: &Entry) -> Option<&String> {
    Some(&entry.student.as_ref()?.canvas.as_ref()?.id)
}

/// Reads `-5`, also in a spreadsheet's form `−5,00`.
fn integer(cell: &str) -> Option<i32> {
    let (whole, fraction) = cell.split_once(['.', ',']).unwrap_or((cell, "0"));
    whole.replace('−', "-").parse().ok().filter(|_| ["0", "00"].contains(&fraction))
}
