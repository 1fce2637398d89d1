//! Tests of the parts that need no interpreter.

use super::folder::{Settings, program_sources};
use super::inspection::{Inspection, inspect};
use super::rules::refusals;
use super::tokens::statements;
use crate::lab::Hints;
use crate::skeletons::test_list::{Rules, TestList, check_forbidden};
use pessimist_program::Language::{self, Go, Java, JavaScript, Python};
use pessimist_trace::files::PrivateFolder;
use pessimist_trace::files::write_with_folders as write;

#[test]
fn settings_are_read_and_mistakes_reported() {
    let settings = Settings::parse(&Settings::initial_text("gossip").replace("= 1", "=3 # all")).unwrap();
    assert_eq!(settings, Settings { assignment: Some("gossip".to_owned()), hints: Hints::Why });
    assert!(Settings::parse("\nhints = 4").unwrap_err().starts_with("line 2: expected assignment"));
}

#[test]
fn a_key_of_the_settings_may_be_quoted() {
    let settings = Settings::parse("\"assignment\" = 'Gossip'\r\n'hints' = 2\r\n").unwrap();
    assert_eq!(settings, Settings { assignment: Some("gossip".to_owned()), hints: Hints::Question });
}

#[test]
fn an_open_quote_in_the_settings_is_refused_with_its_line() {
    let error = Settings::parse("# Mine\nassignment = \"gossip\nhints = 1\n").unwrap_err();
    assert!(error.starts_with("line 2: expected assignment = \"NAME\""), "{error}");
}

#[test]
fn files_the_network_and_processes_are_noted_with_their_line() {
    let noted = [
        (Python, "import json, os.path as p; p.exists(a)", "os.path"),
        (Python, "from subprocess import run; run(a)", "subprocess"),
        (Python, "x = 1; import socket; socket.socket()", "socket"),
        (Python, "from os import *", "os"),
        (Python, "text = open('a').read()", "open()"),
        (JavaScript, "import { readFileSync } from 'node:fs'; readFileSync(a);", "node:fs"),
        (JavaScript, "fetch(address);", "fetch()"),
        (Go, "import ( \"fmt\"; run \"os/exec\" )", "os/exec"),
        (Go, "import `net/http`", "net/http"),
        (Java, "import java.nio.file.*;", "java.nio.file"),
        (Java, "new ProcessBuilder(words).start();", "ProcessBuilder()"),
        (Java, "import java.util.logging.FileHandler; FileHandler file;", "java.util.logging.FileHandler"),
        (Go, "import \"log/syslog\"", "log/syslog"),
    ];
    for (language, source, word) in noted {
        let found = inspect(language, "a", &format!("\n{source}\n"), &[]);
        assert!(found.refusals.is_empty() && found.notes.len() == 1, "{source}: {found:?}");
        assert!(found.notes[0].starts_with(&format!("a:2: {word}: a protocol does not need ")), "{found:?}");
    }
}

#[test]
fn libraries_that_grading_lacks_or_cannot_repeat_are_refused() {
    for (language, source) in
        [(JavaScript, "import 'left-pad';"), (Go, "import \"crypto/rand\""), (Go, "import \"C\"")]
    {
        assert_eq!(inspect(language, "a", source, &[]).refusals.len(), 1, "{source}");
    }
}

#[test]
fn comments_texts_and_own_names_are_accepted() {
    let accepted = [
        (
            Python,
            "'''import os'''\n# open(x)\nfrom typing import Any, os\nself.open(1)\nsignal = 'import os'\nyield from signal",
        ),
        (
            JavaScript,
            "import { run } from './pessimist.mjs'; /* fetch() */ class A { fetch(a) { this.fetch(process.name); } }",
        ),
        (Go, "import (\n\"fmt\"\n\"math/bits\"\n)\n// import \"os\"\nvar os = `\\`"),
        (Java, "import java.util.*; import java.io.Serializable; // java.net\nclass Process { char quote = '\"'; }"),
        (Go, "import \"log\""),
        (Python, "from http import server\nrun(server=Server)"),
        (Python, "from urllib import request\ndef on_Ask(self, request): request.key"),
        (Python, "import requests\nrequests.Table()"),
        (Python, "import os, os.path\nfrom pathlib import (\n  Path,\n)\nself.os = 1"),
        (JavaScript, "import * as fs from 'node:fs';"),
        (Java, "import java.io.IOException;"),
        (Java, "import java.util.logging.Logger; import java.util.logging.Level;"),
    ];
    for (language, source) in accepted {
        assert_eq!(inspect(language, "a", source, &["requests.py"]), Inspection::default(), "{source}");
    }
}

#[test]
fn statements_that_can_be_removed_are_found() {
    let python = "def f(self):\n  self.send(\n    self.g()\n  )\n  x = self.g()\n  self.known.add(x)  # y\nrun(A)\n";
    assert_eq!(statements(Python, python), [2..=4, 6..=6]);
    let java = "void f() {\n  sync();\n  if (a)\n    this.g(1); h();\n  sync();\n}\n";
    assert_eq!(statements(Java, java), [2..=2, 5..=5]);
}

