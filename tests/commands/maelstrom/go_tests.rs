//! A package's own `go test` in virtual time, with the lab in `tests/maelstrom/go/tickets`.

use super::go::{change, with_nodes};
use super::{Commands, assert_has};

const SERVER: &str = "lab/tickets/server.go";

#[test]
#[ignore = "needs Go 1.22 or later"]
fn no_test_outside_the_course_is_excused() {
    let folder = with_nodes("limits");
    assert_has(&folder.run(0, "test lab/tickets --only TestUnique"), &["1 of 1 test passed: 100 runs"]);
    assert_eq!(std::fs::read_dir(folder.0.join("lab/tickets")).unwrap().count(), 2);
    assert_has(&folder.run(4, "test lab/tickets --only TestMany --seeds 0..1"), &["STOPPED TestMany"]);

    let quick = "test lab/tickets --only TestQuick --seeds 0..1";
    assert_has(&folder.run(1, quick), &["more than a millisecond", "needs our delays or slow replies"]);

    change(&folder, SERVER, "Intn(500)", "Intn(5000)");
    assert!(!folder.run(1, quick).contains("needs our delays"));
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn a_race_needs_one_delay_and_repeats_with_prints() {
    let folder = with_nodes("prints");
    change(&folder, SERVER, "s.last++", "s.last++; s.mu.Unlock(); s.mu.Lock()");
    let silent = folder.run(1, "test lab/tickets");
    assert_has(
        &silent,
        &["two clients have the ticket", "server_test.go:29", "One delayed goroutine", "tickets/server.go:20 for"],
    );

    // The print moves the line, and reads the clock and a map.
    change(&folder, SERVER, "\"sync\"", "\"sync\"\n\"log\"");
    change(
        &folder,
        SERVER,
        "s.last++",
        r#"log.Print("after ", map[int]int{1: s.last}, time.Now().Year()); s.last++"#,
    );
    let again = silent.split("NEXT pessimist ").nth(1).unwrap().split(" repeats").next().unwrap();
    let printed = folder.run(1, again);
    let delays = &silent[silent.find("DELAYS").unwrap()..];
    let failure = &silent[silent.find("FAILED").unwrap()..silent.find("NEXT").unwrap()];
    assert_has(
        &printed,
        &[failure, &delays.replace("server.go:20", "server.go:21"), "after map[1:", "TestUnique.log"],
    );
    assert_has(
        &folder.read("lab/tickets/.pessimist/TestUnique.log"),
        &["after map[1:0] 2026", "delayed at tickets/server.go:21"],
    );
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn hangs_and_panics_have_their_lines() {
    let cases: [(&str, i32, &[&str]); 4] = [
        (
            "<-make(chan int)",
            1,
            &["has not ended after 150 s", "server.go:20 Take (chan receive)", "LOCK from tickets/server.go:19"],
        ),
        ("for s.last > 0 {}", 1, &["server.go:20 Take (running)", "server.go:19 Take (sync.Mutex.Lock)"]),
        ("ticket = nil", 1, &["nil pointer", "at server.go:21 Take"]),
        ("tikcet = nil", 3, &["tickets cannot be built", "server.go:20:", "undefined: tikcet"]),
    ];
    for (mistake, status, words) in cases {
        let folder = with_nodes("hangs");
        change(&folder, SERVER, "s.last++", &format!("if s.last++; s.last == 5 {{ {mistake} }}"));
        assert_has(&folder.run(status, "test lab/tickets --only TestUnique --seeds 2..3"), words);
    }
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn a_raft_whose_tester_starts_processes_still_gets_our_scenarios() {
    let folder = with_nodes("processes");
    let test =
        r#"package raft; import ("os/exec"; "testing"); func TestElected(*testing.T) { exec.Command("true").Run() }"#;
    folder.write("lab/raft/raft_test.go", test);
    let both = folder.run(0, "test lab/raft --only elected");
    assert_has(&both, &["not supported: it starts another process", "second stage", "ok A: a leader is elected"]);
    assert_has(&folder.run(3, "test lab/raft --only TestElected"), &["not supported"]);
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn a_deadlock_behind_a_timeout_is_not_excused() {
    let folder = with_nodes("timeout");
    let race = "s.last++; mine := s.last; s.mu.Unlock(); s.mu.Lock(); if mine != s.last { select {} }";
    change(&folder, SERVER, "s.last++", race);
    assert_has(
        &folder.run(1, "test lab/tickets --only TestPatient"),
        &["no ticket", "HOLDS THE LOCK", "got the ticket"],
    );
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn a_map_that_is_read_without_its_lock_fails() {
    let folder = with_nodes("map");
    change(&folder, SERVER, "last int", "last int; sold map[int]bool");
    change(
        &folder,
        SERVER,
        "s.last++",
        "if s.last++; s.sold == nil { s.sold = map[int]bool{} }; s.sold[-1], s.sold[s.last] = true, true",
    );
    folder.run(0, "test lab/tickets --only TestUnique --seeds 0..20");

    change(&folder, SERVER, "s.mu.Lock()", "if s.sold[0] { return }; s.mu.Lock()");
    assert_has(
        &folder.run(1, "test lab/tickets --only TestUnique"),
        &["concurrent map read and map write", "at server.go:19 Take", "tickets/server.go:20 for"],
    );
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn only_a_test_with_an_unreliable_network_gets_pauses() {
    let folder = with_nodes("pauses");
    let tester = "lab/tickets/server_test.go";
    let slow = "time.Sleep(time.Second); start := time.Now(); s.mu.Lock(); if time.Since(start) > time.Second/2 { s.last = 0 }";
    change(&folder, SERVER, "s.mu.Lock()", slow);
    let command = "test lab/tickets --only TestUnique --seeds 0..20";
    folder.run(0, command);

    change(&folder, tester, "server := new", "new(labrpc.Network).Reliable(false); server := new");
    assert_has(&folder.run(1, command), &["two clients have the ticket", "One delayed goroutine"]);

    change(&folder, SERVER, "s.last = 0", "panic(\"too slow\")");
    assert_has(&folder.run(1, command), &["too slow", "needs our delays"]);
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn gob_gives_back_what_it_has_encoded_before() {
    let folder = with_nodes("gob");
    let test = r#"package tickets
        import ("bytes"; "encoding/gob"; "reflect"; "testing")
        type Key struct{ Name string }
        type Put struct{ Key Key; Value int }
        type Batch struct{ Items []int; Inner any }
        func TestGob(t *testing.T) {
            gob.Register(Put{}); gob.Register(Batch{})
            items := []int{0}
            log := []any{1, int64(1), "1", nil, Batch{items, Put{}}, Put{Key{"x"}, 1}, Put{Key{"x"}, 2}, Put{}, 1}
            for range 3 {
                items[0]++
                for start := range log {
                    var stream bytes.Buffer; var back []any
                    gob.NewEncoder(&stream).Encode(log[start:])
                    gob.NewDecoder(&stream).Decode(&back)
                    if !reflect.DeepEqual(back, log[start:]) { t.Fatal(back) }
                }
            }
        }"#;
    folder.write("lab/tickets/gob_test.go", test);
    assert_has(&folder.run(0, "test lab/tickets --only TestGob --seeds 0..1"), &["1 of 1 test passed"]);
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn a_check_of_the_course_counts_only_without_delays() {
    for (package, test, votes, condition, status) in [
        ("raft1", "TestCount3B", 4, "!success", 0),
        ("raft1", "TestCount3B", 2, "!success", 1),
        ("raft1", "TestCount3B", 2, "total1 > 30", 0),
        ("raft1", "TestCount3B", 4, "total1 == 31", 1),
        ("raft1", "TestOwn", 4, "!success", 1),
        ("mine", "TestCount3B", 4, "!success", 1),
    ] {
        let folder = with_nodes("stable");
        folder.write(&format!("lab/{package}/tickets.go"), &folder.read(SERVER));
        // A delay of 10 ms stands for one that starts an election.
        let tester = format!(
            r#"package tickets
            import ("testing"; "time"; "lab/labrpc")
            var success, total1 = false, 31
            func {test}(t *testing.T) {{
                server, start := new(Server), time.Now()
                end := &labrpc.ClientEnd{{Handle: func(_, reply any) {{ server.Take(reply.(*int)) }}}}
                if Ask(end); time.Since(start) < 10*time.Millisecond {{ return }}
                for range {votes} {{ end.Call("Raft.RequestVote", nil, new(int)) }}
                if {condition} {{ t.Fatal("missed: too many RPCs, term changed too often") }}
            }}"#
        );
        folder.write(&format!("lab/{package}/raft_test.go"), &tester);
        let command = format!("test lab/{package} --only {test} --seeds 0..300");
        assert_has(&folder.run(status, &command), &["missed"]);

        if status == 0 {
            change(&folder, &format!("lab/{package}/tickets.go"), "Intn(500)", "Intn(500) + 20000");
            assert_has(&folder.run(1, &command), &["FAILED TestCount3B", "missed"]);
        }
    }
}

#[test]
#[ignore = "needs Go 1.22 or later"]
fn a_test_that_computes_too_long_has_no_verdict() {
    let folder = with_nodes("stopped");
    let test = r#"package tickets
        import ("runtime"; "testing"; "time")
        func TestCostly(*testing.T) { runtime.PessimistEncodes(3e9); time.Sleep(time.Second) }"#;
    folder.write("lab/tickets/costly_test.go", test);
    assert_has(&folder.run(4, "test lab/tickets --only TestCostly"), &["STOPPED TestCostly"]);
}
