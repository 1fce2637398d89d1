//! `merge`: combines the parts of a partitioned sweep.

use crate::arguments::Merge;
use crate::commands::sweep::report::SweepReport;
use crate::error::{CliError, Exit};
use crate::output::create;
use pessimist_explore::sweep;
use pessimist_explore::sweep::Swept;
use std::io::Write;

pub fn merge(merge: &Merge) -> Result<Exit, CliError> {
    let read = |path: &std::path::PathBuf| {
        let called = path.display().to_string();
        let text =
            std::fs::read(path).map_err(|error| CliError::wrong(format!("{called} cannot be read: {error}")))?;
        Ok((called, text))
    };
    let files = merge.files.iter().map(read).collect::<Result<Vec<_>, CliError>>()?;
    let help = "Nothing was merged. Give the files of all parts of one sweep, each of them complete.";
    let (header, blocks) = sweep::merge(files).map_err(|why| CliError::wrong(format!("{why}\n{help}")))?;
    if let Some(path) = &merge.out {
        let mut out = create(path)?;
        out.write_all(header.line().as_bytes())?;
        blocks.iter().try_for_each(|block| out.write_all(block.lines().as_bytes()))?;
        out.flush()?;
    }
    let mut swept = Swept::default();
    blocks.into_iter().for_each(|block| swept.add(block));
    let told = SweepReport { header: &header, swept: &swept, in_file: true };
    told.tell(merge.format)?;
    Ok(told.exit())
}
