//! Checks `why` against runs without single faults: without a named fault the outcome changes, and without any other fault it stays.
//!
//! The runs are the scenarios of all chapters and their variants, with several seeds, as far as they break a promise. The test takes faults away with
//! its own code: it writes the faults of a nemesis down one by one, deletes one, and runs to the end.
//!
//! `cargo test` tries a few short runs, the gate those without a nemesis, and the soak all. `--nocapture` shows the shares.

mod charts;
mod faults;
mod known;
mod origins;
pub mod pictures;

use faults::{Removable, WrittenOut};
use pessimist::check::{Judge, Property, Violation};
use pessimist::kernel::Plan;
use pessimist::node::{EventId, NodeId, Op, SimSpan};
use pessimist::scenario::{Registry, Runner, Scenario, library};
use pessimist_explain::{Causes, Certainty, NeededFault, RunIndex};
use pessimist_report::shown_violations;
use pessimist_scenario::{Effect, RecordedRun, find_causes};
use pessimist_testing::all_cases;
use pessimist_trace::Lines;
use rayon::prelude::*;
use std::collections::BTreeSet;

/// Number of seeds of each variant that are searched for broken promises.
const SEEDS: u64 = 6;
/// Maximum number of runs of each variant. A variant with a nemesis has one.
const RUNS: usize = 3;
/// Maximum number of events of a run.
fn most_events() -> u32 {
    if all_cases() { 60_000 } else { 400 }
}

/// Maximum number of named faults of a run that are taken away, and of other faults.
const TRIED: usize = 8;

/// The faults that an explanation names, as positions in [`WrittenOut::faults`].
type Named = BTreeSet<usize>;

/// A run that breaks a promise, and what happens without each of its faults.
struct Case {
    name: String,
    /// Whether its faults are drawn at random.
    is_nemesis: bool,
    /// The faults that `why` calls needed, or guesses.
    named: Named,
    /// The faults that `why` names with the remark that others could take their place.
    replaceable: Named,
    certainty: Certainty,
    /// The faults that begin before the violation.
    earlier: Vec<usize>,
    /// The faults that were taken away, each with whether the outcome changed.
    changes: Vec<(usize, bool)>,
    /// Whether `why` names the same faults after one other fault was taken away; `None` if there is no other fault.
    names_stay: Option<bool>,
}

fn open(runner: &dyn Runner, plan: &Plan) -> Option<RecordedRun> {
    runner.replanned(plan.clone()).open(plan.seed, Lines::None, &mut |_, _| true).ok()
}

/// Returns the operations that begin or end in these events, as their clients and contents.
fn operations(judge: &Judge, events: &[EventId]) -> Vec<(NodeId, Op)> {
    let blamed = judge.history().operations().filter(|it| {
        let mut own = it.ended.into_iter().chain([it.invoked]).map(|moment| moment.event);
        own.any(|event| events.contains(&event))
    });
    blamed.map(|it| (it.client, it.op.clone())).collect()
}

/// Returns the violation of another run if it is the same outcome: the same promise and key, and the same operation. A violation without an
/// operation must happen at about the same time. Calls that no order explains are the same outcome if their last one is, or if they end earlier.
fn same_outcome(judge: &Judge, violation: &Violation, other: &Judge) -> Option<Violation> {
    let again = other.violation(violation.promise).filter(|again| again.about == violation.about)?;
    let is_of_calls = !violation.picture.is_empty();
    let mine =
        operations(judge, if is_of_calls { std::slice::from_ref(&violation.event) } else { &violation.culprits });
    let mut theirs = operations(other, &again.culprits);
    if matches!(violation.promise, Property::WritesKept | Property::AcksDurable) {
        let lost = other.lost_operations().into_iter().flatten().filter_map(|id| other.history().operation(id));
        theirs.extend(lost.map(|it| (it.client, it.op.clone())));
    }
    let is_soon = again.time <= violation.time + SimSpan(violation.time.0 / 4).max(SimSpan::millis(500));
    let is_earlier = again.time <= violation.time;
    let is_same =
        mine.iter().any(|it| theirs.contains(it)) || (mine.is_empty() && is_soon) || (is_of_calls && is_earlier);
    is_same.then_some(again)
}

