//! Runs a scenario with one type of node.

use super::branches;
use super::formulas::{NameCheck, Observer, WithConditions};
use super::handlers::Handlers;
use super::live::{Live, LiveRun, Stepper, Watchers};
use super::model::Model;
use super::runner::{CheckedRun, Failure, Progress, RecordedRun, Runner, Sealed, caught};
use super::session::Session;
use super::simulated_session::Run;
use super::skipped::note_planned_faults;
use super::steered::{Steered, SteeredRun};
use super::turns::Resume;
use crate::Exploration;
use pessimist_check::watch::{Goal, Wanted, Watch};
use pessimist_check::{
    Claim, Coverage, Feature, Guaranteed, Judge, Measures, Meter, Traffic, deciding_event, mark_quiet,
    run_details_mut, set_guaranteed, set_maelstrom_rules, set_observed,
};
use pessimist_condition::Condition;
use pessimist_kernel::search::{Bounds, Machines, NoSpace, Space};
use pessimist_kernel::{
    Act, CalmSettings, Footprint, Parts, Plan, Script, StopReason, Taken, World, begin_calm_end, footprints,
};
use pessimist_node::{
    ClockReading, Contract, Ctx, Effect, Erased, ErasedConfig, Event, EventId, Exclusion, Fact, Kinds, LocalTime,
    Node, NodeId, RuleBox, SimSpan, SimTime, Sink, What, with_words, words_of,
};
use pessimist_trace::{Lines, Tree, tree_of};
use std::cell::RefCell;
use std::sync::Arc;

/// A plan and a configuration for one node type.
struct Prepared<N: Node> {
    plan: Plan,
    config: N::Config,
    messages: Vec<&'static str>,
    quick: Option<(Quick, ErasedConfig)>,
    turns: Option<(Turns, ErasedConfig)>,
    claims: Claims,
    names: NameCheck,
    exclusions: Vec<Exclusion>,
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
            Some((deciding_event(judge, claim, end)?, claim.clone()))
        };
        self.expected.iter().filter_map(failed).collect()
    }
}

/// The function [`ended`] for one protocol.
pub type Quick = fn(Arc<Plan>, &ErasedConfig, &mut Witness) -> Result<Ended, Failure>;

/// The function [`resumable`](super::live::resumable) for one protocol.
pub type Turns = fn(Arc<Plan>, &ErasedConfig, Watchers) -> Resume;

/// The reason for the end of a run, its time, and the number of events.
pub type Ended = (StopReason, SimTime, u32);

pub fn quick<N: Node>(plan: Arc<Plan>, config: &ErasedConfig, watch: &mut Witness) -> Result<Ended, Failure> {
    ended::<N>(plan, config.of_protocol::<N>(), watch)
}

/// Runs a plan to its end while the witness watches.
fn ended<N: Node>(plan: Arc<Plan>, config: &N::Config, watch: &mut Witness) -> Result<Ended, Failure> {
    let mut world = World::<N>::new(plan, config.clone());
    let over = caught(|| world.run(&mut (&mut *watch as &mut dyn Sink<N>)))?;
    concluded(&world, config, over, watch)
}

/// Tells the witness how a run has ended.
pub(super) fn concluded<N: Node>(
    world: &World<N>,
    config: &N::Config,
    over: StopReason,
    watch: &mut Witness,
) -> Result<Ended, Failure> {
    world.stuck().map_or(Ok(()), |stuck| Err(Failure::Stuck(stuck.clone())))?;
    note_planned_faults(world, &mut watch.0);
    read_disks(world, config, &mut watch.0);
    if over == StopReason::Quiet {
        mark_quiet(&mut watch.0);
    }
    Ok((over, world.now(), world.events()))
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
    Box::new(Prepared::<N> {
        plan,
        config,
        messages,
        quick: None,
        turns: None,
        claims,
        names,
        exclusions: Vec::new(),
        notes_handlers: false,
    })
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
    Box::new(Prepared::<Erased> {
        plan: Plan { checked_seed: Some(plan.seed), ..plan },
        config,
        messages,
        quick,
        turns,
        claims,
        names,
        exclusions,
        notes_handlers: false,
    })
}

