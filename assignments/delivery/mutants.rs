//! Typical mistakes of students, planted in the solution.

use super::solution::{Msg, Party, Stable};
use pessimist::node::{Ctx, Datum, Effect, Node, NodeId, node_value};
use pessimist::protocols::mutant::Mutant;
use pessimist::scenario::Registry;
use std::collections::BTreeMap;

node_value! {
    pub struct AsksOnce;
    pub struct RemembersNothing;
    pub struct RemembersUntilItCrashes;
    pub struct WritesTheNumberLater { answers: BTreeMap<NodeId, (u64, Datum)> }
    pub struct SpeaksBeforeItWrites;
    pub struct CountsAnewAfterACrash;
    pub struct OneMemoryForAll { latest: Option<(u64, Datum)> }
    pub struct AsksFiveTimes;
}

mutation! { AsksOnce of Party;
    fn spoil(&mut self, _: &Ctx<Mutant<Self>>, effects: Vec<Effect<Party>>) -> Vec<Effect<Party>> {
        effects.into_iter().filter(|effect| !matches!(effect, Effect::SetTimer { .. })).collect()
    }
}

mutation! { RemembersNothing of Party;
    fn on_message(&mut self, node: &mut Party, ctx: &mut Ctx<Party>, from: NodeId, msg: Msg) {
        node.stable.answers.clear();
        node.on_message(ctx, from, msg);
    }
}

mutation! { RemembersUntilItCrashes of Party;
    fn spoil(&mut self, _: &Ctx<Mutant<Self>>, effects: Vec<Effect<Party>>) -> Vec<Effect<Party>> {
        let forget = |effect| match effect {
            Effect::Write(stable) => Effect::Write(Stable { answers: BTreeMap::new(), ..stable }),
            other => other,
        };
        effects.into_iter().map(forget).collect()
    }
}

mutation! { WritesTheNumberLater of Party = WritesTheNumberLater { answers: BTreeMap::new() };
    fn spoil(&mut self, _: &Ctx<Mutant<Self>>, effects: Vec<Effect<Party>>) -> Vec<Effect<Party>> {
        let mut apart = Vec::new();
        for effect in effects {
            if let Effect::Write(stable) = &effect {
                let answers = std::mem::replace(&mut self.answers, stable.answers.clone());
                apart.extend([Effect::Write(Stable { answers, ..stable.clone() }), Effect::Sync]);
            }
            apart.push(effect);
        }
        apart
    }
}

mutation! { SpeaksBeforeItWrites of Party;
    fn spoil(&mut self, _: &Ctx<Mutant<Self>>, effects: Vec<Effect<Party>>) -> Vec<Effect<Party>> {
        let is_said = |effect: &Effect<Party>| matches!(effect, Effect::Send { .. });
        let (said, rest): (Vec<_>, Vec<_>) = effects.into_iter().partition(is_said);
        said.into_iter().chain(rest).collect()
    }
}

mutation! { CountsAnewAfterACrash of Party;
    fn spoil(&mut self, _: &Ctx<Mutant<Self>>, effects: Vec<Effect<Party>>) -> Vec<Effect<Party>> {
        let forget = |effect| match effect {
            Effect::Write(stable) => Effect::Write(Stable { number: 0, ..stable }),
            other => other,
        };
        effects.into_iter().map(forget).collect()
    }
}

mutation! { OneMemoryForAll of Party = OneMemoryForAll { latest: None };
    fn on_message(&mut self, node: &mut Party, ctx: &mut Ctx<Party>, from: NodeId, msg: Msg) {
        // It does not remember which client the number belongs to.
        if let Some(latest) = self.latest.take() {
            node.stable.answers.insert(from, latest);
        }
        node.on_message(ctx, from, msg);
        self.latest = node.stable.answers.get(&from).cloned();
    }
}

mutation! { AsksFiveTimes of Party;
    fn spoil(&mut self, _: &Ctx<Mutant<Self>>, effects: Vec<Effect<Party>>) -> Vec<Effect<Party>> {
        let to_be_sure = |effect: Effect<Party>| {
            let times = if matches!(effect, Effect::Send { msg: Msg::Request { .. }, .. }) { 5 } else { 1 };
            vec![effect; times]
        };
        effects.into_iter().flat_map(to_be_sure).collect()
    }
}

/// Returns each mistake, with the protocols that contain it.
pub fn registries() -> Vec<(&'static str, Registry)> {
    let standard = Registry::standard;
    vec![
        ("never repeats a request", standard().with::<Mutant<AsksOnce>>("Calls")),
        ("executes repeated requests again", standard().with::<Mutant<RemembersNothing>>("Calls")),
        ("remembers answers only in memory", standard().with::<Mutant<RemembersUntilItCrashes>>("Calls")),
        ("writes the effect first and the call's number later", standard().with::<Mutant<WritesTheNumberLater>>("Calls")),
        ("answers before the data is on its disk", standard().with::<Mutant<SpeaksBeforeItWrites>>("Calls")),
        ("numbers its calls from the beginning after a crash", standard().with::<Mutant<CountsAnewAfterACrash>>("Calls")),
        ("remembers only one call for all clients", standard().with::<Mutant<OneMemoryForAll>>("Calls")),
        ("sends each request five times", standard().with::<Mutant<AsksFiveTimes>>("Calls")),
    ]
}
