//! Tests of conditions about single states.

use super::{cluster, parsed};
use crate::{Condition, Data, Message, Number, Vocabulary, World};
use pessimist_node::Cluster;

/// Returns a state in which n1 leads term 2 with the vote of n2, and two copies of that vote are on their way.
fn state(cluster: &Cluster) -> World {
    let node = |index| Data::Node(cluster.id(index));
    let replica = |role: &str, term: i128, voted, votes: &[usize]| {
        let fields = [
            ("role", Data::Word(role.into())),
            ("term", Data::Number(term.into())),
            ("voted", voted),
            ("votes", Data::Set(votes.iter().copied().map(node).collect())),
            (
                "next",
                Data::Map(votes.iter().map(|index| (node(*index), Data::Number((*index as i128).into()))).collect()),
            ),
            ("balance", Data::Number(Number::parse(["0", "-0.5", "0.30000000000000004"][term as usize]).unwrap())),
            ("letter", Data::Word(if votes.is_empty() { "A" } else { "a" }.into())),
            ("kept", Data::Record("Kept".into(), [("epoch".into(), Data::Number(term.into()))].into())),
            ("down", Data::flag(false)),
        ];
        Data::Record("Replica".into(), fields.map(|(name, value)| (name.into(), value)).into())
    };
    let nodes = [
        replica("Leader", 2, node(0), &[0, 1]),
        replica("Follower", 2, node(0), &[]),
        replica("Candidate", 1, Data::None, &[2]),
        Data::Record("Client".into(), [].into()),
    ];
    let fields = [("term".into(), Data::Number(2.into()))].into();
    let vote = Message { kind: "Vote".into(), from: cluster.id(1), to: cluster.id(0), fields };
    World::from_state(cluster, &nodes, &[vote.clone(), vote])
}

fn checked(text: &str, cluster: &Cluster) -> Result<Condition, String> {
    let condition = Condition::parse_for_proof(text, cluster).map_err(|problem| problem.underlined(text))?;
    condition.check(&state(cluster), &["Ask"]).map_err(|problem| problem.underlined(text))?;
    Ok(condition)
}

#[test]
fn conditions_mean_what_they_say() {
    let cluster = cluster();
    for (text, expected) in [
        ("never a, b: a.role = leader and b.role = leader", true),
        ("never a: some b: a.role = leader and b.role = leader", false),
        ("each a: a.term >= 1", true),
        ("some a: not a.term >= 1", false),
        ("never a: not a.term >= 1", true),
        ("each replica a, b: a.term - b.term <= 1", true),
        ("n1.next[n2] = 1 and n1.votes[-1] = n2 and n1.votes[0] = n1.votes.0", true),
        ("each a: if a in n1.next then n1.next[a] <= 1", true),
        ("each a:a.epoch = a.kept.epoch and sent(Vote,term:2)", true),
        ("each replica a: a.term >= 1", true),
        ("each a: a.term != 7", true),
        ("most replica a: a in n1.votes", true),
        ("most a: a in n1.votes", false),
        ("most a: a.term = 1", false),
        ("each replica a: if a.role = leader then most replica b: b in a.votes", true),
        ("each replica a: a.role = leader or follower", false),
        ("each replica a: a.role = leader or follower or a.term = 1", true),
        ("some replica a: a = n2 and a.role != leader or follower", false),
        ("n3.voted = none and n3.voted < n2.voted and n2.voted.role = leader", true),
        ("each Vote m: m.from.voted = m.to and m.term = m.to.term", true),
        ("each Ask m: n1.down", true),
        ("never Vote m, Vote n", false),
        ("never Vote m, Vote n, Vote o", true),
        ("sent(Vote, from: n2, term: n3.term + 1) and not sent(Vote, from: n3)", true),
        ("some sent Vote m: m.term - 2 = 0", true),
        ("length(n1.votes) = 2 and n3 not in n1.votes and not n1.down", true),
        ("each a: if a in n1.next then n1.next.a <= 1 and n1.next.n2 = 1", true),
        ("never a: a.balance < 0", false),
        ("each replica a: a.balance >= -1 and a.balance + 0.5 >= 0", true),
        ("n3.balance = -0.5 and n3.balance > -0.75 and n3.balance < -0.25 and n1.balance > 0.3", true),
        ("n1.letter = n2.letter", false),
        ("n1.letter = 'a' and n2.letter != n1.letter and n1.role = LEADER", true),
        ("each.term <= 2 and any.role = leader", true),
        ("each.term = 2", false),
        ("n1.term + n2.term - n3.term + length(n1.votes) = 4 + n3.term", true),
        ("each replica a, replica b: a.term - b.term <= 0", false),
        ("n2.votes < n1.votes and n1.votes <= n1.votes and n3.votes >= n2.votes", true),
        ("n1.votes <= n3.votes or n3.votes <= n1.votes or n1.votes < n1.votes", false),
    ] {
        let condition = checked(text, &cluster).unwrap_or_else(|why| panic!("{why}"));
        assert_eq!(condition.holds(&mut state(&cluster)), Some(expected), "{text}");
    }
}

