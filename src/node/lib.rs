// The interface between a protocol and the simulator.
//
// The example in README.md needs the kernel, so the crate `pessimist` tests it.
#![cfg_attr(not(doctest), doc = include_str!("README.md"))]

mod ballots;
mod catalog;
mod cluster;
mod condition;
mod contract;
mod copy_on_write;
mod ctx;
mod derived;
mod durations;
mod erased;
mod exclusion;
mod fact;
mod failure;
mod fault;
mod field;
mod kept_steps;
mod kind;
mod log;
mod operation;
pub mod parts;
mod places;
mod rules;
mod shared_items;
mod shared_sort;
mod signed;
mod sink;
mod sorted;
mod stable_hash;
mod time;
mod transaction;
mod wire;
mod wording;
mod words;

pub use ballots::{proposer_rank, with_ballot_rank};
pub use catalog::{Catalog, ConfigCheck, Evidence, Others, Role, Vocabulary};
pub use cluster::{
    BootChoices, Cluster, ClusterError, Group, NodeId, boot_choices, chosen_server, cluster_of_hosts, first_contact,
    group_indexes, is_contact, starts_late, with_boot_choices, with_chosen_servers, with_contacts, with_late_nodes,
    with_words, words_of,
};
pub use condition::{ConditionFunction, FunctionResult, GlobalState, MessageInFlight};
pub use contract::Contract;
pub use copy_on_write::CopyOnWrite;
pub use ctx::{
    ClockReading, Ctx, Effect, asks_for_rule, checks_copies, has_started_later, in_run, locator_of, note_rule,
    reserve_effects, rule_log, step_keeper, was_wiped, with_locator,
};
pub use derived::{FactKind, fault_heading, fault_links, fault_message};
pub use erased::{AnyValue, Erased, ErasedConfig};
pub use exclusion::{ExcludedFault, Exclusion, Nodes};
pub use fact::{Fact, Refusal, Rights, THE_LOG, describe_fact, fact_table};
pub use failure::{ESCAPE, Escape, HandlerFailure, ProgramFailure, catch_failure};
pub use fault::{ClockChange, DiskMode, Fault, Links, describe_fault, fault_table};
pub use field::FieldValue;
pub use kept_steps::{KeptStep, NoAnswer, ProgramStep};
#[doc(hidden)]
pub use kind::{__Plain, __Wrapped};
pub use kind::{Kinds, kind_of, names_timer};
pub use log::{LOG_CHUNK, LOG_ENDS, LOG_NAME, LOG_SHORT, Log};
pub use operation::{Datum, Key, Move, Op, Operation, OperationId, Outcome, Retry, quoted, value_in, value_in_mut};
pub use places::{Locator, SourceLine, StepPlaces};
pub use rules::{AppliedRule, InWords, Rule, RuleBox, RuleLog, RuleUse, write_reason};
pub use shared_items::SHARED_NAME;
pub use shared_sort::SharedSort;
pub use signed::Signed;
pub use sink::{Event, EventId, LossReason, Observation, Sink, Watcher, What};
pub use sorted::{MapEntry, SET_MARK, SortedMap, SortedSet, with_marked_sets};
pub use stable_hash::{StableHasher, WideHasher, digest, fingerprint, hash_layout, layout_of};
pub use time::{LeaseEnd, LocalSpan, LocalTime, SimSpan, SimTime, Stamp};
pub use transaction::{Step, Transaction, read_keys, rename_keys, steps_in_short, sum_of, with_changed_steps};
pub use wire::{Wire, wire_size};
pub use wording::{Sentence, Wording, bare, clock_words, fine_millis, rounded_bound, side_by_side};
pub use words::{LeaderWords, OperationWords, Piece, Words, leader_words, operation_kind, pieces, without_start};

use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fmt::Debug;
use std::hash::Hash;

