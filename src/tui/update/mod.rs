//! Applies the user's actions to the model.

mod acting;
mod branches;
mod closing;
mod code;
pub mod export;
pub mod jobs;
mod movement;
mod picking;
mod prompt;
mod questions;
mod rules;
mod search;
mod story;
mod writes;

use crate::background::{Label, Purpose};
use crate::input::{Action, Does};
use crate::model::layout::is_picture;
use crate::model::mode::{Asks, Mode};
use crate::model::{Model, Out, SPEEDS};
use crate::pane::{Inspector, Pane};
use crate::view::{action_at, node_at};
use crate::{input, pace, panes};
use movement::{bookmark, go, target, travel, zoom};
use pessimist_explain::ChartRequest;
use pessimist_report::diagram::{Drawing, Medium};
use prompt::{NO_TIMES, TYPED_AT_MOST, ask, ask_why_not, in_prompt};
use std::time::Duration;

/// Applies one action. Every action is valid in every state of the model.
pub fn update(model: &mut Model, action: Action) {
    if let Action::Click(x, y) = action {
        return update(model, action_at(model, (x, y)).unwrap_or(Action::Press(x, y)));
    }
    if !matches!(action, Action::Tick | Action::Poll | Action::Resize(..)) {
        model.notice = None;
    }
    match action {
        Action::Poll => jobs::collect(model, Duration::ZERO),
        Action::Resize(width, height) => model.size = (width, height),
        Action::Quit => model.done = true,
        Action::OtherScript => {
            model.notice = Some("Keys are Latin letters: switch your keyboard. Ctrl-C quits.".to_owned())
        }
        Action::Suspend => model.outbox.push(Out::Suspend),
        _ => match &model.mode {
            Mode::Run if action == Action::Show(Pane::Why) && model.shows_fields() => {
                with_notice(model, writes::choose_field)
            }
            Mode::Run => in_run(model, action),
            Mode::Help { scroll } => in_help(model, action, *scroll),
            Mode::Prompt(prompt) => in_prompt(model, action, prompt.clone()),
            Mode::Menu(_) => in_menu(model, action),
            Mode::Palette { text, chosen } => in_palette(model, action, text.clone(), *chosen),
            Mode::Search(ongoing) if action == Action::Tick => search::continue_search(model, *ongoing),
            Mode::Search(ongoing) if action == Action::Close => search::stop_search(model, *ongoing),
            Mode::Until(until) if action == Action::Tick => search::continue_until(model, until.clone()),
            Mode::Until(until) if action == Action::Close => search::stop_until(model, &until.clone()),
            Mode::Search(_) | Mode::Until(_) => {}
            Mode::Acting(acting) => acting::in_moves(model, action, acting.clone()),
            Mode::Picking(picker) => picking::in_picker(model, action, picker.clone()),
            Mode::Question(panel) => questions::at_question(model, action, panel.clone()),
        },
    }
    questions::reveal(model);
    if is_picture((model.inspector, model.pane)) && !model.is_at_beginning() {
        story::request(model);
    }
    code::request(model);
    // A search changes nothing but the footer until it ends.
    if action != Action::Tick || !matches!(model.mode, Mode::Search(_) | Mode::Until(_)) {
        model.refresh();
    }
}

/// Waits for all jobs and applies their results, as if the user had waited before the next key.
#[cfg(test)]
pub fn settle(model: &mut Model) {
    while !model.jobs.is_empty() {
        jobs::collect(model, Duration::from_secs(1));
        update(model, Action::Poll);
    }
}

