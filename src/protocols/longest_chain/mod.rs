//! The longest chain: consensus that is only probable (Nakamoto, *Bitcoin: a peer-to-peer electronic cash system*, 2008).
//!
//! # The problem
//!
//! A customer pays a merchant with a coin, and signs a second payment of the same coin to herself. Nodes must agree on
//! which payment counts. They cannot vote, because anybody can create any number of identities.
//!
//! # The model
//!
//! Miners find blocks at random, in proportion to their hash power. Block 1 of an honest miner has the payment to the
//! merchant; block 1 of the attacker has the other one. The attacker mines in secret, and starts with one block, as in
//! Rosenfeld, *Analysis of hashrate-based double spending*, 2014.
//!
//! A miner sends its whole `Chain` with each block. A merchant decides on block 1 when it has enough confirmations, and
//! decides again if a longer chain replaces that block, which breaks Agreement.
//!
//! # The rules of the longest chain
//! <!-- protocols: LongestChain -->
//!
//! 1. **Mine.** Each miner searches for a proof of work for a block that extends its chain.
//! 2. **Publish.** A miner that finds one appends the block, and sends it to all nodes.
//! 3. **Switch.** A node that learns of a longer chain than its own checks it: each block must have a proof of work,
//!    each payment must be signed by the coin's owner, and no coin may be spent twice. If the chain is valid, the node
//!    adopts it, even if it must give up blocks. Of two equally long chains, it keeps the one that it had first.
//! 4. **Confirm.** A merchant accepts a payment when it has enough confirmations. The block with the payment is the
//!    first confirmation, and each later block of the chain is one more.
//!
//! *Assumes:* miners that follow the rules have more than half of the hash power. A published block usually reaches the
//! other miners in much less time than it takes to find one. Messages may be lost, and nodes may crash and restart with
//! their disks: a node that has missed blocks catches up with the next one.
//!
//! *Guarantees:* nothing with certainty. The probability that an accepted payment leaves the chain falls exponentially
//! with the number of confirmations.
//!
//! # Not implemented
//!
//! Hashes, signatures, rewards, other payments, relaying of blocks, and changes of difficulty. All blocks take the same
//! work, so the longest chain is the one with the most work.
//! The check of rule 3 (section 5, step 5): our miners and the attacker build only valid chains.
//! Requests for missed blocks (section 5): after a lost message, a node catches up with the next `Chain`.

use crate::settings::check_span;
use pessimist_node::{Badge, Cluster, Ctx, Datum, Disk, Fact, LocalSpan, Node, NodeId, node_value};
use serde::{Deserialize, Serialize};

const MINERS: &str = "miner";
const ATTACKER: &str = "attacker";

/// Maximum length of a chain, our choice: each message contains a whole chain.
const MAX_BLOCKS: usize = 1000;

/// The longest mean time between blocks, our choice. It keeps the time to find a block from overflowing.
const MAX_INTERVAL: LocalSpan = LocalSpan::millis(3_600_000);

/// Number of the newest blocks that a picture shows.
const SHOWN_BLOCKS: usize = 4;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// Mean time between two blocks, of all miners and the attacker together. At most one hour.
    pub interval: LocalSpan,
    /// The attacker's share of the hash power, from 1 to 99. The miners share the rest equally.
    pub attacker_percent: usize,
    /// Number of blocks for which a merchant waits, including the block with the payment.
    pub confirmations: usize,
    /// Length of the chain at which mining ends, at most 1000. A short race lowers the attacker's chance.
    pub blocks: usize,
}

impl Default for Config {
    fn default() -> Self {
        Config { interval: LocalSpan::millis(1000), attacker_percent: 30, confirmations: 6, blocks: 40 }
    }
}

impl Config {
    fn check_within(&self, _: &Cluster) -> Result<(), String> {
        let ranges = [
            ("attacker_percent", self.attacker_percent, 99),
            ("blocks", self.blocks, MAX_BLOCKS),
            ("confirmations", self.confirmations, MAX_BLOCKS),
        ];
        for (name, value, most) in ranges {
            if !(1..=most).contains(&value) {
                return Err(format!("expected {name} to be from 1 to {most}, found {value}"));
            }
        }

        if self.blocks < self.confirmations {
            let Config { blocks, confirmations, .. } = self;
            return Err(format!("expected blocks to be at least confirmations ({confirmations}), found {blocks}"));
        }
        if self.interval > MAX_INTERVAL {
            return Err(format!("expected interval to be at most {MAX_INTERVAL}, found {}", self.interval));
        }
        check_span("interval", self.interval, "1s")
    }
}

