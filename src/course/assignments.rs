//! The assignments that come with Pessimist, built from the folder `assignments`.
//!
//! The library contains the files that students get, but not the solutions and the planted mistakes. These are for `grade` and for our own
//! tests; [`Sources`](super::Sources) has them in an installed program. Each skeleton is cut out of its solution by a build script;
//! `skeletons/mod.rs` describes the marks.

#![allow(unexpected_cfgs, reason = "without a build script, nothing declares `skeletons_in_out_dir`")]

/// A file of a student's crate: its path and its text.
pub type File = (&'static str, &'static str);

/// An assignment.
#[derive(Clone, Copy, Debug)]
pub struct Assignment {
    /// Its name, such as `gossip`.
    pub name: &'static str,
    /// Its number in the course.
    pub number: u32,
    /// A short title.
    pub title: &'static str,
    /// The instructions: what to build, the guarantees, and suggested steps. HANDOUT.md also has a part that all assignments share: see
    /// [`handout`](super::starter_crate::handout).
    pub handout: &'static str,
    /// The `src/lib.rs` that students get and complete.
    pub skeleton: &'static str,
    /// Complete files next to it in `src`, by file name. Students do not change them.
    pub given: &'static [File],
    /// `tests/public.rs`.
    pub tests: &'static str,
    /// The scenarios, by file name.
    pub scenarios: &'static [File],
    /// Snapshots with blanks for predictions, by file name.
    pub snapshots: &'static [File],
    /// Scenarios that students do not see.
    pub hidden: &'static [File],
    /// The graded tests.
    pub exam: &'static [Test],
}

/// A graded test.
#[derive(Clone, Copy, Debug)]
pub struct Test {
    /// A short description of the requirement.
    pub name: &'static str,
    /// The scenario: `scenarios/calm.ron`, or `hidden/nemesis.ron`.
    pub scenario: &'static str,
    /// The way to run the scenario.
    pub how: How,
    /// The points for passing it.
    pub points: u32,
}

/// Ways to run a test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum How {
    /// Twice with the scenario's own seed; both runs must be equal.
    Run,
    /// With this number of seeds. If the scenario has a field `prove`, the student's conditions must also be true.
    Sweep(u64),
    /// In every order of events, up to the scenario's limits. If it has a field `prove`, the student's conditions must prove that instead.
    Explore,
}

/// Includes a skeleton or a given file, which the build script has written.
#[cfg(skeletons_in_out_dir)]
macro_rules! include_starter {
    ($name:literal, $module:literal) => {
        include_str!(concat!(env!("OUT_DIR"), "/assignments/", $name, "/", $module, ".rs"))
    };
}

/// Includes a skeleton or a given file in the sources that a program has unpacked. They have no solutions to cut, and no build script.
#[cfg(not(skeletons_in_out_dir))]
macro_rules! include_starter {
    ($name:literal, $module:literal) => {
        include_str!(concat!("../../assignments/", $name, "/", $module, ".rs"))
    };
}

/// Builds an assignment from the files in its folder.
macro_rules! assignment {
    (
        $number:literal $name:literal: $title:literal, $(given: [$($given:literal),* $(,)?],)?
        scenarios: [$($scenario:literal),* $(,)?], snapshots: [$($snapshot:literal),* $(,)?], hidden: [$($hidden:literal),* $(,)?],
        exam: [$(($points:literal, $file:literal, $how:expr, $what:literal)),* $(,)?]
    ) => {
        Assignment {
            name: $name,
            number: $number,
            title: $title,
            handout: include_str!(concat!("../../assignments/", $name, "/handout.md")),
            skeleton: include_starter!($name, "skeleton"),
            given: &[$($((concat!($given, ".rs"), include_starter!($name, $given))),*)?],
            tests: include_str!(concat!("../../assignments/", $name, "/tests.rs")),
            scenarios: &[$((
                concat!($scenario, ".ron"),
                include_str!(concat!("../../assignments/", $name, "/scenarios/", $scenario, ".ron")),
            )),*],
            snapshots: &[$((
                concat!($snapshot, ".snap"),
                include_str!(concat!("../../assignments/", $name, "/", $snapshot, ".snap")),
            )),*],
            hidden: &[$((
                concat!($hidden, ".ron"),
                include_str!(concat!("../../assignments/", $name, "/hidden/", $hidden, ".ron")),
            )),*],
            exam: &[$(Test { name: $what, scenario: concat!($file, ".ron"), how: $how, points: $points }),*],
        }
    };
}

