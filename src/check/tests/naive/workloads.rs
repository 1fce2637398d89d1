//! Maelstrom's workloads, and read uncommitted.

use super::{CLIENTS, Event, Run, all, compare, pairs};
use crate::Property::*;
use serde_json::{Value as Json, from_value, json};

impl Run {
    /// Adds a call that ends with `has`, `failed` or `gives-up`.
    fn call(&mut self, client: &str, task: &str, argument: Json, ending: &str, result: Json) {
        let id = self.lines.iter().filter(|line| line.contains(" does ")).count();
        self.say(format!("{client} does #{id} {task} {argument}"));
        self.say(format!("{client} {ending} #{id} {result}"));
    }

    /// Returns how a write ends, and whether it takes effect.
    fn outcome(&mut self) -> (&'static str, bool) {
        let ending = self.any(&["has", "has", "has", "failed", "gives-up"]).unwrap();
        let is_due = ending == "has" || ending == "gives-up" && self.one_in(2);

        (ending, is_due != self.slips())
    }
}

struct Call {
    argument: Json,
    ending: String,
    result: Json,
    millis: i64,
}

fn calls(events: &[Event], task: &str) -> Vec<Call> {
    let calls = all(events, "does").into_iter().filter(|it| it.words[1] == task).map(|begin| {
        let end = &events[begin.at + 1];
        let (argument, result) = (begin.words[2].parse().unwrap(), end.words[1].parse().unwrap());

        Call { argument, ending: end.verb.clone(), result, millis: begin.millis }
    });

    calls.collect()
}

#[test]
fn echoed() {
    let protocol = |run: &mut Run| {
        for content in 0..6 {
            let mistakes = [("has", 9), ("failed", content), ("gives-up", content)];
            let (ending, result) = if run.slips() { run.any(&mistakes).unwrap() } else { ("has", content) };
            run.call("c1", "echo", json!(content), ending, json!(result));
        }
    };

    compare(Echoed, protocol, |events| {
        calls(events, "echo").iter().all(|it| it.ending == "has" && it.result == it.argument)
    });
}

#[test]
fn unique_ids() {
    let protocol = |run: &mut Run| {
        for fresh in 1..9 {
            let id = if run.slips() { run.below(fresh) } else { fresh };
            let ending = if run.one_in(5) { "gives-up" } else { "has" };
            run.call(CLIENTS[fresh % 2], "generate", Json::Null, ending, json!(id));
        }
    };

    compare(UniqueIds, protocol, |events| {
        let calls = calls(events, "generate");
        pairs(&calls).all(|(one, other)| one.result != other.result || one.ending != "has" || other.ending != "has")
    });
}

/// A set or a counter. Early reads may lack any element; the last two are final.
fn adders(run: &mut Run) {
    let mut elements: Vec<i64> = Vec::new();
    let read = |run: &mut Run, mut elements: Vec<i64>, is_final: bool| {
        elements.retain(|_| if is_final { !(run.slips() && run.one_in(4)) } else { run.one_in(2) });
        let result = if run.property == SumKept { json!(elements.iter().sum::<i64>()) } else { json!(elements) };
        run.call("c2", "read", Json::Null, "has", result);
    };

    for element in [3, -2, 5, 1, 4] {
        let (ending, takes_effect) = run.outcome();
        run.call("c1", "add", json!(element), ending, Json::Null);
        elements.extend(takes_effect.then_some(element));
        read(run, elements.clone(), false);
    }

    run.say("wait".to_owned());
    read(run, elements.clone(), true);
    read(run, elements, true);
}

fn final_reads(events: &[Event]) -> Vec<Json> {
    let last_write = calls(events, "add").last().unwrap().millis;
    calls(events, "read").into_iter().filter(|it| it.millis >= last_write + 10_000).map(|it| it.result).collect()
}

#[test]
fn elements_kept() {
    compare(ElementsKept, adders, |events| {
        let has = |list: &Json, add: &Call| list.as_array().unwrap().contains(&add.argument);

        calls(events, "add").iter().all(|add| {
            let is_read = calls(events, "read").iter().any(|read| has(&read.result, add));

            match add.ending.as_str() {
                "failed" => !is_read,
                "gives-up" if !is_read => true,
                _ => final_reads(events).iter().all(|list| has(list, add)),
            }
        })
    });
}

