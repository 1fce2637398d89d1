//! Lists the files in a student's zip archives as if each archive were a folder, such as `lab.zip/lab/main.py`.

use super::listing::{Listing, split, without_end};
#[cfg(any(unix, windows))]
use super::zip::read;
use crate::grading::examiner::Case;
use crate::grading::{CASE, memo, name_of};
use std::path::Path;

/// Returns the name of a zip archive without its extension; `None` for other files.
pub(super) fn zip_stem(name: &str) -> Option<&str> {
    without_end(name, ".zip")
}

impl Listing {
    /// Lists an archive such as `ada.zip` in the folder of the class. Its case is beside it, as `ada.CASE.md`.
    pub fn from_zip(archive: &Path, student: &str) -> Listing {
        let folder = archive.parent().unwrap_or(archive).to_owned();
        let mut listing = Listing { folder, prefix: format!("{student}."), ..Listing::default() };
        listing.files.insert(name_of(archive), archive.to_owned());

        let case = listing.folder.join(format!("{}{CASE}", listing.prefix));
        if case.is_file() {
            listing.files.insert(CASE.to_owned(), case);
        }

        listing.bounds = listing.files.values().cloned().collect();
        listing
    }

    /// Replaces each zip archive by its files. An archive within an archive stays closed.
    pub fn open_zips(&mut self) -> Result<(), String> {
        let mut archives = self.files.clone();
        archives.retain(|name, _| zip_stem(name).is_some());

        for (name, path) in archives {
            let path = self.own_file(&path).map_err(|why| format!("{name} cannot be read: {why}"))?;
            let files = read(&path).map_err(|why| {
                let stem = zip_stem(&name).unwrap_or(&name);
                format!(
                    "{name} is an archive that {why}; replace it, or put its sources into a folder {stem} next to it"
                )
            })?;

            self.files.remove(&name);
            for (within, content) in files {
                self.files.insert(format!("{name}/{within}"), path.join(&within));
                self.packed.insert(path.join(within), content);
            }
        }

        self.prefer_loose(CASE, Case::is_unanswered);
        self.prefer_loose(memo::FILE, |text| text.trim() == memo::BLANK.trim());
        Ok(())
    }

    /// Lists the files of a zip archive that was left closed; `None` for other files, and if it cannot be read.
    pub fn inside_zip(&self, path: &str) -> Option<Listing> {
        zip_stem(path)?;
        let files = [(path.to_owned(), self.files[path].clone())].into();
        let mut inside = Listing { files, bounds: self.bounds.clone(), ..Listing::default() };
        inside.open_zips().ok().map(|()| inside)
    }

    /// Lets a file beside the archives replace the one in them, unless it is blank.
    fn prefer_loose(&mut self, name: &str, is_blank: fn(&str) -> bool) {
        let loose = self.find(name).and_then(|path| self.text(path).ok());
        if loose.is_some_and(|text| !is_blank(&text)) {
            let packed = &self.packed;
            self.files.retain(|path, file| !packed.contains_key(file) || !split(path).1.eq_ignore_ascii_case(name));
        }
    }

    /// Returns whether a listed file is in an archive.
    pub fn is_packed(&self, path: &str) -> bool {
        self.packed.contains_key(&self.files[path])
    }
}

/// A web page grades nothing, so its build has no library for archives.
#[cfg(not(any(unix, windows)))]
fn read(_archive: &Path) -> Result<super::listing::PackedFiles, String> {
    Err("cannot be read on this system".to_owned())
}
