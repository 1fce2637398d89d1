//! Checks a program's sources against the rules of its assignment. `test`, `grade` and the page share these checks and their sentences.
//!
//! They read the source, so they stop accidents and plain shortcuts, and no determined attacker.

use super::files::read_text;
use super::inspection::{inspect, is_among, uses};
use super::tokens::{Kind, Token, closing, is_definition, tokens};
use crate::SourceText;
use crate::skeletons::test_list::Rules;
use pessimist_program::Language;
use std::collections::BTreeSet;
use std::path::Path;

/// Number of hexadecimal digits in the hash of a provided file. Our choice: enough against accidents.
const HASH_DIGITS: usize = 12;

/// Returns a sentence for each place for which grading does not run a program.
pub fn refusals(rules: &Rules, language: Language, sources: &[SourceText]) -> Vec<String> {
    let own = own_sources(rules, sources);
    let defined = defined_names(language, &own);
    let paths: Vec<&str> = own.iter().map(|(path, _)| path.as_str()).collect();
    let files: Vec<Vec<Token>> = own.iter().map(|(_, text)| tokens(language, text)).collect();
    let mut notes = Vec::new();
    for ((path, text), tokens) in own.iter().zip(&files) {
        notes.extend(inspect(language, path, text, &paths).refusals);
        for name in &rules.forbidden {
            let lines = lines_with(language, name, tokens, &files);
            notes.extend(lines.iter().map(|line| format!("{path}:{line}: {name}: this assignment forbids it")));
        }
        for node in rules.provided_nodes.iter().filter_map(|entry| entry.split('=').next()) {
            for class in classes_for(language, tokens, node) {
                let line =
                    defined.contains(&class.text).then_some(class.line).or_else(|| assignment_to(tokens, class.text));
                notes.extend(
                    line.map(|line| format!("{path}:{line}: {}: {node} must run the provided code", class.text)),
                );
            }
        }
    }
    for (node, class) in rules.provided_nodes.iter().filter_map(|entry| entry.split_once('=')) {
        if !files.is_empty() && files.iter().all(|tokens| classes_for(language, tokens, node).is_empty()) {
            notes.push(format!(
                "{node} must run the provided code: name {class} for it in the call of run, as the skeleton does"
            ));
        }
    }
    notes.iter().map(|note| format!("{note}; grading does not run this program")).collect()
}

/// Returns a sentence for each place that uses files, the network or other processes. Grading runs such code, but confines it.
pub fn unneeded_code(rules: &Rules, language: Language, sources: &[SourceText]) -> Vec<String> {
    let own = own_sources(rules, sources);
    let paths: Vec<&str> = own.iter().map(|(path, _)| path.as_str()).collect();
    let notes = own.iter().flat_map(|(path, text)| inspect(language, path, text, &paths).notes);
    notes.map(|note| format!("{note}; in grading, this can fail")).collect()
}

fn own_sources(rules: &Rules, sources: &[SourceText]) -> Vec<SourceText> {
    let is_own = |(path, _): &&SourceText| rules.provided_files.iter().all(|(provided, _)| provided != path);
    sources.iter().filter(is_own).cloned().collect()
}

/// Returns the lines of a file that use a forbidden name. `files` are all files of the student.
fn lines_with(language: Language, name: &str, tokens: &[Token], files: &[Vec<Token>]) -> BTreeSet<usize> {
    let path = name.trim_end_matches(['(', ')', '.']);
    if let Some(attribute) = path.strip_prefix("self.").filter(|rest| !rest.contains('.')) {
        return lines_with_attribute(attribute, tokens, files);
    }

    let matching = uses(tokens, &[]).into_iter().filter(|(_, used)| is_among(name, used));
    let mut lines: BTreeSet<usize> = matching.map(|(line, _)| line).collect();

    // `sync` also means `self.sync`, but `max` does not mean a student's `self.max`.
    let is_own = || files.iter().any(|file| defines(file, path));
    if is_in_library(language, path) && (language == Language::Python || !is_own()) {
        lines.extend(lines_with_attribute(path, tokens, files));
    }
    lines
}

/// Returns whether the library has a function with this name; in Python, whether `Node` has such an attribute.
fn is_in_library(language: Language, name: &str) -> bool {
    let library = tokens(language, language.library().1);
    if language != Language::Python {
        return defines(&library, name);
    }
    classes(&library).any(|class| class.first().is_some_and(|it| it.is("Node")) && has_attribute(class, name))
}

fn defines(tokens: &[Token], name: &str) -> bool {
    (0..tokens.len()).any(|index| tokens[index].is(name) && is_definition(tokens, index))
}

/// Returns the lines of a file that use an attribute of the library's node.
fn lines_with_attribute(attribute: &str, tokens: &[Token], files: &[Vec<Token>]) -> BTreeSet<usize> {
    // Unless a class of the student has such an attribute, `node.nodes` is the library's too.
    let is_ambiguous = files.iter().flat_map(|file| classes(file)).any(|class| has_attribute(class, attribute));
    let others = classes(tokens).filter(|class| !has_attribute(class, attribute));
    let uses = others.flat_map(|class| class.windows(3)).filter(|three| match three {
        [_, _, last] if last.text != attribute => false,
        // This is `getattr(self, "nodes")`.
        [owner, sign, last] if last.kind == Kind::Text => owner.is("self") && sign.is(","),
        _ => three[1].is(".") && (three[0].is("self") || !is_ambiguous),
    });
    uses.map(|three| three[2].line).collect()
}

fn classes<'a, 'b>(tokens: &'b [Token<'a>]) -> impl Iterator<Item = &'b [Token<'a>]> {
    tokens.split(|token| token.is("class"))
}

/// Returns whether a class in Python defines an attribute itself: as a field, a method, or by an assignment to `self`.
fn has_attribute(class: &[Token], attribute: &str) -> bool {
    let first_method = class.iter().find(|token| token.is("def")).map_or(usize::MAX, |token| token.line);
    class.chunk_by(|one, next| one.line == next.line).any(|line| {
        match line.iter().map(|token| token.text).collect::<Vec<_>>()[..] {
            ["self", ".", name, "=" | ":", ..] | ["def", name, ..] => name == attribute,
            [name, ":", ..] => name == attribute && line[0].line < first_method,
            _ => false,
        }
    })
}

/// Returns a sentence for each provided file whose code differs in a student's folder.
pub fn changed_files(rules: &Rules, folder: &Path) -> Vec<String> {
    let mut notes = Vec::new();
    for (path, hash) in &rules.provided_files {
        // The library has a note of its own, because no program runs with that copy.
        let is_library = Language::ALL.iter().any(|language| language.library().0 == path);
        if !is_library && read_text(&folder.join(path)).is_ok_and(|text| code_hash(&text) != *hash) {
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
