//! Reads and writes the files in a student's folder. A web page has no disk, so there the files are in memory.

use pessimist_trace::files::replace_file;
use pessimist_trace::{decoded, decoded_leniently};
use regex::Regex;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::{fs, io};

/// A source file: its path and its text.
pub type SourceText = (String, String);

/// The texts of files by their paths.
pub type FilesInMemory = BTreeMap<PathBuf, String>;

/// The comment with which a source in Python names its encoding, in one of the first two lines (PEP 263).
static ENCODING: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"\A((?:.*\n)??[ \t]*#.*?coding[:=][ \t]*)[-\w.]+").expect("the pattern is valid"));

thread_local! {
    static IN_MEMORY: RefCell<Option<FilesInMemory>> = const { RefCell::new(None) };
}

/// Does some work with these files in place of the disk. The work must stay on this thread, as all work in a web page does.
pub fn with_files_in_memory<T>(files: &mut FilesInMemory, work: impl FnOnce() -> T) -> T {
    IN_MEMORY.set(Some(std::mem::take(files)));
    let result = work();
    *files = IN_MEMORY.take().unwrap_or_default();
    result
}

fn in_memory<T>(access: impl FnOnce(&mut FilesInMemory) -> T) -> Option<T> {
    IN_MEMORY.with_borrow_mut(|files| files.as_mut().map(access))
}

/// The kind of an entry of a folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Entry {
    File,
    Folder,
    /// A link, for example.
    Other,
}

/// Reads a student's file, with the line ends of any system. Bad bytes become U+FFFD, so that a comment costs no points.
pub fn read_text(path: &Path) -> io::Result<String> {
    let missing = || io::Error::new(io::ErrorKind::NotFound, "there is no such file");
    let text = in_memory(|files| files.get(path).cloned().ok_or_else(missing))
        .unwrap_or_else(|| Ok(decoded_leniently(&read_bytes(path)?).replace("\r\n", "\n")))?;
    Ok(declaring_utf8(path, text))
}

/// Reads a teacher's file from the disk. Refuses bad bytes, because all students would get the damaged text.
pub(crate) fn read_valid_text(path: &Path) -> io::Result<String> {
    let text = decoded(&read_bytes(path)?).map_err(io::Error::other)?;
    Ok(declaring_utf8(path, text.replace("\r\n", "\n")))
}

/// Reads a file up to a limit, because its name can stand for a pipe or a device that never ends.
fn read_bytes(path: &Path) -> io::Result<Vec<u8>> {
    /// Our choice, far above any source or list.
    const MOST_MEBIBYTES: u64 = 64;

    let mut bytes = Vec::new();
    fs::File::open(path)?.take((MOST_MEBIBYTES << 20) + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > MOST_MEBIBYTES << 20 {
        return Err(io::Error::other(format!("a text file can have at most {MOST_MEBIBYTES} MiB")));
    }
    Ok(bytes)
}

/// Corrects the encoding that a source in Python declares, because copies of the text are written in UTF-8.
fn declaring_utf8(path: &Path, text: String) -> String {
    let is_recoded = !text.is_ascii() && path.extension().is_some_and(|it| it.eq_ignore_ascii_case("py"));
    if is_recoded { ENCODING.replace(&text, "${1}utf-8").into_owned() } else { text }
}

/// Returns the size of a file in bytes; `None` if the path leads to no file.
pub(crate) fn file_size(path: &Path) -> Option<u64> {
    in_memory(|files| files.get(path).map(|text| text.len() as u64))
        .unwrap_or_else(|| fs::metadata(path).ok().filter(fs::Metadata::is_file).map(|about| about.len()))
}

/// Returns the names and the kinds of the entries of a folder.
pub fn entries(folder: &Path) -> io::Result<BTreeSet<(String, Entry)>> {
    let below = |path: &PathBuf| {
        let mut names = path.strip_prefix(folder).ok()?.iter();
        let name = names.next()?.to_string_lossy().into_owned();
        Some((name, names.next().map_or(Entry::File, |_| Entry::Folder)))
    };
    let on_disk = |entry: io::Result<fs::DirEntry>| {
        let entry = entry?;
        let kind = match entry.file_type()? {
            kind if kind.is_file() => Entry::File,
            kind if kind.is_dir() => Entry::Folder,
            _ => Entry::Other,
        };
        Ok((entry.file_name().to_string_lossy().into_owned(), kind))
    };
    in_memory(|files| Ok(files.keys().filter_map(below).collect()))
        .unwrap_or_else(|| fs::read_dir(folder)?.map(on_disk).collect())
}

/// Writes a file, and creates its folder first.
pub(crate) fn write_text(path: &Path, text: &str) -> io::Result<()> {
    if in_memory(|files| files.insert(path.to_owned(), text.to_owned())).is_some() {
        return Ok(());
    }
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    replace_file(path, text)
}

/// Removes a file, if there is one.
pub(crate) fn discard(path: &Path) {
    if in_memory(|files| files.remove(path)).is_none() {
        _ = fs::remove_file(path);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_in_memory_are_read_listed_and_written_as_on_a_disk() {
        let work = |root: &Path| {
            for path in ["main.py", "old.py", "scenarios/calm.ron", "scenarios/more/deep.ron"] {
                write_text(&root.join(path), path).unwrap();
            }
            discard(&root.join("old.py"));
            let read = ["main.py", "old.py", "scenarios"].map(|path| root.join(path));
            let texts = read[..2].iter().map(|path| read_text(path).map_err(|error| error.kind()));
            let listed = ["", "scenarios/"].map(|folder| entries(&root.join(folder)).unwrap());
            (texts.collect::<Vec<_>>(), read.each_ref().map(|path| file_size(path)), listed)
        };
        let disk = pessimist_trace::files::PrivateFolder::with_files(&[]).unwrap();
        let (on_disk, mut files) = (work(disk.path()), FilesInMemory::new());
        assert_eq!(on_disk.1, [Some(7), None, None]);
        assert_eq!(with_files_in_memory(&mut files, || work(Path::new(""))), on_disk);
        assert_eq!(files.len(), 3);
    }
}
