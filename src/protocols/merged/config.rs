//! The settings of a cluster in a scenario.

use pessimist_node::{Cluster, LocalSpan};
use serde::{Deserialize, Serialize};

/// The settings. All are optional.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The type of all objects.
    pub data: Data,
    /// The content of the messages between devices.
    pub ship: Ship,
    /// When a device drops the tombstones of removed elements.
    pub forget: Forget,
    /// Interval at which a device tells the others which changes it has.
    pub compare: LocalSpan,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            data: Data::default(),
            ship: Ship::default(),
            forget: Forget::default(),
            compare: LocalSpan::millis(500), // Our choice.
        }
    }
}

/// The type of the objects. It decides about concurrent changes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Data {
    /// A number to which devices add.
    #[default]
    Counter,
    /// A number of which the larger one stays. It is no counter.
    Largest,
    /// A set in which an addition wins over a concurrent removal.
    AddWins,
    /// A set in which a removal wins over a concurrent addition.
    RemoveWins,
    /// A value that the last writer replaces.
    LastWriter,
    /// The values of all concurrent writers.
    AllWriters,
    /// Folders that can be moved into each other.
    Tree,
    /// The same with a planted bug.
    #[serde(skip)]
    TreeWithCircles,
}

impl Data {
    /// Returns the operations that an object of this type understands, as a sentence for people.
    pub const fn operations(self) -> &'static str {
        match self {
            Data::Counter | Data::Largest => {
                "a number understands Do(\"like\", \"photo\"), Do(\"unlike\", \"photo\") and Get"
            }
            Data::AddWins | Data::RemoveWins => {
                "a set understands Append(\"guests\", \"Bob\"), Delete(\"guests/Bob\"), Delete(\"guests\") and Get"
            }
            Data::LastWriter | Data::AllWriters => "a value understands Put, Delete and Get",
            Data::Tree | Data::TreeWithCircles => {
                "a tree understands Append(\"folders\", \"photos\"), Do(\"move\", [\"photos\", \"archive\"]) and Get"
            }
        }
    }
}

/// The content of the messages between devices.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Ship {
    /// Their whole copies.
    #[default]
    State,
    /// What was done.
    Operations,
    /// The differences that changes make.
    Deltas,
}

/// When a device drops the tombstones of removed elements.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Forget {
    /// Never.
    #[default]
    Never,
    /// Once all devices are known to have the removal.
    WhenStable,
    /// After this time, whatever the other devices have. An element comes back if a device was away for longer.
    After(LocalSpan),
}

impl Config {
    /// Rejects settings with which devices could not work.
    pub fn check_within(&self, _: &Cluster) -> Result<(), String> {
        if self.compare == LocalSpan::ZERO {
            return Err("expected compare to be longer than 0s, found 0s; 500ms is usual".to_owned());
        }
        Ok(())
    }
}
