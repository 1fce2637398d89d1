//! `hunt`: finds a run that breaks a property within a scenario's fault model, and shrinks it.

mod exercised;

use super::shrink::{extent, prefix_extent};
use crate::arguments::{BinOption, Plain};
use crate::assumptions::Assumptions;
use crate::error::{CliError, Exit, exit_after};
use crate::files::input::load_by_name;
use crate::files::regression::TestOption;
use crate::files::sink::{free_name, write_file};
use crate::invocation::Invocation;
use crate::output::{message, print};
use crate::prepared_run::PreparedRun;
use crate::progress::{Progress, interrupted, interruptible, pool, take_interruption};
use crate::settings::SettingOptions;
use clap::Args;
use exercised::Exercised;
use pessimist_check::{Claim, Ruling, State, condition_of};
use pessimist_explain::{UNCHECKED_HEAD, UNJUDGED_HEAD, headed};
use pessimist_explore::hunt::{self, Find, Hunted, describe_model};
use pessimist_explore::shrink::{self, Goal, Shrunk, Stand, expected_failure};
use pessimist_explore::{Purpose, Scorecard, has_nothing_to_check};
use pessimist_report::with_variant;
use pessimist_scenario::{Expectation, RecordedRun, Registry, Scenario, describe_skip};
use pessimist_trace::{count_of, grouped, hung};
use serde_json::json;
use std::path::PathBuf;

/// Maximum work to shrink a find. Our choice: a second in Rust, and some seconds in Python. The command `shrink` does more.
const SHRINK_WORK: u64 = 250_000;

/// Number of smaller runs that are tried in any case, however long they are: our choice.
const SHRINK_TRIES: u64 = 150;

const LIVELOCK: &str = "if the run goes on, the nodes keep reaching and losing this goal: that is a livelock";

const CONDITION_ADVICE: &str =
    "to hunt with a condition in Eventually, write `after: End`. The condition must not read a time.";

#[derive(Args, Debug)]
#[command(
    after_help = "The scenario is the fault model: its fields faults, network, disk and explore say what may happen, and the hunt \
    chooses when. Without faults and explore, nodes crash and pause, clocks jump, and the network splits and loses messages. Any \
    message can be late. The field  hunt: (down: 1, delays: Bounded)  limits the nodes that are down, and excludes late messages. \
    The book has a guide: \"Find a bug in your protocol\"."
)]
pub struct Hunt {
    /// A scenario file, - for standard input, or a built-in scenario such as raft/hunt
    #[arg(value_name = "SCENARIO")]
    pub scenario: String,
    /// One of the scenario's variants
    #[arg(long, value_name = "V")]
    pub variant: Option<String>,
    /// Maximum number of runs
    #[arg(long, value_name = "N", default_value_t = 20_000, value_parser = clap::value_parser!(u64).range(1..))]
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
    /// Write the shrunk run to this file, as a scenario for run, view and why
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: Plain,
    #[command(flatten)]
    pub settings: SettingOptions,
    #[command(flatten)]
    pub test: TestOption,
    #[command(flatten)]
    pub bin: BinOption,
}

