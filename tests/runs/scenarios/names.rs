//! Checks that protocols support the operations and report the facts that they list, and that panics in their code can be inspected.

use pessimist::check::Property;
use pessimist::node::{Ctx, FactKind, Node, NodeId, Operation, Outcome, node_value};
use pessimist::protocols::mutant::Mutant;
use pessimist::protocols::replication::{chain, leaderless, multi_leader, single_leader};
use pessimist::protocols::{
    broadcast, clocks, last_write_wins, lease, object_store, percolator, raft, shards, siblings, single_server,
    snapshot,
};
use pessimist::scenario::{Registry, Scenario, library};
use pessimist_check::Ruling;
use pessimist_trace::Lines;
use regex::Regex;
use std::collections::{BTreeMap, BTreeSet};

/// Every operation that a scenario can request.
const OPERATIONS: [(&str, &str); 10] = [
    ("Get", "Get(\"x\")"),
    ("Put", "Put(\"x\", 1)"),
    ("Append", "Append(\"x\", 1)"),
    ("Cas", "Cas(key: \"x\", expected: Absent, new: 1)"),
    ("Delete", "Delete(\"x\")"),
    ("Take", "Take(\"x\")"),
    ("Acquire", "Acquire(\"x\")"),
    ("Release", "Release(\"x\")"),
    ("Broadcast", "Broadcast(1)"),
    ("Do", "Do(\"nothing\")"),
];

fn small(protocol: &str, cluster: &str, op: &str, expect: &str) -> Scenario {
    // The only protocol with a required setting.
    let settings = if protocol == "Siblings" { "clocks: OfEachValue" } else { "" };
    let text = format!(
        "Scenario(title: \"Small\", protocol: {protocol}({settings}), cluster: {{{cluster}}},\n\
         workload: [(at: \"1s\", by: \"c1\", op: {op}, timeout: \"1s\")], expect: [{expect}], until: \"3s\")"
    );
    Scenario::parse("small.ron", &text, None).unwrap_or_else(|mistake| panic!("{mistake}"))
}

/// Sends every operation to a protocol that is registered without a list of operations. The protocol must answer exactly those that the
/// standard registry lists.
fn answers_what_it_lists<N: Node>(protocol: &'static str, cluster: &str) {
    let (standard, bare) = (Registry::standard(), Registry::empty().with::<N>(protocol));
    let listed = standard.vocabulary(protocol).expect("a table").operations;
    for (word, op) in OPERATIONS {
        if word == "Do" && listed.contains(&"Do") {
            continue;
        }
        let scenario = small(protocol, cluster, op, "");
        let opened = bare.prepare(&scenario).unwrap().open(0, Lines::None, &mut |_, _| true).unwrap();
        let trace = opened.session.trace();
        let facts = trace.ids().filter_map(|id| trace.fact(id));
        let is_ok = |fact: &pessimist::node::Fact| {
            matches!(fact, pessimist::node::Fact::Returned { outcome: Outcome::Ok(_), .. })
        };
        assert_eq!(facts.into_iter().any(is_ok), listed.contains(&word), "{protocol}: {op}");
        assert_eq!(standard.prepare(&scenario).is_ok(), listed.contains(&word), "{protocol}: {op}");
    }
}

