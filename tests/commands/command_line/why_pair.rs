//! `why` with two events, checked against a naive model of happened-before that reads only the printed log.

use pessimist_testing::{Folder, assert_has, pessimist, printed};
use serde_json::{Value, json};
use std::collections::BTreeSet;

const VECTOR: &[&str] = &["order/lamport", "--variant", "vector"];
const LOSSY: &[&str] = &["raft/happy-path", "--but", "loss 30%", "--but", "crash n1 at 250ms for 50ms"];

fn why(run: &[&str], more: &[&str]) -> String {
    printed(0, &mut pessimist([&["why"], run, more].concat()))
}

/// An event of the model: its node, and all events that happened before it.
struct Event {
    node: Option<String>,
    past: BTreeSet<usize>,
    /// For a sending or a fact, its time and its handler.
    step: Option<(String, String)>,
    kind: String,
}

/// Applies Lamport's rules to the first events of a run: the order on a node, a send before its end, and transitivity.
fn model(run: &[&str], nodes: &[String]) -> Vec<Event> {
    let log = pessimist([&["run"], run, &["--format", "log"]].concat()).output().unwrap().stdout;
    let mut events: Vec<Event> = Vec::new();
    for line in String::from_utf8(log).unwrap().lines().filter(|line| line.starts_with('e')).take(120) {
        let words: Vec<&str> = line.split_whitespace().collect();
        let place = if words[2] == "fault" { words[3] } else { words[2] };
        let node = nodes.iter().find(|node| *node == place).cloned();
        let previous = events.iter().rposition(|event| node.is_some() && event.node == node);
        let is_end = words[3] == "deliver" || node.is_none();
        let send = words.last().and_then(|word| word.strip_prefix("<e")?.parse::<usize>().ok()).filter(|_| is_end);

        let past =
            previous.into_iter().chain(send).flat_map(|cause| events[cause].past.iter().copied().chain([cause]));
        let past = past.collect();
        let step =
            ["send", "fact"].contains(&words[3]).then(|| (words[1].to_owned(), words[words.len() - 1].to_owned()));
        let kind = if words.get(4) == Some(&"Stamped") { "stamp" } else { words[3] };
        events.push(Event { node, past, step, kind: kind.to_owned() });
    }
    events
}

/// Returns the sending that stands for a fact: the one before it, or for a stamp the only one of its step.
fn place(events: &[Event], event: usize) -> usize {
    let sendings =
        (0..events.len()).filter(|it| events[*it].kind == "send" && events[*it].step == events[event].step);
    let sending = match events[event].kind.as_str() {
        "stamp" => sendings.min(),
        "fact" => sendings.filter(|sending| *sending < event).max(),
        _ => None,
    };
    sending.unwrap_or(event)
}

#[test]
#[ignore = "slow"]
fn order_clocks_and_chain_agree_with_a_naive_model() {
    let mut orders = BTreeSet::new();
    for run in [VECTOR, LOSSY] {
        let ask = |one: usize, other: usize| -> Value {
            serde_json::from_str(&why(run, &[&format!("e{one}"), &format!("e{other}"), "--format", "json"])).unwrap()
        };
        let nodes: Vec<String> = serde_json::from_value(ask(0, 0)["nodes"].clone()).unwrap();
        let events = model(run, &nodes);
        let is_before = |one: usize, other: usize| events[other].past.contains(&one);
        let clock = |event: usize| {
            let known = || events[event].past.iter().chain([&event]);
            let count = |node: &String| known().filter(|it| events[**it].node.as_ref() == Some(node)).count();
            events[event].node.as_ref().map(|_| nodes.iter().map(count).collect::<Vec<_>>())
        };

        for (one, other) in (0..40).map(|step| (step * 7 % events.len(), step * step * 3 % events.len())) {
            let mut places = [one, other].map(|event| place(&events, event));
            let is_ordered = |[one, other]: [usize; 2]| is_before(one, other) || is_before(other, one);
            if events[one].node == events[other].node || is_ordered(places) == is_ordered([one, other]) {
                places = [one, other];
            }
            let (named, [first, second]) = if is_before(places[1], places[0]) {
                ([other, one], [places[1], places[0]])
            } else {
                ([one, other], places)
            };
            let order = match is_before(first, second) {
                true => "before",
                false if first == second => "same",
                false => "concurrent",
            };
            orders.insert(order);

            let answer = ask(one, other);
            assert_eq!((&answer["events"], &answer["order"]), (&json!(named), &json!(order)), "{run:?}");
            assert_eq!(answer["clocks"], json!([clock(first), clock(second)]), "{run:?} {answer}");

            let chain: Vec<usize> = serde_json::from_value(answer["chain"].clone()).unwrap();
            assert_eq!(chain.first().zip(chain.last()), (order == "before").then_some((&first, &second)));
            assert!(chain.windows(2).all(|step| is_before(step[0], step[1])), "{answer}");
        }
    }
    assert_eq!(orders.len(), 3);
}

