//! Basic drawing: colours, texts cut to their width, boxes, and the replacement of other glyphs by ASCII.

use crate::input::Action;
use crate::pane::{Said, Tone};
use crate::text::{Line, cut, cut_line};
use crate::theme::{Role, Theme};
use pessimist_report::diagram::cells;
use pessimist_trace::width;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::symbols::border;
use ratatui::widgets::{Block, Widget};

/// A buffer to draw on, with or without colours.
pub struct Canvas<'a> {
    buffer: &'a mut Buffer,
    theme: Theme,
    /// The areas that the mouse can press, with their actions. A later one covers an earlier one.
    pub buttons: Vec<(Rect, Action)>,
}

impl<'a> Canvas<'a> {
    pub fn new(buffer: &'a mut Buffer, theme: Theme) -> Self {
        Canvas { buffer, theme, buttons: Vec::new() }
    }

    /// Returns the number of columns and lines.
    pub fn size(&self) -> (u16, u16) {
        (self.buffer.area.width, self.buffer.area.height)
    }

    // Styles. Everything that a colour shows is also shown by a glyph or a word.

    pub fn plain(&self) -> Style {
        Style::new()
    }

    pub fn bold(&self) -> Style {
        Style::new().add_modifier(Modifier::BOLD)
    }

    pub fn reversed(&self) -> Style {
        Style::new().add_modifier(Modifier::REVERSED)
    }

    pub fn faint(&self) -> Style {
        self.theme.style(Role::Faint)
    }

    pub fn good(&self) -> Style {
        self.theme.style(Role::Good)
    }

    pub fn doubtful(&self) -> Style {
        self.theme.style(Role::Doubtful)
    }

    pub fn bad(&self) -> Style {
        self.theme.style(Role::Bad)
    }

    pub fn moving(&self) -> Style {
        self.theme.style(Role::Moving)
    }

    /// Returns the style for events that may have influenced the event at the cursor.
    pub fn past(&self) -> Style {
        self.theme.style(Role::Past)
    }

    /// Returns the style for events that the event at the cursor may influence.
    pub fn future(&self) -> Style {
        self.theme.style(Role::Future)
    }

    /// Returns the style for events concurrent with the event at the cursor.
    pub fn concurrent(&self) -> Style {
        if self.theme == Theme::None { Style::new().add_modifier(Modifier::DIM) } else { self.faint() }
    }

    pub fn toned(&self, tone: Tone) -> Style {
        match tone {
            Tone::Plain => self.plain(),
            Tone::Bold => self.bold(),
            Tone::Faint => self.faint(),
            Tone::Good => self.good(),
            Tone::Doubtful => self.doubtful(),
            Tone::Bad => self.bad(),
            Tone::Moving => self.moving(),
            Tone::Marked => self.reversed(),
            Tone::Alarm => self.bad().patch(self.reversed()),
            Tone::Coloured(colour) => self.theme.of_value(colour),
            Tone::Term(term) => {
                let roles = [Role::Doubtful, Role::Moving, Role::Future, Role::Good];
                self.theme.style(roles[(term % roles.len() as u64) as usize])
            }
        }
    }

    // Drawing.

    /// Writes a text that starts at a column, cut with an ellipsis if it is wider than `room`. Returns the column after it.
    pub fn text(&mut self, x: u16, y: u16, room: u16, text: &str, style: Style) -> u16 {
        let (width, height) = self.size();
        if x >= width || y >= height {
            return x;
        }
        let room = usize::from(room.min(width - x));
        self.buffer.set_stringn(x, y, cut(text, room), room, style).0
    }

    /// Writes a line that starts at a column, cut with an ellipsis if it is wider than `room`.
    pub fn line(&mut self, x: u16, y: u16, room: u16, line: &[Said]) {
        let mut next = x;
        for (text, tone) in cut_line(line, usize::from(room)) {
            next = self.text(next, y, (x + room).saturating_sub(next), &text, self.toned(tone));
        }
    }

    /// Writes as many lines as fit into an area.
    pub fn lines(&mut self, area: Rect, lines: &[Line]) {
        for (y, line) in (area.y..area.bottom()).zip(lines) {
            self.line(area.x, y, area.width, line);
        }
    }

    /// Writes a text that ends before a column.
    pub fn text_right(&mut self, end: u16, y: u16, text: &str, style: Style) {
        let x = end.saturating_sub(width(text) as u16);
        self.text(x, y, end - x, text, style);
    }

    pub fn put(&mut self, x: u16, y: u16, glyph: char, style: Style) {
        if let Some(cell) = self.buffer.cell_mut((x, y)) {
            cell.reset();
            cell.set_char(glyph).set_style(style);
        }
    }

    /// Writes a glyph into a cell if the cell is still empty.
    pub fn put_under(&mut self, x: u16, y: u16, glyph: char, style: Style) {
        if self.buffer.cell((x, y)).is_some_and(|cell| cell.symbol() == " ") {
            self.put(x, y, glyph, style);
        }
    }

    pub fn fill(&mut self, area: Rect, glyph: char, style: Style) {
        area.positions().for_each(|cell| self.put(cell.x, cell.y, glyph, style));
    }

    /// Changes the style of an area and keeps its text.
    pub fn restyle(&mut self, area: Rect, style: Style) {
        let area = area.intersection(self.buffer.area);
        self.buffer.set_style(area, style);
    }

    pub fn frame(&mut self, area: Rect, edges: border::Set, style: Style) {
        Block::bordered().border_set(edges).border_style(style).render(area, self.buffer);
    }

    /// Draws an empty box with a title just above the last line; returns the area inside it.
    pub fn panel(&mut self, (width, height): (u16, u16), title: &str) -> Rect {
        let (columns, lines) = self.size();
        let (width, height) = (width.min(columns), height.min(lines - 1));
        let area = Rect::new((columns - width) / 2, lines - 1 - height, width, height);
        self.fill(area, ' ', self.plain());
        self.frame(area, border::ROUNDED, self.plain());
        self.text(area.left() + 2, area.top(), width.saturating_sub(4), &format!(" {title} "), self.bold());
        Rect::new(area.left() + 2, area.top() + 1, width.saturating_sub(4), height.saturating_sub(2))
    }
}

/// Replaces every glyph that is not ASCII.
pub fn to_ascii(buffer: &mut Buffer) {
    for cell in &mut buffer.content {
        if !cell.symbol().is_ascii() {
            let glyph =
                cell.symbol().chars().next().map_or('?', |glyph| cells::ascii(glyph).unwrap_or_else(|| ascii(glyph)));
            cell.set_char(glyph);
        }
    }
}

/// Returns a glyph that is no sign of the diagram in ASCII.
fn ascii(glyph: char) -> char {
    match glyph {
        '╌' | '−' => '-',
        '∥' => '|',
        '╔' | '╗' | '╝' | '╚' => '+',
        '↗' | '↘' | '→' | '⇒' | '›' | '»' => '>',
        '↖' | '↙' | '←' | '⇐' | '‹' => '<',
        '↑' | '▲' => '^',
        '↓' | '▼' => 'v',
        '∘' => 'o',
        '★' => '*',
        '◆' => 'C',
        '═' | '━' => '=',
        '·' | '⠀'..='⣿' => '.',
        '±' => '~',
        '↵' => '/',
        '✖' => 'X',
        '✗' => 'x',
        '✓' => '+',
        '↻' => 'R',
        '⇉' => '&',
        '█' => '_',
        _ => '?',
    }
}
