//! Keeps a script within the model of its scenario: [its faults](super::super::model), ordered links, the number of nodes that are down, and [durations](super::durations).
//!
//! A script has no step for a loss. So on an ordered link, a message that another one overtakes counts as lost.

use super::super::control::{NOISE, without_settings};
use super::super::failure::recorded;
use super::super::tree;
use super::Case;
use pessimist_kernel::{Act, Choice, Cue, MessageSelector, Order, Plan, ScheduleStep};
use pessimist_node::{EventId, NodeId, SortedMap, SortedSet};
use pessimist_scenario::syntax::Node;
use pessimist_scenario::{Scenario, Session};
use pessimist_trace::{EventKind, Lines};

/// Returns the fields of a scenario that matter in a script.
pub fn stage_of(scenario: &Scenario) -> Node {
    // The network also decides which server is the nearest.
    let needs_network = has_ordered_links(&scenario.plan) || scenario.tree.field("contacts").is_some();
    let more: &[&str] = if needs_network { &["hunt", "network", "contacts"] } else { &["hunt"] };
    without_settings(&tree::only(&scenario.tree, &[tree::KEPT, more].concat()), &NOISE)
}

fn has_ordered_links(plan: &Plan) -> bool {
    plan.links.values().chain([&plan.link]).any(|link| link.order == Order::Fifo)
}

/// A message on an ordered link that has not arrived.
struct Sent {
    event: EventId,
    kind: &'static str,
    /// Whether it may be missing even on a reliable link: its receiver was down, or it is a copy.
    is_excused: bool,
    is_overtaken: bool,
}

impl Case<'_> {
    pub(super) fn is_within_limits(&self) -> bool {
        if self.reason.may_rely_on_time && self.depends_on_time() {
            return false;
        }

        if !self.reason.knows_correct() && self.leaves_work_unfinished() {
            return false;
        }

        let cluster = &self.scenario().plan.cluster;
        let mut down = SortedSet::new();
        let has_enough_nodes = |most: u32| {
            self.steps.iter().all(|step| {
                follow_crashes(&mut down, step);
                cluster
                    .groups()
                    .iter()
                    .all(|group| group.members.iter().filter(|it| down.contains(*it)).count() <= most as usize)
            })
        };
        self.reason.down.is_none_or(has_enough_nodes)
            && self.steps_with_losses().is_some()
            && self.has_possible_faults()
    }

    /// Returns whether the scenario could cause each crash and each duplicate.
    fn has_possible_faults(&self) -> bool {
        let is_fault = |cue: &Cue| matches!(cue.act, Act::Crash(..) | Act::Deliver(_, true));
        let Some(model) = self.reason.model.as_ref().filter(|_| self.script.cues.iter().any(is_fault)) else {
            return true;
        };
        let plan = &self.scenario().plan;
        let Some(run) = recorded(&*self.runner().replanned(self.scheduled(plan)), plan.seed) else { return false };

        let is_possible = |cue: &Cue| match &cue.act {
            Act::Deliver(it, true) => model.can_duplicate(run.session.trace(), (it.from, it.to), &it.kind),
            _ => true,
        };
        self.script.cues.iter().all(is_possible) && model.allows(&run, true)
    }

    /// Returns whether a property that also demands progress is violated without the last step. A correct protocol would then fail
    /// too, because a schedule gives it no time to finish.
    fn leaves_work_unfinished(&self) -> bool {
        let Some(property) = self.reason.sought.property().filter(|it| it.is_liveness()) else { return false };
        let mut script = self.script.clone();
        script.cues.pop();

        let earlier = self.runner().scripts().rehearse(self.scenario().plan.seed, &script);
        earlier.is_ok_and(|(judged, _)| judged.judge.violation(property).is_some())
    }

    /// Returns the case with a step for each message that an ordered link has lost.
    pub fn with_losses(self) -> Self {
        Case { steps: self.steps_with_losses().expect("each case is within its limits"), ..self }
    }

    /// Returns `None` if an ordered link reorders messages, or loses one although it cannot.
    fn steps_with_losses(&self) -> Option<Vec<ScheduleStep>> {
        let plan = &self.scenario().plan;
        if !has_ordered_links(plan) {
            return Some(self.steps.clone());
        }
        let mut run =
            self.runner().replanned(self.scheduled(plan)).open(plan.seed, Lines::None, &mut |_, _| true).ok()?;
        let trace = run.session.trace().clone();
        let mut sends = trace.ids().filter(|id| trace.record(*id).kind() == EventKind::Send).peekable();
        let mut links: SortedMap<(NodeId, NodeId), Vec<Sent>> = SortedMap::new();
        let mut down = SortedSet::new();
        let mut steps = Vec::new();
        for (step, millis) in self.steps.iter().zip(1..) {
            // Step n of a schedule happens after n milliseconds.
            while let Some(send) = sends.next_if(|id| trace.record(*id).time().0 < millis * 1_000_000) {
                let link = (trace.node(send)?, trace.peer(send)?);
                if plan.links.get(&link).unwrap_or(&plan.link).order == Order::Fifo {
                    links.entry(link).or_default().push(Sent {
                        event: send,
                        kind: trace.name(send),
                        is_excused: self.reason.loses
                            && self.reason.model.as_ref().is_none_or(|it| it.can_lose(&trace, send)),
                        is_overtaken: false,
                    });
                }
            }
            for (_, waiting) in links.iter_mut().filter(|((_, to), _)| down.contains(to)) {
                waiting.iter_mut().for_each(|sent| sent.is_excused = true);
            }
            follow_crashes(&mut down, step);

            let mut step = step.clone();
            let stays = matches!(step.choice, Choice::Duplicate(_));
            if let Choice::Deliver(message) | Choice::Duplicate(message) = &mut step.choice
                && let Some(waiting) = links.get_mut(&(message.from, message.to))
            {
                steps.extend(losses_before(message, stays, waiting, &mut *run.session)?);
                message.nth = 1;
            }
            steps.push(step);
        }
        Some(steps)
    }
}

