//! From key presses to the user's actions. One [table](table) defines the key bindings, the footer and the help.

mod table;

pub use table::GROUPS;

use crate::branches::manual_actions::ManualAction;
use crate::branches::picker::Topic;
use crate::pane::Pane;
use KeyCode::{BackTab, Down, Left, PageDown, PageUp, Right, Up};
use crossterm::event::{KeyCode, KeyEvent, KeyEventKind, KeyModifiers};

/// Maximum number of pasted characters that are typed: our choice, more than any prompt takes.
const LONGEST_PASTE: usize = 1000;

/// One action, triggered by a key, the mouse or the clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    // Movement through time.
    Next,
    Previous,
    /// Goes to the previous line of the story. [`Action::Enter`] goes to the next one.
    PreviousLine,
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
    /// Collects the results of jobs that have ended.
    Poll,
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
    Clocks,
    /// Switches between states in words and their raw fields.
    Raw,
    Show(Pane),
    NextPane,
    // Branches.
    /// Changes the run at the current event.
    Do(ManualAction),
    /// Opens the list of operations of the selected node.
    Act,
    /// Switches between a request that is sent once and one that is repeated.
    Retries,
    /// Chooses the next server as the only one that gets a request.
    NextServer,
    /// Opens a list from which the user chooses the target of a change.
    Pick(Topic),
    /// Puts the node with the first index on the side with the second.
    Place(usize, usize),
    /// Makes the run longer.
    GoOn,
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
    /// A letter that no key can be, because the keyboard has another script.
    OtherScript,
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
    /// The mouse button goes down at this column and line. Unless a message, a key or an option is drawn there, it is a press.
    Click(u16, u16),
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

/// The part of the debugger in which a key is active.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Context {
    Run,
    Help,
    Prompt,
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
    /// The list of messages in flight.
    Messages,
    /// The nodes on the sides of a new partition.
    Sides,
    /// The list of the scenario's faults.
    Faults,
    /// The list of a node's fields, or of the writes of one.
    Writes,
    Panes,
    Palette,
    Anywhere,
}

/// One key, or a family of keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Key {
    Code(KeyCode),
    Control(char),
    /// 1 to 9.
    Digit,
    /// Any letter, digit or sign.
    Text,
}

#[derive(Clone, Copy)]
pub enum Does {
    Act(Action),
    WithDigit(fn(usize) -> Action),
    WithText(fn(char) -> Action),
}

pub struct Binding {
    pub context: Context,
    pub keys: &'static [Key],
    pub does: Does,
    /// One or two words for the footer; empty if the footer omits this key.
    pub short: &'static str,
    pub help: &'static str,
}

/// Keys that the help lists together.
pub struct Group {
    pub heading: &'static str,
    pub bindings: &'static [Binding],
}

pub fn all_bindings() -> impl Iterator<Item = &'static Binding> {
    GROUPS.iter().flat_map(|group| group.bindings)
}

pub fn bindings(context: Context) -> impl Iterator<Item = &'static Binding> {
    all_bindings().filter(move |binding| binding.context == context)
}

/// Returns the action of a key press. Ignores repeats and releases, which some terminals report as well.
pub fn action(context: Context, event: KeyEvent) -> Option<Action> {
    if event.kind != KeyEventKind::Press {
        return None;
    }

    // Some terminals send Backspace as Ctrl-H.
    let is_backspace = (event.code, event.modifiers) == (KeyCode::Char('h'), KeyModifiers::CONTROL);
    let event = if is_backspace { KeyEvent::from(KeyCode::Backspace) } else { event };
    let bound = bindings(context).chain(bindings(Context::Anywhere)).find_map(|binding| {
        binding.keys.iter().any(|key| key.matches(&event)).then(|| binding.does.action(event.code)).flatten()
    });
    let is_other_script = matches!(event.code, KeyCode::Char(letter) if letter.is_alphabetic() && !letter.is_ascii());
    bound.or(is_other_script.then_some(Action::OtherScript))
}

/// Returns the actions for a pasted text. It is typed on one line where text is expected, and is never a series of commands.
pub fn pasted(context: Context, text: &str) -> Vec<Action> {
    if !bindings(context).any(|binding| binding.keys.contains(&Key::Text)) {
        return Vec::new();
    }
    let on_one_line = |letter: char| if letter.is_control() { ' ' } else { letter };
    text.trim().chars().take(LONGEST_PASTE).map(on_one_line).map(Action::Type).collect()
}

