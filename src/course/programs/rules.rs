//! Checks a program's sources against the rules of its assignment. `test`, `grade` and the page share these checks and their sentences.
//!
//! They read the source, so they stop accidents and plain shortcuts, and no determined attacker.

use super::files::read_text;
use super::inspection::{inspect, is_among, uses};
use super::tokens::{Kind, Token, closing, is_definition, tokens};
use crate::similarity::SourceText;
use crate::skeletons::test_list::Rules;
use pessimist_program::Language;
use std::path::Path;

/// Number of hexadecimal digits in the hash of a provided file. Our choice: enough against accidents.
const HASH_DIGITS: usize = 12;

/// Returns a sentence for each place for which grading does not run a program.
pub(crate) fn refusals(rules: &Rules, language: Language, sources: &[SourceText]) -> Vec<String> {
    let mut own = sources.to_vec();
    own.retain(|(path, _)| rules.provided_files.iter().all(|(provided, _)| provided != path));
    let defined = defined_names(language, &own);
    let forbidden = rules.forbidden.join(" ");
    let mut notes = Vec::new();
    for (path, text) in &own {
        notes.extend(inspect(language, path, text).notes);
        let tokens = tokens(language, text);
        for (line, used) in uses(&tokens, &[]).into_iter().filter(|(_, used)| is_among(&forbidden, used)) {
            notes.push(format!("{path}:{line}: {used}: this assignment forbids it"));
        }
        for node in &rules.provided_nodes {
            for class in classes_for(language, &tokens, node) {
                let line = defined
                    .contains(&class.text)
                    .then_some(class.line)
                    .or_else(|| assignment_to(&tokens, class.text));
                notes.extend(
                    line.map(|line| format!("{path}:{line}: {}: {node} must run the provided code", class.text)),
                );
            }
        }
    }
    notes.iter().map(|note| format!("{note}; grading does not run this program")).collect()
}

/// Returns a sentence for each provided file whose code differs in a student's folder.
pub(crate) fn changed_files(rules: &Rules, folder: &Path) -> Vec<String> {
    let mut notes = Vec::new();
    for (path, hash) in &rules.provided_files {
        let Ok(found) = read_text(&folder.join(path)).map(|text| code_hash(&text)) else { continue };
        // A student may have updated the library.
        let mut libraries = Language::ALL.iter().map(|language| language.library());
        if found != *hash && !libraries.any(|(name, text)| name == path && code_hash(text) == found) {
            notes.push(format!("{path} was changed, or is from another version; grading does not use it"));
        }
    }
    notes
}

/// Returns a hash of a source without its empty lines, its lines of comments, and the spaces at the ends of lines.
pub(crate) fn code_hash(text: &str) -> String {
    let lines = text.lines().map(str::trim_end).filter(|line| !line.is_empty());
    let code: Vec<&str> =
        lines.filter(|line| !["#", "//"].iter().any(|sign| line.trim_start().starts_with(sign))).collect();
    blake3::hash(code.join("\n").as_bytes()).to_hex()[..HASH_DIGITS].to_owned()
}

/// Returns the names of the classes and functions that these files define.
pub(crate) fn defined_names(language: Language, sources: &[SourceText]) -> Vec<&str> {
    let mut names = Vec::new();
    for (_, text) in sources {
        let tokens = tokens(language, text);
        let indices =
            (0..tokens.len()).filter(|&index| tokens[index].kind == Kind::Name && is_definition(&tokens, index));
        names.extend(indices.map(|index| tokens[index].text));
    }
    names
}

/// Returns the classes that the calls of `run` in a file choose for a group or a node.
pub(crate) fn classes_for<'a>(language: Language, tokens: &[Token<'a>], group: &str) -> Vec<Token<'a>> {
    let separator = match language {
        Language::Python => "=",
        Language::JavaScript => ":",
        _ => ",",
    };
    let mut classes = Vec::new();
    let calls =
        (1..tokens.len()).filter(|&open| tokens[open].is("(") && tokens[open - 1].text.eq_ignore_ascii_case("run"));
    for arguments in calls.filter_map(|open| Some(&tokens[open..closing(tokens, open)?])) {
        for (index, pair) in arguments.windows(2).enumerate() {
            if pair[0].text == group && pair[1].is(separator) {
                // The value is `Client`, `client.Client`, `&Client{}` or `Client.class`.
                let value =
                    arguments[index + 2..].iter().take_while(|it| it.kind == Kind::Name || it.is(".") || it.is("&"));
                classes.extend(value.filter(|token| token.kind == Kind::Name && !token.is("class")).last());
            }
        }
    }
    classes
}

/// Returns the line of a statement `CLASS = ..` or `CLASS.member = ..`.
fn assignment_to(tokens: &[Token], class: &str) -> Option<usize> {
    tokens.chunk_by(|one, next| one.line == next.line).filter(|line| line[0].is(class)).find_map(|line| {
        let mut rest = line.iter().skip(1).step_by(2).skip_while(|token| token.is("."));
        rest.next().filter(|token| token.is("=")).map(|token| token.line)
    })
}