pub fn hunt(invocation: &Invocation, hunt: &Hunt) -> Result<Exit, CliError> {
    let test = &hunt.test;
    let written = load_by_name(invocation, &hunt.scenario, hunt.variant.as_deref())?;
    let written = written.stored_model()?.map_or(written, |model| model.scenario);
    let (scenario, sought) = with_a_goal(written);
    test.check(invocation, hunt.out.as_deref())?;
    let runner = invocation.registry.prepare(&scenario)?;
    if scenario.plan.schedule.is_some() {
        let help = "Remove its field schedule, or search all orders of events with explore";
        return Err(CliError::wrong(format!(
            "{} has a fixed schedule, so hunt cannot add faults\n{help}",
            scenario.name
        )));
    }
    let pool = pool(hunt.jobs)?;
    let is_text = matches!(hunt.format, Plain::Text);
    if is_text {
        print(&heading(hunt, &scenario).join("\n"))?;
    }
    let bar = Progress::counting(hunt.runs, "runs");
    let ask = || {
        bar.advance(1);
        !interrupted()
    };
    let asked = hunt::Hunt { seed: hunt.seed, runs: hunt.runs, guided: !hunt.blind };
    let registry = &invocation.registry;
    let hunted =
        interruptible(|| pool.install(|| hunt::hunt(registry, (&scenario, &*runner), asked, u64::MAX, &ask)));
    bar.clear();
    let hunted = hunted.map_err(|trouble| CliError::from_trouble(&scenario, trouble))?;
    let seconds = bar.seconds();
    if is_text {
        print(&coverage(&hunted).join("\n"))?;
    }

    let find = hunted.find.as_ref();
    let shrunk = find.and_then(|find| interruptible(|| pool.install(|| shrink(registry, find))));
    let small = shrunk.as_ref().and_then(|shrunk| Scenario::parse(&scenario.name, &shrunk.text, None).ok());
    let excluded = match (find, &small) {
        (Some(find), Some(small)) => find.scenario.shrunk_exclusion_note(small, runner.as_ref()),
        _ => find.map_or(&scenario, |find| &find.scenario).exclusion_note(runner.as_ref()),
    };
    let late = find.and_then(|find| find.late_note(small.as_ref().unwrap_or(&find.scenario)));
    let livelock = hunted.has_livelock.then(|| LIVELOCK.to_owned());
    let notes = [livelock, excluded, late, hunted.leader_note.clone()];
    let mut notes: Vec<String> = notes.into_iter().flatten().collect();
    if find.is_none() && !hunted.is_interrupted {
        notes.extend(weak_claims(&scenario, &hunted.unchecked));
        notes.extend(hunted.doubts.iter().cloned());
    }
    let broken = Vec::from_iter(find.and_then(|find| find.counterexample.promise));
    let assumptions = Assumptions::from_scenario(invocation, &scenario, &*runner);
    let assumptions = assumptions.map(|it| it.note(&broken, &invocation.printer)).unwrap_or_default();
    let exercised = Exercised::from_hunt(&scenario, &*runner, &hunted);
    let report = HuntReport {
        invocation,
        scenario: &scenario,
        hunt,
        hunted: &hunted,
        exercised,
        shrunk,
        notes,
        assumptions,
        sought,
        has_nothing_to_check: has_nothing_to_check(&scenario, &*runner),
    };

    // The find is written first, so that a further Ctrl-C cannot lose it.
    if let (Some(found), Some(path)) = (&hunted.find, &hunt.out) {
        write_file(&invocation.inputs, path, &report.as_scenario(found))?;
    }
    if hunted.find.is_some() && take_interruption() {
        message!("note: shrinking was interrupted, so this find may be longer than necessary");
    }
    match hunt.format {
        Plain::Json => print(&report.json().to_string())?,
        Plain::Text => print(&report.text(test)?.join("\n"))?,
    }
    if let Some(find) = &hunted.find {
        let wish = find.goal.map(|goal| goal.wish(&find.scenario));
        let found_by = pessimist_explore::FoundBy::Hunt { events: hunted.events };
        test.write(
            invocation,
            &scenario,
            (&report.as_scenario(find), wish),
            (&report.command(hunt.seed, &[]), found_by),
        )?;
    }

    let shrinking =
        if hunted.find.is_some() { format!("; {:.1} s to shrink", bar.seconds() - seconds) } else { String::new() };
    message!(
        "{seconds:.1} s, {:.0} runs a second, {} in parallel{shrinking}",
        hunted.runs as f64 / seconds,
        pool.current_num_threads()
    );
    if hunted.is_interrupted && hunted.find.is_none() {
        let how_far = format!("{} of {} runs are done; no violation found", hunted.runs, hunt.runs);
        let other_runs = report.command(hunt.seed.wrapping_add(1), &[]);
        return Err(CliError::interrupted(&format!("{how_far}\nto try other runs:  {other_runs}")));
    }
    Ok(exit_after(&report.scorecard()))
}

