//! Tests of every assignment: the solution passes, the skeleton fails with a story, and each planted bug is caught.

use pessimist::course::{Finding, Hints, Lab};
use pessimist::node::FactKind;
use pessimist::scenario::{Registry, Scenario};
use pessimist_course::assignments::{self, Assignment, How, Test};
use pessimist_course::exam::take;
use pessimist_course::starter_crate::{Source, files};
use pessimist_course::{Sources, facts};
use pessimist_testing::{Folder, assert_has};
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

mod feedback;
mod handouts;
mod invariant;
mod late_elections;
/// The protocol with which a crate for a protocol of one's own begins.
#[path = "../../assignments/own-protocol/lib.rs"]
mod own_protocol;
mod shown;
#[path = "../runs/scenarios/spare_faults.rs"]
mod spare_faults;

/// The solution, the mistakes and the skeleton of each assignment, which `build.rs` lists.
#[allow(clippy::duplicate_mod, reason = "assignments share modules")]
mod modules {
    include!(concat!(env!("OUT_DIR"), "/assignment_modules.rs"));
}

/// Defines the tests of each assignment.
macro_rules! assignments {
    ($($module:ident $name:literal),* $(,)?) => {
        /// The names of the tested assignments.
        const TRIED: &[&str] = &[$($name),*];

        mod each {
            $(mod $module {
                use crate::modules::$module::{mutants, skeleton, solution};

                #[test]
                fn its_solution_passes() {
                    crate::passes($name, solution::registry);
                }

                #[test]
                fn its_skeleton_fails_with_a_story_that_fits_on_a_screen() {
                    crate::fails_with_a_story($name, skeleton::registry);
                }

                #[test]
                fn its_skeleton_has_short_runs() {
                    crate::has_short_runs($name, skeleton::registry);
                }

                #[test]
                fn each_planted_bug_is_caught() {
                    crate::catches($name, mutants::registries());
                }

                #[test]
                fn its_prediction_is_short_and_its_wording_is_in_the_handout() {
                    crate::can_be_predicted($name, solution::registry);
                }

                #[test]
                fn each_command_of_its_handout_works() {
                    crate::handouts::work($name, &solution::registry());
                }

                #[test]
                fn the_scenario_that_its_handout_suggests_catches_a_mistake() {
                    crate::handouts::suggest($name, solution::registry, mutants::registries());
                }

                #[test]
                fn feedback_fails_in_the_same_way_until_the_mistake_is_corrected() {
                    crate::feedback::can_be_used($name, solution::registry, mutants::registries(), 1);
                }

                mod soak {
                    use super::{mutants, solution};
                    use pessimist_course::exam::examiner::Examiner;

                    #[test]
                    #[ignore = "slow"]
                    fn the_solution_passes_the_shrunk_runs_of_a_planted_bug() {
                        crate::shown::passes($name, solution::registry, mutants::registries());
                    }

                    #[test]
                    #[ignore = "slow"]
                    fn the_solution_passes_the_short_run_of_each_planted_bug() {
                        crate::shown::passes_the_first_of_each($name, solution::registry, mutants::registries());
                    }

                    #[test]
                    #[ignore = "slow"]
                    fn the_feedback_of_each_hidden_test_can_be_used() {
                        crate::feedback::can_be_used($name, solution::registry, mutants::registries(), usize::MAX);
                    }

                    #[test]
                    #[ignore = "slow"]
                    fn a_case_can_be_made() {
                        let mistakes = mutants::registries().into_iter().map(|(words, it)| (words, it.into())).collect();
                        let examiner = Examiner { solution: solution::registry().into(), mistakes };
                        // The steps of a case have no durations.
                        let is_about_time = ["ntp", "failure-detector"].contains(&$name);
                        assert_eq!(examiner.case(crate::assignment($name), 0).is_none(), is_about_time);
                    }

                    #[test]
                    #[ignore = "slow"]
                    fn its_solution_passes_other_seeds() {
                        crate::passes_other_seeds($name, solution::registry);
                    }
                }
            })*
        }
    };
}

assignments! {
    delivery "delivery",
    versioned_kv "versioned-kv",
    clocks "clocks",
    ntp "ntp",
    gossip "gossip",
    failure_detector "failure-detector",
    primary_backup "primary-backup",
    leaderless "leaderless",
    raft_a "raft-a",
    raft_b "raft-b",
    raft_c "raft-c",
    raft_d "raft-d",
    raft_kv "raft-kv",
    fenced_lock "fenced-lock",
    event_log "event-log",
    shared_list "shared-list",
    two_phase_commit "two-phase-commit",
    invariant "invariant",
}

