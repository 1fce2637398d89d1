//! The number of cases that tests try, in all crates of the workspace.

/// Returns whether tests try all their cases. The gate does; by default they try fewer, so that `cargo test` is quick.
pub fn all_cases() -> bool {
    std::env::var_os("PESSIMIST_ALL_CASES").is_some()
}

/// Returns how many of `all` cases a test tries: a fifth of them, unless [`all_cases`] is true.
pub fn cases(all: u32) -> u32 {
    if all_cases() { all } else { all.div_ceil(5) }
}

/// Returns the settings of a property test with up to this many [`cases`]. It tries the same ones each time. To try others, change the
/// seed.
pub fn seeded(all: u32) -> proptest::test_runner::Config {
    use proptest::test_runner::{Config, RngSeed};
    Config { cases: cases(all), rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Config::default() }
}
