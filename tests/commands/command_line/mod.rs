//! Tests of the command line as a user sees it: golden stories and traces, exit codes, and a real terminal.
#![expect(clippy::disallowed_methods, reason = "a terminal needs a short pause between two keys")]

use pessimist_testing::{all_cases, pessimist, sample, say_not_run};
use std::io::Write;
use std::process::{Command, Output, Stdio};

mod assumptions;
mod but_words;
mod card;
mod copies;
mod course_words;
mod curves;
mod differences;
#[cfg(unix)]
mod downloads;
mod early_ends;
mod event_names;
mod faults;
mod files;
#[cfg(unix)]
mod gradebooks;
mod grading;
#[cfg(unix)]
mod handing_in;
mod help;
mod histories;
mod history_files;
#[cfg(unix)]
mod large_class;
mod logs;
#[cfg(unix)]
mod marks_folder;
mod measures;
mod moments;
mod names;
mod near_misses;
mod options;
mod own_words;
mod proofs;
#[cfg(unix)]
mod secrets;
mod sentences;
mod service_evidence;
mod service_libraries;
mod services;
mod settings;
mod stored_results;
mod stories;
mod sweeps;
mod verdicts;
mod what_to_type;
mod why;
mod why_pair;
#[cfg(unix)]
mod zips;

fn execute(arguments: &[&str]) -> Output {
    let mut command = pessimist(arguments);
    command.output().expect("the program can be started")
}

fn stdout(arguments: &[&str]) -> String {
    String::from_utf8(execute(arguments).stdout).expect("the output is UTF-8")
}

fn stdout_and_exit(arguments: &[&str]) -> (String, i32) {
    let output = execute(arguments);
    (
        String::from_utf8(output.stdout).expect("the output is UTF-8"),
        output.status.code().expect("it exits by itself"),
    )
}

fn exit(arguments: &[&str]) -> i32 {
    execute(arguments).status.code().expect("the program exits by itself")
}

#[test]
fn golden_stories() {
    for name in ["start/two-generals", "raft/leader-crash", "raft/forgotten-vote", "broadcast/total-order"] {
        insta::assert_snapshot!(name.replace('/', "-"), stdout(&["run", name]));
    }
}

#[test]
fn golden_traces() {
    insta::assert_snapshot!("trace-jsonl", stdout(&["run", "start/two-generals", "--format", "jsonl"]));
    insta::assert_snapshot!("trace-log", stdout(&["run", "start/silence-means-unknown", "--format", "log"]));
}

/// Shrinks a failing run. The result must not depend on the number of threads, and the small scenario must meet its expectations.
#[test]
#[ignore = "slow"]
fn golden_shrink() {
    let file = tempdir().join("small.ron");
    let path = file.to_str().expect("the path is UTF-8");
    let printed = stdout(&["shrink", "raft/forgotten-vote", "--jobs", "1"]);
    assert_eq!(printed, stdout(&["shrink", "raft/forgotten-vote", "--jobs", "3"]));
    assert_eq!(exit(&["shrink", "raft/forgotten-vote", "--jobs", "3", "--out", path]), 0);
    let text = std::fs::read_to_string(&file).expect("it was written");
    insta::assert_snapshot!("shrink", format!("{printed}\n{}", text.replace(path, "small.ron")));
    assert_eq!(exit(&["run", path]), 0);
    assert_eq!(exit(&["shrink", path]), 0);
    assert_eq!(exit(&["shrink", "raft/happy-path"]), 1);
}

/// Explains events that a student is likely to ask about first, from every chapter.
#[test]
fn golden_reasons() {
    let asked = [
        "why start/two-generals e12",
        "why start/silence-means-unknown e28",
        "why time/lease-and-pause e45",
        "why time/lease-and-pause e62",
        "why time/skewed-writes e30",
        "why order/lamport e16",
        "why broadcast/causal e20",
        "why broadcast/causal --variant causal e22",
        "why broadcast/total-order e15",
        "why broadcast/gossip e94",
        "why raft/leader-crash e778",
        "why raft/cloudflare-2020 e8248",
        "why transactions/backup e33",
        "why raft/leader-crash e778 --all",
        "why start/two-generals e12 --format json",
        "why-not start/silence-means-unknown returned account+=30",
        "why-not broadcast/total-order delivered second",
        "why-not broadcast/causal --variant causal delivered Yes! c --at 0.018s",
        "why-not raft/leader-crash committed 5",
        "why-not raft/leader-crash leader --at 1.1s",
        "why-not raft/leader-crash returned y=7 --at 1.05s",
        "why-not raft/minority-partition committed 3 --at e456",
        "why-not raft/majority-partition leader --at 1.5s",
        "why-not raft/figure-8 committed 2 --at e105",
    ];
    let printed = asked.map(|command| {
        let words: Vec<&str> = command.split(' ').collect();
        let printed = stdout(&words);
        assert!(
            words.contains(&"json") || printed.lines().all(|line| line.len() <= 80 || line.starts_with("A")),
            "{printed}"
        );
        format!("$ pessimist {command}\n{printed}")
    });
    insta::assert_snapshot!("reasons", printed.join("\n"));
}

