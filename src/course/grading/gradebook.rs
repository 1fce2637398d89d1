//! The grades of a class: submissions with their students, and the points that late ones lose.

use super::lateness::LateRule;
use super::marks::{Marked, Part};
use super::roster::{Roster, Student};
use crate::assignments::Assignment;

/// The grades of a class.
#[derive(Clone, Debug)]
pub struct Gradebook<'a> {
    /// The assignment.
    pub assignment: &'a Assignment,
    /// The grade of each student: with a roster in its order, then the submissions of others.
    pub entries: Vec<Entry>,
    /// The rule for late submissions, if there is a deadline.
    pub late_rule: Option<LateRule>,
    /// Whether there is a roster.
    pub has_roster: bool,
}

/// The grade of a student.
#[derive(Clone, Debug, Default)]
pub struct Entry {
    /// The submission and its grade.
    pub marked: Marked,
    /// The student; `None` if the roster has no row for this submission.
    pub student: Option<Student>,
    /// Whether there is a submission.
    pub is_submitted: bool,
    /// By how many days the submission is late; `None` if the roster has no time for it.
    pub days_late: Option<u32>,
}

/// The students of a class, with their submissions and the rule for late ones.
#[derive(Clone, Debug, Default)]
pub struct Class {
    /// The roster.
    pub roster: Roster,
    /// The index of each student's submission.
    pub folders: Vec<Option<usize>>,
    /// By how many days each student's submission is late.
    pub days_late: Vec<Option<u32>>,
    /// The rule for late submissions.
    pub late_rule: Option<LateRule>,
}

impl Class {
    /// Assigns the submissions' folders to the students of a roster. Returns the reason if that needs a guess.
    pub fn new(roster: Roster, folders: &[String], late_rule: Option<LateRule>) -> Result<Class, String> {
        let assigned = roster.folders(folders)?;
        let days_late = match late_rule {
            Some(rule) => days_late(&roster, rule)?,
            None => vec![None; roster.students.len()],
        };
        for (place, folder) in assigned.iter().enumerate().filter(|(_, folder)| folder.is_some()) {
            let first = assigned.iter().position(|other| other == folder).unwrap_or(place);
            if days_late[first] != days_late[place] {
                let [one, other] = [first, place].map(|place| roster.students[place].line);
                return Err(format!("lines {one} and {other}: the same submission has two times"));
            }
        }
        Ok(Class { roster, folders: assigned, days_late, late_rule })
    }

    /// Returns the indices of the submissions that belong to no student, out of this number.
    pub fn unlisted(&self, submissions: usize) -> Vec<usize> {
        (0..submissions).filter(|&place| !self.folders.contains(&Some(place))).collect()
    }
}

fn days_late(roster: &Roster, rule: LateRule) -> Result<Vec<Option<u32>>, String> {
    let times = roster.times()?;
    if times.iter().all(Option::is_none) {
        return Err("a deadline needs the time of each submission: expected a column \"submitted\"".to_owned());
    }
    if let Some(place) =
        times.iter().position(|time| time.is_some_and(|time| time.has_zone != rule.deadline.has_zone))
    {
        let Student { line, submitted, .. } = &roster.students[place];
        let (has, lacks) = if rule.deadline.has_zone {
            ("the deadline", submitted.as_str())
        } else {
            (submitted.as_str(), "the deadline")
        };
        return Err(format!(
            "line {line}: {has} has a time zone and {lacks} has none\nWrite both with a time zone, or both without."
        ));
    }
    Ok(times.into_iter().map(|time| time.map(|time| rule.days(time))).collect())
}

impl<'a> Gradebook<'a> {
    /// Creates a gradebook without a roster.
    pub fn new(assignment: &'a Assignment, marked: Vec<Marked>) -> Self {
        let entry = |marked| Entry { marked, is_submitted: true, ..Entry::default() };
        let entries = marked.into_iter().map(entry).collect();
        Gradebook { assignment, entries, late_rule: None, has_roster: false }
    }

    /// Creates a gradebook with an entry for each student of the class. The grades have the order of the folders that the class was created
    /// with.
    pub fn of_class(assignment: &'a Assignment, marked: Vec<Marked>, class: &Class) -> Self {
        // All submissions have the same parts.
        let missing = |part: &Part| Part { points: 0, said: "missing".to_owned(), ..part.clone() };
        let parts: Vec<Part> = marked.first().map_or(Vec::new(), |marked| marked.parts.iter().map(missing).collect());
        let nothing =
            || Marked { notes: vec!["nothing was handed in".to_owned()], parts: parts.clone(), ..Marked::default() };
        let mut entries = Vec::new();
        for ((student, folder), &days_late) in class.roster.students.iter().zip(&class.folders).zip(&class.days_late)
        {
            let grade = folder.and_then(|folder| marked.get(folder).cloned());
            entries.push(Entry {
                is_submitted: grade.is_some(),
                marked: grade.unwrap_or_else(nothing),
                student: Some(student.clone()),
                days_late: days_late.filter(|_| folder.is_some()),
            });
        }
        let unlisted = class.unlisted(marked.len()).into_iter().map(|place| marked[place].clone());
        entries.extend(unlisted.map(|marked| Entry { marked, is_submitted: true, ..Entry::default() }));
        Gradebook { assignment, entries, late_rule: class.late_rule, has_roster: true }
    }

    /// Returns the points that an entry loses for being late.
    pub fn lost(&self, entry: &Entry) -> u32 {
        let before = entry.marked.points(self.assignment);
        self.late_rule.zip(entry.days_late).map_or(0, |(rule, days)| rule.lost(days, before))
    }

    /// Returns the points of an entry, after those that it loses for being late.
    pub fn points(&self, entry: &Entry) -> u32 {
        entry.marked.points(self.assignment) - self.lost(entry)
    }

    /// Returns notes for the teacher about an entry, in addition to those about the submission.
    pub fn remarks(&self, entry: &Entry) -> Vec<&'static str> {
        let is_unlisted = self.has_roster && entry.student.is_none();
        let has_no_time = self.late_rule.is_some() && entry.is_submitted && entry.days_late.is_none();
        let remarks = [
            (is_unlisted, "the roster has no row for this folder"),
            (
                has_no_time && !is_unlisted,
                "the roster has no time for this submission, so it lost no points for being late",
            ),
        ];
        remarks.into_iter().filter(|(applies, _)| *applies).map(|(_, remark)| remark).collect()
    }
}

impl Entry {
    /// Returns a name for people: the folder, or the student who handed in nothing.
    pub fn name(&self) -> &str {
        match &self.student {
            Some(student) if !self.is_submitted => student.label(),
            _ => &self.marked.name,
        }
    }
}
