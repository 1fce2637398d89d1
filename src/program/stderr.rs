//! The standard error of a child process. A thread reads all of it, so that the process never waits for a reader.

use crate::go_panic;
use crate::pool::locked;
use crate::shortage::{check_reserves, start_thread};
use std::io::Read;
use std::sync::{Arc, Mutex, mpsc};
use std::time::Duration;

/// Maximum number of bytes and of lines that are kept from the end.
const LAST_BYTES: usize = 4096;
const LAST_LINES: usize = 8;

/// Maximum number of bytes that are kept from the beginning of a panic in Go.
const PANIC_BYTES: usize = 1 << 16;

/// The end of a process's standard error.
pub struct Stderr {
    last: Arc<Mutex<Vec<u8>>>,
    /// This channel is closed when standard error is.
    end: mpsc::Receiver<()>,
}

impl Stderr {
    /// Starts to read.
    pub fn watch(mut stderr: impl Read + Send + 'static) -> Stderr {
        let (last, (open, end)) = (Arc::<Mutex<Vec<u8>>>::default(), mpsc::channel::<()>());
        let kept = last.clone();
        start_thread(move || {
            let mut block = [0; LAST_BYTES];
            while let Ok(length @ 1..) = stderr.read(&mut block) {
                let mut last = locked(&kept);
                last.extend_from_slice(&block[..length]);
                let surplus = last.len().saturating_sub(LAST_BYTES);
                let start = panic_start(&last).map_or(surplus, |start| start.min(surplus));
                // A long report loses its middle.
                last.drain((start + PANIC_BYTES).min(surplus)..surplus);
                last.drain(..start);
            }
            drop(open);
        });
        Stderr { last, end }
    }

    /// Waits a moment for the last output of a process that has ended.
    pub fn wait(&self) {
        _ = self.end.recv_timeout(Duration::from_millis(500));
    }

    /// Returns whether the process has complained about a missing file.
    pub fn misses_file(&self) -> bool {
        let text = String::from_utf8_lossy(&locked(&self.last)).into_owned();
        text.contains("No such file")
            || text.contains("Cannot find module")
            || text.contains("Unable to access jarfile")
    }

    /// Returns the cause and the user's frames, if a process in Go has ended with a panic.
    pub fn go_panic(&self) -> Option<String> {
        check_reserves();
        self.wait();
        let last = locked(&self.last);
        go_panic::summary(&String::from_utf8_lossy(&last[panic_start(&last)?..]))
    }

    /// Returns the last lines of a process that has ended, with a heading on a new line. Empty if there are none.
    pub fn last_lines(&self) -> String {
        if let Some(panic) = self.go_panic() {
            return format!("\n{panic}");
        }
        let last = locked(&self.last);
        let text = String::from_utf8_lossy(&last[last.len().saturating_sub(LAST_BYTES)..]);
        // Node.js prints many lines of its own stack after the cause of an error.
        let lines: Vec<&str> =
            text.lines().filter(|line| !line.trim().is_empty() && !line.contains("node:internal")).collect();
        match &lines[lines.len().saturating_sub(LAST_LINES)..] {
            [] => String::new(),
            lines => format!("\nIts last lines on standard error:\n  {}", lines.join("\n  ")),
        }
    }
}

/// Returns the position of the last words with which Go reports a panic. They can follow a line that the program has not finished.
fn panic_start(bytes: &[u8]) -> Option<usize> {
    // Go indents a further panic that a deferred call causes.
    let begins = |at: &usize| {
        go_panic::BEGINNINGS.iter().any(|words| bytes[*at..].starts_with(words.as_bytes()))
            && !bytes[..*at].ends_with(b"\t")
    };
    (0..bytes.len()).rev().filter(|at| matches!(bytes[*at], b'p' | b'f')).find(begins)
}
