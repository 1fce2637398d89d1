//! Questions about a submission: two about a run, and one about the purpose of a statement in its code.

use super::Question;
use crate::grading::clean_build::{Built, Downloads, write};
use crate::grading::exam::What;
use crate::grading::grader::Grader;
use crate::grading::inspection::statements;
use crate::grading::marks::{Marked, Outcome};
use crate::grading::sandbox::run;
use std::fs;
use std::path::Path;
use std::process::Command;

/// Maximum number of statements to remove while looking for one that matters.
const STATEMENTS_TRIED: usize = 3;

impl Grader<'_> {
    /// Returns two questions about a run of the submission, and one about its code.
    pub(in crate::grading) fn questions(&self, submission: &Path, built: &Built, marked: &Marked) -> Vec<Question> {
        let task = self.task(What::Viva, self.draw(&format!("questions to {}", marked.name)));
        let ended = run(Command::new(&built.program).current_dir(&built.folder), &task.line(), self.patience);
        let told = ended.ok().and_then(|ended| task.result(&ended.printed));
        let mut questions: Vec<Question> =
            told.and_then(|told| serde_json::from_value(told).ok()).unwrap_or_default();
        questions.extend(self.question_of_code(submission, built, marked));
        questions
    }

    /// Returns a question about the purpose of one of the student's statements. The answer comes from running the tests without it.
    fn question_of_code(&self, submission: &Path, built: &Built, marked: &Marked) -> Option<Question> {
        if !marked.outcomes.contains(&Outcome::Passed) {
            return None;
        }
        let path = Path::new("src/lib.rs");
        let text = fs::read_to_string(submission.join(path)).ok()?;
        let statements = statements(&text);
        let first = self.draw(&format!("statement of {}", marked.name)) as usize % statements.len().max(1);
        let turns = statements[first..].iter().chain(&statements[..first]);
        let mut nothing = None;
        for lines in turns.take(STATEMENTS_TRIED) {
            let without = text.lines().enumerate().filter(|(place, _)| !lines.contains(&(place + 1)));
            let without: Vec<&str> = without.map(|(_, line)| line).collect();
            write(&built.folder.join(path), &without.join("\n")).ok()?;
            let Ok(program) = self.compile(&built.folder, &self.crate_name(&marked.name), Downloads::Forbidden)
            else {
                continue;
            };
            let changed = Built { folder: built.folder.clone(), program };
            let was_passed = |test: &usize| marked.outcomes.get(*test) == Some(&Outcome::Passed);
            let exam = self.assignment.exam;
            let breaks = (0..exam.len()).filter(was_passed).find_map(|test| {
                let (outcome, _) = self.take(&changed, test, self.patience);
                let (state, found) = outcome.told();
                (outcome != Outcome::Passed).then_some((test, state, found))
            });
            let mut asked = vec![format!("Remove {}:{} from your code:", path.display(), lines.start())];
            asked.extend(
                text.lines().skip(lines.start() - 1).take(lines.end() - lines.start() + 1).map(str::to_owned),
            );
            asked.push("What is this for? Which promise breaks without it, and how?".to_owned());
            match breaks {
                Some((test, state, found)) => {
                    let mut answer = vec![format!("\"{}\": {state}", exam[test].name)];
                    answer.extend(found.lines().take_while(|line| !line.starts_with("NEXT")).map(str::to_owned));
                    return Some(Question { asked, answer });
                }
                None => {
                    let answer = vec!["All tests pass without it. Is it needed?".to_owned()];
                    nothing.get_or_insert(Question { asked, answer });
                }
            }
        }
        nothing
    }
}
