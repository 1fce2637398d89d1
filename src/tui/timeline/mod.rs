//! The run as rows from top to bottom and as a time line from left to right. All parts read a trace; none knows the model.

pub mod lanes;
pub mod overview;
pub mod row;
pub mod words;
pub mod zoom;

use pessimist_node::{LocalTime, SimTime};
use pessimist_trace::Instants;

pub fn digits(number: u64) -> u16 {
    number.checked_ilog10().unwrap_or(0) as u16 + 1
}

/// Formats an instant in seconds with four decimals, which is a tenth of a millisecond. In a long run it has hours and minutes.
pub fn clock(instants: Instants, time: SimTime) -> String {
    match instants {
        Instants::Seconds(_) => format!("{}.{:04}", time.0 / 1_000_000_000, time.0 / 100_000 % 10_000),
        Instants::Hours | Instants::Days(_) => instants.clock(time),
    }
}

/// Formats the reading of a node's clock in the same way.
pub fn reading(instants: Instants, local: LocalTime) -> String {
    let sign = if local.0 < 0 { "-" } else { "" };
    format!("{sign}{}", clock(instants, SimTime(local.0.unsigned_abs())).trim_start())
}

/// Formats the offset of a clock from true time, with a sign and a unit that keeps it short.
pub fn offset(nanos: i64) -> String {
    let sign = if nanos < 0 { '-' } else { '+' };
    match nanos.unsigned_abs() {
        0 => "exact".to_owned(),
        size @ 1..1_000 => format!("{sign}{size} ns"),
        size @ 1_000..1_000_000 => format!("{sign}{} us", size / 1_000),
        size @ 1_000_000..100_000_000 => format!("{sign}{}.{} ms", size / 1_000_000, size / 100_000 % 10),
        size @ 100_000_000..1_000_000_000 => format!("{sign}{} ms", size / 1_000_000),
        size @ 1_000_000_000..100_000_000_000 => {
            format!("{sign}{}.{:02} s", size / 1_000_000_000, size / 10_000_000 % 100)
        }
        size => format!("{sign}{} s", size / 1_000_000_000),
    }
}
