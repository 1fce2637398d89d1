//! Compares the verdicts on random small files with a trial of all orders. The trial has its own objects, and shares no code with the judge.

use super::Entries;
use super::{Kind, read};
use pessimist_check::Counter;
use pessimist_check::client_history::pages::of_conflict;
use pessimist_check::client_history::{Budget, Judgement, Places, linearizable, linearization, sequential_order};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

/// The model of a file; `None` for a counter.
type Object = Option<Kind>;

#[derive(Clone)]
struct Request {
    process: i64,
    name: &'static str,
    argument: i64,
    /// The result; `None` until the request has taken effect.
    result: Option<String>,
    ending: &'static str,
    lines: (usize, usize),
}

/// Applies a request to an object; returns its result, or `None` if the object refuses it.
fn apply(object: Object, state: &mut Vec<i64>, request: &Request) -> Option<String> {
    let holder = if object == Some(Kind::Lock) { request.process } else { 0 };
    match (request.name, object) {
        ("read", None) => return Some(state.iter().sum::<i64>().to_string()),
        ("read", Some(Kind::Set)) => {
            return Some(format!("#{:?}", state.iter().collect::<std::collections::BTreeSet<_>>()));
        }
        ("read", _) => return Some(state.last().map_or("nil".to_owned(), i64::to_string)),
        ("write" | "add" | "enqueue", _) => state.push(request.argument),
        ("dequeue", _) if !state.is_empty() => return Some(state.remove(0).to_string()),
        ("dequeue", _) => {}
        ("acquire", _) if state.is_empty() => state.push(holder),
        ("release", _) if *state == [holder] => state.clear(),
        _ => return None,
    }
    Some("nil".to_owned())
}

fn has_order(object: Object, state: &[i64], left: &[&Request]) -> bool {
    left.iter().all(|request| request.ending != "ok")
        || (0..left.len()).any(|next| {
            let (mut state, mut others) = (state.to_vec(), left.to_vec());
            let request = others.remove(next);
            request.ending != "fail"
                && !others.iter().any(|other| other.ending == "ok" && other.lines.1 < request.lines.0)
                && (apply(object, &mut state, request) == request.result || request.ending == "info")
                && has_order(object, &state, &others)
        })
}

