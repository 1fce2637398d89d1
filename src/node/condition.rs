//! Conditions that a protocol states as functions of all its nodes.

use crate::{Cluster, Node, NodeId, SortedMap};
use std::sync::Arc;

/// The whole system at one moment, which no node can see.
#[non_exhaustive]
pub struct GlobalState<'a, N: Node> {
    /// The names and groups of all nodes.
    pub cluster: &'a Cluster,
    /// The running nodes, by name.
    pub nodes: SortedMap<&'a str, &'a N>,
    /// The messages that were sent, and have neither arrived nor been lost. They are sorted by sender, receiver and content.
    pub in_flight: Vec<MessageInFlight<'a, N::Msg>>,
}

/// A message in a [`GlobalState`].
#[non_exhaustive]
pub struct MessageInFlight<'a, M> {
    /// Its sender.
    pub from: NodeId,
    /// Its receiver.
    pub to: NodeId,
    /// Its content.
    pub message: &'a M,
}

/// A condition that scenarios can name, as in `Always("money_is_conserved")`. [`Node::conditions`] lists them.
#[derive(Clone)]
#[non_exhaustive]
pub struct ConditionFunction<N: Node> {
    /// Its name in scenarios.
    pub name: &'static str,
    /// Whether it looks at messages. Otherwise it gets none, and is called less often.
    #[doc(hidden)]
    pub reads_messages: bool,
    /// The words in its code, if they are known. A chart follows the fields and messages with these names.
    #[doc(hidden)]
    pub words: Arc<[String]>,
    #[doc(hidden)]
    pub function: Arc<Function<N>>,
}

type Function<N> = dyn Fn(&GlobalState<'_, N>) -> FunctionResult + Send + Sync;

/// The result of a [`ConditionFunction`] in one state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FunctionResult {
    /// The condition holds.
    True,
    /// It does not. The text has the words of the assertion, if there was one.
    False(String),
    /// The function has a mistake, which this text describes.
    Failed(String),
}

impl<N: Node> ConditionFunction<N> {
    /// Creates a condition. It is false if the function returns false or panics, so `assert!` can give the failure its words.
    pub fn new(name: &'static str, holds: impl Fn(&GlobalState<'_, N>) -> bool + Send + Sync + 'static) -> Self {
        Self::from_function(name, move |state| match holds(state) {
            true => FunctionResult::True,
            false => FunctionResult::False(String::new()),
        })
    }

    #[doc(hidden)]
    pub fn from_function(
        name: &'static str,
        function: impl Fn(&GlobalState<'_, N>) -> FunctionResult + Send + Sync + 'static,
    ) -> Self {
        ConditionFunction { name, reads_messages: true, words: Arc::default(), function: Arc::new(function) }
    }
}

impl<'a, N: Node> GlobalState<'a, N> {
    /// Collects the running nodes. `messages` have their senders and receivers, and can be in any order.
    #[doc(hidden)]
    pub fn new(
        cluster: &'a Cluster,
        state_of: impl Fn(NodeId) -> Option<&'a N>,
        mut messages: Vec<(NodeId, NodeId, &'a N::Msg)>,
    ) -> Self {
        messages.sort_unstable();
        GlobalState {
            cluster,
            nodes: cluster.ids().filter_map(|node| Some((cluster.name(node), state_of(node)?))).collect(),
            in_flight: messages
                .into_iter()
                .map(|(from, to, message)| MessageInFlight { from, to, message })
                .collect(),
        }
    }
}
