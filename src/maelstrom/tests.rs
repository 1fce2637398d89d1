//! Tests of the parts that need no process. `tests/commands/maelstrom` runs whole tests.

use crate::message::{Message, datum};
use crate::services::Service;
use crate::*;
use pessimist_check::Property;
use pessimist_node::{Cluster, Datum, SimSpan, SortedSet};
use pessimist_scenario::Scenario;
use pessimist_trace::tree_of;
use serde_json::{Value as Json, json};

#[test]
fn topologies_are_those_of_maelstroms_documents() {
    let all = |topology: Topology, count| (0..count).map(|node| topology.neighbours(node, count)).collect::<Vec<_>>();
    assert_eq!(all(Topology::Grid, 5), [vec![3, 1], vec![4, 2, 0], vec![1], vec![0, 4], vec![1, 3]]);
    assert_eq!(all(Topology::Line, 3), [vec![1], vec![0, 2], vec![1]]);
    assert_eq!(all(Topology::Tree2, 4), [vec![1, 2], vec![0, 3], vec![0], vec![1]]);
    for (name, topology) in Topology::NAMES {
        for count in 1..30 {
            let lists = all(topology, count);
            let is_mutual = |node: usize| lists[node].iter().all(|other| lists[*other].contains(&node));
            assert!(
                (0..count).all(|node| is_mutual(node) && (count == 1 || !lists[node].is_empty())),
                "{name} {count}"
            );
        }
    }
}

#[test]
fn the_program_carries_every_file_of_the_shims() {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../languages/maelstrom");
    let files =
        ["python", "javascript"].into_iter().flat_map(|language| std::fs::read_dir(folder.join(language)).unwrap());
    let names: SortedSet<String> = files.map(|file| file.unwrap().file_name().into_string().unwrap()).collect();
    let sources: SortedSet<&str> =
        names.iter().map(String::as_str).filter(|name| name.rfind('.') > Some(0)).collect();
    assert_eq!(sources, bin::SHIMS.iter().map(|(name, _)| *name).collect());
    for subfolder in ["", "raftserver/", "_added/os/", "_added/runtime/", "_added/time/"] {
        let files = std::fs::read_dir(folder.join("go").join(subfolder)).unwrap().map(|file| file.unwrap().path());
        for file in files.filter(|file| file.extension().is_some_and(|extension| extension == "go")) {
            let name = format!("{subfolder}{}", file.file_name().unwrap().display());
            assert!(go::PATCHER.iter().any(|(carried, _)| *carried == name), "{name}");
        }
    }
}

#[test]
fn a_body_reaches_its_receiver_as_it_was_printed() {
    let body = r#"{"type": "gossip", "msg_id": 1, "big": 340282366920938463463374607431768211455, "none": null}"#;
    let message =
        Message::from_line(format!("{{\"src\":\"n0\",\"dest\":\"n1\",\"body\":{body}}}\r\n").as_bytes()).unwrap();
    assert_eq!(message.line(7), format!("{{\"id\":7,\"src\":\"n0\",\"dest\":\"n1\",\"body\":{body}}}\n"));
    assert_eq!(datum(message.fields()["big"]), Datum::Text("340282366920938463463374607431768211455".into()));
    for number in ["7", "340282366920938463463374607431768211455", "1.5", "true"] {
        let [bare, quoted] = [number.to_owned(), format!("{number:?}")].map(serde_json::value::RawValue::from_string);
        assert_ne!(datum(&bare.unwrap()), datum(&quoted.unwrap()), "{number}");
    }
    let cluster = Cluster::new([("node", vec!["n0"])]).unwrap();
    let shown = |body| tree_of(&Message::new("n0", "n1", &body), &cluster).to_string();
    assert_eq!(shown(json!({"type": "vote", "msg_id": 1, "term": null})), "vote {term: none, msg_id: 1}");
    assert_eq!(shown(json!([1, 2])), "message {body: [1 2]}");
}

/// Sends requests to a service. `choice` is its answer to each random choice, or the largest one that is possible.
fn ask(service: &mut Service, sender: &str, choice: u32, request: Json) -> Json {
    json!(service.answer(sender, &Message::new(sender, "kv", &request).fields(), &mut |bound| choice.min(bound - 1)))
}

