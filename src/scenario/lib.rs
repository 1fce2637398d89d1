#![doc = include_str!("README.md")]

// Reads scenario files, and runs them with their protocol.
//
// Where to start reading:
//
// - follow an event to its line: `locate` in `src/scenario/run/simulated_session.rs`; `src/node/places.rs` for Rust and
//   `src/program/origins.rs` for programs; `src/tui/code/` shows the lines, and `src/course/lab/places.rs` names them in hints
// - follow `--set` or `--nodes`: `src/scenario/overrides/`; `src/cli/settings.rs` reads the options
// - follow a change by hand: `src/scenario/changes.rs` applies it. `src/explore/counterfactual/` reads `--but`,
//   `src/tui/update/branches.rs` has the keys, `web/src/changes.rs` the page, and `src/explore/experiments.rs` what they share

mod text;

mod language;

mod resolve;

mod additions;
mod changes;
mod copies;
mod edit;
mod exclusions;
mod faults;
mod fields;
mod overrides;
mod plot;
mod refusals;
mod stored_model;
pub mod tree;

mod run;

mod registry;

pub mod library;

#[cfg(test)]
mod tests;

pub use additions::Additions;
pub use changes::{BRANCH_HEADING, Change, has_later_requests, remove_explanations};
pub use faults::FAULTS_HELP;
pub use language::decode::decode_body;
pub use language::file::{FieldKind, names_of};
pub use language::limits::{Delays, HuntLimits};
pub use language::own_words::HELP as WORDS_HELP;
pub use language::show::{Layer, RuleChoice, Shown};
pub use language::values::{fraction_with_unit, in_millionths, refuse_repeated_unit};
pub use language::{contacts, help, prices, schema, words};
pub use overrides::{DRIFT, MAIN_GROUP, Override, replaces_all_loss, setting_path, with_overrides};
pub use pessimist_kernel::can_end;
pub use plot::{expected_failure, without_plot};
pub use registry::settings::{Setting, readers, settings_of};
pub use registry::{Declared, Documentation, Origin, Others, Registry, Role, Specialiser, Vocabulary};
pub use resolve::choices::{Choice, RightIf};
pub use resolve::claims::Expectation;
pub use resolve::explore::{Exploration, ExploreText, inherits_order};
pub use resolve::invariant::conditions_in;
pub use resolve::moments::{MOMENTS_IN_FIGURE, ShownMoment};
pub use resolve::own_words::unused_words;
pub use resolve::prices::{Place, Prices, Provider, places};
pub use resolve::rules::ANY_KIND;
pub use resolve::schedule::{step_told, step_written};
pub use resolve::work::operation_written;
pub use run::branches::moved_branches;
pub use run::critical::{Recovery, find_critical_step};
pub use run::excerpt::{ChangeForm, Excerpt};
pub use run::handlers::{Handlers, called_handlers};
pub use run::live::{LiveRun, Sent};
pub use run::located::Located;
pub use run::longer::{LongerRuns, events_to_go_on};
pub use run::model::Model;
pub use run::needed::guess::guess_causes;
pub use run::needed::{Effect, blame_of, count_faults_from_start, find_causes, is_matching_send};
pub use run::outline::{Outline, Part, mix};
pub use run::own_code::fields::{Field, plain_name};
pub use run::own_code::lines::{line_in, steps_of_line};
pub use run::own_code::timers::timer_history;
pub use run::own_code::values::{CodeRow, LinePart, lines_of_step, values_of_step};
pub use run::own_code::why_not::{Missing, WhyNotAnswer, condition_steps};
pub use run::own_code::writes::{FieldHistory, field_history};
pub use run::protocol_info::ProtocolInfo;
pub use run::recorded_session::{Reopened, Rerun, Unopened, logged_run, logged_scenario, reopen, run_again};
pub use run::runner::{CheckedRun, Failure, Progress, RecordedRun, Runner, caught, hush_protocol_panics};
pub use run::running::resumable;
pub use run::session::{Countdown, Flight, Follower, Inside, Moment, NodePicture, Panic, Picture, Session, Status};
pub use run::simulated_session::Run;
pub use run::simulation::Simulation;
pub use run::skipped::{describe_skip, skip_notes};
pub use run::stalls::{
    Locator, TIMERS, Waiting, add_code_and_timers, claimed_label, describe_recorded_stall, lacks_progress,
    last_step_of_waiting_call, missed_between, row_lines, stall_lines, stall_rows, waiting_for,
};
pub use run::states::NodeState;
pub use run::steered::{Arrival, SteeredRun, Stepped};
pub use run::tape::TRIAL_GUARD;
pub use run::turns::{PausedRun, current_lane, is_round_over, let_others_run, play_round, spoil_round};
pub use run::work::Work;
pub use stored_model::StoredModel;
pub use text::diagnostic::{Diagnostic, Mistake, Span, nearest};
pub use text::{diagnostic, syntax};

