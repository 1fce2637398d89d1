//! `test` in the folder of a package in Go: its own tests, and for a Raft from MIT's course 6.5840 then [our scenarios](super::raft).

use super::{Test, chosen, has_word, is_chosen, no_test_has, raft};
use crate::error::{CliError, Exit, exit_after};
use crate::invocation::Invocation;
use crate::output::{CommandPrinter, print};
use crate::progress::Progress;
use pessimist_check::Ruling;
use pessimist_course::{PublicTest, save_file};
use pessimist_explore::{Conclusion, Scorecard};
use pessimist_maelstrom::go_tests::{GoTests, Outcome, Run, Tally};
use pessimist_maelstrom::{Prints, has_go_tests, raft_in};
use pessimist_trace::{count_of, grouped, hung};
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};

/// The tests of the two stages.
struct Stages<'a> {
    /// The names of the package's own test functions, which run first.
    own: Vec<&'a str>,
    /// Our scenarios for a Raft.
    ours: Vec<PublicTest>,
}

impl Stages<'_> {
    fn is_empty(&self) -> bool {
        self.own.is_empty() && self.ours.is_empty()
    }

    /// Returns the tests that `--only` asks for. A function's whole name chooses one test, even if longer names contain it.
    fn choose(self, only: Option<&str>) -> Result<Self, CliError> {
        let Some(only) = only else { return Ok(self) };
        if let Some(name) = self.own.iter().find(|name| **name == only) {
            return Ok(Stages { own: vec![*name], ours: Vec::new() });
        }

        let wanted = Stages {
            own: self.own.iter().copied().filter(|name| has_word(name, only)).collect(),
            ours: self.ours.iter().filter(|test| is_chosen(test, only)).cloned().collect(),
        };
        if wanted.is_empty() {
            let ours = self.ours.iter().map(|test| test.name.as_str());
            return Err(no_test_has(only, self.own.iter().copied().chain(ours)));
        }
        Ok(wanted)
    }
}

/// Runs the tests up to the first run that fails.
pub fn test(invocation: &Invocation, options: &Test) -> Result<Exit, CliError> {
    crate::termination::watch();
    let own = Some(options.folder.clone()).filter(|folder| has_go_tests(folder));
    let package = own.or_else(|| raft_in(&options.folder)).unwrap_or_default();
    let is_raft = raft_in(&package).as_ref() == Some(&package);
    let ours = if is_raft { raft::all_tests()? } else { Vec::new() };

    // A word such as `d-races` or `D:` is in no function's name, so it needs no build of the tests.
    let wants_only_ours = is_raft && options.only.as_ref().is_some_and(|only| only.contains(['-', ':']));
    if wants_only_ours || !has_go_tests(&package) {
        return Ok(exit_after(&raft::test(invocation, options, &chosen(ours, options.only.as_deref())?)?));
    }

    let bar = Progress::open_ended();
    let built = bar.ticking(|| GoTests::build(&package, &|step| bar.set_message(step))).map_err(CliError::wrong)?;
    let all = Stages { own: built.names().iter().map(String::as_str).collect(), ours };
    let stages = all.choose(options.only.as_deref())?;
    if stages.is_empty() {
        return Err(CliError::wrong(format!("there is nothing to test: {} has no func Test..", package.display())));
    }

    let mut card = if stages.own.is_empty() { Scorecard::default() } else { sweep(options, &built, &stages)? };
    if card.conclude() != Conclusion::Broken && !stages.ours.is_empty() {
        card.join(raft::test(invocation, options, &stages.ours)?);
    }
    Ok(exit_after(&card))
}

/// Runs the package's own tests.
fn sweep(options: &Test, built: &GoTests, stages: &Stages) -> Result<Scorecard, CliError> {
    let names = &stages.own;
    print(&format!("{} of this package, in virtual time, with delayed goroutines", count_of(names.len(), "test")))?;
    let bar = Progress::open_ended();
    let runs = AtomicU64::new(1);
    let show = |test: &str, seed| {
        bar.set_message(format!("run {}: seed {seed}, {test}", runs.fetch_add(1, Ordering::Relaxed)))
    };

    let run = match bar.ticking(|| built.sweep(names, options.seeds.clone(), &show)) {
        Ok(tallies) => return summarise(stages, &tallies),
        Err(run) => *run,
    };
    let Outcome::Unsupported(why) = &run.outcome else {
        let card = Scorecard::from_ruling(run.trial.test, Ruling::Broken);
        report(options, built, names, run)?;
        return Ok(card);
    };
    let refusal = format!(
        "{} is not supported: {why}. Virtual time needs a tester in one process, as 6.5840 had until 2025. Run these tests with go test.",
        run.trial.test
    );
    if stages.ours.is_empty() {
        return Err(CliError::wrong(refusal));
    }
    print(&format!("{}\n", hung("NOTE    ", &refusal).join("\n")))?;
    Ok(Scorecard::default())
}

