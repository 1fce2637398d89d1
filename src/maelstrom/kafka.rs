//! The client of the workload `kafka` (`workload/kafka.clj`). The results of its operations have the form that `RecordsKept` reads.
//!
//! - `Append` sends a message to a log.
//! - `poll` reads on in the logs to which this client has sent last. It asks for the committed offset of a log that it did not follow.
//! - `poll-all` reads all logs from their beginning. Records may appear late, so it goes on until it has those that this client has sent.
//!
//! As in Maelstrom, a poll that returns records commits their offsets, and counts only if that succeeds.

use crate::client::Next;
use crate::message::{Message, datum};
use crate::requests::{Reply, refuse};
use crate::settings::Settings;
use pessimist_node::{Datum, LocalSpan, Op, digest, node_value};
use pessimist_program::Read;
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;
use serde_json::{Value as Json, json};
use std::collections::BTreeMap;

/// The time for which final polls are repeated, and the pause between two of them. Both are Maelstrom's.
pub const FINAL_POLLS: LocalSpan = LocalSpan::millis(10_000);
pub const POLL_PAUSE: LocalSpan = LocalSpan::millis(200);

/// The number of logs with messages that a client follows. Our choice.
const FOLLOWED: usize = 4;

/// One of this many polls names a log that may not exist. Our choice: in Maelstrom, a node that refuses those answers over 99 % of requests.
const GUESS_ONE_IN: u64 = 128;

/// Maximum number of logs that a final poll asks for without knowing that they exist. Our choice: more than any test has.
const MOST_GUESSED: u64 = 1_000_000;

/// An offset for each log, by the log's key in messages.
pub type Offsets = BTreeMap<String, i64>;

node_value! {
    #[derive(Default)]
    pub struct Consumer {
        /// The highest offset that a send has got, for each log.
        sent: Offsets,
        /// The logs of the last sends, the newest last.
        recent: Vec<String>,
        /// The next offset to poll, for each log that it follows.
        offsets: Offsets,
    }

    /// The state of an operation that takes several requests.
    #[derive(Default)]
    pub struct Progress {
        pub results: Vec<Datum>,
        /// The results of the last poll, while their offsets are not committed.
        uncommitted: Vec<Datum>,
        /// In `poll-all`: the next offset to poll in each log, and the uptime at which it ends.
        offsets: Offsets,
        pub deadline: Option<LocalSpan>,
    }
}

impl Progress {
    /// Returns the next request of `poll-all`.
    pub fn poll(&self) -> Json {
        poll(&self.offsets)
    }

    pub fn done(&self) -> Next {
        Next::Done(Datum::List(self.results.as_slice().into()))
    }
}

pub fn poll(offsets: &Offsets) -> Json {
    json!({"type": "poll", "offsets": offsets})
}

/// Returns the key that messages have for a log: `7` for `k7`, as in Maelstrom.
fn key_of(log: &str) -> &str {
    log.strip_prefix('k').filter(|number| number.parse::<u64>().is_ok()).unwrap_or(log)
}

fn log_of(key: &str) -> Datum {
    Datum::Text(if key.parse::<u64>().is_ok() { format!("k{key}").into() } else { key.into() })
}

/// Reads a map. Go writes an empty one as `null`.
fn map<T: DeserializeOwned + Default>(value: &RawValue, expected: &str) -> Read<T> {
    serde_json::from_str(value.get()).map(Option::unwrap_or_default).or_else(|_| refuse(expected, value))
}

impl Consumer {
    /// Returns the first request of an operation; `None` if the workload has no such operation.
    pub fn request(&mut self, settings: &Settings, op: &Op, progress: &mut Progress, now: LocalSpan) -> Option<Json> {
        match op {
            Op::Append(log, Datum::Int(message)) => Some(json!({"type": "send", "key": key_of(log), "msg": message})),
            Op::Do(name, _) if &**name == "poll" => {
                // Maelstrom also polls no log at all, and rarely one that does not exist yet.
                let guesses = settings.client_version < 3 || digest(&now).is_multiple_of(GUESS_ONE_IN);
                let unknown = (guesses && !self.recent.is_empty()).then(|| self.first_unknown().to_string());
                let followed: Vec<String> = self.recent.iter().cloned().chain(unknown).collect();
                self.offsets.retain(|key, _| followed.contains(key));
                Some(match self.offsets.len() == followed.len() {
                    true => poll(&self.offsets),
                    false => json!({"type": "list_committed_offsets", "keys": followed}),
                })
            }
            Op::Do(name, _) if &**name == "poll-all" => {
                let guessed = 0..self.first_unknown().saturating_add(settings.logs.into()).min(MOST_GUESSED);
                let keys = guessed.map(|number| number.to_string()).chain(self.sent.keys().cloned());
                progress.offsets = keys.map(|key| (key, 0)).collect();
                progress.deadline = Some(now + FINAL_POLLS);
                Some(progress.poll())
            }
            _ => None,
        }
    }

    /// Returns the number after that of the last log to which this client has sent.
    fn first_unknown(&self) -> u64 {
        self.sent.keys().filter_map(|key| key.parse::<u64>().ok()).max().map_or(0, |last| last.saturating_add(1))
    }

