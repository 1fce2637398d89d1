//! Converts values to bytes. The bytes determine the size of messages and the digest of a run, and searches use them to recognise states
//! that differ only in the names of interchangeable nodes.
//!
//! The encoding is Postcard's wire format (version 1), which is as compact as that of an economical real system. Integers of more than
//! one byte use seven bits of each byte. Strings and sequences begin with their length, and enums with the number of their variant. Names
//! are not written. The bytes are the same on every platform.

use crate::{SortedSet, StableHasher, Value};
use serde::ser::{self, Serialize, Serializer};
use std::any::type_name;
use std::collections::BTreeSet;
use std::fmt;
use std::hash::Hasher;

/// Returns the length of a value in the wire format, in bytes.
pub fn wire_size<T: Serialize + ?Sized>(value: &T) -> u64 {
    let mut wire = Wire::default();
    wire.feed(value);
    wire.bytes.len() as u64
}

/// A writer of values in the wire format, which can also rename the nodes in them.
///
/// Renaming replaces the index of each node while the value is written. Maps and sets then become a sum of fingerprints, because
/// renaming changes the order of their elements. Two values with the same renamed fingerprint are renamings of each other.
/// The reverse can fail if a set is wrapped in another type: the search then visits more states, but stays correct.
#[derive(Clone, Debug, Default)]
pub struct Wire<'a> {
    /// The bytes written so far.
    pub bytes: Vec<u8>,
    /// The new index of each node, by its old index.
    renaming: Option<&'a [u16]>,
    /// Whether the next number is a node's index.
    is_node: bool,
    /// Whether the next sequence is a set.
    is_set: bool,
}

impl<'a> Wire<'a> {
    /// Creates an empty writer that renames nodes: `renaming` has the new index of each node, by its old index.
    pub fn renamed(renaming: &'a [u16]) -> Self {
        Wire { renaming: Some(renaming), ..Wire::default() }
    }

    /// Adds any serializable value.
    pub fn feed<T: Serialize + ?Sized>(&mut self, value: &T) -> &mut Self {
        // If a type's `Serialize` fails, the bytes that it wrote before that stay.
        let _ = self.put(value);
        self
    }

    /// Adds values whose order does not matter.
    pub fn feed_set<V: Value>(&mut self, values: &[V]) {
        let mut sum = 0u128;
        for value in values {
            let start = self.bytes.len();
            self.feed_value(value);
            sum = sum.wrapping_add(self.take_from(start));
        }
        self.number(values.len() as u64);
        self.bytes.extend_from_slice(&sum.to_le_bytes());
    }

    /// Returns the fingerprint of all bytes written so far.
    pub fn print(&self) -> u128 {
        fingerprint_of(&self.bytes)
    }

    /// Removes the bytes from `start` on and returns their fingerprint.
    fn take_from(&mut self, start: usize) -> u128 {
        let print = fingerprint_of(&self.bytes[start..]);
        self.bytes.truncate(start);
        print
    }

    #[inline]
    fn put<T: Serialize + ?Sized>(&mut self, value: &T) -> Written {
        if self.renaming.is_some() {
            self.is_set = is_set(type_name::<T>());
        }
        value.serialize(self)
    }

