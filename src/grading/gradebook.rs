//! Grades: of one submission, and of a class with its students and the points that late submissions lose.
//!
//! All formats show one gradebook, so a class is graded once and the files agree. The times of submissions come from the roster, because
//! the machine that grades does not know them.

use super::lateness::read_extension;
use super::roster::{Moment, Roster, Student};
use pessimist_course::assignments::{Assignment, Test};
use pessimist_course::exam::Part;
use pessimist_course::exam::oral_exam::Question;
use pessimist_course::handing_in::listing::archive_stem;
use serde::{Deserialize, Serialize};

/// The outcome of a test. The parts of a grading store it with these names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    Passed,
    /// The test failed, with this finding.
    Failed(String),
    /// The test exceeded this number of CPU seconds.
    Endless(u64),
    /// The test gave no result, for this reason.
    Void(String),
}

impl Outcome {
    /// Returns a short status and an explanation.
    pub fn describe(&self) -> (&'static str, String) {
        match self {
            Outcome::Passed => ("passed", String::new()),
            Outcome::Failed(found) => ("failed", found.clone()),
            Outcome::Endless(seconds) => {
                ("no end", format!("no end after {seconds} CPU seconds: a handler loops or does far too much"))
            }
            Outcome::Void(why) => ("no result", why.clone()),
        }
    }

    /// Returns whether the test did not end.
    pub fn is_endless(&self) -> bool {
        matches!(self, Outcome::Endless(_))
    }
}

/// A submission and its grade.
#[derive(Clone, Debug, Default)]
pub struct Marked {
    pub name: String,
    /// The outcome of each test of the exam; empty if the tests were not run.
    pub outcomes: Vec<Outcome>,
    pub parts: Vec<Part>,
    /// The reason if the submission has no grade, not even 0 points.
    pub withheld: Option<String>,
    pub notes: Vec<String>,
    /// Oral exam questions, if requested.
    pub questions: Vec<Question>,
}

/// In files and reports, the first note of a submission that has no grade. The second one is the reason.
const NOT_MARKED: &str = "not marked";

/// The remarks about an entry.
pub(crate) const UNLISTED: &str = "the roster has no row for this folder";
pub(crate) const NO_TIME: &str = "the roster has no time for this submission, so it lost no points for being late";

impl Marked {
    /// Returns the entry of a submission that could not be graded for this reason.
    pub(crate) fn withheld(name: &str, why: &str) -> Marked {
        Marked { name: name.to_owned(), withheld: Some(why.to_owned()), ..Marked::default() }
    }

    /// Returns the notes as files and reports have them.
    pub(crate) fn written_notes(&self) -> impl Iterator<Item = &str> {
        let withheld = self.withheld.iter().flat_map(|why| [NOT_MARKED, why]);
        withheld.chain(self.notes.iter().map(String::as_str))
    }

    /// Adds the notes from a file, which [`Marked::written_notes`] has returned.
    pub(crate) fn with_written_notes(self, notes: &[String]) -> Marked {
        match notes {
            [first, why, others @ ..] if first == NOT_MARKED && self.outcomes.is_empty() => {
                Marked { withheld: Some(why.clone()), notes: others.to_vec(), ..self }
            }
            _ => Marked { notes: notes.to_vec(), ..self },
        }
    }

    pub fn points(&self, assignment: &Assignment) -> u32 {
        let passed = assignment.exam.iter().zip(&self.outcomes).filter(|(_, outcome)| **outcome == Outcome::Passed);
        passed.map(|(test, _)| test.points).sum::<u32>() + self.parts.iter().map(|part| part.points).sum::<u32>()
    }

    pub fn max_points(&self, assignment: &Assignment) -> u32 {
        assignment.points() + self.parts.iter().map(|part| part.of).sum::<u32>()
    }

    /// Iterates over the tests of the exam, each with its status and explanation.
    pub(crate) fn each<'a>(&'a self, assignment: &'a Assignment) -> impl Iterator<Item = Taken<'a>> {
        assignment.exam.iter().enumerate().map(|(index, test)| {
            let (state, found) = self.outcomes.get(index).map_or(("not run", String::new()), Outcome::describe);
            Taken { test, is_passed: self.outcomes.get(index) == Some(&Outcome::Passed), state, found }
        })
    }
}

/// A test with its outcome for one submission.
pub(crate) struct Taken<'a> {
    pub test: &'a Test,
    pub is_passed: bool,
    /// The status and the explanation: see [`Outcome::describe`].
    pub state: &'static str,
    pub found: String,
}

impl Taken<'_> {
    pub fn earned(&self) -> u32 {
        if self.is_passed { self.test.points } else { 0 }
    }
}

#[derive(Clone, Debug)]
pub struct Gradebook<'a> {
    pub assignment: &'a Assignment,
    /// The grade of each student: with a roster in its order, then the submissions of others.
    pub entries: Vec<Entry>,
    /// The rule for late submissions, if there is a deadline.
    pub late_rule: Option<LateRule>,
    pub has_roster: bool,
    /// Warnings for the teacher about single marks.
    pub warnings: Vec<String>,
}

