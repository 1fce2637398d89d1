//! `check-history`: checks whether a history recorded by another system's test is linearizable. Transactions have a module of their own.

use super::check_transactions::check_transactions;
use super::history_file::{counted, name, text_of, wrong_file};
use crate::arguments::{CheckHistory, Model, Plain};
use crate::error::{CliError, Exit};
use crate::interrupts::{heeding, interrupted};
use crate::output::print;
use pessimist_check::Property;
use pessimist_check::client_history::{Budget, Call, Conflict, Judgement, Places, linearizable, pages};
use pessimist_check::internal::{Counter, read_counter};
use pessimist_check::recorded::{Initial, Kind, Mistake, Recorded, read};
use pessimist_node::{SimSpan, SortedSet};
use serde_json::json;
use std::borrow::Cow;

/// Maximum number of states to visit while trying another model. Our choice: about a second.
const ADVICE_STATES: u64 = 200_000;

/// The type of the keys of a history. Counters have a judge of their own.
#[derive(Clone, Copy)]
enum Object {
    Counter(Counter),
    Other(Kind),
}

pub fn check_history(check: &CheckHistory) -> Result<Exit, CliError> {
    let limit: SimSpan = check.limit_time.parse().map_err(CliError::usage)?;
    if check.isolation.is_some() && check.model != Model::Txn {
        return Err(CliError::usage("--isolation is for transactions: --model txn"));
    }
    let object = match check.model {
        Model::Txn => return check_transactions(check, limit),
        Model::Counter => Object::Counter(counter(check)?),
        Model::Register => Object::Other(Kind::Register),
        Model::Kv => Object::Other(Kind::KeyValue),
        Model::Queue => Object::Other(Kind::Queue),
        Model::Set => Object::Other(Kind::Set),
        Model::Lock => Object::Other(Kind::Lock),
        Model::Bag => Object::Other(Kind::Bag),
        Model::Mutex => Object::Other(Kind::Mutex),
    };
    let (initial, recorded) = recorded(check, object)?;
    let calls = match initial {
        Some(initial) => Cow::Owned(initial.before(&recorded.calls)),
        None => Cow::Borrowed(recorded.calls.as_slice()),
    };
    #[expect(clippy::disallowed_types, reason = "the user set a limit of real time")]
    let started = std::time::Instant::now();
    let mut go_on = || !interrupted() && started.elapsed().as_nanos() < u128::from(limit.0);
    let mut budget = Budget { states: check.limit_states, go_on: &mut go_on };
    let judgement = heeding(|| match object {
        Object::Counter(counter) => counter.judge(&calls, &mut budget),
        Object::Other(kind) => linearizable(&calls, kind.meaning(), &mut budget),
    });
    let ran_out = budget.states == 0;
    let advice = heeding(|| advice(&calls, &judgement, object, &mut go_on));
    if let (Judgement::Undecided { decided, keys, states }, true) = (&judgement, interrupted()) {
        return Err(CliError::interrupted(&format!(
            "{} visited; {decided} of {} linearizable, the rest undecided",
            counted(*states as usize, "state"),
            counted(*keys, "key")
        )));
    }
    let shown = Shown { check, object, recorded: &recorded, calls: &calls, advice, ran_out };
    print(&match check.format {
        Plain::Text => shown.as_text(&judgement),
        Plain::Json => shown.as_json(&judgement),
    })?;
    Ok(match judgement {
        Judgement::Explained { .. } => Exit::Met,
        Judgement::Unexplained(_) => Exit::Broken,
        Judgement::Undecided { .. } => Exit::Undecided,
    })
}

fn counter(check: &CheckHistory) -> Result<Counter, CliError> {
    let text = check.initial.as_deref().unwrap_or("0");
    let wrong = |_| CliError::usage(format!("--initial: expected a whole number for a counter, found {text}"));
    Ok(Counter { initial: text.parse().map_err(wrong)? })
}

/// Returns the value to write to each key before the first call, and the calls.
fn recorded(check: &CheckHistory, object: Object) -> Result<(Option<Initial>, Recorded), CliError> {
    let wrong = |mistake: Mistake| CliError::usage(format!("--initial: {}\n{}", mistake.text, mistake.accepted));
    let (initial, recorded) = match object {
        Object::Counter(_) => (None, read_counter(&text_of(check)?)),
        Object::Other(kind) => {
            let initial =
                check.initial.as_deref().map(|text| Initial::read(text, kind)).transpose().map_err(wrong)?;
            (initial, read(&text_of(check)?, kind))
        }
    };
    Ok((initial, recorded.map_err(|mistake| wrong_file(check, mistake))?))
}

/// An option that probably makes a history linearizable.
struct Advice {
    option: String,
    /// The condition under which the option is right.
    condition: String,
}

