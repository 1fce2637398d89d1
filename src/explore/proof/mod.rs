//! Proofs by induction: conditions are true for ever if they are true at each start, and if no step from a state that they allow breaks them.
//!
//! # The states of a proof
//!
//! A search of the states that can happen yields their parts: the states of each node, and the messages. A proof is about all combinations of
//! these parts, which are far too many to list. So a combination and one step from it become the inputs of a circuit, and a SAT solver looks for
//! inputs with which all conditions hold before the step, and one fails after it.
//!
//! A step from an impossible state can lead to a part that no run has. Such parts are added until there are no more. Only then are the
//! conditions proved. The proof therefore needs no complete search, but it needs a protocol with finitely many parts.
//!
//! Such a proof shows that the conditions are true. But it never meets a leader without votes, so it can miss that they are not inductive.
//! So every step is also tried from the states that `fields` builds from the values of single fields. If that is too large, the first
//! proof stands, and [`Effort::tried`] says so.
//!
//! # Faults
//!
//! The field `explore` says which faults are steps. A budget above 0 counts as unlimited, because a proof is about runs of any length. As in a
//! run, a message that arrives while its receiver is down is lost, and the network neither loses nor duplicates a message to oneself.
//!
//! # Copies of a message
//!
//! Conditions with at most *k* variables for messages in one quantifier cannot tell *k* copies from more. A step takes at most one away. So
//! *k* + 1 copies stand for any larger number.

mod circuit;
mod combinations;
mod fields;
mod hint;
mod induction;
mod parts;
mod picture;
mod reachable;

pub use fields::{Obstacle, Tried};
pub use picture::{Move, Picture};

use circuit::{Circuit, GaveUp};
use combinations::Wires;
use induction::{Induction, steps_in};
use parts::{Parts, Pools, State};
use pessimist_condition::{Condition, Problem};
use pessimist_kernel::Schedule;
use pessimist_kernel::search::{Bounds, Flaw, Network};
use pessimist_node::SortedMap;
use pessimist_scenario::{Runner, Scenario, inherits_order};
use reachable::Reachable;

/// Number of states that are searched before the first attempt. Most proofs need no more.
const FIRST_STATES: usize = 1000;

/// Default maximum number of states to search before a counterexample is shown. Our choice: some seconds.
pub const MOST_STATES: usize = 200_000;

/// Maximum number of states in which all nodes have just booted. Each is checked. Our choice: under a second.
const MOST_STARTS: u64 = 100_000;

/// Maximum number of steps in the circuit, and of rounds that add parts. Our choice.
const MOST_STEPS: usize = 200_000;
const MOST_ROUNDS: usize = 30;

/// Maximum number of calls of handlers for the states that are built from single fields. Our choice: under a minute for a program.
const MOST_TRIALS: usize = 40_000;

/// The work that a proof is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Work {
    /// It has met this many of the states that can happen.
    Searching { states: usize },
    /// It runs the handlers in each state of a single node.
    Stepping { done: usize, states: usize },
    /// The solver looks for a failure among the steps.
    Solving { done: usize, steps: usize },
}

type Progress<'a> = dyn FnMut(Work) + 'a;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    Proved,
    /// A real run breaks a condition, or ends in a panic.
    False(Refutation),
    NotInductive(Counterexample),
    Undecided(Limit),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// Steps kept leading to new parts, or there were too many steps.
    Parts,
    Solver,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The condition with this index is false, for these values of its variables.
    Condition(usize, Vec<String>),
    Panic(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refutation {
    pub steps: Vec<Move>,
    /// The steps as a run; without the last one if that panics.
    pub schedule: Schedule,
    pub end: Picture,
    pub failure: Failure,
}

/// A state that the conditions allow, and a step from it that fails.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counterexample {
    pub before: Picture,
    pub step: Move,
    pub after: Picture,
    pub failure: Failure,
    found: (State, usize),
}

