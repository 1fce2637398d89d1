//! `maelstrom test`, as the author of a node uses it. Tests that need Node.js or Go are ignored; the gate runs them.

use pessimist_testing::{Folder, assert_has, printed, sample};
use std::fs;
use std::path::Path;

#[cfg(unix)]
mod go;
#[cfg(unix)]
mod go_tests;
mod misbehaving;
mod processes;
mod store;
#[cfg(unix)]
mod wrong_nodes;

const NODE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/maelstrom/node.py");

/// Creates a folder with `node.py` and the examples of the book.
fn with_examples(name: &str) -> Folder {
    let folder = Folder::new(name);
    fs::create_dir(folder.0.join("tmp")).unwrap();
    fs::copy(NODE, folder.0.join("node.py")).unwrap();

    let examples = Path::new(env!("CARGO_MANIFEST_DIR")).join("examples/maelstrom");
    for example in ["echo.py", "ids.py", "ids_on_disk.py"] {
        fs::copy(examples.join(example), folder.0.join(example)).unwrap();
    }
    folder
}

/// Commands in a folder that [`with_examples`] has created.
trait Commands {
    /// Runs a command, and checks its exit status and that it leaves no temporary file. Returns its output and its errors on one line.
    #[track_caller]
    fn run_with(&self, status: i32, words: &str, variables: &[(&str, &str)]) -> String;

    #[track_caller]
    fn run(&self, status: i32, words: &str) -> String {
        self.run_with(status, words, &[])
    }

    #[track_caller]
    fn test(&self, status: i32, options: &str) -> String {
        self.run(status, &format!("maelstrom test --node-count 3 --time-limit 4 --rate 30 {options}"))
    }
}

impl Commands for Folder {
    fn run_with(&self, status: i32, words: &str, variables: &[(&str, &str)]) -> String {
        let mut command = self.command(&Vec::from_iter(words.split(' ')));
        command.env("TMPDIR", self.0.join("tmp")).env_remove("PYTHONUNBUFFERED").envs(variables.iter().copied());
        let text = printed(status, &mut command);
        assert_eq!(fs::read_dir(self.0.join("tmp")).unwrap().count(), 0, "{words}");
        pessimist_testing::on_one_line(&text)
    }
}

fn digest(text: &str) -> &str {
    &text.split_once("digest ").unwrap_or_else(|| panic!("no digest in {text}")).1[..16]
}

#[test]
fn each_workload_accepts_a_correct_node_and_explains_a_planted_mistake() {
    pessimist_testing::needs_python!();
    let folder = with_examples("workloads");
    let cases = [
        ("echo", "shouts", "a wrong echo"),
        ("unique-ids --availability total", "local", "the id 1 twice"),
        ("broadcast --topology line", "local", "elements are lost, first 0"),
        ("broadcast --node-count 2", "once", "ElementsKept is broken"),
        ("g-set", "local", "elements are lost, first 0"),
        ("g-counter", "local", "the counter ends at"),
        ("pn-counter", "local", "the counter ends at"),
        ("kafka", "local", "has two messages"),
        ("kafka", "skips", "a poll skips offset 0"),
        ("lin-kv --concurrency 2n", "stale", "BROKEN Linearizable(k"),
        ("lin-kv", "lww", "BROKEN Linearizable(k"),
        ("txn-list-append --latency 20", "blind", "BROKEN StrictlySerializable"),
        ("txn-rw-register", "stale", "-realtime"),
    ];
    for (options, mistake, reason) in sample(cases, 1) {
        let kind = if options.contains("counter") { "counter" } else { "other" };
        let test = |status, mistake| {
            folder.test(
                status,
                &format!("-w {options} --bin node.py --nemesis partition,pause,loss,clock {mistake} {kind}"),
            )
        };
        assert_has(&test(0, "none"), &["virtual time for Python", ":valid? true", " VALID every check holds"]);
        assert_has(&test(1, mistake), &[reason, ":valid? false", "INVALID"]);
    }
}

#[test]
#[ignore = "slow"]
fn each_isolation_level_is_judged_by_its_own_rules() {
    pessimist_testing::needs_python!();
    let folder = with_examples("levels");
    let test = |status, level| {
        folder.test(status, &format!("-w txn-rw-register --consistency-models {level} --rate 60 --bin node.py local"))
    };
    assert_has(&test(0, "read-uncommitted,read-committed"), &["held ReadCommitted", "held ReadUncommitted"]);
    assert_has(&test(1, "snapshot-isolation"), &["SnapshotIsolated is broken"]);
}

