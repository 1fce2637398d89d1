//! A value for each directed pair of nodes.

use std::collections::BTreeMap;

/// Maximum number of nodes for which a table has a place for each pair. Our choice: filling it takes less than a millisecond.
const MOST_DENSE: usize = 64;

/// The values by the [index](super::links::Wiring::index) of their pairs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PairTable<T> {
    Dense(Vec<T>),
    /// Only the values that have been changed.
    Sparse(BTreeMap<usize, T>),
}

/// Returns whether a cluster is small enough to keep something for each pair of its nodes.
pub fn is_dense(nodes: usize) -> bool {
    nodes <= MOST_DENSE
}

impl<T: Copy + Default> PairTable<T> {
    /// Creates a table in which each pair has the default value.
    pub fn new(nodes: usize) -> Self {
        if is_dense(nodes) {
            PairTable::Dense(vec![T::default(); nodes * nodes])
        } else {
            PairTable::Sparse(BTreeMap::new())
        }
    }

    #[inline]
    pub fn get(&self, index: usize) -> T {
        match self {
            PairTable::Dense(values) => values[index],
            PairTable::Sparse(values) => values.get(&index).copied().unwrap_or_default(),
        }
    }

    #[inline]
    pub fn get_mut(&mut self, index: usize) -> &mut T {
        match self {
            PairTable::Dense(values) => &mut values[index],
            PairTable::Sparse(values) => values.entry(index).or_default(),
        }
    }

    /// Changes all values. The change must leave the default value as it is.
    pub fn change_all(&mut self, change: impl FnMut(&mut T)) {
        match self {
            PairTable::Dense(values) => values.iter_mut().for_each(change),
            PairTable::Sparse(values) => values.values_mut().for_each(change),
        }
    }
}
