//! A whole run as a story: a line for each important event, and counts of routine events.
//!
//! A story is generated from the trace alone. All protocols declare the same kinds of facts, so every protocol has a story. Each
//! event that deserves a line is a [`Moment`] with a weight. If there is no room for all moments, turning points of every section
//! are chosen first ([`page`]). The last line of each section counts routine events, and all events of the section. The story
//! uses true time and the end of the run, which no node knows, but says nothing that the trace does not show.

mod moments;
mod narration;
mod page;
mod says;
mod summaries;

#[cfg(test)]
pub(crate) mod tests;

pub use narration::{Scene, narrate, scenes};

use crate::run_index::RunIndex;
use crate::words::headed;
use moments::Moment;
use page::{Page, Section, choices, fill};
use pessimist_node::{EventId, Fault, OperationId, SimTime, SortedMap, SortedSet};
use pessimist_trace::internal::{count_of, layout, plain};
use pessimist_trace::{COLUMNS, Cells, Trace, width, wrap};
use says::{Says, Trouble};
use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::ops::Range;
use summaries::{Often, closing_lines, fold};

/// Maximum number of lines of a story, unless it is verbose.
pub const LINES: usize = 45;
/// Maximum number of lines of a verbose story.
const LINES_VERBOSE: usize = 400;

/// The input of a story, in addition to the trace.
#[derive(Clone, Debug, Default)]
pub struct StoryInput {
    /// The scenario's name: `raft/leader-crash`.
    pub name: String,
    pub title: String,
    pub seed: u64,
    /// Nodes and network on one line.
    pub setting: String,
    pub end: SimTime,
    /// The scenario's questions, as they came up in the run.
    pub questions: Vec<Asked>,
    /// Faults that exist from the start: a disk that lies, a clock that runs fast.
    pub from_start: Vec<Fault>,
    /// The command that answers the questions about many runs.
    pub judged: Option<String>,
    /// The verdicts on the promises and expectations.
    pub verdicts: Vec<(Standing, String)>,
    /// The acknowledged writes that are lost; `None` if no check could determine them.
    pub lost: Option<BTreeSet<OperationId>>,
    /// Measurements of the run, such as latencies; empty if they are not to be shown.
    pub measures: String,
    pub digest: Option<String>,
    /// Commands to run next, ready to be pasted.
    pub next: Vec<String>,
    /// The number of lines on the same page that are not part of the story.
    pub taken: usize,
    /// Show every moment, up to a much larger number of lines.
    pub verbose: bool,
}

/// A question of the scenario, as it came up in the run.
#[derive(Clone, Debug)]
pub struct Asked {
    pub before: EventId,
    pub time: SimTime,
    pub text: String,
    /// The possible answers; empty if any text is allowed.
    pub options: Vec<String>,
    /// The user's answer, if there is one: `n2, 40% sure`.
    pub answered: Option<String>,
    /// The correct answer, if this run shows it.
    pub answer: Option<String>,
    /// The event that showed it. If it is `None`, the answer is printed at the end.
    pub shown: Option<EventId>,
    /// The explanation of the answer.
    pub because: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Standing {
    Broken,
    /// The claim is true and says that a promise is broken, which is the purpose of the scenario.
    Shown,
    Held,
}

/// The standings in the order in which verdicts are listed, each with the start of its lines.
pub const VERDICT_HEADS: [(Standing, &str); 3] =
    [(Standing::Broken, "  BROKEN  "), (Standing::Shown, "  shown  "), (Standing::Held, "  held  ")];

/// Tells a run as a story: lines of at most 80 columns of plain ASCII, at most 45 of them unless `verbose`.
///
/// If not all turning points fit, the story has fewer sections, because headings take lines as well.
pub fn tell(trace: &Trace, input: &StoryInput) -> Vec<String> {
    let run = RunIndex::from_trace(trace);
    let (teller, page) = chosen(&run, input);
    teller.story(&page)
}

/// Like [`tell`], and also returns the line range of each question. An answer changes no line before its question.
pub fn tell_asking(trace: &Trace, input: &StoryInput) -> (Vec<String>, Vec<Range<usize>>) {
    RunIndex::from_trace(trace).tell_asking(input)
}

impl RunIndex<'_> {
    /// Like [`tell_asking`], for a caller that needs the index for more than the story.
    pub fn tell_asking(&self, input: &StoryInput) -> (Vec<String>, Vec<Range<usize>>) {
        let (teller, page) = chosen(self, input);
        (teller.story(&page), teller.question_ranges(&page))
    }
}

