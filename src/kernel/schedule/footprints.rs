//! The effects of each event of a script. They show whether a timer or a clock has influenced the protocol.

use super::script::Cue;
use crate::world::World;
use pessimist_node::{Event, EventId, Fact, Node, NodeId, Sink, SortedSet, What, digest};

/// The effects of one event of a script on its node and on others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Footprint {
    /// The digests of the node's state before the event and after it.
    states: [u64; 2],
    /// The digests of its facts, and of its messages that are no retransmissions. Notes are not included.
    news: Vec<u64>,
}

impl Footprint {
    /// Returns whether the event has done nothing except send messages again.
    pub fn only_retransmits(&self) -> bool {
        self.states[0] == self.states[1] && self.news.is_empty()
    }
}

impl<N: Node> World<N> {
    /// Replays cues as [`World::rehearse`] does, and returns the footprint of each.
    pub fn footprints(&mut self, cues: &[Cue]) -> Vec<Footprint> {
        let mut listener = Listener { sent: SortedSet::new(), news: Vec::new() };
        let mut states = vec![[0; 2]; cues.len()];
        // The number of events before each cue, and after the last one.
        let mut starts = Vec::new();
        self.rehearse(cues, &mut (&mut listener as &mut dyn Sink<N>), &mut |world| {
            let next = starts.len();
            let state_of = |cue: &Cue| digest(&world.node(cue.act.node()));
            if let Some(last) = next.checked_sub(1) {
                states[last][1] = state_of(&cues[last]);
            }
            if let Some(cue) = cues.get(next) {
                states[next][0] = state_of(cue);
            }
            starts.push(world.events());
        });

        let news_before = |events: u32| listener.news.partition_point(|(id, _)| id.0 < events);
        let footprint = |(states, events): ([u64; 2], &[u32])| {
            let news = &listener.news[news_before(events[0])..news_before(events[1])];
            Footprint { states, news: news.iter().map(|(_, print)| *print).collect() }
        };
        states.into_iter().zip(starts.windows(2)).map(footprint).collect()
    }
}

/// An observer that records facts, and messages that are sent for the first time.
struct Listener {
    /// The sender, the receiver and the digest of each message so far.
    sent: SortedSet<(Option<NodeId>, NodeId, u64)>,
    news: Vec<(EventId, u64)>,
}

impl<N: Node> Sink<N> for Listener {
    fn event(&mut self, event: &Event<'_, N>) {
        match &event.what {
            What::Send { to, msg, .. } => {
                let print = digest(*msg);
                let is_new = self.sent.insert((event.node, *to, print));
                self.news.extend(is_new.then_some((event.id, print)));
            }
            What::Fact(Fact::Note(_)) => {}
            What::Fact(fact) => self.news.push((event.id, digest(*fact))),
            _ => {}
        }
    }
}
