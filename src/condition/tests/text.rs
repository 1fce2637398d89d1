//! Tests of the parser.

use super::{cluster, names, parsed};
use crate::{Condition, HELP, Names};

#[test]
fn mistakes_are_underlined() {
    let cluster = cluster();
    let wrong = [
        "anna + bne = 100",
        "anna + ben",
        "anna = leader",
        "n4.role = leader",
        "count(Decide) > 1",
        "counts(Decided) > 1",
        "count(Decided, n9) > 1",
        "Elections since cat <= 1",
        "any.term since cut <= 1",
        "(anna + ben) = 100",
        "anna = 5 ben = 3",
        "anna = 'five",
        "anna = 5x",
        "anna ? 5",
        "any.term > each.term",
        "n1.log[1 + 1] = 2",
        "each a: b in a.votes",
        "",
    ];
    let shown = wrong.map(|text| Condition::parse(text, &names(&cluster)).unwrap_err().underlined(text));
    insta::assert_snapshot!(shown.join("\n\n"));
}

#[test]
fn each_example_of_the_help_is_a_condition() {
    let mut tried = 0;
    for line in HELP.lines().filter_map(|line| line.strip_prefix("  ")).filter(|line| !line.starts_with([' ', 'p'])) {
        let written = match line.split_once('"') {
            Some((_, quoted)) => quoted.split('"').next().unwrap(),
            None => line.split("   ").next().unwrap(),
        };
        for text in written.split("  ").map(|text| text.replace("..", "n1.down")) {
            let forms = [text.clone(), format!("n1.state = {text}"), format!("each a, b: each Vote m: {text}")];
            let forms = forms.into_iter().chain([format!("each a, b: each Vote m: {text} = 1")]);
            let is_valid = forms.into_iter().any(|form| Condition::parse(&form, &names(&cluster())).is_ok());
            assert!(is_valid, "{text}");
            tried += 1;
        }
    }
    assert!(tried > 50, "{tried}");
    assert!(HELP.lines().all(|line| line.len() <= 80), "a line is too long");
}

#[test]
fn each_name_is_resolved_by_itself() {
    let both = parsed("n1.commit_index < 100 and anna < 5 and n2.state = Elections and n2.term = Elections");
    assert_eq!(both.beyond_facts(), Some("n1.commit_index"));
    assert_eq!(both.subjects.len(), 2, "the key, and the measure beside the term");

    for (text, beyond) in [
        ("each a: a.anna <= anna or a.role = leader", None),
        ("n1.role = primary", Some("primary")),
        ("n1.anna.ben = 1", Some("n1.anna.ben")),
        ("time < 1s or never Vote m", Some("Vote")),
    ] {
        assert_eq!(parsed(text).beyond_facts(), beyond, "{text}");
    }
}

#[test]
fn a_key_can_have_the_name_of_a_node_or_of_a_keyword() {
    let cluster = cluster();
    let keys = ["n1", "most", "sent", "user:7"].map(str::to_owned).to_vec();
    let names = Names { keys: Some(keys), ..names(&cluster) };
    let keys_in = |text| Condition::parse(text, &names).unwrap().subjects.len();

    assert_eq!(keys_in("n1 + most + sent + user:7 = 100 and most > 0 and sent > 0"), 4);
    assert_eq!(keys_in("each a: a.voted = n1 or n1 = a.leader or n1 in a.votes or a = n1"), 0);
}

#[test]
fn deep_nesting_is_refused_with_its_limit() {
    let cluster = cluster();
    let parse = |text: String| Condition::parse(&text, &names(&cluster));
    let is_too_deep = |text| parse(text).is_err_and(|problem| problem.message.contains("more than 200 deep"));
    for (open, close) in [("(", ")"), ("not ", ""), ("!", ""), ("(anna = 1 or ", ")"), ("if anna = 1 then ", "")] {
        let nested = |depth: usize| format!("{}anna = 1{}", open.repeat(depth), close.repeat(depth));
        assert!(parse(nested(200)).is_ok(), "{open}");
        assert!(is_too_deep(nested(50_000)), "{open}");
    }
    assert!(is_too_deep("length(".repeat(50_000)));
    assert!(is_too_deep(format!("n1{}", ".next".repeat(50_000))));
    assert!(parse(format!("anna{} = 1", " + ben".repeat(5000))).is_ok());
}
