//! Names the nodes, messages and values that make a condition false in a single state.

use crate::evaluation::{Bound, Evaluation};
use crate::syntax::{Operand, Quantified, Quantifier, Statement, Term, Variable};
use crate::world::{Constants, Value};
use crate::{Condition, Data, Truth, World};
use pessimist_node::{Cluster, NodeId};

/// Maximum number of characters of a value in a sentence.
const WIDEST_VALUE: usize = 48;

/// Maximum number of nodes, or tuples of nodes, whose fields are listed if no single one decides a quantifier.
const MOST_CHOICES: usize = 7;

/// The value at the end of a path such as `a.right.left`.
struct Reached {
    /// The path from the last node on it: `bob.left`. `None` for a node itself, a constant, and a part of a message, because the
    /// condition or a variable shows these already.
    path: Option<String>,
    value: Data,
}

struct Witnesses<'a> {
    /// The text of the condition.
    text: &'a str,
    evaluation: Evaluation<'a>,
    /// Whether the values of fields are named.
    shows_values: bool,
    words: Vec<String>,
}

impl Condition {
    /// Returns the values of its outer variables for which the condition is false in a single state: `a = n1`. Without such variables, returns
    /// the values of its fields: `n1.term = 2`.
    pub fn witnesses(&self, state: &mut World) -> Vec<String> {
        self.describe(state, false)
    }

    /// Returns the variables, also the inner ones, and the fields, for a reader who does not see the state.
    pub fn witnesses_with_values(&self, state: &mut World) -> Vec<String> {
        self.describe(state, true)
    }

    fn describe(&self, state: &mut World, wants_values: bool) -> Vec<String> {
        let mut gates = Constants;
        let evaluation = Evaluation::new(state, &mut gates);
        let mut witnesses = Witnesses { text: &self.text, evaluation, shows_values: wants_values, words: Vec::new() };

        let mut statement = &self.statement;
        while let Statement::Quantified(quantified) = statement
            && matches!(quantified.quantifier, Quantifier::Each | Quantifier::Never)
            && witnesses.bind(quantified)
        {
            statement = &quantified.body;
            if quantified.quantifier == Quantifier::Never {
                break;
            }
        }

        witnesses.shows_values |= witnesses.words.is_empty();
        witnesses.add_fields(statement);
        if witnesses.shows_values {
            witnesses.add_inner(statement);
        }
        witnesses.words
    }
}

