//! The contents of the panel below the events. Each is a pure function from the model to lines.

mod code;
mod rules;
mod tables;

pub use code::{CodePane, code_pane};
pub use rules::{RulesPane, rules_pane, scrolled_rules};

use super::model::Model;
use super::pane::{Pane, Said, Tone};
use crate::background::Purpose;
use crate::branches::Event;
use crate::model::scene::Scene;
use crate::questions::Standing;
use crate::text::Line;
use crate::timeline::words::{Weight, event_words, weight};
use pessimist_explain::sentence;
use pessimist_node::{EventId, Fact, Fault, Outcome, RuleUse, leader_words};
use pessimist_report::content_words;
use pessimist_report::diagram::Failure;
use pessimist_scenario::syntax;
use pessimist_trace::{Change, EventKind, cut, event_text, width as cells};

/// Returns the lines of the current pane for a width in columns. The event, the picture, the code and the rules are drawn elsewhere.
pub fn lines(model: &Model, scene: &Scene, width: usize) -> Vec<Said> {
    match model.pane {
        Pane::Event | Pane::Picture | Pane::Code | Pane::Rules => Vec::new(),
        Pane::Cluster => tables::table(model, scene),
        Pane::Knowledge => tables::knowledge(model, scene),
        Pane::Log => tables::logs(model, scene, width),
        Pane::Clocks => tables::clocks(model, scene, width),
        Pane::Messages => tables::messages(model, scene),
        Pane::Operations => tables::operations(model, width),
        Pane::Promises => promises(model),
        Pane::Source => source(model),
        Pane::Lesson => lesson(model),
        Pane::Branches => branches(model),
        Pane::Compare => comparison(model, width),
        Pane::Why => why(model),
        Pane::Narration => narration(model, scene),
    }
}

/// Describes the event at the cursor in one line, without the contents of its message, which the diagram has.
pub fn event_line(model: &Model) -> Line {
    let (trace, id) = (model.trace(), model.cursor);
    let number = (format!("{id} "), Tone::Faint);
    if id == model.booted && id.0 > 0 && trace.cluster().ids().all(|node| model.history.status(node, id).is_up) {
        return vec![number, ("all nodes have started".to_owned(), Tone::Plain)];
    }
    let is_named_moment = trace.fault(id).is_some_and(|record| record.fault == Fault::Mark);
    let tone = if weight(trace, id) == Weight::Alarm && !is_named_moment { Tone::Bad } else { Tone::Bold };
    vec![number, (event_words(trace, id), tone)]
}

/// Describes the content of the message that the cursor's event sends, delivers or loses, unless it has none.
pub fn message_words(model: &Model, scene: &Scene) -> Option<String> {
    let is_timer = model.trace().record(model.cursor).kind() == EventKind::TimerFired;
    scene.details.message.as_ref().filter(|_| !is_timer).map(content_words).filter(|words| !words.is_empty())
}

/// Describes a change of the node's state: the path, the old and the new value.
pub fn describe_change(change: &Change, room: usize) -> String {
    let short = |text: &str| cut(text, room, "…");
    match (&change.before, &change.after) {
        (Some(before), Some(after)) => format!("{}: {} → {}", change.path, short(before), short(after)),
        (None, Some(after)) => format!("{}: new {}", change.path, short(after)),
        (Some(before), None) => format!("{}: {} → removed", change.path, short(before)),
        (None, None) => change.path.clone(),
    }
}

/// Returns the state of each checked property at the cursor, with later violations that are not hidden.
pub fn promises(model: &Model) -> Vec<Said> {
    let mut lines = Vec::new();
    for (name, description) in &model.show.promises {
        let broken =
            model.violations.iter().find(|mark| mark.property.name() == name && mark.event.0 < model.limit());
        let (standing, tone) = match broken {
            Some(mark) if mark.event <= model.cursor => (format!("! BROKEN at {}", mark.event), Tone::Bad),
            Some(mark) => (format!("  holds so far; broken later, at {}", mark.event), Tone::Bold),
            None => ("  holds so far".to_owned(), Tone::Good),
        };
        lines.push((format!("{standing:<18} {name}: {description}"), tone));
    }
    for mark in model.violations.iter().filter(|mark| mark.event <= model.cursor) {
        lines.push((format!("! {} {}", mark.event, mark.headline), Tone::Bad));
        lines.extend(mark.lines.iter().map(|line| (format!("    {line}"), Tone::Plain)));
    }
    for failure in model.failures_reached().filter(|failure| failure.kind != Failure::VIOLATION) {
        lines.push((format!("! {}", failure.text), Tone::Bad));
    }
    if lines.is_empty() {
        lines.push(("No properties are checked here: the scenario does not list any.".to_owned(), Tone::Plain));
    }
    lines
}

