//! Reads JSON as the EDN that it stands for: `null` is `nil`, and the keys of an object are keywords.
//!
//! Commas are optional, as in EDN, so that an array, JSON lines and objects that follow one another need only one reader.

use super::Mistake;
use super::edn::{Edn, Reader, number};
use super::notes::excerpt;

/// Returns whether a text begins with an object of JSON, or an array of them.
pub fn is_json(text: &str) -> bool {
    let text = text.trim_start_matches(|c: char| c == '[' || c == ',' || c.is_whitespace());
    let key = text.strip_prefix('{').and_then(|rest| rest.trim_start().strip_prefix('"'));
    key.and_then(|key| key.split_once('"')).is_some_and(|(_, rest)| rest.trim_start().starts_with(':'))
}

impl Reader<'_> {
    pub(super) fn json_value(&mut self, depth: usize) -> Result<Edn, Mistake> {
        match self.peek() {
            Some('[') => self.items(']', depth).map(Edn::Items),
            Some('{') => self.object(depth),
            Some('"') => self.string().map(Edn::Text),
            Some(next @ (']' | '}' | '(' | ')' | ';')) => {
                Err(self.mistake(format!("expected a value, found {next:?}")))
            }
            Some(_) => self.literal(),
            None => Err(self.mistake("the file ends in the middle of a value")),
        }
    }

    fn object(&mut self, depth: usize) -> Result<Edn, Mistake> {
        let opened = self.line();
        self.bump();
        let mut pairs = Vec::new();
        loop {
            self.skip()?;
            let key = match self.peek() {
                Some('"') => self.string()?,
                Some('}') => {
                    self.bump();
                    return self.sorted_map(pairs);
                }
                other => {
                    let found = other.map_or("the end of the file".to_owned(), |next| format!("{next:?}"));
                    let expected = format!("a key in double quotes or the end of the object of line {opened}");
                    return Err(self.mistake(format!("expected {expected}, found {found}")));
                }
            };
            self.skip()?;
            if self.peek() != Some(':') {
                return Err(self.mistake(format!("expected a colon after the key {}", excerpt(&key))));
            }
            self.bump();
            self.skip()?;
            // Some converters keep the colon of a keyword.
            let key = key.strip_prefix(':').map_or_else(|| key.clone(), Into::into);
            pairs.push((Edn::Keyword(key), self.value(depth + 1)?));
        }
    }

    fn literal(&mut self) -> Result<Edn, Mistake> {
        match self.word() {
            "null" => Ok(Edn::Nil),
            // Python writes the last three, although JSON lacks them.
            word @ ("true" | "false" | "NaN" | "Infinity" | "-Infinity") => Ok(Edn::Other(word.into())),
            word if word.parse::<f64>().is_ok() => Ok(number(word)),
            word => Err(self.mistake(format!("expected a value, found {}", excerpt(word)))),
        }
    }
}