impl Witnesses<'_> {
    /// Binds and names the values that decide a quantifier: a counterexample for `each`, and otherwise an example. Returns false if there
    /// are none.
    fn bind(&mut self, quantified: &Quantified) -> bool {
        let Quantified { quantifier, variables, body, .. } = quantified;
        let deciding = Some(*quantifier != Quantifier::Each);
        let choices = self.evaluation.choices(variables).into_iter();
        let mut existing = choices.filter(|(exists, _)| *exists == Truth::TRUE).map(|(_, choice)| choice);
        let Some(choice) = existing.find(|choice| self.evaluation.with(choice, body).constant() == deciding) else {
            return false;
        };

        for (variable, bound) in variables.iter().zip(&choice) {
            let World { cluster, messages, .. } = &*self.evaluation.world;
            let value = match bound {
                Bound::Node(node) => cluster.name(*node).to_owned(),
                Bound::Message(index) => messages[*index].0.message.words(cluster),
            };
            // `each.term` has a variable without a name.
            if !variable.name.text.is_empty() {
                self.words.push(format!("{} = {value}", variable.name.text));
            }
        }
        self.evaluation.bound.extend(choice);
        true
    }

    /// Adds the witnesses of the quantifiers that give a statement its truth.
    fn add_inner(&mut self, statement: &Statement) {
        match statement {
            Statement::All(parts) | Statement::Any(parts) => {
                let truth = self.evaluation.statement(statement);
                for part in parts {
                    if self.evaluation.statement(part) == truth {
                        self.add_inner(part);
                    }
                }
            }
            Statement::Not(part) => self.add_inner(part),
            Statement::If(premise, then, _) => {
                self.add_inner(premise);
                if self.evaluation.statement(premise).constant() == Some(true) {
                    self.add_inner(then);
                }
            }
            Statement::Compare(_) => {}
            Statement::Quantified(quantified) => {
                let Quantified { quantifier, variables, body, .. } = &**quantified;
                let outer = self.evaluation.bound.len();

                // No single node decides a majority.
                if *quantifier != Quantifier::Most && self.bind(quantified) {
                    self.add_fields(body);
                    self.add_inner(body);
                    self.evaluation.bound.truncate(outer);
                } else if self.evaluation.statement(statement).constant() == Some(false) {
                    self.add_candidates(variables, body);
                }
            }
        }
    }

    /// Adds the fields of all nodes that could have made `some` or `most` true.
    fn add_candidates(&mut self, variables: &[Variable], body: &Statement) {
        if !variables.iter().all(Variable::is_node) {
            return;
        }

        let outer = self.evaluation.bound.len();
        let mut listed = 0;
        for (_, choice) in self.evaluation.choices(variables) {
            if listed == MOST_CHOICES {
                self.words.push("..".to_owned());
                return;
            }

            let known = self.words.len();
            self.evaluation.bound.extend(choice);
            self.add_fields(body);
            self.evaluation.bound.truncate(outer);
            listed += usize::from(self.words.len() > known);
        }
    }

    /// Adds the fields in a statement, as far as their variables have values.
    fn add_fields(&mut self, statement: &Statement) {
        for comparison in statement.comparisons() {
            // A word is compared with the name of a variant, so its content does not matter.
            if let Term::Fixed(Data::Unquoted(_)) = comparison.right.term
                && let Some(Reached { path, value: Data::Record(name, _) }) = self.follow(&comparison.left)
            {
                self.add_value(&Reached { path, value: Data::Word(name) });
                continue;
            }
            if let [Some(left), Some(right)] =
                [&comparison.left, &comparison.right].map(|side| self.add_operand(side))
            {
                self.add_difference(&left, &right);
            }
        }
    }

    /// Adds the paths in an operand. Returns its value if it is a single path.
    fn add_operand(&mut self, operand: &Operand) -> Option<Reached> {
        match &operand.term {
            Term::Length(part) => {
                let list = self.follow(part)?;
                // The list of a key is shown with its sum, which does not matter here.
                match (&list.value, &list.path) {
                    (Data::Stored(_), Some(path)) => self.add(format!("length({path}) = {}", list.value.length()?)),
                    _ => self.add_value(&list),
                }
            }
            Term::Since(part, _) => {
                self.add_operand(part);
                self.follow(operand).inspect(|change| self.add_value(change));
            }
            Term::Sum(summands) => {
                for summand in summands {
                    self.add_operand(&summand.operand);
                }
            }
            _ => return self.follow(operand).inspect(|end| self.add_value(end)),
        }
        None
    }

    fn value(&mut self, operand: &Operand) -> Option<Data> {
        match self.evaluation.cases(operand).pop()? {
            (_, Value::Is(value)) => Some(value),
            _ => None,
        }
    }

    /// Returns a value of the whole run, or adds that it has none.
    fn follow_run(&mut self, operand: &Operand) -> Option<Reached> {
        let path = self.text[operand.span.clone()].to_owned();
        let Some(value) = self.value(operand) else {
            self.add(format!("{path} has no value"));
            return None;
        };
        Some(Reached { path: Some(path), value })
    }

    /// Follows a path, and adds each step that leads to another node. If the path ends early, adds the last value on it and returns `None`.
    fn follow(&mut self, operand: &Operand) -> Option<Reached> {
        let cluster = &self.evaluation.world.cluster.clone();
        let (whole, key) = match &operand.term {
            Term::Fixed(value) => return Some(Reached { path: None, value: value.clone() }),
            Term::Variable(index) => return self.variable(*index).map(|value| Reached { path: None, value }),
            Term::Run(_) | Term::Since(..) => return self.follow_run(operand),
            Term::Length(_) | Term::Sum(_) => return None,
            Term::Field(whole, name) => (whole, Some(name.text.to_string())),
            Term::Entry(map, index) => (map, self.variable(*index).map(|node| node.words(cluster))),
        };

        let before = self.follow(whole)?;
        let Some(key) = key else {
            self.add_value(&before);
            return None;
        };
        let Some(value) = self.value(operand) else {
            self.add_dead_end(&before, whole, &key);
            return None;
        };

        let Data::Node(node) = before.value else { return Some(before.part(&key, value)) };
        self.add_value(&before);
        Some(Reached { path: Some(format!("{}.{key}", cluster.name(node))), value })
    }

    /// Returns the value of a variable; `None` if its quantifier has not chosen one.
    fn variable(&self, index: usize) -> Option<Data> {
        (index < self.evaluation.bound.len()).then(|| self.evaluation.variable(index))
    }

    /// Adds a value that lacks the next field of a path. `operand` stands for the value in the condition.
    fn add_dead_end(&mut self, last: &Reached, operand: &Operand, key: &str) {
        self.add_value(last);

        match (&last.value, &last.path) {
            // A quantifier skips such a node, so it is no witness.
            (Data::Node(_), _) if matches!(operand.term, Term::Variable(_)) => {}
            (Data::Node(node), _) => self.add(self.describe_missing(*node, key)),
            (Data::Map(_), Some(path)) if self.shows_values => self.add(format!("{path} without the key {key}")),
            _ => {}
        }
    }

    /// Adds the first parts in which two values differ, if the values are too long to be shown completely.
    fn add_difference(&mut self, left: &Reached, right: &Reached) {
        let cluster = &self.evaluation.world.cluster.clone();
        if [left, right].iter().all(|side| cut_position(&side.value.words(cluster)).is_none()) {
            return;
        }

        let difference = keys(&left.value, cluster).into_iter().find_map(|key| {
            let mine = left.value.field(&key, cluster)?;
            let theirs = right.value.field(&key, cluster)?;
            (mine != theirs).then(|| [left.part(&key, mine.clone()), right.part(&key, theirs.clone())])
        });
        if let Some([mine, theirs]) = difference {
            self.add_value(&mine);
            self.add_value(&theirs);
            self.add_difference(&mine, &theirs);
        }
    }

    fn add_value(&mut self, reached: &Reached) {
        if let Some(path) = reached.path.as_ref().filter(|_| self.shows_values) {
            self.add(format!("{path} = {}", shortened(&reached.value, &self.evaluation.world.cluster)));
        }
    }

    fn add(&mut self, new: String) {
        if !self.words.contains(&new) {
            self.words.push(new);
        }
    }

    /// Says that a node lacks a field.
    fn describe_missing(&self, node: NodeId, field: &str) -> String {
        let World { cluster, nodes, .. } = &*self.evaluation.world;
        let name = cluster.name(node);
        match nodes[node.index()].iter().any(|(_, state)| state.is_down()) {
            true => format!("{name} is down"),
            false => format!("{name}.{field} has no value"),
        }
    }
}

