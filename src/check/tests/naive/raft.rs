//! Raft's five properties (Figure 3 of the paper), their conjunction, and *SinglePrimary*.

use super::{Event, NODES, Run, all, assert_reaches, compare, judge, last, pairs, read, since_boot};
use crate::Property::{self, *};

/// The term and the content of each entry.
type Log = Vec<(i64, i64)>;

#[derive(Default)]
struct Cluster {
    logs: [Log; 3],
    applied: [usize; 3],
    leads: [Option<i64>; 3],
    term: i64,
    committed: Log,
}

/// Returns whether the protocol makes a mistake that can break this property. One broken property leaves the others without meaning.
fn slips(run: &mut Run, property: Property) -> bool {
    (run.property == property || run.property == RaftSafety) && run.slips()
}

/// Raft without messages: each step has the effect of a whole exchange.
fn protocol(run: &mut Run) {
    let mut cluster = Cluster::default();

    for content in 0..if matches!(run.property, LogMatching | LeaderCompleteness) { 170 } else { 70 } {
        let (index, node) = run.node();

        match (run.below(12), cluster.leads[index]) {
            (0..=1, None) => cluster.elect(run, index),
            (2, _) if run.one_in(2) => cluster.restart(run, index),

            // The last node is slow, so that it falls behind the leader's snapshots.
            (8.., None) if index == 2 && !run.one_in(3) => {}

            (3..=5, _) => cluster.apply(run, index),

            (6..=9, Some(term)) => {
                let log = &mut cluster.logs[index];
                if slips(run, LeaderAppendOnly) && log.pop().is_some() && run.one_in(2) {
                    run.say(format!("{node} truncates {}", log.len() + 1));
                }

                log.push((term, content));
                run.say(format!("{node} appends {} {term} {content}", log.len()));
            }

            (10.., Some(term)) if term == cluster.term && !cluster.logs[index].is_empty() => {
                cluster.committed = cluster.logs[index].clone();
                run.say(format!("{node} commits {}", cluster.committed.len()));
            }

            (6..=7, None) => cluster.send_snapshot(run, index),
            (_, None) => cluster.replicate(run, index),
            _ => {}
        }
    }
}

impl Cluster {
    fn elect(&mut self, run: &mut Run, index: usize) {
        if !self.logs[index].starts_with(&self.committed) && !slips(run, LeaderCompleteness) {
            return;
        }

        for (node, leads) in NODES.iter().zip(&mut self.leads).filter(|(_, leads)| leads.is_some()) {
            let stays = if run.property == SinglePrimary { run.slips() } else { run.one_in(3) };
            if !stays {
                *leads = None;
                run.say(format!("{node} follows {}", self.term + 1));
            }
        }

        self.term += i64::from(self.term == 0 || !slips(run, ElectionSafety));
        self.leads[index] = Some(self.term);
        run.say(format!("{} leads {}", NODES[index], self.term));
    }

    fn replicate(&mut self, run: &mut Run, index: usize) {
        let Some(leader) = self.leads.iter().position(|leads| *leads == Some(self.term)) else { return };
        let source = self.logs[leader].clone();
        let log = &mut self.logs[index];

        let equal = log.iter().zip(&source).take_while(|(one, other)| one == other).count();
        let kept = if slips(run, LogMatching) { log.len() } else { equal };

        for (term, content) in source.iter().skip(kept) {
            log.truncate(kept.max(log.iter().zip(&source).take_while(|(one, other)| one == other).count()));
            log.push((*term, *content));
            self.applied[index] = self.applied[index].min(log.len() - 1);
            run.say(format!("{} appends {} {term} {content}", NODES[index], log.len()));

            if kept > equal {
                break;
            }
        }
    }

    /// Sends a follower some of the entries that the leader has applied, as a snapshot (Figure 13).
    fn send_snapshot(&mut self, run: &mut Run, index: usize) {
        let Some(leader) = self.leads.iter().position(|leads| *leads == Some(self.term)) else { return };
        if self.applied[leader] == 0 {
            return self.replicate(run, index);
        }

        // A snapshot that was delayed is older than the leader's state.
        let length = if run.one_in(4) { 1 + run.below(self.applied[leader]) } else { self.applied[leader] };
        let term = self.logs[leader][length - 1].0;
        run.say(format!("{} installs {length} {term}", NODES[index]));

        if !has_entry(&self.logs[index], length, term) {
            self.logs[index] = self.logs[leader][..length].to_vec();
        }

        // A sloppy node forgets that the snapshot has advanced its state machine.
        if !slips(run, StateMachineSafety) {
            self.applied[index] = self.applied[index].max(length).min(self.logs[index].len());
        }
    }