/// The first public seed.
const PUBLIC_SEEDS: u64 = 0;

/// The first hidden seed.
const HIDDEN_SEEDS: u64 = 50_000;

/// Maximum number of events in a run of a skeleton: our choice. Go and Java carry out some thousand new steps a second.
const SKELETON_EVENTS: u32 = 150_000;

/// Creates a folder with all scenarios of an assignment, including the hidden ones, and with the conditions if it is about a proof.
fn with_scenarios(assignment: &Assignment, what: &str) -> Folder {
    let folder = Folder::new(&format!("{}-{what}", assignment.name));
    for (kind, files) in [("scenarios", assignment.scenarios), ("hidden", assignment.hidden)] {
        files.iter().for_each(|(name, text)| folder.write(&format!("{kind}/{name}"), text));
    }

    if assignment.name == "invariant" {
        let starter = files(assignment, &Source::Version("1".to_owned()));
        let (_, first) = starter.iter().find(|(path, _)| path == invariant::FILE).unwrap();
        folder.write(invariant::FILE, if what == "skeleton" { first } else { invariant::SOLUTION });
    }
    folder
}

/// Takes the exam in a folder with the assignment's scenarios, and passes the failures to `look`, test by test.
fn sit<T>(
    assignment: &Assignment,
    what: &str,
    first_seed: u64,
    lab: impl FnOnce(&Path) -> Lab,
    look: impl FnOnce(&mut dyn Iterator<Item = (&'static Test, Box<Finding>)>) -> T,
) -> T {
    let folder = with_scenarios(assignment, what);
    let lab = lab(&folder.0).with_hints(Hints::Story);
    look(&mut assignment.exam.iter().filter_map(|test| Some((test, take(&lab, test, first_seed).err()?))))
}

/// Returns all failures of the exam.
fn findings(
    assignment: &Assignment,
    what: &str,
    first_seed: u64,
    lab: impl FnOnce(&Path) -> Lab,
) -> Vec<(&'static Test, Box<Finding>)> {
    sit(assignment, what, first_seed, lab, |found| found.collect())
}

/// Returns the assignment with this name.
fn assignment(name: &str) -> &'static Assignment {
    assignments::find(name).unwrap_or_else(|| panic!("there is no folder assignments/{name}/rust"))
}

#[test]
fn a_new_protocol_keeps_its_promises() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("assignments/own-protocol");
    let lab = Lab::new(own_protocol::registry(), folder);
    lab.run("scenarios/first.ron", None).unwrap_or_else(|finding| panic!("{finding}"));
    lab.sweep("scenarios/crashes.ron", 0..500).unwrap_or_else(|finding| panic!("{finding}"));
}

#[test]
fn a_new_protocol_follows_its_setting_and_refuses_a_misspelt_one() {
    let first = include_str!("../../assignments/own-protocol/scenarios/first.ron");
    let run = |settings: &str| {
        let folder = Folder::new("settings");
        folder.write("first.ron", &first.replace("Register()", &format!("Register({settings})")));
        let ran = Lab::new(own_protocol::registry(), &folder.0).run("first.ron", None);
        ran.map(drop).map_err(|finding| finding.to_string())
    };

    assert_eq!(run("max_keys: 1"), Ok(()));
    assert_has(&run("max_keys: 0").unwrap_err(), &["tea=1 FAILED"]);
    assert_has(&run("max_key: 1").unwrap_err(), &["max_key:", "max_keys"]);
}

#[test]
fn a_new_protocol_has_no_rules_to_show() {
    let first = include_str!("../../assignments/own-protocol/scenarios/first.ron");
    // Lessons show the second rule, but this scenario is none of them.
    for rule in ["Store", "Vote"] {
        let text = first.replace("  protocol:", &format!("  show: [Rules([{rule:?}])],\n  protocol:"));
        let scenario = Scenario::parse("first.ron", &text, None).unwrap();
        let refusal = own_protocol::registry().prepare(&scenario).err().expect("the scenario is refused");
        assert_eq!(refusal.mistake.message, "the steps of Register do not name their rules");
        assert_has(&refusal.mistake.note, &[&format!("remove {rule:?} from show")]);
    }
}

#[test]
fn each_assignment_is_tested_and_worth_a_hundred_points() {
    let listed: Vec<&str> = assignments::ALL.iter().map(|assignment| assignment.name).collect();
    assert_eq!(listed, TRIED);
    for assignment in assignments::ALL {
        assert_eq!(assignment.points(), 100, "{}", assignment.name);
        for test in assignment.exam {
            assert!(assignment.scenario(test.scenario).is_some(), "{}: {}", assignment.name, test.scenario);
        }
    }
}

