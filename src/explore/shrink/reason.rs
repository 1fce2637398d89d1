//! The reason of a failure. A smaller run must fail for the same reason, so that it shows the same mistake as the
//! original run.
//!
//! The smaller run breaks the same promise (or misses the same claim) in the same way: the headlines of both
//! violations are equal after names, values and numbers are removed. And it has no difficulties that the scenario
//! does not have:
//!
//! - The protocol keeps its settings. An operation keeps its kind, unless the scenario also uses the simpler kind.
//! - Each group except clients keeps a member.
//! - No process restarts, unless one does in the scenario, because a protocol that stores nothing on disk may rely on
//!   that.
//! - Entries are left out as a whole. Fields that limit an entry stay: without `lasting` a crash would last forever,
//!   without `times` a client would never stop, and without `delay` a calm network would become a lively one.
//! - If something did not happen, everything stays that a correct protocol may need for it: time, nodes, operations,
//!   and faults that repair something. For example, fewer answers to fewer requests are not a mistake of the protocol.
//!
//! So a protocol that passes the scenario with every seed also passes the smaller run.
//!
//! The cause stays as well. An entry of `faults` is a cause if the scenario without it does not fail in this way,
//! neither with its own seed nor with the next [`SEEDS`] seeds. An entry that chooses among several kinds of faults
//! does not count as a cause. If a crash is a cause, a process also crashes in the smaller run. A schedule cannot
//! show a pause, a wrong clock or a slow disk, because nothing has a duration in it. If one of these is a cause, the
//! run does not get a fixed order of events, and the entry stays in the scenario.

use super::Goal;
use super::case::PreparedScenario;
use super::tree::{self, Path};
use pessimist_check::{Claim, Measure, Property};
use pessimist_kernel::{Action, CLIENTS};
use pessimist_node::{Cluster, Op};
use pessimist_scenario::syntax::{Body, Kind, Node};
use pessimist_scenario::{CheckedRun, Registry, Scenario, nearest};

/// Number of additional seeds with which a scenario is tried without a fault. Our choice: a fault that is rarely
/// needed is not a cause.
const SEEDS: u64 = 3;

/// Faults that a schedule can show by a step or by leaving one out. For example, a lost, held or late message does
/// not arrive.
const SCHEDULABLE_FAULTS: &[&str] = &[
    "Crash",
    "Restart",
    "Expire",
    "Partition",
    "Isolate",
    "Cut",
    "Heal",
    "Loss",
    "Hold",
    "Release",
    "Drop",
    "Delay",
    "Arrive",
    "Duplicate",
];

/// The end of the verdict on a claim that refers to an event that did not happen, such as `after: "installed"`.
const NEVER: &str = "never happened";

pub struct Reason {
    pub goal: Goal,
    /// The claim that is missed, if the failure is a missed claim.
    claim: Option<Claim>,
    /// The kind of failure: see [`kind`].
    kind: String,
    /// Whether the scenario contains the operation `Put`.
    pub has_put: bool,
    pub needs_crash: bool,
    /// Whether processes restart in the scenario.
    pub restarts: bool,
    /// Whether a schedule can show all causes and all parts that the user wants to keep.
    pub fits_a_schedule: bool,
    pub kept: Vec<Path>,
    /// The groups that the protocol needs besides clients.
    groups: Vec<String>,
}

