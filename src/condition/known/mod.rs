//! The part of a run's state that conditions need, as facts and operations show it.
//!
//! In a search, this part belongs to each state. So a search with conditions has more states, and cannot use reductions by symmetry or by
//! order.

use crate::syntax::Roles;
use crate::{Condition, Data, Message, World};
use pessimist_node::{
    Badge, Cluster, Datum, Fact, FactKind, Fault, Key, NodeId, Op, Operation, OperationId, Outcome, SimTime,
    SortedMap, SortedSet, Step, Transaction, digest, group_indexes, read_keys,
};
use serde::Serialize;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

mod subjects;

pub(crate) use subjects::{Facts, NodeFact, ROLES, Subject, Summary};

#[derive(Debug)]
struct Needed {
    cluster: Cluster,
    node_facts: Vec<NodeFact>,
    keys: SortedSet<Key>,
    /// The keys whose values in answers matter.
    reads: SortedSet<Key>,
    /// Whether the values at single nodes matter.
    has_copies: bool,
    /// Whether the roles and terms of nodes matter.
    has_roles: bool,
    facts: Vec<Facts>,
    groups: Arc<[u16]>,
}

/// The known part of a run's state.
///
/// An operation in a replicated log takes effect once, when the first node applies it or knows that its transaction is committed. A server
/// without such a log can carry out a repeated request again. For stores that declare values instead, the newest value of a key is the last
/// that was new to all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Known {
    #[serde(skip)]
    needed: Apart<Arc<Needed>>,
    /// The operations that can change a value.
    operations: SortedMap<OperationId, Op>,
    /// The operations without an answer that read a key whose answers matter.
    reading: SortedMap<OperationId, Op>,
    /// The values in the newest answer.
    answer: SortedMap<Key, Datum>,
    /// The operations that are in a replicated log.
    replicated: SortedSet<OperationId>,
    /// The operations that have taken effect; without a replicated log, each with the number of the write.
    done: SortedSet<(OperationId, Option<u64>)>,
    /// The transactions that some node has aborted.
    aborted: SortedSet<OperationId>,
    /// The keys whose value is unknown, because some nodes have committed a transaction that changes them, and others have aborted it.
    disputed: SortedMap<Key, OperationId>,
    /// The keys whose value an operation can remove. If a node stores no value of another key, it has only handed the key over.
    removable: SortedSet<Key>,
    /// The values of each key so far, and the newest one last.
    values: SortedMap<Key, Vec<Datum>>,
    /// The number of values of a key that a node has stored or passed over.
    stored: SortedMap<(NodeId, Key), usize>,
    /// The value of a key after an entry of a group's log.
    logged: SortedMap<(u16, Key), SortedMap<u64, Datum>>,
    /// The last entry that a node has applied.
    applied: SortedMap<NodeId, u64>,
    roles: SortedMap<NodeId, Role>,
    facts: Vec<Sum>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
struct Role {
    is_up: bool,
    is_paused: bool,
    name: Option<&'static str>,
    term: Option<u64>,
    /// The highest term that the node has shown since its start.
    highest_term: Option<u64>,
}

/// The facts of a kind so far, summarized.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
enum Sum {
    Count(u64),
    Nodes(SortedSet<NodeId>),
    Time(Option<SimTime>),
    Each(SortedMap<u64, u64>),
}

impl Needed {
    fn new(cluster: &Cluster, conditions: &[Arc<Condition>]) -> Needed {
        let (mut keys, mut reads) = (SortedSet::new(), SortedSet::new());
        let mut facts = Vec::new();
        for (subject, _) in conditions.iter().flat_map(|condition| &condition.subjects) {
            match subject {
                Subject::Key(key) => drop(keys.insert(key.clone())),
                Subject::Read(key) => drop(reads.insert(key.clone())),
                Subject::Facts(own) => facts.push(own.clone()),
                Subject::Time | Subject::Measure(_) => {}
            }
        }

        // To count the facts of one node, it matters whether any node declares such facts.
        facts.extend(
            facts.clone().iter().filter(|it| it.by.is_some() && !it.summary.is_time()).map(Facts::of_all_nodes),
        );
        let facts = distinct(facts);

        let node_facts = distinct(conditions.iter().flat_map(|condition| condition.node_facts.clone()).collect());
        keys.extend(node_facts.iter().filter_map(NodeFact::key).cloned());
        Needed {
            cluster: cluster.clone(),
            keys,
            reads,
            has_copies: node_facts.iter().any(|fact| fact.key().is_some()),
            has_roles: node_facts.iter().any(|fact| fact.key().is_none()),
            node_facts,
            facts,
            groups: group_indexes(cluster),
        }
    }
}

