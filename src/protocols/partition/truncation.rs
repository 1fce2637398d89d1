//! The rules by which a follower shortens its log before it follows a new leader.

use super::{Record, Truncate};
use pessimist_node::node_value;

node_value! {
    /// Where an epoch ends in the log of a leader.
    pub struct EpochEnd {
        /// The last epoch in the log that is not newer than the requested one; 0 if there is none.
        pub epoch: u64,
        /// The number of records up to the end of that epoch.
        pub end: u64,
    }
}

/// Returns the number of records before the first one of a newer epoch.
pub fn end_of(log: &[Record], epoch: u64) -> u64 {
    log.iter().position(|record| record.epoch > epoch).unwrap_or(log.len()) as u64
}

impl Truncate {
    /// Returns a leader's answer to a follower whose last record has the epoch `requested`.
    ///
    /// By the rule of KIP-101, a leader that has neither this epoch at its end nor a newer one does not know the answer.
    pub fn answer(self, log: &[Record], requested: u64) -> Option<EpochEnd> {
        let end = end_of(log, requested);
        let epoch = end.checked_sub(1).map_or(0, |last| log[last as usize].epoch);
        let is_known = epoch == requested || end < log.len() as u64;
        (self == Truncate::Fenced || is_known).then_some(EpochEnd { epoch, end })
    }

    /// Returns the offset from which a follower removes its records after the leader's answer. It can be behind the end of its log.
    pub fn keep(self, log: &[Record], high: u64, answer: Option<&EpochEnd>) -> u64 {
        match answer {
            // KIP-101 falls back to the rule that it replaced.
            None => high,
            Some(answer) if self == Truncate::Epoch => answer.end,
            // The leader may never have seen the follower's last epoch. Only an epoch that both have shows where the logs part (KIP-279).
            Some(answer) => answer.end.min(end_of(log, answer.epoch)),
        }
    }
}
