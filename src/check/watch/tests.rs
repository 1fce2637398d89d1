//! Tests of the monitors: each accepts and rejects the right histories, and agrees with the judge.

use super::{JUDGED, Wanted, Watch};
use crate::Property::{self, *};
use crate::tests::dsl::{cluster, judge, tell_all};
use pessimist_node::{Event, Fault, Node, NodeId, Observation, Sink, Watcher, What};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::SeedableRng;

/// Passes the events of a run to a watch, and collects its marks. Facts of one node in a row count as one handler.
struct Shown(Watch, u64, Option<NodeId>);

impl Shown {
    fn settle(&mut self) {
        self.1 |= self.2.take().map_or(0, |node| self.0.settle(node));
    }
}

impl<N: Node> Sink<N> for Shown {
    fn event(&mut self, event: &Event<'_, N>) {
        let (node, seen) = match event.what {
            What::Boot { .. } => (event.node, Observation::Boot),
            What::Operation { operation, .. } => (event.node, Observation::Operation(operation.clone())),
            What::Fact(fact) => (event.node, Observation::Fact(fact.clone())),
            What::Fault { fault: Fault::Crash(node), .. } => (Some(*node), Observation::Crash),
            _ => return,
        };
        if node != self.2 || !matches!(seen, Observation::Fact(_)) {
            self.settle();
        }
        self.2 = node;
        self.1 |= node.map_or(0, |node| self.0.see(node, &seen));
    }
}

fn wanted(always: &[Property]) -> Wanted {
    Wanted { always: always.to_vec(), eventually: Vec::new(), sometimes: Vec::new() }
}

/// Returns whether a monitor finds a violation, and checks that the judge agrees.
#[track_caller]
fn is_broken(property: Property, history: &str) -> bool {
    let mut shown = Shown(Watch::new(&cluster(), wanted(&[property])), 0, None);
    tell_all(&mut shown, history);
    shown.settle();
    let is_broken = shown.1 & 1 == 1;
    assert_eq!(judge(history).violation(property).is_some(), is_broken, "{property}, and the judge of {history}");
    is_broken
}

