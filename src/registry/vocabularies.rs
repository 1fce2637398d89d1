//! The names that each built-in protocol knows, one small table per protocol. A test compares them with the
//! protocols' behaviour.

use pessimist_node::FactKind::{self, *};
use pessimist_scenario::{Others, Role, Vocabulary};

const fn required(group: &'static str) -> Role {
    Role { group, required: true, most: usize::MAX }
}

const fn optional(group: &'static str) -> Role {
    Role { group, required: false, most: usize::MAX }
}

const CLIENT: Role = optional("client");

/// The operations of a store of keys and values.
const STORE: &[&str] = &["Get", "Put", "Append", "Cas", "Delete", "Take"];

/// Every operation that takes effect at a server.
const ANY: &[&str] = &["Do", "Get", "Put", "Append", "Cas", "Delete", "Take", "Acquire", "Release", "Broadcast"];

/// The facts of a replicated log whose leader is appointed by a controller.
const LOG: &[FactKind] =
    &[Appended, Applied, BecameLeader, BecameFollower, Committed, Truncated, Recovered, Restored];

/// The facts of Raft with changing members.
const EXTENDED: &[FactKind] = &[
    Appended,
    Applied,
    BecameLeader,
    BecameCandidate,
    BecameFollower,
    Voted,
    Committed,
    Truncated,
    Compacted,
    Installed,
    Recovered,
    Restored,
    Owners,
];

/// The facts of Raft: all of these, except for the last one.
const CONSENSUS: &[FactKind] = EXTENDED.split_last().unwrap().1;

pub const RAFT: Vocabulary = Vocabulary {
    groups: &[required("replica"), CLIENT],
    others: Others::Refused,
    operations: STORE,
    tasks: &[],
    facts: CONSENSUS,
};

