//! Assumptions, their consequences, and the clauses that were learned from conflicts (conflict-driven clause learning).

use std::ops::Not;

/// A variable or its negation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Literal(u32);

impl Literal {
    pub fn variable(self) -> usize {
        self.0 as usize / 2
    }

    pub fn is_negated(self) -> bool {
        self.0 & 1 == 1
    }
}

impl Not for Literal {
    type Output = Literal;

    fn not(self) -> Literal {
        Literal(self.0 ^ 1)
    }
}

#[derive(Clone, Copy, Default)]
struct Variable {
    /// Its true literal, if it has a value.
    value: Option<Literal>,
    /// The number of assumptions when it got its value.
    level: u32,
    /// The clause from which its value follows; `None` for an assumption.
    reason: Option<u32>,
    /// Whether the analysis of the present conflict has reached it.
    is_seen: bool,
}

/// Variables and clauses. In each clause, at least one literal must be true.
#[derive(Default)]
pub struct Clauses {
    variables: Vec<Variable>,
    clauses: Vec<Vec<Literal>>,
    literals: usize,
    /// For each literal, the clauses in which it is one of the first two. Only these need a visit when it becomes false.
    watchers: Vec<Vec<u32>>,
    /// The true literals, in the order in which they became true.
    pub trail: Vec<Literal>,
    /// The position of each assumption in the trail.
    assumptions: Vec<usize>,
    pub steps: u64,
}

impl Clauses {
    pub fn add_variable(&mut self) -> Literal {
        self.variables.push(Variable::default());
        self.watchers.extend([vec![], vec![]]);
        Literal(self.watchers.len() as u32 - 2)
    }

    pub fn size(&self) -> usize {
        self.variables.len() + self.literals
    }

    /// Returns whether some true literals may be taken back.
    pub fn has_assumptions(&self) -> bool {
        !self.assumptions.is_empty()
    }

    pub fn is_true(&self, literal: Literal) -> bool {
        self.variables[literal.variable()].value == Some(literal)
    }

    pub fn assume(&mut self, literal: Literal) {
        self.assumptions.push(self.trail.len());
        self.set(literal, None);
    }

    fn set(&mut self, literal: Literal, reason: Option<u32>) {
        let variable = &mut self.variables[literal.variable()];
        assert!(variable.value.is_none(), "a variable has one value");
        *variable = Variable { value: Some(literal), level: self.assumptions.len() as u32, reason, is_seen: false };
        self.trail.push(literal);
    }

    /// Sets the literals that follow from a true one by a single clause. Fails with a clause whose literals are all false.
    pub fn propagate(&mut self, literal: Literal) -> Result<(), Vec<Literal>> {
        let (refuted, mut next) = (!literal, 0);
        while let Some(&index) = self.watchers[refuted.0 as usize].get(next) {
            let clause = &mut self.clauses[index as usize];
            self.steps += clause.len() as u64;
            if clause[0] == refuted {
                clause.swap(0, 1);
            }
            let is_true = |literal: Literal| self.variables[literal.variable()].value == Some(literal);
            let first = clause[0];
            if is_true(first) {
                next += 1;
            } else if let Some(open) = (2..clause.len()).find(|position| !is_true(!clause[*position])) {
                clause.swap(1, open);
                self.watchers[clause[1].0 as usize].push(index);
                self.watchers[refuted.0 as usize].swap_remove(next);
            } else if is_true(!first) {
                return Err(clause.clone());
            } else {
                self.set(first, Some(index));
                next += 1;
            }
        }
        Ok(())
    }

    /// Learns a clause from one that the last assumption has made false. Takes back assumptions, and sets the one literal that then follows.
    pub fn learn(&mut self, conflict: Vec<Literal>) {
        let mut clause = self.analyze(conflict);
        let level = |literal: &Literal| self.variables[literal.variable()].level as usize;
        clause.sort_by_key(|literal| std::cmp::Reverse(level(literal)));
        let kept = clause.get(1).map_or(0, level);
        for literal in self.trail.drain(self.assumptions[kept]..) {
            self.variables[literal.variable()].value = None;
        }
        self.assumptions.truncate(kept);
        let index = self.clauses.len() as u32;
        if let [first, second, ..] = clause[..] {
            self.watchers[first.0 as usize].push(index);
            self.watchers[second.0 as usize].push(index);
        }
        self.set(clause[0], Some(index));
        self.literals += clause.len();
        self.clauses.push(clause);
    }

    /// Replaces literals of a false clause by their reasons until only one depends on the last assumption.
    fn analyze(&mut self, conflict: Vec<Literal>) -> Vec<Literal> {
        let (mut learned, mut open) = (Vec::new(), 0);
        let mut trail = self.trail.iter().rev();
        let mut literals = &conflict[..];
        loop {
            for literal in literals {
                let variable = &mut self.variables[literal.variable()];
                if variable.level > 0 && !std::mem::replace(&mut variable.is_seen, true) {
                    if variable.level as usize == self.assumptions.len() { open += 1 } else { learned.push(*literal) }
                }
            }
            let last = trail.find(|literal| self.variables[literal.variable()].is_seen);
            let last = *last.expect("the conflict depends on the last assumption");
            self.variables[last.variable()].is_seen = false;
            open -= 1;
            match self.variables[last.variable()].reason {
                Some(reason) if open > 0 => literals = &self.clauses[reason as usize][1..],
                _ => {
                    learned.iter().for_each(|literal| self.variables[literal.variable()].is_seen = false);
                    learned.push(!last);
                    return learned;
                }
            }
        }
    }
}
