//! Makes the mark by which the file of a sweep belongs to one program.

use super::program_files::ProgramFiles;
use crate::error::CliError;
use crate::progress::{interrupted, interruptible};
use crate::{bin, program};
use pessimist_course::Sources;
use pessimist_explore::internal::{ProcessMark, ProgramMark};
use pessimist_node::{StableHasher, digest};
use pessimist_program::internal::maelstrom::Settings;
use pessimist_scenario::internal::{Origin, origin_of};
use pessimist_scenario::{Failure, Registry, Runner, Scenario};
use pessimist_trace::{Digest, Lines};
use std::collections::BTreeMap;
use std::fs::File;
use std::hash::Hasher;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

/// The beginnings of the paths of Pessimist's sources that decide the result of a seed.
const DECIDING: [&str; 9] = [
    "src/node/",
    "src/kernel/",
    "src/protocols/",
    "src/condition/",
    "src/check/",
    "src/scenario/",
    "src/program/",
    "src/explore/failure",
    "languages/maelstrom/",
];

/// Returns the mark for a sweep that begins with `seed` and writes to `out`.
pub fn mark(
    (registry, sources): (&Registry, Option<&Sources>),
    (scenario, runner): (&Scenario, &dyn Runner),
    seed: u64,
    out: &Path,
) -> Result<ProgramMark, CliError> {
    let origin = origin_of(registry, &scenario.protocol.name);
    // Sources are the same on all platforms, so their builds can share a sweep. A crate does not carry its own sources.
    let simulator = match sources.filter(|_| origin != Some(Origin::Crate)) {
        Some(sources) => {
            let deciding = sources.library.iter().filter(|(path, _)| DECIDING.iter().any(|it| path.starts_with(it)));
            written(digest(&deciding.collect::<Vec<_>>()))
        }
        None => {
            let executable = std::env::current_exe().map_err(|error| CliError::unreadable("this program", error))?;
            written(hash_of(&executable)?)
        }
    };
    let process = (origin == Some(Origin::Program)).then(|| process_mark(scenario, runner, seed, out)).transpose()?;
    Ok(ProgramMark { simulator, process })
}

fn process_mark(scenario: &Scenario, runner: &dyn Runner, seed: u64, out: &Path) -> Result<ProcessMark, CliError> {
    // The run comes first, because it shows which files the program writes.
    let opened =
        interruptible(|| runner.open_to_panic(seed, Lines::Digest(Digest::default()), &mut |_, _| !interrupted()));
    let first_run = match opened {
        Ok(opened) => opened.session.digest().unwrap_or_default().to_owned(),
        Err(Failure::Interrupted) => return Err(CliError::interrupted("no seed is done")),
        // The sweep reports the failure.
        Err(_) => String::new(),
    };
    let named = if Settings::from_scenario(scenario).is_some() { bin::named() } else { program::named() };
    let mut files = named.map(|named| ProgramFiles::find(&named)).unwrap_or_default();
    let out = out.canonicalize().ok();
    files.data.retain(|file| Some(file) != out.as_ref() && !program::has_changed_since_start(file));
    Ok(ProcessMark {
        code: by_name(&files.code)?,
        data: by_name(&files.data)?,
        arguments: written(digest(&files.arguments)),
        first_run,
    })
}

/// Hashes files. Those with the same name share a hash.
fn by_name(files: &[PathBuf]) -> Result<BTreeMap<String, String>, CliError> {
    let mut hashes: BTreeMap<String, Vec<u64>> = BTreeMap::new();
    for file in files {
        let name = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
        hashes.entry(name).or_default().push(hash_of(file)?);
    }
    Ok(hashes.into_iter().map(|(name, hashes)| (name, written(digest(&hashes)))).collect())
}

fn hash_of(path: &Path) -> Result<u64, CliError> {
    let hash = || -> io::Result<u64> {
        let mut file = File::open(path)?;
        let mut hasher = StableHasher::new([0, 0]);
        let mut buffer = vec![0; 1 << 16];
        loop {
            match file.read(&mut buffer)? {
                0 => return Ok(hasher.finish()),
                count => hasher.write(&buffer[..count]),
            }
        }
    };
    hash().map_err(|error| CliError::unreadable(path.display(), error))
}

fn written(hash: u64) -> String {
    format!("{hash:016x}")
}
