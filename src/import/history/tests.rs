//! Tests of recorded histories: accepted and refused input, and verdicts that others have published.

use super::{Initial, Kind, read, read_transactions};
use pessimist_check::Ending;
use pessimist_check::client_history::edn::write_edn;
use pessimist_check::client_history::{Budget, Call, Judgement, Meaning, Point, linearizable};
use pessimist_check::transactions::{Isolation, Judge, Verdict, asked};
use pessimist_node::{self as node, Datum, Op};
use pessimist_testing::oracles;
use std::path::{Path, PathBuf};

/// Searches for a linearizable order in at most this number of states.
fn search(calls: &[Call], meaning: Meaning, states: u64) -> Judgement {
    linearizable(calls, meaning, &mut Budget { states, go_on: &mut || true })
}

/// Returns whether calls are linearizable. Panics if this number of states is not enough to decide.
pub(super) fn has_order(calls: &[Call], meaning: Meaning, states: u64) -> bool {
    match search(calls, meaning, states) {
        Judgement::Explained { .. } => true,
        Judgement::Unexplained(_) => false,
        Judgement::Undecided { .. } => panic!("not decided"),
    }
}

fn is_linearizable(calls: &[Call], kind: Kind) -> bool {
    has_order(calls, kind.meaning(), 5_000_000)
}

fn judged(text: &str, kind: Kind) -> bool {
    is_linearizable(&read(text, kind).unwrap_or_else(|mistake| panic!("{mistake:?}")).calls, kind)
}

#[test]
fn a_jepsen_log_may_have_any_white_space_and_other_messages() {
    let text = "INFO jepsen.core - Running test\n\
        INFO  jepsen.util - 0\t:invoke\t:write\t1\n\
        2026-01-01 10:00:00,000{GMT} INFO [jepsen worker 0] jepsen.util - 0  :ok  :write 1\n\
        INFO jepsen.util - :nemesis :info :start nil\n\
        INFO jepsen.util - 1 :invoke :cas [1 2]\n\
        INFO jepsen.util - 1 :info :cas :timed-out\n\
        INFO jepsen.util - 2 :invoke :read nil\n\
        INFO jepsen.util - 2 :ok :read 2\n";
    let recorded = read(text, Kind::Register).unwrap();
    assert_eq!(recorded.form, "a Jepsen log");
    assert_eq!(recorded.calls.len(), 3);
    assert_eq!(recorded.calls[1].ending, Ending::Unknown);
    assert_eq!(recorded.calls[2].ending, Ending::Ok(Datum::Int(2)));
    assert!(is_linearizable(&recorded.calls, Kind::Register));
    assert!(!judged(&text.replace(":ok :read 2", ":ok :read 3"), Kind::Register));
}

#[test]
fn edn_may_be_lines_or_a_vector() {
    let lines = "; a comment\n{:index 0, :time 5, :type :invoke, :process 0, :f :write, :value 1}\n\
        {:type :ok, :process 0, :f :write, :value 1}\n{:type :info, :process :nemesis, :f :start}\n\
        #jepsen.history.Op{:type :invoke, :process 1, :f :read, :value nil}{:type :ok :process 1 :f :read :value 1}";
    assert!(judged(lines, Kind::Register));
    assert!(judged(&format!("[{lines}]"), Kind::Register));
    assert!(!judged(&lines.replace(":f :read :value 1", ":f :read :value nil"), Kind::Register));
}

#[test]
fn pairs_of_key_and_value_are_separated() {
    let text = "{:type :invoke, :process 0, :f :write, :value [1 7]}\n{:type :ok, :process 0, :f :write, :value [1 7]}\n\
        {:type :invoke, :process 0, :f :cas, :value [1 [7 8]]}\n{:type :ok, :process 0, :f :cas, :value [1 [7 8]]}\n\
        {:type :invoke, :process 1, :f :read, :value [2 nil]}\n{:type :ok, :process 1, :f :read, :value [2 nil]}";
    let calls = read(text, Kind::Register).unwrap().calls;
    assert_eq!(calls[1].op, Op::Cas { key: "1".into(), expected: Datum::Int(7), new: Datum::Int(8) });
    assert_eq!(calls[2].op, Op::Get("2".into()));
    assert!(is_linearizable(&calls, Kind::Register));
}

