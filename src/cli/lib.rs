//! The command line. Each command has a module in `commands`; the other modules are shared by several commands. Options
//! are parsed once, in `arguments`, and each command gets the shared ones in an `Invocation`.
//!
//! Data goes to standard output, progress and messages to standard error. Output depends only on the input, not on locale, time zone,
//! terminal width or number of threads. Every failure prints a command that reproduces it.

// Where to start reading:
//
// - follow a name or a search to its scenario: `src/cli/catalog/`: `chapters.rs` for the names of chapters, `search.rs` for `list`
//   and the browser

#![warn(clippy::print_stderr, clippy::print_stdout, reason = "they panic if the stream is closed or full")]
#![cfg_attr(not(feature = "all-commands"), allow(unused, reason = "the commands that are left out use the rest"))]

mod arguments;
mod assignment_choice;
mod assumptions;
#[cfg(feature = "all-commands")]
mod bin;
mod catalog;
mod commands;
mod error;
mod files;
mod invocation;
#[cfg_attr(feature = "all-commands", allow(dead_code, reason = "this build refuses nothing"))]
mod left_out;
mod output;
mod overview;
mod prepared_run;
mod program;
mod progress;
mod settings;
mod shell;
mod termination;
mod tips;
mod unused_program;
mod watch;

pub use error::Exit;

use arguments::Arguments;
use catalog::{chapters, run_names};
use commands::*;
use error::CliError;
use invocation::Invocation;
#[cfg(not(feature = "all-commands"))]
use left_out::bin;
use output::message;
use pessimist_course::Sources;
use pessimist_scenario::Registry;
use settings::Settings;
use std::ffi::OsString;
use std::panic::AssertUnwindSafe;
use std::process::ExitCode;

/// Runs the complete command line for a set of protocols. The `main` functions of Pessimist and of a student's crate call this.
/// `examples/my_protocol.rs` shows how.
pub fn main_with(registry: impl Into<Registry>) -> ExitCode {
    guarded_main(&registry.into(), None)
}

/// Like [`main_with`], for a program that carries the sources of Pessimist. `new` and `grade` then also work where the program was
/// installed without a checkout.
pub fn main_with_sources(registry: impl Into<Registry>, sources: &Sources) -> ExitCode {
    guarded_main(&registry.into(), Some(sources))
}

/// Executes one command, as [`main_with`] does, and returns its exit status. The first of the arguments is the program's name.
pub fn execute(registry: &Registry, arguments: impl IntoIterator<Item = OsString>) -> Exit {
    parse_and_execute(registry, None, arguments)
}

fn guarded_main(registry: &Registry, sources: Option<&Sources>) -> ExitCode {
    #[cfg(any(unix, windows))]
    termination::prepare_for_shortage();
    let ended =
        std::panic::catch_unwind(AssertUnwindSafe(|| parse_and_execute(registry, sources, shell::arguments())));
    termination::remove_builds();
    match ended {
        Ok(exit) => exit.into(),
        // A state that stays in its program's process can turn out to be unreadable after the run.
        Err(ref payload) if let Some(failure) = payload.downcast_ref::<pessimist_node::ProgramFailure>() => {
            message!("{}", failure.describe(None));
            Exit::Broken.into()
        }
        Err(_) => {
            message!(
                "\nThis is a bug in Pessimist, not in your scenario. Please report it with the command that you ran."
            );
            Exit::Bug.into()
        }
    }
}

fn parse_and_execute(
    registry: &Registry,
    sources: Option<&Sources>,
    arguments: impl IntoIterator<Item = OsString>,
) -> Exit {
    let arguments: Vec<OsString> = arguments.into_iter().collect();
    #[cfg(feature = "all-commands")]
    if let [_, first, rest @ ..] = &arguments[..]
        && first == pessimist_grading::CONFINED
    {
        message!("{}", pessimist_grading::become_confined(rest));
        return Exit::Wrong;
    }

    progress::watch_for_interrupts();
    let Arguments { color, ascii, program, mut command } = match arguments::parse(arguments) {
        Ok(parsed) => parsed,
        Err(error) => {
            let exit = if error.use_stderr() { Exit::Usage } else { Exit::Met };
            let _ = error.print();
            return exit;
        }
    };
    let settings = command.as_ref().map(Settings::from_command).unwrap_or_default();
    let invocation = Invocation::new(registry, sources, color, program).with_settings(settings);
    let resolved = match &mut command {
        Some(command) => run_names::resolve_in(command, invocation),
        None => Ok(invocation),
    };
    command.iter_mut().for_each(chapters::resolve_in);

    let doing = command.as_ref().and_then(work_of);
    let execute = || resolved.and_then(|invocation| dispatch(invocation, command, ascii));
    let result = match doing {
        Some(doing) => progress::with_default_progress(doing, execute),
        None => execute(),
    };
    result.unwrap_or_else(|error| error.print(color))
}

