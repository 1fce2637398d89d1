//! The field `schedule`: a fixed order of events, as written in a scenario.

use super::explore::SyncsText;
use super::values::At;
use pessimist_node::SimSpan;
use serde::Deserialize;

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ScheduleText {
    pub tick: Option<SimSpan>,
    /// The time at which disk syncs complete.
    pub syncs: SyncsText,
    pub steps: Vec<At<StepText>>,
}

#[derive(Clone, Debug, Deserialize)]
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
    pub kind: At<String>,
    pub from: At<String>,
    pub to: At<String>,
    /// The number of the message among those that match, from 1.
    #[serde(default = "first")]
    pub nth: u32,
}

/// A running timer.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TimerText {
    pub node: At<String>,
    pub timer: At<String>,
    /// The number of the timer among those that match, from 1.
    #[serde(default = "first")]
    pub nth: u32,
}

/// A disk sync in progress.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SyncedText {
    pub node: At<String>,
    /// Its number, from 1 for the oldest.
    #[serde(default = "first")]
    pub nth: u32,
}

fn first() -> u32 {
    1
}
