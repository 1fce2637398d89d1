//! Counts late days from the present deadline, roster and extensions, also for marks that a regrading keeps.

use super::gradebook::{Entry, Gradebook, LateRule};
use super::roster::{Moment, Roster, deadline, time_in};
use std::collections::BTreeMap;

/// The end of each extension, by the name of its submission. So the members of a team share one.
pub(crate) type Extensions = BTreeMap<String, Moment>;

/// Counts the late days of all entries again, without extensions.
pub(crate) fn count_late_days(book: &mut Gradebook) -> Result<(), String> {
    for entry in &mut book.entries {
        if let Some(student) = entry.student.as_mut().filter(|student| student.submitted.is_empty()) {
            student.submitted = time_in(&entry.marked.name).unwrap_or_default();
        }
    }

    let Some(rule) = &book.late_rule else { return Ok(()) };
    for (time, entry) in times(book)?.into_iter().zip(&mut book.entries) {
        entry.days_late = time.filter(|_| entry.is_submitted).map(|time| rule.days(&time));
    }
    Ok(())
}

/// Returns the time of each entry. All are read together, because only that shows whether the day or the month is first.
fn times(book: &Gradebook) -> Result<Vec<Option<Moment>>, String> {
    let students = book.entries.iter().map(|entry| entry.student.clone().unwrap_or_default()).collect();
    Roster { students, ..Roster::default() }.times()
}

/// Reads the end of an extension, which must be comparable with the deadline.
pub(crate) fn read_extension(text: &str, rule: Option<&LateRule>) -> Result<Moment, String> {
    let Ok(end) = deadline(text) else {
        return Err(format!(
            "expected an extension until a date, such as 2026-11-02 or 2026-11-02 12:00, found {text:?}"
        ));
    };
    if rule.is_some_and(|rule| rule.deadline.has_zone() != end.has_zone()) {
        return Err(format!(
            "only one of the deadline and the extension until {text:?} has a time zone; write both with one, or both without"
        ));
    }
    Ok(end)
}

/// Returns the extensions in Moodle's worksheet. A team has the latest one of its members.
fn extensions_in_roster(book: &Gradebook) -> Extensions {
    let submitted = book.entries.iter().filter(|entry| entry.is_submitted);
    let mut all: Vec<_> =
        submitted.filter_map(|entry| Some((entry.marked.name.clone(), extension_in_roster(entry)?))).collect();
    all.sort_by_key(|(_, end)| end.instant);

    let mut extensions = Extensions::new();
    extensions.extend(all);
    extensions
}

/// Returns the later one of a student's extension and own due date in Moodle. The class has checked that they can be read.
fn extension_in_roster(entry: &Entry) -> Option<Moment> {
    let written = entry.student.as_ref()?.moodle.as_ref()?.own_deadlines();
    written.filter_map(|text| deadline(text).ok()).max_by_key(|end| end.instant)
}

impl Gradebook<'_> {
    /// Applies the extensions of the roster, and the teacher's own, which replace them.
    pub(crate) fn extend_deadlines(&mut self, own: Extensions) -> Result<(), String> {
        let Some(rule) = self.late_rule.clone() else { return Ok(()) };
        let mut extensions = extensions_in_roster(self);
        extensions.extend(own);

        // The deadline of the class may have moved past an extension.
        let is_later = |end: &Moment| end.instant > rule.deadline.instant;
        for (time, entry) in times(self)?.into_iter().zip(&mut self.entries) {
            if let Some(end) = extension_in_roster(entry).filter(|end| !entry.is_submitted && is_later(end)) {
                let (name, end) = (entry.name(), end.text());
                self.warnings.push(format!(
                    "{name} has no submission here, but an extension until {end}; grade again after it"
                ));
            }
            let Some(time) = time.filter(|_| entry.is_submitted) else { continue };

            let extension = extensions.get(&entry.marked.name).filter(|end| is_later(end));
            entry.days_late = Some(time.days_after(extension.unwrap_or(&rule.deadline)));
            entry.marked.notes.extend(extension.map(|end| format!("it has an extension until {}", end.text())));
        }
        Ok(())
    }
}

/// Returns a note that names the last second before a submission is late.
pub fn describe_deadline(deadline: &Moment) -> String {
    format!("note: the deadline is {}", deadline.text())
}
