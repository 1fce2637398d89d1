//! Parts that both our protocols and the assignments are built from. They are in this layer, so that a student's crate need not compile
//! our protocols. Programs import them from `pessimist::protocols`.

#![allow(missing_docs, reason = "a comment that only repeats a name is left out")]

pub mod mutant;
pub mod store;
pub mod words;
