//! The interface to a scenario that is ready to run, and the results of its runs.
//!
//! A panic of a protocol's code, which may be a student's, is such a result. It is caught, and not printed when it happens.

use super::ending::Ended;
use super::live::LiveRun;
use super::model::Model;
use super::protocol_info::ProtocolInfo;
use super::scripts::Scripts;
use super::session::{Panic, Session};
use super::steered::SteeredRun;
use super::turns::Resume;
use super::watchers::Beside;
use pessimist_check::watch::Wanted;
use pessimist_check::{Feature, Judge, Measures, Meter, Traffic};
use pessimist_kernel::search::{Bounds, NoSpace, Space};
use pessimist_kernel::{CalmSettings, Plan, StopReason, Stuck};
use pessimist_node::{EventId, HandlerFailure, SimTime, catch_failure};
use pessimist_trace::Lines;
use std::cell::{Cell, RefCell};
use std::panic::{PanicHookInfo, set_hook, take_hook};
use std::sync::Once;

/// A scenario that is ready to run, with any seed, any number of times, on any thread.
///
/// Only the registry makes runners: other crates cannot implement this trait.
pub trait Runner: Sealed + Send + Sync {
    /// Returns what is known about the protocol.
    fn protocol(&self) -> &ProtocolInfo;

    /// Runs the scenario and keeps only what a verdict needs.
    fn judge(&self, seed: u64) -> Result<CheckedRun, Failure>;

    /// Like [`Runner::judge`], with a second observer.
    fn watch(&self, seed: u64, beside: Beside) -> Result<Ended, Failure>;

    /// Runs the scenario and collects the kinds of states and faults that the run reached.
    fn cover(&self, seed: u64) -> Result<(CheckedRun, Vec<Feature>), Failure>;

    /// Runs the scenario and keeps the whole run for inspection. If the protocol's code panics, the run ends with the event that
    /// caused that: see [`Session::panic`].
    ///
    /// `progress` is called every few events with the number of events and the true time. If it returns false, the run is interrupted.
    fn open_to_panic(&self, seed: u64, lines: Lines, progress: &mut Progress<'_>) -> Result<RecordedRun, Failure>;

    /// Begins a run like that of [`Runner::judge`] which can take turns with others. `None` if this runner's runs cannot.
    fn begin(&self, seed: u64) -> Option<Resume>;

    /// Begins a run that goes on piece by piece.
    fn live(&self, seed: u64) -> Box<dyn LiveRun>;

    /// Begins a run that a hunt steers.
    fn steered(&self, seed: u64) -> Box<dyn SteeredRun>;

    /// Runs the steps up to the one with the event `last`, and then a calm end. With `only_end`, conditions are judged only in the last
    /// state, which is much faster. Returns `None` if the run fails.
    fn judge_calmly(&self, seed: u64, last: EventId, end: CalmSettings, only_end: bool) -> Option<CheckedRun>;

    /// Returns the runs that follow a script instead of the clock.
    fn scripts(&self) -> &dyn Scripts;

    /// Returns the space of all orders in which events can happen in the scenario's small model, and watches for
    /// `wanted`.
    fn space(&self, bounds: &Bounds, wanted: &Wanted) -> Result<Box<dyn Space>, NoSpace>;

    /// Returns the steps of single nodes, for proofs.
    fn model(&self, bounds: &Bounds) -> Result<Box<dyn Model>, NoSpace>;

    /// Returns a runner whose judged and steered runs also note the handlers that they never call, as [`Runner::cover`] does.
    fn noting_handlers(&self) -> Box<dyn Runner>;

    /// Returns a runner whose program checks the copies of its states with this seed, in place of the scenario's own.
    fn checking_copies(&self, seed: u64) -> Box<dyn Runner>;

    /// Returns a runner for the same protocol and configuration with another plan.
    fn replanned(&self, plan: Plan) -> Box<dyn Runner>;
}

impl dyn Runner + '_ {
    /// Like [`Runner::open_to_panic`], but a panic of the protocol's code is a failure.
    pub fn open(&self, seed: u64, lines: Lines, progress: &mut Progress<'_>) -> Result<RecordedRun, Failure> {
        let opened = self.open_to_panic(seed, lines, progress)?;
        opened.session.panic().map(Panic::as_failure).map_or(Ok(opened), Err)
    }

