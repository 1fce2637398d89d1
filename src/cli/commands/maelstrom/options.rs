//! The options of `maelstrom test`. They have Maelstrom's names and defaults, so that its command lines work.

use crate::error::CliError;
use clap::Args;
use pessimist_check::Property;
use pessimist_maelstrom::report::Store;
use pessimist_maelstrom::{Latency, Nemesis, Test, Topology, Workload};
use pessimist_node::{Cluster, SimSpan};
use pessimist_scenario::nearest;
use std::ops::RangeInclusive;
use std::path::PathBuf;

/// Maximum number of nodes, each of which is a process, and of clients. With the services they fit into one cluster.
const MOST_NODES: i64 = 100;
const MOST_CLIENTS: usize = 150;

/// Maximum number of operations in one test. Our choice: their events take some hundred megabytes.
const MOST_OPERATIONS: f64 = 1e6;

/// Elle's names for the levels. Without predicates, repeatable read forbids the same as serializability.
const MODELS: [(&str, Property); 7] = [
    ("read-uncommitted", Property::ReadUncommitted),
    ("read-committed", Property::ReadCommitted),
    ("snapshot-isolation", Property::SnapshotIsolated),
    ("repeatable-read", Property::Serializable),
    ("serializable", Property::Serializable),
    ("strict-serializable", Property::StrictlySerializable),
    ("strong-serializable", Property::StrictlySerializable),
];

const OURS: &str = "Options that Maelstrom lacks";

#[derive(Args, Debug)]
#[command(
    args_override_self = true,
    after_help = "Python, Node.js and sources in Go run in virtual time: a seed gives the same run\n\
    again. Other programs run in real time, and are recorded.\n\
    Exit status: 0 if the test is valid, 1 if not, 3 if it cannot start, 4 without\n\
    a verdict."
)]
pub struct Options {
    /// echo, unique-ids, broadcast, g-set, g-counter, pn-counter, kafka, lin-kv, txn-list-append or txn-rw-register
    #[arg(short, long, value_name = "NAME", default_value = "lin-kv", value_parser = |it: &str| named(it, &Workload::NAMES))]
    workload: Workload,
    /// The program of a node: an executable, a file for Python, Node.js or Go, or a folder in Go
    #[arg(long, value_name = "FILE")]
    pub bin: String,
    /// Arguments for the program
    #[arg(value_name = "ARGUMENT")]
    pub arguments: Vec<String>,
    /// The number of nodes, named from n0 on
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u8).range(1..=MOST_NODES))]
    node_count: Option<u8>,
    /// The names of the nodes, if there is no --node-count
    #[arg(
        short,
        long,
        alias = "node",
        value_name = "NAMES",
        value_delimiter = ',',
        default_value = "n1,n2,n3,n4,n5"
    )]
    nodes: Vec<String>,
    /// The number of clients; 2n means two for each node
    #[arg(long, value_name = "N", default_value = "1n", value_parser = concurrency)]
    concurrency: (usize, bool),
    /// The seconds for which clients send requests
    #[arg(long, value_name = "SECONDS", default_value = "60", value_parser = |it: &str| number(it, 0.1..=86_400.0))]
    time_limit: f64,
    /// Requests per second of all clients together, if replies are fast
    #[arg(long, default_value = "5", value_parser = |it: &str| number(it, 0.0..=100_000.0))]
    rate: f64,
    /// The mean delay of a message between nodes or services
    #[arg(long, value_name = "MILLIS", default_value = "0", value_parser = |it: &str| number(it, 0.0..=60_000.0))]
    latency: f64,
    /// constant, uniform or exponential
    #[arg(long, value_name = "TYPE", default_value = "constant", value_parser = |it: &str| named(it, &Latency::NAMES))]
    latency_dist: Latency,
    /// Faults, with commas between them: partition, crash, pause, loss, clock
    #[arg(long, value_name = "FAULTS", value_delimiter = ',', value_parser = |it: &str| named(it, &Nemesis::NAMES))]
    nemesis: Vec<Nemesis>,
    /// The mean time between faults of one kind; less in a short test
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = |it: &str| number(it, 0.01..=86_400.0))]
    nemesis_interval: f64,
    /// The neighbours in broadcast: grid, line, total, tree2, tree3 or tree4
    #[arg(long, value_name = "NAME", default_value = "grid", value_parser = |it: &str| named(it, &Topology::NAMES))]
    topology: Topology,
    /// The share of requests that must succeed: total, or a number from 0 to 1
    #[arg(long, value_name = "SHARE", value_parser = availability)]
    availability: Option<f64>,
    /// For transactions: read-uncommitted, read-committed, snapshot-isolation, serializable or strict-serializable
    #[arg(long, value_name = "MODELS", value_delimiter = ',', default_value = "strict-serializable")]
    #[arg(value_parser = |it: &str| named(it, &MODELS))]
    consistency_models: Vec<Property>,
    /// The number of keys or logs in use at a time [default: 10; in lin-kv, one for every 2n clients]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1000))]
    key_count: Option<u32>,
    /// The most steps of a transaction; none has more than 16
    #[arg(long, value_name = "N", default_value = "4", value_parser = clap::value_parser!(u16).range(1..))]
    max_txn_length: u16,
    /// The number of writes after which a key of transactions or a log is retired
    #[arg(long, value_name = "N", default_value = "16", value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    max_writes_per_key: u32,
    /// Run this many seeds, and stop at the first that is invalid
    #[arg(long, value_name = "N", default_value = "1", value_parser = clap::value_parser!(u32).range(1..))]
    pub test_count: u32,
    /// Print the standard error of all nodes among the requests and faults, in the order of time. The store always has it
    #[arg(long)]
    pub log_stderr: bool,
    /// Print each message that is sent, in the same log
    #[arg(long)]
    pub log_net_send: bool,
    /// Print each message that is received, in the same log
    #[arg(long)]
    pub log_net_recv: bool,
    /// The seed of requests, delays and faults, and in virtual time of your program's random numbers
    #[arg(long, value_name = "N", default_value = "1", help_heading = OURS)]
    seed: u64,
    /// Run in real time, even if your program could run in virtual time
    #[arg(long, help_heading = OURS)]
    pub real_time: bool,
    /// The folder for the files of the test, which replace earlier ones [default: store/WORKLOAD, with the links store/latest and store/WORKLOAD/latest]
    #[arg(long, value_name = "FOLDER", help_heading = OURS)]
    pub store: Option<PathBuf>,
}

