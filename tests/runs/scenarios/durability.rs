//! Compares verdicts about durability with the contents of the disks.
//!
//! The built-in scenarios run with many random crashes, and each run ends at a random moment, for example while servers are down or
//! just after they have restarted. The judge sees only facts. This test instead reads the memory of each running server and the disk of
//! each crashed one. From these it determines which acknowledged writes are safe, which are lost, and which depend on a later election.
//! The judge must agree about the first two.

use pessimist::check::{Claim, Judge, Property};
use pessimist::kernel::{Plan, World};
use pessimist::node::{Datum, Event, Fact, Node, NodeId, Op, SimSpan, SimTime, Sink, What, digest};
use pessimist::protocols::replication::{chain, leaderless, multi_leader, single_leader};
use pessimist::protocols::{broadcast, last_write_wins, raft, siblings, single_server};
use pessimist::scenario::{Registry, Runner, Scenario, library};
use pessimist_check::{Ending, OperationHistory};
use pessimist_kernel::{Action, Law, LinkAction, LinkSelector, NodeAction, NodeSelector, Rule, Trigger};
use pessimist_node::DiskMode;
use pessimist_trace::tree_of;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The state of an acknowledged write according to the disks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fate {
    /// The servers will have the write in every continuation of the run.
    Kept,
    /// The servers will not have it in any continuation.
    Gone,
    /// It depends on the next leader.
    Open,
}

/// Random numbers determined by a seed.
struct Draws(u64);

impl Draws {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = digest(&self.0);
        self.0 % bound
    }

    fn between(&mut self, least: u64, most: u64) -> u64 {
        least + self.below(most - least + 1)
    }
}

/// One run: a scenario with additional random faults.
struct Storm {
    scenario: Scenario,
    plan: Plan,
    /// Whether every disk keeps all data that it reports as durable.
    honest: bool,
}

/// Maximum length of a run in milliseconds, after which nothing new happens in most scenarios.
const LONGEST: u64 = 4_000;

fn millis(least: u64, most: u64) -> Law {
    Law::Uniform(SimSpan::millis(least), SimSpan::millis(most))
}

fn rule(label: String, trigger: Trigger, lasting: Option<Law>, action: Action) -> Rule {
    Rule { label: Some(label), trigger, after: None, lasting, action }
}

impl Storm {
    /// Adds faults to a scenario; returns `None` if its schedule is fixed, or if it changes members, which this model does not know.
    fn new(name: &str, seed: u64) -> Option<Storm> {
        let scenario = Scenario::parse(name, library::find(name)?, None).unwrap();
        let mut plan = scenario.plan.clone();
        if plan.schedule.is_some() || scenario.text().contains("Raft(members:") {
            return None;
        }
        let mut draws = Draws(digest(&(name, seed)));
        let last = (plan.until.0 / 1_000_000).min(LONGEST);
        let end = draws.between(last / 4, last);
        (plan.seed, plan.until) = (seed, SimTime(end * 1_000_000));
        let every = Trigger::Every { gap: millis(60, 500), from: SimTime::ZERO, until: plan.until, times: u32::MAX };
        let crash = |who| Action::Node(NodeAction::Crash, who);
        plan.rules.push(rule("storm".into(), every.clone(), Some(millis(5, 600)), crash(NodeSelector::Random)));
        if draws.below(3) == 0 {
            let cut = Action::Link(LinkAction::Cut, LinkSelector::RandomSides);
            plan.rules.push(rule("storm-cut".into(), every.clone(), Some(millis(50, 400)), cut));
        }
        // Crash several servers at once near the end of the run, so that some have restarted when it ends and some have not.
        let falls = SimTime((end - draws.below(end.min(300))) * 1_000_000);
        for place in 0..draws.below(6) {
            let action = crash(NodeSelector::Random);
            plan.rules.push(rule(format!("power-{place}"), Trigger::At(falls), Some(millis(1, 300)), action));
        }
        let honest = draws.below(4) > 0;
        if !honest {
            let mode = [DiskMode::Lies, DiskMode::Tears, DiskMode::Keeps][draws.below(3) as usize];
            let disk = Action::Node(NodeAction::Disk(mode), NodeSelector::Random);
            plan.rules.push(rule("storm-disk".into(), every.clone(), Some(millis(50, 900)), disk));
            if draws.below(2) == 0 {
                let wipe = Action::Node(NodeAction::Wipe, NodeSelector::Random);
                plan.rules.push(rule("storm-wipe".into(), every, None, wipe));
            }
        }
        Some(Storm { scenario, plan, honest })
    }
}

