//! The five parts of Raft repeat much of their code, because each assignment is a complete folder. These tests keep the copies equal.

use super::read;
use regex::Regex;

/// For each language: some parts, and the functions that are equal in them.
const SHARED: &[(&str, &str, &str)] = &[
    ("python", "a b c d kv", "on_Vote adopt keep_vote"),
    ("python", "b c", "when_Election on_RequestVote count_votes replicate commit term_at"),
    ("python", "b c d", "follow"),
    ("python", "b c d kv", "when_Heartbeat advance_commit_index"),
    ("python", "c d kv", "on_AppendReply go_back"),
    ("python", "d kv", "when_Election on_RequestVote replicate on_AppendEntries reject merge term_at"),
    ("go", "a b", "Boot"),
    ("go", "a b c d kv", "OnVote adopt keepVote"),
    ("go", "b c", "replicate OnAppendEntries merge commit termAt"),
    ("go", "b c d", "countVotes follow propose"),
    ("go", "b c d kv", "WhenElection OnRequestVote isUpToDate WhenHeartbeat advanceCommitIndex storedByMajority"),
    ("go", "c d kv", "reject OnAppendReply goBack"),
    ("go", "d kv", "replicate OnAppendEntries merge commit OnInstallSnapshot install keepSnapshot termAt"),
    ("java", "a b c d", "onVote adopt keepVote"),
    ("java", "b c", "merge commit"),
    (
        "java",
        "b c d",
        "whenElection onRequestVote isUpToDate countVotes follow whenHeartbeat onAppendReply advanceCommitIndex",
    ),
    ("java", "c d", "reject goBack"),
];

/// Returns the server of a part, without comments and markers.
fn server(language: &str, part: &str) -> String {
    let (main, provided, comment) = match language {
        "python" => ("main.py", "raft.py", r#"# .*|(?s:""".*?""")"#),
        "go" => ("main.go", "raft.go", "//.*"),
        _ => ("Main.java", "Raft.java", r"//.*|(?s:/\*.*?\*/)"),
    };
    let file = if part == "kv" { provided } else { main };
    let text = read(&format!("assignments/raft-{part}/{language}/{file}"));
    Regex::new(comment).unwrap().replace_all(&text, "").into_owned()
}

/// Returns the lines of a function, without indentation and empty lines.
fn function<'a>(source: &'a str, name: &str) -> Vec<&'a str> {
    let definition = Regex::new(&format!(r"^ *(def|func \(.*\)|void|int|long|boolean) {name}\(")).unwrap();
    let lines = source.lines().filter(|line| !line.trim().is_empty());
    let mut lines = lines.skip_while(|line| !definition.is_match(line));
    let first = lines.next().unwrap_or_else(|| panic!("expected a function {name}"));
    let body = lines.take_while(|line| indentation(line) > indentation(first) || line.trim().starts_with(')'));
    std::iter::once(first).chain(body).map(str::trim).collect()
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

#[test]
fn shared_functions_are_equal() {
    for (language, parts, names) in SHARED {
        let servers: Vec<String> = parts.split(' ').map(|part| server(language, part)).collect();
        for name in names.split(' ') {
            for (part, source) in parts.split(' ').zip(&servers) {
                assert_eq!(function(source, name), function(&servers[0], name), "raft-{part} in {language}");
            }
        }
    }
}

#[test]
fn shared_files_are_equal() {
    for file in ["python/store.py", "go/store.go", "java/Store.java", "java/Command.java", "java/Outcome.java"] {
        assert_eq!(
            read(&format!("assignments/raft-d/{file}")),
            read(&format!("assignments/raft-kv/{file}")),
            "{file}"
        );
    }
}