fn in_run(model: &mut Model, action: Action) {
    let count = model.count.take_if(|_| action != Action::Tick);
    if action == Action::Follow && jobs::stop(model) {
        return;
    }
    if count.is_none() && closing::apply(model, action) {
        return;
    }
    if action != Action::Tick {
        model.awaits_story = None;
        // Any key closes an answer. Esc does nothing else, and neither does Enter if the next answer is due at the same event.
        let is_due = model.quiz.unrevealed(model.last_event()).is_some_and(|(_, due)| due <= model.cursor);
        if model.answer.take().is_some() && (action == Action::Follow || action == Action::Enter && is_due) {
            return;
        }
    }
    // These keys change only the list of events, so they show it.
    let is_of_list =
        matches!(action, Action::Coarser | Action::Finer | Action::Cone | Action::Clocks | Action::Lanes);
    if is_of_list && is_picture((model.inspector, model.pane)) {
        show(model, model.usual_pane());
    }
    let is_time_up =
        count.is_none() && model.cursor == model.last_event() && !model.hides_events() && model.is_open_ended();
    match action {
        Action::Enter if is_time_up => {
            with_notice(model, |model| branches::go_on(model, |model| story::turn(model, true)))
        }
        Action::Next if is_time_up => {
            with_notice(model, |model| branches::go_on(model, |model| travel(model, Action::Next, None)))
        }
        Action::PlayOrPause if is_time_up => {
            with_notice(model, |model| branches::go_on(model, |model| model.playing = true))
        }
        Action::Digit(digit) => digit_typed(model, count, digit as u32),
        Action::Enter if count.is_some() => select(model, count),
        Action::Enter => story::turn(model, true),
        Action::PreviousLine => story::turn(model, false),
        Action::Raw => toggle_raw(model),
        Action::PlayOrPause => (model.playing, model.rest) = (!model.playing, 0),
        Action::Faster => change_speed(model, true),
        Action::Slower => change_speed(model, false),
        Action::Tick => tick(model),
        Action::NextNode => cycle(model, 1),
        Action::PreviousNode => cycle(model, model.trace().cluster().len() - 1),
        Action::Follow => close(model),
        Action::Inspector => {
            model.inspector = match model.inspector {
                Inspector::Small => Inspector::Large,
                Inspector::Large => Inspector::Away,
                Inspector::Away => Inspector::Small,
            }
        }
        Action::ScrollDown | Action::ScrollUp if code::scroll(model, action == Action::ScrollDown) => {}
        Action::ScrollDown | Action::ScrollUp if rules::scroll(model, action == Action::ScrollDown) => {}
        Action::ScrollDown => model.scroll = (model.scroll + 1).min(longest(model)),
        Action::ScrollUp => model.scroll = model.scroll.saturating_sub(1),
        Action::Coarser => zoom(model, true),
        Action::Finer => zoom(model, false),
        Action::Cone => toggle_cone(model),
        Action::Clocks => toggle_clocks(model),
        Action::Lanes => {
            model.by_sides = !model.by_sides;
            let notice =
                if model.by_sides { "lanes are grouped by partition" } else { "lanes are in the cluster's order" };
            model.notice = Some(notice.to_owned());
        }
        Action::AskTime if !model.knows_time() => model.notice = Some(NO_TIMES.to_owned()),
        Action::AskTime => ask(model, Asks::Time),
        Action::AskEvent => ask(model, Asks::Event),
        Action::AskText => ask(model, Asks::Text),
        Action::Press(x, y) => {
            model.playing = false;
            movement::press(model, (x, y));
        }
        Action::Copy => export::copy(model),
        Action::AskFrame => {
            ask(model, Asks::Frame);
            if let Mode::Prompt(prompt) = &mut model.mode {
                prompt.text = format!("frame-{}", model.cursor);
            }
        }
        Action::Theme => {
            model.show.theme = model.show.theme.next();
            model.notice = Some(format!("colours: {}", model.show.theme.name()));
        }
        Action::AskUntil => ask(model, Asks::Until),
        Action::AskWhyNot => ask_why_not(model),
        Action::Bookmark => bookmark(model),
        Action::NextFound => search::begin_search(model, true),
        Action::PreviousFound => search::begin_search(model, false),
        Action::Show(pane) => show(model, pane),
        Action::NextPane => next_pane(model),
        Action::Menu(context) => open(model, count, Mode::Menu(context)),
        Action::Palette => open(model, count, Mode::Palette { text: String::new(), chosen: 0 }),
        Action::Do(hand) => with_notice(model, |model| branches::act(model, hand)),
        Action::Act => with_notice(model, acting::open_moves),
        Action::Pick(topic) => with_notice(model, |model| picking::open(model, topic)),
        Action::GoOn => with_notice(model, |model| branches::go_on(model, |_| {})),
        Action::Undo => with_notice(model, |model| branches::step(model, false)),
        Action::Redo => with_notice(model, |model| branches::step(model, true)),
        Action::Branch(number) => with_notice(model, |model| branches::visit(model, number)),
        Action::Delete => with_notice(model, branches::delete),
        Action::Quiz => with_notice(model, questions::put_next),
        Action::AskName => ask(model, Asks::Name),
        Action::AskFile => ask(model, Asks::File),
        Action::Help => open(model, None, Mode::Help { scroll: 0 }),
        _ => {
            model.playing = false;
            travel(model, action, count);
        }
    }
}

