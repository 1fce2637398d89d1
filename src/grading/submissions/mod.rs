//! Finds the submissions in a folder, however they were packed.
//!
//! Each submission is read once. Grading sees only a copy with the layout that `new` writes, so the marks belong to exactly the files that
//! were read. If a folder has no submission or several different ones, it gets a reason instead of 0 points.

mod packed;
mod single_files;
mod ungraded;
mod zip;

use super::gradebook::Marked;
use super::name_of;
use super::parts::hash;
use super::roster::{GRADESCOPE_METADATA, is_from_platform, without_copy_suffix};
use packed::{list_zip, open_zips, zip_stem};
use pessimist_course::SourceText;
use pessimist_course::assignment_folder::{AssignmentFolder, OWN_PREFIX};
use pessimist_course::assignments::Assignment;
use pessimist_course::handing_in::CASE;
use pessimist_course::handing_in::copy::{
    self, Content, MAIN_FILES, Place, is_source, places, why_empty, why_packed,
};
use pessimist_course::handing_in::data::Data;
use pessimist_course::handing_in::listing::{Listing, archive_stem, entries, is_added};
use pessimist_course::programs::folder::SETTINGS;
use pessimist_node::{SharedSort, SortedSet};
use pessimist_program::Language;
use pessimist_trace::files::{PrivateFolder, write_with_folders};
use single_files::{is_single_source, take_attempts};
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use ungraded::{describe_ungraded, ungraded_files, why_skeleton_is_withheld};

/// A submission that can be graded.
#[derive(Clone, Debug)]
pub struct Submission {
    /// The name of the student's folder, or a name for the student's single files.
    pub name: String,
    /// The place for the student's case, next to the crate or the program.
    pub case_path: PathBuf,
    pub(super) files: BTreeMap<String, String>,
    pub(super) data: Data,
    /// Notes about files and copies that grading does not use.
    pub notes: Vec<String>,
    /// The one of these notes that names the work which is not graded.
    pub ungraded: Option<String>,
}

/// A folder or an archive that is not marked.
#[derive(Clone, Debug)]
pub struct Unmarked {
    pub name: String,
    /// The reason, and what to do.
    pub why: String,
}

/// Everything that was handed in.
pub struct HandedIn {
    /// The folder of the class.
    pub folder: PathBuf,
    students: Vec<StudentFolder>,
    pub unmarked: Vec<Unmarked>,
}

struct StudentFolder {
    name: String,
    listing: Listing,
    places: Vec<Place>,
}

impl HandedIn {
    /// Searches a submission, or a folder of submissions. The `outputs` of grading are no submissions.
    pub fn find(folder: &Path, outputs: &[PathBuf]) -> io::Result<HandedIn> {
        let folder = folder.canonicalize()?;
        let mut all = entries(&folder)?;
        all.retain(|(name, path)| !is_added(name) && !outputs.contains(path));
        if is_submission(&all) {
            return Ok(HandedIn::from_one(folder));
        }
        let mut found = HandedIn { folder: folder.clone(), students: Vec::new(), unmarked: Vec::new() };
        let folders: Vec<(String, PathBuf)> = all.iter().filter(|(_, path)| path.is_dir()).cloned().collect();
        if let [(name, only)] = &folders[..]
            && is_download(name, only)
            && !all.iter().any(|(name, _)| is_single_source(name))
        {
            return HandedIn::find(only, outputs);
        }
        for attempt in take_attempts(&mut all) {
            found.add(attempt.name.clone(), attempt.list(&folder));
        }
        for (name, path) in &all {
            if path.is_dir() || !path.exists() {
                found.add(name.clone(), Listing::read(path));
            } else if let Some(student) = zip_stem(name).filter(|stem| !folder.join(stem).is_dir()) {
                found.add(student.to_owned(), Ok(list_zip(path, student)));
            } else if let Some(why) = why_file_is_unmarked(name, &folders) {
                found.unmarked.push(Unmarked { name: name.clone(), why });
            }
        }
        found.students.shared_sort_by_key(|student| student.name.clone());

        // A main file next to submissions is a script of the teacher. Next to a single archive, it is a student's work with its backup.
        let is_class =
            found.students.len() > 1 || found.students.iter().any(|student| student.listing.packed.is_empty());
        if !is_class && has_main_file(&all) {
            return Ok(HandedIn::from_one(folder));
        }
        Ok(found)
    }