/// The work behind a verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Effort {
    /// The number of states that the search has met.
    pub states: usize,
    /// Whether these are all that can happen.
    pub is_complete: bool,
    /// The number of combined states of each node, and of combined messages.
    pub node_states: Vec<usize>,
    pub messages: usize,
    /// For each node, the states that were tried. Empty unless the conditions are known to be true.
    pub tried: Vec<Tried>,
    pub has_read_clocks: bool,
}

#[derive(Debug)]
pub enum Refusal {
    /// The condition with this index has a mistake.
    Condition(usize, Box<Problem>),
    /// The scenario allows no proof, for this reason.
    Scenario(String),
    Flaw(Flaw),
}

impl From<Flaw> for Refusal {
    fn from(flaw: Flaw) -> Self {
        Refusal::Flaw(flaw)
    }
}

/// Judges conditions about one scenario. It keeps the states that it has searched from one call to the next.
pub struct Prover {
    parts: Parts,
    reachable: Reachable,
    /// The protocol's kinds of messages.
    kinds: Vec<&'static str>,
    most_states: usize,
    most_trials: usize,
    /// The parts that the last verdict was about.
    pools: Pools,
    tried: Vec<Tried>,
}

/// Returns the assumptions of a proof. It cannot use the order of the scenario's links, so it is about every order.
pub(crate) fn proof_bounds(scenario: &Scenario) -> Bounds {
    let mut bounds = scenario.exploration.bounds.clone();
    if inherits_order(&scenario.plan, &scenario.tree) {
        bounds.network = Network::Unordered;
    }
    bounds
}

impl Prover {
    pub fn new(scenario: &Scenario, runner: &dyn Runner, most_states: usize) -> Result<Prover, Refusal> {
        let bounds = &proof_bounds(scenario);
        let refuse = |why: &str| Refusal::Scenario(why.to_owned());
        if bounds.network == Network::Ordered {
            return Err(refuse(
                "a proof needs messages that can overtake each other: in the field explore, leave out network: Ordered",
            ));
        }
        if bounds.ticks != Some(0) {
            return Err(refuse(
                "clocks stand still in a proof, because ticks would never end: in the field explore, leave out ticks",
            ));
        }
        let model =
            runner.model(bounds).map_err(|why| Refusal::Scenario(scenario.refused_search(why).mistake.message))?;
        let starts = model.starts()?;
        if starts > MOST_STARTS {
            return Err(refuse(&format!(
                "a proof tries each combination of the choices that nodes make in boot: expected at most {MOST_STARTS}, found more. \
                 Use fewer nodes, or choose among fewer items"
            )));
        }

        let mut parts = Parts::new(model, scenario.plan.cluster.clone(), bounds.clone());
        let reachable = Reachable::new((0..starts).map(|number| parts.start(number)));
        let (kinds, pools, tried) = (runner.protocol().messages.clone(), Pools::default(), Vec::new());
        Ok(Prover { parts, reachable, kinds, most_states, most_trials: MOST_TRIALS, pools, tried })
    }

    /// Sets another limit for the states that are built from single fields. With 0, only whole states are combined.
    pub fn with_most_trials(self, most_trials: usize) -> Prover {
        Prover { most_trials, ..self }
    }

    /// Returns whether the conditions together are an inductive invariant.
    pub fn prove(&mut self, conditions: &[Condition]) -> Result<Verdict, Refusal> {
        self.prove_with_progress(conditions, &mut |_| ())
    }

