//! Reads a student's zip archive into memory. Nothing is unpacked, and only as many files are decompressed as grading can use.

use super::single_files::is_used;
use miniz_oxide::inflate::decompress_to_vec_with_limit;
use pessimist_course::handing_in::data::{LONGEST_PATH, MOST_BYTES, folders_above, smallest};
use pessimist_course::handing_in::generated::is_generated;
use pessimist_course::handing_in::listing::{
    LARGEST_FILE, MOST_FILES, PackedFiles, expected_plain_file, is_added, name_from_bytes, split,
};
use pessimist_course::programs::versions::TESTED_WITH;
use pessimist_course::skeletons::test_list::TEST_LIST;
use rawzip::{CompressionMethod, ZipArchive, ZipFileHeaderRecord, ZipSliceArchive};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// Maximum size of an archive, and of the decompressed files together, in bytes: our choice.
const LARGEST_ARCHIVE: u64 = 256 << 20;
const LARGEST_CONTENT: u64 = 16 << 20;

/// Maximum number of entries with those that tools have made. Our choice: more than a large environment of conda has.
const MOST_ENTRIES: usize = 10 * MOST_FILES;

const DAMAGED: &str = "is damaged, or is no zip";
const NO_ROOM: &str = "the archive has too many other files";

type Archive = ZipSliceArchive<Vec<u8>>;
type Entries<'a> = BTreeMap<String, ZipFileHeaderRecord<'a>>;

/// Returns the files of an archive. An error continues the sentence "It is an archive that".
pub(super) fn read(path: &Path) -> Result<PackedFiles, String> {
    let unreadable = |error| format!("cannot be read ({error})");
    if fs::metadata(path).map_err(unreadable)?.len() > LARGEST_ARCHIVE {
        return Err(format!("is larger than {} MB", LARGEST_ARCHIVE >> 20));
    }

    let archive = ZipArchive::from_slice(fs::read(path).map_err(unreadable)?).map_err(|_| DAMAGED)?;
    let entries = without_generated(entries(&archive)?);
    if entries.len() > MOST_FILES {
        return Err(format!("has more than {MOST_FILES} files"));
    }

    let mut files = PackedFiles::new();
    let mut total_bytes = 0;
    for (path, entry) in &entries {
        let skipped = if is_needed(path) { why_unreadable(path, entry) } else { Some(NO_ROOM.to_owned()) };
        if let Some(why) = skipped {
            files.insert(path.clone(), Err(why));
            continue;
        }

        total_bytes += entry.uncompressed_size_hint();
        if total_bytes > LARGEST_CONTENT {
            return Err(format!("has more than {} MB of sources", LARGEST_CONTENT >> 20));
        }
        files.insert(path.clone(), Ok(decompress(&archive, entry)?));
    }

    check_paths(&files)?;

    // An archive can have two copies of the work. If one of these files is damaged, the program may not need it.
    let others = entries.iter().filter(|(path, entry)| !is_needed(path) && why_unreadable(path, entry).is_none());
    for (path, entry) in smallest(others.map(|it| (it.1.uncompressed_size_hint(), it)), 2 * MOST_BYTES) {
        files.insert(path.clone(), decompress(&archive, entry));
    }
    Ok(files)
}

/// Returns the entries that are no folders, by their paths.
fn entries(archive: &Archive) -> Result<Entries<'_>, String> {
    let mut entries = Entries::new();
    for entry in archive.entries() {
        let entry = entry.map_err(|_| DAMAGED)?;

        // Some archivers of Windows write `lab\src\lib.rs`.
        let written = name_from_bytes(entry.file_path().as_bytes()).replace('\\', "/");
        if written.ends_with('/') {
            continue;
        }

        let path = path_within(&written).ok_or_else(|| format!("has the path {written:?} outside its folder"))?;
        let checksum = entry.crc32();
        if entries.insert(path, entry).is_some_and(|other| other.crc32() != checksum) {
            return Err(format!("has two versions of {written:?}"));
        }
        if entries.len() > MOST_ENTRIES {
            return Err(format!("has more than {MOST_ENTRIES} files"));
        }
    }
    Ok(entries)
}

/// Removes the files that systems and tools have added.
fn without_generated(mut entries: Entries<'_>) -> Entries<'_> {
    // An archive need not have entries for its folders.
    let folders = entries.keys().flat_map(|path| folders_above(path));
    let all: BTreeSet<&str> = folders.chain(entries.keys().map(String::as_str)).collect();

    // A folder is sorted before the paths within it.
    let mut removed: BTreeSet<String> = BTreeSet::new();
    for path in &all {
        let (folder, name) = split(path);
        let is_within_removed = removed.contains(folder.trim_end_matches('/'));
        if is_within_removed || is_added(name) || is_generated(folder, name, &|other| all.contains(other)) {
            removed.insert((*path).to_owned());
        }
    }

    entries.retain(|path, _| !removed.contains(path));
    entries
}

/// Returns a path without `./` and `//`; `None` if it can leave its folder on any system.
fn path_within(written: &str) -> Option<String> {
    let names: Vec<&str> = written.split('/').filter(|name| !["", "."].contains(name)).collect();
    let has_drive = names.iter().any(|name| matches!(name.as_bytes(), [b'A'..=b'Z' | b'a'..=b'z', b':', ..]));
    let is_outside = written.starts_with('/') || names.contains(&"..") || has_drive;
    (!is_outside).then(|| names.join("/"))
}

/// Refuses a source that is also the folder of another file. Its copy could not be written, which would stop the whole grading.
fn check_paths(files: &PackedFiles) -> Result<(), String> {
    let sources = files.iter().filter(|(_, content)| content.is_ok()).map(|(path, _)| path.to_lowercase());
    let all: BTreeSet<String> = sources.collect();
    match all.iter().flat_map(|path| folders_above(path)).find(|folder| all.contains(*folder)) {
        Some(name) => Err(format!("has both a file and a folder {name:?}")),
        None => Ok(()),
    }
}

/// Returns whether grading itself reads such a file, and does not only pass it on to the program.
fn is_needed(path: &str) -> bool {
    let (_, name) = split(path);
    is_used(name) || [TEST_LIST, TESTED_WITH].iter().any(|known| known.eq_ignore_ascii_case(name))
}

/// Returns the reason if an entry must not be decompressed.
fn why_unreadable(path: &str, entry: &ZipFileHeaderRecord) -> Option<String> {
    if path.len() > LONGEST_PATH || path.contains(char::is_control) {
        Some(format!("expected a path of at most {LONGEST_PATH} bytes, without control characters"))
    } else if entry.mode().is_symlink() || entry.uncompressed_size_hint() > LARGEST_FILE {
        Some(expected_plain_file())
    } else {
        None
    }
}

fn decompress(archive: &Archive, entry: &ZipFileHeaderRecord) -> Result<Vec<u8>, String> {
    if entry.flags().is_encrypted() {
        return Err("needs a password".to_owned());
    }

    let data = archive.get_entry(entry.wayfinder()).map_err(|_| DAMAGED)?.data();
    let bytes = match entry.compression_method() {
        CompressionMethod::STORE => data.to_vec(),
        CompressionMethod::DEFLATE => {
            decompress_to_vec_with_limit(data, LARGEST_FILE as usize).map_err(|_| DAMAGED)?
        }
        other => return Err(format!("is compressed with the method {other}, not with Deflate")),
    };

    // The limits rely on the stated size, so it must be true.
    if bytes.len() as u64 != entry.uncompressed_size_hint() || rawzip::crc32(&bytes) != entry.crc32() {
        return Err(DAMAGED.to_owned());
    }
    Ok(bytes)
}