    /// Finds a student who has single files or an archive in the folder of a class. `path` ends with one of these, or with the
    /// name in the marks.
    pub fn find_in_class(path: &Path) -> Option<HandedIn> {
        let class = std::path::absolute(path).ok()?.parent()?.canonicalize().ok()?;
        let wanted = path.file_name()?.to_str()?;
        let mut all = entries(&class).ok()?;
        all.retain(|(name, _)| !is_added(name));

        // An archive that the teacher has unpacked stands for its folder, as in the grading of the class.
        let stem = zip_stem(wanted).unwrap_or(wanted);
        let attempts = take_attempts(&mut all);
        let attempt = attempts.iter().find(|attempt| attempt.is_called(wanted) || attempt.is_called(stem));
        let (name, listing) = if let Some(attempt) = attempt {
            (attempt.name.as_str(), attempt.list(&class))
        } else if path.is_dir() {
            return None;
        } else if class.join(stem).is_dir() {
            (stem, Listing::read(&class.join(stem)))
        } else {
            let (_, archive) = all.iter().find(|(name, _)| zip_stem(name) == Some(stem))?;
            (stem, Ok(list_zip(archive, stem)))
        };

        let mut found = HandedIn { folder: class.join(name), students: Vec::new(), unmarked: Vec::new() };
        found.add(name.to_owned(), listing);
        Some(found)
    }

    /// Searches a folder that has the work of one student, as in Gradescope. A main file in it is no script of the teacher.
    pub fn find_one(folder: &Path, outputs: &[PathBuf]) -> io::Result<HandedIn> {
        let found = HandedIn::find(folder, outputs)?;
        let is_whole = found.is_empty() || has_main_file(&entries(&found.folder)?);
        Ok(if is_whole { HandedIn::from_one(found.folder) } else { found })
    }

    /// Takes the folder as one student's if `is_student` knows its name, and none within it. Its files alone do not show whether
    /// `ada/lab` is a class `ada` or a student.
    pub fn or_one_student(self, is_student: &dyn Fn(&str) -> bool) -> HandedIn {
        let is_one = is_student(&name_of(&self.folder)) && !self.students.iter().any(|it| is_student(&it.name));
        if is_one && self.folder.is_dir() { HandedIn::from_one(self.folder) } else { self }
    }

    fn from_one(folder: PathBuf) -> HandedIn {
        let mut found = HandedIn { folder: folder.clone(), students: Vec::new(), unmarked: Vec::new() };
        found.add(name_of(&folder), Listing::read(&folder));
        found
    }

