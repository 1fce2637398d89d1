//! Finds code in a program that a protocol does not need, as `grading/inspection.rs` does for Rust. It stops accidents, not attacks.

use super::imports::{Import, imports};
use super::tokens::{Kind, Token, is_definition, tokens};
use crate::inspection::Inspection;
use pessimist_node::SharedSort;
use pessimist_program::Language;

const FILES: &str = "files";
const NETWORK: &str = "the network";
const PROCESSES: &str = "other processes";
const SYSTEM: &str = "the operating system";
const LOADING: &str = "code that is loaded while it runs";

/// Names of modules or dotted paths, between spaces, with a description. A name includes all paths below it.
type Table = &'static [(&'static str, &'static str)];

const PYTHON_MODULES: Table = &[
    ("pathlib shutil tempfile glob fileinput sqlite3 dbm shelve mmap zipfile tarfile linecache", FILES),
    ("socket _socket ssl socketserver http urllib ftplib smtplib xmlrpc asyncio requests webbrowser", NETWORK),
    ("subprocess _posixsubprocess multiprocessing concurrent pty signal", PROCESSES),
    ("os posix nt fcntl resource winreg _winapi msvcrt", SYSTEM),
    ("ctypes _ctypes cffi", "foreign code"),
    ("importlib runpy", LOADING),
];
const PYTHON_CODE: Table = &[("open() io.open io.FileIO codecs.open", FILES), ("__import__", LOADING)];

/// JavaScript and Go have too many modules to list, so these are the accepted ones. The tables only describe the common others.
const JAVASCRIPT_ACCEPTED: &str = "assert util";
const JAVASCRIPT_MODULES: Table = &[
    ("fs", FILES),
    ("net http https http2 dgram dns tls", NETWORK),
    ("child_process cluster worker_threads", PROCESSES),
];
const JAVASCRIPT_CODE: Table = &[
    ("fetch() globalThis.fetch WebSocket EventSource", NETWORK),
    ("process.env process.kill process.binding process.dlopen process.report", SYSTEM),
    ("import() require() eval() Function() process.getBuiltinModule", LOADING),
];

const GO_ACCEPTED: &str = "bytes cmp container encoding errors fmt hash iter log maps math reflect regexp slices sort strconv strings sync time unicode";
const GO_MODULES: Table = &[
    ("os/exec", PROCESSES),
    ("os syscall", SYSTEM),
    ("io path embed", FILES),
    ("net log/syslog", NETWORK),
    ("C unsafe plugin", "foreign code"),
];

const JAVA_ACCEPTED: &str = "java.io.Serializable java.util.logging.Logger java.util.logging.Level";
const JAVA_CODE: Table = &[
    ("java.io java.nio java.util.zip java.util.jar java.util.logging java.util.prefs", FILES),
    ("java.net java.rmi java.sql", NETWORK),
    ("ProcessBuilder ProcessHandle Runtime.getRuntime", PROCESSES),
    ("System.getenv System.load System.loadLibrary native javax. com.sun sun.misc jdk.", SYSTEM),
    ("java.lang.reflect java.lang.invoke Class.forName ClassLoader", LOADING),
];

/// Inspects a source file. `paths` are all files of its program.
pub fn inspect(language: Language, path: &str, text: &str, paths: &[&str]) -> Inspection {
    let tokens = tokens(language, text);
    let (modules, accepted, code) = match language {
        Language::Python => (PYTHON_MODULES, None, PYTHON_CODE),
        Language::JavaScript => (JAVASCRIPT_MODULES, Some(JAVASCRIPT_ACCEPTED), JAVASCRIPT_CODE),
        Language::Go => (GO_MODULES, Some(GO_ACCEPTED), &[][..]),
        _ => (JAVA_CODE, None, JAVA_CODE),
    };
    let mut refused = Vec::new();
    let imports = imports(language, &tokens);
    let used =
        imports.iter().filter(|it| it.is_used(language, &tokens, &imports) && !is_among(JAVA_ACCEPTED, &it.module));
    for &Import { module: ref text, line, .. } in used {
        // A student's own module can have the name of a library.
        if paths.contains(&format!("{}.py", text.replace('.', "/")).as_str()) {
            continue;
        }
        let module = text.strip_prefix("node:").unwrap_or(text);
        let is_own = language == Language::JavaScript && module.starts_with('.');
        let is_unknown = accepted.is_some_and(|accepted| !is_own && !is_among(accepted, module));
        let what = describe(modules, module).or(is_unknown.then_some("this library"));
        refused.extend(what.map(|what| (line, text.to_owned(), what)));
    }
    for (line, used) in uses(&tokens, &imports).into_iter().filter(|(_, used)| !is_among(JAVA_ACCEPTED, used)) {
        refused.extend(describe(code, &used).map(|what| (line, used, what)));
    }
    refused.shared_sort();
    refused.dedup();
    let note = |(line, word, what): &(usize, String, &str)| {
        format!("{path}:{line}: {word}: a protocol does not need {what}")
    };
    Inspection { is_refused: !refused.is_empty(), notes: refused.iter().map(note).collect() }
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
