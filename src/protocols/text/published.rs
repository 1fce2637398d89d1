//! Compares texts with the published results of editing histories.

use super::tests::{Edit, Replica};
use super::{Order, Run};
use crate::bench::node;
use crate::versions::Dot;
use pessimist_testing::oracles;
use serde::Deserialize;
use std::process::Command;

/// Returns the content of a compressed file.
fn read(name: &str) -> String {
    let path = oracles(&format!("text/{name}"));
    let output = Command::new("gzip").arg("-dc").arg(&path).output().expect("gzip is installed");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// A position, the number of letters erased there, and the letters typed there.
type Patch = (usize, usize, String);

/// A short history of three people. An edit of one letter has one number in the whole history.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct History {
    txns: Vec<Transaction>,
    end_content: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Transaction {
    /// The last edits that the author knew.
    parents: Vec<usize>,
    agent: String,
    /// The author's number of the first edit.
    seq_start: u64,
    ops: Vec<Patch>,
}

impl History {
    /// Returns all edits. Their positions name letters only in the order by which the history was recorded.
    fn edits(&self) -> Vec<Edit> {
        let mut edits: Vec<Edit> = Vec::new();
        // For each edit, the replica of somebody who knows it, and which edits that replica has.
        let mut versions: Vec<(Replica, Vec<bool>)> = Vec::new();
        for transaction in &self.txns {
            let (mut replica, mut has) = transaction
                .parents
                .first()
                .map_or_else(|| (Replica::new(Order::FugueMax), Vec::new()), |parent| versions[*parent].clone());
            for other in transaction.parents.iter().skip(1) {
                merge(&mut replica, &mut has, &versions[*other].1, &edits);
            }
            let by = node(usize::from(transaction.agent.as_bytes()[0] - b'a'));
            let mut number = transaction.seq_start;
            let mut did = |replica: &Replica, edit: Edit| {
                has.resize(edits.len(), false);
                has.push(true);
                edits.push(edit);
                versions.push((replica.clone(), has.clone()));
            };
            for (at, erased, typed) in &transaction.ops {
                for _ in 0..*erased {
                    let edit = replica.erases(by, *at);
                    number += 1;
                    did(&replica, edit);
                }
                for (offset, letter) in typed.chars().enumerate() {
                    number += 1;
                    let (left, right) = replica.text.gap(at + offset).unwrap();
                    let (first, known) = (Dot { server: by, number }, replica.seen.sum());
                    let edit = Edit::Type(Run { first, known, left, right, letters: letter.to_string().into() });
                    replica.take(&edit);
                    did(&replica, edit);
                }
            }
        }
        edits
    }
}

/// Adds the edits to a replica that it lacks.
fn merge(replica: &mut Replica, has: &mut Vec<bool>, wanted: &[bool], edits: &[Edit]) {
    has.resize(has.len().max(wanted.len()), false);
    for (number, _) in wanted.iter().enumerate().filter(|(_, is_wanted)| **is_wanted) {
        if !std::mem::replace(&mut has[number], true) {
            replica.take(&edits[number]);
        }
    }
}

/// The conformance histories of diamond-types.
#[test]
#[ignore = "needs the published data in PESSIMIST_ORACLES"]
fn texts_agree_with_published_data() {
    let lines = read("conformance.jsonl.gz");
    let histories: Vec<History> = lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let edits: Vec<Vec<Edit>> = histories.iter().map(History::edits).collect();
    let wrong = |order: Order| {
        let is_wrong = |(history, edits): &(&History, &Vec<Edit>)| {
            let mut replica = Replica::new(order);
            edits.iter().for_each(|edit| replica.take(edit));
            replica.text.to_string() != history.end_content
        };
        histories.iter().zip(&edits).filter(is_wrong).count()
    };
    assert_eq!((histories.len(), wrong(Order::FugueMax)), (300, 0));
    // The orders give different texts for these histories.
    let others = [Order::Yata, Order::Rga].map(wrong);
    assert!(others[0] > 0 && others[1] > 100, "{others:?}");
}

/// A long session of two people.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Session {
    txns: Vec<Turn>,
    end_content: String,
}

#[derive(Deserialize)]
struct Turn {
    parents: Vec<usize>,
    agent: usize,
    patches: Vec<Patch>,
}

/// Two people who write for an hour (josephg/editing-traces, `friendsforever`).
#[test]
#[ignore = "needs the published data in PESSIMIST_ORACLES"]
fn texts_agree_with_published_data_of_a_long_session() {
    let text = read("friendsforever.json.gz");
    let session: Session = serde_json::from_str(&text).unwrap();
    let mut replicas = [Replica::default(), Replica::default()];
    // The edits of each person, each with the number of its turn, and how many of them the other person has.
    let mut edits: [Vec<(usize, Edit)>; 2] = Default::default();
    let mut heard = [0, 0];
    let mut hear = |replica: &mut Replica, from: usize, edits: &[(usize, Edit)], until: usize| {
        let new = edits[heard[from]..].iter().take_while(|(turn, _)| *turn <= until);
        heard[from] += new.map(|(_, edit)| replica.take(edit)).count();
    };
    for (number, turn) in session.txns.iter().enumerate() {
        let (me, other) = (turn.agent, 1 - turn.agent);
        if let Some(until) = turn.parents.iter().copied().filter(|parent| session.txns[*parent].agent == other).max()
        {
            hear(&mut replicas[me], other, &edits[other], until);
        }
        let replica = &mut replicas[me];
        for (at, erased, typed) in &turn.patches {
            edits[me].extend((0..*erased).map(|_| (number, replica.erases(node(me), *at))));
            if !typed.is_empty() {
                edits[me].push((number, replica.types(node(me), *at, typed)));
            }
        }
    }
    for (me, other) in [(0, 1), (1, 0)] {
        hear(&mut replicas[me], other, &edits[other], session.txns.len());
        assert!(replicas[me].text.to_string() == session.end_content, "the text of person {me} differs");
    }
}