fn distinct<T: PartialEq>(items: Vec<T>) -> Vec<T> {
    let mut distinct = Vec::new();
    for item in items {
        if !distinct.contains(&item) {
            distinct.push(item);
        }
    }
    distinct
}

impl Known {
    pub fn new(cluster: &Cluster, conditions: &[Arc<Condition>]) -> Self {
        let needed = Needed::new(cluster, conditions);
        Known {
            facts: needed.facts.iter().map(|facts| Sum::new(facts.summary)).collect(),
            needed: Apart(Arc::new(needed)),
            operations: SortedMap::new(),
            reading: SortedMap::new(),
            answer: SortedMap::new(),
            replicated: SortedSet::new(),
            done: SortedSet::new(),
            aborted: SortedSet::new(),
            disputed: SortedMap::new(),
            removable: SortedSet::new(),
            values: SortedMap::new(),
            stored: SortedMap::new(),
            logged: SortedMap::new(),
            applied: SortedMap::new(),
            roles: SortedMap::new(),
        }
    }

    /// Returns whether a note can change the value of a condition.
    pub fn counts_note(&self, note: &str) -> bool {
        let mut notes = self.needed.facts.iter().filter(|facts| facts.kind == FactKind::Note);
        notes.any(|facts| facts.words.as_deref().is_none_or(|words| note.contains(words)))
    }

    /// Returns whether a condition needs the roles and terms that nodes show.
    pub fn needs_badges(&self) -> bool {
        self.needed.has_roles
    }

    pub fn has_node_facts(&self) -> bool {
        !self.needed.node_facts.is_empty()
    }

    pub fn boot(&mut self, node: NodeId) {
        self.applied.remove(&node);
        if self.needed.has_roles {
            self.roles.insert(node, Role { is_up: true, ..Role::default() });
        }
    }

    pub fn crash(&mut self, node: NodeId) {
        self.applied.remove(&node);
        if self.needed.has_roles {
            self.roles.insert(node, Role::default());
        }
    }

    /// Records the role and the term that a node shows, because nodes do not declare each change of them as a fact. Returns whether
    /// they have changed.
    pub(crate) fn badge(&mut self, node: NodeId, badge: &Badge) -> bool {
        if !self.needed.has_roles {
            return false;
        }
        let role = self.roles.entry(node).or_default();
        let before = role.clone();
        role.name = ROLES.into_iter().find(|name| *name == badge.role).or(role.name);
        role.term = badge.term.or(role.term);
        role.highest_term = role.highest_term.max(badge.term);
        *role != before
    }

    pub fn fault(&mut self, fault: &Fault) {
        match fault {
            // A node that is down already keeps the term that is on its disk.
            Fault::Crash(node) if self.roles.get(node).is_some_and(|role| !role.is_up) => {}
            Fault::Crash(node) => self.crash(*node),
            Fault::Pause(node) | Fault::Resume(node) if self.needed.has_roles => {
                let role = self.roles.entry(*node).or_default();
                role.is_paused = role.is_up && matches!(fault, Fault::Pause(_));
            }
            _ => {}
        }
    }

    pub fn operation(&mut self, operation: &Operation) {
        let needed = &self.needed;
        let transaction = Transaction::from_op(&operation.op);
        let reads = match &transaction {
            Some(transaction) => read_keys(transaction).any(|key| needed.reads.contains(key)),
            None => operation.op.is_read() && operation.op.key().is_some_and(|key| needed.reads.contains(key)),
        };
        if reads {
            self.reading.insert(operation.id, operation.op.clone());
        }
        let is_needed = match &transaction {
            Some(transaction) => transaction.keys().iter().any(|key| needed.keys.contains(key)),
            None => operation.op.key().is_some_and(|key| needed.keys.contains(key)),
        };
        if is_needed && !operation.op.is_read() {
            let removed = match &operation.op {
                Op::Delete(key) | Op::Take(key) | Op::Put(key, Datum::Absent) => Some(key),
                Op::Cas { key, new: Datum::Absent, .. } => Some(key),
                _ => None,
            };
            self.removable.extend(removed.cloned());
            self.operations.insert(operation.id, operation.op.clone());
        }
    }

