//! The generated parts of the book. A page is plain Markdown that is readable in any viewer. A comment before a block names the source
//! of the block:
//!
//! - A block marked `console` contains commands such as `$ pessimist run ...`, each followed by its output. A line `? 1` shows an exit
//!   status other than 0. With `<!-- show: A .. B | C + 2 | D | head 3 -->` before the block, only some lines are shown and `...` marks
//!   the others. This example selects the lines from one that contains A to the next one that contains B (`A .. B + 1` adds one more), a
//!   line that contains C and the next two, a line that contains D, and the next three lines. Each part is searched after the previous
//!   one. A row of a diagram counts as one line however long its text is, and comes with the names of the lanes.
//! - `<!-- code: src/protocols/clocks/lamport.rs#receive -->`: the next block is this item of the source with its comments and
//!   attributes, without hidden methods. `#` can also be followed by a selection as above, in which `...` is omitted; `#doc-example` is the first example in a
//!   Markdown file.
//! - `<!-- copy: shards/chord -->`: the next block is a diff of this scenario, and later commands can name the changed copy, `chord.ron`.
//! - `<!-- fields: src/scenario/language/schema.rs#File -->`: the next lines are a table of the documented fields in this code.
//! - `<!-- rules: vector clocks -->`: the next lines are a box with the section "The rules of vector clocks" of a protocol's essay.
//! - `<!-- draw: run raft/leader-crash --format svg --from 1s -->`: the next line shows the picture that this command draws.
//! - `<!-- screen: raft/figure-8 80x24 G -->`: the next line shows the debugger on a screen of this size, after these keys. `⏎` is Enter.

use super::copies::ChangedCopy;
use super::selection::selected;
use pessimist_course::Rules;
use pessimist_testing::{pessimist, python};
use regex::Regex;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, Mutex};

/// Commands that make many runs.
const MANY_RUNS: &[&str] = &["compare", "explore", "hunt", "prove", "shrink", "sweep"];

/// The program and its source. Outputs of commands are cached.
pub struct Tool {
    root: PathBuf,
    rules: Vec<Rules>,
    answers: Mutex<BTreeMap<String, Answer>>,
}

#[derive(Clone)]
struct Answer {
    status: i32,
    printed: String,
}

/// A generated page, its pictures, and the errors.
pub struct Made {
    pub text: String,
    pub pictures: Vec<(String, String)>,
    pub mistakes: Vec<String>,
}

impl Tool {
    pub fn new(root: &Path) -> Self {
        let rules = super::rules::all(root).into_iter().map(|(_, rules)| rules).collect();
        Tool { root: root.to_owned(), rules, answers: Mutex::default() }
    }

    fn ask(&self, command: &str) -> Result<Answer, String> {
        if let Some(answer) = self.answers.lock().unwrap().get(command) {
            return Ok(answer.clone());
        }
        let answer = Self::run(command, &self.root)?;
        self.answers.lock().unwrap().insert(command.to_owned(), answer.clone());
        Ok(answer)
    }

    fn run(command: &str, folder: &Path) -> Result<Answer, String> {
        static COLOURS: LazyLock<Regex> = LazyLock::new(|| Regex::new("\x1b\\[[0-9;]*m").unwrap());
        let words = words(command);
        let mut program = pessimist(&words);
        // A reader has a terminal, on which diagrams are not limited to ASCII.
        let draws = ["run", "why"].contains(&words[0].as_str());
        program.args(["--color", "always"].iter().filter(|_| draws));
        let output = program.current_dir(folder).output().map_err(|error| error.to_string())?;
        // Ignore the error output if there is other output: it contains, for example, the duration of a search.
        // Of the standard error of a sweep, only the outcomes are the same every time.
        let lines =
            output.stderr.split_inclusive(|byte| *byte == b'\n').skip_while(|line| !line.starts_with(b"OUTCOMES"));
        let outcomes: Vec<u8> = lines.take_while(|line| matches!(line[0], b'O' | b' ')).flatten().copied().collect();
        let printed = if output.stdout.is_empty() { output.stderr } else { [output.stdout, outcomes].concat() };
        Ok(Answer {
            status: output.status.code().ok_or("it was killed")?,
            printed: COLOURS.replace_all(&String::from_utf8(printed).map_err(|error| error.to_string())?, "").into(),
        })
    }

