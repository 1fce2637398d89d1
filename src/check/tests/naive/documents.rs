//! Shared documents: their content, the places of letters, and the rights of members.

use super::{Event, NODES, Run, all, closure, compare, is_running, pairs, since_boot, spaced};
use crate::Property::*;
use std::collections::{BTreeMap, BTreeSet};

/// Devices get changes in any order. Their content is the sum of the changes, and a sloppy one counts a change twice.
fn sums(run: &mut Run) {
    let mut devices: [(BTreeSet<usize>, usize); 3] = Default::default();

    for _ in 0..16 {
        let ((index, node), change) = (run.node(), 1 + run.below(3));

        if run.one_in(10) {
            run.restart(node);
            devices[index] = Default::default();
        } else if devices[index].0.insert(change) || run.slips() {
            devices[index].1 += change;
            run.say(format!("{node} shows {change}"));
            run.say(format!("{node} holds {}", devices[index].1));
            // A message begins the next handler.
            run.say(format!("{node} hears e0"));
        }
    }
}

#[test]
fn strong_convergence() {
    compare(StrongConvergence, sums, |events| {
        all(events, "hears").iter().all(|moment| {
            let copies = NODES.map(|node| {
                let own = since_boot(events, node, moment.at);
                let numbers = |verb: &str| own.iter().filter(|it| it.verb == verb).map(|it| it.number(0)).collect();
                let (changes, contents): (Vec<i64>, Vec<i64>) = (numbers("shows"), numbers("holds"));

                (BTreeSet::from_iter(changes), contents.last().copied())
            });

            pairs(&copies).all(|(one, other)| one.0 != other.0 || one.1 == other.1)
        })
    });
}

/// People type single letters. Each node shows those that it knows in one common order, unless it slips.
fn typists(run: &mut Run) {
    let mut common: Vec<usize> = Vec::new();
    let mut texts: [Vec<usize>; 3] = Default::default();

    for _ in 0..18 {
        let (index, node) = run.node();
        let text = &mut texts[index];
        let place = |letter: &usize| common.iter().position(|it| it == letter).unwrap();

        let (letter, at) = match (0..common.len()).find(|it| !text.contains(it)).filter(|_| !run.one_in(4)) {
            Some(letter) if run.slips() => (letter, run.below(text.len() + 1)),
            Some(letter) => (letter, text.iter().filter(|it| place(it) < place(&letter)).count()),
            None => {
                let (letter, at) = (common.len(), run.below(text.len() + 1));
                common.insert(text[..at].last().map_or(0, |left| place(left) + 1), letter);
                (letter, at)
            }
        };

        let after = text[..at].last().map_or(String::new(), |left| format!("> {left}"));
        run.say(format!("{node} inserts a{letter} {after}"));
        text.insert(at, letter);
    }
}

/// A letter, as its author saw it.
struct Typed {
    author: String,
    left: Option<i64>,
    right: Option<i64>,
    known: Vec<i64>,
}

fn keeps_intent(text: &[i64], typed: &BTreeMap<i64, Typed>) -> bool {
    let place = |letter: Option<i64>| text.iter().position(|it| Some(*it) == letter);
    let are_concurrent = |a: &i64, b: &i64| {
        typed[a].author != typed[b].author && !typed[a].known.contains(b) && !typed[b].known.contains(a)
    };
    let is_split = |from: usize, to: usize| {
        text[from + 1..to].iter().any(|it| are_concurrent(it, &text[from]) && are_concurrent(it, &text[to]))
    };

    text.iter().enumerate().all(|(at, letter)| {
        let Typed { left, right, .. } = typed[letter];
        let joins_right = right.is_some_and(|right| typed[&right].left == left);

        place(left).is_none_or(|left| left < at && !is_split(left, at))
            && place(right).is_none_or(|right| at < right && !(joins_right && is_split(at, right)))
    })
}

