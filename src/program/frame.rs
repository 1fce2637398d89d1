//! Steps as pickles, for a program that declares `"frames":true`.
//!
//! Python converts pickles in C, with their tuples and sets, so its library does no work for each item. The book's page "The format for
//! programs" describes questions and answers. This module writes questions, and [`crate::pickle`] reads answers.
//!
//! To convert values to JSON would take longer than all the rest of a step. `marshal` is as fast as a pickle, but its format may change, and it
//! cannot write a student's classes. A state travels whole, because a list of its changes would lose the order of dicts, and the objects that
//! two places share. The simulator reads pickles as data, and executes nothing.

use crate::changes::{self, Form, Keeps};
use crate::conditions::Call;
use crate::data::{Data, Read};
use crate::declaration::Order;
use crate::list::List;
use crate::memory::ByPrint;
use crate::object::{Content, Object};
use crate::objects::{OnObject, Task};
use crate::pickle::{self, op};
use crate::pickled::Pickled;
use crate::question::{Input, Question, Sent, request};
use crate::record::{Name, Record};
use crate::value::Value;
use crate::worker::Duty;
use pessimist_node::{ClockReading, Cluster, Retry, SortedMap};
use std::fmt::Write;

/// The byte with which a frame begins. Its length follows in four bytes.
pub const BEGINNING: u8 = 0;

/// The field of an answer with the opcodes of its dict. It is empty if the dict is long.
pub const OPCODES: &str = "$opcodes";

/// Maximum number of values in a [`Memo`] at the beginning of a question: our choice.
const MOST_IN_MEMO: usize = 20_000;

/// The indexes of the names and constant tuples that an instance's unpickler remembers. To refer to them costs it much less than to
/// build them, and it can compare names by their address. Valid for one context.
#[derive(Default)]
pub struct Memo(ByPrint<u32>);

/// The parts of a question that depend on the instance which gets it.
pub struct Receiver<'a> {
    pub duty: Duty,
    pub keeps: Keeps,
    pub sent: &'a mut Sent,
    pub memo: &'a mut Memo,
    /// Whether its last question had another context.
    pub needs_context: bool,
}

/// The result that is wanted of a step.
#[derive(Clone, Copy)]
pub enum Purpose {
    /// Its effects and its state.
    Step,
    /// Its places in the source.
    Places,
    /// Its effects and its state, while an [inquiry](crate::inquiry) follows its lines. That knows the step by this position.
    Followed(usize),
}

/// Returns the frame with a request of an inquiry. It has the form of a question for no node.
pub fn inquiry(request: &str) -> Vec<u8> {
    let mut frame = vec![op::MARK, op::NONE, op::NONE, op::NONE, op::NONE, op::NONE, op::NONE, op::MARK];
    for text in ["inquiry", request] {
        frame.push(op::BINUNICODE);
        frame.extend((text.len() as u32).to_le_bytes().iter().chain(text.as_bytes()));
    }
    frame.extend([op::DICT, op::TUPLE, op::STOP]);
    frame
}

/// Adds the pickle for a question to a frame.
pub fn add_question(frame: &mut Vec<u8>, question: &Question<'_>, receiver: Receiver<'_>, purpose: Purpose) {
    if receiver.needs_context || receiver.memo.0.len() > MOST_IN_MEMO {
        receiver.memo.0.clear();
    }
    let opcodes = frame.len() + 9;
    let mut writer = Writer {
        bytes: frame,
        cluster: question.cluster,
        marks_sets: receiver.duty == Duty::Check,
        keeps_order: question.order() != Order::Sorted,
        memo: receiver.memo,
    };
    writer.raw(&[op::FRAME; 9]).raw(&[op::MARK]).data(&Data::Node(question.me)).call(question);
    writer.state(question, receiver.keeps, receiver.sent).raw(&[op::MARK]).extras(question);
    if receiver.needs_context {
        writer.text("context").context(question);
    }
    match purpose {
        Purpose::Step => {}
        Purpose::Places => _ = writer.text("where").raw(&[op::NEWTRUE]),
        Purpose::Followed(position) => _ = writer.text("followed").int(position as i128),
    }
    writer.raw(&[op::DICT, op::TUPLE, op::STOP]);
    // With the length, the unpickler reads all at once.
    let length = (frame.len() - opcodes) as u64;
    frame[opcodes - 8..opcodes].copy_from_slice(&length.to_le_bytes());
}