#[derive(Clone, Debug, Default)]
pub struct Entry {
    pub marked: Marked,
    /// The student; `None` if the roster has no row for this submission.
    pub student: Option<Student>,
    pub is_submitted: bool,
    /// By how many days the submission is late; `None` if the roster has no time for it.
    pub days_late: Option<u32>,
    pub adjusted: Option<Adjusted>,
}

/// The points of an entry after the teacher's adjustments.
#[derive(Clone, Copy, Debug)]
pub struct Adjusted {
    pub points: u32,
    /// Whether an adjustment sets the points, whatever the tests or the platform say.
    pub is_set: bool,
}

/// The students of a class, with their submissions and the rule for late ones.
#[derive(Clone, Debug, Default)]
pub struct Class {
    pub roster: Roster,
    /// The index of each student's submission.
    pub folders: Vec<Option<usize>>,
    /// By how many days each student's submission is late.
    pub days_late: Vec<Option<u32>>,
    pub late_rule: Option<LateRule>,
}

impl Class {
    /// Assigns the submissions' folders to the students of a roster. Returns the reason if that needs a guess.
    pub fn new(mut roster: Roster, folders: &[String], late_rule: Option<LateRule>) -> Result<Class, String> {
        let assigned = roster.folders(folders)?;
        roster.add_times_from(folders, &assigned);
        let days_late = match &late_rule {
            Some(rule) => days_late(&roster, rule)?,
            None => vec![None; roster.students.len()],
        };
        for (index, folder) in assigned.iter().enumerate().filter(|(_, folder)| folder.is_some()) {
            let first = assigned.iter().position(|other| other == folder).unwrap_or(index);
            if days_late[first] != days_late[index] {
                let [one, other] = [first, index].map(|index| roster.students[index].line);
                return Err(format!("lines {one} and {other}: the same submission has two times"));
            }
        }
        Ok(Class { roster, folders: assigned, days_late, late_rule })
    }

    /// Returns the indices of the submissions that belong to no student, out of this number.
    pub fn unlisted(&self, submissions: usize) -> Vec<usize> {
        (0..submissions).filter(|&index| !self.folders.contains(&Some(index))).collect()
    }
}

/// Gives folders that are not marked to the students who have no other one, so that these do not get 0 points for handing in nothing.
/// `folders` has the names of the class's submissions, and from the index `first` those that are not marked.
pub fn add_unmarked(class: &mut Class, folders: &[String], first: usize) {
    let stems: Vec<String> = folders.iter().map(|name| archive_stem(name).unwrap_or(name).to_owned()).collect();
    for (index, students) in class.roster.candidates(&stems).into_iter().enumerate().skip(first) {
        for student in students {
            class.folders[student].get_or_insert(index);
        }
    }
}

/// Withholds the 0 points of students whose work can be in another folder. `folders` is as for [`add_unmarked`]. Returns the reasons.
pub fn add_doubts(class: &mut Class, folders: &[String]) -> Vec<String> {
    class.roster.add_doubts(folders, &class.folders)
}

fn days_late(roster: &Roster, rule: &LateRule) -> Result<Vec<Option<u32>>, String> {
    let times = roster.times()?;
    if times.iter().all(Option::is_none) {
        return Err("a deadline needs the time of each submission: expected a column \"submitted\"".to_owned());
    }
    if let Some(index) =
        times.iter().position(|time| time.as_ref().is_some_and(|time| time.has_zone() != rule.deadline.has_zone()))
    {
        let Student { line, submitted, .. } = &roster.students[index];
        let (has, lacks) = if rule.deadline.has_zone() {
            ("the deadline", submitted.as_str())
        } else {
            (submitted.as_str(), "the deadline")
        };
        return Err(format!(
            "line {line}: {has} has a time zone and {lacks} has none\nWrite both with a time zone, or both without."
        ));
    }

    for student in &roster.students {
        for end in student.moodle.iter().flat_map(|row| row.own_deadlines()) {
            read_extension(end, Some(rule)).map_err(|why| {
                format!("line {}: {why}\nCorrect the status or the due date in this row.", student.line)
            })?;
        }
    }
    Ok(times.into_iter().map(|time| time.map(|time| rule.days(&time))).collect())
}

impl<'a> Gradebook<'a> {
    pub fn new(assignment: &'a Assignment, marked: Vec<Marked>) -> Self {
        let entry = |marked| Entry { marked, is_submitted: true, ..Entry::default() };
        let entries = marked.into_iter().map(entry).collect();
        Gradebook { assignment, entries, late_rule: None, has_roster: false, warnings: Vec::new() }
    }

