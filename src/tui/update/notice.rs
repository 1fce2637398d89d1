//! Shows the message of an action.

use crate::model::Model;

/// Stops playing, calls `act` and shows its message or its error as the notice.
pub fn with_notice(model: &mut Model, act: impl FnOnce(&mut Model) -> Result<String, String>) {
    model.playing = false;
    let (Ok(notice) | Err(notice)) = act(model);
    model.notice = Some(notice).filter(|notice| !notice.is_empty());
}
