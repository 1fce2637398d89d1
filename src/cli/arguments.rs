//! The command line's arguments and their help texts.

mod check_history;
mod compare;
mod grade;

pub use check_history::{CheckHistory, Level, Model};
pub use compare::{By, Compare, Comparison};
pub use grade::{Grade, GradeFormat};

use clap::{Args, Parser, Subcommand, ValueEnum};
use pessimist_explore::sweep::Part;
use std::io::IsTerminal;
use std::ops::Range;
use std::path::PathBuf;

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

/// When to use colour.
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
    /// Returns whether output to this stream uses colour.
    pub(super) fn is_used_on(self, stream: &impl IsTerminal) -> bool {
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
    /// List the built-in scenarios, by chapter
    List(List),
    /// Run a scenario once and print its story
    Run(Run),
    /// Walk through a run in the terminal, forwards and backwards
    View(View),
    /// Show how good your predictions are, by topic; nothing leaves this machine
    #[cfg(feature = "tui")]
    Scores(Scores),
    /// Run a trace again and compare the two runs event by event
    Replay(Replay),
    /// Run many seeds and list those that break a promise
    Sweep(Sweep),
    /// Merge the parts of a partitioned sweep
    Merge(Merge),
    /// Search for a run that breaks a promise, by adding faults to the scenario
    Hunt(Hunt),
    /// Search every possible order of events, up to a limit
    Explore(Explore),
    /// Reduce a failing run to a minimal scenario that still fails
    Shrink(Shrink),
    /// Measure scenarios or variants over many seeds, side by side
    Compare(Compare),
    /// Show where two runs first differ, what followed from that, and what stayed the same
    Diff(Diff),
    /// Explain what caused an event
    Why(Why),
    /// Explain what is missing for something that has not happened
    WhyNot(WhyNot),
    /// Count the events and the causally ordered pairs in a log with vector clocks
    Stats(Stats),
    /// Check whether a history recorded elsewhere is linearizable
    CheckHistory(CheckHistory),
    /// Create a student's crate for an assignment
    New(New),
    /// Grade a submission, or a folder of submissions
    Grade(Grade),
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
#[derive(Args, Clone, Debug)]
pub struct Which {
    /// A scenario file, a trace, - for standard input, or a built-in scenario such as raft/leader-crash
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

/// `list`
#[derive(Args, Debug)]
pub struct List {
    /// List only scenarios whose name, title or description contains this text
    pub filter: Option<String>,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: Plain,
}

/// Output for people or for programs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Plain {
    /// For people.
    Text,
    /// For programs: one JSON object per line.
    Json,
}

/// The heading of the options that apply only to logs.
const LOGS: &str = "Logs of other systems";

/// How to read the logs of other systems.
#[derive(Args, Clone, Debug, Default)]
pub struct LogOptions {
    /// More files of the same run: GoVector writes one for each process
    #[arg(value_name = "LOG")]
    pub more: Vec<String>,
    /// Regular expression that matches one event, as in ShiViz, with the groups host, clock and event [default: recognized]
    #[arg(long, help_heading = LOGS, value_name = "R")]
    pub regex: Option<String>,
    /// Regular expression that separates the executions in a log; its group trace names them
    #[arg(long, help_heading = LOGS, value_name = "R")]
    pub delimiter: Option<String>,
    /// Read only this execution, if a log has several
    #[arg(long, help_heading = LOGS, value_name = "NAME")]
    pub execution: Option<String>,
}

/// `run`
#[derive(Args, Debug)]
pub struct Run {
    /// The run. With --format svg, html, mermaid or shiviz also a log with vector clocks
    #[command(flatten)]
    pub which: Which,
    /// The form of a log
    #[command(flatten)]
    pub logs: LogOptions,
    /// Stop at this simulated time, such as 1.5s
    #[arg(long, value_name = "T")]
    pub until: Option<String>,
    /// Leave earlier events out of a picture (mermaid, svg, html)
    #[arg(long, value_name = "T")]
    pub from: Option<String>,
    /// Output format: a story, a list of events, a picture, or the format of another tool
    #[arg(long, default_value = "story")]
    pub format: Format,
    /// Write to this file instead of standard output
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Do not ask for predictions; without a terminal, nothing is asked
    #[arg(long)]
    pub no_ask: bool,
    /// Print all details: every verdict with its promise
    #[arg(long)]
    pub verbose: bool,
    /// Print the story in full sentences, one per line, for screen readers; asks no questions
    #[arg(long)]
    pub narrate: bool,
}

/// Output formats of `run`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// The main events, in at most 45 lines.
    Story,
    /// Every event on its own line, for people.
    Log,
    /// Every event on its own line, as JSON: the native trace format.
    Jsonl,
    /// A log with vector clocks, for ShiViz, and for stats and view.
    Shiviz,
    /// A sequence diagram as text, for Markdown.
    Mermaid,
    /// A space-time diagram.
    Svg,
    /// A space-time diagram that explains the event under the pointer.
    Html,
    /// Trace events as JSON, for ui.perfetto.dev.
    Perfetto,
    /// The clients' operations as a Jepsen history, for check-history.
    Edn,
}

