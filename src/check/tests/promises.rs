//! Tests of the properties of consensus: for each a history that satisfies it and one that violates it.

use super::dsl::judge;
use crate::{Claim, Judge, Property, Violation};
use Property::*;
use pessimist_node::{EventId, SimTime};

/// Returns the violation of a property by a history, and checks that the history violates none of Raft's other properties.
#[track_caller]
fn broken(property: Property, history: &str) -> Violation {
    let judge = judge(history);
    for other in RaftSafety.parts().iter().filter(|other| **other != property) {
        assert_eq!(judge.violation(*other), None);
    }
    let violation = judge.violation(property).unwrap_or_else(|| panic!("{property} is kept by {history}"));
    assert!(violation.culprits.contains(&violation.event), "{violation:?}");
    assert!(violation.culprits.is_sorted() && !violation.seen.is_empty(), "{violation:?}");
    violation
}

/// Checks that a history violates none of Raft's properties and declares nothing impossible; returns its judge.
#[track_caller]
fn kept(history: &str) -> Judge {
    let judge = judge(history);
    assert_eq!(judge.violation(RaftSafety), None, "{history}");
    assert_eq!(judge.contradictions(), [""; 0]);
    judge
}

#[track_caller]
fn text(judge: &Judge, property: Property) -> String {
    let verdict = judge.verdict(&Claim::Holds(property), SimTime(1_000_000_000));
    assert!(verdict.holds);
    verdict.text
}

#[test]
fn election_safety() {
    let judge = kept(
        "n3 votes 1 n3 \n n1 votes 1 n3 \n n3 leads 1 \n n3 follows 2 \n n1 leads 2 \n n1 crashes \n n2 leads 3",
    );
    assert_eq!(text(&judge, ElectionSafety), "one leader per term (n3 in 1, n1 in 2, n2 in 3)");

    let history = "
        n1 votes 2 n1
        n2 votes 2 n1
        n1 leads 2
        n2 crashes
        n2 boots
        n3 votes 2 n3
        n2 votes 2 n3
        n3 leads 2";
    let violation = broken(ElectionSafety, history);
    assert_eq!(violation.headline, "two leaders in term 2");
    assert_eq!(violation.seen, ["n1 has led since e5, votes n1 n2", "n3 has led since e10, votes n3 n2"]);
    assert_eq!(violation.insight.as_deref(), Some("n2 is in both majorities: it voted twice."));
    // n2's two votes, the two elections, and the boot at which n2 forgot its first vote.
    assert_eq!(violation.culprits, [4, 5, 7, 9, 10].map(EventId));
}

#[test]
fn a_vote_that_was_never_declared_is_noticed() {
    let violation = broken(ElectionSafety, "n1 leads 1 \n n2 votes 1 n2 \n n2 leads 1");
    assert_eq!(violation.seen[0], "n1 has led since e3, no votes declared");
    assert!(violation.insight.unwrap().starts_with("No node declared two votes"));
}

#[test]
fn separate_groups_of_voters_are_named_as_a_cause() {
    let violation = broken(ElectionSafety, "n1 votes 1 n1 \n n1 leads 1 \n n2 votes 1 n2 \n n2 leads 1");
    assert_eq!(violation.seen, ["n1 has led since e4, votes n1", "n2 has led since e6, votes n2"]);
    assert!(violation.insight.unwrap().contains("two separate groups could each elect a leader"));
}

#[test]
fn a_node_may_lead_the_same_term_again() {
    kept("n1 leads 1 \n n1 follows 1 \n n1 leads 1");
}

