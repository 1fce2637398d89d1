//! Has the operating system confine a submission, while it is built and while it runs.
//!
//! A process can only confine itself. So `grade` and `test` start a submission as `pessimist --confined ACCESS COMMAND..`. That process gives up its
//! rights, and then becomes the command. Nothing that it does later can bring the rights back.

#[cfg(all(target_os = "linux", target_pointer_width = "64"))]
mod linux;
pub(super) mod toolchains;

use pessimist_course::handing_in::replays::REPLAY_FOLDER;
use pessimist_program::locked;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Mutex;

/// The first argument of a process that must call [`become_confined`].
pub const CONFINED: &str = "--confined";

/// The word after [`CONFINED`] with which a teacher replays a crate in the folder of marks.
pub(super) const FOR_REPLAY: &str = "replay";

/// The beginnings of the names of the variables that a compiler keeps. A source could copy any other one, such as a token, into its program.
const COMPILER_VARIABLES: &str = "PATH LD_LIBRARY_PATH CARGO_PKG_ CARGO_CRATE_NAME CARGO_MANIFEST_DIR CARGO_MAKEFLAGS \
                                  GOCACHE GOTMPDIR GOTOOLCHAIN GOMODCACHE GOPROXY GOWORK CGO_ENABLED LANG LC_ALL SDKROOT";

/// Maximum memory that a program in another language than Rust can write to, in bytes: our choice, twice the heap that Java gets.
#[cfg(unix)]
const PROGRAM_MEMORY: u64 = 2 << 30;

/// The name that stands for all languages.
const ALL: &str = "";

/// The confinement of all submissions of a grading.
pub struct Confinement {
    /// The files and folders that no submission may read, even if they lie in a toolchain or in `/usr`.
    secret: Vec<String>,
    /// The gaps that this system needs, by the name of their language, or under [`ALL`].
    gaps: Mutex<BTreeMap<&'static str, Gap>>,
}

/// The rights that submissions keep, because they would not run otherwise.
#[derive(Clone, Debug)]
pub struct Gap {
    /// `None` for all languages.
    pub language: Option<&'static str>,
    rights: Rights,
    /// The error without these rights.
    pub why: String,
}

/// The rights that a process keeps beyond its [`Access`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Rights {
    files: FileRights,
    /// Whether its system calls are not filtered.
    has_all_calls: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum FileRights {
    #[default]
    OnlyOwn,
    /// It can read all files but the secret ones.
    Reading,
    All,
}

impl Rights {
    const ALL: Rights = Rights { files: FileRights::All, has_all_calls: true };

    /// Iterates over the rights that include these, the fewest first.
    fn and_more(self) -> impl Iterator<Item = Rights> {
        let files = [FileRights::OnlyOwn, FileRights::Reading, FileRights::All].into_iter();
        let all = files.flat_map(|files| [false, true].map(|has_all_calls| Rights { files, has_all_calls }));
        all.filter(move |more| more.files >= self.files && more.has_all_calls >= self.has_all_calls)
    }
}

impl Gap {
    /// Says what a submission can do, as the end of a sentence.
    pub fn dangers(&self) -> &'static str {
        match (self.rights.files, self.rights.has_all_calls) {
            (FileRights::All, true) => "run with all your rights",
            (FileRights::All, false) => "can read and change all your files",
            (FileRights::Reading, true) => {
                "can read your files outside this grading, use the network and start processes"
            }
            (FileRights::Reading, false) => "can read your files outside this grading",
            (FileRights::OnlyOwn, _) => "can use the network and start processes",
        }
    }
}

/// The kinds of processes that work with a submission's code.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Stage {
    /// A compiler. It may start other processes, such as a linker.
    Build,
    /// A program in Python, JavaScript, Go or Java. It starts in its temporary folder, so that writing `log.txt` costs no points.
    Program,
    /// A program in Rust. It starts in its crate, where it finds the scenarios.
    Crate,
    /// A command that does nothing, and so shows what the system can do. Its notes are on standard error.
    Trial,
}

