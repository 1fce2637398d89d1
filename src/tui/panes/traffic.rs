//! Messages in flight between nodes, and the clients' operations.

use crate::model::Model;
use crate::model::scene::Scene;
use crate::pane::{Said, Tone};
use pessimist_explain::internal::End;
use pessimist_node::EventId;
use pessimist_trace::{Cells, operation_words, outcome_words};

/// Returns the messages in flight at the cursor, the next to arrive first.
pub fn messages(model: &Model, scene: &Scene) -> Vec<Said> {
    let trace = model.trace();
    let name = |node| trace.cluster().name(node);
    let mut flights: Vec<_> = scene.picture.messages.iter().filter(|flight| flight.send.0 < model.limit()).collect();
    if flights.is_empty() {
        return vec![("No messages are in flight.".to_owned(), Tone::Plain)];
    }
    // The arrival times of messages would reveal the answers to some questions.
    let tells = model.quiz.waiting().is_none();
    if tells {
        flights.sort_by_key(|flight| (flight.due.is_none(), flight.due, flight.send));
    }
    let now = scene.picture.time;
    let mut lines = vec![(format!(" {:<8}{:<20}{:<14}{:<12}due", "sent", "message", "from > to", "age"), Tone::Bold)];
    for flight in flights {
        let due = match flight.due {
            Some(due) if tells => format!("in {:.1} ms", due.since(now).0 as f64 / 1e6),
            Some(_) => "hidden until the question".to_owned(),
            None => "when it is released".to_owned(),
        };
        let way = format!("{} > {}", name(flight.from), name(flight.to));
        let sent = now.since(trace.record(flight.send).time()).0 as f64 / 1e6;
        let line = format!(
            " {:<8}{:<20}{:<14}{:<12}{due}",
            flight.send.to_string(),
            trace.name(flight.send),
            Cells(&way),
            format!("{sent:.1} ms")
        );
        let concerns = [flight.from, flight.to].contains(&model.focus());
        lines.push((line, if concerns { Tone::Bold } else { Tone::Plain }));
    }
    lines.push(("bold: to or from the selected node; b d drops the message at the cursor".to_owned(), Tone::Faint));
    lines
}

/// Maximum number of operations to list before the cursor.
const AROUND: usize = 40;
/// Maximum number of operations to list after the cursor.
const LATER: usize = 2;

/// Returns a bar for each operation around the cursor, from its invocation to its end.
pub fn operations(model: &Model, width: usize) -> Vec<Said> {
    let (trace, limit) = (model.trace(), model.limit());
    let all = trace.operations();
    let seen = all.partition_point(|record| record.event.0 < limit);
    if seen == 0 {
        return vec![("No client has sent a request yet.".to_owned(), Tone::Plain)];
    }
    let here = all.partition_point(|record| record.event <= model.cursor).min(seen);
    let window = &all[here.saturating_sub(AROUND)..(here + LATER).min(seen)];
    let time = |id: EventId| model.overview.position(trace, id).0;
    let end_of = |id| model.history.end(trace, id).filter(|(event, _)| event.0 < limit);
    let begin = window.first().map_or(0, |record| time(record.event));
    let now = time(model.cursor);
    let latest = window.iter().map(|record| end_of(record.operation.id).map_or(now, |(event, _)| time(event))).max();
    let end = latest.unwrap_or(now).max(now).max(begin + 1);
    let label = 30;
    let room = width.saturating_sub(label + 26).max(8);
    let column =
        |time: u64| (u128::from(time.saturating_sub(begin)) * (room as u128 - 1) / u128::from(end - begin)) as usize;
    let broken: Vec<&String> =
        model.violations.iter().filter(|mark| mark.event.0 < limit).flat_map(|mark| &mark.lines).collect();
    let mut lines = Vec::new();
    for record in window.iter().rev() {
        let client = trace.node(record.event).map_or("?", |node| trace.cluster().name(node));
        let words = operation_words(trace, record.operation.id);
        let ended = end_of(record.operation.id);
        let (from, to) = (column(time(record.event)), ended.map_or(room - 1, |(event, _)| column(time(event))));
        let bar: String = (0..room)
            .map(|at| match at {
                _ if at == column(now) && (at < from || at > to) => '┊',
                _ if at < from || at > to => ' ',
                _ if at == from => '├',
                _ if at == to && ended.is_some() => '┤',
                _ => '─',
            })
            .collect();
        let (result, tone) = match ended {
            None => ("no answer yet".to_owned(), Tone::Bold),
            Some((_, End::GaveUp)) => ("UNKNOWN: gave up".to_owned(), Tone::Bad),
            Some((_, End::Failed)) => ("failed".to_owned(), Tone::Bad),
            Some((_, End::Ok)) => {
                let returned = model.history.returned(trace, record.operation.id);
                let result =
                    returned.map_or(String::new(), |(_, outcome)| outcome_words(trace, record.operation.id, outcome));
                (
                    result.strip_prefix(&words).unwrap_or(&result).trim_start_matches([':', ' ']).to_owned(),
                    Tone::Plain,
                )
            }
        };
        let event = record.event.to_string();
        let is_named = broken.iter().any(|line| line.split(|c: char| !c.is_alphanumeric()).any(|word| word == event));
        let mark = if is_named { '!' } else { ' ' };
        let head = pessimist_trace::cut(
            &format!("{mark}{:<6} {:<6} {words}", record.event.to_string(), Cells(client)),
            label - 1,
            "…",
        );
        lines.push((format!("{:<label$}{bar}  {result}", Cells(&head)), if is_named { Tone::Bad } else { tone }));
    }
    let scale = format!(
        "{} to {}; ┊: the cursor; !: part of a violation",
        model.clock(pessimist_node::SimTime(begin)),
        model.instant(pessimist_node::SimTime(end))
    );
    lines.push((if model.knows_time() { scale } else { "in the order of the log".to_owned() }, Tone::Faint));
    lines.extend(broken.iter().map(|line| ((*line).clone(), Tone::Bad)));
    lines
}
