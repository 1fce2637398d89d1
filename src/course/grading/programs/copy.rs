//! The copy of a program that is graded: only its sources and our library, in a folder of its own.

use super::job::{Job, Server, command_line};
use crate::assignment_folder::Exam;
use crate::assignment_folder::solution::write_program;
use crate::assignments::How;
use crate::grading::exam::Task;
use crate::grading::grader::{Examinee, MainFile};
use crate::grading::sandbox::Ended;
use crate::lab::{FailureKind, Lab, SLOWER};
use crate::programs::folder::program_sources;
use crate::programs::tokens::statements;
use crate::similarity::SourceText;
use crate::skeletons::test_list::ScriptName;
use pessimist_program::{Language, Launcher, Program, Tool, python_itself};
use pessimist_trace::files::PrivateFolder;
use std::ops::RangeInclusive;
use std::path::{MAIN_SEPARATOR, Path};
use std::process::{Command, Stdio};
use std::sync::Arc;

const PYTHON_GUARD: &str = include_str!("guard.py");

/// The options with which Node.js refuses files and other processes: from version 22.13, and from version 20.
const NODE_GUARDS: [&str; 2] = ["--permission", "--experimental-permission"];

/// The programs of this machine that grading starts, and the exam that they get.
pub(super) struct Tools {
    pub server: Server,
    pub exam: Exam,
    python: String,
    node: String,
    node_guard: Option<&'static str>,
}

impl Tools {
    pub fn new(server: Vec<String>, patience: u64, exam: Exam) -> Self {
        Tools {
            server: Server { words: server, patience },
            exam,
            python: String::new(),
            node: String::new(),
            node_guard: None,
        }
    }

    /// Asks an interpreter for its path. Its command can be a script of a version manager, which needs the user's environment.
    pub fn find(&mut self, language: Language) -> Result<(), String> {
        match language {
            Language::Python => self.python = python_itself()?.display().to_string(),
            Language::JavaScript => {
                self.node = output(Command::new(Tool::Node.find()?).args(["-p", "process.execPath"]))?;
                let is_known = |option: &&str| output(Command::new(&self.node).args([option, "-p", "0"])).is_ok();
                self.node_guard = NODE_GUARDS.into_iter().find(is_known);
            }
            _ => {}
        }
        Ok(())
    }

    /// Puts the path of the interpreter into the command of a trusted program.
    pub fn replace_interpreter(&self, language: Language, words: &mut Vec<String>) {
        match language {
            Language::Python => drop(words.splice(..1, [self.python.clone(), "-S".to_owned()])),
            Language::JavaScript => words[0] = self.node.clone(),
            _ => {}
        }
    }
}

/// Returns the command that starts a program.
pub(super) fn words_of(launcher: &Launcher) -> Vec<String> {
    let command = launcher.command();
    [command.get_program()].into_iter().chain(command.get_args()).map(|word| word.display().to_string()).collect()
}

/// Runs a command of our own, and returns what it prints.
fn output(command: &mut Command) -> Result<String, String> {
    let name = command.get_program().display().to_string();
    let output = command.stdin(Stdio::null()).output().map_err(|error| format!("{name} cannot be run: {error}"))?;
    let [printed, errors] =
        [output.stdout, output.stderr].map(|bytes| String::from_utf8_lossy(&bytes).trim().to_owned());
    if output.status.success() { Ok(printed) } else { Err(format!("{name} failed ({}): {errors}", output.status)) }
}

fn guarded_python(python: &str, main: &str) -> Vec<String> {
    // Without the module `site`, the packages of this machine cannot be imported.
    [python, "-S", "-c", PYTHON_GUARD, main].map(str::to_owned).to_vec()
}

/// Starts a student's program as grading does, and runs a scenario that it has passed. Only that shows whether a module of Python belongs to
/// its standard library, or opens a file.
pub fn start_as_graded(folder: &Path, passed: Option<&str>) -> Result<(), String> {
    let (language @ Language::Python, sources) = program_sources(folder)? else { return Ok(()) };
    // A machine without a temporary folder is no mistake in the program.
    let Ok(copy) = write_program(language, &sources) else { return Ok(()) };
    let within = format!("{}{MAIN_SEPARATOR}", copy.path().display());
    let mut words =
        guarded_python(&Tool::Python.find()?.to_string_lossy(), &format!("{within}{}", language.main_file()));
    // Grading does not pass on PYTHONPATH.
    words.splice(1..1, ["-E", "-Xutf8"].map(str::to_owned));
    let started = Program::from_command(&command_line(&words)).map_err(|error| error.to_string());
    started
        .and_then(|program| passed.and_then(|file| error_in_run(&program, folder, file)).map_or(Ok(()), Err))
        .map_err(|error| {
            format!(
                "{}\nGrading has only Python's standard library, and the files that main.py imports.",
                error.replace(&within, "")
            )
        })
}