/// The observers of a run: always a judge, and sometimes a second one. One type covers all cases, so that the code of
/// a run is compiled only once.
pub type Witness = (Judge, Beside);

pub enum Beside {
    Nobody,
    Meter(Meter),
    Traffic(Traffic),
    Coverage(Box<(Coverage, Handlers)>),
    Handlers(Handlers),
}

/// Tells the judge which handlers a run has never called, if its second observer has looked for them.
pub(super) fn note_idle_handlers((judge, beside): &mut Witness) {
    let idle = match beside {
        Beside::Coverage(coverage) => &coverage.1,
        Beside::Handlers(handlers) => handlers,
        Beside::Nobody | Beside::Meter(_) | Beside::Traffic(_) => return,
    };
    run_details_mut(judge).idle_handlers = Some(idle.names());
}

impl<N: Node> Sink<N> for Beside {
    fn event(&mut self, event: &Event<'_, N>) {
        match self {
            Beside::Nobody => {}
            Beside::Meter(meter) => meter.event(event),
            Beside::Traffic(traffic) => traffic.event(event),
            Beside::Coverage(coverage) => coverage.as_mut().event(event),
            Beside::Handlers(handlers) => handlers.event(event),
        }
    }
}

/// An observer that receives events, and looks at the world between them.
struct Shared<'a>(&'a RefCell<Observer>);

impl<N: Node> Sink<N> for Shared<'_> {
    fn event(&mut self, event: &Event<'_, N>) {
        self.0.borrow_mut().event(event);
    }

    fn state(&mut self, id: EventId, node: NodeId, state: Option<&N>) {
        self.0.borrow_mut().state(id, node, state);
    }
}

impl<N: Node> Prepared<N> {
    fn plan(&self, seed: u64) -> Arc<Plan> {
        Arc::new(Plan { seed, ..self.plan.clone() })
    }

    fn watch(&self, beside: Beside) -> Witness {
        let mut judge = Judge::new(self.plan.cluster.clone()).following(&self.claims.conditions);
        set_maelstrom_rules(&mut judge, self.claims.is_maelstrom);
        set_guaranteed(&mut judge, self.claims.guaranteed.clone());
        (if self.claims.measures_bytes { judge.measuring_bytes() } else { judge }, beside)
    }

    /// Returns the witness of a run that is only judged.
    fn witness(&self) -> Witness {
        self.watch(if self.notes_handlers { Beside::Handlers(self.claims.handlers.clone()) } else { Beside::Nobody })
    }

    fn with_plan(&self, plan: Plan) -> Self {
        Prepared {
            plan,
            config: self.config.clone(),
            messages: self.messages.clone(),
            quick: self.quick.clone(),
            turns: self.turns.clone(),
            claims: self.claims.clone(),
            names: self.names.clone(),
            exclusions: self.exclusions.clone(),
            notes_handlers: self.notes_handlers,
        }
    }

    /// Returns an observer for the conditions that read states; `None` if there are none.
    fn observer(&self) -> Option<Observer> {
        let formulas: Vec<_> = self.claims.conditions.iter().filter(|it| it.reads_states()).cloned().collect();
        (!formulas.is_empty()).then(|| {
            Observer::new(&self.plan.cluster, formulas, self.claims.keeps_messages).for_claims(&self.claims.expected)
        })
    }

    fn watchers(&self) -> Watchers {
        Watchers { witness: self.witness(), formulas: self.observer().map(|it| (it, self.names.clone())) }
    }

    fn has_formulas(&self) -> bool {
        self.claims.conditions.iter().any(|it| it.reads_states())
    }

