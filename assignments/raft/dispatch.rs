// <solution>
//! Assignments 9b to 9d: a node passes each event on to its server or its client.

use super::*;

// </solution>
impl Node for Replicated {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Disk = Stable;

    fn boot(ctx: &mut Ctx, config: &Config, disk: &Stable) -> Self {
        match ctx.cluster().group_of(ctx.me()).name.as_str() {
            "client" => Replicated::Client(Client::boot()),
            _ => Replicated::Server(Server::boot(ctx, config, disk)),
        }
    }

    fn on_message(&mut self, ctx: &mut Ctx, from: NodeId, msg: Msg) {
        match self {
            Replicated::Server(server) => server.on_message(ctx, from, msg),
            Replicated::Client(client) => client.on_message(ctx, from, msg),
        }
    }

    fn on_timer(&mut self, ctx: &mut Ctx, timer: Timer) {
        match self {
            Replicated::Server(server) => server.on_timer(ctx, timer),
            Replicated::Client(client) => client.on_timer(ctx, timer),
        }
    }

    fn on_operation(&mut self, ctx: &mut Ctx, operation: Operation) {
        match self {
            Replicated::Server(_) => ctx.observe(Fact::refused(operation.id)),
            Replicated::Client(client) => client.on_operation(ctx, operation),
        }
    }

    fn badge(&self) -> Badge {
        let Replicated::Server(server) = self else { return Badge::role("client") };
        let (role, leads) = match server.role {
            Role::Follower => ("follower", false),
            Role::Candidate { .. } => ("candidate", false),
            Role::Leader { .. } => ("leader", true),
        };
        Badge { role, term: Some(server.stable.current_term), leads }
    }
}
