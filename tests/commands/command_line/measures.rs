//! Percentiles, waits that are cut off, distributions, a scenario's own measures, and large clusters.

use super::curves::column;
use super::stdout;
use pessimist_testing::Folder;

/// Each of three servers is slow once in 100 times, so 3 % of the reads take 1000 ms. A run has only ten reads.
const TAIL: &str = r#"Scenario(protocol: Leaderless(n: 3, w: 1, r: 3, read_repair: false, patience: "10s"),
  cluster: {"replica": ["s1", "s2", "s3"], "client": ["c1"]},
  network: (delay: "0ms", links: [(from: "replica", to: "c1", delay: Mixture([(99, "10ms"), (1, "1s")]))]),
  workload: [(every: "2s", times: 10, by: "c1", op: Get("x"), timeout: "1500ms")], until: "23s")"#;

/// The one message takes a time that is uniform from 0 to 1000 ms, and the run ends 800 ms after it is sent.
const ONE_MESSAGE: &str = r#"Scenario(protocol: GossipBroadcast(fan_out: 1, rounds: 1, every: "100ms"),
  cluster: {"member": ["n1", "n2"]}, network: (delay: Uniform("0ms", "1s")),
  workload: [(at: "0ms", by: "n1", op: Broadcast("news"))], faults: [(label: "sent", at: "100ms", do: Mark)],
  measures: {"wait": Time(after: "sent", until: "nodes(Delivered) = 2"), "heard": Final("nodes(Delivered)")}, until: "900ms")"#;

const RUMOUR: &str = include_str!("../../../book/src/experiments/rumour.ron");

