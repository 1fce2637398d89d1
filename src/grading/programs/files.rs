//! The files with which a program is tested and graded.

use super::tools::Tools;
use pessimist_course::SourceText;
use pessimist_course::assignment_folder::solution::write_program;
use pessimist_course::handing_in::data::{Data, files_in_copy};
use pessimist_course::programs::folder::sources_with_provided;
use pessimist_program::{Language, Launcher};
use pessimist_trace::files::{PrivateFolder, write_with_folders};
use std::path::{MAIN_SEPARATOR, Path};

/// All files of a program but our library.
#[derive(Clone)]
pub(super) struct ProgramFiles {
    pub language: Language,
    /// The main file, and then the sources that it imports. The assignment's rules apply to these.
    pub sources: Vec<SourceText>,
    pub others: Data,
}

/// A program in a folder of its own, with our library.
pub(super) struct Built {
    pub language: Language,
    pub folder: PrivateFolder,
    pub launcher: Launcher,
}

impl ProgramFiles {
    pub fn from_sources(language: Language, sources: Vec<SourceText>) -> Self {
        ProgramFiles { language, sources, others: Data::new() }
    }

    /// Reads the copy of a submission. The teacher's `provided` files replace the student's.
    pub fn from_copy(copy: &Path, provided: &[SourceText]) -> Result<Self, String> {
        let (language, mut sources) = sources_with_provided(copy, provided)?;
        let unused: Vec<SourceText> = provided.iter().filter(|file| !sources.contains(file)).cloned().collect();
        sources.extend(unused);

        let mut others = files_in_copy(copy)?;
        others.retain(|path, _| {
            !path.eq_ignore_ascii_case(language.library().0) && sources.iter().all(|(source, _)| source != path)
        });
        Ok(ProgramFiles { language, sources, others })
    }

    /// Writes the files into a new folder.
    pub fn write(&self) -> Result<PrivateFolder, String> {
        let folder = write_program(self.language, &[])?;
        // The sources come last: on some systems, one of the other files can have the same name in other capitals.
        let others = self.others.iter().map(|(path, content)| (path, &content[..]));
        for (path, content) in others.chain(self.sources.iter().map(|(path, text)| (path, text.as_bytes()))) {
            let written = write_with_folders(&folder.path().join(path), content);
            written.map_err(|error| format!("{path} cannot be written: {error}"))?;
        }
        Ok(folder)
    }
}

impl Built {
    /// Compiles the program in a folder, if its language needs that.
    pub fn new(tools: &Tools, language: Language, folder: PrivateFolder) -> Result<Self, String> {
        let launcher = tools.build(language, folder.path()).map_err(|why| without_folder(&why, &folder))?;
        Ok(Built { language, folder, launcher })
    }

    /// Returns the command that starts it confined, with this temporary folder.
    pub fn confined_words(&self, tools: &Tools, temporary: &PrivateFolder) -> Result<Vec<String>, String> {
        tools.confined_words(self.language, &self.launcher, self.folder.path(), temporary.path())
    }
}

/// Removes a folder from the paths in a message. Its name differs each time, and means nothing to a student.
pub(super) fn without_folder(message: &str, folder: &PrivateFolder) -> String {
    message.replace(&format!("{}{MAIN_SEPARATOR}", folder.path().display()), "")
}
