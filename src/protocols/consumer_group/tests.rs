//! Tests of single handlers, without a simulator.

use super::disk::{LogWrite, Logs};
use super::{Config, ConsumerGroup, Msg, Record, View};
use crate::bench::Solo;
use pessimist_node::{Cluster, Datum, Key, OperationId};

fn start(name: &str, config: Config) -> Solo<ConsumerGroup> {
    let groups = [("broker", vec!["log"]), ("consumer", vec!["p1"]), ("world", vec!["bank"]), ("client", vec!["c"])];
    Solo::new(Cluster::new(groups).unwrap(), name, config)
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
    let mut broker = start("log", Config::default());
    let assigned = vec![Msg::Assign(1, vec![("orders".into(), 0)])];
    assert_eq!(broker.hear("p1", Msg::Beat(0)), assigned);
    assert_eq!(broker.hear("p1", Msg::Join), assigned);
    assert_eq!(broker.hear("p1", Msg::Beat(1)), []);
}

#[test]
fn a_copy_of_a_request_does_not_rebuild_a_view_again() {
    let mut consumer = start("p1", Config { view: View::Sum, ..Config::default() });
    let orders = Key::from("orders");
    consumer.hear("log", Msg::Assign(1, vec![(orders.clone(), 0)]));
    let work = |consumer: &mut Solo<ConsumerGroup>| {
        consumer.hear("log", Msg::Records(orders.clone(), 0, record(7)));
        consumer.hear("bank", Msg::Acted(orders.clone(), 0));
        consumer.hear("c", Msg::List(OperationId(9), orders.clone()))
    };
    let seven = [Msg::Listed(OperationId(9), Datum::Int(7))];
    assert_eq!(work(&mut consumer), seven);
    let fetch = Msg::Fetch("orders".into(), 0);
    assert!(consumer.hear("c", Msg::Rebuild(OperationId(8))).contains(&fetch));
    assert_eq!(work(&mut consumer), seven);
    assert_eq!(consumer.hear("c", Msg::Rebuild(OperationId(8))), [Msg::Done(OperationId(8))]);
}