/// Runs a command on a scenario. Returns its status, and all that it prints.
fn try_on(scenario: &str, command: &str, options: &str) -> (Option<i32>, String) {
    let folder = Folder::new("measures");
    folder.write("s.ron", scenario);
    let words: Vec<&str> = [command, "s.ron"].into_iter().chain(options.split_whitespace()).collect();
    let output = folder.command(&words).output().unwrap();
    (output.status.code(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

fn compare(scenario: &str, options: &str) -> String {
    let (status, text) = try_on(scenario, "compare", options);
    assert_eq!(status, Some(0), "{text}");
    text
}

fn numbers(csv: &str, name: &str) -> Vec<f64> {
    column(csv, name).iter().map(|cell| cell.parse().unwrap()).collect()
}

#[test]
fn a_percentile_is_that_of_all_operations_of_all_seeds() {
    let csv = compare(TAIL, "--seeds 0..300 --format csv");
    assert_eq!([numbers(&csv, "read_p50_ms"), numbers(&csv, "read_p99_ms")], [[10.0], [1000.0]]);
    assert!(compare(TAIL, "--seeds 0..10").contains("too few operations for an interval"));
}

#[test]
fn a_wait_has_its_known_distribution_up_to_the_end_of_the_run() {
    let text = compare(ONE_MESSAGE, "--seeds 0..2000 --distribution wait");
    let row = text.lines().find(|line| line.starts_with("  A  ")).unwrap();
    let cells: Vec<&str> = row.split([' ', '[', ']', ',']).filter(|cell| !cell.is_empty()).collect();
    let [.., median, low, high, p90, _, _] = cells[..] else { panic!("{row}") };

    let [median, low, high] = [median, low, high].map(|cell| cell.parse::<f64>().unwrap());
    assert!((median - 500.0).abs() < 25.0 && (40.0..50.0).contains(&(high - low)), "{row}");
    assert_eq!(p90, "800+");
    assert!(compare(ONE_MESSAGE, "--distribution wait --format svg").contains("lower bound"));
}

#[test]
fn each_seed_has_a_row_that_says_whether_its_wait_is_cut_off() {
    let csv = compare(ONE_MESSAGE, "--seeds 5..55 --format csv --values");
    assert_eq!(numbers(&csv, "seed"), Vec::from_iter((5..55).map(f64::from)));

    let cut_off = numbers(&csv, "wait_ms_cut_off");
    assert!(cut_off.contains(&0.0) && cut_off.contains(&1.0));
    assert_eq!(numbers(&csv, "heard"), Vec::from_iter(cut_off.iter().map(|cut| 2.0 - cut)));
    assert_eq!(
        [numbers(&csv, "nodes_reached"), numbers(&csv, "all_heard_ms_cut_off")],
        [numbers(&csv, "heard"), cut_off]
    );
}

#[test]
fn a_fault_that_does_nothing_and_a_measure_without_a_value_are_named() {
    let idle = ONE_MESSAGE.replace("do: Mark", "do: Restart(\"n2\")");
    let text = pessimist_testing::on_one_line(&compare(&idle, "--seeds 0..3"));
    assert!(
        text.contains("did nothing at 0.100 s") && text.contains("wait has no value: \"sent\" never happened"),
        "{text}"
    );
}

#[test]
fn a_later_loss_does_not_delay_the_moment_at_which_a_condition_is_true() {
    let lossy = r#"Scenario(protocol: BestEffortBroadcast, cluster: {"member": ["n1", "n2"]}, network: (delay: "300ms", loss: 1),
      workload: [(at: "100ms", by: "n1", op: Broadcast("news"))], until: "2s",
      measures: {"sent": Time(until: "count(Broadcast) > 0"), "typo": Final("count(Decided)")})"#;
    let (_, text) = try_on(lossy, "run", "");
    assert!(text.contains("sent 100 ms"), "{text}");

    // Nothing can happen after the loss, so the wait lasts until the planned end.
    let text = pessimist_testing::on_one_line(&compare(lossy, "--seeds 0..2"));
    assert!(text.contains("until all have heard ms 1900+") && text.contains("typo may measure nothing"), "{text}");
}

#[test]
fn a_mistake_in_a_measure_is_refused() {
    for (right, wrong, words) in [
        ("Final(\"nodes(Delivered)\")", "Final(\"nodes(Delivered) = 2\")", "expected a count"),
        ("after: \"sent\"", "after: \"send\"", "nearest: \"sent\""),
    ] {
        let (status, text) = try_on(&ONE_MESSAGE.replace(right, wrong), "compare", "");
        assert!(status == Some(3) && text.contains(words), "{text}");
    }
    assert!(try_on(ONE_MESSAGE, "compare", "--distribution wiat").1.contains("nearest: wait"));
}

#[test]
fn two_lists_vary_together() {
    let both = stdout(&[
        "compare",
        "raft/happy-path",
        "--seeds",
        "0..3",
        "--format",
        "csv",
        "--nodes",
        "3,5",
        "--delay",
        "1ms,9ms",
    ]);
    let second = stdout(&[
        "compare",
        "raft/happy-path",
        "--seeds",
        "0..3",
        "--format",
        "csv",
        "--nodes",
        "5",
        "--delay",
        "9ms",
    ]);
    assert_eq!(column(&both, "delay"), ["1ms", "9ms"]);
    assert_eq!(column(&both, "messages_per_operation")[1..], column(&second, "messages_per_operation"));
}

#[test]
fn only_commands_that_record_no_run_take_more_than_a_thousand_nodes() {
    assert_eq!(numbers(&compare(RUMOUR, "--nodes 1001 --seeds 0..1 --format csv"), "nodes_reached"), [1001.0]);
    assert!(try_on(RUMOUR, "run", "--nodes 1001").1.contains("at most 1000 nodes"));

    let cut = RUMOUR.replace("expect:", "faults: [(at: \"1s\", do: Isolate(\"n1\"))], expect:");
    assert!(try_on(&cut, "sweep", "--nodes 1001").1.contains("faults of links need a cluster of at most 1000"));
}

#[test]
fn a_folder_with_only_scenarios_has_snapshots_and_predictions() {
    let folder = Folder::new("exercise sheet");
    folder.write("rumour.ron", RUMOUR);
    folder.expect(0, &["test", "--accept"]);
    folder.change("rumour.ron", "Broadcast(\"rumour\")", "Broadcast(\"news\")");
    assert!(folder.expect(1, &["test"]).contains("its snapshot has changed"));

    for (prediction, status) in [("?", 1), ("n2 broadcasts \"news\"", 1), ("n1 broadcasts \"news\"", 0)] {
        folder.write("predictions/rumour.txt", &format!("---\nfacts: Broadcast\n---\n{prediction}\n"));
        folder.expect(status, &["test"]);
    }
    folder.write("predictions/rumor.txt", "?");
    assert!(folder.expect(1, &["test"]).contains("belongs to no scenario"));
}
