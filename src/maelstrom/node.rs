//! The node type of a test: a server, a client or a service, depending on its group.

use crate::client::Client;
use crate::history::History;
use crate::message::Message;
use crate::server::Server;
use crate::services::Service;
use crate::settings::{Config, SERVER_GROUP, SERVICE_GROUP};
use pessimist_node::{
    Badge, Cluster, Ctx, GuessedLog, Node, NodeId, Operation, OperationId, ProgramFailure, SourceLine, node_value,
};
use pessimist_program::{Shared, printable};
use serde::{Serialize, Serializer};
use std::sync::Arc;

pub type Context<'a> = Ctx<'a, MaelstromNode>;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MaelstromNode {
    role: Role,
    config: Shared<Config>,
}

node_value! {
    enum Role {
        Server(Server),
        Client(Client),
        Service(Service),
    }

    pub enum Timer {
        /// In exact time: a timer of the program is due, or its sleep ends.
        Wake,
        /// In real time: the program has printed something.
        Print,
        /// The program should have answered `init` and `topology` by now.
        Setup,
        /// An operation times out.
        GiveUp { operation: OperationId },
        /// A client repeats a final poll.
        PollAgain { operation: OperationId },
    }
}

/// Ends the run if a handler has an error, as a panic of a protocol in Rust does.
fn end_on_error(config: &Config, result: Result<(), String>) {
    if let Err(text) = result {
        // Shrinking keeps the first line of the user's that the error names.
        let place =
            text.lines().find_map(|line| SourceLine::parse(line.trim().strip_prefix("at ")?.split(' ').next()?));
        let place = place.map(|line| line.to_string());
        ProgramFailure { program: config.bin.name().to_owned(), text: printable(&text), place }.raise()
    }
}

impl Node for MaelstromNode {
    type Config = Config;
    type Msg = Message;
    type Timer = Timer;
    type Disk = History;

    fn starts_processes(_: &Config) -> bool {
        true
    }

    fn boot(ctx: &mut Context<'_>, config: &Config, disk: &History) -> Self {
        let role = match ctx.cluster().group_of(ctx.me()).name.as_str() {
            SERVER_GROUP => {
                let mut server = Server::new(disk);
                end_on_error(config, server.start(ctx, config));
                Role::Server(server)
            }
            SERVICE_GROUP => Role::Service(Service::from_name(ctx.cluster().name(ctx.me()))),
            _ => Role::Client(Client::default()),
        };
        MaelstromNode { role, config: Shared(Arc::new(config.clone())) }
    }

    fn on_message(&mut self, ctx: &mut Context<'_>, from: NodeId, message: Message) {
        let config = &*self.config.0;
        match &mut self.role {
            Role::Server(server) => end_on_error(config, server.on_message(ctx, config, message)),
            Role::Client(client) => end_on_error(config, client.on_reply(ctx, &config.settings, from, &message)),
            Role::Service(service) => end_on_error(config, service.on_message(ctx, &message)),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<'_>, timer: Timer) {
        let config = &*self.config.0;
        match (&mut self.role, timer) {
            (Role::Server(server), timer) => end_on_error(config, server.on_timer(ctx, config, timer)),
            (Role::Client(client), Timer::GiveUp { operation }) => client.give_up(ctx, operation),
            (Role::Client(client), Timer::PollAgain { operation }) => client.poll_again(ctx, operation),
            _ => {}
        }
    }

    fn on_request(&mut self, ctx: &mut Context<'_>, operation: Operation) {
        let config = &*self.config.0;
        let result = match &mut self.role {
            Role::Client(client) => client.on_operation(ctx, &config.settings, operation),
            Role::Server(server) if config.bin.is_raft() => server.on_operation(ctx, config, &operation),
            _ => Err(format!("expected a client for {}, found {}", operation.op, ctx.cluster().name(ctx.me()))),
        };
        end_on_error(config, result);
    }

    fn badge(&self) -> Badge {
        match &self.role {
            Role::Server(server) => server.badge(),
            Role::Client(_) => Badge::role("client"),
            Role::Service(_) => Badge::role("service"),
        }
    }

    fn guessed_log(&self) -> Option<GuessedLog> {
        if let Role::Server(server) = &self.role { server.guessed_log() } else { None }
    }

    fn knows(&self, cluster: &Cluster) -> Vec<String> {
        match &self.role {
            Role::Server(server) => server.knows(cluster),
            Role::Client(client) => client.knows(),
            Role::Service(_) => Vec::new(),
        }
    }
}

impl Serialize for MaelstromNode {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match &self.role {
            Role::Server(server) => server.serialize(serializer),
            Role::Client(client) => client.serialize(serializer),
            Role::Service(service) => service.serialize(serializer),
        }
    }
}
