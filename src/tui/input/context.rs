//! The parts of the debugger in which different keys are active.

/// The part of the debugger in which a key is active.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Context {
    /// The run itself.
    Run,
    Help,
    Prompt,
    /// A search that is still running.
    Search,
    /// A question that waits for an answer.
    Question,
    Browser,
    /// The list of scenarios while a filter is typed.
    Filter,
    /// The menu of changes to the run.
    Edits,
    /// The list of operations of a node.
    Acting,
    /// A value that is typed for one of them.
    Value,
    /// The menu of panels.
    Panes,
    /// The list of all actions.
    Palette,
    Anywhere,
}

impl Context {
    /// Returns the heading of this context in the help.
    pub fn heading(self) -> &'static str {
        match self {
            Context::Run => "IN THE RUN",
            Context::Help => "IN THIS HELP",
            Context::Prompt => "WHILE TYPING",
            Context::Search => "WHILE SEARCHING",
            Context::Question => "AT A QUESTION",
            Context::Browser => "IN THE LIST OF SCENARIOS",
            Context::Filter => "WHILE FILTERING THE LIST",
            Context::Edits => "BREAK IT BY HAND, after b",
            Context::Acting => "ACT AS A NODE, after b a",
            Context::Value => "WHILE TYPING A VALUE",
            Context::Panes => "PANELS, after o",
            Context::Palette => "IN THE LIST OF ACTIONS",
            Context::Anywhere => "EVERYWHERE",
        }
    }
}