    /// Continues an operation after a reply.
    pub fn next(&mut self, request: &Message, reply: Reply<'_>, progress: &mut Progress) -> Read<Next> {
        let asked: Json = serde_json::from_str(request.body()).unwrap_or_default();
        let asked_offsets: Offsets = serde_json::from_value(asked["offsets"].clone()).unwrap_or_default();
        let is_final = progress.deadline.is_some();
        match request.name() {
            "send" => {
                let key = asked["key"].as_str().unwrap_or_default();
                let offset = reply.number("offset")?;
                self.remember(key, offset);
                Ok(Next::Done(Datum::List([log_of(key), Datum::Int(offset)].into())))
            }
            "list_committed_offsets" => {
                let offsets = committed(&asked, reply)?;
                if is_final {
                    return Ok(progress.done());
                }
                offsets.into_iter().for_each(|(key, offset)| _ = self.offsets.entry(key).or_insert(offset));
                Ok(Next::Ask(poll(&self.offsets)))
            }
            "poll" => {
                let last = add_records(&asked_offsets, reply.only("msgs")?, log_of, &mut progress.uncommitted)?;
                Ok(match last.is_empty() {
                    false => Next::Ask(json!({"type": "commit_offsets", "offsets": last})),
                    true if is_final => self.after_empty_poll(progress),
                    true => progress.done(),
                })
            }
            _ => {
                reply.nothing()?;
                progress.results.append(&mut progress.uncommitted);
                let has_moved =
                    move_past(if is_final { &mut progress.offsets } else { &mut self.offsets }, &asked_offsets);
                Ok(match is_final {
                    true if has_moved => Next::Ask(progress.poll()),
                    true => self.after_empty_poll(progress),
                    false => progress.done(),
                })
            }
        }
    }

    fn remember(&mut self, key: &str, offset: i64) {
        let highest = self.sent.entry(key.to_owned()).or_insert(offset);
        *highest = offset.max(*highest);
        self.recent.retain(|other| other != key);
        self.recent.push(key.to_owned());
        self.recent.drain(..self.recent.len().saturating_sub(FOLLOWED));
    }

    /// Continues `poll-all` after a poll without a new record.
    fn after_empty_poll(&self, progress: &Progress) -> Next {
        if self.sent.iter().any(|(key, last)| progress.offsets.get(key).is_some_and(|next| next <= last)) {
            return Next::Pause;
        }
        // Even a short test asks for each type of request.
        let keys: Vec<&String> = progress.offsets.iter().filter(|(_, next)| **next > 0).map(|(key, _)| key).collect();
        if keys.is_empty() {
            progress.done()
        } else {
            Next::Ask(json!({"type": "list_committed_offsets", "keys": keys}))
        }
    }

    /// Continues an operation after an error or a timeout; `None` if it ends with that.
    pub fn after_failure(&self, request: &Message, progress: &mut Progress, now: LocalSpan) -> Option<Next> {
        let deadline = progress.deadline?;
        if request.name() == "list_committed_offsets" || now + POLL_PAUSE >= deadline {
            return (!progress.results.is_empty()).then(|| progress.done());
        }
        progress.uncommitted.clear();
        // The node may refuse logs that do not exist, for which Maelstrom's final polls never ask.
        progress.offsets.retain(|key, next| *next > 0 || self.sent.contains_key(key));
        Some(Next::Pause)
    }
}

/// Moves the next offset of each log past the last one that was polled. Returns whether any has moved.
fn move_past(offsets: &mut Offsets, last: &Offsets) -> bool {
    let mut has_moved = false;
    for (key, next) in offsets {
        if let Some(last) = last.get(key).filter(|last| **last >= *next) {
            *next = last.saturating_add(1);
            has_moved = true;
        }
    }
    has_moved
}

/// Returns the offset at which to begin in each log for which `list_committed_offsets` has asked.
pub fn committed(asked: &Json, reply: Reply<'_>) -> Read<Offsets> {
    let committed: Offsets = map(reply.only("offsets")?, "a map from keys to integers as offsets")?;
    let keys = asked["keys"].as_array().into_iter().flatten().filter_map(Json::as_str);
    Ok(keys.map(|key| (key.to_owned(), committed.get(key).map_or(0, |offset| *offset.max(&0)))).collect())
}

/// Adds the records in the reply to a poll to `results`, under the `name` of their key. Returns the highest offset of each log that has any.
pub fn add_records(
    from: &Offsets,
    records: &RawValue,
    name: fn(&str) -> Datum,
    results: &mut Vec<Datum>,
) -> Read<Offsets> {
    type Records = Option<Vec<(i64, Box<RawValue>)>>;
    let logs: BTreeMap<String, Records> = map(records, "a map from keys to lists of [offset, message] as msgs")?;
    let mut last = Offsets::new();
    for (key, records) in logs {
        let records = records.unwrap_or_default();
        let Some(highest) = records.iter().map(|(offset, _)| *offset).max() else { continue };
        let pairs = records.iter().map(|(offset, message)| Datum::List([Datum::Int(*offset), datum(message)].into()));
        let from = Datum::Int(from.get(&key).copied().unwrap_or(records[0].0));
        results.push(Datum::List([name(&key), from, Datum::List(pairs.collect())].into()));
        last.insert(key, highest);
    }
    Ok(last)
}
