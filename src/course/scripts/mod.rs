//! Tests that are a teacher's functions in Python. A script continues a scenario: it adds operations and faults to a run, and looks at it.
//!
//! `languages/python/pessimist_test.py` is the script's side. It runs in a [`host`], and sends requests that the [`driver`]
//! answers. `lab/scripts.rs` turns the result into a finding.

pub mod driver;
pub mod host;

/// The name and the text of the module that scripts import.
pub const LIBRARY: (&str, &str) = ("pessimist_test.py", include_str!("../../../languages/python/pessimist_test.py"));
