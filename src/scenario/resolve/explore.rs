//! The field `explore`: the allowed failures, the limits and the goals of an exhaustive search, as written and as resolved.

use super::claims::{Expectation, check_claim, check_condition, check_state, without_not};
use super::names::Names;
use crate::language::schema::At;
use crate::plot::ExpectationRole;
use crate::text::diagnostic::{Checked, Mistake, Span};
use crate::text::syntax::Node;
use pessimist_check::watch::{Goal, JUDGED, Wanted};
use pessimist_check::{Claim, Invariant, Property, State, shapes};
use pessimist_condition::Condition;
use pessimist_kernel::search::{Bounds, Budget, Network};
use pessimist_kernel::{Order, Plan};
use pessimist_node::{LocalSpan, OperationId, SharedSort, SimSpan};
use serde::de::value::EnumAccessDeserializer;
use serde::{Deserialize, de};
use std::sync::Arc;

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ExploreText {
    pub network: NetworkText,
    /// Maximum number of messages that can be lost.
    pub drops: BudgetText,
    /// Maximum number of messages that can arrive twice.
    pub duplicates: BudgetText,
    /// Maximum number of crashes.
    pub crashes: BudgetText,
    /// Maximum number of timers that can fire. The default has no limit.
    pub timeouts: Option<BudgetText>,
    pub ticks: BudgetText,
    pub tick: Option<SimSpan>,
    /// The time at which disk syncs complete.
    pub syncs: SyncsText,
    /// Maximum number of events.
    pub depth: Option<u32>,
    /// Maximum number of states to visit.
    pub states: Option<u64>,
    /// The properties and conditions that must hold in every state.
    pub always: Option<Vec<At<AlwaysText>>>,
    /// The states that some run must reach, and the conditions that must be true in some state.
    pub sometimes: Vec<At<State>>,
    /// The states that every run must reach.
    pub eventually: Vec<At<State>>,
    pub expect: Vec<At<Claim>>,
}

/// Something that must hold in every state.
#[derive(Clone, Debug)]
pub enum AlwaysText {
    Property(Property),
    Condition(String),
}

shapes! {
    AlwaysText: "a property such as ElectionSafety, or a condition in quotes";

    fn visit_str<E: de::Error>(self, text: &str) -> Result<AlwaysText, E> {
        Ok(AlwaysText::Condition(text.to_owned()))
    }

    fn visit_enum<A: de::EnumAccess<'de>>(self, access: A) -> Result<AlwaysText, A::Error> {
        Property::deserialize(EnumAccessDeserializer::new(access)).map(AlwaysText::Property)
    }
}

/// The order and number of deliveries in a search.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
pub enum NetworkText {
    /// Any message can overtake any other.
    #[default]
    Unordered,
    /// Any message can overtake any other, and can arrive any number of times.
    Duplicating,
    /// Messages arrive in the order of sending.
    Ordered,
}

/// The time at which disk syncs complete in a search or schedule.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
pub enum SyncsText {
    /// At some later time.
    #[default]
    Later,
    AtOnce,
}

/// Maximum number of times that something can happen; `Any` means no limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BudgetText(pub Budget);

impl Default for BudgetText {
    fn default() -> Self {
        BudgetText(Some(0))
    }
}

