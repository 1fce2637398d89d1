//! Two kinds of time that never mix: true time, and the time on a node's own clock.
//!
//! [`SimTime`] is true time. Only the kernel, traces and people see it. [`LocalTime`] is the reading of one node's clock, which may run too
//! fast or too slow and may jump. Only the kernel's clocks convert one into the other.
//!
//! A [`Stamp`] is a time that a protocol gives to an event, for example by a logical clock.

use crate::durations::{parse_nanos, write_nanos};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::ops::{Add, Sub};
use std::sync::Arc;

/// A point in true time, in nanoseconds since the run began.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct SimTime(pub u64);

/// A length of true time, in nanoseconds. Written as text in files: `"150ms"`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SimSpan(pub u64);

/// A reading of one node's clock, in nanoseconds. Readings may repeat, jump and be negative. It is serialized as a newtype struct, so that
/// code which shows it to people recognises it and prints seconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct LocalTime(pub i64);

/// A length of time by one node's clock, in nanoseconds. Written as text in files: `"150ms"`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LocalSpan(pub u64);

impl SimTime {
    /// The start of a run.
    pub const ZERO: SimTime = SimTime(0);

    /// Returns the span from an earlier time to this one, or zero if `earlier` is later.
    pub fn since(self, earlier: SimTime) -> SimSpan {
        SimSpan(self.0.saturating_sub(earlier.0))
    }
}

impl Add<SimSpan> for SimTime {
    type Output = SimTime;
    /// Adds a span. The result is at most the largest representable time, about 584 years.
    fn add(self, span: SimSpan) -> SimTime {
        SimTime(self.0.saturating_add(span.0))
    }
}

impl fmt::Display for SimTime {
    /// Prints seconds with three decimals, as in stories.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:03}", self.0 / 1_000_000_000, self.0 / 1_000_000 % 1000)
    }
}

impl LocalTime {
    /// Returns the span from an earlier reading to this one, or zero if the clock went backwards.
    pub fn since(self, earlier: LocalTime) -> LocalSpan {
        LocalSpan(u64::try_from(self.0.saturating_sub(earlier.0)).unwrap_or(0))
    }
}

impl fmt::Display for LocalTime {
    /// Prints seconds, such as `-1.250000 s`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (sign, micros) = (if self.0 < 0 { "-" } else { "" }, self.0.unsigned_abs() / 1000);
        write!(f, "{sign}{}.{:06} s", micros / 1_000_000, micros % 1_000_000)
    }
}

impl Add<LocalSpan> for LocalTime {
    type Output = LocalTime;
    fn add(self, span: LocalSpan) -> LocalTime {
        LocalTime(self.0.saturating_add_unsigned(span.0))
    }
}

impl Sub<LocalSpan> for LocalTime {
    type Output = LocalTime;
    fn sub(self, span: LocalSpan) -> LocalTime {
        LocalTime(self.0.saturating_sub_unsigned(span.0))
    }
}

/// Implements the constructors, the arithmetic and the text form of a span type.
macro_rules! span {
    ($span:ident) => {
        impl $span {
            /// A span of length zero.
            pub const ZERO: $span = $span(0);

            /// Returns a span of this number of microseconds.
            pub const fn micros(count: u64) -> Self {
                $span(count * 1_000)
            }

            /// Returns a span of this number of milliseconds.
            pub const fn millis(count: u64) -> Self {
                $span(count * 1_000_000)
            }

            /// Returns a span of this number of seconds.
            pub const fn seconds(count: u64) -> Self {
                $span(count * 1_000_000_000)
            }
        }

        impl Add for $span {
            type Output = $span;
            fn add(self, other: $span) -> $span {
                $span(self.0.saturating_add(other.0))
            }
        }

        impl fmt::Display for $span {
            /// Prints the span as in a scenario, such as `1s 500ms`.
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write_nanos(self.0, f)
            }
        }

        impl std::str::FromStr for $span {
            type Err = String;
            /// Reads a span such as `150ms`, `1s 500ms` or `2m`. The error says what is accepted.
            fn from_str(text: &str) -> Result<Self, String> {
                parse_nanos(text).map($span)
            }
        }

        impl Serialize for $span {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }

        impl<'de> Deserialize<'de> for $span {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                struct Text;
                impl serde::de::Visitor<'_> for Text {
                    type Value = $span;
                    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                        f.write_str("a duration in quotes, such as \"150ms\"")
                    }
                    fn visit_str<E: serde::de::Error>(self, text: &str) -> Result<$span, E> {
                        text.parse().map_err(E::custom)
                    }
                }
                deserializer.deserialize_str(Text)
            }
        }
    };
}

span!(SimSpan);
span!(LocalSpan);

