//! The crates that `pessimist new` writes: for an assignment, and for a protocol of one's own.

use super::assignments::Assignment;
use super::exam::memo;
use super::lab::proofs::{CONDITIONS, first_conditions};
use super::skeletons::{solution, solution_modules};
use pessimist_program::Language;
use std::path::Path;

/// The place from which a student's crate takes Pessimist.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Source {
    /// A local folder.
    Folder(String),
    /// This version from the package registry.
    Version(String),
    /// A Git repository and a commit or tag.
    Repository(String, String),
}

impl Source {
    fn dependency(&self) -> String {
        match self {
            Source::Folder(path) => format!("path = {}", toml_text(path)),
            Source::Version(version) => format!("version = \"={version}\""),
            Source::Repository(git, rev) => format!("git = {git:?}, rev = {rev:?}"),
        }
    }
}

/// Returns a string for Cargo.toml. Rust's own notation differs for some letters with accents.
fn toml_text(text: &str) -> String {
    format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
}

/// The exact versions that Pessimist was built and tested with. A run's digest depends on some of them.
const LOCK: &str = include_str!("../../Cargo.lock");

/// Returns all files of a student's crate, as paths and texts. Its library is always called `lab`, so that tests can import it.
pub fn files(assignment: &Assignment, source: &Source) -> Vec<(String, String)> {
    let mut files = all_files(assignment, assignment.name, source);
    files.extend([own("src/main.rs", MAIN), own("tests/public.rs", assignment.tests)]);
    files.extend(assignment.snapshots.iter().map(|file| within("tests/snapshots", file)));
    files
}

/// Returns the name of the crate for a protocol: `last-write-wins` for `LastWriteWins`. Fails if the protocol's type cannot have that name.
pub fn crate_name(protocol: &str) -> Result<String, String> {
    let has_form = is_type_name(protocol);
    let is_taken = PROTOCOL.split(|letter: char| !letter.is_alphanumeric()).any(|word| word == protocol);
    if !has_form || is_taken && protocol != PLACEHOLDER {
        let why = if has_form {
            "the new crate already uses this name for something else"
        } else {
            "it becomes a Rust type"
        };
        return Err(format!("expected a name for a protocol, such as LastWriteWins, found {protocol:?}: {why}"));
    }
    let (mut name, mut last) = (String::new(), ' ');
    for letter in protocol.chars() {
        name.extend((last.is_ascii_lowercase() && letter.is_ascii_uppercase()).then_some('-'));
        name.push(letter.to_ascii_lowercase());
        last = letter;
    }
    Ok(name)
}

pub(crate) fn is_type_name(name: &str) -> bool {
    name.starts_with(|first: char| first.is_ascii_uppercase())
        && name.chars().all(|letter| letter.is_ascii_alphanumeric())
}

/// Returns all files of a crate with a small protocol of this name, to be changed into any other.
pub fn protocol_files(protocol: &str, crate_name: &str, source: &Source) -> Vec<(String, String)> {
    let named = |path: &str, text: &str| (path.to_owned(), text.replace(PLACEHOLDER, protocol));
    let mut files =
        basic_files(manifest(&format!("# The protocol {protocol}\n"), crate_name, "", source), crate_name, source);
    files.extend([
        named("src/lib.rs", PROTOCOL),
        named("scenarios/first.ron", include_str!("../../assignments/own-protocol/scenarios/first.ron")),
        named("scenarios/crashes.ron", include_str!("../../assignments/own-protocol/scenarios/crashes.ron")),
        own("tests/scenarios.rs", include_str!("../../assignments/own-protocol/tests.rs")),
        own("src/main.rs", MAIN),
    ]);
    files
}

/// Returns the files of the crate that runs the exam for a submission: the student's crate with the hidden scenarios and another program.
/// Crates that are built in the same folder need different names, or cargo confuses them.
pub fn exam_files(assignment: &Assignment, name: &str, source: &Source) -> Vec<(String, String)> {
    let mut files = all_files(assignment, name, source);
    files.extend(assignment.hidden.iter().map(|file| within("hidden", file)));
    files.push(own("src/main.rs", EXAM));
    files
}

