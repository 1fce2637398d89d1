//! How rules and people in the debugger cause and end faults. The operations of clients are in [`workload`](super::workload).
//!
//! The event of an end says what is true of the fault's target afterwards. If a pause ends while another one is in force, the event is
//! `Pause` again, not `Resume`. The end of a fault of links names only the links of which its words are true.

use super::actions::{LinkAction, NodeAction, can_end};
use super::in_force::{NEVER, Setting, has_same_carrier, is_repair};
use super::triggers::{Aspect, Firing, RuleState};
use crate::clocks::drift::starting_clock;
use crate::environment::{ControlAction, Environment};
use crate::network::links::LinkState;
use crate::plan::{Action, LinkSelector, NodeSelector, Pattern, RuleId};
use crate::process::Standing;
use crate::random::law::chosen;
use crate::world::World;
use pessimist_node::{
    ClockChange, EventId, Fault, Links, Node, NodeId, SimSpan, SimTime, Sink, SortedSet, What, fault_links,
};

/// A fault that a rule has caused, or its end.
#[derive(Clone, Copy, Debug)]
pub struct Occurrence {
    pub event: EventId,
    pub rule: RuleId,
    /// The duration that the rule has given to the fault; `None` if it has none, or if this is an end.
    pub lasting: Option<SimSpan>,
}

/// The planned end of a fault.
#[derive(Clone, Debug)]
pub struct Ending {
    pub rule: RuleId,
    pub begun: EventId,
    fault: Fault,
}

impl<N: Node> World<N> {
    /// Returns what has become of a rule so far.
    pub fn rule_state(&self, rule: RuleId) -> RuleState {
        self.environment.rules[rule]
    }

    /// Returns the faults that rules have caused so far, and their ends, in the order of the run.
    pub fn occurrences(&self) -> impl Iterator<Item = Occurrence> {
        self.environment.occurrences.iter().copied()
    }

    /// Applies a rule: clients receive operations, people are asked a question, or a fault happens.
    pub(crate) fn apply_rule<S: Sink<N>>(&mut self, firing: Firing, sink: &mut S) {
        if self.environment.is_silenced(firing.rule) {
            return;
        }

        let plan = self.environment.plan.clone();
        let rule = firing.rule;
        let action = &plan.rules[rule].action;

        if let Some(asker) = action.asker() {
            for client in self.environment.askers(firing, asker) {
                let number = self.environment.count_asked(rule, client);
                self.ask(rule, client, number, sink);
            }
        } else if let Action::Ask(number) = action {
            if sink.watches() {
                sink.moment(*number, self.environment.now, EventId(self.events));
            }
        } else {
            self.begin_fault(firing, sink);
        }
    }

    /// Gives a client its next operation of a rule.
    pub(crate) fn ask<S: Sink<N>>(&mut self, rule: RuleId, client: NodeId, number: u32, sink: &mut S) {
        if let Some(operation) = self.environment.next_operation(rule, client, number) {
            self.operate(client, operation, Some(rule), sink);
        }
    }

    /// Causes a fault without a duration, or a repair.
    pub fn inject_fault<S: Sink<N>>(&mut self, fault: Fault, label: Option<&str>, ends: bool, sink: &mut S) {
        self.environment.in_force.apply(&fault, EventId(self.events), NEVER);
        self.carry_out(&fault, label, ends, sink);
    }

    fn begin_fault<S: Sink<N>>(&mut self, firing: Firing, sink: &mut S) {
        let (rule, event) = (firing.rule, EventId(self.events));
        let World { environment, processes, .. } = self;
        let drawn = environment.rules[rule].drawn;

        let Some((fault, lasting)) = environment.draw_fault(firing, &|node| processes[node.index()].standing())
        else {
            environment.rules[rule].missed.get_or_insert(environment.now);
            if environment.must_wait_for_role(rule) {
                // With the same draws, `OneOf` chooses the same fault again.
                environment.rules[rule].drawn = drawn;
                environment.rules[rule].has_waited = true;
                environment.waiting_for_role.push(firing);
            }
            return;
        };

        let is_idle = self.is_idle(&fault);
        self.environment.begin(Occurrence { event, rule, lasting }, &fault, is_idle);

        let plan = self.environment.plan.clone();
        self.carry_out(&fault, plan.rules[rule].name(), false, sink);
        self.environment.fired(rule, fault.node());
    }

    /// Ends a fault after its duration. Other faults of its target stay in force.
    pub(crate) fn end_fault<S: Sink<N>>(&mut self, Ending { rule, begun, fault }: Ending, sink: &mut S) {
        let plan = self.environment.plan.clone();
        self.environment.in_force.end(begun);
        self.environment.occurrences.push(Occurrence { event: EventId(self.events), rule, lasting: None });

        let afterwards = self.environment.state_after(&fault);
        self.carry_out(&afterwards, plan.rules[rule].name(), true, sink);
        self.environment.wake(fault.node(), &|pattern| *pattern == Pattern::Ended(rule));
    }