/// `view`
#[derive(Args, Debug)]
pub struct View {
    /// The run. Traces and logs of other systems (F.log) can be opened too
    #[command(flatten)]
    pub which: Which,
    /// Start at this time, such as 1.5s, or at this event, such as e131
    #[arg(long, value_name = "T|EVENT")]
    pub at: Option<String>,
    /// The form of a log
    #[command(flatten)]
    pub logs: LogOptions,
    /// Draw with plain ASCII only
    #[arg(long)]
    pub ascii: bool,
    /// The colour theme. To set theme, ascii and ask permanently, use config.ron in the XDG config folder: Config(theme: "light", ascii:
    /// true, ask: false)
    #[cfg(feature = "tui")]
    #[arg(long, value_name = "NAME")]
    pub theme: Option<pessimist_tui::Theme>,
    /// Do not ask for predictions
    #[arg(long, conflicts_with = "quiz")]
    pub no_ask: bool,
    /// Ask generated questions too: who leads, what is committed, what a read returns; see scores
    #[arg(long)]
    pub quiz: bool,
    /// Reload the run whenever the scenario file changes
    #[arg(long)]
    pub watch: bool,
}

/// `scores`
#[derive(Args, Debug)]
#[command(after_help = "You give answers in view: press Q, start it with --quiz, or answer a lesson's questions.")]
pub struct Scores {
    /// A summary, or every answer as one JSON object per line
    #[arg(long, default_value = "text")]
    pub format: Plain,
    /// Delete all answers
    #[arg(long, conflicts_with = "format")]
    pub reset: bool,
}

/// `replay`
#[derive(Args, Debug)]
pub struct Replay {
    /// A trace written by run --format jsonl
    pub trace: PathBuf,
}

/// `sweep`
#[derive(Args, Debug)]
pub struct Sweep {
    /// A scenario file, - for standard input, or a built-in scenario such as raft/nemesis
    #[arg(value_name = "SCENARIO")]
    pub scenario: String,
    /// One of the scenario's variants
    #[arg(long, value_name = "V")]
    pub variant: Option<String>,
    /// The seeds from A up to B, without B
    #[arg(long, value_name = "A..B", value_parser = seeds)]
    pub seeds: Range<u64>,
    /// Run only part i of n, to share a sweep among n machines; see merge
    #[arg(long, value_name = "i/n", value_parser = part, requires = "out")]
    pub partition: Option<Part>,
    /// Maximum number of runs in parallel [default: all cores]
    #[arg(long, value_name = "N")]
    pub jobs: Option<usize>,
    /// Save results to this file during the sweep; to resume, repeat the same command
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Report which kinds of states and faults the seeds reach
    #[arg(long)]
    pub coverage: bool,
    /// Stop after N seeds in a row have reached no new kind of state or fault
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..), conflicts_with = "partition")]
    pub until_quiet: Option<u64>,
    /// Output format of the failing seeds
    #[arg(long, default_value = "text")]
    pub format: Plain,
}

/// `merge`
#[derive(Args, Debug)]
pub struct Merge {
    /// The files written by sweep --partition 1/n to n/n --out, in any order
    #[arg(value_name = "FILE", required = true, num_args = 1..)]
    pub files: Vec<PathBuf>,
    /// Write the merged sweep to this file; it equals the file of an unpartitioned sweep
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Output format of the failing seeds
    #[arg(long, default_value = "text")]
    pub format: Plain,
}

