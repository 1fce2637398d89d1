//! Finds shorter runs by first making a run longer.
//!
//! Leaving out steps ends when every remaining step is needed, even if the run takes a detour. So this module inserts
//! another possible step somewhere in the script, and then leaves out the steps that are no longer needed.

use super::case::Case;
use super::reduce::Tries;
use pessimist_kernel::{Act, Cue};
use pessimist_node::EventId;

/// Maximum number of cues in a script for which this is tried. Our choice: each cue has about ten alternatives, and
/// each alternative takes as many replays as there are pairs of cues.
const UP_TO: usize = 40;

/// The event number that marks the inserted cue. No recorded cue has it. The inserted cue must stay, because without
/// it the script is the old one.
const STAYS: EventId = EventId(u32::MAX);

impl Case<'_> {
    /// Inserts the first step that makes the run smaller in the end. Returns whether there is one.
    pub fn detour(&mut self, tries: &mut Tries<'_>) -> bool {
        if self.script.cues.len() > UP_TO {
            return false;
        }
        let openings =
            self.prepared.runner.openings(self.prepared.scenario.plan.seed, &self.script).unwrap_or_default();
        let mut detours: Vec<(usize, Act)> = Vec::new();
        for (place, acts) in openings.into_iter().enumerate() {
            for act in acts {
                let is_next = self.script.cues.get(place).is_some_and(|cue| cue.act == act);
                if !is_next && !detours.contains(&(place, act.clone())) {
                    detours.push((place, act));
                }
            }
        }
        let cues = self.script.cues.len();
        tries.left(cues);
        // Each candidate is tried without each cue and without each pair of cues.
        tries.runs_each((cues * (cues + 1) / 2) as u64);
        let found = tries.first(detours.len(), |number| {
            let (place, act) = &detours[number];
            let mut cues = self.script.cues.clone();
            cues.insert(*place, Cue { act: act.clone(), answers: Vec::new(), event: STAYS });
            self.smaller_with(cues)
        });
        tries.runs_each(1);
        let Some((_, case)) = found else { return false };
        *self = case;
        true
    }

    /// Reduces these cues, but keeps the inserted one. Returns the result if it is smaller than this case.
    fn smaller_with(&self, cues: Vec<Cue>) -> Option<Self> {
        let mut case = match self.with_cues(cues.clone()) {
            Some(case) => case,
            None => self.without_one(&cues)?,
        };
        while let Some(smaller) = case.without_one(&case.script.cues).or_else(|| case.without_two()) {
            case = smaller;
        }
        for cue in &mut case.script.cues {
            cue.event = if cue.event == STAYS { EventId(0) } else { cue.event };
        }
        (case.extent() < self.extent()).then_some(case)
    }

    fn without_one(&self, cues: &[Cue]) -> Option<Self> {
        let places = (0..cues.len()).rev().filter(|place| cues[*place].event != STAYS);
        places.map(|place| [&cues[..place], &cues[place + 1..]].concat()).find_map(|cues| self.with_cues(cues))
    }

    fn without_two(&self) -> Option<Self> {
        let cues = &self.script.cues;
        let stays = |place: usize| cues[place].event == STAYS;
        let pairs = (0..cues.len()).flat_map(|first| (first + 1..cues.len()).map(move |second| (first, second)));
        let pairs = pairs.filter(|(first, second)| !stays(*first) && !stays(*second));
        let without = |(first, second): (usize, usize)| {
            [&cues[..first], &cues[first + 1..second], &cues[second + 1..]].concat()
        };
        pairs.map(without).find_map(|cues| self.with_cues(cues))
    }
}
