//! Compares a run with a recorded one, line by line, while it happens.

use super::TraceFile;
use pessimist_node::EventId;
use std::cell::RefCell;
use std::io::Write;
use std::rc::Rc;
use std::sync::Arc;

/// The first event at which a run and a trace differ. If one of the lines is `None`, its events end there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Departure {
    pub event: EventId,
    /// Its line in the trace.
    pub recorded: Option<String>,
    /// Its line in the run.
    pub now: Option<String>,
}

/// Receives the event lines of a run, one per write, and compares them with those of a trace.
#[derive(Clone)]
pub struct Comparison {
    file: Arc<TraceFile>,
    seen: Rc<RefCell<ComparisonState>>,
}

#[derive(Default)]
struct ComparisonState {
    events: u32,
    departure: Option<Departure>,
}

impl Comparison {
    /// Creates a comparison with a trace, before the run's first event.
    pub fn new(file: Arc<TraceFile>) -> Self {
        Comparison { file, seen: Rc::default() }
    }

    /// Returns the first difference after the end of the run. If the trace was cut short, the run may continue after its end.
    pub fn departure(&self) -> Option<Departure> {
        let seen = self.seen.borrow();
        let event = EventId(seen.events);
        let goes_on = (event.0 as usize) < self.file.events();
        let rest = || Departure { event, recorded: Some(self.file.line(event).to_owned()), now: None };
        seen.departure.clone().or_else(|| goes_on.then(rest))
    }
}

impl Write for Comparison {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        let mut seen = self.seen.borrow_mut();
        let event = EventId(seen.events);
        seen.events += 1;
        if seen.departure.is_some() {
            return Ok(bytes.len());
        }
        let now = String::from_utf8_lossy(bytes);
        let now = now.trim_end_matches('\n');
        let recorded = ((event.0 as usize) < self.file.events()).then(|| self.file.line(event));
        let is_cut_here = recorded.is_none() && self.file.footer().is_none();
        if recorded != Some(now) && !is_cut_here {
            let (recorded, now) = (recorded.map(str::to_owned), Some(now.to_owned()));
            seen.departure = Some(Departure { event, recorded, now });
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}
