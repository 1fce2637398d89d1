//! The network: sites and cables, links, and the way of a message from its sender to its receiver.

pub mod delivery;
pub mod links;
pub mod overdue;
pub mod pairs;
pub mod steering;
pub mod topology;
