//! Joins each assignment's solution, and cuts its skeleton out of it. The build scripts include this module and its two parts, so they use
//! only `std`.
//!
//! Markers are comments on lines of their own. First, one marker inserts the code that a solution shares with another file:
//!
//! | marker | the solution has |
//! |---|---|
//! | `//+ FILE: fn a, impl B` | these items of the file, with their comments and markers, and with empty lines between them |
//! | `//+ FILE` | the whole file |
//!
//! The result is plain Rust. The other markers describe the skeleton:
//!
//! | marker | the skeleton has |
//! |---|---|
//! | `// <solution>` and `// </solution>` | none of the lines between them |
//! | `//> TEXT` | the line `TEXT`, indented like the marker |
//! | `//= TEXT` | the line `TEXT` in place of the next line |
//!
//! A line `pub mod NAME;` in a skeleton names a given file: students get `NAME.rs` from the solution's folder, joined and uncut.
//!
//! A solution in Python has the markers `# <solution>`, `# </solution>`, `# > TEXT` and `# = TEXT`, and inserts nothing. JavaScript, Go and
//! Java have the same with `//`.
//!
//! A build script cuts the skeletons in Rust, because constant evaluation would slow down every student's build.

mod table;
pub mod test_list;

#[cfg(test)]
mod tests;

use std::path::{Path, PathBuf};
use std::{fs, io};
use table::{Entry, table};

pub const INSERT: &str = "//+";

/// The markers of each language, in this order: open, close, add a line, replace a line, insert code.
const RUST_MARKERS: &[&str] = &["// <solution>", "// </solution>", "//>", "//=", INSERT];
const PYTHON_MARKERS: &[&str] = &["# <solution>", "# </solution>", "# >", "# ="];
const OTHER_MARKERS: &[&str] = &["// <solution>", "// </solution>", "// >", "// ="];

pub type Read<'a> = &'a dyn Fn(&Path) -> io::Result<String>;

/// A line with its end, and its origin for error messages.
#[derive(Clone)]
struct Line {
    text: String,
    path: PathBuf,
    number: usize,
}

impl Line {
    /// Splits the line into its marker and the text after it, including the line's end. Returns `None` if the line has no marker.
    fn split_marker(&self) -> Option<(&'static str, &str)> {
        split_marker(&self.path, &self.text)
    }

    fn indentation(&self) -> &str {
        &self.text[..self.text.len() - self.text.trim_start().len()]
    }

    fn error<T>(&self, expected: &str, found: &str) -> io::Result<T> {
        Err(io::Error::other(format!("{}:{}: expected {expected}, found {found}", self.path.display(), self.number)))
    }
}

/// Returns the markers of this file's language.
pub fn markers(path: &Path) -> &'static [&'static str] {
    match path.extension().and_then(|extension| extension.to_str()) {
        Some("rs") => RUST_MARKERS,
        Some("py") => PYTHON_MARKERS,
        _ => OTHER_MARKERS,
    }
}

fn split_marker<'a>(path: &Path, line: &'a str) -> Option<(&'static str, &'a str)> {
    markers(path).iter().find_map(|&marker| {
        let text = line.trim_start().strip_prefix(marker)?;
        // A rule such as `# =====` is an ordinary comment.
        let is_whole = text.chars().next().is_none_or(char::is_whitespace);
        is_whole.then(|| (marker, text.strip_prefix(' ').unwrap_or(text)))
    })
}

/// Returns whether a line of this file is a marker.
pub fn is_marker(path: &Path, line: &str) -> bool {
    split_marker(path, line).is_some()
}

/// Returns the title of a handout: its first heading.
pub fn title(handout: &str) -> Option<&str> {
    handout.lines().find_map(|line| line.strip_prefix("# ")).map(str::trim)
}

/// Returns the path of an assignment's solution in the sources.
pub fn solution_path(assignment: &str) -> String {
    format!("assignments/{assignment}/rust/solution.rs")
}

/// Returns an assignment's complete solution as plain Rust, without markers, from the sources in `root`.
pub fn solution(root: &Path, assignment: &str) -> io::Result<String> {
    let lines = join(read_lines(&root.join(solution_path(assignment)), &read_file)?, &read_file)?;
    Ok(lines.into_iter().filter(|line| line.split_marker().is_none()).map(|line| line.text).collect())
}

/// Returns Rust code that declares an assignment's modules: `mutants` from the sources in `root`, and `solution` from a complete solution
/// that has the given files next to it.
pub fn solution_modules(root: &Path, assignment: &str, solution: &Path) -> String {
    let mutation = root.join("assignments/mutation.rs");
    let mutants = root.join(format!("assignments/{assignment}/rust/mutants.rs"));
    format!(
        "#[macro_use]\n#[allow(unused)]\n#[path = {mutation:?}]\nmod mutation;\n\
         #[path = {mutants:?}]\npub mod mutants;\n#[path = {solution:?}]\npub mod solution;\n"
    )
}

/// Returns the names of the folders in `assignments` that have a solution in Rust, in order.
pub fn assignment_names(root: &Path) -> io::Result<Vec<String>> {
    let entries = fs::read_dir(root.join("assignments"))?.collect::<io::Result<Vec<_>>>()?;
    let folders = entries.iter().filter(|entry| entry.path().join("rust").is_dir());
    let mut names: Vec<String> = folders.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    Ok(names)
}

