//! The lines of a story that stand above and below its diagram.

use super::findings::{Judgement, Posed, Subject};
use super::{Standing, Story, Teller};
use crate::words::headed;
use pessimist_node::SharedSort;
use pessimist_trace::layout::{self, GLUE, glue_vectors, glued};
use pessimist_trace::{COLUMNS, Cells, grouped, hung, plain, width, wrap};
use std::ops::Range;

/// The standings in the order in which verdicts are listed, each with the start of its lines.
pub const VERDICT_HEADS: [(Standing, &str); 3] =
    [(Standing::Broken, "  BROKEN  "), (Standing::Shown, "  shown  "), (Standing::Held, "  held  ")];
/// The start of the lines about an expectation that was not judged.
pub const UNJUDGED_HEAD: &str = "  NOT JUDGED  ";

/// The beginning of a line about an expectation or a fault that a command leaves out.
pub const UNCHECKED_HEAD: &str = "  NOT CHECKED  ";

/// Maximum number of lines for the claims with the same result.
const SHOWN: usize = 5;
/// Maximum number of claims that have one line each. If there are more, claims share lines.
const ROOMY: usize = 3;
/// Maximum number of unjudged expectations that are listed with their reasons.
const UNJUDGED: usize = 3;

/// The lines of a story in parts, so that a caller can put its own lines between them.
#[derive(Clone, Debug, Default)]
pub struct Printed {
    /// The title and the setting.
    pub head: Vec<String>,
    /// The diagram, the answers and the verdicts.
    pub body: Vec<String>,
    /// The lesson, and the commands to run next.
    pub next: Vec<String>,
    /// The digest, and the lesson's place in the book.
    pub foot: Vec<String>,
    /// The lines of each question, counted from the start of the head.
    pub questions: Vec<Range<usize>>,
}

impl Printed {
    pub fn lines(self) -> Vec<String> {
        [self.head, self.body, self.next, self.foot].concat()
    }
}

impl Story<'_> {
    /// Returns the lines of the story without its diagram, which belongs at the beginning of the body.
    pub fn printed(&self) -> Printed {
        let Story { teller, .. } = self;
        let lesson = teller.input.lesson.iter().flat_map(|lesson| hung("WHAT THIS SHOWS  ", &plain(lesson)));
        let commands = headed("NEXT  ", teller.input.next.iter().map(|command| plain(command)));

        Printed {
            head: teller.head(),
            body: paragraphs([answers(&teller.input.questions), teller.closing_lines()]),
            next: paragraphs([lesson.chain(commands).collect()]),
            foot: teller.foot(),
            questions: Vec::new(),
        }
    }

    /// Returns the number of lines that the user's predictions add to the answers.
    pub fn lines_of_predictions(&self) -> usize {
        let mut unanswered = self.teller.input.questions.clone();
        unanswered.iter_mut().for_each(|posed| posed.asked.answered = None);
        answers(&self.teller.input.questions).len().saturating_sub(answers(&unanswered).len())
    }
}

/// Returns the answers. If there are several questions, each answer repeats its own.
fn answers(questions: &[Posed]) -> Vec<String> {
    let known = questions.iter().filter(|posed| posed.has_something_to_reveal());
    let text = |posed: &Posed| posed.reveal(if questions.len() > 1 { posed.last_sentence() } else { "" });
    known.flat_map(|posed| hung("  ?  ", &glue_vectors(&text(posed), GLUE, COLUMNS / 2))).collect()
}

/// Puts an empty line before each paragraph that has lines.
fn paragraphs(paragraphs: impl IntoIterator<Item = Vec<String>>) -> Vec<String> {
    let filled = paragraphs.into_iter().filter(|lines| !lines.is_empty());
    filled.flat_map(|lines| std::iter::once(String::new()).chain(lines)).collect()
}

