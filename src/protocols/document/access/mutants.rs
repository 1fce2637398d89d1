//! Common mistakes in deciding what to show, made on purpose: see [`Flaw`].
//!
//! The rules [`Arrival`](super::Rule::Arrival) and [`Timestamp`](super::Rule::Timestamp) are mistakes too, but many systems use them, so they
//! are settings.

use super::Flaw;
use crate::document::{Config as CorrectConfig, Document};
use crate::mutant::{self, Mutation};
use pessimist_node::Cluster;
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// The bug.
    pub bug: Flaw,
    /// The devices that have it. If there are none, all have it.
    #[serde(default)]
    pub only: Vec<String>,
    /// All other settings, as for the correct protocol.
    #[serde(default)]
    pub document: CorrectConfig,
}

impl Config {
    /// Checks the settings like the correct protocol, and that each device with the bug is a node.
    pub fn check_within(&self, cluster: &Cluster) -> Result<(), String> {
        if let Some(name) = self.only.iter().find(|name| cluster.find(name).is_none()) {
            return Err(format!("only: there is no node {name:?}"));
        }
        self.document.check_within(cluster)
    }
}

/// Gives devices their bug when they boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Bug;

impl Mutation for Bug {
    type Protocol = Document;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        let flaw = Some((config.bug, config.only.clone()));
        (Bug, CorrectConfig { flaw, ..config.document.clone() })
    }
}