/// Stops playing and opens a box over the run. A number that was typed before selects its node.
fn open(model: &mut Model, number: Option<u32>, mode: Mode) {
    if number.is_some() {
        select(model, number);
    }
    (model.playing, model.mode) = (false, mode);
}

/// Closes the error message or the open panel; if there is none, unpins the selected node.
fn close(model: &mut Model) {
    if model.mistake.take().is_some() {
        return;
    }
    match model.pane {
        pane if pane == model.usual_pane() => model.pinned = None,
        Pane::Picture => {
            show(model, model.usual_pane());
            model.notice = Some("every event has a row here; R shows the picture again".to_owned());
        }
        _ => show(model, model.home),
    }
}

/// Switches between states in words and their raw fields, which are in the event's panel.
fn toggle_raw(model: &mut Model) {
    model.is_raw = !model.is_raw || model.pane != Pane::Event;
    show(model, if model.is_raw { Pane::Event } else { model.usual_pane() });
    if model.is_raw {
        model.inspector = Inspector::Large;
    } else if model.inspector == Inspector::Large {
        model.inspector = Inspector::Small;
    }
}

/// Maximum repeat count that can be typed.
const COUNT_AT_MOST: u32 = 999_999_999;

fn digit_typed(model: &mut Model, count: Option<u32>, digit: u32) {
    if count.is_none() && digit == 0 {
        return model.pinned = None;
    }
    let count = count.unwrap_or(0).saturating_mul(10).saturating_add(digit).min(COUNT_AT_MOST);
    model.count = Some(count);
    model.notice =
        Some(format!("{count}: repeats the next movement; Enter selects node {count}; G goes to e{count}"));
}

fn toggle_cone(model: &mut Model) {
    model.cone = !model.cone;
    let notice = match model.cone {
        true => "past, future and concurrent events are marked, also in the time line above",
        false => "past and future are marked next to the rows only",
    };
    model.notice = Some(notice.to_owned());
}

fn toggle_clocks(model: &mut Model) {
    if !model.knows_time() || model.has_logged_times() {
        return model.notice = Some("the log of another system has no clocks".to_owned());
    }
    model.clocks = !model.clocks;
    let notice = if model.clocks { "each node's clock and its offset from true time" } else { "clocks are hidden" };
    model.notice = Some(notice.to_owned());
}

fn cycle(model: &mut Model, by: usize) {
    let cluster = model.trace().cluster();
    let next = (model.focus().index() + by) % cluster.len();
    model.pin(cluster.id(next));
}

fn select(model: &mut Model, number: Option<u32>) {
    let cluster = model.trace().cluster();
    let node = number.and_then(|number| (number as usize).checked_sub(1)).filter(|&index| index < cluster.len());
    match node {
        Some(index) => model.pin(cluster.id(index)),
        None => model.notice = Some(format!("there are {} nodes: type a number, then Enter", cluster.len())),
    }
}

/// Returns the maximum scroll position of the panel.
fn longest(model: &Model) -> usize {
    let details = model.scene.as_ref().map(|scene| &scene.details);
    details.map_or(0, |details| {
        let state = details.state.as_ref().map_or(0, Vec::len);
        let message = details.message.as_ref().map_or(0, |message| message.lines().len());
        (state + scene_lines(model)).max(details.changes.len() + message + details.effects.len() + 8)
    })
}

fn scene_lines(model: &Model) -> usize {
    let node = model.focus().index();
    model.scene.as_ref().and_then(|scene| scene.picture.nodes.get(node)).map_or(0, |node| node.timers.len() + 3)
}

// Playing.

fn change_speed(model: &mut Model, faster: bool) {
    let speed = if faster { model.speed + 1 } else { model.speed.saturating_sub(1) };
    model.speed = speed.min(SPEEDS.len() - 1);
    model.notice = Some(match pace::is_film(model) {
        true => format!("default speed {}", pace::times(model)),
        false => format!("{} events per second", SPEEDS[model.speed]),
    });
}

fn tick(model: &mut Model) {
    if !model.playing {
        return branches::reload(model);
    }
    pace::play(model, &mut |model| {
        if let Ok(next) = target(model, Action::Next) {
            go(model, next);
        }
    });
}

