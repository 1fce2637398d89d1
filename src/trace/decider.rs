//! The kinds of event that decide whether a promise is broken.
//!
//! The table of properties names them for each promise, and explanations find them in a trace. Those two crates do not know each
//! other, so the list is here.

/// A kind of event that the explanation of a violation must contain, besides the events that the checker blames.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decider {
    /// The sender's delivery of the earlier message, which makes the later one depend on it, and the copy that was overtaken.
    Dependency,
    /// The fate of a broadcast on its way to a node that never delivers it.
    Undelivered,
    /// The deliveries of two messages at two nodes.
    Orders,
    /// The retry, the timeout or the network's copy that made a node do the same work again.
    Repetition,
    /// The last place that an acknowledged operation reached without having its effect.
    DeadEnd,
    /// The answers that a leader counted as votes, if the declared votes are no majority.
    Votes,
    /// A node that has logged a committed entry and votes for a leader without it, and the loss of its copy.
    Overlap,
    /// The events in which two nodes logged different entries at one index.
    Entries,
    /// The message that would have brought the news of a new leader to the old one.
    UnheardLeader,
    /// A node that supports both of two conflicting events, with a crash or a change of its clock in between.
    Witness,
    /// The timer that ended the first holder's lease at the node that had granted it.
    Expiry,
    /// The acquisitions of the tokens of two writes.
    Tokens,
    /// A node's promise to commit, and the crash in which it can forget the promise.
    Promise,
    /// The servers' answers to the call that shows the violation, and the write that had not reached them.
    Answer,
    /// The moments at which the calls of a contradiction took effect or were answered.
    Calls,
    /// The event in which a node dropped a write, and the write that replaced it.
    Loss,
    /// The last values of two replicas that differ, and the message that one of them missed.
    LastValues,
    /// The old copy from which a value comes back.
    OldCopy,
    /// The write whose client had seen the other value.
    Seen,
    /// The removal of a change's author, and the moments at which nodes learned of it.
    Removal,
    /// The last change of the clocks that gave the timestamps.
    ClockChange,
    /// The end of the earlier operation, and the beginning of the later one.
    RealTimeOrder,
    /// The messages that cross the cut of a snapshot.
    Crossing,
}
