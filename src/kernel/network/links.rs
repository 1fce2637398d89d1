//! The links between nodes: their settings, and their current faults.

use crate::plan::{Link, Plan};
use crate::random::draw::{Key, derive_key};
use pessimist_node::{EventId, NodeId, SimSpan, SimTime};

/// The part of the network that does not change during a run.
#[derive(Clone, Debug)]
pub struct Wiring {
    nodes: usize,
    /// All different link settings.
    palette: Vec<Link>,
    /// For each directed pair of nodes, the position of its settings in `palette`.
    kinds: Vec<u16>,
    /// For each directed pair of nodes, the key of its random draws.
    pub keys: Vec<Key>,
    pub timer_keys: Vec<Key>,
    pub disk_keys: Vec<Key>,
    pub choice_keys: Vec<Key>,
}

impl Wiring {
    pub fn new(plan: &Plan) -> Self {
        let names = plan.cluster.names();
        let mut wiring = Wiring {
            nodes: names.len(),
            palette: vec![plan.link.clone()],
            kinds: vec![0; names.len() * names.len()],
            keys: Vec::with_capacity(names.len() * names.len()),
            timer_keys: node_keys(plan, "timer"),
            disk_keys: node_keys(plan, "disk"),
            choice_keys: node_keys(plan, "choose"),
        };
        for from in names {
            for to in names {
                wiring.keys.push(derive_key(plan.seed, "link", &[from, to]));
            }
        }
        for (&(from, to), link) in &plan.links {
            let index = wiring.index(from, to);
            let kind = wiring.palette.iter().position(|other| other == link).unwrap_or_else(|| {
                wiring.palette.push(link.clone());
                wiring.palette.len() - 1
            });
            wiring.kinds[index] = kind as u16;
        }
        wiring
    }

    /// Returns the position of a directed pair of nodes in all tables of links.
    #[inline]
    pub fn index(&self, from: NodeId, to: NodeId) -> usize {
        from.index() * self.nodes + to.index()
    }

    /// Returns the settings of the link at this position.
    #[inline]
    pub fn link(&self, index: usize) -> &Link {
        &self.palette[usize::from(self.kinds[index])]
    }
}

/// The state of one directed link.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LinkState {
    /// Number of faults that currently cut the link.
    pub cuts: u16,
    /// Whether the link holds messages.
    pub holds: bool,
    /// Number of messages per million that are lost, if a fault has changed it.
    pub loss_ppm: Option<u32>,
    /// The additional delay of each message.
    pub lag: SimSpan,
    /// The latest arrival time of all messages so far. Only links that keep the order of messages use it.
    pub last_arrival: SimTime,
    /// On such a link, the last of the messages that have just been released. Later messages must wait for it.
    pub released: Option<EventId>,
}

/// Returns a key for random draws at each node, for one purpose.
fn node_keys(plan: &Plan, purpose: &str) -> Vec<Key> {
    plan.cluster.names().iter().map(|name| derive_key(plan.seed, purpose, &[name])).collect()
}