node_value! {
    /// A miner, a merchant or the attacker.
    pub struct LongestChain {
        #[serde(skip)]
        config: Config,
        is_merchant: bool,
        /// The longest published chain that it knows: the miner of each block, from block 1.
        chain: Vec<NodeId>,
        /// The attacker's own chain. After publishing it, the attacker is an ordinary miner.
        secret: Option<Vec<NodeId>>,
        /// The miner of the block 1 on which a merchant has decided.
        confirmed: Option<NodeId>,
    }

    /// A new block, with all blocks before it.
    pub struct Chain {
        /// The miner of each block, from block 1.
        pub blocks: Vec<NodeId>,
    }

    /// The node finds a proof of work.
    #[derive(Copy)]
    pub struct Mine;

    /// The fields of a node that survive a crash. Each write replaces all of them.
    #[derive(Default)]
    pub struct Kept {
        chain: Vec<NodeId>,
        secret: Option<Vec<NodeId>>,
        confirmed: Option<NodeId>,
    }
}

impl Disk for Kept {
    type Write = Kept;

    fn apply(&mut self, kept: Kept) {
        *self = kept;
    }
}

impl Node for LongestChain {
    type Config = Config;
    type Msg = Chain;
    type Timer = Mine;
    type Disk = Kept;

    fn boot(ctx: &mut Ctx<Self>, config: &Config, disk: &Kept) -> Self {
        let attacks = is_attacker(ctx.cluster(), ctx.me());
        let is_merchant = !attacks && !ctx.cluster().group(MINERS).contains(&ctx.me());
        let Kept { chain, secret, confirmed } = disk.clone();
        let mut node = LongestChain { config: config.clone(), is_merchant, chain, secret, confirmed };

        if attacks && *disk == Kept::default() && !pessimist_node::was_wiped(ctx) {
            node.secret = Some(vec![ctx.me()]);
            ctx.observe(Fact::note("starts with a secret block 1"));
        }
        if !is_merchant {
            node.mine(ctx);
        }
        node
    }

    fn on_timer(&mut self, ctx: &mut Ctx<Self>, Mine: Mine) {
        if self.chain.len().max(self.own_chain().len()) >= self.config.blocks {
            return;
        }

        if let Some(secret) = &mut self.secret {
            secret.push(ctx.me());
            ctx.observe(Fact::note(format!("mines block {} in secret", secret.len())));
            self.attack(ctx);
        } else {
            // Rule 2 (Nakamoto, section 5, step 4): a node that finds a proof of work broadcasts its block.
            self.chain.push(ctx.me());
            ctx.observe(Fact::note(format!("mines block {}", self.chain.len())));
            self.publish(ctx);
        }
        self.mine(ctx);
        self.save(ctx);
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, _: NodeId, Chain { blocks }: Chain) {
        // Rule 3 (Nakamoto, section 5): the longest chain wins. In a tie, a node keeps the one that it received first.
        if blocks.len() <= self.chain.len() {
            return;
        }

        let shared = self.chain.iter().zip(&blocks).take_while(|(own, other)| own == other).count();
        if shared < self.chain.len() && self.secret.is_none() {
            ctx.observe(Fact::note(format!("switches to a longer chain, from block {} on", shared + 1)));
        }
        self.chain = blocks;

        if self.is_merchant {
            self.confirm(ctx);
        } else {
            self.attack(ctx);
            self.save(ctx);
        }
    }

    fn badge(&self) -> Badge {
        Badge::role(match self.secret {
            Some(_) => "attacker",
            None if self.is_merchant => "merchant",
            None => "miner",
        })
    }

