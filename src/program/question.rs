//! The question for one step. It has everything on which the answer may depend.
//!
//! Random numbers and the time are not part of it from the start, because then no two questions would be equal and no answer could be
//! remembered. A program asks for them, and gets the question again.

use crate::changes::{self, Keeps};
use crate::conditions::Call;
use crate::data::Data;
use crate::declaration::Order;
use crate::json::Line;
use crate::node::Context;
use crate::objects::OnObject;
use crate::record::{Kind, Name, Record};
use crate::text::cut;
use pessimist_node::{ClockReading, Cluster, Datum, NodeId, Op, Operation, Retry, SortedMap, fingerprint, value_in};
use pessimist_trace::outline_of;
use std::sync::Arc;

/// An odd number with mixed bits: 2^128 divided by the golden ratio.
const FACTOR: u128 = 0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835;

#[derive(Clone, Copy, Hash)]
pub enum Input<'a> {
    /// The node starts with this disk.
    Boot(&'a Record),
    Message(NodeId, &'a Record),
    Timer(&'a Record),
    Operation(&'a Operation),
    /// No node takes a step: a function judges all of them.
    Condition(&'a Call),
}

pub struct Question<'a> {
    pub context: &'a Arc<Context>,
    pub cluster: &'a Cluster,
    pub me: NodeId,
    /// The node's state; `None` before it has booted, and if the instance has its object.
    pub state: Option<&'a Record>,
    pub input: Input<'a>,
    /// The random numbers and the clock, if the program has asked for them in this step.
    pub chosen: Vec<u32>,
    pub clock: Option<ClockReading>,
    /// Identifies the run among those that take turns. A large value is sent as a change of its last version in this run. No answer
    /// depends on the lane.
    pub lane: u32,
    /// The object that takes the step, if the instance keeps it.
    pub object: Option<OnObject<'a>>,
}

/// The large values that one process has received last, by the lane, the hash of the node's name and the field of its state.
pub type Sent = SortedMap<(u32, u64, Name), Data>;

impl Question<'_> {
    /// Returns the values that the program gets back in their order.
    pub fn order(&self) -> Order {
        self.context.config.program.0.declaration.order
    }

    /// Returns the fingerprint of everything except the clock.
    pub fn print(&self) -> u128 {
        let (from, record, state) = match (self.input, self.state) {
            (Input::Message(from, message), Some(state)) if self.chosen.is_empty() => {
                (from.index() + 1, message, state)
            }
            (Input::Timer(timer), Some(state)) if self.chosen.is_empty() => (0, timer, state),
            (input, state) => {
                let timer = if let Input::Timer(timer) = input { Some(timer.key()) } else { None };
                return fingerprint(&(
                    self.context.print,
                    self.me,
                    state.map(Record::key),
                    input,
                    timer,
                    &self.chosen,
                ));
            }
        };
        // Most steps are remembered, and then hashing would be their largest cost. A polynomial of fingerprints is as unlikely to collide.
        let nodes = (self.me.index() as u128) << 32 | from as u128;
        let parts = [nodes, record.key(), state.key()];
        parts.into_iter().fold(self.context.print, |print, part| print.wrapping_add(part).wrapping_mul(FACTOR))
    }

    /// Returns the question as a line. Large values are changes of those that the process has received before.
    pub fn line(&self, keeps: Keeps, sent: &mut Sent) -> String {
        let mut line = Line { text: String::with_capacity(1000) + "{", cluster: self.cluster };
        self.write_input(&mut line);
        line.field("me").data(&Data::Node(self.me)).item().raw(&self.context.fields);
        if self.lane > 0 {
            line.field("lane").data(&Data::Int(self.lane.into()));
        }
        if let Some(OnObject { number, forget, .. }) = self.object {
            line.field("object").data(&Data::Int(number.into())).field("forget").raw(&format!("{forget:?}"));
        }
        if !self.chosen.is_empty() {
            line.field("chosen").raw(&format!("{:?}", self.chosen));
        }
        if let Some(ClockReading { wall, error, uptime, .. }) = self.clock {
            line.field("clock").raw(&format!(r#"{{"now":{},"error":{},"uptime":{}}}"#, wall.0, error.0, uptime.0));
        }
        if let Some(sharing) = self.state.and_then(Record::sharing) {
            line.field("sharing").quoted(sharing);
        }
        line.field("state");
        let Some(state) = self.state else { return line.text + "null}" };
        line.raw("{");
        for (name, value) in state.fields() {
            line.field(name.as_str());
            if keeps.covers(value) {
                let before = sent.insert((self.lane, self.me.name_hash(), *name), value.clone());
                changes::write(&mut line, &before.unwrap_or(Data::Nothing), value);
            } else {
                line.data(value);
            }
        }
        line.text + "}}"
    }

    fn write_input(&self, line: &mut Line<'_>) {
        let (on, record) = match self.input {
            Input::Boot(disk) => return write_fields(line.field("on").quoted("boot").field("disk"), disk.fields()),
            Input::Condition(call) => return write_call(line, call),
            Input::Message(_, message) => ("message", message),
            Input::Timer(timer) => ("timer", timer),
            Input::Operation(operation) => {
                let (kind, fields) = request(&operation.op, self.cluster);
                ("operation", &Record::new(Kind::plain(kind), fields))
            }
        };
        write_fields(line.field("on").quoted(on).field("kind").quoted(record.name()).field("with"), record.fields());
        match self.input {
            Input::Message(from, _) => _ = line.field("from").data(&Data::Node(from)),
            Input::Operation(Operation { id, timeout, retry, .. }) => {
                let timeout = timeout.map_or(Data::Nothing, |span| Data::Text(span.to_string().into()));
                line.field("id").data(&Data::Int(id.0.into())).field("timeout").data(&timeout);
                line.field("retry").data(&Data::Bool(*retry == Retry::UntilTimeout));
            }
            Input::Boot(_) | Input::Timer(_) | Input::Condition(_) => {}
        }
    }

    /// Describes the step to people: `n1 gets Vote {term: 1} from n2`.
    pub fn describe(&self) -> String {
        let (me, shown) =
            (self.cluster.name(self.me), |record| cut(&outline_of(record, self.cluster).to_string(), 80));
        match self.input {
            Input::Condition(call) => format!("the condition {} is judged", call.name),
            Input::Boot(_) => format!("{me} boots"),
            Input::Message(from, message) => format!("{me} gets {} from {}", shown(message), self.cluster.name(from)),
            Input::Timer(timer) => format!("the timer {} of {me} fires", shown(timer)),
            Input::Operation(operation) => {
                format!("{me} begins the operation {}", cut(&operation.op.to_string(), 80))
            }
        }
    }
}

fn write_call(line: &mut Line<'_>, call: &Call) {
    let cluster = line.cluster;
    line.field("on").quoted("condition").field("kind").quoted(call.name).field("states").raw("{");
    for (node, state) in &call.states {
        write_fields(line.field(cluster.name(*node)), state.fields());
    }

    line.raw("}").field("in_flight").raw("[");
    for (from, to, message) in &call.in_flight {
        line.item().raw("{").field("from").data(&Data::Node(*from)).field("to").data(&Data::Node(*to));
        write_fields(line.field("kind").quoted(message.name()).field("with"), message.fields());
        line.raw("}");
    }
    line.raw("]");
}

pub fn write_fields(line: &mut Line<'_>, fields: &SortedMap<Name, Data>) {
    line.raw("{");
    fields.iter().for_each(|(name, value)| _ = line.field(name.as_str()).data(value));
    line.raw("}");
}

/// Returns the kind and the fields with which a program gets an operation.
pub fn request(op: &Op, cluster: &Cluster) -> (&'static str, SortedMap<Name, Data>) {
    let data = |datum: &Datum| Data::from_datum(datum, cluster);
    let key = op.key().map(|key| (Name("$key"), Data::from_text(key, Some(cluster))));
    let mut fields: SortedMap<Name, Data> =
        key.into_iter().chain(value_in(op).map(|value| (Name("$value"), data(value)))).collect();
    let kind = match op {
        Op::Get(_) => "Get",
        Op::Put(..) => "Put",
        Op::Append(..) => "Append",
        Op::Delete(_) => "Delete",
        Op::Take(_) => "Take",
        Op::Acquire(_) => "Acquire",
        Op::Release(_) => "Release",
        Op::Broadcast(_) => "Broadcast",
        Op::Cas { expected, .. } => {
            fields.insert(Name("$expected"), data(expected));
            "Cas"
        }
        Op::Do(_, steps) if op.transaction().is_some() => {
            fields = SortedMap::from([(Name("$steps"), data(steps))]);
            "Txn"
        }
        Op::Do(task, _) => {
            fields.insert(Name("$task"), Data::from_text(task, Some(cluster)));
            "Do"
        }
    };
    (kind, fields)
}
