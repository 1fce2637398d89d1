//! Hosts keep their names, and long words keep their text.

use super::*;
use pessimist_node::SimTime;
use pessimist_trace::{Exported, shiviz};
use serde_json::json;

const HOSTS: [&str; 8] = [
    "db.prod",
    "db-prod",
    "db prod",
    "10.0.0.1:4001",
    "20.0.0.1:4001",
    "сервер 北京 (1)",
    "checkout-7d9f8b6c5d-abcde.eu-west-1.compute.internal",
    "checkout-7d9f8b6c5d-abcde.eu-west-2.compute.internal",
];

fn log_of(hosts: &[&str], event: fn(&str, String) -> String) -> ForeignLog {
    let text: String = hosts.iter().map(|host| event(host, json!({ *host: 1 }).to_string())).collect();
    ForeignLog::parse(&text, None).unwrap()
}

fn clock_first(host: &str, clock: String) -> String {
    format!("{host} {clock}\nworks\n")
}

fn exported(trace: &Trace) -> Exported<'_> {
    let (name, title) = (String::new(), String::new());
    Exported { trace, name, title, caption: Vec::new(), from: SimTime::ZERO, end: SimTime::ZERO }
}

fn written(trace: &Trace, write: fn(&Exported<'_>, &mut dyn std::io::Write) -> std::io::Result<()>) -> String {
    let mut bytes = Vec::new();
    write(&exported(trace), &mut bytes).unwrap();
    String::from_utf8(bytes).unwrap()
}

#[test]
fn every_form_reads_any_name() {
    assert_eq!(log_of(&HOSTS, clock_first).hosts, HOSTS);
    assert_eq!(log_of(&HOSTS, |host, clock| format!("got a {{b}} c\n{host} {clock}\n")).hosts, HOSTS);
    assert_eq!(log_of(&HOSTS, |host, clock| format!("{host} {clock} works\n")).hosts, HOSTS);
}

#[test]
fn hosts_keep_their_names_for_shiviz() {
    let trace = log_of(&HOSTS, clock_first).trace().unwrap();
    assert_eq!(trace.cluster().names(), HOSTS);
    assert_eq!(ForeignLog::parse(&written(&trace, shiviz), None).unwrap().hosts, HOSTS);
}

#[test]
fn invisible_characters_are_shown_and_names_stay_distinct() {
    let table = [
        ("\u{1b}[31ma", r"\u{1b}[31ma"),
        (r"\u{1b}[31ma", r"\u{1b}[31ma (2)"),
        ("a b", "a b"),
        ("a\tb", r"a\u{9}b"),
        ("a  b ", r"a \u{20}b\u{20}"),
        ("a\u{200b}\u{202e}\u{9b}b", r"a\u{200b}\u{202e}\u{9b}b"),
        ("हिन्दी", "हिन्दी"),
    ];
    assert_eq!(shown_names(&table.map(|(host, _)| host.to_owned()), Length::Limited), table.map(|(_, shown)| shown));
    let long = ["1", "2"].map(|middle| format!("{0}{middle}{0}", "é".repeat(500)));
    let shown = shown_names(&long, Length::Limited);
    assert_eq!(shown[0], format!("{0}[801 characters left out]{0}", "é".repeat(100)));
    assert_eq!(shown[1], format!("{} (2)", shown[0]));
    assert_eq!(shown_names(&shown, Length::Limited), shown);
}

#[test]
fn a_long_word_is_read_whole() {
    let (word, host) = (format!("<{}>", "é".repeat(100_000)), "h".repeat(50_001));
    let text = format!("{word}\n{host} {{\"{host}\":1}}\nends\nb {{\"b\":1}}\n");
    let log = ForeignLog::parse(&text, None).unwrap();
    assert!(log.events[0].text == word && log.hosts == [host.as_str(), "b"]);
    let again = ForeignLog::parse(&written(&whole_trace(&log).unwrap(), shiviz), None).unwrap();
    assert!(again.events[0].text == word && again.hosts == log.hosts);
    // The groups are also found if the expression needs the middle of a long line.
    let line = format!("{0} at a: {0} {{\"a\":1}}", "x".repeat(20_000));
    let log = ForeignLog::parse(&line, Some(r"(?<event>x+) at (?<host>\w): x+ (?<clock>{.*})")).unwrap();
    assert_eq!((log.hosts[0].as_str(), log.events[0].text.len()), ("a", 20_000));
}
