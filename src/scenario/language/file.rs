//! The whole file: how it is read, and the names and kinds of its fields.

use super::decode::decode;
use super::limits::read_limits;
use super::schema::File;
use crate::plot::claim_of;
use crate::text::diagnostic::{Checked, Mistake};
use crate::text::syntax::Node;
use crate::tree::entries_mut;
use serde::de::{self, DeserializeOwned, Visitor};

/// What a field of a scenario is for. Code that copies, shrinks or changes a scenario decides by this which fields it keeps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldKind {
    /// It decides which events happen.
    Run,
    /// A text about the course of the run. It may be false of another run.
    Narrative,
    /// A text about the scenario's origin or its names.
    Background,
    /// It says what a test demands.
    Claim,
    /// It serves a command or a picture. A run has the same events without it.
    Tool,
}

impl FieldKind {
    /// Returns the kind of the field with this name.
    pub fn from_name(name: &str) -> FieldKind {
        match name {
            "title" | "intro" | "look" | "lesson" => FieldKind::Narrative,
            "source" | "simplified" | "words" => FieldKind::Background,
            "expect" | "hunt" | "inherits" => FieldKind::Claim,
            "ask" | "show" | "measures" | "prices" | "explore" | "prove" | "variants" => FieldKind::Tool,
            _ => FieldKind::Run,
        }
    }

    /// Returns whether such a field is only text.
    pub fn is_text(self) -> bool {
        matches!(self, FieldKind::Narrative | FieldKind::Background)
    }

    /// Returns whether a scenario without such a field has the same run and the same claims.
    pub fn is_optional(self) -> bool {
        self.is_text() || self == FieldKind::Tool
    }
}

/// Returns the names of all fields that a scenario may have.
pub fn fields() -> &'static [&'static str] {
    names_of::<File>()
}

/// Reads a scenario's tree, and checks all that does not depend on names.
pub fn read(root: &Node) -> Checked<File> {
    // `Plot` and `Sometimes` are no words of `Claim`, because they cannot stand inside another claim.
    let mut with_bare_claims = root.clone();
    for entry in entries_mut(&mut with_bare_claims, "expect") {
        *entry = claim_of(entry)?.clone();
    }

    let file: File = decode(&with_bare_claims)?;
    read_limits(root)?;
    file.clocks.0.iter().try_for_each(|(_, clock)| clock.check_drift())?;
    Ok(file)
}

/// Returns the names of a type's fields or variants, for error messages, for variants of scenarios and for tests of
/// the help text.
pub fn names_of<T: DeserializeOwned>() -> &'static [&'static str] {
    let mut names: &'static [&'static str] = &[];
    let _ = T::deserialize(Probe(&mut names));
    names
}

struct Probe<'p>(&'p mut &'static [&'static str]);

impl<'de> de::Deserializer<'de> for Probe<'_> {
    type Error = Box<Mistake>;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Checked<V::Value> {
        Err(Mistake::says("only names are asked for"))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        _: V,
    ) -> Checked<V::Value> {
        *self.0 = fields;
        Err(Mistake::says("only names are asked for"))
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        variants: &'static [&'static str],
        _: V,
    ) -> Checked<V::Value> {
        *self.0 = variants;
        Err(Mistake::says("only names are asked for"))
    }

    serde::forward_to_deserialize_any! {
        bool u8 u16 u32 u64 i8 i16 i32 i64 f32 f64 char str string bytes byte_buf option unit unit_struct
        newtype_struct seq tuple tuple_struct map identifier ignored_any
    }
}