fn summarise(stages: &Stages, tallies: &[Tally]) -> Result<Scorecard, CliError> {
    let names = &stages.own;
    let mut card = Scorecard::default();
    for (name, tally) in names.iter().zip(tallies) {
        // A test that skips itself is no gap, but it is no evidence either.
        if tally.stopped > 0 {
            card.add(name, Ruling::Undecided);
        } else if tally.passed > 0 {
            card.add(name, Ruling::Held);
        }

        let mut runs = count_of(tally.passed as usize, "seed");
        if tally.undisturbed > 0 {
            runs += &format!("; {} without our delays", tally.undisturbed);
        }
        print(&match (tally.passed, tally.stopped) {
            (0, 0) => format!("skipped {name}"),
            (_, 0) => format!("ok      {name} ({runs})"),
            (0, _) => format!("STOPPED {name} takes too long here, and has no verdict; try go test"),
            (_, stopped) => format!("STOPPED {name} takes too long with {stopped} of its seeds, and passes {runs}"),
        })?;
        if let Some((_, failure)) = &tally.excused {
            print(
                &hung("          ", &format!("Not counted, as our delays can cause it: {}", failure.headline()))
                    .join("\n"),
            )?;
        }
    }

    let passed = tallies.iter().filter(|tally| tally.passed > 0 && tally.stopped == 0).count();
    let runs: u64 = tallies.iter().map(|tally| tally.passed).sum();
    let seconds = tallies.iter().map(|tally| tally.time.0).sum::<u64>() / 1_000_000_000;
    print(&format!(
        "\n{passed} of {} passed: {}, with {} s of virtual time.\nFor more runs, add --seeds 0..1000. Most data races need  go test -race{}",
        count_of(names.len(), "test"),
        count_of(runs as usize, "run"),
        grouped(seconds),
        if stages.ours.is_empty() { "" } else { "\n" }
    ))?;
    Ok(card)
}

/// Describes a run that has failed.
fn report(options: &Test, built: &GoTests, names: &[&str], run: Run) -> Result<(), CliError> {
    let (test, seed) = (run.trial.test, run.trial.seed);
    let earlier = names.iter().take_while(|name| **name != test).count();
    if seed > options.seeds.as_ref().map_or(0, |seeds| seeds.start) {
        print("No test has failed with a lower seed.")?;
    } else if earlier > 0 {
        print(&format!("No test has failed up to {}.", names[earlier - 1]))?;
    }
    print(&format!("\nFAILED  {test}, seed {seed}"))?;

    let failure = run.failure().cloned().unwrap_or_default();
    print(&failure.lines().join("\n"))?;

    let bar = Progress::open_ended();
    bar.set_message("repeating it with its prints".to_owned());
    let mut prints = Prints::create(&save(options, &format!("{test}.log"), "")?);
    let again = bar.ticking(|| built.run(run.trial.clone(), Some(&mut prints)));
    if !again.failure().is_some_and(|again| again.is_like(&failure)) {
        let note =
            "It does not repeat. Does the code depend on files, or on the order of a map with pointers as keys?";
        return print(&hung("NOTE    ", note).join("\n"));
    }
    prints.finish().iter().try_for_each(|line| print(line))?;
    print(&format!(
        "NEXT    {}\n        repeats this run, also after you add prints.",
        repeating_command(options, test, seed)
    ))?;

    // This takes some dozen runs, so it comes last.
    report_delays(options, built, run)
}

fn report_delays(options: &Test, built: &GoTests, run: Run) -> Result<(), CliError> {
    let bar = Progress::open_ended();
    if bar.ticking(|| built.passes_undisturbed(run.trial.test, run.trial.seed)) {
        let note = "This failure needs our delays or slow replies: without them, this seed passes. \
            A busy machine can cause the same, unless the test assumes that it is quick.";
        print(&hung("NOTE    ", note).join("\n"))?;
    }

    if run.delays.is_empty() {
        return print("DELAYS  No goroutine was delayed.");
    }

    bar.set_message(format!("looking for fewer than its {}; Ctrl-C stops", count_of(run.delays.len(), "delay")));
    let (trial, needs_each) = bar.ticking(|| built.shrink(run));
    let path = save(options, &format!("{}-shrunk.log", trial.test), "")?;
    let shrunk = bar.ticking(|| built.run(trial, Some(&mut Prints::create(&path))));
    print(&format!(
        "{}\n        The prints of that run: {}",
        shrunk.describe_delays(needs_each).join("\n"),
        path.display()
    ))
}

/// Returns the command that runs one test with one seed.
pub fn repeating_command(options: &Test, test: &str, seed: u64) -> String {
    let folder = options.folder.to_string_lossy();
    let seeds = format!("{seed}..{}", seed + 1);
    let mut words = vec!["test", &folder, "--only", test, "--seeds", &seeds];
    words.retain(|word| *word != ".");
    CommandPrinter::default().command(&words)
}

/// Writes a file into the student's folder `.pessimist`, and returns its path from the current folder.
pub fn save(options: &Test, name: &str, text: &str) -> Result<PathBuf, CliError> {
    let saved = save_file(&options.folder, name, text);
    let path = saved.map_err(|error| CliError::wrong(format!("{name} cannot be written to your folder: {error}")))?;
    let path = options.folder.join(path);
    Ok(path.strip_prefix(".").unwrap_or(&path).to_owned())
}
