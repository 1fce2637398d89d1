//! Leader election on a ring (Chang and Roberts, 1979).
//!
//! Each node sends its identifier to its successor, and forwards only identifiers that are larger than its own. So only the largest one
//! comes back, and its node leads. A lost message or a crash can prevent the election, but never causes a second leader.

use pessimist_node::{Ctx, Fact, Node, NodeId, node_value};

node_value! {
    pub struct Ring { leads: bool }

    /// The identifier of a node that wants to lead.
    pub struct Candidate(pub NodeId);
}

impl Node for Ring {
    type Config = ();
    type Msg = Candidate;
    type Timer = ();
    type Disk = ();

    fn boot(ctx: &mut Ctx<Self>, (): &(), (): &()) -> Self {
        ctx.send(successor(ctx), Candidate(ctx.me()));
        Ring { leads: false }
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, _: NodeId, Candidate(node): Candidate) {
        if node > ctx.me() {
            ctx.send(successor(ctx), Candidate(node));
        } else if node == ctx.me() && !self.leads {
            self.leads = true;
            ctx.observe(Fact::BecameLeader { term: 1 });
        }
    }
}

fn successor(ctx: &Ctx<Ring>) -> NodeId {
    ctx.others().find(|other| *other > ctx.me()).unwrap_or(ctx.peers()[0])
}

/// Adds this protocol to those that scenarios can name.
pub(crate) fn list(catalog: &mut impl crate::Catalog) {
    use crate::catalog::*;
    const VOCABULARY: &Vocabulary = &Vocabulary { facts: &[BecameLeader], ..PEERS };
    catalog.add::<Ring>("Ring", VOCABULARY, any);
}
