//! The steps that a node has taken on one object, from its boot or from a copy of its state.
//!
//! A history defines that object: any instance of the program can [build it](crate::objects) by repeating the steps.

use crate::owned_question::OwnedQuestion;
use crate::question::Question;
use pessimist_node::fingerprint;
use std::sync::{Arc, Weak};

/// A history, as its last step. Clones and continuations share their steps.
#[derive(Clone)]
pub struct History(Arc<Link>);

struct Link {
    before: Option<History>,
    question: OwnedQuestion,
    print: u128,
}

/// A reference to a history that does not keep it in memory.
pub struct WeakHistory(Weak<Link>);

impl History {
    /// Returns the history with one more step. Only the question of a first step has a state.
    pub fn new(before: Option<&History>, question: &Question<'_>) -> History {
        let clock = question.clock.map(|it| (it.wall.0, it.error.0, it.uptime.0));
        let print = fingerprint(&(before.map(History::print), question.print(), clock));
        History(Arc::new(Link { before: before.cloned(), question: OwnedQuestion::new(question, 0), print }))
    }

    /// Returns the history without its last step.
    pub fn before(&self) -> Option<&History> {
        self.0.before.as_ref()
    }

    pub fn last_step(&self) -> Question<'_> {
        self.0.question.question()
    }

    /// Returns the fingerprint of all its steps.
    pub fn print(&self) -> u128 {
        self.0.print
    }

    /// Returns a number that no other history has while this one, or a weak reference to it, exists.
    pub fn address(&self) -> u128 {
        Arc::as_ptr(&self.0).addr() as u128
    }

    pub fn downgrade(&self) -> WeakHistory {
        WeakHistory(Arc::downgrade(&self.0))
    }
}

impl WeakHistory {
    pub fn is_dropped(&self) -> bool {
        self.0.strong_count() == 0
    }
}

/// Drops the steps in a loop, because recursion would overflow the stack for a long history.
impl Drop for Link {
    fn drop(&mut self) {
        let mut next = self.before.take();
        while let Some(mut link) = next.and_then(|history| Arc::into_inner(history.0)) {
            next = link.before.take();
        }
    }
}
