//! `check-history`: checks whether a history recorded by another system's test keeps a consistency model, or which isolation levels it keeps.

mod model_parser;

use crate::error::{CliError, Exit, exit_after};
use crate::files::packed;
use crate::files::source::{self, InputFiles};
use crate::invocation::Invocation;
use crate::output::{message, print};
use crate::progress::{interrupted, interruptible};
use crate::shell::quoted;
use clap::{Args, ValueEnum};
use pessimist_check::transactions::Isolation;
use pessimist_check::{Counter, Property};
use pessimist_explore::Scorecard;
use pessimist_import::history::{
    Check, CheckError, HistoryFile, HistoryReport, Initial, Kind, Mistake, Object, check_schedule, find_history,
    is_schedule,
};
use pessimist_node::SimSpan;
use pessimist_report::diagram::counterexample_figure;
use std::path::{Path, PathBuf};

#[derive(Args, Debug)]
#[command(
    after_help = "The exit status is 0 if the consistency model or the isolation level holds, and 1 if it does not. It is 4 if the history is not decided or has nothing to judge, and 3 if the file is wrong.\n\n\
    How histories are read:\n\
    \x20 :ok     it took effect\n\
    \x20 :fail   it took no effect, for any reason: it constrains nothing\n\
    \x20 :info   it may take effect at any later time, or never\n\
    \x20 :drain  stands for dequeues until the queue is empty\n\
    \x20 nil     from a read: there was no value; from a dequeue: the queue was empty"
)]
pub struct CheckHistory {
    /// A history in EDN, JSON or JSON lines, a Jepsen log, or a folder such as store/latest; also `P1: W(x)1 R(y)0`, or a schedule `r1(x) w2(x)`; - for standard input
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// The type of the object; each key is checked separately
    #[arg(long, value_name = "M", value_parser = model_parser::ModelParser)]
    pub model: Model,
    /// The consistency model that a register or kv must keep
    #[arg(long, value_name = "C", default_value = "linearizable")]
    pub consistency: Consistency,
    /// The isolation level that transactions must keep [default: report all levels; the exit code is that of strict-serializable]
    #[arg(long, value_name = "LEVEL")]
    pub isolation: Option<Level>,
    /// Value of every key before the first operation, such as 0; for register, kv, counter and txn. Without it, keys start without a value, counters at 0, and keys of transactions as their reads suggest
    #[arg(long, value_name = "V", allow_hyphen_values = true)]
    pub initial: Option<String>,
    /// Show the order that makes a valid history valid: a linearization, or a serial order
    #[arg(long)]
    pub order: bool,
    /// Maximum number of states to visit; beyond it, the history is undecided
    #[arg(long, value_name = "N", default_value_t = 5_000_000, value_parser = clap::value_parser!(u64).range(1..))]
    pub limit_states: u64,
    /// Maximum time, such as 30s or 2m
    #[arg(long, value_name = "T", default_value = "30s")]
    pub limit_time: String,
    /// Output format
    #[arg(long, default_value = "text")]
    pub format: Format,
}

/// The forms of a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// For people.
    Text,
    /// For programs: one JSON object per line.
    Json,
    /// A timeline of the calls that break the model, for a slide.
    Svg,
}

/// Object types that a recorded history can be checked against.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Model {
    /// :read :write :cas.
    #[value(alias = "cas-register")]
    Register,
    /// :get :put :append :cas :delete, by key; appends build a string, or a list if reads return lists.
    Kv,
    /// :enqueue :dequeue :drain, first in, first out.
    #[value(alias = "fifo-queue")]
    Queue,
    /// :enqueue :dequeue :drain, in any order.
    #[value(alias = "unordered-queue")]
    Bag,
    /// :add :read.
    Set,
    /// :acquire :release; only the holder can release it.
    Lock,
    /// :acquire :release; any process can release it.
    Mutex,
    /// Transactions, as Elle reads them: [[:append :x 1] [:r :x [1]]] or [[:w :x 1] [:r :x 1]].
    #[value(alias = "list-append", alias = "rw-register")]
    Txn,
    /// :add :read, of integers; a read returns the sum.
    Counter,
}

/// Consistency models and session guarantees.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Consistency {
    Linearizable,
    Sequential,
    Causal,
    ReadYourWrites,
    MonotonicReads,
    MonotonicWrites,
    WritesFollowReads,
}

impl Consistency {
    /// Returns the model's property, if it is weaker than linearizability.
    fn weaker(self) -> Option<Property> {
        match self {
            Consistency::Linearizable => None,
            Consistency::Sequential => Some(Property::SequentiallyConsistent),
            Consistency::Causal => Some(Property::CausallyConsistent),
            Consistency::ReadYourWrites => Some(Property::ReadYourWrites),
            Consistency::MonotonicReads => Some(Property::MonotonicReads),
            Consistency::MonotonicWrites => Some(Property::MonotonicWrites),
            Consistency::WritesFollowReads => Some(Property::WritesFollowReads),
        }
    }
}

/// Isolation levels of transactions, from the weakest to the strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Level {
    /// Transactions read only what others have committed.
    ReadCommitted,
    /// Each transaction reads from one snapshot, and no update is lost.
    SnapshotIsolation,
    /// The transactions might have run one after another.
    Serializable,
    /// The same, each between its beginning and its end.
    StrictSerializable,
}

