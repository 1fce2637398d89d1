//! Judges the conditions that read states and messages, after each step of a run.

use super::NameCheck;
use super::functions::FollowedFunction;
use crate::resolve::claims::without_not;
use crate::run::states::{message, node_state};
use pessimist_check::{Claim, Judge, Since, condition_of};
use pessimist_condition::{
    Condition, Data, FieldPath, Follower, Message, Observed, Possible, Source, Truth, Vocabulary,
};
use pessimist_kernel::World;
use pessimist_node::{
    Cluster, Event, EventId, Kinds, Node, NodeId, SimTime, Sink, SortedMap, SortedSet, What, fingerprint,
};
use pessimist_trace::{Need, Selection};
use std::sync::Arc;

/// Number of values from which it is faster to hash a node than to convert its selected fields: our choice.
const LARGE: usize = 200;

#[derive(Clone)]
pub struct Observer {
    cluster: Cluster,
    /// It follows each condition, and then the form of it with declared roles, if there is one. Only the whole run shows which fits.
    follower: Follower,
    /// A judge that counts the measures, if a condition has any.
    counter: Option<Box<Judge>>,
    functions: Vec<FollowedFunction>,
    /// Whether a message stays on its way after it has arrived, as in the scenario's searches and proofs.
    keeps_messages: bool,
    /// The kinds of messages that the conditions name, each with whether those that have arrived matter.
    kinds: SortedMap<Arc<str>, bool>,
    sent: SortedSet<Message>,
    /// The nodes whose states may have changed since the last look.
    stale: SortedSet<NodeId>,
    /// The fields that the conditions read.
    paths: Vec<FieldPath>,
    selection: Selection,
    /// The fingerprint of each node at the last look, if its selected fields are large.
    prints: Vec<Option<u128>>,
    /// The roles in which the vocabulary has a whole state of a node; `None` stands for a node that is down.
    known_roles: SortedSet<(NodeId, Option<&'static str>)>,
    /// Whether something has happened since the last look.
    is_due: bool,
    vocabulary: Vocabulary,
}

impl Observer {
    pub fn new(cluster: &Cluster, conditions: Vec<Arc<Condition>>, keeps_messages: bool) -> Self {
        let (functions, conditions): (Vec<_>, Vec<_>) = conditions.into_iter().partition(|it| it.is_function());
        let mut kinds = SortedMap::new();
        for (kind, is_sent) in conditions.iter().flat_map(|condition| condition.kinds()) {
            *kinds.entry(kind).or_insert(keeps_messages) |= is_sent;
        }

        let mut followed = Vec::new();
        for condition in &conditions {
            followed.push(condition.clone());
            followed.extend(condition.with_declared_roles().map(Arc::new));
        }

        let paths: Vec<FieldPath> = conditions.iter().flat_map(|condition| condition.paths()).collect();
        let mut selection = Selection::from_path(&["down"]);
        select(&mut selection, &paths, &Data::None);
        Observer {
            cluster: cluster.clone(),
            follower: Follower::new(cluster, &followed),
            counter: conditions.iter().any(|it| it.has_measures()).then(|| Box::new(Judge::new(cluster.clone()))),
            functions: functions.into_iter().map(FollowedFunction::new).collect(),
            keeps_messages,
            kinds,
            sent: SortedSet::new(),
            stale: cluster.ids().collect(),
            paths,
            selection,
            prints: vec![None; cluster.len()],
            known_roles: SortedSet::new(),
            is_due: false,
            vocabulary: Vocabulary::default(),
        }
    }

    /// Marks the functions that these claims use only at the end of a run.
    pub fn for_claims(mut self, claims: &[Claim]) -> Self {
        for function in &mut self.functions {
            let mut own = claims
                .iter()
                .map(without_not)
                .filter(|it| condition_of(it) == Some(function.condition.text()))
                .peekable();
            function.is_about_the_end = own.peek().is_some()
                && own.all(|it| matches!(it, Claim::Eventually { after: Some(Since::RunEnd), .. }));
        }
        self
    }

    /// Judges the conditions in the world whose events it has received.
    pub fn look<N: Node>(&mut self, world: &World<N>, config: &N::Config) {
        if self.follower.is_booting(world.now()) || !std::mem::take(&mut self.is_due) {
            return;
        }
        for function in &mut self.functions {
            function.look(world, config);
        }
        if self.follower.conditions().next().is_some() {
            self.pass_states(world, config);
            let moment = Moment { time: world.now(), counter: self.counter.as_deref() };
            self.follower.settle(EventId(world.events() - 1), &moment);
        }
    }

