//! How the processes of nodes start and end.

use super::{Commands, Folder, assert_has, with_examples};

/// A node whose ids are unique only if no other process reads the same time. `INIT` stands for its handler of `init`.
const IDS_BY_TIME: &str = r#"import json, sys, time
start, count = time.time_ns() // 10**6, 0
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "init":
        INIT
    else:
        count += 1
        reply["id"] = f"{start}-{count}"
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
"#;

#[test]
fn no_two_processes_start_at_the_same_time() {
    pessimist_testing::needs_python!();
    let folder = with_examples("starts");
    let handlers = ["pass", "start = time.monotonic_ns()", "time.sleep(0.001); start = time.time_ns()"];
    for at_init in pessimist_testing::sample(handlers, 1) {
        folder.write("odd.py", &IDS_BY_TIME.replace("INIT", at_init));
        assert_has(&folder.test(0, "-w unique-ids --bin odd.py --time-limit 1"), &["virtual time", "held UniqueIds"]);
    }
}

#[test]
fn an_option_with_a_typographic_dash_is_refused() {
    let text = with_examples("dash").test(2, "-w echo --bin echo.py \u{2013}-nemesis partition");
    assert_has(&text, &["expected --nemesis, found \u{2013}-nemesis with a typographic dash (U+2013)"]);
}

/// Writes the executable file `start`. `HERE` in the text stands for its folder.
#[cfg(unix)]
fn write_script(folder: &Folder, text: &str) {
    use std::os::unix::fs::PermissionsExt;
    folder.write("start", &text.replace("HERE", &format!("'{}'", folder.0.display())));
    std::fs::set_permissions(folder.0.join("start"), PermissionsExt::from_mode(0o755)).unwrap();
}

