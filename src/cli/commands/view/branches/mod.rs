//! Branches: runs that the user has changed in the debugger. Each comes from running the scenario again.
mod kept;

use super::View;
use crate::error::CliError;
use crate::invocation::Invocation;
use crate::prepared_run::PreparedRun;
use crate::prepared_run::changes::prepare_with_changes;
use crate::watch::Watched;
use kept::{CHANGE, KeptBranch};
use pessimist_report::unfinished_run;
use pessimist_scenario::{BRANCH_HEADING, RecordedRun, Scenario, Work};
use pessimist_trace::files::add_file;
use pessimist_trace::{Digest, Lines};
use pessimist_tui::{Edit, Future, Futures, Running, Task};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// The user's manual actions on a run, carried out by running the scenario again.
pub struct BranchRunner<'a> {
    pub invocation: Invocation<'a>,
    /// The run without manual actions.
    pub scenario: Scenario,
    pub view: &'a View,
    pub no_ask: bool,
    /// The folder for saved branches, or the reason why there is none.
    pub folder: Result<PathBuf, String>,
    pub watched: Option<Watched>,
}

impl BranchRunner<'_> {
    fn prepare(&self, edits: &[Edit]) -> Result<PreparedRun, String> {
        if self.scenario.plan.schedule.is_some() && !edits.is_empty() {
            return Err("this run has a fixed order of events, so it cannot be changed".to_owned());
        }

        let mut scenario = self.scenario.clone();
        for entry in edits.iter().flat_map(|edit| &edit.entries) {
            let with = scenario.with_entries(entry.list, std::slice::from_ref(&entry.text));
            scenario = with.map_err(|mistake| mistake.to_string())?;
        }
        let which = &self.view.which;
        PreparedRun::new(&self.invocation, scenario, &which.scenario, which.variant.as_deref()).map_err(error_text)
    }

    /// Starts the program anew, and reads the scenario again. After a mistake in either, both stay as they were.
    fn reload(&mut self) -> Result<(), CliError> {
        let invocation = self.invocation.clone().start_program()?;
        self.scenario = prepare_with_changes(&invocation, &self.view.which)?.scenario;
        self.invocation = invocation;
        Ok(())
    }

    fn text(&self, edits: &[Edit]) -> Result<String, String> {
        let comments: String =
            edits.iter().map(|edit| format!("{CHANGE}{}: {}.\n", edit.after, edit.words)).collect();
        let prepared = self.prepare(edits)?;
        Ok(format!("{BRANCH_HEADING}{}\n{comments}{}", prepared.called(), prepared.scenario.written()))
    }
}

/// Runs a scenario on any thread. Unlike [`PreparedRun::open`] it prints nothing, because the debugger has the screen.
fn open(prepared: &PreparedRun, lines: Lines, work: &Work) -> Result<RecordedRun, String> {
    let runner = prepared.runner().ok_or("this run cannot be repeated")?;
    let opened = runner.open_to_panic(prepared.scenario.plan.seed, lines, &mut |events, _| work.reach(events));
    let opened = opened.map_err(|failure| failure.to_string())?;
    match unfinished_run(&prepared.scenario, Some(runner), &opened) {
        Some(why) => Err(why),
        None if opened.session.trace().is_empty() => Err("this run has no events".to_owned()),
        None => Ok(opened),
    }
}

impl Futures for BranchRunner<'_> {
    fn running(&self, edits: &[Edit]) -> Result<Running, String> {
        let prepared = self.prepare(edits)?;
        let asks = !self.no_ask;
        let is_changed = !edits.is_empty();
        Ok(Box::new(move |work| {
            let mut opened = open(&prepared, Lines::None, work)?;
            prepared.finish(&mut opened);
            let mut future = Future::new(&prepared.scenario, opened, prepared.runner(), asks);
            if is_changed {
                future.source = prepared.scenario.written();
            }
            Ok(future)
        }))
    }

    fn saving(&self, edits: &[Edit], path: &str) -> Result<Task<Result<String, String>>, String> {
        let text = self.text(edits)?;
        add_file(Path::new(path), &text).map_err(|why| match why.kind() {
            ErrorKind::AlreadyExists => format!("{path} already exists: nothing was saved; choose another name"),
            _ => format!("{path}: {why}; nothing was saved"),
        })?;
        // The written file is read and run, to check that it reproduces the same run.
        let runs = [self.prepare(edits)?, PreparedRun::from_text(&self.invocation, path, &text).map_err(error_text)?];
        let command = self.invocation.printer.command(&["run", path]);
        let path = path.to_owned();
        Ok(Box::new(move |work| {
            let digest = |prepared: &PreparedRun| {
                let opened = open(prepared, Lines::Digest(Digest::default()), work)?;
                Ok::<_, String>(opened.session.digest().unwrap_or_default().to_owned())
            };
            let (here, there) = (digest(&runs[0])?, digest(&runs[1])?);
            match here == there {
                true => Ok(format!("saved, digest {there}:  {command}")),
                false => Err(format!("{path} was saved, but its run differs: digest {there} instead of {here}")),
            }
        }))
    }

    fn keep(&self, edits: &[Edit], name: &str) -> Result<String, String> {
        let path = kept::keep(&self.folder.clone()?, &self.view.which.scenario, name, &self.text(edits)?)?;
        Ok(path.display().to_string())
    }

    fn kept_before(&self) -> Vec<(String, String)> {
        let branches = self.folder.iter().flat_map(|folder| kept::kept(folder, &self.view.which.scenario));
        let offer = |branch: KeptBranch| {
            let view = self.invocation.printer.command(&["view", &branch.path.display().to_string()]);
            (branch.changes.join("; "), view)
        };
        branches.map(offer).collect()
    }

    fn discard(&self, file: &str) {
        // A copy that stays is only offered once more.
        let _ = std::fs::remove_file(file);
    }

    fn watches(&self) -> bool {
        self.watched.is_some()
    }

    fn reloading(&mut self) -> Option<Result<Running, String>> {
        let watched = self.watched.as_mut()?;
        if !watched.has_changed() {
            return None;
        }
        if let Ok(now) = Watched::new(&self.invocation, &self.view.which.scenario) {
            watched.add(now);
        }
        Some(self.reload().map_err(error_text).and_then(|()| self.running(&[])))
    }
}

