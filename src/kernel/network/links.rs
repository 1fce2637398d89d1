//! The links between nodes: their settings, their current faults, and their effect on each message.
//!
//! The delay, loss and duplication of a message are drawn at random, or taken from the record of an earlier run.

use super::pairs::{PairTable, is_dense};
use crate::plan::{Link, Order, Plan};
use crate::random::draw::{Draw, Key, derive_key, happens, subject};
use crate::random::law::Law;
use crate::rules::in_force::Setting;
use pessimist_node::{Cluster, Fault, NodeId, SimSpan, SimTime};
use std::collections::hash_map::Entry;
use std::hash::{BuildHasherDefault, Hash, Hasher};
use std::sync::Arc;

/// The part of the network that does not change during a run.
#[derive(Clone, Debug)]
pub struct Wiring {
    cluster: Cluster,
    nodes: usize,
    seed: u64,
    /// All different link settings.
    palette: Vec<Link>,
    /// For each directed pair of nodes, the position of its settings in `palette`.
    kinds: PairTable<u16>,
    /// For each directed pair of nodes, the key of its random draws. Empty in a larger cluster, which derives a key for each message.
    keys: Vec<Key>,
    pub timer_keys: Vec<Key>,
    pub disk_keys: Vec<Key>,
    pub choice_keys: Vec<Key>,
}

impl Wiring {
    pub fn new(plan: &Plan) -> Self {
        let names = plan.cluster.names();
        let mut wiring = Wiring {
            cluster: plan.cluster.clone(),
            nodes: names.len(),
            seed: plan.seed,
            palette: vec![plan.link.clone()],
            kinds: PairTable::new(names.len()),
            keys: Vec::new(),
            timer_keys: node_keys(plan, "timer"),
            disk_keys: node_keys(plan, "disk"),
            choice_keys: node_keys(plan, "choose"),
        };
        if is_dense(names.len()) {
            wiring.keys = (0..names.len() * names.len()).map(|index| wiring.key(index)).collect();
        }
        for (&(from, to), link) in &plan.links {
            let index = wiring.index(from, to);
            let kind = wiring.palette.iter().position(|other| other == link).unwrap_or_else(|| {
                wiring.palette.push(link.clone());
                wiring.palette.len() - 1
            });
            *wiring.kinds.get_mut(index) = kind as u16;
        }
        wiring
    }

    /// Returns the position of a directed pair of nodes in all tables of links.
    #[inline]
    pub fn index(&self, from: NodeId, to: NodeId) -> usize {
        from.index() * self.nodes + to.index()
    }

    #[inline]
    pub fn link(&self, index: usize) -> &Link {
        &self.palette[usize::from(self.kinds.get(index))]
    }

    /// Returns the key of a link's random draws.
    #[inline]
    pub fn key(&self, index: usize) -> Key {
        let name = |node: usize| self.cluster.names()[node].as_str();
        let derived = || derive_key(self.seed, "link", &[name(index / self.nodes), name(index % self.nodes)]);
        self.keys.get(index).copied().unwrap_or_else(derived)
    }

    pub fn keeps_order(&self, from: NodeId, to: NodeId) -> bool {
        self.link(self.index(from, to)).order != Order::Any
    }
}

/// The state of a link, as the faults in force make it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LinkState {
    pub is_cut: bool,
    pub holds: bool,
    /// Number of messages per million that are lost, if a fault has changed it.
    pub loss_ppm: Option<u32>,
    /// The additional delay of each message.
    pub lag: SimSpan,
    /// The latest arrival time of all messages so far. Only links that keep the order of messages use it.
    pub last_arrival: SimTime,
}

impl LinkState {
    /// Returns whether messages cannot pass the link now.
    pub fn is_closed(self) -> bool {
        self.is_cut || self.holds
    }

    /// Gives a setting the value that it has without faults.
    pub fn reset(&mut self, setting: Setting) {
        match setting {
            Setting::Cut => self.is_cut = false,
            Setting::Held => self.holds = false,
            Setting::Loss => self.loss_ppm = None,
            Setting::Lag => self.lag = SimSpan::ZERO,
            _ => {}
        }
    }

    /// Gives a setting the value of a fault.
    pub fn apply(&mut self, fault: &Fault) {
        match *fault {
            Fault::Cut(_) => self.is_cut = true,
            Fault::Hold(_) => self.holds = true,
            Fault::Loss(_, ppm) => self.loss_ppm = ppm,
            Fault::Lag(_, span) => self.lag = span,
            _ => {}
        }
    }
}

/// Returns a key for random draws at each node, for one purpose.
fn node_keys(plan: &Plan, purpose: &str) -> Vec<Key> {
    plan.cluster.names().iter().map(|name| derive_key(plan.seed, purpose, &[name])).collect()
}

/// The effect of a link on one message. It is determined before faults change it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkOutcome {
    pub delay: SimSpan,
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

    pub fn bytes(&self) -> usize {
        self.0.capacity() * 8
    }
}

/// The source of the outcomes of messages.
#[derive(Clone, Debug)]
pub enum Chance {
    Drawn {
        /// How often each message was sent. This count is part of the key of each draw.
        counts: SendCounts,
        record: Option<OutcomeLog>,
    },
    Recorded {
        /// The record. `None` in a checkpoint, which cannot run until it gets one.
        outcomes: Option<Arc<OutcomeLog>>,
        /// The position of the next message's outcome in the record.
        cursor: usize,
    },
}

impl Chance {
    #[inline]
    pub fn outcome<M: Hash>(&mut self, link: &Link, key: impl FnOnce() -> Key, msg: &M) -> LinkOutcome {
        match self {
            Chance::Drawn { counts, record } => {
                let outcome = if certain(link) {
                    LinkOutcome { delay: constant(link), lost: false, copy: None }
                } else {
                    let subject = subject(key(), msg);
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