/// Covers searches that find a violation, find nothing, miss a goal, or reach a limit.
#[test]
#[ignore = "slow"]
fn golden_searches() {
    let asked = [
        ("explore raft/search-forgotten-vote", 0),
        ("explore raft/search --variant one-timeout", 0),
        ("explore start/search-two-generals --variant nine", 0),
        ("explore time/search-lease", 0),
        ("explore replication/search-quorum", 0),
        ("explore raft/search-mutants --variant sync-holds-handler --max-states 2000", 1),
        ("explore raft/search-mutants --max-depth 4", 0),
        ("explore raft/search --variant slow-disks --manner walk --walks 50", 0),
        ("explore tests/data/search-vacuous.ron", 1),
        ("explore tests/data/search-vacuous.ron --variant missed", 1),
        ("explore tests/data/search-vacuous.ron --variant round", 1),
        ("explore raft/search-mutants --variant heartbeat-skips-consistency-check --format json", 0),
    ];
    let printed = asked.map(|(command, code)| {
        let words: Vec<&str> = command.split(' ').collect();
        let output = execute(&words);
        let printed = String::from_utf8(output.stdout).expect("the output is UTF-8");
        assert_eq!(output.status.code(), Some(code), "{command}: {printed}");
        let is_fine = |line: &str| line.is_ascii() && (line.len() <= 80 || line.contains("pessimist "));
        assert!(words.contains(&"json") || printed.lines().all(is_fine), "{printed}");
        let again = execute(&[&words[..], &["--jobs", "1"]].concat());
        assert_eq!(String::from_utf8_lossy(&again.stdout), printed, "{command}, with one thread");
        format!("$ pessimist {command}\n{printed}")
    });
    insta::assert_snapshot!("searches", printed.join("\n"));
}

#[test]
fn the_result_of_a_search_is_an_ordinary_scenario() {
    let folder = tempdir();
    let (found, trace) = (folder.join("found.ron"), folder.join("found.jsonl"));
    let (found, trace) = (found.to_str().expect("UTF-8"), trace.to_str().expect("UTF-8"));
    let broken = [
        ("start/search-two-generals", "nine"),
        ("raft/search-mutants", "commits-old-term"),
        ("raft/search-mutants", "sync-holds-handler"),
    ];
    for (name, variant) in broken.into_iter().take(if all_cases() { 3 } else { 2 }) {
        assert_eq!(exit(&["explore", name, "--variant", variant, "--out", found]), 0);
        let story = stdout(&["run", found]);
        assert!(story.contains("as expected: ") && story.contains("\ndigest "), "{story}");
        assert_eq!(exit(&["run", found]), 0, "{story}");
        assert_eq!(exit(&["run", found, "--format", "jsonl", "--out", trace]), 0);
        assert_eq!(exit(&["replay", trace]), 0);
        let event = story.lines().find_map(|line| Some(line.split_once(" --at ")?.1)).expect("the event is named");
        assert!(stdout(&["why", found, event]).contains(event), "{story}");
    }
    let others = ["time/search-lease", "replication/search-quorum", "raft/search-forgotten-vote"];
    for name in others.into_iter().take(if all_cases() { 3 } else { 1 }) {
        assert_eq!(exit(&["explore", name, "--out", found]), 0);
        assert_eq!(exit(&["run", found]), 0, "{name}");
    }
}

#[test]
fn golden_exports() {
    for format in ["shiviz", "mermaid", "svg", "html", "perfetto"] {
        let name = format!("export-{format}");
        let exported = stdout(&["run", "start/two-generals", "--format", format]);
        insta::assert_snapshot!(name, without_player(&exported));
    }
}

/// Removes the player from a page, because it is the same in all pages.
fn without_player(page: &str) -> String {
    let (mut rest, mut kept) = (page, String::new());
    for (from, until) in [("<style>\n", "</style></head>"), ("<script>\n", "</script></body>")] {
        let Some((before, player)) = rest.split_once(from) else { break };
        let after = player.find(until).expect("every opening tag has a closing one");
        kept += &format!("{before}{from}...\n");
        rest = &player[after..];
    }
    kept + rest
}

#[test]
fn stats_reads_an_exported_log() {
    let path = tempdir().join("crash.log");
    let name = path.to_str().expect("the path is UTF-8");
    assert_eq!(exit(&["run", "raft/leader-crash", "--format", "shiviz", "--out", name]), 0);
    let numbers: serde_json::Value = serde_json::from_str(&stdout(&["stats", name, "--format", "json"])).unwrap();
    let hosts: Vec<&String> = numbers["hosts"].as_object().expect("the hosts are an object").keys().collect();
    assert_eq!((hosts.len(), &numbers["lines_of_no_event"]), (6, &serde_json::json!(0)));
    let printed = execute(&["view", name]);
    assert_eq!(printed.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&printed.stderr).contains(&format!("pessimist stats {name}")));
}

