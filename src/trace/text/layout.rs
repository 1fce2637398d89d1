//! The layout of lines with 80 columns.
//!
//! Widths are measured in terminal cells. A character can take no cell (an accent), one, or two (Chinese, emoji).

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
    // Only the beginning is examined, because callers cut a long word into many lines.
    if text.as_bytes()[..text.len().min(cells.saturating_add(1))].is_ascii() {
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

/// Returns whether a text fits into `cells`, without measuring all of a long one.
pub fn fits(text: &str, cells: usize) -> bool {
    const SHORT: usize = 256;
    if text.len() <= SHORT { width(text) <= cells } else { fitting(text, cells) == text.len() }
}

/// Cuts a text to at most `cells`, and puts `mark` at its end if something is missing.
pub fn cut(text: &str, cells: usize, mark: &str) -> String {
    if fits(text, cells) {
        return text.to_owned();
    }
    let mark = &mark[..fitting(mark, cells)];
    format!("{}{mark}", &text[..fitting(text, cells - width(mark))])
}

/// A space at which no line breaks.
pub const GLUE: char = '\u{1f}';

/// Maximum width of a line.
pub const COLUMNS: usize = 80;
/// The column at which event numbers and counts of events end.
const RIGHT: usize = COLUMNS;
/// The width that all lines of a text leave free below its tag: that of `e1234` and two spaces.
const TAG_COLUMN: usize = 7;
/// The width of the widest character in cells, which is the minimum room on a line.
const WIDEST_LETTER: usize = 2;
/// Minimum width of the text next to a tag.
const TEXT_LEAST: usize = 20;

/// Wraps text after a head. The tag ends at the right of the first line, or is printed below the text if it is too wide.
pub fn tagged(head: &str, text: &str, tag: &str) -> Vec<String> {
    let (indent, tag_width) = (width(head), width(tag));
    if !tag.is_empty() && indent + tag_width + TEXT_LEAST > RIGHT {
        let mut lines = tagged(head, text, "");
        lines.extend(tagged(&" ".repeat(indent), tag, ""));
        return lines;
    }
    let rest = if tag.is_empty() { COLUMNS } else { RIGHT - TAG_COLUMN };
    let room = if tag.is_empty() { COLUMNS } else { rest.min(RIGHT - tag_width - 2) };
    let mut lines = Vec::new();
    for (index, part) in wrap(text, room.saturating_sub(indent), rest.saturating_sub(indent)).iter().enumerate() {
        let start = if index == 0 { head.to_owned() } else { " ".repeat(indent) };
        let mut line = format!("{start}{part}");
        if index == 0 && !tag.is_empty() {
            line = format!("{:<1$}{tag}", Cells(&line), RIGHT - tag_width);
        }
        lines.push(line.replace(GLUE, " ").trim_end().to_owned());
    }
    lines
}

/// Returns a text that breaks only after commas and semicolons. This keeps the parts of a list whole.
pub fn glued(text: &str) -> String {
    let mut last = ' ';
    let glue = |letter| {
        let kept = if letter == ' ' && !matches!(last, ',' | ';') { GLUE } else { letter };
        last = letter;
        kept
    };
    text.chars().map(glue).collect()
}

/// Replaces the spaces in each vector by `glue`, so that it does not break, unless that makes a word of more than `letters`.
pub fn glue_vectors(text: &str, glue: char, letters: usize) -> String {
    // Each part but the last ends with a closing bracket, so a vector is the end of a part.
    let glue_end = |part: &str| match part.rsplit_once('[') {
        Some((start, items)) if is_vector(items) => format!("{start}[{}", items.replace(' ', &glue.to_string())),
        _ => part.to_owned(),
    };
    let glued: String = text.split_inclusive(']').map(glue_end).collect();

    let fitting = |word: &str| if width(word) <= letters { word.to_owned() } else { word.replace(glue, " ") };
    glued.split(' ').map(fitting).collect::<Vec<_>>().join(" ")
}

/// Returns whether the text after an opening bracket is a vector, such as `1 0 2]` or `a:1 b:2]`. A list of words may break like prose.
fn is_vector(items: &str) -> bool {
    items.ends_with(']') && items.split(' ').all(|item| item.contains(|letter: char| letter.is_ascii_digit()))
}

/// Wraps text to the right of a head. Later lines are indented to the same column.
pub fn hung(head: &str, text: &str) -> Vec<String> {
    let room = COLUMNS - width(head);
    let start = |index| if index == 0 { head.to_owned() } else { " ".repeat(width(head)) };
    let parts = wrap(text, room, room);
    parts.iter().enumerate().map(|(index, part)| format!("{}{}", start(index), part.replace(GLUE, " "))).collect()
}

/// Like [`hung`], for a text with commands or values from a file. It keeps double spaces, and never cuts a word.
pub fn hung_as_written(head: &str, text: &str) -> Vec<String> {
    let room = COLUMNS.saturating_sub(width(head));
    let start = |index| if index == 0 { head.to_owned() } else { " ".repeat(width(head)) };
    let parts = break_lines(text, room, room, Spelling::AsWritten);
    parts.iter().enumerate().map(|(index, part)| start(index) + part).collect()
}

/// Breaks text at spaces, and between letters that take two cells, so that the first line takes at most `first` cells and
/// each other at most `rest`.
pub fn wrap(text: &str, first: usize, rest: usize) -> Vec<String> {
    break_lines(text, first, rest, Spelling::Free)
}

/// Like [`wrap`], for a text that the user may copy from. It keeps line breaks and the double spaces around a command, and never cuts a
/// word, which may be a path.
pub fn wrap_as_written(text: &str, cells: usize) -> String {
    let mut lines = Vec::new();
    for paragraph in text.lines() {
        lines.extend(break_lines(paragraph, cells, cells, Spelling::AsWritten));
    }
    lines.iter().map(|line| line.trim_end_matches(' ')).collect::<Vec<_>>().join("\n")
}

/// Whether wrapping may join spaces and cut words.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Spelling {
    Free,
    AsWritten,
}