// Panels.

/// Applies the chosen action to the run. The menu stays open only while the user selects a node.
fn in_menu(model: &mut Model, action: Action) {
    if let Action::Press(x, y) = action {
        let node = model.scene.as_ref().and_then(|scene| node_at(model.trace().cluster(), scene, (x, y)));
        return node.into_iter().for_each(|node| model.pin(node));
    }
    if !matches!(action, Action::NextNode | Action::PreviousNode | Action::Tick) {
        model.mode = Mode::Run;
    }
    if action != Action::Close {
        in_run(model, action);
    }
}

fn in_palette(model: &mut Model, action: Action, mut text: String, mut chosen: usize) {
    let offered = input::palette(&text);
    match action {
        Action::Type(letter) if text.chars().count() < TYPED_AT_MOST => {
            text.push(letter);
            chosen = 0;
        }
        Action::Erase => {
            text.pop();
            chosen = 0;
        }
        Action::Next => chosen = (chosen + 1).min(offered.len().max(1) - 1),
        Action::Previous => chosen = chosen.saturating_sub(1),
        Action::Close => return model.mode = Mode::Run,
        Action::Enter => {
            model.mode = Mode::Run;
            return match offered.get(chosen).map(|binding| binding.does) {
                Some(Does::Act(Action::Quit)) => model.done = true,
                Some(Does::Act(action)) => in_run(model, action),
                _ => model.notice = Some(format!("no action matches {text:?}")),
            };
        }
        _ => {}
    }
    model.mode = Mode::Palette { text, chosen };
}

/// Shows content in the panel below, and opens the panel if it is hidden.
fn open_pane(model: &mut Model, pane: Pane) {
    if model.inspector == Inspector::Away {
        model.inspector = Inspector::Small;
    }
    // The picture fills the screen; every other pane shares it with the events.
    match (model.pane, pane) {
        (_, Pane::Picture) => model.inspector = Inspector::Large,
        (Pane::Picture, _) | (_, Pane::Code | Pane::Rules) => model.inspector = Inspector::Small,
        _ => {}
    }
    (model.pane, model.scroll) = (pane, 0);
    model.boxes.scrolled = None;
}

/// Opens a pane, and starts the work that its content needs.
fn show(model: &mut Model, pane: Pane) {
    open_pane(model, pane);
    match pane {
        Pane::Compare => with_notice(model, branches::compare),
        Pane::Why => with_notice(model, explain),
        _ if pane == Pane::Picture || pane == model.usual_pane() => model.home = pane,
        _ => {}
    }
}

/// Finds out why the event at the cursor happened, which can take many runs.
fn explain(model: &mut Model) -> Result<String, String> {
    jobs::require_idle(model)?;
    let event = model.cursor;
    model.why = None;
    let (columns, lines) = crate::model::layout::chart_size(model.size);
    let medium = Medium { columns: columns.into(), is_ascii: model.show.ascii, has_colour: false };
    jobs::start_on_run(model, Purpose::Key, Label::new(format!("explaining {event}"), "runs"), move |session| {
        let chart = session.chart(ChartRequest::new(event).without_steps());
        let lines =
            panes::why_lines(Drawing::from_session(session, "").tell_reason(&chart, lines.into(), medium).lines);
        jobs::finish(move |model| model.why = Some((event, lines)))
    });
    Ok(String::new())
}

fn next_pane(model: &mut Model) {
    let index = Pane::ALL.iter().position(|pane| *pane == model.pane).unwrap_or(0);
    show(model, Pane::ALL[(index + 1) % Pane::ALL.len()]);
}

fn in_help(model: &mut Model, action: Action, scroll: usize) {
    model.mode = match action {
        Action::ScrollDown => Mode::Help { scroll: (scroll + 5).min(200) },
        Action::ScrollUp => Mode::Help { scroll: scroll.saturating_sub(5) },
        Action::Close => Mode::Run,
        _ => Mode::Help { scroll },
    };
}

/// Stops playing, calls `act` and shows its message or its error as the notice, unless that is empty.
pub fn with_notice(model: &mut Model, act: impl FnOnce(&mut Model) -> Result<String, String>) {
    model.playing = false;
    let (Ok(notice) | Err(notice)) = act(model);
    if !notice.is_empty() {
        model.notice = Some(notice);
    }
}
