//! Reads traces from files.
//!
//! A trace is JSON Lines: a header, one line for each event, and a footer. [`TraceFile`] contains the lines.
//! [`TraceFile::play`] reports each event to a [`Sink`], as the run itself did, so recorders and checks work in the same way for live
//! and recorded runs. This does not need the protocol, because messages stay in their written form.
//!
//! Each version of the format has a module that reads its lines ([`version_1`]). The rest of this module serves all versions.

mod entry;
mod text;
mod values;
mod version_1;

#[cfg(test)]
mod tests;

pub use entry::{Content, Entry, Written};
pub use values::lasting;
pub use version_1::scenario_hash;

use crate::digest::Digest;
use crate::record::EventKind;
use crate::{Tree, decoded_leniently};
use pessimist_node::{Cluster, EventId, SimTime, Sink};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::cell::RefCell;
use std::fmt;
use std::io::Write;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

/// The first event at which a run and a trace differ. If one of the lines is `None`, its events end there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Departure {
    pub event: EventId,
    /// Its line in the trace.
    pub recorded: Option<String>,
    /// Its line in the run.
    pub now: Option<String>,
}

/// Receives the event lines of a run, one per write, and compares them with those of a trace.
#[derive(Clone)]
pub struct Comparison {
    file: Arc<TraceFile>,
    seen: Rc<RefCell<ComparisonState>>,
}

#[derive(Default)]
struct ComparisonState {
    events: u32,
    departure: Option<Departure>,
}

impl Comparison {
    /// Creates a comparison with a trace, before the run's first event.
    pub fn new(file: Arc<TraceFile>) -> Self {
        Comparison { file, seen: Rc::default() }
    }

    /// Returns the first difference after the end of the run. If the trace was cut short, the run may continue after its end.
    pub fn departure(&self) -> Option<Departure> {
        let seen = self.seen.borrow();
        let event = EventId(seen.events);
        let goes_on = (event.0 as usize) < self.file.events();
        let rest = || Departure { event, recorded: Some(self.file.line(event).to_owned()), now: None };
        seen.departure.clone().or_else(|| goes_on.then(rest))
    }
}

impl Write for Comparison {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        let mut seen = self.seen.borrow_mut();
        let event = EventId(seen.events);
        seen.events += 1;
        if seen.departure.is_some() {
            return Ok(bytes.len());
        }
        let now = String::from_utf8_lossy(bytes);
        let now = now.trim_end_matches('\n');
        let recorded = ((event.0 as usize) < self.file.events()).then(|| self.file.line(event));
        let is_cut_here = recorded.is_none() && self.file.footer().is_none();
        if recorded != Some(now) && !is_cut_here {
            let (recorded, now) = (recorded.map(str::to_owned), Some(now.to_owned()));
            seen.departure = Some(Departure { event, recorded, now });
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

/// The name by which a trace identifies itself.
pub const TRACE_FORMAT: &str = "pessimist-trace";

/// The version of the format that this release writes. Increase it if a reader of the old format would misread the new one.
pub const TRACE_VERSION: u32 = 1;

/// Help for errors: how to create a trace.
const MADE_BY: &str = "a trace is what  pessimist run S --format jsonl --out F  writes";

/// Help for errors: how to replace a damaged trace.
const RECORD_AGAIN: &str = "copy the file again, or record it again:  pessimist run S --format jsonl --out F";

/// The first line of a trace, with everything that is needed to repeat the run.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Header {
    /// [`TRACE_FORMAT`].
    pub format: String,
    /// [`TRACE_VERSION`].
    pub version: u32,
    /// The version of Pessimist that wrote it.
    pub pessimist: String,
    pub scenario: String,
    pub variant: Option<String>,
    /// The hash of the scenario's parsed content.
    pub hash: String,
    /// The scenario's parsed content with the variant applied, in the notation of scenarios.
    pub content: String,
    pub seed: u64,
    /// The planned end of the run, in nanoseconds.
    pub until: u64,
    /// The nodes, in the order of vector stamps.
    pub nodes: Vec<String>,
}

/// The last line of a trace: how the run ended.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Footer {
    pub events: usize,
    /// The actual end of the run, in nanoseconds.
    pub end: u64,
    /// The reason for the end, in one word.
    pub over: String,
    /// The digest of the event lines.
    pub digest: String,
    /// The digest of the run, as `run` prints it. `None` for traces from the first releases.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run: Option<String>,
    /// The verdict on each of the scenario's expectations, in their order.
    pub verdicts: Vec<RecordedVerdict>,
    /// The error in the protocol's code that has ended the run. Versions before 0.9.0 do not write it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<RecordedError>,
}

/// An error in the protocol's code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedError {
    /// The number of the event that was being handled.
    pub event: u32,
    /// The program's name; `None` for a protocol in Rust.
    pub program: Option<String>,
    pub text: String,
    /// The file and line, if they are known.
    pub place: Option<String>,
}

