//! A student's folder, and its tests. They are those of `pessimist test`.

use pessimist::scenario::{Registry, Scenario};
use pessimist_condition::Condition;
use pessimist_course::exam::origins::{changed_scenarios, copied_scenarios};
use pessimist_course::{
    Command, FilesInMemory, Finding, PROGRAM_CONDITIONS, PublicTest, Settings, Tested, Tester, assignment_tests,
    version_record, with_files_in_memory,
};
use pessimist_explore::proof::{Prover, Verdict};
use pessimist_program::{Program, locked};
use pessimist_report::proof::ProofReport;
use pessimist_scenario::conditions_in;
use serde_json::{Value, json};
use std::path::Path;
use std::sync::{Arc, Mutex};

/// The student's folder. It is empty, because the paths of the files in memory are relative to it.
const ROOT: &str = "";

/// Maximum number of states that a proof searches, as in its test.
const MOST_STATES: usize = 5000;

pub struct Folder {
    files: FilesInMemory,
    settings: Settings,
    tests: Vec<PublicTest>,
}

impl Folder {
    pub fn open(mut files: FilesInMemory) -> Result<Folder, String> {
        let (settings, tests) = with_files_in_memory(&mut files, || {
            let settings = Settings::read(Path::new(ROOT))?;
            let name =
                settings.assignment.as_ref().ok_or("pessimist.toml: expected a line  assignment = \"NAME\"")?;
            assignment_tests(name, Path::new(ROOT)).map(|tests| (settings, tests))
        })?;
        Ok(Folder { files, settings, tests })
    }

    /// Returns the names of the tests, the places for which grading would refuse the program, the notes of `pessimist test`, and the
    /// record that it writes if the program starts with this version of Python.
    pub fn outline(&mut self, python: &str, given: &[(String, String)]) -> Value {
        let tester = self.tester(Arc::new(|_, _, _| String::new()), false);
        let (root, tests) = (Path::new(ROOT), &self.tests);
        let names: Vec<&String> = tests.iter().map(|test| &test.name).collect();

        with_files_in_memory(&mut self.files, || {
            let refusals = tester.refusals();
            let notes =
                [changed_scenarios(root, given), copied_scenarios(root, tests), tester.unneeded_code()].concat();
            let record = version_record(root, python).filter(|_| refusals.is_empty());
            json!({ "tests": names, "refusals": refusals, "notes": notes, "record": record })
        })
    }

    /// Runs a test, and returns its result and whether it has found a mistake. With `accepts`, its snapshot is accepted.
    pub fn take(
        &mut self,
        program: &Program,
        number: usize,
        is_explained: bool,
        accepts: bool,
    ) -> Result<(Value, bool), String> {
        let commands = Arc::new(Mutex::new(Vec::new()));
        let tester = self.tester(noting_commands(commands.clone()), accepts);
        let test = self.tests.get(number).ok_or("there is no such test")?;
        let before = self.files.clone();
        let tested = with_files_in_memory(&mut self.files, || tester.take(program, test, is_explained));
        let (how, remark) = match &tested {
            Tested::Passed => ("passed", None),
            Tested::Remarked(remark) => ("passed", Some(remark.clone())),
            Tested::NewSnapshot(_) => ("new", Some("its first snapshot is not accepted yet".to_owned())),
            Tested::Mispredicted(path, _) => ("mispredicted", Some(format!("{path}; it costs no points"))),
            Tested::ChangedSnapshot(_) => ("changed", Some("its snapshot has changed".to_owned())),
            Tested::NotJudged(_) => ("failed", Some("not judged".to_owned())),
            Tested::Failed(_) if test.prediction.is_some() => {
                ("failed", Some(format!("not compared yet: first {} must pass", test.scenario)))
            }
            Tested::Failed(_) => ("failed", None),
        };
        // In the page, buttons replace the commands.
        let finding = tested.finding().map(Finding::without_next);
        let details = tested.finding().map(|it| format!("{}\n{}", it.run, it.details.join("\n")));
        let written: FilesInMemory =
            self.files.clone().into_iter().filter(|(path, text)| before.get(path) != Some(text)).collect();
        let commands = std::mem::take(&mut *locked(&commands));
        let answer = json!({ "how": how, "remark": remark, "scenario": test.scenario, "finding": finding, "details": details, "commands": commands, "written": written });
        Ok((answer, matches!(tested, Tested::Failed(_))))
    }

    /// Returns what `pessimist prove` prints for the scenario of a test and the student's conditions.
    pub fn prove(&self, registry: &Registry, number: usize, with_hint: bool) -> Result<String, String> {
        let called = &self.tests.get(number).ok_or("there is no such test")?.scenario;
        let text = |path: &str| self.files.get(Path::new(path)).ok_or(format!("there is no file {path}"));
        let scenario = &Scenario::parse(called, text(called)?, None).map_err(|mistake| mistake.render(false))?;
        let runner = registry.prepare(scenario).map_err(|mistake| mistake.render(false))?;
        // As in the test, the promise is among the conditions.
        let mut conditions = scenario.invariant().to_vec();
        for (_, text) in conditions_in(text(PROGRAM_CONDITIONS)?) {
            if conditions.iter().all(|condition| condition.text() != text) {
                conditions.push(
                    Condition::parse_for_proof(&text, &scenario.plan.cluster).map_err(|it| it.underlined(&text))?,
                );
            }
        }
        // The test's finding already shows why the conditions were refused.
        let refused = |_| "these conditions cannot be judged".to_owned();
        let mut prover = Prover::new(scenario, runner.as_ref(), MOST_STATES).map_err(refused)?;
        let verdict = prover.prove(&conditions).map_err(refused)?;
        let report = ProofReport { called, scenario, prover: &prover, conditions: &conditions };
        let mut lines = report.verdict_lines(&verdict);
        if let (Verdict::NotInductive(counterexample), true) = (&verdict, with_hint) {
            lines.extend(report.hint_lines(counterexample));
        }
        Ok(lines.join("\n"))
    }

    fn tester(&self, command: Command, accepts: bool) -> Tester<'static> {
        Tester { folder: Path::new(ROOT), hints: self.settings.hints, command, accepts }
    }
}

/// Returns a form of commands that notes the scenario and the seed of each that the page can carry out.
fn noting_commands(commands: Arc<Mutex<Vec<Value>>>) -> Command {
    Arc::new(move |verb, file, options| {
        if ["view", "prove"].contains(&verb) {
            let seed = options.split(' ').skip_while(|word| *word != "--seed").nth(1);
            locked(&commands)
                .push(json!({ "verb": verb, "file": file, "seed": seed.and_then(|seed| seed.parse::<u64>().ok()) }));
        }
        String::new()
    })
}
