//! A whole run as a story: a line for each important event, and counts of routine events.
//!
//! A story is generated from the trace, and in a short lesson also from a replay. All protocols declare the same kinds of facts, so every protocol has a story. Each
//! event that deserves a line is a [`Moment`] with a weight. If there is no room for all moments, turning points of every section
//! are chosen first ([`page`]). Routine events are only counted. The story
//! uses true time and the end of the run, which no node knows, but says nothing that the trace does not show.
//!
//! A line says only what has happened by its time, so that it cannot give away the answer to a question below it. A line for a series
//! stands at the last event of the series, and totals stand at the end of the run. The one exception is the end of a fault that has no
//! line of its own: the line of the fault has it, unless a question comes in between.
//!
//! A [`Story`] is data: statements ([`says`]), and questions and verdicts ([`findings`]). [`beats`] prepares it for a diagram,
//! and [`printed`] writes the lines above and below that. [`narration`] writes it for speech and for the page.

mod beats;
mod fates;
mod findings;
mod moments;
mod narration;
mod page;
mod printed;
mod says;
mod summaries;

#[cfg(test)]
pub(crate) mod tests;

pub use findings::{Breach, Frequency, Judgement, Posed, RuleStep, Subject};
pub use moments::SHORT_LESSON;
pub use narration::{RuleStatement, Scene, Sentence};
pub use printed::{Printed, UNCHECKED_HEAD, UNJUDGED_HEAD, VERDICT_HEADS};

use crate::replay::Tape;
use crate::run_index::RunIndex;
use crate::words::{alternatives, op_kind};
use moments::{Class, Moment};
use page::{Page, Section, choices, fill};
use pessimist_node::{EventId, Fault, OperationId, SharedSort, SimTime, SortedMap, SortedSet};
use pessimist_trace::{as_sentence, count_of, idle_fault, plain};
use says::{Says, Trouble};
use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;
use summaries::{Often, Tally, fold, meanwhile, tallies};

/// Maximum number of lines of a story's moments, unless it is verbose: about one printed page.
const LINES: usize = 54;
/// Maximum number of lines of a verbose story, if its run has too many facts to tell all.
const LINES_VERBOSE: usize = 400;

/// Maximum number of operations for which a lesson needs no totals. Our choice.
const FEW_OPERATIONS: usize = 12;

/// Maximum number of kinds of operations that have their own totals, unless the story is verbose. Our choice.
const FEW_KINDS: usize = 3;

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
    pub questions: Vec<Posed>,
    /// Faults that exist from the start: a disk that lies, a clock that runs fast.
    pub from_start: Vec<Fault>,
    /// The verdicts on the promises and expectations.
    pub verdicts: Vec<Judgement>,
    /// The expectations that are neither met nor broken, each with the reason.
    pub unjudged: Vec<String>,
    /// Notes about expectations that are not met, faults that the protocol excludes, and faults that found no node.
    pub notes: Vec<String>,
    pub breaches: Vec<Breach>,
    /// The notes that the scenario expects. A shortened story keeps their lines.
    pub results: Vec<EventId>,
    /// The scenario's own introduction.
    pub intro: Option<String>,
    /// The chapter of the book that explains the run: `lesson 14, Paxos: the last seat`.
    pub chapter: Option<String>,
    /// The scenario's own sentences on what this run shows.
    pub lesson: Option<String>,
    /// Whether the trace may lack events, as the log of a service may. Then only a check can tell which writes are lost.
    pub is_partial: bool,
    /// The tape of a short lesson, with which the story finds the messages that matter.
    pub tape: Option<Arc<dyn Tape>>,
    /// The applications of rules that the story may tell, in the order of the run.
    pub rules: Vec<RuleStep>,
    /// The acknowledged writes that are lost; `None` if no check could determine them.
    pub lost: Option<BTreeSet<OperationId>>,
    /// Measurements of the run, such as latencies; empty if they are not to be shown.
    pub measures: String,
    pub digest: Option<String>,
    /// Commands to run next, ready to be pasted.
    pub next: Vec<String>,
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
    /// The user's answer, if there is one.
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

/// The kind of a line, which its colour or a symbol shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sign {
    None,
    /// Progress, or a repair.
    Progress,
    /// A fault, a broken rule or a violation.
    Trouble,
    Question,
}

