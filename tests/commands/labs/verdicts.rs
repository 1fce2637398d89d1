//! Each kind of claim fails in every command that checks it, and a saved failure still fails. `outcomes.rs` has the other outcomes.

use super::{Folder, assert_has};
use pessimist::check::Claim;
use pessimist::scenario::Scenario;

/// Acknowledges writes without storing them, and ignores appends.
const PROGRAM: &str = r#"from pessimist import Node, run
class Own(Node):
    def boot(self):
        self.writes = 0
        self.fact("Voted", term=1, candidate=self.me)
        if self.me == "s":
            self.fact("BecameLeader", term=1)
    def on_Put(self, client, op, key, value):
        # = self.writes = 1
        self.writes += 1
        self.fact("Stored", key=key, values=[])
        self.reply(client, op)
    def on_Get(self, client, op, key):
        self.reply(client, op, None)
    def on_Append(self, client, op, key, value):
        pass
run(server=Own, protocol="Own")
"#;

const WORKLOAD: &str = r#"workload: [(label: "w", at: "1ms", by: "c", op: Put("x", 1)), (label: "r", at: "20ms", by: "c", op: Get("x")),
    (label: "stuck", at: "40ms", by: "c", op: Append("y", 1), retry: Never)]"#;

/// Lists a failing expectation of each kind. With a new kind of claim, the `match` does not compile until it has a row.
macro_rules! rows {
    ($($kind:pat => $text:literal,)*) => {
        const ROWS: &[&str] = &[$($text),*];

        fn row_of(claim: &Claim) -> &'static str {
            match claim {
                $($kind => $text,)*
            }
        }
    };
}

rows! {
    Claim::Holds(_) => "Holds(Linearizable)",
    Claim::Violated(_) => "Violated(ElectionSafety)",
    Claim::Eventually { .. } => r#"Eventually(that: Done("stuck"))"#,
    Claim::Always(_) => r#"Always("each server a: a.writes = 0")"#,
    Claim::Durable(_) => r#"Durable("w")"#,
    Claim::Got(..) => r#"Got("r", 1)"#,
    Claim::Ok(_) => r#"Ok("stuck")"#,
    Claim::Failed(_) => r#"Failed("w")"#,
    Claim::Unknown(_) => r#"Unknown("w")"#,
    Claim::Noted(_) => r#"Noted("stored")"#,
    Claim::AtLeast(..) => "AtLeast(Returned, 3)",
    Claim::AtMost(..) => "AtMost(Sent, 1)",
    Claim::Not(_) => r#"Not(Ok("w"))"#,
}

