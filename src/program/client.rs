//! The built-in client, so that a program only needs servers.
//!
//! It sends each operation as a message of the same kind, such as `Put {op, key, value}`. `op` is unique in a run, so a server can recognise a
//! request that it has seen. Without an answer, the client asks the next server, until the operation's timeout.

use crate::data::{Data, Read};
use crate::declaration::{Protocol, kind_among};
use crate::node::ProgramNode;
use crate::question::request;
use crate::record::{Kind, Name, Record};
use crate::settings::Config;
use pessimist_node::{
    Cluster, Ctx, Fact, LocalSpan, NodeId, Operation, OperationId, Outcome, Retry, SortedMap, SortedSet, node_value,
};

pub const MESSAGES: [&str; 3] = [REPLY, REFUSED, REDIRECT];
pub const TIMERS: [&str; 2] = [ASK_AGAIN, GIVE_UP];
const REPLY: &str = "Reply";
const REFUSED: &str = "Refused";
const REDIRECT: &str = "Redirect";
const ASK_AGAIN: &str = "AskAgain";
const GIVE_UP: &str = "GiveUp";
const OP: Name = Name("$op");

/// The setting for the time after which a client asks the next server, and its default: our choice.
pub const PATIENCE_SETTING: &str = "ask_again";
const PATIENCE: LocalSpan = LocalSpan::millis(50);

node_value! {
    #[derive(Default)]
    pub struct Client {
        /// The server that has answered last, or that another one has named. New operations go to it.
        server: Option<NodeId>,
        waiting: SortedMap<OperationId, Waiting>,
    }

    /// An operation without an answer.
    struct Waiting {
        request: Record,
        /// The server that was asked last.
        asked: NodeId,
        retry: Retry,
    }
}

/// A server's answer to a client.
pub enum Response {
    Reply(Data),
    /// The operation has certainly had no effect, and will have none.
    Refused,
    /// This other server should be asked.
    Redirect(NodeId),
}

impl Response {
    pub fn message(self, protocol: &Protocol, operation: OperationId) -> Record {
        let (kind, field) = match self {
            Response::Reply(value) => (REPLY, Some((Name("$value"), value))),
            Response::Refused => (REFUSED, None),
            Response::Redirect(server) => (REDIRECT, Some((Name("$server"), Data::Node(server)))),
        };
        about(operation, &protocol.messages, kind, field.into_iter().collect())
    }
}

/// Returns a message or a timer about an operation.
fn about(
    id: OperationId,
    declared: &SortedSet<&'static str>,
    name: &'static str,
    mut fields: SortedMap<Name, Data>,
) -> Record {
    fields.insert(OP, Data::Int(id.0.into()));
    // If the program has not declared this kind of request, it says so when it gets one.
    Record::new(kind_among(declared, name).unwrap_or(Kind { name, index: Some(declared.len() as u32) }), fields)
}

fn timer(config: &Config, kind: &'static str, id: OperationId) -> Record {
    about(id, &config.protocol().timers, kind, SortedMap::new())
}

fn operation_in(record: &Record) -> Option<OperationId> {
    let Data::Int(id) = record.fields().get(&OP)? else { return None };
    u32::try_from(*id).ok().map(OperationId)
}

pub fn patience(config: &Config, cluster: &Cluster) -> Read<LocalSpan> {
    let Some(given) = config.settings.field(PATIENCE_SETTING) else { return Ok(PATIENCE) };
    let span = given.span(cluster).ok().filter(|span| span.0 > 0);
    span.ok_or_else(|| format!("expected a duration for {PATIENCE_SETTING}, such as \"50ms\""))
}

impl Client {
    pub fn on_operation(&mut self, ctx: &mut Ctx<ProgramNode>, config: &Config, operation: &Operation) {
        let Some(server) = self.server.or_else(|| ctx.contact(config.protocol().servers(ctx.cluster()))) else {
            return;
        };
        let (kind, fields) = request(&operation.op, ctx.cluster());
        let request = about(operation.id, &config.protocol().messages, kind, fields);
        self.waiting.insert(operation.id, Waiting { request, asked: server, retry: operation.retry });
        if let Some(timeout) = operation.timeout {
            ctx.set_timer(timer(config, GIVE_UP, operation.id), timeout);
        }
        self.ask(ctx, config, operation.id, server);
    }

    /// Handles an answer. Returns an error for any other message, because a client would ignore it in silence.
    pub fn on_message(
        &mut self,
        ctx: &mut Ctx<ProgramNode>,
        config: &Config,
        from: NodeId,
        message: &Record,
    ) -> Read<()> {
        let Some(id) = operation_in(message).filter(|_| MESSAGES.contains(&message.name())) else {
            return Err("a built-in client only understands the answers of reply, refuse and redirect".to_owned());
        };
        let Some(waiting) = self.waiting.get(&id) else { return Ok(()) };
        let field = |name: &str| message.field(name).unwrap_or(&Data::Nothing);
        let outcome = match message.name() {
            REPLY => Outcome::Ok(field("value").datum(ctx.cluster())?),
            REFUSED => Outcome::Failed,
            // Only the server that was asked last counts, or duplicates would multiply the requests.
            _ if waiting.asked != from => return Ok(()),
            _ => {
                let server = field("server").node(ctx.cluster())?;
                self.server = Some(server);
                if waiting.retry == Retry::UntilTimeout && server != from {
                    self.ask(ctx, config, id, server);
                }
                return Ok(());
            }
        };
        self.server = Some(from);
        self.end(ctx, config, id, Fact::Returned { operation: id, outcome });
        Ok(())
    }

    pub fn on_timer(&mut self, ctx: &mut Ctx<ProgramNode>, config: &Config, timer: &Record) {
        let Some((id, waiting)) = operation_in(timer).and_then(|id| Some((id, self.waiting.get(&id)?))) else {
            return;
        };
        let servers = config.protocol().servers(ctx.cluster());
        let next = servers.iter().position(|server| *server == waiting.asked).map_or(0, |index| index + 1);
        let next = servers[next % servers.len()];
        if timer.name() == GIVE_UP {
            self.server = Some(next);
            self.end(ctx, config, id, Fact::TimedOut { operation: id });
        } else {
            self.ask(ctx, config, id, next);
        }
    }

    fn ask(&mut self, ctx: &mut Ctx<ProgramNode>, config: &Config, id: OperationId, server: NodeId) {
        let Some(waiting) = self.waiting.get_mut(&id) else { return };
        waiting.asked = server;
        ctx.observe(Fact::Asked { operation: id, server });
        ctx.send(server, waiting.request.clone());
        if waiting.retry == Retry::UntilTimeout {
            ctx.set_timer(timer(config, ASK_AGAIN, id), patience(config, ctx.cluster()).unwrap_or(PATIENCE));
        }
    }

    fn end(&mut self, ctx: &mut Ctx<ProgramNode>, config: &Config, id: OperationId, fact: Fact) {
        self.waiting.remove(&id);
        TIMERS.into_iter().for_each(|kind| ctx.cancel_timer(timer(config, kind, id)));
        ctx.observe(fact);
    }
}
