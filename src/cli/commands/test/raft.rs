//! The second stage of `test` for a Raft for MIT's course 6.5840.

use super::Test;
use super::go::{repeating_command, save};
use crate::bin::OpenBin;
use crate::error::CliError;
use crate::files::sink::free_name;
use crate::invocation::Invocation;
use crate::output::print;
use crate::prepared_run::PreparedRun;
use crate::progress::Progress;
use pessimist_check::{Measure, Miss, Ruling};
use pessimist_course::PublicTest;
use pessimist_course::assignments::How;
use pessimist_explain::headed;
use pessimist_explore::{Scorecard, first_violation};
use pessimist_maelstrom::raft_tests::{
    Failing, RAFT_TESTS, RaftTest, add_prints, delays_around, lost_entries, own_lines, standstill,
};
use pessimist_maelstrom::{Bin, NodeLogs, Obstacle, Prints, Settings};
use pessimist_node::{EventId, Fact, HandlerFailure, SimSpan};
use pessimist_report::unfinished;
use pessimist_scenario::{Expectation, RecordedRun, Scenario};
use pessimist_trace::files::PrivateFolder;
use pessimist_trace::{Lines, count_of, hung};
use std::path::Path;
use std::sync::Arc;

/// The beginning of the output.
const STAGE: &str = "The second stage: Pessimist's own scenarios, which are harder than the course's tests. Requests can be seconds \
    late too, and servers take their snapshots at different indexes.";

const OTHER_SNAPSHOTS: &str = "Here the servers take their snapshots at different indexes. The course's Raft tests never do that, \
    but its later labs can.";

pub fn all_tests() -> Result<Vec<PublicTest>, CliError> {
    RAFT_TESTS.iter().map(|test| Ok(PublicTest::new(parse(test)?.title, test.name, How::Run))).collect()
}

fn parse(test: &RaftTest) -> Result<Scenario, CliError> {
    Ok(Scenario::parse(test.name, test.text, None)?)
}

/// Runs the tests up to the first one that fails, because each part of the lab needs those before it.
pub fn test(invocation: &Invocation, options: &Test, wanted: &[PublicTest]) -> Result<Scorecard, CliError> {
    let tests = RAFT_TESTS.iter().filter(|test| wanted.iter().any(|it| it.scenario == test.name));
    let open = Arc::new(OpenBin::exact(&invocation.inputs, &options.folder.to_string_lossy())?);
    let invocation = invocation.clone().with_bin(Arc::clone(&open));
    print(&hung("", STAGE).join("\n"))?;
    let all = count_of(wanted.len(), "test");
    let bar = Progress::counting(wanted.len() as u64, "tests");
    let mut card = Scorecard::default();
    for (passed, test) in tests.enumerate() {
        let scenario = parse(test)?;
        let path = save(options, &format!("{}.ron", test.name), test.text)?;
        let runner = invocation.registry.prepare(&scenario)?;
        let show = |seed| bar.set_message(format!("{}, seed {seed}", test.name));
        let result = bar.ticking(|| test.sweep(&*runner, &scenario, options.seeds.clone(), &show));
        if let Some(Obstacle::Inexact(why)) = open.bin.finish_run() {
            return Err(CliError::wrong(format!("{} cannot run in virtual time: {why}", open.bin.name())));
        }
        match result {
            Ok(seeds) => print(&format!("ok      {} ({})", scenario.title, count_of(seeds as usize, "seed")))?,
            Err(failing) => {
                print(&format!("\nFAILED  {}", scenario.title))?;
                bar.set_message("looking for the causes".to_owned());
                print(&bar.ticking(|| report(&invocation, &open.bin, scenario, &path, failing))?.join("\n"))?;
                let rest = if passed + 1 < wanted.len() { ", and the later ones have not run" } else { "" };
                let again =
                    format!("To repeat it, also with prints:  {}", repeating_command(options, test.name, failing.0));
                print(&format!("\n{passed} of {all} passed{rest}.\n{again}"))?;
                return Ok(Scorecard::from_ruling(test.name, Ruling::Broken));
            }
        }
        card.add(test.name, Ruling::Held);
        open.bin.forget();
        bar.advance(1);
    }
    print(&format!("\n{} of {all} passed.", wanted.len()))?;
    Ok(card)
}

