//! Checks that the book and the README are up to date: console blocks, rules, code and pictures must match the current tool and source,
//! links must have targets, and the summary must be complete.
//!
//! `PESSIMIST_REGENERATE=1 cargo test --test book` updates the generated parts. `generated.rs` describes their syntax.
//! With a part of a path in place of the 1, such as `raft/paxos`, it updates only those pages.

mod built;
mod catalog;
mod copies;
mod generated;
mod prose;
mod rules;
mod screen;
mod selection;

use generated::Tool;
use rayon::prelude::*;
use regex::Regex;
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

/// Environment variable that updates the book instead of checking it.
const REGENERATE: &str = "PESSIMIST_REGENERATE";

fn root() -> &'static Path {
    // Cargo starts a test in the folder of its package.
    static ROOT: LazyLock<PathBuf> = LazyLock::new(|| std::env::current_dir().unwrap());
    &ROOT
}

/// Returns the files with an extension in a folder and its subfolders, in order.
fn files(folder: &Path, ending: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(files(&path, ending));
        } else if path.extension().is_some_and(|extension| extension == ending) {
            found.push(path);
        }
    }
    found.sort();
    found
}

/// Lists all errors in the book in this folder, and in the README if there is one. With `regenerate`, updates the generated parts first.
fn mistakes(folder: &Path, regenerate: bool) -> Vec<String> {
    /// The tests share the outputs of its commands.
    static TOOL: LazyLock<Tool> = LazyLock::new(|| Tool::new(root()));
    let book = folder.join("book");
    let mut pages = files(&book.join("src"), "md");
    // By default, only these pages are generated again. The prose of all pages is checked.
    let mut generated_pages = if regenerate { pages.clone() } else { pessimist_testing::sample(pages.clone(), 25) };
    let readme = Some(folder.join("README.md")).filter(|readme| readme.exists());
    pages.extend(readme.clone());
    generated_pages.extend(readme);
    if let Some(part) = std::env::var(REGENERATE).ok().filter(|part| regenerate && part != "1") {
        pages.retain(|page| page.to_string_lossy().contains(&part));
    }

    let mut wrong: Vec<String> = pages
        .par_iter()
        .flat_map_iter(|page| {
            let name = page.strip_prefix(folder).unwrap().display().to_string();
            let text = fs::read_to_string(page).unwrap();
            if !generated_pages.contains(page) {
                return prose::mistakes(root(), &name, page, &text);
            }
            let made = generated::make(&TOOL, &text);
            let mut wrong: Vec<String> = made.mistakes.iter().map(|mistake| format!("{name}:{mistake}")).collect();
            let folder = page.parent().unwrap();
            if regenerate {
                if made.text != text {
                    fs::write(page, &made.text).unwrap();
                }
                for (picture, content) in &made.pictures {
                    let path = folder.join(picture);
                    fs::create_dir_all(path.parent().unwrap()).unwrap();
                    if fs::read_to_string(&path).ok().as_ref() != Some(content) {
                        fs::write(path, content).unwrap();
                    }
                }
            } else {
                wrong.extend(generated::difference(&text, &made.text).map(|told| format!("{name}:{told}")));
                for (picture, content) in &made.pictures {
                    if fs::read_to_string(folder.join(picture)).ok().as_ref() != Some(content) {
                        wrong.push(format!("{name}: {picture} is outdated: the tool draws another picture"));
                    }
                }
            }
            wrong.extend(prose::mistakes(root(), &name, page, &made.text));
            wrong
        })
        .collect();
    wrong.extend(prose::not_listed(&book));
    wrong.sort();
    wrong
}

#[test]
fn the_book_matches_the_tool_and_the_source() {
    let wrong = mistakes(root(), std::env::var_os(REGENERATE).is_some());
    let help = format!("\n{REGENERATE}=1 cargo test --test book  updates the generated parts");
    assert!(wrong.is_empty(), "{}{help}", wrong.join("\n"));
}

#[test]
fn each_core_lesson_has_its_answer_on_the_page_for_teachers() {
    let read = |page: &str| fs::read_to_string(root().join("book/src").join(page)).unwrap();
    let numbers = |pattern: &str, text: &str| -> Vec<String> {
        Regex::new(pattern).unwrap().captures_iter(text).map(|found| found[1].to_owned()).collect()
    };

    let core = numbers(r"(?m)^- \[(\d+)\. ", &read("SUMMARY.md"));
    assert!(!core.is_empty());
    assert_eq!(numbers(r"(?m)^## Lesson (\d+):", &read("exam-answers.md")), core);
}

