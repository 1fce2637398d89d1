//! One instance of a program, and the values that it remembers from earlier questions.

use crate::answer::{Answer, Parts};
use crate::changes::Keeps;
use crate::data::Read;
use crate::declaration::{Declaration, Order};
use crate::frame::Purpose;
use crate::known_lists::KnownLists;
use crate::objects::Objects;
use crate::pickle::{Earlier, too_deep};
use crate::question::{Question, Sent};
use crate::record::Names;
use crate::text::cut;
use crate::value::Value;
use crate::{FORMAT_VERSION, frame, json, memory};
use pessimist_node::Cluster;
use serde_json::Value as Json;

/// One instance of a program.
pub trait Connection: Send {
    /// Sends a line of JSON and returns the line that answers it, both without a line feed. After an error, the connection is dropped.
    fn exchange(&mut self, question: &str) -> Result<String, String>;

    /// Sends the content of a frame and returns that of the answer, for a program that has declared frames. By default, both travel as
    /// lines of hexadecimal digits.
    fn exchange_bytes(&mut self, question: &[u8]) -> Result<Vec<u8>, String> {
        let line = self.exchange(&frame::to_hex(question))?;
        frame::from_hex(&line).ok_or_else(|| stray_output(&line))
    }
}

/// The purpose of an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Duty {
    /// It carries out steps.
    Step,
    /// It repeats steps, to check that they are deterministic.
    Check,
}

const FOR_ANSWERS: &str = "Standard output is for answers; print other text to standard error.";

pub struct Worker {
    connection: Box<dyn Connection>,
    duty: Duty,
    sent: Sent,
    /// The fingerprint of the context of its last question, and its cluster.
    context: u128,
    cluster: Option<Cluster>,
    memo: frame::Memo,
    parts: Parts,
    lists: KnownLists,
    pub objects: Objects,
}

/// An answer as the program has sent it, and as it was understood.
#[derive(Clone)]
pub struct Received {
    sent: Vec<u8>,
    pub answer: Answer,
    /// The estimated memory of the answer.
    pub bytes: usize,
    /// Whether the instance has hung or ended, so that it must be replaced.
    pub is_lost: bool,
}

impl Received {
    /// Returns the failure of a step that has got no answer.
    pub fn missing(why: String) -> Received {
        let bytes = memory::estimated_size(&why, 0);
        Received { sent: Vec::new(), answer: Answer::failed(why), bytes, is_lost: true }
    }

    /// Returns the number of bytes that the program has sent.
    pub fn length(&self) -> usize {
        self.sent.len()
    }
}

/// A question, and the earlier answer to it if it is repeated. If the instance sends the same again, that need not be read.
pub type Asked<'a> = (&'a Question<'a>, Option<&'a Received>);