    pub fn prove_with_progress(
        &mut self,
        conditions: &[Condition],
        tell: &mut Progress<'_>,
    ) -> Result<Verdict, Refusal> {
        for (index, condition) in conditions.iter().enumerate().filter(|_| !self.parts.keeps_messages()) {
            let Some(span) = condition.about_sent() else { continue };
            let message = "sent is about the past, and this network forgets a message when it arrives".to_owned();
            let label = "speak of messages in flight, or use  explore: (network: Duplicating)".to_owned();
            return Err(Refusal::Condition(index, Box::new(Problem { message, span, label, ..Problem::default() })));
        }
        self.reachable.search(&mut self.parts, FIRST_STATES.min(self.most_states), tell)?;
        let verdict = match self.attempt(conditions, tell)? {
            Some(Verdict::Proved) => Verdict::Proved,
            Some(verdict) if self.is_searched() => verdict,
            Some(verdict @ Verdict::False(_)) if self.check_conditions(conditions).is_ok() => verdict,
            _ => {
                self.reachable.search(&mut self.parts, self.most_states, tell)?;
                self.attempt(conditions, tell)?.expect("the search has ended")
            }
        };
        // A name or a type is certainly wrong only if the pools have all parts that can happen. A proof has checked them already.
        if self.tried.is_empty()
            && self.reachable.is_complete()
            && let Err(refusal) = self.check_conditions(conditions)
        {
            // The handler that panics may be the one that sets the field.
            return self.refutation(&[], 1).map(Verdict::False).ok_or(refusal);
        }
        Ok(verdict)
    }

    pub fn effort(&self) -> Effort {
        let of_node = |node| self.pools.states.iter().filter(|state| self.parts.node_of(**state) == node).count();
        Effort {
            states: self.reachable.states.len(),
            is_complete: self.reachable.is_complete(),
            node_states: (0..self.parts.cluster.len()).map(of_node).collect(),
            messages: self.pools.messages.len(),
            tried: self.tried.clone(),
            has_read_clocks: self.parts.has_read_clocks(),
        }
    }

    /// Returns up to three facts about the first state that no state which the search has met has together; none if there are no such facts.
    pub fn hint(&self, counterexample: &Counterexample) -> Vec<String> {
        let (state, step) = &counterexample.found;
        let reachable = (&self.reachable.pools, &self.reachable.states[..]);
        hint::hint(&self.parts, &self.pools, reachable, state, &self.parts.steps[*step])
    }

    /// Returns the indexes of the conditions that are true in every combination of the last proof, and so exclude nothing.
    pub fn idle_conditions(&self, conditions: &[Condition]) -> Vec<usize> {
        let mut circuit = Circuit::new();
        let wires = Wires::inputs(&mut circuit, &self.parts, &self.pools, self.copies(conditions));
        let truths = wires.truths(&mut circuit, &self.parts, conditions);
        (0..truths.len()).filter(|index| matches!(circuit.solve(&[!truths[*index]]), Ok(false))).collect()
    }

    /// Returns the number of copies of a message that stands for any larger number.
    fn copies(&self, conditions: &[Condition]) -> usize {
        let told_apart = conditions.iter().map(Condition::copies_told_apart).max().unwrap_or(0);
        if self.parts.keeps_messages() { 1 } else { told_apart + 1 }
    }

    fn is_searched(&self) -> bool {
        self.reachable.is_complete() || self.reachable.states.len() >= self.most_states
    }

    /// Returns the verdict with the states so far; `None` if there is a counterexample, which is only worth showing after the whole search.
    fn attempt(&mut self, conditions: &[Condition], tell: &mut Progress<'_>) -> Result<Option<Verdict>, Refusal> {
        self.pools = self.reachable.pools.clone();
        self.tried.clear();
        if let Some(refutation) = self.refutation(conditions, self.copies(conditions)) {
            return Ok(Some(Verdict::False(refutation)));
        }
        let verdict = self.induce_over_whole_states(conditions, tell)?;
        if verdict != Some(Verdict::Proved) {
            return Ok(verdict);
        }
        self.check_conditions(conditions)?;
        let whole = self.pools.clone();
        self.tried = fields::combine(&mut self.parts, &mut self.pools, self.most_trials)?;
        if self.pools.states.len() == whole.states.len() {
            return Ok(verdict);
        }
        match self.induce_over_fields(conditions, tell)? {
            Some(Verdict::Undecided(_)) => {
                self.pools = whole;
                self.tried.fill(Tried::Whole(Obstacle::TooMany));
                Ok(verdict)
            }
            other => Ok(other),
        }
    }

