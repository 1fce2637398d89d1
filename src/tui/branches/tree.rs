//! Branches: runs that the user creates by changing a run at some event.
//!
//! A branch is its parent with one more edit: a few scenario entries that apply after an event. Up to that event both runs are the
//! same, because every random draw is keyed by its purpose. So a branch stores only its edits, is reproduced by running it again, and
//! can be saved as an ordinary scenario.

use super::futures::Edit;
use pessimist_node::EventId;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Branch {
    /// The index of the parent branch; `None` for the original run.
    pub parent: Option<usize>,
    pub name: String,
    /// All edits from the original run to this branch. The last one separates it from its parent.
    pub edits: Vec<Edit>,
    /// The file that keeps a copy in case the terminal crashes.
    pub file: Option<String>,
    pub is_gone: bool,
}

impl Branch {
    /// Returns the last event that it shares with its parent.
    pub fn departs(&self) -> Option<EventId> {
        self.edits.last().map(|edit| edit.after)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Branches {
    all: Vec<Branch>,
    /// The visited branches in order, for undo and redo.
    way: Vec<usize>,
    /// The current index in `way`.
    at: usize,
}

impl Default for Branches {
    fn default() -> Self {
        let run = Branch { parent: None, name: "the run".to_owned(), edits: Vec::new(), file: None, is_gone: false };
        Branches { all: vec![run], way: vec![0], at: 0 }
    }
}

impl Branches {
    /// Returns the number of the current branch.
    pub fn here(&self) -> usize {
        self.way[self.at]
    }

    pub fn get(&self, number: usize) -> &Branch {
        &self.all[number]
    }

    pub fn rename(&mut self, number: usize, name: String) {
        self.all[number].name = name;
    }

    pub fn keep(&mut self, number: usize, file: Option<String>) {
        self.all[number].file = file;
    }

    /// Returns the parent for a new edit after this event: the current branch, or its nearest ancestor without edits after the event.
    pub fn parent_of(&self, after: EventId) -> usize {
        let mut number = self.here();
        while let (Some(departs), Some(parent)) = (self.all[number].departs(), self.all[number].parent) {
            if departs <= after {
                break;
            }
            number = parent;
        }
        number
    }

    /// Adds a branch and makes it the current one.
    pub fn add(&mut self, parent: usize, edit: Edit) -> usize {
        let edits = [&self.all[parent].edits[..], &[edit]].concat();
        let name = format!("branch {}", self.all.len());
        self.all.push(Branch { parent: Some(parent), name, edits, file: None, is_gone: false });
        self.visit(self.all.len() - 1);
        self.all.len() - 1
    }

    /// Makes a branch the current one and clears the redo history.
    pub fn visit(&mut self, number: usize) {
        self.way.truncate(self.at + 1);
        self.way.push(number);
        self.at += 1;
    }

    /// Returns the branch to which redo (`forwards`) or undo leads.
    pub fn beside(&self, forwards: bool) -> Option<usize> {
        let mut rest: Box<dyn Iterator<Item = &usize>> = match forwards {
            true => Box::new(self.way[self.at + 1..].iter()),
            false => Box::new(self.way[..self.at].iter().rev()),
        };
        rest.find(|number| !self.all[**number].is_gone).copied()
    }

    /// Makes the branch returned by [`Branches::beside`] the current one.
    pub fn step(&mut self, forwards: bool) {
        let Some(target) = self.beside(forwards) else { return };
        let is_it = |index: &usize| self.way[*index] == target;
        let index = match forwards {
            true => (self.at + 1..self.way.len()).find(is_it),
            false => (0..self.at).rev().find(is_it),
        };
        self.at = index.unwrap_or(self.at);
    }

    /// Deletes the current branch with all its descendants, and returns its parent, which becomes the current branch.
    pub fn delete(&mut self) -> Option<usize> {
        let here = self.here();
        let parent = self.all[here].parent?;
        self.all[here].is_gone = true;
        // A branch has a higher number than its parent.
        for number in here + 1..self.all.len() {
            self.all[number].is_gone |= self.all[number].parent.is_some_and(|parent| self.all[parent].is_gone);
        }
        self.visit(parent);
        Some(parent)
    }

    /// Returns all branches that are not deleted, children after their parents, with the depth of each.
    pub fn tree(&self) -> Vec<(usize, usize)> {
        let mut rows = Vec::new();
        self.below(0, 0, &mut rows);
        rows
    }

    fn below(&self, number: usize, depth: usize, rows: &mut Vec<(usize, usize)>) {
        rows.push((number, depth));
        for child in number + 1..self.all.len() {
            if self.all[child].parent == Some(number) && !self.all[child].is_gone {
                self.below(child, depth + 1, rows);
            }
        }
    }
}
