//! The protocols. Each has its own module, written to be read next to its paper.
//!
//! The essay of a protocol has a box of rules for each algorithm, which says what it assumes and what it guarantees. The function `list`
//! of each protocol declares its boxes with their properties, and the faults that they exclude. A verdict names the excluded faults that its
//! scenario has, and `tests/runs/storms` tests each guarantee under all other faults.
//!
//! Some nodes stand for the outside world, such as a bank, and store which effects they have had. An effect and its record are one step: the
//! end of the sync. So the disk of such a node must not keep a write whose sync has not ended, unless the node declares that effect when it
//! boots, as the server of a [`service`] does.

#![allow(missing_docs, reason = "a comment that only repeats a name is left out")]

#[cfg(test)]
mod bench;
mod berkeley;
pub mod broadcast;
mod catalog;
mod chord;
pub mod clocks;
pub mod consumer_group;
pub mod derived;
mod dns;
pub mod document;
mod edge_chasing;
mod elections;
mod farm;
mod file_caches;
mod flood_set;
mod gfs;
mod homes;
pub mod last_write_wins;
pub mod lease;
mod longest_chain;
pub mod look_aside;
pub mod mergeable;
pub mod merged;
pub mod object_store;
mod oral_messages;
pub mod partition;
pub mod paxos;
mod pbft;
pub mod percolator;
pub mod postcards;
pub mod raft;
pub mod replication;
mod requests;
mod ricart_agrawala;
pub mod service;
mod settings;
pub mod shards;
pub mod shared_text;
pub mod siblings;
pub mod single_server;
pub mod snapshot;
mod steps;
pub mod stopwatch;
pub mod stream;
mod sundr;
pub mod task_pool;
pub mod text;
pub mod textbook;
mod three_phase;
pub mod timeouts;
pub mod transactions;
pub mod two_generals;
pub mod versions;
mod virtual_synchrony;
mod voting_sets;
mod zookeeper;

use pessimist_node::Catalog;
use pessimist_node::parts::{mutant, store, words};

/// Adds all protocols to a catalog, in the order of `pessimist help protocols`.
#[doc(hidden)]
pub fn list(catalog: &mut impl Catalog) {
    raft::list(catalog);
    flood_set::list(catalog);
    paxos::list(catalog);
    oral_messages::list(catalog);
    pbft::list(catalog);
    postcards::list(catalog);
    single_server::list(catalog);
    two_generals::list(catalog);
    clocks::list(catalog);
    berkeley::list(catalog);
    last_write_wins::list(catalog);
    lease::list(catalog);
    transactions::list(catalog);
    consumer_group::list(catalog);
    stream::list(catalog);
    partition::list(catalog);
    object_store::list(catalog);
    sundr::list(catalog);
    look_aside::list(catalog);
    file_caches::list(catalog);
    task_pool::list(catalog);
    service::list(catalog);
    derived::list(catalog);
    document::list(catalog);
    merged::list(catalog);
    shared_text::list(catalog);
    shards::list(catalog);
    chord::list(catalog);
    dns::list(catalog);
    percolator::list(catalog);
    stopwatch::list(catalog);
    broadcast::list(catalog);
    virtual_synchrony::list(catalog);
    snapshot::list(catalog);
    siblings::list(catalog);
    ricart_agrawala::list(catalog);
    voting_sets::list(catalog);
    elections::list(catalog);
    replication::multi_leader::list(catalog);
    replication::leaderless::list(catalog);
    replication::chain::list(catalog);
    replication::single_leader::list(catalog);
    zookeeper::list(catalog);
    gfs::list(catalog);
    textbook::list(catalog);
    three_phase::list(catalog);
    edge_chasing::list(catalog);
    farm::list(catalog);
    longest_chain::list(catalog);
}
