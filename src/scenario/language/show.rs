//! The field `show`: the values that the picture of a run shows next to the nodes. It has no influence on the run.

use super::values::At;
use serde::Deserialize;

/// A value that the picture shows. Many others are shown without being named: see `report/gauges`.
#[derive(Clone, Debug, Deserialize)]
pub enum Shown {
    /// The wall clock of every node, even if it is right.
    Clocks,
    /// The values that each node stores under this key, as its facts `Stored` declare them.
    Value(At<String>),
    /// The field of this name in each node's state.
    Field(At<String>),
    /// The length of the list or map of this name in each node's state, as a bar.
    Queue(At<String>),
    /// The word for an effect: `charged` yields "charged 2 times".
    Effects(At<String>),
}
