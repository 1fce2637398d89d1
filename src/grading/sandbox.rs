//! Runs programs with submitted code in separate processes, with limits for memory, CPU time and output. `confinement/` limits what they can reach.

use pessimist_program::{Stopwatch, start_thread, stop_for_shortage, stop_if_short};
use std::io::{self, Read, Write};
use std::process::{Command, ExitStatus, Stdio};
use std::sync::mpsc;
use std::time::Duration;

/// Maximum memory of one process, in kilobytes, if the system can enforce it: our choice. A test has a much lower limit of its
/// own, at which it reports the reason and ends.
#[cfg(unix)]
const MEMORY: u64 = 16 << 20;
/// Limit of the time that a [`Stopwatch`] counts, as a multiple of the CPU-time limit. A process that exceeds it is assumed to be blocked.
pub(crate) const BUSY: u64 = 4;
/// Maximum number of bytes to read from a process's output.
const PRINTED_AT_MOST: u64 = 1 << 20;
/// The exit status of a job for which the machine lacks files, memory or processes.
const SHORTAGE: i32 = 4;

pub(crate) struct Ended {
    pub(crate) printed: String,
    /// Whether it exceeded a time limit.
    pub(crate) is_endless: bool,
}

/// Runs a program with a line of input and a limit of CPU seconds.
pub(crate) fn run(program: &Command, line: &str, patience: u64) -> Result<Ended, String> {
    run_limited(program, line, patience, false)
}

/// Like [`run`], for a program that starts [`leashed`] commands. They end when this function returns, or when this process ends.
pub(crate) fn run_with_leash(program: &Command, line: &str, patience: u64) -> Result<Ended, String> {
    run_limited(program, line, patience, true)
}

/// Returns a command that runs the `words` in a process group of its own, and ends the whole group when the leash is closed. The leash is
/// the pipe of the parent's standard input, as descriptor 3. If the system ends the command for its CPU time, it ends the parent too, so
/// that the test counts as endless.
pub(crate) fn leashed(name: &str, words: &[String]) -> Vec<String> {
    let script = "ulimit -c 0; (read _ <&3; kill -s KILL -- -$$) >/dev/null 2>&1 &\n\
                  \"$@\" 3<&-; status=$?; case $status in 137|152) kill -s KILL $PPID;; esac; exit $status";
    let shell = ["/bin/sh", "-c", script, name].map(str::to_owned);
    shell.into_iter().filter(|_| cfg!(unix)).chain(words.iter().cloned()).collect()
}

/// Joins words for a shell.
pub(crate) fn command_line(words: &[String]) -> String {
    let quoted = |word: &String| format!("'{}'", word.replace('\'', r#"'"'"'"#));
    words.iter().map(quoted).collect::<Vec<_>>().join(" ")
}

fn run_limited(program: &Command, line: &str, patience: u64, has_leash: bool) -> Result<Ended, String> {
    let mut limited = limited(program, patience, has_leash);
    limited.envs(program.get_envs().filter_map(|(name, value)| Some((name, value?))));
    if let Some(folder) = program.get_current_dir() {
        limited.current_dir(folder);
    }
    // Use one thread, so that the CPU time does not depend on the number of cores, and parallel jobs do not disturb each other.
    let child = limited.env("RAYON_NUM_THREADS", "1").stdin(Stdio::piped()).stderr(Stdio::null());
    let spawned = output_channel().and_then(|(reader, writer)| Ok((child.stdout(writer).spawn()?, reader)));
    let (mut child, stdout) =
        spawned.inspect_err(stop_if_short).map_err(|error| format!("it cannot be run: {error}"))?;
    // The output ends only if the command no longer holds it.
    drop(limited);
    let mut stdin = child.stdin.take();
    let _ = stdin.as_mut().map(|stdin| stdin.write_all(line.as_bytes()));
    let _leash = stdin.filter(|_| has_leash);
    let (done, wait) = mpsc::channel();
    start_thread(move || {
        let mut printed = Vec::new();
        // Limit how much output we read, because a submission can print endlessly.
        let _ = stdout.take(PRINTED_AT_MOST).read_to_end(&mut printed);
        let _ = done.send(String::from_utf8_lossy(&printed).into_owned());
    });

    let printed = receive_within(&wait, child.id(), Duration::from_secs(patience.saturating_mul(BUSY)));
    if printed.as_ref().is_none_or(|printed| printed.len() >= PRINTED_AT_MOST as usize) {
        let _ = child.kill();
    }
    let status = child.wait().map_err(|error| error.to_string())?;
    if has_leash && status.code() == Some(SHORTAGE) {
        stop_for_shortage("a test could not start its program");
    }
    let is_endless = printed.is_none() || has_used_its_time(status);
    Ok(Ended { printed: printed.unwrap_or_default(), is_endless })
}

/// Waits for the output of a process. Seconds are counted one by one, so that a suspended grading or a sleeping machine loses only one.
fn receive_within(output: &mpsc::Receiver<String>, process: u32, limit: Duration) -> Option<String> {
    const SECOND: Duration = Duration::from_secs(1);

    let mut stopwatch = Stopwatch::new(process);
    let mut waited = Duration::ZERO;
    while waited < limit {
        if let Ok(printed) = output.recv_timeout(SECOND) {
            return Some(printed);
        }
        waited += stopwatch.lap(SECOND);
    }
    None
}

/// Returns both ends of a process's output. A crate could open a pipe again through `/proc`, and read the secret word of its results.
#[cfg(unix)]
fn output_channel() -> io::Result<(impl Read + Send + 'static, Stdio)> {
    let (reader, writer) = std::os::unix::net::UnixStream::pair()?;
    Ok((reader, std::os::fd::OwnedFd::from(writer).into()))
}

#[cfg(not(unix))]
fn output_channel() -> io::Result<(impl Read + Send + 'static, Stdio)> {
    io::pipe().map(|(reader, writer)| (reader, writer.into()))
}

/// Returns a command without environment variables that runs the program with limits for its memory and CPU time.
#[cfg(unix)]
fn limited(program: &Command, patience: u64, has_leash: bool) -> Command {
    let leash = if has_leash { " 3<&0" } else { "" };
    let limits =
        format!("ulimit -v {MEMORY} 2>/dev/null; ulimit -t {patience} 2>/dev/null; exec \"$0\" \"$@\"{leash}");
    let mut limited = Command::new("/bin/sh");
    limited.args(["-c", &limits]).arg(program.get_program()).args(program.get_args()).env_clear();
    limited
}

/// Returns a command without environment variables that runs the program. Windows has no command that limits memory or CPU time, so only
/// the wall-clock limit applies.
#[cfg(not(unix))]
fn limited(program: &Command, _patience: u64, _has_leash: bool) -> Command {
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
