//! The types and functions that follow from the tables in `fact.rs` and `fault.rs`. A new kind of fact or fault changes nothing here.

#![allow(unused_variables, reason = "each match binds all fields of a variant and uses at most one")]

use super::fact::{Fact, fact_table};
use super::fault::{Fault, Links, fault_table};
use super::{NodeId, OperationId};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Chooses the expression for the field with a name, or a default if there is no such field: `field!(term or 0; index: 1, term: 2,)` is 2.
macro_rules! field {
    (term or $default:expr; term: $value:expr, $($rest:tt)*) => { $value };
    (index or $default:expr; index: $value:expr, $($rest:tt)*) => { $value };
    (operation or $default:expr; operation: $value:expr, $($rest:tt)*) => { $value };
    (node or $default:expr; node: $value:expr, $($rest:tt)*) => { $value };
    (links or $default:expr; links: $value:expr, $($rest:tt)*) => { $value };
    (from or $default:expr; from: $value:expr, $($rest:tt)*) => { $value };
    (to or $default:expr; to: $value:expr, $($rest:tt)*) => { $value };
    ($name:ident or $default:expr; $other:ident: $value:expr, $($rest:tt)*) => { field!($name or $default; $($rest)*) };
    ($name:ident or $default:expr;) => { $default };
}

macro_rules! derive_from_facts {
    ($($kind:ident $({ $($field:ident),* })? $(($text:ident))?,)*) => {
        /// The kind of a [`Fact`], for triggers and filters.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[allow(missing_docs, reason = "the fact of the same name documents each kind")]
        pub enum FactKind { $($kind),* }

        impl FactKind {
            /// Every kind, in the order of [`Fact`].
            pub const ALL: &[FactKind] = &[$(FactKind::$kind),*];

            /// Returns the name that scenarios use.
            pub const fn name(self) -> &'static str {
                match self { $(FactKind::$kind => stringify!($kind)),* }
            }

            /// Returns the names of the fields of such a fact.
            pub const fn fields(self) -> &'static [&'static str] {
                match self { $(FactKind::$kind => &[$($(stringify!($field)),*)? $(stringify!($text))?]),* }
            }

            /// Returns whether facts of this kind have a term: see [`Fact::term`].
            pub const fn has_term(self) -> bool {
                match self { $(FactKind::$kind => field!(term or false; $($($field: true,)*)?)),* }
            }

            /// Returns whether facts of this kind have a position in the log: see [`Fact::index`].
            pub const fn has_index(self) -> bool {
                match self { $(FactKind::$kind => field!(index or false; $($($field: true,)*)?)),* }
            }
        }

        impl Fact {
            /// Returns the kind of this fact.
            pub fn kind(&self) -> FactKind {
                match self { $(Fact::$kind { .. } => FactKind::$kind),* }
            }

            /// Returns the client's operation that this fact is about, if there is one.
            pub fn operation(&self) -> Option<OperationId> {
                match self {
                    $(Fact::$kind { $($($field,)*)? .. } => field!(operation or None; $($($field: Option::from(*$field),)*)?)),*
                }
            }

            /// Returns the term in this fact, if it has one. A term that a node only proposes (`next_term`) does not count.
            pub fn term(&self) -> Option<u64> {
                match self { $(Fact::$kind { $($($field,)*)? .. } => field!(term or None; $($($field: Some(*$field),)*)?)),* }
            }

            /// Returns the position in the log that this fact is about, if there is one.
            pub fn index(&self) -> Option<u64> {
                match self { $(Fact::$kind { $($($field,)*)? .. } => field!(index or None; $($($field: Some(*$field),)*)?)),* }
            }
        }
    };
}
fact_table!(derive_from_facts);

impl fmt::Display for FactKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

macro_rules! derive_from_faults {
    ($($kind:ident $(($($field:ident),*))? => $heading:literal,)*) => {
        impl Fault {
            /// Returns the node that this fault affects, if it affects a node and not links.
            pub fn node(&self) -> Option<NodeId> {
                match self { $(Fault::$kind $(($($field),*))? => field!(node or None; $($($field: Some(*$field),)*)?)),* }
            }
        }

        /// Returns the links that a fault affects, if it is a fault of links.
        pub fn fault_links(fault: &Fault) -> Option<&Links> {
            match fault { $(Fault::$kind $(($($field),*))? => field!(links or None; $($($field: Some($field),)*)?)),* }
        }

        /// Returns the sender and the receiver of the message that a fault affects, if it is a fault of one message.
        pub fn fault_message(fault: &Fault) -> Option<(NodeId, NodeId)> {
            match fault {
                $(Fault::$kind $(($($field),*))? => Option::zip(
                    field!(from or None; $($($field: Some(*$field),)*)?),
                    field!(to or None; $($($field: Some(*$field),)*)?),
                )),*
            }
        }

        /// Returns the noun for a kind of fault, with which stories head sections and count faults.
        pub fn fault_heading(fault: &Fault) -> &'static str {
            match fault { $(Fault::$kind { .. } => $heading),* }
        }
    };
}
fault_table!(derive_from_faults);
