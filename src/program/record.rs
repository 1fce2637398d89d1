//! Records: the states, messages, timers, writes and disks of a program. Each has a kind and named fields.

use crate::data::{Data, Read, Tagged};
use crate::text::cut;
use pessimist_node::{Disk, FieldValue, Kinds, SortedMap, fingerprint};
use pessimist_trace::lasting;
use serde::ser::{SerializeStruct, SerializeStructVariant};
use serde::{Serialize, Serializer};
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

/// Maximum number of names that a program can use for kinds and fields, and their maximum length in bytes. Serde needs names that are never freed.
const MOST_NAMES: usize = 2000;
const LONGEST_NAME: usize = 64;

/// The name of a field, with a `$` before it so that it can be a tag.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Name(pub &'static str);

impl Name {
    /// Returns the name without its `$`.
    pub fn as_str(self) -> &'static str {
        &self.0[1..]
    }
}

/// The names that one program has used.
#[derive(Default)]
pub struct Names(Mutex<SortedMap<&'static str, Name>>);

impl Names {
    /// Returns the name for a text. Names are never freed, so this limits their length and their number.
    pub fn get(&self, text: &str) -> Read<Name> {
        let mut names = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(name) = names.get(text) {
            return Ok(*name);
        }
        if !(1..=LONGEST_NAME).contains(&text.len()) || text.contains(char::is_control) {
            return Err(format!("expected a name of 1 to {LONGEST_NAME} letters, found {:?}", cut(text, 70)));
        }
        if names.len() == MOST_NAMES {
            return Err(format!(
                "expected at most {MOST_NAMES} different names of fields, found more, such as {text:?}: keep such values in one map"
            ));
        }
        let name = Name(lasting(&format!("${text}")));
        names.insert(name.as_str(), name);
        Ok(name)
    }
}

/// The name of a kind of record. For messages and timers, also its index among all kinds in alphabetical order, which stands for it in digests.
#[derive(Clone, Copy)]
pub struct Kind {
    pub name: &'static str,
    pub index: Option<u32>,
}

impl Kind {
    pub const fn plain(name: &'static str) -> Kind {
        Kind { name, index: None }
    }
}

/// A record. It is shared, and its fingerprint makes comparing and hashing fast. Most disks and writes never need one.
#[derive(Clone)]
pub struct Record(Arc<(Kind, SortedMap<Name, Data>, OnceLock<u128>)>);

impl Record {
    pub fn new(kind: Kind, fields: SortedMap<Name, Data>) -> Record {
        Record(Arc::new((kind, fields, OnceLock::new())))
    }

    pub fn name(&self) -> &'static str {
        self.0.0.name
    }

    #[inline]
    pub fn print(&self) -> u128 {
        *self.0.2.get_or_init(|| fingerprint(&(self.name(), self.fields())))
    }

    pub fn fields(&self) -> &SortedMap<Name, Data> {
        &self.0.1
    }

    pub fn field(&self, name: &str) -> Option<&Data> {
        self.fields().iter().find(|(field, _)| field.as_str() == name).map(|(_, value)| value)
    }

    /// Returns this record with another value in one field. If the other record lacks the field, so does the result. `None` for a
    /// number that has no field to go into.
    pub(crate) fn with_field(&self, name: &str, value: FieldValue<&Record>) -> Option<Record> {
        let is_named = |(field, _): &(&Name, &Data)| field.as_str() == name;
        let new = match value {
            FieldValue::AsIn(other) => {
                other.fields().iter().find(is_named).map(|(field, data)| (*field, data.clone()))
            }
            FieldValue::Number(number) => Some((*self.fields().iter().find(is_named)?.0, Data::Int(number))),
        };
        let kept = self.fields().iter().filter(|field| !is_named(field)).map(|(field, data)| (*field, data.clone()));
        Some(Record::new(self.0.0, kept.chain(new).collect()))
    }
}

/// The blank disk.
impl Default for Record {
    fn default() -> Self {
        Record::new(Kind::plain("Disk"), SortedMap::new())
    }
}

/// A write replaces the fields that it has, and keeps the others.
impl Disk for Record {
    type Write = Record;

    fn apply(&mut self, write: Record) {
        if Arc::get_mut(&mut self.0).is_none() {
            *self = Record::new(self.0.0, self.fields().clone());
        }
        let (_, fields, print) = Arc::get_mut(&mut self.0).expect("a new copy is not shared");
        write.fields().iter().for_each(|(name, value)| _ = fields.insert(*name, value.clone()));
        print.take();
    }

    fn with_stored_field(&self, name: &str, value: FieldValue<&Self>) -> Option<Self> {
        self.with_field(name, value)
    }
}

/// The type does not know its kinds. The registry has those that the program declares.
impl Kinds for Record {
    const NAME: &'static str = "-";

    fn variants() -> Vec<&'static str> {
        Vec::new()
    }
}

impl PartialEq for Record {
    fn eq(&self, other: &Record) -> bool {
        self.print() == other.print()
    }
}

impl Eq for Record {}

impl PartialOrd for Record {
    fn partial_cmp(&self, other: &Record) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Record {
    fn cmp(&self, other: &Record) -> Ordering {
        if self == other {
            Ordering::Equal
        } else {
            (self.name(), self.fields()).cmp(&(other.name(), other.fields()))
        }
    }
}

impl Hash for Record {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u128(self.print());
    }
}

impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut record = f.debug_struct(self.name());
        self.fields().iter().for_each(|(name, value)| _ = record.field(name.as_str(), value));
        record.finish()
    }
}

/// Writes a message or a timer like a variant of an enum, and any other record like a struct.
impl Serialize for Record {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let (Kind { name, index }, fields, _) = &*self.0;
        let mut tagged = fields.iter().map(|(name, value)| (name.as_str(), Tagged(name.0, value)));
        match index {
            Some(index) => {
                let mut record = serializer.serialize_struct_variant("Program", *index, name, fields.len())?;
                tagged.try_for_each(|(name, value)| record.serialize_field(name, &value))?;
                record.end()
            }
            None => {
                let mut record = serializer.serialize_struct(name, fields.len())?;
                tagged.try_for_each(|(name, value)| record.serialize_field(name, &value))?;
                record.end()
            }
        }
    }
}
