//! Randomness: keyed draws, and the probability distributions of delays and keys.

pub mod draw;
pub mod keys;
pub mod law;
pub mod pool;
