//! Tests of single handlers: a message goes in, and the effects come out.

use super::mutants::{Bug, Mutant};
use super::*;
use crate::mutant::Mutation;
use pessimist_node::{ClockReading, Ctx, Datum, Disk, Effect, Fact, LocalSpan, Op, Outcome, Retry};

fn cluster() -> Cluster {
    let groups = [
        ("bucket", vec!["bucket"]),
        ("client", vec!["ann", "bob"]),
        ("compactor", vec!["compactor"]),
        ("collector", vec!["collector"]),
    ];
    Cluster::new(groups).unwrap()
}

/// A cluster without a network: each message arrives when the test says so.
struct Lab<N: Node<Msg = Msg, Timer = Timer>> {
    config: N::Config,
    nodes: Vec<N>,
    bucket: N::Disk,
    /// The messages under way, with sender and receiver.
    sent: Vec<(NodeId, NodeId, Msg)>,
    facts: Vec<Fact>,
    /// The number of operations.
    count: u32,
}

impl<N: Node<Msg = Msg, Timer = Timer>> Lab<N> {
    fn new(config: N::Config) -> Self {
        let mut lab: Self =
            Lab { config, nodes: Vec::new(), bucket: N::Disk::default(), sent: vec![], facts: vec![], count: 0 };
        for id in cluster().ids() {
            let config = lab.config.clone();
            let node = lab.handle(id, |_, ctx| N::boot(ctx, &config, &N::Disk::default()));
            lab.nodes.push(node);
        }
        lab
    }

    fn handle<R>(&mut self, me: NodeId, handler: impl FnOnce(&mut Vec<N>, &mut Ctx<N>) -> R) -> R {
        let (cluster, mut effects, mut choose) = (cluster(), Vec::new(), |_: u32| 0);
        let mut ctx = Ctx::new(me, &cluster, ClockReading::default(), &mut effects, &mut choose);
        let result = handler(&mut self.nodes, &mut ctx);
        for effect in effects {
            match effect {
                Effect::Write(write) => self.bucket.apply(write),
                Effect::Send { to, msg } => self.sent.push((me, to, msg)),
                Effect::Observe(fact) => self.facts.push(fact),
                _ => {}
            }
        }
        result
    }

    /// Starts an operation, and returns its number.
    fn asks(&mut self, name: &str, op: Op) -> OperationId {
        let (me, id) = (cluster().find(name).unwrap(), OperationId(self.count));
        self.count += 1;
        let operation = Operation { id, op, timeout: None, retry: Retry::UntilTimeout };
        self.handle(me, |nodes, ctx| nodes[me.index()].on_operation(ctx, operation));
        id
    }

    fn fires(&mut self, name: &str, timer: Timer) {
        let me = cluster().find(name).unwrap();
        self.handle(me, |nodes, ctx| nodes[me.index()].on_timer(ctx, timer));
    }

    /// Delivers the first message that the node has sent or will receive, and returns whether there was one.
    fn step(&mut self, name: &str) -> bool {
        let node = cluster().find(name).unwrap();
        let Some(index) = self.sent.iter().position(|(from, to, _)| [*from, *to].contains(&node)) else {
            return false;
        };
        let (from, to, msg) = self.sent.remove(index);
        self.handle(to, |nodes, ctx| nodes[to.index()].on_message(ctx, from, msg));
        true
    }

    /// Delivers messages of a node until none is left.
    fn settle(&mut self, name: &str) {
        while self.step(name) {}
    }

    fn outcome(&self, id: OperationId) -> Option<Outcome> {
        self.facts.iter().find_map(|fact| match fact {
            Fact::Returned { operation, outcome } if *operation == id => Some(outcome.clone()),
            _ => None,
        })
    }

    /// Lets ann read the table, and returns the rows; `None` if she cannot.
    fn rows(&mut self) -> Option<Vec<i64>> {
        let id = self.asks("ann", Op::Get("x".into()));
        self.settle("ann");
        match self.outcome(id) {
            Some(Outcome::Ok(Datum::List(rows))) => {
                let number = |row: &Datum| if let Datum::Int(number) = row { *number } else { panic!("{row}") };
                Some(rows.iter().map(number).collect())
            }
            Some(Outcome::Ok(Datum::Absent)) => Some(Vec::new()),
            Some(Outcome::Failed) => None,
            other => panic!("{other:?}"),
        }
    }
}

fn append(value: i64) -> Op {
    Op::Append("x".into(), Datum::Int(value))
}

/// Ann has read the manifest. Before she replaces it, Bob does.
fn race(conditional: bool) -> Lab<ObjectStore> {
    let mut lab = Lab::<ObjectStore>::new(Config { conditional, ..Config::default() });
    lab.asks("ann", append(1));
    // The file, its answer, the question for the manifest, and the manifest.
    (0..4).for_each(|_| assert!(lab.step("ann")));
    lab.asks("bob", append(2));
    lab.settle("bob");
    lab.settle("ann");
    lab
}

