//! The commands, and the arguments that several of them take. Each command's own arguments are in its module. The comments are the
//! help texts.

use crate::commands::*;
use crate::files::service_log::promise;
use crate::overview;
use crate::shell::{enable_escapes, without_single_quotes};
use clap::{Args, CommandFactory, FromArgMatches, Parser, Subcommand, ValueEnum};
use pessimist_check::Property;
use std::ffi::OsString;
use std::io::IsTerminal;
use std::ops::Range;

/// The place of an option that the help of each command lists after the command's own options.
const AFTER_OWN_OPTIONS: usize = 100;

/// The heading of the options that apply only to the logs of services.
const SERVICE_LOGS: &str = "Logs of services (see judge)";

/// The commands with a [`BinOption`]: those that run a scenario in time. A search or a proof would have to copy a process.
pub const COMMANDS_WITH_BIN: [&str; 10] =
    ["run", "view", "replay", "sweep", "hunt", "shrink", "compare", "diff", "why", "why-not"];

/// A laboratory for distributed systems: run a scenario, break it, walk through it, ask why.
#[derive(Debug, Parser)]
#[command(name = "pessimist", version, disable_help_subcommand = true, max_term_width = 80)]
#[command(after_help = "Without a command, Pessimist opens the scenario browser if it has a terminal.\n\
    First steps:  pessimist run start/two-generals\n\
    \x20             pessimist view raft/leader-crash")]
pub struct Arguments {
    /// When to use colour. NO_COLOR is respected; colour never carries meaning alone
    #[arg(long, global = true, value_name = "WHEN", default_value = "auto")]
    pub color: Color,
    /// Without a command: draw the scenario browser, and runs opened from it, with plain ASCII only
    #[arg(long)]
    pub ascii: bool,
    /// Your protocol in Python, JavaScript, Go or Java: its file, its folder, or a command such as 'python3 raft.py' [env: PESSIMIST_PROGRAM]
    #[arg(long, global = true, value_name = "PROGRAM", display_order = AFTER_OWN_OPTIONS)]
    pub program: Option<String>,
    /// The command to run
    #[command(subcommand)]
    pub command: Option<Command>,
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// List the built-in scenarios, or search them
    List(list::List),
    /// Run a scenario once and print its story
    Run(run::Run),
    /// Walk through a run in the terminal, forwards and backwards
    View(view::View),
    /// Explain what caused an event, or compare two events
    Why(why::Why),
    /// Explain a command (help run), the scenario language (help scenario) or the protocols (help protocols, help Raft); print a scenario to copy (help raft/paxos)
    Help {
        /// A command, a topic such as scenario or network, a word such as loss, a protocol, or a built-in scenario
        topic: Option<String>,
    },
    /// Create a folder for an assignment or for a protocol of your own
    New(new::New),
    /// Run the tests of a protocol in Python, JavaScript, Go or Java
    #[cfg(feature = "all-commands")]
    Test(test::Test),
    /// Test a node that was written for Maelstrom
    #[cfg(feature = "all-commands")]
    #[command(disable_help_subcommand = true)]
    Maelstrom(maelstrom::Maelstrom),
    /// Run many seeds and list those that break a property
    Sweep(sweep::Sweep),
    /// Merge the parts of a sweep or a grading from several machines
    Merge(merge::Merge),
    /// Find a short run that breaks a property, from a fault model
    Hunt(hunt::Hunt),
    /// Search every possible order of events, up to a limit
    Explore(explore::Explore),
    /// Prove that conditions always hold, or show what breaks them
    #[command(after_help = prove::AFTER_HELP)]
    Prove(prove::Prove),
    /// Reduce a failing run to a minimal scenario that still fails
    Shrink(shrink::Shrink),
    /// Explain what is missing for something that has not happened
    WhyNot(why::WhyNot),
    /// Show where two runs first differ, and what followed from that
    Diff(diff::Diff),
    /// Measure scenarios or variants over many seeds, side by side
    Compare(compare::Compare),
    /// Run a trace again and compare the two runs event by event
    Replay(replay::Replay),
    /// Check properties on the log of a real service
    #[cfg(feature = "all-commands")]
    #[command(after_help = judge::AFTER_HELP)]
    Judge(judge::Judge),
    /// Check whether a history recorded elsewhere is linearizable
    #[cfg(feature = "all-commands")]
    CheckHistory(check_history::CheckHistory),
    /// Count events and ordered pairs in a log with vector clocks
    #[cfg(feature = "all-commands")]
    Stats(stats::Stats),
    /// Show how good your predictions are; nothing leaves this machine
    #[cfg(feature = "tui")]
    Scores(scores::Scores),
    /// Create or check an assignment of your own
    #[cfg(feature = "all-commands")]
    #[command(disable_help_subcommand = true)]
    Assignment(assignment::Assignment),
    /// Grade a submission, or a folder of submissions
    #[cfg(feature = "all-commands")]
    Grade(grade::Grade),
    /// Print completions for a shell
    Completions {
        /// The shell
        shell: clap_complete::Shell,
    },
    /// Print the manual page of the program or of a command
    Man {
        /// A command
        command: Option<String>,
    },
}

