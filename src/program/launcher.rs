//! The commands that compile and start a program.

use crate::data::Read;
use crate::java::Jdk;
use crate::language::{Language, file_name};
use crate::leftovers::Started;
use crate::library::has_current_copy;
use crate::origins::SourceFolder;
use crate::process::PATIENCE;
use crate::text::printable;
use crate::tools::{Tool, command_file};
use pessimist_trace::files::PrivateFolder;
use std::any::Any;
use std::env;
use std::ffi::OsString;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;

/// The variables that an [isolated](Launcher::isolated) program gets from the user. Toolchains need them to start.
const KEPT_VARIABLES: [&str; 5] = ["PATH", "LD_LIBRARY_PATH", "DYLD_LIBRARY_PATH", "SystemRoot", PATIENCE];

/// The files that make an interpreter take the library from their own folder.
const START_PYTHON: (&str, &str) = ("start.py", include_str!("../../languages/python/start.py"));
const START_JAVASCRIPT: (&str, &str) = ("start.cjs", include_str!("../../languages/javascript/start.cjs"));

/// Returns the command of a compiler, without arguments, that writes into this folder. Grading gives one in place of `go` or `javac`.
pub type Compiler<'a> = &'a dyn Fn(&Path) -> Command;

/// A program that is ready to be started any number of times.
#[derive(Default)]
pub struct Launcher {
    /// Its name in messages.
    pub name: String,
    /// The folder of its main file, if that is known.
    pub folder: Option<SourceFolder>,
    words: Vec<OsString>,
    /// The folder with the compiled program, or with the library that replaces the program's copy.
    build: Option<PrivateFolder>,
    is_isolated: bool,
    /// The owners of further folders that the command needs.
    owners: Vec<Arc<dyn Any + Send + Sync>>,
}

impl Launcher {
    /// Prepares a command such as `python3 raft.py`.
    pub fn from_command(command: &str) -> Read<Launcher> {
        let words = split(command)?;
        let source = source_among(&words);
        let named = source.or(words.first()).ok_or("expected a command such as 'python3 raft.py', found none")?;
        let arguments = words[1..].iter().map(OsString::from);
        Ok(Launcher {
            name: file_name(named.as_ref()),
            folder: source.and_then(|source| SourceFolder::of_program(source.as_ref())),
            words: [command_file(&words[0]).into()].into_iter().chain(arguments).collect(),
            ..Launcher::default()
        })
    }

    /// Prepares a command that starts this main file as grading does: with no variable of the user but the [kept ones](kept_variables).
    pub fn isolated(main_file: &Path, words: &[String], owners: Vec<Arc<dyn Any + Send + Sync>>) -> Launcher {
        Launcher {
            name: file_name(main_file),
            folder: SourceFolder::of_program(main_file),
            words: words.iter().map(OsString::from).collect(),
            build: None,
            is_isolated: true,
            owners,
        }
    }

    /// Prepares a file or a folder with today's library, and compiles it if its language needs that.
    pub fn from_path(path: &Path, compiler: Option<Compiler>) -> Read<Launcher> {
        let file = main_file(path)?;
        let mut launcher =
            Launcher { name: file_name(&file), folder: SourceFolder::of_program(&file), ..Launcher::default() };
        launcher.words = match Language::from_file(&file) {
            Some(language @ (Language::Python | Language::JavaScript)) => launcher.interpret(language, &file)?,
            Some(Language::Go) => launcher.compile_go(&file, path.is_dir(), compiler)?,
            Some(Language::Java) => launcher.compile_java(&file, compiler)?,
            None => vec![file.into()],
        };
        Ok(launcher)
    }

    /// Keeps a folder until the launcher is dropped.
    pub(crate) fn keeping(mut self, folder: PrivateFolder) -> Launcher {
        self.owners.push(Arc::new(folder));
        self
    }

    /// Returns the command that starts one instance.
    pub fn command(&self) -> Command {
        let mut command = Command::new(&self.words[0]);
        command.args(&self.words[1..]);
        if self.is_isolated {
            command.env_clear().envs(kept_variables());
        }
        command
    }

    /// Returns the folder with the compiled program or the library, if it has one.
    pub fn build_folder(&self) -> Option<&Path> {
        self.build.as_ref().map(PrivateFolder::path)
    }

    /// Names the call without which a program ends at once, if its language is known.
    pub(crate) fn start_advice(&self) -> Option<String> {
        let (place, call) = match Language::from_file(Path::new(&self.name))? {
            Language::Python | Language::JavaScript => ("Its last line", "run(..)"),
            Language::Go => ("Its function main", "Run(..)"),
            Language::Java => ("Its method main", "Pessimist.run(..)"),
        };
        Some(format!("{place} must call {call}, which hands your nodes to Pessimist."))
    }

