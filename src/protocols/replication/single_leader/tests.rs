//! Tests of rejected configurations and of the repair of diverged logs. The scenarios test whole runs.

use super::config::{Ack, Config, Failover};
use super::messages::{Entry, Place};
use super::storage::{Kept, Write};
use pessimist_node::{Cluster, LocalSpan, Op, OperationId};
use std::sync::Arc;

fn cluster() -> Cluster {
    Cluster::new([("db", vec!["a", "b"]), ("monitor", vec!["m1", "m2", "m3"]), ("client", vec!["app"])]).unwrap()
}

/// Returns the error for the default configuration with one change.
fn refusal(change: impl FnOnce(&mut Config)) -> String {
    let mut config = Config::default();
    change(&mut config);
    config.check_within(&cluster()).unwrap_err()
}

#[test]
fn configurations_that_make_no_sense_are_rejected() {
    assert_eq!(Config::default().check_within(&cluster()), Ok(()));
    assert!(refusal(|config| config.primary = Some("x".to_owned())).contains("choose one of a b"));
    assert!(refusal(|config| config.ack = Ack::Replicas(2)).contains("only 1"));
    assert!(refusal(|config| config.ack = Ack::Replicas(0)).contains("ack: Async"));
    let majority = |of: &str, suspect| Failover::Majority { of: of.to_owned(), suspect, unclean: false };
    let second = LocalSpan::seconds(1);
    assert!(refusal(|config| config.failover = majority("watch", second)).contains("the cluster has no such group"));
    assert!(refusal(|config| config.failover = majority("db", second)).contains("a separate group"));
    assert!(refusal(|config| config.failover = majority("monitor", second)).contains("at most half of suspect"));
    assert!(refusal(|config| config.heartbeat = LocalSpan::ZERO).contains("heartbeat to be longer than 0s"));
}

/// Creates a disk whose entries have these epochs.
fn disk(epochs: &[u64]) -> Kept {
    let client = cluster().group("client")[0];
    let mut kept = Kept::default();
    let entry = |(number, &epoch): (usize, &u64)| {
        Arc::new(Entry { epoch, client, operation: OperationId(number as u32), op: Op::Get("x".into()) })
    };
    kept.make(&Write::Entries { first: 1, entries: epochs.iter().enumerate().map(entry).collect() });
    kept
}

/// Lets primary and follower move back in turns, each to the last position that both may share, as `Ship` and `Differs`
/// do.
fn meet(primary: &Kept, follower: &Kept) -> (u64, u32) {
    let (mut prev, mut rounds) = (primary.last(), 0);
    while prev.index > follower.last().index || follower.place_at(prev.index) != prev {
        prev = primary.last_up_to(follower.last_up_to(prev));
        rounds += 1;
        assert!(rounds < 20, "the logs find no common position");
    }
    (prev.index, rounds)
}

#[test]
fn one_answer_skips_a_whole_epoch() {
    let (old, new) = (disk(&[1; 5000]), disk(&[&[1; 1000][..], &[2; 3000]].concat()));
    assert_eq!(meet(&new, &old), (1000, 1), "entry 1001 is the first that the new primary does not share");
    assert_eq!(meet(&disk(&[1, 1, 2, 2, 4]), &disk(&[1, 1, 1, 3, 3, 3])), (2, 2));
    assert_eq!(meet(&disk(&[2, 2]), &disk(&[1, 1, 1])), (0, 1));
    assert_eq!(meet(&disk(&[1, 1]), &disk(&[])), (0, 1));
    assert_eq!(disk(&[1, 1, 3]).last_up_to(Place { epoch: 2, index: 9 }), Place { epoch: 1, index: 2 });
}