impl Reason {
    pub fn new(registry: &Registry, scenario: &Scenario, goal: Goal, judged: &CheckedRun, keep: &Keep) -> Self {
        let has_put = scenario.plan.rules.iter().any(|rule| puts(&rule.action));
        let in_script = |path: &Path| tree::KEPT.contains(&path[0].as_str());
        let claim = match goal {
            Goal::Missed(index) => Some(scenario.expect[index].claim.clone()),
            Goal::Broken(_) => None,
        };
        let is_liveness = matches!(goal, Goal::Broken(property) if property.is_liveness());
        let groups = groups(&scenario.tree).into_iter().map(|(name, _)| name);
        let mut reason = Reason {
            goal,
            claim,
            kind: String::new(),
            has_put,
            needs_crash: false,
            restarts: restarts(&scenario.tree),
            fits_a_schedule: !is_liveness && !is_about_clocks(goal) && keep.0.iter().all(in_script),
            kept: keep.0.clone(),
            groups: groups.filter(|name| !is_client(name)).collect(),
        };
        reason.kind = reason.failure_kind(&scenario.plan.cluster, judged).unwrap_or_default();
        for (path, what) in faults(&scenario.tree) {
            if !reason.is_cause(registry, scenario, &path) {
                continue;
            }
            reason.needs_crash |= what == "Crash";
            reason.fits_a_schedule &= SCHEDULABLE_FAULTS.contains(&what.as_str());
            reason.kept.push(path);
        }
        reason
    }

    /// Returns whether the scenario fails in this way only with that part.
    fn is_cause(&self, registry: &Registry, scenario: &Scenario, path: &Path) -> bool {
        let without =
            tree::without(&scenario.tree, path).and_then(|tree| PreparedScenario::from_tree(registry, &tree));
        // A fault to which other entries refer cannot be left out anyway.
        let Some(PreparedScenario { scenario: other, runner }) = without else { return false };
        let seed = scenario.plan.seed;
        (seed..=seed.saturating_add(SEEDS))
            .all(|seed| runner.judge(seed).is_ok_and(|judged| !self.is_met(&other, &judged)))
    }

    /// Returns whether a run of a scenario with the same expectations fails in the same way.
    pub fn is_met(&self, scenario: &Scenario, judged: &CheckedRun) -> bool {
        self.failure_kind(&scenario.plan.cluster, judged).is_some_and(|kind| kind == self.kind)
    }

    /// Returns the kind of a run's failure, or `None` if the run does not fail.
    fn failure_kind(&self, cluster: &Cluster, judged: &CheckedRun) -> Option<String> {
        let headline = match (self.goal, &self.claim) {
            (Goal::Broken(property), _) => judged.judge.violation(property)?.headline,
            (Goal::Missed(_), claim) => {
                let verdict = judged.judge.verdict(claim.as_ref()?, judged.end);
                (!verdict.holds).then_some(verdict.text)?
            }
        };
        Some(kind(&headline, cluster))
    }

    /// Returns whether a violation is of the same kind.
    pub fn is_like(&self, headline: &str, cluster: &Cluster) -> bool {
        kind(headline, cluster) == self.kind
    }

    /// Returns whether a part of a scenario may be left out.
    pub fn can_go(&self, tree: &Node, path: &[String]) -> bool {
        if self.kept.iter().any(|kept| kept.starts_with(path)) {
            return false;
        }
        let mut removable = Removable::for_goal(self.goal, self.claim.as_ref());
        // The missing event may need a fault: a snapshot, for example, is sent only to a server that was cut off.
        removable.faults &= removable.is_safety || !self.kind.ends_with(NEVER);
        let path: Vec<&str> = path.iter().map(String::as_str).collect();
        match path[..] {
            ["look" | "source" | "simplified" | "ask" | "explore" | "variants" | "prices"] => true,
            ["cluster", _] | ["cluster", _, _] => removable.nodes,
            ["workload"] | ["workload", _] => removable.workload,
            ["workload", _, "op", _] => removable.workload && removable.is_safety,
            ["until"] => removable.is_safety,
            ["faults"] | ["clocks" | "service"] | ["clocks" | "service", _] | ["sync_holds"] => removable.faults,
            ["faults", index] => {
                let entry = index.parse().ok().and_then(|index: usize| tree::entries(tree, "faults").get(index));
                removable.faults && (removable.is_safety || !entry.is_some_and(mends))
            }
            ["faults", _, "do", _] => removable.is_safety,
            ["disk" | "disks"] => removable.faults && is_harsh(tree, path[0]),
            ["network", .., "loss" | "duplicate" | "reorder"] => removable.faults,
            // Without these settings a message may arrive earlier, and others may have to wait for its effects.
            ["network", "links"] | ["network", "links", _] => removable.is_safety,
            _ => false,
        }
    }

