//! All that watches a run while it goes on.

use super::formulas::{NameCheck, Observer};
use super::handlers::Handlers;
use pessimist_check::{Coverage, Judge, Meter, Traffic};
use pessimist_node::{Event, Node, Sink};

pub struct Watchers {
    pub(super) witness: Witness,
    /// `None` unless a condition reads states or messages.
    pub(super) formulas: Option<(Observer, NameCheck)>,
}

/// The watchers that need only events: always a judge, and sometimes a second one. One type covers all cases, so that the code of
/// a run is compiled only once.
pub type Witness = (Judge, Beside);

pub enum Beside {
    Nobody,
    Meter(Meter),
    Traffic(Traffic),
    Coverage(Box<(Coverage, Handlers)>),
    Handlers(Handlers),
}

impl Watchers {
    /// Returns the watchers for a copy of the run. They measure nothing.
    pub(super) fn fork(&self) -> Watchers {
        let (judge, beside) = &self.witness;
        let beside = match beside {
            Beside::Handlers(idle) => Beside::Handlers(idle.clone()),
            _ => Beside::Nobody,
        };
        Watchers { witness: (judge.clone(), beside), formulas: self.formulas.clone() }
    }
}

impl Beside {
    /// Returns the handlers that the run has never called, if this observer has looked for them.
    pub(super) fn idle_handlers(&self) -> Option<Vec<String>> {
        match self {
            Beside::Coverage(coverage) => Some(coverage.1.names()),
            Beside::Handlers(handlers) => Some(handlers.names()),
            Beside::Nobody | Beside::Meter(_) | Beside::Traffic(_) => None,
        }
    }
}

impl<N: Node> Sink<N> for Beside {
    fn event(&mut self, event: &Event<'_, N>) {
        match self {
            Beside::Nobody => {}
            Beside::Meter(meter) => meter.event(event),
            Beside::Traffic(traffic) => traffic.event(event),
            Beside::Coverage(coverage) => coverage.as_mut().event(event),
            Beside::Handlers(handlers) => handlers.event(event),
        }
    }
}
