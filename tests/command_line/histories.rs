//! Tests of `check-history`: counters, and its advice.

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