/// Reads the answer with which `bytes` begin, and returns it with its length. It ends with a dict, which has the fields of a line. The
/// pickles before that become its field `do`. A pickle whose opcodes `is_known` accepts is not read: an effect is left as its opcodes, and
/// of the dict only the field [`OPCODES`] remains.
pub fn answer<'a>(
    bytes: &'a [u8],
    earlier: Option<pickle::Earlier<'_>>,
    is_known: &dyn Fn(&[u8]) -> bool,
) -> Read<(Value<'a>, usize)> {
    let (mut pickles, mut effects) = (pickle::Reader::new(bytes, earlier), Vec::with_capacity(8));
    loop {
        let opcodes = pickles.next_opcodes();
        let mut fields = match pickles.next(is_known)? {
            Some(Value::Map(fields)) => fields,
            Some(Value::Bytes(_)) if ends_answer(opcodes) => Vec::new(),
            Some(effect) => {
                effects.push(effect);
                continue;
            }
            None => return Err("expected a frame that ends with a dict, found another one".to_owned()),
        };
        fields.extend([Value::Text("do"), Value::List(effects), Value::Text(OPCODES), Value::Bytes(opcodes)]);
        return Ok((Value::Map(fields), pickles.offset()));
    }
}

/// Returns whether these are the opcodes of the dict that ends an answer.
pub fn ends_answer(opcodes: &[u8]) -> bool {
    opcodes.first() == Some(&op::EMPTY_DICT)
}

/// Returns two hexadecimal digits for each byte.
pub fn to_hex(bytes: &[u8]) -> String {
    let mut digits = String::with_capacity(2 * bytes.len());
    bytes.iter().for_each(|byte| _ = write!(digits, "{byte:02x}"));
    digits
}

pub fn from_hex(digits: &str) -> Option<Vec<u8>> {
    (0..digits.len()).step_by(2).map(|at| u8::from_str_radix(digits.get(at..at + 2)?, 16).ok()).collect()
}

struct Writer<'a> {
    bytes: &'a mut Vec<u8>,
    cluster: &'a Cluster,
    /// Whether sets are written as objects, so that the library can give them another order.
    marks_sets: bool,
    /// Whether dicts are written in the program's order. A library that does not ask for this gets them sorted.
    keeps_order: bool,
    memo: &'a mut Memo,
}