/// Teachers use this table to find a scenario by its topic.
#[test]
fn the_table_of_lessons_has_every_scenario() {
    let lessons = fs::read_to_string(root().join("book/src/lessons.md")).unwrap();
    let named = Regex::new("`([a-z-]+/[a-z0-9-]+)`").unwrap();
    let named: BTreeSet<String> = named.captures_iter(&lessons).map(|name| name[1].to_owned()).collect();
    let scenarios = root().join("scenarios");
    let name = |path: PathBuf| path.strip_prefix(&scenarios).unwrap().with_extension("").display().to_string();
    let built_in: BTreeSet<String> = files(&scenarios, "ron").into_iter().map(name).collect();
    let differ: Vec<&String> = named.symmetric_difference(&built_in).collect();
    assert!(differ.is_empty(), "these are missing either in book/src/lessons.md or in scenarios/: {differ:?}");
}

#[test]
#[ignore = "needs the output of `mdbook build book --dest-dir target/book`; .ci/run does both"]
fn the_built_book_has_no_dead_links() {
    let dead = built::dead_links(&root().join("target/book"));
    assert!(dead.is_empty(), "{}", dead.join("\n"));
}

#[test]
fn dead_links_in_a_built_page_are_found() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("built");
    fs::create_dir_all(&folder).unwrap();
    let links = ["#here", "page.html#here", "#there", "no.html", "..", "https://example.org"];
    let page: String = links.iter().map(|link| format!("<a id=\"here\" href=\"{link}\">")).collect();
    fs::write(folder.join("page.html"), page).unwrap();
    let dead =
        ["#there", "no.html", ".."].map(|link| format!("page.html: the target of the link {link} does not exist"));
    assert_eq!(built::dead_links(&folder), dead);
}

/// Copies the book's first chapter to a separate folder, changes it, and returns its errors.
fn copied(name: &str, change: impl Fn(String) -> String) -> Vec<String> {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let (from, to) = (root().join("book/src/start"), folder.join("book/src/start"));
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(to.join("img")).unwrap();
    let text = fs::read_to_string(from.join("no-shared-now.md")).unwrap();
    for (_, [picture]) in Regex::new(r"\((img/[^)]+)\)").unwrap().captures_iter(&text).map(|found| found.extract()) {
        fs::copy(from.join(picture), to.join(picture)).unwrap();
    }
    // Replace the links to other pages, which are not copied.
    let link = Regex::new(r"\]\([^)]+\.md(#[^)]*)?\)").unwrap();
    let text = link.replace_all(&text, "](no-shared-now.md)").into_owned();
    fs::write(to.join("no-shared-now.md"), change(text)).unwrap();
    fs::write(folder.join("book/src/SUMMARY.md"), "# Summary\n\n- [Now](start/no-shared-now.md)\n").unwrap();
    mistakes(&folder, false)
}

/// Makes each kind of error in a copy of a chapter, and checks that the tests above would find it.
#[test]
#[ignore = "slow"]
fn each_kind_of_error_in_the_book_is_found() {
    assert_eq!(copied("true", |text| text), [""; 0]);
    let found = |name: &str, change: &dyn Fn(String) -> String, told: &str| {
        let wrong = copied(name, change);
        assert!(wrong.iter().any(|line| line.contains(told)), "{name}: {told} is not among {wrong:#?}");
    };
    found("console", &|text| text.replacen(" Ben gets ", " Ben finds ", 1), "the tool says");
    found("code", &|text| text.replacen("ctx.now()", "ctx.then()", 1), "the tool says");
    found(
        "heading",
        &|text| text.replacen("(no-shared-now.md)", "(no-shared-now.md#nowhere)", 1),
        "no heading for the link",
    );
    found("picture", &|text| text.replacen("--until", "--seed 3 --until", 1), "is outdated");
    found("rules", &|text| text + "\n<!-- rules: vector clocks -->\n> 1. Guess.\n", "the tool says");
    found("algorithm", &|text| text + "\n<!-- rules: guessing -->\n", "no essay has a section");
    found("box", &|text| text.replace("\n> **", "\n**").replace("<!-- rules:", "<!--"), "has no box");
    found("pencil", &|text| text.replace("With a pencil.", "With a computer."), "has no exercise for a pencil");
    found("event", &|text| text.replacen("## Exercises", "See e977.\n\n## Exercises", 1), "e977 is not");
    found("link", &|text| text + "\n[elsewhere](../raft/nowhere.md)\n", "does not exist");
    found("section", &|text| text.replacen("## Exercises", "## Homework", 1), "has no section");
    found("scenario", &|text| text + "\n`pessimist run start/no-such-now`\n", "there is no scenario");
    found("variant", &|text| text + "\n`pessimist run start/no-shared-now --variant no`\n", "has no variant");
    found("answer", &|text| text.replacen("## Exercises\n", "## Exercises\n\n1. Why?\n", 1), "has no folded answer");
    let copy = "\n<!-- copy: start/no-shared-now -->\n```diff\n- no such text\n```\n";
    found("copy", &|text| text + copy, "found it 0 times");
    found(
        "directive",
        &|text| text + "\n<!-- shwo: x -->\n",
        "expected fields, rules, show, code, copy, draw or screen",
    );
}