    pub fn fact(&mut self, time: SimTime, node: NodeId, fact: &Fact) {
        let needed = Arc::clone(&self.needed);
        for (facts, sum) in needed.facts.iter().zip(&mut self.facts) {
            let has_words = |words: &Arc<str>| matches!(fact, Fact::Note(note) if note.contains(&**words));
            if facts.kind == fact.kind()
                && facts.words.as_ref().is_none_or(has_words)
                && facts.by.as_ref().is_none_or(|by| by.contains(&node))
            {
                sum.add(facts.summary, time, node, fact);
            }
        }
        if needed.has_roles {
            self.role(node, fact);
        }
        if let Fact::Returned { operation, outcome } = fact
            && let Some(op) = self.reading.remove(operation)
        {
            self.answered(&op, outcome);
        }
        if needed.keys.is_empty() {
            return;
        }
        match fact {
            Fact::Appended { operation: Some(operation), .. } if self.operations.contains_key(operation) => {
                self.replicated.insert(*operation);
            }
            Fact::Applied { index, operation, .. } => {
                self.take_effect(*operation, Some((needed.groups[node.index()], *index)));
                self.applied.insert(node, *index);
            }
            Fact::Installed { index, .. } => drop(self.applied.insert(node, *index)),
            // Protocols name the transaction of the operation 7 "T7".
            Fact::Settled { about: Datum::Text(name), value: Datum::Text(end) } => {
                let number = name.strip_prefix('T').and_then(|number| number.parse().ok());
                self.settle(number.map(OperationId), **end == *"commit");
            }
            Fact::Stored { key, values } if needed.keys.contains(key) => self.store(node, key, values),
            _ => {}
        }
    }

    /// Records the values that a client has read. If a transaction read a key twice, the second result counts.
    fn answered(&mut self, op: &Op, outcome: &Outcome) {
        let Outcome::Ok(value) = outcome else { return };
        self.answer = match (Transaction::from_op(op), value) {
            (Some(transaction), Datum::List(results)) => {
                read_keys(&transaction).cloned().zip(results.iter().cloned()).collect()
            }
            (Some(_), _) => return,
            (None, value) => op.key().map(|key| (key.clone(), value.clone())).into_iter().collect(),
        };
    }

    fn role(&mut self, node: NodeId, fact: &Fact) {
        let name = match fact {
            Fact::BecameLeader { .. } => "leader",
            Fact::BecameCandidate { .. } => "candidate",
            Fact::BecameFollower { .. } => "follower",
            Fact::Voted { term, .. } => {
                let role = self.roles.entry(node).or_default();
                role.term = role.term.max(Some(*term));
                return;
            }
            _ => return,
        };
        let role = self.roles.entry(node).or_default();
        role.name = Some(name);
        // A fact can wait for the disk, so a term that the node itself shows is newer.
        if role.highest_term.is_none() {
            role.term = fact.term();
        }
    }

    fn settle(&mut self, id: Option<OperationId>, commits: bool) {
        let Some(id) = id.filter(|id| self.operations.contains_key(id)) else { return };
        let contradicts = if commits { self.aborted.contains(&id) } else { self.done.contains(&(id, None)) };
        if contradicts {
            let keys = self.operations[&id].keys();
            self.disputed.extend(keys.into_iter().filter(|key| self.needed.keys.contains(key)).map(|key| (key, id)));
        }
        if commits {
            self.take_effect(Some(id), None);
        } else {
            self.aborted.insert(id);
        }
    }

    /// Returns a key in a condition, and the transaction that leaves its value open because nodes disagree about its end.
    pub fn dispute(&self, condition: &Condition) -> Option<(&Key, OperationId)> {
        condition.subjects.iter().find_map(|(subject, _)| match subject {
            Subject::Key(key) => self.disputed.get_key_value(key).map(|(key, id)| (key, *id)),
            _ => None,
        })
    }

    /// Returns whether any node has declared a fact of this kind and with these words.
    pub(crate) fn has_any(&self, wanted: &Facts) -> bool {
        let mut all = self.needed.facts.iter().zip(&self.facts);
        all.any(|(facts, sum)| {
            facts.kind == wanted.kind && facts.words == wanted.words && *sum != Sum::new(facts.summary)
        })
    }