    /// Tries every step from the combinations of the pools, and adds the parts to which steps lead until there are no more.
    fn induce_over_whole_states(
        &mut self,
        conditions: &[Condition],
        tell: &mut Progress<'_>,
    ) -> Result<Option<Verdict>, Flaw> {
        for _ in 0..MOST_ROUNDS {
            let Some(steps) = self.steps(tell)? else { break };
            tell(Work::Solving { done: 0, steps: steps.len() });
            let mut induction = self.induction(&steps, conditions);
            let new = match induction.first_failure(conditions.len() + 1) {
                Ok(None) => induction.new_parts(),
                Ok(Some(failure)) => return Ok(self.not_inductive(induction, conditions, failure)),
                Err(GaveUp) => Err(GaveUp),
            };
            let Ok(new) = new else { return Ok(Some(Verdict::Undecided(Limit::Solver))) };
            if new.states.is_empty() && new.messages.is_empty() {
                return Ok(Some(Verdict::Proved));
            }
            self.pools.states.extend(new.states);
            self.pools.messages.extend(new.messages);
        }
        Ok(Some(Verdict::Undecided(Limit::Parts)))
    }

    /// Tries every step from the combinations of the pools, which have many states of each node.
    ///
    /// Each event has a circuit of its own. There the other nodes have the same wires before and after the step, which the solver would
    /// otherwise have to find out for each of their states.
    fn induce_over_fields(
        &mut self,
        conditions: &[Condition],
        tell: &mut Progress<'_>,
    ) -> Result<Option<Verdict>, Flaw> {
        let Some(steps) = self.steps(tell)? else { return Ok(Some(Verdict::Undecided(Limit::Parts))) };
        let mut by_event: SortedMap<_, Vec<usize>> = SortedMap::new();
        for (number, step) in steps.iter().map(|number| (*number, &self.parts.steps[*number])) {
            if step.has_effect() {
                by_event.entry((step.node, step.message)).or_default().push(number);
            }
        }
        let steps = by_event.values().map(Vec::len).sum();
        // The first condition that fails, and the steps of the events that break it.
        let (mut first, mut failing, mut done) = (conditions.len(), Vec::new(), 0);
        for own in by_event.values() {
            tell(Work::Solving { done, steps });
            done += own.len();
            match self.induction(own, conditions).first_failure(first + 1) {
                Ok(None) => {}
                Ok(Some(_)) if !self.is_searched() => return Ok(None),
                Ok(Some(failure)) if failure < first => (first, failing) = (failure, own.clone()),
                Ok(Some(_)) => failing.extend(own),
                Err(GaveUp) => return Ok(Some(Verdict::Undecided(Limit::Solver))),
            }
        }
        if failing.is_empty() {
            return Ok(Some(Verdict::Proved));
        }
        Ok(self.not_inductive(self.induction(&failing, conditions), conditions, first))
    }

    /// Returns the steps from the pools' parts; `None` if there are too many.
    fn steps(&mut self, tell: &mut Progress<'_>) -> Result<Option<Vec<usize>>, Flaw> {
        let pairs = self.pools.states.len() * self.pools.messages.len() / self.parts.cluster.len();
        if pairs > 10 * MOST_STEPS {
            return Ok(None);
        }
        Ok(Some(steps_in(&mut self.parts, &self.pools, tell)?).filter(|steps| steps.len() <= MOST_STEPS))
    }

    fn induction(&self, steps: &[usize], conditions: &[Condition]) -> Induction {
        Induction::new(&self.parts, &self.pools, steps, conditions, self.copies(conditions))
    }

