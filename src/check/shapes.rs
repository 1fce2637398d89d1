//! Deserialization of values that a scenario may write in several forms: as a text, a word, a number, a list or a record.

/// Implements `Deserialize` for such a type, given a description of the accepted forms and a visitor method for each form.
#[doc(hidden)]
#[macro_export]
macro_rules! __shapes {
    ($type:ident: $expecting:literal; $($methods:item)*) => {
        impl<'de> serde::Deserialize<'de> for $type {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                struct Shapes;
                impl<'de> serde::de::Visitor<'de> for Shapes {
                    type Value = $type;

                    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                        f.write_str($expecting)
                    }

                    $($methods)*
                }
                deserializer.deserialize_any(Shapes)
            }
        }
    };
}
pub use __shapes as shapes;
