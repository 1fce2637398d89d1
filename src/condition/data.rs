//! The values that conditions compare.

use crate::Number;
use pessimist_node::{Cluster, Datum, NodeId, SimTime, sum_of};
use std::sync::Arc;

/// Maximum length of a key's list that is printed in full.
const SHORT: usize = 6;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Data {
    /// An optional value that is absent. It is smaller than every other value.
    None,
    Number(Number),
    Node(NodeId),
    /// A text, a truth value, or a variant without content.
    Word(Arc<str>),
    /// A word that a condition has without quotes. It ignores the letter case, so that `leader` matches the variant `Leader`.
    Unquoted(Arc<str>),
    /// A list or a tuple.
    List(Arc<[Data]>),
    Set(Arc<[Data]>),
    Map(Arc<[(Data, Data)]>),
    /// A struct or a variant with content: its name, and its fields.
    Record(Arc<str>, Arc<[(Arc<str>, Data)]>),
    /// The number of further elements or entries of a long collection, of which conditions use only the length.
    LeftOut(usize),
    /// A time or a duration, in nanoseconds.
    Time(i128),
    /// The value of a key, if it is `Absent` or a list. A list counts as the sum of its elements, so that it can be an account.
    Stored(Datum),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Type {
    Number,
    Time,
    Node,
    Flag,
    Word,
    List,
    Map,
    Record,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    Less,
    LessOrEqual,
    Equal,
    Unequal,
    MoreOrEqual,
    More,
}

impl Relation {
    /// All operators, the longer ones first.
    pub const ALL: [(&'static str, Relation); 7] = [
        ("<=", Relation::LessOrEqual),
        (">=", Relation::MoreOrEqual),
        ("!=", Relation::Unequal),
        ("==", Relation::Equal),
        ("<", Relation::Less),
        (">", Relation::More),
        ("=", Relation::Equal),
    ];

    pub(crate) fn is_order(self) -> bool {
        !matches!(self, Relation::Equal | Relation::Unequal)
    }

    pub fn holds<T: PartialOrd>(self, a: T, b: T) -> bool {
        match self {
            Relation::Less => a < b,
            Relation::LessOrEqual => a <= b,
            Relation::Equal => a == b,
            Relation::Unequal => a != b,
            Relation::MoreOrEqual => a >= b,
            Relation::More => a > b,
        }
    }
}

impl Type {
    /// Returns whether values of both types can be equal. A variant with content equals its name, and a string can be that of a node.
    pub fn can_equal(self, other: Type) -> bool {
        self == other
            || matches!((self.min(other), self.max(other)), (Type::Word, Type::Record) | (Type::Node, Type::Word))
    }

    pub fn has_order(self) -> bool {
        !matches!(self, Type::Flag | Type::Word | Type::Map)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Message {
    pub kind: Arc<str>,
    pub from: NodeId,
    pub to: NodeId,
    pub fields: Arc<[(Arc<str>, Data)]>,
}

impl Data {
    pub fn flag(is_true: bool) -> Data {
        Data::Word(if is_true { "true" } else { "false" }.into())
    }

    pub(crate) fn whole(number: impl Into<i128>) -> Data {
        Data::Number(number.into().into())
    }

    /// Returns the node with this name, or else the string.
    pub fn from_text(text: &str, cluster: &Cluster) -> Data {
        cluster.find(text).map_or_else(|| Data::Word(text.into()), Data::Node)
    }

    pub(crate) fn from_datum(datum: &Datum, cluster: &Cluster) -> Data {
        match datum {
            Datum::Int(number) => Data::whole(*number),
            Datum::Text(text) => Data::from_text(text, cluster),
            Datum::Absent | Datum::List(_) => Data::Stored(datum.clone()),
        }
    }

    /// Returns its type. `none` and `Absent` have no type.
    pub(crate) fn type_of(&self) -> Option<Type> {
        Some(match self {
            Data::None | Data::LeftOut(_) | Data::Stored(Datum::Absent) => return None,
            Data::Number(_) | Data::Stored(_) => Type::Number,
            Data::Time(_) => Type::Time,
            Data::Node(_) => Type::Node,
            _ if self.is_flag() => Type::Flag,
            Data::Word(_) | Data::Unquoted(_) => Type::Word,
            Data::List(_) | Data::Set(_) => Type::List,
            Data::Map(_) => Type::Map,
            Data::Record(..) => Type::Record,
        })
    }

    pub(crate) fn is_flag(&self) -> bool {
        match self {
            Data::Word(word) => ["true", "false"].contains(&&**word),
            Data::Unquoted(word) => word.eq_ignore_ascii_case("true") || word.eq_ignore_ascii_case("false"),
            _ => false,
        }
    }

    /// Returns whether this is the role in the badge of a node that has none.
    pub(crate) fn is_empty_word(&self) -> bool {
        matches!(self, Data::Word(word) if word.is_empty())
    }

    /// Returns whether this is the state of a node that is down.
    pub(crate) fn is_down(&self) -> bool {
        self.fields()
            .iter()
            .any(|(name, value)| **name == *"down" && matches!(value, Data::Word(word) if **word == *"true"))
    }

    pub fn fields(&self) -> &[(Arc<str>, Data)] {
        if let Data::Record(_, fields) = self { fields } else { &[] }
    }

    /// Returns a field of a record, or the value in a map for a key with this name.
    pub(crate) fn field(&self, name: &str, cluster: &Cluster) -> Option<&Data> {
        match self {
            Data::Record(_, fields) => fields.iter().find(|field| *field.0 == *name).map(|field| &field.1),
            Data::Map(entries) => entries.iter().find(|entry| entry.0.words(cluster) == name).map(|entry| &entry.1),
            Data::List(items) | Data::Set(items) => match name.parse::<isize>().ok()? {
                from_end @ ..0 => items.get(items.len().checked_add_signed(from_end)?),
                index => items.get(index.unsigned_abs()),
            },
            _ => None,
        }
    }

    /// Returns a field of a node's state. As in `why`, a name that is not at the top stands for its only match further inside.
    pub(crate) fn field_of_node(&self, name: &str, cluster: &Cluster) -> Option<&Data> {
        if let Some(field) = self.field(name, cluster) {
            return Some(field);
        }
        self.only_inner_path(name)?.iter().try_fold(self, |value, name| value.field(name, cluster))
    }

    /// Returns the path to a field of a field of a node's state, if exactly one has this name. The disk does not count, because it
    /// repeats fields of the state.
    pub fn only_inner_path(&self, name: &str) -> Option<Vec<Arc<str>>> {
        let mut paths = self.paths_to(name);
        paths.retain(|path| path.len() > 1 && *path[0] != *"disk");
        paths.pop().filter(|_| paths.is_empty())
    }

    /// Returns the path to each field with this name, at any depth of a record.
    pub(crate) fn paths_to(&self, wanted: &str) -> Vec<Vec<Arc<str>>> {
        let mut paths = Vec::new();
        for (name, value) in self.fields() {
            let inner = if **name == *wanted { vec![Vec::new()] } else { value.paths_to(wanted) };
            paths.extend(inner.into_iter().map(|path| [vec![name.clone()], path].concat()));
        }
        paths
    }

    /// Returns the elements of a list or the keys of a map; `None` for other values.
    pub fn elements(&self) -> Option<Vec<&Data>> {
        match self {
            Data::List(items) | Data::Set(items) => Some(items.iter().collect()),
            Data::Map(entries) => Some(entries.iter().map(|entry| &entry.0).collect()),
            _ => None,
        }
    }

    /// Returns the number of elements of a list or keys of a map; `None` for other values.
    pub(crate) fn length(&self) -> Option<usize> {
        let (len, last) = match self {
            Data::List(items) | Data::Set(items) => (items.len(), items.last()),
            Data::Map(entries) => (entries.len(), entries.last().map(|(key, _)| key)),
            Data::Stored(Datum::List(items)) => return Some(items.len()),
            Data::Stored(_) => return Some(0),
            _ => return None,
        };
        Some(if let Some(Data::LeftOut(more)) = last { len - 1 + more } else { len })
    }

    /// Returns whether it has an element or a key that equals the value.
    pub(crate) fn contains(&self, wanted: &Data) -> bool {
        match (self, wanted) {
            (Data::Stored(Datum::List(items)), Data::Word(text)) => items.contains(&Datum::Text(text.clone())),
            (Data::Stored(Datum::List(items)), _) => {
                items.iter().any(|item| matches!(item, Datum::Int(number) if Data::whole(*number) == *wanted))
            }
            _ => self.elements().is_some_and(|all| all.iter().any(|element| wanted.equals(element))),
        }
    }

    /// Returns the value as a term of a sum: a number or a time. `Absent` is 0.
    fn amount(&self) -> Option<Data> {
        match self {
            Data::Number(_) | Data::Time(_) => Some(self.clone()),
            Data::Stored(datum) => Some(Data::whole(sum_of(datum))),
            _ => None,
        }
    }

    pub(crate) fn number(&self) -> Option<Number> {
        if let Data::Number(number) = self.amount()? { Some(number) } else { None }
    }

    pub(crate) fn negated(&self) -> Option<Data> {
        match self.amount()? {
            _ if self.is_absent() => Some(self.clone()),
            Data::Number(number) => Some(Data::Number(number.negated())),
            Data::Time(time) => Some(Data::Time(-time)),
            _ => None,
        }
    }

    /// Adds two numbers or two times. `Absent` can be added to both.
    pub(crate) fn plus(&self, other: &Data) -> Option<Data> {
        match (self.amount()?, other.amount()?) {
            (_, amount) if self.is_absent() => Some(amount),
            (amount, _) if other.is_absent() => Some(amount),
            (Data::Number(a), Data::Number(b)) => Some(Data::Number(a.plus(b))),
            (Data::Time(a), Data::Time(b)) => Some(Data::Time(a.saturating_add(b))),
            _ => None,
        }
    }

    fn is_absent(&self) -> bool {
        matches!(self, Data::Stored(Datum::Absent))
    }

    /// Returns whether two values are equal. A variant with content equals its name.
    pub(crate) fn equals(&self, other: &Data) -> bool {
        match (self, other) {
            (Data::Unquoted(a), Data::Word(b) | Data::Record(b, _) | Data::Unquoted(b))
            | (Data::Word(b) | Data::Record(b, _), Data::Unquoted(a)) => a.eq_ignore_ascii_case(b),
            (Data::Word(a), Data::Record(b, _)) | (Data::Record(b, _), Data::Word(a)) => a == b,
            (Data::List(a), Data::Set(b)) | (Data::Set(a), Data::List(b)) => a == b,
            (Data::Stored(Datum::Absent), value) | (value, Data::Stored(Datum::Absent)) => value.type_of().is_none(),
            (list @ Data::Stored(_), value) | (value, list @ Data::Stored(_)) => list.amount() == value.amount(),
            _ => self == other,
        }
    }

    /// Returns whether two values are in a relation. Only values of one type have an order. The size of `Absent` is unknown.
    pub(crate) fn is(&self, relation: Relation, other: &Data) -> Option<bool> {
        Some(match (relation, self, other) {
            (Relation::Equal, ..) => self.equals(other),
            (Relation::Unequal, ..) => !self.equals(other),
            _ if self.is_absent() || other.is_absent() => return None,
            (_, Data::Stored(_), _) => return self.amount()?.is(relation, other),
            (_, _, Data::Stored(_)) => return self.is(relation, &other.amount()?),
            (_, Data::Word(_) | Data::Unquoted(_), _) | (_, _, Data::Word(_) | Data::Unquoted(_)) => false,
            (_, Data::Set(a), Data::Set(b) | Data::List(b)) | (_, Data::List(a), Data::Set(b)) => {
                by_inclusion(a, relation, b)
            }
            (_, Data::None, _) | (_, _, Data::None) => relation.holds(self, other),
            _ => std::mem::discriminant(self) == std::mem::discriminant(other) && relation.holds(self, other),
        })
    }

    /// Formats the value: `2`, `n1`, `[n1 n2]`, `Vote {term 2}`.
    pub fn words(&self, cluster: &Cluster) -> String {
        match self {
            Data::None => "none".to_owned(),
            Data::LeftOut(_) => "..".to_owned(),
            Data::Number(number) => number.to_string(),
            Data::Time(time) => {
                let length = SimTime(u64::try_from(time.unsigned_abs()).unwrap_or(u64::MAX));
                format!("{}{length}", if *time < 0 { "-" } else { "" })
            }
            Data::Stored(Datum::List(items)) if items.len() > SHORT => {
                format!("{} in {} elements", sum_of(&Datum::List(items.clone())), items.len())
            }
            Data::Stored(list @ Datum::List(_)) => format!("{list} = {}", sum_of(list)),
            Data::Stored(_) => "Absent".to_owned(),
            Data::Node(node) => cluster.name(*node).to_owned(),
            Data::Word(word) | Data::Unquoted(word) => word.to_string(),
            Data::List(items) | Data::Set(items) => {
                format!("[{}]", items.iter().map(|item| item.words(cluster)).collect::<Vec<_>>().join(" "))
            }
            Data::Map(entries) => {
                let entry = |(key, value): &(Data, Data)| format!("{} {}", key.words(cluster), value.words(cluster));
                format!("{{{}}}", entries.iter().map(entry).collect::<Vec<_>>().join(", "))
            }
            Data::Record(name, fields) if fields.is_empty() => name.to_string(),
            Data::Record(name, fields) => format!("{name} {{{}}}", Data::fields_in_words(fields, cluster)),
        }
    }

    /// Formats fields: `term 2, voted n1`.
    pub fn fields_in_words(fields: &[(Arc<str>, Data)], cluster: &Cluster) -> String {
        fields.iter().map(|(name, value)| format!("{name} {}", value.words(cluster))).collect::<Vec<_>>().join(", ")
    }
}

/// Compares sets: the smaller one is a subset. If each has an element that the other lacks, they have no order.
fn by_inclusion(a: &[Data], relation: Relation, b: &[Data]) -> bool {
    let has_more = |one: &[Data], other: &[Data]| one.iter().any(|element| !other.contains(element));
    match (has_more(a, b), has_more(b, a)) {
        (true, true) => false,
        (left, right) => relation.holds(&left, &right),
    }
}

impl Message {
    /// Returns it as a record. A field of its own that is called `from` or `to` comes second, and is hidden by the sender or the receiver.
    pub(crate) fn record(&self) -> Data {
        let ends = [("from".into(), Data::Node(self.from)), ("to".into(), Data::Node(self.to))];
        Data::Record(self.kind.clone(), ends.into_iter().chain(self.fields.iter().cloned()).collect())
    }

    /// Formats its kind and its fields: `Vote (term 2)`.
    pub fn content(&self, cluster: &Cluster) -> String {
        match &*self.fields {
            [] => self.kind.to_string(),
            fields => format!("{} ({})", self.kind, Data::fields_in_words(fields, cluster)),
        }
    }

    /// Formats the message: `Vote (term 2) from n1 to n2`.
    pub fn words(&self, cluster: &Cluster) -> String {
        format!("{} from {} to {}", self.content(cluster), cluster.name(self.from), cluster.name(self.to))
    }
}
