use super::failure::{Sought, recorded};
use super::model::FaultModel;
use super::reason::Reason;
use super::timed::Timed;
use super::{Goal, Keep, Shrunk, Stand, Tries, shrink};
use pessimist_check::Property;
use pessimist_scenario::Scenario;

/// Reduces a list of numbers with a predicate on this number of threads. Returns the remaining numbers and the number
/// of tries.
fn reduced(threads: usize, items: u32, does: impl Fn(&[u32]) -> bool + Sync) -> (Vec<u32>, u64) {
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
    let mut ask = |_: Stand| true;
    let mut tries = Tries::new(&mut ask);
    let test = |items: &[u32]| does(items).then(|| items.to_vec());
    let left = pool.install(|| tries.reduce((0..items).collect(), test));
    (left, tries.count())
}

fn has(items: &[u32], wanted: &[u32]) -> bool {
    wanted.iter().all(|item| items.contains(item))
}

#[test]
fn only_the_necessary_items_are_left() {
    let wanted = [3, 400, 401, 402, 999];
    let (left, tries) = reduced(1, 1000, |items| has(items, &wanted));
    assert_eq!(left, wanted);
    assert!(tries < 200, "{tries} tries");
    assert_eq!(reduced(1, 1000, |_| true).0, [0u32; 0]);
    let (left, tries) = reduced(1, 64, |items| items.len() == 64);
    assert_eq!((left.len(), tries), (64, 2 + 4 + 8 + 16 + 32 + 64));
}

#[test]
fn an_item_that_needs_a_later_one_is_removed_with_it() {
    // 10 is only allowed together with 11. So 11 can be removed only together with 10, which comes before it.
    let does = |items: &[u32]| has(items, &[5]) && (!items.contains(&10) || items.contains(&11));
    assert_eq!(reduced(1, 100, does).0, [5]);
}

#[test]
fn the_number_of_threads_changes_neither_the_result_nor_the_count() {
    let does = |items: &[u32]| has(items, &[7, 70, 71]) || items.iter().filter(|item| **item % 3 == 0).count() > 20;
    let one = reduced(1, 200, does);
    for threads in [2, 3, 8] {
        assert_eq!(reduced(threads, 200, does), one);
    }
}

#[test]
fn the_number_of_threads_does_not_change_where_a_limit_stops_the_search() {
    let stopped = |threads: usize| {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        let mut ask = |stand: Stand| stand.tries < 5;
        let mut tries = Tries::new(&mut ask);
        (pool.install(|| tries.first(100, |number| (number == 6).then_some(()))), tries.count())
    };
    for threads in [1, 2, 8] {
        assert_eq!(stopped(threads), (None, 5));
    }
}

#[test]
fn two_items_that_need_each_other_are_removed_together() {
    let mut ask = |_: Stand| true;
    let mut tries = Tries::new(&mut ask);
    let test = |items: &[u32]| (items.contains(&1) == items.contains(&4)).then(|| items.to_vec());
    assert_eq!(tries.without_two(&[0, 1, 2, 4], test), Some(vec![1, 4]));
    let only = |items: &[u32]| (has(items, &[2]) && items.contains(&1) == items.contains(&4)).then(|| items.to_vec());
    assert_eq!(tries.without_two(&[1, 2, 4], only), Some(vec![2]));
}

#[test]
fn an_interrupted_search_returns_its_best_result() {
    let mut left = 5;
    let mut ask = |_: Stand| {
        left -= 1;
        left > 0
    };
    let mut tries = Tries::new(&mut ask);
    let items = tries.reduce((0..1000).collect(), |items: &[u32]| has(items, &[3, 999]).then(|| items.to_vec()));
    assert!(tries.is_over());
    assert!(items.len() < 1000 && has(&items, &[3, 999]));
}

/// A correct protocol installs a snapshot only if a server was away. If that event is missing, the fault has to stay.
#[test]
fn a_fault_stays_if_a_missing_event_may_need_it() {
    let goes = |claim: &str| {
        let text = format!(
            "Scenario(title: \"T\", protocol: Raft, cluster: {{\"replica\": [\"n1\", \"n2\", \"n3\"], \"client\": [\"c1\"]}},\n\
             workload: [(at: \"1s\", by: \"c1\", op: Put(\"x\", 1))],\n\
             faults: [(at: \"800ms\", lasting: \"300ms\", do: Isolate(AFollower)),\n\
             (label: \"installed\", on: Installed, do: Mark)], expect: [{claim}], until: \"2s\")"
        );
        let scenario = Scenario::parse("T", &text, None).unwrap();
        let judged = pessimist_registry::standard().prepare(&scenario).unwrap().judge(1).unwrap();
        let (registry, keep) = (pessimist_registry::standard(), Keep::default());
        let sought = Sought::from_goal(Goal::Missed(0), &scenario, &judged.judge, judged.end);
        Reason::new(&registry, &scenario, sought, Vec::new(), &keep)
            .can_go(&scenario, &["faults".to_owned(), "0".to_owned()])
    };
    assert!(!goes("Eventually(that: Converged, after: \"installed\")"));
    assert!(goes("AtMost(Committed, 0)"));
    assert!(goes("Always(\"Leaders = 0\")"));
    assert!(
        !goes("Always(\"time >= 1s or Leaders = 0\")"),
        "a claim about a time can be about the fault at that time"
    );
}

