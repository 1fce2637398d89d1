//! Splits the text of a condition into words, numbers and signs.

use super::{FORMS, Parsed};
use crate::{Data, Number, Problem, Relation};
use pessimist_node::SimSpan;
use std::ops::Range;

/// One word, number or sign, with its position in the text.
#[derive(Clone, Debug, PartialEq)]
pub struct Token<'a> {
    pub kind: TokenKind<'a>,
    pub span: Range<usize>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum TokenKind<'a> {
    Word(&'a str),
    Quoted(&'a str),
    /// A number, or a time with its unit.
    Number(Data),
    Relation(Relation),
    /// One of `( ) [ ] , . + - ! :`.
    Sign(char),
}

/// Returns the tokens of the text from the byte `start` on.
pub fn tokens(text: &str, start: usize) -> Parsed<Vec<Token<'_>>> {
    let mut tokens = Vec::new();
    let mut at = start;
    while let Some(letter) = text[at..].chars().next() {
        if letter.is_whitespace() {
            at += letter.len_utf8();
            continue;
        }
        let (kind, length) = first_token(text, at, letter)?;
        tokens.push(Token { kind, span: at..at + length });
        at += length;
    }
    Ok(tokens)
}

/// Returns the token that begins with `letter` at the byte `at`, and its length.
fn first_token(text: &str, at: usize, letter: char) -> Parsed<(TokenKind<'_>, usize)> {
    let rest = &text[at..];
    if letter == '\'' || letter == '"' {
        let Some(end) = rest[1..].find(letter) else {
            return Err(Problem::new("this text has no end", at..text.len()).label(format!("add {letter}")));
        };
        return Ok((TokenKind::Quoted(&rest[1..=end]), end + 2));
    }

    // After a point, digits are a name: `n1.7`.
    if letter.is_ascii_digit() && !text[..at].ends_with('.') {
        let word = &rest[..rest.find(|it| it != '.' && !continues_word(it)).unwrap_or(rest.len())];
        let Some(number) = number(word) else {
            let problem = Problem::new(format!("{word:?} is not a number"), at..at + word.len());
            return Err(problem.label("a name that begins with a digit needs quotes: '2nd'"));
        };
        return Ok((TokenKind::Number(number), word.len()));
    }

    if letter.is_alphanumeric() || letter == '_' {
        let word = &rest[..rest.find(|it| !continues_word(it)).unwrap_or(rest.len())];
        return Ok((TokenKind::Word(word), word.len()));
    }

    match Relation::ALL.iter().find(|(sign, _)| rest.starts_with(sign)) {
        Some((sign, relation)) => Ok((TokenKind::Relation(*relation), sign.len())),
        None if "()[],.+-!:".contains(letter) => Ok((TokenKind::Sign(letter), 1)),
        None => {
            Err(Problem::new(format!("{letter:?} has no meaning here"), at..at + letter.len_utf8()).accepted(FORMS))
        }
    }
}

/// Returns whether a word can have this character after its first letter. Keys such as `user:7` and `cart-1` are single words.
fn continues_word(letter: char) -> bool {
    letter.is_alphanumeric() || "_-:/@#".contains(letter)
}

/// Parses `5`, `1.5`, `1.5s` or a duration such as `250ms`.
fn number(text: &str) -> Option<Data> {
    if let Some(number) = Number::parse(text) {
        return Some(Data::Number(number));
    }
    let nanoseconds = fractional_seconds(text).or_else(|| Some(text.parse::<SimSpan>().ok()?.0.into()))?;
    Some(Data::Time(nanoseconds))
}

/// Parses `1.5s` without rounding, and returns the nanoseconds.
fn fractional_seconds(text: &str) -> Option<i128> {
    let (whole, fraction) = text.strip_suffix('s')?.split_once('.').filter(|(_, fraction)| fraction.len() <= 9)?;
    format!("{whole}{fraction:0<9}").parse().ok()
}
