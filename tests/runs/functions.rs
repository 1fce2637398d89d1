//! Conditions as functions and as text, in a protocol in Rust.

use pessimist::node::{ConditionFunction, Ctx, GlobalState, Node, NodeId, SortedSet, node_value};
use pessimist::scenario::{Registry, Scenario};
use pessimist_node::SimTime;
use pessimist_testing::assert_has;
use pessimist_trace::Lines;
use std::collections::BTreeSet;

node_value! {
    struct Bank {
        balance: u32,
        seen: SortedSet<u32>,
        unmarked: BTreeSet<u32>,
    }

    struct Coin {
        amount: u32,
    }
}

impl Node for Bank {
    type Config = ();
    type Msg = Coin;
    type Timer = ();
    type Disk = ();

    fn boot(ctx: &mut Ctx<Self>, (): &(), (): &()) -> Self {
        let (ann, ben) = (ctx.peers()[0], ctx.peers()[1]);
        if ctx.me() == ann {
            ctx.send(ben, Coin { amount: 1 });
            return Bank { balance: 9, seen: [2].into(), unmarked: [2].into() };
        }
        Bank { balance: 10, seen: [1, 2].into(), unmarked: [1, 2].into() }
    }

    fn on_message(&mut self, _: &mut Ctx<Self>, _: NodeId, coin: Coin) {
        self.balance += 2 * coin.amount;
    }

    fn conditions(_: &Self::Config) -> Vec<ConditionFunction<Self>> {
        vec![ConditionFunction::new("money_is_conserved", |state: &GlobalState<Bank>| {
            let travelling: u32 = state.in_flight.iter().map(|coin| coin.message.amount).sum();
            let total = travelling + state.nodes.values().map(|bank| bank.balance).sum::<u32>();
            assert!(total == 20, "the total is {total}");
            true
        })]
    }
}

fn verdict(claim: &str) -> (bool, String) {
    let text = format!(
        r#"Scenario(title: "t", protocol: Bank(), cluster: {{"account": ["ann", "ben"]}}, expect: [{claim}])"#
    );
    let scenario = Scenario::parse("bank", &text, None).unwrap();
    let run = Registry::empty().with::<Bank>("Bank").prepare(&scenario).unwrap().judge(0).unwrap();
    let verdict = run.judge.verdict(&scenario.expect[0].claim, run.end);
    (verdict.holds, verdict.text)
}

#[test]
fn a_failed_assertion_has_its_words_and_its_line() {
    let (holds, text) = verdict(r#"Always("money_is_conserved")"#);
    assert!(!holds);
    assert_has(&text, &["the total is 21", "functions.rs:"]);
}

#[test]
fn only_the_last_state_counts_at_the_end() {
    assert_has(&verdict(r#"Eventually(that: "money_is_conserved")"#).1, &["true from the start"]);
    assert!(!verdict(r#"Eventually(that: "money_is_conserved", after: End)"#).0);
    assert!(verdict(r#"Eventually(that: "ann.balance + ben.balance = 21", after: End)"#).0);
    assert!(!verdict(r#"Eventually(that: "ann.balance + ben.balance = 19", after: End)"#).0);
}

#[test]
fn a_recorded_run_judges_a_condition_up_to_its_end_as_a_sweep_does() {
    // The last event is the arrival of the coin, and the crash is planned for later.
    let text = r#"Scenario(protocol: Bank(), cluster: {"account": ["ann", "ben"]}, faults: [(at: "2s", do: Crash("ann"))], until: "2s",
        expect: [Always("time < 900ms or ann.balance > 50")])"#;
    let mut scenario = Scenario::parse("bank", text, None).unwrap();
    scenario.plan.until = SimTime(1_000_000_000);
    let runner = Registry::empty().with::<Bank>("Bank").prepare(&scenario).unwrap();

    let swept = runner.judge(0).unwrap();
    let recorded = runner.open(0, Lines::None, &mut |_, _| true).unwrap();
    for judge in [&swept.judge, &recorded.judge] {
        assert_has(&judge.verdict(&scenario.expect[0].claim, swept.end).text, &["is false at 1.000"]);
    }
}

#[test]
fn sets_are_compared_by_inclusion_or_refused() {
    assert!(verdict(r#"Always("ann.seen <= ben.seen")"#).0);
    assert!(!verdict(r#"Always("ben.seen <= ann.seen")"#).0);
    assert_has(&verdict(r#"Always("ben.unmarked <= ann.unmarked")"#).1, &["cannot be judged", "SortedSet"]);
}
