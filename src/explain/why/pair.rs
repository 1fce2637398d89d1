//! `why` with two events: says whether one happened before the other (Lamport, 1978), and shows this with a chain of
//! messages and with their vector clocks.

use crate::beats::Beat;
use crate::chart::Chart;
use pessimist_node::{EventId, Fact, NodeId};
use pessimist_trace::{
    COLUMNS, Cells, EventKind, Trace, as_sentence, count_of, event_text, hung, lane_name, plain, width, wrap,
};
use std::cmp::Ordering;

/// Maximum number of entries of a clock that are all shown. Of more, those that are zero in both clocks are left out.
const FEW_ENTRIES: usize = 12;

/// Two events of a run, and their order.
#[derive(Clone, Debug)]
pub struct Pair<'a> {
    trace: &'a Trace,
    /// If one of them happened before the other, it comes first. Otherwise they stand as they were given.
    pub events: [EventId; 2],
    /// The events that stand for them in the comparison. They differ only if the [causal place](Trace::causal_place) of a fact decides.
    places: [EventId; 2],
    /// The way from the first to the second: both events, and the sending and the arrival of each message between them.
    /// It is empty if neither happened before the other.
    pub chain: Vec<EventId>,
}

impl<'a> Pair<'a> {
    pub fn new(trace: &'a Trace, one: EventId, other: EventId) -> Self {
        let order = |[one, other]: [EventId; 2]| (trace.before(one, other), trace.before(other, one));
        let mut events = [one, other];

        let mut places = events.map(|event| trace.causal_place(event));
        if trace.node(one) == trace.node(other) || order(places) == order(events) {
            places = events;
        }
        if trace.before(places[1], places[0]) {
            events.reverse();
            places.reverse();
        }

        let [first, second] = places;
        let chain = if trace.before(first, second) { chain(trace, first, second) } else { Vec::new() };
        Pair { trace, events, places, chain }
    }

    /// Returns the vector clocks of both events. An event of the network has none.
    pub fn clocks(&self) -> [Option<Vec<u32>>; 2] {
        self.places.map(|event| self.trace.node(event).map(|_| self.trace.vector(event)))
    }

    /// Returns the chain as a chart, if there is one.
    pub fn chart(&self) -> Option<Chart> {
        let last = self.chain.last()?;
        let beat = |event: &EventId| match self.trace.record(*event).kind() {
            EventKind::Send | EventKind::Deliver | EventKind::Lost => {
                Beat { events: vec![*event], ..Beat::default() }
            }
            _ => Beat::with_effect(*event, as_sentence(self.trace.cluster(), &event_text(self.trace, *event))),
        };
        Some(Chart::of_steps("CHAIN", *last, self.chain.iter().map(beat).collect()))
    }

    /// Returns the answer, the two events, and what the answer means.
    pub fn answer(&self) -> Vec<String> {
        let [first, second] = self.events;
        let (answer, meaning) = if first == second {
            let meaning = "No event happens before itself, and none is concurrent with itself. Name two different events \
                to compare them.";
            (format!("{first} and {second} are THE SAME event."), meaning.to_owned())
        } else if self.chain.is_empty() {
            (format!("{first} and {second} are CONCURRENT."), self.meaning_of_concurrent())
        } else {
            (format!("{first} HAPPENED BEFORE {second}."), self.meaning_of_before())
        };

        let mut lines = vec![answer];
        for event in self.distinct_events() {
            let time = if self.trace.is_timed() { format!("{}  ", self.trace.clock(event)) } else { String::new() };
            let head = format!("  {:<1$}  {time}", event.to_string(), self.label_width());
            lines.extend(hung(&head, &plain(&event_text(self.trace, event))));
        }
        for (event, place) in self.events.into_iter().zip(self.places).filter(|(event, place)| event != place) {
            lines.extend(paragraph(&format!(
                "{event} is a fact, which only reports what its step has done. So it counts as one event with {place}, the \
                 sending in that step."
            )));
        }
        lines.extend(paragraph(&meaning));
        lines
    }

