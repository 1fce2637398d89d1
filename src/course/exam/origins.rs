//! Compares a student's scenario with the public ones, so that it earns points only for what the student has added.

use crate::assignments::Assignment;
use crate::programs::files::read_text;
use crate::programs::public_tests::PublicTest;
use crate::skeletons::test_list::PUBLIC;
use pessimist_node::SortedMap;
use pessimist_scenario::syntax::Kind;
use pessimist_scenario::{FieldKind, Scenario};
use std::path::Path;

/// Returns whether a scenario differs from a public one at most in comments, texts, its seed and its length.
pub fn is_copy(assignment: &Assignment, path: &Path) -> bool {
    read(path).is_some_and(|own| public(assignment).any(|other| content(&other) == content(&own)))
}

/// Returns the paths of the public scenarios from which a scenario was made.
pub fn origins(assignment: &Assignment, path: &Path) -> Vec<String> {
    let Some(own) = read(path) else { return Vec::new() };
    public(assignment)
        .filter(|other| is_made_from(&own, other))
        .map(|other| format!("{PUBLIC}{}", other.name))
        .collect()
}

/// Returns a sentence for each of a student's own scenarios that was made from the scenario of a public test.
pub fn copied_scenarios(folder: &Path, tests: &[PublicTest]) -> Vec<String> {
    let own: Vec<&String> = tests.iter().filter(|test| test.has_snapshot).map(|test| &test.scenario).collect();
    let notes = own.iter().filter_map(|file| {
        let scenario = read(&folder.join(file))?;
        let mut public = tests.iter().map(|test| &test.scenario).filter(|other| !own.contains(other));
        let origin = public.find(|other| read(&folder.join(other)).is_some_and(|it| is_made_from(&scenario, &it)))?;
        Some(describe_origin(file, origin))
    });
    notes.collect()
}

/// Returns a note for each given scenario that a student has changed. `given` has their paths and texts.
pub fn changed_scenarios(folder: &Path, given: &[(String, String)]) -> Vec<String> {
    let is_changed = |(path, text): &&(String, String)| {
        let now = read(&folder.join(path)).zip(Scenario::parse(path, text, None).ok());
        now.is_some_and(|(now, original)| now.content != original.content)
    };
    let note = |(path, _): &(String, String)| {
        format!(
            "{path} differs from the assignment's. Grading uses the original, so this result says nothing about your points"
        )
    };
    given.iter().filter(|(path, _)| path.ends_with(".ron")).filter(is_changed).map(note).collect()
}

pub fn describe_origin(file: &str, origin: &str) -> String {
    format!(
        "{file} contains most of {origin}, so it earns points only for planted mistakes that {origin} does not catch"
    )
}

/// Returns whether a scenario has all entries of another one with other names, or more than two thirds of them with the same names. That
/// share is our choice. Numbers are not compared.
fn is_made_from(own: &Scenario, other: &Scenario) -> bool {
    let [ours, theirs] = [own, other].map(|scenario| entries(scenario, without_numbers));
    3 * theirs.iter().filter(|entry| ours.contains(entry)).count() > 2 * theirs.len()
        || !theirs.is_empty() && entries(own, without_names) == entries(other, without_names)
}

fn read(path: &Path) -> Option<Scenario> {
    Scenario::parse("a scenario", &read_text(path).ok()?, None).ok()
}

fn public(assignment: &Assignment) -> impl Iterator<Item = Scenario> {
    assignment.scenarios.iter().filter_map(|(name, text)| Scenario::parse(name, text, None).ok())
}

fn content(scenario: &Scenario) -> SortedMap<String, String> {
    let is_incidental = |name: &str| FieldKind::from_name(name).is_text() || name == "seed" || name == "until";
    let fields = scenario.tree.fields().iter().filter(|field| !is_incidental(&field.name));
    fields.map(|field| (field.name.to_string(), field.value.canonical())).collect()
}

/// Returns the network, the operations and the faults of a scenario, without their labels. `reduce` removes what else is not compared.
fn entries(scenario: &Scenario, reduce: fn(&str) -> String) -> Vec<SortedMap<String, String>> {
    let tree = &scenario.tree;
    let network = tree.field("network").map(|field| &field.value);
    let lists = ["workload", "faults"].into_iter().filter_map(|name| tree.field(name));
    let entries = lists
        .flat_map(|field| if let Kind::List(items) = &field.value.kind { &items[..] } else { &[] })
        .chain(network)
        .map(|entry| {
            let fields = entry.fields().iter().filter(|field| &*field.name != "label");
            fields.map(|field| (field.name.to_string(), reduce(&field.value.canonical()))).collect()
        });
    entries.collect()
}

/// Removes each word that begins with a digit, so also the unit of `1500ms`.
fn without_numbers(text: &str) -> String {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.starts_with(char::is_numeric)).collect()
}

/// Removes the numbers, and all texts in quotes.
fn without_names(text: &str) -> String {
    text.split('"').step_by(2).map(without_numbers).collect()
}
