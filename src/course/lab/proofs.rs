//! The checks of an assignment in which the student writes the conditions of a proof. The scenario's field `prove` has the promise.

use super::{Finding, Lab, cannot_be_run};
use crate::assignments::Assignment;
use crate::programs::files::read_text;
use pessimist_condition::{Condition, Problem};
use pessimist_explore::proof::{Failure, Prover, Refusal, Verdict};
use pessimist_scenario::{Scenario, conditions_in};

/// The file with the student's conditions in a crate.
pub const CONDITIONS: &str = "src/invariant.txt";
/// The file with the student's conditions if the protocol is not in Rust.
pub const PROGRAM_CONDITIONS: &str = "invariant.txt";

/// Maximum number of states to search for a run that breaks a condition. Our choice: more than a public scenario has.
const MOST_STATES: usize = 5000;

/// Returns the first text of [`CONDITIONS`], or `None` if the assignment is not about a proof.
pub fn first_conditions(assignment: &Assignment) -> Option<String> {
    let (name, text) = assignment.scenarios.first()?;
    let scenario = Scenario::parse(name, text, None).ok()?;
    let promise = scenario.invariant().first()?.text();
    Some(format!("# The property.\n{promise}\n\n# Your conditions, one on a line.\n"))
}

/// A condition, and its line in the student's file; the scenario's promise has none.
type PlacedCondition = (Option<usize>, Condition);

impl Lab {
    /// Checks that the conditions in `src/invariant.txt` say more than a scenario's promise, and hold in every state that can happen.
    pub fn check_conditions(&self, file: &str) -> Result<(), Box<Finding>> {
        self.judge_conditions(file, false)
    }

    /// Checks that the conditions in `src/invariant.txt` and a scenario's promise together are an inductive invariant.
    pub fn prove(&self, file: &str) -> Result<(), Box<Finding>> {
        self.judge_conditions(file, true)
    }

    /// Returns whether a scenario has a promise to prove.
    pub(crate) fn has_promise(&self, file: &str) -> bool {
        self.load(file, None).is_ok_and(|scenario| !scenario.invariant().is_empty())
    }

    fn conditions_file(&self) -> &'static str {
        if self.program.is_some() { PROGRAM_CONDITIONS } else { CONDITIONS }
    }

    fn judge_conditions(&self, file: &str, needs_proof: bool) -> Result<(), Box<Finding>> {
        let scenario = self.load(file, None)?;
        let (runner, conditions) = (self.prepare(&scenario)?, self.conditions(&scenario)?);
        let finding = |headline: &str, details| Err(self.about_proof(file, &scenario, headline, details));
        if !needs_proof && conditions.iter().all(|(line, _)| line.is_none()) {
            return finding(
                "there is no condition besides the property",
                vec![format!("Add one to {}.", self.conditions_file())],
            );
        }
        let formulas: Vec<Condition> = conditions.iter().map(|(_, formula)| formula.clone()).collect();
        let judged = self.within(file, || {
            let mut prover = Prover::new(&scenario, runner.as_ref(), MOST_STATES)?;
            Ok((prover.prove(&formulas)?, prover.effort().is_complete))
        })?;
        let (verdict, is_complete) = judged.map_err(|refusal| match refusal {
            Refusal::Condition(index, problem) => self.mistake(conditions[index].0, formulas[index].text(), &problem),
            Refusal::Scenario(why) => cannot_be_run(file, &why),
            Refusal::Flaw(flaw) => cannot_be_run(file, &flaw.words(&scenario.plan.cluster)),
        })?;
        match verdict {
            Verdict::Proved => Ok(()),
            Verdict::False(refutation) => {
                let mut finding = self.about_proof(
                    file,
                    &scenario,
                    "a condition is false",
                    self.broken(&conditions, &refutation.failure),
                );
                finding.told = "A real run that breaks it".to_owned();
                finding.story = refutation.steps.into_iter().map(|step| step.words).collect();
                Err(finding)
            }
            _ if !needs_proof && is_complete => Ok(()),
            Verdict::NotInductive(counterexample) => {
                let step =
                    format!("They allow a state in which this step breaks one: {}.", counterexample.step.words);
                let advice = "The command below shows the state. Say in a condition why it cannot happen.".to_owned();
                let details = [vec![step], self.broken(&conditions, &counterexample.failure), vec![advice]].concat();
                finding("the conditions are not inductive", details)
            }
            Verdict::Undecided(_) => finding(
                "the proof is undecided",
                vec!["The prover has reached a limit. Simplify the conditions.".to_owned()],
            ),
        }
    }

    /// Returns the scenario's promise, and then the student's other conditions.
    fn conditions(&self, scenario: &Scenario) -> Result<Vec<PlacedCondition>, Box<Finding>> {
        let text = read_text(&self.folder.join(self.conditions_file()));
        let text = text.map_err(|error| cannot_be_run(self.conditions_file(), &error.to_string()))?;
        let promises = scenario.invariant();
        let mut conditions: Vec<PlacedCondition> = promises.iter().map(|promise| (None, promise.clone())).collect();
        for (line, text) in conditions_in(&text) {
            if promises.iter().all(|promise| promise.text() != text) {
                let formula = Condition::parse_for_proof(&text, &scenario.plan.cluster);
                conditions.push((Some(line), formula.map_err(|problem| self.mistake(Some(line), &text, &problem))?));
            }
        }
        Ok(conditions)
    }

    /// Returns a finding with the command that shows it. For a hidden scenario, the first step is to save it.
    fn about_proof(&self, file: &str, scenario: &Scenario, headline: &str, details: Vec<String>) -> Box<Finding> {
        const COPY: &str = "larger.ron";
        let prove = |file| self.command("prove", file, &format!(" --file {}", self.conditions_file()));
        let (run, next) = if self.is_known(file) {
            (file.to_owned(), vec![prove(file)])
        } else {
            let neighbour = self.program.as_deref().unwrap_or("Cargo.toml");
            let save = format!("save this scenario as {COPY}, next to {neighbour}:\n\n{}", scenario.tree.pretty());
            (String::new(), vec![save, prove(COPY)])
        };
        Box::new(Finding { run, headline: headline.to_owned(), details, next, ..Finding::default() })
    }

    fn place(&self, line: Option<usize>) -> String {
        line.map_or_else(|| "the property".to_owned(), |line| format!("{}:{line}", self.conditions_file()))
    }

    fn mistake(&self, line: Option<usize>, text: &str, problem: &Problem) -> Box<Finding> {
        let details = problem.underlined(text).lines().map(str::to_owned).collect();
        Box::new(Finding {
            run: self.place(line),
            headline: "this condition has a mistake".to_owned(),
            details,
            ..Finding::default()
        })
    }

    /// Returns the lines that name the broken condition.
    fn broken(&self, conditions: &[PlacedCondition], failure: &Failure) -> Vec<String> {
        match failure {
            Failure::Panic(text) => vec![format!("a handler panics: {text}")],
            Failure::Condition(index, values) => {
                let (line, formula) = &conditions[*index];
                let with = (!values.is_empty()).then(|| format!("with {}", values.join(", ")));
                [format!("{}: {}", self.place(*line), formula.text())].into_iter().chain(with).collect()
            }
        }
    }
}