impl Teller<'_> {
    fn head(&self) -> Vec<String> {
        let seed = format!("seed {}", self.input.seed);
        let (name, title) = (plain(&self.input.name), plain(&self.input.title));
        let both = format!("{name}   {title}");
        let mut lines = if width(&both) + width(&seed) + 2 <= COLUMNS {
            // Wrapping would reduce the three spaces between name and title to one.
            vec![format!("{:<1$} {seed}", Cells(&both), (COLUMNS - 1).saturating_sub(width(&seed)))]
        } else {
            // If the name is long, for example a path, the title moves to the next line.
            [layout::tagged("", &name, &seed), wrap(&title, COLUMNS, COLUMNS)].concat()
        };
        lines.extend(self.input.intro.iter().flat_map(|intro| hung("", &plain(intro))));
        lines.extend(self.setting().into_iter().flat_map(|setting| hung("", &plain(setting))));
        lines.retain(|line| !line.is_empty());
        lines
    }

    /// Returns the verdicts, the outcomes of all operations, and the measures.
    fn closing_lines(&self) -> Vec<String> {
        let input = self.input;
        let mut lines = unjudged(&self.input.unjudged, input.verbose);
        for (standing, head) in VERDICT_HEADS {
            let own = self.input.verdicts.iter().filter(|verdict| verdict.standing == standing);
            let (violations, others): (Vec<&Judgement>, _) = own.partition(|verdict| !verdict.evidence.is_empty());
            for violation in violations {
                lines.extend(hung(head, &plain(&violation.text())));
                lines.extend(violation.evidence.iter().cloned());
            }
            lines.extend(verdicts(head, others, input.verbose));
        }
        lines.extend(self.input.notes.iter().flat_map(|note| hung("  NOTE  ", &plain(note))));
        let tallies = self.tallies();
        for (kind, tally) in tallies.into_iter().filter(|_| self.has_totals()) {
            lines.extend(hung(&format!("  {kind}s  "), &tally.counts().join("; ")));
        }
        let heading = (!lines.is_empty()).then(|| "VERDICTS, this run only".to_owned());
        lines.splice(..0, heading);
        if !input.measures.is_empty() {
            lines.extend(hung("MEASURES  ", &glued(&plain(&input.measures))));
        }
        lines
    }

    fn foot(&self) -> Vec<String> {
        let digest = self.input.digest.as_ref().map(|digest| format!("digest {}   ", plain(digest)));
        let line = format!("{}{} events", digest.unwrap_or_default(), grouped(self.run.trace.len() as u64));
        let Some(chapter) = self.about_chapter() else { return vec![line] };

        // The number of a lesson suffices to find it.
        let short = chapter.split_once(", ").map_or(chapter.as_str(), |(number, _)| number);
        match [&chapter, short].map(|it| format!("{line}   {it}")).into_iter().find(|it| width(it) <= COLUMNS) {
            Some(both) => vec![both],
            None => [vec![line], hung("", &chapter)].concat(),
        }
    }
}

/// Returns the lines about expectations that were not judged; if there are many, only the first few.
fn unjudged(unjudged: &[String], verbose: bool) -> Vec<String> {
    let listed = if verbose || unjudged.len() <= UNJUDGED { unjudged.len() } else { UNJUDGED - 1 };
    let mut lines: Vec<String> = unjudged[..listed].iter().flat_map(|text| hung(UNJUDGED_HEAD, text)).collect();
    if listed < unjudged.len() {
        lines.push(format!("{UNJUDGED_HEAD}{} more (--verbose)", unjudged.len() - listed));
    }
    lines
}

/// Returns the lines for the verdicts of one standing.
fn verdicts(head: &str, mut verdicts: Vec<&Judgement>, verbose: bool) -> Vec<String> {
    let items_of = |verdicts: &[&Judgement]| -> Vec<(Vec<String>, usize)> {
        let items = shared(verdicts, COLUMNS - head.len(), verbose);
        items.iter().map(|(text, claims)| (hung(head, &plain(text)), *claims)).collect()
    };
    let lines_of = |items: &[(Vec<String>, usize)]| -> usize { items.iter().map(|item| item.0.len()).sum() };
    let mut items = items_of(&verdicts);
    if lines_of(&items) > SHOWN && !verbose {
        verdicts.shared_sort_by_key(|verdict| verdict.is_routine);
        items = items_of(&verdicts);
    }
    let all = lines_of(&items);
    let room = if all <= SHOWN || verbose { all } else { SHOWN - 1 };
    let (mut lines, mut left) = (Vec::new(), verdicts.len());
    for (item, claims) in items {
        // The first claim is shown however long it is.
        if !lines.is_empty() && lines.len() + item.len() > room {
            lines.push(format!("{head}{left} more (--verbose)"));
            break;
        }
        left -= claims;
        lines.extend(item);
    }
    lines
}

/// Puts claims on shared lines if there are many. Returns each line with its number of claims.
fn shared(verdicts: &[&Judgement], room: usize, verbose: bool) -> Vec<(String, usize)> {
    let mut lines: Vec<(String, usize)> = Vec::new();
    let many = verdicts.len() > ROOMY && !verbose;
    for verdict in verdicts {
        let text = verdict.text() + if verdict.subject == Subject::Unlisted { " (--verbose)" } else { "" };
        match lines.last_mut().filter(|last| many && width(&last.0) + width(&text) + 2 <= room) {
            Some((last, claims)) => (*last, *claims) = (format!("{last}; {text}"), *claims + 1),
            None => lines.push((text, 1)),
        }
    }
    lines
}
