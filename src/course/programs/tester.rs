//! Runs one test of `pessimist test` in a student's folder.

use super::files::read_text;
use super::folder::program_sources;
use super::public_tests::PublicTest;
use super::rules::{changed_files, refusals, unneeded_code};
use super::snapshots::{Files, Snapshot};
use crate::assignments::How;
use crate::lab::predictions::compare_text;
use crate::lab::{Command, FailureKind, Finding, Hints, Lab, Passed, cannot_be_run, facts};
use crate::skeletons::test_list::{Rules, ScriptName, TEST_LIST, TestList};
use pessimist_check::Ruling;
use pessimist_node::FactKind;
use pessimist_program::Program;
use pessimist_scenario::Registry;
use std::path::Path;

/// Number of seeds with which a long sweep begins. Our choice: most mistakes show in nearly every run.
pub const FIRST_SEEDS: u64 = 2;

/// Runs tests in a student's folder.
pub struct Tester<'a> {
    /// The folder.
    pub folder: &'a Path,
    /// How much a failure explains.
    pub hints: Hints,
    /// The form of the commands in a finding.
    pub command: Command,
    /// Whether new and changed snapshots replace the accepted ones.
    pub accepts: bool,
}

/// The result of a test.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Tested {
    /// The test has passed.
    Passed,
    /// The test has passed, with this remark.
    Remarked(String),
    /// The test has passed, and its first snapshot waits in this file. Nothing was expected of it, so it is no failure.
    NewSnapshot(String),
    /// The run is correct, but differs from the prediction in this file.
    Mispredicted(String, Box<Finding>),
    /// The run is correct, but differs from its accepted snapshot.
    ChangedSnapshot(Box<Finding>),
    /// The scenario checks nothing, or a regression test can no longer tell whether its bug is there.
    NotJudged(Box<Finding>),
    /// The protocol or the scenario has a mistake, or a snapshot cannot be read or accepted.
    Failed(Box<Finding>),
}

impl Tested {
    /// Returns the ruling on the protocol. A test that fails because it has shown nothing has found no mistake.
    pub fn ruling(&self) -> Ruling {
        match self {
            Tested::Passed | Tested::Remarked(_) | Tested::NewSnapshot(_) => Ruling::Held,
            Tested::NotJudged(_) => Ruling::NothingToJudge,
            Tested::Failed(finding) if finding.kind == FailureKind::NoVerdict => Ruling::NothingToJudge,
            Tested::Failed(_) | Tested::Mispredicted(..) | Tested::ChangedSnapshot(_) => Ruling::Broken,
        }
    }

    /// Returns the failure, unless the test has passed.
    pub fn finding(&self) -> Option<&Finding> {
        match self {
            Tested::Passed | Tested::Remarked(_) | Tested::NewSnapshot(_) => None,
            Tested::Mispredicted(_, finding)
            | Tested::ChangedSnapshot(finding)
            | Tested::NotJudged(finding)
            | Tested::Failed(finding) => Some(finding),
        }
    }
}

