//! Asks questions, and handles the user's answers.

use super::movement::go;
use crate::input::Action;
use crate::model::Model;
use crate::model::mode::{Mode, Panel};
use crate::questions::{OPTIONS_AT_MOST, Score, Standing};

/// Asks the next of the tool's own questions, here or at a later event.
pub fn put_next(model: &mut Model) -> Result<String, String> {
    if model.asking.is_off {
        return Err("questions are off: --no-ask, or ask: false in config.ron".to_owned());
    }
    let cursor = model.cursor;
    let next = model
        .asking
        .own(&model.quiz, model.show.session.as_ref())
        .into_iter()
        .find(|own| own.before > cursor && !model.quiz.has_put(own));
    let Some(next) = next else {
        // Ask a waiting question instead, even if it is the lesson's.
        let Some((_, before)) = model.quiz.waiting() else {
            return Err("no questions from here on; Home, then Q asks from the beginning".to_owned());
        };
        go(model, before.0);
        return Ok(String::new());
    };
    // After the answer, move to the event that shows it. If only the last event shows it, stay at the question.
    let last = model.events() - 1;
    let target = next.shown.filter(|shown| shown.0 < last).unwrap_or(next.before);
    model.quiz.add(next);
    go(model, target.0);
    Ok(String::new())
}

/// Shows the answer and stores the user's score.
pub fn reveal(model: &mut Model, panel: &mut Panel, choice: Option<usize>, sure: Option<u8>) {
    panel.is_revealed = true;
    model.quiz.settle(panel.number, Standing::Answered(choice, sure));
    let by_hand = !model.branches.current().edits.is_empty();
    let score =
        Score::from_answer(model.quiz.get(panel.number), choice, sure).map(|score| Score { by_hand, ..score });
    if let (Some(score), Some(keeps)) = (score, &mut model.asking.keeps)
        && let Err(why) = keeps(score)
    {
        model.notice = Some(format!("the score could not be saved yet: {why}"));
    }
}

/// Handles an action at a question. A question has three stages: the user chooses an option, then a confidence, then sees the answer.
pub fn at_question(model: &mut Model, action: Action, mut panel: Panel) {
    let options = model.quiz.get(panel.number).options.len().min(OPTIONS_AT_MOST);
    match (action, panel.choice) {
        (Action::Choose(_), _) if panel.is_revealed => {}
        (Action::Choose(n), None) if (1..=options).contains(&n) => panel.choice = Some(n - 1),
        (Action::Choose(n), Some(choice)) if (1..=5).contains(&n) => {
            reveal(model, &mut panel, Some(choice), Some(n as u8 * 20));
        }
        (Action::Enter, Some(choice)) if !panel.is_revealed => reveal(model, &mut panel, Some(choice), None),
        (Action::Enter, None) if !panel.is_revealed && options == 0 => reveal(model, &mut panel, None, None),
        (Action::Enter, _) => {
            if !panel.is_revealed {
                model.quiz.settle(panel.number, Standing::Skipped);
            }
            model.mode = Mode::Run;
            model.playing = std::mem::take(&mut model.resumes);
            return go(model, panel.target);
        }
        (Action::Later, _) => {
            model.mode = Mode::Run;
            model.resumes = false;
            if panel.is_revealed {
                go(model, panel.target);
            }
            return;
        }
        _ => {}
    }
    model.mode = Mode::Question(panel);
}
