//! `list`: the built-in scenarios, by chapter.

use crate::arguments::Plain;
use crate::error::{CliError, Exit};
use crate::output::{invocation, json_lines, print};
use clap::Args;
use pessimist_scenario::{Scenario, library};
use serde_json::{Value, json};

#[derive(Args, Debug)]
pub struct List {
    /// List only scenarios whose name, title or description contains this text
    pub filter: Option<String>,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: Plain,
}

pub struct Entry {
    /// Its name, which begins with the chapter.
    pub name: &'static str,
    pub title: String,
    /// The question that its run answers.
    pub look: String,
    pub variants: Vec<String>,
}

/// Returns all built-in scenarios.
pub fn entries() -> Result<Vec<Entry>, CliError> {
    let entry = |name: &'static str| {
        let text = library::find(name).expect("a name of the library has a text");
        let scenario = Scenario::parse(name, text, None)?;
        let Scenario { title, look, variants, .. } = scenario;
        Ok(Entry { name, title, look: look.unwrap_or_default(), variants })
    };
    library::names().map(entry).collect()
}

pub fn list(list: &List) -> Result<Exit, CliError> {
    let mut entries = entries()?;
    if let Some(filter) = &list.filter {
        let filter = filter.to_lowercase();
        let matches = |text: &str| text.to_lowercase().contains(&filter);
        entries.retain(|entry| matches(entry.name) || matches(&entry.title) || matches(&entry.look));
    }
    let text = match list.format {
        Plain::Json => json_lines(entries.iter().map(as_json)),
        Plain::Text if entries.is_empty() => return Err(CliError::usage("no built-in scenario contains this text")),
        Plain::Text => as_text(&entries),
    };
    print(&text)?;
    Ok(Exit::Met)
}

fn as_json(entry: &Entry) -> Value {
    let Entry { name, title, look, variants } = entry;
    json!({"name": name, "title": title, "look": look, "variants": variants})
}

/// Lists the scenarios by chapter, and suggests the next commands.
pub fn as_text(entries: &[Entry]) -> String {
    let mut text = String::new();
    let mut chapter = "";
    for entry in entries {
        let this = entry.name.split('/').next().unwrap_or_default();
        if this != chapter {
            text += &format!("{}{}\n", if chapter.is_empty() { "" } else { "\n" }, this.to_uppercase());
            chapter = this;
        }
        text += &format!("  {:<29} {}\n", entry.name, entry.title);
    }
    let first = entries.first().map_or("start/two-generals", |entry| entry.name);
    text += &format!("\nNEXT  {}\n      {}", invocation(&["run", first]), invocation(&["view", first]));
    text
}
