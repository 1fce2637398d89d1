//! Dates with a time of day. Every reader of times uses this calendar, so that all refuse the same impossible ones.

use std::ops::Range;

const SECOND: i64 = 1_000_000_000;
const DAY_SECONDS: i64 = 86_400;

/// The length of `2026-03-01T12:00:00`.
const DATE_LENGTH: usize = 19;

/// A date and a time of day as they were written. They need not exist.
#[derive(Clone, Copy, Debug)]
pub struct WrittenTime {
    /// The year, the month and the day.
    pub date: [i64; 3],
    /// The hour, the minute and the second.
    pub time: [i64; 3],
}

impl WrittenTime {
    /// Reads the beginning of a text such as `2026-03-01T12:00:00Z`, also with a space for the `T`.
    fn from_start(text: &str) -> Option<Self> {
        let part = |range: Range<usize>, before: &[char]| {
            let is_parted = range.start == 0 || text.get(range.start - 1..)?.starts_with(before);
            digits(text.get(range)?).filter(|_| is_parted)
        };
        Some(WrittenTime {
            date: [part(0..4, &[])?, part(5..7, &['-'])?, part(8..10, &['-'])?],
            time: [part(11..13, &['T', 't', ' '])?, part(14..16, &[':'])?, part(17..19, &[':'])?],
        })
    }

    /// Returns the seconds since 1970 for a zone that is `offset` seconds ahead of UTC; `None` if the time does not exist, or if its
    /// year is not one from 1970 to 9999.
    pub fn seconds(self, offset: i64) -> Option<i64> {
        let [year, month, day] = self.date;
        let [hour, minute, second] = self.time;
        let is_date = (1970..=9999).contains(&year) && (1..=12).contains(&month);
        if !is_date || !(1..=days_of(year, month)).contains(&day) || hour > 23 || minute > 59 || second > 60 {
            return None;
        }
        let leap_years_before = |year: i64| (year - 1) / 4 - (year - 1) / 100 + (year - 1) / 400;
        let earlier_years = (year - 1970) * 365 + leap_years_before(year) - leap_years_before(1970);
        let month_begins = earlier_years + (1..month).map(|month| days_of(year, month)).sum::<i64>();
        let seconds = (month_begins + day - 1) * DAY_SECONDS + hour * 3600 + minute * 60 + second - offset;
        // A leap second is the last second of a month in UTC (RFC 3339, section 5.7).
        let ends_month = [0, days_of(year, month)].iter().any(|days| seconds == (month_begins + days) * DAY_SECONDS);
        (second < 60 || ends_month).then_some(seconds)
    }
}

/// Reads RFC 3339 as nanoseconds since 1970, also with a space for the `T`, a comma for the point, or a zone without a colon. Returns
/// `None` for other texts, for times that do not exist, and for those before 1970 or after April 2262, where 63 bits end.
pub fn read_date(text: &str) -> Option<i64> {
    let written = WrittenTime::from_start(text)?;
    let (fraction, zone) = split_fraction(&text[DATE_LENGTH..]);
    let seconds = written.seconds(zone_offset(zone.trim_start())?)?;
    seconds.checked_mul(SECOND)?.checked_add(billionths(fraction)?).filter(|nanos| *nanos >= 0)
}

/// Finds a time in a text that has the form of RFC 3339, with or without a zone, but does not exist.
pub fn impossible_date(text: &str) -> Option<&str> {
    text.match_indices('-').find_map(|(dash, _)| {
        let text = text.get(dash.checked_sub(4)?..)?;
        let written = WrittenTime::from_start(text).filter(|written| written.date[0] >= 1970)?;
        let (_, rest) = split_fraction(&text[DATE_LENGTH..]);
        let number = rest.strip_prefix(['+', '-']).unwrap_or_default();
        let length = number.find(|it: char| !it.is_ascii_digit() && it != ':').unwrap_or(number.len());
        let length = number[..length].trim_end_matches(':').len();
        // A zone has two digits, or four. Another number after a dash is something else, such as the id of a thread.
        let zone = if matches!(length, 2 | 4 | 5) { &rest[..=length] } else { "" };
        let offset = if zone.is_empty() { Some(0) } else { zone_offset(zone) };
        let exists = offset.and_then(|offset| written.seconds(offset)).is_some();
        (!exists).then(|| &text[..text.len() - rest.len() + zone.len()])
    })
}

