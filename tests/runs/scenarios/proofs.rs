//! The invariants in `proof/` are proved, and refute every planted mistake.

use super::{all, read};
use pessimist::scenario::{Registry, Scenario};
use pessimist_condition::Condition;
use pessimist_explore::proof::{Failure, MOST_STATES, Obstacle, Prover, Tried, Verdict};
use pessimist_trace::Lines;
use rayon::prelude::*;

fn prover(scenario: &Scenario, most_states: usize) -> Prover {
    Prover::new(scenario, Registry::standard().prepare(scenario).unwrap().as_ref(), most_states).unwrap()
}

/// Returns the correct protocols, or their planted mistakes.
fn scenarios(with_mistakes: bool) -> Vec<Scenario> {
    let chosen =
        all().into_iter().filter(|(name, variant)| name.starts_with("proof/") && variant.is_some() == with_mistakes);
    chosen.map(|(name, variant)| read(name, variant.as_deref()).0).collect()
}

/// Returns a built-in scenario with one text replaced.
fn changed(name: &str, from: &str, to: &str) -> Scenario {
    assert!(super::text_of(name).contains(from));
    Scenario::parse(name, &super::text_of(name).replacen(from, to, 1), None).unwrap()
}

#[test]
#[ignore = "slow"]
fn each_invariant_is_proved_and_its_promise_alone_is_not() {
    assert_eq!(scenarios(false).len(), 5);
    scenarios(false).par_iter().for_each(|scenario| {
        let (mut prover, conditions) = (prover(scenario, 1000), scenario.invariant());
        assert_eq!(prover.prove(conditions).unwrap(), Verdict::Proved, "{}", scenario.name);
        assert!(matches!(prover.prove(&conditions[..1]).unwrap(), Verdict::NotInductive(_)), "{}", scenario.name);
    });
}

/// Without the last two conditions, a node can lead with only its own vote. No run has that state.
#[test]
#[ignore = "slow"]
fn induction_begins_in_states_that_no_node_has_in_a_run() {
    let scenario = read("proof/election", None).0;
    let conditions = &scenario.invariant()[..4];
    let mut by_fields = prover(&scenario, 1000);
    let Verdict::NotInductive(found) = by_fields.prove(conditions).unwrap() else {
        panic!("expected a counterexample")
    };
    assert!(matches!(found.failure, Failure::Condition(0, _)));
    let hint = by_fields.hint(&found);
    assert!(!hint.is_empty());
    for fact in hint {
        assert!(Condition::parse_for_proof(&fact, &scenario.plan.cluster).is_ok(), "{fact}");
    }

    let mut limited = prover(&scenario, 1000).with_most_trials(100);
    assert_eq!(limited.prove(conditions).unwrap(), Verdict::Proved);
    assert_eq!(limited.effort().tried, vec![Tried::Whole(Obstacle::TooMany); 3]);
}

#[test]
#[ignore = "slow"]
fn each_planted_mistake_is_refuted() {
    scenarios(true).par_iter().for_each(|scenario| {
        let verdict = prover(scenario, 20_000).prove(scenario.invariant()).unwrap();
        assert!(matches!(verdict, Verdict::False(_)), "{:?}: {verdict:?}", scenario.variant);
    });
}

