//! The cache for Java's classes, and the library with which a program runs.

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
#[ignore = "needs node, go and java"]
fn a_program_runs_with_todays_library_whatever_its_folder_has() {
    for language in Language::ALL {
        let lab = folder(&format!("earlier {}", language.name())).join("lab");
        let path = lab.to_str().unwrap();
        execute(&["new", path, "--protocol", "Mine", "--language", language.name()]);
        let run = || execute(&["run", &format!("{path}/scenarios/crashes.ron"), "--program", path]);
        let expected = run();

        let (library, _) = language.library();
        let earlier = read(&format!("tests/released/902e2c5a/programs/{}/{library}", language.name()));
        write(&lab, library, &earlier);
        assert_eq!(run(), expected);
        assert_eq!(fs::read_to_string(lab.join(library)).unwrap(), earlier);

        write(&lab, library, "this is no code (");
        let (status, text) = run();
        assert!(status == 0 && text.contains("was changed, and is not used"), "{text}");
        fs::remove_file(lab.join(library)).unwrap();
        assert_eq!(run(), expected);
    }
}

#[test]
#[ignore = "needs node"]
fn a_command_is_refused_if_its_library_sorts() {
    for (language, interpreter) in [(Language::Python, "python3"), (Language::JavaScript, "node")] {
        for (release, is_refused) in [("902e2c5a", true), ("today", false)] {
            let lab = folder(&format!("command {interpreter} {release}")).join("lab");
            let path = lab.to_str().unwrap();
            execute(&["new", path, "--protocol", "Mine", "--language", language.name()]);
            if is_refused {
                let sample =
                    format!("{}/tests/released/{release}/programs/{}", env!("CARGO_MANIFEST_DIR"), language.name());
                pessimist_testing::copy_folder(sample.as_ref(), &lab);
            }

            let command = format!("{interpreter} '{path}/{}'", language.main_file());
            let (status, text) = execute(&["run", &format!("{path}/scenarios/first.ron"), "--program", &command]);
            assert_eq!(text.contains("name the file instead of a command"), is_refused, "{text}");
            assert_eq!(status, if is_refused { 3 } else { 0 }, "{text}");
        }
    }
}
