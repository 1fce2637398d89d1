//! Checks that the settings of many protocols share.

use pessimist_node::LocalSpan;

/// Rejects a span of zero, and suggests the usual value.
pub fn check_span(name: &str, span: LocalSpan, usual: &str) -> Result<(), String> {
    match span {
        LocalSpan::ZERO => Err(format!("expected {name} to be longer than 0s, found 0s; {usual} is usual")),
        _ => Ok(()),
    }
}
