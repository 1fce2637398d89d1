//! A storm of messages: one kind of message causes more than one further message, again and again.

use pessimist_kernel::{Plan, StopReason};
use pessimist_node::{EventId, SortedMap};
use pessimist_scenario::{RecordedRun, Runner};
use pessimist_trace::{EventKind, Lines, Trace, grouped};

/// Numbers of first events in which a storm is looked for. Our choice: it can begin late, but the debugger should open at once.
const BEGINNINGS: [u32; 2] = [5000, 100_000];

/// In a storm, at least one event in so many is a message that is still in flight at the end. Our choice.
const IN_FLIGHT_AMONG: usize = 10;

pub struct Storm {
    /// The message whose arrivals have added most messages.
    kind: &'static str,
    /// The first of its arrivals that has caused several messages.
    pub beginning: EventId,
    arrivals: u64,
    caused: u64,
}

impl Storm {
    /// Returns the beginning of a run without an end, if that shows a storm.
    pub fn in_beginning(runner: &dyn Runner, plan: &Plan) -> Option<(RecordedRun, Storm)> {
        BEGINNINGS.into_iter().find_map(|events| {
            let runner = runner.replanned(Plan { max_events: events.min(plan.max_events), ..plan.clone() });
            let opened = runner.open(plan.seed, Lines::None, &mut |_, _| true).ok()?;
            let storm =
                Storm::find(opened.session.trace()).filter(|_| opened.session.over() == StopReason::Events)?;
            Some((opened, storm))
        })
    }

    /// Finds the storm in a run that was stopped, if it has one.
    pub fn find(trace: &Trace) -> Option<Storm> {
        let is = |event: &EventId, kind| trace.record(*event).kind() == kind;
        let sends = || trace.ids().filter(|event| is(event, EventKind::Send));
        if sends().filter(|send| trace.end_of(*send).is_none()).count() * IN_FLIGHT_AMONG < trace.len() {
            return None;
        }

        let mut caused = vec![0_u64; trace.len()];
        sends().for_each(|send| caused[trace.handler_of(send).0 as usize] += 1);

        let mut kinds: SortedMap<&str, (u64, u64, Option<EventId>)> = SortedMap::new();
        for arrival in trace.ids().filter(|event| is(event, EventKind::Deliver)) {
            let (arrivals, all, beginning) = kinds.entry(trace.name(arrival)).or_default();
            let own = caused[arrival.0 as usize];
            (*arrivals, *all, *beginning) = (*arrivals + 1, *all + own, beginning.or((own > 1).then_some(arrival)));
        }

        let storms = kinds.into_iter().filter_map(|(kind, (arrivals, caused, beginning))| {
            Some(Storm { kind, beginning: beginning.filter(|_| caused > arrivals)?, arrivals, caused })
        });
        // Without growth, the messages in flight come from timers or from a slow link.
        let most = storms.max_by_key(Storm::added)?;
        (most.added() * IN_FLIGHT_AMONG as u64 >= trace.len() as u64).then_some(most)
    }

    fn added(&self) -> u64 {
        self.caused - self.arrivals
    }

    pub fn describe(&self) -> String {
        let Storm { kind, beginning, .. } = self;
        let [arrivals, caused] = [self.arrivals, self.caused].map(grouped);
        format!("{kind} multiplies: {arrivals} of them have caused {caused} messages, first in {beginning}")
    }
}
