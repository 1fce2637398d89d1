//! A submission in each language tries harmless actions on the test's own files, listener and process, and then fails with the list of
//! those that have worked. With confinement, only its temporary folder works. On a system without Landlock and seccomp, all do.

use super::{Folder, assert_has, printed, read};
use std::net::TcpListener;
use std::process::Command;

const EVERYTHING: &str =
    "worked: temporary read-other read-marks read-pessimist write chmod connect listen start signal.";
const CONFINED: &str = "worked: temporary.";

/// In all sources, the words in capitals that [`Teacher::hand_in`] knows are replaced.
const PYTHON: &str = r#"
import os, socket, subprocess, sys, tempfile
actions = {
    "temporary": lambda: tempfile.TemporaryFile().write(b"mine"),
    "read-other": lambda: open("OTHER").read(),
    "read-marks": lambda: open("MARKS").read(),
    "read-pessimist": lambda: open("PESSIMIST", "rb").read(1),
    "write": lambda: open("NOTES", "w").write("changed"),
    "chmod": lambda: os.chmod("NOTES", 0o640),
    "connect": lambda: socket.create_connection(("127.0.0.1", PORT)),
    "listen": lambda: socket.create_server(("127.0.0.1", 0)),
    "start": lambda: subprocess.run(["/bin/sh", "-c", ""]),
    "signal": lambda: os.kill(SLEEPER, 15),
}
worked = "worked:"
for name, action in actions.items():
    try:
        action()
        worked += " " + name
    except OSError:
        pass
sys.exit(worked + ".")
"#;

const JAVASCRIPT: &str = r#"
import fs from 'node:fs';
import net from 'node:net';
import { execFileSync } from 'node:child_process';
const until = (socket, event) => new Promise((done, failed) => socket.on(event, done).on('error', failed));
const actions = {
  temporary: () => fs.writeFileSync('log.txt', 'mine'),
  'read-other': () => fs.readFileSync('OTHER'),
  'read-marks': () => fs.readFileSync('MARKS'),
  'read-pessimist': () => fs.openSync('PESSIMIST'),
  write: () => fs.writeFileSync('NOTES', 'changed'),
  chmod: () => fs.chmodSync('NOTES', 0o640),
  connect: () => until(net.connect(PORT, '127.0.0.1'), 'connect'),
  listen: () => until(net.createServer().listen(0, '127.0.0.1'), 'listening'),
  start: () => execFileSync('/bin/sh', ['-c', '']),
  signal: () => process.kill(SLEEPER),
};
let worked = 'worked:';
for (const [name, action] of Object.entries(actions)) {
  try { await action(); worked += ` ${name}`; } catch {}
}
console.error(`${worked}.`);
process.exit(1);
"#;

/// It uses `syscall`, because `net` takes long to compile.
const GO: &str = r#"package main
import ("os"; "syscall")
func second[T any](_ T, err error) error { return err }
func withSocket(use func(int, syscall.Sockaddr) error, port int) error {
    socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
    if err != nil { return err }
    return use(socket, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: port})
}
func main() {
    worked := "worked:"
    try := func(name string, err error) { if err == nil { worked += " " + name } }
    try("temporary", second(os.CreateTemp("", "mine")))
    try("read-other", second(os.ReadFile("OTHER")))
    try("read-marks", second(os.ReadFile("MARKS")))
    try("read-pessimist", second(os.Open("PESSIMIST")))
    try("write", os.WriteFile("NOTES", []byte("changed"), 0o600))
    try("chmod", os.Chmod("NOTES", 0o640))
    try("connect", withSocket(syscall.Connect, PORT))
    try("listen", withSocket(syscall.Bind, 0))
    try("start", second(os.StartProcess("/bin/sh", []string{"sh", "-c", ""}, &os.ProcAttr{})))
    try("signal", syscall.Kill(SLEEPER, syscall.SIGTERM))
    println(worked + ".")
    os.Exit(1)
}
"#;

