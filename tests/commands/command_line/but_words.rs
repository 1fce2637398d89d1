//! The words of `--but`: each spelling gives the run of the entry that it stands for.

use pessimist_testing::{assert_has, finish, pessimist, printed};

fn log(scenario: &str, change: &str) -> String {
    let (status, text) = finish(&mut pessimist(["run", scenario, "--but", change, "--format", "log"]));
    assert!(matches!(status, 0 | 1 | 4), "{change}: {text}");
    text.lines().filter(|line| line.starts_with('e')).collect()
}

#[test]
#[ignore = "slow"]
fn each_kind_of_fault_has_words() {
    let cases = [
        ("loss 20%", r#""0s", do: Loss(All, 0.2)"#),
        ("loss 0.2 at 1s for 500ms", r#""1s", do: Loss(All, 0.2), lasting: "500ms""#),
        (
            "drop 100 % of the messages to n1 from 300ms to 1s",
            r#""300ms", do: Loss(Into("n1"), 1.0), lasting: "700ms""#,
        ),
        ("lag n1 n2 50ms", r#""0s", do: Lag(Between("n1", "n2"), "50ms")"#),
        ("delay n1->n2 by 50 ms", r#""0s", do: Lag(Link("n1", "n2"), "50ms")"#),
        ("drift n1 5%", r#""0s", do: Clock("n1", Rate(50000))"#),
        ("drift n1's clock by -50ppm", r#""0s", do: Clock("n1", Rate(-50))"#),
        ("step n1 -5s at 1s", r#""1s", do: Clock("n1", Step("-5s"))"#),
        ("freeze follower at 300ms", r#""300ms", do: Clock(AFollower, Freeze)"#),
        ("Crash the Leader AT 300MS", r#""300ms", do: Crash(Leader)"#),
        ("slow N2 5ms", r#""0s", do: Slow("n2", "5ms")"#),
        ("expire n2 Election at 300ms", r#""300ms", do: Expire("n2", "Election")"#),
        ("disk n1 slow 5ms", r#""0s", do: Disk("n1", Slow("5ms"))"#),
        ("disk n1 lies", r#""0s", do: Disk("n1", Lies)"#),
        ("hold n1 at 300ms", r#""300ms", do: Hold(Around("n1"))"#),
        ("cut leader from a follower at 300ms", r#""300ms", do: Cut(Between(Leader, AFollower))"#),
        ("partition n1,n2|n3 at 300ms", r#""300ms", do: Partition([["n1", "n2"], ["n3"]])"#),
        ("partition n1 n2, n3 c1 at 300ms", r#""300ms", do: Partition([["n1", "n2"], ["n3", "c1"]])"#),
        ("partition n1,n2, n3, at 300ms", r#""300ms", do: Partition([["n1", "n2"], ["n3"]])"#),
        ("partition n1, n2 / n3 at 300ms", r#""300ms", do: Partition([["n1", "n2"], ["n3"]])"#),
        ("split n1 at 300ms", r#""300ms", do: Partition([["n1"], ["n2", "n3", "c1", "c2"]])"#),
        ("partition the leader from the rest at 300ms", r#""300ms", do: Partition(Around(Leader))"#),
        ("partition leader in a minority at 300ms", r#""300ms", do: Partition(MinorityWith(Leader))"#),
        ("partition between n1 and n2 at 300ms", r#""300ms", do: Partition([["n1"], ["n2"]])"#),
        ("partition n1 / n2 / the rest at 300ms", r#""300ms", do: Partition([["n1"], ["n2"], ["n3", "c1", "c2"]])"#),
        ("cut to n1 from n2 at 300ms", r#""300ms", do: Cut(Link("n2", "n1"))"#),
        ("cut n1 to all at 300ms", r#""300ms", do: Cut(OutOf("n1"))"#),
        ("step n1 down 5s at 1s", r#""1s", do: Clock("n1", Step("-5s"))"#),
        ("loss 5%", r#""0s", do: Loss(All, "5%")"#),
        ("drift n1 50ppm", r#""0s", do: Clock("n1", Rate("0.005%"))"#),
        ("heal at 300ms", r#""300ms", do: Heal(All)"#),
    ];
    for (words, entry) in cases {
        assert_eq!(log("raft/happy-path", words), log("raft/happy-path", &format!("(at: {entry})")), "{words}");
    }
}

#[test]
fn a_wrong_change_says_what_is_expected() {
    let cases = [
        ("dorp e3", "nearest: drop"),
        ("partition n1, n2", "these commas can separate"),
        ("partition n1,n2 n3,c1", "these commas can separate"),
        ("partition n1 n2, n3 / c1", "these commas can separate"),
        ("partition n1 and n2", r#"write "n1 / n2", or "n1 n2 / the rest""#),
        ("lag 100ms 10ms", "Write 110ms for the sum"),
        ("help", "drift n2 5%"),
        ("drop it", "expected an event such as e131"),
        ("delay e3", "expected a duration after e3"),
        ("delay e3 long", "is not a duration"),
        ("loss 20", "expected a share from 0% to 100%"),
        ("drift n1 5", "expected a rate such as 5%"),
        ("drift 5%", "expected a node"),
        ("crash n9 at 300ms", "\"n9\" is not a node here"),
        ("crash n1 n2", "expected one node"),
        ("crash leader", "no node leads at the start"),
        ("crash n2 at 11h", "the run already ends"),
        ("restart leader at 300ms", "a node that is down is not the leader"),
        ("heal", "needs a time"),
        ("cut follower follower at 300ms", "two different nodes"),
        ("split leader n1 / n2 at 300ms", "must name them"),
        ("pause n2 at 300ms for ever", "is not a duration"),
    ];
    for (words, error) in cases {
        assert_has(&printed(2, &mut pessimist(["run", "raft/happy-path", "--but", words])), &[error]);
    }
}

#[test]
fn new_nodes_join_a_side_of_an_added_partition_as_they_do_in_a_file() {
    let folder = pessimist_testing::Folder::new("new nodes in a partition");
    let scenario = |faults: &str| {
        format!(
            r#"Scenario(protocol: Raft(), cluster: {{"replica": ["n1", "n2", "n3"]}}, until: "500ms", faults: [{faults}])"#
        )
    };
    folder.write("plain.ron", &scenario(""));
    folder.write("kept.ron", &scenario(r#"(at: "0s", do: Partition([["n1"], ["n2", "n3"]]))"#));
    let log = |words: &[&str]| folder.expect(0, &[&["run", "--nodes", "5", "--format", "log"], words].concat());
    let events = |log: String| Vec::from_iter(log.lines().filter(|line| line.starts_with('e')).map(str::to_owned));

    let changed = events(log(&["plain.ron", "--but", "partition n1 / n2 n3"]));
    assert_eq!(changed, events(log(&["kept.ron"])));
    assert!(!changed.iter().any(|line| line.contains(" deliver ") && line.contains("from n1")));

    let chosen = log(&["plain.ron", "--but", "partition n1 n4 / n2 n3"]);
    assert_has(&chosen, &["CUT n1 n4 n5 | n2 n3"]);
}
