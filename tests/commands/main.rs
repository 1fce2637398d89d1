//! Tests that start the program, as its users do. They are one test program, so that their shared code is compiled and linked once.

mod command_line;
mod labs;
mod languages;
mod maelstrom;
#[cfg(unix)]
mod release;
mod released;
