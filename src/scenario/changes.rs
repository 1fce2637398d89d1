//! The changes that a user makes by hand: with `--but`, in the debugger or on the page.

use crate::edit::parse_input;
use crate::overrides::sides::place_in_added_fault;
use crate::plot::without_plot;
use crate::resolve::contacts::OPERATION_KEY;
use crate::resolve::moments::remove_moments;
use crate::run::branches::expects_events;
use crate::syntax::{Body, Kind, Node};
use crate::tree::{append, entries_mut, label, remove_all, retain, set_kind, text, value, value_mut};
use crate::{Diagnostic, FieldKind, Scenario};
use pessimist_kernel::{Rule, Trigger};
use pessimist_node::{EventId, OperationId, SimSpan, SimTime};
use pessimist_trace::count_of;
use std::convert::Infallible;
use std::fmt;
use std::str::FromStr;

/// One change. Branches and links store its text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// `(..)` adds this entry.
    Entry(String),
    /// `until 3s` sets the end of the run.
    Until(SimSpan),
    /// `without (..)` switches off the fault with this canonical text.
    Without(String),
    /// `insert 2 after e98` renumbers the events in `after: (event: ..)`, because a fault of a message adds events before them.
    Insert {
        /// The number of added events.
        count: u32,
        /// The last event that keeps its number.
        after: EventId,
    },
    /// `send 4 to n3` makes a client send the operation with this number to this server, and to no other.
    SendTo(OperationId, String),
    /// `stop 385ms after 1 0 0` switches off the requests that the scenario's workload has not made yet.
    StopRequests {
        /// The time of the change.
        at: SimSpan,
        /// For each entry of the workload, the number of requests that it has made until then.
        made: Vec<u32>,
    },
}

impl Change {
    fn from_keyword(text: &str) -> Option<Change> {
        match text.trim().split_once(' ')? {
            ("until", end) => Some(Change::Until(end.trim().parse().ok()?)),
            ("without", entry) => Some(Change::Without(entry.to_owned())),
            ("insert", rest) => {
                let (count, after) = rest.split_once(" after e")?;
                Some(Change::Insert { count: count.parse().ok()?, after: EventId(after.parse().ok()?) })
            }
            ("send", rest) => {
                let (number, server) = rest.split_once(" to ")?;
                Some(Change::SendTo(OperationId(number.parse().ok()?), server.to_owned()))
            }
            ("stop", rest) => {
                let (at, counts) = rest.split_once(" after ")?;
                let made: Result<_, _> = counts.split(' ').map(str::parse).collect();
                Some(Change::StopRequests { at: at.parse().ok()?, made: made.ok()? })
            }
            _ => None,
        }
    }
}

impl FromStr for Change {
    /// Any other text counts as an entry, whose mistakes the scenario reports with their positions.
    type Err = Infallible;

    fn from_str(text: &str) -> Result<Change, Infallible> {
        Ok(Change::from_keyword(text).unwrap_or_else(|| Change::Entry(text.to_owned())))
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Change::Entry(entry) => f.write_str(entry),
            Change::Until(end) => write!(f, "until {end}"),
            Change::Without(entry) => write!(f, "without {entry}"),
            Change::Insert { count, after } => write!(f, "insert {count} after {after}"),
            Change::SendTo(operation, server) => write!(f, "send {} to {server}", operation.0),
            Change::StopRequests { at, made } => {
                write!(f, "stop {at} after")?;
                made.iter().try_for_each(|count| write!(f, " {count}"))
            }
        }
    }
}

/// The start of the first line of a saved branch, before the name of its run.
pub const BRANCH_HEADING: &str = "// A branch of ";

impl Scenario {
    /// Returns whether a user has changed the faults or operations for which the scenario's expectations were written.
    pub fn is_changed(&self) -> bool {
        self.is_changed || expects_events(&self.plan) || self.text.starts_with(BRANCH_HEADING)
    }

    /// Returns the entries of the field `faults`. Each has the position of its rule in the plan.
    pub fn fault_entries(&self) -> &[Node] {
        self.tree.list("faults")
    }

    /// Returns the rule of each entry of the field `workload`.
    pub fn workload_rules(&self) -> impl Iterator<Item = &Rule> {
        self.plan.rules.iter().skip(self.fault_entries().len()).take(self.tree.list("workload").len())
    }
}

/// Returns whether a rule of the workload can make a request after `now`, if it has `made` so many. The user's own requests do not count.
pub fn has_later_requests(rule: &Rule, now: SimTime, made: u32) -> bool {
    match rule.trigger {
        Trigger::At(_) => made == 0,
        Trigger::On { times, .. } => made < times,
        Trigger::Every { until, .. } | Trigger::Loop { until, .. } => now < until,
        Trigger::Event { .. } => false,
    }
}

impl Scenario {
    /// Returns the scenario with additional entries at the end of its faults, with the same seed and end, as if the
    /// user had pasted them there. Nothing else in the run changes, because every random draw has its own key.
    pub fn with_faults(&self, entries: &[String]) -> Result<Scenario, Diagnostic> {
        self.with_entries("faults", entries)
    }