#[test]
fn the_loss_of_a_message_can_go_although_a_crash_follows_it() {
    let prepared = |action: &str, delay: &str| {
        let text = format!(
            r#"Scenario(title: "T", protocol: Raft, cluster: {{"replica": ["n1", "n2", "n3"]}}, until: "1s",
            faults: [(label: "lost", on: Message(kind: "RequestVote"), do: {action}),
                (on: Fired("lost"), after: "{delay}", do: Crash("n1"))])"#
        );
        let scenario = Scenario::parse("T", &text, None).unwrap();
        let runner = pessimist_registry::standard().prepare(&scenario).unwrap();
        (scenario, runner)
    };
    let (scenario, runner) = prepared("Drop", "5ms");
    let model = FaultModel::from_run(&scenario, runner.as_ref(), &Keep::default(), true).unwrap();
    let allows =
        |delay| model.allows(&recorded(prepared("Mark", delay).1.as_ref(), scenario.plan.seed).unwrap(), false);

    assert!(allows("5ms"));
    assert!(!allows("6ms"), "the crash keeps its delay");
}

/// Shrinks a stale read after a crash. The client reads its clock for the timestamp of each write.
fn shrunk_stale_read(quorum: u32, clocks: &str) -> Shrunk {
    let text = format!(
        r#"Scenario(title: "T", protocol: Leaderless(n: 3, w: {quorum}, r: {quorum}, read_repair: false),
        cluster: {{"replica": ["r1", "r2", "r3"], "client": ["ann", "bob"]}}, network: (delay: "2ms"), clocks: {{{clocks}}},
        workload: [(at: "10ms", by: "bob", op: Put("x", 1)), (at: "200ms", by: "ann", op: Put("x", 2)),
            (at: "400ms", by: "bob", op: Get("x"))],
        faults: [(at: "150ms", lasting: "150ms", do: Crash("r1"))], expect: [Holds(Linearizable)], until: "1s", seed: 1)"#
    );
    let scenario = Scenario::parse("T", &text, None).unwrap();
    let (goal, keep) = (Goal::Broken(Property::Linearizable), Keep::default());
    shrink(&pessimist_registry::standard(), &scenario, Some(goal), &keep, &mut |_| true).unwrap().0
}

#[test]
fn one_reading_of_a_clock_does_not_keep_a_spare_crash() {
    let shrunk = shrunk_stale_read(1, "");
    assert_eq!(shrunk.to.faults, 0, "{}", shrunk.text);
}

/// With clocks that stand still, the two writes could get equal timestamps, and the wrong clock would seem innocent.
#[test]
fn a_failure_that_compares_two_readings_keeps_its_times() {
    let shrunk = shrunk_stale_read(2, r#""bob": (offset: "1s")"#);
    assert!(shrunk.steps.is_empty() && shrunk.text.contains("offset"), "{}", shrunk.text);
}

/// Shrinking writes a partition as one cut for each link. If the failure depends on clocks, no part of it can go alone.
#[test]
fn a_spare_partition_goes_with_all_its_cuts() {
    let with_faults = |faults: &str| {
        let text = format!(
            r#"Scenario(title: "T", protocol: Leaderless(n: 3, w: 2, r: 2), network: (delay: "2ms"),
            cluster: {{"replica": ["r1", "r2", "r3"], "client": ["ann", "bob"]}}, clocks: {{"bob": (offset: "1s")}},
            workload: [(at: "10ms", by: "bob", op: Put("x", 1)), (at: "200ms", by: "ann", op: Put("x", 2)),
                (at: "400ms", by: "bob", op: Get("x"))],
            faults: [{faults}], expect: [Holds(Linearizable)], until: "1s", seed: 1)"#
        );
        Scenario::parse("T", &text, None).unwrap()
    };
    let cut = |links: &str| format!(r#"(at: "100ms", lasting: "50ms", do: Cut({links})),"#);
    let original = with_faults(&cut(r#"Around("r3")"#));
    let links = ["r1", "r2", "ann", "bob"].map(|other| cut(&format!(r#"Between("r3", "{other}")"#)));

    let (registry, keep) = (pessimist_registry::standard(), Keep::default());
    let judged = registry.prepare(&original).unwrap().judge(1).unwrap();
    let sought = Sought::from_goal(Goal::Broken(Property::Linearizable), &original, &judged.judge, judged.end);
    let reason = Reason::new(&registry, &original, sought, Vec::new(), &keep);
    let is_allowed = |cuts: &[String]| {
        let run = recorded(&*registry.prepare(&with_faults(&cuts.concat())).unwrap(), 1).unwrap();
        reason.model.as_ref().unwrap().allows(&run, false)
    };
    assert!(is_allowed(&links) && !is_allowed(&links[1..]));

    let mut timed = Timed::new(&reason, &with_faults(&links.concat()).tree, judged.events as usize).unwrap();
    timed.remove_spare_faults(&mut Tries::new(&mut |_| true));
    assert!(!timed.written().contains("Cut"), "{}", timed.written());
}
