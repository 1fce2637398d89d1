//! The properties of Maelstrom's workloads that are neither registers nor transactions. They are judged from the calls of clients alone.
//!
//! The operations are [`Op::Do`] with the names of Maelstrom's requests; [`Op::Append`] counts as `send`.
//! Each checker's module describes their results.

pub mod answers;
pub mod final_reads;
pub mod records;

use super::Judge;
use crate::history::{Ending, Moment, OperationHistory};
use crate::property::Property;
use crate::violation::Violation;
use pessimist_node::{Datum, Op};

/// An operation that was answered with success.
#[derive(Clone, Copy)]
struct Answered<'a> {
    call: &'a OperationHistory,
    argument: &'a Datum,
    result: &'a Datum,
    end: Moment,
}

impl Answered<'_> {
    fn violation(&self, property: Property, headline: String) -> Violation {
        Violation::new(property, self.end, self.call.client, headline)
    }
}

impl Judge {
    /// Returns the operations with one of these names and their arguments, in the order in which they began.
    fn tasks(&self, names: &[&str]) -> Vec<(&OperationHistory, &Datum)> {
        let tasks = self.history.operations().filter_map(|call| match &call.op {
            Op::Do(name, argument) if names.contains(&&**name) => Some((call, argument)),
            Op::Append(_, message) if names.contains(&"send") => Some((call, message)),
            _ => None,
        });
        tasks.collect()
    }

    /// Returns the successful operations with one of these names, in the order in which they began.
    fn answered(&self, names: &[&str]) -> Vec<Answered<'_>> {
        let answered = self.tasks(names).into_iter().filter_map(|(call, argument)| match &call.ending {
            Ending::Ok(result) => Some(Answered { call, argument, result, end: call.ended? }),
            _ => None,
        });
        answered.collect()
    }

    pub(crate) fn count_answered(&self, name: &str) -> u64 {
        self.answered(&[name]).len() as u64
    }

    fn client_of(&self, answered: &Answered<'_>) -> &str {
        self.name(answered.call.client)
    }
}

fn items(value: &Datum) -> &[Datum] {
    if let Datum::List(items) = value { items } else { &[] }
}
