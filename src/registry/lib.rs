//! Compiles the protocols that come with Pessimist for the simulator.
//!
//! This crate is one function, but it holds the generic code of all protocols: reading their settings, and copying, comparing and writing
//! their states. As a crate of its own, it compiles beside the commands and has its own level of optimisation.

use pessimist_scenario::Registry;

/// Returns a registry with all of them.
pub fn standard() -> Registry {
    let mut registry = Registry::empty();
    pessimist_protocols::list(&mut registry);
    registry
}
