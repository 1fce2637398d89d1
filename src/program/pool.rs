//! The instances of a program. All threads share them, and one of them [repeats steps](crate::repetition).

#![expect(clippy::disallowed_types, reason = "real time determines the number of instances, and no result of a step")]

use crate::data::Read;
use crate::declaration::Declaration;
use crate::record::Names;
use crate::worker::{Connection, Duty, Worker};
use serde_json::Value as Json;
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::thread::{self, ThreadId};
use std::time::{Duration, Instant};

/// Maximum number of instances that may hang or end before no further one is started. Each can cost seconds, and a sweep has thousands of runs.
const MOST_LOST: usize = 3;

/// Total time that threads wait for busy instances before they start a further one. Our choice: a few times the start of an interpreter,
/// so that short commands do not pay for it.
const WAITING: Duration = Duration::from_millis(300);

pub type Connect = dyn Fn(Duty) -> Read<Box<dyn Connection>> + Send + Sync;

pub struct Pool {
    /// The first answer, which all instances must repeat.
    declared: Json,
    state: Mutex<State>,
    /// For each duty, the signal that an instance is no longer busy.
    released: [Condvar; 2],
    /// This is dropped last, because it can own the compiled program that the instances run.
    connect: Box<Connect>,
}

#[derive(Default)]
struct State {
    /// For each duty, the instances that wait for a question, each with the thread that has used it last, and the number of the others.
    idle: [Vec<(ThreadId, Worker)>; 2],
    busy: [usize; 2],
    /// The time that threads have waited since the last start.
    waited: Duration,
    /// The reasons why instances were lost.
    lost: Vec<String>,
}

/// A thread's right to use one instance.
pub struct Lease<'a> {
    pool: &'a Pool,
    duty: Duty,
}

impl Pool {
    /// Starts an instance for each duty, at the same time. Also returns their declaration.
    pub fn start(connect: Box<Connect>, names: &Names) -> Read<(Pool, Declaration)> {
        let (first, second) = (connect(Duty::Step)?, connect(Duty::Check)?);
        let (worker, declared) = Worker::start(first, Duty::Step)?;
        let declaration = Declaration::read(&declared, names)?;
        let checker = Worker::start_like(second, Duty::Check, &declared)?;
        let idle = [worker, checker].map(|it| vec![(thread::current().id(), it)]);
        let state = Mutex::new(State { idle, ..State::default() });
        Ok((Pool { declared, state, released: Default::default(), connect }, declaration))
    }

    /// Returns an instance. It is used again only if it is [given back](Lease::give_back).
    pub fn take(&self, duty: Duty) -> Read<(Worker, Lease<'_>)> {
        let mut state = self.wait_for(duty);
        if let Some(why) = state.lost.get(MOST_LOST - 1) {
            return Err(format!(
                "this step was not tried, because {MOST_LOST} earlier ones gave no answer. The last of them:\n{why}"
            ));
        }
        state.busy[duty as usize] += 1;

        // The instance that this thread has used last has its objects.
        let (me, idle) = (thread::current().id(), &mut state.idle[duty as usize]);
        let own = idle.iter().rposition(|(user, _)| *user == me);
        let idle = own.map(|index| idle.remove(index)).or_else(|| idle.pop());
        drop(state);

        let lease = Lease { pool: self, duty };
        Ok((idle.map_or_else(|| self.start_another(duty), |(_, worker)| Ok(worker))?, lease))
    }

    /// Returns an instance that has never carried out a step.
    pub fn take_new(&self) -> Read<(Worker, Lease<'_>)> {
        locked(&self.state).busy[Duty::Step as usize] += 1;
        let lease = Lease { pool: self, duty: Duty::Step };
        Ok((self.start_another(Duty::Step)?, lease))
    }

    fn start_another(&self, duty: Duty) -> Read<Worker> {
        let started = (self.connect)(duty).and_then(|it| Worker::start_like(it, duty, &self.declared));
        started.inspect_err(|why| self.count_loss(why))
    }

    /// Notes that an instance has hung or ended.
    pub fn count_loss(&self, why: &str) {
        locked(&self.state).lost.push(why.to_owned());
    }

    /// Gives out no further instance.
    pub fn close(&self) {
        locked(&self.state).lost.resize(MOST_LOST, "the program was stopped".to_owned());
    }

    /// Waits until an instance is idle, or one may be started. Few steps are repeated, so one instance is enough for that duty.
    fn wait_for(&self, duty: Duty) -> MutexGuard<'_, State> {
        let mut state = locked(&self.state);
        while state.idle[duty as usize].is_empty() && state.busy[duty as usize] > 0 {
            if duty == Duty::Step && state.waited >= WAITING {
                state.waited = Duration::ZERO;
                break;
            }
            let since = Instant::now();
            state =
                self.released[duty as usize].wait_timeout(state, WAITING).unwrap_or_else(PoisonError::into_inner).0;
            if duty == Duty::Step {
                state.waited += since.elapsed();
            }
        }
        state
    }
}

impl Lease<'_> {
    pub fn give_back(self, worker: Worker) {
        locked(&self.pool.state).idle[self.duty as usize].push((thread::current().id(), worker));
    }
}

impl Drop for Lease<'_> {
    fn drop(&mut self) {
        locked(&self.pool.state).busy[self.duty as usize] -= 1;
        self.pool.released[self.duty as usize].notify_one();
    }
}

/// Locks a mutex, even if a thread has panicked while holding it.
pub fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
