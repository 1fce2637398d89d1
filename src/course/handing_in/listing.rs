//! Lists the files that a student handed in, without those that systems and tools have added.

use super::generated::is_generated;
use crate::programs::files::{FilesInMemory, read_text, with_files_in_memory};
use pessimist_node::SharedSort;
use pessimist_trace::decoded_leniently;
use std::collections::{BTreeMap, VecDeque};
use std::fs;
use std::path::{Path, PathBuf};

/// Maximum depth of a folder, number of files, and size of a file in bytes: our choice.
const DEEPEST_FOLDER: usize = 12;
pub const MOST_FILES: usize = 50_000;
pub const LARGEST_FILE: u64 = 1 << 20;

/// Folders that archivers, file systems and interpreters create.
const ADDED: [&str; 5] = ["__MACOSX", "site-packages", "__pycache__", "node_modules", "$RECYCLE.BIN"];

const ARCHIVES: [&str; 16] = [
    ".zip", ".zipx", ".tar.gz", ".tar.xz", ".tar.bz2", ".tar.zst", ".tgz", ".txz", ".tbz2", ".tar", ".7z", ".rar",
    ".gz", ".xz", ".bz2", ".zst",
];

/// The content of each file in an archive, or the reason why it was not read.
pub type PackedFiles<Key = String> = BTreeMap<Key, Result<Vec<u8>, String>>;

#[derive(Default)]
pub struct Listing {
    pub folder: PathBuf,
    /// The beginning of each name in `folder`, if the student has only single files in the folder of the class.
    pub prefix: String,
    pub has_single_files: bool,
    /// The folders and files that belong to the student.
    pub bounds: Vec<PathBuf>,
    /// Each file by its path within the folder, with `/` between the names.
    pub files: BTreeMap<String, PathBuf>,
    /// The files in zip archives, each by the path of its archive joined with its own.
    pub packed: PackedFiles<PathBuf>,
    /// A note for each subfolder or archive that was not listed.
    pub notes: Vec<String>,
    /// Other notes, such as those about names and attempts.
    pub remarks: Vec<String>,
}

impl Listing {
    pub fn read(folder: &Path) -> Result<Listing, String> {
        let folder = folder.canonicalize().map_err(|error| format!("it cannot be read: {error}"))?;
        let mut listing = Listing { folder: folder.clone(), bounds: vec![folder.clone()], ..Listing::default() };
        let mut waiting = VecDeque::from([(String::new(), folder)]);
        while let Some((within, folder)) = waiting.pop_front() {
            let entries = match entries(&folder) {
                Ok(entries) => entries,
                Err(error) if within.is_empty() => return Err(format!("it cannot be read: {error}")),
                Err(error) => {
                    listing.notes.push(format!("{within} cannot be read: {error}"));
                    continue;
                }
            };
            for (name, path) in entries {
                if is_generated("", &name, &|other| folder.join(other).exists()) {
                    continue;
                }

                // Some archivers of Windows write `lab\src\lib.rs`, which other systems unpack as one name.
                let name = format!("{within}{}", name.replace('\\', "/"));
                if name.split('/').any(|part| part.is_empty() || is_added(part)) {
                    continue;
                } else if path.is_symlink() || !path.is_dir() {
                    listing.files.insert(name, path);
                } else if name.matches('/').count() >= DEEPEST_FOLDER {
                    listing.notes.push(format!("{name}/ is not read: it is more than {DEEPEST_FOLDER} folders deep"));
                } else {
                    waiting.push_back((format!("{name}/"), path));
                }
            }
            if listing.files.len() > MOST_FILES {
                return Err(format!("it has more than {MOST_FILES} files; remove those that are no sources"));
            }
        }
        Ok(listing)
    }

    /// Returns the path of a file in any case of letters, because Windows and macOS ignore the case. The exact spelling comes first.
    pub fn find(&self, path: &str) -> Option<&str> {
        let exact = self.files.get_key_value(path).map(|(path, _)| path);
        exact.or_else(|| self.files.keys().find(|known| known.eq_ignore_ascii_case(path))).map(String::as_str)
    }

