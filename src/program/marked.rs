//! The lines that a step has run, in Go and in Java.
//!
//! A compiled program cannot follow its own lines. So, the first time that the debugger asks, its library puts a mark before each statement
//! with the language's own parser, and that copy is compiled. It only answers this question, and no run uses it.

use crate::language::{Language, file_name};
use crate::launcher::Launcher;
use crate::question::Question;
use crate::worker::Duty;
use crate::{Program, launch};
use pessimist_trace::files::PrivateFolder;
use serde_json::{Map, Value as Json, json};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

/// The copy of a program with marks.
#[derive(Default)]
pub struct Marked {
    /// The file or the folder that the user has named. A program that runs within the limits of grading has none, and so gets no copy.
    pub path: OnceLock<PathBuf>,
    copy: OnceLock<Option<Program>>,
}

/// Returns the places that a step passes, in their order. `None` if the program has no such copy.
pub fn lines_of_step(program: &Program, question: &Question<'_>) -> Option<Json> {
    let marked = &program.0.marked;
    let copy = marked.copy.get_or_init(|| start_copy(program, marked.path.get()?)).as_ref()?;
    Some(copy.0.locate(question)?.get_mut("ran")?.take())
}

fn start_copy(program: &Program, path: &Path) -> Option<Program> {
    let (main, language) = Language::find_main_file(path).filter(|_| program.0.declaration.has_marks)?;
    let folder = std::path::absolute(&main).ok()?.parent()?.to_owned();

    let mut sources = Map::new();
    for file in fs::read_dir(&folder).ok()?.flatten().map(|entry| entry.path()) {
        let name = file_name(&file);
        if Language::from_file(&file) == Some(language) && name != language.library().0 {
            sources.insert(name.clone(), program.1.as_ref()?.read(&name).ok()?.into());
        }
    }

    let (mut worker, lease) = program.0.pool.take(Duty::Step).ok()?;
    let answer = worker.exchange_line(&json!({"on": "mark", "files": sources})).ok()?;
    lease.give_back(worker);

    let module = fs::read_to_string(folder.join("go.mod"));
    let marked = sources.keys().map(|name| Some((name.as_str(), answer["files"][name].as_str()?)));
    let mut files: Vec<(&str, &str)> = marked.collect::<Option<_>>()?;
    files.extend(module.as_deref().map(|text| ("go.mod", text)));

    let copy = PrivateFolder::with_files(&files).ok()?;
    let start = if path.is_dir() { copy.path().to_owned() } else { copy.path().join(file_name(&main)) };
    launch(Launcher::from_path(&start, None).ok()?.keeping(copy)).ok()
}
