//! Reads a program's answer to the question for a step.

use crate::data::{Data, Read};
use crate::declaration::kind_among;
use crate::lines::{Logs, Parser};
use crate::node::ProgramNode;
use crate::pickled::Pickled;
use crate::question::Question;
use crate::record::{Kind, Name, Names, Record};
use crate::text::cut;
use crate::value::{self, Known, Tuples, Value};
use crate::{client, facts, frame};
use pessimist_node::{Badge, Effect, Fact, NodeId, OperationId, Outcome, SortedMap, SortedSet};
use std::sync::Arc;

/// Maximum number of printed lines that are shown with an error: our choice, so that both fit on a screen.
const LAST_NOTES: usize = 6;

#[derive(Clone, PartialEq, Eq)]
pub enum Answer {
    Done(Arc<Step>),
    /// The program needs a random number below this one, and then the same question again.
    Choose(u32),
    /// It needs the clock, and then the same question again.
    Clock,
    Failed(Arc<Fault>),
}

/// The result of a step.
#[derive(PartialEq, Eq)]
pub struct Step {
    /// It has no fields if the state [stays in the process](crate::live).
    pub state: Record,
    pub badge: Badge,
    pub effects: Vec<Effect<ProgramNode>>,
}

/// The parts of an instance's earlier answers. Most effects and many states have occurred before, although their step is new.
#[derive(Default)]
pub struct Parts {
    tuples: Tuples,
    effects: Known<Effect<ProgramNode>>,
    states: Known<(Record, Badge)>,
    logs: Logs,
}

impl Parts {
    /// Reads a line, if it has the [usual form](crate::lines).
    pub fn read_line<'a>(&mut self, line: &'a str, question: &Question<'_>, names: &Names) -> Option<Value<'a>> {
        let values = value::Reader::new(Some(question.cluster), names, &mut self.tuples);
        let values = value::Reader { order: question.order(), ..values };
        let is_known_effect = &|bytes: &[u8]| self.effects.get(bytes).is_some();
        Parser { rest: line, lane: question.lane, values, logs: &mut self.logs, is_known_effect }.answer()
    }

    /// Returns the reader for the values in a frame, and a function that says whether the opcodes of a pickle need not be read.
    pub fn for_frame<'a>(
        &'a mut self,
        question: &Question<'a>,
        names: &'a Names,
    ) -> (value::Reader<'a>, impl Fn(&[u8]) -> bool + use<'a>) {
        let Parts { tuples, effects, states, .. } = self;
        let values = value::Reader::new(Some(question.cluster), names, tuples);
        let is_known = |opcodes: &[u8]| match frame::ends_answer(opcodes) {
            true => states.get(opcodes).is_some(),
            false => effects.get(opcodes).is_some(),
        };
        (value::Reader { order: question.order(), ..values }, is_known)
    }
}

/// Returns the label of a state with this role, and with this value in its field `term`. A node without a role shows no term.
pub(crate) fn badge_of(role: &'static str, term: Option<&Data>) -> Badge {
    let term = match term {
        Some(Data::Int(term)) if !role.is_empty() => u64::try_from(*term).ok(),
        _ => None,
    };
    Badge { role, term, leads: role == "leader" }
}

/// The reason why a step has no result.
#[derive(Default, PartialEq, Eq)]
pub struct Fault {
    pub text: String,
    /// The file and line of the program, if it has named them.
    pub place: Option<String>,
    /// If the simulator has refused an effect: its position among the effects, and the words in `text` that quote it.
    pub effect: Option<(usize, String)>,
}

impl Fault {
    pub fn new(text: String) -> Fault {
        Fault { text, ..Fault::default() }
    }
}

impl Answer {
    pub fn failed(text: String) -> Answer {
        Answer::Failed(Arc::new(Fault::new(text)))
    }

    /// Reads an answer. Also returns the number of values that it has copied from the question's state.
    pub fn read(answer: &Value, question: &Question<'_>, names: &Names, parts: &mut Parts) -> (Answer, usize) {
        let values = value::Reader::new(Some(question.cluster), names, &mut parts.tuples);
        let values = value::Reader { order: question.order(), ..values };
        let mut reader = Reader { question, values, effects: &mut parts.effects, states: &mut parts.states };
        let read = reader.answer(answer).unwrap_or_else(|why| Answer::failed(why + &printed(answer)));
        let copied = reader.values.copied;
        parts.tuples.limit();
        parts.effects.limit();
        parts.states.limit();
        (read, copied)
    }
}

