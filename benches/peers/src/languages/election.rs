//! The election of `languages/python/raft.py` in Rust, step for step.

use pessimist::node::{Ctx, Disk, Fact, LocalSpan, Node, NodeId, SortedSet, node_value};

node_value! {
    pub struct Election { stable: Stable, role: Role, votes: SortedSet<NodeId> }
    #[derive(Copy, Default)]
    pub struct Stable { term: u64, voted: Option<NodeId> }
    pub enum Role { Follower, Candidate, Leader }
    pub enum Msg { RequestVote { term: u64 }, Vote { term: u64 }, Heartbeat { term: u64 } }
    pub enum Timer { Election, Heartbeat }
}

impl Disk for Stable {
    type Write = Stable;

    fn apply(&mut self, write: Stable) {
        *self = write;
    }
}

impl Node for Election {
    type Config = ();
    type Msg = Msg;
    type Timer = Timer;
    type Disk = Stable;

    fn boot(ctx: &mut Ctx<Self>, (): &(), disk: &Stable) -> Self {
        wait(ctx);
        Election { stable: *disk, role: Role::Follower, votes: SortedSet::new() }
    }

    fn on_timer(&mut self, ctx: &mut Ctx<Self>, timer: Timer) {
        if (timer == Timer::Heartbeat) != (self.role == Role::Leader) {
            return;
        }
        if timer == Timer::Heartbeat {
            ctx.others().for_each(|node| ctx.send(node, Msg::Heartbeat { term: self.stable.term }));
            return ctx.set_timer(Timer::Heartbeat, LocalSpan::millis(50));
        }
        let term = self.stable.term + 1;
        (self.stable.term, self.role, self.votes) = (term, Role::Candidate, SortedSet::new());
        ctx.observe(Fact::BecameCandidate { term });
        self.vote(ctx, ctx.me());
        ctx.others().for_each(|node| ctx.send(node, Msg::RequestVote { term }));
        self.on_message(ctx, ctx.me(), Msg::Vote { term });
    }

    fn on_message(&mut self, ctx: &mut Ctx<Self>, from: NodeId, msg: Msg) {
        match msg {
            Msg::RequestVote { term } => {
                self.adopt(ctx, term);
                if term == self.stable.term && self.stable.voted.is_none_or(|voted| voted == from) {
                    self.vote(ctx, from);
                    ctx.send(from, Msg::Vote { term });
                }
            }
            Msg::Vote { term } if term == self.stable.term && self.role == Role::Candidate => {
                self.votes.insert(from);
                if 2 * self.votes.len() > ctx.peers().len() {
                    self.role = Role::Leader;
                    ctx.observe(Fact::BecameLeader { term });
                    ctx.cancel_timer(Timer::Election);
                    self.on_timer(ctx, Timer::Heartbeat);
                }
            }
            Msg::Vote { .. } => {}
            Msg::Heartbeat { term } => {
                self.adopt(ctx, term);
                if term == self.stable.term && self.role != Role::Leader {
                    self.role = Role::Follower;
                    wait(ctx);
                }
            }
        }
    }
}

impl Election {
    fn vote(&mut self, ctx: &mut Ctx<Self>, candidate: NodeId) {
        self.stable.voted = Some(candidate);
        ctx.write(self.stable);
        ctx.sync();
        ctx.observe(Fact::Voted { term: self.stable.term, candidate });
        wait(ctx);
    }

    fn adopt(&mut self, ctx: &mut Ctx<Self>, term: u64) {
        if term > self.stable.term {
            if self.role == Role::Leader {
                ctx.cancel_timer(Timer::Heartbeat);
                wait(ctx);
            }
            *self = Election { stable: Stable { term, voted: None }, role: Role::Follower, votes: SortedSet::new() };
            ctx.write(self.stable);
            ctx.observe(Fact::BecameFollower { term });
        }
    }
}

fn wait(ctx: &mut Ctx<Election>) {
    ctx.set_timer_between(Timer::Election, LocalSpan::millis(150)..=LocalSpan::millis(300));
}
