//! Tests of sweeps that are partitioned, killed, resumed and merged, of hunts, and of the recipes in `deploy/`.

use pessimist::scenario::{Registry, Scenario, library};
use pessimist_explore::hunt::{Hunt, Hunted, hunt};
use pessimist_explore::sweep::read;
use pessimist_testing::pessimist;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

/// Creates an empty folder for a test.
pub fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("sweeps").join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).expect("a folder can be made");
    folder
}

pub fn execute_in(folder: &Path, words: &str) -> Output {
    let mut command = pessimist(words.split(' '));
    command.current_dir(folder);
    command.output().expect("the program can be started")
}

pub fn exit_and_stdout(output: &Output) -> (Option<i32>, String) {
    (output.status.code(), String::from_utf8_lossy(&output.stdout).into_owned())
}

fn error_transcript(folder: &Path, words: &str) -> String {
    let output = execute_in(folder, words);
    let error = String::from_utf8_lossy(&output.stderr).into_owned();
    format!("$ pessimist {words}\n{error}exit {}\n", output.status.code().expect("it ends by itself"))
}

fn bytes(folder: &Path, name: &str) -> Vec<u8> {
    std::fs::read(folder.join(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
}

#[test]
fn merged_parts_equal_the_whole_sweep() {
    let folder = folder("parts");
    let sweep = "sweep raft/nemesis --variant votes-without-up-to-date-check --seeds 0..4 --coverage";
    let whole = exit_and_stdout(&execute_in(&folder, &format!("{sweep} --jobs 2 --out whole.jsonl")));
    assert_eq!(whole.0, Some(1), "{}", whole.1);
    let again = exit_and_stdout(&execute_in(&folder, &format!("{sweep} --jobs 1 --out one.jsonl")));
    assert_eq!((&again, bytes(&folder, "one.jsonl")), (&whole, bytes(&folder, "whole.jsonl")));
    let divisions = [(3, 2), (2, 1), (4, 1), (1, 2)];
    for (of, jobs) in divisions.into_iter().take(if super::all_cases() { 4 } else { 1 }) {
        let names: Vec<String> = (1..=of).map(|part| format!("{part}-of-{of}.jsonl")).collect();
        for (index, name) in names.iter().enumerate() {
            let part =
                execute_in(&folder, &format!("{sweep} --jobs {jobs} --partition {}/{of} --out {name}", index + 1));
            assert!(matches!(part.status.code(), Some(0 | 1)), "{part:?}");
        }
        let backwards: Vec<&str> = names.iter().rev().map(String::as_str).collect();
        let merged =
            exit_and_stdout(&execute_in(&folder, &format!("merge {} --out merged.jsonl", backwards.join(" "))));
        assert_eq!(merged, whole);
        assert_eq!(bytes(&folder, "merged.jsonl"), bytes(&folder, "whole.jsonl"), "of {of}");
    }
}

/// A sweep can be killed after any byte that it writes. After a restart it must produce the same file and the same report.
#[test]
fn a_killed_sweep_can_be_resumed() {
    let folder = folder("killed");
    let sweep = "sweep raft/forgotten-vote --variant honest --seeds 0..6 --coverage --out kept.jsonl";
    let whole = exit_and_stdout(&execute_in(&folder, sweep));
    let text = bytes(&folder, "kept.jsonl");
    let ends: Vec<usize> =
        text.iter().enumerate().filter(|(_, byte)| **byte == b'\n').map(|(at, _)| at + 1).collect();
    // After a cut at any byte, the reader must return a prefix of the blocks that ends with the last complete block.
    let (_, blocks, _) = read(&text).unwrap().expect("it has a header");
    for at in 0..=text.len() {
        match read(&text[..at]).unwrap_or_else(|why| panic!("cut at {at}: {why}")) {
            None => assert!(at < ends[0], "cut at {at}"),
            Some((_, found, kept)) => {
                assert!(blocks.starts_with(&found) && kept <= at && text[kept - 1] == b'\n', "cut at {at}");
                let whole_lines = ends.iter().filter(|end| **end <= at).count();
                assert!(found.len() < whole_lines, "cut at {at}");
            }
        }
    }
    let last = ends[ends.len() - 2];
    let cuts = [0, last + 1, ends[0], text.len(), 1, ends[0] - 1, ends[0] + 1, last - 1, last, text.len() - 1];
    for at in cuts.into_iter().take(if super::all_cases() { 10 } else { 4 }) {
        std::fs::write(folder.join("kept.jsonl"), &text[..at]).unwrap();
        assert_eq!(exit_and_stdout(&execute_in(&folder, sweep)), whole, "cut at {at}");
        assert_eq!(bytes(&folder, "kept.jsonl"), text, "cut at {at}");
    }
}

/// The first scenario has no writes. In some seeds of the second, no read gets an answer.
#[test]
fn a_sweep_counts_seeds_with_nothing_to_judge() {
    let folder = folder("nothing");
    let scenario = |expect: &str, loss: &str| {
        format!(
            "Scenario(title: \"t\", protocol: SingleServer(), cluster: {{\"server\": [\"s\"], \"client\": [\"a\"]}}, \
             network: (delay: \"1ms\", loss: {loss}), workload: [(at: \"1s\", by: \"a\", op: Get(\"x\"), timeout: \"100ms\")], \
             expect: [{expect}], until: \"2s\")"
        )
    };
    std::fs::write(folder.join("none.ron"), scenario("Holds(AcksDurable)", "0.0")).unwrap();
    std::fs::write(folder.join("some.ron"), scenario("Holds(Linearizable)", "0.5")).unwrap();
    let (code, text) = exit_and_stdout(&execute_in(&folder, "sweep none.ron --seeds 0..4"));
    assert_eq!(code, Some(4), "{text}");
    assert!(text.starts_with("NOTHING TO JUDGE in every seed  Holds(AcksDurable): "), "{text}");
    assert!(text.contains("0 as expected, 0 not, 4 with nothing to judge"), "{text}");
    let whole = exit_and_stdout(&execute_in(&folder, "sweep some.ron --seeds 0..20 --out whole.jsonl"));
    assert_eq!(whole.0, Some(0), "{}", whole.1);
    assert!(
        whole.1.contains("NOTHING TO JUDGE in ") && whole.1.contains(" of 20 seeds  Holds(Linearizable)"),
        "{}",
        whole.1
    );
    for part in ["1/2", "2/2"] {
        execute_in(&folder, &format!("sweep some.ron --seeds 0..20 --partition {part} --out {}.jsonl", &part[..1]));
    }
    assert_eq!(exit_and_stdout(&execute_in(&folder, "merge 1.jsonl 2.jsonl")), whole);
}

#[test]
fn until_quiet_stops_early_with_the_same_result_for_any_number_of_jobs() {
    let folder = folder("quiet");
    let sweep = |jobs: u32, file: &str| {
        let words =
            format!("sweep start/silence-means-unknown --seeds 0..1000 --until-quiet 60 --jobs {jobs} --out {file}");
        exit_and_stdout(&execute_in(&folder, &words))
    };
    let (one, two) = (sweep(1, "one.jsonl"), sweep(2, "two.jsonl"));
    assert_eq!((&one, bytes(&folder, "one.jsonl")), (&two, bytes(&folder, "two.jsonl")));
    assert!(one.1.contains(" seeds (0..") && !one.1.contains("(0..1000)"), "{}", one.1);
    // A second run of the finished sweep changes nothing.
    assert_eq!(sweep(2, "two.jsonl"), two);
    assert_eq!(bytes(&folder, "one.jsonl"), bytes(&folder, "two.jsonl"));
}

#[test]
fn golden_refusals() {
    let folder = folder("refused");
    let sweep = "sweep start/two-generals --seeds 0..8";
    for part in ["1/3", "2/3"] {
        execute_in(&folder, &format!("{sweep} --partition {part} --out {}.jsonl", &part[..1]));
    }
    execute_in(&folder, &format!("{sweep} --partition 1/2 --out half.jsonl"));
    execute_in(&folder, "sweep start/no-shared-now --seeds 0..8 --partition 3/3 --out other.jsonl");
    let text = String::from_utf8(bytes(&folder, "2.jsonl")).unwrap();
    let lines: Vec<&str> = text.lines().collect();
    let write = |name: &str, text: &str| std::fs::write(folder.join(name), text).expect("a file can be written");
    write("short.jsonl", &text.replace(&format!("{}\n", lines[lines.len() - 1]), ""));
    write("old.jsonl", &text.replacen("\"version\":\"", "\"version\":\"0.0.1-", 1));
    write("changed.jsonl", &text.replacen("\"hash\":\"", "\"hash\":\"0", 1));
    write("damaged.jsonl", &text.replacen("\"events\":", "\"events\":-", 1));
    write("notes.txt", "Remember the milk.\n");
    write("empty.jsonl", "");
    let printed: Vec<String> = [
        format!("{sweep} --partition 2/3 --out 1.jsonl"),
        format!("{sweep} --out 1.jsonl"),
        format!("{sweep} --partition 1/3 --coverage --out 1.jsonl"),
        "sweep start/two-generals --seeds 0..9 --partition 1/3 --out 1.jsonl".to_owned(),
        "sweep start/no-shared-now --seeds 0..8 --partition 1/3 --out 1.jsonl".to_owned(),
        format!("{sweep} --partition 2/3 --out old.jsonl"),
        format!("{sweep} --partition 2/3 --out changed.jsonl"),
        format!("{sweep} --partition 2/3 --out damaged.jsonl"),
        format!("{sweep} --out notes.txt"),
        "merge 1.jsonl 2.jsonl".to_owned(),
        "merge 1.jsonl".to_owned(),
        "merge 1.jsonl 2.jsonl 1.jsonl".to_owned(),
        "merge 1.jsonl half.jsonl".to_owned(),
        "merge 1.jsonl 2.jsonl other.jsonl".to_owned(),
        "merge 1.jsonl short.jsonl other.jsonl".to_owned(),
        "merge 1.jsonl old.jsonl".to_owned(),
        "merge notes.txt".to_owned(),
        "merge empty.jsonl".to_owned(),
        format!("{sweep} --partition 4/3 --out x.jsonl"),
        format!("{sweep} --partition 3 --out x.jsonl"),
        "hunt raft/search-forgotten-vote --runs 0".to_owned(),
    ]
    .iter()
    .map(|words| error_transcript(&folder, words))
    .collect();
    let finished = execute_in(&folder, &format!("{sweep} --partition 3/3 --out 3.jsonl"));
    assert_eq!(finished.status.code(), Some(0), "{finished:?}");
    let short = error_transcript(&folder, "merge 1.jsonl short.jsonl 3.jsonl");
    assert_eq!(String::from_utf8_lossy(&bytes(&folder, "notes.txt")), "Remember the milk.\n");
    insta::assert_snapshot!("refusals", format!("{}\n{short}", printed.join("\n")));
}

fn hunted(variant: Option<&str>, guided: bool, runs: u64, jobs: usize) -> Hunted {
    let text = library::find("raft/hunt").expect("it is built in");
    let scenario = Scenario::parse("raft/hunt", text, variant).unwrap_or_else(|mistake| panic!("{mistake}"));
    let registry = Registry::standard();
    let runner = registry.prepare(&scenario).unwrap_or_else(|mistake| panic!("{mistake}"));
    let pool = rayon::ThreadPoolBuilder::new().num_threads(jobs).build().unwrap();
    let asked = Hunt { seed: 0, runs, guided };
    pool.install(|| hunt(&registry, (&scenario, runner.as_ref()), asked, u64::MAX, &|| true))
        .unwrap_or_else(|trouble| panic!("{trouble:?}"))
}

#[test]
#[ignore = "slow"]
fn a_hunt_is_the_same_with_any_number_of_jobs() {
    let result = |jobs| {
        let Hunted { runs, events, pool, features, last_new, find, .. } = hunted(None, true, 70, jobs);
        (runs, events, pool, features, last_new, find.map(|find| find.counterexample))
    };
    assert_eq!(result(1), result(2));
}

/// The result of a hunt is a scenario that reproduces the violation.
#[test]
#[ignore = "slow"]
fn the_result_of_a_hunt_can_be_run() {
    let folder = folder("hunt");
    let output = execute_in(&folder, "hunt raft/hunt --variant votes-without-up-to-date-check --out found.ron");
    let (code, text) = exit_and_stdout(&output);
    assert_eq!((code, text.contains("NEXT  pessimist run found.ron")), (Some(1), true), "{text}");
    let (code, story) = exit_and_stdout(&execute_in(&folder, "run found.ron"));
    assert_eq!(code, Some(0), "{story}");
    let what = text.lines().find(|line| line.starts_with("BROKEN  ")).expect("the shrunk run is explained");
    // A story wraps long lines, so compare the words only.
    let plain = |text: &str| pessimist_testing::on_one_line(text);
    let (place, headline) = what.split_once(": ").expect("it has a headline");
    let event = place.rsplit(' ').next().unwrap();
    pessimist_testing::assert_has(&plain(&story), &[&plain(headline), &format!(" at {event} ")]);
}

fn has(program: &str) -> bool {
    Command::new(program).arg("--version").output().is_ok_and(|output| output.status.success())
}

fn recipe(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("deploy").join(name)
}

fn script(name: &str, folder: &Path, words: &str) -> Command {
    let mut command = Command::new("bash");
    command.arg(recipe(name)).args(words.split(' ')).current_dir(folder);
    command.env("PESSIMIST", pessimist_testing::program()).env("PESSIMIST_COMMAND", "pessimist").env("NO_COLOR", "1");
    command
}

#[test]
#[cfg(unix)]
fn a_sweep_with_gnu_parallel_gives_the_same_result() {
    if !has("parallel") {
        return super::say_not_run("the recipe for GNU parallel needs that program");
    }
    let folder = folder("parallel");
    let whole =
        exit_and_stdout(&execute_in(&folder, "sweep start/two-generals --seeds 0..100 --coverage --out alone.jsonl"));
    let mut command = script("parallel.sh", &folder, "start/two-generals 0..100 3");
    command.args(["all parts", "--coverage"]);
    let output = command.output().expect("bash can be started");
    assert_eq!(exit_and_stdout(&output), whole, "{output:?}");
    assert_eq!(bytes(&folder, "all parts/whole.jsonl"), bytes(&folder, "alone.jsonl"));
}

#[test]
#[cfg(unix)]
fn a_sweep_as_a_slurm_array_gives_the_same_result() {
    if !has("bash") {
        return super::say_not_run("the recipe for Slurm needs bash");
    }
    let folder = folder("slurm");
    let whole = exit_and_stdout(&execute_in(&folder, "sweep start/two-generals --seeds 0..100 --out alone.jsonl"));
    let words = "start/two-generals 0..100 parts";
    for task in ["1", "2", "3"] {
        let mut command = script("slurm-array.sh", &folder, words);
        let output = command.env("SLURM_ARRAY_TASK_ID", task).env("SLURM_ARRAY_TASK_COUNT", "3").output().unwrap();
        assert!(output.status.success(), "{output:?}");
    }
    // `--array=2` has one task, and so has `--array=1`.
    let alone = |task: &str, words: &str| {
        let mut command = script("slurm-array.sh", &folder, words);
        command.envs(["ID", "MIN", "MAX"].map(|name| (format!("SLURM_ARRAY_TASK_{name}"), task)));
        command.env("SLURM_ARRAY_TASK_COUNT", "1").output().unwrap().status.code()
    };
    std::fs::remove_file(folder.join("parts/part-1.jsonl")).unwrap();
    std::fs::write(folder.join("parts/part-2.jsonl"), &bytes(&folder, "parts/part-2.jsonl")[..500]).unwrap();
    assert_eq!(["1", "2", "4"].map(|task| alone(task, words)), [Some(0), Some(0), Some(2)]);
    assert_eq!(alone("2", "start/two-generals 0..100 new"), Some(2));
    let merged = "merge parts/part-1.jsonl parts/part-2.jsonl parts/part-3.jsonl --out parts/whole.jsonl";
    assert_eq!(exit_and_stdout(&execute_in(&folder, merged)), whole);
    assert_eq!(bytes(&folder, "parts/whole.jsonl"), bytes(&folder, "alone.jsonl"));
    let outside = script("slurm-array.sh", &folder, words).env_remove("SLURM_ARRAY_TASK_ID").output().unwrap();
    assert_eq!(outside.status.code(), Some(2));
    if !has("sbatch") {
        return super::say_not_run("checking the recipe with `sbatch --test-only` needs Slurm");
    }
    let mut command = Command::new("sbatch");
    let output =
        command.args(["--test-only", "--array=1-3"]).arg(recipe("slurm-array.sh")).args(words.split(' ')).output();
    let output = output.expect("sbatch can be started");
    let is_unreachable = String::from_utf8_lossy(&output.stderr).contains("contact slurm controller");
    assert!(output.status.success() || is_unreachable, "{output:?}");
}

/// Checks the lines of the manifest and runs its script. The manifest is not parsed as YAML, because one file does not justify a library.
#[test]
#[cfg(unix)]
fn the_kubernetes_manifest_is_an_indexed_job() {
    let text = std::fs::read_to_string(recipe("kubernetes-job.yaml")).unwrap();
    let lines: Vec<&str> = text.lines().filter(|line| !line.trim_start().starts_with('#')).collect();
    assert!(
        lines.iter().all(|line| !line.contains('\t') && (line.len() - line.trim_start().len()).is_multiple_of(2))
    );
    for wanted in [
        "apiVersion: batch/v1",
        "kind: Job",
        "  completionMode: Indexed",
        "      restartPolicy: Never",
        "  podReplacementPolicy: Failed",
    ] {
        assert!(lines.contains(&wanted), "{wanted}");
    }
    let value = |name: &str| {
        lines.iter().find_map(|line| line.trim().strip_prefix(name)).map(|value| value.trim_matches([' ', '"']))
    };
    let after = |name: &str| {
        let index = lines.iter().position(|line| line.trim() == name).expect("the variable is set");
        lines[index + 1].trim().strip_prefix("value: ").expect("it has a value").trim_matches('"').to_owned()
    };
    let parts = after("- name: PARTS");
    assert_eq!((value("completions:"), value("parallelism:")), (Some(parts.as_str()), Some(parts.as_str())));
    // The script finds the program through the path.
    let folder = folder("kubernetes");
    std::os::unix::fs::symlink(pessimist_testing::program(), folder.join("pessimist")).unwrap();
    let begins = lines.iter().position(|line| line.trim() == "- |").expect("there is a script") + 1;
    let body = lines[begins..].iter().take_while(|line| line.starts_with("              "));
    let script = body.map(|line| line.trim()).collect::<Vec<_>>().join("\n").replace("/results", ".");
    let path = format!("{}:{}", folder.display(), std::env::var("PATH").unwrap_or_default());
    let pod = |index: &str| {
        let mut shell = Command::new("sh");
        shell.args(["-c", &script]).current_dir(&folder).env("PATH", &path).env("JOB_COMPLETION_INDEX", index);
        shell.env("SCENARIO", "start/two-generals").env("SEEDS", "0..100").env("PARTS", "2");
        let output = shell.output().expect("a shell can be started");
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stderr).unwrap()
    };
    pod("0");
    // An earlier pod of this index is still alive, in the middle of a line. It writes on after its replacement has ended.
    let half = bytes(&folder, "part-1.jsonl")[..1500].to_vec();
    std::fs::remove_file(folder.join("part-1.jsonl")).unwrap();
    let mut earlier = std::fs::File::create(folder.join("attempts/1.earlier")).unwrap();
    std::io::Write::write_all(&mut earlier, &half).unwrap();
    assert!(pod("0").contains("the file already had"));
    assert_eq!(bytes(&folder, "attempts/1.earlier"), half);
    std::io::Write::write_all(&mut earlier, b"the rest of its line").unwrap();
    pod("1");
    execute_in(&folder, "sweep start/two-generals --seeds 0..100 --out alone.jsonl");
    let merged = execute_in(&folder, "merge part-1.jsonl part-2.jsonl --out whole.jsonl");
    assert_eq!(merged.status.code(), Some(0), "{merged:?}");
    assert_eq!(bytes(&folder, "whole.jsonl"), bytes(&folder, "alone.jsonl"));
}

#[test]
#[cfg(unix)]
fn a_task_with_status_4_succeeds_only_if_its_part_is_finished() {
    let folder = folder("slurm-stopped");
    // Only the runs with an early election use up their events.
    let scenario = r#"Scenario(
        title: "Short", protocol: Raft(), cluster: {"replica": ["a", "b", "c"]}, events: 20, until: "180ms")"#;
    std::fs::write(folder.join("short.ron"), scenario).unwrap();

    let mut task = script("slurm-array.sh", &folder, "short.ron 0..20 parts");
    task.env("SLURM_ARRAY_TASK_ID", "1").env("SLURM_ARRAY_TASK_COUNT", "1");
    assert_eq!(task.output().unwrap().status.code(), Some(0));
    assert_eq!(execute_in(&folder, "merge parts/part-1.jsonl").status.code(), Some(4));

    // `sh sweep` stands in for a sweep on a machine that is short of memory.
    std::fs::write(folder.join("sweep"), "exit 4").unwrap();
    assert_eq!(task.env("PESSIMIST", "sh").output().unwrap().status.code(), Some(4));
}
