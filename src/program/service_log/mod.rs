//! Reads the log of a real service as the events of a run, so that the same checks can judge it.
//!
//! Each line is a JSON object with a time, a node and a fact ([`line`]). The clocks of real nodes differ, so their times decide only what
//! each node's own order and the messages leave open ([`order`]). Whatever the log leaves uncertain becomes a note for the reader.

mod content;
mod line;
mod nodes;
mod order;
mod time;

use crate::data::Read;
use line::{Line, Reader};
use nodes::Nodes;
use pessimist_node::{Cluster, LocalTime};
use pessimist_trace::internal::{count_of, plain};
use pessimist_trace::{Entry, grouped};

pub use line::is_event;

/// Maximum number of events in all files of a log: our choice. Each needs about 600 bytes of memory.
const MOST_EVENTS: usize = 5_000_000;

/// The events of a service, in an order in which they can have happened.
pub struct ServiceLog {
    /// The nodes, in groups that their lines suggest.
    pub cluster: Cluster,
    /// Their times count from `origin`.
    pub entries: Vec<Entry>,
    /// The earliest time in the log, in nanoseconds since 1970.
    pub origin: LocalTime,
    /// Remarks about the log, which are shown with the verdicts.
    pub notes: Vec<String>,
}

/// Collects the files of a log.
#[derive(Default)]
pub struct LogFiles {
    reader: Reader,
    lines: Vec<Line>,
    notes: Notes,
}

/// The position of a line: the index of its file, and its number from 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Place {
    file: usize,
    line: usize,
}

/// A kind of line that the reader is told about.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Oddity {
    NoEvent,
    Torn,
    ClockGoesBack,
    ReceivedEarly,
    MentionedEarly,
    NeverSent,
    NeverReceived,
    NeverCalled,
    SilentCrash,
}

impl Oddity {
    const fn describe(self) -> &'static str {
        match self {
            Oddity::NoEvent => "without a fact, left out",
            Oddity::Torn => "cut off at the end of a file, left out",
            Oddity::ClockGoesBack => "dated before the previous line of the same node, kept in the written order",
            Oddity::ReceivedEarly => "with a receive dated before its send, so the clocks differ",
            Oddity::MentionedEarly => "about an operation dated before its call, so the clocks differ",
            Oddity::NeverSent => "with a receive whose send is not in the log",
            Oddity::NeverReceived => "with a send whose receive is not in the log",
            Oddity::NeverCalled => "about an operation whose call is not in the log, so the checks do not know it",
            Oddity::SilentCrash => {
                "with a restart but no crash, which is assumed right after the node's previous line"
            }
        }
    }
}

/// The names of the files, and for each oddity the number of its lines and the first of them.
#[derive(Default)]
struct Notes {
    files: Vec<String>,
    oddities: std::collections::BTreeMap<Oddity, (usize, Place)>,
}

impl Notes {
    fn add(&mut self, oddity: Oddity, place: Place) {
        let (count, first) = self.oddities.entry(oddity).or_insert((0, place));
        (*count, *first) = (*count + 1, place.min(*first));
    }

    /// Returns `n1.log:7`.
    fn at(&self, place: Place) -> String {
        format!("{}:{}", self.files[place.file], place.line)
    }

    fn refuse<T>(&self, place: Place, why: &str) -> Read<T> {
        Err(format!("{}: {why}", self.at(place)))
    }

    fn texts(&self) -> impl Iterator<Item = String> {
        self.oddities.iter().map(|(oddity, (count, first))| {
            let which = if *count == 1 { "" } else { "first: " };
            format!("{} {} ({which}{}).", count_of(*count, "line"), oddity.describe(), self.at(*first))
        })
    }
}

impl LogFiles {
    /// Reads a file. An error names it, and the line.
    pub fn add(&mut self, name: &str, text: &str) -> Read<()> {
        let (file, before) = (self.notes.files.len(), self.lines.len());
        self.notes.files.push(plain(name));
        for (index, text) in text.split_inclusive('\n').enumerate().filter(|(_, text)| !text.trim().is_empty()) {
            let place = Place { file, line: index + 1 };
            match self.reader.read(text, place) {
                Ok(Ok(line)) => self.lines.push(line),
                Ok(Err(oddity)) => self.notes.add(oddity, place),
                Err(why) => return self.notes.refuse(place, &why),
            }
            if self.lines.len() > MOST_EVENTS {
                let most = grouped(MOST_EVENTS as u64);
                return self
                    .notes
                    .refuse(place, &format!("a log can have at most {most} events; log fewer messages"));
            }
        }
        if self.lines.len() == before {
            self.reader.empty_files.push(file);
        }
        Ok(())
    }

    /// Puts the events of all files in order.
    pub fn finish(self) -> Read<ServiceLog> {
        let LogFiles { reader, lines, mut notes } = self;
        let Some(origin) = lines.iter().map(|line| line.time).min() else {
            return Err(format!("{}: no line is an event\n{}", notes.files.join(", "), line::EXAMPLE));
        };
        let nodes = Nodes::new(&reader.hosts, &lines)?;
        let entries = order::entries(lines, &nodes, origin, &mut notes)?;
        let empty = reader.empty_files.iter().map(|file| format!("{} has no events.", notes.files[*file]));
        let notes = nodes.notes().into_iter().chain(empty).chain(notes.texts()).collect();
        Ok(ServiceLog { cluster: nodes.cluster, entries, origin: LocalTime(origin), notes })
    }
}

impl ServiceLog {
    /// Returns the earliest time in the log: `2026-03-01T12:00:00.25Z`.
    pub fn beginning(&self) -> String {
        pessimist_trace::internal::dates::write_date(self.origin.0)
    }
}
