//! The types of objects that recorded histories are about.

use crate::client_history::{Meaning, Model};

/// The type of data that a history is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A value that is read, written, compared and set.
    Register,
    /// Keys with values to which texts can be appended.
    KeyValue,
    /// A queue.
    Queue,
    /// A set.
    Set,
    /// A lock that only its holder can release.
    Lock,
    /// A queue without order.
    Bag,
    /// A lock that any process can release.
    Mutex,
}

impl Kind {
    /// Returns the interpretation of its calls.
    pub const fn meaning(self) -> Meaning {
        let model = match self {
            Kind::Register | Kind::Queue => Model::Store,
            Kind::KeyValue => Model::Text,
            Kind::Set => Model::Set,
            Kind::Lock => Model::Lock,
            Kind::Bag => Model::Bag,
            Kind::Mutex => Model::Mutex,
        };
        // `:fail` says that an operation did not happen, and nothing about the reason.
        Meaning { model, failed_cas_is_mismatch: false }
    }

    /// Returns its name, which is also the key of calls that name none.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Kind::Register => "register",
            Kind::KeyValue => "key",
            Kind::Queue => "queue",
            Kind::Set => "set",
            Kind::Lock => "lock",
            Kind::Bag => "bag",
            Kind::Mutex => "mutex",
        }
    }

    /// Returns the names of its operations.
    pub(super) const fn operations(self) -> &'static [&'static str] {
        match self {
            Kind::Register => &["read", "write", "cas", "get", "put", "delete"],
            Kind::KeyValue => {
                &["get", "put", "append", "cas", "delete", "read", "write", "enqueue", "dequeue", "drain"]
            }
            Kind::Queue | Kind::Bag => &["enqueue", "dequeue", "drain"],
            Kind::Set => &["add", "read"],
            Kind::Lock | Kind::Mutex => &["acquire", "release"],
        }
    }
}
