//! Asks questions, takes the user's predictions, and shows each answer when the run gets there.

use super::jobs::{self, finish};
use super::movement::go;
use super::with_notice;
use crate::background::{Label, Purpose};
use crate::input::Action;
use crate::model::Model;
use crate::model::mode::{Mode, Panel};
use crate::questions::card::CONFIDENCES;
use crate::questions::{CorrectAnswer, Score, Seeds, Standing, generator};

/// Asks the next of the tool's own questions, here or at a later event. If the runs for an answer were stopped, starts them again instead.
pub fn put_next(model: &mut Model) -> Result<String, String> {
    if model.asking.is_off {
        return Err("questions are off: --no-ask, or ask: false in config.ron".to_owned());
    }
    let is_stopped = |number: &usize| {
        let item = model.quiz.item(*number);
        item.is_revealed && item.seeds.is_some() && model.job(Purpose::Answer(*number)).is_none()
    };
    if let Some(number) = (0..model.quiz.items().len()).find(is_stopped) {
        model.answer = Some(number);
        run_seeds(model, number);
        return Ok(String::new());
    }
    if !model.asking.has_own() {
        jobs::require_idle(model)?;
        let lesson = model.quiz.of_lesson();
        jobs::start_on_run(model, Purpose::Key, Label::new("looking for a question", "events"), move |session| {
            let own = generator::questions(session.trace(), session.knows_time(), &lesson);
            finish(|model| {
                model.asking.set_own(own);
                if model.mode == Mode::Run {
                    with_notice(model, put_next);
                }
            })
        });
        return Ok(String::new());
    }
    let own = model.asking.own(&model.quiz, model.show.session.as_ref());
    let next = own.into_iter().find(|own| own.before > model.cursor && !model.quiz.has_put(own));
    let own = next.as_ref().map(|question| question.before);
    next.into_iter().for_each(|question| model.quiz.add(question));
    // Without one, ask a waiting question instead, even if it is the lesson's.
    let before = own.or(model.quiz.waiting().map(|(_, before)| before));
    go(model, before.ok_or("no questions from here on; Home, then Q asks from the beginning")?.0);
    Ok(String::new())
}

/// Handles an action at a question. The user first chooses an option, and then a confidence.
pub fn at_question(model: &mut Model, action: Action, mut panel: Panel) {
    let options = model.quiz.item(panel.number).question.options.len();
    let rows = if panel.choice.is_some() { CONFIDENCES.len() } else { options.max(1) };
    match (action, panel.choice) {
        (Action::Next, _) => panel.selected = (panel.selected + 1).min(rows - 1),
        (Action::Previous, _) => panel.selected = panel.selected.saturating_sub(1),
        (Action::Enter, None) if options == 0 => return predict(model, &panel, None),
        (Action::Enter, None) => panel = Panel { choice: Some(panel.selected), selected: 0, ..panel },
        (Action::Choose(number), None) if number <= options => {
            panel = Panel { choice: Some(number - 1), selected: 0, ..panel };
        }
        (Action::Enter, Some(_)) => return predict(model, &panel, CONFIDENCES[panel.selected]),
        (Action::Choose(number), Some(_)) if number < rows => return predict(model, &panel, CONFIDENCES[number]),
        (Action::Close, Some(_)) => return predict(model, &panel, None),
        (Action::Close, None) => {
            model.quiz.item_mut(panel.number).standing = Standing::Skipped;
            model.mode = Mode::Run;
            model.playing = std::mem::take(&mut model.resumes);
            return go(model, panel.target);
        }
        // The question keeps waiting if the user changes nothing.
        (Action::Menu(context), _) => {
            model.resumes = false;
            return model.mode = Mode::Menu(context);
        }
        (Action::Later | Action::Help, _) => {
            model.resumes = false;
            return model.mode = if action == Action::Help { Mode::Help { scroll: 0 } } else { Mode::Run };
        }
        _ => {}
    }
    model.mode = Mode::Question(panel);
}

/// Takes the user's prediction. The cursor stays, so that the user sees how the run gets to the answer.
fn predict(model: &mut Model, panel: &Panel, sure: Option<u8>) {
    let item = model.quiz.item_mut(panel.number);
    item.standing = Standing::Answered(panel.choice, sure);
    let said = item.prediction().map_or(String::new(), |said| format!("{said}. "));
    model.mode = Mode::Run;
    model.playing = std::mem::take(&mut model.resumes);
    if !model.playing {
        model.notice = Some(format!("{said}The run will show the answer: Enter goes on."));
    }
    match model.quiz.item(panel.number).seeds {
        Some(_) => run_seeds(model, panel.number),
        None => keep_score(model, panel.number),
    }
}

/// Starts the runs that answer a question about many seeds.
fn run_seeds(model: &mut Model, number: usize) {
    let Some(Seeds { runs, answer }) = model.quiz.item(number).seeds.clone() else { return };
    let label = Label { total: Some(runs.into()), ..Label::new("finding the answer", "runs") };
    jobs::start(model, Purpose::Answer(number), label, move |work| {
        let answer = answer(work);
        finish(move |model| {
            let item = model.quiz.item_mut(number);
            item.seeds = None;
            item.question.answer = answer.map(CorrectAnswer::ManyRuns);
            keep_score(model, number);
        })
    });
}

fn keep_score(model: &mut Model, number: usize) {
    let item = model.quiz.item(number);
    let Standing::Answered(choice, sure) = item.standing else { return };
    let by_hand = !model.branches.current().edits.is_empty();
    let score = Score::from_answer(&item.question, choice, sure).map(|score| Score { by_hand, ..score });
    if let (Some(score), Some(keeps)) = (score, &mut model.asking.keeps)
        && let Err(why) = keeps(score)
    {
        model.notice = Some(format!("the score could not be saved yet: {why}"));
    }
}

/// Shows the next answer, if the cursor has reached its event and no other answer is shown.
pub fn reveal(model: &mut Model) {
    let due = model.quiz.unrevealed(model.last_event()).filter(|(_, due)| *due <= model.cursor);
    if let Some((number, _)) = due.filter(|_| model.answer.is_none() && model.mode == Mode::Run) {
        model.quiz.item_mut(number).is_revealed = true;
        model.answer = Some(number);
        model.playing = false;
        model.notice = None;
    }
}
