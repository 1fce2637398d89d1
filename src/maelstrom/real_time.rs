//! Real time: the processes run freely, and the simulator performs each event when the clock of this machine reaches its time.
//!
//! Delays, operations and faults still come from the seed. If a process prints something, its server's timer `Print` fires.

#![expect(clippy::disallowed_types, reason = "this run follows the machine's clock")]

use crate::bin::Bin;
use crate::child::{Child, Output};
use crate::message::Message;
use crate::node::{MaelstromNode, Timer};
use crate::server::SETUP_TIME;
use crate::settings::{Config, SERVER_GROUP, Settings};
use pessimist_kernel::{Plan, StopReason, World};
use pessimist_node::{Event, EventId, Fact, Fault, NodeId, SimSpan, SimTime, Sink, SortedMap, SortedSet, What};
use pessimist_program::{Read, Signal, locked, signal_with_children, start_thread};
use pessimist_scenario::{Failure, caught};
use pessimist_trace::{Lines, Recorder};
use std::io::Write;
use std::path::PathBuf;
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

/// Maximum time to wait before the caller is asked whether to go on.
const GLANCE: Duration = Duration::from_millis(100);

/// The processes of one run.
pub struct RealTime {
    bin: Bin,
    printed: SyncSender<Printed>,
    machines: Mutex<SortedMap<NodeId, Machine>>,
}

/// A working directory, which survives a crash, and the process in it.
struct Machine {
    folder: PathBuf,
    process: Option<(Child, Sender<String>)>,
    /// The number of processes so far.
    starts: u32,
    last_input: Option<Message>,
    /// The output that waits for the timer `Print`.
    printed: Vec<Output>,
}

struct Printed {
    server: NodeId,
    /// The number of the process on its machine.
    start: u32,
    at: Instant,
    outputs: Vec<Output>,
}

impl RealTime {
    pub fn start(&self, server: NodeId, name: &str) -> Read<()> {
        let mut machines = locked(&self.machines);
        let (folder, start) = match machines.remove(&server) {
            Some(machine) => (machine.folder, machine.starts + 1),
            None => (self.bin.working_directory()?, 1),
        };
        let printed = self.printed.clone();
        let receive = move |outputs| printed.send(Printed { server, start, at: Instant::now(), outputs }).is_ok();
        let log = self.bin.logs().and_then(|logs| logs.open(name, None));
        let (child, mut stdin) = Child::start(self.bin.command(&folder, None), log, Box::new(receive))?;
        // A thread writes, because a process that is paused or busy does not read.
        let (input, lines) = channel::<String>();
        start_thread(move || _ = lines.iter().try_for_each(|line| stdin.write_all(line.as_bytes())));
        let process = Some((child, input));
        machines.insert(server, Machine { folder, process, starts: start, last_input: None, printed: Vec::new() });
        Ok(())
    }

    pub fn write(&self, server: NodeId, message: &Message, id: u64) {
        if let Some(Machine { process: Some((_, input)), last_input, .. }) = locked(&self.machines).get_mut(&server) {
            _ = input.send(message.line(id));
            *last_input = Some(message.clone());
        }
    }

    /// Describes the last message that a process has got.
    pub fn last_input(&self, server: NodeId) -> String {
        let last = locked(&self.machines).get(&server).and_then(|machine| machine.last_input.clone());
        last.map_or("starts".to_owned(), |last| format!("last got {} from {}", last.in_short(), last.src()))
    }

    /// Returns the messages that a process has printed, or the rules that it has broken.
    pub fn take_printed(&self, server: NodeId) -> Vec<Read<Message>> {
        let mut machines = locked(&self.machines);
        let Some(Machine { process: Some((child, _)), printed, .. }) = machines.get_mut(&server) else {
            return Vec::new();
        };
        let messages = printed.drain(..).filter_map(|output| match output {
            Output::Message(message) => Some(message),
            Output::End => Some(Err(child.describe_end())),
            Output::Failed(why) => Some(Err(why)),
            Output::Saved | Output::Hello(_) | Output::Idle(_) | Output::Unsupported(_) | Output::Remark(_) => None,
        });
        messages.collect()
    }

    /// Keeps output for its server's timer. Returns false if its process has crashed in the meantime.
    fn keep(&self, Printed { server, start, outputs, .. }: Printed) -> bool {
        let mut machines = locked(&self.machines);
        let machine =
            machines.get_mut(&server).filter(|machine| machine.starts == start && machine.process.is_some());
        machine.map(|machine| machine.printed.extend(outputs)).is_some()
    }

    /// Does to a process what a fault has done to its server.
    fn apply(&self, fault: &Fault) {
        let mut machines = locked(&self.machines);
        let Some(machine) = fault.node().and_then(|server| machines.get_mut(&server)) else { return };
        match (fault, &machine.process) {
            (Fault::Crash(_), _) => machine.process = None,
            (Fault::Pause(_), Some((child, _))) => signal_with_children(&[child.id()], Signal::Stop),
            (Fault::Resume(_), Some((child, _))) => signal_with_children(&[child.id()], Signal::Continue),
            _ => {}
        }
    }
}

/// Follows the events of the run.
struct Follower {
    processes: Arc<RealTime>,
    /// The last boot or delivery at each node. It counts as the cause of what the process prints next.
    inputs: SortedMap<NodeId, EventId>,
    /// The number of operations that have not ended.
    open: usize,
}

impl Sink<MaelstromNode> for Follower {
    fn event(&mut self, event: &Event<'_, MaelstromNode>) {
        match (&event.what, event.node) {
            (What::Boot { .. } | What::Deliver { .. }, Some(node)) => _ = self.inputs.insert(node, event.id),
            (What::Fault { fault, .. }, _) => self.processes.apply(fault),
            (What::Operation { .. }, _) => self.open += 1,
            (What::Fact(Fact::Returned { .. } | Fact::TimedOut { .. }), _) => self.open -= 1,
            _ => {}
        }
    }
}

