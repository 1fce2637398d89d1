//! The things that are found out about a run once, so that no frame has to read all of it.

use crate::branches::Future;
use crate::lesson::Lesson;
use crate::picture::pieces::Moment;
use crate::picture::plan::Needs;
use crate::questions::{Question, generator};
use crate::show::Mark;
use crate::timeline::overview::Overview;
use crate::timeline::zoom::Zoom;
use pessimist_explain::History;
use pessimist_node::{EventId, Fact, NodeId, SharedSort, SortedSet};
use pessimist_report::diagram::{Conventions, Failure};
use pessimist_report::{Estimate, Gauge, Gauges, Kind, Samples, booted, end_of_handler};
use pessimist_scenario::Session;
use pessimist_trace::{EventKind, Trace};

pub struct Index {
    /// The violations in the order of their events.
    pub violations: Vec<Mark>,
    pub history: History,
    pub overview: Overview,
    pub zoom: Zoom,
    pub gauges: Gauges,
    pub conventions: Conventions,
    /// The relations, chains and queues that the scenario asks for.
    pub samples: Option<Samples>,
    pub failures: Vec<Failure>,
    /// The last event of the cluster's first boot.
    pub booted: EventId,
}

impl Index {
    /// Reads a run, which must have events.
    pub fn new(session: &mut dyn Session, lesson: &Lesson, mut violations: Vec<Mark>) -> Self {
        let gauges = Gauges::new(session, lesson.scenario.as_ref());
        let trace = session.trace();
        violations.retain(|mark| trace.get(mark.event).is_some());
        violations.shared_sort_by_key(|mark| mark.event);
        let history = History::from_trace(trace);

        let from_mark = |mark: &Mark| Failure::new(Failure::VIOLATION, mark.headline.clone(), Some(mark.event));
        let failures = match lesson.scenario {
            Some(_) => lesson.failures.clone(),
            None => violations.iter().map(from_mark).collect(),
        };

        Index {
            overview: Overview::new(session, &history, &violations),
            zoom: Zoom::new(trace, &violations),
            booted: booted(trace),
            conventions: Conventions::from_session(session),
            samples: Samples::read(session, &gauges, &history),
            failures,
            violations,
            history,
            gauges,
        }
    }
}

/// Another run for the debugger, made ready on another thread.
pub struct Loaded {
    pub future: Future,
    pub index: Index,
    pub needs: Needs,
    /// The tool's own questions, if they are asked without a request.
    pub own: Option<Vec<Question>>,
}

impl Loaded {
    pub fn new(mut future: Future, is_quiz: bool) -> Self {
        let session = future.session.as_mut();
        let index = Index::new(session, &future.lesson, std::mem::take(&mut future.violations));
        let own = is_quiz.then(|| generator::questions(session.trace(), session.knows_time(), &future.questions));
        Loaded { needs: needs(session, &index.gauges, &index.history), index, own, future }
    }
}

/// Returns the gauges that the picture shows at the cursor. These are usually those at the end of the cursor's handler.
pub fn pictured_gauges(
    session: &mut dyn Session,
    gauges: &Gauges,
    history: &History,
    cursor: EventId,
    limit: u32,
    node: NodeId,
) -> Vec<Gauge> {
    let trace = session.trace();
    if trace.node(cursor) != Some(node) || !explains_decision(trace, cursor) {
        let end = end_of_handler(trace, cursor, limit);
        return gauges.read(session, history, end, node);
    }

    // An abort removes its own reason, such as the locks of a deadlock, so only the state before the handler shows that.
    let before = EventId(trace.handler_of(cursor).0.saturating_sub(1));
    let mut shown = gauges.read(session, history, before, node);

    // Any remark may be the reason, so none may be left out. An earlier decision makes room.
    shown.retain(|gauge| gauge.kind != Kind::Decision || gauge.amount > 0);
    for remark in shown.iter_mut().filter(|gauge| gauge.kind == Kind::Remark) {
        remark.kind = Kind::Phrase;
    }
    shown
}

/// Maximum number of events between a decision and its reason, while the node waits for its disk. Our choice.
const DECISION_WITHIN: usize = 64;

/// Returns whether an event is a note of a running node, whose next fact commits or aborts a transaction.
fn explains_decision(trace: &Trace, event: EventId) -> bool {
    let is_booting = trace.record(trace.handler_of(event)).kind() == EventKind::Boot;
    if is_booting || !matches!(trace.fact(event), Some(Fact::Note(_))) {
        return false;
    }

    let later = (event.0 + 1..trace.len() as u32).map(EventId).take(DECISION_WITHIN);
    let mut own = later.filter(|id| trace.node(*id) == trace.node(event));
    matches!(own.find_map(|id| trace.fact(id)), Some(Fact::Settled { .. }))
}

/// Number of moments at which the gauges are sampled, evenly spread, and at most as many after faults. Our choice.
const SAMPLES: usize = 12;
/// The same number for a run with more events than the second number, in which each sample takes milliseconds.
const LONG_RUN: (usize, usize) = (2, 8000);

/// Finds the room that the nodes need in the picture.
pub fn needs(session: &mut dyn Session, gauges: &Gauges, history: &History) -> Needs {
    let trace = session.trace();
    let cluster = trace.cluster().clone();
    let samples = if trace.len() > LONG_RUN.1 { LONG_RUN.0 } else { SAMPLES };
    let spread = (1..=samples).map(|sample| EventId(((trace.len() - 1) * sample / samples) as u32));
    let faults = trace.faults().iter().map(|record| record.event).take(samples);
    let questions = session.moments().iter().map(|moment| EventId(moment.before.0.saturating_sub(1)));
    let reasons = trace.facts().map(|(id, ..)| id).filter(|id| explains_decision(trace, *id)).take(samples);
    let moments = spread.chain(faults).chain(questions).chain([booted(trace)]).filter(|id| trace.get(*id).is_some());
    let moments: SortedSet<EventId> =
        moments.map(|event| end_of_handler(trace, event, u32::MAX)).chain(reasons).collect();
    let mut needs = Needs::new(cluster.len());
    needs.has_curve = !gauges.curves().is_empty() || !Estimate::all_if_many(session.trace()).is_empty();
    for at in moments {
        let picture = session.picture(at);
        for node in cluster.ids() {
            let shown = pictured_gauges(session, gauges, history, at, u32::MAX, node);
            let moment = Moment::new(session.trace(), &picture, node.index());
            needs.add(node.index(), picture.nodes[node.index()].badge.as_ref(), &shown, moment);
        }
    }
    needs
}
