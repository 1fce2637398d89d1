//! The table of properties. A row names the facts that a property needs, its check, the words of its verdict, and how it is treated in
//! runs that are cut short, shrunk or explained.
//!
//! The checkers are elsewhere, and so are the rules for searches (`watch/`) and for the logs of real services (`judge/service.rs`,
//! `judge/damaged_lines.rs`). `docs/recipes.md` has the steps for a change.

use crate::client_history::{causal, sessions};
use crate::history::{Ending, OperationHistory};
use crate::judge::Judge;
use crate::macros::table;
use crate::transactions::Isolation;
use crate::violation::Violation;
use Check::AtEnd;
use Observations::{Computed, Facts};
use Property::*;
use pessimist_node::FactKind::{self, *};
use pessimist_node::{Evidence, leader_words};
use pessimist_trace::Decider;

/// How a property is checked, and how verdicts describe it.
#[non_exhaustive]
pub struct Definition {
    /// A protocol that does not declare all of these facts gives the property nothing to judge.
    needs: &'static [FactKind],
    /// The entry of a protocol's vocabulary without which a scenario may not claim the property; `None` for the last fact in `needs`.
    evidence: Option<Evidence>,
    /// Names the missing event if a run declares the needed facts, and still gives nothing to judge.
    pub(crate) lacks: &'static str,
    /// The claim to suggest if the protocol declares facts of this other kind.
    pub(crate) instead: Option<(FactKind, &'static str)>,
    is_liveness: bool,
    /// Empty unless the property consists of others.
    parts: &'static [Property],
    pub(crate) check: Check,
    pub(crate) observations: Observations,
    /// Describes in a few words why the property holds.
    pub(crate) kept: fn(&Judge) -> String,
    /// The kinds of event that the explanation of a violation must contain, besides the culprits and the steps that they need.
    decided_by: &'static [Decider],
    /// Whether this safety property compares the nodes when all messages should have arrived, so that a run must not be cut short.
    pub needs_the_end: bool,
    /// Whether unfinished work looks like a violation, even like one that has happened at a single event.
    pub is_broken_while_unfinished: bool,
    /// Whether a client's answer violates it for good, although it is not checked during the run.
    pub is_about_answers: bool,
    /// Whether its check searches for an order of reads and writes, which can take long. A linearizable history must keep it.
    pub is_searched: bool,
    /// Whether a schedule, in which nothing has a duration, can show a violation.
    pub timing: Timing,
}

/// The part that time plays in a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Timing {
    /// It must hold whenever timers fire and whatever clocks show, as Raft's paper demands of its properties (section 5.6).
    OrderOnly,
    /// A correct protocol may rely on the durations of its timers. For example, a lock can be a lease.
    MayRelyOnTimers,
    /// It judges the readings of clocks, which stand still in a schedule.
    AboutClocks,
}

/// The source of a property's violations.
pub(crate) enum Check {
    /// A checker reports them during the run.
    Reported,
    /// This function judges the run as if it ended now. An error says why it cannot decide.
    AtEnd(fn(&Judge, Property) -> Result<Option<Violation>, String>),
    /// [`Judge::consistency`] searches for an order of the clients' calls. Its result replaces `kept`.
    Order,
    /// The same function searches for an order of transactions that keeps this level.
    Isolation(Isolation),
}

