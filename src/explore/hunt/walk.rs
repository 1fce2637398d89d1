//! A walk continues a run for some dozen steps. Mostly after a step of a rare kind, it makes a [move](super::style): it holds messages,
//! causes a fault, or changes the [filter](super::filter). It also lets old messages arrive. All probabilities are our choice.
//!
//! Time passes as in any run, and no timer fires early. So clocks and leases work, and each walk is the run of some scenario.

use super::archive::{Archive, Visits};
use super::filter::Filter;
use super::model::{FaultKind, Model, is_ordered, servers};
use super::position::Position;
use super::shapes::is_of_step;
use super::style::{Move, Style, draw_index};
use super::workload::Entries;
use super::{Draws, Tuning};
use pessimist_node::{NodeId, SimSpan, SimTime, SortedMap};
use pessimist_scenario::{Arrival, Stepped, mix};
use rand::RngExt;
use rand::seq::IndexedRandom;
use rand_chacha::rand_core::SeedableRng;
use std::collections::VecDeque;

/// Maximum number of messages of one kind that can arrive again.
const MOST_COPIES: usize = 12;

/// The part of a run's time in which its states are kept, in percent. Too little can happen after a later one.
const EARLY: u64 = 75;

/// Maximum of the estimated memory for the states that one walk keeps, in bytes.
const MOST_BYTES: u64 = 4 << 20;

/// The number of wanted shapes with which a state is always kept. With fewer it only has a chance, because copies are costly.
const SHAPES_FOR_A_COPY: usize = 6;

pub struct Walk {
    pub position: Position,
    pub visits: Visits,
    pub events: u64,
    /// The number of its events after which it stops the workload's writes, if it does.
    pub workload_end: Option<u64>,
    /// Whether it collects states for the archive.
    is_guided: bool,
    steps_left: u32,
    /// The number of its last steps that are calm, so that hidden damage shows.
    calm_steps: u32,
    draws: Draws,
    style: Style,
    filter: Filter,
    move_due: Option<Move>,
    /// The percentage of a step's messages that are held, by the step's time and node.
    held_steps: SortedMap<(SimTime, NodeId), u32>,
    /// The probability that an old message arrives after a step of a rare kind, in percent.
    releases: u32,
    /// The number of old messages that are to arrive next.
    releases_due: u32,
    /// Whether an ordered link may hold messages that the filter no longer blocks.
    has_backlog: bool,
    servers: Vec<NodeId>,
    /// Whether it is a [rest](super::calm_ends), which makes no move.
    is_resting: bool,
}

impl Walk {
    /// Begins a walk. It often keeps the filter that has led to its position.
    pub fn new(position: Position, steps: u32, is_guided: bool, tuning: Tuning, mut draws: Draws) -> Walk {
        let style = Style::new(is_guided, tuning, &mut draws);
        let filter = position.notes.filter.filter(|_| draws.random_ratio(2, 3));
        Walk {
            visits: Visits::default(),
            events: 0,
            workload_end: None,
            is_guided,
            steps_left: steps,
            calm_steps: if draws.random() { steps / 4 } else { 0 },
            style,
            filter: filter.unwrap_or_else(|| Filter::new(position.notes.actor, &mut draws)),
            move_due: (position.events > 0 && draws.random_ratio(2, 3)).then(|| style.choose(draws.random())),
            held_steps: SortedMap::new(),
            releases: [0, 0, 10, 50][draws.random_range(0..4)],
            releases_due: 0,
            has_backlog: true,
            servers: servers(position.run.plan()).collect(),
            is_resting: false,
            position,
            draws,
        }
    }

    /// Begins a rest. Its steps count from the arrival of the last held message.
    pub fn resting(position: Position, steps: u32) -> Walk {
        Walk { is_resting: true, ..Walk::new(position, steps, false, Tuning::STANDARD, Draws::seed_from_u64(0)) }
    }

    /// Takes one step. Returns false if the walk is over.
    pub fn advance(&mut self, model: &Model, archive: &Archive) -> bool {
        if self.is_resting {
            return self.rest();
        }

        if self.workload_end.is_some_and(|events| self.events >= events) && self.position.can_move() {
            self.workload_end = None;
            self.position.end_workload(Entries::Writing);
        }
        if self.position.can_move()
            && let Some(next) = self.move_due.take()
        {
            self.make_move(next, model);
        }
        if self.position.can_move() {
            self.release(model, self.position.is_over());
        }
        if self.steps_left == 0 || self.position.is_over() || self.position.is_full() {
            return false;
        }
        if self.position.run.next_arrival().is_some_and(|message| self.holds(message, model)) {
            return true;
        }
        let Some(step) = self.position.run.step() else { return false };
        self.learn(step, archive);
        self.steps_left > 0
    }

