//! `help` and `man`: the commands that describe the program.

use crate::arguments;
use crate::catalog::{Match, Query, Words};
use crate::error::{CliError, Exit};
use crate::invocation::Invocation;
use crate::output::{self, message};
use crate::overview::why_left_out;
use pessimist_check::{CHOICES, Measure, Property};
use pessimist_course::SourceDocumentation;
use pessimist_node::FactKind;
use pessimist_scenario::help::{TOPICS, Topic};
use pessimist_scenario::{library, nearest};
use pessimist_trace::{COLUMNS, hung, wrap};
use std::fmt::Display;

pub fn man(command: Option<&str>) -> Result<Exit, CliError> {
    let mut page = arguments::grammar();
    if let Some(name) = command {
        let found = page.find_subcommand(name).cloned();
        let found = found
            .ok_or_else(|| CliError::usage(format!("no command is called {name:?}\npessimist help  lists them")))?;
        page = found.display_name(format!("pessimist-{name}")).version(env!("CARGO_PKG_VERSION"));
    }
    let mut text = Vec::new();
    clap_mangen::Man::new(page).render(&mut text)?;
    output::print(&String::from_utf8_lossy(&text)).map(|()| Exit::Met)
}

/// The topics of `help` besides the commands, the protocols and the pages in [`TOPICS`].
const LISTS: [&str; 7] = ["words", "operations", "conditions", "properties", "measures", "facts", "protocols"];

const WITHIN_MS: &str = r#"
ClockError also judges the operation Do("within ms", N) at a node that declares
estimates. If the node answers ok, its latest ClockEstimated must be no older
than the call, and have an error of at most N ms.
"#;

const OPTIONAL_FIELDS: &str = "
Some fields are optional, but these expectations need them:
  operation of Applied   AcksDurable, FencingOrder; without Stored also Durable,
                         LostWrites, Applied, AllHave and Converged
  operation of Appended  AcksDurable, Durable and LostWrites, for a write that a
                         node has logged but not yet applied
  operation of Consumed  EffectOnce in a search, to find an effect that is lost
  operation of Stamped   ExternalConsistency
  bound of Stamped       TimestampBound
";

/// Lists words of the scenario language, each with its meaning.
fn explained<T: Copy + Display, M: AsRef<str>>(heading: &str, words: &[T], meaning: impl Fn(T) -> M) -> String {
    let line = |word: &T| hung(&format!("  {word}  "), meaning(*word).as_ref()).join("\n");
    format!("{heading}\n{}\n", words.iter().map(line).collect::<Vec<_>>().join("\n"))
}

fn explained_facts(invocation: &Invocation, heading: &str, kinds: &[FactKind]) -> String {
    explained(heading, kinds, |kind| {
        let text = invocation.sources.and_then(|it| SourceDocumentation(it).fact(kind.name())).unwrap_or_default();
        format!("{{{}}} {text}", kind.fields().join(", "))
    })
}

/// Lists the choices in the definition of one property, or of all.
fn explained_choices(only: Option<Property>) -> String {
    let is_wanted =
        |properties: &[Property]| only.is_none_or(|it| it.parts().iter().any(|it| properties.contains(it)));
    let mut lines: Vec<String> = Vec::new();

    for (properties, choice) in CHOICES.iter().filter(|(properties, _)| is_wanted(properties)) {
        let names: Vec<&str> = properties.iter().map(|property| property.name()).collect();
        lines.extend(hung("  ", &names.join(", ")));
        lines.extend(hung("      ", choice));
    }

    if lines.is_empty() {
        String::new()
    } else {
        format!("\nCHOICES that textbooks leave open\n{}\n", lines.join("\n"))
    }
}

/// Explains the property with this name, and the facts that it needs.
fn about_property(invocation: &Invocation, name: &str) -> Option<String> {
    let property = *Property::ALL.iter().find(|property| property.name().eq_ignore_ascii_case(name))?;
    let mut text = explained("PROPERTY, for Holds(..) and Violated(..)", &[property], Property::promise);
    text += &explained_choices(Some(property));
    if !property.judged_by().is_empty() {
        text += &explained_facts(
            invocation,
            "FACTS that it needs. It may also use others: see `help facts`",
            property.judged_by(),
        );
    }
    Some(text)
}

/// Returns the one property whose name has these words with any endings: `Linearizable` for `linearizability`.
fn only_property(words: &str) -> Option<&'static str> {
    let query = Query::new(words);
    let mut names =
        Property::ALL.iter().map(|it| it.name()).filter(|name| query.compare(&Words::new(name)) == Match::Whole);

    let only = names.next().filter(|_| names.next().is_none())?;
    message!("note: {only} is the only property that matches {words:?}");
    Some(only)
}

/// Prints the help of a command. It is no error if the reader has stopped, as `head` does.
fn print_help(command: &mut clap::Command) -> std::io::Result<()> {
    command
        .print_help()
        .or_else(|error| if error.kind() == std::io::ErrorKind::BrokenPipe { Ok(()) } else { Err(error) })
}

