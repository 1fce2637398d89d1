//! Finds submissions that are suspiciously similar, and shows their common parts side by side. This is a hint for a person, and no proof.
//!
//! Each submission is compared with all others, and with the assignment's [`References`]: its solution and its samples.
//!
//! The code of the starter crate, comments, the layout and the names that a student can change do not count. Only submissions in the same
//! language are compared.

mod fingerprints;
mod references;

#[cfg(test)]
mod tests;

pub use references::{References, Resemblance};

use fingerprints::{PASSAGE, Token, passages, program_tokens, select, tokens};
use pessimist_course::SourceText;
use pessimist_node::SharedSort;
use pessimist_program::Language;
use pessimist_trace::{cut, shown, width};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::ops::RangeInclusive;

/// Maximum number of pairs in a list, so that a person can judge them.
const PAIRS: usize = 20;

/// A pair is listed if the smaller submission shares at least this part of its own code with the other one, in per cent. Our choice: three
/// solutions of `gossip` that work in different ways have less than 10% in common.
const SUSPICIOUS: u32 = 25;

/// Minimum number of fingerprints of a submission. All code of a smaller one could be in another submission by chance.
const ENOUGH: usize = 10;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Similarity {
    /// The most similar pairs, the most similar one first.
    pub pairs: Vec<Pair>,
    /// The number of further pairs that are as suspicious.
    pub others: usize,
    /// The share of common code that half of all pairs do not exceed, in per cent.
    pub median: u32,
    /// All submissions that resemble a reference, the most similar one first.
    pub resemblances: Vec<Resemblance>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pair {
    pub submissions: [usize; 2],
    /// The part of the smaller submission's own code that is also in the other one, in per cent.
    pub share: u32,
    /// The common parts, the longest one first.
    pub common: Vec<Common>,
}

/// A source file with the hashes of its passages.
struct Source<'a> {
    path: &'a str,
    /// `None` for Rust.
    language: Option<Language>,
    tokens: Vec<Token>,
    passages: Vec<u64>,
}

impl<'a> Source<'a> {
    fn new((path, text): &'a SourceText) -> Self {
        let language = Language::from_file(path.as_ref());
        let tokens = language.map_or_else(|| tokens(text), |language| program_tokens(language, text));
        Source { path, language, passages: passages(&tokens), tokens }
    }

    fn locate(&self, from: usize, tokens: usize) -> Place {
        let lines = self.tokens[from].line..=self.tokens[from + tokens - 1].line;
        Place { file: self.path.to_owned(), lines }
    }
}

/// Returns the hashes of all passages of the code that students were given.
fn given_passages(starter: &[SourceText]) -> BTreeSet<u64> {
    starter.iter().flat_map(|file| Source::new(file).passages).collect()
}

/// Returns the fingerprints of the code that was not `given`.
fn own_fingerprints(files: &[Source<'_>], given: &BTreeSet<u64>) -> BTreeSet<u64> {
    let selected = files.iter().flat_map(|file| select(&file.passages));
    selected.filter(|hash| !given.contains(hash)).collect()
}

/// Compares the sources of all submissions with each other, and with the references. Between two submissions, code that is also in the
/// `starter` crate does not count.
pub fn compare(starter: &[SourceText], references: &References, submissions: &[Vec<SourceText>]) -> Similarity {
    let given = given_passages(starter);
    let sources: Vec<Vec<Source<'_>>> =
        submissions.iter().map(|files| files.iter().map(Source::new).collect()).collect();
    let fingerprints: Vec<BTreeSet<u64>> = sources.iter().map(|files| own_fingerprints(files, &given)).collect();
    let compared: Vec<usize> = (0..sources.len()).filter(|&index| fingerprints[index].len() >= ENOUGH).collect();
    let mut shares = Vec::new();
    for (rank, &first) in compared.iter().enumerate() {
        for &second in
            compared[rank + 1..].iter().filter(|&&it| sources[it][0].language == sources[first][0].language)
        {
            let (one, other) = (&fingerprints[first], &fingerprints[second]);
            let share = one.intersection(other).count() * 100 / one.len().min(other.len());
            shares.push((share as u32, [first, second]));
        }
    }
    // The sort keeps the order of the submissions for equal shares.
    shares.shared_sort_by_key(|(share, _)| std::cmp::Reverse(*share));
    let suspicious = shares.iter().take_while(|(share, _)| *share >= SUSPICIOUS).count();
    let pair = |&(share, submissions): &(u32, [usize; 2])| {
        let [first, second] = submissions.map(|index| &sources[index][..]);
        Pair { submissions, share, common: common_parts(first, second, &given) }
    };
    Similarity {
        pairs: shares[..suspicious.min(PAIRS)].iter().map(pair).collect(),
        others: suspicious.saturating_sub(PAIRS),
        median: shares.get(shares.len() / 2).map_or(0, |(share, _)| *share),
        resemblances: references.resemblances(&sources),
    }
}

/// A part that two submissions have in common.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Common {
    /// Its place in each submission.
    pub places: [Place; 2],
    pub tokens: usize,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    pub file: String,
    /// The lines, from 1.
    pub lines: RangeInclusive<usize>,
}

