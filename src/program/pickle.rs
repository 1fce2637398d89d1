//! Reads pickles as data. Nothing in them is executed.
//!
//! The module `pickletools` of Python documents the format. This reader knows the opcodes that protocol 4 writes for the built-in types
//! if the pickler keeps no memo; [`crate::pickled`] reads states, which have one. A call of any function stands for an object, and its arguments are the object's parts.

use crate::changes::Form;
use crate::data::Read;
use crate::known_lists::{Beginning, KnownLists, Opcodes};
use crate::value::{self, Value};

/// The opcodes, with the names that `pickletools` gives them.
pub mod op {
    pub const MARK: u8 = b'(';
    pub const STOP: u8 = b'.';
    pub const NONE: u8 = b'N';
    pub const NEWTRUE: u8 = 0x88;
    pub const NEWFALSE: u8 = 0x89;
    pub const BININT: u8 = b'J';
    pub const BININT1: u8 = b'K';
    pub const BININT2: u8 = b'M';
    pub const LONG1: u8 = 0x8a;
    pub const LONG4: u8 = 0x8b;
    pub const BINFLOAT: u8 = b'G';
    pub const SHORT_BINUNICODE: u8 = 0x8c;
    pub const BINUNICODE: u8 = b'X';
    pub const SHORT_BINBYTES: u8 = b'C';
    pub const BINBYTES: u8 = b'B';
    pub const EMPTY_LIST: u8 = b']';
    pub const LIST: u8 = b'l';
    pub const APPEND: u8 = b'a';
    pub const APPENDS: u8 = b'e';
    pub const EMPTY_TUPLE: u8 = b')';
    pub const TUPLE: u8 = b't';
    pub const TUPLE1: u8 = 0x85;
    pub const TUPLE3: u8 = 0x87;
    pub const EMPTY_DICT: u8 = b'}';
    pub const DICT: u8 = b'd';
    pub const SETITEM: u8 = b's';
    pub const SETITEMS: u8 = b'u';
    pub const EMPTY_SET: u8 = 0x8f;
    pub const ADDITEMS: u8 = 0x90;
    pub const FROZENSET: u8 = 0x91;
    pub const GLOBAL: u8 = b'c';
    pub const STACK_GLOBAL: u8 = 0x93;
    pub const REDUCE: u8 = b'R';
    pub const LONG_BINPUT: u8 = b'r';
    pub const LONG_BINGET: u8 = b'j';
    pub const MEMOIZE: u8 = 0x94;
    pub const BINGET: u8 = b'h';
    pub const POP: u8 = b'0';
    pub const POP_MARK: u8 = b'1';
    pub const PROTO: u8 = 0x80;
    pub const FRAME: u8 = 0x95;
}

/// Maximum depth of a value. It is that of JSON's reader, and keeps recursion within the stack.
pub const DEEPEST: u8 = 128;

/// Returns the error for a value that is deeper than that.
pub fn too_deep() -> String {
    format!("expected values with at most {DEEPEST} levels, found a deeper one: keep a list")
}

const TOO_LARGE: &str = "expected a number between -2^63 and 2^63, found a larger one\nKeep its remainder, such as number % 2**63, or its text.";

/// The length of `PROTO` and `FRAME` with their arguments.
const HEAD: usize = 11;

/// Returns the opcodes between the head and `STOP`, if a short pickle begins here.
fn framed(bytes: &[u8]) -> Option<&[u8]> {
    let ([op::PROTO, _, op::FRAME, length, 0, 0, 0, 0, 0, 0, 0], rest) = bytes.split_first_chunk::<HEAD>()? else {
        return None;
    };
    rest.get(..usize::from(*length))?.strip_suffix(&[op::STOP])
}

/// The parts of earlier answers that need not be read again.
pub struct Earlier<'e> {
    pub values: value::Reader<'e>,
    pub lists: &'e mut KnownLists,
    pub lane: u32,
}

/// A reader of pickles that follow each other.
pub struct Reader<'a, 'e> {
    bytes: &'a [u8],
    earlier: Option<Earlier<'e>>,
    /// The offsets of the open marks after which it has skipped the items of a known list.
    skipped: Vec<usize>,
    /// The offsets of the lengths of frames within long pickles.
    frames: Vec<usize>,
    at: usize,
    stack: Vec<Value<'a>>,
    /// One for each value on the stack.
    slots: Vec<Slot>,
    /// For each open mark, the height of the stack and the mark's offset.
    marks: Vec<(usize, usize)>,
    is_too_deep: bool,
}

