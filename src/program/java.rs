//! Compiles a program in Java. `javac` takes seconds, so its results are kept in the user's cache: one entry for the library, and one for
//! the whole program. An entry is named by a hash of the sources and the compiler, and can be deleted at any time.

#![expect(clippy::disallowed_types, reason = "the time only decides which entries are removed")]

use crate::data::Read;
use crate::frame::{from_hex, to_hex};
use crate::language::{Language, file_name};
use crate::launcher::{Compiler, finish};
use crate::text::printable;
use crate::tools::Tool;
use pessimist_node::fingerprint;
use pessimist_trace::files::{create_private_folder, replace_file, user_folder};
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::SystemTime;

const COMPILER_OPTIONS: &[&str] =
    &["-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-encoding", "UTF-8", "-parameters", "-proc:none"];
const RUNTIME_OPTIONS: &[&str] = &["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmn16m", "-Xmx1g", "-ea"];

/// A JVM prints its warnings, logs and dumps on standard output, which is for answers. These options move them to standard error.
const OUTPUT_OPTIONS: &[&str] = &["-XX:+DisplayVMOutputToStderr", "-Xlog:disable", "-Xlog:all=warning:stderr"];

/// Maximum number of entries in the cache: our choice.
const MOST_ENTRIES: usize = 50;

/// Maximum number of files and folders among which sources are looked for. Our choice: a program can lie in a home folder.
const MOST_FILES: usize = 2000;

/// The contents of files, by their relative paths.
type Files = BTreeMap<String, Vec<u8>>;

pub struct Jdk {
    javac: PathBuf,
    java: PathBuf,
    /// The output of `java --version`. The paths do not tell the version, because they can lead to a version manager.
    version: Option<Vec<u8>>,
}

impl Jdk {
    pub fn find() -> Read<Jdk> {
        let javac = Tool::Javac.find()?;
        let java = Tool::Java.find()?;
        let output = Command::new(&java).args(OUTPUT_OPTIONS).arg("--version").stdin(Stdio::null()).output();
        let version = output.ok().filter(|output| output.status.success()).map(|output| {
            output.stdout.split(|byte| *byte == b'\n').filter(|line| !is_jvm_log(line)).flatten().copied().collect()
        });

        // macOS has both commands before a JDK is installed, but they only fail.
        if version.is_none() {
            finish(Command::new(&javac).arg("-version")).map_err(|why| {
                format!("{}\n{} says: {}", Tool::Javac.missing(), javac.display(), printable(why.trim()))
            })?;
        }
        Ok(Jdk { javac, java, version })
    }

    /// Returns the words of the command that starts a compiled program.
    pub fn command(self, main: &Path, build: &Path) -> Vec<OsString> {
        let mut words = vec![self.java.into()];
        words.extend(OUTPUT_OPTIONS.iter().chain(RUNTIME_OPTIONS).map(OsString::from));
        words.extend(["-cp".into(), build.into(), main.file_stem().unwrap_or_default().to_owned()]);
        words
    }

    /// Puts the classes of the program with this main file into the folder `build`, which has only the source of today's library.
    pub fn compile(&self, main: &Path, build: &Path, compiler: Option<Compiler>) -> Read<()> {
        let folder = main.parent().unwrap_or(main);
        // Of two sources for one class, javac takes the first. So it does not read the copy of the library in the program's folder.
        let sources = std::env::join_paths([build, Path::new(".")]).map_err(|error| error.to_string())?;
        let javac = |source: &Path| {
            let mut javac = compiler.map_or_else(|| Command::new(&self.javac), |compiler| compiler(build));
            javac.args(COMPILER_OPTIONS).arg("-sourcepath").arg(&sources);
            finish(javac.arg("-cp").arg(build).arg("-d").arg(build).arg(source).current_dir(folder))
        };

        let (library, text) = Language::Java.library();
        let with_library = |mut files: Files| {
            files.insert(library.to_owned(), text.into());
            files
        };
        let name = file_name(main);
        cached(&|| self.entry(&name, &with_library(files_below(folder, ".java")?)), build, &|| {
            cached(&|| self.entry(library, &with_library(Files::new())), build, &|| javac(&build.join(library)))?;
            // Of a class and its source, javac takes the newer one.
            javac(&Path::new(".").join(&name))
        })
    }

