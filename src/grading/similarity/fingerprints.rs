//! Fingerprints of sources: hashes of short passages of tokens, of which a few are selected. They stay the same if a student changes
//! comments, the layout or their own names.
//!
//! Source: S. Schleimer, D. S. Wilkerson and A. Aiken, "Winnowing: Local Algorithms for Document Fingerprinting", SIGMOD 2003. Names that the
//! author can change are replaced by the position at which they first occur in a passage, as in B. S. Baker, "A Theory of Parameterized
//! Pattern Matching", STOC 1993.

use pessimist_course::programs::tokens::{self as lexer, Kind};
use pessimist_course::rust_tokens::rust_tokens;
use pessimist_node::SortedSet;
use pessimist_program::Language;
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use siphasher::sip::SipHasher13;
use std::hash::{Hash, Hasher};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Token {
    /// The token's text. All literals have the same text.
    pub(super) text: String,
    /// Whether it is a name that the author can change.
    pub(super) is_own: bool,
    /// Its line, from 1.
    pub(super) line: usize,
}

/// Words before the name of something that the author defines.
const DEFINES: [&str; 8] = ["fn", "struct", "enum", "trait", "type", "const", "static", "mod"];

/// Rust's keywords, which are not names.
const KEYWORDS: [&str; 33] = [
    "as", "async", "await", "break", "const", "continue", "crate", "dyn", "else", "enum", "false", "fn", "for", "if",
    "impl", "in", "let", "loop", "match", "mod", "move", "mut", "pub", "ref", "return", "self", "static", "struct",
    "super", "trait", "true", "type", "while",
];

/// Returns the tokens of a source file; none if it is not valid Rust. Such a submission does not build either.
///
/// Names of functions, types and methods that the file does not define belong to a library, so they stay. All other names can be changed
/// by the author.
pub(super) fn tokens(source: &str) -> Vec<Token> {
    let mut found = Vec::new();
    if let Ok(stream) = rust_tokens(source) {
        collect(stream, &mut found);
    }
    let text = |index: usize| found.get(index).map_or("", |token| token.text.as_str());
    let defined: SortedSet<&str> =
        (1..found.len()).filter(|&index| DEFINES.contains(&text(index - 1))).map(text).collect();
    let is_own = |index: usize| {
        let word = text(index);
        let is_name = word.starts_with(|first: char| first.is_alphabetic() || first == '_');
        if !is_name || KEYWORDS.contains(&word) || word == "Self" {
            return false;
        }
        // `Fact::Delivered` belongs to a library if `Fact` does.
        let owner = if index >= 2 && text(index - 1) == "::" { text(index - 2) } else { word };
        let is_used_as_item = owner != word || ["(", "!", "::"].contains(&text(index + 1));
        !is_used_as_item || defined.contains(owner) || defined.contains(word)
    };
    let own: Vec<bool> = (0..found.len()).map(is_own).collect();
    found.iter_mut().zip(own).for_each(|(token, is_own)| token.is_own = is_own);
    found
}

/// Adds the tokens of a stream, without imports and attributes. Comments for the documentation are attributes, too.
fn collect(stream: TokenStream, found: &mut Vec<Token>) {
    let token = |text: String, line| Token { text, is_own: false, line };
    let (mut is_attribute, mut is_import) = (false, false);
    for tree in stream {
        is_import |= matches!(&tree, TokenTree::Ident(word) if word == "use");
        if is_import {
            is_import = !matches!(&tree, TokenTree::Punct(sign) if sign.as_char() == ';');
            continue;
        }
        let line = tree.span().start().line;
        match tree {
            TokenTree::Group(_) if is_attribute => is_attribute = false,
            TokenTree::Group(group) => {
                let (open, close) = match group.delimiter() {
                    Delimiter::Parenthesis => ("(", ")"),
                    Delimiter::Brace => ("{", "}"),
                    Delimiter::Bracket => ("[", "]"),
                    Delimiter::None => ("", ""),
                };
                found.push(token(open.to_owned(), line));
                collect(group.stream(), found);
                found.push(token(close.to_owned(), group.span_close().start().line));
            }
            TokenTree::Ident(ident) => found.push(token(ident.to_string(), line)),
            TokenTree::Literal(_) => found.push(token("0".to_owned(), line)),
            TokenTree::Punct(sign) => match (sign.as_char(), found.last_mut()) {
                ('#', _) => is_attribute = true,
                ('!', _) if is_attribute => {}
                (':', Some(last)) if last.text == ":" => last.text.push(':'),
                (sign, _) => found.push(token(sign.to_string(), line)),
            },
        }
    }
}

