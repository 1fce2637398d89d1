//! Hints: a few facts about an impossible state that are never true together in a state that can happen.
//!
//! Each fact is the text of a condition, and is judged by parsing it. So a hint has nothing that a condition cannot say.

use super::circuit::Circuit;
use super::combinations::Wires;
use super::parts::{Parts, Pools, State, Step};
use super::picture;
use pessimist_condition::{Condition, Data, Message};
use pessimist_node::{Cluster, SharedSort, SortedSet};

/// Maximum number of facts among which a hint is sought, because the work grows with its third power. Our choice.
const MOST_FACTS: usize = 120;

struct Fact {
    text: String,
    /// Facts with a low cost explain more: they are about the step, and say that something is there.
    cost: usize,
}

/// Returns two such facts, or three if no two are enough, or none. `tried` has the parts of the proof.
pub fn hint(parts: &Parts, tried: &Pools, reachable: (&Pools, &[State]), state: &State, step: &Step) -> Vec<String> {
    let mut pools = reachable.0.clone();
    pools.states.extend(state.nodes.iter().copied());
    pools.messages.extend(state.messages.iter().copied());
    let mut facts: Vec<Fact> = pools.messages.iter().map(|it| about_message(parts, *it, state, step)).collect();
    for (node, own) in state.nodes.iter().enumerate() {
        facts.extend(about_node(parts, tried, *own, usize::from(node != step.node)));
    }
    let facts = with_states(parts, &pools, reachable.1, state, facts);
    let never_together = |set: &Vec<usize>| {
        (0..facts[0].1.len()).all(|word| set.iter().fold(u64::MAX, |all, fact| all & facts[*fact].1[word]) == 0)
    };
    let mut sets: Vec<Vec<usize>> = vec![Vec::new()];
    for _ in 0..3 {
        let larger = |set: &Vec<usize>| {
            (0..set.last().copied().unwrap_or(facts.len()))
                .map(|fact| [&set[..], &[fact]].concat())
                .collect::<Vec<_>>()
        };
        sets = sets.iter().flat_map(larger).collect();
        sets.sort_by_cached_key(|set| set.iter().map(|fact| facts[*fact].0.cost).sum::<usize>());
        if let Some(set) = sets.iter().find(|set| never_together(set)) {
            return set.iter().map(|fact| facts[*fact].0.text.clone()).collect();
        }
    }
    Vec::new()
}

/// Returns the cheapest facts that a condition can say about the state, each with one bit for each reachable state: whether it is true there.
fn with_states(
    parts: &Parts,
    pools: &Pools,
    reachable: &[State],
    state: &State,
    facts: Vec<Fact>,
) -> Vec<(Fact, Vec<u64>)> {
    let mut world = picture::world(parts, state);
    let sayable = facts.into_iter().filter_map(|fact| {
        let condition = Condition::parse_for_proof(&fact.text, &parts.cluster).ok()?;
        (condition.holds(&mut world) == Some(true)).then_some((fact, condition))
    });
    let (facts, conditions): (Vec<Fact>, Vec<Condition>) = sayable.unzip();
    let mut circuit = Circuit::new();
    let wires = Wires::inputs(&mut circuit, parts, pools, 2);
    let mut world = wires.world(parts);
    let truths: Vec<_> = conditions.iter().map(|it| it.answer(&mut world, &mut circuit).is_true).collect();
    let mut all: Vec<_> = facts.into_iter().zip(wires.evaluate(&circuit, reachable, &truths)).collect();
    all.shared_sort_by_key(|(fact, _)| fact.cost);
    let mut known = SortedSet::new();
    all.retain(|(_, bits)| known.insert(bits.clone()));
    all.truncate(MOST_FACTS);
    all
}

fn about_message(parts: &Parts, number: u32, state: &State, step: &Step) -> Fact {
    let (cluster, message) = (&parts.cluster, parts.message(number));
    let mut free = ["m", "n", "m1", "m2", "msg", "other"].into_iter().filter(|name| cluster.find(name).is_none());
    let first = free.next().unwrap_or_default();
    let second = free.next().unwrap_or_default();
    let kind = &message.kind;
    let content = describe_message(message, first, cluster);
    let cost = usize::from(step.message != Some(number));
    match state.messages.iter().filter(|other| **other == number).count() {
        0 => Fact { text: format!("never {kind} {first}: {content}"), cost: 3 },
        1 => Fact { text: format!("some {kind} {first}: {content}"), cost },
        _ => {
            let copy = describe_message(message, second, cluster);
            Fact { text: format!("some {kind} {first}, {kind} {second}: {content} and {copy}"), cost }
        }
    }
}

