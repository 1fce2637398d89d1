//! Reads dates with a time, as universities export them and as people write them, and counts the days between two.

use super::keys::words;
use jiff::civil::DateTime;
use jiff::fmt::temporal::DateTimeParser;
use jiff::tz::{Offset, TimeZone};
use jiff::{SignedDuration, Timestamp};
use regex::{Captures, Regex};
use serde::{Deserialize, Serialize};
use std::sync::LazyLock;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    /// If the text names no time zone, it is read as UTC. Such a moment must only be compared with others that have no zone.
    pub(crate) instant: Timestamp,
    pub(crate) zone: Option<Zone>,
}

/// A time zone as it was written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(crate) enum Zone {
    /// `Z`, `UTC` or `GMT`. Unlike `+00:00`, it says nothing about the student's clock.
    Utc,
    /// `+01:00` or `-0800`.
    Offset(Offset),
    /// `Europe/Berlin`.
    Named(TimeZone),
}

/// The order of day and month in dates such as 11/02/2026.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Order {
    DayFirst,
    MonthFirst,
}

/// The second that a text means if it names only a day or a minute. A submission has the first and a deadline the last, so the doubt
/// never costs points.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Second {
    First,
    Last,
}

/// How to write a time, for errors.
pub(super) const FORM: &str =
    "write it as 2026-11-02 23:59, or with a time zone such as Europe/Berlin or +01:00 after it";

const DAY_SECONDS: u64 = 86_400;

/// By how much clocks go back at the end of summer time.
const SUMMER_SHIFT: SignedDuration = SignedDuration::from_hours(1);

/// A date, a time of day and a zone. The year has four digits, so it is recognized in every order.
static FORMS: LazyLock<[Regex; 4]> = LazyLock::new(|| {
    const TIME: &str = r"(?:(?:,|\s|T|at|um|om|à|às|alle|a las)*(?P<hour>\d{1,2}):(?P<minute>\d\d)(?::(?P<second>\d\d)(?:[.,]\d+)?)?(?:\s*(?P<half>[AaPp])\.?[Mm]\.?)?(?:\s*Uhr)?)?";
    // Abbreviations such as IST have several meanings, so a name needs its region.
    const ZONE: &str = r"(?:(?P<gap>\s*)(?P<zone>Z|UTC|GMT|[+-]\d\d:?\d\d|[A-Za-z]+/[A-Za-z0-9_/+-]+))?";
    let form =
        |date: &str| Regex::new(&format!(r"^(?:[\pL-]+\.?,?\s+)?{date}{TIME}{ZONE}$")).expect("the pattern is valid");
    [
        form(r"(?P<year>\d{4})[-/.](?P<month>\d{1,2})[-/.](?P<day>\d{1,2})"),
        form(r"(?P<first>\d{1,2})(?P<sign>[-/.])(?P<other>\d{1,2})[-/.](?P<year>\d{4})"),
        form(r"(?P<day>\d{1,2})(?:\.|er)?[\s-]+(?:de\s+)?(?P<name>\pL{3,})\.?,?[\s-]+(?:del?\s+)?(?P<year>\d{4})"),
        form(r"(?P<name>\pL{3,})\.?\s+(?P<day>\d{1,2}),?\s+(?P<year>\d{4})"),
    ]
});

/// The names of each month in English, German, French, Spanish, Italian, Portuguese and Dutch, without accents.
const MONTHS: [&str; 12] = [
    "january januar janner janvier enero gennaio janeiro januari",
    "february februar fevrier febrero febbraio fevereiro februari",
    "march marz mrz mars marzo marco maart mrt",
    "april avril abril aprile",
    "may mai mayo maggio maio mei",
    "june juni juin junio giugno junho",
    "july juli juillet julio luglio julho",
    "august aout agosto augustus",
    "september septembre septiembre setiembre settembre setembro",
    "october oktober octobre octubre ottobre outubro",
    "november novembre noviembre novembro",
    "december dezember decembre diciembre dicembre dezembro",
];

impl Moment {
    /// Reads a time; `None` if it has another form or does not exist.
    pub(super) fn read(text: &str, order: Order, second: Second) -> Option<Moment> {
        let found = FORMS.iter().find_map(|form| form.captures(text.trim()))?;
        let (year, month, day) = date_in(&found, order)?;
        let (hour, minute, seconds) = time_in(&found, second)?;
        let on_clock = DateTime::new(year, month, day, hour, minute, seconds, 0).ok()?;

        // In 2026-11-02-1200, the last digits are no zone.
        if found.name("hour").is_none() && found.name("gap").is_some_and(|gap| gap.is_empty()) {
            return None;
        }
        let zone = found.name("zone").map(|zone| Zone::try_from(zone.as_str().to_owned())).transpose().ok()?;

        // At the end of summer time, a clock shows one hour twice.
        let instants = clock_of(zone.as_ref()).to_ambiguous_timestamp(on_clock);
        let instant = if second == Second::Last { instants.later() } else { instants.earlier() };
        Some(Moment { instant: instant.ok()?, zone })
    }

