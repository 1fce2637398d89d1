//! Runs tests in two rounds, so that a mistake does not wait for the long tests before it. The first round has the short tests, and the
//! first seeds of each sweep. The second has the rest, and ends at a mistake.

use super::subject::Subject;
use crate::error::CliError;
use crate::output::print;
use crate::progress::Progress;
use pessimist_course::assignments::How;
use pessimist_course::{Finding, PublicTest, Tested, Tester};
use pessimist_program::Program;
use pessimist_scenario::Registry;

pub struct Results<'a> {
    pub finished: Vec<(&'a PublicTest, Tested)>,
    /// The long tests that were left out after a mistake.
    pub unfinished: Vec<&'a PublicTest>,
}

/// Runs the tests, and prints a line for each up to the first mistake. No line follows that mistake, so that it stays on the screen.
pub fn take_all<'a>(
    tester: &Tester,
    tests: &'a [PublicTest],
    subject: &Subject,
    mut program: Program,
) -> Result<Results<'a>, CliError> {
    let bar = Progress::counting(tests.len() as u64, "tests");
    let mut table = Table::new(tests);
    for (index, test) in tests.iter().enumerate() {
        // After a mistake the program starts anew, because one that has hung too often is not asked again.
        if let [.., Some(Tested::Failed(_))] = table.results[..index] {
            drop(program);
            program = subject.start_again()?;
        }
        bar.set_message(test.name.clone());
        if let Some(tested) = bar.ticking(|| tester.begin(&program, test, !table.has_mistake)) {
            table.add(index, tested)?;
            bar.advance(1);
        }
    }
    for (index, test) in tests.iter().enumerate() {
        if table.results[index].is_none() && !table.has_mistake {
            bar.set_message(test.name.clone());
            table.add(index, bar.ticking(|| tester.take(&program, test, true)))?;
            bar.advance(1);
        }
    }
    bar.clear();
    Ok(table.into_results())
}

/// Runs the tests of an exercise sheet, which are all short.
pub fn take_sheet<'a>(
    tester: &Tester,
    tests: &'a [PublicTest],
    registry: &Registry,
) -> Result<Results<'a>, CliError> {
    let bar = Progress::counting(tests.len() as u64, "tests");
    let mut table = Table::new(tests);
    for (index, test) in tests.iter().enumerate() {
        table.add(index, bar.ticking(|| tester.take_built_in(registry, test)))?;
    }
    Ok(table.into_results())
}

/// The results so far. They are printed in the order of the tests.
struct Table<'a> {
    tests: &'a [PublicTest],
    results: Vec<Option<Tested>>,
    /// The number of tests whose lines are printed.
    printed: usize,
    has_mistake: bool,
}

impl<'a> Table<'a> {
    fn new(tests: &'a [PublicTest]) -> Self {
        Table { tests, results: vec![None; tests.len()], printed: 0, has_mistake: false }
    }

    fn into_results(self) -> Results<'a> {
        let Table { tests, results, .. } = self;
        let unfinished =
            tests.iter().zip(&results).filter(|(_, tested)| tested.is_none()).map(|(test, _)| test).collect();
        let finished = tests.iter().zip(results).filter_map(|(test, tested)| Some((test, tested?))).collect();
        Results { finished, unfinished }
    }

    /// Records a result. A mistake is printed at once; another result waits for those of the earlier tests.
    fn add(&mut self, index: usize, tested: Tested) -> Result<(), CliError> {
        let is_mistake = matches!(tested, Tested::Failed(_));
        self.results[index] = Some(tested);
        if self.has_mistake {
            return Ok(());
        }
        let end = if is_mistake { index + 1 } else { self.results.iter().map_while(Option::as_ref).count() };
        for (test, tested) in self.tests.iter().zip(&self.results).take(end).skip(self.printed) {
            print(&tested.as_ref().map_or_else(|| unfinished_text(test), |tested| result_text(test, tested)))?;
        }
        self.printed = end;
        self.has_mistake = is_mistake;
        Ok(())
    }
}

fn unfinished_text(test: &PublicTest) -> String {
    match test.how {
        How::Sweep(_) => format!("later   {} (only its first runs so far)", test.name),
        How::Run | How::Explore => format!("later   {} (not run)", test.name),
    }
}

/// Returns a test's line, or the whole failure if it has found a mistake.
fn result_text(test: &PublicTest, tested: &Tested) -> String {
    let name = &test.name;
    match tested {
        Tested::Passed => format!("ok      {name}"),
        Tested::Remarked(remark) => format!("ok      {name} ({remark})"),
        Tested::NewSnapshot(path) => format!("ok      {name} (wrote {path})"),
        Tested::Mispredicted(path, _) => format!("FAILED  {name} ({path}; it costs no points)"),
        Tested::ChangedSnapshot(_) => format!("FAILED  {name} (its snapshot has changed)"),
        Tested::NotJudged(_) => format!("NOT JUDGED  {name}"),
        Tested::Failed(finding) if test.prediction.is_some() => {
            failure_text(&format!("{name} (not compared yet: first {} must pass)", test.scenario), finding)
        }
        Tested::Failed(finding) => failure_text(name, finding),
    }
}

pub fn failure_text(name: &str, finding: &Finding) -> String {
    format!("\nFAILED  {name}\n{}", finding.to_string().trim_end())
}
