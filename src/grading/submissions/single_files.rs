//! Collects the files of each student in a download that has no folders, and gives them their own names back.

use super::packed::zip_stem;
use crate::roster::{SingleFile, time_in, without_copy_suffix};
use pessimist_course::exam::memo;
use pessimist_course::handing_in::CASE;
use pessimist_course::handing_in::copy::{is_source, places};
use pessimist_course::handing_in::listing::{Listing, archive_stem, split, without_end};
use pessimist_course::lab::proofs::CONDITIONS;
use pessimist_course::programs::folder::SETTINGS;
use pessimist_program::Language;
use regex::Regex;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

/// Canvas adds a number to a name that the student has uploaded before, and a UUID from the eighth time on. Source:
/// `make_unique_filename` in `app/models/attachment.rb`, <https://github.com/instructure/canvas-lms>.
static UPLOADED_AGAIN: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^(.+?)-(?:\d+|[[:xdigit:]]{8}(?:-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12})$")
        .expect("the pattern is valid")
});

/// A file, or the folder into which the teacher has unpacked one.
struct Item {
    /// Its name in the download.
    whole: String,
    path: PathBuf,
    file: SingleFile,
}

/// The last attempt of one student.
pub(super) struct Attempt {
    pub name: String,
    folders: Vec<Item>,
    files: Vec<Item>,
    notes: Vec<String>,
}

/// Takes the entries of students who have a single file out of `all`. The folders of other students stay, because a teacher's own names
/// can look like a platform's.
pub(super) fn take_attempts(all: &mut Vec<(String, PathBuf)>) -> Vec<Attempt> {
    let mut owners: BTreeMap<String, Vec<Item>> = BTreeMap::new();
    for (whole, path) in all.iter().cloned() {
        let is_unpacked = |stem| all.iter().any(|(name, path)| name == stem && path.is_dir());
        if let Some(file) = SingleFile::from_name(&whole).filter(|_| !archive_stem(&whole).is_some_and(is_unpacked)) {
            owners.entry(file.owner.clone()).or_default().push(Item { whole, path, file });
        }
    }
    // The teacher can also name a folder after the whole attempt.
    for (whole, path) in all.iter().filter(|(_, path)| path.is_dir()).cloned() {
        let Some(file) = SingleFile::from_name(&format!("{whole}_folder")).filter(|it| it.attempt == whole) else {
            continue;
        };
        owners.entry(file.owner.clone()).or_default().push(Item { whole, path, file });
    }
    owners.retain(|_, items| items.iter().any(|item| !item.path.is_dir()));
    all.retain(|(name, _)| owners.values().flatten().all(|item| item.whole != *name));
    owners.into_values().map(Attempt::from_items).collect()
}

/// Returns whether a platform has named this file, and it is code or a zip archive.
pub(super) fn is_single_source(name: &str) -> bool {
    (is_source(name) || zip_stem(name).is_some()) && SingleFile::from_name(name).is_some()
}

impl Attempt {
    fn from_items(items: Vec<Item>) -> Attempt {
        let last = items.iter().map(|item| item.file.attempt.clone()).max().unwrap_or_default();
        let (items, earlier): (Vec<Item>, Vec<Item>) = items.into_iter().partition(|item| item.file.attempt == last);
        let mut earlier: Vec<String> = earlier.iter().filter_map(|item| time_in(&item.file.attempt)).collect();
        earlier.dedup();
        let mut notes = Vec::new();
        if !earlier.is_empty() {
            notes.push(format!("only the last attempt counts, and not that of {}", earlier.join(" or ")));
        }
        if items.iter().any(|item| item.file.is_late) {
            notes.push("Canvas has marked it as late".to_owned());
        }
        let (folders, files): (Vec<Item>, Vec<Item>) = items.into_iter().partition(|item| item.path.is_dir());
        let name = if let [only] = &folders[..] { only.whole.clone() } else { last };
        Attempt { name, folders, files, notes }
    }

    /// Returns whether this is the name of the submission, or of one of its files or folders.
    pub fn is_called(&self, name: &str) -> bool {
        self.name == name || self.files.iter().chain(&self.folders).any(|item| item.whole == name)
    }

