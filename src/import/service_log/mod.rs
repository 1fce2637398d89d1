//! Reads the log of a real service as the events of a run, so that the same checks can judge it.
//!
//! A file consists of `records`, in which `objects` finds the events: JSON objects with a time, a node and a fact (`line`). The
//! clocks of real nodes differ, so their times decide only what each node's own order and the messages leave open (`order`). Whatever
//! the log leaves uncertain goes into the `notes`.

mod content;
mod line;
mod nodes;
mod notes;
mod objects;
mod order;
mod pairs;
mod prefix;
mod promises;
mod records;
mod remains;
mod results;
mod signs;
mod time;
mod values;

pub use promises::allowed_promises;

use crate::vector_log::unsupported_format;
use line::{Kind, Line, Reader};
use nodes::Nodes;
use notes::{Notes, Oddity, Place};
use objects::Damage;
use pessimist_check::{DamagedLine, Gap, Missing};
use pessimist_node::{Cluster, LocalTime};
use pessimist_program::Read;
use pessimist_trace::{Decoded, Entry, TraceFile, count_of, decode, grouped, plain};
use records::Record;
use remains::Remains;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// Maximum number of events in all files of a log: our choice. Each needs about 600 bytes of memory.
const MOST_EVENTS: usize = 5_000_000;

/// Maximum length of a line in MiB: our choice. Its JSON can need thirty times as much memory.
pub const LONGEST_LINE_MEBIBYTES: usize = 64;

/// The events of a service, in an order in which they can have happened.
pub struct ServiceLog {
    /// The nodes, in groups that their lines suggest.
    pub cluster: Cluster,
    /// Their times count from `origin`.
    pub entries: Vec<Entry>,
    /// The earliest time in the log, in nanoseconds since 1970.
    pub origin: LocalTime,
    /// A sentence that counts the files, nodes and facts.
    pub coverage: String,
    /// Remarks about the log, which are shown with the verdicts.
    pub notes: Vec<String>,
    /// The evidence that is missing, or may be.
    pub gaps: Vec<Gap>,
    /// The lines that are left out, but still show their fact.
    pub damaged: Vec<DamagedLine>,
    /// The remark about equal times, for promises about real time.
    pub ties: Option<String>,
    /// The nodes that only pass on messages, and so count as no replicas.
    pub proxies: Vec<String>,
}

/// Collects the files of a log.
#[derive(Default)]
pub struct LogFiles {
    reader: Reader,
    lines: Vec<Line>,
    remains: Vec<Remains>,
    notes: Notes,
}

/// A line that breaks off.
struct Torn {
    place: Place,
    node: Option<String>,
    /// The index of the next event.
    next: usize,
}

/// Returns whether a line is meant as an event of a service.
pub fn is_event(line: &str) -> bool {
    line.contains(line::FACT) && objects::find(line).events.iter().any(|event| event[line::FACT].is_string())
}

