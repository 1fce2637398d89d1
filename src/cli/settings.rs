//! The options that change a scenario without a file: `--set` and its short forms, and `--but` for commands that run many seeds.

use crate::arguments::Command;
use crate::error::CliError;
use crate::invocation::Invocation;
use crate::output::message;
use crate::prepared_run::changes::{sets_end, with_changes_for_all_seeds};
use clap::{Args, FromArgMatches};
use pessimist_explore::is_ignored_by_search;
use pessimist_kernel::{Action, LinkSelector, Rule};
use pessimist_node::{Cluster, SimSpan};
use pessimist_scenario::{
    DRIFT, MAIN_GROUP, Override, Registry, Scenario, fraction_with_unit, in_millionths, setting_path, with_overrides,
};

const HEADING: &str = "Settings (they replace those of the scenario)";

#[derive(Args, Clone, Debug, Default)]
pub struct SettingOptions {
    /// The number of nodes in the protocol's main group, such as Raft's servers
    #[arg(long, value_name = "N", allow_hyphen_values = true, help_heading = HEADING)]
    pub nodes: Option<String>,
    /// The share of messages that the network loses, such as 20%
    #[arg(long, value_name = "SHARE", allow_hyphen_values = true, help_heading = HEADING)]
    pub loss: Option<String>,
    /// The time that a message takes, such as 20ms or 10ms..30ms
    #[arg(long, value_name = "T", allow_hyphen_values = true, help_heading = HEADING)]
    pub delay: Option<String>,
    /// Let each clock run fast or slow by at most this much, such as 5% or 200ppm. The seed chooses each rate
    #[arg(long, value_name = "BOUND", allow_hyphen_values = true, help_heading = HEADING)]
    pub drift: Option<String>,
    /// Any setting of the protocol or of the scenario, such as heartbeat=100ms, duplicate=5% or disk.sync=5ms; may be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = assignment, help_heading = HEADING)]
    pub set: Vec<(String, String)>,
}

#[derive(Args, Debug)]
pub struct ButOption {
    /// Add this fault to every run, such as 'crash leader at 300ms'; may be repeated. It takes each change of run --but that names no event
    #[arg(long, value_name = "CHANGE")]
    pub but: Vec<String>,
}

/// Reads `heartbeat=100ms`.
fn assignment(text: &str) -> Result<(String, String), String> {
    match text.split_once('=').map(|(name, value)| (name.trim(), value.trim())) {
        Some((name, value)) if !name.is_empty() && !value.is_empty() => Ok((name.to_owned(), value.to_owned())),
        _ => Err("expected a name and a value, such as  --set heartbeat=100ms".to_owned()),
    }
}

/// One setting, as the user gave it.
#[derive(Clone, Debug)]
struct Setting {
    /// The name after `--set`, or that of a short option without its dashes.
    name: String,
    /// For a short option, the setting that it stands for.
    short_for: Option<&'static str>,
    value: String,
}

impl Setting {
    fn words(&self) -> [String; 2] {
        match self.short_for {
            Some(_) => [format!("--{}", self.name), self.value.clone()],
            None => ["--set".to_owned(), format!("{}={}", self.name, self.value)],
        }
    }

    fn to_override(&self) -> Override {
        Override::new(self.short_for.unwrap_or(&self.name), &self.value, self.words().join(" "))
    }

    /// Splits the value at each comma that stands outside brackets and quotes.
    fn values(&self) -> Vec<&str> {
        let (mut depth, mut is_quoted) = (0, false);
        let is_separator = |letter: char| {
            match letter {
                '"' => is_quoted = !is_quoted,
                '(' | '[' | '{' if !is_quoted => depth += 1,
                ')' | ']' | '}' if !is_quoted => depth -= 1,
                _ => {}
            }
            letter == ',' && depth == 0 && !is_quoted
        };
        self.value.split(is_separator).map(str::trim).collect()
    }
}

/// All changes that the command line makes to the scenarios of a command.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    given: Vec<Setting>,
    /// The changes of `--but` that apply to every seed. A command on one run has its own, which can name events.
    changes: Vec<String>,
    /// Whether the command records no run, so that a cluster may be large.
    allows_large_clusters: bool,
}

/// The settings with several values, of which `compare` draws a curve. They vary together.
pub struct ValueLists {
    /// The name of each such setting, such as `loss`, with its values as the user typed them.
    pub lists: Vec<(String, Vec<String>)>,
    /// For each position in the lists, all settings with those values in place of the lists.
    pub points: Vec<Settings>,
    /// The settings without the lists.
    pub others: Settings,
}

