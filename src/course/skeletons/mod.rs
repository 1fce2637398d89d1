//! Cuts each assignment's skeleton out of its solution. The build scripts include this module, so it uses only `std`.
//!
//! A solution is plain Rust. Marks are comments on lines of their own:
//!
//! | mark | the skeleton has |
//! |---|---|
//! | `// <solution>` and `// </solution>` | none of the lines between them |
//! | `//> TEXT` | the line `TEXT`, indented like the mark |
//! | `//= TEXT` | the line `TEXT` in place of the next line |
//! | `//+ FILE` | this file of the same folder, cut in the same way |
//!
//! A line `pub mod NAME;` in a skeleton names a given file: students get `NAME.rs` from the solution's folder, uncut.

#[cfg(test)]
mod tests;

use std::path::Path;
use std::{fs, io};

const OPEN: &str = "// <solution>";
const CLOSE: &str = "// </solution>";

/// Returns the path of an assignment's solution in the sources. Three parts of Raft are in one folder, because they share modules.
pub fn solution_path(assignment: &str) -> String {
    match assignment.strip_prefix("raft-") {
        Some(part @ ("b" | "c" | "d")) => format!("assignments/raft/{part}.rs"),
        _ => format!("assignments/{assignment}/solution.rs"),
    }
}

/// Returns Rust code that declares an assignment's modules `solution` and `mutants`, from the sources in `root`.
pub fn solution_modules(root: &Path, assignment: &str) -> String {
    let mutation = root.join("assignments/mutation.rs");
    let mutants = root.join(format!("assignments/{assignment}/mutants.rs"));
    let solution = root.join(solution_path(assignment));
    format!(
        "#[macro_use]\n#[allow(unused_macros)]\n#[path = {mutation:?}]\nmod mutation;\n\
         #[path = {mutants:?}]\npub mod mutants;\n#[path = {solution:?}]\npub mod solution;\n"
    )
}

/// Returns the names of the folders in `assignments` that have a handout, in order.
pub fn assignment_names(root: &Path) -> io::Result<Vec<String>> {
    let entries = fs::read_dir(root.join("assignments"))?.collect::<io::Result<Vec<_>>>()?;
    let folders = entries.iter().filter(|entry| entry.path().join("handout.md").is_file());
    let mut names: Vec<String> = folders.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    Ok(names)
}

/// For a build script: writes each `assignments/NAME/skeleton.rs` and its given files into `out`, and returns their paths there. Asks cargo
/// to watch the files that they are made from.
pub fn write_skeletons(root: &Path, out: &Path) -> io::Result<Vec<String>> {
    println!("cargo::rustc-check-cfg=cfg(skeletons_in_out_dir)\ncargo::rustc-cfg=skeletons_in_out_dir");
    let read = |path: &Path| {
        println!("cargo::rerun-if-changed={}", path.display());
        fs::read_to_string(path).map_err(|error| io::Error::other(format!("{}: {error}", path.display())))
    };
    let mut paths = Vec::new();
    for assignment in assignment_names(root)? {
        let solution = root.join(solution_path(&assignment));
        let skeleton = cut(&solution, &read)?;
        let mut files = Vec::new();
        for module in skeleton.lines().filter_map(|line| line.strip_prefix("pub mod ")?.strip_suffix(';')) {
            let name = format!("{module}.rs");
            let given = read(&solution.with_file_name(&name))?;
            files.push((name, given));
        }
        files.push(("skeleton.rs".to_owned(), skeleton));
        fs::create_dir_all(out.join("assignments").join(&assignment))?;
        for (name, text) in files {
            let path = format!("assignments/{assignment}/{name}");
            fs::write(out.join(&path), text)?;
            paths.push(path);
        }
    }
    Ok(paths)
}

/// Returns the skeleton of a file. Fails if marks are unbalanced or missing, because students could then get the solution.
fn cut(path: &Path, read: &dyn Fn(&Path) -> io::Result<String>) -> io::Result<String> {
    let error = |number: usize, expected: &str, found: &str| {
        Err(io::Error::other(format!("{}:{number}: expected {expected}, found {found}", path.display())))
    };
    let solution = read(path)?;
    let mut skeleton = String::new();
    let mut lines = solution.split_inclusive('\n').zip(1..);
    while let Some((line, number)) = lines.next() {
        let Some((mark, text)) = split_mark(line) else {
            skeleton += line;
            continue;
        };
        match mark {
            OPEN => match lines.find_map(|(line, number)| Some((split_mark(line)?.0, number))) {
                Some((CLOSE, _)) => {}
                Some((other, number)) => return error(number, CLOSE, other),
                None => return error(number, &format!("{CLOSE} after this line"), "the end of the file"),
            },
            CLOSE => return error(number, &format!("{OPEN} before this line"), "none"),
            "//+" => skeleton += &cut(&path.with_file_name(text.trim()), read)?,
            _ => {
                if !text.trim().is_empty() {
                    skeleton += &line[..line.len() - line.trim_start().len()];
                }
                skeleton += text;
                if mark == "//=" {
                    match lines.next().map(|(line, _)| split_mark(line)) {
                        Some(None) => {}
                        Some(Some((other, _))) => return error(number + 1, "a line to replace", other),
                        None => return error(number, "a line to replace", "the end of the file"),
                    }
                }
            }
        }
    }
    if skeleton == solution {
        return error(1, "marks around the solution's parts", "none");
    }
    Ok(skeleton)
}

/// Splits a line into its mark and the text after it, including the line's end. Returns `None` if the line has no mark.
fn split_mark(line: &str) -> Option<(&'static str, &str)> {
    [OPEN, CLOSE, "//>", "//=", "//+"].into_iter().find_map(|mark| {
        let text = line.trim_start().strip_prefix(mark)?;
        Some((mark, text.strip_prefix(' ').unwrap_or(text)))
    })
}
