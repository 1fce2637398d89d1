//! Runs a scenario with one type of node.

use super::branches;
use super::ending::Ended;
use super::formulas::{NameCheck, Observer, WithConditions};
use super::handlers::Handlers;
use super::live::{Live, LiveRun};
use super::model::Model;
use super::protocol_info::ProtocolInfo;
use super::runner::{CheckedRun, Failure, Progress, RecordedRun, Runner, Sealed};
use super::running::{Quick, Running, Turns};
use super::scripts::Scripts;
use super::session::Session;
use super::simulated_session::Run;
use super::steered::{Steered, SteeredRun};
use super::turns::Resume;
use super::watchers::{Beside, Watchers};
use crate::Exploration;
use pessimist_check::watch::{Goal, Wanted, Watch};
use pessimist_check::{Claim, Coverage, Feature, Guaranteed, Judge};
use pessimist_condition::Condition;
use pessimist_kernel::search::{Bounds, Machines, NoSpace, Space};
use pessimist_kernel::{CalmSettings, Parts, Plan};
use pessimist_node::{
    Contract, Erased, ErasedConfig, EventId, Exclusion, Kinds, Node, RuleBox, SimTime, with_words, words_of,
};
use pessimist_trace::Lines;
use std::sync::Arc;

/// A plan and a configuration for one node type.
pub(super) struct Prepared<N: Node> {
    pub plan: Plan,
    pub config: N::Config,
    protocol: Arc<ProtocolInfo>,
    quick: Option<(Quick, ErasedConfig)>,
    turns: Option<(Turns, ErasedConfig)>,
    claims: Claims,
    names: NameCheck,
    /// Whether judged and steered runs note the handlers that they never call.
    notes_handlers: bool,
}

/// The parts of a scenario's claims that observers must know before a run.
#[derive(Clone, Debug, Default)]
pub struct Claims {
    pub conditions: Vec<Arc<Condition>>,
    pub expected: Vec<Claim>,
    /// The boxes of rules that the protocol follows, and the properties that they guarantee.
    pub contracts: Vec<Contract>,
    pub guaranteed: Guaranteed,
    /// The boxes whose rules the protocol's handlers declare.
    pub rule_boxes: Vec<&'static RuleBox>,
    /// The conditions that must never be false in a search.
    pub invariants: Vec<Arc<Condition>>,
    /// The conditions that some run of a search must reach.
    pub goals: Vec<Arc<Condition>>,
    /// Whether a claim is about the size of messages.
    pub measures_bytes: bool,
    /// Whether the rules for Maelstrom's nodes apply.
    pub is_maelstrom: bool,
    pub is_regression_test: bool,
    /// Whether formulas see every message that was sent as still on its way.
    pub keeps_messages: bool,
    /// The handlers that coverage looks for.
    pub handlers: Handlers,
}

impl Claims {
    /// Returns the conditions that fail in a run, each after the event that makes it false.
    fn false_conditions(&self, judge: &Judge, end: SimTime) -> Vec<(EventId, Claim)> {
        let failed = |claim: &Claim| {
            // A shrunk scenario expects its failure.
            let claim = if let Claim::Not(inner) = claim { inner } else { claim };
            Some((judge.deciding_event(claim, end)?, claim.clone()))
        };
        self.expected.iter().filter_map(failed).collect()
    }
}

pub fn runner<N: Node>(plan: &Plan, config: N::Config) -> Box<dyn Runner> {
    runner_with::<N>(plan, config, Claims::default(), None)
}

/// Like [`runner`], but its judge follows the conditions of these claims.
pub(super) fn runner_with<N: Node>(
    plan: &Plan,
    config: N::Config,
    claims: Claims,
    names: Option<NameCheck>,
) -> Box<dyn Runner> {
    let (plan, messages) = (plan.clone(), N::Msg::kinds());
    let names = names.unwrap_or_else(|| NameCheck::new(messages.clone()));
    let protocol = Arc::new(ProtocolInfo::new::<N>(&config, &plan.cluster, &claims, messages, Vec::new()));
    Box::new(Prepared::<N> { plan, config, protocol, quick: None, turns: None, claims, names, notes_handlers: false })
}