/// Minimum number of tokens of a common part, without the code around it that is given. Our choice: a short statement.
const SHORTEST: usize = 8;

/// Returns the common parts of two submissions, the longest one first, without code that is `given`. Each part is as long as possible.
fn common_parts(first: &[Source<'_>], second: &[Source<'_>], given: &BTreeSet<u64>) -> Vec<Common> {
    let mut positions: BTreeMap<u64, Vec<(usize, usize)>> = BTreeMap::new();
    for (file, source) in second.iter().enumerate() {
        for (at, hash) in source.passages.iter().enumerate().filter(|(_, hash)| !given.contains(hash)) {
            positions.entry(*hash).or_default().push((file, at));
        }
    }
    let mut found = Vec::new();
    for source in first {
        let is_given = given_tokens(source, given);
        let mut from = 0;
        while from < source.passages.len() {
            // The number of successive passages that are equal from here on.
            let length = |&(file, at): &(usize, usize)| {
                let pairs = source.passages[from..].iter().zip(&second[file].passages[at..]);
                pairs.take_while(|(one, other)| one == other && !given.contains(one)).count()
            };
            let same = positions.get(&source.passages[from]).into_iter().flatten();
            // The first of several equally long parts.
            let longest = same.map(|position| (length(position), position)).rev().max_by_key(|(length, _)| *length);
            let Some((length, &(file, at))) = longest else {
                from += 1;
                continue;
            };
            let end = from + length + PASSAGE - 1;
            let own = (from..end).filter(|&token| !is_given[token]);
            if let (Some(start), Some(last)) = (own.clone().min(), own.max()) {
                let (skipped, tokens) = (start - from, last + 1 - start);
                let places = [source.locate(start, tokens), second[file].locate(at + skipped, tokens)];
                found.extend((tokens >= SHORTEST).then_some(Common { places, tokens }));
            }
            from = end;
        }
    }
    found.shared_sort_by_key(|common| std::cmp::Reverse(common.tokens));
    found
}

/// Returns for each token of a source whether a given passage contains it.
fn given_tokens(source: &Source<'_>, given: &BTreeSet<u64>) -> Vec<bool> {
    let mut is_given = vec![false; source.tokens.len()];
    for (at, _) in source.passages.iter().enumerate().filter(|(_, hash)| given.contains(hash)) {
        is_given[at..at + PASSAGE].fill(true);
    }
    is_given
}

/// The width of each of the two columns.
const COLUMN: usize = 66;

/// Maximum number of lines that are shown of a pair.
const LINES: usize = 40;

const EXPLANATION: &str = "\
Similar submissions: a hint, and no proof.

Read both places before you judge. Code can be similar because a small assignment has few solutions, or because both students
used the same book, lecture or tool. Code that students were given, comments, the layout and names that they can change do not
count. Submissions in different languages are not compared.
";

impl Similarity {
    /// Formats the list. `names`, `references` and `submissions` are those that were compared.
    pub fn as_text(&self, names: &[String], references: &References, submissions: &[Vec<SourceText>]) -> String {
        let mut text = format!(
            "{EXPLANATION}Half of all pairs of this class have at most {}% of their own code in common.\n",
            self.median
        );
        text += &self.pairs_as_text(names, submissions);
        text += &self.resemblances_as_text(names, references, submissions);
        text
    }

