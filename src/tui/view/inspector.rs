//! The panel below the events: on the left the event at the cursor, on the right the selected node after that event.

use super::paint::Canvas;
use super::{code, rules};
use crate::model::Model;
use crate::model::dock::failure;
use crate::model::layout::within;
use crate::model::scene::Scene;
use crate::pane::{Pane, Tone};
use crate::picture::pieces::{BETWEEN, Moment, pieces};
use crate::rules::{RuleRows, are_routine, fit, main_height, summary};
use crate::text::{cut, wrap};
use crate::timeline::words::event_words;
use crate::timeline::{clock, offset, reading};
use crate::{pace, panes};
use pessimist_node::{EventId, SimSpan, SimTime};
use pessimist_report::Kind;
use pessimist_trace::{Change, Influence, Instants, count_of, long_span, tree_of, width};
use ratatui::layout::Rect;
use ratatui::style::Style;

/// Maximum number of effects to list; the others are counted.
const EFFECTS_LISTED: usize = 8;

/// The text of a value without content.
const NOTHING: &str = "{}";

/// Maximum width of a field's old and new value if there is little room.
const BRIEF: usize = 14;

/// Minimum height at which causes and effects are described; on a lower panel, only their numbers are shown.
const ROOMY: u16 = 8;

pub fn draw(canvas: &mut Canvas<'_>, model: &Model, scene: &Scene) {
    let Some(area) = scene.layout.inspector else { return };
    match (model.pane, model.code.at(model.cursor)) {
        (Pane::Event, _) => draw_event(canvas, model, scene, area),
        (Pane::Code, Some(Ok(step))) => code::draw(canvas, model, scene, step, area),
        (Pane::Code, found) => {
            draw_event(canvas, model, scene, Rect { height: area.height - 1, ..area });
            let why = found.and_then(|found| found.as_ref().err());
            let text = why.map_or("looking for the code …".to_owned(), |why| format!("No code: {why}"));
            canvas.text(1, area.bottom() - 1, area.width - 1, &text, canvas.bold());
        }
        (Pane::Rules, _) => rules::draw(canvas, model, scene, area),
        _ => draw_pane(canvas, model, scene, area),
    }
}

fn draw_event(canvas: &mut Canvas<'_>, model: &Model, scene: &Scene, area: Rect) {
    let left = area.width * 11 / 20;
    canvas.fill(Rect { height: 1, ..area }, '─', canvas.faint());
    canvas.text(
        1,
        area.y,
        left - 2,
        &format!(" {} {} ", model.cursor, event_words(model.trace(), model.cursor)),
        canvas.bold(),
    );
    let pinned = if model.pinned.is_some() { ", 0 unpins" } else { "" };
    let name = model.trace().cluster().name(model.focus());
    let heading = format!(" {name} after {}{pinned} ", model.cursor);
    canvas.text(left, area.y, area.width - left - 1, &heading, canvas.bold());
    let event = Rect::new(1, area.y + 1, left - 2, area.height - 1);
    let node = Rect::new(left + 1, area.y + 1, area.width - left - 1, area.height - 1);
    let roomy = area.height >= ROOMY;
    let EventColumn { lines, end_of_rules, has_all_rules } = about_event(canvas, model, scene, event, roomy);

    let free = usize::from(area.width - left).saturating_sub(heading.chars().count() + 1);
    if let Some(offer) = event_offers(model, scene, has_all_rules).iter().find(|offer| offer.len() < free) {
        canvas.text_right(area.right() - 1, area.y, offer, canvas.faint());
    }

    column(canvas, event, &lines, model.scroll, end_of_rules);
    column(canvas, node, &about_node(canvas, model, scene, roomy), model.scroll, 0);
    for y in area.y + 1..area.bottom() {
        canvas.put(left - 1, y, '│', canvas.faint());
    }
}

/// Returns the offers for the title of the event's panel, the longest first. The first that fits is shown.
fn event_offers(model: &Model, scene: &Scene, has_all_rules: bool) -> Vec<String> {
    let raw = match model.shows_fields() {
        true if model.code.is_own() => " w: who wrote  d: code ",
        true => " w: who wrote  d: in words ",
        false => " d: raw ",
    };
    let rules = format!(" {} ", scene.rules.offer(has_all_rules));

    if scene.rules.lines.is_empty() {
        vec![raw.to_owned()]
    } else if has_all_rules {
        vec![format!("{rules}{raw}"), raw.to_owned()]
    } else {
        vec![format!("{rules}{raw}"), rules, " o u: more ".to_owned(), " o u ".to_owned()]
    }
}

/// Returns the offer in the title of a pane that says how to leave it.
pub fn leaving_offer(model: &Model) -> &'static str {
    if model.home == Pane::Picture { " Esc: back to the picture " } else { " o opens another " }
}