use diagnostic::Checked;
use language::{decode, variant};
use pessimist_check::measures::OwnMeasure;
use pessimist_check::{Answer, Claim, Question};
use pessimist_condition::Condition;
use pessimist_kernel::{Action, Plan};
use pessimist_node::SimTime;
use pessimist_trace::{Decoded, decode, scenario_hash};
use resolve::contacts::Contacts;
use resolve::names::Names;
use resolve::rules::KindNames;
use schema::At;
use serde::de::DeserializeOwned;
use std::io::Read;
use std::path::Path;
use std::sync::Arc;
use syntax::{Body, Kind, Node};

/// Maximum size of a scenario in bytes: 1 MiB, about two hundred times the longest scenario that we ship.
pub const MAX_BYTES: usize = 1 << 20;

/// A parsed scenario. The registry, which knows its protocol, can run it.
#[derive(Clone, Debug)]
pub struct Scenario {
    /// The file's name, as the user gave it.
    pub name: String,
    /// The title shown to users.
    pub title: String,
    /// A hint about what to watch for, in a sentence or two.
    pub look: Option<String>,
    /// The incident or paper that the scenario is based on.
    pub source: Option<String>,
    /// The details that the scenario leaves out or simplifies.
    pub simplified: Option<String>,
    /// The protocol and its configuration, not yet read.
    pub protocol: ProtocolText,
    /// The plan of the run.
    pub plan: Plan,
    /// The questions for the user; [`Action::Ask`] holds an index into this list.
    pub questions: Vec<Question>,
    /// The claims that must be true for the scenario to show its point.
    pub expect: Vec<Expectation>,
    /// The limits and goals of an exhaustive search.
    pub exploration: Exploration,
    /// The names of all variants.
    pub variants: Vec<String>,
    /// The name of the variant that was applied, if any.
    pub variant: Option<String>,
    /// The parsed content without comments and variants, after this variant was applied. Parsing it yields the same
    /// scenario.
    pub content: String,
    /// The same content as a tree, its fields in the order of the file. Tools change it and [print](Node::pretty) it
    /// again.
    pub tree: Node,
    /// 16 hexadecimal digits of the content's BLAKE3 hash.
    pub hash: String,
    choices: Vec<Vec<Choice>>,
    invariant: Vec<Condition>,
    kinds: KindNames,
    measures: Vec<OwnMeasure>,
    prices: Option<Prices>,
    contacts: Option<Contacts>,
    show: Vec<Shown>,
    intro: Option<String>,
    lesson: Option<String>,
    is_regression_test: bool,
    inherits: Vec<String>,
    /// The end of the run in the text. Users can change the one in the plan.
    written_end: SimTime,
    is_changed: bool,
    /// The nodes that a setting such as `--nodes` has added to those of the file.
    added_nodes: Vec<String>,
    text: Arc<str>,
}

/// The protocol's name and its configuration. Only the registry knows the configuration's type.
#[derive(Clone, Debug, PartialEq)]
pub struct ProtocolText {
    /// The name, without quotes, such as `Raft`.
    pub name: String,
    /// The position of the name.
    pub name_span: Span,
    node: Node,
}

/// The name that scenarios use for the protocol of Maelstrom's nodes.
pub const MAELSTROM: &str = "Maelstrom";

impl Scenario {
    /// Returns the text from which the scenario was parsed.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the prices of servers and traffic, if the scenario has them.
    pub fn prices(&self) -> Option<&Prices> {
        self.prices.as_ref()
    }

    /// Parses a scenario and applies one of its variants if `variant` is given. Error messages call the file `name`.
    ///
    /// Without `variant`, all variants are parsed as well, so that a mistake in one is found before a user runs it.
    pub fn parse(name: &str, text: &str, variant: Option<&str>) -> Result<Scenario, Diagnostic> {
        read(name, text, variant).map_err(|mistake| {
            // A text that is too long to parse is also too long to print.
            let text = if text.len() > MAX_BYTES { "" } else { text };
            Diagnostic { file: name.to_owned(), source: text.into(), mistake }
        })
    }

    /// Describes the settings that the variant drops because it replaces whole fields. Authors often mean to keep them.
    pub fn left_out_by_variant(&self) -> Vec<String> {
        match (&self.variant, syntax::parse(&self.text)) {
            (Some(variant), Ok(root)) => language::variant::left_out(&root, variant),
            _ => Vec::new(),
        }
    }

