//! Runs programs with submitted code in separate processes, with limits for memory, CPU time and output.

use std::io::{Read, Write};
use std::process::{Command, ExitStatus, Stdio};
use std::sync::mpsc;
use std::time::Duration;

/// Maximum memory of one process, in kilobytes, if the system can enforce it: our choice. A test has a much lower limit of its
/// own, at which it reports the reason and ends.
#[cfg(unix)]
const MEMORY: u64 = 16 << 20;
/// Wall-clock limit, as a multiple of the CPU-time limit. A process that exceeds it is assumed to be blocked.
pub(super) const BUSY: u64 = 4;
/// Maximum number of bytes to read from a process's output.
const PRINTED_AT_MOST: u64 = 1 << 20;

pub(super) struct Ended {
    pub(super) printed: String,
    /// Whether it exceeded a time limit.
    pub(super) is_endless: bool,
}

/// Runs a program with a line of input and a limit of CPU seconds.
#[expect(clippy::disallowed_methods, reason = "waiting for a process needs a time limit")]
pub(super) fn run(program: &Command, line: &str, patience: u64) -> Result<Ended, String> {
    let mut limited = limited(program, patience);
    if let Some(folder) = program.get_current_dir() {
        limited.current_dir(folder);
    }
    // Use one thread, so that the CPU time does not depend on the number of cores, and parallel jobs do not disturb each other.
    let child = limited.env("RAYON_NUM_THREADS", "1").stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = child.stderr(Stdio::null()).spawn().map_err(|error| format!("it cannot be run: {error}"))?;
    if let Some(mut stdin) = child.stdin.take() {
        let _ = stdin.write_all(line.as_bytes());
    }
    let (done, wait) = mpsc::channel();
    let stdout = child.stdout.take();
    std::thread::spawn(move || {
        let mut printed = Vec::new();
        // Limit how much output we read, because a submission can print endlessly.
        let _ = stdout.map(|stdout| stdout.take(PRINTED_AT_MOST).read_to_end(&mut printed));
        let _ = done.send(String::from_utf8_lossy(&printed).into_owned());
    });
    let printed = wait.recv_timeout(Duration::from_secs(patience.saturating_mul(BUSY)));
    if printed.as_ref().map_or(true, |printed| printed.len() >= PRINTED_AT_MOST as usize) {
        let _ = child.kill();
    }
    let status = child.wait().map_err(|error| error.to_string())?;
    let is_endless = printed.is_err() || has_used_its_time(status);
    Ok(Ended { printed: printed.unwrap_or_default(), is_endless })
}

/// Returns a command without environment variables that runs the program with limits for its memory and CPU time.
#[cfg(unix)]
fn limited(program: &Command, patience: u64) -> Command {
    let limits = format!("ulimit -v {MEMORY} 2>/dev/null; ulimit -t {patience} 2>/dev/null; exec \"$0\" \"$@\"");
    let mut limited = Command::new("sh");
    limited.args(["-c", &limits]).arg(program.get_program()).args(program.get_args()).env_clear();
    limited
}

/// Returns a command without environment variables that runs the program. Windows has no command that limits memory or CPU time, so only
/// the wall-clock limit applies.
#[cfg(not(unix))]
fn limited(program: &Command, _patience: u64) -> Command {
    /// The variable that Windows needs to find its own libraries.
    const SYSTEM: &str = "SystemRoot";
    let mut limited = Command::new(program.get_program());
    limited.args(program.get_args()).env_clear().envs(std::env::var_os(SYSTEM).map(|folder| (SYSTEM, folder)));
    limited
}

/// Returns whether the system ended a process because its CPU time was used up.
fn has_used_its_time(status: ExitStatus) -> bool {
    #[cfg(unix)]
    {
        /// SIGKILL, which follows if the process ignores SIGXCPU, and SIGXCPU.
        const SIGNALS: [i32; 2] = [9, 24];
        std::os::unix::process::ExitStatusExt::signal(&status).is_some_and(|signal| SIGNALS.contains(&signal))
    }
    #[cfg(not(unix))]
    {
        let _ = status;
        false
    }
}
