//! The part of a world that does not depend on the protocol: the time, the links and the planned actions.
//!
//! It is separate from [`World`](super::World) so that it is compiled only once, and not for each protocol.

use crate::clocks::discipline::Tick;
use crate::network::links::{LinkState, Wiring};
use crate::network::pairs::PairTable;
use crate::plan::{Plan, RuleId};
use crate::queue::Queue;
use crate::random::pool::Pool;
use crate::rules::calm::CalmSettings;
use crate::rules::faults::{Ending, Occurrence};
use crate::rules::in_force::InForce;
use crate::rules::triggers::{Asking, Firing, RuleState, Watch};
use pessimist_node::{CopyOnWrite, Log, NodeId, SimTime, SortedMap, starts_late};
use std::sync::Arc;

/// The state of a world that does not depend on the protocol, at one point of a run.
#[derive(Clone, Debug)]
pub struct Environment {
    pub plan: Arc<Plan>,
    pub wiring: Arc<Wiring>,
    pub watch: Arc<Watch>,
    pub now: SimTime,
    pub agenda: Queue<ControlAction>,
    /// Number of clock maintenance tasks in the agenda that repeat for ever: see [`Tick::goes_on`].
    pub upkeep: usize,
    pub links: CopyOnWrite<PairTable<LinkState>>,
    pub in_force: InForce,
    /// The faults that rules have caused so far, and their ends.
    pub occurrences: Log<Occurrence>,
    pub rules: Vec<RuleState>,
    /// The rule from which each operation came.
    pub operations: Log<u32>,
    /// The progress of each client with the operations of each rule.
    pub asking: SortedMap<(RuleId, NodeId), Asking>,
    /// The repeating rules that a hunt has stopped.
    pub stopped_rules: Vec<RuleId>,
    /// The calm end that the run has begun, if any.
    pub calm_end: Option<CalmSettings>,
    /// The current keys of each rule whose keys are retired by use.
    pub pools: SortedMap<RuleId, Pool>,
    /// The last fresh number for each key.
    pub fresh: SortedMap<Arc<str>, i64>,
    /// The node that became leader last in the highest term, with that term.
    pub leader: Option<(u64, NodeId)>,
    /// The nodes that lead, each with its term.
    pub leaders: SortedMap<NodeId, u64>,
    /// The faults that are due, and wait for a leader.
    pub waiting_for_role: Vec<Firing>,
}

/// A planned action on the world, which the nodes do not cause themselves. It happens before all other events of the same time.
#[derive(Clone, Debug)]
pub enum ControlAction {
    Boot(NodeId),
    Apply(Firing),
    /// The duration of a fault is over.
    End(Box<Ending>),
    /// A gap of a repeating rule has passed.
    Again(RuleId),
    /// A client has its next turn in its separate loop.
    Turn(RuleId, NodeId, u32),
    Clock(NodeId, Tick),
    /// The time [`Plan::calm_from`] has come. A mark is recorded, so a run that falls quiet earlier lasts until then.
    PassPlannedEnd,
}

impl Environment {
    /// Returns the state before the first event, with a planned boot of every node that is not late.
    pub fn new(plan: Arc<Plan>) -> Self {
        let nodes = plan.cluster.len();
        let mut agenda = Queue::new();
        plan.cluster
            .ids()
            .filter(|id| !starts_late(&plan.cluster, *id))
            .for_each(|id| agenda.add(SimTime::ZERO, ControlAction::Boot(id)));
        Environment {
            wiring: Arc::new(Wiring::new(&plan)),
            watch: Arc::new(Watch::new(&plan)),
            now: SimTime::ZERO,
            agenda,
            upkeep: 0,
            links: PairTable::new(nodes).into(),
            in_force: InForce::default(),
            occurrences: Log::new(),
            rules: vec![RuleState::default(); plan.rules.len()],
            operations: Log::new(),
            asking: SortedMap::new(),
            stopped_rules: Vec::new(),
            calm_end: None,
            pools: SortedMap::new(),
            fresh: SortedMap::new(),
            leader: None,
            leaders: SortedMap::new(),
            waiting_for_role: Vec::new(),
            plan,
        }
    }
}