    fn add(&mut self, name: String, listing: Result<Listing, String>) {
        match listing.and_then(with_open_zips).map(|listing| (places(&listing), listing)) {
            Ok((places, listing)) if places.is_empty() => {
                let why = [why_empty(&listing)].into_iter().chain(listing.remarks).collect::<Vec<_>>().join("; ");
                self.unmarked.push(Unmarked { name, why })
            }
            Ok((places, listing)) => self.students.push(StudentFolder { name, listing, places }),
            Err(why) => self.unmarked.push(Unmarked { name, why }),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.students.is_empty()
    }

    /// Returns each assignment that submissions name, with the number of students who name it.
    pub fn named_assignments(&self) -> BTreeMap<&str, usize> {
        let mut counts = BTreeMap::new();
        for student in &self.students {
            let named: SortedSet<&str> =
                student.places.iter().filter_map(|place| place.assignment.as_deref()).collect();
            named.into_iter().for_each(|name| *counts.entry(name).or_default() += 1);
        }
        counts
    }

    /// Reads each student's submission for an assignment.
    pub fn read(
        self,
        assignment: &Assignment,
        folder: Option<&AssignmentFolder>,
    ) -> (Vec<Submission>, Vec<Unmarked>) {
        let mut skeletons = folder.map_or(Vec::new(), AssignmentFolder::given_code);
        skeletons.push((copy::LIBRARY.to_owned(), assignment.skeleton.to_owned()));
        let (mut submissions, mut unmarked): (Vec<Submission>, _) = (Vec::new(), self.unmarked);
        for student in &self.students {
            let name = student.name.clone();
            let original = submissions.iter().find(|it| Some(it.name.as_str()) == without_copy_suffix(&name));
            match (student.read(assignment, &skeletons), original) {
                (Ok(copy), Some(original)) if copy.digest() == original.digest() => {
                    unmarked.push(Unmarked { name, why: format!("it is an identical copy of {}", original.name) })
                }
                (Ok(submission), _) => submissions.push(submission),
                (Err(why), _) => unmarked.push(Unmarked { name, why }),
            }
        }
        unmarked.sort_by(|one, other| one.name.cmp(&other.name));
        (submissions, unmarked)
    }
}

impl StudentFolder {
    fn read(&self, assignment: &Assignment, skeletons: &[SourceText]) -> Result<Submission, String> {
        let (place, mut content) = self.choose(assignment, skeletons)?;
        let ungraded = ungraded_files(&self.listing, (place, &content), assignment, skeletons);
        let is_skeleton = place.is_untouched(&content, skeletons);
        if is_skeleton && let Some(why) = why_skeleton_is_withheld(&place.main, &ungraded) {
            return Err(why);
        }
        let ungraded = describe_ungraded(&place.main, is_skeleton, &content, &ungraded);

        place.drop_former_tests(&self.listing, assignment, &mut content);
        let mut notes =
            [self.listing.remarks.clone(), self.listing.notes.clone(), content.notes, content.left_out].concat();
        notes.extend(ungraded.clone());
        if let Some(named) = place.assignment.as_ref().filter(|named| !is_name_of(assignment, named)) {
            notes.push(format!("it names the assignment {named}, and is graded as {}", assignment.name));
        }
        let deeper = Some(self.listing.folder.join(&place.root)).filter(|it| !place.root.is_empty() && it.is_dir());
        let beside = || self.listing.folder.join(format!("{}{CASE}", self.listing.prefix));
        let case_path = deeper.map_or_else(beside, |folder| folder.join(CASE));
        Ok(Submission {
            name: self.name.clone(),
            case_path,
            files: content.files,
            data: content.data,
            notes,
            ungraded,
        })
    }

