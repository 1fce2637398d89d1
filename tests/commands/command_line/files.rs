//! Tests that outputs appear whole or not at all, and that inputs can be pipes and have any usual encoding.

use pessimist_testing::pessimist;
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

const SCENARIO: &str = "Scenario(title: \"Café\", protocol: TwoGenerals(messengers: 3, dawn: \"100ms\"),\n\
                        cluster: {\"general\": [\"alpha\", \"beta\"]}, expect: [Holds(Agreement)], until: \"1s\")\n";

/// Creates a folder with the file `my.ron`.
fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("files").join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    fs::write(folder.join("my.ron"), SCENARIO).unwrap();
    folder
}

fn command(folder: &Path, line: &str) -> Command {
    let mut command = pessimist(line.split(' '));
    command.current_dir(folder);
    command
}

/// Returns the exit status, standard output and standard error.
fn run(folder: &Path, line: &str) -> (i32, String, String) {
    printed(command(folder, line).output().unwrap())
}

fn printed(output: Output) -> (i32, String, String) {
    let text = |bytes| String::from_utf8(bytes).unwrap();
    (output.status.code().unwrap(), text(output.stdout), text(output.stderr))
}

#[test]
fn a_suggested_command_does_not_replace_an_earlier_result() {
    let folder = folder("suggested");
    fs::write(folder.join("compare.csv"), "earlier").unwrap();
    let (_, text, _) = run(&folder, "compare raft/happy-path --nodes 3,5 --seeds 0..2");
    assert!(text.contains("--out compare-2.csv") && !text.contains("--out compare.csv"), "{text}");
}

#[test]
fn a_sweep_says_that_its_new_file_cannot_be_written() {
    let (status, _, error) = run(&folder("unwritable"), "sweep my.ron --out missing/seeds.jsonl");
    assert!(status == 3 && error.contains("there is no folder missing") && !error.contains("remove"), "{error}");
}

#[test]
fn help_ends_quietly_if_nobody_reads_it() {
    let (reader, writer) = std::io::pipe().unwrap();
    drop(reader);
    let output = pessimist(["help", "why-not"]).stdout(writer).output().unwrap();
    assert_eq!(printed(output), (0, String::new(), String::new()));
}

