//! Searches and proofs name the same faults of a scenario that they leave out.

use super::assert_has;
use super::hunts::{expect, with_program};

const PROGRAM: &str = r#"
from pessimist import Node, run

class Own(Node):
    def boot(self):
        self.count = 0
        if self.me == "a":
            self.send("b", "Hello")
    def on_Hello(self, sender):
        self.count = 1
run(Own)
"#;

const CONDITION: &str = r#"["each x: x.down or x.count <= 1"]"#;

fn scenario(fields: &str, bounds: &str) -> String {
    format!(
        r#"Scenario(title: "t", protocol: Own(), cluster: {{"node": ["a", "b"]}}, {fields},
            prove: {CONDITION}, explore: (always: {CONDITION}, {bounds}))"#
    )
}

#[test]
#[ignore = "slow"]
fn each_fault_is_covered_or_named() {
    pessimist_testing::needs_python!();
    let crash = r#"faults: [(at: "1ms", do: Crash("b"))]"#;
    let cut = r#"faults: [(at: "1ms", do: Isolate("b"))]"#;
    let cases = [
        ("network: (duplicate: 0.5)", "", Some("duplicates; add explore: (duplicates: 1)")),
        ("network: (duplicate: 0.5)", "duplicates: 1", None),
        (cut, "", Some("lost messages; add explore: (drops: 1)")),
        (&format!("network: (on_cut: Hold), {cut}"), "", None),
        (r#"service: {"b": "1ms"}, inbox: 1"#, "", Some("at a full inbox; add explore: (drops: 1)")),
        (r#"faults: [(at: "1ms", do: Slow("b", "1ms"))], inbox: 1"#, "drops: 1", Some("messages to itself")),
        (crash, "", Some("crashes; add explore: (crashes: 1)")),
        (crash, "crashes: 1", None),
        (crash, "crashes: 1, syncs: AtOnce", Some("during a sync; add explore: (syncs: Later)")),
        (r#"faults: [(at: "1ms", do: Wipe("b"))]"#, "", Some("faults of disks")),
        (r#"faults: [(at: "1ms", do: Clock("b", Freeze))]"#, "", Some("faults of clocks")),
        (r#"faults: [(at: "1ms", do: Pause("b"))]"#, "", None),
    ];

    for (fields, bounds, omission) in cases {
        let folder = with_program("omitted faults", PROGRAM, &scenario(fields, bounds));
        for command in ["explore it.ron", "prove it.ron"] {
            let printed = expect(&folder, 0, command);
            assert_eq!(printed.contains("NOT CHECKED"), omission.is_some(), "{fields}: {printed}");
            assert_has(&printed, omission.as_slice());
        }
    }
}

#[test]
fn a_search_in_order_names_the_reordering_of_its_scenario() {
    pessimist_testing::needs_python!();
    for (network, is_named) in [("()", true), ("(order: Fifo)", false), (r#"(delay: "1ms")"#, false)] {
        let scenario = scenario(&format!("network: {network}"), "network: Ordered");
        let printed = expect(&with_program("omitted order", PROGRAM, &scenario), 0, "explore it.ron");
        assert_eq!(printed.contains("NOT CHECKED messages that overtake"), is_named, "{printed}");
    }
}

#[test]
#[ignore = "slow"]
fn each_form_of_an_ignored_setting_gets_a_note() {
    pessimist_testing::needs_python!();
    let folder = with_program("ignored settings", PROGRAM, &scenario("seed: 1", ""));
    let ignored = ["--loss 20%", "--set network.loss=20%", "--set duplicate=5%", "--set disk.sync=5ms"];

    for command in ["explore", "prove"] {
        for option in ignored {
            let printed = expect(&folder, 0, &format!("{command} it.ron {option}"));
            assert_has(&printed, &[&format!("{option} has no effect")]);
        }
        assert!(!expect(&folder, 0, &format!("{command} it.ron --set order=Fifo")).contains("no effect"));
    }
}