#[test]
fn a_false_condition_names_its_witnesses() {
    let cluster = cluster();
    let condition = checked("each replica a: never Vote m: m.from = a", &cluster).unwrap();
    assert_eq!(condition.witnesses(&mut state(&cluster)), ["a = n2", "m = Vote (term 2) from n2 to n1"]);
    for (text, expected) in [
        ("n1.term < n2.term", vec!["n1.term = 2", "n2.term = 2"]),
        ("each replica a: a.term = 2", vec!["a = n3", "n3.term = 1"]),
        ("each.term = 2", vec!["n3.term = 1"]),
        ("if n1.term = 2 then (never a: a.term = 1) and (never Ask m)", vec!["n1.term = 2", "a = n3", "n3.term = 1"]),
        ("not (some a: a.term = 1)", vec!["a = n3", "n3.term = 1"]),
        ("some a: a.term > 2", vec!["n1.term = 2", "n2.term = 2", "n3.term = 1"]),
    ] {
        assert_eq!(checked(text, &cluster).unwrap().witnesses_with_values(&mut state(&cluster)), expected);
    }
}

#[test]
fn a_false_condition_shows_the_value_at_the_end_of_each_path() {
    let cluster = cluster();
    for (text, expected) in [
        ("n2.voted.role != leader", "n2.voted = n1, n1.role = Leader"),
        ("n2.voted.voted.kept.epoch = 1", "n2.voted = n1, n1.voted = n1, n1.kept.epoch = 2"),
        ("each replica a: a.voted.role = leader", "a = n3, n3.voted = none"),
        ("length(n2.voted.votes) + n3.term = 0", "n2.voted = n1, n1.votes = [n1 n2], n3.term = 1"),
        ("each replica a: n1.next.a = 0", "a = n2, n1.next[n2] = 1"),
        ("each replica a: n1.next.a >= 0", "a = n3, n1.next = {n1 0, n2 1}, n1.next without the key n3"),
        ("each Vote m: m.term < m.to.term", "m = Vote (term 2) from n2 to n1, n1.term = 2"),
        ("some replica a: a.term = 3", "n1.term = 2, n2.term = 2, n3.term = 1"),
        ("most replica a: a.role = leader", "n1.role = Leader, n2.role = Follower, n3.role = Candidate"),
    ] {
        let condition = checked(text, &cluster).unwrap_or_else(|why| panic!("{why}"));
        assert_eq!(condition.witnesses_with_values(&mut state(&cluster)).join(", "), expected, "{text}");
    }
}

#[test]
fn long_values_show_their_length_and_their_first_difference() {
    let cluster = cluster();
    let with_log = |last: i128| {
        let log = (100..130).chain([last]).map(|item: i128| Data::Number(item.into())).collect();
        Data::Record("Replica".into(), [("log".into(), Data::List(log))].into())
    };
    let mut state = World::from_state(&cluster, &[1, 2, 2, 2].map(with_log), &[]);

    let words = parsed("n1.log = n2.log").witnesses_with_values(&mut state);
    assert!(words[0].ends_with(".. (length 31)"), "{words:?}");
    assert_eq!(words[2..], ["n1.log[30] = 1", "n2.log[30] = 2"]);
}

#[test]
fn mistakes_are_underlined() {
    let cluster = cluster();
    let mistakes = [
        "each a a.term = 1",
        "each a: b.term = 1",
        "each n1: n1.term = 1",
        "each replika a: a.term = 1",
        "each Vote: n1.term = 1",
        "each Vot m: m.term = 1",
        "each Vote m: m.trem = 1",
        "each a: a.role = leeder",
        "each a: if a.term = 1 a.down",
        "each a: a in a.voted",
        "each a: a.role",
        "most a, b: a.term = 1",
        "count(Decided) <= 1",
        "Elections <= 1",
        "n1.term since cut = 0",
        "some a, b, c, d, e, f, g",
    ];
    insta::assert_snapshot!(mistakes.map(|text| checked(text, &cluster).unwrap_err()).join("\n\n"));
}

