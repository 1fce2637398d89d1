//! The mark of the program that has produced the results of a sweep.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Hashes of everything besides the scenario that decides the result of a seed. It has no paths, so copies of a program have one mark.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProgramMark {
    /// Pessimist's sources, or the executable of a crate that uses Pessimist.
    pub simulator: String,
    /// The other process that runs the protocol, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub process: Option<ProcessMark>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProcessMark {
    /// The files with its code, by name. Empty if they were not found.
    pub code: BTreeMap<String, String>,
    /// The other files that its code names. A run may create such a file as a cache, so one counts only if both marks have it.
    pub data: BTreeMap<String, String>,
    pub arguments: String,
    /// The digest of the first seed's run. It also depends on inputs that are no files, such as variables of the environment.
    pub first_run: String,
}

impl ProgramMark {
    /// Returns whether every change of the code changes the mark.
    pub fn covers_code(&self) -> bool {
        self.process.as_ref().is_none_or(|process| !process.code.is_empty())
    }

    /// Describes the first difference from another mark.
    pub(super) fn difference(&self, other: &ProgramMark) -> Option<String> {
        let difference = match (&self.process, &other.process) {
            (Some(own), Some(other)) => own.difference(other),
            (Some(_), None) => Some("it was made without --program or --bin".to_owned()),
            (None, Some(_)) => Some("it was made with --program or --bin".to_owned()),
            (None, None) => None,
        };
        let rebuilt = || "the executable that ran the sweep was built from other code".to_owned();
        difference.or_else(|| (self.simulator != other.simulator).then(rebuilt))
    }

    /// Adds the files that only another mark of the same program has, so that further marks are compared with them too.
    pub(super) fn join(&mut self, other: &ProgramMark) {
        if let (Some(own), Some(other)) = (&mut self.process, &other.process) {
            own.data.extend(other.data.clone());
        }
    }
}

impl ProcessMark {
    fn difference(&self, other: &ProcessMark) -> Option<String> {
        let code =
            self.code.keys().chain(other.code.keys()).find(|name| self.code.get(*name) != other.code.get(*name));
        let data = self.data.iter().find(|(name, hash)| other.data.get(*name).is_some_and(|other| other != *hash));
        if let Some(name) = code.or(data.map(|(name, _)| name)) {
            Some(format!("the file {} differs", name.escape_debug()))
        } else if self.arguments != other.arguments {
            Some("its arguments differ".to_owned())
        } else {
            (self.first_run != other.first_run).then(|| "the run of the first seed differs".to_owned())
        }
    }
}
