//! The report on a sweep or on merged parts.

use crate::arguments::Plain;
use crate::error::{CliError, Exit};
use crate::invocation::{invocation, words_of};
use crate::output::{counted, print};
use pessimist_explore::coverage::Reached;
use pessimist_explore::sweep::{Failing, Gap, Header, Part, Swept};
use serde_json::json;

/// Maximum number of failing seeds to print if a file contains them all, and of features that only one seed reached.
const TOLD: usize = 20;

/// The report on a sweep or on merged parts.
pub struct SweepReport<'a> {
    /// The parameters of the sweep.
    pub header: &'a Header,
    /// The results.
    pub swept: &'a Swept,
    /// Whether a file contains all failing seeds.
    pub in_file: bool,
}

impl SweepReport<'_> {
    /// Returns success if no seed failed and every expectation had something to judge in at least one seed.
    pub fn exit(&self) -> Exit {
        if self.swept.is_as_expected() { Exit::Met } else { Exit::Broken }
    }

    /// Prints the report.
    pub fn tell(&self, format: Plain) -> Result<(), CliError> {
        match format {
            Plain::Json => self.json(),
            Plain::Text => self.text(),
        }
    }

    /// Returns the range of seeds that were run, and the part.
    fn seeds(&self) -> String {
        let asked = self.header.asked();
        let part = if asked.part == Part::WHOLE { String::new() } else { format!(", part {}", asked.part) };
        // A complete sweep that stopped early has run only the first seeds.
        let end = if part.is_empty() { asked.seeds.start + self.swept.seeds } else { asked.seeds.end };
        format!("{}..{end}{part}", asked.seeds.start)
    }

    fn command(&self, seed: u64) -> String {
        let Header { scenario, variant, .. } = self.header;
        invocation(&words_of("run", scenario, variant.as_deref(), &seed.to_string()))
    }

    fn text(&self) -> Result<(), CliError> {
        let Swept { seeds, events, .. } = *self.swept;
        let failing: Vec<&Failing> = self.swept.failed().collect();
        let unjudged = (self.swept.failing.len() - failing.len()) as u64;
        let told = if self.in_file { TOLD } else { usize::MAX };
        for Failing { seed, what } in failing.iter().take(told) {
            print(&format!("seed {seed}  {what}\n  {}", self.command(*seed)))?;
        }
        if failing.len() > told {
            print(&format!("and {} more, listed in the file", counted((failing.len() - told) as u64, "seed")))?;
        }
        for Gap { claim, why, first, seeds: count } in self.swept.gaps() {
            let which = if count == seeds { "in every seed" } else { &format!("in {count} of {seeds} seeds") };
            print(&format!("NOTHING TO JUDGE {which}  {claim}: {why}\n  {}", self.command(first)))?;
        }
        let failed = failing.len() as u64;
        let apart = if unjudged == 0 { String::new() } else { format!(", {unjudged} with nothing to judge") };
        print(&format!(
            "{seeds} seeds ({}): {} as expected, {failed} not{apart}; {events} events",
            self.seeds(),
            seeds - failed - unjudged
        ))?;
        self.swept.reached.as_ref().map_or(Ok(()), |reached| self.reached(reached))
    }

    /// Prints the number of features that the seeds reached, and those that only one seed reached.
    fn reached(&self, reached: &Reached) -> Result<(), CliError> {
        print(&format!(
            "{} kinds of states and faults reached, no new one in the last {}",
            reached.len(),
            counted(self.swept.quiet, "seed")
        ))?;
        let once: Vec<_> = reached.once().collect();
        if !once.is_empty() {
            print(&format!("reached by one seed only: {}", once.len()))?;
        }
        for (feature, seed) in once.iter().take(TOLD) {
            print(&format!("  seed {seed:<6} {feature}"))?;
        }
        if once.len() > TOLD {
            print(&format!("  and {} more: --format json prints all", once.len() - TOLD))?;
        }
        Ok(())
    }

    fn json(&self) -> Result<(), CliError> {
        let Swept { seeds, events, failing, reached, quiet, .. } = self.swept;
        for one in failing {
            let Failing { seed, what } = one;
            let command = self.command(*seed);
            let unjudged: Vec<_> =
                one.unjudged().iter().map(|it| json!({"claim": it.claim, "why": it.why})).collect();
            print(&match unjudged.is_empty() {
                true => json!({"seed": seed, "failure": what, "command": command}).to_string(),
                false => json!({"seed": seed, "nothing_to_judge": unjudged, "command": command}).to_string(),
            })?;
        }
        let asked = self.header.asked();
        let (start, end) =
            (asked.seeds.start, if asked.part == Part::WHOLE { asked.seeds.start + seeds } else { asked.seeds.end });
        let failed = self.swept.failed().count();
        let mut told = json!({"seeds": [start, end], "runs": seeds, "failing": failed, "events": events});
        if failed < failing.len() {
            told["nothing_to_judge"] = json!(failing.len() - failed);
        }
        if asked.part != Part::WHOLE {
            told["part"] = json!([asked.part.number, asked.part.of]);
        }
        if let Some(reached) = reached {
            let once = reached.once().map(|(feature, seed)| json!({"feature": feature.to_string(), "seed": seed}));
            told["features"] = json!(reached.len());
            told["quiet"] = json!(quiet);
            told["once"] = once.collect();
        }
        print(&told.to_string())
    }
}