/// One server at the end of a run.
struct Server {
    /// The term in which it is leader, if it is running.
    leads: Option<u64>,
    /// Its data: from memory if it is running, from its disk if it is down.
    has: Value,
}

/// Returns the servers of a group in order; none if the protocol has no group of that name.
fn servers<N: Node>(world: &World<N>, group: &str) -> Vec<Server> {
    let read = |&id: &NodeId| {
        let badge = world.node(id).map(Node::badge);
        // JSON does not support maps whose keys are structs, but the tree that the debugger shows does.
        let read = |state| serde_json::to_value(state).unwrap_or_else(|_| tree_of(state, world.cluster()).to_json());
        let memory = world.node(id).map(read);
        let has = memory.unwrap_or_else(|| serde_json::to_value(world.platter(id)).unwrap());
        Server { leads: badge.filter(|badge| badge.leads).and_then(|badge| badge.term), has }
    };
    world.cluster().group(group).iter().map(read).collect()
}

/// Finds the first object inside a value that has a field of this name.
fn with<'a>(value: &'a Value, name: &str) -> Option<&'a Value> {
    match value {
        Value::Object(fields) if fields.contains_key(name) => Some(value),
        Value::Object(fields) => fields.values().find_map(|inner| with(inner, name)),
        Value::Array(items) => items.iter().find_map(|inner| with(inner, name)),
        _ => None,
    }
}

fn number(value: &Value) -> u64 {
    value.as_u64().unwrap_or(0)
}

/// A log read from memory or disk.
struct ReadLog {
    term: u64,
    last: (u64, u64),
    holds: BTreeSet<u64>,
    /// The operations covered by the snapshot, by client: all below the first number, and those in the set.
    snapshot: BTreeMap<u64, (u64, BTreeSet<u64>)>,
    /// The values in the snapshot, by key.
    values: Value,
    leads: Option<u64>,
}

impl ReadLog {
    fn has(&self, write: &OperationHistory) -> bool {
        let (id, client) = (u64::from(write.id.0), write.client.index() as u64);
        let covers = |(below, done): &(u64, BTreeSet<u64>)| id < *below || done.contains(&id);
        self.holds.contains(&id) || self.snapshot.get(&client).is_some_and(covers)
    }

    /// Returns whether the only sign of a write is that its client no longer awaits it. After a disk has lost data, that proves nothing:
    /// the client may have got its answer before the loss.
    fn has_only_forgotten(&self, write: &OperationHistory) -> bool {
        let session = self.snapshot.get(&(write.client.index() as u64));
        let is_forgotten = session.is_some_and(|(below, _)| u64::from(write.id.0) < *below);
        let is_in_list = match &write.op {
            Op::Append(key, item) => {
                let items = self.values[&**key]["List"].as_array();
                items.is_some_and(|items| items.contains(&serde_json::to_value(item).unwrap()))
            }
            _ => false,
        };
        is_forgotten && !is_in_list
    }

    fn of_raft(server: &Server) -> Self {
        let disk = with(&server.has, "voted_for").expect("a replica");
        let entries = disk["log"].as_array().unwrap();
        let serial = |entry: &Value| entry["command"]["action"]["Call"]["serial"].as_u64();
        let snapshot = &disk["snapshot"];
        let covered = number(&snapshot["last_index"]);
        let last_term = entries.last().map_or(number(&snapshot["last_term"]), |entry| number(&entry["term"]));
        let sessions = snapshot["machine"]["sessions"].as_object().into_iter().flatten();
        let session = |(client, session): (&String, &Value)| {
            let done = session["outcomes"].as_object().into_iter().flatten().map(|(id, _)| id.parse().unwrap());
            (client.parse().unwrap(), (number(&session["lowest_awaited"]), done.collect()))
        };
        ReadLog {
            term: number(&disk["current_term"]),
            last: (last_term, covered + entries.len() as u64),
            holds: entries.iter().filter_map(serial).collect(),
            snapshot: sessions.map(session).collect(),
            values: snapshot["machine"]["values"].clone(),
            leads: server.leads,
        }
    }