impl Sign {
    pub fn symbol(self) -> char {
        match self {
            Sign::None => ' ',
            Sign::Progress => '*',
            Sign::Trouble => '!',
            Sign::Question => '?',
        }
    }
}

/// The moments of a run, and the choice of those for which there is room.
pub struct Story<'a> {
    teller: Teller<'a>,
    page: Page,
}

impl<'a> Story<'a> {
    /// Chooses the moments. If not all turning points fit, the story has fewer sections, because headings take lines as well.
    pub fn new(run: &'a RunIndex<'a>, input: &'a StoryInput) -> Self {
        let teller = Teller::new(run, input);
        Story { page: teller.page(), teller }
    }

    /// Says what happens among some events, apart from those that are `drawn`. Returns `None` if that is nothing.
    pub fn meanwhile(&self, events: Range<EventId>, drawn: &SortedSet<EventId>) -> Option<String> {
        meanwhile(self.teller.run, &self.teller.often, events, drawn)
    }
}

/// Returns every event that deserves a line, in order.
fn moments(run: &RunIndex<'_>, input: &StoryInput) -> Vec<Moment> {
    let mut moments = moments::collect(run, input);
    moments::from_start(run, &input.from_start, &mut moments);
    moments::breaches(run.trace, &input.breaches, &mut moments);
    moments::blame_last_break(input, &mut moments);
    for result in &input.results {
        moments::decisive(run.trace, *result, false, &mut moments);
    }
    for (number, posed) in input.questions.iter().enumerate() {
        question(run, number, posed, &mut moments);
    }
    // A question comes after everything that happened up to then, and before the event that answers it.
    moments.shared_sort_by_key(|moment| {
        (moment.at, matches!(moment.class, Class::Unanswered | Class::Fate | Class::Sum))
    });
    moments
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

/// Adds a question, and its answer if an event shows it.
fn question(run: &RunIndex<'_>, number: usize, posed: &Posed, moments: &mut Vec<Moment>) {
    let (asked, last) = (&posed.asked, EventId((run.trace.len() as u32).saturating_sub(1)));
    let mut text = plain(&posed.text());
    match asked.options.as_slice() {
        [] => {}
        options if options.iter().any(|option| option.contains(' ')) => {
            text += &format!(" ({})", plain(&options.join(" | ")))
        }
        options => text += &format!(" {}", as_sentence(run.trace.cluster(), &plain(&(alternatives(options) + "?")))),
    }
    let before = EventId(asked.before.0.saturating_sub(1)).min(last);
    moments
        .push(Moment::new(before, 200, Class::Question(number), Says::Quoted(text)).untimed().mark(Sign::Question));
    if let (Some(_), Some(shown)) = (&asked.answer, asked.shown) {
        moments::decisive(run.trace, shown, false, moments);
        moments.push(
            Moment::new(
                shown,
                199,
                Class::Answer,
                Says::Quoted(Posed { asked: Asked { answered: None, ..asked.clone() }, ..posed.clone() }.reveal("")),
            )
            .untimed()
            .mark(Sign::Question),
        );
    }
}

struct Teller<'a> {
    run: &'a RunIndex<'a>,
    often: Often,
    input: &'a StoryInput,
    moments: Vec<Moment>,
    /// For each moment the indexes of the moments that must be shown with it.
    causes: Vec<Vec<usize>>,
}

impl<'a> Teller<'a> {
    fn new(run: &'a RunIndex<'a>, input: &'a StoryInput) -> Self {
        let (moments, often) = (moments(run, input), Often::from_run(run));
        Teller { input, causes: causes(&moments), moments, often, run }
    }

    /// Chooses the sections, and the moments for which there is room.
    fn page(&self) -> Page {
        let limit = match self.input.verbose {
            true if moments::can_tell_all(self.run.trace) => usize::MAX,
            true => LINES_VERBOSE,
            false => LINES,
        };
        let mut best = None;
        for sections in choices(self.run, &self.input.stretches()) {
            let page = fill(self, sections, limit);
            // If only one section is left, use the undivided run instead, which is the last choice.
            let complete = page.sections.len() > 1 && page.tells_every_turning_point(self);
            best = Some(page);
            if complete {
                break;
            }
        }
        best.expect("the whole run is always a choice")
    }

    fn within(&self, section: &Section) -> Range<usize> {
        let before = |event: EventId| self.moments.partition_point(|moment| moment.at < event);
        before(section.from)..before(section.to)
    }

