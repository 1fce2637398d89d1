//! Follows the recipe for a new protocol in `docs/recipes.md` in a copy of the checkout, and the teacher's guide for a solution.

use std::fs;
use std::path::Path;
use std::process::Command;

/// The files and folders from which the program is built. Cargo also wants the tests and benchmarks that the manifest names.
const SOURCES: &str = "Cargo.toml Cargo.lock build.rs rustfmt.toml LICENSE-APACHE LICENSE-MIT assignments benches book languages scenarios src tests";

/// Copies a file, or the entries of a folder whose names are accepted. Files keep their times, by which Cargo finds changes.
fn copy(from: &Path, to: &Path, accepts: fn(&str) -> bool) {
    if from.is_file() {
        fs::copy(from, to).unwrap();
        let time = from.metadata().unwrap().modified().unwrap();
        return fs::File::options().write(true).open(to).unwrap().set_modified(time).unwrap();
    }
    fs::create_dir_all(to).unwrap();
    let names = fs::read_dir(from).unwrap().map(|entry| entry.unwrap().file_name());
    for name in names.filter(|name| accepts(&name.to_string_lossy())) {
        copy(&from.join(&name), &to.join(&name), accepts);
    }
}

/// Copies the libraries that were compiled for this test, so that only the changed crates are compiled again.
fn copy_libraries(to: &Path) {
    let built = Path::new(env!("CARGO_BIN_EXE_pessimist")).parent().unwrap();
    // The package `pessimist` has the large programs of the tests.
    copy(&built.join("build"), &to.join("build"), |name| name != "pessimist");
}

#[test]
#[ignore = "slow"]
fn a_protocol_needs_its_own_folder_and_one_other_file() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let checkout = root.join("target/recipe");
    let _ = fs::remove_dir_all(&checkout);
    fs::create_dir_all(&checkout).unwrap();
    SOURCES.split(' ').for_each(|name| copy(&root.join(name), &checkout.join(name), |name| name != "target"));
    copy_libraries(&checkout.join("target/debug"));
    let read = |path: &str| fs::read_to_string(root.join(path)).unwrap();
    let write = |path: &str, text: String| fs::write(checkout.join(path), text).unwrap();

    let (module, listed) = ("pub mod letters;", "letters::list(catalog);");
    let recipe = read("docs/recipes.md");
    for step in ["`src/protocols/postcards`", "`src/protocols/lib.rs`", module, listed] {
        assert!(recipe.contains(step), "the recipe does not mention {step}");
    }
    fs::create_dir(checkout.join("src/protocols/letters")).unwrap();
    write("src/protocols/letters/mod.rs", read("src/protocols/postcards/mod.rs").replace("Postcards", "Letters"));
    let last = "postcards::list(catalog);";
    write("src/protocols/lib.rs", read("src/protocols/lib.rs").replace(last, &format!("{last} {listed}")) + module);
    write("letters.ron", read("scenarios/start/no-shared-now.ron").replace("Postcards", "Letters"));

    let pessimist = |words: &[&str]| {
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["run", "--quiet", "--locked", "--"]);
        cargo.args(words).current_dir(&checkout).env("CARGO_TARGET_DIR", checkout.join("target"));
        let output = cargo.output().unwrap();
        assert!(output.status.success(), "{words:?}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap()
    };
    let story = pessimist(&["run", "letters.ron", "--no-ask"]);
    assert!(story.contains("Ben compares: the card says 4.000"), "{story}");
    let help = pessimist(&["help", "Letters"]);
    assert!(help.contains("Letters: there is no shared") && help.contains("Whether cards are answered"), "{help}");
}

#[test]
#[ignore = "slow"]
fn the_command_of_the_teachers_guide_prints_a_solution() {
    let guide = include_str!("../../../book/src/marks.md");
    let command = guide.split('`').find_map(|code| code.strip_suffix(" NAME > CRATE/src/lib.rs")).unwrap();
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(command.split(' ').skip(1)).arg("raft-b").current_dir(env!("CARGO_MANIFEST_DIR"));
    let output = cargo.output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let solution = String::from_utf8(output.stdout).unwrap();
    assert!(solution.contains("pub fn registry()") && !solution.contains("<solution>"), "{solution}");
}
