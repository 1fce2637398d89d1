//! Finds the copies of an assignment in a student's folder, and reads the files that grading uses.

use super::data::{Data, describe_left_out, is_of_program, read_data};
use super::listing::{Listing, archive_stem, split, without_end};
use super::spelling::as_in_code;
use crate::SourceText;
use crate::assignments::Assignment;
use crate::exam::memo;
use crate::handing_in::CASE;
use crate::lab::proofs::{CONDITIONS, PROGRAM_CONDITIONS};
use crate::programs::folder::{SETTINGS, Settings};
use crate::programs::imports::follow_imports;
use crate::programs::misnamed::{misnamed, with_plain_extension};
use crate::programs::tokens::{Kind, tokens};
use crate::programs::versions::TESTED_WITH;
use crate::rust_tokens::rust_tokens;
use crate::skeletons::test_list::{TEST_LIST, TestList};
use pessimist_program::Language;
use pessimist_scenario::conditions_in;
use regex::Regex;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::LazyLock;

pub const LIBRARY: &str = "src/lib.rs";
pub const MANIFEST: &str = "Cargo.toml";
pub const MAIN_FILES: &str = "src/lib.rs, main.py, main.mjs, main.go or Main.java";

static MODULE: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"\bmod\s+(?:r#)?(\w+)").expect("the pattern is valid"));

/// The place of a crate or a program in a student's folder.
#[derive(Clone, Debug)]
pub struct Place {
    /// Its folder, including the last `/`; empty for the student's folder itself.
    pub root: String,
    /// The path of `lib.rs` or of the main file.
    pub main: String,
    /// `None` for Rust.
    language: Option<Language>,
    /// Whether it has the layout that `new` writes. A main file alone can also be a script.
    pub is_complete: bool,
    /// The assignment that its Cargo.toml or pessimist.toml names.
    pub assignment: Option<String>,
}

/// The files of a copy, under the paths that `new` gives them and with line feeds.
#[derive(Clone, Debug, Default)]
pub struct Content {
    pub files: BTreeMap<String, String>,
    /// The other files that the code can need, as they are.
    pub data: Data,
    /// The notes about such files that are past a limit.
    pub left_out: Vec<String>,
    pub notes: Vec<String>,
    /// The listed paths of the files that are left out because they cannot be read.
    pub unreadable: Vec<String>,
}

pub fn places(listing: &Listing) -> Vec<Place> {
    let all: Vec<Place> = listing.files.keys().filter_map(|path| Place::from_main_file(listing, path)).collect();
    // A main file within a crate, or below another main file, is a script or a module.
    let is_part = |place: &Place| {
        let is_above = |outer: &Place| outer.root.len() < place.root.len() && place.root.starts_with(&outer.root);
        let is_its_crate = |other: &Place| other.root == place.root && other.is_whole_crate();
        !place.is_complete && all.iter().any(is_above) || !place.is_whole_crate() && all.iter().any(is_its_crate)
    };
    all.iter().filter(|place| !is_part(place)).cloned().collect()
}

impl Place {
    fn from_main_file(listing: &Listing, path: &str) -> Option<Place> {
        let (folder, name) = split(path);
        let language = Language::ALL.iter().copied().find(|it| it.main_file().eq_ignore_ascii_case(name));
        if language.is_none() && !name.eq_ignore_ascii_case(split(LIBRARY).1) {
            return None;
        }
        let crate_root = without_end(path, LIBRARY).filter(|root| root.is_empty() || root.ends_with('/'));
        let root = crate_root.unwrap_or(folder);
        let settings = listing.find(&format!("{root}{}", if language.is_some() { SETTINGS } else { MANIFEST }));
        let text = settings.and_then(|path| listing.text(path).ok()).unwrap_or_default();
        Some(Place {
            root: root.to_owned(),
            main: path.to_owned(),
            language,
            is_complete: crate_root.is_some() || settings.is_some(),
            assignment: Settings::named_assignment(&text),
        })
    }

    fn is_whole_crate(&self) -> bool {
        self.language.is_none() && self.is_complete
    }

