//! The outline of a state: its numbers, its words and the sizes of its collections, without the protocol's types.
//!
//! Of the items of a collection, only the last one counts, in a [summary](Item). A tuple of a program looks like a list, so both items of
//! a pair count.

use serde::ser::{self, Serialize, Serializer};
use std::fmt::Error;

/// The parts of a state, each with a hash of the path to its field.
pub type Outline = Vec<(u64, Part)>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// A number or a size.
    Number(i64),
    /// The hash of a variant, a truth value, or a string of letters such as a role.
    Word(u64),
    /// The hash of a node or of another string. It only matters whether two are equal.
    Name(u64),
}

/// Adds a number to a quick hash, which is the same on every platform.
#[inline]
pub fn mix(hash: u64, number: u64) -> u64 {
    // The factor is 2^64 divided by the golden ratio.
    let product = u128::from(hash.rotate_left(23) ^ !number) * 0x9e37_79b9_7f4a_7c15;
    product as u64 ^ (product >> 64) as u64
}

#[inline]
pub fn mix_text(hash: u64, text: &str) -> u64 {
    mix(hash, text_hash(text))
}

#[inline]
pub fn text_hash(text: &str) -> u64 {
    text.bytes().fold(0, |sum: u64, byte| sum.rotate_left(7) ^ u64::from(byte))
}

pub fn outline<T: Serialize>(state: &T) -> Outline {
    let mut parts = Outline::with_capacity(32);
    _ = state.serialize(Writer::new(&mut parts, 0, None));
    parts
}

/// The summary of an item of a collection.
#[derive(Default)]
struct Item {
    /// For example, the term of a log's entry.
    first_number: Option<i64>,
    /// The number of names in its inner collections, and their hash. These are mostly sets of nodes, such as a configuration.
    members: i64,
    members_hash: u64,
    /// The number of values that it has seen.
    values: u32,
}

impl Item {
    /// Maximum number of values that are read once an item has its number: our choice.
    const MOST_VALUES: u32 = 16;

    fn is_complete(&self) -> bool {
        self.first_number.is_some() && self.values >= Self::MOST_VALUES
    }

    fn add(&mut self, part: Part, place: Place) {
        self.values += 1;
        match part {
            Part::Number(number) => _ = self.first_number.get_or_insert(number),
            Part::Name(name) if place == Place::InnerCollection => {
                self.members += 1;
                self.members_hash = mix(self.members_hash, name);
            }
            _ => {}
        }
    }

    fn write(&self, path: u64, parts: &mut Outline) {
        parts.extend(self.first_number.map(|number| (path, Part::Number(number))));
        if self.members > 0 {
            parts.push((mix(path, 0), Part::Number(self.members)));
            parts.push((mix(path, 1), Part::Name(self.members_hash)));
        }
    }
}

/// The place of a value within a state or an item.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    Top,
    Field,
    InnerCollection,
}

struct Writer<'a> {
    parts: &'a mut Outline,
    path: u64,
    /// The item within which it writes, if any.
    item: Option<&'a mut Item>,
    place: Place,
    is_node: bool,
    /// The position of the next item or unnamed field, and the number of items.
    index: usize,
    length: usize,
}

type Done = Result<(), Error>;

impl<'a> Writer<'a> {
    fn new(parts: &'a mut Outline, path: u64, item: Option<&'a mut Item>) -> Self {
        Writer { parts, path, item, place: Place::Top, is_node: false, index: 0, length: 0 }
    }

    fn add(&mut self, part: Part) -> Done {
        match &mut self.item {
            Some(item) => item.add(part, self.place),
            None => self.parts.push((self.path, part)),
        }
        Ok(())
    }

    fn word(mut self, word: &str) -> Result<Self, Error> {
        self.add(Part::Word(mix_text(0, word))).map(|()| self)
    }

    fn collection(mut self, length: Option<usize>) -> Result<Self, Error> {
        self.length = length.unwrap_or(0);
        if self.item.is_none() {
            self.add(Part::Number(self.length as i64))?;
        }
        Ok(self)
    }

    fn inner<T: Serialize + ?Sized>(&mut self, step: u64, place: Place, value: &T) -> Done {
        if self.item.as_ref().is_some_and(|item| item.is_complete()) {
            return Ok(());
        }
        value.serialize(Writer { place, ..Writer::new(self.parts, mix(self.path, step), self.item.as_deref_mut()) })
    }

    fn item<T: Serialize + ?Sized>(&mut self, value: &T) -> Done {
        if self.item.is_some() {
            let place = if self.place == Place::Top { Place::Field } else { Place::InnerCollection };
            return self.inner(0, place, value);
        }

        self.index += 1;
        let is_last = self.index == self.length;
        if is_last || self.length == 2 {
            let mut item = Item::default();
            value.serialize(Writer::new(self.parts, 0, Some(&mut item)))?;
            item.write(mix(self.path, is_last.into()), self.parts);
        }
        Ok(())
    }