/// Adds the events of a file to a count, and refuses too many. Counting takes seconds, while reading so many events takes a minute.
pub fn count_events(before: usize, name: &str, text: &str) -> Read<usize> {
    let has_fact = |line: &&str| line.contains(r#""fact":"#) || line.contains(r#"\"fact\":"#);
    let count = before + text.lines().filter(has_fact).count();
    if count > MOST_EVENTS { Err(format!("{}: {}", plain(name), too_many_events())) } else { Ok(count) }
}

/// Returns the reason for refusing a line of more than [`LONGEST_LINE_MEBIBYTES`].
pub fn too_long_line() -> String {
    format!("a line can have at most {LONGEST_LINE_MEBIBYTES} MiB; write one event on each line")
}

impl LogFiles {
    /// Reads a file in UTF-8 or UTF-16. An error names it, and the line.
    pub fn add_bytes(&mut self, name: &str, bytes: &[u8]) -> Read<()> {
        if TraceFile::is_meant("", &bytes[..bytes.len().min(4 << 10)]) {
            return Err(format!("{name} is a trace, not the log of a service: open it with run"));
        }

        // Read as UTF-16, facts in UTF-8 would turn into other letters.
        let Decoded { text, is_utf16, bad_bytes } = decode(bytes);
        if is_utf16 && bytes.windows(5).any(|window| window == b"\"fact") {
            return Err(format!(
                "{name} begins like UTF-16, but has facts in UTF-8\nconvert each file before you join them"
            ));
        }
        if let Some(bad) = bad_bytes {
            let place = format!("{}:{}", plain(name), bad.line);
            self.notes
                .remark(format!("{place}: {}. Names that differ only in such bytes count as one.", bad.problem()));
        }
        self.add(name, &text)
    }

    fn add(&mut self, name: &str, text: &str) -> Read<()> {
        let name = plain(name);
        let file = self.notes.files.len();
        let before = self.lines.len();
        self.notes.files.push(name.clone());
        count_events(before, &name, text)?;
        let mut torn = Vec::new();
        for record in records::records(text) {
            let place = Place { file, line: record.line };
            self.add_record(record, place, &mut torn).or_else(|why| self.notes.refuse(place, &why))?;
        }
        self.note_torn(torn);
        if self.lines.len() > before {
            return Ok(());
        }
        if let Some(format) = unsupported_format(text) {
            return Err(format!("{name} has spans in {format}, and no facts\n{}", line::EXAMPLE));
        }
        let text = format!("{name} has no event");
        self.notes.gap(Missing::Anything, text.clone(), format!("{text}. If that is right, leave this file out."));
        Ok(())
    }

    fn add_record(&mut self, record: Record<'_>, place: Place, torn: &mut Vec<Torn>) -> Read<()> {
        let Some(text) = record.text else {
            self.notes.add(Oddity::LeftOut, place);
            return Ok(());
        };
        if text.trim_matches('\0').len() > LONGEST_LINE_MEBIBYTES << 20 {
            return Err(too_long_line());
        }
        let objects::Found { events, damage } = objects::find(&text);
        if damage.is_some() {
            self.remains.extend(Remains::from_text(&text, &events, place));
        }
        match damage {
            Some(Damage::Overwritten) => self.notes.add(Oddity::Torn, place),
            Some(Damage::Torn(node)) => torn.push(Torn { place, node, next: self.lines.len() }),
            Some(Damage::Unreadable) => self.notes.add(Oddity::Unreadable, place),
            Some(Damage::Binary) => self.notes.add(Oddity::Binary, place),
            None if !events.is_empty() || text.trim().is_empty() => {}
            None if signs::is_left_out(&text) => self.notes.add(Oddity::LeftOut, place),
            None => self.notes.add(Oddity::NoEvent, place),
        }
        for mut event in events {
            objects::inherit(&mut event, &record.fields);
            self.lines.push(self.reader.read(event, place)?);
        }
        if self.lines.len() > MOST_EVENTS { Err(too_many_events()) } else { Ok(()) }
    }

    /// Notes the torn lines of the last file. A kill explains one only if its node goes on with a restart, or not at all.
    fn note_torn(&mut self, torn: Vec<Torn>) {
        let mut next_kinds: BTreeMap<usize, Kind> = BTreeMap::new();
        let mut end = self.lines.len();
        for Torn { place, node, next } in torn.into_iter().rev() {
            next_kinds.extend(self.lines[next..end].iter().rev().map(|line| (line.host, line.kind)));
            end = next;
            let is_restart = |kind: &Kind| matches!(kind, Kind::Started | Kind::Crashed | Kind::Wiped);
            let is_killed = match node {
                Some(node) => {
                    self.reader.hosts.find(&node).and_then(|host| next_kinds.get(&host)).is_none_or(is_restart)
                }
                None => next_kinds.is_empty() || next_kinds.values().any(is_restart),
            };
            self.notes.add(if is_killed { Oddity::Torn } else { Oddity::Cut }, place);
        }
    }

    /// Puts the events of all files in order.
    pub fn finish(self) -> Read<ServiceLog> {
        let LogFiles { reader, lines, remains, mut notes } = self;
        let Some(origin) = lines.iter().map(|line| line.time).min() else {
            let unread = notes.first_unread().map_or(String::new(), |unread| format!("; {unread}"));
            return Err(format!("{}: no line is an event{unread}\n{}", notes.files.join(", "), line::EXAMPLE));
        };
        let nodes = Nodes::new(&reader.hosts, &lines, &mut notes)?;
        let coverage = coverage(&lines, notes.files.len());
        let ties = results::ties(&lines);
        let ties = ties.iter().min().map(|first| {
            format!(
                "{} at the same time as an end at another node (first: {}). Equal times are read in favour of the property; \
                 log finer times.",
                count_of(ties.len(), "beginning"),
                notes.at(*first)
            )
        });
        let entries = order::entries(lines, &nodes, origin, &mut notes)?;
        let damaged = remains.iter().flat_map(|it| it.lines(&reader.hosts, &nodes, &notes)).collect();
        let (notes, gaps) = notes.finish();
        let Nodes { cluster, proxies, .. } = nodes;
        Ok(ServiceLog { cluster, entries, origin: LocalTime(origin), coverage, notes, gaps, damaged, ties, proxies })
    }
}

fn too_many_events() -> String {
    format!(
        "a log can have at most {} events; log fewer messages, or judge a shorter run",
        grouped(MOST_EVENTS as u64)
    )
}

fn coverage(lines: &[Line], files: usize) -> String {
    let mut counts: Vec<(Kind, usize)> = Vec::new();
    let mut has_line = [false; Cluster::MAX_RECORDED_NODES];
    for line in lines {
        has_line[line.host] = true;
        match counts.iter_mut().find(|(kind, _)| *kind == line.kind) {
            Some((_, count)) => *count += 1,
            None => counts.push((line.kind, 1)),
        }
    }
    counts.sort_by_key(|(kind, count)| (Reverse(*count), kind.name()));
    let kinds: Vec<String> =
        counts.iter().map(|(kind, count)| format!("{} {}", grouped(*count as u64), kind.name())).collect();
    format!(
        "The verdicts cover {} of {} in {}: {}.",
        count_of(lines.len(), "fact"),
        count_of(has_line.iter().filter(|has_line| **has_line).count(), "node"),
        count_of(files, "file"),
        kinds.join(", ")
    )
}

impl ServiceLog {
    /// Returns the earliest time in the log: `2026-03-01T12:00:00.25Z`.
    pub fn beginning(&self) -> String {
        crate::dates::write_date(self.origin.0)
    }
}
