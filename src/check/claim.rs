//! The vocabulary of claims. A scenario uses it for its expectations, for the questions that it asks, and for the states
//! that it waits for.
//!
//! This module only defines the words; the judge decides whether a claim is true of a run. A label names a fault, an
//! operation or a moment of the scenario.

use super::shapes::shapes;
use pessimist_node::FactKind;
use pessimist_node::internal::Evidence;
use pessimist_node::{Datum, SimSpan};
use serde::de;
use serde::de::value::{EnumAccessDeserializer, MapAccessDeserializer};
use serde::{Deserialize, Deserializer, Serialize};
use std::fmt;

/// A statement that is true or false of a run.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub enum Claim {
    /// The property holds throughout the run.
    Holds(Property),
    /// The property is violated at some moment of the run: the expectation of a scenario that shows an anomaly.
    Violated(Property),
    /// The run reaches a state in time.
    Eventually {
        /// The state.
        that: State,
        /// The moment from which time counts; the start of the run if absent.
        #[serde(default)]
        after: Option<Since>,
        /// Maximum true time that may pass; until the end of the run if absent.
        #[serde(default)]
        within: Option<SimSpan>,
    },
    /// A condition is never false. It can be unknown, for example before a key has a value.
    Always(Invariant),
    /// At the end of the run, the effect of the labelled operation is committed and not lost, whatever answer its client
    /// got.
    Durable(String),
    /// The labelled operation returned this value.
    Got(String, #[serde(deserialize_with = "plain_datum")] Datum),
    /// The labelled operation succeeded.
    Ok(String),
    /// The labelled operation failed: it returned, and took no effect.
    Failed(String),
    /// The client of the labelled operation gave up or never got an answer: the outcome is unknown.
    Unknown(String),
    /// Some node declared a note that contains these words.
    Noted(String),
    /// A measure of the whole run is at least this large.
    AtLeast(Measure, u64),
    /// A measure of the whole run is at most this large.
    AtMost(Measure, u64),
    /// The claim is false.
    Not(Box<Claim>),
}

impl Claim {
    /// Returns the label of the operation that this claim is about, if it is about one.
    pub fn label(&self) -> Option<&str> {
        match self {
            Claim::Durable(label) | Claim::Got(label, _) => Some(label),
            Claim::Ok(label) | Claim::Failed(label) | Claim::Unknown(label) => Some(label),
            Claim::Not(claim) => claim.label(),
            Claim::Holds(_) | Claim::Violated(_) | Claim::Eventually { .. } | Claim::Always(_) => None,
            Claim::Noted(_) | Claim::AtLeast(..) | Claim::AtMost(..) => None,
        }
    }
}

/// A [condition](pessimist_condition) that is never false from some moment on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Invariant {
    /// The text of the condition.
    pub that: String,
    /// The moment from which on it matters; the start of the run if absent.
    pub after: Option<Since>,
}

shapes! {
    Invariant: "a condition in quotes such as \"anna + ben = 100\", or (that: \"...\", after: \"label\")";

    fn visit_str<E: de::Error>(self, that: &str) -> Result<Invariant, E> {
        Ok(Invariant { that: that.to_owned(), after: None })
    }

    fn visit_map<A: de::MapAccess<'de>>(self, map: A) -> Result<Invariant, A::Error> {
        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct Fields {
            that: String,
            #[serde(default)]
            after: Option<Since>,
        }
        let Fields { that, after } = Fields::deserialize(MapAccessDeserializer::new(map))?;
        Ok(Invariant { that, after })
    }
}

/// A labelled moment from which time counts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Since {
    /// The labelled fault begins, or the client starts the labelled operation. Written as the label alone.
    Beginning(String),
    /// The labelled fault is undone, or the labelled operation returns or times out. Written `Ended("label")`.
    End(String),
    /// The labelled operation succeeds. Written `Ok("label")`.
    Success(String),
    /// The labelled operation returns, and took no effect. Written `Failed("label")`.
    Failure(String),
}

impl Since {
    /// Returns the label.
    pub fn label(&self) -> &str {
        match self {
            Since::Beginning(label) | Since::End(label) | Since::Success(label) | Since::Failure(label) => label,
        }
    }
}

