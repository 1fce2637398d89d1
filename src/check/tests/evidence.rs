//! Tests of the evidence for properties: each with a run that gives it something to judge, and with one that does not. Also
//! checks that the three claims about replicas agree.

use super::dsl::judge;
use crate::{Claim, Judge, Measure, Property, Ruling, State};
use Property::*;
use pessimist_node::SimTime;

const END: SimTime = SimTime(1_000_000_000);

/// For each property, a run that satisfies it.
const JUDGED: &[(Property, &str)] = &[
    (ElectionSafety, "n1 leads 1"),
    (LeaderAppendOnly, "n1 leads 1 \n n1 appends 1 1 a"),
    (LogMatching, "n1 appends 1 1 a \n n2 appends 1 1 a"),
    (LeaderCompleteness, "n1 leads 1 \n n1 appends 1 1 a \n n1 commits 1"),
    (StateMachineSafety, "n1 applies 1 a"),
    (RaftSafety, "n1 leads 1"),
    (SinglePrimary, "n1 leads 1"),
    (AcksDurable, "c1 puts #0 1 \n n1 applies 1 a #0 \n c1 ok #0"),
    (Linearizable, "c1 gets #0 \n c1 ok #0"),
    (SequentiallyConsistent, "c1 gets #0 \n c1 ok #0"),
    (ReadYourWrites, "c1 puts #0 1 \n c1 ok #0 \n c1 gets #1 \n c1 ok #1 1"),
    (MonotonicReads, "c1 puts #0 1 \n c1 ok #0 \n c1 gets #1 \n c1 ok #1 1 \n c1 gets #2 \n c1 ok #2 1"),
    (CausalDelivery, "n1 broadcasts 7 \n n1 delivers 7 n1"),
    (FifoDelivery, "n1 broadcasts 7 \n n1 delivers 7 n1"),
    (TotalOrder, "n1 broadcasts 7 \n n1 delivers 7 n1 \n n2 delivers 7 n1"),
    (ReliableDelivery, "n1 broadcasts 7 \n n1 delivers 7 n1 \n n2 delivers 7 n1 \n n3 delivers 7 n1"),
    (Agreement, "n1 decides 7"),
    (MutualExclusion, "c1 takes-lock 1"),
    (Convergence, "n1 holds 1 \n n2 holds 1 \n n3 holds 1"),
    (ClockCondition, "n1 ticks 1 \n n1 ticks 2"),
    (TimestampBound, "n1 stamps 3 0 near 5"),
    (ClockError, "n1 estimates 3000000 5"),
    (ExternalConsistency, "c1 puts #0 1 \n n1 stamps 1 0 #0 \n c1 ok #0 \n c1 puts #1 2 \n n1 stamps 2 0 #1"),
    (BroadcastValidity, "n1 broadcasts 7 \n n1 delivers 7 n1 \n n2 delivers 7 n1 \n n3 delivers 7 n1"),
    (Integrity, "n1 broadcasts 7 \n n1 delivers 7 n1"),
    (StrongClockCondition, "n1 ticks 1 0 0 \n n1 ticks 2 0 0"),
    (ConsistentCut, "n1 records 5 \n n2 records 5"),
    (MoneyConserved, "n1 deposits 5 \n n1 records 5"),
    (UniformAgreement, "n1 broadcasts 7 \n n1 delivers 7 n1 \n n2 delivers 7 n1 \n n3 delivers 7 n1"),
    (WritesKept, "c1 puts #0 1 \n n1 holds 1 \n c1 ok #0"),
    (MonotonicWrites, "c1 puts #0 1 \n n1 holds 1 \n c1 ok #0 \n c1 puts #1 2 \n n1 holds 2 \n c1 ok #1"),
    (
        WritesFollowReads,
        "c1 puts #0 1 \n n1 holds 1 \n c1 ok #0 \n c2 gets #1 \n c2 ok #1 1 \n c2 puts #2 2 \n n1 holds 2",
    ),
    (CausallyConsistent, "c1 gets #0 \n c1 ok #0"),
    (NoResurrection, "n1 holds 1 \n n1 holds 2"),
    (FencingOrder, "c1 takes-lock 1 \n c1 puts #0 1 \n n1 applies 1 a #0"),
    (SiblingsConcurrent, "c1 puts #0 1 \n c1 replaces #0 \n n1 holds 1"),
    (ReadCommitted, "c1 txn #0 x 1 \n c1 read #0"),
    (SnapshotIsolated, "c1 txn #0 x 1 \n c1 read #0"),
    (Serializable, "c1 txn #0 x 1 \n c1 read #0"),
    (StrictlySerializable, "c1 txn #0 x 1 \n c1 read #0"),
    (OffsetsInOrder, "n1 consumes 0"),
    (EffectOnce, "c1 adds #0 1 \n c1 ok #0 \n n1 pays #0"),
    (Intent, "n1 inserts a1 \n n2 inserts a1"),
    (StrongConvergence, "n1 shows 1 \n n1 holds 5 \n n2 shows 1 \n n2 holds 5"),
    (Authorised, "n1 makes 7 \n n1 shows 7"),
    (SameVerdict, "n1 makes 7 \n n1 shows 7 \n n2 shows 7"),
    (NoBackdating, "n1 makes 7 \n n1 shows 7"),
    (ReadUncommitted, "c1 txn #0 x 1 \n c1 read #0"),
    (Echoed, "c1 does #0 echo 1 \n c1 has #0 1"),
    (UniqueIds, "c1 does #0 generate \n c1 has #0 1"),
    (ElementsKept, "c1 does #0 add 7 \n c1 ok #0 \n wait \n c1 does #1 read \n c1 has #1 [7]"),
    (SumKept, "c1 does #0 add 7 \n c1 ok #0 \n wait \n c1 does #1 read \n c1 has #1 7"),
    (RecordsKept, "c1 does #0 send 1 \n c1 has #0 [0,0]"),
];