#[test]
fn only_the_sources_that_a_program_imports_belong_to_it() {
    let files = [
        ("main.py", "\u{feff}from parts.log import Log\r\nimport pessimist\r\n"),
        ("parts/__init__.py", ""),
        ("parts/log.py", "import entry"),
        ("entry.py", ""),
        ("pessimist.py", "changed"),
        ("upload.py", "import os"),
    ];
    let temporary = PrivateFolder::with_files(&files).unwrap();
    let folder = temporary.path();
    let (language, sources): (Language, _) = program_sources(folder).unwrap();
    let paths: Vec<&str> = sources.iter().map(|(path, _)| path.as_str()).collect();
    assert_eq!((language, paths), (Python, vec!["main.py", "parts/__init__.py", "parts/log.py", "entry.py"]));
    assert_eq!(sources[0].1, "from parts.log import Log\nimport pessimist\n");
    write(&folder.join("main.go"), "").unwrap();
    assert_eq!(program_sources(folder).unwrap_err(), "expected one program, found main.py and main.go");
}

#[test]
fn imports_are_followed_in_all_their_forms() {
    let cases: [(&[(&str, &str)], &str); 4] = [
        (&[("main.py", "from pessimist import run\nrun(Log)")], "run.py"),
        (&[("main.py", "from a import \\\n (x,\n b as c)"), ("a/b.py", "from . import d"), ("a/d.py", "")], "d.py"),
        (&[("main.py", "sys.path.append('lib')\nimport log"), ("lib/log.py", "")], "lib/plot.py"),
        (
            &[("main.mjs", "import { run } from './a/b.mjs'"), ("a/b.mjs", "export * from '../c.js'"), ("c.js", "")],
            "run.mjs",
        ),
    ];
    for (program, script) in cases {
        let folder = PrivateFolder::with_files(&[program, &[(script, "")]].concat()).unwrap();
        let (_, sources) = program_sources(folder.path()).unwrap();
        assert_eq!(sources.iter().map(|(path, text)| (&path[..], &text[..])).collect::<Vec<_>>(), program);
    }
}

#[test]
fn a_provided_node_cannot_run_a_class_of_the_student() {
    let rules = Rules { provided_nodes: vec!["client".to_owned()], ..Rules::default() };
    let cases = [
        (Python, "run(server=A, client=given.B)\n", "class B(Node): pass"),
        (Python, "run(server=A, client=B)\n", "B.boot = mine"),
        (JavaScript, "run({ server: A, 'client': B });", "class B extends Node {}"),
        (Go, "func main() { Run(InGroup(\"P\", \"client\", &B{})) }", "type B struct{}"),
        (Java, "Pessimist.run(new InGroup(\"P\", \"client\", B.class));", "class B {}"),
    ];
    for (language, call, own) in cases {
        assert_eq!(refusals(&rules, language, &[("main".to_owned(), call.to_owned())]), Vec::<String>::new());
        let found = refusals(&rules, language, &[("main".to_owned(), format!("{call}{own}"))]);
        assert!(found.concat().contains("B: client must run the provided code"), "{own}: {found:?}");
    }
}

#[test]
fn the_call_of_run_must_name_a_provided_class() {
    let rules = Rules { provided_nodes: vec!["views=Views".to_owned()], ..Rules::default() };
    for (call, count) in [("run(Server, views=Views)", 0), ("run(Server)", 1), ("run(**classes)", 1)] {
        assert_eq!(refusals(&rules, Python, &[("main.py".to_owned(), call.to_owned())]).len(), count, "{call}");
    }
}

#[test]
fn a_forbidden_attribute_is_that_of_the_library() {
    let rules = Rules { forbidden: vec!["self.nodes".to_owned()], ..Rules::default() };
    let cases = [
        ("def boot(self):\n nodes = self.nodes['a']", 1),
        ("def members(node): return node.nodes", 1),
        ("getattr(self, 'nodes')", 1),
        ("class Graph:\n def clear(self):\n  self.nodes = []\nclass A(Node):\n def boot(self): self.graph.nodes", 0),
        (
            "class Graph:\n nodes: list\n def first(self): self.nodes[0]\nclass A(Node):\n def boot(self): self.nodes",
            1,
        ),
    ];
    for (source, count) in cases {
        assert_eq!(refusals(&rules, Python, &[("main.py".to_owned(), source.to_owned())]).len(), count, "{source}");
    }
}

#[test]
fn a_forbidden_name_is_enforced_in_any_spelling_or_refused() {
    let count = |line: &str, source: &str| {
        assert_eq!(check_forbidden(line), Ok(()));
        let rules = TestList::parse(line).unwrap().rules;
        refusals(&rules, Python, &[("main.py".to_owned(), source.to_owned())]).len()
    };
    for names in [
        "self.sync()",
        "self.sync(a, f(b))",
        "`self.sync`.",
        "\"self.sync\";",
        "sync",
        "Node.sync",
        ".sync()",
        "x or sync ()",
    ] {
        assert_eq!(count(&format!("forbidden {names}"), "a or b\nself.sync()"), 1, "{names}");
    }
    assert_eq!(count("Forbidden: import heapq", "import json\nimport heapq"), 1);
    assert_eq!(count("forbidden max()", "max = self.max"), 0);

    for names in ["self.sync(", "self->sync", "math/rand", "self.nodes[0]", "from heapq import merge"] {
        assert!(check_forbidden(&format!("forbidden {names}")).is_err(), "{names}");
    }
}