    /// Executes an operation, unless it has taken effect before. `entry`: the group and the index of its log entry.
    fn take_effect(&mut self, operation: Option<OperationId>, entry: Option<(u16, u64)>) {
        let Some((id, op)) = operation.and_then(|id| Some((id, self.operations.get(&id)?.clone()))) else { return };
        let write = entry.map(|entry| entry.1).filter(|_| !self.replicated.contains(&id));
        if !self.done.insert((id, write)) {
            return;
        }
        let needed = Arc::clone(&self.needed);
        for (key, value) in self.changed_by(&op).into_iter().filter(|change| needed.keys.contains(&change.0)) {
            let values = self.values.entry(key.clone()).or_default();
            if values.last() != Some(&value) {
                values.push(value.clone());
            }
            if let Some((group, index)) = entry.filter(|_| needed.has_copies) {
                self.logged.entry((group, key)).or_default().insert(index, value);
            }
        }
    }

    /// Returns the new values of the keys that an operation changes.
    fn changed_by(&self, op: &Op) -> Vec<(Key, Datum)> {
        let now = |key: &Key| self.newest(key).cloned().unwrap_or_default();
        let longer = |list: Datum, value: &Datum| match list {
            Datum::List(items) => Some(Datum::List(items.iter().chain([value]).cloned().collect())),
            Datum::Absent => Some(Datum::List([value.clone()].into())),
            Datum::Int(_) | Datum::Text(_) => None,
        };
        if let Some(transaction) = Transaction::from_op(op) {
            let mut changed: SortedMap<Key, Datum> = SortedMap::new();
            for step in transaction.steps.iter() {
                match step {
                    Step::Put(key, value) => drop(changed.insert(key.clone(), value.clone())),
                    Step::Append(key, value) => {
                        let old = changed.get(key).cloned().unwrap_or_else(|| now(key));
                        changed.extend(longer(old, value).map(|list| (key.clone(), list)));
                    }
                    _ => {}
                }
            }
            return changed.into_iter().collect();
        }
        let change = match op {
            Op::Put(key, value) => Some((key, value.clone())),
            Op::Delete(key) => Some((key, Datum::Absent)),
            Op::Cas { key, expected, new } => (now(key) == *expected).then(|| (key, new.clone())),
            Op::Append(key, value) => longer(now(key), value).map(|list| (key, list)),
            Op::Take(key) => match now(key) {
                Datum::List(items) if items.len() > 1 => Some((key, Datum::List(items[1..].into()))),
                Datum::List(_) => Some((key, Datum::Absent)),
                _ => None,
            },
            _ => None,
        };
        change.map(|(key, value)| (key.clone(), value)).into_iter().collect()
    }

    /// Records the values that a node stores. A node that lags behind stores older values again, in their order: these are not new.
    fn store(&mut self, node: NodeId, key: &Key, values: &[Datum]) {
        let value = match values {
            [] => Datum::Absent,
            [value] => value.clone(),
            siblings => Datum::List(siblings.into()),
        };
        let known = self.values.entry(key.clone()).or_default();
        let index = self.stored.entry((node, key.clone())).or_default();
        if value == Datum::Absent && !known.is_empty() && !self.removable.contains(key) {
            *index = 0;
            return;
        }
        if *index > 0 && known.get(*index - 1) == Some(&value) {
            return;
        }
        match known.iter().skip(*index).position(|known| *known == value) {
            Some(skipped) => *index += skipped + 1,
            None => {
                known.push(value);
                *index = known.len();
            }
        }
    }

    fn newest(&self, key: &Key) -> Option<&Datum> {
        self.values.get(key)?.last()
    }

    fn copy(&self, node: NodeId, key: &Key) -> Option<&Datum> {
        if let Some(index) = self.stored.get(&(node, key.clone())) {
            return index.checked_sub(1).map_or(Some(&Datum::Absent), |index| self.values.get(key)?.get(index));
        }
        let group = self.needed.groups[node.index()];
        let applied = self.applied.get(&node)?;
        self.logged.get(&(group, key.clone()))?.range(..=applied).next_back().map(|entry| entry.1)
    }

