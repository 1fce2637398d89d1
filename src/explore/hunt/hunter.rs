//! The loop of a hunt. It shares the events among three kinds of runs:
//!
//! - Walks from rare states, which find deep bugs of safety. A blind hunt looks at no state, and begins each walk with a new run.
//! - Walks with a [calm end](super::calm_ends), which check liveness too.
//! - The scenario's own runs with other seeds, so that a hunt finds what a sweep finds.

use super::archive::Archive;
use super::calm_ends::{Account, CalmEnds, Rest};
use super::find::{Confirmation, Find};
use super::generation::{Generation, Start, Walked};
use super::goals::Goals;
use super::livelocks::Livelocks;
use super::model::Model;
use super::plan::{Plan, Planned, SEEDS, is_checked, with_ending_calls};
use super::targets::{Fates, Targets};
use super::workload::can_end_early;
use super::{Draws, GENERATION, Hunt, Hunted, Tuning};
use crate::coverage::IdleHandlers;
use crate::failure::{Grounds, Purpose, is_endless, leader_note};
use crate::first_failure::judge_in_turns;
use crate::shrink::{Keep, counted_events};
use crate::sweep::Trouble;
use pessimist_check::{Claim, Guaranteed, State, TRUE_FROM_START};
use pessimist_node::{HandlerFailure, SortedMap};
use pessimist_scenario::{CheckedRun, Failure, Registry, Runner, Scenario};
use rand::RngExt;
use rand_chacha::rand_core::SeedableRng;
use std::cell::LazyCell;
use std::sync::{Arc, Mutex};

/// The events of walks, as a multiple of those of the scenario's own runs: our choice.
const WALKS_TO_SEEDS: u64 = 8;

/// The number of walks of which one begins a new run: our choice.
const NEW_RUNS: u32 = 8;

/// Like [`hunt`](super::hunt()), for a benchmark that switches mechanisms off.
pub fn hunt_with_tuning(
    registry: &Registry,
    (scenario, runner): (&Scenario, &dyn Runner),
    hunt: Hunt,
    tuning: Tuning,
    most_events: u64,
    ask: &(dyn Fn() -> bool + Sync),
) -> Result<Hunted, Trouble> {
    let scenario = &with_ending_calls(scenario);
    let model = Arc::new(Model::from_scenario(scenario));
    let (checked, unchecked): (Vec<usize>, Vec<usize>) =
        (0..scenario.expect.len()).partition(|index| is_checked(&scenario.expect[*index], scenario, &model));
    // If no expectation can be checked, the user should learn that soon.
    let is_pointless = checked.is_empty() && !unchecked.is_empty();
    let hunt = if is_pointless { Hunt { runs: hunt.runs.min(GENERATION), ..hunt } } else { hunt };
    let without_faults = || Plan { seed: 0, faults: vec![Planned::Stop(scenario.plan.until)] };
    let bare = without_faults().scenario(scenario);
    let bare = bare.and_then(|bare| Ok((registry.prepare(&bare)?, bare)));
    let (bare_runner, bare) = bare.map_err(|mistake| {
        let message = format!("the hunt cannot move this scenario's faults: {mistake}");
        Trouble::Failed(Failure::Panicked(HandlerFailure::Panic(message)))
    })?;
    let at_end = checked.iter().map(|index| &scenario.expect[*index].claim);
    let guarantees = guarantees_to_check(scenario, runner, &model);
    let at_end: Vec<&Claim> = at_end.chain(&guarantees).filter(|claim| !Purpose::Unfinished.checks(claim)).collect();

    let bare_runner = bare_runner.noting_handlers();
    let noting_runner = runner.noting_handlers();
    let runner = &*noting_runner;
    let idle_handlers = IdleHandlers::default();
    let still_waiting = Mutex::default();

    let confirmation = Confirmation {
        registry,
        scenario,
        model: &model,
        idle_handlers: &idle_handlers,
        still_waiting: &still_waiting,
    };
    let tuning = Tuning { ends_workload: tuning.ends_workload && can_end_early(&confirmation), ..tuning };
    let mut hunter = Hunter {
        livelocks: Livelocks::from_claims(&at_end),
        calm_ends: CalmEnds::new(at_end, tuning),
        confirmation,
        bare: &bare,
        bare_runner: &*bare_runner,
        hunt,
        tuning,
        ask,
        draws: Draws::seed_from_u64(hunt.seed),
        archive: Arc::new(Archive::new(hunt.seed)),
        grounds: Mutex::new(Grounds::new(scenario, Purpose::Hunt)),
        goals: Goals::from_scenario(scenario),
        targets: Targets::new(scenario, &model),
        spent: Spent::default(),
        hunted: Hunted { unchecked, ..Hunted::default() },
    };
    // A program checks its copies only with the seed of its scenario, and such a hunt has only walks.
    if model.down.is_some() && bare_runner.judge(bare.plan.seed).is_err() {
        hunter.keep(hunter.confirmation.run(without_faults()));
    }
    while hunter.goes_on() && hunter.hunted.events < most_events {
        // The scenario's own crashes know no limit of nodes.
        if model.down.is_none() && hunter.spent.seeds * WALKS_TO_SEEDS <= hunter.spent.walks {
            hunter.try_seeds(runner)?;
        } else {
            hunter.walk()?;
        }
    }

    let Hunter { mut hunted, grounds, goals, targets, archive, .. } = hunter;
    // To free the states takes a tenth of a short hunt, so the result does not wait for that. Without threads, this drops the closure.
    _ = std::thread::Builder::new().spawn(move || drop(archive));

    if hunted.find.is_none() {
        let grounds = grounds.lock().expect("no judge panics");
        hunted.still_waiting = still_waiting.lock().expect("no judge panics").iter().copied().collect();
        hunted.doubts = grounds.doubts().to_vec();

        hunted.lacks = checked.iter().filter_map(|index| Some((*index, grounds.lack(*index)?.to_owned()))).collect();
        hunted.lacks.extend(goals_without_a_verdict(scenario, runner, &checked));
        let is_unjudged = |index: &usize| {
            let has_lack = hunted.lacks.iter().any(|(other, _)| other == index);
            has_lack || grounds.unjudged().contains(index) || hunted.still_waiting.contains(index)
        };
        hunted.unjudged = checked.iter().copied().filter(is_unjudged).collect();
        hunted.judged = checked.into_iter().filter(|index| !hunted.unjudged.contains(index)).collect();
        hunted.idle_handlers = idle_handlers.names();
        hunted.unreached_goals = goals.unreached;
        if !hunted.is_interrupted {
            hunted.missing_faults = targets.into_missing(runner);
        }
    }
    Ok(hunted)
}

