//! The plan of one run of a hunt: a seed and a list of faults. Writes it as an ordinary scenario.

use super::model::{Model, is_taken_over};
use super::workload::{Entries, period};
use crate::Purpose;
use crate::shrink::without_settings;
use pessimist_check::{Claim, Since, State, condition};
use pessimist_kernel::search::Network;
use pessimist_kernel::{MessageAction, Rule, Trigger};
use pessimist_node::{Cluster, SimSpan, SimTime, quoted};
use pessimist_scenario::syntax::{Kind, Node, parse};
use pessimist_scenario::tree::{append, entries_mut, set, set_kind, set_within};
use pessimist_scenario::{Arrival, Diagnostic, Expectation, Scenario};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

/// The random generator of a hunt.
pub type Draws = ChaCha8Rng;

/// Upper limit of random seeds, so that they are short enough to type.
pub const SEEDS: u64 = 1_000_000;

/// The time without faults before liveness is judged, and its limits as multiples of the scenario's own time: our choice.
const CALM: SimSpan = SimSpan::seconds(10);
const CALM_FACTORS: (u64, u64) = (3, 20);

const CALM_LABEL: &str = "calm-end";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    pub seed: u64,
    pub faults: Vec<Planned>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Planned {
    /// An entry of `faults`.
    Fault(String),
    /// A walk has ended at this time. Its faults replace those of the scenario.
    Stop(SimTime),
    /// These entries of the workload stop at this time.
    Idle(SimTime, Entries),
    /// Faults and operations stop at this time, and the run goes on.
    Calm(SimTime),
    /// Faults stop at this time, and the run goes on with its workload.
    CalmUnderLoad(SimTime),
    /// The run ends at this time, instead of the usual one of a calm end.
    End(SimTime),
}

/// One decision of a walk.
#[derive(Clone, Debug)]
pub enum Decision {
    /// A fault by its index in the model, and the index of its form.
    Fault {
        kind: usize,
        form: usize,
        at: SimTime,
        lasting: Option<SimSpan>,
    },
    Message(Arrival, MessageAction),
    EndOfWorkload(SimTime, Entries),
}

impl Decision {
    pub fn planned(&self, model: &Model, cluster: &Cluster) -> Planned {
        Planned::Fault(match self {
            Decision::EndOfWorkload(time, entries) => return Planned::Idle(*time, *entries),
            Decision::Fault { kind, form, at, lasting } => {
                let lasting = lasting.map_or(String::new(), |span| format!(" lasting: \"{span}\","));
                format!("(at: \"{}\",{lasting} do: {})", SimSpan(at.0), model.faults[*kind].forms[*form].0)
            }
            Decision::Message(Arrival { from, to, kind, nth, .. }, action) => {
                let [kind, from, to] = [kind, cluster.name(*from), cluster.name(*to)].map(quoted);
                let action = match action {
                    MessageAction::Arrive(span) => format!("Arrive(\"{span}\")"),
                    other => format!("{other:?}"),
                };
                format!("(on: Message(kind: {kind}, from: {from}, to: {to}), nth: {nth}, do: {action})")
            }
        })
    }
}

impl Planned {
    /// Returns the fault in the notation of scenarios.
    pub fn written(&self) -> String {
        match self {
            Planned::Fault(text) => text.clone(),
            Planned::Stop(time) | Planned::Idle(time, _) | Planned::End(time) => {
                format!("(at: \"{}\", do: Mark)", SimSpan(time.0))
            }
            Planned::Calm(time) | Planned::CalmUnderLoad(time) => {
                format!("(label: {CALM_LABEL:?}, at: \"{}\", do: Mark)", SimSpan(time.0))
            }
        }
    }
}

impl Plan {
    pub fn from_scenario(scenario: &Scenario) -> Self {
        Plan { seed: scenario.plan.seed, faults: vec![] }
    }

    pub fn reseeded(self, draws: &mut Draws) -> Self {
        Plan { seed: draws.random_range(0..SEEDS), ..self }
    }

