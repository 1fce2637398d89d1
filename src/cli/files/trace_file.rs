//! Writing a run as a trace, and reading the scenario in a trace.

use pessimist_check::{Ruling, Verdict};
use pessimist_kernel::StopReason;
use pessimist_node::{EventId, HandlerFailure, SimTime};
use pessimist_scenario::{Diagnostic, Failure, Panic, Scenario, Session, syntax};
use pessimist_trace::{Digest, Footer, Header, RecordedError, RecordedVerdict, TRACE_FORMAT, TRACE_VERSION};
use std::cell::RefCell;
use std::io::Write;
use std::rc::Rc;

pub fn header(scenario: &Scenario) -> String {
    let header = Header {
        format: TRACE_FORMAT.to_owned(),
        version: TRACE_VERSION,
        pessimist: env!("CARGO_PKG_VERSION").to_owned(),
        scenario: scenario.name.clone(),
        variant: scenario.variant.clone(),
        hash: scenario.hash.clone(),
        content: scenario.content.clone(),
        seed: scenario.plan.seed,
        until: scenario.plan.until.0,
        nodes: scenario.plan.cluster.names().to_vec(),
    };
    serde_json::to_string(&header).expect("a header is plain data")
}

/// A writer that passes event lines on and computes their digest.
#[derive(Clone)]
pub struct HashedLines(Rc<RefCell<(Box<dyn Write>, Digest)>>);

impl HashedLines {
    pub fn new(out: Box<dyn Write>) -> Self {
        HashedLines(Rc::new(RefCell::new((out, Digest::default()))))
    }

    /// Returns the digest of the lines written so far.
    pub fn digest(&self) -> String {
        self.0.borrow().1.shown()
    }
}

/// Expects one complete line per call, as recorders write them.
impl Write for HashedLines {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        let (out, digest) = &mut *self.0.borrow_mut();
        digest.add(String::from_utf8_lossy(bytes).trim_end_matches('\n'));
        out.write_all(bytes).map(|()| bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        self.0.borrow_mut().0.flush()
    }
}

/// Returns the footer line of a run whose event lines were written.
pub fn footer(session: &dyn Session, lines: &HashedLines, verdicts: &[(Ruling, Verdict)]) -> String {
    let verdict = |(ruling, verdict): &(Ruling, Verdict)| RecordedVerdict {
        claim: format!("{:?}", verdict.claim),
        holds: verdict.holds,
        text: verdict.text.clone(),
        judged: matches!(ruling, Ruling::Held | Ruling::Broken),
    };
    let footer = Footer {
        run: session.digest().map(str::to_owned),
        verdicts: verdicts.iter().map(verdict).collect(),
        error: session.panic().map(recorded_error),
        ..ending(session.trace().len(), session.end(), session.over(), lines)
    };
    serde_json::to_string(&footer).expect("a footer is plain data")
}

/// Returns the footer line of a run that cannot be repeated, and was not judged yet.
pub fn bare_footer(events: usize, end: SimTime, over: &Result<StopReason, Failure>, lines: &HashedLines) -> String {
    let mut footer = ending(events, end, *over.as_ref().unwrap_or(&StopReason::Quiet), lines);
    if let Err(Failure::Panicked(failure)) = over {
        let event = EventId(events.saturating_sub(1) as u32);
        footer.error = Some(recorded_error(&Panic { event, failure: failure.clone(), place: None }));
    }
    serde_json::to_string(&footer).expect("a footer is plain data")
}

fn ending(events: usize, end: SimTime, over: StopReason, lines: &HashedLines) -> Footer {
    let over = match over {
        StopReason::Until => "until",
        StopReason::Quiet => "quiet",
        StopReason::Events => "events",
        StopReason::Standstill => "standstill",
        StopReason::Scheduled => "scheduled",
        StopReason::Stuck => "stuck",
    };
    Footer {
        events,
        end: end.0,
        over: over.to_owned(),
        digest: lines.digest(),
        run: None,
        verdicts: Vec::new(),
        error: None,
    }
}

fn recorded_error(Panic { event, failure, place }: &Panic) -> RecordedError {
    let (program, text) = match failure {
        HandlerFailure::Panic(message) => (None, message),
        HandlerFailure::Program(failure) => (Some(failure.program.clone()), &failure.text),
    };
    RecordedError { event: event.0, program, text: text.clone(), place: place.clone() }
}

/// Returns a trace's scenario, as it was run.
pub fn scenario(header: &Header) -> Result<Scenario, Diagnostic> {
    as_run(header, &header.content)
}

/// Returns the minimal scenario that is needed to show a trace, if this release cannot read the complete one.
pub fn bare_scenario(header: &Header) -> Result<Scenario, Diagnostic> {
    let tree = syntax::parse(&header.content).ok();
    let written = |name| tree.as_ref().and_then(|tree| tree.field(name)).map(|field| field.value.canonical());
    let title = written("title").unwrap_or_else(|| format!("{:?}", header.scenario));
    let all = || format!("{{\"node\": {:?}}}", header.nodes);
    let bare = |protocol: &str, cluster: &str| {
        as_run(header, &format!("Scenario(title: {title}, protocol: {protocol}, cluster: {cluster})"))
    };
    let of_tree = |name, other: String| written(name).unwrap_or(other);
    let protocol = of_tree("protocol", "Unknown".to_owned());
    let mut scenario = bare(&protocol, &of_tree("cluster", all())).or_else(|_| bare("Unknown", &all()))?;
    scenario.mark_unread();
    Ok(scenario)
}

fn as_run(header: &Header, content: &str) -> Result<Scenario, Diagnostic> {
    let mut scenario = Scenario::parse(&header.scenario, content, None)?;
    scenario.set_seed(header.seed);
    scenario.plan.until = SimTime(header.until);
    Ok(scenario)
}