#[test]
fn malformed_histories_are_refused_with_the_line_of_the_error() {
    let cases = [
        ("", None, "empty"),
        ("hello", Some(1), "not a line of a log"),
        ("INFO jepsen.util - 0 :began :read nil", Some(1), "expected :invoke, :ok, :fail or :info, found :began"),
        (
            "INFO jepsen.util - 0 :invoke :read nil\nINFO jepsen.util - 0 :invoke :read nil",
            Some(2),
            "before :read of line 1 has ended",
        ),
        ("INFO jepsen.util - 0 :ok :read 3", Some(1), "never began"),
        ("INFO jepsen.util - 0 :invoke :enqueue 3", Some(1), "a register has no operation :enqueue"),
        ("INFO jepsen.util - 0 :invoke :cas 3", Some(1), ":cas needs two values, found 3"),
        ("\n{:type :invoke, :process 0, :f :read", Some(2), "not closed"),
        ("{:type :invoke, :f :read}\n{:type :ok, :f :read, :process 0}", Some(1), "no :process"),
        ("{:type :started, :process 0, :f :read}", Some(1), "not a :type"),
        ("{:type :invoke, :process 0, :f}", Some(1), "a key without a value"),
        ("{:type :invoke, :process 0, :f :read, :value \"x}", Some(1), "no end"),
        ("[{:type :invoke, :process 0, :f :read, :value nil}", Some(1), "not closed"),
        ("{:type :invoke, :process 0, :f :read}\n17", Some(2), "17 is not an operation"),
        ("[{:type :invoke, :process 0, :f :read}]\n{:type :ok}", Some(2), "found more"),
        ("[{:type :invoke, :process 0, :f :read})", Some(1), "no opening bracket"),
        ("{:type :invoke, :process 0, :f :write, :value #{1 1}}", Some(1), "a set has 1 twice"),
        ("{:type :invoke, :process 0, :type :ok}", Some(1), "a map has the key :type twice"),
        ("{:type :invoke, :process 0, :f :read, :value #_}", Some(1), "no opening bracket"),
    ];
    for (text, line, words) in cases {
        let mistake = read(text, Kind::Register).expect_err(text);
        assert_eq!(mistake.line, line, "{text}: {mistake:?}");
        assert!(mistake.text.contains(words), "{text}: {mistake:?}");
        assert!(mistake.accepted.starts_with("accepted:"), "{text}: {mistake:?}");
    }
    let deep = "[".repeat(100_000);
    assert!(read(&deep, Kind::Register).is_err());
}

#[test]
fn a_written_history_can_be_read_again() {
    let text = "{:type :invoke, :process 0, :f :put, :key \"a \\\"b\\\"\", :value \"x\\ny\"}\n\
        {:type :info, :process 0, :f :put, :key \"a \\\"b\\\"\", :value nil}\n\
        {:type :invoke, :process 0, :f :append, :key \"l\", :value 1}\n{:type :ok, :process 0, :f :append, :value 1}\n\
        {:type :invoke, :process 1, :f :get, :key \"l\", :value nil}\n{:type :ok, :process 1, :f :get, :value [1]}\n\
        {:type :invoke, :process 1, :f :cas, :key \"m\", :value [nil 1]}\n{:type :ok, :process 1, :f :cas, :value [nil 1]}";
    let calls = read(text, Kind::KeyValue).unwrap().calls;
    let again = read(&write_edn(&calls), Kind::KeyValue).unwrap().calls;
    let what = |calls: &[Call]| calls.iter().map(|call| (call.op.clone(), call.ending.clone())).collect::<Vec<_>>();
    assert_eq!(what(&again), what(&calls));
    assert!(is_linearizable(&again, Kind::KeyValue));
}

