//! The entries of the log, and the commands in them.

use super::members::Configuration;
use pessimist_node::{Fact, NodeId, Op, OperationId, digest, node_value};
use std::sync::Arc;

/// A term number, from 1; 0 before the first term.
pub type Term = u64;

/// An index in the log, from 1; 0 before the first entry.
pub type Index = u64;

node_value! {
    /// One entry of the log. All servers that hold it share its command in memory.
    pub struct Entry {
        /// The term in which a leader created it.
        pub term: Term,
        /// The command for the state machine.
        pub command: Arc<Command>,
    }

    /// A command for the state machine, with a digest of its content.
    pub struct Command {
        action: Action,
        #[serde(skip)]
        digest: u64,
    }

    pub enum Action {
        /// Nothing. A leader starts its term with a no-op (§8). It contains the term, so that the no-ops of two terms
        /// differ.
        NoOp(Term),
        /// A client's request.
        Call(Call),
        /// The members from this entry on (§6), and the request that has caused the entry.
        Configuration(Configuration, Call),
        /// A request that the creator of this entry should lead. It has succeeded (dissertation §3.10).
        Transfer(Call),
    }

    /// A client's request.
    pub struct Call {
        /// The client. Its node is its session (dissertation §6.3).
        pub client: NodeId,
        /// The operation's number, used as serial number. A client's numbers increase, and none is used twice.
        pub serial: OperationId,
        /// The lowest serial number whose answer the client still awaited when it first sent this request.
        pub lowest_awaited: OperationId,
        pub op: Op,
    }
}

impl Command {
    pub fn new(action: Action) -> Arc<Self> {
        let digest = digest(&action);
        Arc::new(Command { action, digest })
    }

    pub fn action(&self) -> &Action {
        &self.action
    }

    /// Returns the client's request, unless this is a no-op.
    pub fn call(&self) -> Option<&Call> {
        match &self.action {
            Action::NoOp(_) => None,
            Action::Call(call) | Action::Configuration(_, call) | Action::Transfer(call) => Some(call),
        }
    }

    /// Returns the members, if this is a configuration.
    pub fn configuration(&self) -> Option<&Configuration> {
        match &self.action {
            Action::Configuration(configuration, _) => Some(configuration),
            Action::NoOp(_) | Action::Call(_) | Action::Transfer(_) => None,
        }
    }

    /// Returns the number of the client's operation, unless this is a no-op.
    pub fn operation(&self) -> Option<OperationId> {
        self.call().map(|call| call.serial)
    }
}

impl Entry {
    pub fn no_op(term: Term) -> Self {
        Entry { term, command: Command::new(Action::NoOp(term)) }
    }

    pub fn appended(&self, index: Index) -> Fact {
        let (entry, operation) = (self.command.digest, self.command.operation());
        Fact::Appended { index, term: self.term, entry, operation }
    }

    /// Returns the fact that the disk held this entry at boot.
    pub fn restored(&self, index: Index) -> Fact {
        let (entry, operation) = (self.command.digest, self.command.operation());
        Fact::Restored { index, term: self.term, entry, operation }
    }

    pub fn applied(&self, index: Index) -> Fact {
        Fact::Applied { index, entry: self.command.digest, operation: self.command.operation() }
    }
}
