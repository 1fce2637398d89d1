//! Claims that a scenario expects to be true, and the check that the names in them exist.

use super::names::{Names, keys};
use crate::language::schema::At;
use crate::plot::ExpectationRole;
use crate::text::diagnostic::{Checked, Mistake, Span};
use crate::text::syntax::{Body, Kind, Node};
use pessimist_check::{COUNTED, Claim, Invariant, Property, Since, State, condition_of};
use pessimist_condition::{self as condition, Condition, Problem};
use pessimist_kernel::Plan;
use pessimist_node::{Cluster, SharedSort};
use std::sync::Arc;

/// One claim that must be true, and its position in the file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expectation {
    pub claim: Claim,
    /// The start of the claim in the file.
    pub span: Span,
    /// The claim's text in the file.
    pub text: String,
    pub(crate) role: ExpectationRole,
}

/// Returns the claim within all `Not`s around it.
pub fn without_not(claim: &Claim) -> &Claim {
    match claim {
        Claim::Not(inner) => without_not(inner),
        claim => claim,
    }
}

pub fn check_claim(names: &Names, root: &Node, at: &At<Claim>) -> Checked<()> {
    let claim = without_not(&at.value);
    let after = match claim {
        Claim::Eventually { that, after, .. } => {
            check_state(names, root, &At { value: that.clone(), span: at.span.clone() })?;
            after
        }
        Claim::Always(Invariant { that, after }) => {
            check_condition(names, root, &at.span, that)?;
            after
        }
        _ => &None,
    };
    if *after == Some(Since::RunEnd) && !matches!(claim, Claim::Eventually { within: None, .. }) {
        return Err(at.mistake("nothing follows the end of a run").label("write  Eventually(that: .., after: End)"));
    }
    check_since(names, root, &at.span, after.as_ref())?;
    check_label(names, root, &at.span, claim.label())
}

pub fn check_since(names: &Names, root: &Node, within: &Span, since: Option<&Since>) -> Checked<()> {
    match since.zip(since.and_then(Since::label)) {
        Some((since, label)) => names.since(since, &placed(root, within, label)).map(drop),
        None => Ok(()),
    }
}

pub fn check_count(names: &Names, root: &Node, within: &Span, text: &str) -> Checked<Condition> {
    Condition::parse_count(text, &names_in_conditions(&names.cluster, names.keys.clone(), Some(labels(names))))
        .map_err(|problem| underlined(&problem, text, placed(root, within, text).span))
}

fn labels(names: &Names) -> Vec<String> {
    names.rules.iter().filter_map(|rule| rule.label.clone()).collect()
}

pub fn check_state(names: &Names, root: &Node, at: &At<State>) -> Checked<()> {
    if let State::Meets(condition) = &at.value {
        check_condition(names, root, &at.span, condition)?;
    }
    check_label(names, root, &at.span, at.value.label())
}

/// Checks that a label in a claim belongs to an operation.
pub fn check_label(names: &Names, root: &Node, within: &Span, label: Option<&str>) -> Checked<()> {
    match label {
        Some(label) => names.operation(&placed(root, within, label)).map(drop),
        None => Ok(()),
    }
}

pub fn check_condition(names: &Names, root: &Node, within: &Span, text: &str) -> Checked<Condition> {
    let known = names_in_conditions(&names.cluster, names.keys.clone(), Some(labels(names)));
    Condition::parse(text, &known).map_err(|problem| {
        let mistake = underlined(&problem, text, placed(root, within, text).span);
        let is_misspelt = problem
            .unknown
            .as_ref()
            .is_some_and(|(name, known)| crate::nearest(name, known.iter().map(String::as_str)).is_some());
        if is_misspelt {
            return mistake;
        }

        let Some(span) = joined_name(names, text).filter(|span| span.start <= problem.span.start) else {
            return mistake.note(FUNCTIONS);
        };
        let message = format!("expected a comparison, found only the name {:?}", &text[span.clone()]);
        let label = "the name of a function stands alone".to_owned();
        let problem = Problem { message, span, label, ..Problem::default() };
        underlined(&problem, text, placed(root, within, text).span).note(JOINED_FUNCTIONS)
    })
}

/// Finds a name that could be that of a function, in a text such as `a and b`, `not a` or `a()`.
fn joined_name(names: &Names, text: &str) -> Option<Span> {
    let is_known = |name: &str| {
        names.cluster.find(name).is_some()
            || names.keys.iter().flatten().any(|key| key == name)
            || COUNTED.iter().any(|measure| measure.name() == name)
    };

    let words: Vec<&str> = text.split_whitespace().collect();
    let operands = words.split(|word| ["and", "or", "not", "&&", "||"].contains(&word.trim_start_matches('(')));
    let single_words = operands.filter(|operand| operand.len() == 1).map(|operand| operand[0]);
    let mut bare_words = single_words.map(|word| word.trim_matches(['(', ')', '!']));
    let name = bare_words.find(|name| Condition::function(name).is_some() && !is_known(name))?;

    // The name is a slice of the text.
    let start = name.as_ptr().addr() - text.as_ptr().addr();
    Some(start..start + name.len())
}

