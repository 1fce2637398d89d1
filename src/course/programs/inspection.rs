//! Finds code in a program that a protocol does not need, as `handing_in/inspection.rs` does for Rust. It protects nothing, because the system
//! confines a submission. It tells a student which line can fail in grading, and refuses libraries that grading lacks or cannot repeat.

use super::imports::{Import, imports, is_in_package};
use super::tokens::{Kind, Token, is_definition, tokens};
use pessimist_node::SharedSort;
use pessimist_program::Language;

const FILES: &str = "files";
const NETWORK: &str = "the network";
const PROCESSES: &str = "other processes";
const SYSTEM: &str = "the operating system";

/// Names of modules or dotted paths, between spaces, with a description. A name includes all paths below it.
type Table = &'static [(&'static str, &'static str)];

const PYTHON_MODULES: Table = &[
    ("pathlib shutil glob sqlite3 shelve", FILES),
    ("socket ssl socketserver http urllib xmlrpc requests", NETWORK),
    ("subprocess multiprocessing", PROCESSES),
    ("os", SYSTEM),
];
const PYTHON_CODE: Table = &[("open()", FILES)];

/// JavaScript and Go have too many modules to list, so these are the accepted ones, besides those that get a note.
const JAVASCRIPT_ACCEPTED: &str = "assert util";
const JAVASCRIPT_MODULES: Table = &[("fs", FILES), ("net http https dgram", NETWORK), ("child_process", PROCESSES)];
const JAVASCRIPT_CODE: Table = &[("fetch() WebSocket", NETWORK), ("process.env process.kill", SYSTEM)];

const GO_ACCEPTED: &str = "bytes cmp container embed encoding errors fmt hash iter log maps math reflect regexp slices sort strconv strings sync time unicode";
const GO_MODULES: Table =
    &[("os/exec", PROCESSES), ("os syscall", SYSTEM), ("io path", FILES), ("net log/syslog", NETWORK)];

const JAVA_ACCEPTED: &str = "java.io.Serializable";
const JAVA_CODE: Table = &[
    ("java.io java.nio java.util.logging.FileHandler", FILES),
    ("java.net", NETWORK),
    ("ProcessBuilder ProcessHandle", PROCESSES),
    ("System.getenv", SYSTEM),
];

/// The description of a module that is neither accepted nor in a table.
const OTHER_LIBRARY: &str = "this library";

/// One sentence for each use, with its position.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Inspection {
    /// The uses for which grading does not run the program.
    pub refusals: Vec<String>,
    pub notes: Vec<String>,
}

/// Inspects a source file. `paths` are all files of its program.
pub fn inspect(language: Language, path: &str, text: &str, paths: &[&str]) -> Inspection {
    let tokens = tokens(language, text);
    let (modules, accepted, code) = match language {
        Language::Python => (PYTHON_MODULES, None, PYTHON_CODE),
        Language::JavaScript => (JAVASCRIPT_MODULES, Some(JAVASCRIPT_ACCEPTED), JAVASCRIPT_CODE),
        Language::Go => (GO_MODULES, Some(GO_ACCEPTED), &[][..]),
        _ => (JAVA_CODE, None, JAVA_CODE),
    };
    let mut found = Vec::new();
    let imports = imports(language, &tokens);
    let used =
        imports.iter().filter(|it| it.is_used(language, &tokens, &imports) && !is_among(JAVA_ACCEPTED, &it.module));
    for &Import { module: ref text, line, .. } in used {
        // A student's own module can have the name of a library.
        if paths.contains(&format!("{}.py", text.replace('.', "/")).as_str()) {
            continue;
        }
        let module = text.strip_prefix("node:").unwrap_or(text);
        let is_own = match language {
            Language::Go => paths.iter().any(|path| is_in_package(path, module)),
            _ => module.starts_with('.'),
        };
        let is_unknown = accepted.is_some_and(|accepted| !is_own && !is_among(accepted, module));
        let what = describe(modules, module).or(is_unknown.then_some(OTHER_LIBRARY));
        found.extend(what.map(|what| (line, text.to_owned(), what)));
    }
    for (line, used) in uses(&tokens, &imports).into_iter().filter(|(_, used)| !is_among(JAVA_ACCEPTED, used)) {
        found.extend(describe(code, &used).map(|what| (line, used, what)));
    }
    found.shared_sort();
    found.dedup();

    let mut inspection = Inspection::default();
    for (line, word, what) in found {
        let list = if what == OTHER_LIBRARY { &mut inspection.refusals } else { &mut inspection.notes };
        list.push(format!("{path}:{line}: {word}: a protocol does not need {what}"));
    }
    inspection
}

pub(super) fn is_among(names: &str, used: &str) -> bool {
    let includes = |name: &str| {
        used.strip_prefix(name)
            .is_some_and(|rest| name.ends_with('.') || rest.is_empty() || rest.starts_with(['.', '/', '(']))
    };
    names.split(' ').any(includes)
}

fn describe(table: Table, used: &str) -> Option<&'static str> {
    table.iter().find(|(names, _)| is_among(names, used)).map(|(_, what)| *what)
}

/// Returns each dotted path outside of these imports, with its line. A call ends with `()`, unless the file defines a function of that name.
pub(super) fn uses(tokens: &[Token], imports: &[Import]) -> Vec<(usize, String)> {
    let is = |index: usize, sign| tokens.get(index).is_some_and(|token| token.is(sign));
    let is_name = |index: usize| tokens.get(index).is_some_and(|token| token.kind == Kind::Name);
    let defined: Vec<&str> =
        (0..tokens.len()).filter(|&it| is_name(it) && is_definition(tokens, it)).map(|it| tokens[it].text).collect();
    let mut found = Vec::new();
    for first in (0..tokens.len()).filter(|&index| is_name(index) && !(index > 0 && is(index - 1, "."))) {
        if imports.iter().any(|import| import.span.contains(&first)) {
            continue;
        }
        let (mut path, mut last) = (tokens[first].text.to_owned(), first);
        while is(last + 1, ".") && is_name(last + 2) {
            last += 2;
            path = format!("{path}.{}", tokens[last].text);
        }
        if is(last + 1, "(") && !defined.contains(&path.as_str()) {
            path += "()";
        }
        found.push((tokens[first].line, path));
    }
    found
}