/// Draws any other pane, over the whole width.
fn draw_pane(canvas: &mut Canvas<'_>, model: &Model, scene: &Scene, area: Rect) {
    canvas.fill(Rect { height: 1, ..area }, '─', canvas.faint());
    let at = match pace::is_film(model) {
        true => model.instant(model.now()),
        false => model.cursor.to_string(),
    };
    let title = format!(" {} at {at} ", model.pane.title());
    canvas.text(1, area.y, area.width - 2, &title, canvas.bold());
    let offers = match model.pane {
        Pane::Picture if model.playing => " Space pauses ",
        Pane::Picture => " Space plays, Esc closes ",
        _ => leaving_offer(model),
    };
    canvas.text_right(area.right() - 1, area.y, offers, canvas.faint());
    let area = within(area);
    if model.pane == Pane::Picture {
        return;
    }
    let room = usize::from(area.width);
    let fit =
        |text: String, tone: Tone| if model.pane.is_table() && tone != Tone::Faint { cut(&text, room) } else { text };
    let lines: Lines = panes::lines(model, scene, room)
        .into_iter()
        .map(|(text, tone)| (fit(text, tone), canvas.toned(tone)))
        .collect();
    // Keep the scenario entry that takes effect next visible, unless the user scrolls.
    let scroll = match (model.pane, model.scroll) {
        (Pane::Source, 0) => {
            panes::next_line(model).map_or(0, |line| line.saturating_sub(usize::from(area.height) / 2))
        }
        (_, scroll) => scroll,
    };
    column(canvas, area, &lines, scroll, 0);
}

type Lines = Vec<(String, Style)>;

/// The left column of the event's panel.
struct EventColumn {
    lines: Lines,
    /// The number of rows up to the end of the step's rules.
    end_of_rules: usize,
    /// Whether all rules of the step are visible in full without scrolling.
    has_all_rules: bool,
}

/// Draws wrapped lines from the scroll position on. A mark at the end counts the lines that do not fit; it covers no text of the first
/// `uncovered` rows.
fn column(canvas: &mut Canvas<'_>, area: Rect, lines: &Lines, scroll: usize, uncovered: usize) {
    let room = usize::from(area.width);
    let wrapped: Lines =
        lines.iter().flat_map(|(text, style)| wrap(text, room, 2).into_iter().map(|line| (line, *style))).collect();
    let height = usize::from(area.height);
    let first = scroll.min(wrapped.len().saturating_sub(height));
    for (y, (line, style)) in (area.y..area.bottom()).zip(wrapped.iter().skip(first)) {
        canvas.text(area.x, y, area.width, line, *style);
    }
    let more = wrapped.len().saturating_sub(first + height);
    if more == 0 || height == 0 {
        return;
    }

    let last = first + height - 1;
    let free = if last < uncovered { room.saturating_sub(width(&wrapped[last].0)) } else { room };
    if let Some(mark) = [format!(" ] {more} more"), " ]".to_owned()].iter().find(|mark| width(mark) <= free) {
        canvas.text_right(area.right(), area.bottom() - 1, mark, canvas.faint());
    }
}