    fn rest(&mut self) -> bool {
        let position = &mut self.position;
        if position.can_move() && !position.notes.held.is_empty() {
            position.release(0);
        }
        if position.is_over() {
            return false;
        }

        // On an ordered link, a new message waits behind the held ones.
        if let Some(message) = position.run.next_arrival()
            && position.first_on_link(&message).is_some()
        {
            position.hold(message);
            return true;
        }

        let Some(step) = position.run.step() else { return false };
        self.events += u64::from(step.events);
        self.steps_left -= u32::from(position.notes.held.is_empty());
        self.steps_left > 0
    }

    /// Decides about the next arrival. Returns whether it is held.
    fn holds(&mut self, message: Arrival, model: &Model) -> bool {
        let step = self.held_steps.get(&(message.sent, message.from));
        let is_blocked = step.is_some_and(|percent| self.draws.random_ratio(*percent, 100)) || self.blocks(&message);
        if is_blocked && (self.filter.loses || !model.has_late_messages) && self.position.lose(message, model) {
            return false;
        }
        if is_blocked && model.has_late_messages || self.position.first_on_link(&message).is_some() {
            self.position.hold(message);
            return true;
        }
        if !model.duplicates.is_empty() && self.draws.random_ratio(self.filter.duplicates, 100) {
            let copies = self.position.notes.copies.iter().filter(|copy| copy.kind_hash == message.kind_hash).count();
            self.position.duplicate(message, model, copies < MOST_COPIES && self.draws.random_ratio(2, 3));
        }
        false
    }

    fn blocks(&self, message: &Arrival) -> bool {
        let is_between_servers = || self.servers.contains(&message.from) && self.servers.contains(&message.to);
        if is_between_servers() {
            self.filter.blocks(message)
        } else {
            self.filter.mutes_clients || self.filter.hits_clients && self.filter.blocks(message)
        }
    }

    fn learn(&mut self, step: Stepped, archive: &Archive) {
        let Position { run, notes, events } = &mut self.position;
        self.events += u64::from(step.events);
        *events += step.events;
        let released = notes.released.take();
        let Some(node) = step.node else { return };
        notes.actor = node;
        let is_server = self.servers.contains(&node);
        let may_have_changed = is_server && !step.is_passive;
        let changes =
            if may_have_changed && self.is_guided { notes.history.update(&**run, node, archive.salt) } else { 0 };
        let kind = mix(step.kind, changes);
        self.visits.steps.push(kind);
        if changes != 0 {
            let shapes = notes.history.new_shapes(&**run, node, kind, released);
            self.visit(shapes, archive);
        }
        self.react(kind, archive.commonness(kind) * if is_server { 1 } else { 4 });
    }

    /// Notes shapes, and keeps a copy of the state if the archive wants one.
    fn visit(&mut self, mut shapes: Vec<usize>, archive: &Archive) {
        self.visits.shapes.extend(&shapes);
        let now = self.position.run.now();
        shapes.retain(|shape| archive.wants(*shape));
        let is_early = now.0 / EARLY < self.position.run.plan().until.0 / 100;
        let has_room = self.visits.states.len() as u64 * self.position.estimated_bytes() < MOST_BYTES;
        let is_worth_a_copy = shapes.iter().any(|shape| is_of_step(*shape))
            || self.draws.random_range(0..SHAPES_FOR_A_COPY) < shapes.len();
        if is_worth_a_copy && is_early && has_room {
            self.position.notes.filter = Some(self.filter);
            self.visits.states.push((self.position.fork(), shapes));
        }
    }

    /// Decides what follows a step of this kind.
    fn react(&mut self, kind: u64, commonness: u32) {
        self.steps_left -= 1;
        self.releases_due += u32::from(self.draws.random_ratio(self.releases, 100 + commonness));
        if self.steps_left > self.calm_steps {
            self.move_due = self.style.reaction(kind, commonness, &mut self.draws).or(self.move_due);
        } else if self.steps_left == self.calm_steps {
            self.set_filter(self.filter.opened());
            self.releases_due += self.draws.random_range(0..4);
        }
    }

