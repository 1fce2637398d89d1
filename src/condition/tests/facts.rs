//! Tests of what facts show.

use super::{cluster, names};
use crate::{Condition, Follower, Source};
use pessimist_node::{
    Datum, EventId, Fact, Fault, Op, Operation, OperationId, Outcome, Retry, SimTime, Step, Transaction,
};
use std::sync::Arc;

fn followed(text: &str) -> Follower {
    let cluster = cluster();
    let condition =
        Condition::parse(text, &names(&cluster)).unwrap_or_else(|problem| panic!("{}", problem.underlined(text)));
    Follower::new(&cluster, &[Arc::new(condition)])
}

/// Returns whether the condition is true at 3.5 s, when each measure has this value.
fn holds(follower: &mut Follower, measure: u64) -> Option<bool> {
    follower.settle(EventId(1), &Measured(measure));
    follower.holds(0)
}

/// Returns the values in a condition that is not true.
fn values(follower: &Follower, measure: u64) -> String {
    follower.observed(0, EventId(2), &Measured(measure)).steps.unwrap().last().unwrap().values.to_string()
}

struct Measured(u64);

impl Source for Measured {
    fn time(&self) -> SimTime {
        SimTime(3_500_000_000)
    }

    fn measure(&self, _: &str) -> Option<u64> {
        Some(self.0)
    }
}

/// Adds an operation that one node applies.
fn apply(followed: &mut Follower, id: u32, node: &str, op: Op) {
    let (node, id) = (cluster().find(node).unwrap(), OperationId(id));
    followed.operation(&Operation { id, op, timeout: None, retry: Retry::Never }, None, &SimTime(0));
    followed.fact(SimTime(0), node, &Fact::Applied { index: id.0.into(), entry: 0, operation: Some(id) });
}

fn tell(followed: &mut Follower, node: &str, milliseconds: u64, fact: Fact) {
    followed.fact(SimTime(milliseconds * 1_000_000), cluster().find(node).unwrap(), &fact);
}

#[test]
fn money_is_the_sum_of_accounts() {
    let mut sum = followed("anna + ben = 100");
    assert_eq!(holds(&mut sum, 0), None, "nobody has an account yet");
    apply(&mut sum, 1, "n1", Op::Put("anna".into(), Datum::Int(100)));
    assert_eq!(holds(&mut sum, 0), Some(true), "an account without a value holds nothing");
    apply(&mut sum, 2, "n1", Op::Cas { key: "anna".into(), expected: Datum::Int(100), new: Datum::Int(30) });
    assert_eq!(holds(&mut sum, 0), Some(false));
    assert_eq!(values(&sum, 0), "anna = 30, ben has no value");
    apply(&mut sum, 3, "n1", Op::Append("ben".into(), Datum::Int(80)));
    apply(&mut sum, 4, "n1", Op::Append("ben".into(), Datum::Int(-10)));
    assert_eq!(holds(&mut sum, 0), Some(true), "the elements of a list count one by one");
    // The same operation takes effect once, however many nodes apply it.
    tell(&mut sum, "n2", 1, Fact::Applied { index: 3, entry: 0, operation: Some(OperationId(3)) });
    assert_eq!(holds(&mut sum, 0), Some(true));
}

#[test]
fn a_replica_that_lags_behind_stores_nothing_new() {
    let stores = |value: i64| Fact::Stored { key: "anna".into(), values: [Datum::Int(value)].into() };
    let mut newest = followed("anna = 70");
    let mut copy = followed("n2.anna = 70");
    for (node, value, is_newest, has_copy) in [
        ("n1", 70, Some(true), None),
        ("n1", 30, Some(false), None),
        ("n2", 70, Some(false), Some(true)),
        ("n1", 70, Some(true), Some(true)),
        ("n2", 30, Some(true), Some(false)),
        ("n2", 70, Some(true), Some(true)),
    ] {
        tell(&mut newest, node, 0, stores(value));
        tell(&mut copy, node, 0, stores(value));
        assert_eq!((holds(&mut newest, 0), holds(&mut copy, 0)), (is_newest, has_copy), "{node} {value}");
    }
}

#[test]
fn a_server_without_a_replicated_log_can_carry_out_a_request_twice() {
    let applied = |index| Fact::Applied { index, entry: 0, operation: Some(OperationId(1)) };
    let mut orders = followed("length(cart) = 2");
    apply(&mut orders, 1, "n1", Op::Append("cart".into(), Datum::Int(7)));
    tell(&mut orders, "n1", 0, applied(2));
    assert_eq!(holds(&mut orders, 0), Some(true));
    tell(&mut orders, "n2", 0, applied(2));
    assert_eq!(holds(&mut orders, 0), Some(true), "a copy of the second write is no third one");
    let mut logged = followed("length(cart) = 1");
    let entry = Fact::Appended { index: 1, term: 1, entry: 0, operation: Some(OperationId(1)) };
    let op = Op::Append("cart".into(), Datum::Int(7));
    logged.operation(&Operation { id: OperationId(1), op, timeout: None, retry: Retry::Never }, None, &SimTime(0));
    tell(&mut logged, "n1", 0, entry);
    tell(&mut logged, "n1", 0, applied(1));
    tell(&mut logged, "n1", 0, applied(2));
    assert_eq!(holds(&mut logged, 0), Some(true), "servers of a replicated log recognise a repeated request");
}