#[test]
fn stats_of_the_log_of_another_system() {
    let log = "tests/data/kitchen.log";
    let expression = r"(?<date>\S+) (?<host>\w+) +(?<clock>\{.*\}) (?<event>.*)";
    insta::assert_snapshot!("stats", stdout(&["stats", log, "--regex", expression]));
    let wrong = execute(&["stats", log]);
    assert_eq!(wrong.status.code(), Some(3));
    assert!(String::from_utf8_lossy(&wrong.stderr).contains(":1: "), "{wrong:?}");
}

#[test]
fn the_caption_of_a_picture_contains_its_command() {
    let command = "run raft/leader-crash --seed 42 --format svg --from 980ms --until 1s";
    let picture = stdout(&command.split(' ').collect::<Vec<_>>());
    let caption = |wanted: &str| picture.lines().filter(|line| line.contains(wanted)).count();
    assert_eq!(caption(&format!(">pessimist {command}; ")), 1, "{picture}");
    let trace = stdout(&["run", "raft/leader-crash", "--until", "1s", "--format", "jsonl"]);
    let times = trace.lines().skip(1).filter_map(|line| serde_json::from_str::<serde_json::Value>(line).ok());
    let times: Vec<u64> = times.filter_map(|event| event["time"].as_u64()).collect();
    let shown = times.iter().filter(|time| **time >= 980_000_000).count();
    assert!(shown > 0 && shown < times.len());
    assert_eq!(caption(&format!("; {shown} of {} events, ", times.len())), 1, "{picture}");
}

#[test]
fn the_error_for_a_long_picture_suggests_a_shorter_period() {
    let printed = execute(&["run", "raft/leader-crash", "--until", "30s", "--format", "svg"]);
    let said = String::from_utf8_lossy(&printed.stderr).into_owned();
    assert_eq!(
        (printed.status.code(), said.contains("narrow it:  pessimist run raft/leader-crash")),
        (Some(2), true),
        "{said}"
    );
    // Mermaid draws nothing if a diagram has too many characters.
    let printed = execute(&["run", "raft/leader-crash", "--format", "mermaid", "--until", "6s"]);
    let said = String::from_utf8_lossy(&printed.stderr).into_owned();
    let until = said.trim().rsplit(' ').next().expect("the suggestion ends with a time");
    assert_eq!((printed.status.code(), said.contains("at most 50,000 characters")), (Some(2), true), "{said}");
    assert_eq!(exit(&["run", "raft/leader-crash", "--format", "mermaid", "--until", until]), 0, "{said}");
    assert_eq!(exit(&["run", "start/two-generals", "--from", "1s"]), 2);
    assert_eq!(exit(&["run", "start/two-generals", "--from", "1h", "--format", "svg"]), 2);
}

#[test]
#[ignore = "slow"]
fn the_command_that_a_refused_picture_offers_draws_one() {
    // The first run is beyond both limits, and the second is longer than its scenario.
    for (refused, start) in [
        (&["run", "raft/nemesis", "--format", "mermaid"][..], "sequenceDiagram"),
        (&["run", "raft/leader-crash", "--format", "svg", "--until", "30s"], "<svg"),
    ] {
        let said = String::from_utf8_lossy(&execute(refused).stderr).into_owned();
        let (_, offered) = said.split_once("narrow it:  pessimist ").expect(&said);
        let printed = execute(&offered.split_whitespace().collect::<Vec<_>>());
        assert!(printed.stdout.starts_with(start.as_bytes()), "{said}{}", String::from_utf8_lossy(&printed.stderr));
    }
}

#[test]
#[ignore = "slow"]
fn a_story_is_at_most_60_lines_of_80_columns() {
    let story = stdout(&["run", "raft/leader-crash"]);
    assert!(story.lines().count() <= 60, "{story}");
    let long = story.lines().find(|line| line.len() > 80 || !line.is_ascii());
    assert_eq!(long, None);
}

#[test]
#[ignore = "slow"]
fn golden_narrations() {
    for name in ["raft/leader-crash", "start/two-generals"] {
        let printed = stdout(&["run", name, "--narrate"]);
        insta::assert_snapshot!(format!("narration_{}", name.replace('/', "_")), printed);
    }
}

#[test]
fn a_narration_contains_only_text_that_can_be_read_aloud() {
    // The first scenario of each chapter, and some with long narrations.
    let names = [
        "start/no-shared-now",
        "time/drift",
        "order/lamport",
        "broadcast/causal",
        "raft/forgotten-vote",
        "replication/async-failover",
        "replication/quorum",
        "replication/cart",
        "time/redlock",
        "order/snapshot",
    ];
    for name in names {
        let printed = stdout(&["run", name, "--narrate"]);
        assert!(printed.lines().count() > 8, "{name}");
        for line in printed.lines() {
            let is_command = line.contains("pessimist");
            assert!(line.is_ascii() && !line.contains("  ") && !line.trim().is_empty(), "{name}: {line:?}");
            if is_command {
                continue;
            }
            assert!(line.ends_with(['.', '?', '!', ':']), "{name}: {line:?}");
            let signs = ['>', '<', '=', '*', '|', '[', ']', '{', '}', '~', '#', '%'];
            assert!(!line.contains(signs), "{name}: {line:?}");
        }
    }
    assert_eq!(exit(&["run", "raft/leader-crash", "--narrate", "--format", "log"]), 2);
}

