//! Reads histories of counters, whose operations have the names of a set's: `:add` and `:read`.

use super::pairing::Pairing;
use super::{Entries, Mistake, Recorded, entries};

/// Reads a history of counters.
pub fn read_counter(text: &str) -> Result<Recorded, Mistake> {
    let Entries { form, said, has_lines } = entries(text)?;
    let calls = Pairing::for_counter(&said, has_lines).pair(&said)?;
    Ok(Recorded { calls, form, has_lines })
}
