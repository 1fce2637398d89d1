//! Splits a condition into words, numbers and signs.

use super::logic::Relation;
use super::parser::Problem;
use super::value::decimal;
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
    /// A text in quotes.
    Quoted(&'a str),
    /// A number or duration, in billionths or seconds.
    Number(i128),
    Relation(Relation),
    /// One of `( ) , . + - !`.
    Sign(char),
}

/// Characters that a word can contain after its first letter. A minus between spaces is a sign.
fn continues(letter: char) -> bool {
    letter.is_alphanumeric() || "_-:/@#".contains(letter)
}

pub fn tokens(text: &str) -> Result<Vec<Token<'_>>, Box<Problem>> {
    let mut tokens: Vec<Token<'_>> = Vec::new();
    let mut at = 0;
    while let Some(letter) = text[at..].chars().next() {
        let rest = &text[at..];
        let word =
            |more: &str| rest.find(|letter: char| !continues(letter) && !more.contains(letter)).unwrap_or(rest.len());
        let (kind, length) = match letter {
            letter if letter.is_whitespace() => {
                at += letter.len_utf8();
                continue;
            }
            '\'' | '"' => {
                let end = rest[1..].find(letter).ok_or_else(|| {
                    Problem::new("this text has no end", at..text.len()).label(format!("add {letter}"))
                })?;
                (TokenKind::Quoted(&rest[1..=end]), end + 2)
            }
            // After a point, digits are a name: `n1.7`.
            letter if letter.is_ascii_digit() && !follows_point(&tokens, at) => {
                let length = word(".");
                let number = number(&rest[..length]);
                let number = number.ok_or_else(|| {
                    let problem = Problem::new(format!("{:?} is not a number", &rest[..length]), at..at + length);
                    problem.label("a name that begins with a digit needs quotes: '2nd'")
                })?;
                (TokenKind::Number(number), length)
            }
            letter if letter.is_alphanumeric() || letter == '_' => {
                let length = word("");
                (TokenKind::Word(&rest[..length]), length)
            }
            _ => match Relation::ALL.iter().find(|(sign, _)| rest.starts_with(sign)) {
                Some((sign, relation)) => (TokenKind::Relation(*relation), sign.len()),
                None if "(),.+-!".contains(letter) => (TokenKind::Sign(letter), 1),
                None => {
                    let problem = Problem::new(format!("{letter:?} has no meaning here"), at..at + letter.len_utf8());
                    return Err(problem.accepted(super::FORMS));
                }
            },
        };
        tokens.push(Token { kind, span: at..at + length });
        at += length;
    }
    Ok(tokens)
}

/// Parses `5`, `1.5`, `1.5s` or a duration such as `250ms`, in billionths or seconds.
fn number(text: &str) -> Option<i128> {
    let plain = decimal(text).or_else(|| decimal(text.strip_suffix('s')?));
    plain.or_else(|| text.parse::<SimSpan>().ok().map(|span| i128::from(span.0)))
}

fn follows_point(tokens: &[Token<'_>], at: usize) -> bool {
    tokens.last().is_some_and(|last| last.kind == TokenKind::Sign('.') && last.span.end == at)
}
