//! The folders that teachers and students have made with earlier releases keep their results.
//!
//! A program runs with today's library, so the samples have an earlier one only for each form of the wire: the lines of `902e2c5a` in
//! each language, and the frames of `7f031d1e` in Python.

use super::{Folder, assert_has};
use std::path::Path;

/// Returns a copy of the samples of a release, because commands write into a program's folder.
fn samples(release: &str, test: &str) -> Folder {
    let folder = Folder::new(&format!("released {release} {test}"));
    let samples = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released").join(release);
    pessimist_testing::copy_folder(&samples, &folder.0);
    folder
}

fn keeps_its_digest(language: &str, releases: &[&str]) {
    let program = format!("programs/{language}");
    let scenario = format!("{program}/scenarios/crashes.ron");
    for release in releases {
        let story = samples(release, language).expect(0, &["run", &scenario, "--program", &program]);
        assert_has(&story, &["digest c2e2767489f25691"]);
    }
}

#[test]
#[ignore = "slow"]
fn programs_in_python_keep_their_digests() {
    pessimist_testing::needs_python!();
    keeps_its_digest("python", &["902e2c5a", "1f3d7a72", "1507f5c2", "d8c6480b", "5d69c6e8", "7f031d1e"]);
}

#[test]
#[ignore = "needs Node.js, Go and Java"]
fn programs_in_other_languages_keep_their_digests() {
    keeps_its_digest("javascript", &["902e2c5a", "1f3d7a72"]);
    keeps_its_digest("java", &["902e2c5a", "1f3d7a72"]);
    keeps_its_digest("go", &["902e2c5a", "1f3d7a72", "d1dc06ca"]);
}

#[test]
#[ignore = "slow"]
fn an_assignment_and_its_class_keep_their_marks() {
    pessimist_testing::needs_python!();
    let folder = samples("1f3d7a72", "class");
    folder.expect(0, &["assignment", "check", "store", "--quick"]);
    folder.expect(0, &["test", "class/right"]);
    let grade =
        ["grade", "class", "--assignment", "./store", "--secret", "a-secret-for-this-sample", "--format", "csv"];
    assert_has(&folder.expect(0, &grade), &["\nright,100,", "\nskeleton,0,"]);
    assert_has(&folder.expect(0, &["merge", "marks/part-1", "marks/part-2"]), &["right", "skeleton"]);
}

#[test]
#[ignore = "takes seconds"]
fn an_assignment_with_a_script_is_graded_into_its_stored_marks() {
    pessimist_testing::needs_python!();
    let folder = samples("d1dc06ca", "marks");
    folder.expect(0, &["assignment", "check", "store", "--quick"]);

    let story = folder.expect(0, &["run", "class/right/scenarios/crashes.ron", "--program", "class/right"]);
    assert_has(&story, &["digest c2e2767489f25691"]);
    folder.expect(0, &["test", "class/right", "--only", "no answer is wrong"]);

    // The other student is only in `marks.json`.
    let grade = "grade class/right --assignment ./store --secret a-secret-for-this-sample --reports marks";
    folder.expect(0, &grade.split(' ').collect::<Vec<_>>());
    assert_has(&folder.read("marks/marks.csv"), &["\nright,100,", "\nskeleton,0,"]);
}

#[test]
#[ignore = "takes seconds"]
fn a_hunt_keeps_its_find_and_a_class_its_adjustments() {
    let folder = samples("1507f5c2", "marks");
    assert_has(&folder.expect(0, &["run", "hunt/found.ron", "--program", "hunt"]), &["digest 3c06144f527231e1"]);
    folder.expect(0, &["assignment", "check", "lattice", "--quick"]);

    let grade = "grade class/slip --assignment ./lattice --secret a-secret-for-this-sample --reports marks";
    folder.expect(0, &Vec::from_iter(grade.split(' ')));
    assert_has(&folder.read("marks/marks.csv"), &["\nright,105,", "\nslip,85,", "from 80 to 85"]);
    assert!(!folder.0.join("marks/kept").exists(), "the stored files count as edited");
}

