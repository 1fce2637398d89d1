//! Measures the time that a process has had for its work, so that a busy machine fails no correct program.
//!
//! While the process is ready to compute, only its CPU time counts. While it waits for anything else, the time on the clock counts, so a
//! process that sleeps for ever still reaches its limit. Only Linux tells the two apart, in `/proc`. Elsewhere all time counts.

use crate::leftovers::with_descendants;
use std::fs;
use std::path::Path;
use std::time::Duration;

/// The unit of the times in `/proc`, which is `1 / USER_HZ`.
const CLOCK_TICK: Duration = Duration::from_millis(10);

/// A stopwatch for a process and all that it has started.
pub struct Stopwatch {
    process: u32,
    /// Their CPU time at the last look.
    cpu: Duration,
}

impl Stopwatch {
    /// Creates one for a process that has just been started.
    pub fn new(process: u32) -> Self {
        Stopwatch { process, cpu: Duration::ZERO }
    }

    /// Returns the part that counts of the `interval` which has just ended.
    pub fn lap(&mut self, interval: Duration) -> Duration {
        let processes = with_descendants(&[self.process]);
        let cpu = processes.iter().filter_map(|process| cpu_time(*process)).sum();
        let used = Duration::saturating_sub(cpu, std::mem::replace(&mut self.cpu, cpu));

        if processes.iter().any(|process| is_ready(*process)) { used.min(interval) } else { interval }
    }
}

/// Returns the CPU time of a process, with that of its children which have ended.
fn cpu_time(process: u32) -> Option<Duration> {
    // These are the fields 14 to 17 in proc_pid_stat(5).
    let fields = fields_of(Path::new(&format!("/proc/{process}")))?;
    let ticks: u32 = fields.split(' ').skip(11).take(4).filter_map(|field| field.parse::<u32>().ok()).sum();
    Some(CLOCK_TICK * ticks)
}

/// Returns whether a thread of the process computes or waits for a processor. The thread that asks does not count.
fn is_ready(process: u32) -> bool {
    let asking = Path::new("/proc").join(fs::read_link("/proc/thread-self").unwrap_or_default());
    let threads = fs::read_dir(format!("/proc/{process}/task")).into_iter().flatten().flatten();

    let mut others = threads.map(|thread| thread.path()).filter(|thread| *thread != asking);
    others.any(|thread| fields_of(&thread).is_some_and(|fields| fields.starts_with('R')))
}

/// Returns the fields of a process or a thread from the third on, which is its state. The name before it can contain spaces.
fn fields_of(folder: &Path) -> Option<String> {
    let stat = fs::read_to_string(folder.join("stat")).ok()?;
    Some(stat.rsplit_once(") ")?.1.to_owned())
}

#[cfg(all(test, target_os = "linux"))]
#[expect(clippy::disallowed_methods, reason = "a process can only be watched in real time")]
mod tests {
    use super::*;
    use crate::leftovers::Started;
    use std::process::Command;

    /// Returns the part of an hour that counts for a script, which has really had a moment.
    fn counted(script: &str) -> Duration {
        let started = Started::spawn(Command::new("/bin/sh").args(["-c", script])).unwrap();
        std::thread::sleep(Duration::from_millis(300));
        Stopwatch::new(started.child.id()).lap(Duration::from_secs(3600))
    }

    #[test]
    fn waiting_for_a_processor_does_not_count_but_sleeping_does() {
        assert!(counted("(while :; do :; done) & wait") < Duration::from_secs(60));
        assert!((0..20).any(|_| counted("sleep 60") == Duration::from_secs(3600)));
    }
}
