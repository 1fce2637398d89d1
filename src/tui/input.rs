//! From key presses to the user's actions. One table defines the key bindings, the footer and the help.

use crate::branches::manual_actions::{ManualAction, ManualAction as H};
use crate::pane::{Pane, Pane as P};
use Action as A;
use Context::{Acting, Anywhere, Browser, Edits, Filter, Help, Palette, Panes, Prompt, Question, Run, Search, Value};
use KeyCode::{BackTab, Backspace, Down, End, Enter, Esc, Home, Left, PageDown, PageUp, Right, Tab, Up};
use crossterm::event::{KeyCode, KeyEvent, KeyEventKind, KeyModifiers};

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
    Panes,
    Palette,
    Anywhere,
}

impl Context {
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

const fn c(letter: char) -> Key {
    Key::Code(KeyCode::Char(letter))
}

const fn k(code: KeyCode) -> Key {
    Key::Code(code)
}

const fn line(
    context: Context,
    keys: &'static [Key],
    action: Action,
    short: &'static str,
    help: &'static str,
) -> Binding {
    Binding { context, keys, does: Does::Act(action), short, help }
}

/// Binds digits to an action that takes the digit.
const fn digits(
    context: Context,
    keys: &'static [Key],
    action: fn(usize) -> Action,
    short: &'static str,
    help: &'static str,
) -> Binding {
    Binding { context, keys, does: Does::WithDigit(action), short, help }
}

/// Binds every letter to typing it.
const fn typing(context: Context, help: &'static str) -> Binding {
    Binding { context, keys: &[Key::Text], does: Does::WithText(A::Type), short: "", help }
}

pub const TABLE: &[Binding] = &[
    line(Run, &[c('?')], A::Help, "help", "this help"),
    line(Run, &[c('q')], A::Quit, "quit", "quit"),
    line(Run, &[k(Right), c('l')], A::Next, "step", "next event"),
    line(Run, &[k(Left), c('h')], A::Previous, "back", "previous event"),
    line(Run, &[k(Down), c('j')], A::NextRow, "", "next row"),
    line(Run, &[k(Up), c('k')], A::PreviousRow, "", "previous row"),
    line(Run, &[k(PageDown)], A::PageForward, "", "next page"),
    line(Run, &[k(PageUp)], A::PageBack, "", "previous page"),
    line(Run, &[k(Home), c('g')], A::First, "", "first event"),
    line(Run, &[k(End), c('G')], A::Last, "", "last event; 131G: to e131"),
    line(Run, &[c(' ')], A::PlayOrPause, "play", "play or pause"),
    line(Run, &[c('b')], A::Menu(Edits), "break", "break it by hand"),
    line(Run, &[c('w')], A::Show(P::Why), "why", "why this event happened"),
    line(Run, &[c('o')], A::Menu(Panes), "open", "open another panel"),
    line(Run, &[c('x'), Key::Control('p')], A::Palette, "all", "find an action by name"),
    line(Run, &[c('+'), c('=')], A::Faster, "", "play faster"),
    line(Run, &[c('-')], A::Slower, "", "play slower"),
    line(Run, &[c('f')], A::NextFault, "fault", "next fault"),
    line(Run, &[c('F')], A::PreviousFault, "", "previous fault"),
    line(Run, &[c('v')], A::NextViolation, "", "next broken promise"),
    line(Run, &[c('V')], A::PreviousViolation, "", "previous broken promise"),
    line(Run, &[c('c')], A::Cause, "cause", "go to this event's cause"),
    line(Run, &[c('e')], A::Effect, "effect", "go to its first effect"),
    line(Run, &[c('p')], A::Cone, "cone", "mark past and future: cone"),
    line(Run, &[c('O')], A::NextPane, "", "next panel"),
    line(Run, &[c('R')], A::Show(P::Ring), "", "the cluster as a ring"),
    line(Run, &[c('u')], A::Undo, "", "undo: previous branch"),
    line(Run, &[c('U')], A::Redo, "", "redo"),
    line(Run, &[c('C')], A::Clocks, "", "show or hide the clocks"),
    line(Run, &[c('L')], A::Lanes, "", "group lanes by partition"),
    line(Run, &[c('i')], A::Inspector, "panel", "panel: small, large, hidden"),
    line(Run, &[c('n')], A::NextOfNode, "", "next event of this node"),
    line(Run, &[c('N')], A::PreviousOfNode, "", "previous event of this node"),
    line(Run, &[k(Tab)], A::NextNode, "node", "select the next node"),
    line(Run, &[k(BackTab)], A::PreviousNode, "", "select the previous node"),
    digits(Run, &[c('0'), Key::Digit], A::Digit, "", "repeat: 5l is five steps"),
    line(Run, &[k(Enter)], A::Enter, "", "2 Enter, 2b: select node 2"),
    line(Run, &[k(Esc)], A::Follow, "", "close panel; unpin node (0)"),
    line(Run, &[c('t')], A::AskTime, "time", "go to a time: 1.25, 250ms"),
    line(Run, &[c(':')], A::AskEvent, "", "go to an event: e131, 1.25s"),
    line(Run, &[c('/')], A::AskText, "search", "search: msg:Vote term>1"),
    line(Run, &[c('r')], A::AskUntil, "", "run until n2.role = leader"),
    line(Run, &[c('W')], A::AskWhyNot, "", "why not: leader n2"),
    line(Run, &[c('Q')], A::Quiz, "", "quiz: predict what happens"),
    line(Run, &[c('.')], A::NextAlike, "", "next event of this kind"),
    line(Run, &[c(',')], A::PreviousAlike, "", "previous event of this kind"),
    line(Run, &[c('m')], A::Bookmark, "", "set or remove a bookmark"),
    line(Run, &[c('\'')], A::NextBookmark, "", "next bookmark"),
    line(Run, &[c('s')], A::NextFound, "", "next search result"),
    line(Run, &[c('S')], A::PreviousFound, "", "previous search result"),
    line(Run, &[c('y')], A::Copy, "", "copy command for this event"),
    line(Run, &[c('E')], A::AskFrame, "", "export frame as text or SVG"),
    line(Run, &[c('T')], A::Theme, "", "change the colours"),
    line(Run, &[c(']')], A::ScrollDown, "", "scroll the panel down"),
    line(Run, &[c('[')], A::ScrollUp, "", "scroll the panel up"),
    line(Run, &[c('z')], A::Coarser, "zoom", "zoom out: fold, then slices"),
    line(Run, &[c('Z')], A::Finer, "", "zoom in, to every event"),
    digits(Question, &[Key::Digit], A::Choose, "choose", "choose an answer, then how sure you are"),
    line(Question, &[k(Enter), k(Esc)], A::Enter, "skip or go on", "skip the question; after the answer, go on"),
    line(Question, &[k(Left), c('h'), c('q')], A::Later, "look first", "look at the run first; answer later"),
    line(Edits, &[c('a')], A::Act, "", "act as a node: its operations"),
    line(Edits, &[c('c')], A::Do(H::Crash), "", "crash the node"),
    line(Edits, &[c('r')], A::Do(H::Restart), "", "restart it"),
    line(Edits, &[c('p')], A::Do(H::Pause), "", "pause it"),
    line(Edits, &[c('P')], A::Do(H::Resume), "", "resume it"),
    line(Edits, &[c('i')], A::Do(H::Isolate), "", "isolate it from all others"),
    line(Edits, &[c('x')], A::Do(H::Cut), "", "cut link to the event's node"),
    line(Edits, &[c('h')], A::Do(H::Heal), "", "heal every link"),
    line(Edits, &[c('d')], A::Do(H::Drop), "", "drop the message"),
    line(Edits, &[c('l')], A::Do(H::Delay), "", "delay the message by 100 ms"),
    line(Edits, &[c('L')], A::Do(H::Deliver), "", "deliver the message now"),
    line(Edits, &[c('w')], A::Do(H::Duplicate), "", "duplicate the message"),
    line(Edits, &[c('t')], A::Do(H::Expire), "", "expire its timer now"),
    line(Edits, &[c('v')], A::Do(H::Align), "", "split vote: expire timers"),
    line(Edits, &[c('k')], A::Do(H::ClockBack), "", "set its clock back 5 s"),
    line(Edits, &[c('K')], A::Do(H::ClockForward), "", "set its clock forward 5 s"),
    line(Edits, &[c('f')], A::Do(H::ClockFast), "", "its clock runs 30 % faster"),
    line(Edits, &[c('F')], A::Do(H::DiskFull), "", "its disk is full"),
    line(Edits, &[c('S')], A::Do(H::DiskSlow), "", "its disk is slow: 30 ms"),
    line(Edits, &[c('o')], A::Do(H::DiskLoses), "", "its disk works normally"),
    digits(Edits, &[c('0'), Key::Digit], A::Branch, "", "go to branch 0, 1, 2 .."),
    line(Edits, &[c('=')], A::Show(P::Compare), "", "compare branch with parent"),
    line(Edits, &[c('b')], A::Show(P::Branches), "", "the tree of branches"),
    line(Edits, &[c('s')], A::AskFile, "", "save branch as a scenario"),
    line(Edits, &[c('n')], A::AskName, "", "name this branch"),
    line(Edits, &[c('D')], A::Delete, "", "delete this branch"),
    line(Edits, &[k(Esc), c('q')], A::Close, "close", "do nothing"),
    line(Acting, &[k(Down), c('j')], A::Next, "next", "next operation"),
    line(Acting, &[k(Up), c('k')], A::Previous, "", "previous operation"),
    line(Acting, &[k(Enter)], A::Enter, "do it", "do it, or type its value first"),
    digits(Acting, &[Key::Digit], A::Choose, "", "do the first, the second .."),
    line(Acting, &[k(Tab)], A::NextNode, "next node", "act as the next node"),
    line(Acting, &[k(BackTab)], A::PreviousNode, "", "act as the previous node"),
    line(Acting, &[k(Esc), c('q')], A::Close, "cancel", "do nothing"),
    line(Value, &[k(Enter)], A::Enter, "do it", "do it; without a text, use the suggested one"),
    line(Value, &[k(Esc)], A::Close, "back", "back to the list"),
    line(Value, &[k(Backspace)], A::Erase, "", "erase a letter"),
    typing(Value, "type the value"),
    line(Panes, &[c('e')], A::Show(P::Event), "", "the event and the node"),
    line(Panes, &[c('r')], A::Show(P::Ring), "", "the cluster as a ring"),
    line(Panes, &[c('c')], A::Show(P::Cluster), "", "the cluster as a table"),
    line(Panes, &[c('k')], A::Show(P::Knowledge), "", "what each node knows"),
    line(Panes, &[c('l')], A::Show(P::Log), "", "the logs as a grid"),
    line(Panes, &[c('m')], A::Show(P::Messages), "", "messages in flight"),
    line(Panes, &[c('o')], A::Show(P::Operations), "", "the clients' operations"),
    line(Panes, &[c('p')], A::Show(P::Promises), "", "the promises"),
    line(Panes, &[c('t')], A::Show(P::Clocks), "", "clocks compared with true time"),
    line(Panes, &[c('s')], A::Show(P::Source), "", "the scenario's text"),
    line(Panes, &[c('x')], A::Show(P::Lesson), "", "the lesson's text"),
    line(Panes, &[c('b')], A::Show(P::Branches), "", "the tree of branches"),
    line(Panes, &[c('=')], A::Show(P::Compare), "", "two branches side by side"),
    line(Panes, &[c('w')], A::Show(P::Why), "", "why this event happened"),
    line(Panes, &[c('n')], A::Show(P::Narration), "", "the current state in sentences"),
    line(Panes, &[c('z')], A::Inspector, "", "enlarge or hide the panel"),
    line(Panes, &[k(Esc), c('q')], A::Close, "close", "change nothing"),
    line(Palette, &[k(Down)], A::Next, "next", "next action"),
    line(Palette, &[k(Up)], A::Previous, "", "previous action"),
    line(Palette, &[k(Enter)], A::Enter, "do it", "do it"),
    line(Palette, &[k(Esc)], A::Close, "cancel", "do nothing"),
    line(Palette, &[k(Backspace)], A::Erase, "", "erase a letter"),
    typing(Palette, "filter the actions"),
    line(Help, &[k(Down), c('j'), k(PageDown)], A::ScrollDown, "more", "scroll down"),
    line(Help, &[k(Up), c('k'), k(PageUp)], A::ScrollUp, "", "scroll up"),
    line(Help, &[k(Esc), c('q'), c('?')], A::Close, "close", "close the help"),
    line(Prompt, &[k(Enter)], A::Enter, "go", "go there"),
    line(Prompt, &[k(Esc)], A::Close, "cancel", "stay here"),
    line(Prompt, &[k(Tab)], A::Complete, "complete", "complete the text"),
    line(Prompt, &[k(Backspace)], A::Erase, "", "erase a letter"),
    typing(Prompt, "type"),
    line(Search, &[k(Esc), c('q')], A::Close, "stop", "stop searching and stay here"),
    line(Browser, &[k(Down)], A::Next, "next", "next scenario"),
    line(Browser, &[k(Up)], A::Previous, "", "previous scenario"),
    line(Browser, &[k(PageDown)], A::PageForward, "", "next page"),
    line(Browser, &[k(PageUp)], A::PageBack, "", "previous page"),
    line(Browser, &[k(Home)], A::First, "", "first scenario"),
    line(Browser, &[k(End)], A::Last, "", "last scenario"),
    line(Browser, &[k(Enter)], A::Enter, "open", "open it"),
    line(Browser, &[c('/')], A::AskText, "filter", "type a filter"),
    line(Browser, &[c('q'), k(Esc)], A::Quit, "quit", "quit"),
    typing(Browser, "filter by this letter"),
    line(Filter, &[k(Down)], A::Next, "next", "next scenario"),
    line(Filter, &[k(Up)], A::Previous, "", "previous scenario"),
    line(Filter, &[k(Enter)], A::Enter, "open", "open it"),
    line(Filter, &[k(Esc)], A::Close, "show all", "clear the filter"),
    line(Filter, &[k(Backspace)], A::Erase, "", "erase a letter"),
    typing(Filter, "add this letter to the filter"),
    line(Anywhere, &[Key::Control('c')], A::Quit, "", "quit"),
    line(Anywhere, &[Key::Control('z')], A::Suspend, "", "suspend to the background; fg resumes"),
];

/// Returns the action of a key press. Ignores repeats and releases, which some terminals report as well.
pub fn action(context: Context, event: KeyEvent) -> Option<Action> {
    if event.kind != KeyEventKind::Press {
        return None;
    }
    let here = |binding: &&Binding| binding.context == context || binding.context == Anywhere;
    TABLE.iter().filter(here).find_map(|binding| {
        binding.keys.iter().any(|key| key.matches(&event)).then(|| binding.does.action(event.code)).flatten()
    })
}

impl Key {
    fn matches(self, event: &KeyEvent) -> bool {
        let control = event.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT);
        match (self, event.code) {
            (Key::Control(letter), KeyCode::Char(typed)) => {
                event.modifiers.contains(KeyModifiers::CONTROL) && typed.eq_ignore_ascii_case(&letter)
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
    let offered = |binding: &&Binding| {
        let is_act = matches!(binding.does, Does::Act(action) if action != A::Close && action != A::Palette);
        let help = binding.help.to_lowercase();
        is_act
            && matches!(binding.context, Run | Edits | Panes)
            && words.iter().all(|word| help.contains(word) || binding.context.heading().to_lowercase().contains(word))
    };
    TABLE.iter().filter(offered).collect()
}

/// Returns the footer's entries in a context: each key and a short description of its action.
pub fn footer(context: Context) -> impl Iterator<Item = (String, &'static str)> {
    let offered = move |binding: &&Binding| binding.context == context && !binding.short.is_empty();
    TABLE.iter().filter(offered).map(|binding| (binding.keys[0].name(), binding.short))
}

/// Returns the help: for each context its heading and its lines (keys, description).
pub fn help() -> Vec<(&'static str, Vec<(String, &'static str)>)> {
    let contexts =
        [Run, Edits, Acting, Value, Panes, Question, Palette, Help, Prompt, Search, Browser, Filter, Anywhere];
    let lines = |context: Context| {
        let mine = TABLE.iter().filter(move |binding| binding.context == context);
        mine.map(|binding| (names(binding), binding.help)).collect()
    };
    contexts.iter().map(|&context| (context.heading(), lines(context))).collect()
}

/// Returns the names of a binding's keys, separated by spaces.
pub fn names(binding: &Binding) -> String {
    binding.keys.iter().map(|key| key.name()).collect::<Vec<_>>().join(" ")
}
