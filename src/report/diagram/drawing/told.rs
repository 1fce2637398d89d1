//! Reads what a story or a reason needs from the session, and draws it.

use super::Drawing;
use crate::diagram::cells::Medium;
use crate::diagram::failures::Failure;
use crate::diagram::telling::{Script, Told, tell, tell_reason};
use pessimist_explain::{Chart, ChartRequest};
use pessimist_scenario::{Scenario, Session};
use pessimist_trace::Trace;

/// Maximum number of events of a run whose story has the contents of its messages. To read them, parts of the run are repeated. Our choice.
const MOST_REPEATED: usize = 5000;

impl<'a> Drawing<'a> {
    pub(crate) fn for_story(scenario: &'a Scenario, session: &'a mut dyn Session, failures: Vec<Failure>) -> Self {
        Drawing { scenario: Some(scenario), failures, ..Drawing::from_session(session, "") }
    }

    pub(crate) fn trace(&self) -> &Trace {
        self.session.trace()
    }

    pub(crate) fn chart(&mut self, request: ChartRequest) -> Chart {
        self.session.chart(request)
    }

    pub(crate) fn tell(&mut self, script: &Script<'_>) -> Told {
        self.read_for(script);
        tell(self.source(), script)
    }

    /// Draws a reason in at most `lines` lines, and marks the event that it explains.
    pub fn tell_reason(&mut self, chart: &Chart, lines: usize, medium: Medium) -> Told {
        let script = Script::of_reason(chart, lines, medium);
        self.failures = vec![Failure::new("", String::new(), Some(chart.request.event))];
        self.read_for(&script);
        tell_reason(self.source(), chart, &script)
    }

    fn read_for(&mut self, script: &Script<'_>) {
        if script.meanwhile.is_none() || self.session.trace().len() <= MOST_REPEATED {
            let events = script.candidates(self.session.trace());
            self.contents.read(self.session, &self.conventions, &events);
        }
    }
}
