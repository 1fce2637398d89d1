//! The values that a proof gives to single fields of a state.

/// The new value of a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldValue<T> {
    /// The value that the same field has in another state.
    AsIn(T),
    /// A whole number.
    Number(i64),
}

impl<T> FieldValue<T> {
    /// Converts the other state.
    pub fn map<U>(self, convert: impl FnOnce(T) -> U) -> FieldValue<U> {
        match self {
            FieldValue::AsIn(other) => FieldValue::AsIn(convert(other)),
            FieldValue::Number(number) => FieldValue::Number(number),
        }
    }

    /// Returns the other state; `None` for a number.
    pub fn source(self) -> Option<T> {
        match self {
            FieldValue::AsIn(other) => Some(other),
            FieldValue::Number(_) => None,
        }
    }
}
