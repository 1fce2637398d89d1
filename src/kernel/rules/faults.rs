//! Faults: the actions that plan them, and how rules and people in the debugger cause and end them.
//!
//! The operations of clients are in [`workload`](super::workload).

use super::triggers::{Aspect, RuleState};
use crate::environment::{ControlAction, Environment};
use crate::network::links::LinkState;
use crate::plan::rules::may_mean;
use crate::plan::{Action, LinkSelector, NodeSelector, Pattern, RuleId};
use crate::process::{Standing, Waiting};
use crate::random::draw::{Draw, derive_key, subject};
use crate::random::law::chosen;
use crate::world::{Job, World};
use pessimist_node::{
    ClockChange, DiskMode, EventId, Fault, Kinds, Links, LossReason, Node, NodeId, SimSpan, Sink, What, fault_links,
    fault_message, names_timer,
};
use rand::RngExt;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeAction {
    Crash,
    Restart,
    Pause,
    Resume,
    /// The node needs this time for each message.
    Slow(SimSpan),
    /// The node's timers of this kind fire now.
    Expire(String),
    /// The behaviour of the node's disk changes.
    Disk(DiskMode),
    Wipe,
    Clock(ClockChange),
}

impl NodeAction {
    pub(crate) fn fault(&self, node: NodeId) -> Fault {
        match self {
            NodeAction::Crash => Fault::Crash(node),
            NodeAction::Restart => Fault::Restart(node),
            NodeAction::Pause => Fault::Pause(node),
            NodeAction::Resume => Fault::Resume(node),
            NodeAction::Slow(span) => Fault::Slow(node, *span),
            NodeAction::Expire(kind) => Fault::Expire(node, kind.clone()),
            NodeAction::Disk(mode) => Fault::Disk(node, *mode),
            NodeAction::Wipe => Fault::Wipe(node),
            NodeAction::Clock(change) => Fault::Clock(node, *change),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinkAction {
    /// The links carry no messages.
    Cut,
    /// The links work again, whichever faults have cut them.
    Heal,
    /// The links lose this number of messages per million.
    Loss(u32),
    /// The links delay each message by this additional time.
    Lag(SimSpan),
    Hold,
    /// The links deliver the messages that they hold.
    Release,
}

impl LinkAction {
    pub(crate) fn fault(&self, links: Links) -> Fault {
        match self {
            LinkAction::Cut => Fault::Cut(links),
            LinkAction::Heal => Fault::Heal(links),
            LinkAction::Loss(ppm) => Fault::Loss(links, Some(*ppm)),
            LinkAction::Lag(span) => Fault::Lag(links, *span),
            LinkAction::Hold => Fault::Hold(links),
            LinkAction::Release => Fault::Release(links),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MessageAction {
    Drop,
    /// The message is delayed by this additional time.
    Delay(SimSpan),
    /// The message arrives this long after it was sent, even if the link would have lost it.
    Arrive(SimSpan),
    Duplicate,
}

impl MessageAction {
    pub(crate) fn fault(&self, from: NodeId, to: NodeId) -> Fault {
        match self {
            MessageAction::Drop => Fault::Drop(from, to),
            MessageAction::Delay(span) => Fault::Delay(from, to, *span),
            MessageAction::Arrive(span) => Fault::Arrive(from, to, *span),
            MessageAction::Duplicate => Fault::Duplicate(from, to),
        }
    }
}

pub fn causes(action: &Action, fault: &Fault) -> bool {
    match action {
        Action::Node(action, selector) => {
            fault.node().is_some_and(|node| action.fault(node) == *fault) && may_mean(selector, fault.node())
        }
        Action::Link(action, _) => fault_links(fault).is_some_and(|links| action.fault(links.clone()) == *fault),
        Action::Message(action) => fault_message(fault).is_some_and(|(from, to)| action.fault(from, to) == *fault),
        Action::OneOf(menu) => menu.iter().any(|(_, action)| causes(action, fault)),
        Action::Mark => *fault == Fault::Mark,
        Action::Operation { .. } | Action::Ask(_) => false,
    }
}

/// Returns whether an action is a fault, and not a repair. `node` is any node: the answer is the same for all.
pub fn breaks(action: &Action, node: NodeId) -> bool {
    match action {
        // An author uses an expiring timer to steer a run. Nothing goes wrong by it.
        Action::Node(NodeAction::Expire(_), _) => false,
        Action::Node(action, _) => !action.fault(node).mends(),
        Action::Link(action, _) => !action.fault(Vec::new().into()).mends(),
        Action::Message(_) => true,
        Action::OneOf(menu) => menu.iter().any(|(_, action)| breaks(action, node)),
        Action::Operation { .. } | Action::Ask(_) | Action::Mark => false,
    }
}

/// Returns whether an action can be undone when its duration is over.
pub fn can_end(action: &Action) -> bool {
    match action {
        Action::Node(action, _) => match action {
            NodeAction::Crash | NodeAction::Pause | NodeAction::Slow(_) | NodeAction::Disk(_) => true,
            NodeAction::Clock(change) => *change != ClockChange::Thaw,
            NodeAction::Restart | NodeAction::Resume | NodeAction::Expire(_) | NodeAction::Wipe => false,
        },
        Action::Link(action, _) => match action {
            LinkAction::Cut | LinkAction::Loss(_) | LinkAction::Lag(_) | LinkAction::Hold => true,
            LinkAction::Heal | LinkAction::Release => false,
        },
        Action::OneOf(menu) => menu.iter().all(|(_, action)| can_end(action)),
        Action::Mark => true,
        Action::Message(_) | Action::Operation { .. } | Action::Ask(_) => false,
    }
}

/// Returns whether a fault ends what an action began.
pub fn undoes(action: &Action, fault: &Fault) -> bool {
    match action {
        Action::Node(action, selector) => {
            let is_end = matches!(
                (action, fault),
                (NodeAction::Crash, Fault::Restart(_))
                    | (NodeAction::Pause, Fault::Resume(_))
                    | (NodeAction::Slow(_), Fault::Slow(..))
                    | (NodeAction::Disk(_), Fault::Disk(_, DiskMode::Loses | DiskMode::Keeps | DiskMode::Tears))
                    | (NodeAction::Clock(ClockChange::Rate(_)), Fault::Clock(_, ClockChange::Rate(_)))
                    | (NodeAction::Clock(ClockChange::Freeze), Fault::Clock(_, ClockChange::Thaw))
                    | (NodeAction::Clock(ClockChange::Step(_)), Fault::Clock(_, ClockChange::Step(_)))
            );
            is_end && may_mean(selector, fault.node())
        }
        Action::Link(action, _) => matches!(
            (action, fault),
            (LinkAction::Cut, Fault::Heal(_))
                | (LinkAction::Hold, Fault::Release(_))
                | (LinkAction::Loss(_), Fault::Loss(..))
                | (LinkAction::Lag(_), Fault::Lag(..))
        ),
        Action::OneOf(menu) => menu.iter().any(|(_, action)| undoes(action, fault)),
        _ => false,
    }
}

/// The way in which the action of a rule is undone after its time.
#[derive(Clone, Debug)]
pub enum Ending {
    Fault(Fault),
    /// One cut is removed from each of these links.
    Uncut(Links),
}

impl Environment {
    /// Returns the fault of a rule, or `None` if there is no node or link for it. `standing` returns whether a node is down or paused.
    pub fn fault(&mut self, rule: RuleId, standing: &dyn Fn(NodeId) -> Standing) -> Option<Fault> {
        let plan = self.plan.clone();
        let mut action = &plan.rules[rule].action;
        if let Action::OneOf(menu) = action {
            action = chosen(menu, &mut self.rule_draw(rule, Aspect::Menu)).unwrap_or(action);
        }
        match action {
            Action::Node(action, selector) => self.node_fault(rule, action, selector, standing),
            Action::Link(action, selector) => self.link_fault(rule, action, selector),
            Action::Mark => Some(Fault::Mark),
            Action::Ask(_) | Action::Message(_) | Action::OneOf(_) | Action::Operation { .. } => None,
        }
    }

    fn node_fault(
        &mut self,
        rule: RuleId,
        action: &NodeAction,
        selector: &NodeSelector,
        standing: &dyn Fn(NodeId) -> Standing,
    ) -> Option<Fault> {
        let node = self.select_able(rule, selector, &|node| {
            let Standing { is_down, is_paused } = standing(node);
            match action {
                NodeAction::Restart => is_down,
                NodeAction::Resume => is_paused,
                NodeAction::Disk(_) | NodeAction::Wipe => true,
                _ => !(is_down || is_paused),
            }
        })?;
        let is_down = standing(node).is_down;
        match action {
            NodeAction::Crash if is_down => None,
            NodeAction::Restart if !is_down => None,
            _ => Some(action.fault(node)),
        }
    }

    fn link_fault(&mut self, rule: RuleId, action: &LinkAction, selector: &LinkSelector) -> Option<Fault> {
        let mut links = self.select_links(rule, selector)?;
        if links.is_empty() {
            return None;
        }
        if *action == LinkAction::Heal && links.carrier.is_some() {
            self.take_cuts(&mut links, u16::MAX);
        }
        Some(action.fault(links))
    }

    /// Schedules the end of a rule's fault, if the rule limits its duration. Call it before the fault happens.
    fn schedule_end(&mut self, rule: RuleId, fault: &Fault) {
        let plan = self.plan.clone();
        if let Some(law) = &plan.rules[rule].lasting
            && let Some(ending) = self.ending(fault)
        {
            let end = self.now + law.draw(&mut self.rule_draw(rule, Aspect::Lasting));
            self.agenda.add(end, ControlAction::End(rule, Box::new(ending)));
        }
    }

    /// Removes one cut from each of these links. If they belong to a cable or site, removes up to `most` cuts, but not more than that
    /// cable or site has. Keeps in `links` only those that work again, because other faults may still cut the rest.
    fn take_cuts(&mut self, links: &mut Links, most: u16) {
        let cuts = match &links.carrier {
            None => 1,
            Some(carrier) => {
                let left = self.cut_carriers.entry(carrier.clone()).or_insert(0);
                let taken = most.min(*left);
                *left -= taken;
                taken
            }
        };
        links.pairs.retain(|&(from, to)| {
            let state = &mut self.links[self.wiring.index(from, to)];
            state.cuts = state.cuts.saturating_sub(cuts);
            state.cuts == 0
        });
    }

    /// Applies a fault to links. Returns the links that may work again after it.
    fn change_links<'a>(&mut self, fault: &'a Fault) -> Option<&'a Links> {
        match fault {
            Fault::Cut(links) => {
                if let Some(carrier) = &links.carrier {
                    *self.cut_carriers.entry(carrier.clone()).or_insert(0) += 1;
                }
                self.each_link(links, &|state| state.cuts += 1);
            }
            Fault::Heal(links) => {
                let nodes = self.plan.cluster.len();
                if links.len() == nodes * (nodes - 1) {
                    self.cut_carriers.clear();
                }
                self.each_link(links, &|state| state.cuts = 0);
                return Some(links);
            }
            Fault::Loss(links, ppm) => self.each_link(links, &|state| state.loss_ppm = *ppm),
            Fault::Lag(links, span) => self.each_link(links, &|state| state.lag = *span),
            Fault::Hold(links) => self.each_link(links, &|state| state.holds = true),
            Fault::Release(links) => {
                self.each_link(links, &|state| state.holds = false);
                return Some(links);
            }
            _ => {}
        }
        None
    }

    fn each_link(&mut self, links: &[(NodeId, NodeId)], change: &dyn Fn(&mut LinkState)) {
        for &(from, to) in links {
            change(&mut self.links[self.wiring.index(from, to)]);
        }
    }

    /// Returns the way to undo a fault that has not happened yet, or `None` if it cannot be undone.
    fn ending(&self, fault: &Fault) -> Option<Ending> {
        let undo = match fault {
            Fault::Crash(node) => Fault::Restart(*node),
            Fault::Pause(node) => Fault::Resume(*node),
            Fault::Slow(node, _) => Fault::Slow(*node, self.plan.service.get(node).copied().unwrap_or_default()),
            Fault::Cut(links) => return Some(Ending::Uncut(links.clone())),
            Fault::Loss(links, _) => Fault::Loss(links.clone(), None),
            Fault::Lag(links, _) => Fault::Lag(links.clone(), SimSpan::ZERO),
            Fault::Hold(links) => Fault::Release(links.clone()),
            Fault::Disk(node, _) => Fault::Disk(*node, self.plan.disks.get(node).unwrap_or(&self.plan.disk).mode),
            Fault::Clock(node, ClockChange::Rate(_)) => {
                let planned = self.plan.clocks.get(node).map_or(0, |clock| clock.rate_ppb);
                Fault::Clock(*node, ClockChange::Rate(planned))
            }
            Fault::Clock(node, ClockChange::Freeze) => Fault::Clock(*node, ClockChange::Thaw),
            Fault::Clock(node, ClockChange::Step(ns)) => Fault::Clock(*node, ClockChange::Step(ns.saturating_neg())),
            Fault::Mark => Fault::Mark,
            _ => return None,
        };
        Some(Ending::Fault(undo))
    }
}

/// Returns what has become of a rule so far.
pub fn rule_state<N: Node>(world: &World<N>, rule: RuleId) -> RuleState {
    world.environment.rules[rule]
}

impl<N: Node> World<N> {
    /// Applies a rule: clients receive operations, people are asked a question, or a fault happens.
    pub(crate) fn apply_rule<S: Sink<N>>(&mut self, rule: RuleId, sink: &mut S) {
        let plan = self.environment.plan.clone();
        let action = &plan.rules[rule].action;
        if let Some(asker) = action.asker() {
            for client in self.environment.askers(rule, asker) {
                let number = self.environment.count_asked(rule, client);
                self.ask(rule, client, number, sink);
            }
        } else if let Action::Ask(number) = action {
            if sink.watches() {
                sink.moment(*number, self.environment.now, EventId(self.events));
            }
        } else {
            let World { environment, processes, .. } = self;
            let Some(fault) = environment.fault(rule, &|node| processes[node.index()].standing()) else {
                environment.rules[rule].missed.get_or_insert(environment.now);
                return;
            };
            environment.schedule_end(rule, &fault);
            let hit = fault.node();
            self.inject_fault(fault, plan.rules[rule].name(), false, sink);
            self.environment.fired(rule, hit);
        }
    }

    /// Gives a client its next operation of a rule.
    pub(crate) fn ask<S: Sink<N>>(&mut self, rule: RuleId, client: NodeId, number: u32, sink: &mut S) {
        if let Some(operation) = self.environment.next_operation(rule, client, number) {
            self.operate(client, operation, Some(rule), sink);
        }
    }

    /// Undoes the action of a rule after its time.
    pub(crate) fn end_rule<S: Sink<N>>(&mut self, rule: RuleId, ending: Ending, sink: &mut S) {
        let plan = self.environment.plan.clone();
        let fault = match ending {
            Ending::Fault(fault) => fault,
            Ending::Uncut(mut links) => {
                self.environment.take_cuts(&mut links, 1);
                Fault::Heal(links)
            }
        };
        self.inject_fault(fault, plan.rules[rule].name(), true, sink);
        self.environment.wake(self.environment.rules[rule].hit, &|pattern| *pattern == Pattern::Ended(rule));
    }

    /// Causes a fault or a repair. Rules use this, and people in the debugger.
    pub fn inject_fault<S: Sink<N>>(&mut self, fault: Fault, label: Option<&str>, ends: bool, sink: &mut S) {
        let cause = self.emit(fault.node(), None, What::Fault { fault: &fault, label, ends }, sink);
        match fault {
            Fault::Crash(node) => self.crash(node, cause, sink),
            Fault::Restart(node) => self.boot(node, Some(cause), sink),
            Fault::Pause(node) => self.processes[node.index()].paused = true,
            Fault::Resume(node) => self.resume_process(node),
            Fault::Slow(node, span) => self.processes[node.index()].service = span,
            Fault::Expire(node, kind) => self.expire(node, &kind, sink),
            Fault::Wipe(node) => self.processes[node.index()].disk.storage.wipe(N::blank_disk(&self.config)),
            Fault::Disk(node, mode) => self.change_disk(node, mode),
            Fault::Clock(node, change) => {
                if self.processes[node.index()].clock.change(change, self.environment.now) {
                    self.reschedule_timers(node);
                }
            }
            fault => {
                if let Some(links) = self.environment.change_links(&fault) {
                    self.let_go(links);
                }
            }
        }
    }

    fn crash<S: Sink<N>>(&mut self, node: NodeId, cause: EventId, sink: &mut S) {
        let key = derive_key(self.environment.plan.seed, "torn", &[self.environment.plan.cluster.name(node)]);
        let now = self.environment.now.0;
        let process = &mut self.processes[node.index()];
        process.state = None;
        process.paused = false;
        process.timers.clear();
        process.disk.crash(|possible| Draw::new(subject(key, &now), 0).random_range(possible));
        let waiting = std::mem::take(&mut process.waiting).into_iter().filter_map(|waiting| match waiting {
            Waiting::Message(envelope) => Some(envelope),
            _ => None,
        });
        let unread: Vec<_> = waiting.chain(std::mem::take(&mut process.inbox)).collect();
        if sink.watches() {
            sink.state(cause, node, None);
        }
        for envelope in unread {
            self.lose(envelope, LossReason::Down, sink);
        }
        self.environment.leaders.remove(&node);
        if self.environment.leader.is_some_and(|(_, leader)| leader == node) {
            self.environment.leader = None;
        }
    }

    fn resume_process(&mut self, node: NodeId) {
        let process = &mut self.processes[node.index()];
        process.paused = false;
        for waiting in std::mem::take(&mut process.waiting) {
            self.queue.add(self.environment.now, Job::Waited(node, Box::new(waiting)));
        }
        self.serve_next(node);
    }

    /// Fires the node's timers of this kind now. If the node is paused, they fire when it continues.
    fn expire<S: Sink<N>>(&mut self, node: NodeId, kind: &str, sink: &mut S) {
        let process = &mut self.processes[node.index()];
        for (slot, _) in process.timers.set() {
            let process = &mut self.processes[node.index()];
            let timer = process.timers.get_mut(slot);
            if timer.due.is_none() || !names_timer(kind, timer.timer.kind()) {
                continue;
            }
            if process.paused {
                process.waiting.push_back(Waiting::Timer(slot));
            } else {
                self.fire_timer(node, slot, sink);
            }
        }
    }

    /// Changes the behaviour of a disk. If the disk was full and is not any more, its waiting syncs end now.
    fn change_disk(&mut self, node: NodeId, mode: DiskMode) {
        let disk = &mut self.processes[node.index()].disk;
        let was_full = std::mem::replace(&mut disk.mode, mode) == DiskMode::Full;
        if was_full && mode != DiskMode::Full {
            for token in disk.storage.syncs.iter().map(|sync| sync.id.token).collect::<Vec<_>>() {
                self.queue.add(self.environment.now, Job::SyncDone(node, token));
            }
        }
    }
}
