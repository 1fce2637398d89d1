//! The gauges that only the state of a node has: its phrases or its fields, its queues, its timers and its lease.

use super::words::{field_words, fields};
use super::{Detail, Gauge, Kind, is_client, logs};
use pessimist_explain::distinct;
use pessimist_node::{Cluster, EventId, NodeId, SimSpan, SortedMap, SortedSet};
use pessimist_scenario::{Countdown, Inside, Session, Shown};
use pessimist_trace::{Tree, spaced};

/// The name of a list that is shown as a queue, except at clients, even if the scenario does not ask for it.
const QUEUE: &str = "queue";

/// A timer is shown if its name has one of these words, because a node then concludes that another one has failed.
const TIMERS: [&str; 3] = ["election", "lease", "suspect"];

/// Number of moments at which states are compared, to find the fields that change. Our choice, like the next limit.
const SAMPLES: usize = 24;
/// The same number for a run with more events than the second number, in which each sample takes milliseconds.
const LONG_RUN: (usize, usize) = (6, 20_000);

/// Maximum number of fields that a node without phrases shows.
const MOST_FIELDS: usize = 8;

/// Maximum number of the protocol's phrases next to a log, which says much itself.
const BESIDE_LOG: usize = 2;

pub struct StateReader {
    /// The fields that the scenario asks for.
    named: Vec<(String, Kind)>,
    nodes: Vec<Habits>,
}

/// The properties of a node's state that hold for the whole run.
#[derive(Clone, Default)]
struct Habits {
    has_queue: bool,
    /// The fields that change at some node of its group; empty if the protocol has phrases of its own.
    changing: SortedSet<&'static str>,
}

impl StateReader {
    pub fn new(session: &mut dyn Session, shown: &[Shown]) -> Self {
        let named = |shown: &Shown| match shown {
            Shown::Field(name) => Some((name.value.clone(), Kind::Field)),
            Shown::Queue(name) => Some((name.value.clone(), Kind::Queue)),
            Shown::Arrows(name) => Some((name.value.clone(), Kind::Arrows)),
            Shown::Chain(name) => Some((name.value.clone(), Kind::Log)),
            _ => None,
        };
        let cluster = session.trace().cluster().clone();
        let mut nodes = vec![Habits::default(); cluster.len()];
        let mut wordless = Vec::new();
        // A long run is read at its end, because a boot with a long log is slow to repeat.
        let events = session.trace().len();
        let end = (events > LONG_RUN.1).then(|| EventId(events as u32 - 1));
        for node in cluster.ids() {
            let Some(boot) = session.trace().events_of(node).next() else { continue };
            let at = end
                .filter(|end| session.simulation(*end).and_then(|it| it.inside(*end, node)).is_some())
                .unwrap_or(boot);
            let has_queue = session.state(at, node).is_some_and(|state| is_list(find(&state, QUEUE)));
            nodes[node.index()].has_queue = has_queue && !is_client(session.trace(), node);
            wordless.extend(
                session
                    .simulation(at)
                    .and_then(|it| it.inside(at, node))
                    .filter(|inside| inside.phrases.is_empty())
                    .map(|_| node),
            );
        }
        for (node, field) in changing_fields(session, &wordless) {
            for member in &cluster.group_of(node).members {
                nodes[member.index()].changing.insert(field);
            }
        }
        StateReader { named: shown.iter().filter_map(named).collect(), nodes }
    }

    /// Returns the gauges that the scenario asks for. Arrows and chains need the items that an outline leaves out.
    fn named_gauges(&self, session: &mut dyn Session, at: EventId, node: NodeId, outline: &Tree) -> Vec<Gauge> {
        let mut gauges = Vec::new();
        for (name, kind) in &self.named {
            let whole = matches!(kind, Kind::Arrows | Kind::Log)
                .then(|| session.simulation(at)?.whole_state(at, node))
                .flatten();
            gauges.extend(field_gauge(whole.as_ref().unwrap_or(outline), session.trace().cluster(), name, *kind));
        }
        gauges
    }

    /// Adds the gauges of a running node to those that it already has.
    pub fn read(&self, session: &mut dyn Session, at: EventId, node: NodeId, gauges: &mut Vec<Gauge>) {
        let Some(inside) = session.simulation(at).and_then(|it| it.inside(at, node)) else { return };
        if let Some(log) = inside.log.clone() {
            // The operations of such a server are calls of the tester, which would hide its vote.
            gauges.retain(|gauge| !matches!(gauge.kind, Kind::Request | Kind::Clock));
            gauges.push(logs::from_guess(log));
        }
        let habits = &self.nodes[node.index()];
        let needs_state = habits.has_queue || !self.named.is_empty() || inside.phrases.is_empty();
        let state = needs_state.then(|| session.state(at, node)).flatten();
        // These gauges take the place of the first of the protocol's phrases.
        let has = |kinds: &[Kind]| gauges.iter().any(|gauge| kinds.contains(&gauge.kind));
        let is_said =
            !inside.phrases.is_empty() && (habits.has_queue || has(&[Kind::Request, Kind::Value, Kind::Text]));
        let most = if has(&[Kind::Log]) && !inside.phrases.is_empty() { BESIDE_LOG } else { usize::MAX };
        let mut phrases: Vec<String> = inside.phrases.iter().skip(usize::from(is_said)).take(most).cloned().collect();
        let mut important = usize::from(!is_said || habits.has_queue);
        if let Some(state) = &state {
            let mut named = self.named_gauges(session, at, node, state);
            // A node has one row in the grid of logs.
            let mut has_log = has(&[Kind::Log]);
            named.retain(|gauge| gauge.kind != Kind::Log || !std::mem::replace(&mut has_log, true));

            let has_own_fields = named.iter().any(|gauge| gauge.kind != Kind::Arrows);
            gauges.extend(named);
            if inside.phrases.is_empty() && !has_own_fields {
                (phrases, important) = field_phrases(state, &habits.changing, &inside);
            }
            if habits.has_queue && self.named.iter().all(|(name, _)| name != QUEUE) {
                gauges.extend(field_gauge(state, session.trace().cluster(), QUEUE, Kind::Queue));
            }
        }
        for (index, phrase) in phrases.into_iter().enumerate() {
            let kind = if index < important { Kind::Phrase } else { Kind::Remark };
            gauges.push(Gauge::new(kind, &index.to_string(), phrase));
        }
        gauges.extend(timer_gauge(&inside.timers));
        gauges.extend(inside.lease.map(|(lease, own)| lease_gauge(lease, SimSpan(own.0))));
    }
}

