//! The delay, loss and duplication of each message: drawn at random, or taken from the record of an earlier run.

use crate::plan::Link;
use crate::random::draw::{Draw, Key, happens, subject};
use crate::random::law::Law;
use pessimist_node::SimSpan;
use std::collections::hash_map::Entry;
use std::hash::{BuildHasherDefault, Hash, Hasher};
use std::sync::Arc;

/// The effect of a link on one message. It is determined before faults change it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkOutcome {
    /// The delay of the message.
    pub delay: SimSpan,
    /// Whether the message is lost.
    pub lost: bool,
    /// The delay of a second copy, if the message is duplicated.
    pub copy: Option<SimSpan>,
}

/// The outcomes of all messages of a run, in the order in which they were sent. A message takes eight bytes, or sixteen if it is
/// duplicated.
#[derive(Clone, Debug, Default)]
pub struct OutcomeLog(Vec<u64>);

const LOST: u64 = 1 << 63;
const COPIED: u64 = 1 << 62;

impl OutcomeLog {
    fn push(&mut self, outcome: LinkOutcome) {
        let mark = if outcome.lost { LOST } else { 0 } | if outcome.copy.is_some() { COPIED } else { 0 };
        self.0.push(outcome.delay.0.min(COPIED - 1) | mark);
        self.0.extend(outcome.copy.map(|delay| delay.0));
    }

    fn take(&self, cursor: &mut usize) -> LinkOutcome {
        let word = self.0[*cursor];
        let copy = (word & COPIED != 0).then(|| SimSpan(self.0[*cursor + 1]));
        *cursor += 1 + usize::from(copy.is_some());
        LinkOutcome { delay: SimSpan(word & (COPIED - 1)), lost: word & LOST != 0, copy }
    }

    /// Returns the size of the record in bytes.
    pub fn bytes(&self) -> usize {
        self.0.capacity() * 8
    }
}

/// The source of the outcomes of messages.
#[derive(Clone, Debug)]
pub enum Chance {
    /// The outcomes are drawn at random.
    Drawn {
        /// How often each message was sent. This count is part of the key of each draw.
        counts: SendCounts,
        /// The record of the outcomes, if one is kept.
        record: Option<OutcomeLog>,
    },
    /// The outcomes are read from a record.
    Recorded {
        /// The record. `None` in a checkpoint, which cannot run until it gets one.
        outcomes: Option<Arc<OutcomeLog>>,
        /// The position of the next message's outcome in the record.
        cursor: usize,
    },
}

impl Chance {
    /// Returns the outcome of a message on a link.
    #[inline]
    pub fn outcome<M: Hash>(&mut self, link: &Link, key: Key, msg: &M) -> LinkOutcome {
        match self {
            Chance::Drawn { counts, record } => {
                let outcome = if certain(link) {
                    LinkOutcome { delay: constant(link), lost: false, copy: None }
                } else {
                    let subject = subject(key, msg);
                    draw_outcome(link, Draw::new(subject, counts.count(subject)))
                };
                if let Some(record) = record {
                    record.push(outcome);
                }
                outcome
            }
            Chance::Recorded { outcomes, cursor } => {
                outcomes.as_ref().expect("a checkpoint needs its record before it runs").take(cursor)
            }
        }
    }

    /// Returns the position of the next message's outcome in the record.
    pub fn cursor(&self) -> usize {
        match self {
            Chance::Drawn { record, .. } => record.as_ref().map_or(0, |outcomes| outcomes.0.len()),
            Chance::Recorded { cursor, .. } => *cursor,
        }
    }
}

/// Returns whether nothing about a link is random.
fn certain(link: &Link) -> bool {
    link.delay.is_constant() && link.loss_ppm == 0 && link.duplicate_ppm == 0 && link.reorder_ppm == 0
}

fn constant(link: &Link) -> SimSpan {
    match link.delay {
        Law::Constant(span) => span,
        _ => unreachable!("only called for links with a constant delay"),
    }
}

/// Draws the outcome of one message.
#[inline]
fn draw_outcome(link: &Link, draw: Draw) -> LinkOutcome {
    let mut delay = link.delay.draw(&mut draw.aspect(DELAY));
    let lost = happens(link.loss_ppm, &mut draw.aspect(LOSS));
    if happens(link.reorder_ppm, &mut draw.aspect(REORDERING)) {
        let mut again = draw.aspect(EXTRA_DELAY);
        delay = delay + link.delay.draw(&mut again) + link.delay.draw(&mut again);
    }
    let duplicated = happens(link.duplicate_ppm, &mut draw.aspect(DUPLICATION));
    let copy = duplicated.then(|| link.delay.draw(&mut draw.aspect(COPY_DELAY)));
    LinkOutcome { delay, lost, copy }
}

// Numbers of the independent draws for one message: see `Draw::aspect`.
const DELAY: u32 = 0;
const LOSS: u32 = 1;
const REORDERING: u32 = 2;
const EXTRA_DELAY: u32 = 3;
const DUPLICATION: u32 = 4;
const COPY_DELAY: u32 = 5;

/// How often each message was sent on its link.
#[derive(Clone, Debug, Default)]
pub struct SendCounts(Counts);

#[expect(clippy::disallowed_types, reason = "it is never iterated, so its order has no effect")]
type Counts = std::collections::HashMap<u64, u32, BuildHasherDefault<Identity>>;

impl SendCounts {
    /// Returns how often this subject has been counted before, and counts it once more.
    #[inline]
    fn count(&mut self, subject: u64) -> u64 {
        match self.0.entry(subject) {
            Entry::Occupied(mut entry) => {
                *entry.get_mut() += 1;
                u64::from(*entry.get())
            }
            Entry::Vacant(entry) => {
                entry.insert(0);
                0
            }
        }
    }
}

/// A hasher for keys that are already hashes.
#[derive(Clone, Copy, Debug, Default)]
struct Identity(u64);

impl Hasher for Identity {
    fn finish(&self) -> u64 {
        self.0
    }
    fn write(&mut self, _: &[u8]) {
        unreachable!("only whole numbers are hashed here");
    }
    fn write_u64(&mut self, n: u64) {
        self.0 = n;
    }
}
