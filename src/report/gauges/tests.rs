//! Tests of the gauges at single events. `film/tests/picture.rs` follows them through whole runs.

use super::words::{content_words, stamp_words};
use super::{Detail, Gauge, Gauges, Kind};
use pessimist_explain::History;
use pessimist_node::{Cluster, EventId, SimTime};
use pessimist_scenario::{Scenario, Session, library};
use pessimist_trace::{EventKind, Lines, Trace, outline_of, value_words};
use serde::Serialize;
use std::collections::BTreeMap;

struct Read {
    session: Box<dyn Session>,
    gauges: Gauges,
    history: History,
}

fn open(name: &str, variant: Option<&str>) -> Read {
    let scenario = Scenario::parse(name, library::find(name).unwrap(), variant).unwrap();
    let runner = pessimist_registry::standard().prepare(&scenario).unwrap();
    let mut session = runner.open(scenario.plan.seed, Lines::None, &mut |_, _| true).unwrap().session;
    let gauges = Gauges::new(session.as_mut(), Some(&scenario));
    Read { history: History::from_trace(session.trace()), gauges, session }
}

impl Read {
    fn trace(&self) -> &Trace {
        self.session.trace()
    }

    fn after(&mut self, event: EventId, node: &str, kind: Kind) -> Option<Gauge> {
        let node = self.trace().cluster().find(node).unwrap();
        self.gauges.read(self.session.as_mut(), &self.history, event, node).into_iter().find(|it| it.kind == kind)
    }

    fn at(&mut self, millis: u64, node: &str, kind: Kind) -> Option<Gauge> {
        self.after(self.trace().at_time(SimTime(millis * 1_000_000)).unwrap(), node, kind)
    }
}

#[test]
fn an_election_timer_runs_out_when_it_fires() {
    let mut run = open("raft/leader-crash", None);
    let is_election =
        |id: &EventId| run.trace().record(*id).kind() == EventKind::TimerFired && run.trace().name(*id) == "Election";
    let fired: Vec<EventId> = run.trace().ids().filter(is_election).collect();
    assert!(fired.len() >= 2);
    for event in fired {
        let node = run.trace().cluster().name(run.trace().node(event).unwrap()).to_owned();
        let timer = run.after(EventId(event.0 - 1), &node, Kind::Timer).unwrap();
        let Some(Detail::Countdown { from, until, .. }) = timer.detail else { panic!("{timer:?}") };
        assert_eq!((timer.text.as_str(), until), ("election timer", run.trace().record(event).time()));
        assert!((150..=300).contains(&(until.since(from).0 / 1_000_000)));
    }
}

#[test]
fn a_slow_clock_makes_a_lease_longer_than_its_holder_thinks() {
    let lease = open("raft/lease", None).at(445, "n1", Kind::Lease).unwrap();
    let Some(Detail::Countdown { from, until, own }) = lease.detail else { panic!("{lease:?}") };
    assert_eq!((own.0 / 1_000_000, until.since(from).0.div_ceil(1000) / 1000), (400, 800));
}

#[test]
fn a_paused_holder_has_the_lock_after_its_lease() {
    let mut run = open("time/lease-and-pause", None);
    assert_eq!(run.at(50, "c1", Kind::Lease).unwrap().text, "its lease");
    assert_eq!(run.at(140, "c1", Kind::Lease).unwrap().text, "its lease is over");
    assert_eq!(run.at(140, "c1", Kind::Lock).unwrap().text, "has lock, token 1");
    assert_eq!(run.at(140, "lock", Kind::Lease).unwrap().text, "lease of c2");
}

#[test]
fn a_log_has_terms_operations_and_its_commit_index() {
    let mut run = open("raft/figure-8", None);
    let mut log = |millis, node| match run.at(millis, node, Kind::Log).unwrap().detail {
        Some(Detail::Log(log)) => log,
        other => panic!("{other:?}"),
    };
    let before = log(114, "s3");
    let entries: Vec<_> = before.entries.iter().map(|entry| (entry.term, entry.operation.as_str())).collect();
    assert_eq!((entries, before.committed), (vec![(1, ""), (2, ""), (2, "x=2")], Some(0)));
    assert_eq!(log(114, "s5").get(2).unwrap().term, 3, "a node that is down shows its last log");
    let after = log(400, "s3");
    assert_eq!((after.get(2).unwrap().term, after.committed), (3, Some(3)));
}

#[test]
fn replicas_differ_but_shards_do_not() {
    let mut run = open("local-first/two-lists", None);
    assert_eq!(run.at(440, "ann", Kind::Text).unwrap().text, "eggs sugar flour keys");
    assert_eq!(run.at(440, "bob", Kind::Differs).unwrap().text, "text differs");
    assert_eq!(run.at(900, "bob", Kind::Differs), None);
    let mut run = open("shards/timestamps", None);
    assert!(run.at(300, "s4", Kind::Phrase).is_some());
    assert_eq!(run.at(300, "s4", Kind::Differs), None);
}

#[test]
fn values_and_messages_have_no_braces() {
    #[derive(Serialize)]
    enum Msg {
        Ping,
        Vote { term: u64, is_granted: bool },
        Store { stamp: [u8; 2], values: BTreeMap<&'static str, u8> },
    }
    let cluster = Cluster::new([("node", vec!["a"])]).unwrap();
    let store = outline_of(&Msg::Store { stamp: [2, 0], values: [("x", 1), ("y", 2)].into() }, &cluster);
    assert_eq!(content_words(&store), "stamp [2 0], values x=1 y=2");
    assert_eq!(stamp_words(&store).as_deref(), Some("[2 0]"));
    let vote = outline_of(&Msg::Vote { term: 2, is_granted: true }, &cluster);
    assert_eq!((content_words(&vote).as_str(), stamp_words(&vote)), ("term 2, is granted true", None));
    assert_eq!(content_words(&outline_of(&Msg::Ping, &cluster)), "");
    assert_eq!(
        value_words(&outline_of(&(1_000_100..1_000_130).collect::<Vec<u32>>(), &cluster)),
        "[.. 1000129] (30 items)"
    );
}
