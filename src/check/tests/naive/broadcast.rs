//! The six properties of broadcasts.

use super::{Event, NODES, Run, all, compare, last, pairs};
use crate::Property::*;

/// The sender, the value, and the number of earlier broadcasts of both.
type Message = (String, i64, usize);

/// Nodes deliver from one common list. After a restart they go on, deliver everything again, or declare what they remember.
fn protocol(run: &mut Run) {
    let repeats_values = run.property != TotalOrder && run.one_in(3);
    let restarts = !repeats_values || !matches!(run.property, FifoDelivery | CausalDelivery);
    let declares = run.one_in(2);

    let mut sent: Vec<String> = Vec::new();
    let mut delivered: [Vec<usize>; 3] = Default::default();

    for _ in 0..30 {
        let (index, node) = run.node();
        let own = &mut delivered[index];

        match run.below(10) {
            0..=2 => {
                let value = if repeats_values { run.below(2) } else { sent.len() };
                run.say(format!("{node} broadcasts {value}"));
                sent.push(format!("{value} {node}"));
            }

            3 if restarts && run.one_in(2) => {
                run.restart(node);
                if declares {
                    own.truncate(run.below(own.len() + 1));
                    run.say(format!("{node} recovers {} 0", own.len()));
                } else if run.one_in(2) {
                    own.clear();
                }
            }

            _ => {
                let is_sloppy = run.slips();
                let is_careless = is_sloppy && run.one_in(4);
                let open: Vec<usize> = (0..sent.len()).filter(|it| is_careless || !own.contains(it)).collect();

                if let Some(next) = if is_sloppy { run.any(&open) } else { open.first().copied() } {
                    run.say(format!("{node} delivers {}", sent[next]));
                    own.push(next);
                } else if is_sloppy && run.one_in(4) {
                    run.say(format!("{node} delivers 99 n1"));
                }
            }
        }
    }

    for (node, own) in NODES.iter().zip(&delivered) {
        for next in (0..sent.len()).filter(|it| !own.contains(it)) {
            if !run.slips() {
                run.say(format!("{node} delivers {}", sent[next]));
            }
        }
    }
}

fn content(event: &Event) -> (String, i64) {
    (event.words.get(1).unwrap_or(&event.node).clone(), event.number(0))
}

/// Returns the messages that were broadcast before a position, each with its event.
fn broadcasts(events: &[Event], before: usize) -> Vec<(Message, usize)> {
    let sent = all(&events[..before], "broadcasts");
    let numbered = sent.iter().enumerate().map(|(index, event)| {
        let (sender, value) = content(event);
        ((sender, value, sent[..index].iter().filter(|it| content(it) == content(event)).count()), event.at)
    });

    numbered.collect()
}

fn times_sent(events: &[Event], delivery: &Event) -> usize {
    all(&events[..delivery.at], "broadcasts").iter().filter(|it| content(it) == content(delivery)).count()
}

/// Returns the deliveries that a node remembers before a position, in order.
fn memory(events: &[Event], node: &str, before: usize) -> Vec<Message> {
    let mut memory: Vec<Message> = Vec::new();

    for event in &events[..before] {
        if event.is(node, &["recovers"]) {
            memory.truncate(event.number(0) as usize);
        } else if event.is(node, &["delivers"]) {
            let (sender, value) = content(event);
            let earlier = memory.iter().filter(|it| (&it.0, it.1) == (&sender, value)).count();
            memory.extend((earlier < times_sent(events, event).max(1)).then_some((sender, value, earlier)));
        }
    }

    memory
}

/// Returns the deliveries since a restart after which the node has not declared what it remembers.
fn after_silent_restart<'a>(events: &'a [Event], node: &str, before: usize) -> Option<Vec<&'a Event>> {
    let boot = last(events, node, &["boots", "recovers"], before).filter(|it| it.verb == "boots" && it.at > 2)?;
    Some(events[boot.at..before].iter().filter(|it| it.is(node, &["delivers"])).collect())
}

#[test]
fn integrity() {
    compare(Integrity, protocol, |events| {
        all(events, "delivers").iter().all(|event| {
            let times = match after_silent_restart(events, &event.node, event.at) {
                Some(earlier) => earlier.iter().filter(|it| content(it) == content(event)).count(),
                None => {
                    let memory = memory(events, &event.node, event.at);
                    memory.into_iter().filter(|(sender, value, _)| (sender.clone(), *value) == content(event)).count()
                }
            };

            times < times_sent(events, event)
        })
    });
}

