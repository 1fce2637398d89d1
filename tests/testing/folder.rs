//! Temporary folders in which tests run the program.

use crate::{pessimist, printed};
use std::fs;
use std::path::PathBuf;
use std::process::Command;

/// A temporary folder, which is deleted at the end. Its name has a space, as the paths of many users have.
pub struct Folder(pub PathBuf);

impl Folder {
    /// Creates an empty folder whose name contains this one.
    pub fn new(name: &str) -> Self {
        let created = tempfile::Builder::new().prefix(&format!("pessimist {name} ")).tempdir();
        Folder(created.expect("a temporary folder can be created").keep())
    }

    /// Creates a folder whose subfolder `lab` has an assignment in Python.
    pub fn with_lab(name: &str, assignment: &str) -> Self {
        let folder = Folder::new(&format!("{name} {assignment}"));
        folder.expect(0, &["new", "lab", "--assignment", assignment, "--language", "python"]);
        folder
    }

    /// Returns a command that starts the program in this folder.
    pub fn command(&self, words: &[&str]) -> Command {
        let mut command = pessimist(words);
        command.current_dir(&self.0);
        command
    }

    /// Runs a command that must end with this status. Returns its output followed by its errors.
    #[track_caller]
    pub fn expect(&self, status: i32, words: &[&str]) -> String {
        printed(status, &mut self.command(words))
    }

    /// Returns the text of a file.
    pub fn read(&self, path: &str) -> String {
        fs::read_to_string(self.0.join(path)).unwrap()
    }

    /// Writes a file, and creates its folders.
    pub fn write(&self, path: &str, text: &str) {
        let path = self.0.join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    /// Replaces a text that must be in the file.
    #[track_caller]
    pub fn change(&self, path: &str, old: &str, new: &str) {
        let text = self.read(path);
        assert!(text.contains(old), "{path} has no {old}");
        self.write(path, &text.replacen(old, new, 1));
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        _ = fs::remove_dir_all(&self.0);
    }
}