    /// Returns the scenario with additional entries at the end of one of its lists: `faults` or `workload`. It has no lesson and no
    /// questions, because they describe another run. In place of an entry, `until 3s` sets the end of the run.
    pub fn with_entries(&self, list: &str, entries: &[String]) -> Result<Scenario, Diagnostic> {
        let mut tree = self.tree.clone();
        let mut until = self.plan.until;
        let mut has_changed = self.is_changed();
        for text in entries {
            let Ok(change) = text.parse();
            has_changed |= !matches!(change, Change::Until(_));
            match change {
                Change::Entry(entry) => {
                    let mut added = parse_input(&entry)?;
                    place_in_added_fault(self, &mut added).map_err(|mistake| self.diagnostic(mistake))?;
                    append(&mut tree, list, vec![added]);
                }
                Change::Until(end) => until = SimTime(end.0),
                Change::Without(entry) => switch_off(&mut tree, &entry),
                Change::SendTo(operation, server) => choose_server(&mut tree, operation, server),
                Change::StopRequests { at, made } => {
                    let entries = entries_mut(&mut tree, "workload").iter_mut().zip(self.workload_rules());
                    for ((entry, rule), made) in entries.zip(made) {
                        stop_requests(entry, rule, at, made);
                    }
                }
                Change::Insert { count, after } => {
                    for list in ["faults", "workload"] {
                        entries_mut(&mut tree, list).iter_mut().for_each(|entry| renumber(entry, count, after.0));
                    }
                }
            }
        }
        if has_changed {
            withhold_texts(&mut tree, self.title_without_faults(entries));
        }
        // An earlier end is not written, because the entries after it would then be refused.
        if until > self.written_end {
            set_kind(&mut tree, "until", Kind::Text(SimSpan(until.0).to_string()));
        }
        let mut changed = Scenario::parse(&self.name, &tree.pretty(), None)?;
        changed.variant = self.variant.clone();
        changed.is_changed = has_changed;
        changed.added_nodes = self.added_nodes.clone();
        changed.plan.seed = self.plan.seed;
        changed.plan.until = until;
        Ok(changed)
    }

    /// Returns a new title if some of the changes switch a fault off, because the author's title is often about that fault.
    fn title_without_faults(&self, changes: &[String]) -> Option<String> {
        let count = changes.iter().filter(|text| matches!(text.parse(), Ok(Change::Without(_)))).count();
        // After an option such as `--nodes`, the title names that option.
        let subject = if self.is_changed { &self.title } else { &self.protocol.name };
        (count > 0).then(|| format!("{subject}, with {} switched off", count_of(count, "fault")))
    }

    /// Returns the scenario with `Holds(..)` in place of each `Violated(..)`; `None` if it expects no violation.
    pub fn expecting_no_violation(&self) -> Option<Scenario> {
        let mut tree = self.tree.clone();
        let mut has_changed = false;
        for expectation in entries_mut(&mut tree, "expect") {
            if let Kind::Word(word, property) = &without_plot(expectation).kind
                && word == "Violated"
            {
                expectation.kind = Kind::Word("Holds".to_owned(), property.clone());
                has_changed = true;
            }
        }

        let mut changed = has_changed.then(|| Scenario::parse(&self.name, &tree.pretty(), None))?.ok()?;
        changed.variant = self.variant.clone();
        Some(changed)
    }
}

fn choose_server(tree: &mut Node, operation: OperationId, server: String) {
    let mut contacts = match value(tree, "contacts").map(|contacts| &contacts.kind) {
        Some(Kind::Map(pairs)) => pairs.clone(),
        _ => Vec::new(),
    };
    let string = |text| Node { span: 0..0, kind: Kind::Text(text) };
    let key = string(format!("{OPERATION_KEY}{}", operation.0));

    contacts.retain(|(other, _)| other.kind != key.kind);
    contacts.push((key, string(server)));
    set_kind(tree, "contacts", Kind::Map(contacts));
}

/// Limits an entry of the workload to the requests that it has made.
fn stop_requests(entry: &mut Node, rule: &Rule, at: SimSpan, made: u32) {
    if !has_later_requests(rule, SimTime(at.0), made) {
        return;
    }

    match rule.trigger {
        Trigger::Every { from, .. } | Trigger::Loop { from, .. } if from.0 <= at.0 => {
            set_kind(entry, "until", Kind::Text(at.to_string()));
        }
        Trigger::On { .. } if made > 0 => set_kind(entry, "times", Kind::Number(made.to_string())),
        // Faults and claims may name the entry, so it stays, as a series that ends before its first request.
        _ => {
            remove_all(entry, &["at", "on", "nth", "after", "think", "from", "times"]);
            set_kind(entry, "every", Kind::Text("1s".to_owned()));
            set_kind(entry, "until", Kind::Text("0s".to_owned()));
        }
    }
}

