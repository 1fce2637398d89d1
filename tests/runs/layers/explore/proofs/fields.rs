//! Tests that the prover agrees with a plain enumeration of the values of single fields.

use super::brute_force::{Answer, Letter, Model};
use super::election::{Election, Msg, Node};
use super::{answer, resized};
use pessimist::scenario::Registry;
use pessimist_explore::proof::{MOST_STATES, Prover};
use std::collections::BTreeMap;

const MODEL: Election = Election { servers: 2, terms: 1 };

/// Returns the false conditions, as a bit mask.
fn broken(nodes: &[Node], letters: &[Letter<Msg>]) -> usize {
    MODEL.conditions(nodes, letters).iter().rfold(0, |broken, holds| broken << 1 | usize::from(!holds))
}

fn broken_after_any_step(nodes: [Node; 2], letters: &[Letter<Msg>]) -> usize {
    let mut all = 0;
    for me in 0..2 {
        let arrivals = letters.iter().filter(|it| it.to == me).filter_map(|letter| MODEL.receive(nodes[me], *letter));
        for (node, sends) in MODEL.act(me, nodes[me]).into_iter().chain(arrivals) {
            let mut after = nodes;
            after[me] = node;
            let sent = sends.into_iter().map(|(to, msg)| Letter { from: me, to, msg });
            all |= broken(&after, &letters.iter().copied().chain(sent).collect::<Vec<_>>());
        }
    }
    all
}

/// Returns for each set of false conditions those that are false one step later.
fn effects() -> BTreeMap<usize, usize> {
    let messages = [Msg::Ask(1), Msg::Vote(1)];
    let all_letters = [0, 1].map(|from| messages.map(|msg| Letter { from, to: 1 - from, msg })).concat();
    let mut effects = BTreeMap::new();
    for chosen in 0..1 << all_letters.len() {
        let letters: Vec<_> =
            (0..4).filter(|index| chosen >> index & 1 == 1).map(|index| all_letters[index]).collect();
        for first in MODEL.states_from_fields(0) {
            for second in MODEL.states_from_fields(1) {
                let nodes = [first, second];
                *effects.entry(broken(&nodes, &letters)).or_default() |= broken_after_any_step(nodes, &letters);
            }
        }
    }
    effects
}

#[test]
#[ignore = "slow"]
fn all_subsets_agree_for_the_fields_of_two_servers() {
    let scenario = resized("proof/election", &[(r#", "n3""#, ""), ("terms: 2", "terms: 1")]);
    let runner = Registry::standard().prepare(&scenario).unwrap();
    let prover = || Prover::new(&scenario, runner.as_ref(), MOST_STATES).unwrap();
    let (mut by_fields, mut by_whole_states) = (prover(), prover().with_most_trials(0));
    let (conditions, effects) = (scenario.invariant(), effects());
    let mut only_for_whole_states = 0;
    for subset in 1..1 << conditions.len() {
        let allowed = effects.iter().filter(|(before, _)| *before & subset == 0);
        let is_inductive = allowed.into_iter().all(|(_, after)| after & subset == 0);
        let is_proved = |prover| matches!(answer(prover, conditions, subset), Answer::Proved(..));
        let [with_fields, without] = [&mut by_fields, &mut by_whole_states].map(is_proved);
        assert_eq!(with_fields, is_inductive, "subset {subset:b}, the first condition last");
        only_for_whole_states += usize::from(without && !with_fields);
    }
    assert!(only_for_whole_states > 0, "single fields find what whole states miss");
}