pub const RAFT_EXTENDED: Vocabulary = Vocabulary {
    operations: &["Get", "Put", "Append", "Cas", "Delete", "Take", "Do"],
    tasks: &[("add", r#""n4""#), ("remove", r#""n1""#), ("members", r#"["n1", "n2", "n4"]"#), ("lead", r#""n2""#)],
    facts: EXTENDED,
    ..RAFT
};

pub const LEADER_BROADCAST: Vocabulary = Vocabulary {
    operations: &["Broadcast", "Get", "Put", "Append", "Cas", "Delete", "Take"],
    // After a crash, there are also the other facts of Raft. No scenario shows them, so they are not listed.
    facts: &[Broadcast, Delivered, Appended, Applied, BecameLeader, BecameCandidate, Voted, Committed],
    ..RAFT
};

/// The group of its monitors is named in the protocol's configuration.
pub const SINGLE_LEADER: Vocabulary = Vocabulary {
    groups: &[required("db"), CLIENT],
    facts: &[Appended, Applied, BecameLeader, BecameFollower, Committed, Truncated, Recovered, Stored],
    ..RAFT
};

pub const CHAIN: Vocabulary = Vocabulary {
    groups: &[required("replica"), Role { group: "master", required: true, most: 1 }, CLIENT],
    facts: &[Appended, Applied, BecameLeader, Committed, Stored],
    ..SINGLE_LEADER
};

pub const SINGLE_SERVER: Vocabulary = Vocabulary {
    groups: &[required("server"), CLIENT],
    others: Others::Clients,
    operations: STORE,
    tasks: &[],
    facts: &[Applied],
};

pub const MULTI_LEADER: Vocabulary = Vocabulary {
    groups: &[required("leader"), CLIENT],
    others: Others::Clients,
    operations: &["Get", "Put", "Append", "Delete"],
    tasks: &[],
    facts: &[Replaces, Stored],
};

pub const LEADERLESS: Vocabulary = Vocabulary {
    groups: &[required("replica"), CLIENT],
    operations: &["Get", "Put", "Delete"],
    facts: &[Replaces, Stored, Owners],
    ..MULTI_LEADER
};

pub const SIBLINGS: Vocabulary = Vocabulary { operations: &["Get", "Put"], facts: &[Replaces, Stored], ..LEADERLESS };

pub const LAST_WRITE_WINS: Vocabulary = Vocabulary { facts: &[Stamped, Stored], ..SIBLINGS };

pub const LEASE: Vocabulary = Vocabulary {
    groups: &[required("lock"), Role { group: "storage", required: true, most: 1 }, CLIENT],
    facts: &[Acquired, Released, Applied],
    ..SIBLINGS
};

pub const TRANSACTIONS: Vocabulary = Vocabulary {
    groups: &[required("server"), Role { group: "coordinator", required: false, most: 1 }, CLIENT],
    others: Others::Clients,
    operations: &["Txn", "Get", "Put", "Append"],
    tasks: &[],
    facts: &[Prepared, Settled],
};

/// Each group is a server, except for the coordinator and the clients.
pub const TRANSACTIONS_ON_RAFT: Vocabulary = Vocabulary {
    groups: &[required("coordinator"), CLIENT],
    others: Others::Peers,
    facts: &[Prepared, Settled, Appended, Applied, BecameLeader, BecameCandidate, Voted, Committed],
    ..TRANSACTIONS
};

pub const CONSUMER_GROUP: Vocabulary = Vocabulary {
    groups: &[
        Role { group: "broker", required: true, most: 1 },
        required("consumer"),
        Role { group: "world", required: true, most: 1 },
        CLIENT,
    ],
    operations: &["Append", "Get", "Do"],
    tasks: &[("deploy", ""), ("rebuild", "")],
    facts: &[Consumed, Effect],
    ..MULTI_LEADER
};

pub const STREAM: Vocabulary = Vocabulary {
    groups: &[
        required("source"),
        required("operator"),
        Role { group: "sink", required: true, most: 1 },
        Role { group: "coordinator", required: true, most: 1 },
        CLIENT,
    ],
    operations: &["Append", "Get"],
    facts: &[Effect, Prepared, Settled],
    ..MULTI_LEADER
};

pub const PARTITION: Vocabulary = Vocabulary {
    groups: &[required("broker"), Role { group: "controller", required: true, most: 1 }, CLIENT],
    operations: &["Append", "Get"],
    facts: LOG,
    ..MULTI_LEADER
};

pub const PAXOS: Vocabulary = Vocabulary {
    groups: &[required("acceptor")],
    operations: &["Do"],
    tasks: &[("propose", r#""tea""#)],
    facts: &[Decided],
    ..MULTI_LEADER
};

pub const OBJECT_STORE: Vocabulary = Vocabulary {
    groups: &[
        Role { group: "bucket", required: true, most: 1 },
        Role { group: "compactor", required: false, most: 1 },
        Role { group: "collector", required: false, most: 1 },
        CLIENT,
    ],
    operations: &["Append", "Get"],
    facts: &[Stored],
    ..MULTI_LEADER
};

pub const LOOK_ASIDE: Vocabulary = Vocabulary {
    groups: &[
        Role { group: "database", required: true, most: 1 },
        Role { group: "cache", required: true, most: 1 },
        CLIENT,
    ],
    operations: &["Get", "Put", "Delete"],
    facts: &[],
    ..MULTI_LEADER
};

pub const TASK_POOL: Vocabulary = Vocabulary {
    groups: &[Role { group: "master", required: true, most: 1 }, required("worker"), CLIENT],
    operations: &["Do"],
    facts: &[Effect],
    ..MULTI_LEADER
};

pub const SERVICE: Vocabulary = Vocabulary {
    groups: &[
        Role { group: "server", required: true, most: 1 },
        Role { group: "cache", required: false, most: 1 },
        CLIENT,
    ],
    operations: &["Get", "Do"],
    // Servers also declare the reads that they apply. If `Applied` were here, promises about writes would seem to be judged.
    facts: &[Effect],
    ..MULTI_LEADER
};

/// The group `console` has direct access to the database.
pub const DERIVED: Vocabulary = Vocabulary {
    groups: &[required("store"), Role { group: "relay", required: false, most: 1 }, optional("console"), CLIENT],
    operations: &["Get", "Put", "Delete", "Do"],
    tasks: &[("search", r#""lamp""#)],
    facts: &[Stored],
    ..MULTI_LEADER
};

pub const PERCOLATOR: Vocabulary = Vocabulary {
    groups: &[required("server"), Role { group: "oracle", required: true, most: 1 }, CLIENT],
    ..TRANSACTIONS
};

/// People change the map at the map service, and clients read and write.
pub const SHARDS: Vocabulary = Vocabulary {
    groups: &[required("server"), Role { group: "map", required: true, most: 1 }, CLIENT],
    operations: &["Get", "Put", "Append", "Cas", "Delete", "Take", "Do"],
    tasks: &[
        ("join", r#""s5""#),
        ("leave", r#""s5""#),
        ("move", r#"["s2", "a key"]"#),
        ("split", r#"["s2", "a key"]"#),
    ],
    facts: &[Stored],
    ..MULTI_LEADER
};

/// Nodes that all have the same role, and take no operations.
const PEERS: Vocabulary = Vocabulary { groups: &[], others: Others::Peers, operations: &[], tasks: &[], facts: &[] };

pub const POSTCARDS: Vocabulary = PEERS;
pub const STOPWATCH: Vocabulary = PEERS;
pub const TWO_GENERALS: Vocabulary = Vocabulary { facts: &[Decided], ..PEERS };
pub const HYBRID: Vocabulary = Vocabulary { facts: &[Stamped], ..PEERS };
pub const BROADCAST: Vocabulary = Vocabulary { operations: &["Broadcast"], facts: &[Broadcast, Delivered], ..PEERS };
pub const SNAPSHOT: Vocabulary = Vocabulary {
    operations: &["Do"],
    tasks: &[("snapshot", "")],
    facts: &[Recorded, ChannelRecorded, Deposited],
    ..PEERS
};
/// The group `relay` only passes changes on.
pub const DOCUMENT: Vocabulary = Vocabulary {
    groups: &[optional("relay")],
    operations: &["Append", "Get", "Do"],
    tasks: &[
        ("grant", r#""bob""#),
        ("promote", r#""bob""#),
        ("demote", r#""bob""#),
        ("revoke", r#""bob""#),
        ("sync", ""),
        ("backdate", r#"["plan", "tea"]"#),
        ("equivocate", r#"["plan", "tea", "milk"]"#),
    ],
    facts: &[Changed, Shown, Hidden, Stored],
    ..PEERS
};
pub const MERGED: Vocabulary = Vocabulary {
    operations: &["Append", "Get", "Put", "Delete", "Do"],
    tasks: &[("like", r#""photo""#), ("unlike", r#""photo""#), ("move", r#"["photos", "archive"]"#)],
    facts: &[Changed, Shown, Stored],
    ..PEERS
};
pub const SHARED_TEXT: Vocabulary = Vocabulary {
    operations: &["Get", "Do"],
    tasks: &[("type", r#"["after this", "new"]"#), ("erase", r#""a word""#)],
    facts: &[Stored, Inserted, Erased, Shown],
    ..PEERS
};
pub const LOGICAL_CLOCKS: Vocabulary = Vocabulary {
    operations: &["Do"],
    tasks: &[("work", ""), ("send", r#""b""#), ("send all", "")],
    facts: &[Stamped],
    ..PEERS
};

pub const CRISTIAN: Vocabulary =
    Vocabulary { groups: &[required("server"), CLIENT], others: Others::Clients, facts: &[ClockEstimated], ..PEERS };

/// Every operation is committed as a transaction.
pub const TRUE_TIME: Vocabulary = Vocabulary { operations: ANY, facts: &[ClockEstimated, Stamped], ..CRISTIAN };
