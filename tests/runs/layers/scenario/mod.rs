//! Tests of the whole scenario layer: texts in, plans and error messages out.

mod branches;
mod choices;
mod contacts;
mod damage;
mod examples;
mod mistakes;
mod prices;
mod recorded;
mod reference;
mod runs;
mod words;

use pessimist::scenario::Scenario;

/// The examples of the language, by file name.
const EXAMPLES: [(&str, &str); 3] = [
    ("leader-crash.ron", include_str!("../../../data/leader-crash.ron")),
    ("github-2018.ron", include_str!("../../../data/github-2018.ron")),
    ("quorum-not-linearizable.ron", include_str!("../../../data/quorum-not-linearizable.ron")),
];

const LEADER_CRASH: &str = EXAMPLES[0].1;
const GITHUB: &str = EXAMPLES[1].1;
const QUORUM: &str = EXAMPLES[2].1;

/// Returns a small scenario with two replicas and a client, and with additional fields.
fn small(fields: &str) -> String {
    format!(
        "Scenario(\n  title: \"Small\",\n  protocol: Raft(heartbeat: \"50ms\"),\n  \
         cluster: {{\"replica\": [\"n1\", \"n2\"], \"client\": [\"c1\"]}},\n  {fields}\n)\n"
    )
}

fn parse(text: &str) -> Scenario {
    Scenario::parse("small.ron", text, None).unwrap_or_else(|error| panic!("{error}"))
}

/// Returns the error message for an invalid text.
fn refusal(text: &str) -> String {
    match Scenario::parse("small.ron", text, None) {
        Ok(_) => panic!("this was accepted:\n{text}"),
        Err(diagnostic) => diagnostic.render(false),
    }
}
