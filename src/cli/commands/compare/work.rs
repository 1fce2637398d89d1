//! Many runs in parallel, with a progress bar.

use crate::arguments::Compare;
use crate::error::{CliError, refuse_endless};
use crate::interrupts::{heeding, interrupted};
use crate::invocation::{invocation, words_of};
use crate::progress::{Progress, pool};
use pessimist_scenario::{CheckedRun, Failure, Scenario};
use rayon::prelude::*;

/// Runs each scenario, or each of other `cases`, with each seed. Returns the results of each case in the order of the seeds.
pub fn with_each_seed<T: Send>(
    compare: &Compare,
    cases: usize,
    run: &(dyn Fn(usize, u64) -> Result<T, CliError> + Sync),
) -> Result<Vec<Vec<T>>, CliError> {
    let seeds = || compare.seeds.clone();
    let jobs: Vec<(usize, u64)> = (0..cases).flat_map(|case| seeds().map(move |seed| (case, seed))).collect();
    let mut results = in_parallel(compare, &jobs, &|&(case, seed)| run(case, seed))?.into_iter();
    Ok((0..cases).map(|_| results.by_ref().take(seeds().count()).collect()).collect())
}

/// Does all jobs and returns their results in order, regardless of the number of threads. If several fail, returns the first error.
fn in_parallel<J: Sync, T: Send>(
    compare: &Compare,
    jobs: &[J],
    one: &(dyn Fn(&J) -> Result<T, CliError> + Sync),
) -> Result<Vec<T>, CliError> {
    let pool = pool(compare.jobs)?;
    let bar = Progress::counting(jobs.len() as u64, "seeds");
    let unless_interrupted = |job: &J| {
        let result = (!interrupted()).then(|| one(job));
        bar.advance(u64::from(result.is_some()));
        result
    };
    let results: Vec<Option<Result<T, CliError>>> =
        heeding(|| pool.install(|| jobs.par_iter().map(unless_interrupted).collect()));
    // `clear` fills the bar, so read its position first.
    let done = bar.done();
    bar.clear();
    let results: Option<Result<Vec<T>, CliError>> = results.into_iter().collect();
    results.unwrap_or_else(|| {
        Err(CliError::interrupted(&format!("{done} of {} runs are done; nothing was compared", jobs.len())))
    })
}

/// Returns a run, or an error if it failed or would never end. `called` is the scenario's name on the command line.
pub fn finished<T>(
    (called, scenario): &(String, Scenario),
    seed: u64,
    run: Result<(CheckedRun, T), Failure>,
) -> Result<(CheckedRun, T), CliError> {
    let (judged, measured) = run.map_err(|failure| {
        let seed = seed.to_string();
        CliError::from_failure(failure, &invocation(&words_of("run", called, scenario.variant.as_deref(), &seed)))
    })?;
    refuse_endless(scenario, judged.over, judged.end)?;
    Ok((judged, measured))
}
