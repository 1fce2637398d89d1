//! Reads the usual answer of our libraries quickly: a line of JSON that begins with its effects, and has no spaces and no escapes.
//!
//! Effects, objects in lists and the beginnings of long lists are recognised by their bytes if they have occurred before. At anything
//! unusual this reader gives up, and [`crate::json`] reads the line. The gain is with long logs: see "Other languages" in `docs/measurements.md`.

use crate::changes::Form;
use crate::data::Data;
use crate::list::{CHUNK, List};
use crate::memory::{ByPrint, Folded};
use crate::value::{LONGEST_KNOWN, Reader, Value};
use std::hash::Hasher;

/// Maximum nesting of values. Our choice: less than `serde_json` accepts, also if each level is a `$map`.
const DEEPEST: u8 = 30;

/// Maximum number of known logs: our choice.
const MOST_LOGS: usize = 1000;

/// Long lists of objects from earlier answers, by their lane and the hash of their first item.
pub type Logs = ByPrint<Log>;

#[derive(Default)]
pub struct Log {
    /// The JSON between the brackets.
    bytes: Vec<u8>,
    /// The end of each item in these bytes.
    ends: Vec<usize>,
    list: List,
}

pub struct Parser<'a, 'r> {
    /// The part of the line that has not been read.
    pub rest: &'a str,
    pub lane: u32,
    pub values: Reader<'r>,
    pub logs: &'r mut Logs,
    pub is_known_effect: &'r dyn Fn(&[u8]) -> bool,
}

