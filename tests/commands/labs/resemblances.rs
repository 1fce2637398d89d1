//! A copy of a solution or of a sample is named, and independent work is not.

use super::ours::SOURCES;
use super::read;
use pessimist::program::Language;
use pessimist_course::{AssignmentFolder, SourceText, TEMPLATE};
use pessimist_grading::similarity::{References, compare};
use regex::Regex;

/// Returns the reference that a submission resembles: "solution", or the description of a sample.
fn resembled(folder: &AssignmentFolder, submission: Vec<SourceText>) -> Option<String> {
    let references = References { skeletons: folder.given_code(), all: folder.references() };
    let found = compare(&[], &references, &[submission]).resemblances.pop()?;
    Some(references.all[found.reference].sample.clone().unwrap_or("solution".to_owned()))
}

fn ours(name: &str) -> AssignmentFolder {
    AssignmentFolder::from_sources(&SOURCES, name).unwrap()
}

fn in_python(main: String) -> Vec<SourceText> {
    vec![("main.py".to_owned(), main)]
}

/// Returns a source without its lines of comments, and with other names for some variables.
fn disguised((path, text): &SourceText) -> SourceText {
    let comments = Regex::new(r#"(?m)^\s*(#|//|""".*"""$).*\n"#).unwrap();
    // A name before a bracket can be a method of the library.
    let names = Regex::new(r"\b(term|votes|other|sender|client|key|value|op)\b([^(])").unwrap();
    (path.clone(), names.replace_all(&comments.replace_all(text, ""), "my_$1$2").into_owned())
}

#[test]
#[ignore = "slow"]
fn a_disguised_solution_is_named_and_a_skeleton_is_not() {
    let all = AssignmentFolder::all_carried(&SOURCES).into_iter().chain([ours(TEMPLATE)]);
    for folder in all {
        for language in folder.languages() {
            let what = format!("{} in {}", folder.assignment.name, language.name());
            let solution = folder.solution(language).unwrap();
            assert_eq!(resembled(&folder, solution.starter()), None, "{what}");

            // In a proof, students write no code.
            let expected = (!folder.is_proof()).then_some("solution");
            let copy = solution.sources.iter().map(disguised).collect();
            assert_eq!(resembled(&folder, copy).as_deref(), expected, "{what}");
        }
    }
}

#[test]
fn a_copy_of_a_sample_is_named() {
    let found = resembled(&ours("raft-a"), in_python(read("assignments/raft-a/python/samples/slow.py")));
    assert!(found.is_some_and(|sample| sample.starts_with("has the slowest timing")));
}

#[test]
fn independent_solutions_are_not_named() {
    for (name, file) in [("clocks", "clocks-loops.py"), ("raft-a", "raft-a-helpers.py")] {
        assert_eq!(resembled(&ours(name), in_python(read(&format!("tests/submissions/{file}")))), None, "{file}");
    }
}

#[test]
fn only_an_equal_copy_of_a_small_solution_is_named() {
    let template = ours(TEMPLATE);
    let (_, main) = template.solution(Language::Python).unwrap().sources.swap_remove(0);
    let honest = main.replace("self.applied.add(op)", "self.applied |= {op}");
    assert_eq!(resembled(&template, in_python(honest)), None);
}