/// Prints the moment as it stands after the word "after": `"cut"`, `the end of "cut"`.
impl fmt::Display for Since {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Since::Beginning(label) => write!(f, "{label:?}"),
            Since::End(label) => write!(f, "the end of {label:?}"),
            Since::Success(label) => write!(f, "the success of {label:?}"),
            Since::Failure(label) => write!(f, "the failure of {label:?}"),
        }
    }
}

shapes! {
    Since: "a label in quotes, or Ended(\"label\"), Ok(\"label\") or Failed(\"label\")";

    fn visit_str<E: de::Error>(self, label: &str) -> Result<Since, E> {
        Ok(Since::Beginning(label.to_owned()))
    }

    fn visit_enum<A: de::EnumAccess<'de>>(self, access: A) -> Result<Since, A::Error> {
        #[derive(Deserialize)]
        enum Word {
            Ended(String),
            Ok(String),
            Failed(String),
        }
        Word::deserialize(EnumAccessDeserializer::new(access)).map(|word| match word {
            Word::Ended(label) => Since::End(label),
            Word::Ok(label) => Since::Success(label),
            Word::Failed(label) => Since::Failure(label),
        })
    }
}

/// A state that a run can reach.
///
/// If a label names several operations, `Ok`, `Done` and `Applied` need one of them, at or after the moment from which the claim counts.
/// `AllHave` needs all that had time to be answered.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(remote = "Self")]
pub enum State {
    /// A running node leads, in the highest term of all.
    HasLeader,
    /// The labelled operation has succeeded.
    Ok(String),
    /// The labelled operation has returned, or its client gave up.
    Done(String),
    /// Some node has applied the labelled operation.
    Applied(String),
    /// Every running node of the group that applies operations has applied the labelled one.
    AllHave(String),
    /// All running nodes of the group have applied the same operations. After a fault, time counts from the end of the fault.
    Converged,
    /// A [condition](pessimist_condition) is true. Written as the condition alone, in quotes.
    #[serde(skip_deserializing)]
    Meets(String),
}

shapes! {
    State: "a state such as HasLeader, or a condition in quotes such as \"n1.role = leader\"";

    fn visit_str<E: de::Error>(self, that: &str) -> Result<State, E> {
        Ok(State::Meets(that.to_owned()))
    }

    fn visit_enum<A: de::EnumAccess<'de>>(self, access: A) -> Result<State, A::Error> {
        State::deserialize(EnumAccessDeserializer::new(access))
    }
}

impl State {
    /// Returns the label that this state refers to, if it refers to one.
    pub fn label(&self) -> Option<&str> {
        match self {
            State::Ok(label) | State::Done(label) | State::Applied(label) | State::AllHave(label) => Some(label),
            State::HasLeader | State::Converged | State::Meets(_) => None,
        }
    }
}

/// The fact about this run that a `Guess` asks for.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub enum Answer {
    /// The node that becomes leader next.
    NextLeader,
    /// The value that the labelled operation returns.
    Result(String),
    /// The outcome of the labelled operation: ok, failed or unknown.
    Outcome(String),
    /// A measure at the end of the run.
    Count(Measure),
    /// Whether a claim is true of this run.
    Whether(Claim),
}

impl Answer {
    /// Returns the label that this answer refers to, if it refers to one.
    pub fn label(&self) -> Option<&str> {
        match self {
            Answer::Result(label) | Answer::Outcome(label) => Some(label),
            Answer::Whether(claim) => claim.label(),
            Answer::NextLeader | Answer::Count(_) => None,
        }
    }
}

/// A question that asks for a prediction before the outcome is shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Question {
    /// A question about this run. The run itself gives the answer.
    Guess {
        /// The text of the question.
        text: String,
        /// The fact that a prediction is compared with.
        answer: Answer,
        /// The explanation of the answer, if there is one.
        because: Option<String>,
    },
    /// Is this true always, sometimes or never? Runs with many seeds give the answer, because a single run would reward luck.
    Judge {
        /// The text of the question.
        text: String,
        /// The claim to judge.
        claim: Claim,
        /// Number of seeds, at least one.
        seeds: u32,
        /// The explanation of the answer, if there is one.
        because: Option<String>,
    },
}

