//! Walks through every built-in scenario as a newcomer does, with Enter, and looks at each screen in three sizes.

use super::*;
use crate::model::layout::within;

use crate::picture::pieces::{Moment, pieces};

use pessimist_node::{Fault, NodeId};
use pessimist_report::{Gauge, Kind, log_of};
use pessimist_scenario::{Scenario, library};
use ratatui::layout::Rect;
use rayon::prelude::*;

const SMALL_AND_LARGE: [(u16, u16); 2] = [(80, 24), (140, 45)];
/// The screens of a walk take turns with these sizes.
const BETWEEN: [(u16, u16); 5] = [(120, 36), (100, 30), (132, 43), (90, 40), (120, 30)];

/// Returns the text in an area without blanks, so that it does not matter where lines are wrapped.
fn letters(buffer: &Buffer, area: Rect) -> String {
    squeezed(&area.positions().map(|cell| buffer[cell].symbol()).collect::<String>())
}

fn squeezed(text: &str) -> String {
    text.split_whitespace().collect()
}

/// Reads the faults themselves, and not the index that the debugger uses.
fn has_crashed(model: &Model, node: NodeId) -> bool {
    let so_far = model.trace().faults().iter().filter(|record| record.event <= model.cursor);
    let mut states = so_far.filter_map(|record| match record.fault {
        Fault::Crash(who) if who == node => Some(true),
        Fault::Restart(who) if who == node => Some(false),
        _ => None,
    });
    states.next_back().unwrap_or(false)
}

/// Returns whether a lesson can be about a gauge, so that it must be on every screen whole. A log can take the room of the first phrase.
fn is_subject(gauge: &Gauge, has_log: bool) -> bool {
    use Kind::*;
    matches!(gauge.kind, Decision | Lock | Effect | Queue | Text | Value | Field | Lease | Clock | Bound)
        || gauge.kind == Phrase && !has_log
}

/// Returns the mistakes on the screen, and counts the gauges that were looked for.
fn mistakes(model: &Model, looked_for: &mut usize) -> Vec<String> {
    let (scene, buffer) = (model.scene.as_ref().unwrap(), buffer(model));
    let (cluster, plan) = (model.trace().cluster(), scene.plan.as_ref().unwrap());
    let mut mistakes = Vec::new();
    let mut expect = |is_so: bool, words: String| mistakes.extend((!is_so).then_some(words));
    expect(plan.nodes().len() == cluster.len(), "a node has no place".to_owned());
    for (node, area) in cluster.ids().zip(plan.nodes()) {
        let (name, shown) = (pessimist_trace::lane_name(cluster, node), letters(&buffer, *area));
        expect(shown.contains(&squeezed(name)), format!("{name} has no name"));
        expect(shown.contains("DOWN") == has_crashed(model, node), format!("{name} is wrongly down or up"));
        let mut gauges = scene.gauges[node.index()].clone();
        let log = log_of(&scene.gauges[node.index()]);
        gauges.retain(|gauge| is_subject(gauge, log.is_some()));
        for piece in pieces(&gauges, Moment::new(model.trace(), &scene.picture, node.index())) {
            let text: String = piece.line.iter().map(|(text, _)| text.as_str()).collect();
            expect(shown.contains(&squeezed(&text)), format!("{name} does not show {text:?}"));
            *looked_for += 1;
        }
        if let Some(log) = log {
            let is_shown = |text: &str| ["[", "("].iter().any(|open| shown.contains(&format!("{open}{text}")));
            let last =
                log.entries.last().map(|it| if log.is_chain { it.operation.clone() } else { it.term.to_string() });
            let has_end = last.is_none_or(|text| is_shown(&text));
            expect(
                has_end || shown.contains(&format!("endsat{}", log.last)),
                format!("{name} does not show its log"),
            );
        }
    }
    for send in scene.diagram.iter().flat_map(|line| &line.in_flight) {
        let is_flying = model.trace().handler_of(*send) <= model.cursor
            && model.trace().end_of(*send).is_none_or(|end| end > model.cursor);
        expect(is_flying, format!("{send} is not in flight"));
    }

    let dock = letters(&buffer, within(scene.layout.dock));
    if let Mode::Question(panel) = &model.mode {
        let question = &model.quiz.item(panel.number).question;
        for text in question.options.iter().chain([&question.text]) {
            expect(dock.contains(&squeezed(text)), format!("the question lacks {text:?}"));
        }
        let picture = scene.layout.picture;
        expect(!scene.layout.dock.intersects(picture), "the question covers the picture".to_owned());
        let last_line = letters(&buffer, Rect { y: picture.bottom() - 1, height: 1, ..picture });
        expect(last_line.starts_with(&model.cursor.to_string()), "the question's event is not shown".to_owned());
    } else if let Some(number) = model.answer {
        let because = &model.quiz.item(number).question.because;
        expect(dock.contains(&squeezed(because)), format!("the answer lacks {because:?}"));
    } else if model.cursor == model.booted {
        expect(dock.contains(&squeezed(&model.show.look)), "the first screen lacks what to look for".to_owned());
    }
    mistakes
}

/// Returns the first screen of a scenario that has mistakes, and the number of gauges that were looked for.
fn walk(name: &str, variant: Option<&str>) -> (Option<String>, usize) {
    let mut model = runs::lesson(name, variant);
    let mut looked_for = 0;
    let mut between = BETWEEN.into_iter().cycle().skip(name.len());
    loop {
        for size in between.next().into_iter().chain(SMALL_AND_LARGE) {
            model = sized(model, size);
            let mistakes = mistakes(&model, &mut looked_for);
            if !mistakes.is_empty() {
                return (
                    Some(format!("{name} {variant:?} at {size:?}: {}\n{}", mistakes.join("; "), frame(&model))),
                    looked_for,
                );
            }
        }
        match &model.mode {
            // The answer to such a question would take many runs.
            Mode::Question(panel) if model.quiz.item(panel.number).seeds.is_some() => keys(&mut model, "\u{1b}"),
            Mode::Question(_) => keys(&mut model, "1\n"),
            _ if model.cursor == model.last_event() && !model.hides_events() => return (None, looked_for),
            _ => keys(&mut model, "\n"),
        }
    }
}

#[test]
fn every_scenario_shows_its_lesson_on_a_true_picture() {
    let stride = if pessimist_testing::all_cases() { 1 } else { 24 };
    let with_variants = |name: &'static str| {
        let variants = Scenario::parse(name, library::find(name).unwrap(), None).unwrap().variants;
        [None].into_iter().chain(variants.into_iter().map(Some)).map(move |variant| (name, variant))
    };
    let runs: Vec<_> = library::names().flat_map(with_variants).step_by(stride).collect();
    let (wrong, looked_for): (Vec<_>, Vec<_>) =
        runs.par_iter().map(|(name, variant)| walk(name, variant.as_deref())).unzip();
    let wrong: Vec<String> = wrong.into_iter().flatten().collect();
    assert!(wrong.is_empty(), "{} scenarios have a wrong screen:\n{}", wrong.len(), wrong.join("\n"));
    assert!(looked_for.iter().sum::<usize>() > 10 * runs.len());
}
