//! Finds the optional fields of facts that a search needs and a protocol leaves out. The states of a search do not show that, so this looks
//! at one run of the scenario.

use pessimist_check::Property;
use pessimist_check::watch::Goal;
use pessimist_node::{Fact, FactKind, Outcome};
use pessimist_scenario::{Runner, Scenario};
use pessimist_trace::Lines;

/// Maximum number of events of that run. Our choice: the scenario of a search is small.
const MOST_EVENTS: u32 = 100_000;

/// Returns the sentence about a part that the search cannot check, if there is one. An error says that its verdict would be false.
pub fn missing_field(scenario: &Scenario, runner: &dyn Runner) -> Result<Option<String>, String> {
    let wanted = &scenario.exploration.wanted;

    if wanted.eventually.iter().any(|goal| matches!(goal, Goal::Applied(_)))
        && lacks_operation(scenario, runner, FactKind::Applied)
    {
        return Err("the goal Applied cannot be judged, because no fact Applied has the field operation".to_owned());
    }

    let misses_losses =
        wanted.always.contains(&Property::EffectOnce) && lacks_operation(scenario, runner, FactKind::Consumed);

    Ok(misses_losses.then(|| "effects that are lost; add the field operation to the fact Consumed".to_owned()))
}

/// Returns whether an operation succeeds and nodes declare facts of this kind, none of which names an operation.
fn lacks_operation(scenario: &Scenario, runner: &dyn Runner, kind: FactKind) -> bool {
    let Ok(run) = runner.open(scenario.plan.seed, Lines::None, &mut |events, _| events < MOST_EVENTS) else {
        return false;
    };

    let facts = || run.session.trace().facts().map(|(.., fact)| fact);
    let names_one = |fact: &Fact| {
        matches!(fact, Fact::Applied { operation: Some(_), .. } | Fact::Consumed { operation: Some(_), .. })
    };

    facts().any(|fact| matches!(fact, Fact::Returned { outcome: Outcome::Ok(_), .. }))
        && facts().any(|fact| fact.kind() == kind)
        && !facts().any(|fact| fact.kind() == kind && names_one(fact))
}
