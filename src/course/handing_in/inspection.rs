//! Finds code in a crate that a protocol does not need. Most of it only gets a note, because the system confines a submission. But a crate
//! shares its process with the judge, so code that could reach the judge is refused.
//!
//! This reads the sources as Rust tokens. So a word in a comment or a string is not reported, and a module in a list is found (`use
//! std::{fs, io}`).

use crate::rust_tokens::{MAX_DEPTH, rust_tokens};
use pessimist_node::SharedSort;
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use std::ops::RangeInclusive;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Inspection {
    /// Whether the submission is rejected: it is neither built nor run.
    pub is_refused: bool,
    /// One note per use, with its position.
    pub notes: Vec<String>,
}

/// Rejected code, as a path or a name, with a description.
const REFUSED: &[(&str, &str)] = &[
    ("pessimist::cli", "the judge"),
    ("pessimist::course", "the judge"),
    ("pessimist::explore", "the judge"),
    ("pessimist::*", "all of pessimist at once"),
    ("unsafe", "unsafe code"),
    ("extern", "foreign code"),
    ("asm!", "foreign code"),
    ("global_asm!", "foreign code"),
];

/// Accepted code that can fail in the confinement.
const CONFINED: &[(&str, &str)] =
    &[("std::fs", "files"), ("std::net", "the network"), ("std::process", "other processes")];

/// Accepted code that makes a run depend on more than its seed, so that a note is useful.
const NOTED: &[(&str, &str)] = &[
    ("std::env", "the environment"),
    ("std::time", "the wall clock"),
    ("std::thread", "threads"),
    ("std::io", "standard input or output"),
    ("print!", "standard output"),
    ("println!", "standard output"),
    ("static", "a static variable"),
    ("thread_local!", "a static variable"),
    ("HashMap", "a map whose order differs between runs"),
    ("HashSet", "a set whose order differs between runs"),
];

/// Inspects a source file. Invalid Rust is ignored here, because the compiler reports it better.
pub fn inspect(path: &str, text: &str) -> Inspection {
    find_uses(path, text, &[CONFINED, NOTED].concat())
}

/// Returns a sentence for each use that grading refuses, or that can fail in its confinement.
pub fn obstacles_to_grading(path: &str, text: &str) -> Vec<String> {
    find_uses(path, text, CONFINED).notes
}

/// Finds the refused code, and the `noted` one.
fn find_uses(path: &str, text: &str, noted: &[(&str, &str)]) -> Inspection {
    let Ok(stream) = rust_tokens(text) else {
        let note = format!("{path}: brackets are nested more than {MAX_DEPTH} deep; grading does not run this crate");
        return Inspection { is_refused: true, notes: vec![note] };
    };
    let mut uses = Vec::new();
    collect(stream, &mut uses);

    let mut found = Inspection::default();
    for (line, used) in uses {
        for (known, is_refused) in [(REFUSED, true), (noted, false)] {
            if let Some((word, what)) = known.iter().find(|(word, _)| *word == used) {
                let end = if is_refused { "; grading does not run this crate" } else { "" };
                let note = format!("{path}:{line}: {word}: a protocol does not need {what}{end}");
                found.is_refused |= is_refused;
                found.notes.extend((!found.notes.contains(&note)).then_some(note));
            }
        }
    }
    found
}

/// Collects all names in a source, each with its line: words, macro calls as `name!`, and paths from the roots as `std::name`.
fn collect(stream: TokenStream, uses: &mut Vec<(usize, String)>) {
    let tokens: Vec<TokenTree> = stream.into_iter().collect();
    let is =
        |index: usize, sign: char| matches!(tokens.get(index), Some(TokenTree::Punct(it)) if it.as_char() == sign);
    for (index, token) in tokens.iter().enumerate() {
        let follows = |sign| index > 0 && is(index - 1, sign);
        match token {
            TokenTree::Group(group) => collect(group.stream(), uses),
            // A lifetime is not a name.
            TokenTree::Ident(ident) if !follows('\'') => {
                let (line, word) = (ident.span().start().line, ident.to_string());
                let after = &tokens[index + 1..];
                if is(index + 1, '!') {
                    uses.push((line, format!("{word}!")));
                }
                if ["std", "pessimist"].contains(&word.as_str()) {
                    taken(line, &word, after, uses);
                }
                uses.push((line, word));
            }
            _ => {}
        }
    }
}

