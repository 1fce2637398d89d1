//! Common mistakes in Paxos, made on purpose.

use super::proposer::{Phase, highest_vote, majority};
use super::{ACCEPTORS, Ballot, Config as CorrectConfig, Msg, Notes, PAXOS, Paxos, Proposer, Vote};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Effect, Node, NodeId, rule};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, paxos: CorrectConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A proposer asks for its own value, whatever the acceptors have voted for before.
    OwnValue,
    /// An acceptor votes in an earlier ballot than the one that it has promised to take part in.
    BreaksPromises,
    /// An acceptor keeps its promises and votes in memory only. A crash deletes them.
    ForgetsVotes,
}

impl Mutation for Bug {
    type Protocol = Paxos;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        (config.bug, config.paxos.clone())
    }

    fn on_message(&mut self, node: &mut Paxos, ctx: &mut Ctx<Paxos>, from: NodeId, mut msg: Msg) {
        match (&self, &mut *node, &mut msg) {
            (Bug::OwnValue, Paxos::Proposer(proposer), Msg::Promise(ballot, vote)) => {
                hide_votes(ctx, proposer, from, *ballot, vote);
            }
            (Bug::BreaksPromises, Paxos::Acceptor(notes), Msg::Accept(vote)) => forget_promise(ctx, notes, vote),
            _ => {}
        }
        node.on_message(ctx, from, msg);
    }

    fn declare_breaks(&self, ctx: &mut Ctx<Mutant>, effects: &[Effect<Paxos>]) {
        let [.., Effect::Send { msg, .. }] = effects else { return };
        if !self.skips_writes(ctx) || !effects.contains(&Effect::Sync) {
            return;
        }

        match msg {
            Msg::Promise(ballot, _) => {
                rule!(ctx, PAXOS "2. Promise" Breaks:
                    "by promising {ballot} without writing that to its disk", ballot);
            }
            Msg::Accepted(ballot) => {
                rule!(ctx, PAXOS "4. Vote" Breaks: "by voting in {ballot} without writing that to its disk", ballot);
            }
            _ => {}
        }
    }

    fn spoil(&mut self, ctx: &Ctx<Mutant>, mut effects: Vec<Effect<Paxos>>) -> Vec<Effect<Paxos>> {
        if self.skips_writes(ctx) {
            effects.retain(|effect| !matches!(effect, Effect::Write(_) | Effect::Sync));
        }
        effects
    }
}

impl Bug {
    fn skips_writes(self, ctx: &Ctx<Mutant>) -> bool {
        self == Bug::ForgetsVotes && ctx.cluster().group(ACCEPTORS).contains(&ctx.me())
    }
}

/// Hides all reported votes from a proposer, if this Promise completes its majority and the votes forbid its own value.
fn hide_votes(ctx: &mut Ctx<Paxos>, proposer: &mut Proposer, from: NodeId, ballot: Ballot, vote: &mut Option<Vote>) {
    let (Phase::Prepares(promises), Some(wish)) = (&mut proposer.phase, &proposer.wish) else { return };
    if proposer.notes.ballot != Some(ballot) {
        return;
    }

    promises.insert(from, vote.clone());
    let Some((voter, highest)) = highest_vote(promises) else { return };
    if promises.len() < majority(ctx.cluster()) || highest.value == wish.value {
        return;
    }

    rule!(ctx, PAXOS "3. Pick" Breaks: "by proposing {own}, although {voter} reports a vote for {highest}",
        own = wish.value, voter, highest);
    promises.values_mut().for_each(|vote| *vote = None);
    *vote = None;
}

/// Makes an acceptor forget its promise, before it looks at an Accept.
fn forget_promise(ctx: &mut Ctx<Paxos>, notes: &mut Notes, vote: &Vote) {
    if let Some(later) = notes.ballot.take().filter(|promised| *promised > vote.ballot) {
        rule!(ctx, PAXOS "4. Vote" Breaks: "by voting for {vote}, although it has promised {later}", vote, later);
    }
}