impl Worker {
    /// Asks a new instance the first question. Returns it with its declaration.
    pub fn start(mut connection: Box<dyn Connection>, duty: Duty) -> Read<(Worker, Json)> {
        let check = if duty == Duty::Check { r#","check":true"# } else { "" };
        let question = format!(r#"{{"on":"start","version":{FORMAT_VERSION},"frames":true{check}}}"#);
        let declared = parse(&connection.exchange(&question)?)?;
        if let Some(error) = declared["error"].as_str() {
            return Err(error.to_owned());
        }
        let (sent, memo, parts, lists, objects) = Default::default();
        Ok((Worker { connection, duty, sent, context: 0, cluster: None, memo, parts, lists, objects }, declared))
    }

    /// Starts a further instance, which must declare the same as the first.
    pub fn start_like(connection: Box<dyn Connection>, duty: Duty, first: &Json) -> Read<Worker> {
        match Worker::start(connection, duty)? {
            (worker, declared) if declared == *first => Ok(worker),
            (_, declared) => {
                let [first, other] = [first, &declared].map(|declared| cut(&declared.to_string(), 100));
                Err(format!("it declares something else each time it starts:\n  {first}\n  {other}"))
            }
        }
    }

    /// Returns an answer for each question. Several must have the same context, and need a program that has declared batches.
    pub fn ask(&mut self, declaration: &Declaration, names: &Names, asked: &[Asked<'_>]) -> Read<Vec<Received>> {
        if !declaration.has_frames {
            return self.ask_in_line(declaration, names, asked);
        }
        let mut questions = Vec::with_capacity(256 * asked.len());
        asked
            .iter()
            .for_each(|(question, _)| self.add_to_frame(&mut questions, declaration, question, Purpose::Step));
        self.exchange_frame(declaration, names, &questions, asked)
    }

    /// Serves the request of a handler that waits, with the value that the question has got last. Returns the next answer.
    pub fn resume(
        &mut self,
        declaration: &Declaration,
        names: &Names,
        question: &Question<'_>,
        request: &Answer,
    ) -> Read<Vec<Received>> {
        let value = match (request, question.clock) {
            (Answer::Clock, Some(clock)) => format!("[{},{},{}]", clock.wall.0, clock.uptime.0, clock.error.0),
            _ => format!("{:?}", question.chosen.last().as_slice()),
        };
        self.exchange_frame(declaration, names, value.as_bytes(), &[(question, None)])
    }

    /// Asks a question that is no step.
    pub fn exchange_line(&mut self, question: &Json) -> Read<Json> {
        parse(&self.connection.exchange(&question.to_string())?)
    }

    /// Sends a request of an [inquiry](crate::inquiry), and returns the reply.
    pub fn inquire(&mut self, request: &Json) -> Read<Json> {
        let answer = self.connection.exchange_bytes(&frame::inquiry(&request.to_string()))?;
        let answer = frame::answer(&answer, None, &|_| false)?.0.to_json();
        parse(
            answer["reply"]
                .as_str()
                .ok_or_else(|| answer["error"].as_str().unwrap_or("it gives no reply").to_owned())?,
        )
    }

    /// Asks steps again for an inquiry, each with its position there.
    pub fn follow(
        &mut self,
        declaration: &Declaration,
        names: &Names,
        steps: &[(usize, Question<'_>)],
    ) -> Read<Vec<Received>> {
        let mut frame = Vec::new();
        for (position, question) in steps {
            self.add_to_frame(&mut frame, declaration, question, Purpose::Followed(*position));
        }
        let asked: Vec<Asked<'_>> = steps.iter().map(|(_, question)| (question, None)).collect();
        self.exchange_frame(declaration, names, &frame, &asked)
    }

    fn exchange_frame(
        &mut self,
        declaration: &Declaration,
        names: &Names,
        questions: &[u8],
        asked: &[Asked<'_>],
    ) -> Read<Vec<Received>> {
        let answers = self.connection.exchange_bytes(questions)?;
        let (mut rest, mut all) = (&answers[..], Vec::with_capacity(asked.len()));
        for (question, earlier) in asked {
            let received = self.read_next(rest, (question, *earlier), names)?;
            rest = &rest[received.sent.len()..];
            all.push(received);
        }
        // A library without batches can send an error after the state. The error is then the answer.
        if !declaration.has_batches && !rest.is_empty() {
            return Ok(vec![self.read_next(rest, (asked[0].0, None), names)?]);
        }
        if rest.is_empty() { Ok(all) } else { Err("expected one answer for each question, found more".to_owned()) }
    }

    /// Asks all questions in one line, with tabs between them.
    fn ask_in_line(&mut self, declaration: &Declaration, names: &Names, asked: &[Asked<'_>]) -> Read<Vec<Received>> {
        self.enter_context(declaration, asked[0].0);
        let questions: Vec<String> =
            asked.iter().map(|(question, _)| question.line(declaration.keeps, &mut self.sent)).collect();
        let line = self.connection.exchange(&questions.join("\t"))?;
        let answers: Vec<&str> = line.splitn(asked.len(), '\t').collect();
        if answers.len() < asked.len() {
            return Err("expected one answer for each question, found fewer".to_owned());
        }
        answers.into_iter().zip(asked).map(|(answer, asked)| self.read_json(answer, *asked, names)).collect()
    }

    fn read_json(&mut self, text: &str, (question, earlier): Asked<'_>, names: &Names) -> Read<Received> {
        if let Some(same) = earlier.filter(|earlier| earlier.sent == text.as_bytes()) {
            return Ok(same.clone());
        }
        if let Some(value) = self.parts.read_line(text, question, names) {
            let size = &|copied| memory::estimated_size_by_length(text.len(), copied);
            let received = self.read(&value, question, names, text.as_bytes(), size);
            // An error quotes the answer, and so needs all of its parts as they were written.
            if !matches!(received.answer, Answer::Failed(_)) {
                return Ok(received);
            }
        }
        let size = &|copied| memory::estimated_size(text, copied);
        Ok(self.read(&json::value(&parse(text)?), question, names, text.as_bytes(), size))
    }

    /// Reads the answer with which the rest of a frame begins.
    fn read_next(&mut self, rest: &[u8], (question, earlier): Asked<'_>, names: &Names) -> Read<Received> {
        if let Some(same) = earlier.filter(|earlier| rest.starts_with(&earlier.sent)) {
            return Ok(same.clone());
        }

        // A library that keeps no order sends its large values as changes, and these must be read part by part.
        let (values, is_known) = self.parts.for_frame(question, names);
        let known = Earlier { values, lists: &mut self.lists, lane: question.lane };
        let known = (question.order() == Order::Maps).then_some(known);
        let (value, length) = frame::answer(rest, known, &is_known)?;
        drop(is_known);

        // A pickled state takes little more than its length, unless something looks at it.
        let pickled = if let Some(Value::Bytes(bytes)) = value.get("pickle") { bytes.len() } else { 0 };
        let size = &|copied| memory::estimated_size_by_length(length - pickled, copied) + 4 * pickled;
        Ok(self.read(&value, question, names, &rest[..length], size))
    }

    /// Asks for the places in the program's source at which it carries out a step.
    pub fn locate(&mut self, declaration: &Declaration, question: &Question<'_>) -> Read<Json> {
        if !declaration.has_frames {
            self.enter_context(declaration, question);
            let line = question.line(declaration.keeps, &mut self.sent).replacen('{', r#"{"where":true,"#, 1);
            return parse(&self.connection.exchange(&line)?);
        }
        let mut asked = Vec::new();
        self.add_to_frame(&mut asked, declaration, question, Purpose::Places);
        Ok(frame::answer(&self.connection.exchange_bytes(&asked)?, None, &|_| false)?.0.to_json())
    }

    /// Reads an answer. `size` estimates its memory from the number of values that it has copied.
    fn read(
        &mut self,
        value: &Value,
        question: &Question<'_>,
        names: &Names,
        sent: &[u8],
        size: &dyn Fn(usize) -> usize,
    ) -> Received {
        let (answer, copied) = Answer::read(value, question, names, &mut self.parts);
        let is_lost = matches!(answer, Answer::Failed(_)) && value.get("endless") == Some(&Value::Bool(true));
        Received { sent: sent.to_vec(), answer, bytes: size(copied), is_lost }
    }

    fn add_to_frame(
        &mut self,
        frame: &mut Vec<u8>,
        declaration: &Declaration,
        question: &Question,
        purpose: Purpose,
    ) {
        let needs_context = self.enter_context(declaration, question);
        let (duty, keeps) = (self.duty, declaration.keeps);
        let receiver = frame::Receiver { duty, keeps, sent: &mut self.sent, memo: &mut self.memo, needs_context };
        frame::add_question(frame, question, receiver, purpose);
    }

    /// Prepares for the context of a question. Returns whether the last question had another one.
    fn enter_context(&mut self, declaration: &Declaration, question: &Question<'_>) -> bool {
        if std::mem::replace(&mut self.context, question.context.print) == question.context.print {
            return false;
        }
        // A frame tells the instance to forget. A line does not, but the change of a list can say that it keeps nothing.
        if declaration.has_batches && (declaration.has_frames || declaration.keeps == Keeps::Lists) {
            self.sent = Sent::new();
        }
        // Other instances keep their large values. In another cluster, their nodes would stand for other names.
        if let Some(earlier) = self.cluster.replace(question.cluster.clone()) {
            self.sent.values_mut().for_each(|value| *value = value.with_names(&earlier));
        }
        (self.parts, self.lists) = Default::default();
        true
    }
}

fn parse(line: &str) -> Read<Json> {
    match serde_json::from_str(line) {
        Ok(object @ Json::Object(_)) => Ok(object),
        Err(error) if error.to_string().starts_with("recursion limit") => Err(too_deep()),
        Err(error) if line.starts_with('{') => {
            Err(format!("expected a line of JSON, found {:?}\n{error}", cut(line, 100)))
        }
        _ => Err(format!("expected a JSON object on one line, found {:?}\n{FOR_ANSWERS}", cut(line, 100))),
    }
}

/// Returns the error for text in the place of a frame.
pub fn stray_output(text: &str) -> String {
    format!("expected an answer, found {:?}\n{FOR_ANSWERS}", cut(text, 100))
}
