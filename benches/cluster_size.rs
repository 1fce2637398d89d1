//! Measures the time and the memory of an event in clusters of 10 to 10,000 nodes, with the judge, as `sweep` runs it.
//!
//! `cargo bench --bench cluster_size`. The baseline of each protocol is its cluster of 10.

use divan::counter::ItemsCount;
use divan::{AllocProfiler, Bencher};
use pessimist::scenario::{Registry, Scenario};

#[global_allocator]
static ALLOCATOR: AllocProfiler = AllocProfiler::system();

const NODES: [usize; 4] = [10, 100, 1000, 10_000];

fn main() {
    divan::main();
}

#[divan::bench(args = NODES, sample_count = 10)]
fn gossip(bencher: Bencher<'_, '_>, nodes: usize) {
    let fields = r#"protocol: GossipBroadcast(fan_out: 1, rounds: 20, every: "100ms"), until: "10s",
        workload: [(at: "0s", by: "n0", op: Broadcast("rumour"))], expect: [Holds(Integrity)]"#;
    measure(bencher, "member", nodes, fields);
}

/// A leader sends heartbeats to all. An election among thousands would take most of the time, so the leader is given.
#[divan::bench(args = NODES, sample_count = 10)]
fn raft(bencher: Bencher<'_, '_>, nodes: usize) {
    measure(
        bencher,
        "replica",
        nodes,
        r#"protocol: Raft(leader: "n0"), until: "1s", expect: [Holds(ElectionSafety)]"#,
    );
}

fn measure(bencher: Bencher<'_, '_>, group: &str, nodes: usize, fields: &str) {
    let names: Vec<String> = (0..nodes).map(|index| format!("n{index}")).collect();
    let text =
        format!(r#"Scenario(cluster: {{"{group}": {names:?}}}, network: (delay: Uniform("1ms", "5ms")), {fields})"#);
    let scenario = Scenario::parse("bench", &text, None).expect("it is well-formed");
    let runner = Registry::standard().prepare(&scenario).expect("it can be run");

    let events = || runner.judge(0).expect("it does not fail").events;
    bencher.counter(ItemsCount::new(events())).bench_local(events);
}