#[test]
fn a_manifest_replaces_only_the_version_that_its_writer_has_read() {
    assert_eq!(race(true).rows(), Some(vec![2, 1]));
    assert_eq!(race(false).rows(), Some(vec![1]), "without the condition, Bob's row is gone");
}

/// The answer to Ann's commit is lost. She looks for herself in the manifest, perhaps after her file was merged.
fn lost_answer<N: Node<Msg = Msg, Timer = Timer>>(config: N::Config, is_merged: bool) -> Option<Vec<i64>> {
    let mut lab = Lab::<N>::new(config);
    lab.asks("bob", append(1));
    lab.settle("bob");
    let id = lab.asks("ann", append(2));
    while !matches!(lab.sent.last(), Some((_, _, Msg::Replaced(_)))) {
        assert!(lab.step("ann"));
    }
    lab.sent.clear();
    if is_merged {
        lab.fires("compactor", Timer::Round);
        lab.settle("compactor");
    }
    lab.fires("ann", Timer::AskAgain(id));
    lab.settle("ann");
    assert!(lab.outcome(id).is_some());
    lab.rows()
}

#[test]
fn a_writer_without_an_answer_finds_itself_in_the_manifest() {
    let once = Some(vec![1, 2]);
    assert_eq!(lost_answer::<ObjectStore>(Config::default(), false), once);
    assert_eq!(lost_answer::<ObjectStore>(Config::default(), true), once);
    let wrong = |bug, is_merged| lost_answer::<Mutant>(mutants::Config { bug, store: Config::default() }, is_merged);
    assert_eq!(wrong(Bug::CommitsAgain, false), Some(vec![1, 2, 2]));
    assert_eq!(wrong(Bug::LooksForFile, false), once);
    assert_eq!(wrong(Bug::LooksForFile, true), Some(vec![1, 2, 2]));
    assert_eq!(wrong(Bug::CleansUp, false), None, "nobody can read the table any more");
}

#[test]
fn a_file_is_garbage_only_after_two_rounds() {
    let mut lab = Lab::<ObjectStore>::new(Config::default());
    let round = |lab: &mut Lab<ObjectStore>| {
        lab.fires("collector", Timer::Round);
        lab.settle("collector");
    };
    let id = lab.asks("ann", append(1));
    assert!(lab.step("ann"));
    round(&mut lab);
    // The collector has seen the file, but Ann is in time.
    lab.settle("ann");
    round(&mut lab);
    assert_eq!(lab.rows(), Some(vec![1]));
    assert_eq!(lab.outcome(id), Some(Outcome::Ok(Datum::Absent)));
    // Now she is too slow.
    lab.asks("ann", append(2));
    assert!(lab.step("ann"));
    round(&mut lab);
    round(&mut lab);
    lab.settle("ann");
    assert_eq!(lab.rows(), None);
}

#[test]
fn merged_files_have_the_same_rows_in_the_same_order() {
    let mut lab = Lab::<ObjectStore>::new(Config::default());
    for value in 1..=3 {
        lab.asks("bob", append(value));
        lab.settle("bob");
    }
    lab.fires("compactor", Timer::Round);
    // While the compactor works, another row arrives.
    (0..10).for_each(|_| assert!(lab.step("compactor")));
    lab.asks("bob", append(4));
    lab.settle("bob");
    lab.settle("compactor");
    assert_eq!(lab.rows(), Some(vec![1, 2, 3, 4]));
    let listed = lab.nodes[0].knows(&cluster());
    assert!(listed[0].starts_with("manifest 5: merged-"), "{listed:?}");
    assert_eq!(listed[2], "not in the manifest: bob-0 bob-1 bob-2");
}

#[test]
fn rows_that_arrive_during_a_commit_share_the_next_file() {
    let mut lab = Lab::<ObjectStore>::new(Config::default());
    for value in 1..=4 {
        lab.asks("ann", append(value));
    }
    lab.settle("ann");
    assert_eq!(lab.rows(), Some(vec![1, 2, 3, 4]));
    let listed = lab.nodes[0].knows(&cluster());
    assert_eq!(listed[0], "manifest 2: ann-0 ann-3");
}

#[test]
fn a_span_of_zero_is_refused() {
    assert_eq!(Config::default().check_within(&cluster()), Ok(()));
    let message = Config { grace: LocalSpan::ZERO, ..Config::default() }.check_within(&cluster()).unwrap_err();
    assert!(message.contains("grace to be longer than 0s, found 0s"), "{message}");
}

#[test]
fn a_bug_keeps_all_other_settings() {
    let store = Config { batch: LocalSpan::millis(7), ..Config::default() };
    assert_eq!(Bug::read(&mutants::Config { bug: Bug::ListsFiles, store }), (Bug::ListsFiles, store));
}
