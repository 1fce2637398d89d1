//! Evaluates conditions.
//!
//! A statement is true, false or unknown. `and`, `or` and `not` follow the strong logic of Kleene: an unknown part matters only if the
//! other parts do not decide. A quantifier skips the nodes for which its statement is unknown. So an invariant about an account is not
//! broken before the account exists, and a node that is down neither breaks a condition about roles nor makes one true.

use crate::evidence::Note;
use crate::syntax::{Comparison, Operand, Over, Quantified, Quantifier, Statement, Summand, Term, Variable};
use crate::world::{Cases, Constants, NodeField, Value};
use crate::{Condition, Data, Gates, Possible, Relation, Truth, World};
use pessimist_node::{Datum, NodeId, SortedMap};
use std::ops::Not;
use std::sync::Arc;

/// Whether a statement is true, and whether it is false. If it is neither, it is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Answer {
    pub is_true: Truth,
    pub is_false: Truth,
}

impl Answer {
    fn known(is_true: Truth) -> Answer {
        Answer { is_true, is_false: !is_true }
    }

    /// Returns whether it is true or false in every state. The gates for unknown values can then be left out.
    fn is_known(self) -> bool {
        self.is_false == !self.is_true
    }

    /// Returns the answer for a single state; `None` if it is unknown.
    pub fn constant(self) -> Option<bool> {
        self.is_known().then_some(self.is_true == Truth::TRUE)
    }
}

impl Not for Answer {
    type Output = Answer;

    fn not(self) -> Answer {
        Answer { is_true: self.is_false, is_false: self.is_true }
    }
}

impl Condition {
    pub fn answer(&self, world: &mut World, gates: &mut dyn Gates) -> Answer {
        Evaluation::new(world, gates).statement(&self.statement)
    }

    /// Returns whether it is true in a single state; `None` if it is unknown.
    pub fn holds(&self, state: &mut World) -> Option<bool> {
        self.answer(state, &mut Constants).constant()
    }
}

/// The value of a variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Bound {
    Node(NodeId),
    Message(usize),
}

pub(crate) struct Evaluation<'a> {
    pub world: &'a mut World,
    pub gates: &'a mut dyn Gates,
    pub bound: Vec<Bound>,
    /// The fields that it has read, if the caller wants to know them.
    pub reads: Option<Vec<NodeField>>,
    /// The requirements that it has come across, if the caller wants to know them.
    pub notes: Option<Vec<Note>>,
    /// Whether the present statement matters: each part before it in `and` is true, each one in `or` is false, and each premise is true.
    /// It is only kept for the notes.
    matters: Truth,
}

impl<'a> Evaluation<'a> {
    pub fn new(world: &'a mut World, gates: &'a mut dyn Gates) -> Self {
        Evaluation { world, gates, bound: Vec::new(), reads: None, notes: None, matters: Truth::TRUE }
    }

    pub fn statement(&mut self, statement: &Statement) -> Answer {
        let outer = self.matters;
        let answer = match statement {
            Statement::All(parts) => self.all(parts, false),
            Statement::Any(parts) => !self.all(parts, true),
            Statement::Not(part) => !self.statement(part),
            Statement::If(premise, then, requirement) => self.implication(premise, then, *requirement),
            Statement::Compare(comparison) => self.comparison(comparison),
            Statement::Quantified(quantified) => self.quantified(quantified),
        };
        self.matters = outer;
        answer
    }

    /// Returns the conjunction of the parts, or of their negations. It stops as soon as that is certainly false.
    fn all(&mut self, parts: &[Statement], are_negated: bool) -> Answer {
        let mut whole = Answer::known(Truth::TRUE);
        for part in parts {
            let answer = self.statement(part);
            let answer = if are_negated { !answer } else { answer };
            whole = self.both(whole, answer);
            if whole.is_false == Truth::TRUE {
                break;
            }
            self.assume(answer.is_true);
        }
        whole
    }

    fn implication(&mut self, premise: &Statement, then: &Statement, requirement: usize) -> Answer {
        let premise = self.statement(premise);
        self.note(requirement, Truth::TRUE, premise.is_true);
        if premise.is_false == Truth::TRUE {
            return Answer::known(Truth::TRUE);
        }

        self.assume(premise.is_true);
        let then = self.statement(then);
        !self.both(premise, !then)
    }

    fn both(&mut self, a: Answer, b: Answer) -> Answer {
        let is_true = self.gates.and(a.is_true, b.is_true);
        if a.is_known() && b.is_known() {
            return Answer::known(is_true);
        }
        Answer { is_true, is_false: self.gates.or(a.is_false, b.is_false) }
    }

