//! Settings from the command line, such as `--nodes 7` and `--set heartbeat=100ms`. Together they are one variant without a name.
//!
//! They are written into the scenario's tree, which is then read again. So traces, branches and finds, which store the tree, keep them.

mod effect;
mod groups;
mod paths;
pub(crate) mod sides;
mod values;

pub use effect::replaces_all_loss;

use crate::changes::withhold_texts;
use crate::language::file;
use crate::language::values::{fraction_with_unit, refuse_repeated_unit};
use crate::syntax::{Kind, Node};
use crate::text::diagnostic::{Checked, Mistake, nearest};
use crate::tree::{remove_all, set_kind, value};
use crate::{Diagnostic, Registry, Scenario};

/// The plain names of settings of the network.
const OF_NETWORK: [&str; 6] = ["delay", "loss", "duplicate", "reorder", "order", "on_cut"];

/// The name for the size of the protocol's main group, and its plain name.
pub const MAIN_GROUP: &str = "cluster.*";
const NODES: &str = "nodes";

/// The name for the bound on the drift of every clock.
pub const DRIFT: &str = "clocks.drift";

/// The fields that have no effect if a schedule fixes the order of events.
const TIMED: [&str; 2] = ["network.", DRIFT];

/// One setting that replaces the scenario's own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Override {
    /// A plain name such as `heartbeat`, or a path such as `network.loss`.
    pub name: String,
    /// The value as a user types it, such as `20%` or `10ms..30ms`.
    pub value: String,
    /// The whole option, for titles and errors: `--loss 20%`.
    pub option: String,
}

impl Override {
    /// Creates a setting from its name, its value and the option that gave both.
    pub fn new(name: &str, value: &str, option: String) -> Self {
        Override { name: name.to_owned(), value: value.to_owned(), option }
    }
}

/// Returns a scenario with other settings, or the reason why they do not fit it.
///
/// The author's texts describe the run with the author's settings. So they are left out, and the title names the new settings instead.
pub fn with_overrides(registry: &Registry, scenario: &Scenario, overrides: &[Override]) -> Result<Scenario, String> {
    let changed = edited(registry, scenario, &scenario.tree, overrides)?;
    if changed.canonical() == scenario.content {
        return Ok(scenario.clone());
    }

    let tree = edited(registry, scenario, &without_texts(registry, scenario, &changed, overrides), overrides)?;
    let changed =
        read_again(registry, scenario, &tree).map_err(|refusal| blame(registry, scenario, overrides, &refusal))?;

    for setting in overrides {
        let Some(without) = without_setting(registry, scenario, overrides, setting).and_then(Result::ok) else {
            continue;
        };
        if let Some(reason) = effect::reason_for_none(&without.plan, &changed.plan) {
            return Err(format!("{} would have no effect: {reason}", setting.option));
        }
    }
    Ok(changed)
}

/// Reads the scenario with all settings but one; `None` if the others need that one.
fn without_setting(
    registry: &Registry,
    scenario: &Scenario,
    overrides: &[Override],
    setting: &Override,
) -> Option<Result<Scenario, Diagnostic>> {
    let others: Vec<Override> = overrides.iter().filter(|other| *other != setting).cloned().collect();
    let tree = edited(registry, scenario, &scenario.tree, &others).ok()?;
    Some(read_again(registry, scenario, &tree))
}

/// Returns the path from the top of a scenario to a setting, such as `network.loss` for `loss`; `None` if there is no such setting.
pub fn setting_path(registry: &Registry, scenario: &Scenario, setting: &Override) -> Option<String> {
    Editor { registry, scenario, tree: scenario.tree.clone() }.full_name(&setting.name).ok()
}

/// Returns the scenario's tree without the texts that describe its run, and with a title that names the settings. `changed` is the
/// tree with these settings.
fn without_texts(registry: &Registry, scenario: &Scenario, changed: &Node, overrides: &[Override]) -> Node {
    let protocol = match value(changed, "protocol").map(|node| &node.kind) {
        Some(Kind::Word(name, _)) => name,
        _ => &scenario.protocol.name,
    };
    // Without the introduction, nothing else would say that the protocol is wrong on purpose.
    let title = match registry.correct_protocol(protocol) {
        Some(correct) => format!("{correct} with a planted bug, and with {}", options(overrides)),
        None => format!("{protocol} with {}", options(overrides)),
    };

    let mut tree = scenario.tree.clone();
    withhold_texts(&mut tree, Some(title));
    tree
}

fn options(overrides: &[Override]) -> String {
    overrides.iter().map(|setting| setting.option.as_str()).collect::<Vec<_>>().join(" ")
}

