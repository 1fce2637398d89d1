//! The parts of a scenario that the user wants to keep, by name.

use super::tree::{self, Path};
use pessimist_scenario::syntax::{Kind, Node};
use pessimist_scenario::{Scenario, nearest};

/// The parts of a scenario that are kept when it is made smaller.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Keep(pub(super) Vec<Path>);

impl Keep {
    /// Returns the parts with these names: the label of a fault or operation, or the path of a setting such as
    /// `network.loss`. An unknown name is an error that lists the accepted ones.
    pub fn named(scenario: &Scenario, names: &[String]) -> Result<Self, String> {
        let known = known(&scenario.tree);
        let find = |name: &String| {
            let paths = known.iter().filter(|(known, _)| known == name).map(|(_, path)| path.clone());
            let paths: Vec<Path> = paths.collect();
            if paths.is_empty() { Err(unknown(name, &known)) } else { Ok(paths) }
        };
        Ok(Keep(names.iter().map(find).collect::<Result<Vec<_>, _>>()?.concat()))
    }
}

fn unknown(name: &str, known: &[(String, Path)]) -> String {
    let names = known.iter().map(|(name, _)| name.as_str());
    let near = nearest(name, names.clone()).map_or(String::new(), |near| format!(": did you mean {near}?"));
    let accepted = names.collect::<Vec<_>>().join("  ");
    format!("this scenario has no label and no setting {name:?}{near}\naccepted: {accepted}")
}

/// Returns all names of parts, labels first.
fn known(tree: &Node) -> Vec<(String, Path)> {
    let mut known = Vec::new();
    for list in ["faults", "workload"] {
        let Some(Kind::List(entries)) = tree.field(list).map(|field| &field.value.kind) else { continue };
        for (place, entry) in entries.iter().enumerate() {
            if let Some(Kind::Text(label)) = entry.field("label").map(|field| &field.value.kind) {
                known.push((label.clone(), vec![list.to_owned(), place.to_string()]));
            }
        }
    }
    let is_setting = |path: &Path| path.iter().all(|name| name.parse::<usize>().is_err()) && path[0] != "cluster";
    let bare = |path: &Path| path.iter().map(|name| name.trim_matches('"')).collect::<Vec<_>>().join(".");
    known.extend(tree::parts(tree).into_iter().filter(is_setting).map(|path| (bare(&path), path)));
    known
}
