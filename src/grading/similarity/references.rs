//! Compares submissions with an assignment's solution and its samples. Ours are public, and a teacher's can leak.

use super::{Common, Source, SourceText, common_parts, given_passages, own_fingerprints};
use pessimist_course::Reference;
use pessimist_node::SharedSort;
use pessimist_program::Language;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// A submission is named if it has at least this part of a reference's own code, in per cent. Our choice: the skeleton leads honest
/// students to some lines of the solution, so independent solutions have up to about 40% of it.
const COPIED: u32 = 50;

/// Minimum number of fingerprints of a reference for which a partial copy is named. Honest students write most of a smaller one in the
/// same way. Our choice: a dozen lines.
const ENOUGH_FOR_PARTS: usize = 30;

/// The code that students must not copy. The part of a grading stores it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct References {
    /// The code that the assignment hands out. Only this does not count: the code of `new --protocol` is the solution of the template.
    pub skeletons: Vec<SourceText>,
    /// In each language, the solution and then its samples.
    pub all: Vec<Reference>,
}

/// A submission, with the reference that has most of its code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Resemblance {
    pub submission: usize,
    /// An index into [`References::all`].
    pub reference: usize,
    /// The part of the reference's own code that is also in the submission, in per cent.
    pub share: u32,
    /// The common parts, the longest one first.
    pub common: Vec<Common>,
}

impl References {
    /// Joins the references of the parts of one grading, which have the same skeletons.
    pub fn union(parts: impl IntoIterator<Item = References>) -> References {
        let mut union = References::default();
        for References { skeletons, all } in parts {
            union.skeletons = skeletons;
            for reference in all {
                if !union.all.contains(&reference) {
                    union.all.push(reference);
                }
            }
        }
        union
    }

    /// Returns the submissions that resemble a reference in their language, the most similar one first.
    pub(super) fn resemblances(&self, submissions: &[Vec<Source<'_>>]) -> Vec<Resemblance> {
        let given = given_passages(&self.skeletons);
        let sources: Vec<Vec<Source<'_>>> =
            self.all.iter().map(|reference| reference.sources.iter().map(Source::new).collect()).collect();
        let fingerprints: Vec<BTreeSet<u64>> = sources.iter().map(|files| own_fingerprints(files, &given)).collect();

        let mut found = Vec::new();
        for (submission, files) in submissions.iter().enumerate() {
            let own = own_fingerprints(files, &given);
            let in_language = (0..sources.len()).filter(|&index| language_of(&sources[index]) == language_of(files));
            let similar = in_language.filter(|&index| resembles(&own, &fingerprints[index]));

            // Most samples are the solution with a few other lines. Among equals the first one counts, which is the solution.
            let best = similar.min_by_key(|&index| Reverse(own.intersection(&fingerprints[index]).count()));
            if let Some(reference) = best {
                let share = share(&own, &fingerprints[reference]);
                let common = common_parts(files, &sources[reference], &given);
                found.push(Resemblance { submission, reference, share, common });
            }
        }

        found.shared_sort_by_key(|resemblance| Reverse(resemblance.share));
        found
    }
}

/// Returns the language of the main file; `None` for Rust.
fn language_of(files: &[Source<'_>]) -> Option<Language> {
    files.first()?.language
}

/// Returns whether a submission has suspiciously many of the fingerprints of a reference.
fn resembles(submission: &BTreeSet<u64>, reference: &BTreeSet<u64>) -> bool {
    if reference.len() < ENOUGH_FOR_PARTS {
        return !reference.is_empty() && submission == reference;
    }
    share(submission, reference) >= COPIED
}

/// Returns the part of a reference's fingerprints that a submission has, in per cent. It does not depend on the submission's size, so
/// further code hides no copy, and a few obvious lines in unfinished work are none.
fn share(submission: &BTreeSet<u64>, reference: &BTreeSet<u64>) -> u32 {
    (submission.intersection(reference).count() * 100 / reference.len()) as u32
}