#[test]
fn protocols_answer_the_operations_that_they_list() {
    let client = "\"client\": [\"c1\"]";
    let replicas = format!("\"replica\": [\"n1\", \"n2\", \"n3\"], {client}");
    let peers = "\"member\": [\"c1\", \"c2\", \"c3\"]";
    answers_what_it_lists::<raft::Raft>("Raft", &replicas);
    answers_what_it_lists::<broadcast::ByLeader>("LeaderBroadcast", &replicas);
    answers_what_it_lists::<leaderless::Leaderless>("Leaderless", &replicas);
    answers_what_it_lists::<siblings::Cart>("Siblings", &replicas);
    answers_what_it_lists::<last_write_wins::LastWriteWins>("LastWriteWins", &replicas);
    answers_what_it_lists::<single_leader::SingleLeader>(
        "SingleLeader",
        &format!("\"db\": [\"n1\", \"n2\"], {client}"),
    );
    answers_what_it_lists::<chain::Chain>("Chain", &format!("\"master\": [\"m\"], {replicas}"));
    answers_what_it_lists::<multi_leader::MultiLeader>(
        "MultiLeader",
        &format!("\"leader\": [\"n1\", \"n2\"], {client}"),
    );
    answers_what_it_lists::<single_server::SingleServer>("SingleServer", &format!("\"server\": [\"s\"], {client}"));
    answers_what_it_lists::<lease::Lease>("Lease", &format!("\"lock\": [\"l\"], \"storage\": [\"s\"], {client}"));
    answers_what_it_lists::<object_store::ObjectStore>("ObjectStore", &format!("\"bucket\": [\"b\"], {client}"));
    answers_what_it_lists::<percolator::Percolator>(
        "Percolator",
        &format!("\"server\": [\"s\"], \"oracle\": [\"o\"], {client}"),
    );
    answers_what_it_lists::<shards::Shards>("Shards", &format!("\"map\": [\"m\"], \"server\": [\"s\"], {client}"));
    answers_what_it_lists::<broadcast::Member<broadcast::Reliable>>("ReliableBroadcast", peers);
    answers_what_it_lists::<broadcast::Gossip>("GossipBroadcast", peers);
    answers_what_it_lists::<snapshot::Account>("Snapshot", peers);
    answers_what_it_lists::<clocks::Process<clocks::Lamport>>("LamportClocks", peers);
    answers_what_it_lists::<clocks::Hybrid>("Hybrid", peers);
    answers_what_it_lists::<Mutant<clocks::hybrid::Deaf>>("HybridMutant", peers);
}

