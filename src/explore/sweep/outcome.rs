//! Decides whether a sweep is as expected if some seeds gave an expectation nothing to judge.
//!
//! Such a seed is listed among the failing ones, with [`Unjudged`] lines instead of a failure, so that the format of
//! the files stays the same. The sweep fails only if every seed gave the same expectation nothing to judge.

use super::{Failing, Swept};
use crate::Unjudged;
use pessimist_node::SortedMap;

/// An expectation for which some seeds gave nothing to judge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gap<'a> {
    /// The text of the expectation.
    pub claim: &'a str,
    /// The reason that the first of these seeds gave.
    pub why: &'a str,
    /// The first of these seeds.
    pub first: u64,
    /// The number of these seeds.
    pub seeds: u64,
}

impl Failing {
    /// Returns the expectations for which this seed gave nothing to judge; none if the seed failed.
    pub fn unjudged(&self) -> Vec<Unjudged<'_>> {
        self.what.lines().map(Unjudged::read).collect::<Option<_>>().unwrap_or_default()
    }
}

impl Swept {
    /// Returns the seeds that broke or missed an expectation.
    pub fn failed(&self) -> impl Iterator<Item = &Failing> {
        self.failing.iter().filter(|failing| failing.unjudged().is_empty())
    }

    /// Returns the expectations for which some seeds gave nothing to judge.
    pub fn gaps(&self) -> Vec<Gap<'_>> {
        let mut gaps: SortedMap<&str, Gap<'_>> = SortedMap::new();
        for failing in &self.failing {
            for Unjudged { claim, why } in failing.unjudged() {
                let gap = gaps.entry(claim).or_insert(Gap { claim, why, first: failing.seed, seeds: 0 });
                gap.seeds += 1;
            }
        }
        gaps.into_values().collect()
    }

    /// Returns whether no seed failed and each expectation was judged for at least one seed.
    pub fn is_as_expected(&self) -> bool {
        self.failed().next().is_none() && self.gaps().iter().all(|gap| gap.seeds < self.seeds)
    }
}