    fn of_database(server: &Server) -> Self {
        let disk = with(&server.has, "voted").expect("a database");
        let entries = disk["log"].as_array().unwrap();
        ReadLog {
            term: number(&disk["epoch"]),
            last: (entries.last().map_or(0, |entry| number(&entry["epoch"])), entries.len() as u64),
            holds: entries.iter().map(|entry| number(&entry["operation"])).collect(),
            snapshot: BTreeMap::new(),
            values: Value::Null,
            leads: server.leads,
        }
    }
}

/// Returns the log that all servers will follow: that of the only leader, if no server knows a later term.
fn leading(logs: &[ReadLog]) -> Option<&ReadLog> {
    let newest = logs.iter().map(|log| log.term).max()?;
    let mut leaders = logs.iter().filter(|log| log.leads == Some(newest));
    leaders.next().filter(|_| leaders.next().is_none())
}

fn of_all(has: impl Iterator<Item = bool>) -> Fate {
    let has: Vec<bool> = has.collect();
    match (has.iter().all(|has| *has), has.iter().any(|has| *has)) {
        (_, false) => Fate::Gone,
        (true, true) => Fate::Kept,
        _ => Fate::Open,
    }
}

/// Returns a write's fate in Raft. Any server whose log is at least as up to date as the logs of a majority can become leader (§5.4.1).
fn raft_fate(logs: &[ReadLog], write: &OperationHistory) -> Fate {
    if let Some(leader) = leading(logs) {
        return of_all([leader.has(write)].into_iter());
    }
    let can_win = |log: &&ReadLog| logs.iter().filter(|other| other.last <= log.last).count() > logs.len() / 2;
    of_all(logs.iter().filter(can_win).map(|log| log.has(write)))
}

/// Returns a write's fate in a database, in which any server can become the next primary.
fn database_fate(logs: &[ReadLog], write: &OperationHistory) -> Fate {
    match leading(logs) {
        Some(leader) => of_all([leader.has(write)].into_iter()),
        None => of_all(logs.iter().map(|log| log.has(write))),
    }
}

/// Returns a write's fate in a chain. Failed servers do not return, and their data is lost.
fn chain_fate(servers: &[Server], write: &OperationHistory) -> Fate {
    let takes_part = |server: &&Value| server["order"]["servers"].as_array().is_some_and(|order| !order.is_empty());
    let parts = servers.iter().filter_map(|server| with(&server.has, "order")).filter(takes_part);
    let has = |server: &Value| {
        server["log"].as_array().unwrap().iter().any(|entry| number(&entry["operation"]) == u64::from(write.id.0))
    };
    of_all(parts.map(has))
}

/// Returns a write's fate on a single server, whose disk counts the completed operations.
fn server_fate(servers: &[Server], honest: bool) -> Fate {
    let done = number(&with(&servers[0].has, "done").expect("a server")["done"]);
    match (done, honest) {
        (0, _) => Fate::Gone,
        (_, true) => Fate::Kept,
        _ => Fate::Open,
    }
}

/// Returns a write's fate in a store without a log. A value on any server is not lost. A value on no server is lost, unless another write
/// can have replaced it.
fn store_fate(judge: &Judge, servers: &[Server], write: &OperationHistory) -> Fate {
    let Op::Put(key, value @ Datum::Int(_)) = &write.op else { return Fate::Open };
    let value = serde_json::to_value(value).unwrap();
    fn holds(within: &Value, value: &Value) -> bool {
        within == value
            || match within {
                Value::Object(fields) => fields.values().any(|inner| holds(inner, value)),
                Value::Array(items) => items.iter().any(|inner| holds(inner, value)),
                _ => false,
            }
    }
    let others = || judge.history().operations().filter(|other| other.id != write.id && !other.op.is_read());
    let same_key = || others().filter(|other| other.op.key() == Some(key));
    let held = |server: &Server| {
        let held = ["held", "registers"].iter().find_map(|name| Some(&with(&server.has, name)?[name]));
        held.is_some_and(|held| holds(&held[&**key], &value))
    };
    let is_unique = same_key().all(|other| other.op != write.op);
    if is_unique && servers.iter().any(held) {
        return Fate::Kept;
    }
    let is_last = same_key().all(|other| other.ended.is_some_and(|ended| ended < write.invoked));
    let is_anywhere = servers.iter().any(|server| holds(&server.has, &value));
    if is_last && !is_anywhere { Fate::Gone } else { Fate::Open }
}