    /// Runs the scenario and computes its measures. This takes longer than [`Runner::judge`], because every message is measured.
    pub fn measure(&self, seed: u64) -> Result<(CheckedRun, Measures), Failure> {
        let Ended { run, beside } = self.watch(seed, Beside::Meter(Meter::default()))?;
        let Beside::Meter(meter) = beside else { unreachable!("a run keeps its observer") };
        let measures = Measures::of_run(&run.judge, &meter, run.end);
        Ok((run, measures))
    }

    /// Runs the scenario and measures the traffic between each two nodes.
    pub fn measure_traffic(&self, seed: u64) -> Result<(CheckedRun, Traffic), Failure> {
        let Ended { run, beside } = self.watch(seed, Beside::Traffic(Traffic::default()))?;
        let Beside::Traffic(traffic) = beside else { unreachable!("a run keeps its observer") };
        Ok((run, traffic))
    }
}

/// Keeps other crates from implementing [`Runner`], because they cannot name this trait. So `Runner` can get further methods.
pub trait Sealed {}

/// Receives the number of events of a run and its true time. Returns whether the run should continue.
pub type Progress<'a> = dyn FnMut(u32, SimTime) -> bool + 'a;

/// A run that was kept for inspection.
pub struct RecordedRun {
    pub session: Box<dyn Session>,
    pub judge: Judge,
}

/// A run of which only the results of the checks were kept.
pub struct CheckedRun {
    pub judge: Judge,
    pub over: StopReason,
    pub end: SimTime,
    pub events: u32,
}

/// The reason why a run gave no result.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    #[error("interrupted")]
    Interrupted,
    #[error("the trace cannot be written: {0}")]
    Output(#[from] std::io::Error),
    /// The protocol's own code panicked, or its program failed.
    #[error("{}", .0.describe())]
    Panicked(HandlerFailure),
    /// An event of the schedule cannot happen.
    #[error("{0}")]
    Stuck(Stuck),
    /// The event at which a manual branch begins is not the event for which the branch was made.
    #[error("after: (event: {}, ..) {text}", event.0)]
    Departed {
        event: EventId,
        /// The expected event, and the event that was found.
        text: String,
    },
}

thread_local! {
    /// Whether this thread is running a protocol's code.
    static RUNS_PROTOCOL: Cell<bool> = const { Cell::new(false) };
    /// The position in the source of the last panic on this thread.
    static LOCATION: RefCell<Option<String>> = const { RefCell::new(None) };
}

fn note_location(panic: &PanicHookInfo<'_>) {
    let location = panic.location().map(|at| format!("{}:{}", at.file(), at.line()));
    LOCATION.with_borrow_mut(|last| *last = location);
}

/// Installs a panic hook that keeps panics of protocol code away from the previous hook. Call it again after you set
/// a hook of your own, because that hook would receive these panics first.
pub fn hush_protocol_panics() {
    let usual = take_hook();
    set_hook(Box::new(move |panic| if RUNS_PROTOCOL.get() { note_location(panic) } else { usual(panic) }));
}

/// Runs the code of a protocol. Returns its panic as a failure and prints nothing.
pub fn caught<R>(run: impl FnOnce() -> R) -> Result<R, Failure> {
    static HOOK: Once = Once::new();
    HOOK.call_once(hush_protocol_panics);
    let outer = RUNS_PROTOCOL.replace(true);
    let result = catch_failure(run);
    RUNS_PROTOCOL.set(outer);
    result.map_err(|panic| {
        let failure = HandlerFailure::from_payload(&*panic);
        if let HandlerFailure::Program(program) = &failure {
            LOCATION.set(program.place.clone());
        }
        Failure::Panicked(failure)
    })
}

/// Returns the position in the source of the last panic that this thread caught, such as `src/lib.rs:31`.
pub fn last_location() -> Option<String> {
    LOCATION.with_borrow(Clone::clone)
}