#[test]
#[ignore = "slow"]
fn a_regression_test_a_plot_and_a_snapshot_keep_their_results() {
    pessimist_testing::needs_python!();
    let folder = samples("d8c6480b", "ring");

    let regression_test = "ring/scenarios/second-token.ron";
    assert_has(&folder.expect(1, &["run", regression_test, "--program", "ring/buggy"]), &["have a token"]);
    folder.expect(0, &["run", regression_test, "--program", "ring/fixed"]);

    // One of this scenario's two plots is missed on purpose.
    let story = folder.expect(0, &["run", "ring/scenarios/ring.ron", "--program", "ring/fixed"]);
    assert!(!story.contains("needs a number"), "{story}");

    folder.expect(0, &["test", "programs/python", "--only", "first"]);
}

#[test]
#[ignore = "takes seconds"]
fn inherited_tests_and_extensions_keep_their_marks() {
    let folder = samples("d8c6480b", "marks");

    let grade = "grade class/slip --assignment ./locks --secret a-secret-for-this-sample --roster students.csv";
    let mut words = Vec::from_iter(grade.split(' '));
    words.extend(["--deadline", "2026-11-02 23:59:59", "--late-points", "10", "--reports", "marks"]);
    let report = folder.expect(0, &words);
    assert!(!report.contains("other tests"), "the hash of the same tests has changed: {report}");

    assert_has(&folder.read("marks/marks.csv"), &[",100,100,100,0,", ",30,100,40,1,"]);
    assert!(!folder.0.join("marks/kept").exists(), "the stored files count as edited");
}

/// Returns the samples of a release whose ring, assignment and class are those of `d8c6480b`.
fn samples_with_an_earlier_class(release: &str, test: &str) -> Folder {
    let folder = samples(release, test);
    let earlier = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released/d8c6480b");
    for part in ["ring/buggy", "ring/fixed", "locks", "class"] {
        pessimist_testing::copy_folder(&earlier.join(part), &folder.0.join(part));
    }
    folder
}

#[test]
#[ignore = "takes seconds"]
fn a_fault_model_and_a_figure_of_moments_keep_their_results() {
    let folder = samples_with_an_earlier_class("5d69c6e8", "ring");

    let regression_test = "ring/scenarios/with-model.ron";
    assert_has(&folder.expect(1, &["run", regression_test, "--program", "ring/buggy"]), &["have a token"]);
    folder.expect(0, &["run", regression_test, "--program", "ring/fixed"]);

    let figure = ["run", "ring/scenarios/moments.ron", "--program", "ring/fixed", "--format", "svg"];
    assert_has(&folder.expect(0, &figure), &["</svg>"]);
}

#[test]
#[ignore = "takes seconds"]
fn a_replay_keeps_its_failure_and_a_worksheet_its_grades() {
    let folder = samples_with_an_earlier_class("5d69c6e8", "marks");

    let replay = "marks/replays/slip/2-fenced-lock-scenarios-restart.ron";
    assert_has(&folder.expect(1, &["run", replay, "--program", "marks/replays/slip"]), &["MutualExclusion"]);

    let grade = "grade class/slip --assignment ./locks --secret a-secret-for-this-sample --roster students.csv --reports marks";
    folder.expect(0, &Vec::from_iter(grade.split(' ')));
    assert_has(&folder.read("marks/moodle.csv"), &["Participant 11,Right,100", "Participant 12,Slip,40"]);
    assert!(!folder.0.join("marks/kept").exists(), "the stored files count as edited");
}

#[test]
#[ignore = "takes seconds"]
fn a_regrading_uses_the_stored_secret() {
    let folder = samples_with_an_earlier_class("7f031d1e", "marks");
    folder.write("students.csv", &super::read("tests/released/5d69c6e8/students.csv"));
    let secret = folder.read("marks/secret.txt");

    let grade = "grade class/slip --assignment ./locks --roster students.csv --reports marks";
    folder.expect(0, &Vec::from_iter(grade.split(' ')));
    assert_eq!(folder.read("marks/secret.txt"), secret);
    assert_has(&folder.read("marks/replays.txt"), &["seed 357429996578"]);
    assert_has(&folder.read("marks/moodle.csv"), &["Participant 11,Right,100", "Participant 12,Slip,40"]);
    assert!(!folder.0.join("marks/kept").exists(), "the stored files count as edited");
}