shapes! {
    BudgetText: "a number from 0 to 65535, or Any";

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<BudgetText, E> {
        let number = u16::try_from(number).map_err(|_| E::custom("a budget is a number from 0 to 65535, or Any"))?;
        Ok(BudgetText(Some(number)))
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<BudgetText, E> {
        self.visit_u64(u64::try_from(number).unwrap_or(u64::MAX))
    }

    fn visit_enum<A: de::EnumAccess<'de>>(self, access: A) -> Result<BudgetText, A::Error> {
        #[derive(Deserialize)]
        enum Word {
            Any,
        }
        Word::deserialize(EnumAccessDeserializer::new(access)).map(|Word::Any| BudgetText(None))
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Exploration {
    /// The allowed failures, and the network model.
    pub bounds: Bounds,
    /// Maximum number of events after the start.
    pub depth: Option<u32>,
    /// Maximum number of states to visit.
    pub states: u64,
    /// The properties and goals to check.
    pub wanted: Wanted,
    /// The states that some run must reach, as written in the file.
    pub goals: Vec<String>,
    /// The states that every run must reach, as written in the file.
    pub ends: Vec<String>,
    pub expect: Vec<Expectation>,
    /// The conditions that must never be false.
    pub invariants: Vec<Arc<Condition>>,
    /// The conditions that some run must reach. [`Goal::Meets`] has an index into them.
    pub goal_conditions: Vec<Arc<Condition>>,
}

impl Exploration {
    /// Returns the mark of a condition that must never be false, by its index. These marks come last, after those of
    /// [`Wanted`].
    pub const fn invariant(index: usize) -> u32 {
        (MARKS - 1 - index) as u32
    }
}

/// Returns whether every message stays on its way for ever. Formulas then see the runs of the scenario in the same way.
pub fn keeps_messages(bounds: &Bounds) -> bool {
    bounds.network == Network::Duplicating && bounds.drops == Some(0)
}

/// Returns whether a search keeps messages in order because all links do, and the field `explore` names no network.
pub fn inherits_order(plan: &Plan, root: &Node) -> bool {
    let names_network = root.field("explore").is_some_and(|explore| explore.value.field("network").is_some());
    !names_network && plan.links.values().chain([&plan.link]).all(|link| link.order == Order::Fifo)
}

/// Default maximum number of states that a search visits. Our choice: about a minute.
pub const STATES: u64 = 20_000_000;

/// Maximum number of properties and goals that a search can check.
const MARKS: usize = 64;

/// Resolves the field `explore`. If the field is absent, `text` holds the defaults.
pub fn resolve(
    names: &Names,
    plan: &Plan,
    text: &ExploreText,
    expect: &[Expectation],
    root: &Node,
) -> Checked<Exploration> {
    let node = root.field("explore").map(|field| &field.value);
    let claims = expectations(names, text, root, node)?;
    let always = match &text.always {
        Some(wanted) => properties(wanted)?,
        None => claimed_properties(claims.iter().chain(expect)),
    };
    let invariants = invariants(names, root, text, claims.iter().chain(expect))?;
    let eventually = text.eventually.iter().map(|at| goal(names, plan, root, at)).collect::<Checked<_>>()?;
    let wanted = Wanted { always, eventually, sometimes: goals_of_some_run(names, plan, root, text)? };
    // Each property has two marks. The second records that the run had something to check.
    let marks = wanted.len() + if invariants.is_empty() { 0 } else { wanted.always.len() + invariants.len() };
    if marks > MARKS {
        let count = wanted.len() + invariants.len();
        let mistake =
            Mistake::says(format!("a search can check at most {MARKS} goals and properties, found {count}"));
        return Err(mistake.at(node.map_or(0..0, Node::head)));
    }
    let written = |field: &str| node.iter().flat_map(|node| node.list(field)).map(Node::canonical).collect();
    Ok(Exploration {
        bounds: Bounds {
            network: match text.network {
                NetworkText::Unordered if inherits_order(plan, root) => Network::Ordered,
                NetworkText::Unordered => Network::Unordered,
                NetworkText::Duplicating => Network::Duplicating,
                NetworkText::Ordered => Network::Ordered,
            },
            drops: text.drops.0,
            duplicates: text.duplicates.0,
            crashes: text.crashes.0,
            timeouts: text.timeouts.and_then(|budget| budget.0),
            ticks: text.ticks.0,
            tick: text.tick.map_or(LocalSpan::seconds(1), |tick| LocalSpan(tick.0)),
            syncs_at_once: text.syncs == SyncsText::AtOnce,
            symmetry: false,
        },
        depth: text.depth,
        states: text.states.unwrap_or(STATES),
        wanted,
        goals: written("sometimes"),
        ends: written("eventually"),
        expect: claims,
        invariants,
        goal_conditions: goal_conditions(names, root, text)?,
    })
}

/// Resolves the field `sometimes`. Its conditions are numbered in the order of [`goal_conditions`].
fn goals_of_some_run(names: &Names, plan: &Plan, root: &Node, explore: &ExploreText) -> Checked<Vec<Goal>> {
    let mut goals = Vec::new();
    let mut conditions = 0;
    for at in &explore.sometimes {
        if let State::Meets(_) = at.value {
            goals.push(Goal::Meets(conditions));
            conditions += 1;
        } else {
            goals.push(goal(names, plan, root, at)?);
        }
    }
    Ok(goals)
}

/// Returns the conditions in the field `sometimes`.
fn goal_conditions(names: &Names, root: &Node, explore: &ExploreText) -> Checked<Vec<Arc<Condition>>> {
    let mut conditions = Vec::new();
    for at in &explore.sometimes {
        if let State::Meets(text) = &at.value {
            conditions.push(Arc::new(searchable(names, root, explore, &at.span, text)?));
        }
    }
    Ok(conditions)
}

fn properties(wanted: &[At<AlwaysText>]) -> Checked<Vec<Property>> {
    let property = |at: &At<AlwaysText>| match at.value {
        AlwaysText::Property(property) => judged(property, &at.span),
        AlwaysText::Condition(_) => Ok(Vec::new()),
    };
    Ok(wanted.iter().map(property).collect::<Checked<Vec<_>>>()?.concat())
}

/// Returns the conditions to check: those of the field `always`, or otherwise those of claims that a search can check.
fn invariants<'a>(
    names: &Names,
    root: &Node,
    explore: &ExploreText,
    claims: impl Iterator<Item = &'a Expectation>,
) -> Checked<Vec<Arc<Condition>>> {
    if let Some(wanted) = &explore.always {
        let conditions = wanted.iter().filter_map(|at| match &at.value {
            AlwaysText::Condition(text) => Some((text, &at.span)),
            AlwaysText::Property(_) => None,
        });
        return conditions.map(|(text, span)| searchable(names, root, explore, span, text).map(Arc::new)).collect();
    }
    let mut found: Vec<Arc<Condition>> = Vec::new();
    for Expectation { claim, span, .. } in claims {
        let claim = without_not(claim);
        let Claim::Always(invariant) = claim else { continue };
        let condition =
            searchable(names, root, explore, span, &invariant.that).ok().filter(|_| invariant.after.is_none());
        found.extend(condition.filter(|new| found.iter().all(|known| known.text() != new.text())).map(Arc::new));
    }
    Ok(found)
}

/// Parses a condition. Rejects conditions that need a whole run, because a search cannot check them.
fn searchable(names: &Names, root: &Node, explore: &ExploreText, span: &Span, text: &str) -> Checked<Condition> {
    let condition = check_condition(names, root, span, text)?;
    let forgets = !matches!(explore.network, NetworkText::Duplicating) || explore.drops.0 != Some(0);
    if forgets && condition.about_sent().is_some() {
        let mistake = Mistake::says(
            "a search cannot check sent, because this network forgets a message when it arrives or is lost",
        );
        let note = "speak of messages in flight, or use  explore: (network: Duplicating)  without drops";
        return Err(mistake.at(span.clone()).note(note));
    }
    match condition.beyond_searches() {
        None => Ok(condition),
        Some(part) => {
            let mistake = Mistake::says(format!("a search cannot check {part:?}, because that needs a whole run"));
            Err(mistake.at(span.clone()).accepted("values of keys, roles, terms, and count(..), nodes(..), most(..)"))
        }
    }
}

/// Returns the parts of a promise. Rejects promises that a search cannot check.
fn judged(property: Property, span: &Span) -> Checked<Vec<Property>> {
    if property.parts().iter().all(|part| JUDGED.contains(part)) {
        return Ok(property.parts().to_vec());
    }
    let names: Vec<&str> = JUDGED.iter().map(|property| property.name()).collect();
    let mistake = Mistake::says(format!("a search cannot check {property}, because that needs a whole run"));
    Err(mistake.at(span.clone()).accepted(format!("RaftSafety {}", names.join(" "))))
}

/// Returns the promises in the claims that a search can check.
fn claimed_properties<'a>(claims: impl Iterator<Item = &'a Expectation>) -> Vec<Property> {
    let mut properties = Vec::new();
    for expectation in claims {
        let claim = without_not(&expectation.claim);
        if let Claim::Holds(property) | Claim::Violated(property) = claim {
            properties.extend(property.parts().iter().filter(|part| JUDGED.contains(part)));
        }
    }
    properties.shared_sort();
    properties.dedup();
    properties
}