impl Key {
    fn matches(self, event: &KeyEvent) -> bool {
        // Windows reports AltGr as both keys.
        let control = event.modifiers.contains(KeyModifiers::CONTROL) != event.modifiers.contains(KeyModifiers::ALT);
        match (self, event.code) {
            (Key::Control(letter), KeyCode::Char(typed)) => {
                control && event.modifiers.contains(KeyModifiers::CONTROL) && typed.eq_ignore_ascii_case(&letter)
            }
            (Key::Code(KeyCode::Char(letter)), KeyCode::Char(typed)) => !control && letter == typed,
            (Key::Code(code), pressed) => code == pressed,
            (Key::Digit, KeyCode::Char(typed)) => !control && ('1'..='9').contains(&typed),
            (Key::Text, KeyCode::Char(typed)) => !control && !typed.is_control(),
            _ => false,
        }
    }

    pub fn name(self) -> String {
        match self {
            Key::Code(Right) => "→".to_owned(),
            Key::Code(Left) => "←".to_owned(),
            Key::Code(Up) => "↑".to_owned(),
            Key::Code(Down) => "↓".to_owned(),
            Key::Code(PageDown) => "PgDn".to_owned(),
            Key::Code(PageUp) => "PgUp".to_owned(),
            Key::Code(BackTab) => "Shift-Tab".to_owned(),
            Key::Code(KeyCode::Char(' ')) => "Space".to_owned(),
            Key::Code(KeyCode::Char(letter)) => letter.to_string(),
            Key::Code(code) => code.to_string(),
            Key::Control(letter) => format!("Ctrl-{letter}"),
            Key::Digit => "1-9".to_owned(),
            Key::Text => "any letter".to_owned(),
        }
    }
}

impl Does {
    fn action(self, code: KeyCode) -> Option<Action> {
        match (self, code) {
            (Does::Act(action), _) => Some(action),
            (Does::WithDigit(action), KeyCode::Char(digit)) => digit.to_digit(10).map(|digit| action(digit as usize)),
            (Does::WithText(action), KeyCode::Char(letter)) => Some(action(letter)),
            _ => None,
        }
    }
}

/// Returns the actions that match a typed filter: bindings with a single action in the run whose help text or heading contains
/// every typed word.
pub fn palette(typed: &str) -> Vec<&'static Binding> {
    let typed = typed.to_lowercase();
    let words: Vec<&str> = typed.split_whitespace().collect();
    let is_offered = |group: &Group, binding: &Binding| {
        let is_act = match (binding.context, binding.does) {
            (_, Does::Act(Action::Close | Action::Palette)) => false,
            (Context::Edits, Does::Act(Action::NextNode | Action::PreviousNode)) => false,
            (Context::Run | Context::Edits | Context::Panes, Does::Act(_)) => true,
            _ => false,
        };
        let text = format!("{} {}", binding.help, group.heading).to_lowercase();
        is_act && words.iter().all(|word| text.contains(word))
    };
    GROUPS.iter().flat_map(|group| group.bindings.iter().filter(|binding| is_offered(group, binding))).collect()
}

/// Returns the footer's entries in a context: each key, a short description and its action. Keys with the same description share an
/// entry, which has the first one's action.
pub fn footer(context: Context, is_useless: impl Fn(Action) -> bool) -> Vec<(String, &'static str, Does)> {
    let mut entries: Vec<(String, &str, Does)> = Vec::new();
    for binding in bindings(context).filter(|binding| !binding.short.is_empty()) {
        match (binding.does, entries.last_mut()) {
            (Does::Act(action), _) if is_useless(action) => {}
            (_, Some((keys, short, _))) if *short == binding.short => keys.insert_str(0, &binding.keys[0].name()),
            _ => entries.push((binding.keys[0].name(), binding.short, binding.does)),
        }
    }
    entries
}

/// Returns the names of a binding's keys, separated by spaces.
pub fn names(binding: &Binding) -> String {
    binding.keys.iter().map(|key| key.name()).collect::<Vec<_>>().join(" ")
}
