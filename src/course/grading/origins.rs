//! Compares a student's scenario with the public ones, so that it earns points only for what the student has added.

use crate::assignments::Assignment;
use crate::programs::files::read_text;
use crate::skeletons::test_list::PUBLIC;
use pessimist_node::SortedMap;
use pessimist_scenario::Scenario;
use pessimist_scenario::syntax::Kind;
use std::path::Path;

/// The fields in which a plain copy can differ.
const INCIDENTAL: [&str; 9] = ["title", "look", "source", "simplified", "intro", "lesson", "words", "seed", "until"];

/// Returns whether a scenario differs from a public one at most in comments, texts, its seed and its length.
pub(super) fn is_copy(assignment: &Assignment, path: &Path) -> bool {
    read(path).is_some_and(|own| public(assignment).any(|other| content(&other) == content(&own)))
}

/// Returns the paths of the public scenarios from which a scenario was made: it has more than two thirds of their entries, perhaps with
/// other numbers. That share is our choice.
pub(super) fn origins(assignment: &Assignment, path: &Path) -> Vec<String> {
    let own = read(path).map_or(Vec::new(), |scenario| entries(&scenario));
    let origins = public(assignment).filter(|other| {
        let theirs = entries(other);
        3 * theirs.iter().filter(|entry| own.contains(entry)).count() > 2 * theirs.len()
    });
    origins.map(|other| format!("{PUBLIC}{}", other.name)).collect()
}

fn read(path: &Path) -> Option<Scenario> {
    Scenario::parse("a scenario", &read_text(path).ok()?, None).ok()
}

fn public(assignment: &Assignment) -> impl Iterator<Item = Scenario> {
    assignment.scenarios.iter().filter_map(|(name, text)| Scenario::parse(name, text, None).ok())
}

fn content(scenario: &Scenario) -> SortedMap<String, String> {
    let fields = scenario.tree.fields().iter().filter(|field| !INCIDENTAL.contains(&&*field.name));
    fields.map(|field| (field.name.to_string(), field.value.canonical())).collect()
}

/// Returns the network, the operations and the faults of a scenario, without their labels and numbers.
fn entries(scenario: &Scenario) -> Vec<SortedMap<String, String>> {
    let tree = &scenario.tree;
    let network = tree.field("network").map(|field| &field.value);
    let lists = ["workload", "faults"].into_iter().filter_map(|name| tree.field(name));
    let entries = lists
        .flat_map(|field| if let Kind::List(items) = &field.value.kind { &items[..] } else { &[] })
        .chain(network)
        .map(|entry| {
            let fields = entry.fields().iter().filter(|field| &*field.name != "label");
            fields.map(|field| (field.name.to_string(), without_numbers(&field.value.canonical()))).collect()
        });
    entries.collect()
}

/// Removes each word that begins with a digit, so also the unit of `1500ms`.
fn without_numbers(text: &str) -> String {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.starts_with(char::is_numeric)).collect()
}
