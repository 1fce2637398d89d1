//! Proofs by induction: conditions are true for ever if they are true at the start, and if no step from a state that they allow breaks them.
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
//! # Faults
//!
//! The field `explore` says which faults are steps. A budget above 0 counts as unlimited, because a proof is about runs of any length.
//!
//! # Copies of a message
//!
//! Conditions with at most *k* variables for messages in one quantifier cannot tell *k* copies from more. A step takes at most one away. So
//! *k* + 1 copies stand for any larger number.

mod circuit;
mod combinations;
mod hint;
mod induction;
mod parts;
mod picture;
mod reachable;

pub use picture::{Move, Picture};

use circuit::{Circuit, GaveUp};
use combinations::Wires;
use induction::{Induction, steps_in};
use parts::{Parts, Pools, State};
use pessimist_condition::Problem;
use pessimist_condition::internal::Formula;
use pessimist_kernel::Schedule;
use pessimist_kernel::search::{Flaw, Network};
use pessimist_scenario::{Runner, Scenario};
use reachable::Reachable;

/// Number of states that are searched before the first attempt. Most proofs need no more.
const FIRST_STATES: usize = 1000;

/// Default maximum number of states to search before a counterexample is shown. Our choice: some seconds.
pub const MOST_STATES: usize = 200_000;

/// Maximum number of steps in the circuit, and of rounds that add parts. Our choice.
const MOST_STEPS: usize = 200_000;
const MOST_ROUNDS: usize = 30;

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
    /// The parts that the last verdict was about.
    pools: Pools,
}

impl Prover {
    pub fn new(scenario: &Scenario, runner: &dyn Runner, most_states: usize) -> Result<Prover, Refusal> {
        let bounds = &scenario.exploration.bounds;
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
        let model = runner.model(bounds).ok_or_else(|| refuse("this runner cannot take single steps"))?;
        let model = model.map_err(|why| Refusal::Scenario(scenario.refused_search(why).mistake.message))?;
        let mut parts = Parts::new(model, scenario.plan.cluster.clone(), bounds.clone());
        let reachable = Reachable::new(parts.start()?);
        Ok(Prover { parts, reachable, kinds: runner.messages(), most_states, pools: Pools::default() })
    }

    /// Returns whether the conditions together are an inductive invariant.
    pub fn prove(&mut self, conditions: &[Formula]) -> Result<Verdict, Refusal> {
        for (index, condition) in conditions.iter().enumerate().filter(|_| !self.parts.keeps_messages()) {
            let Some(span) = condition.about_sent() else { continue };
            let message = "sent is about the past, and this network forgets a message when it arrives".to_owned();
            let label = "speak of messages on their way, or use  explore: (network: Duplicating)".to_owned();
            return Err(Refusal::Condition(index, Box::new(Problem { message, span, label, ..Problem::default() })));
        }
        self.reachable.search(&mut self.parts, FIRST_STATES.min(self.most_states))?;
        let verdict = match self.attempt(conditions)? {
            Some(Verdict::Proved) => Verdict::Proved,
            Some(verdict) if self.is_searched() => verdict,
            Some(verdict @ Verdict::False(_)) if self.check_names(conditions).is_ok() => verdict,
            _ => {
                self.reachable.search(&mut self.parts, self.most_states)?;
                self.attempt(conditions)?.expect("the search has ended")
            }
        };
        // A name is certainly wrong only if the pools have all parts that can happen.
        if verdict == Verdict::Proved || self.reachable.is_complete() {
            self.check_names(conditions)?;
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
            has_read_clocks: self.parts.has_read_clocks(),
        }
    }

    /// Returns up to three facts about the first state that no state which the search has met has together; none if there are no such facts.
    pub fn hint(&self, counterexample: &Counterexample) -> Vec<String> {
        let (state, step) = &counterexample.found;
        hint::hint(&self.parts, &self.reachable.pools, &self.reachable.states, state, &self.parts.steps[*step])
    }

    fn is_searched(&self) -> bool {
        self.reachable.is_complete() || self.reachable.states.len() >= self.most_states
    }

    /// Returns the verdict with the states so far; `None` if there is a counterexample, which is only worth showing after the whole search.
    fn attempt(&mut self, conditions: &[Formula]) -> Result<Option<Verdict>, Refusal> {
        let told_apart = conditions.iter().map(Formula::copies_told_apart).max().unwrap_or(0);
        let copies = if self.parts.keeps_messages() { 1 } else { told_apart + 1 };
        self.pools = self.reachable.pools.clone();
        if let Some(refutation) = self.refutation(conditions, copies) {
            return Ok(Some(Verdict::False(refutation)));
        }
        for _ in 0..MOST_ROUNDS {
            let pairs = self.pools.states.len() * self.pools.messages.len() / self.parts.cluster.len();
            let steps = if pairs <= 10 * MOST_STEPS { steps_in(&mut self.parts, &self.pools)? } else { break };
            if steps.len() > MOST_STEPS {
                break;
            }
            let mut induction = Induction::new(&self.parts, &self.pools, &steps, conditions, copies);
            let new = match induction.first_failure() {
                Ok(Some(_)) if !self.is_searched() => return Ok(None),
                Ok(Some(failure)) => {
                    let found = induction.counterexample(&self.parts, failure, &self.reachable.states);
                    let verdict = |found| Verdict::NotInductive(self.counterexample(conditions, failure, found));
                    return Ok(Some(found.map_or(Verdict::Undecided(Limit::Solver), verdict)));
                }
                Ok(None) => induction.new_parts(),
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

    fn check_names(&self, conditions: &[Formula]) -> Result<(), Refusal> {
        let world = Wires::inputs(&mut Circuit::new(), &self.parts, &self.pools, 1).world(&self.parts);
        let check = |(index, condition): (usize, &Formula)| {
            condition.check_names(&world, &self.kinds).map_err(|problem| Refusal::Condition(index, problem))
        };
        conditions.iter().enumerate().try_for_each(check)
    }

    /// Returns the shortest run that breaks a condition or panics.
    fn refutation(&mut self, conditions: &[Formula], copies: usize) -> Option<Refutation> {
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
        let steps = self.reachable.steps_to(state);
        Some(Refutation {
            schedule: self.parts.schedule(&steps),
            steps: steps
                .iter()
                .chain(&panicking)
                .map(|step| Move::new(&self.parts, &self.parts.steps[*step]))
                .collect(),
            end: Picture::new(&self.parts, &self.pools, &self.reachable.states[state]),
            failure,
        })
    }

    fn counterexample(&self, conditions: &[Formula], failure: usize, found: (State, usize)) -> Counterexample {
        let (before, step) = (&found.0, &self.parts.steps[found.1]);
        let mut allowed = picture::world(&self.parts, before);
        assert!(
            conditions.iter().all(|condition| condition.holds(&mut allowed)),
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

    fn failure(&self, conditions: &[Formula], index: usize, state: &State) -> Failure {
        let mut state = picture::world(&self.parts, state);
        assert!(!conditions[index].holds(&mut state), "the circuit agrees with the evaluation of a single state");
        Failure::Condition(index, conditions[index].witnesses(&mut state))
    }

    fn panic(&self, step: usize) -> Failure {
        Failure::Panic(self.parts.steps[step].panic().expect("this step panics").to_owned())
    }
}
