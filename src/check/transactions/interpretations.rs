//! Interpretations of a history in which a register had the same value several times: each names one source for every read.

use super::Transaction;
use super::accesses::Facts;

/// Maximum number of transactions in all interpretations that are tried; the first one is always tried. Our choice: some milliseconds.
const MAX_TRANSACTIONS: usize = 4096;

/// The answers to the questions that a history leaves open.
#[derive(Default)]
pub struct Choices {
    /// For each question: the chosen answer, and the number of answers. `None` if questions stay open.
    answers: Option<Vec<(usize, usize)>>,
    /// The number of questions so far.
    pub asked: usize,
}

impl Choices {
    /// Chooses one of `count` answers, of which the first is the most probable; `None` if the question stays open.
    pub fn choose(&mut self, count: usize) -> Option<usize> {
        if count == 1 {
            return Some(0);
        }
        self.asked += 1;
        let answers = self.answers.as_mut()?;
        if answers.len() < self.asked {
            answers.push((0, count));
        }
        Some(answers[self.asked - 1].0)
    }
}

/// An iterator over the interpretations of a history, the most probable first.
pub struct Interpretations<'a> {
    transactions: &'a [Transaction],
    /// The first answers of the next interpretation; `None` after the last one.
    next: Option<Vec<(usize, usize)>>,
    /// The number of interpretations that may still be tried.
    left: usize,
}

impl<'a> Interpretations<'a> {
    /// Starts with the most probable interpretation.
    pub fn new(transactions: &'a [Transaction]) -> Self {
        Interpretations {
            transactions,
            next: Some(vec![]),
            left: MAX_TRANSACTIONS.div_ceil(transactions.len().max(1)),
        }
    }

    /// Returns whether the iterator has returned all interpretations.
    pub fn is_exhausted(&self) -> bool {
        self.next.is_none()
    }
}

impl<'a> Iterator for Interpretations<'a> {
    type Item = Facts<'a>;

    fn next(&mut self) -> Option<Facts<'a>> {
        self.left = self.left.checked_sub(1)?;
        let mut choices = Choices { answers: Some(self.next.take()?), asked: 0 };
        let facts = Facts::of(self.transactions, &mut choices);
        self.next = choices.answers.and_then(|mut answers| {
            let last = answers.iter().rposition(|(answer, count)| answer + 1 < *count)?;
            answers.truncate(last + 1);
            answers[last].0 += 1;
            Some(answers)
        });
        Some(facts)
    }
}
