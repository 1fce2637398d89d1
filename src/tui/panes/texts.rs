//! Panes with text: promises, the scenario, the lesson, the cause of an event, branches.

use crate::model::Model;
use crate::pane::{Said, Tone};
use crate::questions::quiz::{Standing, verdict};
use pessimist_explain::CausalStep;
use pessimist_node::EventId;
use pessimist_scenario::syntax;

/// Returns the state of each checked property at the cursor, with later violations that are not hidden.
pub fn promises(model: &Model) -> Vec<Said> {
    let mut lines = Vec::new();
    for (name, description) in &model.show.promises {
        let broken = model
            .violations
            .iter()
            .find(|mark| mark.headline.split(':').next() == Some(name) && mark.event.0 < model.limit());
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
    if lines.is_empty() {
        lines.push(("No promises are checked here: the scenario does not list any.".to_owned(), Tone::Plain));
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
    if model.quiz.waiting().is_some() {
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
    for (index, text) in model.show.lesson.iter().enumerate() {
        lines.push((text.clone(), if index == 0 { Tone::Bold } else { Tone::Plain }));
    }
    for (question, standing) in model.quiz.put() {
        if let Some(verdict) = verdict(question, standing) {
            lines.push((format!("? {} {verdict}", question.text), Tone::Bold));
            lines.push((format!("  {}", question.because), Tone::Plain));
        } else if standing == Standing::Skipped {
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
        return vec![(answer.to_owned(), Tone::Plain)];
    };
    let mut lines = answer.clone();
    if *event != model.cursor {
        lines.push((format!("the cursor is now on {}: w explains that event", model.cursor), Tone::Faint));
    }
    lines
}

/// Formats the causal story of an event.
pub fn story(event: EventId, steps: &[CausalStep]) -> Vec<Said> {
    let mut lines = vec![(format!("WHY {event}"), Tone::Bold)];
    for step in steps {
        let note = step.note.as_ref().map_or(String::new(), |note| format!("   ({note})"));
        let tone = if step.event == event { Tone::Bold } else { Tone::Plain };
        lines.push((format!("  {:<7} {}{note}", step.event.to_string(), step.words), tone));
    }
    lines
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
    if let Some(file) = &branches.get(branches.here()).file {
        lines.push((format!("saved in {file}"), Tone::Faint));
    }
    lines
}