/// The reference shows an example of each named operation. Some scenario must use the same form: the same kind of argument, and lists of the
/// same length.
#[test]
fn the_examples_of_named_operations_have_the_form_that_scenarios_use() {
    let registry = Registry::standard();
    let form = |argument: &str| match argument.trim().chars().next() {
        Some('[') => format!("a list of {}", argument.split(',').count()),
        Some('"') => "a text".to_owned(),
        other => format!("{other:?}"),
    };
    let named = Regex::new(r#"Do\("([^"]+)"(?:, ([^)]*))?\)"#).unwrap();
    let protocol = Regex::new(r"protocol: (\w+)").unwrap();
    let mut used: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for name in library::names() {
        let text = library::find(name).unwrap();
        let Some(known) = protocol.captures(text).and_then(|found| registry.vocabulary(&found[1])) else { continue };
        for found in named.captures_iter(text) {
            for (_, argument) in known.tasks.iter().filter(|task| *task.0 == found[1]) {
                let forms = used.entry(format!("{}, {argument}", &found[1])).or_default();
                forms.insert(form(found.get(2).map_or("", |argument| argument.as_str())));
            }
        }
    }
    assert!(used.len() > 15, "{used:?}");
    for (example, forms) in used {
        let (_, argument) = example.split_once(", ").unwrap();
        assert!(forms.contains(&form(argument)), "{example} is not among {forms:?}");
    }
}

/// Checks that each built-in scenario is accepted, that each listed fact is reported in one of them, and that no other facts are.
#[test]
#[ignore = "slow"]
fn protocols_report_the_facts_that_they_list() {
    use FactKind::{Applied, Asked, Note, Returned, TimedOut};
    let registry = Registry::standard();
    // Protocols with the same list, such as a correct one and its mutant, report these facts together.
    let mut reported: BTreeMap<&[FactKind], BTreeSet<FactKind>> = BTreeMap::new();
    for name in library::names() {
        let base = Scenario::parse(name, library::find(name).unwrap(), None).unwrap();
        registry.prepare(&base).unwrap_or_else(|mistake| panic!("{name}: {mistake}"));
        let protocol = &base.protocol.name;
        let known = registry.vocabulary(protocol).unwrap().facts;
        let facts = reported.entry(known).or_default();
        if known.iter().all(|kind| facts.contains(kind)) {
            continue;
        }
        let runner = registry.prepare(&base).unwrap();
        let Ok(opened) = runner.open(base.plan.seed, Lines::None, &mut |_, _| true) else { continue };
        let found: BTreeSet<FactKind> = opened.session.trace().facts().map(|(.., fact)| fact.kind()).collect();
        // Clients of all protocols declare these. `service::list` says why `Service` does not list `Applied`.
        let is_common = |kind: &FactKind| {
            matches!(kind, Asked | Returned | TimedOut | Note) || protocol.starts_with("Service") && *kind == Applied
        };
        let unlisted: Vec<&FactKind> =
            found.iter().filter(|kind| !known.contains(kind) && !is_common(kind)).collect();
        assert!(unlisted.is_empty(), "{protocol} reports {unlisted:?} in {name}, which the reference does not list");
        facts.extend(found);
    }
    for known in reported.keys() {
        // A protocol that restricts another one, as RaftOverlapped does, has the beginning of its list.
        let related = reported.iter().filter(|(other, _)| other.starts_with(known));
        let facts: BTreeSet<&FactKind> = related.flat_map(|(_, facts)| facts).collect();
        let missing: Vec<&FactKind> = known.iter().filter(|kind| !facts.contains(kind)).collect();
        assert!(missing.is_empty(), "some protocol lists {missing:?} among {known:?}, but none reports it");
    }
}

fn refusal(scenario: &Scenario) -> String {
    match Registry::standard().prepare(scenario) {
        Ok(_) => panic!("this was accepted: {}", scenario.text()),
        Err(mistake) => mistake.render(false),
    }
}

#[test]
fn errors_for_unknown_names_show_their_place() {
    let shop = refusal(&small("Raft", "\"replica\": [\"n1\"], \"shop\": [\"c1\"]", "Get(\"x\")", ""));
    assert!(shop.contains("Raft has no group \"shop\"") && shop.contains("accepted: replica client"), "{shop}");
    assert!(shop.contains(" ^^^^^^\n"), "{shop}");
    let slip = refusal(&small("Siblings", "\"replica\": [\"n1\"], \"replicas\": [\"c1\"]", "Get(\"x\")", ""));
    assert!(slip.contains("nearest: replica"), "{slip}");
    let none = refusal(&small("Raft", "\"client\": [\"c1\"]", "Get(\"x\")", ""));
    assert!(none.contains("Raft needs a group \"replica\""), "{none}");

    let cluster = "\"lock\": [\"l\"], \"storage\": [\"s\"], \"client\": [\"c1\"]";
    let acquire = refusal(&small("Lease", cluster, "OneOf([(1, Get(\"x\")), (2, Acquire(\"x\"))])", ""));
    assert!(acquire.contains("Lease does not understand Acquire") && acquire.contains("small.ron:2:"), "{acquire}");

    let replicas = "\"replica\": [\"n1\"], \"client\": [\"c1\"]";
    let money = refusal(&small("Raft", replicas, "Get(\"x\")", "Not(Holds(MoneyConserved))"));
    assert!(money.contains("MoneyConserved cannot be checked for Raft") && money.contains("Recorded"), "{money}");
    assert!(Registry::standard().vocabulary("Raft").unwrap().can_judge(Property::RaftSafety));
}

node_value! {
    /// Panics at the third message.
    pub struct Fragile { heard: u32 }
    /// The message.
    pub struct Knock { number: u32 }
}

impl Node for Fragile {
    type Config = ();
    type Msg = Knock;
    type Timer = ();
    type Disk = ();

    fn boot(ctx: &mut Ctx<Self>, (): &(), (): &()) -> Self {
        ctx.observe(pessimist::node::Fact::BecameLeader { term: ctx.me().index() as u64 + 1 });
        ctx.others().for_each(|other| ctx.send(other, Knock { number: 1 }));
        Fragile { heard: 0 }
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, from: NodeId, Knock { number }: Knock) {
        self.heard += 1;
        assert!(number < 3, "knocked too often");
        ctx.send(from, Knock { number: number + 1 });
    }

    fn on_operation(&mut self, _: &mut Ctx<Self>, _: Operation) {}
}

#[test]
fn a_run_that_ends_in_a_panic_can_be_inspected() {
    let registry = Registry::empty().with::<Fragile>("Fragile");
    let text = "Scenario(title: \"Knock\", protocol: Fragile, cluster: {\"door\": [\"a\", \"b\"]}, until: \"1s\")";
    let runner = registry.prepare(&Scenario::parse("knock.ron", text, None).unwrap()).unwrap();
    let mut opened = runner.open_to_panic(0, Lines::None, &mut |_, _| true).unwrap();
    let panic = opened.session.panic().cloned().expect("a panic");
    assert_eq!(panic.failure.to_string(), "knocked too often");
    assert!(panic.place.unwrap().contains("names.rs:"));
    assert_eq!(panic.event.0 as usize + 1, opened.session.trace().len(), "it is the last event");
    // The last event has its message and the state before the panic. Earlier events are the same as in any run.
    assert!(opened.session.message(panic.event).unwrap().to_string().contains('3'));
    let node = opened.session.trace().node(panic.event).unwrap();
    assert!(opened.session.state(panic.event, node).is_some());
    assert!(!opened.session.why(panic.event).is_empty());
    assert!(opened.session.changes(pessimist::node::EventId(0)).len() < 5);
    // Without the debugger, the panic is an ordinary failure.
    assert!(runner.open(0, Lines::None, &mut |_, _| true).is_err());
    assert!(runner.judge(0).is_err());
}

#[test]
fn a_run_that_ends_in_a_panic_is_not_judged_by_its_end() {
    let text = r#"Scenario(title: "Knock", protocol: Fragile, cluster: {"door": ["a", "b"]}, until: "1s",
      faults: [(label: "late", at: "900ms", do: Mark)], expect: [
        Always("each n: n.heard <= 9"),
        Always("each n: n.heard <= 1"),
        Holds(ElectionSafety),
        Not(Holds(ElectionSafety)),
        Violated(ElectionSafety),
        Eventually(that: "each n: n.heard <= 9", after: End),
        Eventually(that: "some n: n.heard = 9"),
        Not(Eventually(that: "some n: n.heard = 9")),
        Always(that: "each n: n.heard <= 9", after: "late"),
        Not(Always("each n: n.heard <= 9")),
        Holds(Convergence),
        Holds(AcksDurable),
    ])"#;
    let scenario = Scenario::parse("knock.ron", text, None).unwrap();
    let runner = Registry::empty().with::<Fragile>("Fragile").prepare(&scenario).unwrap();
    let opened = runner.open_to_panic(0, Lines::None, &mut |_, _| true).unwrap();
    let rulings: Vec<_> =
        scenario.expect.iter().map(|it| opened.judge.ruling(&it.claim, opened.session.end())).collect();

    assert_eq!((rulings[0].0, rulings[1].0), (Ruling::Held, Ruling::Broken));
    assert_eq!(rulings[0].1.text, "until the error: each n: n.heard <= 9 from 0.000 on");
    assert!(rulings[2].1.holds && rulings[2].1.text.starts_with("until the error: "), "{}", rulings[2].1.text);
    for (ruling, verdict) in &rulings[3..] {
        assert_eq!(*ruling, Ruling::Undecided, "{}", verdict.text);
        assert!(
            verdict.text.ends_with("the run ends early, with an error in the protocol's code"),
            "{}",
            verdict.text
        );
    }
}
