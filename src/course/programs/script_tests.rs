//! Finds the tests in scripts, also those that cannot be run. It reads only the text, so that listing tests needs no Python.

use super::tokens::{Kind, Token, tokens};
use crate::scripts::LIBRARY;
use crate::skeletons::test_list::{Row, ScriptName};
use pessimist_program::Language;
use std::collections::BTreeMap;

/// A function whose name begins with `test`.
pub(crate) struct ScriptTest<'a> {
    pub name: ScriptName<'a>,
    /// The reason why it cannot be run, and the remedy.
    pub obstacle: Option<String>,
}

/// A place that gives a function a name which begins with `test`.
struct Definition<'a> {
    function: &'a str,
    line: usize,
    is_indented: bool,
}

impl ScriptTest<'_> {
    /// Returns its path, as a list of tests has it.
    pub fn path(&self) -> String {
        match self.name {
            ScriptName { file, function: "test" } => file.to_owned(),
            ScriptName { file, function } => format!("{file}::{function}"),
        }
    }

    /// Returns whether one of these rows of a list runs it.
    pub fn is_in(&self, rows: &[Row]) -> bool {
        rows.iter().any(|row| ScriptName::parse(&row.scenario) == Some(self.name))
    }
}

/// Returns the tests in these scripts, which are texts by their paths. `has_file` tells whether a scenario exists.
pub(crate) fn script_tests(
    scripts: &BTreeMap<String, String>,
    has_file: impl Fn(&str) -> bool,
) -> Vec<ScriptTest<'_>> {
    let mut tests = Vec::new();
    for (file, text) in scripts.iter().filter(|(file, _)| file.ends_with(".py") && !file.ends_with(LIBRARY.0)) {
        let definitions = definitions(text);
        for &Definition { function, line, is_indented } in &definitions {
            let name = ScriptName { file, function };
            let scenario = name.scenario();
            let namesake = definitions.iter().find(|it| it.function == function && !it.is_indented && it.line > line);

            let obstacle = if is_indented {
                if is_helper(text, function) {
                    continue;
                }
                Some(format!(
                    "line {line} is indented, but only functions at the top level of a script are run\n\
                     Move {function} out of its class, function or block."
                ))
            } else if let Some(later) = namesake {
                Some(format!(
                    "lines {line} and {} both define {function}, and Python keeps only the last\nRename one of them.",
                    later.line
                ))
            } else if !has_file(&scenario) {
                if scripts.values().any(|other| is_helper(other, function)) {
                    continue;
                }
                Some(format!(
                    "a script continues the scenario with its name, but there is no file {scenario}\n\
                              Move {function} to the script of a scenario, or add that file."
                ))
            } else {
                None
            };
            tests.push(ScriptTest { name, obstacle });
        }
    }
    tests
}

fn definitions(text: &str) -> Vec<Definition<'_>> {
    let lines: Vec<&str> = text.lines().collect();
    let tokens = tokens(Language::Python, text);

    let mut found = Vec::new();
    for (index, token) in tokens.iter().enumerate() {
        if token.kind != Kind::Name || !token.text.starts_with("test") {
            continue;
        }
        let line = lines[token.line - 1];
        if follows(&tokens, index, "def") || line.starts_with(token.text) && is_given_a_function(&tokens, index) {
            let is_indented = line.starts_with(char::is_whitespace);
            found.push(Definition { function: token.text, line: token.line, is_indented });
        }
    }
    found
}

/// Returns whether the name at an index is assigned a function, as in `test_three = with_clients(3)`. The text does not show the type of
/// a value, so this is a lambda, a partial function, or what a function of this script returns.
fn is_given_a_function(tokens: &[Token], index: usize) -> bool {
    let [sign, value, ..] = &tokens[index + 1..] else { return false };
    let is_own_function = (0..tokens.len()).any(|at| follows(tokens, at, "def") && value.is(tokens[at].text));
    sign.is("=") && (is_own_function || ["lambda", "partial", "functools"].iter().any(|word| value.is(word)))
}

/// Returns whether a script calls or returns a function. Then the function is a part of another test.
fn is_helper(text: &str, function: &str) -> bool {
    let tokens = tokens(Language::Python, text);
    (0..tokens.len())
        .filter(|at| tokens[*at].is(function) && !follows(&tokens, *at, "def"))
        .any(|at| follows(&tokens, at, "return") || tokens.get(at + 1).is_some_and(|next| next.is("(")))
}

fn follows(tokens: &[Token], index: usize, word: &str) -> bool {
    index > 0 && tokens[index - 1].is(word)
}