impl Settings {
    pub fn from_command(command: &Command) -> Self {
        let (options, changes) = match command {
            Command::Sweep(sweep) => (&sweep.settings, sweep.but.but.clone()),
            Command::Compare(compare) => (&compare.settings, compare.but.but.clone()),
            Command::Run(run) => (&run.settings, Vec::new()),
            Command::View(view) => (&view.settings, Vec::new()),
            Command::Why(why) => (&why.settings, Vec::new()),
            Command::WhyNot(why) => (&why.settings, Vec::new()),
            Command::Hunt(hunt) => (&hunt.settings, Vec::new()),
            Command::Explore(explore) => (&explore.settings, Vec::new()),
            Command::Prove(prove) => (&prove.settings, Vec::new()),
            Command::Shrink(shrink) => (&shrink.settings, Vec::new()),
            _ => return Settings::default(),
        };
        let allows_large_clusters = matches!(command, Command::Sweep(_) | Command::Compare(_));
        Settings { changes, allows_large_clusters, ..Settings::from_options(options.clone()) }
    }

    fn from_options(options: SettingOptions) -> Self {
        let short = [
            ("nodes", MAIN_GROUP, options.nodes),
            ("loss", "network.loss", options.loss),
            ("delay", "network.delay", options.delay),
            ("drift", DRIFT, options.drift),
        ];
        let short = short.into_iter().filter_map(|(name, path, value)| {
            Some(Setting { name: name.to_owned(), short_for: Some(path), value: value? })
        });
        let named = options.set.into_iter().map(|(name, value)| Setting { name, short_for: None, value });

        Settings { given: short.chain(named).collect(), ..Settings::default() }
    }

    /// Adds the options in the printed name of a run, such as ` --loss 20% --nodes 5`.
    pub fn add_printed(&mut self, options: &str) -> Result<(), CliError> {
        let words = options.split(" --").skip(1).map(|option| format!("--{}", option.replacen(' ', "=", 1)));
        let grammar = SettingOptions::augment_args(clap::Command::new("name").no_binary_name(true));
        let parsed = grammar.try_get_matches_from(words).and_then(|it| SettingOptions::from_arg_matches(&it));
        let parsed =
            parsed.map_err(|_| CliError::usage(format!("expected settings in the name of a run, found{options}")))?;

        self.given.splice(..0, Settings::from_options(parsed).given);
        Ok(())
    }

    /// Returns settings for the same command that change nothing.
    pub fn cleared(&self) -> Settings {
        Settings { allows_large_clusters: self.allows_large_clusters, ..Settings::default() }
    }

    pub fn has_loss(&self) -> bool {
        self.given.iter().any(|setting| setting.name == "loss" || setting.name == "network.loss")
    }

    pub fn is_empty(&self) -> bool {
        self.given.is_empty() && self.changes.is_empty()
    }

    /// Returns the options as the user typed them.
    pub fn words(&self) -> Vec<String> {
        let changes = self.changes.iter().map(|change| ["--but".to_owned(), change.clone()]);
        self.given.iter().map(Setting::words).chain(changes).flatten().collect()
    }

    /// Returns these settings with another end of the run; `None` if they have a list of ends.
    pub fn with_end(&self, end: SimSpan) -> Option<Settings> {
        let is_end = |setting: &Setting| setting.name == "until";
        if self.given.iter().any(|setting| is_end(setting) && setting.values().len() > 1) {
            return None;
        }

        let mut settings = self.clone();
        settings.given.retain(|setting| !is_end(setting));
        settings.changes.retain(|change| !sets_end(change));
        let value = end.to_string().replace(' ', "");
        settings.given.push(Setting { name: "until".to_owned(), short_for: None, value });
        Some(settings)
    }

