//! The evidence for a mark: the code as it was graded, and the run in which each test has failed.
//!
//! The folder of marks gets both as files, with commands that replay the failures. So the commands need neither the secret nor the
//! assignment, and still work if the submission is in a zip, or is replaced later. No format of the marks has any of this, because
//! students get those.

use super::confinement::{CONFINED, FOR_REPLAY};
use super::gradebook::{Gradebook, Marked};
use super::grader::Examinee;
use pessimist_course::SourceText;
use pessimist_course::assignments::heading;
use pessimist_course::handing_in::data::{Data, is_named_in, smallest};
use pessimist_course::handing_in::replays::{REPLAY_FOLDER, REPLAYS};
use pessimist_course::lab::proofs::{CONDITIONS, PROGRAM_CONDITIONS};
use pessimist_course::lab::{Replay, ReplayMethod};
use pessimist_program::Language;
use pessimist_trace::{count_of, shown};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The crate in which the teacher builds submissions in Rust. No submission's name begins with a dot.
const CRATE: &str = "replays/.crate";

/// Maximum size in bytes of the files in a submission's evidence that its code does not name. Our choice: the record has them for the
/// whole class.
const MOST_DATA: u64 = 256 << 10;

const INTRODUCTION: &str = "\
# Only for you: this file and the folder replays have hidden scenarios and secret seeds, which are the same for all students.
# Each command replays a failed test with the code as it was graded. Run it in this folder. For the debugger, write view for run.
# A student's code is confined as in grading, as long as it stays in the folder replays.
";

/// The evidence for each mark, by the name of its submission.
pub type ClassEvidence = BTreeMap<String, Evidence>;

/// The things that show why a submission has failed its tests. It is empty if none has failed.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Evidence {
    /// The sources that were tested, without our library.
    pub(crate) code: Vec<SourceText>,
    /// The other files that the code names, and the smallest further ones. Records up to version 0.8.0 have none.
    #[serde(default, skip_serializing_if = "Data::is_empty")]
    data: Data,
    /// The replay of each failed test, by its index in the exam.
    pub(crate) replays: BTreeMap<usize, Replay>,
}

impl Evidence {
    pub(crate) fn new(examinee: &dyn Examinee, replays: BTreeMap<usize, Replay>) -> Evidence {
        if replays.is_empty() {
            return Evidence::default();
        }

        let code = examinee.code();
        let is_named = |path: &str| code.iter().any(|(_, text)| is_named_in(text, path));
        let (mut data, others): (Data, Data) = examinee.data().into_iter().partition(|(path, _)| is_named(path));
        data.extend(smallest(others.into_iter().map(|file| (file.1.len() as u64, file)), MOST_DATA));
        Evidence { code, data, replays }
    }

    /// Returns `None` for a crate.
    fn language(&self) -> Option<Language> {
        let has_main_file = |language: &Language| self.code.iter().any(|(path, _)| path == language.main_file());
        Language::ALL.iter().copied().find(has_main_file)
    }

    fn is_crate(&self) -> bool {
        !self.code.is_empty() && self.language().is_none()
    }

    /// Returns the files of a submission's folder in [`REPLAY_FOLDER`].
    fn files(&self) -> Data {
        let mut files = self.data.clone();
        let library = self.language().map(Language::library);
        for (path, text) in self.code.iter().map(|(path, text)| (&path[..], &text[..])).chain(library) {
            files.insert(path.to_owned(), text.into());
        }
        for (test, replay) in &self.replays {
            files.insert(scenario_name(*test, replay), replay.scenario.clone().into());
        }
        files
    }

    /// Returns the command that replays a test, if these files are in `folder`.
    fn command(&self, folder: &str, test: usize, replay: &Replay) -> String {
        let within = |path: &str| quoted(&format!("{folder}/{path}"));
        let conditions = within(if self.is_crate() { CONDITIONS } else { PROGRAM_CONDITIONS });
        let words = words(&replay.method, &within(&scenario_name(test, replay)), &conditions);
        if !self.is_crate() {
            return format!("pessimist {words} --program {}", quoted(folder));
        }

        // All submissions share one crate, so that its libraries are built once.
        let runner = format!("--config \"target.'cfg(all())'.runner='pessimist {CONFINED} {FOR_REPLAY}'\"");
        format!("cp -R {} {CRATE} && cargo run {runner} --manifest-path {CRATE}/Cargo.toml -- {words}", within("src"))
    }
}

