//! Messages. A body stays the text that its sender has printed, so that no number is rounded on its way.

use crate::canonical::canonical;
use crate::go::GOB_FIELD;
use pessimist_node::{Datum, Kinds, digest, fingerprint};
use pessimist_program::{Names, Read, cut};
use serde::ser::SerializeStructVariant;
use serde::{Deserialize, Serialize, Serializer};
use serde_json::value::RawValue;
use serde_json::{Value as Json, json};
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, LazyLock};

/// The kinds and field names of all messages so far.
static NAMES: LazyLock<Names> = LazyLock::new(Names::default);

/// The fields that connect a reply with its request.
pub const ID: &str = "msg_id";
pub const REPLY_TO: &str = "in_reply_to";

/// The fields of a JSON object, each as its text.
pub type Fields<'a> = BTreeMap<String, &'a RawValue>;

#[derive(Clone, Debug)]
pub struct Message {
    content: Arc<Content>,
    /// Whether its `src` is another node than its sender. Servers forward a client's request in this way.
    pub is_forwarded: bool,
}

#[derive(Debug)]
struct Content {
    src: String,
    dest: String,
    body: Box<RawValue>,
    kind: &'static str,
    /// The fields to show; `None` if the body is no object, or has names that cannot be kept.
    shown: Option<Vec<&'static str>>,
    reply_to: Option<u64>,
    print: u128,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Envelope {
    src: String,
    dest: String,
    body: Box<RawValue>,
    #[serde(default, rename = "id")]
    _id: Option<i64>,
}

impl Message {
    pub fn new(src: &str, dest: &str, body: &impl Serialize) -> Message {
        Message::from_body(
            src.to_owned(),
            dest.to_owned(),
            serde_json::value::to_raw_value(body).expect("it is JSON"),
        )
    }

    /// Reads a line that a node has printed. An error names the rule that it breaks.
    pub fn from_line(line: &[u8]) -> Read<Message> {
        let line = line.strip_prefix("\u{feff}".as_bytes()).unwrap_or(line).trim_ascii();
        let found = || cut(&String::from_utf8_lossy(&line[..line.len().min(1000)]), 160);
        if !line.starts_with(b"{") {
            return Err(format!(
                "expected a message, found {:?}\n\
                 Standard output is only for messages, one JSON object on each line. Print other text to standard error.",
                found()
            ));
        }
        match serde_json::from_slice(line) {
            Ok(Envelope { src, dest, body, .. }) => Ok(Message::from_body(src, dest, body)),
            Err(error) if error.is_data() => {
                Err(format!("expected the strings src and dest, and a body, found {}\n{error}", found()))
            }
            Err(error) => Err(format!("expected one JSON object on each line, found {}\n{error}", found())),
        }
    }

    fn from_body(src: String, dest: String, body: Box<RawValue>) -> Message {
        let fields: Option<Fields<'_>> = serde_json::from_str(body.get()).ok();
        let field = |name: &str| Some(fields.as_ref()?.get(name)?.get());
        let lasting = |name: &str| Some(NAMES.get(name).ok()?.as_str());
        let kind = field("type").and_then(|kind| lasting(&serde_json::from_str::<String>(kind).ok()?));
        let reply_to = field(REPLY_TO).and_then(|id| id.parse().ok());
        let shown = fields.as_ref().and_then(|fields| {
            let names = fields.keys().filter(|name| (*name != "type" || kind.is_none()) && *name != GOB_FIELD);
            let (last, first): (Vec<_>, Vec<_>) = names.partition(|name| [ID, REPLY_TO].contains(&name.as_str()));
            first.into_iter().chain(last).map(|name| lasting(name)).collect()
        });
        let print = fingerprint(&(&src, &dest, body.get()));
        let content = Content { src, dest, kind: kind.unwrap_or("message"), body, shown, reply_to, print };
        Message { content: Arc::new(content), is_forwarded: false }
    }

    pub fn src(&self) -> &str {
        &self.content.src
    }

    pub fn dest(&self) -> &str {
        &self.content.dest
    }

    /// Returns its `type`.
    pub fn name(&self) -> &'static str {
        self.content.kind
    }

    pub fn reply_to(&self) -> Option<u64> {
        self.content.reply_to
    }

    pub fn body(&self) -> &str {
        self.content.body.get()
    }