    /// Returns the settings that have lists of values, if there are any. Lists of different lengths are refused.
    pub fn lists(&self) -> Result<Option<ValueLists>, CliError> {
        let (lists, single): (Vec<&Setting>, Vec<&Setting>) = self.given.iter().partition(|it| it.values().len() > 1);
        let Some(first) = lists.first() else { return Ok(None) };

        let count = first.values().len();
        if let Some(other) = lists.iter().find(|other| other.values().len() != count) {
            let (first, other, length) = (&first.name, &other.name, other.values().len());
            return Err(CliError::usage(format!(
                "expected lists of one length, found {count} values for {first} and {length} for {other}\n\
                 A curve has one axis, so lists vary together. To try each pair, run compare once for each value of {other}."
            )));
        }
        lists.iter().copied().try_for_each(refuse_mixed_shares)?;

        let point = |index: usize| {
            let at_index = |setting: &Setting| {
                let values = setting.values();
                let value = if values.len() > 1 { values[index] } else { &setting.value };
                Setting { value: value.to_owned(), ..setting.clone() }
            };
            Settings { given: self.given.iter().map(at_index).collect(), ..self.clone() }
        };
        Ok(Some(ValueLists {
            lists: lists
                .iter()
                .map(|it| (it.name.clone(), it.values().into_iter().map(str::to_owned).collect()))
                .collect(),
            points: (0..count).map(point).collect(),
            others: Settings { given: single.into_iter().cloned().collect(), ..self.clone() },
        }))
    }

    /// Returns a scenario with these settings and changes. `called` is its name on the command line.
    pub fn apply(&self, invocation: &Invocation, called: &str, mut scenario: Scenario) -> Result<Scenario, CliError> {
        if let Some(list) = self.given.iter().find(|setting| setting.values().len() > 1) {
            let more = ["--seeds", "0..50"];
            let compare = invocation.printer.scenario_command("compare", called, scenario.variant.as_deref(), &more);
            return Err(CliError::usage(format!(
                "{}: expected one value, found a list\n\
                 Write a fraction as 0.5, and a range as 10ms..30ms. To try each value of a list:\n  {compare}",
                list.words().join(" ")
            )));
        }

        if !self.given.is_empty() {
            let overrides: Vec<Override> = self.given.iter().map(Setting::to_override).collect();
            let nodes = scenario.plan.cluster.len();
            scenario = with_overrides(&invocation.registry, &scenario, &overrides).map_err(CliError::usage)?;

            let has_sides = |rule: &Rule| matches!(rule.action, Action::Link(_, LinkSelector::Sides(_)));
            if scenario.plan.cluster.len() > nodes && scenario.plan.rules.iter().any(has_sides) {
                invocation.note_new_nodes();
            }
        }
        // A change is tried on a recorded run.
        if scenario.plan.cluster.is_large() && !(self.allows_large_clusters && self.changes.is_empty()) {
            let (most, count) = (Cluster::MAX_RECORDED_NODES, scenario.plan.cluster.len());
            return Err(CliError::usage(format!(
                "this command takes at most {most} nodes, and {called} has {count}\n\
                 Add  --nodes {most}  or fewer. Only sweep and compare take up to {}, with faults in the scenario and not in --but.",
                Cluster::MAX_NODES
            )));
        }
        if !self.changes.is_empty() {
            scenario = with_changes_for_all_seeds(invocation, called, scenario, &self.changes)?;
        }
        Ok(scenario)
    }

    /// Names each of these settings that a search or a proof of the scenario ignores.
    pub fn note_ignored_by_search(&self, registry: &Registry, scenario: &Scenario) {
        let is_ignored = |setting: &&Setting| {
            setting_path(registry, scenario, &setting.to_override()).is_some_and(|path| is_ignored_by_search(&path))
        };
        let ignored: Vec<String> = self.given.iter().filter(is_ignored).map(|it| it.words().join(" ")).collect();

        for option in &ignored {
            message!(
                "note: {option} has no effect here, because this command tries every order of events instead of drawing one."
            );
        }
        if !ignored.is_empty() {
            message!("Its faults are in the field explore. To let it lose messages, add  --set explore.drops=1");
        }
    }

    /// Refuses settings for an input that cannot be run again.
    pub fn refuse_for_log(&self, name: &str) -> Result<(), CliError> {
        match self.words().first() {
            Some(option) => {
                Err(CliError::usage(format!("{name} is a log, which cannot be run again: leave out {option}")))
            }
            None => Ok(()),
        }
    }
}

/// Refuses a list such as `0,0.5,1%`, in which only some shares have a unit.
fn refuse_mixed_shares(list: &Setting) -> Result<(), CliError> {
    let values = list.values();
    let has_unit = values.iter().any(|value| fraction_with_unit(value).is_some());
    let Some(bare) = values.iter().find_map(|value| value.parse::<f64>().ok().filter(|it| has_unit && *it != 0.0))
    else {
        return Ok(());
    };

    let (option, percent) = (list.words().join(" "), in_millionths(bare) / 1e4);
    Err(CliError::usage(format!(
        "{option}: {bare} can mean {bare}% or {percent}%\nGive each value of the list its unit."
    )))
}
