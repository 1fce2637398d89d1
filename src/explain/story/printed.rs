//! The story as lines for a terminal.

use super::findings::{Judgement, Posed, Subject};
use super::moments::{Moment, SMALL};
use super::page::{Page, Section};
use super::says::Says;
use super::summaries::tallies;
use super::{Standing, Teller};
use crate::words::headed;
use pessimist_node::SharedSort;
use pessimist_trace::layout::{self, GLUE, glue_vectors, glued};
use pessimist_trace::{COLUMNS, Cells, count_of, grouped, hung, plain, width, wrap};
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
    /// The sections, the answers and the verdicts.
    pub body: Vec<String>,
    /// The lesson, and the commands to run next.
    pub next: Vec<String>,
    /// The lines of each question, counted from the start of the head.
    pub questions: Vec<Range<usize>>,
}

impl Printed {
    pub fn lines(self) -> Vec<String> {
        self.head.into_iter().chain(self.body).chain(self.next).collect()
    }
}

impl Teller<'_> {
    /// Returns the lines of the story with the moments of a page.
    pub(super) fn printed(&self, page: &Page) -> Printed {
        let (head, mut body) = (self.head(), Vec::new());
        let mut questions = vec![0..0; self.input.questions.len()];
        for section in &page.sections {
            body.push(String::new());
            body.extend(wrap(&plain(&section.heading()), COLUMNS, COLUMNS));
            for index in self.chosen_in(section, page) {
                let start = head.len() + body.len();
                body.extend(self.chosen_lines(index, section, page));
                if let Some(number) = self.moments[index].asks() {
                    questions[number] = start..head.len() + body.len();
                }
            }
            body.extend(self.count_lines(section, page));
        }
        self.answers(&mut body);
        body.extend_from_slice(self.end.get_or_init(|| self.closing_lines()));
        let commands = headed("NEXT  ", self.input.next.iter().map(|command| plain(command)));
        let lesson = self.input.lesson.iter().flat_map(|lesson| hung("WHAT THIS SHOWS  ", &plain(lesson)));
        let gap = (self.input.lesson.is_some() && !commands.is_empty()).then(String::new);
        let next: Vec<String> = lesson.chain(gap).chain(commands).collect();
        body.extend((!next.is_empty()).then(String::new));
        Printed { head, body, next, questions }
    }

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
        lines.extend(self.about_chapter().iter().flat_map(|chapter| hung("", chapter)));
        lines.push(format!("{} e31 is an event number.", self.about_times()));
        lines.retain(|line| !line.is_empty());
        lines
    }

    fn count_lines(&self, section: &Section, page: &Page) -> Vec<String> {
        let how = if self.input.verbose { " (`view` shows them)" } else { " (--verbose)" };
        let counts = self.counts(section, page, how);
        if counts.is_empty() && self.run.trace.len() < SMALL {
            return Vec::new();
        }
        let text = if counts.is_empty() {
            "No message was sent.".to_owned()
        } else {
            format!("Also: {}.", counts.join(", "))
        };
        let events = format!("[{}]", count_of(section.events(), "event"));
        layout::line(self.run.trace.instants(), None, ':', &text, &events)
    }

    fn chosen_lines(&self, index: usize, section: &Section, page: &Page) -> Vec<String> {
        let moment = &self.moments[index];
        let mut lines = self.lines_of(self.in_section(moment, section, page).as_ref().unwrap_or(moment)).to_vec();
        if page.asides.contains(&index) {
            lines.extend(self.below(moment, &moment.aside));
        }
        lines
    }

    /// Returns the lines of a moment, without the optional ones.
    pub(super) fn lines_of<'m>(&self, moment: &'m Moment) -> &'m [String] {
        moment.lines.get_or_init(|| self.laid_out(moment))
    }

    fn laid_out(&self, moment: &Moment) -> Vec<String> {
        let time = moment.timed.then(|| self.run.trace.record(moment.at).time());
        let number = moment.named.then(|| moment.at.to_string());
        let prediction = moment.asks().and_then(|number| self.input.questions[number].prediction());
        let tag = prediction.map(|said| format!("you: {}", plain(&said))).or(number).unwrap_or_default();
        let text = with_whole_vectors(&moment.words(self.run.trace));
        let mut lines = layout::line(self.run.trace.instants(), time, moment.mark.symbol(), &text, &tag);
        lines.extend(self.below(moment, &moment.below));
        lines
    }

    pub(super) fn below(&self, moment: &Moment, says: &[Says]) -> Vec<String> {
        let words = says.iter().map(|says| with_whole_vectors(&says.sentence(self.run.trace, moment.at)));
        let instants = self.run.trace.instants();
        words.flat_map(|text| layout::line(instants, None, ' ', &text, "")).collect()
    }

    /// Adds the section with the answers that the other sections do not contain.
    fn answers(&self, lines: &mut Vec<String>) {
        let open: Vec<&Posed> = self.open_questions().collect();
        let told: Vec<&Posed> = open.iter().copied().filter(|posed| posed.has_something_to_reveal()).collect();
        if !told.is_empty() || (!open.is_empty() && self.answering_command().is_some()) {
            lines.push(String::new());
            lines.extend(self.answers_head());
        }
        for posed in told {
            let text = posed.reveal(&if open.len() > 1 { posed.text() } else { String::new() });
            lines.extend(headed("  ?  ", wrap(&text, COLUMNS - 5, COLUMNS - 5)));
        }
    }

    /// Returns the heading of the answers, with the command that answers the questions about many runs.
    fn answers_head(&self) -> Vec<String> {
        let Some(command) = self.answering_command() else { return vec!["ANSWERS".to_owned()] };
        let head = "ANSWERS  To see how often it happens in many runs, type this in a terminal:";
        vec![head.to_owned(), format!("         {command}")]
    }

    /// Returns the verdicts, the outcomes of all operations, and the measures.
    fn closing_lines(&self) -> Vec<String> {
        let (run, input) = (self.run, self.input);
        let mut lines = unjudged(&self.input.unjudged, input.verbose);
        for (standing, head) in VERDICT_HEADS {
            let own = self.input.verdicts.iter().filter(|verdict| verdict.standing == standing);
            lines.extend(verdicts(head, own.collect(), input.verbose));
        }
        lines.extend(self.input.notes.iter().flat_map(|note| hung("  NOTE  ", &plain(note))));
        let tallies = tallies(run, input.lost.as_ref(), self.input.is_partial);
        for (kind, tally) in tallies.into_iter().filter(|_| self.has_totals()) {
            lines.extend(hung(&format!("  {kind}s  "), &tally.counts().join("; ")));
        }
        let heading = (!lines.is_empty()).then(|| "VERDICTS, this run only".to_owned());
        lines.splice(..0, std::iter::once(String::new()).chain(heading));
        if !input.measures.is_empty() {
            lines.extend(hung("MEASURES  ", &glued(&plain(&input.measures))));
        }
        let events = format!("{} events", grouped(run.trace.len() as u64));
        lines.push(match &input.digest {
            Some(digest) => format!("digest {}   {events}", plain(digest)),
            None => events,
        });
        lines
    }
}

/// Returns the text of a line, in which no short vector breaks.
fn with_whole_vectors(text: &str) -> String {
    /// Maximum number of letters of a vector that stays whole. Our choice: half a line.
    const LONGEST: usize = 30;
    glue_vectors(&plain(text), GLUE, LONGEST)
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