/// Returns [`REPLAYS`], and the files that its commands need.
pub fn replay_files(book: &Gradebook, evidence: &ClassEvidence) -> BTreeMap<String, Vec<u8>> {
    let mut text = format!("# {}\n#\n{INTRODUCTION}", shown(&heading(book.assignment)));
    if evidence.values().any(Evidence::is_crate) {
        text += "\n# Before the first command for a submission in Rust, create the crate in which it is built:\n";
        text += &format!("pessimist new {CRATE} --assignment {}\n", quoted(book.assignment.name));
    }

    // The members of a team share a submission.
    let marks = book.entries.iter().map(|entry| &entry.marked);
    let by_name: BTreeMap<&str, &Marked> = marks.map(|marked| (marked.name.as_str(), marked)).collect();

    let mut files = Data::new();
    for (name, marked) in by_name {
        let folder = format!("{REPLAY_FOLDER}/{name}");
        let evidence = evidence.get(name);
        text += &section(book, marked, &folder, evidence);
        for (path, content) in evidence.map(Evidence::files).unwrap_or_default() {
            files.insert(format!("{folder}/{path}"), content);
        }
    }
    files.insert(REPLAYS.to_owned(), text.into());
    files
}

/// Returns each failed test of a submission, with its command. All other lines are comments for a shell.
fn section(book: &Gradebook, marked: &Marked, folder: &str, evidence: Option<&Evidence>) -> String {
    let tested = marked.each(book.assignment).take(marked.outcomes.len());
    let mut text = String::new();
    for (index, taken) in tested.enumerate().filter(|(_, taken)| !taken.is_passed) {
        let replay = evidence.and_then(|evidence| evidence.replays.get(&index));
        let failure = replay.and_then(|replay| replay.failure.as_deref());
        let failure = failure.or(taken.found.lines().next()).unwrap_or(taken.state);
        let command = match (evidence, replay) {
            (Some(evidence), Some(replay)) => evidence.command(folder, index, replay),
            (Some(_), None) => "# This test has left no run to replay.".to_owned(),
            (None, _) => "# This mark is from an earlier version. For a command, grade it again.".to_owned(),
        };

        let test = taken.test;
        let points = count_of(test.points as usize, "point");
        let title = format!("{}, {points} lost: {} ({})", marked.name, test.name, test.scenario);
        text += &format!("\n# {}\n# {}\n{command}\n", shown(&title), shown(failure));
    }
    text
}

/// Returns the arguments of `pessimist`. `conditions` is the student's file for a proof.
fn words(method: &ReplayMethod, scenario: &str, conditions: &str) -> String {
    match method {
        ReplayMethod::Once => format!("run {scenario}"),
        ReplayMethod::Run { seed, most_events: None } => format!("run {scenario} --seed {seed}"),
        ReplayMethod::Run { seed, most_events: Some(events) } => {
            format!("run {scenario} --seed {seed} --set events={events}")
        }
        ReplayMethod::Sweep(seeds) => format!("sweep {scenario} --seeds {}..{}", seeds.start, seeds.end),
        ReplayMethod::Hunt { seed } => format!("hunt {scenario} --seed {seed}"),
        ReplayMethod::Search => format!("explore {scenario}"),
        ReplayMethod::Walks { count, steps } => {
            format!("explore {scenario} --manner walk --walks {count} --max-depth {steps}")
        }
        ReplayMethod::Prove => format!("prove {scenario} --file {conditions}"),
    }
}

/// Returns a name such as `7-nemesis.ron`. Two tests can have the same scenario, so it begins with the test's number.
fn scenario_name(test: usize, replay: &Replay) -> String {
    /// Maximum number of characters that the name takes from the test's file.
    const LONGEST: usize = 60;
    let name = replay.file.rsplit('/').next().unwrap_or_default();
    let stem = name.chars().take_while(|letter| letter.is_alphanumeric() || "-_".contains(*letter));
    format!("{}-{}.ron", test + 1, stem.take(LONGEST).collect::<String>())
}

/// Quotes a word in the same way on all systems, because the marks must not depend on the machine that writes them.
fn quoted(word: &str) -> String {
    if word.chars().all(|letter| letter.is_alphanumeric() || "/._-".contains(letter)) {
        word.to_owned()
    } else if word.contains(['"', '$', '`', '\\', '!']) {
        format!("'{}'", word.replace('\'', r"'\''"))
    } else {
        format!("\"{word}\"")
    }
}