fn error_in_run(program: &Program, folder: &Path, file: &str) -> Option<String> {
    let lab = Lab::for_program(program, folder, Arc::new(|_, _, _| String::new()));
    if let Some(script) = ScriptName::parse(file) {
        return lab
            .without_shrinking()
            .script(script, How::Sweep(1), 0)
            .err()
            .filter(|it| it.kind == FailureKind::ProgramError)
            .map(|it| it.finding.details.join("\n"));
    }
    let scenario = lab.load(file, None).ok()?;
    lab.prepare(&scenario).ok()?.judge(scenario.plan.seed).err().map(|failure| failure.to_string())
}

/// A program that is known to start.
pub(super) struct CleanCopy<'a> {
    tools: &'a Tools,
    language: Language,
    /// The sources, the main file first.
    sources: Vec<SourceText>,
    folder: PrivateFolder,
    /// The command that starts it.
    words: Vec<String>,
    /// The owner of the compiled program.
    _compiled: Option<Launcher>,
}

impl<'a> CleanCopy<'a> {
    /// Writes the sources, compiles them if their language needs that, and starts the program once.
    pub fn start(tools: &'a Tools, language: Language, sources: Vec<SourceText>) -> Result<Self, String> {
        let folder = write_program(language, &sources)?;
        let (main, mut compiled) = (language.main_file(), None);
        let words: Vec<String> = match language {
            Language::Python => guarded_python(&tools.python, main),
            Language::JavaScript => {
                let readable = format!("--allow-fs-read={}", folder.path().join("*").display());
                let guard = tools.node_guard.into_iter().flat_map(|guard| [guard, &readable, "--no-warnings"]);
                // With `--graded`, the library accepts all that earlier ones have accepted, so that marks do not change.
                [tools.node.as_str()].into_iter().chain(guard).chain([main, "--graded"]).map(str::to_owned).collect()
            }
            _ => words_of(compiled.insert(Launcher::from_path(folder.path())?)),
        };
        let copy = CleanCopy { tools, language, sources, folder, words, _compiled: compiled };
        let ended = copy.ask(None, copy.patience())?;
        let started: Result<(), String> = serde_json::from_str(ended.printed.trim())
            .map_err(|_| format!("{main} does not start: it takes too long or needs too much memory"))?;
        started.map(|()| copy)
    }

    fn ask(&self, task: Option<String>, patience: u64) -> Result<Ended, String> {
        let task = task.map(|task| (self.tools.exam.clone(), task));
        let job = Job::Submission {
            name: self.language.main_file().to_owned(),
            words: self.words.clone(),
            python: self.tools.python.clone(),
            task,
        };
        let mut ended = self.tools.server.run(&job, self.folder.path(), patience)?;
        // The folder's name differs each time, and grades must not.
        let folder = serde_json::json!(format!("{}{MAIN_SEPARATOR}", self.folder.path().display())).to_string();
        ended.printed = ended.printed.replace(folder.trim_matches('"'), "");
        Ok(ended)
    }
}

impl Examinee for CleanCopy<'_> {
    fn patience(&self) -> u64 {
        self.tools.server.patience.saturating_mul(SLOWER)
    }

    fn run(&self, task: &Task, patience: u64) -> Result<Ended, String> {
        self.ask(Some(task.line()), patience)
    }

    fn code(&self) -> Vec<SourceText> {
        self.sources.clone()
    }

    fn main_file(&self) -> Option<MainFile> {
        let text = self.sources.first()?.1.clone();
        Some(MainFile { path: self.language.main_file(), statements: statements(self.language, &text), text })
    }

    fn without(&self, main: &MainFile, lines: &RangeInclusive<usize>) -> Option<Box<dyn Examinee + '_>> {
        let mut sources = self.sources.clone();
        // A block of Python cannot be empty.
        sources.first_mut()?.1 = main.replacing(lines, if self.language == Language::Python { "pass" } else { "" });
        Some(Box::new(CleanCopy::start(self.tools, self.language, sources).ok()?))
    }
}