impl<'a> Parser<'a, '_> {
    pub fn answer(mut self) -> Option<Value<'a>> {
        if self.rest.contains('\\') {
            return None;
        }
        self.expect(r#"{"do":["#)?;
        let effects = self.items("]", Self::effect)?;
        self.expect(",")?;
        let mut fields = self.fields(0)?;
        fields.extend([Value::Text("do"), Value::List(effects)]);
        self.rest.is_empty().then_some(Value::Map(fields))
    }

    fn effect(&mut self) -> Option<Value<'a>> {
        let bytes = self.short_value();
        if (self.is_known_effect)(bytes) {
            self.take(bytes.len());
            return Some(Value::Bytes(bytes));
        }
        self.expect("[")?;
        Some(Value::Tuple(self.items("]", |parser| parser.value(1))?, bytes))
    }

    fn value(&mut self, depth: u8) -> Option<Value<'a>> {
        Some(match self.rest.bytes().next().filter(|_| depth < DEEPEST)? {
            b'"' => Value::Text(self.text()?),
            b'[' if self.accept("[") => Value::List(self.items("]", |parser| parser.item(depth))?),
            b'{' if self.accept(r#"{"$"#) => self.special_form(depth)?,
            b'{' if self.accept("{") => Value::Map(self.fields(depth)?),
            b'n' if self.accept("null") => Value::Null,
            b't' if self.accept("true") => Value::Bool(true),
            b'f' if self.accept("false") => Value::Bool(false),
            _ => self.number()?,
        })
    }

    fn number(&mut self) -> Option<Value<'a>> {
        let digits = self.take(self.rest.bytes().position(|byte| matches!(byte, b',' | b']' | b'}'))?);
        let is_natural = matches!(digits.as_bytes(), [b'0'] | [b'1'..=b'9', ..]);
        match digits.parse() {
            Ok(number) if is_natural => Some(Value::Int(number)),
            _ => crate::json::number(&digits.parse().ok()?),
        }
    }

    fn text(&mut self) -> Option<&'a str> {
        self.expect("\"")?;
        let text = self.take(self.rest.bytes().position(|byte| byte == b'"' || byte < b' ')?);
        self.expect("\"").map(|()| text)
    }

    /// Reads the rest of an object such as `{"$set":[..]}`, after its `$`.
    fn special_form(&mut self, depth: u8) -> Option<Value<'a>> {
        let value = if self.accept(r#"list":["#) {
            Value::Change(Form::List, self.items("]", |parser| parser.value(depth + 1))?)
        } else if self.accept(r#"set":["#) {
            Value::Set(self.items("]", |parser| parser.item(depth))?)
        } else {
            self.expect(r#"map":["#)?;
            Value::Pairs(self.items("]", |parser| parser.pair(depth))?.into_flattened())
        };
        self.expect("}").map(|()| value)
    }

    fn pair(&mut self, depth: u8) -> Option<[Value<'a>; 2]> {
        self.expect("[")?;
        let key = self.item(depth)?;
        self.expect(",")?;
        let value = self.item(depth)?;
        self.expect("]").map(|()| [key, value])
    }

    /// Reads the rest of an object. Each name is followed by its value.
    fn fields(&mut self, depth: u8) -> Option<Vec<Value<'a>>> {
        let field = |parser: &mut Self| {
            let name = Value::Text(parser.text()?);
            parser.expect(":")?;
            let is_log = parser.rest.starts_with("[{");
            Some([name, if is_log { parser.log(depth + 1)? } else { parser.value(depth + 1)? }])
        };
        Some(self.items("}", field)?.into_flattened())
    }

    fn item(&mut self, depth: u8) -> Option<Value<'a>> {
        if self.rest.starts_with('{') { self.data(depth).map(Value::Data) } else { self.value(depth + 1) }
    }

    /// Reads and converts a value, unless it is known.
    fn data(&mut self, depth: u8) -> Option<Data> {
        let bytes = self.short_value();
        if let Some(known) = self.values.tuples.get(bytes).cloned() {
            self.take(bytes.len());
            return Some(known);
        }
        let value = self.value(depth + 1)?;
        let data = self.values.data(&value).ok()?;
        self.values.tuples.keep(bytes, &data);
        Some(data)
    }

    /// Reads a list of objects. A leader sends the same entries again and again, with one more at the end.
    fn log(&mut self, depth: u8) -> Option<Value<'a>> {
        self.expect("[")?;
        let all = self.rest.as_bytes();
        let mut hasher = Folded::default();
        hasher.write(self.short_value());
        let key = u128::from(self.lane) << 64 | u128::from(hasher.finish());
        let Log { mut bytes, mut ends, list } = self.logs.remove(&key).unwrap_or_default();
        if !all.starts_with(&bytes) {
            ends.truncate(ends.partition_point(|end| all.starts_with(&bytes[..*end])));
            bytes.truncate(ends.last().copied().unwrap_or(0));
        }

        let kept = ends.len();
        let mut more = Vec::new();
        self.take(bytes.len());
        while !self.accept("]") {
            if !ends.is_empty() {
                self.expect(",")?;
            }
            more.push(self.data(depth)?);
            ends.push(all.len() - self.rest.len());
        }

        let list = list.continued(kept, more);
        if list.len() >= CHUNK / 2 {
            if self.logs.len() >= MOST_LOGS {
                self.logs.clear();
            }
            bytes.extend_from_slice(&all[bytes.len()..*ends.last()?]);
            self.logs.insert(key, Log { bytes, ends, list: list.clone() });
        }
        Some(Value::Data(Data::List(list)))
    }

    /// Returns the bytes of the list or object that comes next. They are empty for a long one, and for any other value.
    fn short_value(&self) -> &'a [u8] {
        let mut depth = 0;
        let mut is_in_text = false;
        for (index, byte) in self.rest.bytes().take(LONGEST_KNOWN).enumerate() {
            is_in_text ^= byte == b'"';
            let step = i32::from(matches!(byte, b'[' | b'{')) - i32::from(matches!(byte, b']' | b'}'));
            depth += if is_in_text { 0 } else { step };
            if depth <= 0 {
                return if index == 0 { &[] } else { &self.rest.as_bytes()[..=index] };
            }
        }
        &[]
    }

    /// Reads items with commas between them, and then `end`.
    #[inline(always)]
    fn items<T>(&mut self, end: &str, mut item: impl FnMut(&mut Self) -> Option<T>) -> Option<Vec<T>> {
        let mut items = Vec::with_capacity(8);
        while !self.accept(end) {
            if !items.is_empty() {
                self.expect(",")?;
            }
            items.push(item(self)?);
        }
        Some(items)
    }

    #[inline(always)]
    fn expect(&mut self, word: &str) -> Option<()> {
        self.rest = self.rest.strip_prefix(word)?;
        Some(())
    }

    /// Skips a word if it comes next, and returns whether it did.
    #[inline(always)]
    fn accept(&mut self, word: &str) -> bool {
        self.expect(word).is_some()
    }

    fn take(&mut self, length: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at(length);
        self.rest = rest;
        taken
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::Names;
    use crate::value::Tuples;

    #[test]
    fn a_line_is_read_as_serde_reads_it_or_not_at_all() {
        let entries: Vec<String> = (0..20).map(|term| format!(r#"{{"term":{term},"text":"é]}}"}}"#)).collect();
        let rest = r#""a":{"$set":[1,-2]},"b":{"$map":[[10,{"c":null}]]},"d":[true,false,0.5,[]]"#;
        let whole = format!(r#"{{"do":[],"state":{{"log":[{},7],{rest}}}}}"#, entries.join(","));
        let (names, mut tuples, mut logs) = (Names::default(), Tuples::default(), Logs::default());
        let mut quickly = |line: &str| {
            let values = Reader::new(None, &names, &mut tuples);
            let value =
                Parser { rest: line, lane: 0, values, logs: &mut logs, is_known_effect: &|_| false }.answer()?;
            Reader::new(None, &names, &mut tuples).data(value.get("state")?).ok()
        };
        assert!(quickly(&whole).is_some());

        let mut compared = 0;
        for (index, letter) in whole.char_indices() {
            for other in ["", "0", "71", "-0", "\"", ",", "]", "}", "\u{1}", "1e30"] {
                let line = format!("{}{other}{}", &whole[..index], &whole[index + letter.len_utf8()..]);
                let Some(quick) = quickly(&line) else { continue };
                let json: serde_json::Value = serde_json::from_str(&line).expect(&line);
                assert_eq!(Ok(quick), crate::json::read(&json["state"], None), "{line}");
                compared += 1;
            }
        }
        assert!(compared > 1000, "{compared}");
    }
}
