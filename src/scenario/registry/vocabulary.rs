//! The names that a protocol knows: its groups, its operations, and the properties that can be checked.
//!
//! A scenario that uses any other name would run and show nothing useful: a node in an unknown group gets an
//! unintended role, an unknown operation fails, and a property for which no node declares any evidence is never
//! violated. So these names are checked before the scenario runs.

use crate::Scenario;
use crate::text::diagnostic::{Checked, Mistake, nearest};
use crate::text::syntax::{Body, Kind, Node};
use pessimist_check::Property;
use pessimist_node::FactKind;

/// The names that a protocol knows.
#[derive(Clone, Copy, Debug)]
pub struct Vocabulary {
    /// The groups that have a special role.
    pub groups: &'static [Role],
    /// The role of nodes in any other group.
    pub others: Others,
    /// The operations that it understands, by the words in scenarios, such as `Put`.
    pub operations: &'static [&'static str],
    /// The names that it understands in `Do("name")`, each with an example of its argument, which is empty if there is none.
    /// If there are no names and `Do` is among its operations, it accepts any name.
    pub tasks: &'static [(&'static str, &'static str)],
    /// The facts that its nodes declare. They determine which properties can be judged, and faults and questions can wait for them.
    pub facts: &'static [FactKind],
}

/// A group with a special role.
#[derive(Clone, Copy, Debug)]
pub struct Role {
    /// The group's name.
    pub group: &'static str,
    /// Whether the group must exist.
    pub required: bool,
    /// Maximum number of nodes in it.
    pub most: usize,
}

/// The role of nodes in groups that the protocol does not know by name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Others {
    /// Other groups are rejected, unless the protocol's configuration names them.
    Refused,
    /// They are clients.
    Clients,
    /// All nodes have the same role, regardless of their group.
    Peers,
}

/// The evidence that is needed to check a property.
enum Evidence {
    /// Facts of this kind.
    Fact(FactKind),
    /// The values that clients read.
    Reads,
    /// Transactions of clients.
    Transactions,
}

fn evidence(promise: Property) -> Evidence {
    use Property::*;
    Evidence::Fact(match promise {
        ElectionSafety | SinglePrimary => FactKind::BecameLeader,
        LeaderAppendOnly | LogMatching | LeaderCompleteness | RaftSafety => FactKind::Appended,
        StateMachineSafety | AcksDurable => FactKind::Applied,
        Linearizable
        | SequentiallyConsistent
        | ReadYourWrites
        | MonotonicReads
        | MonotonicWrites
        | WritesFollowReads
        | CausallyConsistent => return Evidence::Reads,
        CausalDelivery | FifoDelivery | TotalOrder | ReliableDelivery | BroadcastValidity | Integrity
        | UniformAgreement => FactKind::Delivered,
        ReadCommitted | SnapshotIsolated | Serializable | StrictlySerializable => return Evidence::Transactions,
        OffsetsInOrder => FactKind::Consumed,
        EffectOnce => FactKind::Effect,
        Intent => FactKind::Inserted,
        StrongConvergence => FactKind::Shown,
        Authorised | SameVerdict | NoBackdating => FactKind::Shown,
        Agreement => FactKind::Decided,
        MutualExclusion | FencingOrder => FactKind::Acquired,
        Convergence | WritesKept | NoResurrection => FactKind::Stored,
        SiblingsConcurrent => FactKind::Replaces,
        ClockCondition | StrongClockCondition | TimestampBound | ExternalConsistency => FactKind::Stamped,
        ClockError => FactKind::ClockEstimated,
        ConsistentCut | MoneyConserved => FactKind::Recorded,
    })
}

impl Vocabulary {
    /// Returns whether the protocol's nodes provide the evidence that is needed to check a property.
    pub fn can_judge(&self, promise: Property) -> bool {
        match evidence(promise) {
            Evidence::Fact(FactKind::Decided) if self.facts.contains(&FactKind::Settled) => true,
            Evidence::Fact(FactKind::Acquired) if self.facts.contains(&FactKind::Locked) => true,
            Evidence::Fact(kind) => self.facts.contains(&kind),
            Evidence::Transactions => self.operations.contains(&"Txn"),
            Evidence::Reads => self.operations.contains(&"Get"),
        }
    }

    /// Rejects names that the scenario's protocol does not know.
    pub(super) fn check(&self, scenario: &Scenario) -> Checked<()> {
        self.check_groups(scenario)?;
        for entry in scenario.tree.field("workload").iter().flat_map(|field| children(&field.value)) {
            entry.field("op").map_or(Ok(()), |op| self.check_operation(&scenario.protocol.name, &op.value))?;
        }
        for part in ["expect", "ask", "explore"] {
            if let Some(field) = scenario.tree.field(part) {
                self.check_promises(&scenario.protocol.name, &field.value)?;
            }
        }
        Ok(())
    }

