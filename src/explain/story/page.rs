//! The choice of moments if not all of them fit on a page.

use super::Teller;
use super::sections::{Section, merge};
use pessimist_node::{SortedMap, SortedSet};
use std::cmp::Reverse;

/// Minimum weight of moments that a story needs to make sense: a fault if there are few, a question, a violation.
const HINGE: u32 = 100;
/// Minimum weight of a turning point.
pub(super) const TURN: u32 = 60;
/// Maximum number of moments in a section that is treated as one piece. Longer sections are divided into [`SLICES`], so that the
/// story of a long run does not show only its beginning.
const LONG: usize = 80;
const SLICES: usize = 8;
/// A section needs at least one `THIN`th of all events to have its own heading.
const THIN: usize = 14;

/// The sections of a story and the indexes of the chosen moments.
pub(super) struct Page {
    pub sections: Vec<Section>,
    pub chosen: SortedSet<usize>,
    /// The chosen moments whose optional lines are shown as well.
    pub asides: SortedSet<usize>,
}

impl Page {
    pub fn tells_every_turning_point(&self, teller: &Teller<'_>) -> bool {
        let mut turning = teller.moments.iter().enumerate().filter(|(_, moment)| moment.weight >= TURN);
        turning.all(|(index, _)| self.chosen.contains(&index))
    }

    /// Returns the first section that is too small for its own heading, if there is one.
    fn thin(&self, teller: &Teller<'_>) -> Option<usize> {
        let chosen = |section: &Section| self.chosen.range(teller.within(section)).count();
        let events = |section: &Section| (section.to.0 - section.from.0) as usize;
        let least = teller.run.trace.len() / THIN;
        self.sections.iter().position(|section| chosen(section) < 2 || events(section) < least)
    }
}

/// Chooses the moments for a story of at most `limit` lines. Merges sections that are too small.
pub(super) fn fill(teller: &Teller<'_>, sections: Vec<Section>, limit: usize) -> Page {
    let mut page = Page { sections, chosen: SortedSet::new(), asides: SortedSet::new() };
    loop {
        choose(teller, &mut page, limit);
        match page.thin(teller).filter(|_| page.sections.len() > 1) {
            Some(index) => merge(&mut page.sections, index),
            None => return page,
        }
    }
}

fn choose(teller: &Teller<'_>, page: &mut Page, limit: usize) {
    // Questions are always chosen, because otherwise nobody would be asked.
    let questions = teller.moments.iter().enumerate().filter(|(_, moment)| moment.asks.is_some());
    (page.chosen, page.asides) = (questions.map(|(index, _)| index).collect(), SortedSet::new());
    let ranking = ranking(teller, &page.sections);
    let room = |page: &Page| limit.saturating_sub(teller.story(page).len());
    // An event with its own line leaves the section's counts, which can free a line: so try again.
    loop {
        let (before, mut room) = (page.chosen.len(), room(page));
        for &index in ranking.iter().filter(|index| !page.chosen.contains(index)).collect::<Vec<_>>() {
            // An effect is shown only together with its causes.
            let with = teller.with_causes(index, &page.chosen);
            let cost: usize = with.iter().map(|index| teller.lines_of(&teller.moments[*index]).len()).sum();
            if cost <= room {
                room -= cost;
                page.chosen.extend(with);
            }
        }
        if page.chosen.len() == before {
            break;
        }
    }
    let mut room = room(page);
    for &index in ranking.iter().filter(|index| page.chosen.contains(index)) {
        let cost = teller.below(&teller.moments[index], &teller.moments[index].aside).len();
        if cost > 0 && cost <= room {
            room -= cost;
            page.asides.insert(index);
        }
    }
}

/// Returns all moments by priority: moments that the story needs, turning points, the rest. Within each class the sections take turns.
fn ranking(teller: &Teller<'_>, sections: &[Section]) -> Vec<usize> {
    let mut ranked = Vec::new();
    for (nth, section) in sections.iter().enumerate() {
        let here = teller.within(section);
        let slices = if here.len() > LONG { SLICES } else { 1 };
        let slice = |index: usize| (nth, (index - here.start) * slices / here.len());
        let mut by_weight: Vec<usize> = here.clone().collect();
        by_weight.sort_by_key(|&index| (Reverse(teller.moments[index].weight), index));
        let mut turns: SortedMap<_, usize> = SortedMap::new();
        for index in by_weight {
            let weight = teller.moments[index].weight;
            let class = if weight >= HINGE { 0 } else { 1 + usize::from(weight < TURN) };
            let turn = turns.entry((class, slice(index))).or_default();
            *turn += 1;
            ranked.push((class, *turn, Reverse(weight), index));
        }
    }
    ranked.sort();
    ranked.into_iter().map(|ranked| ranked.3).collect()
}