/// Describes a failure of the scenario in the file `path`, and the commands that show it.
fn report(
    invocation: &Invocation,
    bin: &Bin,
    mut scenario: Scenario,
    path: &Path,
    (seed, until): Failing,
) -> Result<Vec<String>, CliError> {
    scenario.set_seed(seed);
    scenario.plan.until = until;

    // Only new processes print.
    let folder = PrivateFolder::with_files(&[]).map_err(CliError::wrong)?;
    let logs = NodeLogs::new(folder.path());
    bin.forget();
    bin.log_to(Some(&logs));
    let opened = invocation.registry.prepare(&scenario)?.open_to_panic(seed, Lines::None, &mut |_, _| true);
    let mut opened = opened.map_err(|failure| CliError::from_failure(failure, ""))?;
    bin.finish_run();
    bin.log_to(None);

    let mut prints = Prints::create(&path.with_extension("log"));
    let path = &*path.to_string_lossy();
    let has_snapshots = Settings::from_scenario(&scenario).is_some_and(|settings| settings.snapshot_every != Some(0));
    let prepared = PreparedRun::new(invocation, scenario, path, None)?;
    let (at, mut lines) = describe(&prepared, &mut opened);
    let index = match opened.session.trace().get(at).and_then(|_| opened.session.trace().fact(at)) {
        Some(Fact::Applied { index, .. }) => Some(*index),
        _ => None,
    };
    lines.extend(lost_entries(opened.session.as_mut(), at, index));
    add_prints(&logs, opened.session.trace(), at, &mut prints);
    lines.extend(prints.finish());
    if has_snapshots {
        lines.extend(hung("NOTE    ", OTHER_SNAPSHOTS));
    }

    let command = |name, more: &[&str]| invocation.printer.seed_command(name, path, None, seed, more);
    let small = free_name("small", "ron");
    let next = [command("view", &["--at", &at.to_string()]), command("shrink", &["--out", &small])];
    Ok([vec![format!("{path}, seed {seed}")], lines, vec![String::new()], headed("NEXT  ", next)].concat())
}

/// Returns the event that shows a run's failure, and its description.
fn describe(prepared: &PreparedRun, opened: &mut RecordedRun) -> (EventId, Vec<String>) {
    let scenario = &prepared.scenario;
    if let Some(violation) = first_violation(scenario, &opened.judge) {
        let mut lines = prepared.first_violation(opened, false).0;
        let own = own_lines(opened.session.as_mut(), &[&violation.culprits[..], &[violation.event]].concat());
        lines.extend((!own.is_empty()).then(|| "YOUR LINES".to_owned()).into_iter().chain(own));
        return (violation.event, lines);
    }
    let session = &opened.session;
    if let Some(panic) = session.panic() {
        let text = match &panic.failure {
            HandlerFailure::Panic(message) => message.clone(),
            HandlerFailure::Program(failure) => failure.describe(Some(panic.event)),
        };
        return (panic.event, [vec![text], delays_around(session.trace(), panic.event)].concat());
    }
    let last = session.trace().ids().next_back().unwrap_or(EventId(0));
    let mut lines = match unfinished(scenario, session.over(), session.end()) {
        Some(why) => vec![why],
        None => hung("", scenario.look.as_deref().unwrap_or_default()),
    };
    // The servers that have timed out are named below.
    if opened.judge.history().count(Measure::TimedOut) == 0 {
        let describe = |expectation: &Expectation| match opened.judge.miss(&expectation.claim, session.end())? {
            Miss::Unjudged => None,
            Miss::NeverHappened => Some(format!(
                "at {}, the test still waits for the leader, entry or snapshot that its next step needs",
                SimSpan(session.end().0)
            )),
            _ => Some(opened.judge.verdict(&expectation.claim, session.end()).text),
        };
        lines.extend(scenario.expect.iter().rev().find_map(describe).iter().flat_map(|text| hung("MISSED  ", text)));
    }
    lines.extend(standstill(opened.session.as_mut()));
    (last, lines)
}
