//! `judge`: the logs of real services get the simulator's verdicts, and whatever is wrong with a log is named.

use super::{execute, stdout, tempdir};
use pessimist::scenario::{Scenario, library};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// 2026-03-01T12:00:00Z, in nanoseconds since 1970.
const NOON: u64 = 1_772_366_400_000_000_000;

pub fn write(name: &str, text: &str) -> String {
    write_bytes(name, text.as_bytes())
}

pub fn write_bytes(name: &str, bytes: &[u8]) -> String {
    let folder = tempdir().join("services");
    std::fs::create_dir_all(&folder).expect("a folder can be made");
    std::fs::write(folder.join(name), bytes).expect("the folder is there");
    folder.join(name).to_str().expect("the path is UTF-8").to_owned()
}

/// Returns the exit status, and both outputs as one line.
pub fn outcome(arguments: &[&str]) -> (i32, String) {
    let output = execute(arguments);
    let text = String::from_utf8([output.stdout, output.stderr].concat()).expect("the output is UTF-8");
    (output.status.code().expect("it exits by itself"), pessimist_testing::on_one_line(&text))
}

/// Writes a log from lines such as `0.5 n1 Sent "id":1,"to":"n2"`, with seconds after noon.
pub fn log(name: &str, lines: &[&str]) -> String {
    let line = |line: &&str| {
        let parts: Vec<&str> = line.splitn(4, ' ').collect();
        let time = (NOON / 1_000_000_000) as f64 + parts[0].parse::<f64>().expect("a time");
        let fields = parts.get(3).map_or(String::new(), |fields| format!(",{fields}"));
        format!(
            "{{\"level\":\"info\",\"time\":{time},\"node\":\"{}\",\"fact\":\"{}\"{fields}}}\n",
            parts[1], parts[2]
        )
    };
    write(name, &lines.iter().map(line).collect::<String>())
}

#[track_caller]
pub fn check(file: &str, promise: &str, status: i32, phrases: &[&str]) {
    let (found, text) = outcome(&["judge", file, "--promise", promise]);
    assert!(found == status && phrases.iter().all(|phrase| text.contains(phrase)), "{found}: {text}");
}

/// Converts a value of a trace to the notation of programs.
fn plain(value: &Value) -> Value {
    match value {
        Value::String(word) if word == "none" || word == "Absent" => Value::Null,
        Value::Array(items) => items.iter().map(plain).collect(),
        Value::Object(fields) => {
            match ["Int", "Text", "List", "Number", "Vector"].iter().find_map(|tag| fields.get(*tag)) {
                Some(inner) => plain(inner),
                None => Value::Object(fields.iter().map(|(name, value)| (name.clone(), plain(value))).collect()),
            }
        }
        other => other.clone(),
    }
}

fn variant_of(value: &Value) -> (&str, Value) {
    let (name, content) = value.as_object().and_then(|fields| fields.iter().next()).expect("it has a name");
    (name, plain(content))
}

/// Returns what a service would log for an event of a trace.
fn logged(event: &Value) -> Option<(&str, Value)> {
    Some(match event["event"].as_str()? {
        "boot" => ("Started", json!({})),
        "send" => ("Sent", json!({"id": event["id"], "to": event["to"], "kind": event["kind"]})),
        "deliver" => ("Received", json!({"id": event["causes"].as_array()?.last()})),
        "fault" if event["fault"].get("Crash").is_some() => ("Crashed", json!({})),
        "fault" if event["fault"].get("Wipe").is_some() => ("Wiped", json!({})),
        "fact" => match variant_of(&event["fact"]) {
            ("Note", text) => ("Note", json!({"text": text})),
            fact => fact,
        },
        "operation" => {
            let (kind, content) = variant_of(&event["operation"]["op"]);
            let mut fields = match kind {
                "Put" | "Append" => json!({"key": content[0], "value": content[1]}),
                "Cas" => json!({"key": content["key"], "expected": content["expected"], "value": content["new"]}),
                "Do" => json!({"task": content[0], "value": content[1]}),
                "Broadcast" => json!({"value": content}),
                _ => json!({"key": content}),
            };
            (fields["kind"], fields["operation"]) = (kind.into(), event["operation"]["id"].clone());
            ("Called", fields)
        }
        _ if event.get("timer").is_some() => ("TimerFired", json!({})),
        _ => return None,
    })
}

/// Writes a file for each node of a trace. The clock of each node is `skew` ahead of the previous one's.
fn files_of(events: &[Value], skew_nanos: u64) -> Vec<String> {
    let mut files: BTreeMap<&str, (u64, String)> = BTreeMap::new();
    for (event, (fact, with)) in events.iter().filter_map(|event| Some((event, logged(event)?))) {
        let (node, ahead) = (event["node"].as_str().expect("it has a node"), files.len() as u64 * skew_nanos);
        let (ahead, text) = files.entry(node).or_insert((ahead, String::new()));
        let time = NOON + *ahead + event["time"].as_u64().expect("it has a time");
        *text += &format!("{}\n", json!({"time": time, "node": node, "fact": fact, "with": with}));
    }
    files.iter().map(|(node, (_, text))| write(&format!("{node}.log"), text)).collect()
}