#[test]
fn conditions_that_cannot_be_true_are_refused() {
    let cluster = cluster();
    let mistakes = [
        "never a: a.votes >= 2",
        "never a: 2 <= a.votes",
        "never a, b: a.term = b",
        "never a, b: a.term != b.role",
        "never a: a.role < leader",
        "never a, b: a.role > b.role",
        "never a: a.votes = n1",
        "never a: a.votes = none",
        "never a: a.term = none",
        "never a: a.term = leader",
        "never a: a.down = 1",
        "never a: a.term in a.votes",
        "never a: a in a.term + 1",
        "never a: length(a.term) = 1",
        "never a: a.votes + 1 = 2",
        "never a, b: a.votes.b = 1",
        "never Vote m: m.term = m.from",
        "sent(Vote, term: n1)",
        "never a: a.letter = a1",
        "never b: b.letter = A",
        "never a: a.role = 'leader'",
        "never a: a.kept.term = 1",
        "never a: a.term < 5ms",
        "each a, b, c, d, e: a.term = 7",
        "never client a, client b",
        "never replica a, replica b, replica c, d, e",
    ];
    insta::assert_snapshot!(mistakes.map(|text| checked(text, &cluster).unwrap_err()).join("\n\n"));
}

#[test]
fn numbers_have_the_order_of_their_values() {
    let ascending =
        ["-inf", "-2", "-1.5", "-1", "-0.5", "-0.000000000001", "0", "0.3", "0.30000000000000004", "1", "inf"];
    let numbers = ascending.map(|text| Number::parse(text).unwrap());
    assert!(numbers.is_sorted_by(|a, b| a < b));
    assert_eq!(numbers.map(|number| number.to_string()), ascending);
    assert_eq!([Number::parse("NaN"), Number::parse("infinity")], [None, None]);
}

#[test]
fn a_key_is_not_taken_for_a_variable() {
    let cluster = cluster();
    let values = Data::Map([(Data::Word("x".into()), Data::Number(7.into()))].into());
    let node = Data::Record("".into(), [("values".into(), values)].into());
    let world = World::from_state(&cluster, &vec![node; cluster.len()], &[]);
    let check = |text| parsed(text).check(&world, &[]);

    assert!(check("never y: y.values.x = 7").is_ok());
    assert_eq!(check("never x: x.values.x = 7").unwrap_err().message, "x is a variable, and also a key of x.values");
    assert_eq!(check("never y: y.values.z = 7").unwrap_err().accepted, "x");
}

#[test]
fn a_field_must_exist_while_the_node_is_down_or_up_as_the_condition_says() {
    let cluster = cluster();
    let record = |fields: &[(&str, Data)]| {
        Data::Record("".into(), fields.iter().map(|(name, value)| ((*name).into(), value.clone())).collect())
    };
    let one = || Data::Number(1.into());
    let disk = record(&[("saved", one()), ("late", one())]);
    let mut seen = Vocabulary::default();
    seen.add_state(
        cluster.id(0),
        &record(&[("memory", one()), ("late", one()), ("disk", disk), ("down", Data::flag(false))]),
    );
    seen.add_state(cluster.id(0), &record(&[("saved", one()), ("down", Data::flag(true))]));
    let problem = |text| seen.check(&parsed(text), &cluster, &[], false).err();

    for text in [
        "never a: a.down and a.memory > 1",
        "never a: a.memory > 1 and a.down = true",
        "never a, b: a.down and (b.down or a.memory > 1)",
        "each a: if a.down then a.memory = 1",
        "each a: not a.down or not a.memory > 1",
        "not (n1.down and n1.memory > 1)",
    ] {
        let problem = problem(text).expect(text);
        assert!(problem.message.ends_with("is down here, so it has the fields of its disk, and no field memory"));
        assert_eq!(problem.label, "use one of: down, late, saved");
    }
    for text in ["never a: not a.down and a.saved > 1", "each a: a.down or a.saved = 1"] {
        assert_eq!(problem(text).expect(text).message, "a runs here, and has the field saved only while it is down");
    }
    for text in [
        "never a: a.down and a.saved > 1",
        "never a: a.down and a.late > 1",
        "never a, b: a.down and b.memory > 1",
        "each a: a.down or a.memory = 1",
        "each a: if a.down != true then a.memory = 1",
        "each a: (a.down and a.saved = 1) or a.memory = 1",
        "each a: (if a.down then a.saved = 1) and (if not a.down then a.memory = 1)",
    ] {
        assert!(problem(text).is_none(), "{text}");
    }
}
