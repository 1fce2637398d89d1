//! The files of a submission that are no sources, such as `config.json` or `go.mod`. A program can need any of them.

use super::listing::{LARGEST_FILE, Listing, split};
use crate::exam::memo;
use crate::handing_in::CASE;
use crate::programs::folder::SETTINGS;
use crate::programs::versions::TESTED_WITH;
use crate::skeletons::test_list::TEST_LIST;
use crate::starter_crate::GUIDE;
use pessimist_node::SharedSort;
use std::collections::{BTreeMap, BTreeSet};

/// The contents of files, by their paths.
pub type Data = BTreeMap<String, Vec<u8>>;

/// Maximum size of these files together in bytes, and their maximum number: our choice.
pub const MOST_BYTES: u64 = 8 << 20;
const MOST_FILES: usize = 1000;

/// Maximum length of a path in bytes. Common file systems accept a name of this length, so the copy for grading can be written.
pub const LONGEST_PATH: usize = 255;

/// The files and folders that Pessimist reads or writes itself. They are no part of a program.
const OURS: [&str; 10] = [
    "scenarios",
    "predictions",
    "snapshots",
    "HANDOUT.md",
    GUIDE,
    SETTINGS,
    TEST_LIST,
    TESTED_WITH,
    memo::FILE,
    CASE,
];

/// Returns whether a path in a student's folder can belong to the program.
pub fn is_of_program(path: &str) -> bool {
    let first = path.split('/').next().unwrap_or_default();
    OURS.iter().all(|name| !name.eq_ignore_ascii_case(first))
}

/// Returns the smallest items that fit into these bytes together. So a video or a trace never pushes out a small file.
pub fn smallest<T>(items: impl Iterator<Item = (u64, T)>, most_bytes: u64) -> Vec<T> {
    let mut items: Vec<(u64, T)> = items.collect();
    items.shared_sort_by_key(|(size, _)| *size);

    let mut total = 0;
    let fitting = items.into_iter().take_while(|(size, _)| {
        total += size;
        total <= most_bytes
    });
    fitting.map(|(_, item)| item).collect()
}

/// Reads files up to the limits. `wanted` has each with its listed path and its path in the copy, where `sources` already are.
/// Returns them, and the paths in the copy of those that are left out.
pub fn read_data<'a>(
    listing: &Listing,
    wanted: &[(&str, String)],
    sources: impl Iterator<Item = &'a str>,
) -> (Data, Vec<String>) {
    let mut names = Names::default();
    sources.for_each(|path| _ = names.add(path));

    let sized = wanted.iter().filter_map(|(path, name)| Some((listing.size(path)?, (*path, name.as_str()))));
    let mut data = Data::new();
    for (path, name) in smallest(sized.filter(|(size, _)| *size <= LARGEST_FILE), MOST_BYTES) {
        if data.len() < MOST_FILES && names.add(name) {
            data.extend(listing.bytes(path).map(|content| (name.to_owned(), content)));
        }
    }

    let left_out = wanted.iter().map(|(_, name)| name.clone()).filter(|name| !data.contains_key(name)).collect();
    (data, left_out)
}

/// Returns whether the code has the name of a file.
pub fn is_named_in(code: &str, path: &str) -> bool {
    let (_, name) = split(path);
    // A name without an extension can be any word.
    name.contains('.') && code.contains(name)
}

/// Returns a note for each file that is left out, if the code names it.
pub fn describe_left_out(left_out: &[String], code: &str) -> Vec<String> {
    let limits = format!(
        "plain files of at most {} MB in the folder, the smallest first, up to {} MB and {MOST_FILES} files",
        LARGEST_FILE >> 20,
        MOST_BYTES >> 20
    );
    left_out
        .iter()
        .filter(|path| is_named_in(code, path))
        .map(|path| format!("{path} is left out: grading takes {limits}"))
        .collect()
}

/// The paths in a copy. An archive can have a file and a folder of the same name, but the copy could not be written.
#[derive(Default)]
struct Names {
    files: BTreeSet<String>,
    folders: BTreeSet<String>,
}

impl Names {
    /// Adds the path of a file, and returns whether there is room for it on any system.
    fn add(&mut self, path: &str) -> bool {
        let path = path.to_lowercase();
        let folders: Vec<String> = folders_above(&path).map(str::to_owned).collect();
        let is_taken = self.folders.contains(&path) || folders.iter().any(|folder| self.files.contains(folder));
        if is_taken || path.len() > LONGEST_PATH {
            return false;
        }

        self.folders.extend(folders);
        self.files.insert(path)
    }
}

pub fn folders_above(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').map(|(end, _)| &path[..end])
}

/// Reads all files of a copy that was written for grading, if they can belong to the program.
pub fn files_in_copy(folder: &std::path::Path) -> Result<Data, String> {
    let listing = Listing::read(folder)?;
    let paths = listing.files.keys().filter(|path| is_of_program(path));
    paths
        .map(|path| Ok((path.clone(), listing.bytes(path).ok_or_else(|| format!("{path} cannot be read"))?)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn small_files_come_first_and_no_file_is_a_folder() {
        assert_eq!(smallest([(9, "video"), (1, "config"), (3, "table")].into_iter(), 10), ["config", "table"]);

        let mut names = Names::default();
        let added = ["log/store.py", "Log", "log/store.py/notes", "log/notes"].map(|path| names.add(path));
        assert_eq!(added, [true, false, false, true]);
    }
}
