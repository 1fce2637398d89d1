//! Recorded histories: reads those of other systems' tests, and writes our own runs in the same format.
//!
//! A history is the log of a Jepsen test, or EDN, the format in which Jepsen stores histories; the reader detects which of
//! them a file is. Each process performs one operation at a time. An operation that ends with `:info` may take effect at any
//! later time or never. Jepsen does not use that process again, but the reader accepts it if it continues.
//!
//! `:fail` says that an operation took no effect, and nothing about the reason. A read that returned `nil` found no value; Knossos
//! instead takes it for a read with an unknown result. `:drain` stands for dequeues until the queue is empty.

mod edn;
mod initial;
pub(crate) mod pairing;
mod transactions;
mod write;

#[cfg(test)]
mod brute_force_tests;
#[cfg(test)]
mod tests;

pub use initial::Initial;
pub use pairing::Kind;
pub use transactions::{RecordedTransactions, read_transactions};
pub use write::write_edn;

use crate::client_history::Call;
use edn::{Edn, Reader};
use pairing::Pairing;
use std::sync::Arc;

#[derive(Clone, Debug)]
pub struct Recorded {
    /// Its calls, in the order in which they began.
    pub calls: Vec<Call>,
    /// Its format: `a Jepsen log`, `EDN`.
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

#[derive(Clone, Debug)]
struct Said {
    line: u32,
    process: i64,
    kind: Type,
    operation: Arc<str>,
    value: Edn,
    key: Option<Edn>,
    time: Option<u64>,
}

pub fn read(text: &str, kind: Kind) -> Result<Recorded, Mistake> {
    let Entries { form, said, has_lines } = entries(text)?;
    let calls = Pairing::new(kind, &said, has_lines).pair(&said)?;
    Ok(Recorded { calls, form, has_lines })
}

/// The entries of a history, before they are combined into operations.
struct Entries {
    form: &'static str,
    said: Vec<Said>,
    has_lines: bool,
}

fn entries(text: &str) -> Result<Entries, Mistake> {
    let text = text.trim_start_matches('\u{feff}');
    let first = text.lines().map(|line| line.trim_start_matches(|c: char| c == ',' || c.is_whitespace()));
    let first = first.filter(|line| !line.is_empty() && !line.starts_with(';')).find_map(|line| line.chars().next());
    let (form, said) = match first {
        None => return Err(Mistake { line: None, text: "the file is empty".to_owned(), accepted: accepted_forms() }),
        Some('{' | '[' | '(' | '#') => ("EDN", said_in_edn(text)?),
        Some(_) => ("a Jepsen log", said_in_log(text)?),
    };
    if said.is_empty() {
        let text = "the file has no operation of a client".to_owned();
        return Err(Mistake { line: None, text, accepted: accepted_forms() });
    }
    let has_lines = said.is_sorted_by(|one, next| one.line < next.line);
    Ok(Entries { form, said, has_lines })
}

fn accepted_forms() -> String {
    "accepted: lines of a Jepsen log (INFO jepsen.util - 0 :invoke :read nil),\n\
     lines of Jepsen's history.txt (0 :invoke :read nil),\n\
     or EDN ({:process 0, :type :invoke, :f :read, :value nil}), one map a line or a vector of maps"
        .to_owned()
}

/// Reads all maps of a text, whether they are in a vector or not.
fn said_in_edn(text: &str) -> Result<Vec<Said>, Mistake> {
    let mut reader = Reader::new(text, 1);
    let is_list = reader.enter_list()?;
    let mut said = Vec::new();
    loop {
        if is_list && reader.leave_list()? {
            return Ok(said);
        }
        match reader.next_value()? {
            Some((line, value)) => said.extend(said_in_map(line, &value)?),
            None if is_list => {
                let text = "the vector of operations is not closed".to_owned();
                return Err(Mistake::at(reader.line(), text, "]"));
            }
            None => return Ok(said),
        }
    }
}

/// Reads the entry in a map; `None` if it is not about a client, as for Jepsen's nemesis, which has no number.
fn said_in_map(line: u32, value: &Edn) -> Result<Option<Said>, Mistake> {
    let wrong = |text: String, accepted: &str| Mistake::at(line, text, accepted);
    if !matches!(value, Edn::Map(_)) {
        return Err(wrong(
            format!("{value} is not an operation"),
            "a map: {:process 0, :type :invoke, :f :read, :value nil}",
        ));
    }
    let process = match value.get("process") {
        Some(Edn::Int(process)) => *process,
        Some(Edn::Keyword(_)) => return Ok(None),
        Some(other) => return Err(wrong(format!("{other} is not a process"), ":process with a number")),
        None => return Err(wrong("the operation has no :process".to_owned(), ":process with a number")),
    };
    let word = |name: &str| match value.get(name) {
        Some(Edn::Keyword(word)) => Ok(word.clone()),
        Some(other) => Err(wrong(format!(":{name} is {other}, not a keyword"), &format!(":{name} with a keyword"))),
        None => Err(wrong(format!("the operation has no :{name}"), &format!(":{name} with a keyword"))),
    };
    let kind = word("type")?;
    let kind =
        Type::from_word(&kind).ok_or_else(|| wrong(format!(":{kind} is not a :type"), ":invoke :ok :fail :info"))?;
    let time = match value.get("time") {
        Some(Edn::Int(time)) => u64::try_from(*time).ok(),
        _ => None,
    };
    Ok(Some(Said {
        line,
        process,
        kind,
        operation: word("f")?,
        value: value.get("value").cloned().unwrap_or(Edn::Nil),
        key: value.get("key").filter(|key| **key != Edn::Nil).cloned(),
        time,
    }))
}

/// Reads every line about a client, with any white space. Jepsen has written such lines in several forms:
///
/// - `INFO  jepsen.util - 0 :invoke :read nil`
/// - `2026-01-05 10:00:00,001{GMT} INFO [jepsen worker 0] jepsen.util: 0 :invoke :read nil`
/// - `INFO [2026-01-05 10:00:00,001] jepsen worker 0 - jepsen.util 0 :invoke :read nil`
/// - in `history.txt`: `0 :invoke :read nil`
fn said_in_log(text: &str) -> Result<Vec<Said>, Mistake> {
    let mut said = Vec::new();
    for (number, line) in text.lines().enumerate() {
        let number = number as u32 + 1;
        let words: Vec<&str> = line.split_whitespace().collect();
        if words.get(1).and_then(|word| word.strip_prefix(':')).and_then(Type::from_word).is_some() {
            said.extend(client_line(number, line)?);
            continue;
        }
        // The lines of a stack trace begin with white space.
        if words.is_empty() || line.starts_with(char::is_whitespace) {
            continue;
        }
        let is_log = words.iter().skip(1).any(|word| *word == "-" || word.starts_with("jepsen."));
        if !is_log {
            let text = format!("{:?} is not a line of a log", line.chars().take(40).collect::<String>());
            return Err(Mistake { line: Some(number), text, accepted: accepted_forms() });
        }
        if let Some(position) = words.iter().position(|word| word.trim_end_matches(':') == "jepsen.util") {
            let has_dash = words.get(position + 1) == Some(&"-");
            said.extend(client_line(number, after_words(line, position + 1 + usize::from(has_dash)))?);
        }
    }
    Ok(said)
}

/// Reads the message of a line: `0 :invoke :read nil`. Returns `None` if it does not begin with a number, because then it is not
/// about a client.
fn client_line(line: u32, message: &str) -> Result<Option<Said>, Mistake> {
    let words: Vec<&str> = message.split_whitespace().take(3).collect();
    let Some(process) = words.first().and_then(|word| word.parse().ok()) else { return Ok(None) };
    let wrong = |text: String| Mistake::at(line, text, "PROCESS :invoke|:ok|:fail|:info OPERATION VALUE");
    let keyword = |position: usize| words.get(position).and_then(|word| word.strip_prefix(':'));
    let kind = keyword(1).and_then(Type::from_word);
    let kind = kind.ok_or_else(|| {
        wrong(format!("expected :invoke, :ok, :fail or :info, found {}", words.get(1).unwrap_or(&"nothing")))
    })?;
    let operation = keyword(2).ok_or_else(|| wrong("the line has no operation".to_owned()))?;
    let value = match kind {
        // Often the reason, in any form.
        Type::Fail | Type::Info => Edn::Nil,
        Type::Invoke | Type::Ok => {
            let first = Reader::new(after_words(message, 3), line).next_value()?;
            first.ok_or_else(|| wrong("the line has no value".to_owned()))?.1
        }
    };
    Ok(Some(Said { line, process, kind, operation: operation.into(), value, key: None, time: None }))
}

/// Returns the rest of a text after some words, with its white space, which may be part of a value.
fn after_words(text: &str, count: usize) -> &str {
    (0..count)
        .fold(text.trim_start(), |rest, _| rest.find(char::is_whitespace).map_or("", |end| rest[end..].trim_start()))
}