#[test]
fn exit_codes_match_the_outcome() {
    assert_eq!(exit(&["run", "start/two-generals"]), 0);
    assert_eq!(exit(&["run", "raft/nothing"]), 3);
    assert_eq!(exit(&["run", "start/two-generals", "--variant", "nothing"]), 3);
    assert_eq!(exit(&["frobnicate"]), 2);
    assert_eq!(exit(&["sweep", "start/two-generals", "--seeds", "5..5"]), 2);
    assert_eq!(exit(&["why", "start/two-generals", "e99999"]), 2);
    assert_eq!(exit(&["why-not", "raft/leader-crash", "committed", "5"]), 0);
    assert_eq!(exit(&["why-not", "raft/leader-crash", "frobnicated"]), 2);
    assert_eq!(exit(&["sweep", "start/two-generals", "--seeds", "0..5"]), 0);
}

#[test]
fn a_trace_replays_and_a_damaged_trace_is_refused() {
    let folder = tempdir();
    let path = folder.join("trace.jsonl");
    let name = path.to_str().expect("the path is UTF-8");
    assert_eq!(exit(&["run", "raft/leader-crash", "--format", "jsonl", "--out", name]), 0);
    assert_eq!(exit(&["replay", name]), 0);
    let trace = std::fs::read_to_string(&path).unwrap();
    let lines: Vec<&str> = trace.lines().collect();
    let middle = lines.len() / 2;
    let tampered = trace.replacen(lines[middle], &lines[middle].replacen("\"lamport\":", "\"lamport\":9", 1), 1);
    let without: Vec<&str> = lines[..middle].iter().chain(&lines[middle + 1..]).copied().collect();
    let damaged = [
        (tampered, format!("e{} is the first event that differs", middle - 1)),
        (lines[..middle].join("\n"), format!("it ends before e{}", middle - 1)),
        (without.join("\n"), format!("e{} is the first event that differs", middle - 1)),
        (trace.replacen("\"version\":1", "\"version\":7", 1), "a trace of version 7".to_owned()),
        (lines[1..].join("\n"), "is not the header of a trace".to_owned()),
        (String::new(), "is empty".to_owned()),
    ];
    for (text, printed) in damaged {
        std::fs::write(&path, text).unwrap();
        let output = execute(&["replay", name]);
        let said = format!("{}{}", String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
        assert!(matches!(output.status.code(), Some(1 | 3)) && said.contains(&printed), "{printed}: {said}");
    }
}

#[test]
fn the_number_of_jobs_does_not_change_the_report_of_a_sweep() {
    // Seed 30 violates a property.
    let seeds = if all_cases() { "20..40" } else { "28..32" };
    let sweep = |jobs| {
        stdout(&["sweep", "raft/nemesis", "--variant", "vote-not-persisted", "--seeds", seeds, "--jobs", jobs])
    };
    assert_eq!(sweep("1"), sweep("2"));
}

#[test]
fn golden_comparisons() {
    let variants = |more: &[&str]| {
        let words = ["compare", "time/lease-and-pause", "--variants", "--seeds", "0..20"];
        stdout(&[&words[..], more].concat())
    };
    let table = variants(&["--plot", "--ascii"]);
    assert!(table.lines().all(|line| line.is_ascii() && (line.len() <= 80 || line.starts_with("NEXT"))), "{table}");
    insta::assert_snapshot!("compare", table);
    insta::assert_snapshot!("compare-json", variants(&["--format", "json"]));
    insta::assert_snapshot!("compare-svg", variants(&["--format", "svg"]));
}

#[test]
fn the_number_of_jobs_does_not_change_a_comparison() {
    let compare = |jobs| {
        let words = ["raft/leader-crash", "raft/rough-network", "--seeds", "0..8", "--format", "json", "--values"];
        stdout(&[&["compare"], &words[..], &["--jobs", jobs]].concat())
    };
    let one = compare("1");
    assert_eq!(one, compare("2"));
    for line in one.lines() {
        let world: serde_json::Value = serde_json::from_str(line).expect("each line is an object");
        let available = &world["measures"]["available_percent"];
        let number = |name: &str| available[name].as_f64().expect("a number");
        assert!(number("low") <= number("mean") && number("mean") <= number("high"), "{line}");
        assert_eq!(available["values"].as_array().map(Vec::len), Some(8));
    }
}

#[test]
fn invalid_comparisons_are_refused() {
    let seeds = ["--seeds", "0..3"];
    let compare = |words: &[&str]| execute(&[&["compare"], words, &seeds].concat());
    let unknown = compare(&["time/lease-and-pause", "--variant", "fencd"]);
    let said = String::from_utf8_lossy(&unknown.stderr).into_owned();
    assert_eq!((unknown.status.code(), said.contains("nearest: fenced")), (Some(3), true), "{said}");
    assert_eq!(compare(&["raft/nothing"]).status.code(), Some(3));
    assert_eq!(compare(&[]).status.code(), Some(2));
    assert_eq!(exit(&["compare", "start/two-generals"]), 0, "the seeds have a default");
    assert_eq!(compare(&["start/two-generals"]).status.code(), Some(0), "a single scenario is a table with one row");
}

/// Starts the program, and interrupts it as Ctrl-C does, once it handles that signal and `ready` has returned.
#[cfg(target_os = "linux")]
fn interrupted(arguments: &[&str], ready: impl FnOnce(&mut std::process::Child)) -> (Option<i32>, String) {
    let mut command = pessimist(arguments);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("the program can be started");
    let listens = |status: String| {
        let caught = status.lines().find_map(|line| line.strip_prefix("SigCgt:"))?;
        Some(u64::from_str_radix(caught.trim(), 16).ok()? & 2 != 0)
    };
    let path = format!("/proc/{}/status", child.id());
    while !std::fs::read_to_string(&path).ok().and_then(listens).expect("the system reports the process's signals") {
        std::thread::sleep(std::time::Duration::from_millis(5));
    }
    // Keep the input open until the program has exited. Otherwise the program would read the end of its input.
    let _input = child.stdin.take();
    ready(&mut child);
    let killed = Command::new("kill").args(["-INT", &child.id().to_string()]).status();
    assert!(killed.expect("`kill` is installed").success());
    let output = child.wait_with_output().expect("the program exits by itself");
    (output.status.code(), String::from_utf8_lossy(&output.stderr).into_owned())
}

#[test]
#[cfg(target_os = "linux")]
#[ignore = "slow"]
fn an_interrupted_command_reports_its_progress() {
    use std::io::Read;
    // It is not visible from outside when these commands start to work, but an earlier interrupt ends them in the same way.
    let seeds = ["--seeds", "0..100000"];
    for command in [&["sweep", "raft/nemesis"][..], &["compare", "raft/nemesis", "raft/leader-crash"]] {
        let (code, said) = interrupted(&[command, &seeds].concat(), |_| {
            std::thread::sleep(std::time::Duration::from_millis(500));
        });
        assert_eq!((code, said.contains("interrupted")), (Some(130), true), "{command:?}: {said}");
    }
    // A command that waits for input exits at once.
    let waits = interrupted(&["check-history", "-", "--model", "kv"], |_| {});
    assert_eq!(waits, (Some(130), "\ninterrupted\n".to_owned()));
    // The first lines of output show that the run has started.
    let long = ["run", "raft/nemesis", "--until", "10h", "--format", "log"];
    let (code, said) = interrupted(&long, |child| {
        let mut lines = [0; 1 << 16];
        child.stdout.as_mut().expect("it is piped").read_exact(&mut lines).expect("it writes");
    });
    assert_eq!(code, Some(130), "{said}");
    assert!(said.starts_with("interrupted: at ") && said.contains(" of 10 h, after "), "{said}");
}

#[test]
fn without_a_terminal_the_view_suggests_the_run_command() {
    let output = execute(&["view", "raft/leader-crash"]);
    assert_eq!(output.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&output.stderr).contains("pessimist run raft/leader-crash"));
}

