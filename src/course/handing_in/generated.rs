//! Recognizes the files that tools have made among a student's: the output of cargo, and environments of Python.

use super::copy::MANIFEST;
use crate::handing_in::replays::{REPLAY_FOLDER, REPLAYS};
use crate::programs::folder::SETTINGS;
use pessimist_program::Language;

/// Files that mark their folder as the output of cargo, or as a cache.
const OUTPUT_MARKERS: [&str; 2] = ["CACHEDIR.TAG", ".rustc_info.json"];

const VENV_MARKER: &str = "pyvenv.cfg";
const CONDA_MARKER: &str = "conda-meta";

/// The folders that venv and pip create. A student's package can be called `lib`, where they write only below `site-packages`.
const VENV_FOLDERS: [&str; 6] = ["bin", "Scripts", "include", "share", "etc", "lib64"];

/// The further folders of an environment of conda, which has the standard library too.
const CONDA_FOLDERS: [&str; 7] = [CONDA_MARKER, "lib", "libs", "Library", "DLLs", "Tools", "pkgs"];

/// Tests whether a submission has a file or a folder with this path.
pub type Exists<'a> = &'a dyn Fn(&str) -> bool;

/// Returns whether a tool has made this file or folder, if it has made none of the folders above it.
pub fn is_generated(folder: &str, name: &str, exists: Exists) -> bool {
    let is_beside = |other: &str| exists(&format!("{folder}{other}"));
    let is_inside = |other: &str| exists(&format!("{folder}{name}/{other}"));
    let is_one_of = |names: &[&str]| names.iter().any(|it| it.eq_ignore_ascii_case(name));

    // A student can make any folder an environment, also one that has the work in it or below it.
    let is_in_conda = is_beside(CONDA_MARKER);
    let is_of_conda = is_in_conda && is_one_of(&CONDA_FOLDERS);
    if is_of_conda || is_one_of(&VENV_FOLDERS) && (is_in_conda || is_beside(VENV_MARKER)) {
        return !is_inside(SETTINGS);
    }

    // The packages of conda can add any other name.
    if is_in_conda && !has_work(&is_beside) && !has_work(&is_inside) {
        return true;
    }

    // A folder of marks has copies of submissions.
    if name == REPLAY_FOLDER && is_beside(REPLAYS) {
        return true;
    }

    // Some tools mark their environments as caches.
    OUTPUT_MARKERS.iter().any(|marker| is_inside(marker)) && !is_inside(SETTINGS) && !is_inside(VENV_MARKER)
}

fn has_work(has: Exists) -> bool {
    has(SETTINGS) || has(MANIFEST) || Language::ALL.iter().any(|language| has(language.main_file()))
}
