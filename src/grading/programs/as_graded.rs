//! Starts a program as grading does, for a student's tests and for a teacher's replays: with the same files, library, variables and
//! confinement.

use super::files::{Built, ProgramFiles, without_folder};
use super::tools::Tools;
use crate::confinement::Confinement;
use crate::submissions::{Copies, Submission};
use pessimist_course::handing_in::data::files_in_copy;
use pessimist_course::programs::folder::program_sources;
use pessimist_program::{Language, Launcher, Program, StartError, blame, launch, machine_error, try_language};
use pessimist_trace::files::PrivateFolder;
use std::path::Path;
use std::sync::Arc;

/// A program that is known to start as in grading.
pub struct AsGraded {
    tools: Tools,
    files: ProgramFiles,
    built: Arc<Built>,
}

/// The person who starts the program.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Starter {
    /// Its author. If the system cannot confine the program, it runs all the same.
    Student,
    Teacher,
}

impl AsGraded {
    /// Starts the program in a student's own folder. `note` gets a sentence for each file that is left out.
    pub fn for_tests(folder: &Path, note: &mut dyn FnMut(&str)) -> Result<(AsGraded, Program), StartError> {
        AsGraded::open(folder, Starter::Student, note)
    }

    /// Starts a submission in a folder of marks. Fails if this system cannot confine it.
    pub fn for_replay(folder: &Path) -> Result<Program, StartError> {
        Ok(AsGraded::open(folder, Starter::Teacher, &mut |_| ())?.1)
    }

    fn open(folder: &Path, starter: Starter, note: &mut dyn FnMut(&str)) -> Result<(AsGraded, Program), StartError> {
        let (language, _) = program_sources(folder)?;
        let submission = Submission::from_own_folder(folder)?;
        submission.notes.iter().for_each(|it| note(it));
        let copies = Copies::write(&[submission]).map_err(machine_error)?;
        let files = ProgramFiles::from_copy(&copies.folders[0], &[])?;

        let confinement = Arc::new(Confinement::hiding(&[".".into(), folder.to_owned()]));
        confinement.fit_to_system();
        let mut tools = Tools::new(confinement);
        tools.find(language).map_err(machine_error)?;
        tools.compile_python_library();

        let attempt = || -> Result<(Arc<Built>, Program), StartError> {
            if starter == Starter::Teacher {
                refuse_gaps(&tools.confinement, folder)?;
            }
            let copy = files.write().map_err(machine_error)?;
            let built = Arc::new(Built::new(&tools, language, copy)?);
            Ok((built.clone(), start(&tools, &built)?))
        };

        // The cause of a failure can be a toolchain that does not work at all, or not while it is confined.
        let gaps = tools.confinement.gaps().len();
        let (built, program) = attempt().or_else(|error| {
            let error = blame(error, || tools.confinement.fit(language.name(), &|| try_confined(&tools, language)));
            if tools.confinement.gaps().len() > gaps { attempt() } else { Err(error) }
        })?;
        Ok((AsGraded { tools, files, built }, program))
    }

    /// Starts the program anew.
    pub fn start(&self) -> Result<Program, StartError> {
        start(&self.tools, &self.built)
    }

    /// Returns a sentence for each file that the program has written beside its sources. Only a system that cannot confine lets it do that.
    pub fn written_files(&self) -> Vec<String> {
        let mut files = files_in_copy(self.built.folder.path()).unwrap_or_default();
        files.retain(|path, content| {
            let is_source = Language::from_file(Path::new(path)).is_some();
            !is_source && self.files.others.get(path) != Some(content)
        });
        files
            .keys()
            .map(|path| format!("your program writes {path}; in grading, its folder cannot be written"))
            .collect()
    }
}

fn start(tools: &Tools, built: &Arc<Built>) -> Result<Program, StartError> {
    let launcher = confined(tools, built.clone()).map_err(machine_error)?;
    launch(launcher).map_err(|error| without_folder(&error.to_string(), &built.folder).into())
}

fn confined(tools: &Tools, built: Arc<Built>) -> Result<Launcher, String> {
    let temporary = PrivateFolder::with_files(&[])?;
    let words = built.confined_words(tools, &temporary)?;
    let main_file = built.folder.path().join(built.language.main_file());
    Ok(Launcher::isolated(&main_file, &words, vec![built, Arc::new(temporary)]))
}

/// Runs an empty program in the same way.
fn try_confined(tools: &Tools, language: Language) -> Result<(), String> {
    try_language(language, &|folder| confined(tools, Arc::new(Built::new(tools, language, folder)?)))
}

fn refuse_gaps(confinement: &Confinement, folder: &Path) -> Result<(), StartError> {
    let Some(gap) = confinement.gaps().pop() else { return Ok(()) };
    Err(machine_error(format!(
        "{} is a student's code, and this system cannot confine it: {}\n\
         Replay it on a recent Linux. To run it with all your rights, as in a container, copy it out of the folder of marks.",
        folder.display(),
        gap.why
    )))
}
