//! The exit status of each command that gives a verdict, for each kind of outcome. `outcomes.rs` checks the words about one run.

use super::{Folder, assert_has};
use pessimist_testing::finish;
use regex::Regex;

/// The columns of the table. A scenario that checks nothing has no expectation, and its protocol declares no fact. The last two are
/// conditions: one names no field, and the premise of the other is never true.
const OUTCOMES: [&str; 8] = ["held", "broken", "unjudged", "unchecked", "error", "livelock", "misspelt", "vacuous"];

/// A command has no such outcome: a search has no time for a livelock, and a log runs no code.
const NONE: i32 = -1;

/// The commands, in the order in which they run. `{}` stands for the outcome, which is the name of a folder.
#[rustfmt::skip]
const TABLE: [(&str, [i32; 8]); 16] = [
    ("run {}/scenarios/it.ron --program {}",                                    [0, 1, 4, 4, 1, 1, 4, 0]),
    ("run {}/scenarios/it.ron --program {} --format jsonl --out {}.jsonl",      [0, 1, 4, 4, 1, 1, 4, 0]),
    ("run {}.jsonl --program {}",                                               [0, 1, 4, 4, 1, 1, 4, 0]),
    ("run {}.jsonl",                                                            [0, 1, 4, 4, 1, 1, 4, 0]),
    ("sweep {}/scenarios/it.ron --program {} --seeds 0..2 --out {}.sweep",      [0, 1, 4, 4, 1, 1, 4, 4]),
    ("merge {}.sweep",                                                          [0, 1, 4, 4, 1, 1, 4, 4]),
    ("hunt {}/scenarios/it.ron --program {} --runs 3",                          [0, 1, 4, 4, 1, 1, 4, 4]),
    ("test {}",                                                                 [0, 1, 4, 4, 1, 1, 4, 4]),
    ("explore {}/search.ron --program {}",                                      [0, 1, 4, 3, 1, NONE, 3, 4]),
    ("prove {}/search.ron --program {} --file {}/conditions",                   [0, 1, NONE, NONE, 1, NONE, 3, 0]),
    ("judge {}/log.jsonl --promise ElectionSafety",                             [0, 1, 4, NONE, NONE, NONE, NONE, NONE]),
    ("judge {}/log.jsonl",                                                      [NONE, NONE, NONE, 4, NONE, NONE, NONE, NONE]),
    ("check-history {}/history.edn --model register",                           [0, 1, 4, NONE, NONE, NONE, NONE, NONE]),
    ("maelstrom test -w echo --bin {}/echo.py --time-limit 1 --rate 10",        [0, 1, NONE, NONE, 1, NONE, NONE, NONE]),
    ("maelstrom test -w echo --bin {}/echo.py --time-limit 1 --rate 0.001",     [NONE, NONE, 4, NONE, NONE, NONE, NONE, NONE]),
    // The status says whether a failure was shrunk, so a run that holds has 1.
    ("shrink {}/scenarios/it.ron --program {}",                                 [1, 0, 4, 4, 0, 0, NONE, NONE]),
];

/// The commands whose status says nothing about a protocol. Those of `diff` and `replay` say whether two runs are equal, that of
/// `assignment` whether a teacher's folder is in order, and that of `grade` whether each submission has a mark.
const WITHOUT_VERDICT: &str =
    "list view why why-not help new compare diff replay stats scores assignment grade completions man";

/// A node that becomes ready after 10 ms. Its other habits depend on its setting.
const PROGRAM: &str = r#"from pessimist import Node, run
class Own(Node):
    defaults = {"habit": "held", "period": "1h", "beat": None}
    def boot(self):
        self.ready, self.wrong, self.beats = False, False, 0
        self.set_timer("ready", "10ms")
        if self.settings["beat"]:
            self.set_timer("beat", self.settings["beat"])
    def when_ready(self):
        habit = self.settings["habit"]
        if habit == "error":
            raise KeyError("ready")
        self.ready, self.wrong = True, habit == "broken"
        if habit in ("livelock", "once"):
            self.set_timer("lapse", self.settings["period"])
    def when_lapse(self):
        self.ready = False
        self.set_timer("ready" if self.settings["habit"] == "livelock" else "recover", "10ms")
    def when_recover(self):
        self.ready = True
    def when_beat(self):
        self.set_timer("beat", self.settings["beat"])
        self.beats += 1
        if self.settings["habit"] == "counts":
            self.ready = self.beats % 100 != 0
