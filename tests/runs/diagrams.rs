//! Diagrams show what the trace has, and nothing covers a text. These tests read the SVG, and not the layout behind it.

mod timelines;

use pessimist::node::EventId;
use pessimist::scenario::{Registry, Scenario, library};
use pessimist_explain::History;
use pessimist_report::diagram::{Contents, Conventions, Diagram, Drawing, Fate, Source, failures};
use pessimist_scenario::RecordedRun;
use pessimist_trace::{EventKind, Lines, Trace};
use rayon::prelude::*;
use regex::Regex;
use std::sync::LazyLock;

static TEXT: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r#"<text x="(-?\d+)" y="(-?\d+)"([^>]*)>([^<]*)</text>"#).unwrap());
static ARROW: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"<g class="(?:link"|message" data-s="(\d+)"(?: data-r="(\d+)")?)[^>]*><path d="M([^"]*)""#).unwrap()
});

pub(crate) fn open(name: &str, variant: Option<&str>) -> (Scenario, RecordedRun) {
    let scenario = Scenario::parse(name, library::find(name).unwrap(), variant).unwrap();
    let runner = Registry::standard().prepare(&scenario).unwrap();
    let opened = runner.open(scenario.plan.seed, Lines::None, &mut |_, _| true).unwrap();
    (scenario, opened)
}

/// Returns the slide of a run, and whether an event decides a failure.
pub(crate) fn slide(scenario: &Scenario, opened: &mut RecordedRun) -> (String, bool) {
    let end = opened.session.end();
    let rulings: Vec<_> = scenario.expect.iter().map(|it| opened.judge.ruling(&it.claim, end)).collect();
    let has_failed = failures(scenario, &opened.judge, opened.session.as_mut(), &rulings)
        .iter()
        .any(|failure| failure.event.is_some());
    (Drawing::new(scenario, opened, &rulings).slide().svg, has_failed)
}

fn words(name: &str, variant: Option<&str>) -> String {
    let (scenario, mut opened) = open(name, variant);
    let (svg, _) = slide(&scenario, &mut opened);
    TEXT.captures_iter(&svg).map(|found| found[4].to_owned() + " ").collect()
}

/// Returns each text of a figure's body with its left, top, right and bottom, from a rough width of letters.
fn texts(svg: &str) -> Vec<(String, [f64; 4])> {
    let body = svg.split("<g class=\"fixed\">").next().unwrap();
    let text = |found: regex::Captures| {
        let (x, y): (f64, f64) = (found[1].parse().unwrap(), found[2].parse().unwrap());
        let words =
            ["&quot;", "&lt;", "&gt;", "&amp;"].iter().fold(found[4].to_owned(), |all, it| all.replace(it, "."));
        let width: f64 = words.chars().map(|it| if " ijlItfr.,:;!'/|()[]-".contains(it) { 4.5 } else { 10.0 }).sum();
        let share =
            [("middle", 0.5), ("\"end", 1.0)].iter().find(|it| found[3].contains(it.0)).map_or(0.0, |it| it.1);
        (words, [x - width * share, y - 14.0, x + width * (1.0 - share), y + 4.0])
    };
    TEXT.captures_iter(body).map(text).collect()
}

fn corners(path: &str) -> Vec<(f64, f64)> {
    let pairs = path.split('L').map(|point| point.split_once(' ').unwrap());
    pairs.map(|(x, y)| (x.parse().unwrap(), y.parse().unwrap())).collect()
}

fn overlaps(svg: &str) -> Vec<String> {
    let mut dots = Vec::new();
    for found in ARROW.captures_iter(svg) {
        for part in corners(&found[3]).windows(2) {
            let ((x, y), (to_x, to_y)) = (part[0], part[1]);
            dots.extend(
                (0..=200).map(|it| f64::from(it) / 200.0).map(|it| (x + (to_x - x) * it, y + (to_y - y) * it)),
            );
        }
    }

    let texts = texts(svg);
    let mut found = Vec::new();
    for (index, (words, [left, top, right, bottom])) in texts.iter().enumerate() {
        let others = texts[..index]
            .iter()
            .filter(|(_, it)| it[0] < *right && *left < it[2] && it[1] < *bottom && *top < it[3]);
        found.extend(others.map(|(other, _)| format!("{words:?} covers {other:?}")));
        if dots.iter().any(|(x, y)| left < x && x < right && top < y && y < bottom) {
            found.push(format!("{words:?} covers an arrow"));
        }
    }
    found
}