/// Lets the hunt look for the violations that a lesson shows, if it would otherwise check nothing. Returns their expectations too.
fn with_a_goal(scenario: Scenario) -> (Scenario, Vec<String>) {
    if scenario
        .expect
        .iter()
        .any(|expectation| Purpose::Hunt.checks(&expectation.claim) && !scenario.is_plot(&expectation.claim))
    {
        return (scenario, Vec::new());
    }

    let violated = scenario.expect.iter().filter(|expectation| matches!(expectation.claim, Claim::Violated(_)));
    let sought = violated.map(|expectation| expectation.text.clone()).collect();
    scenario.expecting_no_violation().map_or((scenario, Vec::new()), |changed| (changed, sought))
}

fn heading(hunt: &Hunt, scenario: &Scenario) -> Vec<String> {
    let name = with_variant(&hunt.scenario, scenario.variant.as_deref());
    let manner = if hunt.blind { ", blind" } else { "" };
    let mut lines = vec![format!("hunt {name}  seed {}{manner}", hunt.seed), format!("  {}", scenario.title)];
    for (index, sentence) in describe_model(scenario).iter().enumerate() {
        lines.extend(hung(if index == 0 { "MODEL  " } else { "       " }, sentence));
    }
    lines
}

/// Says how much the hunt has covered.
fn coverage(hunted: &Hunted) -> Vec<String> {
    let mut covered =
        format!("{}, {}", count_of(hunted.runs as usize, "run"), count_of(hunted.events as usize, "event"));
    if hunted.find.is_none() && hunted.features > 0 {
        covered += &format!(", {} kinds of states", grouped(hunted.features as u64));
    }
    hung("LOOKED AT  ", &covered)
}

/// Names the expectations that say less in a hunt than a user may think.
fn weak_claims(scenario: &Scenario, unchecked: &[usize]) -> Vec<String> {
    let note = |Expectation { claim, text, .. }: &Expectation| {
        hunt::succeeding_calls(claim)?;
        Some(format!("{text}: in a hunt, each call only has to end, if only by a refusal or a timeout"))
    };
    let checked = scenario.expect.iter().enumerate().filter(|(index, _)| !unchecked.contains(index));
    checked.filter_map(|(_, expectation)| note(expectation)).collect()
}

/// Returns `None` if the user interrupts it at its beginning.
fn shrink(registry: &Registry, find: &Find) -> Option<Shrunk> {
    let bar = Progress::open_ended();
    let mut ask = |stand: Stand| {
        bar.set_message(format!("found a failure; shrinking: {} left", count_of(stand.left, "step")));
        (stand.work < SHRINK_WORK || stand.tries < SHRINK_TRIES) && !interrupted()
    };
    let shrunk = shrink::shrink(registry, &find.scenario, find.goal, &find.keep, &mut ask);
    bar.clear();
    Some(shrunk.ok()?.0)
}

/// Describes a find with the events and values of its shrunk run. A violation has the rest in its report.
fn headline(find: &Find, shrunk: &RecordedRun) -> String {
    let described = match find.goal {
        None => shrunk.session.panic().map(|panic| panic.failure.describe()),
        Some(Goal::Broken(property)) => {
            shrunk.judge.violation(property).map(|it| format!("BROKEN {property} at {}", it.event))
        }
        Some(Goal::Missed(index)) => {
            let claim = &find.scenario.expect[index].claim;
            let head = match claim {
                _ if shrunk.judge.has_failed_function(claim) => "NOT JUDGED",
                Claim::Always(_) => "BROKEN Always",
                _ => "BROKEN Eventually",
            };
            Some(format!("{head}: {}", shrunk.judge.verdict(claim, shrunk.session.end()).text))
        }
    };
    described.unwrap_or_else(|| find.counterexample.what.clone())
}

struct HuntReport<'a> {
    invocation: &'a Invocation<'a>,
    scenario: &'a Scenario,
    hunt: &'a Hunt,
    hunted: &'a Hunted,
    exercised: Exercised,
    shrunk: Option<Shrunk>,
    notes: Vec<String>,
    /// The lines that say what the protocol assumes, if it is a correct one and has broken a property.
    assumptions: Vec<String>,
    /// The expected violations that the hunt has looked for.
    sought: Vec<String>,
    has_nothing_to_check: bool,
}

