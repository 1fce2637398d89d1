//! The assignment of keys to replicas.

use pessimist_node::{Key, NodeId, digest};

/// Returns the position of a key on the ring: the position of its first owner.
pub fn place(key: &Key, replicas: usize) -> usize {
    (digest::<str>(key) % replicas.max(1) as u64) as usize
}

/// Returns all replicas in the order of a key's preference: around the ring from the key's position (§4.3). The first
/// `n` are its owners; the others can be substitutes.
pub fn preference<'a>(replicas: &'a [NodeId], key: &Key) -> impl Iterator<Item = NodeId> + use<'a> {
    let place = place(key, replicas.len());
    replicas.iter().cycle().skip(place).take(replicas.len()).copied()
}

/// Returns the positions on the ring whose keys a replica owns.
pub fn places_of(replicas: &[NodeId], n: usize, replica: NodeId) -> Vec<usize> {
    let owns = |place: usize| replicas.iter().cycle().skip(place).take(n).any(|owner| *owner == replica);
    (0..replicas.len()).filter(|place| owns(*place)).collect()
}
