//! Answers are true for the protocol at hand: they ask for no votes where no node votes, and for no message that a fault would stop.

use super::*;

const PEERS: &str = r#""peer": ["a", "b", "c", "d"]"#;
const REPLICAS: &str = r#""replica": ["n1", "n2", "n3"], "client": ["ann"]"#;
const DATABASES: &str = r#""db": ["d1", "d2", "d3"], "client": ["ann"]"#;
const BROADCAST: &str = r#"(at: "10ms", by: "a", op: Broadcast("hi"))"#;
const WRITE: &str = r#"(label: "w", at: "500ms", by: "ann", op: Put("x", 1))"#;
const FIRST_LEADER: &str = r#"(at: "10ms", do: Expire("n1", "Election"))"#;

fn run(protocol: &str, cluster: &str, workload: &str, faults: &[&str]) -> RecordedRun {
    let text = format!(
        r#"Scenario(title: "t", protocol: {protocol}, cluster: {{{cluster}}}, network: (delay: "2ms"),
          workload: [{workload}], faults: [{}], until: "2s", seed: 1)"#,
        faults.join(", ")
    );
    opened(&text, None)
}

fn crash(millis: u64, node: &str) -> String {
    format!(r#"(at: "{millis}ms", do: Crash("{node}"))"#)
}

/// Asks a question after some milliseconds. The answer must have each of `parts`, and none of `wrong`.
#[track_caller]
fn check(run: &RecordedRun, question: &str, millis: u64, parts: &[&str], wrong: &[&str]) {
    let trace = run.session.trace();
    let answer = text(&asked(trace, question, trace.at_time(SimTime(millis * 1_000_000)).unwrap()));
    parts.iter().for_each(|part| assert!(answer.contains(part), "{question}: {part:?} is missing in\n{answer}"));
    wrong.iter().for_each(|part| assert!(!answer.contains(part), "{question}: {part:?} is in\n{answer}"));
}

#[test]
fn a_leader_that_is_named_needs_no_votes() {
    let votes = &["votes", "majority", "been a candidate"];
    let fixed = run("SingleLeader(failover: Never)", DATABASES, WRITE, &[&crash(400, "d1")]);
    check(
        &fixed,
        "leader",
        2000,
        &["d1 led epoch 1", "when it booted", "does not show how a leader is chosen"],
        votes,
    );
    check(&fixed, "leader d2", 2000, &["d2 has never been leader", "d1 has been down"], votes);
    check(&fixed, "leader d1", 2000, &["that d1 comes back and is made leader"], votes);
    check(&fixed, "leader ann", 2000, &["no way for ann to lead", "group db"], votes);
    check(&fixed, "returned w", 600, &["That d1 comes back", "no node of the group db leads"], &["is sent again"]);
    check(&opened("log/truncation", None), "leader b2", 100, &["in place of b1"], votes);
}

#[test]
fn a_protocol_without_leaders_or_logs_is_not_asked_for_them() {
    for name in ["raft/paxos", "broadcast/fifo", "transactions/in-doubt", "time/redlock", "local-first/train"] {
        let run = opened(name, None);
        let first = format!("leader {}", run.session.trace().cluster().names()[0]);
        check(&run, "leader", 1000, &["may have no leaders"], &["vote"]);
        check(&run, &first, 1000, &["may have no leaders"], &["vote"]);
        check(&run, "committed 1", 1000, &["does not show whether this protocol has a log"], &["leader"]);
    }
}

#[test]
fn only_a_group_that_votes_commits_by_majority() {
    let majority = &["it needs 2", "majority", "Figure 8"];
    let cut = r#"(at: "400ms", do: Cut(Around("d3")))"#;
    let all = run("SingleLeader(ack: All, failover: Never)", DATABASES, WRITE, &[cut]);
    check(
        &all,
        "committed 1",
        2000,
        &["d1 d2: 2 of 3", "does not show how many", "from d1 to d3 works again"],
        majority,
    );
    check(&all, "returned w", 600, &["from d1 to d3 works again"], &["is sent again"]);
    let chain = run("Chain()", &format!(r#""master": ["m"], {REPLICAS}"#), WRITE, &[&crash(400, "n3")]);
    check(&chain, "committed 1", 510, &["Update left n2", "That n3 comes back"], majority);
    check(&chain, "leader n2", 2000, &["when it received Chain from m"], &["votes"]);
}

#[test]
fn a_majority_that_is_down_has_to_come_back() {
    let followers = run("Raft()", REPLICAS, WRITE, &[FIRST_LEADER, &crash(400, "n2"), &crash(400, "n3")]);
    let back = "n2 and n3 are down, so one of them has to come back";
    check(&followers, "committed 2", 2000, &["one more copy", back], &[]);
    check(&followers, "committed 9", 2000, &["7 more entries", back], &[]);
    check(&followers, "returned w", 2000, &["That n2 and n3 come back"], &["is sent again"]);
    check(&followers, "leader n2", 2000, &["that n2 comes back"], &[]);
    let leader = run("Raft()", REPLICAS, WRITE, &[FIRST_LEADER, &crash(400, "n1"), &crash(400, "n2")]);
    check(&leader, "leader", 2000, &["2 votes for n3", "n1 and n2 are down, so one of them"], &[]);
    check(&leader, "leader n3", 2000, &["2 votes for n3", "n1 and n2 are down, so one of them"], &[]);
    let quorum = run("Leaderless()", REPLICAS, WRITE, &[&crash(400, "n2"), &crash(400, "n3")]);
    check(&quorum, "returned w", 2000, &["That n2 and n3 come back"], &["reaches", "is sent again"]);
}

#[test]
fn a_leader_that_is_cut_off_or_paused_is_not_taken_for_a_working_one() {
    let cut = r#"(at: "499ms", do: Cut(Sides([["n1", "ann"], ["n2", "n3"]])))"#;
    let writes = format!("{WRITE}, {}", r#"(at: "520ms", by: "ann", op: Put("y", 1))"#);
    let apart = run("Raft()", REPLICAS, &writes, &[FIRST_LEADER, cut]);
    check(&apart, "leader", 490, &[], &["can reach only"]);
    check(&apart, "leader", 510, &["n1 can reach only 1 of 3 members"], &[]);
    check(&apart, "leader n2", 510, &["n1 leads term 1", "a silence of n1"], &[]);
    check(&apart, "committed 2", 510, &["n2 and n3 are cut off from n1"], &[]);
    check(&apart, "committed 3", 2000, &["does not have this entry"], &["acknowledged to n1"]);
    check(&apart, "returned w", 2000, &["another one is committed in its place"], &["not known to be committed"]);
    check(&apart, "leader n1", 2000, &["became leader of the later term"], &[]);
    let paused = run("Raft()", REPLICAS, WRITE, &[FIRST_LEADER, r#"(at: "400ms", do: Pause("n1"))"#]);
    check(&paused, "leader", 450, &["n1 has been paused"], &[]);
    check(&paused, "committed 2", 450, &["n1 goes on (it is paused)"], &["a leader first"]);
}

#[test]
fn votes_are_counted_as_they_can_still_come() {
    check(&opened("raft/split-vote", None), "leader", 200, &["the votes of term 1 are split"], &["votes for n1 or"]);
    check(&opened("raft/three-to-five", None), "leader n5", 9000, &["is not among the members"], &["silence"]);
    let lost = r#"(at: "13ms", do: Cut(Into("n1")))"#;
    let deaf = run("Raft()", REPLICAS, "", &[FIRST_LEADER, lost, &crash(30, "n1")]);
    check(&deaf, "leader n1", 20, &["received: n1, 1 of 3", "n2 votes for n1", "cut off from n1"], &[]);
    check(&deaf, "leader", 40, &["n1 was a candidate", "that candidacy is over", "a candidate, and"], &["for n1 in"]);
}

#[test]
fn a_broadcast_is_not_sent_again_into_a_fault() {
    let fifo = run("FifoBroadcast()", PEERS, BROADCAST, &[&crash(1, "d")]);
    check(&fifo, "delivered hi d", 2000, &["That d comes back (it is down)."], &["again", "sends it"]);
    let cut = run("ReliableBroadcast()", PEERS, BROADCAST, &[r#"(at: "1ms", do: Cut(Around("d")))"#]);
    check(&cut, "delivered hi", 2000, &["Message left b", "A working link to d"], &["sends it"]);
    let faults = [r#"(at: "1ms", do: Pause("d"))"#, r#"(at: "1ms", do: Hold(Link("a", "c")))"#];
    let held = run("BestEffortBroadcast()", PEERS, BROADCAST, &faults);
    check(&held, "delivered hi", 2000, &["That d goes on", "the link from a to c releases"], &["sends it"]);
    let forwarded = run("ReliableBroadcast()", PEERS, BROADCAST, &faults);
    check(&forwarded, "delivered hi c", 13, &["Message left b", "That it arrives at c."], &["releases"]);
    let faults = [r#"(at: "1ms", lasting: "20ms", do: Cut(Around("a")))"#, &crash(15, "a")];
    let gone = run("ReliableBroadcast()", PEERS, BROADCAST, &faults);
    check(&gone, "delivered hi b", 2000, &["Every node that had it has crashed"], &["sends it"]);
}

#[test]
fn each_kind_of_broadcast_is_asked_for_what_it_may_need() {
    let uniform = run("UniformBroadcast()", PEERS, BROADCAST, &[&crash(1, "c"), &crash(1, "d")]);
    check(&uniform, "delivered hi b", 2000, &["That c and d come back", "unless"], &["hears from"]);
    let gossip = run("GossipBroadcast()", PEERS, BROADCAST, &[r#"(at: "1ms", lasting: "1s", do: Cut(Around("d")))"#]);
    check(&gossip, "delivered hi d", 2000, &["perhaps with it", "LOST", "sends it to d"], &[]);
    let workload = r#"(at: "500ms", by: "ann", op: Broadcast("hi"))"#;
    let logged = run("LeaderBroadcast()", REPLICAS, workload, &[FIRST_LEADER, &crash(400, "n2"), &crash(400, "n3")]);
    check(&logged, "delivered hi n1", 2000, &["That entry 2 is committed."], &["ann lacks"]);
    check(&logged, "delivered hi ann", 2000, &["no way for ann to deliver it"], &[]);
    let logged =
        run("LeaderBroadcast()", REPLICAS, workload, &[FIRST_LEADER, r#"(at: "400ms", do: Cut(Around("n3")))"#]);
    check(&logged, "delivered hi", 2000, &["its entry is committed", "from n1 to n3 works again"], &[]);
}

#[test]
fn a_message_that_has_often_arrived_may_not_be_enough() {
    let scenario = format!(
        r#"Scenario(title: "t", protocol: Raft(), cluster: {{{REPLICAS}}}, network: (delay: "2ms"), until: "8s", seed: 1,
          workload: [(label: "w", at: "500ms", by: "ann", op: Put("x", 1), timeout: "9s")],
          faults: [{FIRST_LEADER}, (at: "400ms", do: Crash("n2")), (at: "400ms", do: Crash("n3"))])"#
    );
    let alone = opened(&scenario, None);
    let trace = alone.session.trace();
    let is_request = |id: &EventId| {
        trace.record(*id).kind() == EventKind::Send
            && trace.name(*id) == "Request"
            && trace.peer(*id) == trace.cluster().find("n1")
    };

    let first = text(&asked(trace, "returned w", trace.ids().find(is_request).unwrap()));
    assert!(first.contains("That Request reaches n1") && !first.contains("not be enough"), "{first}");
    let last = text(&asked(trace, "returned w", trace.ids().rfind(is_request).unwrap()));
    assert!(last.contains("That Request reaches n1. This may not be enough"), "{last}");
}

#[test]
fn an_operation_waits_for_a_timer_or_for_something_unknown() {
    let redlock = opened("time/redlock", None);
    check(&redlock, "returned file=c1's", 100, &["That the timer of c1 ends", "unless"], &["is sent again"]);
    check(
        &opened("transactions/in-doubt", None),
        "returned get B",
        205,
        &["coord has been down", "does not show"],
        &[],
    );
}

#[test]
fn a_condition_that_was_true_before_is_not_said_to_be_still_to_come() {
    let crash = opened("raft/leader-crash", None);
    check(
        &crash,
        "n4.role = leader",
        1100,
        &["has had no value since", "it was true from", "does not show"],
        &["yet"],
    );
    check(&crash, "count(Decided) > 0", 1100, &["count(Decided) 0", "n4 has been down"], &["was true"]);
}

/// Asks questions of each form in runs of all chapters, and compares the demands of each answer with the trace.
#[test]
fn no_answer_asks_for_what_the_run_rules_out() {
    let names = library::names().filter(|name| !name.contains("search"));
    let mut answers = 0;
    for name in names.step_by(if pessimist_testing::all_cases() { 1 } else { 9 }) {
        let mut scenario = Scenario::parse(name, library::find(name).unwrap(), None).unwrap();
        scenario.plan.max_events = 1500;
        let runner = Registry::standard().prepare(&scenario).unwrap();
        let Ok(run) = runner.open(scenario.plan.seed, Lines::None, &mut |_, _| true) else { continue };
        let trace = run.session.trace();
        let last = trace.ids().next_back().unwrap();
        let after_faults = trace.faults().iter().take(3).map(|record| EventId(record.event.0 + 25).min(last));
        for at in after_faults.chain([last]) {
            for wanted in questions(trace, at) {
                let absence = why_not(trace, &wanted, at);
                let context = format!("{name}\n{}", why_not_lines(trace, &wanted, at, &absence).join("\n"));
                if absence.happened.is_none() {
                    answers += 1;
                    assert!(!absence.found.is_empty() && !absence.takes.is_empty(), "{context}");
                    assert!(absence.found.iter().all(|row| row.event <= Some(at)), "{context}");
                    check_demands(trace, at, &absence.takes, &context);
                }
            }
        }
    }
    assert!(answers > 200, "{answers}");
}

fn questions(trace: &Trace, at: EventId) -> Vec<Wanted> {
    let so_far = || trace.facts().take_while(|(id, ..)| *id <= at).map(|(.., fact)| fact);
    let logged = so_far().filter_map(Fact::index).max().unwrap_or(0);
    let mut questions = vec![Wanted::Leader(None), Wanted::Committed(logged.max(1)), Wanted::Committed(logged + 1)];
    questions.extend(trace.cluster().ids().take(3).map(|node| Wanted::Leader(Some(node))));
    let begun = trace.operations().iter().filter(|record| record.event <= at);
    questions.extend(begun.rev().take(3).map(|record| Wanted::Returned(record.operation.id)));
    questions.extend(so_far().filter_map(|fact| match fact {
        Fact::Broadcast { value } => Some(Wanted::Delivered(value.to_string(), None)),
        _ => None,
    }));
    questions
}

fn check_demands(trace: &Trace, at: EventId, takes: &str, context: &str) {
    let votes = trace.facts().any(|(.., fact)| {
        matches!(fact, Fact::BecameCandidate { .. } | Fact::AskedForPreVotes { .. })
            || matches!(fact, Fact::Owners { key, .. } if **key == *pessimist::node::THE_LOG)
    });
    assert!(votes || !takes.contains("votes") && !takes.contains("majority"), "{context}");
    for node in trace.cluster().ids() {
        let mut faults = trace.faults().iter().filter(|record| record.event <= at).map(|record| &record.fault);
        let last = faults.rfind(|fault| [Fault::Crash(node), Fault::Restart(node)].contains(fault));
        let name = trace.cluster().name(node);
        let wrong = match last {
            Some(Fault::Crash(_)) => {
                vec![
                    format!("again: {name} "),
                    format!("reaches {name}."),
                    format!("to {name}."),
                    format!("at {name}."),
                ]
            }
            _ => vec![format!(" {name} comes back"), format!(" {name} is down")],
        };
        assert!(wrong.iter().all(|demand| !takes.contains(demand)), "{context}");
    }
}
