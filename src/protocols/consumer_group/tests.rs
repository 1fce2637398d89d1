//! Tests of single handlers, without a simulator.

use super::disk::{LogWrite, Logs};
use super::{Config, ConsumerGroup, Msg, Record, View};
use pessimist_node::{ClockReading, Cluster, Ctx, Datum, Effect, Key, Node, NodeId, OperationId};

/// A node of a group with one consumer.
struct Lab {
    cluster: Cluster,
    node: ConsumerGroup,
    me: NodeId,
}

impl Lab {
    fn new(name: &str, config: &Config) -> Lab {
        let groups =
            [("broker", vec!["log"]), ("consumer", vec!["p1"]), ("world", vec!["bank"]), ("client", vec!["c"])];
        let cluster = Cluster::new(groups).unwrap();
        let me = cluster.find(name).unwrap();
        let (mut effects, mut choose) = (Vec::new(), |_| 0);
        let mut ctx = Ctx::new(me, &cluster, ClockReading::default(), &mut effects, &mut choose);
        let node = ConsumerGroup::boot(&mut ctx, config, &Default::default());
        Lab { cluster, node, me }
    }

    /// Delivers a message, and returns the messages that the node sends.
    fn hears(&mut self, from: &str, msg: Msg) -> Vec<Msg> {
        let (mut effects, mut choose) = (Vec::new(), |_| 0);
        let mut ctx = Ctx::new(self.me, &self.cluster, ClockReading::default(), &mut effects, &mut choose);
        self.node.on_message(&mut ctx, self.cluster.find(from).unwrap(), msg);
        let said = |effect| match effect {
            Effect::Send { msg, .. } => Some(msg),
            _ => None,
        };
        effects.into_iter().filter_map(said).collect()
    }
}

fn record(number: u32) -> Record {
    Record { operation: OperationId(number), value: Datum::Int(number.into()) }
}

#[test]
fn a_record_keeps_its_offset_when_others_are_deleted() {
    let (mut logs, orders) = (Logs::default(), Key::from("orders"));
    (0..4).for_each(|number| logs.apply(LogWrite::Append(orders.clone(), record(number))));
    for (offset, first) in [(2, 2), (1, 2), (9, 4)] {
        logs.apply(LogWrite::Delete(orders.clone(), offset));
        assert_eq!((logs.partitions[&orders].first, logs.partitions[&orders].end()), (first, 4));
        assert_eq!(logs.partitions[&orders].get(3).cloned(), (first < 4).then(|| record(3)));
    }
    assert_eq!(logs.partitions[&orders].get(1), None);
}

#[test]
fn a_consumer_that_missed_its_partitions_gets_them() {
    let mut broker = Lab::new("log", &Config::default());
    let assigned = vec![Msg::Assign(1, vec![("orders".into(), 0)])];
    assert_eq!(broker.hears("p1", Msg::Beat(0)), assigned);
    assert_eq!(broker.hears("p1", Msg::Join), assigned);
    assert_eq!(broker.hears("p1", Msg::Beat(1)), []);
}

#[test]
fn a_copy_of_a_request_does_not_rebuild_a_view_again() {
    let mut consumer = Lab::new("p1", &Config { view: View::Sum, ..Config::default() });
    let orders = Key::from("orders");
    consumer.hears("log", Msg::Assign(1, vec![(orders.clone(), 0)]));
    let work = |consumer: &mut Lab| {
        consumer.hears("log", Msg::Records(orders.clone(), 0, record(7)));
        consumer.hears("bank", Msg::Acted(orders.clone(), 0));
        consumer.hears("c", Msg::List(OperationId(9), orders.clone()))
    };
    let seven = [Msg::Listed(OperationId(9), Datum::Int(7))];
    assert_eq!(work(&mut consumer), seven);
    let fetch = Msg::Fetch("orders".into(), 0);
    assert!(consumer.hears("c", Msg::Rebuild(OperationId(8))).contains(&fetch));
    assert_eq!(work(&mut consumer), seven);
    assert_eq!(consumer.hears("c", Msg::Rebuild(OperationId(8))), [Msg::Done(OperationId(8))]);
}
