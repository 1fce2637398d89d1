//! Turns a suspicious run into a find. Only the ordinary run of the written scenario counts, so a find always repeats.

use super::generation::Walked;
use super::model::{ANY, Model, link};
use super::plan::{Decision, Plan, Planned};
use super::workload::{awaits_condition, is_open_ended};
use super::{Counterexample, Draws};
use crate::coverage::IdleHandlers;
use crate::failure::{EndedRun, Purpose, Repeatable, is_endless};
use crate::shrink::{Goal, Keep, counted_events};
use pessimist_check::{Claim, Later, Ruling};
use pessimist_kernel::{Action, Link, MessageAction, Pattern, Rule, Trigger};
use pessimist_node::{Cluster, NodeId, SimSpan, SimTime, SortedMap, SortedSet};
use pessimist_scenario::{Arrival, Failure, Registry, Runner, Scenario};
use rand_chacha::rand_core::SeedableRng;
use std::sync::{Arc, Mutex};

/// Number of delays among which the longest counts as a link's limit. Our choice: many laws have no limit of their own.
const SAMPLES: usize = 10_000;

/// A scenario whose run fails.
#[derive(Debug)]
pub struct Find {
    pub counterexample: Counterexample,
    pub scenario: Scenario,
    /// `None` if the protocol's code fails.
    pub goal: Option<Goal>,
    /// The parts that shrinking must keep.
    pub keep: Keep,
    /// If the run needs late messages, the longest usual delay on the link of the latest one.
    pub(super) exceeded_delay: Option<SimSpan>,
}

impl Find {
    /// Says that the `short` form of this run relies on a late message, if it does. Shrinking may have removed them all.
    pub fn late_note(&self, short: &Scenario) -> Option<String> {
        let exceeded = self.exceeded_delay?;
        let finding = if short.plan.schedule.is_some() {
            format!(
                "this run is a list of steps without times, so a message can be later than the scenario's network allows ({exceeded})."
            )
        } else {
            let limit = short.plan.rules.iter().find_map(|rule| self.limit_exceeded_by(rule, &short.plan.cluster))?;
            format!(
                "this run needs a message that is later than the scenario's network allows ({limit}). Other runs may fail without one."
            )
        };

        Some(format!(
            "{finding} If your protocol relies on bounded delays, add hunt: (delays: Bounded) to the scenario."
        ))
    }

    /// Returns the longest usual delay of a link, if a rule of the short run lets a message on that link take longer.
    fn limit_exceeded_by(&self, rule: &Rule, short_cluster: &Cluster) -> Option<SimSpan> {
        let Action::Message(MessageAction::Arrive(delay)) = rule.action else { return None };
        let Trigger::On { pattern: Pattern::Message(message), .. } = &rule.trigger else { return None };

        // Shrinking can remove nodes and change delays, so the link is that of the found scenario.
        let plan = &self.scenario.plan;
        let in_found = |node: Option<NodeId>| plan.cluster.find(short_cluster.name(node?));
        let ends = in_found(message.from).zip(in_found(message.to));
        let limit = longest_delay(ends.map_or(&plan.link, |(from, to)| link(plan, from, to)));
        (delay > limit).then_some(limit)
    }
}

/// Says whether a run may miss a claim. The second argument tells whether more time may have been enough.
type Excuse<'a> = dyn FnMut(&Claim, &dyn Fn() -> bool) -> bool + 'a;

pub struct Confirmation<'a> {
    pub registry: &'a Registry,
    pub scenario: &'a Scenario,
    pub model: &'a Arc<Model>,
    /// A calm end goes on after the scenario's time, so it may call handlers that no other run calls.
    pub idle_handlers: &'a IdleHandlers,
    /// The indexes of the expectations that some run has missed while its nodes still waited for a timer or a message.
    pub still_waiting: &'a Mutex<SortedSet<usize>>,
}