pub fn check_history(invocation: &Invocation, check: &CheckHistory) -> Result<Exit, CliError> {
    let limit: SimSpan = check.limit_time.parse().map_err(CliError::usage)?;
    if check.isolation.is_some() && check.model != Model::Txn {
        return Err(CliError::usage("--isolation is for transactions: --model txn"));
    }
    let weaker = check.consistency.weaker();
    if weaker.is_some() && !matches!(check.model, Model::Register | Model::Kv) {
        return Err(CliError::usage("--consistency is for reads and writes: --model register or --model kv"));
    }
    if check.order && !matches!(check.consistency, Consistency::Linearizable | Consistency::Sequential) {
        return Err(CliError::usage(
            "--order needs --consistency linearizable or sequential: weaker models have no single order",
        ));
    }
    let object = match check.model {
        Model::Counter => Object::Counter(counter(check)?),
        // The initial value of transactions is read like that of a register.
        Model::Register | Model::Txn => Object::Other(Kind::Register),
        Model::Kv => Object::Other(Kind::KeyValue),
        Model::Queue => Object::Other(Kind::Queue),
        Model::Set => Object::Other(Kind::Set),
        Model::Lock => Object::Other(Kind::Lock),
        Model::Bag => Object::Other(Kind::Bag),
        Model::Mutex => Object::Other(Kind::Mutex),
    };
    let settings = Check {
        initial: initial(check, object)?,
        isolation: check.isolation.map(isolation),
        shows_order: check.order,
        limit_states: check.limit_states,
        limit_time: limit,
        is_interrupted: interrupted,
        quote: |value| quoted(value, "_-+.:/"),
    };
    let (name, text) = read(&invocation.inputs, &check.file)?;
    let report = if is_schedule(&text) {
        refuse_options_for_schedule(check)?;
        check_schedule(&name, &text)
    } else {
        let file = HistoryFile::from_text(name, &text).map_err(CliError::wrong)?;
        drop(text);
        interruptible(|| match (weaker, object) {
            (Some(model), Object::Other(kind)) => settings.weaker_model(file, kind, model),
            _ if check.model == Model::Txn => settings.transactions(file),
            _ => settings.calls(file, object),
        })
    };
    let report = report.map_err(|error| match error {
        CheckError::Wrong(text) => CliError::wrong(text),
        CheckError::Interrupted(how_far) => CliError::interrupted(&how_far),
    })?;
    match check.format {
        Format::Text => print(&report.as_text())?,
        Format::Json => print(&report.as_json().to_string())?,
        Format::Svg => draw(report.as_ref(), &check.file)?,
    }
    Ok(exit_after(&Scorecard::from_ruling("the history", report.ruling())))
}

/// Refuses the options that need values or times, which a schedule does not have.
fn refuse_options_for_schedule(check: &CheckHistory) -> Result<(), CliError> {
    let refusal = if check.model != Model::Txn {
        "this file is a schedule of transactions: write --model txn"
    } else if check.isolation.is_some_and(|level| level != Level::Serializable) {
        "a schedule does not say what its reads return, so it is only tested for conflict serializability: leave out --isolation"
    } else if check.initial.is_some() {
        "a schedule has no values: leave out --initial"
    } else if check.format == Format::Svg {
        "a schedule has no timeline to draw: leave out --format, or write --format json"
    } else {
        return Ok(());
    };
    Err(CliError::usage(refusal))
}

/// Prints the counterexample as a figure. If there is none, the verdict goes to standard error, so that it does not pass for SVG.
fn draw(report: &dyn HistoryReport, path: &Path) -> Result<(), CliError> {
    let Some(example) = report.counterexample() else {
        message!("{}\nnote: there is no counterexample, so nothing is drawn", report.as_text());
        return Ok(());
    };

    let title = format!("A counterexample in {}", source::called(path));
    print(&counterexample_figure(&example, &title).svg)
}

/// Reads a file, standard input, or the history in a folder. Returns its name and its text.
fn read(inputs: &InputFiles, path: &Path) -> Result<(String, String), CliError> {
    let path = if path.is_dir() { find_history(path).map_err(CliError::wrong)? } else { path.to_owned() };
    packed::refuse(inputs, &path)?;
    let text = inputs.read_text(&path, "a history", 256)?;
    Ok((source::called(&path), text))
}

fn isolation(level: Level) -> Isolation {
    match level {
        Level::ReadCommitted => Isolation::ReadCommitted,
        Level::SnapshotIsolation => Isolation::SnapshotIsolation,
        Level::Serializable => Isolation::Serializable,
        Level::StrictSerializable => Isolation::StrictSerializable,
    }
}

fn counter(check: &CheckHistory) -> Result<Counter, CliError> {
    let text = check.initial.as_deref().unwrap_or("0");
    let wrong = |_| CliError::usage(format!("--initial: expected an integer for a counter, found {text}"));
    Ok(Counter { initial: text.parse().map_err(wrong)? })
}

/// Returns the value to write to each key before the first call.
fn initial(check: &CheckHistory, object: Object) -> Result<Option<Initial>, CliError> {
    let (Some(text), Object::Other(kind)) = (&check.initial, object) else { return Ok(None) };
    let wrong = |mistake: Mistake| CliError::usage(format!("--initial: {}\n{}", mistake.text, mistake.accepted));
    Initial::read(text, kind).map(Some).map_err(wrong)
}