/// `new`
#[derive(Args, Debug)]
pub struct New {
    /// The folder to create
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// The assignment; leave it out to see the list
    #[arg(long, value_name = "NAME")]
    pub assignment: Option<String>,
    /// A name for a protocol of your own, such as LastWriteWins
    #[arg(long, value_name = "NAME", conflicts_with = "assignment")]
    pub protocol: Option<String>,
    /// Depend on this published version of Pessimist instead of the sources of this program
    #[arg(long, value_name = "VERSION", conflicts_with = "git")]
    pub version: Option<String>,
    /// Depend on this Git repository
    #[arg(long, value_name = "URL")]
    pub git: Option<String>,
    /// The commit or tag in that repository
    #[arg(long, value_name = "REV", requires = "git")]
    pub rev: Option<String>,
}

/// `hunt`
#[derive(Args, Debug)]
#[command(
    after_help = "Adds crashes, pauses, partitions, clock steps and message loss to the scenario's own faults. Checks the \
    promises that the scenario's field expect says are kept. Liveness promises are not checked: an event that is missing \
    at the end of a run may still happen later."
)]
pub struct Hunt {
    /// A scenario file, - for standard input, or a built-in scenario such as raft/hunt
    #[arg(value_name = "SCENARIO")]
    pub scenario: String,
    /// One of the scenario's variants
    #[arg(long, value_name = "V")]
    pub variant: Option<String>,
    /// Maximum number of runs
    #[arg(long, value_name = "N", default_value_t = 10_000, value_parser = clap::value_parser!(u64).range(1..))]
    pub runs: u64,
    /// The seed of the hunt itself: another seed tries other faults
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub seed: u64,
    /// Choose faults at random, without learning from earlier runs, to measure what learning gains
    #[arg(long)]
    pub blind: bool,
    /// Maximum number of runs in parallel [default: all cores]. Results do not depend on it
    #[arg(long, value_name = "N")]
    pub jobs: Option<usize>,
    /// Write a scenario that reproduces the violation to this file
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: Plain,
}

/// `explore`
#[derive(Args, Debug)]
#[command(
    after_help = "The scenario's field explore lists the possible faults and the states to look for: see help scenario."
)]
pub struct Explore {
    /// A scenario file, - for standard input, or a built-in scenario such as raft/search-forgotten-vote
    #[arg(value_name = "SCENARIO")]
    pub scenario: String,
    /// One of the scenario's variants
    #[arg(long, value_name = "V")]
    pub variant: Option<String>,
    /// The search strategy
    #[arg(long, default_value = "breadth")]
    pub manner: Manner,
    /// Stop soon after this number of states [default: the scenario's limit]
    #[arg(long, value_name = "N")]
    pub max_states: Option<u64>,
    /// Stop soon after visited and waiting states take this many megabytes
    #[arg(long, value_name = "MB", default_value_t = 4000)]
    pub max_memory: u64,
    /// Maximum number of steps after the start [default: the scenario's limit]
    #[arg(long, value_name = "N")]
    pub max_depth: Option<u32>,
    /// Skip orders that lead to the same states: fewer steps, the same states
    #[arg(long)]
    pub reduction: bool,
    /// Treat states as equal if they differ only in which of several identical nodes is which
    #[arg(long)]
    pub symmetry: bool,
    /// Number of random walks, with --manner walk
    #[arg(long, value_name = "N", default_value_t = 10_000)]
    pub walks: u64,
    /// The seed of the first walk
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub seed: u64,
    /// Number of threads [default: all cores]. Results do not depend on it
    #[arg(long, value_name = "N")]
    pub jobs: Option<usize>,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: Plain,
    /// Write the result to this file, as a scenario for run, view and why
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

/// `shrink`
#[derive(Args, Debug)]
#[command(
    after_help = "Exit codes: 0 minimized; 1 this run does not fail; 130 interrupted, with the smallest scenario so far."
)]
pub struct Shrink {
    /// The run
    #[command(flatten)]
    pub which: Which,
    /// The promise that must stay broken, such as ElectionSafety [default: the first that makes the run fail]
    #[arg(long, value_name = "P")]
    pub promise: Option<String>,
    /// Do not remove this: the label of a fault or an operation, or a setting such as network.loss; may be repeated
    #[arg(long, value_name = "LABEL|PATH")]
    pub keep: Vec<String>,
    /// Number of threads [default: all cores]. Results do not depend on it
    #[arg(long, value_name = "N")]
    pub jobs: Option<usize>,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: Plain,
    /// Write the result to this file, as a scenario for run, view and why
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

/// The search strategies of `explore`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Manner {
    /// Breadth first: finds a shortest path to a violation.
    Breadth,
    /// Depth first: needs the least memory.
    Depth,
    /// Random walks: find deep violations, prove nothing.
    Walk,
}