    /// Reads the copy. Fails if a file is unreadable without which it cannot run.
    pub fn read(&self, listing: &Listing) -> Result<Content, String> {
        let mut content = Content::default();
        let main = listing.text(&self.main)?;
        match self.language {
            None => self.read_crate(listing, main, &mut content)?,
            Some(language) => self.read_program(listing, language, main, &mut content)?,
        }
        self.read_scenarios(listing, &mut content);
        for name in [memo::FILE, CASE] {
            let beside = listing.find(&format!("{}{name}", self.root));
            if let Some(path) = beside.or_else(|| listing.find(name)) {
                content.add(listing, path, name.to_owned());
            }
        }
        content.respell_sources();
        self.read_data(listing, &mut content);
        Ok(content)
    }

    /// Adds all other files of a program, or those among the sources of a crate. Elsewhere in a crate, a file could instruct cargo.
    fn read_data(&self, listing: &Listing, content: &mut Content) {
        let is_wanted = |within: &str| match self.language {
            None => within.starts_with("src/") && without_end(within, ".rs").is_none(),
            Some(language) => {
                let is_source = Language::from_file(Path::new(within)) == Some(language);
                is_of_program(within) && !is_source && !is_main_file(within) && within != LIBRARY
            }
        };
        let wanted: Vec<(&str, &str)> = listing
            .below(&self.root)
            .filter(|(_, within)| is_wanted(within) && !content.files.contains_key(*within))
            .collect();

        let code = content.code();
        let wanted: Vec<(&str, String)> =
            wanted.into_iter().map(|(path, name)| (path, as_in_code(name, &code))).collect();
        let (data, left_out) = read_data(listing, &wanted, content.files.keys().map(String::as_str));
        content.data = data;
        content.left_out = describe_left_out(&left_out, &code);
    }

    fn read_scenarios(&self, listing: &Listing, content: &mut Content) {
        let is_their_folder = |folder: &str| folder.eq_ignore_ascii_case("scenarios/");
        // A system that takes single files loses the folders.
        let is_flat = match self.language {
            None => split(&self.main).0 == self.root,
            Some(_) => !listing.below(&self.root).any(|(_, within)| is_their_folder(split(within).0)),
        };
        for path in listing.files.keys() {
            let (folder, name) = split(path);
            let is_in_place =
                folder.strip_prefix(&self.root).is_some_and(|it| is_their_folder(it) || is_flat && it.is_empty());
            let is_single = listing.has_single_files && !listing.is_packed(path);
            if let Some(stem) = without_end(name, ".ron").filter(|_| is_in_place || is_single) {
                content.add(listing, path, format!("scenarios/{stem}.ron"));
            }
            content.notes.extend(misnamed(path));
        }
    }

    /// Leaves out the public scenarios that the teacher has replaced after the hand-out. They are not the student's own work.
    pub fn drop_former_tests(&self, listing: &Listing, assignment: &Assignment, content: &mut Content) {
        let text = listing.find(&format!("{}{TEST_LIST}", self.root)).and_then(|path| listing.text(path).ok());
        let list = text.and_then(|text| TestList::parse(&text).ok()).unwrap_or_default();
        for row in list.rows.iter().filter(|row| row.points > 0 && assignment.scenario(&row.scenario).is_none()) {
            if content.files.remove(&row.scenario).is_some() {
                content
                    .notes
                    .push(format!("{} does not count, because {TEST_LIST} lists it as a public test", row.scenario));
            }
        }
    }

