//! Asks a scenario's questions on the terminal while it prints the story.

use crate::commands::run::answers::Answers;
use crate::commands::run::ask::ask;
use crate::error::CliError;
use crate::output::print;
use crate::prepared_run::PreparedRun;
use pessimist_scenario::RecordedRun;

impl PreparedRun {
    /// Prints the story up to each question, asks it, and continues.
    pub fn tell_and_ask(&self, opened: &RecordedRun, verbose: bool) -> Result<(), CliError> {
        let questions = self.questions(opened, &[]);
        let mut answered = vec![String::new(); questions.len()];
        let mut keeper = Answers::new(self);
        let (mut story, mut places) = self.story_asking(opened, verbose, &answered);
        let mut order: Vec<usize> = (0..questions.len()).collect();
        order.sort_by_key(|&number| places[number].start);
        let mut printed = 0;
        for number in order {
            let asked = &questions[number];
            if places[number].start > printed {
                print(&story[printed..places[number].start].join("\n"))?;
            }
            let said = ask(asked)?;
            let truth = self.judged(&self.scenario.questions[opened.session.moments()[number].question]);
            if let Some(truth) = &truth {
                print(&format!("         ?  {truth}. What follows is this one run."))?;
            }
            if let Some(said) = said {
                answered[number] = said.to_string();
                keeper.keep(asked, &said, truth);
            }
            // The prompt has already shown the question.
            (story, places) = self.story_asking(opened, verbose, &answered);
            printed = places[number].end;
        }
        print(&story[printed..].join("\n"))?;
        keeper.finish();
        Ok(())
    }
}
