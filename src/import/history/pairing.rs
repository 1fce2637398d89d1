//! Combines the entries of a history into calls, according to the type of data that the history is about.

use super::edn::Edn;
use super::values::Values;
use super::{Mistake, Process, Said, Type};
use pessimist_check::Ending;
use pessimist_check::client_history::{Call, Meaning, Model, Point};
use pessimist_node::{Datum, Key, Op};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The calls found so far.
pub(super) struct Pairing {
    kind: Kind,
    is_counter: bool,
    /// Whether every value is a pair of a key and a value, as in Jepsen's independent tests.
    is_independent: bool,
    has_lines: bool,
    values: Values,
    calls: Vec<Call>,
    /// The open call of each process: its index, its line, the name of its operation.
    open: BTreeMap<Process, (usize, u32, Arc<str>)>,
    /// The calls that empty a queue.
    drains: Vec<usize>,
}

impl Pairing {
    /// Prepares for the entries `said`.
    pub fn new(kind: Kind, said: &[Said], has_lines: bool) -> Self {
        Pairing {
            kind,
            is_counter: false,
            is_independent: is_independent(said),
            has_lines,
            values: Values::from_entries(said),
            calls: vec![],
            open: BTreeMap::new(),
            drains: vec![],
        }
    }

    pub fn for_counter(said: &[Said], has_lines: bool) -> Self {
        Pairing { is_counter: true, ..Pairing::new(Kind::Set, said, has_lines) }
    }

    /// Combines the beginning and the end of each operation into a call.
    pub fn pair(mut self, said: &[Said]) -> Result<Vec<Call>, Mistake> {
        self.refuse_missing_key(said)?;

        for said in said {
            let point = said.point(self.has_lines);
            match said.kind {
                Type::Invoke => self.invoke(point, said)?,
                _ => self.complete(point, said)?,
            }
        }
        if !self.drains.is_empty() {
            self.expand_unknown_drains();
            self.calls.sort_by_key(|call| call.invoked.place);
        }
        Ok(self.calls)
    }

    /// Refuses a history in which only some operations name their key. The others would be judged as calls to another object.
    fn refuse_missing_key(&self, said: &[Said]) -> Result<(), Mistake> {
        let is_known = |it: &&Said| it.kind == Type::Invoke && self.kind.operations().contains(&&*it.operation);
        let invoked: Vec<&Said> = said.iter().filter(is_known).collect();
        let has_key_field = invoked.iter().any(|it| it.key.is_some());
        let (with_key, without_key): (Vec<&Said>, Vec<&Said>) =
            invoked.iter().copied().partition(|it| if has_key_field { it.key.is_some() } else { is_tuple(it) });
        let (Some(named), Some(unnamed)) = (with_key.first(), without_key.first()) else { return Ok(()) };

        // A pair can be a plain value, unless the model or an operation shows that there are keys.
        let is_name = has_key_field || named.value.pair().is_some_and(|(key, _)| key.name().is_some());
        let has_named_keys = self.kind == Kind::KeyValue && is_name;
        if !has_named_keys && !invoked.iter().any(|it| has_only_key(it)) {
            return Ok(());
        }

        let form = if has_key_field { "a :key" } else { "[key value]" };
        let text =
            format!("expected {form} as on line {}, found :{} {}", named.line, unnamed.operation, unnamed.value);
        let accepted = ":put [:x 1], :get [:x nil], :delete [:x nil], :cas [:x 1 2]; or a :key in each operation";
        Err(Mistake::at(unnamed.line, text, accepted))
    }

    fn invoke(&mut self, at: Point, said: &Said) -> Result<(), Mistake> {
        if let Some((_, line, name)) = self.open.get(&said.process) {
            let text = format!(
                "process {} begins :{} before :{name} of line {line} has ended",
                said.process, said.operation
            );
            let accepted = "one operation at a time for each process; :ok, :fail or :info ends it";
            return Err(Mistake::at(said.line, text, accepted));
        }
        let op = self.op(said)?;
        if *said.operation == *"drain" {
            self.drains.push(self.calls.len());
        }
        self.open.insert(said.process.clone(), (self.calls.len(), said.line, said.operation.clone()));
        self.calls.push(Call {
            client: said.process.client(),
            label: None,
            op,
            invoked: at,
            ended: None,
            ending: Ending::Pending,
        });
        Ok(())
    }