    /// Generates a console block: its commands with their output. Commands that make many runs are checked only with all
    /// cases, as in the gate.
    fn console(&self, body: &[&str], show: Option<&str>, copy: Option<&ChangedCopy>) -> Result<String, String> {
        let many_runs = |line: &str| MANY_RUNS.iter().any(|word| line.starts_with(&format!("$ pessimist {word} ")));
        let needs_python = |line: &str| line.starts_with("$ pessimist ") && line.contains(" --bin ");
        let all = pessimist_testing::all_cases() || std::env::var_os(super::REGENERATE).is_some();
        if !all && body.iter().any(|line| many_runs(line) || needs_python(line) && python::is_missing()) {
            return Ok(body.join("\n"));
        }
        let mut told = Vec::new();
        for line in body.iter().filter(|line| line.starts_with("$ ")) {
            let command = line
                .strip_prefix("$ pessimist ")
                .ok_or(format!("expected a command that starts with `$ pessimist`, found {line:?}"))?;
            let Answer { status, printed } = match copy.filter(|copy| words(command).contains(&copy.file)) {
                Some(copy) => Self::run(command, &copy.folder.0)?,
                None => self.ask(command)?,
            };
            let mut lines = vec![(*line).to_owned()];
            if status != 0 {
                lines.push(format!("? {status}"));
            }
            let printed: Vec<&str> = printed.trim_end().lines().map(str::trim_end).collect();
            lines.extend(selected(&printed, show)?);
            told.push(lines.join("\n"));
        }
        if told.is_empty() { Err("a console block without a command".into()) } else { Ok(told.join("\n\n")) }
    }

    /// Returns the box with the rules of an algorithm.
    fn rules(&self, algorithm: &str) -> Result<String, String> {
        let found = self.rules.iter().find(|rules| rules.algorithm == algorithm);
        found.map(Rules::to_markdown).ok_or(format!("no essay has a section \"The rules of {algorithm}\""))
    }

    /// Returns a part of a file in the repository.
    fn code(&self, place: &str) -> Result<String, String> {
        let (path, part) = place.split_once('#').unwrap_or((place, ""));
        let text = std::fs::read_to_string(self.root.join(path)).map_err(|error| format!("{path}: {error}"))?;
        let lines: Vec<&str> = text.lines().collect();
        let piece = match part {
            "" => lines.iter().map(|line| (*line).to_owned()).collect(),
            "doc-example" => doc_example(&lines),
            _ if path.ends_with(".rs") && is_item(part) => {
                let item = item(&lines, part).map_err(|error| format!("{path}: {error}"))?;
                let is_shown = |method: &&[String]| method.iter().all(|line| line.trim() != "#[doc(hidden)]");
                item.split(String::is_empty).filter(is_shown).collect::<Vec<_>>().join(&String::new())
            }
            _ => {
                let mut piece = selected(&lines, Some(part)).map_err(|error| format!("{path}: {error}"))?;
                piece.retain(|line| line != "...");
                piece
            }
        };
        if piece.is_empty() { Err(format!("{path} has no {part}")) } else { Ok(dedented(&piece)) }
    }
}