    fn check_groups(&self, scenario: &Scenario) -> Checked<()> {
        let (protocol, cluster) = (&scenario.protocol.name, &scenario.plan.cluster);
        let place = |name: &str| {
            let field = scenario.tree.field("cluster");
            let is_name = |node: &&Node| matches!(&node.kind, Kind::Text(text) if text == name);
            field.and_then(|field| children(&field.value).find(is_name)).map_or(0..0, Node::head)
        };
        let known = || self.groups.iter().map(|role| role.group);
        for group in cluster.groups() {
            if let Some(role) = self.groups.iter().find(|role| role.group == group.name) {
                if group.members.len() > role.most {
                    let message = format!("{protocol} allows at most {} in the group {:?}", role.most, group.name);
                    return Err(Mistake::says(message).at(place(&group.name)));
                }
                continue;
            }
            let is_slip = match self.others {
                Others::Peers => false,
                Others::Refused => scenario.protocol.node.find_text(&group.name).is_none(),
                // Clients can be in groups with any name, but `replicas` is probably a misspelled `replica`.
                Others::Clients => nearest(&group.name, known()).is_some(),
            };
            if is_slip {
                let message = format!("{protocol} has no group {:?}", group.name);
                return Err(Mistake::says(message).at(place(&group.name)).one_of(&group.name, known()));
            }
        }
        match self.groups.iter().find(|role| role.required && cluster.group(role.group).is_empty()) {
            None => Ok(()),
            Some(role) => {
                let message = format!("{protocol} needs a group {:?} in its cluster", role.group);
                let span = scenario.tree.field("cluster").map_or(0..0, |field| field.value.head());
                Err(Mistake::says(message).at(span).accepted(known().collect::<Vec<_>>().join(" ")))
            }
        }
    }

    fn check_operation(&self, protocol: &str, op: &Node) -> Checked<()> {
        let Kind::Word(word, body) = &op.kind else { return Ok(()) };
        if word == "OneOf" {
            // Each choice consists of a weight and an operation.
            let choices = children(op).flat_map(children).filter_map(|choice| children(choice).nth(1));
            return choices.into_iter().try_for_each(|choice| self.check_operation(protocol, choice));
        }
        if !self.operations.contains(&word.as_str()) {
            let mistake = Mistake::says(format!("{protocol} does not understand {word}")).at(op.head());
            return Err(match self.operations {
                [] => mistake.note("this protocol takes no operations, because its nodes act on their own"),
                operations => mistake.one_of(word, operations.iter().copied()),
            });
        }
        match body.as_ref().and_then(first) {
            Some(Node { kind: Kind::Text(task), .. })
                if word == "Do" && !self.tasks.is_empty() && self.tasks.iter().all(|known| known.0 != task) =>
            {
                let message = format!("{protocol} does not understand Do({task:?})");
                Err(Mistake::says(message).at(op.head()).one_of(task, self.tasks.iter().map(|known| known.0)))
            }
            _ => Ok(()),
        }
    }

    /// Rejects promises, anywhere in a part of the scenario, for which the protocol provides no evidence.
    fn check_promises(&self, protocol: &str, part: &Node) -> Checked<()> {
        if let Kind::Word(word, None) = &part.kind
            && let Some(&promise) = Property::ALL.iter().find(|promise| promise.name() == word)
            && !self.can_judge(promise)
        {
            let judged: Vec<&str> = Property::ALL
                .iter()
                .filter(|promise| self.can_judge(**promise))
                .map(|promise| promise.name())
                .collect();
            let missing = match evidence(promise) {
                Evidence::Fact(kind) => {
                    format!("the check needs the fact {kind}, which no node of {protocol} declares")
                }
                Evidence::Transactions => {
                    format!("the check needs clients with transactions, and {protocol} has none")
                }
                Evidence::Reads => format!("the check needs clients that read, and {protocol} has no reads"),
            };
            let mistake = Mistake::says(format!("{promise} cannot be checked for {protocol}"));
            let is_money = promise == Property::MoneyConserved && self.operations.contains(&"Put");
            let instead = r#"; for accounts that are keys, write a condition: Always("anna + ben = 100")"#;
            let missing = if is_money { missing + instead } else { missing };
            return Err(mistake.at(part.head()).accepted(judged.join(" ")).note(missing));
        }
        children(part).try_for_each(|child| self.check_promises(protocol, child))
    }
}

fn first(body: &Body) -> Option<&Node> {
    match body {
        Body::Values(values) => values.first(),
        Body::Fields(_) => None,
    }
}

/// Returns the direct children of a node, including the keys of a map.
fn children(node: &Node) -> Box<dyn Iterator<Item = &Node> + '_> {
    match &node.kind {
        Kind::Word(_, Some(Body::Values(items))) | Kind::Record(Body::Values(items)) | Kind::List(items) => {
            Box::new(items.iter())
        }
        Kind::Word(_, Some(Body::Fields(fields))) | Kind::Record(Body::Fields(fields)) => {
            Box::new(fields.iter().map(|field| &field.value))
        }
        Kind::Map(pairs) => Box::new(pairs.iter().flat_map(|(key, value)| [key, value])),
        Kind::Text(_) | Kind::Number(_) | Kind::Word(_, None) => Box::new(std::iter::empty()),
    }
}