/// Returns the whole command line, with a help that groups the commands.
pub fn grammar() -> clap::Command {
    let grammar = Arguments::command();
    let template = overview::template(&grammar);
    grammar.help_template(template)
}

pub fn parse(words: impl IntoIterator<Item = OsString>) -> Result<Arguments, clap::Error> {
    let words = without_single_quotes(words.into_iter().collect());
    #[cfg(feature = "all-commands")]
    maelstrom::refuse_typographic_dashes(&words)?;
    let matches = grammar().try_get_matches_from(&words);
    Arguments::from_arg_matches(&matches.map_err(|error| crate::tips::with_tips(error, &words))?)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Color {
    /// On a terminal, unless NO_COLOR is set.
    Auto,
    /// Always.
    Always,
    /// Never.
    Never,
}

impl Color {
    pub(crate) fn is_used_on(self, stream: &impl IsTerminal) -> bool {
        let is_understood = enable_escapes(stream);
        match self {
            Color::Always => true,
            Color::Never => false,
            Color::Auto => {
                let is_wanted = std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty());
                is_wanted && is_understood
            }
        }
    }
}

#[derive(Args, Debug, Default)]
pub struct BinOption {
    /// Your Maelstrom node, if the scenario is that of a Maelstrom test
    #[arg(long, value_name = "FILE")]
    pub bin: Option<String>,
}

#[derive(Args, Debug, Default)]
pub struct PromiseOption {
    /// A property to check, such as ElectionSafety; may be repeated
    #[arg(long, value_name = "PROPERTY", value_parser = promise, value_delimiter = ',', help_heading = SERVICE_LOGS)]
    pub promise: Vec<Property>,
}

/// The further files of a log, for a command that has other words after its first file.
#[derive(Args, Debug)]
pub struct LogFileOption {
    /// Another file of the log; may be repeated
    #[arg(long, value_name = "LOG", help_heading = SERVICE_LOGS)]
    pub log: Vec<String>,
}

/// The scenario, variant and seed that select a run.
#[derive(Args, Clone, Debug, Default)]
pub struct Which {
    /// A scenario file, a trace, - for standard input, a built-in scenario such as raft/leader-crash, or a chapter of the book such as
    /// order/vector-clocks. NAME:VARIANT@SEED also chooses a variant and a seed
    #[arg(value_name = "SCENARIO")]
    pub scenario: String,
    /// The seed of all random decisions [default: the scenario's seed]
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// One of the scenario's variants
    #[arg(long, value_name = "V")]
    pub variant: Option<String>,
    /// Change one fact and nothing else: 'crash leader at 3s', 'loss 20%', 'lag n1 n2 50ms at 1s for 500ms', 'drift n1 5%',
    /// 'partition n1 n2 / n3 at 1s', 'heal at 2s', 'drop e131', 'without LABEL' (a fault), 'until 5s'. --but help lists all forms.
    /// May be repeated; event numbers refer to the unchanged run
    #[arg(long, value_name = "CHANGE")]
    pub but: Vec<String>,
}

/// Output for people or for programs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Plain {
    /// For people.
    Text,
    /// For programs: one JSON object per line.
    Json,
}

/// Reads `0..1000`.
pub fn seeds(text: &str) -> Result<Range<u64>, String> {
    let form = || format!("expected a range of seeds such as 0..1000, found {text:?}");
    let (from, to) = text.split_once("..").ok_or_else(form)?;
    let from = if from.is_empty() { 0 } else { from.parse().map_err(|_| form())? };
    let to = to.parse().map_err(|_| form())?;
    if from >= to {
        return Err(format!("{text} is an empty range: the second number must be larger than the first"));
    }
    Ok(from..to)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn printed_commands_know_which_commands_take_bin() {
        for command in grammar().get_subcommands() {
            let takes_bin = command.get_arguments().any(|argument| argument.get_long() == Some("bin"));
            assert_eq!(takes_bin, COMMANDS_WITH_BIN.contains(&command.get_name()), "{}", command.get_name());
        }
    }
}
