//! Deliberate mistakes in protocols.
//!
//! A [`Mutant`] wraps a correct node and changes its behaviour from outside, as its [`Mutation`] defines: the node's
//! settings, its handling of messages, or its effects. So the code of the protocol stays clean, and a test can show for
//! every property that its check detects a violation. All nodes of a cluster have the same bug.
//!
//! A mutation declares the rule that it breaks, in the step in which it does: `rule!(ctx, PAXOS "3. Pick" Breaks: "by ..")`. That takes back the
//! node's own reasons for this rule, which would be false. So a mutation deceives its node only if that makes a difference.
//!
//! A correct variant that only reorders effects can be written in the same way: see `src/protocols/raft/overlapped.rs`.

use crate::{
    Badge, Cluster, Ctx, Effect, FieldValue, LeaseEnd, Move, Node, NodeId, Operation, RuleLog, Transaction, Value,
    reserve_effects, rule_log,
};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// A mistake in a protocol. The default methods behave like the correct protocol.
pub trait Mutation: Value {
    type Protocol: Node;
    /// The settings in a scenario.
    type Config: Clone + Serialize + DeserializeOwned + Send + Sync + 'static;

    /// Returns the mutation, and the settings of the correct protocol.
    fn read(config: &Self::Config) -> (Self, <Self::Protocol as Node>::Config);

    fn on_message(
        &mut self,
        node: &mut Self::Protocol,
        ctx: &mut Ctx<Self::Protocol>,
        from: NodeId,
        msg: <Self::Protocol as Node>::Msg,
    ) {
        node.on_message(ctx, from, msg);
    }

    fn on_operation(&mut self, node: &mut Self::Protocol, ctx: &mut Ctx<Self::Protocol>, operation: Operation) {
        node.on_operation(ctx, operation);
    }

    /// Declares the rules that [`Mutation::spoil`] is about to break in these effects. It is called only if somebody reads the reasons.
    #[doc(hidden)]
    fn declare_breaks(&self, _ctx: &mut Ctx<Mutant<Self>>, _effects: &[Effect<Self::Protocol>]) {}

    /// Replaces the effects that a handler has requested.
    fn spoil(
        &mut self,
        _ctx: &Ctx<Mutant<Self>>,
        effects: Vec<Effect<Self::Protocol>>,
    ) -> Vec<Effect<Self::Protocol>> {
        effects
    }
}

/// A node with a bug. Apart from its behaviour, it looks like the node that it wraps.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(transparent)]
pub struct Mutant<M: Mutation> {
    node: M::Protocol,
    #[serde(skip)]
    mutation: M,
}

impl<M: Mutation> Mutant<M> {
    pub fn node(&self) -> &M::Protocol {
        &self.node
    }
}

impl<M: Mutation> Node for Mutant<M> {
    type Config = M::Config;
    type Msg = <M::Protocol as Node>::Msg;
    type Timer = <M::Protocol as Node>::Timer;
    type Disk = <M::Protocol as Node>::Disk;

    fn boot(ctx: &mut Ctx<Self>, config: &M::Config, disk: &Self::Disk) -> Self {
        let (mut mutation, config) = M::read(config);
        let node = run(&mut mutation, ctx, |_, ctx| M::Protocol::boot(ctx, &config, disk));
        Mutant { node, mutation }
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, from: NodeId, msg: Self::Msg) {
        run(&mut self.mutation, ctx, |mutation, ctx| mutation.on_message(&mut self.node, ctx, from, msg));
    }

    fn on_timer(&mut self, ctx: &mut Ctx<Self>, timer: Self::Timer) {
        run(&mut self.mutation, ctx, |_, ctx| self.node.on_timer(ctx, timer));
    }

    fn on_operation(&mut self, ctx: &mut Ctx<Self>, operation: Operation) {
        run(&mut self.mutation, ctx, |mutation, ctx| mutation.on_operation(&mut self.node, ctx, operation));
    }

    fn on_transaction(&mut self, ctx: &mut Ctx<Self>, operation: Operation, transaction: Transaction) {
        run(&mut self.mutation, ctx, |_, ctx| self.node.on_transaction(ctx, operation, transaction));
    }

    fn contacts<'a>(config: &M::Config, cluster: &'a Cluster) -> Result<&'a [NodeId], &'static str> {
        M::Protocol::contacts(&M::read(config).1, cluster)
    }

    fn badge(&self) -> Badge {
        self.node.badge()
    }

    fn knows(&self, cluster: &Cluster) -> Vec<String> {
        self.node.knows(cluster)
    }

    fn says(config: &M::Config, msg: &Self::Msg, cluster: &Cluster) -> Vec<String> {
        M::Protocol::says(&M::read(config).1, msg, cluster)
    }

    fn lease(&self, cluster: &Cluster) -> Option<LeaseEnd> {
        self.node.lease(cluster)
    }

    fn with_field(&self, name: &str, value: FieldValue<&Self>) -> Option<Self> {
        Some(Mutant { node: self.node.with_field(name, value.map(Mutant::node))?, mutation: self.mutation.clone() })
    }

    fn moves(&self, me: NodeId, cluster: &Cluster) -> Vec<Move> {
        self.node.moves(me, cluster)
    }
}

/// Runs a handler of the correct node, and requests the effects that the mutation returns.
fn run<M: Mutation, R>(
    mutation: &mut M,
    ctx: &mut Ctx<Mutant<M>>,
    handler: impl FnOnce(&mut M, &mut Ctx<M::Protocol>) -> R,
) -> R {
    let mut effects = Vec::new();
    let result = ctx.with(|ctx| handler(mutation, ctx), push_to(&mut effects));
    request_spoiled(mutation, ctx, effects);
    result
}

// The next two functions are not part of `run`, because they would be compiled again for each handler.
fn push_to<M: Mutation>(
    effects: &mut Vec<Effect<M::Protocol>>,
) -> impl FnMut(&mut Ctx<Mutant<M>>, Effect<M::Protocol>) {
    |_, effect| effects.push(effect)
}

fn request_spoiled<M: Mutation>(mutation: &mut M, ctx: &mut Ctx<Mutant<M>>, effects: Vec<Effect<M::Protocol>>) {
    if rule_log(ctx).is_some() {
        mutation.declare_breaks(ctx, &effects);
        // The facts below are those of the node, and belong to its own rules.
        rule_log(ctx).into_iter().for_each(RuleLog::end_rule);
    }

    reserve_effects(ctx, effects.len());
    for effect in mutation.spoil(ctx, effects) {
        ctx.effect(effect.retyped());
    }
}

/// Moves messages ahead of all other effects, so that they are sent before the disk stores the data that they depend
/// on.
pub fn speak_first<N: Node>(effects: Vec<Effect<N>>) -> Vec<Effect<N>> {
    let is_said = |effect: &Effect<N>| matches!(effect, Effect::Send { .. });
    let (said, rest): (Vec<_>, Vec<_>) = effects.into_iter().partition(is_said);
    said.into_iter().chain(rest).collect()
}
