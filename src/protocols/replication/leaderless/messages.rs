//! The messages and timers of the protocol.

use super::held::Held;
use super::merkle::Part;
use pessimist_node::{Key, NodeId, OperationId, node_value};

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
            /// The keys with their values.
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
