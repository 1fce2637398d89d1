//! The protocols. Each has its own module, written to be read next to its paper.
//!
//! The essay of a protocol says what it guarantees and which faults it excludes. All that use a disk assume an honest disk: it keeps what
//! it has reported as synced. `tests/storms` runs each protocol under all faults that are not excluded.
//!
//! Some nodes stand for the outside world, such as a bank, and store which effects they have had. An effect and its record are one step: the
//! end of the sync. So the disk of such a node must not keep a write whose sync has not ended.

pub mod broadcast;
pub mod clocks;
pub mod consumer_group;
pub mod derived;
pub mod document;
mod homes;
pub mod last_write_wins;
pub mod lease;
pub mod look_aside;
pub mod mergeable;
pub mod merged;
pub mod mutant;
pub mod object_store;
pub mod partition;
pub mod paxos;
pub mod percolator;
pub mod postcards;
pub mod raft;
pub mod replication;
mod requests;
pub mod service;
pub mod shards;
pub mod shared_text;
pub mod siblings;
pub mod single_server;
pub mod snapshot;
mod steps;
pub mod stopwatch;
pub mod store;
pub mod stream;
pub mod task_pool;
pub mod text;
pub mod timeouts;
pub mod transactions;
pub mod two_generals;
pub mod versions;
mod words;
