//! A session for the log of another system. It knows only the order of events: no true time, no states and no
//! messages.

use super::{ForeignLog, LogMistake};
use pessimist_kernel::StopReason;
use pessimist_node::{Badge, EventId, NodeId, SimTime};
use pessimist_scenario::{Moment, NodePicture, Picture, Session, Work};
use pessimist_trace::{Change, Trace, Tree};
use std::sync::Arc;

/// A log that can be inspected like a run.
pub struct LogSession(Arc<Trace>);

impl LogSession {
    /// Creates the session of a log. Rejects logs with more hosts than a trace can number.
    pub fn new(log: &ForeignLog) -> Result<Self, LogMistake> {
        log.trace().map(|trace| LogSession(Arc::new(trace)))
    }
}

impl Session for LogSession {
    fn trace(&self) -> &Trace {
        &self.0
    }

    fn over(&self) -> StopReason {
        StopReason::Quiet
    }

    fn end(&self) -> SimTime {
        SimTime::ZERO
    }

    fn knows_time(&self) -> bool {
        false
    }

    fn digest(&self) -> Option<&str> {
        None
    }

    fn moments(&self) -> &[Moment] {
        &[]
    }

    fn picture(&mut self, _: EventId) -> Picture {
        let node = |_| NodePicture {
            badge: Some(Badge::role("unknown")),
            paused: false,
            local: None,
            unsynced: 0,
            timers: Vec::new(),
        };
        Picture { time: SimTime::ZERO, nodes: self.0.cluster().ids().map(node).collect(), messages: Vec::new() }
    }

    fn state(&mut self, _: EventId, _: NodeId) -> Option<Tree> {
        Some(Tree::Word("unknown: a log contains no states".to_owned()))
    }

    fn changes(&mut self, _: EventId) -> Vec<Change> {
        Vec::new()
    }

    fn message(&mut self, _: EventId) -> Option<Tree> {
        None
    }

    fn fork(&self, _: &Arc<Work>) -> Option<Box<dyn Session>> {
        Some(Box::new(LogSession(self.0.clone())))
    }

    fn bytes(&self) -> usize {
        self.0.bytes()
    }
}
