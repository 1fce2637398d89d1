//! Recorded histories: reads those of other systems' tests, and writes our own runs in the same format.
//!
//! A history is the log of a Jepsen test, or EDN, the format in which Jepsen stores histories, or the same in JSON, as elle-cli
//! reads it; the reader detects which of them a file is. Each process performs one operation at a time. An operation that ends with `:info` may take effect at any
//! later time or never. Jepsen does not use that process again, but the reader accepts it if it continues.
//!
//! Textbooks have two shorter notations: lines of processes, such as `P1: W(x)1`, and schedules of transactions, such as `r1(x) w2(x)`.
//!
//! `:fail` says that an operation took no effect, and nothing about the reason. A read that returned `nil` found no value; Knossos
//! instead takes it for a read with an unknown result. `:drain` stands for dequeues until the queue is empty.

mod completion;
mod edn;
mod file;
mod initial;
mod json;
mod lines;
mod maps;
mod notes;
mod pairing;
mod process_lines;
mod schedule;
mod textbook;
mod transactions;
mod values;
mod verdict;
mod versions;

#[cfg(test)]
mod brute_force_tests;
#[cfg(test)]
mod format_tests;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod textbook_tests;

pub use file::{HistoryFile, find_history};
pub use initial::Initial;
pub use pairing::Kind;
pub use schedule::is_schedule;
pub use transactions::{RecordedTransactions, read_transactions};
pub use verdict::{Check, CheckError, HistoryReport, Object, check_schedule};

use crate::dates::impossible_date;
use edn::{Edn, Reader};
use pairing::Pairing;
use pessimist_check::client_history::{Call, Point};
use pessimist_node::SimTime;
use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

const JSON: &str = "JSON";
const JSON_LINES: &str = "JSON lines";

#[derive(Clone, Debug)]
pub struct Recorded {
    /// Its calls, in the order in which they began.
    pub calls: Vec<Call>,
    /// Its format: `a Jepsen log`, `EDN`, `JSON`, `JSON lines`.
    pub form: &'static str,
    /// Whether the positions of its calls are line numbers. Otherwise the entries are numbered in order.
    pub has_lines: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    pub line: Option<u32>,
    pub text: String,
    pub accepted: String,
}

impl Mistake {
    fn at(line: u32, text: String, accepted: &str) -> Self {
        Mistake { line: Some(line), text, accepted: format!("accepted: {accepted}") }
    }
}

/// Refuses a text with a time that does not exist. The order of entries does not come from such times, but one shows that the file is damaged.
fn refuse_impossible_date(line: u32, text: &str) -> Result<(), Mistake> {
    let Some(date) = impossible_date(text) else { return Ok(()) };
    Err(Mistake::at(line, format!("the time {date} does not exist"), "a time such as 2026-03-01 12:00:00, or none"))
}

/// The type of a history entry, as Jepsen names it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Type {
    Invoke,
    Ok,
    Fail,
    Info,
}

impl Type {
    fn from_word(word: &str) -> Option<Self> {
        match word {
            "invoke" => Some(Type::Invoke),
            "ok" => Some(Type::Ok),
            "fail" => Some(Type::Fail),
            "info" => Some(Type::Info),
            _ => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Process {
    Number(i64),
    Name(Arc<str>),
    /// The entry names none. [`Entries::read`] replaces it with a number.
    Missing,
}

impl Process {
    fn from_name(name: &str) -> Self {
        Process::Name(name.escape_debug().to_string().into())
    }

    fn is_nemesis(&self) -> bool {
        matches!(self, Process::Name(name) if name.eq_ignore_ascii_case("nemesis"))
    }

    /// Returns its name as the client of a call: `p3`, `alice`.
    fn client(&self) -> Arc<str> {
        match self {
            Process::Name(name) => name.clone(),
            other => format!("p{other}").into(),
        }
    }
}

impl fmt::Display for Process {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Process::Number(number) => number.fmt(f),
            Process::Name(name) => f.write_str(name),
            Process::Missing => f.write_str("nil"),
        }
    }
}

/// An entry of a history: the beginning or the end of an operation.
#[derive(Clone, Debug)]
struct Said {
    line: u32,
    /// Its number among all entries, from 1, including those of the nemesis.
    number: u32,
    process: Process,
    kind: Type,
    /// Empty if the entry has no `:f`, which transactions do not need.
    operation: Arc<str>,
    value: Edn,
    key: Option<Edn>,
    time: Option<u64>,
    index: Option<i64>,
}

impl Said {
    fn key_text(&self) -> Option<String> {
        self.key.as_ref().map(Edn::to_string)
    }

