//! Collects the oral exam questions for a submission: those about its run, and one about its code.

use super::gradebook::{Marked, Outcome};
use super::grader::{Examinee, Grader, MainFile};
use pessimist_course::exam::What;
use pessimist_course::exam::oral_exam::Question;

/// Maximum number of statements to remove while looking for one that matters.
const STATEMENTS_TRIED: usize = 3;

impl Grader<'_> {
    /// Returns two questions about a run of the submission, and one about its code.
    pub(crate) fn questions(&self, built: &dyn Examinee, marked: &Marked) -> Vec<Question> {
        let task = self.task(What::Viva, self.draw(&format!("questions to {}", marked.name)));
        let ended = built.run(&task, built.patience());
        let result = ended.ok().and_then(|ended| task.result(&ended.printed));
        let mut questions: Vec<Question> =
            result.and_then(|result| serde_json::from_value(result).ok()).unwrap_or_default();
        questions.extend(self.about_code(built, marked));
        questions
    }

    /// Returns a question about the purpose of one of the student's statements. The answer comes from running the tests without it.
    fn about_code(&self, built: &dyn Examinee, marked: &Marked) -> Option<Question> {
        if !marked.outcomes.contains(&Outcome::Passed) {
            return None;
        }
        let main = built.main_file()?;
        let MainFile { path, text, statements } = &main;
        let first = self.draw(&format!("statement of {}", marked.name)) as usize % statements.len().max(1);
        let turns = statements[first..].iter().chain(&statements[..first]);
        let mut nothing = None;
        for lines in turns.take(STATEMENTS_TRIED) {
            let Some(changed) = built.without(&main, lines) else { continue };
            let was_passed = |test: &usize| marked.outcomes.get(*test) == Some(&Outcome::Passed);
            let exam = self.assignment.exam;
            let breaks = (0..exam.len()).filter(was_passed).find_map(|test| {
                let result = self.take(&*changed, test, built.patience());
                let (state, found) = result.outcome.describe();
                (result.outcome != Outcome::Passed).then(|| (test, state, result.without_next.unwrap_or(found)))
            });
            let mut asked = vec![format!("Remove {path}:{} from your code:", lines.start())];
            asked.extend(
                text.lines().skip(lines.start() - 1).take(lines.end() - lines.start() + 1).map(str::to_owned),
            );
            asked.push("What is this for? Which property breaks without it, and how?".to_owned());
            match breaks {
                Some((test, state, found)) => {
                    let mut answer = vec![format!("\"{}\": {state}", exam[test].name)];
                    answer.extend(found.lines().map(str::to_owned));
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
