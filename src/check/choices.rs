//! The choices that textbooks leave open in the definitions of properties, as `help properties` prints them.

use crate::Property::{self, *};

const BROADCASTS: &[Property] =
    &[FifoDelivery, CausalDelivery, TotalOrder, Integrity, BroadcastValidity, ReliableDelivery, UniformAgreement];
const SESSIONS: &[Property] = &[ReadYourWrites, MonotonicReads, MonotonicWrites, WritesFollowReads];
const ISOLATION: &[Property] =
    &[ReadUncommitted, ReadCommitted, SnapshotIsolated, Serializable, StrictlySerializable];

/// Each choice, with the properties that it concerns.
pub const CHOICES: &[(&[Property], &str)] = &[
    (
        &[ElectionSafety, LeaderAppendOnly, SinglePrimary],
        "A node leads until it crashes, or declares that it follows or stands. A paused node still leads. Each group is judged alone.",
    ),
    (&[LogMatching], "All logs are compared that any node has had at any time."),
    (
        &[LeaderCompleteness],
        "An entry is committed once its leader declares it. A leader's log counts as it was at the election.",
    ),
    (&[StateMachineSafety], "After a boot, a node applies again from the start or from its snapshot."),
    (
        &[AcksDurable],
        "The leader of the last term must have each write at the end. If nobody leads, the most up-to-date log must. Without a log, a \
        majority is enough, too. If nodes tie, each must have it. A crashed node has what is on its disk.",
    ),
    (
        &[Linearizable, SequentiallyConsistent, CausallyConsistent],
        "Keys begin without a value. A call without an answer may take effect at any later time, or never.",
    ),
    (
        SESSIONS,
        "A write is older than another if it was acknowledged or read before the other began. Only a read that is certainly behind \
        counts. The values of a key must differ.",
    ),
    (
        &[MonotonicWrites, WritesFollowReads],
        "Within a key, a list or a replica must show the wrong order. Across keys, a client must see the later write and then miss the \
        earlier one, which a replica lacked too. It does not matter whether that write is late or lost.",
    ),
    (
        &[Convergence],
        "Messages on their way are no excuse. Replicas that declare Applied must have applied the same operations. For \"same \
        updates, same state\", see StrongConvergence.",
    ),
    (&[WritesKept], "One node that holds the value at the end is enough, even a crashed one."),
    (
        &[NoResurrection],
        "The newer write must be acknowledged. Values that a node finds at a boot do not count. A node that \
        is no owner of the key starts afresh when it holds nothing.",
    ),
    (
        BROADCASTS,
        "Each broadcast is a message, even if its value repeats. Deliveries survive a restart, but not Wipe. After a restart a node may \
        make each once more, and its broadcasts depend on nothing from before. For an exact verdict, declare Recovered at the boot, \
        with the number of deliveries that the node remembers as index, and 0 as term. Index 0 means that it begins anew.",
    ),
    (
        &[FifoDelivery, CausalDelivery],
        "If a sender repeats a value that it may have forgotten at a restart, the place of that value is not judged.",
    ),
    (
        &[TotalOrder],
        "Nodes that crash count too. Gaps are allowed. A value that its sender has broadcast again is not compared.",
    ),
    (
        &[BroadcastValidity, ReliableDelivery, UniformAgreement],
        "A node is correct if it never crashes. It has until the end of the run.",
    ),
    (&[Agreement], "Nodes that crash count too, and so do two decisions of one node."),
    (&[MutualExclusion], "A node holds a lock until it releases it or crashes, even if its lease has expired."),
    (&[FencingOrder], "A write has the last token that its client acquired before the write ended."),
    (&[ClockCondition, StrongClockCondition], "The events of a node are ordered across its restarts."),
    (&[ClockError], "The true time is that of the simulation, which has no leap seconds."),
    (
        ISOLATION,
        "Keys may begin with any values, and the verdict names them. A transaction without an answer may have committed.",
    ),
    (&[OffsetsInOrder], "Offsets begin at 0 and have no gaps. All consumers of a log count as one group."),
];