#[test]
fn leader_append_only() {
    let judge = kept("n1 appends 1 1 a \n n1 truncates 1 \n n1 leads 1 \n n1 appends 1 1 a \n n1 appends 2 1 b");
    assert_eq!(text(&judge, LeaderAppendOnly), "no leader changed or removed entries of its log");
    // A node that does not lead any more may truncate its log.
    kept("n1 leads 1 \n n1 appends 1 1 a \n n1 follows 2 \n n1 truncates 1 \n n1 appends 1 2 b");
    kept("n1 leads 1 \n n1 appends 1 1 a \n n1 crashes \n n1 boots \n n1 restores 1 1 a \n n1 truncates 1");

    let violation = broken(LeaderAppendOnly, "n1 leads 3 \n n1 appends 1 3 a \n n1 truncates 1");
    assert_eq!(violation.headline, "n1, leading term 3, truncates its log at index 1");
    assert_eq!(violation.culprits, [3, 5].map(EventId));
    let violation = broken(LeaderAppendOnly, "n1 leads 3 \n n1 appends 1 3 a \n n1 appends 1 3 a");
    assert_eq!(violation.headline, "n1, leading term 3, overwrites its log at index 1");
}

#[test]
fn log_matching() {
    let good = "
        n1 appends 1 1 a
        n1 appends 2 2 b
        n2 appends 1 1 a
        n2 appends 2 1 c
        n2 truncates 2
        n2 appends 2 2 b
        n3 appends 1 1 a
        n3 appends 2 3 d";
    kept(good);
    // Different entries with the same index and term.
    let violation = broken(LogMatching, "n1 appends 1 1 a \n n2 appends 1 1 b");
    assert_eq!(violation.headline, "two logs differ, though both have entry 1 of term 1");
    assert_eq!(violation.culprits, [3, 4].map(EventId));
    // The same entry, but a different one before it.
    let history = "
        n1 appends 1 1 a
        n1 appends 2 3 b
        n2 appends 1 2 x
        n2 appends 2 3 b";
    let violation = broken(LogMatching, history);
    assert_eq!(violation.headline, "two logs differ, though both have entry 2 of term 3");
    assert_eq!(violation.seen[2], "the first difference is at index 1: n1 term 1, n2 term 2");
}

#[test]
fn logs_are_compared_beyond_snapshots_and_boots() {
    let log = "n1 appends 1 1 a \n n1 appends 2 1 b \n n1 appends 3 1 c \n";
    kept(&format!("{log} n2 installs 2 1 \n n2 appends 3 1 c"));
    broken(LogMatching, &format!("{log} n2 installs 2 1 \n n2 appends 3 1 d"));
    kept(&format!("{log} n1 crashes \n n1 boots \n n1 installs 2 1 \n n1 restores 3 1 c"));
    broken(LogMatching, &format!("{log} n1 crashes \n n1 boots \n n1 installs 2 1 \n n1 restores 3 1 d"));
    // If no known log reaches the snapshot's index, its content is not judged, but later entries are compared again.
    kept("n2 installs 7 1 \n n2 appends 8 2 c \n n3 installs 7 1 \n n3 appends 8 2 c");
    kept(&format!("{log} n2 installs 1 9 \n n2 appends 2 1 b \n n2 appends 3 1 c"));
    broken(LogMatching, &format!("{log} n2 installs 1 9 \n n2 appends 2 1 b \n n2 appends 3 1 d"));
}

#[test]
fn leader_completeness() {
    let commit = "
        n1 leads 1
        n1 appends 1 1 a
        n2 appends 1 1 a
        n1 commits 1
        n1 crashes\n";
    kept(&format!("{commit} n2 leads 2"));
    // Later leaders need not hold entries that only a follower knows to be committed, nor entries committed in a later term.
    kept("n1 appends 1 1 a \n n1 commits 1 \n n3 leads 2");
    kept("n1 leads 3 \n n1 appends 1 3 a \n n1 commits 1 \n n3 leads 2");

    let violation = broken(LeaderCompleteness, &format!("{commit} n2 votes 2 n3 \n n3 leads 2"));
    assert_eq!(violation.headline, "n3 leads term 2 without entry 1, committed in term 1");
    assert_eq!(violation.seen[2], "n3 has led term 2 since e9; its log ends at 0");
    assert_eq!(violation.culprits, [6, 9].map(EventId));
    let insight = "n2 voted for n3 though its own log had the entry (Raft, 5.4.1).";
    assert_eq!(violation.insight.as_deref(), Some(insight));
}