    fn session(
        &self,
        seed: u64,
        lines: Lines,
        watch: &mut Witness,
        progress: &mut Progress<'_>,
    ) -> Result<Box<dyn Session>, Failure> {
        let config = self.config.clone();
        let mut trace = |plan| {
            let run = caught(|| Run::<N>::new(plan, config.clone(), Lines::None, &mut (), &mut |_, _| true))??;
            Ok(run.ok_or(Failure::Interrupted)?.trace().clone())
        };
        let plan = branches::placed(self.plan(seed), &mut trace)?;
        let run = Run::<N>::to_panic(plan, config, lines, watch, progress)?;
        let mut session = Box::new(run.ok_or(Failure::Interrupted)?);
        (session.names, session.claims) = (Some(self.names.clone()), self.claims.clone());
        if let Some(observer) = self.observer() {
            set_observed(&mut watch.0, session.observed_by(observer));
        }
        note_planned_faults(session.last(), &mut watch.0);
        read_disks(session.last(), &self.config, &mut watch.0);
        if session.panic().is_some() {
            run_details_mut(&mut watch.0).code_has_failed = true;
        } else if session.over() == StopReason::Quiet {
            mark_quiet(&mut watch.0);
        }
        session.false_conditions = self.claims.false_conditions(&watch.0, session.end());
        session.stuck().map_or(Ok(()), |stuck| Err(Failure::Stuck(stuck.clone())))?;
        Ok(session)
    }

    /// Plays a script. `look` sees the world before each cue and after the last one.
    fn play(
        &self,
        seed: u64,
        script: &Script,
        look: &mut dyn FnMut(&World<N>),
    ) -> Result<(World<N>, Witness, Taken), Failure> {
        let mut watch = self.watch(Beside::Nobody);
        let mut world = World::<N>::new(Plan { seed, ..script.plan(&self.plan) }, self.config.clone());
        let Some(observer) = self.observer().map(RefCell::new) else {
            let taken = caught(|| world.rehearse(&script.cues, &mut (&mut watch as &mut dyn Sink<N>), look))?;
            return Ok((world, watch, taken));
        };
        let mut both = (&mut watch, Shared(&observer));
        let mut look = |world: &World<N>| {
            observer.borrow_mut().look(world, &self.config);
            look(world);
        };
        let taken = caught(|| world.rehearse(&script.cues, &mut (&mut both as &mut dyn Sink<N>), &mut look))?;
        set_observed(&mut watch.0, observer.borrow().results(&self.names, &world, &self.config));
        Ok((world, watch, taken))
    }

    /// Returns whether a run must be kept in order to be judged.
    fn needs_session(&self) -> bool {
        branches::expects_events(&self.plan) || self.has_formulas()
    }

    fn watched(&self, seed: u64, mut watch: Witness) -> Result<(CheckedRun, Beside), Failure> {
        let (over, end, events) = if self.needs_session() {
            let session = self.session(seed, Lines::None, &mut watch, &mut |_, _| true)?;
            let panic = session.panic().map(|panic| Failure::Panicked(panic.failure.clone()));
            panic.map_or(Ok(()), Err)?;
            (session.over(), session.end(), session.trace().len() as u32)
        } else {
            match &self.quick {
                Some((quick, config)) => quick(self.plan(seed), config, &mut watch)?,
                None => ended::<N>(self.plan(seed), &self.config, &mut watch)?,
            }
        };
        note_idle_handlers(&mut watch);

        let (judge, beside) = watch;
        Ok((CheckedRun { judge, over, end, events }, beside))
    }
}

impl<N: Node> Sealed for Prepared<N> {}

impl<N: Node> Runner for Prepared<N> {
    fn open(&self, seed: u64, lines: Lines, progress: &mut Progress<'_>) -> Result<RecordedRun, Failure> {
        let opened = self.open_to_panic(seed, lines, progress)?;
        let panic = opened.session.panic().map(|panic| Failure::Panicked(panic.failure.clone()));
        panic.map_or(Ok(opened), Err)
    }

    fn open_to_panic(&self, seed: u64, lines: Lines, progress: &mut Progress<'_>) -> Result<RecordedRun, Failure> {
        let mut watch = self.watch(Beside::Nobody);
        let session = self.session(seed, lines, &mut watch, progress)?;
        Ok(RecordedRun { session, judge: watch.0 })
    }

