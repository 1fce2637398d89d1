//! The fault model that a regression test stores in its field `hunt`. It has no influence on the test's own run.
//!
//! ```ron
//! hunt: (events: 100000, model: (cluster: .., faults: .., expect: .., until: ..), handlers: ["message Grant"])
//! ```
//!
//! The model is a scenario of its own. It has the title and the protocol of the test, unless it names others. The list `handlers`
//! has those that the failing run has called. A test can have either without the other.

use crate::language::decode::decode_field;
use crate::text::diagnostic::{Checked, Diagnostic, Mistake};
use crate::text::syntax::Node;
use crate::tree::{only, value};
use crate::{Scenario, one};

/// The scenario in which a regression test hunts again.
#[derive(Clone, Debug)]
pub struct StoredModel {
    /// The fault model, with the expectation that the bug breaks.
    pub scenario: Scenario,
    /// The number of events after which the hunt ends.
    pub events: u64,
}

impl Scenario {
    /// Returns whether a scenario stores a model. The regression tests of release 0.5.0 do not.
    pub fn has_stored_model(&self) -> bool {
        value(&self.tree, "hunt").is_some_and(|hunt| hunt.field("model").is_some())
    }

    /// Returns the handlers that ran in the failing run of a regression test. The tests of release 0.6.0 store none.
    pub fn stored_handlers(&self) -> Vec<String> {
        let handlers = value(&self.tree, "hunt").and_then(|hunt| decode_field(hunt, "handlers").ok()?);
        handlers.unwrap_or_default()
    }

    /// Returns the model that a scenario stores, if it has one. Errors point into the scenario's file.
    pub fn stored_model(&self) -> Result<Option<StoredModel>, Diagnostic> {
        let Some(hunt) = value(&self.tree, "hunt") else { return Ok(None) };
        let Some(model) = value(hunt, "model") else { return Ok(None) };

        read(self, hunt, model).map(Some).map_err(|mistake| self.diagnostic(mistake))
    }
}

fn read(test: &Scenario, hunt: &Node, model: &Node) -> Checked<StoredModel> {
    let Some(events) = decode_field(hunt, "events")?.filter(|events| *events > 0) else {
        let mistake = Mistake::says("expected a number of events above 0 beside the model, found none");
        return Err(mistake.at(model.head()).label("write  events: 100000,  before the field model"));
    };
    if model.fields().is_empty() {
        let mistake = Mistake::says("expected the fields of a scenario in the model, found none");
        return Err(mistake.at(model.head()).label("such as (cluster: .., faults: .., expect: ..)"));
    }

    let mut tree = only(&test.tree, &["title", "protocol"]);
    if let Some(fields) = tree.fields_mut() {
        fields.retain(|field| model.field(&field.name).is_none());
        fields.extend_from_slice(model.fields());
    }

    let scenario = one(&test.name, &test.text, &tree, Vec::new(), None)?;
    Ok(StoredModel { scenario, events })
}