#[test]
fn the_raft_assignments_have_the_same_client() {
    let given = |name| assignment(name).given;
    assert_eq!((given("raft-c"), given("raft-d")), (given("raft-b"), given("raft-b")));
}

/// A student's crate depends on the folder into which `new` unpacks the library.
#[test]
fn the_carried_library_has_the_skeletons_and_no_solutions() {
    static SOURCES: Sources = include!(concat!(env!("OUT_DIR"), "/sources.rs"));
    let carried = SOURCES.library.iter().filter_map(|(path, content)| {
        Some((path.strip_prefix("assignments/")?.to_owned(), str::from_utf8(content).unwrap()))
    });
    let (mut code, data): (BTreeMap<_, _>, BTreeMap<_, _>) = carried.partition(|(path, _)| path.ends_with(".rs"));
    for Assignment { name, skeleton, tests, given, .. } in assignments::ALL {
        for (file, text) in [("skeleton.rs", *skeleton), ("tests.rs", *tests)].iter().chain(*given) {
            assert_eq!(code.remove(&format!("{name}/{file}")), Some(*text), "{name}/{file}");
        }
    }
    assert_eq!(
        Vec::from_iter(code.keys()),
        ["exam.rs", "main.rs", "own-protocol/lib.rs", "own-protocol/tests.rs", "table.rs"]
    );
    assert_eq!(data.keys().find(|path| path.contains("solution")), None);
}

/// In this test the starter files are modules of a crate with more dependencies than a student's crate.
#[test]
fn starter_crates_use_only_their_own_dependencies() {
    for assignment in assignments::ALL {
        let files = files(assignment, &Source::Version("1".to_owned()));
        let (_, manifest) = files.iter().find(|(path, _)| path == "Cargo.toml").unwrap();
        for (path, text) in files.iter().filter(|(path, _)| path.ends_with(".rs")) {
            let modules = text.lines().filter_map(|line| line.strip_prefix("pub mod ")?.strip_suffix(';'));
            let modules: Vec<&str> = modules.chain(["std", "super", "crate", "lab"]).collect();
            for line in text.lines().filter_map(|line| line.strip_prefix("use ")) {
                let root = line.split("::").next().unwrap();
                let is_there = modules.contains(&root) || manifest.contains(&format!("\n{root} = "));
                assert!(is_there, "{}: {path} uses {root}, which its Cargo.toml does not name", assignment.name);
            }
        }
    }
}

fn passes(name: &str, solution: fn() -> Registry) {
    for first_seed in [PUBLIC_SEEDS, HIDDEN_SEEDS] {
        let found = findings(assignment(name), "solution", first_seed, |at| Lab::new(solution(), at));
        let texts: Vec<String> = found.iter().map(|(test, finding)| format!("{}\n{finding}", test.name)).collect();
        assert!(found.is_empty(), "{}", texts.join("\n\n"));
    }
}

fn fails_with_a_story(name: &str, skeleton: fn() -> Registry) {
    let found = findings(assignment(name), "skeleton", PUBLIC_SEEDS, |at| Lab::new(skeleton(), at));
    let missed: u32 = found.iter().map(|(test, _)| test.points).sum();
    assert!(missed >= 80, "the unchanged skeleton gets {} of 100 points", 100 - missed);

    let names_what_failed =
        regex::Regex::new(r"(?m)was broken|^  expected  \w|\w: nothing to judge|the property").unwrap();
    for (test, finding) in &found {
        let text = finding.to_string();
        assert!(text.lines().count() <= 34, "{}:\n{text}", test.name);
        assert!(text.contains(test.scenario) && text.contains("NEXT  cargo run -- "), "{}:\n{text}", test.name);
        assert!(names_what_failed.is_match(&text), "{}:\n{text}", test.name);
    }

    if ["delivery", "gossip", "raft-a"].contains(&name) {
        let (test, finding) = &found[0];
        insta::assert_snapshot!(format!("skeleton_{name}"), format!("{}\n\n{finding}", test.name));
    }
}