    /// Returns the scenario with these faults and this seed.
    pub fn scenario(&self, scenario: &Scenario) -> Result<Scenario, Diagnostic> {
        Scenario::parse(&scenario.name, &self.tree(scenario).canonical(), None)
    }

    /// Returns the same scenario as a formatted text. `expect` contains the claims that must be true.
    pub fn text(&self, scenario: &Scenario, expect: &str) -> String {
        let mut tree = self.tree(scenario);
        set(&mut tree, "expect", &format!("[{expect}]"));
        tree.pretty()
    }

    fn tree(&self, scenario: &Scenario) -> Node {
        let mut tree = scenario.tree.clone();
        pessimist_scenario::remove_explanations(&mut tree, &["title"]);
        set(&mut tree, "seed", &self.seed.to_string());
        if scenario.exploration.bounds.network == Network::Ordered {
            set_within(&mut tree, "network", "order", "Fifo");
        }
        self.end_workload(&mut tree, scenario);
        let mut added = Vec::new();
        for planned in &self.faults {
            match planned {
                Planned::Fault(text) => added.push(read(text)),
                Planned::Idle(..) => {}
                Planned::End(time) => set(&mut tree, "until", &format!("\"{}\"", SimSpan(time.0))),
                Planned::Stop(time) => tree = for_walk(&tree, scenario, *time),
                Planned::Calm(time) | Planned::CalmUnderLoad(time) => {
                    added.push(read(&planned.written()));
                    if let Planned::Calm(_) = planned {
                        end_open_entries(&mut tree, "workload", *time);
                    }
                    add_calm_end(&mut tree, scenario, *time);
                }
            }
        }
        if !added.is_empty() {
            append(&mut tree, "faults", added);
        }
        tree
    }

    fn end_workload(&self, tree: &mut Node, scenario: &Scenario) {
        let rules = &scenario.plan.rules[scenario.fault_entries().len()..];
        for (entry, rule) in entries_mut(tree, "workload").iter_mut().zip(rules) {
            let stop = self.faults.iter().find_map(|planned| match planned {
                Planned::Idle(time, entries) if entries.contain(rule) => Some(*time),
                _ => None,
            });
            if let Some((time, (from, until))) = stop.zip(period(rule)) {
                // An entry must end after it begins.
                let end = time.max(from + SimSpan(1)).min(until);
                set(entry, "until", &format!("\"{}\"", SimSpan(end.0)));
            }
        }
    }
}

/// Returns a scenario whose faults and operations stop at its end, and which then goes on. One that already does so stays as it is.
pub fn with_calm_end(scenario: &Scenario) -> Node {
    let has_one = scenario.plan.rules.iter().any(|rule| rule.name() == Some(CALM_LABEL));
    let faults = Vec::from_iter((!has_one).then_some(Planned::Calm(scenario.plan.until)));
    Plan { seed: scenario.plan.seed, faults }.tree(scenario)
}

/// Returns the label of a claim that all its calls succeed.
pub fn succeeding_calls(claim: &Claim) -> Option<&str> {
    match claim {
        Claim::Ok(label) => Some(label),
        Claim::Eventually { that: State::Ok(label), after: Some(Since::RunEnd), .. } => Some(label),
        _ => None,
    }
}

/// Replaces each `Ok("label")` with the claim that these calls end. Under a hunt's faults, a correct protocol can refuse them or give up.
pub fn with_ending_calls(scenario: &Scenario) -> Scenario {
    let mut changed = scenario.clone();
    for (entry, expectation) in entries_mut(&mut changed.tree, "expect").iter_mut().zip(&mut changed.expect) {
        let label = succeeding_calls(&expectation.claim).filter(|_| !scenario.is_plot(&expectation.claim));
        let Some(label) = label else { continue };
        expectation.text = format!("Eventually(that: Done({}), after: End)", quoted(label));
        expectation.claim = scenario.claim(&expectation.text).expect("the label was checked");
        *entry = read(&expectation.text);
    }
    changed
}

