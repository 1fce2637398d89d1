//! Reads a program's answer to the question for a step.

use crate::data::{Data, Read};
use crate::declaration::kind_among;
use crate::json::{self, refuse};
use crate::node::ProgramNode;
use crate::question::Question;
use crate::record::{Kind, Name, Names, Record};
use crate::text::cut;
use crate::{changes, client, facts};
use pessimist_node::{Badge, Effect, Fact, OperationId, Outcome, SortedMap, SortedSet};
use serde_json::Value as Json;
use std::cell::RefCell;
use std::sync::Arc;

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
    pub state: Record,
    pub badge: Badge,
    pub effects: Vec<Effect<ProgramNode>>,
}

/// Returns the label of a state with this role. A node without a role shows no term.
pub(crate) fn badge_of(role: &'static str, state: &Record) -> Badge {
    let term = match state.field("term") {
        Some(Data::Int(term)) if !role.is_empty() => u64::try_from(*term).ok(),
        _ => None,
    };
    Badge { role, term, leads: role == "leader" }
}

/// The reason why a step has no result.
#[derive(PartialEq, Eq)]
pub struct Fault {
    pub text: String,
    /// The file and line of the program, if it has named them.
    pub place: Option<String>,
}

impl Answer {
    pub fn failed(text: String) -> Answer {
        Answer::Failed(Arc::new(Fault { text, place: None }))
    }

    /// Reads an answer. Also returns the number of values that it has copied from the question's state.
    pub fn read(json: &Json, question: &Question<'_>, names: &Names) -> (Answer, usize) {
        let values = RefCell::new(changes::Reader { cluster: question.cluster, copied: 0 });
        let reader = Reader { question, names, values };
        (reader.answer(json).unwrap_or_else(Answer::failed), reader.values.into_inner().copied)
    }
}

struct Reader<'a> {
    question: &'a Question<'a>,
    names: &'a Names,
    values: RefCell<changes::Reader<'a>>,
}

const EFFECTS: &str = "send timer cancel write sync fact note reply redirect return refuse give_up";

