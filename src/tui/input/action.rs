//! The user's actions.

use super::context::Context;
use crate::branches::manual_actions::ManualAction;
use crate::pane::Pane;

/// One action, triggered by a key, the mouse or the clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    // Movement through time.
    Next,
    Previous,
    NextRow,
    PreviousRow,
    PageForward,
    PageBack,
    First,
    Last,
    NextOfNode,
    PreviousOfNode,
    NextFault,
    PreviousFault,
    NextViolation,
    PreviousViolation,
    NextAlike,
    PreviousAlike,
    Bookmark,
    NextBookmark,
    Cause,
    Effect,
    NextFound,
    PreviousFound,
    PlayOrPause,
    Faster,
    Slower,
    /// A short time has passed. Advances playing, searches and the watching of a file.
    Tick,
    /// A digit of a count.
    Digit(usize),
    // The view.
    NextNode,
    PreviousNode,
    Follow,
    Inspector,
    ScrollDown,
    ScrollUp,
    /// Zooms out, so that each row shows more of the run.
    Coarser,
    /// Zooms in.
    Finer,
    /// Switches between lanes grouped by side of a partition and lanes in the cluster's order.
    Lanes,
    /// Marks the causal past and future of the event, and the concurrent events.
    Cone,
    /// Shows or hides each node's clock.
    Clocks,
    Show(Pane),
    NextPane,
    // Branches.
    /// Changes the run at the current event.
    Do(ManualAction),
    /// Opens the list of operations of the selected node.
    Act,
    Undo,
    Redo,
    /// Goes to the branch with this number.
    Branch(usize),
    AskName,
    AskFile,
    Delete,
    // Panels.
    /// Opens a menu in which each letter triggers an action.
    Menu(Context),
    /// Opens the list of all actions.
    Palette,
    AskTime,
    AskEvent,
    AskText,
    AskUntil,
    AskWhyNot,
    /// Completes the typed text.
    Complete,
    Help,
    Type(char),
    Erase,
    Enter,
    Close,
    /// Asks the next of the tool's own questions.
    Quiz,
    /// Chooses the n-th option of a question or a list, counted from 1.
    Choose(usize),
    /// Returns from a question to the run and keeps the question for later.
    Later,
    /// The mouse button is pressed or dragged at this column and line.
    Press(u16, u16),
    /// Copies the command that opens the debugger at this event.
    Copy,
    AskFrame,
    Theme,
    Suspend,
    Resize(u16, u16),
    Quit,
}