/// Collects the moments of a run and chooses those for which there is room.
fn chosen<'a>(run: &'a RunIndex<'a>, input: &'a StoryInput) -> (Teller<'a>, Page) {
    // The choice ignores answers, so that lines printed before an answer remain valid after it.
    if input.questions.iter().any(|asked| asked.answered.is_some()) {
        let questions = input.questions.iter().map(|asked| Asked { answered: None, ..asked.clone() }).collect();
        let (_, page) = chosen(run, &StoryInput { questions, ..input.clone() });
        return (Teller::new(run, input), page);
    }
    let teller = Teller::new(run, input);
    let limit = if input.verbose { LINES_VERBOSE } else { LINES.saturating_sub(input.taken) };
    let mut best = None;
    for sections in choices(teller.run) {
        let page = fill(&teller, sections, limit);
        // If only one section is left, use the undivided run instead, which is the last choice.
        let complete = page.sections.len() > 1 && page.tells_every_turning_point(&teller);
        best = Some(page);
        if complete {
            break;
        }
    }
    let page = best.expect("the whole run is always a choice");
    (teller, page)
}

/// Returns every event that deserves a line, in order.
fn moments(run: &RunIndex<'_>, input: &StoryInput) -> Vec<Moment> {
    let mut moments = moments::collect(run);
    moments::from_start(run, &input.from_start, &mut moments);
    for event in input.verdicts.iter().filter_map(|verdict| named_event(&verdict.1)) {
        decisive(run.trace, event, &mut moments);
    }
    for (number, asked) in input.questions.iter().enumerate() {
        questions(run, (number, asked), &mut moments);
    }
    // A question comes after everything that happened up to then, and before the event that answers it.
    moments.sort_by_key(|moment| (moment.at, moment.class == "fate"));
    moments
}

/// The weight of the moment at which a condition is false.
const DECISIVE: u32 = 90;

/// Returns the event at which a condition is false. A [`StoryInput`] has only the text of each verdict, which names the event: `x = 1 is
/// false at 0.150 (e128): x 2`.
fn named_event(verdict: &str) -> Option<EventId> {
    let (_, rest) = verdict.split_once(" is false at ")?;
    let (event, _) = rest.split_once("(e")?.1.split_once(')')?;
    event.parse().ok().map(EventId)
}

/// Makes sure that the story can show an event on which a verdict depends.
fn decisive(trace: &Trace, event: EventId, moments: &mut Vec<Moment>) {
    match moments.iter_mut().find(|moment| moment.at == event || moment.covers.contains(&event)) {
        Some(moment) => moment.weight = moment.weight.max(DECISIVE),
        None if trace.get(event).is_some() => {
            let says = if trace.fact(event).is_some() { Says::Declares(event) } else { Says::Step(event) };
            moments.push(Moment::new(event, DECISIVE, "decisive", says));
        }
        None => {}
    }
}

/// Returns for each moment the indexes of the moments that describe its causes.
fn causes(moments: &[Moment]) -> Vec<Vec<usize>> {
    let mut by_event: SortedMap<EventId, Vec<usize>> = SortedMap::new();
    for (index, moment) in moments.iter().enumerate().filter(|(_, moment)| moment.is_cause()) {
        for event in moment.covers.iter().chain([&moment.at]) {
            by_event.entry(*event).or_default().push(index);
        }
    }
    let causes_of = |(index, moment): (usize, &Moment)| {
        let causes = moment.causes.iter().filter_map(|event| by_event.get(event)).flatten();
        causes.copied().filter(|cause| *cause != index).collect()
    };
    moments.iter().enumerate().map(causes_of).collect()
}

