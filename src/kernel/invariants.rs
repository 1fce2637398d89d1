//! The kernel's own invariants. Debug builds and the profile `checked` assert them, so each run of a test checks the simulator too.
//!
//! A failure here is a mistake of Pessimist, and never one of a protocol or a scenario.

use crate::environment::Environment;
use crate::network::links::LinkState;
use crate::rules::in_force::Setting;
use crate::world::World;
use pessimist_node::{Fault, Node, NodeId, SimTime, fault_links};

impl<N: Node> World<N> {
    /// Asserts that the target of a fault, which has just begun or ended, agrees with the faults in force.
    pub(crate) fn assert_target_agrees(&self, fault: &Fault) {
        if !cfg!(debug_assertions) {
            return;
        }

        if let Some(node) = fault.node() {
            self.assert_process_agrees(node);
        }
        if fault_links(fault).is_some() {
            self.environment.assert_links_agree();
        }
    }

    fn assert_process_agrees(&self, node: NodeId) {
        let process = &self.processes[node.index()];
        let name = self.cluster().name(node);
        let is_in_force = |setting: Setting| self.environment.in_force.at(setting, node).next().is_some();

        assert_eq!(
            process.paused,
            is_in_force(Setting::Paused),
            "{name} must be paused just while a pause is in force"
        );

        if process.state.is_some() {
            assert!(!is_in_force(Setting::Down), "{name} runs although a crash is in force");
        } else {
            assert!(!process.paused, "{name} is both down and paused");
            assert!(process.timers.set().is_empty(), "{name} is down, but has a timer");
            assert!(process.waiting.is_empty() && process.inbox.is_empty(), "{name} is down, but events wait for it");
        }
    }

    /// Asserts that a handler of this node may run now.
    #[inline]
    pub(crate) fn assert_is_awake(&self, node: NodeId) {
        debug_assert!(!self.is_paused(node), "a handler of {} runs during a pause", self.cluster().name(node));
    }

    /// Asserts that time does not go back to reach the next event.
    #[inline]
    pub(crate) fn assert_is_not_past(&self, next: SimTime) {
        debug_assert!(next >= self.now(), "an event is due at {next:?}, but it is {:?} already", self.now());
    }
}

impl Environment {
    /// Computes the state of all links afresh, and compares it with the state that the kernel has updated fault by fault.
    fn assert_links_agree(&self) {
        let mut expected = (*self.links).clone();
        expected.change_all(|link| *link = LinkState { last_arrival: link.last_arrival, ..LinkState::default() });

        for setting in [Setting::Cut, Setting::Held, Setting::Loss, Setting::Lag] {
            for entry in self.in_force.of(setting) {
                let links = fault_links(&entry.fault).expect("these settings belong to links");
                for &(from, to) in links.iter() {
                    expected.get_mut(self.wiring.index(from, to)).apply(&entry.fault);
                }
            }
        }

        assert_eq!(*self.links, expected, "the links must agree with the faults in force");
    }
}

#[cfg(all(test, debug_assertions))]
mod tests {
    use crate::plan::Plan;
    use crate::world::World;
    use pessimist_node::{Cluster, Ctx, Fault, Links, Node, NodeId, SimTime, node_value};

    node_value! {
        struct Idle;
    }

    impl Node for Idle {
        type Config = ();
        type Msg = ();
        type Timer = ();
        type Disk = ();

        fn boot(_: &mut Ctx<Self>, (): &(), (): &()) -> Self {
            Idle
        }

        fn on_message(&mut self, _: &mut Ctx<Self>, _: NodeId, (): ()) {}
    }

    /// Returns a world whose two nodes have not booted yet.
    fn world() -> (World<Idle>, NodeId, NodeId) {
        let cluster = Cluster::new([("node", vec!["a", "b"])]).unwrap();
        let (a, b) = (cluster.find("a").unwrap(), cluster.find("b").unwrap());
        (World::new(Plan::new(cluster), ()), a, b)
    }

    #[test]
    #[should_panic = "a must be paused just while a pause is in force"]
    fn a_pause_without_a_fault_is_noticed() {
        let (mut world, a, _) = world();
        world.run(&mut ());
        world.processes[a.index()].paused = true;
        world.inject_fault(Fault::Wipe(a), None, false, &mut ());
    }

    #[test]
    #[should_panic = "the links must agree with the faults in force"]
    fn a_cut_without_a_fault_is_noticed() {
        let (mut world, a, b) = world();
        world.environment.links.get_mut(0).is_cut = true;
        world.inject_fault(Fault::Hold(Links { pairs: vec![(a, b)], carrier: None }), None, false, &mut ());
    }

    #[test]
    #[should_panic = "already"]
    fn an_event_in_the_past_is_noticed() {
        let (mut world, ..) = world();
        world.environment.now = SimTime(1);
        world.step(&mut ());
    }
}