    fn meaning_of_before(&self) -> String {
        let [first, second] = self.places;
        let nodes = self.events.map(|event| self.trace.node(event));
        let messages =
            self.chain.windows(2).filter(|step| self.trace.node(step[0]) != self.trace.node(step[1])).count();

        let reason = match nodes {
            [Some(one), Some(other)] if one == other => {
                format!("Both are events of {}, and a node's events happen one after another", self.name(one))
            }
            [Some(_), Some(_)] => {
                format!("A chain of {} leads from {first} to {second}", count_of(messages, "message"))
            }
            _ => format!("The chain below leads from {first} to {second}"),
        };
        format!("{reason}, so {first} can have influenced {second}. This does not say that {second} needed {first}.")
    }

    fn meaning_of_concurrent(&self) -> String {
        let mut text =
            "Neither happened before the other: no chain of messages leads from one to the other".to_owned();
        if self.events.iter().any(|event| self.trace.node(*event).is_none()) {
            return text + ".";
        }

        text += ", so neither node could know of the other's event.";
        if self.trace.is_timed() {
            text += " Concurrent does not mean at the same time: one of them can be much earlier.";
        }
        text
    }

    /// Returns both vector clocks as a table, and says how their comparison gives the answer. `as_sentences` replaces
    /// the table, for a screen reader.
    pub fn comparison(&self, as_sentences: bool) -> Vec<String> {
        let clocks: Vec<(EventId, Vec<u32>)> =
            self.distinct_events().zip(self.clocks()).filter_map(|(event, clock)| Some((event, clock?))).collect();

        let mut lines = vec!["VECTOR CLOCKS".to_owned()];
        if !clocks.is_empty() {
            lines.extend(paragraph(
                "An event's clock has one entry for each node: the number of that node's events that happened before \
                 it. The event itself counts too.",
            ));
            lines.extend(self.entries(&clocks, as_sentences));
        }
        if let [(_, first), (_, second)] = &clocks[..] {
            lines.extend(paragraph(&self.conclusion(first, second)));
        }

        for event in self.distinct_events().filter(|event| self.trace.node(*event).is_none()) {
            lines.extend(paragraph(&format!(
                "{event} is an event of the network. It belongs to no node, so it has no vector clock. No node learns of \
                 it, so it happens before no event of a node, although it can change which messages arrive."
            )));
        }
        if !clocks.is_empty() {
            lines.extend(self.own_stamps());
        }
        lines
    }

    fn entries(&self, clocks: &[(EventId, Vec<u32>)], as_sentences: bool) -> Vec<String> {
        let cluster = self.trace.cluster();
        let is_shown =
            |node: &NodeId| cluster.len() <= FEW_ENTRIES || clocks.iter().any(|(_, clock)| clock[node.index()] > 0);
        let nodes: Vec<NodeId> = cluster.ids().filter(is_shown).collect();

        let mut lines = Vec::new();
        if as_sentences {
            for (event, clock) in clocks {
                let entries: Vec<String> =
                    nodes.iter().map(|node| format!("{} for {}", clock[node.index()], self.name(*node))).collect();
                lines.push(format!("The clock of {event} has {}.", entries.join(", ")));
            }
        } else {
            lines = self.table(clocks, &nodes);
        }
        if nodes.len() < cluster.len() {
            lines.push("The entries of all other nodes are 0.".to_owned());
        }
        lines
    }

    /// Returns a row for each clock, with the signs of their comparison between them. A wide table goes on below.
    fn table(&self, clocks: &[(EventId, Vec<u32>)], nodes: &[NodeId]) -> Vec<String> {
        let mut rows = vec![(String::new(), nodes.iter().map(|node| self.name(*node)).collect::<Vec<_>>())];
        for (event, clock) in clocks {
            rows.push((event.to_string(), nodes.iter().map(|node| clock[node.index()].to_string()).collect()));
        }
        if let [(_, first), (_, second)] = clocks {
            let signs = nodes.iter().map(|node| sign(first[node.index()].cmp(&second[node.index()])).to_owned());
            rows.insert(2, (String::new(), signs.collect()));
        }

        let label_width = self.label_width();
        let cell_width = rows.iter().flat_map(|(_, cells)| cells).map(|cell| width(cell)).max().unwrap_or(0) + 2;
        let per_line = ((COLUMNS - 2 - label_width) / cell_width).max(1);

        let mut lines = Vec::new();
        for start in (0..nodes.len()).step_by(per_line) {
            for (label, cells) in &rows {
                let cells = cells[start..].iter().take(per_line).map(|cell| format!("{:<cell_width$}", Cells(cell)));
                lines.push(format!("  {label:<label_width$}  {}", cells.collect::<String>()).trim_end().to_owned());
            }
        }
        lines
    }