fn questions(run: &RunIndex<'_>, (number, asked): (usize, &Asked), moments: &mut Vec<Moment>) {
    let last = EventId((run.trace.len() as u32).saturating_sub(1));
    let mut text = plain(&asked.text);
    if !asked.options.is_empty() {
        text += &format!(" {}", plain(&asked.options.join(" ")));
    }
    let before = EventId(asked.before.0.saturating_sub(1)).min(last);
    let tag = asked.answered.as_ref().map(|said| format!("you: {}", plain(said)));
    let asks = Some(number);
    let text = Says::Quoted(text);
    moments.push(Moment { mark: '?', tag, asks, ..Moment::new(before, 200, "question", text).untimed() });
    if let (Some(answer), Some(shown)) = (&asked.answer, asked.shown) {
        let text = Says::Quoted(reveal(asked.answered.as_deref(), answer, asked, ""));
        moments.push(Moment { mark: '?', ..Moment::new(shown, 199, "answer", text).untimed() });
    }
}

/// Compares the user's answer with the correct one, and explains it.
fn reveal(said: Option<&str>, answer: &str, asked: &Asked, question: &str) -> String {
    let because = plain(&asked.because);
    match said {
        Some(said) => {
            let said = without_confidence(said);
            let is_right = said == answer || asked.options.is_empty() && is_same_answer(said, answer) == Some(true);
            let verdict = if is_right { "correct".to_owned() } else { format!("it was {answer}") };
            plain(&format!("you said {said}: {verdict}. {because}"))
        }
        None => plain(format!("{question} {answer}. {because}").trim()),
    }
}

struct Teller<'a> {
    run: &'a RunIndex<'a>,
    often: Often,
    input: &'a StoryInput,
    moments: Vec<Moment>,
    /// For each moment the indexes of the moments that must be shown with it.
    causes: Vec<Vec<usize>>,
    /// The lines after the sections, which are the same for every page.
    end: OnceCell<Vec<String>>,
}

impl<'a> Teller<'a> {
    fn new(run: &'a RunIndex<'a>, input: &'a StoryInput) -> Self {
        let moments = moments(run, input);
        Teller { input, causes: causes(&moments), moments, often: Often::from_run(run), run, end: OnceCell::new() }
    }

    /// Returns the lines of the story with the moments of a page.
    fn story(&self, page: &Page) -> Vec<String> {
        let mut lines = self.head();
        for section in &page.sections {
            self.section(section, page, &mut lines);
        }
        self.answers(&mut lines);
        lines.extend_from_slice(self.end.get_or_init(|| closing_lines(self.run, self.input)));
        lines
    }

    fn within(&self, section: &Section) -> std::ops::Range<usize> {
        let before = |event: EventId| self.moments.partition_point(|moment| moment.at < event);
        before(section.from)..before(section.to)
    }

    fn head(&self) -> Vec<String> {
        let seed = format!("seed {}", self.input.seed);
        let title = format!("{}   {}", plain(&self.input.name), plain(&self.input.title));
        let mut lines = layout::tagged("", &title, &seed);
        if title.contains("   ") && lines.len() == 1 {
            // Wrapping has reduced the three spaces between name and title to one.
            lines = vec![format!("{:<1$} {seed}", Cells(&title), 71usize.saturating_sub(width(&seed)))];
        }
        if lines.len() > 1 {
            // If the name is long, for example a path, the title moves to the next line.
            lines = layout::tagged("", &plain(&self.input.name), &seed);
            lines.extend(wrap(&plain(&self.input.title), COLUMNS, COLUMNS));
        }
        let setting = wrap(&layout::glued(&plain(&self.input.setting)), COLUMNS, COLUMNS);
        lines.extend(setting.iter().map(|line| line.replace(layout::GLUE, " ")));
        lines.push(format!("{} e31 is an event number.", self.about_times()));
        lines.retain(|line| !line.is_empty());
        lines
    }