#[test]
fn written_transactions_can_be_read_again() {
    let transaction = node::Transaction::new([
        node::Step::Get("a".into()),
        node::Step::Append("b".into(), Datum::Int(1)),
        node::Step::Require { sum: ["b".into(), "c".into()].into(), at_least: 1 },
    ]);
    let point = |position: u32| Point { place: position, time: None };
    let call = |position: u32, op: Op, ending: Ending| Call {
        client: "c1".into(),
        label: None,
        op,
        invoked: point(2 * position),
        ended: Some(point(2 * position + 1)),
        ending,
    };
    let one = Datum::List([Datum::Int(1)].into());
    let results = Datum::List([Datum::Text("x \"y\"".into()), one.clone(), Datum::Absent].into());
    let calls = [
        call(0, Op::Put("a".into(), Datum::Text("x \"y\"".into())), Ending::Ok(Datum::Absent)),
        call(1, transaction.to_op(), Ending::Ok(results)),
        call(2, transaction.to_op(), Ending::Failed),
        call(3, transaction.to_op(), Ending::Unknown),
        call(4, Op::Get("b".into()), Ending::Ok(one)),
    ];
    let again = read_transactions(&write_edn(&calls)).unwrap().transactions;
    let expected = calls.iter().map(|call| asked(&call.op, &call.ending).unwrap());
    assert_eq!(
        again.into_iter().map(|one| (one.outcome, one.steps)).collect::<Vec<_>>(),
        expected.collect::<Vec<_>>()
    );
}

#[test]
fn stored_histories_have_the_expected_verdicts() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/data/histories");
    let cases = [
        ("register-stale.log", Kind::Register, false),
        ("register-unknown.log", Kind::Register, true),
        ("kv-append.edn", Kind::KeyValue, true),
    ];
    for (file, kind, expected) in cases {
        let text = std::fs::read_to_string(folder.join(file)).unwrap();
        assert_eq!(judged(&text, kind), expected, "{file}");
    }
}

/// Returns the files in a folder. Panics if there are none, because a test of them would check nothing.
fn files_in(folder: &Path) -> Vec<PathBuf> {
    let files: Vec<PathBuf> =
        std::fs::read_dir(folder).into_iter().flatten().map(|file| file.unwrap().path()).collect();
    assert!(!files.is_empty(), "expected histories in {}, found none", folder.display());
    files
}

#[test]
#[ignore = "needs the published data in PESSIMIST_ORACLES"]
fn verdicts_on_jepsen_logs_agree_with_published_data() {
    let folder = oracles("linearizability");
    let verdicts = std::fs::read_to_string(oracles("linearizability/jepsen/verdicts.tsv")).unwrap();
    for line in verdicts.lines() {
        let (file, verdict) = line.split_once('\t').unwrap();
        let text = std::fs::read_to_string(folder.join("jepsen").join(file)).unwrap();
        assert_eq!(judged(&text, Kind::Register), verdict.trim() == "linearizable", "{file}");
    }
}

#[test]
#[ignore = "needs the published data in PESSIMIST_ORACLES"]
fn verdicts_on_key_value_stores_agree_with_published_data() {
    let folder = oracles("linearizability");
    for path in files_in(&folder.join("kv")) {
        let text = std::fs::read_to_string(&path).unwrap();
        assert_eq!(judged(&text, Kind::KeyValue), path.to_str().unwrap().contains("-ok"), "{}", path.display());
    }
}