    /// Returns whether a fault or a repair that is about to happen has nothing to act on.
    fn is_idle(&self, fault: &Fault) -> bool {
        match fault {
            // A node that starts late is down without a fault.
            Fault::Restart(node) => self.node(*node).is_some(),
            Fault::Pause(node) => self.node(*node).is_none(),
            Fault::Expire(node, kind) => self.timers_of_kind(*node, kind).is_empty(),
            _ => is_repair(fault) && !self.environment.in_force.needs(fault),
        }
    }

    /// Reports a change of the faults in force, and makes the world agree with them.
    fn carry_out<S: Sink<N>>(&mut self, fault: &Fault, label: Option<&str>, ends: bool, sink: &mut S) {
        let cause = self.emit(fault.node(), None, What::Fault { fault, label, ends }, sink);
        match *fault {
            Fault::Crash(node) => self.crash(node, cause, sink),
            Fault::Restart(node) => self.boot(node, Some(cause), sink),
            Fault::Pause(node) => self.pause(node),
            Fault::Resume(node) => self.resume_process(node),
            Fault::Slow(node, span) => self.processes[node.index()].service = span,
            Fault::Expire(node, ref kind) => self.expire(node, kind, sink),
            Fault::Wipe(node) => {
                let disk = &mut self.processes[node.index()].disk;
                disk.storage.wipe(N::blank_disk(&self.config));
                disk.was_wiped = true;
            }
            Fault::Disk(node, mode) => self.change_disk(node, mode),
            Fault::Clock(node, change) => {
                if self.processes[node.index()].clock.change(change, self.environment.now) {
                    self.reschedule_timers(node);
                }
            }
            Fault::Cut(_) | Fault::Hold(_) | Fault::Loss(..) | Fault::Lag(..) => self.environment.update_links(fault),
            Fault::Heal(_) | Fault::Release(_) => {
                self.environment.update_links(fault);
                self.let_go();
            }
            Fault::Drop(..) | Fault::Delay(..) | Fault::Arrive(..) | Fault::Duplicate(..) | Fault::Mark => {}
        }
        self.assert_target_agrees(fault);
    }
}

impl Environment {
    /// Returns the fault of a rule and its duration, or `None` if there is no node or link for it. `standing` returns whether a node is
    /// down or paused.
    fn draw_fault(
        &mut self,
        firing: Firing,
        standing: &dyn Fn(NodeId) -> Standing,
    ) -> Option<(Fault, Option<SimSpan>)> {
        let plan = self.plan.clone();
        let rule = firing.rule;
        let mut action = &plan.rules[rule].action;
        if let Action::OneOf(menu) = action {
            action = chosen(menu, &mut self.rule_draw(rule, Aspect::Menu)).unwrap_or(action);
        }

        let fault = match action {
            Action::Node(action, selector) => self.node_fault(firing, action, selector, standing)?,
            Action::Link(action, selector) => self.link_fault(firing, action, selector)?,
            Action::Mark => Fault::Mark,
            Action::Ask(_) | Action::Message(_) | Action::OneOf(_) | Action::Operation { .. } => return None,
        };

        let drawn = self.rules[rule].drawn;
        let law = plan.rules[rule].lasting.as_ref().filter(|_| can_end(action));
        let lasting = law.map(|law| law.draw(&mut self.rule_draw(rule, Aspect::Lasting)));

        // A node that is down can crash again only if that keeps it down for longer. A crash that does not happen uses up no draw.
        if let Fault::Crash(node) = fault
            && standing(node).is_down
            && self.end_after(lasting) <= self.down_until(node)
        {
            self.rules[rule].drawn = drawn;
            return None;
        }
        Some((fault, lasting))
    }

    fn end_after(&self, lasting: Option<SimSpan>) -> SimTime {
        lasting.map_or(NEVER, |span| self.now + span)
    }

    /// Returns the time at which a node that is down restarts by itself. A node that starts late never does.
    fn down_until(&self, node: NodeId) -> SimTime {
        self.in_force.at(Setting::Down, node).map(|crash| crash.until).max().unwrap_or(NEVER)
    }

    fn node_fault(
        &mut self,
        firing: Firing,
        action: &NodeAction,
        selector: &NodeSelector,
        standing: &dyn Fn(NodeId) -> Standing,
    ) -> Option<Fault> {
        let node = self.select_able(firing, selector, &|node| {
            let Standing { is_down, is_paused } = standing(node);
            match action {
                NodeAction::Restart => is_down,
                NodeAction::Resume => is_paused,
                NodeAction::Disk(_) | NodeAction::Wipe => true,
                _ => !(is_down || is_paused),
            }
        })?;

        let is_running_already = *action == NodeAction::Restart && !standing(node).is_down;
        (!is_running_already).then(|| action.fault(node))
    }

