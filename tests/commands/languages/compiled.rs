//! The cache for Java's classes, and the advice about an earlier library.

use super::{ELECTION, execute, execute_with, folder, line_with, read, write};
use pessimist::program::Language;
use pessimist_program::Tool;
use std::fs;
use std::os::unix::fs::PermissionsExt;

#[test]
#[ignore = "needs Java"]
fn java_compiles_only_what_has_changed() {
    let folder = folder("compiled");
    write(&folder, "Pessimist.java", Language::Java.library().1);
    let source = read("languages/java/Raft.java");
    let main = write(&folder, "Raft.java", &source);
    let script = format!("#!/bin/sh\necho >> calls\nexec '{}' \"$@\"\n", Tool::Javac.find().unwrap().display());
    fs::set_permissions(write(&folder, "javac", &script), fs::Permissions::from_mode(0o755)).unwrap();
    let path = format!("{}:{}", folder.display(), std::env::var("PATH").unwrap());
    let variables = [("PATH", path.as_str()), ("XDG_CACHE_HOME", folder.to_str().unwrap())];
    let run = |compilations: usize| {
        write(&folder, "calls", "");
        let (_, text) = execute_with(&["run", ELECTION, "--program", &main], &variables);
        assert_eq!(fs::read(folder.join("calls")).unwrap().len(), compilations, "{text}");
        text
    };

    let first = run(2);
    assert_eq!(run(0), first);
    write(&folder, "Raft.java", &format!("{source} mistake"));
    line_with(&run(1), "does not compile");

    write(&folder, "Raft.java", &source);
    fs::read_dir(folder.join("pessimist/java"))
        .unwrap()
        .for_each(|entry| fs::write(entry.unwrap().path(), "{").unwrap());
    assert_eq!(run(2), first, "damaged entries are replaced");
}

#[test]
#[ignore = "needs Go"]
fn test_says_how_to_replace_a_slow_library() {
    let lab = folder("earlier").join("lab");
    let path = lab.to_str().unwrap();
    execute(&["new", path, "--protocol", "Mine", "--language", "go"]);
    let has_advice = || {
        let (status, text) = execute(&["test", path, "--only", "own seed"]);
        assert_eq!(status, 0, "{text}");
        text.contains("pessimist new starter --protocol Starter --language go")
    };
    assert!(!has_advice());
    write(&lab, "pessimist.go", &read("tests/released/d1dc06ca/programs/go/pessimist.go"));
    assert!(has_advice());
}
