//! `sweep`: runs many seeds on all cores, and lists the failing ones with the promise that each broke.

mod mark;

pub use mark::changed_file;
#[cfg(feature = "tui")]
pub use mark::files_of;

use crate::arguments::{BinOption, Plain, seeds};
use crate::assumptions::{Assumptions, broken_properties};
use crate::error::{CliError, Exit, exit_after};
use crate::files::input::load_by_name;
use crate::invocation::Invocation;
use crate::output::{CommandPrinter, message, print};
use crate::progress::{Progress, interrupted, interruptible, pool};
use crate::settings::{ButOption, SettingOptions};
use clap::Args;
use mark::MarkedCode;
use pessimist_check::Property;
use pessimist_explore::coverage::Reached;
use pessimist_explore::sweep;
use pessimist_explore::sweep::{Asked, Block, Ended, Failing, Gap, Header, Part, Recording, Swept, Tally};
use pessimist_scenario::{Runner, Scenario};
use pessimist_trace::layout::GLUE;
use pessimist_trace::{count_of, hung, plain};
use rayon::ThreadPool;
use serde_json::json;
use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};

#[derive(Args, Debug)]
pub struct Sweep {
    /// A scenario file, - for standard input, or a built-in scenario such as raft/nemesis
    #[arg(value_name = "SCENARIO")]
    pub scenario: String,
    /// One of the scenario's variants
    #[arg(long, value_name = "V")]
    pub variant: Option<String>,
    /// The seeds from A up to B, without B
    #[arg(long, value_name = "A..B", value_parser = seeds, default_value = "0..100")]
    pub seeds: Range<u64>,
    /// Run only part i of n, to share a sweep among n machines; see merge
    #[arg(long, value_name = "i/n", value_parser = part, requires = "out")]
    pub partition: Option<Part>,
    /// Maximum number of runs in parallel [default: all cores]
    #[arg(long, value_name = "N")]
    pub jobs: Option<usize>,
    /// Save results to this file during the sweep; to resume, repeat the same command with the same program
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Report which kinds of states and faults the seeds reach, and which handlers never run
    #[arg(long)]
    pub coverage: bool,
    /// Stop after N seeds in a row have reached no new kind of state or fault
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..), conflicts_with = "partition")]
    pub until_quiet: Option<u64>,
    /// Output format of the failing seeds
    #[arg(long, default_value = "text")]
    pub format: Plain,
    #[command(flatten)]
    pub but: ButOption,
    #[command(flatten)]
    pub settings: SettingOptions,
    #[command(flatten)]
    pub bin: BinOption,
}

