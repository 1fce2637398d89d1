//! The history of a field: each write with its event, its old and its new value.
//!
//! For every protocol, the states after two steps are compared. A program in Python also compares them between any two lines. So only
//! it names the line, and sees a value that one step sets and removes.

use super::fields::{Field, Selector, add_paths};
use super::{inquire, require_states};
use crate::run::session::Session;
use pessimist_node::{EventId, NoAnswer, SharedSort, SortedSet};
use pessimist_trace::{Change, Trace, Watch, count_of, cut, hung_as_written, outline_of, plain};
use serde::Deserialize;
use serde_json::{Value as Json, json};

/// Maximum width of a value in a row: our choice, so that an old and a new one fit into two lines.
const VALUE: usize = 60;

#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Write {
    /// The number of the event whose step has written, or of the crash that has deleted the value.
    event: u32,
    /// The place in the source, such as `main.py:20`.
    line: Option<String>,
    /// The place of the call, if the line is in a helper.
    caller: Option<String>,
    /// The part that has changed: the field, or something in it.
    path: String,
    old: Option<String>,
    new: Option<String>,
    /// The change in a few words.
    text: String,
    /// Whether the field exists afterwards.
    is_set: bool,
}

impl Write {
    pub fn event(&self) -> EventId {
        EventId(self.event)
    }

    /// Returns its time, its event and its line, in columns.
    fn head(&self, trace: &Trace, widths: (usize, usize)) -> String {
        let line = self.line.as_deref().unwrap_or_default();
        let line = if widths.1 > 0 { format!("{:1$}  ", plain(line), widths.1) } else { String::new() };
        format!("{}  {:<2$}  {line}", trace.clock(self.event()), self.event().to_string(), widths.0)
    }

    /// Describes it on one line.
    pub fn describe(&self, trace: &Trace) -> String {
        format!("{}{}", self.head(trace, (0, usize::from(self.line.is_some()))), self.words())
    }

    fn words(&self) -> String {
        plain(
            &self
                .caller
                .as_ref()
                .map_or_else(|| self.text.clone(), |caller| format!("{}  (via {caller})", self.text)),
        )
    }
}

pub struct FieldHistory {
    /// The node and the whole path, such as `s2.chosen[5]`.
    pub name: String,
    pub writes: Vec<Write>,
    /// The value at the end; `None` if there is none.
    last: Option<String>,
    /// If the field is never set, the part around it in words.
    around: Option<String>,
    /// If only a boot has written it: the other lines that could, each with its code.
    pub could_write: Vec<(String, String)>,
    /// The reason why only the states between steps are known; `None` if each line was followed.
    by_steps: Option<NoAnswer>,
}

/// The writes that a program has found, or that a comparison of states has.
#[derive(Deserialize)]
struct Found {
    writes: Vec<Write>,
    last: Option<String>,
    /// The innermost part around the field that exists at the end: the length of its path, and its value or its keys.
    around: Option<(usize, String)>,
    could_write: Vec<(String, String)>,
}

/// Returns the writes of a field up to the event `end`. The error says why the run has no such field.
pub fn field_history(session: &mut dyn Session, field: &Field, end: EventId) -> Result<FieldHistory, String> {
    require_states(session, end.0 + 1)?;
    let cluster = session.trace().cluster().clone();
    let node = cluster.name(field.node);
    let (known, crashes) = fields_and_crashes(session, field);
    if known.is_empty() {
        return Err(format!("no field of {node} is known: it never runs, or it has none"));
    }
    let field = field.resolved(&known, &cluster)?;

    let path: Vec<&str> = field.path.iter().map(Selector::text).collect();
    let question = json!({"about": "writes", "name": field.path_text(), "path": path});
    let (Found { mut writes, mut last, around, could_write }, by_steps) =
        match inquire(session, 0..end.0 + 1, Some(field.node), question) {
            Ok(found) => (found, None),
            Err(why) => (compare_states(session, &field, end), Some(why)),
        };

    let was_set =
        |crash: &&EventId| writes.iter().rfind(|write| write.event < crash.0).is_some_and(|write| write.is_set);
    let loss = |crash: &EventId| {
        let text = format!("{node} crashes, and loses it from memory; what is on its disk stays");
        Write {
            event: crash.0,
            line: None,
            caller: None,
            path: field.path_text(),
            old: None,
            new: None,
            text,
            is_set: false,
        }
    };
    let losses: Vec<Write> = crashes.iter().filter(|crash| **crash <= end).filter(was_set).map(loss).collect();
    writes.extend(losses);
    writes.shared_sort_by_key(|write| write.event);
    writes.dedup_by(|next, earlier| {
        next.text == earlier.text && [next, earlier].iter().all(|it| it.old.is_none() && it.new.is_none())
    });

    last.take_if(|_| writes.last().is_some_and(|write| !write.is_set));
    let around = around.map(|(length, value)| {
        let outer = Field { node: field.node, path: field.path.iter().take(length.max(1)).cloned().collect() };
        format!("At the end, {node}.{} has {value}", outer.path_text())
    });
    Ok(FieldHistory { around, name: format!("{node}.{}", field.path_text()), writes, last, could_write, by_steps })
}

