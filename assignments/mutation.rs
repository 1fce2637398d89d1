//! The macro with which each `mutants.rs` defines its mistakes, and the changes of effects that several assignments use.

use pessimist::node::{Disk, Effect, Node};

/// Implements `Mutation` with these methods. The mutation has the settings of its protocol, and no others.
///
/// `mutation! { AsksOnce of Party; .. }`, or with a first state: `mutation! { Forgets of Party = Forgets { calls: 0 }; .. }`
///
/// `mutation! { AsksOnce of Party, spoils effects; .. }` has only the body of `spoil`, for a mistake that depends on nothing but the effects.
macro_rules! mutation {
    ($name:ident of $protocol:ident, spoils $effects:ident; $($body:tt)*) => {
        mutation! { $name of $protocol;
            fn spoil(
                &mut self,
                _: &pessimist::node::Ctx<pessimist::protocols::mutant::Mutant<Self>>,
                $effects: Vec<pessimist::node::Effect<$protocol>>,
            ) -> Vec<pessimist::node::Effect<$protocol>> {
                $($body)*
            }
        }
    };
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

/// Removes the chosen effects.
pub fn omit<N: Node>(effects: Vec<Effect<N>>, is_chosen: impl Fn(&Effect<N>) -> bool) -> Vec<Effect<N>> {
    effects.into_iter().filter(|effect| !is_chosen(effect)).collect()
}

/// Moves the chosen effects ahead of the writes that they depend on.
pub fn hurry<N: Node>(effects: Vec<Effect<N>>, is_chosen: impl Fn(&Effect<N>) -> bool) -> Vec<Effect<N>> {
    let (early, rest): (Vec<_>, Vec<_>) = effects.into_iter().partition(is_chosen);
    early.into_iter().chain(rest).collect()
}

/// Replaces each chosen effect by this number of copies.
pub fn repeat<N: Node>(
    effects: Vec<Effect<N>>,
    times: usize,
    is_chosen: impl Fn(&Effect<N>) -> bool,
) -> Vec<Effect<N>> {
    let copies = |effect| if is_chosen(&effect) { vec![effect; times] } else { vec![effect] };
    effects.into_iter().flat_map(copies).collect()
}

/// Changes the data in each write.
pub fn change_writes<N: Node>(
    mut effects: Vec<Effect<N>>,
    change: impl Fn(&mut <N::Disk as Disk>::Write),
) -> Vec<Effect<N>> {
    for effect in &mut effects {
        if let Effect::Write(write) = effect {
            change(write);
        }
    }
    effects
}