impl Confirmation<'_> {
    /// Runs the scenario of a plan. Returns the number of its events, and its failure.
    pub fn run(&self, plan: Plan) -> (u64, Option<Find>) {
        let Some((&Planned::Calm(time), faults)) = plan.faults.split_last() else {
            return self.run_for(Purpose::Unfinished, plan);
        };
        let under_load = Plan { seed: plan.seed, faults: [faults, &[Planned::CalmUnderLoad(time)]].concat() };

        let mut events_under_load = 0;
        let mut holds_under_load = |claim: &Claim| {
            let (events, is_missed) = self.misses(&under_load, claim).unwrap_or((0, true));
            events_under_load += events;
            !is_missed
        };
        let mut is_excused = |claim: &Claim, is_too_short: &dyn Fn() -> bool| {
            (self.may_need_operations(claim) && holds_under_load(claim)) || is_too_short()
        };
        let (events, find) = self.run_with_excuses(Purpose::Hunt, plan, &mut is_excused);
        (events + events_under_load, find)
    }

    /// Returns the scenario of a plan, and its runner; `None` if a calm end exceeds the longest time that a scenario may have.
    pub fn prepare(&self, plan: &Plan) -> Option<(Scenario, Box<dyn Runner>)> {
        let scenario = plan.scenario(self.scenario).ok()?;
        let runner = self.registry.prepare(&scenario).ok()?;
        Some((scenario, runner))
    }

    /// Returns whether a claim may wait for operations that a calm end has stopped.
    fn may_need_operations(&self, claim: &Claim) -> bool {
        awaits_condition(claim) && is_open_ended(self.scenario)
    }

    /// Returns the events of a plan's run, and whether it misses a claim; `None` if the protocol's code fails.
    fn misses(&self, plan: &Plan, claim: &Claim) -> Option<(u64, bool)> {
        let (_, runner) = self.prepare(plan)?;
        let run = runner.judge(plan.seed).ok()?;
        let ruling = Purpose::Hunt.ruling(claim, &run.judge, run.end);
        Some((counted_events(&*runner, &run.judge, run.events).into(), ruling == Ruling::Broken))
    }

    pub fn run_for(&self, purpose: Purpose, plan: Plan) -> (u64, Option<Find>) {
        self.run_with_excuses(purpose, plan, &mut |_, _| false)
    }

    fn run_with_excuses(&self, purpose: Purpose, plan: Plan, is_excused: &mut Excuse<'_>) -> (u64, Option<Find>) {
        let Some((scenario, runner)) = self.prepare(&plan) else { return (0, None) };
        let runner = runner.noting_handlers();

        let (events, failure) = match runner.judge(plan.seed) {
            Ok(run) => {
                self.idle_handlers.add(&run.judge);
                let purpose = if is_endless(run.over) { Purpose::Unfinished } else { purpose };
                let repeatable = Repeatable { scenario: &scenario, runner: &*runner, seed: plan.seed };
                let mut is_excused =
                    |claim: &Claim| is_excused(claim, &|| self.is_too_short(repeatable, claim, (&run).into()));

                let failure = purpose.failure_unless(&scenario, &run.judge, run.end, &mut is_excused);
                let told = failure.map(|it| (it.goal(&scenario, &run.judge), it.headline(&scenario, &run)));
                (counted_events(&*runner, &run.judge, run.events), told)
            }
            Err(failure @ Failure::Panicked(_)) => (0, Some((None, failure.to_string()))),
            Err(_) => (0, None),
        };
        let find = failure.map(|(goal, what)| {
            let promise = if let Some(Goal::Broken(property)) = goal { Some(property) } else { None };
            Find {
                counterexample: Counterexample { plan, promise, what },
                scenario,
                goal,
                keep: Keep::default(),
                exceeded_delay: None,
            }
        });
        (events.into(), find)
    }

    /// Returns whether a longer run meets a missed claim, or still may. In the second case, the hunt has no verdict on that claim.
    fn is_too_short(&self, repeatable: Repeatable<'_>, claim: &Claim, run: EndedRun<'_>) -> bool {
        let later = repeatable.later_result(claim, run);
        if later == Some(Later::Open) {
            let index = repeatable.scenario.expect.iter().position(|expectation| expectation.claim == *claim);
            self.still_waiting.lock().expect("no judge panics").extend(index);
        }
        later.is_some()
    }

    /// Repeats a walk as a scenario.
    pub fn repeat(&self, walked: &Walked) -> (u64, Option<Find>) {
        self.with_end(walked, &[Planned::Stop(walked.end)])
    }

    /// Returns the plan whose run is this walk, and then goes on without further faults until this time.
    pub fn plan_until(&self, walked: &Walked, until: SimTime) -> Plan {
        self.plan(walked, &walked.notes.decisions(walked.end), &[Planned::Stop(until)])
    }

    /// Continues a walk without further faults. It gets more time than its scenario has only if it needs that.
    pub fn end_calmly(&self, walked: &Walked) -> (u64, Option<Find>) {
        let until = self.scenario.plan.until;
        let (events, suspicion) = self.run_for(Purpose::Hunt, self.plan_until(walked, until));
        let (more, find) =
            suspicion.map_or((0, None), |_| self.with_end(walked, &[Planned::Stop(until), Planned::Calm(until)]));
        (events + more, find)
    }

    fn with_end(&self, walked: &Walked, end: &[Planned]) -> (u64, Option<Find>) {
        let run = |decisions: &[Decision]| self.run(self.plan(walked, decisions, end));
        let decisions = walked.notes.decisions(walked.end);
        let (events, find) = run(&decisions);
        let find = find.map(|find| self.without_late_messages(find, &decisions, &|changed| run(changed).1));
        (events, find)
    }

    fn plan(&self, walked: &Walked, decisions: &[Decision], end: &[Planned]) -> Plan {
        let faults = decisions.iter().map(|decision| decision.planned(self.model, &self.scenario.plan.cluster));
        Plan { seed: walked.seed, faults: faults.chain(end.iter().cloned()).collect() }
    }

    /// Tries the run with all late messages in time, and with them lost. If it then passes, the find remembers that it needs them.
    fn without_late_messages(
        &self,
        find: Find,
        decisions: &[Decision],
        run: &dyn Fn(&[Decision]) -> Option<Find>,
    ) -> Find {
        let mut limits = SortedMap::new();
        let mut limit = |Arrival { from, to, .. }: &Arrival| {
            // Most pairs of nodes share the default link.
            let own_link = Some((*from, *to)).filter(|pair| self.scenario.plan.links.contains_key(pair));
            *limits.entry(own_link).or_insert_with(|| longest_delay(link(&self.scenario.plan, *from, *to)))
        };
        let mut late = Vec::new();
        let mut others = Vec::new();
        for decision in decisions {
            match decision {
                Decision::Message(message, MessageAction::Arrive(delay)) if *delay > limit(message) => {
                    late.push((*delay, *message))
                }
                _ => others.push(decision.clone()),
            }
        }
        let Some((_, latest)) = late.iter().max_by_key(|(delay, _)| *delay) else { return find };

        let can_be_lost = |message: &Arrival| {
            self.model.losses.iter().any(|loss| loss.covers(message) && self.model.budgets[loss.budget] == ANY)
        };
        let losses = late
            .iter()
            .filter(|(_, message)| can_be_lost(message))
            .map(|(_, message)| Decision::Message(*message, MessageAction::Drop));
        let with_losses = others.iter().cloned().chain(losses).collect();
        let timely = [others, with_losses]
            .into_iter()
            .find_map(|changed| run(&changed).filter(|other| other.goal == find.goal));
        timely.unwrap_or(Find { exceeded_delay: Some(limit(latest)), ..find })
    }
}

/// Returns the longest delay of a link, rounded up to two digits.
fn longest_delay(link: &Link) -> SimSpan {
    let mut draws = Draws::seed_from_u64(0);
    let longest = (0..SAMPLES).map(|_| link.delay.draw(&mut draws).0).fold(1, u64::max);
    // A reordered message gets three delays.
    let longest = longest.min(u64::MAX / 4) * if link.reorder_ppm > 0 { 3 } else { 1 };
    SimSpan(longest.next_multiple_of(10u64.pow(longest.ilog10().saturating_sub(1))))
}
