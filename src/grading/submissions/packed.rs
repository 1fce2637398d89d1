//! Lists the files in a student's zip archives as if each archive were a folder, such as `lab.zip/lab/main.py`.

use super::zip::read;
use crate::name_of;
use pessimist_course::exam::examiner::Case;
use pessimist_course::exam::memo;
use pessimist_course::handing_in::CASE;
use pessimist_course::handing_in::listing::{Listing, split, without_end};
use std::path::Path;

/// Returns the name of a zip archive without its extension; `None` for other files.
pub(super) fn zip_stem(name: &str) -> Option<&str> {
    without_end(name, ".zip")
}

/// Lists an archive such as `ada.zip` in the folder of the class. Its case is beside it, as `ada.CASE.md`.
pub(super) fn list_zip(archive: &Path, student: &str) -> Listing {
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
pub(super) fn open_zips(listing: &mut Listing) -> Result<(), String> {
    let mut archives = listing.files.clone();
    archives.retain(|name, _| zip_stem(name).is_some());

    for (name, path) in archives {
        let path = listing.own_file(&path).map_err(|why| format!("{name} cannot be read: {why}"))?;
        let files = read(&path).map_err(|why| {
            let stem = zip_stem(&name).unwrap_or(&name);
            format!("{name} is an archive that {why}; replace it, or put its sources into a folder {stem} next to it")
        })?;

        listing.files.remove(&name);
        for (within, content) in files {
            listing.files.insert(format!("{name}/{within}"), path.join(&within));
            listing.packed.insert(path.join(within), content);
        }
    }

    prefer_loose(listing, CASE, Case::is_unanswered);
    prefer_loose(listing, memo::FILE, |text| text.trim() == memo::BLANK.trim());
    Ok(())
}

/// Lists the files of a zip archive that was left closed; `None` for other files, and if it cannot be read.
pub(super) fn inside_zip(listing: &Listing, path: &str) -> Option<Listing> {
    zip_stem(path)?;
    let files = [(path.to_owned(), listing.files[path].clone())].into();
    let mut inside = Listing { files, bounds: listing.bounds.clone(), ..Listing::default() };
    open_zips(&mut inside).ok().map(|()| inside)
}

/// Lets a file beside the archives replace the one in them, unless it is blank.
fn prefer_loose(listing: &mut Listing, name: &str, is_blank: fn(&str) -> bool) {
    let loose = listing.find(name).and_then(|path| listing.text(path).ok());
    if loose.is_some_and(|text| !is_blank(&text)) {
        let packed = &listing.packed;
        listing.files.retain(|path, file| !packed.contains_key(file) || !split(path).1.eq_ignore_ascii_case(name));
    }
}