#[test]
#[ignore = "slow"]
fn logs_of_simulated_runs_get_the_verdicts_of_the_simulator() {
    // With each scenario, whether its promises are independent of clocks.
    let scenarios = [
        ("raft/forgotten-vote", true),
        ("raft/figure-8", true),
        ("raft/paxos", true),
        ("raft/stale-read", false),
        ("time/lease-and-pause", false),
        ("broadcast/causal", false),
        ("order/lamport", false),
        ("order/snapshot", false),
        ("replication/split-brain-merge", false),
        ("local-first/plane", false),
    ];
    let mut verdicts = [0, 0];
    for (name, is_timeless) in scenarios {
        let scenario =
            Scenario::parse(name, library::find(name).expect("it is built in"), None).expect("it is valid");
        let variants = scenario.variants.iter().map(|variant| vec!["--variant", variant]);
        for options in [vec![], vec!["--seed", "2"]].into_iter().chain(variants.take(2)) {
            let trace = stdout(&[&["run", name, "--format", "jsonl"], options.as_slice()].concat());
            let lines: Vec<Value> = trace.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
            let (footer, events) = lines[1..].split_last().expect("it has a footer");
            let files = files_of(events, if is_timeless { 700_000_000 } else { 0 });
            for verdict in footer["verdicts"].as_array().expect("a list").iter().filter(|it| it["judged"] != false) {
                let claim = verdict["claim"].as_str().and_then(|claim| claim.strip_suffix(')')?.split_once('('));
                let Some((expected @ ("Holds" | "Violated"), promise)) = claim else { continue };
                let is_broken = (expected == "Holds") != (verdict["holds"] == true);
                let files = files.iter().map(String::as_str);
                let (status, text) =
                    outcome(&["judge", "--promise", promise].into_iter().chain(files).collect::<Vec<_>>());
                assert_eq!(status, i32::from(is_broken), "{name} {options:?} {promise}: {text}");
                verdicts[usize::from(is_broken)] += 1;
            }
        }
    }
    assert!(verdicts.iter().all(|count| *count >= 15), "held and broken: {verdicts:?}");
}

