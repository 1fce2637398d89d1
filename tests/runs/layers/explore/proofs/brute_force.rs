//! Judges conditions by listing every combination of parts, and every step from it.

use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Letter<M> {
    pub from: usize,
    pub to: usize,
    pub msg: M,
}

/// A node after a step, and what it sends to whom.
pub type Outcome<P> = (<P as Model>::Node, Vec<(usize, <P as Model>::Msg)>);

/// A protocol and its conditions, written by hand.
pub trait Model {
    type Node: Copy + Ord;
    type Msg: Copy + Ord;
    /// The most copies of a message. With 1, messages stay for ever; with more, they are gone when they arrive, and can be lost.
    const COPIES: usize = 1;

    fn start(&self) -> Vec<Self::Node>;
    /// Returns the outcomes of timers, crashes and restarts.
    fn act(&self, me: usize, node: Self::Node) -> Vec<Outcome<Self>>;
    /// Returns `None` if the message cannot arrive. If messages stay, it also stands for no effect.
    fn receive(&self, node: Self::Node, letter: Letter<Self::Msg>) -> Option<Outcome<Self>>;
    fn conditions(&self, nodes: &[Self::Node], letters: &[Letter<Self::Msg>]) -> Vec<bool>;
}

#[derive(Debug, PartialEq, Eq)]
pub enum Answer {
    /// With the numbers of states of each node, and of messages, that were combined.
    Proved(Vec<usize>, usize),
    /// With the length of the shortest run that breaks a condition.
    False(usize),
    /// With the first condition that a step breaks.
    NotInductive(usize),
}

struct Step {
    after: usize,
    message: Option<usize>,
    sends: Vec<usize>,
}

/// The effect of a set of steps: the conditions that are false after any step, and the parts that the steps lead to.
#[derive(Clone, Copy, Default)]
struct Effect {
    broken: usize,
    parts: u128,
}

/// A combination is a number with one digit for the state of each node, and then one for the copies of each message. Sets of conditions and of
/// parts are bit masks.
pub struct BruteForce {
    copies: usize,
    /// For each node and each of its states, the steps.
    steps: Vec<Vec<Vec<Step>>>,
    /// For each digit, its weight and its number of values.
    digits: Vec<(usize, usize)>,
    /// For each combination, the conditions that are false in it, and its parts.
    combinations: Vec<Effect>,
    /// For each distance from the start, the false conditions and the parts of the states that can happen there.
    layers: Vec<Effect>,
    /// For a set of parts and each set of false conditions, the effect of the steps from such combinations.
    effects: BTreeMap<u128, BTreeMap<usize, Effect>>,
}

impl Effect {
    fn and(self, other: Effect) -> Effect {
        Effect { broken: self.broken | other.broken, parts: self.parts | other.parts }
    }
}

fn number<T: PartialEq>(list: &mut Vec<T>, item: T) -> usize {
    list.iter().position(|known| *known == item).unwrap_or_else(|| {
        list.push(item);
        list.len() - 1
    })
}

/// Returns the steps of one state, and adds the parts that they lead to.
fn steps_of<P: Model>(
    model: &P,
    (me, node): (usize, P::Node),
    states: &mut Vec<P::Node>,
    letters: &mut Vec<Letter<P::Msg>>,
) -> Vec<Step> {
    let mut outcomes: Vec<_> = model.act(me, node).into_iter().map(|outcome| (None, outcome)).collect();
    for (index, letter) in letters.iter().enumerate().filter(|(_, letter)| letter.to == me) {
        let loss = (P::COPIES > 1).then(|| (node, Vec::new()));
        outcomes.extend(model.receive(node, *letter).into_iter().chain(loss).map(|outcome| (Some(index), outcome)));
    }
    let step = |(message, (after, sends)): (Option<usize>, Outcome<P>)| Step {
        after: number(states, after),
        message,
        sends: sends.into_iter().map(|(to, msg)| number(letters, Letter { from: me, to, msg })).collect(),
    };
    outcomes.into_iter().map(step).collect()
}