#[test]
fn every_monitor_accepts_and_rejects() {
    let kept = [
        (ElectionSafety, "n1 leads 1 \n n2 leads 2 \n n2 crashes \n n2 boots \n n3 leads 3"),
        (LeaderAppendOnly, "n1 leads 1 \n n1 appends 1 1 a \n n1 follows 2 \n n1 truncates 1 \n n1 appends 1 2 b"),
        (LogMatching, "n1 appends 1 1 a \n n2 appends 1 1 a \n n2 appends 2 2 b \n n1 appends 2 2 b"),
        (
            LogMatching,
            "n1 appends 1 1 a \n n2 appends 1 2 b \n n2 truncates 1 \n n2 appends 1 1 a \n n2 appends 2 3 c",
        ),
        (LeaderCompleteness, "n1 leads 1 \n n1 appends 1 1 a \n n2 appends 1 1 a \n n1 commits 1 \n n2 leads 2"),
        (StateMachineSafety, "n1 applies 1 a \n n2 applies 1 a \n n2 applies 2 b"),
        (StateMachineSafety, "n1 applies 1 a \n n1 crashes \n n1 boots \n n1 applies 1 a"),
        (SinglePrimary, "n1 leads 1 \n n1 crashes \n n2 leads 2 \n n2 follows 3 \n n3 leads 3"),
        (Agreement, "n1 decides 1 \n n2 decides 1"),
        (MutualExclusion, "c1 takes-lock 1 \n c1 gives-lock 1 \n c2 takes-lock 2"),
        (MutualExclusion, "n1 takes-lock 1 \n n1 crashes \n n2 takes-lock 2"),
        (Linearizable, "c1 puts #0 7 \n c2 gets #1 \n c2 ok #1 7 \n c1 ok #0"),
        (Linearizable, "c1 puts #0 7 \n c1 gives-up #0 \n c2 gets #1 \n c2 ok #1 \n c2 gets #2 \n c2 ok #2 7"),
        (Linearizable, "c1 puts #0 7 \n c1 ok #0 \n c2 gets-y #1 \n c2 ok #1"),
        (Agreement, "n1 settles 4 1 \n n2 settles 5 0"),
        (MutualExclusion, "c1 takes x 1 \n c2 takes y 1 \n c1 gives x 1 \n c2 takes x 2"),
        (ReadCommitted, "c1 txn #0 x 1 y 1 \n c2 txn #1 x ? y ? \n c1 read #0 \n c2 read #1 - 1"),
        (SnapshotIsolated, "c1 txn #0 x ? y ? x 1 \n c2 txn #1 x ? y ? y 1 \n c1 read #0 - - \n c2 read #1 - -"),
        (Serializable, "c1 txn #0 x 1 \n c1 read #0 \n c2 txn #1 x ? \n c2 read #1 -"),
        (StrictlySerializable, "c1 txn #0 x 1 \n c2 txn #1 x ? \n c2 read #1 - \n c1 read #0"),
        (EffectOnce, "c1 adds #0 1 \n c1 ok #0 \n n1 consumes 0 #0 \n n1 crashes \n n2 consumes 0 #0 \n n2 pays #0"),
        (EffectOnce, "c1 adds #0 1 \n c1 ok #0 \n n1 consumes 0 #0 \n n2 consumes 1 #1 \n n1 pays #0"),
        (EffectOnce, "c1 adds #0 1 \n n1 consumes 0 #0 \n n1 crashes \n n2 consumes 1 #1 \n n2 pays #1"),
        (Intent, "n1 inserts a1 \n n1 inserts b2 > 1 \n n2 inserts a1 \n n2 inserts b2 > 1"),
        (Intent, "n1 inserts a1 b2 \n n2 inserts a1 b2 \n n2 inserts x3 > 1 \n n1 inserts x3 > 1"),
        (Intent, "n1 inserts a1 \n n1 inserts b2 \n n2 inserts a1 \n n2 erases 1 \n n2 inserts b2 > 1"),
        (
            Intent,
            "n1 inserts a1 b2 \n n2 inserts x3 \n n1 inserts x3 > 2 \n n1 crashes \n n1 boots \n n1 inserts a1 b2 x3",
        ),
        (StrongConvergence, "n1 shows 1 \n n1 holds 5 \n n2 shows 1 \n n2 shows 2 \n n2 holds 5 6"),
        (StrongConvergence, "n1 shows 1 \n n1 holds 5 6 \n n2 holds 6 5 \n n2 hides 1"),
        (StrongConvergence, "n1 shows 1 \n n1 holds 5 \n n1 crashes \n n2 shows 1 \n n2 holds 6"),
        (StrongConvergence, "n1 shows 1 \n n1 holds 5 \n n2 shows 1"),
    ];
    let broken = [
        (ElectionSafety, "n1 leads 2 \n n2 crashes \n n2 boots \n n3 leads 2"),
        (LeaderAppendOnly, "n1 leads 1 \n n1 appends 1 1 a \n n1 truncates 1"),
        (LeaderAppendOnly, "n1 leads 1 \n n1 appends 1 1 a \n n1 appends 1 1 b"),
        (LogMatching, "n1 appends 1 1 a \n n1 appends 2 3 c \n n2 appends 1 2 b \n n2 appends 2 3 c"),
        (LeaderCompleteness, "n1 leads 1 \n n1 appends 1 1 a \n n2 appends 1 1 a \n n1 commits 1 \n n3 leads 2"),
        (LeaderCompleteness, "n1 leads 1 \n n1 appends 1 1 a \n n3 leads 2 \n n2 appends 1 1 a \n n1 commits 1"),
        (StateMachineSafety, "n1 applies 1 a \n n2 applies 1 b"),
        (StateMachineSafety, "n1 applies 1 a \n n1 applies 3 c"),
        (SinglePrimary, "n1 leads 1 \n n2 leads 2"),
        (Agreement, "n1 decides 1 \n n2 decides 0"),
        (MutualExclusion, "c1 takes-lock 1 \n c2 takes-lock 2"),
        (Linearizable, "c1 puts #0 7 \n c1 ok #0 \n c2 gets #1 \n c2 ok #1"),
        (Linearizable, "c1 puts #0 7 \n c2 gets #1 \n c2 ok #1 7 \n c2 gets #2 \n c2 ok #2"),
        (Linearizable, "c1 puts #0 7 \n c1 failed #0 \n c2 gets #1 \n c2 ok #1 7"),
        (Agreement, "n1 settles 4 1 \n n2 settles 4 0"),
        (MutualExclusion, "c1 takes x 1 \n c2 takes x 2"),
        (ReadCommitted, "c1 txn #0 x 1 \n c1 failed #0 \n c2 txn #1 x ? \n c2 read #1 1"),
        (SnapshotIsolated, "c1 txn #0 x 1 y 1 \n c2 txn #1 x ? y ? \n c1 read #0 \n c2 read #1 - 1"),
        (Serializable, "c1 txn #0 x ? y ? x 1 \n c2 txn #1 x ? y ? y 1 \n c1 read #0 - - \n c2 read #1 - -"),
        (StrictlySerializable, "c1 txn #0 x 1 \n c1 read #0 \n c2 txn #1 x ? \n c2 read #1 -"),
        (EffectOnce, "c1 adds #0 1 \n n1 pays #0 \n n1 pays #0"),
        (EffectOnce, "c1 adds #0 1 \n c1 ok #0 \n n1 consumes 0 #0 \n n1 crashes \n n2 consumes 1 #1"),
        (EffectOnce, "c1 adds #0 1 \n n1 consumes 0 #0 \n n1 crashes \n n2 consumes 1 #1 \n c1 ok #0"),
        (Intent, "n1 inserts a1 b2 \n n2 inserts b2 \n n2 inserts a1 > 2"),
        (Intent, "n1 inserts a1 \n n1 inserts b2 \n n2 inserts a1 \n n2 inserts b2 > 1"),
        (Intent, "n1 inserts m1 \n n1 inserts i2 \n n2 inserts g3 \n n1 inserts g3 > 2"),
        (Intent, "n1 inserts a1 b2 \n n2 inserts x3 \n n2 inserts a1 \n n2 inserts b2 > 3"),
        (StrongConvergence, "n1 shows 1 \n n1 holds 5 \n n2 shows 1 \n n2 holds 6"),
        (StrongConvergence, "n1 shows 1 \n n1 holds 5 \n n2 shows 1 \n n2 holds 6 \n n2 crashes"),
        (StrongConvergence, "n1 shows 1 \n n1 hides 2 \n n1 holds-y 5 \n n2 hides 1 \n n2 shows 2 \n n2 holds 5"),
        (StrongConvergence, "n1 shows 1 \n n1 holds 5 \n n2 shows 1 \n n2 holds"),
    ];
    for (property, history) in kept {
        assert!(!is_broken(property, history), "{property} is kept by {history}");
    }
    for (property, history) in broken {
        assert!(is_broken(property, history), "{property} is broken by {history}");
    }
    for property in JUDGED {
        let is_it = |(other, _): &(Property, &str)| other == property;
        assert!(kept.iter().any(is_it) && broken.iter().any(is_it), "{property} has no history");
    }
}

