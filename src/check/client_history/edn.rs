//! A writer for Jepsen histories in EDN.

use super::{Call, Point};
use crate::Ending;
use crate::transactions::{Step, asked};
use pessimist_node::{Datum, Op};
use std::collections::BTreeMap;
use std::fmt::Write;

/// Writes the beginnings and ends of calls, one map per line, in the order in which they happened. Leaves out calls without a
/// key. If one of the calls is a transaction, single reads and writes are written as transactions, too, so that Elle can judge the
/// history.
///
/// A client gets a new process number after a call with an unknown outcome, as in Jepsen, because that call may still take
/// effect. It also gets one for a call that overlaps an earlier one.
pub fn write_edn(calls: &[Call]) -> String {
    let mut clients: Vec<&str> = Vec::new();
    for call in calls {
        if !clients.contains(&&*call.client) {
            clients.push(&call.client);
        }
    }
    let has_transactions = calls.iter().any(|call| call.op.transaction().is_some());
    let mut lines: BTreeMap<(u32, bool, usize), String> = BTreeMap::new();
    // For each client and each of its processes: the position until which it is busy.
    let mut busy: Vec<Vec<u32>> = vec![Vec::new(); clients.len()];
    for (position, call) in calls.iter().enumerate() {
        let request = if has_transactions { transaction(call) } else { single(call) };
        let Some(Request { operation, key, asked, answered }) = request else { continue };
        let client = clients.iter().position(|name| *name == &*call.client).unwrap_or_default();
        let free = busy[client].iter().position(|until| *until < call.invoked.place).unwrap_or(busy[client].len());
        if free == busy[client].len() {
            busy[client].push(0);
        }
        busy[client][free] = call.certain_end().map_or(u32::MAX, |end| end.place);
        let process = client + free * clients.len();
        let line = |kind: &str, at: Point, value: &str, error: &str| {
            let time = at.time.map(|time| format!(", :time {}", time.0)).unwrap_or_default();
            format!("{{:process {process}, :type :{kind}, :f :{operation}{key}, :value {value}{error}{time}}}")
        };
        lines.insert((call.invoked.place, false, position), line("invoke", call.invoked, &asked, ""));
        let Some(ended) = call.ended else { continue };
        let (kind, error) = match &call.ending {
            Ending::Ok(_) => ("ok", ""),
            // Our servers may refuse for any reason, so a failure does not prove that the value did not match.
            Ending::Failed => ("fail", ", :error :refused"),
            Ending::Unknown | Ending::Pending => ("info", ", :error :timed-out"),
        };
        lines.insert((ended.place, true, position), line(kind, ended, &answered, error));
    }
    let numbered = lines.into_values().enumerate().map(|(index, line)| format!("{{:index {index}, {}\n", &line[1..]));
    numbered.collect()
}

struct Request {
    operation: &'static str,
    /// `, :key "x"`; empty for transactions.
    key: String,
    /// The value when it begins.
    asked: String,
    /// The value when it ends.
    answered: String,
}

fn single(call: &Call) -> Option<Request> {
    let (operation, asked) = match &call.op {
        Op::Get(_) => ("get", written(&Datum::Absent)),
        Op::Put(_, value) => ("put", written(value)),
        Op::Append(_, value) => ("append", written(value)),
        Op::Cas { expected, new, .. } => ("cas", format!("[{} {}]", written(expected), written(new))),
        Op::Delete(_) => ("delete", written(&Datum::Absent)),
        Op::Take(_) => ("dequeue", written(&Datum::Absent)),
        Op::Acquire(_) => ("acquire", written(&Datum::Absent)),
        Op::Release(_) => ("release", written(&Datum::Absent)),
        Op::Broadcast(_) | Op::Do(..) => return None,
    };
    let answered = match &call.ending {
        Ending::Ok(answered) if matches!(call.op, Op::Get(_) | Op::Take(_)) => written(answered),
        _ => asked.clone(),
    };
    let key = call.op.key().map(|key| format!(", :key {}", quoted(key))).unwrap_or_default();
    Some(Request { operation, key, asked, answered })
}

fn transaction(call: &Call) -> Option<Request> {
    let value = |ending: &Ending| {
        let (_, steps) = asked(&call.op, ending)?;
        Some(format!("[{}]", steps.iter().map(step).collect::<Vec<_>>().join(" ")))
    };
    let (asked, answered) = (value(&Ending::Pending)?, value(&call.ending)?);
    Some(Request { operation: "txn", key: String::new(), asked, answered })
}

fn step(step: &Step) -> String {
    let (name, key, value) = match step {
        Step::Read(key, value) => ("r", key, value),
        Step::Write(key, value) => ("w", key, value),
        Step::Append(key, value) => ("append", key, value),
    };
    format!("[:{name} {} {}]", quoted(key), written(value))
}

/// Writes a value.
pub fn written(value: &Datum) -> String {
    match value {
        Datum::Absent => "nil".to_owned(),
        Datum::Int(number) => number.to_string(),
        Datum::Text(text) => quoted(text),
        Datum::List(items) => format!("[{}]", items.iter().map(written).collect::<Vec<_>>().join(" ")),
    }
}

fn quoted(text: &str) -> String {
    let mut quoted = String::from("\"");
    for c in text.chars() {
        match c {
            '"' | '\\' => quoted.extend(['\\', c]),
            '\n' => quoted.push_str("\\n"),
            '\r' => quoted.push_str("\\r"),
            '\t' => quoted.push_str("\\t"),
            c if c.is_control() => {
                let _ = write!(quoted, "\\u{:04x}", u32::from(c));
            }
            c => quoted.push(c),
        }
    }
    quoted.push('"');
    quoted
}
