//! Splits a text into words, strings, numbers and punctuation.

use super::diagnostic::{Checked, Mistake, Span};
use super::number;

#[derive(Clone, Debug, PartialEq)]
pub enum Token {
    /// `(`, `[` or `{`.
    Open(char),
    /// `)`, `]` or `}`.
    Close(char),
    Comma,
    Colon,
    /// A string such as `"n1"`, unescaped.
    Text(String),
    /// A number such as `1_000`, in decimal digits without underscores.
    Number(String),
    /// A word without quotes.
    Word(String),
    End,
}

impl Token {
    /// Returns the character of a bracket, colon or comma.
    pub fn sign(&self) -> char {
        match self {
            Token::Open(c) | Token::Close(c) => *c,
            Token::Colon => ':',
            _ => ',',
        }
    }
}

/// Returns tokens one by one, with lookahead.
pub struct Lexer<'a> {
    text: &'a str,
    /// The position of the next byte to read.
    at: usize,
    /// The next token, if it was peeked.
    ahead: Option<(Token, Span)>,
    /// The position of the last token that was taken.
    last: Span,
}

impl<'a> Lexer<'a> {
    /// Starts at the beginning of a text, after the byte order mark if there is one.
    pub fn new(text: &'a str) -> Self {
        let at = if text.starts_with('\u{feff}') { '\u{feff}'.len_utf8() } else { 0 };
        Lexer { text, at, ahead: None, last: at..at }
    }

    pub fn last_end(&self) -> usize {
        self.last.end
    }

    /// Returns the position of the last token that was taken.
    pub fn last(&self) -> Span {
        self.last.clone()
    }

    /// Returns the number or word that ends at a position, with its own position.
    pub fn before(&self, end: usize) -> (&'a str, Span) {
        let text = &self.text[..end];
        let word = text.rsplit(|c: char| !c.is_ascii_alphanumeric() && !matches!(c, '_' | '.' | '+' | '-')).next();
        let word = word.unwrap_or_default();
        (word, end - word.len()..end)
    }

    pub fn ends_text(&self, token: &Span) -> bool {
        self.text[token.clone()].ends_with('"')
    }

    pub fn take(&mut self) -> Checked<(Token, Span)> {
        let (token, span) = match self.ahead.take() {
            Some(ahead) => ahead,
            None => self.read()?,
        };
        self.last = span.clone();
        Ok((token, span))
    }

    pub fn peek(&mut self) -> Checked<&(Token, Span)> {
        let ahead = match self.ahead.take() {
            Some(ahead) => ahead,
            None => self.read()?,
        };
        Ok(self.ahead.insert(ahead))
    }

    /// Returns the token after the next one without taking either.
    pub fn peek_second(&mut self) -> Checked<Token> {
        self.peek()?;
        let at = self.at;
        let second = self.read();
        self.at = at;
        Ok(second?.0)
    }

    /// Takes a character that is not part of any token, and returns its position. Must not follow [`Lexer::peek`].
    pub fn take_sign(&mut self, sign: char) -> Checked<Option<Span>> {
        self.skip_blank()?;
        let start = self.at;
        Ok(self.rest().starts_with(sign).then(|| {
            self.at += sign.len_utf8();
            start..self.at
        }))
    }

    fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn take_while(&mut self, keep: impl Fn(char) -> bool) -> &'a str {
        let rest = self.rest();
        let length = rest.find(|c| !keep(c)).unwrap_or(rest.len());
        self.at += length;
        &rest[..length]
    }

    fn read(&mut self) -> Checked<(Token, Span)> {
        self.skip_blank()?;
        let start = self.at;
        let rest = self.rest();
        let Some(c) = rest.chars().next() else { return Ok((Token::End, start..start)) };
        let token = match c {
            '(' | '[' | '{' => self.sign(Token::Open(c)),
            ')' | ']' | '}' => self.sign(Token::Close(c)),
            ',' => self.sign(Token::Comma),
            ':' => self.sign(Token::Colon),
            '"' => Token::Text(self.text_in_quotes()?),
            'r' if rest[1..].trim_start_matches('#').starts_with('"') => Token::Text(self.raw_text()?),
            'r' if rest[1..].starts_with('#') => Token::Word(self.raw_word()?),
            'b' if rest.starts_with("b'") => Token::Number(self.byte()?),
            'b' if rest[1..].trim_start_matches('r').trim_start_matches('#').starts_with('"') => {
                let mistake = Mistake::says("byte strings are not supported here").at(start..start + 1);
                return Err(mistake.note("write the string without the b"));
            }
            c if c.is_ascii_digit() || "+-.".contains(c) => Token::Number(self.number()?),
            c if c.is_ascii_alphabetic() || c == '_' => Token::Word(self.word()?),
            c => return Err(unexpected(c, rest).at(start..start + c.len_utf8())),
        };
        // Strings are printed to terminals, which interpret control characters as commands.
        if let Token::Text(text) = &token
            && let Some(c) = text.chars().find(|c| c.is_control() && !matches!(c, '\n' | '\t'))
        {
            let mistake = Mistake::says(format!("a string cannot contain the control character {c:?}"));
            return Err(mistake.at(start..self.at).label("write the string without it"));
        }
        Ok((token, start..self.at))
    }

    fn sign(&mut self, token: Token) -> Token {
        self.at += 1;
        token
    }

    /// Skips spaces and comments. Block comments can be nested.
    fn skip_blank(&mut self) -> Checked<()> {
        loop {
            self.take_while(is_blank);
            if self.rest().starts_with("//") {
                self.take_while(|c| c != '\n');
            } else if self.rest().starts_with("/*") {
                self.skip_comment()?;
            } else {
                return Ok(());
            }
        }
    }

    fn skip_comment(&mut self) -> Checked<()> {
        let start = self.at;
        let mut depth = 0;
        loop {
            let Some(length) = self.rest().find(['*', '/']) else {
                return Err(Mistake::says("this comment is never closed").at(start..start + 2).label("write */"));
            };
            self.at += length;
            let step = match self.rest().get(..2) {
                Some("/*") => 1,
                Some("*/") => -1,
                _ => 0,
            };
            self.at += if step == 0 { 1 } else { 2 };
            depth += step;
            if depth == 0 {
                return Ok(());
            }
        }
    }

    /// Reads a string in quotes. It may contain line breaks, which are normalized to `\n`.
    fn text_in_quotes(&mut self) -> Checked<String> {
        let start = self.at;
        self.at += 1;
        let mut text = String::new();
        loop {
            text.push_str(self.take_while(|c| !matches!(c, '"' | '\\')));
            match self.rest().as_bytes().first() {
                Some(b'"') => break,
                Some(_) => self.escape(&mut text)?,
                None => return Err(self.unclosed(start)),
            }
        }
        self.at += 1;
        // If the closing quotation mark is missing, the string ends at the opening mark of a later one, whose text follows directly.
        let may_follow = |c: char| is_blank(c) || ",:)]}/".contains(c);
        if self.text[start..self.at].contains('\n') && !self.rest().chars().next().is_none_or(may_follow) {
            return Err(self.unclosed(start));
        }
        Ok(text.replace("\r\n", "\n"))
    }

    /// Returns the error for a string whose closing quotation mark is missing.
    fn unclosed(&self, start: usize) -> Box<Mistake> {
        let line = self.text[start..].lines().next().unwrap_or_default().trim_end();
        let mistake = Mistake::says("this string has no closing quote on its line").at(start..start + line.len());
        mistake.label("write \" at its end")
    }

    /// Reads an escape sequence, which begins with a backslash. At the end of a line, it continues the string at the next word.
    fn escape(&mut self, text: &mut String) -> Checked<()> {
        let start = self.at;
        self.at += 1;
        let kind = self.rest().chars().next().unwrap_or(' ');
        if self.rest().starts_with('\n') || self.rest().starts_with("\r\n") {
            self.take_while(|c| matches!(c, ' ' | '\t' | '\n' | '\r'));
            return Ok(());
        }
        self.at += kind.len_utf8().min(self.rest().len());
        let known = match kind {
            '"' | '\\' | '\'' => Some(kind),
            'n' => Some('\n'),
            'r' => Some('\r'),
            't' => Some('\t'),
            '0' => Some('\0'),
            'x' => self.byte_escape(),
            'u' => self.unicode_escape(),
            _ => None,
        };
        let refuse = || {
            let mistake = Mistake::says("unknown escape sequence").at(start..self.at);
            mistake.accepted(r#"\" \\ \n \t \u{20ac}"#).note("write a backslash itself as \\\\")
        };
        text.push(known.ok_or_else(refuse)?);
        Ok(())
    }

    /// Reads a character as the bytes of its UTF-8 encoding, after the first `\x`: `e2\x82\xac` is the euro sign.
    fn byte_escape(&mut self) -> Option<char> {
        let mut bytes = Vec::new();
        loop {
            let digits = self.rest().get(..2).filter(|digits| digits.chars().all(|c| c.is_ascii_hexdigit()))?;
            self.at += 2;
            bytes.push(u8::from_str_radix(digits, 16).ok()?);
            if let Ok(text) = std::str::from_utf8(&bytes) {
                return text.chars().next();
            }
            if bytes.len() == 4 || !self.rest().starts_with("\\x") {
                return None;
            }
            self.at += 2;
        }
    }

    fn unicode_escape(&mut self) -> Option<char> {
        let digits = self.rest().strip_prefix('{')?.split_once('}')?.0;
        if digits.is_empty() || digits.len() > 6 || !digits.chars().all(|c| c.is_ascii_hexdigit()) {
            return None;
        }
        self.at += digits.len() + 2;
        char::from_u32(u32::from_str_radix(digits, 16).ok()?)
    }

    /// Reads a raw string: `r"..."` or `r#"..."#`. It may contain line breaks, which are normalized to `\n`.
    fn raw_text(&mut self) -> Checked<String> {
        let start = self.at;
        self.at += 1;
        let marks = self.take_while(|c| c == '#');
        self.at += 1;
        let end = format!("\"{marks}");
        let Some((text, _)) = self.rest().split_once(end.as_str()) else {
            return Err(Mistake::says("this string is never closed")
                .at(start..self.at)
                .label(format!("write {end}")));
        };
        self.at += text.len() + end.len();
        Ok(text.replace("\r\n", "\n"))
    }

    fn number(&mut self) -> Checked<String> {
        let start = self.at;
        loop {
            self.take_while(|c| matches!(c, '+' | '-'));
            let digits = self.take_while(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | '.'));
            // An exponent can have a sign.
            if !digits.ends_with(['e', 'E']) || !self.rest().starts_with(['+', '-']) {
                break;
            }
        }
        let written = &self.text[start..self.at];
        number::decimal(written).ok_or_else(|| number::refusal(written).at(start..self.at))
    }

    /// Reads a character that stands for its number: `b'a'` is 97.
    fn byte(&mut self) -> Checked<String> {
        let start = self.at;
        self.at += 2;
        let mut text = String::new();
        if self.rest().starts_with('\\') {
            self.escape(&mut text)?;
        } else {
            text.extend(self.rest().chars().next());
            self.at += text.len();
        }
        let byte = text.bytes().next().filter(|_| text.len() == 1 && self.rest().starts_with('\''));
        self.at += usize::from(byte.is_some());
        let refuse = || Mistake::says("expected one letter, such as b'a'").at(start..self.at);
        byte.map(|byte| byte.to_string()).ok_or_else(refuse)
    }

    /// Reads a name that would otherwise be a keyword of Rust: `r#type`.
    fn raw_word(&mut self) -> Checked<String> {
        self.at += 2;
        if !self.rest().starts_with(|c: char| c.is_ascii_alphabetic() || c == '_') {
            return Err(Mistake::says("expected a name or a string after r#").at(self.at - 2..self.at));
        }
        self.word()
    }

    fn word(&mut self) -> Checked<String> {
        let start = self.at;
        let word = self.take_while(|c| c.is_ascii_alphanumeric() || c == '_');
        let more = self.take_while(|c| c.is_alphanumeric() || matches!(c, '_' | '-' | '.'));
        if more.is_empty() {
            return Ok(word.to_owned());
        }
        let written = &self.text[start..self.at];
        let mistake = Mistake::says("a name needs quotes").at(start..self.at);
        Err(mistake.label(format!("write \"{written}\"")))
    }
}

/// Returns whether RON allows a character between two tokens.
fn is_blank(c: char) -> bool {
    c.is_ascii_whitespace() || matches!(c, '\u{b}' | '\u{85}' | '\u{200e}' | '\u{200f}' | '\u{2028}' | '\u{2029}')
}

fn unexpected(c: char, rest: &str) -> Box<Mistake> {
    match c {
        '\'' => {
            let text = rest[1..].split(['\'', '\n']).next().unwrap_or_default();
            Mistake::says("a string needs double quotes").label(format!("write {text:?}"))
        }
        '\u{201c}' | '\u{201d}' | '\u{201e}' => {
            Mistake::says("expected a straight quotation mark, found a curly one").label("write \"")
        }
        ';' => Mistake::says("unexpected semicolon").label("write ,"),
        '=' => Mistake::says("a field needs a colon after its name").label("write :"),
        '#' => Mistake::says("unexpected #").note("a comment begins with //"),
        '%' => Mistake::says("unexpected %").note("write 5% as 0.05"),
        c => Mistake::says(format!("unexpected {c:?}")),
    }
}