    /// Reads a scenario from a file.
    pub fn load(path: &Path, variant: Option<&str>) -> Result<Scenario, Diagnostic> {
        let name = path.display().to_string();
        let refuse = |mistake| Diagnostic { file: name.clone(), source: "".into(), mistake };
        if path.is_dir() {
            let mistake = Mistake::says(format!("{name} is a directory; expected a scenario file"));
            return Err(refuse(mistake.note("pessimist list  shows the scenarios that are built in")));
        }
        let file = std::fs::File::open(path).map_err(|error| {
            let mistake = Mistake::says(match error.kind() {
                std::io::ErrorKind::NotFound => format!("there is no file {name}"),
                std::io::ErrorKind::PermissionDenied => format!("you have no permission to read {name}"),
                _ => format!("{name} cannot be opened: {error}"),
            });
            refuse(mistake.note("pessimist list  shows the scenarios that are built in"))
        })?;
        Scenario::from_reader(&name, file, variant)
    }

    /// Reads a scenario from any reader, such as standard input. Rejects more than [`MAX_BYTES`] without reading
    /// further.
    pub fn from_reader(name: &str, reader: impl Read, variant: Option<&str>) -> Result<Scenario, Diagnostic> {
        let refuse = |source: &str, mistake| Diagnostic { file: name.to_owned(), source: source.into(), mistake };
        let mut bytes = vec![];
        if let Err(error) = reader.take(MAX_BYTES as u64 + 1).read_to_end(&mut bytes) {
            return Err(refuse("", Mistake::says(format!("{name} cannot be read: {error}"))));
        }
        if bytes.len() > MAX_BYTES {
            return Err(refuse("", too_long(name)));
        }

        let Decoded { text, bad_bytes, .. } = decode(&bytes);
        if let Some(bad) = bad_bytes {
            let place = bad.offset..bad.offset + char::REPLACEMENT_CHARACTER.len_utf8();
            let mistake = Mistake::says(bad.problem()).at(place);
            return Err(refuse(&text, mistake.note("save it as UTF-8, and check that it is a scenario")));
        }
        Scenario::parse(name, &text, variant)
    }

    /// Returns the conditions in this scenario's claims and measures, which its judge must [follow](pessimist_check::Judge::following).
    pub fn conditions(&self) -> Vec<Arc<Condition>> {
        let asked = self.questions.iter().filter_map(|question| match question {
            Question::Guess { answer: Answer::Whether(claim), .. } | Question::Judge { claim, .. } => Some(claim),
            Question::Guess { .. } => None,
        });
        let expected = self.expect.iter().chain(&self.exploration.expect).map(|expectation| &expectation.claim);
        let measured = self.measures.iter().map(|measure| measure.condition.clone());
        resolve::claims::conditions(&self.plan, expected.chain(asked)).into_iter().chain(measured).collect()
    }

    /// Replaces the seed.
    pub fn set_seed(&mut self, seed: u64) {
        self.plan.seed = seed;
    }

    /// Parses a claim about this scenario that the user entered on the command line or in the debugger.
    pub fn claim(&self, text: &str) -> Result<Claim, Diagnostic> {
        self.read_input(text, |node, names, at: At<Claim>| {
            resolve::claims::check_claim(names, node, &at)?;
            Ok(at.value)
        })
    }

    /// Parses a fault that the user injects by hand, such as `Crash("n3")`. Rejects faults that act on a message.
    pub fn fault(&self, text: &str) -> Result<Action, Diagnostic> {
        self.read_input(text, |_, names, at| match faults::action(names, &at)? {
            Action::Message(_) => {
                Err(Mistake::says("this fault acts on a message, and there is no message here").at(at.span))
            }
            action => Ok(action),
        })
    }

    /// Decodes a text that the user enters after the scenario was read, and resolves its names with `resolve`.
    fn read_input<D: DeserializeOwned, T>(
        &self,
        text: &str,
        resolve: impl Fn(&Node, &Names, At<D>) -> Checked<T>,
    ) -> Result<T, Diagnostic> {
        let text = if text.len() > MAX_BYTES { "" } else { text };
        let read = syntax::parse(text).and_then(|node| {
            resolve(&node, &Names::from_plan(&self.plan), At { value: decode::decode(&node)?, span: node.head() })
        });
        read.map_err(|mistake| Diagnostic { file: "your input".to_owned(), source: text.into(), mistake })
    }

    /// Adds the file's name and text to a mistake that a later stage found in this scenario.
    pub fn diagnostic(&self, mistake: Box<Mistake>) -> Diagnostic {
        Diagnostic { file: self.name.clone(), source: self.text.clone(), mistake }
    }

    /// Parses the same text again with one of its variants applied.
    pub fn with_variant(&self, variant: &str) -> Result<Scenario, Diagnostic> {
        Scenario::parse(&self.name, &self.text, Some(variant))
    }
}

