//! The messages and timers.

use super::keys::Name;
use super::{Place, Shard};
use crate::requests::ClientTimer;
use pessimist_node::{Op, OperationId, Outcome, SortedMap, node_value};

node_value! {
    pub enum Msg {
        /// A client asks the map service for the map.
        Where,
        /// The map service answers.
        Map(SortedMap<Name, Place>),
        /// A client asks a server for an operation.
        Request {
            id: OperationId,
            op: Op,
            /// The number of the change by which the server got the shard, as far as the client knows.
            version: u64,
        },
        /// The server has executed the operation.
        Answer(OperationId, Outcome),
        /// The server does not have the shard any more.
        Moved {
            id: OperationId,
            shard: Name,
            /// The place to which it went.
            to: Place,
        },
        /// The map service orders a server to give shards away.
        Give {
            /// The shards. One that the server does not know is a part of another one, from this key on.
            shards: Vec<Name>,
            /// The new owner.
            to: Place,
        },
        /// The old owner sends them to the new one.
        HandOver {
            shards: SortedMap<Name, Shard>,
            /// The number of the change.
            version: u64,
        },
        /// The new owner has them on its disk.
        Installed {
            shards: Vec<Name>,
            /// The number of the change.
            version: u64,
        },
        /// The old owner reports to the map service that it is done.
        Given {
            /// The new owner.
            to: Place,
            /// The number of keys that have moved.
            keys: u64,
        },
    }

    #[derive(Copy)]
    pub enum Timer {
        /// The map service repeats its orders.
        Repeat,
        /// A server has read the pages that it needs.
        PageRead,
        /// A server has copied the shards that leave with this change.
        Copied(u64),
        /// A client asks again.
        AskAgain(OperationId),
        /// A client gives up.
        GiveUp(OperationId),
    }
}

impl ClientTimer for Timer {
    fn ask_again(id: OperationId) -> Self {
        Timer::AskAgain(id)
    }

    fn give_up(id: OperationId) -> Self {
        Timer::GiveUp(id)
    }
}
