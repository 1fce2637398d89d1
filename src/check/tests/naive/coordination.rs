//! Decisions, locks, and logs that are worked through.

use super::{CLIENTS, Event, NODES, Run, all, compare, last, pairs};
use crate::Property::*;

fn deciders(run: &mut Run) {
    for _ in 0..10 {
        let (_, node) = run.node();
        let (subject, error) = (run.below(3), usize::from(run.slips()));

        match run.below(4) {
            0 => run.restart(node),
            1 => _ = run.say(format!("{node} decides {error}")),
            _ => _ = run.say(format!("{node} settles {subject} {}", subject + error)),
        }
    }
}

#[test]
fn agreement() {
    compare(Agreement, deciders, |events| {
        pairs(&all(events, "decides")).all(|(one, other)| one.words == other.words)
            && pairs(&all(events, "settles")).all(|(a, b)| a.words[0] != b.words[0] || a.words == b.words)
    });
}

fn lockers(run: &mut Run) {
    let mut held: Vec<(&str, &str)> = Vec::new();

    for token in 0..20 {
        let ((_, node), lock) = (run.node(), ["x", "y"][run.below(2)]);

        if run.one_in(8) {
            run.restart(node);
            held.retain(|(holder, _)| *holder != node);
        } else if held.contains(&(node, lock)) {
            run.say(format!("{node} gives {lock} {token}"));
            held.retain(|it| *it != (node, lock));
        } else if held.iter().all(|(_, taken)| *taken != lock) || run.slips() {
            run.say(format!("{node} takes {lock} {token}"));
            held.push((node, lock));
        }
    }
}

#[test]
fn mutual_exclusion() {
    compare(MutualExclusion, lockers, |events| {
        all(events, "takes").iter().all(|taking| {
            let is_about = |it: &&Event| it.verb == "crashes" || it.words.first() == taking.words.first();
            let holds = |node: &&&str| {
                let mut own = events[..=taking.at].iter().filter(|it| it.node == **node).filter(is_about);
                own.next_back().is_some_and(|it| it.verb == "takes")
            };

            NODES.iter().filter(holds).count() == 1
        })
    });
}

/// Clients take tokens and write. Their writes reach the resources late, and a careful resource refuses those with an old token.
fn fenced_writers(run: &mut Run) {
    let (mut tokens, mut newest) = ([0; 2], [0; 3]);
    let mut writes: Vec<(usize, usize)> = Vec::new();

    for step in 1..45 {
        let (client, (index, node)) = (run.below(2), run.node());
        let name = CLIENTS[client];

        match run.below(4) {
            0 => {
                tokens[client] = step;
                run.say(format!("{name} takes-lock {step}"));
            }
            1 if tokens[client] > 0 => {
                run.say(format!("{name} puts #{} {step}", writes.len()));
                run.say(format!("{name} gives-up #{}", writes.len()));
                writes.push((writes.len(), tokens[client]));
            }
            _ => {
                if let Some((id, token)) =
                    run.any(&writes).filter(|(_, token)| *token >= newest[index] || run.slips())
                {
                    newest[index] = token.max(newest[index]);
                    run.say(format!("{node} applies {step} {step} #{id}"));
                }
            }
        }
    }
}

#[test]
fn fencing_order() {
    compare(FencingOrder, fenced_writers, |events| {
        let token = |applied: &Event| {
            let write = all(events, "puts")[applied.number(2) as usize];
            last(events, &write.node, &["takes-lock"], write.at).unwrap().number(0)
        };

        pairs(&all(events, "applies")).all(|(one, later)| one.node != later.node || token(one) <= token(later))
    });
}

/// Consumers take records and pay for them. After a restart, a sloppy one repeats or skips a record.
fn consumers(run: &mut Run) {
    let mut is_stored = Vec::new();
    for id in 0..6 {
        let ending = run.any(&["ok", "ok", "ok", "gives-up", "failed"]).unwrap();
        run.say(format!("c1 adds #{id} {id}"));
        run.say(format!("c1 {ending} #{id}"));
        is_stored.push(ending == "ok" || ending == "gives-up" && run.one_in(2));
    }

    let log: Vec<usize> = (0..6).filter(|id| is_stored[*id]).collect();
    let mut next = 0;

    while next < log.len() {
        let (_, node) = run.node();
        run.say(format!("{node} consumes {next} #{}", log[next]));
        run.say(format!("{node} pays #{}", log[next]));

        if run.slips() {
            run.restart(node);
            next += 2 * run.below(2);
        } else {
            next += 1;
        }
    }
}

#[test]
fn offsets_in_order() {
    compare(OffsetsInOrder, consumers, |events| {
        all(events, "consumes").iter().zip(0..).all(|(event, offset)| event.number(0) == offset)
    });
}

#[test]
fn effect_once() {
    compare(EffectOnce, consumers, |events| {
        let times = |id: i64| all(events, "pays").iter().filter(|it| it.number(0) == id).count();
        (0..6).all(|id| times(id) <= 1) && all(events, "ok").iter().all(|it| times(it.number(0)) == 1)
    });
}
