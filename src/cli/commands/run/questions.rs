//! Asks a scenario's questions on the terminal while it prints the story.

use crate::error::CliError;
use crate::output::print;
use crate::prepared_run::PreparedRun;
use pessimist_explain::{Asked, Posed};
use pessimist_report::diagram::Medium;
use pessimist_scenario::RecordedRun;
use pessimist_trace::{hung, shown};
use std::io::Write;

/// Prints the story up to each question, asks it, and continues.
pub fn print_and_ask(
    prepared: &PreparedRun,
    opened: &RecordedRun,
    verbose: bool,
    medium: Medium,
) -> Result<(), CliError> {
    let mut questions = prepared.questions(opened, true);
    let tell = |questions: &[Posed]| {
        let story = prepared.story(opened, verbose, questions, medium);
        (story.questions.clone(), story.lines())
    };
    #[cfg(feature = "tui")]
    let mut writer = pessimist_tui::scores::ScoreWriter::new(
        crate::files::folders::score_file(),
        &prepared.called,
        prepared.variant.as_deref(),
        prepared.scenario.plan.seed,
    );
    let (mut question_lines, mut story) = tell(&questions);
    let mut order: Vec<usize> = (0..questions.len()).collect();
    order.sort_by_key(|&number| question_lines[number].start);
    let mut printed = 0;
    for number in order {
        let asked = &Asked { text: questions[number].text(), ..questions[number].asked.clone() };
        if question_lines[number].start > printed {
            print(&story[printed..question_lines[number].start].join("\n"))?;
        }
        let answer = ask(asked)?;
        if let Some(answer) = answer {
            (questions[number].asked.answered, questions[number].sure) = (Some(answer.answer.clone()), answer.sure);
            #[cfg(feature = "tui")]
            store(&mut writer, !prepared.but.is_empty(), asked, &answer, questions[number].frequency);
        }
        // The prompt has already shown the question.
        (question_lines, story) = tell(&questions);
        printed = question_lines[number].end;
    }
    print(&story[printed..].join("\n"))?;
    #[cfg(feature = "tui")]
    if let Err(unsaved) = writer.finish() {
        crate::output::message!("{unsaved}");
    }
    Ok(())
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Answer {
    answer: String,
    /// The user's confidence in per cent.
    sure: Option<u8>,
}

/// Asks until the answer is valid; returns `None` if the user skips the question.
fn ask(asked: &Asked) -> Result<Option<Answer>, CliError> {
    print(&hung("         ?  ", &shown(&asked.text)).join("\n"))?;
    if !asked.options.is_empty() {
        let numbered = asked.options.iter().enumerate().map(|(index, option)| format!("{} {option}", index + 1));
        let numbered: Vec<String> = numbered.collect();
        let has_phrases = asked.options.iter().any(|option| option.contains(' '));
        for line in if has_phrases { numbered } else { vec![numbered.join(",  ")] } {
            print(&hung("            ", &shown(&line)).join("\n"))?;
        }
    }
    let given = loop {
        let typed = read_line("            your answer (Enter skips): ")?;
        if typed.is_empty() {
            return Ok(None);
        }
        match parse_answer(&typed, &asked.options) {
            Some(given) => break given,
            None => print(&format!(
                "            expected a number from 1 to {}, or the words of an answer",
                asked.options.len()
            ))?,
        }
    };
    let sure = match given.sure {
        None => per_cent(&read_line("            how sure, in per cent (Enter skips): ")?),
        sure => sure,
    };
    Ok(Some(Answer { sure, ..given }))
}

/// Parses an option's number or words, optionally with a confidence: `2`, `n2`, `n2 40`, `n2, 40%`. Without options, accepts any text, and
/// the confidence only with a per cent sign.
fn parse_answer(typed: &str, options: &[String]) -> Option<Answer> {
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

fn read_line(prompt: &str) -> Result<String, CliError> {
    let mut out = std::io::stdout();
    write!(out, "{prompt}")?;
    out.flush()?;
    let mut answer = String::new();
    std::io::stdin().read_line(&mut answer)?;
    Ok(answer.trim().to_owned())
}

/// Stores an answer for `scores`. `truth` is the answer from many runs, if the question is about many runs.
#[cfg(feature = "tui")]
fn store(
    writer: &mut pessimist_tui::scores::ScoreWriter,
    by_hand: bool,
    asked: &Asked,
    given: &Answer,
    truth: Option<pessimist_explain::Frequency>,
) {
    use pessimist_tui::{CorrectAnswer, Question, Score, Topic};
    let is_free = asked.options.is_empty();
    let question = Question {
        topic: Topic::Lesson,
        text: asked.text.clone(),
        options: if is_free { vec![given.answer.clone()] } else { asked.options.clone() },
        answer: asked.answer.clone().map(CorrectAnswer::ThisRun).or(truth.map(CorrectAnswer::ManyRuns)),
        because: String::new(),
        before: asked.before,
        shown: asked.shown,
    };
    let choice = question.options.iter().position(|option| *option == given.answer);
    let Some(score) = Score::from_answer(&question, choice, given.sure) else { return };
    let right =
        if is_free { pessimist_explain::is_same_answer(&given.answer, &score.answer) } else { Some(score.right) };
    if let Some(right) = right {
        // If writing fails, the writer retries later and reports a failure at the end.
        let _ = writer.keep(Score { by_hand, right, ..score });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_is_one_of_the_options() {
        let options = ["n1", "n2", "n3"].map(str::to_owned);
        let given = |answer: &str, sure| Some(Answer { answer: answer.to_owned(), sure });
        for (typed, expected) in [
            ("2", given("n2", None)),
            ("N2", given("n2", None)),
            ("n2 40", given("n2", Some(40))),
            ("2, 40%", given("n2", Some(40))),
            ("n4", None),
            ("0", None),
            ("4", None),
            ("n2 400", None),
            ("n2 perhaps", None),
            ("n2 n3", None),
        ] {
            assert_eq!(parse_answer(typed, &options), expected, "{typed}");
        }
        assert_eq!(parse_answer("42 of them", &[]), given("42 of them", None));
    }
}