/// The things that one process may use, besides the system's libraries.
#[derive(Serialize, Deserialize)]
pub(super) struct Access {
    #[serde(skip)]
    language: &'static str,
    stage: Stage,
    temporary: String,
    readable: Vec<String>,
    writable: Vec<String>,
}

impl Access {
    /// Allows only a temporary folder to a process for the language with this name.
    pub fn new(language: &'static str, stage: Stage, temporary: &Path) -> Access {
        Access { language, stage, temporary: text(temporary), readable: Vec::new(), writable: vec![text(temporary)] }
    }

    pub fn reading(mut self, paths: &[impl AsRef<Path>]) -> Access {
        self.readable.extend(paths.iter().map(|path| text(path.as_ref())));
        self
    }

    pub fn writing(mut self, folder: &Path) -> Access {
        self.writable.push(text(folder));
        self
    }
}

/// The argument after [`CONFINED`].
#[derive(Serialize, Deserialize)]
struct Request {
    access: Access,
    secret: Vec<String>,
    rights: Rights,
}

impl Confinement {
    /// Pessimist's own program is secret too, because it contains our solutions.
    pub fn hiding(secret: &[PathBuf]) -> Confinement {
        let own = [own_program(), std::env::temp_dir()];
        let absolute = secret.iter().chain(&own).filter_map(|path| std::path::absolute(path).ok());
        Confinement { secret: absolute.map(|path| text(&path)).collect(), gaps: Mutex::default() }
    }

    /// Finds out what this system can confine. Returns a note if its kernel has refused a part that is not needed.
    pub fn fit_to_system(&self) -> Option<String> {
        if cfg!(not(all(target_os = "linux", target_pointer_width = "64"))) {
            self.leave_open(ALL, Rights::ALL, "only 64-bit Linux can do that");
            return None;
        }

        let trial = || {
            let access = Access::new(ALL, Stage::Trial, Path::new("/dev/null"));
            let output = self.command(access, Path::new("/bin/sh")).args(["-c", ""]).stdin(Stdio::null()).output();
            let output = output.inspect_err(pessimist_program::stop_if_short).map_err(|error| error.to_string())?;
            let said = String::from_utf8_lossy(&output.stderr).trim().to_owned();
            if output.status.success() { Ok(said) } else { Err(said) }
        };
        let note = self.fit(ALL, &trial).inspect_err(|why| self.leave_open(ALL, Rights::ALL, why));
        note.ok().filter(|note| !note.is_empty())
    }

    /// Returns the result of an attempt to run our own code in a language. If it fails only because of the confinement, this language
    /// gets the smallest gap with which it works.
    pub(super) fn fit<T>(
        &self,
        language: &'static str,
        attempt: &dyn Fn() -> Result<T, String>,
    ) -> Result<T, String> {
        let before = self.rights(language);
        let why = match attempt() {
            Err(why) if before != Rights::ALL => why,
            result => return result,
        };
        let attempt_with = |rights| {
            self.leave_open(language, rights, &why);
            attempt().inspect_err(|_| drop(locked(&self.gaps).remove(language)))
        };

        // If all rights do not help, the cause is something else. If they do, the last of these attempts succeeds.
        attempt_with(Rights::ALL)?;
        before.and_more().skip(1).find_map(|rights| attempt_with(rights).ok()).ok_or_else(|| why.clone())
    }

    /// Returns the gaps so far, that of the whole system first.
    pub fn gaps(&self) -> Vec<Gap> {
        locked(&self.gaps).values().cloned().collect()
    }

    fn leave_open(&self, language: &'static str, rights: Rights, why: &str) {
        let gap = Gap { language: Some(language).filter(|name| *name != ALL), rights, why: why.to_owned() };
        locked(&self.gaps).insert(language, gap);
    }

