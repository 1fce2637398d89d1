//! The commands, and the arguments that several of them take. Each command's own arguments are in its module. The comments are the
//! help texts.

use crate::bin;
use crate::commands::*;
use crate::files::service_log::Choice;
use crate::program::ProgramOption;
use clap::{Args, CommandFactory, FromArgMatches, Parser, Subcommand, ValueEnum};
use pessimist_program::Language;
use std::ffi::OsString;
use std::io::IsTerminal;
use std::ops::Range;

/// A laboratory for distributed systems: run a scenario, break it, walk through it, ask why.
#[derive(Debug, Parser)]
#[command(name = "pessimist", version, disable_help_subcommand = true, max_term_width = 80)]
#[command(after_help = "Without a command, on a terminal: the scenario browser.\n\
    First steps:  pessimist run start/two-generals\n\
    \x20             pessimist view raft/leader-crash")]
pub struct Cli {
    /// When to use colour. NO_COLOR is respected; colour never carries meaning alone
    #[arg(long, global = true, value_name = "WHEN", default_value = "auto")]
    pub color: Color,
    /// Without a command: draw the scenario browser, and runs opened from it, with plain ASCII only
    #[arg(long)]
    pub ascii: bool,
    /// The command to run
    #[command(subcommand)]
    pub command: Option<Command>,
}

/// Returns the whole command line. It has more than [`Cli`], whose fields and commands are released and cannot grow.
pub fn grammar() -> clap::Command {
    let released = Cli::command();
    // Commands with the same place are listed by name, so this one follows `new`.
    let place = released.find_subcommand("new").map_or(0, clap::Command::get_display_order);
    let test = test::Test::augment_args(clap::Command::new("test")).display_order(place);
    let place = released.find_subcommand("check-history").map_or(0, clap::Command::get_display_order);
    let judge = judge::Judge::augment_args(clap::Command::new("judge")).display_order(place);
    let place = released.find_subcommand("explore").map_or(0, clap::Command::get_display_order);
    let prove = prove::Prove::augment_args(clap::Command::new("prove")).display_order(place);
    let maelstrom =
        maelstrom::Maelstrom::augment_args(clap::Command::new("maelstrom")).display_order(judge.get_display_order());
    released
        .arg(ProgramOption::argument())
        .mut_subcommands(
            |command| if command.get_name() == "new" { command.arg(new::language_argument()) } else { command },
        )
        .subcommand(test.about("Run the tests of a protocol in Python, JavaScript, Go or Java"))
        .subcommand(judge.about("Check promises on the log of a real service").after_help(judge::AFTER_HELP))
        .subcommand(
            prove
                .about("Prove that conditions are true for ever, or show the step that breaks them")
                .after_help(prove::AFTER_HELP),
        )
        .subcommand(maelstrom.about("Test a node that was written for Maelstrom").disable_help_subcommand(true))
        .mut_subcommands(bin::with_argument)
        .mut_subcommands(Choice::with_arguments)
}

/// The parts of a command line that [`Cli`] has no place for.
pub struct Additions {
    pub program: ProgramOption,
    /// The option `--language` of `new`; `None` for Rust.
    pub language: Option<Language>,
    /// The command `test`, with the value of `--program`.
    pub test: Option<(test::Test, Option<String>)>,
    /// The command `judge`.
    pub judge: Option<judge::Judge>,
    /// The command `prove`.
    pub prove: Option<prove::Prove>,
    /// The command `maelstrom`.
    pub maelstrom: Option<maelstrom::Maelstrom>,
    /// The option `--bin` of the other commands.
    pub bin: Option<String>,
    /// The options for the log of a service.
    pub log: Choice,
}

pub fn parse(arguments: impl IntoIterator<Item = OsString>) -> Result<(Cli, Additions), clap::Error> {
    let arguments: Vec<OsString> = arguments.into_iter().collect();
    maelstrom::refuse_typographic_dashes(&arguments)?;
    let mut matches = grammar().try_get_matches_from(arguments)?;
    let test = matches.subcommand_matches("test").map(test::Test::from_arg_matches).transpose()?;
    let additions = Additions {
        program: ProgramOption::from_matches(&matches),
        language: matches.subcommand_matches("new").and_then(new::chosen_language),
        test: test.map(|test| (test, matches.get_one::<String>("program").cloned())),
        judge: matches.subcommand_matches("judge").map(judge::Judge::from_arg_matches).transpose()?,
        prove: matches.subcommand_matches("prove").map(prove::Prove::from_arg_matches).transpose()?,
        maelstrom: matches.subcommand_matches("maelstrom").map(maelstrom::Maelstrom::from_arg_matches).transpose()?,
        bin: bin::from_matches(&matches),
        log: Choice::from_matches(&matches),
    };
    if matches!(matches.subcommand_name(), Some("test" | "judge" | "prove" | "maelstrom")) {
        matches.remove_subcommand();
    }
    Ok((Cli::from_arg_matches(&matches)?, additions))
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
        match self {
            Color::Always => true,
            Color::Never => false,
            Color::Auto => {
                let is_wanted = std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty());
                is_wanted && std::env::var_os("TERM").is_none_or(|term| term != "dumb") && stream.is_terminal()
            }
        }
    }
}

/// The commands.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// List the built-in scenarios, or search them
    List(list::List),
    /// Run a scenario once and print its story
    Run(run::Run),
    /// Walk through a run in the terminal, forwards and backwards
    View(view::View),
    /// Show how good your predictions are, by topic; nothing leaves this machine
    #[cfg(feature = "tui")]
    Scores(scores::Scores),
    /// Run a trace again and compare the two runs event by event
    Replay(replay::Replay),
    /// Run many seeds and list those that break a promise
    Sweep(sweep::Sweep),
    /// Merge the parts of a partitioned sweep
    Merge(merge::Merge),
    /// Search for a run that breaks a promise, by adding faults to the scenario
    Hunt(hunt::Hunt),
    /// Search every possible order of events, up to a limit
    Explore(explore::Explore),
    /// Reduce a failing run to a minimal scenario that still fails
    Shrink(shrink::Shrink),
    /// Measure scenarios or variants over many seeds, side by side
    Compare(compare::Compare),
    /// Show where two runs first differ, what followed from that, and what stayed the same
    Diff(diff::Diff),
    /// Explain what caused an event
    Why(why::Why),
    /// Explain what is missing for something that has not happened
    WhyNot(why::WhyNot),
    /// Count the events and the causally ordered pairs in a log with vector clocks
    Stats(stats::Stats),
    /// Check whether a history recorded elsewhere is linearizable
    CheckHistory(check_history::CheckHistory),
    /// Create a folder for an assignment or for a protocol of your own
    New(new::New),
    /// Grade a submission, or a folder of submissions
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
    /// Explain a command, the scenario language (help scenario) or the protocols (help protocols, help Raft)
    Help {
        /// A command, scenario, protocols, or the name of a protocol
        topic: Option<String>,
    },
}

/// The scenario, variant and seed that select a run.
#[derive(Args, Clone, Debug, Default)]
pub struct Which {
    /// A scenario file, a trace, - for standard input, a built-in scenario such as raft/leader-crash, or a chapter of the book such as
    /// order/vector-clocks
    #[arg(value_name = "SCENARIO")]
    pub scenario: String,
    /// The seed of all random decisions [default: the scenario's seed]
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// One of the scenario's variants
    #[arg(long, value_name = "V")]
    pub variant: Option<String>,
    /// Change one fact and nothing else: 'drop e131', 'delay e131 +5ms', 'duplicate e131', 'crash n2 at 3s', 'cut n1 n2 at 3s for 500ms'.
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