/// Random clients put, read and delete two keys, and get random answers.
#[test]
fn monitor_and_judge_agree_on_random_client_histories() {
    let mut broken = 0;
    for seed in 0..600 {
        let mut chance = ChaCha8Rng::seed_from_u64(seed);
        let (mut lines, mut waiting, mut count) = (Vec::new(), [None; 4], 0);
        for _ in 0..chance.random_range(2..16) {
            let index = chance.random_range(0..waiting.len());
            let client = ["c1", "c2", "n1", "n2"][index];
            let Some((operation, is_read)) = waiting[index].take() else {
                let what = ["puts", "puts", "gets", "gets", "gets-y", "puts-y", "deletes"][chance.random_range(0..7)];
                let value =
                    if what.starts_with("puts") { format!(" {}", chance.random_range(1..3)) } else { String::new() };
                lines.push(format!("{client} {what} #{count}{value}"));
                waiting[index] = Some((count, what.starts_with("gets")));
                count += 1;
                continue;
            };
            lines.push(match chance.random_range(0..10) {
                0 => format!("{client} gives-up #{operation}"),
                1 => format!("{client} failed #{operation}"),
                _ if is_read && chance.random_bool(0.7) => {
                    format!("{client} ok #{operation} {}", chance.random_range(1..3))
                }
                _ => format!("{client} ok #{operation}"),
            });
        }
        broken += u32::from(is_broken(Linearizable, &lines.join("\n")));
    }
    assert!((100..500).contains(&broken), "{broken} of 600 are broken: too few of one kind show little");
}

#[test]
fn an_empty_list_is_a_key_without_a_value() {
    for property in [Linearizable, ReadCommitted, SnapshotIsolated, Serializable, StrictlySerializable] {
        for history in [
            "c1 gets #0 \n c1 ok #0 [] \n c2 gets #1 \n c2 ok #1",
            "c1 gets #0 \n c1 ok #0 [] \n c1 adds #1 7 \n c1 ok #1",
            "c1 txn #0 x ? y 1 \n c1 read #0 [] \n c2 txn #1 x ? y ? \n c2 read #1 - 1",
            "c1 puts #0 [] \n c1 ok #0 \n c1 gets #1 \n c1 ok #1 []",
            "c1 puts #0 [] \n c1 failed #0 \n c1 gets #1 \n c1 ok #1 []",
        ] {
            assert!(!is_broken(property, history), "{property}: {history}");
        }
    }
    assert!(!is_broken(Linearizable, "c1 gets #0 \n c1 ok #0 [] \n c1 puts #1 [] \n c1 ok #1"));
    for property in [Linearizable, StrictlySerializable] {
        assert!(is_broken(property, "c1 adds #0 7 \n c1 ok #0 \n c1 gets #1 \n c1 ok #1 []"), "{property}");
    }
    assert!(is_broken(Linearizable, "c1 puts #0 [] \n c1 ok #0 \n c1 gets #1 \n c1 ok #1"));
}