#[derive(Clone, Copy)]
struct Slot {
    /// The offset at which the value begins.
    start: usize,
    depth: u8,
}

impl<'a, 'e> Reader<'a, 'e> {
    pub fn new(bytes: &'a [u8], earlier: Option<Earlier<'e>>) -> Self {
        let (stack, slots) = (Vec::with_capacity(24), Vec::with_capacity(24));
        let (skipped, frames, marks) = Default::default();
        Reader { bytes, earlier, skipped, frames, at: 0, stack, slots, marks, is_too_deep: false }
    }

    /// Returns the number of bytes that were read.
    pub fn offset(&self) -> usize {
        self.at
    }

    /// Returns the opcodes of the next pickle. They are empty if the pickle is long.
    pub fn next_opcodes(&self) -> &'a [u8] {
        framed(&self.bytes[self.at..]).unwrap_or_default()
    }

    /// Reads the next pickle; `None` at the end. If `is_known` accepts its opcodes, they are returned as bytes.
    pub fn next(&mut self, is_known: &dyn Fn(&[u8]) -> bool) -> Read<Option<Value<'a>>> {
        if self.at == self.bytes.len() {
            return Ok(None);
        }
        let opcodes = self.next_opcodes();
        if !opcodes.is_empty() && is_known(opcodes) {
            self.at += HEAD + opcodes.len() + 1;
            return Ok(Some(Value::Bytes(opcodes)));
        }

        // The items of a tuple that follows an empty list can look like those of a known list, and an item can begin like a known one.
        // Such a pickle is read again.
        let start = self.at;
        let value = self.value().or_else(|| {
            *self = Reader { at: start, ..Reader::new(self.bytes, None) };
            self.value()
        });
        value.map(Some).ok_or_else(|| match self.is_too_deep {
            true => too_deep(),
            false => format!("expected a pickle of plain values, found something else at byte {}", self.at),
        })
    }

    /// Reads one pickle.
    fn value(&mut self) -> Option<Value<'a>> {
        loop {
            let start = self.at;
            let [code] = self.array()?;
            let value = match code {
                op::SHORT_BINUNICODE | op::BINUNICODE => {
                    match std::str::from_utf8(self.counted(code == op::BINUNICODE)?) {
                        Ok(text) => Value::Text(text),
                        Err(_) => Value::Refused("expected a Unicode string, found a surrogate in it".to_owned()),
                    }
                }
                op::BININT1 => Value::Int(u8::from_le_bytes(self.array()?).into()),
                op::BININT2 => Value::Int(u16::from_le_bytes(self.array()?).into()),
                op::BININT => Value::Int(i32::from_le_bytes(self.array()?).into()),
                op::LONG1 | op::LONG4 => integer(self.counted(code == op::LONG4)?)
                    .map_or_else(|| Value::Refused(TOO_LARGE.to_owned()), Value::Int),
                op::BINFLOAT => Value::Real(f64::from_be_bytes(self.array()?)),
                op::NONE => Value::Null,
                op::NEWTRUE | op::NEWFALSE => Value::Bool(code == op::NEWTRUE),
                op::SHORT_BINBYTES | op::BINBYTES => Value::Bytes(self.counted(code == op::BINBYTES)?),
                op::EMPTY_LIST => Value::List(Vec::new()),
                op::EMPTY_TUPLE => Value::Tuple(Vec::new(), &[]),
                op::EMPTY_DICT => Value::Map(Vec::new()),
                op::EMPTY_SET => Value::Set(Vec::new()),
                op::STOP => {
                    self.slots.clear();
                    return self.stack.pop().filter(|_| self.stack.is_empty() && self.marks.is_empty());
                }
                _ => {
                    self.combine(code, start)?;
                    continue;
                }
            };
            self.stack.push(value);
            self.slots.push(Slot { start, depth: 0 });
        }
    }

    /// Carries out an opcode that is no simple value.
    fn combine(&mut self, code: u8, start: usize) -> Option<()> {
        match code {
            op::PROTO => self.at += 1,
            op::FRAME => {
                self.frames.extend((!self.stack.is_empty()).then_some(self.at));
                self.at += 8;
            }
            op::MARK => {
                self.marks.push((self.stack.len(), start));
                self.skip_known_items(start);
            }
            op::TUPLE | op::TUPLE1..=op::TUPLE3 | op::FROZENSET => {
                let (height, start) = match code {
                    op::TUPLE | op::FROZENSET => self.marks.pop()?,
                    _ => self.last(usize::from(code - op::TUPLE1) + 1)?,
                };
                self.collect(code, height, start)?;
            }
            op::APPEND => self.extend(self.last(1)?.0)?,
            op::SETITEM => self.extend(self.last(2)?.0)?,
            op::APPENDS | op::SETITEMS | op::ADDITEMS => {
                let (height, mark) = self.marks.pop()?;
                self.skipped.pop_if(|skipped| *skipped == mark);
                self.require_container(height)?;
                self.keep_known_items(height, start);
                self.extend(height)?;
            }
            op::STACK_GLOBAL | op::REDUCE => {
                let (height, start) = self.last(2)?;
                let (mut parts, depth) = self.pop(height)?;
                self.stack.push(match (code, parts.pop()?) {
                    (op::REDUCE, Value::Tuple(arguments, _)) => Value::Object(arguments),
                    (op::STACK_GLOBAL, name) => name,
                    _ => return None,
                });
                self.slots.push(Slot { start, depth: depth - 1 });
            }
            _ => return None,
        }
        Some(())
    }

    /// Replaces the values above a height by a tuple or a frozen set, whose opcodes begin at `start`.
    fn collect(&mut self, code: u8, height: usize, start: usize) -> Option<()> {
        if self.skipped.last() == Some(&start) {
            return None;
        }

        // An effect and the arguments of a call are tuples too, but no values.
        let is_value = !matches!(self.bytes.get(self.at), Some(&(op::STOP | op::REDUCE)));
        let opcodes = &self.bytes[start..self.at];
        let known = self
            .earlier
            .as_ref()
            .filter(|_| is_value)
            .and_then(|earlier| earlier.values.tuples.get(opcodes))
            .cloned();

        let depth = self.close_slots(height)?;
        let items = self.stack.drain(height..);
        let value = match (known, code) {
            (Some(known), _) => {
                drop(items);
                Value::Data(known)
            }
            (None, op::FROZENSET) => {
                Value::Object(vec![Value::Text("frozenset"), Value::Set(items.collect()), Value::Null])
            }
            (None, _) => tuple(items.collect(), opcodes),
        };
        self.stack.push(value);
        self.slots.push(Slot { start, depth });
        Some(())
    }

    /// Returns the offset of the first item, if the value below this height is a list whose opcode a mark follows.
    fn first_item_below(&self, height: usize) -> Option<usize> {
        let start = self.slots.get(height.checked_sub(1)?)?.start;
        self.bytes[start..].starts_with(&[op::EMPTY_LIST, op::MARK]).then_some(start + 2)
    }

    /// Skips the first items of a list, if an earlier one has begun with the same.
    fn skip_known_items(&mut self, mark: usize) -> Option<()> {
        self.first_item_below(self.stack.len()).filter(|first| *first == self.at)?;
        let earlier = self.earlier.as_mut()?;
        let (beginning, length) = earlier.lists.beginning_of(earlier.lane, &self.bytes[self.at..])?;

        self.at += length;
        *self.stack.last_mut()? = Value::Continued(beginning, Vec::new());
        self.skipped.push(mark);
        Some(())
    }

    /// Converts the items above this height, which end at the offset `end`, and remembers them with the list below them. A long list
    /// gets its items in several such batches.
    fn keep_known_items(&mut self, height: usize, end: usize) -> Option<()> {
        let first = self.first_item_below(height)?;
        let beginning = match &self.stack[height - 1] {
            Value::Continued(beginning, more) if more.is_empty() => beginning,
            Value::List(items) if items.is_empty() => &Beginning::default(),
            _ => return None,
        };
        let items = Some(&self.stack[height..]).filter(|items| beginning.is_worth_keeping(items.len()))?;

        let earlier = self.earlier.as_mut()?;
        let items = earlier.values.all(items).ok()?;
        let ends = self.slots[height + 1..].iter().map(|slot| slot.start).chain([end]);
        let opcodes = Opcodes {
            bytes: &self.bytes[first..],
            ends: ends.map(|end| end - first).collect(),
            frames: self.frames.iter().filter_map(|offset| offset.checked_sub(first)).collect(),
        };
        let whole = earlier.lists.keep(earlier.lane, beginning, items, opcodes);

        // The slots stay until the caller has taken the depth from them.
        self.stack.truncate(height);
        self.stack[height - 1] = Value::Continued(whole, Vec::new());
        Some(())
    }

    fn array<const N: usize>(&mut self) -> Option<[u8; N]> {
        let bytes = *self.bytes.get(self.at..)?.first_chunk()?;
        self.at += N;
        Some(bytes)
    }

    /// Reads a length of one or four bytes, and then as many bytes.
    fn counted(&mut self, is_long: bool) -> Option<&'a [u8]> {
        let length = if is_long { u32::from_le_bytes(self.array()?) } else { self.array::<1>()?[0].into() };
        let bytes = self.bytes.get(self.at..)?.get(..length as usize)?;
        self.at += bytes.len();
        Some(bytes)
    }

    /// Returns the height of the stack below its last values, and the offset at which they begin.
    fn last(&self, count: usize) -> Option<(usize, usize)> {
        let last_mark = self.marks.last().map_or(0, |(height, _)| *height);
        let height = self.slots.len().checked_sub(count).filter(|height| *height >= last_mark)?;
        Some((height, self.slots[height].start))
    }

    /// Removes the values above a height. Returns them with the depth of their container.
    fn pop(&mut self, height: usize) -> Option<(Vec<Value<'a>>, u8)> {
        let depth = self.close_slots(height)?;
        Some((self.stack.drain(height..).collect(), depth))
    }

    /// Removes the slots above a height. Returns the depth of the container that gets their values.
    fn close_slots(&mut self, height: usize) -> Option<u8> {
        let depth = self.slots.get(height..)?.iter().map(|slot| slot.depth).max().unwrap_or(0) + 1;
        self.is_too_deep = depth > DEEPEST;
        self.slots.truncate(height);
        (!self.is_too_deep).then_some(depth)
    }

    /// Fails if the value below this height lies before the last mark. The container has then been skipped as a known item.
    fn require_container(&self, height: usize) -> Option<()> {
        (height > self.marks.last().map_or(0, |(height, _)| *height)).then_some(())
    }

    /// Moves the values above a height into the container below them.
    fn extend(&mut self, height: usize) -> Option<()> {
        self.require_container(height)?;
        let (more, depth) = self.pop(height)?;
        let slot = self.slots.last_mut()?;
        slot.depth = slot.depth.max(depth);
        match self.stack.last_mut()? {
            Value::Map(_) if more.len() % 2 == 1 => return None,
            Value::List(items) | Value::Set(items) | Value::Map(items) if items.is_empty() => *items = more,
            Value::List(items) | Value::Set(items) | Value::Map(items) | Value::Continued(_, items) => {
                items.extend(more)
            }
            _ => return None,
        }
        Some(())
    }
}

/// Returns a tuple, or the change for which it stands if it begins with the name of a form, as bytes.
fn tuple<'a>(mut items: Vec<Value<'a>>, bytes: &'a [u8]) -> Value<'a> {
    let Some(Value::Bytes(name)) = items.first() else { return Value::Tuple(items, bytes) };
    let Some(form) = Form::from_name(name) else { return Value::Tuple(items, bytes) };
    items.remove(0);
    Value::Change(form, items)
}

/// Reads a number in two's complement, with its lowest byte first; `None` if it has more than 64 bits.
pub fn integer(bytes: &[u8]) -> Option<i64> {
    if bytes.len() > 8 {
        return None;
    }
    let mut all = [if bytes.last().is_some_and(|last| *last >= 0x80) { 0xff } else { 0 }; 8];
    all[..bytes.len()].copy_from_slice(bytes);
    Some(i64::from_le_bytes(all))
}
