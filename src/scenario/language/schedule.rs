//! The field `schedule`: a fixed order of events, as written in a scenario.

use super::explore::SyncsText;
use super::values::At;
use pessimist_node::SimSpan;
use serde::Deserialize;

/// The field `schedule`.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ScheduleText {
    /// The duration of a clock tick.
    pub tick: Option<SimSpan>,
    /// The time at which disk syncs complete.
    pub syncs: SyncsText,
    /// The steps, in order.
    pub steps: Vec<At<StepText>>,
}

/// A step of a schedule.
#[derive(Clone, Debug, Deserialize)]
#[allow(missing_docs, reason = "as in Choice")]
pub enum StepText {
    Deliver(MessageText),
    Duplicate(MessageText),
    Drop(MessageText),
    Expire(TimerText),
    Synced(SyncedText),
    Ask(At<String>),
    Crash(At<String>),
    /// A crash that this number of unsynced writes survives.
    Tear(At<String>, u32),
    Restart(At<String>),
    Tick(At<String>),
    /// A step, with the random choices that the node makes in it.
    Choose(Vec<u32>, Box<StepText>),
}

/// A message in flight.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MessageText {
    /// Its kind.
    pub kind: At<String>,
    /// Its sender.
    pub from: At<String>,
    /// Its receiver.
    pub to: At<String>,
    /// The number of the message among those that match, from 1.
    #[serde(default = "first")]
    pub nth: u32,
}

/// A running timer.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TimerText {
    /// Its node.
    pub node: At<String>,
    /// Its kind.
    pub timer: At<String>,
    /// The number of the timer among those that match, from 1.
    #[serde(default = "first")]
    pub nth: u32,
}

/// A disk sync in progress.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SyncedText {
    /// Its node.
    pub node: At<String>,
    /// Its number, from 1 for the oldest.
    #[serde(default = "first")]
    pub nth: u32,
}

fn first() -> u32 {
    1
}