impl Reader<'_> {
    fn answer(&self, json: &Json) -> Read<Answer> {
        if let Some(error) = json.get("error") {
            let (text, place) = (json::text(error)?.to_owned(), json["at"].as_str().map(|place| cut(place, 200)));
            return Ok(Answer::Failed(Arc::new(Fault { text, place })));
        }
        if let Some(bound) = json.get("choose") {
            let number = bound.as_u64().and_then(|bound| u32::try_from(bound).ok()).filter(|bound| *bound > 0);
            return number
                .map_or_else(|| refuse("at least one item to choose from", bound), |it| Ok(Answer::Choose(it)));
        }
        if json["clock"] == true {
            return if self.question.clock.is_none() {
                Ok(Answer::Clock)
            } else {
                refuse("one request for the clock", json)
            };
        }
        let Some(state) = json.get("state") else {
            return refuse(r#"an answer such as {"state":{"term":1},"do":[]}"#, json);
        };
        let kind = json
            .get("kind")
            .map_or(Ok("State"), |kind| Ok::<_, String>(self.names.get(json::text(kind)?)?.as_str()))?;
        let fields = self.fields(state, self.question.state).map_err(|why| format!("in the state, {why}"))?;
        let state = Record::new(Kind::plain(kind), fields);
        let effect =
            |json: &Json| self.effect(json).map_err(|why| format!("{why}\n  in {}", cut(&json.to_string(), 100)));
        let effects = json.get("do").map_or(Ok(&[][..]), json::items)?.iter().map(effect).collect::<Read<_>>()?;
        Ok(Answer::Done(Arc::new(Step { badge: self.badge(&state), state, effects })))
    }

    /// Returns the label that the fields `role` and `term` give.
    fn badge(&self, state: &Record) -> Badge {
        let role = match state.field("role") {
            Some(Data::Text(role)) if role.len() <= 10 && role.chars().all(char::is_alphabetic) => {
                self.names.get(&role.to_lowercase()).map_or("", Name::as_str)
            }
            _ => "",
        };
        badge_of(role, state)
    }

    /// Reads named values. Each can be a change of the value with the same name in `before`.
    fn fields(&self, json: &Json, before: Option<&Record>) -> Read<SortedMap<Name, Data>> {
        let Json::Object(fields) = json else { return refuse("named values", json) };
        let field = |(name, value): (&String, &Json)| {
            let data = self.values.borrow_mut().read(value, before.and_then(|before| before.field(name)));
            Ok((self.names.get(name)?, data.map_err(|why| format!("{name}: {why}"))?))
        };
        fields.iter().map(field).collect()
    }

    fn data(&self, json: &Json) -> Read<Data> {
        json::read(json, Some(self.question.cluster))
    }

    /// Reads a message or a timer. `fields` has one object, or none.
    fn record(&self, declared: &SortedSet<&'static str>, kind: &Json, fields: &[Json]) -> Read<Record> {
        let accepted = || format!("one of {}", declared.iter().copied().collect::<Vec<_>>().join(" "));
        let kind = kind_among(declared, json::text(kind)?).map_or_else(|| refuse(&accepted(), kind), Ok)?;
        Ok(Record::new(kind, fields.first().map_or(Ok(SortedMap::new()), |fields| self.fields(fields, None))?))
    }

    fn effect(&self, json: &Json) -> Read<Effect<ProgramNode>> {
        let (cluster, protocol) = (self.question.cluster, self.question.context.config.protocol());
        let node = |json: &Json| self.data(json)?.node(cluster);
        let operation = |json: &Json| match json.as_u64().and_then(|id| u32::try_from(id).ok()) {
            Some(id) => Ok(OperationId(id)),
            None => refuse("the number of an operation", json),
        };
        let to_client = |to: &Json, id: &Json, answer: client::Response| {
            Ok(Effect::Send { to: node(to)?, msg: answer.message(protocol, operation(id)?) })
        };
        let [word, parts @ ..] = json::items(json)? else { return refuse("an effect", json) };
        Ok(match (json::text(word)?, parts) {
            ("send", [to, kind, fields @ ..]) => {
                Effect::Send { to: node(to)?, msg: self.record(&protocol.messages, kind, fields)? }
            }
            ("timer", [kind, after, fields @ ..]) => {
                self.timer(self.record(&protocol.timers, kind, fields)?, after)?
            }
            ("cancel", [kind, fields @ ..]) => Effect::CancelTimer(self.record(&protocol.timers, kind, fields)?),
            ("write", [fields]) => {
                Effect::Write(Record::new(Kind::plain("Write"), self.fields(fields, self.question.state)?))
            }
            ("sync", []) => Effect::Sync,
            ("fact", [kind, fields]) => {
                Effect::Observe(facts::read(json::text(kind)?, &self.fields(fields, None)?, cluster)?)
            }
            ("note", [text]) => Effect::Observe(Fact::note(json::text(text)?)),
            ("reply", [to, id, _, Json::Bool(true)]) => return to_client(to, id, client::Response::Refused),
            ("reply", [to, id, value] | [to, id, value, Json::Bool(false)]) => {
                let value = Data::from_datum(&self.data(value)?.datum(cluster)?, cluster);
                return to_client(to, id, client::Response::Reply(value));
            }
            ("redirect", [to, id, server]) => return to_client(to, id, client::Response::Redirect(node(server)?)),
            ("return", [id, value]) => {
                let outcome = Outcome::Ok(self.data(value)?.datum(cluster)?);
                Effect::Observe(Fact::Returned { operation: operation(id)?, outcome })
            }
            ("refuse", [id]) => Effect::Observe(Fact::refused(operation(id)?)),
            ("give_up", [id]) => Effect::Observe(Fact::TimedOut { operation: operation(id)? }),
            (word, _) if EFFECTS.split(' ').any(|known| known == word) => {
                return Err(format!("this effect has too many or too few parts for {word}"));
            }
            _ => return refuse(&format!("one of the effects {EFFECTS}"), word),
        })
    }

    fn timer(&self, timer: Record, after: &Json) -> Read<Effect<ProgramNode>> {
        let (cluster, after) = (self.question.cluster, self.data(after)?);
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