/// Returns the messages that a broadcast at this position depends on.
fn dependencies(events: &[Event], sender: &str, at: usize, is_causal: bool) -> Vec<Message> {
    let start = last(events, sender, &["boots", "recovers"], at).unwrap();
    let sent = broadcasts(events, at);

    let mut all: Vec<Message> =
        sent.iter().filter(|(it, when)| it.0 == sender && *when > start.at).map(|(it, _)| it.clone()).collect();

    if start.verb == "recovers" {
        all.extend(memory(events, sender, start.at + 1).into_iter().filter(|it| is_causal || it.0 == sender));
    }

    if is_causal {
        let again = after_silent_restart(events, sender, at);
        let is_known = |it: &Message| {
            again.as_ref().is_none_or(|again| again.iter().any(|event| content(event) == (it.0.clone(), it.1)))
        };
        all.extend(memory(events, sender, at).into_iter().filter(is_known));
    }

    all.retain(|message| sent.iter().any(|(it, _)| it == message));
    all
}

fn keeps_dependencies(events: &[Event], is_causal: bool) -> bool {
    all(events, "delivers").iter().all(|event| {
        let [before, after] = [event.at, event.at + 1].map(|at| memory(events, &event.node, at));
        let sent = broadcasts(events, event.at).into_iter().find(|(it, _)| after.get(before.len()) == Some(it));

        sent.is_none_or(|(it, at)| dependencies(events, &it.0, at, is_causal).iter().all(|it| before.contains(it)))
    })
}

#[test]
fn fifo_delivery() {
    compare(FifoDelivery, protocol, |events| keeps_dependencies(events, false));
}

#[test]
fn causal_delivery() {
    compare(CausalDelivery, protocol, |events| keeps_dependencies(events, true));
}

/// Returns each order in which a node has delivered: as far as it remembered, or since a restart.
fn orders(events: &[Event], node: &str) -> Vec<Vec<(String, i64)>> {
    let crashes = events.iter().filter(|it| it.is(node, &["crashes"])).map(|it| it.at);

    let orders = crashes.chain([events.len()]).flat_map(|end| {
        let remembered = memory(events, node, end).into_iter().map(|(sender, value, _)| (sender, value)).collect();
        [remembered, after_silent_restart(events, node, end).into_iter().flatten().map(content).collect()]
    });

    orders.collect()
}

#[test]
fn total_order() {
    let agree = |one: &Vec<(String, i64)>, other: &Vec<(String, i64)>| {
        pairs(one).all(|(a, b)| {
            let [mine, theirs] = [one, other].map(|order| [a, b].map(|it| order.iter().position(|own| own == it)));
            theirs.contains(&None) || mine[0].cmp(&mine[1]) == theirs[0].cmp(&theirs[1])
        })
    };

    compare(TotalOrder, protocol, |events| {
        let orders = NODES.map(|node| orders(events, node));
        pairs(&orders).all(|(ones, others)| ones.iter().all(|one| others.iter().all(|other| agree(one, other))))
    });
}

/// Returns whether all correct nodes deliver the messages that are due. `is_due` gets a message and the correct nodes.
fn reaches_all(events: &[Event], is_due: impl Fn(&Message, &[&str]) -> bool) -> bool {
    let is_correct = |node: &&str| last(events, node, &["crashes"], events.len()).is_none();
    let correct: Vec<&str> = NODES.into_iter().filter(is_correct).collect();

    let mut due = broadcasts(events, events.len()).into_iter().filter(|(message, _)| is_due(message, &correct));
    due.all(|(message, _)| correct.iter().all(|node| memory(events, node, events.len()).contains(&message)))
}

#[test]
fn validity() {
    compare(BroadcastValidity, protocol, |events| reaches_all(events, |it, correct| correct.contains(&&*it.0)));
}

#[test]
fn reliable_delivery() {
    compare(ReliableDelivery, protocol, |events| {
        reaches_all(events, |it, correct| correct.iter().any(|node| memory(events, node, events.len()).contains(it)))
    });
}

#[test]
fn uniform_agreement() {
    compare(UniformAgreement, protocol, |events| {
        let deliveries = all(events, "delivers");
        let ever: Vec<Message> = deliveries.iter().flat_map(|it| memory(events, &it.node, it.at + 1)).collect();

        reaches_all(events, |message, _| ever.contains(message))
    });
}
