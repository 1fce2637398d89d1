//! What a command has judged, and the conclusion that follows from it.
//!
//! A run, a sweep, a hunt, a search, a proof, a test and the check of a history all fill a [`Scorecard`]. Only
//! [`Scorecard::conclude`] decides whether that is a pass, so no command can pass without having judged something.

use pessimist_check::Ruling;

/// The results of the checks of one command.
#[derive(Clone, Debug, Default)]
pub struct Scorecard {
    has_held: bool,
    has_broken: bool,
    /// A sentence for each check that has no verdict.
    gaps: Vec<String>,
}

/// The result of a command as a whole. The command line has an exit status for each.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Conclusion {
    Held,
    Broken,
    /// The summary names what has no verdict.
    NotJudged(String),
}

impl Scorecard {
    /// Returns the scorecard of a command with one check.
    pub fn from_ruling(subject: &str, ruling: Ruling) -> Self {
        let mut card = Scorecard::default();
        card.add(subject, ruling);
        card
    }

    /// Adds the ruling on a check. `subject` names it, such as `Holds(Agreement)` or `seed 3`.
    pub fn add(&mut self, subject: &str, ruling: Ruling) {
        match ruling {
            Ruling::Held => self.has_held = true,
            Ruling::Broken => self.has_broken = true,
            Ruling::NothingToJudge => self.gaps.push(format!("{subject} had nothing to judge")),
            Ruling::Undecided => self.gaps.push(format!("{subject} was not decided")),
        }
    }

    /// Adds the checks of another stage of the same command.
    pub fn join(&mut self, other: Scorecard) {
        self.has_held |= other.has_held;
        self.has_broken |= other.has_broken;
        self.gaps.extend(other.gaps);
    }

    /// Returns whether no check was made, with or without a verdict.
    pub fn is_empty(&self) -> bool {
        !self.has_held && !self.has_broken && self.gaps.is_empty()
    }

    /// Returns `Held` only if something was checked, and each check has held. One failure is a verdict, whatever else is open.
    pub fn conclude(&self) -> Conclusion {
        if self.has_broken {
            return Conclusion::Broken;
        }

        match &self.gaps[..] {
            [] if self.has_held => Conclusion::Held,
            [] => Conclusion::NotJudged("nothing was checked".to_owned()),
            [only] => Conclusion::NotJudged(only.clone()),
            [first, others @ ..] => {
                Conclusion::NotJudged(format!("{first}, and {} more had no verdict", others.len()))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Ruling::{Broken, Held, NothingToJudge, Undecided};

    fn conclusion(rulings: &[Ruling]) -> Conclusion {
        let mut card = Scorecard::default();
        rulings.iter().for_each(|ruling| card.join(Scorecard::from_ruling("it", *ruling)));
        card.conclude()
    }

    #[test]
    fn a_pass_needs_a_check_and_no_gap() {
        let open = |summary: &str| Conclusion::NotJudged(summary.to_owned());

        assert_eq!(conclusion(&[Held, Held]), Conclusion::Held);
        assert_eq!(conclusion(&[Held, Undecided, Broken]), Conclusion::Broken);
        assert_eq!(conclusion(&[]), open("nothing was checked"));
        assert_eq!(conclusion(&[Held, NothingToJudge]), open("it had nothing to judge"));
        assert_eq!(conclusion(&[Undecided, NothingToJudge]), open("it was not decided, and 1 more had no verdict"));
    }
}