    fn about_times(&self) -> String {
        let unit = if self.run.trace.instants().are_seconds() { "in true seconds" } else { "true time" };
        format!("Times are {unit}, which no node can see.")
    }

    fn section(&self, section: &Section, page: &Page, lines: &mut Vec<String>) {
        lines.extend(heading(section));
        lines.extend(self.chosen_lines(section, page).flat_map(|(_, own)| own));
        let counts = layout::glued(&self.counts(section, page).join(", "));
        let events = format!("[{}]", count_of(section.events(), "event"));
        lines.extend(layout::line(self.run.trace.instants(), None, ':', &counts, &events));
    }

    fn chosen_in(&self, section: &Section, page: &Page) -> Vec<usize> {
        page.chosen.range(self.within(section)).copied().collect()
    }

    /// Counts what has no line in a section: routine events, elections, and omitted lines with the way to see them.
    fn counts(&self, section: &Section, page: &Page) -> Vec<String> {
        let shown =
            self.chosen_in(section, page).into_iter().flat_map(|index| &self.moments[index].ends).copied().collect();
        let mut parts = fold(self.run, &self.often, section.from, section.to, &shown);
        let omitted =
            self.within(section).filter(|index| !page.chosen.contains(index)).map(|index| &self.moments[index]);
        let elections = omitted.clone().filter(|moment| moment.class == "election won").count();
        parts.extend((elections > 0).then(|| count_of(elections, "more election")));
        let lines: usize = omitted.map(|moment| self.lines_of(moment).len()).sum();
        let how = if self.input.verbose { "`view` shows them" } else { "--verbose" };
        parts.extend((lines > 0).then(|| format!("{} ({how})", count_of(lines, "more line"))));
        parts
    }