/// Writes all settings into a tree. Each value has an accepted form, but the values may not fit each other.
fn edited(registry: &Registry, scenario: &Scenario, tree: &Node, overrides: &[Override]) -> Result<Node, String> {
    let mut editor = Editor { registry, scenario, tree: tree.clone() };
    let mut written: Vec<(String, &str)> = Vec::new();

    // New nodes join the partitions that are there, so faults are set first.
    let (faults, others): (Vec<_>, Vec<_>) = overrides.iter().partition(|setting| setting.name.starts_with("faults"));
    for setting in faults.into_iter().chain(others) {
        let path = editor.apply(setting).map_err(|mistake| described(&setting.option, &mistake))? + ".";
        if let Some((_, earlier)) = written.iter().find(|(earlier, _)| earlier.starts_with(&path)) {
            return Err(format!("{earlier} and {} change the same setting: leave out one of them", setting.option));
        }
        written.push((path, &setting.option));
    }
    Ok(editor.tree)
}

/// Reads a changed tree as a scenario, and checks that its protocol accepts it.
fn read_again(registry: &Registry, original: &Scenario, tree: &Node) -> Result<Scenario, Diagnostic> {
    let mut changed = Scenario::parse(&original.name, &tree.pretty(), None)?;
    changed.variant.clone_from(&original.variant);
    changed.is_changed = true;

    let is_new = |name: &&String| !original.plan.cluster.names().contains(name);
    changed.added_nodes = changed.plan.cluster.names().iter().filter(is_new).cloned().collect();

    // The seed and the end of a trace's scenario are not those of its text.
    let keeps = |field: &str| value(tree, field) == value(&original.tree, field);
    if keeps("seed") {
        changed.plan.seed = original.plan.seed;
    }
    if keeps("until") {
        changed.plan.until = original.plan.until;
    }

    match registry.prepare(&changed) {
        // If the unchanged scenario is refused too, the command reports that mistake with its position in the file.
        Err(refusal) if registry.prepare(original).is_ok() => Err(refusal),
        _ => Ok(changed),
    }
}

/// Describes why a changed scenario was refused, and names the options without which this would not have happened.
fn blame(registry: &Registry, scenario: &Scenario, overrides: &[Override], refusal: &Diagnostic) -> String {
    let is_needed = |setting: &&Override| {
        let without = without_setting(registry, scenario, overrides, setting);
        !matches!(without, Some(Err(other)) if other.mistake.message == refusal.mistake.message)
    };
    let needed: Vec<Override> = overrides.iter().filter(is_needed).cloned().collect();
    let subject = options(if needed.is_empty() { overrides } else { &needed });

    let Mistake { message, note, span, .. } = &*refusal.mistake;
    let mut lines = vec![format!("{subject} does not fit this scenario: {message}")];
    lines.extend(span.iter().map(|span| format!("it has:  {}", line_at(&refusal.source, span.start))));
    lines.extend((!note.is_empty()).then(|| note.clone()));
    lines.push("Choose another value, or change that part of the scenario too.".to_owned());
    lines.join("\n")
}

/// Returns the line of a text that contains a position.
fn line_at(text: &str, position: usize) -> &str {
    let start = text[..position].rfind('\n').map_or(0, |end| end + 1);
    text[start..].lines().next().unwrap_or_default().trim().trim_end_matches(',')
}

/// Describes a mistake in an option. On the command line a value needs no quotes, so the advice to add them is left out.
fn described(option: &str, mistake: &Mistake) -> String {
    let message = mistake.message.replace(" in quotes", "").replace("a pair in ( )", "a pair such as 150ms..300ms");
    let message = format!("{option}: {message}");
    let accepted = (!mistake.accepted.is_empty()).then(|| format!("accepted: {}", mistake.accepted));
    let label = (!mistake.label.contains("write \"")).then(|| mistake.label.clone());
    let lines = [Some(message), label, accepted, Some(mistake.note.clone())];

    lines.into_iter().flatten().filter(|line| !line.is_empty()).collect::<Vec<_>>().join("\n")
}

/// A scenario's tree while settings are written into it.
struct Editor<'a> {
    registry: &'a Registry,
    scenario: &'a Scenario,
    tree: Node,
}