/// Returns a runner for a protocol whose type is erased. This function is not generic, so that the simulator is
/// compiled here and not in each crate that adds a protocol.
pub fn erased(
    plan: Plan,
    config: ErasedConfig,
    messages: Vec<&'static str>,
    quick: Option<Quick>,
    turns: Option<Turns>,
    claims: Claims,
    exclusions: Vec<Exclusion>,
) -> Box<dyn Runner> {
    let quick = quick.map(|quick| (quick, config.clone()));
    let turns = turns.map(|turns| (turns, config.clone()));
    let mut names = NameCheck::new(messages.clone());
    names.only_fields = claims.is_regression_test;

    let protocol = Arc::new(ProtocolInfo::new::<Erased>(&config, &plan.cluster, &claims, messages, exclusions));
    let plan = Plan { checked_seed: Some(plan.seed), ..plan };
    Box::new(Prepared::<Erased> { plan, config, protocol, quick, turns, claims, names, notes_handlers: false })
}

impl<N: Node> Prepared<N> {
    fn plan(&self, seed: u64) -> Arc<Plan> {
        Arc::new(Plan { seed, ..self.plan.clone() })
    }

    fn with_plan(&self, plan: Plan) -> Self {
        Prepared {
            plan,
            config: self.config.clone(),
            protocol: self.protocol.clone(),
            quick: self.quick.clone(),
            turns: self.turns.clone(),
            claims: self.claims.clone(),
            names: self.names.clone(),
            notes_handlers: self.notes_handlers,
        }
    }

    pub fn watchers(&self, beside: Beside) -> Watchers {
        let Claims { conditions, expected, keeps_messages, .. } = &self.claims;

        let mut judge = Judge::new(self.plan.cluster.clone()).following(conditions);
        judge.set_maelstrom_rules(self.claims.is_maelstrom);
        judge.set_guaranteed(self.claims.guaranteed.clone());
        if self.claims.measures_bytes {
            judge = judge.measuring_bytes();
        }

        let mut watchers = Watchers { witness: (judge, beside), formulas: None };
        let formulas: Vec<_> = conditions.iter().filter(|it| it.reads_states()).cloned().collect();
        if !formulas.is_empty() {
            let observer = Observer::new(&self.plan.cluster, formulas, *keeps_messages).for_claims(expected);
            watchers.formulas = Some((observer, self.names.clone()));
        }
        watchers
    }

    /// Returns the second observer of a run that is only judged.
    fn beside_judge(&self) -> Beside {
        if self.notes_handlers { Beside::Handlers(self.claims.handlers.clone()) } else { Beside::Nobody }
    }

    fn start(&self, seed: u64) -> Running<N> {
        Running::new(self.plan(seed), &self.config, self.watchers(self.beside_judge()))
    }

    fn record(
        &self,
        seed: u64,
        lines: Lines,
        beside: Beside,
        progress: &mut Progress<'_>,
    ) -> Result<(Run<N>, Ended), Failure> {
        let mut trace_of = |plan| Ok(Run::<N>::new(plan, &self.config, Lines::None)?.trace().clone());
        let plan = branches::placed(self.plan(seed), &mut trace_of)?;

        let running = Running::new(plan, &self.config, self.watchers(beside));
        let (mut run, ended) = Run::record(running, self.names.clone(), lines, progress)?;
        run.claims = self.claims.clone();
        run.false_conditions = self.claims.false_conditions(&ended.run.judge, ended.run.end);
        Ok((run, ended))
    }
}

impl<N: Node> Sealed for Prepared<N> {}

impl<N: Node> Runner for Prepared<N> {
    fn protocol(&self) -> &ProtocolInfo {
        &self.protocol
    }

    fn judge(&self, seed: u64) -> Result<CheckedRun, Failure> {
        Ok(self.watch(seed, self.beside_judge())?.run)
    }

    fn watch(&self, seed: u64, beside: Beside) -> Result<Ended, Failure> {
        // Only a trace shows whether each branch begins at its event.
        if branches::expects_events(&self.plan) {
            let (run, ended) = self.record(seed, Lines::None, beside, &mut |_, _| true)?;
            return run.panic().map_or(Ok(ended), |panic| Err(panic.as_failure()));
        }

        match (&self.quick, self.watchers(beside)) {
            (Some((quick, config)), Watchers { witness, formulas: None }) => quick(self.plan(seed), config, witness),
            (_, watchers) => Running::<N>::new(self.plan(seed), &self.config, watchers).run_to_end(),
        }
    }

