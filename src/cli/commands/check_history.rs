//! `check-history`: checks whether a history recorded by another system's test is linearizable. Transactions have a module of their own.

use super::check_transactions::check_transactions;
use super::history_file::{counted, name, text_of, wrong_file};
use crate::arguments::{CheckHistory, Model, Plain};
use crate::error::{CliError, Exit};
use crate::interrupts::{heeding, interrupted};
use crate::output::print;
use pessimist_check::Property;
use pessimist_check::client_history::{Budget, Call, Conflict, Judgement, Places, linearizable, pages};
use pessimist_check::recorded::{Initial, Kind, Mistake, Recorded, read};
use pessimist_node::{SimSpan, SortedSet};
use serde_json::json;
use std::borrow::Cow;

/// Maximum number of states to visit while trying another model. Our choice: about a second.
const ADVICE_STATES: u64 = 200_000;

pub fn check_history(check: &CheckHistory) -> Result<Exit, CliError> {
    let limit: SimSpan = check.limit_time.parse().map_err(CliError::usage)?;
    if check.isolation.is_some() && check.model != Model::Txn {
        return Err(CliError::usage("--isolation is for transactions: --model txn"));
    }
    let kind = match check.model {
        Model::Txn => return check_transactions(check, limit),
        Model::Register => Kind::Register,
        Model::Kv => Kind::KeyValue,
        Model::Queue => Kind::Queue,
        Model::Set => Kind::Set,
        Model::Lock => Kind::Lock,
        Model::Bag => Kind::Bag,
        Model::Mutex => Kind::Mutex,
    };
    let wrong = |mistake: Mistake| CliError::usage(format!("--initial: {}\n{}", mistake.text, mistake.accepted));
    let initial = check.initial.as_deref().map(|text| Initial::read(text, kind)).transpose().map_err(wrong)?;
    let recorded = recorded(check, kind)?;
    let calls = match initial {
        Some(initial) => Cow::Owned(initial.before(&recorded.calls)),
        None => Cow::Borrowed(recorded.calls.as_slice()),
    };
    #[expect(clippy::disallowed_types, reason = "the user set a limit of real time")]
    let started = std::time::Instant::now();
    let mut go_on = || !interrupted() && started.elapsed().as_nanos() < u128::from(limit.0);
    let mut budget = Budget { states: check.limit_states, go_on: &mut go_on };
    let judgement = heeding(|| linearizable(&calls, kind.meaning(), &mut budget));
    let ran_out = budget.states == 0;
    let advice = heeding(|| advice(&calls, &judgement, kind, &mut go_on));
    if let (Judgement::Undecided { decided, keys, states }, true) = (&judgement, interrupted()) {
        return Err(CliError::interrupted(&format!(
            "{} visited; {decided} of {} linearizable, the rest undecided",
            counted(*states as usize, "state"),
            counted(*keys, "key")
        )));
    }
    let shown = Shown { check, kind, recorded: &recorded, calls: &calls, advice, ran_out };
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

fn recorded(check: &CheckHistory, kind: Kind) -> Result<Recorded, CliError> {
    read(&text_of(check)?, kind).map_err(|mistake| wrong_file(check, mistake))
}

/// An option that probably makes a history linearizable.
struct Advice {
    option: String,
    /// The condition under which the option is right.
    condition: String,
}

/// Returns the likely cause of a conflict if it is not the system, but the question: the initial value or the model.
fn advice(calls: &[Call], judgement: &Judgement, kind: Kind, go_on: &mut dyn FnMut() -> bool) -> Option<Advice> {
    let Judgement::Unexplained(conflict) = judgement else { return None };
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
    kind: Kind,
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
                format!(
                    "NOT DECIDED  stopped at {limit}, after {}\n  \
                     {decided} of {} linearizable, no conflict found in the rest\n\
                     TRY  {more}",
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

    fn page(&self, conflict: &Conflict) -> String {
        let places = if self.recorded.has_lines { Places::Lines } else { Places::Entries };
        let told = pages::of_conflict(self.calls, conflict, self.kind.meaning(), places);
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
                let places = if self.recorded.has_lines { Places::Lines } else { Places::Entries };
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
                    "explanation": pages::of_conflict(calls, conflict, self.kind.meaning(), places).lines,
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
