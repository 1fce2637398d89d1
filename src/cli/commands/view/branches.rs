//! Branches: runs that the user has changed in the debugger. Each comes from running the scenario again.
#![expect(clippy::disallowed_types, reason = "a file's modification time is wall-clock time")]

use crate::arguments::View;
use crate::commands::view::content::{mark, questions};
use crate::error::CliError;
use crate::invocation::invocation;
use crate::prepared_run::{PreparedRun, changes};
use pessimist_report::shown_violations;
use pessimist_scenario::{Registry, Scenario};
use pessimist_trace::{Digest, Lines};
use pessimist_tui::{Edit, Future, Futures};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// The user's manual actions on a run, carried out by running the scenario again.
pub struct BranchRunner<'a> {
    pub registry: &'a Registry,
    /// The run without manual actions.
    pub scenario: Scenario,
    pub view: &'a View,
    pub no_ask: bool,
    /// The folder for saved branches, or the reason why there is none.
    pub folder: Result<PathBuf, String>,
    /// The watched file and its last modification time.
    pub watched: Option<(PathBuf, Option<SystemTime>)>,
}

impl BranchRunner<'_> {
    fn made(&self, edits: &[Edit]) -> Result<PreparedRun, String> {
        let mut scenario = self.scenario.clone();
        for entry in edits.iter().flat_map(|edit| &edit.entries) {
            let with = scenario.with_entries(entry.list, std::slice::from_ref(&entry.text));
            scenario = with.map_err(|mistake| mistake.to_string())?;
        }
        let which = &self.view.which;
        PreparedRun::new(self.registry, scenario, &which.scenario, which.variant.as_deref()).map_err(said)
    }

    fn text(&self, edits: &[Edit]) -> Result<String, String> {
        let told: String =
            edits.iter().map(|edit| format!("// By hand after {}: {}.\n", edit.after, edit.words)).collect();
        let made = self.made(edits)?;
        Ok(format!("// A branch of {}\n{told}{}", made.called(), made.scenario.written()))
    }
}

impl Futures for BranchRunner<'_> {
    fn future(&self, edits: &[Edit]) -> Result<Future, String> {
        let made = self.made(edits)?;
        let opened = made.open(Lines::None).map_err(said)?;
        if opened.session.trace().is_empty() {
            return Err("this run has no events".to_owned());
        }
        Ok(Future {
            questions: if self.no_ask { Vec::new() } else { questions(&made, &opened) },
            violations: shown_violations(&made.scenario, &opened.judge).iter().map(mark).collect(),
            source: if edits.is_empty() { made.scenario.text().to_owned() } else { made.scenario.written() },
            session: opened.session,
        })
    }

    fn save(&self, edits: &[Edit], path: &str) -> Result<String, String> {
        if Path::new(path).exists() {
            return Err(format!("{path} already exists: nothing was saved; choose another name"));
        }
        let text = self.text(edits)?;
        std::fs::write(path, &text).map_err(|why| format!("{path}: {why}; nothing was saved"))?;
        // Reads the written file and runs it, to check that it reproduces the same run.
        let scenario = Scenario::parse(path, &text, None).map_err(|mistake| mistake.to_string())?;
        let saved = PreparedRun::new(self.registry, scenario, path, None).map_err(said)?;
        let digest = |made: &PreparedRun| {
            let opened = made.open(Lines::Digest(Digest::default())).map_err(said)?;
            Ok::<_, String>(opened.session.digest().unwrap_or_default().to_owned())
        };
        let (here, there) = (digest(&self.made(edits)?)?, digest(&saved)?);
        match here == there {
            true => Ok(format!("saved, digest {there}:  {}", invocation(&["run", path]))),
            false => Err(format!("{path} was saved, but its run differs: digest {there} instead of {here}")),
        }
    }

    fn keep(&self, edits: &[Edit], name: &str) -> Result<String, String> {
        let folder = self.folder.clone()?.join("branches");
        std::fs::create_dir_all(&folder).map_err(|why| format!("{}: {why}", folder.display()))?;
        let plain = |text: &str| text.replace(|letter: char| !letter.is_ascii_alphanumeric(), "-");
        let stem = plain(self.view.which.scenario.trim_end_matches(".ron"));
        // Files saved earlier, in this session or another, are never overwritten.
        let free = (1u32..).map(|number| folder.join(format!("{stem}-{}-{number}.ron", plain(name))));
        let path = free.into_iter().find(|path| !path.exists()).expect("there are enough numbers");
        std::fs::write(&path, self.text(edits)?).map_err(|why| format!("{}: {why}", path.display()))?;
        Ok(path.display().to_string())
    }

    fn watches(&self) -> bool {
        self.watched.is_some()
    }

    fn reloaded(&mut self) -> Option<Result<Future, String>> {
        let (path, before) = self.watched.as_mut()?;
        let now = written(path);
        if now == *before {
            return None;
        }
        *before = now;
        let made = match changes::made(self.registry, &self.view.which) {
            Ok(made) => made,
            Err(stop) => return Some(Err(said(stop))),
        };
        self.scenario = made.scenario;
        Some(self.future(&[]))
    }
}

