//! Makes the mark by which the file of a sweep belongs to one program.
//!
//! The mark covers the files that the program's sources name. A hash of its whole folder would refuse a sweep after any unrelated edit,
//! and a node for Maelstrom has no library that we could ask. The digest of one run covers some of what no file shows.

use crate::error::CliError;
use crate::invocation::Invocation;
use crate::program::Time;
use crate::progress::{interrupted, interruptible};
use pessimist_explore::{ProcessMark, ProgramFiles, ProgramMark};
use pessimist_node::{StableHasher, digest};
use pessimist_program::{Language, split};
use pessimist_scenario::{Failure, Origin, Runner, Scenario};
use pessimist_trace::{Digest, Lines};
use std::collections::BTreeMap;
use std::fs::File;
use std::hash::Hasher;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

/// The beginnings of the paths of Pessimist's sources that decide the result of a seed.
const DECIDING: [&str; 10] = [
    "src/node/",
    "src/kernel/",
    "src/protocols/",
    "src/condition/",
    "src/check/",
    "src/scenario/",
    "src/program/",
    "src/maelstrom/",
    "src/explore/failure",
    "languages/maelstrom/",
];

/// The files with a program's code, as they were when its mark was made. Processes that start later in a sweep read them again.
#[derive(Default)]
pub struct MarkedCode(Vec<MarkedFile>);

struct MarkedFile {
    path: PathBuf,
    stamp: Option<(u64, Time)>,
    hash: u64,
}

impl MarkedFile {
    fn from_paths(paths: &[PathBuf]) -> Result<Vec<Self>, CliError> {
        let files =
            paths.iter().map(|path| Ok(MarkedFile { path: path.clone(), stamp: stamp(path), hash: hash_of(path)? }));
        files.collect()
    }
}

impl MarkedCode {
    /// Returns a file whose content has changed since then.
    pub fn changed(&self) -> Option<&Path> {
        let mut touched = self.0.iter().filter(|file| stamp(&file.path) != file.stamp);
        touched.find(|file| hash_of(&file.path).ok() != Some(file.hash)).map(|file| file.path.as_path())
    }
}

/// Returns the mark for a sweep that begins with `seed` and writes to `out`.
pub fn mark(
    invocation: &Invocation,
    (scenario, runner): (&Scenario, &dyn Runner),
    seed: u64,
    out: &Path,
) -> Result<(ProgramMark, MarkedCode), CliError> {
    let origin = invocation.registry.origin_of(&scenario.protocol.name);
    // Sources are the same on all platforms, so their builds can share a sweep. A crate does not carry its own sources.
    let simulator = match invocation.sources.filter(|_| origin != Some(Origin::Crate)) {
        Some(sources) => {
            let deciding = sources.library.iter().filter(|(path, _)| DECIDING.iter().any(|it| path.starts_with(it)));
            written(digest(&deciding.collect::<Vec<_>>()))
        }
        None => {
            let executable = std::env::current_exe().map_err(|error| CliError::unreadable("this program", error))?;
            written(hash_of(&executable)?)
        }
    };
    if origin != Some(Origin::Program) {
        return Ok((ProgramMark { simulator, process: None }, MarkedCode::default()));
    }
    let (process, code) = process_mark(invocation, scenario, runner, seed, out)?;
    Ok((ProgramMark { simulator, process: Some(process) }, code))
}

fn process_mark(
    invocation: &Invocation,
    scenario: &Scenario,
    runner: &dyn Runner,
    seed: u64,
    out: &Path,
) -> Result<(ProcessMark, MarkedCode), CliError> {
    // The run comes first, because it shows which files the program writes.
    let opened =
        interruptible(|| runner.open_to_panic(seed, Lines::Digest(Digest::default()), &mut |_, _| !interrupted()));
    let first_run = match opened {
        Ok(opened) => opened.session.digest().unwrap_or_default().to_owned(),
        Err(Failure::Interrupted) => return Err(CliError::interrupted("no seed is done")),
        // The sweep reports the failure.
        Err(_) => String::new(),
    };
    let named = if scenario.is_maelstrom() { &invocation.printer.bin } else { &invocation.program.named };
    let mut files = named.as_ref().map(|named| files_of(named)).unwrap_or_default();
    let out = out.canonicalize().ok();
    files.data.retain(|file| Some(file) != out.as_ref() && !invocation.program.has_changed_since_start(file));
    let code = MarkedFile::from_paths(&files.code)?;
    let mark = ProcessMark {
        code: by_name(&code),
        data: by_name(&MarkedFile::from_paths(&files.data)?),
        arguments: written(digest(&files.arguments)),
        first_run,
    };
    Ok((mark, MarkedCode(code)))
}

/// Returns the name of a file in which the program of `--program` differs from the one with this mark.
pub fn changed_file(invocation: &Invocation, mark: &ProgramMark) -> Result<Option<String>, CliError> {
    let (Some(process), Some(named)) = (&mark.process, &invocation.program.named) else { return Ok(None) };
    let code = by_name(&MarkedFile::from_paths(&files_of(named).code)?);
    Ok(code.keys().chain(process.code.keys()).find(|name| code.get(*name) != process.code.get(*name)).cloned())
}

/// Finds the files for the value of `--program` or `--bin`.
pub fn files_of(named: &str) -> ProgramFiles {
    let words = if Path::new(named).exists() { vec![named.to_owned()] } else { split(named).unwrap_or_default() };
    ProgramFiles::find(&words, |folder| match Language::in_folder(folder)[..] {
        [language] => Some(folder.join(language.main_file())),
        _ => None,
    })
}

/// Returns the hashes of files. Those with the same name share a hash.
fn by_name(files: &[MarkedFile]) -> BTreeMap<String, String> {
    let mut hashes: BTreeMap<String, Vec<u64>> = BTreeMap::new();
    for file in files {
        let name = file.path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        hashes.entry(name).or_default().push(file.hash);
    }
    hashes.into_iter().map(|(name, hashes)| (name, written(digest(&hashes)))).collect()
}

/// Returns the length of a file and the time of its last change, which are quicker to read than its content.
fn stamp(path: &Path) -> Option<(u64, Time)> {
    let about = path.metadata().ok()?;
    Some((about.len(), about.modified().ok()?))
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
