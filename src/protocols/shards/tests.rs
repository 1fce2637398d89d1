//! Which keys move when the servers change, and the gaps that they leave.

use super::config::{Keys, Name, Pages};
use super::memory::Memory;
use super::storage::Shard;
use pessimist_node::{Cluster, Datum, Key, NodeId, Op, OperationId, Outcome, SortedMap, digest};

fn cluster() -> Cluster {
    Cluster::new([("server", vec!["s1", "s2", "s3", "s4", "s5"])]).unwrap()
}

/// Returns the owners with the first four servers, and after the fifth has joined.
fn with_four_and_five(keys: &Keys) -> [SortedMap<Name, NodeId>; 2] {
    let cluster = cluster();
    let servers = cluster.group("server");
    let four = keys.spread(&cluster, &servers[..4], &SortedMap::new());
    let five = keys.spread(&cluster, servers, &four);
    [four, five]
}

fn moved(keys: &Keys) -> usize {
    let [four, five] = with_four_and_five(keys);
    four.iter().filter(|(name, owner)| five[*name] != **owner).count()
}

#[test]
fn the_remainder_moves_four_of_five_shards_and_a_map_one() {
    assert_eq!((moved(&Keys::Modulo), moved(&Keys::Hash(60))), (48, 12));
}

#[test]
fn shards_move_only_to_the_new_server() {
    let fifth = cluster().find("s5").unwrap();
    for keys in [Keys::Hash(60), Keys::Ring(8), Keys::Ranges(["b", "c", "d", "e", "f"].map(String::from).into())] {
        let [four, five] = with_four_and_five(&keys);
        let changed: Vec<NodeId> =
            five.iter().filter(|(name, owner)| four[*name] != **owner).map(|(_, owner)| *owner).collect();
        assert!(!changed.is_empty() && changed.iter().all(|owner| *owner == fifth), "{keys:?}: {changed:?}");
    }
}

#[test]
fn the_remainder_of_a_slot_is_the_remainder_of_the_hash() {
    let cluster = cluster();
    let servers = cluster.group("server");
    for count in 1..=5 {
        let owners = Keys::Modulo.spread(&cluster, &servers[..count], &SortedMap::new());
        for key in (0..50).map(|number| Key::from(format!("k{number}"))) {
            let (_, owner) = Keys::Modulo.find(&owners, &key).unwrap();
            assert_eq!(*owner, servers[(digest(&*key) % count as u64) as usize]);
        }
    }
}

#[test]
fn a_server_that_leaves_keeps_nothing() {
    let cluster = cluster();
    let servers = cluster.group("server");
    let five = Keys::Hash(60).spread(&cluster, servers, &SortedMap::new());
    let four = Keys::Hash(60).spread(&cluster, &servers[1..], &five);
    let count = |server: &NodeId| four.values().filter(|owner| *owner == server).count();
    assert_eq!(servers.iter().map(count).collect::<Vec<_>>(), [0, 15, 15, 15, 15]);
}

#[test]
fn a_range_ends_where_the_next_one_begins() {
    let keys = Keys::Ranges(vec!["m".into()]);
    let shards: SortedMap<Name, ()> = keys.names().into_iter().map(|name| (name, ())).collect();
    let shard = |key: &str| keys.find(&shards, &key.into()).unwrap().0.to_string();
    assert_eq!(["", "album", "lz", "m", "z"].map(shard), ["", "", "", "m", "m"]);
}

#[test]
fn both_parts_of_a_split_shard_recognise_a_repetition() {
    let mut shard = Shard::default();
    let append = |key: &str| Op::Append(key.into(), Datum::Int(1));
    shard.execute(OperationId(1), &append("a"));
    shard.execute(OperationId(2), &append("z"));
    let mut rest = shard.split_off(&"m".into());
    assert_eq!((shard.end.clone(), rest.end.clone()), (Some("m".into()), None));
    for (shard, id, key) in [(&mut shard, 1, "a"), (&mut rest, 2, "z")] {
        assert_eq!(shard.execute(OperationId(id), &append(key)), Outcome::Ok(Datum::Absent));
        assert_eq!(shard.values.get(&key.into()), Datum::List([Datum::Int(1)].into()));
        assert_eq!(shard.values.keys().len(), 1);
    }
}

#[test]
fn keys_that_leave_free_no_page_until_the_data_is_compacted() {
    let keys: Vec<Key> = (0..40).map(|number| format!("k{number}").into()).collect();
    let pages_after = |compacts| {
        let mut memory = Memory::new(Pages { compacts, ..Pages::default() }, &keys);
        assert_eq!(memory.knows(), "40 pages, 100 fit into memory");
        memory.remove_keys(keys[..2].iter());
        memory.knows()
    };
    assert_eq!(pages_after(false), "40 pages, 100 fit into memory");
    assert_eq!(pages_after(true), "38 pages, 100 fit into memory");
}