impl Question {
    /// Returns the text of the question.
    pub fn text(&self) -> &str {
        match self {
            Question::Guess { text, .. } | Question::Judge { text, .. } => text,
        }
    }

    /// Returns the explanation of the answer, if there is one.
    pub fn because(&self) -> Option<&str> {
        match self {
            Question::Guess { because, .. } | Question::Judge { because, .. } => because.as_deref(),
        }
    }
}

#[doc(no_inline)]
pub use super::released::Promise;

/// Declares an enum of plain words, each with a sentence that explains it to users.
macro_rules! words {
    ($(#[$meta:meta])* $name:ident, $explain:ident: $(#[$explain_meta:meta])* { $($word:ident = $text:literal,)* }) => {
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub enum $name { $(#[doc = $text] $word),* }

        impl $name {
            /// All values, in the order in which users see them.
            pub const ALL: &[$name] = &[$($name::$word),*];

            /// Returns the name, as scenarios write it.
            pub const fn name(self) -> &'static str {
                match self { $($name::$word => stringify!($word)),* }
            }

            $(#[$explain_meta])*
            pub const fn $explain(self) -> &'static str {
                match self { $($name::$word => $text),* }
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(self.name())
            }
        }
    };
}

words! {
    /// A property that a protocol promises to keep, whatever faults occur.
    Property, promise:
    /// Returns the property in one sentence, with its source.
    {
        ElectionSafety = "at most one leader per term (Raft, Figure 3)",
        LeaderAppendOnly = "a leader never changes or removes entries of its log, it only appends (Raft, Figure 3)",
        LogMatching = "two logs that share an entry's index and term are equal up to it (Raft, Figure 3)",
        LeaderCompleteness = "entries committed in a term are in the log of every later leader (Raft, Figure 3)",
        StateMachineSafety = "no two nodes apply different entries at the same index (Raft, Figure 3)",
        RaftSafety = "all five promises of Raft (Raft, Figure 3)",
        SinglePrimary = "two running nodes never lead at the same time, even in different terms (ours)",
        AcksDurable = "no acknowledged write is missing at the end of the run (ours)",
        Linearizable = "each operation takes effect at one moment between call and return (Herlihy and Wing, 1990)",
        SequentiallyConsistent = "one order explains all results and keeps each client's order (Lamport, 1979)",
        ReadYourWrites = "a client's read shows its own earlier writes (Terry and others, 1994)",
        MonotonicReads = "a client's reads never go back in time (Terry and others, 1994)",
        CausalDelivery = "no message is delivered before one that it may depend on (Birman and Joseph, 1987)",
        FifoDelivery = "messages of one sender are delivered in the order sent (Hadzilacos and Toueg, 1994)",
        TotalOrder = "no two nodes deliver two messages in different orders (Hadzilacos and Toueg, 1994)",
        ReliableDelivery = "if a correct node delivers a message, all correct nodes do (Hadzilacos and Toueg, 1994)",
        Agreement = "no two nodes decide differently (Fischer, Lynch and Paterson, 1985)",
        MutualExclusion = "two nodes never hold the lock at the same time (Dijkstra, 1965)",
        Convergence = "nodes that have seen the same updates are equal (Shapiro and others, 2011)",
        ClockCondition = "a cause has a smaller timestamp than its effect (Lamport, 1978)",
        TimestampBound = "a timestamp stays near its node's own clock (Kulkarni and others, 2014)",
        ClockError = "the true time lies within the error that a node states (Cristian, 1989)",
        ExternalConsistency = "an operation that begins after another returned has a larger timestamp (Corbett and others, 2012)",
        BroadcastValidity = "if a correct node broadcasts a message, all correct nodes deliver it (Cachin and others, 2011)",
        Integrity = "a message is delivered at most once, and only if it was broadcast (Hadzilacos and Toueg, 1994)",
        StrongClockCondition = "a's timestamp is smaller than b's if and only if a happened before b (Mattern, 1989)",
        ConsistentCut = "a snapshot that shows a message as received also shows it as sent (Chandy and Lamport, 1985)",
        MoneyConserved = "the money in a snapshot adds up to the money that was deposited (Chandy and Lamport, 1985)",
        UniformAgreement = "if any node delivers a message, even one that crashes, all correct nodes do (Cachin and others, 2011)",
        WritesKept = "an acknowledged write disappears only if a writer who had seen it replaces it (Preguica and others, 2010)",
        MonotonicWrites = "a client's writes take effect everywhere in their order (Terry and others, 1994)",
        WritesFollowReads = "a client that sees a write also sees what its writer had read (Terry and others, 1994)",
        CausallyConsistent = "a client that sees a write also sees all that it may depend on (Ahamad and others, 1995)",
        NoResurrection = "a deleted or overwritten value does not come back (ours)",
        FencingOrder = "a resource refuses a write whose token is older than one it has seen (Kleppmann, 2016)",
        SiblingsConcurrent = "if a node holds several values of a key, no writer had seen another's (Preguica and others, 2010)",
        ReadCommitted = "transactions read only what others have committed (Adya and others, 2000)",
        SnapshotIsolated = "each transaction reads from one snapshot, and none overwrites what changed since (Berenson and others, 1995)",
        Serializable = "the transactions might have run one after another (Papadimitriou, 1979)",
        StrictlySerializable = "the transactions might have run one after another, each between its beginning and its end (Papadimitriou, 1979)",
        OffsetsInOrder = "a group consumes each record of a log once and in order (Kafka, documentation)",
        EffectOnce = "each acknowledged operation has its effect once, neither never nor twice (ours)",
        Intent = "each letter stays next to the letters where it was typed (Sun and others, 1998)",
        StrongConvergence = "nodes with the same changes have the same content, at every moment (Shapiro and others, 2011)",
        Authorised = "a device shows a change only if the past that it names gives its author the right (ours)",
        SameVerdict = "no device shows a change that another device with the same changes hides (ours)",
        NoBackdating = "a device shows nothing that a member made after hearing of its own removal (ours)",
    }
}

impl Measure {
    /// Returns a short label: `messages lost`.
    pub const fn words(self) -> &'static str {
        match self {
            Measure::Elections => "elections",
            Measure::Leaders => "leaders",
            Measure::Terms => "terms",
            Measure::Primaries => "leaders at once",
            Measure::LeaderlessMs => "without a leader ms",
            Measure::LongestLeaderlessMs => "longest without a leader ms",
            Measure::Sent => "messages sent",
            Measure::Delivered => "messages delivered",
            Measure::Lost => "messages lost",
            Measure::Duplicated => "messages duplicated",
            Measure::Invoked => "operations started",
            Measure::Returned => "operations answered",
            Measure::TimedOut => "operations given up",
            Measure::Committed => "entries committed",
            Measure::Faults => "faults",
            Measure::Crashes => "crashes",
            Measure::Siblings => "sibling values",
            Measure::Events => "events",
            Measure::StaleReads => "stale reads",
            Measure::FreshReads => "fresh reads",
            Measure::LostWrites => "writes lost",
            Measure::ResurrectedWrites => "writes that came back",
            Measure::AvailablePercent => "available %",
            Measure::WriteP50Ms => "write p50 ms",
            Measure::WriteP99Ms => "write p99 ms",
            Measure::ReadP50Ms => "read p50 ms",
            Measure::ReadP99Ms => "read p99 ms",
            Measure::InDoubtMs => "milliseconds in doubt",
            Measure::HonestEditsLost => "honest edits lost",
            Measure::UnknownPercent => "given up %",
            Measure::LongestSilenceMs => "longest silence ms",
            Measure::WriteMaxMs => "write max ms",
            Measure::ReadMaxMs => "read max ms",
            Measure::MessagesPerOperation => "messages/operation",
            Measure::BytesPerOperation => "bytes/operation",
            Measure::RequestsPerOperation => "requests/operation",
            Measure::WritesAcknowledged => "writes acknowledged",
            Measure::StaleReadsPercent => "stale reads %",
        }
    }
}

impl Property {
    /// Returns whether this is a liveness property. A run that is cut short violates it, however correct the protocol is.
    pub const fn is_liveness(self) -> bool {
        use Property::*;
        matches!(self, ReliableDelivery | BroadcastValidity | UniformAgreement | Convergence | EffectOnce)
    }

    /// Returns the properties that this one consists of: itself, or Raft's five.
    pub const fn parts(self) -> &'static [Property] {
        use Property::*;
        match self {
            RaftSafety => &[ElectionSafety, LeaderAppendOnly, LogMatching, LeaderCompleteness, StateMachineSafety],
            ElectionSafety => &[ElectionSafety],
            LeaderAppendOnly => &[LeaderAppendOnly],
            LogMatching => &[LogMatching],
            LeaderCompleteness => &[LeaderCompleteness],
            StateMachineSafety => &[StateMachineSafety],
            SinglePrimary => &[SinglePrimary],
            AcksDurable => &[AcksDurable],
            Linearizable => &[Linearizable],
            SequentiallyConsistent => &[SequentiallyConsistent],
            ReadYourWrites => &[ReadYourWrites],
            MonotonicReads => &[MonotonicReads],
            CausalDelivery => &[CausalDelivery],
            FifoDelivery => &[FifoDelivery],
            TotalOrder => &[TotalOrder],
            ReliableDelivery => &[ReliableDelivery],
            Agreement => &[Agreement],
            MutualExclusion => &[MutualExclusion],
            Convergence => &[Convergence],
            ClockCondition => &[ClockCondition],
            TimestampBound => &[TimestampBound],
            ClockError => &[ClockError],
            ExternalConsistency => &[ExternalConsistency],
            BroadcastValidity => &[BroadcastValidity],
            Integrity => &[Integrity],
            StrongClockCondition => &[StrongClockCondition],
            ConsistentCut => &[ConsistentCut],
            MoneyConserved => &[MoneyConserved],
            UniformAgreement => &[UniformAgreement],
            WritesKept => &[WritesKept],
            SiblingsConcurrent => &[SiblingsConcurrent],
            MonotonicWrites => &[MonotonicWrites],
            WritesFollowReads => &[WritesFollowReads],
            CausallyConsistent => &[CausallyConsistent],
            NoResurrection => &[NoResurrection],
            FencingOrder => &[FencingOrder],
            ReadCommitted => &[ReadCommitted],
            SnapshotIsolated => &[SnapshotIsolated],
            Serializable => &[Serializable],
            StrictlySerializable => &[StrictlySerializable],
            OffsetsInOrder => &[OffsetsInOrder],
            EffectOnce => &[EffectOnce],
            Intent => &[Intent],
            StrongConvergence => &[StrongConvergence],
            Authorised => &[Authorised],
            SameVerdict => &[SameVerdict],
            NoBackdating => &[NoBackdating],
        }
    }
}