fn goal(names: &Names, plan: &Plan, root: &Node, at: &At<State>) -> Checked<Goal> {
    check_state(names, root, at)?;
    let operations = |label: &str| -> Vec<OperationId> {
        let is_it = |rule: usize| names.rules[rule].label.as_deref() == Some(label);
        let commands = plan.commands().unwrap_or_default();
        commands.iter().filter(|command| is_it(command.rule)).map(|command| command.operation.id).collect()
    };
    Goal::from_state(&at.value, operations).ok_or_else(|| {
        let mistake = Mistake::says(match at.value {
            State::Meets(_) => "a search can check a condition in always and in sometimes, but not in eventually",
            _ => "a search cannot check this state, because it concerns all nodes together",
        });
        mistake.at(at.span.clone()).accepted("HasLeader Ok(\"w\") Done(\"w\") Applied(\"w\")")
    })
}

fn expectations(names: &Names, text: &ExploreText, root: &Node, node: Option<&Node>) -> Checked<Vec<Expectation>> {
    let entries = node.map_or(&[][..], |node| node.list("expect"));
    let expectation = |(index, at): (usize, &At<Claim>)| {
        check_claim(names, root, at)?;
        let claim = without_not(&at.value);
        match claim {
            Claim::Holds(property) | Claim::Violated(property) => {
                drop(judged(*property, &at.span)?);
            }
            Claim::Always(Invariant { that, after: None }) => drop(searchable(names, root, text, &at.span, that)?),
            _ => {
                let mistake = at.mistake("a search can check only properties and conditions");
                return Err(
                    mistake.accepted("Holds(ElectionSafety) Violated(ElectionSafety) Always(\"x + y = 100\")")
                );
            }
        }
        let text = entries.get(index).map_or(String::new(), Node::canonical);
        Ok(Expectation { claim: at.value.clone(), span: at.span.clone(), text, role: ExpectationRole::Required })
    };
    text.expect.iter().enumerate().map(expectation).collect()
}
