//! Fails a test whose goal is true at the end only by chance.

use super::failures::seed_option;
use super::{Finding, Lab, name};
use pessimist_check::{Livelock, can_be_lost};
use pessimist_explore::{Repeatable, Vigilance};
use pessimist_scenario::{Runner, Scenario};

impl Lab {
    /// Fails if the nodes keep losing a goal when the run of this seed goes on. The run has passed its other checks.
    pub(super) fn refuse_livelock(
        &self,
        scenario: &Scenario,
        runner: &dyn Runner,
        seed: u64,
    ) -> Result<(), Box<Finding>> {
        if !scenario.expect.iter().any(|expectation| can_be_lost(&expectation.claim)) {
            return Ok(());
        }

        let repeatable = Repeatable { scenario, runner, seed };
        let find = || repeatable.livelocks((&runner.judge(seed).ok()?).into(), Vigilance::Thorough).pop();
        match self.within(&name(scenario, seed), find)? {
            Some(livelock) => Err(Box::new(self.describe_livelock(scenario, seed, &livelock))),
            None => Ok(()),
        }
    }

    fn describe_livelock(&self, scenario: &Scenario, seed: u64, livelock: &Livelock) -> Finding {
        let expected = scenario.expect.iter().filter(|expectation| expectation.claim == livelock.claim);
        let mut finding = Finding {
            headline: "the nodes keep reaching and losing their goal: that is a livelock".to_owned(),
            details: expected.map(|expectation| format!("expected  {}", expectation.text)).collect(),
            ..Finding::default()
        };
        finding.details.push(format!(
            "seen      true at the end, but false again at {} s, without any new fault or request",
            livelock.lost_at
        ));

        // The seeds of an exam are secret.
        if !self.is_exam {
            finding.run = name(scenario, seed);
            finding.next.push(self.command("run", &scenario.name, &seed_option(seed)));
        }
        finding
    }
}