    /// Returns whether a smaller tree still has a member of each group except clients.
    pub fn has_all_groups(&self, tree: &Node) -> bool {
        let left = groups(tree);
        self.groups.iter().all(|name| left.iter().any(|(other, _)| other == name))
    }

    /// Returns whether a smaller tree has enough nodes for a correct protocol to finish.
    pub fn has_enough_nodes(&self, tree: &Node, whole: &Node) -> bool {
        if !self.has_all_groups(tree) {
            return false;
        }
        if self.goal.broken_safety().is_some() || groups(tree) == groups(whole) {
            return true;
        }
        let is_calm = tree.field("faults").is_none();
        let has_settings = tree.field("protocol").is_some_and(|protocol| !protocol.value.fields().is_empty());
        let is_group = |(name, members): &(String, usize)| {
            groups(tree).iter().any(|(other, left)| other == name && *left >= 2.min(*members))
        };
        is_calm && !has_settings && groups(whole).iter().all(is_group)
    }
}

/// The kinds of parts that can be left out without making a correct protocol fail.
struct Removable {
    is_safety: bool,
    faults: bool,
    workload: bool,
    nodes: bool,
}

impl Removable {
    fn for_goal(goal: Goal, claim: Option<&Claim>) -> Self {
        let all = Removable { is_safety: true, faults: true, workload: true, nodes: true };
        match (goal, claim) {
            _ if goal.broken_safety().is_some() => all,
            (Goal::Broken(_), _) | (_, Some(Claim::AtMost(..))) => Removable { is_safety: false, ..all },
            (_, claim) => {
                // With fewer faults these happen even earlier.
                let is_helped = match claim {
                    Some(Claim::AtLeast(measure, _)) => {
                        matches!(measure, Measure::Returned | Measure::Delivered | Measure::Committed)
                    }
                    claim => matches!(claim, Some(Claim::Ok(_) | Claim::Durable(_) | Claim::Eventually { .. })),
                };
                Removable { is_safety: false, faults: is_helped, workload: false, nodes: false }
            }
        }
    }
}

/// Returns whether a promise concerns clocks, which stand still in a schedule.
fn is_about_clocks(goal: Goal) -> bool {
    matches!(goal, Goal::Broken(Property::ClockError | Property::TimestampBound | Property::ExternalConsistency))
}

/// Returns whether a fault of the scenario restarts a process.
fn restarts(tree: &Node) -> bool {
    tree::entries(tree, "faults").iter().any(|entry| {
        let what = entry.canonical();
        what.contains("Restart") || what.contains("Crash") && entry.field("lasting").is_some()
    })
}

fn puts(action: &Action) -> bool {
    match action {
        Action::Operation { op, .. } => matches!(op, Op::Put(..)),
        Action::OneOf(menu) => menu.iter().any(|(_, action)| puts(action)),
        _ => false,
    }
}

/// Removes names, values and numbers from a headline, so that all violations of one kind give the same text.
fn kind(headline: &str, cluster: &Cluster) -> String {
    const COUNTS: &[&str] = &["one", "two", "three", "four", "five", "six", "this", "these", "is", "are"];
    let unquoted = headline.split('"').step_by(2).collect::<Vec<_>>().join(" ");
    let words = unquoted.split_whitespace().map(|word| word.trim_matches(|letter: char| !letter.is_alphanumeric()));
    let is_significant = |word: &&str| {
        let is_value = word.is_empty() || word.contains(|letter: char| letter.is_ascii_digit());
        !is_value && cluster.find(word).is_none() && !COUNTS.contains(word)
    };
    words.filter(is_significant).collect::<Vec<_>>().join(" ")
}

