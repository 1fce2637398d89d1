//! Durations as text. Scenarios and traces store this form, so each text must keep its value, and each value its text.

use std::fmt;

const SECOND: u64 = 1_000_000_000;

struct Unit {
    nanos: u64,
    /// The singular and the plural that we write; `None` if we only read this unit.
    written: Option<[&'static str; 2]>,
    /// All names that are read.
    names: &'static [&'static str],
}

/// The longest unit comes first. A year has 365.25 days, and a month 30.44.
const UNITS: [Unit; 10] = [
    Unit {
        nanos: 31_557_600 * SECOND,
        written: Some(["year", "years"]),
        names: &["y", "yr", "yrs", "year", "years"],
    },
    Unit { nanos: 2_630_016 * SECOND, written: Some(["month", "months"]), names: &["M", "month", "months"] },
    Unit { nanos: 604_800 * SECOND, written: None, names: &["w", "wk", "wks", "week", "weeks"] },
    Unit { nanos: 86_400 * SECOND, written: Some(["day", "days"]), names: &["d", "day", "days"] },
    Unit { nanos: 3_600 * SECOND, written: Some(["h"; 2]), names: &["h", "hr", "hrs", "hour", "hours"] },
    Unit { nanos: 60 * SECOND, written: Some(["m"; 2]), names: &["m", "min", "mins", "minute", "minutes"] },
    Unit { nanos: SECOND, written: Some(["s"; 2]), names: &["s", "sec", "secs", "second", "seconds"] },
    Unit { nanos: 1_000_000, written: Some(["ms"; 2]), names: &["ms", "msec", "millis"] },
    Unit { nanos: 1_000, written: Some(["us"; 2]), names: &["us", "µs", "usec"] },
    Unit { nanos: 1, written: Some(["ns"; 2]), names: &["ns", "nsec", "nanos"] },
];

/// Writes a duration such as `2days 1s 500ms`.
pub fn write_nanos(nanos: u64, out: &mut fmt::Formatter<'_>) -> fmt::Result {
    if nanos == 0 {
        return out.write_str("0s");
    }

    let mut rest = nanos;
    for unit in &UNITS {
        let count = rest / unit.nanos;
        let Some([one, several]) = unit.written.filter(|_| count > 0) else { continue };

        let space = if rest < nanos { " " } else { "" };
        write!(out, "{space}{count}{}", if count == 1 { one } else { several })?;
        rest %= unit.nanos;
    }
    Ok(())
}

/// Reads a duration and returns it in nanoseconds. It accepts numbers with units, of which the last can have a decimal fraction, such as
/// `1.5ms` or `2 days 0.5s`. And it accepts hours, minutes and seconds as a clock shows them, such as `2d07:15:00.169`.
pub fn parse_nanos(text: &str) -> Result<u64, String> {
    let refusal = || match text.split(',').collect::<Vec<_>>().as_slice() {
        [whole, fraction] if parse_nanos(&format!("{whole}.{fraction}")).is_ok() => {
            format!("a decimal number needs a point, not a comma: write \"{whole}.{fraction}\"")
        }
        _ if text.contains(':') => {
            format!("{text:?} is not a duration; write hours:minutes:seconds, such as \"07:15:00\" or \"2d07:15:00\"")
        }
        _ => format!("{text:?} is not a duration; write a number and a unit, such as \"150ms\", \"2s\" or \"500us\""),
    };
    let nanos = if text.contains(':') { clock_nanos(text) } else { unit_nanos(text) };
    u64::try_from(nanos.ok_or_else(refusal)?)
        .map_err(|_| format!("{text:?} is too long: a duration is at most 584 years"))
}

/// Reads numbers with units, such as `2 days 1.5s`.
fn unit_nanos(text: &str) -> Option<u128> {
    let Some((before, after)) = text.split_once('.') else { return whole_nanos(text) };
    // Only the last number has a fraction, so everything before that number consists of whole ones.
    let earlier = before.trim_end_matches(|c: char| c.is_ascii_digit());
    let unit = after.trim_start_matches(|c: char| c.is_ascii_digit());
    let unit_nanos =
        whole_nanos(&format!("1{}", unit.trim())).filter(|_| unit.trim().chars().all(char::is_alphabetic))?;
    let earlier_nanos = if earlier.trim().is_empty() { 0 } else { whole_nanos(earlier)? };
    Some(earlier_nanos + decimal(&before[earlier.len()..], &after[..after.len() - unit.len()], unit_nanos)?)
}

/// Reads whole numbers with units, such as `1s 500ms`. Only zero needs no unit. A number can have spaces between its digits.
fn whole_nanos(text: &str) -> Option<u128> {
    let mut rest = text.trim();
    if rest == "0" {
        return Some(0);
    }

    let mut total = 0;
    loop {
        let (number, after) = rest.split_at(rest.find(char::is_alphabetic)?);
        let (name, after) = after.split_at(after.find(|c: char| !c.is_alphabetic()).unwrap_or(after.len()));
        let unit = UNITS.iter().find(|unit| unit.names.contains(&name))?;

        let digits: String = number.split_whitespace().collect();
        if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        // The caller refuses such a sum as too long.
        let too_long = u128::from(u64::MAX) + 1;
        let nanos = digits.parse::<u64>().ok().and_then(|count| count.checked_mul(unit.nanos));
        total += nanos.map_or(too_long, u128::from);

        rest = after;
        if rest.is_empty() {
            return Some(total);
        }
    }
}

/// Reads the time that a clock shows, such as `07:15:00.169`, perhaps with days before it.
fn clock_nanos(text: &str) -> Option<u128> {
    let second = u128::from(SECOND);
    let is_clock = |c: char| c.is_ascii_digit() || c == ':' || c == '.';
    let (days, clock) = text.trim().split_at(text.trim().trim_end_matches(is_clock).len());
    let days = if days.is_empty() { 0 } else { unit_nanos(days).filter(|days| days % (86_400 * second) == 0)? };
    let [hours, minutes, seconds] = clock.split(':').collect::<Vec<_>>().try_into().ok()?;
    let (seconds, fraction) = seconds.split_once('.').unwrap_or((seconds, "0"));
    let below = |text: &str, limit: u64| text.parse::<u64>().ok().filter(|number| *number < limit);
    let minutes = u128::from(below(hours, 10_000_000)?) * 60 + u128::from(below(minutes, 60)?);
    below(seconds, 60)?;
    Some(days + minutes * 60 * second + decimal(seconds, fraction, second)?)
}

/// Returns a decimal number of units. The fraction has at most nine digits.
fn decimal(whole: &str, fraction: &str, unit: u128) -> Option<u128> {
    let (whole, digits) = (u128::from(whole.parse::<u64>().ok()?), fraction.len() as u32);
    let fraction = u128::from(fraction.parse::<u32>().ok().filter(|_| digits <= 9)?);
    Some(unit * whole + unit * fraction / 10u128.pow(digits))
}
