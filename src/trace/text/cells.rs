//! Text widths in terminal cells. A character can take no cell (an accent), one, or two (Chinese, emoji). All layouts use this module.

use std::fmt;
use unicode_width::UnicodeWidthStr;

/// The character that joins others to one emoji. No text is cut after it.
const JOINER: char = '\u{200d}';

/// Returns the number of cells that a text takes in a terminal.
pub fn width(text: &str) -> usize {
    if text.is_ascii() { text.len() } else { text.width() }
}

/// A text that a format string pads by cells: `{:<8}` alone counts characters.
pub struct Cells<'a>(pub &'a str);

impl fmt::Display for Cells<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let gap = f.width().unwrap_or(0).saturating_sub(width(self.0));
        match f.align() {
            Some(fmt::Alignment::Right) => write!(f, "{:gap$}{}", "", self.0),
            _ => write!(f, "{}{:gap$}", self.0, ""),
        }
    }
}

/// Returns the length in bytes of the longest prefix of a text that fits into `cells`. An accent stays with its letter.
pub fn fitting(text: &str, cells: usize) -> usize {
    if text.is_ascii() {
        return text.len().min(cells);
    }
    let (mut fits, mut last) = (0, JOINER);
    for (offset, letter) in text.char_indices() {
        // A character without a cell belongs to the one before it.
        let joins = offset == 0 || last == JOINER || width(letter.encode_utf8(&mut [0; 4])) == 0;
        if !joins {
            if width(&text[..offset]) > cells {
                return fits;
            }
            fits = offset;
        }
        last = letter;
    }
    if width(text) <= cells { text.len() } else { fits }
}

/// Cuts a text to at most `cells`, and puts `mark` at its end if something is missing.
pub fn cut(text: &str, cells: usize, mark: &str) -> String {
    if width(text) <= cells {
        return text.to_owned();
    }
    let mark = &mark[..fitting(mark, cells)];
    format!("{}{mark}", &text[..fitting(text, cells - width(mark))])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn widths_match_those_of_terminals() {
        for (text, cells) in [("líder", 5), ("li\u{301}der", 5), ("领导", 4), ("Кто", 3), ("👩‍🚀", 2), ("“x”", 3)]
        {
            assert_eq!(width(text), cells, "{text}");
        }
        assert_eq!(format!("{:<6}|{:>3}|{:2}", Cells("领导"), Cells("é"), Cells("abc")), "领导  |  é|abc");
    }

    #[test]
    fn texts_are_cut_between_characters() {
        for (text, cells, begins) in [
            ("abc", 2, "ab"),
            ("abc", 9, "abc"),
            ("领导者", 5, "领导"),
            ("领导者", 1, ""),
            ("li\u{301}der", 2, "li\u{301}"),
            ("a👩‍🚀b", 2, "a"),
            ("a👩‍🚀b", 3, "a👩‍🚀"),
        ] {
            assert_eq!(&text[..fitting(text, cells)], begins, "{text} in {cells}");
        }
        assert_eq!((cut("领导者", 5, "…"), cut("abcdef", 5, "...")), ("领导…".to_owned(), "ab...".to_owned()));
    }
}