/// Returns the seconds by which a zone is ahead of UTC: `Z`, `+01:00`, `-0800`, `+01`. Returns `None` if there is no such zone.
pub fn zone_offset(zone: &str) -> Option<i64> {
    if matches!(zone, "Z" | "z" | "UTC" | "GMT") {
        return Some(0);
    }
    let (sign, rest) = match zone.split_at_checked(1)? {
        ("+", rest) => (1, rest),
        ("-", rest) => (-1, rest),
        _ => return None,
    };
    let (hours, minutes) = rest.split_at_checked(2)?;
    let minutes = if minutes.is_empty() { "00" } else { minutes.strip_prefix(':').unwrap_or(minutes) };
    let hours = digits(hours)?;
    let minutes = digits(minutes).filter(|_| minutes.len() == 2)?;
    (hours < 24 && minutes < 60).then_some(sign * (hours * 3600 + minutes * 60))
}

/// Writes nanoseconds since 1970 in RFC 3339.
pub fn write_date(nanos: i64) -> String {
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

/// Reads a whole number without a sign.
pub fn digits(text: &str) -> Option<i64> {
    text.bytes().all(|byte| byte.is_ascii_digit()).then(|| text.parse().ok())?
}

/// Reads the digits after a decimal point as billionths.
pub fn billionths(fraction: &str) -> Option<i64> {
    fraction.bytes().all(|byte| byte.is_ascii_digit()).then(|| digits(&format!("{fraction:0<9.9}")))?
}

/// Splits the text after the seconds into the digits of their fraction and the rest.
fn split_fraction(text: &str) -> (&str, &str) {
    match text.strip_prefix(['.', ',']) {
        Some(rest) => rest.split_at(rest.find(|letter: char| !letter.is_ascii_digit()).unwrap_or(rest.len())),
        None => ("", text),
    }
}

fn days_of(year: i64, month: i64) -> i64 {
    match month {
        2 => 28 + i64::from(year % 4 == 0 && (year % 100 != 0 || year % 400 == 0)),
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The numbers are those of `date -u -d TEXT +%s`; for a leap second, of the second after it.
    #[test]
    fn times_that_exist_are_read() {
        for (text, seconds) in [
            ("1970-01-01T00:00:00Z", 0),
            ("2000-02-29T00:00:00Z", 951_782_400),
            ("2026-11-03 00:59:00 +01:00", 1_793_663_940),
            ("2100-03-01T00:00:00Z", 4_107_542_400),
            ("2016-12-31T23:59:60Z", 1_483_228_800),
            ("2017-01-01T08:59:60+09:00", 1_483_228_800),
        ] {
            assert_eq!(read_date(text), Some(seconds * SECOND), "{text}");
            assert_eq!(impossible_date(text), None);
            assert_eq!(read_date(&write_date(seconds * SECOND + 5)), Some(seconds * SECOND + 5));
        }
    }

    #[test]
    fn times_that_do_not_exist_are_refused_and_found() {
        for text in [
            "2026-02-31T12:00:00.000",
            "2026-02-29T12:00:00",
            "2100-02-29T12:00:00",
            "2026-04-31T12:00:00",
            "2026-13-01T12:00:00",
            "2026-03-00T12:00:00",
            "2026-03-01T24:00:00",
            "2026-03-01 25:00:00,001",
            "2026-03-01T12:60:00",
            "2026-03-01T12:00:60",
            "2026-03-15T23:59:60",
            "2026-03-01T12:00:00+99:00",
            "2026-03-01T12:00:00.5-0160",
        ] {
            assert_eq!(read_date(text).or(read_date(&format!("{text}Z"))), None, "{text}");
            assert_eq!(impossible_date(&format!("INFO ü-[{text}] worker-1")), Some(text));
        }
    }
}