    /// Returns the file in the cache for the classes that the source with this name needs.
    fn entry(&self, name: &str, sources: &Files) -> Option<PathBuf> {
        let hash = fingerprint(&(&self.javac, self.version.as_ref()?, COMPILER_OPTIONS, name, sources));
        Some(user_folder("XDG_CACHE_HOME", ".cache")?.join("java").join(format!("{hash:032x}")))
    }
}

/// Returns whether output begins like a JVM's own log, such as `[0.002s][warning][gc] ..`. A JVM prints some of these lines before it has
/// read our options, and a user's own command lacks them.
pub fn is_jvm_log(output: &[u8]) -> bool {
    let Some(rest) = output.strip_prefix(b"[") else { return false };
    let uptime = rest.iter().take_while(|byte| byte.is_ascii_digit() || b".,".contains(byte)).count();
    uptime > 0 && rest[uptime..].starts_with(b"s][")
}

/// Fills `build` from an entry of the cache, or else by `compile`.
fn cached(entry: &dyn Fn() -> Option<PathBuf>, build: &Path, compile: &dyn Fn() -> Read<()>) -> Read<()> {
    let Some(before) = entry() else { return compile() };
    if restore(&before, build).is_none() {
        compile()?;
        // The user may have saved a source while the compiler ran.
        if entry().as_ref() == Some(&before) {
            store(&before, build);
        }
    }
    Ok(())
}

fn restore(entry: &Path, build: &Path) -> Option<()> {
    let classes: BTreeMap<String, String> = serde_json::from_slice(&fs::read(entry).ok()?).ok()?;
    for (path, content) in classes {
        let file = build.join(path);
        fs::create_dir_all(file.parent()?).ok()?;
        fs::write(file, from_hex(&content)?).ok()?;
    }
    _ = fs::File::options().write(true).open(entry).and_then(|file| file.set_modified(SystemTime::now()));
    Some(())
}

/// Adds an entry, and removes those that have not been used for the longest time.
fn store(entry: &Path, build: &Path) -> Option<()> {
    let cache = entry.parent()?;
    let classes: BTreeMap<String, String> =
        files_below(build, ".class")?.into_iter().map(|(path, content)| (path, to_hex(&content))).collect();
    create_private_folder(cache).ok()?;
    replace_file(entry, serde_json::to_vec(&classes).ok()?).ok()?;

    let mut entries: Vec<fs::DirEntry> = fs::read_dir(cache).ok()?.flatten().collect();
    entries.sort_by_cached_key(|entry| entry.metadata().and_then(|file| file.modified()).ok());
    entries.iter().rev().skip(MOST_ENTRIES).for_each(|old| _ = fs::remove_file(old.path()));
    Some(())
}

/// Reads the files with this ending in a folder and its packages. `None` if there are too many, or one cannot be read.
fn files_below(folder: &Path, ending: &str) -> Option<Files> {
    let mut files = Files::new();
    let mut packages = vec![String::new()];
    let mut room = MOST_FILES;
    while let Some(package) = packages.pop() {
        for entry in fs::read_dir(folder.join(&package)).ok()? {
            room = room.checked_sub(1)?;
            let path = entry.ok()?.path();
            let name = file_name(&path);
            if name.ends_with(ending) && path.is_file() {
                files.insert(format!("{package}{name}"), fs::read(path).ok()?);
            } else if !name.contains('.') && path.is_dir() {
                packages.push(format!("{package}{name}/"));
            }
        }
    }
    Some(files)
}
