//! The two macros of this crate: one declares a table of words, the other deserializes a value that has several forms.

/// Declares an enum from rows `Name = "help for users" => definition`, where `definition` is a constant of the module's type
/// `Definition`. The order of the rows is that of the variants, so a new row goes last.
macro_rules! table {
    (
        $(#[$meta:meta])* enum $name:ident;
        $(#[$help_meta:meta])* fn $help:ident;
        $($word:ident = $text:literal => $definition:expr,)*
    ) => {
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
        pub enum $name { $(#[doc = $text] $word),* }

        impl $name {
            /// All values, in the order in which users see them.
            pub const ALL: &[$name] = &[$($name::$word),*];

            /// Returns the name, as scenarios write it.
            pub const fn name(self) -> &'static str {
                match self { $($name::$word => stringify!($word)),* }
            }

            $(#[$help_meta])*
            pub const fn $help(self) -> &'static str {
                match self { $($name::$word => $text),* }
            }

            pub(crate) const fn definition(self) -> &'static Definition {
                const DEFINITIONS: &[Definition] = &[$($definition),*];
                &DEFINITIONS[self as usize]
            }
        }

        impl std::fmt::Display for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(self.name())
            }
        }
    };
}
pub(crate) use table;

/// Implements `Deserialize` for a type that a scenario may write in several forms: as a text, a word, a number, a list or a record.
/// Takes a description of the accepted forms and a visitor method for each form.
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