    /// Adds a whole number.
    #[inline]
    pub fn number(&mut self, mut number: u64) {
        while number > 0x7f {
            self.bytes.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.bytes.push(number as u8);
    }

    /// Adds a whole number of either sign. Small ones are short: 0, -1, 1, -2 become 0, 1, 2, 3.
    #[inline]
    pub fn signed(&mut self, number: i64) {
        self.number(((number << 1) ^ (number >> 63)) as u64);
    }

    fn wide(&mut self, mut number: u128) {
        while number > u128::from(u64::MAX) {
            self.bytes.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.number(number as u64);
    }

    /// Begins a sequence or a map, which starts with its length.
    fn counted(&mut self, length: Option<usize>, is_unordered: bool) -> Parts<'_, 'a> {
        let (at, said) = (self.bytes.len(), length.unwrap_or_default());
        self.number(said as u64);
        let sum = (is_unordered && self.renaming.is_some()).then_some(0);
        Parts { start: self.bytes.len(), at, said, count: 0, sum, wire: self }
    }
}

/// Returns whether the type with this name is an ordered set. Serde writes a set as a sequence, so only the name shows the difference.
fn is_set(name: &str) -> bool {
    let name = name.trim_start_matches('&');
    [type_name::<SortedSet<()>>(), type_name::<BTreeSet<()>>()]
        .iter()
        .any(|set| name.starts_with(&set[..set.len() - "()>".len()]))
}

fn fingerprint_of(bytes: &[u8]) -> u128 {
    let mut hasher = StableHasher::wide();
    hasher.write(bytes);
    hasher.finish_wide()
}

/// A sequence or map that is being written.
pub struct Parts<'o, 'a> {
    wire: &'o mut Wire<'a>,
    /// The position at which the length was written.
    at: usize,
    /// The length that was written.
    said: usize,
    count: usize,
    /// The position at which the current element begins.
    start: usize,
    /// The sum of the elements' fingerprints, if their order does not matter.
    sum: Option<u128>,
}

impl Parts<'_, '_> {
    fn begin<T: Serialize + ?Sized>(&mut self, value: &T) -> Written {
        self.count += 1;
        self.start = self.wire.bytes.len();
        self.wire.put(value)
    }

    fn add_up(&mut self) {
        if let Some(sum) = &mut self.sum {
            *sum = sum.wrapping_add(self.wire.take_from(self.start));
        }
    }

    fn done(self) -> Written {
        if let Some(sum) = self.sum {
            self.wire.bytes.extend_from_slice(&sum.to_le_bytes());
        }
        // Serde allows a length that is unknown or wrong at the beginning. Replace it by the correct one.
        if self.said != self.count {
            let written = |length: usize| {
                let mut wire = Wire::default();
                wire.number(length as u64);
                wire.bytes
            };
            self.wire.bytes.splice(self.at..self.at + written(self.said).len(), written(self.count));
        }
        Ok(())
    }
}

/// The result of writing a value. Only the value's own `Serialize` can fail, and its message is not kept.
type Written<T = ()> = Result<T, fmt::Error>;

/// Declares how plain values are written.
macro_rules! plain {
    ($($method:ident: $type:ty, $write:ident as $wide:ty;)*) => { $(
        #[inline]
        fn $method(self, value: $type) -> Written {
            self.$write(value as $wide);
            Ok(())
        }
    )* };
}

impl<'o, 'a> Serializer for &'o mut Wire<'a> {
    type Ok = ();
    type Error = fmt::Error;
    type SerializeSeq = Parts<'o, 'a>;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Parts<'o, 'a>;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    plain! {
        serialize_i16: i16, signed as i64;
        serialize_i32: i32, signed as i64;
        serialize_i64: i64, signed as i64;
        serialize_u32: u32, number as u64;
        serialize_u64: u64, number as u64;
        serialize_u128: u128, wide as u128;
    }

    fn serialize_i128(self, value: i128) -> Written {
        self.serialize_u128(((value << 1) ^ (value >> 127)) as u128)
    }

    fn serialize_bool(self, value: bool) -> Written {
        self.serialize_u8(u8::from(value))
    }

    fn serialize_i8(self, value: i8) -> Written {
        self.serialize_u8(value as u8)
    }

    fn serialize_u8(self, value: u8) -> Written {
        self.bytes.push(value);
        Ok(())
    }

    #[inline]
    fn serialize_u16(self, value: u16) -> Written {
        let renaming = self.renaming.filter(|_| std::mem::take(&mut self.is_node));
        self.number(renaming.map_or(value, |renaming| renaming[usize::from(value)]).into());
        Ok(())
    }

    fn serialize_f32(self, value: f32) -> Written {
        self.bytes.extend_from_slice(&value.to_le_bytes());
        Ok(())
    }

    fn serialize_f64(self, value: f64) -> Written {
        self.bytes.extend_from_slice(&value.to_le_bytes());
        Ok(())
    }

    fn serialize_char(self, letter: char) -> Written {
        self.serialize_str(letter.encode_utf8(&mut [0; 4]))
    }

    #[inline]
    fn serialize_str(self, text: &str) -> Written {
        self.serialize_bytes(text.as_bytes())
    }

    fn serialize_bytes(self, bytes: &[u8]) -> Written {
        self.number(bytes.len() as u64);
        self.bytes.extend_from_slice(bytes);
        Ok(())
    }

    fn serialize_none(self) -> Written {
        self.serialize_u8(0)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Written {
        self.bytes.push(1);
        self.put(value)
    }

    fn serialize_unit(self) -> Written {
        Ok(())
    }

    fn serialize_unit_struct(self, _: &'static str) -> Written {
        Ok(())
    }

    #[inline]
    fn serialize_unit_variant(self, _: &'static str, index: u32, _: &'static str) -> Written {
        self.serialize_u32(index)
    }

    #[inline]
    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, name: &'static str, value: &T) -> Written {
        self.is_node = name == "NodeId";
        // The values of a program in another language have no fixed type, so they name it in a tag.
        if self.renaming.is_some() && name.starts_with('$') {
            self.serialize_str(name)?;
        }
        self.put(value)
    }

    #[inline]
    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        value: &T,
    ) -> Written {
        self.number(index.into());
        self.put(value)
    }

    fn serialize_seq(self, length: Option<usize>) -> Written<Parts<'o, 'a>> {
        let is_set = std::mem::take(&mut self.is_set);
        Ok(self.counted(length, is_set))
    }

    fn serialize_tuple(self, _: usize) -> Written<Self> {
        Ok(self)
    }

    fn serialize_tuple_struct(self, _: &'static str, _: usize) -> Written<Self> {
        Ok(self)
    }

    #[inline]
    fn serialize_tuple_variant(self, _: &'static str, index: u32, _: &'static str, _: usize) -> Written<Self> {
        self.number(index.into());
        Ok(self)
    }

    fn serialize_map(self, length: Option<usize>) -> Written<Parts<'o, 'a>> {
        Ok(self.counted(length, true))
    }

    fn serialize_struct(self, _: &'static str, _: usize) -> Written<Self> {
        Ok(self)
    }

    #[inline]
    fn serialize_struct_variant(self, _: &'static str, index: u32, _: &'static str, _: usize) -> Written<Self> {
        self.number(index.into());
        Ok(self)
    }
}

impl ser::SerializeSeq for Parts<'_, '_> {
    type Ok = ();
    type Error = fmt::Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> Written {
        self.begin(value)?;
        self.add_up();
        Ok(())
    }

