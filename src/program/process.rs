//! An instance of a program as a child process. It can end, hang or flood at any time, and each of these becomes a message.

use crate::data::Read;
use crate::frame;
use crate::java::is_jvm_log;
use crate::launcher::with_fixed_locale;
use crate::leftovers::{Started, in_own_group};
use crate::script::Beginning;
use crate::stderr::Stderr;
use crate::text::cut;
use crate::watch::Watch;
use crate::worker::{Connection, Duty, stray_output};
use std::io::{self, BufRead, BufReader, Read as _, Write};
use std::path::Path;
use std::process::{ChildStdin, ChildStdout, Command, Stdio};
use std::sync::Arc;

/// Maximum seconds for a step: our choice. The variable [`PATIENCE`] changes it. The first answer may take three times as long.
const STEP_SECONDS: u64 = 5;
/// The environment variable with the maximum seconds for a step.
pub const PATIENCE: &str = "PESSIMIST_PATIENCE";

/// Maximum length of an answer in bytes.
pub const LONGEST_LINE: u64 = 16 << 20;

/// A process that answers each line with a line.
pub struct Process {
    started: Started,
    stdin: ChildStdin,
    stdout: BufReader<ChildStdout>,
    watch: Arc<Watch>,
    /// The seconds for the next answer, and for all later ones.
    patience: (u64, u64),
    stderr: Stderr,
    /// Whether an answer has exceeded the limit of size.
    is_flooding: bool,
    /// The advice if it ends without an error before its first answer.
    start_advice: Option<String>,
}

impl Process {
    /// Starts a command.
    pub fn start(mut command: Command, duty: Duty) -> Read<Process> {
        // Python orders sets by this number. With different numbers, a step that depends on the order has different results.
        command.env("PYTHONHASHSEED", if duty == Duty::Step { "0" } else { "1" });
        command.env("PYTHONUTF8", "1").env("PYTHONDONTWRITEBYTECODE", "1");
        // With this variable, Python would skip each `assert`, and a condition would always hold.
        command.env_remove("PYTHONOPTIMIZE");
        // By this, a library knows that no test of the student has loaded it.
        command.env("PESSIMIST_STARTED", "1");
        with_fixed_locale(in_utc(&mut command));
        in_own_group(&mut command).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut started = Started::spawn(&mut command)?;
        let child = &mut started.child;
        let (stdin, stdout, stderr) = (child.stdin.take(), child.stdout.take(), child.stderr.take());
        let ((stdin, stdout), stderr) = stdin.zip(stdout).zip(stderr).expect("all three are pipes");
        let (watch, seconds) = (Watch::start(child.id()), step_seconds());
        Ok(Process {
            started,
            stdin,
            stdout: BufReader::with_capacity(1 << 16, stdout),
            watch,
            patience: (3 * seconds, seconds),
            stderr: Stderr::watch(stderr),
            is_flooding: false,
            start_advice: None,
        })
    }

    pub(crate) fn with_start_advice(mut self, advice: Option<String>) -> Self {
        self.start_advice = advice;
        self
    }

    /// Sends a question, and starts the time for its answer. Returns that time in seconds.
    fn send(&mut self, question: &[u8]) -> u64 {
        let seconds = std::mem::replace(&mut self.patience.0, self.patience.1);
        self.watch.allow(seconds);
        // If the process has ended, the write fails, but its last output can still be read.
        _ = self.stdin.write_all(question);
        seconds
    }

    /// Reads a frame. `None` if it is incomplete, or longer than the limit.
    fn read_frame(&mut self) -> Option<Vec<u8>> {
        let mut head = [0; 5];
        self.stdout.read_exact(&mut head).ok()?;
        let [_, length @ ..] = head;
        let length = u32::from_le_bytes(length);
        if u64::from(length) > LONGEST_LINE {
            self.is_flooding = true;
            return None;
        }
        let mut frame = vec![0; length as usize];
        self.stdout.read_exact(&mut frame).ok().map(|()| frame)
    }

