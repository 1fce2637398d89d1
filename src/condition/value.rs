//! The values that conditions compare.

use super::Relation;
use pessimist_node::{Datum, SimTime, sum_of};
use std::fmt;
use std::sync::Arc;

/// A value at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value {
    /// A number, in billionths: so whole numbers and times are exact.
    Number(i128),
    /// A time since the start, in billionths of a second.
    Time(i128),
    /// A text.
    Text(Arc<str>),
    /// A list.
    List(Arc<[Datum]>),
    /// A key that has no value any more.
    Absent,
}

/// Maximum length of a list that is printed in full.
const SHORT: usize = 6;

/// The number 1.
const ONE: i128 = 1_000_000_000;

impl Value {
    /// Returns a whole number.
    pub fn whole(number: impl Into<i128>) -> Value {
        Value::Number(number.into().saturating_mul(ONE))
    }

    /// Returns a time in seconds.
    pub fn time(time: SimTime) -> Value {
        Value::Time(i128::from(time.0))
    }

    /// Returns a truth value, which is written as a text.
    pub fn flag(is_true: bool) -> Value {
        Value::Text(if is_true { "true" } else { "false" }.into())
    }

    /// Reads a field that is shown as text.
    pub fn read(text: &str) -> Value {
        decimal(text).map_or_else(|| Value::Text(text.trim_matches('"').into()), Value::Number)
    }

    /// Returns the value as a number, in billionths. No value counts as 0.
    pub(super) fn number(&self) -> Option<i128> {
        match self {
            Value::Number(number) | Value::Time(number) => Some(*number),
            Value::List(items) => Some(i128::from(sum_of(&Datum::List(items.clone()))) * ONE),
            Value::Absent => Some(0),
            Value::Text(_) => None,
        }
    }

    /// Returns whether two values are in a relation; `None` if they cannot be compared.
    pub(super) fn is(&self, relation: Relation, other: &Value) -> Option<bool> {
        let equality = |is_equal: bool| match relation {
            Relation::Equal => Some(is_equal),
            Relation::Unequal => Some(!is_equal),
            _ => None,
        };
        match (self, other) {
            (Value::Text(a), Value::Text(b)) => equality(a.eq_ignore_ascii_case(b)),
            (Value::Absent, _) | (_, Value::Absent) | (Value::Text(_), _) | (_, Value::Text(_)) => {
                equality(self == other)
            }
            _ => Some(relation.holds(self.number()?, other.number()?)),
        }
    }
}

impl From<&Datum> for Value {
    fn from(datum: &Datum) -> Self {
        match datum {
            Datum::Absent => Value::Absent,
            Datum::Int(number) => Value::whole(*number),
            Datum::Text(text) => Value::Text(text.clone()),
            Datum::List(items) => Value::List(items.clone()),
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Number(number) => {
                let (whole, rest) = (number.unsigned_abs() / ONE as u128, number.unsigned_abs() % ONE as u128);
                let sign = if *number < 0 { "-" } else { "" };
                match rest {
                    0 => write!(f, "{sign}{whole}"),
                    _ => write!(f, "{sign}{whole}.{}", format!("{rest:09}").trim_end_matches('0')),
                }
            }
            Value::Time(time) => write!(f, "{}", SimTime(u64::try_from(*time).unwrap_or(0))),
            Value::Text(text) => f.write_str(text),
            Value::List(items) => {
                let list = Datum::List(items.clone());
                match items.len() {
                    0..=SHORT => write!(f, "{list} = {}", sum_of(&list)),
                    many => write!(f, "{} in {many} elements", sum_of(&list)),
                }
            }
            Value::Absent => f.write_str("Absent"),
        }
    }
}

/// Parses a decimal number with at most nine decimals, in billionths.
pub(super) fn decimal(text: &str) -> Option<i128> {
    let (sign, digits) = text.strip_prefix('-').map_or((1, text), |rest| (-1, rest));
    let (whole, rest) = digits.split_once('.').unwrap_or((digits, "0"));
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    if !is_number(whole) || !is_number(rest) || rest.len() > 9 || whole.len() > 18 {
        return None;
    }
    let fraction: i128 = format!("{rest:0<9}").parse().ok()?;
    Some(sign * (whole.parse::<i128>().ok()? * ONE + fraction))
}