#[test]
#[ignore = "needs the published data in PESSIMIST_ORACLES"]
fn verdicts_on_register_histories_of_knossos_agree_with_published_data() {
    let folder = oracles("linearizability");
    for (verdict, expected) in [("good", true), ("bad", false)] {
        for path in files_in(&folder.join("knossos").join(verdict)) {
            match read(&std::fs::read_to_string(&path).unwrap(), Kind::Register) {
                Ok(recorded) => {
                    assert_eq!(is_linearizable(&recorded.calls, Kind::Register), expected, "{}", path.display())
                }
                Err(mistake) => assert!(mistake.text.contains("no operation"), "{}: {mistake:?}", path.display()),
            }
        }
    }
}

#[test]
#[ignore = "needs the published data in PESSIMIST_ORACLES"]
fn verdicts_on_transactions_agree_with_published_data() {
    let folder = oracles("transactions");
    let verdicts = std::fs::read_to_string(oracles("transactions/verdicts.tsv")).unwrap();
    for line in verdicts.lines().skip(1) {
        let words: Vec<&str> = line.split('\t').collect();
        let text = std::fs::read_to_string(folder.join(words[0])).unwrap();
        let recorded = read_transactions(&text).unwrap();
        let judge = Judge::new(&recorded.transactions);
        let found = Isolation::ALL.map(|level| judge.verdict(level, &mut || true));
        let expected: Vec<bool> = words[1..5].iter().map(|word| *word == "yes").collect();
        assert_eq!(found.each_ref().map(|found| *found == Verdict::Holds)[..], expected, "{line}: {found:?}");
    }
}

#[test]
fn a_failed_operation_constrains_nothing() {
    let text = "0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :cas [1 2]\n1 :fail :cas [1 2]\n0 :invoke :read nil\n0 :ok :read 1\n";
    assert!(judged(text, Kind::Register));
    assert!(!judged(&text.replace(":ok :read 1", ":ok :read 2"), Kind::Register), "it did not happen");
}

#[test]
fn all_text_forms_of_jepsen_are_read() {
    let heads = [
        "INFO  jepsen.util - ",
        "",
        "2026-01-05 10:00:01,001{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ",
        "INFO [2026-01-05 10:00:01,001] jepsen worker 0 - jepsen.util ",
    ];
    for head in heads {
        let text =
            format!("{head}0\t:invoke\t:write\t1\n{head}0\t:ok\t:write\t1\n{head}:nemesis\t:info\t:start\tnil\n");
        assert_eq!(read(&text, Kind::Register).unwrap().calls.len(), 1, "{head}");
    }
}

#[test]
fn edn_discards_values_and_compares_maps_and_sets_without_order() {
    let write = |written: &str, seen: &str| {
        format!(
            "#_ #_ {{:a 1}} ; two values\n {{:b 2}} {{:process 0, :type :invoke, :f :write, :value {written}}}\n\
             {{:process 0, :type :ok, :f :write, :value {written}}}{{:process 1, :type :invoke, :f :read, :value nil}}\n\
             {{:process 1, :type :ok, :f :read, :value {seen}}}"
        )
    };
    assert!(judged(&write("{:a 1, :b 2}", "{:b 2, :a 1}"), Kind::Register));
    assert!(judged(&write("#{1 2}", "#{2 1}"), Kind::Register));
    assert!(judged(&write("##Inf", "##Inf"), Kind::Register));
    assert!(!judged(&write("[1 2]", "[2 1]"), Kind::Register));
}

#[test]
fn a_compare_and_set_may_name_its_key_first() {
    let text =
        "0 :invoke :write [\"k\" 1]\n0 :ok :write [\"k\" 1]\n0 :invoke :cas [\"k\" 1 2]\n0 :ok :cas [\"k\" 1 2]\n";
    let calls = read(text, Kind::KeyValue).unwrap().calls;
    assert_eq!(calls[1].op, Op::Cas { key: "k".into(), expected: Datum::Int(1), new: Datum::Int(2) });
}

