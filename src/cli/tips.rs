//! Adds a tip to the error about an unknown command, or an option that a command does not have: what the user can write in its place.

use crate::arguments::grammar;
use crate::catalog::run_names::is_lesson;
use crate::output::CommandPrinter;
use crate::overview::why_left_out;
use clap::builder::StyledStr;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use pessimist_explore::counterfactual::example_of_fault;
use pessimist_scenario::help::Topic;
use std::ffi::OsString;
use std::path::Path;

/// The words that the user has typed, and the command among them.
struct Typed<'a> {
    /// The words after the program's name.
    words: Vec<&'a str>,
    command: &'a clap::Command,
    grammar: &'a clap::Command,
}

pub fn with_tips(mut error: clap::Error, words: &[OsString]) -> clap::Error {
    if error.kind() == ErrorKind::InvalidSubcommand {
        if let Some(ContextValue::String(name)) = error.get(ContextKind::InvalidSubcommand)
            && let Some(why) = why_left_out(&grammar(), name)
        {
            return clap::Error::raw(ErrorKind::InvalidSubcommand, why + "\n");
        }
        return with_tip_for_command(error, words);
    }
    let Some(ContextValue::String(argument)) = error.get(ContextKind::InvalidArg).cloned() else { return error };
    let grammar = grammar();
    let words: Vec<&str> = words.iter().skip(1).filter_map(|word| word.to_str()).collect();
    let command = words.iter().find_map(|word| grammar.find_subcommand(word)).unwrap_or(&grammar);
    let typed = Typed { words, command, grammar: &grammar };
    let option = argument.trim_start_matches('-').split([' ', '=']).next().unwrap_or_default();

    let mut tips = match error.remove(ContextKind::Suggested) {
        Some(ContextValue::StyledStrs(tips)) => tips,
        _ => Vec::new(),
    };
    // clap offers `-- --foo` for every unknown option. That helps only if a file has this name.
    tips.retain(|tip| Path::new(&argument).exists() || !tip.to_string().contains("as a value"));

    let cure = match error.kind() {
        // In `--partition n1 n2 / n3`, clap complains about the second node first.
        _ if typed.has_nodes_after("partition") => typed.fault("partition"),
        ErrorKind::UnknownArgument if argument.starts_with('-') => {
            let cure = typed.run_for_replay(option).or_else(|| typed.format(option));
            cure.or_else(|| typed.share_of_losses(option)).or_else(|| typed.fault(option))
        }
        _ => None,
    };
    if cure.is_some() {
        error.remove(ContextKind::SuggestedArg);
    }
    let is_unexplained = error.kind() == ErrorKind::UnknownArgument && argument.starts_with("--") && tips.is_empty();
    let tip =
        cure.or_else(|| is_unexplained.then(|| typed.elsewhere(option).or_else(|| typed.setting(option))).flatten());

    tips.extend(tip.map(StyledStr::from));
    if !tips.is_empty() {
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(tips));
    }
    error
}

/// Adds a tip for a guess such as `pessimist rules paxos` or `pessimist raft/leader-crash`. A misspelt command has a tip already.
fn with_tip_for_command(mut error: clap::Error, words: &[OsString]) -> clap::Error {
    let typed = words.iter().skip(1).filter_map(|word| word.to_str());
    let words: Vec<&str> = typed.take_while(|word| !word.starts_with('-')).collect();
    let (Some(first), Some(&last)) = (words.first(), words.last()) else { return error };
    if grammar().find_subcommand(first).is_some() || error.get(ContextKind::SuggestedSubcommand).is_some() {
        return error;
    }

    let printer = CommandPrinter::default();
    let tip = match is_lesson(last) || last.ends_with(".ron") {
        true => format!("to run a scenario:  {}", printer.command(&["run", last])),
        false => format!("for the rules of a protocol, or a topic:  {}", printer.command(&["help", last])),
    };
    error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
    error
}

fn has_option(command: &clap::Command, option: &str) -> bool {
    command.get_arguments().any(|argument| argument.get_long() == Some(option))
}

