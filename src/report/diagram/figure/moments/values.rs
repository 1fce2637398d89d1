//! The values that a node shows in a panel, as words that can be marked one by one.

use crate::diagram::Colour;
use crate::diagram::figure::shapes::{GLUE, with_whole_vectors};
use crate::gauges::{Detail, Gauge, Gauges, Kind, LogEnd, is_client, log_of};
use pessimist_explain::History;
use pessimist_node::{Datum, EventId, Fact, NodeId, SharedSort, SimSpan, SortedMap, clock_words};
use pessimist_scenario::{NodePicture, Picture, Session, Shown};
use pessimist_trace::{Precision, Trace, Tree, count_of, plain, spaced_units};

/// The name of the value that lists a node's keys.
const KEYS: &str = "keys";

/// One node at one moment.
pub struct Cell {
    /// Its role and term, or why it does not run.
    pub status: Value,
    /// The writes that its disk has not synced, or has lost in a crash.
    pub disk: Value,
    pub is_down: bool,
    pub log: Option<LogEnd>,
    /// The most important one comes first.
    pub values: Vec<Value>,
}

#[derive(Clone, Default)]
pub struct Value {
    /// Finds the same value in another panel.
    name: String,
    pub words: Vec<Word>,
    /// The number of items, if the value is a list.
    pub items: Option<usize>,
    /// The length of a queue, and its capacity or 0.
    pub queue: Option<(u64, u64)>,
    pub is_alarming: bool,
    /// Whether it is a phrase, which another one with no relation to it can replace.
    is_phrase: bool,
}

#[derive(Clone, Default)]
pub struct Word {
    pub text: String,
    /// Whether the panel before lacks it.
    pub is_new: bool,
    /// For a key, the colour of the node that had it first.
    pub colour: Option<Colour>,
}

impl Cell {
    /// Reads a node after an event. The picture is that of the same event.
    pub fn read(
        session: &mut dyn Session,
        history: &History,
        gauges: &Gauges,
        shown: &[Shown],
        picture: &Picture,
        (at, node): (EventId, NodeId),
    ) -> Cell {
        let gauges = gauges.read(session, history, at, node);
        let names_fields = shown.iter().any(|shown| matches!(shown, Shown::Field(_) | Shown::Keys(_)));
        let state = names_fields.then(|| session.simulation(at)?.whole_state(at, node)).flatten();
        let keys = state.as_ref().and_then(|state| keys(state, shown));

        let status = history.status(node, at);
        let crash = status.silent_since.filter(|_| status.has_crashed());
        let lost = crash.map_or(0, |crash| session.simulation(crash).map_or(0, |it| it.lost_writes(crash, node)));

        // A log is drawn even while its node is down, and the phrases would repeat it.
        let shows_disk = crash.is_some() && log_of(&gauges).is_none();
        let on_disk = shows_disk
            .then(|| on_disk(&session.simulation(at).map_or(Vec::new(), |it| it.disk_phrases(at, node))))
            .flatten();

        let own = &picture.nodes[node.index()];
        let source = Source { trace: session.trace(), at, node, own, state: state.as_ref() };
        let others = chosen(&gauges, keys.is_some(), is_client(source.trace, node))
            .into_iter()
            .map(|gauge| source.value(gauge));

        Cell {
            status: Value::from_text("", &status_words(own, status.is_up, crash.is_some())),
            disk: Value { is_phrase: true, ..Value::from_text("", &disk_words(own.unsynced, lost)) },
            is_down: !status.is_up,
            log: log_of(&gauges).cloned(),
            values: keys.into_iter().chain(on_disk).chain(others).collect(),
        }
    }

    /// Marks the words that the same node did not show in the panel before.
    pub fn mark_changes(&mut self, before: &Cell) {
        self.status.mark_changes(Some(&before.status));
        self.disk.mark_changes(Some(&before.disk));

        for value in &mut self.values {
            // A phrase can move to another place among the node's phrases.
            let equal = before.values.iter().find(|old| old.text() == value.text());
            let namesake = before.values.iter().find(|old| old.name == value.name);
            value.mark_changes(equal.or(namesake));
        }
    }

    pub fn has_keys(&self) -> bool {
        self.values.iter().any(|value| value.name == KEYS)
    }

    pub fn has_changed(&self) -> bool {
        self.values.iter().chain([&self.status]).flat_map(|value| &value.words).any(|word| word.is_new)
    }
}

impl Value {
    pub fn from_text(name: &str, text: &str) -> Value {
        let word = |text: &str| Word { text: text.to_owned(), ..Word::default() };
        Value { name: name.to_owned(), words: plain(text).split_whitespace().map(word).collect(), ..Value::default() }
    }

