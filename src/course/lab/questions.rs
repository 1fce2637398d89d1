//! The questions about the student's own code that a failed test suggests: `why` for the fields of a false condition, and `why-not`
//! for the line of a missing message. They only show where to start. The answers may find nothing wrong there.

use super::Lab;
use super::short_run::at_option;
use pessimist_check::{Claim, Miss, condition, condition_of};
use pessimist_condition::Condition;
use pessimist_node::{Cluster, EventId, NodeId, SourceLine};
use pessimist_scenario::{Missing, RecordedRun, Session, Waiting, missed_between};
use pessimist_trace::Tree;
use std::sync::Arc;

/// Maximum number of questions in a report. Our choice: it must fit on a screen.
const MOST_QUESTIONS: usize = 2;

/// A question, with its node's name.
pub enum Question {
    /// Who wrote this field of this node?
    Field(String, String),
    /// Why did this line not run? Without a node, the question is about all of them. `at` is the deadline, if the run goes on after it.
    Line { line: SourceLine, node: Option<String>, at: Option<EventId> },
}

impl Lab {
    /// Returns the commands that ask the first questions about a run. `called` has the options with which commands select the run.
    pub(super) fn asking(&self, questions: &[Question], file: &str, called: &str) -> Vec<String> {
        let command = |question: &Question| {
            let (verb, arguments) = match question {
                Question::Field(node, field) => ("why", argument(&format!("{node}.{field}"))?),
                Question::Line { line, node, at } => {
                    let mut words = vec![argument(&line.to_string())?];
                    words.extend(node.as_deref().and_then(argument));
                    ("why-not", words.join(" ") + &at_option(*at))
                }
            };
            Some(self.command(verb, file, &format!("{called} {arguments}")))
        };
        questions.iter().filter_map(command).take(MOST_QUESTIONS).collect()
    }

    /// Returns the questions about the message that a stuck run misses at the event `last`.
    pub(super) fn line_questions(&self, session: &mut dyn Session, waiting: Waiting, last: EventId) -> Vec<Question> {
        if self.effort == 0 {
            return Vec::new();
        }

        let lines = self.silent_lines(session, waiting, last);
        let at = (session.trace().ids().next_back() != Some(last)).then_some(last);

        // The lines and their nodes are guesses, so each question is tried before it is suggested.
        let answered = |(line, node): (SourceLine, Option<NodeId>)| {
            let has_answer = |node: &Option<NodeId>| Missing::Line(line.clone(), *node).answer(session, last).is_ok();
            let node = node.map(Some).into_iter().chain([None]).find(has_answer)?;
            Some(Question::Line { line, node: node.map(|node| session.trace().cluster().name(node).to_owned()), at })
        };
        lines.into_iter().filter_map(answered).take(MOST_QUESTIONS).collect()
    }

    /// Returns the questions about the fields in the condition of a missed claim. Those that the deciding step has changed come first.
    pub(super) fn field_questions(&self, run: &mut RecordedRun, claim: &Claim) -> Vec<Question> {
        let Some(text) = condition_of(claim).filter(|_| self.effort > 0) else { return Vec::new() };
        let Some((_, last)) = missed_between(run, claim) else { return Vec::new() };
        let end = run.session.end();
        if !matches!(run.judge.miss(claim, end), Some(Miss::False(_) | Miss::NotReached(_) | Miss::Late(_))) {
            return Vec::new();
        }

        let deciding = run.judge.deciding_event(claim, end).unwrap_or(last);
        let session = run.session.as_mut();
        let mut fields = match Condition::function(text) {
            Some(_) => fields_of_function(session, claim, last),
            None => fields_of_text(text, session.trace().cluster()),
        };
        fields.retain(|(node, field)| session.state(last, *node).is_some_and(|state| state.field(field).is_some()));

        let changes = session.changes(deciding);
        let is_changed =
            |field: &str| changes.iter().any(|change| change.path.split(['.', '[']).next() == Some(field));
        let trace = session.trace();
        fields.sort_by_key(|(node, field)| (!is_changed(field), trace.node(deciding) != Some(*node)));

        let name = |node: NodeId| trace.cluster().name(node).to_owned();
        fields.into_iter().map(|(node, field)| Question::Field(name(node), field)).collect()
    }
}

fn fields_of_text(text: &str, cluster: &Cluster) -> Vec<(NodeId, String)> {
    condition(text, cluster).map(|condition| condition.named_fields()).unwrap_or_default()
}

/// Returns the fields of each node that the code of a condition names.
fn fields_of_function(session: &mut dyn Session, claim: &Claim, last: EventId) -> Vec<(NodeId, String)> {
    let code = words_of_function(session, claim, last).unwrap_or_default();
    let words: Vec<&str> = code.split_whitespace().collect();

    let mut fields = Vec::new();
    for node in session.trace().cluster().ids().collect::<Vec<_>>() {
        if let Some(Tree::Struct(_, own)) = session.state(last, node).as_ref().map(Tree::content) {
            let named = own.iter().filter(|(name, _)| words.contains(name));
            fields.extend(named.map(|(name, _)| (node, (*name).to_owned())));
        }
    }
    fields
}

fn words_of_function(session: &dyn Session, claim: &Claim, last: EventId) -> Option<String> {
    // A session knows the words only for a step that is marked with the claim. The mark would change charts, so a copy gets it.
    let mut copy = session.fork(&Arc::default())?;
    if let Some(simulation) = copy.simulation(last) {
        simulation.mark_critical(last, claim);
    }
    copy.replayer()?.false_condition(last)
}

/// Writes a word so that each shell reads it as one argument. Returns `None` if shells differ in how to quote it.
pub(super) fn argument(word: &str) -> Option<String> {
    let is_plain = |letter: char| !letter.is_ascii() || letter.is_ascii_alphanumeric() || "/._-:".contains(letter);
    if word.starts_with('-') {
        None
    } else if word.chars().all(is_plain) {
        Some(word.to_owned())
    } else {
        word.chars().all(|letter| is_plain(letter) || " ()[]'&+,".contains(letter)).then(|| format!("\"{word}\""))
    }
}