/// Returns the last lines that a failed step has printed, with a heading on a new line. Empty if there are none.
fn printed(answer: &Value) -> String {
    let listed = |field| answer.get(field).and_then(|list| list.items().ok()).unwrap_or_default();
    let among_effects = listed("do").iter().filter_map(|effect| match effect.items() {
        Ok([Value::Text("note"), text]) => Some(text),
        _ => None,
    });
    let notes: Vec<&str> = listed("notes").iter().chain(among_effects).filter_map(|note| note.text().ok()).collect();
    let heading = if notes.len() > LAST_NOTES { "The last lines that it had printed" } else { "It had printed" };
    match &notes[notes.len().saturating_sub(LAST_NOTES)..] {
        [] => String::new(),
        last => format!("\n{heading}:\n  {}", last.join("\n  ")),
    }
}

struct Reader<'a> {
    question: &'a Question<'a>,
    values: value::Reader<'a>,
    effects: &'a mut Known<Effect<ProgramNode>>,
    states: &'a mut Known<(Record, Badge)>,
}

const EFFECTS: &str = "send timer cancel write sync fact note reply redirect return refuse give_up";

impl Reader<'_> {
    fn answer(&mut self, answer: &Value) -> Read<Answer> {
        if let Some(error) = answer.get("error") {
            let text = format!("{}{}", error.text()?, printed(answer));
            let place = answer.get("at").and_then(|place| place.text().ok()).map(|place| cut(place, 200));
            return Ok(Answer::Failed(Arc::new(Fault { text, place, effect: None })));
        }
        if let Some(bound) = answer.get("choose") {
            let number = bound.count().filter(|bound| *bound > 0);
            return number
                .map_or_else(|| bound.refuse("at least one item to choose from"), |it| Ok(Answer::Choose(it)));
        }
        if answer.get("clock") == Some(&Value::Bool(true)) {
            return match self.question.clock {
                None => Ok(Answer::Clock),
                Some(_) => answer.refuse("one request for the clock"),
            };
        }
        let (state, badge) = self.shared_state(answer)?;
        let listed = answer.get("do").map_or(Ok(&[][..]), Value::items)?;
        let mut effects = Vec::with_capacity(listed.len());
        for (position, effect) in listed.iter().enumerate() {
            match self.shared_effect(effect) {
                Ok(effect) => effects.push(effect),
                Err(why) => {
                    let quote = format!("in {}", cut(&effect.to_json().to_string(), 100));
                    let text = format!("{why}\n  {quote}{}", printed(answer));
                    return Ok(Answer::Failed(Arc::new(Fault {
                        text,
                        place: None,
                        effect: Some((position, quote)),
                    })));
                }
            }
        }
        Ok(Answer::Done(Arc::new(Step { state, badge, effects })))
    }

    /// Reads the new state, unless it is known.
    fn shared_state(&mut self, answer: &Value) -> Read<(Record, Badge)> {
        let opcodes = if let Some(Value::Bytes(opcodes)) = answer.get(frame::OPCODES) { *opcodes } else { &[] };
        if let Some(known) = self.states.get(opcodes) {
            return Ok(known.clone());
        }
        if let Some(pickle) = answer.get("pickle") {
            return self.pickled_state(answer, pickle);
        }
        if self.question.object.is_some() && answer.get("stays").is_some() {
            let label = (Record::default(), self.badge_beside(answer));
            self.states.keep(opcodes, &label);
            return Ok(label);
        }
        let Some(fields) = answer.get("state") else {
            return answer.refuse(r#"an answer such as {"state":{"term":1},"do":[]}"#);
        };
        let sharing = answer.get("sharing").map(Value::text).transpose()?.filter(|text| !text.is_empty());
        let state = self.state(answer.get("kind").map_or(Ok("State"), Value::text)?, fields, sharing)?;
        let read = (state.clone(), badge_of(self.role(state.field("role")), state.field("term")));
        if !fields.has_changes() {
            self.states.keep(opcodes, &read);
        }
        Ok(read)
    }

    fn state(&mut self, kind: &str, fields: &Value, sharing: Option<&str>) -> Read<Record> {
        let fields = self.fields(fields, self.question.state).map_err(|why| format!("in the state, {why}"))?;

        // Many steps change nothing. They then need no new fingerprint, and their answer no memory for a state.
        if let Some(before) = self.question.state
            && (before.name(), before.fields(), before.sharing()) == (kind, &fields, sharing)
            && before.fields().values().map(Data::layout).eq(fields.values().map(Data::layout))
        {
            return Ok(before.clone());
        }

        let kind = Kind::plain(self.values.names.get(kind)?.as_str());
        Ok(match sharing {
            Some(sharing) => Record::with_sharing(kind, fields, sharing),
            None => Record::new(kind, fields),
        })
    }

    /// Takes a state that stays a pickle, with the fields of its label beside it. `None` in its place stands for the question's state.
    fn pickled_state(&mut self, answer: &Value, pickle: &Value) -> Read<(Record, Badge)> {
        let before = self.question.state;
        if let (Value::Null, Some(pickled)) = (pickle, before.and_then(Record::pickled)) {
            return Ok((before.cloned().unwrap_or_default(), pickled.badge.clone()));
        }
        let Value::Bytes(bytes) = pickle else { return pickle.refuse("the pickle of a state") };

        let kind = match before {
            Some(before) => before.name(),
            None => self.values.names.get(answer.get("kind").map_or(Ok("State"), Value::text)?)?.as_str(),
        };
        let badge = self.badge_beside(answer);
        let pickled = Pickled::new(bytes, badge.clone(), self.question.cluster, self.values.names);
        Ok((Record::from_pickle(Kind::plain(kind), pickled), badge))
    }

    /// Reads the label of a state from the fields `role` and `term` of an answer.
    fn badge_beside(&mut self, answer: &Value) -> Badge {
        let [role, term] = ["role", "term"].map(|name| self.values.data(answer.get(name)?).ok());
        badge_of(self.role(role.as_ref()), term.as_ref())
    }

    /// Returns the word for the value of the field `role`; empty if it is no short word.
    fn role(&self, value: Option<&Data>) -> &'static str {
        match value.map(Data::shown) {
            Some(Data::Text(role)) if role.len() <= 10 && role.chars().all(char::is_alphabetic) => {
                let common = ["follower", "candidate", "leader"].into_iter().find(|it| it.eq_ignore_ascii_case(role));
                common.unwrap_or_else(|| self.values.names.get(&role.to_lowercase()).map_or("", Name::as_str))
            }
            _ => "",
        }
    }

    /// Reads named values. Each can be a change of the value with the same name in `before`.
    fn fields(&mut self, named: &Value, before: Option<&Record>) -> Read<SortedMap<Name, Data>> {
        let (Value::Map(entries) | Value::Pairs(entries)) = named else { return named.refuse("named values") };
        let mut fields = Vec::with_capacity(entries.len() / 2);
        for entry in entries.as_chunks::<2>().0 {
            let text = entry[0].text()?;
            let old = before.and_then(|before| before.fields().iter().find(|(name, _)| name.as_str() == text));
            let name = old.map_or_else(|| self.values.names.get(text), |(name, _)| Ok(*name))?;
            let value = self.values.changed(&entry[1], old.map(|(_, value)| value));
            fields.push((name, value.map_err(|why| format!("{text}: {why}"))?));
        }
        Ok(fields.into_iter().collect())
    }

    fn node(&mut self, name: &Value) -> Read<NodeId> {
        self.values.data(name)?.node(self.question.cluster)
    }

    /// Reads the kind and the fields of a message or a timer. `fields` has one object, or none.
    fn parts(
        &mut self,
        declared: &SortedSet<&'static str>,
        kind: &Value,
        fields: &[Value],
    ) -> Read<(Kind, SortedMap<Name, Data>)> {
        let accepted = || format!("one of {}", declared.iter().copied().collect::<Vec<_>>().join(" "));
        let kind = kind_among(declared, kind.text()?).map_or_else(|| kind.refuse(&accepted()), Ok)?;
        Ok((kind, fields.first().map_or(Ok(SortedMap::new()), |fields| self.fields(fields, None))?))
    }

    fn respond(&mut self, to: &Value, id: &Value, response: client::Response) -> Read<Effect<ProgramNode>> {
        let protocol = self.question.context.config.protocol();
        Ok(Effect::Send { to: self.node(to)?, msg: response.message(protocol, operation(id)?) })
    }

    /// Reads an effect, unless it is known.
    fn shared_effect(&mut self, value: &Value) -> Read<Effect<ProgramNode>> {
        if let Value::Bytes(bytes) = value
            && let Some(known) = self.effects.get(bytes)
        {
            return Ok(known.clone());
        }
        let effect = self.effect(value)?;
        // An error needs the texts of notes.
        if let Value::Tuple(parts, bytes) = value
            && !matches!(effect, Effect::Observe(Fact::Note(_)))
            && !parts.iter().any(Value::has_changes)
        {
            self.effects.keep(bytes, &effect);
        }
        Ok(effect)
    }

    fn effect(&mut self, effect: &Value) -> Read<Effect<ProgramNode>> {
        let (cluster, protocol) = (self.question.cluster, self.question.context.config.protocol());
        let [word, parts @ ..] = effect.items()? else { return effect.refuse("an effect") };
        Ok(match (word.text()?, parts) {
            ("send", [to, kind, fields @ ..]) => {
                let (to, (kind, fields)) = (self.node(to)?, self.parts(&protocol.messages, kind, fields)?);
                Effect::Send { to, msg: Record::new(kind, fields) }
            }
            ("timer", [kind, after, fields @ ..]) => {
                let (kind, fields) = self.parts(&protocol.timers, kind, fields)?;
                self.timer(Record::timer(kind, fields), after)?
            }
            ("cancel", [kind, fields @ ..]) => {
                let (kind, fields) = self.parts(&protocol.timers, kind, fields)?;
                Effect::CancelTimer(Record::timer(kind, fields))
            }
            ("write", [fields]) => {
                let before = self.question.state.filter(|state| state.pickled().is_none());
                Effect::Write(Record::new(Kind::plain("Write"), self.fields(fields, before)?))
            }
            ("sync", []) => Effect::Sync,
            ("fact", [kind, fields]) => {
                Effect::Observe(facts::read(kind.text()?, &self.fields(fields, None)?, cluster)?)
            }
            ("note", [text]) => Effect::Observe(Fact::note(text.text()?)),
            ("reply", [to, id, _, Value::Bool(true)]) => self.respond(to, id, client::Response::Refused)?,
            ("reply", [to, id, value] | [to, id, value, Value::Bool(false)]) => {
                let value = Data::from_datum(&self.values.data(value)?.datum(cluster)?, cluster);
                self.respond(to, id, client::Response::Reply(value))?
            }
            ("redirect", [to, id, server]) => {
                let server = self.node(server)?;
                self.respond(to, id, client::Response::Redirect(server))?
            }
            ("return", [id, value]) => {
                let outcome = Outcome::Ok(self.values.data(value)?.datum(cluster)?);
                Effect::Observe(Fact::Returned { operation: operation(id)?, outcome })
            }
            ("refuse", [id]) => Effect::Observe(Fact::refused(operation(id)?)),
            ("give_up", [id]) => Effect::Observe(Fact::TimedOut { operation: operation(id)? }),
            (word, _) if EFFECTS.split(' ').any(|known| known == word) => {
                return Err(format!("this effect has too many or too few parts for {word}"));
            }
            _ => return word.refuse(&format!("one of the effects {EFFECTS}")),
        })
    }

    fn timer(&mut self, timer: Record, after: &Value) -> Read<Effect<ProgramNode>> {
        let (cluster, after) = (self.question.cluster, self.values.data(after)?);
        let Some([least, most]) = after.items().and_then(|range| <[&Data; 2]>::try_from(range).ok()) else {
            return Ok(Effect::SetTimer { timer, after: after.span(cluster)? });
        };
        let (least, most) = (least.span(cluster)?, most.span(cluster)?);
        if least > most {
            return after.refuse("the shorter duration first", cluster);
        }
        Ok(Effect::SetTimerBetween { timer, least, most })
    }
}

fn operation(id: &Value) -> Read<OperationId> {
    id.count().map_or_else(|| id.refuse("the number of an operation"), |id| Ok(OperationId(id)))
}
