//! The output of `run --but`: the story with the changes, their effects, and how to keep them.

use crate::arguments::Run;
use crate::commands::diff::compared_run::ComparedRun;
use crate::commands::diff::page;
use crate::error::{CliError, Exit};
use crate::output::{create, print};
use crate::prepared_run::changes::Changed;
use crate::prepared_run::history::RunWithHistory;
use pessimist_trace::{COLUMNS, wrap};
use std::io::Write;

/// Prints the story with the changes, then their effects, then how to keep them.
pub fn tell_changed(changed: Changed, run: &Run) -> Result<Exit, CliError> {
    let Changed { made, without, entries, words } = changed;
    let with = RunWithHistory::of(made)?;
    let mut lines: Vec<String> = Vec::new();
    for words in words {
        let wrapped = wrap(&words, COLUMNS - 5, COLUMNS - 5);
        lines.extend(
            wrapped
                .iter()
                .enumerate()
                .map(|(place, line)| format!("{}{line}", if place == 0 { "BUT  " } else { "     " })),
        );
    }
    lines.push(String::new());
    // The comparison at the end suggests the next commands, for both runs.
    lines.extend(
        with.made.story(&with.opened, run.verbose, &[]).into_iter().take_while(|line| !line.starts_with("NEXT")),
    );
    let exit = with.made.exit(&with.opened)?;
    lines.push("Random decisions are unchanged: what differs below follows from the change.".to_owned());
    if with.opened.session.digest() == without.opened.session.digest() {
        lines.push("The change had no effect: its target did not exist or was already so.".to_owned());
    }
    lines.push(String::new());
    let (without, with) = (ComparedRun::of_run(without), ComparedRun::of_run(with));
    lines.extend(page::lines(&without, &with));
    lines.push(String::new());
    lines.push("KEEP  in the scenario's faults:".to_owned());
    lines.extend(entries.iter().map(|entry| format!("      {entry},")));
    match &run.out {
        Some(path) => {
            let mut file = create(path)?;
            writeln!(file, "{}", lines.join("\n"))?;
            file.flush()?;
        }
        None => print(&lines.join("\n"))?,
    }
    Ok(exit)
}