/// The reading of a logical clock, or of a hybrid clock that stays close to the time of day.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Stamp {
    /// A single counter (Lamport, 1978).
    Number(u64),
    /// A vector clock: a counter for each node of the group, in order (Fidge, 1988; Mattern, 1989).
    Vector(Arc<[u64]>),
    /// A time of day, and a number that orders stamps of the same time (Kulkarni and others, 2014).
    Time {
        /// The time in nanoseconds, by the clock that the protocol uses.
        time: i64,
        /// A number that distinguishes stamps of the same time: a count of events, or the index of a node.
        count: u64,
    },
}

impl Stamp {
    /// Returns whether this stamp is smaller than the other.
    ///
    /// A vector is smaller if none of its numbers is larger and at least one is smaller. So it is possible that neither of two vectors is
    /// smaller. The result is always false for stamps of different kinds.
    pub fn is_before(&self, other: &Stamp) -> bool {
        match (self, other) {
            (Stamp::Number(mine), Stamp::Number(theirs)) => mine < theirs,
            (Stamp::Time { .. }, Stamp::Time { .. }) => self < other,
            (Stamp::Vector(mine), Stamp::Vector(theirs)) if mine.len() == theirs.len() => {
                mine != theirs && mine.iter().zip(theirs.iter()).all(|(mine, theirs)| mine <= theirs)
            }
            _ => false,
        }
    }
}

/// Prints the stamp as `7`, `[2 0 1]`, `1.250000 s` or `1.250000 s #3`.
impl fmt::Display for Stamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Stamp::Number(number) => number.fmt(f),
            Stamp::Vector(numbers) => {
                let numbers: Vec<String> = numbers.iter().map(u64::to_string).collect();
                write!(f, "[{}]", numbers.join(" "))
            }
            Stamp::Time { time, count } => {
                LocalTime(*time).fmt(f)?;
                if *count > 0 { write!(f, " #{count}") } else { Ok(()) }
            }
        }
    }
}

/// The end of a lease, by the clock of the node that knows it.
#[derive(Clone, Debug)]
pub struct LeaseEnd {
    /// The words for it in a picture: `lease of c1`.
    pub name: String,
    /// The reading of the clock at which the lease ends.
    pub end: LocalTime,
    /// Whether that clock is the wall clock; otherwise it is the monotonic one.
    pub is_by_wall_clock: bool,
    /// The whole length of the lease, by the same clock.
    pub length: LocalSpan,
}

impl LeaseEnd {
    /// Creates the end of the node's own lease, by its monotonic clock.
    pub fn from_uptime(end: LocalSpan, length: LocalSpan) -> Self {
        LeaseEnd { name: "its lease".to_owned(), end: LocalTime(end.0 as i64), is_by_wall_clock: false, length }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_printed_span_can_be_read_again() {
        for text in ["150ms", "1s 500ms", "2m", "500us", "99ns", "0s"] {
            let span: SimSpan = text.parse().unwrap();
            assert_eq!(span, span.to_string().parse().unwrap(), "{text}");
        }
        assert_eq!("1.5ms".parse(), Ok(SimSpan::micros(1_500)));
        assert_eq!("0.25s".parse(), Ok(LocalSpan::millis(250)));
    }

    #[test]
    fn a_duration_that_is_too_long_is_refused_as_such() {
        for text in ["600 years", "20615843020800ms", "99999999999999999999999s"] {
            assert!(text.parse::<SimSpan>().unwrap_err().contains("too long"), "{text}");
        }
    }

    #[test]
    fn long_times_can_be_written_as_people_say_them() {
        let hours = |text: &str| text.parse::<SimSpan>().map(|span| span.0 as f64 / 3600e9);
        assert_eq!(hours("2 days 12 h"), Ok(60.0));
        assert_eq!(hours("1 day 1h 1800.0s"), Ok(25.5));
        assert_eq!(hours("30:15:00"), Ok(30.25));
        assert_eq!(hours("2d 12:00:00.000"), Ok(60.0));
        assert_eq!(hours("2d12:00:00"), Ok(60.0));
        for text in
            ["12:30", "12:60:00", "1:2:3:4", ":::", "2d 1h 12:00:00", "1:00:00s", "d 12:00:00", "1.5d 12:00:00"]
        {
            let error = text.parse::<SimSpan>().unwrap_err();
            assert!(error.contains("hours:minutes:seconds"), "{text}: {error}");
        }
    }

    #[test]
    fn an_invalid_duration_is_refused_with_an_example_or_the_limit() {
        for text in ["", "ms", "-5ms", "5", "1.ms", "1e9s", "999999999999y"] {
            let error = text.parse::<SimSpan>().unwrap_err();
            assert!(error.contains("such as") || error.contains("584"), "{text}: {error}");
        }
        assert!("0,5s".parse::<SimSpan>().unwrap_err().ends_with("write \"0.5s\""));
        assert!(",".repeat(1 << 20).parse::<SimSpan>().is_err());
    }
}
