//! The parts of an assignment that students get from the teacher: files, nodes, and the names that tests rely on.

use super::AssignmentFolder;
use super::solution::Solution;
use crate::assignments::File;
use crate::programs::rules::{classes_for, code_hash, defined_names};
use crate::programs::tokens::{Kind, tokens};
use crate::skeletons::test_list::{HIDDEN, Rules, TEST_LIST};
use pessimist_kernel::CLIENTS;
use pessimist_program::Language;
use pessimist_scenario::Scenario;
use regex::Regex;
use std::collections::BTreeSet;
use std::sync::LazyLock;

/// In a condition: an attribute as in `n.term`, or a kind of message as in `some Vote m:`.
static NAME: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"\.([A-Za-z_]\w*)|\b([A-Z]\w*) \w+ *[:,]").expect("the pattern is valid"));

/// The attributes that the simulator knows of every message.
const BUILT_IN: [&str; 2] = ["from", "to"];

impl AssignmentFolder {
    /// Returns the rules for submissions in a language.
    pub fn rules(&self, language: Language) -> Rules {
        let mut rules = Rules { forbidden: self.list.rules.forbidden.clone(), ..Rules::default() };
        if let Ok(solution) = self.solution(language) {
            let provided = if self.is_proof() { &solution.sources } else { solution.given() };
            rules.provided_files.extend(provided.iter().map(|(path, text)| (path.clone(), code_hash(text))));
            rules.provided_nodes = self.provided_nodes(&solution).into_iter().collect();
        }
        let (library, text) = language.library();
        rules.provided_files.push((library.to_owned(), code_hash(text)));
        rules
    }

    /// Returns the groups and nodes on which the solution runs a class of a provided file, or the built-in client.
    fn provided_nodes(&self, solution: &Solution) -> BTreeSet<String> {
        let language = solution.language;
        let main = tokens(language, &solution.sources[0].1);
        let provided = defined_names(language, solution.given());
        let own = defined_names(language, solution.own());
        let is_provided = |name: &str| {
            let classes = classes_for(language, &main, name);
            (!classes.is_empty())
                .then(|| classes.iter().all(|it| provided.contains(&it.text) && !own.contains(&it.text)))
        };
        let mut names = BTreeSet::new();
        let mut of_students = BTreeSet::new();
        for scenario in parsed(self.assignment.scenarios) {
            let cluster = &scenario.plan.cluster;
            for group in cluster.groups() {
                let is_group_provided = is_provided(&group.name).unwrap_or(group.name == CLIENTS);
                for name in group.members.iter().map(|node| cluster.name(*node)).chain([group.name.as_str()]) {
                    let set =
                        if is_provided(name).unwrap_or(is_group_provided) { &mut names } else { &mut of_students };
                    set.insert(name.to_owned());
                }
            }
        }
        let with_class = |name: &String| {
            classes_for(language, &main, name).first().map_or(name.clone(), |class| format!("{name}={}", class.text))
        };
        names.difference(&of_students).map(with_class).collect()
    }

    /// Returns a note for each rule in the teacher's list that has no effect in the solution's language.
    pub(super) fn unused_rules(&self, solution: &Solution) -> Vec<String> {
        let (language, rules) = (solution.language, &self.list.rules);
        let mut notes = Vec::new();
        if !rules.provided_nodes.is_empty() || !rules.provided_files.is_empty() {
            notes.push(format!(
                "provided-nodes and provided-file in your {TEST_LIST} are ignored; they follow from your solution"
            ));
        }

        let mut known = tokens(language, language.library().1);
        known.extend(solution.sources.iter().flat_map(|(_, text)| tokens(language, text)));
        for name in &rules.forbidden {
            let Some(path) = name.strip_prefix("self.") else { continue };
            let attribute = path.split(['.', '(']).next().unwrap_or_default();
            if known.iter().all(|token| token.text != attribute) {
                notes.push(format!(
                    "{TEST_LIST} forbids {name}, but neither the library nor your code has {attribute}"
                ));
            }
        }
        notes
    }

    /// Returns a note for each message, timer or attribute that a hidden test names, and that students cannot know.
    pub(super) fn secret_names(&self, solution: &Solution) -> Vec<String> {
        let mut known: BTreeSet<String> = BUILT_IN.map(str::to_owned).into();
        known.extend(parsed(self.assignment.scenarios).flat_map(|it| names_in(&it)).map(|name| plain(&name)));
        for (_, text) in solution.starter() {
            known.extend(
                tokens(solution.language, &text).iter().filter(|it| it.kind != Kind::Sign).map(|it| plain(it.text)),
            );
        }
        // In prose, "copy" or "data" is only a word.
        for code in self.own_handout(solution.language).split('`').skip(1).step_by(2) {
            known.extend(code.split(|letter: char| !letter.is_alphanumeric() && letter != '_').map(plain));
        }
        let mut notes = Vec::new();
        for scenario in parsed(self.assignment.hidden) {
            for name in names_in(&scenario) {
                if !["", "on", "when"].iter().any(|prefix| known.contains(&format!("{prefix}{}", plain(&name)))) {
                    notes.push(format!(
                        "{HIDDEN}{} names {name}, which students are not given, so a correct solution can fail; write `{name}` in the hand-out",
                        scenario.name
                    ));
                }
            }
        }
        notes
    }
}

fn parsed(files: &[File]) -> impl Iterator<Item = Scenario> {
    files.iter().filter_map(|(name, text)| Scenario::parse(name, text, None).ok())
}

/// Returns the messages, timers and attributes that a scenario names.
fn names_in(scenario: &Scenario) -> BTreeSet<String> {
    let mut names: BTreeSet<String> = scenario.named_kinds().map(str::to_owned).collect();
    let conditions = scenario.conditions();
    let all = conditions.iter().map(|condition| &**condition).chain(scenario.searched_conditions());
    for condition in all.filter(|condition| condition.reads_states()) {
        let found = NAME.captures_iter(condition.text()).map(|found| found.extract::<1>().1[0]);
        names.extend(found.filter(|name| !condition.is_fact(name)).map(str::to_owned));
    }
    names
}

/// Returns a name without the differences between the habits of languages: `voted_for` is `VotedFor`.
fn plain(name: &str) -> String {
    name.replace('_', "").to_lowercase()
}
