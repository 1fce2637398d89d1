//! Prints an assignment's complete solution, for teachers: `cargo run -p pessimist-course --example solution raft-b`.

// The tests of `skeletons` belong to the library.
#![cfg(not(test))]

#[allow(dead_code, reason = "the build scripts use the rest")]
#[path = "mod.rs"]
mod skeletons;

use std::path::Path;

fn main() -> Result<(), String> {
    let assignment = std::env::args().nth(1).ok_or("expected an assignment, such as raft-b")?;
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    print!("{}", skeletons::solution(&root, &assignment).map_err(|error| error.to_string())?);
    Ok(())
}
