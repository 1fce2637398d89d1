//! Finds the mistakes with which a condition would be true or false for a wrong reason: misspelt names, values of different types, and
//! variables that can have no value.
//!
//! Protocols do not declare their types to us. So the type of a field is that of its values in a world of examples. Values that come
//! from facts have no examples here: `evidence.rs` finds the mistakes with them.

use crate::data::Type;
use crate::down::KnownNode;
use crate::syntax::{Comparison, Name, Operand, Over, Quantifier, Roles, Statement, Term, Variable};
use crate::{Condition, Data, Problem, Relation, World};
use pessimist_node::SortedSet;
use std::sync::LazyLock;

/// Maximum number of keys that an error offers: our choice.
const MOST_KEYS: usize = 30;

type Values = SortedSet<Data>;
type Checked<T = ()> = Result<T, Box<Problem>>;

impl Condition {
    /// Rejects a condition that does not fit the states and messages of the world. `kinds` are the protocol's kinds of messages, also
    /// those that are never sent.
    pub fn check(&self, world: &World, kinds: &[&str]) -> Checked {
        Check::new(self, world, kinds).run()
    }

    /// Rejects a condition about each message of a kind that the world does not have.
    pub(crate) fn check_messages_exist(&self, world: &World) -> Checked {
        let Statement::Quantified(quantified) = &self.statement else { return Ok(()) };
        for variable in quantified.variables.iter().filter(|_| quantified.quantifier == Quantifier::Each) {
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

impl Type {
    fn of_all(values: &Values) -> SortedSet<Type> {
        values.iter().filter_map(Data::type_of).collect()
    }

    fn is_collection(self) -> bool {
        matches!(self, Type::List | Type::Map)
    }

    fn words(types: &SortedSet<Type>) -> String {
        let word = |one: &Type| match one {
            Type::Number => "a number",
            Type::Time => "a time",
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

pub(crate) struct Check<'a> {
    pub condition: &'a Condition,
    pub world: &'a World,
    pub kinds: &'a [&'a str],
    /// Whether a list can be a set in disguise.
    pub hides_sets: bool,
    /// The names for which facts have shown a value at some node.
    pub declared: &'a SortedSet<String>,
    /// The values that each variable can have.
    pub variables: Vec<Values>,
    /// The nodes that must be down, or up, for the present part of the condition to matter.
    pub known_nodes: Vec<KnownNode>,
}

impl<'a> Check<'a> {
    pub fn new(condition: &'a Condition, world: &'a World, kinds: &'a [&'a str]) -> Self {
        static NO_NAMES: LazyLock<SortedSet<String>> = LazyLock::new(SortedSet::new);
        let (variables, known_nodes) = (Vec::new(), Vec::new());
        Check { condition, world, kinds, hides_sets: false, declared: &NO_NAMES, variables, known_nodes }
    }

    pub fn run(mut self) -> Checked {
        self.statement(&self.condition.statement)
    }

    fn statement(&mut self, statement: &Statement) -> Checked {
        match statement {
            // A part of `and` matters only if the other parts are true, and a part of `or` only if they are false.
            Statement::All(parts) => self.parts(parts, statement.known_nodes(true)),
            Statement::Any(parts) => self.parts(parts, statement.known_nodes(false)),
            Statement::Not(part) => self.statement(part),
            Statement::If(premise, then, _) => {
                self.statement(premise)?;
                self.parts(std::slice::from_ref(then), premise.known_nodes(true))
            }
            Statement::Compare(comparison) => match &**comparison {
                Comparison { left, relation: Some(relation), right, .. } => self.comparison(left, *relation, right),
                Comparison { left, relation: None, right, .. } => self.membership(left, right),
            },
            Statement::Quantified(quantified) => {
                let variables = &quantified.variables;
                self.enough_nodes(variables)?;
                for variable in variables {
                    self.variables.push(match &variable.over {
                        Over::Nodes(nodes) => nodes.iter().copied().map(Data::Node).collect(),
                        Over::OnTheirWay(kind) | Over::Sent(kind) => self.messages(kind)?,
                    });
                }
                self.statement(&quantified.body)?;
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
        if relation.is_order() {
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
            value => value.words(&self.world.cluster),
        };
        let equal: SortedSet<String> = others.iter().filter(|other| fixed.equals(other)).map(name).collect();
        let has_names = types.iter().any(|one| matches!(one, Type::Word | Type::Record | Type::Node));
        match equal.len() {
            0 if others.iter().all(Data::is_empty_word) => {
                Err(Problem::new(format!("{other} is always empty"), span).label("name the field that has this word"))
            }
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
        Ok(match &operand.term {
            Term::Fixed(value) => Values::from([value.clone()]),
            Term::Run(_) => Values::new(),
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
                Values::from([Data::whole(0)])
            }
            Term::Since(part, _) => self.amounts(part, "a number before since")?,
            Term::Sum(summands) => {
                let mut amounts = Values::new();
                for summand in summands {
                    amounts.extend(self.amounts(&summand.operand, "a number beside + or -")?);
                }
                amounts
            }
        })
    }

    /// Returns the values of a term of a sum. `what` describes them for the error.
    fn amounts(&self, operand: &Operand, what: &str) -> Checked<Values> {
        let mut values = self.values(operand)?;
        let is_amount = |one: Type| matches!(one, Type::Number | Type::Time);
        self.expect(operand, &values, is_amount, what, "for the size of a set or list, use length(..)")?;
        values.retain(|value| value.type_of().is_some_and(is_amount));
        Ok(values)
    }

    /// Rejects an entry such as `x.values.x` if the name of its variable is also a key of the map.
    fn no_such_key(&self, entry: &Operand, maps: &Values) -> Checked {
        let text = self.text(entry).trim_end_matches(']').trim_end();
        let (map, name) = text.rsplit_once(['.', '[']).unwrap_or_default();
        let (name, end) = (name.trim(), entry.span.start + text.len());
        let key = Data::Word(name.into());
        if !maps.iter().filter_map(Data::elements).any(|keys| keys.contains(&&key)) {
            return Ok(());
        }
        let message = format!("{name} is a variable, and also a key of {map}");
        Err(Problem::new(message, end - name.len()..end).label("give the variable another name"))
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
        let cluster = &self.world.cluster;
        let is_node = |value: &Data| matches!(value, Data::Node(_));
        let is_declared = self.declared.contains(&*name.text);

        // A node that is down has the fields of its disk. They count only if the condition uses the field `down`.
        let names_down = self.condition.paths().iter().any(|path| path.names.iter().any(|name| **name == *"down"));
        let mut records: Vec<&Data> = Vec::new();
        let mut values = Values::new();
        for value in wholes {
            let Data::Node(node) = value else {
                records.push(value);
                values.extend(value.field(&name.text, cluster).cloned());
                continue;
            };
            for (_, state) in self.world.nodes[node.index()].iter().filter(|(_, it)| names_down || !it.is_down()) {
                records.push(state);
                values.extend(state.field_of_node(&name.text, cluster).cloned());
            }
        }

        // A list or a map can grow, so an item that no example has is no misspelling.
        let is_index = name.text.parse::<isize>().is_ok();
        let can_grow = |record: &&Data| record.length().is_some_and(|length| is_index || length == 0);
        if values.is_empty() && records.iter().all(can_grow) {
            return Ok(values);
        }

        if !values.is_empty() {
            self.field_fits_known_node(whole, &records, name)?;
            let has_no_own = values.iter().all(Data::is_empty_word);
            let is_replaced =
                &*name.text == "role" && self.condition.roles == Roles::Declared && (is_declared || has_no_own);
            return Ok(if is_replaced { Values::new() } else { values });
        }
        if (is_declared || self.condition.is_fact(&name.text)) && wholes.iter().any(is_node) {
            return Ok(Values::new());
        }

        if let Some(path) = records.iter().find_map(|record| record.paths_to(&name.text).into_iter().next()) {
            let whole = self.text(whole);
            let message = format!("{whole} has no field {} at this place", name.text);
            return Err(Problem::new(message, name.span.clone()).label(format!("write  {whole}.{}", path.join("."))));
        }
        let fields = records.iter().flat_map(|record| record.fields()).map(|field| field.0.to_string());
        let maps = records.iter().filter(|record| matches!(record, Data::Map(_)));
        let keys = maps.filter_map(|map| map.elements()).flatten().map(|key| key.words(&self.world.cluster));
        let known: SortedSet<String> = fields.chain(keys.take(MOST_KEYS)).collect();
        Err(Problem::unknown("field", &name.text, name.span.clone(), known))
    }

    /// Rejects a field that a node has only while it runs, if the condition says that the node is down, and the reverse.
    fn field_fits_known_node(&self, node: &Operand, states: &[&Data], name: &Name) -> Checked {
        let Some(&(_, is_down)) = self.known_nodes.iter().find(|(known, _)| *known == node.term) else {
            return Ok(());
        };
        let mut records: Vec<&Data> = states.iter().copied().filter(|state| state.is_down() == is_down).collect();
        if records.is_empty() {
            return Ok(());
        }

        // A disk can get a field after the crashes that were seen.
        let disks = states.iter().filter_map(|state| state.field("disk", &self.world.cluster));
        records.extend(disks.filter(|_| is_down));
        if records.iter().any(|record| record.field_of_node(&name.text, &self.world.cluster).is_some()) {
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
        &self.condition.text[operand.span.clone()]
    }
}

/// Returns whether all values are lists in ascending order. Their lengths must differ, because otherwise they are probably tuples.
fn look_like_sets<'a>(values: impl Iterator<Item = &'a Data>) -> bool {
    let length = |value: &Data| match value {
        Data::List(items) if items.is_sorted_by(|a, b| a < b) => Some(items.len()),
        _ => None,
    };
    values.map(length).collect::<Option<SortedSet<usize>>>().is_some_and(|lengths| lengths.len() > 1)
}
