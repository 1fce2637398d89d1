//! A notation for histories written by hand: one event per line, each one millisecond after the one before, without a kernel.
//!
//! ```text
//! n1 leads 1             n1 follows 2           n1 stands 2            n3 votes 1 n1
//! n1 appends 1 1 a #0    index, term, entry, perhaps the operation; `restores` likewise
//! n1 truncates 2         n1 installs 3 1        n1 commits 1           n1 applies 1 a #0
//! n1 boots               n1 crashes             n1 wiped
//! c1 puts #0 last        c1 gets #1             c1 ok #0 7             c1 failed #0        c1 gives-up #0
//! c1 deletes #0          c1 adds #0 7           n1 lists 1 2           # an append to a list; a node that holds a list
//! c1 puts-y #0 7         c1 gets-y #1           n1 holds-y 7           # the same for another key
//! n1 decides 1           n1 notes it is late
//! n1 promises 4          n1 settles 4 1         what it is about, and the decision
//! n1 consumes 3          n1 consumes 3 #0       the record at offset 3 of a log, perhaps with its operation
//! n1 pays #0             an effect of an operation
//! n1 inserts a1 b2 > 7   n1 erases 1 2          # letters with their numbers, after letter 7; without it, at the start of the text
//! n1 shows 1             n1 hides 2             a change to shared data, by its number
//! c1 takes x 1           c1 gives x 1           a lock with a name, and its token
//! c1 txn #0 x ? y 1      c1 read #0 5           # a transaction that reads x and writes y; it read 5 (`-` for nothing)
//! n1 takes-lock 1        n1 gives-lock 1        n1 estimates 3000000 5                # nanoseconds and error
//! n1 stamps 7 0 #0       n1 stamps 7 0 near 5   time, count, perhaps the bound to the clock, which shows 0
//! n1 broadcasts 7        n2 delivers 7 n1       n1 ticks 3             n1 ticks 1 0 2
//! c1 puts #0 7           c1 replaces #1 1 2     n1 holds 1 2           # values that a writer had seen; siblings that a node holds
//! c1 puts #0 7           c1 overwrites #1 1 2   # the same, but the write also replaces all finished ones
//! c1 owners n1 n2        the nodes that are supposed to hold x
//! n1 members n1 n2       the members of the log
//! n1 deposits 100        n1 records 90          n2 found 10 n1         money in transit from n1
//! n1 makes 8 after 6 7   n1 makes 8 removes n2  n1 makes 8 adds n2     # a change, perhaps of rights, and perhaps with its past
//! n1 founds              n2 shows 8             n2 hides 8
//! c1 does #0 add 5       c1 has #0 [1,"a"]      # the operation `Do`, and its result; values are JSON without spaces
//! n1 restarts            wait                   # the fault that ends a crash; ten seconds pass
//! mark silence           ends silence           n1 sends               n1 hears e4            # a remark
//! ```

use crate::{Judge, Property, Violation};
use pessimist_node::{
    Cluster, Ctx, Datum, Event, EventId, Fact, Fault, LocalSpan, LocalTime, Node, NodeId, Op, Operation, OperationId,
    Outcome, Retry, Rights, SimTime, Sink, Stamp, Step, Transaction, What, digest, node_value,
};
use serde_json::Value as Json;

node_value! {
    /// A node that does nothing, because the tests create the events themselves.
    pub struct Toy;
}

impl Node for Toy {
    type Config = ();
    type Msg = ();
    type Timer = ();
    type Disk = ();
    fn boot(_: &mut Ctx<Self>, (): &(), (): &()) -> Self {
        Toy
    }
    fn on_message(&mut self, _: &mut Ctx<Self>, _: NodeId, (): ()) {}
}

/// Returns a cluster of three servers and two clients.
pub fn cluster() -> Cluster {
    Cluster::new([("replica", vec!["n1", "n2", "n3"]), ("client", vec!["c1", "c2"])]).unwrap()
}

/// Returns a judge that has seen the servers boot, and then this history. The first event of the history is e3.
pub fn judge(history: &str) -> Judge {
    let mut judge = Judge::new(cluster());
    tell_all(&mut judge, history);
    judge
}

#[track_caller]
pub fn broken(property: Property, history: &str) -> Violation {
    let violation = judge(history).violation(property).unwrap_or_else(|| panic!("{property} is kept by {history}"));
    assert!(violation.culprits.is_sorted() && !violation.seen.is_empty(), "{violation:?}");
    violation
}

/// Sends a sink the boots of the servers, and then this history.
pub fn tell_all(sink: &mut impl Sink<Toy>, history: &str) {
    let boots = ["n1 boots", "n2 boots", "n3 boots"];
    let lines = boots.into_iter().chain(history.lines().map(str::trim));
    let lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
    let (mut number, mut millis) = (0, 0);
    for line in lines {
        if line == "wait" {
            millis += 10_000;
        } else {
            tell(sink, number, SimTime(millis * 1_000_000), line);
            (number, millis) = (number + 1, millis + 1);
        }
    }
}