/// The source of the number of observations for a property. With none it is neither kept nor violated.
pub(crate) enum Observations {
    /// A checker counts them during the run.
    Reported,
    /// Each fact of these kinds is one.
    Facts(&'static [FactKind]),
    Computed(fn(&Judge, Property) -> u64),
}

/// A safety property whose checker reports violations and observations during the run.
const PLAIN: Definition = Definition {
    needs: &[],
    evidence: None,
    lacks: "",
    instead: None,
    is_liveness: false,
    parts: &[],
    check: Check::Reported,
    observations: Observations::Reported,
    kept: |_| "kept".into(),
    decided_by: &[],
    needs_the_end: false,
    is_broken_while_unfinished: false,
    is_about_answers: false,
    is_searched: false,
    timing: Timing::MayRelyOnTimers,
};

/// A consistency model that asks for one order of all calls.
const ORDER: Definition = Definition {
    needs: &[Returned],
    evidence: Some(Evidence::Reads),
    lacks: "no operation was answered",
    check: Check::Order,
    observations: Computed(|judge, _| answered(judge).count() as u64),
    decided_by: &[Decider::Calls, Decider::Answer, Decider::Repetition, Decider::Loss],
    is_about_answers: true,
    is_searched: true,
    ..PLAIN
};

const fn isolation(level: Isolation) -> Definition {
    let (evidence, check) = (Some(Evidence::Transactions), Check::Isolation(level));
    let decided_by = &[Decider::Calls, Decider::Promise];
    Definition { evidence, lacks: "no transaction committed", check, decided_by, is_searched: false, ..ORDER }
}

/// A guarantee for the calls of each client.
const SESSION: Definition = Definition {
    needs: &[Returned],
    evidence: Some(Evidence::Reads),
    observations: Computed(Judge::count_session_calls),
    decided_by: &[Decider::Answer],
    is_about_answers: true,
    ..PLAIN
};

/// A property that says which messages all correct nodes must deliver.
const DELIVERY: Definition = Definition {
    needs: &[Broadcast, Delivered],
    is_liveness: true,
    check: AtEnd(|judge, property| Ok(judge.broadcasts.undelivered(&judge.cluster, property))),
    observations: Computed(|judge, property| judge.broadcasts.due(&judge.cluster, property).count() as u64),
    decided_by: &[Decider::Undelivered],
    ..PLAIN
};

/// A property that says which changes a device may show.
const AUTHORITY: Definition = Definition {
    needs: &[Changed, Shown],
    lacks: "no running device shows a change",
    check: AtEnd(|judge, property| Ok(judge.authority.violation(property, &judge.history, &judge.cluster))),
    observations: Computed(|judge, property| judge.authority.observations(property, &judge.history)),
    decided_by: &[Decider::Removal],
    ..PLAIN
};

/// A property of the operation `Do` with this name.
const fn task(name: &'static str, lacks: &'static str) -> Definition {
    let evidence = Some(Evidence::Task(name));
    Definition { needs: &[Returned], evidence, lacks, decided_by: &[Decider::Answer], ..PLAIN }
}

/// A property of the reads after the nodes have had time to become consistent.
const FINAL_READS: Definition = Definition {
    observations: Computed(Judge::count_final_reads),
    ..task("read", "no write was acknowledged, or no read was answered 10 s after the last write and fault")
};

table! {
    /// A property that a protocol promises to keep, whatever faults occur.
    enum Property;
    /// Returns the property in one sentence, with its source.
    fn promise;

    ElectionSafety = "at most one leader per term (Raft, Figure 3)" => Definition {
        needs: &[BecameLeader],
        lacks: "no node led",
        observations: Facts(&[BecameLeader]),
        kept: |judge| judge.raft.describe_leaders(&judge.cluster),
        decided_by: &[Decider::Votes, Decider::Witness],
        timing: Timing::OrderOnly,
        ..PLAIN
    },
    LeaderAppendOnly = "a leader never changes or removes entries of its log, it only appends (Raft, Figure 3)" => Definition {
        needs: &[BecameLeader, Appended],
        lacks: "no leader added an entry to its log",
        kept: |_| "no leader changed or removed entries of its log".into(),
        timing: Timing::OrderOnly,
        ..PLAIN
    },
    LogMatching = "two logs that share an entry's index and term are equal up to it (Raft, Figure 3)" => Definition {
        needs: &[Appended],
        lacks: "no log has an entry",
        observations: Facts(&[Appended, Restored]),
        kept: |_| "logs that share an entry agree up to it".into(),
        decided_by: &[Decider::Entries],
        timing: Timing::OrderOnly,
        ..PLAIN
    },
    LeaderCompleteness = "entries committed in a term are in the log of every later leader (Raft, Figure 3)" => Definition {
        needs: &[BecameLeader, Appended, Committed],
        evidence: Some(Evidence::Fact(Appended)),
        lacks: "no leader knew an entry to be committed",
        kept: |_| "every leader held all entries committed before".into(),
        decided_by: &[Decider::Overlap],
        timing: Timing::OrderOnly,
        ..PLAIN
    },
    StateMachineSafety = "all nodes apply the same entries, in order, and undo none (Raft, 5.4.3)" => Definition {
        needs: &[Applied],
        lacks: "no entry was applied",
        instead: Some((Delivered, "Holds(TotalOrder) compares what nodes deliver")),
        observations: Facts(&[Applied]),
        kept: |judge| judge.raft.describe_applied(),
        decided_by: &[Decider::Entries],
        ..PLAIN
    },
    RaftSafety = "all five properties of Raft (Raft, Figure 3)" => Definition {
        needs: &[BecameLeader, Appended, Committed, Applied],
        evidence: Some(Evidence::Fact(Appended)),
        lacks: "no node led",
        parts: &[ElectionSafety, LeaderAppendOnly, LogMatching, LeaderCompleteness, StateMachineSafety],
        observations: Computed(|judge, property| property.parts().iter().map(|part| judge.judged(*part)).sum()),
        kept: |judge| format!("all five {} properties", leader_words(&judge.cluster).family),
        timing: Timing::OrderOnly,
        ..PLAIN
    },
    SinglePrimary = "two running nodes never lead at the same time, even in different terms (ours)" => Definition {
        needs: &[BecameLeader],
        lacks: "no node led",
        instead: Some((Acquired, "Holds(MutualExclusion) judges who holds a lock")),
        observations: Facts(&[BecameLeader]),
        kept: |judge| format!("never two {} at once", leader_words(&judge.cluster).leaders),
        decided_by: &[Decider::UnheardLeader],
        ..PLAIN
    },
    AcksDurable = "no acknowledged write is missing at the end of the run (ours)" => Definition {
        needs: &[Returned, Applied],
        lacks: "no write was acknowledged",
        instead: Some((Stored, "Holds(WritesKept) judges what nodes store")),
        check: AtEnd(|judge, _| match judge.omission_behind_losses() {
            Some(omission) => Err(omission),
            None => Ok(judge.lost_acknowledgement()),
        }),
        observations: Computed(|judge, _| if judge.history.applies.contains(&true) { writes(judge) } else { 0 }),
        kept: |judge| describe_writes(writes(judge), "missing"),
        decided_by: &[Decider::Loss],
        needs_the_end: true,
        ..PLAIN
    },
    Linearizable = "each operation takes effect at one moment between call and return (Herlihy and Wing, 1990)" => ORDER,
    SequentiallyConsistent = "a serial order explains all results and keeps each client's order (Lamport, 1979)" => ORDER,
    ReadYourWrites = "a client's read shows its own earlier writes (Terry and others, 1994)" => Definition {
        lacks: "no client read a key that it had written",
        check: AtEnd(|judge, property| judge.check_calls(property, sessions::read_your_writes)),
        kept: |judge| format!("none of {} reads missed its client's own write", reads(judge)),
        ..SESSION
    },
    MonotonicReads = "a client's reads never go back in time (Terry and others, 1994)" => Definition {
        lacks: "no client read a key again after it had seen a value of it",
        check: AtEnd(|judge, property| judge.check_calls(property, sessions::monotonic_reads)),
        kept: |judge| format!("none of {} reads went back in time", reads(judge)),
        ..SESSION
    },
    CausalDelivery = "no message is delivered before one that it may depend on (Birman and Joseph, 1987)" => Definition {
        needs: &[Broadcast, Delivered],
        lacks: "no message that was broadcast was delivered",
        instead: Some((Returned, "Holds(CausallyConsistent) judges the answers that clients get")),
        kept: |judge| judge.broadcasts.with_unordered("no message came before one that it may depend on"),
        decided_by: &[Decider::Dependency],
        ..PLAIN
    },
    FifoDelivery = "messages of one sender are delivered in the order sent (Hadzilacos and Toueg, 1994)" => Definition {
        needs: &[Broadcast, Delivered],
        lacks: "no message that was broadcast was delivered",
        kept: |judge| judge.broadcasts.with_unordered("each sender's messages came in order"),
        decided_by: &[Decider::Dependency],
        ..PLAIN
    },
    TotalOrder = "no two nodes deliver two messages in different orders (Hadzilacos and Toueg, 1994)" => Definition {
        needs: &[Delivered],
        lacks: "no two nodes delivered the same message",
        instead: Some((Applied, "Holds(StateMachineSafety) compares what nodes apply")),
        kept: |judge| judge.broadcasts.describe_order(),
        decided_by: &[Decider::Orders],
        ..PLAIN
    },
    ReliableDelivery = "if a correct node delivers a message, all correct nodes do (Hadzilacos and Toueg, 1994)" => Definition {
        lacks: "no node that stayed up delivered anything",
        kept: |_| "all correct nodes delivered the same messages".into(),
        ..DELIVERY
    },
    Agreement = "no two nodes decide differently (Fischer, Lynch and Paterson, 1985)" => Definition {
        needs: &[Decided],
        lacks: "no node decided",
        instead: Some((Applied, "Holds(StateMachineSafety) compares what nodes apply")),
        observations: Facts(&[Decided, Settled]),
        kept: |judge| judge.agreement.describe(),
        decided_by: &[Decider::Promise, Decider::Witness],
        ..PLAIN
    },
    MutualExclusion = "two nodes never hold the lock at the same time (Dijkstra, 1965)" => Definition {
        needs: &[Acquired],
        lacks: "no lock was acquired",
        instead: Some((BecameLeader, "Holds(SinglePrimary) judges who leads")),
        observations: Facts(&[Acquired, Locked]),
        decided_by: &[Decider::Expiry, Decider::Witness],
        ..PLAIN
    },
    Convergence = "at the end, all running replicas have the same updates and values (Shapiro and others, 2011)" => Definition {
        needs: &[Stored],
        lacks: "no two running nodes are supposed to store the same key",
        instead: Some((Applied, "Eventually(that: Converged) compares what nodes apply")),
        is_liveness: true,
        check: AtEnd(|judge, _| judge.unequal_replicas()),
        observations: Computed(|judge, _| judge.compared_keys().count() as u64),
        kept: |_| "all running replicas hold the same values".into(),
        decided_by: &[Decider::LastValues],
        ..PLAIN
    },
    ClockCondition = "a cause has a smaller timestamp than its effect (Lamport, 1978)" => Definition {
        needs: &[Stamped],
        lacks: "no event with a timestamp has a cause with a timestamp",
        kept: |_| "each cause has a smaller timestamp than its effect".into(),
        decided_by: &[Decider::ClockChange],
        ..PLAIN
    },
    TimestampBound = "a timestamp stays near its node's own clock (Kulkarni and others, 2014)" => Definition {
        needs: &[Stamped],
        lacks: "no fact Stamped has both a time in its stamp and the field bound",
        decided_by: &[Decider::ClockChange],
        timing: Timing::AboutClocks,
        ..PLAIN
    },
    ClockError = "the true time lies within the error that a node states (Cristian, 1989)" => Definition {
        needs: &[ClockEstimated],
        lacks: "no node estimated the time",
        observations: Facts(&[ClockEstimated]),
        decided_by: &[Decider::ClockChange],
        timing: Timing::AboutClocks,
        ..PLAIN
    },
    ExternalConsistency = "an operation that begins after another returned has a larger timestamp (Corbett and others, 2012)" => Definition {
        needs: &[Stamped],
        lacks: "there are no two operations with timestamps to compare: fewer than two facts Stamped have the field operation",
        instead: Some((Returned, "Holds(Linearizable) judges the answers that clients get")),
        decided_by: &[Decider::RealTimeOrder, Decider::ClockChange],
        timing: Timing::AboutClocks,
        ..PLAIN
    },
    BroadcastValidity = "if a correct node broadcasts a message, all correct nodes deliver it (Cachin and others, 2011)" => Definition {
        needs: &[Broadcast],
        evidence: Some(Evidence::Fact(Delivered)),
        lacks: "no node that stayed up broadcast anything",
        kept: |_| "each broadcast of a correct node was delivered".into(),
        ..DELIVERY
    },
    Integrity = "a message is delivered at most once, and only if it was broadcast (Hadzilacos and Toueg, 1994)" => Definition {
        needs: &[Broadcast, Delivered],
        lacks: "no message was delivered",
        observations: Facts(&[Delivered]),
        kept: |_| "each message delivered once, none invented".into(),
        decided_by: &[Decider::Repetition],
        ..PLAIN
    },
    StrongClockCondition = "a's timestamp is smaller than b's if and only if a happened before b (Mattern, 1989)" => Definition {
        needs: &[Stamped],
        lacks: "there are no two timestamps to compare",
        kept: |_| "timestamps separate cause and effect from concurrency".into(),
        ..PLAIN
    },
    ConsistentCut = "a snapshot that shows a message as received also shows it as sent (Chandy and Lamport, 1985)" => Definition {
        needs: &[Recorded],
        lacks: "no two nodes recorded their part of a snapshot",
        check: AtEnd(|judge, _| judge.snapshots.inconsistent_cut(&judge.cluster)),
        observations: Computed(|judge, _| judge.snapshots.nodes().saturating_sub(1) as u64),
        kept: |_| "no effect without its cause".into(),
        decided_by: &[Decider::Crossing],
        ..PLAIN
    },
    MoneyConserved = "the money in a snapshot adds up to the money that was deposited (Chandy and Lamport, 1985)" => Definition {
        needs: &[Recorded],
        lacks: "no node recorded its part of a snapshot",
        check: AtEnd(|judge, _| judge.snapshots.missing_money(judge.details.is_quiet)),
        observations: Computed(|judge, _| judge.snapshots.nodes() as u64),
        kept: |judge| judge.snapshots.describe_money(judge.details.is_quiet),
        decided_by: &[Decider::Crossing],
        needs_the_end: true,
        // An unfinished snapshot lacks money too.
        is_broken_while_unfinished: true,
        ..PLAIN
    },
    UniformAgreement = "if any node delivers a message, even one that crashes, all correct nodes do (Cachin and others, 2011)" => Definition {
        lacks: "no message was delivered",
        ..DELIVERY
    },
    WritesKept = "an acknowledged write disappears only if a writer who had seen it replaces it (Preguica and others, 2010)" => Definition {
        needs: &[Returned, Stored],
        lacks: "no write was acknowledged",
        instead: Some((Applied, "Holds(AcksDurable) judges what nodes apply")),
        check: AtEnd(|judge, _| Ok(judge.writes.lost_write(&judge.history, &judge.cluster, &judge.lost_writes()))),
        observations: Computed(|judge, _| if judge.knows_stores() { writes(judge) } else { 0 }),
        kept: |judge| describe_writes(writes_of_keys(judge), "gone"),
        decided_by: &[Decider::Loss],
        needs_the_end: true,
        ..PLAIN
    },
    MonotonicWrites = "a client's writes take effect everywhere in their order (Terry and others, 1994)" => Definition {
        needs: &[Returned, Stored],
        lacks: "no client wrote again after one of its writes was acknowledged",
        check: AtEnd(Judge::check_order_of_writes),
        kept: |_| "each client's writes arrived in their order".into(),
        decided_by: &[],
        ..SESSION
    },
    WritesFollowReads = "a write takes effect everywhere after the writes that its client had read (Terry and others, 1994)" => Definition {
        needs: &[Returned, Stored],
        lacks: "no client wrote after it had read a value",
        check: AtEnd(Judge::check_order_of_writes),
        kept: |_| "no write arrived before one that its writer had read".into(),
        decided_by: &[],
        ..SESSION
    },
    CausallyConsistent = "a client that sees a write also sees all that it may depend on (Ahamad and others, 1995)" => Definition {
        lacks: "no read was answered",
        check: AtEnd(|judge, property| judge.check_calls(property, causal::causally_consistent)),
        observations: Computed(|judge, _| reads(judge) as u64),
        kept: |judge| format!("none of {} reads missed a write that it may depend on", reads(judge)),
        is_searched: true,
        ..SESSION
    },
    NoResurrection = "a deleted or overwritten value does not come back (ours)" => Definition {
        needs: &[Stored],
        lacks: "no node replaced or deleted a value that it had stored",
        check: AtEnd(|judge, _| Ok(judge.resurrected(&judge.calls())?.0)),
        kept: |_| "no replaced or deleted value came back".into(),
        decided_by: &[Decider::OldCopy],
        ..PLAIN
    },
    FencingOrder = "a resource refuses a write whose token is older than one it has seen (Kleppmann, 2016)" => Definition {
        needs: &[Acquired, Applied],
        evidence: Some(Evidence::Fact(Acquired)),
        lacks: "no applied write was made with a lock's token",
        kept: |_| "no accepted write had an older token than the one before".into(),
        decided_by: &[Decider::Tokens],
        ..PLAIN
    },
    SiblingsConcurrent = "if a node holds several values of a key, no writer had seen another's (Preguica and others, 2010)" => Definition {
        needs: &[Replaces, Stored],
        evidence: Some(Evidence::Fact(Replaces)),
        lacks: "no stored value has a writer that declares which values it had seen",
        decided_by: &[Decider::Seen],
        ..PLAIN
    },
    ReadCommitted = "transactions read only what others have committed (Adya and others, 2000)"
        => isolation(Isolation::ReadCommitted),
    SnapshotIsolated = "each transaction reads from one snapshot, and none overwrites what changed since (Berenson and others, 1995)"
        => isolation(Isolation::SnapshotIsolation),
    Serializable = "the transactions might have run one after another (Papadimitriou, 1979)"
        => isolation(Isolation::Serializable),
    StrictlySerializable = "the transactions might have run one after another, each between its beginning and its end (Papadimitriou, 1979)"
        => isolation(Isolation::StrictSerializable),
    OffsetsInOrder = "a group consumes each record of a log once and in order (Kafka, documentation)" => Definition {
        needs: &[Consumed],
        lacks: "no record was consumed",
        observations: Facts(&[Consumed]),
        decided_by: &[Decider::Repetition],
        ..PLAIN
    },
    EffectOnce = "each acknowledged operation has its effect once, neither never nor twice (ours)" => Definition {
        needs: &[Effect],
        lacks: "no operation had an effect",
        observations: Facts(&[Effect]),
        is_liveness: true,
        check: AtEnd(|judge, property| {
            let twice = judge.violations.get(property).cloned();
            Ok(twice.or_else(|| judge.consumption.missing_effect(&judge.history, &judge.cluster)))
        }),
        decided_by: &[Decider::Repetition, Decider::DeadEnd],
        ..PLAIN
    },
    Intent = "each letter stays next to the letters where it was typed (Sun and others, 1998)" => Definition {
        needs: &[Inserted],
        lacks: "no node showed a letter that was typed at another one",
        ..PLAIN
    },
    StrongConvergence = "nodes with the same changes have the same content, at every moment (Shapiro and others, 2011)" => Definition {
        needs: &[Shown, Stored],
        evidence: Some(Evidence::Fact(Shown)),
        lacks: "no two nodes had the same changes at the same time",
        observations: Computed(|judge, property| {
            judge.evidence.observations(property) + u64::from(judge.strong_convergence.compares())
        }),
        decided_by: &[Decider::Repetition],
        ..PLAIN
    },
    Authorised = "a device shows a change only if the past that it names gives its author the right (ours)" => Definition {
        kept: |_| "each change shown was its author's right".into(),
        ..AUTHORITY
    },
    SameVerdict = "no device shows a change that another device with the same changes hides (ours)" => Definition {
        lacks: "no two running devices have the same changes",
        kept: |_| "devices with the same changes show the same".into(),
        needs_the_end: true,
        ..AUTHORITY
    },
    NoBackdating = "a device shows nothing that a member made after hearing of its own removal (ours)" => Definition {
        kept: |_| "nothing shown was made after its author's removal".into(),
        ..AUTHORITY
    },
    ReadUncommitted = "transactions overwrite each other in one order, and read no invented value (Adya and others, 2000)" => Definition {
        check: AtEnd(|judge, _| Ok(judge.dirty_write())),
        kept: |judge| judge.describe_clean_writes(),
        is_about_answers: false,
        ..isolation(Isolation::ReadCommitted)
    },
    Echoed = "each request gets its own content back (Maelstrom, echo)" => Definition {
        check: AtEnd(|judge, _| Ok(judge.missing_echo())),
        observations: Computed(|judge, _| judge.count_ended_echoes()),
        kept: |judge| format!("all {} echoes are right", judge.count_ended_echoes()),
        ..task("echo", "no echo was requested")
    },
    UniqueIds = "no id is generated twice (Maelstrom, unique-ids)" => Definition {
        check: AtEnd(|judge, _| Ok(judge.repeated_id())),
        observations: Computed(|judge, _| judge.count_answered("generate")),
        kept: |judge| format!("all {} ids differ", judge.count_answered("generate")),
        decided_by: &[Decider::Calls, Decider::Witness],
        ..task("generate", "no id was generated")
    },
    ElementsKept = "10 s after the last write and fault, reads return every acknowledged element, and none that nobody added (Maelstrom, broadcast and g-set)" => Definition {
        check: AtEnd(|judge, _| Ok(judge.unadded_element().or_else(|| judge.lost_element()))),
        kept: |judge| judge.describe_final_reads(Property::ElementsKept),
        ..FINAL_READS
    },
    SumKept = "10 s after the last write and fault, reads return the sum of the adds (Maelstrom, counters)" => Definition {
        check: AtEnd(|judge, _| judge.wrong_sum()),
        kept: |judge| judge.describe_final_reads(Property::SumKept),
        ..FINAL_READS
    },
    RecordsKept = "each message has one offset of its own, and polls return all of them in order (Maelstrom, kafka)" => Definition {
        check: AtEnd(|judge, _| judge.lost_record()),
        observations: Computed(|judge, _| judge.count_answered("send")),
        kept: Judge::describe_records,
        ..task("poll-all", "no send was acknowledged")
    },
}

impl Property {
    /// Returns whether this is a liveness property. A run that is cut short violates it, however correct the protocol is.
    pub const fn is_liveness(self) -> bool {
        self.definition().is_liveness
    }

