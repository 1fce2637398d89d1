//! Splits the source of a program into tokens. It knows only comments, texts and names, which is enough to find imports, calls and copied
//! code. Code within a text, as in Python's `f"{a}"`, is part of that text.

use pessimist_program::Language;
use std::ops::RangeInclusive;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Name,
    /// A text; the token has no quotes.
    Text,
    Number,
    Sign,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Token<'a> {
    pub kind: Kind,
    pub text: &'a str,
    /// Its first line, from 1.
    pub line: usize,
}

impl Token<'_> {
    /// Returns whether this is the name or the sign `word`.
    pub fn is(&self, word: &str) -> bool {
        self.kind != Kind::Text && self.text == word
    }
}

/// Returns the tokens of a source, without comments and Python's documentation.
pub fn tokens(language: Language, source: &str) -> Vec<Token<'_>> {
    let is_python = language == Language::Python;
    let is_letter = |letter: char| letter.is_alphanumeric() || letter == '_' || letter == '$';
    let (mut found, mut rest, mut line) = (Vec::<Token>::new(), source, 1);
    while let Some(first) = rest.chars().next() {
        let quote = ["\"\"\"", "'''", "\"", "'", "`"].into_iter().find(|quote| rest.starts_with(quote));
        let (length, token) = if first.is_whitespace() {
            (first.len_utf8(), None)
        } else if rest.starts_with(if is_python { "#" } else { "//" }) {
            (rest.find('\n').unwrap_or(rest.len()), None)
        } else if !is_python && rest.starts_with("/*") {
            (rest[2..].find("*/").map_or(rest.len(), |end| end + 4), None)
        } else if let Some(quote) = quote {
            let text = quoted(&rest[quote.len()..], quote, language);
            let is_closed = rest[quote.len() + text.len()..].starts_with(quote);
            let is_documentation = is_python && quote.len() == 3 && found.last().is_none_or(|last| last.line < line);
            (
                text.len() + quote.len() * (1 + usize::from(is_closed)),
                (!is_documentation).then_some((Kind::Text, text)),
            )
        } else if is_letter(first) {
            let word = &rest[..rest.find(|letter| !is_letter(letter)).unwrap_or(rest.len())];
            (word.len(), Some((if first.is_ascii_digit() { Kind::Number } else { Kind::Name }, word)))
        } else {
            (first.len_utf8(), Some((Kind::Sign, &rest[..first.len_utf8()])))
        };
        found.extend(token.map(|(kind, text)| Token { kind, text, line }));
        line += rest[..length].matches('\n').count();
        rest = &rest[length..];
    }
    found
}

/// Returns the text up to the closing quote. A text in plain quotes ends with its line, so that a stray quote hides no further code.
fn quoted<'a>(rest: &'a str, quote: &str, language: Language) -> &'a str {
    let (is_one_line, is_raw) = (quote.len() == 1 && quote != "`", language == Language::Go && quote == "`");
    let mut letters = rest.char_indices();
    while let Some((at, letter)) = letters.next() {
        if rest[at..].starts_with(quote) || is_one_line && letter == '\n' {
            return &rest[..at];
        }
        if letter == '\\' && !is_raw {
            letters.next();
        }
    }
    rest
}

/// Returns the index of the bracket that closes the one at `open`.
pub fn closing(tokens: &[Token], open: usize) -> Option<usize> {
    let mut depth = 0;
    (open..tokens.len()).find(|&index| {
        depth += nesting(&tokens[index]);
        depth == 0
    })
}

/// Returns 1 for an opening bracket, -1 for a closing one, and else 0.
fn nesting(token: &Token) -> i32 {
    let is_among = |signs: [&str; 3]| i32::from(signs.iter().any(|sign| token.is(sign)));
    is_among(["(", "[", "{"]) - is_among([")", "]", "}"])
}

/// Returns whether the name at this index is that of a function or a class which is defined there.
pub fn is_definition(tokens: &[Token], index: usize) -> bool {
    let follows = |word: &&str| index > 0 && tokens[index - 1].is(word);
    let has_body = || closing(tokens, index + 1).and_then(|end| tokens.get(end + 1)).is_some_and(|next| next.is("{"));
    ["def", "class", "function", "func", "type", "record"].iter().any(follows)
        || !follows(&".") && tokens.get(index + 1).is_some_and(|next| next.is("(")) && has_body()
}

/// Returns the lines of each statement that a student can be asked about: a call such as `self.sync()` that shares its lines with no other
/// code. Only in Java, a call of the node's methods has no receiver.
pub fn statements(language: Language, source: &str) -> Vec<RangeInclusive<usize>> {
    let tokens = tokens(language, source);
    let call_at = |first: usize| {
        let path =
            tokens[first..].chunks(2).take_while(|it| it[0].kind == Kind::Name && it.len() == 2 && it[1].is("."));
        let name = first + 2 * path.count();
        let is_call = tokens.get(name)?.kind == Kind::Name && tokens.get(name + 1)?.is("(");
        let close = closing(&tokens, name + 1).filter(|_| is_call)?;
        let last = close + usize::from(tokens.get(close + 1).is_some_and(|next| next.is(";")));
        let is_alone = tokens.get(last + 1).is_none_or(|next| next.line > tokens[last].line && !next.is("."));
        let is_statement = if language == Language::Java { last > close } else { name > first };
        (is_alone && is_statement).then(|| tokens[first].line..=tokens[last].line)
    };
    let (mut found, mut open) = (Vec::new(), Vec::new());
    for (index, token) in tokens.iter().enumerate() {
        let is_in_block = open.last().is_none_or(|&sign| sign == "{" && language != Language::Python);
        if is_in_block && index > 0 && tokens[index - 1].line < token.line {
            found.extend(call_at(index));
        }
        match nesting(token) {
            1 => open.push(token.text),
            -1 => drop(open.pop()),
            _ => {}
        }
    }
    found
}
