//! The copy of our library in a program's folder. It serves editors and `Bench`. A program runs with the library of the Pessimist that
//! starts it, so that it gets the same verdicts at home and in grading.

use crate::declaration::{Declaration, Order};
use crate::language::{Language, file_name};
use pessimist_trace::decoded_leniently;
use std::fs;
use std::path::Path;

/// The hashes of the libraries of all earlier releases.
const RELEASED: &str = include_str!("../../languages/released.txt");

/// Number of hexadecimal digits in such a hash. Our choice: enough against accidents.
const HASH_DIGITS: usize = 12;

/// Returns the text of the copy in a folder, if it has one.
fn read_copy(language: Language, folder: &Path) -> Option<String> {
    let bytes = fs::read(folder.join(language.library().0)).ok()?;
    Some(decoded_leniently(&bytes))
}

/// Returns a hash that ignores all white space, because editors and Git change that unasked.
fn hash(text: &str) -> String {
    let letters: String = text.split_whitespace().collect();
    blake3::hash(letters.as_bytes()).to_hex()[..HASH_DIGITS].to_owned()
}

/// Returns whether the folder has exactly today's library, so that nothing has to take its place.
pub(crate) fn has_current_copy(language: Language, folder: &Path) -> bool {
    let (name, ours) = language.library();
    fs::read(folder.join(name)).is_ok_and(|copy| copy == ours.as_bytes())
}

/// Returns a note if somebody has edited the copy beside the program in this file or folder.
pub fn edited_library(path: &Path) -> Option<String> {
    let (file, language) = Language::find_main_file(path)?;
    let (name, ours) = language.library();
    let found = hash(&read_copy(language, file.parent()?)?);

    let is_ours = found == hash(ours) || RELEASED.split_whitespace().any(|released| released == found);
    if is_ours {
        return None;
    }
    Some(format!(
        "{name} was changed, and is not used: a program runs with the library that Pessimist has itself. \
         Move your changes into a file of your own"
    ))
}

/// Says how to get the library, if it is not beside the source that a command names. A program need not use it, so this is only advice.
pub(crate) fn missing_library(source: &Path) -> Option<String> {
    let (file, language) = Language::find_main_file(source)?;
    let (library, _) = language.library();
    (!file.with_file_name(library).exists()).then(|| {
        let name = file_name(&file);
        format!("The library {library} is not beside {name}.\nIf your program uses it, {}", cure(&name))
    })
}

/// Returns the reason to refuse a command whose program has loaded a library that sorts dicts. Its runs differ from those in grading.
pub(crate) fn outdated_library(source: &Path, declaration: &Declaration) -> Option<String> {
    let (file, language @ (Language::Python | Language::JavaScript)) = Language::find_main_file(source)? else {
        return None;
    };

    // A program can also speak the format by itself. Only our library for Python asks for frames.
    let names_library = fs::read(&file).is_ok_and(|text| decoded_leniently(&text).contains("pessimist"));
    let has_old_copy =
        read_copy(language, file.parent()?).is_some_and(|copy| hash(&copy) != hash(language.library().1));
    let is_ours = declaration.has_frames || names_library && has_old_copy;
    if !is_ours || declaration.order != Order::Sorted {
        return None;
    }

    Some(format!(
        "{} is from a release before 0.8.0. It sorts dicts, maps and sets between two steps, so its verdicts can be wrong.\n\
         To use today's library, {}",
        language.library().0,
        cure(&file_name(&file))
    ))
}

/// Tells the user of a command how to get today's library.
pub(crate) fn cure(source: &str) -> String {
    format!("name the file instead of a command, as in  --program {source}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use pessimist_trace::files::PrivateFolder;

    #[test]
    fn only_a_change_of_more_than_white_space_is_an_edit() {
        let (name, ours) = Language::Python.library();
        let is_edited = |copy: &str| {
            let folder = PrivateFolder::with_files(&[("main.py", ""), (name, copy)]).unwrap();
            edited_library(folder.path()).is_some()
        };

        assert!(!is_edited(ours) && !is_edited(&format!("\u{feff}{}", ours.replace('\n', "\r\n"))));
        assert!(is_edited(&format!("{ours}\nLIMIT = 5\n")));
    }

    #[test]
    fn the_libraries_in_the_samples_of_releases_are_listed() {
        let releases = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/released")).unwrap();
        let mut count = 0;
        for release in releases.flatten() {
            for language in Language::ALL {
                let folder = release.path().join("programs").join(language.name());
                let Some(copy) = read_copy(*language, &folder) else { continue };
                assert!(RELEASED.contains(&hash(&copy)), "{}: {}", folder.display(), hash(&copy));
                count += 1;
            }
        }
        assert!(count > Language::ALL.len());
    }
}
