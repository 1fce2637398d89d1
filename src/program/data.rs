//! The values of a program: those of JSON, and also sets, tuples, maps with any keys, nodes, and objects.

use crate::list::List;
use crate::map::Map;
use crate::object::{Content, Object};
use crate::set::Set;
use crate::text::cut;
use pessimist_node::{Cluster, Datum, LocalSpan, NodeId, digest};
use pessimist_trace::outline_of;
use serde::{Serialize, Serializer};
use std::sync::Arc;

/// A value. Sets and maps are sorted, so equal values have the same form in every language.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[allow(missing_docs, reason = "most variants are the usual types of values")]
pub enum Data {
    Nothing,
    Bool(bool),
    Int(i64),
    /// The bits of a number with a fraction, so that it can be compared and hashed.
    Real(u64),
    /// A text that is the name of a node. The program sees the text; a search with symmetry can rename the node.
    Node(NodeId),
    Text(Arc<str>),
    List(List),
    Tuple(List),
    Set(Arc<Set>),
    Map(Arc<Map>),
    /// An object of one of the program's classes. Only frames have them.
    Object(Arc<Object>),
}

/// A value, or the reason why it cannot be read.
pub type Read<T> = Result<T, String>;

impl Data {
    /// Returns the node of this name if the cluster has one, and otherwise the text.
    pub fn from_text(text: &str, cluster: Option<&Cluster>) -> Data {
        cluster.and_then(|cluster| cluster.find(text)).map_or_else(|| Data::Text(text.into()), Data::Node)
    }

    /// Returns a number with a fraction. Processors differ in the bits of NaN, so all of these become one.
    pub(crate) fn from_real(real: f64) -> Data {
        Data::Real(if real.is_nan() { 0x7ff8 << 48 } else { real.to_bits() })
    }

    /// Converts the value of an operation. Names of nodes become nodes.
    pub fn from_datum(datum: &Datum, cluster: &Cluster) -> Data {
        match datum {
            Datum::Absent => Data::Nothing,
            Datum::Int(number) => Data::Int(*number),
            Datum::Text(text) => Data::from_text(text, Some(cluster)),
            Datum::List(items) => Data::List(items.iter().map(|item| Data::from_datum(item, cluster)).collect()),
        }
    }

    /// Returns the value as the program has it: with the name of each node in place of the node.
    pub(crate) fn with_names(&self, cluster: &Cluster) -> Data {
        let named = |data: &Data| data.with_names(cluster);
        match self {
            Data::Node(node) => Data::Text(cluster.name(*node).into()),
            Data::List(items) => Data::List(items.iter().map(named).collect()),
            Data::Tuple(items) => Data::Tuple(items.iter().map(named).collect()),
            Data::Set(items) => Data::Set(Arc::new(Set::in_order(items.ordered().into_iter().map(named).collect()))),
            Data::Map(entries) => {
                let map =
                    Map::in_order(entries.ordered().into_iter().map(|(key, it)| (named(key), named(it))).collect());
                Data::Map(Arc::new(if entries.has_pairs() { map.with_pairs() } else { map }))
            }
            Data::Object(object) => {
                let content = match &object.content {
                    Content::Fields(fields) => {
                        Content::Fields(fields.iter().map(|(name, it)| (*name, named(it))).collect())
                    }
                    Content::Wrapped { shown, hidden } => {
                        Content::Wrapped { shown: named(shown), hidden: named(hidden) }
                    }
                };
                Data::Object(Arc::new(Object { class: object.class, content }))
            }
            plain => plain.clone(),
        }
    }

    /// Returns a hash of the order of all its maps and sets: see [`pessimist_node::hash_layout`]. It is 0 if they are all sorted.
    pub(crate) fn layout(&self) -> u64 {
        match self {
            Data::List(items) | Data::Tuple(items) => items.layout(),
            Data::Set(set) => set.layout(),
            Data::Map(map) => map.layout(),
            Data::Object(object) => match &object.content {
                Content::Fields(fields) => combined_layout(0, fields.iter().map(|(_, value)| value)),
                Content::Wrapped { shown, hidden } => combined_layout(0, [shown, hidden]),
            },
            _ => 0,
        }
    }

    /// Returns whether a program cannot tell two values apart: they are equal, and have the same layout.
    pub(crate) fn is_identical(&self, other: &Data) -> bool {
        self == other && self.layout() == other.layout()
    }

