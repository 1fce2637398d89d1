//! The user's installation of Go, and the commands that we run with it.

use super::{Kind, Sources};
use pessimist_program::{Read, Started, Tool, command_file, printable};
use pessimist_trace::files::write_with_folders;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The oldest minor version of Go whose runtime has the places for our hooks.
const OLDEST: u32 = 22;

/// The latest release of Go with which the hooks were tested. `book/src/maelstrom.md` names it too.
const LATEST_TESTED: &str = "1.27.3";

/// The length from which a line of Go's output is split at its colons.
const LONG_LINE: usize = 160;

/// The package that the overlay adds below a Raft.
const RAFT_SERVER: &str = "./pessimist_server";

macro_rules! files {
    ($($name:literal)*) => {
        &[$(($name, include_str!(concat!("../../../languages/maelstrom/go/", $name))),)*]
    };
}

/// The names and texts of the files of the program that writes the overlay.
pub const PATCHER: &[(&str, &str)] = files! {
    "course.go" "go.mod" "lab.go" "library.go" "main.go" "patch.go" "rules.go" "tests.go"
    "raftserver/commands.go" "raftserver/disk.go" "raftserver/fields.go" "raftserver/places.go"
    "raftserver/rpc.go" "raftserver/server.go" "raftserver/state.go" "raftserver/store.go"
    "_added/encoding/gob/types.go" "_added/os/pid.go" "_added/time/now.go" "_added/runtime/clock.go" "_added/runtime/lab.go"
    "_added/runtime/delays.go" "_added/runtime/random.go" "_added/runtime/scheduler.go" "_added/runtime/wire.go"
    "_added/runtime/prints.go" "_added/runtime/sites.go" "_added/runtime/tests.go" "_added/runtime/waits.go"
    "_added/runtime/maps.go" "_added/runtime/buckets.go" "_added/runtime/swiss.go" "_added/internal/runtime/maps/mark.go"
    "_added/runtime/pauses.go" "_added/encoding/gob/values.go" "writes.go"
};

pub struct Toolchain {
    pub version: String,
    root: PathBuf,
    /// A temporary folder.
    scratch: PathBuf,
}

impl Toolchain {
    /// Finds the toolchain that `go` chooses for the code in a folder, whose `go.mod` may ask for a newer one.
    pub fn find(code: &Path, scratch: &Path) -> Read<Toolchain> {
        let go = Tool::Go.find().map_err(|why| format!("a node in Go needs Go to be built: {why}"))?;
        let asked = run(Command::new(go).args(["env", "GOVERSION", "GOROOT", "GOMODCACHE"]).current_dir(code));
        let printed = asked.map_err(|why| format!("a node in Go needs Go to be built (https://go.dev/dl): {why}"))?;
        // Lines about a download come first.
        let lines: Vec<&str> = printed.lines().collect();
        let [.., version, root, modules] = lines[..] else {
            return Err(format!("expected three lines from go env, found {printed:?}"));
        };
        let version = version.split(' ').find_map(|word| word.strip_prefix("go")).unwrap_or(version).to_owned();
        let mut root = PathBuf::from(root);
        // A toolchain that Go has downloaded is in the module cache, where overlays are refused. A link gives it another path.
        if !modules.is_empty() && root.starts_with(modules) {
            root = link_beside(&root, Path::new(modules)).unwrap_or(root);
        }
        Ok(Toolchain { version, root, scratch: scratch.to_owned() })
    }

    /// Writes the patched files, and returns the file that lists them. `package` is the folder of the sources.
    pub fn write_overlay(&self, kind: Kind, package: &Path) -> Read<PathBuf> {
        let Toolchain { version, root, scratch } = self;
        if cfg!(windows) {
            return Err("virtual time for Go needs Linux or macOS".to_owned());
        }
        let minor = minor(version).filter(|minor| *minor >= OLDEST);
        let minor = minor.ok_or(format!("virtual time needs Go 1.{OLDEST} or later, and this is Go {version}"))?;
        let folder = scratch.join("go");
        let written = PATCHER.iter().try_for_each(|(name, text)| write_with_folders(&folder.join(name), text));
        written.map_err(|error| format!("{} cannot be written: {error}", folder.display()))?;
        let mut go = self.command();
        go.args(["run", "-trimpath", "."]).arg(root.join("src")).arg(minor.to_string()).arg(&folder);
        match kind {
            Kind::Node => &mut go,
            Kind::Raft => go.arg("raft").arg(package),
            Kind::Tests => go.arg("tests").arg(package),
        };
        let patched = run(go.env("GOFLAGS", "").env("GOWORK", "off").env("CGO_ENABLED", "0").current_dir(&folder));
        patched.map_err(|why| {
            format!("our hooks do not fit, with Go {version}: {}", why.lines().next().unwrap_or_default())
        })?;
        Ok(folder.join("overlay.json"))
    }

    /// Compiles the sources. An error has the compiler's output.
    pub fn build(&self, sources: &Sources, overlay: Option<&Path>, program: &Path) -> Read<()> {
        let mut go = self.command();
        match sources.kind {
            Kind::Tests => go.args(["test", "-c", "-vet=off", "-ldflags=-w"]),
            _ => go.arg("build"),
        };
        go.args(["-buildvcs=false", "-o"]).arg(program);
        if let Some(overlay) = overlay {
            // The shim tells Go's library from the program by the paths of their files. Threads of C would escape from it.
            go.args(["-trimpath=false", "-overlay"]).arg(overlay).env("CGO_ENABLED", "0");
        }
        match overlay {
            Some(_) if sources.kind == Kind::Raft => go.arg(RAFT_SERVER),
            _ => go.args(&sources.targets),
        };
        run(go.current_dir(&sources.folder)).map(drop)
    }