    /// Returns the properties that this one consists of: itself, or Raft's five.
    pub const fn parts(self) -> &'static [Property] {
        match self.definition().parts {
            [] => std::slice::from_ref(&Property::ALL[self as usize]),
            parts => parts,
        }
    }

    /// Returns the kinds of fact that this property needs: a protocol that does not declare all of them gives it nothing to
    /// judge.
    pub const fn judged_by(self) -> &'static [FactKind] {
        self.definition().needs
    }
}

/// Returns the row of a property. This is no method, because [`Property`] is public, and its row is only for other layers.
pub const fn definition_of(property: Property) -> &'static Definition {
    property.definition()
}

/// Returns the kinds of event that decide whether a property is violated.
pub const fn deciders(property: Property) -> &'static [Decider] {
    property.definition().decided_by
}

impl From<Property> for Evidence {
    fn from(property: Property) -> Self {
        let Definition { evidence, needs, .. } = property.definition();
        evidence.unwrap_or_else(|| Evidence::Fact(*needs.last().expect("a property needs a fact")))
    }
}

/// Returns the meaning of a fact in words, and its name with its fields.
pub(crate) const fn declaration(kind: FactKind) -> (&'static str, &'static str) {
    match kind {
        BecameLeader => ("that it leads", "BecameLeader { term }"),
        Appended => ("what it adds to its log", "Appended { index, term, entry, operation }"),
        Committed => ("how far its log is committed", "Committed { index, term }"),
        Applied => ("what it applies", "Applied { index, entry, operation }"),
        Returned => ("how an operation ended", "Returned { operation, outcome }"),
        Stored => ("what it stores", "Stored { key, values }"),
        Replaces => ("which values a writer had seen", "Replaces { operation, values, overwrites }"),
        Broadcast => ("what it broadcasts", "Broadcast { value }"),
        Delivered => ("what it delivers", "Delivered { from, value }"),
        Decided => ("what it decides", "Decided { value } or Settled { about, value }"),
        Acquired => ("that it holds a lock", "Acquired { token }"),
        Consumed => ("which record it consumes", "Consumed { log, offset, operation }"),
        Inserted => ("which letters its text gains", "Inserted { text, letters, after }"),
        Changed => ("which changes it makes", "Changed { change, after, time, rights, operation }"),
        Shown => ("which changes it shows", "Shown { change, operation }"),
        Effect => ("an effect on the outside", "Effect { operation }"),
        Prepared => ("that it is prepared to commit", "Prepared { about }"),
        Stamped => ("a timestamp", "Stamped { stamp, bound, operation }"),
        ClockEstimated => ("its estimate of the time", "ClockEstimated { time, error }"),
        Recorded => ("its part of a snapshot", "Recorded { amount }"),
        other => ("it", other.name()),
    }
}