    pub fn has_zone(&self) -> bool {
        self.zone.is_some()
    }

    /// Formats the time so that it can be read again, such as `2026-11-02 23:59:59 Europe/Berlin`.
    pub(crate) fn text(&self) -> String {
        let on_clock = clock_of(self.zone.as_ref()).to_datetime(self.instant);
        let zone = self.zone.clone().map_or(String::new(), |zone| format!(" {}", String::from(zone)));
        format!("{} {}{zone}", on_clock.date(), on_clock.time())
    }

    /// Returns the number of days that have begun from a deadline until this moment. Each ends at the deadline's time of day.
    pub(crate) fn days_after(&self, deadline: &Moment) -> u32 {
        if self.instant <= deadline.instant {
            return 0;
        }

        let clock = clock_of(deadline.zone.as_ref());
        let mut late = clock.to_datetime(self.instant).duration_since(clock.to_datetime(deadline.instant));
        // A named zone knows when summer time ends. With offsets, the only sign is a clock that has gone back.
        if let (Some(Zone::Offset(before)), Some(Zone::Offset(after))) = (&deadline.zone, &self.zone)
            && before.duration_since(*after) == SUMMER_SHIFT
        {
            late -= SUMMER_SHIFT;
        }

        let days = late.as_secs().max(1).unsigned_abs().div_ceil(DAY_SECONDS);
        u32::try_from(days).unwrap_or(u32::MAX)
    }
}

impl TryFrom<String> for Zone {
    type Error = String;

    fn try_from(text: String) -> Result<Zone, String> {
        if matches!(text.as_str(), "Z" | "UTC" | "GMT") {
            return Ok(Zone::Utc);
        }

        let unknown = || format!("this machine does not know the time zone {text}");
        let zone = DateTimeParser::new().parse_time_zone(&text).map_err(|_| unknown())?;
        if zone.iana_name().is_some() && !text.starts_with(['+', '-']) {
            return Ok(Zone::Named(zone));
        }
        let offset = zone.to_fixed_offset().ok().filter(|it| u64::from(it.seconds().unsigned_abs()) < DAY_SECONDS);
        offset.map(Zone::Offset).ok_or_else(unknown)
    }
}

impl From<Zone> for String {
    fn from(zone: Zone) -> String {
        match zone {
            Zone::Utc => "UTC".to_owned(),
            Zone::Offset(offset) => {
                let sign = if offset.is_negative() { '-' } else { '+' };
                let minutes = offset.seconds().abs() / 60;
                format!("{sign}{:02}:{:02}", minutes / 60, minutes % 60)
            }
            Zone::Named(zone) => zone.iana_name().unwrap_or_default().to_owned(),
        }
    }
}

fn clock_of(zone: Option<&Zone>) -> TimeZone {
    match zone {
        None | Some(Zone::Utc) => TimeZone::UTC,
        Some(Zone::Offset(offset)) => offset.to_time_zone(),
        Some(Zone::Named(zone)) => zone.clone(),
    }
}

/// Returns the year, the month and the day.
fn date_in(found: &Captures, order: Order) -> Option<(i16, i8, i8)> {
    let number = |name| found.name(name)?.as_str().parse::<i8>().ok();
    let (month, day) = match (found.name("name"), found.name("sign")) {
        (Some(name), _) => (month_called(name.as_str())?, number("day")?),
        // With dots, the day is always first.
        (_, Some(sign)) if sign.as_str() == "." || order == Order::DayFirst => (number("other")?, number("first")?),
        (_, Some(_)) => (number("first")?, number("other")?),
        (None, None) => (number("month")?, number("day")?),
    };
    Some((found["year"].parse().ok().filter(|year| *year >= 1970)?, month, day))
}

/// Returns the hour, the minute and the second.
fn time_in(found: &Captures, second: Second) -> Option<(i8, i8, i8)> {
    let number = |name, last: i8| match found.name(name) {
        Some(digits) => digits.as_str().parse().ok(),
        None => Some(if second == Second::Last { last } else { 0 }),
    };
    let mut hour = number("hour", 23)?;
    if let Some(half) = found.name("half") {
        if !(1..=12).contains(&hour) {
            return None;
        }
        hour = hour % 12 + if half.as_str().eq_ignore_ascii_case("p") { 12 } else { 0 };
    }
    Some((hour, number("minute", 59)?, number("second", 59)?))
}