fn ruling(judge: &Judge, claim: Claim) -> (Ruling, String) {
    let (ruling, verdict) = judge.ruling(&claim, END);
    assert_eq!(verdict.holds, ruling == Ruling::Held, "{verdict:?}");
    (ruling, verdict.text)
}

#[test]
fn each_promise_needs_something_to_judge() {
    for property in Property::ALL {
        let (_, history) = JUDGED.iter().find(|judged| judged.0 == *property).unwrap_or_else(|| panic!("{property}"));
        let judged = judge(history);
        let (held, text) = ruling(&judged, Claim::Holds(*property));
        assert_eq!((held, judged.judged(*property) > 0), (Ruling::Held, true), "{property} of {history}: {text}");
        assert_eq!(ruling(&judged, Claim::Violated(*property)).0, Ruling::Broken, "{property}");

        // Nodes that declare only that a client gave up an operation.
        let silent = judge("c1 puts #0 1 \n c1 gives-up #0");
        for claim in
            [Claim::Holds(*property), Claim::Violated(*property), Claim::Not(Box::new(Claim::Holds(*property)))]
        {
            let (nothing, text) = ruling(&silent, claim);
            assert_eq!((nothing, silent.judged(*property)), (Ruling::NothingToJudge, 0), "{property}: {text}");
            let names_it = text.contains("by the fact ")
                || text.contains("(no fact ")
                || text.ends_with("no operation was answered");
            assert!(text.starts_with("nothing to judge: ") && names_it, "{property}: {text}");
        }
    }
}

#[test]
fn each_missing_fact_is_named_with_its_code() {
    for kind in Property::ALL.iter().flat_map(|property| property.judged_by()) {
        let text = super::super::verdict::undeclared(&[*kind]);
        assert!(text.contains(&format!("by the fact {kind} {{")), "{text}");
    }
}

#[test]
fn a_promise_without_evidence_names_one_that_fits_the_declared_facts() {
    let log = judge("c1 puts #0 1 \n n1 applies 1 a #0 \n c1 ok #0");
    assert!(ruling(&log, Claim::Holds(WritesKept)).1.ends_with("; Holds(AcksDurable) judges what nodes apply"));
    let store = judge("c1 puts #0 1 \n n1 holds 1 \n c1 ok #0");
    assert!(ruling(&store, Claim::Holds(AcksDurable)).1.ends_with("; Holds(WritesKept) judges what nodes store"));
}

