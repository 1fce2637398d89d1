//! A picture that is no run: lines that scroll, with a hint at their end that a key unfolds.

use crate::input::Action;
use crate::theme::{Role, Theme};
use ratatui::buffer::Buffer;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

/// Parts of a line, each with the role that gives it a colour.
pub type SheetLine = Vec<(Option<Role>, String)>;

/// Returns the lines for a number of columns, with or without the hint.
pub type Layout<'a> = &'a dyn Fn(usize, bool) -> Vec<SheetLine>;

pub struct Sheet<'a> {
    layout: Layout<'a>,
    theme: Theme,
    with_hint: bool,
    lines: Vec<SheetLine>,
    columns: usize,
    /// The number of lines above the footer.
    height: usize,
    /// The index of the first visible line.
    top: usize,
    pub done: bool,
}

impl<'a> Sheet<'a> {
    pub fn new(layout: Layout<'a>, theme: Theme, with_hint: bool) -> Self {
        Sheet { layout, theme, with_hint, lines: Vec::new(), columns: 0, height: 0, top: 0, done: false }
    }

    pub fn update(&mut self, action: Action) {
        match action {
            Action::NextRow => self.top += 1,
            Action::PreviousRow => self.top = self.top.saturating_sub(1),
            Action::PageForward | Action::PlayOrPause => self.top += self.height,
            Action::PageBack => self.top = self.top.saturating_sub(self.height),
            Action::First => self.top = 0,
            Action::Last => self.top = self.lines.len(),
            Action::Help => {
                self.with_hint = !self.with_hint;
                self.lines = (self.layout)(self.columns, self.with_hint);
                self.top = if self.with_hint { self.lines.len() } else { 0 };
            }
            Action::Resize(columns, rows) => {
                (self.columns, self.height) = (columns.into(), rows.saturating_sub(1).into());
                self.lines = (self.layout)(self.columns, self.with_hint);
            }
            Action::Quit | Action::Follow => self.done = true,
            _ => {}
        }
        self.top = self.top.min(self.lines.len().saturating_sub(self.height));
    }

    pub fn draw(&self, buffer: &mut Buffer) {
        let area = buffer.area;
        let Some(footer) = area.height.checked_sub(1) else { return };
        let style = |role: Option<Role>| role.map_or(Style::new(), |role| self.theme.style(role));
        for (y, line) in (0..footer).zip(&self.lines[self.top..]) {
            let line: Line<'_> = line.iter().map(|(role, text)| Span::styled(text.as_str(), style(*role))).collect();
            buffer.set_line(0, y, &line, area.width);
        }
        let scrolling = match self.lines.len().saturating_sub(self.top + self.height) {
            0 if self.top == 0 => String::new(),
            0 => "  Up, Down scroll".to_owned(),
            below => format!("  Up, Down scroll: {below} more below"),
        };
        let keys = format!("{:1$}", format!(" q quit  ? hint{scrolling}"), area.width.into());
        buffer.set_string(0, footer, keys, Style::new().add_modifier(Modifier::REVERSED));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use ratatui::layout::Rect;

    #[test]
    fn a_sheet_scrolls_to_its_end_and_unfolds_the_hint() {
        let layout = |_, with_hint| (0..5 + usize::from(with_hint)).map(|n| vec![(None, n.to_string())]).collect();
        let mut sheet = Sheet::new(&layout, Theme::None, false);
        let steps = [
            (Action::Resize(40, 4), "012"),
            (Action::NextRow, "123"),
            (Action::PageForward, "234"),
            (Action::Help, "345"),
            (Action::PageBack, "012"),
        ];
        for (action, expected) in steps {
            sheet.update(action);
            let mut buffer = Buffer::empty(Rect::new(0, 0, 40, 4));
            sheet.draw(&mut buffer);
            assert_eq!((0..3).map(|y| buffer[(0, y)].symbol()).collect::<String>(), expected, "{action:?}");
        }
        sheet.update(Action::Quit);
        assert!(sheet.done);
    }
}
