//! Raft's five properties (Figure 3 of the paper), their conjunction, and *SinglePrimary*.

use super::{Event, NODES, Run, all, compare, judge, last, pairs, read, since_boot};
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

    for content in 0..if matches!(run.property, LogMatching | LeaderCompleteness) { 130 } else { 70 } {
        let (index, node) = run.node();

        match (run.below(12), cluster.leads[index]) {
            (0..=1, None) => cluster.elect(run, index),
            (2, _) if run.one_in(2) => cluster.restart(run, index),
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

    fn apply(&mut self, run: &mut Run, index: usize) {
        let is_sloppy = slips(run, StateMachineSafety);
        let next = self.applied[index] + usize::from(is_sloppy && run.one_in(4));

        if let Some(entry) = self.logs[index].get(next).filter(|it| is_sloppy || self.committed.get(next) == Some(it))
        {
            self.applied[index] = next + 1;
            run.say(format!("{} applies {} {}", NODES[index], next + 1, entry.1));
        }
    }

    fn restart(&mut self, run: &mut Run, index: usize) {
        (self.leads[index], self.applied[index]) = (None, 0);
        run.restart(NODES[index]);

        if run.one_in(3) {
            self.logs[index].pop();
        }
        for (position, (term, content)) in self.logs[index].iter().enumerate() {
            run.say(format!("{} restores {} {term} {content}", NODES[index], position + 1));
        }
    }
}

fn log(events: &[Event], node: &str, before: usize) -> Log {
    let mut log = Log::new();

    for event in since_boot(events, node, before) {
        if event.is(node, &["appends", "restores", "truncates"]) {
            log.truncate(event.number(0) as usize - 1);
            log.extend((event.verb != "truncates").then(|| (event.number(1), event.number(2))));
        }
    }

    log
}

fn led_term(events: &[Event], node: &str, before: usize) -> Option<i64> {
    let role = last(events, node, &["leads", "follows", "crashes"], before)?;
    (role.verb == "leads").then(|| role.number(0))
}

fn election_safety(events: &[Event]) -> bool {
    pairs(&all(events, "leads")).all(|(one, other)| one.number(0) != other.number(0) || one.node == other.node)
}

fn append_only(events: &[Event]) -> bool {
    let mut changes = events.iter().filter(|it| it.verb != "crashes" && led_term(events, &it.node, it.at).is_some());
    changes.all(|it| log(events, &it.node, it.at + 1).starts_with(&log(events, &it.node, it.at)))
}

fn log_matching(events: &[Event]) -> bool {
    let logs: Vec<Log> = events.iter().map(|it| log(events, &it.node, it.at + 1)).collect();

    pairs(&logs).all(|(one, other)| {
        (0..one.len().min(other.len())).all(|at| one[at].0 != other[at].0 || one[..=at] == other[..=at])
    })
}

fn completeness(events: &[Event]) -> bool {
    all(events, "commits").iter().all(|commit| {
        let committed = &log(events, &commit.node, commit.at)[..commit.number(0) as usize];
        let term = led_term(events, &commit.node, commit.at);

        let mut later = all(events, "leads").into_iter().filter(|it| Some(it.number(0)) > term);
        later.all(|it| log(events, &it.node, it.at).starts_with(committed))
    })
}

fn state_machine_safety(events: &[Event]) -> bool {
    let applied = all(events, "applies");

    // A node that removes applied entries from its log may undo them. It need not: in Figure 2, `lastApplied` only grows.
    let is_next = |event: &&Event| {
        let earlier = since_boot(events, &event.node, event.at);
        let count = earlier.iter().fold(0, |count, it| match it.verb.as_str() {
            "applies" => it.number(0),
            "appends" | "truncates" => count.min(it.number(0) - 1),
            _ => count,
        });
        let highest = earlier.iter().filter(|it| it.verb == "applies").map(|it| it.number(0)).max();
        [count, highest.unwrap_or(0)].contains(&(event.number(0) - 1))
    };

    applied.iter().all(is_next)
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