impl Tester<'_> {
    /// Runs one test. A failure gets a short story only if `is_explained`, because that takes seconds.
    pub fn take(&self, program: &Program, test: &PublicTest, is_explained: bool) -> Tested {
        self.take_in(&self.lab(program, is_explained), test)
    }

    /// Runs one test of a folder that has no program, with the protocols of a registry.
    pub fn take_built_in(&self, registry: &Registry, test: &PublicTest) -> Tested {
        self.take_in(
            &Lab::new(registry.clone(), self.folder).with_command(self.command.clone()).with_hints(self.hints),
            test,
        )
    }

    /// Runs a short test, or the [first seeds](FIRST_SEEDS) of a long one. `None` if only the whole test can tell its result.
    pub fn begin(&self, program: &Program, test: &PublicTest, is_explained: bool) -> Option<Tested> {
        match test.how {
            How::Explore => None,
            How::Sweep(seeds) if seeds > 2 * FIRST_SEEDS && !test.has_conditions => {
                let tested = self.take_in(&self.lab(program, is_explained).with_most_seeds(FIRST_SEEDS), test);
                // Even if the scenario checks nothing, a later seed can make the program fail.
                matches!(tested, Tested::Failed(_)).then_some(tested)
            }
            How::Sweep(_) | How::Run => Some(self.take(program, test, is_explained)),
        }
    }

    fn lab(&self, program: &Program, is_explained: bool) -> Lab {
        let lab = Lab::for_program(program, self.folder, self.command.clone()).with_hints(self.hints);
        if is_explained { lab } else { lab.without_shrinking() }
    }

    fn take_in(&self, lab: &Lab, test: &PublicTest) -> Tested {
        let file = &test.scenario;
        if let Some(why) = &test.obstacle {
            return Tested::Failed(cannot_be_run(file, why));
        }
        if let Some(script) = ScriptName::parse(file) {
            return lab.script(script, test.how, 0).map_or_else(Tested::Failed, |()| Tested::Passed);
        }
        let tested = match (test.how, &test.prediction) {
            (_, Some((path, kinds))) => self.check_prediction(lab, file, path, kinds),
            (How::Sweep(_), None) if test.has_conditions && lab.has_promise(file) => {
                lab.check_conditions(file).map(|()| Tested::Passed)
            }
            (How::Explore, None) if test.has_conditions && lab.has_promise(file) => {
                lab.prove(file).map(|()| Tested::Passed)
            }
            (How::Run, None) if test.has_snapshot => self.check_snapshot(lab, file),
            (How::Run, None) => run_once(lab, file),
            (How::Sweep(seeds), None) => sweep(lab, file, seeds),
            (How::Explore, None) => search(lab, file, test.most_states),
        };
        tested.unwrap_or_else(Tested::Failed)
    }

    /// Returns what `grade` would say about sources that it refuses or replaces.
    pub fn refusals(&self) -> Vec<String> {
        let Ok((language, sources)) = program_sources(self.folder) else { return Vec::new() };
        let rules = self.rules();
        [refusals(&rules, language, &sources), changed_files(&rules, self.folder)].concat()
    }

    /// Returns what `grade` would note about code that it runs, but that can fail in its confinement.
    pub fn unneeded_code(&self) -> Vec<String> {
        let Ok((language, sources)) = program_sources(self.folder) else { return Vec::new() };
        unneeded_code(&self.rules(), language, &sources)
    }

    fn rules(&self) -> Rules {
        let list = read_text(&self.folder.join(TEST_LIST)).ok().and_then(|text| TestList::parse(&text).ok());
        list.unwrap_or_default().rules
    }

    fn check_prediction(
        &self,
        lab: &Lab,
        file: &str,
        path: &str,
        kinds: &[FactKind],
    ) -> Result<Tested, Box<Finding>> {
        let ran = lab.run(file, None)?;
        let text = read_text(&self.folder.join(path)).map_err(|error| about_file(path, "read", &error));
        Ok(match text.and_then(|text| compare_text(path, &text, &ran, &facts(&ran, kinds))) {
            Ok(()) => Tested::Passed,
            Err(finding) => {
                let next = vec![lab.command("view", file, "")];
                Tested::Mispredicted(path.to_owned(), Box::new(Finding { next, ..*finding }))
            }
        })
    }

    /// Runs a scenario with its own seed, and compares its snapshot. A run that fails has no snapshot, so it cannot be accepted.
    fn check_snapshot(&self, lab: &Lab, file: &str) -> Result<Tested, Box<Finding>> {
        let files = Files::new(self.folder, file);
        files.discard_pending();
        let ran = lab.run(file, None)?;
        let snapshot = Snapshot::from_trace(ran.opened.session.trace());
        let difference = match files.read().map_err(|error| about_file(&files.accepted, "read", &error))? {
            None if snapshot.is_empty() => return Ok(Tested::Passed),
            None => None,
            Some(accepted) => match snapshot.difference(&accepted) {
                None => return Ok(Tested::Passed),
                difference => difference,
            },
        };
        if self.accepts {
            files
                .write(&files.accepted, &snapshot)
                .map_err(|error| about_file(&files.accepted, "written", &error))?;
            return Ok(Tested::Remarked(format!("accepted {}", files.accepted)));
        }
        // The verdict must not depend on whether the folder can be written.
        let written = files.write(&files.pending, &snapshot);
        let unwritten = written.err().map(|error| format!("{} cannot be written: {error}", files.pending));
        let Some(difference) = difference else {
            return Ok(unwritten.map_or(Tested::NewSnapshot(files.pending), Tested::Remarked));
        };
        let pending = unwritten.unwrap_or_else(|| {
            format!("(lines with - were accepted, lines with + are new; the whole new run is in {})", files.pending)
        });
        let at = difference.event.map_or(String::new(), |event| format!(" --at {event}"));
        Ok(Tested::ChangedSnapshot(Box::new(Finding {
            run: ran.name,
            headline: format!("the run differs from {}, line {}", files.accepted, difference.line),
            details: difference.lines.into_iter().chain([pending]).chain(difference.version_note).collect(),
            next: vec![lab.command("view", file, &at)],
            ..Finding::default()
        })))
    }
}

fn run_once(lab: &Lab, file: &str) -> Result<Tested, Box<Finding>> {
    let (_, passed) = lab.run_and_retest(file, None)?;
    Ok(lab.unless_unchecked(file, passed)?.into())
}

fn sweep(lab: &Lab, file: &str, seeds: u64) -> Result<Tested, Box<Finding>> {
    let remarks = lab.test_seeds(file, 0..seeds)?;
    Ok(lab.unless_unchecked(file, Passed::with_remarks(remarks))?.into())
}

impl From<Passed> for Tested {
    fn from(passed: Passed) -> Self {
        match passed {
            Passed::Held(remark) => remark.map_or(Tested::Passed, Tested::Remarked),
            Passed::NotJudged(finding) => Tested::NotJudged(finding),
        }
    }
}

fn search(lab: &Lab, file: &str, most_states: Option<u64>) -> Result<Tested, Box<Finding>> {
    Ok(match lab.test_search(file, most_states)? {
        (_, None) => Tested::Passed,
        (_, Some(limit)) if most_states.is_some() => {
            Tested::Remarked(format!("{limit}; explore: (states: N) sets the limit"))
        }
        (_, Some(limit)) => Tested::Remarked(limit),
    })
}

fn about_file(path: &str, verb: &str, error: &std::io::Error) -> Box<Finding> {
    Box::new(Finding { run: path.to_owned(), headline: format!("cannot be {verb}: {error}"), ..Finding::default() })
}
