//! Escapes text for XML, HTML and Markdown, so that names and values of users stay text.

use crate::words::plain;

/// Escapes text for XML and HTML: for elements, and for attributes in double quotes. Leaves out characters that XML does not allow, such as
/// control characters.
pub fn escape_xml(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            '\n' | '\t' => escaped.push(letter),
            '\u{fffe}' | '\u{ffff}' => {}
            _ if letter.is_control() => {}
            _ => escaped.push(letter),
        }
    }
    escaped
}

/// Escapes text for a line or a table cell of Markdown. Line breaks become spaces.
pub fn escape_markdown(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for (index, letter) in plain(text).chars().enumerate() {
        let is_mark = matches!(letter, '\\' | '`' | '*' | '_' | '[' | ']' | '<' | '>' | '|' | '#' | '&' | '~' | '$');
        // At the start of a line, these begin a list.
        if is_mark || (index == 0 && matches!(letter, '-' | '+')) {
            escaped.push('\\');
        }
        escaped.push(letter);
    }
    escaped
}

/// Returns a Markdown block that keeps the lines and columns of a text. Its fence is longer than every row of backticks in the text.
pub fn markdown_block(text: &str) -> String {
    let text = text.lines().map(plain).collect::<Vec<_>>().join("\n");
    let longest = text.split(|letter| letter != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat((longest + 1).max(3));
    format!("{fence}text\n{text}\n{fence}\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn xml_contains_no_markup_and_no_forbidden_characters() {
        assert_eq!(
            escape_xml("<a href=\"x\">&\u{1b}[1m\0\u{ffff}\r\n\té"),
            "&lt;a href=&quot;x&quot;&gt;&amp;[1m\n\té"
        );
    }

    #[test]
    fn markdown_shows_text_as_it_is() {
        assert_eq!(escape_markdown("a|b\n# <i> `c`"), r"a\|b \# \<i\> \`c\`");
        assert_eq!(escape_markdown("- a - b"), r"\- a - b");
        assert_eq!(markdown_block("a ``` b"), "````text\na ``` b\n````\n");
    }
}