/// Returns the output of `view` on a terminal while these keys are pressed and the shell command `beside` runs, in which `$$` is the
/// process of `view`. `script` provides a real pseudo-terminal; if it is not installed, the test is skipped.
fn viewed(state: &std::path::Path, beside: &str, keys: &str) -> Option<std::process::Output> {
    let program = pessimist_testing::program().display().to_string();
    let inside = format!("stty rows 24 cols 80; ({beside}) & exec '{program}' view raft/forgotten-vote");
    let mut command = Command::new("script");
    command.args(["-qec", &inside, "/dev/null"]).env("TERM", "xterm").env("XDG_STATE_HOME", state);
    let child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn();
    let Ok(mut child) = child else {
        say_not_run("the tests of `view` on a terminal need `script`");
        return None;
    };
    let mut input = child.stdin.take().expect("it is piped");
    for key in keys.bytes() {
        std::thread::sleep(std::time::Duration::from_millis(400));
        if input.write_all(&[key]).is_err() {
            break;
        }
    }
    drop(input);
    Some(child.wait_with_output().expect("the program exits by itself"))
}

#[test]
fn the_view_runs_on_a_terminal_and_restores_it() {
    let state = tempdir().join("state");
    let _ = std::fs::remove_dir_all(&state);
    for _visit in sample(0..2, 1) {
        let Some(output) = viewed(&state, ":", "llh?qqq") else { return };
        let screen = String::from_utf8_lossy(&output.stdout);
        let (enters, leaves) = (screen.find("\u{1b}[?1049h"), screen.rfind("\u{1b}[?1049l"));
        assert!(enters.is_some() && leaves > enters, "the alternate screen is entered and left");
        assert!(screen.contains("raft/forgotten-vote"), "the header names the scenario");
        assert!(screen.contains("Three") && screen.contains("servers,"), "every visit starts with the introduction");
        let visited = std::fs::read_to_string(state.join("pessimist/visited")).expect("the visit is recorded");
        assert_eq!(visited, "raft/forgotten-vote\n");
        assert!(output.status.success(), "it exits successfully: {:?}", output.status);
    }
}

