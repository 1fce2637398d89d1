//! Tells the debugger where the source of a protocol is, and which rules its essay has.

use crate::invocation::Invocation;
use pessimist_course::{Rules, SourceDocumentation, compiled_text};
use pessimist_program::SourceFolder;
use pessimist_scenario::{Origin, Scenario};
use pessimist_tui::{BoxText, Lesson, ReadSource};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Adds the files of protocols in Rust to a lesson. A program's files come with its answers.
pub fn with_code(lesson: Lesson, invocation: &Invocation, scenario: &Scenario) -> Lesson {
    if scenario.is_maelstrom() {
        return lesson.with_code(Arc::new(|_| Err("nodes for Maelstrom name no lines".to_owned())), None);
    }
    let origin = invocation.registry.origin_of(&scenario.protocol.name);
    let read: ReadSource = match (origin, invocation.sources.copied()) {
        (Some(Origin::BuiltIn), Some(sources)) => Arc::new(move |file| compiled_text(&sources, file)),
        (Some(Origin::BuiltIn), None) => Arc::new(|_| Err("only Pessimist itself has our sources".to_owned())),
        _ => {
            // `cargo run` sets this variable.
            let path = std::env::var_os("CARGO_MANIFEST_DIR").map_or(PathBuf::from("."), PathBuf::from);
            let folder = SourceFolder::of_crate(&path);
            Arc::new(move |file| {
                folder.as_ref().ok_or("the time of the build is not known")?.read(in_crate(&path, file))
            })
        }
    };
    lesson.with_code(read, origin)
}

/// Adds the boxes of rules in our essays to a lesson. A protocol that wraps another one can name a box of that one's essay.
pub fn with_boxes(lesson: Lesson, invocation: &Invocation) -> Lesson {
    let Some(sources) = invocation.sources else { return lesson };
    let all = SourceDocumentation(sources).all_rules();

    lesson.with_boxes(Arc::new(move |protocol, names| {
        let is_wanted = |rules: &&Rules| rules.are_of(protocol) || names.contains(&rules.algorithm.as_str());
        let text = |rules: &Rules| BoxText { algorithm: rules.algorithm.clone(), paragraphs: rules.paragraphs() };
        all.iter().filter(is_wanted).map(text).collect()
    }))
}

/// Returns the path of a file from its crate's folder. In a workspace, the compiler's path begins at the folder of the workspace.
fn in_crate<'a>(folder: &Path, file: &'a str) -> &'a str {
    let mut splits = file.rmatch_indices(['/', '\\']).map(|(at, _)| (&file[..at], &file[at + 1..]));
    splits.find(|(start, _)| !start.is_empty() && folder.ends_with(start)).map_or(file, |(_, rest)| rest)
}