    fn apply(&mut self, run: &mut Run, index: usize) {
        let is_sloppy = slips(run, StateMachineSafety);
        let next = self.applied[index] + usize::from(is_sloppy && run.one_in(4));

        if let Some(entry) = self.logs[index].get(next).filter(|it| is_sloppy || self.committed.get(next) == Some(it))
        {
            self.applied[index] = next + 1;
            run.say(format!("{} applies {} {}", NODES[index], next + 1, entry.1));
        }
    }

    /// Restarts a node. Its disk has a snapshot of some applied entries, and the rest of the log, perhaps without the last entry.
    fn restart(&mut self, run: &mut Run, index: usize) {
        let node = NODES[index];
        let log = &mut self.logs[index];
        self.leads[index] = None;
        run.restart(node);

        if run.one_in(3) {
            log.pop();
        }

        let compacted = run.below(self.applied[index].min(log.len()) + 1);
        if compacted > 0 {
            run.say(format!("{node} installs {compacted} {}", log[compacted - 1].0));
        }
        self.applied[index] = if slips(run, StateMachineSafety) { 0 } else { compacted };

        for (position, (term, content)) in log.iter().enumerate().skip(compacted) {
            run.say(format!("{node} restores {} {term} {content}", position + 1));
        }
        run.say(format!("{node} recovers {} {}", log.len(), self.term));
    }
}

/// Returns whether a log has an entry of this term at this index, from 1.
fn has_entry(log: &Log, index: usize, term: i64) -> bool {
    log.get(index - 1).is_some_and(|entry| entry.0 == term)
}

/// Returns for each event the log of its node afterwards, including the entries that a snapshot stands for.
fn logs(events: &[Event]) -> Vec<Log> {
    let mut logs: Vec<Log> = Vec::new();

    for event in events {
        let mut log = log_before(events, &logs, event);
        let index = event.number(0) as usize;

        match event.verb.as_str() {
            "boots" | "crashes" => log.clear(),
            "truncates" => log.truncate(index - 1),

            "appends" | "restores" => {
                log.truncate(index - 1);
                log.push((event.number(1), event.number(2)));
            }

            // A log that has the snapshot's last entry stays. Any other is replaced (Figure 13, rules 6 and 7).
            "installs" if !has_entry(&log, index, event.number(1)) => {
                let source = logs.iter().find(|log| has_entry(log, index, event.number(1)));
                log = source.expect("a snapshot is made from a log")[..index].to_vec();
            }

            _ => {}
        }

        logs.push(log);
    }

    logs
}

fn log_before(events: &[Event], logs: &[Log], event: &Event) -> Log {
    let previous = events[..event.at].iter().rfind(|it| it.node == event.node);
    previous.map_or(Log::new(), |it| logs[it.at].clone())
}

fn led_term(events: &[Event], node: &str, before: usize) -> Option<i64> {
    let role = last(events, node, &["leads", "follows", "crashes"], before)?;
    (role.verb == "leads").then(|| role.number(0))
}

fn election_safety(events: &[Event]) -> bool {
    pairs(&all(events, "leads")).all(|(one, other)| one.number(0) != other.number(0) || one.node == other.node)
}

fn append_only(events: &[Event]) -> bool {
    let logs = logs(events);
    let mut changes = events.iter().filter(|it| it.verb != "crashes" && led_term(events, &it.node, it.at).is_some());
    changes.all(|it| logs[it.at].starts_with(&log_before(events, &logs, it)))
}

fn log_matching(events: &[Event]) -> bool {
    pairs(&logs(events)).all(|(one, other)| {
        (0..one.len().min(other.len())).all(|at| one[at].0 != other[at].0 || one[..=at] == other[..=at])
    })
}