/// Returns `m.from = n1 and m.to = n2 and m.term = 1`.
fn describe_message(message: &Message, variable: &str, cluster: &Cluster) -> String {
    let ends = [("from".into(), Data::Node(message.from)), ("to".into(), Data::Node(message.to))];
    let fields = ends.iter().chain(message.fields.iter().filter(|(name, _)| !["from", "to"].contains(&&**name)));
    let statements = fields.flat_map(|(name, value)| statements(&format!("{variable}.{name}"), value, cluster));
    statements.map(|fact| fact.text).collect::<Vec<_>>().join(" and ")
}

/// Returns the facts that the picture of a node shows.
fn about_node(parts: &Parts, tried: &Pools, state: u32, cost: usize) -> Vec<Fact> {
    let (cluster, node) = (&parts.cluster, parts.state(state));
    let name = quoted_if_needed(cluster.name(cluster.id(parts.node_of(state))));
    let mut facts = Vec::from_iter(node.is_down.then(|| Fact { text: format!("{name}.down"), cost }));
    for (index, (field, value)) in picture::shown_fields(parts, tried, state).into_iter().enumerate() {
        let cost = cost + if index < node.own { 0 } else { 2 };
        let statements = statements(&format!("{name}.{field}"), value, cluster);
        facts.extend(statements.into_iter().map(|fact| Fact { cost: cost + fact.cost, ..fact }));
    }
    facts
}

/// Returns statements that together describe the value at a path.
fn statements(path: &str, value: &Data, cluster: &Cluster) -> Vec<Fact> {
    let fact = |text: String, cost| Fact { text, cost };
    let below = |key: &str, value| statements(&format!("{path}[{key}]"), value, cluster);
    let mut facts = Vec::from_iter(literal(value, cluster).map(|literal| fact(format!("{path} = {literal}"), 0)));
    if let Some(elements) = value.elements() {
        // Before `in`, a word needs quotes.
        let literals = elements.iter().filter_map(|element| match element {
            Data::Word(word) => Some(format!("'{word}'")),
            other => literal(other, cluster),
        });
        facts.extend(literals.map(|literal| fact(format!("{literal} in {path}"), 0)));
        facts.push(fact(format!("length({path}) = {}", elements.len()), usize::from(!elements.is_empty())));
    }
    match value {
        Data::Record(_, fields) => facts
            .extend(fields.iter().flat_map(|(name, value)| statements(&format!("{path}.{name}"), value, cluster))),
        Data::Map(entries) => {
            let named = entries.iter().filter_map(|(key, value)| Some((literal(key, cluster)?, value)));
            facts.extend(named.flat_map(|(key, value)| below(&key, value)));
        }
        Data::List(items) | Data::Set(items) => {
            let compound = items.iter().enumerate().filter(|(_, item)| literal(item, cluster).is_none());
            facts.extend(compound.flat_map(|(index, item)| below(&index.to_string(), item)));
        }
        _ => {}
    }
    facts
}

/// Returns a value as a condition writes it; `None` if it has parts.
fn literal(value: &Data, cluster: &Cluster) -> Option<String> {
    match value {
        Data::List(_) | Data::Set(_) | Data::Map(_) | Data::Record(..) | Data::LeftOut(_) => None,
        Data::Time(_) | Data::Stored(_) => None,
        Data::None | Data::Number(_) => Some(value.words(cluster)),
        Data::Node(node) => Some(quoted_if_needed(cluster.name(*node))),
        Data::Word(word) | Data::Unquoted(word) => Some(quoted_if_needed(word)),
    }
}

/// Puts quotes around a word unless it is plain and in lower case, because a word without quotes ignores the case.
fn quoted_if_needed(word: &str) -> String {
    let is_plain = word.starts_with(char::is_lowercase)
        && word.chars().all(|letter| letter.is_lowercase() || letter.is_ascii_digit() || letter == '_');
    if is_plain { word.to_owned() } else { format!("'{word}'") }
}