/// The verdict on an expectation when the trace was written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedVerdict {
    /// The claim, in the notation of the release that wrote it.
    pub claim: String,
    /// Whether it was true.
    pub holds: bool,
    /// The reason, in a few words.
    pub text: String,
    /// Whether the run contained anything to check it on. Written only if it did not. Traces from the first releases lack it.
    #[serde(default = "yes", skip_serializing_if = "is_true")]
    pub judged: bool,
}

fn yes() -> bool {
    true
}

fn is_true(judged: &bool) -> bool {
    *judged
}

/// A mistake in a trace, with its line and the way to correct it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TraceMistake {
    /// The line, from 1; `None` if the mistake is about the whole file.
    pub line: Option<usize>,
    pub text: String,
    /// The way to correct it.
    pub help: String,
}

impl TraceMistake {
    fn new(line: Option<usize>, text: impl Into<String>, help: impl Into<String>) -> Self {
        TraceMistake { line, text: text.into(), help: help.into() }
    }

    /// Returns the mistake with the name of its file: `run.jsonl:7: it has no time`.
    pub fn of_file(&self, name: &str) -> String {
        let line = self.line.map_or(String::new(), |line| format!(":{line}"));
        format!("{name}{line}: {self}")
    }
}

impl fmt::Display for TraceMistake {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}\n{}", self.text, self.help)
    }
}

#[derive(Clone, Debug)]
pub struct TraceFile {
    pub header: Header,
    text: String,
    /// The range of each line after the header in the text, without empty lines.
    lines: Vec<Range<usize>>,
    events: usize,
    footer: Option<Footer>,
    is_torn: bool,
}

impl TraceFile {
    /// Returns whether a file is intended as a trace, by its first bytes and the end of its name.
    pub fn is_meant(name: &str, beginning: &[u8]) -> bool {
        let text = decoded_leniently(beginning);
        let first = text.trim_start();
        let is_named_so = name.ends_with(".jsonl");
        (first.is_empty() && is_named_so) || (first.starts_with('{') && (is_named_so || first.contains(TRACE_FORMAT)))
    }

    /// Reads the header and finds the lines. [`play`](Self::play) reads the events.
    pub fn read(bytes: Vec<u8>) -> Result<Self, TraceMistake> {
        let text = text::from_bytes(bytes)?;
        let mut lines = text::lines(&text);
        let Some(first) = (!lines.is_empty()).then(|| lines.remove(0)) else {
            return Err(TraceMistake::new(None, "the file is empty", MADE_BY));
        };
        let number = text::line_number(&text, first.start);
        let header = header(&text[first]).map_err(|(text, help)| TraceMistake::new(Some(number), text, help))?;
        let mut file = TraceFile { header, events: lines.len(), text, lines, footer: None, is_torn: false };
        file.find_end();
        Ok(file)
    }

    /// Separates the footer from the events. A last line that is cut off does not count as an event.
    fn find_end(&mut self) {
        let Some(last) = self.lines.last().map(|range| &self.text[range.clone()]) else { return };
        match serde_json::from_str::<Value>(last) {
            Ok(value) if version_1::is_event(&value) => {}
            Ok(value) => {
                self.footer = version_1::footer(value);
                self.events -= usize::from(self.footer.is_some());
            }
            Err(error) if error.is_eof() => {
                self.is_torn = true;
                self.events -= 1;
            }
            Err(_) => {}
        }
    }

    /// Returns the footer; `None` if the file was cut short.
    pub fn footer(&self) -> Option<&Footer> {
        self.footer.as_ref()
    }

    pub fn events(&self) -> usize {
        self.events
    }

    pub fn line(&self, event: EventId) -> &str {
        &self.text[self.lines[event.0 as usize].clone()]
    }

    /// Returns the number of an event's line in the file, from 1.
    pub fn line_number(&self, event: EventId) -> usize {
        text::line_number(&self.text, self.lines[event.0 as usize].start)
    }

    /// Returns all lines after the header, including the footer.
    pub fn lines(&self) -> impl Iterator<Item = &str> {
        self.lines.iter().map(|range| &self.text[range.clone()])
    }

    pub fn digest(&self) -> String {
        let mut digest = Digest::default();
        self.lines().take(self.events).for_each(|line| digest.add(line));
        digest.shown()
    }

    /// Returns the digest that `run` prints or, for a trace without it, the digest of the event lines.
    pub fn run_digest(&self) -> String {
        self.footer.as_ref().and_then(|footer| footer.run.clone()).unwrap_or_else(|| self.digest())
    }

    /// Returns whether the scenario in the header was changed after the run, according to its hash.
    pub fn has_other_scenario(&self) -> bool {
        scenario_hash(&self.header.content) != self.header.hash
    }