/// The end of a run in real time.
pub struct RealRun {
    /// The number of its events.
    pub events: usize,
    /// The time of its last event.
    pub end: SimTime,
    /// The reason for its end. A failure is one of the program, of writing the lines, or an interruption.
    pub over: Result<StopReason, Failure>,
    /// The longest time by which an event was late, because this machine was busy.
    pub most_late: SimSpan,
}

/// Runs a plan and writes its `lines`. It ends early if all operations have ended after `last_start`, the latest time at which one begins.
/// `goes_on` gets the current time, several times a second.
pub fn run_in_real_time(
    bin: &Bin,
    (plan, settings): (Plan, Settings),
    last_start: SimTime,
    lines: Lines,
    goes_on: &mut dyn FnMut(SimTime) -> bool,
) -> RealRun {
    let (printed, outputs) = sync_channel(256);
    let processes = Arc::new(RealTime { bin: bin.clone(), printed, machines: Mutex::default() });
    let mut recorder = Recorder::new(plan.cluster.clone(), lines);
    let world = World::new(plan, Config { settings, bin: bin.clone(), real_time: Some(processes.clone()) });
    let follower = Follower { processes: processes.clone(), inputs: SortedMap::new(), open: 0 };
    let mut pacer = Pacer { world, follower, recorder: &mut recorder, outputs, most_late: SimSpan::ZERO };
    let over = pacer.run(last_start, goes_on);
    let (end, most_late) = (pacer.world.now(), pacer.most_late);
    drop(pacer);
    locked(&processes.machines).clear();
    let over = recorder.take_failure().map_or(over, |error| Err(error.into()));
    RealRun { events: recorder.trace.len(), end, over, most_late }
}

/// Keeps a world in step with the clock.
struct Pacer<'a> {
    world: World<MaelstromNode>,
    follower: Follower,
    recorder: &'a mut Recorder,
    outputs: Receiver<Printed>,
    most_late: SimSpan,
}

impl Pacer<'_> {
    fn run(&mut self, last_start: SimTime, goes_on: &mut dyn FnMut(SimTime) -> bool) -> Result<StopReason, Failure> {
        let is_every_node_started = self.start_nodes(goes_on)?;
        // If a node has not answered, its time for that is over, and the run continues without waiting until it says so.
        let skipped = Duration::from_nanos(if is_every_node_started { 0 } else { SETUP_TIME.0 });
        let origin = Instant::now();
        if let Some(logs) = self.follower.processes.bin.logs() {
            logs.start_clock(origin, SimSpan(skipped.as_nanos() as u64));
        }
        let time_of =
            |instant: Instant| SimTime((instant.saturating_duration_since(origin) + skipped).as_nanos() as u64);
        let (mut pending, mut glanced) = (None::<Printed>, origin);
        loop {
            if is_every_node_started
                && self.world.now() >= last_start
                && self.follower.open == 0
                && self.next() > last_start
            {
                return Ok(StopReason::Until);
            }
            let (next, now) = (self.next(), time_of(Instant::now()));
            if glanced.elapsed() >= GLANCE {
                glanced = Instant::now();
                goes_on(now).then_some(()).ok_or(Failure::Interrupted)?;
            }
            let wait = Duration::from_nanos(next.0.saturating_sub(now.0));
            pending = pending.or_else(|| self.outputs.recv_timeout(wait.min(GLANCE)).ok());
            match pending.take_if(|printed| time_of(printed.at) < next) {
                Some(printed) => self.print(time_of(printed.at), printed),
                None if pending.is_none() && wait > GLANCE => {}
                None => {
                    self.most_late = self.most_late.max(SimSpan(now.0.saturating_sub(next.0)));
                    if let Some(over) = self.step()? {
                        return Ok(over);
                    }
                }
            }
        }
    }

    /// Boots all nodes, and holds the clock until each process has printed something, so that a slow start is no part of the run. Returns
    /// false if one stays silent.
    fn start_nodes(&mut self, goes_on: &mut dyn FnMut(SimTime) -> bool) -> Result<bool, Failure> {
        let mut silent: SortedSet<NodeId> = self.world.cluster().group(SERVER_GROUP).iter().copied().collect();
        let mut last = Instant::now();
        loop {
            while self.world.next_time() == Some(SimTime::ZERO) && self.step()?.is_none() {}
            if silent.is_empty() || last.elapsed() >= Duration::from_nanos(SETUP_TIME.0) {
                return Ok(silent.is_empty());
            }
            goes_on(SimTime::ZERO).then_some(()).ok_or(Failure::Interrupted)?;
            if let Ok(printed) = self.outputs.recv_timeout(GLANCE) {
                if silent.remove(&printed.server) {
                    last = Instant::now();
                }
                self.print(SimTime::ZERO, printed);
            }
        }
    }

    /// Returns the time of the next event, or the time just after the end of the run.
    fn next(&self) -> SimTime {
        let after_end = self.world.plan().until + SimSpan(1);
        self.world.next_time().map_or(after_end, |next| next.min(after_end))
    }

    fn print(&mut self, time: SimTime, printed: Printed) {
        let server = printed.server;
        if self.follower.processes.keep(printed) {
            self.world.set_timer_at(server, Timer::Print, time, self.follower.inputs[&server]);
        }
    }

    fn step(&mut self) -> Result<Option<StopReason>, Failure> {
        let mut both = (&mut *self.recorder, &mut self.follower);
        caught(|| self.world.step(&mut both))
    }
}
