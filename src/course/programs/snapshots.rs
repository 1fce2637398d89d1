//! Snapshots of a student's own scenarios: what happened in a run, kept in a file, so that a change of behaviour shows.
//!
//! As with insta, a new or changed snapshot is written next to the accepted one, with `.new` after its name.

use super::files::{discard, read_text, write_text};
use crate::skeletons::test_list::PUBLIC;
use pessimist_node::{EventId, Fact};
use pessimist_trace::{EventKind, Trace, fact_words};
use similar::{Algorithm, DiffOp, DiffTag, capture_diff_slices, group_diff_ops};
use std::io;
use std::path::Path;

/// Maximum number of lines of a difference, and the number of equal lines around each change. Our choice.
const SHOWN: usize = 40;
const CONTEXT: usize = 2;

/// Number of lines of each side, from their first difference on, that are matched with each other. Our choice: the time grows with its square.
const WINDOW: usize = 5000;

/// The beginning of a snapshot's last line, which goes on with the version. Snapshots of version 0.4.0 and earlier lack this line.
const WRITTEN_BY: &str = "# written by Pessimist ";

const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The operations, facts and faults of a run, one per line, each with its event.
pub struct Snapshot(Vec<(EventId, String)>);

/// The difference between an accepted snapshot and a run.
pub struct Difference {
    /// The number of the first different line in the accepted file.
    pub line: usize,
    /// The run's event at this line; `None` if the run has no more lines.
    pub event: Option<EventId>,
    /// The changes as a diff. `-` marks those only in the accepted file, and `+` those only in the run.
    pub lines: Vec<String>,
    /// A sentence about the version of Pessimist, if another one has written the accepted file.
    pub version_note: Option<String>,
}

/// The two files of one scenario's snapshot.
pub struct Files<'a> {
    folder: &'a Path,
    /// The paths in the student's folder.
    pub accepted: String,
    pub pending: String,
}

