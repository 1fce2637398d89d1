//! A figure names stamped events as the story's table does, and shades the causal history that its scenario asks for.

use super::stdout;
use pessimist_testing::{Folder, assert_has};
use regex::Regex;

/// Returns the names in the boxes of a figure, each with the middle of its text.
fn names(svg: &str) -> Vec<(String, f64, f64)> {
    let name = Regex::new(r#"<text x="(\d+)" y="(\d+)"[^>]*>([A-C]\.\d)<"#).unwrap();
    let parts = name.captures_iter(svg).map(|found| found.extract());
    parts.map(|(_, [x, y, name])| (name.to_owned(), x.parse().unwrap(), y.parse().unwrap())).collect()
}

/// Returns the names that stand in the shaded area, in order.
fn shaded(svg: &str) -> Vec<String> {
    let path = Regex::new(r##"<path d="M([^"]+)z" fill="#dde6f5""##).unwrap();
    let Some(found) = path.captures(svg) else { return Vec::new() };
    let numbers: Vec<f64> = found[1].split(['L', ' ']).map(|number| number.parse().unwrap()).collect();

    // Each lane has two corners: the upper and the lower end of its right edge.
    let is_inside = |x: f64, y: f64| numbers.chunks(4).any(|edge| x < edge[0] && edge[1] < y && y < edge[3]);
    let mut inside: Vec<String> = names(svg).into_iter().filter(|it| is_inside(it.1, it.2)).map(|it| it.0).collect();
    inside.sort();
    inside
}

fn with_history_of(name: &str) -> String {
    let folder = Folder::new("event-names");
    let scenario = include_str!("../../../scenarios/order/causal-history.ron");
    folder.write("own.ron", &scenario.replace("C.2", name));

    folder.expect(0, &["run", "own.ron", "--format", "svg"])
}

#[test]
fn a_window_keeps_the_names_of_the_whole_run() {
    let svg = stdout(&["run", "order/causal-history", "--format", "svg", "--from", "65ms"]);
    let mut names: Vec<String> = names(&svg).into_iter().map(|it| it.0).collect();
    names.sort();

    assert_eq!(names, ["A.4", "A.5", "B.3", "C.4"]);
}

#[test]
fn the_shading_covers_exactly_a_causal_history() {
    assert_eq!(shaded(&with_history_of("C.2")), ["A.1", "A.2", "B.1", "B.2", "C.1", "C.2"]);
    assert_eq!(shaded(&with_history_of("B.3")), ["A.1", "A.2", "A.3", "A.4", "B.1", "B.2", "B.3"]);
    assert_eq!(shaded(&with_history_of("C.1")), ["C.1"]);
}

#[test]
fn a_figure_says_that_no_event_has_the_name() {
    let svg = with_history_of("C.9");

    assert!(shaded(&svg).is_empty());
    assert_has(&svg, &["no event has the name C.9"]);
}

#[test]
fn a_late_message_is_one_straight_arrow() {
    let with_corner = Regex::new(r#"<path d="M[^"L]+L[^"L]+L[^"]+" fill="none""#).unwrap();
    for run in ["order/causal-history", "order/causal-history:lamport", "broadcast/causal"] {
        let svg = stdout(&["run", run, "--format", "svg"]);
        assert!(svg.contains(">A</text>") && !with_corner.is_match(&svg), "{run}:\n{svg}");
    }
}