/// Runs random requests of four processes. A faulty object sometimes returns to an earlier state. Returns the requests and the file.
fn random(
    seed: u64,
    object: Object,
    names: [&'static str; 2],
    count: usize,
    is_faulty: bool,
) -> (Vec<Request>, String) {
    let mut chance = ChaCha8Rng::seed_from_u64(seed);
    let (mut requests, mut lines, mut states) = (Vec::new(), Vec::new(), vec![vec![]]);
    let mut open: [Option<Request>; 4] = Default::default();
    while requests.len() < count {
        let slot = chance.random_range(0..open.len());
        let process = slot as i64;
        match open[slot].take() {
            None if requests.len() + open.iter().flatten().count() == count => {}
            None => {
                let name = names[chance.random_range(0..2)];
                let argument =
                    [chance.random_range(1..4), chance.random_range(-2..3), lines.len() as i64][seed as usize % 3];
                open[slot] =
                    Some(Request { process, name, argument, result: None, ending: "", lines: (lines.len(), 0) });
                lines.push(format!("{process} :invoke :{name} {argument}"));
            }
            Some(mut request) if request.ending.is_empty() => {
                let oldest = if is_faulty && chance.random_ratio(1, 2) { 0 } else { states.len() - 1 };
                let mut state = states[chance.random_range(oldest..states.len())].clone();
                request.result = chance.random_ratio(9, 10).then(|| apply(object, &mut state, &request)).flatten();
                request.ending = if request.result.is_some() { "ok" } else { "fail" };
                states.push(state);
                open[slot] = Some(request);
            }
            Some(mut request) => {
                request.ending = if chance.random_ratio(1, count as u32) { "info" } else { request.ending };
                request.lines.1 = lines.len();
                lines.push(format!(
                    "{process} :{} :{} {}",
                    request.ending,
                    request.name,
                    request.result.as_deref().unwrap_or("nil")
                ));
                requests.push(request);
            }
        }
    }
    (requests, lines.join("\n"))
}

/// Returns the contradiction in a file; `None` if it is linearizable.
fn contradiction(object: Object, text: &str) -> Option<String> {
    let budget = &mut Budget { states: 1_000_000, go_on: &mut || true };
    let counter = Counter { initial: 0 };
    let calls = object.map_or_else(|| Entries::read(text)?.counter_calls(), |kind| read(text, kind)).unwrap().calls;
    let judgement = match object {
        Some(kind) => linearizable(&calls, kind.meaning(), budget),
        None => counter.judge(&calls, budget),
    };
    match (judgement, object) {
        (Judgement::Explained { .. }, _) => None,
        (Judgement::Unexplained(conflict), Some(kind)) => {
            Some(of_conflict(&calls, &conflict, kind.meaning(), Places::Lines).hence)
        }
        (Judgement::Unexplained(conflict), None) => Some(counter.explain(&calls, &conflict, Places::Lines).hence),
        (Judgement::Undecided { .. }, _) => panic!("undecided: {text}"),
    }
}

/// Replays the orders that `--order` shows for a linearizable file.
fn check_found_orders(object: Object, requests: &[Request], text: &str) {
    let budget = &mut Budget { states: 1_000_000, go_on: &mut || true };
    let calls = object.map_or_else(|| Entries::read(text)?.counter_calls(), |kind| read(text, kind)).unwrap().calls;
    let linear = match object {
        Some(kind) => linearization(&calls, kind.meaning(), budget),
        None => Counter { initial: 0 }.linearization(&calls, budget),
    };
    let serial = object.map(|kind| (sequential_order(&calls, kind.meaning(), budget), false));

    for (order, keeps_time) in serial.into_iter().chain([(linear, true)]) {
        let mut left: Vec<&Request> = requests.iter().collect();
        let mut state = Vec::new();
        for index in order.expect(text) {
            let request = left
                .remove(left.iter().position(|it| it.lines.0 + 1 == calls[index].invoked.place as usize).unwrap());
            let mut earlier = left.iter().filter(|other| other.ending == "ok" && other.lines.1 < request.lines.0);
            assert!(!earlier.any(|other| keeps_time || other.process == request.process), "{text}");
            assert!(apply(object, &mut state, request) == request.result || request.ending == "info", "{text}");
        }
        assert!(left.iter().all(|request| request.ending != "ok"), "{text}");
    }
}

#[test]
fn verdicts_on_small_files_agree_with_all_orders() {
    for (object, names) in [
        (Some(Kind::Register), ["write", "read"]),
        (Some(Kind::Set), ["add", "read"]),
        (Some(Kind::Queue), ["enqueue", "dequeue"]),
        (Some(Kind::Lock), ["acquire", "release"]),
        (Some(Kind::Mutex), ["acquire", "release"]),
        (None, ["add", "read"]),
    ] {
        let (mut broken, tries) = (0, pessimist_testing::cases(1500));
        for seed in pessimist_testing::seeds(tries.into()) {
            let (requests, text) = random(seed, object, names, 8, true);
            let expected = has_order(object, &[], &requests.iter().collect::<Vec<_>>());
            assert_eq!(contradiction(object, &text).is_none(), expected, "{object:?}, seed {seed}:\n{text}");
            if expected {
                check_found_orders(object, &requests, &text);
            }
            broken += u32::from(!expected);
        }
        assert!((tries / 15..tries * 14 / 15).contains(&broken), "{object:?} is one-sided: {broken} of {tries}");
    }
}

#[test]
fn long_histories_of_correct_counters_and_locks_pass() {
    for seed in pessimist_testing::seeds(3) {
        for (object, names) in [(None, ["add", "read"]), (Some(Kind::Lock), ["acquire", "release"])] {
            assert_eq!(contradiction(object, &random(seed, object, names, 3000, false).1), None, "seed {seed}");
        }
    }
}

/// Each case has calls that follow one another; `~` marks an unknown outcome.
#[test]
fn contradictions_are_explained_by_their_cause() {
    for (object, calls, expected) in [
        (None, "add 2, add -3, read 2", "make it -1. Hence p2's read must get -1. It got 2."),
        (None, "add 2, ~add 3, ~add -1, read 6", "p3's read must get 1 to 5. It got 6."),
        (None, "~add 5, read 3", "No order of the open adds leads to 3"),
        (None, "~add 5, read 5, read nil", "p2's read must get at least 5. It got 0."),
        (None, "~add 2, ~add 3, read 2, read 3", "No order of the other adds gives each of these reads its number."),
        (None, "add 9223372036854775807, add 1, read 0", "must get 9223372036854775808."),
        (
            Some(Kind::Set),
            "add 4, read #{4 7}, add 7",
            "p1's read found 7, but nobody had begun to add it when p1's read ended.",
        ),
        (Some(Kind::Lock), "acquire nil, acquire nil", "and no release by its holder can have come between them."),
        (
            Some(Kind::Mutex),
            "acquire nil, release nil, acquire nil, acquire nil",
            "p2's request and p3's request both got the lock",
        ),
        (
            Some(Kind::Mutex),
            "acquire nil, release nil, release nil",
            "p1's release and p2's release both released the lock",
        ),
    ] {
        let lines = |(process, call): (usize, &str)| {
            let (ending, call) = call.strip_prefix('~').map_or(("ok", call), |call| ("info", call));
            format!("{process} :invoke :{call}\n{process} :{ending} :{call}\n")
        };
        let text = contradiction(object, &calls.split(", ").enumerate().map(lines).collect::<String>()).unwrap();
        assert!(text.contains(expected), "{calls}: {text}");
    }
}