/// Returns the only month that has a name with this beginning, from 1.
fn month_called(beginning: &str) -> Option<i8> {
    let beginning = words(beginning).concat();
    let mut fitting =
        (1..).zip(MONTHS).filter(|(_, names)| names.split(' ').any(|name| name.starts_with(&beginning)));
    let (month, _) = fitting.next()?;
    fitting.next().is_none().then_some(month)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 2026-11-02 23:59, as `date -u -d '2026-11-02 23:59' +%s` returns it.
    const SECONDS: i64 = 1_793_663_940;

    fn submitted(text: &str) -> Option<Moment> {
        Moment::read(text, Order::DayFirst, Second::First)
    }

    fn deadline(text: &str) -> Moment {
        Moment::read(text, Order::DayFirst, Second::Last).unwrap()
    }

    #[test]
    fn the_forms_of_universities_and_spreadsheets_are_read() {
        let same = [
            "2026-11-02 23:59",
            "2026-11-02T23:59:00Z",
            "2026-11-03 00:59:00 +01:00",
            "2026-11-02 15:59:00 -0800",
            "2026/11/2 23:59",
            "02.11.2026 23:59",
            "2.11.2026, 23:59 Uhr",
            "Monday, 2 November 2026, 11:59 PM",
            "Montag, 2. November 2026, 23:59",
            "Nov 2, 2026 at 11:59pm",
            "2-Nov-2026 23:59",
            "2026-11-02 23:59:00.123 UTC",
            "02/11/2026 23:59",
            "lundi 2 novembre 2026, 23:59",
            "lunes, 2 de noviembre de 2026, 23:59",
            "segunda-feira, 2 nov. 2026 às 23:59",
            "lunedì, 2 novembre 2026, 23:59",
            "2026-11-03 00:59 Europe/Berlin",
        ];
        for text in same {
            assert_eq!(submitted(text).map(|moment| moment.instant.as_second()), Some(SECONDS), "{text}");
        }
        let american = Moment::read("11/02/2026 11:59 PM", Order::MonthFirst, Second::First).unwrap();
        assert_eq!(american.instant.as_second(), SECONDS);
        assert_eq!(submitted("1.3.2028").unwrap().instant.as_second(), 1_835_481_600);
        assert_eq!([0, 1, 3].map(|index| submitted(same[index]).unwrap().has_zone()), [false, true, true]);
    }

    #[test]
    fn a_month_has_its_name_or_the_beginning_of_it() {
        let months = [("Jänner", 1), ("févr.", 2), ("März", 3), ("Mrz", 3), ("março", 3), ("juil.", 7), ("août", 8)];
        for (name, month) in months {
            assert_eq!(deadline(&format!("2 {name} 2026")).text(), format!("2026-0{month}-02 23:59:59"));
        }
    }

    #[test]
    fn a_deadline_is_the_end_of_its_day_or_minute() {
        for (text, end) in [
            ("2026-11-02", "2026-11-02 23:59:59"),
            ("2026-11-02 12:00", "2026-11-02 12:00:59"),
            ("2026-11-02 12:00:00", "2026-11-02 12:00:00"),
            ("2026-11-02 23:59Z", "2026-11-02 23:59:59 UTC"),
            ("2026-11-02 +00:00", "2026-11-02 23:59:59 +00:00"),
            ("2026-11-02 23:59 -0330", "2026-11-02 23:59:59 -03:30"),
            ("2026-10-24 europe/berlin", "2026-10-24 23:59:59 Europe/Berlin"),
        ] {
            assert_eq!(deadline(text).text(), end);
            assert_eq!(deadline(end), deadline(text));
        }
    }

    /// In Europe, the clocks go back on 25 October 2026, and forward on 29 March.
    #[test]
    fn late_days_are_days_of_the_calendar() {
        for (end, time, days) in [
            ("2026-10-24 23:59", "2026-10-25 23:30", 1),
            ("2026-10-24 23:59 +02:00", "2026-10-25 23:30 +01:00", 1),
            ("2026-10-24 23:59 +02:00", "2026-10-26 00:00 +01:00", 2),
            ("2026-10-24 23:59 +01:00", "2026-10-25 23:30 +00:00", 1),
            ("2026-10-24 23:59 Europe/Berlin", "2026-10-25 22:59:59 Z", 1),
            ("2026-10-24 23:59 Europe/Berlin", "2026-10-25 23:00:00 Z", 2),
            ("2026-03-28 23:59 Europe/Berlin", "2026-03-30 00:30 +02:00", 2),
            ("2026-10-25 02:30 Europe/Berlin", "2026-10-25 02:30 +01:00", 0),
            ("2026-10-25 02:30 +02:00", "2026-10-25 02:10 +01:00", 1),
            // UTC is no clock that has gone back.
            ("2026-11-02 23:59 +01:00", "2026-11-03 23:30 Z", 2),
        ] {
            assert_eq!(submitted(time).unwrap().days_after(&deadline(end)), days, "{time} after {end}");
        }
    }

    #[test]
    fn other_texts_and_impossible_dates_are_refused() {
        for text in [
            "",
            "yesterday",
            "2026-02-29",
            "31.4.2026",
            "2026-11-02 24:00",
            "2026-11-02 23:59:60",
            "2026-11-02 23:59 +99:00",
            "2026-11-02 23:59 -0160",
            "13:00 PM",
            "2.11.26",
            "2026-11-02 13:00 PM",
            "46328.99",
            "2 Marzipan 2026",
            "2 jui 2026",
            "2026-11-02-1200",
            "2026-11-02 23:59 Europe/Nowhere",
            "2026-11-02 23:59 EST",
        ] {
            assert_eq!(submitted(text), None, "{text}");
        }
    }
}