/// A skeleton answers nothing, so a client repeats each operation that has no timeout until the run ends. Rust copes with that, but the
/// other languages share the scenarios, and would exceed their time limit.
fn has_short_runs(name: &str, skeleton: fn() -> Registry) {
    let assignment = assignment(name);
    let registry = skeleton();
    for test in assignment.exam.iter().filter(|test| test.how != How::Explore) {
        let scenario = Scenario::parse(test.scenario, assignment.scenario(test.scenario).unwrap(), None).unwrap();
        let events = registry.prepare(&scenario).unwrap().judge(scenario.plan.seed).unwrap().events;
        assert!(events <= SKELETON_EVENTS, "{}: {events} events", test.scenario);
    }
}

/// Students write a prediction of the run. It must be short, and the handout must show its wording.
fn can_be_predicted(name: &str, solution: fn() -> Registry) {
    let assignment = assignment(name);
    let (_, call) = assignment.tests.split_once("snapshot!(").expect("the tests contain a prediction");
    let (call, _) = call.split_once(");").unwrap();
    let file = call.split('"').find(|part| part.ends_with(".ron")).unwrap();
    let named: Vec<&str> = call.split(|letter: char| !letter.is_alphanumeric()).collect();
    let kinds: Vec<FactKind> = FactKind::ALL.iter().copied().filter(|kind| named.contains(&kind.name())).collect();
    let folder = with_scenarios(assignment, "predicted");
    let ran = Lab::new(solution(), &folder.0).run(file, None).unwrap_or_else(|finding| panic!("{finding}"));
    let text = facts(&ran, &kinds).text();
    assert!(text.lines().count() <= 12, "this prediction is too long:\n{text}");
    // The correct prediction, with which a teacher can replace the one in the starter crate.
    insta::with_settings!({
        snapshot_path => format!("../../assignments/{name}"), prepend_module_to_snapshot => false, omit_expression => true,
    }, { insta::assert_snapshot!("solution", text) });

    // Ignore the node, the numbers and the outcome, because students must find these out themselves.
    let form = |line: &str| {
        let line = line.replace("FAILED, without effect", "ok");
        let words = line.split_whitespace().skip(1).filter(|word| !word.contains(|letter: char| letter.is_numeric()));
        words.collect::<Vec<_>>().join(" ")
    };
    let forms: Vec<String> = text.lines().map(form).collect();
    let handout = assignment.handout.split_whitespace().collect::<Vec<_>>().join(" ");
    let (_, words) = handout.split_once("in these words:").expect("the handout shows the wording");
    for example in words.split("`. ").next().unwrap().split('`').skip(1).step_by(2) {
        assert!(forms.contains(&form(example)), "the handout shows {example:?}, but the run has\n{text}");
    }
}

fn catches(name: &str, mistakes: Vec<(&'static str, Registry)>) {
    for (index, (mistake, registry)) in mistakes.into_iter().enumerate() {
        // Skip shrinking, because only the result of the test matters here.
        let lab = |at: &Path| Lab::new(registry, at).without_shrinking();
        let found = sit(assignment(name), &format!("mutant-{index}"), HIDDEN_SEEDS, lab, |found| found.next());
        let (test, _) = found.unwrap_or_else(|| panic!("no test catches this bug: it {mistake}"));
        println!("{mistake}: caught by \"{}\"", test.name);
    }
}

fn passes_other_seeds(name: &str, solution: fn() -> Registry) {
    let folder = with_scenarios(assignment(name), "seeds");
    let lab = Lab::new(solution(), &folder.0).with_hints(Hints::Story);
    // Searches and single runs do not depend on the secret.
    for test in assignment(name).exam.iter().filter(|test| matches!(test.how, How::Sweep(_))) {
        for first_seed in pessimist_testing::seeds(1000).step_by(200) {
            take(&lab, test, 1_000_000 + first_seed).unwrap_or_else(|finding| panic!("{finding}"));
        }
    }
}

mod release {
    use super::*;

    #[test]
    #[ignore = "builds a crate for each assignment, which takes minutes"]
    fn starter_crates_build_without_warnings() {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("handed-out");
        for assignment in assignments::ALL {
            for (path, text) in files(assignment, &Source::Folder(env!("CARGO_MANIFEST_DIR").to_owned())) {
                let path = folder.join(assignment.name).join(path);
                fs::create_dir_all(path.parent().unwrap()).unwrap();
                fs::write(path, text).unwrap();
            }
            let mut cargo = Command::new(env!("CARGO"));
            cargo.args(["check", "--offline", "--quiet", "--target-dir"]).arg(folder.join("target"));
            let said = cargo.current_dir(folder.join(assignment.name)).output().unwrap().stderr;
            assert!(said.is_empty(), "{}:\n{}", assignment.name, String::from_utf8_lossy(&said));
        }
    }
}