/// Describes the event at the cursor, with the rules of its step.
fn about_event(canvas: &Canvas<'_>, model: &Model, scene: &Scene, area: Rect, roomy: bool) -> EventColumn {
    let (trace, id, details) = (model.trace(), model.cursor, &scene.details);
    let mut lines = Lines::new();
    for mark in model.violations_at(id) {
        lines.push((format!("! BROKEN {}", mark.headline), canvas.bad()));
        lines.extend(mark.lines.iter().map(|line| (format!("  {line}"), canvas.plain())));
    }
    if let Some(text) = failure(model).filter(|_| id == model.last_event()) {
        lines.extend(format!("! {text}").lines().map(|line| (line.to_owned(), canvas.bad())));
    }
    let mut after_failures = lines.len();
    if id == model.show.start.unwrap_or(EventId(0)) && !model.show.look.is_empty() {
        lines.push((format!("LOOK OUT FOR  {}", model.show.look), canvas.bold()));
    }
    for item in model.quiz.items().iter().filter(|item| item.due(model.last_event()) == id) {
        lines.extend(item.verdict().map(|verdict| (format!("? {} {verdict}", item.question.text), canvas.plain())));
    }
    // A small panel has no room for all, and the rules say more than the numbers of causes and effects.
    let are_rules_first = !are_routine(&scene.rules.lines);
    if !roomy && !are_rules_first {
        lines.push((links(scene), canvas.plain()));
    }
    if model.cone {
        lines.push((influence(model, scene), canvas.bold()));
    }
    if model.cone && !model.gauges.has_stamps() {
        // The clock comes first, so that a small panel shows it too.
        lines.insert(0, (stamps(model), canvas.plain()));
        after_failures += 1;
    }
    let room = if roomy { 200 } else { BRIEF };
    // A change whose values have parts is unreadable without the raw state.
    let is_simple =
        |change: &&Change| [&change.before, &change.after].into_iter().flatten().all(|value| !value.contains('{'));
    let changes: Vec<&Change> = details.changes.iter().filter(|change| model.is_raw || is_simple(change)).collect();
    if let Some(words) = panes::message_words(model, scene).filter(|_| !model.is_raw) {
        lines.push((format!("{}: {words}", trace.name(id)), canvas.moving()));
    }
    let after_words = lines.len();
    if !roomy && are_rules_first {
        lines.push((links(scene), canvas.plain()));
    }
    lines.extend(changes.iter().map(|change| (panes::describe_change(change, room), canvas.bold())));
    if let hidden @ 1.. = details.changes.len() - changes.len() {
        lines.push((format!("{} in the raw state", count_of(hidden, "further change")), canvas.faint()));
    }
    if let Some(fact) = trace.fact(id).filter(|_| model.is_raw) {
        lines.push((format!("fact {}", tree_of(fact, trace.cluster())), canvas.plain()));
    }
    lines.extend(says(model, scene, roomy).into_iter().map(|line| (line, canvas.plain())));
    let after_content = if model.is_raw { lines.len() } else { after_words };
    if roomy {
        lines.extend(linked(model, scene).into_iter().map(|line| (line, canvas.plain())));
    }
    // The debugger counts events in its own way, which would contradict a protocol that has timestamps itself.
    if !model.cone && !model.gauges.has_stamps() && (model.is_raw || !model.knows_time()) {
        lines.push((stamps(model), canvas.faint()));
    }
    if !model.cone {
        lines.push((influence(model, scene), canvas.faint()));
    }

    with_rules(canvas, scene, lines, (after_failures, after_content), area)
}

/// Inserts the rules of the step into a column: after the event's content if the main rule is visible there, or else after the failures.
fn with_rules(
    canvas: &Canvas<'_>,
    scene: &Scene,
    mut lines: Lines,
    (after_failures, after_content): (usize, usize),
    area: Rect,
) -> EventColumn {
    let (room, height) = (usize::from(area.width), usize::from(area.height));
    let rules = &scene.rules.lines;
    let rows_before = |at: usize| lines[..at].iter().map(|(text, _)| wrap(text, room, 2).len()).sum::<usize>();

    // The lesson's hint or a long message must not push the main rule out of sight. Only that rule goes before them.
    let main = main_height(rules, room);
    let free = height.saturating_sub(rows_before(after_content));
    let at = if main <= free || are_routine(rules) { after_content } else { after_failures };
    let RuleRows { mut rows, left_out } = fit(rules, room, free.max(main));

    let end_of_rules = if rows.is_empty() { 0 } else { rows_before(at) + rows.len() };
    if !left_out.is_empty() && at == after_content {
        rows.push((summary(&left_out, &scene.rules, room), Tone::Faint));
    }
    lines.splice(at..at, rows.into_iter().map(|(row, tone)| (row, canvas.toned(tone))));
    EventColumn { lines, end_of_rules, has_all_rules: left_out.is_empty() && end_of_rules <= height }
}

/// Returns the raw content of the message or the timer, unless it is only a name.
fn says(model: &Model, scene: &Scene, roomy: bool) -> Vec<String> {
    let Some(message) = scene.details.message.as_ref().filter(|_| model.is_raw) else { return Vec::new() };
    let said = message.to_string();
    if said == NOTHING || said == model.trace().name(model.cursor) {
        return Vec::new();
    }
    let mut lines = if roomy { message.lines() } else { vec![said] };
    if let Some(first) = lines.first_mut() {
        *first = format!("content {first}");
    }
    lines
}

/// Lists the numbers of the causes and effects on one line.
fn links(scene: &Scene) -> String {
    let list = |ids: &[EventId]| {
        let listed = ids.iter().take(EFFECTS_LISTED).map(EventId::to_string).collect::<Vec<_>>().join(" ");
        match ids.len().saturating_sub(EFFECTS_LISTED) {
            0 if listed.is_empty() => "-".to_owned(),
            0 => listed,
            more => format!("{listed} +{more}"),
        }
    };
    format!("⇐ {}   ⇒ {}", list(&scene.details.causes), list(&scene.details.effects))
}

/// Describes each cause and effect on its own line.
fn linked(model: &Model, scene: &Scene) -> Vec<String> {
    let line = |arrow: char, id: EventId| format!("{arrow} {id} {}", event_words(model.trace(), id));
    let causes = scene.details.causes.iter().map(|&id| line('⇐', id));
    let effects = scene.details.effects.iter().take(EFFECTS_LISTED).map(|&id| line('⇒', id));
    let mut lines: Vec<String> = causes.chain(effects).collect();
    let more = scene.details.effects.len().saturating_sub(EFFECTS_LISTED);
    if more > 0 {
        lines.push(format!("⇒ and {more} more"));
    }
    lines
}