impl BruteForce {
    /// Lists the combinations of all parts that any steps lead to, whatever the conditions allow.
    pub fn new<P: Model>(model: &P) -> Self {
        let mut states: Vec<Vec<P::Node>> = model.start().into_iter().map(|node| vec![node]).collect();
        let mut letters = Vec::new();
        let steps = loop {
            let (known, mut steps) = ((states.clone(), letters.clone()), Vec::new());
            for (me, nodes) in known.0.iter().enumerate() {
                let of_state = |node: &P::Node| steps_of(model, (me, *node), &mut states[me], &mut letters);
                steps.push(nodes.iter().map(of_state).collect());
            }
            if known.0 == states && known.1 == letters {
                break steps;
            }
        };
        let (mut digits, mut total) = (Vec::new(), 1);
        for values in states.iter().map(Vec::len).chain(letters.iter().map(|_| P::COPIES + 1)) {
            digits.push((total, values));
            total *= values;
        }
        let (combinations, layers, effects) = Default::default();
        let mut all = BruteForce { copies: P::COPIES, steps, digits, combinations, layers, effects };
        all.combinations =
            (0..total).map(|combination| all.describe(model, &states, &letters, combination)).collect();
        all.search();
        all
    }

    pub fn combinations(&self) -> usize {
        self.combinations.len()
    }

    /// Returns the number of different sets of parts that the answers so far were about.
    pub fn sets_of_parts(&self) -> usize {
        self.effects.len()
    }

    pub fn answer(&mut self, subset: usize) -> Answer {
        if let Some(length) = self.layers.iter().position(|layer| layer.broken & subset != 0) {
            return Answer::False(length);
        }
        let mut parts = self.layers.iter().fold(0, |parts, layer| parts | layer.parts);
        loop {
            if !self.effects.contains_key(&parts) {
                self.effects.insert(parts, self.effects_within(parts));
            }
            let allowed = self.effects[&parts].iter().filter(|(broken, _)| *broken & subset == 0);
            let effect = allowed.fold(Effect { broken: 0, parts }, |all, (_, effect)| all.and(*effect));
            if effect.broken & subset != 0 {
                return Answer::NotInductive((effect.broken & subset).trailing_zeros() as usize);
            }
            if effect.parts == parts {
                let mut bits = (0..u128::BITS).map(|bit| (parts >> bit & 1) as usize);
                let states = self.steps.iter().map(|states| bits.by_ref().take(states.len()).sum()).collect();
                return Answer::Proved(states, bits.sum());
            }
            parts = effect.parts;
        }
    }

    fn digit(&self, combination: usize, place: usize) -> usize {
        let (weight, values) = self.digits[place];
        combination / weight % values
    }

    fn describe<P: Model>(
        &self,
        model: &P,
        states: &[Vec<P::Node>],
        letters: &[Letter<P::Msg>],
        combination: usize,
    ) -> Effect {
        let (mut nodes, mut on_their_way) = (Vec::new(), Vec::new());
        let (mut parts, mut first) = (0, 0);
        for (me, states) in states.iter().enumerate() {
            let state = self.digit(combination, me);
            nodes.push(states[state]);
            parts |= 1 << (first + state);
            first += states.len();
        }
        for (index, letter) in letters.iter().enumerate() {
            for _ in 0..self.digit(combination, states.len() + index) {
                on_their_way.push(*letter);
                parts |= 1 << (first + index);
            }
        }
        let holds = model.conditions(&nodes, &on_their_way);
        Effect { broken: holds.iter().rfold(0, |broken, holds| broken << 1 | usize::from(!holds)), parts }
    }

    fn successors(&self, before: usize, mut visit: impl FnMut(usize)) {
        let nodes = self.steps.len();
        for (me, steps) in self.steps.iter().enumerate() {
            let (state, weight) = (self.digit(before, me), self.digits[me].0);
            for step in &steps[state] {
                let mut after = before - state * weight + step.after * weight;
                match step.message {
                    Some(message) if self.digit(before, nodes + message) == 0 => continue,
                    Some(message) if self.copies > 1 => after -= self.digits[nodes + message].0,
                    _ => {}
                }
                for sent in &step.sends {
                    if self.digit(after, nodes + sent) < self.copies {
                        after += self.digits[nodes + sent].0;
                    }
                }
                visit(after);
            }
        }
    }

    fn search(&mut self) {
        let (mut known, mut layer) = (BTreeSet::from([0]), vec![0]);
        while !layer.is_empty() {
            self.layers.push(layer.iter().fold(Effect::default(), |all, state| all.and(self.combinations[*state])));
            for state in std::mem::take(&mut layer) {
                self.successors(state, |after| layer.extend(known.insert(after).then_some(after)));
            }
        }
    }

    fn effects_within(&self, parts: u128) -> BTreeMap<usize, Effect> {
        let mut effects: BTreeMap<usize, Effect> = BTreeMap::new();
        for (combination, own) in self.combinations.iter().enumerate().filter(|(_, own)| own.parts & !parts == 0) {
            let effect = effects.entry(own.broken).or_default();
            self.successors(combination, |after| *effect = effect.and(self.combinations[after]));
        }
        effects
    }
}
