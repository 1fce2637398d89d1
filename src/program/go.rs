//! Compiles a program in Go.

use crate::data::Read;
use crate::language::{Language, file_name};
use crate::launcher::finish;
use pessimist_trace::files::{create_private_folder, user_folder};
use serde_json::json;
use std::env::{self, consts::EXE_SUFFIX};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Compiles all sources of a folder, or only `file`, and returns the program. `build` has today's library.
pub fn compile(mut go: Command, file: &Path, is_folder: bool, build: &Path) -> Read<PathBuf> {
    let folder = file.parent().unwrap_or(file);
    let (library, _) = Language::Go.library();
    let name = file_name(file);
    let (mut sources, others): (Vec<String>, Vec<String>) =
        own_sources(folder).partition(|source| is_folder || *source == name);

    // Without inlining and debug information, the build takes two thirds of the time. Panics still name their lines.
    let program = build.join(format!("program{EXE_SUFFIX}"));
    go.args(["build", "-buildvcs=false", "-trimpath", "-gcflags=-dwarf=false -l", "-ldflags=-s -w", "-o"]);
    go.arg(&program).current_dir(folder);
    // A compiler that is killed cannot remove its own temporary files.
    go.env("GOTMPDIR", build).env("GOCACHE", go_cache(build));
    // Go refuses an overlay unless it knows a folder for modules, which it otherwise finds through one of these variables.
    if ["GOMODCACHE", "GOPATH", "HOME", "USERPROFILE"].iter().all(|name| env::var_os(name).is_none()) {
        go.env("GOMODCACHE", build.join("modules"));
    }

    if folder.join(library).exists() || calls_library(folder, &sources) {
        // With an overlay, Go reads one file in place of another, which need not exist.
        let overlay = build.join("overlay.json");
        let replaced = json!({"Replace": {library: build.join(library).to_string_lossy()}});
        fs::write(&overlay, replaced.to_string()).map_err(|error| error.to_string())?;
        go.arg("-overlay").arg(overlay);
        sources.push(library.to_owned());
    }

    // Go takes the version of the language from `go.mod` only if it builds a package. For a list of files, it takes its latest version.
    if others.is_empty() && folder.join("go.mod").is_file() {
        sources = vec![".".to_owned()];
    }
    sources.sort();
    finish(go.args(sources)).map(|()| program)
}

/// Returns the folder in which Go keeps its compiled standard library. On a machine without a home folder, it lies in `build`.
pub fn go_cache(build: &Path) -> PathBuf {
    let lasting = user_folder("XDG_CACHE_HOME", ".cache").map(|cache| cache.join("go"));
    lasting.filter(|folder| create_private_folder(folder).is_ok()).unwrap_or_else(|| build.join("cache"))
}

/// Iterates over the names of the sources in a folder, without the library.
fn own_sources(folder: &Path) -> impl Iterator<Item = String> {
    let names = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| file_name(&entry.path()));
    names.filter(|name| {
        let is_ignored = name.ends_with("_test.go") || name.starts_with(['.', '_', '-']);
        name.ends_with(".go") && !is_ignored && name != Language::Go.library().0
    })
}

/// Returns whether the sources call `Run` without defining it. A program that speaks the format by itself must not get the library,
/// because their names could collide.
fn calls_library(folder: &Path, sources: &[String]) -> bool {
    let code: String = sources.iter().filter_map(|name| fs::read_to_string(folder.join(name)).ok()).collect();
    let calls = code.split(['\n', '{', ';']).any(|statement| statement.trim_start().starts_with("Run("));
    calls && !code.contains("func Run(")
}