#[test]
#[cfg(target_os = "linux")]
fn a_terminated_view_restores_the_terminal() {
    // The system shows the signals that a process handles as a hexadecimal number: SIGHUP is the first bit, SIGTERM the fifteenth.
    for (signal, handled, status) in [("HUP", "[13579bdf]", 129), ("TERM", "[4-7c-f]...", 143)] {
        let until_ready = format!("until grep -q 'SigCgt:.*{handled}$' /proc/$$/status; do sleep 0.1; done");
        let beside = format!("{until_ready}; sleep 0.5; kill -{signal} $$");
        let Some(output) = viewed(&tempdir().join("terminated"), &beside, &"l".repeat(50)) else { return };
        let screen = String::from_utf8_lossy(&output.stdout);
        let (enters, leaves) = (screen.rfind("\u{1b}[?1049h"), screen.rfind("\u{1b}[?1049l"));
        assert!(enters.is_some() && leaves > enters, "{signal}: the alternate screen is entered and left");
        assert!(screen.rfind("\u{1b}[?1000l") > screen.rfind("\u{1b}[?1000h"), "{signal}: the mouse is released");
        assert_eq!(output.status.code(), Some(status), "{signal}");
    }
}

/// Writes a text to a file for `check-history`; returns its path.
fn recorded(name: &str, text: &str) -> String {
    let path = tempdir().join(name);
    std::fs::write(&path, text).expect("a file can be written");
    path.to_str().expect("the path is UTF-8").to_owned()
}

/// Checks histories of transactions, including damaged ones and wrong options.
#[test]
fn golden_verdicts_on_transactions() {
    let skew = "tests/data/histories/write-skew.edn";
    let stale = "0 :invoke :txn [[:append x 1]]\n0 :ok :txn [[:append x 1]]\n1 :invoke :txn [[:r x nil]]\n1 :ok :txn [[:r x []]]\n";
    let twice = "0 :invoke :txn [[:append x 1]]\n0 :ok :txn [[:append x 1]]\n1 :invoke :txn [[:append x 1]]\n1 :ok :txn [[:append x 1]]\n\
        2 :invoke :txn [[:r x nil]]\n2 :ok :txn [[:r x [1]]]\n";
    let mixed = "0 :invoke :txn [[:append x 1]]\n0 :ok :txn [[:append x 1]]\n0 :invoke :txn [[:w x 2]]\n";
    let changed = "0 :invoke :txn [[:append x 1]]\n0 :ok :txn [[:append x 2]]\n";
    let of = |name: &str, text: &str| recorded(name, text);
    let asked: [(String, &[&str]); 12] = [
        (skew.to_owned(), &[]),
        (skew.to_owned(), &["--isolation", "serializable", "--format", "json"]),
        (skew.to_owned(), &["--isolation", "snapshot-isolation"]),
        (of("stale.txt", stale), &[]),
        (of("stale.txt", stale), &["--isolation", "serializable", "--format", "json"]),
        (of("twice.txt", twice), &[]),
        (of("mixed.txt", mixed), &[]),
        (of("changed.txt", changed), &[]),
        (of("step.txt", "0 :invoke :txn [[:cas x 1]]\n"), &[]),
        (of("read.txt", "0 :invoke :read nil\n"), &[]),
        (skew.to_owned(), &["--initial", "1"]),
        (skew.to_owned(), &["--isolation", "chaos"]),
    ];
    let printed = asked.map(|(file, more)| golden(&[&["check-history", &file, "--model", "txn"], more].concat()));
    let register = golden(&["check-history", skew, "--model", "register", "--isolation", "serializable"]);
    insta::assert_snapshot!("transactions", format!("{}\n{register}", printed.join("\n")));
}

/// Returns a command with its output and its exit code. The folder of the build is left out.
fn golden(words: &[&str]) -> String {
    let output = execute(words);
    let said = [output.stdout, output.stderr].map(|said| String::from_utf8(said).expect("the output is UTF-8"));
    let code = output.status.code().unwrap_or(-1);
    let transcript = format!("$ pessimist {}\n{}exit {code}\n", words.join(" "), said.concat());
    pessimist_testing::as_on_unix(&transcript.replace(tempdir().to_str().expect("the path is UTF-8"), "FOLDER"))
}