    /// Lets the following statements matter only if something is true.
    fn assume(&mut self, truth: Truth) {
        if self.notes.is_some() {
            self.matters = self.gates.and(self.matters, truth);
        }
    }

    /// Notes that a requirement has come up, and whether it is met.
    fn note(&mut self, requirement: usize, comes_up: Truth, is_met: Truth) {
        let Some(notes) = &mut self.notes else { return };
        let comes_up = self.gates.and(self.matters, comes_up);
        if comes_up != Truth::FALSE {
            notes.push(Note { requirement, comes_up, is_met: self.gates.and(comes_up, is_met) });
        }
    }

    fn any_of(&mut self, truths: impl IntoIterator<Item = Truth>) -> Truth {
        truths.into_iter().fold(Truth::FALSE, |any, truth| self.gates.or(any, truth))
    }
}

// Quantifiers.
impl Evaluation<'_> {
    fn quantified(&mut self, quantified: &Quantified) -> Answer {
        let Quantified { quantifier, variables, body, requirement } = quantified;
        let choices = self.choices(variables);
        if let Some(requirement) = requirement.filter(|_| self.notes.is_some()) {
            let exists = self.any_of(choices.iter().map(|(exists, _)| *exists));
            self.note(requirement, Truth::TRUE, exists);
        }

        match quantifier {
            Quantifier::Each => self.for_all(&choices, body, false),
            Quantifier::Never => self.for_all(&choices, body, true),
            Quantifier::Some => !self.for_all(&choices, body, true),
            Quantifier::Most => self.for_most(&choices, body),
        }
    }

    /// Returns whether the body, or its negation, is true for all choices that are not skipped. If all are skipped, that is unknown.
    fn for_all(&mut self, choices: &[(Truth, Vec<Bound>)], body: &Statement, is_negated: bool) -> Answer {
        let outer = self.matters;
        let mut has_false = Truth::FALSE;
        let mut answers = Vec::with_capacity(choices.len());
        for (exists, choice) in choices {
            self.assume(*exists);
            let answer = self.with(choice, body);
            self.matters = outer;

            let answer = if is_negated { !answer } else { answer };
            let is_false = self.gates.and(*exists, answer.is_false);
            has_false = self.gates.or(has_false, is_false);
            if has_false == Truth::TRUE {
                return Answer::known(Truth::FALSE);
            }
            answers.push((*exists, answer));
        }
        if answers.iter().all(|(_, answer)| answer.is_known()) {
            return Answer::known(!has_false);
        }

        let (mut has_choice, mut has_true) = (Truth::FALSE, Truth::FALSE);
        for (exists, answer) in answers {
            let is_true = self.gates.and(exists, answer.is_true);
            has_true = self.gates.or(has_true, is_true);
            has_choice = self.gates.or(has_choice, exists);
        }
        let is_shown = self.gates.or(has_true, !has_choice);
        Answer { is_true: self.gates.and(!has_false, is_shown), is_false: has_false }
    }

    /// A majority is one of all nodes. A skipped node does not help to reach it, and does not count against it either.
    fn for_most(&mut self, choices: &[(Truth, Vec<Bound>)], body: &Statement) -> Answer {
        let answers: Vec<Answer> = choices.iter().map(|(_, choice)| self.with(choice, body)).collect();
        let is_true = self.majority(answers.iter().map(|answer| answer.is_true));
        if answers.iter().all(|answer| answer.is_known()) {
            return Answer::known(is_true);
        }
        Answer { is_true, is_false: !self.majority(answers.iter().map(|answer| !answer.is_false)) }
    }

    fn majority(&mut self, votes: impl ExactSizeIterator<Item = Truth>) -> Truth {
        // `at_least[n]` is the truth that n of the votes so far are true.
        let mut at_least = vec![Truth::FALSE; votes.len() / 2 + 2];
        at_least[0] = Truth::TRUE;
        for vote in votes {
            for count in (1..at_least.len()).rev() {
                let one_more = self.gates.and(at_least[count - 1], vote);
                at_least[count] = self.gates.or(at_least[count], one_more);
            }
        }
        at_least[at_least.len() - 1]
    }

    /// Returns all ways to give the variables different values, each with the truth that its messages exist.
    pub fn choices(&mut self, variables: &[Variable]) -> Vec<(Truth, Vec<Bound>)> {
        let mut choices = vec![(Truth::TRUE, Vec::new())];
        for variable in variables {
            let values = self.values_of(variable);
            for (others_exist, others) in std::mem::take(&mut choices) {
                for (exists, value) in values.iter().filter(|(_, value)| !others.contains(value)) {
                    choices.push((self.gates.and(others_exist, *exists), [&others[..], &[*value]].concat()));
                }
            }
        }
        choices
    }

    /// Returns the nodes or messages that a variable can stand for, each with the truth that it exists.
    fn values_of(&self, variable: &Variable) -> Vec<(Truth, Bound)> {
        let (kind, exists): (_, fn(&Possible) -> Truth) = match &variable.over {
            Over::Nodes(nodes) => return nodes.iter().map(|node| (Truth::TRUE, Bound::Node(*node))).collect(),
            Over::OnTheirWay(kind) => (kind, |possible| possible.is_on_its_way),
            Over::Sent(kind) => (kind, |possible| possible.was_sent),
        };
        let messages = self.world.messages.iter().map(|(possible, _)| possible).enumerate();
        let of_kind = messages.filter(|(_, it)| it.message.kind == kind.text && exists(it) != Truth::FALSE);
        of_kind.map(|(index, possible)| (exists(possible), Bound::Message(index))).collect()
    }

    pub fn with(&mut self, choice: &[Bound], body: &Statement) -> Answer {
        self.bound.extend(choice);
        let answer = self.statement(body);
        self.bound.truncate(self.bound.len() - choice.len());
        answer
    }
}