#[test]
fn intent() {
    compare(Intent, typists, |events| {
        let mut typed: BTreeMap<i64, Typed> = BTreeMap::new();
        let mut texts: BTreeMap<&str, Vec<i64>> = BTreeMap::new();

        all(events, "inserts").iter().all(|event| {
            let text = texts.entry(&event.node).or_default();
            let letter: i64 = event.words[0][1..].parse().unwrap();
            let left = event.words.get(2).map(|_| event.number(2));
            let at = text.iter().position(|it| Some(*it) == left).map_or(0, |left| left + 1);

            let (author, right, known) = (event.node.clone(), text.get(at).copied(), text.clone());
            typed.entry(letter).or_insert(Typed { author, left, right, known });
            text.insert(at, letter);

            keeps_intent(text, &typed)
        })
    });
}

/// The founder n1 adds and removes the others. A careful device hides the changes of those who knew that they were no members.
fn members(run: &mut Run) {
    let mut is_member = [true, false, false];
    let mut is_allowed: Vec<bool> = Vec::new();
    run.say("n1 founds".to_owned());

    for change in 1..16 {
        let (index, node) = run.node();
        let subject = 1 + run.below(2);
        let act = if is_member[subject] { "removes" } else { "adds" };

        let manages = index == 0 || run.slips() && run.one_in(3);
        let rights = if manages { format!("{act} {}", NODES[subject]) } else { String::new() };
        let past = if run.slips() { run.below(change) } else { change - 1 };
        run.say(format!("{node} makes {change} {rights} after {}", spaced((past > 0).then_some(past))));

        is_allowed.push(is_member[index] && (index == 0 || !manages));
        is_member[subject] ^= index == 0;

        for device in NODES {
            let verb = if is_allowed[change - 1] != (run.slips() && run.one_in(2)) { "shows" } else { "hides" };
            if !(run.slips() && run.one_in(8)) {
                run.say(format!("{device} {verb} {change}"));
            }
        }
    }

    if run.one_in(4) {
        run.say("n3 crashes".to_owned());
    }
}

/// Returns the changes that a device has before a position, each with whether it shows it.
fn verdicts(events: &[Event], device: &str, before: usize) -> BTreeMap<usize, bool> {
    let own = events[..before].iter().filter(|it| it.is(device, &["shows", "hides"]));
    own.map(|it| (it.number(0) as usize - 1, it.verb == "shows")).collect()
}

/// Returns whether no running device shows a change whose author was removed or, if `by_named_past`, had no right at all.
fn shows_only_rightful(events: &[Event], by_named_past: bool) -> bool {
    let changes = all(events, "makes");
    let follows = closure(changes.len(), |later, earlier| {
        changes[later].words.ends_with(&["after".into(), (earlier + 1).to_string()])
    });

    NODES.iter().filter(|device| is_running(events, device)).all(|device| {
        let shown: Vec<usize> =
            verdicts(events, device, events.len()).into_iter().filter(|it| it.1).map(|it| it.0).collect();

        shown.iter().all(|&change| {
            let Event { node: author, at, words, .. } = changes[change];
            let heard = verdicts(events, author, *at);

            let acts = |verb: &str| -> Vec<usize> {
                let past = shown
                    .iter()
                    .filter(|it| if by_named_past { follows[change][**it] } else { heard.contains_key(it) });
                past.copied().filter(|it| changes[*it].words[1] == verb && changes[*it].words[2] == *author).collect()
            };

            // To be added gives no right to manage others.
            let grants = if words[1] == "after" { acts("adds") } else { Vec::new() };
            let is_removed =
                acts("removes").iter().any(|removal| grants.iter().all(|grant| !follows[*grant][*removal]));

            !is_removed && (!by_named_past || author == "n1" || !grants.is_empty())
        })
    })
}

#[test]
fn authorised() {
    compare(Authorised, members, |events| shows_only_rightful(events, true));
}

#[test]
fn no_backdating() {
    compare(NoBackdating, members, |events| shows_only_rightful(events, false));
}

#[test]
fn same_verdict() {
    compare(SameVerdict, members, |events| {
        let running = NODES.iter().filter(|device| is_running(events, device));
        let devices: Vec<_> = running.map(|device| verdicts(events, device, events.len())).collect();

        pairs(&devices).all(|(one, other)| !one.keys().eq(other.keys()) || one == other)
    });
}