    /// Returns the copy to grade, or the reason if that needs a guess.
    fn choose(&self, assignment: &Assignment, skeletons: &[SourceText]) -> Result<(&Place, Content), String> {
        let mut copies: Vec<_> = self.places.iter().map(|place| (place, place.read(&self.listing))).collect();
        let is_untouched = |place: &Place, content: &Result<Content, String>| {
            content.as_ref().is_ok_and(|content| place.is_untouched(content, skeletons))
        };
        prefer(&mut copies, |(place, _)| place.assignment.as_ref().is_none_or(|name| is_name_of(assignment, name)));
        prefer(&mut copies, |(place, content)| !is_untouched(place, content));
        // The handout asks for the student's folder itself, so a copy inside it is a backup.
        let is_outermost = |place: &Place| {
            let has_all = self.places.iter().all(|other| other.root.starts_with(&place.root));
            place.root.is_empty() || has_all && self.listing.is_packed(&place.main)
        };
        prefer(&mut copies, |(place, _)| is_outermost(place) && place.is_complete);
        let mains: Vec<&str> = copies.iter().map(|(place, _)| place.main.as_str()).collect();
        let (place, content) = copies.remove(0);
        // The notes of single files name their archives.
        let packed = why_packed(&self.listing).or(self
            .listing
            .notes
            .first()
            .filter(|_| self.listing.has_single_files)
            .cloned());
        if let Some(why) = packed.filter(|_| is_untouched(place, &content)) {
            return Err(format!("{} is the unchanged skeleton, and {why}", place.main));
        }
        let content = content.map_err(|why| format!("{why}; repair the file, and grade again"))?;
        if copies.iter().all(|(_, other)| other.as_ref().is_ok_and(|other| other.files == content.files)) {
            return Ok((place, content));
        }
        let help = "keep one, and grade again; if these are several students, grade this folder by itself";
        Err(format!("it has {} different copies, {}; {help}", mains.len(), mains.join(" and ")))
    }
}

/// Opens the zip archives of a student who has no code outside them. Such code can be the copy that the teacher has repaired.
fn with_open_zips(mut listing: Listing) -> Result<Listing, String> {
    if places(&listing).is_empty() {
        open_zips(&mut listing)?;
    }
    Ok(listing)
}

/// Returns whether a student's settings name this assignment.
fn is_name_of(assignment: &Assignment, name: &str) -> bool {
    name.trim_start_matches(OWN_PREFIX) == assignment.name
}

/// Keeps only the items that have a property, if any has it.
fn prefer<T>(items: &mut Vec<T>, has_it: impl Fn(&T) -> bool) {
    if items.iter().any(&has_it) {
        items.retain(has_it);
    }
}

/// Returns whether the entries of a folder are those of one submission.
fn is_submission(all: &[(String, PathBuf)]) -> bool {
    let has_library =
        |path| entries(path).is_ok_and(|it| it.iter().any(|(name, _)| name.eq_ignore_ascii_case("lib.rs")));
    all.iter().any(|(name, path)| {
        name.eq_ignore_ascii_case(SETTINGS) || name.eq_ignore_ascii_case("src") && has_library(path)
    })
}

fn has_main_file(all: &[(String, PathBuf)]) -> bool {
    let mut main_files = Language::ALL.iter().map(|language| language.main_file()).chain(["lib.rs"]);
    main_files.any(|main| all.iter().any(|(name, _)| main.eq_ignore_ascii_case(name)))
}

/// Returns whether a folder is a platform's download of the whole class.
fn is_download(name: &str, folder: &Path) -> bool {
    /// The end of the folder that `gh classroom clone` creates.
    const CLONED: &str = "-submissions";
    /// The beginning of Blackboard's download, whose name ends with a time like that of an attempt.
    const BLACKBOARD: &str = "gradebook_";
    let is_exported = |(name, path): &(String, PathBuf)| {
        name == GRADESCOPE_METADATA || is_from_platform(name) && path.is_dir() || is_single_source(name)
    };
    (!is_from_platform(name) || name.starts_with(BLACKBOARD))
        && (name.ends_with(CLONED) || entries(folder).is_ok_and(|all| all.iter().any(is_exported)))
}

/// Returns the reason for a student's file next to the folders; `None` for other files, and for archives that have been unpacked.
fn why_file_is_unmarked(name: &str, folders: &[(String, PathBuf)]) -> Option<String> {
    if let Some(stem) = archive_stem(name) {
        let why = format!("it is an archive; unpack it into a folder {stem} next to it, and grade again");
        return folders.iter().all(|(folder, _)| folder != stem).then_some(why);
    }
    let why = format!("it is a single file; move it into a folder of the same name, as {MAIN_FILES}");
    (is_source(name) && is_from_platform(name)).then_some(why)
}

impl Submission {
    /// Reads a student's own folder as grading would. The notes are those about the files that are left out.
    pub(super) fn from_own_folder(folder: &Path) -> Result<Submission, String> {
        let Content { files, data, left_out, .. } = Content::from_own_folder(folder)?;
        Ok(Submission {
            name: "own".to_owned(),
            case_path: folder.join(CASE),
            files,
            data,
            notes: left_out,
            ungraded: None,
        })
    }

    /// Iterates over the paths and the contents of all files that grading uses.
    fn all_files(&self) -> impl Iterator<Item = (&String, &[u8])> {
        let texts = self.files.iter().map(|(path, text)| (path, text.as_bytes()));
        texts.chain(self.data.iter().map(|(path, content)| (path, &content[..])))
    }

    /// Returns a hash of these files.
    pub(super) fn digest(&self) -> String {
        let hashes: String = self.all_files().map(|(path, content)| hash(path) + &hash(content)).collect();
        hash(hashes)
    }

    pub fn has_case(&self) -> bool {
        self.files.contains_key(CASE)
    }
}

impl Unmarked {
    /// Returns its entry among the marks, which has no points.
    pub fn entry(&self) -> Marked {
        Marked::withheld(&self.name, &self.why)
    }
}

/// The copies that grading reads. They are deleted when this is dropped.
pub struct Copies {
    /// The copy of each submission, which has the submission's name.
    pub folders: Vec<PathBuf>,
    _parent: PrivateFolder,
}

impl Copies {
    pub fn write(submissions: &[Submission]) -> Result<Copies, String> {
        let parent = PrivateFolder::with_files(&[])?;
        let mut folders = Vec::new();
        for (index, submission) in submissions.iter().enumerate() {
            // Two names can be the same on this file system.
            let folder = parent.path().join(index.to_string()).join(&submission.name);
            for (path, content) in submission.all_files() {
                let path = folder.join(path);
                write_with_folders(&path, content)
                    .map_err(|error| format!("{} cannot be written: {error}", path.display()))?;
            }
            folders.push(folder);
        }
        Ok(Copies { folders, _parent: parent })
    }
}