/// Returns the files that both crates have.
fn all_files(assignment: &Assignment, name: &str, source: &Source) -> Vec<(String, String)> {
    let mut files = basic_files(assignment_manifest(assignment, name, source), name, source);
    files.extend([
        ("HANDOUT.md".to_owned(), format!("{}{ABOUT_GUIDE}", assignment.handout)),
        (GUIDE.to_owned(), shared_handout(assignment, None)),
        own(memo::FILE, memo::BLANK),
        own("src/lib.rs", assignment.skeleton),
    ]);
    files.extend(assignment.given.iter().map(|file| within("src", file)));
    files.extend(first_conditions(assignment).map(|text| own(CONDITIONS, &text)));
    files.extend(assignment.scenarios.iter().map(|file| within("scenarios", file)));
    files
}

/// Returns all instructions: the assignment's own part, which is in HANDOUT.md, and the shared part, which is GUIDE.md.
pub fn handout(assignment: &Assignment) -> String {
    format!("{}\n{}", assignment.handout, shared_handout(assignment, None))
}

/// Returns the text of GUIDE.md for a language; `None` is Rust.
pub(crate) fn shared_handout(assignment: &Assignment, language: Option<Language>) -> String {
    let marks = language.map_or(["rust", "rust"], |language| [language.name(), "program"]);
    let mut is_kept = true;
    let mut text = String::new();
    for line in EVERY_HANDOUT.split_inclusive('\n') {
        match line.trim_end().strip_prefix("<!-- ").and_then(|mark| mark.strip_suffix(" -->")) {
            Some(mark) => is_kept = mark.split(' ').any(|word| marks.contains(&word) || word == "all"),
            None if is_kept => text += line,
            None => {}
        }
    }
    if let Some(language) = language {
        text = text.replace("THE LIBRARY", library_section(language).trim_end());
        text = text.replace("MAIN_FILE", language.main_file()).replace("LIBRARY_FILE", language.library().0);
    }
    text.replace("FIRST.ron", assignment.scenarios.first().map_or("", |(name, _)| name))
}

fn library_section(language: Language) -> &'static str {
    match language {
        Language::JavaScript => include_str!("../../languages/javascript/handout.md"),
        Language::Go => include_str!("../../languages/go/handout.md"),
        Language::Java => include_str!("../../languages/java/handout.md"),
        _ => include_str!("../../languages/python/handout.md"),
    }
}

/// Returns the files that every crate for a person has. Its library is called `lab`.
fn basic_files(manifest: String, name: &str, source: &Source) -> Vec<(String, String)> {
    let mut files = vec![
        ("Cargo.toml".to_owned(), manifest + "\n[lib]\nname = \"lab\"\n"),
        own(".cargo/config.toml", CONFIG),
        own(".gitignore", "/target\n*.snap.new\n"),
        own("rustfmt.toml", include_str!("../../rustfmt.toml")),
    ];
    // From a registry or a repository, Pessimist itself has a different checksum.
    if let Source::Folder(_) = source {
        files.push(("Cargo.lock".to_owned(), lock(name)));
    }
    files
}

fn own(path: &str, text: &str) -> (String, String) {
    (path.to_owned(), text.to_owned())
}

fn within(folder: &str, (name, text): &(&str, &str)) -> (String, String) {
    (format!("{folder}/{name}"), (*text).to_owned())
}

/// Returns the files of a crate with our own solution and the planted mistakes, which it takes from a source checkout.
pub fn examiner_files(assignment: &Assignment, name: &str, checkout: &Path) -> Vec<(String, String)> {
    let modules = solution_modules(checkout, assignment.name, Path::new("solution.rs"));
    // If the checkout is incomplete, the crate's build reports it.
    let solution = solution(checkout, assignment.name)
        .unwrap_or_else(|error| format!("compile_error!({:?});\n", error.to_string()));
    let program = format!(
        "{modules}\n\
         fn main() -> std::process::ExitCode {{\n    \
         let examiner = pessimist::course::examiner::Examiner {{ solution: solution::registry, mistakes: mutants::registries }};\n    \
         pessimist::course::examiner::serve(&examiner)\n}}\n"
    );
    let manifest = assignment_manifest(assignment, name, &Source::Folder(checkout.display().to_string()));
    let text = |path: &str, text: String| (path.to_owned(), text);
    let mut files = vec![
        text("Cargo.toml", manifest),
        text("Cargo.lock", lock(name)),
        text("src/main.rs", program),
        text("src/solution.rs", solution),
    ];
    files.extend(assignment.given.iter().map(|file| within("src", file)));
    files
}

