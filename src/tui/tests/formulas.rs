//! Tests of running until a formula is true.

use super::*;
use crate::search::Until;
use pessimist_node::EventId;

#[test]
fn a_run_continues_until_a_formula_holds() {
    let stop = |text: &str| {
        let mut model = after_keys(runs::leader_crash(), &format!("r{text}\n"));
        finish_search(&mut model);
        assert!(notice(&model).contains("holds from e"), "{text}: {}", notice(&model));
        model.cursor
    };
    assert_eq!(stop("some a: a.role = leader"), stop("any.role = leader"));
    assert_eq!(stop("some a: a.down and a = n4"), stop("n4.down and any.term >= 1"));
}

#[test]
fn a_misspelt_value_is_refused() {
    let mut model = Model::new(runs::leader_crash());
    let mut until = Until::parse("some a: a.role = leeder", model.trace(), EventId(0)).unwrap();
    let refusal = until.prepare(model.show.session.as_mut()).unwrap_err();
    assert!(refusal.ends_with("nearest: Leader"), "{refusal}");
}
