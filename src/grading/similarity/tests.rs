//! Copies are found, also after changes that are easily made; independent solutions are not.

use super::*;
use pessimist_course::{Reference, assignments};

const SOLUTION: &str = include_str!("../../../assignments/gossip/rust/solution.rs");
/// Solutions of the same assignment that keep other data and send other messages.
const INDEPENDENT: [&str; 2] = [
    include_str!("../../../tests/submissions/gossip-log.rs"),
    include_str!("../../../tests/submissions/gossip-confirmations.rs"),
];

fn file(text: &str) -> Vec<SourceText> {
    vec![("src/lib.rs".to_owned(), text.to_owned())]
}

/// Returns the solution with other names, without comments, and with two functions in another order.
fn disguised() -> String {
    let names = [("owed", "debts"), ("rumour", "item"), ("known", "seen"), ("teller", "source"), ("hear", "accept")];
    let text = names.iter().fold(SOLUTION.to_owned(), |text, (name, other)| text.replace(name, other));
    let text: String =
        text.lines().filter(|line| !line.trim().starts_with("//")).map(|line| format!("{line}\n")).collect();
    let at = |word| text.find(word).unwrap();
    let (message, timer, end) = (at("    fn on_message"), at("    fn on_timer"), at("}\n\nimpl Member"));
    [&text[..message], &text[timer..end], &text[message..timer], &text[end..]].concat()
}

fn starter() -> Vec<SourceText> {
    file(assignments::find("gossip").unwrap().skeleton)
}

#[test]
fn a_disguised_copy_is_found_and_independent_solutions_are_not() {
    let submissions = [file(INDEPENDENT[0]), file(SOLUTION), file(INDEPENDENT[1]), file(&disguised()), starter()];
    let found = compare(&starter(), &References::default(), &submissions);
    assert_eq!(found.pairs.iter().map(|pair| pair.submissions).collect::<Vec<_>>(), [[1, 3]], "{found:?}");
    assert!(found.pairs[0].share >= 80, "{found:?}");
    assert!(found.median < 10, "{found:?}");

    let names = ["ann", "bob", "cem", "dora", "eve"].map(str::to_owned);
    let text = found.as_text(&names, &References::default(), &submissions);
    assert!(text.contains("1. bob and dora: ") && text.contains("no proof"), "{text}");
    assert!(text.contains("self.hear(ctx") && text.contains("self.accept(ctx"), "{text}");
    assert!(!["ann", "cem", "eve"].iter().any(|name| text.contains(&format!("{name}: "))), "{text}");
}

#[test]
fn one_copied_function_is_found() {
    let (_, function) = SOLUTION.split_once("    fn on_message").unwrap();
    let (function, _) = function.split_once("    fn on_timer").unwrap();
    let (start, rest) = INDEPENDENT[0].split_once("    fn on_message").unwrap();
    let (_, end) = rest.split_once("    /// Handles the timer").unwrap();
    let copied = format!("{start}    fn on_message{function}    /// Handles the timer{end}");
    let given = given_passages(&starter());
    let (one, other) = (file(&copied), file(SOLUTION));
    let found = common_parts(&[Source::new(&one[0])], &[Source::new(&other[0])], &given);
    let longest = found.iter().max_by_key(|common| common.tokens).unwrap();
    let line = |text: &str, number: usize| text.lines().nth(number - 1).unwrap().to_owned();
    for (place, text) in longest.places.iter().zip([&copied[..], SOLUTION]) {
        let lines: Vec<String> = place.lines.clone().map(|number| line(text, number)).collect();
        assert!(lines.join("\n").contains("owed.retain(|rumour| !rumours.contains(rumour));"), "{lines:?}");
    }
}

#[test]
fn invalid_and_empty_submissions_are_compared_with_nobody() {
    let broken = file("fn main() { this is \"not Rust");
    let found = compare(&[], &References::default(), &[broken.clone(), broken, Vec::new(), file("")]);
    assert_eq!(found, Similarity::default());
    let text = found.as_text(&[], &References::default(), &[]);
    assert!(text.contains("No pair") && text.contains("no solution of the assignment to compare with"), "{text}");
}

#[test]
fn each_copy_of_the_solution_is_named_and_independent_solutions_are_not() {
    let solution = Reference { sample: None, sources: file(SOLUTION) };
    let references = References { skeletons: starter(), all: vec![solution] };
    let mut submissions = vec![file(INDEPENDENT[0]), file(INDEPENDENT[1]), starter(), Vec::new()];
    let pairs = compare(&starter(), &references, &submissions);
    assert_eq!(pairs, compare(&starter(), &References::default(), &submissions));

    // These are more copies than the list has pairs.
    submissions.extend(vec![file(&disguised()); PAIRS + 1]);
    let found = compare(&starter(), &references, &submissions);
    let named: Vec<usize> = found.resemblances.iter().map(|it| it.submission).collect();
    assert_eq!(named, Vec::from_iter(4..submissions.len()));

    let names: Vec<String> = (0..submissions.len()).map(|index| format!("s{index}")).collect();
    let text = found.as_text(&names, &references, &submissions);
    assert_eq!(text.matches("% of the solution\n").count(), PAIRS + 1, "{text}");
}
