//! Finds the mistakes with which a formula would be true or false for a wrong reason: misspelt names, values of different types, and
//! variables that can have no value.
//!
//! Protocols do not declare their types to us. So the type of a field is that of its values in a world of examples.
//!
//! Such a mistake cannot count as unknown, as in a condition about facts, because a proof needs two truth values.

use super::down::KnownNode;
use super::{Data, Formula, Name, Operand, Over, Quantifier, Statement, Term, Variable, World};
use crate::{Problem, Relation};
use pessimist_node::SortedSet;

/// Maximum number of keys that an error offers: our choice.
const MOST_KEYS: usize = 30;

type Values = SortedSet<Data>;
type Checked<T = ()> = Result<T, Box<Problem>>;

impl Formula {
    /// Rejects a formula that does not fit the states and messages of the world. `kinds` are the protocol's kinds of messages, also those
    /// that are never sent.
    pub fn check(&self, world: &World<'_>, kinds: &[&str]) -> Checked {
        self.check_with(world, kinds, false)
    }

    pub(super) fn check_with(&self, world: &World<'_>, kinds: &[&str], hides_sets: bool) -> Checked {
        Check { formula: self, world, kinds, hides_sets, variables: Vec::new(), known_nodes: Vec::new() }
            .statement(&self.statement)
    }

    /// Rejects a formula about each message of a kind that the world does not have.
    pub(super) fn check_messages_exist(&self, world: &World<'_>) -> Checked {
        let Statement::Quantified(Quantifier::Each, variables, _) = &self.statement else { return Ok(()) };
        for variable in variables {
            if let Over::OnTheirWay(kind) | Over::Sent(kind) = &variable.over
                && world.messages.iter().all(|(possible, _)| possible.message.kind != kind.text)
            {
                let message = format!("no node sends {}, so the condition says nothing", kind.text);
                return Err(Problem::new(message, kind.span.clone()).label(format!("write  never {} m", kind.text)));
            }
        }
        Ok(())
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Type {
    Number,
    Node,
    Flag,
    Word,
    List,
    Map,
    Record,
}

impl Type {
    /// Returns the types of the values. `none` has no type.
    fn of_all(values: &Values) -> SortedSet<Type> {
        let of_value = |value: &Data| match value {
            Data::None | Data::LeftOut(_) => None,
            Data::Number(_) => Some(Type::Number),
            Data::Node(_) => Some(Type::Node),
            _ if value.is_flag() => Some(Type::Flag),
            Data::Word(_) | Data::Unquoted(_) => Some(Type::Word),
            Data::List(_) | Data::Set(_) => Some(Type::List),
            Data::Map(_) => Some(Type::Map),
            Data::Record(..) => Some(Type::Record),
        };
        values.iter().filter_map(of_value).collect()
    }

    /// Returns whether values of both types can be equal. A variant with content equals its name.
    fn can_equal(self, other: Type) -> bool {
        self == other || matches!((self, other), (Type::Word, Type::Record) | (Type::Record, Type::Word))
    }

    fn has_order(self) -> bool {
        !matches!(self, Type::Flag | Type::Word | Type::Map)
    }

    fn is_collection(self) -> bool {
        matches!(self, Type::List | Type::Map)
    }

    fn words(types: &SortedSet<Type>) -> String {
        let word = |one: &Type| match one {
            Type::Number => "a number",
            Type::Node => "a node",
            Type::Flag => "true or false",
            Type::Word => "a word",
            Type::List => "a set or list",
            Type::Map => "a map",
            Type::Record => "a value with fields",
        };
        types.iter().map(word).collect::<Vec<_>>().join(" or ")
    }
}

struct Check<'a> {
    formula: &'a Formula,
    world: &'a World<'a>,
    kinds: &'a [&'a str],
    hides_sets: bool,
    /// The values that each variable can have.
    variables: Vec<Values>,
    /// The nodes that must be down, or up, for the present part of the formula to matter.
    known_nodes: Vec<KnownNode>,
}