/// Reads `3/16`.
pub fn part(text: &str) -> Result<Part, String> {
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

pub fn sweep(invocation: &Invocation, sweep: &Sweep) -> Result<Exit, CliError> {
    let scenario = load_by_name(invocation, &sweep.scenario, sweep.variant.as_deref())?;
    let runner = invocation.registry.prepare(&scenario)?.checking_copies(sweep.seeds.start);
    let asked = Asked {
        seeds: sweep.seeds.clone(),
        part: sweep.partition.unwrap_or(Part::WHOLE),
        coverage: sweep.coverage || sweep.until_quiet.is_some(),
    };
    let prepared = (&scenario, runner.as_ref());
    let marked = sweep.out.as_ref().map(|out| mark::mark(invocation, prepared, asked.seeds.start, out));
    let (mark, code) = marked.transpose()?.unzip();
    let excluded = scenario.exclusion_note(runner.as_ref());
    let header = Header::new(&sweep.scenario, &scenario, &asked).marked(mark, excluded);
    let header = header.with_settings(invocation.settings.words());
    let pool = pool(sweep.jobs)?;
    let mut swept = Swept::default();
    let mut recording = match &sweep.out {
        Some(path) => Some(resume(invocation, path, &header, prepared, &pool, &mut swept)?),
        None => None,
    };
    let before = (swept.seeds, swept.events);
    let doubt = recording.as_ref().filter(|_| swept.seeds > 0).and_then(|it| doubt_about_program(it.header()));
    let bar = Progress::counting(asked.count(), "seeds").resumed_at(swept.seeds);
    let ask = || {
        bar.advance(1);
        !interrupted()
    };
    let mut keep = |block: &Block| {
        code.iter().try_for_each(refuse_changed)?;
        recording.as_mut().map_or(Ok(()), |recording| recording.keep(block))
    };
    let mut tally = Tally::default();
    let noting = (&scenario, runner.as_ref(), &mut tally);
    let ended = interruptible(|| sweep::sweep(noting, &asked, sweep.until_quiet, &mut swept, &pool, &ask, &mut keep));
    bar.clear();
    let ended = ended.map_err(|trouble| CliError::from_trouble(&scenario, trouble))?;
    let seconds = bar.seconds();
    let in_file = sweep.out.is_some();
    let report = SweepReport { printer: &invocation.printer, header: &header, swept: &swept, in_file, doubt };
    report.print(sweep.format)?;
    if ended != Ended::Interrupted {
        message!("{}", hung("CHECKED  ", &plain(&swept.checked(prepared, asked.seeds.start))).join("\n"));
    }
    print_outcomes(&tally);
    if let Some(assumptions) = Assumptions::from_scenario(invocation, &scenario, runner.as_ref()) {
        assumptions
            .note(&first_broken(prepared, &swept), &invocation.printer)
            .iter()
            .for_each(|line| message!("{line}"));
    }
    for note in tally.notes().into_iter().chain(scenario.unchecked_note()).chain(kept_test_note(&scenario)) {
        message!("{}", hung("note: ", &plain(&note)).join("\n"));
    }
    if before.0 > 0 {
        message!("the file already had {}", count_of(before.0 as usize, "seed"));
    }
    let speed = (swept.events - before.1) as f64 / seconds / 1e6;
    message!("{seconds:.1} s, {speed:.2} million events a second, {} in parallel", pool.current_num_threads());
    if ended == Ended::Interrupted {
        let how_far = format!("{} of {} seeds are done", swept.seeds, asked.count());
        let resume = resume_command(invocation, sweep, &asked, &swept);
        return Err(CliError::interrupted(&format!("{how_far}\nRESUME  {resume}")));
    }
    Ok(exit_after(&swept.scorecard()))
}

/// Says that the seeds of a regression test are not the whole test.
pub fn kept_test_note(scenario: &Scenario) -> Option<String> {
    let note = "this is a regression test, and these runs only repeat its stored steps. Only run and test also hunt for its bug again";
    scenario.is_regression_test().then(|| note.to_owned())
}

/// Returns the properties that the first of the failing seeds breaks. A sweep stores only sentences, so that seed runs again.
fn first_broken((scenario, runner): (&Scenario, &dyn Runner), swept: &Swept) -> Vec<Property> {
    let run = swept.failed().next().and_then(|failing| runner.judge(failing.seed).ok());
    run.map(|run| broken_properties(scenario, &run.judge)).unwrap_or_default()
}

/// Prints the outcomes on standard error, because standard output must be the same for a sweep that is resumed or merged.
fn print_outcomes(tally: &Tally) {
    let outcomes = tally.outcomes();
    let Some(widest) = outcomes.iter().map(|(subject, _)| subject.len()).max() else { return };
    message!("OUTCOMES of {}, with the first seed of each", count_of(tally.seeds() as usize, "run"));
    for (subject, parts) in outcomes {
        let parts: Vec<String> = parts.iter().map(|part| plain(part).replace(' ', &GLUE.to_string())).collect();
        message!("{}", hung(&format!("  {subject:<widest$}  "), &parts.join(", ")).join("\n"));
    }
}

/// Opens a sweep's file and loads the results that it already contains.
fn resume(
    invocation: &Invocation,
    path: &Path,
    header: &Header,
    prepared: (&Scenario, &dyn Runner),
    pool: &ThreadPool,
    swept: &mut Swept,
) -> Result<Recording, CliError> {
    invocation.inputs.refuse_as_output(path)?;
    if !path.exists() {
        crate::files::sink::try_writing(&invocation.inputs, Some(path))?;
    }
    let refused = |why: &str, help: &str| {
        let help = format!("{help} Choose another file, or remove this one.");
        CliError::wrong(format!("{} cannot be continued by this sweep: {why}\n{help}", path.display()))
    };
    let (recording, blocks) =
        Recording::open(path, header).map_err(|why| refused(&why.to_string(), "The file is unchanged."))?;
    // If the mark cannot tell whether the program is the same, a sample of the results may.
    if let Some(stored) = blocks.first().filter(|_| doubt_about_program(recording.header()).is_some()) {
        let now = first_block(prepared, &header.asked(), pool)?;
        let failing = |block: &Block| block.failing.iter().map(|failing| failing.seed).collect::<Vec<_>>();
        if now.events != stored.events || failing(&now) != failing(stored) {
            let Range { start, end } = stored.seeds;
            let why = format!("its results are from another program: the seeds {start}..{end} run differently now");
            return Err(refused(&why, "Its results are kept."));
        }
    }
    blocks.into_iter().for_each(|block| swept.add(block));
    Ok(recording)
}

/// Refuses results that may be from a changed program.
fn refuse_changed(code: &MarkedCode) -> io::Result<()> {
    let Some(file) = code.changed() else { return Ok(()) };
    Err(io::Error::other(format!(
        "the program has changed during the sweep: {} differs\n\
         Undo the change and repeat the command to continue, or sweep into another file.",
        plain(&file.to_string_lossy())
    )))
}

/// Runs the first block of a sweep.
fn first_block(
    (scenario, runner): (&Scenario, &dyn Runner),
    asked: &Asked,
    pool: &ThreadPool,
) -> Result<Block, CliError> {
    let seeds = asked.blocks(0).next().unwrap_or_default();
    let asked = Asked { seeds: seeds.clone(), part: Part::WHOLE, coverage: false };
    let mut swept = Swept::default();
    let prepared = (scenario, runner, &mut Tally::default());
    let ended =
        interruptible(|| sweep::sweep(prepared, &asked, None, &mut swept, pool, &|| !interrupted(), &mut |_| Ok(())));
    match ended.map_err(|trouble| CliError::from_trouble(scenario, trouble))? {
        Ended::Interrupted => Err(CliError::interrupted("no further seed is done")),
        Ended::Complete | Ended::Quiet => {
            Ok(Block { seeds, events: swept.events, failing: swept.failing, ..Block::default() })
        }
    }
}

/// Returns a warning if stored results may be those of another program.
pub fn doubt_about_program(header: &Header) -> Option<String> {
    let why = match header.program() {
        Some(program) if program.covers_code() => return None,
        Some(_) => "its command does not show which files have its code",
        None => "an earlier release stored them",
    };
    Some(format!(
        "the program of these results is unknown, because {why}. They may be from different programs; to be sure, sweep again into a new file."
    ))
}

/// Returns the command that runs the remaining seeds.
fn resume_command(invocation: &Invocation, sweep: &Sweep, asked: &Asked, swept: &Swept) -> String {
    let next = asked.blocks(swept.blocks).next().map_or(asked.seeds.end, |block| block.start);
    // Only a file stores which seeds are done.
    let first = if sweep.out.is_some() { asked.seeds.start } else { next };
    let (seeds, part) = (format!("{first}..{}", asked.seeds.end), asked.part.to_string());
    let quiet = sweep.until_quiet.map(|most| most.to_string());
    let out = sweep.out.as_ref().map(|path| path.display().to_string());
    let jobs = sweep.jobs.map(|jobs| jobs.to_string());
    let mut words = Vec::new();
    let options = [
        ("--seeds", Some(seeds.as_str())),
        ("--partition", sweep.partition.map(|_| part.as_str())),
        ("--until-quiet", quiet.as_deref()),
        ("--jobs", jobs.as_deref()),
        ("--out", out.as_deref()),
    ];
    words.extend(options.iter().filter_map(|(option, value)| Some([*option, (*value)?])).flatten());
    if sweep.coverage {
        words.push("--coverage");
    }
    if sweep.format == Plain::Json {
        words.extend(["--format", "json"]);
    }
    invocation.printer.scenario_command("sweep", &sweep.scenario, sweep.variant.as_deref(), &words)
}

/// Maximum number of failing seeds to print if a file contains them all, and of features that only one seed reached.
const MAX_LISTED: usize = 20;

pub struct SweepReport<'a> {
    pub printer: &'a CommandPrinter,
    pub header: &'a Header,
    pub swept: &'a Swept,
    /// Whether a file contains all failing seeds.
    pub in_file: bool,
    /// The warning that stored results may be those of another program.
    pub doubt: Option<String>,
}

