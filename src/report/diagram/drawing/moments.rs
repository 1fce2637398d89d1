//! Chooses the moments of a figure: those of the command, of the scenario, or of the run's story.

use super::Drawing;
use crate::diagram::figure::moments::{Reader, figure, within_run};
use crate::diagram::figure::{Figure, Frame};
use crate::diagram::telling::tables;
use crate::moments::booted;
use pessimist_explain::{Beat, Scene, Sign, is_repair};
use pessimist_node::{EventId, Fact, Fault, Outcome};
use pessimist_scenario::{Scenario, Shown, ShownMoment};
use pessimist_trace::count_of;
use std::cmp::Reverse;

impl Drawing<'_> {
    /// Draws the nodes at these moments. Without any, draws those that the scenario names, or else those of the story.
    /// Returns `None` if the run reaches none of them.
    pub fn moments(&mut self, chosen: &[ShownMoment]) -> Option<Figure> {
        if chosen.is_empty()
            && let Some(figure) = self.moments_of_scenario()
        {
            return Some(figure);
        }

        // The lesson may be about other moments.
        self.frame.lesson.clear();
        if !chosen.is_empty() {
            return self.draw_moments(chosen);
        }

        self.frame.omission += "--at chooses other moments. ";
        self.draw_moments(&self.moments_of_story())
    }

    /// Returns the start, the main fault, the turning point and the end, as far as the run has them.
    fn moments_of_story(&self) -> Vec<ShownMoment> {
        let trace = self.session.trace();
        let failure = self.failures.iter().filter(|failure| failure.is_momentary).find_map(|failure| failure.event);
        let fault = self.main_fault(failure);
        let turn = failure.or_else(|| self.turning_point(fault));

        let mut events: Vec<EventId> = [fault, turn].into_iter().flatten().collect();
        events.dedup_by_key(|event| trace.handler_of(*event));

        let middle = events.into_iter().map(ShownMoment::Event);
        [ShownMoment::Start].into_iter().chain(middle).chain([ShownMoment::End]).collect()
    }

    /// Returns the gravest fault in the story: of equal ones the last before the failure, or without a failure the first.
    fn main_fault(&self, failure: Option<EventId>) -> Option<EventId> {
        let trace = self.session.trace();
        let faults = self.scenes.iter().filter_map(|scene| trace.fault(scene.event));
        let harmful = faults.filter(|record| !is_repair(record) && record.event > booted(trace));

        let main = match failure {
            Some(failure) => harmful.filter(|it| it.event < failure).max_by_key(|it| gravity(&it.fault)),
            None => harmful.min_by_key(|it| Reverse(gravity(&it.fault))),
        };
        main.map(|record| record.event)
    }

    /// Returns the story's first request after a fault that fails, or else its first progress, or else the middle one of its lines.
    fn turning_point(&self, fault: Option<EventId>) -> Option<EventId> {
        let trace = self.session.trace();
        let after = fault.unwrap_or_else(|| booted(trace));
        let later: Vec<&Scene> = self.scenes.iter().filter(|scene| scene.event > after).collect();

        let fails = |scene: &&&Scene| {
            let fact = trace.fact(scene.event);
            matches!(fact, Some(Fact::TimedOut { .. } | Fact::Returned { outcome: Outcome::Failed, .. }))
        };
        let is_progress = |scene: &&&Scene| scene.mark == Sign::Progress && trace.fault(scene.event).is_none();

        let marked = later.iter().find(fails).or_else(|| later.iter().find(is_progress));
        marked.or(later.get(later.len().saturating_sub(1) / 2)).map(|scene| scene.event)
    }

    /// Draws the moments that the scenario names. Returns `None` if the run reaches fewer than two, because one shows no change.
    pub(super) fn moments_of_scenario(&mut self) -> Option<Figure> {
        let named = self.scenario?.shown_moments(self.session.trace());
        let found: Vec<ShownMoment> = named.iter().flatten().copied().collect();
        let reached = within_run(self.session, &found).len();

        if reached < named.len() {
            let missing = named.len() - reached;
            self.frame.omission +=
                &format!("show: this run lacks {missing} of its {}. ", count_of(named.len(), "moment"));
        }
        if reached < 2 { None } else { self.draw_moments(&found) }
    }

    /// Returns the tables of the nodes at the first and the last of the moments that the scenario names, if the run reaches two.
    pub fn state_tables(&mut self) -> Option<Beat> {
        let named: Vec<ShownMoment> =
            self.scenario?.shown_moments(self.session.trace()).into_iter().flatten().collect();
        let [first, .., last] = within_run(self.session, &named)[..] else { return None };

        let Drawing { session, scenario, history, scenes, failures, .. } = self;
        let panels =
            Reader { session: &mut **session, scenario: *scenario, history, scenes, failures }.panels(&[first, last]);
        Some(tables::of_states(self.session.trace(), &panels, &[first.last, last.last]))
    }

    fn draw_moments(&mut self, moments: &[ShownMoment]) -> Option<Figure> {
        let places = Some(within_run(self.session, moments)).filter(|places| !places.is_empty())?;
        let Drawing { session, scenario, history, scenes, failures, .. } = self;
        let panels =
            Reader { session: &mut **session, scenario: *scenario, history, scenes, failures }.panels(&places);

        let asks_for_keys =
            self.scenario.map_or(&[][..], Scenario::shown).iter().any(|it| matches!(it, Shown::Keys(_)));
        if asks_for_keys && !panels.iter().any(|panel| panel.has_keys()) {
            self.frame.omission += "show: no node has the map that Keys names. ";
        }

        let frame = self.frame("The order of the messages is not drawn: --figure diagram draws it.".to_owned());
        let frame = Frame { in_force: self.in_force_at(places[0].last), ..frame };
        Some(figure(self.session.trace(), &panels, &frame))
    }

    /// Names the faults that are in force at the first moment, except those that its panel shows.
    fn in_force_at(&self, last: EventId) -> String {
        let faults = self.session.trace().faults().iter();
        let shown = faults.filter(|it| matches!(it.fault, Fault::Crash(_) | Fault::Pause(_) | Fault::Cut(_)));
        self.in_force(EventId(last.0 + 1), &shown.map(|record| record.event).collect::<Vec<_>>())
    }
}

/// Ranks a fault by how much of it a figure of states shows.
fn gravity(fault: &Fault) -> u8 {
    match fault {
        Fault::Crash(_) | Fault::Wipe(_) | Fault::Pause(_) => 2,
        Fault::Cut(_) => 1,
        _ => 0,
    }
}
