//! The answers of a leader, and what a follower keeps: the examples of KIP-101 and KIP-279.

use super::Truncate::{Epoch, Fenced};
use super::replica::EpochEnd;
use super::{Record, Truncate};

fn log(epochs: &[u64]) -> Vec<Record> {
    epochs.iter().map(|epoch| Record::left_by(*epoch)).collect()
}

/// Returns the number of records that a follower keeps after one answer.
fn kept(rule: Truncate, leader: &[u64], follower: &[u64], high: u64) -> u64 {
    let answer = rule.answer(&log(leader), *follower.last().expect("an empty log needs no question"));
    rule.keep(&log(follower), high, answer.as_ref()).min(follower.len() as u64)
}

#[test]
fn a_follower_removes_what_its_leader_does_not_have() {
    for rule in [Epoch, Fenced] {
        assert_eq!(kept(rule, &[1, 1, 2], &[1, 1, 1], 0), 2, "{rule:?}: the old leader had one record more");
        assert_eq!(kept(rule, &[1, 1, 1], &[1, 1], 1), 2, "{rule:?}: the follower is only behind");
    }
}

#[test]
fn an_epoch_that_the_leader_never_saw_shows_where_the_logs_part_only_if_both_look() {
    // The second record of the follower is one that its leader does not have.
    assert_eq!((kept(Epoch, &[1, 1, 3], &[1, 2], 0), kept(Fenced, &[1, 1, 3], &[1, 2], 0)), (2, 1));
    // The leader has nothing newer either. So the follower uses its high watermark, although both have the first record.
    assert_eq!((kept(Epoch, &[1], &[1, 2], 0), kept(Fenced, &[1], &[1, 2], 0)), (0, 1));
}

#[test]
fn the_leader_names_the_last_epoch_that_is_not_newer() {
    let leader = log(&[1, 1, 3, 5]);
    assert_eq!(Fenced.answer(&leader, 4), Some(EpochEnd { epoch: 3, end: 3 }));
    assert_eq!(Fenced.answer(&log(&[4]), 3), Some(EpochEnd { epoch: 0, end: 0 }));
    // The follower has epoch 2 instead, so it has to ask once more.
    assert_eq!(Fenced.keep(&log(&[1, 1, 2, 4]), 0, Some(&EpochEnd { epoch: 3, end: 3 })), 3);
}
