//! Requests to the terminal: the model only stores them, and the terminal executes them.

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Out {
    Copy(String),
    Write {
        path: String,
        text: String,
    },
    /// Suspend the program to the background, on Ctrl-Z.
    Suspend,
}
