//! The field `hunt`: the assumptions of a protocol that its faults cannot express. It has no influence on a run.

use super::decode::{decode, decode_field};
use crate::Scenario;
use crate::text::diagnostic::Checked;
use crate::text::syntax::Node;
use crate::tree::{remove_all, value};
use serde::Deserialize;

/// The limits within which a hunt stays.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct HuntLimits {
    /// Maximum number of nodes of one group that are down at a time.
    pub down: Option<u32>,
    /// How late a message can be.
    pub delays: Delays,
}

/// The delays that a protocol must survive.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
pub enum Delays {
    /// A message can take any time.
    #[default]
    Any,
    /// No message takes longer than the scenario's network and faults let it.
    Bounded,
}

impl Scenario {
    /// Returns the content of the field `hunt`, if the scenario has it.
    pub fn hunt_limits(&self) -> Option<HuntLimits> {
        read_limits(&self.tree).ok().flatten()
    }
}

pub(super) fn read_limits(root: &Node) -> Checked<Option<HuntLimits>> {
    let is_of_test = |hunt: &&Node| hunt.field("model").or(hunt.field("handlers")).is_some();
    let Some(hunt) = value(root, "hunt").filter(is_of_test) else {
        return decode_field(root, "hunt");
    };

    decode_field::<Vec<String>>(hunt, "handlers")?;

    // The fields of a regression test are no limits. The module `stored_model` reads them.
    let mut limits = hunt.clone();
    remove_all(&mut limits, &["events", "model", "handlers"]);
    decode(&limits).map(Some)
}
