//! Leaderless replication: every replica accepts writes, and clients count answers.
//!
//! # The problem
//!
//! A store should accept every write, even while replicas are down or cut off and no leader can be elected. So no node
//! orders the writes. A client sends each write to all `n` owners of the key, and considers it complete when `w` have
//! stored it. It reads from all owners, and uses the first `r` answers (Gifford 1979; DeCandia and others 2007:
//! *Dynamo*). If `w + r > n`, every read asks at least one replica that holds the last completed write. Replicas that
//! missed the write hold old data until they are repaired.
//!
//! # The rules of quorums
//! <!-- protocols: Leaderless -->
//!
//! Each key has N replicas. A client sends its requests to all of them, and repeats those that get no answer.
//!
//! 1. **Ask.** To read or to write, a client first asks for the replicas' values and versions, and waits for R answers.
//! 2. **Number.** A writer takes the highest number in these versions, and adds 1. This number and its own name are the
//!    version of its write. Versions are compared by number, and with equal numbers by name. A writer may get the same
//!    number twice, for example after it has given up a write. So it also counts its writes, and this count breaks the tie.
//! 3. **Store.** The writer sends value and version to the replicas. The write is finished when W of them have
//!    confirmed it.
//! 4. **Keep.** A replica keeps the value with the highest version that it has received. It syncs before it confirms,
//!    and it also confirms a value that was too old to keep.
//! 5. **Read.** A reader returns the value with the highest version among its R answers.
//!
//! *Assumes:* W + R > N. The system may be asynchronous, and links may be lossy. Replicas may crash and restart, and
//! keep what they have synced. Any number of clients may crash, but none uses a version twice.
//!
//! *Guarantees:* a read returns the value of the newest write that was finished before the read began, or a value with
//! a higher version. Rule 1 succeeds with up to N - R replicas down, and rule 3 with up to N - W.
//!
//! # The rules of ABD
//! <!-- protocols: Leaderless -->
//!
//! 1. **Write.** A writer follows the rules of quorums: it asks R replicas, and stores its value on W replicas under
//!    the next number.
//! 2. **Read.** A reader asks R replicas, and chooses the value with the highest version.
//! 3. **Write back.** The reader sends this value to the replicas, with its version unchanged. It returns the value
//!    only when W replicas are known to have this version or a higher one.
//!
//! *Assumes:* the same as the rules of quorums. Usually both W and R are a majority.
//!
//! *Guarantees:* reads and writes are linearizable. With majorities, each operation ends if its client can reach a
//! majority of the replicas, after at most two round trips if no message is lost.
//!
//! # The rules of sloppy quorums
//! <!-- protocols: Leaderless -->
//!
//! All replicas stand on a ring. The first N from a key's position are its owners.
//!
//! 1. **Substitute.** If an owner does not answer in time, the client asks the next replica on the ring that it has not
//!    asked yet. The answer of this stand-in counts towards W or R.
//! 2. **Hint.** A stand-in syncs the write together with a hint: the name of the owner for which it is meant.
//! 3. **Hand off.** The stand-in sends the write to that owner again and again. When the owner has confirmed it, the
//!    stand-in deletes its copy. If it has an older value of the key for another owner, it first replaces that by the copy.
//!
//! *Assumes:* replicas may crash and restart, and keep what they have synced. Partitions heal eventually. For progress,
//! a client can reach any W replicas to store a value, and any R to ask for values or versions.
//!
//! *Guarantees:* a write is acknowledged even if its client reaches none of the owners. It eventually reaches the owners
//! for which it was kept. Until then a read may miss it, even if W + R > N.
//!
//! # The rules of a leaderless store with siblings
//! <!-- protocols: Leaderless -->
//!
//! 1. **Write.** A client gives each write a dot: its own name, and its next number for this key. It adds a context: a
//!    version vector of the writes of this key that it has read or made. It syncs the write to its own disk before it
//!    sends it, so that it never uses a dot twice. The write is finished when W replicas have confirmed it.
//! 2. **Keep.** A replica keeps all values of a key, except those whose dot is covered by the context of another one.
//!    It syncs before it confirms.
//! 3. **Read.** A reader merges R answers in the same way, and returns all values that are left, the siblings.
//!
//! *Assumes:* replicas and clients may crash and restart, and keep what they have synced. Links may be lossy.
//!
//! *Guarantees:* an acknowledged write stays until a client that has seen it replaces it.
//!
//! # The rules of anti-entropy
//! <!-- protocols: Leaderless -->
//!
//! 1. **Choose.** At regular intervals, a replica chooses another at random, and sends it a hash of the data that both
//!    should hold.
//! 2. **Narrow down.** If a hash differs from the receiver's own, the receiver answers with the hashes of the two
//!    halves of that data. The two continue in turn, until the parts that differ are small.
//! 3. **Exchange.** The two send each other these parts. For each key, both keep the newer version.
//! 4. **Delete.** A deletion is stored and exchanged like a write. It has a version, and its value is "nothing".
//!
//! *Assumes:* replicas that crash restart with their disks, and partitions heal eventually. Different data has
//! different hashes. A deletion has a higher version than the value that it deletes.
//!
//! *Guarantees:* if writes stop, all replicas of a key eventually hold the same value. A deleted value does not return
//! to a replica that has stored the deletion.
//!
//! # Settings
//!
//! The groups are `replica` and `client`. Clients are the coordinators (§6.4), and the client that makes a write
//! also creates its version. [`Versions`] decides how:
//!
//! - [`Counted`](Versions::Counted) follows rules 1 and 2 of quorums (Lynch and Shvartsman 1997). The count of rule 2 is
//!   the number of the client's operation, which does not begin again after a restart.
//! - [`LastWriteWins`](Versions::LastWriteWins), the default, takes the number from the writer's clock, so a write
//!   skips rule 1. A writer whose clock is behind loses its write. One of two concurrent writes is dropped even if all
//!   clocks are right.
//! - [`Siblings`](Versions::Siblings) follows the rules of a leaderless store with siblings. It keeps both of two
//!   concurrent writes.
//!
//! Overlapping quorums alone are *not* linearizable: if an incomplete write has reached some replicas, one read may see
//! it, and the next read may ask other replicas and miss it. ABD is [`write_back`](Config::write_back) together with
//! `Counted`. Unlike in the paper of 1995, a reader does not write back to replicas that have answered with the chosen
//! version.
//!
//! [`read_repair`](Config::read_repair) (§5) sends the new value to replicas that returned an old one, but only
//! after the read has returned. [`sloppy`](Config::sloppy) (§4.6) and [`anti_entropy`](Config::anti_entropy)
//! (§4.7) switch on their rules. Without [`tombstones`](Config::tombstones), a replica ignores rule 4 of
//! anti-entropy, and forgets a deleted key.
//!
//! # The messages
//!
//! See [`Msg`]. Clients send `Store`, `Fetch` and `Repair`. Replicas answer with `Stored` and `Fetched`, and send each
//! other `HandOff`, `HandedOff`, `Hashes` and `Items`.
//!
//! # Not implemented
//!
//! Virtual nodes, and replicas that join or leave (§4.2, §4.8, §4.9): the ring is the order of the group. Servers as
//! coordinators: here the client gives each write its dot, so a version vector has an entry for each client that wrote,
//! not for each server. Conditional writes, which need consensus. Removal of tombstones that all replicas have.
//! Incrementally updated trees: a hash is computed on request. A memory of unavailable replicas: each
//! operation detects them again.
//!
//! # References
//!
//! Plain section numbers are those of DeCandia and others, *Dynamo: Amazon's Highly Available Key-value Store* (2007).
//! Gifford, *Weighted Voting for Replicated Data* (1979). Attiya, Bar-Noy and Dolev, *Sharing Memory Robustly in
//! Message-Passing Systems* (1995). Lynch and Shvartsman, *Robust Emulation of Shared Memory Using Dynamic
//! Quorum-Acknowledged Broadcasts* (1997). Bailis and others, *Probabilistically Bounded Staleness for Practical Partial
//! Quorums* (2012). Merkle, *A Digital Signature Based on a Conventional Encryption Function* (1987).