    /// Says what follows from the two clocks alone.
    fn conclusion(&self, first_clock: &[u32], second_clock: &[u32]) -> String {
        let [first, second] = self.events;

        // The entries of the events' own nodes decide the comparison, so they make the best examples.
        let larger = |event: EventId, clock: &[u32], other: &[u32]| {
            let node = self.trace.node(event).filter(|node| clock[node.index()] > other[node.index()])?;
            Some(format!("{} ({} against {})", self.name(node), clock[node.index()], other[node.index()]))
        };
        match (larger(first, first_clock, second_clock), larger(second, second_clock, first_clock)) {
            (Some(one), Some(other)) => format!(
                "{first} has the larger entry for {one}, and {second} has the larger entry for {other}. Each knows of an \
                 event that the other does not, so they are concurrent."
            ),
            _ => format!(
                "No entry of {first} is larger than that of {second}, and at least one is smaller. So {second} knows of \
                 all that {first} knows of, and {first} happened before {second}."
            ),
        }
    }

    /// Tells the clocks apart from those that the protocol may have, and names its stamps in the steps of both events.
    fn own_stamps(&self) -> Vec<String> {
        let trace = self.trace;
        if !trace.is_timed() {
            return Vec::new();
        }

        let mut text =
            "Pessimist computes these clocks from the record of the run. They count every event of a node, also \
            its start, its timers and each fact that it reports."
                .to_owned();
        if !trace.facts().any(|(.., fact)| matches!(fact, Fact::Stamped { .. })) {
            return paragraph(
                &(text + " A clock or a version vector in the protocol itself can have other numbers."),
            );
        }

        text += " The protocol's own stamps count in their own way, so do not compare them with the numbers above.";
        let mut lines = paragraph(&text);
        for event in self.distinct_events() {
            let stamp = trace.stamp_of(event);
            let words = stamp.map(|stamp| format!("the protocol's stamp in this step: {}", event_text(trace, stamp)));
            let head = format!("  {:<1$}  ", event.to_string(), self.label_width());
            lines.extend(words.iter().flat_map(|words| hung(&head, &plain(words))));
        }
        lines
    }

    fn distinct_events(&self) -> impl Iterator<Item = EventId> {
        self.events.into_iter().take(if self.events[0] == self.events[1] { 1 } else { 2 })
    }

    fn label_width(&self) -> usize {
        self.events[0].max(self.events[1]).to_string().len()
    }

    fn name(&self, node: NodeId) -> String {
        plain(lane_name(self.trace.cluster(), node))
    }
}

fn paragraph(text: &str) -> Vec<String> {
    wrap(text, COLUMNS, COLUMNS)
}

fn sign(order: Ordering) -> &'static str {
    match order {
        Ordering::Less => "<",
        Ordering::Equal => "=",
        Ordering::Greater => ">",
    }
}

/// Returns a chain with the fewest messages from an event to one that it happened before. Of the events on one node, it
/// keeps only the first and the last.
fn chain(trace: &Trace, first: EventId, last: EventId) -> Vec<EventId> {
    // For each event from `first` on: the fewest messages that lead to it, and the event before it on that way.
    let mut ways: Vec<Option<(u32, EventId)>> = vec![Some((0, first))];
    let index_of = |event: EventId| event.0.checked_sub(first.0).map(|index| index as usize);
    for event in (first.0 + 1..=last.0).map(EventId) {
        let way_through = |cause: EventId| {
            let (messages, _) = (*ways.get(index_of(cause)?)?)?;
            let is_message = trace.node(cause) != trace.node(event);
            trace.before(cause, event).then_some((messages + u32::from(is_message), cause))
        };
        let causes = trace.causes(event).chain(trace.senders(event));
        let best = causes.filter_map(way_through).min_by_key(|(messages, _)| *messages);
        ways.push(best);
    }

    let mut path = vec![last];
    let mut event = last;
    while event != first {
        event = index_of(event).and_then(|index| ways[index]).map_or(first, |(_, before)| before);
        path.push(event);
    }
    path.reverse();

    let on_one_node = path.chunk_by(|one, next| trace.node(*one) == trace.node(*next));
    let mut chain: Vec<EventId> = on_one_node.flat_map(|events| [events[0], events[events.len() - 1]]).collect();
    chain.dedup();
    chain
}
