//! The table of all keys, in the groups and the order of the help.

use super::Action as A;
use super::Context::{
    Acting, Anywhere, Browser, Edits, Faults, Filter, Help, Messages, Palette, Panes, Prompt, Question, Run, Search,
    Sides, Value, Writes,
};
use super::{Action, Binding, Context, Does, Group, Key};
use crate::branches::manual_actions::ManualAction as H;
use crate::branches::picker::Topic;
use crate::pane::Pane as P;
use KeyCode::{BackTab, Backspace, Down, End, Enter, Esc, Home, Left, PageDown, PageUp, Right, Tab, Up};
use crossterm::event::KeyCode;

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

#[rustfmt::skip]
pub const GROUPS: &[Group] = &[
    Group {
        heading: "THE FIRST HOUR",
        bindings: &[
            line(Run, &[c('?')], A::Help, "help", "this help"),
            line(Run, &[c('q')], A::Quit, "quit", "quit"),
            line(Run, &[k(Enter)], A::Enter, "story", "next line of the story"),
            line(Run, &[k(Right), c('l')], A::Next, "step", "next event"),
            line(Run, &[k(Left), c('h')], A::Previous, "step", "previous event"),
            line(Run, &[c(' ')], A::PlayOrPause, "play", "play or pause"),
            line(Run, &[c('b')], A::Menu(Edits), "break", "break it by hand"),
            line(Run, &[c('w')], A::Show(P::Why), "why", "why this event happened"),
        ],
    },
    Group {
        heading: "LOOK",
        bindings: &[
            line(Run, &[c('R')], A::Show(P::Picture), "picture", "the picture of the cluster"),
            line(Run, &[k(Esc)], A::Follow, "", "stop, or close the panel"),
            line(Run, &[k(Tab)], A::NextNode, "node", "select the next node"),
            line(Run, &[k(BackTab)], A::PreviousNode, "", "select the previous node"),
            line(Run, &[c('d')], A::Raw, "", "show or hide the raw state"),
            line(Run, &[c('o')], A::Menu(Panes), "open", "open another panel"),
            line(Run, &[c('x'), Key::Control('p')], A::Palette, "all", "find an action by name"),
            line(Run, &[c('O')], A::NextPane, "", "next panel"),
            line(Run, &[c('i')], A::Inspector, "", "panel: small, large, hidden"),
            line(Run, &[c(']')], A::ScrollDown, "", "scroll the panel down"),
            line(Run, &[c('[')], A::ScrollUp, "", "scroll the panel up"),
        ],
    },
    Group {
        heading: "MOVE",
        bindings: &[
            line(Run, &[k(Backspace)], A::PreviousLine, "", "previous line of the story"),
            line(Run, &[k(Down), c('j')], A::NextRow, "", "next row"),
            line(Run, &[k(Up), c('k')], A::PreviousRow, "", "previous row"),
            line(Run, &[k(PageDown)], A::PageForward, "", "next page"),
            line(Run, &[k(PageUp)], A::PageBack, "", "previous page"),
            line(Run, &[k(Home), c('g')], A::First, "", "first event"),
            line(Run, &[k(End), c('G')], A::Last, "", "last event"),
            line(Run, &[c('+'), c('=')], A::Faster, "", "play faster"),
            line(Run, &[c('-')], A::Slower, "", "play slower"),
            digits(Run, &[c('0'), Key::Digit], A::Digit, "", "type a number (see below)"),
        ],
    },
    Group {
        heading: "JUMP",
        bindings: &[
            line(Run, &[c('f')], A::NextFault, "", "next fault"),
            line(Run, &[c('F')], A::PreviousFault, "", "previous fault"),
            line(Run, &[c('v')], A::NextViolation, "", "next broken property"),
            line(Run, &[c('V')], A::PreviousViolation, "", "previous broken property"),
            line(Run, &[c('c')], A::Cause, "", "go to this event's cause"),
            line(Run, &[c('e')], A::Effect, "", "go to its first effect"),
            line(Run, &[c('n')], A::NextOfNode, "", "next event of this node"),
            line(Run, &[c('N')], A::PreviousOfNode, "", "previous event of this node"),
            line(Run, &[c('.')], A::NextAlike, "", "next event of this kind"),
            line(Run, &[c(',')], A::PreviousAlike, "", "previous event of this kind"),
            line(Run, &[c('t')], A::AskTime, "", "go to a time: 1.25, 250ms"),
            line(Run, &[c(':')], A::AskEvent, "", "go to an event: e131, 1.25s"),
            line(Run, &[c('m')], A::Bookmark, "", "set or remove a bookmark"),
            line(Run, &[c('\'')], A::NextBookmark, "", "next bookmark"),
        ],
    },
    Group {
        heading: "SEARCH AND ASK",
        bindings: &[
            line(Run, &[c('/')], A::AskText, "", "search: rule 3 or msg:Vote"),
            line(Run, &[c('s')], A::NextFound, "", "next search result"),
            line(Run, &[c('S')], A::PreviousFound, "", "previous search result"),
            line(Run, &[c('r')], A::AskUntil, "", "run until n2.role = leader"),
            line(Run, &[c('W')], A::AskWhyNot, "", "why not: leader n2, main.py:88"),
            line(Run, &[c('Q')], A::Quiz, "", "quiz: predict what happens"),
        ],
    },
    Group {
        heading: "THE LIST OF EVENTS",
        bindings: &[
            line(Run, &[c('z')], A::Coarser, "", "zoom out: show less detail"),
            line(Run, &[c('Z')], A::Finer, "", "zoom in: show more detail"),
            line(Run, &[c('C')], A::Clocks, "", "show or hide the clocks"),
            line(Run, &[c('L')], A::Lanes, "", "group lanes by partition"),
        ],
    },
    Group {
        heading: "HAPPENED BEFORE",
        bindings: &[
            line(Run, &[c('p')], A::Cone, "", "vector clock; cone of past, future and concurrent events"),
        ],
    },
    Group {
        heading: "UNDO AND SHARE",
        bindings: &[
            line(Run, &[c('u')], A::Undo, "", "undo: previous branch"),
            line(Run, &[c('U')], A::Redo, "", "redo"),
            line(Run, &[c('y')], A::Copy, "", "copy command for this event"),
            line(Run, &[c('E')], A::AskFrame, "", "export frame as text or SVG"),
            line(Run, &[c('T')], A::Theme, "", "change the colours"),
        ],
    },
    Group {
        heading: "AT A QUESTION",
        bindings: &[
            line(Question, &[k(Down), c('j')], A::Next, "select", "select the next answer"),
            line(Question, &[k(Up), c('k')], A::Previous, "select", "select the previous answer"),
            line(Question, &[k(Enter)], A::Enter, "choose", "choose the selected answer"),
            digits(Question, &[Key::Digit], A::Choose, "", "choose by its number"),
            line(Question, &[k(Esc)], A::Close, "skip", "skip the question"),
            line(Question, &[k(Left), c('h'), c('q')], A::Later, "look first", "look first, answer later"),
            line(Question, &[c('b')], A::Menu(Edits), "break", "break it by hand instead"),
            line(Question, &[c('?')], A::Help, "", "this help; the question waits"),
        ],
    },
    Group {
        heading: "BREAK IT BY HAND, after b",
        bindings: &[
            line(Edits, &[c('c')], A::Do(H::Crash), "", "crash the node"),
            line(Edits, &[c('r')], A::Do(H::Restart), "", "restart it"),
            line(Edits, &[c('p')], A::Do(H::Pause), "", "pause it"),
            line(Edits, &[c('P')], A::Do(H::Resume), "", "resume it"),
            line(Edits, &[c('i')], A::Do(H::Isolate), "", "cut all its links"),
            line(Edits, &[c('x')], A::Do(H::Cut), "", "cut the event's link"),
            line(Edits, &[c('X')], A::Pick(Topic::Sides), "", "split into sides"),
            line(Edits, &[c('h')], A::Do(H::Heal), "", "heal: join all sides"),
            line(Edits, &[c('m')], A::Pick(Topic::Message(None)), "", "read or drop a message"),
            line(Edits, &[c('d')], A::Do(H::Drop), "", "drop the message"),
            line(Edits, &[c('l')], A::Do(H::Delay), "", "delay it by 100 ms"),
            line(Edits, &[c('L')], A::Do(H::Deliver), "", "deliver it now"),
            line(Edits, &[c('w')], A::Do(H::Duplicate), "", "duplicate the message"),
            line(Edits, &[c('t')], A::Do(H::Expire), "", "expire its timer now"),
            line(Edits, &[c('v')], A::Do(H::Align), "", "expire all timers"),
            line(Edits, &[c('k')], A::Do(H::ClockBack), "", "set clock 5 s back"),
            line(Edits, &[c('K')], A::Do(H::ClockForward), "", "set clock 5 s ahead"),
            line(Edits, &[c('f')], A::Do(H::ClockFast), "", "run its clock 30% fast"),
            line(Edits, &[c('F')], A::Do(H::DiskFull), "", "fill its disk"),
            line(Edits, &[c('S')], A::Do(H::DiskSlow), "", "slow its disk to 30 ms"),
            line(Edits, &[c('o')], A::Do(H::DiskLoses), "", "repair its disk"),
            line(Edits, &[c('a')], A::Act, "", "act: write, read, .."),
            line(Edits, &[c('O')], A::Pick(Topic::Faults), "", "switch off the script"),
            line(Edits, &[c('g')], A::GoOn, "", "let time go on"),
            digits(Edits, &[c('0'), Key::Digit], A::Branch, "", "go to that branch"),
            line(Edits, &[c('=')], A::Show(P::Compare), "", "compare with parent"),
            line(Edits, &[c('b')], A::Show(P::Branches), "", "the tree of branches"),
            line(Edits, &[c('s')], A::AskFile, "", "save as a scenario"),
            line(Edits, &[c('n')], A::AskName, "", "name this branch"),
            line(Edits, &[c('D')], A::Delete, "", "delete this branch"),
            line(Edits, &[k(Tab)], A::NextNode, "another node", "select the next node"),
            line(Edits, &[k(BackTab)], A::PreviousNode, "", "select the previous node"),
            line(Edits, &[k(Esc), c('q')], A::Close, "close", "do nothing"),
        ],
    },
    Group {
        heading: "MESSAGES IN FLIGHT, after b m",
        bindings: &[
            line(Messages, &[k(Down), c('j'), k(Tab)], A::Next, "select", "select the next message"),
            line(Messages, &[k(Up), c('k')], A::Previous, "select", "select the previous one"),
            line(Messages, &[c('d')], A::Do(H::Drop), "drop", "drop it"),
            line(Messages, &[c('l')], A::Do(H::Delay), "delay 100 ms", "delay it by 100 ms"),
            line(Messages, &[c('w')], A::Do(H::Duplicate), "duplicate", "duplicate it"),
            line(Messages, &[c('L')], A::Do(H::Deliver), "deliver now", "deliver it now"),
            line(Messages, &[k(Esc), c('q')], A::Close, "close", "do nothing"),
        ],
    },
    Group {
        heading: "SIDES, after b X",
        bindings: &[
            line(Sides, &[k(Right), c('l'), k(Tab)], A::NextNode, "select a node", "select the next node"),
            line(Sides, &[k(Left), c('h')], A::PreviousNode, "select a node", "select the previous node"),
            line(Sides, &[k(Down), c('j')], A::Next, "move it", "move it to the next side"),
            line(Sides, &[k(Up), c('k'), c(' ')], A::Previous, "move it", "move it to the side above"),
            line(Sides, &[k(Enter)], A::Enter, "split", "split the network"),
            line(Sides, &[k(Esc), c('q')], A::Close, "cancel", "do nothing"),
        ],
    },
    Group {
        heading: "FAULTS AND REQUESTS, after b O",
        bindings: &[
            line(Faults, &[k(Down), c('j'), k(Tab)], A::Next, "select", "select the next one"),
            line(Faults, &[k(Up), c('k')], A::Previous, "select", "select the previous one"),
            line(Faults, &[k(Enter)], A::Enter, "switch it off", "switch it off"),
            line(Faults, &[k(Esc), c('q')], A::Close, "cancel", "do nothing"),
        ],
    },
    Group {
        heading: "WHO WROTE A FIELD, after d w",
        bindings: &[
            line(Writes, &[k(Down), c('j'), k(Tab)], A::Next, "select", "select the next field or write"),
            line(Writes, &[k(Up), c('k')], A::Previous, "select", "select the previous one"),
            line(Writes, &[k(Enter), c('w')], A::Enter, "choose", "list its writes, or go there"),
            line(Writes, &[k(Esc), c('q')], A::Close, "close", "stay here"),
        ],
    },
    Group {
        heading: "ACT AS A NODE, after b a",
        bindings: &[
            line(Acting, &[k(Down), c('j')], A::Next, "next", "next operation"),
            line(Acting, &[k(Up), c('k')], A::Previous, "", "previous operation"),
            line(Acting, &[k(Enter)], A::Enter, "do it", "do it, or type its value first"),
            digits(Acting, &[Key::Digit], A::Choose, "", "do the one with that number"),
            line(Acting, &[k(Tab)], A::NextNode, "next node", "act as the next node"),
            line(Acting, &[k(BackTab)], A::PreviousNode, "", "act as the previous node"),
            line(Acting, &[c('s')], A::NextServer, "server", "choose the only server to ask"),
            line(Acting, &[c('r')], A::Retries, "retries", "switch retries on or off"),
            line(Acting, &[k(Esc), c('q')], A::Close, "cancel", "do nothing"),
        ],
    },
    Group {
        heading: "WHILE TYPING A VALUE",
        bindings: &[
            line(Value, &[k(Enter)], A::Enter, "do it", "do it; empty: the suggestion"),
            line(Value, &[k(Esc)], A::Close, "back", "back to the list"),
            line(Value, &[k(Backspace)], A::Erase, "", "erase a letter"),
            typing(Value, "type the value"),
        ],
    },
    Group {
        heading: "PANELS, after o",
        bindings: &[
            line(Panes, &[c('e')], A::Show(P::Event), "", "the event and the node"),
            line(Panes, &[c('h')], A::Show(P::Code), "", "the handler's code"),
            line(Panes, &[c('u')], A::Show(P::Rules), "", "the protocol's rules"),
            line(Panes, &[c('r')], A::Show(P::Picture), "", "the picture of the cluster"),
            line(Panes, &[c('c')], A::Show(P::Cluster), "", "the cluster as a table"),
            line(Panes, &[c('k')], A::Show(P::Knowledge), "", "what each node knows"),
            line(Panes, &[c('l')], A::Show(P::Log), "", "the logs as a grid"),
            line(Panes, &[c('m')], A::Show(P::Messages), "", "messages in flight"),
            line(Panes, &[c('o')], A::Show(P::Operations), "", "the clients' operations"),
            line(Panes, &[c('p')], A::Show(P::Promises), "", "the properties"),
            line(Panes, &[c('t')], A::Show(P::Clocks), "", "clocks compared with true time"),
            line(Panes, &[c('s')], A::Show(P::Source), "", "the scenario's text"),
            line(Panes, &[c('x')], A::Show(P::Lesson), "", "the lesson's text"),
            line(Panes, &[c('b')], A::Show(P::Branches), "", "the tree of branches"),
            line(Panes, &[c('=')], A::Show(P::Compare), "", "two branches side by side"),
            line(Panes, &[c('w')], A::Show(P::Why), "", "why this event happened"),
            line(Panes, &[c('n')], A::Show(P::Narration), "", "the current state in sentences"),
            line(Panes, &[c('z')], A::Inspector, "", "enlarge or hide the panel"),
            line(Panes, &[k(Esc), c('q')], A::Close, "close", "change nothing"),
        ],
    },
    Group {
        heading: "IN THE LIST OF ACTIONS",
        bindings: &[
            line(Palette, &[k(Down)], A::Next, "next", "next action"),
            line(Palette, &[k(Up)], A::Previous, "", "previous action"),
            line(Palette, &[k(Enter)], A::Enter, "do it", "do it"),
            line(Palette, &[k(Esc)], A::Close, "cancel", "do nothing"),
            line(Palette, &[k(Backspace)], A::Erase, "", "erase a letter"),
            typing(Palette, "filter the actions"),
        ],
    },
    Group {
        heading: "IN THIS HELP",
        bindings: &[
            line(Help, &[k(Down), c('j'), k(PageDown)], A::ScrollDown, "more", "scroll down"),
            line(Help, &[k(Up), c('k'), k(PageUp)], A::ScrollUp, "", "scroll up"),
            line(Help, &[k(Esc), c('q'), c('?')], A::Close, "close", "close the help"),
        ],
    },
    Group {
        heading: "WHILE TYPING",
        bindings: &[
            line(Prompt, &[k(Enter)], A::Enter, "go", "go there"),
            line(Prompt, &[k(Esc)], A::Close, "cancel", "stay here"),
            line(Prompt, &[k(Tab)], A::Complete, "complete", "complete the text"),
            line(Prompt, &[k(Backspace)], A::Erase, "", "erase a letter"),
            typing(Prompt, "type"),
        ],
    },
    Group {
        heading: "WHILE SEARCHING",
        bindings: &[
            line(Search, &[k(Esc), c('q')], A::Close, "stop", "stop and stay here"),
        ],
    },
    Group {
        heading: "IN THE LIST OF SCENARIOS",
        bindings: &[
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
        ],
    },
    Group {
        heading: "WHILE FILTERING THE LIST",
        bindings: &[
            line(Filter, &[k(Down)], A::Next, "next", "next scenario"),
            line(Filter, &[k(Up)], A::Previous, "", "previous scenario"),
            line(Filter, &[k(Enter)], A::Enter, "open", "open it"),
            line(Filter, &[k(Esc)], A::Close, "show all", "clear the filter"),
            line(Filter, &[k(Backspace)], A::Erase, "", "erase a letter"),
            typing(Filter, "add this letter to the filter"),
        ],
    },
    Group {
        heading: "EVERYWHERE",
        bindings: &[
            line(Anywhere, &[Key::Control('c')], A::Quit, "", "quit"),
            line(Anywhere, &[Key::Control('z')], A::Suspend, "", "suspend; fg resumes"),
        ],
    },
];