words! {
    /// A number that is counted or measured over a whole run.
    Measure, meaning:
    /// Returns the meaning of the number.
    {
        Elections = "terms in which some node was a candidate",
        Leaders = "number of times that a node became leader",
        Terms = "number of different terms",
        Primaries = "the largest number of nodes that led at the same time",
        LeaderlessMs = "milliseconds in which no node led",
        Sent = "messages sent",
        Delivered = "messages that arrived",
        Lost = "messages that were lost",
        Duplicated = "messages that arrived twice",
        Invoked = "operations that clients started",
        Returned = "operations that returned",
        TimedOut = "operations that their clients gave up",
        Committed = "log entries that were committed",
        Faults = "faults that happened",
        Crashes = "number of times that a node crashed",
        Siblings = "the largest number of values that a node held for one key",
        Events = "events of any kind",
        StaleReads = "answered reads that missed a newer write, which was acknowledged before they began",
        FreshReads = "answered reads that missed no such write",
        LostWrites = "acknowledged writes that are missing at the end",
        ResurrectedWrites = "writes that came back after a newer write or a deletion",
        AvailablePercent = "percentage of operations that returned ok, of those that had time to, rounded down; a refusal is not ok",
        WriteP50Ms = "median latency of answered writes in milliseconds, rounded up",
        WriteP99Ms = "99th percentile latency of answered writes in milliseconds, rounded up",
        ReadP50Ms = "median latency of answered reads in milliseconds, rounded up",
        ReadP99Ms = "99th percentile latency of answered reads in milliseconds, rounded up",
        InDoubtMs = "the longest time in milliseconds for which a node had promised to commit and did not know the decision",
        HonestEditsLost = "edits that a device hides at the end, although their authors had not heard that they were removed",
        LongestLeaderlessMs = "the longest time in milliseconds in which no node led, rounded down",
        UnknownPercent = "percentage of operations that their clients gave up",
        LongestSilenceMs = "the longest time in milliseconds from a request until any operation returned ok, rounded up",
        WriteMaxMs = "longest latency of answered writes in milliseconds, rounded up",
        ReadMaxMs = "longest latency of answered reads in milliseconds, rounded up",
        MessagesPerOperation = "messages between nodes, for each operation that clients started",
        BytesPerOperation = "bytes in messages between nodes, for each operation that clients started",
        RequestsPerOperation = "requests that reached a server, repeated ones too, for each operation that clients started: retry amplification",
        WritesAcknowledged = "writes that returned ok",
        StaleReadsPercent = "percentage of answered reads that missed a newer write, which was acknowledged before they began",
    }
}

