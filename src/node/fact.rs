//! The facts that a protocol declares about itself, for checks and for people. All protocols share one vocabulary.
//!
//! A kind of fact is a variant of [`Fact`], a row of the table after it, and a short form in [`describe_fact`]. The comment of the variant is
//! its help text.

use super::operation::quoted;
use super::wording::Sentence::{self, Does, Notes, Owns, Whole};
use super::wording::{Wording, bare, clock_words, side_by_side};
use super::{Datum, Key, LocalSpan, LocalTime, NodeId, OperationId, Outcome, Stamp};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// An event that a protocol declares, such as "this node leads term 3". It happened at the node that declares it.
///
/// Checks see nothing of a protocol except its facts, so one check works for every protocol that declares them.
///
/// - `term` stands for a term, an epoch or a ballot.
/// - `index` is the position of a log entry, from 1.
/// - `entry` is a digest of the content of a log entry: see [`digest`](super::digest).
/// - `operation` is the client's operation in a log entry, if it has one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Fact {
    /// This node has become a candidate: it tries to become the leader.
    BecameCandidate {
        /// The term that it tries to lead.
        term: u64,
    },
    /// This node has become the leader.
    BecameLeader {
        /// The term that it leads.
        term: u64,
    },
    /// This node has become a follower: it neither leads nor tries to.
    BecameFollower {
        /// Its current term.
        term: u64,
    },
    /// This node has given its only vote of a term.
    Voted {
        /// The term of the vote.
        term: u64,
        /// The node that received the vote.
        candidate: NodeId,
    },
    /// This node has added an entry at the end of its log.
    Appended {
        /// The position of the entry, from 1.
        index: u64,
        /// The term in which a leader created it.
        term: u64,
        /// The digest of its content.
        entry: u64,
        /// The client's operation in it.
        operation: Option<OperationId>,
    },
    /// This node has removed the entries from `index` to the end of its log.
    Truncated {
        /// The position of the first removed entry.
        index: u64,
    },
    /// This node has replaced its log up to `index` by a snapshot.
    Compacted {
        /// The position of the last entry that the snapshot covers.
        index: u64,
        /// The term of that entry.
        term: u64,
    },
    /// This node has installed a snapshot that it received from another node. Its log now starts after `index`.
    Installed {
        /// The position of the last entry that the snapshot covers.
        index: u64,
        /// The term of that entry.
        term: u64,
    },
    /// This node has found a log entry on its disk when it booted. A boot deletes the log in memory, so declare one of these facts for
    /// each entry of the restored log, in order.
    Restored {
        /// The position of the entry, from 1.
        index: u64,
        /// The term in which a leader created it.
        term: u64,
        /// The digest of its content.
        entry: u64,
        /// The client's operation in it.
        operation: Option<OperationId>,
    },
    /// This node has booted from a disk that was not empty. A broadcast without a log may declare it at every boot, to say how many of its
    /// deliveries the node remembers: 0 if it begins anew.
    Recovered {
        /// The position of the last entry in its log, or the number of its deliveries.
        index: u64,
        /// The term that was on the disk.
        term: u64,
    },
    /// This node has learnt that the entries up to `index` are committed.
    Committed {
        /// The position of the last committed entry.
        index: u64,
        /// The node's current term.
        term: u64,
    },
    /// This node's state machine has executed an entry.
    Applied {
        /// The position of the entry.
        index: u64,
        /// The digest of its content.
        entry: u64,
        /// The client's operation in it.
        operation: Option<OperationId>,
    },
    /// This client sends an operation to a server, for the first time or again.
    Asked {
        /// The operation.
        operation: OperationId,
        /// The server.
        server: NodeId,
    },
    /// This client has learnt how an operation ended.
    Returned {
        /// The operation.
        operation: OperationId,
        /// How it ended.
        outcome: Outcome,
    },
    /// This client has stopped waiting for an operation. Whether the operation takes effect is unknown.
    TimedOut {
        /// The operation.
        operation: OperationId,
    },
    /// This node has delivered a broadcast message to its application.
    Delivered {
        /// The node that broadcast it.
        from: NodeId,
        /// The content of the message.
        value: Datum,
    },
    /// This node has acquired a lock.
    Acquired {
        /// The fencing token, which increases with each holder.
        token: u64,
    },
    /// This node has released a lock.
    Released {
        /// The fencing token of the lock.
        token: u64,
    },
    /// This node has made its final decision, for example in a consensus or a commit protocol.
    Decided {
        /// The decision.
        value: Datum,
    },
    /// A remark for people. Checks ignore it.
    Note(Arc<str>),
    /// This node has estimated the current time.
    ClockEstimated {
        /// The estimate, in nanoseconds. An exact estimate is the true time since the run began.
        time: i64,
        /// The largest error of the estimate, as the node states it.
        error: LocalSpan,
    },
    /// This node broadcasts a message.
    Broadcast {
        /// The content of the message.
        value: Datum,
    },
    /// This node gives a timestamp to its current event: a local step, a send, a receive or a client's operation.
    Stamped {
        /// The timestamp.
        stamp: Stamp,
        /// The largest difference between the time in the stamp and this node's wall clock, if the protocol guarantees one.
        bound: Option<LocalSpan>,
        /// The client's operation that gets the timestamp, if there is one.
        operation: Option<OperationId>,
    },
    /// New money enters the system at this node. If the node declares money again when it restarts, that is no new money.
    Deposited {
        /// The amount.
        amount: i64,
    },
    /// This node records its own state for a global snapshot. The cut of the snapshot is at this event.
    Recorded {
        /// The money that the node has.
        amount: i64,
    },
    /// This node has recorded, for a global snapshot, the messages that were in flight to it from one other node.
    ChannelRecorded {
        /// The node that sent them.
        from: NodeId,
        /// The money in these messages.
        amount: i64,
    },
    /// This client writes a value that may replace the values that it has read. Each write of a key must store a different value,
    /// because checks identify a write by its value. With `overwrites`, it may also replace all writes that ended before it began.
    Replaces {
        /// The write.
        operation: OperationId,
        /// The values that the client has read.
        values: Arc<[Datum]>,
        /// Whether the write may also replace all writes that ended before it began, even if the client has not read them. True if
        /// the store keeps only the last write of each key.
        overwrites: bool,
    },
    /// This node now stores these values of a key, instead of its earlier ones. There are several if their writers did not know of
    /// each other, and none if the key has no value.
    Stored {
        /// The key.
        key: Key,
        /// The values.
        values: Arc<[Datum]>,
    },
    /// These nodes are responsible for storing a key. If no node declares this, all nodes of a group are responsible as soon as one of
    /// them stores something. A server of a replicated log whose members can change declares the members under the key [`THE_LOG`].
    Owners {
        /// The key.
        key: Key,
        /// Its owners.
        nodes: Arc<[NodeId]>,
    },
    /// This node asks the others whether they would vote for it, before it becomes a candidate: a pre-vote. It stays in its term.
    AskedForPreVotes {
        /// The term that it would try to lead.
        next_term: u64,
    },
    /// This node has refused a vote or a pre-vote.
    VoteRefused {
        /// The term for which the vote was requested.
        next_term: u64,
        /// The node that requested the vote.
        candidate: NodeId,
        /// The reason.
        reason: Refusal,
    },
    /// This node is prepared to commit something if others decide so, such as a part of a transaction. Until it learns the decision, it can
    /// neither commit nor abort: it is in doubt.
    Prepared {
        /// The name of what is to be decided, such as a transaction. All nodes use the same name for it.
        about: Datum,
    },
    /// This node has decided something, or has learnt the decision: whether a transaction commits, or the value of one of several
    /// consensus instances. [`Fact::Decided`] is for protocols that decide only one thing.
    Settled {
        /// The name of what is decided. All nodes use the same name for it.
        about: Datum,
        /// The decision.
        value: Datum,
    },
    /// This node has acquired the lock with a name. Nobody else may hold this lock at the same time.
    Locked {
        /// The name of the lock.
        key: Key,
        /// The fencing token, which increases with each holder of this lock.
        token: u64,
    },
    /// This node has released the lock with a name.
    Unlocked {
        /// The name of the lock.
        key: Key,
        /// The fencing token.
        token: u64,
    },
    /// This node begins to work on a record of a log that it shares with other consumers.
    Consumed {
        /// The name of the log.
        log: Key,
        /// The position of the record, from 0.
        offset: u64,
        /// The client's operation that produced it, if there is one.
        operation: Option<OperationId>,
    },
    /// Something has happened outside of the system because of an operation, and cannot be undone: a payment, an e-mail.
    Effect {
        /// The operation.
        operation: OperationId,
    },
    /// This node has made a change to data that several nodes edit without asking each other. It happens at the node that makes the
    /// change, whatever the change itself says about its time and its past.
    Changed {
        /// The identifier of the change, the same at every node.
        change: u64,
        /// The latest changes that it names as its past.
        after: Arc<[u64]>,
        /// The time that it names, by its author's clock, if it names one.
        time: Option<LocalTime>,
        /// Whose rights it changes, if it does.
        rights: Option<Rights>,
        /// The client's operation that it carries out.
        operation: Option<OperationId>,
    },
    /// This node now has a change, or has judged it again, and shows its effect.
    Shown {
        /// The identifier of the change.
        change: u64,
        /// The client's operation that it carries out.
        operation: Option<OperationId>,
    },
    /// This node now has a change, or has judged it again, and does not show its effect.
    Hidden {
        /// The identifier of the change.
        change: u64,
        /// The client's operation that it carries out.
        operation: Option<OperationId>,
    },
    /// This node now shows new letters in a text that several people edit. The first node that shows a letter is the one at which it was typed.
    Inserted {
        /// The letters.
        text: Arc<str>,
        /// One identifier for each letter (Unicode code point), in the same order. They are the same at every node.
        letters: Arc<[u64]>,
        /// The letter directly before them, which may have been erased; `None` at the start of the text.
        after: Option<u64>,
    },
    /// This node no longer shows these letters of a text.
    Erased {
        /// The identifiers of the letters.
        letters: Arc<[u64]>,
    },
}

