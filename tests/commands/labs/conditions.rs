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
    assert_has(&Vec::from_iter(printed.split_whitespace()).join(" "), parts);
}

/// `mistake` changes the function so that it raises an error.
fn a_function_is_judged(language: Language, mistake: (&str, &str)) {
    let (folder, main) = (bank("judged", language), language.main_file());
    says(&folder, 1, "run it.ron", &["the total is 21", "ben gets Coin", "FALSE"]);
    says(&folder, 1, "explore it.ron --test kept.ron", &["money_is_conserved"]);
    says(&folder, 1, "run kept.ron", &["the total is 21"]);

    folder.change(main, "2 * ", "");
    says(&folder, 0, "run kept.ron", &["held money_is_conserved"]);

    folder.change(main, mistake.0, mistake.1);
    says(&folder, 1, "run it.ron", &["the function fails", &format!("{main}:")]);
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
    let assertion = r#"assert total == 20, f"the total is {total}""#;
    for (body, status, expected) in [
        ("nodes['ann'].balance = 99; assert total < 30", 0, "held"),
        ("return all(node.me == name not in node.others for name, node in nodes.items())", 0, "held"),
        ("assert total < 21", 1, "assert total < 21"),
        ("nodes['ann'].send('ben', 'Coin', amount=1); return True", 1, "a condition only looks"),
        ("return nodes['ann'].now() > 0", 1, "a condition only looks"),
        ("total == 20", 1, "expected a truth value"),
        ("if total == 21: return True", 1, "expected a truth value"),
        ("return (node.balance > 0 for node in nodes.values())", 1, "expected a truth value"),
    ] {
        let folder = bank("looks", Language::Python);
        folder.change("main.py", assertion, body);
        says(&folder, status, "run it.ron", &[expected]);
    }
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
    says(&folder, 1, "run it.ron", &["on_Coin must return at once", "WHY e"]);
}