fn named<T: Copy>(text: &str, names: &[(&'static str, T)]) -> Result<T, String> {
    let found = names.iter().find(|(name, _)| name.eq_ignore_ascii_case(text.trim()));
    found.map(|(_, value)| *value).ok_or_else(|| {
        let names: Vec<&str> = names.iter().map(|(name, _)| *name).collect();
        let near = nearest(text, names.clone()).map_or_else(String::new, |near| format!("\nnearest: {near}"));
        format!("expected one of {}{near}", names.join(" "))
    })
}

fn number(text: &str, range: RangeInclusive<f64>) -> Result<f64, String> {
    let number = text.parse().ok().filter(|number| range.contains(number));
    number.ok_or_else(|| format!("expected a number from {} to {}, without a unit", range.start(), range.end()))
}

fn availability(text: &str) -> Result<f64, String> {
    number(if text == "total" { "1" } else { text }, 0.0..=1.0).map_err(|why| why + ", or total")
}

/// Returns a number of clients, and whether it is for each node.
fn concurrency(text: &str) -> Result<(usize, bool), String> {
    let count = text.strip_suffix('n').unwrap_or(text).parse::<u16>().ok().filter(|count| *count > 0);
    Ok((
        count.ok_or("expected a number of clients such as 10, or 2n for two at each node")?.into(),
        text.ends_with('n'),
    ))
}

impl Options {
    pub fn store(&self) -> Store {
        self.store.clone().map_or_else(|| Store::from_workload(self.workload), |folder| Store { folder })
    }

    /// Returns the test for the first seed, in virtual time and without services.
    pub fn test(&self) -> Result<Test, CliError> {
        let numbered = |count| (0..count).map(|number| format!("n{number}")).collect();
        let nodes: Vec<String> = self.node_count.map_or_else(|| self.nodes.clone(), numbered);
        let clients = self.concurrency.0 * if self.concurrency.1 { nodes.len() } else { 1 };
        let is_client = |name: &&String| name.strip_prefix('c').is_some_and(|number| number.parse::<u32>().is_ok());
        let refusal = if let Err(why) = Cluster::new([("node", nodes.clone())]) {
            format!("--nodes: {why}")
        } else if let Some(name) = nodes.iter().find(is_client) {
            format!("--nodes: {name} is the name of a client")
        } else if clients > MOST_CLIENTS || nodes.len() > MOST_NODES as usize {
            format!(
                "expected at most {MOST_NODES} nodes and {MOST_CLIENTS} clients, found {} and {clients}",
                nodes.len()
            )
        } else if self.rate * self.time_limit > MOST_OPERATIONS {
            let count = self.rate * self.time_limit;
            format!("expected at most {MOST_OPERATIONS} operations, found {count}: lower --rate or --time-limit")
        } else {
            return Ok(self.with_cluster(nodes, clients));
        };
        Err(CliError::usage(refusal))
    }

    fn with_cluster(&self, nodes: Vec<String>, clients: usize) -> Test {
        let span = |millis: f64| SimSpan((millis * 1e6).round() as u64);
        let (mut nemeses, mut isolation) = (self.nemesis.clone(), self.consistency_models.clone());
        nemeses.sort();
        nemeses.dedup();
        isolation.sort();
        isolation.dedup();
        Test {
            workload: self.workload,
            nodes,
            services: Vec::new(),
            clients,
            time_limit: span((self.time_limit * 1000.0).round()),
            rate: self.rate,
            latency: (self.latency_dist, span(self.latency)),
            nemeses,
            nemesis_interval: span(self.nemesis_interval * 1000.0),
            topology: self.topology,
            isolation,
            availability: self.availability,
            key_count: self.key_count,
            max_txn_length: self.max_txn_length.into(),
            max_writes_per_key: self.max_writes_per_key,
            seed: self.seed,
            is_real_time: false,
            go: None,
            is_raft: false,
        }
    }
}