/// Returns the paths of the fields that a node has had, and the events at which it has lost its state.
fn fields_and_crashes(session: &mut dyn Session, field: &Field) -> (SortedSet<String>, Vec<EventId>) {
    let (mut known, mut crashes) = (SortedSet::new(), Vec::new());
    let path = field.path_text();
    let cluster = session.trace().cluster().clone();
    let names = path.split('[').next().unwrap_or_default();
    session.follow(&mut |event, node, state| match state {
        _ if node != field.node => {}
        Some(status) if !known.contains(names) => {
            if let Some(state) = status.state() {
                add_paths(&outline_of(state.written(), &cluster), "", &mut known);
            }
        }
        Some(_) => {}
        None => crashes.push(event),
    });
    (known, crashes)
}

fn compare_states(session: &mut dyn Session, field: &Field, end: EventId) -> Found {
    let cluster = session.trace().cluster().clone();
    let path: Vec<&str> = field.path.iter().map(Selector::text).collect();
    let mut watch = Watch::new(&cluster, &path);

    let (name, mut writes) = (field.path_text(), Vec::new());
    session.follow(&mut |event, node, status| {
        if node != field.node || event > end {
            return;
        }
        let Some(status) = status else { return watch.clear() };
        let Some(state) = status.state() else { return };

        for change in watch.step(&name, state) {
            let (text, is_set) = (describe(&change), watch.is_set());
            writes.push(Write {
                event: event.0,
                line: None,
                caller: None,
                path: change.path,
                old: change.before,
                new: change.after,
                text,
                is_set,
            });
        }
    });
    Found {
        writes,
        last: watch.value().map(|value| cut(&value.to_string(), VALUE, "..")),
        around: None,
        could_write: Vec::new(),
    }
}

fn describe(Change { path, before, after }: &Change) -> String {
    match [before, after].map(|value| value.as_ref().map(|text| cut(text, VALUE, ".."))) {
        [Some(before), Some(after)] => format!("{path}: {before} -> {after}"),
        [Some(before), None] => format!("{path} is removed, was {before}"),
        [None, after] => format!("{path} = {}", after.unwrap_or_default()),
    }
}

impl FieldHistory {
    /// Says how often the field changes, and how it ends.
    pub fn summary(&self) -> String {
        let steps = self.writes.chunk_by(|one, next| one.event == next.event).count();
        let name = &self.name;
        plain(&match (&self.last, &self.by_steps) {
            (Some(last), _) => format!("{name} changes in {}, and ends as {last}", count_of(steps, "step")),
            (None, _) if steps > 0 => {
                format!("{name} changes in {}, and does not exist at the end", count_of(steps, "step"))
            }
            (None, None) => format!("{name} is never set. {}", self.around.as_deref().unwrap_or_default()),
            (None, Some(_)) => format!("no step ends with a value in {name}"),
        })
    }

    /// Says what the history may lack, unless it is complete or that does not matter.
    pub fn limit(&self) -> Option<String> {
        let gap = "Only the states between steps are compared, so a value that one step sets and removes is not seen";
        match self.by_steps.as_ref()? {
            NoAnswer::OtherLanguage => self.writes.is_empty().then(|| format!("{gap}.")),
            why => Some(format!("{gap}, and no line is named: {}", plain(&why.to_string()))),
        }
    }

    /// Lists the first and the last writes, and counts those between them.
    pub fn rows(&self, trace: &Trace, first: usize, last: usize) -> Vec<String> {
        let hidden = self.writes.len().saturating_sub(first + last);
        let hidden = if hidden > 1 { first..first + hidden } else { 0..0 };
        let listed = || self.writes.iter().enumerate().filter(|(index, _)| !hidden.contains(index));
        let longest = |length: fn(&Write) -> usize| listed().map(|(_, write)| length(write)).max().unwrap_or(0);
        let widths =
            (longest(|it| it.event().to_string().len()), longest(|it| it.line.as_ref().map_or(0, String::len)));

        let mut rows = Vec::new();
        for (index, write) in listed() {
            if index == hidden.end && !hidden.is_empty() {
                rows.push(format!(
                    "  ..{}",
                    count_of(hidden.len(), if first > 0 { "more write" } else { "earlier write" })
                ));
            }
            rows.extend(hung_as_written(&format!("  {}", write.head(trace, widths)), &write.words()));
        }
        rows
    }

    /// Returns all writes, for programs. Values are texts in the notation of the protocol's language.
    pub fn as_json(&self, trace: &Trace) -> Json {
        let write = |it: &Write| {
            let time = trace.record(it.event()).time().0;
            json!({"event": it.event, "time": time, "line": it.line, "caller": it.caller, "path": it.path, "old": it.old, "new": it.new, "words": it.text})
        };
        json!({"field": self.name, "by_lines": self.by_steps.is_none(), "writes": self.writes.iter().map(write).collect::<Json>()})
    }
}