impl Snapshot {
    /// Returns the snapshot of a run. It has no notes and no event numbers, because printing changes both. It has no times and no
    /// messages, because nearly every edit of a protocol changes them.
    pub fn from_trace(trace: &Trace) -> Snapshot {
        let is_kept = |id: &EventId| match trace.record(*id).kind() {
            EventKind::Fact => !matches!(trace.fact(*id), Some(Fact::Note(_))),
            kind => matches!(kind, EventKind::Operation | EventKind::Fault),
        };
        let line = |id: EventId| (id, fact_words(trace, id).replace(['\r', '\n'], " ").trim().to_owned());
        Snapshot(trace.ids().filter(is_kept).map(line).filter(|(_, words)| !words.is_empty()).collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Compares the run with the text of an accepted snapshot. Empty lines and the spaces around a line do not count.
    pub fn difference(&self, accepted: &str) -> Option<Difference> {
        let numbered = accepted.lines().map(str::trim).zip(1..);
        let numbered = numbered.filter(|(line, _)| !line.is_empty() && !line.starts_with(WRITTEN_BY));
        let (old, numbers): (Vec<&str>, Vec<usize>) = numbered.unzip();
        let new: Vec<&str> = self.0.iter().map(|(_, words)| words.as_str()).collect();
        let first = (0..old.len().max(new.len())).find(|&index| old.get(index) != new.get(index))?;
        let line_at = |index: usize| numbers.get(index).copied().unwrap_or(numbers.last().map_or(1, |last| last + 1));

        let end = first + WINDOW;
        let mut lines = diff_lines(&old[..old.len().min(end)], &new[..new.len().min(end)], &line_at);
        if lines.len() > SHOWN || old.len().max(new.len()) > end {
            lines.truncate(SHOWN);
            lines.push(format!("  .. more differences can follow: at most {SHOWN} lines are shown"));
        }

        Some(Difference {
            line: line_at(first),
            event: self.0.get(first).map(|(event, _)| *event),
            lines,
            version_note: version_note(accepted),
        })
    }

    fn text(&self) -> String {
        let lines: String = self.0.iter().map(|(_, words)| format!("{words}\n")).collect();
        format!("{lines}{WRITTEN_BY}{VERSION}\n")
    }
}

fn version_note(accepted: &str) -> Option<String> {
    let version =
        accepted.lines().find_map(|line| line.trim().strip_prefix(WRITTEN_BY)).unwrap_or("0.4.0 or earlier");
    (version != VERSION).then(|| {
        format!(
            "Pessimist's version has changed, from {version} to {VERSION}. That can change a run with faults, \
             also if your program is the same"
        )
    })
}

/// Returns the name of the files that belong to a scenario. It has the subfolder, because scenarios in two of them can have the same name.
pub fn name_of(scenario: &str) -> &str {
    let within = scenario.strip_prefix(PUBLIC).unwrap_or(scenario);
    within.rsplit_once('.').map_or(within, |(stem, _)| stem)
}

impl<'a> Files<'a> {
    /// Returns the files for a scenario such as `scenarios/mine.ron`.
    pub fn new(folder: &'a Path, scenario: &str) -> Self {
        let name = name_of(scenario);
        Files { folder, accepted: format!("snapshots/{name}.txt"), pending: format!("snapshots/{name}.txt.new") }
    }

    /// Returns the text of the accepted snapshot, if there is one.
    pub fn read(&self) -> io::Result<Option<String>> {
        match read_text(&self.folder.join(&self.accepted)) {
            Err(error) if matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory) => Ok(None),
            read => read.map(Some),
        }
    }

    /// Writes a snapshot to one of the two paths.
    pub fn write(&self, path: &str, snapshot: &Snapshot) -> io::Result<()> {
        write_text(&self.folder.join(path), &snapshot.text())
    }

    /// Removes the pending snapshot of an earlier version of the program. Usually there is none.
    pub fn discard_pending(&self) {
        discard(&self.folder.join(&self.pending));
    }
}

/// Returns each change with the equal lines around it. `line_at` gives the number that an old line has in its file.
fn diff_lines(old: &[&str], new: &[&str], line_at: &dyn Fn(usize) -> usize) -> Vec<String> {
    let mut lines = Vec::new();
    for group in group_diff_ops(capture_diff_slices(Algorithm::Myers, old, new), CONTEXT) {
        if !lines.is_empty() {
            lines.push(format!("@@ line {}", line_at(group[0].old_range().start)));
        }
        lines.extend(group.iter().flat_map(|change| marked(change, old, new)));
    }
    lines
}

fn marked(change: &DiffOp, old: &[&str], new: &[&str]) -> Vec<String> {
    let with_sign =
        |sign: char, lines: &[&str]| lines.iter().map(|line| format!("{sign} {line}")).collect::<Vec<_>>();
    let (tag, removed, added) = change.as_tag_tuple();
    if tag == DiffTag::Equal {
        return with_sign(' ', &old[removed]);
    }

    // A change that is too long to be shown must still show lines of both sides.
    let mut lines = with_sign('-', &old[removed.clone()]);
    if removed.len() > SHOWN / 2 && !added.is_empty() && removed.len() + added.len() > SHOWN {
        lines.truncate(SHOWN / 2);
        lines.push(format!("- .. and {} more", removed.len() - SHOWN / 2));
    }
    [lines, with_sign('+', &new[added])].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn difference(accepted: &str, run: &str) -> Option<(usize, String)> {
        let snapshot = Snapshot(run.split_whitespace().map(|word| (EventId(0), word.to_owned())).collect());
        snapshot.difference(accepted).map(|difference| (difference.line, difference.lines.join("|")))
    }

    #[test]
    fn a_difference_marks_only_the_lines_that_differ() {
        assert_eq!(difference("\n a \n\nb", "a b"), None);
        assert_eq!(
            difference("a\nb\nc\n\nd\ne\nf\ng\n", "a b c e x g"),
            Some((5, "  b|  c|- d|  e|- f|+ x|  g".to_owned()))
        );
        assert_eq!(difference("a\n", "a b"), Some((2, "  a|+ b".to_owned())));
        assert_eq!(difference("a\nb\n", ""), Some((1, "- a|- b".to_owned())));
        let (_, long) = difference(&"a\n".repeat(300), &"b ".repeat(300)).unwrap();
        assert!(long.starts_with("- a|- a|") && long.contains("|- .. and 280 more|+ b|+ b|"), "{long}");
        assert_eq!(long.split('|').count(), SHOWN + 1);
    }

    #[test]
    fn distant_changes_are_all_shown() {
        let (_, lines) = difference("a\nb\nc\nd\ne\nf\ng\nh\n", "x b c d e f g y").unwrap();
        assert_eq!(lines, "- a|+ x|  b|  c|@@ line 6|  f|  g|- h|+ y");
    }

    #[test]
    fn a_difference_names_the_version_only_if_it_has_changed() {
        let snapshot = |word: &str| Snapshot(vec![(EventId(0), word.to_owned())]);
        let accepted = snapshot("old").text();
        assert!(snapshot("old").difference(&accepted).is_none());
        assert!(snapshot("old").difference("old").is_none());

        let note = |accepted: &str| snapshot("new").difference(accepted).unwrap().version_note;
        assert_eq!(note(&accepted), None);
        assert!(note("old").unwrap().contains("from 0.4.0 or earlier to"));
        assert!(note(&accepted.replace(VERSION, "0.4.9")).unwrap().contains("from 0.4.9 to"));
    }
}
