//! Tests of requests, and of the transformation of positions.

use super::Request;
use super::transform::{Change, transform};
use crate::bench::node;
use pessimist_node::Datum;

fn list(parts: impl Into<std::sync::Arc<[Datum]>>) -> Datum {
    Datum::List(parts.into())
}

#[test]
fn requests_name_a_position_or_a_word() {
    let text = |text: &str| Datum::Text(text.into());
    let read = |name: &str, value: Datum| Request::read(name, &value, "né eggs");
    let typed = |at: usize, letters: &str| Ok(Request::Type(at, letters.to_owned()));
    assert_eq!(read("type", text("!")), typed(7, "!"));
    assert_eq!(read("type", list([Datum::Int(3), text("6 ")])), typed(3, "6 "));
    assert_eq!(read("type", list([text("né"), text("w")])), typed(2, "w"));
    assert_eq!(read("erase", text("eggs")), Ok(Request::Erase(3, 4)));
    assert_eq!(read("erase", list([Datum::Int(5), Datum::Int(2)])), Ok(Request::Erase(5, 2)));

    let refused = [
        (
            "type",
            list([Datum::Int(8), text("x")]),
            "expected a position from 0 to 7, found 8: the text is \"né eggs\"",
        ),
        ("type", list([text("milk"), text("x")]), "there is no \"milk\" in \"né eggs\""),
        ("type", text(""), "there is nothing to type"),
        (
            "type",
            Datum::Int(3),
            "expected Do(\"type\", \"milk\"), Do(\"type\", [3, \"milk\"]) or Do(\"type\", [\"eggs\", \"milk\"])",
        ),
        (
            "erase",
            list([Datum::Int(5), Datum::Int(3)]),
            "expected a position from 0 to 7, found 8: the text is \"né eggs\"",
        ),
        ("erase", list([Datum::Int(5), Datum::Int(-2)]), "there is nothing to erase"),
        ("erase", Datum::Absent, "expected Do(\"erase\", \"milk\") or Do(\"erase\", [3, 4])"),
    ];
    for (name, value, why) in refused {
        assert_eq!(read(name, value), Err(why.to_owned()));
    }
}

fn applied(text: &str, changes: &[Change]) -> String {
    let mut letters: Vec<char> = text.chars().collect();
    for change in changes {
        match *change {
            Change::Type { at, glyph, .. } => letters.insert(at, glyph),
            Change::Erase { at } => drop(letters.remove(at)),
            Change::Nothing => {}
        }
    }
    letters.into_iter().collect()
}

fn every_change(by: usize, length: usize) -> impl Iterator<Item = Change> {
    let glyph = ['x', 'y', 'z'][by];
    let typed = (0..=length).map(move |at| Change::Type { at, glyph, by: node(by) });
    typed.chain((0..length).map(|at| Change::Erase { at }))
}

/// TP1: two changes lead to the same text in both orders. TP2: a third change becomes the same, whichever of the two it meets first. The
/// functions of Ressel and others have only the first property, as Imine and others found with a theorem prover (2003).
#[test]
fn transformation_works_for_two_and_not_for_three() {
    let mut counterexamples = Vec::new();
    for one in every_change(0, 3) {
        for two in every_change(1, 3) {
            let both = [[one, transform(two, one)], [two, transform(one, two)]];
            assert_eq!(applied("abc", &both[0]), applied("abc", &both[1]), "TP1: {one:?} {two:?}");
            for three in every_change(2, 3) {
                let [first, second] = both.map(|[a, b]| transform(transform(three, a), b));
                if first != second {
                    counterexamples.push((one, two, three));
                }
            }
        }
    }
    // Two people type on both sides of a letter that somebody erases.
    let type_at = |at, by: usize| Change::Type { at, glyph: ['x', 'y', 'z'][by], by: node(by) };
    assert!(counterexamples.contains(&(Change::Erase { at: 1 }, type_at(2, 1), type_at(1, 2))));
    assert!(counterexamples.iter().all(|(one, two, three)| {
        [one, two, three].iter().filter(|change| matches!(change, Change::Erase { .. })).count() == 1
    }));
}