// Comparisons and their values.
impl Evaluation<'_> {
    fn comparison(&mut self, comparison: &Comparison) -> Answer {
        let left = self.cases(&comparison.left);
        let right = self.cases(&comparison.right);
        let relation = comparison.relation;

        if self.notes.is_some() {
            // The parser has added the requirements in this order: values, one type, and then the counted facts.
            let first = comparison.requirements.start;
            let has_values = self.some_pair(&left, &right, |a, b| are_present(a, relation, b));
            self.note(first, Truth::TRUE, has_values);

            let has_types = self.some_pair(&left, &right, |a, b| have_one_type(a, relation, b).is_some());
            let has_one_type = self.some_pair(&left, &right, |a, b| have_one_type(a, relation, b) == Some(true));
            self.note(first + 1, has_types, has_one_type);

            for requirement in comparison.requirements.clone().skip(2) {
                self.note(requirement, Truth::TRUE, Truth::FALSE);
            }
        }

        let is_true = self.some_pair(&left, &right, |a, b| are_related(a, relation, b) == Some(true));
        let is_unknown = self.some_pair(&left, &right, |a, b| are_related(a, relation, b).is_none());
        Answer { is_true, is_false: self.gates.and(!is_true, !is_unknown) }
    }

    /// Returns the truth that two terms have values which pass a test.
    fn some_pair(&mut self, left: &Cases, right: &Cases, test: impl Fn(&Value, &Value) -> bool) -> Truth {
        let mut whole = Truth::FALSE;
        for (has_a, a) in left {
            for (has_b, _) in right.iter().filter(|(_, b)| test(a, b)) {
                let both = self.gates.and(*has_a, *has_b);
                whole = self.gates.or(whole, both);
            }
        }
        whole
    }

    pub fn cases(&mut self, operand: &Operand) -> Cases {
        let value = match &operand.term {
            Term::Fixed(value) => Value::Is(value.clone()),
            Term::Variable(index) => Value::Is(self.variable(*index)),
            Term::Run(index) => Value::known(self.world.subjects[*index].as_ref()),
            Term::Field(whole, name) => return self.field(whole, &name.text),
            Term::Entry(map, key) => {
                let key = self.variable(*key).words(&self.world.cluster);
                return self.field(map, &key.into());
            }
            Term::Length(list) => return self.mapped(list, |list| Some(Data::whole(list.length()? as i128))),
            Term::Since(part, index) => match self.world.starts[*index].clone() {
                Some(start) => return self.mapped(part, |now| now.plus(&start.negated()?)),
                None => Value::Unknown,
            },
            Term::Sum(summands) => return self.sum(summands),
        };
        vec![(Truth::TRUE, value)]
    }

    pub fn variable(&self, index: usize) -> Data {
        match self.bound[index] {
            Bound::Node(node) => Data::Node(node),
            Bound::Message(index) => self.world.messages[index].1.clone(),
        }
    }

    fn mapped(&mut self, operand: &Operand, change: impl Fn(&Data) -> Option<Data>) -> Cases {
        let mut cases = self.cases(operand);
        for (_, value) in &mut cases {
            if let Value::Is(data) = value {
                *value = change(data).map_or(Value::Missing, Value::Is);
            }
        }
        cases
    }

    fn field(&mut self, whole: &Operand, name: &Arc<str>) -> Cases {
        let mut cases = Vec::new();
        for (has, value) in self.cases(whole) {
            match value {
                Value::Is(Data::Node(node)) => {
                    for (has_field, field) in self.field_of_node(node, name) {
                        cases.push((self.gates.and(has, has_field), field));
                    }
                }
                Value::Is(data) => {
                    let part = data.field(name, &self.world.cluster);
                    cases.push((has, part.cloned().map_or(Value::Missing, Value::Is)));
                }
                lack => cases.push((has, lack)),
            }
        }
        cases
    }

    /// Returns the cases of a node's field, with one case for all states that have the same value.
    fn field_of_node(&mut self, node: NodeId, name: &Arc<str>) -> Cases {
        let World { cluster, nodes, fields, .. } = &mut *self.world;
        if let Some(reads) = &mut self.reads {
            reads.push((node, name.clone()));
        }
        if let [(has, state)] = &nodes[node.index()][..] {
            return vec![(*has, Value::known(state.field_of_node(name, cluster)))];
        }

        let cases = fields.entry((node, name.clone())).or_insert_with(|| {
            let mut by_value = SortedMap::new();
            for (has, state) in &nodes[node.index()] {
                let known = by_value.entry(Value::known(state.field_of_node(name, cluster))).or_insert(Truth::FALSE);
                *known = self.gates.or(*known, *has);
            }
            by_value.into_iter().map(|(value, has)| (has, value)).collect()
        });
        cases.clone()
    }

    /// Returns one case for each value of a sum. A key without a value counts as 0, unless the sum has nothing else but constants.
    fn sum(&mut self, summands: &[Summand]) -> Cases {
        // `Absent` is the zero of numbers and of times.
        let mut sums = vec![(Truth::TRUE, Value::Is(Data::Stored(Datum::Absent)))];
        let (mut has_value, mut has_empty_key) = (false, false);
        for Summand { operand, is_negative, is_key } in summands {
            let cases = if *is_negative { self.mapped(operand, Data::negated) } else { self.cases(operand) };
            if *is_key && matches!(cases[..], [(_, Value::Unknown)]) {
                has_empty_key = true;
                continue;
            }
            has_value |= !matches!(operand.term, Term::Fixed(_));
            sums = self.add(&sums, &cases);
        }
        if has_empty_key && !has_value { vec![(Truth::TRUE, Value::Unknown)] } else { sums }
    }

    fn add(&mut self, left: &Cases, right: &Cases) -> Cases {
        let mut by_value = SortedMap::new();
        for (has_a, a) in left {
            for (has_b, b) in right {
                let sum = match (a, b) {
                    (Value::Is(a), Value::Is(b)) => a.plus(b).map_or(Value::Missing, Value::Is),
                    (Value::Unknown, _) | (_, Value::Unknown) => Value::Unknown,
                    _ => Value::Missing,
                };
                let both = self.gates.and(*has_a, *has_b);
                let known = by_value.entry(sum).or_insert(Truth::FALSE);
                *known = self.gates.or(*known, both);
            }
        }
        by_value.into_iter().map(|(sum, has)| (has, sum)).collect()
    }
}

