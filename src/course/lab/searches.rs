//! The search of a test. If it stops at its limit of states or steps, random walks go on beyond that limit, and the test says so.

use super::{Explored, FailureKind, Finding, Lab, ReplayMethod};
use pessimist_explain::Standing;
use pessimist_explore::{
    Ended, Limits, Options, Report, SearchStrategy, Searched, add_ignored_arrivals, has_judged_nothing, limits_of,
    marks_in, search,
};
use pessimist_kernel::search::{Flaw, Space};
use pessimist_scenario::{Exploration, step_told};
use pessimist_trace::grouped;
use std::io::Write;

/// The number of walks in each round, and the most steps of each. A further round follows only if a goal is still missing. Our choice: the
/// first takes a fraction of the search's time and goes ten times as deep, and the second is for a distant goal.
const ROUNDS: [Walks; 4] = [
    Walks { count: 100, steps: 150 },
    Walks { count: 20, steps: 1500 },
    Walks { count: 380, steps: 150 },
    Walks { count: 1500, steps: 150 },
];

#[derive(Clone, Copy, Default)]
struct Walks {
    count: u64,
    steps: u32,
}

impl Lab {
    /// Searches every order of events in a small scenario.
    pub fn explore(&self, file: &str) -> Result<Explored, Box<Finding>> {
        let (explored, limit) = self.test_search(file, None)?;
        if let Some(limit) = limit {
            // The test runner hides what `eprintln!` prints in a test that passes.
            _ = writeln!(std::io::stderr(), "note: the search of {file} has tried {limit}");
        }
        Ok(explored)
    }

    /// Like [`Lab::explore`], and returns the limit that it has reached, in words. `most_states` is a limit that the scenario's author
    /// has not chosen, so a goal beyond it is no failure.
    pub(crate) fn test_search(
        &self,
        file: &str,
        most_states: Option<u64>,
    ) -> Result<(Explored, Option<String>), Box<Finding>> {
        let scenario = self.load(file, None)?;
        let runner = self.prepare(&scenario)?;
        let (exploration, cluster) = (&scenario.exploration, &scenario.plan.cluster);
        let run = if self.is_known(file) { file.to_owned() } else { String::new() };
        let next_steps = |options: &str| match self.is_known(file) {
            true => vec![self.command("explore", file, options)],
            false => self.to_search(file, &scenario, options),
        };
        let found_wrong = |headline: String, details: Vec<String>| Finding {
            run: run.clone(),
            headline,
            details,
            next: next_steps(""),
            ..Finding::default()
        };
        let unsearchable =
            |details| found_wrong("cannot be searched".to_owned(), details).with_kind(FailureKind::NoVerdict);
        let space = runner.space(&exploration.bounds, &exploration.wanted);
        let mut space = space.map_err(|why| unsearchable(vec![scenario.refused_search(why).to_string()]))?;
        let limits = Limits { states: most_states.unwrap_or(exploration.states), ..limits_of(exploration) };
        let options = Options { limits, ..Options::plain() };
        let marks = marks_in(exploration);
        let report = search(space.as_mut(), SearchStrategy::Breadth, marks, &options, &mut |_| true);
        let continued = report.and_then(|report| match report.ended {
            Ended::States(_) | Ended::Depth(_) => walk_on(space.as_mut(), exploration, report),
            _ => Ok((report, Walks::default())),
        });
        let (mut report, Walks { count: walks, steps }) = continued.map_err(|flaw| {
            let details = flaw.words(cluster).lines().map(str::to_owned).collect();
            found_wrong("the search cannot give a valid result".to_owned(), details)
                .with_kind(FailureKind::FailedSearch)
        })?;
        if let Some(mistake) = space.unknown_name() {
            return Err(unsearchable(mistake.lines().map(str::to_owned).collect()));
        }
        add_ignored_arrivals(&scenario, &*runner, &mut report);

        let searched = Searched { exploration, report: &report };
        let limit = (walks > 0 && report.found.is_none()).then(|| {
            format!("only the first {} states, and {} random walks", grouped(report.states), grouped(walks))
        });
        let is_cut_short = most_states.is_some() && limit.is_some();
        let limit =
            limit.map(
                |limit| if has_judged_nothing(searched) { format!("{limit}, and has judged nothing") } else { limit },
            );
        if searched.is_as_expected() || is_cut_short {
            return Ok((Explored { states: report.states }, limit));
        }
        let broken: Vec<String> = searched
            .verdicts()
            .into_iter()
            .filter(|verdict| verdict.standing == Standing::Broken)
            .map(|verdict| verdict.text)
            .collect();
        let headline = broken.first().cloned().unwrap_or_else(|| "an expectation is not met".to_owned());
        let way = report.found.iter().flat_map(|found| &found.schedule.steps);
        let story = way.map(|step| step_told(step, cluster)).collect();
        let title = format!("The shortest way there, among {} visited states", grouped(report.states));
        let mut finding = Finding {
            story,
            told: title,
            question: self.question(),
            ..found_wrong(headline, broken.into_iter().skip(1).collect())
        };
        finding.details.extend(limit.map(|limit| format!("The search has tried {limit}.")));
        if walks > 0 && report.found.is_some() {
            finding.told = format!("A random walk there, after a search of {} states", grouped(report.states));
            finding.next = next_steps(&format!(" --manner walk --walks {walks} --max-depth {steps}"));
            self.announce(file, ReplayMethod::Walks { count: walks, steps });
        }
        self.add_found_run(&scenario, searched, &mut finding);
        Err(finding.into())
    }
}

/// Continues a search that has reached its limit. Returns the joint report, the number of all walks, and the length of the last ones.
fn walk_on(space: &mut dyn Space, exploration: &Exploration, mut report: Report) -> Result<(Report, Walks), Flaw> {
    let marks = marks_in(exploration);
    let mut done = Walks::default();
    for Walks { count: walks, steps } in ROUNDS {
        let options = Options { limits: Limits { depth: Some(steps), ..Limits::NONE }, ..Options::plain() };
        let walked = search(space, SearchStrategy::Walk { walks, seed: done.count }, marks, &options, &mut |_| true)?;
        done = Walks { count: done.count + walks, steps };
        report.met |= walked.met;
        report.found = walked.found;
        report.unjudged_invariants = walked.unjudged_invariants;
        // Walks that never reach a goal and never end say nothing about the goals of every run.
        if report.found.is_some() || report.met & marks.eventually == marks.eventually {
            report.ended = walked.ended;
        }
        if report.found.is_some() || (Searched { exploration, report: &report }).is_as_expected() {
            break;
        }
    }
    Ok((report, done))
}