#[test]
fn a_node_that_hands_a_key_over_does_not_delete_it() {
    let stores =
        |value: Option<i64>| Fact::Stored { key: "anna".into(), values: value.map(Datum::Int).into_iter().collect() };
    let mut moved = followed("anna = 70");
    for (node, value) in [("n1", Some(70)), ("n2", Some(70)), ("n1", None)] {
        tell(&mut moved, node, 0, stores(value));
    }
    assert_eq!(holds(&mut moved, 0), Some(true));
    let delete = Operation { id: OperationId(9), op: Op::Delete("anna".into()), timeout: None, retry: Retry::Never };
    moved.operation(&delete, None, &SimTime(0));
    tell(&mut moved, "n2", 0, stores(None));
    assert_eq!(holds(&mut moved, 0), Some(false));
}

#[test]
fn facts_are_counted_by_kind_and_node() {
    let decides = || Fact::Decided { value: Datum::Int(7) };
    let mut late = followed("nodes(Decided) = 3 or time < first(Decided) + 1s");
    assert_eq!(holds(&mut late, 0), None);
    tell(&mut late, "n1", 2_500, decides());
    assert_eq!(holds(&mut late, 0), Some(false), "it is 3.5 s, and two have not decided");
    tell(&mut late, "n2", 2_600, decides());
    tell(&mut late, "n3", 3_400, decides());
    assert_eq!(holds(&mut late, 0), Some(true));
    let mut one = followed("count(Decided, n1) = 2 and most(Decided) = 3 and last(Decided, replica) = 2.6s");
    tell(&mut one, "n1", 1, decides());
    tell(&mut one, "n1", 2, decides());
    tell(&mut one, "n2", 2_600, decides());
    assert_eq!(holds(&mut one, 0), Some(true));
}

#[test]
fn changes_count_from_a_label_on() {
    let mut elections = followed("Elections since cut <= 1");
    assert_eq!(holds(&mut elections, 4), None, "nothing is cut yet");
    elections.fault(&Fault::Pause(cluster().id(0)), Some("cut"), &Measured(4));
    assert_eq!(holds(&mut elections, 5), Some(true));
    assert_eq!(holds(&mut elections, 6), Some(false));
    assert_eq!(values(&elections, 6), "Elections = 6, Elections since cut = 2");
}

#[test]
fn a_quantifier_ignores_nodes_without_such_a_value() {
    let leads = |term| Fact::BecameLeader { term };
    for (text, before, after) in [
        ("any.term >= 3", None, Some(true)),
        ("each.term >= 3", None, Some(false)),
        ("not n1.role = leader", None, Some(false)),
        ("n3.down", Some(false), Some(false)),
        ("each.role = leader and (n1.term = 2 or n2.term = 2)", None, Some(true)),
    ] {
        let mut state = followed(text);
        ["n1", "n2", "n3"].iter().for_each(|node| state.boot(cluster().find(node).unwrap()));
        assert_eq!(holds(&mut state, 0), before, "{text}");
        tell(&mut state, "n1", 0, leads(2));
        tell(&mut state, "n2", 0, leads(3));
        assert_eq!(holds(&mut state, 0), after, "{text}");
    }
}

#[test]
fn an_answer_has_all_values_that_one_client_saw() {
    let mut sum = followed("read(anna) + read(ben) = 100");
    let mut length = followed("length(read(cart)) = 2");
    let read = |keys: &[&str]| Transaction::new(keys.iter().map(|key| Step::Get((*key).into()))).to_op();
    let int = Datum::Int;
    let answers = [
        (Op::Put("anna".into(), int(7)), int(0), None),
        (read(&["anna", "ben"]), Datum::List([int(60), int(40)].into()), Some(true)),
        (Op::Get("anna".into()), int(60), None),
        (read(&["ben", "cart", "anna"]), Datum::List([int(50), int(1), int(60)].into()), Some(false)),
    ];
    for (id, (op, value, expected)) in answers.into_iter().enumerate() {
        let id = OperationId(id as u32);
        sum.operation(&Operation { id, op: op.clone(), timeout: None, retry: Retry::Never }, None, &SimTime(0));
        tell(&mut sum, "c1", 0, Fact::Returned { operation: id, outcome: Outcome::Ok(value) });
        assert_eq!(holds(&mut sum, 0), expected, "{op}");
    }
    assert_eq!(values(&sum, 0), "read(anna) = 60, read(ben) = 50");
    // The answer to a transaction is a list of results, even if there is only one.
    let cart = Datum::List([int(1), int(2)].into());
    for (op, value) in [(Op::Get("cart".into()), cart.clone()), (read(&["cart"]), Datum::List([cart].into()))] {
        length.operation(
            &Operation { id: OperationId(9), op, timeout: None, retry: Retry::Never },
            None,
            &SimTime(0),
        );
        tell(&mut length, "c1", 0, Fact::Returned { operation: OperationId(9), outcome: Outcome::Ok(value) });
        assert_eq!(holds(&mut length, 0), Some(true));
    }
}

#[test]
fn a_list_can_have_another_length_at_each_node() {
    let stores = |count: i64| Fact::Stored {
        key: "cart".into(),
        values: [Datum::List((0..count).map(Datum::Int).collect())].into(),
    };
    let mut one = followed("length(n2.cart) = 2");
    let mut each = followed("length(each.cart) >= 1");
    for (node, count, expected) in [("n1", 2, (None, Some(true))), ("n2", 1, (Some(false), Some(true)))] {
        tell(&mut one, node, 0, stores(count));
        tell(&mut each, node, 0, stores(count));
        assert_eq!((holds(&mut one, 0), holds(&mut each, 0)), expected, "{node}");
    }
    assert_eq!(values(&one, 0), "length(n2.cart) = 1");
}
