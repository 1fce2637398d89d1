//! The list of commands in the program's help. Clap would print them under one heading.

use crate::left_out;
use pessimist_trace::{COLUMNS, wrap};

/// The commands by purpose. The first group is what a newcomer needs in the first hour.
const GROUPS: [(&str, &[&str]); 7] = [
    ("Start here", &["list", "run", "view", "why", "help"]),
    ("Write your own protocol", &["new", "test", "maelstrom"]),
    ("Search for bugs", &["sweep", "merge", "hunt", "explore", "prove", "shrink"]),
    ("Study and compare runs", &["why-not", "diff", "compare", "replay"]),
    ("Check the logs of real systems", &["judge", "check-history", "stats"]),
    ("Learn and teach", &["scores", "assignment", "grade"]),
    ("Set up your shell", &["completions", "man"]),
];

/// Returns clap's template for the help of the program.
pub fn template(grammar: &clap::Command) -> String {
    let header = grammar.get_styles().get_header();
    let literal = grammar.get_styles().get_literal();
    let longest = grammar.get_subcommands().map(|command| command.get_name().len()).max().unwrap_or(0);
    let indent = longest + 4;
    let mut text = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for (heading, names) in GROUPS {
        // A build can leave out commands.
        let commands: Vec<&clap::Command> = names.iter().filter_map(|name| grammar.find_subcommand(name)).collect();
        if commands.is_empty() {
            continue;
        }

        text += &format!("\n{header}{heading}:{header:#}\n");
        for command in commands {
            let about = command.get_about().map(ToString::to_string).unwrap_or_default();
            let about = wrap(&about, COLUMNS - indent, COLUMNS - indent).join(&format!("\n{:indent$}", ""));
            text += &format!("  {literal}{:longest$}{literal:#}  {about}\n", command.get_name());
        }
    }
    text + &format!("\n{header}Options:{header:#}\n{{options}}{{after-help}}")
}

/// Returns the refusal for a command that this build leaves out; `None` for any other name.
pub fn why_left_out(grammar: &clap::Command, name: &str) -> Option<String> {
    let is_ours = GROUPS.iter().any(|(_, names)| names.contains(&name));
    let is_left_out = is_ours && grammar.find_subcommand(name).is_none();
    is_left_out.then(|| left_out::explanation(&format!("the command {name}")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::arguments::grammar;

    #[test]
    fn each_command_is_in_one_group_and_manual_pages_have_the_same_order() {
        let grouped: Vec<&str> = GROUPS.iter().flat_map(|(_, names)| *names).copied().collect();
        assert_eq!(grouped, grammar().get_subcommands().map(clap::Command::get_name).collect::<Vec<_>>());
    }
}