    fn link_fault(&mut self, firing: Firing, action: &LinkAction, selector: &LinkSelector) -> Option<Fault> {
        let mut links = self.select_links(firing, selector).filter(|links| !links.is_empty())?;

        // The repair of a cable or site ends only its own cuts.
        if *action == LinkAction::Heal && links.carrier.is_some() {
            let cuts = self.in_force.of(Setting::Cut).filter_map(|cut| fault_links(&cut.fault));
            let others = cuts.filter(|cut| !has_same_carrier(cut, &links));
            let still_cut: SortedSet<(NodeId, NodeId)> = others.flat_map(|cut| cut.iter().copied()).collect();
            links.pairs.retain(|pair| !still_cut.contains(pair));
        }
        Some(action.fault(links))
    }

    /// Puts the fault of a rule in force, unless it is idle, and schedules its end.
    fn begin(&mut self, occurrence: Occurrence, fault: &Fault, is_idle: bool) {
        let Occurrence { event, rule, lasting } = occurrence;
        let until = self.end_after(lasting);
        self.occurrences.push(occurrence);

        if is_idle {
            self.rules[rule].missed.get_or_insert(self.now);
            self.rules[rule].idle += 1;
        } else {
            self.in_force.apply(fault, event, until);
        }

        if lasting.is_some() {
            let ending = Ending { rule, begun: event, fault: fault.clone() };
            self.agenda.add(until, ControlAction::End(Box::new(ending)));
        }
    }

    /// Returns the event for the end of a fault that is no longer in force: the state of its target now.
    fn state_after(&mut self, ended: &Fault) -> Fault {
        if let Some(links) = fault_links(ended) {
            self.update_links(ended);
            return self.links_after(ended, links);
        }

        let target = Setting::from_fault(ended).zip(ended.node());
        if let Some(latest) = target.and_then(|(setting, node)| self.in_force.at(setting, node).next_back()) {
            return latest.fault.clone();
        }

        let plan = &self.plan;
        match *ended {
            Fault::Crash(node) => Fault::Restart(node),
            Fault::Pause(node) => Fault::Resume(node),
            Fault::Slow(node, _) => Fault::Slow(node, plan.service.get(&node).copied().unwrap_or_default()),
            Fault::Disk(node, _) => Fault::Disk(node, plan.disks.get(&node).unwrap_or(&plan.disk).mode),
            Fault::Clock(node, ClockChange::Rate(_)) => {
                Fault::Clock(node, ClockChange::Rate(starting_clock(plan, node).rate_ppb))
            }
            Fault::Clock(node, ClockChange::Freeze) => Fault::Clock(node, ClockChange::Thaw),
            Fault::Clock(node, ClockChange::Step(ns)) => Fault::Clock(node, ClockChange::Step(ns.saturating_neg())),
            _ => Fault::Mark,
        }
    }

    /// Returns the event for the end of a fault of links. If their losses or lags now differ, it names the links with the smallest.
    fn links_after(&self, ended: &Fault, links: &Links) -> Fault {
        let state = |&(from, to): &(NodeId, NodeId)| self.links.get(self.wiring.index(from, to));
        let only = |is_named: &dyn Fn(LinkState) -> bool| Links {
            pairs: links.iter().copied().filter(|pair| is_named(state(pair))).collect(),
            carrier: links.carrier.clone(),
        };

        match ended {
            Fault::Cut(_) => Fault::Heal(only(&|link| !link.is_cut)),
            Fault::Hold(_) => Fault::Release(only(&|link| !link.holds)),
            Fault::Loss(..) => {
                let least = links.iter().map(|pair| state(pair).loss_ppm).min().flatten();
                Fault::Loss(only(&|link| link.loss_ppm == least), least)
            }
            _ => {
                let least = links.iter().map(|pair| state(pair).lag).min().unwrap_or_default();
                Fault::Lag(only(&|link| link.lag == least), least)
            }
        }
    }

    /// Computes a setting from the faults in force, for the links of a fault that has begun or ended.
    fn update_links(&mut self, changed: &Fault) {
        let (Some(setting), Some(links)) = (Setting::from_fault(changed), fault_links(changed)) else { return };
        let states = &mut *self.links;

        for &(from, to) in links.iter() {
            states.get_mut(self.wiring.index(from, to)).reset(setting);
        }

        // Later faults overwrite earlier ones.
        for entry in self.in_force.of(setting) {
            for &(from, to) in fault_links(&entry.fault).into_iter().flat_map(|links| links.iter()) {
                states.get_mut(self.wiring.index(from, to)).apply(&entry.fault);
            }
        }
    }
}
