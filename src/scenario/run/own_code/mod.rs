//! Questions about a protocol's own code. Each is answered by repeating steps of the run, so no run pays for them.
//!
//! | question | module | for |
//! |---|---|---|
//! | What were the values in this step? | `values.rs` | Python; only its lines for Go and Java |
//! | Who set this timer? | `timers.rs` | every protocol |
//! | Who wrote this field? | `writes.rs`, with the names of `fields.rs` | every protocol; lines for Python |
//! | Why did this line not run? Which steps ran it? | `lines.rs` | Python |
//! | Why is this condition false? | `why_not.rs` | every protocol |
//!
//! None of them says where a mistake is. Rules that tried to have blamed correct guards more often than wrong ones.

pub mod fields;
pub mod lines;
pub mod timers;
pub mod values;
pub mod why_not;
pub mod writes;

use super::session::Session;
use pessimist_node::{EventId, NoAnswer, NodeId};
use serde::de::DeserializeOwned;
use serde_json::{Value as Json, json};
use std::ops::Range;

/// Asks the program about its steps among these events, on one node or on all.
fn inquire<T: DeserializeOwned>(
    session: &mut dyn Session,
    events: Range<u32>,
    node: Option<NodeId>,
    question: Json,
) -> Result<T, NoAnswer> {
    require_states(session, events.end).map_err(NoAnswer::Refused)?;
    let last = EventId(events.end.saturating_sub(1));
    let mut steps = session.simulation(last).map_or(Vec::new(), |it| it.program_steps(events));
    let trace = session.trace();
    steps.retain(|step| node.is_none() || trace.node(step.event) == node);
    let first = steps.first().ok_or(NoAnswer::OtherLanguage)?;

    let describe = |event: EventId| {
        json!([event.0, trace.clock(event).to_string(), trace.node(event).map(|it| trace.cluster().name(it))])
    };
    let request =
        json!({"question": question, "steps": steps.iter().map(|step| describe(step.event)).collect::<Json>()});
    let simulation = session.simulation(last).expect("it has given the steps");
    let answer = first.step.inquire(&steps, &request.to_string(), &|| !simulation.is_stopped())?;
    serde_json::from_str(&answer)
        .map_err(|error| NoAnswer::Failed(format!("the answer of the program cannot be read: {error}")))
}

/// Fails if the states before the event `end` are not all known, because an answer would then miss steps.
fn require_states(session: &dyn Session, end: u32) -> Result<(), String> {
    match session.events_with_states() {
        known if known >= end => Ok(()),
        0 => Err("this needs the states of nodes, and a file has none. For a trace, name its program with --program"
            .to_owned()),
        known => {
            Err(format!("the protocol does not repeat this trace from e{known} on; ask about its scenario instead"))
        }
    }
}