/// Says what a command does, if it can take seconds without counting anything.
fn work_of(command: &arguments::Command) -> Option<&'static str> {
    const JUDGING: &str = "judging and explaining the run";

    use arguments::Command::*;
    match command {
        Run(_) | Replay(_) => Some(JUDGING),
        #[cfg(feature = "all-commands")]
        Judge(_) | Stats(_) | CheckHistory(_) => Some(JUDGING),
        Why(_) | WhyNot(_) => Some("looking for the reasons"),
        Diff(_) => Some("comparing the runs"),
        Shrink(_) => Some("repeating the run"),
        Compare(_) => Some("measuring"),
        _ => None,
    }
}

/// Executes a command. Only a command that runs protocols starts the user's programs.
fn dispatch(invocation: Invocation, command: Option<arguments::Command>, ascii: bool) -> Result<Exit, CliError> {
    use arguments::Command::*;
    let Some(command) = command else {
        return view::browse(&invocation.start_program()?.allowing_our_protocols(), ascii);
    };
    match command {
        List(list) => list::list(&invocation, &list),
        Run(mut run) => {
            run.ascii |= ascii;
            run::run(&invocation.with_log(&run.logs.more, &run.promises.promise).start(&run.bin)?, &run)
        }
        View(mut view) => {
            view.ascii |= ascii;
            view::view(&invocation.with_log(&view.logs.more, &view.promises.promise).start(&view.bin)?, &view)
        }
        Why(why) => why::why(&invocation.with_log(&why.files.log, &why.promises.promise).start(&why.bin)?, &why),
        Help { topic: None } => help::overview(),
        Help { topic: Some(topic) } => help::help(&invocation.start_program()?, &topic),
        New(new) => new::new(&invocation, &new),
        #[cfg(feature = "all-commands")]
        Test(test) => test::test(&invocation, &test),
        #[cfg(feature = "all-commands")]
        Maelstrom(maelstrom) => maelstrom::maelstrom(&invocation, &maelstrom),
        Sweep(sweep) => sweep::sweep(&invocation.start(&sweep.bin)?, &sweep),
        Merge(merge) => merge::merge(&invocation, &merge),
        Hunt(hunt) => hunt::hunt(&invocation.start(&hunt.bin)?, &hunt),
        Explore(explore) => explore::explore(&invocation.start_program()?, &explore),
        Prove(prove) => prove::prove(&invocation.start_program()?, &prove),
        Shrink(shrink) => shrink::shrink(&invocation.start(&shrink.bin)?, &shrink),
        WhyNot(why) => {
            why::why_not(&invocation.with_log(&why.files.log, &why.promises.promise).start(&why.bin)?, &why)
        }
        Diff(diff) => diff::diff(&invocation.start(&diff.bin)?.allowing_our_protocols(), &diff),
        Compare(mut compare) => {
            compare.ascii |= ascii;
            compare::compare(&invocation.start(&compare.bin)?.allowing_our_protocols(), &compare)
        }
        Replay(replay) => replay::replay(&invocation.start(&replay.bin)?, &replay),
        #[cfg(feature = "all-commands")]
        Judge(judge) => judge::judge(&invocation.with_log(&judge.more, &judge.promise), &judge),
        #[cfg(feature = "all-commands")]
        CheckHistory(check) => check_history::check_history(&invocation, &check),
        #[cfg(feature = "all-commands")]
        Stats(stats) => stats::stats(&invocation.with_log(&stats.logs.more, &[]), &stats),
        #[cfg(feature = "tui")]
        Scores(scores) => scores::scores(&invocation, &scores),
        #[cfg(feature = "all-commands")]
        Assignment(assignment) => assignment::assignment(&invocation, &assignment),
        #[cfg(feature = "all-commands")]
        Grade(grade) => grade::grade(&invocation, &grade),
        Completions { shell } => completions::completions(shell),
        Man { command } => help::man(command.as_deref()),
    }
}
