//! The conditions that a program states as functions. A call is a question like that for a step, so it is remembered and batched too.

use crate::answer::{Answer, Step};
use crate::data::{Data, Read};
use crate::json;
use crate::node::{Context, ProgramNode};
use crate::question::{Input, Question};
use crate::record::{Names, Record};
use crate::settings::Config;
use crate::text::cut;
use pessimist_node::{Cluster, ConditionFunction, Effect, Fact, FunctionResult, GlobalState, NodeId};
use serde_json::Value as Json;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

const ONLY_LOOKS: &str =
    "a condition only looks at states: it cannot send, write, set a timer, choose, or read a clock";

/// Maximum number of characters in the words of an assertion, and in the printed lines beside them. Our choice: a few lines.
const LONGEST_WORDS: usize = 300;

/// Maximum number of printed lines that are shown with a false condition: our choice.
const LAST_NOTES: usize = 6;

pub struct DeclaredCondition {
    name: &'static str,
    reads_messages: bool,
    words: Arc<[String]>,
}

/// The name of a function, and its arguments.
#[derive(Clone)]
pub struct Call {
    pub name: &'static str,
    /// The running nodes, without built-in clients.
    pub states: Vec<(NodeId, Record)>,
    /// Each message after its sender and its receiver.
    pub in_flight: Vec<(NodeId, NodeId, Record)>,
}

/// Hashes the keys of the states, so that no pickle has to be read.
impl Hash for Call {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.name, &self.in_flight).hash(hasher);
        self.states.iter().for_each(|(node, state)| (node, state.key()).hash(hasher));
    }
}

impl DeclaredCondition {
    pub fn read(declared: &Json, names: &Names) -> Read<Self> {
        let words = declared.get("words").map_or(Ok(&[][..]), json::items)?;
        Ok(DeclaredCondition {
            name: names.get(json::text(&declared["name"])?)?.as_str(),
            reads_messages: declared["messages"] != false,
            words: words.iter().filter_map(Json::as_str).map(str::to_owned).collect(),
        })
    }

    pub fn function(&self, config: &Config) -> ConditionFunction<ProgramNode> {
        let (name, config) = (self.name, config.clone());
        let mut function = ConditionFunction::from_function(name, move |state| ask(name, &config, state));
        function.reads_messages = self.reads_messages;
        function.words = self.words.clone();
        function
    }
}

fn ask(name: &'static str, config: &Config, state: &GlobalState<'_, ProgramNode>) -> FunctionResult {
    let cluster = state.cluster;
    let record = |node: NodeId| Some((node, state.nodes.get(cluster.name(node))?.record()?.clone()));
    let call = Call {
        name,
        states: cluster.ids().filter_map(record).collect(),
        in_flight: state.in_flight.iter().map(|it| (it.from, it.to, it.message.clone())).collect(),
    };

    let context = match state.nodes.values().next() {
        Some(node) => node.context(),
        None => &Arc::new(Context::new(config, cluster)),
    };
    let question = Question {
        context,
        cluster,
        me: config.protocol().servers(cluster)[0],
        state: None,
        input: Input::Condition(&call),
        chosen: Vec::new(),
        clock: None,
        lane: 0,
        object: None,
    };
    result_in(&config.program.0.answer(&question), cluster)
}

fn result_in(answer: &Answer, cluster: &Cluster) -> FunctionResult {
    let is_note = |effect: &Effect<ProgramNode>| matches!(effect, Effect::Observe(Fact::Note(_)));
    let step = match answer {
        Answer::Failed(fault) => return FunctionResult::Failed(fault.text.clone()),
        Answer::Done(step) if step.effects.iter().all(is_note) => step,
        _ => return FunctionResult::Failed(ONLY_LOOKS.to_owned()),
    };

    match step.state.field("holds") {
        Some(Data::Bool(true)) => FunctionResult::True,
        Some(Data::Bool(false)) => FunctionResult::False(words_of_failure(step, cluster)),
        _ => FunctionResult::Failed(r#"expected an answer such as {"state":{"holds":true}}"#.to_owned()),
    }
}

/// Returns the words of the failed assertion, and the last lines that the function has printed.
fn words_of_failure(step: &Step, cluster: &Cluster) -> String {
    let words = match step.state.field("words").map(|words| words.with_names(cluster)) {
        Some(Data::Text(words)) => cut(&words, LONGEST_WORDS),
        _ => String::new(),
    };

    let notes = step.effects.iter().filter_map(|effect| match effect {
        Effect::Observe(Fact::Note(text)) => Some(text.to_string()),
        _ => None,
    });
    let notes: Vec<String> = notes.collect();
    if notes.is_empty() {
        return words;
    }

    let skipped = notes.len().saturating_sub(LAST_NOTES);
    let heading = if skipped > 0 { "the last lines that it printed" } else { "it printed" };
    with_line(&words, &format!("{heading}: {}", cut(&notes[skipped..].join("\n"), LONGEST_WORDS)))
}

fn with_line(text: &str, line: &str) -> String {
    if text.is_empty() { line.to_owned() } else { format!("{text}\n{line}") }
}

/// Returns whether two answers make a condition false. Their words may differ: a loop over a set can meet any offender first.
pub fn are_both_false(question: &Question<'_>, answers: [&Answer; 2]) -> bool {
    matches!(question.input, Input::Condition(_))
        && answers.iter().all(|answer| matches!(result_in(answer, question.cluster), FunctionResult::False(_)))
}
