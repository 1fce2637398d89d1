//! The input of the search for a linearization.

use super::entries::Entry;
use super::models::Model;
use pessimist_node::Op;

/// The input of the search: the calls to order.
#[derive(Clone, Debug)]
pub struct Problem {
    /// The sequential specification of the key.
    pub model: Model,
    /// The calls, in the order in which they began. One without an end may be left out of the order.
    pub items: Vec<Entry>,
    /// Changes that may happen at any time, any number of times.
    pub free: Vec<Op>,
    /// Changes that may happen any number of times, but only until a call that began at `late` or after is ordered.
    pub past: Vec<Op>,
    /// The position at which the changes in `past` end.
    pub late: u32,
    /// Whether any change at all may happen in the time of `past`.
    pub past_is_open: bool,
    /// Whether the changes in the time of `past` only append.
    pub past_grows: bool,
}

impl Problem {
    /// Creates the input for calls alone, without other changes.
    pub fn of(model: Model, items: Vec<Entry>) -> Self {
        Problem {
            model,
            items,
            free: Vec::new(),
            past: Vec::new(),
            late: u32::MAX,
            past_is_open: false,
            past_grows: false,
        }
    }
}
