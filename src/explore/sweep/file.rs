//! The results of a sweep as JSON Lines: a header, then for each block of seeds one line per failing seed and one
//! line that closes the block. A block that is not closed does not count, so a file can end anywhere. The files of a sweep's parts
//! can be merged.

use super::mark::ProgramMark;
use super::{Asked, Block, Failing, Part};
use crate::coverage::{Reached, vocabulary};
use crate::failure::Needs;
use pessimist_check::Feature;
use pessimist_node::SortedMap;
use pessimist_scenario::Scenario;
use pessimist_trace::decoded_leniently;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::fs::{File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::ops::Range;
use std::path::Path;

const FORMAT_VERSION: u32 = 1;

const ANOTHER_PROGRAM: &str = "its results are from another program";

/// The first line: the settings of the sweep. Files can be merged only if their first lines differ in nothing but the
/// part.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Header {
    sweep: u32,
    /// The version of Pessimist, because another version may run a seed differently.
    pub version: String,
    /// The scenario's name on the command line.
    pub scenario: String,
    pub variant: Option<String>,
    pub hash: String,
    /// The seeds of the whole sweep.
    seeds: [u64; 2],
    /// The number of the part, and the number of parts.
    part: [u64; 2],
    /// The hash of all features' names, if coverage was recorded.
    coverage: Option<String>,
    /// The program that has produced the results; `None` in the files of earlier releases.
    #[serde(skip_serializing_if = "Option::is_none")]
    program: Option<ProgramMark>,
    /// The note that the scenario has faults which its protocol excludes. It is stored because a merge knows no scenario.
    #[serde(skip_serializing_if = "Option::is_none")]
    excluded: Option<String>,
    /// The words of the options that have changed the scenario, such as `--nodes` and `7`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    settings: Vec<String>,
}

impl Header {
    /// Returns the header for a sweep of a scenario. `called` is the scenario's name on the command line.
    pub fn new(called: &str, scenario: &Scenario, asked: &Asked) -> Self {
        Header {
            sweep: FORMAT_VERSION,
            version: env!("CARGO_PKG_VERSION").to_owned(),
            scenario: called.to_owned(),
            variant: scenario.variant.clone(),
            hash: scenario.hash.clone(),
            seeds: [asked.seeds.start, asked.seeds.end],
            part: [asked.part.number, asked.part.of],
            coverage: asked.coverage.then(vocabulary),
            program: None,
            excluded: None,
            settings: Vec::new(),
        }
    }

    /// Adds the mark of the program, and the note on excluded faults.
    pub fn marked(self, program: Option<ProgramMark>, excluded: Option<String>) -> Self {
        Header { program, excluded, ..self }
    }

    /// Adds the words of the options that have changed the scenario.
    pub fn with_settings(self, settings: Vec<String>) -> Self {
        Header { settings, ..self }
    }

    pub fn settings(&self) -> &[String] {
        &self.settings
    }

    /// Returns the name of the scenario, with its variant and its settings.
    pub fn described(&self) -> String {
        let mut name = self.scenario.clone();
        name.extend(self.variant.iter().map(|variant| format!(" ({variant})")));
        if !self.settings.is_empty() {
            name += &format!(" with {}", self.settings.join(" "));
        }
        name
    }

    pub fn program(&self) -> Option<&ProgramMark> {
        self.program.as_ref()
    }

    pub fn excluded(&self) -> Option<&str> {
        self.excluded.as_deref()
    }

    pub fn asked(&self) -> Asked {
        let [start, end] = self.seeds;
        let [number, of] = self.part;
        Asked { seeds: start..end, part: Part { number, of }, coverage: self.coverage.is_some() }
    }

    /// Returns whether the file's coverage has the numbers of a version with other kinds of facts or faults. Their names would be wrong here.
    pub fn has_other_coverage(&self) -> bool {
        self.coverage.as_ref().is_some_and(|stored| *stored != vocabulary())
    }

    pub fn with_part(&self, part: Part) -> Self {
        Header { part: [part.number, part.of], ..self.clone() }
    }

    fn makes_sense(&self) -> bool {
        let ([start, end], [number, of]) = (self.seeds, self.part);
        start < end && (1..=of).contains(&number)
    }