mod client;
mod config;
mod merkle;
mod mutants;
mod replica;
mod says;

#[cfg(test)]
mod tests;

pub use client::{Client, Pending, Phase, Seen};
pub use config::{Config, FanOut, Versions};
pub use merkle::Part;
pub use mutants::{Bug, Mutant, MutantConfig};
pub use replica::{Kept, Replica, Write};

use crate::versions::Siblings;
use pessimist_node::{Badge, Cluster, Ctx, Datum, Key, Node, NodeId, Operation, OperationId, RuleBox, node_value};

const QUORUMS: RuleBox = RuleBox::new("quorums", &["Ask", "Number", "Store", "Keep", "Read"]).with_topic("quorum");
const ABD: RuleBox = RuleBox::new("ABD", &["Write", "Read", "Write back"]).with_topic("ABD");
const SLOPPY: RuleBox = RuleBox::new("sloppy quorums", &["Substitute", "Hint", "Hand off"]).with_topic("sloppy");
const SIBLINGS: RuleBox =
    RuleBox::new("a leaderless store with siblings", &["Write", "Keep", "Read"]).with_topic("sibling");
const ANTI_ENTROPY: RuleBox =
    RuleBox::new("anti-entropy", &["Choose", "Narrow down", "Exchange", "Delete"]).with_topic("anti-entropy");