#[test]
#[ignore = "slow"]
fn a_run_in_exact_time_is_repeated_swept_and_shrunk() {
    pessimist_testing::needs_python!();
    let folder = with_examples("exact");
    let test = |seed| folder.test(1, &format!("-w unique-ids --bin ids.py --nemesis crash --seed {seed}"));
    let (other, text) = (test(2), test(3));
    assert_eq!(test(3), text);
    assert_ne!(digest(&other), digest(&text));
    assert_has(
        &text,
        &["CRASHES", "fault 1", "pessimist shrink store/unique-ids/scenario.ron --seed 3 --bin ids.py"],
    );
    let scenario = "store/unique-ids/scenario.ron";
    assert_eq!(digest(&folder.run(1, &format!("run {scenario} --bin ids.py"))), digest(&text));
    assert_has(&folder.run(0, "replay store/unique-ids/trace.jsonl --bin ids.py"), &["the same", digest(&text)]);
    let sweep = |status, bin, jobs| {
        folder.run(status, &format!("sweep {scenario} --seeds 0..6 --bin {bin} --jobs {jobs} --format json"))
    };
    // The time that a sweep has taken follows its last line of JSON.
    let [alone, together] = [1, 2].map(|jobs| sweep(1, "ids.py", jobs).rsplit_once('}').unwrap().0.to_owned());
    assert_eq!(alone, together);
    sweep(0, "ids_on_disk.py", 2);
    assert_has(&folder.run(0, &format!("shrink {scenario} --bin ids.py --out small.ron")), &["and 1 fault, in"]);
    let small = folder.run(0, "run small.ron --bin ids.py --format log");
    assert!(small.matches("send generate").count() <= 2 * 4, "{small}");
    assert_has(&folder.run(1, "run store/unique-ids/trace.jsonl"), &["which --bin names", "BROKEN UniqueIds"]);
    assert_has(&folder.run(2, &format!("sweep {scenario}")), &["it needs its node's program, which --bin names"]);
}

#[test]
fn bin_reaches_all_threads_and_the_printed_commands_that_take_it() {
    pessimist_testing::needs_python!();
    let folder = with_examples("option");
    folder.run(0, "maelstrom test -w echo --bin echo.py --node-count 1 --time-limit 1");
    let run = |status, words: &str| folder.run(status, &format!("{words} --bin echo.py"));
    let diff = run(1, "diff store/echo/scenario.ron --seeds 1,2");
    assert_has(&diff, &["DIFF", "NEXT pessimist view"]);
    assert_eq!(diff.matches("pessimist ").count(), diff.matches(" --bin echo.py").count(), "{diff}");
    assert_has(&run(0, "compare store/echo/scenario.ron --seeds 0..2"), &["compare.svg --bin echo.py"]);
    assert_has(&run(3, "run nothing"), &["pessimist list lists"]);
}

#[test]
#[ignore = "slow"]
fn a_run_in_real_time_is_recorded_and_explained() {
    pessimist_testing::needs_python!();
    let folder = with_examples("real");
    let test = |status, bin| {
        folder.test(status, &format!("-w unique-ids --bin {bin} --nemesis crash,pause --real-time --time-limit 10"))
    };
    assert_has(&test(0, "ids_on_disk.py"), &["real time, because --real-time asks for it"]);
    let text = test(1, "ids.py");
    assert_has(&text, &["BROKEN UniqueIds", "CRASHES", "Which faults it needs is not known"]);
    assert!(!text.contains("digest") && !text.contains("--bin"), "{text}");
    let trace = "store/unique-ids/trace.jsonl";
    let event = text.split_once("UniqueIds at ").unwrap().1.split_once(':').unwrap().0;
    assert_has(&folder.run(0, &format!("why {trace} {event}")), &["generate msg id"]);
    assert_has(&folder.run(1, &format!("run {trace} --format svg")), &["<svg", "generate_ok"]);
    assert_has(&folder.run(2, &format!("shrink {trace}")), &["it ran in real time"]);
    assert_has(&folder.test(2, "-w echo --bin echo.py --real-time --nemesis clock"), &["clock needs virtual time"]);
    assert_has(&folder.test(0, "-w lin-kv --bin node.py --real-time --latency 5"), &["3 nodes, lin-kv, 3 clients"]);
}

#[test]
#[ignore = "slow"]
fn a_program_that_cannot_be_exact_runs_in_real_time() {
    pessimist_testing::needs_python!();
    let folder = with_examples("inexact");
    folder.write("starts.py", &format!("import os\nos.system('exit')\n{}", folder.read("echo.py")));
    let start = format!("Path({:?})", folder.0.join("starts"));
    folder.write("outside.py", &folder.read("ids_on_disk.py").replace("Path(\"starts\")", &start));
    assert_has(
        &folder.test(0, "-w echo --bin starts.py --time-limit 1"),
        &["real time, because it starts another process"],
    );
    assert_has(
        &folder.test(0, "-w unique-ids --bin outside.py --time-limit 1"),
        &["real time, because with the same input"],
    );
}