#[test]
fn a_measure_without_evidence_does_not_count_as_zero() {
    let silent = judge("n1 sends");
    for measure in [Measure::Leaders, Measure::TimedOut, Measure::Siblings, Measure::LostWrites, Measure::StaleReads]
    {
        assert_eq!(ruling(&silent, Claim::AtMost(measure, 0)).0, Ruling::NothingToJudge, "{measure}");
        assert_eq!(ruling(&silent, Claim::AtLeast(measure, 1)).0, Ruling::Broken, "{measure}");
    }
    for measure in [Measure::Crashes, Measure::Lost, Measure::Faults] {
        assert_eq!(ruling(&silent, Claim::AtMost(measure, 0)).0, Ruling::Held, "{measure}");
    }
    assert_eq!(ruling(&judge("n1 stands 1"), Claim::AtMost(Measure::Leaders, 0)).0, Ruling::Held);
}

#[test]
fn converged_all_have_and_convergence_agree_at_the_end_of_a_run() {
    let agree = |history: &str| {
        let judge = judge(&format!("{history} \n mark end"));
        let at_end =
            |that| Claim::Eventually { that, after: Some(crate::Since::Beginning("end".to_owned())), within: None };
        let claims = [
            Claim::Holds(Convergence),
            at_end(State::Converged),
            at_end(State::AllHave("w".to_owned())),
            Claim::Eventually { that: State::Applied("w".to_owned()), after: None, within: None },
        ];
        claims.map(|claim| judge.verdict(&claim, END).holds)
    };
    let first = "c1 puts #0 w \n n1 holds 1 \n c1 ok #0 \n n2 holds 1";
    assert_eq!(agree(first), [false, false, false, true]);
    assert_eq!(agree(&format!("{first} \n n3 holds 1")), [true; 4]);
    // A node that is down does not count; a node that comes back with an empty disk does.
    assert_eq!(agree(&format!("{first} \n n3 crashes")), [true; 4]);
    assert_eq!(agree(&format!("{first} \n n3 holds 1 \n n3 boots")), [false, false, false, true]);
    assert_eq!(agree(&format!("{first} \n n3 holds 1 \n n3 boots \n n3 holds 1")), [true; 4]);
    // On n3 a later write arrived first.
    let later = format!("{first} \n n3 holds 2 \n n1 holds 2");
    assert_eq!(agree(&later), [false, false, false, true]);
    assert_eq!(agree(&format!("{later} \n n2 holds 2")), [true; 4]);
    // The nodes are equal, but without the write: it is lost.
    assert_eq!(
        agree("c1 puts #0 w \n n1 holds 1 \n n1 crashes \n n2 holds 2 \n n3 holds 2"),
        [true, true, false, true]
    );
    // Only owners need to hold it.
    assert_eq!(agree(&format!("c1 owners n1 n2 \n {first}")), [true; 4]);
    // Nodes with logs do not declare their lists, so they are compared by the applied operations too.
    let log = "c1 puts #0 w \n n1 applies 1 a #0 \n n2 applies 1 a #0 \n n1 holds 1 \n n2 holds 1 \n n3 holds 1";
    assert_eq!(agree(log), [false, false, false, true]);
    assert_eq!(agree(&format!("{log} \n n3 applies 1 a #0")), [true; 4]);
}

#[test]
fn a_write_to_a_store_is_durable_if_a_node_still_holds_it() {
    let durable = |history: &str| judge(history).verdict(&Claim::Durable("w".to_owned()), END).holds;
    assert!(durable("c1 puts #0 w \n n1 holds 1 \n c1 ok #0"));
    assert!(durable("c1 puts #0 w \n n1 holds 1 \n c1 gives-up #0"));
    assert!(!durable("c1 puts #0 w \n n1 holds 1 \n c1 ok #0 \n n1 boots"));
    assert!(!durable("c1 puts #0 w \n n1 holds 2 \n c1 gives-up #0"));
}

#[test]
fn every_property_names_the_events_that_decide_it() {
    // The culprits of these, and the steps that they need, show the whole violation.
    let need_no_rule = [
        Property::LeaderAppendOnly,
        Property::StrongClockCondition,
        Property::MonotonicWrites,
        Property::WritesFollowReads,
        Property::Intent,
    ];

    for property in Property::ALL.iter().flat_map(|property| property.parts()) {
        assert_eq!(crate::property::deciders(*property).is_empty(), need_no_rule.contains(property), "{property}");
    }
}
