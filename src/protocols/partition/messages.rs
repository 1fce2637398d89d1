//! The messages and timers.

use super::truncation::EpochEnd;
use super::{Leadership, Record};
use pessimist_node::{Datum, Key, NodeId, OperationId, node_value};

node_value! {
    pub enum Msg {
        /// A broker is alive.
        Alive {
            /// If it has restarted and waits for a decision: the last one that it knows.
            restarted_at: Option<u64>,
        },
        /// The controller tells everybody who leads.
        Lead(Leadership),
        /// A leader proposes to add an in-sync replica.
        Join {
            /// The last decision that the leader knows.
            version: u64,
            /// The replica that has caught up.
            replica: NodeId,
        },
        /// A follower asks where an epoch ends in the log of the leader.
        WhereEnds {
            /// The epoch of the leadership that the follower knows.
            epoch: u64,
            /// The epoch of its last record.
            last: u64,
        },
        /// The leader answers.
        Ends {
            /// The epoch of the leader.
            epoch: u64,
            /// The end of the requested epoch; `None` if the leader does not know it.
            answer: Option<EpochEnd>,
        },
        /// A follower asks for the records from an offset on.
        Fetch {
            /// The epoch of the leadership that the follower knows.
            epoch: u64,
            /// The number of records that it has.
            offset: u64,
            /// The high watermark that it knows.
            high: u64,
        },
        /// The leader answers.
        Records {
            /// The epoch of the leader.
            epoch: u64,
            /// The offset of the first record.
            offset: u64,
            records: Vec<Record>,
            high: u64,
        },
        /// A producer appends a record.
        Produce(OperationId, Key, Datum),
        /// The record is committed.
        Committed(OperationId),
        /// A client reads the committed records with a key.
        Read(OperationId, Key),
        /// The leader answers.
        Contents(OperationId, Datum),
    }

    #[derive(Copy)]
    pub enum Timer {
        /// A broker shows that it is alive, and repeats what was not answered.
        Again,
        /// The controller has not heard from a broker.
        Silent(NodeId),
        /// The controller lets another broker lead.
        Balance,
        /// A client asks again.
        AskAgain(OperationId),
        /// A client gives up.
        GiveUp(OperationId),
    }
}