run(Own, protocol="Own")
"#;

const READY: &str = r#"Eventually(that: "each a: a.ready", after: End)"#;

fn scenario(settings: &str, fields: &str) -> String {
    format!(
        r#"Scenario(protocol: Own({settings}), cluster: {{"server": ["s"]}}, until: "100ms", faults: [], {fields})"#
    )
}

fn new_program(folder: &Folder, name: &str) {
    folder.expect(0, &["new", name, "--protocol", "Own", "--language", "python"]);
    std::fs::remove_dir_all(folder.0.join(name).join("scenarios")).unwrap();
    folder.write(&format!("{name}/main.py"), PROGRAM);
}

/// Writes the folder of an outcome, with an input for each command.
fn write_inputs(folder: &Folder, outcome: &str) {
    new_program(folder, outcome);
    let write = |file: &str, text: &str| folder.write(&format!("{outcome}/{file}"), text);

    let condition = match outcome {
        "misspelt" => "each a: not a.wrnog",
        "vacuous" => "each a: if a.beats > 0 then a.wrong",
        _ => "each a: not a.wrong",
    };
    let (expect, always) = match outcome {
        "unjudged" => ("Holds(Agreement)".to_owned(), "Agreement".to_owned()),
        "unchecked" => (String::new(), String::new()),
        "livelock" => (READY.to_owned(), String::new()),
        _ => (format!("Always({condition:?})"), format!("{condition:?}")),
    };
    let habit = format!("habit: {outcome:?}");
    write("scenarios/it.ron", &scenario(&habit, &format!("expect: [{expect}]")));
    write("search.ron", &scenario(&habit, &format!("explore: (timeouts: 1, always: [{always}])")));

    write("conditions", condition);

    let (fact, term, end, read, echo) = match outcome {
        "broken" => ("BecameLeader", 1, "ok", 2, "''"),
        "unjudged" => ("BecameCandidate", 2, "info", 1, "body['echo']"),
        "error" => ("BecameLeader", 2, "ok", 1, "body['missing']"),
        _ => ("BecameLeader", 2, "ok", 1, "body['echo']"),
    };
    write(
        "log.jsonl",
        &format!(
            r#"{{"time":"2026-03-01T12:00:00Z","node":"n1","fact":"{fact}","term":1}}
{{"time":"2026-03-01T12:00:01Z","node":"n2","fact":"{fact}","term":{term}}}
"#
        ),
    );
    write(
        "history.edn",
        &format!(
            "{{:process 0, :type :invoke, :f :write, :value 1}}\n{{:process 0, :type :{end}, :f :write, :value 1}}\n\
             {{:process 1, :type :invoke, :f :read, :value nil}}\n{{:process 1, :type :{end}, :f :read, :value {read}}}\n"
        ),
    );
    write("echo.py", &super::read("examples/maelstrom/echo.py").replace(r#"= body["echo"]"#, &format!("= {echo}")));
}

#[test]
fn each_command_is_in_the_table_or_gives_no_verdict() {
    // Clap writes the completions from its own list of the commands.
    let completions = Folder::new("commands").expect(0, &["completions", "fish"]);
    let command = Regex::new(r#"needs_command" -f -a "([a-z-]+)""#).unwrap();
    let mut all: Vec<&str> = command.captures_iter(&completions).map(|found| found.extract::<1>().1[0]).collect();

    let in_table = TABLE.iter().filter_map(|(words, _)| words.split(' ').next());
    let mut known: Vec<&str> = in_table.chain(WITHOUT_VERDICT.split(' ')).collect();
    all.sort_unstable();
    known.sort_unstable();
    known.dedup();
    assert_eq!(all, known);
}

#[test]
fn each_command_has_the_status_of_its_outcome() {
    pessimist_testing::needs_python!();
    let folder = Folder::new("statuses");
    let mut wrong = Vec::new();

    for (column, outcome) in OUTCOMES.into_iter().enumerate() {
        write_inputs(&folder, outcome);

        for (words, statuses) in TABLE.iter().filter(|(_, statuses)| statuses[column] != NONE) {
            let words = words.replace("{}", outcome);
            let (status, text) = finish(&mut folder.command(&Vec::from_iter(words.split(' '))));
            if status != statuses[column] {
                wrong.push(format!("{words}: expected {}, found {status}\n{text}", statuses[column]));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_trace_of_an_error_shows_it_also_if_an_earlier_version_has_written_it() {
    pessimist_testing::needs_python!();
    let folder = Folder::new("trace of an error");
    write_inputs(&folder, "error");
    folder.expect(1, &["run", "error/scenarios/it.ron", "--program", "error", "--format", "jsonl", "--out", "new"]);
    assert_has(&folder.expect(1, &["run", "new"]), &["BROKEN  the protocol's code fails", "KeyError: 'ready'"]);

    let trace = folder.read("new");
    let (before, _) = trace.rsplit_once(r#","error":"#).unwrap();
    folder.write("old", &format!("{before}}}\n"));
    assert_has(&folder.expect(1, &["run", "old"]), &["BROKEN  the protocol's code fails"]);
}

#[test]
fn without_a_list_expect_only_a_single_run_needs_no_verdict() {
    pessimist_testing::needs_python!();
    let folder = Folder::new("only a story");
    new_program(&folder, "lab");
    folder.write("it.ron", &scenario("", ""));

    assert_has(&folder.expect(0, &["run", "it.ron", "--program", "lab"]), &["expects nothing"]);
    folder.expect(4, &["run", "it.ron", "--program", "lab", "--set", "expect=[]"]);
    folder.expect(4, &["sweep", "it.ron", "--program", "lab", "--seeds", "0..2"]);
}

#[test]
fn a_hunt_does_not_judge_a_goal_that_is_true_from_the_start() {
    pessimist_testing::needs_python!();
    let folder = Folder::new("true at once");
    new_program(&folder, "lab");
    folder.write("it.ron", &scenario(r#"beat: "7ms""#, r#"expect: [Eventually(that: "each a: not a.wrong")]"#));

    assert_has(&folder.expect(4, &["hunt", "it.ron", "--program", "lab", "--runs", "200"]), &["true from the start"]);
}

#[test]
fn a_sweep_of_a_lesson_begins_with_its_planned_violation() {
    let folder = Folder::new("planned");
    let sweep = ["sweep", "raft/paxos", "--variant", "stubborn", "--seeds", "0..4", "--out", "sweep"];

    for words in [&sweep[..], &["merge", "sweep"]] {
        let text = folder.expect(0, words);
        assert!(text.starts_with("PLANNED  Violated(Agreement) occurs in 4 of 4 seeds\n"), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_livelock_fails_whatever_its_period_and_a_single_lapse_does_not() {
    let folder = Folder::new("periods");
    new_program(&folder, "lab");

    // Only the first seed of a sweep is watched far beyond its end, so the number of failing seeds can be 1.
    let cases = [
        (r#"habit: "livelock", period: "300ms""#, 1, "0 as expected, 2 not"),
        (r#"habit: "livelock", period: "100h""#, 1, "0 as expected, 2 not"),
        (r#"habit: "livelock", period: "20s", beat: "20ms""#, 1, "1 as expected, 1 not"),
        (r#"habit: "counts", beat: "20ms""#, 1, "1 as expected, 1 not"),
        (r#"habit: "once", period: "3s""#, 0, "2 as expected"),
        (r#"habit: "once", period: "3s", beat: "20ms""#, 0, "2 as expected"),
    ];
    for (settings, status, seeds) in cases {
        folder.write("it.ron", &scenario(settings, &format!("expect: [{READY}]")));
        assert_has(&folder.expect(status, &["sweep", "it.ron", "--program", "lab", "--seeds", "0..2"]), &[seeds]);

        for command in [&["run", "it.ron"][..], &["hunt", "it.ron", "--runs", "3"]] {
            let text = folder.expect(status, &[command, &["--program", "lab"]].concat());
            assert_eq!(text.contains("livelock"), status == 1, "{settings}: {text}");
        }
    }
}