/// Returns whether a comparison is true; `None` if it is unknown. Without a relation, it is `in`.
fn are_related(left: &Value, relation: Option<Relation>, right: &Value) -> Option<bool> {
    match (left, relation, right) {
        (Value::Is(a), Some(relation), Value::Is(b)) => a.is(relation, b),
        (Value::Is(element), None, Value::Is(list)) => Some(list.contains(element)),
        (Value::Unknown, ..) | (.., Value::Unknown) => None,
        _ => Some(false),
    }
}

/// Returns whether both sides have a value that the relation can use. `none` can be equal to something, but has no size.
fn are_present(left: &Value, relation: Option<Relation>, right: &Value) -> bool {
    let (Value::Is(a), Value::Is(b)) = (left, right) else { return false };
    match relation {
        None => b.length().is_some(),
        Some(relation) => !relation.is_order() || a.type_of().is_some() && b.type_of().is_some(),
    }
}

/// Returns whether the types of both sides fit the relation; `None` if one side has no type.
fn have_one_type(left: &Value, relation: Option<Relation>, right: &Value) -> Option<bool> {
    let (Value::Is(a), Value::Is(b)) = (left, right) else { return None };
    let Some(relation) = relation else {
        let elements = b.elements()?;
        return Some(a.type_of()?.can_equal(elements.first()?.type_of()?) || b.contains(a));
    };
    let (a, b) = (a.type_of()?, b.type_of()?);
    Some(if relation.is_order() { a == b && a.has_order() } else { a.can_equal(b) })
}