fn assignment_manifest(assignment: &Assignment, name: &str, source: &Source) -> String {
    let Assignment { name: assignment, number, title, .. } = assignment;
    let heading = format!("# Assignment {number}: {title}\n");
    manifest(&heading, name, &format!("[package.metadata.pessimist]\nassignment = \"{assignment}\"\n\n"), source)
}

/// Returns Cargo.toml. Tests' dependencies are listed as normal dependencies: otherwise `cargo test` and `cargo run` would each build
/// everything. Serde reads a protocol's settings from a scenario.
fn manifest(heading: &str, name: &str, metadata: &str, source: &Source) -> String {
    let note = match source {
        Source::Folder(_) => {
            "# The path is valid on this computer. On another one, copy this line from a crate that `pessimist new` creates there.\n"
        }
        Source::Version(_) | Source::Repository(..) => "",
    };
    format!(
        "{heading}\
         [package]\nname = \"{name}\"\nversion = \"0.0.0\"\nedition = \"2024\"\npublish = false\n\n{metadata}\
         # Without Pessimist's own protocols, because only yours is tested and this builds faster.\n\
         [dependencies]\n{note}pessimist = {{ {}, default-features = false, features = [\"tui\"] }}\ninsta = \"1\"\n\
         serde = {{ version = \"1\", features = [\"derive\"] }}\n\n\
         # Only the tests use insta, and not every protocol has settings for serde.\n\
         [lints.cargo]\nunused_dependencies = \"allow\"\n\n\
         # These settings keep the first build short: only hashing and random numbers are optimised.\n\
         [profile.dev]\ndebug = false\n\n\
         [profile.dev.package]\n\
         \"*\" = {{ incremental = false, codegen-units = 4, debug-assertions = false, overflow-checks = false }}\n\
         blake3.opt-level = 2\nrand_chacha.opt-level = 2\nsiphasher.opt-level = 2\n\n\
         # Independent of any workspace in the folders above.\n[workspace]\n",
        source.dependency()
    )
}

/// Returns Cargo.lock with the exact versions that Pessimist was tested with.
fn lock(name: &str) -> String {
    let package = format!(
        "[[package]]\nname = \"{name}\"\nversion = \"0.0.0\"\ndependencies = [\n \"insta\",\n \"pessimist\",\n \"serde\",\n]\n\n"
    );
    // Cargo sorts packages by name and moves this one to its place.
    match LOCK.find("[[package]]") {
        Some(first) => format!("{}{package}{}", &LOCK[..first], &LOCK[first..]),
        None => LOCK.to_owned(),
    }
}

/// The protocol that a crate for a protocol of one's own begins with, and the name that it has there.
const PROTOCOL: &str = include_str!("../../assignments/own-protocol/lib.rs");
pub(crate) const PLACEHOLDER: &str = "Register";

/// The file with the instructions that all assignments share, and the end of HANDOUT.md, which points to it.
pub(crate) const GUIDE: &str = "GUIDE.md";
pub(crate) const ABOUT_GUIDE: &str = "\n## The guide\n\n\
    `GUIDE.md` has the sections that all assignments share, from the first command to handing in. Read it before your first one.\n";

/// The text of GUIDE.md. In its commands, `FIRST.ron` stands for the assignment's first scenario. After a line such as
/// `<!-- rust -->`, the text is for that language only, until `<!-- all -->`. `<!-- program -->` is for all languages but Rust.
const EVERY_HANDOUT: &str = include_str!("../../assignments/every-handout.md");

const EXAM: &str = include_str!("../../assignments/exam.rs");
const MAIN: &str = include_str!("../../assignments/main.rs");

const CONFIG: &str =
    "# How much a failing test explains: 1 the property and the story, 2 also a question, 3 also the causes and their lines. GUIDE.md has more about it.
[env]
PESSIMIST_HINTS = \"1\"
RUST_BACKTRACE = { value = \"0\", force = true }
# On Linux, this lets the compiler use huge pages, which makes builds faster.
MALLOC_CONF = \"thp:always,metadata_thp:always\"
";
