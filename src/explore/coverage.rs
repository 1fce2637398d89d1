//! The features that many runs have reached together, and the number of runs since the last new one. Also the handlers that
//! none of them has called.

use pessimist_check::{Feature, Judge};
use pessimist_node::SortedMap;
use std::sync::Mutex;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reached {
    /// Each feature, and the seed if only one run reached it.
    features: SortedMap<Feature, Option<u64>>,
}

impl Reached {
    /// Adds the features that one run reached. Returns whether any of them was new.
    pub fn add(&mut self, seed: u64, features: &[Feature]) -> bool {
        let before = self.features.len();
        for feature in features {
            self.features.entry(*feature).and_modify(|seed| *seed = None).or_insert(Some(seed));
        }
        self.features.len() > before
    }

    /// Adds the features that other runs reached. Returns whether any of them was new.
    pub fn join(&mut self, other: &Reached) -> bool {
        let before = self.features.len();
        for (feature, seed) in &other.features {
            self.features.entry(*feature).and_modify(|seed| *seed = None).or_insert(*seed);
        }
        self.features.len() > before
    }

    pub fn len(&self) -> usize {
        self.features.len()
    }

    pub fn is_empty(&self) -> bool {
        self.features.is_empty()
    }

    /// Returns the features that only one run reached, each with its seed.
    pub fn once(&self) -> impl Iterator<Item = (Feature, u64)> + '_ {
        self.features.iter().filter_map(|(feature, seed)| Some((*feature, (*seed)?)))
    }

    /// Returns the features that several runs reached.
    pub fn often(&self) -> impl Iterator<Item = Feature> + '_ {
        self.features.iter().filter(|(_, seed)| seed.is_none()).map(|(feature, _)| *feature)
    }

    /// Combines the results of [`once`](Reached::once) and [`often`](Reached::often).
    pub fn from_features(
        once: impl IntoIterator<Item = (Feature, u64)>,
        often: impl IntoIterator<Item = Feature>,
    ) -> Self {
        let once = once.into_iter().map(|(feature, seed)| (feature, Some(seed)));
        Reached { features: once.chain(often.into_iter().map(|feature| (feature, None))).collect() }
    }
}

/// The handlers that no run so far has called. Threads share it, and the order of their runs does not matter.
#[derive(Debug, Default)]
pub(crate) struct IdleHandlers(Mutex<Option<Vec<String>>>);

impl IdleHandlers {
    /// Removes the handlers that a run has called. Ignores a run that has not noted them.
    pub fn add(&self, judge: &Judge) {
        let Some(idle) = &judge.details().idle_handlers else { return };
        let mut so_far = self.0.lock().expect("no judge panics");
        so_far.get_or_insert_with(|| idle.clone()).retain(|name| idle.contains(name));
    }

    pub fn names(&self) -> Vec<String> {
        self.0.lock().expect("no judge panics").clone().unwrap_or_default()
    }
}

/// Returns a hash of all features' names, as 16 hexadecimal digits. Files with different hashes number features
/// differently and cannot be merged.
pub fn vocabulary() -> String {
    let mut hasher = blake3::Hasher::new();
    for feature in Feature::all() {
        hasher.update(feature.to_string().as_bytes());
        hasher.update(b"\n");
    }
    hasher.finalize().to_hex()[..16].to_owned()
}