/// The run that `prove` finds is played by the simulator, and judged by the checker of the promise, which knows nothing of states.
#[test]
#[ignore = "slow"]
fn each_planted_mistake_breaks_the_promise_in_a_real_run() {
    scenarios(true).par_iter().for_each(|whole| {
        // With three acceptors, two choices take more steps than a short search reaches.
        let scenario =
            &Scenario::parse(&whole.name, &whole.text().replace(r#", "a2", "a3""#, ""), whole.variant.as_deref())
                .unwrap();
        let verdict = prover(scenario, MOST_STATES).prove(&scenario.invariant()[..1]).unwrap();
        let Verdict::False(refutation) = verdict else { panic!("{:?}: {verdict:?}", scenario.variant) };
        assert!(matches!(refutation.failure, Failure::Condition(0, _)));
        let run = Scenario::parse("run.ron", &scenario.scheduled(&refutation.schedule, &[]), None).unwrap();
        let opened = Registry::standard().prepare(&run).unwrap().open(1, Lines::None, &mut |_, _| true).unwrap();
        let promise = opened.judge.verdict(&scenario.expect[0].claim, opened.session.end());
        assert!(!promise.holds && promise.event.is_some(), "{:?}: {promise:?}", scenario.variant);
    });
}

#[test]
#[ignore = "slow"]
fn a_protocol_without_a_last_term_is_undecided() {
    let scenario = changed("proof/election", "terms: 2", "terms: 1000000");
    let scenario = Scenario::parse(
        "one",
        &scenario.text().replace(r#", "n2", "n3""#, r#", "n2""#).replace("crashes: Any, ", ""),
        None,
    )
    .unwrap();
    let condition = Condition::parse_for_proof("each a: a.term >= 0", &scenario.plan.cluster).unwrap();
    assert!(matches!(prover(&scenario, 50).prove(&[condition]).unwrap(), Verdict::Undecided(_)));
}

#[test]
fn a_panic_is_an_answer() {
    let condition = "never a, b: a.holds and b.holds";
    let verdict = |faults: &str, conditions: &[&str]| {
        let text = format!(
            r#"Scenario(title: "", protocol: Strict, cluster: {{"node": ["n1", "n2"]}}, explore: ({faults}))"#
        );
        let scenario = Scenario::parse("strict.ron", &text, None).unwrap();
        let runner = Registry::empty().with::<strict::Strict>("Strict").prepare(&scenario).unwrap();
        let conditions: Vec<_> =
            conditions.iter().map(|text| Condition::parse_for_proof(text, &scenario.plan.cluster).unwrap()).collect();
        Prover::new(&scenario, runner.as_ref(), 1000).unwrap().prove(&conditions).unwrap()
    };
    let is_panic = |failure: &Failure| matches!(failure, Failure::Panic(text) if text.contains("a second token"));
    let harmless = "each a: a.holds or not a.holds";
    assert!(matches!(verdict("", &[harmless]), Verdict::NotInductive(found) if is_panic(&found.failure)));
    assert!(matches!(verdict("duplicates: 1", &[harmless]), Verdict::False(run) if is_panic(&run.failure)));
    assert_eq!(
        verdict("", &[condition, "each Token m: never a: a.holds", "never Token m, Token n"]),
        Verdict::Proved
    );
}

mod strict {
    use pessimist::node::{Ctx, LocalSpan, Node, NodeId, node_value};

    node_value! {
        /// A node of a token ring that asserts that there is one token.
        pub struct Strict { holds: bool }
        pub struct Token;
        pub struct Pass;
    }

    impl Node for Strict {
        type Config = ();
        type Msg = Token;
        type Timer = Pass;
        type Disk = ();

        fn boot(ctx: &mut Ctx<Self>, (): &(), (): &()) -> Self {
            let mut node = Strict { holds: false };
            if ctx.me() == ctx.peers()[0] {
                node.on_message(ctx, ctx.me(), Token);
            }
            node
        }

        fn on_message(&mut self, ctx: &mut Ctx<Self>, _: NodeId, Token: Token) {
            assert!(!std::mem::replace(&mut self.holds, true), "a second token");
            ctx.set_timer(Pass, LocalSpan::millis(1));
        }

        fn on_timer(&mut self, ctx: &mut Ctx<Self>, Pass: Pass) {
            self.holds = false;
            ctx.others().for_each(|other| ctx.send(other, Token));
        }
    }
}

mod soak {
    use super::*;

    #[test]
    #[ignore = "slow"]
    fn the_invariants_also_hold_for_more_nodes_terms_and_ballots() {
        let larger = |scenario: &Scenario| {
            scenario.with_another_node(&scenario.plan.cluster.groups().last().unwrap().name).unwrap()
        };
        let mut all: Vec<Scenario> = scenarios(false).iter().map(larger).collect();
        all.extend([
            changed("proof/election", "terms: 2", "terms: 3"),
            changed("proof/paxos", "ballots: 2", "ballots: 3"),
        ]);
        all.par_iter().for_each(|scenario| {
            assert_eq!(
                prover(scenario, 1000).prove(scenario.invariant()).unwrap(),
                Verdict::Proved,
                "{}",
                scenario.name
            );
        });
    }
}