/// Plain data that can be copied, compared, hashed and serialized. Node states, messages, timers and disk writes are values.
///
/// Every type that has the traits below is a `Value` automatically. [`node_value!`](crate::node_value) derives all of them.
/// Derive them and never write them by hand, because a search recognises a state that it has visited by comparing all fields.
pub trait Value: Clone + Eq + Ord + Hash + Debug + Serialize + Send + Sync + 'static {}

impl<T: Clone + Eq + Ord + Hash + Debug + Serialize + Send + Sync + 'static> Value for T {}

/// One process of a distributed system.
///
/// The type that implements `Node` is the state that the process keeps in memory. The methods are handlers: the
/// simulator calls one when something happens to the process. Only [`Node::boot`] and [`Node::on_message`] are required.
///
/// - The simulator calls one handler of a node at a time, and each handler runs to its end.
/// - A handler uses nothing except its arguments, so every run can be repeated exactly.
/// - To send a message, set a timer or write to disk, a handler calls a method of its [`Ctx`].
/// - A crash deletes everything in memory. A restart calls [`Node::boot`] again, with what is left on the disk.
pub trait Node: Value {
    /// The settings of the protocol, which a scenario can change. Use `()` if there are none.
    type Config: Clone + Serialize + DeserializeOwned + Send + Sync + 'static;
    /// The messages between nodes, usually an enum. Stories and scenarios refer to a message by its variant's name.
    type Msg: Value + Kinds;
    /// The timers of a node, usually an enum. Setting a timer that is already set moves it.
    type Timer: Value + Kinds;
    /// The data that survives a crash. Use `()` if the protocol stores nothing on disk.
    type Disk: Disk;

    /// Returns the disk of a node that has never written anything.
    #[doc(hidden)]
    fn blank_disk(_config: &Self::Config) -> Self::Disk {
        Self::Disk::default()
    }

    /// Returns whether each run starts processes of the operating system. Such runs are slow, so tools repeat them less often.
    #[doc(hidden)]
    fn starts_processes(_config: &Self::Config) -> bool {
        false
    }

    /// Returns whether the protocol's notes include what its code prints. A search then ignores each note that its watcher does not count.
    #[doc(hidden)]
    fn prints_notes(_config: &Self::Config) -> bool {
        false
    }

    /// Creates the state of a process that starts, for the first time or after a crash. After a crash, `disk` is all
    /// that is left: memory and timers are lost, so set the timers here.
    fn boot(ctx: &mut Ctx<Self>, config: &Self::Config, disk: &Self::Disk) -> Self;

    /// Handles a message that has arrived from the node `from`.
    fn on_message(&mut self, ctx: &mut Ctx<Self>, from: NodeId, msg: Self::Msg);

    /// Handles a timer of this node that has fired. A timer fires once. To repeat it, set it again.
    fn on_timer(&mut self, _ctx: &mut Ctx<Self>, _timer: Self::Timer) {}

    /// Starts an operation, such as a read or a write. Only clients receive operations: from the scenario's workload, or
    /// from a person in the debugger.
    fn on_operation(&mut self, _ctx: &mut Ctx<Self>, _operation: Operation) {}

    /// Starts a transaction: an operation with several reads and writes. A protocol without transactions refuses it.
    ///
    /// `operation` has its number and its timeout. If it commits, its outcome is a list with the results of its reads, in order.
    fn on_transaction(&mut self, ctx: &mut Ctx<Self>, operation: Operation, _transaction: Transaction) {
        ctx.observe(Fact::note("this protocol has no transactions"));
        ctx.observe(Fact::refused(operation.id));
    }

    /// Starts an operation of any kind.
    #[doc(hidden)]
    fn on_request(&mut self, ctx: &mut Ctx<Self>, operation: Operation) {
        match operation.op.transaction() {
            Some(transaction) => self.on_transaction(ctx, operation, transaction),
            None => self.on_operation(ctx, operation),
        }
    }