/// Returns the goals that are true from the start, each with that reason. Only the scenario's own run shows them, because most runs of
/// a hunt look at a goal only at their end.
fn goals_without_a_verdict(scenario: &Scenario, runner: &dyn Runner, checked: &[usize]) -> Vec<(usize, String)> {
    let run = LazyCell::new(|| runner.judge(scenario.plan.seed).ok());
    let is_true_at_once = |index: &&usize| match &scenario.expect[**index].claim {
        Claim::Eventually { that: State::Meets(goal), after: None, .. } => {
            run.as_ref().is_some_and(|run| run.judge.is_true_from_start(goal))
        }
        _ => false,
    };
    checked.iter().filter(is_true_at_once).map(|index| (*index, TRUE_FROM_START.to_owned())).collect()
}

/// Returns the protocol's guarantees about the end of a run, if the scenario expects nothing and its faults can end.
fn guarantees_to_check(scenario: &Scenario, runner: &dyn Runner, model: &Model) -> Vec<Claim> {
    if !scenario.expect.is_empty() || !model.can_become_calm() {
        return Vec::new();
    }
    Guaranteed::from_contracts(&runner.protocol().contracts).of_the_end().map(Claim::Holds).collect()
}

struct Hunter<'a> {
    confirmation: Confirmation<'a>,
    hunt: Hunt,
    tuning: Tuning,
    ask: &'a (dyn Fn() -> bool + Sync),
    /// The scenario without the faults that walks cause.
    bare: &'a Scenario,
    bare_runner: &'a dyn Runner,
    calm_ends: CalmEnds<'a>,
    livelocks: Livelocks<'a>,
    draws: Draws,
    archive: Arc<Archive>,
    grounds: Mutex<Grounds>,
    goals: Goals,
    targets: Targets<'a>,
    spent: Spent,
    hunted: Hunted,
}

/// The events of each kind of run so far.
#[derive(Default)]
struct Spent {
    walks: u64,
    seeds: u64,
    /// The number of the scenario's own runs.
    own_runs: u64,
}

/// The first judgement of a run.
#[derive(Default)]
struct Judged {
    /// Whether it breaks safety, or the protocol's code fails.
    fails: bool,
    /// The claims that it misses, among those that need a calm end.
    missed: Vec<Account>,
    fates: Fates,
    leader_note: Option<String>,
    trouble: Option<Trouble>,
}

