//! The run's answers to the questions that a scenario asks before it shows the outcome.

use crate::claim::Answer;
use crate::history::{Ending, OperationHistory};
use crate::judge::Judge;
use crate::measures::short;
use pessimist_node::{EventId, SimTime};

/// The name of the group of clients, which never lead.
const CLIENTS: &str = "client";

impl Judge {
    /// Returns the run's answer to a question that was asked at `asked_at`: a time, and the next event after it. Call it
    /// when the run is over. `None` if the run does not determine the answer.
    pub fn answer(&self, answer: &Answer, asked_at: (SimTime, EventId)) -> Option<String> {
        let (_, next) = asked_at;
        match answer {
            Answer::NextLeader => {
                let elected = self.history.leaderships().find(|span| span.from.event >= next)?;
                Some(self.name(elected.node).to_owned())
            }
            Answer::Result(label) => match &self.meant(label, next)?.ending {
                Ending::Ok(value) => Some(value.to_string()),
                _ => None,
            },
            Answer::Outcome(label) => Some(self.meant(label, next)?.ending.word().to_owned()),
            Answer::Count(measure) => Some(short(self.number(*measure))),
            Answer::Whether(claim) => self.is_true(claim).map(|holds| if holds { "yes" } else { "no" }.to_owned()),
        }
    }

    /// Returns the possible answers to a question; empty if it takes any text.
    pub fn options(&self, answer: &Answer, asked_at: (SimTime, EventId)) -> Vec<String> {
        let (_, next) = asked_at;
        match answer {
            Answer::NextLeader => {
                let groups = self.cluster.groups().iter().filter(|group| group.name != CLIENTS);
                let servers = groups.flat_map(|group| &group.members);
                let running = servers.filter(|node| self.history.ran_before(**node, next));
                running.map(|node| self.name(*node).to_owned()).collect()
            }
            Answer::Whether(_) => ["yes", "no"].map(str::to_owned).to_vec(),
            Answer::Outcome(_) => ["ok", "failed", "unknown"].map(str::to_owned).to_vec(),
            Answer::Result(_) | Answer::Count(_) => Vec::new(),
        }
    }

    /// Returns the operation that a question means by a label: the last one invoked before the question was asked, or
    /// otherwise the first one after it.
    fn meant(&self, label: &str, next: EventId) -> Option<&OperationHistory> {
        let before = self.history.labelled(label).rfind(|operation| operation.invoked.event < next);
        before.or_else(|| self.history.labelled(label).next())
    }
}
