//! Typical mistakes, each planted in the election. The message must name the cause, and the author's line if one has caused it.

use super::{ELECTION, JAVASCRIPT, PYTHON, execute_with, folder, read, write};

/// A text of the program, its replacement, and parts of the message.
type Mistake = (&'static str, &'static str, &'static [&'static str]);

fn check(original: &str, name: &str, mistakes: &[Mistake]) {
    let (folder, original) = (folder(name), read(original));
    for (text, wrong, parts) in pessimist_testing::sample(mistakes, 3) {
        assert!(original.contains(text), "{text}");
        let program = write(&folder, name, &original.replacen(text, wrong, 1));
        let (status, message) =
            execute_with(&["run", ELECTION, "--program", &program], &[("PESSIMIST_PATIENCE", "3")]);
        let line = original[..original.find(text).unwrap()].matches('\n').count() + 1;
        for part in *parts {
            let part = part.replace("LINE", &format!("{name}:{line}"));
            assert!(status != 0 && message.contains(&part), "with {wrong}, {part:?} is missing in:\n{message}");
        }
    }
}

#[test]
fn in_python() {
    pessimist_testing::needs_python!();
    const ADD: &str = "self.votes.add(voter)";
    const TWICE: &str = "carried out twice, with different results";
    let mistakes: &[Mistake] = &[
        (
            ADD,
            "self.votes.append(voter)",
            &["main.py failed at e3: the timer election of n3 fires", "LINE", "--at e3"],
        ),
        (ADD, "while True: pass", &["this step does not end", "LINE"]),
        (ADD, "import random; random.randint(1, 6)", &["random.randint() differs each time", "self.choose", "LINE"]),
        (ADD, "import time; time.time()", &["time.time() differs each time", "self.now()", "LINE"]),
        (ADD, "import datetime; self.role = str(datetime.datetime.now())", &[TWICE, "role = "]),
        (ADD, "global count; count = 1", &["changes the global variable count"]),
        (ADD, "self.defaults['votes'] = 1", &["changes Election.defaults"]),
        (ADD, "self.vote_count = 1", &["adds or deletes self.vote_count"]),
        (ADD, "self.peers = []", &["self.peers belongs to the library", "LINE"]),
        (ADD, "self.role = [{'a': self.settings.keys()}]", &["self.role[0]['a']: expected a value", "list(..)"]),
        (ADD, "self.role = self.wait", &["self.role: expected a value", "getattr(self, name)"]),
        (ADD, "self.role = [self]", &["self.role[0]: ", "Pass the node as an argument"]),
        (ADD, "it = []; it.append(it); self.write(term=it)", &["the field term", "contains itself"]),
        (ADD, "self.role = type('Own', (), {})()", &["self.role: no other step would find", "top level"]),
        (ADD, "import queue; self.role = queue.Queue()", &["self.role: ", "Use collections.deque"]),
        (ADD, "self.send(voter, Election)", &["expected the name of a handler without on_", "LINE"]),
        (
            "run(Election)",
            "class No: pass\nNO = No()\nElection.boot = lambda it: setattr(it, 'x', NO)\nrun(Election)",
            &["self.x: ", "not equal to NO", "Use an Enum"],
        ),
        (ADD, "self.term = 2**64", &["term: expected a number between", "number % 2**63"]),
        (
            ADD,
            "import collections; self.role = collections.defaultdict(lambda: self.term)",
            &["self.role: the default of this defaultdict", "Compute it first"],
        ),
        (ADD, "self.send(voter, 'Vote', term=(it for it in []))", &["the field term: ", "generator", "LINE"]),
        (ADD, "self.write(term=range(2))", &["the field term: ", "found range", "LINE"]),
        (ADD, "self.set_timer('election', 0.15)", &[r#"such as "0.15s" or "0.15ms", found 0.15"#, "LINE"]),
        (ADD, "self.set_timer('election', (2.0, 3.0))", &[r#""2s" or "2ms""#, "LINE"]),
        (ADD, "print('so', 'far'); print('so good', end=''); 1 / 0", &["It had printed:\n    so far\n    so good"]),
        (ADD, "print('about to'); self.fact('Wrong')", &["there is no fact Wrong", "It had printed:\n    about to"]),
        (ADD, "import os; os.write(1, b'raw')", &["found \"raw\"", "Standard output is for answers"]),
        (ADD, "exit(0)", &["SystemExit", "LINE"]),
        (ADD, "self.votes.add(voter", &["main.py does not start", "SyntaxError"]),
        ("for node in self.others:", "for node in set(self.others):", &[TWICE, "sorted(a_set)"]),
        ("\"RequestVote\", term=", "\"RequestVote\", trem=", &["does not take (trem)", "LINE"]),
        ("\"Vote\", term=", "\"Votee\", term=", &["there is no method on_Votee", "on_Vote", "LINE"]),
        ("self.send(candidate,", "self.send(7,", &["expected the name of a node", "LINE"]),
        ("\"BecameLeader\"", "\"BecameLeeder\"", &["nearest: BecameLeader"]),
        ("def boot(", "def __init__(", &["has __init__, which is never called"]),
        ("run(Election)", "", &["main.py does not start", "it ended"]),
    ];
    check(PYTHON, "main.py", mistakes);
}

#[test]
#[ignore = "needs Node.js"]
fn in_javascript() {
    const ADD: &str = "this.votes.add(voter);";
    let mistakes: &[Mistake] = &[
        (ADD, "this.votes.push(voter);", &["main.mjs failed at e3", "push is not a function", "LINE"]),
        (ADD, "for (;;);", &["expected an answer within 3 s"]),
        (ADD, "Math.random();", &["Math.random() differs each time", "LINE"]),
        (ADD, "Temporal.Now.instant();", &["the clock differs each time", "LINE"]),
        (ADD, "new Date();", &["the clock differs each time", "LINE"]),
        (ADD, "setTimeout(() => {}, 1);", &["this.setTimer", "LINE"]),
        (
            ADD,
            "this.role = String(globalThis.count = (globalThis.count ?? 0) + 1);",
            &["different results", "role = "],
        ),
        (ADD, "this.voteCount = 1;", &["adds this.voteCount"]),
        (ADD, "this.voted = undefined;", &["voted: expected a number", "found undefined"]),
        (ADD, "this.votes.add(voter;", &["main.mjs does not start", "SyntaxError", "LINE"]),
        ("'RequestVote', { term:", "'RequestVote', { trem:", &["RequestVote has no field term, only: trem"]),
        ("'Vote', {", "'Votee', {", &["there is no method on_Votee", "LINE"]),
    ];
    check(JAVASCRIPT, "main.mjs", mistakes);
}