pub fn overview() -> Result<Exit, CliError> {
    print_help(&mut arguments::grammar())?;
    Ok(Exit::Met)
}

/// Returns the page that has exactly this name.
fn page(invocation: &Invocation, topic: &str) -> Option<String> {
    let Invocation { registry, sources, .. } = invocation;
    if let Some(page) = TOPICS.iter().find(|page| page.name == topic) {
        let rules = if topic == "faults" { pessimist_scenario::FAULTS_HELP } else { "" };
        return Some(format!("{}{rules}", page.text));
    }

    match topic {
        "words" => Some(pessimist_scenario::WORDS_HELP.to_owned()),
        "operations" => Some(pessimist_scenario::help::OPERATIONS.to_owned()),
        "conditions" | "invariants" => Some(pessimist_condition::HELP.to_owned()),
        "properties" => Some(
            explained("PROPERTIES, for Holds(..) and Violated(..)", Property::ALL, Property::promise)
                + &explained_choices(None)
                + WITHIN_MS,
        ),
        "measures" => {
            Some(explained("MEASURES, for AtLeast(.., 1) and AtMost(.., 1)", Measure::ALL, Measure::meaning))
        }
        "facts" => {
            let heading = "FACTS and their fields, for  on: Fact(kind: .., node: \"n1\")";
            Some(explained_facts(invocation, heading, FactKind::ALL) + OPTIONAL_FIELDS)
        }
        "protocols" => registry.reference(None),
        name if name.contains('/') => library::find(name).map(str::to_owned),
        protocol => match sources {
            Some(sources) => about_protocol(invocation, &SourceDocumentation(sources), protocol),
            None => registry.reference(Some(protocol)),
        },
    }
}

/// Returns the rules of a protocol, and then the reference for its scenarios.
fn about_protocol(invocation: &Invocation, documentation: &SourceDocumentation, name: &str) -> Option<String> {
    let reference = invocation.registry.documented_reference(Some(name), documentation)?;
    let rules: String = documentation.rules(name).iter().map(|rules| rules.to_text() + "\n").collect();
    Some(rules + &reference)
}

/// Returns the name of the page that explains a word in any case, such as `loss`, `raft` or `Elections`.
fn page_about<'a>(invocation: &'a Invocation, word: &str) -> Option<&'a str> {
    let is_word = |name: &str| name.eq_ignore_ascii_case(word);
    let plural = word.strip_suffix('y').map_or_else(|| format!("{word}s"), |stem| format!("{stem}ies"));
    let list = || LISTS.into_iter().find(|list| is_word(list) || list.eq_ignore_ascii_case(&plural));
    let protocol = || invocation.registry.names().find(|name| is_word(name));
    let measure = || Measure::ALL.iter().any(|it| is_word(it.name())).then_some("measures");
    let fact = || FactKind::ALL.iter().any(|it| is_word(it.name())).then_some("facts");

    (Topic::about(word).map(|topic| topic.name))
        .or_else(list)
        .or_else(protocol)
        .or_else(measure)
        .or_else(fact)
        .or_else(|| Topic::showing(word).map(|topic| topic.name))
}

pub fn help(invocation: &Invocation, topic: &str) -> Result<Exit, CliError> {
    let mut cli = arguments::grammar();
    // This gives each command its whole name for the line of usage.
    cli.build();
    if let Some(command) = cli.find_subcommand_mut(topic) {
        print_help(command)?;
        return Ok(Exit::Met);
    }

    let text = page(invocation, topic)
        .or_else(|| about_property(invocation, topic))
        .or_else(|| page(invocation, page_about(invocation, topic)?))
        .or_else(|| about_property(invocation, only_property(topic)?));
    output::print(&text.ok_or_else(|| no_help(invocation, &cli, topic))?)?;
    Ok(Exit::Met)
}

fn no_help(invocation: &Invocation, cli: &clap::Command, topic: &str) -> CliError {
    if let Some(why) = why_left_out(cli, topic) {
        return CliError::usage(why);
    }

    let commands: Vec<&str> = cli.get_subcommands().map(clap::Command::get_name).collect();
    let topics: Vec<&str> = TOPICS.iter().map(|topic| topic.name).chain(LISTS).collect();
    let protocols: Vec<&str> = invocation.registry.names().collect();
    let scenarios: Vec<&str> = library::names().collect();
    let subjects: Vec<&str> = TOPICS.iter().flat_map(Topic::subjects).collect();
    let known = [topics.as_slice(), &commands, &protocols, &scenarios, &subjects].concat();

    let near = nearest(topic, known).map_or_else(String::new, |near| format!("nearest: {near}\n"));
    let accepted = format!(
        "accepted: {}, a protocol such as Raft, a scenario such as raft/paxos, or a command: {}",
        topics.join(", "),
        commands.join(" ")
    );
    CliError::usage(format!(
        "there is no help on {topic:?}\n{near}{}\nto search the lessons:  {}",
        wrap(&accepted, COLUMNS, COLUMNS).join("\n"),
        invocation.printer.command(&["list", topic])
    ))
}