/// Returns the entries of `faults` that do exactly one thing, each with the word for it.
fn faults(tree: &Node) -> Vec<(Path, String)> {
    let one = |(index, entry): (usize, &Node)| match &entry.field("do")?.value.kind {
        Kind::Word(word, _) if word != "OneOf" => Some((vec!["faults".to_owned(), index.to_string()], word.clone())),
        _ => None,
    };
    tree::entries(tree, "faults").iter().enumerate().filter_map(one).collect()
}

/// Returns whether an entry undoes the effects of others, or can do so.
fn mends(entry: &Node) -> bool {
    let Some(Node { kind: Kind::Word(word, body), .. }) = entry.field("do").map(|field| &field.value) else {
        return false;
    };
    let is_nothing = match body {
        Some(Body::Values(values)) => {
            values.last().is_some_and(|last| ["0", "0.0", "\"0s\"", "Loses"].contains(&last.canonical().as_str()))
        }
        _ => false,
    };
    is_nothing || ["Restart", "Resume", "Heal", "Release", "Clock"].contains(&word.as_str())
}

/// Returns whether disks are not more reliable than by default.
fn is_harsh(tree: &Node, name: &str) -> bool {
    tree.field(name).is_some_and(|disk| !disk.value.canonical().contains("Keeps"))
}

/// Returns whether a group is that of the clients. `name` is its key in the cluster.
fn is_client(name: &str) -> bool {
    name.trim_matches('"') == CLIENTS
}

/// Returns the groups of a cluster, each with the number of its members.
fn groups(tree: &Node) -> Vec<(String, usize)> {
    let Some(Kind::Map(groups)) = tree.field("cluster").map(|cluster| &cluster.value.kind) else { return Vec::new() };
    let size = |members: &Node| if let Kind::List(members) = &members.kind { members.len() } else { 0 };
    groups.iter().map(|(name, members)| (name.canonical(), size(members))).collect()
}

/// The parts of a scenario that are kept when it is made smaller.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Keep(Vec<Path>);

impl Keep {
    /// Returns the parts with these names: the label of a fault or operation, or the path of a setting such as
    /// `network.loss`. An unknown name is an error that lists the accepted ones.
    pub fn named(scenario: &Scenario, names: &[String]) -> Result<Self, String> {
        let known = named_parts(&scenario.tree);
        let find = |name: &String| {
            let paths = known.iter().filter(|(known, _)| known == name).map(|(_, path)| path.clone());
            let paths: Vec<Path> = paths.collect();
            if paths.is_empty() { Err(unknown_name(name, &known)) } else { Ok(paths) }
        };
        Ok(Keep(names.iter().map(find).collect::<Result<Vec<_>, _>>()?.concat()))
    }
}

fn unknown_name(name: &str, known: &[(String, Path)]) -> String {
    let names = known.iter().map(|(name, _)| name.as_str());
    let near = nearest(name, names.clone()).map_or(String::new(), |near| format!(": did you mean {near}?"));
    let accepted = names.collect::<Vec<_>>().join("  ");
    format!("this scenario has no label and no setting {name:?}{near}\naccepted: {accepted}")
}

/// Returns all names of parts, labels first.
fn named_parts(tree: &Node) -> Vec<(String, Path)> {
    let mut known = Vec::new();
    for list in ["faults", "workload"] {
        for (index, entry) in tree::entries(tree, list).iter().enumerate() {
            if let Some(Kind::Text(label)) = entry.field("label").map(|field| &field.value.kind) {
                known.push((label.clone(), vec![list.to_owned(), index.to_string()]));
            }
        }
    }
    let is_setting = |path: &Path| path.iter().all(|name| name.parse::<usize>().is_err()) && path[0] != "cluster";
    let bare = |path: &Path| path.iter().map(|name| name.trim_matches('"')).collect::<Vec<_>>().join(".");
    known.extend(tree::parts(tree).into_iter().filter(is_setting).map(|path| (bare(&path), path)));
    known
}
