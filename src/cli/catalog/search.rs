//! The search of `list` and of the browser's filter.
//!
//! A run has its own texts, those of the chapter that begins with it, and the essay of a protocol that it is the first to use.

use super::book::{self, Row};
use super::outline::Outline;
use super::texts::{Texts, paragraphs, terms};
use super::words::{Match, Query, Words};
use pessimist_course::SourceFile;
use std::cmp::Reverse;

/// The kinds of passages.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    ChapterTitle,
    Term,
    /// The name or the title of a run, or the name of its protocol.
    Title,
    /// The topic of a lesson, or the question that a run answers.
    Topic,
    Prose,
    Essay,
}

/// For each place: its weight, and the number of its best passages that count. Our choice.
const WEIGHTS: [(Place, u32, usize); 6] = [
    (Place::ChapterTitle, 12, 1),
    (Place::Term, 8, 1),
    (Place::Title, 5, 1),
    (Place::Topic, 2, 1),
    (Place::Prose, 1, 8),
    (Place::Essay, 1, 2),
];

/// The texts of all built-in scenarios, in the order of their outlines, and of all assignments.
pub struct Index {
    scenarios: Vec<Document>,
    assignments: Vec<(Assignment, Document)>,
}

/// A scenario that matches a query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Found {
    /// The index of its outline.
    pub index: usize,
    /// The variant that matches best, if it matches better than the scenario itself.
    pub variant: Option<&'static str>,
    score: u32,
}

#[derive(Clone, Copy)]
pub struct Assignment {
    pub name: &'static str,
    pub title: &'static str,
}

struct Document {
    name: &'static str,
    variants: Vec<&'static str>,
    passages: Vec<Passage>,
    is_core: bool,
}

struct Passage {
    /// The variant that it is about. Without one, it is about all.
    variant: Option<&'static str>,
    place: Place,
    words: Words,
}

impl Index {
    /// Reads the outlines, and the files that the program carries. A student's crate carries none.
    pub fn new(outlines: &[Outline], files: &[SourceFile]) -> Index {
        let texts = Texts::new(files);
        let rows: Vec<Row> = book::rows().collect();
        let mut scenarios: Vec<Document> =
            outlines.iter().map(|it| Document::from_scenario(it, &rows, &texts)).collect();

        for (essay, protocols) in texts.essays() {
            if let Some(first) = outlines.iter().position(|outline| protocols.contains(&outline.protocol)) {
                paragraphs(&essay).iter().for_each(|paragraph| scenarios[first].add(None, Place::Essay, paragraph));
            }
        }

        let mut assignments = Vec::new();
        for (name, handout) in texts.handouts() {
            let title = handout.lines().next().unwrap_or_default().trim_start_matches(['#', ' ']);
            let mut document = Document::from_title(name, title);
            document.add_prose(handout);
            assignments.push((Assignment { name, title }, document));
        }
        Index { scenarios, assignments }
    }

    /// Returns the scenarios that match, the best first. A query without words finds all, in the order of the outlines.
    pub fn search(&self, query: &str) -> Vec<Found> {
        ranked(self.scenarios.iter(), query)
    }

    /// Returns the scenario whose chapter defines a term, if no other one defines it or has it in a title.
    pub fn only_with_term(&self, term: &str) -> Option<&'static str> {
        let query = Query::new(term);
        let defines =
            |passage: &Passage| passage.place == Place::Term && query.compare(&passage.words) == Match::Whole;
        let is_about = |passage: &Passage| match passage.place {
            Place::ChapterTitle | Place::Title => query.compare(&passage.words) >= Match::Phrase,
            _ => defines(passage),
        };

        let mut found = self.scenarios.iter().filter(|it| it.passages.iter().any(is_about));
        let only = found.next().filter(|_| found.next().is_none())?;
        only.passages.iter().any(defines).then_some(only.name)
    }

    /// Returns the three assignments that match best.
    pub fn assignments(&self, query: &str) -> Vec<Assignment> {
        let found = ranked(self.assignments.iter().map(|(_, document)| document), query);
        found.iter().take(3).map(|found| self.assignments[found.index].0).collect()
    }
}

