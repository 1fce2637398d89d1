//! A chain whose servers do not repeat the writes that a failed server had (violates section 3.2). Each server assumes
//! that its new successor already has everything that was forwarded. That successor waits for ever for the missing
//! writes, so no write completes any more.

use super::{Chain, Config, Msg};
use crate::mutant::{self, Mutation};
use pessimist_node::{Ctx, Effect, node_value};

/// A node of such a chain.
pub type Mutant = mutant::Mutant<SendsOnce>;

node_value! {
    /// Never sends a write a second time.
    #[derive(Default)]
    pub struct SendsOnce {
        /// Index up to which the successor is assumed to have all writes.
        handed_on: u64,
    }
}

impl Mutation for SendsOnce {
    type Protocol = Chain;
    type Config = Config;

    fn read(config: &Config) -> (Self, Config) {
        (SendsOnce::default(), config.clone())
    }

    fn spoil(&mut self, _: &Ctx<Mutant>, mut effects: Vec<Effect<Chain>>) -> Vec<Effect<Chain>> {
        effects.retain(|effect| {
            let Effect::Send { msg: Msg::Update { first, entries }, .. } = effect else { return true };
            let is_new = *first > self.handed_on;
            if is_new {
                self.handed_on = first + entries.len() as u64 - 1;
            }
            is_new
        });
        effects
    }
}