/// Returns the scenario without the faults that a walk causes itself.
fn for_walk(tree: &Node, scenario: &Scenario, end: SimTime) -> Node {
    let mut tree = without_settings(tree, &["loss", "duplicate"]);
    set_kind(&mut tree, "faults", Kind::List(Model::from_scenario(scenario).kept));
    // A scenario must not end before one of its entries begins.
    let beginnings = scenario.plan.rules.iter().filter_map(|rule| match rule.trigger {
        Trigger::At(time) | Trigger::Every { from: time, .. } | Trigger::Loop { from: time, .. } => Some(time),
        _ => None,
    });
    set(&mut tree, "until", &format!("\"{}\"", SimSpan(beginnings.fold(end, SimTime::max).0.max(1))));
    for (entry, expectation) in entries_mut(&mut tree, "expect").iter_mut().zip(&scenario.expect) {
        // No hunt checks `Not`, and the other expectations keep their positions.
        if depends_on_times(expectation, scenario) {
            *entry = read(&format!("Not({})", expectation.text));
        }
    }
    tree
}

/// Returns whether an entry repeats, and has no end of its own.
pub fn is_open(entry: &Node) -> bool {
    entry.field("every").or(entry.field("think")).is_some() && entry.field("until").is_none()
}

fn end_open_entries(tree: &mut Node, list: &str, time: SimTime) {
    for entry in entries_mut(tree, list).iter_mut().filter(|entry| is_open(entry)) {
        set(entry, "until", &format!("\"{}\"", SimSpan(time.0)));
    }
}

fn add_calm_end(tree: &mut Node, scenario: &Scenario, time: SimTime) {
    end_open_entries(tree, "faults", time);
    let calm = CALM.0.clamp(time.0.saturating_mul(CALM_FACTORS.0), time.0.saturating_mul(CALM_FACTORS.1));
    set(tree, "until", &format!("\"{}\"", SimSpan(time.0.saturating_add(calm))));
    for (entry, Expectation { claim, .. }) in entries_mut(tree, "expect").iter_mut().zip(&scenario.expect) {
        if let Claim::Eventually { that: that @ (State::HasLeader | State::Converged), after, .. } = claim
            && *after != Some(Since::RunEnd)
            && !scenario.is_plot(claim)
        {
            *entry = read(&format!("Eventually(that: {that:?}, after: {CALM_LABEL:?})"));
        }
    }
}

/// Returns whether an expectation is made for the times of the scenario's own faults, or may describe the effect of a certain one.
fn depends_on_times(expectation: &Expectation, scenario: &Scenario) -> bool {
    let has_time = |text: &str| condition(text, &scenario.plan.cluster).is_ok_and(|it| it.reads_time());
    match &expectation.claim {
        Claim::Always(invariant) => invariant.after.is_some() || has_time(&invariant.that),
        Claim::Eventually { that: State::Meets(text), after: Some(Since::RunEnd), .. } => has_time(text),
        Claim::Eventually { that: State::Meets(text), after, .. } => {
            let start = if let Some(Since::Beginning(label) | Since::End(label)) = after {
                Some(label.as_str())
            } else {
                None
            };
            let is_certain = |rule: &Rule| {
                !matches!(rule.trigger, Trigger::Every { .. }) || start.is_some() && rule.name() == start
            };
            let mut faults = scenario.fault_entries().iter().zip(&scenario.plan.rules);
            has_time(text) || faults.any(|(entry, rule)| is_certain(rule) && is_taken_over(scenario, entry, rule))
        }
        _ => false,
    }
}

/// Returns whether a hunt checks an expectation under the faults that it causes.
pub fn is_checked(expectation: &Expectation, scenario: &Scenario, model: &Model) -> bool {
    let purpose = if model.can_become_calm() { Purpose::Hunt } else { Purpose::Unfinished };
    purpose.checks(&expectation.claim)
        && !depends_on_times(expectation, scenario)
        && !scenario.is_plot(&expectation.claim)
}

/// Parses a part of a scenario that the hunt has written itself.
pub fn read(text: &str) -> Node {
    parse(text).unwrap_or_else(|mistake| panic!("{text}: {mistake:?}"))
}