fn error_text(error: CliError) -> String {
    match error {
        CliError::Mistake(diagnostic) => diagnostic.to_string(),
        CliError::Message(_, text) => text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::arguments::{Arguments, Command};
    use clap::Parser;
    use pessimist_node::EventId;
    use pessimist_trace::files::PrivateFolder;
    use pessimist_tui::Added;

    /// Runs a closure with the manual actions on a run that these command line words select.
    fn with_branches<R>(words: &[&str], does: impl FnOnce(&BranchRunner<'_>, &Path) -> R) -> R {
        let parsed = Arguments::try_parse_from([&["pessimist", "view"], words].concat()).expect("it can be read");
        let Some(Command::View(view)) = parsed.command else { panic!("it is view") };
        let invocation = &Invocation::new(&pessimist_registry::standard(), None, parsed.color, None);
        let prepared =
            prepare_with_changes(invocation, &view.which).unwrap_or_else(|error| panic!("{}", error_text(error)));
        let temporary = PrivateFolder::with_files(&[]).unwrap();
        let folder = temporary.path();
        let (scenario, kept) = (prepared.scenario.clone(), Ok(folder.to_owned()));
        let branches = BranchRunner {
            invocation: invocation.clone(),
            scenario,
            view: &view,
            no_ask: true,
            folder: kept,
            watched: None,
        };
        does(&branches, folder)
    }

    fn run(branches: &BranchRunner<'_>, edit: Edit) -> Result<Future, String> {
        branches.running(&[edit])?(&Work::default())
    }

    /// Saves the branch in which n2 crashes.
    fn save(branches: &BranchRunner<'_>, path: &str) -> Result<String, String> {
        branches.saving(&[crash()], path)?(&Work::default())
    }

    fn crash() -> Edit {
        let text = "(at: \"300ms\", do: Crash(\"n2\"))".to_owned();
        let entries = vec![Added { list: "faults", text }];
        Edit { after: EventId(3), words: "n2 crashes".to_owned(), entries }
    }

    /// Uses the requested seed and variant instead of those in the file.
    #[test]
    fn a_saved_branch_replays_to_the_same_digest() {
        for words in [
            &["raft/leader-crash"][..],
            &["raft/leader-crash", "--seed", "7"],
            &["raft/nemesis", "--variant", "pre-vote-check-quorum", "--seed", "3"],
        ] {
            with_branches(words, |branches, folder| {
                let path = folder.join("mine.ron").display().to_string();
                let text = save(branches, &path).unwrap_or_else(|why| panic!("{words:?}: {why}"));
                assert!(text.starts_with("saved, digest "), "{text}");
                let again = save(branches, &path).unwrap_err();
                assert!(again.contains("already exists"), "{again}");
                let future = run(branches, crash()).unwrap_or_else(|why| panic!("{why}"));
                assert!(future.source.contains("Crash(\"n2\")"), "{}", future.source);
            });
        }
    }

    #[test]
    fn saved_branches_are_not_overwritten() {
        with_branches(&["raft/leader-crash"], |branches, _| {
            let kept = || branches.keep(&[crash()], "branch 1").unwrap_or_else(|why| panic!("{why}"));
            let (one, other) = (kept(), kept());
            assert_ne!(one, other);
            assert_eq!(std::fs::read_to_string(one).ok(), std::fs::read_to_string(other).ok());
        });
    }

    #[test]
    fn sessions_that_keep_a_branch_at_once_keep_all() {
        with_branches(&["raft/leader-crash"], |branches, folder| {
            let text = branches.text(&[crash()]).unwrap();
            let session = || (0..10).for_each(|_| drop(kept::keep(folder, "raft/leader-crash", "branch 1", &text)));
            std::thread::scope(|scope| (0..4).for_each(|_| drop(scope.spawn(session))));
            assert_eq!(branches.kept_before().len(), 40);
        });
    }

    #[test]
    fn kept_branches_are_offered_for_their_scenario_until_they_are_discarded() {
        with_branches(&["raft/leader-crash", "--seed", "7"], |branches, folder| {
            let file = branches.keep(&[crash()], "branch 1").unwrap();
            let view = branches.invocation.printer.command(&["view", &file]);
            assert_eq!(branches.kept_before(), [("e3: n2 crashes".to_owned(), view)]);
            assert!(kept::kept(folder, "raft/leader").is_empty());
            branches.discard(&file);
            assert_eq!(branches.kept_before(), []);
        });
    }

    #[test]
    fn impossible_actions_are_refused_with_a_reason() {
        with_branches(&["raft/leader-crash"], |branches, folder| {
            let mut edit = crash();
            edit.entries[0].text = "(at: \"300ms\", do: Crash(\"n9\"))".to_owned();
            let text = run(branches, edit).err().unwrap_or_default();
            assert!(text.contains("n9"), "{text}");
            let nowhere = folder.join("no").join("such.ron").display().to_string();
            assert!(save(branches, &nowhere).unwrap_err().contains("nothing was saved"));
        });
    }
}