    fn complete(&mut self, at: Point, said: &Said) -> Result<(), Mistake> {
        let wrong = |text: String, accepted: &str| Err(Mistake::at(said.line, text, accepted));
        let Some((call, line, name)) = self.open.remove(&said.process) else {
            if said.kind == Type::Info {
                return Ok(());
            }
            let text = format!("process {} ends :{}, which it never began", said.process, said.operation);
            return wrong(text, ":invoke before :ok, :fail or :info of the same process");
        };
        if name != said.operation && !said.operation.is_empty() {
            let text = format!("process {} ends :{}, but began :{name} on line {line}", said.process, said.operation);
            return wrong(text, "the operation that the process began");
        }
        if let (Type::Ok, Op::Get(key), Some((other, _))) = (said.kind, &self.calls[call].op, said.value.pair())
            && self.is_independent
            && key_of(other) != *key
        {
            let text = format!("process {} ends a read of another key than it began on line {line}", said.process);
            return wrong(text, "[key value] with the same key at the beginning and the end");
        }
        if let Some(key) = said.key.as_ref().filter(|key| **key != Edn::Nil).map(key_of)
            && self.calls[call].op.key().is_some_and(|begun| *begun != key)
        {
            let text =
                format!("process {} ends :{name} with another :key than it began on line {line}", said.process);
            return wrong(text, "the same :key at the beginning and the end");
        }
        let returned = self.inner(&said.value);
        let endings = match (said.kind, &self.calls[call].op, returned) {
            (Type::Ok, Op::Take(_), Edn::Items(items)) if *name == *"drain" => self.drained(items),
            (Type::Ok, Op::Take(_), Edn::Set(items)) if *name == *"drain" && self.kind == Kind::Bag => {
                self.drained(items)
            }
            (Type::Ok, Op::Take(_), Edn::Nil) if *name == *"drain" => self.drained(&[]),
            (Type::Ok, Op::Take(_), other) if *name == *"drain" => {
                let text = format!(":drain returns the values that it took, found {other}");
                return wrong(text, "a vector of values in the order in which they were taken: [1 2]");
            }
            (Type::Ok, Op::Get(_), other) if self.is_counter && !matches!(other, Edn::Int(_) | Edn::Nil) => {
                let text = format!("expected an integer from a read of a counter, found {other}");
                return wrong(text, "a number such as 3, or nil for 0; for sets, --model set");
            }
            (Type::Ok, Op::Get(_), other)
                if self.kind == Kind::Set
                    && !self.is_counter
                    && !matches!(other, Edn::Set(_) | Edn::Items(_) | Edn::Nil) =>
            {
                let text = format!("expected the elements of a set from a read, found {other}");
                return wrong(text, "#{1 2}, [1 2] or nil; for a sum, --model counter");
            }
            (Type::Ok, Op::Get(_), Edn::Set(items)) if self.kind == Kind::Set => {
                vec![Ending::Ok(self.values.list(items))]
            }
            (Type::Ok, Op::Get(_) | Op::Take(_), value) => vec![Ending::Ok(self.values.datum(value))],
            (Type::Ok, ..) => vec![Ending::Ok(Datum::Absent)],
            (Type::Fail, ..) => vec![Ending::Failed],
            _ => vec![Ending::Unknown],
        };
        let begun = self.calls[call].clone();
        let mut ended = endings.into_iter().map(|ending| Call { ended: Some(at), ending, ..begun.clone() });
        self.calls[call] = ended.next().unwrap_or_else(|| begun.clone());
        self.calls.extend(ended);
        Ok(())
    }

    /// Returns the endings of the calls that a drain stands for: one for each value, and one that found the queue empty.
    fn drained(&self, items: &[Edn]) -> Vec<Ending> {
        items.iter().map(|item| self.values.datum(item)).chain([Datum::Absent]).map(Ending::Ok).collect()
    }

    /// Adds the calls that a drain with an unknown outcome can stand for: it may have taken every value that no other call took. The calls
    /// of the first such drain also stand for the takes of later drains, because they may take effect at any later time.
    fn expand_unknown_drains(&mut self) {
        let is_open = |call: &Call| matches!(call.ending, Ending::Unknown | Ending::Pending);
        let mut keys: BTreeMap<Key, usize> = BTreeMap::new();
        for drain in self.drains.iter().copied().filter(|drain| is_open(&self.calls[*drain])) {
            if let Some(key) = self.calls[drain].op.key() {
                keys.entry(key.clone()).or_insert(drain);
            }
        }
        for (key, drain) in keys {
            let of_key = || self.calls.iter().filter(|call| call.op.key() == Some(&key));
            let added = of_key().filter(|call| matches!(call.op, Op::Append(..)) && call.ending != Ending::Failed);
            let took = |call: &&Call| matches!((&call.op, &call.ending), (Op::Take(_), Ending::Ok(value)) if *value != Datum::Absent);
            let left = added.count().saturating_sub(of_key().filter(took).count());
            let more = vec![self.calls[drain].clone(); left.saturating_sub(1)];
            self.calls.extend(more);
        }
    }

