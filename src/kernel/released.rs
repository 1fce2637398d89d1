//! Names of earlier releases, so that programs that use them still compile.

use super::{MessageSelector, OutcomeLog, RecordedMessage, ScheduleStep, StopReason, TimerSelector, World};
use pessimist_node::{Fault, Node, Sink};

#[deprecated(note = "renamed to `StopReason`")]
pub type Over = StopReason;

#[deprecated(note = "renamed to `OutcomeLog`")]
pub type Fates = OutcomeLog;

#[deprecated(note = "renamed to `MessageSelector`")]
pub type Letter = MessageSelector;

#[deprecated(note = "renamed to `TimerSelector`")]
pub type Alarm = TimerSelector;

#[deprecated(note = "renamed to `RecordedMessage`")]
pub type Known = RecordedMessage;

#[deprecated(note = "renamed to `ScheduleStep`")]
pub type Step = ScheduleStep;

impl<N: Node> World<N> {
    #[deprecated(note = "renamed to `inject_fault`")]
    pub fn inflict<S: Sink<N>>(&mut self, fault: Fault, label: Option<&str>, ends: bool, sink: &mut S) {
        self.inject_fault(fault, label, ends, sink);
    }
}

#[cfg(test)]
mod tests {
    #![expect(deprecated, reason = "this test uses the old names")]
    use crate::{Alarm, Fates, Letter, Over};
    use pessimist_node::{Cluster, NodeId};

    /// Old names can stand in patterns, in literals and before functions.
    #[test]
    fn old_names_work_as_before() {
        let cluster = Cluster::new([("node", vec!["a", "b"])]).unwrap();
        let nodes: Vec<NodeId> = cluster.ids().collect();
        let Letter { nth, .. } = Letter { kind: "Vote".to_owned(), from: nodes[0], to: nodes[1], nth: 1 };
        let Alarm { node, .. } = Alarm { node: nodes[0], kind: "Election".to_owned(), nth };
        assert_eq!((node, Fates::default().bytes()), (nodes[0], 0));
        assert!(matches!(Over::Quiet, Over::Quiet | Over::Until));
    }
}
