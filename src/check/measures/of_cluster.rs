//! The figures that the facts of servers show, whatever clients have seen.

use super::figures::millis;
use super::{Figure, Reading};
use crate::claim::Measure;
use crate::judge::Judge;
use pessimist_node::{SimSpan, SimTime};

pub struct ClusterFigure {
    pub figure: Figure,
    /// Returns its value for a run that ended at the given time; `None` if the run does not show it.
    pub read: fn(&Judge, SimTime) -> Option<Reading>,
    /// Whether it is about leaders. A run that never has one counts too: it is the worst, and a mean without it would look too good.
    pub is_about_leaders: bool,
}

/// All these figures, in the order in which users see them.
pub static OF_CLUSTER: [ClusterFigure; 9] = [
    other("honest_edits_lost", Measure::HonestEditsLost.words(), |judge, end| {
        judge.measure_of(Measure::HonestEditsLost, end).map(Reading::exact)
    }),
    other("in_doubt_ms", Measure::InDoubtMs.words(), |judge, end| {
        let value = judge.measure_of(Measure::InDoubtMs, end)?;
        Some(Reading { value, is_cut_off: judge.doubts.is_longest_open(judge.history.now) })
    }),
    other("nodes_reached", "nodes reached", |judge, end| {
        Some(Reading::exact(judge.broadcasts.spread(&judge.cluster, end)?.reached))
    }),
    other("all_heard_ms", "until all have heard ms", |judge, end| {
        let spread = judge.broadcasts.spread(&judge.cluster, end)?;
        Some(Reading { value: millis(spread.wait), is_cut_off: spread.is_cut_off })
    }),
    about_leaders("elections", Measure::Elections, |judge, _| count(judge, Measure::Elections)),
    about_leaders("leaders", Measure::Leaders, |judge, _| count(judge, Measure::Leaders)),
    other("messages", Measure::Sent.words(), |judge, _| count(judge, Measure::Sent)),
    about_leaders("leaderless_ms", Measure::LeaderlessMs, |judge, end| {
        let total = SimSpan(judge.history.leaderless(end).map(|gap| gap.0).sum());
        Some(Reading { value: millis(total).floor(), is_cut_off: last_gap(judge, end) > SimSpan::ZERO })
    }),
    about_leaders("longest_leaderless_ms", Measure::LongestLeaderlessMs, |judge, end| {
        let longest = judge.history.longest_leaderless(end);
        let is_cut_off = longest > SimSpan::ZERO && last_gap(judge, end) == longest;
        Some(Reading { value: millis(longest).floor(), is_cut_off })
    }),
];

type Read = fn(&Judge, SimTime) -> Option<Reading>;

const fn about_leaders(name: &'static str, measure: Measure, read: Read) -> ClusterFigure {
    ClusterFigure { figure: Figure::number(name, measure.words()), read, is_about_leaders: true }
}

const fn other(name: &'static str, words: &'static str, read: Read) -> ClusterFigure {
    ClusterFigure { figure: Figure::number(name, words), read, is_about_leaders: false }
}

fn count(judge: &Judge, measure: Measure) -> Option<Reading> {
    Some(Reading::exact(judge.history.count(measure) as f64))
}

/// Returns how long nobody has led at the end of a run.
fn last_gap(judge: &Judge, end: SimTime) -> SimSpan {
    judge.history.leaderless(end).last().unwrap_or_default()
}
