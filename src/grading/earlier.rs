//! Keeps the marks of the other students when some are graded again. They are read from the record of the earlier grading.

use super::gradebook::{Class, Entry, Gradebook, Marked, NO_TIME, Outcome, UNLISTED};
use super::lateness::count_late_days;
use super::roster::{cells, renamed};
use pessimist_course::exam::examiner::Case;
use pessimist_course::exam::oral_exam::Question;
use pessimist_course::exam::{Part, memo};
use pessimist_course::handing_in::listing::archive_stem;
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;

#[derive(Deserialize)]
struct Earlier {
    submissions: Vec<EarlierEntry>,
}

#[derive(Deserialize)]
struct EarlierEntry {
    /// Empty for a student who has handed in nothing.
    submission: String,
    /// `None` if it is not marked.
    points: Option<u32>,
    tests: Vec<EarlierTest>,
    parts: Vec<EarlierPart>,
    notes: Vec<String>,
    questions: Vec<Question>,
    student: Option<Identity>,
    late: Option<Late>,
}

#[derive(Deserialize)]
struct EarlierTest {
    test: String,
    state: String,
    of: u32,
    found: String,
}

#[derive(Deserialize)]
struct EarlierPart {
    part: String,
    points: u32,
    of: u32,
    said: String,
}

#[derive(Deserialize)]
struct Identity {
    name: String,
    number: String,
    login: String,
}

#[derive(Deserialize)]
struct Late {
    days: Option<u32>,
}

/// Withholds the 0 points of the students without a submission, because only the folder with this name was looked at.
pub fn withhold_others(class: &mut Class, name: &str) {
    for (student, _) in class.roster.students.iter_mut().zip(&class.folders).filter(|(_, folder)| folder.is_none()) {
        student.doubt = Some(format!("only {name} was graded"));
    }
}

/// Returns each submission of an earlier grading, with the points for its memo.
pub fn earlier_memos(json: &Value) -> BTreeMap<String, u32> {
    let entries = Earlier::deserialize(json).map_or(Vec::new(), |earlier| earlier.submissions);
    let memos = entries.iter().map(|entry| {
        let name = archive_stem(&entry.submission).unwrap_or(&entry.submission);
        (name.to_owned(), entry.parts.iter().find(|it| it.part == memo::PART).map_or(0, |it| it.points))
    });
    memos.collect()
}

/// Returns a line for each student whose points differ from those in an earlier `marks.csv`, which the teacher may have edited.
pub fn changed_points(book: &Gradebook, csv: &[u8]) -> Vec<String> {
    let now = rows_with_points(book.as_csv(',').as_bytes());
    let changes = rows_with_points(csv).into_iter().filter_map(|[submission, name, before]| {
        let same_folder =
            now.iter().find(|row| row[0] == submission && (name.is_empty() || row[1].is_empty() || row[1] == name));
        let row = same_folder.or_else(|| now.iter().find(|row| !name.is_empty() && row[1] == name));
        let row = row.or_else(|| {
            let present = renamed(&submission, now.iter().map(|row| row[0].as_str()))?;
            now.iter().find(|row| row[0] == present)
        });
        let after = row.map_or("no mark", |row| &row[2]);
        let student = if name.is_empty() { submission } else { name };
        (before != after && !student.is_empty()).then(|| format!("{student}: {before} before, {after} now"))
    });
    changes.collect()
}

/// Returns the submission, the name and the points in each row of a `marks.csv` that has points.
fn rows_with_points(csv: &[u8]) -> Vec<[String; 3]> {
    let mut found = Vec::new();
    // A spreadsheet may have saved it with another separator.
    for rows in [',', ';', '\t'].map(|separator| cells(csv, separator)) {
        let Some((headings, rows)) = rows.split_first() else { continue };
        let columns = ["submission", "name", "points"].map(|name| headings.iter().position(|it| it == name));
        for row in rows {
            found.push(columns.map(|column| column.and_then(|it| row.get(it)).map_or("", |it| it.trim()).to_owned()));
        }
    }
    found.retain(|[.., points]| !points.is_empty());
    found
}

/// Adds the earlier marks of all submissions that have no new mark, and returns their names. Their late days are counted again. Fails with
/// the reason if one of these marks would change in another way, or would not fit beside the new ones.
pub fn keep_earlier_marks(book: &mut Gradebook, json: &Value) -> Result<Vec<String>, String> {
    let earlier = Earlier::deserialize(json).map_err(|error| format!("it cannot be read ({error})"))?;
    let graded: Vec<Entry> = book.entries.iter().filter(|entry| entry.is_submitted).cloned().collect();
    let mut others = earlier.submissions;
    follow_students(&mut others, book);
    others.retain(|other| !graded.iter().any(|entry| other.is_replaced_by(entry)));
    if others.iter().all(|other| other.submission.is_empty() || other.points.is_none()) {
        // No marks are at stake. A folder that could not be marked has probably been removed.
        return Ok(Vec::new());
    }
    let mut kept = Vec::new();
    for other in &others {
        if other.student.is_some() && !book.has_roster {
            return Err("they were graded with a roster".to_owned());
        }
        let index = book.entries.iter().position(|entry| other.is_of_student(entry));
        let is_withheld =
            |it: &Entry| it.is_submitted && it.marked.name == other.submission && it.marked.withheld.is_some();
        let index = index.or_else(|| book.entries.iter().position(is_withheld));
        if index.is_none() && other.submission.is_empty() {
            continue;
        }
        let entry = other.entry(book, index)?;
        kept.extend(entry.is_submitted.then(|| other.submission.clone()));
        match index {
            Some(index) => book.entries[index] = entry,
            None => book.entries.push(entry),
        }
    }
    if !book.has_roster {
        book.entries.sort_by(|one, other| one.marked.name.cmp(&other.marked.name));
    }
    align_parts(book)?;
    count_late_days(book)?;
    kept.sort();
    kept.dedup();
    Ok(kept)
}