    fn pass_states<N: Node>(&mut self, world: &World<N>, config: &N::Config) {
        if !self.kinds.is_empty() {
            self.follower.set_messages(&self.messages(world));
        }
        for node in std::mem::take(&mut self.stale) {
            self.vocabulary.add_declared(node, self.follower.known());
            let timers: Vec<&str> = world.timers(node).into_iter().map(|(timer, _)| timer.kind()).collect();
            let parts = (world.node(node), world.platter(node), &timers[..]);
            let convert =
                |selection: &Selection| node_state::<N>(node, parts, config, &self.cluster, selection).record;

            // The error for a misspelt field lists all the others.
            if self.known_roles.insert((node, parts.0.map(|state| state.badge().role))) {
                let whole = convert(Selection::whole());
                self.vocabulary.add_state(node, &whole);
                select(&mut self.selection, &self.paths, &whole);
            }

            // Many steps change nothing.
            let known_print = self.prints[node.index()];
            let print = known_print.map(|_| fingerprint(&parts));
            if print.is_some() && print == known_print {
                continue;
            }

            let record = convert(&self.selection);
            self.prints[node.index()] = (size(&record) > LARGE).then(|| print.unwrap_or_else(|| fingerprint(&parts)));
            if record != *self.follower.state(node) {
                self.vocabulary.add_state(node, &record);
                self.follower.set_state(node, record);
            }
        }
    }

    /// Returns each copy on its way, and each other message that was sent. Equal messages were sent only once, as far as conditions know.
    fn messages<N: Node>(&self, world: &World<N>) -> Vec<Possible> {
        let possible = |message, is_on_its_way, was_sent| Possible {
            message,
            is_on_its_way: Truth::constant(is_on_its_way),
            was_sent: Truth::constant(was_sent),
        };
        let (mut all, mut flying) = (Vec::new(), SortedSet::new());
        if !self.keeps_messages {
            for flight in world.in_flight().into_iter().filter(|flight| self.kinds.contains_key(flight.msg.kind())) {
                let message = message::<N>(flight.from, flight.to, flight.msg, &self.cluster);
                all.push(possible(message.clone(), true, flying.insert(message)));
            }
        }
        all.extend(self.sent.difference(&flying).map(|message| possible(message.clone(), self.keeps_messages, true)));
        all
    }

    /// Returns the result for each condition.
    pub fn results<N: Node>(&self, names: &NameCheck, world: &World<N>, config: &N::Config) -> Vec<Observed> {
        let moment = Moment { time: world.now(), counter: self.counter.as_deref() };
        let last = EventId(world.events().saturating_sub(1));

        let mut results: Vec<Observed> = Vec::new();
        for (index, condition) in self.follower.conditions().enumerate() {
            // The form with declared roles counts only if the first form has a mistake, and it has none itself.
            let first_form = results.last().filter(|first| first.condition.text() == condition.text());
            let is_second_form = first_form.is_some();
            if first_form.is_some_and(|first| first.steps.is_ok()) {
                continue;
            }

            let observed = self.follower.observed(index, last, &moment);
            match names.mistake::<N>(condition, &self.vocabulary, world.plan(), config) {
                Some(_) if is_second_form => {}
                Some(mistake) => results.push(Observed { steps: Err(mistake), ..observed }),
                None => {
                    results.pop_if(|_| is_second_form);
                    results.push(observed);
                }
            }
        }
        results.extend(self.functions.iter().map(FollowedFunction::result));
        results
    }
}

struct Moment<'a> {
    time: SimTime,
    counter: Option<&'a Judge>,
}

impl Source for Moment<'_> {
    fn time(&self) -> SimTime {
        self.time
    }

    fn measure(&self, name: &str) -> Option<u64> {
        self.counter?.measures_at(self.time).measure(name)
    }
}

/// Selects the fields of nodes that these paths can lead to. `example` is a whole state, which shows where a short name is found.
fn select(selection: &mut Selection, paths: &[FieldPath], example: &Data) {
    for path in paths {
        let need = if path.is_counted { Need::Length } else { Need::Whole };
        // A field can hold a node, as in `a.leader.term`. The rest of the path then begins at that node.
        for start in 0..path.names.len() {
            selection.add(&path.names[start..], need);
            if let Some(inner) = example.only_inner_path(&path.names[start]) {
                selection.add(&[&inner, &path.names[start + 1..]].concat(), need);
            }
        }
    }
}

/// Counts the values in a value.
fn size(value: &Data) -> usize {
    match value {
        Data::List(items) | Data::Set(items) => items.iter().map(size).sum(),
        Data::Map(entries) => entries.iter().map(|(_, value)| size(value)).sum(),
        Data::Record(_, fields) => fields.iter().map(|(_, value)| size(value)).sum(),
        _ => 1,
    }
}

impl<N: Node> Sink<N> for Observer {
    fn event(&mut self, event: &Event<'_, N>) {
        match (&event.what, event.node) {
            (What::Send { to, msg, .. }, Some(from)) => {
                if let Some(is_kept) = self.kinds.get(msg.kind()) {
                    let message = message::<N>(from, *to, msg, &self.cluster);
                    self.vocabulary.add_message(&message);
                    self.sent.extend(is_kept.then_some(message));
                }
            }
            (What::Fault { .. }, _) => self.stale.extend(self.cluster.ids()),
            _ => {}
        }
        self.is_due = true;
        self.stale.extend(event.node);

        if let Some(counter) = &mut self.counter {
            counter.event(event);
        }
        self.follower.event(event, &Moment { time: event.time, counter: self.counter.as_deref() });
    }

    fn state(&mut self, _: EventId, node: NodeId, state: Option<&N>) {
        if let Some(state) = state.filter(|_| self.follower.known().needs_badges()) {
            self.follower.badge(node, &state.badge());
        }
    }
}