    fn rights(&self, language: &str) -> Rights {
        let gaps = locked(&self.gaps);
        gaps.get(language).or(gaps.get(ALL)).map_or(Rights::default(), |gap| gap.rights)
    }

    /// Returns the words that must stand before a command. On Windows there are none, because a process cannot become another one there.
    pub(super) fn prefix(&self, access: Access) -> Vec<String> {
        if cfg!(not(unix)) {
            return Vec::new();
        }
        let request = Request { rights: self.rights(access.language), access, secret: self.secret.clone() };
        vec![text(&own_program()), CONFINED.to_owned(), serde_json::json!(request).to_string()]
    }

    /// Returns the command that runs a program with this access.
    pub(super) fn command(&self, access: Access, program: &Path) -> Command {
        let prefix = self.prefix(access);
        let Some((own, arguments)) = prefix.split_first() else { return Command::new(program) };
        let mut command = Command::new(own);
        command.args(arguments).arg(program);
        command
    }
}

/// Confines this process, and replaces it by a command. `arguments` are those after [`CONFINED`]. Returns only if that fails, with the reason.
pub fn become_confined(arguments: &[OsString]) -> String {
    let [request, program, arguments @ ..] = arguments else { return MISUSE.to_owned() };
    let request = if request == FOR_REPLAY {
        let access = Access::new(ALL, Stage::Crate, Path::new("/dev/null"));
        let access = access.reading(&[Path::new(REPLAY_FOLDER), Path::new(program)]);
        Some(Request { access, secret: Vec::new(), rights: Rights::default() })
    } else {
        request.to_str().and_then(|request| serde_json::from_str(request).ok())
    };
    let Some(request) = request else { return MISUSE.to_owned() };

    let mut command = Command::new(program);
    command.args(arguments);
    match request.access.stage {
        Stage::Build => _ = command.env_clear().envs(std::env::vars_os().filter(|(name, _)| is_for_compiler(name))),
        Stage::Program => {
            command.current_dir(&request.access.temporary);
            limit_memory();
        }
        Stage::Crate | Stage::Trial => {}
    }
    command.env("TMPDIR", &request.access.temporary);

    if let Err(why) = give_up_rights(&request) {
        return why;
    }
    let error = replace_process(&mut command);
    format!("{} cannot be run: {error}", program.display())
}

const MISUSE: &str = "this must be started by: pessimist grade";

/// Not every system has this limit.
fn limit_memory() {
    #[cfg(unix)]
    {
        use rustix::process::{Resource, Rlimit, setrlimit};
        _ = setrlimit(Resource::Data, Rlimit { current: Some(PROGRAM_MEMORY), maximum: Some(PROGRAM_MEMORY) });
    }
}

fn is_for_compiler(variable: &OsString) -> bool {
    COMPILER_VARIABLES.split_whitespace().any(|start| variable.to_string_lossy().starts_with(start))
}

#[cfg(all(target_os = "linux", target_pointer_width = "64"))]
use linux::give_up_rights;

#[cfg(not(all(target_os = "linux", target_pointer_width = "64")))]
fn give_up_rights(request: &Request) -> Result<(), String> {
    if request.rights == Rights::ALL { Ok(()) } else { Err("only 64-bit Linux can confine a process".to_owned()) }
}

#[cfg(unix)]
use std::os::unix::process::CommandExt;

#[cfg(unix)]
fn replace_process(command: &mut Command) -> std::io::Error {
    command.exec()
}

#[cfg(not(unix))]
fn replace_process(_: &mut Command) -> std::io::Error {
    std::io::ErrorKind::Unsupported.into()
}

/// Returns the file of the running program.
pub fn own_program() -> PathBuf {
    std::env::current_exe().unwrap_or_else(|_| "pessimist".into())
}

fn text(path: &Path) -> String {
    path.display().to_string()
}
