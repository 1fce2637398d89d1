//! The note on what a protocol assumes. It follows a run in which one of our correct protocols has broken a property.

use crate::invocation::Invocation;
use crate::output::CommandPrinter;
use pessimist_check::{Judge, Property};
use pessimist_course::{SourceDocumentation, Sources, describe_assumptions};
use pessimist_explain::headed;
use pessimist_node::Contract;
use pessimist_report::shown_violations;
use pessimist_scenario::{Runner, Scenario};
use pessimist_trace::{COLUMNS, wrap};

const HEADING: &str = "ASSUMES  ";

/// The boxes of rules that a correct protocol follows in a scenario.
pub struct Assumptions {
    protocol: String,
    contracts: Vec<Contract>,
    /// The sources that have the texts of the boxes. A student's crate carries none.
    sources: Option<Sources>,
}

impl Assumptions {
    /// Returns `None` if the protocol has a planted bug, or declares no boxes.
    pub fn from_scenario(invocation: &Invocation, scenario: &Scenario, runner: &dyn Runner) -> Option<Assumptions> {
        let protocol = scenario.protocol.name.clone();
        if runner.protocol().contracts.is_empty() || invocation.registry.correct_protocol(&protocol).is_some() {
            return None;
        }

        Some(Assumptions {
            protocol,
            contracts: runner.protocol().contracts.clone(),
            sources: invocation.sources.copied(),
        })
    }

    /// Returns the lines of the note; none if no property is broken.
    pub fn note(&self, broken: &[Property], printer: &CommandPrinter) -> Vec<String> {
        if broken.is_empty() {
            return Vec::new();
        }

        let boxes = self.sources.iter().flat_map(|sources| SourceDocumentation(sources).rules(&self.protocol));
        let mut paragraphs = describe_assumptions(&self.protocol, &Vec::from_iter(boxes), &self.contracts, broken);
        paragraphs.push("Compare the faults and the settings of the run with the rules:".to_owned());

        let width = COLUMNS - HEADING.len();
        let lines = paragraphs.iter().flat_map(|paragraph| wrap(paragraph, width, width));
        headed(HEADING, lines.chain([printer.command(&["help", &self.protocol])])).into_iter().collect()
    }
}

/// Returns the properties that the story of a run shows as broken.
pub fn broken_properties(scenario: &Scenario, judge: &Judge) -> Vec<Property> {
    shown_violations(scenario, judge).iter().map(|violation| violation.promise).collect()
}
