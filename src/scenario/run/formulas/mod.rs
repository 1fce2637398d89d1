//! Conditions in the language of invariants, in runs and in searches. They need states and messages, which judges and watchers do not see.

mod functions;
mod names;
mod observer;
mod space;

pub use functions::function_called;
pub use names::NameCheck;
pub use observer::Observer;
pub use space::WithFormulas;
