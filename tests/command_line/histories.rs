//! Tests of `check-history`: counters, initial values, times, and its advice.

use super::{golden, recorded};

/// Checks a history of calls that follow one another, such as `add 1, read 1`.
fn checked(name: &str, calls: &str, options: &str) -> String {
    let text: String = calls.split(", ").map(|call| format!("0 :invoke :{call}\n0 :ok :{call}\n")).collect();
    let file = recorded(name, &text);
    golden(&["check-history", &file].into_iter().chain(options.split(' ')).collect::<Vec<_>>())
}

#[test]
fn golden_verdicts_on_counters() {
    let printed = [
        ("add 2, add 3, read 5", "--model counter"),
        ("add [a 2], add [b 3], read [a 12]", "--model counter --initial 10"),
        ("add 2, add 3, read 3", "--model counter"),
        ("add 2, add 3, read 3", "--model counter --format json"),
        ("read 0, add 2, read 2", "--model counter --limit-states 1"),
        ("add 2, read 2", "--model counter --initial many"),
        ("add 2, read 2", "--model set"),
        ("add 2, read #{2}", "--model counter"),
        ("add 1.5", "--model counter"),
        ("write 1", "--model counter"),
    ];
    insta::assert_snapshot!(
        "counters",
        printed.map(|(calls, options)| checked("counter.txt", calls, options)).join("\n")
    );
}

#[test]
fn an_initial_value_is_advised_only_if_no_read_contradicts_it() {
    for (calls, is_advised) in [
        ("read 8, write 1, read 1", true),
        ("read 8, delete nil, read nil", true),
        ("read nil, read 8", false),
        ("read nil, read 8, delete nil", false),
        ("read 8, read 9", false),
        ("read [a 8], read [b nil]", false),
    ] {
        let printed = checked("advice.txt", calls, "--model register");
        assert_eq!(printed.contains("TRY  --initial"), is_advised, "{printed}");
    }
}

#[test]
fn a_verdict_on_transactions_names_the_initial_values_that_it_assumes() {
    let register = "txn [[:r :x 7]], txn [[:w :x 7]]";
    let list = "txn [[:append :x 3]], txn [[:r :x [1 2 3]]]";
    let empty = "txn [[:r :x nil] [:r :y []]], txn [[:append :x 1]], txn [[:r :x [1]] [:r :y nil]]";
    for (calls, options, exit, words) in [
        (register, "txn", 0, "strict-serializable holds if x began with 7"),
        (register, "txn --format json", 0, "holds if x began with 7"),
        (register, "txn --isolation serializable", 0, ""),
        (register, "txn --initial 7", 0, ""),
        (register, "txn --initial nil", 1, "G1c-realtime"),
        (register, "register --initial 7", 0, "the operations are transactions"),
        ("txn [[:r :x 7] [:w :x 7]]", "txn --initial nil", 1, "And x began without a value."),
        ("txn [[:r :x nil]]", "txn --initial 0", 1, "And x began with 0."),
        ("txn [[:r :x 1] [:r :y 2]]", "txn", 0, "if x began with 1 and y with 2"),
        (list, "txn", 0, "holds if x began with [1 2]"),
        (list, "txn --initial [1,2]", 0, ""),
        (list, "txn --initial [1]", 1, "nobody had written"),
        (list, "txn --initial [2,1]", 1, "And x began with [2 1]."),
        (list, "txn --initial nil", 1, "nobody had written"),
        (empty, "txn", 0, ""),
        (empty, "txn --initial nil", 0, ""),
        (empty, "txn --initial []", 0, ""),
        (register, "bank", 2, "counter]\n\n  tip: no model checks the total of Jepsen's bank test"),
        (register, "regster", 2, "similar value exists: 'register'"),
    ] {
        let printed = checked("initial.txt", calls, &format!("--model {options}"));
        let is_told = if words.is_empty() { !printed.contains("NOTE") } else { printed.contains(words) };
        assert!(is_told && printed.contains(&format!("exit {exit}")), "{printed}");
    }
}

#[test]
fn a_time_that_does_not_exist_is_refused() {
    for (time, exit) in [("2028-02-29 10:00:00", 0), ("2026-02-29 10:00:00", 3), ("2026-03-01T10:00:00+99:00", 3)] {
        let log = format!("INFO [{time}] jepsen worker 0 - jepsen.util 0 :invoke :read nil\n");
        let map = format!("{{:process 0, :type :invoke, :f :read, :time #inst \"{time}\"}}\n");
        for text in [log, map] {
            let printed = golden(&["check-history", &recorded("dated.txt", &text), "--model", "register"]);
            assert!(printed.contains(&format!("exit {exit}")), "{printed}");
            assert_eq!(printed.contains(&format!(":1: the time {time} does not exist")), exit == 3, "{printed}");
        }
    }
}
