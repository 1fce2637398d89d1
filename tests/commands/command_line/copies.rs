//! A changed copy of a lesson shows none of the lesson's texts, because they may be false of it.

use super::stdout;
use pessimist::scenario::{Scenario, library};
use pessimist_testing::{Folder, finish, pessimist, sample};

/// Runs a copy of a lesson with some replacements, and returns its story on one line.
fn story_of_copy(name: &str, changes: &[(&str, &str)], options: &[&str]) -> String {
    let mut text = stdout(&["help", name]);
    for (old, new) in changes {
        assert!(text.contains(old), "{name} has no {old}");
        text = text.replace(old, new);
    }

    let folder = Folder::new("copy");
    folder.write("copy.ron", &text);
    let (_, story) = finish(pessimist(["run", "copy.ron"]).args(options).current_dir(&folder.0));
    pessimist_testing::on_one_line(&story)
}

const C_SENDS: (&str, &str) = (r#"by: "c", op: Do("work")"#, r#"by: "c", op: Do("send", "a")"#);

#[test]
fn a_changed_copy_asks_no_question_of_the_lesson() {
    let story = story_of_copy("order/lamport", &[C_SENDS], &[]);
    assert!(story.contains("B.2 6 a local step") && story.contains("A changed copy of order/lamport"), "{story}");
    assert!(!story.contains("always mean") && !story.contains("sends no message"), "{story}");

    let story = story_of_copy("order/lamport", &[C_SENDS], &["--variant", "deaf"]);
    assert!(story.contains("which has a planted bug") && !story.contains("a receiver ignores"), "{story}");
}

#[test]
fn a_copy_keeps_the_texts_that_its_user_has_written() {
    let intro = ("The processes A, B and C stamp", "My three processes stamp");
    let question = ("C has stamped 1 and sends no message.", "C has written to A.");
    let story = story_of_copy("order/lamport", &[C_SENDS, intro, question], &[]);
    assert!(story.contains(intro.1) && story.contains(question.1), "{story}");
}

#[test]
fn another_seed_or_a_comment_is_no_change() {
    let story = story_of_copy("order/lamport", &[("seed: 1", "seed: 2 /* mine */")], &[]);
    assert!(story.contains("a stamp is not an order") && story.contains("always mean"), "{story}");
}

#[test]
fn a_further_condition_to_prove_is_no_change() {
    let story = story_of_copy("proof/token", &[("prove: [", r#"prove: ["each a: a.state = a.state","#)], &[]);
    assert!(!story.contains("changed copy"), "{story}");
}

#[test]
fn a_run_without_its_fault_loses_its_title_and_introduction() {
    let original = Scenario::parse("it", library::find("raft/leader-crash").unwrap(), None).unwrap();
    let silence = original.fault_entries()[0].canonical();

    let changed = original.with_faults(&[format!("without {silence}")]).unwrap();
    assert_eq!((changed.title.as_str(), changed.intro()), ("Raft, with 1 fault switched off", None));
}

#[test]
#[ignore = "slow"]
fn each_lesson_keeps_its_texts_until_its_run_changes() {
    for name in sample(library::names(), 30) {
        let text = library::find(name).unwrap();
        let variants = Scenario::parse(name, text, None).unwrap().variants;

        for variant in [None].into_iter().chain(variants.iter().map(|variant| Some(variant.as_str()))) {
            let original = Scenario::parse(name, text, variant).unwrap();
            assert_eq!(original.clone().without_outdated_texts().content, original.content, "{name} {variant:?}");
            if original.plan.schedule.is_some() {
                continue;
            }

            let mut tree = original.tree.clone();
            pessimist_scenario::tree::set(&mut tree, "until", "\"9999h\"");
            let copy = Scenario::parse("copy.ron", &tree.pretty(), None).unwrap().without_outdated_texts();
            assert!(
                copy.questions.is_empty() && copy.look.is_none() && copy.lesson().is_none(),
                "{name} {variant:?}"
            );
            assert!(copy.title != original.title && copy.intro() != original.intro(), "{name} {variant:?}");
        }
    }
}
