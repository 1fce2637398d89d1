//! The list of scenarios, from which the user chooses with the arrow keys or by typing part of a name.

use super::theme::Theme;
use crate::input::{Action, Context};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// Its name, `chapter/name`.
    pub name: String,
    pub title: String,
    /// A hint about the part of the run to watch.
    pub look: String,
}

#[derive(Default)]
pub struct Browser {
    pub entries: Vec<Entry>,
    pub ascii: bool,
    pub theme: Theme,
    pub size: (u16, u16),
    /// The typed text; only entries that contain it are listed.
    pub filter: String,
    /// The index of the selected entry among the listed ones.
    pub selected: usize,
    /// Whether letters are added to the filter: from `/` until the filter is cleared.
    pub typing: bool,
    /// The result once the user has left the list: the chosen scenario's name, or `None`.
    pub done: Option<Option<String>>,
}

/// The user's position in the list: the filter and the selected scenario.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Place {
    filter: String,
    chosen: Option<String>,
}

/// A line of the list: a heading, or the index of an entry among all entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Item<'a> {
    Chapter(&'a str),
    Entry(usize),
}

impl Browser {
    pub fn new(entries: Vec<Entry>, ascii: bool, theme: Theme) -> Self {
        Browser { entries, ascii, theme, size: (80, 24), ..Browser::default() }
    }

    /// Restores a saved position.
    pub fn at(mut self, place: &Place) -> Self {
        self.filter.clone_from(&place.filter);
        self.typing = !self.filter.is_empty();
        self.stand_at(place);
        self
    }

    /// Selects the scenario of a position if it is listed, otherwise the first one.
    fn stand_at(&mut self, place: &Place) {
        let is_it = |&entry: &usize| Some(&self.entries[entry].name) == place.chosen.as_ref();
        self.selected = self.listed().iter().position(is_it).unwrap_or(0);
    }

    /// Returns the position to restore next time.
    pub fn left(&self) -> Place {
        Place { filter: self.filter.clone(), chosen: self.chosen().map(|entry| entry.name.clone()) }
    }

    /// Returns the indices of the entries that match the filter, in order.
    pub fn listed(&self) -> Vec<usize> {
        let sought = self.filter.to_lowercase();
        let holds = |entry: &Entry| {
            [&entry.name, &entry.title, &entry.look].iter().any(|text| text.to_lowercase().contains(&sought))
        };
        (0..self.entries.len()).filter(|&index| holds(&self.entries[index])).collect()
    }

    /// Returns the lines of the list, with each chapter's heading before its first entry.
    pub fn items(&self) -> Vec<Item<'_>> {
        let (mut items, mut chapter) = (Vec::new(), None);
        for index in self.listed() {
            let own = self.entries[index].chapter();
            if chapter != Some(own) {
                items.push(Item::Chapter(own));
                chapter = Some(own);
            }
            items.push(Item::Entry(index));
        }
        items
    }

    pub fn chosen(&self) -> Option<&Entry> {
        self.listed().get(self.selected).map(|&index| &self.entries[index])
    }

    pub fn context(&self) -> Context {
        if self.typing { Context::Filter } else { Context::Browser }
    }

    pub fn update(&mut self, action: Action) {
        let (count, page) = (self.listed().len(), usize::from(self.size.1 / 2).max(1));
        match action {
            Action::Resize(width, height) => self.size = (width, height),
            Action::Next => self.selected += 1,
            Action::Previous => self.selected = self.selected.saturating_sub(1),
            Action::PageForward => self.selected += page,
            Action::PageBack => self.selected = self.selected.saturating_sub(page),
            Action::First => self.selected = 0,
            Action::Last => self.selected = count,
            Action::Type(letter) if self.filter.len() < 60 => self.refilter(|filter| filter.push(letter)),
            Action::Erase => self.refilter(|filter| {
                filter.pop();
            }),
            Action::AskText => self.typing = true,
            Action::Close => {
                let place = Place { filter: String::new(), ..self.left() };
                self.filter.clear();
                self.typing = false;
                self.stand_at(&place);
            }
            Action::Quit => self.done = Some(None),
            Action::Enter => self.done = self.chosen().map(|entry| Some(entry.name.clone())),
            _ => {}
        }
        self.selected = self.selected.min(self.listed().len().saturating_sub(1));
    }

    fn refilter(&mut self, change: impl FnOnce(&mut String)) {
        change(&mut self.filter);
        self.typing = true;
        self.selected = 0;
    }
}

impl Entry {
    /// Returns the part of the name before `/`, or the whole name if it has no `/`.
    pub fn chapter(&self) -> &str {
        self.name.split('/').next().unwrap_or(&self.name)
    }
}
