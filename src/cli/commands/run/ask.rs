//! Questions on the terminal that the user answers before the run shows the outcome.

use crate::error::CliError;
use crate::output::print;
use pessimist_explain::Asked;
use pessimist_trace::{hung, shown};
use std::fmt;
use std::io::Write;

/// A user's answer to a question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    pub answer: String,
    /// The user's confidence in per cent.
    pub sure: Option<u8>,
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.sure {
            Some(sure) => write!(f, "{}, {sure}% sure", self.answer),
            None => f.write_str(&self.answer),
        }
    }
}

/// Asks until the answer is valid; returns `None` if the user skips the question.
pub fn ask(asked: &Asked) -> Result<Option<Answer>, CliError> {
    print(&hung("         ?  ", &shown(&asked.text)).join("\n"))?;
    if !asked.options.is_empty() {
        let numbered = asked.options.iter().enumerate().map(|(place, option)| format!("{} {option}", place + 1));
        print(&hung("            ", &shown(&numbered.collect::<Vec<_>>().join(",  "))).join("\n"))?;
    }
    let said = loop {
        let typed = line("            your answer (Enter skips): ")?;
        if typed.is_empty() {
            return Ok(None);
        }
        match understood(&typed, &asked.options) {
            Some(said) => break said,
            None => print(&format!(
                "            expected a number from 1 to {}, or the words of an answer",
                asked.options.len()
            ))?,
        }
    };
    let sure = match said.sure {
        None => per_cent(&line("            how sure, in per cent (Enter skips): ")?),
        sure => sure,
    };
    Ok(Some(Answer { sure, ..said }))
}

/// Parses an option's number or words, optionally with a confidence: `2`, `n2`, `n2 40`, `n2, 40%`. Without options, accepts any text, and
/// the confidence only with a per cent sign.
fn understood(typed: &str, options: &[String]) -> Option<Answer> {
    if options.is_empty() {
        // A number at the end can belong to the answer, such as a street's, unless it is followed by a per cent sign.
        let split = typed.rsplit_once([' ', ',']).filter(|_| typed.ends_with('%'));
        let sure = split.and_then(|(answer, sure)| Some((answer.trim_end_matches([' ', ',']), per_cent(sure)?)));
        let (answer, sure) = sure.map_or((typed, None), |(answer, sure)| (answer, Some(sure)));
        return Some(Answer { answer: answer.to_owned(), sure });
    }
    let option = |text: &str| {
        let by_words = options.iter().find(|option| option.eq_ignore_ascii_case(text));
        let number = text.parse::<usize>().ok();
        by_words.or_else(|| options.get(number?.checked_sub(1)?)).cloned()
    };
    if let Some(answer) = option(typed) {
        return Some(Answer { answer, sure: None });
    }
    let (answer, sure) = typed.rsplit_once([' ', ','])?;
    Some(Answer { answer: option(answer.trim_end_matches([' ', ',']))?, sure: Some(per_cent(sure)?) })
}

fn per_cent(text: &str) -> Option<u8> {
    text.trim().trim_end_matches('%').trim().parse().ok().filter(|sure| *sure <= 100)
}

fn line(prompt: &str) -> Result<String, CliError> {
    let mut out = std::io::stdout();
    write!(out, "{prompt}")?;
    out.flush()?;
    let mut answer = String::new();
    std::io::stdin().read_line(&mut answer)?;
    Ok(answer.trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_is_one_of_the_options() {
        let options = ["n1", "n2", "n3"].map(str::to_owned);
        let said = |answer: &str, sure| Some(Answer { answer: answer.to_owned(), sure });
        for (typed, expected) in [
            ("2", said("n2", None)),
            ("N2", said("n2", None)),
            ("n2 40", said("n2", Some(40))),
            ("2, 40%", said("n2", Some(40))),
            ("n4", None),
            ("0", None),
            ("4", None),
            ("n2 400", None),
            ("n2 perhaps", None),
            ("n2 n3", None),
        ] {
            assert_eq!(understood(typed, &options), expected, "{typed}");
        }
        assert_eq!(understood("42 of them", &[]), said("42 of them", None));
    }
}