    /// Describes the first difference from another header, or returns `None` if there is none. The part does not
    /// count, and the program only if both headers name it.
    pub fn difference(&self, other: &Header) -> Option<String> {
        let named = Header::described;
        if self.sweep != other.sweep || self.version != other.version {
            return Some(format!("it was written by Pessimist {}, and this is {}", other.version, self.version));
        }
        if (&self.hash, &self.variant, &self.settings) != (&other.hash, &other.variant, &other.settings) {
            return Some(match named(self) == named(other) {
                true => format!("the scenario {} has changed since then", named(other)),
                false => format!("it belongs to {}, not to {}", named(other), named(self)),
            });
        }
        if self.seeds != other.seeds {
            let [[a, b], [c, d]] = [other.seeds, self.seeds];
            return Some(format!("it has the seeds {a}..{b}, not {c}..{d}"));
        }
        if self.coverage != other.coverage {
            return Some(match (&self.coverage, &other.coverage) {
                (Some(_), None) => "it was made without --coverage".to_owned(),
                (None, Some(_)) => "it was made with --coverage".to_owned(),
                _ => "it counts other kinds of states and faults".to_owned(),
            });
        }
        let difference = self.program.as_ref()?.difference(other.program.as_ref()?)?;
        Some(format!("{ANOTHER_PROGRAM}: {difference}"))
    }

    pub fn line(&self) -> String {
        line(self)
    }
}

/// A line after the first.
#[derive(Serialize, Deserialize)]
#[serde(untagged, deny_unknown_fields)]
enum Line {
    Failing {
        seed: u64,
        failure: String,
    },
    Block {
        block: [u64; 2],
        failing: u64,
        events: u64,
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        planned: BTreeMap<String, u64>,
        #[serde(default, skip_serializing_if = "Needs::is_empty")]
        needs: Needs,
        /// The features that only one seed reached, by number, each with the seed.
        #[serde(skip_serializing_if = "Option::is_none")]
        once: Option<Vec<(u64, u64)>>,
        /// The features that several seeds reached.
        #[serde(skip_serializing_if = "Option::is_none")]
        often: Option<Vec<u64>>,
    },
}

fn line(value: &impl Serialize) -> String {
    let mut line = serde_json::to_string(value).expect("the results of a sweep can be written as JSON");
    line.push('\n');
    line
}

impl Block {
    pub fn lines(&self) -> String {
        let failing = |failing: &Failing| line(&Line::Failing { seed: failing.seed, failure: failing.what.clone() });
        let mut lines: String = self.failing.iter().map(failing).collect();
        lines += &line(&Line::Block {
            block: [self.seeds.start, self.seeds.end],
            failing: self.failing.len() as u64,
            events: self.events,
            planned: self.planned.clone(),
            needs: self.needs.clone(),
            once: self.reached.as_ref().map(|it| it.once().map(|(feature, seed)| (feature.number(), seed)).collect()),
            often: self.reached.as_ref().map(|it| it.often().map(Feature::number).collect()),
        });
        lines
    }
}

/// The reason why a file cannot be used.
#[derive(Debug)]
pub enum Refused {
    /// It cannot be read or written.
    Unread(io::Error),
    /// The file does not fit, for this reason.
    Because(String),
}

impl fmt::Display for Refused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Refused::Unread(error) => write!(f, "it cannot be read: {error}"),
            Refused::Because(why) => f.write_str(why),
        }
    }
}

impl From<io::Error> for Refused {
    fn from(error: io::Error) -> Self {
        Refused::Unread(error)
    }
}

impl From<String> for Refused {
    fn from(why: String) -> Self {
        Refused::Because(why)
    }
}