    fn knows(&self, cluster: &Cluster) -> Vec<String> {
        let chain = self.own_chain();
        let Some(first) = chain.first() else { return vec!["no blocks".to_owned()] };

        let hidden = chain.len().saturating_sub(SHOWN_BLOCKS);
        let miners: Vec<&str> = chain[hidden..].iter().map(|miner| cluster.name(*miner)).collect();
        let blocks = format!("{}: {}{}", chain.len(), if hidden > 0 { ".." } else { "" }, miners.join("-"));
        let payment = if is_attacker(cluster, *first) { "merchant not paid" } else { "merchant paid" };
        vec![blocks, payment.to_owned()]
    }
}

impl LongestChain {
    /// Publishes the secret chain when the merchant has its confirmations and the secret chain is the longer one.
    fn attack(&mut self, ctx: &mut Ctx<Self>) {
        let public = self.chain.len();
        let is_confirmed = public >= self.config.confirmations;
        if let Some(secret) = self.secret.take_if(|secret| is_confirmed && secret.len() > public) {
            ctx.observe(Fact::note(format!("publishes the secret chain: {} blocks against {public}", secret.len())));
            self.chain = secret;
            self.publish(ctx);
        }
    }

    /// Rule 4: decides on block 1 if the chain is long enough. We count block 1 itself, as Rosenfeld does.
    /// Nakamoto's recipient waits for z blocks after it (section 11).
    fn confirm(&mut self, ctx: &mut Ctx<Self>) {
        let miner = self.chain[0];
        let earlier = self.confirmed;
        if self.chain.len() >= self.config.confirmations {
            self.confirmed = Some(miner);
        }

        // The merchant acts only after the sync. Otherwise it could accept the same payment again after a crash.
        self.save(ctx);
        if self.confirmed == earlier {
            return;
        }

        let value = format!("block 1 of {}", ctx.cluster().name(miner));
        ctx.observe(Fact::Decided { value: Datum::Text(value.as_str().into()) });
        match (earlier, is_attacker(ctx.cluster(), miner)) {
            (None, false) => ctx.observe(Fact::note("accepts the payment")),
            (Some(_), true) => ctx.observe(Fact::note("loses the payment")),
            _ => {}
        }
    }

    fn save(&self, ctx: &mut Ctx<Self>) {
        ctx.write(Kept { chain: self.chain.clone(), secret: self.secret.clone(), confirmed: self.confirmed });
        ctx.sync();
    }

    fn publish(&self, ctx: &mut Ctx<Self>) {
        let me = ctx.me();
        for node in ctx.cluster().ids().filter(|node| *node != me) {
            ctx.send(node, Chain { blocks: self.chain.clone() });
        }
    }

    /// Rule 1: draws the time of this node's next block. Mining is memoryless, so a change of chains needs no new draw.
    fn mine(&self, ctx: &mut Ctx<Self>) {
        let cluster = ctx.cluster();
        let attacker = if cluster.group(ATTACKER).is_empty() { 0 } else { self.config.attacker_percent as u64 };
        let group_percent = if is_attacker(cluster, ctx.me()) { attacker } else { 100 - attacker };
        let mean_nanos = self.config.interval.0 * 100 / group_percent * ctx.peers().len() as u64;

        // An exponential distribution without floats: 1/k + .. + 1/n is close to -ln(k/n), and its mean over k is 1.
        const STEPS: u32 = 1024;
        let first = ctx.choose(STEPS) + 1;
        let nanos = (first..=STEPS).map(|step| mean_nanos / u64::from(step)).sum();
        ctx.set_timer(Mine, LocalSpan(nanos));
    }

    /// Returns the chain that this node extends.
    fn own_chain(&self) -> &[NodeId] {
        self.secret.as_ref().unwrap_or(&self.chain)
    }
}

fn is_attacker(cluster: &Cluster, node: NodeId) -> bool {
    cluster.group(ATTACKER).contains(&node)
}

/// Adds this protocol to those that scenarios can name.
pub(crate) fn list(catalog: &mut impl crate::Catalog) {
    use crate::catalog::*;
    const VOCABULARY: &Vocabulary = &Vocabulary {
        groups: &[required(MINERS), required("merchant"), at_most_one(ATTACKER)],
        facts: &[Decided],
        ..ONLY_GROUPS
    };
    catalog.add::<LongestChain>("LongestChain", VOCABULARY, Config::check_within);
    catalog.follows("LongestChain", &[Contract::new("the longest chain", &[])]);
    catalog.excludes("LongestChain", &[dishonest_disk("restart with their disks")]);
}
