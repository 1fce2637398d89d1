//! Says what a hunt without a failure has exercised, and what it has not. "Nothing found" means little if the hunt has checked nothing, or
//! if the code with the bug never ran.

use pessimist_check::{Claim, Property, Ruling, definition_of};
use pessimist_explore::hunt::{Hunted, UnreachedGoal};
use pessimist_scenario::{Runner, Scenario};
use pessimist_trace::{count_of, hung};
use serde_json::json;

/// All lists are empty if the hunt has found a failure.
#[derive(Default)]
pub struct Exercised {
    /// The expectations that some run has judged, or else the protocol's guarantees.
    checked: Vec<String>,
    /// Expectations that the user could add; `None` if the scenario has some, or if the protocol's guarantees take their place.
    could_expect: Option<Vec<String>>,
    idle_handlers: Vec<String>,
    unused_conditions: Vec<&'static str>,
    unreached_goals: Vec<UnreachedGoal>,
}

impl Exercised {
    pub fn from_hunt(scenario: &Scenario, runner: &dyn Runner, hunted: &Hunted) -> Self {
        if hunted.find.is_some() {
            return Exercised::default();
        }

        let mut checked: Vec<String> =
            hunted.judged.iter().map(|index| scenario.expect[*index].text.clone()).collect();
        checked.extend(checked_guarantees(scenario, runner));
        let lacks_expectations = scenario.expect.is_empty() && checked.is_empty();

        Exercised {
            checked,
            could_expect: lacks_expectations.then(|| possible_expectations(scenario, runner)),
            idle_handlers: hunted.idle_handlers.clone(),
            unused_conditions: runner.protocol().unused_conditions.clone(),
            unreached_goals: hunted.unreached_goals.clone(),
        }
    }

    pub fn lacks_expectations(&self) -> bool {
        self.could_expect.is_some()
    }

    /// Names the expectations that the hunt has checked, or those that the scenario could have.
    pub fn checks(&self) -> Vec<String> {
        match &self.could_expect {
            None if self.checked.is_empty() => Vec::new(),
            None => hung("CHECKED  ", &self.checked.join(", ")),
            Some(claims) if claims.is_empty() => hung(
                "COULD EXPECT  ",
                "a condition, as in expect: [Always(\"..\")]; `pessimist help conditions` shows how to write one",
            ),
            Some(claims) => hung("COULD EXPECT  ", &claims.join(", ")),
        }
    }

    /// Names the handlers, conditions and goals about which the hunt says nothing.
    pub fn gaps(&self) -> Vec<String> {
        let mut lines = Vec::new();

        if !self.idle_handlers.is_empty() {
            lines.extend(hung("NEVER RAN  ", &format!("the handlers for {}", self.idle_handlers.join(", "))));
        }
        for name in &self.unused_conditions {
            let advice = format!("add Always({name:?}) to `expect`, or Eventually(that: {name:?}) if it is a goal");
            lines.extend(hung("NOT USED  ", &format!("the condition {name}; {advice}")));
        }
        for goal in &self.unreached_goals {
            lines.extend(describe_goal(goal));
        }

        lines
    }

    pub fn add_to_json(&self, object: &mut serde_json::Value) {
        let goal = |goal: &UnreachedGoal| json!({"goal": goal.text, "runs": goal.runs});

        object["checked"] = json!(self.checked);
        object["could_expect"] = json!(self.could_expect.as_deref().unwrap_or_default());
        object["idle_handlers"] = json!(self.idle_handlers);
        object["unused_conditions"] = json!(self.unused_conditions);
        object["unreached_goals"] = self.unreached_goals.iter().map(goal).collect();
    }
}

fn describe_goal(UnreachedGoal { text, runs }: &UnreachedGoal) -> Vec<String> {
    let reason = match runs {
        0 => "no run gave a verdict; `explore` says why".to_owned(),
        _ => format!("never true in a sample of {}; `explore` searches for it", count_of(*runs as usize, "run")),
    };
    hung("NOT REACHED  ", &format!("the goal {text} of `sometimes`: {reason}"))
}

/// Returns the guarantees of the protocol's boxes for which a scenario without expectations gives something to judge.
fn checked_guarantees(scenario: &Scenario, runner: &dyn Runner) -> Vec<String> {
    if !scenario.expect.is_empty() || runner.protocol().contracts.is_empty() {
        return Vec::new();
    }

    let Ok(run) = runner.judge(scenario.plan.seed) else { return Vec::new() };
    let checked = run.judge.applicable_properties().checked;

    let is_checked = |property: &Property| property.parts().iter().all(|part| checked.contains(part));
    as_expectations(&Vec::from_iter(Property::ALL.iter().copied().filter(is_checked)))
}

/// Writes properties as expectations. `RaftSafety` stands for its five parts.
fn as_expectations(properties: &[Property]) -> Vec<String> {
    let is_part = |part: &Property| properties.iter().any(|whole| whole != part && whole.parts().contains(part));
    properties.iter().filter(|property| !is_part(property)).map(|property| format!("Holds({property})")).collect()
}

/// Returns the properties that the scenario's own run judges and keeps, and the protocol's condition functions, as expectations.
fn possible_expectations(scenario: &Scenario, runner: &dyn Runner) -> Vec<String> {
    let mut held = Vec::new();
    if let Ok(run) = runner.judge(scenario.plan.seed) {
        // A search for an order of reads and writes can take long, and `Linearizable` implies these properties.
        let is_cheap =
            |property: &Property| *property == Property::Linearizable || !definition_of(*property).is_searched;
        let holds = |property: &Property| run.judge.ruling(&Claim::Holds(*property), run.end).0 == Ruling::Held;
        held.extend(Property::ALL.iter().copied().filter(is_cheap).filter(holds));
    }

    let conditions = runner.protocol().unused_conditions.iter().map(|name| format!("Always({name:?})"));
    as_expectations(&held).into_iter().chain(conditions).collect()
}