    fn end(self) -> Written {
        self.done()
    }
}

/// Implements serde's traits for the parts of structs and tuples. They follow one another, because the type determines their number.
macro_rules! parts {
    ($($trait:ident::$method:ident $(($name:ty))?;)*) => { $(
        impl ser::$trait for &mut Wire<'_> {
            type Ok = ();
            type Error = fmt::Error;

            #[inline]
            fn $method<T: Serialize + ?Sized>(&mut self, $(_: $name,)? value: &T) -> Written {
                self.put(value)
            }

            #[inline]
            fn end(self) -> Written {
                Ok(())
            }
        }
    )* };
}

parts! {
    SerializeTuple::serialize_element;
    SerializeTupleStruct::serialize_field;
    SerializeTupleVariant::serialize_field;
    SerializeStruct::serialize_field(&'static str);
    SerializeStructVariant::serialize_field(&'static str);
}

impl ser::SerializeMap for Parts<'_, '_> {
    type Ok = ();
    type Error = fmt::Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Written {
        self.begin(key)
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Written {
        self.wire.put(value)?;
        self.add_up();
        Ok(())
    }

    fn end(self) -> Written {
        self.done()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Cluster, Datum, LocalSpan, SortedMap};

    crate::node_value! {
        enum Message {
            Ping,
            Put { key: String, value: Datum },
            Vote(u64, bool),
        }
    }

    fn written<T: Serialize>(value: &T) -> Vec<u8> {
        let mut wire = Wire::default();
        wire.feed(value);
        wire.bytes
    }

    /// The expected sizes were calculated by hand from the description of the format.
    #[test]
    fn sizes_are_those_of_the_wire_format() {
        assert_eq!([0u64, 127, 128, 16_383, 16_384].map(|number| wire_size(&number)), [1, 1, 2, 2, 3]);
        assert_eq!([0i32, -1, 63, -64, 64, -65].map(|number| wire_size(&number)), [1, 1, 1, 1, 2, 2]);
        assert_eq!(wire_size(&u64::MAX), 10);
        assert_eq!(wire_size(&Message::Ping), 1);
        assert_eq!(wire_size(&Message::Vote(300, true)), 1 + 2 + 1);
        // The variant; one byte of length and the key; the datum's variant and its number.
        let put = Message::Put { key: "abc".to_owned(), value: Datum::Int(-5) };
        assert_eq!(wire_size(&put), 1 + (1 + 3) + (1 + 1));
        assert_eq!(wire_size(&vec![1u8; 200]), 2 + 200);
        assert_eq!(wire_size(&SortedMap::from([(1u8, "a"), (2, "bc")])), 1 + (1 + 2) + (1 + 3));
        assert_eq!((wire_size(&None::<u8>), wire_size(&Some(7u8)), wire_size(&())), (1, 2, 0));
        assert_eq!(wire_size(&LocalSpan::millis(150)), 1 + "150ms".len() as u64);
    }

    /// The expected bytes were derived by hand from the description of the format.
    #[test]
    fn bytes_are_those_of_the_wire_format() {
        assert_eq!(written(&300u32), [0xac, 0x02]);
        assert_eq!(written(&-65i64), [0x81, 0x01]);
        assert_eq!(written(&(1u128 << 70)), [[0x80; 10].as_slice(), &[1]].concat());
        assert_eq!(written(&Message::Vote(1, true)), [2, 1, 1]);
        assert_eq!(written(&("é", 'a', 1.5f32)), [2, 0xc3, 0xa9, 1, b'a', 0, 0, 0xc0, 0x3f]);
        assert_eq!(written(&SortedMap::from([(2u8, vec![7u16]), (1, vec![])])), [2, 1, 0, 2, 1, 7]);
    }

    #[test]
    fn a_sequence_of_unknown_length_is_written_like_any_other() {
        struct Lazy(u8);
        impl Serialize for Lazy {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_seq((0..self.0).filter(|_| true))
            }
        }
        for length in [0, 1, 200] {
            assert_eq!(written(&(9u8, Lazy(length), 9u8)), written(&(9u8, (0..length).collect::<Vec<_>>(), 9u8)));
        }
    }

    #[test]
    fn renamed_sets_and_maps_are_compared_without_order() {
        let cluster = Cluster::new([("replica", vec!["n1", "n2", "n3"])]).unwrap();
        let [a, b, c] = [0, 1, 2].map(|index| cluster.id(index));
        let print = |renaming: &[u16], value: &dyn Fn(&mut Wire<'_>)| {
            let mut wire = Wire::renamed(renaming);
            value(&mut wire);
            wire.print()
        };
        let (same, exchanged) = ([0, 1, 2], [1, 0, 2]);
        let set = |of: [_; 2]| SortedSet::from(of);
        assert_eq!(
            print(&same, &|wire| _ = wire.feed(&set([a, c]))),
            print(&exchanged, &|wire| _ = wire.feed(&set([b, c])))
        );
        assert_ne!(
            print(&same, &|wire| _ = wire.feed(&set([a, c]))),
            print(&same, &|wire| _ = wire.feed(&set([b, c])))
        );
        // The exchange reverses the order of these two elements.
        let both = (set([a, b]), BTreeSet::from([a, b]));
        assert_eq!(print(&same, &|wire| _ = wire.feed(&both)), print(&exchanged, &|wire| _ = wire.feed(&both)));
        let map = |of: [_; 2]| SortedMap::from(of);
        let (one, other) = (map([(a, 1), (b, 2)]), map([(b, 1), (a, 2)]));
        assert_eq!(print(&same, &|wire| _ = wire.feed(&one)), print(&exchanged, &|wire| _ = wire.feed(&other)));
        assert_ne!(print(&same, &|wire| _ = wire.feed(&one)), print(&same, &|wire| _ = wire.feed(&other)));
        // A sequence has an order.
        assert_ne!(print(&same, &|wire| _ = wire.feed(&[a, b])), print(&exchanged, &|wire| _ = wire.feed(&[a, b])));
        assert_eq!(print(&same, &|wire| wire.feed_set(&[a, b])), print(&exchanged, &|wire| wire.feed_set(&[a, b])));
    }
}
