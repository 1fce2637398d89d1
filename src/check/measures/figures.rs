//! The figures by which runs are compared. Tables, plots and the card of one run use the same list.
//!
//! So do the claims of a scenario: each figure that a comparison shows can be expected under the same name.

use super::{Measures, Reading, Tally};
use crate::claim::Measure;
use pessimist_node::SimSpan;
use pessimist_trace::{count_of, long_span};

pub struct Figure {
    pub name: &'static str,
    /// Its label for users, with the unit.
    pub words: &'static str,
    pub(super) kind: Kind,
    /// The same figure in a scenario's claims. `None` for shares of runs, which say nothing about one run.
    measure: Option<Measure>,
    /// Computes its value for one run, unless it is a latency.
    compute: fn(&Measures) -> Option<f64>,
}

pub(super) enum Kind {
    /// Summarized by the mean over runs. The number is the largest possible value.
    Mean(f64),
    /// A percentile, in thousandths, of the latencies of all runs.
    Latency(Access, u64),
    /// Summarized by the percentage of runs in which it happened.
    Share,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Access {
    Read,
    Write,
}

impl Access {
    pub fn tally(self, run: &Measures) -> &Tally {
        match self {
            Access::Read => &run.reads,
            Access::Write => &run.writes,
        }
    }
}

const NO_LIMIT: f64 = f64::INFINITY;
const NUMBER: Kind = Kind::Mean(NO_LIMIT);
const PERCENTAGE: Kind = Kind::Mean(100.0);

/// All figures, in the order in which users see them.
pub const FIGURES: &[Figure] = &[
    Figure::measured("operations", Measure::Invoked, NUMBER, |run| Some(run.asked() as f64)),
    Figure::measured("available_percent", Measure::AvailablePercent, PERCENTAGE, |run| {
        percent(run.answered, run.due)
    }),
    Figure::measured("unknown_percent", Measure::UnknownPercent, PERCENTAGE, |run| {
        percent(run.reads.unknown + run.writes.unknown, run.asked())
    }),
    Figure::measured("longest_silence_ms", Measure::LongestSilenceMs, NUMBER, |run| run.silence.map(millis)),
    Figure::latency("write_p50_ms", Measure::WriteP50Ms, Access::Write, 500),
    Figure::latency("write_p99_ms", Measure::WriteP99Ms, Access::Write, 990),
    Figure::latency("write_max_ms", Measure::WriteMaxMs, Access::Write, 1000),
    Figure::latency("read_p50_ms", Measure::ReadP50Ms, Access::Read, 500),
    Figure::latency("read_p99_ms", Measure::ReadP99Ms, Access::Read, 990),
    Figure::latency("read_max_ms", Measure::ReadMaxMs, Access::Read, 1000),
    Figure::measured("requests_per_operation", Measure::RequestsPerOperation, NUMBER, |run| {
        ratio(run.requests?, run.asked())
    }),
    Figure::measured("messages_per_operation", Measure::MessagesPerOperation, NUMBER, |run| {
        ratio(run.messages, run.asked())
    }),
    Figure::measured("bytes_per_operation", Measure::BytesPerOperation, NUMBER, |run| ratio(run.bytes?, run.asked())),
    Figure::measured("writes_acknowledged", Measure::WritesAcknowledged, NUMBER, |run| {
        asked(&run.writes).map(|writes| writes.ok as f64)
    }),
    Figure::measured("writes_lost", Measure::LostWrites, NUMBER, |run| run.lost.map(|lost| lost as f64)),
    Figure {
        compute: |run| run.lost.map(happened),
        ..Figure::share("runs_that_lost_percent", "runs with lost writes %")
    },
    Figure::measured("stale_reads_percent", Measure::StaleReadsPercent, PERCENTAGE, |run| {
        run.stale.and_then(|(stale, reads)| percent(stale, reads))
    }),
    Figure {
        compute: |run| run.stale.map(|(stale, _)| happened(stale)),
        ..Figure::share("runs_with_stale_reads_percent", "runs with stale reads %")
    },
];

fn percent(part: u64, whole: u64) -> Option<f64> {
    ratio(part, whole).map(|share| 100.0 * share)
}

fn ratio(part: u64, whole: u64) -> Option<f64> {
    (whole > 0).then(|| part as f64 / whole as f64)
}

fn happened(count: u64) -> f64 {
    if count > 0 { 1.0 } else { 0.0 }
}

fn asked(tally: &Tally) -> Option<&Tally> {
    (tally.asked() > 0).then_some(tally)
}

fn latency(tally: &Tally, thousandths: u64) -> Option<f64> {
    tally.latencies.percentile(thousandths).map(millis)
}

pub(super) fn millis(span: SimSpan) -> f64 {
    span.0 as f64 / 1e6
}

impl Figure {
    /// Creates a figure with the label that verdicts on claims use for it, too.
    const fn measured(
        name: &'static str,
        measure: Measure,
        kind: Kind,
        compute: fn(&Measures) -> Option<f64>,
    ) -> Self {
        Figure { name, words: measure.words(), kind, measure: Some(measure), compute }
    }

