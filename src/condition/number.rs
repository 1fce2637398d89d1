//! The numbers of conditions: whole numbers of any size that a state can have, and numbers with a fraction.

use std::fmt;

/// A number. No value is rounded, so `0.1 + 0.2` of a program differs from `0.3` here as it does there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Number {
    /// The part before the point.
    whole: i128,
    /// The fraction: the bits of its absolute value, negated if it is negative. These integers sort as the fractions do.
    rest: i64,
}

impl Number {
    /// Parses `7`, `-0.5` or `inf`.
    pub fn parse(text: &str) -> Option<Number> {
        let digits = text.strip_prefix('-').unwrap_or(text);
        if digits != "inf" && !digits.starts_with(|letter: char| letter.is_ascii_digit()) {
            return None;
        }
        text.parse::<i128>().map(Number::from).or_else(|_| text.parse().map(Number::from_float)).ok()
    }

    /// Returns the number if it has no fraction.
    pub fn whole(self) -> Option<i128> {
        (self.rest == 0).then_some(self.whole)
    }

    pub(crate) fn negated(self) -> Number {
        Number { whole: self.whole.saturating_neg(), rest: -self.rest }
    }

    pub(crate) fn plus(self, other: Number) -> Number {
        match (self.whole(), other.whole()) {
            (Some(a), Some(b)) => a.saturating_add(b).into(),
            _ => Number::from_float(self.float() + other.float()),
        }
    }

    fn from_float(value: f64) -> Number {
        let size = if value.is_finite() { value.fract().abs().to_bits() as i64 } else { 0 };
        Number { whole: value as i128, rest: if value < 0.0 { -size } else { size } }
    }

    pub fn float(self) -> f64 {
        self.whole as f64 + f64::from_bits(self.rest.unsigned_abs()).copysign(self.rest as f64)
    }
}

impl From<i128> for Number {
    fn from(whole: i128) -> Self {
        Number { whole, rest: 0 }
    }
}

impl fmt::Display for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.whole() {
            Some(i128::MAX) => f.write_str("inf"),
            Some(i128::MIN) => f.write_str("-inf"),
            Some(whole) => write!(f, "{whole}"),
            None => write!(f, "{}", self.float()),
        }
    }
}