    /// Reads `lib.rs` and its modules. Other files cannot be compiled, so they cost nothing.
    fn read_crate(&self, listing: &Listing, main: String, content: &mut Content) -> Result<(), String> {
        let sources = listing.below(split(&self.main).0).filter(|(path, _)| *path != self.main);
        let mut unused: Vec<(&str, &str)> =
            sources.filter_map(|(path, within)| Some((path, without_end(within, ".rs")?))).collect();
        unused.retain(|(_, stem)| !["main", "lib"].iter().any(|name| stem.eq_ignore_ascii_case(name)));
        let (mut modules, mut words) = (BTreeSet::from(["mod".to_owned()]), BTreeSet::new());
        let mut waiting = vec![(LIBRARY.to_owned(), main)];
        while let Some((path, text)) = waiting.pop() {
            modules.extend(MODULE.captures_iter(&text).map(|found| found[1].to_owned()));
            // A macro can declare a module, whose name is then only a word of the source.
            words.extend(words_of(&text).map(str::to_owned));
            content.files.insert(path, text);
            for (path, stem) in std::mem::take(&mut unused) {
                let declared = module_path(stem, &modules);
                let name = declared
                    .clone()
                    .or_else(|| stem.split('/').all(|it| words.contains(it)).then(|| stem.to_owned()));
                let is_shadowed = |name: &String| {
                    name != stem && listing.files.contains_key(&format!("{}{name}.rs", split(&self.main).0))
                };
                match name.filter(|name| !is_shadowed(name)).map(|name| (name, listing.text(path))) {
                    Some((name, Ok(text))) => waiting.push((format!("src/{name}.rs"), text)),
                    Some((_, Err(why))) if declared.is_some() => return Err(why),
                    _ => unused.push((path, stem)),
                }
            }
        }
        if let Some(path) = listing.find(&format!("{}{}", split(&self.main).0, split(CONDITIONS).1)) {
            content.add(listing, path, CONDITIONS.to_owned());
        }
        for name in ["tests/public.rs", "build.rs"] {
            if let Some(path) = listing.find(&format!("{}{name}", self.root)) {
                content.add(listing, path, name.to_owned());
            }
        }
        Ok(())
    }

    fn read_program(
        &self,
        listing: &Listing,
        language: Language,
        main: String,
        content: &mut Content,
    ) -> Result<(), String> {
        let mut paths = BTreeMap::new();
        for (path, within) in listing.below(&self.root) {
            if is_main_file(within) || Language::from_file(Path::new(within)) != Some(language) {
                continue;
            }

            // An import in JavaScript spells out the extension, so that must stay.
            let name =
                if language == Language::JavaScript { within.to_owned() } else { with_plain_extension(within) };
            if name != language.library().0 {
                paths.insert(name.clone(), path);
            }
            content.add(listing, path, name);
        }
        // The program cannot do without a file that it imports.
        follow_imports(language, main.clone(), paths.keys().cloned().collect(), &|within| {
            listing.text(paths[within])
        })?;
        for name in [PROGRAM_CONDITIONS, TESTED_WITH] {
            if let Some(path) = listing.find(&format!("{}{name}", self.root)) {
                content.add(listing, path, name.to_owned());
            }
        }
        content.files.insert(language.main_file().to_owned(), main);
        Ok(())
    }

    /// Returns the texts in a copy that grading uses: all but the sources that a program does not import.
    pub fn used_texts(&self, content: &Content, given: &[SourceText]) -> Vec<String> {
        let Some(language) = self.language else { return content.files.values().cloned().collect() };
        let is_source = |path: &str| Language::from_file(Path::new(path)) == Some(language);
        let others = content.files.iter().filter(|(path, _)| !is_source(path)).map(|(_, text)| text.clone());

        // A provided file can import a student's one, also if the student has not handed it in.
        let mut sources: BTreeMap<String, String> = given.iter().cloned().chain(content.files.clone()).collect();
        sources.retain(|path, _| is_source(path));
        let main = sources.remove(language.main_file()).unwrap_or_default();
        let imported =
            follow_imports(language, main, sources.keys().cloned().collect(), &|path| Ok(sources[path].clone()));

        imported.into_iter().flatten().map(|(_, text)| text).chain(others).collect()
    }