/// Returns the fields of these nodes that have different values at different moments of the run.
fn changing_fields(session: &mut dyn Session, nodes: &[NodeId]) -> Vec<(NodeId, &'static str)> {
    let events = session.trace().len();
    let samples = if events > LONG_RUN.1 { LONG_RUN.0 } else { SAMPLES };
    let boots = nodes.iter().filter_map(|node| session.trace().events_of(*node).next());
    let mut moments: SortedSet<EventId> = boots.collect();
    moments.extend((1..=samples).map(|sample| EventId((events.saturating_sub(1) * sample / samples) as u32)));
    let mut first: SortedMap<(NodeId, &'static str), Tree> = SortedMap::new();
    let mut changing = Vec::new();
    for at in moments {
        for node in nodes {
            let Some(state) = session.state(at, *node) else { continue };
            let is_first = !first.keys().any(|(known, _)| known == node);
            for (name, value) in fields(&state) {
                let is_new = !is_first && !first.contains_key(&(*node, name));
                if *first.entry((*node, name)).or_insert_with(|| value.clone()) != value || is_new {
                    changing.push((*node, name));
                }
            }
        }
    }
    changing
}

/// Describes the fields of a state, without those that the node's badge shows. Returns those that change first, and their number.
fn field_phrases(state: &Tree, changing: &SortedSet<&str>, inside: &Inside) -> (Vec<String>, usize) {
    let is_in_badge = |name: &str| match name {
        "role" => !inside.badge.role.is_empty(),
        "term" | "current_term" => inside.badge.term.is_some(),
        _ => false,
    };
    let mut fields = fields(state);
    fields.retain(|(name, _)| !is_in_badge(name));
    fields.sort_by_key(|(name, _)| !changing.contains(name));
    fields.truncate(MOST_FIELDS);
    let important = fields.iter().filter(|(name, _)| changing.contains(name)).count();
    (fields.iter().map(|(name, value)| field_words(name, value)).collect(), important)
}

fn field_gauge(state: &Tree, cluster: &Cluster, name: &str, kind: Kind) -> Option<Gauge> {
    let value = find(state, name)?;
    let named = Gauge::new(kind, name, name.replace('_', " "));
    match kind {
        Kind::Field => Some(Gauge::new(kind, name, field_words(name, value))),
        Kind::Arrows => Some(Gauge { detail: Some(Detail::Arrows(distinct(nodes_in(value, cluster)))), ..named }),
        Kind::Log => logs::from_chain(value, cluster),
        _ => Some(Gauge { amount: value.content().count()? as u64, ..named }),
    }
}

/// Returns the indexes of the nodes that a value names, at any depth.
fn nodes_in(value: &Tree, cluster: &Cluster) -> Vec<usize> {
    let parts: Vec<&Tree> = match value.content() {
        Tree::Word(name) | Tree::Text(name) => return cluster.find(name).iter().map(|node| node.index()).collect(),
        Tree::Sequence(items) => items.iter().collect(),
        Tree::Map(entries) => entries.iter().flat_map(|(key, value)| [key, value]).collect(),
        Tree::Struct(_, fields) => fields.iter().map(|(_, value)| value).collect(),
        _ => Vec::new(),
    };
    parts.into_iter().flat_map(|part| nodes_in(part, cluster)).collect()
}

/// Returns the gauge of the next timer that is worth showing.
fn timer_gauge(timers: &[Countdown]) -> Option<Gauge> {
    let is_shown = |timer: &&Countdown| TIMERS.iter().any(|word| timer.name.to_lowercase().contains(word));
    let Countdown { name, from, until } = timers.iter().filter(is_shown).min_by_key(|timer| timer.until)?;
    let words = spaced(name).replace('_', " ").to_lowercase();
    let is_called_timer = words.rsplit(' ').next().is_some_and(|last| ["timer", "timeout"].contains(&last));
    let text = if is_called_timer { words } else { format!("{words} timer") };
    let detail = Detail::Countdown { from: *from, until: *until, own: until.since(*from) };
    Some(Gauge { detail: Some(detail), ..Gauge::new(Kind::Timer, "", text) })
}

fn lease_gauge(Countdown { name, from, until }: Countdown, own: SimSpan) -> Gauge {
    if from == until {
        return Gauge::new(Kind::Lease, "", format!("{name} is over"));
    }
    Gauge { detail: Some(Detail::Countdown { from, until, own }), ..Gauge::new(Kind::Lease, "", name) }
}

fn is_list(field: Option<&Tree>) -> bool {
    matches!(field.map(Tree::content), Some(Tree::Sequence(_)))
}

/// Finds a field by its name. A field of the state itself hides those of its parts.
fn find<'a>(state: &'a Tree, name: &str) -> Option<&'a Tree> {
    let Tree::Struct(_, fields) = state.content() else { return None };
    state.field(name).or_else(|| fields.iter().find_map(|(_, part)| find(part, name)))
}
