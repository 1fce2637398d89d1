//! Tests that a condition passes only with evidence, and that a part which says nothing changes no verdict.

use pessimist::scenario::{Registry, Scenario};
use pessimist_check::Ruling;
use pessimist_explore::sweep::{Asked, Part, Swept, Tally, sweep};
use pessimist_explore::{Conclusion, Grounds, Purpose};
use proptest::prelude::*;

/// Returns a run of Raft that expects these claims. Its leader is down for a while.
fn raft(claims: &str, seed: u64) -> Scenario {
    let text = format!(
        r#"Scenario(
            protocol: Raft(), cluster: {{"replica": ["n1", "n2", "n3"], "client": ["c"]}},
            workload: [(label: "w", at: "350ms", by: "c", op: Put("x", 5))],
            faults: [(label: "fall", at: "400ms", lasting: "300ms", do: Crash(Leader))],
            expect: [{claims}], until: "800ms", seed: {seed},
        )"#
    );
    Scenario::parse("raft", &text, None).unwrap_or_else(|mistake| panic!("{mistake}"))
}

fn rulings(claims: &str, seed: u64) -> Vec<(Ruling, String)> {
    let scenario = raft(claims, seed);
    let run = Registry::standard().prepare(&scenario).unwrap().judge(seed).unwrap();
    let rulings = scenario.expect.iter().map(|it| run.judge.ruling(&it.claim, run.end));
    rulings.map(|(ruling, verdict)| (ruling, verdict.text)).collect()
}

