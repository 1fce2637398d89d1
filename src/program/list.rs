//! A list that shares its beginning with the lists from which it has grown.
//!
//! A log in a program's state has a new version in almost every step. To extend it, to hash it, and to find the part that two versions share
//! takes a time that depends on the change and not on the length.

use crate::data::{Data, combined_layout};
use pessimist_node::{digest, fingerprint};
use serde::ser::{Serialize, SerializeSeq, Serializer};
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// Number of items in each chunk except the last: our choice.
pub const CHUNK: usize = 16;

/// A list, as its last chunk.
#[derive(Clone, Default)]
pub struct List(Option<Arc<Chunk>>);

struct Chunk {
    before: List,
    items: Vec<Data>,
    /// The length, the fingerprint and the layout of the list that ends with this chunk.
    len: usize,
    print: u128,
    layout: u64,
}

impl List {
    pub fn len(&self) -> usize {
        self.0.as_ref().map_or(0, |chunk| chunk.len)
    }

    pub fn print(&self) -> u128 {
        self.0.as_ref().map_or(0, |chunk| chunk.print)
    }

    pub fn layout(&self) -> u64 {
        self.0.as_ref().map_or(0, |chunk| chunk.layout)
    }

    /// Returns the list that has one more chunk. This one must end with a full chunk.
    fn with_chunk(self, items: Vec<Data>) -> List {
        let (len, print) = (self.len() + items.len(), fingerprint(&(self.print(), &items)));
        let layout = match combined_layout(0, &items) {
            0 => self.layout(),
            own => digest(&(self.layout(), len, own)),
        };
        List(Some(Arc::new(Chunk { before: self, items, len, print, layout })))
    }

    /// Returns the chunks, the last one first.
    fn chunks(&self) -> impl Iterator<Item = &Chunk> {
        std::iter::successors(self.0.as_deref(), |chunk| chunk.before.0.as_deref())
    }

    /// Returns the list with these items. A short one keeps their memory.
    pub fn from_vec(items: Vec<Data>) -> List {
        if items.is_empty() || items.len() > CHUNK {
            return List::default().continued(0, items);
        }
        List::default().with_chunk(items)
    }

    pub fn iter(&self) -> impl Iterator<Item = &Data> {
        self.from(0)
    }

    /// Returns the items from this index on.
    pub fn from(&self, index: usize) -> impl Iterator<Item = &Data> {
        // Most lists have one chunk, and then this allocates nothing.
        let mut chunks = self.chunks().take_while(|chunk| chunk.len > index);
        let last = chunks.next();
        let earlier: Vec<&Chunk> = chunks.collect();
        earlier.into_iter().rev().chain(last).flat_map(|chunk| &chunk.items).skip(index % CHUNK)
    }

    /// Returns the list that has the first `kept` items of this one, and then `more`.
    pub fn continued(&self, kept: usize, more: Vec<Data>) -> List {
        if kept == self.len() && more.is_empty() {
            return self.clone();
        }
        let (mut list, mut rest) = (self, &[][..]);
        while let Some(chunk) = list.0.as_deref().filter(|chunk| chunk.len > kept - kept % CHUNK) {
            (list, rest) = (&chunk.before, &chunk.items);
        }
        let mut items = rest[..kept % CHUNK].iter().cloned().chain(more).peekable();
        let mut list = list.clone();
        while items.peek().is_some() {
            list = list.with_chunk(items.by_ref().take(CHUNK).collect());
        }
        list
    }

    /// Returns whether this is a clone of the other list. Equal lists can have different layouts.
    pub fn is_same_as(&self, other: &List) -> bool {
        self.0.as_ref().map(Arc::as_ptr) == other.0.as_ref().map(Arc::as_ptr)
    }

    /// Returns the number of items at the beginning that both lists share.
    pub fn shared_with(&self, other: &List) -> usize {
        self.common_beginning(other, List::eq, Data::eq)
    }

    /// Like [`List::shared_with`], but the items must also have the same layouts.
    pub fn identical_with(&self, other: &List) -> usize {
        self.common_beginning(other, |one, two| one == two && one.layout() == two.layout(), Data::is_identical)
    }

    fn common_beginning(
        &self,
        other: &List,
        is_same_list: impl Fn(&List, &List) -> bool,
        is_same_item: impl Fn(&Data, &Data) -> bool,
    ) -> usize {
        let (mut one, mut two) = (self, other);
        while let (Some(mine), Some(theirs)) = (&one.0, &two.0) {
            match mine.before.len().cmp(&theirs.before.len()) {
                Ordering::Greater => one = &mine.before,
                Ordering::Less => two = &theirs.before,
                Ordering::Equal if !is_same_list(&mine.before, &theirs.before) => {
                    (one, two) = (&mine.before, &theirs.before)
                }
                Ordering::Equal => {
                    let pairs = mine.items.iter().zip(&theirs.items);
                    return mine.before.len() + pairs.take_while(|(mine, theirs)| is_same_item(mine, theirs)).count();
                }
            }
        }
        0
    }
}

impl FromIterator<Data> for List {
    fn from_iter<I: IntoIterator<Item = Data>>(items: I) -> Self {
        List::from_vec(items.into_iter().collect())
    }
}

/// Drops the chunks in a loop, because recursion would overflow the stack for a long list.
impl Drop for Chunk {
    fn drop(&mut self) {
        let mut next = self.before.0.take();
        while let Some(mut chunk) = next.and_then(Arc::into_inner) {
            next = chunk.before.0.take();
        }
    }
}

impl PartialEq for List {
    fn eq(&self, other: &List) -> bool {
        self.print() == other.print()
    }
}

impl Eq for List {}

impl PartialOrd for List {
    fn partial_cmp(&self, other: &List) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for List {
    fn cmp(&self, other: &List) -> Ordering {
        match (self.0.as_deref(), other.0.as_deref()) {
            // Most lists are short, such as the tuples in a set.
            (Some(one), Some(two)) if one.len.max(two.len) <= CHUNK => one.items.cmp(&two.items),
            _ => {
                let shared = self.shared_with(other);
                self.from(shared).next().cmp(&other.from(shared).next())
            }
        }
    }
}

impl Hash for List {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u128(self.print());
    }
}

impl fmt::Debug for List {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

impl Serialize for List {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut items = serializer.serialize_seq(Some(self.len()))?;
        self.iter().try_for_each(|item| items.serialize_element(item))?;
        items.end()
    }
}