    fn make_move(&mut self, next: Move, model: &Model) {
        let actor = self.position.notes.actor;
        let any = *self.servers.choose(&mut self.draws).unwrap_or(&actor);
        let node = if self.draws.random_ratio(90, 100) && self.servers.contains(&actor) { actor } else { any };
        if let Move::Hold | Move::LastWords = next {
            let percent = if self.draws.random() { 100 } else { 50 };
            self.held_steps.entry((self.position.run.now(), actor)).or_insert(percent);
        }
        let filter = match next {
            Move::Hold => return,
            Move::Fault => return self.cause_fault(node, model),
            Move::LastWords => {
                self.cause_fault(node, model);
                // With an open filter, the node can recover before its messages arrive.
                if self.draws.random() { self.filter.opened() } else { self.filter }
            }
            Move::Silence => self.filter.silencing(node, &mut self.draws),
            Move::Filter => Filter::new(any, &mut self.draws),
        };
        self.set_filter(filter);
    }

    fn set_filter(&mut self, filter: Filter) {
        self.filter = filter;
        self.has_backlog = true;
    }

    /// Causes a random fault, at this node if its kind allows that.
    fn cause_fault(&mut self, node: NodeId, model: &Model) {
        let has_all_kinds =
            self.position.notes.has_all_kinds || self.position.run.has_read_clock() || !model.has_late_messages;
        // Nothing else has the effect of a crash, so it is the most frequent.
        let weight = |fault: &FaultKind| match fault {
            _ if fault.is_about_time() => u32::from(has_all_kinds),
            _ if fault.is_crash() && fault.form_at(node).is_some() => 20,
            _ if fault.is_crash() => 6,
            _ => 1,
        };
        let weights: Vec<u32> = model.faults.iter().map(weight).collect();
        let Some(kind) = draw_index(&weights, &mut self.draws) else { return };

        let fault = &model.faults[kind];
        let form = fault.form_at(node).unwrap_or_else(|| self.draws.random_range(0..fault.forms.len()));
        let lasting = fault.lasting.as_ref().map(|law| {
            let drawn = law.draw(&mut self.draws).0.min(self.position.run.plan().until.0);
            let halvings = match fault {
                _ if fault.is_crash() && self.style.restarts_at_once => 12,
                _ if fault.is_outage() && self.draws.random() => self.draws.random_range(1..=10),
                _ => 0,
            };
            SimSpan::micros(((drawn >> halvings) / 1000).max(1))
        });
        self.position.cause(model, (kind, form), lasting);
    }

    /// Lets an old message arrive, if one is due. `is_idle` tells that nothing else is left to happen.
    fn release(&mut self, model: &Model, is_idle: bool) {
        if self.has_backlog
            && model.has_ordered_links
            && let Some(index) = self.backlog()
        {
            return self.position.release(index);
        }
        self.has_backlog = false;
        let notes = &self.position.notes;
        if self.releases_due == 0 && !is_idle {
            return;
        }
        self.releases_due = self.releases_due.saturating_sub(1);
        if !notes.copies.is_empty() && (notes.held.is_empty() || self.draws.random_ratio(1, 3)) {
            let index = choose_old(&notes.copies, notes.actor, &mut self.draws);
            self.position.repeat(index, model);
        } else if !notes.held.is_empty() {
            let index = choose_old(&notes.held, notes.actor, &mut self.draws);
            self.has_backlog = is_ordered(self.position.run.plan(), &notes.held[index]);
            self.position.release(index);
        }
    }

    /// Returns the index of a held message that keeps an ordered link closed, although the filter no longer blocks it.
    fn backlog(&self) -> Option<usize> {
        let held = &self.position.notes.held;
        (0..held.len())
            .find(|index| !self.blocks(&held[*index]) && self.position.first_on_link(&held[*index]) == Some(*index))
    }
}

/// Returns the index of a random message, often one for this node. Each kind has the same chance, or heartbeats would hide all others.
fn choose_old(messages: &VecDeque<Arrival>, node: NodeId, draws: &mut Draws) -> usize {
    let is_for_node = draws.random_ratio(50, 100) && messages.iter().any(|message| message.to == node);
    let candidates = messages.iter().enumerate().filter(|(_, message)| !is_for_node || message.to == node);
    let salt = draws.random();
    let kind = candidates.clone().map(|(_, message)| message.kind_hash).min_by_key(|kind| mix(salt, *kind));
    let indexes: Vec<usize> =
        candidates.filter(|(_, message)| Some(message.kind_hash) == kind).map(|(index, _)| index).collect();
    let is_latest = draws.random_ratio(40, 100);
    *if is_latest { indexes.last() } else { indexes.choose(draws) }.expect("there is a message")
}
