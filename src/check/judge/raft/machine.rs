//! The property of state machines: *State Machine Safety* (Raft, Figure 3; §5.4.3).

use super::Raft;
use crate::claim::Property;
use crate::model::First;
use crate::violation::Context;
use crate::violation::Violation;
use pessimist_node::{NodeId, OperationId};

impl Raft {
    /// Returns the highest index that any node has applied.
    pub fn last_applied(&self) -> u64 {
        self.models.iter().map(|model| model.executed.last()).max().unwrap_or_default()
    }

    pub fn applied(&mut self, context: &mut Context, index: u64, entry: u64, operation: Option<OperationId>) {
        let Context { at, node, cluster, .. } = *context;
        self.judge_order(context, index);
        self.judge_state_machine_safety(context, index, entry, operation);
        let group = self.group_place(node);
        let executed = &mut self.model(node).executed;
        if index > executed.last() {
            executed.push(index, operation);
            if let Some(id) = operation {
                context.history.applies[group] = true;
                context.history.applied(at, node, id, true);
                self.look_for_convergence(at, node, cluster, context.history);
            }
        }
    }

    /// Checks *State Machine Safety*: if a server has applied a log entry at a given index to its state machine, no other server
    /// will ever apply a different log entry for the same index (Raft, Figure 3; §5.4.3).
    fn judge_state_machine_safety(
        &mut self,
        context: &mut Context,
        index: u64,
        entry: u64,
        operation: Option<OperationId>,
    ) {
        let Context { at, node, cluster, .. } = *context;
        let Some(first) = self.group(node).applied.get(index, 0) else {
            let first = First { digest: entry, operation, event: at.event, node };
            return self.group(node).applied.insert(index, 0, first);
        };
        if first.digest == entry {
            return;
        }
        let history = &*context.history;
        context.violations.report(Property::StateMachineSafety, || {
            let tell = |who: NodeId, operation| {
                format!("{} applied {}", cluster.name(who), history.tell_operation(cluster, operation))
            };
            let headline = format!("two different entries applied at index {index}");
            Violation::new(Property::StateMachineSafety, at, node, headline)
                .saw(format!("{} at {index} in {}", tell(first.node, first.operation), first.event))
                .saw(format!("{} at {index} in {}", tell(node, operation), at.event))
                .blame([first.event])
        });
    }

    /// Checks that "all servers apply log entries in log order" (§5.4.3): one after the other, from the index at which the
    /// node started.
    fn judge_order(&self, context: &mut Context, index: u64) {
        let Context { at, node, cluster, .. } = *context;
        let executed = &self.models[node.index()].executed;
        if executed.is_next(index) {
            return;
        }
        let (name, last) = (cluster.name(node), executed.last());
        context.violations.report(Property::StateMachineSafety, || {
            let headline = format!("{name} applies entry {index} after entry {last}");
            Violation::new(Property::StateMachineSafety, at, node, headline)
                .saw(format!("{name} had applied its log up to {last}, without a snapshot since"))
                .hence(Some("Entries must be applied in order, each exactly once.".to_owned()))
        });
    }
}