    /// Returns the words for a message. Nothing in them is marked, so a vector can be one word, in which no line breaks.
    pub fn from_message(text: &str) -> Value {
        let glued = with_whole_vectors(&plain(text), usize::MAX);
        let word = |text: &str| Word { text: text.replace(GLUE, " "), ..Word::default() };
        Value { words: glued.split_ascii_whitespace().map(word).collect(), ..Value::default() }
    }

    pub fn text(&self) -> String {
        self.words.iter().map(|word| word.text.as_str()).collect::<Vec<_>>().join(" ")
    }

    /// Marks the words that an earlier value lacks. If words have only gone or moved, marks all.
    fn mark_changes(&mut self, before: Option<&Value>) {
        // Phrases that begin differently share words only by chance.
        let first_word = |value: &Value| value.words.first().map(|word| word.text.clone());
        let before = before.filter(|before| !self.is_phrase || first_word(before) == first_word(self));

        let mut unmatched: SortedMap<&str, usize> = SortedMap::new();
        for word in before.iter().flat_map(|value| &value.words) {
            *unmatched.entry(word.bare()).or_default() += 1;
        }

        for word in &mut self.words {
            match unmatched.get_mut(word.bare()) {
                Some(count) if *count > 0 => *count -= 1,
                _ => word.is_new = true,
            }
        }

        let differs = before.is_some_and(|before| before.text() != self.text());
        if differs && self.words.iter().all(|word| !word.is_new) {
            self.words.iter_mut().for_each(|word| word.is_new = true);
        }
    }
}

impl Word {
    /// Returns the word without the signs of a list, which an item gains or loses when its neighbours change.
    fn bare(&self) -> &str {
        self.text.trim_matches(['[', ']', '"', ','])
    }
}

/// Gives each key the colour of the first node that has it, so that its moves can be seen. Each slice has the cells of one panel.
pub fn colour_keys<'a>(panels: impl Iterator<Item = &'a mut [Cell]>) {
    let mut colours: SortedMap<String, Colour> = SortedMap::new();
    let mut owners: SortedMap<usize, Colour> = SortedMap::new();

    for (node, cell) in panels.flat_map(|cells| cells.iter_mut().enumerate()) {
        let lists = cell.values.iter_mut().filter(|value| value.name == KEYS);

        // The first two words count the keys.
        for key in lists.flat_map(|list| list.words.iter_mut().skip(2)) {
            let unused = Colour::nth(owners.len());
            let own = *owners.entry(node).or_insert(unused);
            key.colour = Some(*colours.entry(key.text.clone()).or_insert(own));
        }
    }
}

fn status_words(own: &NodePicture, is_up: bool, has_crashed: bool) -> String {
    if !is_up {
        return if has_crashed { "DOWN" } else { "not started" }.to_owned();
    }

    let badge = own.badge.clone().unwrap_or_default();
    let role = if badge.leads { badge.role.to_uppercase() } else { badge.role.to_owned() };
    let term = badge.term.map_or_else(String::new, |term| term.to_string());
    format!("{role} {term} {}", if own.paused { "PAUSED" } else { "" })
}

fn on_disk(phrases: &[String]) -> Option<Value> {
    (!phrases.is_empty()).then(|| Value::from_text("disk", &format!("on its disk: {}", phrases.join("; "))))
}

fn disk_words(unsynced: usize, lost: usize) -> String {
    match (unsynced, lost) {
        (0, 0) => String::new(),
        (_, 0) => format!("{} not synced", count_of(unsynced, "write")),
        _ => format!("has lost {}", count_of(lost, "unsynced write")),
    }
}

/// Chooses the gauges that a figure shows. A node's phrases repeat much of its log and its other values, so they yield to those.
fn chosen(gauges: &[Gauge], has_keys: bool, is_client: bool) -> Vec<&Gauge> {
    let has = |kinds: &[Kind]| gauges.iter().any(|gauge| kinds.contains(&gauge.kind));
    let has_data = has_keys || has(&[Kind::Queue, Kind::Text, Kind::Value, Kind::Field, Kind::Request]);

    let is_chosen = |gauge: &&Gauge| match gauge.kind {
        Kind::Log | Kind::Timer => false,
        Kind::Phrase | Kind::Differs => !has_data,
        Kind::Remark => !has_data && !is_client && !has(&[Kind::Log]),
        _ => true,
    };
    gauges.iter().filter(is_chosen).collect()
}

/// The sources of a node's values besides its gauges, whose texts are short enough for a terminal.
struct Source<'a> {
    trace: &'a Trace,
    at: EventId,
    node: NodeId,
    own: &'a NodePicture,
    state: Option<&'a Tree>,
}