/// Returns the scenario's text, with a mark on the entry that takes effect next.
pub fn source(model: &Model) -> Vec<Said> {
    if model.show.source.is_empty() {
        return vec![("This run has no scenario.".to_owned(), Tone::Plain)];
    }
    let marked = next_line(model);
    let line = |(index, text): (usize, &str)| match Some(index) == marked {
        true => (format!("> {text}"), Tone::Bold),
        false => (format!("  {text}"), Tone::Plain),
    };
    model.show.source.lines().enumerate().map(line).collect()
}

/// Returns the line of the entry in `faults` or `workload` that takes effect next after the cursor. The entry is found by its label,
/// or by its instant if it has no label. Returns `None` if it is not certain.
pub fn next_line(model: &Model) -> Option<usize> {
    let trace = model.trace();
    if model.hides_events() {
        return None;
    }
    let fault = trace.faults().iter().find(|record| record.event > model.cursor && !record.ends);
    let index = trace.operations().partition_point(|record| record.event <= model.cursor);
    let operation = trace.operations().get(index);
    let is_fault = match (fault, operation) {
        (Some(fault), Some(operation)) => fault.event < operation.event,
        (fault, _) => fault.is_some(),
    };
    let (list, label, event) = match is_fault {
        true => ("faults", fault?.label.as_deref(), fault?.event),
        false => ("workload", operation?.label.as_deref(), operation?.event),
    };
    let tree = syntax::parse(&model.show.source).ok()?;
    let syntax::Kind::List(entries) = &tree.field(list)?.value.kind else { return None };
    let text = |node: &syntax::Node| model.show.source.get(node.span.clone()).unwrap_or_default();
    let labelled =
        label.and_then(|label| entries.iter().find(|entry| text(entry).contains(&format!("label: {label:?}"))));
    let at = pessimist_node::SimSpan(trace.record(event).time().0);
    let timed = entries.iter().find(|entry| text(entry).contains(&format!("at: \"{at}\"")));
    let only = (entries.len() == 1).then(|| &entries[0]);
    let entry = labelled.or(timed).or(only)?;
    Some(model.show.source[..entry.span.start].matches('\n').count())
}

/// Returns the lesson's text, and the questions so far with the user's answers.
pub fn lesson(model: &Model) -> Vec<Said> {
    let mut lines: Vec<Said> = Vec::new();
    for (index, text) in model.show.paragraphs.iter().enumerate() {
        lines.push((text.clone(), if index == 0 { Tone::Bold } else { Tone::Plain }));
    }
    for item in model.quiz.items() {
        let question = &item.question;
        if let Some(verdict) = item.verdict() {
            lines.push((format!("? {} {verdict}", question.text), Tone::Bold));
            lines.push((format!("  {}", question.because), Tone::Plain));
        } else if let Some(said) = item.prediction() {
            lines.push((format!("? {} {said}.", question.text), Tone::Bold));
        } else if item.standing == Standing::Skipped {
            lines.push((format!("? {} (skipped)", question.text), Tone::Faint));
        }
    }
    if lines.is_empty() {
        lines.push(("This run has no lesson.".to_owned(), Tone::Plain));
    }
    lines
}

/// Returns the answer to the last "why" or "why not" question.
pub fn why(model: &Model) -> Vec<Said> {
    let Some((event, answer)) = &model.why else {
        let answer = "w explains why the event at the cursor happened, W why something has not.";
        return vec![(model.job(Purpose::Key).map_or(answer.to_owned(), |job| job.progress()), Tone::Plain)];
    };
    let mut lines = answer.clone();
    if *event != model.cursor {
        lines.push((format!("the cursor is now on {}: w explains that event", model.cursor), Tone::Faint));
    }
    lines
}

