//! Tests that the search follows the rules of a run, misses nothing, and reports the states that it did not visit.

mod conditions;
mod ends;
mod evidence;
mod flaws;
mod formulas;
mod manners;
mod proofs;
mod random_protocols;
mod shortcuts;

use pessimist::kernel::Plan;
use pessimist::node::{Cluster, Node};
use pessimist::scenario::{Registry, Scenario, library};
use pessimist_explore::{Limits, Looked, Marks, Options, Report, SearchStrategy, marks_of, search};
use pessimist_kernel::search::{Flaw, Machines, Space};
use pessimist_node::Watcher;

/// No limits.
const ALL: Limits = Limits::NONE;

fn scenario(name: &str, variant: Option<&str>) -> Scenario {
    let text = library::find(name).unwrap_or_else(|| panic!("{name} is not built in"));
    Scenario::parse(name, text, variant).unwrap_or_else(|mistake| panic!("{mistake}"))
}

/// Searches a built-in scenario with the settings of its field `explore`, but with other limits.
fn explored(name: &str, variant: Option<&str>, manner: SearchStrategy, limits: Limits, jobs: usize) -> Report {
    let scenario = scenario(name, variant);
    let runner = Registry::standard().prepare(&scenario).unwrap_or_else(|mistake| panic!("{mistake}"));
    let wanted = &scenario.exploration.wanted;
    let mut space = runner.space(&scenario.exploration.bounds, wanted).expect("the workload is a list");
    looked(space.as_mut(), marks_of(wanted), manner, limits, jobs).expect("the protocol has no flaw")
}

fn looked(
    space: &mut dyn Space,
    marks: Marks,
    manner: SearchStrategy,
    limits: Limits,
    jobs: usize,
) -> Result<Report, Flaw> {
    search(space, manner, marks, &Options { limits, jobs, ..Options::plain() }, &mut |_: Looked| true)
}

/// Returns the space of two nodes, n1 and n2, with a configuration of their protocol.
fn two<N: Node, W: Watcher>(
    config: N::Config,
    bounds: pessimist_kernel::search::Bounds,
    watcher: W,
) -> Machines<N, W> {
    let plan = Plan::new(Cluster::new([("node", vec!["n1", "n2"])]).expect("two names"));
    Machines::new(&plan, config, bounds, watcher).expect("there is no workload")
}
