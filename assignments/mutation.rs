//! The macro with which each `mutants.rs` defines its mistakes.

/// Implements `Mutation` with these methods. The mutation has the settings of its protocol, and no others.
///
/// `mutation! { AsksOnce of Party; .. }`, or with a first state: `mutation! { Forgets of Party = Forgets { calls: 0 }; .. }`
macro_rules! mutation {
    ($name:ident of $protocol:ident; $($methods:tt)*) => {
        mutation! { $name of $protocol = $name; $($methods)* }
    };
    ($name:ident of $protocol:ident = $start:expr; $($methods:tt)*) => {
        impl pessimist::protocols::mutant::Mutation for $name {
            type Protocol = $protocol;
            type Config = <$protocol as pessimist::node::Node>::Config;

            fn read(config: &Self::Config) -> (Self, Self::Config) {
                ($start, config.clone())
            }

            $($methods)*
        }
    };
}