fn causes(runner: &dyn Runner, plan: &Plan, run: &RecordedRun, violation: &Violation) -> Option<Causes> {
    let effect = Effect::Broken(violation.promise, violation.event);
    find_causes(&*runner.replanned(plan.clone()), plan, &RunIndex::from_trace(run.session.trace()), effect)
}

fn positions(run: &RecordedRun, named: &[NeededFault], all: &[Removable]) -> Named {
    (0..all.len()).filter(|index| named.iter().any(|fault| all[*index].is(run.session.trace(), fault))).collect()
}

/// Returns at most [`TRIED`] faults, evenly spread.
fn some_of(faults: Vec<usize>) -> impl Iterator<Item = usize> {
    let stride = faults.len().div_ceil(TRIED).max(1);
    faults.into_iter().step_by(stride)
}

fn case(scenario: &Scenario, runner: &dyn Runner, seed: u64) -> Option<Case> {
    let plan = faults::labelled(Plan { seed, max_events: most_events(), ..scenario.plan.clone() });
    let judged = runner.replanned(plan.clone()).judge(seed).ok().filter(|run| run.events < most_events())?;
    shown_violations(scenario, &judged.judge).first()?;
    let original = open(runner, &plan)?;
    let written = WrittenOut::from_run(&plan, original.session.trace());
    let repeated = open(runner, &written.plan)?;
    // The test may pair a repair with the wrong one of two overlapping faults. That gives another random run, which is then the one to explain.
    let is_same = faults::is_same_run(original.session.trace(), repeated.session.trace());
    let (plan, run) = if is_same { (&plan, original) } else { (&written.plan, repeated) };
    let violation = shown_violations(scenario, &run.judge).into_iter().next()?;
    let causes = causes(runner, plan, &run, &violation)?;
    let [named, replaceable] = [&causes.needed, &causes.replaceable].map(|it| positions(&run, it, &written.faults));
    let all = 0..written.faults.len();
    let earlier: Vec<usize> = all.clone().filter(|index| written.faults[*index].time <= violation.time).collect();
    let others: Vec<usize> = earlier.iter().copied().filter(|index| !named.contains(index)).collect();
    let later = all.filter(|index| !earlier.contains(index) && !named.contains(index)).take(2);
    let changes = |index: usize| {
        let other = runner.replanned(written.without(index)).judge(seed);
        (index, other.ok().and_then(|other| same_outcome(&run.judge, &violation, &other.judge)).is_none())
    };
    let tried = some_of(named.iter().copied().collect())
        .chain(some_of(others.clone()))
        .chain(later)
        .chain(replaceable.clone());
    let unnamed: Vec<usize> = others.iter().copied().filter(|index| !replaceable.contains(index)).collect();
    let names_stay = unnamed.get(seed as usize % unnamed.len().max(1)).map(|index| {
        let plan = written.without(*index);
        let again = open(runner, &plan).and_then(|other| {
            let violation = same_outcome(&run.judge, &violation, &other.judge)?;
            let causes = self::causes(runner, &plan, &other, &violation)?;
            Some(positions(&other, &[causes.needed, causes.replaceable].concat(), &written.faults))
        });
        again == Some(&named | &replaceable)
    });
    let name = format!("{} {} {seed}", scenario.name, scenario.variant.as_deref().unwrap_or("-"));
    let changes: Vec<(usize, bool)> = tried.collect::<Named>().into_iter().map(changes).collect();
    (!changes.is_empty()).then_some(Case {
        name,
        is_nemesis: written.is_nemesis,
        named,
        replaceable,
        certainty: causes.certainty,
        earlier,
        changes,
        names_stay,
    })
}

fn cases(with_nemesis: bool) -> Vec<Case> {
    let registry = Registry::standard();
    let names: Vec<&str> = library::names().filter(|name| with_nemesis || !name.contains("nemesis")).collect();
    let variants = names.into_par_iter().flat_map(|name| {
        let scenario = Scenario::parse(name, library::find(name).unwrap(), None).unwrap();
        let variants =
            scenario.variants.iter().filter(|_| all_cases()).map(|variant| scenario.with_variant(variant).unwrap());
        variants.chain([scenario.clone()]).collect::<Vec<_>>()
    });
    let of_variant = |scenario: Scenario| {
        let runner = registry.prepare(&scenario).unwrap();
        (0..if all_cases() { SEEDS } else { 1 })
            .filter_map(|seed| case(&scenario, &*runner, seed))
            .take(if scenario.name.contains("nemesis") { 1 } else { RUNS })
            .collect::<Vec<_>>()
    };
    variants.filter(|scenario| scenario.plan.schedule.is_none()).flat_map(of_variant).collect()
}

