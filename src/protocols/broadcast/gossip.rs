//! Gossip: each node passes a message to a few others, a few times (Demers and others, "Epidemic algorithms for
//! replicated database maintenance", 1987, rumour mongering).
//!
//! # The rules of gossip
//! <!-- protocols: GossipBroadcast -->
//!
//! 1. **Hear.** When a node broadcasts a message, or receives it for the first time, it delivers the message, and
//!    starts to spread it as a rumour. It ignores further copies.
//! 2. **Spread.** In each round of its own timer, a node sends each rumour that it spreads to a few other nodes, chosen
//!    at random. Their number is the fan-out.
//! 3. **Stop.** A node stops spreading a rumour after a fixed number of rounds.
//!
//! *Assumes:* crash-stop nodes, each of which knows all others. Links may lose messages. To reach all nodes, each node sends enough
//! copies: fan-out times rounds, without the lost copies, must be well above the natural logarithm of the number of nodes.
//!
//! *Guarantees:* each node delivers a message at most once. All correct nodes probably deliver it, but not certainly: a
//! rumour can die out first, by chance or during a partition.
//!
//! # Settings
//!
//! `fan_out` and `rounds` are the two numbers. Most variants in the paper stop otherwise: by chance, or after some
//! contacts that knew the rumour already.
//!
//! If each node sends m copies, a share of about `exp(-m)` of the nodes gets none, however large the group is (section 1.4). So a
//! larger group needs a larger m. Our default is m = 8, which misses about one node in 3,000.

use super::{Message, asked};
use crate::words;
use pessimist_node::{Badge, Cluster, Ctx, Datum, LocalSpan, Node, NodeId, Operation, SortedMap, node_value};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// Number of nodes to send a rumour to in each round.
    pub fan_out: u32,
    /// Number of rounds in which a node spreads a rumour.
    pub rounds: u32,
    /// Length of a round.
    pub every: LocalSpan,
}

impl Default for Config {
    fn default() -> Self {
        Config { fan_out: 2, rounds: 4, every: LocalSpan::millis(20) }
    }
}

node_value! {
    /// A member of the group.
    pub struct Gossip {
        fan_out: u32,
        rounds: u32,
        every: LocalSpan,
        /// Number of messages that it has broadcast.
        sent: u64,
        /// The messages that it knows, with the number of rounds in which it will still spread each.
        rumours: SortedMap<Message, u32>,
    }

    /// The next round is due.
    #[derive(Copy)]
    pub struct Round;
}

impl Node for Gossip {
    type Config = Config;
    type Msg = Message;
    type Timer = Round;
    type Disk = ();

    fn boot(_: &mut Ctx<Self>, config: &Config, (): &()) -> Self {
        let Config { fan_out, rounds, every } = *config;
        Gossip { fan_out, rounds, every, sent: 0, rumours: SortedMap::new() }
    }

    fn on_operation(&mut self, ctx: &mut Ctx<Self>, operation: Operation) {
        let Some(value) = asked(ctx, operation) else { return };
        let message = Message { from: ctx.me(), number: self.sent, value };
        self.sent += 1;
        self.hear(ctx, message);
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, _: NodeId, message: Message) {
        self.hear(ctx, message);
    }

    /// Rules 2 and 3.
    fn on_timer(&mut self, ctx: &mut Ctx<Self>, Round: Round) {
        for (rumour, left) in self.rumours.iter_mut().filter(|(_, left)| **left > 0) {
            *left -= 1;
            tell_some(ctx, self.fan_out, rumour);
        }
        if self.is_spreading() {
            ctx.set_timer(Round, self.every);
        }
    }

    fn badge(&self) -> Badge {
        Badge::role("member")
    }

    fn knows(&self, _: &Cluster) -> Vec<String> {
        let spread = self.rumours.iter().filter(|(_, left)| **left > 0).map(|(rumour, _)| &rumour.value);
        let spread: Vec<&Datum> = spread.collect();
        let heard = match self.rumours.len() {
            0 => "has heard nothing".to_owned(),
            _ => format!("has heard {}", words::first_few(self.rumours.keys().map(|rumour| &rumour.value))),
        };
        match spread.len() {
            0 => vec![heard, "spreads nothing".to_owned()],
            _ => vec![format!("spreads {}", words::first_few(spread.into_iter())), heard],
        }
    }
}

impl Gossip {
    /// Rule 1: delivers a new message, and starts to spread it.
    fn hear(&mut self, ctx: &mut Ctx<Self>, message: Message) {
        if self.rumours.contains_key(&message) {
            return;
        }
        if !self.is_spreading() {
            ctx.set_timer(Round, self.every);
        }
        message.deliver(ctx);
        self.rumours.insert(message, self.rounds);
    }

    fn is_spreading(&self) -> bool {
        self.rumours.values().any(|left| *left > 0)
    }
}

/// Sends a rumour to `count` different, randomly chosen nodes.
fn tell_some(ctx: &mut Ctx<Gossip>, count: u32, rumour: &Message) {
    // Each draw takes a node out of the list of the others, and moves the last one to its place. A cluster can be large, so only these
    // moves are stored, and not the list.
    let (peers, me) = (ctx.peers(), ctx.me());
    let mut moved: SortedMap<usize, NodeId> = SortedMap::new();
    let other_at = |moved: &SortedMap<usize, NodeId>, place: usize| {
        moved.get(&place).copied().unwrap_or(if peers[place] < me { peers[place] } else { peers[place + 1] })
    };

    for last in (0..peers.len() - 1).rev().take(count as usize) {
        let drawn = ctx.choose(last as u32 + 1) as usize;
        ctx.send(other_at(&moved, drawn), rumour.clone());
        moved.insert(drawn, other_at(&moved, last));
    }
}
