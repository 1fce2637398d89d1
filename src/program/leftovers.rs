//! The processes that exist now. A signal ends Pessimist without any drop, so it needs this list to end them.
//!
//! A signal cannot ask the work to stop instead: a step may hang, and a command such as `timeout` expects an end at once.

use crate::data::Read;
use crate::pool::locked;
use crate::process::cannot_run;
use crate::shortage::stop_if_short;
use std::io;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::Mutex;

static PROCESSES: Mutex<Vec<u32>> = Mutex::new(Vec::new());

/// Ends all processes. The caller must then remove the temporary folders and end Pessimist.
///
/// From now on, a thread waits for ever if it starts a process or finds that one has ended. Otherwise it would report that end as a
/// failure of the program, and a sweep would store it.
pub fn remove_leftovers() {
    let leftovers = locked(&PROCESSES);
    end_with_children(&leftovers);
    std::mem::forget(leftovers);
}

/// Ends the processes that still run after a command.
pub fn end_processes() {
    end_with_children(&locked(&PROCESSES));
}

/// Waits for ever if [`remove_leftovers`] has begun. Call this before a missing process or folder is reported.
pub fn wait_if_ending() {
    drop(locked(&PROCESSES));
}

/// A child process. The processes that it starts end with it.
pub struct Started {
    /// Use this for the pipes. Only the methods below may wait for it.
    pub child: Child,
    is_over: bool,
}

impl Started {
    /// Starts a process, and registers it for [`remove_leftovers`].
    pub fn spawn(command: &mut Command) -> Read<Started> {
        let mut leftovers = locked(&PROCESSES);
        let spawned = command.spawn().inspect(|child| leftovers.push(child.id()));
        drop(leftovers);
        let child = spawned.inspect_err(stop_if_short).map_err(|error| cannot_run(command, &error))?;
        Ok(Started { child, is_over: false })
    }

    /// Starts a process without input, and returns one pipe with its output and its errors.
    pub fn with_one_output(command: &mut Command) -> Read<(Started, io::PipeReader)> {
        let pipe = io::pipe().and_then(|(reader, writer)| Ok((reader, writer.try_clone()?, writer)));
        let (reader, stdout, stderr) = pipe.map_err(|error| format!("a pipe cannot be created: {error}"))?;
        let started = Started::spawn(command.stdin(Stdio::null()).stdout(stdout).stderr(stderr))?;
        // The pipe ends only if the command no longer holds it.
        command.stdout(Stdio::null()).stderr(Stdio::null());
        Ok((started, reader))
    }

    /// Waits until it has ended, and returns its status.
    pub fn wait(&mut self) -> io::Result<ExitStatus> {
        let status = self.child.wait();
        self.end();
        status
    }

    /// Returns its status if it has ended.
    pub fn try_wait(&mut self) -> Option<ExitStatus> {
        let status = self.child.try_wait().ok()??;
        self.end();
        Some(status)
    }

    /// Ends it and its children. This happens only once, because the system gives its number to another process later.
    pub fn end(&mut self) {
        if std::mem::replace(&mut self.is_over, true) {
            return;
        }
        let id = self.child.id();
        end_with_children(&[id]);
        _ = self.child.kill();
        _ = self.child.wait();
        locked(&PROCESSES).retain(|other| *other != id);
    }
}

impl Drop for Started {
    fn drop(&mut self) {
        self.end();
    }
}

/// Gives a process a group of its own. Then it does not get the user's Ctrl-C, and one signal reaches all of its children.
pub fn in_own_group(command: &mut Command) -> &mut Command {
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(command, 0);
    command
}

/// Ends processes and those that they have started, which would keep their output open. The standard library can only end a process itself.
pub fn end_with_children(ids: &[u32]) {
    if cfg!(windows) && !ids.is_empty() {
        let processes = ids.iter().flat_map(|id| ["/PID".to_owned(), id.to_string()]);
        let mut taskkill = Command::new("taskkill");
        taskkill.args(["/T", "/F"]).args(processes);
        _ = taskkill.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).status();
    }
    signal_with_children(ids, Signal::Kill);
}

/// The signals that Pessimist sends. Unlike the type of `rustix`, this one exists on every system.
#[derive(Clone, Copy)]
pub enum Signal {
    /// Ends a process.
    Kill,
    /// Pauses a process.
    Stop,
    /// Resumes a paused process.
    Continue,
}

/// Sends a signal to processes and those that they have started.
#[cfg(unix)]
pub fn signal_with_children(ids: &[u32], signal: Signal) {
    use rustix::process::{self, Pid};

    let signal = match signal {
        Signal::Kill => process::Signal::KILL,
        Signal::Stop => process::Signal::STOP,
        Signal::Continue => process::Signal::CONT,
    };
    let pid = |id: &u32| Pid::from_raw(id.cast_signed());
    // The list comes first, because a process that has ended no longer lists its children.
    let all = with_descendants(ids);

    // Errors are ignored: a process may have ended already, or lead no group.
    for group in ids.iter().filter_map(pid) {
        _ = process::kill_process_group(group, signal);
    }
    for member in all.iter().filter_map(pid) {
        _ = process::kill_process(member, signal);
    }
}

/// Does nothing, because only Unix has signals.
#[cfg(not(unix))]
pub fn signal_with_children(_: &[u32], _: Signal) {}

/// Adds the descendants that Linux lists. Some have left the group of their parent, as `timeout` and `setsid` do.
pub(crate) fn with_descendants(ids: &[u32]) -> Vec<u32> {
    use std::fs;

    let mut all = ids.to_vec();
    let mut next = 0;
    while let Some(id) = all.get(next) {
        for thread in fs::read_dir(format!("/proc/{id}/task")).into_iter().flatten().flatten() {
            let children = fs::read_to_string(thread.path().join("children")).unwrap_or_default();
            all.extend(children.split_whitespace().filter_map(|child| child.parse::<u32>().ok()));
        }
        next += 1;
    }
    all
}