/// Passes the kinds of [`Fact`] with their fields to a macro, in the order of the enum.
///
/// This table yields [`FactKind`](crate::FactKind), the reader of recorded facts and the triggers of scenarios. [`Fact::term`],
/// [`Fact::index`] and [`Fact::operation`] return the fields of these names.
#[doc(hidden)]
#[macro_export]
macro_rules! __fact_table {
    ($derive:ident) => {
        $derive! {
            BecameCandidate { term },
            BecameLeader { term },
            BecameFollower { term },
            Voted { term, candidate },
            Appended { index, term, entry, operation },
            Truncated { index },
            Compacted { index, term },
            Installed { index, term },
            Restored { index, term, entry, operation },
            Recovered { index, term },
            Committed { index, term },
            Applied { index, entry, operation },
            Asked { operation, server },
            Returned { operation, outcome },
            TimedOut { operation },
            Delivered { from, value },
            Acquired { token },
            Released { token },
            Decided { value },
            Note(text),
            ClockEstimated { time, error },
            Broadcast { value },
            Stamped { stamp, bound, operation },
            Deposited { amount },
            Recorded { amount },
            ChannelRecorded { from, amount },
            Replaces { operation, values, overwrites },
            Stored { key, values },
            Owners { key, nodes },
            AskedForPreVotes { next_term },
            VoteRefused { next_term, candidate, reason },
            Prepared { about },
            Settled { about, value },
            Locked { key, token },
            Unlocked { key, token },
            Consumed { log, offset, operation },
            Effect { operation },
            Changed { change, after, time, rights, operation },
            Shown { change, operation },
            Hidden { change, operation },
            Inserted { text, letters, after },
            Erased { letters },
        }
    };
}
pub use __fact_table as fact_table;

