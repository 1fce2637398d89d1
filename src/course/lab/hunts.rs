//! A test that is a hunt.

use super::feedback::{ENDS, saved_as};
use super::short_run::save_run;
use super::{FailureKind, Finding, Lab, ReplayMethod, cannot_be_run};
use pessimist_explore::hunt::{self, Find, Hunt};
use pessimist_explore::sweep::Trouble;
use pessimist_scenario::{Scenario, describe_skip};
use std::path::Path;

/// Number of the scenario's own runs before a hunt: our choice. They check the counts and deadlines, which a hunt leaves out.
const OWN_RUNS: u64 = 3;

impl Lab {
    /// Hunts for a failure within the fault model of a scenario, for about this number of steps.
    pub fn hunt(&self, file: &str, steps: u64) -> Result<(), Box<Finding>> {
        self.test_hunt(file, 0, steps).map(drop)
    }

    /// Returns the remarks on conditions that may have tested nothing.
    pub(super) fn test_hunt(&self, file: &str, seed: u64, steps: u64) -> Result<Vec<String>, Box<Finding>> {
        let scenario = self.load(file, None)?;
        let runner = self.prepare(&scenario)?;
        // The scenario's own crashes know no limit of nodes.
        if scenario.hunt_limits().is_none_or(|limits| limits.down.is_none()) {
            self.each_seed(file, seed..seed.saturating_add(OWN_RUNS))?;
        }
        self.announce(file, ReplayMethod::Hunt { seed });
        let run = format!("{file}, in a hunt");
        let failure = |headline: String| Box::new(Finding { run: run.clone(), headline, ..Finding::default() });
        let hunt = Hunt { seed, runs: u64::MAX, guided: true };
        let hunted =
            self.within(&run, || hunt::hunt(&self.registry, (&scenario, &*runner), hunt, steps, &|| true))?;
        let hunted = hunted.map_err(|trouble| match trouble {
            Trouble::Failed(why) => cannot_be_run(file, &why.to_string()),
            _ => failure("a run does not end".to_owned()),
        })?;

        // Another correct design may never send the message for which a fault waits, so only a fault without a node counts.
        let missing = hunted.missing_faults.iter().find(|(_, skip)| skip.found_no_node());
        let missing = missing.map(|(index, skip)| describe_skip(&scenario, *index, *skip));
        let unjudged = hunted.unjudged.first().map(|index| hunted.describe_unjudged(&scenario, *index));

        let kind = if unjudged.is_some() { FailureKind::NoVerdict } else { FailureKind::MissedPlot };
        match (hunted.find, unjudged.or(missing)) {
            (Some(find), _) => {
                self.explain_find(file, &find)?;
                Err(failure(find.counterexample.what))
            }
            (None, Some(lack)) if self.most_seeds == u64::MAX => Err(failure(lack).with_kind(kind)),
            (None, _) => Ok(hunted.doubts),
        }
    }

    /// Explains a find as the failure of a scenario that the student has, or can save.
    pub(super) fn explain_find(&self, file: &str, find: &Find) -> Result<(), Box<Finding>> {
        let claim = find.goal.map_or(ENDS.to_owned(), |goal| goal.wish(&find.scenario));
        let found = find.scenario.expecting(&claim).map_err(|mistake| cannot_be_run(file, &mistake.to_string()))?;
        let seed = found.plan.seed;
        let judged = self.prepare(&found)?.judge(seed);
        if self.is_exam {
            // The time limit may end this process before the explanation is complete.
            (self.last_words)(&Finding { headline: find.counterexample.what.clone(), ..Finding::default() });
            self.announce_failure(file, &found, judged.as_ref().ok(), &find.counterexample.what);
            return self.to_save(&saved_as(file), &self.smaller(&found, &judged).unwrap_or(found));
        }
        if self.effort == 0 {
            return self.judged_as("", &found, seed, judged);
        }
        let name = format!("{}-found", Path::new(file).file_stem().unwrap_or_default().display());
        let text = found.written();
        match save_run(&self.folder, &name, &text).ok().and_then(|path| Scenario::parse(&path, &text, None).ok()) {
            Some(saved) => self.judged_as("", &saved, seed, judged),
            None => self.to_save(&saved_as(file), &found),
        }
    }
}