/// How often a statement held, and how often it was tried.
#[derive(Clone, Copy, Default)]
struct Share(usize, usize);

impl Share {
    fn from_results(results: impl Iterator<Item = bool>) -> Share {
        results.fold(Share::default(), |Share(held, all), holds| Share(held + usize::from(holds), all + 1))
    }

    fn reaches(self, percent: usize) -> bool {
        self.1 > 0 && self.0 * 100 >= self.1 * percent
    }
}

impl std::fmt::Display for Share {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} of {} ({} %)", self.0, self.1, self.0 * 100 / self.1.max(1))
    }
}

/// Prints how well an explainer does. Returns the share of runs in which both statements hold for all faults that were tried.
fn score(title: &str, cases: &[&Case], explain: impl Fn(&Case) -> Named) -> Share {
    let results: Vec<Vec<(bool, bool)>> = cases
        .iter()
        .map(|case| case.changes.iter().map(|(fault, changes)| (explain(case).contains(fault), *changes)).collect())
        .collect();
    let of = |wanted: bool| {
        Share::from_results(results.iter().flatten().filter(|it| it.0 == wanted).map(|it| it.0 == it.1))
    };
    let runs =
        Share::from_results(results.iter().map(|run| run.iter().all(|(is_named, changes)| is_named == changes)));
    println!("{title}\n  without a named fault it changes: {}\n  without another it stays: {}", of(true), of(false));
    println!("  runs in which both always hold: {runs}");
    runs
}

#[test]
#[ignore = "slow"]
fn the_named_faults_change_the_outcome_and_the_others_do_not() {
    check_named_faults(false);
}

fn check_named_faults(with_nemesis: bool) {
    let cases = cases(with_nemesis);
    for case in &cases {
        let wrong = case.changes.iter().filter(|(fault, changes)| case.named.contains(fault) != *changes);
        let wrong: Vec<usize> = wrong.map(|(fault, _)| *fault).collect();
        if !wrong.is_empty() || case.certainty == Certainty::Guessed {
            println!(
                "{}: {:?}, names {:?} of {}, wrong about {wrong:?}",
                case.name,
                case.certainty,
                case.named,
                case.earlier.len()
            );
        }
    }
    let all: Vec<&Case> = cases.iter().collect();
    let chapters: BTreeSet<&str> = all.iter().filter_map(|case| case.name.split('/').next()).collect();
    println!("chapters: {chapters:?}");
    let why = score("why", &all, |case| case.named.clone());
    score("why, if replaceable faults count as named", &all, |case| &case.named | &case.replaceable);
    let verified = |case: &&Case| matches!(case.certainty, Certainty::Verified | Certainty::NeedsNone);
    println!("runs without a guess and without untried faults: {}", Share::from_results(all.iter().map(verified)));
    let (nemesis, written): (Vec<&Case>, Vec<&Case>) = all.iter().partition(|case| case.is_nemesis);
    score("why, only runs with a nemesis", &nemesis, |case| case.named.clone());
    let stay = |cases: &[&Case]| Share::from_results(cases.iter().filter_map(|case| case.names_stay));
    println!(
        "the same faults are named without another: {} by hand, {} by a nemesis",
        stay(&written),
        stay(&nemesis)
    );
    let bad = [
        score("all earlier faults", &all, |case| case.earlier.iter().copied().collect()),
        score("the last fault", &all, |case| case.earlier.last().copied().into_iter().collect()),
        score("no fault", &all, |_| Named::new()),
    ];
    assert!(
        all.len() >= if all_cases() { 200 } else { 30 } && chapters.len() >= 8,
        "{} runs of {chapters:?}",
        all.len()
    );
    assert!(why.reaches(95), "{why}");
    assert!(
        stay(&written).reaches(90) && (!with_nemesis || stay(&nemesis).reaches(60)),
        "the explanation depends on faults that it does not name"
    );
    assert!(bad.iter().all(|share| !share.reaches(95)), "the test accepts a bad explainer");
}

mod soak {
    use super::*;

    #[test]
    #[ignore = "slow"]
    fn the_named_faults_of_a_nemesis_change_the_outcome() {
        check_named_faults(true);
    }
}