fn completeness(events: &[Event]) -> bool {
    let logs = logs(events);

    all(events, "commits").iter().all(|commit| {
        let committed = &logs[commit.at][..commit.number(0) as usize];
        let term = led_term(events, &commit.node, commit.at);

        let mut later = all(events, "leads").into_iter().filter(|it| Some(it.number(0)) > term);
        later.all(|it| logs[it.at].starts_with(committed))
    })
}

/// Returns whether a node applies the entry that follows those in its state machine.
fn is_next(events: &[Event], applies: &Event) -> bool {
    // A node that removes applied entries from its log may undo them. It need not: in Figure 2, `lastApplied` only grows.
    let mut if_undone = 0;
    let mut if_kept = 0;

    for event in since_boot(events, &applies.node, applies.at) {
        let index = event.number(0);

        match event.verb.as_str() {
            "applies" => (if_undone, if_kept) = (index, if_kept.max(index)),
            "appends" | "truncates" => if_undone = if_undone.min(index - 1),
            // A snapshot replaces the state machine only if it is ahead.
            "installs" if index > if_undone => (if_undone, if_kept) = (index, index),
            _ => {}
        }
    }

    [if_undone, if_kept].contains(&(applies.number(0) - 1))
}

fn state_machine_safety(events: &[Event]) -> bool {
    let applied = all(events, "applies");

    applied.iter().all(|it| is_next(events, it))
        && pairs(&applied).all(|(one, other)| one.number(0) != other.number(0) || one.words == other.words)
}

type Definition = fn(&[Event]) -> bool;

const FIGURE_3: [(Property, Definition); 5] = [
    (ElectionSafety, election_safety),
    (LeaderAppendOnly, append_only),
    (LogMatching, log_matching),
    (LeaderCompleteness, completeness),
    (StateMachineSafety, state_machine_safety),
];

#[test]
fn each_property_of_figure_3() {
    for (property, holds) in FIGURE_3 {
        compare(property, protocol, holds);
    }
}

/// Returns whether a running node installs a snapshot, and its logs before and afterwards fit.
fn has_snapshot(events: &[Event], fits: fn(&Log, &Log) -> bool) -> bool {
    let logs = logs(events);
    let mut received = all(events, "installs").into_iter().filter(|it| events[it.at - 1].verb != "boots");

    received.any(|it| fits(&log_before(events, &logs, it), &logs[it.at]))
}

/// Returns whether a node does this after it has installed a snapshot, and before it crashes.
fn follows_snapshot(events: &[Event], verb: &str) -> bool {
    all(events, verb).iter().any(|it| since_boot(events, &it.node, it.at).iter().any(|it| it.verb == "installs"))
}

#[test]
fn nodes_install_snapshots_and_recover_from_them() {
    assert_reaches(
        LeaderCompleteness,
        protocol,
        &[
            ("a snapshot that keeps the log", |it| has_snapshot(it, |old, new| old == new)),
            ("a snapshot that extends the log", |it| has_snapshot(it, |old, new| old != new && new.starts_with(old))),
            ("a snapshot that discards entries", |it| has_snapshot(it, |old, new| !new.starts_with(old))),
            ("a recovery from a snapshot", |it| follows_snapshot(it, "recovers")),
            ("an entry applied after a snapshot", |it| follows_snapshot(it, "applies")),
            ("an election after a snapshot", |it| follows_snapshot(it, "leads")),
        ],
    );
}

#[test]
fn a_node_may_go_on_applying_after_an_applied_entry_is_replaced() {
    let history = "n1 appends 1 1 7\nn1 applies 1 7\nn1 appends 1 2 8\nn1 appends 2 2 9\nn1 appends 3 2 5";

    for (next, holds) in [("2 9", true), ("3 5", false)] {
        let history = format!("{history}\nn1 applies {next}");
        let lines: Vec<String> = history.lines().map(str::to_owned).collect();
        assert_eq!(state_machine_safety(&read(&lines)), holds);
        assert_eq!(judge(&history).check(StateMachineSafety).unwrap().is_none(), holds);
    }
}

#[test]
fn raft_safety() {
    compare(RaftSafety, protocol, |events| FIGURE_3.iter().all(|(_, holds)| holds(events)));
}

#[test]
fn single_primary() {
    compare(SinglePrimary, protocol, |events| {
        (0..=events.len()).all(|at| NODES.iter().filter_map(|node| led_term(events, node, at)).count() <= 1)
    });
}
