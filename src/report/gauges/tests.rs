//! Tests of the gauges at single events. `film/tests/picture.rs` follows them through whole runs.