#[test]
fn messages_order_events_before_clocks_do() {
    let (first, second) = ("1 a Acquired \"token\":1", "1.5 b Acquired \"token\":2");
    let release = "2 a Released \"token\":1";
    check(&log("apart.log", &[first, second, release]), "MutualExclusion", 1, &["rests on the nodes' clocks"]);
    let told = [first, r#"1.4 b Received "id":"m""#, second, release, r#"2.1 a Sent "id":"m","to":"b""#];
    check(&log("told.log", &told), "MutualExclusion", 0, &["receive dated before its send", "told.log:2"]);
}

#[test]
fn a_promise_with_nothing_to_judge_does_not_pass() {
    let file = log("leader.jsonl", &["1 n1 BecameLeader \"term\":1"]);
    check(&file, "ElectionSafety", 0, &[]);
    check(&file, "RaftSafety", 4, &["nothing to judge"]);
    check(&file, "ElectionSafty", 2, &["nearest: ElectionSafety"]);
    let (status, text) = outcome(&["judge", &file]);
    assert!(status == 4 && text.contains("SinglePrimary") && !text.contains("RaftSafety"), "{text}");
}

#[test]
fn a_late_fact_is_not_told_as_the_effect_of_a_message() {
    let lines = [r#"1 a Sent "id":1,"to":"b""#, r#"1.001 b Received "id":1"#, "3 b BecameLeader \"term\":1"];
    check(&log("late.log", &lines), "ElectionSafety", 0, &["2.000 b LEADS term 1"]);
}

#[test]
fn a_delivery_without_a_message_is_explained_by_its_broadcast() {
    let file = log("delivery.log", &["1 a Broadcast \"value\":1", r#"2 a Delivered "from":"a","value":1"#]);
    assert!(stdout(&["why", &file, "e2"]).contains("a broadcasts 1"));
}

#[test]
fn numbers_and_wrappers_of_loggers_are_read() {
    let lines = [
        r#"db-1  | {"time":1772366400,"node":1.0,"fact":"BecameLeader","term":"7","load":NaN,"msg":"\"NaN"}"#,
        r#"{"log":"{\"node\":2,\"fact\":\"BecameLeader\",\"term\":7.0}\n","time":"2026-03-01T12:00:01Z"}"#,
        r#"{"time":1772366402,"node":3,"fa"#,
    ];
    check(&write("wrapped.log", &lines.join("\r\n")), "ElectionSafety", 1, &["two leaders in term 7", "cut off"]);
}

#[test]
fn a_restart_implies_a_crash() {
    let lines = ["1 n1 BecameLeader \"term\":1", "2 n2 BecameLeader \"term\":2", "3 n1 Started"];
    check(&log("killed.log", &lines), "SinglePrimary", 0, &["restart but no crash"]);
    check(&log("alive.log", &lines[..2]), "SinglePrimary", 1, &[]);
}

#[test]
fn printed_commands_open_the_same_log() {
    let first = log("first.log", &["1 db.east.example.org BecameLeader \"term\":1"]);
    let second = log("second.log", &["2 db.west.example.org BecameLeader \"term\":1"]);
    let story = stdout(&["judge", &first, &second, "--promise", "ElectionSafety"]);
    assert!(story.contains("db.west.example.org") && !story.contains("seed"), "{story}");
    let why = story.lines().rev().find_map(|line| line.trim().strip_prefix("pessimist why ")).expect("it is offered");
    let (status, text) = outcome(
        &["why"].into_iter().chain(why.split(' ').map(|it| it.trim_matches(['\'', '"']))).collect::<Vec<_>>(),
    );
    assert!(status == 0 && text.contains("term 1"), "{text}");
    assert!(stdout(&["run", &first, &second, "--format", "svg"]).contains("<svg"));
    let narrated = stdout(&["judge", &first, &second, "--promise", "ElectionSafety", "--narrate"]);
    assert!(!narrated.contains("seed") && !narrated.contains("true seconds"), "{narrated}");
}

#[test]
fn times_are_read_as_loggers_write_them() {
    let with_time = |time: &str| {
        write("time.log", &format!("starting\n{{\"ts\":{time},\"node\":1,\"fact\":\"Decided\",\"value\":1}}"))
    };
    let numbers =
        ["1772366400.25", "1772366400250", "1772366400250000", "\"1772366400250000000\"", "1.77236640025e9"];
    for time in numbers.into_iter().chain(["\"2026-03-01T12:00:00.25Z\"", "\"2026-03-01 06:30:00,250-0530\""]) {
        check(&with_time(time), "Agreement", 0, &["2026-03-01T12:00:00.25Z", "1 line without a fact"]);
    }
    check(&with_time("\"2026-03-01T12:00:00\""), "Agreement", 3, &["time.log:2: expected a time with its zone"]);
    for time in
        ["12.5", "-1", "1e300", "\"2026-02-30T12:00:00Z\"", "\"01/02/2026\"", "\"2026-03-01T12:00:0é\"", "null"]
    {
        check(&with_time(time), "Agreement", 3, &["time.log:2: expected a time"]);
    }
}

#[test]
fn mistakes_are_named_with_their_line() {
    let (send, receive) = (r#"1 a Sent "id":1,"to":"b""#, r#"1 b Received "id":1"#);
    let cases: [(&[&str], &str); 11] = [
        (&["1 a BecameLeeder \"term\":1"], ":1: there is no fact \"BecameLeeder\" nearest: BecameLeader"),
        (&["1 a BecameLeader \"trem\":1"], ":1: an event has no field \"trem\" nearest: term"),
        (&[r#"1 a Applied "index":1,"entry":1,"operaton":1"#], "nearest: operation"),
        (&["1 a BecameLeader \"term\":1,"], ":1 is a line with a fact that is damaged or not in JSON"),
        (&[r#"1 a Inserted "text":"ab","letters":[1]"#], "an id for each of the 2 letters"),
        (&[r#"1 a Inserted "text":"ab","letters":[1,1]"#], "shows the letter 1 already"),
        (&[send, send], "has the message \"1\" too"),
        (&[send, r#"1 c Received "id":1"#], "sends this message to another node, b"),
        (&[r#"1 a Received "id":2"#, send, receive, r#"1 b Sent "id":2,"to":"a""#], "form a cycle"),
        (&["1 a Crashed", send], ":2: this node has crashed"),
        (&["3 a Started", "2 a Crashed", "1 a Started"], "write the oldest line first"),
    ];
    for (lines, phrase) in cases {
        check(&log("mistake.log", lines), "ElectionSafety", 3, &[phrase]);
    }
}

#[test]
fn impossible_facts_get_a_verdict() {
    let lines = [
        r#"1 a BecameLeader "term":9223372036854775807"#,
        r#"2 a Appended "index":1000000000000000000,"term":1,"entry":18446744073709551615,"operation":"x""#,
        r#"3 a Committed "index":1000000000000000000,"term":1"#,
        r#"4 a Applied "index":1000000000000000000,"entry":1"#,
        r#"5 b Applied "index":1000000000000000000,"entry":2"#,
        r#"6 b Voted "term":0,"candidate":"nobody""#,
        r#"7 b Received "id":7"#,
    ];
    let phrases = ["No line is from nobody", "whose send is not in the log", "Facts are missing"];
    check(&log("impossible.log", &lines), "RaftSafety", 1, &phrases);
}

#[test]
fn the_book_shows_the_code_of_the_examples() {
    let page = include_str!("../../../book/src/judging-a-service.md");
    let python = ("```python\n", include_str!("../../../examples/service_log/lock.py"));
    for (fence, example) in [python, ("```javascript\n", include_str!("../../../examples/service_log/lock.mjs"))] {
        let (code, _) =
            page.split_once(fence).and_then(|(_, rest)| rest.split_once("```")).expect("the page has code");
        assert!(example.contains(code), "{code}");
    }
}
