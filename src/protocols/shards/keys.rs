//! Which shard a key belongs to, and which server should have which shard.

use pessimist_node::{Cluster, Key, NodeId, SortedMap, digest};
use serde::{Deserialize, Serialize};
use std::ops::Bound;

/// How keys belong to shards, and shards to servers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Keys {
    /// The hash of a key selects one of this many shards. Servers have about the same number of shards, and a change moves as few as possible.
    Hash(u32),
    /// The server of a key is its hash modulo the number of servers.
    Modulo,
    /// Each server has this many positions on a ring, and a key belongs to the server whose position is next.
    Ring(u32),
    /// The first key of each shard. One more shard has all keys before the first of these.
    Ranges(Vec<String>),
}

/// The number of shards for [`Keys::Modulo`] and [`Keys::Ring`]. It is a multiple of 1 to 6, so for up to six servers the hash modulo this
/// number, modulo the number of servers, is the hash modulo the number of servers.
pub const SLOTS: u32 = 60;

/// The name of a shard: its first key, or its number.
pub type Name = Key;

impl Keys {
    /// Returns the names of the first shards, in order.
    pub fn names(&self) -> Vec<Name> {
        match self {
            Keys::Ranges(bounds) => {
                [""].into_iter().chain(bounds.iter().map(String::as_str)).map(Name::from).collect()
            }
            _ => (0..u64::from(self.count())).map(number).collect(),
        }
    }

    /// Returns the number of shards, if the hash selects them.
    fn count(&self) -> u32 {
        match self {
            Keys::Hash(count) => *count,
            _ => SLOTS,
        }
    }

    /// Returns the shard of a key among those that somebody knows.
    pub fn find<'a, T>(&self, shards: &'a SortedMap<Name, T>, key: &Key) -> Option<(&'a Name, &'a T)> {
        match self {
            Keys::Ranges(_) => shards.range::<Key, _>((Bound::Unbounded, Bound::Included(key))).next_back(),
            _ => shards.get_key_value(&number(digest(&**key) % u64::from(self.count()))),
        }
    }

    /// Returns the server that each shard should have. `now` has the present owners; it is empty at the start.
    pub fn spread(
        &self,
        cluster: &Cluster,
        members: &[NodeId],
        now: &SortedMap<Name, NodeId>,
    ) -> SortedMap<Name, NodeId> {
        let in_turn = || self.names().into_iter().zip(members.iter().copied().cycle()).collect();
        match self {
            Keys::Modulo => in_turn(),
            Keys::Ring(positions) => on_ring(cluster, *positions, self.names(), members),
            Keys::Hash(_) | Keys::Ranges(_) if now.is_empty() => in_turn(),
            Keys::Hash(_) | Keys::Ranges(_) => balanced(now.clone(), members),
        }
    }
}

fn number(place: u64) -> Name {
    format!("{place:03}").into()
}

/// Moves shards from the server that has most to the one that has fewest, until nobody has two more than another. The shards of servers
/// that are no members go first.
fn balanced(mut owners: SortedMap<Name, NodeId>, members: &[NodeId]) -> SortedMap<Name, NodeId> {
    loop {
        let count = |server: &NodeId| owners.values().filter(|owner| *owner == server).count();
        let most = members.iter().copied().max_by_key(count);
        let Some(fewest) = members.iter().copied().min_by_key(count) else { return owners };
        let is_even = most.is_none_or(|most| count(&most) <= count(&fewest) + 1);
        let homeless = owners.iter().find(|(_, owner)| !members.contains(owner));
        let next = homeless.or_else(|| owners.iter().find(|(_, owner)| !is_even && Some(**owner) == most));
        let Some(name) = next.map(|(name, _)| name.clone()) else { return owners };
        owners.insert(name, fewest);
    }
}

/// Places the servers and the shards on a ring of all hashes. Each shard belongs to the next server.
fn on_ring(cluster: &Cluster, positions: u32, names: Vec<Name>, members: &[NodeId]) -> SortedMap<Name, NodeId> {
    let places = |server: &NodeId| {
        let (server, name) = (*server, cluster.name(*server).to_owned());
        (0..positions).map(move |position| (digest(&(&*name, position)), server))
    };
    let ring: SortedMap<u64, NodeId> = members.iter().flat_map(places).collect();
    let distance = u64::MAX / names.len() as u64;
    let next = |place: u64| ring.range(place..).next().or(ring.first_key_value()).map(|(_, server)| *server);
    let owners = names.into_iter().zip(0u64..).filter_map(|(name, place)| Some((name, next(place * distance)?)));
    owners.collect()
}
