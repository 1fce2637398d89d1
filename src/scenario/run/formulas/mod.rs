//! Judges conditions in searches, and those that read states and messages in runs. Judges and watchers see only facts.

mod functions;
mod names;
mod observer;
mod space;

pub use functions::function_called;
pub(crate) use names::NEVER_FILLED;
pub use names::NameCheck;
pub use observer::Observer;
pub use space::WithConditions;
