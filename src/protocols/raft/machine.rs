//! The replicated state machine: a key-value store that executes each client command once (§8).

use super::log::{Action, Call, Command};
use super::members::{Configuration, MEMBERS};
use crate::store::{DONE, Store};
use pessimist_node::{Cluster, Datum, Key, NodeId, OperationId, Outcome, SortedMap, node_value};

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

    /// Applies a committed command. Returns the outcome for its client, if the client needs one.
    pub fn apply(&mut self, command: &Command, cluster: &Cluster) -> Option<Outcome> {
        match command.action() {
            Action::NoOp(_) => None,
            Action::Call(call) => self.execute_once(call, |values| values.execute(&call.op)),
            Action::Transfer(call) => self.execute_once(call, |_| DONE),
            // In the joint phase, the change is only half done.
            Action::Configuration(Configuration { former: Some(_), .. }, _) => None,
            // The members are stored even if the client has given up on its request, because every server uses them.
            Action::Configuration(Configuration { members, former: None }, call) => {
                let names = members.iter().map(|member| Datum::Text(cluster.name(*member).into()));
                self.values.put(&Key::from(MEMBERS), Datum::List(names.collect()));
                self.execute_once(call, |_| DONE)
            }
        }
    }

    /// Executes a client's call, unless it was executed before. Returns the outcome, if the client still needs it.
    fn execute_once(&mut self, call: &Call, execute: impl FnOnce(&mut Store) -> Outcome) -> Option<Outcome> {
        match self.known(call) {
            Known::Done(outcome) => Some(outcome),
            Known::Forgotten => None,
            Known::New => {
                let outcome = execute(&mut self.values);
                self.sessions.entry(call.client).or_default().remember(call, outcome.clone());
                Some(outcome)
            }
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