    fn about_times(&self) -> String {
        let unit = if self.run.trace.instants().are_seconds() { "in true seconds" } else { "true time" };
        format!("Times are {unit}, which no node can see.")
    }

    fn about_chapter(&self) -> Option<String> {
        self.input.chapter.as_ref().map(|chapter| format!("In the book: {chapter}"))
    }

    fn chosen_in(&self, section: &Section, page: &Page) -> Vec<usize> {
        page.chosen.range(self.within(section)).copied().collect()
    }

    /// Counts what has no line in a section: routine events, elections, and omitted lines. `how` is the way to see these.
    fn counts(&self, section: &Section, page: &Page, how: &str) -> Vec<String> {
        let shown =
            self.chosen_in(section, page).into_iter().flat_map(|index| &self.moments[index].ends).copied().collect();
        let omitted =
            self.within(section).filter(|index| !page.chosen.contains(index)).map(|index| &self.moments[index]);
        if self.run.trace.len() < moments::SMALL && omitted.clone().next().is_none() {
            // Every event has its line.
            return Vec::new();
        }
        let mut parts = fold(self.run, &self.often, section.from, section.to, &shown);
        let elections = omitted.clone().filter(|moment| moment.class == Class::Election).count();
        parts.extend((elections > 0).then(|| count_of(elections, "more election")));
        let lines: usize = omitted.map(|moment| moment.height(self.run.trace)).sum();
        parts.extend((lines > 0).then(|| count_of(lines, "more line") + how));
        parts
    }

    /// Returns the moment of a fault together with its end, if no line of the page shows that.
    fn with_end(&self, moment: &Moment, page: &Page) -> Option<Moment> {
        let end =
            self.run.trace.spells().end_of(moment.at).filter(|end| idle_fault(self.run.trace, *end).is_none())?;
        let shows = |index: &usize| self.moments[*index].at == end || self.moments[*index].covers.contains(&end);
        if page.chosen.iter().any(shows) || !self.input.stretches().are_same(moment.at, end) {
            return None;
        }
        let mut closed = Moment { height: OnceCell::new(), ..moment.clone() };
        for says in &mut closed.says {
            if let Says::Trouble(Trouble::Strikes { event, until, .. }) = says
                && *event == moment.at
            {
                *until = Some(end);
            }
        }
        Some(closed)
    }

    /// Returns a moment as it stands below its heading in speech, if that differs from the moment alone.
    fn in_section(&self, moment: &Moment, section: &Section, page: &Page) -> Option<Moment> {
        let closed = self.with_end(moment, page);
        let trace = self.run.trace;
        if !moment.is_cause() || !trace.fault(moment.at).is_some_and(|fault| section.is_titled_by(trace, fault)) {
            return closed;
        }
        let mut titled = Moment { height: OnceCell::new(), ..closed.unwrap_or_else(|| moment.clone()) };
        match titled.says.first_mut()? {
            Says::Trouble(Trouble::Strikes { is_titled, .. }) => *is_titled = true,
            first @ Says::Step(_) => {
                *first = Trouble::Strikes { event: moment.at, leads: None, until: None, is_titled: true }.into();
            }
            _ => {}
        }
        Some(titled)
    }

    /// Returns whether the story has the totals of its operations. A lesson with few operations has told each of them.
    fn has_totals(&self) -> bool {
        self.input.intro.is_none() || self.input.verbose || self.run.trace.operations().len() > FEW_OPERATIONS
    }

    /// Counts the operations by kind, or all together if there are many kinds.
    fn tallies(&self) -> SortedMap<&'static str, Tally> {
        let count = |kind_of| tallies(self.run, self.input.lost.as_ref(), self.input.is_partial, kind_of);
        let by_kind = count(op_kind);
        if by_kind.len() <= FEW_KINDS || self.input.verbose { by_kind } else { count(|_| "request") }
    }

    /// Returns the setting, unless the scenario's introduction stands in its place.
    fn setting(&self) -> Option<&str> {
        let is_shown = self.input.intro.is_none() || self.input.verbose;
        Some(self.input.setting.as_str()).filter(|setting| is_shown && !setting.is_empty())
    }

    /// Returns the questions whose answers have no line in the sections: those about the whole run, and about many runs.
    fn open_questions(&self) -> impl Iterator<Item = &Posed> {
        self.input.questions.iter().filter(|posed| posed.asked.shown.is_none() || posed.asked.answer.is_none())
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