#[test]
fn a_leader_must_hold_entries_whose_commit_is_declared_after_its_election() {
    let history = "n1 leads 1 \n n1 appends 1 1 a \n n2 appends 1 1 a \n {} leads 2 \n n1 commits 1";
    kept(&history.replace("{}", "n2"));
    let violation = broken(LeaderCompleteness, &history.replace("{}", "n3"));
    assert_eq!(violation.culprits, [6, 7].map(EventId));
}

/// Figure 8, (a) to (e): an old entry on a majority is committed in term 4, and overwritten by the leader of term 5.
#[test]
fn leader_completeness_figure_8() {
    let history = "
        n1 appends 1 1 a
        n2 appends 1 1 a
        n3 appends 1 1 a
        n1 leads 2
        n1 appends 2 2 b
        n1 crashes
        n3 leads 3
        n3 appends 2 3 c
        n3 crashes
        n1 boots
        n1 restores 1 1 a
        n1 restores 2 2 b
        n1 leads 4
        n2 appends 2 2 b
        n1 commits 2
        n1 crashes
        n3 boots
        n3 restores 1 1 a
        n3 restores 2 3 c
        n2 votes 5 n3
        n3 leads 5";
    let violation = broken(LeaderCompleteness, history);
    assert_eq!(violation.headline, "n3 leads term 5 without entry 2, committed in term 4");
    assert!(violation.seen[2].ends_with("at 2 it has an entry of term 3 instead"), "{violation:?}");
    assert!(
        violation.insight.unwrap().contains("an entry of term 2 by counting copies; only an entry of its own term 4")
    );
}

#[test]
fn state_machine_safety() {
    let judge =
        kept("n1 applies 1 a \n n2 applies 1 a \n n2 applies 2 b \n n1 crashes \n n1 boots \n n1 applies 1 a");
    assert_eq!(text(&judge, StateMachineSafety), "all applied the same, up to entry 2");
    kept("n1 applies 1 a \n n1 applies 2 b \n n2 installs 2 1 \n n2 applies 3 c");

    let history = "c1 puts #0 \n n1 applies 1 a #0 \n n2 applies 1 b";
    let violation = broken(StateMachineSafety, history);
    assert_eq!(violation.headline, "two different entries applied at index 1");
    let seen = ["n1 applied c1's x=1 at 1 in e4", "n2 applied an entry without an operation at 1 in e5"];
    assert_eq!(violation.seen, seen);
    assert_eq!(violation.culprits, [4, 5].map(EventId));
}

#[test]
fn entries_are_applied_in_order() {
    let violation = broken(StateMachineSafety, "n1 applies 1 a \n n1 applies 3 c");
    assert_eq!(violation.headline, "n1 applies entry 3 after entry 1");
    broken(StateMachineSafety, "n1 applies 2 a");
    broken(StateMachineSafety, "n1 applies 1 a \n n1 applies 2 b \n n1 applies 1 a");
}

#[test]
fn single_primary() {
    let judge =
        judge("n1 leads 1 \n n1 follows 2 \n n2 leads 2 \n n2 crashes \n n3 leads 3 \n n3 boots \n n1 leads 4");
    assert_eq!(judge.violation(SinglePrimary), None);
    let violation = broken(SinglePrimary, "n1 leads 1 \n n2 leads 2 \n n3 leads 3");
    assert_eq!(violation.headline, "2 nodes lead at the same time");
    assert_eq!(violation.seen, ["n1 has led term 1 since e3", "n2 has led term 2 since e4"]);
}