/// Collects the paths from a root: the word after `::`, or each word in a list. Anything else is treated as importing everything.
fn taken(line: usize, root: &str, after: &[TokenTree], uses: &mut Vec<(usize, String)>) {
    let name = |token: Option<&TokenTree>| match token {
        Some(TokenTree::Ident(ident)) if ident != "self" => format!("{root}::{ident}"),
        _ => format!("{root}::*"),
    };
    match after {
        [TokenTree::Punct(one), TokenTree::Punct(two), next, ..] if (one.as_char(), two.as_char()) == (':', ':') => {
            match next {
                TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => {
                    let list: Vec<TokenTree> = group.stream().into_iter().collect();
                    let items = list.split(|token| matches!(token, TokenTree::Punct(sign) if sign.as_char() == ','));
                    uses.extend(items.filter(|item| !item.is_empty()).map(|item| (line, name(item.first()))));
                }
                other => uses.push((line, name(Some(other)))),
            }
        }
        // An import under another name: `use pessimist as p`.
        [TokenTree::Ident(word), ..] if word == "as" => uses.push((line, format!("{root}::*"))),
        _ => {}
    }
}

/// Returns the lines of each statement that a student can be asked about: a call such as `ctx.sync();` or `self.step_down(ctx);` that
/// shares its lines with no other code.
pub fn statements(text: &str) -> Vec<RangeInclusive<usize>> {
    let mut found = Vec::new();
    if let Ok(stream) = rust_tokens(text) {
        collect_statements(stream, &mut found);
    }
    let lines: Vec<&str> = text.lines().map(str::trim).collect();
    let is_alone = |statement: &RangeInclusive<usize>| {
        let starts = ["ctx.", "self."].iter().any(|word| lines[statement.start() - 1].starts_with(word));
        starts && lines[statement.end() - 1].ends_with(';') && !lines[statement.start() - 1].contains(" = ")
    };
    found.retain(is_alone);
    found.shared_sort_by_key(|statement| *statement.start());
    found
}

fn collect_statements(stream: TokenStream, found: &mut Vec<RangeInclusive<usize>>) {
    let mut first = None;
    for token in stream {
        let line = token.span().end().line;
        let start = *first.get_or_insert(token.span().start().line);
        match token {
            TokenTree::Punct(sign) if sign.as_char() == ';' => {
                found.push(start..=line);
                first = None;
            }
            TokenTree::Group(group) => {
                let is_block = group.delimiter() == Delimiter::Brace;
                collect_statements(group.stream(), found);
                if is_block {
                    first = None;
                }
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn notes(source: &str) -> Vec<String> {
        inspect("src/lib.rs", source).notes
    }

    #[test]
    fn unneeded_code_is_reported_with_its_line() {
        let found = inspect("src/lib.rs", "use std::collections::HashMap;\n\nfn f() { std::fs::read(x); }");
        assert!(!found.is_refused);
        assert_eq!(found.notes.len(), 2, "{found:?}");
        assert!(found.notes[0].starts_with("src/lib.rs:1: HashMap: "));
        assert!(found.notes[1].starts_with("src/lib.rs:3: std::fs: "));
    }

    #[test]
    fn indirect_ways_to_the_judge_are_refused() {
        let refused = [
            "use ::pessimist::cli;",
            "use pessimist as p; fn f() { p::course::exam(x) }",
            "use pessimist::*;",
            "use pessimist::{self as p};",
            "macro_rules! m { ($a:ident) => { pessimist::$a::exam(x) } }",
            "use pessimist::{node::Ctx, course::exam};",
            "fn f() { unsafe {} }",
        ];
        for source in refused {
            assert!(inspect("src/lib.rs", source).is_refused, "{source}");
        }
    }

    #[test]
    fn a_source_that_is_too_deep_to_inspect_is_refused() {
        let source = format!("fn f() {{ {}1{} }}", "(".repeat(100_000), ")".repeat(100_000));
        let found = inspect("src/lib.rs", &source);
        assert!(found.is_refused && found.notes[0].contains("more than 256 deep"), "{found:?}");
        assert!(statements(&source).is_empty());
    }

    #[test]
    fn names_in_comments_and_strings_are_not_reported() {
        let fine = "// std::fs and unsafe\nuse pessimist_node::{SortedMap, SortedSet};\nuse pessimist::{node::Ctx, scenario::Registry};\n\
                    fn externally(instant: u8) -> &'static str { \"HashMap, println!\" }";
        assert_eq!(notes(fine), Vec::<String>::new());
    }

    #[test]
    fn statements_that_can_be_removed_are_found() {
        let source = "fn f(&mut self) {\n    if self.x { return; }\n    ctx.send(\n        a,\n    );\n    let y = ctx.me();\n    \
                      self.z = 3;\n    self.g(ctx);\n}\n";
        assert_eq!(statements(source), [3..=5, 8..=8]);
    }
}
