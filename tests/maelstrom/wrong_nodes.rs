//! For each workload, each kind of wrong node is invalid at a low and at a high rate, and the correct node is valid with the same options.

use super::{Folder, assert_has};

/// The reason why a mistake makes a test invalid, or why it has no meaning for a workload.
type Outcome = Result<&'static str, &'static str>;

struct Row {
    workload: &'static str,
    /// For a node that forgets at a crash, and for one that loses writes at a failover.
    loses: Outcome,
    /// For a node that drops one value.
    drops: &'static str,
    /// Each type of request or step that a node may lack, with the reason.
    lacks: &'static [(&'static str, &'static str)],
}

const fn row(workload: &'static str, broken: &'static str, lacks: &'static [(&str, &str)]) -> Row {
    Row { workload, loses: Ok(broken), drops: broken, lacks }
}

const NO_READ: (&str, &str) = ("read", "no read succeeded");
const ADD_OR_READ: &[(&str, &str)] = &[("add", "no add succeeded"), NO_READ];
const NO_READING: (&str, &str) = ("r", "no txn with a read succeeded");
const NO_WRITING: &str = "no txn with a write succeeded";

const ROWS: [Row; 10] = [
    Row {
        loses: Err("an echo has no state, and a request that a fault loses breaks Echoed for every node"),
        ..row("echo", "Echoed is broken", &[("echo", "an error instead of an echo")])
    },
    row("unique-ids", "UniqueIds is broken", &[("generate", "no generate succeeded")]),
    row("broadcast", "ElementsKept is broken", &[("broadcast", "no broadcast succeeded"), NO_READ]),
    row("g-set", "ElementsKept is broken", ADD_OR_READ),
    row("g-counter", "SumKept is broken", ADD_OR_READ),
    row("pn-counter", "SumKept is broken", ADD_OR_READ),
    row(
        "kafka",
        "RecordsKept is broken",
        &[
            ("send", "no send succeeded"),
            ("poll", "no poll succeeded"),
            ("commit_offsets", "no commit_offsets succeeded"),
            ("list_committed_offsets", "no list_committed_offsets succeeded"),
        ],
    ),
    row("lin-kv", "Linearizable is broken", &[NO_READ, ("write", "no write succeeded"), ("cas", "no cas succeeded")]),
    row("txn-list-append", "StrictlySerializable is broken", &[NO_READING, ("append", NO_WRITING)]),
    row("txn-rw-register", "StrictlySerializable is broken", &[NO_READING, ("w", NO_WRITING)]),
];

/// Runs `store.py` with each of the `mistakes` of each workload and without any, at each rate and its time limit.
fn check(name: &str, options: &str, limits: [(u32, u32); 2], mistakes: fn(&Row) -> Vec<(String, &'static str)>) {
    let folder = Folder::new(name);
    folder.write("store.py", include_str!("store.py"));
    for row in &ROWS {
        let (workload, mistakes) = (row.workload, mistakes(row));
        for (rate, limit) in limits.into_iter().filter(|_| !mistakes.is_empty()) {
            let options = format!("-w {workload} --concurrency 2n --rate {rate} --time-limit {limit} {options}");
            let test =
                |status, mistake| folder.test(status, &format!("{options} --bin store.py {workload} {mistake}"));
            assert_has(&test(0, "none"), &[" VALID every check holds"]);
            for (mistake, reason) in &mistakes {
                assert_has(&test(1, mistake), &["INVALID", reason]);
            }
        }
    }
}

fn losing(row: &Row, mistake: &str) -> Vec<(String, &'static str)> {
    row.loses.iter().map(|reason| (mistake.to_owned(), *reason)).collect()
}

#[test]
#[ignore = "needs Python"]
fn a_node_that_forgets_at_a_crash_is_invalid() {
    check("forgets", "--node-count 1 --nemesis crash", [(5, 20), (100, 6)], |row| losing(row, "forgets"));
}

#[test]
#[ignore = "needs Python"]
fn a_node_that_loses_writes_at_a_failover_is_invalid() {
    let options = "--nemesis partition --nemesis-interval 3";
    check("failover", options, [(5, 30), (100, 10)], |row| losing(row, "fails-over"));
}

#[test]
#[ignore = "needs Python"]
fn a_node_that_lacks_an_operation_or_drops_one_value_is_invalid() {
    check("incomplete", "--node-count 1", [(5, 20), (100, 2)], |row| {
        let lacking = row.lacks.iter().map(|(request, reason)| (format!("lacks={request}"), *reason));
        lacking.chain([("drops".to_owned(), row.drops)]).collect()
    });
}
