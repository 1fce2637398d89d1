//! Finds misspelt fields, values and kinds of messages. A formula with one would be true or false for a wrong reason.

use super::{Data, Formula, Name, Over, Statement, Term, World};
use crate::{Problem, Relation};
use pessimist_node::SortedSet;

type Values = SortedSet<Data>;

impl Formula {
    /// Rejects a name that no state or message of the world has. `kinds` are the protocol's kinds of messages, also those that are never sent.
    pub fn check_names(&self, world: &World<'_>, kinds: &[&str]) -> Result<(), Box<Problem>> {
        Check { world, kinds, variables: Vec::new() }.statement(&self.statement)
    }
}

struct Check<'a> {
    world: &'a World<'a>,
    kinds: &'a [&'a str],
    /// The values that each variable can have.
    variables: Vec<Values>,
}

impl Check<'_> {
    fn statement(&mut self, statement: &Statement) -> Result<(), Box<Problem>> {
        match statement {
            Statement::All(parts) | Statement::Any(parts) => parts.iter().try_for_each(|part| self.statement(part)),
            Statement::Not(part) => self.statement(part),
            Statement::Compare(left, _, right) => {
                self.word(right, &self.values(left)?)?;
                self.word(left, &self.values(right)?)
            }
            Statement::In(element, list) => {
                let lists = self.values(list)?;
                if let Term::Field(_, name) = list
                    && !lists.is_empty()
                    && lists.iter().all(|list| list.elements().is_none())
                {
                    let message = format!("expected a set, a list or a map after in, found {}", name.text);
                    return Err(Problem::new(message, name.span.clone()).label("compare it with ="));
                }
                self.values(element)?;
                self.word(element, &lists.iter().filter_map(Data::elements).flatten().cloned().collect())
            }
            Statement::Quantified(_, variables, body) => {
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

    fn messages(&self, kind: &Name) -> Result<Values, Box<Problem>> {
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

    /// Rejects a word that is none of the values with which it is compared.
    fn word(&self, term: &Term, others: &Values) -> Result<(), Box<Problem>> {
        let Term::Fixed(word @ Data::Word(text), span) = term else { return Ok(()) };
        let is_flag = |value: &Data| [true, false].map(Data::flag).contains(value);
        let fits = |other: &Data| word.is(Relation::Equal, other) || is_flag(word) && is_flag(other);
        if others.is_empty() || others.iter().any(fits) {
            return Ok(());
        }
        let name = |value: &Data| match value {
            Data::Record(name, _) => name.to_string(),
            value => value.words(self.world.cluster),
        };
        Err(Problem::unknown("value here", text, span.clone(), others.iter().map(name).collect::<SortedSet<_>>()))
    }

    fn values(&self, term: &Term) -> Result<Values, Box<Problem>> {
        Ok(match term {
            Term::Fixed(value, _) => Values::from([value.clone()]),
            Term::Variable(index) => self.variables[*index].clone(),
            Term::Field(whole, name) => self.field(&self.values(whole)?, name)?,
            Term::Entry(map, _) => {
                let entries = |map: Data| if let Data::Map(entries) = map { entries.to_vec() } else { Vec::new() };
                self.values(map)?.into_iter().flat_map(entries).map(|(_, value)| value).collect()
            }
            Term::Length(term) | Term::Plus(term, _) => self.values(term).map(|_| Values::from([Data::Number(0)]))?,
        })
    }

    fn field(&self, wholes: &Values, name: &Name) -> Result<Values, Box<Problem>> {
        let mut records: Vec<&Data> = Vec::new();
        for whole in wholes {
            match whole {
                Data::Node(node) => records.extend(self.world.nodes[node.index()].iter().map(|(_, state)| state)),
                other => records.push(other),
            }
        }
        let values: Values =
            records.iter().filter_map(|record| record.field(&name.text, self.world.cluster)).cloned().collect();
        if values.is_empty() && !records.is_empty() {
            let known: SortedSet<&str> =
                records.iter().flat_map(|record| record.fields()).map(|field| &*field.0).collect();
            return Err(Problem::unknown("field", &name.text, name.span.clone(), known));
        }
        Ok(values)
    }
}
