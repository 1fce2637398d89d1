//! Fills the gauges that follow from the trace alone: decisions, locks, effects, values, estimates and the operations of clients.

use super::gauges::{Gauges, Kind};
use pessimist_node::{Datum, EventId, Fact, LossReason, NodeId, OperationId, Outcome, SimTime};
use pessimist_scenario::internal::Shown;
use pessimist_trace::internal::{bare, side_by_side};
use pessimist_trace::{EventKind, Trace, operation_words, outcome_words};

/// Maximum number of items of a list that a gauge shows, from its end. Our choice.
const MOST_ITEMS: usize = 6;

pub fn measure(trace: &Trace, shown: &[Shown], gauges: &mut Gauges<'_>) {
    let operations = trace.operations().iter().map(|record| record.operation.id.0 as usize + 1).max().unwrap_or(0);
    let tallies = trace.cluster().ids().map(|_| Tally::default()).collect();
    let mut reader = Reader { trace, shown, gauges, tallies, effects: vec![0; operations] };
    trace.ids().for_each(|id| reader.event(id));
}

struct Reader<'a, 'b> {
    trace: &'a Trace,
    shown: &'a [Shown],
    gauges: &'a mut Gauges<'b>,
    tallies: Vec<Tally<'a>>,
    /// The number of effects of each operation.
    effects: Vec<u64>,
}

/// The counts of one node so far.
#[derive(Default)]
struct Tally<'a> {
    in_doubt: Vec<&'a Datum>,
    effects: u64,
    /// The largest number of effects that an operation had reached with an effect at this node.
    most_effects: u64,
    timeouts: u64,
    refused: u64,
}

impl<'a> Reader<'a, '_> {
    fn event(&mut self, id: EventId) {
        let (trace, record) = (self.trace, self.trace.record(id));
        if trace.loss(id) == Some(LossReason::Full)
            && let Some(receiver) = record.cause().and_then(|send| trace.peer(send))
        {
            let tally = &mut self.tallies[receiver.index()];
            tally.refused += 1;
            self.gauges.set(
                (record.time(), receiver),
                Kind::Losses,
                "inbox",
                format!("{} dropped", tally.refused),
                0,
            );
        }
        let Some(node) = trace.node(id) else { return };
        let at = (record.time(), node);
        if record.kind() == EventKind::Boot {
            self.gauges.forget(record.time(), node);
        } else if let Some(asked) = trace.operation(id) {
            self.request(at, format!("asks: {}", operation_words(trace, asked.operation.id)), false);
        } else if let Some(fact) = trace.fact(id) {
            self.fact(at, record.local().0, fact);
        }
    }

    fn fact(&mut self, at: (SimTime, NodeId), wall_clock: i64, fact: &'a Fact) {
        let (gauges, tally) = (&mut *self.gauges, &mut self.tallies[at.1.index()]);
        match fact {
            Fact::Decided { value } => gauges.set(at, Kind::Decision, "", format!("decides {}", bare(value)), 0),
            Fact::Prepared { about } | Fact::Settled { about, .. } => {
                tally.in_doubt.retain(|open| *open != about);
                let mut text = String::new();
                match fact {
                    Fact::Settled { value, .. } => text = format!("{}: {}", bare(about), bare(value)),
                    _ => tally.in_doubt.push(about),
                }
                if let Some(oldest) = tally.in_doubt.first() {
                    text = format!("{}: in doubt", bare(oldest));
                }
                gauges.set(at, Kind::Decision, "", text, u64::from(!tally.in_doubt.is_empty()));
            }
            Fact::Acquired { token } => gauges.set(at, Kind::Lock, "", format!("has lock, token {token}"), 0),
            Fact::Locked { key, token } => {
                gauges.set(at, Kind::Lock, key, format!("has lock {key}, token {token}"), 0)
            }
            Fact::Released { .. } => gauges.set(at, Kind::Lock, "", String::new(), 0),
            Fact::Unlocked { key, .. } => gauges.set(at, Kind::Lock, key, String::new(), 0),
            Fact::Effect { operation } => self.effect(at, *operation),
            Fact::Stored { key, values }
                if self.shown.iter().any(|it| matches!(it, Shown::Value(name) if *name.value == **key)) =>
            {
                gauges.set(at, Kind::Value, key, format!("{key}: {}", values_in_short(values)), 0);
            }
            Fact::ClockEstimated { time, error } => {
                gauges.set(at, Kind::Bound, "", "states".to_owned(), error.0.div_ceil(1000));
                // An estimate that is the wall clock's reading is on the dial already.
                let text = if *time == wall_clock { "" } else { "estimate off by" };
                let off = time.saturating_sub_unsigned(at.0.0).unsigned_abs() / 1000;
                gauges.set(at, Kind::Estimate, "", text.to_owned(), off);
            }
            Fact::Returned { operation, outcome } => {
                let words = match outcome {
                    Outcome::Failed => format!("{} failed", operation_words(self.trace, *operation)),
                    Outcome::Ok(_) => outcome_words(self.trace, *operation, outcome),
                };
                self.request(at, words, *outcome == Outcome::Failed);
            }
            Fact::TimedOut { operation } => {
                tally.timeouts += 1;
                if tally.timeouts > 1 {
                    gauges.set(at, Kind::Losses, "", format!("{} timeouts", tally.timeouts), 0);
                }
                self.request(at, format!("{}: unknown", operation_words(self.trace, *operation)), true);
            }
            _ => {}
        }
    }

    /// Shows an operation at a client. Other nodes that receive operations have more important things to show.
    fn request(&mut self, at: (SimTime, NodeId), text: String, has_failed: bool) {
        if self.trace.cluster().group_of(at.1).name == "client" {
            self.gauges.set(at, Kind::Request, "", text, u64::from(has_failed));
        }
    }

    fn effect(&mut self, at: (SimTime, NodeId), operation: OperationId) {
        let Some(count) = self.effects.get_mut(operation.0 as usize) else { return };
        let tally = &mut self.tallies[at.1.index()];
        *count += 1;
        tally.effects += 1;
        let verb = self
            .shown
            .iter()
            .find_map(|it| if let Shown::Effects(verb) = it { Some(verb.value.trim()) } else { None });
        let verb = verb.unwrap_or("done");
        if *count >= tally.most_effects {
            tally.most_effects = *count;
            let times = if *count == 1 { "once".to_owned() } else { format!("{count} times") };
            let text = format!("{verb} {times}: {}", operation_words(self.trace, operation));
            self.gauges.set(at, Kind::Effect, "", text, *count);
        }
        if tally.effects > tally.most_effects {
            self.gauges.set(at, Kind::Total, "", format!("{} {verb} in all", tally.effects), 0);
        }
    }
}

/// Formats the values of a key. Of a long list it shows the end and the length.
fn values_in_short(values: &[Datum]) -> String {
    match values {
        [Datum::List(items)] if items.len() > MOST_ITEMS => {
            let end: Vec<String> = items[items.len() - MOST_ITEMS..].iter().map(Datum::to_string).collect();
            format!("[.. {}] ({} items)", end.join(" "), items.len())
        }
        _ => side_by_side(values),
    }
}