    /// Returns the value without its key, if the history has pairs of key and value.
    fn inner<'a>(&self, value: &'a Edn) -> &'a Edn {
        match value.pair() {
            Some((_, inner)) if self.is_independent => inner,
            _ => value,
        }
    }

    fn op(&self, said: &Said) -> Result<Op, Mistake> {
        let kind = self.kind;
        let name = if self.is_counter { "counter" } else { kind.name() };
        let wrong = |text: String, accepted: &str| Mistake::at(said.line, text, accepted);
        if !kind.operations().contains(&&*said.operation) {
            let accepted: Vec<String> = kind.operations().iter().map(|name| format!(":{name}")).collect();
            let text = match &*said.operation {
                "" => "the operation has no :f".to_owned(),
                other => format!("a {name} has no operation :{}", other.escape_debug()),
            };
            return Err(wrong(text, &format!("{}; or another --model", accepted.join(" "))));
        }
        // A compare-and-set may name its key first: `[key old new]`.
        let triple = said.value.triple().filter(|_| self.is_independent && *said.operation == *"cas");
        if let Some((key, expected, new)) = triple {
            return Ok(Op::Cas {
                key: key_of(key),
                expected: self.values.datum(expected),
                new: self.values.datum(new),
            });
        }
        let key: Key = match (&said.key, said.value.pair()) {
            (Some(key), _) => key_of(key),
            (None, Some((key, _))) if self.is_independent => key_of(key),
            _ => name.into(),
        };
        let value = self.inner(&said.value);
        Ok(match &*said.operation {
            "read" | "get" => Op::Get(key),
            "write" | "put" => Op::Put(key, self.values.datum(value)),
            "add" if self.is_counter && !matches!(value, Edn::Int(_)) => {
                let text = format!("expected an integer to add to a counter, found {value}");
                return Err(wrong(text, "a number such as 1 or -2"));
            }
            "append" | "add" | "enqueue" => Op::Append(key, self.values.datum(value)),
            "delete" => Op::Delete(key),
            "dequeue" | "drain" => Op::Take(key),
            "acquire" => Op::Acquire(key),
            "release" => Op::Release(key),
            _ => {
                let (expected, new) = value
                    .pair()
                    .ok_or_else(|| wrong(format!(":cas needs two values, found {value}"), "[old new]"))?;
                Op::Cas { key, expected: self.values.datum(expected), new: self.values.datum(new) }
            }
        })
    }
}

/// Returns whether every operation begins with a pair of a key and a value.
pub(super) fn is_independent(said: &[Said]) -> bool {
    let mut invoked = said.iter().filter(|said| said.kind == Type::Invoke).peekable();
    invoked.peek().is_some() && invoked.all(is_tuple)
}

/// Returns whether an entry's value has the form `[key value]` or `[key old new]`.
fn is_tuple(said: &Said) -> bool {
    let is_cas = *said.operation == *"cas";
    let inner = said.value.pair().map(|(_, inner)| inner);
    let is_pair = inner.is_some_and(|inner| !is_cas || inner.pair().is_some());
    said.key.is_none() && (is_pair || is_cas && said.value.triple().is_some())
}

/// Returns whether an operation that needs no value begins with a key: `:x`, `[:x]` or `[:x nil]`.
fn has_only_key(said: &Said) -> bool {
    let is_key = match &said.value {
        Edn::Nil | Edn::Set(_) | Edn::Map(_) => false,
        Edn::Items(items) => matches!(items.as_slice(), [_] | [_, Edn::Nil]),
        _ => true,
    };
    is_key && matches!(&*said.operation, "read" | "get" | "delete" | "dequeue" | "drain")
}

/// Converts a key. Keywords and strings with the same letters are the same key.
pub fn key_of(key: &Edn) -> Key {
    match key {
        Edn::Text(text) => text.clone(),
        Edn::Keyword(word) => word.clone(),
        other => other.to_string().into(),
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A value that is read, written, compared and set.
    Register,
    /// Keys with values to which texts can be appended.
    KeyValue,
    Queue,
    Set,
    /// A lock that only its holder can release.
    Lock,
    /// A queue without order.
    Bag,
    /// A lock that any process can release.
    Mutex,
}

impl Kind {
    pub const fn meaning(self) -> Meaning {
        let model = match self {
            Kind::Register | Kind::Queue => Model::Store,
            Kind::KeyValue => Model::Text,
            Kind::Set => Model::Set,
            Kind::Lock => Model::Lock,
            Kind::Bag => Model::Bag,
            Kind::Mutex => Model::Mutex,
        };
        // `:fail` says that an operation did not happen, and nothing about the reason.
        Meaning { model, failed_cas_is_mismatch: false }
    }

    /// Returns its name, which is also the key of calls that name none.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Kind::Register => "register",
            Kind::KeyValue => "key",
            Kind::Queue => "queue",
            Kind::Set => "set",
            Kind::Lock => "lock",
            Kind::Bag => "bag",
            Kind::Mutex => "mutex",
        }
    }

    pub(super) const fn operations(self) -> &'static [&'static str] {
        match self {
            Kind::Register => &["read", "write", "cas", "get", "put", "delete"],
            Kind::KeyValue => {
                &["get", "put", "append", "cas", "delete", "read", "write", "enqueue", "dequeue", "drain"]
            }
            Kind::Queue | Kind::Bag => &["enqueue", "dequeue", "drain"],
            Kind::Set => &["add", "read"],
            Kind::Lock | Kind::Mutex => &["acquire", "release"],
        }
    }
}