    fn chosen_lines<'s>(
        &'s self,
        section: &Section,
        page: &'s Page,
    ) -> impl Iterator<Item = (&'s Moment, Vec<String>)> {
        self.chosen_in(section, page).into_iter().map(|index| {
            let moment = &self.moments[index];
            let mut lines = self.lines_of(moment).to_vec();
            if let Some(closed) = self.with_end(moment, page) {
                let with_end = self.laid_out(&closed);
                lines = if with_end.len() == lines.len() { with_end } else { lines };
            }
            if page.asides.contains(&index) {
                lines.extend(self.below(moment, &moment.aside));
            }
            (moment, lines)
        })
    }

    /// Returns the moment of a fault together with its end, if no line of the page shows that.
    fn with_end(&self, moment: &Moment, page: &Page) -> Option<Moment> {
        let end = moments::end_of_fault(self.run.trace, moment.at)?;
        let shows = |index: &usize| self.moments[*index].at == end || self.moments[*index].covers.contains(&end);
        if page.chosen.iter().any(shows) {
            return None;
        }
        let mut closed = Moment { lines: OnceCell::new(), ..moment.clone() };
        for says in &mut closed.says {
            if let Says::Trouble(Trouble::Strikes { event, until, .. }) = says
                && *event == moment.at
            {
                *until = Some(end);
            }
        }
        Some(closed)
    }

    /// Returns the line range of each question, in the order of the questions.
    fn question_ranges(&self, page: &Page) -> Vec<Range<usize>> {
        let mut ranges = vec![0..0; self.input.questions.len()];
        let mut lines = self.head();
        for section in &page.sections {
            let mut next = lines.len() + heading(section).len();
            for (moment, own) in self.chosen_lines(section, page) {
                if let Some(number) = moment.asks {
                    ranges[number] = next..next + own.len();
                }
                next += own.len();
            }
            self.section(section, page, &mut lines);
        }
        ranges
    }

    /// Returns the questions whose answers have no line in the sections: those about the whole run, and about many runs.
    fn open_questions(&self) -> impl Iterator<Item = &Asked> {
        self.input.questions.iter().filter(|asked| asked.shown.is_none() || asked.answer.is_none())
    }

    /// Returns the lines of a moment, without the optional ones.
    fn lines_of<'m>(&self, moment: &'m Moment) -> &'m [String] {
        moment.lines.get_or_init(|| self.laid_out(moment))
    }

    fn laid_out(&self, moment: &Moment) -> Vec<String> {
        let time = moment.timed.then(|| self.run.trace.record(moment.at).time());
        let number = moment.named.then(|| moment.at.to_string());
        let tag = moment.tag.clone().or(number).unwrap_or_default();
        let text = plain(&moment.words(self.run.trace));
        let mut lines = layout::line(self.run.trace.instants(), time, moment.mark, &text, &tag);
        lines.extend(self.below(moment, &moment.below));
        lines
    }

    fn below(&self, moment: &Moment, says: &[Says]) -> Vec<String> {
        let words = says.iter().map(|says| plain(&says.words(self.run.trace, moment.at)));
        let instants = self.run.trace.instants();
        words.flat_map(|text| layout::line(instants, None, ' ', &text, "")).collect()
    }

    /// Returns a moment together with its direct and indirect causes that are not chosen yet.
    fn with_causes(&self, index: usize, chosen: &SortedSet<usize>) -> SortedSet<usize> {
        let mut all = SortedSet::from([index]);
        let mut open = vec![index];
        while let Some(index) = open.pop() {
            let causes = self.causes[index].iter().filter(|cause| !chosen.contains(cause));
            open.extend(causes.filter(|cause| all.insert(**cause)));
        }
        all
    }

    /// Adds the section with the answers that the other sections do not contain.
    fn answers(&self, lines: &mut Vec<String>) {
        let open: Vec<&Asked> = self.open_questions().collect();
        if !open.is_empty() {
            lines.push(String::new());
            lines.extend(self.answers_head());
        }
        for asked in &open {
            let question = if open.len() > 1 { asked.text.as_str() } else { "" };
            let text = match &asked.answer {
                Some(answer) => reveal(asked.answered.as_deref(), answer, asked, question),
                None => plain(format!("{question} {}", asked.because).trim()),
            };
            lines.extend(headed("  ?  ", wrap(&text, COLUMNS - 5, COLUMNS - 5)));
        }
    }

    /// Returns the heading of the answers, with the command that answers the questions about many runs.
    fn answers_head(&self) -> Vec<String> {
        let open = self.input.questions.iter().any(|asked| asked.answer.is_none());
        let Some(command) = self.input.judged.as_ref().filter(|_| open) else { return vec!["ANSWERS".to_owned()] };
        let (head, tail) = ("ANSWERS", format!("from many seeds, on a terminal: {}", plain(command)));
        if head.len() + 2 + width(&tail) <= COLUMNS {
            vec![format!("{head}  {tail}")]
        } else {
            vec![head.to_owned(), format!("  {tail}")]
        }
    }
}

/// Returns an empty line and a section's title.
fn heading(section: &Section) -> Vec<String> {
    let title = wrap(&plain(&section.title), COLUMNS, COLUMNS);
    std::iter::once(String::new()).chain(title).collect()
}

/// Returns whether a free-text answer matches the run; `None` if comparing words cannot decide, for example a sum and a list.
pub fn is_same_answer(said: &str, answer: &str) -> Option<bool> {
    let words = |text: &str| -> Vec<String> {
        let parts = text.split(|letter: char| letter.is_whitespace() || "\"'[],".contains(letter));
        parts.filter(|part| !part.is_empty()).map(str::to_lowercase).collect()
    };
    let (said, answer) = (words(said), words(answer));
    match said == answer {
        true => Some(true),
        false => (said.len() == 1 && answer.len() == 1).then_some(false),
    }
}

/// Splits a prediction such as `n2, 40% sure` into the answer and the rest.
fn without_confidence(said: &str) -> &str {
    let is_confidence =
        |end: &str| end.trim().strip_suffix("% sure").is_some_and(|number| number.parse::<u8>().is_ok());
    said.rsplit_once(',').filter(|(_, end)| is_confidence(end)).map_or(said, |(answer, _)| answer).trim()
}
