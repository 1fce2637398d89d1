//! Writes a line as text, with the escape sequences for its colours if they are wanted.

use super::{Ink, Line};
use anstyle::{AnsiColor, Style};

/// The colours that tell values and operations apart. Red, yellow and green have their own meanings.
const PALETTE: [AnsiColor; 5] =
    [AnsiColor::Cyan, AnsiColor::Magenta, AnsiColor::Blue, AnsiColor::BrightMagenta, AnsiColor::BrightCyan];

impl Line {
    pub fn text(&self, has_colour: bool) -> String {
        let last = self.parts.iter().rposition(|(text, _)| !text.trim().is_empty()).unwrap_or(0);
        let part = |(index, (text, ink)): (usize, &(String, Ink))| {
            let text = if index == last { text.trim_end() } else { text };
            let style = if has_colour && !text.trim().is_empty() { ink.style() } else { Style::new() };
            format!("{style}{text}{style:#}")
        };
        self.parts.iter().take(last + 1).enumerate().map(part).collect()
    }
}

impl Ink {
    fn style(self) -> Style {
        match self {
            Ink::Plain => Style::new(),
            Ink::Faint => Style::new().dimmed(),
            Ink::Bold => Style::new().bold(),
            Ink::Fault => AnsiColor::Yellow.on_default(),
            Ink::Repair => AnsiColor::Green.on_default(),
            Ink::Blamed | Ink::Alarm => AnsiColor::Red.on_default().bold(),
            Ink::Coloured(colour) => {
                colour.index().checked_sub(1).map_or(Style::new(), |nth| PALETTE[nth].on_default())
            }
        }
    }
}