impl Typed<'_> {
    /// Returns the value that was typed for an option, as `--option VALUE` or as `--option=VALUE`.
    fn value_of(&self, option: &str) -> Option<&str> {
        let name = format!("--{option}");
        let joined = self.words.iter().find_map(|word| word.strip_prefix(&name)?.strip_prefix('='));
        joined.or_else(|| self.words.windows(2).find(|pair| pair[0] == name).map(|pair| pair[1]))
    }

    fn has_nodes_after(&self, option: &str) -> bool {
        self.value_of(option).is_some_and(|value| value != "i/n" && value.contains(char::is_alphabetic))
    }

    /// Returns the tip for `replay` with an option of `run`, such as `--seed`.
    fn run_for_replay(&self, option: &str) -> Option<String> {
        if self.command.get_name() != "replay" || !has_option(self.grammar.find_subcommand("run")?, option) {
            return None;
        }
        let mut words = self.words.clone();
        words.remove(words.iter().position(|word| *word == "replay")?);
        words.insert(0, "run");

        let run = CommandPrinter::default().command(&words);
        Some(format!("replay only checks a recorded trace. The same seed always gives the same run:\n  {run}"))
    }

    /// Returns the tip for a format that was given as an option, such as `--csv`.
    fn format(&self, option: &str) -> Option<String> {
        let format = self.command.get_arguments().find(|argument| argument.get_long() == Some("format"))?;
        let is_format = format.get_possible_values().iter().any(|value| value.get_name() == option);
        is_format.then(|| format!("write  --format {option}"))
    }

    /// Returns the tip for a fault of messages that was given with a probability, such as `--drop 0.1`.
    fn share_of_losses(&self, option: &str) -> Option<String> {
        let share = self.value_of(option).filter(|value| value.trim_end_matches('%').parse::<f64>().is_ok())?;
        match option {
            _ if !has_option(self.command, "set") => None,
            "drop" | "lose" => Some(format!("write  --loss {share}")),
            "duplicate" => Some(format!("write  --set duplicate={share}")),
            _ => None,
        }
    }

    /// Returns the tip for an unknown option that may be a setting of the protocol.
    fn setting(&self, option: &str) -> Option<String> {
        let value =
            self.value_of(option).filter(|value| has_option(self.command, "set") && !value.starts_with("--"))?;
        Some(format!("if it is a setting of the protocol, write  --set {}={value}", option.replace('-', "_")))
    }

    /// Returns the tip for a fault that was given as an option.
    fn fault(&self, option: &str) -> Option<String> {
        let word = if ["fail", "fault", "faults"].contains(&option) { "crash" } else { option };
        let is_node =
            |value: &&str| value.starts_with(char::is_alphabetic) && value.chars().all(char::is_alphanumeric);
        let change = example_of_fault(word, self.value_of(option).filter(is_node))?;

        let verb = self.command.get_name();
        // These take `--but` too, but need further arguments.
        let is_complete = !["why", "why-not", "compare"].contains(&verb);
        let verb = if has_option(self.command, "but") && is_complete { verb } else { "run" };
        let is_scenario = |word: &&str| is_lesson(word) || word.ends_with(".ron");
        let scenario = self.words.iter().copied().find(is_scenario).unwrap_or("SCENARIO");

        let command = CommandPrinter::default().command(&[verb, scenario, "--but", &change]);
        Some(format!("to add this fault to a run, write it after --but, as in:\n  {command}"))
    }

    /// Returns the commands that have an option, or else the help on its name.
    fn elsewhere(&self, option: &str) -> Option<String> {
        if self.command.get_name() == "diff" && has_option(self.grammar.find_subcommand("shrink")?, option) {
            return Some("write it in the name of a run:  'SCENARIO:VARIANT@SEED --loss 5% but CHANGE'".to_owned());
        }

        let commands = self.grammar.get_subcommands().filter(|command| has_option(command, option));
        let names: Vec<&str> = commands.map(clap::Command::get_name).collect();
        if !names.is_empty() {
            return Some(format!("--{option} is an option of these commands: {}", names.join(", ")));
        }

        let help = CommandPrinter::default().command(&["help", Topic::about(option)?.name]);
        Some(format!("this page shows how to write it:  {help}"))
    }
}