#[test]
fn acks_durable() {
    let acked = "
        c1 puts #0
        n1 leads 1
        n1 appends 1 1 a #0
        n1 applies 1 a #0
        c1 ok #0\n";
    assert_eq!(text(&kept(acked), AcksDurable), "1 acknowledged write, not missing");
    // A node that is down may come back, if nobody leads without it.
    assert_eq!(kept(&format!("{acked} n1 crashes")).violation(AcksDurable), None);
    // The next leader has it in its log. It need not have applied it yet.
    assert_eq!(
        kept(&format!("n2 appends 1 1 a #0 \n {acked} n1 crashes \n n2 leads 2")).violation(AcksDurable),
        None
    );

    let lost = format!("{acked} n1 crashes \n n2 leads 2");
    let violation = judge(&lost).violation(AcksDurable).unwrap();
    assert_eq!(violation.headline, "c1's x=1 was acknowledged and is missing");
    assert_eq!(violation.seen[2], "n2, which leads term 2, does not have it at the end");
    assert_eq!(violation.culprits, [6, 7, 9].map(EventId));
    // A wiped disk loses the write.
    assert!(judge(&format!("{acked} n2 applies 1 b \n n1 wiped \n n1 crashes")).violation(AcksDurable).is_some());
    // Two writes: the second overwrites the log entry of the first.
    let overwritten =
        format!("{acked} n1 crashes \n n2 leads 2 \n c1 puts #1 \n n2 appends 1 2 b #1 \n n2 applies 1 b #1");
    let violation = judge(&format!("{overwritten} \n c1 ok #1")).violation(AcksDurable).unwrap();
    assert_eq!(violation.headline, "c1's x=1 was acknowledged and is missing");
    // Reads and unacknowledged writes cannot be lost.
    assert_eq!(judge("c1 puts #0 \n n1 applies 1 a #0 \n c1 gives-up #0 \n n2 leads 2").violation(AcksDurable), None);
    assert_eq!(judge("n1 applies 1 a #7 \n c1 gets #0 \n c1 ok #0").violation(AcksDurable), None);
}

#[test]
fn agreement() {
    assert_eq!(text(&kept("n1 decides 7 \n n2 decides 7"), Agreement), "all decisions are 7");
    let violation = broken(Agreement, "n1 decides 7 \n n2 decides 8");
    assert_eq!(violation.seen, ["n1 decides 7 in e3", "n2 decides 8 in e4"]);
}

#[test]
fn the_first_violation_is_kept_and_all_are_counted() {
    let judge = judge("n1 leads 1 \n n2 leads 1 \n n3 leads 1");
    assert_eq!(judge.violation(ElectionSafety).unwrap().event, EventId(4));
    assert_eq!(judge.violation_count(ElectionSafety), 2);
    assert_eq!(judge.violations().count(), 2, "and of SinglePrimary");
    let verdict = judge.verdict(&Claim::Holds(RaftSafety), SimTime(0));
    assert_eq!((verdict.holds, verdict.text.as_str()), (false, "ElectionSafety: two leaders in term 1 at e4"));
    assert!(judge.verdict(&Claim::Violated(RaftSafety), SimTime(0)).holds);
}

#[test]
fn a_claim_that_cannot_be_judged_never_holds() {
    let run = judge("n1 leads 1");
    let claim = Claim::Holds(Convergence);
    for claim in [claim.clone(), Claim::Violated(Convergence), Claim::Not(Box::new(claim))] {
        let verdict = run.verdict(&claim, SimTime(0));
        assert!(!verdict.holds && verdict.text.contains("no node declares what it stores"));
    }
    // *AcksDurable* does not hold either if no node declares what it applies.
    let unsaid = judge("c1 puts #0 \n c1 ok #0");
    assert!(!unsaid.verdict(&Claim::Holds(AcksDurable), SimTime(0)).holds);
}

#[test]
fn facts_that_contradict_each_other_are_reported() {
    let judge = judge("n1 appends 3 1 a");
    assert_eq!(judge.contradictions(), ["e3: n1 adds entry 3 to a log that ends at 0"]);
}
