//! The messages and timers.

use crate::requests::ClientTimer;
use pessimist_node::{Datum, Key, NodeId, OperationId, node_value};

node_value! {
    pub struct Record {
        /// The operation that produced it.
        pub operation: OperationId,
        pub value: Datum,
    }

    pub enum Msg {
        /// A producer appends a record to a partition.
        Produce(Key, Record),
        /// The record is in the log.
        Produced(OperationId),
        /// A client reads a whole partition, or the view of it.
        List(OperationId, Key),
        /// The broker or the consumer answers.
        Listed(OperationId, Datum),
        /// A consumer wants to join the group.
        Join,
        /// The broker gives a consumer its partitions, each with the next offset. It must give all others back.
        Assign(u64, Vec<(Key, u64)>),
        /// A consumer is alive, and has given back what this generation takes from it.
        Beat(u64),
        /// A consumer asks for the record at an offset.
        Fetch(Key, u64),
        /// The broker answers.
        Records(Key, u64, Record),
        /// A consumer has done everything before this offset, in this generation.
        Commit(u64, Key, u64),
        /// A consumer has an effect on the outside world.
        Act(Key, u64, OperationId),
        /// It has happened.
        Acted(Key, u64),
        /// The broker has stored this offset. It says so only if consumers commit before the effect, or give the partition back.
        Committed(Key, u64),
        /// The record at this offset has been deleted, or the consumer has lost the partition that it wants to give back.
        Gone {
            partition: Key,
            /// The offset that a consumer has asked for.
            offset: u64,
            /// The offsets that are left: from the first one to that of the next record.
            left: (u64, u64),
        },
        /// Somebody replaces the program of the consumer by its corrected version.
        Deploy(OperationId),
        /// Somebody drops the view, so that the consumer builds it again.
        Rebuild(OperationId),
        /// The consumer has done so.
        Done(OperationId),
    }

    #[derive(Copy)]
    pub enum Timer {
        /// Sends everything again that was not answered.
        Again,
        /// A producer or reader asks again.
        AskAgain(OperationId),
        /// A client gives up.
        GiveUp(OperationId),
        /// A consumer was silent for too long.
        Silent(NodeId),
        /// The record of this operation is old enough to be deleted.
        Expire(OperationId),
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