    /// Returns whether the sources are the skeleton of an assignment, apart from comments, so that the student's work must be elsewhere.
    pub fn is_untouched(&self, content: &Content, skeletons: &[SourceText]) -> bool {
        let main = &content.files[self.language.map_or(LIBRARY, |language| language.main_file())];
        // The first condition is the promise, which the student was given.
        let conditions = content.files.get(CONDITIONS).or(content.files.get(PROGRAM_CONDITIONS));
        let has_conditions = conditions.is_some_and(|text| conditions_in(text).len() > 1);
        let code = |source: &str| code_of(self.language, source);
        let has_change =
            skeletons.iter().any(|(path, text)| content.files.get(path).is_some_and(|own| code(own) != code(text)));

        let main = code(main);
        !has_conditions && !has_change && !main.is_empty() && skeletons.iter().any(|(_, text)| code(text) == main)
    }
}

impl Content {
    /// Reads a student's own folder as grading would.
    pub fn from_own_folder(folder: &Path) -> Result<Content, String> {
        let listing =
            Listing::read(folder).map_err(|why| format!("{} cannot be graded, because {why}", folder.display()))?;
        let place = places(&listing).into_iter().find(|place| place.root.is_empty());
        place.ok_or_else(|| why_empty(&listing))?.read(&listing)
    }

    /// Returns the texts of all sources.
    pub fn code(&self) -> String {
        self.files.iter().filter(|(path, _)| is_source(path)).map(|(_, text)| format!("{text}\n")).collect()
    }

    /// Gives each source the name by which the others know it.
    fn respell_sources(&mut self) {
        let code = self.code();
        let sources: Vec<String> = self.files.keys().filter(|path| is_source(path)).cloned().collect();
        for path in sources {
            let respelt = as_in_code(&path, &code);
            if !self.files.contains_key(&respelt)
                && let Some(text) = self.files.remove(&path)
            {
                self.files.insert(respelt, text);
            }
        }
    }

    /// Adds a file that the copy can do without.
    fn add(&mut self, listing: &Listing, path: &str, name: String) {
        match listing.text(path) {
            Ok(text) => drop(self.files.insert(name, text)),
            Err(why) => {
                self.notes.push(format!("{why}; the rest is graded without it"));
                self.unreadable.push(path.to_owned());
            }
        }
    }
}

pub fn why_packed(listing: &Listing) -> Option<String> {
    let archive = listing.files.keys().find(|path| archive_stem(path).is_some())?;
    Some(format!("{archive} is an archive; unpack it in its folder, and grade again"))
}

pub fn why_empty(listing: &Listing) -> String {
    let with_ending = || listing.files.keys().find_map(|path| misnamed(path));
    why_packed(listing).or_else(with_ending).or_else(|| listing.notes.first().cloned()).unwrap_or_else(|| {
        match listing.files.keys().next() {
            None => "it is empty".to_owned(),
            Some(first) => format!("expected {MAIN_FILES}, found only other files, such as {first}"),
        }
    })
}

pub fn is_source(name: &str) -> bool {
    without_end(name, ".rs").is_some() || Language::from_file(Path::new(name)).is_some()
}

fn is_main_file(path: &str) -> bool {
    Language::ALL.iter().any(|language| language.main_file().eq_ignore_ascii_case(path))
}

/// Returns the words and signs of a source, without its comments. Strings are left out too, because Python has comments in them.
fn code_of(language: Option<Language>, source: &str) -> String {
    let Some(language) = language else {
        let code: Vec<&str> = source.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
        return rust_tokens(&code.join("\n")).map_or(source.to_owned(), |tokens| tokens.to_string());
    };
    let code = tokens(language, source).into_iter().filter(|token| token.kind != Kind::Text);
    code.map(|token| token.text).collect::<Vec<_>>().join(" ")
}

/// Returns a path in the spelling of the modules that it consists of; `None` if a name is no module.
fn module_path(stem: &str, modules: &BTreeSet<String>) -> Option<String> {
    let spelled = |name: &str| modules.get(name).or_else(|| modules.iter().find(|it| it.eq_ignore_ascii_case(name)));
    let names: Option<Vec<&str>> = stem.split('/').map(|name| spelled(name).map(String::as_str)).collect();
    Some(names?.join("/"))
}

fn words_of(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric() && letter != '_')
}