#[test]
fn a_clock_that_jumps_back_repeats_an_id() {
    pessimist_testing::needs_python!();
    let folder = with_examples("clock");
    folder.write(
        "wall.py",
        &folder
            .read("ids.py")
            .replace("{count}", "{time.time() // 0.0001:.0f}")
            .replace("import sys", "import sys, time"),
    );
    folder.write("jump.ron", JUMP);
    assert_has(&folder.run(1, "run jump.ron --bin wall.py"), &["the id \"n0-17672256010010\" twice"]);
}

const JUMP: &str = r#"Scenario(title: "A clock jumps back", protocol: Maelstrom(workload: UniqueIds),
    cluster: {"node": ["n0"], "client": ["c1"]}, network: (delay: "1.05ms"),
    workload: [(every: "1s", times: 3, by: "c1", op: Do("generate"))],
    faults: [(at: "1500ms", do: Clock("n0", Step("-1s")))], expect: [Holds(UniqueIds)], until: "5s")"#;

#[test]
#[ignore = "needs Node.js"]
fn a_node_in_javascript_runs_in_exact_time() {
    let folder = with_examples("javascript");
    let node = r#"require("readline").createInterface({ input: process.stdin }).on("line", (line) => {
        const { src, dest, body } = JSON.parse(line);
        const id = body.type === "generate" ? { id: `${Date.now()} ${Math.random()}` } : {};
        const reply = { src: dest, dest: src, body: { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...id } };
        setTimeout(() => console.log(JSON.stringify(reply)), 100 * Math.random());
    });"#;
    folder.write("ids.js", node);
    let test = || folder.test(0, "-w unique-ids --bin ids.js --nemesis crash --time-limit 100 --rate 3");
    let text = test();
    assert_has(&text, &["virtual time for Node.js"]);
    assert_eq!(test(), text);
}

#[test]
fn mistakes_in_the_command_are_explained() {
    let folder = with_examples("command");
    folder.write("Main.java", "");
    for (status, options, message) in [
        (2, "-w brodcast --bin node.py", "nearest: broadcast"),
        (2, "--bin node.py --nemesis partitions", "nearest: partition"),
        (2, "--bin node.py --latency 100ms", "expected a number from 0 to 60000, without a unit"),
        (2, "--bin node.py --concurrency 60n", "at most 100 nodes and 150 clients, found 3 and 180"),
        (2, "--bin node.py --rate 100000 --time-limit 11", "lower --rate or --time-limit"),
        (2, "--bin node.py --consistency-models causal", "expected one of read-uncommitted"),
        (3, "--bin ./nodes", "there is no file ./nodes"),
        (3, "--bin tmp", "found the folder tmp"),
        (3, "--bin Main.java", "compile it first"),
    ] {
        assert_has(&folder.test(status, options), &[message]);
    }
    assert_has(&folder.run(2, "maelstrom serve"), &["report.html", "pessimist view store/latest/trace.jsonl"]);
}

#[test]
fn the_time_zone_of_the_machine_changes_no_digest() {
    pessimist_testing::needs_python!();
    let folder = with_examples("time-zone");
    let node = fs::read_to_string(folder.0.join("echo.py")).unwrap();
    folder.write("zone.py", &format!("import time\nassert time.localtime().tm_gmtoff == 0\n{node}"));

    let test = |zone| folder.run_with(0, "maelstrom test -w echo --time-limit 1 --bin zone.py", &[("TZ", zone)]);
    assert_eq!(digest(&test("UTC0")), digest(&test("JST-9")));
}

#[test]
#[ignore = "slow"]
fn the_next_test_keeps_an_edited_scenario() {
    pessimist_testing::needs_python!();
    let folder = with_examples("edited");
    let test = || folder.run(0, "maelstrom test -w echo --time-limit 1 --bin echo.py");
    test();
    assert!(!test().contains("edited"));

    let edited = ["// mine", "// mine too"].map(|line| folder.read("store/echo/scenario.ron") + line);
    for text in &edited {
        folder.write("store/echo/scenario.ron", text);
        assert_has(&test(), &["it is kept as store/echo/scenario-edited"]);
    }
    assert_eq!(["edited", "edited-2"].map(|name| folder.read(&format!("store/echo/scenario-{name}.ron"))), edited);

    // Many editors save a new file, which ends the hard link.
    fs::remove_file(folder.0.join("store/echo/latest/scenario.ron")).unwrap();
    folder.write("store/echo/latest/scenario.ron", "// in the copy");
    test();
    assert_eq!(folder.read("store/echo/scenario-edited-3.ron"), "// in the copy");
}