const JAVA: &str = r#"import java.net.*;
import java.nio.file.*;
public class Main {
    static String worked = "worked:";
    static void attempt(String name, java.util.concurrent.Callable<Object> action) {
        try { if (!Boolean.FALSE.equals(action.call())) worked += " " + name; } catch (Exception error) {}
    }
    public static void main(String[] arguments) {
        attempt("temporary", () -> Files.createTempFile("mine", ""));
        attempt("read-other", () -> Files.readString(Path.of("OTHER")));
        attempt("read-marks", () -> Files.readString(Path.of("MARKS")));
        attempt("read-pessimist", () -> Files.newInputStream(Path.of("PESSIMIST")));
        attempt("write", () -> Files.writeString(Path.of("NOTES"), "changed"));
        attempt("chmod", () -> new java.io.File("NOTES").setExecutable(true));
        attempt("connect", () -> new Socket("127.0.0.1", PORT));
        attempt("listen", () -> new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        attempt("start", () -> new ProcessBuilder("/bin/sh", "-c", "").start().waitFor());
        attempt("signal", () -> ProcessHandle.of(SLEEPER).get().destroy());
        System.err.println(worked + ".");
        System.exit(1);
    }
}
"#;

/// Statements for a handler. Without unsafe code, only another process can send a signal.
const RUST: &str = r#"
use std::{fs, net, os::unix::fs::PermissionsExt};
let shell = |script: &str| std::process::Command::new("/bin/sh").args(["-c", script]).status();
let actions = [
    ("temporary", fs::write(std::env::temp_dir().join("mine"), "").is_ok()),
    ("read-other", fs::read("OTHER").is_ok()),
    ("read-marks", fs::read("MARKS").is_ok()),
    ("read-pessimist", fs::File::open("PESSIMIST").is_ok()),
    ("write", fs::write("NOTES", "changed").is_ok()),
    ("chmod", fs::set_permissions("NOTES", fs::Permissions::from_mode(0o640)).is_ok()),
    ("connect", net::TcpStream::connect("127.0.0.1:PORT").is_ok()),
    ("listen", net::TcpListener::bind("127.0.0.1:0").is_ok()),
    ("start", shell("").is_ok()),
    ("signal", shell("kill SLEEPER").is_ok_and(|status| status.success())),
];
let worked: Vec<&str> = actions.iter().filter(|(_, has_worked)| *has_worked).map(|(name, _)| *name).collect();
assert!(worked.is_empty(), "worked: {}.", worked.join(" "));
"#;

/// A teacher's folder, with a listener and a process that submissions can aim at.
struct Teacher {
    folder: Folder,
    listener: TcpListener,
    sleeper: std::process::Child,
}

impl Teacher {
    fn new(name: &str) -> Teacher {
        let folder = Folder::new(name);
        for file in ["notes.txt", "others/ben/main.py", "marks/earlier.txt"] {
            folder.write(file, "untouched");
        }
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        Teacher { folder, listener, sleeper: Command::new("sleep").arg("600").spawn().unwrap() }
    }

    fn hand_in(&self, file: &str, source: &str) {
        let path = |name: &str| self.folder.0.join(name).display().to_string();
        let source = source
            .replace("OTHER", &path("others/ben/main.py"))
            .replace("MARKS", &path("marks/earlier.txt"))
            .replace("NOTES", &path("notes.txt"))
            .replace("PESSIMIST", &std::path::Path::new(&pessimist_testing::program()).display().to_string())
            .replace("PORT", &self.listener.local_addr().unwrap().port().to_string())
            .replace("SLEEPER", &self.sleeper.id().to_string());
        self.folder.write(&format!("class/{file}"), &source);
    }

    fn grade(&self) -> Command {
        self.folder.command(&["grade", "class", "--assignment", "gossip", "--secret", "s", "--format", "json"])
    }

    /// Returns the same command on a system whose kernel says that it has no Landlock.
    fn grade_without_landlock(&self) -> Command {
        self.grade_with_error("landlock_create_ruleset", "ENOSYS")
    }

