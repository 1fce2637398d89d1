//! Looks for a livelock after a sample of a hunt's runs.
//!
//! A rest ends as soon as its goals are true, and in a livelock they are true again and again. So the calm ends miss it. The sample
//! has its own share of the events and makes no random draw, so it does not change the course of the hunt.

use super::find::{Confirmation, Find};
use super::plan::{Plan, Planned};
use crate::failure::{Purpose, Repeatable, Vigilance, is_lasting_goal, losses_after};
use pessimist_check::{Claim, Livelock};
use pessimist_node::SimTime;

/// The events of the hunt, as a multiple of those of the sample; the events that the sample has in advance; and the cost of writing
/// and reading a scenario, in events. All are our choice.
const HUNT_TO_SAMPLE: u64 = 30;
const ADVANCE: u64 = 5_000;
const OVERHEAD: u64 = 200;

/// The length of the run in which a find's end is chosen, as a multiple of the time of the first loss. Our choice: several periods.
const FIND_LENGTH: u64 = 4;

pub struct Livelocks<'a> {
    goals: Vec<&'a Claim>,
    /// The events of the sample so far, without those of the continuations.
    events: u64,
}

impl<'a> Livelocks<'a> {
    /// `claims` are those that the hunt checks at the end of a run.
    pub fn from_claims(claims: &[&'a Claim]) -> Self {
        Livelocks { goals: claims.iter().copied().filter(|claim| is_lasting_goal(claim)).collect(), events: 0 }
    }

    /// Returns whether the next run belongs to the sample.
    pub fn want_a_run(&self, events_of_hunt: u64) -> bool {
        !self.goals.is_empty() && self.events <= ADVANCE + events_of_hunt / HUNT_TO_SAMPLE
    }

    /// Lets the run of a plan go on. If it has a livelock, returns a run that ends at a moment at which the goal is lost.
    pub fn examine(&mut self, confirmation: &Confirmation<'_>, plan: &Plan) -> Option<Find> {
        let vigilance = if self.events == 0 { Vigilance::Thorough } else { Vigilance::Quick };
        self.events += OVERHEAD;

        let (scenario, runner) = confirmation.prepare(plan)?;
        let run = runner.judge(plan.seed).ok()?;
        self.events += u64::from(run.events);

        let repeatable = Repeatable { scenario: &scenario, runner: &*runner, seed: plan.seed };
        let mut goals = repeatable.goals_in_doubt((&run).into(), vigilance);
        goals.retain(|claim| self.goals.contains(claim));
        let livelock = repeatable.livelocks_among(&goals, (&run).into(), vigilance).pop()?;
        ending_at_a_loss(confirmation, plan, &livelock)
    }
}

/// A find is an ordinary run, whose messages have other delays than those of the continuation. So its losses have other times.
fn ending_at_a_loss(confirmation: &Confirmation<'_>, plan: &Plan, livelock: &Livelock) -> Option<Find> {
    let calm_from = confirmation.scenario.plan.until;
    let ending_at = |end: SimTime| Plan {
        seed: plan.seed,
        faults: [&plan.faults[..], &[Planned::Calm(calm_from), Planned::End(end)]].concat(),
    };

    let (_, runner) = confirmation.prepare(&ending_at(SimTime(livelock.lost_at.0.saturating_mul(FIND_LENGTH))))?;
    let run = runner.judge(plan.seed).ok()?;
    let lost_at = *losses_after(&run.judge, &livelock.claim, calm_from).last()?;
    confirmation.run_for(Purpose::Hunt, ending_at(lost_at)).1
}
