//! Parses a text into a tree in which every node knows its position.
//!
//! The notation is RON: the `ron` crate 0.12 also accepts every text that this parser accepts (a test checks this).
//! We do not parse with `ron`, because students write scenarios and its error messages do not help them enough: it
//! reports a missing comma at the end of the *next* word and an unclosed bracket at the end of the file. Its values
//! also keep neither their position nor, in `ron::Value`, the name of their variant. Here each node keeps both. So
//! later stages can point at any word, a variant can replace a field by a node that still points into the variant's
//! own text, and a value can be written either as a string or as a word.

mod parser;
mod tree;

pub(crate) use parser::comma_within;
pub use parser::{MAX_DEPTH, parse};
pub use tree::{Body, Field, Kind, Node};