#[test]
fn the_answer_agrees_with_the_protocols_own_vectors() {
    use pessimist::node::Fact;
    use pessimist::scenario::{Registry, Scenario, library};

    let mut pairs = 0;
    for (name, variant) in [("order/causal-history", None), ("order/lamport", Some("vector"))] {
        let scenario = Scenario::parse(name, library::find(name).unwrap(), variant).unwrap();
        let runner = Registry::standard().prepare(&scenario).unwrap();
        let run = runner.open(1, pessimist_trace::Lines::None, &mut |_, _| true).unwrap();
        let trace = run.session.trace();
        let stamp = |event| match trace.fact(trace.stamp_of(event)?) {
            Some(Fact::Stamped { stamp, .. }) => Some(stamp),
            _ => None,
        };

        for (one, other) in trace.ids().flat_map(|one| trace.ids().map(move |other| (one, other))) {
            let Some((own, others)) = stamp(one).zip(stamp(other)).filter(|_| trace.node(one) != trace.node(other))
            else {
                continue;
            };
            let pair = pessimist_explain::Pair::new(trace, one, other);
            assert_eq!(
                !pair.chain.is_empty() && pair.events[0] == one,
                own.is_before(others),
                "{name} {one} {other}"
            );

            // The debugger marks the same.
            assert_eq!(
                trace.past_and_future_by_place(other).0.contains(trace, one),
                own.is_before(others),
                "{one} {other}"
            );
            assert_eq!(
                trace.past_and_future_by_place(one).1.contains(trace, other),
                own.is_before(others),
                "{one} {other}"
            );
            pairs += 1;
        }
    }
    assert!(pairs > 800, "{pairs}");
}

#[test]
fn the_answer_is_explained() {
    let concurrent = why(VECTOR, &["e3", "e13"]);
    assert_has(&concurrent, &["e3 and e13 are CONCURRENT", "e3   0  0  2", "e13  7  2  0", "protocol's own stamps"]);

    let before = why(VECTOR, &["e15", "e6"]);
    assert_has(&before, &["e6 HAPPENED BEFORE e15", "chain of 1 message", "CHAIN", "o-->O"]);
    assert_eq!(before, why(VECTOR, &["e6", "e15"]));

    assert_has(&why(VECTOR, &["e6", "e9"]), &["Both are events of A"]);
    assert_has(&why(VECTOR, &["e6", "e6"]), &["THE SAME event"]);
    assert_has(&why(LOSSY, &["e5", "e40"]), &["e5 is an event of the network"]);
    assert_has(&why(VECTOR, &["e3", "e13", "--narrate"]), &["The clock of e3 has 0 for A, 0 for B, 2 for C."]);
}

#[test]
fn a_log_of_another_system_keeps_its_clocks() {
    let folder = Folder::new("why-pair");
    let text = "sends\na {\"a\":1}\nworks\nc {\"c\":1}\npasses on\nb {\"a\":1,\"b\":1}\nhears\nc {\"a\":1,\"b\":1,\"c\":2}\n";
    folder.write("three.log", text);

    let answer: Value =
        serde_json::from_str(&folder.expect(0, &["why", "three.log", "e0", "e3", "--format", "json"])).unwrap();
    assert_eq!(answer["chain"], json!([0, 2, 3]));
    assert_eq!(answer["clocks"][0], json!([1, 0, 0]));
}
