//! Common mistakes in these protocols, made on purpose.

use super::commit::{self, TwoPhaseCommit};
use super::election::{self, Election};
use super::synod::{self, Synod};
use super::token::{self, TokenRing};
use crate::mutant::{Mutant, Mutation};
use pessimist_node::{Ctx, Effect, Node, NodeId};
use serde::{Deserialize, Serialize};

/// The settings of a protocol with a bug.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config<B, C: Default> {
    /// The bug.
    pub bug: B,
    /// All other settings, as for the correct protocol.
    #[serde(default)]
    pub settings: C,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum TokenBug {
    /// A node sends the token twice, to be sure that it arrives.
    SendsTwice,
    /// The first node does not remember that it has made the token, and makes another one after a restart.
    MakesAnother,
}

impl Mutation for TokenBug {
    type Protocol = TokenRing;
    type Config = Config<Self, token::Config>;

    fn read(config: &Self::Config) -> (Self, token::Config) {
        (config.bug, config.settings.clone())
    }

    fn spoil(&mut self, _: &Ctx<Mutant<Self>>, effects: Vec<Effect<TokenRing>>) -> Vec<Effect<TokenRing>> {
        let copies = |effect: &Effect<TokenRing>| match (*self, effect) {
            (TokenBug::SendsTwice, Effect::Send { .. }) => 2,
            (TokenBug::MakesAnother, Effect::Write(_)) => 0,
            _ => 1,
        };
        effects.iter().flat_map(|effect| vec![effect.clone(); copies(effect)]).collect()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum CommitBug {
    /// The manager takes the first vote for the votes of all.
    OneVoteIsEnough,
    /// A participant that has prepared can still refuse.
    RefusesLate,
    /// The manager keeps its decision in memory only.
    ForgetsDecision,
}

impl Mutation for CommitBug {
    type Protocol = TwoPhaseCommit;
    type Config = Config<Self, commit::Config>;

    fn read(config: &Self::Config) -> (Self, commit::Config) {
        (config.bug, config.settings.clone())
    }

    fn on_message(
        &mut self,
        node: &mut TwoPhaseCommit,
        ctx: &mut Ctx<TwoPhaseCommit>,
        from: NodeId,
        msg: commit::Msg,
    ) {
        if let (CommitBug::OneVoteIsEnough, TwoPhaseCommit::Manager { decision: None, yes }) = (*self, &mut *node) {
            yes.extend(ctx.cluster().group(commit::PARTICIPANTS).iter().copied());
        }
        node.on_message(ctx, from, msg);
    }

    fn spoil(
        &mut self,
        _: &Ctx<Mutant<Self>>,
        mut effects: Vec<Effect<TwoPhaseCommit>>,
    ) -> Vec<Effect<TwoPhaseCommit>> {
        let votes = effects.iter().any(|effect| matches!(effect, Effect::Send { msg: commit::Msg::Yes, .. }));
        effects.retain(|effect| match (*self, effect) {
            (CommitBug::RefusesLate, Effect::CancelTimer(commit::Timer::Refuse)) => !votes,
            (CommitBug::ForgetsDecision, Effect::Write(commit::Stored::Manager { decision })) => decision.is_none(),
            _ => true,
        });
        effects
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum SynodBug {
    /// A proposer asks for its own value, whatever the acceptors have voted for before.
    OwnValue,
    /// An acceptor votes in an earlier ballot than it has promised.
    BreaksPromises,
    /// An acceptor keeps its promises and votes in memory only.
    ForgetsVotes,
}

impl Mutation for SynodBug {
    type Protocol = Synod;
    type Config = Config<Self, synod::Config>;

    fn read(config: &Self::Config) -> (Self, synod::Config) {
        (config.bug, config.settings.clone())
    }

    fn on_message(&mut self, node: &mut Synod, ctx: &mut Ctx<Synod>, from: NodeId, mut msg: synod::Msg) {
        match (*self, &mut *node, &mut msg) {
            (SynodBug::OwnValue, _, synod::Msg::Promise { voted, .. }) => *voted = 0,
            (SynodBug::BreaksPromises, Synod::Acceptor(acceptor), synod::Msg::Accept { .. }) => acceptor.promised = 0,
            _ => {}
        }
        node.on_message(ctx, from, msg);
    }

    fn spoil(&mut self, _: &Ctx<Mutant<Self>>, mut effects: Vec<Effect<Synod>>) -> Vec<Effect<Synod>> {
        effects.retain(|effect| {
            *self != SynodBug::ForgetsVotes || !matches!(effect, Effect::Write(synod::Stored::Acceptor(_)))
        });
        effects
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum ElectionBug {
    /// A follower votes again in the same term.
    VotesTwice,
    /// A candidate also counts votes of earlier terms.
    CountsOldVotes,
    /// A node keeps its vote in memory only.
    ForgetsVote,
}

impl Mutation for ElectionBug {
    type Protocol = Election;
    type Config = Config<Self, election::Config>;

    fn read(config: &Self::Config) -> (Self, election::Config) {
        (config.bug, config.settings.clone())
    }

    fn on_message(&mut self, node: &mut Election, ctx: &mut Ctx<Election>, from: NodeId, mut msg: election::Msg) {
        match (*self, &mut msg) {
            (ElectionBug::VotesTwice, election::Msg::Ask { term })
                if *term == node.term && node.role == election::Role::Follower =>
            {
                node.voted = None;
            }
            (ElectionBug::CountsOldVotes, election::Msg::Vote { term }) => *term = node.term,
            _ => {}
        }
        node.on_message(ctx, from, msg);
    }

    fn spoil(&mut self, _: &Ctx<Mutant<Self>>, mut effects: Vec<Effect<Election>>) -> Vec<Effect<Election>> {
        for effect in effects.iter_mut().filter(|_| *self == ElectionBug::ForgetsVote) {
            if let Effect::Write(stored) = effect {
                stored.voted = None;
            }
        }
        effects
    }
}
