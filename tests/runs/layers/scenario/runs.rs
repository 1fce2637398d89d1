//! Tests of words whose meaning shows only in a run: triggers, measures, and the reason why a run was stopped.

use super::*;
use pessimist::check::{Claim, Property};
use pessimist::node::{Fact, SimSpan};
use pessimist::scenario::{Registry, Runner};
use pessimist_check::measures::Figure;
use pessimist_check::{Measure, Ruling};
use pessimist_explain::why;
use pessimist_report::unfinished_run;
use pessimist_scenario::RecordedRun;
use pessimist_trace::Lines;

fn opened(text: &str) -> (Scenario, Box<dyn Runner>, RecordedRun) {
    let scenario = parse(text);
    let runner = Registry::standard().prepare(&scenario).unwrap_or_else(|error| panic!("{error}"));
    let run = runner.open(0, Lines::None, &mut |_, _| true).expect("it runs");
    (scenario, runner, run)
}

/// Returns a scenario with one server and one client that repeats its requests after 20 ms.
fn one_server(fields: &str) -> String {
    format!(
        "Scenario(title: \"One server\", protocol: SingleServer(patience: \"20ms\"), \
         cluster: {{\"server\": [\"s\"], \"client\": [\"c1\"]}}, {fields}, until: \"1s\")"
    )
}

#[test]
fn an_entry_can_wait_for_a_success_or_for_a_refusal() {
    let text = one_server(
        "workload: [(at: \"1ms\", by: \"c1\", op: Put(\"x\", 1), label: \"put\"), \
         (at: \"100ms\", by: \"c1\", op: Cas(key: \"x\", expected: 7, new: 8), label: \"cas\")], \
         faults: [(on: Ok(\"put\"), do: Mark, label: \"put-ok\"), (on: Failed(\"put\"), do: Mark, label: \"put-failed\"), \
         (on: Ok(\"cas\"), do: Mark, label: \"cas-ok\"), (on: Failed(\"cas\"), do: Mark, label: \"cas-failed\"), \
         (on: Returned(\"cas\"), do: Mark, label: \"cas-returned\")]",
    );
    let (.., run) = opened(&text);
    let marks: Vec<&str> = run.session.trace().faults().iter().filter_map(|fault| fault.label.as_deref()).collect();
    assert_eq!(marks, ["put-ok", "cas-failed", "cas-returned"]);
}

#[test]
fn entries_that_wait_for_each_others_success_are_refused() {
    let text = one_server(
        "workload: [(on: Ok(\"b\"), by: \"c1\", op: Get(\"x\"), label: \"a\"), \
         (on: Failed(\"a\"), by: \"c1\", op: Get(\"x\"), label: \"b\")]",
    );
    assert!(refusal(&text).contains("this waits for itself"), "{}", refusal(&text));
}

/// A request that is lost on its way does not reach the server. One whose answer is lost does, and so does its repetition.
#[test]
fn retries_amplify_the_requests_that_reach_a_server() {
    let requests = |lost: &str| {
        let (.., run) = opened(&one_server(&format!(
            "workload: [(at: \"1ms\", by: \"c1\", op: Put(\"x\", 1), retry: UntilTimeout, timeout: \"500ms\")], \
             faults: [(on: Message(kind: \"{lost}\"), times: 2, do: Drop)]"
        )));
        run.judge.verdict(&Claim::AtMost(Measure::RequestsPerOperation, 1), run.session.end()).text
    };
    assert_eq!(requests("Request"), "requests/operation: 1, at most 1 expected");
    assert_eq!(requests("Reply"), "requests/operation: 3, at most 1 expected");
}

/// A claim about a figure of `compare` uses the same value, except that some are rounded to whole numbers.
#[test]
fn claims_know_every_figure_of_compare() {
    let text = small(
        "workload: [(every: \"7ms\", by: \"c1\", op: OneOf([(1, Put(\"x\", Fresh)), (1, Get(\"x\"))]), timeout: \"50ms\")],\n  \
         faults: [(at: \"400ms\", lasting: \"200ms\", do: Crash(Leader))], until: \"1s\", expect: [AtMost(BytesPerOperation, 9999)]",
    );
    let scenario = parse(&text);
    let runner = Registry::standard().prepare(&scenario).unwrap();
    let (judged, measures) = runner.measure(3).unwrap();
    for measure in Measure::ALL {
        let Some(figure) = Figure::claimed(*measure) else { continue };
        let value = figure.value(&measures).unwrap_or_else(|| panic!("{measure} has no value"));
        let ruling = |claim: Claim| judged.judge.ruling(&claim, judged.end).0;
        assert_eq!(ruling(Claim::AtMost(*measure, value.ceil() as u64)), Ruling::Held, "{measure} {value}");
        assert_eq!(ruling(Claim::AtLeast(*measure, value.floor() as u64)), Ruling::Held, "{measure} {value}");
        assert_eq!(ruling(Claim::AtLeast(*measure, value.ceil() as u64 + 1)), Ruling::Broken, "{measure} {value}");
    }
}

