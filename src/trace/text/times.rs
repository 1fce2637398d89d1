//! Times for people: the instants of a run, and lengths of time.
//!
//! The instants of one run all have the same form and width, so that they can stand in a column. Everything that is printed here can also be
//! typed: see `FromStr` of [`SimSpan`].

use pessimist_node::{SimSpan, SimTime};

const SECOND: u64 = 1_000_000_000;
const MINUTE: u64 = 60 * SECOND;
const HOUR: u64 = 60 * MINUTE;
const DAY: u64 = 24 * HOUR;

/// The form of a run's instants, which depends on the length of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Instants {
    /// `0.169`, for runs of less than ten thousand seconds, with this number of digits for whole seconds.
    Seconds(u16),
    /// `07:15:00.169`, for runs of less than a day.
    Hours,
    /// `2d07:15:00.169`, with this number of digits for the days.
    Days(u16),
}

impl Instants {
    /// The form for short runs.
    pub const SHORT: Instants = Instants::Seconds(3);

    /// Returns whether instants are numbers of seconds.
    pub const fn are_seconds(self) -> bool {
        matches!(self, Instants::Seconds(_))
    }

    /// Returns the form for a run that ends at `end`.
    pub fn until(end: SimTime) -> Self {
        match end.0 {
            ns if ns < 10_000 * SECOND => Instants::Seconds(if ns < 1000 * SECOND { 3 } else { 4 }),
            ns if ns < DAY => Instants::Hours,
            ns => Instants::Days((ns / DAY).ilog10() as u16 + 1),
        }
    }

    /// Formats an instant with milliseconds, without a unit.
    pub fn clock(self, time: SimTime) -> String {
        let time = time.0;
        let (hours, minutes, seconds) = (time / HOUR, time / MINUTE % 60, time / SECOND % 60);
        let millis = time / 1_000_000 % 1000;
        match self {
            Instants::Seconds(_) => SimTime(time).to_string(),
            Instants::Hours => format!("{hours:02}:{minutes:02}:{seconds:02}.{millis:03}"),
            Instants::Days(digits) => {
                let (days, hours) = (time / DAY, hours % 24);
                format!("{days:>0$}d{hours:02}:{minutes:02}:{seconds:02}.{millis:03}", usize::from(digits))
            }
        }
    }

    /// Formats an instant for a sentence, with its unit: `0.169 s`, `2d07:15:00.169`.
    pub fn instant(self, time: SimTime) -> String {
        self.with_unit(self.clock(time))
    }

    /// Adds the unit to a formatted instant, if it needs one.
    pub fn with_unit(self, clock: String) -> String {
        if self.are_seconds() { format!("{clock} s") } else { clock.trim_start().to_owned() }
    }

    /// Formats an instant for a screen reader: `0.169 seconds`, `2 days 7 hours 15 minutes 0.169 seconds`.
    pub fn aloud(self, time: SimTime) -> String {
        if self.are_seconds() {
            return format!("{time} seconds");
        }
        parts(time.0 / 1_000_000 * 1_000_000, ["day", "hour", "minute", "second"], true)
    }

    /// Returns the width of an instant in a column: at least that of `100.000`.
    pub fn width(self) -> usize {
        match self {
            Instants::Seconds(digits) => 4 + usize::from(digits),
            Instants::Hours => 12,
            Instants::Days(digits) => 13 + usize::from(digits),
        }
    }
}

/// Formats a length of time of a minute or more: `2 days 12 h`, `5 min 30.5 s`. Returns `None` for shorter ones. Multiples of `step`
/// nanoseconds are exact; others are rounded.
pub fn long_span(span: SimSpan, step: u64) -> Option<String> {
    let rounded = span.0.saturating_add(step / 2) / step * step;
    (rounded >= MINUTE).then(|| parts(rounded, ["day", "h", "min", "s"], false))
}

/// Joins the units of a length of time that are not zero. `aloud` gives each unit a plural; otherwise only days have one.
fn parts(ns: u64, units: [&str; 4], aloud: bool) -> String {
    let whole = [(ns / DAY, units[0]), (ns / HOUR % 24, units[1]), (ns / MINUTE % 60, units[2])];
    let plural = |unit: &str, is_one: bool| if is_one || !(aloud || unit == "day") { "" } else { "s" };
    let mut parts: Vec<String> = whole
        .iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, unit)| format!("{count} {unit}{}", plural(unit, *count == 1)))
        .collect();
    let rest = ns % MINUTE;
    if rest > 0 || parts.is_empty() {
        let text = format!("{}.{:09}", rest / SECOND, rest % SECOND);
        let text = text.trim_end_matches('0').trim_end_matches('.');
        parts.push(format!("{text} {}{}", units[3], plural(units[3], rest == SECOND)));
    }
    parts.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn instants_of_one_run_have_the_same_form() {
        let clock = |end: u64, ms: u64| Instants::until(SimTime(end * SECOND)).clock(SimTime(ms * 1_000_000));
        assert_eq!([clock(999, 169), clock(999, 12_000)], ["0.169", "12.000"]);
        assert_eq!(clock(3660, 1_200_000), "1200.000");
        assert_eq!([clock(10_000, 169), clock(10_000, 3_600_046)], ["00:00:00.169", "01:00:00.046"]);
        assert_eq!([clock(216_000, 0), clock(216_000, 216_000_000)], ["0d00:00:00.000", "2d12:00:00.000"]);
        assert_eq!(clock(30 * 86_400, 86_400_000), " 1d00:00:00.000");
        let weekend = Instants::until(SimTime(216_000 * SECOND));
        assert_eq!(weekend.aloud(SimTime(90_061_500_000_000)), "1 day 1 hour 1 minute 1.5 seconds");
        assert_eq!(weekend.instant(SimTime(SECOND)), "0d00:00:01.000");
        assert_eq!(Instants::SHORT.instant(SimTime(SECOND)), "1.000 s");
    }

    #[test]
    fn long_spans_have_the_units_that_people_say() {
        let text = |seconds: f64, step: u64| long_span(SimSpan((seconds * 1e9) as u64), step).unwrap();
        assert_eq!(text(216_000.0, SECOND), "2 days 12 h");
        assert_eq!(text(86_400.0, SECOND), "1 day");
        assert_eq!(text(330.4, SECOND), "5 min 30 s");
        assert_eq!(text(330.4, SECOND / 10), "5 min 30.4 s");
        assert_eq!(text(59.96, SECOND / 10), "1 min");
        assert_eq!(long_span(SimSpan(59 * SECOND), SECOND), None);
    }

    pessimist_testing::property_tests! {
        cases: 256;

        /// Each printed time can be typed.
        #[test]
        fn times_can_be_read_again(end in 0u64..40_000_000, share in 0u64..1000) {
            let time = SimTime(end * 1_000_000 * share);
            let instants = Instants::until(SimTime(end * SECOND));
            let clock = instants.clock(time);
            prop_assert!(clock.len() <= instants.width(), "{clock}");
            prop_assert_eq!(instants.instant(time).parse(), Ok(SimSpan(time.0)));
            if let Some(text) = long_span(SimSpan(time.0), 1) {
                prop_assert_eq!(text.parse(), Ok(SimSpan(time.0)), "{}", text);
            }
        }
    }
}