/// Counts over all runs.
#[derive(Debug, Default)]
struct Tally {
    runs: u64,
    with_writes: u64,
    fates: BTreeMap<Fate, u64>,
    /// Runs that ended without a leader.
    leaderless: u64,
    wrong: Vec<String>,
}

fn check<N: Node>(storm: &Storm, runner: &dyn Runner, group: &str, tally: &mut Tally) {
    let config: N::Config = storm.scenario.protocol.config(&storm.scenario).unwrap();
    let mut world = World::<N>::new(storm.plan.clone(), config);
    world.run(&mut ());
    let servers = servers(&world, group);
    let judged = runner.replanned(storm.plan.clone()).judge(storm.plan.seed).unwrap();
    assert_eq!(judged.events, world.events(), "both are the same run");
    compare(storm, &judged.judge, &servers, tally);
}

fn compare(storm: &Storm, judge: &Judge, servers: &[Server], tally: &mut Tally) {
    let protocol = storm.scenario.protocol.name.as_str();
    let fate: Box<dyn Fn(&OperationHistory) -> Fate> = match protocol {
        "Raft" | "LeaderBroadcast" => {
            let logs: Vec<ReadLog> = servers.iter().map(ReadLog::of_raft).collect();
            tally.leaderless += u64::from(leading(&logs).is_none());
            Box::new(move |write| match raft_fate(&logs, write) {
                Fate::Kept if !storm.honest && logs.iter().any(|log| log.has_only_forgotten(write)) => Fate::Open,
                fate => fate,
            })
        }
        "SingleLeader" => {
            let logs: Vec<ReadLog> = servers.iter().map(ReadLog::of_database).collect();
            tally.leaderless += u64::from(leading(&logs).is_none());
            Box::new(move |write| database_fate(&logs, write))
        }
        // A server that lost its disk returns to the chain without data. The protocol assumes that this never happens.
        "Chain" if !storm.honest => Box::new(|_| Fate::Open),
        "Chain" => Box::new(|write| chain_fate(servers, write)),
        "SingleServer" => Box::new(|_| server_fate(servers, storm.honest)),
        _ => Box::new(|write| store_fate(judge, servers, write)),
    };
    let lost = judge.lost_operations().unwrap_or_default();
    let is_acknowledged = |write: &&OperationHistory| !write.op.is_read() && matches!(write.ending, Ending::Ok(_));
    let writes: Vec<&OperationHistory> = judge.history().operations().filter(is_acknowledged).collect();
    tally.runs += 1;
    tally.with_writes += u64::from(!writes.is_empty());
    for write in writes {
        let fate = fate(write);
        *tally.fates.entry(fate).or_default() += 1;
        let wrong = match fate {
            Fate::Kept => lost.contains(&write.id),
            Fate::Gone => !lost.contains(&write.id),
            Fate::Open => false,
        };
        if wrong {
            let (name, seed) = (&storm.scenario.name, storm.plan.seed);
            let honest = if storm.honest { "honest" } else { "faulty" };
            tally.wrong.push(format!("{name}, seed {seed}, {honest} disks: {} is {fate:?} on the disks", write.op));
        }
    }
    let verdict = judge.verdict(&Claim::Holds(Property::AcksDurable), storm.plan.until);
    let says_lost =
        verdict.text.contains("acknowledged and is missing") || verdict.text.contains("writes are missing");
    assert!(!says_lost || !lost.is_empty(), "{}: the verdict and the count differ: {}", protocol, verdict.text);
}