/// Parses the file of a sweep: its header, the complete blocks, and the number of bytes that these take. Returns
/// `None` if not even the first line is complete.
///
/// Text after the last complete block was left by a sweep that was killed while it was writing.
pub fn read(text: &[u8]) -> Result<Option<(Header, Vec<Block>, usize)>, Refused> {
    let mut lines = text.split_inclusive(|byte| *byte == b'\n').filter(|line| line.ends_with(b"\n"));
    let Some(first) = lines.next() else {
        return Ok(None);
    };
    let header: Option<Header> = serde_json::from_slice(first).ok();
    let header = header.filter(Header::makes_sense).ok_or_else(|| "it is not the file of a sweep".to_owned())?;
    let asked = header.asked();
    let mut due = asked.blocks(0);
    let (mut blocks, mut failing, mut position, mut kept) = (Vec::new(), Vec::new(), first.len(), first.len());
    for (number, line) in lines.enumerate() {
        position += line.len();
        if line.trim_ascii().is_empty() {
            continue;
        }
        let damaged = || format!("its line {} is damaged", number + 2);
        match serde_json::from_slice(line).map_err(|_| damaged())? {
            Line::Failing { seed, failure } => failing.push(Failing { seed, what: failure }),
            Line::Block { block: [start, end], failing: count, events, planned, needs, once, often } => {
                let seeds = due.next().filter(|seeds| *seeds == (start..end)).ok_or_else(damaged)?;
                let failing = std::mem::take(&mut failing);
                let reached = reached(once, often, &seeds).ok_or_else(damaged)?;
                let is_right = failing.len() as u64 == count
                    && failing.is_sorted_by(|a: &Failing, b: &Failing| a.seed < b.seed)
                    && failing.iter().all(|failing| seeds.contains(&failing.seed))
                    && planned.values().all(|count| *count <= end - start)
                    && reached.is_some() == asked.coverage;
                if !is_right {
                    return Err(damaged().into());
                }
                blocks.push(Block { seeds, events, failing, planned, needs, reached });
                kept = position;
            }
        }
    }
    Ok(Some((header, blocks, kept)))
}

/// Returns the features that a block reached, or `None` if the numbers are invalid.
fn reached(once: Option<Vec<(u64, u64)>>, often: Option<Vec<u64>>, seeds: &Range<u64>) -> Option<Option<Reached>> {
    let (Some(once), Some(often)) = (once, often) else { return Some(None) };
    let of_one =
        |(feature, seed): (u64, u64)| seeds.contains(&seed).then_some((Feature::from_number(feature)?, seed));
    let once: Vec<(Feature, u64)> = once.into_iter().map(of_one).collect::<Option<_>>()?;
    let often: Vec<Feature> = often.into_iter().map(Feature::from_number).collect::<Option<_>>()?;
    Some(Some(Reached::from_features(once, often)))
}

/// The file to which a sweep writes its results while it runs.
pub struct Recording {
    file: File,
    /// The first line of the file. If the file had results before, it can differ from the header of this sweep in its program.
    header: Header,
}

impl Recording {
    /// Opens a file and returns the blocks that it already contains. A file with a different header is not changed.
    pub fn open(path: &Path, header: &Header) -> Result<(Self, Vec<Block>), Refused> {
        let mut file = OpenOptions::new().read(true).write(true).create(true).truncate(false).open(path)?;
        // A device or a pipe can be endless, and a sweep cannot be resumed from it.
        if !file.metadata()?.is_file() {
            return Err("it is not an ordinary file".to_owned().into());
        }
        let mut text = Vec::new();
        file.read_to_end(&mut text)?;
        let (found, blocks, kept) = match read(&text)? {
            Some((found, blocks, kept)) => {
                if let Some(difference) = header.difference(&found) {
                    return Err(difference.into());
                }
                if found.part != header.part {
                    let (found, part) = (found.asked().part, header.asked().part);
                    return Err(format!("it has part {found}, not {part}").into());
                }
                (found, blocks, kept)
            }
            // A sweep that was killed while it wrote the first line has left the beginning of the same header.
            None if header.line().as_bytes().starts_with(&text) => (header.clone(), Vec::new(), 0),
            None => return Err("it is not the file of a sweep".to_owned().into()),
        };
        // A file without results gets this sweep's header, which names the program.
        let (header, kept) = if blocks.is_empty() { (header.clone(), 0) } else { (found, kept) };
        file.set_len(kept as u64)?;
        file.seek(SeekFrom::End(0))?;
        if kept == 0 {
            file.write_all(header.line().as_bytes())?;
        }
        Ok((Recording { file, header }, blocks))
    }