    /// Creates a gradebook with an entry for each student of the class. The grades have the order of the folders that the class was created
    /// with.
    pub fn of_class(assignment: &'a Assignment, marked: Vec<Marked>, class: &Class) -> Self {
        // All submissions have the same parts.
        let missing = |part: &Part| Part { points: 0, said: "missing".to_owned(), ..part.clone() };
        let graded = marked.iter().find(|marked| marked.withheld.is_none());
        let parts: Vec<Part> = graded.map_or(Vec::new(), |marked| marked.parts.iter().map(missing).collect());
        let nothing =
            || Marked { notes: vec!["nothing was handed in".to_owned()], parts: parts.clone(), ..Marked::default() };
        let mut entries = Vec::new();
        for ((student, folder), &days_late) in class.roster.students.iter().zip(&class.folders).zip(&class.days_late)
        {
            let grade = folder.and_then(|folder| marked.get(folder).cloned());
            let doubted = student.doubt.as_ref().map(|why| Marked::withheld("", why));
            entries.push(Entry {
                is_submitted: grade.is_some(),
                marked: grade.or(doubted).unwrap_or_else(nothing),
                student: Some(student.clone()),
                days_late: days_late.filter(|_| folder.is_some()),
                adjusted: None,
            });
        }
        let unlisted = class.unlisted(marked.len()).into_iter().map(|index| marked[index].clone());
        entries.extend(unlisted.map(|marked| Entry { marked, is_submitted: true, ..Entry::default() }));
        Gradebook { assignment, entries, late_rule: class.late_rule.clone(), has_roster: true, warnings: Vec::new() }
    }

    /// Returns the points that an entry loses for being late.
    pub fn lost(&self, entry: &Entry) -> u32 {
        let before = entry.marked.points(self.assignment);
        self.late_rule.as_ref().zip(entry.days_late).map_or(0, |(rule, days)| rule.lost(days, before))
    }

    /// Returns the points of an entry, after those that it loses for being late.
    pub(crate) fn earned(&self, entry: &Entry) -> u32 {
        entry.marked.points(self.assignment) - self.lost(entry)
    }

    /// Returns the final points of an entry.
    pub fn points(&self, entry: &Entry) -> u32 {
        entry.adjusted.map_or_else(|| self.earned(entry), |adjusted| adjusted.points)
    }

    /// Returns notes for the teacher about an entry, in addition to those about the submission.
    pub fn remarks(&self, entry: &Entry) -> Vec<&'static str> {
        let is_unlisted = self.has_roster && entry.student.is_none();
        if entry.marked.withheld.is_some() {
            return Vec::new();
        }
        let has_no_time = self.late_rule.is_some() && entry.is_submitted && entry.days_late.is_none();
        let remarks = [(is_unlisted, UNLISTED), (has_no_time && !is_unlisted, NO_TIME)];
        remarks.into_iter().filter(|(applies, _)| *applies).map(|(_, remark)| remark).collect()
    }
}

impl Entry {
    pub(crate) fn is_set_by_teacher(&self) -> bool {
        self.adjusted.is_some_and(|adjusted| adjusted.is_set)
    }

    /// Returns a name for people: the folder, or the student who handed in nothing.
    pub fn name(&self) -> &str {
        match &self.student {
            Some(student) if !self.is_submitted => student.label(),
            _ => &self.marked.name,
        }
    }
}

/// The rule for late submissions. Each day that has begun after the deadline counts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LateRule {
    pub deadline: Moment,
    pub points_a_day: u32,
    /// The number of days that cost nothing.
    pub free_days: u32,
    /// The last day on which a submission gets points, counted from the deadline.
    pub last_day: Option<u32>,
}

impl LateRule {
    /// Returns by how many days a submission is late.
    pub fn days(&self, submitted: &Moment) -> u32 {
        submitted.days_after(&self.deadline)
    }

    /// Returns the points that a submission loses of these `points`.
    pub fn lost(&self, days: u32, points: u32) -> u32 {
        if self.last_day.is_some_and(|last| days > last) {
            return points;
        }
        days.saturating_sub(self.free_days).saturating_mul(self.points_a_day).min(points)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_begun_day_costs_points_until_the_last_one() {
        let at = |time: &str| crate::deadline(&format!("2026-11-{time}")).unwrap();
        let rule = LateRule { deadline: at("02 12:00:00"), points_a_day: 10, free_days: 1, last_day: Some(3) };
        let times = ["01", "02 12:00:00", "02 12:00:01", "03 12:00:00", "03 12:00:01", "05 12:00:01"];
        let days = times.map(|time| rule.days(&at(time)));
        assert_eq!(days, [0, 0, 1, 1, 2, 4]);
        assert_eq!([0, 1, 2, 3, 4].map(|days| rule.lost(days, 90)), [0, 0, 10, 20, 90]);
        assert_eq!((rule.lost(3, 5), LateRule { last_day: None, ..rule }.lost(100, 90)), (5, 90));
    }
}
