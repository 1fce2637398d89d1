//! Properties of the values that replicas declare to store: convergence and no resurrection. `write_order` has two more.
//!
//! - *Convergence* (Shapiro and others, 2011): at the end of a run all running owners of a key hold the same values of it.
//!   Messages that are still on the way are no excuse. The owners of a key are the declared ones
//!   ([`Fact::Owners`](pessimist_node::Fact)), or otherwise all nodes of each group in which some node declares what it stores.
//!   A node that never received the key is an owner too, because this check must find such nodes. A server that is not
//!   among the declared members of its group's log owns nothing.
//! - *NoResurrection*: a replica stores a value again that it had replaced or deleted, although a newer write or deletion of
//!   the key is acknowledged. "Newer" means that it began after the value's own write had taken effect, and before the
//!   replica dropped the value. Values that a replica finds on its disk when it boots do not count, because it had not
//!   dropped them. A read that returns an old value is only stale. A value also comes back if the nodes that acknowledged
//!   the newer write lose it. A node that is no owner keeps a key only for a while. Once it holds nothing, it starts afresh,
//!   because it cannot tell that a late copy of a write is old.

mod divergence;
mod durable;
pub mod holdings;
mod write_order;

use crate::client_history;
use crate::client_history::{Call, Shown};
use crate::history::{Moment, OperationHistory};
use crate::judge::Judge;
use crate::judge::siblings::Storing;
use crate::property::Property;
use crate::violation::Violation;
use pessimist_node::{Datum, Key, NodeId, SortedMap, SortedSet};

/// A value that came back on a replica.
struct Return {
    at: Moment,
    node: NodeId,
    given_up: Moment,
    write: usize,
    newer: usize,
}

impl Judge {
    pub(crate) fn knows_stores(&self) -> bool {
        !self.writes.changes.is_empty()
    }

    /// Returns the acknowledged writes that are lost, as if the run ended now.
    pub(crate) fn lost_writes(&self) -> Vec<&OperationHistory> {
        let judge = self.at_rest();
        judge.writes.lost(&judge.history)
    }

    /// Checks *Convergence* as if the run ended now.
    pub(crate) fn unequal_replicas(&self) -> Result<Option<Violation>, String> {
        if let Some(violation) = self.unequal_values() {
            return Ok(Some(violation));
        }
        match (self.unequal_machines(), self.omission_at_some_node()) {
            (Some(_), Some(omission)) => Err(omission),
            (violation, _) => Ok(violation),
        }
    }

    pub(crate) fn unequal_values(&self) -> Option<Violation> {
        self.compared_keys().find_map(|(key, owners)| {
            let held = |node: &NodeId| self.writes.held(*node, key).map_or(&[][..], |(_, values)| values);
            let set = |node: &NodeId| held(node).iter().collect::<SortedSet<&Datum>>();
            let one = owners.first()?;
            let other = owners.iter().find(|other| set(other) != set(one))?;
            let since = |node: &NodeId| self.writes.held(*node, key).map(|(at, _)| at);
            let (last, node) = since(one).max(since(other)).zip(Some(*one).max(Some(*other)))?;
            let tell = |node: &NodeId| format!("{} holds {key}={}", self.name(*node), tell_values(held(node)));
            let tell_since = |node: &NodeId| match since(node) {
                Some(at) => format!("{}, since {}", tell(node), at.event),
                None if self.history.uptimes(*node).iter().any(|(_, runs)| !runs) => {
                    format!("{}: it has not declared Stored since its restart", tell(node))
                }
                None => format!("{}, and never held anything else", tell(node)),
            };
            let headline = format!("{} and {} at the end", tell(one), tell(other));
            let violation = Violation::new(Property::Convergence, last, node, headline);
            let violation = violation.saw(tell_since(one)).saw(tell_since(other));
            let (insight, missed) =
                self.tell_divergence(key, [*one, *other]).map(|it| (it.sentence, it.missed)).unzip();
            let last_changes = || since(one).into_iter().chain(since(other)).map(|at| at.event).collect();
            Some(
                violation
                    .hence(insight)
                    .blame(missed.filter(|events| !events.is_empty()).unwrap_or_else(last_changes)),
            )
        })
    }

    /// Iterates over the keys that several running nodes of a group are supposed to hold, with those nodes.
    pub(crate) fn compared_keys(&self) -> impl Iterator<Item = (&Key, Vec<NodeId>)> {
        let keys: SortedSet<&Key> = self.writes.changes.iter().map(|storing| &storing.key).collect();
        let storing: SortedSet<usize> =
            self.writes.changes.iter().map(|storing| self.group_index(storing.node)).collect();
        let pairs = storing.into_iter().flat_map(move |group| keys.clone().into_iter().map(move |key| (group, key)));
        let owners = |(group, key)| (key, self.owners(group, key).filter(|node| self.runs(node)).collect());
        pairs.map(owners).filter(|(_, owners): &(_, Vec<NodeId>)| owners.len() > 1)
    }

    /// Iterates over the nodes of a group that are supposed to hold a key.
    pub(crate) fn owners(&self, group: usize, key: &Key) -> impl Iterator<Item = NodeId> {
        let owners = self.writes.owners.get(key);
        let is_owner =
            move |node: &NodeId| self.history.is_member(*node) && owners.is_none_or(|owners| owners.contains(node));
        self.cluster.groups()[group].members.iter().copied().filter(is_owner)
    }