    fn judge(&self, seed: u64) -> Result<CheckedRun, Failure> {
        if self.has_formulas() && !branches::expects_events(&self.plan) {
            let mut stepper = Stepper::<N>::new(self.plan(seed), &self.config, self.watchers());
            let over = stepper.run(|| false)?.expect("the run does not pause");
            return stepper.conclude(over);
        }
        Ok(self.watched(seed, self.witness())?.0)
    }

    fn begin(&self, seed: u64) -> Option<Resume> {
        let (begin, config) = self.turns.as_ref().filter(|_| !branches::expects_events(&self.plan))?;
        Some(begin(self.plan(seed), config, self.watchers()))
    }

    fn live(&self, seed: u64) -> Box<dyn LiveRun> {
        Box::new(Live::<N>::new(Stepper::new(self.plan(seed), &self.config, self.watchers())))
    }

    fn steered(&self, seed: u64) -> Box<dyn SteeredRun> {
        Box::new(Steered::<N>::new(Stepper::new(self.plan(seed), &self.config, self.watchers())))
    }

    fn judge_calmly(&self, seed: u64, last: EventId, end: CalmSettings, only_end: bool) -> Option<CheckedRun> {
        let mut stepper = Stepper::<N>::new(self.plan(seed), &self.config, self.watchers());
        stepper.follows_formulas = !only_end;
        caught(|| while stepper.world.events() <= last.0 && stepper.step(&mut ()).is_none() {}).ok()?;

        begin_calm_end(&mut stepper.world, end);
        let over = stepper.run(|| false).ok()??;
        stepper.conclude(over).ok()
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

    fn starts_processes(&self) -> bool {
        N::starts_processes(&self.config)
    }

    fn prints_notes(&self) -> bool {
        N::prints_notes(&self.config)
    }

    fn contracts(&self) -> &[Contract] {
        &self.claims.contracts
    }

    fn exclusions(&self) -> &[Exclusion] {
        &self.exclusions
    }

    fn unused_conditions(&self) -> Vec<&'static str> {
        let Claims { conditions, invariants, goals, .. } = &self.claims;
        let used = conditions.iter().chain(invariants).chain(goals);
        let used: Vec<&str> = used.map(|condition| condition.text().trim()).collect();

        let functions = N::conditions(&self.config);
        functions.iter().map(|function| function.name).filter(|name| !used.contains(name)).collect()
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

    fn script(&self, seed: u64) -> Result<Script, Failure> {
        caught(|| World::<N>::written_down(self.plan(seed), self.config.clone()))
    }

    fn rehearse(&self, seed: u64, script: &Script) -> Result<(CheckedRun, Taken), Failure> {
        let (world, (mut judge, _), taken) = self.play(seed, script, &mut |_| ())?;
        read_disks(&world, &self.config, &mut judge);
        let may_never_be = |act: &Act| matches!(act, Act::Restart(_) | Act::Deliver(..));
        let over = if world.possible().iter().all(may_never_be) { StopReason::Quiet } else { StopReason::Scheduled };
        Ok((CheckedRun { judge, over, end: world.now(), events: world.events() }, taken))
    }

    fn rehearse_to_rest(&self, seed: u64, script: &Script, loses_messages: bool) -> Result<CheckedRun, Failure> {
        let (mut world, mut watch, _) = self.play(seed, script, &mut |_| ())?;
        caught(|| world.come_to_rest(loses_messages, &mut (&mut watch as &mut dyn Sink<N>)))?;
        Ok(CheckedRun { judge: watch.0, over: StopReason::Scheduled, end: world.now(), events: world.events() })
    }

    fn openings(&self, seed: u64, script: &Script) -> Result<Vec<Vec<Act>>, Failure> {
        let mut openings = Vec::new();
        self.play(seed, script, &mut |world| openings.push(world.possible()))?;
        Ok(openings)
    }

    fn footprints(&self, seed: u64, script: &Script) -> Option<Vec<Footprint>> {
        let mut world = World::<N>::new(Plan { seed, ..script.plan(&self.plan) }, self.config.clone());
        caught(|| footprints(&mut world, &script.cues)).ok()
    }

    fn measure(&self, seed: u64) -> Result<(CheckedRun, Measures), Failure> {
        let (judged, beside) = self.watched(seed, self.watch(Beside::Meter(Meter::default())))?;
        let Beside::Meter(meter) = beside else { unreachable!("the observer that was passed in is returned") };
        let measures = Measures::of_run(&judged.judge, &meter, judged.end);
        Ok((judged, measures))
    }

    fn measure_traffic(&self, seed: u64) -> Result<(CheckedRun, Traffic), Failure> {
        let (judged, beside) = self.watched(seed, self.watch(Beside::Traffic(Traffic::default())))?;
        let Beside::Traffic(traffic) = beside else { unreachable!("the observer that was passed in is returned") };
        Ok((judged, traffic))
    }

    fn cover(&self, seed: u64) -> Result<(CheckedRun, Vec<Feature>), Failure> {
        let coverage = (Coverage::new(self.plan.cluster.clone()), self.claims.handlers.clone());
        let (judged, beside) = self.watched(seed, self.watch(Beside::Coverage(Box::new(coverage))))?;
        let Beside::Coverage(coverage) = beside else { unreachable!("the observer that was passed in is returned") };
        Ok((judged, coverage.0.features()))
    }

    fn messages(&self) -> Vec<&'static str> {
        self.messages.clone()
    }