use How::{Explore, Run, Sweep};

/// All assignments, in the order of the course.
pub const ALL: &[Assignment] = &[
    assignment! {
        1 "delivery": "Delivery: done once, whatever happens",
        scenarios: ["calm", "lossy", "doubles", "server-falls"], snapshots: ["calm"],
        hidden: ["nemesis", "client-falls", "slow-disk", "modest"],
        exam: [
            (10, "scenarios/calm", Run, "every request is executed and answered"),
            (10, "scenarios/lossy", Sweep(100), "every call is answered despite message loss"),
            (10, "scenarios/doubles", Sweep(100), "a duplicated request is executed once"),
            (10, "scenarios/server-falls", Sweep(100), "a server crash changes nothing"),
            (20, "hidden/nemesis", Sweep(100), "exactly once under all faults"),
            (15, "hidden/client-falls", Sweep(100), "a restarted client is not confused with its earlier self"),
            (15, "hidden/slow-disk", Sweep(100), "the server crashes during a disk write"),
            (10, "hidden/modest", Sweep(20), "one request and one answer per call"),
        ]
    },
    assignment! {
        2 "versioned-kv": "Versions: a key-value server, an honest client, and a lock",
        scenarios: ["race", "answer-lost", "contended", "lossy", "lock"], snapshots: ["race"],
        hidden: ["nemesis", "late", "locks", "modest"],
        exam: [
            (8, "scenarios/race", Run, "one of two concurrent writes succeeds"),
            (8, "scenarios/answer-lost", Run, "an unknown outcome is reported as unknown"),
            (8, "scenarios/contended", Sweep(100), "without message loss, every outcome is known"),
            (8, "scenarios/lossy", Sweep(100), "no client gets a wrong answer"),
            (8, "scenarios/lock", Sweep(100), "one holder at a time, and every client gets the lock"),
            (20, "hidden/nemesis", Sweep(100), "no client gets a wrong answer under all faults"),
            (15, "hidden/late", Sweep(100), "delayed messages"),
            (15, "hidden/locks", Sweep(50), "one lock holder at a time under all faults"),
            (10, "hidden/modest", Sweep(20), "no unnecessary messages"),
        ]
    },
    assignment! {
        3 "clocks": "Clocks: what happened before what",
        scenarios: ["chain", "busy", "vectors", "answer", "talk"], snapshots: ["chain"],
        hidden: ["numbers", "crowd", "held", "free", "orders"],
        exam: [
            (8, "scenarios/chain", Run, "timestamps grow along a chain of causes"),
            (8, "scenarios/busy", Sweep(100), "no cause has a larger timestamp than its effect"),
            (8, "scenarios/vectors", Sweep(100), "vector clocks show which event happened before which"),
            (8, "scenarios/answer", Run, "the question is delivered before the answer"),
            (8, "scenarios/talk", Sweep(100), "every message is delivered, and none before its cause"),
            (10, "hidden/numbers", Sweep(100), "one clock is ahead, and the others catch up"),
            (15, "hidden/crowd", Sweep(50), "many nodes with vector clocks, pauses and partitions"),
            (15, "hidden/held", Sweep(50), "links that hold all messages back, and duplicates"),
            (10, "hidden/free", Sweep(20), "no message waits for one that it does not depend on"),
            (10, "hidden/orders", Sweep(100), "three messages, each the cause of the next"),
        ]
    },
    assignment! {
        4 "ntp": "NTP: what time is it there?",
        scenarios: ["calm", "asymmetric", "jitter", "cut"], snapshots: ["calm"], hidden: ["nemesis", "claims", "busy"],
        exam: [
            (10, "scenarios/calm", Run, "the time is known, with an honest error bound"),
            (10, "scenarios/asymmetric", Sweep(50), "the error bound is correct if one direction is slow"),
            (10, "scenarios/jitter", Sweep(50), "a good answer is not replaced by a worse one"),
            (10, "scenarios/cut", Sweep(50), "the error bound grows without answers"),
            (25, "hidden/nemesis", Sweep(50), "the error bound is correct under all faults"),
            (20, "hidden/claims", Sweep(50), "a server whose clock is wrong, and that reports its error"),
            (15, "hidden/busy", Sweep(50), "a slow server, and few messages"),
        ]
    },
    assignment! {
        5 "gossip": "Gossip: everybody hears, whatever the network does",
        scenarios: ["calm", "lossy", "cut", "modest"], snapshots: ["calm"], hidden: ["nemesis", "twelve", "rest", "crash"],
        exam: [
            (10, "scenarios/calm", Run, "every member hears in a network without faults"),
            (10, "scenarios/lossy", Sweep(200), "every member hears despite message loss"),
            (10, "scenarios/cut", Sweep(100), "every member hears after a partition"),
            (10, "scenarios/modest", Sweep(20), "no messages once every member knows everything"),
            (25, "hidden/nemesis", Sweep(200), "every member hears after partitions, pauses and message loss"),
            (10, "hidden/twelve", Sweep(50), "twelve members and few messages"),
            (10, "hidden/rest", Sweep(20), "a minute without further messages"),
            (15, "hidden/crash", Sweep(50), "a crashed member's rumour reaches every member if one has heard it"),
        ]
    },
    assignment! {
        6 "failure-detector": "Who is there? Membership and failure detection",
        scenarios: ["crash", "slow", "restart", "cable"], snapshots: ["crash"],
        hidden: ["nemesis", "lossy", "alone", "never"],
        exam: [
            (10, "scenarios/crash", Run, "a crashed member is detected"),
            (10, "scenarios/slow", Sweep(50), "a slow member is not declared dead"),
            (10, "scenarios/restart", Sweep(50), "a restarted member is accepted again"),
            (10, "scenarios/cable", Sweep(50), "all members agree although one link is cut"),
            (25, "hidden/nemesis", Sweep(50), "all members agree after all faults"),
            (15, "hidden/lossy", Sweep(50), "no member is declared dead because of message loss"),
            (10, "hidden/alone", Sweep(50), "an isolated member is alone, and comes back"),
            (10, "hidden/never", Sweep(50), "a member that never started is detected too"),
        ]
    },
    assignment! {
        7 "primary-backup": "Primary and backup: acknowledged is not durable", given: ["views", "client"],
        scenarios: ["failover", "old", "third", "once"], snapshots: ["failover"],
        hidden: ["nemesis", "asleep", "late", "modest"],
        exam: [
            (10, "scenarios/failover", Run, "acknowledged writes survive the primary"),
            (10, "scenarios/old", Sweep(50), "an old primary gives no wrong answers"),
            (10, "scenarios/third", Sweep(50), "a new backup has the state before it counts as a copy"),
            (10, "scenarios/once", Sweep(50), "a repeated request is executed once"),
            (25, "hidden/nemesis", Sweep(100), "behaves like one copy under all faults"),
            (15, "hidden/asleep", Sweep(50), "a primary that resumes after a pause is not believed"),
            (10, "hidden/late", Sweep(100), "a primary that learns last that it was replaced"),
            (10, "hidden/modest", Sweep(10), "no unnecessary messages"),
        ]
    },
    assignment! {
        8 "leaderless": "Leaderless: many replicas behave like one",
        scenarios: ["race", "overlap", "given-up", "away", "busy"], snapshots: ["race"],
        hidden: ["nemesis", "slow-writer", "late", "modest"],
        exam: [
            (8, "scenarios/race", Run, "one of two concurrently written values stays"),
            (8, "scenarios/overlap", Run, "a value that one client has read, the next client reads"),
            (8, "scenarios/given-up", Run, "an abandoned write does no harm"),
            (8, "scenarios/away", Sweep(50), "a replica that was away gets the writes it missed"),
            (8, "scenarios/busy", Sweep(100), "many replicas behave like one"),
            (25, "hidden/nemesis", Sweep(100), "many replicas behave like one under all faults"),
            (15, "hidden/slow-writer", Sweep(50), "reads during a write"),
            (15, "hidden/late", Sweep(100), "delayed and duplicated answers"),
            (5, "hidden/modest", Sweep(20), "no unnecessary messages"),
        ]
    },
    assignment! {
        9 "raft-a": "Raft's elections",
        scenarios: ["first", "leader-falls", "split-vote", "restart", "small"], snapshots: ["first"],
        hidden: ["nemesis", "forgotten", "calm", "steps-down"],
        exam: [
            (8, "scenarios/first", Run, "one server is elected and stays leader"),
            (8, "scenarios/leader-falls", Sweep(100), "another server is elected after the leader crashes"),
            (8, "scenarios/split-vote", Sweep(100), "a split vote is resolved"),
            (8, "scenarios/restart", Sweep(200), "a vote survives a restart"),
            (8, "scenarios/small", Explore, "no term has two leaders, for any order of events"),
            (20, "hidden/nemesis", Sweep(200), "at most one leader per term under all faults, and one at the end"),
            (15, "hidden/forgotten", Sweep(50), "a server votes once per term, even if asked twice"),
            (10, "hidden/calm", Sweep(20), "a minute without faults has one leader and few messages"),
            (15, "hidden/steps-down", Sweep(100), "an old leader steps down and votes"),
        ]
    },
    assignment! {
        9 "raft-b": "Raft's log", given: ["client"],
        scenarios: ["calm", "leader-falls", "two-logs", "figure-8"], snapshots: ["calm"],
        hidden: ["nemesis", "rivals", "late", "modest", "small"],
        exam: [
            (10, "scenarios/calm", Run, "every command is in all logs"),
            (10, "scenarios/leader-falls", Sweep(100), "acknowledged writes survive the leader"),
            (10, "scenarios/two-logs", Sweep(100), "a diverged log is repaired"),
            (10, "scenarios/figure-8", Sweep(50), "an old term's entry is not committed by counting replicas"),
            (20, "hidden/nemesis", Sweep(100), "all promises under all faults, and equal logs at the end"),
            (15, "hidden/rivals", Sweep(100), "equal logs after many changes of leader"),
            (10, "hidden/late", Sweep(50), "a delayed message undoes nothing"),
            (5, "hidden/modest", Sweep(10), "acknowledged entries are not sent again"),
            (10, "hidden/small", Explore, "every order of events in a small run"),
        ]
    },
    assignment! {
        9 "raft-c": "Raft's log on disks", given: ["client"],
        scenarios: ["restart", "all-down", "restarts", "far-behind"], snapshots: ["restart"],
        hidden: ["nemesis", "terms", "last-word", "small"],
        exam: [
            (10, "scenarios/restart", Run, "a restarted server has its log"),
            (10, "scenarios/all-down", Sweep(100), "acknowledged writes survive a power failure"),
            (10, "scenarios/restarts", Sweep(100), "all promises are kept despite restarts"),
            (10, "scenarios/far-behind", Sweep(50), "a log that is far behind is repaired with few messages"),
            (25, "hidden/nemesis", Sweep(100), "all promises under all faults, and equal logs at the end"),
            (15, "hidden/terms", Sweep(50), "logs of many terms are repaired with few messages"),
            (10, "hidden/last-word", Sweep(50), "statements from before a crash are true after it"),
            (10, "hidden/small", Explore, "every order of events in a small run with a crash"),
        ]
    },
    assignment! {
        9 "raft-d": "Raft's snapshots", given: ["client"],
        scenarios: ["compact", "away", "restarts"], snapshots: ["compact"],
        hidden: ["nemesis", "late", "power", "small"],
        exam: [
            (10, "scenarios/compact", Run, "nothing is lost when the log is compacted"),
            (15, "scenarios/away", Sweep(100), "a server that was away gets a snapshot"),
            (15, "scenarios/restarts", Sweep(100), "a snapshot is restored from the disk"),
            (25, "hidden/nemesis", Sweep(100), "all promises under all faults, and equal states at the end"),
            (15, "hidden/late", Sweep(100), "a delayed snapshot undoes nothing"),
            (10, "hidden/power", Sweep(50), "nothing is lost after a power failure"),
            (10, "hidden/small", Explore, "every order of events in a small run with a snapshot after each entry"),
        ]
    },
    assignment! {
        10 "raft-kv": "A key-value store on Raft", given: ["raft", "client"],
        scenarios: ["retry", "retries", "reads", "new-leader", "old-leader"], snapshots: ["retry"],
        hidden: ["nemesis", "snapshots", "late", "modest"],
        exam: [
            (8, "scenarios/retry", Run, "a repeated command is executed once"),
            (8, "scenarios/retries", Sweep(100), "every command is executed once, under any leader"),
            (8, "scenarios/reads", Sweep(10), "reads add nothing to the log"),
            (8, "scenarios/new-leader", Sweep(50), "a new leader answers with committed data"),
            (8, "scenarios/old-leader", Sweep(50), "an old leader answers no reads"),
            (25, "hidden/nemesis", Sweep(100), "behaves like one store under all faults"),
            (15, "hidden/snapshots", Sweep(50), "a command from before a snapshot is not executed again after it"),
            (10, "hidden/late", Sweep(50), "a delayed old command has no effect"),
            (10, "hidden/modest", Sweep(5), "a hundred reads with few messages"),
        ]
    },
    assignment! {
        11 "fenced-lock": "Locks: the resource decides",
        scenarios: ["calm", "gone", "pause", "restart", "busy"], snapshots: ["calm"],
        hidden: ["nemesis", "slow", "both-read", "forgotten"],
        exam: [
            (8, "scenarios/calm", Run, "one holder after the other"),
            (8, "scenarios/gone", Sweep(50), "the lock of a crashed client is released"),
            (8, "scenarios/pause", Sweep(50), "a client that was paused too long does no harm"),
            (8, "scenarios/restart", Sweep(100), "a restarted lock server has the state that it needs"),
            (8, "scenarios/busy", Sweep(100), "no addition is lost"),
            (20, "hidden/nemesis", Sweep(100), "no addition is lost under all faults"),
            (20, "hidden/slow", Sweep(100), "one holder in a slow network"),
            (10, "hidden/both-read", Sweep(20), "an old holder's write arrives after the new holder has read"),
            (10, "hidden/forgotten", Sweep(20), "no token is issued twice"),
        ]
    },
    assignment! {
        12 "event-log": "The log: everybody follows one order of changes", given: ["client"],
        scenarios: ["prices", "lossy", "index-falls", "database-falls", "orders", "consumer-falls", "paused"],
        snapshots: ["prices"], hidden: ["nemesis", "slow-disk", "late", "power", "empty-disk", "modest"],
        exam: [
            (5, "scenarios/prices", Run, "the index agrees with the database"),
            (5, "scenarios/lossy", Sweep(100), "a change that is lost or doubled takes effect once"),
            (5, "scenarios/index-falls", Sweep(100), "the index goes on where it was after a crash"),
            (5, "scenarios/database-falls", Sweep(100), "the database keeps its word after a crash"),
            (6, "scenarios/orders", Sweep(100), "each order is given to one consumer"),
            (7, "scenarios/consumer-falls", Sweep(100), "each order is paid once, although nodes crash"),
            (7, "scenarios/paused", Sweep(100), "a consumer that was replaced does no harm"),
            (20, "hidden/nemesis", Sweep(100), "equal data, and each order paid once, under all faults"),
            (10, "hidden/slow-disk", Sweep(100), "nobody speaks before the disk has stored it"),
            (10, "hidden/late", Sweep(100), "a late copy of a message has no effect"),
            (5, "hidden/power", Sweep(50), "after a power failure, no work is repeated"),
            (5, "hidden/empty-disk", Sweep(50), "an index with an empty disk gets all its data from the log"),
            (10, "hidden/modest", Sweep(20), "few messages"),
        ]
    },
    assignment! {
        13 "shared-list": "A list that merges, and who may write on it", given: ["device"],
        scenarios: ["milk", "off", "busy", "moved-out", "train", "back-dated"], snapshots: ["milk"],
        hidden: ["nemesis", "both", "members", "back-again", "strangers"],
        exam: [
            (6, "scenarios/milk", Run, "an addition survives a removal that did not know of it"),
            (7, "scenarios/off", Sweep(100), "an item that was taken off stays off"),
            (7, "scenarios/busy", Sweep(100), "all devices show the same list"),
            (6, "scenarios/moved-out", Run, "a removed person cannot write"),
            (7, "scenarios/train", Sweep(100), "all devices decide the same about a removed person's changes"),
            (7, "scenarios/back-dated", Sweep(100), "a back-dated change does not count"),
            (15, "hidden/nemesis", Sweep(100), "a list that merges under all faults"),
            (10, "hidden/both", Sweep(100), "who takes an item off undoes exactly the additions that they knew"),
            (15, "hidden/members", Sweep(100), "all devices agree while people come and go"),
            (10, "hidden/back-again", Sweep(100), "somebody is removed and invited again"),
            (10, "hidden/strangers", Sweep(100), "only the owner decides who may write"),
        ]
    },
    assignment! {
        14 "two-phase-commit": "Two-phase commit: all or nothing, and who knows it", given: ["parts", "client"],
        scenarios: ["transfer", "busy", "server-falls", "in-doubt", "coordinator-falls"], snapshots: ["transfer"],
        hidden: ["nemesis", "slow-disk", "late", "small", "modest"],
        exam: [
            (8, "scenarios/transfer", Run, "a payment happens at both banks or at none"),
            (8, "scenarios/busy", Sweep(100), "payments at the same time do not mix"),
            (8, "scenarios/server-falls", Sweep(100), "a server keeps its promise after a crash"),
            (8, "scenarios/in-doubt", Sweep(100), "a server in doubt waits for the decision"),
            (8, "scenarios/coordinator-falls", Sweep(100), "the coordinator does not change its mind after a crash"),
            (20, "hidden/nemesis", Sweep(100), "all or nothing under all faults"),
            (10, "hidden/slow-disk", Sweep(100), "nobody speaks before the disk has stored it"),
            (10, "hidden/late", Sweep(100), "a late message has no effect"),
            (10, "hidden/small", Explore, "every order of events in a small run with a crash"),
            (10, "hidden/modest", Sweep(20), "few messages, and only the accounts of a transaction are locked"),
        ]
    },
    assignment! {
        15 "invariant": "Find the invariant: why a lock server is safe",
        scenarios: ["two", "three"], snapshots: ["two"], hidden: ["five"],
        exam: [
            (10, "scenarios/three", Sweep(20), "the conditions are true"),
            (25, "scenarios/two", Explore, "the promise is proved for two clients"),
            (25, "scenarios/three", Explore, "the promise is proved for three clients"),
            (40, "hidden/five", Explore, "the promise is proved for a larger cluster"),
        ]
    },
];

/// Returns the assignment with this name.
pub fn find(name: &str) -> Option<&'static Assignment> {
    ALL.iter().find(|assignment| assignment.name == name)
}

impl Assignment {
    /// Returns the text of one of its scenarios, hidden or not.
    pub fn scenario(&self, path: &str) -> Option<&'static str> {
        let (files, name) = match path.split_once('/')? {
            ("scenarios", name) => (self.scenarios, name),
            ("hidden", name) => (self.hidden, name),
            _ => return None,
        };
        files.iter().find(|(known, _)| *known == name).map(|(_, text)| *text)
    }

    /// Returns the tests that students get, with their paths.
    pub fn tests_of_students(&self) -> [(&'static str, &'static str); 1] {
        [("tests/public.rs", self.tests)]
    }

    /// Returns the sum of its tests' points.
    pub fn points(&self) -> u32 {
        self.exam.iter().map(|test| test.points).sum()
    }
}