pub fn why_lines(lines: Vec<String>) -> Vec<Said> {
    let tone = |index: usize| if index == 0 { Tone::Bold } else { Tone::Plain };
    lines.into_iter().enumerate().map(|(index, line)| (line, tone(index))).collect()
}

pub fn branches(model: &Model) -> Vec<Said> {
    let branches = &model.branches;
    let row = |(number, depth): (usize, usize)| {
        let branch = branches.get(number);
        let mark = if number == branches.here() { '›' } else { ' ' };
        let own = branch.edits.last().map_or(String::new(), |edit| format!("  {}: {}", edit.after, edit.words));
        let tone = if number == branches.here() { Tone::Bold } else { Tone::Plain };
        (format!("{mark}{}{} {}{own}", "  ".repeat(depth), number, branch.name), tone)
    };
    let mut lines: Vec<Said> = branches.tree().into_iter().map(row).collect();
    let help = match lines.len() {
        1 => "b changes this run by hand, which creates a branch",
        _ => "b then: 0-9 goes to a branch, = compares, s saves, n names, D deletes; u undoes, U redoes",
    };
    lines.push((help.to_owned(), Tone::Faint));
    if let Some(file) = &branches.current().file {
        lines.push((format!("saved in {file}"), Tone::Faint));
    }
    if !model.earlier_branches.is_empty() {
        lines.push(("Kept from earlier sessions, the latest first:".to_owned(), Tone::Bold));
    }
    for (changes, command) in &model.earlier_branches {
        lines.extend([(format!("  {changes}"), Tone::Plain), (format!("    {command}"), Tone::Faint)]);
    }
    lines
}

/// Minimum width for two runs side by side. On a narrower screen, one is below the other.
const SIDE_BY_SIDE: usize = 76;

/// Maximum number of events to show from each run, starting at the cursor's instant or at the point where the runs diverge.
const SHOWN: usize = 60;

fn comparison(model: &Model, width: usize) -> Vec<Said> {
    let Some(comparison) = &model.comparison else {
        return vec![("Press b to change this run; then this panel compares both runs.".to_owned(), Tone::Plain)];
    };
    let names = [comparison.other, model.branches.here()].map(|number| model.branches.get(number).name.clone());
    let trace = model.trace();
    let parted = event_words(trace, comparison.parted);
    let mut lines = vec![(format!("Both runs are the same up to {} ({parted}).", comparison.parted), Tone::Bold)];
    let from = match model.cursor > comparison.parted {
        true => trace.record(model.cursor).time().0,
        false => 0,
    };
    let shown = comparison.sides.each_ref().map(|side| {
        let first = side.partition_point(|event| event.time < from);
        side[first..].iter().take(SHOWN).collect::<Vec<_>>()
    });
    let describe = |event: &Event, own: char| {
        let mark = match event.shared {
            Some(true) => '=',
            Some(false) => '~',
            None => own,
        };
        format!("{mark} {} {} {}", model.clock(pessimist_node::SimTime(event.time)), event.id, event.words)
    };
    if width < SIDE_BY_SIDE {
        for ((name, side), own) in names.iter().zip(&shown).zip(['-', '+']) {
            lines.push((format!("IN {}", name.to_uppercase()), Tone::Bold));
            let tone = |event: &Event| if event.shared == Some(true) { Tone::Plain } else { Tone::Bold };
            lines.extend(side.iter().map(|event| (describe(event, own), tone(event))));
        }
        return lines;
    }
    let half = (width - 3) / 2;
    let cell = |text: &str| {
        let text = cut(text, half, "…");
        let blank = half.saturating_sub(cells(&text));
        format!("{text}{}", " ".repeat(blank))
    };
    lines.push((format!("{} │ {}", cell(&names[0]), names[1]), Tone::Bold));
    // Merge both runs by time, so that events at the same instant are on the same line.
    let (mut left, mut right) = (shown[0].iter().peekable(), shown[1].iter().peekable());
    loop {
        let times = (left.peek().map(|event| event.time), right.peek().map(|event| event.time));
        let (a, b) = match times {
            (None, None) => break,
            (Some(a), Some(b)) if a == b => (left.next(), right.next()),
            (Some(a), Some(b)) if a < b => (left.next(), None),
            (Some(_), None) => (left.next(), None),
            _ => (None, right.next()),
        };
        let text = |event: Option<&&&Event>, own: char| event.map_or(String::new(), |event| describe(event, own));
        let is_shared = [a, b].into_iter().flatten().all(|event| event.shared == Some(true));
        let line = format!("{} │ {}", cell(&text(a.as_ref(), '-')), text(b.as_ref(), '+'));
        lines.push((cut(&line, width, "…"), if is_shared { Tone::Plain } else { Tone::Bold }));
    }
    lines.push(("= in both   ~ in both, at another time   - only left   + only right".to_owned(), Tone::Faint));
    lines
}