fn scenario(servers: &str, fields: &str) -> String {
    let cluster = format!(r#"cluster: {{"server": [{servers}], "client": ["c"]}}"#);
    format!(r#"Scenario(title: "One", protocol: Own(), {cluster}, {WORKLOAD}, until: "100ms", {fields})"#)
}

fn with_program(name: &str) -> Folder {
    let folder = Folder::new(&format!("verdicts {name}"));
    folder.expect(0, &["new", "lab", "--protocol", "Own", "--language", "python"]);
    folder.write("lab/main.py", PROGRAM);
    folder
}

/// Runs a command with the program. Returns its status, and its output on one line.
fn ask(folder: &Folder, line: &str) -> (i32, String) {
    let output = folder.command(&Vec::from_iter(line.split(' '))).args(["--program", "lab"]).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.code().unwrap(), pessimist_testing::on_one_line(&text))
}

#[track_caller]
fn expect(folder: &Folder, status: i32, line: &str, parts: &[&str]) {
    let (found, text) = ask(folder, line);
    assert_eq!(found, status, "{line}: {text}");
    assert_has(&text, parts);
}

#[test]
#[ignore = "slow"]
fn each_command_reports_a_failed_expectation_or_names_it_as_not_checked() {
    let folder = with_program("table");
    folder.write("own/handout.md", "# One");
    folder.write("own/python/main.py", PROGRAM);
    let mut list = String::new();
    for (index, row) in ROWS.iter().enumerate() {
        let text = scenario(r#""s""#, &format!(r#"expect: [{row}], explore: (timeouts: 0, sometimes: [Ok("w")])"#));
        assert_eq!(row_of(&Scenario::parse("row", &text, None).unwrap().expect[0].claim), *row);
        let stem = format!("hidden/row{index}");
        folder.write(&format!("own/{stem}.ron"), &text);
        folder.write(&format!("own/{stem}.py"), "def waits(run):\n    run.wait('90ms')\n");
        // The solution fails these tests too, so they can have no points.
        list += &format!("0 {stem}.ron once one {index}\n0 {stem}.ron 2 seeds many {index}\n");
        list += &format!("0 {stem}.py::waits 2 seeds scripted {index}\n");

        let file = format!("own/{stem}.ron");
        expect(&folder, 1, &format!("run {file}"), &[]);
        expect(&folder, 1, &format!("sweep {file} --seeds 0..2"), &["seed 0"]);
        expect(&folder, 0, &format!("shrink {file}"), &["KEPT"]);
        for command in [format!("hunt {file} --runs 2"), format!("explore {file}")] {
            let (status, text) = ask(&folder, &command);
            let is_found = status == 1 && text.contains("FOUND");
            assert!(is_found != text.contains(&format!("NOT CHECKED {row}")), "{row}: {text}");
        }
    }

    // One test passes, so that the others cannot fail for a common reason.
    folder.write("own/scenarios/good.ron", &scenario(r#""s""#, r#"expect: [Ok("w")]"#));
    folder.write("own/tests.txt", &format!("{list}1 scenarios/good.ron once good"));
    expect(&folder, 1, "test own", &[&format!(" 1 of {} tests passed", 3 * ROWS.len() + 1)]);

    folder.expect(0, &["new", "ann", "--assignment", "./own"]);
    let grade = ["grade", "ann", "--assignment", "./own", "--secret", "a secret of some length", "--format", "json"];
    let marks: serde_json::Value = serde_json::from_slice(&folder.command(&grade).output().unwrap().stdout).unwrap();
    let tests = marks["submissions"][0]["tests"].as_array().unwrap();
    let replayable = tests.iter().filter(|test| test["state"] == "failed" && test.to_string().contains("Scenario("));
    assert_eq!(replayable.count(), 3 * ROWS.len(), "{marks:#}");
}

#[test]
#[ignore = "slow"]
fn a_leader_without_a_majority_fails_a_test_and_is_a_note_elsewhere() {
    let folder = with_program("majority");
    folder.write("lab/scenarios/it.ron", &scenario(r#""s", "t", "u""#, "expect: [Holds(ElectionSafety)]"));
    expect(&folder, 1, "test lab --only it.ron", &["without a majority"]);
    for (status, command) in [(0, "run"), (0, "run --format html"), (0, "sweep"), (0, "hunt --runs 1"), (1, "shrink")]
    {
        expect(&folder, status, &format!("{command} lab/scenarios/it.ron"), &["A test requires 1, for a majority"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_search_says_what_it_has_left_out() {
    let folder = with_program("omissions");
    let search = |status, servers: &str, fields: &str, parts: &[&str]| {
        let faults = r#"network: (loss: 0.1, order: Fifo), faults: [(at: "9ms", do: OneOf([(1, Crash("s")), (1, Wipe("s"))]))]"#;
        folder.write("it.ron", &scenario(servers, &format!("{faults}, {fields}")));
        expect(&folder, status, "explore it.ron", parts);
    };
    let omitted = ["(crashes: 1)", "(drops: 1)", "faults of disks", r#"contacts: {"c": "t"}"#, "arrive in order"];
    search(0, r#""s", "t""#, "explore: (timeouts: 0, always: [ElectionSafety])", &omitted);

    let all = "explore: (timeouts: 0, crashes: 1, drops: 1, network: Unordered, always: [ElectionSafety])";
    search(0, r#""s""#, all, &["can overtake", "these bounds NOT CHECKED faults of disks"]);

    let unreached = r#"explore: (timeouts: 0, crashes: 1, depth: 1, eventually: [Ok("r")])"#;
    search(
        4,
        r#""s""#,
        unreached,
        &[r#"NOT JUDGED Ok("r"): within the limits of this search, no run ends"#, "stays down"],
    );

    let crashes = r#"faults: [(at: "9ms", do: Crash("s")), (at: "9ms", do: Crash("t"))]"#;
    let fields = format!(
        r#"{crashes}, explore: (timeouts: 0, crashes: 1, always: ["each server a: a.down or a.writes < 9"])"#
    );
    folder.write("it.ron", &scenario(r#""s", "t""#, &fields).replace("20ms", "1ms"));
    expect(&folder, 0, "explore it.ron", &["(crashes: 2)", "operations of c that overlap"]);
    expect(&folder, 4, "hunt it.ron --runs 1", &["NOT CHECKED a condition of `explore`"]);

    for claims in ["Holds(Agreement)", "Holds(Agreement), Holds(ElectionSafety)"] {
        search(4, r#""s""#, &format!("explore: (timeouts: 0), expect: [{claims}]"), &["NOT JUDGED Agreement"]);
        expect(&folder, 4, "hunt it.ron --runs 1", &["NOT JUDGED Holds(Agreement)"]);
        expect(&folder, 4, "shrink it.ron", &["nothing to shrink NOT JUDGED Holds(Agreement): nothing to judge"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_saved_failure_still_fails_and_shrinks() {
    let folder = with_program("saved");
    folder.write("it.ron", &scenario(r#""s""#, r#"explore: (timeouts: 0, eventually: [Ok("stuck")])"#));
    expect(&folder, 1, "explore it.ron --out found.ron", &["after 8 steps"]);
    let account = ["STILL WAITING", "s receives Append from c, and sends nothing"];
    expect(&folder, 1, "run found.ron", &account);
    expect(&folder, 0, "shrink found.ron --out small.ron", &["1 c asks to append", "2 s receives Append"]);
    expect(&folder, 0, "run small.ron", &account);

    folder.write(
        "it.ron",
        &scenario(r#""s""#, r#"explore: (timeouts: 0), expect: [Always("each server a: a.writes = 0")]"#),
    );
    for command in ["explore", "hunt"] {
        expect(&folder, 1, &format!("{command} it.ron --out found.ron"), &[]);
        expect(&folder, 0, "shrink found.ron", &["KEPT Always("]);
    }
}