    /// Lists the files as if they were in one folder. Fails if two different files had the same name.
    pub fn list(&self, class: &Path) -> Result<Listing, String> {
        let mut listing = self.list_folders(class)?;
        let files: Vec<(&Item, &str)> =
            self.files.iter().filter_map(|it| Some((it, it.file.name.as_deref()?))).collect();
        listing.has_single_files = !files.is_empty();
        listing.bounds.extend(files.iter().map(|(item, _)| item.path.clone()));
        let is_script = |name: &str| Language::from_file(Path::new(name)) == Some(Language::JavaScript);
        let scripts = files.iter().filter(|(_, name)| is_script(name));
        let scripts: String = scripts.filter_map(|(item, _)| listing.text_at(&item.path).ok()).collect();
        // A memo or an answer next to an archive is newer than the blank one in it.
        for (_, name) in &files {
            let own = own_name(name, &scripts);
            if [memo::FILE, CASE].iter().any(|it| it.eq_ignore_ascii_case(&own)) {
                listing.files.retain(|path, _| !split(path).1.eq_ignore_ascii_case(&own));
            }
        }

        let (archives, files): (Vec<_>, Vec<_>) =
            files.into_iter().partition(|(_, name)| archive_stem(name).is_some());
        for (item, name) in files {
            let own = own_name(name, &scripts);
            let other = listing.files.insert(own.clone(), item.path.clone()).filter(|_| is_used(&own));
            if let Some(other) = other.filter(|other| listing.text_at(other) != listing.text_at(&item.path)) {
                let other = other.strip_prefix(class).unwrap_or(&other).display();
                return Err(format!(
                    "{other} and {} are two versions of {own}; keep one, and grade again",
                    item.whole
                ));
            }
            if own != name {
                listing.remarks.push(format!("{name} is read as {own}"));
            }
        }

        let has_code = !places(&listing).is_empty();
        for (item, name) in archives {
            if zip_stem(name).is_some() && !has_code {
                listing.files.insert(item.whole.clone(), item.path.clone());
            } else if let Some(stem) = archive_stem(&item.whole) {
                let help = format!("unpack it into a folder {stem} next to it, and grade again");
                listing.notes.push(format!("{name} is an archive; {help}"));
            }
        }

        listing.remarks.extend(self.notes.iter().cloned());
        Ok(listing)
    }

    fn list_folders(&self, class: &Path) -> Result<Listing, String> {
        if let [only] = &self.folders[..] {
            return Listing::read(&only.path);
        }
        let prefix = self.files.first().map(|item| item.file.prefix.clone()).unwrap_or_default();
        let mut listing = Listing { folder: class.to_owned(), prefix, ..Listing::default() };
        for Item { whole, path, .. } in &self.folders {
            let inner = Listing::read(path)?;
            listing.files.extend(inner.files.into_iter().map(|(name, path)| (format!("{whole}/{name}"), path)));
            listing.notes.extend(inner.notes);
            listing.bounds.extend(inner.bounds);
        }
        Ok(listing)
    }
}

/// Returns the name that a file had before a platform or a browser added to it. `scripts` is the student's code in JavaScript.
fn own_name(name: &str, scripts: &str) -> String {
    let (stem, extension) = name.split_at(name.find('.').unwrap_or(name.len()));
    let shorter = |stem: &&'_ str| -> Option<usize> {
        UPLOADED_AGAIN.captures(stem).map(|found| found[1].len()).or_else(|| without_copy_suffix(stem).map(str::len))
    };
    let stems = std::iter::successors(Some(stem), |last| Some(&stem[..shorter(last)?]));
    let names: Vec<String> = stems.map(|stem| format!("{stem}{extension}")).collect();
    let shortest = &names[names.len() - 1];
    // A student can also choose a name such as `part-2`: for a scenario, in Go and in JavaScript.
    let own = match Language::from_file(Path::new(name)) {
        Some(Language::JavaScript) => names.iter().find(|it| scripts.contains(&format!("/{it}"))).or(Some(shortest)),
        Some(Language::Go) => Some(shortest).filter(|it| has_meaning_in_go(it)),
        _ => Some(shortest).filter(|it| is_used(it) && !is_scenario(it)),
    };
    own.map_or(name, String::as_str).to_owned()
}

fn has_meaning_in_go(name: &str) -> bool {
    const TEST: &str = "_test.go";
    [Language::Go.main_file(), Language::Go.library().0].contains(&name) || name.ends_with(TEST)
}

fn is_scenario(name: &str) -> bool {
    without_end(name, ".ron").is_some()
}

/// Returns whether grading can use a file of this name.
pub(super) fn is_used(name: &str) -> bool {
    let known = [memo::FILE, CASE, SETTINGS, super::copy::MANIFEST, split(CONDITIONS).1];
    is_source(name) || is_scenario(name) || known.iter().any(|it| it.eq_ignore_ascii_case(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_additions_to_a_name_are_removed() {
        let scripts = "import './part-1.mjs'; import './log.mjs';";
        let cases = [
            ("main-1.py", "main.py"),
            ("main (2)-11.py", "main.py"),
            ("Main(1).java", "Main.java"),
            ("lib-0b7c2a1e-93f4-4c1d-8e2a-123456789012.rs", "lib.rs"),
            ("MEMO-3.md", "MEMO.md"),
            ("pessimist-1.go", "pessimist.go"),
            ("log_test-1.go", "log_test.go"),
            ("part-1-2.mjs", "part-1.mjs"),
            ("log-1.mjs", "log.mjs"),
            ("main-1.mjs", "main.mjs"),
        ];
        cases.iter().for_each(|(name, own)| assert_eq!(own_name(name, scripts), *own));
        for name in ["part-1.go", "part-1.mjs", "lossy-2.ron", "report-1.pdf", "phase_2.py", "-1.py"] {
            assert_eq!(own_name(name, scripts), name);
        }
    }
}