    /// Returns the fields of its body; none if that is no object.
    pub fn fields(&self) -> Fields<'_> {
        serde_json::from_str(self.body()).unwrap_or_default()
    }

    /// Returns the beginning of its body, for an error message.
    pub fn in_short(&self) -> String {
        match self.body().split_once(&format!(",{GOB_FIELD:?}:")) {
            Some((shown, _)) => cut(&format!("{shown}}}"), 120),
            None => cut(self.body(), 120),
        }
    }

    /// Returns the line that its receiver reads, with a line feed.
    pub fn line(&self, id: u64) -> String {
        format!(
            "{{\"id\":{id},\"src\":{},\"dest\":{},\"body\":{}}}\n",
            json!(self.src()),
            json!(self.dest()),
            self.body()
        )
    }
}

/// Returns whether a string is the JSON of a value that becomes a text.
fn is_like_other_value(text: &str) -> bool {
    let is_text = !text.starts_with(['n', '[']) && text.parse::<i64>().is_err();
    is_text && serde_json::from_str::<&RawValue>(text).is_ok()
}

/// Converts a value for the checks. Numbers that are no `i64`, booleans and objects become their [`canonical`] text. A string that could be such a
/// text keeps its quotes, so that both stay apart.
pub fn datum(value: &RawValue) -> Datum {
    /// Maximum depth of lists that are converted, so that the stack cannot overflow.
    const DEPTH: u8 = 16;
    fn convert(value: &RawValue, depth: u8) -> Datum {
        let text = value.get();
        let converted = match text.as_bytes().first() {
            Some(b'n') => Some(Datum::Absent),
            Some(b'"') => serde_json::from_str::<String>(text)
                .ok()
                .filter(|text| !is_like_other_value(text))
                .map(|text| Datum::Text(text.into())),
            Some(b'[') if depth > 0 => serde_json::from_str::<Vec<&RawValue>>(text)
                .ok()
                .map(|items| Datum::List(items.iter().map(|item| convert(item, depth - 1)).collect())),
            _ => text.parse().ok().map(Datum::Int),
        };
        converted.unwrap_or_else(|| Datum::Text(canonical(value).into()))
    }
    convert(value, DEPTH)
}

pub fn from_datum(datum: &Datum) -> Json {
    match datum {
        Datum::Absent => Json::Null,
        Datum::Int(number) => json!(number),
        Datum::Text(text) => json!(**text),
        Datum::List(items) => items.iter().map(from_datum).collect(),
    }
}

/// Writes a message like a variant of an enum, whose name is the message's `type`.
impl Serialize for Message {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Content { kind, shown, src, .. } = &*self.content;
        let count = shown.as_ref().map_or(1, Vec::len) + usize::from(self.is_forwarded);
        let mut variant = serializer.serialize_struct_variant("Message", digest(kind) as u32, kind, count)?;
        let body: Json = serde_json::from_str(self.body()).unwrap_or_else(|_| json!(self.body()));
        match shown {
            Some(names) => names.iter().try_for_each(|name| variant.serialize_field(name, &Shown(&body[name])))?,
            None => variant.serialize_field("body", &Shown(&body))?,
        }
        if self.is_forwarded {
            variant.serialize_field("forwarded_for", src)?;
        }
        variant.end()
    }
}

/// A value in the form that traces show. Serde writes `null` as a unit, which they would show as nothing.
struct Shown<'a>(&'a Json);

impl Serialize for Shown<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Json::Null => serializer.serialize_none(),
            Json::Array(items) => serializer.collect_seq(items.iter().map(Shown)),
            Json::Object(fields) => serializer.collect_map(fields.iter().map(|(name, value)| (name, Shown(value)))),
            plain => plain.serialize(serializer),
        }
    }
}

impl Kinds for Message {
    const NAME: &'static str = "-";

    fn variants() -> Vec<&'static str> {
        Vec::new()
    }
}

impl PartialEq for Message {
    fn eq(&self, other: &Message) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Message {}

impl PartialOrd for Message {
    fn partial_cmp(&self, other: &Message) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Message {
    fn cmp(&self, other: &Message) -> Ordering {
        (self.content.print, self.is_forwarded).cmp(&(other.content.print, other.is_forwarded))
    }
}

impl Hash for Message {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u128(self.content.print);
    }
}