    fn point(&self, has_lines: bool) -> Point {
        Point { place: if has_lines { self.line } else { self.number }, time: self.time.map(SimTime) }
    }
}

/// Reads a history. Lines of a log that have no operation are skipped; `pessimist check-history` names them.
pub fn read(text: &str, kind: Kind) -> Result<Recorded, Mistake> {
    Entries::read(text)?.calls(kind)
}

/// The entries of a history, before they are combined into operations.
#[derive(Debug)]
pub struct Entries {
    form: &'static str,
    said: Vec<Said>,
    has_lines: bool,
    /// A sentence for each thing that the reader skipped or assumed.
    pub notes: Vec<String>,
}

impl Entries {
    pub fn read(text: &str) -> Result<Self, Mistake> {
        let mut notes = Vec::new();
        let (form, mut said) = read_any_form(text.trim_start_matches('\u{feff}'), &mut notes)?;
        if said.is_empty() {
            let text = "the file has no operation of a client".to_owned();
            return Err(Mistake { line: None, text, accepted: accepted_forms() });
        }
        completion::order(&mut said, &mut notes);
        completion::assign_processes(&mut said, &mut notes)?;
        completion::fill_values(&mut said, &mut notes);
        completion::note_missing_keys(&said, &mut notes);
        let has_lines = said.is_sorted_by(|one, next| one.line < next.line);
        let mut entries = Entries { form, said, has_lines, notes };
        if entries.has_only_ends() {
            let note = "no entry is an :invoke, so each transaction may have begun at any time after the previous one of its process";
            entries.notes.push(note.to_owned());
        }
        Ok(entries)
    }

    pub fn calls(&self, kind: Kind) -> Result<Recorded, Mistake> {
        self.paired(Pairing::new(kind, &self.said, self.has_lines))
    }

    /// Returns the calls to counters, whose operations have the names of a set's: `:add` and `:read`.
    pub fn counter_calls(&self) -> Result<Recorded, Mistake> {
        self.paired(Pairing::for_counter(&self.said, self.has_lines))
    }

    /// Returns the process of a call's client as the file names it: `3` for `p3`.
    pub fn process_of<'a>(&self, client: &'a str) -> &'a str {
        let is_name = self.said.iter().any(|said| matches!(&said.process, Process::Name(name) if **name == *client));
        client.strip_prefix('p').filter(|_| !is_name).unwrap_or(client)
    }

    /// Returns whether the order of the entries says which operations ended before others began.
    fn has_real_time(&self) -> bool {
        self.form != process_lines::FORM
    }

    /// Returns whether some read returns a value that no operation writes to its key.
    fn reads_unwritten(&self, value: &Edn) -> bool {
        let with_value = |kind: Type| self.said.iter().filter(move |said| said.kind == kind && said.value == *value);
        let written: BTreeSet<String> = with_value(Type::Invoke).filter_map(Said::key_text).collect();
        with_value(Type::Ok).filter_map(Said::key_text).any(|key| !written.contains(&key))
    }

    /// Returns whether the history lists only the ends of its operations, as the examples of Elle do.
    fn has_only_ends(&self) -> bool {
        self.said.iter().all(|said| said.kind != Type::Invoke)
    }

    fn paired(&self, pairing: Pairing) -> Result<Recorded, Mistake> {
        let calls = pairing.pair(&self.said)?;
        if calls.is_empty() {
            let text = "the file has no operation of a client: no entry is an :invoke".to_owned();
            return Err(Mistake { line: None, text, accepted: accepted_forms() });
        }
        Ok(Recorded { calls, form: self.form, has_lines: self.has_lines })
    }
}

/// Detects the format of a text, and returns its name and the entries about clients.
fn read_any_form(text: &str, notes: &mut Vec<String>) -> Result<(&'static str, Vec<Said>), Mistake> {
    let lines = text.lines().map(|line| line.trim_start_matches(|c: char| c == ',' || c.is_whitespace()));
    let Some(first) = lines.into_iter().find(|line| !line.is_empty() && !line.starts_with(';')) else {
        return Err(Mistake { line: None, text: "the file is empty".to_owned(), accepted: accepted_forms() });
    };
    if textbook::Scanner::lines(text).next().is_some_and(|(_, line)| process_lines::has_notation(line)) {
        return Ok((process_lines::FORM, process_lines::read(text)?));
    }
    if json::is_json(text) {
        let (said, is_list) = maps::read(Reader::for_json(text))?;
        return Ok((if is_list { JSON } else { JSON_LINES }, said));
    }
    let second = first.chars().nth(1);
    let is_edn = match first.chars().next() {
        Some('{') => true,
        // A line of a log may begin with `[main]` or `[2026-01-05`, and a comment with `# `.
        Some('[' | '(') => !second.is_some_and(char::is_alphanumeric),
        Some('#') => second.is_some_and(|next| !next.is_whitespace() && next != '#'),
        _ => false,
    };
    Ok(if is_edn {
        ("EDN", maps::read(Reader::new(text, 1))?.0)
    } else {
        ("a Jepsen log", lines::read(text, notes)?)
    })
}

fn accepted_forms() -> String {
    "accepted: lines of a Jepsen log (INFO jepsen.util - 0 :invoke :read nil),\n\
     lines of Jepsen's history.txt (0 :invoke :read nil),\n\
     or EDN ({:process 0, :type :invoke, :f :read, :value nil}), one map a line or a vector of maps,\n\
     or the same in JSON ({\"process\": 0, \"type\": \"invoke\", \"f\": \"read\", \"value\": null}),\n\
     or a line for each process (P1: W(x)1 R(y)0), or a schedule (r1(x) w2(x)).\n\
     In these two, a title needs # in front, and a table with a column for each is not read"
        .to_owned()
}