/// Declares a step of asking the replicas for their values. The settings decide which box describes it.
macro_rules! fetch_rule {
    ($ctx:expr, $config:expr, $is_reader:expr, $($declaration:tt)+) => {
        match $config.versions {
            _ if $is_reader && $config.write_back => rule!($ctx, ABD "2. Read" $($declaration)+),
            Versions::Siblings => rule!($ctx, SIBLINGS "3. Read" $($declaration)+),
            Versions::LastWriteWins | Versions::Counted => rule!($ctx, QUORUMS "1. Ask" $($declaration)+),
        }
    };
}
use fetch_rule;

/// Declares a step of storing a value on the replicas. A reader does that only to write back.
macro_rules! store_rule {
    ($ctx:expr, $config:expr, $is_read:expr, $($declaration:tt)+) => {
        match $config.versions {
            _ if $is_read => rule!($ctx, ABD "3. Write back" $($declaration)+),
            Versions::Siblings => rule!($ctx, SIBLINGS "1. Write" $($declaration)+),
            Versions::LastWriteWins | Versions::Counted => rule!($ctx, QUORUMS "3. Store" $($declaration)+),
        }
    };
}
use store_rule;

node_value! {
    /// The messages between clients and replicas.
    pub enum Msg {
        /// A client asks a replica to store a value.
        Store {
            operation: OperationId,
            key: Key,
            /// The new value with its version.
            held: Held,
            /// The owner for which a substitute keeps the value (§4.6: a hint).
            hint: Option<NodeId>,
        },
        /// A replica confirms that the value is on its disk.
        Stored {
            operation: OperationId,
        },
        /// A client asks a replica for the values of a key.
        Fetch {
            operation: OperationId,
            key: Key,
        },
        /// The answer to `Fetch`.
        Fetched {
            operation: OperationId,
            /// The values that the replica holds.
            held: Held,
        },
        /// A client sends a newer value to a replica that returned an old one. There is no answer.
        Repair {
            key: Key,
            /// The newer value.
            held: Held,
        },
        /// A substitute sends an owner the values that it kept for the owner.
        HandOff {
            key: Key,
            held: Held,
        },
        /// The owner confirms that the value is on its disk.
        HandedOff {
            key: Key,
            /// The digest of the value that was handed over. The substitute may hold a newer one by now.
            digest: u64,
        },
        /// A replica sends another the hashes of parts of its data.
        Hashes(Vec<(Part, u64)>),
        /// A replica sends another its data of a part in which they differ.
        Items {
            part: Part,
            items: Vec<(Key, Held)>,
            /// Whether the receiver should reply with its own data.
            asks: bool,
        },
    }

    #[derive(Copy)]
    pub enum Timer {
        /// A client has waited long enough for silent replicas.
        Patience(OperationId),
        /// A client gives up on an operation.
        GiveUp(OperationId),
        /// A substitute's next attempt to hand over values is due.
        HandOff,
        /// A replica's next comparison with another is due.
        AntiEntropy,
    }
}

/// The group of the cluster whose nodes hold values.
pub const REPLICAS: &str = "replica";
/// The group of the cluster whose nodes read and write.
pub const CLIENTS: &str = "client";

node_value! {
    /// A node. Those of the group `replica` hold values; all others are clients.
    pub enum Leaderless {
        /// Holds values.
        Replica(Replica),
        /// Reads and writes.
        Client(Client),
    }
}

impl Node for Leaderless {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Disk = Kept;

    fn boot(ctx: &mut Ctx<Self>, config: &Config, disk: &Kept) -> Self {
        match ctx.cluster().group(REPLICAS).contains(&ctx.me()) {
            true => Leaderless::Replica(Replica::boot(ctx, config, disk)),
            false => Leaderless::Client(Client::boot(config, disk)),
        }
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, from: NodeId, msg: Msg) {
        match self {
            Leaderless::Replica(replica) => replica.on_message(ctx, from, msg),
            Leaderless::Client(client) => client.on_message(ctx, from, msg),
        }
    }

    fn on_timer(&mut self, ctx: &mut Ctx<Self>, timer: Timer) {
        match self {
            Leaderless::Replica(replica) => replica.on_timer(ctx, timer),
            Leaderless::Client(client) => client.on_timer(ctx, timer),
        }
    }

    fn on_operation(&mut self, ctx: &mut Ctx<Self>, operation: Operation) {
        if let Leaderless::Client(client) = self {
            client.on_operation(ctx, operation);
        }
    }

