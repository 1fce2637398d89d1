//! Tests of requests that a device cannot carry out.

use super::super::{Config, Document};
use crate::bench::Solo;
use pessimist_node::{Cluster, Datum, Effect, Fact, Op, OperationId};

#[test]
fn a_refusal_names_its_reason() {
    let cluster = Cluster::new([("phone", vec!["ann", "ben"])]).unwrap();
    let refused = |what: &str, with: Datum| {
        let (mut phone, id) = (Solo::<Document>::new(cluster.clone(), "ann", Config::default()), OperationId(0));
        phone.ask(id, Op::Do(what.into(), with));
        match &phone.effects[..] {
            [Effect::Observe(Fact::Note(why)), Effect::Observe(end)] if *end == Fact::refused(id) => why.to_string(),
            other => panic!("{what}: {other:?}"),
        }
    };
    assert_eq!(refused("revoke", Datum::Text("bem".into())), r#"there is no device called "bem""#);
    assert_eq!(refused("sync", Datum::Text("bem".into())), r#"there is no other device called "bem""#);
    assert!(refused("backdate", Datum::Text("plan".into())).starts_with("expected "));
}