#[test]
fn a_run_that_was_stopped_names_the_part_that_made_most_events() {
    let stopped = |text: &str| {
        let (scenario, runner, run) = opened(text);
        unfinished_run(&scenario, Some(&*runner), &run).expect("it was stopped")
    };
    let heartbeats = small(
        "workload: [(every: \"1h\", by: \"c1\", op: Put(\"x\", Fresh), timeout: \"1s\")], until: \"2days\", events: 5000",
    );
    let asks = small(
        "workload: [(at: \"1s\", by: \"c1\", op: Get(\"x\")), (every: \"1ms\", by: \"c1\", op: Put(\"x\", Fresh))], \
         until: \"10s\", events: 5000",
    );
    let operations = small(
        "workload: [(on: Returned(\"a\"), times: 100000, by: \"c1\", op: Get(\"x\"), label: \"b\"), \
         (every: \"20ms\", by: \"c1\", op: Get(\"x\"), label: \"a\")], until: \"100s\", events: 5000",
    );
    insta::assert_snapshot!([heartbeats, asks, operations].map(|text| stopped(&text)).join("\n\n"));
}

/// Two people send money to the same account. With snapshots, each reader sees whole transfers, so no explanation may say otherwise, not even if
/// both send the same amount.
#[test]
#[ignore = "slow"]
fn a_transaction_is_called_half_seen_only_if_it_was() {
    let half_seen = |isolation: &str, amounts: [u32; 2]| {
        let transfer = |from: &str, amount: u32| {
            format!(
                "(every: \"20ms\", by: \"{from}\", times: 5, op: Txn([Append(\"{from}\", -{amount}), Append(\"shop\", {amount})]))"
            )
        };
        let text = format!(
            "Scenario(title: \"Shop\", protocol: Transactions(isolation: {isolation}, homes: {{\"shop\": \"s1\", \"ann\": \"s2\", \"ben\": \"s2\"}}), \
             cluster: {{\"server\": [\"s1\", \"s2\"], \"coordinator\": [\"co\"], \"client\": [\"ann\", \"ben\", \"reader\"]}}, \
             workload: [{}, {}, (every: \"3ms\", by: \"reader\", op: Txn([Get(\"shop\"), Get(\"ann\"), Get(\"ben\")]))], until: \"200ms\")",
            transfer("ann", amounts[0]),
            transfer("ben", amounts[1]),
        );
        let (.., run) = opened(&text);
        let trace = run.session.trace();
        let notes = trace.ids().flat_map(|event| why(trace, event, &mut ())).filter_map(|step| step.note);
        notes.filter(|note| note == "read only in part").count()
    };
    assert_eq!(half_seen("Snapshot", [5, 5]), 0);
    assert!(half_seen("ReadCommitted", [5, 7]) > 0);
}

