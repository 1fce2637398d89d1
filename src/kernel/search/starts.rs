//! The states in which a search starts: all nodes have just booted.
//!
//! If `boot` calls `choose`, a node has several first boots, and each combination of them is a start. There can be millions, so they
//! have numbers, and each is built when a search asks for it.

use super::bounds::{Bounds, Network, Tally};
use super::expand::{Expander, Machines};
use super::machine::Machine;
use super::space::{Arrivals, Print, Successors};
use super::tables::{Branch, Code, Id, Kind, Tables};
use crate::World;
use pessimist_node::{BootChoices, Node, NodeId, Observation, Sink, SortedSet, Watcher, starts_late};

/// One outcome of a node's first boot.
#[derive(Clone, Debug)]
pub struct Boot {
    pub machine: Id,
    pub sends: Vec<Id>,
    seen: Vec<Observation>,
    answers: Vec<u32>,
}

impl<N: Node, W: Watcher> Machines<N, W> {
    /// Runs the first boot of each node with all its choices. After a flaw, the space has no start.
    pub(super) fn find_boots(&mut self) {
        // The first pass fills the shared tables, so that the second one gets numbers which every worker can use.
        let (_, own) = self.with_own_tables(|expander| expander.first_boots());
        self.tables.take_in(own);
        if !self.tables.common.flaws.is_empty() {
            return self.tables.common.flaws.iter_mut().for_each(|flaw| flaw.rename_event("its start"));
        }
        self.boots = self.with_own_tables(|expander| expander.first_boots()).0;

        let ((mut state, print, marks), own) = self.with_own_tables(|expander| expander.start(0));
        let is_ordered = self.bounds.network == Network::Ordered;
        self.tables.take_in(own).apply(&mut state, self.nodes(), is_ordered);
        self.first = (state, print, marks);
    }

    fn with_own_tables<R>(&self, work: impl FnOnce(&mut Expander<'_, N, W>) -> R) -> (R, Tables<N, W>) {
        let (mut own, mut next) = (Tables::default(), Successors::default());
        let desk = self.desk_with(&mut own);
        let result = work(&mut Expander { space: self, desk, arrivals: Arrivals::UNKNOWN, next: &mut next });
        (result, own)
    }

    /// Returns the choices that the nodes make in the first boots of the scenario's own run.
    pub(super) fn choices_of_run(&self) -> BootChoices {
        let cluster = &self.plan.cluster;
        let mut world = World::<N>::new(self.plan.clone(), self.config.clone());

        // The first steps of a run are the boots, in the order of the nodes.
        let boot = |node: NodeId| {
            world.progress.chosen = Some(Vec::new());
            world.step(&mut (&mut () as &mut dyn Sink<N>));
            (node, world.progress.chosen.take().unwrap_or_default())
        };
        cluster.ids().filter(|node| !starts_late(cluster, *node)).map(boot).collect()
    }

    /// Returns the number of starts, or `u64::MAX` if there are more.
    pub(super) fn count_starts(&self) -> u64 {
        self.boots.iter().fold(1, |count, boots| count.saturating_mul(boots.len() as u64))
    }

    /// Returns the boot of each node in the start with this number. The number has one digit for each node, the lowest for the first.
    pub(super) fn boots_in(&self, mut start: u64) -> Vec<(NodeId, &Boot)> {
        let mut chosen = Vec::new();
        for (node, boots) in self.plan.cluster.ids().zip(&self.boots) {
            let count = boots.len() as u64;
            chosen.push((node, &boots[(start % count) as usize]));
            start /= count;
        }
        chosen
    }

    /// Returns the choices that lead to the start with this number.
    pub(super) fn choices_in(&self, start: u64) -> BootChoices {
        let choosing = self.boots_in(start).into_iter().filter(|(_, boot)| !boot.answers.is_empty());
        choosing.map(|(node, boot)| (node, boot.answers.clone())).collect()
    }
}

impl<N: Node, W: Watcher> Expander<'_, N, W> {
    /// Returns the different outcomes of each node's first boot.
    fn first_boots(&mut self) -> Vec<Vec<Boot>> {
        // The check of symmetry compares the boots of nodes, so all machines must be known before the first one boots.
        let space = self.space;
        let blank = Machine::blank(N::blank_disk(&space.config));
        let machines: Vec<(NodeId, Id)> =
            space.plan.cluster.ids().map(|node| (node, self.keep(node, &blank))).collect();

        machines.into_iter().map(|(node, blank)| self.boots_of(node, blank)).collect()
    }

    fn boots_of(&mut self, node: NodeId, blank: Id) -> Vec<Boot> {
        if starts_late(&self.space.plan.cluster, node) {
            return vec![Boot { machine: blank, sends: Vec::new(), seen: Vec::new(), answers: Vec::new() }];
        }

        let outcomes = self.outcomes(blank, Code::new(Kind::Restart, 0));
        let (mut boots, mut known) = (Vec::new(), SortedSet::new());
        for &Branch { machine, sends, seen, answers } in self.desk.branches(outcomes) {
            let (sends, answers) = (self.desk.numbers(sends).to_vec(), self.desk.numbers(answers).to_vec());
            if self.space.only_choices.iter().any(|(other, only)| *other == node && *only != answers) {
                continue;
            }

            // Choices can lead to the same outcome. For example, the duration of a timer is no part of a state.
            if known.insert((machine, sends.clone(), seen)) {
                let seen = seen.map_or(Vec::new(), |sight| self.desk.sight(sight).seen.to_vec());
                boots.push(Boot { machine, sends, seen, answers });
            }
        }
        boots
    }

    /// Returns the start with this number, its fingerprint, and the marks that the watcher sets during the boots.
    pub(super) fn start(&mut self, number: u64) -> (Vec<Id>, Print, u64) {
        let space = self.space;
        let boots = space.boots_in(number);

        let (mut watcher, mut marks) = (space.watcher.clone(), 0);
        for (node, boot) in &boots {
            marks = boot.seen.iter().fold(marks, |marks, seen| marks | watcher.see(*node, seen));
        }
        for (node, _) in &boots {
            marks |= watcher.settle(*node);
        }

        let Bounds { drops, duplicates, crashes, timeouts, ticks, .. } = space.bounds;
        let left = [drops, duplicates, crashes, timeouts, ticks];
        let tally = Tally { left, clients: vec![(0, false); space.clients.len()] };

        self.next.words = vec![self.desk.keep_tally(tally), self.desk.keep_watcher(watcher)];
        self.next.words.extend(boots.iter().map(|(_, boot)| boot.machine));
        for message in boots.iter().flat_map(|(_, boot)| &boot.sends) {
            self.fly(0, 0, *message);
        }

        let state = std::mem::take(&mut self.next.words);
        let print = self.print(&state, None);
        (state, print, marks)
    }
}