    /// Returns the servers of which each client chooses one, with [`Ctx::contact`], to ask it first. A scenario can then choose for the
    /// client. The error says why clients have no choice, for example because only the leader answers.
    fn contacts<'a>(_config: &Self::Config, _cluster: &'a Cluster) -> Result<&'a [NodeId], &'static str> {
        Err("its clients have no choice")
    }

    /// Returns the conditions that scenarios can name in `Always` and `Eventually`. Each is a function of all nodes and messages.
    fn conditions(_config: &Self::Config) -> Vec<ConditionFunction<Self>> {
        Vec::new()
    }

    /// Returns a short label that people see next to the node: its role, and its term if it has one.
    fn badge(&self) -> Badge {
        Badge::default()
    }

    /// Describes the state to people in at most five short phrases, such as `log: x=1 y=7`. Put the most important one
    /// first, because a picture of the cluster may have no room for the others. Without phrases, it shows the fields that change.
    fn knows(&self, _cluster: &Cluster) -> Vec<String> {
        Vec::new()
    }

    /// Describes a message to people in at most three short phrases, such as `granted` and `term 2`. In a diagram they follow the
    /// message's kind: `Vote granted, term 2`. Put the most important one first, because a narrow row loses the last ones. Without
    /// phrases, a diagram chooses from the message's fields.
    fn says(_config: &Self::Config, _msg: &Self::Msg, _cluster: &Cluster) -> Vec<String> {
        Vec::new()
    }

    /// Returns the lease that this node holds or has granted, so that a picture can show the time that is left.
    #[doc(hidden)]
    fn lease(&self, _cluster: &Cluster) -> Option<LeaseEnd> {
        None
    }

    /// Returns the log of a node that declares no facts about it. Only pictures use it.
    #[doc(hidden)]
    fn guessed_log(&self) -> Option<GuessedLog> {
        None
    }

    /// Returns this state with another value in one field, so that a proof can combine the values of single fields. `None` if the field
    /// cannot be set.
    #[doc(hidden)]
    fn with_field(&self, _name: &str, _value: FieldValue<&Self>) -> Option<Self> {
        None
    }

    /// Returns the operations that make sense for this node now. `me` is its id. In the debugger, a person can act as the node and choose
    /// one of them. Without moves, the debugger offers the operations that the run's clients request.
    fn moves(&self, _me: NodeId, _cluster: &Cluster) -> Vec<Move> {
        Vec::new()
    }
}

/// The content of a node's disk.
///
/// A handler changes it with [`Ctx::write`]. A write is atomic: after a crash the disk has all of it or nothing.
/// Writes are durable after a later [`Ctx::sync`] is done. Before that, a crash may lose all of them, some of them or
/// none, depending on the scenario. After a crash, the simulator rebuilds the content from the writes that survived.
pub trait Disk: Value + Default {
    /// One atomic change of the disk.
    type Write: Value;

    /// Applies a change to the content.
    fn apply(&mut self, write: Self::Write);

    /// Returns this content with another value in one field, as [`Node::with_field`] does for a state.
    #[doc(hidden)]
    fn with_stored_field(&self, _name: &str, _value: FieldValue<&Self>) -> Option<Self> {
        None
    }

    /// Applies a change that has survived a crash although its sync had not ended, so that the facts which waited for the sync were never
    /// declared. A real disk cannot tell such a write from others. Only use it to declare these facts later, never to decide anything.
    #[doc(hidden)]
    fn apply_unsynced(&mut self, write: Self::Write) {
        self.apply(write);
    }
}

impl Disk for () {
    type Write = ();
    fn apply(&mut self, (): ()) {}
}

/// The end of a log that was read from the memory of a program.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct GuessedLog {
    /// The index of the last entry.
    pub last: u64,
    /// The commit index, if it was found.
    pub committed: Option<u64>,
    /// The last index that a snapshot covers; 0 if there is none.
    pub snapshot: u64,
    /// The terms of the last entries.
    pub terms: Vec<u64>,
}

