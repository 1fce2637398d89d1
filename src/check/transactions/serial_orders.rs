//! Runs transactions one after another, in every order that is allowed, until one gives the results that the clients got (Wing and Gong,
//! 1993). This needs no knowledge of who read whose write, so it decides small histories in which values repeat.

use super::facts::{is_empty, items};
use super::{Outcome, Step, Transaction};
use pessimist_node::{Datum, Key};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of transactions, and of states to try. Our choice: about a second at most.
const MOST_TRANSACTIONS: usize = 500;
const MOST_STATES: usize = 50_000;

/// The values of the keys that a transaction has read or written.
type Store<'a> = BTreeMap<&'a Key, Datum>;

pub enum Tried {
    Found(SerialOrder),
    /// No order gives the results.
    Exhausted,
    /// The history is too large, or `go_on` has returned false.
    Stopped,
}

#[derive(Default)]
pub struct SerialOrder {
    /// The indexes of the transactions that take effect.
    pub indexes: Vec<usize>,
    /// The values that keys must have begun with, if they were not known.
    pub assumed: Vec<(Key, Datum)>,
}

/// Looks for a serial order. `initial` is the value with which every key began. If it is unknown, keys begin without a value if that is
/// possible, and otherwise each register begins with whatever is read from it first.
pub fn serial_order(
    transactions: &[Transaction],
    initial: Option<&Datum>,
    in_real_time: bool,
    go_on: &mut dyn FnMut() -> bool,
) -> Tried {
    if transactions.len() > MOST_TRANSACTIONS {
        return Tried::Stopped;
    }

    let mut search = |initial: Option<&Datum>| {
        let done: Vec<bool> = transactions.iter().map(|it| it.outcome == Outcome::Aborted).collect();
        let (order, seen) = Default::default();

        Search { transactions, initial, in_real_time, go_on: &mut *go_on, done, order, seen }.go(Store::new())
    };

    let has_lists = transactions.iter().flat_map(|it| &it.steps).any(|step| matches!(step, Step::Append(..)));

    match search(initial.or(Some(&Datum::Absent))) {
        Tried::Exhausted if initial.is_none() && has_lists => Tried::Stopped,
        Tried::Exhausted if initial.is_none() => search(None),
        tried => tried,
    }
}

struct Search<'a, 'b> {
    transactions: &'a [Transaction],
    initial: Option<&'b Datum>,
    in_real_time: bool,
    go_on: &'b mut dyn FnMut() -> bool,
    /// Whether each transaction is in the order already, or has aborted.
    done: Vec<bool>,
    order: SerialOrder,
    seen: BTreeSet<(Vec<bool>, Store<'a>)>,
}

impl<'a> Search<'a, '_> {
    /// Tries each transaction that may come next. One with an unknown outcome may also never come.
    fn go(&mut self, store: Store<'a>) -> Tried {
        let transactions = self.transactions;
        let left: Vec<usize> = (0..transactions.len()).filter(|index| !self.done[*index]).collect();
        let committed =
            || left.iter().map(|index| &transactions[*index]).filter(|it| it.outcome == Outcome::Committed);

        if committed().next().is_none() {
            return Tried::Found(std::mem::take(&mut self.order));
        }
        if !self.seen.insert((self.done.clone(), store.clone())) {
            return Tried::Exhausted;
        }
        if self.seen.len() > MOST_STATES || self.seen.len().is_multiple_of(1024) && !(self.go_on)() {
            return Tried::Stopped;
        }

        let first_end = committed().filter_map(Transaction::certain_end).min().filter(|_| self.in_real_time);

        for &next in left.iter().filter(|next| first_end.is_none_or(|end| transactions[**next].invoked <= end)) {
            let assumed = self.order.assumed.len();

            if let Some(after) = self.run(&transactions[next], store.clone()) {
                self.done[next] = true;
                self.order.indexes.push(next);

                match self.go(after) {
                    Tried::Exhausted => {}
                    ended => return ended,
                }

                self.done[next] = false;
                self.order.indexes.pop();
            }

            self.order.assumed.truncate(assumed);
        }

        Tried::Exhausted
    }

    /// Returns the store after a transaction; `None` if one of its reads would have another result.
    fn run(&mut self, transaction: &'a Transaction, mut store: Store<'a>) -> Option<Store<'a>> {
        for step in &transaction.steps {
            match step {
                Step::Write(key, value) => _ = store.insert(key, value.clone()),

                Step::Append(key, value) => {
                    let before = store.get(key).or(self.initial.filter(|it| matches!(it, Datum::List(_))));
                    let list = before.map_or(&[][..], items).iter().chain([value]).cloned().collect();
                    store.insert(key, Datum::List(list));
                }

                Step::Read(..) if transaction.outcome == Outcome::Unknown => {}

                Step::Read(key, result) => match store.get(key).or(self.initial) {
                    Some(value) if value == result || is_empty(value) && is_empty(result) => {}
                    Some(_) => return None,
                    None => {
                        store.insert(key, result.clone());
                        self.order.assumed.extend((!is_empty(result)).then(|| (key.clone(), result.clone())));
                    }
                },
            }
        }

        Some(store)
    }
}