#[test]
fn a_claim_without_evidence_is_not_judged() {
    use Ruling::{Broken, Held, NothingToJudge, Undecided};
    let cases = [
        (r#"Always("time < 500ms or read(x) >= 99")"#, NothingToJudge, "`read(x) >= 99`"),
        (r#"Always("time < 1000 or Leaders <= 1")"#, Undecided, "a time needs a unit"),
        (r#"Always("x != '5'")"#, Undecided, "different types"),
        (r#"Always("x = '5'")"#, Undecided, "different types"),
        (r#"Always("count(Acquired) - count(Released) <= 1")"#, NothingToJudge, "the fact Acquired"),
        (r#"Always("never a: a.down and a.role = leader")"#, Undecided, "a is down here"),
        (r#"Always("never a: a.role = leader and a.down")"#, Undecided, "a is down here"),
        (r#"Eventually(that: "Returned = Invoked")"#, NothingToJudge, "true from the start"),
        (r#"Eventually(that: "read(x) = 5 or x = 5")"#, NothingToJudge, "`read(x) = 5`"),
        (r#"Not(Eventually(that: "read(x) = 6"))"#, NothingToJudge, "`read(x) = 6`"),
        // A failure stays one.
        (r#"Always("read(x) = 5 and Leaders = 0 or Leaders = 0")"#, Broken, "is false at"),
        (r#"Eventually(that: "count(Decided) >= 1")"#, Broken, "the fact Decided"),
        (r#"Not(Eventually(that: "Returned = Invoked"))"#, Broken, "not expected"),
        (r#"Not(Eventually(that: "count(Decided) >= 1"))"#, Held, "as expected"),
        (r#"Always("each a: if length(a.log) > 90 then a.log[90].term > 0")"#, Held, "premise"),
        (r#"Always("count(Acquired) = 0")"#, Held, "on"),
        (r#"Always("each replica a, b: a.term - b.term <= 5")"#, Held, "on"),
        (r#"Always("n1.role = leader or follower or candidate")"#, Held, "on"),
        (r#"Always("each a: a.commit_index <= Committed and x <= 5")"#, Held, "on"),
        (r#"Always("each a: length(a.log) = 0 or a.log[-1].term <= a.term")"#, Held, "on"),
    ];

    let claims = cases.map(|(claim, ..)| claim).join(", ");
    for ((claim, expected, words), (ruling, text)) in cases.iter().zip(rulings(&claims, 1)) {
        assert!(ruling == *expected && text.contains(words), "{claim}: {ruling:?} {text}");
    }
}

/// Returns whether a sweep of 8 seeds passes, after checking that a test or a hunt would say the same.
fn passes_with_many_seeds(condition: &str) -> bool {
    let scenario = raft(&format!("Always({condition:?})"), 0);
    let runner = Registry::standard().prepare(&scenario).unwrap();
    let pool = rayon::ThreadPoolBuilder::new().num_threads(1).build().unwrap();
    let asked = Asked { seeds: 0..8, part: Part::WHOLE, coverage: false };
    let mut swept = Swept::default();
    sweep((&scenario, &*runner, &mut Tally::default()), &asked, None, &mut swept, &pool, &|| true, &mut |_| Ok(()))
        .unwrap();

    let conclusion = swept.scorecard().conclude();
    assert_ne!(conclusion, Conclusion::Broken, "{condition}");
    for purpose in [Purpose::TestSweep, Purpose::Hunt] {
        let mut grounds = Grounds::new(&scenario, purpose);
        asked.seeds.clone().for_each(|seed| grounds.add(&scenario, &runner.judge(seed).unwrap()));
        assert_eq!(grounds.unjudged().is_empty(), conclusion == Conclusion::Held, "{condition}");
    }
    conclusion == Conclusion::Held
}

#[test]
fn many_runs_share_their_evidence() {
    // The first leader differs between seeds, and only a node that is down lacks its commit index.
    assert!(passes_with_many_seeds("if n1.down then n1.term > 0"));
    assert!(passes_with_many_seeds("time < 500ms or time > 600ms or n1.commit_index < 9 and n2.commit_index < 9"));
    assert!(!passes_with_many_seeds("each a: if a.role = leader and a.term = 0 then a.term > 1"));
    assert!(!passes_with_many_seeds("not n1.down or read(x) = 5"), "it matters only in some seeds");
}

/// Comparisons of each kind of value. Some are unknown for a while, and some for some nodes.
const COMPARISONS: [&str; 14] = [
    "n1.role = leader",
    "n2.role != candidate",
    "n3.term <= 1",
    "n1.down",
    "any.role = leader",
    "each.term <= 1",
    "x = 5",
    "n2.x = 5",
    "Leaders <= 1",
    "count(BecameFollower) >= 3",
    "Elections since fall = 0",
    "time < 450ms",
    "n1.commit_index >= 1",
    "length(n3.log) <= 2",
];

const NEVER_TRUE: [&str; 6] = [
    "time < 0s",
    "Elections < 0",
    "count(BecameLeader) < 0",
    "(some z: z.term < 0)",
    "(some Vote z: z.term < 0)",
    "1 = 2",
];

fn conditions() -> impl Strategy<Value = String> {
    let quantified = (
        prop::sample::select(&["each a", "some a", "never a", "most replica a", "each replica a"][..]),
        prop::sample::select(&["a.role = leader", "not a.role = leader", "a.term <= 1", "a.down", "a.x = 5"][..]),
    );
    let comparison = prop::sample::select(&COMPARISONS[..]).prop_map(str::to_owned);
    let simple = prop_oneof![comparison, quantified.prop_map(|(head, body)| format!("({head}: {body})"))];

    simple.prop_recursive(2, 4, 2, |inner| {
        prop_oneof![
            inner.clone().prop_map(|a| format!("not {a}")),
            (inner.clone(), inner.clone()).prop_map(|(a, b)| format!("({a} or {b})")),
            (inner.clone(), inner.clone()).prop_map(|(a, b)| format!("({a} and {b})")),
            (inner.clone(), inner).prop_map(|(a, b)| format!("(if {a} then {b})")),
        ]
    })
}

pessimist_testing::property_tests! {
    cases: 96;

    #[test]
    fn a_part_that_says_nothing_turns_no_verdict_into_its_opposite(
        condition in conditions(),
        never in prop::sample::select(&NEVER_TRUE[..]),
        form in prop::sample::select(&["Always(that: C)", "Always(that: C, after: \"fall\")", "Eventually(that: C, after: End)"][..]),
        seed in 0..20_u64,
    ) {
        // Each form has a run of its own, because a judge alone follows a condition that needs no states.
        let forms = [condition.clone(), format!("{condition} or {never}"), format!("{condition} and not {never}")];
        let all = forms.map(|text| rulings(&form.replace('C', &format!("{text:?}")), seed).remove(0));

        let has = |wanted: Ruling| all.iter().any(|(ruling, _)| *ruling == wanted);
        prop_assert!(!(has(Ruling::Held) && has(Ruling::Broken)), "{all:#?}");
        prop_assert!(!has(Ruling::Undecided), "{all:#?}");
    }
}
