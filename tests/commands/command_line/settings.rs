//! `--set`, `--nodes`, `--loss`, `--delay` and `--drift`.

use pessimist::check::Property;
use pessimist::scenario::{Scenario, library};
use pessimist_kernel::{Action, LinkSelector};
use pessimist_testing::{Folder, assert_has, finish, pessimist, printed, python, sample};
use rayon::prelude::*;

fn output(line: &str) -> (i32, String) {
    finish(&mut pessimist(line.split(' ')))
}

/// Returns the output on one line, so that no assertion depends on where it is wrapped.
fn unwrapped(line: &str) -> String {
    pessimist_testing::on_one_line(&output(line).1)
}

fn digest(story: &str) -> &str {
    story.split_once("digest ").and_then(|(_, rest)| rest.split(' ').next()).unwrap_or_else(|| panic!("{story}"))
}

#[test]
#[ignore = "slow"]
fn each_setting_gives_the_run_of_a_file_that_has_it() {
    let folder = Folder::new("settings-as-files");
    let original = library::find("raft/leader-crash").unwrap();
    let (_, unchanged) = output("run raft/leader-crash --format log");

    for (options, old, new) in [
        ("--nodes 7", r#""n5"]"#, r#""n5", "n6", "n7"]"#),
        ("--nodes 3", r#", "n4", "n5"]"#, "]"),
        ("--set cluster.client=2", r#"["c1"]"#, r#"["c1", "c2"]"#),
        ("--loss 20%", "order: Fifo", "order: Fifo, loss: 0.2"),
        ("--set loss=0.2", "order: Fifo", "order: Fifo, loss: 0.2"),
        ("--delay 10ms..30ms", r#""1ms", "5ms""#, r#""10ms", "30ms""#),
        ("--delay 10-30ms", r#""1ms", "5ms""#, r#""10ms", "30ms""#),
        ("--delay exponential(5ms)", r#"Uniform("1ms", "5ms")"#, r#"Exponential("5ms")"#),
        ("--drift 5%", "until:", r#"clocks: {"replica": (drift: 50000), "client": (drift: 50000)}, until:"#),
        ("--set clocks.n1.rate=5%", "until:", r#"clocks: {"n1": (rate: 50000)}, until:"#),
        ("--set heartbeat=10ms", r#""50ms""#, r#""10ms""#),
        ("--set election=300ms..600ms", r#""150ms", "300ms""#, r#""300ms", "600ms""#),
        ("--set pre_vote=on", "heartbeat:", "pre_vote: true, heartbeat:"),
        ("--set faults.return.after=500ms", r#"after: "1s""#, r#"after: "500ms""#),
    ] {
        // Questions are events, and a changed run has none.
        let (before, rest) = original.split_once("  ask: [").unwrap();
        let text = format!("{before}{}", &rest[rest.find("  show:").unwrap()..]);
        assert!(text.contains(old), "{old}");
        folder.write("copy.ron", &text.replacen(old, new, 1));

        let (_, of_file) = finish(&mut folder.command(&["run", "copy.ron", "--format", "log"]));
        let (_, of_option) = output(&format!("run raft/leader-crash {options} --format log"));
        assert!(of_option == of_file && of_option != unchanged, "{options}");
    }
}

#[test]
#[ignore = "slow"]
fn the_head_and_the_suggested_commands_have_the_settings_and_the_lesson_is_withheld() {
    let story = unwrapped("run raft/leader-crash --nodes 7 --set heartbeat=20ms");

    assert_has(&story, &["Raft with --nodes 7 --set heartbeat=20ms", "n1..n7 (replica)", "of 7 votes"]);
    assert_eq!(story.matches("raft/leader-crash --nodes 7 --set heartbeat=20ms").count(), 3, "{story}");
    for text in ["Five servers", "WHAT THIS SHOWS", "Who leads next?", "falls silent"] {
        assert!(!story.contains(text), "{text} in {story}");
    }

    assert_has(&unwrapped("run raft/leader-crash --nodes 5"), &["Five servers", "WHAT THIS SHOWS"]);
}

#[test]
#[ignore = "slow"]
fn new_nodes_continue_the_names_of_the_main_group() {
    for (scenario, nodes) in [
        ("raft/pbft", "r0..r4 (replica)"),
        ("order/lamport", "a b c d e (process)"),
        ("raft/paxos", "north east west acceptor4 acceptor5 (acceptor)"),
        ("replication/zookeeper", "s1 (leader), s2..s6 (follower)"),
        ("replication/three-regions", "virginia oregon ireland db4 db5 (db)"),
    ] {
        assert_has(&unwrapped(&format!("run {scenario} --nodes 5")), &[nodes]);
    }
}

#[test]
fn a_wrong_name_or_value_gets_the_right_ones() {
    for (options, parts) in [
        ("--set hartbeat=10ms", &["nearest: heartbeat", "election"][..]),
        ("--set heartbeat", &["heartbeat=100ms"]),
        ("--set heartbeat=100", &["100ms"]),
        ("--set order=sorted", &["Any Fifo"]),
        ("--set faults.silenc.lasting=1s", &["nearest: silence"]),
        ("--loss 20", &["For 20 %, write"]),
        ("--drift 5", &["5% or 200ppm"]),
        ("--nodes 0", &["from 1 to 10000"]),
        ("--nodes 7 --set heartbeat=1s", &["error: --set heartbeat=1s does not fit", "shorter than the election"]),
        ("--loss 0,5%", &["pessimist compare raft/leader-crash --loss 0,5%"]),
    ] {
        let (status, text) = output(&format!("run raft/leader-crash {options}"));
        assert_eq!(status, 2, "{text}");
        assert_has(&text, parts);
    }
}

#[test]
fn a_trace_keeps_its_settings() {
    let folder = Folder::new("settings-in-traces");
    let run = ["run", "raft/happy-path", "--nodes", "5", "--drift", "5%"];
    let story = folder.expect(0, &run);
    folder.expect(0, &[&run[..], &["--format", "jsonl", "--out", "t.jsonl"]].concat());

    assert_has(&folder.expect(0, &["replay", "t.jsonl"]), &["the same", digest(story.replace('\n', " ").as_str())]);
    assert_has(&folder.expect(0, &["run", "t.jsonl"]), &["Raft with --nodes 5 --drift 5%", "clock runs"]);
}

#[test]
fn a_merged_sweep_repeats_its_settings_and_changes() {
    let folder = Folder::new("settings-in-sweeps");
    let sweep = ["sweep", "raft/nemesis", "--variant", "votes-without-up-to-date-check", "--seeds", "0..2"];
    let changed =
        [&sweep[..], &["--set", "heartbeat=40ms", "--but", "crash n1 at 300ms for 1s", "--out", "s"]].concat();
    folder.expect(1, &changed);

    assert_has(&folder.expect(1, &["merge", "s"]), &["--set heartbeat=40ms --but 'crash n1 at 300ms for 1s' --seed"]);
    assert_has(&folder.expect(3, &[&sweep[..], &["--out", "s"]].concat()), &["with --set heartbeat=40ms"]);
    assert_has(&printed(2, &mut pessimist([&sweep[..], &["--but", "drop e31"]].concat())), &["names an event"]);
}

#[test]
fn a_program_takes_its_own_settings() {
    if python::is_missing() {
        return;
    }
    let folder = Folder::new("settings-of-programs");
    folder.expect(0, &["new", "mine", "--protocol", "Mine", "--language", "python"]);
    let run = |setting: &str| {
        finish(&mut folder.command(&["run", "mine/scenarios/first.ron", "--program", "mine", "--set", setting])).1
    };
    assert_has(&run("rounds=3"), &["Mine(rounds: 3)"]);

    folder.change("mine/main.py", "    def boot(", "    defaults = {\"rounds\": 10}\n\n    def boot(");
    assert_has(&run("rounds=3"), &["Mine(rounds: 3)"]);
    assert_has(&run("ronds=3"), &["nearest: rounds"]);
}

#[test]
fn an_option_that_is_ambiguous_or_without_effect_is_refused() {
    for (line, words) in [
        ("compare raft/happy-path --loss 0,0.5,1%", "0.5 can mean 0.5% or 50%"),
        ("compare raft/happy-path --loss 0,10% --set loss=50%", "change the same setting"),
        ("run raft/happy-path --nodes 5 --set cluster.replica=3", "change the same setting"),
        ("run raft/happy-path --delay 100ms10ms", "a duration and its jitter"),
        ("run raft/happy-path --loss 150%", "which is 150 %"),
        ("run raft/leader-crash --set reorder=5%", "no message overtakes another"),
        ("run replication/town-hall --delay 20ms", "every message uses a cable"),
        ("compare raft/happy-path --seeds 0..100000000", "at most 500,000 runs"),
    ] {
        assert_has(&printed(2, &mut pessimist(line.split(' '))), &[words]);
    }
    let both = ["run", "raft/happy-path", "--loss", "90%", "--but", "loss 20%"];
    assert_has(&printed(2, &mut pessimist(both)), &["leave out one of them"]);
}

#[test]
fn the_line_about_the_network_has_each_setting() {
    let story = unwrapped("run raft/happy-path --loss 1ppm --set duplicate=1% --set reorder=5%");
    assert_has(&story, &["loss 0.0001 %, duplicates 1 %, reordering 5 %."]);
    assert_has(&unwrapped("run raft/happy-path --set order=fifo"), &["no loss, FIFO."]);
}

#[test]
fn a_printed_name_can_be_typed() {
    let story = printed(0, &mut pessimist(["run", "raft/happy-path", "--loss", "1%", "--but", "crash n1 at 300ms"]));
    let (base, changed) = ("raft/happy-path@4 --loss 1%", "raft/happy-path@4 --loss 1% but crash n1 at 300ms");
    assert_has(&story, &[&format!("diff '{base}' '{changed}'")]);

    assert_has(&printed(1, &mut pessimist(["diff", base, changed])), &["n1 CRASHES"]);
    assert_eq!(digest(&printed(0, &mut pessimist(["run", changed]))), digest(&story));
    assert_has(&printed(0, &mut pessimist(["run", "raft/stale-read (local)"])), &["raft/stale-read (local)"]);
}

#[test]
#[ignore = "slow"]
fn an_only_match_is_taken() {
    assert_has(&unwrapped("run lamport"), &["order/lamport is the only lesson", "Lamport clocks"]);
    assert_has(&unwrapped("run 2pc"), &["transactions/in-doubt is the only lesson"]);
    assert_has(&unwrapped("help linearizability"), &["Linearizable is the only property"]);
    for word in ["paxos", "byzantine", "clock", "lock", "isr"] {
        assert_eq!(output(&format!("run {word}")).0, 3, "{word}");
    }

    let folder = Folder::new("only match");
    folder.write("lamport.ron", r#"Scenario(protocol: Raft, cluster: {"replica": ["n1"]}, until: "1s")"#);
    assert_has(&folder.expect(0, &["run", "lamport.ron"]), &["lamport.ron   lamport "]);
    folder.expect(3, &["run", "lamport"]);
}

#[test]
#[ignore = "slow"]
fn a_tiny_period_is_stopped_before_it_fills_the_memory() {
    assert_has(&unwrapped("run raft/happy-path --set heartbeat=1ns"), &["as many messages in flight", "1ns"]);
}

#[test]
#[ignore = "slow"]
fn new_nodes_join_the_larger_side() {
    let curve = unwrapped("compare replication/kafka-isr --nodes 3,4 --seeds 0..2");
    assert_has(&curve, &[" 3 100 ", " 4 100 ", "join the larger side"]);
    assert_has(&unwrapped("run raft/cloudflare-2020 --nodes 4"), &["n4", "join the larger side"]);
}

/// Returns a new node that is on no side of a partition which divides its group, if the lesson accepts seven nodes.
fn new_node_between_sides(name: &str) -> Option<String> {
    let (_, trace) = output(&format!("run {name} --nodes 7 --until 1ms --format jsonl"));
    let header: serde_json::Value = serde_json::from_str(trace.lines().next()?).ok()?;
    let plan = Scenario::parse(name, header["content"].as_str().unwrap(), None).unwrap().plan;
    let old = Scenario::parse(name, library::find(name).unwrap(), None).unwrap().plan;

    let partitions =
        old.rules.iter().zip(&plan.rules).filter_map(|(before, now)| match (&before.action, &now.action) {
            (Action::Link(_, LinkSelector::Sides(_)), Action::Link(_, LinkSelector::Sides(sides))) => {
                Some(sides.concat())
            }
            _ => None,
        });
    let partitions: Vec<_> = partitions.collect();
    let is_between = |node| {
        let group = &plan.cluster.group_of(node).members;
        partitions.iter().any(|placed| !placed.contains(&node) && group.iter().any(|member| placed.contains(member)))
    };
    let mut new =
        plan.cluster.ids().filter(|node| !old.cluster.names().iter().any(|name| name == plan.cluster.name(*node)));
    new.find(|node| is_between(*node)).map(|node| plan.cluster.name(node).to_owned())
}

/// Returns whether a lesson shows a failure on purpose. Its protocol is then no correct one.
fn plans_a_failure(name: &str) -> bool {
    let scenario = Scenario::parse(name, library::find(name).unwrap(), None).unwrap();
    let is_failure = |text: &str| text.starts_with("Violated(") || text.starts_with("Not(Always(");
    scenario.protocol.name.ends_with("Mutant") || scenario.expect.iter().any(|it| is_failure(&it.text))
}

/// Returns whether a story reports a broken property. A lesson's own expectation, such as a deadline, may fail under other settings.
fn breaks_property(story: &str) -> bool {
    // A property in the plot is one that the protocol does not guarantee.
    let is_in_plot = |property: &Property| story.contains(&format!("shown {property} broken"));
    Property::ALL.iter().any(|property| story.contains(&format!("BROKEN {property}")) && !is_in_plot(property))
}

#[test]
#[ignore = "slow"]
fn each_lesson_takes_each_option_and_no_correct_protocol_is_called_broken_within_its_model() {
    let options = ["--nodes 7", "--loss 20%", "--delay 10ms..30ms", "--drift 5%"];
    let cases = sample(library::names().flat_map(|name| options.map(|option| (name, option))), 100);

    let complaint = |(name, option): &(&str, &str)| {
        let (status, text) = output(&format!("run {name} {option}"));
        let text = pessimist_testing::on_one_line(&text);
        let is_fine = match status {
            2 => text.starts_with(&format!("error: {option}")),
            1 if !text.contains("BROKEN") => text.contains("NOT JUDGED"),
            0 | 1 | 4 => !breaks_property(&text) || plans_a_failure(name) || text.contains("outside that model"),
            _ => false,
        };
        let bridge = (*option == "--nodes 7").then(|| new_node_between_sides(name)).flatten();
        (!is_fine || text.contains("panicked") || bridge.is_some())
            .then(|| format!("{name} {option}: status {status}, between the sides: {bridge:?}"))
    };

    assert_eq!(cases.par_iter().filter_map(complaint).collect::<Vec<_>>(), Vec::<String>::new());
}

/// Returns the seeds in the lines of a sweep that have this field.
fn seeds_of_sweep(lines: &[serde_json::Value], field: &str) -> Vec<u64> {
    lines.iter().filter(|line| line.get(field).is_some()).filter_map(|line| line["seed"].as_u64()).collect()
}

/// Returns the seeds that these shares of a comparison count.
fn seeds_of_comparison(comparison: &serde_json::Value, shares: &[&str]) -> Vec<u64> {
    let is_counted =
        |seed: &u64| shares.iter().any(|share| comparison["measures"][share]["values"][*seed as usize] == 1.0);
    (0..SEEDS).filter(is_counted).collect()
}

const SEEDS: u64 = 3;

#[test]
#[ignore = "slow"]
fn compare_and_sweep_count_the_same_seeds_of_changed_lessons() {
    let options = ["--loss 30%", "--delay 200ms"];
    let cases = sample(library::names().flat_map(|name| options.map(|option| (name, option))), 60);
    let json = |command: String| -> Vec<serde_json::Value> {
        let output = pessimist(format!("{command} --seeds 0..{SEEDS} --jobs 1 --format json").split(' ')).output();
        serde_json::Deserializer::from_slice(&output.unwrap().stdout).into_iter().map(Result::unwrap).collect()
    };

    let counted_seeds = |(name, option): &(&str, &str)| {
        // A lesson can refuse the option, and compare refuses a run that does not end.
        let Some(comparison) = json(format!("compare {name} {option} --values")).pop() else { return 0 };
        let mut sweep = json(format!("sweep {name} {option}"));
        // A comparison of measures needs no expectation, so it does not count a run whose scenario requires nothing.
        sweep.retain(|line| line["nothing_to_judge"][0]["claim"] != "the scenario");

        let mut counted = 0;
        for (field, shares) in [
            ("failure", &["runs_that_fail_percent"][..]),
            ("stopped", &["runs_too_short_percent", "runs_that_may_starve_percent"]),
            ("nothing_to_judge", &["runs_with_nothing_to_judge_percent"]),
        ] {
            let seeds = seeds_of_sweep(&sweep, field);
            assert_eq!(seeds_of_comparison(&comparison, shares), seeds, "{name} {option}: {field}");
            counted += seeds.len();
        }
        counted
    };

    assert!(cases.par_iter().map(counted_seeds).sum::<usize>() > 0);
}
