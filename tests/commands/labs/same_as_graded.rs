//! `test` and `grade` agree about unusual folders, in each language: both accept the correct ones, and both refuse the others.

use super::teacher::with_template;
use super::{Folder, Language, assert_has, printed, read};
use pessimist_testing::finish;

/// A folder whose main file has these lines among its imports, and runs this code at its start.
struct Layout {
    name: &'static str,
    imports: &'static str,
    code: &'static str,
    files: &'static [(&'static str, &'static str)],
}

const fn layout(
    name: &'static str,
    imports: &'static str,
    code: &'static str,
    files: &'static [(&'static str, &'static str)],
) -> Layout {
    Layout { name, imports, code, files }
}

/// The layouts that fit all languages. `hand_in` makes the first five of them from their names.
const COMMON: [Layout; 7] = [
    layout("old-library", "", "", &[]),
    layout("edited-library", "", "", &[]),
    layout("no-library", "", "", &[]),
    layout("windows-lines", "", "", &[]),
    layout("large-file", "", "", &[]),
    layout("Übung mit Leerzeichen", "", "", &[]),
    layout("leftovers", "", "", &[(".git/config", "?"), ("notes/todo.txt", "?"), ("node_modules/a/index.js", "?")]),
];

/// In each list, the names of the layouts that cannot work in grading begin with `no:`.
#[rustfmt::skip]
const PYTHON: [Layout; 10] = [
    layout("data", "import json, pathlib", "assert json.loads((pathlib.Path(__file__).parent / 'in/a.json').read_text()) == 1", &[("in/a.json", "1")]),
    layout("package", "from snapshots.b.c.d.e.deep import ONE", "", &[("snapshots/b/c/d/e/deep.py", "ONE = 1")]),
    layout("by-name", "import importlib", "importlib.import_module('la' + 'te')", &[("late.py", "")]),
    layout("accent", "import größe", "", &[("größe.py", "")]),
    layout("mac-names", "import größe", "open(__file__.replace('main.py', 'é.txt'))", &[("gro\u{308}ße.py", ""), ("e\u{301}.txt", "")]),
    layout("log", "", "open('debug.log', 'w').write('ü')", &[]),
    layout("own-tests", "", "", &[("test_it.py", "import pytest, subprocess")]),
    layout("no:log-beside", "", "open(__file__ + '.log', 'w')", &[]),
    layout("no:variable", "import os", "os.environ['MINE']", &[]),
    layout("no:hidden-file", "", "open(__file__.replace('main.py', '.env'))", &[(".env", "")]),
];