impl SweepReport<'_> {
    pub fn print(&self, format: Plain) -> Result<(), CliError> {
        match format {
            Plain::Json => self.json(),
            Plain::Text => self.text(),
        }
    }

    /// Returns the start and the end of the seeds that were run. A whole sweep that stopped early has run only the first seeds.
    fn seeds(&self) -> [u64; 2] {
        let Asked { seeds, part, .. } = self.header.asked();
        [seeds.start, if part == Part::WHOLE { seeds.start + self.swept.seeds } else { seeds.end }]
    }

    fn command(&self, seed: u64) -> String {
        let Header { scenario, variant, .. } = self.header;
        // A merge knows the settings only from its files.
        let printer = CommandPrinter { settings: self.header.settings().to_vec(), ..self.printer.clone() };
        printer.seed_command("run", scenario, variant.as_deref(), seed, &[])
    }

    fn text(&self) -> Result<(), CliError> {
        let Swept { seeds, events, .. } = *self.swept;
        let failing: Vec<&Failing> = self.swept.failed().collect();
        let listed = if self.in_file { MAX_LISTED } else { usize::MAX };
        if !self.header.settings().is_empty() {
            print(&plain(&self.header.described()))?;
        }
        for line in self.swept.planned_failures() {
            print(&hung("PLANNED  ", &plain(&line)).join("\n"))?;
        }
        for Failing { seed, what } in failing.iter().take(listed) {
            print(&format!("seed {seed}  {what}\n  {}", self.command(*seed)))?;
        }
        if failing.len() > listed {
            print(&format!("and {} more, listed in the file", count_of(failing.len() - listed, "seed")))?;
        }
        for Failing { seed, what } in self.swept.stopped().take(MAX_LISTED) {
            print(&format!("seed {seed}  {what}\n  {}", self.command(*seed)))?;
        }
        for Gap { claim, why, first, seeds: count } in self.swept.gaps() {
            let which = if count == seeds { "in every seed" } else { &format!("in {count} of {seeds} seeds") };
            print(&format!("NOTHING TO JUDGE {which}  {claim}: {why}\n  {}", self.command(first)))?;
        }
        let ([start, end], part) = (self.seeds(), self.header.asked().part);
        let part = if part == Part::WHOLE { String::new() } else { format!(", part {part}") };
        print(&format!("{seeds} seeds ({start}..{end}{part}): {}; {events} events", self.swept.counts()))?;
        self.notes().into_iter().try_for_each(|note| print(&hung("NOTE  ", &plain(note)).join("\n")))?;
        self.swept.reached.as_ref().map_or(Ok(()), |reached| self.reached(reached))
    }

    /// Returns the sentences that limit the verdict.
    fn notes(&self) -> Vec<&str> {
        self.header.excluded().into_iter().chain(self.doubt.as_deref()).collect()
    }

    /// Prints the number of features that the seeds reached, and those that only one seed reached.
    fn reached(&self, reached: &Reached) -> Result<(), CliError> {
        print(&format!(
            "{} kinds of states and faults reached, no new one in the last {}",
            reached.len(),
            count_of(self.swept.quiet as usize, "seed")
        ))?;
        let once: Vec<_> = reached.once().collect();
        if !once.is_empty() {
            print(&format!("reached by one seed only: {}", once.len()))?;
        }
        for (feature, seed) in once.iter().take(MAX_LISTED) {
            print(&format!("  seed {seed:<6} {feature}"))?;
        }
        if once.len() > MAX_LISTED {
            print(&format!("  and {} more: --format json prints all", once.len() - MAX_LISTED))?;
        }
        Ok(())
    }

    fn json(&self) -> Result<(), CliError> {
        let Swept { seeds, events, failing, reached, quiet, .. } = self.swept;
        for one in failing {
            let Failing { seed, what } = one;
            let command = self.command(*seed);
            let unjudged: Vec<_> =
                one.unjudged().iter().map(|it| json!({"claim": it.claim, "why": it.why})).collect();
            print(&match unjudged.is_empty() {
                _ if one.is_stopped() => json!({"seed": seed, "stopped": what, "command": command}).to_string(),
                true => json!({"seed": seed, "failure": what, "command": command}).to_string(),
                false => json!({"seed": seed, "nothing_to_judge": unjudged, "command": command}).to_string(),
            })?;
        }
        let asked = self.header.asked();
        let failed = self.swept.failed().count();
        let mut summary = json!({"seeds": self.seeds(), "runs": seeds, "failing": failed, "events": events});
        let stopped = self.swept.stopped().count();
        if failed + stopped < failing.len() {
            summary["nothing_to_judge"] = json!(failing.len() - failed - stopped);
        }
        if stopped > 0 {
            summary["stopped"] = json!(stopped);
        }
        if !self.swept.planned.is_empty() {
            summary["planned"] = json!(self.swept.planned);
        }
        if asked.part != Part::WHOLE {
            summary["part"] = json!([asked.part.number, asked.part.of]);
        }
        if !self.notes().is_empty() {
            summary["notes"] = json!(self.notes());
        }
        if let Some(reached) = reached {
            let once = reached.once().map(|(feature, seed)| json!({"feature": feature.to_string(), "seed": seed}));
            summary["features"] = json!(reached.len());
            summary["quiet"] = json!(quiet);
            summary["once"] = once.collect();
        }
        print(&summary.to_string())
    }
}