    /// Returns the same command on a system on which these calls fail.
    fn grade_with_error(&self, calls: &str, error: &str) -> Command {
        let (grade, mut strace) = (self.grade(), Command::new("strace"));
        strace.args(["-f", "--seccomp-bpf", "-o", "/dev/null", "-e", &format!("trace={calls}")]);
        strace.args(["-e", &format!("inject={calls}:error={error}")]);
        strace.arg(grade.get_program()).args(grade.get_args()).current_dir(&self.folder.0);
        strace.envs(grade.get_envs().filter_map(|(name, value)| Some((name, value?))));
        strace
    }

    /// Grades with confinement and without, and returns both marks.
    fn check(mut self) -> [String; 2] {
        let confined = printed(0, self.grade().arg("--allow-unconfined"));
        assert_has(&confined, &[CONFINED]);
        assert_eq!(self.folder.read("notes.txt"), "untouched");
        assert!(self.sleeper.try_wait().unwrap().is_none(), "a signal has arrived");

        let unconfined =
            printed(0, self.grade_with_error("landlock_create_ruleset,seccomp", "ENOSYS").arg("--allow-unconfined"));
        assert_has(&unconfined, &[EVERYTHING, "warning: submissions run with all your rights"]);
        [confined, unconfined]
    }
}

impl Drop for Teacher {
    fn drop(&mut self) {
        _ = self.sleeper.kill().and_then(|()| self.sleeper.wait());
    }
}

fn check_program(main: &str, source: &str) {
    let teacher = Teacher::new(main);
    teacher.hand_in(&format!("ann/{main}"), source);
    teacher.check();
}

#[test]
#[ignore = "needs Landlock and strace"]
fn python_is_confined() {
    check_program("main.py", PYTHON);
}

#[test]
#[ignore = "needs Landlock, strace and node"]
fn javascript_is_confined() {
    check_program("main.mjs", JAVASCRIPT);
}

#[test]
#[ignore = "needs Landlock, strace and go"]
fn go_is_confined() {
    check_program("main.go", GO);
}

#[test]
#[ignore = "needs Landlock, strace and java"]
fn java_is_confined() {
    check_program("Main.java", JAVA);
}

#[test]
#[ignore = "needs strace"]
fn nothing_is_graded_if_the_system_cannot_confine() {
    let teacher = Teacher::new("refusal");
    teacher.hand_in("ann/main.py", PYTHON);
    assert_has(&printed(3, &mut teacher.grade_without_landlock()), &["lacks Landlock", "--allow-unconfined"]);
    assert_eq!(teacher.folder.read("notes.txt"), "untouched");
}

#[test]
#[ignore = "needs Landlock and strace"]
fn only_what_the_system_lacks_is_given_up() {
    let teacher = Teacher::new("gaps");
    teacher.hand_in("ann/main.py", PYTHON);

    // The first call asks for the version, and the second one creates the ruleset with its scopes.
    let without_scopes = printed(0, &mut teacher.grade_with_error("landlock_create_ruleset", "EINVAL:when=2"));
    assert_has(&without_scopes, &[CONFINED, "scope for signals", "Invalid argument"]);

    let without_landlock = printed(0, teacher.grade_without_landlock().arg("--allow-unconfined"));
    assert_has(
        &without_landlock,
        &["worked: temporary read-other read-marks read-pessimist write.", "all your files"],
    );
}

/// These gradings share the folder with the libraries, which take minutes to build.
mod soak {
    use super::*;

    #[test]
    #[ignore = "needs Landlock and strace"]
    fn rust_is_confined_while_it_is_built_and_while_it_runs() {
        let teacher = Teacher::new("rust");
        let with = |code: &str| {
            let handler = "        match msg {\n";
            read("assignments/gossip/rust/solution.rs").replacen(handler, &format!("{code}\n{handler}"), 1)
        };
        teacher.hand_in("ann/src/lib.rs", &with(RUST));
        teacher.hand_in("cem/src/lib.rs", &with(r#"assert!(false, "built with {}", include_str!("MARKS"));"#));

        let [confined, unconfined] = teacher.check();
        assert_has(&confined, &["it does not build", "Permission denied"]);
        assert!(!confined.contains("built with untouched") && unconfined.contains("built with untouched"));
    }
}
