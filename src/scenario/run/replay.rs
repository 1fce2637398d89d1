//! Answers the questions that `why` asks about a simulated run: runs it again, or runs it without some of its faults.

use super::needed;
use super::prepared::runner;
use super::session::Session;
use super::simulated_session::Run;
use pessimist_explain::{NeededFault, Replayer};
use pessimist_node::{EventId, Node};
use pessimist_trace::{Change, Tree};

impl<N: Node> Replayer for Run<N> {
    fn changes(&mut self, event: EventId) -> Vec<Change> {
        Session::changes(self, event)
    }

    fn message(&mut self, event: EventId) -> Option<Tree> {
        Session::message(self, event)
    }

    fn needed_faults(&mut self, event: EventId) -> Option<Vec<NeededFault>> {
        let runner = runner::<N>(self.last().plan(), self.config().clone());
        needed::faults_behind(&*runner, self.last().plan(), self.trace(), event)
    }
}