/// Maximum number of earlier turning points to repeat.
const TURNS: usize = 12;

/// Maximum number of earlier turning points to search for those that are not routine.
const LOOKED_AT: usize = 2000;

/// Returns the state at the cursor in full sentences, for a screen reader: the newest event first, and nothing after the cursor.
fn narration(model: &Model, scene: &Scene) -> Vec<Said> {
    let (trace, cursor) = (model.trace(), model.cursor);
    let at = match model.knows_time() {
        true => format!(", at {}", trace.aloud(cursor)),
        false => String::new(),
    };
    let mut lines = vec![(format!("Now, event {}{at}: {}", cursor.0, sentence(&said(model, cursor))), Tone::Bold)];
    for mark in model.violations_at(cursor) {
        lines.push((sentence(&format!("Here a property is broken: {}", mark.headline)), Tone::Bad));
    }
    for failure in model.failures_reached().filter(|failure| failure.kind != Failure::VIOLATION) {
        lines.push((sentence(&failure.text), Tone::Bad));
    }
    for rule in &scene.rules.lines {
        lines.push((sentence(&rule.text), if rule.usage == RuleUse::Breaks { Tone::Bad } else { Tone::Plain }));
    }
    let plain = |text: String| (sentence(&text), Tone::Plain);
    for change in &scene.details.changes {
        let field = change.path.replace(['.', '_'], " ");
        lines.push(plain(match (&change.before, &change.after) {
            (Some(before), Some(after)) => format!("{field} changes from {before} to {after}"),
            (None, Some(after)) => format!("{field} is new: {after}"),
            (_, None) => format!("{field} is removed"),
        }));
    }
    for cause in scene.details.causes.iter().rev() {
        lines.push(plain(format!("Because of event {}: {}", cause.0, said(model, *cause))));
    }
    lines.push(plain(format!("The selected node is {}", standing(model, scene))));
    let turns = model.zoom.turns_before(cursor).take(LOOKED_AT);
    let mut turns = turns.filter(|turn| !is_routine(model, *turn)).take(TURNS).peekable();
    if turns.peek().is_some() {
        lines.push(("Before that, the newest event first.".to_owned(), Tone::Bold));
    }
    lines.extend(turns.map(|turn| plain(before(model, turn))));
    lines
}

/// Describes the selected node and its role.
fn standing(model: &Model, scene: &Scene) -> String {
    let node = model.focus();
    let name = model.trace().cluster().name(node);
    match scene.picture.nodes.get(node.index()) {
        Some(picture) if picture.paused => format!("{name}, which is paused"),
        Some(picture) => match &picture.badge {
            None if model.knows_time() => format!("{name}, which is down"),
            Some(badge) if !badge.role.is_empty() => {
                let words = leader_words(model.trace().cluster());
                let term = badge.term.map_or(String::new(), |term| format!(" in {}", words.numbered(term)));
                format!("{name}, {}{term}", badge.role)
            }
            _ => name.to_owned(),
        },
        None => name.to_owned(),
    }
}

fn before(model: &Model, turn: EventId) -> String {
    let trace = model.trace();
    match model.knows_time() {
        true => format!("At {}, event {}: {}", trace.aloud(turn), turn.0, said(model, turn)),
        false => format!("Event {}: {}", turn.0, said(model, turn)),
    }
}

/// Returns whether a turning point is a successful answer to a client, of which there are many.
fn is_routine(model: &Model, turn: EventId) -> bool {
    matches!(model.trace().fact(turn), Some(Fact::Returned { outcome: Outcome::Ok(_), .. }))
}

/// Describes an event: a fact in the words of the story, any other event in the words of its row.
fn said(model: &Model, id: EventId) -> String {
    match model.trace().fact(id) {
        Some(_) => event_text(model.trace(), id),
        None => event_words(model.trace(), id),
    }
}