    /// Returns an error if the events do not match the digest in the footer.
    pub fn check_digest(&self) -> Result<(), TraceMistake> {
        match &self.footer {
            Some(footer) if footer.events != self.events || footer.digest != self.digest() => Err(TraceMistake::new(
                self.lines.last().map(|range| text::line_number(&self.text, range.start)),
                "the trace was changed after it was written: its events do not match the digest in this last line",
                RECORD_AGAIN,
            )),
            _ => Ok(()),
        }
    }

    /// Accepts the events as they are, and updates the footer to match them.
    pub fn accept_changes(&mut self) {
        let (events, digest) = (self.events, self.digest());
        if let Some(footer) = &mut self.footer {
            (footer.events, footer.digest, footer.run) = (events, digest, None);
        }
    }

    /// Describes where the file was cut short; `None` if it is complete.
    pub fn cut_short(&self) -> Option<TraceMistake> {
        if self.footer.is_some() {
            return None;
        }
        let last = self.lines.last().map_or(1, |range| text::line_number(&self.text, range.start));
        let description = match (self.events, self.is_torn) {
            (0, _) => "the trace is cut short: it holds no event".to_owned(),
            (events, true) => format!("the trace is cut short: this line breaks off after e{}", events - 1),
            (events, false) => {
                format!("the trace is cut short: it ends after e{}, without its last line", events - 1)
            }
        };
        Some(TraceMistake::new(Some(last), description, RECORD_AGAIN))
    }

    /// Removes the events after a time, and the verdicts, because they are about the whole run.
    pub fn end_at(&mut self, until: SimTime) {
        if self.footer.as_ref().map_or(self.header.until, |footer| footer.end) <= until.0 {
            return;
        }
        let is_in_time = |range: &Range<usize>| {
            let value: Value = serde_json::from_str(&self.text[range.clone()]).unwrap_or_default();
            value["time"].as_u64().is_some_and(|time| time <= until.0)
        };
        self.events = self.lines[..self.events].partition_point(is_in_time);
        self.lines.truncate(self.events);
        self.header.until = until.0;
        let (events, digest) = (self.events, self.digest());
        let over = "until".to_owned();
        self.footer =
            Some(Footer { events, end: until.0, over, digest, run: None, verdicts: Vec::new(), error: None });
    }

    /// Writes the trace: header, complete events, and the footer if there is one.
    pub fn write(&self, mut out: impl Write) -> std::io::Result<()> {
        writeln!(out, "{}", serde_json::to_string(&self.header)?)?;
        self.lines().take(self.events).try_for_each(|line| writeln!(out, "{line}"))?;
        if let Some(footer) = &self.footer {
            writeln!(out, "{}", serde_json::to_string(footer)?)?;
        }
        out.flush()
    }

    /// Reports all events to a sink, in order. `complete` can add data that a trace does not contain, such as the kind of a timer, and
    /// returns the label of an operation or fault.
    pub fn play(
        &self,
        cluster: &Cluster,
        complete: &mut dyn FnMut(EventId, &mut Entry) -> Option<String>,
        sink: &mut dyn Sink<Written>,
    ) -> Result<(), TraceMistake> {
        let mut reader = version_1::Reader::new(cluster);
        for id in (0..self.events as u32).map(EventId) {
            let mut entry = reader.entry(id, self.line(id)).map_err(|why| {
                TraceMistake::new(Some(self.line_number(id)), format!("this line is damaged: {why}"), RECORD_AGAIN)
            })?;
            let label = complete(id, &mut entry);
            entry.report(id, label.as_deref(), sink);
        }
        Ok(())
    }

    /// Returns the content of an event's message or timer.
    pub fn message(&self, event: EventId, cluster: &Cluster) -> Option<Tree> {
        let value: Value = serde_json::from_str(self.line(event)).ok()?;
        version_1::message(&value).map(|message| values::tree(message, cluster))
    }

    /// Returns the planned time of a message's delivery.
    pub fn due(&self, send: EventId) -> Option<SimTime> {
        let value: Value = serde_json::from_str(self.line(send)).ok()?;
        version_1::due(&value)
    }
}

/// Reads the first line. An error has two parts: the mistake and the way to correct it.
fn header(line: &str) -> Result<Header, (String, String)> {
    let wrong = |text: String| (text, MADE_BY.to_owned());
    let value: Value = serde_json::from_str(line).map_err(|error| wrong(format!("this is not JSON: {error}")))?;
    if version_1::is_event(&value) {
        return Err(wrong("this is not the header of a trace but an event: the first line is missing".to_owned()));
    }
    if value["format"] != TRACE_FORMAT {
        return Err(wrong("this is not the header of a trace".to_owned()));
    }
    if value["version"] != TRACE_VERSION {
        let text =
            format!("this is a trace of version {}; this Pessimist reads version {TRACE_VERSION}", value["version"]);
        return Err((text, format!("record it again, or use the Pessimist that wrote it: {}", value["pessimist"])));
    }
    serde_json::from_value(value).map_err(|error| wrong(format!("this header is damaged: {error}")))
}
