//! `and`, `or` and `not` over the tests of a query. A test can be unknown until the content of a message has been read.

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Logic<T> {
    Is(T),
    Not(Box<Logic<T>>),
    /// All are true. An empty list is true.
    All(Vec<Logic<T>>),
    Any(Vec<Logic<T>>),
}

impl<T> Logic<T> {
    /// Returns whether the whole is true, given whether each statement is; `None` if that depends on unknown statements (the strong
    /// logic of Kleene).
    pub fn holds(&self, is_true: &mut dyn FnMut(&T) -> Option<bool>) -> Option<bool> {
        match self {
            Logic::Is(statement) => is_true(statement),
            Logic::Not(logic) => logic.holds(is_true).map(|holds| !holds),
            Logic::All(parts) => decided(parts.iter().map(|part| part.holds(is_true)), false),
            Logic::Any(parts) => decided(parts.iter().map(|part| part.holds(is_true)), true),
        }
    }

    /// Passes each statement to a function, in order.
    pub fn each<'a>(&'a self, tell: &mut dyn FnMut(&'a T)) {
        match self {
            Logic::Is(statement) => tell(statement),
            Logic::Not(logic) => logic.each(tell),
            Logic::All(parts) | Logic::Any(parts) => parts.iter().for_each(|part| part.each(tell)),
        }
    }
}

/// Maximum number of parentheses and negations around a statement: our choice. Recursive functions on [`Logic`] rely on this limit.
const MOST_NESTED: usize = 200;

/// A reader of statements that are combined with `and`, `or`, `not` and parentheses.
pub trait Combined {
    type Statement;

    fn skip(&mut self, word: &str) -> bool;

    /// Returns whether another statement follows without `and` before it.
    fn has_next(&self) -> bool;

    fn statement(&mut self) -> Result<Logic<Self::Statement>, String>;

    /// Reads the end of a parenthesis.
    fn close(&mut self) -> Result<(), String>;

    /// Reads statements for as long as they are combined.
    fn any(&mut self) -> Combination<Self> {
        read_any(self, 0)
    }
}

type Combination<R> = Result<Logic<<R as Combined>::Statement>, String>;

/// Reads alternatives. `depth` is the number of parentheses and negations around them.
fn read_any<R: Combined + ?Sized>(reader: &mut R, depth: usize) -> Combination<R> {
    let mut parts = vec![read_all(reader, depth)?];
    while reader.skip("or") {
        parts.push(read_all(reader, depth)?);
    }
    Ok(if parts.len() == 1 { parts.remove(0) } else { Logic::Any(parts) })
}

fn read_all<R: Combined + ?Sized>(reader: &mut R, depth: usize) -> Combination<R> {
    let mut parts = vec![read_one(reader, depth)?];
    while reader.skip("and") || reader.has_next() {
        parts.push(read_one(reader, depth)?);
    }
    Ok(if parts.len() == 1 { parts.remove(0) } else { Logic::All(parts) })
}

/// Reads a statement, its opposite, or a parenthesis.
fn read_one<R: Combined + ?Sized>(reader: &mut R, depth: usize) -> Combination<R> {
    if depth > MOST_NESTED {
        return Err(format!("parentheses and negations are nested more than {MOST_NESTED} deep"));
    }
    if reader.skip("not") || reader.skip("!") {
        return read_one(reader, depth + 1).map(|logic| Logic::Not(Box::new(logic)));
    }
    if !reader.skip("(") {
        return reader.statement();
    }
    let logic = read_any(reader, depth + 1)?;
    reader.close()?;
    Ok(logic)
}

/// Combines truth values of which one `decisive` value decides the whole.
fn decided(values: impl Iterator<Item = Option<bool>>, decisive: bool) -> Option<bool> {
    let mut whole = Some(!decisive);
    for value in values {
        match value {
            Some(value) if value == decisive => return Some(decisive),
            Some(_) => {}
            None => whole = None,
        }
    }
    whole
}