    /// Reads until a line feed, the limit or the end of the output.
    fn read_line(&mut self, seconds: u64) -> Read<String> {
        let mut line = Vec::new();
        let read = loop {
            let read = self.stdout.by_ref().take(LONGEST_LINE).read_until(b'\n', &mut line);
            if !is_jvm_log(&line) || !line.ends_with(b"\n") {
                break read;
            }
            line.clear();
        };
        self.is_flooding = line.len() as u64 == LONGEST_LINE;
        let is_complete = read.is_ok() && line.ends_with(b"\n");
        let answer = if is_complete { Ok(()) } else { Err(self.no_answer(&line, seconds)) };
        self.watch.stop();
        self.start_advice = None;
        answer?;
        String::from_utf8(line).map_err(|_| "expected an answer in UTF-8, found other bytes".to_owned())
    }

    /// Describes why there is no complete line. `line` is its beginning.
    fn no_answer(&mut self, line: &[u8], seconds: u64) -> String {
        if self.is_flooding {
            self.started.end();
        }
        let status = self.started.wait();
        let has_succeeded = status.as_ref().is_ok_and(|status| status.success());
        let status = status.map_or_else(|error| error.to_string(), |status| status.to_string());
        let mut text = match self.watch.is_late() {
            _ if self.is_flooding => {
                format!("expected an answer of at most {} MB, found a longer line", LONGEST_LINE >> 20)
            }
            true => format!(
                "expected an answer within {seconds} s, found none: does it loop, wait, or not flush its output?\n\
                 To allow more time for a step, set {PATIENCE} to a number of seconds."
            ),
            false => format!("expected an answer, but it ended ({status})"),
        };
        if let Some(advice) = self.start_advice.as_ref().filter(|_| has_succeeded) {
            text += &format!("\n{advice}");
        }
        if !line.is_empty() {
            let beginning = String::from_utf8_lossy(&line[..line.len().min(400)]);
            text += &format!("\nIts last output has no line feed: {:?}", cut(&beginning, 80));
        }
        text + &self.stderr.last_lines()
    }
}

impl Connection for Process {
    fn exchange(&mut self, question: &str) -> Read<String> {
        let seconds = self.send(&[question.as_bytes(), b"\n"].concat());
        let line = self.read_line(seconds)?;
        let line = line.trim_start_matches('\u{feff}').trim();
        let more = self.stdout.buffer().trim_ascii();
        if line.starts_with('{') && !more.is_empty() && !is_jvm_log(more) {
            let more = String::from_utf8_lossy(more);
            return Err(format!(
                "expected one line for each question, found a further one: {:?}",
                cut(more.lines().next().unwrap_or_default(), 100)
            ));
        }
        Ok(line.to_owned())
    }

    fn exchange_bytes(&mut self, question: &[u8]) -> Read<Vec<u8>> {
        let length = (question.len() as u32).to_le_bytes();
        let seconds = self.send(&[&[frame::BEGINNING], &length[..], question].concat());
        if self.stdout.fill_buf().is_ok_and(|bytes| bytes.first().is_some_and(|first| *first != frame::BEGINNING)) {
            // A line feed may never come, so this shows only what has arrived.
            let text = String::from_utf8_lossy(self.stdout.buffer());
            return Err(stray_output(text.split(['\n', '\0']).next().unwrap_or_default()));
        }
        let answer = self.read_frame().ok_or_else(|| self.no_answer(&[], seconds));
        self.watch.stop();
        answer
    }
}

/// Gives a command the time zone UTC. With the zone of the machine, a seed would not give the same run everywhere.
pub fn in_utc(command: &mut Command) -> &mut Command {
    command.env("TZ", "UTC")
}

/// Returns the maximum seconds for a step.
pub fn step_seconds() -> u64 {
    let seconds = std::env::var(PATIENCE).ok().and_then(|seconds| seconds.parse::<u32>().ok());
    seconds.filter(|seconds| *seconds > 0).map_or(STEP_SECONDS, u64::from)
}

/// Describes why a command cannot be started.
pub fn cannot_run(command: &Command, error: &io::Error) -> String {
    let file = Path::new(command.get_program());
    let program = file.display();
    match error.kind() {
        // The system gives the same error if the file is there, and its interpreter is not.
        io::ErrorKind::NotFound if file.is_absolute() && file.is_file() => Beginning::from_file(file)
            .missing_interpreter(file)
            .unwrap_or_else(|| format!("{program} cannot be run: its interpreter or loader was not found; the path after #! must be absolute, \
 and a compiled program must be built for this system")),
        io::ErrorKind::NotFound => format!("there is no command or file {program}; check its name, or install it"),
        _ => format!("{program} cannot be run: {error}"),
    }
}
