//! Coursework in Python, JavaScript, Go and Java: the folders that `new` writes, their tests, and the reading of their sources.
//! `grading/programs` grades them.

pub mod folder;
pub mod inspection;
pub mod public_tests;
pub mod starter;
pub mod tokens;

#[cfg(test)]
mod tests;
