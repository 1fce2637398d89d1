//! A program in Python behaves as it does without the simulator.

use super::{execute, folder, read, write};

#[test]
#[ignore = "slow"]
fn random_programs_have_the_same_states_as_in_plain_python() {
    pessimist_testing::needs_python!();
    let folder = folder("random-steps");
    let program = write(&folder, "main.py", &read("tests/languages/random_steps.py"));

    for (dice, is_large) in (0..8).map(|dice| (dice, dice % 2 == 1)) {
        let scenario = format!(
            r#"Scenario(title: "t", protocol: Steps(dice: {dice}, is_large: {is_large}), cluster: {{"replica": ["n1", "n2"]}},
            network: (delay: "100us"), faults: [(at: "90ms", do: Crash("n1"), lasting: "1ms")], until: "100ms")"#
        );
        let scenario = write(&folder, "s.ron", &scenario);
        let (status, log) = execute(&["run", &scenario, "--format", "log", "--program", &program]);
        assert!(status == 0 && log.contains("the disk agrees"), "dice {dice}: {log}");
    }
}

/// Searches the program `order.py`. Returns the number of states, or the error.
fn search_orders(settings: &str, options: &[&str]) -> Result<u64, String> {
    let folder = folder("orders");
    let program = write(&folder, "main.py", &read("tests/languages/order.py"));
    let scenario = format!(
        r#"Scenario(title: "t", protocol: Order({settings}), cluster: {{"replica": ["n1", "n2", "n3"]}},
        explore: (always: [Agreement]))"#
    );
    let scenario = write(&folder, "s.ron", &scenario);

    let (status, report) = execute(&[&["explore", &scenario, "--program", &program], options].concat());
    let states = report.split_once("LOOKED AT").and_then(|(_, after)| after.split_whitespace().next()?.parse().ok());
    states.filter(|_| status == 0).ok_or(report)
}

#[test]
#[ignore = "slow"]
fn a_search_merges_equal_states_but_not_two_orders_of_a_dict() {
    pessimist_testing::needs_python!();
    for options in [&[][..], &["--symmetry"]] {
        for settings in [r#"wrong: "a""#, r#"wrong: "b""#] {
            assert!(search_orders(settings, options).unwrap_err().contains("AssertionError"), "{options:?}");
        }
    }

    // A node has 5 states if it sorts its dict, and otherwise 7. With symmetry, three nodes are a multiset of these.
    assert_eq!(search_orders("is_sorted: true", &[]), Ok(5 * 5 * 5));
    assert_eq!(search_orders("is_sorted: false", &[]), Ok(7 * 7 * 7));
    assert_eq!(search_orders("is_sorted: true", &["--symmetry"]), Ok(35));
    assert_eq!(search_orders("is_sorted: false", &["--symmetry"]), Ok(84));
}

/// Runs a program whose two nodes carry out one statement at their start, and one in each of two later steps.
fn three_steps(test: &str, files: &[(&str, &str)], first: &str, later: &str) -> (i32, String) {
    let folder = folder(test);
    files.iter().for_each(|(name, text)| _ = write(&folder, name, text));
    let program = format!(
        "from collections import defaultdict
from typing import Generic, TypeVar
from pessimist import Node, run
class Register(Generic[TypeVar('T')]):
    value = 0
class It(Node):
    def boot(self):
        self.set_timer('later', '1ms', number=1)
        self.set_timer('later', '2ms', number=2)
        {first}
    def when_later(self, number):
        {later}
    def when_other(self, table):
        assert list(table) == ['b', 'a']
    def on_Table(self, sender, table):
        assert not isinstance(table, list) or table[1:] == [[], tuple(table[0]), table[0][:7]]
run(It)
"
    );
    let program = write(&folder, "main.py", &program);
    let scenario = r#"Scenario(title: "t", protocol: It(), cluster: {"replica": ["n1", "n2"]},
        network: (delay: Uniform("1ms", "9ms")), until: "1s")"#;
    execute(&["run", &write(&folder, "s.ron", scenario), "--program", &program])
}

#[test]
#[ignore = "slow"]
fn ordinary_code_is_accepted() {
    pessimist_testing::needs_python!();
    for (first, later) in [
        ("self.seen = defaultdict(set[int])", "self.seen[number].add(1); assert len(self.seen) == number"),
        ("self.it = Register[int]()", "self.it.value += 1; assert self.it.value == number"),
        (
            "self.it = Register(); self.it.next = Register(); self.it.next.next = self.it",
            "self.it.next.next.value += 1; assert self.it.value == number and self.it.next.next is self.it",
        ),
        (
            "self.it = Register[int](); self.it.value = 5; self.it.children = [Register()]; self.it.children[0].up = self.it",
            "assert self.it.value == 5 and self.it.children[0].up is self.it",
        ),
        ("self.large = 2**70", "self.large *= 2; assert self.large == 2**(70 + number)"),
        // The simulator skips the known beginning of a list, which the tuple here seems to be.
        (
            "self.log = [(1, n) for n in range(9)]; [self.write(log=self.log + [n]) for n in range(3)]",
            "self.log.append((2, 2)); self.send('n1', 'Table', table=[self.log, [], tuple(self.log), self.log[:7]])",
        ),
        // The order of this dict comes from a set, and differs in the process that repeats steps.
        (
            "self.clock = {}",
            "self.clock = {key: number for key in set('abcdef')}; self.send('n1', 'Table', table=self.clock)",
        ),
        ("self.set_timer('other', '5ms', table={'b': 1, 'a': 2})", "pass"),
        (
            "self.set_timer('other', '5ms', table={'a': 2, 'b': 1})",
            "self.stop_timer('other', table={'b': 1, 'a': 2})",
        ),
    ] {
        let (status, story) = three_steps("ordinary", &[], first, later);
        assert_eq!(status, 0, "{first}: {story}");
    }
}

#[test]
fn the_order_of_a_dict_in_a_message_changes_no_delay() {
    pessimist_testing::needs_python!();
    let digest = |table: &str| {
        let (_, story) = three_steps("delay", &[], "pass", &format!("self.send('n2', 'Table', table={table})"));
        story.lines().find(|line| line.starts_with("digest ")).expect("a story has a digest").to_owned()
    };
    assert_eq!(digest("{'a': 1, 'b': 2}"), digest("{'b': 2, 'a': 1}"));
    assert_ne!(digest("{'a': 1, 'b': 2}"), digest("{'a': 2, 'b': 1}"));
}

#[test]
fn a_file_can_have_the_name_of_a_module_that_only_the_library_needs() {
    pessimist_testing::needs_python!();
    let files = [("token.py", "class Token: pass")];
    for (later, expected) in [
        ("{}['missing']", "KeyError"),
        ("self.send('n1', 'Table', tabel=1)", "does not take (tabel)"),
        ("from token import Token; assert not Token", "AssertionError"),
    ] {
        let (status, story) = three_steps("token", &files, "pass", later);
        assert!(status == 1 && story.contains(expected), "{story}");
    }
}
