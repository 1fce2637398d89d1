//! Runs the tests of an earlier part of a lab with the protocol of a later part. A hidden scenario names such parts in `inherits`.

use super::short_run::{FOLDER, save_run};
use super::{Finding, Lab, ReplayMethod, cannot_be_run};
use crate::assignments::{self, Assignment, How, Test};
use crate::skeletons::test_list::HIDDEN;
use pessimist_program::locked;
use pessimist_scenario::Scenario;
use std::ops::Range;

/// Returns the assignments whose tests a scenario inherits.
pub(crate) fn earlier_parts(scenario: &Scenario) -> Result<Vec<&'static Assignment>, String> {
    let find = |name: &String| {
        assignments::find(name).ok_or_else(|| {
            let accepted: Vec<&str> = assignments::listed_names().collect();
            format!("inherits: expected an assignment of ours, found {name:?}\naccepted: {}", accepted.join(" "))
        })
    };
    scenario.inherited_assignments().iter().map(find).collect()
}

impl Lab {
    /// Runs the tests that a scenario inherits, each with at most these seeds.
    pub(super) fn test_inherited(&self, heir: &Scenario, seeds: Range<u64>) -> Result<(), Box<Finding>> {
        // Neither the page nor a student's own scenario may reveal our hidden tests.
        if cfg!(target_family = "wasm") || !heir.name.starts_with(HIDDEN) {
            return Ok(());
        }

        for part in earlier_parts(heir).map_err(|why| cannot_be_run(&heir.name, &why))? {
            for test in part.exam {
                self.test_earlier(heir, part, test, seeds.clone())?;
            }
        }
        Ok(())
    }

    fn test_earlier(
        &self,
        heir: &Scenario,
        part: &Assignment,
        test: &Test,
        seeds: Range<u64>,
    ) -> Result<(), Box<Finding>> {
        let text = part.scenario(test.scenario).expect("an assignment in Rust has no scripts");
        let earlier = Scenario::parse(test.scenario, text, None).expect("our scenarios are valid");
        // Searches and hunts take long, and a later part has its own.
        if test.how == How::Explore || earlier.tree.field("hunt").is_some() {
            return Ok(());
        }

        let protocol = |scenario: &Scenario| format!("protocol: {}(", scenario.protocol.name);
        let text = text.replacen(&protocol(&earlier), &protocol(heir), 1);
        let name = format!("{}-{}", part.name, test.scenario.trim_end_matches(".ron").replace('/', "-"));
        let file = format!("{FOLDER}/{name}.ron");
        locked(&self.inherited).insert(file.clone(), text.clone());

        let result = match test.how {
            How::Sweep(count) => {
                let seeds = seeds.start..seeds.end.min(seeds.start.saturating_add(count));
                self.announce(&file, ReplayMethod::Sweep(seeds.clone()));
                self.each_seed(&file, seeds).map(drop)
            }
            _ => {
                self.announce(&file, ReplayMethod::Once);
                self.run(&file, None).map(drop)
            }
        };
        result.map_err(|mut failure| {
            failure.details.push(format!("inherited from {}: {}", part.name, test.name));
            // The commands of the finding need the file.
            if !self.is_exam && self.effort > 0 {
                _ = save_run(&self.folder, &name, &text);
            }
            failure
        })
    }
}
