//! The lines between the picture's table and its diagram: a failure, faults of links, concurrent stamps, and the legend of logs.

use super::Model;
use super::links::link_faults;
use crate::pane::Tone;
use crate::picture::logs::Grid;
use crate::text::{Line, line};
use pessimist_explain::{CutLinks, distinct};
use pessimist_node::{EventId, Fact, Stamp};
use pessimist_report::diagram::partition;
use pessimist_report::{Gauge, log_of};
use ratatui::layout::Rect;

/// Minimum height of a diagram that spares a line for a legend, or for a blank.
const AMPLE: u16 = 10;
/// Number of events before the cursor among which concurrent stamps are sought. Our choice.
const STAMPS_WITHIN: u32 = 200;

/// Returns the remarks, which take the first lines of this area.
pub fn remarks(model: &Model, gauges: &[Vec<Gauge>], area: Rect) -> Vec<Line> {
    let failure = failure_words(model).map(|words| line(words, Tone::Alarm));
    let missing = model.samples.as_ref().and_then(|samples| samples.missing.first());
    let missing = missing.map(|words| line(format!(" {words}"), Tone::Doubtful));
    let cut = cut_links(model).map(|words| line(format!(" ░ {words}"), Tone::Doubtful));
    let faulty = link_faults(&model.history, model.trace().cluster(), model.cursor);
    let faulty = faulty.map(|words| line(format!(" ░ {words}"), Tone::Doubtful));
    let stamps = concurrent_stamps(model).map(|words| line(format!(" {words}"), Tone::Doubtful));
    let mut lines: Vec<Line> = [failure, missing, cut, faulty, stamps].into_iter().flatten().collect();

    let logs: Vec<_> = gauges.iter().filter_map(|own| log_of(own)).collect();
    let legend = Grid::new(&logs, usize::from(area.width)).legend();
    if area.height >= AMPLE + lines.len() as u16 && (lines.is_empty() || !legend.is_empty()) {
        lines.insert(0, line(format!(" {legend}"), Tone::Faint));
    }

    lines.truncate(usize::from(area.height));
    lines
}

fn failure_words(model: &Model) -> Option<String> {
    let mut failures = model.failures_reached();
    let text = model.dated_text(failures.next()?);
    Some(match failures.count() {
        0 => format!("! {text} "),
        more => format!("! {text} (o p: {more} more) "),
    })
}

/// Names the stamps of logical clocks that are concurrent with the last one.
fn concurrent_stamps(model: &Model) -> Option<String> {
    let trace = model.trace();
    let recent = (model.cursor.0.saturating_sub(STAMPS_WITHIN)..=model.cursor.0).map(EventId);
    let mut stamps = recent.filter_map(|id| match trace.fact(id)? {
        Fact::Stamped { stamp: stamp @ (Stamp::Number(_) | Stamp::Vector(_)), operation: None, .. } => {
            let owner = format!("{}'s", trace.cluster().name(trace.node(id)?));
            Some((trace.causal_place(id), format!("{} {stamp}", model.conventions.names.get(id).unwrap_or(&owner))))
        }
        _ => None,
    });

    let (last, name) = stamps.next_back()?;
    let others: Vec<String> =
        stamps.filter(|(event, _)| trace.concurrent(*event, last)).map(|(_, name)| name).collect();
    (!others.is_empty()).then(|| format!("{name} is concurrent with {}", others.join(", ")))
}

/// Describes the links that are cut at the cursor: `the network is split: n1 n2 | n3`, `n1 is cut off from n2`, `s4 cannot hear s1`.
fn cut_links(model: &Model) -> Option<String> {
    let mut cut = model.history.cut_at(model.cursor)?.clone();
    let trace = model.trace();
    let names = trace.cluster().names();
    let named = |is_one: &dyn Fn(usize) -> bool| -> Vec<String> {
        (0..names.len()).filter(|node| is_one(*node)).map(|node| names[node].to_string()).collect()
    };
    if let Some(sides) = partition(trace, &cut) {
        let members = |side: usize| named(&|node| sides[node] == Some(side)).join(" ");
        let all: Vec<String> = (0..=sides.iter().flatten().copied().max()?).map(members).collect();
        return Some(format!("the network is split: {}", all.join(" | ")));
    }
    let mut parts = Vec::new();
    let is_mutual = |cut: &CutLinks, one, other| cut.contains(&(one, other)) && cut.contains(&(other, one));
    let lost_by = |cut: &CutLinks, node| named(&|other| is_mutual(cut, node, other));
    // The node that has lost the most links is named first, which keeps the text short.
    while let Some(node) = (0..names.len()).rev().max_by_key(|node| lost_by(&cut, *node).len())
        && let others @ [_, ..] = &lost_by(&cut, node)[..]
    {
        parts.push(format!("{} is cut off from {}", names[node], others.join(" ")));
        let before = cut.clone();
        cut.retain(|&(from, to)| !([from, to].contains(&node) && is_mutual(&before, from, to)));
    }
    let unheard_by = |to: usize| named(&|from| cut.contains(&(from, to)));
    for unheard in distinct((0..names.len()).map(unheard_by)).into_iter().filter(|nodes| !nodes.is_empty()) {
        let deaf = named(&|to| unheard_by(to) == unheard);
        parts.push(format!("{} cannot hear {}", deaf.join(" "), unheard.join(" ")));
    }
    Some(parts.join("; "))
}
