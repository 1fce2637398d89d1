//! A sort that is compiled only once.
//!
//! The standard library compiles its sort, about thirty functions, again for each key. This one sorts positions instead of items, so all
//! types and keys share it. Each comparison is an indirect call, so inner loops use the standard library.
//!
//! This saves code, which the live page must load, and no noticeable time of a build: see "Building" in `docs/measurements.md`.

use std::cmp::Ordering;

/// Stable sorts, with the results of `sort` and `sort_by_key`.
pub trait SharedSort<T> {
    /// Sorts the items.
    fn shared_sort(&mut self)
    where
        T: Ord;

    /// Sorts the items by a key, which is computed for each comparison.
    fn shared_sort_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K);
}

impl<T> SharedSort<T> for [T] {
    fn shared_sort(&mut self)
    where
        T: Ord,
    {
        let order = order(self.len(), &|a, b| self[a].cmp(&self[b]));
        arrange(self, &order);
    }

    fn shared_sort_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        let order = order(self.len(), &|a, b| key(&self[a]).cmp(&key(&self[b])));
        arrange(self, &order);
    }
}

/// Compares the items at two positions.
type Compare<'a> = dyn Fn(usize, usize) -> Ordering + 'a;

/// Sorts entries by their keys. The last entry of each key remains.
pub(crate) fn sorted<T, K: Ord>(mut entries: Vec<T>, key: fn(&T) -> &K) -> Vec<T> {
    if let Some(order) = distinct_order(entries.len(), &|a, b| key(&entries[a]).cmp(key(&entries[b]))) {
        arrange(&mut entries, &order);
        entries.truncate(order.len());
    }
    entries
}

/// Returns the positions of `count` items in the order of the items.
fn order(count: usize, compare: &Compare<'_>) -> Vec<usize> {
    let mut order: Vec<usize> = (0..count).collect();
    order.sort_by(|&a, &b| compare(a, b));
    order
}

/// Returns [`order`] with only the last of equal items, or `None` if the items are distinct and in order already.
fn distinct_order(count: usize, compare: &Compare<'_>) -> Option<Vec<usize>> {
    if (1..count).all(|position| compare(position - 1, position).is_lt()) {
        return None;
    }
    let mut order = order(count, compare);
    order.dedup_by(|later, kept| {
        let is_equal = compare(*later, *kept).is_eq();
        if is_equal {
            *kept = *later;
        }
        is_equal
    });
    Some(order)
}

/// Moves the items at these positions to the front, in this order.
fn arrange<T>(items: &mut [T], order: &[usize]) {
    swap_into_order(items.len(), order, &mut |a, b| items.swap(a, b));
}

fn swap_into_order(count: usize, order: &[usize], swap: &mut dyn FnMut(usize, usize)) {
    // An item without a target stays wherever it is pushed.
    let mut targets = vec![None; count];
    for (target, &position) in order.iter().enumerate() {
        targets[position] = Some(target);
    }
    for position in 0..count {
        // Each swap brings one item to its target for good.
        while let Some(target) = targets[position].filter(|&target| target != position) {
            swap(position, target);
            targets.swap(position, target);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    pessimist_testing::property_tests! {
        cases: 256;

        /// There are few keys, so the second number shows whether equal items keep their order.
        #[test]
        fn the_results_are_those_of_the_standard_sort(items in proptest::collection::vec((0..8u8, 0..100u8), 0..60)) {
            let mut ours = items.clone();
            let mut expected = items;
            ours.shared_sort_by_key(|item| item.0);
            expected.sort_by_key(|item| item.0);
            prop_assert_eq!(&ours, &expected);
            ours.shared_sort();
            expected.sort();
            prop_assert_eq!(ours, expected);
        }
    }
}