fn stamps(model: &Model) -> String {
    let (trace, id) = (model.trace(), model.cursor);
    if trace.node(id).is_none() {
        return "No logical time: no node sees an event on the network.".to_owned();
    }
    let names = trace.cluster().names().iter();
    let known = names.zip(trace.vector(id)).filter(|(_, count)| *count > 0);
    let vector = known.map(|(name, count)| format!("{name}:{count}")).collect::<Vec<_>>().join(" ");
    format!("Lamport {}; vector {vector}", trace.record(id).lamport())
}

/// Counts the past, future and concurrent events. Those that a question hides are left out.
fn influence(model: &Model, scene: &Scene) -> String {
    let Influence { past, future, concurrent } = scene.cones.counts;
    let ending = if model.limit() < model.events() { "so far" } else { "events" };
    format!("Past {past}, future {future}, concurrent {concurrent} {ending}")
}

fn about_node(canvas: &Canvas<'_>, model: &Model, scene: &Scene, roomy: bool) -> Lines {
    let picture = &scene.picture.nodes[model.focus().index()];
    let Some(state) = scene.details.state.as_ref().filter(|_| picture.badge.is_some()) else {
        let has_started = model.history.status(model.focus(), model.cursor).is_up;
        let text = match &picture.badge {
            None => "It is down: only its disk remembers.",
            Some(_) if has_started => "It crashes before this step ends.",
            Some(_) => "It has not started yet.",
        };
        return vec![(text.to_owned(), canvas.plain())];
    };
    let mut lines = Lines::new();
    if picture.paused {
        lines.push(("It is paused and does not know it.".to_owned(), canvas.bold()));
    }
    let words = in_words(model, scene);
    if !model.is_raw && !words.is_empty() {
        let words = if roomy { words } else { vec![words.join(BETWEEN)] };
        lines.extend(words.into_iter().map(|line| (line, canvas.plain())));
    } else if roomy {
        lines.extend(state.iter().map(|line| (line.clone(), canvas.plain())));
    } else {
        let fields = scene.details.fields.iter().map(|field| cut(field, BRIEF * 2)).collect::<Vec<_>>();
        lines.push((fields.join("; "), canvas.plain()));
    }
    for (timer, due) in &picture.timers {
        let when =
            due.map_or("is set".to_owned(), |due| format!("fires in {}", span(due.since(scene.picture.time).0)));
        // The only kind of timer of a protocol can be without a name.
        let timer = if timer.is_empty() { "its timer".to_owned() } else { format!("timer {timer}") };
        lines.push((format!("{timer} {when}"), canvas.plain()));
    }
    let not_durable = |writes| (format!("not durable yet: {}", count_of(writes, "write")), canvas.plain());
    lines.extend(Some(picture.unsynced).filter(|writes| *writes > 0).map(not_durable));
    let local = picture.local.filter(|_| !model.has_logged_times());
    let off = local.map(|local| (local, local.0.saturating_sub(scene.picture.time.0 as i64)));
    lines.push(match off {
        None => ("its clock and true time are unknown".to_owned(), canvas.faint()),
        Some((_, 0)) => return lines,
        Some((local, off)) => {
            let instants = model.trace().instants();
            let text = format!(
                "its clock shows {}: {} off true time",
                instants.with_unit(reading(instants, local)),
                offset(off)
            );
            (text, canvas.plain())
        }
    });
    lines
}

/// Describes the selected node as the picture does. Its timers and its clock have lines of their own.
fn in_words(model: &Model, scene: &Scene) -> Vec<String> {
    let node = model.focus().index();
    let pieces = pieces(&scene.gauges[node], Moment::new(model.trace(), &scene.picture, node));
    let shown = pieces.into_iter().filter(|piece| !matches!(piece.kind, Kind::Timer | Kind::Clock));
    let words: Vec<String> = shown.map(|piece| piece.line.into_iter().map(|(text, _)| text).collect()).collect();
    // A client that has asked for nothing has no gauge yet.
    if words.is_empty() { scene.knowledge.get(node).cloned().unwrap_or_default() } else { words }
}

/// Formats a span in milliseconds, or in larger units if it is long.
fn span(nanos: u64) -> String {
    if let Some(text) = long_span(SimSpan(nanos), 1_000_000_000) {
        return text;
    }
    match nanos {
        0..=9_999_999_999 => format!("{}.{} ms", nanos / 1_000_000, nanos / 100_000 % 10),
        _ => format!("{} s", clock(Instants::SHORT, SimTime(nanos))),
    }
}