/// Runs the built-in scenarios in turn with additional faults.
fn storms(runs: u64) -> Tally {
    let registry = Registry::standard();
    let mut tally = Tally::default();
    for seed in pessimist_testing::seeds(runs).start.. {
        for name in library::names() {
            let Some(storm) = Storm::new(name, seed) else { continue };
            let run = |check: fn(&Storm, &dyn Runner, &str, &mut Tally), group: &str, tally: &mut Tally| {
                let runner = registry.prepare(&storm.scenario).unwrap();
                check(&storm, &*runner, group, tally);
            };
            match storm.scenario.protocol.name.as_str() {
                "Raft" => run(check::<raft::Raft>, "replica", &mut tally),
                "LeaderBroadcast" => run(check::<broadcast::ByLeader>, "replica", &mut tally),
                "SingleLeader" => run(check::<single_leader::SingleLeader>, "db", &mut tally),
                "Chain" => run(check::<chain::Chain>, "replica", &mut tally),
                "SingleServer" => run(check::<single_server::SingleServer>, "server", &mut tally),
                "MultiLeader" => run(check::<multi_leader::MultiLeader>, "leader", &mut tally),
                "Leaderless" => run(check::<leaderless::Leaderless>, "replica", &mut tally),
                "Siblings" => run(check::<siblings::Cart>, "replica", &mut tally),
                "LastWriteWins" => run(check::<last_write_wins::LastWriteWins>, "replica", &mut tally),
                _ => continue, // The protocol stores no data.
            }
            if tally.runs == runs {
                return tally;
            }
        }
    }
    unreachable!("there are always more seeds")
}

fn assert_right(tally: &Tally) {
    println!(
        "{} runs, {} with acknowledged writes, {} without a leader at the end; writes on the disks: {:?}; {} wrong",
        tally.runs,
        tally.with_writes,
        tally.leaderless,
        tally.fates,
        tally.wrong.len()
    );
    assert!(
        tally.wrong.is_empty(),
        "{} wrong verdicts, such as\n{}",
        tally.wrong.len(),
        tally.wrong[..tally.wrong.len().min(20)].join("\n")
    );
}

#[test]
#[ignore = "slow"]
fn verdicts_agree_with_the_disks() {
    let runs = 300;
    let tally = storms(runs);
    assert_right(&tally);
    let count = |fate| tally.fates.get(&fate).copied().unwrap_or(0);
    assert!(
        count(Fate::Kept) > 3 * runs && count(Fate::Gone) > runs / 3 && tally.leaderless > runs / 15,
        "the runs do not cover enough cases"
    );
}

#[test]
fn a_write_that_wiped_disks_have_lost_is_not_kept_by_its_session() {
    let storm = Storm::new("raft/snapshot-catch-up", 156_006_007).unwrap();
    let runner = Registry::standard().prepare(&storm.scenario).unwrap();
    let mut tally = Tally::default();
    check::<raft::Raft>(&storm, &*runner, "replica", &mut tally);
    assert_right(&tally);
}

/// A judge that misses the facts about data that restarted nodes find on their disks.
struct Deaf(Judge);

impl<N: Node> Sink<N> for Deaf {
    fn event(&mut self, event: &Event<'_, N>) {
        if !matches!(event.what, What::Fact(Fact::Restored { .. })) {
            self.0.event(event);
        }
    }
}

/// Checks that the comparison above detects a wrong judge.
#[test]
fn a_judge_that_ignores_restored_data_is_detected() {
    let mut tally = Tally::default();
    for seed in 0..40 {
        let storm = Storm::new("raft/leader-crash", seed).unwrap();
        let config = storm.scenario.protocol.config(&storm.scenario).unwrap();
        let mut world = World::<raft::Raft>::new(storm.plan.clone(), config);
        let mut judge = Deaf(Judge::new(storm.plan.cluster.clone()));
        world.run(&mut judge);
        compare(&storm, &judge.0, &servers(&world, "replica"), &mut tally);
    }
    assert!(!tally.wrong.is_empty());
}

mod soak {
    use super::*;

    #[test]
    #[ignore = "slow"]
    fn verdicts_agree_with_the_disks_in_many_runs() {
        assert_right(&storms(1000));
    }
}