/// Returns the likely cause of a conflict if it is not the system, but the question: the initial value or the model.
fn advice(calls: &[Call], judgement: &Judgement, object: Object, go_on: &mut dyn FnMut() -> bool) -> Option<Advice> {
    let (Judgement::Unexplained(conflict), Object::Other(kind)) = (judgement, object) else { return None };
    if let Some(initial) = Initial::likely(calls, conflict, kind) {
        let option = format!("--initial {}", as_word(&initial.to_string()));
        let condition =
            format!("if {} starts with {initial}: the first calls found it, and nobody had written it", conflict.key);
        return Some(Advice { option, condition });
    }
    let (weaker, option, condition) = match kind {
        Kind::Queue => (Kind::Bag, "--model bag", "if the queue promises no order: then the history is linearizable"),
        Kind::Lock => {
            (Kind::Mutex, "--model mutex", "if others may release the lock: then the history is linearizable")
        }
        _ => return None,
    };
    let mut budget = Budget { states: ADVICE_STATES, go_on };
    let fits = matches!(linearizable(calls, weaker.meaning(), &mut budget), Judgement::Explained { .. });
    fits.then(|| Advice { option: option.to_owned(), condition: condition.to_owned() })
}

/// Quotes a text for a shell if that is necessary.
fn as_word(text: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "_-+.:/".contains(c);
    if !text.is_empty() && text.chars().all(is_plain) {
        text.to_owned()
    } else {
        format!("'{}'", text.replace('\'', r"'\''"))
    }
}

/// A verdict, and the history that it is about.
struct Shown<'a> {
    check: &'a CheckHistory,
    object: Object,
    recorded: &'a Recorded,
    /// The recorded calls, after those that write the initial values.
    calls: &'a [Call],
    advice: Option<Advice>,
    /// Whether the check stopped at the limit of states, rather than at the time limit.
    ran_out: bool,
}

impl Shown<'_> {
    fn as_text(&self, judgement: &Judgement) -> String {
        let calls = &self.recorded.calls;
        let clients: SortedSet<&str> = calls.iter().map(|call| &*call.client).collect();
        let head = format!(
            "{}: {}, {}, {}",
            name(self.check),
            self.recorded.form,
            counted(calls.len(), "operation"),
            counted(clients.len(), "process")
        );
        let told = match judgement {
            Judgement::Explained { calls, keys } => {
                let each = if *keys > 1 { ", for each key separately" } else { "" };
                format!(
                    "LINEARIZABLE  one order explains all {}{each}",
                    counted(self.recorded_of(*calls), "operation")
                )
            }
            Judgement::Unexplained(conflict) => self.page(conflict),
            Judgement::Undecided { decided, keys, states } => {
                let (limit, more) = if self.ran_out {
                    ("--limit-states", format!("--limit-states {}", self.check.limit_states.saturating_mul(10)))
                } else {
                    ("--limit-time", "--limit-time 10m".to_owned())
                };
                let ranges = match self.object {
                    Object::Counter(_) => "  each read is within the range that its open adds allow\n",
                    Object::Other(_) => "",
                };
                format!(
                    "NOT DECIDED  stopped at {limit}, after {}\n  \
                     {decided} of {} linearizable, no conflict found in the rest\n\
                     {ranges}TRY  {more}",
                    counted(*states as usize, "state"),
                    counted(*keys, "key"),
                )
            }
        };
        format!("{head}\n{told}")
    }

    /// Returns the number of recorded calls among some that include the writes of the initial values.
    fn recorded_of(&self, calls: usize) -> usize {
        calls - (self.calls.len() - self.recorded.calls.len())
    }

    fn explanation(&self, conflict: &Conflict) -> pages::Explanation {
        let places = if self.recorded.has_lines { Places::Lines } else { Places::Entries };
        match self.object {
            Object::Counter(counter) => counter.explain(self.calls, conflict, places),
            Object::Other(kind) => pages::of_conflict(self.calls, conflict, kind.meaning(), places),
        }
    }

    fn page(&self, conflict: &Conflict) -> String {
        let told = self.explanation(conflict);
        let mut lines = vec![format!("BROKEN  Linearizable({}): {}", conflict.key, told.headline)];
        lines.extend(pages::wrapped("  promised  ", Property::Linearizable.promise()));
        lines.extend(told.lines);
        if let Some(Advice { option, condition }) = &self.advice {
            lines.extend(pages::wrapped("TRY  ", &format!("{option}  {condition}")));
        }
        lines.join("\n")
    }

    fn as_json(&self, judgement: &Judgement) -> String {
        let calls = self.calls;
        let mut told = match judgement {
            Judgement::Explained { calls, keys } => json!({
                "verdict": "linearizable", "operations": self.recorded_of(*calls), "keys": keys,
            }),
            Judgement::Unexplained(conflict) => {
                let one = |place: &usize| {
                    let call = &calls[*place];
                    json!({
                        "process": call.client.trim_start_matches('p'),
                        "operation": call.op.to_string(),
                        "invoked": call.invoked.place,
                        "ended": call.ended.map(|end| end.place),
                        "outcome": call.ending.word(),
                    })
                };
                json!({
                    "verdict": "not-linearizable",
                    "key": &*conflict.key,
                    "conflict": conflict.shown.iter().map(one).collect::<Vec<_>>(),
                    "smallest": conflict.is_smallest,
                    "explanation": self.explanation(conflict).lines,
                })
            }
            Judgement::Undecided { decided, keys, states } => json!({
                "verdict": "unknown", "decided_keys": decided, "keys": keys, "states": states,
            }),
        };
        if let Some(advice) = &self.advice {
            told["try"] = json!(advice.option);
        }
        told.to_string()
    }
}