impl Reached {
    /// Extends the path by a field, a key or an index, as `why` takes it.
    fn part(&self, key: &str, value: Data) -> Reached {
        let part = if matches!(self.value, Data::Record(..)) { format!(".{key}") } else { format!("[{key}]") };
        Reached { path: self.path.as_ref().map(|path| format!("{path}{part}")), value }
    }
}

/// Returns the indexes of a list, the keys of a map, or the fields of a record.
fn keys(value: &Data, cluster: &Cluster) -> Vec<String> {
    match value {
        Data::List(items) => (0..items.len()).map(|index| index.to_string()).collect(),
        Data::Map(entries) => entries.iter().map(|(key, _)| key.words(cluster)).collect(),
        _ => value.fields().iter().map(|(name, _)| name.to_string()).collect(),
    }
}

/// Formats a value. A long one is cut, and followed by its length if it has one.
fn shortened(value: &Data, cluster: &Cluster) -> String {
    let words = value.words(cluster);
    let Some(end) = cut_position(&words) else { return words };

    let length = value.length().map(|length| format!(" (length {length})"));
    format!("{}..{}", &words[..end], length.unwrap_or_default())
}

/// Returns the byte at which the text of a value is cut; `None` if it is short enough.
fn cut_position(words: &str) -> Option<usize> {
    words.char_indices().nth(WIDEST_VALUE).map(|(end, _)| end)
}
