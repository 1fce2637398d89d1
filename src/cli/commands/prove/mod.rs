//! `prove`: judges whether conditions are an inductive invariant of a scenario.

mod dialogue;
mod picture;

use crate::error::{CliError, Exit, exit_after};
use crate::files::input::load_by_name;
use crate::files::sink::{free_name, try_writing, write_file};
use crate::files::source;
use crate::invocation::Invocation;
use crate::output::{message, print};
use crate::progress::Progress;
use crate::settings::SettingOptions;
use clap::{Args, ValueEnum};
use pessimist_check::Ruling;
use pessimist_condition::{Condition, Problem};
use pessimist_explore::Scorecard;
use pessimist_explore::proof::{MOST_STATES, Prover, Refusal, Verdict, Work};
use pessimist_report::proof::ProofReport;
use pessimist_scenario::{Scenario, conditions_in, nearest};
use pessimist_trace::grouped;
use std::path::{Path, PathBuf};

pub const AFTER_HELP: &str =
    "If you give no conditions, this proves those in the scenario's field prove.\nIts field explore lists the faults.\n\
    For the language of conditions, see  pessimist help conditions
Exit status: 0 if proved, 1 if false or not inductive, 4 if undecided.";

#[derive(Args, Debug)]
pub struct Prove {
    /// A scenario file, or a built-in scenario such as proof/token
    #[arg(value_name = "SCENARIO")]
    pub scenario: String,
    /// Conditions to prove instead of the scenario's, each in quotes
    #[arg(value_name = "CONDITION")]
    conditions: Vec<String>,
    /// Read conditions from this file too, one on a line; # begins a comment
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
    /// One of the scenario's variants
    #[arg(long, value_name = "V")]
    pub variant: Option<String>,
    /// Begin with the scenario's first condition, or with yours, and ask for one more after each answer
    #[arg(long, conflicts_with_all = ["out", "view"])]
    ask: bool,
    /// If the proof fails at a state that no run reaches, name facts about that state that are never true together
    #[arg(long)]
    hint: bool,
    /// Add a node to this group of the cluster; may be repeated
    #[arg(long, value_name = "GROUP")]
    add: Vec<String>,
    /// Search at most this many of the states that can happen
    #[arg(long, value_name = "N", default_value_t = MOST_STATES)]
    max_states: usize,
    /// Write the run that breaks a false condition to this file, as a scenario for run, view and why; or the page of --format html
    #[arg(long, value_name = "FILE", required_if_eq("format", "html"))]
    out: Option<PathBuf>,
    /// The content of the file that --out names
    #[arg(long, value_name = "F", value_enum, default_value_t = Format::Ron)]
    format: Format,
    /// If the conditions are not inductive, draw the states before and after the step in the terminal
    #[arg(long)]
    view: bool,
    #[cfg(feature = "tui")]
    #[arg(from_global)]
    color: crate::arguments::Color,
    #[command(flatten)]
    pub settings: SettingOptions,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// The run that breaks a false condition
    Ron,
    /// A page with the two states, if the conditions are not inductive
    Html,
}

impl Prove {
    /// Returns the file for the picture of two states.
    fn page(&self) -> Option<&Path> {
        self.out.as_deref().filter(|_| self.format == Format::Html)
    }

    /// Returns the file for the run that breaks a false condition.
    fn run(&self) -> Option<&Path> {
        self.out.as_deref().filter(|_| self.format == Format::Ron)
    }
}

/// A scenario, and the work on it so far.
struct Attempt<'a> {
    invocation: &'a Invocation<'a>,
    options: &'a Prove,
    scenario: Scenario,
    prover: Prover,
    conditions: Vec<Condition>,
}

pub fn prove(invocation: &Invocation, options: &Prove) -> Result<Exit, CliError> {
    let mut scenario = load_by_name(invocation, &options.scenario, options.variant.as_deref())?;
    invocation.settings.note_ignored_by_search(&invocation.registry, &scenario);
    for group in &options.add {
        scenario = scenario.with_another_node(group)?;
    }
    let conditions = conditions(invocation, options, &scenario)?;
    try_writing(&invocation.inputs, options.out.as_deref())?;
    let runner = invocation.registry.prepare(&scenario)?;
    let prover = Prover::new(&scenario, runner.as_ref(), options.max_states);
    let prover = prover.map_err(|refusal| refused(&scenario, &conditions, refusal))?;
    let mut attempt = Attempt { invocation, options, scenario, prover, conditions };
    print(&attempt.report().heading())?;
    let verdict = if options.ask { dialogue::converse(&mut attempt)? } else { attempt.answer()? };
    if let (Verdict::False(refutation), Some(path)) = (&verdict, options.run()) {
        let run = attempt.scenario.scheduled(&refutation.schedule, &[]);
        write_file(&invocation.inputs, path, &format!("// Found by prove: a run that breaks a condition.\n{run}"))?;
    } else if let Some(path) = options.run() {
        message!("{} was not written: no run was found that breaks a condition", path.display());
    }
    attempt.draw(&verdict)?;
    attempt.next(&verdict).map_or(Ok(()), |next| print(&format!("\n{next}")))?;

    let ruling = match verdict {
        Verdict::Proved => Ruling::Held,
        Verdict::False(_) | Verdict::NotInductive(_) => Ruling::Broken,
        Verdict::Undecided(_) => Ruling::Undecided,
    };
    Ok(exit_after(&Scorecard::from_ruling("the proof", ruling)))
}

