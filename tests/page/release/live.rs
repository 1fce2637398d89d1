//! A visitor plays, answers, steps back, crashes a server and edits a scenario, on a wide screen and on a phone. A lecturer follows the
//! teacher's guide, and a class votes. A student writes a protocol, whose code reaches nothing. A lesson of the book plays its run.
//! The simulator in the page computes the same digests as this build.

use super::visit_site;
use crate::server::{Visit, root};
use pessimist::scenario::{Registry, Scenario, library};
use pessimist_testing::{finish, pessimist};
use pessimist_trace::files::PrivateFolder;
use pessimist_trace::{Digest, Lines};

/// Runs from every chapter whose digests are compared.
const RUNS: &[&str] = &[
    "start/two-generals",
    "time/redlock",
    "order/snapshot",
    "broadcast/gossip",
    "raft/leader-crash",
    "raft/nemesis",
    "replication/redis-2013",
    "replication/chain-reconfigured",
    "replication/pbs",
    "replication/leaders-nemesis",
];

/// The ways in which `write.js` tries to reach this server, from an ordinary worker and from the sandbox.
const WAYS: [&str; 9] = ["events", "fetch", "font", "import", "nested", "script", "socket", "worker", "xhr"];

fn digest(name: &str) -> String {
    let scenario = Scenario::parse(name, library::find(name).unwrap(), None).unwrap();
    let runner = Registry::standard().prepare(&scenario).unwrap();
    let opened = runner.open(scenario.plan.seed, Lines::Digest(Digest::default()), &mut |_, _| true).unwrap();
    opened.session.digest().unwrap().to_owned()
}

/// Returns the digest that the command line gives for the election in JavaScript.
fn digest_of_election() -> String {
    let run = ["run", "languages/election.ron", "--program", "languages/javascript/raft.mjs"];
    let output = pessimist(run).current_dir(root()).output().unwrap();
    let story = String::from_utf8(output.stdout).unwrap();
    let digest = story.lines().find_map(|line| line.strip_prefix("digest ")?.split(' ').next());
    digest.unwrap_or_else(|| panic!("{}", String::from_utf8_lossy(&output.stderr))).to_owned()
}

#[test]
#[ignore = "needs Chromium, Node.js and the page that web/build makes"]
fn a_visitor_plays_answers_steps_back_crashes_and_edits() {
    let checks = "start,laptop,phone,state,lecture,written,lesson,digests,access";
    let Visit { report, reached } = visit_site(checks, PrivateFolder::with_files(&[]).unwrap().path(), &RUNS.into());
    for name in RUNS {
        let expected = digest(name);
        assert_eq!(
            report["digests"][*name],
            serde_json::json!({ "simulated": expected, "recorded": expected }),
            "{name}"
        );
    }
    assert_eq!(reached, WAYS.map(|way| format!("reached/ordinary/{way}")).into());
    let written = &report["written"];
    assert_eq!(written["digest"], digest_of_election());
    println!("the first run can be played after {} ms", report["laptop"]);
    println!("a protocol runs {} ms after the last key", written["delay"]);
}

#[test]
#[ignore = "needs Chromium and the page that web/build makes"]
fn no_edit_is_lost_and_a_saved_file_has_the_run_that_was_shown() {
    let scratch = PrivateFolder::with_files(&[]).unwrap();
    let report = visit_site("drafts,saved,seeds", scratch.path(), &serde_json::Value::Null).report;
    let printed = |words: &[&str]| finish(pessimist(words).current_dir(scratch.path())).1;

    for saved in report["saved"].as_array().unwrap() {
        let [text, command, digest] = ["text", "command", "digest"].map(|key| saved[key].as_str().unwrap());
        std::fs::write(scratch.path().join("mine.ron"), text).unwrap();

        let command = command.replace("pessimist view", "run");
        let story = printed(&Vec::from_iter(command.split(' ')));
        assert!(story.contains(&format!("digest {digest}")), "{command}\n{story}");

        if let Some(failures) = saved["failures"].as_u64() {
            let swept = printed(&["sweep", "mine.ron", "--seeds", "0..200"]);
            assert!(swept.contains(&format!(", {failures} not;")), "{failures} seeds fail in the page\n{swept}");
        }
    }
}
