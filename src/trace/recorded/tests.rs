use super::*;
use crate::tree_of;
use pessimist_node::{
    ClockChange, Datum, DiskMode, Fact, FactKind, Fault, Key, Links, LocalSpan, LocalTime, OperationId, Outcome,
    Refusal, Rights, SimSpan, Stamp,
};
use std::sync::Arc;

fn cluster() -> Cluster {
    Cluster::new([("replica", vec!["n1", "n2", "n3"])]).unwrap()
}

/// Checks every kind of fact and fault, with and without optional values.
#[test]
fn facts_and_faults_read_back() {
    let cluster = cluster();
    let [n1, n2, n3] = [0, 1, 2].map(|position| cluster.id(position));
    let (id, key, value) = (OperationId(7), Key::from("x"), Datum::Text("none".into()));
    let values: Arc<[Datum]> = [Datum::Absent, Datum::Int(-3), Datum::List([value.clone()].into())].into();
    let span = SimSpan(1_500_000_001);
    let facts = [
        Fact::BecameCandidate { term: 1 },
        Fact::BecameLeader { term: u64::MAX },
        Fact::BecameFollower { term: 3 },
        Fact::Voted { term: 1, candidate: n2 },
        Fact::Appended { index: 1, term: 2, entry: u64::MAX, operation: Some(id) },
        Fact::Appended { index: 1, term: 2, entry: 4, operation: None },
        Fact::Truncated { index: 4 },
        Fact::Compacted { index: 4, term: 2 },
        Fact::Installed { index: 4, term: 2 },
        Fact::Restored { index: 1, term: 2, entry: 5, operation: None },
        Fact::Recovered { index: 4, term: 2 },
        Fact::Committed { index: 4, term: 2 },
        Fact::Applied { index: 4, entry: 9, operation: Some(id) },
        Fact::Asked { operation: id, server: n3 },
        Fact::Returned { operation: id, outcome: Outcome::Ok(value.clone()) },
        Fact::Returned { operation: id, outcome: Outcome::Failed },
        Fact::TimedOut { operation: id },
        Fact::Delivered { from: n1, value: Datum::Absent },
        Fact::Acquired { token: 3 },
        Fact::Released { token: 3 },
        Fact::Decided { value: Datum::Int(1) },
        Fact::note("it says \"5\""),
        Fact::ClockEstimated { time: -5, error: LocalSpan(7) },
        Fact::Broadcast { value: value.clone() },
        Fact::Stamped { stamp: Stamp::Number(5), bound: Some(LocalSpan::millis(3)), operation: Some(id) },
        Fact::Stamped { stamp: Stamp::Vector([1, 0, 2].into()), bound: None, operation: None },
        Fact::Stamped { stamp: Stamp::Time { time: -1, count: 2 }, bound: None, operation: None },
        Fact::Deposited { amount: -10 },
        Fact::Recorded { amount: 10 },
        Fact::ChannelRecorded { from: n2, amount: 1 },
        Fact::Replaces { operation: id, values: values.clone(), overwrites: true },
        Fact::Stored { key: key.clone(), values },
        Fact::Prepared { about: Datum::Int(4) },
        Fact::Settled { about: value.clone(), value: Datum::Int(1) },
        Fact::Locked { key: key.clone(), token: 3 },
        Fact::Unlocked { key: key.clone(), token: 3 },
        Fact::Consumed { log: key.clone(), offset: 3, operation: Some(id) },
        Fact::Effect { operation: id },
        Fact::Changed {
            change: u64::MAX,
            after: [1, 2].into(),
            time: Some(LocalTime(-5)),
            rights: None,
            operation: None,
        },
        Fact::Changed { change: 1, after: [].into(), time: None, rights: Some(Rights::Granted(n2)), operation: None },
        Fact::Changed {
            change: 1,
            after: [].into(),
            time: None,
            rights: Some(Rights::Revoked(n1)),
            operation: Some(id),
        },
        Fact::Changed { change: 2, after: [].into(), time: None, rights: Some(Rights::Founder(n1)), operation: None },
        Fact::Changed {
            change: 3,
            after: [].into(),
            time: None,
            rights: Some(Rights::Promoted(n1)),
            operation: None,
        },
        Fact::Changed { change: 4, after: [].into(), time: None, rights: Some(Rights::Demoted(n1)), operation: None },
        Fact::Shown { change: 3, operation: Some(id) },
        Fact::Hidden { change: 3, operation: None },
        Fact::Inserted { text: "é\"".into(), letters: [1, u64::MAX].into(), after: None },
        Fact::Inserted { text: "x".into(), letters: [2].into(), after: Some(1) },
        Fact::Erased { letters: [2].into() },
        Fact::Owners { key, nodes: [n1, n3].into() },
        Fact::AskedForPreVotes { next_term: 2 },
        Fact::VoteRefused { next_term: 2, candidate: n2, reason: Refusal::HearsLeader },
    ];
    let missing = FactKind::ALL.iter().find(|kind| facts.iter().all(|fact| fact.kind() != **kind));
    assert_eq!(missing, None);
    for fact in facts {
        let written = tree_of(&fact, &cluster).to_json();
        assert_eq!(values::fact(values::Part::new(&written, &cluster)), Ok(fact), "{written}");
    }
    let links = || Links::from(vec![(n1, n2), (n2, n1)]);
    let cable = Links { carrier: Some("cable optics (dc - hub)".into()), ..links() };
    let faults = [
        Fault::Crash(n1),
        Fault::Restart(n1),
        Fault::Pause(n1),
        Fault::Resume(n1),
        Fault::Slow(n1, span),
        Fault::Expire(n1, "Election".to_owned()),
        Fault::Cut(links()),
        Fault::Cut(Vec::new().into()),
        Fault::Cut(cable.clone()),
        Fault::Heal(cable.clone()),
        Fault::Loss(links(), Some(10)),
        Fault::Loss(cable, None),
        Fault::Lag(links(), span),
        Fault::Hold(links()),
        Fault::Release(links()),
        Fault::Drop(n1, n2),
        Fault::Delay(n1, n2, span),
        Fault::Arrive(n1, n2, span),
        Fault::Duplicate(n1, n2),
        Fault::Disk(n1, DiskMode::Lies),
        Fault::Disk(n1, DiskMode::Slow(span)),
        Fault::Wipe(n1),
        Fault::Clock(n1, ClockChange::Step(-5)),
        Fault::Clock(n1, ClockChange::Rate(5)),
        Fault::Clock(n1, ClockChange::Freeze),
        Fault::Clock(n1, ClockChange::Thaw),
        Fault::Mark,
    ];
    for fault in faults {
        let written = tree_of(&fault, &cluster).to_json();
        assert_eq!(values::fault(values::Part::new(&written, &cluster)), Ok(fault), "{written}");
    }
}

#[test]
fn recorded_messages_become_trees_by_naming_conventions() {
    let shown = |json: &str| values::tree(&serde_json::from_str(json).unwrap(), &cluster()).to_string();
    assert_eq!(
        shown(r#"{"Vote":{"term":1,"for":"n2","held":{"\"x\"":5},"log":[]}}"#),
        r#"Vote {term: 1, for: n2, held: {"x": 5}, log: []}"#
    );
    assert_eq!(shown(r#"{"Put":["x",{"Int":1}]}"#), r#"Put(["x" Int(1)])"#);
    assert_eq!(shown(r#"{"n1":5,"n2":"none"}"#), "{n1: 5, n2: none}");
}
