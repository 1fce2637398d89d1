//! Conditions as functions, in each language. The programs are those of the book's page.

use super::{Folder, assert_has, read};
use pessimist::program::Language;

fn bank(test: &str, language: Language) -> Folder {
    let page = read("book/src/condition-functions.md");
    let block = |name: &str| page.split("```").find_map(|block| block.strip_prefix(&format!("{name}\n"))).unwrap();
    let folder = Folder::new(&format!("conditions {test} {}", language.name()));
    folder.write(language.library().0, language.library().1);
    folder.write(language.main_file(), block(language.name()));
    folder.write("it.ron", block("ron"));
    folder
}

#[track_caller]
fn says(folder: &Folder, status: i32, line: &str, parts: &[&str]) {
    let printed = folder.expect(status, &Vec::from_iter(line.split(' ').chain(["--program", "."])));
    assert_has(&pessimist_testing::on_one_line(&printed), parts);
}

/// `mistake` changes the function so that it raises an error.
fn a_function_is_judged(language: Language, mistake: (&str, &str)) {
    let (folder, main) = (bank("judged", language), language.main_file());
    says(&folder, 1, "run it.ron", &["the total is 21", "Coin amount 1 balance 12", "FALSE"]);
    says(&folder, 1, "explore it.ron --test kept.ron", &["money_is_conserved"]);
    says(&folder, 1, "run kept.ron", &["the total is 21"]);

    folder.change(main, "2 * ", "");
    folder.change("kept.ron", "events: 100000", "events: 500");
    says(&folder, 0, "run kept.ron", &["held money_is_conserved"]);

    folder.change(main, mistake.0, mistake.1);
    says(&folder, 4, "run it.ron", &["the function fails", &format!("{main}:")]);
}

#[test]
fn a_function_in_python_is_judged() {
    pessimist_testing::needs_python!();
    a_function_is_judged(Language::Python, ("node.balance", "node.money"));
}

#[test]
#[ignore = "needs node, go and java"]
fn functions_in_the_other_languages_are_judged() {
    a_function_is_judged(Language::JavaScript, ("nodes.ben", "nodes.bob"));
    a_function_is_judged(Language::Go, ("nodes[\"ben\"]", "nodes[\"bob\"]"));
    a_function_is_judged(Language::Java, ("get(\"ben\")", "get(\"bob\")"));
}

#[test]
#[ignore = "slow"]
fn a_function_only_looks() {
    for (body, status, expected) in [
        ("nodes['ann'].balance = 99; assert total < 30", 0, "held"),
        ("return all(node.me == name not in node.others for name, node in nodes.items())", 0, "held"),
        ("assert total < 21", 1, "assert total < 21"),
        ("nodes['ann'].send('ben', 'Coin', amount=1); return True", 4, "a condition only looks"),
        ("return nodes['ann'].now() > 0", 4, "a condition only looks"),
        ("total == 20", 4, "expected True or False"),
        ("if total == 21: return True", 4, "expected True or False"),
        ("return (node.balance > 0 for node in nodes.values())", 4, "expected True or False"),
    ] {
        let folder = bank("looks", Language::Python);
        folder.change("main.py", PYTHON_ASSERTION, body);
        says(&folder, status, "run it.ron", &[expected]);
    }
}

const PYTHON_ASSERTION: &str = r#"assert total == 20, f"the total is {total}""#;

/// Replaces a part of the book's program by each text in turn, and checks the status and the output of a run.
fn each_says(test: &str, language: Language, part: &str, cases: &[(&str, i32, &str)]) {
    for (text, status, expected) in cases {
        let folder = bank(test, language);
        folder.change(language.main_file(), part, text);
        says(&folder, *status, "run it.ron", &[expected]);
    }
}

#[test]
#[ignore = "slow"]
fn a_function_in_python_cannot_pass_by_accident() {
    pessimist_testing::needs_python!();
    let cases = [
        ("return [total == 20]", 4, "found list: return all(..)"),
        ("return map(bool, [total == 20])", 4, "found map: return all(..)"),
        ("return total == 20 or 'too much'", 4, "found str"),
        ("return total", 4, "found int"),
        ("yield total == 20", 4, "found generator"),
        ("all([total == 20])", 4, "found None"),
        ("assert total > 0; total == 20", 4, "found None"),
        ("assert total > 0\n    if total == 20: return True", 4, "found None"),
        ("assert (total == 20, 'too much')", 4, "is always true"),
        ("assert (it == 20 for it in [total])", 4, "write all(..)"),
        ("check(total)\ndef check(total): assert (total == 20, 'too much')", 4, "in check, is always true"),
        ("assert Box().ok\nclass Box:\n    def ok(self): return False", 4, "write ok()"),
        ("return all(it.ok for it in [Box()])\nclass Box:\n    def ok(self): return False", 4, "write ok()"),
        ("assert total > 0; fair(total)\ndef fair(total): return total == 20", 4, "does not use the result"),
        ("check(total)\ndef check(total): assert total == 20; yield", 4, "found None"),
        ("return True\n@condition\ndef money_is_conserved(nodes): return True", 3, "two conditions are called"),
    ];
    each_says("accident", Language::Python, PYTHON_ASSERTION, &cases);
}