    /// Returns the verdict for a circuit in which a step fails; `None` until the search has ended.
    fn not_inductive(&self, mut induction: Induction, conditions: &[Condition], failure: usize) -> Option<Verdict> {
        self.is_searched().then(|| match induction.counterexample(&self.parts, failure, &self.reachable.states) {
            Ok(found) => Verdict::NotInductive(self.counterexample(conditions, failure, found)),
            Err(GaveUp) => Verdict::Undecided(Limit::Solver),
        })
    }

    /// Rejects a condition that does not fit the pools, or that has a comparison without operands in all of their combinations.
    fn check_conditions(&self, conditions: &[Condition]) -> Result<(), Refusal> {
        let mut circuit = Circuit::new();
        let mut world =
            Wires::inputs(&mut circuit, &self.parts, &self.pools, self.copies(conditions)).world(&self.parts);
        for (index, condition) in conditions.iter().enumerate() {
            condition.check(&world, &self.kinds).map_err(|problem| Refusal::Condition(index, problem))?;
            for (matters, has_operands, problem) in condition.operands_in(&mut world, &mut circuit) {
                if matches!(circuit.solve(&[has_operands]), Ok(false))
                    && matches!(circuit.solve(&[matters]), Ok(true))
                {
                    return Err(Refusal::Condition(index, problem));
                }
            }
        }
        Ok(())
    }

    /// Returns the shortest run that breaks a condition or panics.
    fn refutation(&mut self, conditions: &[Condition], copies: usize) -> Option<Refutation> {
        let mut circuit = Circuit::new();
        let wires = Wires::inputs(&mut circuit, &self.parts, &self.pools, copies);
        let broken: Vec<_> =
            wires.truths(&mut circuit, &self.parts, conditions).into_iter().map(|holds| !holds).collect();
        let first_bit = |bits: &[u64]| {
            bits.iter().position(|word| *word != 0).map(|word| 64 * word + bits[word].trailing_zeros() as usize)
        };
        let bits = wires.evaluate(&circuit, &self.reachable.states, &broken);
        let first = bits.iter().enumerate().filter_map(|(condition, bits)| Some((first_bit(bits)?, condition))).min();
        let (state, failure, panicking) = match (first, self.reachable.panic) {
            (Some((state, condition)), _) => {
                (state, self.failure(conditions, condition, &self.reachable.states[state]), None)
            }
            (None, Some((state, step))) => (state, self.panic(step), Some(step)),
            (None, None) => return None,
        };
        let (start, steps) = self.reachable.run_to(state);
        Some(Refutation {
            schedule: self.parts.schedule(start, &steps),
            steps: steps
                .iter()
                .chain(&panicking)
                .map(|step| Move::new(&self.parts, &self.parts.steps[*step]))
                .collect(),
            end: Picture::new(&self.parts, &self.pools, &self.reachable.states[state]),
            failure,
        })
    }

    fn counterexample(&self, conditions: &[Condition], failure: usize, found: (State, usize)) -> Counterexample {
        let (before, step) = (&found.0, &self.parts.steps[found.1]);
        let mut allowed = picture::world(&self.parts, before);
        assert!(
            conditions.iter().all(|condition| condition.holds(&mut allowed) != Some(false)),
            "the conditions allow the first state"
        );
        let after = self.parts.after(before, step);
        Counterexample {
            before: Picture::new(&self.parts, &self.pools, before),
            step: Move::new(&self.parts, step),
            after: Picture::new(&self.parts, &self.pools, &after),
            failure: if failure < conditions.len() {
                self.failure(conditions, failure, &after)
            } else {
                self.panic(found.1)
            },
            found,
        }
    }

    fn failure(&self, conditions: &[Condition], index: usize, state: &State) -> Failure {
        let mut state = picture::world(&self.parts, state);
        assert_eq!(
            conditions[index].holds(&mut state),
            Some(false),
            "the circuit agrees with the evaluation of a single state"
        );
        Failure::Condition(index, conditions[index].witnesses(&mut state))
    }

    fn panic(&self, step: usize) -> Failure {
        Failure::Panic(self.parts.steps[step].panic().expect("this step panics").to_owned())
    }
}
