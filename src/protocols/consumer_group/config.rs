//! The settings of a consumer group.

use pessimist_node::{Cluster, LocalSpan};
use serde::{Deserialize, Serialize};

/// The moment at which a consumer commits an offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Commit {
    /// Before the effect of the record. The consumer waits until the broker has stored the offset.
    Before,
    /// After it.
    After,
}

/// Where a consumer goes on if its next record has been deleted (Apache Kafka, documentation, `auto.offset.reset`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Reset {
    /// It goes on with the oldest record that is left.
    Earliest,
    /// It goes on with the next record that somebody appends, as Kafka's consumers do by default.
    Latest,
    /// It stops, and somebody has to decide.
    Stop,
}

/// The value that a consumer derives from all records of a partition. Clients read it with `Get`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum View {
    /// None. Clients read the records themselves.
    Nothing,
    /// The sum of all numbers, for example the balance of an account.
    Sum,
    /// A first version of the sum, with a bug: it ignores negative numbers. `Do("deploy")` replaces it by the corrected version.
    BuggySum,
}

/// The work that `Do("rebuild")` repeats.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Rebuild {
    /// Everything: the whole group goes back to the first record.
    Everything,
    /// Only the view. Effects go on from the committed offset.
    ViewOnly,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The partitions. An order is appended to the partition that its operation names.
    pub partitions: Vec<String>,
    /// When consumers commit.
    pub commit: Commit,
    /// Whether the receiver of the effects recognises a repetition.
    pub remembers: bool,
    /// Whether the broker recognises a record that is sent again.
    pub idempotent: bool,
    /// Whether the broker refuses commits of consumers that have lost their partition.
    pub fence: bool,
    /// The time without a sign of life after which a consumer loses its partitions.
    pub session: LocalSpan,
    /// The time after which an unanswered message is repeated, and between two questions for new records.
    pub patience: LocalSpan,
    /// The age at which the broker deletes a record. Without it, records stay for ever.
    pub retention: Option<LocalSpan>,
    /// Where a consumer goes on if its next record has been deleted.
    pub reset: Reset,
    /// The value that the consumer derives from the records.
    pub view: View,
    /// Whether only the view is built again, or the effects are repeated too.
    pub rebuild: Rebuild,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            partitions: vec!["orders".to_owned()],
            commit: Commit::After,
            remembers: false,
            idempotent: true,
            fence: true,
            session: LocalSpan::millis(200),
            patience: LocalSpan::millis(20),
            retention: None,
            reset: Reset::Latest,
            view: View::Nothing,
            rebuild: Rebuild::Everything,
        }
    }
}

impl Config {
    pub fn check_within(&self, cluster: &Cluster) -> Result<(), String> {
        if self.partitions.is_empty() {
            return Err("expected at least one name in partitions, found none".to_owned());
        }
        if self.patience == LocalSpan::ZERO {
            return Err("expected patience to be longer than 0s, found 0s; 20ms is usual".to_owned());
        }
        if self.session.0 < self.patience.0.saturating_mul(3) {
            return Err(format!(
                "expected a session of at least three times patience ({}), found {}",
                self.patience, self.session
            ));
        }
        if self.retention == Some(LocalSpan::ZERO) {
            return Err(
                "expected retention to be longer than 0s, found 0s; leave it out to keep all records".to_owned()
            );
        }
        // A view is on the disk of its consumer. It does not move to another one with its partition.
        let consumers = cluster.group("consumer").len();
        if self.view != View::Nothing && consumers > 1 {
            return Err(format!("expected one node in the group \"consumer\" if there is a view, found {consumers}"));
        }
        Ok(())
    }
}
