//! The state of a node that runs a program. Two states are equal if their fields are, wherever they are kept.

use crate::history::History;
use crate::live::{self, Pace};
use crate::original::Original;
use crate::record::Record;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::OnceLock;

#[derive(Clone)]
pub struct ProgramState {
    pub place: Place,
    pub pace: Pace,
    /// `None` unless its copies are [checked](crate::original).
    pub original: Option<Original>,
}

/// The place where a state is kept.
#[derive(Clone)]
pub enum Place {
    Simulator(Record),
    /// It is [live](crate::live). There is a copy once something has looked at it.
    Process(History, OnceLock<Record>),
}

impl ProgramState {
    /// Returns a state that no run has led to.
    pub fn from_record(record: Record) -> ProgramState {
        ProgramState { place: Place::Simulator(record), pace: Pace::default(), original: None }
    }

    /// Returns its fields. If a live state cannot be copied, the program has failed.
    #[inline]
    pub fn record(&self) -> &Record {
        match &self.place {
            Place::Simulator(record) => record,
            Place::Process(history, copy) => copy.get_or_init(|| {
                let question = history.last_step();
                live::look(history).unwrap_or_else(|fault| question.context.fail(&question, &fault))
            }),
        }
    }
}

impl PartialEq for ProgramState {
    fn eq(&self, other: &Self) -> bool {
        self.record() == other.record()
    }
}

impl Eq for ProgramState {}

impl PartialOrd for ProgramState {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for ProgramState {
    fn cmp(&self, other: &Self) -> Ordering {
        self.record().cmp(other.record())
    }
}

impl Hash for ProgramState {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.record().hash(hasher);
    }
}

impl fmt::Debug for ProgramState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.record().fmt(f)
    }
}
