//! Options that were copied from a web page or a PDF, which has turned their hyphens into other dashes.
//!
//! `maelstrom test` gives the node every word that is no option. So `–-nemesis partition` would be a test without faults.

use clap::error::ErrorKind;
use std::ffi::OsString;

/// Returns whether a character looks like a hyphen: those with Unicode's property `Dash`, and a few that programs put in their place.
fn is_typographic_dash(letter: char) -> bool {
    matches!(
        letter,
        '\u{2010}'
            ..='\u{2015}'
                | '\u{2212}'
                | '\u{207b}'
                | '\u{208b}'
                | '\u{2053}'
                | '\u{58a}'
                | '\u{5be}'
                | '\u{1400}'
                | '\u{1806}'
                | '\u{2e17}'
                | '\u{2e1a}'
                | '\u{2e3a}'
                | '\u{2e3b}'
                | '\u{2e40}'
                | '\u{2e5d}'
                | '\u{301c}'
                | '\u{3030}'
                | '\u{30a0}'
                | '\u{fe31}'
                | '\u{fe32}'
                | '\u{fe58}'
                | '\u{fe63}'
                | '\u{ff0d}'
                | '\u{10ead}'
    ) || matches!(
        letter,
        '\u{ad}' | '\u{2d7}' | '\u{2043}' | '\u{2500}' | '\u{2501}' | '\u{2796}' | '\u{30fc}' | '\u{ff70}'
    )
}

/// Returns whether a character cannot be seen, such as a space that does not break. A shell does not split words at it.
fn is_invisible(letter: char) -> bool {
    letter.is_whitespace() || matches!(letter, '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}')
}

/// Returns the option that a word stands for, and its first wrong character; `None` if it is no option, or a correct one.
fn corrected(word: &str) -> Option<(String, char)> {
    let visible = word.trim_start_matches(is_invisible);
    let is_dash = |letter: char| letter == '-' || is_typographic_dash(letter);
    if !visible.starts_with(is_dash) {
        return None;
    }
    let (name, value) = visible.split_at(visible.find('=').unwrap_or(visible.len()));
    let wrong = word.chars().next().filter(|first| is_invisible(*first));
    let wrong = wrong.or_else(|| name.chars().find(|letter| is_typographic_dash(*letter)))?;
    let name = name.trim_start_matches(is_dash).replace(is_typographic_dash, "-");
    // One long dash may stand for two hyphens.
    let hyphens = if name.chars().count() == 1 { "-" } else { "--" };
    Some((format!("{hyphens}{name}{value}"), wrong))
}

/// Refuses a command line of `maelstrom test` that has such an option. Words after `--` are meant for the node.
pub fn refuse_typographic_dashes(arguments: &[OsString]) -> Result<(), clap::Error> {
    let Some(start) = arguments.windows(2).position(|pair| pair == ["maelstrom", "test"]) else { return Ok(()) };
    let mut words = arguments[start..].iter().filter_map(|word| word.to_str()).take_while(|word| *word != "--");
    let Some((word, (option, wrong))) = words.find_map(|word| Some((word, corrected(word)?))) else { return Ok(()) };
    let kind = if is_invisible(wrong) { "an invisible character" } else { "a typographic dash" };
    Err(clap::Error::raw(
        ErrorKind::UnknownArgument,
        format!(
            "expected {option}, found {word} with {kind} (U+{:04X})\n\
             Type the option again. If the word is an argument for the node, put it at the end, after  --\n",
            u32::from(wrong)
        ),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_that_looks_like_an_option_is_corrected() {
        for (word, option) in [
            ("\u{2013}-nemesis", "--nemesis"),
            ("-\u{2013}nemesis", "--nemesis"),
            ("\u{2014}nemesis=partition", "--nemesis=partition"),
            ("\u{2212}\u{2212}rate", "--rate"),
            ("\u{ff0d}\u{ff0d}rate", "--rate"),
            ("\u{2010}w", "-w"),
            ("--node\u{2011}count", "--node-count"),
            ("\u{a0}--nemesis", "--nemesis"),
            (" --nemesis", "--nemesis"),
            ("\u{200b}\u{2015}nemesis", "--nemesis"),
        ] {
            assert_eq!(corrected(word).map(|(option, _)| option).as_deref(), Some(option));
        }
        for word in ["--nemesis", "-w", "", "a\u{2013}b.py", "--bin=a\u{2013}b.py"] {
            assert_eq!(corrected(word), None);
        }
    }
}
