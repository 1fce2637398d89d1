//! The released names of `explore`.

pub use pessimist_explore::{
    Ended, Found, Limits, Looked, Marks, Options, Report, SearchStrategy, Searched, Trouble, Unjudged, Verdict,
    broken_expectation, broken_promise, failure_of, limits_of, marks_in, marks_of, search, unexpected, unjudged,
};

#[deprecated(note = "renamed to `SearchStrategy`")]
pub type Manner = SearchStrategy;

/// The former name of `counterfactual`.
pub mod but {
    pub use pessimist_explore::counterfactual::{
        Counterfactual, Counterfactual as Change, FORMS, MessageWord, nth, sending,
    };
}

pub mod card {
    pub use pessimist_explore::card::{Costs, Damage, Deployment, Loss, Outcome, Service, Summary, Waits};
}

pub mod counterfactual {
    pub use pessimist_explore::counterfactual::{Counterfactual, FORMS, MessageWord, nth, sending};
}

pub mod coverage {
    pub use pessimist_explore::coverage::{Reached, vocabulary};
}

pub mod diff {
    pub use pessimist_explore::diff::{
        Difference, Ended, History, NONE, Observation, Reader, Side, compare, operations, weight,
    };

    #[deprecated(note = "renamed to `Observation`")]
    pub type Seen = Observation;
}

pub mod hunt {
    pub use pessimist_explore::hunt::{Counterexample, Draws, GENERATION, Hunt, Hunted, Plan, hunt};

    #[deprecated(note = "renamed to `Counterexample`")]
    pub type Prey = Counterexample;
}

pub mod shrink {
    pub use pessimist_explore::shrink::{
        Extent, Goal, Keep, Shrunk, Stand, Tries, goal_of, shrink, shrink_checked, shrink_keeping, shrink_scenario,
        shrink_unfinished,
    };
}

pub mod sweep {
    pub use pessimist_explore::sweep::{
        Asked, Block, Ended, Failing, Gap, Header, Part, Recording, Refused, Swept, Trouble, merge, read, sweep,
    };
}
