//! `judge` checks what a promise says and no more: correct libraries pass, and their real bugs are still found.

use super::services::{check, log, outcome};

/// Returns the lines of a node that appends entries, each given as `index/term`.
fn appends(time: u32, node: &str, entries: &str) -> Vec<String> {
    let line =
        |(index, term)| format!(r#"{time} {node} Appended "index":{index},"term":{term},"entry":"{index}/{term}""#);
    entries.split(' ').filter_map(|entry| entry.split_once('/')).map(line).collect()
}

fn applies(time: u32, node: &str, indexes: &[u32]) -> Vec<String> {
    indexes.iter().map(|index| format!(r#"{time} {node} Applied "index":{index},"entry":{index}"#)).collect()
}

fn lines(lines: &[&str]) -> Vec<String> {
    lines.iter().map(|line| (*line).to_owned()).collect()
}

fn joined(name: &str, parts: &[Vec<String>]) -> String {
    log(name, &parts.iter().flatten().map(String::as_str).collect::<Vec<_>>())
}

#[test]
fn only_different_entries_at_one_index_break_state_machine_safety() {
    for indexes in [[2, 3, 5], [0, 1, 2], [100, 101, 900], [1, 3, 2]] {
        let restart = lines(&["3 b Started"]);
        let same =
            [applies(1, "a", &indexes), applies(2, "b", &indexes[..2]), restart, applies(4, "b", &indexes[2..])];
        check(&joined("applied.log", &same), "StateMachineSafety", 0, &["two different entries (3 comparisons)"]);
        let other = vec![format!(r#"5 c Applied "index":{},"entry":"other""#, indexes[0])];
        let headline = format!("two different entries applied at index {}", indexes[0]);
        check(&joined("applied.log", &[same.concat(), other]), "StateMachineSafety", 1, &[&headline]);
    }
}

#[test]
fn logs_may_begin_anywhere_and_lack_no_ops() {
    for (old, commit, new) in [("0/1 1/1", 1, "2/2"), ("2/1 3/1", 3, "5/2"), ("70/1 71/1", 72, "73/2")] {
        let first = [
            lines(&[r#"1 a BecameLeader "term":1"#]),
            appends(2, "a", old),
            vec![format!(r#"3 a Committed "index":{commit},"term":1"#)],
            applies(3, "a", &[1]),
        ]
        .concat();
        let second = |held: &str| {
            let elected = lines(&[r#"5 b BecameLeader "term":2"#]);
            [
                first.clone(),
                appends(4, "b", held),
                applies(4, "b", &[1]),
                elected,
                appends(6, "b", new),
                appends(7, "a", new),
            ]
        };
        check(&joined("entries.log", &second(old)), "RaftSafety", 0, &[]);
        // A repeated message changes nothing.
        let (head, tail) = old.split_once(' ').expect("there are two entries");
        check(&joined("entries.log", &second(&format!("{old} {head}"))), "RaftSafety", 0, &[]);
        // This node has the first entry from a snapshot.
        check(&joined("entries.log", &second(tail)), "RaftSafety", 0, &[]);
        check(&joined("entries.log", &second(head)), "LeaderCompleteness", 1, &["b leads term 2 without entry"]);
        let other_past = format!("{} {tail}", head.replace("/1", "/0"));
        check(&joined("entries.log", &second(&other_past)), "LogMatching", 1, &["two logs differ"]);
        let other_content =
            appends(8, "c", head).iter().map(|line| line.replace("\"entry\":\"", "\"entry\":\"x")).collect();
        check(&joined("entries.log", &[first.clone(), other_content]), "LogMatching", 1, &["two logs differ"]);
        let again = appends(8, "a", &head.replace("/1", "/0"));
        check(&joined("entries.log", &[first, again]), "LeaderAppendOnly", 1, &["overwrites its log"]);
    }
}

#[test]
fn a_node_goes_on_from_its_disk_until_its_facts_show_otherwise() {
    let restarted = |restart: &[&str], next: &str| {
        let before =
            [lines(&[r#"1 a BecameLeader "term":1"#]), appends(2, "a", "1/1 2/1"), appends(2, "b", "1/1 2/1")];
        let (commit, elected) = (r#"3 a Committed "index":2,"term":1"#, r#"5 b BecameLeader "term":2"#);
        joined(
            "disk.log",
            &[before.concat(), lines(&[&[commit], restart, &[elected]].concat()), appends(6, "b", next)],
        )
    };
    let promises = "LeaderCompleteness,LeaderAppendOnly,LogMatching";
    check(&restarted(&["4 b Started"], "3/2"), promises, 0, &["a disk counts as unchanged"]);
    let lost = ["b leads term 2 without entry 2"];
    check(&restarted(&["4 b Started"], "2/2"), promises, 1, &lost);
    check(&restarted(&["4 b Started", r#"4 b Recovered "index":1,"term":1"#], ""), promises, 1, &lost);
    let restored = r#"4 b Restored "index":1,"term":1,"entry":"1/1""#;
    check(&restarted(&["4 b Started", restored], ""), promises, 1, &lost);
    check(&restarted(&["4 b Wiped", "4 b Started"], ""), promises, 1, &["without entry 1"]);
}

#[test]
fn a_verdict_that_depends_on_an_unknown_disk_is_undecided() {
    let stored = [r#"1 a Stored "key":"x","values":[1]"#, r#"1 b Stored "key":"x","values":[1]"#];
    let with = |more: &[&str]| log("stores.log", &[&stored, more].concat());
    check(&with(&["2 b Started"]), "Convergence", 4, &["depends on what b kept"]);
    check(&with(&["2 b Started", r#"2 b Stored "key":"x","values":[1]"#]), "Convergence", 0, &[]);
    check(&with(&["2 b Wiped", "2 b Started"]), "Convergence", 1, &["b holds x=nothing"]);
    check(&with(&["2 b Started", r#"3 a Stored "key":"x","values":[2]"#]), "Convergence", 1, &["a holds x=2"]);
    let written = [
        r#"1 c Called "operation":"w","kind":"Put","key":"x","value":1"#,
        r#"2 a Applied "index":0,"entry":1,"operation":"w""#,
        r#"3 c Returned "operation":"w","outcome":{"Ok":true}"#,
    ];
    let with = |more: &[&str]| log("durable.log", &[&written, more].concat());
    check(&with(&[]), "AcksDurable", 0, &[]);
    check(&with(&["4 a Started"]), "AcksDurable", 4, &["depends on what a kept"]);
    check(&with(&["4 a Started", r#"5 a Applied "index":2,"entry":2"#]), "AcksDurable", 0, &[]);
    check(&with(&["4 a Started", r#"5 a Applied "index":0,"entry":2"#]), "AcksDurable", 1, &["is missing"]);
    let (elected, later) = (r#"4 b BecameLeader "term":2"#, r#"5 b Applied "index":7,"entry":2"#);
    check(&with(&[elected]), "AcksDurable", 1, &["is missing"]);
    check(&with(&[elected, later]), "AcksDurable", 4, &["b skips entries", "log Installed"]);
    check(&with(&[r#"3.5 b Installed "index":6,"term":1"#, elected, later]), "AcksDurable", 0, &[]);
    let stored = [r#"6 a Stored "key":"x","values":[1]"#, r#"6 b Stored "key":"x","values":[1]"#];
    check(&with(&stored), "Convergence", 1, &["b has applied 0"]);
    let both = [later, r#"5 a Applied "index":7,"entry":2"#];
    check(&with(&[both, stored].concat()), "Convergence", 4, &["b skips entries", "log Installed"]);
}

#[test]
fn the_totals_count_lost_writes_only_if_the_log_shows_them() {
    let called = r#"1 c Called "operation":"w","kind":"Put","key":"x","value":1"#;
    let returned = r#"3 c Returned "operation":"w","outcome":{"Ok":true}"#;
    let applied = r#"2 a Applied "index":1,"entry":1,"operation":"w""#;
    let stored = r#"2 a Stored "key":"x","values":[1]"#;
    let elected = r#"4 b BecameLeader "term":2"#;
    let cases: [(&[&str], &str, &str); 6] = [
        (&[applied], "AcksDurable", "1 succeeded (none of them lost)"),
        (&[applied, elected], "AcksDurable", "1 succeeded (1 of them LOST afterwards)"),
        (&[applied, elected, r#"5 b Applied "index":7,"entry":2"#], "AcksDurable", "1 succeeded"),
        (&[applied, "4 a Started"], "AcksDurable", "1 succeeded"),
        (&[applied, r#"4 a Sent "id":1,"to":"unheard""#], "AcksDurable", "1 succeeded"),
        (&[stored, "4 a Started"], "WritesKept", "1 succeeded"),
    ];
    for (servers, promise, totals) in cases {
        let file = log("totals.log", &[&[called, returned], servers].concat());
        let (_, text) = outcome(&["judge", &file, "--promise", promise]);
        assert!(text.contains(totals) && !text.contains(&format!("{totals} (")), "{text}");
    }
}

#[test]
fn a_promise_about_two_nodes_needs_a_comparison() {
    let cases = [
        ("StateMachineSafety", r#"Applied "index":N,"entry":1"#, "no two nodes of a group applied the same index"),
        ("LogMatching", r#"Appended "index":N,"term":1,"entry":1"#, "have an entry with the same index and term"),
    ];
    for (promise, fact, lack) in cases {
        let with = |node: &str, number: &str| {
            let first = format!("1 a {}", fact.replace('N', "1"));
            log("compared.log", &[&first, "2 a Started", &format!("3 {node} {}", fact.replace('N', number))])
        };
        check(&with("b", "1"), promise, 0, &[]);
        check(&with("b", "2"), promise, 4, &["nothing to judge", lack]);
        check(&with("a", "1"), promise, 4, &["nothing to judge", lack]);
    }
    let alone = log(
        "compared.log",
        &[r#"1 a Decided "value":1"#, r#"2 a Acquired "token":1"#, r#"3 b Locked "key":"k","token":1"#],
    );
    check(&alone, "Agreement", 0, &["but note: no two nodes decided"]);
    check(&alone, "MutualExclusion", 0, &["but note: no two nodes acquired the same lock"]);
}

#[test]
fn servers_have_a_replica_group_all_or_none() {
    let first = r#"1 a BecameLeader "term":1,"replica_group":"east""#;
    let with = |more: &[&str]| log("groups.log", &[&[first], more].concat());
    check(&with(&[r#"2 b BecameLeader "term":1"#]), "ElectionSafety", 4, &["no replica_group is given for b"]);
    check(&with(&["2 b Started"]), "ElectionSafety", 0, &["but note: no replica_group is given for b"]);
    check(&with(&[r#"2 b BecameLeader "term":1,"replica_group":"east""#]), "ElectionSafety", 1, &[]);
    let west = with(&[r#"2 b BecameLeader "term":1,"replica_group":"west""#]);
    check(&west, "ElectionSafety", 0, &["in each replica group, one leader per term (east: a in 1, west: b in 1)"]);
    check(&west, "SinglePrimary", 0, &["in each replica group, never two leaders at once"]);
    // A group of its own still leaves out a node without data.
    let apart = log("groups.log", &[r#"1 a BecameLeader "term":1"#, r#"2 m Started "replica_group":"monitor""#]);
    check(&apart, "ElectionSafety", 0, &["ElectionSafety: one leader per term (a in 1) NEXT"]);
}

#[test]
fn deliveries_go_on_after_a_restart() {
    let before = ["1 a Broadcast \"value\":1", "2 a Broadcast \"value\":2", r#"3 b Delivered "from":"a","value":1"#];
    let after = ["5 b Started", r#"6 b Delivered "from":"a","value":2"#];
    check(&log("deliveries.log", &[&before[..], &after].concat()), "FifoDelivery", 0, &[]);
    check(&log("deliveries.log", &[&before[..], &["4 b Wiped"], &after].concat()), "FifoDelivery", 1, &[]);
}

#[test]
fn a_proxy_is_no_replica() {
    let with = |more: &[&str]| {
        let lines = [r#"1 p Sent "id":1,"to":"a""#, r#"2 a Received "id":1"#, r#"2 a Stored "key":"x","values":[1]"#];
        log("proxy.log", &[&lines[..], &[r#"3 b Stored "key":"x","values":[1]"#], more].concat())
    };
    check(&with(&[]), "Convergence", 0, &["no replica: p", "only pass on messages: p"]);
    check(&with(&["4 c Started"]), "Convergence", 1, &["c holds x=nothing", "replica_group"]);
    check(&with(&[r#"4 a Owners "key":"x","nodes":["a","p"]"#]), "Convergence", 1, &["p holds x=nothing"]);
}

#[test]
fn any_json_is_a_value() {
    let written_and_read = |written: &str, read: &str| {
        let lines = [
            &format!(r#"1 c Called "operation":1,"kind":"Put","key":"x","value":{written}"#),
            r#"2 c Returned "operation":1,"outcome":{"Ok":true}"#,
            r#"3 c Called "operation":2,"kind":"Get","key":"x""#,
            &format!(r#"4 c Returned "operation":2,"outcome":{{"Ok":{read}}}"#),
        ];
        log("values.log", &lines)
    };
    let huge = "123456789012345678901234567890";
    for (written, read) in
        [("1.5", "15e-1"), (r#"{"a":[1],"b":true}"#, r#"{"b":true,"a":[1.0]}"#), ("2", "2.0"), (huge, huge)]
    {
        check(&written_and_read(written, read), "Linearizable", 0, &[]);
    }
    let different = [
        ("1.5", "1.25"),
        ("1.5", "\"1.5\""),
        ("true", "\"true\""),
        (r#"{"a":1}"#, r#"{"a":"1"}"#),
        (r#"{"a":1}"#, r#""{a: 1}""#),
        (huge, "123456789012345678901234567891"),
    ];
    for (written, read) in different {
        check(&written_and_read(written, read), "Linearizable", 1, &[]);
    }
}

#[test]
fn every_result_is_checked_or_the_promise_has_not_held() {
    let with = |more: &[&str]| {
        let write = [
            r#"1 c Called "operation":1,"kind":"Put","key":"x","value":1"#,
            r#"2 c Returned "operation":1,"outcome":{"Ok":null}"#,
        ];
        log("results.log", &[&write[..], more].concat())
    };
    let read = r#"3 d Called "operation":2,"kind":"Get","key":"x""#;
    let (right, wrong) =
        (r#"5 d Returned "operation":2,"outcome":{"Ok":1}"#, r#"6 d Returned "operation":2,"outcome":{"Ok":9}"#);
    check(&with(&[wrong]), "Linearizable", 4, &["NOT JUDGED", "whose call is not in the log (", "results.log:3"]);
    check(&with(&[read]), "Linearizable", 0, &["call whose result is not in the log"]);
    check(&with(&[read, r#"4 d TimedOut "operation":2"#, wrong]), "Linearizable", 1, &[]);
    check(&with(&[read, right, wrong]), "Linearizable", 4, &["second, different result"]);
    let unknown_write = r#"4 e Returned "operation":3,"outcome":{"Ok":null}"#;
    check(&with(&[read, unknown_write, wrong]), "Linearizable", 4, &["a missing call may explain it"]);
    let cas = r#"3 d Called "operation":2,"kind":"Cas","key":"x","expected":7,"value":8"#;
    check(&with(&[cas, r#"4 d Returned "operation":2,"outcome":{"Ok":false}"#]), "Linearizable", 0, &[]);
    check(&with(&[cas, r#"4 d Returned "operation":2,"outcome":{"Ok":true}"#]), "Linearizable", 1, &[]);
    let tied =
        [r#"2 d Called "operation":2,"kind":"Get","key":"x""#, r#"4 d Returned "operation":2,"outcome":{"Ok":null}"#];
    check(&with(&tied), "Linearizable", 0, &["at the same time", "results.log:3"]);
    // The answers to clients can be judged without the logs of servers.
    check(
        &with(&[r#"3 c Sent "id":1,"to":"server""#, r#"4 c Received "id":2"#]),
        "Linearizable",
        0,
        &["No line is from server"],
    );
}