/// For a build script: writes `assignments/table.rs` into `out`, and for each assignment its skeleton, its given files and its public
/// tests. Returns their paths there. Asks cargo to watch the folder `assignments`.
pub fn write_starters(root: &Path, out: &Path) -> io::Result<Vec<String>> {
    println!("cargo::rustc-check-cfg=cfg(skeletons_in_out_dir)\ncargo::rustc-cfg=skeletons_in_out_dir");
    println!("cargo::rustc-env=PESSIMIST_ASSIGNMENTS={}", std::path::absolute(root.join("assignments"))?.display());
    println!("cargo::rerun-if-changed={}", root.join("assignments").display());
    let mut files = Vec::new();
    let mut entries = Vec::new();
    for assignment in assignment_names(root)? {
        let solution = root.join(solution_path(&assignment));
        let skeleton = cut(&solution, &read_file)?;
        let modules = skeleton.lines().filter_map(|line| line.strip_prefix("pub mod ")?.strip_suffix(';'));
        let entry =
            Entry::read(root, &assignment, modules.map(|module| format!("{module}.rs")).collect(), &read_file)?;
        for name in &entry.given {
            let lines = join(read_lines(&solution.with_file_name(name), &read_file)?, &read_file)?;
            files.push((format!("{assignment}/{name}"), lines.into_iter().map(|line| line.text).collect()));
        }
        files.push((format!("{assignment}/skeleton.rs"), skeleton));
        files.push((format!("{assignment}/tests.rs"), entry.public_tests()));
        fs::create_dir_all(out.join("assignments").join(&assignment))?;
        entries.push(entry);
    }
    entries.sort_by_key(|entry| entry.list.number);
    files.push(("table.rs".to_owned(), table(root, &entries, &read_file)?));
    let write = |(path, text): (String, String)| {
        let path = format!("assignments/{path}");
        fs::write(out.join(&path), text).map(|()| path)
    };
    files.into_iter().map(write).collect()
}

fn read_file(path: &Path) -> io::Result<String> {
    fs::read_to_string(path).map_err(|error| io::Error::other(format!("{}: {error}", path.display())))
}

fn read_lines(path: &Path, read: Read) -> io::Result<Vec<Line>> {
    let line = |(text, number): (&str, usize)| Line { text: text.to_owned(), path: path.to_owned(), number };
    Ok(read(path)?.split_inclusive('\n').zip(1..).map(line).collect())
}

/// Replaces each marker `//+` by the lines that it names.
fn join(lines: Vec<Line>, read: Read) -> io::Result<Vec<Line>> {
    let mut joined = Vec::new();
    for line in lines {
        let Some((INSERT, text)) = line.split_marker() else {
            joined.push(line);
            continue;
        };
        let Some((file, names)) = text.split_once(':') else {
            joined.extend(join(read_lines(&line.path.with_file_name(text.trim()), read)?, read)?);
            continue;
        };
        let source = read_lines(&line.path.with_file_name(file), read)?;
        let mut items = Vec::new();
        for name in names.split(',').map(str::trim) {
            match find_items(&source, name)[..] {
                [item] => items.push(item),
                ref found => return line.error(&format!("one `{name}` in {file}"), &found.len().to_string()),
            }
        }
        let empty = Line { text: text[text.trim_end().len()..].to_owned(), ..line.clone() };
        joined.extend(join(items.join(&empty), read)?);
    }
    Ok(joined)
}

/// Returns the items that begin with `name` or `pub name`, each with its documentation and attributes. An item ends with the first `}` or
/// `;` at its own indentation, as rustfmt writes it.
fn find_items<'a>(lines: &'a [Line], name: &str) -> Vec<&'a [Line]> {
    let item_at = |head: usize| {
        let after_name = lines[head].text.trim_start().trim_start_matches("pub ").strip_prefix(name)?;
        if after_name.starts_with(|letter: char| letter.is_alphanumeric() || letter == '_') {
            return None;
        }
        let is_attached = |line: &&Line| ["///", "#[", "//="].iter().any(|it| line.text.trim_start().starts_with(it));
        let first = head - lines[..head].iter().rev().take_while(is_attached).count();
        let is_last = |line: &Line| {
            line.indentation() == lines[head].indentation() && line.text.trim_end().ends_with(['}', ';'])
        };
        Some(&lines[first..=head + lines[head..].iter().position(is_last)?])
    };
    (0..lines.len()).filter_map(item_at).collect()
}

/// Returns the skeleton of a file. Fails if markers are unbalanced or missing, because students could then get the solution.
pub fn cut(path: &Path, read: Read) -> io::Result<String> {
    let solution = join(read_lines(path, read)?, read)?;
    if solution.iter().all(|line| line.split_marker().is_none()) {
        let first = Line { text: String::new(), path: path.to_owned(), number: 1 };
        return first.error(
            &format!("the markers {} and {} around the solution's parts", markers(path)[0], markers(path)[1]),
            "none",
        );
    }
    let [open, close, _, replace] = [0, 1, 2, 3].map(|index| markers(path)[index]);
    let mut skeleton = String::new();
    let mut lines = solution.iter();
    while let Some(line) = lines.next() {
        let Some((marker, text)) = line.split_marker() else {
            skeleton += &line.text;
            continue;
        };
        match marker {
            _ if marker == open => match lines.find_map(|next| Some((next, next.split_marker()?.0))) {
                Some((_, other)) if other == close => {}
                Some((next, other)) => return next.error(close, other),
                None => return line.error(&format!("{close} after this line"), "the end of the file"),
            },
            _ if marker == close => return line.error(&format!("{open} before this line"), "none"),
            _ => {
                if !text.trim().is_empty() {
                    skeleton += line.indentation();
                }
                skeleton += text;
                if marker == replace {
                    match lines.next().map(|next| (next, next.split_marker())) {
                        Some((_, None)) => {}
                        Some((next, Some((other, _)))) => return next.error("a line to replace", other),
                        None => return line.error("a line to replace", "the end of the file"),
                    }
                }
            }
        }
    }
    Ok(skeleton)
}