    pub fn header(&self) -> &Header {
        &self.header
    }

    /// Writes a block. When this returns, the operating system has the block, even if this process is killed.
    pub fn keep(&mut self, block: &Block) -> io::Result<()> {
        self.file.write_all(block.lines().as_bytes())
    }
}

struct PartFile {
    called: String,
    header: Header,
    blocks: Vec<Block>,
}

/// Merges files, each given by name and contents. Returns the header of the whole sweep and all its blocks in order,
/// or an error if parts are missing or do not fit together.
pub fn merge(files: Vec<(String, Vec<u8>)>) -> Result<(Header, Vec<Block>), String> {
    let mut part_files = SortedMap::new();
    let mut first: Option<(String, Header)> = None;
    // The first file that names its program. The first of all files may be one of an earlier release, which fits every program.
    let mut marked: Option<(String, ProgramMark)> = None;
    for (called, text) in files {
        let in_file = |why: &str| format!("{called}: {why}");
        let (header, blocks, _) = read(as_written(&text).as_bytes())
            .map_err(|why| in_file(&why.to_string()))?
            .ok_or_else(|| in_file("it is empty"))?;
        let (other, whole) = first.get_or_insert_with(|| (called.clone(), header.clone()));
        let (part, of) = (header.asked().part, whole.asked().part.of);
        if let Some(difference) = whole.difference(&header) {
            return Err(in_file(&format!("it does not belong to {other}: {difference}")));
        }
        if let Some(program) = &header.program {
            let (other, known) = marked.get_or_insert_with(|| (called.clone(), program.clone()));
            if let Some(difference) = known.difference(program) {
                return Err(in_file(&format!("it does not belong to {other}: {ANOTHER_PROGRAM}: {difference}")));
            }
            known.join(program);
        }
        if part.of != of {
            return Err(in_file(&format!("it is one of {} parts, and {other} is one of {of}", part.of)));
        }
        if let Some(PartFile { called: other, .. }) = part_files.get(&part.number) {
            return Err(in_file(&format!("{other} already has part {part}")));
        }
        part_files.insert(part.number, PartFile { called, header, blocks });
    }
    let (_, header) = first.ok_or_else(|| "there is nothing to merge".to_owned())?;
    let of = header.asked().part.of;
    let missing: Vec<String> =
        (1..=of).filter(|number| !part_files.contains_key(number)).map(|number| format!("{number}/{of}")).collect();
    if !missing.is_empty() {
        let (what, are) = if missing.len() == 1 { ("part", "is") } else { ("parts", "are") };
        return Err(format!("{what} {} {are} missing", missing.join(", ")));
    }
    part_files.values().try_for_each(refuse_incomplete)?;
    let is_known = part_files.values().all(|file| file.header.program.is_some());
    let program = marked.map(|(_, program)| program).filter(|_| is_known);
    let excluded = part_files.values().find_map(|file| file.header.excluded.clone());
    let header = header.with_part(Part::WHOLE).marked(program, excluded);
    let mut parts: Vec<_> = part_files.into_values().map(|file| file.blocks.into_iter()).collect();
    let next = |index: usize| parts[index % of as usize].next().expect("the parts are complete");
    let blocks = (0..header.asked().blocks(0).count()).map(next).collect();
    Ok((header, blocks))
}

/// Undoes what an editor or a shell can do to a file: another encoding, other line ends, none after the last line.
fn as_written(bytes: &[u8]) -> String {
    let text = decoded_leniently(bytes);
    let last = text.rsplit('\n').next().unwrap_or_default();
    if serde_json::from_str::<Line>(last).is_ok() { text + "\n" } else { text }
}

fn refuse_incomplete(file: &PartFile) -> Result<(), String> {
    let asked = file.header.asked();
    let Some(next) = asked.blocks(file.blocks.len()).next() else { return Ok(()) };
    let done: u64 = file.blocks.iter().map(|block| block.seeds.end - block.seeds.start).sum();
    let (called, all, next) = (&file.called, asked.count(), next.start);
    Err(format!(
        "{called}: {done} of its {all} seeds are done, {next}.. is next; repeat the command that wrote it to continue"
    ))
}