/// Returns an error as text for the screen.
fn said(stop: CliError) -> String {
    match stop {
        CliError::Mistake(diagnostic) => diagnostic.to_string(),
        CliError::Message(_, text) => text,
    }
}

/// Returns the file to watch and its modification time.
pub fn watched(view: &View) -> Result<(PathBuf, Option<SystemTime>), CliError> {
    let path = PathBuf::from(&view.which.scenario);
    if !path.is_file() {
        let name = &view.which.scenario;
        return Err(CliError::usage(format!(
            "--watch works only with files; {name} is not a file\nto write a scenario file, see:  {}",
            invocation(&["help", "scenario"])
        )));
    }
    let written = written(&path);
    Ok((path, written))
}

fn written(path: &Path) -> Option<SystemTime> {
    std::fs::metadata(path).and_then(|about| about.modified()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Cli, arguments::Command};
    use clap::Parser;
    use pessimist_node::EventId;
    use pessimist_tui::Added;
    use std::sync::atomic::{AtomicU32, Ordering};

    static NUMBER: AtomicU32 = AtomicU32::new(0);

    /// Runs a closure with the manual actions on a run that these command line words select.
    fn with_hands<R>(words: &[&str], does: impl FnOnce(&BranchRunner<'_>, &Path) -> R) -> R {
        let cli = Cli::try_parse_from([&["pessimist", "view"], words].concat()).expect("it can be read");
        let Some(Command::View(view)) = cli.command else { panic!("it is view") };
        let registry = pessimist_registry::standard();
        let made = changes::made(&registry, &view.which).unwrap_or_else(|stop| panic!("{}", said(stop)));
        // Tests run in parallel, so each uses its own folder.
        let number = NUMBER.fetch_add(1, Ordering::Relaxed);
        let folder = std::env::temp_dir().join(format!("pessimist-hands-{}-{number}", std::process::id()));
        std::fs::create_dir_all(&folder).expect("it can be made");
        let (scenario, kept) = (made.scenario.clone(), Ok(folder.clone()));
        let hands =
            BranchRunner { registry: &registry, scenario, view: &view, no_ask: true, folder: kept, watched: None };
        let result = does(&hands, &folder);
        std::fs::remove_dir_all(&folder).expect("it is ours");
        result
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
            with_hands(words, |hands, folder| {
                let path = folder.join("mine.ron").display().to_string();
                let told = hands.save(&[crash()], &path).unwrap_or_else(|why| panic!("{words:?}: {why}"));
                assert!(told.starts_with("saved, digest "), "{told}");
                let again = hands.save(&[crash()], &path).unwrap_err();
                assert!(again.contains("already exists"), "{again}");
                let future = hands.future(&[crash()]).unwrap_or_else(|why| panic!("{why}"));
                assert!(future.source.contains("Crash(\"n2\")"), "{}", future.source);
            });
        }
    }

    #[test]
    fn saved_branches_are_not_overwritten() {
        with_hands(&["raft/leader-crash"], |hands, _| {
            let kept = || hands.keep(&[crash()], "branch 1").unwrap_or_else(|why| panic!("{why}"));
            let (one, other) = (kept(), kept());
            assert_ne!(one, other);
            assert_eq!(std::fs::read_to_string(one).ok(), std::fs::read_to_string(other).ok());
        });
    }

    #[test]
    fn impossible_actions_are_refused_with_a_reason() {
        with_hands(&["raft/leader-crash"], |hands, folder| {
            let mut edit = crash();
            edit.entries[0].text = "(at: \"300ms\", do: Crash(\"n9\"))".to_owned();
            let told = hands.future(&[edit]).err().unwrap_or_default();
            assert!(told.contains("n9"), "{told}");
            let nowhere = folder.join("no").join("such.ron").display().to_string();
            assert!(hands.save(&[crash()], &nowhere).unwrap_err().contains("nothing was saved"));
        });
    }
}
