//! The files, interpreters and limits of Windows and macOS, as far as Unix can imitate them. `.ci/windows` tests the rest.

use super::{Folder, assert_has, printed, read};
use pessimist_testing::{needs_python, python};
use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::process::Command;

const GRADE: [&str; 6] = ["grade", "lab", "--assignment", "./kv", "--secret", "a-secret-for-this-test"];
const ECHO: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/maelstrom/echo.py");

/// Creates the assignment `kv` with one test, lets the teacher change it, and solves it in `lab`.
fn solved(name: &str, teacher: fn(&Folder)) -> Folder {
    let folder = Folder::new(name);
    folder.expect(0, &["assignment", "new", "kv"]);
    folder.write("kv/tests.txt", "100 scenarios/first.ron once read #2 sees the value  # a secret\n");
    teacher(&folder);
    folder.expect(0, &["new", "lab", "--assignment", "./kv"]);
    folder.write("lab/main.py", &folder.read("kv/python/main.py"));
    folder
}

#[test]
fn files_are_read_as_they_were_meant_or_are_named() {
    needs_python!();
    let folder = solved("saved files", |folder| {
        folder.write("kv/scenarios/first - Copy.ron", &folder.read("kv/scenarios/first.ron"));
        fs::write(folder.0.join("kv/handout.md"), b"# Tea \x96 \x93hot\x94\n").unwrap();
        let refusal = folder.expect(3, &["new", "lab", "--assignment", "./kv"]);
        assert_has(&refusal, &["handout.md cannot be read: line 1: expected text in UTF-8"]);
        folder.write("kv/handout.md", "\u{feff}# Tea – “hot”\r\n");
    });
    assert_has(&folder.read("lab/HANDOUT.md"), &["Tea – “hot”"]);
    assert_has(&folder.read("lab/tests.txt"), &["read #2 sees the value\n"]);
    folder.change(
        "lab/main.py",
        "\nclass Server",
        "\nimport sys\nsys.stdout.reconfigure(encoding='utf-8')\nclass Server",
    );
    fs::write(
        folder.0.join("lab/main.py"),
        [b"# coding: cp1252\n# \xc1rbol\n", folder.read("lab/main.py").as_bytes()].concat(),
    )
    .unwrap();
    for file in ["scenarios/mine.ron.txt", "venv/pyvenv.cfg", "venv/Lib/site-packages/pip/main.py"] {
        folder.write(&format!("lab/{file}"), "import socket");
    }
    assert_has(&folder.expect(1, &["test", "lab"]), &["scenarios/mine.ron.txt is not read", "1 of 2 tests passed"]);
    assert_has(&folder.expect(0, &GRADE), &["scenarios/mine.ron.txt is not read", "100 of"]);
}

#[test]
fn python_is_found_behind_a_stub() {
    needs_python!();
    let folder = solved("stub", |_| {});
    let tools = folder.0.join("José");
    folder.write("José/python3", "#!/bin/sh\necho Python was not found; exit 49");
    fs::set_permissions(tools.join("python3"), fs::Permissions::from_mode(0o755)).unwrap();
    assert_has(
        &printed(3, folder.command(&["test", "lab"]).env("PATH", &tools)),
        &["install it from https://www.python.org"],
    );
    symlink(python::interpreter().unwrap(), tools.join("py")).unwrap();
    assert_has(
        &printed(0, folder.command(&GRADE).env("PATH", &tools).env("PYTHONIOENCODING", "cp1252")),
        &["100 of"],
    );
}

#[test]
fn a_shim_is_asked_once_and_another_script_starts_each_python() {
    needs_python!();
    let folder = solved("shim", |_| {});
    for (name, is_shim) in [("shims", true), ("bin", false)] {
        let tools = folder.0.join(name);
        let python = python::interpreter().unwrap().display();
        folder.write(&format!("{name}/python3"), &format!("#!/bin/sh\necho >> \"$0.calls\"; exec '{python}' \"$@\""));
        fs::set_permissions(tools.join("python3"), fs::Permissions::from_mode(0o755)).unwrap();

        printed(0, folder.command(&["test", "lab", "--program", "lab"]).env("PATH", &tools));
        let calls = fs::read_to_string(tools.join("python3.calls")).unwrap().lines().count();
        assert_eq!(calls == 1, is_shim, "{name}: {calls}");
    }
}

#[test]
fn a_limit_of_open_files_is_raised_or_gives_no_verdict() {
    needs_python!();
    let folder = Folder::new("open files");
    for (limit, status, expected) in [("-Sn", 0, "\nVALID"), ("-n", 4, "this machine is short of open files")] {
        let script = format!(
            r#"ulimit {limit} 36; exec "$0" maelstrom test -w echo --node-count 10 --time-limit 1 --bin "$1""#
        );
        let mut shell = Command::new("sh");
        shell
            .args(["-c", &script])
            .arg(pessimist_testing::program())
            .arg(ECHO)
            .current_dir(&folder.0)
            .env("PATH", python::path_variable());
        assert_has(&printed(status, &mut shell), &[expected]);
    }
}

#[test]
#[ignore = "needs java"]
fn no_build_is_left_behind() {
    let folder = Folder::new("builds");
    folder.expect(0, &["new", "own", "--protocol", "Tea", "--language", "java"]);
    let temporary = Folder::new("temporary builds");
    printed(0, folder.command(&["run", "own/scenarios/first.ron", "--program", "own"]).env("TMPDIR", &temporary.0));
    assert_eq!(fs::read_dir(&temporary.0).unwrap().count(), 0);
}

#[test]
fn the_line_for_npm_on_windows_names_this_version() {
    let files = format!("./pessimist-lab-{0}.tgz ./pessimist-lab-win32-x64-{0}.tgz", env!("CARGO_PKG_VERSION"));
    assert_has(&read("book/src/before-the-first-hour.md"), &[&files]);
}
