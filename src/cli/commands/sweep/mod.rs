//! `sweep`: runs many seeds on all cores, and lists the failing ones with the promise that each broke.

pub mod report;

use crate::arguments::{Plain, Sweep};
use crate::commands::sweep::report::SweepReport;
use crate::error::{CliError, Exit, stop_of};
use crate::files::input::load_by_name;
use crate::interrupts::{heeding, interrupted};
use crate::invocation::invocation;
use crate::output::counted;
use crate::progress::{Progress, pool};
use pessimist_explore::sweep;
use pessimist_explore::sweep::{Asked, Ended, Header, Part, Recording, Swept};
use pessimist_scenario::Registry;
use std::path::Path;

pub fn sweep(registry: &Registry, sweep: &Sweep) -> Result<Exit, CliError> {
    let scenario = load_by_name(&sweep.scenario, sweep.variant.as_deref())?;
    let runner = registry.prepare(&scenario)?;
    let asked = Asked {
        seeds: sweep.seeds.clone(),
        part: sweep.partition.unwrap_or(Part::WHOLE),
        coverage: sweep.coverage || sweep.until_quiet.is_some(),
    };
    let header = Header::new(&sweep.scenario, &scenario, &asked);
    let mut swept = Swept::default();
    let mut recording = match &sweep.out {
        Some(path) => Some(resume(path, &header, &mut swept)?),
        None => None,
    };
    let before = (swept.seeds, swept.events);
    let pool = pool(sweep.jobs)?;
    let bar = Progress::counting(asked.count(), "seeds").resumed_at(swept.seeds);
    #[expect(clippy::disallowed_types, reason = "prints the speed on standard error")]
    let started = std::time::Instant::now();
    let ask = || {
        bar.advance(1);
        !interrupted()
    };
    let mut keep = |block: &sweep::Block| recording.as_mut().map_or(Ok(()), |recording| recording.keep(block));
    let ended = heeding(|| {
        sweep::sweep((&scenario, runner.as_ref()), &asked, sweep.until_quiet, &mut swept, &pool, &ask, &mut keep)
    });
    bar.clear();
    let ended = ended.map_err(|trouble| stop_of(&scenario, trouble))?;
    let seconds = started.elapsed().as_secs_f64().max(1e-9);
    let told = SweepReport { header: &header, swept: &swept, in_file: sweep.out.is_some() };
    told.tell(sweep.format)?;
    if before.0 > 0 {
        eprintln!("{} were already in the file", counted(before.0, "seed"));
    }
    let speed = (swept.events - before.1) as f64 / seconds / 1e6;
    eprintln!("{seconds:.1} s, {speed:.2} million events a second, {} in parallel", pool.current_num_threads());
    if ended == Ended::Interrupted {
        let all = asked.count();
        return Err(CliError::interrupted(&format!(
            "{} of {all} seeds are done\nRESUME  {}",
            swept.seeds,
            go_on(sweep, &asked, &swept)
        )));
    }
    Ok(told.exit())
}

/// Opens a sweep's file and loads the results that it already contains.
fn resume(path: &Path, header: &Header, swept: &mut Swept) -> Result<Recording, CliError> {
    let (recording, blocks) = Recording::open(path, header).map_err(|why| {
        let help = "The file is unchanged. Choose another file, or remove this one.";
        CliError::wrong(format!("{} cannot be continued by this sweep: {why}\n{help}", path.display()))
    })?;
    blocks.into_iter().for_each(|block| swept.add(block));
    Ok(recording)
}

/// Returns the command that runs the remaining seeds.
fn go_on(sweep: &Sweep, asked: &Asked, swept: &Swept) -> String {
    let next = asked.blocks(swept.blocks).next().map_or(asked.seeds.end, |block| block.start);
    // Only a file stores which seeds are done.
    let first = if sweep.out.is_some() { asked.seeds.start } else { next };
    let (seeds, part) = (format!("{first}..{}", asked.seeds.end), asked.part.to_string());
    let quiet = sweep.until_quiet.map(|most| most.to_string());
    let out = sweep.out.as_ref().map(|path| path.display().to_string());
    let jobs = sweep.jobs.map(|jobs| jobs.to_string());
    let mut words = vec!["sweep", sweep.scenario.as_str()];
    let options = [
        ("--variant", sweep.variant.as_deref()),
        ("--seeds", Some(seeds.as_str())),
        ("--partition", sweep.partition.map(|_| part.as_str())),
        ("--until-quiet", quiet.as_deref()),
        ("--jobs", jobs.as_deref()),
        ("--out", out.as_deref()),
    ];
    words.extend(options.iter().filter_map(|(option, value)| Some([*option, (*value)?])).flatten());
    if sweep.coverage {
        words.push("--coverage");
    }
    if sweep.format == Plain::Json {
        words.extend(["--format", "json"]);
    }
    invocation(&words)
}
