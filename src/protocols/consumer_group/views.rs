//! Views: what a consumer derives from the records, on its own disk.

use pessimist_node::{Datum, Key, OperationId, SortedMap, node_value};

node_value! {
    /// The views of all partitions.
    #[derive(Default)]
    pub struct Views {
        sums: SortedMap<Key, Sum>,
        /// Whether the corrected version runs: see [`View::BuggySum`](super::View::BuggySum).
        pub is_corrected: bool,
        /// The last operation that dropped the views.
        pub rebuilt: Option<OperationId>,
    }

    /// The view of one partition. The value and its position are written together, so after any crash they belong to each other.
    #[derive(Copy, Default)]
    pub struct Sum {
        /// The sum of the records before `next`.
        pub value: i64,
        /// The offset of the next record.
        pub next: u64,
    }

    pub enum ViewChange {
        /// The view of a partition contains one more record.
        Add(Key, Sum),
        Deploy,
        Drop(OperationId),
    }
}

impl Views {
    /// Returns the view of a partition, which may contain no record yet.
    pub fn get(&self, partition: &Key) -> Sum {
        self.sums.get(partition).copied().unwrap_or_default()
    }

    pub fn apply(&mut self, change: ViewChange) {
        match change {
            ViewChange::Add(partition, sum) => drop(self.sums.insert(partition, sum)),
            ViewChange::Deploy => self.is_corrected = true,
            ViewChange::Drop(operation) => {
                self.sums.clear();
                self.rebuilt = Some(operation);
            }
        }
    }

    pub fn knows(&self) -> impl Iterator<Item = String> {
        self.sums.iter().map(|(name, sum)| format!("{name} is {}", sum.value))
    }
}

impl Sum {
    /// Returns the view with one more record, at this offset. Records that are no numbers do not count.
    pub fn with(self, offset: u64, record: &Datum, ignores_negative: bool) -> Sum {
        let number = match record {
            Datum::Int(number) if *number >= 0 || !ignores_negative => *number,
            _ => 0,
        };
        Sum { value: self.value.saturating_add(number), next: offset + 1 }
    }
}
