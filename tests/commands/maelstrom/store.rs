//! The logs, figures and files that Maelstrom's tutorial tells its readers to look at.

use super::{Commands, assert_has, with_examples};

/// A node that logs each request, and refuses all but writes, with markup in its text. It takes 30 ms for a write.
const NODE: &str = r#"import json, sys, time
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    print("handles", body["type"], "<b>\x1b[2J", file=sys.stderr)
    reply = {"type": "error", "code": 11, "text": "</pre><script>alert(1)</script>"}
    if body["type"] == "write":
        time.sleep(0.03)
    if body["type"] in ("init", "write"):
        reply = {"type": body["type"] + "_ok"}
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": {**reply, "in_reply_to": body["msg_id"]}}), flush=True)
"#;

#[test]
fn a_folder_that_no_test_has_written_keeps_its_files() {
    pessimist_testing::needs_python!();
    let folder = with_examples("foreign");
    folder.write("odd.py", NODE);
    folder.write("notes/history.txt", "my own text");
    assert_has(&folder.test(3, "--bin odd.py --store notes"), &["history.txt would be replaced"]);
    assert_eq!(folder.read("notes/history.txt"), "my own text");
}

/// Returns the lines of a log that have a time, each as that time and its text.
fn timed_lines(log: &str) -> Vec<(f64, &str)> {
    log.lines().filter_map(|line| Some((line.get(8..21)?.trim().parse().ok()?, line.get(23..)?))).collect()
}

#[test]
#[ignore = "slow"]
fn the_log_has_all_nodes_in_the_order_of_time() {
    pessimist_testing::needs_python!();
    let folder = with_examples("log");
    folder.write("odd.py", NODE);
    for options in ["--nemesis clock,crash --time-limit 2", "--real-time --time-limit 0.5"] {
        let text = folder.test(1, &format!("--bin odd.py --log-stderr {options}"));
        assert_has(&text, &["n0: handles init <b>\\u{1b}[2J", "n2: handles init"]);
        let log = folder.read("store/lin-kv/jepsen.log");
        let lines = timed_lines(&log);
        assert!(lines.is_sorted_by(|one, other| one.0 <= other.0), "{log}");
        for node in ["n0", "n1", "n2"] {
            let own = lines.iter().filter_map(|(_, text)| text.strip_prefix(node)?.strip_prefix(": "));
            let file = folder.read(&format!("store/lin-kv/node-logs/{node}.log")).replace('\x1b', "\\u{1b}");
            assert_eq!(own.collect::<Vec<_>>(), file.lines().collect::<Vec<_>>());
        }
        let nodes: Vec<&str> =
            lines.iter().filter(|(_, text)| text.contains("handles")).map(|(_, text)| &text[..2]).collect();
        assert!(!nodes[3..].is_sorted(), "{log}");
        assert_has(&log, &[":fail :read [", "[:temporarily-unavailable \"</pre>", "INVALID"]);
    }
}

#[test]
fn in_exact_time_a_line_follows_the_message_that_caused_it() {
    pessimist_testing::needs_python!();
    let folder = with_examples("causes");
    folder.write(
        "odd.py",
        &folder
            .read("echo.py")
            .replace("    print(", "    print('got', body['msg_id'], file=sys.stderr)\n    print("),
    );
    let text = folder.test(0, "-w echo --bin odd.py --time-limit 1 --log-stderr --log-net-recv --nemesis clock");
    assert!(!text.contains("send echo"), "{text}");
    let words: Vec<&str> = text.split(' ').collect();
    let mut deliveries = 0;
    for (index, window) in words.windows(4).enumerate().filter(|(_, window)| window[2..] == ["deliver", "echo"]) {
        let rest = &words[index..];
        let cause = rest.iter().position(|word| word.starts_with("<e")).unwrap();
        let expected = format!("{} {}: got {}", window[0], window[1], rest[cause - 1].trim_end_matches('}'));
        assert_eq!(rest[cause + 1..cause + 5].join(" "), expected);
        deliveries += 1;
    }
    assert!(deliveries > 10, "{text}");
}

#[test]
#[ignore = "slow"]
fn the_page_has_latencies_and_messages_and_a_nodes_text_stays_text() {
    pessimist_testing::needs_python!();
    let folder = with_examples("page");
    folder.write("odd.py", NODE);
    let text = folder.test(1, "--bin odd.py --time-limit 2");
    let table: Vec<&str> = text.split_once("LATENCY in ms median").unwrap().1.split(' ').collect();
    let median = |name| table[table.iter().position(|word| *word == name).unwrap() + 1].parse::<f64>().unwrap();
    // A message between a client and a node takes 0.1 to 0.3 ms.
    assert!((0.2..=0.6).contains(&median("read")) && (30.2..=30.6).contains(&median("write")), "{text}");
    let read = |name: &str| folder.read(&format!("store/lin-kv/{name}"));
    let requests = read("history.txt").matches(":invoke").count();
    assert_eq!(read("latency-raw.svg").matches(" ms</title>").count(), requests);
    assert_eq!(read("timeline.html").matches("grid-area").count(), requests);
    assert_has(&read("messages.svg"), &["write_ok"]);
    assert_has(&read("report.html"), &["INVALID", "Latency in ms", "send write to n", "&lt;/pre&gt;&lt;script&gt;"]);
    for name in ["report.html", "timeline.html", "messages.svg", "latency-raw.svg"] {
        assert!(!read(name).contains("<script>alert"), "{name}");
    }
}

#[cfg(unix)]
#[test]
fn latest_leads_to_the_last_test_and_its_history_can_be_checked() {
    pessimist_testing::needs_python!();
    let folder = with_examples("latest");
    folder.test(0, "-w echo --bin echo.py --time-limit 1 --node-count 1");
    assert_has(&folder.read("store/latest/history.txt"), &["0\t:ok\t:echo\t"]);
    folder.test(0, "-w txn-list-append --bin node.py --time-limit 1 --node-count 1");
    folder.test(0, "-w echo --bin echo.py --time-limit 1 --node-count 1 --store other");
    assert_has(&folder.read("store/latest/history.txt"), &["0\t:ok\t:txn\t[[:append "]);
    assert_has(&folder.read("other/scenario.ron"), &["Echo"]);
    assert_has(&folder.run(0, "check-history store/latest --model list-append"), &["history.edn", "holds"]);
}

#[test]
fn scripts_for_maelstrom_find_the_last_test_of_a_workload() {
    pessimist_testing::needs_python!();
    let folder = with_examples("scripts");
    folder.test(0, "-w echo --bin echo.py --time-limit 1 --node-count 2");
    let results = folder.read("store/echo/latest/results.edn");
    let servers =
        "\n       :servers {:send-count 0,\n                 :recv-count 0,\n                 :msg-count 0,\n";
    assert!(results.contains(servers) && results.ends_with(":msgs-per-op 0.0}},\n :valid? true}\n"), "{results}");

    folder.write("odd.py", NODE);
    folder.test(1, "-w echo --bin odd.py --time-limit 1 --node-count 1");
    folder.test(0, "-w echo --bin echo.py --time-limit 1 --node-count 1 --store other");
    assert_has(&folder.read("store/echo/latest/results.edn"), &[":valid? false"]);
    for name in ["scenario.ron", "trace.jsonl", "history.edn", "report.html", "node-logs/n0.log"] {
        assert_eq!(folder.read(&format!("store/echo/latest/{name}")), folder.read(&format!("store/echo/{name}")));
    }
}