fn conditions(invocation: &Invocation, options: &Prove, scenario: &Scenario) -> Result<Vec<Condition>, CliError> {
    let mut conditions = Vec::new();
    if let Some(path) = &options.file {
        let file = invocation.inputs.read_text(path, "a file of conditions", 1)?;
        for (line, text) in conditions_in(&file) {
            let place = format!("{}:{line}: ", source::called(path));
            conditions.push(parsed(&text, scenario).map_err(|why| CliError::wrong(place + &why))?);
        }
    }
    for text in &options.conditions {
        conditions.push(parsed(text, scenario).map_err(CliError::usage)?);
    }
    if conditions.is_empty() && options.file.is_none() {
        conditions.extend(scenario.invariant().iter().take(if options.ask { 1 } else { usize::MAX }).cloned());
    }
    if conditions.is_empty() {
        let condition = "never a, b: a.role = leader and b.role = leader";
        let example = invocation.printer.command(&["prove", &options.scenario, condition]);
        return Err(CliError::usage(format!("expected conditions to prove, found none\nfor example:  {example}")));
    }
    Ok(conditions)
}

fn parsed(text: &str, scenario: &Scenario) -> Result<Condition, String> {
    Condition::parse_for_proof(text, &scenario.plan.cluster).map_err(|problem| underlined(*problem, text))
}

fn underlined(mut problem: Problem, text: &str) -> String {
    let near = problem.unknown.as_ref().and_then(|(name, known)| nearest(name, known.iter().map(String::as_str)));
    if let Some(near) = near {
        problem.label = format!("nearest: {near}");
    }
    problem.underlined(text)
}

fn refused(scenario: &Scenario, conditions: &[Condition], refusal: Refusal) -> CliError {
    match refusal {
        Refusal::Condition(index, problem) => CliError::wrong(underlined(*problem, conditions[index].text())),
        Refusal::Scenario(why) => CliError::wrong(format!("{}: {why}", scenario.name)),
        Refusal::Flaw(flaw) => {
            CliError::Message(Exit::Broken, format!("{}: {}", scenario.name, flaw.words(&scenario.plan.cluster)))
        }
    }
}

fn describe(work: Work) -> String {
    let number = |count: usize| grouped(count as u64);
    match work {
        Work::Searching { states } => format!("searching the states that can happen: {}", number(states)),
        Work::Stepping { done, states } => {
            format!("running the handlers: {} of {} states of single nodes", number(done), number(states))
        }
        Work::Solving { done, steps } => {
            format!("looking for a failure: {} of {} steps", number(done), number(steps))
        }
    }
}

impl Attempt<'_> {
    fn report(&self) -> ProofReport<'_> {
        let Attempt { options, scenario, prover, conditions, .. } = self;
        ProofReport { called: &options.scenario, scenario, prover, conditions }
    }

    /// Judges the conditions, and prints the verdict.
    fn answer(&mut self) -> Result<Verdict, CliError> {
        let bar = Progress::open_ended();
        let mut tell = |work| bar.set_message(describe(work));
        let verdict = bar.ticking(|| self.prover.prove_with_progress(&self.conditions, &mut tell));
        let verdict = verdict.map_err(|refusal| refused(&self.scenario, &self.conditions, refusal))?;
        print(&self.report().verdict_lines(&verdict).join("\n"))?;
        if let (Verdict::NotInductive(counterexample), true) = (&verdict, self.options.hint) {
            print(&self.report().hint_lines(counterexample).join("\n"))?;
        }
        Ok(verdict)
    }

    /// Returns the advice after a verdict.
    fn next(&self, verdict: &Verdict) -> Option<String> {
        match (verdict, self.options.run()) {
            (Verdict::Proved, _) => {
                let group = self.scenario.plan.cluster.groups().iter().max_by_key(|group| group.members.len())?;
                Some(format!("NEXT  one node more:  {}", self.command(&["--add", &group.name])))
            }
            (Verdict::False(_), Some(path)) => {
                Some(format!("NEXT  {}", self.invocation.printer.command(&["view", &path.display().to_string()])))
            }
            (Verdict::False(_), None) if self.options.page().is_some() => {
                let file = free_name("run", "ron");
                Some(format!("NEXT  use  --out {file}  without --format, to walk through this run with view"))
            }
            (Verdict::False(_), None) => {
                Some(format!("NEXT  add  --out {}  to walk through this run with view", free_name("run", "ron")))
            }
            (Verdict::NotInductive(_), _) if !self.options.ask => self.next_after_counterexample(),
            _ => None,
        }
    }

    fn next_after_counterexample(&self) -> Option<String> {
        let add =
            (!self.options.hint).then(|| "add a condition; --hint helps, and --ask makes it a dialogue".to_owned());
        let see = match self.options.page() {
            Some(path) => Some(format!("open {} in a browser", path.display())),
            None if self.options.view => None,
            None => {
                Some(format!("see both states with  --view  or  --format html --out {}", free_name("states", "html")))
            }
        };
        let lines: Vec<String> = add.into_iter().chain(see).collect();
        (!lines.is_empty()).then(|| format!("NEXT  {}", lines.join("\n      ")))
    }

    /// Returns the command for the same conditions, with `more` words.
    fn command(&self, more: &[&str]) -> String {
        let Prove { scenario, variant, file, conditions, add, ask, .. } = self.options;
        let file = file.as_ref().filter(|_| !ask).map(|file| file.display().to_string());
        let mut words: Vec<&str> = match ask {
            true => self.conditions.iter().map(Condition::text).collect(),
            false => conditions.iter().map(String::as_str).collect(),
        };
        words.extend(file.iter().flat_map(|file| ["--file", file]));
        words.extend(add.iter().flat_map(|group| ["--add", group]));
        self.invocation.printer.scenario_command("prove", scenario, variant.as_deref(), &[&words, more].concat())
    }
}