    /// Returns the command for a program in Python or JavaScript.
    fn interpret(&mut self, language: Language, file: &Path) -> Read<Vec<OsString>> {
        let folder = file.parent().unwrap_or(file);
        let is_python = language == Language::Python;

        let mut words: Vec<OsString> = vec![if is_python { Tool::Python } else { Tool::Node }.find()?.into()];
        if !has_current_copy(language, folder) {
            let start = if is_python { START_PYTHON } else { START_JAVASCRIPT };
            let build = self.create_build_folder(&[start, language.library()])?;
            if !is_python {
                words.push("--require".into());
            }
            words.push(build.join(start.0).into());
        }

        words.push(file.into());
        Ok(words)
    }

    fn compile_go(&mut self, file: &Path, is_folder: bool, compiler: Option<Compiler>) -> Read<Vec<OsString>> {
        let build = self.create_build_folder(&[Language::Go.library()])?;
        let go = match compiler {
            Some(compiler) => compiler(&build),
            None => Command::new(Tool::Go.find()?),
        };
        let program = crate::go::compile(go, file, is_folder, &build).map_err(|why| self.refusal(&why))?;
        Ok(vec![program.into()])
    }

    fn compile_java(&mut self, file: &Path, compiler: Option<Compiler>) -> Read<Vec<OsString>> {
        let jdk = Jdk::find()?;
        let build = self.create_build_folder(&[Language::Java.library()])?;
        jdk.compile(file, &build, compiler).map_err(|why| self.refusal(&why))?;
        Ok(jdk.command(file, &build))
    }

    fn create_build_folder(&mut self, files: &[(&str, &str)]) -> Read<PathBuf> {
        Ok(self.build.insert(PrivateFolder::with_files(files)?).path().to_owned())
    }

    fn refusal(&self, why: &str) -> String {
        format!("{} does not compile:\n  {}", self.name, printable(why))
    }
}

/// Returns the absolute path of the file that starts the program in this file or folder.
fn main_file(path: &Path) -> Read<PathBuf> {
    let shown = path.display();
    let file = match Language::in_folder(path)[..] {
        [language] => path.join(language.main_file()),
        [one, other, ..] => {
            return Err(format!("{shown} has both {} and {}; name one of them", one.main_file(), other.main_file()));
        }
        [] if path.is_dir() => {
            let accepted: Vec<&str> = Language::ALL.iter().map(|language| language.main_file()).collect();
            return Err(format!("{shown} contains no program; expected one of the files {}", accepted.join(" ")));
        }
        [] if !path.exists() => return Err(format!("there is no file or folder {shown}")),
        [] => path.to_owned(),
    };

    // An absolute path is not looked up as a command, and cannot be taken for an option.
    std::path::absolute(file).map_err(|error| format!("{shown} cannot be opened: {error}"))
}

/// Iterates over the user's variables that an isolated program gets.
pub fn kept_variables() -> impl Iterator<Item = (&'static str, OsString)> {
    KEPT_VARIABLES.into_iter().filter_map(|name| Some((name, env::var_os(name)?)))
}

/// Gives a command the same locale on all machines. Without UTF-8, Java cannot name a file with an accent.
pub(crate) fn with_fixed_locale(command: &mut Command) -> &mut Command {
    command.env("LC_ALL", "C.UTF-8")
}

/// Runs a command, such as a compiler, to its end. If it fails, the error has its messages.
pub(crate) fn finish(command: &mut Command) -> Read<()> {
    with_fixed_locale(command).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::piped());
    let mut started = Started::spawn(command)?;
    let mut errors = Vec::new();
    _ = started.child.stderr.take().map(|mut stderr| stderr.read_to_end(&mut errors));
    match started.wait() {
        Ok(status) if status.success() => Ok(()),
        _ => Err(String::from_utf8_lossy(&errors).into_owned()),
    }
}

/// Returns the last word of a command that names a source file.
pub(crate) fn source_among(words: &[String]) -> Option<&String> {
    words.iter().rev().find(|word| Language::from_file(word.as_ref()).is_some())
}

/// Splits a command into words at spaces outside of quotes.
pub fn split(command: &str) -> Read<Vec<String>> {
    let (mut words, mut word, mut quote) = (Vec::new(), None::<String>, None);
    for letter in command.chars() {
        match (letter, quote) {
            ('\'' | '"', None) => {
                quote = Some(letter);
                word.get_or_insert_default();
            }
            (_, Some(open)) if open == letter => quote = None,
            (_, None) if letter.is_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(letter),
        }
    }
    match quote {
        Some(quote) => Err(format!("expected a second {quote} in the command {command}")),
        None => Ok(words.into_iter().chain(word).collect()),
    }
}