/// Checks histories that a student could submit, including damaged ones.
#[test]
fn golden_verdicts_on_histories() {
    let folder = "tests/data/histories";
    let of = |name: &str, text: &str| recorded(name, text);
    let open = "{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read\n";
    let zero = "{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value 0}\n";
    let drained = "0 :invoke :enqueue 1\n0 :ok :enqueue 1\n0 :invoke :enqueue 2\n0 :ok :enqueue 2\n\
        1 :invoke :drain nil\n1 :ok :drain [2 1]\n";
    let busy: String = (0..9)
        .map(|p| format!("{{:process {p}, :type :invoke, :f :write, :value {p}}}\n"))
        .chain((0..9).map(|p| format!("{{:process {p}, :type :ok, :f :write, :value {p}}}\n")))
        .chain(
            [
                "{:process 9, :type :invoke, :f :cas, :value [3 4]}\n",
                "{:process 9, :type :fail, :f :cas, :value [3 4]}\n",
            ]
            .map(str::to_owned),
        )
        .collect();
    let asked = [
        vec![format!("{folder}/kv-append.edn"), "--model".into(), "kv".into()],
        vec![format!("{folder}/register-unknown.log"), "--model".into(), "register".into()],
        vec![format!("{folder}/register-stale.log"), "--model".into(), "register".into()],
        vec![
            format!("{folder}/register-stale.log"),
            "--model".into(),
            "register".into(),
            "--format".into(),
            "json".into(),
        ],
        vec![of("busy.edn", &busy), "--model".into(), "register".into(), "--limit-states".into(), "5".into()],
        vec![of("zero.edn", zero), "--model".into(), "register".into()],
        vec![of("zero.edn", zero), "--model".into(), "register".into(), "--initial".into(), "0".into()],
        vec![of("zero.edn", zero), "--model".into(), "register".into(), "--initial".into(), "1".into()],
        vec![of("drained.txt", drained), "--model".into(), "queue".into()],
        vec![of("drained.txt", drained), "--model".into(), "queue".into(), "--initial".into(), "1".into()],
        vec![of("open.edn", open), "--model".into(), "register".into()],
        vec![of("typo.log", "INFO jepsen.util - 0 :began :read nil\n"), "--model".into(), "register".into()],
        vec![of("notes.txt", "dear teacher\n"), "--model".into(), "register".into()],
        vec![of("queue.edn", "{:process 0, :type :invoke, :f :enqueue, :value 1}\n"), "--model".into(), "set".into()],
        vec![format!("{folder}/kv-append.edn"), "--model".into(), "stack".into()],
        vec!["missing.edn".into(), "--model".into(), "kv".into()],
        vec![of("empty.edn", ""), "--model".into(), "kv".into()],
    ];
    let printed = asked.map(|words| {
        let words: Vec<&str> = ["check-history"].into_iter().chain(words.iter().map(String::as_str)).collect();
        golden(&words)
    });
    insta::assert_snapshot!("histories", printed.join("\n"));
}

#[test]
#[ignore = "slow"]
fn a_run_and_its_recorded_history_get_the_same_verdict() {
    let cases = [("replication/abd", "1", 0), ("raft/nemesis", "1", 0), ("replication/dynamo", "19", 1)];
    for (scenario, seed, expected) in sample(cases, 1) {
        let history = recorded("run.edn", &stdout(&["run", scenario, "--seed", seed, "--format", "edn"]));
        let words = ["check-history", &history, "--model", "kv"];
        let (printed, code) = stdout_and_exit(&words);
        assert_eq!(code, expected, "{scenario}: {printed}");
        let own = stdout(&["run", scenario, "--seed", seed]);
        let verdict = if expected == 1 { "shown  Linearizable broken" } else { "held  Linearizable" };
        assert!(own.contains(verdict), "{scenario}: {own}");
    }
}

#[test]
fn transactions_of_a_run_and_of_its_recorded_history_get_the_same_verdict() {
    let cases: [(&[&str], &str, &str); 4] = [
        (&["transactions/on-call"], "serializable", "(G2-item)"),
        (&["transactions/nemesis"], "strict-serializable", ""),
        (&["transactions/nemesis", "--variant", "unlocks-early"], "strict-serializable", "(lost"),
        (&["transactions/on-call"], "snapshot-isolation", ""),
    ];
    for (run, level, anomaly) in sample(cases, 1) {
        let history = recorded("txn.edn", &stdout(&[&["run"], run, &["--format", "edn"]].concat()));
        let words = ["check-history", &history, "--model", "txn", "--isolation", level];
        let ((printed, code), own) = (stdout_and_exit(&words), stdout(&[&["run"], run].concat()));
        assert_eq!(code, i32::from(!anomaly.is_empty()), "{run:?} {level}: {printed}");
        assert!(printed.contains(anomaly) && own.contains(anomaly), "{run:?} {level}: {printed}\n{own}");
    }
}