impl ProtocolText {
    /// Reads the configuration as the protocol's own type. Errors point into the scenario's file.
    pub fn config<C: DeserializeOwned>(&self, scenario: &Scenario) -> Result<C, Diagnostic> {
        decode::decode_body(&self.node).map_err(|mistake| scenario.unreadable_config(mistake))
    }

    /// Returns the text of the configuration after the variant was applied.
    pub fn text(&self) -> String {
        self.node.canonical()
    }
}

fn too_long(name: &str) -> Box<Mistake> {
    Mistake::says(format!("{name} is longer than 1 MiB, the limit for a scenario"))
        .note("if it is a trace, run it again with  pessimist replay TRACE")
}

fn no_scenario(span: Span) -> Box<Mistake> {
    Mistake::says("expected a scenario, which begins with  Scenario(title: \"...\", ...").at(span)
}

/// Returns whether a text is not a scenario but another format, such as YAML: its first line begins with a lower-case
/// word and contains no parenthesis.
fn is_foreign(text: &str) -> bool {
    let first = text.lines().find(|line| !line.trim().is_empty()).unwrap_or_default();
    first.starts_with(|c: char| c.is_ascii_lowercase()) && !first.contains('(')
}

fn read(name: &str, text: &str, variant: Option<&str>) -> Checked<Scenario> {
    if text.len() > MAX_BYTES {
        return Err(too_long(name));
    }
    let tree = syntax::parse(text).map_err(|mistake| if is_foreign(text) { no_scenario(0..1) } else { mistake })?;
    let begins = match &tree.kind {
        Kind::Record(Body::Fields(_)) => true,
        Kind::Word(word, Some(Body::Fields(_))) => word == "Scenario",
        _ => false,
    };
    if !begins {
        let mistake = no_scenario(tree.head());
        return Err(match tree.kind {
            Kind::Map(_) => mistake.label("write ( ) instead of { }"),
            _ => mistake,
        });
    }
    let variants = variant::names(&tree)?;
    let scenario = one(name, text, &tree, variants.clone(), variant)?;
    if variant.is_none() {
        for other in &variants {
            one(name, text, &tree, vec![], Some(other)).map_err(|mut mistake| {
                mistake.message = format!("in the variant {other:?}: {}", mistake.message);
                mistake
            })?;
        }
    }
    Ok(scenario)
}

fn one(name: &str, text: &str, tree: &Node, variants: Vec<String>, variant: Option<&str>) -> Checked<Scenario> {
    let mut tree = variant::apply(tree, variant)?;
    if tree.field("title").is_none() {
        let stem = Path::new(name).file_stem().unwrap_or_default().to_string_lossy();
        tree::set_kind(&mut tree, "title", Kind::Text(stem.into_owned()));
    }
    language::lists::expand(&mut tree)?;
    let resolved = resolve::resolve(&tree)?;
    let protocol = protocol(&tree)?;
    if let Some(fields) = tree.fields_mut() {
        fields.retain(|field| field.name != "variants");
    }
    let content = tree.canonical();
    let hash = scenario_hash(&content);
    let file = resolved.file;
    Ok(Scenario {
        name: name.to_owned(),
        title: file.title,
        look: file.look,
        source: file.source,
        simplified: file.simplified,
        protocol,
        written_end: resolved.plan.until,
        is_changed: false,
        added_nodes: Vec::new(),
        plan: resolved.plan,
        questions: resolved.questions,
        expect: resolved.expect,
        exploration: resolved.exploration,
        variants,
        variant: variant.map(str::to_owned),
        content,
        tree,
        hash,
        choices: resolved.choices,
        invariant: resolved.invariant,
        kinds: resolved.kinds,
        measures: resolved.measures,
        prices: resolved.prices,
        contacts: resolved.contacts,
        show: file.show.unwrap_or_default(),
        intro: resolved.intro,
        lesson: resolved.lesson,
        is_regression_test: file.regression.unwrap_or(false),
        inherits: file.inherits.unwrap_or_default(),
        text: text.into(),
    })
}

fn protocol(tree: &Node) -> Checked<ProtocolText> {
    let Some(field) = tree.field("protocol") else {
        return Err(Mistake::says("the field protocol is missing").at(tree.head()));
    };
    let node = field.value.clone();
    match &node.kind {
        Kind::Word(name, None | Some(Body::Fields(_))) => {
            Ok(ProtocolText { name: name.clone(), name_span: node.head(), node })
        }
        Kind::Word(name, Some(Body::Values(values))) if values.is_empty() => {
            Ok(ProtocolText { name: name.clone(), name_span: node.head(), node })
        }
        _ => {
            let mistake =
                Mistake::says("expected a protocol: a name without quotes, with named fields").at(node.head());
            Err(mistake.label("such as Raft(heartbeat: \"50ms\")"))
        }
    }
}