/// Describes a fact in its short form: `n3 votes for n1 in term 2`. `who` is the name of the node that declares it.
///
/// Students' snapshots contain these words, so they must not change. Stories have their own sentences, in the crate `trace`.
pub fn describe_fact(fact: &Fact, who: &str, run: &Wording<'_>) -> Sentence {
    let name = run.node;
    let whom = |node: NodeId| if name(node) == who { "itself" } else { name(node) };
    let op = |id: &OperationId| (run.operation)(*id);
    let what = |id: &Option<OperationId>| id.map(|id| format!(" ({})", op(&id))).unwrap_or_default();
    match fact {
        Fact::BecameCandidate { term } => Does(format!("is a candidate for term {term}")),
        Fact::BecameLeader { term } => Does(format!("LEADS term {term}")),
        Fact::BecameFollower { term } => Does(format!("follows, term {term}")),
        Fact::Voted { term, candidate } => Does(format!("votes for {} in term {term}", whom(*candidate))),
        Fact::Appended { index, operation, .. } => Does(format!("logs entry {index}{}", what(operation))),
        Fact::Truncated { index } => Does(format!("drops its entries from {index} on")),
        Fact::Compacted { index, .. } => Does(format!("keeps a snapshot in place of its log to {index}")),
        Fact::Installed { index, .. } => Does(format!("takes over a snapshot up to {index}")),
        Fact::Restored { index, operation, .. } => Owns(format!("disk still holds entry {index}{}", what(operation))),
        Fact::Recovered { index, term } => Does(format!("is back; its disk: term {term}, log to {index}")),
        Fact::Committed { index, .. } => Does(format!("knows: committed to {index}")),
        Fact::Applied { index, operation, .. } => Does(format!("applies entry {index}{}", what(operation))),
        Fact::Asked { operation, server } => Does(format!("asks {} for {}", name(*server), op(operation))),
        Fact::Returned { operation, outcome } => Does(format!("is told: {}", (run.outcome)(*operation, outcome))),
        Fact::TimedOut { operation } => Does(format!("gives up on {}: UNKNOWN", op(operation))),
        Fact::Delivered { from, value } => Does(format!("delivers {value} of {}", name(*from))),
        Fact::Acquired { token } => Does(format!("holds the lock, token {token}")),
        Fact::Released { token } => Does(format!("gives the lock back, token {token}")),
        Fact::Decided { value } => Does(format!("DECIDES {value}")),
        Fact::Note(text) => Notes(text.to_string()),
        Fact::ClockEstimated { time, error } => {
            // Snapshots store this form, so it always rounds up.
            let tenths = error.0.div_ceil(100_000);
            Does(format!("takes it to be {}, {}.{} ms off at the most", clock_words(*time), tenths / 10, tenths % 10))
        }
        Fact::Broadcast { value } => Does(format!("broadcasts {value}")),
        Fact::Stamped { stamp, operation: Some(id), .. } => Does(format!("stamps {} {stamp}", op(id))),
        Fact::Stamped { stamp, .. } => Does(format!("stamps {stamp}")),
        Fact::Deposited { amount } => Does(format!("starts with {amount}")),
        Fact::Recorded { amount } => Does(format!("records its state: {amount}")),
        Fact::ChannelRecorded { from, amount } => Does(format!("records on its way from {}: {amount}", name(*from))),
        Fact::Replaces { operation, values, .. } if values.is_empty() => {
            Does(format!("writes {}, having seen nothing", op(operation)))
        }
        Fact::Replaces { operation, values, .. } => {
            Does(format!("writes {} in place of {}", op(operation), side_by_side(values)))
        }
        Fact::Stored { key, values } => Does(format!("holds {key}: {}", side_by_side(values))),
        Fact::Owners { key, nodes } => {
            let nodes: Vec<&str> = nodes.iter().map(|node| name(*node)).collect();
            Whole(format!("{key} belongs to {}", nodes.join(" ")))
        }
        Fact::AskedForPreVotes { next_term } => Does(format!("asks whether it would win term {next_term}")),
        Fact::VoteRefused { candidate, reason, .. } => {
            Does(format!("refuses {} its vote: {}", name(*candidate), reason.describe()))
        }
        Fact::Prepared { about } => Does(format!("promises to commit {}, if told to", bare(about))),
        Fact::Settled { about, value } => match &*bare(value) {
            "commit" => Does(format!("commits {}", bare(about))),
            "abort" => Does(format!("aborts {}", bare(about))),
            other => Does(format!("settles {}: {other}", bare(about))),
        },
        Fact::Consumed { log, offset, operation } => {
            Does(format!("takes record {offset} of {log}{}", what(operation)))
        }
        Fact::Effect { operation } => Does(format!("HAS AN EFFECT for {}", op(operation))),
        Fact::Changed { rights: Some(rights), .. } => match *rights {
            Rights::Founder(_) => Does("is a member from the beginning".to_owned()),
            Rights::Granted(member) => Does(format!("lets {} make changes", whom(member))),
            Rights::Promoted(member) => Does(format!("lets {} manage the members", whom(member))),
            Rights::Demoted(member) => Does(format!("no longer lets {} manage the members", whom(member))),
            Rights::Revoked(member) => Does(format!("removes {}", whom(member))),
        },
        Fact::Changed { operation, .. } => Does(format!("makes a change{}", what(operation))),
        Fact::Shown { operation, .. } => Does(format!("shows a change{}", what(operation))),
        Fact::Hidden { operation, .. } => Does(format!("HIDES a change{}", what(operation))),
        Fact::Inserted { text, .. } => Whole(format!("the text of {who} gains {}", quoted(text))),
        Fact::Erased { letters } => match letters.len() {
            1 => Whole(format!("the text of {who} loses a letter")),
            count => Whole(format!("the text of {who} loses {count} letters")),
        },
        Fact::Locked { key, token } => Does(format!("holds the lock {key}, token {token}")),
        Fact::Unlocked { key, token } => Does(format!("gives the lock {key} back, token {token}")),
    }
}

