//! The content of the dock: the introduction, a question, an answer, the changes that the user can make now, or the
//! failure of the protocol's code.

use super::Model;
use super::layout::is_picture;
use super::mode::Mode;
use crate::background::Purpose;
use crate::branches::FIXED;
use crate::branches::manual_actions::Situation;
use crate::branches::picker::Topic;
use crate::input::{self, Action, Binding, Context, Does};
use crate::pane::{Pane, Tone};
use crate::questions::card::{answer_lines, question_lines};
use crate::text::{Line, grid, in_columns, line, paragraph};
use pessimist_explore::experiments::stop_requests;
use pessimist_node::HandlerFailure;
use pessimist_scenario::Picture;
use std::ops::Range;

#[derive(Default)]
pub struct Dock {
    pub title: String,
    pub lines: Vec<Line>,
    /// Whether this is the introduction, before which there is no story to show.
    pub is_first: bool,
    pub buttons: Vec<Button>,
}

/// A part of a dock's line that the mouse can press.
pub struct Button {
    pub line: usize,
    pub columns: Range<usize>,
    pub action: Action,
}

impl Dock {
    /// Returns the number of lines that it needs with its title.
    pub fn height(&self) -> u16 {
        u16::try_from(self.lines.len() + 1).unwrap_or(u16::MAX)
    }
}

/// The words in place of an answer whose runs the user has stopped.
pub const STOPPED: &str = "The runs for the answer were stopped: Q starts them again.";

/// Returns the dock for a width in columns; `None` if there is nothing to show in it.
pub fn dock(model: &Model, picture: &Picture, room: usize) -> Option<Dock> {
    let (title, lines) = match (&model.mode, model.answer) {
        (Mode::Question(panel), _) => {
            let question = &model.quiz.item(panel.number).question;
            ("PREDICT".to_owned(), question_lines(question, panel.choice, panel.selected, room))
        }
        (Mode::Menu(Context::Edits), _) if model.show.futures.is_none() => {
            ("BREAK".to_owned(), paragraph(FIXED, Tone::Plain, room))
        }
        (Mode::Menu(Context::Edits), _) => {
            let name = model.trace().cluster().name(model.focus());
            return Some(Dock {
                title: format!("BREAK {name}, after {}", model.cursor),
                ..changes(model, picture, room)
            });
        }
        (Mode::Picking(picker), _) => return Some(super::picker::dock(model, picker, room)),
        (_, Some(number)) => {
            let meanwhile = model.job(Purpose::Answer(number)).map_or(STOPPED.to_owned(), |job| job.progress());
            ("THE ANSWER".to_owned(), answer_lines(model.quiz.item(number), &meanwhile, room))
        }
        _ if model.pane == Pane::Picture && model.cursor == model.last_event() && failure(model).is_some() => {
            let lines = failure(model)?.lines().flat_map(|text| paragraph(text, Tone::Bad, room)).collect();
            ("THE PROTOCOL'S CODE HAS FAILED".to_owned(), lines)
        }
        _ if model.is_at_beginning() && is_picture((model.inspector, model.pane)) => {
            return Some(introduction(model, room));
        }
        _ => return None,
    };
    Some(Dock { title, lines, ..Dock::default() })
}

/// Describes the failure of the protocol's code, if the run has ended with one.
pub fn failure(model: &Model) -> Option<String> {
    let panic = model.show.session.panic()?;
    let place = panic.place.as_ref().map_or(String::new(), |place| format!("\n  {place}"));
    Some(match &panic.failure {
        HandlerFailure::Program(failure) => failure.describe(None),
        HandlerFailure::Panic(_) => panic.failure.describe() + &place,
    })
}

fn introduction(model: &Model, room: usize) -> Dock {
    let show = &model.show;
    let lines = [
        paragraph(&model.show.lesson.introduction, Tone::Plain, room),
        paragraph(&show.look, Tone::Bold, room),
        paragraph("Press Enter for the next line of the story, or Space to watch.", Tone::Moving, room),
    ];
    // Beside the picture there is room for blank lines between the paragraphs.
    let gap = vec![Line::new(); usize::from(room + 2 < usize::from(model.size.0))];
    let title = if show.title.is_empty() { &show.name } else { &show.title };
    Dock { title: title.clone(), lines: lines.join(&gap[..]), is_first: true, buttons: Vec::new() }
}

/// Number of rows from which on the menu of changes uses several columns.
const MENU_ROWS: usize = 6;

fn changes(model: &Model, picture: &Picture, room: usize) -> Dock {
    let situation = model.situation(picture);
    let offered: Vec<&Binding> =
        input::bindings(Context::Edits).filter(|binding| is_offered(model, &situation, binding)).collect();
    let cell = |binding: &Binding| {
        [line(format!("{} ", input::names(binding)), Tone::Bold), line(binding.help, Tone::Plain)].concat()
    };
    let cells: Vec<Line> = offered.iter().copied().map(cell).collect();
    let (rows, width) = grid(&cells, room, MENU_ROWS);
    let buttons = offered.iter().enumerate().filter_map(|(index, binding)| {
        let Does::Act(action) = binding.does else { return None };
        let start = index / rows * width;
        Some(Button { line: index % rows, columns: start..start + width, action })
    });
    Dock { lines: in_columns(&cells, room, MENU_ROWS), buttons: buttons.collect(), ..Dock::default() }
}

/// Returns whether the menu of changes lists a key. The footer has those that select a node or close the menu.
fn is_offered(model: &Model, situation: &Situation, binding: &Binding) -> bool {
    let is_branch = model.branches.here() > 0;
    let has_branches = model.branches.tree().len() > 1;
    match binding.does {
        _ if !binding.short.is_empty() => false,
        Does::Act(Action::Do(action)) => situation.allows(action),
        Does::Act(Action::Pick(Topic::Message(_))) => !situation.picture.messages.is_empty(),
        Does::Act(Action::Pick(Topic::Sides)) => situation.picture.nodes.len() > 1,
        Does::Act(Action::Pick(Topic::Faults)) => model.show.lesson.scenario.as_ref().is_some_and(|it| {
            !it.fault_entries().is_empty() || stop_requests(it, model.trace(), model.cursor).is_some()
        }),
        Does::Act(Action::GoOn) => model.can_go_on(),
        Does::Act(Action::Act) => model.has_moves(),
        Does::Act(Action::Show(Pane::Branches)) => has_branches || !model.earlier_branches.is_empty(),
        Does::Act(Action::Show(_) | Action::AskFile | Action::AskName | Action::Delete) => is_branch,
        Does::WithDigit(_) => has_branches,
        _ => false,
    }
}