    fn pairs_as_text(&self, names: &[String], submissions: &[Vec<SourceText>]) -> String {
        let mut text = String::new();
        if self.pairs.is_empty() {
            text += "\nNo pair has a quarter of its own code in common.\n";
        }
        for (number, pair) in (1..).zip(&self.pairs) {
            let [first, second] = pair.submissions;
            let (one, other) = (shown(&names[first]), shown(&names[second]));
            let _ =
                write!(text, "\n\n{number}. {one} and {other}: {}% of the smaller solution is in both\n", pair.share);
            text += &first_lines(&pair.common, &one, &other, [&submissions[first], &submissions[second]]);
        }
        if self.others > 0 {
            let _ = write!(text, "\n\n{} more pairs are as suspicious, but less similar than these.\n", self.others);
        }
        text
    }

    fn resemblances_as_text(
        &self,
        names: &[String],
        references: &References,
        submissions: &[Vec<SourceText>],
    ) -> String {
        if references.all.is_empty() {
            return "\nThis grading has no solution of the assignment to compare with.\n".to_owned();
        } else if self.resemblances.is_empty() {
            return "\nNo submission resembles the assignment's solution or one of its samples.\n".to_owned();
        }

        let mut text = "\n\nThese submissions resemble the assignment's solution or one of its samples.\n".to_owned();
        for Resemblance { submission, reference, share, common } in &self.resemblances {
            let (name, reference) = (shown(&names[*submission]), &references.all[*reference]);
            let title = reference.title();
            let _ = write!(text, "\n\n{name} has {share}% of {}\n", shown(&title));
            text += &first_lines(common, &name, reference.kind(), [&submissions[*submission], &reference.sources]);
        }
        text
    }
}

/// Formats common parts side by side, with at most [`LINES`] lines.
fn first_lines(parts: &[Common], one: &str, other: &str, sources: [&Vec<SourceText>; 2]) -> String {
    let mut lines = parts.iter().flat_map(|common| common.side_by_side(one, other, sources));
    let mut text: String = lines.by_ref().take(LINES).collect();
    if lines.next().is_some() {
        text += "   ... and more\n";
    }
    text
}

impl Common {
    /// Returns the lines of both places next to each other, below their names.
    fn side_by_side(&self, one: &str, other: &str, submissions: [&Vec<SourceText>; 2]) -> Vec<String> {
        let [first, second] = &self.places;
        let mut rows = vec![String::from("\n"), row(&first.head(one), &second.head(other))];
        let [left, right] = [first.read(submissions[0]), second.read(submissions[1])];
        let line = |lines: &[String], index: usize| lines.get(index).cloned().unwrap_or_default();
        rows.extend((0..left.len().max(right.len())).map(|index| row(&line(&left, index), &line(&right, index))));
        rows
    }
}

impl Place {
    fn head(&self, name: &str) -> String {
        format!("{name}: {}:{}", shown(&self.file), self.lines.start())
    }

    /// Returns the lines of this place with their numbers. Empty lines and comments are left out, so that equal code is on equal lines.
    fn read(&self, files: &[SourceText]) -> Vec<String> {
        let text = files.iter().find(|(path, _)| *path == self.file).map_or("", |(_, text)| text.as_str());
        let lines = (1..).zip(text.lines()).filter(|(number, _)| self.lines.contains(number));
        let code = lines.filter(|(_, line)| {
            !line.trim().is_empty() && !["//", "# "].iter().any(|it| line.trim().starts_with(it))
        });
        let indent = code.clone().map(|(_, line)| line.len() - line.trim_start().len()).min().unwrap_or(0);
        code.map(|(number, line)| format!("{number:>5} {}", shown(line.get(indent..).unwrap_or(line)))).collect()
    }
}

fn row(left: &str, right: &str) -> String {
    let left = cut(left, COLUMN, "…");
    let gap = COLUMN - width(&left);
    format!("{}\n", format!("   {left}{:gap$} | {}", "", cut(right, COLUMN, "…")).trim_end())
}
