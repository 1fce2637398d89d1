//! `merge`: combines the parts of a partitioned sweep or grading.

use crate::arguments::Plain;
#[cfg(feature = "all-commands")]
use crate::commands::grade::{Destination, GradeFormat, report_withheld};
use crate::commands::sweep::{SweepReport, changed_file, doubt_about_program};
use crate::error::{CliError, Exit, exit_after};
use crate::files::sink::write_file;
use crate::files::source;
use crate::invocation::Invocation;
use crate::output::message;
use clap::Args;
use pessimist_explore::sweep;
use pessimist_explore::sweep::Swept;
#[cfg(feature = "all-commands")]
use pessimist_grading::{describe_deadline, is_grading_part, merge_grading};
use std::path::PathBuf;

#[derive(Args, Debug)]
pub struct Merge {
    /// The files written by sweep or grade with --partition 1/n to n/n --out, in any order
    #[arg(value_name = "FILE", required = true, num_args = 1..)]
    pub files: Vec<PathBuf>,
    /// Write the merged sweep or the grades to this file; it equals the file of a command without --partition
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Output format of the failing seeds, or of the grades
    #[arg(long, default_value = "text")]
    pub format: Plain,
    /// For the parts of a grading: write the grades in all formats into this folder, as grade does
    #[arg(long, value_name = "DIR", conflicts_with_all = ["format", "out"])]
    pub reports: Option<PathBuf>,
}

pub fn merge(invocation: &Invocation, merge: &Merge) -> Result<Exit, CliError> {
    let (inputs, reports) = (&invocation.inputs, merge.reports.as_deref());
    let read =
        |path: &PathBuf| Ok((source::called(path), inputs.read(path, "the file of a sweep or a grading", 1024)?));
    let files = merge.files.iter().map(read).collect::<Result<Vec<_>, CliError>>()?;
    #[cfg(feature = "all-commands")]
    if files.iter().any(|(_, bytes)| is_grading_part(bytes)) {
        let help = "Nothing was merged. Give the files of all parts of one grading, each once.";
        let graded = merge_grading(&files).map_err(|why| CliError::wrong(format!("{why}\n{help}")))?;
        if let Some(rule) = graded.class.as_ref().and_then(|class| class.late_rule.as_ref()) {
            message!("{}", describe_deadline(&rule.deadline));
        }

        let format = if merge.format == Plain::Json { GradeFormat::Json } else { GradeFormat::Text };
        Destination { format, out: merge.out.as_deref(), reports }.write(inputs, &graded)?;
        return Ok(report_withheld(&graded.marked[..graded.code.len()]));
    }
    if reports.is_some() {
        let first = &files[0].0;
        return Err(CliError::usage(format!("--reports is for the files of grade --partition, and {first} is none")));
    }
    merge_sweep(invocation, merge, files)
}

fn merge_sweep(invocation: &Invocation, merge: &Merge, files: Vec<(String, Vec<u8>)>) -> Result<Exit, CliError> {
    let inputs = &invocation.inputs;
    let help = "Nothing was merged. Give the files of all parts of one sweep, each of them complete.";
    let (header, blocks) = sweep::merge(files).map_err(|why| CliError::wrong(format!("{why}\n{help}")))?;
    if let Some(file) = header.program().map(|mark| changed_file(invocation, mark)).transpose()?.flatten() {
        return Err(CliError::wrong(format!(
            "these parts are from another program than the given one: the file {} differs\nNothing was merged. Sweep again with this program.",
            file.escape_debug()
        )));
    }
    if let Some(path) = &merge.out {
        let lines: String = blocks.iter().map(sweep::Block::lines).collect();
        write_file(inputs, path, &(header.line() + &lines))?;
    }
    let mut swept = Swept::default();
    blocks.into_iter().for_each(|block| swept.add(block));
    if header.has_other_coverage() {
        swept.reached = None;
        message!(
            "note: the coverage is left out, because version {} counted other kinds of states and faults",
            header.version
        );
    }

    let doubt = doubt_about_program(&header);
    let report = SweepReport { printer: &invocation.printer, header: &header, swept: &swept, in_file: true, doubt };
    report.print(merge.format)?;
    Ok(exit_after(&swept.scorecard()))
}