    fn cover(&self, seed: u64) -> Result<(CheckedRun, Vec<Feature>), Failure> {
        let coverage = (Coverage::new(self.plan.cluster.clone()), self.claims.handlers.clone());
        let Ended { run, beside } = self.watch(seed, Beside::Coverage(Box::new(coverage)))?;
        let Beside::Coverage(coverage) = beside else { unreachable!("a run keeps its observer") };
        Ok((run, coverage.0.features()))
    }

    fn open_to_panic(&self, seed: u64, lines: Lines, progress: &mut Progress<'_>) -> Result<RecordedRun, Failure> {
        let (run, ended) = self.record(seed, lines, Beside::Nobody, progress)?;
        Ok(RecordedRun { session: Box::new(run), judge: ended.run.judge })
    }

    fn begin(&self, seed: u64) -> Option<Resume> {
        let (begin, config) = self.turns.as_ref().filter(|_| !branches::expects_events(&self.plan))?;
        Some(begin(self.plan(seed), config, self.watchers(self.beside_judge())))
    }

    fn live(&self, seed: u64) -> Box<dyn LiveRun> {
        Box::new(Live::new(self.start(seed)))
    }

    fn steered(&self, seed: u64) -> Box<dyn SteeredRun> {
        Box::new(Steered::new(self.start(seed)))
    }

    fn judge_calmly(&self, seed: u64, last: EventId, end: CalmSettings, only_end: bool) -> Option<CheckedRun> {
        let mut running = self.start(seed);
        running.follows_formulas = !only_end;
        running.advance(&mut (), |world| world.events() > last.0).ok()?;

        running.calm(end);
        Some(running.run_to_end().ok()?.run)
    }

    fn scripts(&self) -> &dyn Scripts {
        self
    }

    fn space(&self, bounds: &Bounds, wanted: &Wanted) -> Result<Box<dyn Space>, NoSpace> {
        let invariants = self.claims.invariants.iter().enumerate();
        let mut conditions: Vec<_> =
            invariants.map(|(index, it)| (Exploration::invariant(index), it.clone())).collect();
        for (index, goal) in wanted.sometimes.iter().enumerate() {
            if let Goal::Meets(condition) = goal {
                conditions.push((wanted.sometimes(index), self.claims.goals[*condition].clone()));
            }
        }
        for (_, condition) in &mut conditions {
            *condition = self.names.for_search::<N>(condition, &self.plan, &self.config);
        }

        let unmarked: Vec<_> = conditions.iter().map(|(_, condition)| condition.clone()).collect();
        let watch = Watch::new(&self.plan.cluster, wanted.clone()).with_conditions(&self.plan.cluster, &unmarked);
        let space = Machines::<N, Watch>::new(&self.plan, self.config.clone(), bounds.clone(), watch)?;
        let invariants = self.claims.invariants.len();
        Ok(WithConditions::around(space, conditions, invariants, (&self.plan, &self.config), &self.names))
    }

    fn model(&self, bounds: &Bounds) -> Result<Box<dyn Model>, NoSpace> {
        Ok(Box::new(Parts::<N>::new(&self.plan, self.config.clone(), bounds.clone())?))
    }

    fn noting_handlers(&self) -> Box<dyn Runner> {
        Box::new(Prepared::<N> { notes_handlers: true, ..self.with_plan(self.plan.clone()) })
    }

    fn replanned(&self, plan: Plan) -> Box<dyn Runner> {
        // The registry may have added the protocol's own words, which the plan of a scenario lacks.
        let cluster = with_words(&plan.cluster, words_of(&self.plan.cluster).clone());
        // A schedule is short, and often repeats what a search has found.
        let checked_seed = plan.schedule.is_some().then_some(plan.seed);
        Box::new(self.with_plan(Plan { cluster, checked_seed, ..plan }))
    }

    fn checking_copies(&self, seed: u64) -> Box<dyn Runner> {
        Box::new(self.with_plan(Plan { checked_seed: Some(seed), ..self.plan.clone() }))
    }
}
