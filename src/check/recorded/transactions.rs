//! Reads histories of transactions, as Elle judges them: `[[:append :x 1] [:r :y [2]]]`.

use super::edn::Edn;
use super::pairing::{datum, key_of};
use super::{Entries, Mistake, Said, Type, entries};
use crate::client_history::Point;
use crate::transactions::{Outcome, Step, Transaction};
use pessimist_node::{Datum, Key, SimTime};
use std::collections::BTreeMap;

#[derive(Clone, Debug)]
pub struct RecordedTransactions {
    /// The transactions, in the order in which they began.
    pub transactions: Vec<Transaction>,
    /// Their format: `a Jepsen log`, `EDN`.
    pub form: &'static str,
    /// Whether the positions are line numbers. Otherwise the entries are numbered in order.
    pub has_lines: bool,
}

const ACCEPTED: &str = "[[:append :x 1] [:r :x [1]]] for lists, [[:w :x 1] [:r :x 1]] for registers";

pub fn read_transactions(text: &str) -> Result<RecordedTransactions, Mistake> {
    let Entries { form, said, has_lines } = entries(text)?;
    let mut transactions: Vec<Transaction> = Vec::new();
    // The open transaction of each process, with the line on which it began.
    let mut open: BTreeMap<i64, (usize, u32)> = BTreeMap::new();
    let mut kinds = Kinds::default();
    for (position, said) in said.iter().enumerate() {
        let position = if has_lines { said.line } else { position as u32 + 1 };
        let point = Point { place: position, time: said.time.map(SimTime) };
        let process = said.process;
        if said.kind == Type::Invoke {
            if let Some((_, line)) = open.insert(process, (transactions.len(), said.line)) {
                let text = format!("process {process} begins a transaction before that of line {line} has ended");
                let accepted = "one transaction at a time for each process; :ok, :fail or :info ends it";
                return Err(Mistake::at(said.line, text, accepted));
            }
            let steps = steps(said, &mut kinds)?;
            let (client, outcome) = (format!("p{process}").into(), Outcome::Unknown);
            transactions.push(Transaction { name: None, client, invoked: point, ended: None, outcome, steps });
            continue;
        }
        let Some((index, line)) = open.remove(&process) else {
            if said.kind == Type::Info {
                continue;
            }
            let text = format!("process {process} ends a transaction that it never began");
            return Err(Mistake::at(said.line, text, ":invoke before :ok, :fail or :info of the same process"));
        };
        let transaction = &mut transactions[index];
        transaction.ended = Some(point);
        transaction.outcome = match said.kind {
            Type::Ok => Outcome::Committed,
            Type::Fail => Outcome::Aborted,
            _ => Outcome::Unknown,
        };
        if said.kind == Type::Ok {
            let ended = steps(said, &mut kinds)?;
            if !ended.iter().map(asked).eq(transaction.steps.iter().map(asked)) {
                let text = format!("process {process} ends another transaction than it began on line {line}");
                return Err(Mistake::at(said.line, text, "the same steps, with the results of the reads"));
            }
            transaction.steps = ended;
        }
    }
    Ok(RecordedTransactions { transactions, form, has_lines })
}

/// Returns a step without the result of a read.
fn asked(step: &Step) -> (u8, &Key, Option<&Datum>) {
    match step {
        Step::Read(key, _) => (0, key, None),
        Step::Write(key, value) => (1, key, Some(value)),
        Step::Append(key, value) => (2, key, Some(value)),
    }
}

/// The first access that shows whether a key is a list or a register: its line, and whether it is a list.
#[derive(Default)]
struct Kinds(BTreeMap<Key, (u32, bool)>);

impl Kinds {
    /// Checks that a key is used in the same way as before.
    fn check(&mut self, line: u32, key: &Key, is_list: bool) -> Result<(), Mistake> {
        let (first, was_list) = *self.0.entry(key.clone()).or_insert((line, is_list));
        if was_list == is_list {
            return Ok(());
        }
        let name = |is_list: bool| if is_list { "a list" } else { "a register" };
        let text = format!("{key} is {} here, but {} on line {first}", name(is_list), name(was_list));
        Err(Mistake::at(line, text, ACCEPTED))
    }
}

fn steps(said: &Said, kinds: &mut Kinds) -> Result<Vec<Step>, Mistake> {
    let Edn::Items(items) = &said.value else {
        let text = format!("{} is not a transaction", said.value);
        return Err(Mistake::at(said.line, text, ACCEPTED));
    };
    items.iter().map(|item| step(said, item, kinds)).collect()
}

fn step(said: &Said, item: &Edn, kinds: &mut Kinds) -> Result<Step, Mistake> {
    let line = said.line;
    let wrong = |text: String| Mistake::at(line, text, ACCEPTED);
    let (name, key, value) = match item {
        Edn::Items(parts) => match &parts[..] {
            [Edn::Keyword(name), key, value] => (name, key, value),
            // The value of a read may be missing before it has ended.
            [Edn::Keyword(name), key] if **name == *"r" => (name, key, &Edn::Nil),
            _ => return Err(wrong(format!("{item} is not a step of a transaction"))),
        },
        _ => return Err(wrong(format!("{item} is not a step of a transaction"))),
    };
    let (key, value) = (key_of(key), datum(value));
    match &**name {
        "r" => {
            // Only a completed read has a result. A register can hold a list, too, if it is written.
            if said.kind == Type::Ok && value != Datum::Absent {
                let is_list = matches!(value, Datum::List(_));
                if !(is_list && kinds.0.get(&key).is_some_and(|(_, was_list)| !was_list)) {
                    kinds.check(line, &key, is_list)?;
                }
            }
            Ok(Step::Read(key, value))
        }
        "w" => kinds.check(line, &key, false).map(|()| Step::Write(key, value)),
        "append" => kinds.check(line, &key, true).map(|()| Step::Append(key, value)),
        other => Err(wrong(format!("unknown step :{other}"))),
    }
}