    const fn latency(name: &'static str, measure: Measure, access: Access, thousandths: u64) -> Self {
        Figure::measured(name, measure, Kind::Latency(access, thousandths), |_| None)
    }

    /// Creates a share whose values, 0 or 1 for each run, do not come from the measures.
    pub const fn share(name: &'static str, words: &'static str) -> Self {
        Figure { name, words, kind: Kind::Share, measure: None, compute: |_| None }
    }

    /// Creates a number whose values do not come from the measures.
    pub const fn number(name: &'static str, words: &'static str) -> Self {
        Figure { name, words, kind: NUMBER, measure: None, compute: |_| None }
    }

    /// Returns the figure that a claim calls by this name, if there is one.
    pub fn claimed(measure: Measure) -> Option<&'static Figure> {
        FIGURES.iter().find(|figure| figure.measure == Some(measure))
    }

    /// Returns its value for one run; `None` if the run does not show it. For a share: 1 if it happened, otherwise 0.
    pub fn value(&self, run: &Measures) -> Option<f64> {
        match self.kind {
            Kind::Latency(access, thousandths) => latency(access.tally(run), thousandths),
            Kind::Mean(_) | Kind::Share => (self.compute)(run),
        }
    }

    /// Like [`Figure::value`], and says whether the end of the run has cut the value off.
    pub(super) fn reading(&self, run: &Measures) -> Option<Reading> {
        let is_cut_off = self.measure == Some(Measure::LongestSilenceMs) && run.is_silence_cut_off;
        Some(Reading { value: self.value(run)?, is_cut_off })
    }

    /// Returns the words for the values in its distribution. All percentiles of a latency have the same one.
    pub fn words_of_values(&self) -> &'static str {
        match self.kind {
            Kind::Latency(Access::Read, _) => "time of a read ms",
            Kind::Latency(Access::Write, _) => "time of a write ms",
            Kind::Mean(_) | Kind::Share => self.words,
        }
    }

    pub fn is_share(&self) -> bool {
        matches!(self.kind, Kind::Share)
    }

    pub fn is_latency(&self) -> bool {
        matches!(self.kind, Kind::Latency(..))
    }

    /// Returns whether it is a percentile that has an interval if there are enough values.
    pub fn is_percentile(&self) -> bool {
        matches!(self.kind, Kind::Latency(_, ..1000))
    }
}

/// Formats a number for users: with three digits, or all digits of a larger integer.
pub fn short(number: f64) -> String {
    let decimals = match number.abs() {
        99.95.. => 0,
        9.995.. => 1,
        0.1.. | 0.0 => 2,
        _ => 3,
    };
    let text = format!("{number:.decimals$}");
    if text.contains('.') && text.trim_end_matches('0').ends_with('.') {
        return text.trim_end_matches('0').trim_end_matches('.').to_owned();
    }
    text
}

impl Measures {
    /// Formats one run's measures in a few words, to be printed below the counts of its operations. Empty if no operation was
    /// requested.
    pub fn card(&self) -> String {
        let Some(available) = percent(self.answered, self.due) else { return String::new() };
        let format_span =
            |span| long_span(span, 1_000_000_000).unwrap_or_else(|| format!("{} ms", short(millis(span))));
        let silence = self
            .silence
            .map(|span| format!(", longest time without answers {}", format_span(span)))
            .unwrap_or_default();
        let mut parts = vec![format!("available {} %{silence}", short(available))];
        for (what, tally) in [("writes", &self.writes), ("reads", &self.reads)] {
            let at = |thousandths| latency(tally, thousandths).map(short);
            if let (Some(p50), Some(p99), Some(most)) = (at(500), at(990), at(1000)) {
                let longest = if most == p99 { String::new() } else { format!(", longest {most}") };
                parts.push(format!("{what} p50 {p50} ms, p99 {p99}{longest}"));
            }
        }
        let messages = ratio(self.messages, self.asked()).unwrap_or_default();
        let bytes = self.bytes.and_then(|bytes| ratio(bytes, self.asked()));
        let bytes = bytes.map(|bytes| format!(", {} bytes", short(bytes))).unwrap_or_default();
        parts.push(format!("{} messages{bytes} per operation", short(messages)));
        if let Some(lost) = self.lost.filter(|_| self.writes.ok > 0) {
            parts.push(format!("{} lost", count_of(lost as usize, "acknowledged write")));
        }
        if let Some((stale, reads)) = self.stale {
            parts.push(format!("{stale} of {} stale", count_of(reads as usize, "read")));
        }
        parts.join("; ")
    }
}