/// Gives earlier entries the present names of their students and uploads, so that nobody gets a second row.
fn follow_students(earlier: &mut [EarlierEntry], book: &Gradebook) {
    let former_names: Vec<String> = earlier.iter().map(|entry| entry.submission.clone()).collect();
    for entry in earlier {
        if let Some(identity) = &mut entry.student {
            identity.follow(book);
            continue;
        }

        let name = renamed(&entry.submission, book.entries.iter().map(|entry| entry.marked.name.as_str()));
        if let Some(name) = name.filter(|name| renamed(name, former_names.iter().map(String::as_str)).is_some()) {
            entry.submission = name.to_owned();
        }
    }
}

impl Identity {
    /// Takes over a changed name or login from the only student with this number.
    fn follow(&mut self, book: &Gradebook) {
        let students = book.entries.iter().filter_map(|entry| entry.student.as_ref());
        let mut fitting = students.filter(|student| !self.number.is_empty() && student.number == self.number);
        let (Some(student), None) = (fitting.next(), fitting.next()) else { return };

        // The number alone is not enough, because a roster can number its rows.
        let is_from_platform = student.canvas.is_some() || student.is_participant();
        let is_same = |now: &str, former: &str| !now.is_empty() && now == former;
        if is_from_platform || is_same(&student.name, &self.name) || is_same(&student.login, &self.login) {
            (self.name, self.login) = (student.name.clone(), student.login.clone());
        }
    }
}

/// Gives all entries the same parts, which are the columns of a table.
fn align_parts(book: &mut Gradebook) -> Result<(), String> {
    let most = book.entries.iter().map(|entry| &entry.marked.parts).max_by_key(|parts| parts.len());
    let most = most.cloned().unwrap_or_default();
    for entry in book.entries.iter_mut().filter(|entry| !entry.marked.parts.is_empty()) {
        let parts = &mut entry.marked.parts;
        for (index, part) in most.iter().enumerate() {
            if parts.iter().any(|own| own.name == part.name) {
                continue;
            }
            // A class has cases if any submission has one, so a single student can lack this part.
            if part.name != Case::part().name {
                return Err(format!("only one of the two gradings has points for {}", part.name));
            }
            parts.insert(index, Part { said: "missing".to_owned(), ..Case::part() });
        }
    }
    Ok(())
}

impl EarlierEntry {
    fn is_of_student(&self, entry: &Entry) -> bool {
        let both = self.student.as_ref().zip(entry.student.as_ref());
        both.is_some_and(|(old, new)| (&old.name, &old.number, &old.login) == (&new.name, &new.number, &new.login))
    }

    fn is_replaced_by(&self, entry: &Entry) -> bool {
        // A grading that has failed must not take a mark away, except a 0 for code that never ran.
        let has_run = self.tests.first().and_then(EarlierTest::outcome).is_some();
        if entry.marked.withheld.is_some() && (has_run || self.points > Some(0)) && !self.submission.is_empty() {
            return false;
        }

        let name = entry.marked.name.as_str();
        self.submission == name || archive_stem(&self.submission) == Some(name) || self.is_of_student(entry)
    }

    /// Returns the entry for the new gradebook. `index` is that of its student there.
    fn entry(&self, book: &Gradebook, index: Option<usize>) -> Result<Entry, String> {
        let name = &self.submission;
        let tests = self.tests.iter().map(|test| (test.test.as_str(), test.of));
        if self.points.is_some() && tests.ne(book.assignment.exam.iter().map(|test| (test.name, test.points))) {
            return Err(format!("{name} has no new mark, and the assignment had other tests or points then"));
        }
        let parts = self.parts.iter().map(|it| Part {
            name: it.part.clone(),
            points: it.points,
            of: it.of,
            said: it.said.clone(),
        });
        let mut entry = Entry {
            marked: Marked {
                name: name.clone(),
                outcomes: self.tests.iter().map_while(EarlierTest::outcome).collect(),
                parts: parts.collect(),
                questions: self.questions.clone(),
                ..Marked::default()
            }
            .with_written_notes(&self.notes),
            student: index.and_then(|index| book.entries[index].student.clone()),
            is_submitted: !name.is_empty(),
            days_late: self.late.as_ref().and_then(|late| late.days),
            adjusted: None,
        };
        // The notes end with the remarks, which each format adds again.
        entry.marked.notes.pop_if(|note| note == NO_TIME);
        let was_unlisted = entry.marked.notes.pop_if(|note| note == UNLISTED).is_some();
        if book.remarks(&entry).contains(&UNLISTED) && !was_unlisted {
            return Err(format!("{name} was graded with another roster"));
        }

        // The deadline may move. But if the same late days now cost other points, the teacher has probably forgotten an option.
        let has_lost_deadline = self.late.is_some() && book.late_rule.is_none();
        if self.points.is_some_and(|points| points != book.points(&entry) || has_lost_deadline) {
            return Err(
                "they were graded with another rule for late submissions, or their points were edited".to_owned()
            );
        }
        Ok(entry)
    }
}

impl EarlierTest {
    /// Reverses [`Outcome::describe`]; `None` if the test was not run.
    fn outcome(&self) -> Option<Outcome> {
        let seconds = self.found.split(' ').find_map(|word| word.parse().ok()).unwrap_or_default();
        let all = [
            Outcome::Passed,
            Outcome::Failed(self.found.clone()),
            Outcome::Endless(seconds),
            Outcome::Void(self.found.clone()),
        ];
        all.into_iter().find(|outcome| outcome.describe().0 == self.state)
    }
}
