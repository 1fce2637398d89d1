//! *Validity*, *reliable delivery* and *uniform agreement*: the messages that all correct nodes must have delivered by the end of a run.

use super::{Broadcasts, Message};
use crate::history::Moment;
use crate::property::Property;
use crate::violation::Violation;
use pessimist_node::{Cluster, EventId, NodeId};
use pessimist_trace::called;

/// A message that all correct nodes must deliver, and the reason.
pub struct Due {
    message: Message,
    sent: Moment,
    correct: Vec<NodeId>,
    event: EventId,
    why: String,
}

impl Broadcasts {
    /// Checks one of the three properties as if the run ended now. Returns a violation if a correct node has not delivered a message that a
    /// correct node broadcast, that a correct node delivered, or that any node delivered, respectively.
    pub fn undelivered(&self, cluster: &Cluster, property: Property) -> Option<Violation> {
        self.due(cluster, property).find_map(|Due { message, sent, correct, event, why }| {
            let missing = correct.iter().find(|id| self.delivery(**id, &message).is_none())?;
            let me = called(cluster, *missing);

            let headline = format!("{me} never delivers {}", message.describe(cluster));
            let violation = Violation::new(property, sent, message.sender(), headline);
            Some(violation.saw(format!("{why} in {event}; {me} had not delivered it by the end")).blame([event]))
        })
    }

    /// Iterates over the messages that all correct nodes must deliver according to one of the three properties.
    pub fn due<'a>(&'a self, cluster: &'a Cluster, property: Property) -> impl Iterator<Item = Due> + 'a {
        let audiences = self.audiences(cluster);
        self.messages().filter_map(move |(message, sent)| {
            let is_correct = |id: NodeId| !self.members[id.index()].has_crashed;
            let correct = self.correct_audience(cluster, &audiences, &message);

            let (event, why) = match property {
                Property::BroadcastValidity => {
                    is_correct(message.sender()).then(|| (sent.event, message.describe_sent(cluster)))
                }
                Property::UniformAgreement => self.first_deliveries.get(&message).map(|(node, event)| {
                    let then = if is_correct(*node) { "" } else { ", which crashed," };
                    (*event, format!("{}{then} delivered it", called(cluster, *node)))
                }),
                _ => correct.iter().find_map(|id| {
                    Some((self.delivery(*id, &message)?.event, format!("{} delivered it", called(cluster, *id))))
                }),
            }?;

            (!correct.is_empty()).then_some(Due { message, sent, correct, event, why })
        })
    }
}
