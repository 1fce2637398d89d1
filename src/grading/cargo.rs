//! Compiles the crates of a grading. Cargo runs as the teacher, because it reads only our manifest. The compiler reads the student's code,
//! so it is confined.
//!
//! All crates need the same libraries, but none may see the build of another. So the libraries are built once, and each crate gets links
//! to them in its own folder `target`.

use super::confinement::toolchains::Toolchain;
use super::confinement::{Access, Stage};
use super::grader::{Grader, RUST};
use super::sandbox::command_line;
use std::env::consts::EXE_SUFFIX;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{fs, io};

/// Cargo's settings for all builds. Each submission is built once, so data for later builds would only take time and space.
const SETTINGS: [&str; 2] = ["--config", "profile.dev.incremental=false"];

impl Grader<'_> {
    /// Downloads and builds the libraries of the unchanged starter crate in this folder.
    pub(crate) fn compile_libraries(&self, starter: &Path) -> Result<(), String> {
        finish(self.cargo(starter, &self.libraries()).arg("--lib"))
    }

    /// Builds a crate of this name and returns the path of its program, or the compiler's errors.
    pub(crate) fn compile(&self, folder: &Path, name: &str) -> Result<PathBuf, String> {
        self.compile_reading(folder, name, &[folder])
    }

    /// Builds a crate that has no code of a student. It can include the solutions and the planted mistakes in our sources.
    pub(crate) fn compile_ours(&self, folder: &Path, name: &str) -> Result<PathBuf, String> {
        self.compile_reading(folder, name, &[folder, &self.checkout.join("assignments")])
    }

    fn compile_reading(&self, folder: &Path, name: &str, readable: &[&Path]) -> Result<PathBuf, String> {
        let target = folder.join("target");
        let failed = |error: io::Error| format!("its build cannot be written: {error}");
        let _ = fs::remove_dir_all(&target);
        link_all(&self.libraries(), &target).map_err(failed)?;

        let mut cargo = self.cargo(folder, &target);
        if cfg!(unix) {
            cargo.env("RUSTC_WORKSPACE_WRAPPER", self.write_wrapper(folder, &target, readable).map_err(failed)?);
        }
        let built = finish(cargo.arg("--offline"));

        let program = program_in(folder);
        let moved = built.and_then(|()| {
            fs::rename(target.join("debug").join(format!("{name}{EXE_SUFFIX}")), &program).map_err(failed)
        });
        let _ = fs::remove_dir_all(&target);
        moved.map(|()| program)
    }

    /// Deletes the program of a submission, which takes 70 MB. The next grading copies the sources and builds them again in any case.
    pub(crate) fn delete_program(&self, submission: &str) {
        let _ = fs::remove_file(program_in(&self.crate_folder(submission)));
    }

    fn libraries(&self) -> PathBuf {
        self.work.join("libraries")
    }

    fn cargo(&self, folder: &Path, target: &Path) -> Command {
        let mut cargo = Command::new(cargo_command());
        cargo.args(["build", "--quiet"]).args(SETTINGS).arg("--target-dir").arg(target).current_dir(folder);
        // A teacher's cache such as sccache compiles in a server, which is not confined.
        cargo.env("RUSTC_WRAPPER", "").env("CARGO_BUILD_BUILD_DIR", target).env_remove("PESSIMIST_SECRET");
        cargo.envs(self.rust(folder).map(|rust| ("RUSTC", &rust.program)));
        cargo
    }

    /// Returns `None` if there is no compiler, which cargo then reports.
    fn rust(&self, folder: &Path) -> Option<&Toolchain> {
        self.built.toolchain.get_or_init(|| Toolchain::rust(&cargo_command(), folder).ok()).as_ref()
    }

    /// Writes the script through which cargo starts the compiler for a crate, and returns its path.
    fn write_wrapper(&self, folder: &Path, target: &Path, readable: &[&Path]) -> io::Result<PathBuf> {
        let (script, temporary) = (target.join("confined-rustc"), target.join("temporary"));
        fs::create_dir_all(&temporary)?;
        let toolchain = self.rust(folder).map_or(&[][..], |rust| &rust.files);
        let access = Access::new(RUST, Stage::Build, &temporary).writing(target).reading(toolchain).reading(readable);
        fs::write(&script, format!("#!/bin/sh\nexec {} \"$@\"\n", command_line(&self.confinement.prefix(access))))?;
        #[cfg(unix)]
        fs::set_permissions(&script, std::os::unix::fs::PermissionsExt::from_mode(0o700))?;
        Ok(script)
    }
}

fn cargo_command() -> OsString {
    std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into())
}

fn program_in(folder: &Path) -> PathBuf {
    folder.join(format!("built{EXE_SUFFIX}"))
}

/// Runs cargo. If it fails, the error has the first lines of the compiler's errors.
fn finish(cargo: &mut Command) -> Result<(), String> {
    let output = cargo.stdin(Stdio::null()).output().map_err(|error| format!("cargo cannot be run: {error}"))?;
    if output.status.success() {
        return Ok(());
    }
    let text = String::from_utf8_lossy(&output.stderr);
    let first: Vec<&str> = text.lines().skip_while(|line| !line.starts_with("error")).take(12).collect();
    Err(format!("it does not build:\n{}", first.join("\n")))
}

/// Makes a copy of a build that shares its files. It leaves out the hidden files: they are cargo's locks, and would make builds wait.
fn link_all(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from).into_iter().flatten() {
        let entry = entry?;
        let copy = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            link_all(&entry.path(), &copy)?;
        } else if !entry.file_name().to_string_lossy().starts_with('.') && fs::hard_link(entry.path(), &copy).is_err()
        {
            // Some file systems have no links. Cargo builds a library again if its time changes.
            fs::copy(entry.path(), &copy)?;
            fs::File::options().write(true).open(&copy)?.set_modified(entry.metadata()?.modified()?)?;
        }
    }
    Ok(())
}
