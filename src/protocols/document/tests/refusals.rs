//! Tests of requests that a device cannot carry out.

use super::super::{Config, Document};
use pessimist_node::{ClockReading, Cluster, Ctx, Datum, Effect, Fact, Node, Op, Operation, OperationId, Retry};

#[test]
fn a_refusal_names_its_reason() {
    let cluster = Cluster::new([("phone", vec!["ann", "ben"])]).unwrap();
    let refused = |what: &str, with: Datum| {
        let (mut effects, mut choose) = (Vec::new(), |_| 0);
        let mut ctx = Ctx::new(cluster.id(0), &cluster, ClockReading::default(), &mut effects, &mut choose);
        let mut phone = Document::boot(&mut ctx, &Config::default(), &Default::default());
        let (id, op) = (OperationId(0), Op::Do(what.into(), with));
        phone.on_operation(&mut ctx, Operation { id, op, timeout: None, retry: Retry::Never });
        match &effects[..] {
            [Effect::Observe(Fact::Note(why)), Effect::Observe(end)] if *end == Fact::refused(id) => why.to_string(),
            other => panic!("{what}: {other:?}"),
        }
    };
    assert_eq!(refused("revoke", Datum::Text("bem".into())), r#"there is no device called "bem""#);
    assert_eq!(refused("sync", Datum::Text("bem".into())), r#"there is no other device called "bem""#);
    assert!(refused("backdate", Datum::Text("plan".into())).starts_with("expected "));
}