/// Takes a message from its link, unless a copy `stays`. Returns the steps that lose the messages before it.
fn losses_before(
    message: &MessageSelector,
    stays: bool,
    waiting: &mut Vec<Sent>,
    session: &mut dyn Session,
) -> Option<Vec<ScheduleStep>> {
    let of_kind: Vec<usize> = (0..waiting.len()).filter(|index| waiting[*index].kind == message.kind).collect();
    let named = *of_kind.get(message.nth as usize - 1)?;
    // A script takes the oldest of equal messages. If that one is lost, it means a later one.
    let content = waiting[named].is_overtaken.then(|| session.message(waiting[named].event));
    let mut left = of_kind.into_iter().filter(|index| *index >= named && !waiting[*index].is_overtaken);
    let index = left.find(|index| content.as_ref().is_none_or(|it| *it == session.message(waiting[*index].event)))?;
    let lose = |sent: &mut Sent| {
        sent.is_overtaken = true;
        let lost = MessageSelector { kind: sent.kind.to_owned(), nth: 1, ..*message };
        sent.is_excused.then(|| ScheduleStep { choice: Choice::Drop(lost), answers: Vec::new() })
    };
    let losses = waiting[..index].iter_mut().filter(|sent| !sent.is_overtaken).map(lose).collect();
    if stays {
        waiting[index].is_excused = true;
    } else {
        waiting[index].is_overtaken = true;
        waiting.remove(named);
    }
    losses
}

fn follow_crashes(down: &mut SortedSet<NodeId>, step: &ScheduleStep) {
    match step.choice {
        Choice::Crash(node, _) => _ = down.insert(node),
        Choice::Restart(node) => _ = down.remove(&node),
        _ => {}
    }
}
