//! Times as loggers write them, read as nanoseconds since 1970.

use crate::data::Read;
use crate::json::refuse;
use serde_json::Value as Json;
use std::ops::Range;

const SECOND: i64 = 1_000_000_000;
const DAY_SECONDS: i64 = 86_400;

/// The years 2000 to 2099 in seconds since 1970. Only one unit puts a number into this range, so its size tells its unit.
const THIS_CENTURY: Range<i64> = 946_684_800..4_102_444_800;

const ACCEPTED: &str = "accepted: RFC 3339 with a zone, such as \"2026-03-01T12:00:00.250Z\", or a time of this century\n\
    in seconds, milliseconds, microseconds or nanoseconds since 1970";

pub fn read(json: &Json) -> Read<i64> {
    let nanos = match json {
        Json::String(text) => from_number(text.trim()).or_else(|| from_date(text.trim())),
        // Rust prints a number with a fraction in its shortest form, and without an exponent.
        Json::Number(number) if number.is_f64() => number.as_f64().and_then(|real| from_number(&real.to_string())),
        Json::Number(number) => from_number(&number.to_string()),
        _ => None,
    };
    let expected = match json {
        _ if nanos.is_some() => "",
        Json::String(text) if from_date(&format!("{}Z", text.trim())).is_some() => "a time with its zone",
        Json::Number(_) => "a time whose unit is certain",
        _ => "a time",
    };
    nanos.map_or_else(|| refuse(expected, json).map_err(|why| format!("{why}\n{ACCEPTED}")), Ok)
}

fn digits(text: &str) -> Option<i64> {
    text.bytes().all(|byte| byte.is_ascii_digit()).then(|| text.parse().ok())?
}

/// Reads the digits after a decimal point as billionths.
fn billionths(fraction: &str) -> Option<i64> {
    fraction.bytes().all(|byte| byte.is_ascii_digit()).then(|| digits(&format!("{fraction:0<9.9}")))?
}

fn from_number(text: &str) -> Option<i64> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let whole = digits(whole)?;
    let unit =
        [SECOND, 1_000_000, 1_000, 1].into_iter().find(|unit| THIS_CENTURY.contains(&(whole / (SECOND / unit))))?;
    Some(whole * unit + billionths(fraction)? * unit / SECOND)
}

/// Reads RFC 3339, also with a space for the `T`, a comma for the point, or a zone without a colon.
fn from_date(text: &str) -> Option<i64> {
    let part = |range: Range<usize>, before: &[char]| {
        let is_parted = range.start == 0 || text.get(range.start - 1..)?.starts_with(before);
        digits(text.get(range)?).filter(|_| is_parted)
    };
    let (year, month, day) = (part(0..4, &[])?, part(5..7, &['-'])?, part(8..10, &['-'])?);
    let (hour, minute, second) = (part(11..13, &['T', 't', ' '])?, part(14..16, &[':'])?, part(17..19, &[':'])?);
    let is_date =
        (1970..2100).contains(&year) && (1..=12).contains(&month) && (1..=days_of(year, month)).contains(&day);
    if !is_date || hour > 23 || minute > 59 || second > 60 {
        return None;
    }
    let rest = &text[19..];
    let (fraction, zone) = match rest.strip_prefix(['.', ',']) {
        Some(rest) => rest.split_at(rest.find(|letter: char| !letter.is_ascii_digit())?),
        None => ("", rest),
    };
    let earlier_months: i64 = (1..month).map(|month| days_of(year, month)).sum();
    let days = (year - 1970) * 365 + (year - 1969) / 4 + earlier_months + day - 1;
    let seconds = days * DAY_SECONDS + hour * 3600 + minute * 60 + second - offset_seconds(zone.trim_start())?;
    Some(seconds * SECOND + billionths(fraction)?).filter(|nanos| *nanos >= 0)
}

fn offset_seconds(zone: &str) -> Option<i64> {
    let (sign, rest) = match zone.split_at_checked(1)? {
        ("Z" | "z", "") | ("U", "TC") => return Some(0),
        ("+", rest) => (1, rest),
        ("-", rest) => (-1, rest),
        _ => return None,
    };
    let (hours, minutes) = rest.split_at_checked(2)?;
    let minutes = if minutes.is_empty() { "00" } else { minutes.strip_prefix(':').unwrap_or(minutes) };
    let (hours, minutes) = (digits(hours)?, digits(minutes).filter(|_| minutes.len() == 2)?);
    (hours < 24 && minutes < 60).then_some(sign * (hours * 3600 + minutes * 60))
}

/// Returns the length of a month. From 1970 to 2099, every fourth year is a leap year.
fn days_of(year: i64, month: i64) -> i64 {
    match month {
        2 => 28 + i64::from(year % 4 == 0),
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    }
}

/// Writes a time in RFC 3339.
pub fn written(nanos: i64) -> String {
    let seconds = nanos / SECOND;
    let (mut year, mut month, mut day) = (1970, 1, seconds / DAY_SECONDS);
    while day >= days_of(year, month) {
        day -= days_of(year, month);
        (year, month) = (year + month / 12, month % 12 + 1);
    }
    let (hour, minute, second) = (seconds / 3600 % 24, seconds / 60 % 60, seconds % 60);
    let fraction = format!(".{:09}", nanos % SECOND);
    let fraction = fraction.trim_end_matches('0').trim_end_matches('.');
    format!("{year}-{month:02}-{:02}T{hour:02}:{minute:02}:{second:02}{fraction}Z", day + 1)
}