    /// Iterates over the files below a folder, each with its whole path and the part after `folder`.
    pub fn below<'a>(&'a self, folder: &'a str) -> impl Iterator<Item = (&'a str, &'a str)> {
        self.files.keys().filter_map(move |path| Some((path.as_str(), path.strip_prefix(folder)?)))
    }

    /// Returns whether a listed file is in an archive.
    pub fn is_packed(&self, path: &str) -> bool {
        self.packed.contains_key(&self.files[path])
    }

    /// Reads a listed file.
    pub fn text(&self, path: &str) -> Result<String, String> {
        self.text_at(&self.files[path]).map_err(|why| format!("{path} cannot be read: {why}"))
    }

    /// Reads a file of the student.
    pub fn text_at(&self, file: &Path) -> Result<String, String> {
        if let Some(content) = self.packed.get(file) {
            // `read_text` also corrects the encoding that a source in Python declares.
            let text = decoded_leniently(content.as_ref()?).replace("\r\n", "\n");
            let mut files = FilesInMemory::from([(file.to_owned(), text)]);
            return with_files_in_memory(&mut files, || read_text(file)).map_err(|error| error.to_string());
        }

        let file = self.own_file(file)?;
        if fs::metadata(&file).map_err(|error| error.to_string())?.len() > LARGEST_FILE {
            return Err(expected_plain_file());
        }
        read_text(&file).map_err(|error| error.to_string())
    }

    /// Returns the size of a listed file in bytes; `None` if it cannot be read.
    pub fn size(&self, path: &str) -> Option<u64> {
        match self.packed.get(&self.files[path]) {
            Some(content) => Some(content.as_ref().ok()?.len() as u64),
            None => Some(self.own_file(&self.files[path]).ok()?.metadata().ok()?.len()),
        }
    }

    /// Reads a listed file as it is.
    pub fn bytes(&self, path: &str) -> Option<Vec<u8>> {
        match self.packed.get(&self.files[path]) {
            Some(content) => content.clone().ok(),
            None => fs::read(self.own_file(&self.files[path]).ok()?).ok(),
        }
    }

    /// Follows links to a plain file. A link must stay within the bounds, because it could lead to the files of the teacher or of others.
    pub fn own_file(&self, file: &Path) -> Result<PathBuf, String> {
        let file = file.canonicalize().map_err(|error| error.to_string())?;
        if !self.bounds.iter().any(|bound| file.starts_with(bound)) {
            return Err("it is a link to a file outside the submission".to_owned());
        }
        if file.is_file() { Ok(file) } else { Err(expected_plain_file()) }
    }
}

pub fn expected_plain_file() -> String {
    format!("expected a plain file of at most {} MB", LARGEST_FILE >> 20)
}

/// Returns the names and paths in a folder, in order.
pub fn entries(folder: &Path) -> std::io::Result<Vec<(String, PathBuf)>> {
    let named = |entry: fs::DirEntry| (name_from_bytes(entry.file_name().as_encoded_bytes()), entry.path());
    let mut entries = fs::read_dir(folder)?.map(|entry| entry.map(named)).collect::<Result<Vec<_>, _>>()?;
    entries.shared_sort();
    Ok(entries)
}

/// Reads the name of a file. A byte that is not UTF-8 becomes a code such as `%FC`, so that different names stay different.
pub fn name_from_bytes(bytes: &[u8]) -> String {
    let mut name = String::new();
    for chunk in bytes.utf8_chunks() {
        name += chunk.valid();
        name.extend(chunk.invalid().iter().map(|byte| format!("%{byte:02X}")));
    }
    name
}

/// Returns whether a name is no student's work, such as `.git` or the file `._lib.rs` that a Mac adds to an archive.
pub fn is_added(name: &str) -> bool {
    name.starts_with('.') || ADDED.contains(&name)
}

/// Returns the name of an archive without its extension; `None` for other files.
pub fn archive_stem(name: &str) -> Option<&str> {
    ARCHIVES.iter().find_map(|extension| without_end(name, extension))
}

/// Removes the end of a path, in any case of letters.
pub fn without_end<'a>(path: &'a str, end: &str) -> Option<&'a str> {
    let (start, found) = path.split_at_checked(path.len().checked_sub(end.len())?)?;
    found.eq_ignore_ascii_case(end).then_some(start)
}

/// Splits a path into its folder, including the last `/`, and its name.
pub fn split(path: &str) -> (&str, &str) {
    path.split_at(path.rfind('/').map_or(0, |index| index + 1))
}
