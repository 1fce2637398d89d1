//! Presses keys in the real program, on a terminal that `script` provides, and measures the time until the screen changes.

#![expect(clippy::disallowed_methods, reason = "a thread reads the screen while the keys are pressed")]

use std::io::{Read, Write};
use std::process::{Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::time::{Duration, Instant};

const PROGRAM: &str = env!("CARGO_BIN_EXE_pessimist");

/// A screen that has not changed for this long is complete.
const QUIET: Duration = Duration::from_millis(150);

/// Returns the time of `pessimist run`, which is the baseline.
pub fn run(scenario: &str) -> Duration {
    let started = Instant::now();
    Command::new(PROGRAM).args(["run", scenario, "--no-ask"]).output().expect("the program runs");
    started.elapsed()
}

/// Opens a scenario on a screen of 80 by 24. Returns the time until its first frame, and the time of each key that changes the screen.
pub fn view(scenario: &str, keys: &[&str]) -> (Duration, Vec<Duration>) {
    let state = std::env::temp_dir().join(format!("pessimist-bench-{}", std::process::id()));
    let started = Instant::now();
    let mut child = Command::new("script")
        .args(["-qec", &format!("stty rows 24 cols 80; exec '{PROGRAM}' view {scenario}"), "/dev/null"])
        .envs([
            ("TERM", "xterm".as_ref()),
            ("XDG_STATE_HOME", state.as_os_str()),
            ("XDG_CONFIG_HOME", state.as_os_str()),
        ])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the program `script` of util-linux is installed");
    let mut input = child.stdin.take().expect("it is piped");
    let screen = changes(child.stdout.take().expect("it is piped"));
    // The header is the first part of a frame that has the scenario's name.
    let header = screen.iter().find(|(_, text)| text.contains(scenario)).expect("the debugger opens");
    let mut times = Vec::new();
    for key in keys {
        while screen.recv_timeout(QUIET).is_ok() {}
        let pressed = Instant::now();
        input.write_all(key.as_bytes()).expect("the debugger reads keys");
        let (answered, _) = screen.recv().expect("the debugger draws a frame after each key");
        times.push(answered - pressed);
    }
    input.write_all(b"\x03").expect("the debugger reads keys");
    child.wait().expect("Ctrl-C ends the debugger");
    let _ = std::fs::remove_dir_all(state);
    (header.0 - started, times)
}

/// Returns each piece of output with the time at which it arrived.
fn changes(mut output: impl Read + Send + 'static) -> Receiver<(Instant, String)> {
    let (sender, changes) = channel();
    std::thread::spawn(move || {
        let mut bytes = vec![0; 1 << 16];
        while let Ok(length @ 1..) = output.read(&mut bytes) {
            let _ = sender.send((Instant::now(), String::from_utf8_lossy(&bytes[..length]).into_owned()));
        }
    });
    changes
}