#[rustfmt::skip]
const JAVASCRIPT: [Layout; 8] = [
    layout("data", "import one from './config.json' with { type: 'json' };", "", &[("config.json", "1")]),
    layout("package", "import './lib/deep/one.js';", "", &[("lib/deep/one.js", "export const one = 1;")]),
    layout("by-name", "", "await import(`./${'late'}.mjs`);", &[("late.mjs", "")]),
    layout("common-js", "import './one.js'; import './two.cjs';", "", &[("one.js", "module.exports = 1;"), ("two.cjs", "exports.two = 2;")]),
    layout("manifest", "import './one.js';", "", &[("package.json", r#"{"type": "module"}"#), ("one.js", "export {};")]),
    layout("log", "import { writeFileSync } from 'node:fs';", "writeFileSync('debug.log', '');", &[]),
    layout("no:log-beside", "import { writeFileSync } from 'node:fs';", "writeFileSync(`${import.meta.dirname}/debug.log`, '');", &[]),
    layout("no:variable", "", "process.env.MINE.length;", &[]),
];

#[rustfmt::skip]
const GO: [Layout; 7] = [
    layout("data", "", "_ = table", &[("in.go", "package main\nimport _ \"embed\"\n//go:embed in/a.txt\nvar table string"), ("in/a.txt", "1")]),
    layout("package", "import \"protocol/internal/config\"", "_ = config.One", &[("internal/config/it.go", "package config\nconst One = 1")]),
    layout("module", "import \"example.org/me/lab/one\"", "_ = one.One", &[("go.mod", "module example.org/me/lab\ngo 1.22"), ("one/one.go", "package one\nconst One = 1")]),
    layout("own-tests", "", "", &[("main_test.go", "package main\nimport _ \"net/http\"")]),
    layout("tool", "", "", &[("cmd/plot/main.go", "package main\nimport _ \"example.org/plot\"")]),
    layout("no:fancy", "import _ \"example.org/fancy\"", "", &[]),
    layout("no:variable", "import \"os\"", "_ = os.Getenv(\"MINE\")[0]", &[]),
];

#[rustfmt::skip]
const JAVA: [Layout; 7] = [
    layout("accent", "", "record Pendência(int op) {} new Pendência(1);", &[]),
    layout("package", "import org.example.lab.util.deep.One;", "new One();", &[("org/example/lab/util/deep/One.java", "package org.example.lab.util.deep; public class One {}")]),
    layout("second-file", "", "new Größe();", &[("Größe.java", "class Größe {}")]),
    layout("own-tests", "", "", &[("MainTest.java", "import org.junit.Test; class MainTest {}")]),
    layout("old-classes", "", "", &[("Main.class", "?"), ("out/Main.class", "?")]),
    layout("no:process", "", "try { new ProcessBuilder(\"true\").start(); } catch (Exception error) { throw new Error(error); }", &[]),
    layout("no:variable", "", "System.getenv(\"MINE\").length();", &[]),
];

/// Writes the solution in a layout, and returns its folder.
fn hand_in(folder: &Folder, language: Language, Layout { name, imports, code, files }: &Layout) -> String {
    let student = format!("class/{}", name.replace(':', "-"));
    folder.expect(0, &["new", &student, "--assignment", "./own", "--language", language.name()]);
    let write = |path: &str, text: &str| folder.write(&format!("{student}/{path}"), text);
    files.iter().for_each(|(path, text)| write(path, text));

    let (an_import, start) = match language {
        Language::Python => ("from pessimist", "class Server"),
        Language::JavaScript => ("import {", "class Server"),
        Language::Go => ("import \"fmt\"", "Run(InGroup"),
        _ => ("import java", "Pessimist.run("),
    };
    let main = folder.read(&format!("own/{}/{}", language.name(), language.main_file()));
    let main = main.replacen(start, &format!("{code}\n{start}"), 1);
    let main = main.replacen(an_import, &format!("{imports}\n{an_import}"), 1);
    write(language.main_file(), &if *name == "windows-lines" { main.replace('\n', "\r\n") } else { main });

    let (library, _) = language.library();
    match *name {
        "old-library" => {
            write(library, &read(&format!("tests/released/902e2c5a/programs/{}/{library}", language.name())))
        }
        "edited-library" => write(library, "this is no code ("),
        "no-library" => std::fs::remove_file(folder.0.join(&student).join(library)).unwrap(),
        "large-file" => write("trace.jsonl", &" ".repeat(20 << 20)),
        _ => {}
    }
    student
}

fn test_and_grade_agree(language: Language, layouts: &[Layout]) {
    let folder = Folder::new(&format!("layouts in {}", language.name()));
    folder.expect(0, &["assignment", "new", "own", "--language", language.name()]);
    folder.write("own/tests.txt", "7 scenarios/first.ron once it answers\n");
    std::fs::remove_file(folder.0.join("own/scenarios/crashes.ron")).unwrap();

    let mut rows = Vec::new();
    for layout in COMMON.iter().chain(layouts) {
        let student = hand_in(&folder, language, layout);
        let is_correct = !layout.name.starts_with("no:");
        let mut test = folder.command(&["test", &student]);
        let (status, text) = finish(test.env("MINE", "1").env("LC_ALL", "C"));

        assert_eq!(status, i32::from(!is_correct), "{student}: {text}");
        assert_eq!(text.contains("is not used"), layout.name == "edited-library", "{student}: {text}");
        rows.push(format!("\n{},{},", &student["class/".len()..], if is_correct { 7 } else { 0 }));
    }

    let mut grade = folder.command(&["grade", "class", "--assignment", "./own", "--secret", "s", "--format", "csv"]);
    let marks = printed(0, grade.env("MINE", "1"));
    rows.iter().for_each(|row| assert_has(&marks, &[row]));
}

#[test]
#[ignore = "needs Landlock"]
fn in_python() {
    test_and_grade_agree(Language::Python, &PYTHON);
}

#[test]
#[ignore = "needs Landlock and node"]
fn in_javascript() {
    test_and_grade_agree(Language::JavaScript, &JAVASCRIPT);
}

#[test]
#[ignore = "needs Landlock and go"]
fn in_go() {
    test_and_grade_agree(Language::Go, &GO);
}

#[test]
#[ignore = "needs Landlock and java"]
fn in_java() {
    test_and_grade_agree(Language::Java, &JAVA);
}

#[test]
#[ignore = "needs node, go and java"]
fn a_broken_toolchain_is_not_blamed_on_the_program() {
    let folder = Folder::new("broken toolchain");
    for (language, variable) in [("javascript", "NODE_OPTIONS"), ("go", "GOFLAGS"), ("java", "JDK_JAVA_OPTIONS")] {
        folder.expect(0, &["new", language, "--protocol", "Tea", "--language", language]);
        let text = printed(3, folder.command(&["test", language]).env(variable, "--no-such-option"));
        assert_has(&text, &["not even an empty program", "no-such-option"]);
    }
}

#[test]
#[ignore = "needs Landlock"]
fn a_replay_is_confined_and_has_the_files_of_the_submission() {
    let folder = with_template("confined replay");
    folder.write("own/tests.txt", "1 scenarios/crashes.ron 10 seeds it survives\n");
    folder.write("notes.txt", "untouched");
    let start = format!(
        "import contextlib, pathlib\n\
         pathlib.Path(__file__).with_name('table.txt').read_text()\n\
         with contextlib.suppress(OSError): pathlib.Path({:?}).write_text('changed')\n\
         class Server",
        folder.0.join("notes.txt")
    );
    let main = folder.read("own/python/main.py").replace("self.sync()", "pass");
    folder.write("class/cy/main.py", &main.replace("class Server", &start));
    folder.write("class/cy/table.txt", &" ".repeat(400_000));
    folder.expect(0, &["grade", "class", "--assignment", "./own", "--secret", "s", "--reports", "marks"]);

    for program in ["marks/replays/cy", "marks/replays/cy/main.py"] {
        let replay = ["sweep", "marks/replays/cy/1-crashes.ron", "--seeds", "0..10", "--program", program];
        assert_has(&folder.expect(1, &replay), &["Linearizable"]);
        assert_eq!(folder.read("notes.txt"), "untouched");
    }

    let by_command = ["run", "marks/replays/cy/1-crashes.ron", "--program", "python3 marks/replays/cy/main.py"];
    assert_has(&folder.expect(3, &by_command), &["cannot be confined"]);
}