impl HuntReport<'_> {
    fn scorecard(&self) -> Scorecard {
        if self.hunted.find.is_some() {
            return Scorecard::from_ruling("the find", Ruling::Broken);
        }

        let mut card = Scorecard::default();
        if !self.has_judged_nothing() && !self.has_nothing_to_check {
            card.add("the runs", Ruling::Held);
        }
        for index in &self.hunted.unjudged {
            let is_waiting = self.hunted.still_waiting.contains(index);
            let ruling = if is_waiting { Ruling::Undecided } else { Ruling::NothingToJudge };
            card.add(&self.scenario.expect[*index].text, ruling);
        }
        for claim in &self.sought {
            card.add(claim, Ruling::Undecided);
        }
        if !self.hunted.missing_faults.is_empty() {
            card.add("the effect of a fault that never happened", Ruling::Undecided);
        }
        card
    }

    fn has_judged_nothing(&self) -> bool {
        let has_claims = !self.scenario.expect.is_empty() || !self.scenario.only_for_searches().is_empty();
        has_claims && self.hunted.unchecked.len() + self.hunted.unjudged.len() == self.scenario.expect.len()
    }

    /// Returns the expectations that no hunt checks.
    fn unchecked(&self) -> Vec<&str> {
        self.hunted.unchecked.iter().map(|index| self.scenario.expect[*index].text.as_str()).collect()
    }

    /// Returns the other expectations that no run has judged. The list is empty if a failure has ended the hunt.
    fn unjudged(&self) -> Vec<&str> {
        self.hunted.unjudged.iter().map(|index| self.scenario.expect[*index].text.as_str()).collect()
    }

    /// Describes the faults that have happened in no run.
    fn missing_faults(&self) -> Vec<String> {
        let missing = self.hunted.missing_faults.iter();
        let mut reasons: Vec<String> =
            missing.map(|(index, skip)| describe_skip(self.scenario, *index, *skip)).collect();
        reasons.dedup();
        reasons
    }

    /// Says what a hunt without a failure has shown, and what it has not.
    fn without_failure(&self) -> Vec<String> {
        let verdict = if self.has_judged_nothing() {
            "nothing, but no expectation was judged."
        } else if !self.hunted.missing_faults.is_empty() {
            "nothing, but a fault of the model happened in no run."
        } else if self.exercised.lacks_expectations() {
            "nothing, but the scenario has no list `expect`, which most checks need."
        } else {
            "nothing: no checked expectation was broken. This is evidence, not proof."
        };
        let mut lines = hung("FOUND  ", verdict);
        lines.extend(self.exercised.checks());

        for reason in self.missing_faults() {
            lines.extend(hung(UNJUDGED_HEAD, &reason));
        }
        for index in &self.hunted.unjudged {
            let lacks_evidence = self.hunted.lacks.iter().any(|(other, _)| other == index);
            let reason = match lacks_evidence || self.hunted.still_waiting.contains(index) {
                true => self.hunted.describe_unjudged(self.scenario, *index),
                false => format!("{}: no run gave a verdict; `run` says why", self.scenario.expect[*index].text),
            };
            lines.extend(hung(UNJUDGED_HEAD, &reason));
        }
        for claim in &self.sought {
            lines.extend(hung(UNCHECKED_HEAD, &format!("{claim}: no run of the hunt had this violation; try `run`")));
        }
        for condition in self.scenario.only_for_searches() {
            lines.extend(hung(
                UNCHECKED_HEAD,
                &format!("a condition of `explore`; add expect: [Always({condition:?})]"),
            ));
        }
        let unchecked = self.unchecked().join(", ");
        if !unchecked.is_empty() {
            let why = "a correct protocol can miss this if faults or messages come at other times; use `sweep`";
            lines.extend(hung(UNCHECKED_HEAD, &format!("{unchecked}: {why}")));
        }
        lines.extend(self.exercised.gaps());

        let mut claims = self.hunted.unchecked.iter().map(|index| &self.scenario.expect[*index].claim);
        if claims.any(|claim| matches!(claim, Claim::Eventually { that: State::Meets(_), .. })) {
            lines.extend(hung("NOTE  ", CONDITION_ADVICE));
        }
        lines
    }

    fn text(&self, test: &TestOption) -> Result<Vec<String>, CliError> {
        let notes = self.notes.iter().flat_map(|note| hung("NOTE  ", note));
        let Some(find) = &self.hunted.find else {
            return Ok(self.without_failure().into_iter().chain(notes).collect());
        };
        let saved = self.hunt.out.as_deref().or(test.file());
        let path = saved.map_or_else(|| free_name("found", "ron"), |path| path.display().to_string());
        let prepared = PreparedRun::from_text(self.invocation, &path, &self.as_scenario(find))?;
        let opened = prepared.open_with_digest()?;

        // The error of a program has its own lines.
        let headline = headline(find, &opened);
        let mut told = headline.lines();
        let mut lines = hung("FOUND  ", told.next().unwrap_or_default());
        lines.extend(told.map(str::to_owned));

        let (reason, critical) = prepared.first_violation(&opened, false);
        // The chart of a condition has its values. For other states, only the last steps show what is missing.
        let is_condition = matches!(find.goal, Some(Goal::Missed(index)) if condition_of(&find.scenario.expect[index].claim).is_some());
        let stall = if is_condition && !reason.is_empty() { Vec::new() } else { prepared.stall(&opened, critical) };
        lines.extend([reason, stall].concat());

        if let Some(Shrunk { from, to, steps, .. }) = &self.shrunk {
            // A list of steps needs no fault to make a message late, so its faults are not comparable.
            let result = if steps.is_empty() { extent(*to) } else { count_of(steps.len(), "step") };
            lines.push(format!("SHRUNK  from {} to {result}", extent(*from)));
            lines.extend(critical.map(|event| format!("        {}", prefix_extent(event))));
        }
        lines.extend(notes);
        lines.extend(self.assumptions.iter().cloned());

        let again = |more: &[&str]| self.command(self.hunt.seed, more);
        let mut next = Vec::from_iter(
            saved.iter().flat_map(|_| ["run", "view"].map(|verb| self.invocation.printer.command(&[verb, &path]))),
        );
        next.extend(test.suggestion(self.scenario, again));
        next.extend(saved.is_none().then(|| again(&["--out", &path])));
        lines.extend(headed("NEXT  ", next));
        Ok(lines)
    }

    fn command(&self, seed: u64, more: &[&str]) -> String {
        let (runs, seed) = (self.hunt.runs.to_string(), seed.to_string());
        let mut words = vec!["--runs", &runs, "--seed", &seed];
        words.extend(self.hunt.blind.then_some("--blind"));
        words.extend(more);
        self.invocation.printer.scenario_command("hunt", &self.hunt.scenario, self.hunt.variant.as_deref(), &words)
    }

    /// Returns the found run as a scenario that expects this violation.
    fn as_scenario(&self, find: &Find) -> String {
        let expect = find.goal.map_or_else(String::new, |goal| expected_failure(&find.scenario, goal));
        let text = self
            .shrunk
            .as_ref()
            .map_or_else(|| find.counterexample.plan.text(self.scenario, &expect), |it| it.text.clone());
        format!("// Found by {}\n{text}", self.command(self.hunt.seed, &[]))
    }

    fn json(&self) -> serde_json::Value {
        let Hunted { runs, events, pool, features, last_new, .. } = *self.hunted;
        let found = self.hunted.find.as_ref().map(|find| {
            let counterexample = &find.counterexample;
            let faults: Vec<String> = counterexample.plan.faults.iter().map(|fault| fault.written()).collect();
            json!({"promise": counterexample.promise.map(|property| property.name()), "what": counterexample.what, "seed": counterexample.plan.seed,
                "faults": faults, "scenario": self.as_scenario(find)})
        });
        let mut object = json!({
            "scenario": self.hunt.scenario, "variant": self.scenario.variant, "seed": self.hunt.seed, "runs": runs,
            "events": events, "pool": pool, "features": features, "last_new": last_new, "found": found,
            "model": describe_model(self.scenario), "not_checked": self.unchecked(), "nothing_to_judge": self.unjudged(),
            "missing_faults": self.missing_faults(),
        });
        self.exercised.add_to_json(&mut object);
        if !self.notes.is_empty() {
            object["notes"] = json!(self.notes);
        }
        object
    }
}