fn names(folder: &Path) -> Vec<String> {
    let mut names: Vec<_> =
        fs::read_dir(folder).unwrap().map(|file| file.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

#[test]
fn no_command_replaces_its_input() {
    let folder = folder("input");
    fs::hard_link(folder.join("my.ron"), folder.join("same.ron")).unwrap();
    let commands = ["run my.ron --format html", "run my.ron", "shrink my.ron", "hunt my.ron", "explore my.ron"];
    for line in commands.into_iter().chain(["compare my.ron --seeds 0..2", "sweep my.ron"]) {
        for out in ["my.ron", "./same.ron"] {
            let (status, _, error) = run(&folder, &format!("{line} --out {out}"));
            assert!(status == 2 && error.contains("would replace the input (my.ron)"), "{line}: {status} {error}");
        }
    }
    assert_eq!(fs::read_to_string(folder.join("my.ron")).unwrap(), SCENARIO);
}

#[test]
fn a_missing_folder_is_named_before_long_work() {
    let folder = folder("early");
    for line in
        ["hunt raft/hunt --runs 99999999", "compare raft/nemesis --seeds 0..99999", "explore raft/search-mutants"]
    {
        let (status, out, error) = run(&folder, &format!("{line} --out no/x"));
        assert_eq!(
            (status, &*out, &*error),
            (3, "", "error: no/x cannot be written: there is no folder no\n"),
            "{line}"
        );
    }
}

#[test]
fn a_missing_input_is_named_as_missing() {
    let folder = folder("missing");
    for line in
        ["run x.jsonl", "replay x.jsonl", "stats x.log", "check-history x.edn --model register", "merge x.jsonl"]
    {
        let (status, _, error) = run(&folder, line);
        assert!(status == 3 && error.contains("there is no file x."), "{line}: {error}");
    }
}

#[test]
fn a_killed_command_leaves_the_old_file() {
    let folder = folder("killed");
    fs::write(folder.join("out"), "old").unwrap();
    let mut child = command(&folder, "run replication/github-2018 --format jsonl --out out").spawn().unwrap();
    let has_begun = |file: fs::DirEntry| file.metadata().is_ok_and(|about| about.len() > 10_000);
    while !fs::read_dir(&folder).unwrap().flatten().any(has_begun) {
        assert!(child.try_wait().unwrap().is_none(), "it ended before it wrote");
    }
    child.kill().unwrap();
    child.wait().unwrap();
    assert_eq!(fs::read_to_string(folder.join("out")).unwrap(), "old");
}

#[cfg(unix)]
#[test]
fn a_full_disk_leaves_the_old_file_and_no_other() {
    let folder = folder("full");
    fs::write(folder.join("out"), "old").unwrap();
    for format in ["html", "jsonl", "log", "svg"] {
        // A limit on the size of files stands for the full disk.
        let script = format!("ulimit -f 1; exec \"$0\" run raft/forgotten-vote --format {format} --out out");
        let limited =
            Command::new("sh").args(["-c", &script]).arg(pessimist_testing::program()).current_dir(&folder).output();
        let (status, _, error) = printed(limited.unwrap());
        assert!(status == 3 && error.starts_with("error: out cannot be written: "), "{format}: {status} {error}");
        assert_eq!(fs::read_to_string(folder.join("out")).unwrap(), "old");
        assert_eq!(names(&folder), ["my.ron", "out"]);
    }
}

#[cfg(unix)]
#[test]
fn a_replaced_file_keeps_its_permissions_and_links_to_it() {
    use std::os::unix::fs::{PermissionsExt, symlink};
    let folder = folder("links");
    fs::write(folder.join("real"), "old").unwrap();
    fs::set_permissions(folder.join("real"), fs::Permissions::from_mode(0o600)).unwrap();
    symlink("real", folder.join("link")).unwrap();
    assert_eq!(run(&folder, "run my.ron --out link").0, 0);
    assert_eq!(fs::read_to_string(folder.join("real")).unwrap(), run(&folder, "run my.ron").1);
    assert_eq!(fs::metadata(folder.join("real")).unwrap().permissions().mode() & 0o777, 0o600);
    assert!(folder.join("link").is_symlink());
    assert_eq!(run(&folder, "run my.ron --out /dev/stdout").1, run(&folder, "run my.ron").1);
}

#[test]
fn a_closed_standard_error_changes_no_exit_status() {
    let folder = folder("closed");
    for (line, status) in [("run nothing", 3), ("sweep my.ron --seeds 0..3", 0), ("run my.ron --seed x", 2)] {
        let (reader, writer) = std::io::pipe().unwrap();
        drop(reader);
        assert_eq!(printed(command(&folder, line).stderr(writer).output().unwrap()).0, status, "{line}");
    }
}

#[cfg(unix)]
#[test]
fn every_input_can_be_a_pipe() {
    let folder = folder("pipes");
    for (format, file) in [("jsonl", "trace"), ("shiviz", "log"), ("edn", "history")] {
        let (_, _, errors) =
            run(&folder, &format!("run replication/chain --until 50ms --format {format} --out {file}"));
        assert!(errors.starts_with("NOTHING TO JUDGE"), "{errors}");
    }
    assert_eq!(run(&folder, "sweep my.ron --seeds 0..3 --out swept").0, 0);
    let lines = [
        (
            "my.ron",
            &["run X", "why X e9", "sweep X --seeds 0..3", "diff X X@2", "compare X X --seeds 0..2", "explore X"][..],
        ),
        ("trace", &["run X", "replay X", "stats X", "why X e9", "diff X X"]),
        ("log", &["stats X", "run X --format shiviz"]),
        ("history", &["check-history X --model kv"]),
        ("swept", &["merge X"]),
    ];
    for (file, line) in lines.iter().flat_map(|(file, lines)| lines.iter().map(move |line| (file, line))) {
        // Both names have the same length, so that lines break at the same words.
        fs::copy(folder.join(file), folder.join("plain-file")).unwrap();
        let (status, expected, error) = run(&folder, &line.replace('X', "plain-file"));
        assert!(matches!(status, 0 | 1 | 4), "{line}: {error}");
        let mut piped = command(&folder, &line.replace('X', "/dev/stdin"));
        let mut child = piped.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        child.stdin.take().unwrap().write_all(&fs::read(folder.join(file)).unwrap()).unwrap();
        let (found, out, error) = printed(child.wait_with_output().unwrap());
        assert_eq!((found, out.replace("/dev/stdin", "plain-file")), (status, expected), "{file}: {line}: {error}");
    }
}

#[test]
fn a_scenario_can_be_utf16() {
    let folder = folder("utf16");
    let expected = run(&folder, "run my.ron");
    assert!(expected.1.contains("Café"), "{expected:?}");
    for bytes in [u16::to_le_bytes, u16::to_be_bytes] {
        let text = format!("\u{feff}{}", SCENARIO.replace('\n', "\r\n"));
        fs::write(folder.join("my.ron"), text.encode_utf16().flat_map(bytes).collect::<Vec<u8>>()).unwrap();
        assert_eq!(run(&folder, "run my.ron"), expected);
    }
}

#[test]
fn another_encoding_is_refused_with_its_line() {
    let folder = folder("latin1");
    fs::write(folder.join("saved"), b"# one\n# caf\xe9\n").unwrap();
    for line in ["check-history saved --model register", "prove my.ron --file saved"] {
        let (status, _, error) = run(&folder, line);
        assert!(status == 3 && error.contains("saved, line 2: expected text in UTF-8"), "{line}: {error}");
    }
}

#[test]
fn the_file_of_a_sweep_can_pass_through_an_editor() {
    let folder = folder("edited");
    assert_eq!(run(&folder, "sweep my.ron --out swept").0, 0);
    let (text, expected) = (fs::read_to_string(folder.join("swept")).unwrap(), run(&folder, "merge swept"));
    assert_eq!(expected.0, 0);
    for edited in [text.trim_end().to_owned(), format!("\u{feff}{text}\n \n"), text.replace('\n', "\r")] {
        fs::write(folder.join("swept"), edited).unwrap();
        assert_eq!(run(&folder, "merge swept"), expected);
    }
}

#[test]
fn a_sweep_tries_a_hundred_seeds_by_default() {
    let folder = folder("seeds");
    assert_eq!(run(&folder, "sweep my.ron").1, run(&folder, "sweep my.ron --seeds 0..100").1);
    assert_eq!(run(&folder, "sweep my.ron").0, 0);
}