fn renumber(entry: &mut Node, count: u32, after: u32) {
    if let Some(event) = entry.field_mut("after").and_then(|field| field.value.field_mut("event"))
        && let Kind::Number(text) = &mut event.value.kind
        && let Some(number) = text.parse::<u32>().ok().filter(|number| *number > after)
    {
        *text = number.saturating_add(count).to_string();
    }
}

/// Switches off a fault, and the faults that are aimed at its node with `Same`.
fn switch_off(tree: &mut Node, wanted: &str) {
    let mut faults = tree.list("faults").to_vec();
    let Some(position) = faults.iter().position(|entry| entry.canonical() == wanted) else { return };
    let entry = faults.remove(position);
    set_kind(tree, "faults", Kind::List(faults));
    let Some(label) = label(&entry) else { return };
    let same = format!("Same({label:?})");
    while let Some(other) = tree.list("faults").iter().find(|other| action_of(other).contains(&same)) {
        let other = other.canonical();
        switch_off(tree, &other);
    }
    // Operations and claims that wait for the fault still need its moment.
    let mut users = ["faults", "workload", "expect", "explore"].into_iter().filter_map(|name| tree.field(name));
    if users.any(|field| field.value.find_text(label).is_some()) {
        let mut mark = entry.clone();
        set_kind(&mut mark, "do", Kind::Word("Mark".to_owned(), None));
        let mut faults = tree.list("faults").to_vec();
        faults.insert(position.min(faults.len()), mark);
        set_kind(tree, "faults", Kind::List(faults));
        set_fault_words(tree, label, &format!("nothing happens here: the fault \"{label}\" is switched off"));
    }
}

fn action_of(entry: &Node) -> String {
    entry.field("do").map(|field| field.value.canonical()).unwrap_or_default()
}

fn fault_words(tree: &Node) -> Vec<(Node, Node)> {
    match tree.field("words").and_then(|words| words.value.field("faults")).map(|field| &field.value.kind) {
        Some(Kind::Map(pairs)) => pairs.clone(),
        _ => Vec::new(),
    }
}

fn set_fault_words(tree: &mut Node, label: &str, words: &str) {
    let [label, words] = [label, words].map(|text| Node { span: 0..0, kind: Kind::Text(text.to_owned()) });
    let mut pairs = fault_words(tree);
    pairs.retain(|(other, _)| other.kind != label.kind);
    pairs.push((label, words));
    replace_fault_words(tree, pairs);
}

/// Replaces the scenario's words for faults, and removes those for repairs.
fn replace_fault_words(tree: &mut Node, pairs: Vec<(Node, Node)>) {
    let fields = tree.field("words").map(|words| words.value.fields().to_vec()).unwrap_or_default();
    let mut words = Node { span: 0..0, kind: Kind::Record(Body::Fields(fields)) };
    remove_all(&mut words, &["faults", "repairs"]);
    if !pairs.is_empty() {
        set_kind(&mut words, "faults", Kind::Map(pairs));
    }
    if words.fields().is_empty() { remove_all(tree, &["words"]) } else { set_kind(tree, "words", words.kind) }
}

/// Removes the author's sentences about the course of the run, its questions and its moments: "the old leader returns" may now be false.
/// The fields in `kept` stay.
pub fn remove_explanations(tree: &mut Node, kept: &[&str]) {
    retain(tree, |name| kept.contains(&name) || name != "ask" && FieldKind::from_name(name) != FieldKind::Narrative);
    remove_moments(tree);
}

/// Removes the texts that a user's change may have made false. If the change replaces a part of the author's setting, it brings a new
/// `title`. Otherwise it only adds to the setting, so the title and the introduction stay.
pub(crate) fn withhold_texts(tree: &mut Node, title: Option<String>) {
    remove_explanations(tree, if title.is_some() { &["title"] } else { &["title", "intro"] });
    keep_fault_words(tree, &|_| false);
    if let Some(title) = title {
        set_kind(tree, "title", Kind::Text(title));
    }
}

/// Removes the words for faults and repairs unless `is_kept` accepts them. Marks keep their words, because they have no others.
pub(crate) fn keep_fault_words(tree: &mut Node, is_kept: &dyn Fn(&str) -> bool) {
    let marks = tree.list("faults").iter().filter(|entry| action_of(entry) == "Mark");
    let marks: Vec<String> = marks.filter_map(label).map(str::to_owned).collect();
    let Some(words) = value_mut(tree, "words") else { return };

    for part in ["faults", "repairs"] {
        let Some(Node { kind: Kind::Map(pairs), .. }) = value_mut(words, part) else { continue };
        let is_of_mark = |label: &Node| part == "faults" && marks.iter().any(|mark| text(label) == Some(mark));
        pairs.retain(|(label, words)| is_of_mark(label) || text(words).is_some_and(is_kept));
        if pairs.is_empty() {
            remove_all(words, &[part]);
        }
    }
    if words.fields().is_empty() {
        remove_all(tree, &["words"]);
    }
}
