//! Files to whose names an editor has added an ending, as Notepad and TextEdit do. Explorer and Finder can hide it.

use super::files::entries;
use pessimist_program::Language;
use std::path::Path;

/// Returns a sentence for a file such as `mine.ron.txt`; `None` for other names.
pub fn misnamed(path: &str) -> Option<String> {
    let is_one_of = |ending: &str, all: &[&str]| all.iter().any(|it| it.eq_ignore_ascii_case(ending));
    let (meant, added) = path.rsplit_once('.').filter(|(_, added)| is_one_of(added, &["txt", "rtf"]))?;
    let is_ours =
        is_one_of(meant.rsplit_once('.')?.1, &["ron", "md", "txt"]) || Language::from_file(meant.as_ref()).is_some();
    is_ours.then(|| {
        format!("{path} is not read, because its name ends with .{added}: save it as plain text, as {meant}")
    })
}

/// Returns a sentence for each such file in a student's folder. One among the scenarios is a test that fails instead.
pub fn misnamed_files(folder: &Path) -> Vec<String> {
    let notes = ["", "predictions/"].into_iter().flat_map(|within| {
        let names = entries(&folder.join(within)).unwrap_or_default().into_iter().map(|(name, _)| name);
        names.filter(|name| !name.starts_with('.')).filter_map(move |name| misnamed(&format!("{within}{name}")))
    });
    notes.collect()
}

/// Returns a file's path with its extension in lower case. Windows and macOS ignore the case, so their users do not notice it.
pub(crate) fn with_plain_extension(path: &str) -> String {
    match path.rsplit_once('.') {
        Some((stem, extension)) => format!("{stem}.{}", extension.to_ascii_lowercase()),
        None => path.to_owned(),
    }
}
