//! The names that learning platforms give to the folders and files of a download.
//!
//! Sources:
//! - Canvas: `get_filename` and `add_upload_submission` in `lib/content_zipper.rb`, <https://github.com/instructure/canvas-lms>.
//! - Moodle: `get_student_prefix` and `load_submissionplugin_filelist` in `mod/assign/classes/downloader.php`,
//!   <https://github.com/moodle/moodle>.
//! - Blackboard has no public source. We follow the programs that read its downloads, such as `utils/organiser.py` in
//!   <https://github.com/vangef/BBGradebookOrganiser>.

use regex::Regex;
use std::sync::LazyLock;

pub(super) fn pattern(pattern: &str) -> Regex {
    Regex::new(pattern).expect("the pattern is valid")
}

/// `lovelaceada_LATE_101_88123_lab`: the name of the student or the team, the student's ID, and the ID and the name of the file. Our own
/// name for all single files of this student is `lovelaceada_101_canvas`.
pub(super) static CANVAS: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"(?i)^(.*?)_(?:late_)?(\d+)_(?:\d+(?:_|$)|canvas$)"));
/// `Ada Lovelace_71_assignsubmission_file`: the name and the number of a participant or of a team. The default team has no number.
pub(super) static MOODLE: LazyLock<Regex> = LazyLock::new(|| pattern(r"^(.*?)(?:_(\d+))?_assignsubmission"));
/// `Lab 1_ada_attempt_2026-11-02-23-59-00_lab`: the assignment with the login, a word in the teacher's language, and the time.
pub(super) static BLACKBOARD: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^(.+_.+?)_\pL+_(\d{4}-\d\d-\d\d)-(\d\d)-(\d\d)-(\d\d)"));
static GRADESCOPE: LazyLock<Regex> = LazyLock::new(|| pattern(r"^submission_\d+$"));

/// Canvas has `anon_` and a code instead of the name and the ID if grading is anonymous. A text or a link has no ID of a file.
static CANVAS_FILE: LazyLock<Regex> = LazyLock::new(|| {
    pattern(concat!(
        r"^(?:(?P<hidden_late>LATE_)?(?P<code>anon_[[:alnum:]]+)|(?P<name>.*?)_(?P<late>(?i:late)_)?(?P<id>\d+))",
        r"_(?:\d+_(?P<file>.+)|(?P<page>(?:text|link)\.html))$"
    ))
});
/// Moodle writes single files if the teacher has turned off "Download submissions in folders".
static MOODLE_FILE: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^(?P<owner>.+?_assignsubmission)_[a-z]+_(?P<file>.+)$"));
/// Each attempt also has a receipt, whose name ends with the time and `.txt`.
static BLACKBOARD_FILE: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^(?P<attempt>(?P<owner>.+?_.+?)_\pL+_\d{4}(?:-\d\d){5})(?:_(?P<file>.+)|\.txt)$"));

/// A file of a download that has no folders.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SingleFile {
    /// A text that is the same for all files of a student, and only for these.
    pub owner: String,
    /// The name of the submission. The names of one student's attempts are in the order of time.
    pub attempt: String,
    /// The beginning of the file's name, which the platform has added.
    pub prefix: String,
    /// The rest of the name; `None` for a receipt.
    pub name: Option<String>,
    /// Whether Canvas has marked it as late.
    pub is_late: bool,
}

impl SingleFile {
    /// Reads the name of a file; `None` if no platform has named it.
    pub fn from_name(whole: &str) -> Option<SingleFile> {
        // The form of Canvas is the least strict one, so it is the last.
        let (owner, attempt, name, is_late) = if let Some(found) = MOODLE_FILE.captures(whole) {
            (found["owner"].to_owned(), format!("{}_file", &found["owner"]), found.name("file"), false)
        } else if let Some(found) = BLACKBOARD_FILE.captures(whole) {
            (found["owner"].to_owned(), found["attempt"].to_owned(), found.name("file"), false)
        } else {
            let found =
                CANVAS_FILE.captures(whole).filter(|_| !MOODLE.is_match(whole) && !BLACKBOARD.is_match(whole))?;
            // A download has one attempt of each student. Its name stays the same if the student hands in again.
            let owner = match found.name("code") {
                Some(code) => format!("{}_canvas", code.as_str()),
                None => format!("{}_{}_canvas", &found["name"], &found["id"]),
            };
            let is_late = found.name("late").or(found.name("hidden_late")).is_some();
            (owner.clone(), owner, found.name("file").or(found.name("page")), is_late)
        };
        let prefix = name.map_or_else(|| format!("{attempt}_"), |name| whole[..name.start()].to_owned());
        Some(SingleFile { owner, attempt, prefix, name: name.map(|name| name.as_str().to_owned()), is_late })
    }
}

