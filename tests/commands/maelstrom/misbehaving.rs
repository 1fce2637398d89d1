//! Nodes that break the protocol. Each gets a message that names what it has printed, and the rule.

use super::{Commands, Folder, assert_has, with_examples};

const FLOOD: &str = "while True: print('{\"src\":\"n0\",\"dest\":\"c1\",\"body\":{}}\\n' * 50_000, end='')";

/// Writes the echo node with one more statement, which runs before the reply to each `echo`.
fn with(folder: &Folder, statement: &str) {
    let assignment = "reply[\"echo\"] = body[\"echo\"]";
    folder
        .write("odd.py", &folder.read("echo.py").replace(assignment, &format!("{assignment}\n        {statement}")));
}

/// Prints a message of the node to `dest`.
fn printing(dest: &str, body: &str) -> String {
    format!("print(json.dumps(dict(src=request['dest'], dest={dest}, body={body})), flush=True)")
}

#[test]
fn a_broken_rule_ends_the_test_in_both_kinds_of_time() {
    pessimist_testing::needs_python!();
    let folder = with_examples("misbehaving");
    let cases: [(&str, &[&str]); 13] = [
        ("print('got it', flush=True)", &["found \"got it\"", "Print other text to standard error"]),
        ("print(reply, flush=True)", &["expected one JSON object on each line, found {'type'"]),
        ("print(json.dumps(reply), flush=True)", &["expected the strings src and dest, and a body"]),
        ("print('x' * 20_000_000, flush=True)", &["expected a line of at most 16 MB"]),
        ("sys.exit(0)", &["but it ended (exit ", ": 0)"]),
        ("body['missing']", &["but it ended (exit ", "KeyError: 'missing'"]),
        (&printing("'n7'", "{}"), &["expected a node, a client or a service as dest, found \"n7\"", "accepted: n0"]),
        (FLOOD, &["expected at most 20000 messages in a second"]),
        ("open('settings')", &["Each node starts in an empty folder"]),
        (
            &printing("'lin-kv'", "dict(type='cas', key=1, from_=1, to=2)"),
            &["expected the field from, found \"from_\""],
        ),
        ("reply['type'] = 'ok'", &["expected the type echo_ok or error, found ok"]),
        ("del reply['echo']", &["expected the field echo, found none"]),
        ("reply['note'] = 1", &["expected no other fields than those of its type, found \"note\""]),
    ];
    for (statement, parts) in pessimist_testing::sample(cases, 2) {
        with(&folder, statement);
        // The build of `cargo test` is too slow to take in a flood within one second.
        let times: &[&str] =
            if statement == FLOOD && !pessimist_testing::all_cases() { &[""] } else { &["", " --real-time"] };
        for time in times {
            let text = folder.test(1, &format!("-w echo --bin odd.py --node-count 1{time}"));
            assert_has(&text, &["odd.py failed at e", "{\"type\":", "LOOK pessimist view"]);
            assert_has(&text, parts);
        }
    }
}

#[test]
#[ignore = "slow"]
fn an_exception_in_a_thread_and_a_reply_that_nobody_waits_for_get_a_warning() {
    pessimist_testing::needs_python!();
    let folder = with_examples("ignored");
    with(&folder, &printing("request['src']", "reply"));
    let twice =
        ["WARNING n0 answers twice, with {\"type\": \"echo_ok\", \"in_reply_to\": 1", "a request gets one reply"];
    assert_has(&folder.test(0, "-w echo --bin odd.py --node-count 1"), &twice);
    with(&folder, "__import__('threading').Thread(target=lambda: typo).start()");
    let exception = ["WARNING n0 has had an exception, see store/echo/node-logs/n0.log:", "NameError: name 'typo'"];
    assert_has(&folder.test(0, "-w echo --bin odd.py"), &exception);
    with(&folder, "del reply['in_reply_to']");
    assert_has(&folder.test(1, "-w echo --bin odd.py"), &["no echo", "the in_reply_to of a reply is the msg_id"]);
}

#[test]
#[ignore = "slow"]
fn a_node_that_never_answers_or_always_refuses_is_invalid() {
    pessimist_testing::needs_python!();
    let folder = with_examples("silent");
    folder.write("odd.py", &folder.read("echo.py").replace(", flush=True", ""));
    assert_has(
        &folder.test(1, "-w echo --bin odd.py --time-limit 20"),
        &["expected the reply init_ok within 10s", "flush"],
    );
    assert_has(&folder.test(1, "-w echo --bin odd.py --time-limit 1"), &["expected the reply init_ok"]);
    let refuses = "if body['type'] == 'write': reply.update(type='error', code=11)\n    \
                   if body['type'] in ('read', 'cas'): reply.update(type='error', code=20)\n    print(";
    folder.write("odd.py", &folder.read("echo.py").replace("print(", refuses));
    let reasons = ["held Linearizable", "INVALID no read found its key", "no write succeeded", "no cas succeeded"];
    assert_has(&folder.test(1, "-w lin-kv --bin odd.py"), &reasons);
}