/// Says that an event has not happened, if faults or the bounds of a search can prevent it in a correct protocol. Also returns the facts
/// that would show it.
pub(crate) const fn missing_progress(kind: FactKind) -> Option<(&'static str, &'static str)> {
    let words = match kind {
        Decided => return Some(("no node decided", "Decided or Settled")),
        Acquired => return Some(("no node acquired a lock", "Acquired or Locked")),
        BecameLeader => "no node became the leader",
        Appended => "no node logged an entry",
        Committed => "no node committed an entry",
        Applied => "no node applied an entry",
        Delivered => "no node delivered a broadcast",
        Consumed => "no node consumed a record",
        Effect => "no operation had an effect",
        Returned => return Some(("no operation succeeded", "Returned with Ok")),
        _ => return None,
    };
    Some((words, kind.name()))
}

fn answered(judge: &Judge) -> impl Iterator<Item = &OperationHistory> {
    judge.history.operations().filter(|operation| matches!(operation.ending, Ending::Ok(_)))
}

fn reads(judge: &Judge) -> usize {
    answered(judge).filter(|operation| operation.op.is_read()).count()
}

fn writes(judge: &Judge) -> u64 {
    judge.history.acknowledged_writes().count() as u64
}

/// Counts the acknowledged writes without commands such as `Do("sync")`, which name no key that a store could lose.
fn writes_of_keys(judge: &Judge) -> u64 {
    judge.history.acknowledged_writes().filter(|write| write.op.key().is_some()).count() as u64
}

fn describe_writes(count: u64, lost: &str) -> String {
    match count {
        0 => format!("no acknowledged write is {lost}"),
        1 => format!("1 acknowledged write, not {lost}"),
        count => format!("{count} acknowledged writes, none {lost}"),
    }
}
