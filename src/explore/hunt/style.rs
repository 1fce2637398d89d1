//! The style of a walk: when it makes which move. Walks differ in their styles, because no mixture suits every bug (Groce and others,
//! "Swarm testing", 2012). All probabilities are our choice.

use super::{Draws, Tuning};
use pessimist_scenario::mix;
use rand::RngExt;

#[derive(Clone, Copy)]
pub struct Style {
    /// The number of steps of an average kind between two random moves.
    pace: u32,
    /// The weight of each of the [`MOVES`].
    weights: [u32; MOVES.len()],
    /// Decides which kinds of steps always get the same move. Deep bugs often need one mishap twice, such as a leader that loses touch.
    habits: Option<u64>,
    /// On average, one in this many rare kinds of steps has a habit.
    kinds_for_habit: u32,
    /// Whether crashes are so short that they lose only memory, and the protocol keeps making progress.
    pub restarts_at_once: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Move {
    Fault,
    /// The messages of the last step are held, and its node gets a fault.
    LastWords,
    /// Some messages of the last step are held.
    Hold,
    /// The last step's node loses touch with others.
    Silence,
    Filter,
}

/// The moves, each with its usual weight.
const MOVES: [(Move, u32); 5] =
    [(Move::Fault, 4), (Move::LastWords, 1), (Move::Hold, 2), (Move::Silence, 5), (Move::Filter, 2)];

impl Style {
    pub fn new(is_guided: bool, tuning: Tuning, draws: &mut Draws) -> Style {
        // Any other move can be missing, but the filter must be able to change.
        let weights = MOVES
            .map(|(kind, weight)| weight * ([0, 1, 4][draws.random_range(0..3)] + u32::from(kind == Move::Filter)));
        Style {
            restarts_at_once: draws.random_ratio(if is_guided { 50 } else { 80 }, 100),
            kinds_for_habit: if draws.random() { 1 } else { 5 },
            pace: if is_guided { 10 } else { 4 } << draws.random_range(0..4),
            weights,
            habits: (tuning.has_habits && draws.random()).then(|| draws.random()),
        }
    }

    /// Returns the move after a step of this kind, if there is one. `commonness` is 100 for an average kind.
    pub fn reaction(&self, kind: u64, commonness: u32, draws: &mut Draws) -> Option<Move> {
        let habit = self
            .habits
            .map(|salt| mix(salt, kind))
            .filter(|hash| hash % u64::from(self.kinds_for_habit + commonness / 10) == 0);
        match habit {
            Some(hash) if draws.random_ratio(3, 4) => Some(self.choose(hash >> 32)),
            _ => draws
                .random_ratio(1, (self.pace * (commonness + 20) / 100).max(2))
                .then(|| self.choose(draws.random())),
        }
    }

    /// Returns the move for a random number.
    pub fn choose(&self, number: u64) -> Move {
        let sum: u32 = self.weights.iter().sum();
        let point = (number % u64::from(sum)) as u32;
        MOVES[index_at(&self.weights, point)].0
    }
}

/// Returns the index of a random weight; `None` if all are 0.
pub fn draw_index(weights: &[u32], draws: &mut Draws) -> Option<usize> {
    let sum: u32 = weights.iter().sum();
    (sum > 0).then(|| index_at(weights, draws.random_range(0..sum)))
}

/// Lays the weights end to end, and returns the index of the one that covers a point: with `[2, 3]`, the points 2 to 4 give 1.
fn index_at(weights: &[u32], point: u32) -> usize {
    let mut end = 0;
    for (index, weight) in weights.iter().enumerate() {
        end += weight;
        if point < end {
            return index;
        }
    }
    unreachable!("the point is below the sum of the weights")
}
