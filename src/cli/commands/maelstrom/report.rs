//! Prints the report of a test, with the first violation and the commands to run next.

use super::options::Options;
use super::recording::{Recorder, Recording, open_with_lines};
use super::store;
use crate::error::{CliError, Exit, exit_after};
use crate::files::sink::{write_file, write_to};
use crate::output::{message, print};
use crate::prepared_run::PreparedRun;
use pessimist_explain::headed;
use pessimist_explore::Scorecard;
use pessimist_maelstrom::Timing;
use pessimist_maelstrom::report::store::RESULTS;
use pessimist_maelstrom::report::{Report, Requests, log};
use pessimist_node::HandlerFailure;

pub fn judge<'a>(recorder: &'a Recorder<'_>, Recording { prepared, run }: &'a Recording) -> Report<'a> {
    Report::new(&recorder.test, run, prepared.rulings(&run.opened))
}

pub fn print_and_store(
    recorder: &Recorder<'_>,
    recording: &Recording,
    options: &Options,
    requests: &Requests,
) -> Result<Exit, CliError> {
    let Recording { prepared, run } = recording;
    let report = judge(recorder, recording);
    write_file(&recorder.invocation.inputs, &recorder.store.file(RESULTS), &format!("{}\n", report.figures()))?;
    let head = report.head(recorder.open.bin.name(), &recorder.timing, &recorder.store);
    if let Some(failure) = &run.failure {
        let event = run.opened.session.trace().ids().next_back();
        let text = match failure {
            HandlerFailure::Panic(message) => message.clone(),
            HandlerFailure::Program(failure) => failure.describe(event),
        };
        publish(recorder, recording, options, requests, &head.join("\n"), &text)?;
        let look = prepared.command("view", &["--at", &event.map_or("e0".to_owned(), |it| it.to_string())]);
        return Err(CliError::Message(Exit::Broken, format!("{text}\nLOOK  {look}")));
    }
    let violation = prepared.first_violation(&run.opened, true).0;
    let next = next(prepared, &recorder.timing, !violation.is_empty());
    let conclusion = report.conclusion(options.test_count.into());
    let lines = [head, report.body(requests), violation, report.warnings(), next, vec![String::new()], conclusion];
    publish(recorder, recording, options, requests, &lines.concat().join("\n"), "")?;
    Ok(exit_after(&Scorecard::from_ruling("the test", report.ruling())))
}

/// Returns the commands to run next. The report of a violation already has the one for the debugger.
fn next(prepared: &PreparedRun, timing: &Timing, has_violation: bool) -> Vec<String> {
    let mut next = vec![prepared.command("run", &[])];
    next.extend((!has_violation).then(|| prepared.command("view", &[])));
    match timing {
        Timing::Exact(_) if has_violation => next.push(prepared.command("shrink", &[])),
        Timing::Exact(_) => next.push(prepared.printer.scenario_command(
            "sweep",
            &prepared.scenario.name,
            None,
            &["--seeds", "0..100"],
        )),
        Timing::Real(_) => {}
    }
    headed("NEXT  ", next)
}

/// Fills the store, and prints the log that the options ask for and the report. The caller prints the program's `failure`, if any.
fn publish(
    recorder: &Recorder<'_>,
    recording: &Recording,
    options: &Options,
    requests: &Requests,
    report: &str,
    failure: &str,
) -> Result<(), CliError> {
    // The files come first, because a reader such as `head` may stop early. But a full disk must not hide the verdict.
    let stored = store::write(recorder, recording, requests, format!("{report}\n\n{failure}").trim_end());
    if options.store.is_none()
        && let Err(why) = recorder.store.fill_own_latest()
    {
        message!("note: {why}");
    }

    let shown =
        log::Shown { stderr: options.log_stderr, sends: options.log_net_send, receipts: options.log_net_recv };
    if shown.stderr || shown.has_messages() {
        let events = if shown.has_messages() { open_with_lines(&recording.prepared)?.1 } else { String::new() };
        write_to(&recorder.invocation.inputs, None, |out| {
            Ok(log::write(&recording.run, requests, shown, &events, &mut out.clone())?)
        })?;
    }
    print(report).and(stored)
}