fn ranked<'a>(documents: impl Iterator<Item = &'a Document>, text: &str) -> Vec<Found> {
    let query = Query::new(text);
    let mut found = Vec::new();
    for (index, document) in documents.enumerate() {
        let (variant, score) = if text == document.name { (None, u32::MAX) } else { document.best_run(&query) };
        let names_it = |it: &Passage| it.place == Place::ChapterTitle && query.compare(&it.words) >= Match::Phrase;
        // The core lesson on a topic comes before the further ones, however often these use its words.
        let is_first = document.is_core && document.passages.iter().any(names_it);
        let score = if is_first { score.saturating_add(u32::MAX / 2) } else { score };
        found.extend((score > 0).then_some(Found { index, variant, score }));
    }

    // The score 1 is for words that only begin others. After "CAP" is found, "capture" is no help.
    if found.iter().any(|found| found.score > 1) && !text.contains('/') {
        found.retain(|found| found.score > 1);
    }
    found.sort_by_key(|found| Reverse(found.score));
    found
}

impl Document {
    fn from_title(name: &'static str, title: &str) -> Document {
        let mut document = Document { name, variants: Vec::new(), passages: Vec::new(), is_core: false };
        document.add(None, Place::Title, name);
        document.add(None, Place::Title, title);
        document
    }

    fn from_scenario(outline: &Outline, rows: &[Row], texts: &Texts) -> Document {
        let mut document = Document::from_title(outline.name, &outline.title);
        document.is_core =
            super::course::course().iter().any(|row| row.scenario == outline.name && row.lesson.is_some());
        document.add(None, Place::Title, outline.protocol);
        document.add(None, Place::Topic, &outline.look);

        for variant in &outline.variants {
            document.variants.push(variant.name);
            for text in [Some(variant.name), variant.title.as_deref(), variant.protocol].into_iter().flatten() {
                document.add(Some(variant.name), Place::Title, text);
            }
        }

        for row in rows.iter().filter(|row| row.scenario == outline.name) {
            let Some(chapter) = row.chapter else {
                document.add(row.variant, Place::Topic, row.text);
                continue;
            };
            // A chapter often begins with a planted bug, so its words do not choose a variant.
            document.add(None, Place::ChapterTitle, chapter.rsplit('/').next().unwrap_or_default());
            document.add(None, Place::Prose, chapter);
            // A title has its concept before the colon.
            document.add(None, Place::ChapterTitle, row.text.split(':').next().unwrap_or_default());
            document.add(None, Place::Term, row.text);
            document.add_prose(texts.chapter(chapter));
            texts.synonyms(chapter).iter().for_each(|term| document.add(None, Place::Term, term));
        }
        document
    }

    fn add(&mut self, variant: Option<&'static str>, place: Place, text: &str) {
        self.passages.push(Passage { variant, place, words: Words::new(text) });
    }

    fn add_prose(&mut self, text: &str) {
        for paragraph in paragraphs(text) {
            self.add(None, Place::Prose, &paragraph);
            terms(&paragraph).iter().for_each(|term| self.add(None, Place::Term, term));
        }
    }

    /// Returns the variant that matches best, or `None` for the scenario itself, with its score.
    fn best_run(&self, query: &Query) -> (Option<&'static str>, u32) {
        let matches: Vec<(&Passage, u32)> =
            self.passages.iter().map(|it| (it, query.compare(&it.words) as u32)).collect();
        let score_of = |variant| {
            let own = matches.iter().filter(|(passage, _)| passage.variant.is_none() || passage.variant == variant);
            score(query, own.copied().collect())
        };

        let plain = score_of(None);
        let variants = self.variants.iter().map(|name| (Some(*name), score_of(Some(*name))));
        let better = variants.filter(|(_, score)| *score > plain);
        better.min_by_key(|(_, score)| Reverse(*score)).unwrap_or((None, plain))
    }
}

/// Returns the score of a run from the matches of its passages; 0 if it does not match.
fn score(query: &Query, mut matches: Vec<(&Passage, u32)>) -> u32 {
    let short = matches.iter().filter(|(passage, _)| !matches!(passage.place, Place::Prose | Place::Essay));
    let short: Vec<&Words> = short.map(|(passage, _)| &passage.words).collect();
    let mut score = u32::from(query.is_spread_over(&short));

    matches.retain(|(_, quality)| *quality > 0);
    matches.sort_by_key(|(_, quality)| Reverse(*quality));
    for (place, weight, count) in WEIGHTS {
        let best = matches.iter().filter(|(passage, _)| passage.place == place).take(count);
        score += weight * best.map(|(_, quality)| quality).sum::<u32>();
    }
    score
}