/// Deserializes a stored value as scenarios write it: `7`, `"text"`, `[1, 2]` or `Absent`.
pub fn plain_datum<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Datum, D::Error> {
    Plain::deserialize(deserializer).map(|plain| plain.0)
}

/// A stored value as scenarios write it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plain(pub Datum);

shapes! {
    Plain: "a value such as 7, \"text\", [1, 2] or Absent";

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<Plain, E> {
        Ok(Plain(Datum::Int(number)))
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<Plain, E> {
        let number = i64::try_from(number).map_err(|_| E::custom(format!("the largest number is {}", i64::MAX)))?;
        self.visit_i64(number)
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Plain, E> {
        Ok(Plain(Datum::Text(text.into())))
    }

    fn visit_seq<A: de::SeqAccess<'de>>(self, mut items: A) -> Result<Plain, A::Error> {
        let mut list = vec![];
        while let Some(Plain(item)) = items.next_element()? {
            list.push(item);
        }
        Ok(Plain(Datum::List(list.into())))
    }

    fn visit_enum<A: de::EnumAccess<'de>>(self, access: A) -> Result<Plain, A::Error> {
        #[derive(Deserialize)]
        enum Word {
            Absent,
        }
        Word::deserialize(EnumAccessDeserializer::new(access)).map(|Word::Absent| Plain(Datum::Absent))
    }
}