impl Hunter<'_> {
    fn goes_on(&self) -> bool {
        self.hunted.runs < self.hunt.runs.max(1) && !self.is_over()
    }

    fn is_over(&self) -> bool {
        self.hunted.find.is_some() || self.hunted.is_interrupted
    }

    fn runs_left(&self) -> u64 {
        self.hunt.runs.max(1) - self.hunted.runs
    }

    /// Runs the scenario with its own faults: first with its own seed, and then with growing numbers of others.
    fn try_seeds(&mut self, runner: &dyn Runner) -> Result<(), Trouble> {
        let scenario = self.confirmation.scenario;
        let count = (self.spent.own_runs / 2).clamp(1, GENERATION).min(self.runs_left());
        let first = if self.spent.own_runs == 0 { scenario.plan.seed } else { self.draws.random_range(0..SEEDS) };
        let results = Mutex::new(SortedMap::new());
        judge_in_turns(runner, count, &|number| first + number, &|number, run| {
            let events = run.as_ref().map_or(0, |run| counted_events(runner, &run.judge, run.events));
            let judged = self.judge(scenario, run);
            let is_hopeless = judged.trouble.is_some();
            results.lock().expect("no judge panics").insert(number, (judged, u64::from(events)));
            is_hopeless
        });

        for (number, (judged, events)) in results.into_inner().expect("no judge panics") {
            self.spent.own_runs += 1;
            self.spent.seeds += events.max(1);
            self.targets.add_own_run(&judged.fates);
            let is_stuck = judged.missed.iter().any(|it| matches!(it, Account::Missed(_)));
            let fails = self.count(judged, events)?;
            if !fails {
                self.look_for_goals(|_| Plan { seed: first + number, faults: Vec::new() });
            }
            if fails || is_stuck {
                let faults = if fails { Vec::new() } else { vec![Planned::Calm(scenario.plan.until)] };
                self.spent.seeds += self.keep(self.confirmation.run(Plan { seed: first + number, faults }));
            }
            self.look_for_livelock(|_| Plan { seed: first + number, faults: Vec::new() });
            if !self.goes_on() {
                break;
            }
        }
        Ok(())
    }

    /// Runs a generation of walks, and learns from them.
    fn walk(&mut self) -> Result<(), Trouble> {
        let is_guided = self.hunt.guided && self.can_copy_runs();
        let count = if is_guided { GENERATION } else { GENERATION / 8 };
        let starts: Vec<Start> = (0..count.min(self.runs_left())).map(|_| self.start(is_guided)).collect();

        let mut rests = Vec::new();
        for (mut walked, mut judged) in self.run(&starts, is_guided) {
            self.add_targets(&walked, &judged);
            let missed = std::mem::take(&mut judged.missed);
            let fails = self.count(judged, walked.events)?;
            self.learn(&mut walked);
            if !fails {
                self.look_for_goals(|confirmation| confirmation.plan_until(&walked, walked.end));
            }
            if fails {
                self.keep(self.confirmation.repeat(&walked));
            } else if let Some(account) = self.calm_ends.account_for(&missed, self.spent.walks) {
                let model = self.confirmation.model;
                match walked.last.take() {
                    Some(last) => rests.push(self.calm_ends.first_rest(last, account, model, &mut self.draws)),
                    None => self.end_calmly(&walked, account),
                }
            }
            self.look_for_livelock(|confirmation| confirmation.plan_until(&walked, confirmation.scenario.plan.until));
            if !self.goes_on() {
                break;
            }
        }

        while !rests.is_empty() && !self.is_over() {
            rests = self.rest(&rests)?;
        }
        if self.archive.is_full() {
            self.archive = Arc::new(Archive::new(self.draws.random()));
        }
        Ok(())
    }

    /// Lets runs rest, and returns the rests that must follow.
    fn rest(&mut self, rests: &[Rest]) -> Result<Vec<Rest>, Trouble> {
        let starts: Vec<Start> = rests.iter().map(|rest| Start::Rest(rest.position.clone(), rest.steps)).collect();
        let mut longer = Vec::new();
        for ((mut walked, judged), rest) in self.run(&starts, false).into_iter().zip(rests) {
            self.add_targets(&walked, &judged);
            self.hunted.events += walked.events;
            self.calm_ends.charge(rest.account, walked.events);
            if judged.fails {
                // The signal that interrupts a hunt can also end the program's processes, so `count` must ask for it.
                if self.count(judged, 0)? {
                    self.keep(self.confirmation.repeat(&walked));
                }
            } else if !judged.missed.is_empty() {
                match walked.last.take().and_then(|last| rest.prolonged(last)) {
                    Some(next) => longer.push(next),
                    None => self.end_calmly(&walked, rest.account),
                }
            }
            if self.is_over() {
                break;
            }
        }
        Ok(longer)
    }

    fn add_targets(&mut self, walked: &Walked, judged: &Judged) {
        self.targets.add_walk(walked.notes.made(), self.bare.plan.rules.len(), &judged.fates);
    }

    fn end_calmly(&mut self, walked: &Walked, account: Account) {
        let events = self.keep(self.confirmation.end_calmly(walked));
        self.calm_ends.charge(account, events);
    }

    fn run(&self, starts: &[Start], is_guided: bool) -> Vec<(Walked, Judged)> {
        let generation = Generation {
            runner: self.bare_runner,
            model: self.confirmation.model,
            archive: &self.archive,
            tuning: self.tuning,
            is_guided,
            has_invariants: self.bare.expect.iter().any(|it| matches!(it.claim, Claim::Always(_))),
            can_rest: self.calm_ends.are_needed() && self.can_copy_runs(),
        };
        generation.run(starts, &|run| self.judge(self.bare, run))
    }

    /// Returns false if the nodes are processes.
    fn can_copy_runs(&self) -> bool {
        !self.bare_runner.protocol().starts_processes
    }

    fn start(&mut self, is_guided: bool) -> Start {
        let is_new = !is_guided || self.draws.random_ratio(1, NEW_RUNS);
        let kept = if is_new { None } else { exclusive(&mut self.archive).choose(&mut self.draws) };
        Start::Walk(kept, Box::new(Draws::from_rng(&mut self.draws)))
    }

    fn learn(&mut self, walked: &mut Walked) {
        self.spent.walks += walked.events.max(1);

        let new_shapes = exclusive(&mut self.archive).add(std::mem::take(&mut walked.visits));
        if new_shapes > 0 {
            self.hunted.features += new_shapes;
            self.hunted.pool += 1;
            self.hunted.last_new = self.hunted.runs;
        }
    }

    /// Looks for the goals of `sometimes` in the run of a plan, if that run belongs to the sample.
    fn look_for_goals(&mut self, plan: impl FnOnce(&Confirmation<'_>) -> Plan) {
        if self.goals.want_a_run(self.hunted.events) && !self.is_over() {
            let Confirmation { registry, scenario, .. } = self.confirmation;
            self.goals.examine(registry, scenario, &plan(&self.confirmation));
        }
    }

    /// Lets the run of a plan go on, if that run belongs to the sample.
    fn look_for_livelock(&mut self, plan: impl FnOnce(&Confirmation<'_>) -> Plan) {
        if self.livelocks.want_a_run(self.hunted.events) && !self.is_over() {
            let find = self.livelocks.examine(&self.confirmation, &plan(&self.confirmation));
            self.hunted.has_livelock = find.is_some();
            self.keep((0, find));
        }
    }

    fn judge(&self, scenario: &Scenario, result: Result<CheckedRun, Failure>) -> Judged {
        let trouble = match result {
            Ok(run) if is_endless(run.over) => Trouble::Endless(run.over, run.end),
            Ok(run) => {
                self.grounds.lock().expect("no judge panics").add(scenario, &run);
                self.confirmation.idle_handlers.add(&run.judge);
                let fails = Purpose::Unfinished.failure(scenario, &run).is_some();
                let missed = self.calm_ends.missed(&run);
                let fates = Fates::from_run(&run.judge);
                return Judged {
                    fails,
                    missed,
                    fates,
                    leader_note: leader_note(scenario, &run.judge),
                    trouble: None,
                };
            }
            Err(Failure::Panicked(_)) => return Judged { fails: true, ..Judged::default() },
            Err(failure) => Trouble::Failed(failure),
        };
        Judged { trouble: Some(trouble), ..Judged::default() }
    }

    /// Counts a run, and returns whether it fails.
    fn count(&mut self, judged: Judged, events: u64) -> Result<bool, Trouble> {
        self.hunted.runs += 1;
        self.hunted.events += events.max(1);
        self.hunted.is_interrupted = !(self.ask)();
        if let Some(note) = judged.leader_note {
            self.hunted.leader_note.get_or_insert_with(|| format!("in run {}, {note}", self.hunted.runs));
        }
        // The signal that interrupts a hunt can also end the program's processes.
        judged.trouble.map_or(Ok(judged.fails && !self.hunted.is_interrupted), Err)
    }

    /// Keeps the result of a confirmation, and returns its events.
    fn keep(&mut self, (events, find): (u64, Option<Find>)) -> u64 {
        self.hunted.events += events;
        self.hunted.find = find.map(|find| Find { keep: Keep::for_hunt_in(self.confirmation.scenario), ..find });
        events
    }
}

fn exclusive(archive: &mut Arc<Archive>) -> &mut Archive {
    Arc::get_mut(archive).expect("no walk is under way")
}