/// The key of [`Fact::Owners`] for the members of a replicated log. Stories count votes by it, and checks compare only these replicas.
pub const THE_LOG: &str = "the log";

/// The effect of a change on a member's right to make changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[non_exhaustive]
pub enum Rights {
    /// This node is a member from the beginning, and may also manage the others. Each of them declares it for itself before it makes any
    /// change; if none does, all nodes are such members.
    Founder(NodeId),
    /// This node may make changes from now on.
    Granted(NodeId),
    /// This node may also manage who else may make changes.
    Promoted(NodeId),
    /// This node may make changes, but no longer manage the others.
    Demoted(NodeId),
    /// This node may no longer make changes.
    Revoked(NodeId),
}

/// The reason why a node refuses a vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Refusal {
    /// The node has recently heard from a leader.
    HearsLeader,
    /// The node is already in the requested term or in a later one.
    OldTerm,
    /// The node's log is newer than the candidate's.
    LogBehind,
}

impl Refusal {
    /// Returns the reason in words, such as `it hears a leader`. "It" is the node that refuses.
    pub const fn describe(self) -> &'static str {
        match self {
            Refusal::HearsLeader => "it hears a leader",
            Refusal::OldTerm => "it is in that term already, or past it",
            Refusal::LogBehind => "its own log is newer",
        }
    }
}

impl Fact {
    /// Returns a remark for people.
    pub fn note(text: impl Into<Arc<str>>) -> Self {
        Fact::Note(text.into())
    }

    /// Returns the fact that an operation was refused and has certainly had no effect.
    pub fn refused(operation: OperationId) -> Self {
        Fact::Returned { operation, outcome: Outcome::Failed }
    }
}