#[test]
#[ignore = "slow"]
fn a_function_in_python_can_assert_elsewhere_and_print() {
    pessimist_testing::needs_python!();
    let cases = [
        ("check(total)\ndef check(total): assert total == 20, 'too' + ' much'", 1, "): too much"),
        ("return check(total)\ndef check(total): assert total < 30", 0, "held money"),
        ("for coin in in_flight: check(coin)\ndef check(coin): assert coin.amount == 1", 0, "held money"),
        ("assert Box().ok\nclass Box:\n    @property\n    def ok(self): return True", 0, "held money"),
        ("assert nodes['ann'].balance\nclass Box:\n    def balance(self): pass", 0, "held money"),
        ("print('total', total); return total == 20", 1, "it printed: total 21"),
    ];
    each_says("elsewhere", Language::Python, PYTHON_ASSERTION, &cases);
}

#[test]
fn a_function_in_python_gets_the_messages_if_it_can_read_them() {
    pessimist_testing::needs_python!();
    let decorated = |parameters: &str, result: &str, inner: &str| {
        format!(
            "import functools\ndef decorate(check):\n    @functools.wraps(check)\n    def wrapper({parameters}): return {result}\n    \
             return wrapper\n@condition\n@decorate\ndef money_is_conserved({inner}): return True\ndef unused(nodes, in_flight):"
        )
    };
    let with_default =
        "@condition\ndef money_is_conserved(nodes, coins=()): return not coins\ndef unused(nodes, in_flight):";
    let cases = [
        (with_default, 1, "BROKEN"),
        (&decorated("nodes, coins", "not coins", "nodes"), 1, "BROKEN"),
        (&decorated("*all", "not all[1]", "nodes, ignored"), 1, "BROKEN"),
        (&decorated("*all", "check(*all)", "nodes"), 0, "held money"),
    ];
    each_says("messages", Language::Python, "@condition\ndef money_is_conserved(nodes, in_flight):", &cases);
}

#[test]
fn asserts_in_python_cannot_be_switched_off() {
    pessimist_testing::needs_python!();
    let folder = bank("optimised", Language::Python);
    folder.change("main.py", PYTHON_ASSERTION, &format!("{PYTHON_ASSERTION}\n    return True"));

    let mut command = folder.command(&["run", "it.ron", "--program", "."]);
    let (_, printed) = pessimist_testing::finish(command.env("PYTHONOPTIMIZE", "1"));
    assert_has(&printed, &["the total is 21"]);

    if cfg!(unix) {
        assert_has(&folder.expect(4, &["run", "it.ron", "--program", "python3 -O main.py"]), &["PYTHONOPTIMIZE"]);
    }
}

#[test]
#[ignore = "needs node"]
fn a_function_in_javascript_cannot_pass_by_accident() {
    let cases = [
        ("console.assert(total === 20, 'found %d', total);", 1, "): found 21"),
        ("console.assert(total < 30);", 0, "held money"),
        ("return [total === 20];", 4, "found an array"),
        ("return [total === 20].values();", 4, "an iterator"),
        ("return total === 20 || 'too much';", 4, "found a string"),
        ("return total;", 4, "of type number"),
        ("return Promise.reject(Error());", 4, "cannot be async"),
        ("total === 20; // assert(this)", 4, "found undefined"),
        ("assert(total > 0); if (total === 20) return true;", 4, "found undefined"),
        ("console.log('total', total); return total === 20;", 1, "it printed: total 21"),
    ];
    each_says("accident", Language::JavaScript, "assert(total === 20, `the total is ${total}`);", &cases);

    let with_default = "(nodes, inFlight = []) => { if (inFlight.length) throw Error('a coin has arrived');";
    each_says("default", Language::JavaScript, "(nodes, inFlight) => {", &[(with_default, 4, "a coin has arrived")]);
}