/// Creates a history of calls that follow one another: `enqueue 1`, `drain nil [1 2]` with the value of the result last, or `!info`.
fn one_by_one(lines: &[&str]) -> String {
    let entry = |(process, line): (usize, &&str)| {
        let (name, values) = line.split_once(' ').unwrap_or((line, "nil"));
        let (asked, got) = values.split_once(" -> ").unwrap_or((values, values));
        let (ending, got) = got.strip_prefix('!').map_or((":ok", got), |ending| (ending, "nil"));
        format!("{process} :invoke :{name} {asked}\n{process} {ending} :{name} {got}\n")
    };
    lines.iter().enumerate().map(entry).collect()
}

#[test]
fn a_drain_stands_for_dequeues_until_the_queue_is_empty() {
    let (one, two) = ("enqueue 1", "enqueue 2");
    let cases: [(&[&str], bool, bool); 9] = [
        (&[one, two, "drain nil -> [1 2]"], true, true),
        (&[one, two, "drain nil -> [2 1]"], false, true),
        (&[one, two, "drain nil -> [1]"], false, false),
        (&[one, two, "drain nil -> [1 2 3]"], false, false),
        (&["drain nil -> []", one, "drain nil -> [1]", "drain nil"], true, true),
        (&[one, "drain nil -> []"], false, false),
        (&[one, two, "drain nil -> !:info", "dequeue nil"], true, true),
        (&[one, two, "drain nil -> !:info", "dequeue nil -> 2"], true, true),
        (&[one, two, "drain nil -> !:fail", "dequeue nil"], false, false),
    ];
    for (lines, in_order, in_any_order) in cases {
        let text = one_by_one(lines);
        assert_eq!(judged(&text, Kind::Queue), in_order, "{text}");
        assert_eq!(judged(&text, Kind::Bag), in_any_order, "{text}");
    }
    let mistake = read(&one_by_one(&["drain nil -> 5"]), Kind::Queue).unwrap_err();
    assert!(mistake.text.contains(":drain returns the values that it took, found 5"), "{mistake:?}");
}

#[test]
fn two_processes_can_drain_a_queue_together() {
    let added: Vec<String> = (0..200).map(|value| format!("enqueue {value}")).collect();
    let added = one_by_one(&added.iter().map(String::as_str).collect::<Vec<_>>());
    let every = |first: usize| (first..200).step_by(2).map(|value| value.to_string()).collect::<Vec<_>>().join(" ");
    let drained = format!(
        "1 :invoke :drain nil\n2 :invoke :drain nil\n1 :ok :drain [{}]\n2 :ok :drain [{}]",
        every(0),
        every(1)
    );
    assert!(judged(&format!("{added}{drained}"), Kind::Queue));
    assert!(!judged(&format!("{added}{}", drained.replace(" 100 102 ", " 102 100 ")), Kind::Queue));
}

#[test]
fn an_initial_value_is_there_before_the_first_call() {
    let text = one_by_one(&["read nil -> 0", "cas [0 3]", "read nil -> 3"]);
    let calls = read(&text, Kind::Register).unwrap().calls;
    let conflict = |calls: &[Call]| match search(calls, Kind::Register.meaning(), 100_000) {
        Judgement::Unexplained(conflict) => Some(conflict),
        _ => None,
    };
    let likely = Initial::likely(&calls, &conflict(&calls).unwrap(), Kind::Register).unwrap();
    assert_eq!(likely.to_string(), "0");
    assert_eq!(conflict(&likely.before(&calls)), None);
    // A value that was found after a write is not the initial one.
    let calls = read(&one_by_one(&["write 1", "read nil -> 0"]), Kind::Register).unwrap().calls;
    assert_eq!(Initial::likely(&calls, &conflict(&calls).unwrap(), Kind::Register), None);
}

