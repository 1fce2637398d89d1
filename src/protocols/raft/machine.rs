//! The replicated state machine: a key-value store that executes each client command once (§8).

use super::log::{Action, Call, Command};
use super::members::{CONFIGURATION, MEMBERS};
use crate::store::{DONE, Store};
use pessimist_node::{Datum, Key, NodeId, Op, OperationId, Outcome, SortedMap, node_value};

node_value! {
    /// Keys with their values, and the outcomes of earlier commands. A snapshot must contain both, because a server
    /// without the sessions would execute a repeated command again.
    #[derive(Default)]
    pub struct Machine {
        values: Store,
        sessions: SortedMap<NodeId, Session>,
    }

    /// The outcomes of one client's commands (dissertation §6.3).
    ///
    /// A client may await several answers at once. So a session keeps each outcome until the client no longer needs it.
    /// The client shows this by sending the lowest number that it still awaits.
    #[derive(Default)]
    pub struct Session {
        lowest_awaited: Option<OperationId>,
        outcomes: SortedMap<OperationId, Outcome>,
    }

    /// The state of a call in its client's session.
    pub enum Known {
        /// The call is new.
        New,
        /// The call was executed, with this outcome.
        Done(Outcome),
        /// The client no longer awaits an answer. The session has deleted the outcome, so the call must not be executed
        /// now.
        Forgotten,
    }
}

impl Machine {
    pub fn values(&self) -> &Store {
        &self.values
    }

    /// Executes a command, unless it was executed before. Returns the outcome for its client, if the client needs one.
    pub fn apply(&mut self, command: &Command) -> Option<Outcome> {
        let Action::Call(call) = command.action() else { return None };
        // Every server uses a configuration in its log, even if the client has given up on its request.
        let is_configuration = matches!(&call.op, Op::Do(name, _) if &**name == CONFIGURATION);
        if is_configuration && !self.store_members(&call.op) {
            return None;
        }
        match self.known(call) {
            Known::Done(outcome) => Some(outcome),
            Known::Forgotten => None,
            Known::New => {
                let outcome = if is_configuration { DONE } else { self.values.execute(&call.op) };
                self.sessions.entry(call.client).or_default().remember(call, outcome.clone());
                Some(outcome)
            }
        }
    }

    /// Stores the members, so that snapshots contain them. Returns false in the joint phase, because the change is then only
    /// half done.
    fn store_members(&mut self, configuration: &Op) -> bool {
        match configuration {
            Op::Do(_, Datum::List(members)) if !matches!(members.first(), Some(Datum::List(_))) => {
                self.values.put(&Key::from(MEMBERS), Datum::List(members.clone()));
                true
            }
            _ => false,
        }
    }

    /// Looks a call up in its client's session.
    pub fn known(&self, call: &Call) -> Known {
        let Some(session) = self.sessions.get(&call.client) else { return Known::New };
        match session.outcomes.get(&call.serial) {
            Some(outcome) => Known::Done(outcome.clone()),
            None if Some(call.serial) < session.lowest_awaited => Known::Forgotten,
            None => Known::New,
        }
    }
}

impl Session {
    fn remember(&mut self, call: &Call, outcome: Outcome) {
        if self.lowest_awaited < Some(call.lowest_awaited) {
            self.lowest_awaited = Some(call.lowest_awaited);
            self.outcomes.retain(|serial, _| *serial >= call.lowest_awaited);
        }
        self.outcomes.insert(call.serial, outcome);
    }
}