#[test]
#[ignore = "needs go and java"]
fn functions_in_go_and_java_cannot_pass_by_accident() {
    let other_type = r#"pessimist.Condition("money_is_conserved", func(map[string]*Coin) bool { return true })"#;
    let prints = r#"pessimist.Condition("money_is_conserved", func(map[string]*Bank) bool { fmt.Println("seen"); return false })"#;
    let cases = [(other_type, 4, "would always be empty"), (prints, 1, "it printed: seen")];
    each_says("accident", Language::Go, r#"pessimist.Condition("money_is_conserved", moneyIsConserved)"#, &cases);

    let other_class = r#"class Other extends Bank {}
        Pessimist.condition("money_is_conserved", Other.class, (nodes, inFlight) -> true);
        Pessimist.condition("unused","#;
    let prints = r#"Pessimist.condition("money_is_conserved", Bank.class, (nodes, inFlight) -> { System.out.print("seen"); return false; });
        Pessimist.condition("unused","#;
    let without_assertions = r#"Main.class.getClassLoader().clearAssertionStatus();
        Pessimist.condition("money_is_conserved","#;
    let cases = [
        (other_class, 4, "would always be empty"),
        (prints, 1, "it printed: seen"),
        (without_assertions, 4, "start java with -ea"),
    ];
    each_says("accident", Language::Java, r#"Pessimist.condition("money_is_conserved","#, &cases);
}

#[test]
fn the_name_of_a_function_in_a_wrong_place_gets_its_cure() {
    pessimist_testing::needs_python!();
    for (claim, expected) in [
        ("Holds(is_fine)", r#"write Always("is_fine")"#),
        (r#"Holds("is_fine")"#, r#"write Always("is_fine")"#),
        (r#"Always("is_fine and is_fine")"#, "stands alone"),
        (r#"Always("not is_fine")"#, "stands alone"),
        (r#"Always("is_fine()")"#, "stands alone"),
    ] {
        let folder = bank("place", Language::Python);
        folder.change("it.ron", r#"Always("money_is_conserved")"#, claim);
        says(&folder, 3, "run it.ron", &[expected]);
    }
}

/// Returns a program whose nodes run one statement at their start and one later, and whose condition is that `is_fine` stays true.
fn two_steps(test: &str, first: &str, second: &str) -> Folder {
    let folder = bank(test, Language::Python);
    let program = format!(
        "from collections import OrderedDict
from pessimist import Node, condition, run
class Bank(Node):
    def boot(self):
        self.is_fine = True
        self.set_timer('later', '1ms')
        {first}
    def when_later(self):
        {second}
@condition
def money_is_conserved(nodes):
    return all(node.is_fine for node in nodes.values())
run(Bank)
"
    );
    folder.write("main.py", &program);
    folder
}

#[test]
fn a_condition_sees_a_state_as_its_handler_has_left_it() {
    pessimist_testing::needs_python!();
    for (first, second) in [
        ("self.line = {2: 0, 1: 0}", "self.is_fine = list(self.line) == [2, 1]"),
        ("self.line = OrderedDict({2: 0, 1: 0})", "self.is_fine = list(self.line) == [2, 1]"),
        ("self.line = [[]]; self.next = self.line[0]", "self.next += [1]; self.is_fine = self.line == [[1]]"),
    ] {
        says(&two_steps("copy", first, second), 0, "run it.ron", &["held money"]);
    }

    let folder = two_steps("copy", "self.line = {2: 0, 1: 0}", "self.is_fine = list(self.line) == [1, 2]");
    says(&folder, 1, "run it.ron", &["BROKEN"]);
}

#[test]
fn many_keys_of_a_large_dict_can_change_in_one_step() {
    pessimist_testing::needs_python!();
    let first = "self.table, self.keys, self.step = {key: 0 for key in range(0, 200, 2)}, set(range(100)), 0";
    let second = "table = {key: 0 for key in range(0, 200, 2)} if self.step == 0 else {key: 1 for key in range(0, 200, 3)}
        assert list(self.table.items()) == list(table.items()) and self.keys == set(range(50 * self.step, 50 * self.step + 100))
        self.table, self.keys = {key: 1 for key in range(0, 200, 3)}, {key + 50 for key in self.keys}
        self.step += 1
        if self.step < 3: self.set_timer('later', '1ms')";
    says(&two_steps("large", first, second), 0, "run it.ron", &["held money"]);
}

#[test]
#[ignore = "slow"]
fn mistakes_around_functions_are_named() {
    let folder = bank("mistakes", Language::Python);
    says(&folder, 2, "prove it.ron money_is_conserved", &["a proof cannot use a function"]);

    folder.change("main.py", "total == 20", "nodes['ann']");
    says(&folder, 1, "hunt it.ron", &["NOT JUDGED", "ann is down"]);
    let at_end = r#"Eventually(that: "money_is_conserved", after: End)], faults: [(at: "1s", lasting: "1s", do: Crash("ann"))"#;
    folder.write("end.ron", &folder.read("it.ron").replace(r#"Always("money_is_conserved")"#, at_end));
    says(&folder, 0, "run end.ron", &["held"]);

    folder.change("it.ron", "money_is_conserved", "money_is_conservd");
    says(&folder, 3, "run it.ron", &["money_is_conserved"]);
    folder.change("it.ron", "money_is_conservd", "ann.balance * 2 < 30");
    says(&folder, 3, "run it.ron", &["a function can state any condition"]);
}

#[test]
#[ignore = "slow"]
fn handlers_that_never_run_or_never_return_are_named() {
    let folder = bank("handlers", Language::Python);
    folder.change("main.py", "    def on_Coin", "    def when_audit(self): pass\n    def on_Coin");
    says(&folder, 1, "sweep it.ron --seeds 0..2 --coverage", &["never ran in 2 seeds: timer audit "]);
    says(&folder, 1, "run it.ron --format html", &["view it.ron --seed 0 --program ."]);

    folder.change("main.py", "def on_Coin", "async def on_Coin");
    says(&folder, 1, "run it.ron", &["on_Coin must return at once", "[the code FAILS"]);
}