    /// Adds a cure to the reason why a build with hooks has failed, if this Go is later than all that were tested.
    pub fn with_cure(&self, why: String) -> String {
        if minor(&self.version) <= minor(LATEST_TESTED) {
            return why;
        }
        format!(
            "{why}. This Go may be too new: set GOTOOLCHAIN=go{LATEST_TESTED}, and name no later version in go.mod"
        )
    }

    fn command(&self) -> Command {
        let own = self.root.join("bin/go");
        let mut go = if own.is_file() { Command::new(own) } else { Command::new(command_file("go")) };
        // A compiler that is killed cannot remove its own temporary files.
        go.env("GOROOT", &self.root).env("GOTOOLCHAIN", "local").env("GOTMPDIR", &self.scratch);
        go.env_remove("GOOS").env_remove("GOARCH");
        go
    }
}

/// Asks a compiled test program for the names of its tests.
pub fn test_names(program: &Path, package: &Path) -> Read<Vec<String>> {
    let printed = run(Command::new(program).arg("-test.list=^Test").current_dir(package))?;
    // A function `init` may print too.
    let is_name = |line: &&str| line.starts_with("Test") && !line.contains(' ');
    Ok(printed.lines().filter(is_name).map(str::to_owned).collect())
}

/// Returns the 22 of `1.22.12` or `1.22rc1`.
fn minor(version: &str) -> Option<u32> {
    version.strip_prefix("1.")?.split(|letter: char| !letter.is_ascii_digit()).next()?.parse().ok()
}

/// Returns a link in Go's cache to a downloaded toolchain. Its path stays the same, because it is part of the cache's keys.
#[cfg(unix)]
fn link_beside(root: &Path, modules: &Path) -> Option<PathBuf> {
    let cache = run(Command::new(Tool::Go.find().ok()?).args(["env", "GOCACHE"]).current_dir(modules)).ok()?;
    let link = Path::new(cache.trim_end()).join(format!("pessimist-{}", root.file_name()?.display()));
    _ = std::fs::create_dir_all(link.parent()?).and_then(|()| std::os::unix::fs::symlink(root, &link));
    (link.read_link().ok()? == root).then_some(link)
}

#[cfg(not(unix))]
fn link_beside(_: &Path, _: &Path) -> Option<PathBuf> {
    None
}

/// Runs a command, and returns all that it prints: as an error if it fails.
fn run(command: &mut Command) -> Read<String> {
    let (mut started, mut reader) = Started::with_one_output(command)?;
    let mut printed = Vec::new();
    _ = reader.read_to_end(&mut printed);
    let printed = String::from_utf8_lossy(&printed).into_owned();
    match started.wait() {
        Ok(status) if status.success() => Ok(printed),
        _ => Err(errors_in(&printed)),
    }
}

/// Returns what Go says about a failure, ready for a terminal.
fn errors_in(printed: &str) -> String {
    // A line with `#` names a package, often as "command-line-arguments".
    let errors = printed.lines().filter(|line| !line.starts_with("# ") && !line.starts_with("go: downloading "));
    // Go chains the causes of a failed download in one line, and the last one matters most. A long line would lose its end.
    let lines = errors.map(|line| if line.len() > LONG_LINE { line.replace(": ", ":\n  ") } else { line.to_owned() });
    printable(&lines.collect::<Vec<_>>().join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use pessimist_trace::files::PrivateFolder;

    #[test]
    #[cfg(unix)]
    fn an_old_go_is_a_reason_for_real_time() {
        let old = Toolchain { version: "1.21.13".to_owned(), root: PathBuf::new(), scratch: PathBuf::new() };
        assert_eq!(
            old.write_overlay(Kind::Node, Path::new("")).unwrap_err(),
            "virtual time needs Go 1.22 or later, and this is Go 1.21.13"
        );
        assert_eq!(["1.22.12", "1.27rc1", "devel"].map(minor), [Some(22), Some(27), None]);
    }

    #[test]
    fn a_failed_download_keeps_its_cause() {
        let module = format!("example.org/{}@v1.0.0", "long/".repeat(20));
        let printed = format!("go: downloading {module}\nmain.go:5:2: {module}: Get {module}.zip: no such host\n");
        let errors = errors_in(&printed);
        assert!(errors.starts_with("main.go:5:2:\n") && errors.ends_with("\n    no such host"), "{errors}");
    }

    #[test]
    #[ignore = "needs Go 1.22 or later"]
    fn a_hook_without_a_place_is_named() {
        let scratch = PrivateFolder::with_files(&[]).unwrap();
        let toolchain = Toolchain::find(scratch.path(), scratch.path()).unwrap();
        assert!(toolchain.write_overlay(Kind::Node, Path::new("")).unwrap().is_file());
        let mut go = toolchain.command();
        go.args(["run", "-trimpath", ".", "a-library-without-files", "22", "."]);
        let error = run(go.current_dir(scratch.path().join("go"))).unwrap_err();
        assert!(error.starts_with("no place for the hook in runtime.schedinit, "), "{error}");
    }
}