/// Splits a command into words like a shell, with quotes but without any other shell syntax.
pub fn words(command: &str) -> Vec<String> {
    static WORDS: LazyLock<Regex> = LazyLock::new(|| Regex::new(r#"'([^']*)'|"([^"]*)"|(\S+)"#).unwrap());
    let of = |found: regex::Captures<'_>| (1..4).find_map(|group| found.get(group)).unwrap().as_str().to_owned();
    WORDS.captures_iter(command).map(of).collect()
}

/// Returns whether this is the name of a Rust item and not a selection: `receive`, `Storage::receive`, `enum Write`.
fn is_item(part: &str) -> bool {
    Regex::new("^((fn|struct|enum|trait|type|const) )?[A-Za-z_:]+$").unwrap().is_match(part)
}

/// Returns a Rust item by its name, with the comments and attributes above it. The name must be unique: `Type::name` chooses between
/// methods of several types, and `enum Name` between a type and another item.
fn item(lines: &[&str], name: &str) -> Result<Vec<String>, String> {
    let (keyword, path) = name.split_once(' ').unwrap_or(("(fn|struct|enum|trait|type|const)", name));
    let (owner, last) = path.rsplit_once("::").map_or((None, path), |(owner, last)| (Some(owner), last));
    let head = Regex::new(&format!(r"^\s*(pub(\([a-z]+\))? )?(const )?{keyword} {last}\b")).unwrap();
    let belongs = |place: usize| {
        owner.is_none_or(|owner| {
            let outer = lines[..place].iter().rev().find(|line| line.starts_with("impl"));
            outer.is_some_and(|line| line.contains(owner))
        })
    };
    let places: Vec<usize> =
        (0..lines.len()).filter(|&place| head.is_match(lines[place]) && belongs(place)).collect();
    let [place] = places[..] else {
        return Err(format!("expected one item with the name {name}, found {}", places.len()));
    };
    let indent = |line: &str| line.len() - line.trim_start().len();
    let is_above = |line: &&&str| line.trim_start().starts_with("///") || line.trim_start().starts_with("#[");
    let first = place - lines[..place].iter().rev().take_while(is_above).count();
    let end = |line: &&str| line.trim_start().starts_with('}') && indent(line) == indent(lines[place]);
    let last = match lines[place].trim_end().ends_with(['}', ';']) {
        true => place,
        false => {
            let more = lines[place + 1..].iter().position(end);
            place + 1 + more.ok_or_else(|| format!("{name} has no end"))?
        }
    };
    Ok(lines[first..=last].iter().map(|line| (*line).to_owned()).collect())
}

/// Returns the first example in a Markdown file.
fn doc_example(lines: &[&str]) -> Vec<String> {
    let within = lines.iter().skip_while(|line| **line != "```rust").skip(1);
    within.take_while(|line| **line != "```").map(|line| (*line).to_owned()).collect()
}

fn dedented(lines: &[String]) -> String {
    let filled = lines.iter().filter(|line| !line.trim().is_empty() && line.as_str() != "...");
    let indent = filled.map(|line| line.len() - line.trim_start().len()).min().unwrap_or(0);
    let lines: Vec<&str> = lines.iter().map(|line| line.get(indent..).unwrap_or(line.trim_start())).collect();
    lines.join("\n")
}

/// Returns a table of the documented fields in a piece of Rust.
fn field_table(code: &str) -> String {
    let field = Regex::new(r"((?: *///.*\n)+)( *#\[serde\(default\)\]\n)? *(?:pub )?(\w+): (Option)?").unwrap();
    let mut table = String::from("| field | meaning |\n|---|---|\n");
    for found in field.captures_iter(code) {
        let meaning: Vec<&str> = found[1].split_whitespace().filter(|word| *word != "///").collect();
        let required = if found.get(2).or(found.get(4)).is_some() { "" } else { " (required)" };
        table += &format!("| `{}`{required} | {} |\n", &found[3], meaning.join(" "));
    }
    table
}

/// Generates all blocks of a page.
pub fn make(tool: &Tool, text: &str) -> Made {
    let mut made = Made { text: String::new(), pictures: Vec::new(), mistakes: Vec::new() };
    static COMMENT: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"^<!-- ([a-z]+): (.*) -->$").unwrap());
    static PICTURE: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"^!\[[^\]]+\]\(([^)]+\.svg)\)$").unwrap());
    let mut copy = None;
    let mut said: Option<(String, String)> = None;
    let mut lines = text.lines().enumerate().map(|(number, line)| (number + 1, line)).peekable();
    while let Some((number, line)) = lines.next() {
        made.text += line;
        made.text.push('\n');
        if let Some(found) = COMMENT.captures(line).filter(|found| &found[1] == "fields") {
            match tool.code(&found[2]) {
                Ok(code) => {
                    while lines.next_if(|(_, line)| line.starts_with('|')).is_some() {}
                    made.text += &field_table(&code);
                }
                Err(error) => made.mistakes.push(format!("{number}: {error}")),
            }
        } else if let Some(found) = COMMENT.captures(line).filter(|found| &found[1] == "rules") {
            match tool.rules(&found[2]) {
                Ok(rules) => {
                    while lines.next_if(|(_, line)| line.starts_with('>')).is_some() {}
                    made.text += &rules;
                }
                Err(error) => made.mistakes.push(format!("{number}: {error}")),
            }
        } else if let Some(found) = COMMENT.captures(line) {
            if !["show", "code", "copy", "draw", "screen"].contains(&&found[1]) {
                made.mistakes.push(format!(
                    "{number}: expected fields, rules, show, code, copy, draw or screen, found {:?}",
                    &found[1]
                ));
            }
            said = Some((found[1].to_owned(), found[2].to_owned()));
        } else if let Some(language) = line.strip_prefix("```") {
            let body: Vec<&str> = lines.by_ref().map(|(_, line)| line).take_while(|line| *line != "```").collect();
            let made_of = match (&said, language) {
                (Some((word, place)), _) if word == "code" => tool.code(place),
                (Some((word, show)), "console") if word == "show" => tool.console(&body, Some(show), copy.as_ref()),
                (None, "console") => tool.console(&body, None, copy.as_ref()),
                (Some((word, scenario)), "diff") if word == "copy" => ChangedCopy::new(&tool.root, scenario, &body)
                    .map(|changed| {
                        copy = Some(changed);
                        body.join("\n")
                    }),
                (None, _) => Ok(body.join("\n")),
                (Some((word, _)), _) => Err(format!("{word:?} cannot be used before a block of {language:?}")),
            };
            let body = made_of.unwrap_or_else(|error| {
                made.mistakes.push(format!("{number}: {error}"));
                body.join("\n")
            });
            made.text += &body;
            made.text += "\n```\n";
            said = None;
        } else if let Some(found) = PICTURE.captures(line) {
            match said.take() {
                Some((word, command)) if word == "draw" => match tool.ask(&command) {
                    // Ignore the exit status, because a run that is stopped early can miss the expectations of its scenario.
                    Ok(Answer { printed, .. }) if printed.starts_with("<svg") => {
                        made.pictures.push((found[1].to_owned(), printed));
                    }
                    Ok(Answer { printed, .. }) => made.mistakes.push(format!("{number}: {printed}")),
                    Err(error) => made.mistakes.push(format!("{number}: {error}")),
                },
                Some((word, place)) if word == "screen" => match super::screen::picture(&place) {
                    Ok(picture) => made.pictures.push((found[1].to_owned(), picture)),
                    Err(error) => made.mistakes.push(format!("{number}: {error}")),
                },
                _ => {
                    made.mistakes.push(format!("{number}: expected a comment `draw` or `screen` before the picture"))
                }
            }
        } else if let Some((word, _)) = said.take() {
            made.mistakes.push(format!("{number}: expected a block or a picture after {word:?}"));
        }
    }
    made
}

/// Returns the first difference between a page and the generated page.
pub fn difference(text: &str, made: &str) -> Option<String> {
    if text == made {
        return None;
    }
    let (mut is, mut has_to_be) = (text.lines(), made.lines());
    let mut number = 0;
    loop {
        number += 1;
        let pair = (is.next(), has_to_be.next());
        if pair.0 != pair.1 || pair.0.is_none() {
            let said = |line: Option<&str>| line.unwrap_or("(the end)").to_owned();
            return Some(format!(
                "{number}: the book says\n    {}\n  the tool says\n    {}",
                said(pair.0),
                said(pair.1)
            ));
        }
    }
}