    /// Returns the value of a subject; `None` if it is unknown, or if no fact shows it.
    pub(crate) fn value(&self, subject: &Subject) -> Option<Data> {
        let datum = match subject {
            Subject::Key(key) if self.disputed.contains_key(key) => None,
            Subject::Key(key) => self.newest(key),
            Subject::Read(key) => self.answer.get(key),
            Subject::Facts(facts) => return self.facts[self.needed.facts.iter().position(|it| it == facts)?].value(),
            Subject::Time | Subject::Measure(_) => None,
        };
        Some(Data::from_datum(datum?, &self.needed.cluster))
    }

    fn value_at(&self, node: NodeId, fact: &NodeFact) -> Option<Data> {
        if let Some(key) = fact.key() {
            return Some(Data::from_datum(self.copy(node, key)?, &self.needed.cluster));
        }
        let role = self.roles.get(&node)?;
        match fact {
            NodeFact::Down => Some(Data::flag(!role.is_up)),
            NodeFact::Paused => Some(Data::flag(role.is_paused)),
            NodeFact::Role => role.name.map(|name| Data::Unquoted(name.into())),
            NodeFact::Term => role.term.map(Data::whole),
            NodeFact::HighestTerm => role.highest_term.max(role.term).map(Data::whole),
            NodeFact::Key(_) | NodeFact::PossibleKey(_) => None,
        }
    }

    /// Returns the names for which facts show a value at this node.
    pub(crate) fn names_at(&self, node: NodeId) -> impl Iterator<Item = &str> {
        self.needed.node_facts.iter().filter(move |fact| self.value_at(node, fact).is_some()).map(NodeFact::name)
    }

    /// Returns a node as a condition sees it: the fields of its state, and what facts show under the other names.
    pub(crate) fn complete(&self, node: NodeId, state: &Data, condition: &Condition) -> Data {
        let prefers_declared_role = condition.roles == Roles::Declared;
        let mut fields = Vec::new();
        for fact in &condition.node_facts {
            let comes_first = prefers_declared_role && *fact == NodeFact::Role;
            if comes_first || state.field(fact.name(), &self.needed.cluster).is_none() {
                fields.extend(self.value_at(node, fact).map(|value| (fact.name().into(), value)));
            }
        }
        if fields.is_empty() && !prefers_declared_role {
            return state.clone();
        }

        let is_no_role = |(name, value): &&(Arc<str>, Data)| **name == *"role" && value.is_empty_word();
        fields.extend(state.fields().iter().filter(|field| !(prefers_declared_role && is_no_role(field))).cloned());
        Data::Record("".into(), fields.into())
    }

    /// Returns one state of a search as a condition sees it.
    pub fn world(&self, condition: &Condition, states: &[Data], messages: &[Message]) -> World {
        let cluster = &self.needed.cluster;
        let nodes: Vec<Data> = cluster.ids().zip(states).map(|(id, it)| self.complete(id, it, condition)).collect();
        let subjects = condition.subjects.iter().map(|(subject, _)| self.value(subject)).collect();
        World { subjects, ..World::from_state(cluster, &nodes, messages) }
    }
}

impl Sum {
    fn new(summary: Summary) -> Sum {
        match summary {
            Summary::Count => Sum::Count(0),
            Summary::Nodes => Sum::Nodes(SortedSet::new()),
            Summary::First | Summary::Last => Sum::Time(None),
            Summary::Most => Sum::Each(SortedMap::new()),
        }
    }

    fn add(&mut self, summary: Summary, time: SimTime, node: NodeId, fact: &Fact) {
        match self {
            Sum::Count(count) => *count += 1,
            Sum::Nodes(nodes) => drop(nodes.insert(node)),
            Sum::Time(known) if summary == Summary::First => drop(known.get_or_insert(time)),
            Sum::Time(known) => *known = Some(time),
            Sum::Each(counts) => *counts.entry(digest(fact)).or_default() += 1,
        }
    }

    fn value(&self) -> Option<Data> {
        match self {
            Sum::Count(count) => Some(Data::whole(*count)),
            Sum::Nodes(nodes) => Some(Data::whole(nodes.len() as i64)),
            Sum::Time(time) => time.map(|time| Data::Time(time.0.into())),
            Sum::Each(counts) => Some(Data::whole(counts.values().max().copied().unwrap_or(0))),
        }
    }
}

/// Part of a state that is the same in all states of a search. It makes no difference between two of them, so they are compared without it.
#[derive(Clone, Debug)]
struct Apart<T>(T);

impl<T> PartialEq for Apart<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Apart<T> {}

impl<T> Hash for Apart<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl<T> Deref for Apart<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}