/// Returns the arrows that are no recorded message between the lanes that they connect.
fn false_arrows(svg: &str, trace: &Trace) -> Vec<String> {
    let names = svg.split_once("id=\"names\"").map_or(Vec::new(), |(_, rest)| texts(rest));
    let lane = |y: f64| {
        let (name, _) = names.iter().min_by_key(|(_, area)| (area[1] + 8.0 - y).abs() as u32)?;
        // A lane has the spelling of the story, such as `Ann` for the node `ann`.
        let cluster = trace.cluster();
        cluster.find(name).or_else(|| cluster.ids().find(|node| pessimist_trace::called(cluster, *node) == name))
    };

    let is_true = |found: &regex::Captures| {
        let [send, arrival] = [1, 2].map(|group| found.get(group).map(|it| EventId(it.as_str().parse().unwrap())));
        let Some(send) = send else { return true };
        let corners = corners(&found[3]);
        let (start, end) = (corners[0], corners[corners.len() - 1]);

        let arrives = |id| trace.record(id).kind() == EventKind::Deliver && trace.record(id).cause() == Some(send);
        trace.record(send).kind() == EventKind::Send
            && start.0 < end.0
            && lane(start.1) == trace.node(send)
            && arrival.is_none_or(|id| arrives(id) && lane(end.1) == trace.peer(send))
    };
    ARROW.captures_iter(svg).filter(|found| !is_true(found)).map(|found| found[0].to_owned()).collect()
}

/// Checks the rows that the debugger draws from the events up to a cursor.
fn assert_rows_are_true(opened: &mut RecordedRun, cursor: EventId, name: &str) {
    let events = (cursor.0.saturating_sub(500)..=cursor.0).map(EventId).collect();
    let events = Diagram::with_sends(opened.session.trace(), events);
    let conventions = &Conventions::from_trace(opened.session.trace());
    let mut contents = Contents::default();
    contents.read(opened.session.as_mut(), conventions, &events);

    let trace = opened.session.trace();
    let history = &History::from_trace(trace);
    let source = Source { trace, history, conventions, contents: &contents, failures: &[], main: &[] };
    let mut diagram = Diagram::new(source, &events);
    diagram.fold(source, cursor);
    let rows = diagram.rows();
    let row_of = |step: usize| rows.iter().position(|row| row.steps.contains(&step));

    let mut sends = Vec::new();
    for (index, row) in rows.iter().enumerate() {
        for message in row.messages.iter().map(|index| &diagram.messages[*index]) {
            let send = message.send;
            let end = match message.fate {
                Fate::Arrived(step) => Some(diagram.steps[step].event),
                Fate::Lost(event) => Some(event),
                Fate::InFlight => None,
            };
            let is_flying = trace.end_of(send).is_none_or(|end| end > cursor);
            assert!(
                end.map_or(is_flying, |end| end <= cursor && trace.record(end).cause() == Some(send)),
                "{name} {send}"
            );
            assert_eq!((trace.node(send), trace.peer(send)), (Some(message.from), Some(message.to)), "{name} {send}");
            assert!(row_of(message.source).is_some_and(|sent| sent < index), "{name}: {send} ends before it begins");
            sends.push(send);
        }
    }

    sends.extend(diagram.folds.iter().flat_map(|fold| &fold.messages).map(|index| diagram.messages[*index].send));
    sends.sort();
    sends.dedup();
    let recorded: Vec<_> = events.into_iter().filter(|id| trace.record(*id).kind() == EventKind::Send).collect();
    assert_eq!(sends, recorded, "{name}: each message is drawn or counted");

    for node in trace.cluster().ids() {
        let own = diagram.steps.iter().enumerate().filter(|(_, step)| step.node == node);
        let acting = own.filter(|(_, step)| !step.notes.is_empty() || !step.sends.is_empty());
        assert!(
            acting.filter_map(|(index, _)| row_of(index)).is_sorted(),
            "{name}: the steps of a node keep their order"
        );
    }
}