/// A damaged line in the file of scores must not affect the other lines.
#[test]
fn scores_are_reported_exported_and_removed() {
    let state = tempdir().join("scores");
    let _ = std::fs::remove_dir_all(&state);
    std::fs::create_dir_all(state.join("pessimist")).expect("a folder can be made");
    let scores = |more: &[&str]| {
        let mut command = pessimist(["scores"]);
        command.args(more).env("XDG_STATE_HOME", &state);
        let output = command.output().expect("the program can be started");
        let text = |bytes| String::from_utf8(bytes).expect("the output is UTF-8");
        (output.status.code(), text(output.stdout), text(output.stderr))
    };
    let (code, printed, _) = scores(&[]);
    assert!(code == Some(0) && printed.contains("No answers yet"), "{printed}");
    assert!(printed.contains("pessimist view raft/leader-crash --quiz"), "{printed}");
    let line = r#"{"version":"0.1.0","scenario":"raft/nemesis","seed":3,"topic":"leader","question":"Who?","before":9,"said":"n1","answer":"n2","right":false,"sure":80}"#;
    std::fs::write(state.join("pessimist/scores.jsonl"), format!("{line}\nnonsense\n")).expect("it can be written");
    let (code, printed, said) = scores(&[]);
    assert!(code == Some(0) && printed.contains("1 answer, 0 right"), "{printed}");
    assert!(printed.contains("pessimist view raft/nemesis --seed 3 --at e8"), "{printed}");
    assert!(said.contains("scores.jsonl:2: "), "{said}");
    let (_, exported, _) = scores(&["--format", "json"]);
    assert!(exported.contains(r#""said":"n1""#) && exported.lines().count() == 1, "{exported}");
    let (_, printed, _) = scores(&["--reset"]);
    assert!(printed.starts_with("1 answer, 1 damaged line removed from "), "{printed}");
    assert!(scores(&[]).1.contains("No answers yet"));
}

/// Returns the folder for temporary files in the build's folder.
fn tempdir() -> std::path::PathBuf {
    let folder = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("command-line");
    std::fs::create_dir_all(&folder).expect("a folder can be made");
    folder
}

#[test]
fn new_creates_the_crate_of_an_assignment() {
    let folder = tempdir().join("lab");
    let _ = std::fs::remove_dir_all(&folder);
    let path = folder.display().to_string();
    let printed = stdout(&["new", &path, "--assignment", "gossip"]);
    assert!(printed.contains("HANDOUT.md") && printed.contains("cargo test"), "{printed}");
    for file in [
        "Cargo.toml",
        "Cargo.lock",
        "GUIDE.md",
        "HANDOUT.md",
        "src/lib.rs",
        "src/main.rs",
        "tests/public.rs",
        "tests/snapshots/calm.snap",
        "scenarios/calm.ron",
        ".cargo/config.toml",
    ] {
        assert!(folder.join(file).is_file(), "{file}");
    }
    assert!(!folder.join("hidden").exists(), "hidden scenarios are not handed out");
    let lock = std::fs::read_to_string(folder.join("Cargo.lock")).unwrap();
    assert!(lock.contains("name = \"gossip\"") && lock.contains("name = \"rand_chacha\""));
    // An existing folder is not overwritten.
    assert_eq!(exit(&["new", &path, "--assignment", "gossip"]), 3);
    assert_eq!(exit(&["new", &format!("{path}2"), "--assignment", "gosip"]), 2);
    assert_eq!(exit(&["new", &format!("{path}2")]), 2);
    assert_eq!(exit(&["grade", &path, "--assignment", "gosip"]), 2);
    assert_eq!(exit(&["grade", &folder.join("scenarios").display().to_string()]), 3);
}

/// `tests/commands/release` also runs the tests of such a crate.
#[test]
fn new_creates_a_crate_for_a_protocol_of_ones_own() {
    let folder = tempdir().join("mine");
    let _ = std::fs::remove_dir_all(&folder);
    let path = folder.display().to_string();
    for (name, why) in [("quorum", "it becomes a Rust type"), ("Node", "already uses this name")] {
        let refused = execute(&["new", &path, "--protocol", name]);
        let printed = String::from_utf8_lossy(&refused.stderr);
        assert!(refused.status.code() == Some(2) && printed.contains(why) && !folder.exists(), "{printed}");
    }
    assert_eq!(exit(&["new", &path, "--protocol", "SlowQuorum"]), 0);
    let text = |file| std::fs::read_to_string(folder.join(file)).unwrap();
    assert!(text("Cargo.toml").contains("name = \"slow-quorum\""));
    assert!(text("src/lib.rs").contains("impl Node for SlowQuorum {"));
    assert!(text("scenarios/first.ron").contains("protocol: SlowQuorum(),"));
}

#[test]
fn each_command_has_a_manual_page() {
    assert!(stdout(&["man"]).contains("pessimist"));
    let page = stdout(&["man", "why-not"]);
    assert!(page.contains("pessimist\\-why\\-not") && page.contains("has not happened"), "{page}");
    assert_eq!(exit(&["man", "fly"]), 2);
}

/// `pessimist completions bash | head -1`, for example.
#[cfg(unix)]
#[test]
fn a_reader_may_stop_early() {
    for command in ["completions bash", "man run", "run raft/leader-crash --format log"] {
        let program = pessimist_testing::program().display().to_string();
        let script = format!("set -o pipefail; {program} {command} | head -1 > /dev/null; exit ${{PIPESTATUS[0]}}");
        let output = Command::new("bash").args(["-c", &script]).output().unwrap();
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(output.status.success() && said.is_empty(), "{command}: {said}");
    }
}

#[cfg(unix)]
#[test]
fn a_failure_keeps_its_status_if_nobody_reads_the_output() {
    for command in ["run --format log", "run", "sweep --seeds 0..2"] {
        let (reader, writer) = std::io::pipe().unwrap();
        drop(reader);

        let words = command.split(' ').chain(["raft/happy-path", "--set", "expect=[AtMost(Sent, 0)]"]);
        let output = pessimist_testing::pessimist(words).stdout(writer).output().unwrap();
        assert_eq!(output.status.code(), Some(1), "{command}");
    }
}