    fn durations(&self) -> Vec<(String, SimSpan)> {
        let mut durations = Vec::new();
        add_durations("", &tree_of(&self.config, &self.plan.cluster), &mut durations);
        durations
    }
}

/// Collects the fields of a configuration that are durations.
fn add_durations(name: &str, tree: &Tree, durations: &mut Vec<(String, SimSpan)>) {
    match tree {
        Tree::Text(text) => durations.extend(text.parse().map(|span| (name.to_owned(), span))),
        Tree::Struct(_, fields) => fields.iter().for_each(|(name, field)| add_durations(name, field, durations)),
        Tree::Named(_, content) => add_durations(name, content, durations),
        _ => {}
    }
}

/// Reports the contents of crashed nodes' disks to the judge of a finished run.
///
/// Only the protocol knows how to interpret a disk, and a node declares the contents in facts when it boots. So each crashed node is booted
/// once more outside of the run, and a copy of the judge receives the facts.
fn read_disks<N: Node>(world: &World<N>, config: &N::Config, judge: &mut Judge) {
    let silent: Vec<NodeId> = judge.silent_nodes().collect();
    // A node that panics while it boots declares nothing. For it, the judge uses the facts from the run.
    let declared = |&node: &NodeId| Some((node, caught(|| boot_facts(world, config, node)).ok()?));
    let declared: Vec<(NodeId, Vec<Fact>)> = silent.iter().filter_map(declared).collect();
    if declared.is_empty() {
        return;
    }
    let mut restarted = judge.clone();
    for (node, facts) in &declared {
        let disk = world.platter(*node);
        let boot = What::Boot { incarnation: 1, disk };
        for what in [boot].into_iter().chain(facts.iter().map(What::Fact)) {
            let (id, time, local) = (EventId(world.events()), world.now(), LocalTime::default());
            Sink::<N>::event(&mut restarted, &Event { id, time, node: Some(*node), local, cause: None, what });
        }
    }
    judge.after_restart(restarted);
}

/// Returns the facts that a node would declare if it booted now from its current disk.
fn boot_facts<N: Node>(world: &World<N>, config: &N::Config, node: NodeId) -> Vec<Fact> {
    let (mut effects, mut first) = (Vec::new(), |_| 0);
    let clock = ClockReading { wall: world.local_time(node), ..ClockReading::default() };
    let mut ctx = Ctx::<N>::new(node, world.cluster(), clock, &mut effects, &mut first);
    N::boot(&mut ctx, config, world.platter(node));
    let fact = |effect| if let Effect::Observe(fact) = effect { Some(fact) } else { None };
    effects.into_iter().filter_map(fact).collect()
}