impl Source<'_> {
    fn value(&self, gauge: &Gauge) -> Value {
        let (text, items) = self.whole_list(gauge).unzip();
        let text = text.unwrap_or_else(|| self.words(gauge));

        Value {
            items,
            queue: (gauge.kind == Kind::Queue).then_some((gauge.amount, gauge.limit)),
            is_alarming: gauge.is_alarming(),
            is_phrase: matches!(gauge.kind, Kind::Phrase | Kind::Remark | Kind::Request),
            ..Value::from_text(&format!("{:?} {}", gauge.kind, gauge.name), &text)
        }
    }

    fn words(&self, Gauge { kind, text, amount, limit, detail, .. }: &Gauge) -> String {
        let error = || spaced_units(&SimSpan(amount.saturating_mul(1000)).to_string());
        match (kind, detail) {
            (_, Some(Detail::Countdown { until, .. })) => {
                format!("{text} until {}", self.trace.instants().instant(*until))
            }
            (_, Some(Detail::Arrows(nodes))) => {
                let names: Vec<&str> = nodes.iter().map(|node| &*self.trace.cluster().names()[*node]).collect();
                format!("{text}: [{}]", names.join(" "))
            }
            (Kind::Queue, _) if *limit > 0 => format!("{text}: {amount} of {limit}"),
            (Kind::Queue, _) => format!("{text}: {amount}"),
            (Kind::Clock, _) => {
                format!("{text} {}", self.own.local.map_or_else(String::new, |time| clock_words(time.0)))
            }
            (Kind::Bound, _) => format!("{text} an error of {}", error()),
            (Kind::Estimate, _) => format!("{text} {}", error()),
            _ => text.clone(),
        }
    }

    /// Returns a list that the scenario asks for with all its items, and their number.
    fn whole_list(&self, gauge: &Gauge) -> Option<(String, usize)> {
        let name = &gauge.name;
        match gauge.kind {
            Kind::Value => match self.stored(name)? {
                [list @ Datum::List(items)] => Some((format!("{name}: {list}"), items.len())),
                [] | [_] => None,
                values => {
                    let words: Vec<String> = values.iter().map(Datum::to_string).collect();
                    Some((format!("{name}: {}", words.join(" | ")), values.len()))
                }
            },
            Kind::Field => {
                let list = self.state?.field(name)?;
                let count = list.content().count()?;
                Some((format!("{}: {}", name.replace('_', " "), Precision::Exact.write(list)), count))
            }
            _ => None,
        }
    }

    /// Returns the values that the node has declared last for a key.
    fn stored(&self, wanted: &str) -> Option<&[Datum]> {
        let mut earlier = self.trace.events_of(self.node).rev().filter(|event| *event <= self.at);
        earlier.find_map(|event| match self.trace.fact(event)? {
            Fact::Stored { key, values } if **key == *wanted => Some(&**values),
            _ => None,
        })
    }
}

/// Lists the keys that `Keys` asks for; `None` if the state has no map of that name.
fn keys(state: &Tree, shown: &[Shown]) -> Option<Value> {
    let mut maps = Vec::new();
    for shown in shown {
        if let Shown::Keys(name) = shown {
            collect_maps(state, &name.value, &mut maps);
        }
    }
    if maps.is_empty() {
        return None;
    }

    // Sorting by length first puts k9 before k10.
    let mut keys: Vec<String> = maps.into_iter().flatten().map(|(key, _)| key_words(key)).collect();
    keys.shared_sort_by_key(|key| (key.len(), key.clone()));

    let colon = if keys.is_empty() { "" } else { ":" };
    let mut value = Value::from_text(KEYS, &format!("{}{colon}", count_of(keys.len(), "key")));
    value.words.extend(keys.into_iter().map(|text| Word { text, ..Word::default() }));
    Some(value)
}

fn key_words(key: &Tree) -> String {
    plain(&Precision::Brief.write(key))
}

/// Adds the entries of each map in a field of this name, at any depth.
fn collect_maps<'a>(tree: &'a Tree, name: &str, maps: &mut Vec<&'a [(Tree, Tree)]>) {
    match tree.content() {
        Tree::Struct(_, fields) => {
            for (own, value) in fields {
                match value.content() {
                    Tree::Map(entries) if *own == name => maps.push(entries),
                    _ => collect_maps(value, name, maps),
                }
            }
        }
        Tree::Map(entries) => entries.iter().for_each(|(_, value)| collect_maps(value, name, maps)),
        Tree::Sequence(items) => items.iter().for_each(|item| collect_maps(item, name, maps)),
        _ => {}
    }
}
