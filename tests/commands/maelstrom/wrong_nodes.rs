//! For each workload, each kind of wrong node in `store.py` is invalid at a low and at a high rate, and the correct node is valid.

use super::{Commands, Folder, assert_has, with_examples};
use pessimist_testing::{all_cases, python, sample};
use std::process::Command;

/// Each rate with its time limit. In a shorter test, the few lost writes may be overwritten or add up to 0.
const LOW: &str = "--rate 5 --time-limit 14";
const HIGH: &str = "--rate 100 --time-limit 3";

const CRASHES: &str = "--node-count 1 --nemesis crash";
const PARTITIONS: &str = "--node-count 2 --nemesis partition";
const BOTH: &str = "--node-count 2 --nemesis crash,partition";
const NO_FAULT: &str = "--node-count 1";

/// A folder with `store.py`, for one workload.
struct Store {
    folder: Folder,
    workload: &'static str,
}

impl Store {
    /// These tests start hundreds of processes. So the script skips any launcher of Python and its site packages, and keeps compiled modules.
    fn new(name: &str, workload: &'static str) -> Store {
        let folder = with_examples(name);
        let python = python::interpreter().unwrap();
        let store = folder.0.join("store.py");
        // With -S, Python does not load the shim by itself.
        folder.write("store.py", &format!("import sitecustomize\n{}", include_str!("../../maelstrom/store.py")));
        folder.write("store", &format!("unset PYTHONDONTWRITEBYTECODE\nexec {python:?} -S {store:?} \"$@\"\n"));
        assert!(Command::new("chmod").arg("+x").arg(folder.0.join("store")).status().unwrap().success());
        Store { folder, workload }
    }

    #[track_caller]
    fn test(&self, status: i32, options: &str, mistake: &str) -> String {
        let workload = self.workload;
        let options =
            format!("-w {workload} --concurrency 2n --store out {options} --bin ./store {workload} {mistake}");
        let text = self.folder.test(status, &options);
        assert_has(&text, &["virtual time for Python"]);
        text
    }

    #[track_caller]
    fn assert_valid(&self, options: &str, variant: &str) {
        assert_has(&self.test(0, options, variant), &[" VALID every check holds"]);
    }

    #[track_caller]
    fn assert_invalid(&self, options: &str, mistake: &str, reason: &str) {
        let text = self.test(1, options, mistake);
        let (_, reasons) = text.split_once("INVALID").unwrap_or_else(|| panic!("{text}"));
        assert_has(reasons, &[reason]);
    }
}

/// Tries all kinds of wrong nodes, or by default one kind. `lacks` has each type of request or step that a node may lack, with the reason
/// why that is invalid.
fn check(workload: &'static str, promise: &str, lacks: &[(&str, &str)]) {
    let store = Store::new(&format!("wrong-{workload}"), workload);
    let broken = format!("{promise} is broken");
    for rate in [LOW, HIGH] {
        let options = format!("{rate} {NO_FAULT}");
        store.assert_invalid(&options, "drops", &broken);
        if !all_cases() {
            return;
        }
        // No node can echo a request that arrives while it is down.
        let all_faults = if workload == "echo" { PARTITIONS } else { BOTH };
        store.assert_valid(&format!("{rate} {all_faults}"), "none");
        store.assert_invalid(&format!("{rate} {CRASHES}"), "forgets", &broken);
        store.assert_invalid(&format!("{rate} {PARTITIONS}"), "fails-over", &broken);
        // The other types are only tried at the low rate, at which a test has the fewest requests of each.
        for (request, reason) in &lacks[..if rate == LOW { lacks.len() } else { 1 }] {
            store.assert_invalid(&options, &format!("lacks={request}"), reason);
        }
    }
}

const NO_READ: (&str, &str) = ("read", "no read succeeded");
const NO_ADD: (&str, &str) = ("add", "no add succeeded");
const NO_READING: (&str, &str) = ("r", "no txn with a read succeeded");
const NO_WRITING: &str = "no txn with a write succeeded";

