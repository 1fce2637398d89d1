//! Coursework in Python, JavaScript, Go and Java: the tests of a student's folder, and the reading of its sources.
//! `src/grading/programs` grades them.

pub mod exercise_sheet;
pub mod files;
pub mod folder;
pub mod imports;
pub mod inspection;
pub mod misnamed;
pub mod own_tests;
pub mod public_tests;
pub mod rules;
pub(crate) mod script_tests;
mod snapshots;
pub mod tester;
pub mod tokens;
pub mod versions;

#[cfg(test)]
mod tests;