impl From<Property> for Evidence {
    fn from(property: Property) -> Self {
        use Property::*;
        Evidence::Fact(match property {
            ElectionSafety | SinglePrimary => FactKind::BecameLeader,
            LeaderAppendOnly | LogMatching | LeaderCompleteness | RaftSafety => FactKind::Appended,
            StateMachineSafety | AcksDurable => FactKind::Applied,
            Linearizable
            | SequentiallyConsistent
            | ReadYourWrites
            | MonotonicReads
            | MonotonicWrites
            | WritesFollowReads
            | CausallyConsistent => return Evidence::Reads,
            CausalDelivery | FifoDelivery | TotalOrder | ReliableDelivery | BroadcastValidity | Integrity
            | UniformAgreement => FactKind::Delivered,
            ReadCommitted | SnapshotIsolated | Serializable | StrictlySerializable => return Evidence::Transactions,
            OffsetsInOrder => FactKind::Consumed,
            EffectOnce => FactKind::Effect,
            Intent => FactKind::Inserted,
            StrongConvergence => FactKind::Shown,
            Authorised | SameVerdict | NoBackdating => FactKind::Shown,
            Agreement => FactKind::Decided,
            MutualExclusion | FencingOrder => FactKind::Acquired,
            Convergence | WritesKept | NoResurrection => FactKind::Stored,
            SiblingsConcurrent => FactKind::Replaces,
            ClockCondition | StrongClockCondition | TimestampBound | ExternalConsistency => FactKind::Stamped,
            ClockError => FactKind::ClockEstimated,
            ConsistentCut | MoneyConserved => FactKind::Recorded,
        })
    }
}