/// Returns whether Canvas, Moodle, Blackboard or Gradescope has named a folder or a file.
pub(crate) fn is_from_platform(name: &str) -> bool {
    [&CANVAS, &MOODLE, &BLACKBOARD, &GRADESCOPE].iter().any(|form| form.is_match(name))
}

/// Returns the platform's ID of the student or the team in the name of a submission. It is the same for each upload.
pub(crate) fn platform_id(name: &str) -> Option<String> {
    if let Some(found) = MOODLE.captures(name) {
        return Some(format!("Moodle {}", found.get(2)?.as_str()));
    }
    if let Some(found) = BLACKBOARD.captures(name) {
        return Some(format!("Blackboard {}", &found[1]));
    }

    // A teacher's own name, such as `lab_2026_17`, has no name of a file after its numbers.
    let is_canvas = name.ends_with("_canvas") || SingleFile::from_name(name).is_some();
    CANVAS.captures(name).filter(|_| is_canvas).map(|found| format!("Canvas {}", &found[2]))
}

/// Finds the present name of a submission that the student has uploaded again. `None` if that needs a guess.
pub fn renamed<'a>(former: &str, names: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let id = platform_id(former)?;
    let mut fitting = names.into_iter().filter(|name| platform_id(name).as_ref() == Some(&id));
    let first = fitting.next()?;

    // A teacher's folders `lab_2026_1_ada` and `lab_2026_2_bo` look like two uploads of one student, but of different files.
    let is_other_file = upload_name(former).zip(upload_name(first)).is_some_and(|(one, other)| one != other);
    (!is_other_file && fitting.all(|other| other == first)).then_some(first)
}

/// Returns `lab` for the folder `lovelaceada_101_88123_lab-1`, into which the teacher has unpacked an upload to Canvas.
fn upload_name(folder: &str) -> Option<String> {
    let name = SingleFile::from_name(folder).filter(|file| file.owner.ends_with("_canvas"))?.name?;
    let repeated = name.rsplit_once('-').filter(|(_, number)| number.parse::<u8>().is_ok());
    Some(repeated.map_or(&name[..], |(first, _)| first).to_owned())
}

/// Returns the time of submission in the name of a folder from Blackboard.
pub(crate) fn time_in(folder: &str) -> Option<String> {
    BLACKBOARD.captures(folder).map(|found| format!("{} {}:{}:{}", &found[2], &found[3], &found[4], &found[5]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_upload_belongs_to_the_same_student() {
        let same = [
            ("alderada_101_5001_lab", "alderada_LATE_101_6001_lab-1"),
            ("alderada_101_5001_lab", "birchada_101_canvas"),
            ("Ada Alder_71_assignsubmission_file_", "Ada Birch_71_assignsubmission_file"),
            ("Lab_ada_attempt_2026-11-02-23-59-00_a", "Lab_ada_attempt_2026-11-03-10-00-00_b"),
        ];
        for (former, name) in same {
            assert_eq!(renamed(former, ["alderada_102_canvas", name]), Some(name));
        }
        for (one, other) in [("lab_2026_1", "lab_2026_2"), ("lab_2026_1_ada", "lab_2026_2_bo")] {
            assert_eq!(renamed(one, [other]), None);
        }
    }

    #[test]
    fn a_single_file_names_its_submission() {
        let blackboard = "Lab_1_20_attempt_2026-11-02-23-59-00";
        let cases = [
            ("alderann_101_5001_main.py", "alderann_101_canvas", Some("main.py"), false),
            ("birchbo_LATE_102_5002_part_1_2_b.ron", "birchbo_102_canvas", Some("part_1_2_b.ron"), true),
            ("team_red_103_5003_main.py", "team_red_103_canvas", Some("main.py"), false),
            ("late_104_5004_main.py", "late_104_canvas", Some("main.py"), false),
            ("王芳_105_link.html", "王芳_105_canvas", Some("link.html"), false),
            ("LATE_anon_12345_5005_main.py", "anon_12345_canvas", Some("main.py"), true),
            ("Red_13_assignsubmission_file_my_part.py", "Red_13_assignsubmission_file", Some("my_part.py"), false),
            (&format!("{blackboard}_main.py"), blackboard, Some("main.py"), false),
            (&format!("{blackboard}.txt"), blackboard, None, false),
        ];
        for (whole, attempt, name, is_late) in cases {
            let file = SingleFile::from_name(whole).unwrap();
            assert_eq!((&file.attempt[..], file.name.as_deref(), file.is_late), (attempt, name, is_late), "{whole}");
        }
        for other in ["main.py", "lab_1_2.zip", "ada_101_main.py", blackboard] {
            assert_eq!(SingleFile::from_name(other), None, "{other}");
        }
    }
}
