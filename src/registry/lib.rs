//! The protocols that come with Pessimist, with the names that scenarios use for them.

mod vocabularies;

use pessimist_node::Cluster;
use pessimist_protocols::mutant::Mutant;
use pessimist_protocols::replication::{chain, leaderless, multi_leader, single_leader};
use pessimist_protocols::timeouts::WithTimeouts;
use pessimist_protocols::{
    broadcast, clocks, consumer_group, derived, document, last_write_wins, lease, look_aside, merged, object_store,
    partition, paxos, percolator, postcards, raft, service, shards, shared_text, siblings, single_server, snapshot,
    stopwatch, stream, task_pool, transactions, two_generals,
};
use pessimist_scenario::Registry;
use pessimist_scenario::internal::WithQuick;
use vocabularies as known;

/// Accepts any configuration, for protocols for which all values are valid.
fn any<C>(_: &C, _: &Cluster) -> Result<(), String> {
    Ok(())
}

/// Returns a registry with all of them.
pub fn standard() -> Registry {
    Registry::empty()
        .with_quick::<raft::Raft>("Raft", &known::RAFT, raft::Config::check_within)
        .with_vocabulary::<raft::Mutant>("RaftMutant", &known::RAFT, raft::mutants::Config::check_within)
        .with_vocabulary::<raft::Overlapped>("RaftOverlapped", &known::RAFT, raft::Config::check_within)
        .with_vocabulary::<raft::OverlappedMutant>("RaftOverlappedMutant", &known::RAFT, raft::Config::check_within)
        .with_vocabulary::<paxos::Paxos>("Paxos", &known::PAXOS, paxos::Config::check_within)
        .with_vocabulary::<paxos::Mutant>("PaxosMutant", &known::PAXOS, paxos::MutantConfig::check_within)
        .with_vocabulary::<raft::Extended>(
            "RaftExtended",
            &known::RAFT_EXTENDED,
            raft::extended::Config::check_within,
        )
        .with_vocabulary::<raft::ExtendedMutant>("RaftExtendedMutant", &known::RAFT_EXTENDED, |config, cluster| {
            config.extended.check_within(cluster)
        })
        .with_vocabulary::<postcards::Postcards>("Postcards", &known::POSTCARDS, any)
        .with_vocabulary::<single_server::SingleServer>("SingleServer", &known::SINGLE_SERVER, any)
        .with_vocabulary::<two_generals::General>("TwoGenerals", &known::TWO_GENERALS, any)
        .with_vocabulary::<clocks::Cristian>("Cristian", &known::CRISTIAN, any)
        .with_vocabulary::<Mutant<clocks::cristian::NoWay>>("CristianMutant", &known::CRISTIAN, any)
        .with_vocabulary::<clocks::Hybrid>("Hybrid", &known::HYBRID, any)
        .with_vocabulary::<Mutant<clocks::hybrid::Deaf>>("HybridMutant", &known::HYBRID, any)
        .with_vocabulary::<WithTimeouts<clocks::TrueTime>>("TrueTime", &known::TRUE_TIME, any)
        .with_vocabulary::<WithTimeouts<Mutant<clocks::true_time::NoWait>>>("TrueTimeMutant", &known::TRUE_TIME, any)
        .with_vocabulary::<WithTimeouts<last_write_wins::LastWriteWins>>(
            "LastWriteWins",
            &known::LAST_WRITE_WINS,
            any,
        )
        .with_vocabulary::<WithTimeouts<lease::Lease>>("Lease", &known::LEASE, any)
        .with_quick::<transactions::Transactions>(
            "Transactions",
            &known::TRANSACTIONS,
            transactions::Config::check_within,
        )
        .with_vocabulary::<transactions::on_raft::OnRaft>(
            "TransactionsOnRaft",
            &known::TRANSACTIONS_ON_RAFT,
            transactions::on_raft::Config::check_within,
        )
        .with_vocabulary::<transactions::mutants::Mutant>(
            "TransactionsMutant",
            &known::TRANSACTIONS,
            transactions::mutants::Config::check_within,
        )
        .with_vocabulary::<consumer_group::ConsumerGroup>(
            "ConsumerGroup",
            &known::CONSUMER_GROUP,
            consumer_group::Config::check_within,
        )
        .with_vocabulary::<consumer_group::mutants::Mutant>(
            "ConsumerGroupMutant",
            &known::CONSUMER_GROUP,
            consumer_group::mutants::Config::check_within,
        )
        .with_vocabulary::<Mutant<consumer_group::mutants::DropsPartitions>>(
            "RebalanceMutant",
            &known::CONSUMER_GROUP,
            consumer_group::Config::check_within,
        )
        .with_vocabulary::<stream::Stream>("Stream", &known::STREAM, stream::Config::check_within)
        .with_vocabulary::<stream::mutants::Mutant>(
            "StreamMutant",
            &known::STREAM,
            stream::mutants::Config::check_within,
        )
        .with_vocabulary::<partition::Partition>("Partition", &known::PARTITION, partition::Config::check_within)
        .with_vocabulary::<partition::mutants::Mutant>(
            "PartitionMutant",
            &known::PARTITION,
            partition::mutants::Config::check_within,
        )
        .with_vocabulary::<object_store::ObjectStore>(
            "ObjectStore",
            &known::OBJECT_STORE,
            object_store::Config::check_within,
        )
        .with_vocabulary::<object_store::mutants::Mutant>(
            "ObjectStoreMutant",
            &known::OBJECT_STORE,
            object_store::mutants::Config::check_within,
        )
        .with_vocabulary::<WithTimeouts<look_aside::LookAside>>("LookAside", &known::LOOK_ASIDE, any)
        .with_vocabulary::<WithTimeouts<task_pool::TaskPool>>("TaskPool", &known::TASK_POOL, any)
        .with_vocabulary::<service::Service>("Service", &known::SERVICE, service::Config::check_within)
        .with_vocabulary::<service::mutants::Mutant>(
            "ServiceMutant",
            &known::SERVICE,
            service::mutants::Config::check_within,
        )
        .with_vocabulary::<derived::Derived>("Derived", &known::DERIVED, derived::Config::check_within)
        .with_vocabulary::<derived::mutants::Mutant>(
            "DerivedMutant",
            &known::DERIVED,
            derived::mutants::Config::check_within,
        )
        .with_vocabulary::<document::Document>("Document", &known::DOCUMENT, document::Config::check_within)
        .with_vocabulary::<merged::Merged>("Merged", &known::MERGED, merged::Config::check_within)
        .with_vocabulary::<merged::mutants::Mutant>(
            "MergedMutant",
            &known::MERGED,
            merged::mutants::Config::check_within,
        )
        .with_vocabulary::<document::mutants::Mutant>(
            "DocumentMutant",
            &known::DOCUMENT,
            document::mutants::Config::check_within,
        )
        .with_vocabulary::<document::access::mutants::Mutant>(
            "AccessMutant",
            &known::DOCUMENT,
            document::access::mutants::Config::check_within,
        )
        .with_vocabulary::<shared_text::Device>("SharedText", &known::SHARED_TEXT, shared_text::Config::check_within)
        .with_vocabulary::<shared_text::Mutant>("SharedTextMutant", &known::SHARED_TEXT, |config, cluster| {
            config.shared_text.check_within(cluster)
        })
        .with_vocabulary::<shards::Shards>("Shards", &known::SHARDS, shards::Config::check_within)
        .with_vocabulary::<shards::mutants::Mutant>(
            "ShardsMutant",
            &known::SHARDS,
            shards::mutants::Config::check_within,
        )
        .with_vocabulary::<percolator::Percolator>("Percolator", &known::PERCOLATOR, percolator::Config::check_within)
        .with_vocabulary::<percolator::mutants::Mutant>(
            "PercolatorMutant",
            &known::PERCOLATOR,
            percolator::mutants::Config::check_within,
        )
        .with_vocabulary::<stopwatch::Stopwatch>("Stopwatch", &known::STOPWATCH, any)
        .with_vocabulary::<clocks::Process<clocks::Lamport>>("LamportClocks", &known::LOGICAL_CLOCKS, any)
        .with_vocabulary::<clocks::Process<clocks::Vector>>("VectorClocks", &known::LOGICAL_CLOCKS, any)
        .with_vocabulary::<clocks::Process<clocks::mistaken::Deaf>>("LamportMutant", &known::LOGICAL_CLOCKS, any)
        .with_vocabulary::<clocks::Process<clocks::mistaken::Still>>("VectorMutant", &known::LOGICAL_CLOCKS, any)
        .with_vocabulary::<broadcast::Member<broadcast::BestEffort>>("BestEffortBroadcast", &known::BROADCAST, any)
        .with_vocabulary::<broadcast::Member<broadcast::Reliable>>("ReliableBroadcast", &known::BROADCAST, any)
        .with_vocabulary::<broadcast::Member<broadcast::Uniform>>("UniformBroadcast", &known::BROADCAST, any)
        .with_vocabulary::<broadcast::Gossip>("GossipBroadcast", &known::BROADCAST, any)
        .with_vocabulary::<broadcast::Member<broadcast::Fifo>>("FifoBroadcast", &known::BROADCAST, any)
        .with_vocabulary::<broadcast::Member<broadcast::Causal>>("CausalBroadcast", &known::BROADCAST, any)
        .with_vocabulary::<broadcast::Member<broadcast::Total>>("TimestampBroadcast", &known::BROADCAST, any)
        .with_vocabulary::<broadcast::ByLeader>(
            "LeaderBroadcast",
            &known::LEADER_BROADCAST,
            raft::Config::check_within,
        )
        .with_vocabulary::<broadcast::Mutant>("BroadcastMutant", &known::BROADCAST, any)
        .with_vocabulary::<snapshot::Account>("Snapshot", &known::SNAPSHOT, any)
        .with_vocabulary::<WithTimeouts<siblings::Cart>>("Siblings", &known::SIBLINGS, any)
        .with_quick::<multi_leader::MultiLeader>(
            "MultiLeader",
            &known::MULTI_LEADER,
            multi_leader::Config::check_within,
        )
        .with_vocabulary::<multi_leader::Mutant>("MultiLeaderMutant", &known::MULTI_LEADER, |config, cluster| {
            config.multi_leader.check_within(cluster)
        })
        .with_quick::<leaderless::Leaderless>("Leaderless", &known::LEADERLESS, leaderless::Config::check_within)
        .with_vocabulary::<leaderless::Mutant>("LeaderlessMutant", &known::LEADERLESS, |config, cluster| {
            config.store.check_within(cluster)
        })
        .with_quick::<chain::Chain>("Chain", &known::CHAIN, chain::Config::check_within)
        .with_vocabulary::<chain::Mutant>("ChainMutant", &known::CHAIN, chain::Config::check_within)
        .with_quick::<single_leader::SingleLeader>(
            "SingleLeader",
            &known::SINGLE_LEADER,
            single_leader::Config::check_within,
        )
        .with_vocabulary::<single_leader::Mutant>(
            "SingleLeaderMutant",
            &known::SINGLE_LEADER,
            single_leader::mutants::Config::check_within,
        )
}