impl Editor<'_> {
    /// Writes a setting, and returns its path.
    fn apply(&mut self, setting: &Override) -> Checked<String> {
        let path = self.full_name(&setting.name)?;
        if self.scenario.plan.schedule.is_some() && TIMED.iter().any(|timed| path.starts_with(timed)) {
            let mistake = Mistake::says("this scenario has a fixed schedule, so this setting would have no effect");
            return Err(mistake.note("change the steps of the schedule instead"));
        }

        let steps: Vec<&str> = path.split('.').collect();
        match steps[..] {
            ["cluster", group] if !setting.value.starts_with('[') => {
                groups::resize(&mut self.tree, group, &setting.value)
            }
            _ if path == DRIFT => self.set_drift(&setting.value),
            _ => self.set(&steps, &setting.value),
        }?;
        Ok(path)
    }

    /// Returns the path from the top of the scenario to a setting: `protocol.heartbeat` for `heartbeat`.
    fn full_name(&self, name: &str) -> Checked<String> {
        let first = name.split('.').next().unwrap_or_default();
        let of_protocol = self.registry.setting_names(&self.scenario.protocol.name);
        let nested = paths::nested_settings(self.registry, &self.scenario.protocol);

        if name == MAIN_GROUP || name == NODES && !of_protocol.iter().any(|own| own == NODES) {
            return Ok(format!("cluster.{}", groups::main_group(self.registry, self.scenario)));
        }
        if first != "variants" && file::fields().contains(&first) {
            return Ok(name.to_owned());
        }
        if of_protocol.iter().any(|own| own == first) || self.scenario.protocol.node.field(first).is_some() {
            return Ok(format!("protocol.{name}"));
        }
        if let Some((outer, _)) = nested.iter().find(|(_, inner)| inner == first) {
            return Ok(format!("protocol.{outer}.{name}"));
        }
        if OF_NETWORK.contains(&name) {
            return Ok(format!("network.{name}"));
        }
        if name == "drift" {
            return Ok(DRIFT.to_owned());
        }

        if paths::accepts_any_setting(self.registry, &self.scenario.protocol) {
            return Ok(format!("protocol.{name}"));
        }

        let own = of_protocol.iter().chain(nested.iter().map(|(_, inner)| inner));
        Err(self.unknown_name(first, &own.map(String::as_str).collect::<Vec<_>>()))
    }

    fn unknown_name(&self, name: &str, of_protocol: &[&str]) -> Box<Mistake> {
        let protocol = &self.scenario.protocol.name;
        let general = [&[NODES, "drift"][..], &OF_NETWORK].concat();
        let fields: Vec<&str> = file::fields().iter().copied().filter(|field| *field != "variants").collect();

        let all = [of_protocol, &general, &fields].concat();
        let label = nearest(name, all).map(|near| format!("nearest: {near}")).unwrap_or_default();
        let own = if of_protocol.is_empty() { "none".to_owned() } else { of_protocol.join(" ") };

        Mistake::says(format!("there is no setting {name:?}")).label(label).note(format!(
            "settings of {protocol}: {own}\n\
             settings of every scenario: {}\n\
             You can also set a field of the scenario, or a part of one: until=5s, disk.sync=5ms",
            general.join(" ")
        ))
    }

    /// Sets a value, in the first of its possible forms that is accepted at this place.
    fn set(&mut self, path: &[&str], typed: &str) -> Checked<()> {
        refuse_repeated_unit(typed).map_err(Mistake::says)?;
        let mut first_refusal = None;

        for form in values::forms(typed, values::is_in_millionths(path, typed)) {
            let mut tree = self.tree.clone();
            paths::set(&mut tree, path, form)?;

            match self.check_types(&tree) {
                Ok(()) => {
                    self.tree = tree;
                    return Ok(());
                }
                Err(refusal) => first_refusal = first_refusal.or(Some(refusal)),
            }
        }

        Err(first_refusal.unwrap_or_else(|| Mistake::says("expected a value")))
    }

    fn check_types(&self, tree: &Node) -> Checked<()> {
        file::read(tree)?;
        value(tree, "protocol").map_or(Ok(()), |protocol| self.registry.check_settings(protocol))
    }

    /// Gives every clock a seeded rate within a bound, in place of the rate that it had. The other errors of a clock stay.
    fn set_drift(&mut self, typed: &str) -> Checked<()> {
        if fraction_with_unit(typed).is_none() && typed.trim().parse() != Ok(0.0) {
            return Err(Mistake::says("expected a bound with its unit, such as 5% or 200ppm"));
        }

        // The last entry for a node replaces the earlier ones, so the entries for whole groups stand first.
        let mut clocks = match value(&self.tree, "clocks").map(|clocks| &clocks.kind) {
            Some(Kind::Map(entries)) => entries.clone(),
            _ => Vec::new(),
        };
        clocks.iter_mut().for_each(|(_, clock)| remove_all(clock, &["rate", "wander"]));
        let named: Vec<Kind> = clocks.iter().map(|(name, _)| name.kind.clone()).collect();
        let groups = groups::names(&self.tree).into_iter().map(values::string);
        let missing = groups.filter(|group| !named.contains(&group.kind));
        clocks.splice(..0, missing.map(|group| (group, paths::empty_record())));

        let bound = values::forms(typed, true).remove(0);
        for (_, clock) in &mut clocks {
            paths::set(clock, &["drift"], bound.clone())?;
        }
        set_kind(&mut self.tree, "clocks", Kind::Map(clocks));
        self.check_types(&self.tree)
    }
}
