//! Two branches side by side.

use crate::branches::comparison::Event;
use crate::model::Model;
use crate::pane::{Said, Tone};
use crate::timeline::row::Row;
use crate::timeline::words::words;
use pessimist_trace::{cut, width as cells};

/// Minimum width for two runs side by side. On a narrower screen, one is below the other.
const SIDE_BY_SIDE: usize = 76;

/// Maximum number of events to show from each run, starting at the cursor's instant or at the point where the runs diverge.
const SHOWN: usize = 60;

pub fn lines(model: &Model, width: usize) -> Vec<Said> {
    let Some(comparison) = &model.comparison else {
        return vec![("Press b to change this run; then this panel compares both runs.".to_owned(), Tone::Plain)];
    };
    let names = [comparison.other, model.branches.here()].map(|number| model.branches.get(number).name.clone());
    let trace = model.trace();
    let parted = words(trace, Row { first: comparison.parted, last: comparison.parted });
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
