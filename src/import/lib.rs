#![doc = include_str!("README.md")]
// Reads other tools' histories, logs and spans, so that our checks and views work on them.
//
// Where to start reading:
//
// - read another tool's file: in `src/import/`: `history/` for Jepsen, `vector_log/` for vector clocks, `spans/` for OpenTelemetry,
//   `service_log/` for the facts of a service
#![allow(missing_docs, reason = "an item has a comment only if its name and type do not say enough")]

mod dates;
pub mod history;
pub mod service_log;
pub mod spans;
pub mod vector_log;