macro_rules! workloads {
    ($($test:ident: $workload:literal, $promise:literal, $lacks:expr;)*) => {$(
        #[test]
        fn $test() {
            pessimist_testing::needs_python!();
            check($workload, $promise, &$lacks);
        }
    )*};
}

workloads! {
    echo: "echo", "Echoed", [("echo", "Echoed is broken")];
    unique_ids: "unique-ids", "UniqueIds", [("generate", "no generate succeeded")];
    broadcast: "broadcast", "ElementsKept", [("broadcast", "no broadcast succeeded"), NO_READ];
    g_set: "g-set", "ElementsKept", [NO_ADD, NO_READ];
    g_counter: "g-counter", "SumKept", [NO_READ, NO_ADD];
    pn_counter: "pn-counter", "SumKept", [NO_ADD, NO_READ];
    kafka: "kafka", "RecordsKept", [
        ("commit_offsets", "no commit_offsets succeeded"),
        ("list_committed_offsets", "no list_committed_offsets succeeded"),
        ("send", "no send succeeded"),
        ("poll", "no poll succeeded"),
    ];
    lin_kv: "lin-kv", "Linearizable", [("cas", "no cas succeeded"), ("write", "no write succeeded"), NO_READ];
    txn_list_append: "txn-list-append", "StrictlySerializable", [("append", NO_WRITING), NO_READING];
    txn_rw_register: "txn-rw-register", "StrictlySerializable", [NO_READING, ("w", NO_WRITING)];
}

#[test]
#[ignore = "slow"]
fn final_polls_wait_for_late_records_and_messages_repeat_in_other_logs() {
    pessimist_testing::needs_python!();
    let store = Store::new("logs", "kafka");
    let options = "--node-count 1 --time-limit 2";
    store.assert_valid(options, "late");
    store.assert_invalid(options, "merges", "RecordsKept is broken");
}

#[test]
fn nodes_start_empty() {
    pessimist_testing::needs_python!();
    for workload in sample(["broadcast", "g-set", "txn-list-append", "txn-rw-register"], 1) {
        let store = Store::new(&format!("invents-{workload}"), workload);
        store.assert_invalid("--node-count 1 --time-limit 2", "invents", "is broken");
    }
}

#[test]
fn a_sweep_judges_as_the_test_does() {
    pessimist_testing::needs_python!();
    let store = Store::new("sweep", "lin-kv");
    store.assert_valid("--node-count 1 --time-limit 1", "none");
    store.folder.write("store", &store.folder.read("store").replace("\"$@\"", "lin-kv lacks=cas"));
    let text = store.folder.run(1, "sweep out/scenario.ron --seeds 0..2 --bin ./store");
    assert_has(&text, &["the first cas succeeded", "0 as expected, 2 not"]);
}

#[test]
fn a_test_that_is_too_short_for_some_request_is_undecided() {
    pessimist_testing::needs_python!();
    let store = Store::new("short", "g-set");
    assert_has(&store.test(4, "--node-count 1 --rate 0", "none"), &["UNDECIDED", "no client has sent any add"]);
}

#[test]
fn a_stored_scenario_keeps_the_first_clients() {
    pessimist_testing::needs_python!();
    let store = Store::new("stored", "kafka");
    store.folder.write("store", &store.folder.read("store").replace("\"$@\"", "kafka none"));
    store.folder.write("stored.ron", STORED);
    assert_has(&store.folder.run(0, "run stored.ron --bin ./store"), &["digest ca182b749d94bf25"]);
}

/// A scenario without `client_version`. Its traces replay only as long as its digest stays.
const STORED: &str = r#"Scenario(title: "Maelstrom's workload kafka", protocol: Maelstrom(workload: Kafka, logs: 4, log_length: 16),
    cluster: {"node": ["n0"], "client": ["c1", "c2"]}, network: (delay: Uniform("100us", "300us"), order: Fifo),
    workload: [
        (think: Uniform("0s", "200ms"), until: "3s", by: Each("client"), timeout: "5s", op: OneOf([(1, Do("send", Fresh)), (1, Do("poll"))])),
        (at: "13s", by: Each("client"), timeout: "5s", op: Do("poll-all")),
    ],
    expect: [Holds(RecordsKept)], until: "23s")"#;