const JOINED_FUNCTIONS: &str = "to check two functions, write  Always(\"one\"), Always(\"other\"). For `or` and `not`, write a function that calls them";

/// Adds the cure to a mistake in `Holds(..)`, if that has the name of a function or a condition in the place of a property.
pub fn with_cure_for_holds(root: &Node, mistake: Box<Mistake>) -> Box<Mistake> {
    let argument = mistake.span.as_ref().and_then(|span| argument_of_holds(root, span));
    let text = match argument.map(|argument| &argument.kind) {
        Some(Kind::Word(word, None)) if word.starts_with(char::is_lowercase) => word,
        Some(Kind::Text(text)) if Property::ALL.iter().all(|property| property.name() != text) => text,
        _ => return mistake,
    };

    let cure = format!("for a function or a condition, write Always({text:?})");
    match crate::nearest(text, Property::ALL.iter().map(|property| property.name())) {
        Some(property) => mistake.label(format!("nearest: {property}")).note(cure),
        None => mistake.label(cure).accepted("").note("Holds takes a built-in property, such as Holds(Linearizable)"),
    }
}

/// Returns the argument of a `Holds` that begins where the span does.
fn argument_of_holds<'a>(node: &'a Node, span: &Span) -> Option<&'a Node> {
    let children: Vec<&Node> = match &node.kind {
        Kind::Word(word, Some(Body::Values(values))) if word == "Holds" => {
            return values.first().filter(|value| value.head().start == span.start);
        }
        Kind::Word(_, Some(Body::Values(values))) | Kind::Record(Body::Values(values)) | Kind::List(values) => {
            values.iter().collect()
        }
        _ => node.fields().iter().map(|field| &field.value).collect(),
    };
    children.into_iter().find_map(|child| argument_of_holds(child, span))
}

const FUNCTIONS: &str = "a function can state any condition. Mark it with @condition, and write only its name: see  pessimist help conditions";

/// Rejects a condition that names a function which the protocol does not have, or has twice.
pub fn check_functions<'a>(
    root: &Node,
    used: impl Iterator<Item = &'a Arc<Condition>>,
    known: &[&str],
) -> Checked<()> {
    let count = |name: &str| known.iter().filter(|known| **known == name).count();
    let mut names = used.filter(|condition| condition.is_function()).map(|condition| condition.text());
    let Some(name) = names.find(|name| count(name) != 1) else { return Ok(()) };

    let span =
        ["expect", "explore", "ask", "measures"].iter().find_map(|field| root.field(field)?.value.find_text(name));
    let span = span.unwrap_or_else(|| root.head());
    if count(name) > 1 {
        let mistake = Mistake::says(format!("expected one function called {name:?}, found {}", count(name)));
        return Err(mistake.at(span).note("only one of them would be checked: give each its own name"));
    }

    let mistake =
        Mistake::says(format!("expected a comparison, or the name of a function of the protocol, found {name:?}"));
    Err(mistake.at(span).one_of(name, known.iter().copied()).note(FUNCTIONS))
}

fn names_in_conditions(
    cluster: &Cluster,
    keys: Option<Vec<String>>,
    labels: Option<Vec<String>>,
) -> condition::Names<'_> {
    condition::Names { cluster, keys, labels, measures: COUNTED.iter().map(|measure| measure.name()).collect() }
}

/// Converts a problem in a condition to a mistake in the file. `quoted` is the position of the condition with its quotes.
pub fn underlined(problem: &Problem, text: &str, quoted: Span) -> Box<Mistake> {
    // A text with escapes is longer in the file, so positions in it are unknown.
    let span = match quoted.len() == text.len() + 2 {
        true => quoted.start + 1 + problem.span.start..quoted.start + 1 + problem.span.end,
        false => quoted,
    };
    let mistake = Mistake::says(&problem.message).at(span).label(&problem.label).accepted(&problem.accepted);
    match &problem.unknown {
        Some((name, known)) => mistake.one_of(name, known.iter().map(String::as_str)),
        None => mistake,
    }
}

/// Returns the conditions in claims, for a judge that must follow them. The conditions are already checked, so all of them can be parsed.
pub fn conditions<'a>(plan: &Plan, claims: impl Iterator<Item = &'a Claim>) -> Vec<Arc<Condition>> {
    let mut texts: Vec<&str> = claims.map(without_not).filter_map(condition_of).collect();
    texts.shared_sort();
    texts.dedup();
    if texts.is_empty() {
        return Vec::new();
    }

    // A schedule that a search has found must give a condition the meaning that it had in the search. The scenario of a shrunk run can
    // have lost the operations on a key.
    let keys = keys(&Plan { schedule: None, ..plan.clone() });
    let parse = |text, keys| Condition::parse(text, &names_in_conditions(&plan.cluster, keys, None));
    let condition = |text| parse(text, keys.clone()).or_else(|_| parse(text, None));
    texts.into_iter().filter_map(|text| condition(text).ok()).map(Arc::new).collect()
}

/// Finds the position of a label in the text of a claim, because claims do not keep positions.
fn placed(root: &Node, within: &Span, label: &str) -> At<String> {
    let span = root.node_at(within).and_then(|node| node.find_text(label)).unwrap_or_else(|| within.clone());
    At { value: label.to_owned(), span }
}
