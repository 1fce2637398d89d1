//! Logs of other systems: several files of one run, pictures, and encodings.

use super::{pessimist, stdout, tempdir};
use std::process::Output;

/// Writes the files that GoVector writes for two processes, to a folder of its own for each test. Returns their names.
fn govector(test: &str) -> [String; 2] {
    let folder = tempdir().join(test);
    std::fs::create_dir_all(&folder).expect("a folder can be made");
    let write = |name: &str, text: &str| {
        let path = folder.join(name);
        std::fs::write(&path, text).expect("the folder is there");
        path.to_str().expect("the path is UTF-8").to_owned()
    };
    [
        write("alice-Log.txt", "alice {\"alice\":1}\nstarts\nalice {\"alice\":2}\nINFO sends ping\n"),
        write("bob-Log.txt", "\nbob {\"bob\":1}\nstarts\nbob {\"alice\":2, \"bob\":2}\nINFO gets ping\nstray\n"),
    ]
}

fn counts(log: &str) -> serde_json::Value {
    serde_json::from_str(&stdout(&["stats", log, "--format", "json"])).expect("it is JSON")
}

fn errors(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn the_files_of_several_processes_are_one_log() {
    let [alice, bob] = govector("joined");
    let counted = pessimist(&["stats", &alice, &bob, "--format", "json"]);
    let numbers: serde_json::Value = serde_json::from_slice(&counted.stdout).expect("it is JSON");
    let expected = serde_json::json!({
        "events": 4, "hosts": {"alice": 2, "bob": 2}, "ordered": 4, "concurrent": 2, "longest_chain": 3,
        "lines_of_no_event": 1,
    });
    assert_eq!(numbers, expected);
    assert_eq!(errors(&counted), format!("note: line 6 of {bob} belongs to no event: stray\n"));
    let alone = pessimist(&["stats", &bob]);
    assert_eq!(alone.status.code(), Some(3));
    assert!(errors(&alone).contains(&format!("{bob}:4: the clock names \"alice\", a host without events")));
    // Without a terminal, the error names a command with both files.
    let viewed = pessimist(&["view", &alice, &bob]);
    assert!(errors(&viewed).contains(&format!("pessimist stats {alice} {bob}")), "{viewed:?}");
}

#[test]
fn a_log_is_drawn_with_its_lines_between_hosts() {
    let [alice, bob] = govector("drawn");
    let picture = stdout(&["run", &alice, &bob, "--format", "svg"]);
    assert_eq!(
        (picture.matches("class=\"way\"").count(), picture.contains("INFO gets ping")),
        (1, true),
        "{picture}"
    );
    assert!(picture.contains("4 events, 2 hosts, 4 ordered and 2 concurrent pairs"), "{picture}");
    assert!(!picture.contains("true time"), "{picture}");
    let diagram = stdout(&["run", &alice, &bob, "--format", "mermaid"]);
    assert!(diagram.contains("    p0->>p1: INFO gets ping\n"), "{diagram}");
    assert!(stdout(&["run", &alice, &bob, "--format", "html"]).contains("markDiagram("));
    // One file for ShiViz is the same log.
    let joined = tempdir().join("joined.log");
    let joined = joined.to_str().expect("the path is UTF-8");
    assert_eq!(super::exit(&["run", &alice, &bob, "--format", "shiviz", "--out", joined]), 0);
    assert_eq!((&counts(joined)["ordered"], &counts(joined)["concurrent"]), (&4.into(), &2.into()));
}

#[test]
fn run_names_the_commands_for_a_log() {
    let [alice, bob] = govector("named");
    for (arguments, expected) in [
        (vec!["run", &*alice], format!("walk through it:   pessimist view {alice}")),
        (vec!["run", &alice, "--format", "svg", "--seed", "1"], "--seed does not work with".to_owned()),
        (vec!["run", "raft/leader-crash", &bob], "a second file works only with logs of other systems".to_owned()),
        (vec!["run", "raft/leader-crash", "--regex", "x"], "--regex works only with logs".to_owned()),
    ] {
        let output = pessimist(&arguments);
        assert_eq!((output.status.code(), errors(&output).contains(&expected)), (Some(2), true), "{output:?}");
    }
}

#[test]
fn a_log_in_utf_16_is_read() {
    let [alice, _] = govector("utf-16");
    let text = std::fs::read_to_string(&alice).expect("it was written").replace('\n', "\r\n");
    let path = tempdir().join("utf-16.txt");
    let bytes: Vec<u8> = "\u{feff}".encode_utf16().chain(text.encode_utf16()).flat_map(u16::to_le_bytes).collect();
    std::fs::write(&path, bytes).expect("the folder is there");
    assert_eq!(counts(path.to_str().expect("the path is UTF-8"))["hosts"], serde_json::json!({"alice": 2}));
}
