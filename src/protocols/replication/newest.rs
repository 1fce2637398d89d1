//! A quick test for whether a write can be in a log already.

use pessimist_node::{NodeId, OperationId, SortedMap, node_value};

node_value! {
    /// The newest operation of each client in a log. A server searches its log only for operations that are not newer.
    ///
    /// It cannot rely on a client to mark its repetitions: the network can double the first request, or deliver it after the second.
    #[derive(Default)]
    pub struct Newest(SortedMap<NodeId, OperationId>);
}

impl Newest {
    pub fn add(&mut self, client: NodeId, operation: OperationId) {
        if !self.may_contain(client, operation) {
            self.0.insert(client, operation);
        }
    }

    pub fn may_contain(&self, client: NodeId, operation: OperationId) -> bool {
        self.0.get(&client) >= Some(&operation)
    }
}