fn break_lines(text: &str, first: usize, rest: usize, spelling: Spelling) -> Vec<String> {
    let is_kept = spelling == Spelling::AsWritten;
    let mut lines = vec![String::new()];
    let mut room = first.max(WIDEST_LETTER);
    for word in text.split(' ').filter(|word| is_kept || !word.is_empty()) {
        let mut word = word;
        loop {
            let line = lines.last_mut().expect("there is always a line");
            let gap = usize::from(!line.is_empty());
            let left = room.saturating_sub(width(line) + gap);
            if fits(word, left) || is_kept && line.is_empty() {
                line.push_str(&" ".repeat(gap));
                line.push_str(word);
                break;
            }
            // A word that is longer than a line is cut. A word in a script without spaces can be cut anywhere.
            let first = word.chars().next().map_or(0, char::len_utf8);
            let fits = if line.is_empty() { fitting(word, left).max(first) } else { unspaced(word, left) };
            if fits > 0 && !is_kept {
                let (head, tail) = word.split_at(fits);
                line.push_str(&" ".repeat(gap));
                line.push_str(head);
                word = tail;
            }
            lines.push(String::new());
            room = rest.max(WIDEST_LETTER);
        }
    }
    lines
}

/// Returns how many bytes of a word fit on a line with `cells` left. This is 0 unless the characters on both sides of the cut take
/// two cells, as in scripts without spaces. No line begins with closing punctuation.
fn unspaced(word: &str, cells: usize) -> usize {
    let is_wide = |letter: Option<char>| letter.is_some_and(|letter| width(letter.encode_utf8(&mut [0; 4])) == 2);
    let closes = |letter: Option<char>| letter.is_some_and(|letter| "，。、；：？！）】」』》".contains(letter));
    let mut fits = fitting(word, cells);
    while fits > 0 && closes(word[fits..].chars().next()) {
        fits -= word[..fits].chars().next_back().map_or(0, char::len_utf8);
    }
    let is_free = is_wide(word[..fits].chars().next_back()) && is_wide(word[fits..].chars().next());
    if is_free { fits } else { 0 }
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

    #[test]
    fn line_widths_are_measured_in_terminal_cells() {
        for text in [
            "¿Quién será el líder después del silencio de todos los demás servidores?",
            "Кто станет лидером, когда остальные замолчат и никто не ответит клиенту?",
            "领导者沉默以后，谁会成为下一个领导者？没有人知道答案，因为超时是随机的。",
            "من سيكون القائد بعد أن يصمت القائد الحالي ولا يجيب أحد؟",
            "Who leads? 👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀👩‍🚀",
            "Antidisestablishmentarianism-and-whatever-else-has-no-space-at-all-in-it",
        ] {
            let lines = wrap(text, 30, 24);
            let fits = |(index, line): (usize, &String)| width(line) <= if index == 0 { 30 } else { 24 };
            assert!(lines.iter().enumerate().all(fits), "{lines:?}");
            let letters = |text: &str| text.replace(' ', "");
            assert_eq!(letters(&lines.concat()), letters(text));
            let tagged = tagged("  0.100  !  ", text, "领导 e12");
            assert!(width(&tagged[0]) == RIGHT && tagged[0].ends_with(" 领导 e12"), "{tagged:?}");
        }
    }

    #[test]
    fn a_text_to_copy_from_keeps_its_spaces_and_its_words() {
        let text = "add  until: 1s  to\n\nthe file /a/very/long/path.ron now";
        assert_eq!(wrap_as_written(text, 15), "add  until: 1s\nto\n\nthe file\n/a/very/long/path.ron\nnow");
    }

    #[test]
    fn cyrillic_after_a_head_fills_the_line() {
        let lines = hung_as_written("NOTE  ", &["ключ"; 16].join(" "));
        assert_eq!((width(&lines[0]), lines[1].as_str()), (COLUMNS, "      ключ"));
    }

    /// If the rest of the word were measured for each line, this would take hours.
    #[test]
    fn a_long_word_is_wrapped_in_linear_time() {
        assert_eq!(wrap(&"é".repeat(200_000), 4, 4).concat().len(), 400_000);
    }

    /// A long answer of the user leaves no room next to the question.
    #[test]
    fn a_tag_that_is_too_wide_is_printed_below() {
        let lines = tagged("  ?  ", "Why?", &"because of this and that ".repeat(5));
        assert!(lines[0].ends_with("?  Why?") && lines.len() == 3, "{lines:?}");
        assert!(lines.iter().all(|line| width(line) <= COLUMNS), "{lines:?}");
    }
}