fn mistakes(name: &str, variant: Option<&str>) -> (Vec<String>, usize) {
    let (scenario, mut opened) = open(name, variant);
    let last = opened.session.trace().len() as u32 - 1;
    for cursor in [last / 3, last / 2, last] {
        assert_rows_are_true(&mut opened, EventId(cursor), name);
    }

    let (svg, has_failed) = slide(&scenario, &mut opened);
    let mut found = [overlaps(&svg), false_arrows(&svg, opened.session.trace())].concat();
    found.extend(
        (!svg.contains("viewBox=\"0 0 1920 1080\"") || svg.contains("scale(0")).then(|| "no slide".to_owned()),
    );
    let red = if svg.contains("id=\"names\"") { "rx=\"6\" fill=\"#d11a2a\"" } else { "#d11a2a" };
    found.extend((has_failed && !svg.contains(red)).then(|| "its failure is not marked".to_owned()));
    (found.iter().map(|it| format!("{name} {variant:?}: {it}")).collect(), ARROW.find_iter(&svg).count())
}

/// Returns the names of all lessons, and their variants too if all cases are asked for.
pub(crate) fn lessons() -> Vec<(&'static str, Option<String>)> {
    let with_variants = |name: &'static str| {
        let variants = Scenario::parse(name, library::find(name).unwrap(), None).unwrap().variants;
        let variants = variants.into_iter().filter(|_| pessimist_testing::all_cases());
        [None].into_iter().chain(variants.map(Some)).map(move |variant| (name, variant))
    };
    library::names().flat_map(with_variants).collect()
}

#[test]
#[ignore = "slow"]
fn every_lesson_has_a_true_and_readable_diagram() {
    let runs = lessons();
    let (wrong, arrows): (Vec<_>, Vec<_>) =
        runs.par_iter().map(|(name, variant)| mistakes(name, variant.as_deref())).unzip();
    assert!(wrong.concat().is_empty(), "{}", wrong.concat().join("\n"));
    assert!(arrows.iter().sum::<usize>() > 10 * runs.len());
}

#[test]
fn a_covered_text_and_a_false_arrow_are_found() {
    let (scenario, mut opened) = open("raft/paxos", None);
    let (svg, _) = slide(&scenario, &mut opened);
    assert_eq!([overlaps(&svg), false_arrows(&svg, opened.session.trace())].concat(), [""; 0]);

    let (x, y) = corners(&ARROW.captures(&svg).unwrap()[3])[0];
    let stray = format!("<text x=\"{x}\" y=\"{y}\" text-anchor=\"middle\">a stray label</text>{svg}");
    assert!(overlaps(&stray).len() >= 2, "{:?}", overlaps(&stray));

    let swapped = svg.replace(">north</text>", ">east</text>");
    assert!(!false_arrows(&swapped, opened.session.trace()).is_empty());
}

#[test]
fn slides_show_the_point_of_their_lessons() {
    for (name, variant, parts) in [
        ("raft/pbft", Some("no-commit"), &["PrePrepare Kim/Lou view 0", "decides Lou", "Agreement is broken"][..]),
        ("raft/paxos", None, &["Prepare ballot 1.2", "the sides of a partition"]),
        ("raft/paxos", None, &["must propose Kim"]),
        ("raft/byzantine-generals", Some("calm"), &["counts attack from C .."]),
        ("raft/leader-crash", None, &["CRASHES", "RequestVote term 2", "Not drawn: 236 messages before that"]),
        ("order/lamport", None, &["stamp 4"]),
        ("transactions/in-doubt", None, &["repeats, not drawn"]),
        ("transactions/deadlock", None, &["earlier: waits for", "message Probe", "False: "]),
        ("overload/retry-storm", None, &["queue at shop", "CUT OFF"]),
        ("raft/longest-chain", None, &["ann, ben, shop start eve ann eve ben eve"]),
    ] {
        let words = words(name, variant);
        parts.iter().for_each(|part| assert!(words.contains(part), "{name} lacks {part:?}: {words}"));
    }
}

#[test]
fn a_step_before_the_window_shows_no_value() {
    // a has 80 when it sends, and gets 10 in a step that is not drawn.
    let (scenario, mut opened) = open("order/snapshot", None);
    let (svg, _) = slide(&scenario, &mut opened);
    let texts = texts(&svg);

    let (_, [left, ..]) = texts.iter().find(|(words, _)| words.contains("RECORDS")).unwrap();
    let earlier: Vec<_> = texts.iter().filter(|(words, area)| words.contains("balance") && area[2] < *left).collect();
    assert!(earlier.is_empty(), "{earlier:?}");
}