#[test]
fn all_stores_keep_integers_of_any_size() {
    let (large, next) = ("340282366920938463463374607431768211454", "340282366920938463463374607431768211455");
    for name in ["lin-kv", "seq-kv", "lww-kv"] {
        let mut store = Service::from_name(name);
        let mut ask = |request: String| {
            let reply = store.answer("n0", &serde_json::from_str(&request).unwrap(), &mut |bound| bound - 1);
            serde_json::to_string(&reply).unwrap()
        };

        ask(format!(r#"{{"type": "write", "key": {large}, "value": {{"b": [{large}], "a": -{large}}}}}"#));
        let stored = format!(r#"{{"type":"read_ok","value":{{"a":-{large},"b":[{large}]}}}}"#);
        assert_eq!(ask(format!(r#"{{"type": "read", "key": {large}}}"#)), stored, "{name}");
        assert!(ask(format!(r#"{{"type": "read", "key": {next}}}"#)).contains(r#""code":20"#), "{name}");

        let cas = |b| format!(r#"{{"type": "cas", "key": {large}, "from": {{"a": -{large}, "b": [{b}]}}, "to": 1}}"#);
        assert!(ask(cas(next)).contains(r#""code":22"#), "{name}");
        assert_eq!(ask(cas(large)), r#"{"type":"cas_ok"}"#, "{name}");
    }
}

#[test]
fn the_checks_compare_values_and_not_their_texts() {
    let read = |text: &str| datum(serde_json::from_str(text).unwrap());
    assert_eq!(
        read(r#"["v1", {"a": "é", "b": {"c": 1.50, "d": 2}}]"#),
        read(r#"["v1",{"b":{"d":2,"c":1.5},"a":"\u00e9"}]"#)
    );
    assert_ne!(read(r#"{"a": 18446744073709551616}"#), read(r#"{"a": 18446744073709551617}"#));
    assert_ne!(read(r#"{"a": [1, 2]}"#), read(r#"{"a": [2, 1]}"#));
    assert_ne!(read(r#"{"a": 1}"#), read(r#"{"a": 1.0}"#));
}

fn write(value: u64) -> Json {
    json!({"type": "write", "key": "x", "value": value})
}

fn read() -> Json {
    json!({"type": "read", "key": "x"})
}

#[test]
fn the_linearizable_store_compares_values_and_not_their_texts() {
    let mut store = Service::from_name("lin-kv");
    let mut cas = |from: Json, to: Json, creates: bool| {
        let reply = ask(
            &mut store,
            "n0",
            0,
            json!({"type": "cas", "key": [1], "from": from, "to": to, "create_if_not_exists": creates}),
        );
        reply["code"].as_i64()
    };
    assert_eq!(cas(json!(0), json!(1), false), Some(20));
    assert_eq!(cas(json!(0), json!({"a": 1, "b": 2}), true), None);
    assert_eq!(cas(json!(0), json!(1), true), Some(22));
    assert_eq!(cas(json!({"b": 2, "a": 1}), json!(1), false), None);
}

#[test]
fn the_sequential_store_is_stale_but_never_goes_back() {
    let mut store = Service::from_name("seq-kv");
    (1..=3).for_each(|value| _ = ask(&mut store, "n0", 0, write(value)));
    assert_eq!(ask(&mut store, "n0", 0, read())["value"], 3, "a node sees its own writes");
    assert_eq!(ask(&mut store, "n1", 0, read())["code"], 20);
    assert_eq!(ask(&mut store, "n1", 2, read())["value"], 2);
    assert_eq!(ask(&mut store, "n1", 0, read())["value"], 2);
    let swap = json!({"type": "cas", "key": "x", "from": 2, "to": 9});
    assert_eq!(ask(&mut store, "n1", 0, swap)["code"], 22, "a change sees the newest state");
    assert_eq!(ask(&mut store, "n1", 0, read())["value"], 3);
    (4..=100).for_each(|value| _ = ask(&mut store, "n0", 0, write(value)));
    assert_eq!(ask(&mut store, "n2", 0, read())["value"], 100 - 31);
}

#[test]
fn the_replicas_of_the_last_store_differ_until_they_have_exchanged_their_writes() {
    let mut store = Service::from_name("lww-kv");
    let mut with = |choices: [u32; 2], request: Json| {
        let mut choices = choices.into_iter();
        let request = Message::new("n0", "lww-kv", &request);
        json!(store.answer("n0", &request.fields(), &mut |_| choices.next().unwrap()))["value"].as_u64()
    };
    with([3, 0], write(1));
    with([3, 0], write(2));
    with([3, 1], write(3));
    assert_eq!([with([3, 0], read()), with([3, 1], read())], [Some(2), Some(3)]);
    assert_eq!([with([1, 0], read()), with([0, 1], read())], [Some(2), Some(2)], "the later write is lost");
}

#[test]
fn all_options_give_a_valid_scenario() {
    let mut texts = SortedSet::new();
    for (index, (_, workload)) in Workload::NAMES.into_iter().enumerate() {
        for (nodes, limit, rate) in [(1, 100, 0.0), (2, 5000, 0.01), (3, 86_400_000, 1.0), (25, 1234, 100_000.0)] {
            let test = Test {
                workload,
                nodes: (0..nodes).map(|number| format!("n{number}")).collect(),
                services: services::SERVICES[..index % 5].to_vec(),
                clients: 1 + index,
                time_limit: SimSpan::millis(limit),
                rate,
                latency: (Latency::NAMES[index % 3].1, SimSpan::millis(nodes / 2)),
                nemeses: Nemesis::NAMES[..5].iter().map(|it| it.1).collect(),
                nemesis_interval: SimSpan::millis(10 * nodes),
                topology: Topology::Tree3,
                isolation: vec![Property::Serializable],
                availability: Some(0.5),
                key_count: Some(nodes as u32),
                max_txn_length: nodes as usize,
                max_writes_per_key: 1,
                seed: u64::MAX,
                is_real_time: false,
                go: None,
                is_raft: false,
            };
            let scenario = Scenario::parse("test", &test.scenario(), None).unwrap_or_else(|why| panic!("{why}"));
            assert_eq!(Settings::from_scenario(&scenario).unwrap().workload, workload);
            assert!(texts.insert(test.scenario()) && test.last_start() < scenario.plan.until);
        }
    }
}