impl Check<'_> {
    fn statement(&mut self, statement: &Statement) -> Checked {
        match statement {
            // A part of `and` matters only if the other parts are true, and a part of `or` only if they are false.
            Statement::All(parts) => self.parts(parts, statement.known_nodes(true)),
            Statement::Any(parts) => self.parts(parts, statement.known_nodes(false)),
            Statement::Not(part) => self.statement(part),
            Statement::If(premise, then) => {
                self.statement(premise)?;
                self.parts(std::slice::from_ref(then), premise.known_nodes(true))
            }
            Statement::Compare(left, relation, right) => self.comparison(left, *relation, right),
            Statement::In(element, list) => self.membership(element, list),
            Statement::Quantified(_, variables, body) => {
                self.enough_nodes(variables)?;
                for variable in variables {
                    self.variables.push(match &variable.over {
                        Over::Nodes(nodes) => nodes.iter().copied().map(Data::Node).collect(),
                        Over::OnTheirWay(kind) | Over::Sent(kind) => self.messages(kind)?,
                    });
                }
                self.statement(body)?;
                self.variables.truncate(self.variables.len() - variables.len());
                Ok(())
            }
        }
    }

    fn parts(&mut self, parts: &[Statement], known_nodes: Vec<KnownNode>) -> Checked {
        let known_before = self.known_nodes.len();
        self.known_nodes.extend(known_nodes);
        parts.iter().try_for_each(|part| self.statement(part))?;
        self.known_nodes.truncate(known_before);
        Ok(())
    }

    /// Rejects variables that cannot all stand for different nodes. Groups do not overlap, so it is enough to count.
    fn enough_nodes(&self, variables: &[Variable]) -> Checked {
        for variable in variables.iter().rev() {
            let Over::Nodes(nodes) = &variable.over else { continue };
            let is_within = |other: &&Variable| match &other.over {
                Over::Nodes(others) => others.iter().all(|node| nodes.contains(node)),
                _ => false,
            };
            let needed = variables.iter().filter(is_within).count();
            if needed > nodes.len() {
                let names: Vec<&str> = nodes.iter().map(|node| self.world.cluster.name(*node)).collect();
                let message = format!(
                    "the condition says nothing in this cluster: expected {needed} different nodes, found only {}",
                    names.join(" ")
                );
                let label = "variables of one quantifier always differ: remove one, or add a node";
                return Err(Problem::new(message, variable.name.span.clone()).label(label));
            }
        }
        Ok(())
    }

    fn messages(&self, kind: &Name) -> Checked<Values> {
        let messages = self.world.messages.iter();
        let sent = messages.clone().map(|(possible, _)| &*possible.message.kind);
        let known: SortedSet<&str> = sent.chain(self.kinds.iter().copied()).collect();
        if !known.contains(&*kind.text) {
            return Err(Problem::unknown("kind of message", &kind.text, kind.span.clone(), known));
        }
        Ok(messages
            .filter(|(possible, _)| possible.message.kind == kind.text)
            .map(|(_, record)| record.clone())
            .collect())
    }

    fn comparison(&self, left: &Operand, relation: Relation, right: &Operand) -> Checked {
        let left_values = self.values(left)?;
        let right_values = self.values(right)?;
        // A field by itself is a comparison with `true` at the same position.
        if left.span == right.span && left != right {
            return self.expect(left, &left_values, |one| one == Type::Flag, "true or false", "compare it with =");
        }
        let is_order = !matches!(relation, Relation::Equal | Relation::Unequal);
        if is_order {
            for (operand, values) in [(left, &left_values), (right, &right_values)] {
                self.expect(operand, values, Type::has_order, "a value with an order", "compare it with = or !=")?;
            }
            if self.hides_sets && look_like_sets(left_values.iter().chain(right_values.iter())) {
                let message = format!("{} can be a list or a BTreeSet, which have different orders", self.text(left));
                return Err(Problem::new(message, left.span.clone()).label("use a SortedSet, or write a function"));
            }
        }
        for (fixed, other, others) in [(right, left, &left_values), (left, right, &right_values)] {
            let among = |values: &Values| self.fixed_value(fixed, values, self.text(other));
            // The nodes of a group run the same code, so a word is spelt correctly if any of them has it.
            among(others).or_else(|_| among(&self.values_in_group(other)?))?;
        }
        self.same_type((self.text(left), &left_values), right, &right_values, true)
    }

    fn membership(&self, element: &Operand, list: &Operand) -> Checked {
        let lists = self.values(list)?;
        self.expect(list, &lists, Type::is_collection, "a set, a list or a map after in", "compare it with =")?;
        let elements: Values = lists.iter().filter_map(Data::elements).flatten().cloned().collect();
        let described = format!("an element of {}", self.text(list));
        self.fixed_value(element, &elements, &described)?;
        self.same_type((&described, &elements), element, &self.values(element)?, false)
    }

    /// Rejects an operand whose values cannot equal any of the others, because of their types.
    fn same_type(
        &self,
        (other, others): (&str, &Values),
        operand: &Operand,
        values: &Values,
        can_suggest_code: bool,
    ) -> Checked {
        let expected = Type::of_all(others);
        let found = Type::of_all(values);
        let fits = |one: &Type| found.iter().any(|found| one.can_equal(*found));
        if expected.is_empty() || found.is_empty() || expected.iter().any(fits) {
            return Ok(());
        }
        let text = self.text(operand);
        let message = format!("{other} is {}, and {text} is {}", Type::words(&expected), Type::words(&found));
        let is_collection = |types: &SortedSet<Type>| types.iter().any(|one| one.is_collection());
        let label = match (is_collection(&expected), is_collection(&found)) {
            _ if !can_suggest_code => "compare values of one type".to_owned(),
            (true, false) if found.contains(&Type::Number) => format!("to count, write  length({other})"),
            (false, true) if expected.contains(&Type::Number) => format!("to count, write  length({text})"),
            (true, false) => format!("for an element, write  {text} in {other}"),
            _ => "compare values of one type".to_owned(),
        };
        Err(Problem::new(message, operand.span.clone()).label(label))
    }

    /// Rejects an operand if none of its values has a type that `fits`.
    fn expect(&self, operand: &Operand, values: &Values, fits: fn(Type) -> bool, what: &str, cure: &str) -> Checked {
        let found = Type::of_all(values);
        if found.is_empty() || found.iter().copied().any(fits) {
            return Ok(());
        }
        let message = format!("expected {what}, but {} is {}", self.text(operand), Type::words(&found));
        Err(Problem::new(message, operand.span.clone()).label(cure))
    }

    /// Rejects a word or `none` that is not among the values with which it is compared.
    fn fixed_value(&self, operand: &Operand, others: &Values, other: &str) -> Checked {
        let Term::Fixed(fixed) = &operand.term else { return Ok(()) };
        let span = operand.span.clone();
        let types = Type::of_all(others);
        let text = match fixed {
            _ if others.is_empty() => return Ok(()),
            Data::None if !others.contains(&Data::None) => {
                let cure = match types.iter().any(|one| one.is_collection()) {
                    true => format!("for an empty one, write  length({other}) = 0"),
                    false => "compare it with such a value".to_owned(),
                };
                let message = format!("{other} is always {}, and never none", Type::words(&types));
                return Err(Problem::new(message, span).label(cure));
            }
            _ if fixed.is_flag() && types.contains(&Type::Flag) => return Ok(()),
            Data::Word(text) | Data::Unquoted(text) => text,
            _ => return Ok(()),
        };
        let name = |value: &Data| match value {
            Data::Record(name, _) => name.to_string(),
            value => value.words(self.world.cluster),
        };
        let equal: SortedSet<String> =
            others.iter().filter(|other| fixed.is(Relation::Equal, other)).map(name).collect();
        let has_names = types.iter().any(|one| matches!(one, Type::Word | Type::Record | Type::Node));
        match equal.len() {
            0 if has_names || types.is_empty() => {
                Err(Problem::unknown("value here", text, span, others.iter().map(name).collect::<SortedSet<_>>()))
            }
            0 | 1 => Ok(()),
            _ => {
                let all: Vec<String> = equal.iter().map(|word| format!("'{word}'")).collect();
                let message =
                    format!("{text} can mean {}, because a word without quotes has no case", all.join(" or "));
                Err(Problem::new(message, span).label(format!("write  '{text}'")))
            }
        }
    }

    fn values(&self, operand: &Operand) -> Checked<Values> {
        let any_number = Values::from([Data::Number(0.into())]);
        Ok(match &operand.term {
            Term::Fixed(value) => Values::from([value.clone()]),
            Term::Variable(index) => self.variables[*index].clone(),
            Term::Field(whole, name) => self.field(whole, &self.values(whole)?, name)?,
            Term::Entry(map, _) => {
                let maps = self.values(map)?;
                let cure = "for an element of a set or list, use in";
                self.expect(map, &maps, |one| one == Type::Map, "a map before a variable", cure)?;
                self.no_such_key(operand, &maps)?;
                let entries = |map: Data| if let Data::Map(entries) = map { entries.to_vec() } else { Vec::new() };
                maps.into_iter().flat_map(entries).map(|(_, value)| value).collect()
            }
            Term::Length(list) => {
                let what = "a set, a list or a map in length(..)";
                self.expect(list, &self.values(list)?, Type::is_collection, what, "leave out length")?;
                any_number
            }
            Term::Negative(number) => self.values(number)?,
            Term::Plus(left, right) => {
                let cure = "for the size of a set or list, use length(..)";
                for (part, what) in [(left, "a number before + or -"), (right, "a number after + or -")] {
                    self.expect(part, &self.values(part)?, |one| one == Type::Number, what, cure)?;
                }
                any_number
            }
        })
    }

    /// Rejects an entry such as `x.values.x` if the name of its variable is also a key of the map.
    fn no_such_key(&self, entry: &Operand, maps: &Values) -> Checked {
        let (map, name) = self.text(entry).rsplit_once('.').unwrap_or_default();
        let name = name.trim();
        let key = Data::Word(name.into());
        if !maps.iter().filter_map(Data::elements).any(|keys| keys.contains(&&key)) {
            return Ok(());
        }
        let message = format!("{name} is a variable, and also a key of {map}");
        Err(Problem::new(message, entry.span.end - name.len()..entry.span.end)
            .label("give the variable another name"))
    }

    /// Returns the values of an operand if the node that it names is any node of its group.
    fn values_in_group(&self, operand: &Operand) -> Checked<Values> {
        match &operand.term {
            Term::Field(whole, name) => self.field(whole, &self.values_in_group(whole)?, name),
            Term::Fixed(Data::Node(node)) => {
                Ok(self.world.cluster.group_of(*node).members.iter().copied().map(Data::Node).collect())
            }
            _ => self.values(operand),
        }
    }

    fn field(&self, whole: &Operand, wholes: &Values, name: &Name) -> Checked<Values> {
        // A node that is down has the fields of its disk. They count only if the formula uses the field `down`.
        let names_down = self.formula.names_field("down");
        let counts = |state: &&Data| names_down || !state.is_down();
        let mut records: Vec<&Data> = Vec::new();
        for value in wholes {
            match value {
                Data::Node(node) => {
                    records.extend(self.world.nodes[node.index()].iter().map(|(_, state)| state).filter(counts));
                }
                other => records.push(other),
            }
        }
        let values: Values =
            records.iter().filter_map(|record| record.field(&name.text, self.world.cluster)).cloned().collect();
        if !values.is_empty() || records.is_empty() {
            self.field_fits_known_node(whole, &records, name)?;
            return Ok(values);
        }
        if let Some(path) = records.iter().find_map(|record| path_to(record, &name.text)) {
            let whole = self.text(whole);
            let message = format!("{whole} has no field {} at this place", name.text);
            return Err(Problem::new(message, name.span.clone()).label(format!("write  {whole}.{path}")));
        }
        let fields = records.iter().flat_map(|record| record.fields()).map(|field| field.0.to_string());
        let maps = records.iter().filter(|record| matches!(record, Data::Map(_)));
        let keys = maps.filter_map(|map| map.elements()).flatten().map(|key| key.words(self.world.cluster));
        let known: SortedSet<String> = fields.chain(keys.take(MOST_KEYS)).collect();
        Err(Problem::unknown("field", &name.text, name.span.clone(), known))
    }

    /// Rejects a field that a node has only while it runs, if the formula says that the node is down, and the reverse.
    fn field_fits_known_node(&self, node: &Operand, states: &[&Data], name: &Name) -> Checked {
        let Some(&(_, is_down)) = self.known_nodes.iter().find(|(known, _)| *known == node.term) else {
            return Ok(());
        };
        let mut records: Vec<&Data> = states.iter().copied().filter(|state| state.is_down() == is_down).collect();
        if records.is_empty() {
            return Ok(());
        }

        // A disk can get a field after the crashes that were seen.
        let disks = states.iter().filter_map(|state| state.field("disk", self.world.cluster));
        records.extend(disks.filter(|_| is_down));
        if records.iter().any(|record| record.field(&name.text, self.world.cluster).is_some()) {
            return Ok(());
        }

        let node = self.text(node);
        let message = match is_down {
            true => format!("{node} is down here, so it has the fields of its disk, and no field {}", name.text),
            false => format!("{node} runs here, and has the field {} only while it is down", name.text),
        };
        let known: SortedSet<&str> = records.iter().flat_map(|it| it.fields()).map(|field| &*field.0).collect();
        let label = format!("use one of: {}", known.into_iter().collect::<Vec<_>>().join(", "));
        Err(Problem::new(message, name.span.clone()).label(label))
    }

    fn text(&self, operand: &Operand) -> &str {
        &self.formula.text[operand.span.clone()]
    }
}

/// Returns the path to the first field with this name, at any depth of a record: `durable.current_term`.
fn path_to(record: &Data, wanted: &str) -> Option<String> {
    record.fields().iter().find_map(|(name, value)| match **name == *wanted {
        true => Some(wanted.to_owned()),
        false => Some(format!("{name}.{}", path_to(value, wanted)?)),
    })
}

/// Returns whether all values are lists in ascending order. Their lengths must differ, because otherwise they are probably tuples.
fn look_like_sets<'a>(values: impl Iterator<Item = &'a Data>) -> bool {
    let length = |value: &Data| match value {
        Data::List(items) if items.is_sorted_by(|a, b| a < b) => Some(items.len()),
        _ => None,
    };
    values.map(length).collect::<Option<SortedSet<usize>>>().is_some_and(|lengths| lengths.len() > 1)
}