/// Each transfer takes a new amount from one account and adds it to the other. With equal amounts, nobody can know which transfer a reader
/// saw, and that is no anomaly.
#[test]
fn transfers_of_new_and_of_equal_amounts_can_be_judged() {
    let verdicts = |from: &str, to: &str| {
        let text = format!(
            "Scenario(title: \"Bank\", protocol: Transactions(isolation: Locks), \
             cluster: {{\"server\": [\"bank\"], \"client\": [\"ann\", \"ben\"]}}, workload: [
               (at: \"0s\", by: \"ann\", op: Txn([Append(\"ann\", 1000), Append(\"ben\", 1000)])),
               (every: \"20ms\", by: \"ann\", op: Txn([Require(sum: [\"ann\"], at_least: 100), Append(\"ann\", {from}), Append(\"ben\", {to})])),
               (every: \"30ms\", by: \"ben\", op: Txn([Append(\"ben\", {from}), Append(\"ann\", {to})])),
               (every: \"25ms\", by: \"ben\", op: Txn([Get(\"ann\"), Get(\"ben\")]), label: \"look\")],
             expect: [Always(\"ann + ben = 2000\")], until: \"1s\")"
        );
        let (scenario, _, run) = opened(&text);
        let claims = [scenario.expect[0].claim.clone(), Claim::Holds(Property::StrictlySerializable)];
        let texts = claims.map(|claim| run.judge.verdict(&claim, run.session.end())).map(|it| (it.holds, it.text));
        assert!(run.judge.violation(Property::Serializable).is_none());
        texts
    };
    let [sum, order] = verdicts("Minus(Fresh)", "Fresh");
    assert!(sum.0 && order.0, "{sum:?} {order:?}");
    let [sum, order] = verdicts("-5", "5");
    assert!(sum.0 && order.0, "{sum:?} {order:?}");
}

/// A bank aborts on its own what the other one commits. Then nobody can say how much money there is, and the total must not seem unchanged.
#[test]
fn a_total_is_unknown_if_nodes_disagree_about_a_transfer() {
    let total = |protocol: &str| {
        let text = format!(
            "Scenario(title: \"Two banks\", protocol: {protocol},
             cluster: {{\"server\": [\"north\", \"south\"], \"coordinator\": [\"co\"], \"client\": [\"ann\"]}},
             workload: [(at: \"0s\", by: \"ann\", op: Txn([Append(\"a\", 100), Append(\"b\", 100)])),
               (at: \"50ms\", by: \"ann\", op: Txn([Append(\"a\", -30), Append(\"b\", 30)]))],
             faults: [(label: \"lost\", on: Message(kind: \"Decision\", from: \"co\", to: \"south\"), nth: 2, do: Drop),
               (on: Fired(\"lost\"), lasting: \"1s\", do: Crash(\"co\"))],
             expect: [Always(\"a + b = 200\")], until: \"2s\")"
        );
        let (scenario, _, run) = opened(&text);
        run.judge.verdict(&scenario.expect[0].claim, run.session.end())
    };
    let settings = "isolation: Locks, homes: {\"a\": \"north\", \"b\": \"south\"}";
    let right = total(&format!("Transactions({settings})"));
    assert!(right.holds, "{}", right.text);
    let wrong = total(&format!("TransactionsMutant(bug: DecidesAlone, store: ({settings}))"));
    assert!(!wrong.holds && wrong.text.contains("undecided, because one node has committed T1"), "{}", wrong.text);
}

/// The coordinator is down while both banks wait for its decision.
#[test]
fn a_long_doubt_is_explained_by_the_crash_and_the_promise() {
    let (.., run) = opened(pessimist::scenario::library::find("transactions/in-doubt").unwrap());
    let trace = run.session.trace();
    let south = trace.cluster().find("south").unwrap();
    let settles = |fact: &Fact| matches!(fact, Fact::Settled { .. });
    let (end, ..) = trace.facts().find(|(_, node, fact)| *node == south && settles(fact)).unwrap();
    let mut session = run.session.fork(&Default::default()).unwrap();
    let chart = session.chart(pessimist_explain::ChartRequest::new(end));
    let mut drawing = pessimist_report::diagram::Drawing::from_session(session.as_mut(), "");
    let text =
        drawing.tell_reason(&chart, pessimist_report::diagram::REASON_LINES, Default::default()).lines.join("\n");
    let parts = ["prepared for T0", "(lost)", "CRASHES", "South commits"];
    assert!(parts.map(|part| text.find(part).expect(&text)).is_sorted(), "{text}");
}

/// Copying takes a second, and a server crashes in the middle of it. Clients never wait for long, old ones and new ones.
#[test]
fn a_server_answers_for_a_shard_that_it_copies() {
    let text = "Scenario(title: \"Copy\", protocol: Shards(keys: Ranges([\"m\"]), copy: \"1s\"),
         cluster: {\"map\": [\"map\"], \"server\": [\"s1\", \"s2\"], \"client\": [\"old\", \"new\"]},
         workload: [(at: \"1s\", by: \"map\", op: Do(\"move\", [\"s2\", \"a\"]), label: \"move\"),
           (every: \"20ms\", by: \"old\", op: Append(\"a\", Fresh)), (every: \"20ms\", from: \"1200ms\", by: \"new\", op: Get(\"a\"))],
         faults: [(at: \"1500ms\", lasting: \"10ms\", do: Crash(\"s1\"))], until: \"4s\")";
    let (.., run) = opened(text);
    let end = run.session.end();
    let holds = |claim: Claim| {
        let verdict = run.judge.verdict(&claim, end);
        assert!(verdict.holds, "{}", verdict.text);
    };
    holds(Claim::Ok("move".into()));
    holds(Claim::Holds(Property::Linearizable));
    holds(Claim::Holds(Property::WritesKept));
    holds(Claim::AtMost(Measure::WriteMaxMs, 200));
    holds(Claim::AtMost(Measure::ReadMaxMs, 200));
    let moved = run.judge.history().labelled("move").next().unwrap();
    let took = moved.ended.unwrap().time.since(moved.invoked.time);
    assert!(took >= SimSpan::millis(1500), "the copy begins again after the crash: {took}");
}
