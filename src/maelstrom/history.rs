//! The history of a server in exact time: all that its process has read, and how it has reacted.

use crate::go::{DelayPlan, Remark};
use crate::message::Message;
use pessimist_node::{Disk, LocalSpan, LocalTime, fingerprint};
use serde::{Serialize, Serializer};
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

#[derive(Clone, Hash)]
pub enum Input {
    /// A new process starts, with this seed for its random numbers. It finds the files of the one before.
    Start(u32),
    /// A message, with its `id`.
    Message(Message, u64),
    Time,
    /// Like `Start`, for a process whose goroutines are delayed.
    StartWithDelays(u32, DelayPlan),
}

#[derive(Clone, Default, PartialEq, Eq)]
pub struct Reaction {
    pub sent: Vec<Message>,
    /// The shim's remarks, each with the number of messages before it.
    pub remarks: Vec<(usize, Remark)>,
    /// The uptime at which the process wants to run again.
    pub wake: Option<LocalSpan>,
    /// Whether its working directory has any files.
    pub has_files: bool,
    /// Whether it is known to have changed no file.
    pub keeps_files: bool,
}

/// The inputs of a server with its reactions, as the last of them.
///
/// It is also the server's disk: if a process has files, only its history can create them again.
#[derive(Clone, Default)]
pub struct History(Option<Arc<Step>>);

pub struct Step {
    before: History,
    pub input: Input,
    pub clocks: (LocalSpan, LocalTime),
    pub reaction: Reaction,
    /// The number of steps up to this one, and the fingerprint of their inputs.
    len: usize,
    print: u128,
}

impl History {
    pub fn len(&self) -> usize {
        self.0.as_ref().map_or(0, |step| step.len)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    fn print(&self) -> u128 {
        self.0.as_ref().map_or(0, |step| step.print)
    }

    /// Returns the fingerprint of this history after one more input.
    pub fn print_with(&self, input: &Input, clocks: (LocalSpan, LocalTime)) -> u128 {
        fingerprint(&(self.print(), input, clocks))
    }

    pub fn with(&self, input: Input, clocks: (LocalSpan, LocalTime), reaction: Reaction) -> History {
        let (len, print) = (self.len() + 1, self.print_with(&input, clocks));
        History(Some(Arc::new(Step { before: self.clone(), input, clocks, reaction, len, print })))
    }

    pub fn last_reaction(&self) -> Reaction {
        self.0.as_ref().map(|step| step.reaction.clone()).unwrap_or_default()
    }

    /// Returns the steps after an earlier history, in order; `None` if this one does not continue it.
    pub fn after(&self, earlier: &History) -> Option<Vec<&Step>> {
        let (mut steps, mut rest) = (Vec::new(), self);
        while let Some(step) = rest.0.as_deref().filter(|step| step.len > earlier.len()) {
            steps.push(step);
            rest = &step.before;
        }
        steps.reverse();
        (rest == earlier).then_some(steps)
    }
}

/// Drops the steps in a loop, because recursion would overflow the stack for a long history.
impl Drop for Step {
    fn drop(&mut self) {
        let mut next = self.before.0.take();
        while let Some(mut step) = next.and_then(Arc::into_inner) {
            next = step.before.0.take();
        }
    }
}

impl Disk for History {
    type Write = History;

    fn apply(&mut self, write: History) {
        *self = write;
    }
}

impl PartialEq for History {
    fn eq(&self, other: &History) -> bool {
        self.print() == other.print()
    }
}

impl Eq for History {}

impl PartialOrd for History {
    fn partial_cmp(&self, other: &History) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for History {
    fn cmp(&self, other: &History) -> Ordering {
        self.print().cmp(&other.print())
    }
}

impl Hash for History {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u128(self.print());
    }
}

impl fmt::Debug for History {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} steps", self.len())
    }
}

/// Writes it as a disk.
impl Serialize for History {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.is_empty() { serializer.serialize_unit() } else { serializer.serialize_unit_struct("Files") }
    }
}