#[test]
fn initial_values_are_printed_as_they_are_read() {
    for text in ["0", "-1", "nil", "a", ":a", "\"a b\"", "\"0\"", "[1 2]", "{:a 1}", "#{1 2}", "1.5"] {
        let initial = Initial::read(text, Kind::Register).unwrap();
        assert_eq!(initial.to_string(), text);
        assert_eq!(Initial::read(&initial.to_string(), Kind::Register), Ok(initial));
    }
    for (text, kind) in [("1 2", Kind::Register), ("[1", Kind::Register), ("0", Kind::Queue)] {
        assert!(Initial::read(text, kind).is_err(), "{text}");
    }
}

#[test]
fn a_value_that_nobody_wrote_is_found_whatever_timed_out() {
    let mut text = String::new();
    for process in 0..60 {
        let (old, new) = (process % 5, (process * 3 + 1) % 5);
        text += &format!("{process} :invoke :cas [{old} {new}]\n{process} :info :cas :timeout\n");
        text += &format!("900 :invoke :write {old}\n900 :ok :write {old}\n");
    }
    let texts = text.replace(":cas [", ":append [").replace(":cas ", ":append ");
    let stale = one_by_one(&["write 8", "write 9", "read nil -> 8"]);
    for (before, line, kind, count) in [
        (&text, stale.as_str(), Kind::Register, 3),
        (&text, "900 :invoke :read nil\n900 :ok :read 777", Kind::Register, 1),
        (&text, "900 :invoke :cas [777 1]\n900 :ok :cas [777 1]", Kind::Register, 1),
        (
            &text,
            "900 :invoke :read nil\n901 :invoke :read nil\n900 :ok :read 7\n901 :info :read nil\n900 :invoke :write 7",
            Kind::Register,
            1,
        ),
        (&texts, "900 :invoke :read nil\n900 :ok :read [0 9]", Kind::KeyValue, 1),
    ] {
        let calls = read(&format!("{before}{line}"), kind).unwrap().calls;
        match search(&calls, kind.meaning(), 30_000) {
            Judgement::Unexplained(conflict) => assert_eq!(conflict.shown.len(), count, "{line}"),
            other => panic!("{line}: {other:?}"),
        }
    }
}

#[test]
fn values_are_compared_as_clojure_does() {
    let same = |one: &str, other: &str| {
        let text = format!(
            "{{:process 0, :type :invoke, :f :write, :value {one}}}{{:process 0, :type :ok, :f :write, :value {one}}}\
             {{:process 0, :type :invoke, :f :read, :value nil}}{{:process 0, :type :ok, :f :read, :value {other}}}"
        );
        judged(&text, Kind::Register)
    };
    let equal = [
        ("{:a {:b 1, :c #{1 2}}}", "{:a {:c #{2 1} :b 1}}"),
        ("[1 #_2 3 #_ #_ 4 5]", "(1 3 #_[6 {:a 1}])"),
        ("{:a 1 #_:b #_2}", "{#_:x :a #_ ; a comment\n 7 1}"),
        ("#inst \"2020-01-01\"", "#inst\"2020-01-01\""),
        ("#my.Record{:a 1, :b 2}", "#my.Record {:b 2 :a 1}"),
        ("##-Inf", "##-Inf"),
        ("##NaN", "##NaN"),
        ("1.50", "15e-1"),
        ("5N", "+5"),
        ("\"\\ud83d\\ude00 \\u00e9\"", "\"\u{1f600} \u{e9}\""),
    ];
    for (one, other) in equal {
        assert!(same(one, other), "{one} {other}");
    }
    for (one, other) in
        [("[1 2]", "#{1 2}"), ("##Inf", "##-Inf"), ("1", "1.0"), ("{:a 1}", "{:a 2}"), ("\"a  b\"", "\"a b\"")]
    {
        assert!(!same(one, other), "{one} {other}");
    }
}

#[test]
fn texts_in_logs_keep_their_white_space() {
    let text = |seen: &str| one_by_one(&["write \"a  b\"", &format!("read nil -> {seen}")]);
    assert!(judged(&text("\"a  b\""), Kind::Register));
    assert!(!judged(&text("\"a b\""), Kind::Register));
}
