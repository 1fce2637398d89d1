//! Stored results of a sweep with failing seeds never give a good verdict. `tests/commands/languages/changed.rs` also changes the program.

use super::sweeps::{execute_in, exit_and_stdout, folder};
use pessimist_explore::sweep::{Swept, merge};
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::fs;

/// A message is lost in few seeds, so one damaged line can be all the evidence. The protocol excludes such a loss.
const SCENARIO: &str = r#"Scenario(title: "t", protocol: BestEffortBroadcast(), cluster: {"peer": ["a", "b"]},
    network: (loss: 0.1), workload: [(at: "1ms", by: "a", op: Broadcast(1))], expect: [Holds(BroadcastValidity)], until: "1s")"#;

const NOTE: &str = "NOTE  To guarantee delivery to every running node, BestEffortBroadcast";

/// Drops or repeats a file, or damages one, mostly at the line of a failing seed.
fn damage(files: &mut Vec<Vec<u8>>, random: &mut ChaCha8Rng) {
    files.shuffle(random);
    let mut lines: Vec<Vec<u8>> = files[0].split_inclusive(|byte| *byte == b'\n').map(<[u8]>::to_vec).collect();
    let deciding = lines.iter().position(|line| line.starts_with(b"{\"seed\"")).filter(|_| random.random_bool(0.7));
    let line = deciding.unwrap_or_else(|| random.random_range(0..lines.len()));
    let byte = random.random_range(0..lines[line].len());
    match random.random_range(0..7) {
        0 => return drop(files.remove(0)),
        1 => return files[0] = files[1].clone(),
        2 => drop(lines.remove(line)),
        3 => lines.truncate(line),
        4 => lines[line].truncate(byte),
        5 => lines[line][byte] = random.random(),
        _ => lines[line][byte] = random.random_range(b'0'..=b'9'),
    }
    files[0] = lines.concat();
}

#[test]
fn damaged_files_never_give_a_good_verdict() {
    let folder = folder("damaged");
    fs::write(folder.join("s.ron"), SCENARIO).unwrap();
    let sweep = |part: usize| format!("sweep s.ron --seeds 16..28 --partition {part}/2 --out {part}.jsonl");
    let exits = [1, 2].map(|part| execute_in(&folder, &sweep(part)).status.code());
    let parts = [1, 2].map(|part| fs::read(folder.join(format!("{part}.jsonl"))).unwrap());
    let (exit, report) = exit_and_stdout(&execute_in(&folder, "merge 1.jsonl 2.jsonl"));
    assert!(exit == Some(1) && report.contains("11 as expected, 1 not") && report.contains(NOTE), "{report}");
    let failing = exits.iter().position(|exit| *exit == Some(1)).unwrap();
    for seed in 0..2000 {
        let mut files = parts.to_vec();
        damage(&mut files, &mut ChaCha8Rng::seed_from_u64(seed));
        if let Ok((_, blocks)) = merge(files.iter().map(|text| ("part".to_owned(), text.clone())).collect()) {
            let mut swept = Swept::default();
            blocks.into_iter().for_each(|block| swept.add(block));
            assert_eq!(swept.scorecard().conclude(), pessimist_explore::Conclusion::Broken, "seed {seed}");
        }
        // A sweep that continues the damaged file refuses it, or runs the lost seeds again.
        if seed < 12 {
            fs::write(folder.join(format!("{}.jsonl", failing + 1)), &files[0]).unwrap();
            let (exit, report) = exit_and_stdout(&execute_in(&folder, &sweep(failing + 1)));
            assert!(matches!(exit, Some(1 | 3)), "seed {seed}: {report}");
        }
    }
}

#[test]
fn results_of_another_build_are_refused_and_those_without_a_mark_get_a_note() {
    let folder = folder("marks");
    fs::write(folder.join("s.ron"), SCENARIO.replace("0.1", "0.0")).unwrap();
    let sweep = |part: u32, file: &str| format!("sweep s.ron --seeds 0..6 --partition {part}/3 --out {file}");
    for part in 1..=3 {
        execute_in(&folder, &sweep(part, &part.to_string()));
    }
    let read = |name: &str| fs::read_to_string(folder.join(name)).unwrap();
    fs::write(folder.join("other"), read("3").replacen("\"simulator\":\"", "\"simulator\":\"0", 1)).unwrap();
    let text = read("1");
    let unmarked = format!("{}}}{}", &text[..text.find(",\"program\"").unwrap()], &text[text.find('\n').unwrap()..]);
    fs::write(folder.join("old"), &unmarked).unwrap();
    fs::write(folder.join("older"), unmarked.replacen("\"events\":", "\"events\":1", 1)).unwrap();
    for words in [sweep(3, "other"), sweep(1, "older"), "merge 1 2 other".to_owned(), "merge old 2 other".to_owned()]
    {
        let output = execute_in(&folder, &words);
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(3) && error.contains("from another program"), "{words}: {error}");
    }
    for (words, has_note) in [
        (sweep(1, "1"), false),
        (sweep(1, "old"), true),
        ("merge 1 2 3".to_owned(), false),
        ("merge 2 old 3 --out whole".to_owned(), true),
        ("merge whole --format json".to_owned(), true),
    ] {
        let (exit, report) = exit_and_stdout(&execute_in(&folder, &words));
        assert_eq!((exit, report.contains("these results is unknown")), (Some(0), has_note), "{words}: {report}");
    }
}

#[test]
fn verdicts_name_the_faults_that_the_protocol_excludes() {
    let folder = folder("excluded");
    let scenario = r#"Scenario(title: "t", protocol: SingleServer(), cluster: {"server": ["s"], "client": ["c"]},
        disks: {"s": (mode: Lies)}, workload: [(at: "1ms", by: "c", op: Put("x", 1))], expect: [Holds(Linearizable)],
        explore: (crashes: 1, depth: 4, always: [Linearizable]), until: "1s")"#;
    fs::write(folder.join("s.ron"), scenario).unwrap();
    for words in ["run s.ron", "sweep s.ron --seeds 0..2", "hunt s.ron --runs 2", "explore s.ron"] {
        let (_, report) = exit_and_stdout(&execute_in(&folder, words));
        assert!(
            report.contains("NOTE  To guarantee safety after a crash, SingleServer assumes that disks"),
            "{words}: {report}"
        );
    }
}
