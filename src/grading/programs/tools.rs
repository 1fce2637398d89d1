//! The commands with which grading builds and starts a program in Python, JavaScript, Go or Java.

use crate::confinement::toolchains::{Toolchain, output};
use crate::confinement::{Access, Confinement, Stage};
use pessimist_course::assignment_folder::solution::write_program;
use pessimist_program::{Language, Launcher, go_cache};
use std::collections::BTreeMap;
use std::env::consts::EXE_SUFFIX;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::Arc;

/// Prints the name and the content of the file in which Python looks for the library's bytecode. The flag 1 in its header says that the
/// source need not be compared: <https://peps.python.org/pep-0552/>.
const COMPILE_LIBRARY: &str = "import importlib.util, marshal, sys; \
    code = compile(open('pessimist.py', 'rb').read(), 'pessimist.py', 'exec'); \
    name = f'pessimist.{sys.implementation.cache_tag}.pyc '.encode(); \
    sys.stdout.buffer.write(name + importlib.util.MAGIC_NUMBER + bytes([1]) + bytes(11) + marshal.dumps(code))";

/// The languages that have been found on this machine.
pub(super) struct Tools {
    pub confinement: Arc<Confinement>,
    /// By the name of the language.
    toolchains: BTreeMap<&'static str, Toolchain>,
    /// The name and the content of a file. Grading starts a program dozens of times, and the program cannot save this file itself.
    bytecode: Option<(String, Vec<u8>)>,
}

impl Tools {
    pub fn new(confinement: Arc<Confinement>) -> Self {
        Tools { confinement, toolchains: BTreeMap::new(), bytecode: None }
    }

    pub fn find(&mut self, language: Language) -> Result<(), String> {
        if !self.toolchains.contains_key(language.name()) {
            self.toolchains.insert(language.name(), Toolchain::find(language)?);
        }
        Ok(())
    }

    /// Compiles the library for Python, if that language has been found. Without its bytecode, programs only start more slowly.
    pub fn compile_python_library(&mut self) {
        self.bytecode = self.python_bytecode();
    }

    /// Returns the name of the file with the library's bytecode, and its content.
    fn python_bytecode(&self) -> Option<(String, Vec<u8>)> {
        let mut python = Command::new(&self.toolchain(Language::Python).ok()?.program);
        let folder = write_program(Language::Python, &[]).ok()?;
        let printed =
            output(python.args(["-I", "-S", "-c", COMPILE_LIBRARY]).current_dir(folder.path())).ok()?.stdout;
        let space = printed.iter().position(|byte| *byte == b' ')?;
        Some((String::from_utf8_lossy(&printed[..space]).into_owned(), printed[space + 1..].to_vec()))
    }

    /// Returns the interpreter for scripts; it is empty if Python was not needed.
    pub fn python(&self) -> String {
        self.toolchain(Language::Python).map_or(String::new(), |python| python.program.display().to_string())
    }

    fn toolchain(&self, language: Language) -> Result<&Toolchain, String> {
        self.toolchains.get(language.name()).ok_or_else(|| format!("{} was not found", language.name()))
    }

    /// Compiles the program in a folder, if its language needs that.
    pub fn build(&self, language: Language, folder: &Path) -> Result<Launcher, String> {
        let toolchain = self.toolchain(language)?;
        if let Some((name, bytecode)) = self.bytecode.as_ref().filter(|_| language == Language::Python) {
            let cache = folder.join("__pycache__");
            // Without the bytecode, the program only starts more slowly. A part of it would be an error.
            if fs::create_dir(&cache).and_then(|()| fs::write(cache.join(name), bytecode)).is_err() {
                _ = fs::remove_dir_all(&cache);
            }
        }

        let compiler = |build: &Path| {
            let access =
                Access::new(language.name(), Stage::Build, build).reading(&toolchain.files).reading(&[folder]);
            if language == Language::Java {
                let javac = toolchain.program.with_file_name(format!("javac{EXE_SUFFIX}"));
                return self.confinement.command(access, &javac);
            }
            let mut go = self.confinement.command(access.writing(&go_cache(build)), &toolchain.program);
            // A student's `go.mod` must not make Go download anything.
            go.envs([("GOTOOLCHAIN", "local"), ("GOPROXY", "off"), ("GOWORK", "off"), ("CGO_ENABLED", "0")]);
            go.env("GOMODCACHE", build.join("modules"));
            go
        };
        Launcher::from_path(folder, Some(&compiler))
    }

    /// Returns the command for a program of the assignment itself, which needs no confinement.
    pub fn trusted_words(&self, language: Language, launcher: &Launcher) -> Result<Vec<String>, String> {
        let command = launcher.command();
        let interpreter = self.toolchain(language)?.program.as_os_str();
        let program = if language == Language::Go { command.get_program() } else { interpreter };
        // Without the module `site`, the packages of this machine cannot be imported.
        let options = (language == Language::Python).then_some("-S".as_ref());
        let words = [program].into_iter().chain(options).chain(command.get_args());
        Ok(words.map(|word| word.display().to_string()).collect())
    }

    /// Returns the command for a submission, which reads its `folder` and writes only into `temporary`.
    pub fn confined_words(
        &self,
        language: Language,
        launcher: &Launcher,
        folder: &Path,
        temporary: &Path,
    ) -> Result<Vec<String>, String> {
        let mut words = self.trusted_words(language, launcher)?;
        if language == Language::Java {
            words.splice(1..1, ["-XX:-UsePerfData".to_owned(), format!("-Djava.io.tmpdir={}", temporary.display())]);
        }

        let access =
            Access::new(language.name(), Stage::Program, temporary).reading(&self.toolchain(language)?.files);
        let access = access.reading(&[folder]).reading(launcher.build_folder().as_slice());
        Ok([self.confinement.prefix(access), words].concat())
    }
}
