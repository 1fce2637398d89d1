//! The answers of the libraries for JavaScript, Go and Java: places in the source, printed lines and refused values.
//!
//! The folder `places` has the same program in each language. Its message `Ask` says what the step does.

use super::{folder, read, write};
use pessimist_program::{Language, Launcher};
use serde_json::{Value as Json, json};
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdout, Stdio};

/// A running program.
struct Instance {
    child: Child,
    answers: BufReader<ChildStdout>,
    /// The owner of the compiled program.
    _launcher: Launcher,
}

impl Instance {
    /// Starts the main file and the file `base` in a folder whose name is changed in a URL and resembles a line of a stack.
    fn start(test: &str, language: Language, base: &str, arguments: &[&str]) -> Instance {
        let folder = folder(&format!("{test} {} (100%) é", language.name()));
        fs::create_dir(folder.join("parts")).unwrap();
        write(&folder, language.library().0, language.library().1);
        for name in [language.main_file(), base] {
            write(&folder, name, &source(name));
        }
        let launcher = Launcher::from_path(&folder, Default::default()).unwrap();
        let mut command = launcher.command();
        command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut child = command.spawn().unwrap();
        let answers = BufReader::new(child.stdout.take().unwrap());
        let mut instance = Instance { child, answers, _launcher: launcher };
        assert_eq!(instance.exchange(&json!({"on": "start", "version": 1}))["error"], Json::Null);
        instance
    }

    fn exchange(&mut self, question: &Json) -> Json {
        writeln!(self.child.stdin.as_mut().unwrap(), "{question}").unwrap();
        let mut line = String::new();
        self.answers.read_line(&mut line).unwrap();
        serde_json::from_str(&line).unwrap()
    }

    fn ask(&mut self, what: &str) -> Json {
        self.exchange(&question(what))
    }

    fn ask_where(&mut self, mut question: Json) -> Json {
        question["where"] = json!(true);
        self.exchange(&question)
    }
}

impl Drop for Instance {
    fn drop(&mut self) {
        _ = self.child.kill();
        _ = self.child.wait();
    }
}

fn source(name: &str) -> String {
    read(&format!("tests/languages/places/{name}"))
}

/// Returns the place of the line that ends with this comment.
fn place(name: &str, comment: &str) -> String {
    let index = source(name).lines().position(|line| line.ends_with(comment)).unwrap();
    format!("{name}:{}", index + 1)
}

fn question(what: &str) -> Json {
    json!({
        "on": "message", "kind": "Ask", "with": {"what": what}, "from": "n2", "me": "n1", "protocol": "Places",
        "nodes": {"replica": ["n1", "n2"]}, "settings": {}, "state": {"items": {"$list": [0, vec![0; 20]]}},
    })
}

fn notes(lines: &[&str]) -> Json {
    lines.iter().map(|line| json!(["note", line])).collect()
}

#[track_caller]
fn assert_refused(answer: &Json, parts: &[&str]) {
    let error = answer["error"].as_str().unwrap_or_default();
    assert!(parts.iter().all(|part| error.contains(part)), "{parts:?} in {answer}");
}

/// `handlers` has the language's names for the handlers of `Ask` and of the timer.
fn check(language: Language, base: &str, handlers: [&str; 2]) {
    let mut instance = Instance::start("places", language, base, &[]);
    check_places(&mut instance, language.main_file(), base, handlers);
    check_notes(&mut instance);
    assert_eq!(instance.ask("change")["state"]["items"], json!({"$list": [17, [false, 0, 0]]}));
    assert_refused(&instance.ask("infinity"), &["term: expected a", "Inf", ": use "]);
}

fn check_places(instance: &mut Instance, main: &str, base: &str, [on_ask, when_tick]: [&str; 2]) {
    // Places are all that the question adds, and no other question gets them.
    let mut expected = instance.ask("send");
    assert_eq!(expected.as_object().unwrap().len(), 3, "{expected}");
    expected["handler"] = json!(on_ask);
    expected["at"] = json!(place(main, "BEGIN"));
    expected["places"] = json!([[place(base, "SEND"), place(main, "CALLER")], [place(main, "SYNC")]]);
    assert_eq!(instance.ask_where(question("send")), expected);

    let mut timer = question("");
    for (field, value) in [("on", json!("timer")), ("kind", json!("tick")), ("with", json!({}))] {
        timer[field] = value;
    }
    let inherited = instance.ask_where(timer);
    assert_eq!(inherited["handler"], when_tick);
    assert_eq!(inherited["at"], place(base, "INHERITED"));

    let failed = instance.ask_where(question("fail"));
    assert_eq!(failed["handler"], on_ask);
    assert_eq!(failed["at"], place(base, "SEND"));

    // A note is an effect too, so the later places must not shift.
    let printed = instance.ask_where(question("print"));
    assert_eq!(printed["places"].as_array().unwrap().len(), 4, "{printed}");
}

fn check_notes(instance: &mut Instance) {
    assert_eq!(instance.ask("fail")["notes"], json!(["before"]));

    let line = "é".repeat(1000);
    let mut flood = vec![line.as_str(); 100];
    flood.push(".. and 150 more");
    assert_eq!(instance.ask("flood")["do"], notes(&flood));

    // Nothing is left of the steps before, and no logger adds the time of day.
    assert_eq!(instance.ask("print")["do"], notes(&["out 1", "error 2", "logged 3", "unfinished"]));
}

#[test]
#[ignore = "needs Node.js"]
fn in_javascript() {
    check(Language::JavaScript, "parts/base.mjs", ["on_Ask", "when_tick"]);
}

#[test]
#[ignore = "needs Go and Java"]
fn in_go_and_java() {
    check(Language::Go, "base.go", ["OnAsk", "WhenTick"]);
    check(Language::Java, "Base.java", ["onAsk", "whenTick"]);
}

#[test]
#[ignore = "needs Node.js"]
fn javascript_prints_any_value() {
    let mut instance = Instance::start("odd", Language::JavaScript, "parts/base.mjs", &[]);
    let line = "undefined NaN 1 Error: wrong [an object that has no JSON] \u{fffd}";
    assert_eq!(instance.ask("odd")["do"], notes(&[line]));
}

#[test]
#[ignore = "needs Node.js"]
fn javascript_refuses_a_timer_in_seconds() {
    let answer = Instance::start("seconds", Language::JavaScript, "parts/base.mjs", &[]).ask("seconds");
    assert_refused(&answer, &["'0.15s' or '0.15ms'", "main.mjs:"]);
}