/// Parses a value that a client writes or reads: a number, or `[]`.
fn datum(word: &str) -> Option<Datum> {
    if word.starts_with('[') { Some(from_json(&word.parse().ok()?)) } else { word.parse().ok().map(Datum::Int) }
}

fn from_json(json: &Json) -> Datum {
    match json {
        Json::Array(items) => Datum::List(items.iter().map(from_json).collect()),
        Json::String(text) => Datum::Text(text.as_str().into()),
        other => other.as_i64().map_or(Datum::Absent, Datum::Int),
    }
}

fn tell(sink: &mut impl Sink<Toy>, number: u32, time: SimTime, line: &str) {
    let cluster = cluster();
    let words: Vec<&str> = line.split_whitespace().collect();
    let node = |word: &str| cluster.find(word).unwrap_or_else(|| panic!("{line:?}: no node {word}"));
    let count =
        |position: usize| -> u64 { words[position].parse().unwrap_or_else(|_| panic!("{line:?}: no number")) };
    let operation = || -> Option<OperationId> {
        let word = words.iter().find_map(|word| word.strip_prefix('#'))?;
        Some(OperationId(word.parse().unwrap_or_else(|_| panic!("{line:?}: no operation"))))
    };
    let json = |position| words.get(position).map_or(Datum::Absent, |word: &&str| from_json(&word.parse().unwrap()));
    let entry = |position: usize| digest(words[position]);
    let value = |position: usize| Datum::Int(words[position].parse().unwrap());
    let values = |from: usize| -> std::sync::Arc<[Datum]> { (from..words.len()).map(value).collect() };
    let mut event = |at: Option<NodeId>, cause: Option<u32>, what: What<'_, Toy>| {
        let cause = cause.map(EventId);
        sink.event(&Event { id: EventId(number), time, node: at, local: LocalTime(0), cause, what });
    };
    let fault = match words[1] {
        "crashes" => Some(Fault::Crash(node(words[0]))),
        "restarts" => Some(Fault::Restart(node(words[0]))),
        "wiped" => Some(Fault::Wipe(node(words[0]))),
        _ => ["mark", "ends"].contains(&words[0]).then_some(Fault::Mark),
    };
    if let Some(fault) = fault {
        let label = (fault == Fault::Mark).then(|| words[1]);
        return event(fault.node(), None, What::Fault { fault: &fault, label, ends: words[0] == "ends" });
    }
    let me = Some(node(words[0]));
    let fact = match words[1] {
        "boots" => return event(me, None, What::Boot { incarnation: 0, disk: &() }),
        "sends" => return event(me, None, What::Send { to: node("n1"), msg: &(), due: None }),
        "hears" => {
            let send = words[2].trim_start_matches('e').parse().unwrap();
            return event(me, Some(send), What::Deliver { from: node("n1"), msg: &() });
        }
        // `c1 txn #0 x ? y 1` reads x and writes 1 to y.
        "txn" => {
            let steps = words[3..].chunks(2).map(|step| match step {
                [key, "?"] => Step::Get((*key).into()),
                [key, value] => Step::Put((*key).into(), Datum::Int(value.parse().unwrap())),
                _ => panic!("{line:?}: a key without a value"),
            });
            let op = Transaction::new(steps).to_op();
            let operation = Operation { id: operation().unwrap(), op, timeout: None, retry: Retry::Never };
            return event(me, None, What::Operation { operation: &operation, label: None });
        }
        "does" => {
            let op = Op::Do(words[3].replace('+', " ").into(), json(4));
            let operation = Operation { id: operation().unwrap(), op, timeout: None, retry: Retry::Never };
            return event(me, None, What::Operation { operation: &operation, label: None });
        }
        "has" => Fact::Returned { operation: operation().unwrap(), outcome: Outcome::Ok(json(3)) },
        "read" => {
            let results = words[3..].iter().map(|word| datum(word).unwrap_or_default()).collect();
            Fact::Returned { operation: operation().unwrap(), outcome: Outcome::Ok(Datum::List(results)) }
        }
        "puts" | "gets" | "adds" | "deletes" | "puts-y" | "gets-y" => {
            let key = if words[1].ends_with("-y") { "y".into() } else { "x".into() };
            let value = words.get(3).and_then(|word| datum(word)).unwrap_or(Datum::Int(1));
            let op = match words[1] {
                "gets" | "gets-y" => Op::Get(key),
                "adds" => Op::Append(key, value),
                "deletes" => Op::Delete(key),
                _ => Op::Put(key, value),
            };
            let operation = Operation { id: operation().unwrap(), op, timeout: None, retry: Retry::Never };
            return event(me, None, What::Operation { operation: &operation, label: words.get(3).copied() });
        }
        "leads" => Fact::BecameLeader { term: count(2) },
        "follows" => Fact::BecameFollower { term: count(2) },
        "stands" => Fact::BecameCandidate { term: count(2) },
        "votes" => Fact::Voted { term: count(2), candidate: node(words[3]) },
        "appends" => Fact::Appended { index: count(2), term: count(3), entry: entry(4), operation: operation() },
        "restores" => Fact::Restored { index: count(2), term: count(3), entry: entry(4), operation: operation() },
        "truncates" => Fact::Truncated { index: count(2) },
        "installs" => Fact::Installed { index: count(2), term: count(3) },
        "recovers" => Fact::Recovered { index: count(2), term: count(3) },
        "commits" => Fact::Committed { index: count(2), term: 0 },
        "applies" => Fact::Applied { index: count(2), entry: entry(3), operation: operation() },
        "ok" => {
            let value = words.get(3).map_or(Datum::Absent, |word| datum(word).unwrap());
            Fact::Returned { operation: operation().unwrap(), outcome: Outcome::Ok(value) }
        }
        "failed" => Fact::Returned { operation: operation().unwrap(), outcome: Outcome::Failed },
        "notes" => Fact::note(words[2..].join(" ")),
        "broadcasts" => Fact::Broadcast { value: value(2) },
        "delivers" => Fact::Delivered { from: node(words[3]), value: value(2) },
        "ticks" => {
            let numbers: Vec<u64> = words[2..].iter().map(|word| word.parse().unwrap()).collect();
            let stamp =
                if let [number] = numbers[..] { Stamp::Number(number) } else { Stamp::Vector(numbers.into()) };
            Fact::Stamped { stamp, bound: None, operation: None }
        }
        "owners" => Fact::Owners { key: "x".into(), nodes: words[2..].iter().map(|word| node(word)).collect() },
        "members" => Fact::Owners {
            key: pessimist_node::THE_LOG.into(),
            nodes: words[2..].iter().map(|word| node(word)).collect(),
        },
        "deposits" => Fact::Deposited { amount: words[2].parse().unwrap() },
        "records" => Fact::Recorded { amount: words[2].parse().unwrap() },
        "found" => Fact::ChannelRecorded { from: node(words[3]), amount: words[2].parse().unwrap() },
        "settles" => Fact::Settled { about: value(2), value: value(3) },
        "consumes" => Fact::Consumed { log: "x".into(), offset: count(2), operation: operation() },
        "inserts" => {
            let (letters, after) =
                words[2..].split_at(words[2..].iter().position(|word| *word == ">").unwrap_or(words.len() - 2));
            Fact::Inserted {
                text: letters.concat().replace(char::is_numeric, "").into(),
                letters: letters
                    .iter()
                    .map(|letter| letter.trim_start_matches(char::is_alphabetic).parse().unwrap())
                    .collect(),
                after: after.get(1).map(|letter| letter.parse().unwrap()),
            }
        }
        "erases" => Fact::Erased { letters: words[2..].iter().map(|letter| letter.parse().unwrap()).collect() },
        "shows" => Fact::Shown { change: count(2), operation: None },
        "hides" => Fact::Hidden { change: count(2), operation: None },
        "pays" => Fact::Effect { operation: operation().unwrap() },
        "promises" => Fact::Prepared { about: value(2) },
        "founds" => {
            let rights = me.map(Rights::Founder);
            Fact::Changed { change: 0, after: [].into(), time: None, rights, operation: None }
        }
        "makes" => {
            let position = |wanted: &str| words.iter().position(|word| *word == wanted);
            let whom = |wanted: &str| position(wanted).map(|position| node(words[position + 1]));
            let rights = whom("removes").map(Rights::Revoked).or(whom("adds").map(Rights::Granted));
            let after = position("after").map_or(&[][..], |position| &words[position + 1..]);
            let after = after.iter().map_while(|word| word.parse().ok()).collect();
            Fact::Changed { change: count(2), after, time: None, rights, operation: operation() }
        }
        "takes" => Fact::Locked { key: words[2].into(), token: count(3) },
        "gives" => Fact::Unlocked { key: words[2].into(), token: count(3) },
        "decides" => Fact::Decided { value: value(2) },
        "takes-lock" => Fact::Acquired { token: count(2) },
        "gives-lock" => Fact::Released { token: count(2) },
        "stamps" => {
            let bound = (words.get(4) == Some(&"near")).then(|| LocalSpan(count(5)));
            let stamp = Stamp::Time { time: count(2) as i64, count: count(3) };
            Fact::Stamped { stamp, bound, operation: operation() }
        }
        "estimates" => Fact::ClockEstimated { time: count(2) as i64, error: LocalSpan(count(3)) },
        "replaces" | "overwrites" => {
            let overwrites = words[1] == "overwrites";
            Fact::Replaces { operation: operation().unwrap(), values: values(3), overwrites }
        }
        "holds-y" => Fact::Stored { key: "y".into(), values: values(2) },
        "holds" => Fact::Stored { key: "x".into(), values: values(2) },
        "lists" => Fact::Stored { key: "x".into(), values: [Datum::List(values(2))].into() },
        "gives-up" => Fact::TimedOut { operation: operation().unwrap() },
        other => panic!("{line:?}: unknown event {other:?}"),
    };
    event(me, None, What::Fact(&fact));
}