#[cfg(unix)]
#[test]
#[ignore = "needs Python and Node.js"]
fn start_scripts_work_as_in_maelstrom() {
    let folder = with_examples("scripts");
    std::os::unix::fs::symlink(folder.0.join("start"), folder.0.join("link")).unwrap();
    let exact = "virtual time for Python";
    for (script, timing) in [
        ("python3 \"${0%/start}/echo.py\"", exact),
        ("#!/bin/sh\nname=$(python3 -c 'print(\"echo\")').$(node -p '\"py\"')\npython3 HERE/$name", exact),
        ("#!/bin/sh\necho pass | python3 -\nexec python3 HERE/echo.py", exact),
        (
            "#!/bin/sh\npython3 -c 'import time; time.sleep(0.01); 1 / 0'\npython3 HERE/echo.py",
            "a Python process ends",
        ),
        ("#!/bin/sh\nnode -e 'process.exit(1)'\npython3 HERE/echo.py", "a Node.js process ends"),
        ("#!/bin/sh\ncat | python3 HERE/echo.py", "real time, because its script"),
    ] {
        write_script(&folder, script);
        assert_has(&folder.test(0, "-w echo --bin link --node-count 1 --time-limit 0.2"), &[timing]);
    }
    for (line, name) in [("#!/no/such/nodejs", "/no/such/nodejs"), ("#!/usr/bin/env no-such-node", "no-such-node")] {
        write_script(&folder, line);
        assert_has(&folder.test(3, "-w echo --bin start"), &[&format!("start names the interpreter {name:?}")]);
    }
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs Python, and waits for the time limit of a step"]
fn a_detached_helper_of_a_node_that_has_ended_does_not_block_the_test() {
    let folder = with_examples("detached");
    // The helper keeps the node's output open until Pessimist ends, or for a minute.
    folder.write("helper", "for second in $(seq 60); do kill -0 $1 || exit; sleep 1; done; touch $0.waited");
    folder.write("odd.py", &IDS_BY_TIME.replace("INIT", "pass").replace("count += 1", "sys.exit(0)"));
    write_script(&folder, "#!/bin/sh\nsetsid sh HERE/helper $PPID &\nexec python3 HERE/odd.py");
    let text = folder.test(1, "-w unique-ids --bin start --node-count 1");
    assert_has(&text, &["expected it to wait for input or sleep within"]);
    assert!(!folder.0.join("helper.waited").exists());
}

#[cfg(target_os = "linux")]
mod signals {
    #![expect(clippy::disallowed_methods, reason = "these tests wait for real processes")]

    use super::{Folder, with_examples, write_script};
    use std::fs;
    use std::os::unix::process::ExitStatusExt;
    use std::process::{Child, Command, Stdio};
    use std::time::Duration;

    /// Starts two more processes, one of them in a session of its own, and a node that hangs after its first line of input.
    const SCRIPT: &str = "#!/bin/sh\nsleep 60 & echo $! >> HERE/ids\nsetsid sleep 60 & echo $$ $! >> HERE/ids\n\
        exec python3 HERE/hangs.py HERE/hangs";
    const HANGS: &str =
        "import ctypes, sys\nsys.stdin.readline()\nopen(sys.argv[1], 'w')\nctypes.CDLL(None).sleep(60)";
    const SCENARIO: &str = r#"Scenario(title: "Echo", protocol: Maelstrom(workload: Echo),
        cluster: {"node": ["n0"], "client": ["c1"]}, expect: [Holds(Echoed)], until: "20s")"#;

    fn wait_until(what: &str, is_true: impl Fn() -> bool) {
        let mut attempts = (0..2000).inspect(|_| std::thread::sleep(Duration::from_millis(10)));
        assert!(attempts.any(|_| is_true()), "{what}");
    }

    /// Starts a command, and waits until its program hangs. `hangup` is Python's name for the effect of SIGHUP that it inherits.
    fn start(folder: &Folder, hangup: &str, words: &str) -> Child {
        _ = fs::remove_file(folder.0.join("hangs"));
        let launcher =
            format!("import os, signal, sys; signal.signal(1, signal.{hangup}); os.execv(sys.argv[1], sys.argv[1:])");
        let mut command = Command::new("python3");
        command.args(["-c", &launcher]).arg(pessimist_testing::program()).args(words.split(' '));
        command.current_dir(&folder.0).env("TMPDIR", folder.0.join("tmp")).env("PESSIMIST_PATIENCE", "60");
        let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        wait_until(words, || folder.0.join("hangs").exists());
        child
    }

    fn send(signal: i32, child: &Child) {
        assert!(
            Command::new("sh").args(["-c", &format!("kill -{signal} {}", child.id())]).status().unwrap().success()
        );
    }

    #[test]
    fn sigterm_and_sighup_leave_no_process_no_file_and_no_verdict() {
        pessimist_testing::needs_python!();
        let hangup = 1;
        let terminate = 15;
        let folder = with_examples("signals");
        write_script(&folder, SCRIPT);
        folder.write("hangs.py", HANGS);
        folder.write("echo.ron", SCENARIO);
        let cases = [
            ("SIG_DFL", &[terminate][..], "maelstrom test -w echo --bin start --node-count 1 --store ."),
            ("SIG_DFL", &[hangup], "maelstrom test -w echo --bin start --node-count 1 --store . --real-time"),
            ("SIG_DFL", &[hangup], "shrink echo.ron --bin start"),
            ("SIG_DFL", &[terminate], "run echo.ron --program start"),
            // Under `nohup`, only the second signal ends it.
            ("SIG_IGN", &[hangup, terminate], "sweep echo.ron --seeds 0..1 --bin start"),
        ];
        for (inherited, signals, words) in pessimist_testing::sample(cases, 2) {
            let child = start(&folder, inherited, words);
            signals.iter().for_each(|signal| send(*signal, &child));
            let output = child.wait_with_output().unwrap();
            assert_eq!(output.status.signal(), signals.last().copied(), "{words}");
            assert_eq!(String::from_utf8_lossy(&[output.stdout, output.stderr].concat()), "", "{words}");
            assert_eq!(fs::read_dir(folder.0.join("tmp")).unwrap().count(), 0, "{words}");
            let mut files = fs::read_dir(&folder.0).unwrap().map(|file| file.unwrap().path());
            assert_eq!(files.find(|file| file.extension() == Some("partial".as_ref())), None, "{words}");
            // A process that has ended has no command line, even if nobody has waited for it yet.
            let is_over = |id| fs::read(format!("/proc/{id}/cmdline")).unwrap_or_default().is_empty();
            let ids = folder.read("ids");
            wait_until(words, || ids.split_whitespace().all(is_over));
        }
    }
}