/// A node's role in one short label, such as `leader 3`.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Badge {
    /// The role's name in lower case, at most ten letters. Empty if the protocol has no roles.
    pub role: &'static str,
    /// The term, epoch or ballot, if the protocol has one.
    pub term: Option<u64>,
    /// Whether this node is a leader now. A leader's label is emphasised.
    pub leads: bool,
}

impl Badge {
    /// Returns the badge of a role without a term.
    pub const fn role(role: &'static str) -> Self {
        Badge { role, term: None, leads: false }
    }
}

/// Declares types with all the traits that messages, timers and node states need: it derives those of [`Value`] and implements
/// [`Kinds`]. Write the types as usual, with their comments and with further derives if you need them.
///
/// ```
/// # mod pessimist { pub use pessimist_node as node; }
/// pessimist::node::node_value! {
///     /// Asks for a vote.
///     pub enum Msg { Ask { term: u64 }, Grant(u64) }
///     #[derive(Copy, Default)]
///     pub struct Term(pub u64);
/// }
/// assert!(Msg::Grant(1) > Msg::Ask { term: 2 });
/// ```
#[macro_export]
macro_rules! node_value {
    () => {};
    // One type: its name, the list of its variants, its declaration, and the types that follow it.
    (@type $name:ident [$($variants:expr),*] $item:item $($rest:tt)*) => {
        // Serde takes its path as a text, which cannot contain `$crate`. A module can repeat an import only if it ends with `*`.
        #[allow(unused_imports, reason = "only the first one in a module is used")]
        use $crate::__serde_path::*;

        #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, $crate::__Serialize)]
        #[serde(crate = "__pessimist_serde")]
        $item

        impl $crate::Kinds for $name {
            const NAME: &'static str = stringify!($name);

            fn variants() -> Vec<&'static str> {
                #[allow(unused_imports, reason = "unused if every variant wraps an enum, or if none wraps anything")]
                use $crate::__Plain as _;
                let variants: Vec<Vec<&'static str>> = vec![$($variants),*];
                variants.concat()
            }
        }

        $crate::node_value! { $($rest)* }
    };
    // A variant without fields, a variant that wraps one value, and a variant with any other fields.
    (@variant $name:ident) => { vec![stringify!($name)] };
    (@variant $name:ident ($inner:ty)) => {{
        let within = $crate::__Wrapped::<$inner>::variants();
        if within.is_empty() { vec![stringify!($name)] } else { within }
    }};
    (@variant $name:ident $($fields:tt)*) => { vec![stringify!($name)] };
    (
        $(#[$meta:meta])* $vis:vis enum $name:ident { $(
            $(#[$about:meta])* $variant:ident $(( $($inner:ty),* $(,)? ))? $({ $($fields:tt)* })?
        ),* $(,)? } $($rest:tt)*
    ) => {
        $crate::node_value! {
            @type $name [$($crate::node_value!(@variant $variant $(($($inner),*))? $({ $($fields)* })?)),*]
            $(#[$meta])* $vis enum $name {
                $($(#[$about])* $variant $(($($inner),*))? $({ $($fields)* })?),*
            }
            $($rest)*
        }
    };
    ($(#[$meta:meta])* $vis:vis struct $name:ident ($inner_vis:vis $inner:ty); $($rest:tt)*) => {
        $crate::node_value! {
            @type $name [$crate::__Wrapped::<$inner>::variants()]
            $(#[$meta])* $vis struct $name ($inner_vis $inner); $($rest)*
        }
    };
    ($(#[$meta:meta])* $vis:vis struct $name:ident $($rest:tt)*) => {
        $crate::node_value! { @type $name [] $(#[$meta])* $vis struct $name $($rest)* }
    };
}

#[doc(hidden)]
pub mod __serde_path {
    pub use serde as __pessimist_serde;
}
#[doc(hidden)]
pub use serde::Serialize as __Serialize;