    fn contacts<'a>(config: &Config, cluster: &'a Cluster) -> Result<&'a [NodeId], &'static str> {
        match config.fan_out {
            FanOut::All => Err("a client asks all owners of a key; with  fan_out: Quorum  it chooses some"),
            FanOut::Quorum => Ok(cluster.group(REPLICAS)),
        }
    }

    fn badge(&self) -> Badge {
        Badge::role(match self {
            Leaderless::Replica(_) => "replica",
            Leaderless::Client(_) => "client",
        })
    }

    fn knows(&self, cluster: &Cluster) -> Vec<String> {
        match self {
            Leaderless::Replica(replica) => replica.knows(cluster),
            Leaderless::Client(client) => client.knows(),
        }
    }

    fn says(config: &Config, msg: &Msg, cluster: &Cluster) -> Vec<String> {
        says::phrases(config, msg, cluster)
    }
}

node_value! {
    /// The version of a write. The write with the higher tag is newer (Lynch and Shvartsman 1997).
    #[derive(Copy)]
    pub struct Tag {
        /// A reading of the writer's wall clock, or one more than the highest number that the writer received.
        pub number: i64,
        /// The writer. It breaks ties between equal numbers.
        pub client: NodeId,
        /// The writer's operation. It breaks ties between its own writes.
        pub operation: OperationId,
    }

    /// The values of a key. `Absent` is a tombstone: a remembered deletion.
    pub enum Held {
        /// The newest write, if there was one.
        Newest(Option<(Tag, Datum)>),
        /// All writes that were not replaced by a writer who had seen them.
        Siblings(Siblings<Datum>),
    }
}

impl Held {
    /// Returns the state of a key that was never written.
    pub fn nothing(versions: Versions) -> Self {
        match versions {
            Versions::LastWriteWins | Versions::Counted => Held::Newest(None),
            Versions::Siblings => Held::Siblings(Siblings::default()),
        }
    }

    /// Returns whether it contains no write, and no deletion either.
    fn is_unwritten(&self) -> bool {
        match self {
            Held::Newest(write) => write.is_none(),
            Held::Siblings(siblings) => siblings.values().len() == 0,
        }
    }

    /// Returns the values that are not deleted.
    pub fn values(&self) -> Vec<Datum> {
        let all: Vec<&Datum> = match self {
            Held::Newest(write) => write.iter().map(|(_, value)| value).collect(),
            Held::Siblings(siblings) => siblings.values().collect(),
        };
        all.into_iter().filter(|value| **value != Datum::Absent).cloned().collect()
    }

    /// Returns the result of a read: the value, or the list of all siblings.
    pub fn answer(&self) -> Datum {
        let values = self.values();
        match self {
            Held::Newest(_) => values.into_iter().next().unwrap_or_default(),
            Held::Siblings(_) if values.is_empty() => Datum::Absent,
            Held::Siblings(_) => Datum::List(values.into()),
        }
    }

    /// Returns the number of the newest write; 0 if there is none.
    pub fn number(&self) -> i64 {
        match self {
            Held::Newest(Some((tag, _))) => tag.number,
            _ => 0,
        }
    }

    /// Merges another replica's values: the result contains each value that neither side has replaced. So all replicas
    /// converge, regardless of the order in which they receive values and of duplicates.
    pub fn merge(&mut self, other: &Held) {
        match (self, other) {
            (Held::Newest(mine), Held::Newest(theirs)) => {
                let tag = |write: &Option<(Tag, Datum)>| write.as_ref().map(|(tag, _)| *tag);
                if tag(theirs) > tag(mine) {
                    mine.clone_from(theirs);
                }
            }
            (Held::Siblings(mine), Held::Siblings(theirs)) => mine.sync(theirs),
            // All nodes of a run have the same settings.
            _ => {}
        }
    }
}

/// Adds these protocols to those that scenarios can name.
pub(crate) fn list(catalog: &mut impl crate::Catalog) {
    use crate::catalog::*;
    const VOCABULARY: &Vocabulary = &Vocabulary {
        groups: &[required("replica"), CLIENT],
        operations: &["Get", "Put", "Delete"],
        facts: &[Replaces, Stored, Owners],
        ..WITH_CLIENTS
    };
    catalog.add_swept::<Leaderless>("Leaderless", VOCABULARY, Config::check_within);
    catalog.add::<Mutant>("LeaderlessMutant", VOCABULARY, |config, cluster| config.store.check_within(cluster));
    catalog.mutant_of("LeaderlessMutant", "Leaderless");
    catalog.follows_by_settings::<Leaderless>("Leaderless", Config::contracts);
    catalog.follows_by_settings::<Mutant>("LeaderlessMutant", |config| config.store.contracts());
    for name in ["Leaderless", "LeaderlessMutant"] {
        catalog.declares_rules(name, &[&QUORUMS, &ABD, &SLOPPY, &SIBLINGS, &ANTI_ENTROPY]);
    }
    catalog.excludes("Leaderless", &[dishonest_disk("keep what they have synced")]);
}