/// `diff`
#[derive(Args, Debug)]
#[command(after_help = "Exit codes: 0 the runs are equal; 1 they differ.\n\
    Events are matched by node, kind, content and occurrence, not by number or time.")]
pub struct Diff {
    /// A run: SCENARIO, SCENARIO@SEED or SCENARIO:VARIANT@SEED; or a trace written by run --format jsonl
    #[arg(value_name = "A")]
    pub a: String,
    /// The run to compare it with
    #[arg(value_name = "B", required_unless_present = "seeds", conflicts_with = "seeds")]
    pub b: Option<String>,
    /// Compare two seeds of A
    #[arg(long, value_name = "M,N", value_delimiter = ',')]
    pub seeds: Vec<u64>,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: Plain,
}

/// `why`
#[derive(Args, Debug)]
pub struct Why {
    /// The run
    #[command(flatten)]
    pub which: Which,
    /// The event, such as e131
    #[arg(value_name = "EVENT")]
    pub event: String,
    /// Show all earlier events that could have influenced it, with repeated ones counted, not only the main steps
    #[arg(long)]
    pub all: bool,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: Plain,
}

/// `why-not`
#[derive(Args, Debug)]
pub struct WhyNot {
    /// The run
    #[command(flatten)]
    pub which: Which,
    /// The missing event: committed 5; leader; leader n2; delivered VALUE; delivered VALUE NODE; returned OPERATION
    #[arg(value_name = "WHAT", required = true, num_args = 1..)]
    pub what: Vec<String>,
    /// Ask at this time, such as 1.5s, or at this event, such as e131 [default: the end of the run]
    #[arg(long, value_name = "T|EVENT")]
    pub at: Option<String>,
}

/// `stats`
#[derive(Args, Debug)]
pub struct Stats {
    /// A trace, or a log of any system with vector clocks
    #[arg(value_name = "FILE")]
    pub log: String,
    /// The form of a log
    #[command(flatten)]
    pub logs: LogOptions,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: Plain,
}

/// Reads `3/16`.
fn part(text: &str) -> Result<Part, String> {
    let form = || format!("expected a part such as 3/16 (the third of sixteen), found {text:?}");
    let (number, of) = text.split_once('/').ok_or_else(form)?;
    let part = Part { number: number.parse().map_err(|_| form())?, of: of.parse().map_err(|_| form())? };
    if part.of > MAX_PARTS {
        return Err(format!("expected at most {MAX_PARTS} parts, found {}", part.of));
    }
    if !(1..=part.of).contains(&part.number) {
        return Err(format!("expected a part from 1/{0} to {0}/{0}, found {text}", part.of));
    }
    Ok(part)
}

/// Maximum number of parts: our choice, as many as the largest job arrays have.
const MAX_PARTS: u64 = 1_000_000;

/// Reads `0..1000`.
fn seeds(text: &str) -> Result<Range<u64>, String> {
    let form = || format!("expected a range of seeds such as 0..1000, found {text:?}");
    let (from, to) = text.split_once("..").ok_or_else(form)?;
    let from = if from.is_empty() { 0 } else { from.parse().map_err(|_| form())? };
    let to = to.parse().map_err(|_| form())?;
    if from >= to {
        return Err(format!("{text} is an empty range: the second number must be larger than the first"));
    }
    Ok(from..to)
}
