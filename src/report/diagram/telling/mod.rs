//! Tells a story or a reason as one diagram: as many of its beats as fit, each with the steps that it needs.
//!
//! | where | job |
//! |---|---|
//! | `selection` | finds the events that the beats need |
//! | `draft` | puts each caption into the row of its step, and finds the gaps |
//! | `tables` | writes states and quantities as tables |
//! | `../cells/page` | paints the rows |
//!
//! A row with a sentence stays at its own time, while others move up to share a row. A short lesson gets details only up to 45 lines, so that they
//! do not bury its point. Other stories get 60 lines, and the steps that decide a failure 80. No mark of a failure stands above a question.

mod draft;
pub(super) mod selection;
pub(crate) mod tables;

pub use draft::{Told, ToldRow};

use super::cells::Medium;
use super::model::Source;
use draft::Draft;
use pessimist_explain::{Beat, Chart, Importance};
use pessimist_node::{EventId, SortedSet};
use pessimist_trace::{Trace, count_of};
use std::ops::Range;

/// The lines of a reason on a screen of 24, which also has a command below it and a prompt.
pub const REASON_LINES: usize = 22;

/// Maximum number of events of a run that may be drawn whole. Our choice: more never fit on a page.
pub(crate) const MOST_WHOLE: u32 = 300;

/// The number of lines up to which a run is drawn whole, if the page has room. Our choice: a small screen.
const WHOLE_LINES: usize = 24;

/// The number of beats in a row that do not fit, after which no further one is tried.
const MOST_MISSES: usize = 12;

/// The number of the most important beats for which labels and changes are read. No screen has room for more.
const MOST_READ: usize = 60;

/// Says what happens among some events, apart from those that are drawn.
pub type Meanwhile<'a> = dyn Fn(Range<EventId>, &SortedSet<EventId>) -> Option<String> + 'a;

/// The numbers of lines up to which beats of each importance are added.
#[derive(Clone, Copy, Debug)]
pub struct Room {
    pub hinges: usize,
    pub turning_points: usize,
    pub details: usize,
}

impl Room {
    pub fn for_all(lines: usize) -> Self {
        Room { hinges: lines, turning_points: lines, details: lines }
    }
}

/// The content of a diagram, and the space that it may use.
pub struct Script<'a> {
    /// The most important one comes first.
    pub beats: &'a [Beat],
    /// The words for gaps. Only the story of a whole run has them, and only that is drawn whole if it is short.
    pub meanwhile: Option<&'a Meanwhile<'a>>,
    /// No later event is drawn, unless a beat has it.
    pub until: EventId,
    pub has_numbers: bool,
    /// Whether the notes of steps are left out, unless a beat has them.
    pub hides_prints: bool,
    pub room: Room,
    pub medium: Medium,
}

impl<'a> Script<'a> {
    /// Returns the script of a reason. One of its lines stays free for its heading.
    pub fn of_reason(chart: &'a Chart, lines: usize, medium: Medium) -> Self {
        Script {
            beats: &chart.beats,
            meanwhile: None,
            until: chart.request.event,
            has_numbers: !chart.request.is_story,
            hides_prints: chart.has_prints,
            room: Room::for_all(lines.saturating_sub(1)),
            medium,
        }
    }

    /// Returns the events whose contents the diagram may show.
    pub(super) fn candidates(&self, trace: &Trace) -> Vec<EventId> {
        let beats: Vec<&Beat> = self.beats.iter().take(self.room.hinges.max(MOST_READ)).collect();
        selection::events(trace, &beats, &self.whole_run(trace), &selection::pins(trace, &beats), self.until)
    }

    /// Returns the events of a short run up to its last beat. What follows has no point, such as heartbeats.
    fn whole_run(&self, trace: &Trace) -> Vec<EventId> {
        let last = self.beats.iter().flat_map(|beat| &beat.events).max().filter(|_| self.meanwhile.is_some());
        let end = last.map_or(0, |last| selection::end_of_step(trace, *last).0 + 1);
        (0..end).filter(|_| end <= MOST_WHOLE).map(EventId).collect()
    }
}

/// Draws as much of a script as fits. The first beat and each question are drawn in any case.
pub(super) fn tell(source: Source<'_>, script: &Script<'_>) -> Told {
    let draft = |beats: &[&Beat], background: &[EventId]| Draft::new(source, script, beats, background);
    let height = |beats: &[&Beat], background: &[EventId]| draft(beats, background).height();
    let all: Vec<&Beat> = script.beats.iter().collect();

    let up_to = |importance| all.iter().rposition(|beat| beat.importance <= importance).map_or(0, |last| last + 1);
    let (hinges, main) = (up_to(Importance::Hinge), up_to(Importance::TurningPoint));
    let Room { hinges: most, turning_points: usual, details: least } = script.room;

    let mut background = script.whole_run(source.trace);
    if !background.is_empty() && height(&all[..main], &background) > usual.min(least.max(WHOLE_LINES)) {
        background.clear();
    }

    // Less important beats are also taken if they need no further line, because their steps have rows already.
    let reached = |count: usize| height(&all[..count], &background);
    let room = if most == least { most } else { least.max(usual.min(reached(main))).max(most.min(reached(hinges))) };
    let fits = |beats: &[&Beat]| height(beats, &background) <= room;
    if room == usize::MAX || fits(&all) {
        return draft(&all, &background).finish();
    }

    let needed = all.iter().rposition(|beat| beat.has_question()).map_or(1, |last| last + 1).min(all.len());
    let counts: Vec<usize> = (needed + 1..all.len()).collect();
    let count = needed + counts.partition_point(|count| fits(&all[..*count]));

    // A later beat may still fit, because it is shorter. But in a story no detail takes the room that a main beat lacks.
    let last = if count < main && script.meanwhile.is_some() { main } else { all.len() };
    let mut chosen = all[..count].to_vec();
    let mut misses = 0;
    for beat in all[..last].iter().skip(count + 1) {
        chosen.push(beat);
        misses = if fits(&chosen) { 0 } else { misses + 1 };
        chosen.truncate(chosen.len() - misses.min(1));
        if misses == MOST_MISSES {
            break;
        }
    }
    draft(&chosen, &background).finish()
}

/// Draws a reason below its heading, which says what is left out.
pub(super) fn tell_reason(source: Source<'_>, chart: &Chart, script: &Script<'_>) -> Told {
    let mut told = tell(source, script);

    let hidden = told.count_hidden(source.trace, &chart.needed);
    let hidden = (hidden > 0).then(|| format!("{} not drawn", count_of(hidden, "more step")));
    let untested =
        chart.horizon.filter(|_| script.has_numbers).map(|it| format!("no budget to test steps before {it}"));
    told.remark = [hidden, untested].into_iter().flatten().reduce(|one, other| format!("{one}; {other}"));

    let remark = told.remark.as_ref().map_or_else(String::new, |remark| format!("  ({remark})"));
    let heading = format!("{}{remark}", chart.title);
    told.lines.splice(..0, (!heading.is_empty()).then_some(heading));
    told
}