    fn unnamed<T: Serialize + ?Sized>(&mut self, value: &T) -> Done {
        self.index += 1;
        self.inner(self.index as u64, Place::Field, value)
    }

    fn named<T: Serialize + ?Sized>(&mut self, name: &str, value: &T) -> Done {
        self.inner(mix_text(0, name), Place::Field, value)
    }
}

macro_rules! numbers {
    ($($method:ident $type:ty),*) => {$(
        fn $method(mut self, number: $type) -> Done {
            self.add(if self.is_node { Part::Name(number as u64) } else { Part::Number(number as i64) })
        }
    )*};
}

impl Serializer for Writer<'_> {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    numbers!(serialize_i8 i8, serialize_i16 i16, serialize_i32 i32, serialize_i64 i64, serialize_i128 i128);
    numbers!(serialize_u8 u8, serialize_u16 u16, serialize_u32 u32, serialize_u64 u64, serialize_u128 u128);
    numbers!(serialize_f32 f32, serialize_f64 f64, serialize_char char);

    fn serialize_bool(mut self, value: bool) -> Done {
        self.add(Part::Word(value.into()))
    }

    fn serialize_str(mut self, text: &str) -> Done {
        let hash = mix_text(0, text);
        let is_word = text.chars().all(|letter| letter.is_alphabetic() || "-_ ".contains(letter));
        self.add(if is_word { Part::Word(hash) } else { Part::Name(hash) })
    }

    fn serialize_bytes(self, bytes: &[u8]) -> Done {
        self.collection(Some(bytes.len())).map(drop)
    }

    fn serialize_none(self) -> Done {
        self.word("None").map(drop)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Done {
        value.serialize(self)
    }

    fn serialize_unit(self) -> Done {
        Ok(())
    }

    fn serialize_unit_struct(self, _: &str) -> Done {
        Ok(())
    }

    fn serialize_unit_variant(self, _: &str, _: u32, variant: &str) -> Done {
        self.word(variant).map(drop)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, name: &str, value: &T) -> Done {
        value.serialize(Writer { is_node: name == "NodeId", ..self })
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(self, _: &str, _: u32, variant: &str, value: &T) -> Done {
        self.word(variant)?.named(variant, value)
    }

    fn serialize_seq(self, length: Option<usize>) -> Result<Self, Error> {
        self.collection(length)
    }

    fn serialize_map(self, length: Option<usize>) -> Result<Self, Error> {
        self.collection(length)
    }

    fn serialize_tuple(self, _: usize) -> Result<Self, Error> {
        Ok(self)
    }

    fn serialize_tuple_struct(self, _: &str, _: usize) -> Result<Self, Error> {
        Ok(self)
    }

    fn serialize_struct(self, _: &str, _: usize) -> Result<Self, Error> {
        Ok(self)
    }

    fn serialize_tuple_variant(self, _: &str, _: u32, variant: &str, _: usize) -> Result<Self, Error> {
        self.word(variant)
    }

    fn serialize_struct_variant(self, _: &str, _: u32, variant: &str, _: usize) -> Result<Self, Error> {
        self.word(variant)
    }
}

macro_rules! compounds {
    ($($trait:ident $method:ident($($name:ident)?) => $own:ident,)*) => {$(
        impl ser::$trait for Writer<'_> {
            type Ok = ();
            type Error = Error;

            fn $method<T: Serialize + ?Sized>(&mut self, $($name: &'static str,)? value: &T) -> Done {
                self.$own($($name,)? value)
            }

            fn end(self) -> Done {
                Ok(())
            }
        }
    )*};
}

compounds! {
    SerializeSeq serialize_element() => item,
    SerializeTuple serialize_element() => unnamed,
    SerializeTupleStruct serialize_field() => unnamed,
    SerializeTupleVariant serialize_field() => unnamed,
    SerializeStruct serialize_field(name) => named,
    SerializeStructVariant serialize_field(name) => named,
}

impl ser::SerializeMap for Writer<'_> {
    type Ok = ();
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, _: &T) -> Done {
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Done {
        self.item(value)
    }

    fn end(self) -> Done {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parts(client: &str, members: &[&str]) -> Vec<Part> {
        outline(&vec![(7, client, members)]).into_iter().map(|(_, part)| part).collect()
    }

    #[test]
    fn an_entry_shows_its_term_and_its_members() {
        let entry = parts("c1", &["n1", "n2"]);
        assert_eq!(entry[..3], [1, 7, 2].map(Part::Number));
        assert_eq!(entry, parts("c2", &["n1", "n2"]));
        assert_ne!(entry, parts("c1", &["n1", "n3"]));
        assert_eq!(parts("c1", &[]), [1, 7].map(Part::Number));
    }
}