impl Writer<'_> {
    fn raw(&mut self, bytes: &[u8]) -> &mut Self {
        self.bytes.extend_from_slice(bytes);
        self
    }

    fn text(&mut self, text: &str) -> &mut Self {
        self.bytes.push(op::BINUNICODE);
        self.raw(&(text.len() as u32).to_le_bytes()).raw(text.as_bytes())
    }

    /// Refers to the value with this key, if the instance remembers one.
    fn recall(&mut self, key: u128) -> bool {
        self.memo.0.get(&key).copied().map(|index| self.raw(&[op::LONG_BINGET]).raw(&index.to_le_bytes())).is_some()
    }

    /// Lets the instance remember the last value.
    fn remember(&mut self, key: u128) -> &mut Self {
        let index = self.memo.0.len() as u32;
        self.memo.0.insert(key, index);
        self.raw(&[op::LONG_BINPUT]).raw(&index.to_le_bytes())
    }

    fn name(&mut self, name: &'static str) -> &mut Self {
        self.prefixed("", name)
    }

    /// Writes a name with a prefix. Their addresses and lengths are the key, and prefixes differ in their length.
    fn prefixed(&mut self, prefix: &'static str, name: &'static str) -> &mut Self {
        let lengths = (prefix.len() as u128) << 32 | name.len() as u128;
        self.interned(lengths << 64 | name.as_ptr().addr() as u128, prefix, name)
    }

    fn interned(&mut self, key: u128, prefix: &str, name: &str) -> &mut Self {
        if self.recall(key) {
            return self;
        }
        self.raw(&[op::GLOBAL]).raw(b"sys\nintern\n").text(&format!("{prefix}{name}"));
        self.raw(&[op::TUPLE1, op::REDUCE]).remember(key)
    }

    fn tuple(&mut self, items: &List) -> &mut Self {
        if self.recall(items.print()) {
            return self;
        }
        self.items(&mut items.iter(), op::TUPLE);
        if is_constant(items) { self.remember(items.print()) } else { self }
    }

    fn int(&mut self, number: i128) -> &mut Self {
        match i32::try_from(number) {
            Ok(small) => self.raw(&[op::BININT]).raw(&small.to_le_bytes()),
            Err(_) => self.raw(&[op::LONG1, 16]).raw(&number.to_le_bytes()),
        }
    }

    /// Writes a mark, the items, and the opcode that collects them.
    fn items(&mut self, items: &mut dyn Iterator<Item = &Data>, collect: u8) -> &mut Self {
        self.bytes.push(op::MARK);
        items.for_each(|item| _ = self.data(item));
        self.raw(&[collect])
    }

    fn data(&mut self, data: &Data) -> &mut Self {
        let cluster = self.cluster;
        match data {
            Data::Nothing => self.raw(&[op::NONE]),
            Data::Bool(value) => self.raw(&[if *value { op::NEWTRUE } else { op::NEWFALSE }]),
            Data::Int(number) => self.int((*number).into()),
            Data::Real(bits) => self.raw(&[op::BINFLOAT]).raw(&bits.to_be_bytes()),
            Data::Node(node) => self.interned(u128::MAX - node.index() as u128, "", cluster.name(*node)),
            Data::Text(text) => self.text(text),
            Data::List(items) => self.items(&mut items.iter(), op::LIST),
            Data::Tuple(items) => self.tuple(items),
            Data::Set(items) if self.marks_sets => {
                self.begin_object("set").items(&mut items.iter(), op::LIST).raw(&[op::NONE, op::TUPLE, op::REDUCE])
            }
            Data::Set(items) => self.raw(&[op::EMPTY_SET]).items(&mut items.iter(), op::ADDITEMS),
            Data::Map(map) if self.keeps_order => {
                self.items(&mut map.ordered().into_iter().flat_map(|(key, value)| [key, value]), op::DICT)
            }
            Data::Map(entries) if needs_sorting(data) => {
                self.begin_object("sorted")
                    .items(&mut entries.iter().flat_map(|(key, value)| [key, value]), op::DICT);
                self.raw(&[op::NONE, op::TUPLE, op::REDUCE])
            }
            Data::Map(entries) => self.items(&mut entries.iter().flat_map(|(key, value)| [key, value]), op::DICT),
            Data::Object(object) => self.object(object),
        }
    }

    fn object(&mut self, object: &Object) -> &mut Self {
        self.begin_object(object.class.as_str());
        match &object.content {
            Content::Wrapped { shown, hidden } => self.data(shown).data(hidden),
            Content::Fields(fields) => {
                self.raw(&[op::MARK]);
                fields.iter().for_each(|(name, value)| _ = self.name(name.as_str()).data(value));
                self.raw(&[op::DICT])
            }
        }
        .raw(&[op::TUPLE, op::REDUCE])
    }

    /// Begins a call of the library's function, with its first argument.
    fn begin_object(&mut self, label: &'static str) -> &mut Self {
        const BUILDER: u128 = 1;
        if !self.recall(BUILDER) {
            self.raw(&[op::GLOBAL]).raw(b"pessimist\n_build\n").remember(BUILDER);
        }
        self.raw(&[op::MARK]).name(label)
    }

    fn fields(&mut self, fields: &SortedMap<Name, Data>) -> &mut Self {
        self.raw(&[op::MARK]);
        fields.iter().for_each(|(name, value)| _ = self.name(name.as_str()).data(value));
        self.raw(&[op::DICT])
    }

    /// Writes the name of the handler, its arguments and its fields.
    fn call(&mut self, question: &Question<'_>) -> &mut Self {
        match question.input {
            Input::Condition(call) => self.name(call.name).arguments(call).raw(&[op::EMPTY_DICT]),
            Input::Boot(_) => self.name("boot").raw(&[op::EMPTY_TUPLE, op::EMPTY_DICT]),
            Input::Message(from, message) => self
                .prefixed("on_", message.name())
                .data(&Data::Node(from))
                .raw(&[op::TUPLE1])
                .fields(message.fields()),
            Input::Timer(timer) => {
                self.prefixed("when_", timer.name()).raw(&[op::EMPTY_TUPLE]).fields(timer.fields())
            }
            Input::Operation(operation) => {
                let (kind, fields) = request(&operation.op, self.cluster);
                self.prefixed("do_", kind).int(operation.id.0.into()).raw(&[op::TUPLE1]).fields(&fields)
            }
        }
    }

    /// Writes the states and the messages that a condition gets.
    fn arguments(&mut self, call: &Call) -> &mut Self {
        self.raw(&[op::MARK, op::MARK]);
        for (node, state) in &call.states {
            self.data(&Data::Node(*node)).whole_state(state);
        }

        self.raw(&[op::DICT, op::MARK]);
        for (from, to, message) in &call.in_flight {
            self.raw(&[op::MARK]).data(&Data::Node(*from)).data(&Data::Node(*to));
            self.name(message.name()).fields(message.fields()).raw(&[op::TUPLE]);
        }
        self.raw(&[op::LIST, op::TUPLE])
    }

    /// Writes a state as its pickle if it has one, and otherwise as a dict.
    fn whole_state(&mut self, state: &Record) -> &mut Self {
        let Some(Pickled { bytes, .. }) = state.pickled() else { return self.fields(state.fields()) };
        self.raw(&[op::BINBYTES]).raw(&(bytes.len() as u32).to_le_bytes()).raw(bytes)
    }

    /// Writes the state, and then the names of its fields that are changes.
    fn state(&mut self, question: &Question<'_>, keeps: Keeps, sent: &mut Sent) -> &mut Self {
        if let Some(state) = question.state.filter(|state| state.pickled().is_some()) {
            return self.whole_state(state).raw(&[op::EMPTY_TUPLE]);
        }

        let mut large = Vec::new();
        self.raw(&[op::MARK]);
        for (name, value) in question.state.iter().flat_map(|state| state.fields()) {
            self.name(name.as_str());
            if keeps.covers(value) && !needs_sorting(value) {
                let before = sent.insert((question.lane, question.me.name_hash(), *name), value.clone());
                self.change(&before.unwrap_or(Data::Nothing), value);
                large.push(name);
            } else {
                self.data(value);
            }
        }
        self.raw(&[op::DICT, op::MARK]);
        large.into_iter().for_each(|name| _ = self.name(name.as_str()));
        self.raw(&[op::TUPLE])
    }

    /// Writes the entries that only some questions have.
    fn extras(&mut self, question: &Question<'_>) {
        match question.input {
            Input::Boot(disk) => _ = self.text("disk").fields(disk.fields()),
            Input::Operation(operation) => {
                let timeout = operation.timeout.map_or(Data::Nothing, |span| Data::Text(span.to_string().into()));
                self.text("timeout").data(&timeout);
                self.text("retry").data(&Data::Bool(operation.retry == Retry::UntilTimeout));
            }
            Input::Condition(_) => _ = self.name("condition").raw(&[op::NEWTRUE]),
            Input::Message(..) | Input::Timer(_) => {}
        }
        if question.lane > 0 {
            self.name("lane").int(question.lane.into());
        }
        question.object.into_iter().for_each(|object| self.on_object(object));
        if !question.chosen.is_empty() {
            self.text("chosen").raw(&[op::MARK]);
            question.chosen.iter().for_each(|number| _ = self.int((*number).into()));
            self.raw(&[op::LIST]);
        }
        if let Some(ClockReading { wall, uptime, error, .. }) = question.clock {
            self.text("clock")
                .raw(&[op::MARK])
                .int(wall.0.into())
                .int(uptime.0.into())
                .int(error.0.into())
                .raw(&[op::TUPLE]);
        }
    }

    fn on_object(&mut self, OnObject { number, task, forget }: OnObject<'_>) {
        self.name("object").int(number.into());
        match task {
            Task::Step => {}
            Task::Stay => _ = self.name("stay").raw(&[op::NEWTRUE]),
            Task::Again => _ = self.name("again").raw(&[op::NEWTRUE]),
            Task::Look => _ = self.name("look").raw(&[op::NEWTRUE]),
        }
        if !forget.is_empty() {
            self.text("forget").raw(&[op::MARK]);
            forget.iter().for_each(|number| _ = self.int((*number).into()));
            self.raw(&[op::LIST]);
        }
    }

    fn context(&mut self, question: &Question<'_>) {
        let config = &question.context.config;
        self.text(config.protocol().name).raw(&[op::MARK]);
        for group in question.cluster.groups() {
            let members: Vec<Data> = group.members.iter().copied().map(Data::Node).collect();
            self.text(&group.name).items(&mut members.iter(), op::LIST);
        }
        self.raw(&[op::DICT]).fields(config.settings.fields()).raw(&[op::TUPLE3]);
    }

    /// Writes a list, a set or a map as a change. An earlier value of another type counts as empty.
    fn change(&mut self, before: &Data, now: &Data) {
        match now {
            Data::List(now) => {
                let kept = changes::kept_items(before, now);
                self.form(Form::List).int(kept as i128).items(&mut now.from(kept), op::LIST);
            }
            Data::Set(now) => {
                let (removed, added) = changes::exchanged_items(before, now);
                self.form(Form::Set)
                    .items(&mut removed.into_iter(), op::LIST)
                    .items(&mut added.into_iter(), op::LIST);
            }
            Data::Map(now) => {
                let (removed, entries) = changes::changed_entries(before, now);
                self.form(Form::Map).items(&mut removed.into_iter(), op::LIST).raw(&[op::MARK]);
                for entry in entries {
                    self.data(entry.key);
                    match entry.before.filter(|before| !needs_sorting(before) && !needs_sorting(entry.value)) {
                        Some(before) => self.change(before, entry.value),
                        None => _ = self.data(entry.value),
                    }
                    self.int(entry.index as i128).raw(&[op::TUPLE3]);
                }
                self.raw(&[op::LIST]);
            }
            other => {
                self.data(other);
                return;
            }
        }
        self.raw(&[op::TUPLE3]);
    }

    fn form(&mut self, form: Form) -> &mut Self {
        self.raw(&[op::SHORT_BINBYTES, form.name().len() as u8]).raw(form.name().as_bytes())
    }
}

/// Returns whether a tuple contains nothing that a step could change.
fn is_constant(items: &List) -> bool {
    items.iter().all(|item| match item {
        Data::Tuple(inner) => is_constant(inner),
        Data::List(_) | Data::Set(_) | Data::Map(_) | Data::Object(_) => false,
        _ => true,
    })
}

/// Returns whether a value is a map whose keys Python would sort in another way than the simulator. The library then sorts them, so the
/// map cannot travel as a change.
fn needs_sorting(value: &Data) -> bool {
    matches!(value, Data::Map(entries) if entries.keys().any(has_own_order))
}

fn has_own_order(key: &Data) -> bool {
    match key {
        Data::Tuple(items) => items.iter().any(has_own_order),
        other => matches!(other, Data::Real(_) | Data::Object(_)),
    }
}