    fn runs(&self, node: &NodeId) -> bool {
        self.raft.is_running_member(*node, &self.history)
    }

    /// Checks *Convergence* for nodes that also declare what they apply. They do not declare the lists that they store, so
    /// their appends are known only from the applied operations.
    fn unequal_machines(&self) -> Option<Violation> {
        let applies = |group: &usize| self.history.applies[*group];
        let groups = (0..self.cluster.groups().len()).filter(applies);
        groups.filter(|group| self.stores(*group)).find_map(|group| {
            let mut running = self.cluster.groups()[group].members.iter().copied().filter(|node| self.runs(node));
            let executed = |node: NodeId| &self.raft.models[node.index()].executed;
            let one = running.next()?;
            let other = running.find(|other| !executed(*other).is_same_as(executed(one)))?;
            let tell = |node: NodeId| {
                let count = executed(node).count();
                format!("{} has applied {count} operation{}", self.name(node), if count == 1 { "" } else { "s" })
            };
            let headline = format!("{} and {} at the end", tell(one), tell(other));
            let violation = Violation::new(Property::Convergence, self.history.now(), other, headline);
            let violation = violation.hence(self.tell_unapplied([one, other]));
            Some(violation.saw("both hold the same values of each key that they declare".to_owned()))
        })
    }

    /// Checks *NoResurrection*: returns a violation for the first value that came back, and the number of different values
    /// that did.
    pub(crate) fn resurrected(&self, calls: &[Call]) -> Result<(Option<Violation>, u64), String> {
        let shown = Shown::new(calls)?;
        let returns = self.returns(&shown);
        let count = returns.iter().map(|back| back.write).collect::<SortedSet<usize>>().len() as u64;
        let Some(back) = returns.into_iter().next() else { return Ok((None, 0)) };
        let me = self.name(back.node);
        let newer = &calls[back.newer];
        let headline = format!("{} comes back on {me}, after {}", shown.tell(back.write), shown.tell(back.newer));
        let mut violation = Violation::new(Property::NoResurrection, back.at, back.node, headline)
            .saw(format!(
                "{} began after {} had taken effect",
                shown.operation(back.newer),
                shown.operation(back.write)
            ))
            .saw(format!("{me} dropped {} in {}", shown.operation(back.write), back.given_up.event))
            .blame([back.given_up.event]);
        if let Some(acknowledged) = newer.ended {
            violation = violation.saw(format!(
                "{} was told ok for {} in e{}",
                newer.client,
                shown.operation(back.newer),
                acknowledged.place
            ));
        }
        Ok((
            Some(violation.saw(format!("{me} stored {} again in {}", shown.operation(back.write), back.at.event))),
            count,
        ))
    }

    fn returns(&self, shown: &Shown<'_>) -> Vec<Return> {
        let mut held: SortedMap<(NodeId, &Key), (Moment, &[Datum])> = SortedMap::new();
        let mut given_up: SortedMap<(NodeId, &Key), SortedMap<&Datum, Moment>> = SortedMap::new();
        let mut returns = Vec::new();
        for Storing { at, node, key, values } in self.writes.changes.iter() {
            let index = (*node, key);
            let before = held.insert(index, (*at, values));
            let gone = given_up.entry(index).or_default();
            let has_booted = before.is_none_or(|(since, _)| self.has_booted(*node, since, *at));
            if has_booted {
                gone.clear();
                continue;
            }
            let before = before.map_or(&[][..], |(_, before)| before);
            for value in values.iter().filter(|value| !before.contains(value)) {
                let Some((given_up, write)) = gone.remove(value).zip(shown.writer(key, value)) else { continue };
                let newer = shown.newer_acknowledged(write).find(|newer| {
                    let newer = &shown.calls[*newer];
                    let is_acknowledged = newer.ended.is_some_and(|end| end.place < at.event.0);
                    is_acknowledged && newer.invoked.place < given_up.event.0
                });
                returns.extend(newer.map(|newer| Return { at: *at, node: *node, given_up, write, newer }));
            }
            gone.extend(before.iter().filter(|value| !values.contains(value)).map(|value| (value, *at)));

            let is_stand_in = self.writes.owners.get(key).is_some_and(|owners| !owners.contains(node));
            if is_stand_in && values.is_empty() {
                gone.clear();
            }
        }
        returns
    }

    /// Returns whether a node has booted between two moments.
    fn has_booted(&self, node: NodeId, from: Moment, to: Moment) -> bool {
        let changes = self.history.uptimes(node);
        let next = changes.partition_point(|(moment, _)| *moment <= from);
        changes[next..].iter().take_while(|(moment, _)| *moment <= to).any(|(_, runs)| *runs)
    }

    /// Returns the calls of the run for explanations, which use the scenario's nouns for clients.
    pub(crate) fn calls(&self) -> Vec<Call> {
        client_history::with_nouns(&self.history, &self.cluster)
    }
}

/// Formats the values of a key: `1`, `1 and 2`, or `nothing`.
fn tell_values(values: &[Datum]) -> String {
    match values {
        [] => "nothing".to_owned(),
        values => values.iter().map(Datum::to_string).collect::<Vec<_>>().join(" and "),
    }
}