/// The keywords of Python, JavaScript, Go and Java that occur in protocols.
const PROGRAM_KEYWORDS: &str = "False None True and boolean break case class const continue def del elif else false final for func function if in \
                                int is lambda let long map new nil not null of or pass range record return self static struct switch this \
                                true type var void while";

/// Like [`tokens`], for a source in another language.
pub(super) fn program_tokens(language: Language, source: &str) -> Vec<Token> {
    let mut all = lexer::tokens(language, source);
    let imports: SortedSet<usize> = all.iter().filter(|token| token.is("import")).map(|token| token.line).collect();
    all.retain(|token| !imports.contains(&token.line));
    let defined: SortedSet<&str> =
        (0..all.len()).filter(|&it| lexer::is_definition(&all, it)).map(|it| all[it].text).collect();
    let token = |(index, it): (usize, &lexer::Token)| {
        let is_called = all.get(index + 1).is_some_and(|next| next.is("("));
        let is_name = it.kind == Kind::Name && !PROGRAM_KEYWORDS.split(' ').any(|keyword| keyword == it.text);
        let text = if matches!(it.kind, Kind::Text | Kind::Number) { "0" } else { it.text };
        Token { text: text.to_owned(), is_own: is_name && (!is_called || defined.contains(it.text)), line: it.line }
    };
    all.iter().enumerate().map(token).collect()
}

/// The number of tokens in a passage: the paper's noise threshold k. Shorter parts can be equal by chance. Our choice: two or three
/// statements.
pub(super) const PASSAGE: usize = 20;

/// The number of successive passages of which one is selected: the paper's window w. So a common part of at least `PASSAGE + WINDOW - 1` tokens
/// is always found. Our choice.
const WINDOW: usize = 8;

/// Returns the hash of each passage of a source.
pub(super) fn passages(tokens: &[Token]) -> Vec<u64> {
    tokens.windows(PASSAGE).map(hash).collect()
}

fn hash(passage: &[Token]) -> u64 {
    let mut hasher = SipHasher13::new();
    for token in passage {
        match token.is_own {
            true => passage.iter().position(|other| other.is_own && other.text == token.text).hash(&mut hasher),
            false => token.text.hash(&mut hasher),
        }
    }
    hasher.finish()
}

/// Selects the smallest hash in each window. If that hash occurs several times, its last position counts (section 3 of the paper).
pub(super) fn select(passages: &[u64]) -> Vec<u64> {
    let mut selected = Vec::new();
    let mut last = None;
    for (start, window) in passages.windows(WINDOW.min(passages.len()).max(1)).enumerate() {
        let smallest = (0..window.len()).rev().min_by_key(|&index| window[index]).map(|index| start + index);
        if smallest != last {
            selected.extend(smallest.map(|index| passages[index]));
            last = smallest;
        }
    }
    selected
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The example of the paper: figure 2 (d) to (f), with a window of four, and other numbers because our window has another length.
    #[test]
    fn each_window_has_a_selected_hash() {
        let hashes: Vec<u64> = (0..200).map(|number: u64| number.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 57).collect();
        let selected = select(&hashes);
        assert!(selected.len() < hashes.len() / 3, "{} of {}", selected.len(), hashes.len());
        for window in hashes.windows(WINDOW) {
            assert!(selected.contains(window.iter().min().unwrap()));
        }
        assert_eq!((select(&[]), select(&[3, 1, 2])), (vec![], vec![1]));
    }
}