#[test]
fn sum_kept() {
    compare(SumKept, adders, |events| {
        let adds = calls(events, "add");
        let sum = |chosen: usize| -> i64 {
            let counts =
                |(bit, it): &(usize, &Call)| it.ending == "has" || it.ending == "gives-up" && chosen >> bit & 1 == 1;
            adds.iter().enumerate().filter(counts).map(|(_, it)| it.argument.as_i64().unwrap()).sum()
        };

        final_reads(events).iter().all(|read| (0..1 << adds.len()).any(|chosen| *read == sum(chosen)))
    });
}

/// One log with gaps. A sloppy node reuses an offset, loses a record, or leaves one out of a poll.
fn logs(run: &mut Run) {
    let mut log: Vec<(usize, usize)> = Vec::new();
    let mut offset = 0;

    for message in 10..16 {
        offset += if run.slips() { 0 } else { 1 + run.below(2) };
        let (ending, takes_effect) = run.outcome();
        run.call("c1", "send", json!(message), ending, json!(["a", offset]));
        log.extend(takes_effect.then_some((offset, message)));

        let from = run.below(offset + 1);
        let batch: Vec<_> = log.iter().filter(|it| it.0 >= from && !run.slips()).take(3).collect();
        run.call("c2", "poll", Json::Null, "has", json!([["a", from, batch]]));
    }

    run.say("wait".to_owned());
    run.call("c1", "poll-all", Json::Null, "has", json!([["a", 0, log]]));
}

/// The log, the first offset that a poll has asked for, and the offset and message of each record.
type Batch = (String, i64, Vec<(i64, i64)>);

#[test]
fn records_kept() {
    compare(RecordsKept, logs, |events| {
        let sends = calls(events, "send");
        let record = |it: &Call| (it.result[1].as_i64().unwrap(), it.argument.as_i64().unwrap());
        let with = |ending: &str| sends.iter().filter(|it| it.ending == ending).map(record).collect::<Vec<_>>();

        let polls = calls(events, "poll").into_iter().chain(calls(events, "poll-all"));
        let batches: Vec<Batch> = polls.map(|it| from_value(it.result[0].clone()).unwrap()).collect();

        let polled: Vec<(i64, i64)> = batches.iter().flat_map(|it| it.2.clone()).collect();
        let known = [with("has"), polled.clone()].concat();

        let is_whole = |(_, from, records): &Batch| {
            let range = *from..records.last().map_or(0, |last| last.0);
            pairs(records).all(|(one, next)| one.0 < next.0)
                && known.iter().all(|it| !range.contains(&it.0) || records.contains(it))
        };

        pairs(&known).all(|(one, other)| (one.0 == other.0) == (one.1 == other.1))
            && with("failed").iter().all(|it| !polled.contains(it))
            && with("has").iter().all(|it| polled.contains(it))
            && batches.iter().all(is_whole)
    });
}

/// Transactions append to some of three lists. A sloppy store puts an element anywhere.
fn appenders(run: &mut Run) {
    let keys = ["x", "y", "z"];
    let mut lists: [Vec<usize>; 3] = Default::default();

    for element in 0..5 {
        let skipped = run.below(4);
        let mut steps = Vec::new();

        for (index, list) in lists.iter_mut().enumerate().filter(|(index, _)| *index != skipped) {
            list.insert(if run.slips() { run.below(list.len() + 1) } else { list.len() }, element);
            steps.push(json!(["append", keys[index], element]));
        }
        run.call(CLIENTS[element % 2], "txn", json!(steps), "has", json!([]));
    }

    run.call("c1", "txn", json!(keys.map(|key| ["get", key])), "has", json!(lists));
}

/// Returns whether the transactions have an order with which all lists agree.
fn has_order(lists: &[Vec<i64>]) -> bool {
    let mut firsts = lists.iter().filter_map(|list| list.first());

    lists.iter().all(Vec::is_empty)
        || firsts.any(|first| {
            let rest: Vec<Vec<i64>> =
                lists.iter().map(|it| it.strip_prefix(&[*first]).unwrap_or(it).to_vec()).collect();
            !rest.concat().contains(first) && has_order(&rest)
        })
}

#[test]
fn read_uncommitted() {
    compare(ReadUncommitted, appenders, |events| {
        has_order(&from_value::<Vec<Vec<i64>>>(calls(events, "txn").pop().unwrap().result).unwrap())
    });
}