    /// Returns the value that people see: for the member of an enum its text, and for a deque its list.
    pub(crate) fn shown(&self) -> &Data {
        let Data::Object(object) = self else { return self };
        if let Content::Wrapped { shown, .. } = &object.content { shown } else { self }
    }

    /// Converts the value to one that clients and checks understand.
    pub fn datum(&self, cluster: &Cluster) -> Read<Datum> {
        Ok(match self.shown() {
            Data::Nothing => Datum::Absent,
            Data::Int(number) => Datum::Int(*number),
            Data::Text(text) => Datum::Text(text.clone()),
            Data::Node(node) => Datum::Text(cluster.name(*node).into()),
            Data::List(items) | Data::Tuple(items) => {
                Datum::List(items.iter().map(|item| item.datum(cluster)).collect::<Read<_>>()?)
            }
            other => return other.refuse("an integer, a string, a list of them, or nothing", cluster),
        })
    }

    /// Returns the items of a list, a tuple or a set.
    pub fn items(&self) -> Option<Vec<&Data>> {
        match self.shown() {
            Data::List(items) | Data::Tuple(items) => Some(items.iter().collect()),
            Data::Set(items) => Some(items.iter().collect()),
            _ => None,
        }
    }

    pub(crate) fn node(&self, cluster: &Cluster) -> Read<NodeId> {
        match self {
            Data::Node(node) => Ok(*node),
            other => other.refuse(&format!("one of the nodes {}", cut(&cluster.names().join(" "), 60)), cluster),
        }
    }

    /// Reads a duration such as `"150ms"`, or a number of milliseconds.
    pub fn span(&self, cluster: &Cluster) -> Read<LocalSpan> {
        let negative = || self.refuse("a duration that is not negative", cluster);
        match *self {
            Data::Text(ref text) if text.starts_with('-') => negative(),
            Data::Int(..0) => negative(),
            Data::Real(bits) if f64::from_bits(bits) < 0.0 => negative(),
            Data::Text(ref text) => text.parse(),
            Data::Int(millis @ 0..) => Ok(LocalSpan((millis as u64).saturating_mul(1_000_000))),
            Data::Real(bits) if f64::from_bits(bits) >= 0.0 => Ok(LocalSpan((f64::from_bits(bits) * 1e6) as u64)),
            _ => self.refuse("a duration such as \"150ms\"", cluster),
        }
    }

    /// Returns the error for a value that is not the expected one.
    pub fn refuse<T>(&self, expected: &str, cluster: &Cluster) -> Read<T> {
        Err(format!("expected {expected}, found {}", cut(&outline_of(self, cluster).to_string(), 60)))
    }
}

/// Adds the layouts of some values, with their positions, to a layout. The result is 0 if all of them are.
pub(crate) fn combined_layout<'a>(first: u64, values: impl IntoIterator<Item = &'a Data>) -> u64 {
    let layouts = values.into_iter().map(Data::layout).enumerate().filter(|(_, layout)| *layout != 0);
    layouts.fold(first, |combined, layout| digest(&(combined, layout)))
}

/// A value with a tag that begins with `$`. Only the fingerprints of a search contain the tag: without it, nothing, `false`, 0 and the first
/// node would have the same bytes.
pub struct Tagged<'a, T>(pub &'static str, pub &'a T);

impl<T: Serialize> Serialize for Tagged<'_, T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_newtype_struct(self.0, self.1)
    }
}

impl Serialize for Data {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Data::Nothing => Tagged("$nothing", &None::<bool>).serialize(serializer),
            Data::Bool(value) => Tagged("$bool", value).serialize(serializer),
            Data::Int(number) => Tagged("$int", number).serialize(serializer),
            Data::Real(bits) => Tagged("$real", &f64::from_bits(*bits)).serialize(serializer),
            Data::Node(node) => Tagged("$node", node).serialize(serializer),
            Data::Text(text) => Tagged("$text", text).serialize(serializer),
            Data::List(items) => Tagged("$list", items).serialize(serializer),
            Data::Tuple(items) => Tagged("$tuple", items).serialize(serializer),
            Data::Set(items) => Tagged("$set", &***items).serialize(serializer),
            Data::Map(entries) => Tagged("$map", &***entries).serialize(serializer),
            Data::Object(object) => Tagged(object.class.0, &**object).serialize(serializer),
        }
    }
}
